//! The election lab, which charts how the time to replace a crashed leader depends on timeouts,
//! network and disks.
//!
//! The lab starts from the user's cluster. Once a slider has moved, the new curve is drawn next to
//! the cluster's own, or next to a baseline that the user pinned.

mod parameters;
mod replay;

pub use parameters::{ElectionParameters, TimingSlider};
use raftworks_scenario::Run;
use raftworks_sim::Action;
use raftworks_view::i18n;
pub use replay::{CrashMarker, CrashReplay};

use super::cluster::Cluster;
use super::leader_crash::{CRASHES, ElectionTiming};
use crate::experiment::charts::{AxisScale, AxisUnit, CdfCurve, Chart, ChartSize, cdf_chart};
use crate::experiment::csv::CsvWriter;
use crate::experiment::labels::cdf_titles;
use crate::experiment::metric::Metric;
use crate::experiment::statistics::{Sample, Statistic, percent_change};
use crate::experiment::{
    Experiment, ExperimentReport, LabStatus, LabSummary, MeasuringLab, Probe, Series,
    TrialProgress, TrialSource, reading,
};
use crate::t;

/// The ticks of the time axis. They are fixed, so that moving a slider visibly moves the curve.
const TICKS_MS: [f64; 7] = [10.0, 30.0, 100.0, 300.0, 1_000.0, 3_000.0, 10_000.0];

/// The experiment of the election lab.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ElectionLab {
    /// The timing that the sliders show.
    pub timing: ElectionTiming,
    /// An earlier timing that the user pinned for comparison.
    pub baseline: Option<ElectionTiming>,
    /// The user's cluster.
    running: Cluster,
    /// The scenario that the command reads.
    text: String,
}

/// The results of the election lab so far.
#[derive(Clone, PartialEq, Debug)]
pub struct ElectionReport {
    /// The results of the timing that the sliders show.
    current: ElectionCurve,
    /// The results of the baseline, or else of the cluster's own timing if it differs.
    reference: Option<ElectionCurve>,
    has_baseline: bool,
}

/// The failover times with one timing.
#[derive(Clone, PartialEq, Debug)]
struct ElectionCurve {
    cluster: Cluster,
    /// Whether the cluster is the user's, unchanged.
    is_running: bool,
    times_ms: Sample,
    /// The seed of each finished run, by its index in `times_ms`.
    seeds: Vec<u64>,
}

impl ElectionLab {
    /// Returns the actions that give the user's cluster the simulated timers.
    pub fn actions(&self) -> Vec<Action> {
        let simulated = self.timing.apply_to(&self.running);
        self.running.switch_timers_to(&simulated)
    }
}

impl ElectionTiming {
    /// Returns the timing of a cluster.
    pub fn of(cluster: &Cluster) -> ElectionTiming {
        ElectionTiming {
            election_timeout: cluster.election_timeout(),
            round_trip_us: cluster.round_trip_us(),
            disk_us: cluster.disk_us(),
        }
    }

    /// Changes only the parts of a cluster in which its timing differs from this one.
    fn apply_to(self, cluster: &Cluster) -> Cluster {
        let (own, mut cluster) = (ElectionTiming::of(cluster), cluster.clone());
        if self.round_trip_us != own.round_trip_us {
            cluster.set_round_trip(self.round_trip_us, None);
        }
        if self.disk_us != own.disk_us {
            cluster.set_disk(self.disk_us);
        }
        if self.election_timeout == own.election_timeout {
            return cluster;
        }
        if self.election_timeout.0 < own.election_timeout.0 {
            // Keep at least three heartbeats per timeout.
            let heartbeat_us = (self.election_timeout.0 / 3).max(1);
            cluster.set_heartbeat(cluster.heartbeat_us().min(heartbeat_us));
        }
        cluster.with_election_timeout(self.election_timeout)
    }
}

impl Experiment for ElectionLab {
    type Report = ElectionReport;

    const USES_PARTIAL_SERIES: bool = true;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<ElectionReport> {
        let own = Some(ElectionTiming::of(&self.running)).filter(|own| *own != self.timing);
        let timings = std::iter::once(self.timing).chain(self.baseline.or(own));
        let clusters: Vec<Cluster> = timings
            .map(|timing| timing.apply_to(&self.running))
            .collect();
        let series = clusters
            .iter()
            .map(|cluster| cluster.series(Probe::LeaderCrash, 0..CRASHES));
        let results = trials.results(&series.collect::<Vec<Series>>());
        let mut curves = clusters
            .into_iter()
            .zip(&results)
            .map(|(cluster, results)| ElectionCurve {
                is_running: cluster == self.running,
                cluster,
                times_ms: Sample::from_runs(results.trials().map(|(_, ms)| ms.iter().copied())),
                seeds: results.trials().map(|(seed, _)| seed).collect(),
            });
        Some(ElectionReport {
            current: curves.next()?,
            reference: curves.next(),
            has_baseline: self.baseline.is_some(),
        })
    }
}

