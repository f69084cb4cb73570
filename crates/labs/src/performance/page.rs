//! The page of the performance lab. It measures the user's settings, repeats that with each cost
//! halved, and charts the latency against the load or against one setting.

use std::rc::Rc;

use raftworks_scenario::Scenario;
use raftworks_sim::{ClientSettings, DelayDistribution, ServerId, Time};
use raftworks_view::app::state::Tab;

use super::benchmark::Benchmark;
use super::export::{SweepResult, explain_flags, load_chart, setting_chart};
use super::load_level::LoadLevel;
use super::load_test::{LoadReport, LoadTest, RATES};
use crate::experiment::charts::{AxisUnit, SweepPoint};
use crate::experiment::labels::number;
use crate::experiment::metric::Metric;
use crate::experiment::variant::ScenarioVariant;
use crate::experiment::{Series, Trial};
use crate::export::ChartInput;
use crate::form::{
    Answer, Asked, Field, Form, InputError, Inputs, Question, Table, cluster, parse,
};
use crate::t;

/// The lab's tab.
pub const TAB: Tab = Tab::Lab("performance");

/// The choice in the `vary` menu that charts the request rate instead of a [`SweptField`].
const VARY_LOAD: &str = "load";
const MAX_SWEEP_VALUES: usize = 8;
const MAX_APPLY_US: u64 = 100_000;
/// The shortest run. In this time, an overloaded cluster builds up a clear backlog.
const MIN_RUN_US: u64 = 1_000_000;
/// The length of a run on a slow cluster, as a multiple of the time that one write takes.
const RUN_WRITES: u64 = 20;

/// A field whose value the chart can vary.
struct SweptField {
    key: &'static str,
    label: &'static str,
    /// The key of the field that lists the values.
    list_key: &'static str,
    default_list: &'static str,
}

struct PerformanceQuestion {
    rate: u64,
    /// The user's settings at `rate`.
    baseline: Benchmark,
    /// The inputs other than the load.
    inputs: Vec<ChartInput>,
    curve: Curve,
}

/// The experiment behind the chart.
enum Curve {
    /// Latency against the request rate.
    Load(LoadTest),
    /// Latency against one setting, at the user's request rate.
    Sweep {
        label: &'static str,
        values: Vec<SweptValue>,
    },
}

/// One value of a swept setting.
struct SweptValue {
    /// The value as the user typed it.
    text: String,
    /// All inputs, with this value among them.
    inputs: Vec<ChartInput>,
    series: Series,
}

/// Describes the lab's page.
pub fn form() -> Form {
    let mut choices = vec![(VARY_LOAD, t!("choice-load"))];
    choices.extend(swept_fields().map(|field| (field.key, field.label)));

    let mut fields = cluster::fields();
    fields.push(Field::text("apply", t!("field-apply"), "700us"));
    fields.push(Field::text("load", t!("field-load"), "200"));
    fields.push(Field::menu("vary", t!("field-vary"), choices));
    for swept in swept_fields() {
        let list = Field::text(swept.list_key, t!("field-values"), swept.default_list);
        fields.push(list.only_for("vary", swept.key));
    }

    Form {
        tab: TAB,
        title: t!("performance-question"),
        book_page: "book/measure.html",
        fields,
        presets: Vec::new(),
        is_simulated: true,
        leads_with_chart: true,
        normalize: std::convert::identity,
        ask,
    }
}

fn swept_fields() -> [SweptField; 4] {
    [
        SweptField {
            key: "servers",
            label: t!("field-servers"),
            list_key: "sizes",
            default_list: "1,3,5,7,9",
        },
        SweptField {
            key: "round-trip",
            label: t!("field-round-trip"),
            list_key: "round-trips",
            default_list: "1ms,10ms,50ms",
        },
        SweptField {
            key: "disk",
            label: t!("field-disk"),
            list_key: "disks",
            default_list: "1ms,5ms,20ms",
        },
        SweptField {
            key: "apply",
            label: t!("field-apply"),
            list_key: "applies",
            default_list: "100us,1ms,4ms",
        },
    ]
}

