//! The election lab, which charts how the time to replace a crashed leader depends on timeouts,
//! network and disks.
//!
//! The curve for the current settings is drawn next to a baseline that the user pinned, or else
//! next to two curves from Figure 16 of the Raft paper.

mod parameters;
mod replay;

pub use parameters::{ElectionParameters, TimingSlider};
use raftworks_sim::{Action, Run};
use raftworks_view::i18n;
pub use replay::{CrashMarker, CrashReplay};

use super::leader_crash::{ElectionTiming, FailoverCase, FailoverResults};
use super::presets::FailoverPreset;
use super::set_timeouts;
use crate::experiment::charts::{AxisScale, AxisUnit, CdfCurve, Chart, ChartSize, cdf_chart};
use crate::experiment::csv::CsvWriter;
use crate::experiment::statistics::{Statistic, percent_change};
use crate::experiment::{
    Experiment, ExperimentReport, LabStatus, LabSummary, MeasuringLab, TrialProgress, TrialSource,
};
use crate::t;

/// The ticks of the time axis. They are fixed, so that moving a slider visibly moves the curve.
const TICKS_MS: [f64; 7] = [10.0, 30.0, 100.0, 300.0, 1_000.0, 3_000.0, 10_000.0];
/// The timeout ranges of the second and third curve of Figure 16.
const REFERENCE_RANGES_MS: [(u64, u64); 2] = [(150, 151), (150, 155)];
/// The chart width below which only two curves fit, in CSS pixels.
const NARROW_WIDTH: f64 = 480.0;

/// The experiment of the election lab.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ElectionLab(pub ElectionParameters);

/// The results of the election lab so far.
#[derive(Clone, PartialEq, Debug)]
pub struct ElectionReport {
    parameters: ElectionParameters,
    /// The results of the user's timing.
    current: FailoverResults,
    /// The results of the baseline, or else of the two curves of Figure 16.
    references: Vec<FailoverResults>,
}

impl ElectionLab {
    /// Returns the actions that give a running cluster the selected election timeouts.
    pub fn actions(&self) -> Vec<Action> {
        let range = self.0.timing.election_timeout;
        // With three heartbeats per timeout, two of them may be lost.
        set_timeouts(range, range.0 / 3)
    }

    fn cases(&self) -> Vec<FailoverCase> {
        let case = |timing: ElectionTiming| timing.case(timing.paper_heartbeat_us());
        let mut cases = vec![case(self.0.timing)];
        if let Some(baseline) = self.0.baseline {
            cases.push(case(baseline));
            return cases;
        }
        let figure_16 = FailoverPreset::Figure16.cases().into_iter().skip(1);
        for ((min_ms, max_ms), paper) in REFERENCE_RANGES_MS.into_iter().zip(figure_16) {
            let timing = ElectionTiming {
                election_timeout: (min_ms * 1_000, max_ms * 1_000),
                ..ElectionTiming::PAPER
            };
            cases.push(FailoverCase {
                published: paper.published,
                ..case(timing)
            });
        }
        cases
    }
}

impl Experiment for ElectionLab {
    type Report = ElectionReport;

    const USES_PARTIAL_SERIES: bool = true;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<ElectionReport> {
        let mut results = FailoverResults::request(self.cases(), None, trials)?.into_iter();
        Some(ElectionReport {
            parameters: self.0,
            current: results.next()?,
            references: results.collect(),
        })
    }
}

impl MeasuringLab for ElectionLab {
    type Parameters = ElectionParameters;

    const FILE_STEM: &str = "elections";

    fn new(parameters: &ElectionParameters, _: &Run) -> ElectionLab {
        ElectionLab(*parameters)
    }