impl MeasuringLab for ElectionLab {
    type Parameters = ElectionParameters;

    const FILE_STEM: &str = "failover";

    fn new(parameters: &ElectionParameters, run: &Run) -> ElectionLab {
        let running = Cluster::of(run.world());
        let timing = parameters.timing.unwrap_or(ElectionTiming::of(&running));
        ElectionLab {
            timing,
            baseline: parameters.baseline,
            text: timing.apply_to(&running).scenario().to_string(),
            running,
        }
    }

    fn summary(&self, report: Option<&ElectionReport>) -> LabSummary {
        let details = report.and_then(|report| report.failure().or_else(|| report.comparison()));
        LabSummary {
            headline: report.map(ElectionReport::headline).unwrap_or_default(),
            details: details.unwrap_or_else(|| t!("elections-explanation").to_owned()),
        }
    }

    /// Counts only the runs of the timing that the sliders show.
    fn status(&self, report: Option<&ElectionReport>, _: TrialProgress) -> LabStatus {
        let runs = report.map_or(0, |report| report.current.seeds.len());
        LabStatus {
            text: t!("elections-runs", runs),
            is_finished: report.is_some_and(|report| report.current.is_complete()),
        }
    }

    fn command(&self) -> String {
        format!("raftworks plan timeouts {}.raft", Self::FILE_STEM)
    }

    fn scenario_text(&self) -> Option<&str> {
        Some(&self.text)
    }
}

impl ElectionCurve {
    fn is_complete(&self) -> bool {
        self.seeds.len() as u64 == CRASHES
    }

    /// Returns the curve with the name `label`, unless it is that of the user's own cluster.
    fn named(&self, label: &str) -> CdfCurve<'_> {
        let label = if self.is_running {
            t!("elections-current")
        } else {
            label
        };
        let range = self.cluster.election_timeout_text();
        CdfCurve::new(format!("{label}: {range}"), &self.times_ms)
    }
}

impl ElectionReport {
    fn headline(&self) -> String {
        if self.is_empty() {
            return String::new();
        }
        match format_failover(self.current.times_ms.quantile(0.5)) {
            Some(median) => t!("elections-median", median),
            None => t!("elections-mostly-incomplete").to_owned(),
        }
    }

    /// Explains why most runs have no failover time, if that is so.
    fn failure(&self) -> Option<String> {
        let ElectionCurve {
            cluster, times_ms, ..
        } = &self.current;
        times_ms.quantile(0.5).is_infinite().then(|| {
            if cluster.has_quorum_without_leader() {
                t!(
                    "elections-incomplete",
                    time = i18n::duration(cluster.scenario().until.0)
                )
            } else {
                t!("timeouts-reason-no-quorum").to_owned()
            }
        })
    }

    /// Compares the median with that of the baseline, once both are complete.
    fn comparison(&self) -> Option<String> {
        let baseline = self.reference.as_ref().filter(|_| self.has_baseline)?;
        if !self.current.is_complete() || !baseline.is_complete() {
            return None;
        }
        let ratio = self
            .current
            .times_ms
            .ratio_to(&baseline.times_ms, Statistic::MEDIAN);
        let percent = i18n::decimal(percent_change(ratio.value), 0);
        let risks_spurious_elections =
            self.current.cluster.election_timeout().0 < baseline.cluster.election_timeout().0;
        Some(match ratio.value {
            _ if !ratio.is_noticeable() => t!("elections-same").to_owned(),
            _ if !ratio.has_percentage() => t!("elections-incomplete-before").to_owned(),
            ..1.0 if risks_spurious_elections => [
                &t!("elections-shorter", percent),
                " ",
                t!("elections-spurious-risk"),
            ]
            .concat(),
            ..1.0 => t!("elections-shorter", percent),
            _ => t!("elections-longer", percent),
        })
    }

    fn curves(&self) -> Vec<CdfCurve<'_>> {
        let reference = self
            .reference
            .iter()
            .map(|reference| reference.named(t!("elections-before")));
        let current = self.current.named(t!("elections-selected"));
        std::iter::once(current).chain(reference).collect()
    }
}

