//! Summarizes an experiment's measurements, such as request latencies. It computes means and
//! quantiles, and estimates their confidence intervals by bootstrap resampling.
//!
//! Values from the same run are correlated, so the bootstrap resamples whole runs (a cluster
//! bootstrap). Samples that are compared come from the same seeds and are resampled together (a
//! paired bootstrap), which detects differences much smaller than the variation between runs.

use raftworks_sim::{DelayDistribution, DistributionShape, SplitMix64};

use super::Trial;

/// Number of seconds in an average year of 365.25 days.
pub const SECONDS_PER_YEAR: f64 = 365.25 * 24.0 * 3_600.0;

/// The number of runs below which the bootstrap is unreliable, so that there is no confidence
/// interval and no difference is significant.
pub const MIN_RUNS: usize = 10;

/// The number of values below which charts, tables and sentences omit the 99th percentile. With
/// this many, five values lie above it.
pub const MIN_VALUES_FOR_P99: usize = 500;

/// The number of bootstrap resamples.
const RESAMPLES: u64 = 400;

/// A number that summarizes a sample.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Statistic {
    /// The arithmetic mean.
    Mean,
    /// A quantile, from 0 to 1.
    Quantile(f64),
}

impl Statistic {
    /// The 50th percentile.
    pub const MEDIAN: Statistic = Statistic::Quantile(0.5);
}

/// Measured values, each tagged with its run. A duration that never ended is infinite.
#[derive(Clone, PartialEq, Debug)]
pub struct Sample {
    /// The values in ascending order.
    values: Vec<f64>,
    /// The index of each value's run.
    runs: Vec<u32>,
    /// The number of runs, including those without values.
    run_count: usize,
    /// The fraction above which quantiles are withheld. Below 1, so is the mean.
    highest_quantile: f64,
}

impl Sample {
    /// Creates a sample with one value per run.
    pub fn new(values: impl IntoIterator<Item = f64>) -> Sample {
        Sample::from_runs(values.into_iter().map(|value| [value]))
    }

    /// Creates a sample with any number of values per run.
    pub fn from_runs(runs: impl IntoIterator<Item = impl IntoIterator<Item = f64>>) -> Sample {
        let mut tagged = Vec::new();
        let mut run_count = 0;
        for (run, values) in (0..).zip(runs) {
            tagged.extend(values.into_iter().map(|value| (value, run)));
            run_count += 1;
        }

        tagged.sort_by(|a: &(f64, u32), b| a.0.total_cmp(&b.0));
        let (values, runs) = tagged.into_iter().unzip();
        Sample {
            values,
            runs,
            run_count,
            highest_quantile: 1.0,
        }
    }

    /// Withholds the quantiles above `fraction` and, unless that is 1, the mean. A withheld
    /// statistic is NaN, and so are its confidence interval and its ratios.
    #[must_use]
    pub fn withhold_above(mut self, fraction: f64) -> Sample {
        self.highest_quantile = self.highest_quantile.min(fraction);
        self
    }

    /// Withholds every statistic.
    #[must_use]
    pub fn withhold_all(self) -> Sample {
        self.withhold_above(f64::NEG_INFINITY)
    }

    /// Returns whether a statistic is [withheld](Self::withhold_above).
    pub fn withholds(&self, statistic: Statistic) -> bool {
        match statistic {
            Statistic::Mean => self.highest_quantile < 1.0,
            Statistic::Quantile(fraction) => self.highest_quantile < fraction,
        }
    }

    /// Pools the values of some trials.
    pub fn of(trials: &[Trial]) -> Sample {
        Sample::from_runs(trials.iter().map(|trial| trial.values.iter().copied()))
    }

    /// Returns the number of values that are not infinite.
    pub(crate) fn finite_count(&self) -> usize {
        self.values.partition_point(|value| value.is_finite())
    }

    /// Returns the values in ascending order.
    pub fn values(&self) -> &[f64] {
        &self.values
    }