    fn title() -> &'static str {
        t!("elections-question")
    }

    fn summary(&self, report: Option<&ElectionReport>) -> LabSummary {
        let comparison = report.and_then(ElectionReport::comparison);
        LabSummary {
            headline: report.map(ElectionReport::headline).unwrap_or_default(),
            details: comparison.unwrap_or_else(|| t!("elections-chance").to_owned()),
        }
    }

    /// Counts only the runs of the user's timing.
    fn status(&self, report: Option<&ElectionReport>, _: TrialProgress) -> LabStatus {
        let runs = report.map_or(0, |it| it.current.seeds.len());
        LabStatus {
            text: t!("elections-crashes", runs),
            is_finished: report.is_some_and(|it| it.current.is_complete),
        }
    }

    fn command(&self) -> String {
        let timing = self.0.timing;
        let (min_us, max_us) = timing.election_timeout;
        format!(
            "raftworks plan timeouts --round-trip {}us --disk {}us --heartbeat {}us \
             --election-timeout {min_us}us..{max_us}us",
            timing.round_trip_us,
            timing.disk_us,
            timing.paper_heartbeat_us()
        )
    }
}

impl ElectionReport {
    fn headline(&self) -> String {
        if self.is_empty() {
            return String::new();
        }
        match format_failover(self.current.times_ms.quantile(0.5)) {
            Some(median) => t!("elections-half", median),
            None => t!("experiment-half-never").to_owned(),
        }
    }

    /// Compares the median with that of the baseline, once both are complete.
    fn comparison(&self) -> Option<String> {
        let (baseline_timing, baseline) = self.parameters.baseline.zip(self.references.first())?;
        if !self.current.is_complete || !baseline.is_complete {
            return None;
        }
        let ratio = self
            .current
            .times_ms
            .ratio_to(&baseline.times_ms, Statistic::MEDIAN);
        let percent = i18n::decimal(percent_change(ratio.value), 0);
        let risks_spurious_elections =
            self.parameters.timing.election_timeout.0 < baseline_timing.election_timeout.0;
        Some(match ratio.value {
            _ if !ratio.is_significant() => t!("elections-same").to_owned(),
            ..1.0 if risks_spurious_elections => {
                [&t!("elections-less", percent), " ", t!("elections-hasty")].concat()
            }
            ..1.0 => t!("elections-less", percent),
            value if value.is_finite() => t!("elections-more-time", percent),
            _ => t!("experiment-half-never").to_owned(),
        })
    }

    fn curves(&self) -> Vec<CdfCurve<'_>> {
        let results = std::iter::once(&self.current).chain(&self.references);
        let names: Vec<String> = if self.parameters.baseline.is_some() {
            let roles = [t!("elections-yours-now"), t!("elections-before")]
                .into_iter()
                .zip(results.clone());
            roles
                .map(|(role, it)| format!("{role}: {}", it.case.name))
                .collect()
        } else {
            let ranges = REFERENCE_RANGES_MS.map(|(min_ms, max_ms)| {
                t!(
                    "elections-from-to",
                    duration = min_ms,
                    other_duration = i18n::duration(max_ms * 1_000)
                )
            });
            std::iter::once(t!("elections-yours-now").to_owned())
                .chain(ranges)
                .collect()
        };
        results
            .zip(names)
            .map(|(it, name)| it.curve(name))
            .collect()
    }
}

impl ExperimentReport for ElectionReport {
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        let mut curves = self.curves();
        if size.0 < NARROW_WIDTH {
            curves.truncate(2);
        }
        Some(cdf_chart(
            t!("elections-over-after"),
            t!("elections-paper"),
            &curves,
            &time_scale(),
            size,
        ))
    }

    /// Writes a row for each percentile and a column for each curve.
    fn to_csv(&self) -> String {
        let curves = self.curves();
        let names = curves.iter().map(|curve| curve.name.as_str());
        let mut csv = CsvWriter::with_header(std::iter::once("%").chain(names));
        for percent in 1..=100_u32 {
            let fraction = f64::from(percent) / 100.0;
            csv.labeled_row(
                &percent.to_string(),
                curves.iter().map(|it| it.sample.quantile(fraction)),
            );
        }
        csv.finish()
    }

    fn is_empty(&self) -> bool {
        self.current.seeds.is_empty()
    }
}

