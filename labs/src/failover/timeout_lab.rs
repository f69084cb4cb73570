//! The timeout lab, a playground page that recommends election timeouts. It takes the network and
//! disk latencies from the user's simulated cluster, unless the user enters other values.

use raftworks_sim::scenario::{DisplayMicros, parse_time};
use raftworks_sim::{DelayDistribution, Run, World};
use raftworks_view::app::share_link;
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;
use raftworks_view::{i18n, markup};

use super::timeout_advice::{
    DISK_RANGE_US, HEARTBEAT_RANGE_US, NetworkConditions, ROUND_TRIP_RANGE_US, TimeoutReport,
    TimeoutSearch,
};
use crate::experiment::charts::AxisUnit;
use crate::experiment::statistics::SECONDS_PER_YEAR;
use crate::experiment::{
    Experiment, LabStatus, LabSummary, MeasuringLab, TrialProgress, TrialSource,
};
use crate::parameters::{InvalidValue, LabParameters, MAIN_PARAM, parse_parameter};
use crate::{experiment, t};

/// A text field of the lab's form.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConditionField {
    /// The mean round-trip time.
    RoundTrip,
    /// The 99th percentile of the round-trip time.
    RoundTripP99,
    /// The disk latency.
    Disk,
    /// The heartbeat interval.
    Heartbeat,
}

impl ConditionField {
    /// All fields, in the order of the form and of their discriminants.
    pub const ALL: [ConditionField; 4] = [
        ConditionField::RoundTrip,
        ConditionField::RoundTripP99,
        ConditionField::Disk,
        ConditionField::Heartbeat,
    ];

    /// Returns the field's name in URLs and on the command line.
    pub fn name(self) -> &'static str {
        match self {
            ConditionField::RoundTrip => "round-trip",
            ConditionField::RoundTripP99 => "round-trip-p99",
            ConditionField::Disk => "disk",
            ConditionField::Heartbeat => "heartbeat",
        }
    }

    /// Returns the field's label in the current language.
    pub fn label(self) -> &'static str {
        match self {
            ConditionField::RoundTrip => t!("timeouts-fields-round-trip"),
            ConditionField::RoundTripP99 => t!("timeouts-fields-slow-round-trip"),
            ConditionField::Disk => t!("timeouts-fields-disk"),
            ConditionField::Heartbeat => t!("timeouts-fields-heartbeat"),
        }
    }

    fn value_us(self, conditions: &mut NetworkConditions) -> &mut u64 {
        match self {
            ConditionField::RoundTrip => &mut conditions.round_trip_us,
            ConditionField::RoundTripP99 => &mut conditions.round_trip_p99_us,
            ConditionField::Disk => &mut conditions.disk_us,
            ConditionField::Heartbeat => &mut conditions.heartbeat_us,
        }
    }

    /// Parses the field's text and stores the value in `conditions`.
    fn apply(self, text: &str, conditions: &mut NetworkConditions) -> Result<(), LinkError> {
        let range = match self {
            ConditionField::RoundTrip => ROUND_TRIP_RANGE_US,
            ConditionField::RoundTripP99 => {
                conditions.round_trip_us..=4 * ROUND_TRIP_RANGE_US.end()
            }
            ConditionField::Disk => DISK_RANGE_US,
            ConditionField::Heartbeat => HEARTBEAT_RANGE_US,
        };
        let us = parse_time(text)
            .map(|time| time.0)
            .filter(|us| range.contains(us));
        let us = us.ok_or_else(|| LinkError::BadParameter {
            name: self.label().to_owned(),
            found: markup::shorten(text, 40),
            expected: ExpectedValue::TimeBetween(*range.start(), *range.end()),
        })?;
        if self == ConditionField::RoundTrip {
            // The 99th percentile scales with the mean, unless its own field overrides it.
            let ratio = conditions.round_trip_p99_us as f64 / conditions.round_trip_us as f64;
            conditions.round_trip_p99_us = (us as f64 * ratio) as u64;
        }
        *self.value_us(conditions) = us;
        Ok(())
    }
}