fn ask(inputs: &Inputs) -> Asked {
    let test = load_test(inputs)?;
    let rate = inputs.parse("load", |text| {
        parse::number(text, RATES[0]..=RATES[RATES.len() - 1])
    })?;

    let Series {
        scenario, seeds, ..
    } = test.series_at(rate);
    let baseline = Benchmark {
        metric: Metric::Latency,
        variants: vec![ScenarioVariant {
            name: String::new(),
            scenario,
        }],
        swept: None,
        seeds,
    };

    let mut choices = vec![VARY_LOAD];
    choices.extend(swept_fields().map(|field| field.key));
    let varied = inputs.parse("vary", |text| parse::choice(text, &choices))?;
    let curve = match swept_fields().iter().find(|field| field.key == varied) {
        Some(field) => inputs.parse(field.list_key, |list| sweep(inputs, field, list, rate))?,
        None => Curve::Load(test),
    };

    Ok(Box::new(PerformanceQuestion {
        rate,
        baseline,
        inputs: chart_inputs(inputs)?,
        curve,
    }))
}

fn load_test(inputs: &Inputs) -> Result<LoadTest, InputError> {
    let mut scenario = cluster::scenario(inputs, 1)?;
    scenario.steps.push(cluster::start_election(ServerId(1)));

    let settings = &mut scenario.cluster;
    let apply_us = apply_us(inputs)?;
    settings.options.apply_latency.apply_us = apply_us;

    // A write crosses four links: to the leader, to a follower, and back.
    let write_us = 4 * settings.link.latency.max_us + settings.disk.max_us + apply_us;
    let run_us = MIN_RUN_US.max(RUN_WRITES * write_us);
    scenario.until = Time(run_us);

    // A vote takes less than two writes, so even a slow cluster elects a leader and keeps it.
    let timeout_us = settings.election_timeout.min_us.max(2 * write_us);
    settings.election_timeout = DelayDistribution::between(timeout_us, 2 * timeout_us);

    // The client never times out, because retries would add to the load.
    settings.clients = vec![ClientSettings {
        timeout_us: run_us,
        ..ClientSettings::default()
    }];

    Ok(LoadTest {
        scenario: scenario.into(),
        seeds: 0..1,
    })
}

fn apply_us(inputs: &Inputs) -> Result<u64, InputError> {
    inputs.parse("apply", |text| parse::duration_us(text, 0..=MAX_APPLY_US))
}

fn chart_inputs(inputs: &Inputs) -> Result<Vec<ChartInput>, InputError> {
    let mut all = cluster::chart_inputs(inputs)?;
    all.push(ChartInput::duration(t!("field-apply"), apply_us(inputs)?));
    Ok(all)
}

/// Sets up a series for each item of `list`, as if the user had typed it into `field`.
fn sweep(inputs: &Inputs, field: &SweptField, list: &str, rate: u64) -> Result<Curve, String> {
    let list = parse::list(list)?;
    if list.len() > MAX_SWEEP_VALUES {
        return Err(t!("expected-fewer-values", max = MAX_SWEEP_VALUES));
    }

    let mut values = Vec::new();
    for value in list {
        let changed = inputs.with(&[(field.key, value)]);
        let test = load_test(&changed).map_err(|error| error.message)?;
        let mut inputs = chart_inputs(&changed).map_err(|error| error.message)?;
        inputs.push(ChartInput::count(t!("field-load"), rate));
        values.push(SweptValue {
            text: value.to_owned(),
            inputs,
            series: test.series_at(rate),
        });
    }
    Ok(Curve::Sweep {
        label: field.label,
        values,
    })
}

impl PerformanceQuestion {
    /// Describes the user's load, whose trials are summed up in `level`.
    fn describe_baseline(
        &self,
        level: &LoadLevel,
        results: &[Vec<Trial>],
    ) -> (String, Vec<String>) {
        let report = self.baseline.report(results);
        if let Some(failure) = report.failures[0] {
            return (failure.describe(), Vec::new());
        }

        // A backlog grows for as long as the run lasts, so its latency cannot rank the costs.
        if level.overload.is_some() {
            return (level.describe(), Vec::new());
        }

        let median = AxisUnit::Milliseconds.format(level.latency_ms.quantile(0.5));
        let headline = t!("performance-median", rate = self.rate, median);
        let speedups = report
            .speedups
            .iter()
            .map(|speedup| speedup.describe(Metric::Latency))
            .collect();
        (headline, speedups)
    }

