//! Measures a metric, such as latency, for one or more variants of a scenario that differ in their
//! settings. Every variant runs with the same seeds, so that the comparison is fair.

use std::ops::Range;
use std::sync::Arc;

use raftworks_view::i18n::decimal;

use super::{labels, samples_to_csv};
use crate::experiment::charts::{
    AxisScale, AxisUnit, Bar, CdfCurve, Chart, ChartSize, SweepPoint, cdf_chart, sweep_chart,
    with_bars,
};
use crate::experiment::critical_path::Bottleneck;
use crate::experiment::metric::Metric;
use crate::experiment::no_measurement::NoMeasurement;
use crate::experiment::statistics::{Ratio, Sample, Statistic, percent_change};
use crate::experiment::variant::{ScenarioVariant, SweepParameter};
use crate::experiment::{
    Experiment, ExperimentReport, LabSummary, Probe, Series, SeriesResults, TrialSource, reading,
};
use crate::{experiment, t};

/// The number of sources of delay that the chart has room for.
const MAX_BARS: usize = 4;
/// A variant counts as stalled if it makes less than this share of the best variant's progress.
const MIN_PROGRESS_SHARE: f64 = 0.95;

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
    /// The variants for which to find the bottleneck.
    pub bottlenecks: BottleneckScope,
}

/// The variants of a [`Benchmark`] for which to find the bottleneck, which takes extra runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BottleneckScope {
    /// No variant.
    None,
    /// The last variant.
    Last,
    /// Every variant.
    All,
}

/// The results of a [`Benchmark`].
#[derive(Clone, PartialEq, Debug)]
pub struct BenchmarkReport {
    /// The benchmark that was run.
    pub benchmark: Benchmark,
    /// The values of each variant.
    pub samples: Vec<Sample>,
    /// The bottleneck of each variant, where it is known.
    pub bottlenecks: Vec<Option<Bottleneck>>,
    /// For each variant that measured nothing, the reason.
    pub failures: Vec<Option<NoMeasurement>>,
    /// The variants of a sweep that cannot be the best, because their runs make too little progress.
    /// A cluster that never elects a leader sends few messages, for example.
    pub stalled: Vec<usize>,
}

impl Benchmark {
    /// Returns whether variants are compared with a baseline.
    pub fn is_comparison(&self) -> bool {
        self.swept.is_none() && self.variants.len() > 1
    }

    fn find_stalled(&self, series: &[Series], trials: &mut dyn TrialSource) -> Option<Vec<usize>> {
        // Latency and throughput get worse by themselves if the cluster stops working.
        if self.swept.is_none() || self.metric.needs_requests() {
            return Some(Vec::new());
        }
        let progress = series.iter().map(|series| Series {
            probe: Probe::Progress,
            ..series.clone()
        });
        let results = trials.results(&progress.collect::<Vec<_>>());
        let samples = results.iter().map(SeriesResults::complete_sample);
        let samples: Vec<Sample> = samples.collect::<Option<_>>()?;
        let most = samples
            .iter()
            .max_by(|a, b| a.mean().total_cmp(&b.mean()))?;
        let is_stalled = |index: &usize| has_less_progress(&samples[*index], most);
        Some((0..samples.len()).filter(is_stalled).collect())
    }

    fn find_bottlenecks(&self, trials: &mut dyn TrialSource) -> Vec<Option<Bottleneck>> {
        let count = self.variants.len();
        let skipped = match self.bottlenecks {
            _ if !self.metric.needs_requests() => count,
            BottleneckScope::None => count,
            BottleneckScope::Last => count.saturating_sub(1),
            BottleneckScope::All => 0,
        };
        let analyzed = self.variants[skipped..].iter();
        let series: Vec<Series> = analyzed
            .map(|variant| Bottleneck::series(&variant.scenario, &self.seeds))
            .collect();
        let mut bottlenecks = vec![None; skipped];
        bottlenecks.extend(
            trials
                .results(&series)
                .iter()
                .map(|results| Bottleneck::find(results, self.metric)),
        );
        bottlenecks
    }
}

/// Returns whether `sample` shows no progress, or clearly less than `other`. Both are results of
/// [`Probe::Progress`].
fn has_less_progress(sample: &Sample, other: &Sample) -> bool {
    let ratio = sample.ratio_to(other, Statistic::Mean);
    sample.mean() <= 0.0 || (ratio.is_significant() && ratio.value < MIN_PROGRESS_SHARE)
}

