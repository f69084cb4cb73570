//! The timeout lab, a playground page that recommends election timeouts for the user's cluster. The
//! user can replace its latencies and message loss with their own measurements.

use raftworks_scenario::{Run, ScenarioWorld, parse_time};
use raftworks_sim::notation::DisplayMicros;
use raftworks_sim::{Action, ServerOverride, Setting};
use raftworks_view::app::share_link::{self, ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;
use raftworks_view::{i18n, markup};

use super::cluster::{Cluster, HEARTBEAT_RANGE_US, LATENCY_RANGE_US};
use super::leader_crash::CRASHES;
use super::timeout_advice::{TimeoutAdvice, TimeoutReport, TimeoutSearch};
use crate::experiment::charts::AxisUnit;
use crate::experiment::labels::{exact_duration, exact_range};
use crate::experiment::{
    Experiment, LabStatus, LabSummary, MeasuringLab, TrialProgress, TrialSource,
};
use crate::parameters::{InvalidValue, LabParameters, parse_parameter};
use crate::t;

/// The URL parameter for the form.
const CONDITIONS_PARAM: &str = "conditions";

/// A text field of the lab's form.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConditionField {
    /// The median round-trip time.
    RoundTrip,
    /// The 99th percentile of the round-trip time.
    RoundTripP99,
    /// The share of messages that are lost.
    Loss,
    /// The disk latency.
    Disk,
    /// The heartbeat interval.
    Heartbeat,
}

impl ConditionField {
    /// All fields, in the order of the form and of their discriminants.
    pub const ALL: [ConditionField; 5] = [
        ConditionField::RoundTrip,
        ConditionField::RoundTripP99,
        ConditionField::Loss,
        ConditionField::Disk,
        ConditionField::Heartbeat,
    ];

    /// Returns the field's name in URLs and on the command line.
    pub fn name(self) -> &'static str {
        match self {
            ConditionField::RoundTrip => "round-trip",
            ConditionField::RoundTripP99 => "round-trip-p99",
            ConditionField::Loss => "loss",
            ConditionField::Disk => "disk",
            ConditionField::Heartbeat => "heartbeat",
        }
    }

    /// Returns the field's label.
    pub fn label(self) -> &'static str {
        match self {
            ConditionField::RoundTrip => t!("timeouts-fields-round-trip"),
            ConditionField::RoundTripP99 => t!("timeouts-fields-slow-round-trip"),
            ConditionField::Loss => t!("timeouts-fields-loss"),
            ConditionField::Disk => t!("timeouts-fields-disk"),
            ConditionField::Heartbeat => t!("timeouts-fields-heartbeat"),
        }
    }

    /// Parses the field's text into microseconds, or parts per million for the loss.
    fn parse(self, text: &str, round_trip_us: u64) -> Result<u64, LinkError> {
        let error = |expected| LinkError::BadParameter {
            name: self.label().to_owned(),
            found: markup::shorten(text, 40),
            expected,
        };
        let range = match self {
            ConditionField::Loss => {
                return parse_ppm(text).ok_or_else(|| error(ExpectedValue::NumberBetween(0, 100)));
            }
            ConditionField::RoundTrip | ConditionField::Disk => LATENCY_RANGE_US,
            ConditionField::RoundTripP99 => round_trip_us..=4 * LATENCY_RANGE_US.end(),
            ConditionField::Heartbeat => HEARTBEAT_RANGE_US,
        };
        let us = parse_time(text)
            .map(|time| time.0)
            .filter(|us| range.contains(us));
        us.ok_or_else(|| error(ExpectedValue::TimeBetween(*range.start(), *range.end())))
    }
}

/// Parses a percentage such as `0.5%` into parts per million.
fn parse_ppm(text: &str) -> Option<u64> {
    let percent: f64 = text.strip_suffix('%')?.parse().ok()?;
    (0.0..=100.0)
        .contains(&percent)
        .then(|| (percent * 1e4).round() as u64)
}