    /// Charts the fixed rates of `report`, and the user's rate from the `level` behind the headline.
    fn load_answer(&self, mut report: LoadReport, level: LoadLevel, headline: &str) -> Answer {
        if report.failure.is_some() {
            return Answer::default();
        }

        // The knee is found first, so that it does not depend on the user's rate.
        let mut details = vec![report.describe()];
        report.insert(level);

        let points = report.points();
        details.extend(explain_flags(&points).map(str::to_owned));
        let levels = points.iter().zip(&report.levels);
        let rows = levels
            .map(|(point, level)| row(point, level.throughput))
            .collect();
        Answer {
            details,
            tables: vec![table(t!("field-load"), rows)],
            chart: Some(Rc::new(load_chart(
                &self.inputs,
                self.rate,
                report,
                headline,
            ))),
            ..Answer::default()
        }
    }
}

impl Question for PerformanceQuestion {
    fn series(&self) -> Vec<Series> {
        let mut all = self.baseline.series();
        match &self.curve {
            Curve::Load(test) => all.extend(test.series()),
            Curve::Sweep { values, .. } => {
                all.extend(values.iter().map(|value| value.series.clone()));
            }
        }
        all
    }

    fn answer(&self, results: &[Vec<Trial>]) -> Answer {
        let (baseline_results, curve_results) = results.split_at(self.baseline.series().len());
        let scenario = &self.baseline.variants[0].scenario;
        let level = LoadLevel::new(scenario, self.rate, &baseline_results[0]).without_faults();

        let (headline, mut details) = self.describe_baseline(&level, baseline_results);
        let charted = match &self.curve {
            Curve::Load(test) => self.load_answer(
                test.report(curve_results).without_faults(),
                level,
                &headline,
            ),
            Curve::Sweep { label, values } => sweep_answer(label, values, self.rate, curve_results),
        };

        details.extend(charted.details);
        details.push(t!("performance-unlimited").to_owned());
        Answer {
            picture: None,
            headline,
            details,
            chart: charted.chart,
            tables: charted.tables,
            method: t!("performance-method"),
        }
    }

    fn scenario(&self) -> Option<Scenario> {
        Some(Scenario::clone(&self.baseline.variants[0].scenario))
    }
}

fn sweep_answer(
    label: &'static str,
    values: &[SweptValue],
    rate: u64,
    results: &[Vec<Trial>],
) -> Answer {
    let mut rows = Vec::new();
    let mut points = Vec::new();
    let mut charted = Vec::new();
    for (index, (value, trials)) in values.iter().zip(results).enumerate() {
        let level = LoadLevel::new(&value.series.scenario, rate, trials).without_faults();
        let point = level.point(value.text.clone(), index as f64);
        rows.push(row(&point, level.throughput));
        points.push(point.clone());
        charted.push(SweepResult {
            inputs: value.inputs.clone(),
            point,
            throughput: level.throughput,
        });
    }

    Answer {
        details: explain_flags(&points).map(str::to_owned).collect(),
        tables: vec![table(label, rows)],
        chart: Some(Rc::new(setting_chart(label, charted))),
        ..Answer::default()
    }
}

fn table(first_heading: &'static str, rows: Vec<Vec<String>>) -> Table {
    Table {
        caption: t!("table-measurements"),
        headings: vec![
            first_heading,
            t!("experiment-measures-throughput"),
            t!("heading-p50"),
            t!("heading-p99"),
        ],
        rows,
    }
}

fn row(point: &SweepPoint, throughput: f64) -> Vec<String> {
    // A phone has room for the flag in only one column.
    let (median, p99_ms) = match point.flag {
        Some(flag) => (flag.label().to_owned(), None),
        None => (number(point.value), point.p99),
    };
    let p99 = number(p99_ms.unwrap_or(f64::NAN));
    vec![point.label.clone(), number(throughput), median, p99]
}
