//! Finds the highest request rate that a cluster sustains.
//!
//! An open-loop client doubles its rate until the cluster saturates. Bisection then narrows the
//! limit down to 10%.

use std::ops::Range;
use std::sync::Arc;

use raftworks_sim::{DelayDistribution, Scenario};

use super::{labels, samples_to_csv};
use crate::experiment::charts::{AxisUnit, Chart, ChartSize, SweepPoint, sweep_chart};
use crate::experiment::critical_path::Bottleneck;
use crate::experiment::metric::Metric;
use crate::experiment::statistics::Sample;
use crate::experiment::{Experiment, ExperimentReport, LabSummary, Probe, Series, TrialSource};
use crate::{experiment, t};

/// The first rate that is tested, in requests per second.
const MIN_RATE: u64 = 10;
/// The highest rate that is tested, in requests per second.
const MAX_RATE: u64 = 10_000;
/// A cluster is saturated if its median latency exceeds that at [`MIN_RATE`] by this factor.
const SATURATION_FACTOR: f64 = 3.0;
/// The number of requests that the client may have outstanding.
const MAX_OUTSTANDING: u32 = 1_000;

/// The experiment that finds a cluster's saturation point.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LoadTest {
    /// The scenario. Its first client, if it has one, generates the load.
    pub scenario: Arc<Scenario>,
    /// The seeds that each rate is run with.
    pub seeds: Range<u64>,
    /// Whether to find the bottleneck at the saturation point, which takes extra runs.
    pub finds_bottleneck: bool,
}

/// The results of a [`LoadTest`] so far.
#[derive(Clone, PartialEq, Debug)]
pub struct LoadReport {
    /// The tested rates, in ascending order.
    pub levels: Vec<LoadLevel>,
    bottleneck: Option<Bottleneck>,
    is_complete: bool,
}

/// The latency at one request rate.
#[derive(Clone, PartialEq, Debug)]
pub struct LoadLevel {
    /// The rate, in requests per second.
    pub rate: u64,
    /// The latency of each request.
    pub latency_ms: Sample,
    /// Whether the cluster sustained this rate without saturating.
    pub is_sustained: bool,
}

impl LoadTest {
    /// Returns the scenario with a single client that sends `rate` requests per second.
    pub fn scenario_at(&self, rate: u64) -> Arc<Scenario> {
        let mut scenario = Scenario::clone(&self.scenario);
        let mut client = scenario
            .cluster
            .clients
            .first()
            .copied()
            .unwrap_or_default();
        // Random pauses let requests arrive in bursts.
        client.think_time = DelayDistribution::between(1, 2_000_000 / rate.max(1));
        client.open_loop_limit = Some(MAX_OUTSTANDING);
        scenario.cluster.clients = vec![client];
        Arc::new(scenario)
    }
}

impl Experiment for LoadTest {
    type Report = LoadReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<LoadReport> {
        let mut report = find_saturation(|rate| {
            trials.sample(Series {
                scenario: self.scenario_at(rate),
                probe: Probe::Metric(Metric::Latency),
                seeds: self.seeds.clone(),
            })
        });
        let saturated = report.levels.iter().find(|level| !level.is_sustained);
        let rate = saturated.or(report.levels.last())?.rate;
        if self.finds_bottleneck && report.is_complete {
            let series = Bottleneck::series(&self.scenario_at(rate), &self.seeds);
            let results = trials.results(&[series]).pop()?;
            report.bottleneck = Bottleneck::find(&results, Metric::Latency);
            report.is_complete = results.is_complete();
        }
        Some(report)
    }
}