/// Names a per-server timer in prose.
fn describe_timer(setting: &Setting) -> String {
    match *setting {
        Setting::Override(server, ServerOverride::ElectionTimeout(timeout)) => {
            t!(
                "timeouts-own-timeout",
                server,
                range = exact_range(timeout.min_us, timeout.max_us)
            )
        }
        Setting::Override(server, ServerOverride::Heartbeat(us)) => {
            t!(
                "timeouts-own-heartbeat",
                server,
                interval = exact_duration(us)
            )
        }
        _ => setting.to_string(),
    }
}

/// The text of each [`ConditionField`]. An empty field takes its value from the user's cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TimeoutParameters([String; 5]);

impl TimeoutParameters {
    /// Returns the text of a field.
    pub fn text(&self, field: ConditionField) -> &str {
        &self.0[field as usize]
    }

    /// Sets a field. Spaces are removed, and a number without a unit means milliseconds, or
    /// percent for the loss.
    #[must_use]
    pub fn with(mut self, field: ConditionField, text: &str) -> TimeoutParameters {
        let mut text: String = text.split_whitespace().collect();
        if text.parse::<f64>().is_ok() {
            text.push_str(if field == ConditionField::Loss {
                "%"
            } else {
                "ms"
            });
        }
        self.0[field as usize] = text;
        self
    }

    fn filled_fields(&self) -> impl Iterator<Item = (ConditionField, &str)> {
        let fields = ConditionField::ALL.map(|field| (field, self.text(field)));
        fields.into_iter().filter(|(_, text)| !text.is_empty())
    }

    /// Parses names and values, such as `round-trip 80ms disk 5ms`.
    fn parse(text: &str) -> Result<TimeoutParameters, InvalidValue<'_>> {
        let (mut parameters, mut words) = (TimeoutParameters::default(), text.split_whitespace());
        while let Some(name) = words.next() {
            let index = ConditionField::ALL
                .iter()
                .position(|field| field.name() == name);
            let names = ExpectedValue::OneOf("round-trip, round-trip-p99, loss, disk, heartbeat");
            let value = words.next().unwrap_or_default();
            value.clone_into(&mut parameters.0[index.ok_or((name, names))?]);
        }
        Ok(parameters)
    }
}

impl LabParameters for TimeoutParameters {
    const TAB: Tab = Tab::Lab("timeout-tuning");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        let words: Vec<&str> = self
            .filled_fields()
            .flat_map(|(field, text)| [field.name(), text])
            .collect();
        vec![(CONDITIONS_PARAM, words.join(" "))]
    }

    fn from_query(query: &Pairs, _: &ScenarioWorld) -> Result<Option<Self>, LinkError> {
        parse_parameter(query, CONDITIONS_PARAM, TimeoutParameters::parse)
    }
}

/// The experiment of the timeout lab.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TimeoutLab {
    /// The user's cluster, without the changes in the form.
    running: Cluster,
    search: TimeoutSearch,
    /// The value of each [`ConditionField`], in the unit that it is parsed into.
    values: [u64; 5],
    /// The scenario that the command reads.
    text: String,
    /// A error message if the inputs are invalid, in which case nothing is measured.
    pub error: Option<String>,
}

impl TimeoutLab {
    /// Formats the value that is used for a field.
    pub fn value(&self, field: ConditionField) -> String {
        let value = self.values[field as usize];
        match field {
            ConditionField::Loss => i18n::decimal(value as f64 / 1e4, 4) + "%",
            _ => DisplayMicros(value).to_string(),
        }
    }

    /// Returns the actions that give the user's cluster the recommended timers, if there are any.
    pub fn actions(&self, report: &TimeoutReport) -> Vec<Action> {
        report.actions(&self.running)
    }
}

impl Experiment for TimeoutLab {
    type Report = TimeoutReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<TimeoutReport> {
        if self.error.is_some() {
            return None;
        }
        self.search.evaluate(trials)
    }
}

impl MeasuringLab for TimeoutLab {
    type Parameters = TimeoutParameters;

    const FILE_STEM: &str = "timeouts";

