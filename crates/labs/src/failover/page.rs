//! The page of the failover lab. It crashes the leader of the user's cluster many times, or repeats
//! the experiment behind Figure 16 of the Raft paper.

use std::ops::RangeInclusive;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::Scenario;
use raftworks_sim::{DelayDistribution, ServerId};
use raftworks_view::app::state::Tab;
use raftworks_view::i18n;

use super::cluster::Cluster;
use super::export::{failover_chart, figure_16_chart};
use super::leader_crash::CRASHES;
use super::presets::{FIGURE_16_QUANTILES, FailoverPreset};
use super::reproduction::Reproduction;
use crate::experiment::charts::AxisUnit;
use crate::experiment::labels::number;
use crate::experiment::statistics::{Sample, Statistic};
use crate::experiment::{Probe, Series, Trial};
use crate::export::{ChartInput, Column};
use crate::form::{
    Answer, Asked, Field, Form, InputError, Inputs, Preset, Question, Table, cluster, parse,
};
use crate::t;

/// The lab's tab.
pub const TAB: Tab = Tab::Lab("failover");

/// The accepted timers, which bound the work that a link can ask for.
const TIMER_RANGE_US: RangeInclusive<u64> = 5_000..=30_000_000;

/// Asks how long the user's cluster takes to recover from a crash of its leader.
struct FailoverQuestion {
    cluster: Cluster,
    inputs: Vec<ChartInput>,
}

struct Figure16Question(Reproduction);

/// Describes the lab's page.
pub fn form() -> Form {
    let experiments = vec![
        ("settings", t!("choice-settings")),
        ("figure-16", t!("choice-figure-16")),
    ];
    let mut fields = vec![Field::menu(
        "experiment",
        t!("field-experiment"),
        experiments,
    )];
    for field in cluster_fields() {
        fields.push(field.only_for("experiment", "settings"));
    }

    Form {
        tab: TAB,
        title: t!("failover-question"),
        book_page: "book/failover.html",
        fields,
        presets: vec![etcd_preset()],
        is_simulated: true,
        leads_with_chart: false,
        normalize: std::convert::identity,
        ask,
    }
}

fn cluster_fields() -> Vec<Field> {
    let switch = vec![("off", t!("choice-off")), ("on", t!("choice-on"))];

    let mut fields = cluster::fields();
    fields.push(Field::text(
        "election-timeout",
        t!("field-election-timeout"),
        "150ms..300ms",
    ));
    fields.push(Field::text("heartbeat", t!("field-heartbeat"), "50ms"));
    fields.push(Field::text("loss", t!("field-loss"), "0%"));
    fields.push(Field::menu("pre-vote", t!("field-pre-vote"), switch));
    fields
}

/// Returns the timing of etcd's `--heartbeat-interval 100 --election-timeout 1000`.
fn etcd_preset() -> Preset {
    Preset {
        label: t!("preset-etcd"),
        values: &[
            ("experiment", "settings"),
            ("election-timeout", "1s..2s"),
            ("heartbeat", "100ms"),
        ],
    }
}

fn ask(inputs: &Inputs) -> Asked {
    let experiment = inputs.parse("experiment", |text| {
        parse::choice(text, &["settings", "figure-16"])
    })?;
    if experiment == "figure-16" {
        let reproduction = Reproduction {
            preset: FailoverPreset::Figure16,
            seeds: None,
        };
        return Ok(Box::new(Figure16Question(reproduction)));
    }

    // Fewer than three servers have no quorum without their leader.
    let mut scenario = cluster::scenario(inputs, 3)?;
    set_timers(&mut scenario, inputs)?;

    let loss = inputs.parse("loss", parse::percentage)?;
    let pre_vote = inputs.parse("pre-vote", |text| parse::choice(text, &["off", "on"]))?;
    scenario.cluster.link.loss_ppm = (loss * 1e6).round() as u32;
    scenario.cluster.options.pre_vote = pre_vote == "on";

    Ok(Box::new(FailoverQuestion {
        inputs: chart_inputs(inputs, &scenario)?,
        cluster: Cluster::at_start(Arc::new(scenario)),
    }))
}

fn chart_inputs(inputs: &Inputs, scenario: &Scenario) -> Result<Vec<ChartInput>, InputError> {
    let settings = &scenario.cluster;
    let timeout = settings.election_timeout;
    let has_pre_vote = settings.options.pre_vote;
    let switch = if has_pre_vote {
        t!("choice-on")
    } else {
        t!("choice-off")
    };
    let pre_vote = Column::new(t!("column-pre-vote"), f64::from(has_pre_vote));

    let mut all = cluster::chart_inputs(inputs)?;
    all.extend([
        ChartInput::election_timeout(timeout.min_us, timeout.max_us),
        ChartInput::duration(t!("field-heartbeat"), settings.heartbeat_us),
        ChartInput::percent(t!("field-loss"), f64::from(settings.link.loss_ppm) / 1e4),
        ChartInput::new(t!("field-pre-vote"), switch, vec![pre_vote]),
    ]);
    Ok(all)
}

fn set_timers(scenario: &mut Scenario, inputs: &Inputs) -> Result<(), InputError> {
    let cluster = &mut scenario.cluster;
    cluster.election_timeout = inputs.parse("election-timeout", timeout_range)?;
    cluster.heartbeat_us = inputs.parse("heartbeat", timer_us)?;
    if cluster.heartbeat_us >= cluster.election_timeout.min_us {
        return Err(InputError {
            key: "heartbeat",
            message: t!("expected-shorter-heartbeat").to_owned(),
        });
    }

    Ok(())
}