/// Runs the search until it ends or until `latency_at` has no result for a rate yet.
fn find_saturation(mut latency_at: impl FnMut(u64) -> Option<Sample>) -> LoadReport {
    let mut levels: Vec<LoadLevel> = Vec::new();
    while let Some(rate) = next_rate(&levels)
        && let Some(latency_ms) = latency_at(rate)
    {
        let unloaded_ms = levels
            .first()
            .map_or(&latency_ms, |first| &first.latency_ms);
        let is_sustained =
            latency_ms.quantile(0.5) <= SATURATION_FACTOR * unloaded_ms.quantile(0.5);
        let index = levels.partition_point(|level| level.rate < rate);
        levels.insert(
            index,
            LoadLevel {
                rate,
                latency_ms,
                is_sustained,
            },
        );
    }
    LoadReport {
        is_complete: next_rate(&levels).is_none(),
        levels,
        bottleneck: None,
    }
}

/// Returns the rate to test after `levels`, or `None` if the search has ended.
fn next_rate(levels: &[LoadLevel]) -> Option<u64> {
    let index = levels
        .iter()
        .rposition(|level| level.is_sustained)
        .unwrap_or(0);
    let Some(sustained) = levels.get(index).map(|level| level.rate) else {
        return Some(MIN_RATE);
    };
    match levels.get(index + 1) {
        None => (sustained < MAX_RATE).then(|| (2 * sustained).min(MAX_RATE)),
        Some(above) => {
            (above.rate - sustained > sustained / 10).then(|| sustained.midpoint(above.rate))
        }
    }
}

impl LoadReport {
    /// Returns the highest rate that was sustained, in requests per second.
    pub fn max_sustained_rate(&self) -> Option<u64> {
        self.levels
            .iter()
            .rfind(|level| level.is_sustained)
            .map(|level| level.rate)
    }

    /// Returns whether the cluster was saturated at the highest tested rate.
    pub fn saturates(&self) -> bool {
        self.levels.last().is_some_and(|level| !level.is_sustained)
    }

    pub(super) fn summary(&self) -> LabSummary {
        let rate = self.max_sustained_rate().unwrap_or(0);
        let (headline, details) = match (self.is_complete, self.saturates()) {
            (false, _) => (
                t!("performance-bears-so-far", rate),
                t!("performance-more-and-more"),
            ),
            (true, true) => (t!("performance-bears", rate), t!("performance-saturated")),
            (true, false) => (t!("performance-bears", rate), t!("performance-not-tried")),
        };
        let details = match &self.bottleneck {
            Some(bottleneck) => [details, " ", &labels::bottleneck(bottleneck)].concat(),
            None => details.to_owned(),
        };
        LabSummary { headline, details }
    }
}

impl ExperimentReport for LoadReport {
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        let point = |level: &LoadLevel| {
            let median = level.latency_ms.quantile(0.5);
            SweepPoint {
                label: level.rate.to_string(),
                value: median,
                interval: (median, median),
                p99: Some(level.latency_ms.quantile(0.99)),
            }
        };
        let points: Vec<SweepPoint> = self.levels.iter().map(point).collect();
        let (latency, _) = experiment::labels::metric_labels(Metric::Latency);
        let title = t!(
            "experiment-by",
            measured = latency,
            parameter_names = t!("performance-requests-a-second")
        );
        Some(sweep_chart(&title, &points, AxisUnit::Milliseconds, size))
    }

    fn to_csv(&self) -> String {
        let rows = self
            .levels
            .iter()
            .map(|level| (level.rate.to_string(), &level.latency_ms));
        samples_to_csv(Metric::Latency, rows)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn saturating_above(limit: u64) -> LoadReport {
        find_saturation(|rate| Some(Sample::new([if rate > limit { 1_000.0 } else { 20.0 }])))
    }

    #[test]
    fn the_saturation_point_is_found_to_ten_percent() {
        let report = saturating_above(1_234);
        assert!(report.levels.is_sorted_by_key(|level| level.rate));
        assert!(
            (1_100..=1_234).contains(&report.max_sustained_rate().unwrap()),
            "{report:?}"
        );
        let report = saturating_above(u64::MAX);
        assert_eq!(report.levels.last().unwrap().rate, MAX_RATE);
        assert!(report.levels.iter().all(|level| level.is_sustained));
    }
}