impl ExperimentReport for ElectionReport {
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        let scale = time_scale();
        let titles = cdf_titles(Metric::Failover, &scale);
        Some(cdf_chart(&titles, "", &self.curves(), &scale, size))
    }

    fn reading(&self) -> Option<String> {
        reading::distribution(Metric::Failover, &self.current.times_ms)
    }

    /// Writes a row for each percentile and a column for each curve.
    fn to_csv(&self) -> String {
        let curves = self.curves();
        let names = curves.iter().map(|curve| curve.name.as_str());
        let mut csv = CsvWriter::with_header(std::iter::once("percentile").chain(names));
        for percent in 1..=100_u32 {
            let fraction = f64::from(percent) / 100.0;
            csv.labeled_row(
                &percent.to_string(),
                curves.iter().map(|curve| curve.sample.quantile(fraction)),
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

/// Formats a failover time, or returns `None` if the failover did not complete.
fn format_failover(ms: f64) -> Option<String> {
    ms.is_finite().then(|| AxisUnit::Milliseconds.format(ms))
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::Scenario;

    use super::*;
    use crate::experiment::{Runner, report_of};
    use crate::failover::timeout_lab::{ConditionField, TimeoutLab, TimeoutParameters};
    use crate::run_of;

    const SIZE: ChartSize = (800.0, 600.0);
    const CLUSTER: &str = "servers 3\nlatency 1ms..2ms\n";

    pub(super) fn unchanged() -> ElectionLab {
        ElectionLab::new(&ElectionParameters::default(), &run_of(CLUSTER, 0))
    }

    /// Pins the cluster's own timing, and then moves a slider.
    fn compared(slider: TimingSlider, us: u64) -> ElectionLab {
        let own = unchanged().timing;
        let parameters = ElectionParameters {
            timing: Some(slider.set(own, us)),
            baseline: Some(own),
        };
        ElectionLab::new(&parameters, &run_of(CLUSTER, 0))
    }

    #[test]
    fn every_slider_position_gives_a_valid_scenario() {
        for slider in TimingSlider::ALL {
            for &us in slider.steps_us() {
                let lab = compared(slider, us);
                assert_eq!(slider.value_us(lab.timing), us);
                assert!(Scenario::parse(&lab.text).is_ok(), "{slider:?} {us}");
            }
        }
    }

    #[test]
    fn both_failover_labs_report_the_same_numbers_for_the_users_cluster() {
        let lab = unchanged();
        let mut runner = Runner::new(lab.clone().into());
        let report = runner.evaluation().report.clone().unwrap();
        assert!(report.is_empty() && report.headline().is_empty());
        let report = runner.run_to_completion().report.clone().unwrap();
        let status = lab.status(Some(&report), runner.progress());
        assert_eq!(
            (status.text.as_str(), status.is_finished),
            ("1000 runs", true)
        );
        assert!(report.headline().starts_with("The median failover time"));
        assert_eq!(lab.actions(), []);
        let median = AxisUnit::Milliseconds.format(report.current.times_ms.quantile(0.5));
        assert!(
            report
                .reading()
                .unwrap()
                .contains(&format!("within {median}, and"))
        );

        let other = TimeoutLab::new(&TimeoutParameters::default(), &run_of(CLUSTER, 0));
        assert_eq!(other.value(ConditionField::RoundTrip), "3ms");
        assert_eq!(lab.timing.round_trip_us, 3_000);
        let current = report_of::<TimeoutLab>(other).unwrap().current.unwrap();
        assert_eq!(current.failover_ms, report.current.times_ms);
    }

    #[test]
    fn a_timing_is_compared_with_the_baseline() {
        let same = report_of::<ElectionLab>(compared(TimingSlider::MinTimeout, 150_000)).unwrap();
        assert_eq!(same.comparison().unwrap(), t!("elections-same"));
        let lab = compared(TimingSlider::MinTimeout, 50_000);
        assert_eq!(lab.actions().len(), 2);
        let report = report_of::<ElectionLab>(lab).unwrap();
        let comparison = report.comparison().unwrap();
        assert!(
            comparison.contains("% shorter") && comparison.ends_with(t!("elections-spurious-risk"))
        );
        let drawing = report.chart(SIZE).unwrap().drawing;
        assert_eq!(drawing.matches("class=\"curve").count(), 2);
        assert!(!drawing.contains("NaN") && !drawing.contains("inf"));
        let csv = report.to_csv();
        assert!(
            csv.replace('\u{a0}', " ")
                .starts_with("percentile,selected: 50 ms to 200 ms,current: 150 ms to 300 ms\n1,")
        );
        assert_eq!(csv.lines().count(), 101);
    }

    #[test]
    fn a_cluster_that_cannot_fail_over_gets_an_explanation() {
        let lab = ElectionLab::new(&ElectionParameters::default(), &run_of("servers 1\n", 0));
        let summary = lab.summary(report_of::<ElectionLab>(lab.clone()).as_ref());
        assert_eq!(summary.headline, t!("elections-mostly-incomplete"));
        assert_eq!(summary.details, t!("timeouts-reason-no-quorum"));
    }

    #[test]
    fn lost_and_reordered_batches_do_not_change_the_report() {
        let mut runner = Runner::new(unchanged().into());
        while let Some(first) = runner.next_batch(30) {
            let [_lost, third] = [(); 2].map(|()| runner.next_batch(30));
            for batch in third.into_iter().chain([first]) {
                runner.record(batch.run());
            }
        }
        assert_eq!(
            runner.evaluation().report,
            report_of::<ElectionLab>(unchanged())
        );
        // Cached trials are not run again.
        runner.set_experiment(compared(TimingSlider::MinTimeout, 150_000).into());
        assert_eq!(runner.next_batch(1), None);
        let evaluation = runner.evaluation();
        assert!(evaluation.report.as_ref().unwrap().current.is_complete());
    }
}