impl Experiment for Benchmark {
    type Report = BenchmarkReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<BenchmarkReport> {
        let series = self.variants.iter().map(|variant| Series {
            scenario: Arc::clone(&variant.scenario),
            probe: Probe::Metric(self.metric),
            seeds: self.seeds.clone(),
        });
        let series: Vec<Series> = series.collect();
        let results = trials.results(&series);
        // Building samples sorts them, which would be wasted if a later series is incomplete.
        if !results.iter().all(SeriesResults::is_complete) {
            return None;
        }
        let samples: Vec<_> = results
            .iter()
            .filter_map(SeriesResults::complete_sample)
            .collect();
        let failures = series
            .iter()
            .zip(&samples)
            .map(|(series, sample)| NoMeasurement::find(series, self.metric, sample, trials));
        Some(BenchmarkReport {
            failures: failures.collect::<Option<_>>()?,
            stalled: self.find_stalled(&series, trials)?,
            benchmark: self.clone(),
            samples,
            bottlenecks: self.find_bottlenecks(trials),
        })
    }
}

impl BenchmarkReport {
    /// Compares a variant with the baseline. Returns `None` for the baseline itself and in a sweep.
    pub fn ratio_to_baseline(&self, index: usize) -> Option<Ratio> {
        let baseline = self
            .samples
            .first()
            .filter(|_| self.benchmark.is_comparison() && index > 0)?;
        Some(
            self.samples
                .get(index)?
                .ratio_to(baseline, self.benchmark.metric.statistic()),
        )
    }

    /// Returns whether every variant measured nothing.
    pub fn measured_nothing(&self) -> bool {
        self.failures.iter().all(Option::is_some)
    }

    /// Describes a variant whose statistics cover only some of its runs.
    pub fn describe_coverage(&self, index: usize) -> Option<String> {
        let sample = self.samples.get(index)?;
        let (measured, total) = (sample.measured_run_count(), sample.run_count());
        (0 < measured && measured < total).then(|| t!("performance-some-runs", measured, total))
    }

    /// Returns the index of the best variant of a sweep, or else of the last variant.
    pub(super) fn summarized_index(&self) -> usize {
        match self.ranking().first() {
            Some(best) if self.benchmark.swept.is_some() => *best,
            _ => self.samples.len().saturating_sub(1),
        }
    }

    /// Describes the variant at [`Self::summarized_index`].
    pub(super) fn summary(&self) -> LabSummary {
        let ranking = self.ranking();
        let index = self.summarized_index();
        if let Some(Some(failure)) = self.failures.get(index) {
            return labels::nothing_measured(*failure);
        }
        let is_sweep = self.benchmark.swept.is_some();
        if is_sweep && ranking.is_empty() {
            return LabSummary {
                headline: t!("performance-no-best").to_owned(),
                details: t!("performance-stalled", count = self.stalled.len()),
            };
        }
        let mut details = if is_sweep {
            self.describe_best(index, ranking.get(1).copied())
        } else if let Some(ratio) = self.ratio_to_baseline(index) {
            match self.failures[0] {
                Some(failure) => t!("performance-no-baseline", reason = failure.describe()),
                None => describe_ratio(&ratio),
            }
        } else {
            self.describe_interval(index)
        };
        if !self.stalled.is_empty() {
            let stalled = t!("performance-stalled", count = self.stalled.len());
            details = [details, stalled].join(" ");
        }
        if let Some(coverage) = self.describe_coverage(index) {
            details = [details, coverage].join(" ");
        }
        if let Some(Some(bottleneck)) = self.bottlenecks.get(index) {
            details = [details, labels::main_costs(bottleneck)].join(" ");
        }
        LabSummary {
            headline: self.describe_value(index),
            details,
        }
    }

    /// Returns the label of each variant.
    fn names(&self) -> impl Iterator<Item = String> {
        let variants = self.benchmark.variants.iter();
        variants.map(|variant| labels::settings(&variant.name))
    }

    /// Draws the CDFs, and for a single variant also where its time goes.
    fn distributions(&self, size: ChartSize) -> Chart {
        let cdf =
            |size| distribution_chart(self.benchmark.metric, self.names(), &self.samples, size);
        let [Some(bottleneck)] = &self.bottlenecks[..] else {
            return cdf(size);
        };
        let bars = bottleneck
            .breakdown()
            .into_iter()
            .map(|(source, share)| Bar {
                label: labels::delay_source(source).to_owned(),
                value: share,
                text: t!("performance-share", percent = decimal(100.0 * share, 0)),
            });
        let bars: Vec<Bar> = bars.take(MAX_BARS).collect();
        with_bars(t!("performance-breakdown"), &bars, size, cdf)
    }

    fn value(&self, index: usize) -> f64 {
        self.samples[index].get(self.benchmark.metric.statistic())
    }