    fn new(parameters: &TimeoutParameters, run: &Run) -> TimeoutLab {
        let running = Cluster::of(run.world());
        let (mut typed, mut error) = ([None; 5], None);
        for (field, text) in parameters.filled_fields() {
            match field.parse(text, typed[0].unwrap_or(running.round_trip_us())) {
                Ok(value) => typed[field as usize] = Some(value),
                Err(invalid) => error = error.or(Some(share_link::errors::link_error(&invalid))),
            }
        }
        let [round_trip_us, p99_us, loss_ppm, disk_us, heartbeat_us] = typed;
        let mut cluster = running.clone();
        if round_trip_us.or(p99_us).is_some() {
            cluster.set_round_trip(round_trip_us.unwrap_or(running.round_trip_us()), p99_us);
        }
        if let Some(ppm) = loss_ppm {
            cluster.set_loss(ppm as u32);
        }
        if let Some(us) = disk_us {
            cluster.set_disk(us);
        }
        // The text must parse, so it leaves out the heartbeat interval, which may be too long for
        // the cluster's own timeouts.
        let text = cluster.scenario().to_string();
        if let Some(us) = heartbeat_us {
            cluster.set_heartbeat(us);
        }
        TimeoutLab {
            values: [
                round_trip_us.unwrap_or(running.round_trip_us()),
                p99_us.unwrap_or(cluster.round_trip_p99_us()),
                cluster.loss_ppm().into(),
                disk_us.unwrap_or(running.disk_us()),
                cluster.heartbeat_range_us().1,
            ],
            search: TimeoutSearch {
                has_current: cluster.has_valid_timers(),
                cluster,
                for_etcd: false,
                crashes: CRASHES,
            },
            running,
            text,
            error,
        }
    }

    fn summary(&self, report: Option<&TimeoutReport>) -> LabSummary {
        let Some(report) = report else {
            return LabSummary {
                headline: t!("timeouts-title").to_owned(),
                details: t!("timeouts-how").to_owned(),
            };
        };
        let (headline, chosen) = match (report.recommended(), &report.current) {
            (Some(best), _) => (t!("timeouts-advice", best = best.range_text()), best),
            (None, Some(current)) if report.advice == TimeoutAdvice::Keep => {
                (t!("timeouts-keep", range = current.range_text()), current)
            }
            _ => {
                return LabSummary {
                    headline: t!("timeouts-no-advice").to_owned(),
                    details: report.advice.reason().to_owned(),
                };
            }
        };
        let [p50, p99] = [0.5, 0.99]
            .map(|fraction| AxisUnit::Milliseconds.format(chosen.failover_ms.quantile(fraction)));
        let mut sentences = vec![report.advice.reason().to_owned()];
        sentences.push(t!(
            "timeouts-failover",
            range = chosen.range_text(),
            p50,
            p99
        ));
        sentences.extend(report.describe_overrides(&self.running, describe_timer));
        LabSummary {
            headline,
            details: sentences.join(" "),
        }
    }

    fn status(&self, _: Option<&TimeoutReport>, progress: TrialProgress) -> LabStatus {
        LabStatus {
            text: match progress.total {
                0 => String::new(),
                total => t!(
                    "performance-runs",
                    total = progress.finished,
                    other_total = total
                ),
            },
            is_finished: progress.remaining() == 0,
        }
    }

    fn command(&self) -> String {
        let mut command = format!("raftworks plan timeouts {}.raft", Self::FILE_STEM);
        if self.search.cluster.heartbeat_range_us() != self.running.heartbeat_range_us() {
            command = [
                &command,
                " --heartbeat ",
                &self.value(ConditionField::Heartbeat),
            ]
            .concat();
        }
        command
    }