fn timer_us(text: &str) -> Result<u64, String> {
    parse::duration_us(text, TIMER_RANGE_US)
}

fn timeout_range(text: &str) -> Result<DelayDistribution, String> {
    let (min_us, max_us) = parse::duration_range_us(text, TIMER_RANGE_US)?;
    Ok(DelayDistribution::between(min_us, max_us))
}

impl FailoverQuestion {
    /// Returns the reasons for failed elections that follow from the inputs alone.
    fn obstacles(&self) -> Vec<String> {
        let cluster = &self.cluster;
        let (min_us, max_us) = cluster.election_timeout();
        let mut obstacles = Vec::new();

        // The candidate persists its term before it sends RequestVote, and the voter persists its
        // vote before it responds.
        let request_us = cluster.disk_us() + cluster.round_trip_us() / 2;
        let vote_us = 2 * cluster.disk_us() + cluster.round_trip_us();
        if vote_us > min_us {
            let [vote, timeout] = [vote_us, min_us].map(i18n::duration);
            obstacles.push(t!("failover-timeout-too-short", vote, timeout));
        } else if request_us > max_us - min_us {
            let request = i18n::duration(request_us);
            obstacles.push(t!("failover-range-too-narrow", request));
        }

        // Both the request and its response have to arrive.
        let delivered = 1.0 - f64::from(cluster.loss_ppm()) / 1e6;
        if delivered * delivered < 0.5 {
            obstacles.push(t!("failover-lossy").to_owned());
        }
        obstacles
    }
}

impl Question for FailoverQuestion {
    fn series(&self) -> Vec<Series> {
        vec![self.cluster.series(Probe::LeaderCrash, 0..CRASHES)]
    }

    fn answer(&self, results: &[Vec<Trial>]) -> Answer {
        let times_ms = Sample::of(&results[0]);
        let completed = times_ms.finite_count();
        let total = times_ms.run_count();
        let method = t!("failover-method");
        if completed == 0 {
            return Answer {
                headline: t!("failover-incomplete", completed, total),
                details: self.obstacles(),
                method,
                ..Answer::default()
            };
        }

        let (headline, details) = if completed == total {
            let [p50, p99] = [0.5, 0.99]
                .map(|fraction| AxisUnit::Milliseconds.format(times_ms.quantile(fraction)));
            (t!("failover-times", p50, p99), Vec::new())
        } else {
            (
                t!("failover-incomplete", completed, total),
                self.obstacles(),
            )
        };

        Answer {
            picture: None,
            tables: vec![percentile_table(&times_ms)],
            chart: Some(Rc::new(failover_chart(&self.inputs, times_ms, &headline))),
            headline,
            details,
            method,
        }
    }

    fn scenario(&self) -> Option<Scenario> {
        let mut scenario = self.cluster.scenario();
        scenario.steps.push(cluster::start_election(ServerId(1)));

        // By then, the first leader has committed an entry and sent a heartbeat.
        let delay_us = 2 * (self.cluster.round_trip_us() + self.cluster.disk_us())
            + self.cluster.heartbeat_us();
        Scenario::parse(&format!(
            "{scenario}\nwhen leader after {delay_us}us crash leader\n"
        ))
        .ok()
    }
}

fn percentile_table(times_ms: &Sample) -> Table {
    let mut row = vec![times_ms.run_count().to_string()];
    row.extend([0.5, 0.9, 0.99, 1.0].map(|fraction| number(times_ms.quantile(fraction))));

    Table {
        caption: t!("table-measurements"),
        headings: vec![
            t!("heading-runs"),
            t!("heading-p50"),
            t!("heading-p90"),
            t!("heading-p99"),
            t!("heading-max"),
        ],
        rows: vec![row],
    }
}

impl Question for Figure16Question {
    fn series(&self) -> Vec<Series> {
        self.0.series()
    }

    fn answer(&self, results: &[Vec<Trial>]) -> Answer {
        let report = self.0.report(results);

        let mut rows = Vec::new();
        let mut largest_deviation = 0.0_f64;
        for result in report.distinct() {
            let mut row = vec![result.case.short_name.clone()];
            for fraction in FIGURE_16_QUANTILES {
                row.push(result.comparison(Statistic::Quantile(fraction)));
            }
            rows.push(row);

            if let Some(published_ms) = result.case.published_ms(Statistic::MEDIAN) {
                let deviation = result.times_ms.quantile(0.5) / published_ms - 1.0;
                largest_deviation = largest_deviation.max(deviation.abs());
            }
        }

        let percent = number((100.0 * largest_deviation).ceil());
        let headline = t!("figure-16-deviation", percent);
        Answer {
            picture: None,
            chart: Some(Rc::new(figure_16_chart(report, &headline))),
            headline,
            details: Vec::new(),
            tables: vec![Table {
                caption: t!("figure-16-table"),
                headings: vec![
                    t!("field-election-timeout"),
                    t!("heading-p50"),
                    t!("heading-p90"),
                    t!("heading-p99"),
                ],
                rows,
            }],
            method: t!("figure-16-method"),
        }
    }

    /// Returns the last case, which has the timeouts that the paper recommends.
    fn scenario(&self) -> Option<Scenario> {
        Some(Arc::unwrap_or_clone(self.0.series().pop()?.scenario))
    }
}