    /// Returns the number of runs, including those without values.
    pub fn run_count(&self) -> usize {
        self.run_count
    }

    /// Returns the number of runs that have at least one value.
    pub fn measured_run_count(&self) -> usize {
        let mut has_value = vec![false; self.run_count];
        for run in &self.runs {
            has_value[*run as usize] = true;
        }
        has_value.into_iter().filter(|has_value| *has_value).count()
    }

    /// Returns the nearest-rank quantile for a fraction from 0 to 1, or NaN if the sample is empty.
    pub fn quantile(&self, fraction: f64) -> f64 {
        if self.withholds(Statistic::Quantile(fraction)) {
            return f64::NAN;
        }

        let rank = (fraction * self.values.len() as f64).ceil() - 1.0;
        let last = self.values.len().saturating_sub(1);
        let value = self.values.get((rank.max(0.0) as usize).min(last));
        value.copied().unwrap_or(f64::NAN)
    }

    /// Returns the 99th percentile, or `None` if it is withheld or there are fewer than
    /// [`MIN_VALUES_FOR_P99`] values.
    pub fn p99(&self) -> Option<f64> {
        let p99 = self.quantile(0.99);
        (self.values.len() >= MIN_VALUES_FOR_P99 && !p99.is_nan()).then_some(p99)
    }

    /// Returns the mean, or NaN if the sample is empty.
    pub fn mean(&self) -> f64 {
        if self.withholds(Statistic::Mean) {
            return f64::NAN;
        }
        self.values.iter().sum::<f64>() / self.values.len() as f64
    }

    /// Computes a statistic.
    pub fn get(&self, statistic: Statistic) -> f64 {
        match statistic {
            Statistic::Mean => self.mean(),
            Statistic::Quantile(fraction) => self.quantile(fraction),
        }
    }

    /// Returns the 95% confidence interval of a statistic, or NaNs if fewer than [`MIN_RUNS`] runs
    /// have values.
    pub fn confidence_interval(&self, statistic: Statistic) -> (f64, f64) {
        if self.withholds(statistic) {
            return (f64::NAN, f64::NAN);
        }
        bootstrap_interval(self.run_count, self.measured_run_count(), |weights| {
            self.weighted(statistic, weights)
        })
    }

    /// Returns a confidence interval that reaches `z` standard errors to each side, for a sample
    /// with one value per run. Unlike the bootstrap, it is also valid for extreme quantiles: it is
    /// unbounded where the sample is too small.
    pub fn normal_interval(&self, statistic: Statistic, z: f64) -> (f64, f64) {
        let count = self.values.len() as f64;
        let Statistic::Quantile(fraction) = statistic else {
            let mean = self.mean();
            let squares: f64 = self.values.iter().map(|value| (value - mean).powi(2)).sum();
            let margin = z * (squares / (count - 1.0) / count).sqrt();
            return (mean - margin, mean + margin);
        };

        // The number of values below a quantile is binomial. One more rank allows for its skew.
        let margin = z * (count * fraction * (1.0 - fraction)).sqrt() + 1.0;
        let rank = count * fraction;
        (
            self.at_rank((rank - margin).floor()),
            self.at_rank((rank + margin).ceil()),
        )
    }

    /// Returns the value at a rank that counts from 1. Ranks outside the sample are infinite.
    fn at_rank(&self, rank: f64) -> f64 {
        if rank < 1.0 {
            return f64::NEG_INFINITY;
        }
        self.values
            .get((rank - 1.0) as usize)
            .copied()
            .unwrap_or(f64::INFINITY)
    }