    fn scenario_text(&self) -> Option<&str> {
        Some(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::{ExperimentReport, Runner, report_of};
    use crate::run_of;

    fn lab(text: &str, fields: [&str; 5]) -> TimeoutLab {
        let parameters = TimeoutParameters(fields.map(str::to_owned));
        let mut lab = TimeoutLab::new(&parameters, &run_of(text, 0));
        lab.search.crashes = 100;
        lab
    }

    fn report(lab: &TimeoutLab) -> TimeoutReport {
        report_of::<TimeoutLab>(lab.clone()).unwrap()
    }

    #[test]
    fn recommends_timeouts_for_the_users_cluster() {
        let text = "servers 3\nlatency 5ms\ndisk 1ms\nloss 1%\nelection-timeout 80ms..120ms\n";
        let before = lab(text, [""; 5]);
        assert_eq!(before.value(ConditionField::RoundTrip), "10ms");
        assert_eq!(before.value(ConditionField::Loss), "1%");
        let advice = report(&before);
        let LabSummary { headline, details } = before.summary(Some(&advice));
        assert!(
            headline.starts_with("Use election timeouts of"),
            "{headline}"
        );
        assert!(
            details.starts_with(t!("timeouts-reason-spurious")),
            "{details}"
        );
        assert_eq!(before.actions(&advice).len(), 1);
        assert_eq!(advice.to_csv().lines().count(), 3);

        let (min_us, max_us) = advice.best.unwrap().cluster.election_timeout();
        let after = lab(
            &text.replace("80ms..120ms", &format!("{min_us}us..{max_us}us")),
            [""; 5],
        );
        let advice = report(&after);
        assert_eq!(after.actions(&advice), []);
        assert!(after.summary(Some(&advice)).headline.starts_with("Keep"));
    }

    #[test]
    fn applying_the_advice_replaces_per_server_timeouts_and_keeps_heartbeats() {
        let text = "servers 3\nlatency 1ms\nserver 1 heartbeat 60ms\n\
                    server 2 election-timeout 2s..3s\nserver 3 election-timeout 2s..3s\n";
        let lab = lab(text, [""; 5]);
        let (report, mut world) = (report(&lab), run_of(text, 0).world().clone());
        let details = lab.summary(Some(&report)).details;
        for part in [
            "precedence: 2 s to 3 s election timeouts on S2; 2 s",
            "settings: 60 ms heartbeats on S1.",
        ] {
            assert!(details.contains(part), "{details}");
        }
        for action in lab.actions(&report) {
            world.act(world.now(), action);
        }
        let best = report.recommended().unwrap().cluster.election_timeout();
        for (host, heartbeat_us) in world.hosts().iter().zip([60_000, 50_000, 50_000]) {
            let config = host.node().config();
            assert_eq!(
                (
                    config.election_timeout_min_us,
                    config.election_timeout_max_us
                ),
                best
            );
            assert_eq!(config.heartbeat_interval_us, heartbeat_us);
        }
    }

    #[test]
    fn fields_override_the_clusters_conditions() {
        let lab = lab("servers 5\n", ["80ms", "", "2.5%", "5ms", "200ms"]);
        assert_eq!(lab.value(ConditionField::Loss), "2.5%");
        assert!(lab.text.contains("loss 2.5%"), "{}", lab.text);
        assert!((95_000..97_000).contains(&lab.values[1]));
        assert_eq!(
            lab.command(),
            "raftworks plan timeouts timeouts.raft --heartbeat 200ms"
        );
        let report = report(&lab);
        // The cluster's own timeouts are shorter than that heartbeat interval.
        assert_eq!(report.advice, TimeoutAdvice::Use);
        let best = report.best.unwrap();
        assert!(best.cluster.election_timeout().0 > 3 * 200_000);
        assert!((79_000..81_000).contains(&best.cluster.round_trip_us()));
        assert!((4_900..5_100).contains(&best.cluster.disk_us()));
    }

    #[test]
    fn invalid_fields_are_reported_and_nothing_is_measured() {
        for (fields, reason) in [
            (["80", "", "", "", ""], "Round-trip time"),
            (["80ms", "20ms", "", "", ""], "a time from 80 ms"),
            (["", "", "101%", "", ""], "Message loss"),
            (["", "", "", "", "1us"], "a time from 1"),
        ] {
            let lab = lab("servers 3\n", fields);
            assert!(lab.error.as_ref().unwrap().contains(reason));
            let mut runner = Runner::new(lab.into());
            assert_eq!(
                (runner.next_batch(1), &runner.evaluation().report),
                (None, &None)
            );
        }
    }
}