/// The text of each [`ConditionField`]. An empty field takes its value from the user's cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TimeoutParameters([String; 4]);

impl TimeoutParameters {
    /// Returns the text of a field.
    pub fn text(&self, field: ConditionField) -> &str {
        &self.0[field as usize]
    }

    /// Sets a field. Spaces are removed, and a number without a unit means milliseconds.
    #[must_use]
    pub fn with(mut self, field: ConditionField, text: &str) -> TimeoutParameters {
        let mut text: String = text.split_whitespace().collect();
        if text.parse::<f64>().is_ok() {
            text.push_str("ms");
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
            let index = ConditionField::ALL.iter().position(|it| it.name() == name);
            let names = ExpectedValue::OneOf("round-trip, round-trip-p99, disk, heartbeat");
            let value = words.next().unwrap_or_default();
            value.clone_into(&mut parameters.0[index.ok_or((name, names))?]);
        }
        Ok(parameters)
    }
}

impl LabParameters for TimeoutParameters {
    const TAB: Tab = Tab::Lab("timeouts");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        let words: Vec<&str> = self
            .filled_fields()
            .flat_map(|(it, text)| [it.name(), text])
            .collect();
        vec![(MAIN_PARAM, words.join(" "))]
    }

    fn from_query(query: &Pairs, _: &World) -> Result<Option<Self>, LinkError> {
        parse_parameter(query, MAIN_PARAM, TimeoutParameters::parse)
    }
}

/// The experiment of the timeout lab.
#[derive(Clone, PartialEq, Debug)]
pub struct TimeoutLab {
    search: TimeoutSearch,
    /// A localized error message if the inputs are invalid, in which case nothing is measured.
    pub error: Option<String>,
}

impl TimeoutLab {
    /// Formats the value that is used for a field.
    pub fn value(&self, field: ConditionField) -> String {
        let mut conditions = self.search.conditions;
        DisplayMicros(*field.value_us(&mut conditions)).to_string()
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
        let (mut conditions, mut error) = (NetworkConditions::of(run.world()), None);
        for (field, text) in parameters.filled_fields() {
            if let Err(invalid) = field.apply(text, &mut conditions) {
                error.get_or_insert_with(|| share_link::errors::link_error(&invalid));
            }
        }
        let candidates = conditions.candidates();
        if candidates.is_empty() {
            error.get_or_insert_with(|| t!("timeouts-too-lossy").to_owned());
        }
        let DelayDistribution { min_us, max_us, .. } = run.world().settings().election_timeout;
        // The cluster's own timeouts may be too short for a heartbeat interval that was typed in.
        let current = (min_us > conditions.heartbeat_us).then_some((min_us, max_us));
        TimeoutLab {
            search: TimeoutSearch {
                conditions,
                candidates,
                current,
            },
            error,
        }
    }

    fn title() -> &'static str {
        t!("timeouts-question")
    }

    fn summary(&self, report: Option<&TimeoutReport>) -> LabSummary {
        let Some(report @ TimeoutReport { best, .. }) = report else {
            return LabSummary {
                headline: t!("timeouts-question").to_owned(),
                details: t!("timeouts-how").to_owned(),
            };
        };
        let quantile =
            |fraction| AxisUnit::Milliseconds.format(best.failover_ms.quantile(fraction));
        let failover = if best.failover_ms.quantile(0.5).is_finite() {
            let spurious = i18n::decimal(best.spurious_per_year, 1);
            t!(
                "timeouts-more",
                quantile = quantile(0.5),
                other_quantile = quantile(0.99),
                spurious
            )
        } else {
            t!("experiment-half-never").to_owned()
        };
        LabSummary {
            headline: t!("timeouts-advice", best = best.range_text()),
            details: [failover, describe_current(report).unwrap_or_default()].join(" "),
        }
    }

    fn status(&self, _: Option<&TimeoutReport>, progress: TrialProgress) -> LabStatus {
        LabStatus {
            text: match progress.total {
                0 => String::new(),
                total => t!("reproduction-crashes", finished = progress.finished, total),
            },
            is_finished: progress.remaining() == 0,
        }
    }

    fn command(&self) -> String {
        let options = ConditionField::ALL.map(|it| format!("--{} {}", it.name(), self.value(it)));
        let NetworkConditions { loss, servers, .. } = self.search.conditions;
        format!(
            "raftworks plan timeouts {} --loss {loss} --servers {servers}",
            options.join(" ")
        )
    }
}