    /// Divides a statistic by that of a baseline that was measured with the same seeds.
    pub fn ratio_to(&self, baseline: &Sample, statistic: Statistic) -> Ratio {
        if self.withholds(statistic) || baseline.withholds(statistic) {
            return Ratio {
                value: f64::NAN,
                interval: (f64::NAN, f64::NAN),
            };
        }

        // Two zeros or two infinite values do not differ.
        let divide = |a: f64, b: f64| if a.total_cmp(&b).is_eq() { 1.0 } else { a / b };
        let run_count = self.run_count.min(baseline.run_count);
        let measured = self.measured_run_count().min(baseline.measured_run_count());

        Ratio {
            value: divide(self.get(statistic), baseline.get(statistic)),
            interval: bootstrap_interval(run_count, measured, |weights| {
                let [ours, theirs] =
                    [self, baseline].map(|sample| sample.weighted(statistic, weights));
                divide(ours, theirs)
            }),
        }
    }

    /// Computes a statistic as if run `i` had occurred `weights[i]` times.
    fn weighted(&self, statistic: Statistic, weights: &[u32]) -> f64 {
        // `ratio_to` draws only from the runs that both samples have, so further runs weigh
        // nothing.
        let weight = |run: &u32| f64::from(weights.get(*run as usize).copied().unwrap_or(0));
        let total: f64 = self.runs.iter().map(weight).sum();
        let tagged = self.values.iter().zip(&self.runs);

        let Statistic::Quantile(fraction) = statistic else {
            // An infinite value times a weight of zero would be NaN.
            let drawn = tagged.filter(|(_, run)| weight(run) > 0.0);
            return drawn.map(|(value, run)| value * weight(run)).sum::<f64>() / total;
        };

        let mut cumulative = 0.0;
        for (value, run) in tagged {
            cumulative += weight(run);
            if cumulative > 0.0 && cumulative >= fraction * total {
                return *value;
            }
        }
        f64::NAN
    }
}

/// The ratio of a statistic to its baseline.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Ratio {
    /// The measured ratio.
    pub value: f64,
    /// The 95% confidence interval, or NaNs if there are too few runs.
    pub interval: (f64, f64),
}

impl Ratio {
    /// Returns whether the confidence interval excludes 1.
    pub fn is_significant(&self) -> bool {
        let (low, high) = self.interval;
        !self.value.is_nan() && (low > 1.0 || high < 1.0)
    }

    /// Returns whether the ratio can be stated as a percentage, which it cannot if one side is zero
    /// or infinite.
    pub fn has_percentage(&self) -> bool {
        self.value.is_finite() && self.value > 0.0
    }
}

/// Converts a ratio to an unsigned percentage change. For example, 0.8 gives 20.
pub fn percent_change(ratio: f64) -> f64 {
    (ratio - 1.0).abs() * 100.0
}

/// Returns the 95% percentile bootstrap interval (Efron, 1979). `estimate` receives the number of
/// times that each run was drawn, and `measured` is the number of runs that have values.
fn bootstrap_interval(
    run_count: usize,
    measured: usize,
    estimate: impl Fn(&[u32]) -> f64,
) -> (f64, f64) {
    if measured < MIN_RUNS {
        return (f64::NAN, f64::NAN);
    }

    let mut weights = vec![0; run_count];
    let estimates = Sample::new((0..RESAMPLES).map(|resample| {
        weights.fill(0);
        for draw in 0..run_count as u64 {
            // Each draw of each resample has its own position in one fixed random sequence.
            let run = SplitMix64::output_at(resample << 32 | draw) as usize % run_count;
            weights[run] += 1;
        }
        estimate(&weights)
    }));

    // The plain interval is too narrow for few runs, so it is expanded (Hesterberg, 2015). The
    // constant gives 95% coverage at `MIN_RUNS`.
    let tail = 0.025 * (-16.5 / measured as f64).exp();
    (estimates.quantile(tail), estimates.quantile(1.0 - tail))
}