    /// Returns the variants that measured something and made progress, best first.
    fn ranking(&self) -> Vec<usize> {
        let indexes = 0..self.samples.len();
        let mut ranking: Vec<_> = indexes
            .filter(|index| self.failures[*index].is_none() && !self.stalled.contains(index))
            .collect();
        ranking.sort_by(|a, b| self.value(*a).total_cmp(&self.value(*b)));
        if !self.benchmark.metric.lower_is_better() {
            ranking.reverse();
        }
        ranking
    }

    fn describe_best(&self, best: usize, runner_up: Option<usize>) -> String {
        let name = |index: usize| labels::settings(&self.benchmark.variants[index].name);
        let count = self.samples.len() - self.stalled.len();
        let is_close = |other: &usize| {
            let statistic = self.benchmark.metric.statistic();
            !self.samples[best]
                .ratio_to(&self.samples[*other], statistic)
                .is_significant()
        };
        match runner_up.filter(is_close) {
            Some(other) => t!("performance-tie", name = name(best), other = name(other)),
            None => t!("performance-best-of", name = name(best), count),
        }
    }

    fn describe_value(&self, index: usize) -> String {
        let metric = self.benchmark.metric;
        match self.value(index) {
            value if value.is_finite() => {
                labels::headline(metric, &AxisUnit::of(metric).format(value))
            }
            _ if metric == Metric::Failover => t!("performance-mostly-no-recovery").to_owned(),
            _ => t!("performance-mostly-no-response").to_owned(),
        }
    }

    fn describe_interval(&self, index: usize) -> String {
        let metric = self.benchmark.metric;
        let (low, high) = self.samples[index].confidence_interval(metric.statistic());
        let [low, high] = [low, high].map(|value| AxisUnit::of(metric).format(value));
        if low == high {
            return t!("performance-method").to_owned();
        }
        [
            t!("performance-method"),
            " ",
            &t!("performance-confidence-interval", low, high),
        ]
        .concat()
    }
}

fn describe_ratio(ratio: &Ratio) -> String {
    let percent = decimal(percent_change(ratio.value), 0);
    match ratio.value {
        _ if !ratio.is_noticeable() => t!("performance-same").to_owned(),
        ..1.0 if !ratio.has_percentage() => t!("performance-lower").to_owned(),
        _ if !ratio.has_percentage() => t!("performance-higher").to_owned(),
        ..1.0 => t!("performance-less", percent),
        _ => t!("performance-more", percent),
    }
}

impl ExperimentReport for BenchmarkReport {
    /// Draws a line chart for a sweep, and CDFs otherwise.
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        let Benchmark { metric, swept, .. } = &self.benchmark;
        let Some(parameter) = swept else {
            return Some(self.distributions(size));
        };
        let (unit, statistic) = (AxisUnit::of(*metric), metric.statistic());
        let (quantity, _) = experiment::labels::metric_labels(*metric);
        let point = |(position, (label, sample)): (usize, (&String, &Sample))| SweepPoint {
            label: labels::setting_value(label),
            x: position as f64,
            value: sample.get(statistic),
            interval: sample.confidence_interval(statistic),
            p99: sample.p99().filter(|_| metric.is_duration()),
        };
        let values = parameter.values.iter();
        let points: Vec<SweepPoint> = values.zip(&self.samples).enumerate().map(point).collect();
        let title = parameter.name().replace('-', " ");
        Some(sweep_chart(title, quantity, &points, unit, size))
    }

    fn reading(&self) -> Option<String> {
        let metric = self.benchmark.metric;
        match &self.samples[..] {
            [only] => reading::distribution(metric, only),
            all => reading::extremes(metric, self.names().zip(all)),
        }
    }

    fn to_csv(&self) -> String {
        let names = self
            .benchmark
            .variants
            .iter()
            .map(|variant| variant.name.clone());
        samples_to_csv(self.benchmark.metric, names.zip(&self.samples))
    }
}

/// Draws the CDF of each sample. A single sample has its percentiles marked instead of a label.
fn distribution_chart(
    metric: Metric,
    names: impl IntoIterator<Item = String>,
    samples: &[Sample],
    size: ChartSize,
) -> Chart {
    let label = |name| {
        if samples.len() == 1 {
            String::new()
        } else {
            name
        }
    };
    let curves = names.into_iter().zip(samples);
    let curves: Vec<CdfCurve<'_>> = curves
        .map(|(name, sample)| CdfCurve::new(label(name), sample))
        .collect();
    let scale = AxisScale::fitting(
        samples.iter().flat_map(Sample::values),
        AxisUnit::of(metric),
    );
    cdf_chart(
        &experiment::labels::cdf_titles(metric, &scale),
        "",
        &curves,
        &scale,
        size,
    )
}