fn time_scale() -> AxisScale {
    AxisScale::logarithmic(&TICKS_MS, AxisUnit::Milliseconds)
}

/// Formats a failover time, or returns `None` if no leader was elected.
fn format_failover(ms: f64) -> Option<String> {
    ms.is_finite()
        .then(|| i18n::duration((ms * 1_000.0) as u64))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::{Runner, report_of};

    const SIZE: ChartSize = (800.0, 600.0);

    fn compared_with_paper(timing: ElectionTiming) -> ElectionLab {
        let baseline = Some(ElectionTiming::PAPER);
        ElectionLab(ElectionParameters { timing, baseline })
    }

    #[test]
    fn every_slider_position_gives_a_valid_scenario() {
        for slider in TimingSlider::ALL {
            for &us in slider.steps_us() {
                let timing = slider.set(ElectionTiming::PAPER, us);
                assert_eq!(slider.value_us(timing), us);
                let lab = compared_with_paper(timing);
                assert!(lab.cases()[0].series(None).is_ok(), "{slider:?} {us}");
                assert_eq!(lab.actions().len(), 2);
            }
            let default_us = slider.value_us(ElectionTiming::PAPER);
            assert!(slider.steps_us().contains(&default_us), "{slider:?}");
        }
    }

    #[test]
    fn the_report_is_empty_at_first_and_then_shows_the_published_values() {
        let lab = ElectionLab::default();
        let mut runner = Runner::new(lab.into());
        let report = runner.evaluation().report.clone().unwrap();
        assert!(report.is_empty() && report.headline().is_empty());
        let report = runner.run_to_completion().report.clone().unwrap();
        let status = lab.status(Some(&report), runner.progress());
        assert_eq!(
            (status.text.as_str(), status.is_finished),
            ("1000 crashes", true)
        );
        assert!(report.headline().starts_with("Half of the time"));
        let drawing = report.chart(SIZE).unwrap().drawing;
        assert_eq!(drawing.matches("class=\"dot\"").count(), 6);
        assert!(
            !drawing.contains("NaN") && !drawing.contains("inf"),
            "{drawing}"
        );
    }

    #[test]
    fn a_timing_is_compared_with_the_baseline() {
        let lab = compared_with_paper(ElectionTiming::PAPER);
        let unchanged = report_of::<ElectionLab>(lab).unwrap();
        assert_eq!(unchanged.comparison().unwrap(), t!("elections-same"));
        assert!(
            lab.command()
                .contains("--election-timeout 150000us..300000us")
        );
        let timing = TimingSlider::MinTimeout.set(ElectionTiming::PAPER, 50_000);
        let report = report_of::<ElectionLab>(compared_with_paper(timing)).unwrap();
        let comparison = report.comparison().unwrap();
        assert!(comparison.contains(" % shorter") && comparison.ends_with(t!("elections-hasty")));
        let drawing = report.chart(SIZE).unwrap().drawing;
        assert_eq!(drawing.matches("class=\"curve").count(), 2);
        let csv = report.to_csv();
        assert!(csv.starts_with("%,yours: 50ms..200ms,before: 150ms..300ms\n1,"));
        assert_eq!(csv.lines().count(), 101);
    }

    #[test]
    fn lost_and_reordered_batches_do_not_change_the_report() {
        let mut runner = Runner::new(ElectionLab::default().into());
        while let Some(first) = runner.next_batch(30) {
            let [_lost, third] = [(); 2].map(|()| runner.next_batch(30));
            for batch in third.into_iter().chain([first]) {
                runner.record(batch.run());
            }
        }
        assert_eq!(
            runner.evaluation().report,
            report_of::<ElectionLab>(ElectionLab::default())
        );
        // Cached trials are not run again.
        runner.set_experiment(compared_with_paper(ElectionTiming::PAPER).into());
        assert_eq!(runner.next_batch(1), None);
        assert!(
            runner
                .evaluation()
                .report
                .as_ref()
                .unwrap()
                .current
                .is_complete
        );
    }
}