/// Returns the median of a delay distribution, in microseconds.
pub(crate) fn median_delay_us(delay: DelayDistribution) -> u64 {
    match delay.shape {
        DistributionShape::Uniform => delay.min_us.midpoint(delay.max_us),
        DistributionShape::LogNormal => (delay.min_us as f64 * delay.max_us as f64).sqrt() as u64,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Permutes the runs 0 to 99 into the values 1 to 100, because 37 and 100 are coprime.
    fn shuffled(run: u32) -> u32 {
        run * 37 % 100 + 1
    }

    fn one_to_100(offset: u32) -> Sample {
        Sample::new((0..100).map(|run| f64::from(shuffled(run) + offset)))
    }

    #[test]
    fn quantiles_are_observed_values() {
        let sample = one_to_100(0);
        let quantile = |fraction| sample.quantile(fraction) as u32;
        assert_eq!(
            [0.01, 0.5, 0.9, 0.99, 1.0].map(quantile),
            [1, 50, 90, 99, 100]
        );
        assert!(Sample::new([]).quantile(0.5).is_nan());
    }

    #[test]
    fn intervals_match_the_normal_approximation() {
        // The median of 100 values: 1.96 * sqrt(100 / 4) ranks to each side.
        let (low, high) = one_to_100(0).confidence_interval(Statistic::MEDIAN);
        assert!((low - 40.0).abs() <= 3.0 && (high - 60.0).abs() <= 3.0);

        // The mean: 1.96 * 28.9 / sqrt(100), where 28.9 is the standard deviation.
        let (low, high) = one_to_100(0).confidence_interval(Statistic::Mean);
        assert!((low - 44.8).abs() < 1.0 && (high - 56.2).abs() < 1.0);

        // Ten equal values per run carry no more information than one.
        let runs = (0..100).map(|run| [f64::from(shuffled(run)); 10]);
        let (low, high) = Sample::from_runs(runs).confidence_interval(Statistic::MEDIAN);
        assert!((low - 40.0).abs() <= 3.0 && (high - 60.0).abs() <= 3.0);
    }

    #[test]
    fn a_few_runs_support_no_conclusion() {
        let (slow, fast) = (Sample::new([200.0; 3]), Sample::new([100.0; 3]));
        assert!(!fast.ratio_to(&slow, Statistic::MEDIAN).is_significant());
        assert!(fast.confidence_interval(Statistic::Mean).0.is_nan());

        let (_, high) = one_to_100(0).normal_interval(Statistic::Quantile(0.99), 2.0);
        assert!(high.is_infinite());
    }

    #[test]
    fn intervals_contain_the_true_value_as_often_as_stated() {
        // Bit 60 keeps these draws apart from the bootstrap's, and 53 bits fill an `f64`. The
        // median and the mean of the uniform distribution are both 0.5.
        let uniform =
            |index: u64| (SplitMix64::output_at(1 << 60 | index) >> 11) as f64 / 2_f64.powi(53);
        for statistic in [Statistic::MEDIAN, Statistic::Mean] {
            let hits = (0..300)
                .filter(|trial| {
                    let sample = Sample::new((0..10).map(|run| uniform(trial * 10 + run)));
                    let (low, high) = sample.confidence_interval(statistic);
                    (low..=high).contains(&0.5)
                })
                .count();
            // 95% would be 285 hits, with a standard deviation of about 4.
            assert!(hits >= 277, "{statistic:?}: {hits} of 300");
        }
    }

    #[test]
    fn pairing_by_seed_detects_small_differences() {
        let baseline = one_to_100(0);
        let ratio = one_to_100(1).ratio_to(&baseline, Statistic::Mean);
        assert!(ratio.is_significant() && (1.01..1.03).contains(&ratio.value));
        assert!(
            !baseline
                .ratio_to(&baseline, Statistic::MEDIAN)
                .is_significant()
        );

        let infinite = Sample::new([f64::INFINITY; 100]);
        assert!(
            infinite
                .ratio_to(&baseline, Statistic::MEDIAN)
                .is_significant()
        );
        assert!(
            !infinite
                .ratio_to(&infinite, Statistic::MEDIAN)
                .is_significant()
        );
    }
}
