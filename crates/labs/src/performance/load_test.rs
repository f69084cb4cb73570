//! Finds the highest request rate that a cluster sustains.
//!
//! After a warm-up, an open-loop client doubles its rate until the cluster saturates. Bisection
//! then narrows the limit down to 10%.

use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::Scenario;
use raftworks_sim::DelayDistribution;

use super::{labels, samples_to_csv};
use crate::experiment::charts::{AxisUnit, Chart, ChartSize, SweepPoint, sweep_chart};
use crate::experiment::critical_path::Bottleneck;
use crate::experiment::metric::Metric;
use crate::experiment::no_measurement::NoMeasurement;
use crate::experiment::statistics::{MIN_RUNS, MIN_VALUES_FOR_P99, Sample};
use crate::experiment::{Experiment, ExperimentReport, LabSummary, Probe, Series, TrialSource};
use crate::{experiment, t};

/// The first rate that is tested, in requests per second.
pub const MIN_RATE: u64 = 10;
/// The highest rate that is tested, in requests per second.
const MAX_RATE: u64 = 10_000;
/// A cluster is saturated if its median latency exceeds that at [`MIN_RATE`] by this factor.
const SATURATION_FACTOR: f64 = 3.0;
/// A cluster is also saturated if less than this share of the offered requests succeeds.
const MIN_SUCCESS_SHARE: f64 = 0.9;
/// The number of requests that the client may have outstanding.
const MAX_OUTSTANDING: u32 = 1_000;
/// The number of runs up to which seeds are added to a low rate.
const MAX_RUNS: u64 = 100;

/// The experiment that finds a cluster's saturation point.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LoadTest {
    /// The scenario. Its first client, if it has one, generates the load.
    pub scenario: Arc<Scenario>,
    /// The seeds that each rate is run with. Low rates continue with the following seeds, until
    /// they have enough requests for a 99th percentile.
    pub seeds: Range<u64>,
    /// Whether to find the bottleneck at the saturation point, which takes extra runs.
    pub finds_bottleneck: bool,
}

/// The results of a [`LoadTest`] so far.
#[derive(Clone, PartialEq, Debug)]
pub struct LoadReport {
    /// The tested rates, in ascending order.
    pub levels: Vec<LoadLevel>,
    /// The reason why no request succeeded at the lowest rate, if none did.
    pub failure: Option<NoMeasurement>,
    /// The number of the scenario's clients that were left out.
    pub omitted_clients: usize,
    bottleneck: Option<Bottleneck>,
    is_complete: bool,
}

/// The way in which a cluster failed to sustain a rate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Saturation {
    /// The median latency is more than three times that at the lowest rate.
    Latency,
    /// Less than 90% of the offered requests succeeded. The others were refused or abandoned, were
    /// still pending, or were not sent because too many were outstanding.
    Throughput,
}

/// The latency at one request rate.
#[derive(Clone, PartialEq, Debug)]
pub struct LoadLevel {
    /// The rate, in requests per second.
    pub rate: u64,
    /// The latency of each request.
    pub latency_ms: Sample,
    /// The sign of saturation, or `None` if the cluster sustained this rate.
    pub saturation: Option<Saturation>,
}

impl LoadLevel {
    /// Returns whether the cluster sustained this rate.
    pub fn is_sustained(&self) -> bool {
        self.saturation.is_none()
    }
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

    fn seeds_at(&self, rate: u64) -> Range<u64> {
        // Twice as many, because the warm-up takes part of each run.
        let requests = 2 * MIN_VALUES_FOR_P99 as u64;
        let runs = (requests * 1_000_000).div_ceil((rate * self.scenario.until.0).max(1));
        let end = self.seeds.start.saturating_add(runs.min(MAX_RUNS));
        self.seeds.start..self.seeds.end.max(end)
    }
}

