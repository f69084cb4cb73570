//! Measures a metric, such as latency, for one or more variants of a scenario that differ in their
//! settings. Every variant runs with the same seeds, so that the comparison is fair.

use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::Scenario;

use super::bottleneck::{Cost, Speedup, halved_costs};
use crate::experiment::charts::{
    AxisUnit, CdfCurve, Chart, ChartSize, PointFlag, SweepPoint, distribution_chart, sweep_chart,
};
use crate::experiment::labels::metric_labels;
use crate::experiment::metric::Metric;
use crate::experiment::no_measurement::NoMeasurement;
use crate::experiment::skipped::SkippedRequests;
use crate::experiment::statistics::{Ratio, Sample};
use crate::experiment::variant::{ScenarioVariant, SweepParameter};
use crate::experiment::{Probe, Series, Trial};
use crate::t;

/// The experiment that measures variants of a scenario.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Benchmark {
    /// The metric to measure.
    pub metric: Metric,
    /// The variants. Unless they come from a sweep, the first is the baseline.
    pub variants: Vec<ScenarioVariant>,
    /// The setting whose values produced the variants, if this is a sweep.
    pub swept: Option<SweepParameter>,
    /// The seeds that each variant is run with.
    pub seeds: Range<u64>,
}

/// The results of a [`Benchmark`].
#[derive(Clone, PartialEq, Debug)]
pub struct BenchmarkReport {
    /// The benchmark that was run.
    pub benchmark: Benchmark,
    /// The values of each variant.
    pub samples: Vec<Sample>,
    /// The requests that the clients of each variant skipped.
    pub skipped: Vec<SkippedRequests>,
    /// The effect of halving each cost, the greatest gain first. Only the latency or throughput of
    /// a single variant has them.
    pub speedups: Vec<Speedup>,
    /// For each variant that measured nothing, the reason.
    pub failures: Vec<Option<NoMeasurement>>,
}

impl Benchmark {
    /// Returns whether variants are compared with a baseline.
    pub fn is_comparison(&self) -> bool {
        self.swept.is_none() && self.variants.len() > 1
    }

    /// Returns the trials of each variant, followed by those that find the bottleneck.
    pub fn series(&self) -> Vec<Series> {
        let variants = self
            .variants
            .iter()
            .map(|variant| Arc::clone(&variant.scenario));
        let halved = self
            .halved_costs()
            .into_iter()
            .map(|(_, scenario)| Arc::new(scenario));

        variants
            .chain(halved)
            .map(|scenario| Series {
                scenario,
                probe: Probe::Metric(self.metric),
                seeds: self.seeds.clone(),
            })
            .collect()
    }

    /// Builds the report from the trials of each of [`Self::series`].
    pub fn report(&self, results: &[Vec<Trial>]) -> BenchmarkReport {
        let (measured, halved) = results.split_at(self.variants.len());
        let mut samples = Vec::new();
        let mut skipped = Vec::new();
        let mut failures = Vec::new();
        for (variant, trials) in self.variants.iter().zip(measured) {
            samples.push(self.metric.sample(trials));
            skipped.push(Trial::skipped_in(trials));
            failures.push(NoMeasurement::find(&variant.scenario, self.metric, trials));
        }

        // Costs are halved only for a single variant, and compared only if it measured something.
        let speedups = match failures[..] {
            [None] => self.speedups(&samples[0], halved),
            _ => Vec::new(),
        };
        BenchmarkReport {
            benchmark: self.clone(),
            samples,
            skipped,
            speedups,
            failures,
        }
    }

    fn halved_costs(&self) -> Vec<(Cost, Scenario)> {
        match &self.variants[..] {
            [only] if self.metric.needs_requests() => halved_costs(&only.scenario),
            _ => Vec::new(),
        }
    }

    fn speedups(&self, baseline: &Sample, results: &[Vec<Trial>]) -> Vec<Speedup> {
        let statistic = self.metric.statistic();
        let before = baseline.get(statistic);

        let mut speedups = Vec::new();
        for ((cost, _), trials) in self.halved_costs().into_iter().zip(results) {
            let after = self.metric.sample(trials).get(statistic);
            if !before.is_nan() && !after.is_nan() {
                speedups.push(Speedup {
                    cost,
                    before,
                    after,
                });
            }
        }

        // The greatest gain comes first: the lowest latency, or the highest throughput.
        speedups.sort_by(|a, b| a.after.total_cmp(&b.after));
        if self.metric == Metric::Throughput {
            speedups.reverse();
        }
        speedups
    }
}

impl BenchmarkReport {
    /// Compares a variant with the baseline. Returns `None` for the baseline itself and in a sweep.
    pub fn ratio_to_baseline(&self, index: usize) -> Option<Ratio> {
        if index == 0 || !self.benchmark.is_comparison() {
            return None;
        }

        let baseline = self.samples.first()?;
        let sample = self.samples.get(index)?;
        Some(sample.ratio_to(baseline, self.benchmark.metric.statistic()))
    }

    /// Returns whether no variant has a result, because it measured nothing or the metric's
    /// statistic is withheld.
    pub fn measured_nothing(&self) -> bool {
        let statistic = self.benchmark.metric.statistic();
        let mut variants = self.failures.iter().zip(&self.samples);
        variants.all(|(failure, sample)| failure.is_some() || sample.withholds(statistic))
    }

    /// Says why statistics of a variant are withheld and what to change, if any are.
    pub fn describe_withheld(&self, index: usize) -> Option<String> {
        let skipped = self.skipped[index];
        let reason = match self.benchmark.metric {
            Metric::Failover => return None,
            Metric::Latency => skipped.describe_latency()?,
            Metric::Throughput => skipped.describe_throughput()?,
        };
        Some(format!("{reason} {}", skipped.advice()))
    }

    /// Describes a variant whose statistics cover only some of its runs.
    pub fn describe_coverage(&self, index: usize) -> Option<String> {
        let sample = self.samples.get(index)?;
        let measured = sample.measured_run_count();
        let total = sample.run_count();
        (0 < measured && measured < total).then(|| t!("performance-some-runs", measured, total))
    }

    /// Draws a line chart for a sweep, and distributions otherwise.
    pub fn chart(&self, size: ChartSize) -> Chart {
        match &self.benchmark.swept {
            Some(parameter) => self.draw_sweep(parameter, size),
            None => self.draw_distributions(size),
        }
    }

    fn draw_sweep(&self, parameter: &SweepParameter, size: ChartSize) -> Chart {
        let metric = self.benchmark.metric;

        // The values need not be numbers, so they are spaced evenly.
        let mut points = Vec::new();
        for (index, (value, sample)) in parameter.values.iter().zip(&self.samples).enumerate() {
            let mut point = SweepPoint::new(value.clone(), index as f64, metric, sample);
            if metric.needs_requests() && !self.skipped[index].offered_the_load() {
                point.flag = Some(PointFlag::NotOffered);
            }
            points.push(point);
        }

        let (quantity, _) = metric_labels(metric);
        let unit = AxisUnit::of(metric);
        sweep_chart(parameter.name(), quantity, &points, None, unit, size)
    }

    fn draw_distributions(&self, size: ChartSize) -> Chart {
        let mut curves: Vec<_> = self
            .benchmark
            .variants
            .iter()
            .zip(&self.samples)
            .map(|(variant, sample)| CdfCurve::new(variant.name.clone(), sample))
            .collect();

        // A curve without a name has its percentiles marked instead.
        if let [only] = &mut curves[..] {
            only.name.clear();
        }
        distribution_chart(self.benchmark.metric, &curves, size)
    }
}