/// Assesses the timeouts that the user's cluster has now.
fn describe_current(report: &TimeoutReport) -> Option<String> {
    let current = report.current.as_ref()?;
    let range = current.range_text();
    Some(if report.is_best_in_use() {
        t!("timeouts-so-already").to_owned()
    } else if report
        .conditions
        .misses_until_timeout(current.election_timeout)
        <= 1
    {
        t!("timeouts-hasty", range)
    } else if current.spurious_per_year > 1.0 {
        let interval =
            experiment::labels::format_duration(SECONDS_PER_YEAR / current.spurious_per_year);
        t!("timeouts-too-many", range, interval)
    } else {
        t!("timeouts-enough", range)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::{ExperimentReport, Runner, report_of};
    use crate::run_of;

    fn lab(text: &str, fields: [&str; 4]) -> TimeoutLab {
        TimeoutLab::new(
            &TimeoutParameters(fields.map(str::to_owned)),
            &run_of(text, 0),
        )
    }

    fn report(lab: &TimeoutLab) -> TimeoutReport {
        report_of::<TimeoutLab>(lab.clone()).unwrap()
    }

    #[test]
    fn recommends_timeouts_for_the_users_cluster() {
        let text =
            "servers 3\nlatency 5ms\ndisk 1ms\nheartbeat 50ms\nelection-timeout 80ms..120ms\n";
        let before = lab(text, [""; 4]);
        assert_eq!(before.value(ConditionField::RoundTrip), "10ms");
        let advice = report(&before);
        let LabSummary { headline, details } = before.summary(Some(&advice));
        assert!(
            headline.starts_with("Use election timeouts of"),
            "{headline}"
        );
        assert!(details.contains("one heartbeat that is late"), "{details}");
        assert_eq!(advice.actions().unwrap().len(), 2);
        assert_eq!(advice.to_csv().lines().count(), 3);
        let drawing = advice.chart((800.0, 500.0)).unwrap().drawing;
        assert_eq!(drawing.matches("class=\"curve").count(), 2);

        let (min_us, max_us) = advice.best.election_timeout;
        let after = lab(
            &text.replace("80ms..120ms", &format!("{min_us}us..{max_us}us")),
            [""; 4],
        );
        let advice = report(&after);
        assert_eq!(advice.actions(), None);
        assert!(
            after
                .summary(Some(&advice))
                .details
                .ends_with(t!("timeouts-so-already"))
        );
    }

    #[test]
    fn fields_override_the_clusters_conditions() {
        let lab = lab("servers 5\n", ["80ms", "", "5ms", "100ms"]);
        assert_eq!(lab.value(ConditionField::RoundTripP99), "96ms");
        let command = "raftworks plan timeouts --round-trip 80ms --round-trip-p99 96ms --disk 5ms \
                       --heartbeat 100ms --loss 0.001 --servers 5";
        assert_eq!(lab.command(), command);
        assert!(report(&lab).best.election_timeout.0 > 500_000);
    }

    #[test]
    fn invalid_fields_are_reported_and_nothing_is_measured() {
        for (fields, reason) in [
            (["80", "", "", ""], "Round trip"),
            (["80ms", "20ms", "", ""], "a time from 80 ms"),
            (["", "", "", "1us"], "a time from 1"),
        ] {
            let lab = lab("servers 3\n", fields);
            assert!(lab.error.as_ref().unwrap().contains(reason));
            let mut runner = Runner::new(lab.into());
            assert_eq!(
                (runner.next_batch(1), &runner.evaluation().report),
                (None, &None)
            );
        }
        let lossy = lab("servers 3\nloss 100%\n", [""; 4]);
        assert_eq!(lossy.error.unwrap(), t!("timeouts-too-lossy"));
    }
}