impl Experiment for LoadTest {
    type Report = LoadReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<LoadReport> {
        let latency = Probe::Metric(Metric::Latency);
        let series = |rate, probe| Series {
            scenario: self.scenario_at(rate),
            probe,
            seeds: self.seeds_at(rate),
        };
        let mut report = find_saturation(|rate, probe| trials.sample(series(rate, probe)));
        let lowest = &report.levels.first()?.latency_ms;
        report.failure =
            NoMeasurement::find(&series(MIN_RATE, latency), Metric::Latency, lowest, trials)?;
        report.omitted_clients = self.scenario.cluster.clients.len().saturating_sub(1);
        let saturated = report.levels.iter().find(|level| !level.is_sustained());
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

/// Runs the search until it ends or until `sample_at` has no result for a rate yet.
fn find_saturation(mut sample_at: impl FnMut(u64, Probe) -> Option<Sample>) -> LoadReport {
    let mut levels: Vec<LoadLevel> = Vec::new();
    while let Some(rate) = next_rate(&levels)
        && let Some(latency_ms) = sample_at(rate, Probe::Metric(Metric::Latency))
        && let Some(workload_seconds) = sample_at(rate, Probe::WorkloadSeconds)
    {
        let run_seconds = workload_seconds.mean();
        let unloaded_ms = levels
            .first()
            .map_or(&latency_ms, |first| &first.latency_ms);
        let mut saturation = saturation(rate, &latency_ms, unloaded_ms.quantile(0.5), run_seconds);
        if saturation.is_none() && may_hide_backlog(rate, &latency_ms, run_seconds) {
            let Some(shares) = sample_at(rate, Probe::SuccessShare) else {
                break;
            };
            saturation = (shares.mean() < MIN_SUCCESS_SHARE).then_some(Saturation::Throughput);
        }
        let index = levels.partition_point(|level| level.rate < rate);
        levels.insert(
            index,
            LoadLevel {
                rate,
                latency_ms,
                saturation,
            },
        );
    }
    LoadReport {
        is_complete: next_rate(&levels).is_none(),
        levels,
        failure: None,
        omitted_clients: 0,
        bottleneck: None,
    }
}

fn saturation(
    rate: u64,
    latency_ms: &Sample,
    unloaded_ms: f64,
    run_seconds: f64,
) -> Option<Saturation> {
    // Requests that are sent just before the end cannot complete.
    let seconds = (run_seconds - unloaded_ms / 1_000.0).max(0.0) * latency_ms.run_count() as f64;
    let offered = rate as f64 * seconds;
    let succeeded = latency_ms.values().partition_point(|ms| ms.is_finite()) as f64;
    // The client pauses at random, so the number of requests has a sampling error.
    let required = MIN_SUCCESS_SHARE * offered - 2.0 * offered.sqrt();
    let median_ms = latency_ms.quantile(0.5);
    if !median_ms.is_finite() || succeeded < required {
        Some(Saturation::Throughput)
    } else {
        (median_ms > SATURATION_FACTOR * unloaded_ms).then_some(Saturation::Latency)
    }
}

/// Returns whether the allowances in [`saturation`] could hide a growing backlog, as they can in
/// short runs. The requests that were really sent must then be counted.
fn may_hide_backlog(rate: u64, latency_ms: &Sample, run_seconds: f64) -> bool {
    let offered = rate as f64 * run_seconds * latency_ms.run_count() as f64;
    let succeeded = latency_ms.values().partition_point(|ms| ms.is_finite()) as f64;
    succeeded < MIN_SUCCESS_SHARE * offered + 2.0 * offered.sqrt()
}

/// Returns the rate to test after `levels`, or `None` if the search has ended.
fn next_rate(levels: &[LoadLevel]) -> Option<u64> {
    let Some(highest) = levels.last() else {
        return Some(MIN_RATE);
    };
    let doubled = (highest.rate < MAX_RATE).then(|| (2 * highest.rate).min(MAX_RATE));
    let sustained = sustained_levels(levels).last()?.rate;
    let Some(saturated) = levels.iter().find(|level| !level.is_sustained()) else {
        return doubled;
    };
    if saturated.rate - sustained > sustained / 10 {
        return Some(sustained.midpoint(saturated.rate));
    }
    // The chart shows a knee only if it continues well beyond the limit, in small steps.
    let mut steps = levels.windows(2).map(|pair| (pair[0].rate, pair[1].rate));
    let wide = steps.find(|&(low, high)| low >= saturated.rate && 3 * high > 4 * low);
    let next = wide.map(|(low, high)| low.midpoint(high));
    next.or(doubled.filter(|_| highest.rate < 2 * sustained))
}

/// Returns the levels below the lowest one that was not sustained.
fn sustained_levels(levels: &[LoadLevel]) -> &[LoadLevel] {
    let count = levels
        .iter()
        .take_while(|level| level.is_sustained())
        .count();
    &levels[..count]
}

impl LoadReport {
    /// Returns the highest rate up to which every tested rate was sustained, in requests per second.
    pub fn max_sustained_rate(&self) -> Option<u64> {
        sustained_levels(&self.levels)
            .last()
            .map(|level| level.rate)
    }

    /// Returns the sign of saturation at the lowest rate that was not sustained, if there is one.
    pub fn saturation(&self) -> Option<Saturation> {
        self.levels.iter().find_map(|level| level.saturation)
    }

    /// Describes what was observed at the lowest rate that was not sustained, if there is one.
    fn describe_saturation(&self) -> Option<String> {
        let level = self.levels.iter().find(|level| !level.is_sustained())?;
        let rate = level.rate;
        let median =
            |level: &LoadLevel| AxisUnit::Milliseconds.format(level.latency_ms.quantile(0.5));
        Some(match level.saturation? {
            Saturation::Latency => t!(
                "performance-saturated",
                rate,
                median = median(level),
                lowest_rate = MIN_RATE,
                lowest_median = median(self.levels.first()?)
            ),
            Saturation::Throughput => t!("performance-incomplete-load", rate),
        })
    }

    /// Describes the limits of the result.
    pub fn caveats(&self) -> Vec<String> {
        let run_counts = self.levels.iter().map(|level| level.latency_ms.run_count());
        let runs = run_counts.min().unwrap_or(0);
        let mut caveats = Vec::new();
        if self.omitted_clients > 0 {
            caveats.push(t!("performance-omits-clients").to_owned());
        }
        if runs < MIN_RUNS {
            caveats.push(t!("performance-few-load-runs", minimum = MIN_RUNS));
        }
        caveats
    }

    pub(super) fn summary(&self) -> LabSummary {
        if let Some(reason) = self.failure {
            return labels::nothing_measured(reason);
        }
        let (headline, details) = match (self.max_sustained_rate(), self.describe_saturation()) {
            (None, _) => (
                t!("performance-lowest-rate-too-high", rate = MIN_RATE),
                t!("performance-incomplete-lowest-load").to_owned(),
            ),
            (Some(rate), _) if !self.is_complete => (
                t!("performance-sustains-at-least", rate),
                t!("performance-load-method").to_owned(),
            ),
            (Some(rate), Some(sign)) => (t!("performance-sustains", rate), sign),
            (Some(rate), None) => (
                t!("performance-sustains", rate),
                t!("performance-not-tried").to_owned(),
            ),
        };
        let mut sentences = vec![details];
        sentences.extend(self.bottleneck.as_ref().map(labels::bottleneck));
        sentences.extend(self.caveats());
        LabSummary {
            headline,
            details: sentences.join(" "),
        }
    }
}

impl ExperimentReport for LoadReport {
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        let point = |level: &LoadLevel| {
            let median = level.latency_ms.quantile(0.5);
            SweepPoint {
                label: level.rate.to_string(),
                x: (level.rate as f64).ln(),
                value: median,
                interval: (median, median),
                p99: level.latency_ms.p99(),
            }
        };
        let points: Vec<SweepPoint> = self.levels.iter().map(point).collect();
        let (latency, _) = experiment::labels::metric_labels(Metric::Latency);
        let load = t!(
            "experiment-log-scale",
            title = t!("performance-offered-load")
        );
        Some(sweep_chart(
            load,
            latency,
            &points,
            AxisUnit::Milliseconds,
            size,
        ))
    }

    fn reading(&self) -> Option<String> {
        let levels = self.levels.iter();
        let named =
            levels.map(|level| (t!("performance-rate", rate = level.rate), &level.latency_ms));
        experiment::reading::extremes(Metric::Latency, named)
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
        find_saturation(|rate, probe| {
            if matches!(probe, Probe::SuccessShare | Probe::WorkloadSeconds) {
                return Some(Sample::new([1.0]));
            }
            let ms = if rate > limit { 1_000.0 } else { 20.0 };
            Some(Sample::from_runs([vec![ms; rate as usize]]))
        })
    }

    #[test]
    fn a_rate_is_not_sustained_if_requests_are_shed() {
        let completing_at_most = |limit: u64| {
            find_saturation(|rate, probe| {
                if probe == Probe::WorkloadSeconds {
                    return Some(Sample::new([10.0]));
                }
                // The client sends no more requests than the cluster takes.
                if probe == Probe::SuccessShare {
                    return Some(Sample::new([1.0]));
                }
                Some(Sample::from_runs([vec![
                    20.0;
                    10 * rate.min(limit) as usize
                ]]))
            })
        };
        let report = completing_at_most(500);
        assert!((500..600).contains(&report.max_sustained_rate().unwrap()));
        assert_eq!(report.saturation(), Some(Saturation::Throughput));
        assert_eq!(completing_at_most(5).max_sustained_rate(), None);
    }

    #[test]
    fn short_runs_do_not_hide_a_growing_backlog() {
        for (apply_ms, ceiling) in [(200, 5), (150, 6), (90, 11), (50, 20), (20, 50)] {
            let text = format!("servers 3\nuntil 2s\noption apply {apply_ms}ms\n");
            let test = LoadTest {
                scenario: Arc::new(Scenario::parse(&text).unwrap()),
                seeds: 0..2,
                finds_bottleneck: false,
            };
            let report = experiment::report_of::<LoadTest>(test).unwrap();
            let rate = report.max_sustained_rate().unwrap_or(0);
            assert!(rate <= ceiling * 11 / 10, "{rate} with {text}");
            assert!(
                ceiling < 2 * MIN_RATE || rate >= ceiling / 2,
                "{rate} with {text}"
            );
        }
    }

    #[test]
    fn the_saturation_point_is_found_to_ten_percent() {
        let report = saturating_above(1_234);
        assert!(report.levels.is_sorted_by_key(|level| level.rate));
        assert!(
            (1_100..=1_234).contains(&report.max_sustained_rate().unwrap()),
            "{report:?}"
        );
        let beyond = report.levels.iter().filter(|level| !level.is_sustained());
        let rates: Vec<u64> = beyond.map(|level| level.rate).collect();
        assert!(
            rates.windows(2).all(|pair| 3 * pair[1] <= 4 * pair[0]),
            "{rates:?}"
        );
        let report = saturating_above(u64::MAX);
        assert_eq!(report.levels.last().unwrap().rate, MAX_RATE);
        assert!(report.levels.iter().all(LoadLevel::is_sustained));
    }
}
