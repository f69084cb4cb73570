//! What many runs took, in order, and how sure that is.

/// How often the runs are drawn again, to see by how much the outcome depends on them.
const AGAIN: u64 = 400;

/// Values, and the runs that they come from. What did not end within its time counts as
/// infinitely long.
#[derive(Clone, PartialEq, Debug)]
pub struct Sample {
    values: Vec<f64>,
    /// The run of each of them.
    runs: Vec<u32>,
    /// How many runs there are, those without a value included.
    count: usize,
}

impl Sample {
    /// Values of which each came from a run of its own.
    pub fn new(values: Vec<f64>) -> Sample {
        Sample::of_runs(values.into_iter().map(|value| [value]))
    }

    /// What each of several runs gave.
    pub fn of_runs(runs: impl IntoIterator<Item = impl IntoIterator<Item = f64>>) -> Sample {
        let (mut all, mut count) = (Vec::new(), 0);
        for (run, values) in (0..).zip(runs) {
            all.extend(values.into_iter().map(|value| (value, run)));
            count += 1;
        }
        all.sort_by(|a: &(f64, u32), b| a.0.total_cmp(&b.0));
        let (values, runs) = all.into_iter().unzip();
        Sample {
            values,
            runs,
            count,
        }
    }

    /// All of them, the smallest first.
    pub fn values(&self) -> &[f64] {
        &self.values
    }

    /// The smallest value that this part of them does not exceed.
    pub fn quantile(&self, part: f64) -> f64 {
        let rank = (part * self.values.len() as f64).ceil() - 1.0;
        let last = self.values.len().saturating_sub(1);
        let value = self.values.get((rank.max(0.0) as usize).min(last));
        value.copied().unwrap_or(f64::NAN)
    }

    /// The run whose value is next to this one.
    pub fn run_near(&self, value: f64) -> Option<u32> {
        let after = self.values.partition_point(|other| *other < value);
        let before = after.checked_sub(1);
        let places = before.into_iter().chain([after]);
        let known = places.filter(|place| *place < self.values.len());
        let far = |place: &usize| {
            let far = (self.values[*place] - value).abs();
            // Both last for ever.
            if far.is_nan() { 0.0 } else { far }
        };
        let nearest = known.min_by(|a, b| far(a).total_cmp(&far(b)))?;
        self.runs.get(nearest).copied()
    }

    /// Their mean.
    pub fn mean(&self) -> f64 {
        self.values.iter().sum::<f64>() / self.values.len() as f64
    }

    /// The quantile of this part of them; without one, the mean.
    pub fn value(&self, part: Option<f64>) -> f64 {
        part.map_or_else(|| self.mean(), |part| self.quantile(part))
    }

    /// The same as [`Sample::value`], if each run had counted so many times.
    fn weighted(&self, part: Option<f64>, times: &[u32]) -> f64 {
        let times = |run: &u32| f64::from(times.get(*run as usize).copied().unwrap_or(0));
        let whole: f64 = self.runs.iter().map(times).sum();
        let mut both = self.values.iter().zip(&self.runs);
        let Some(part) = part else {
            let counted = both.filter(|(_, run)| times(run) > 0.0);
            return counted.map(|(value, run)| value * times(run)).sum::<f64>() / whole;
        };
        let mut so_far = 0.0;
        let found = both.find(|(_, run)| {
            so_far += times(run);
            so_far > 0.0 && so_far >= part * whole
        });
        found.map_or(f64::NAN, |(value, _)| *value)
    }

    /// Where the true value is with 95 % confidence. What comes from one run belongs together,
    /// so it is the runs that are drawn again.
    pub fn interval(&self, part: Option<f64>) -> (f64, f64) {
        between(self.count, |times| self.weighted(part, times))
    }

    /// How this compares with others, whose runs had the same seeds.
    pub fn compare(&self, others: &Sample, part: Option<f64>) -> Change {
        Change {
            times: self.value(part) / others.value(part),
            between: between(self.count.min(others.count), |times| {
                self.weighted(part, times) / others.weighted(part, times)
            }),
        }
    }
}

/// How many times as large something is with other settings.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Change {
    /// As it was measured.
    pub times: f64,
    /// Where the truth is with 95 % confidence.
    pub between: (f64, f64),
}

impl Change {
    /// Whether there is a difference, as far as so many runs can tell.
    pub fn is_clear(&self) -> bool {
        !self.times.is_nan() && (self.between.0 > 1.0 || self.between.1 < 1.0)
    }
}

/// What comes out in 95 of 100 cases, when so many runs are drawn from themselves again and
/// again (the bootstrap; Efron 1979).
fn between(runs: usize, value: impl Fn(&[u32]) -> f64) -> (f64, f64) {
    let mut times = vec![0; runs];
    let draw = |again: u64| {
        times.fill(0);
        for run in 0..runs as u64 {
            let drawn = mixed(again << 32 | run) as usize % runs;
            times[drawn] += 1;
        }
        value(&times)
    };
    let values: Vec<f64> = (0..AGAIN).map(draw).collect();
    let values = Sample::new(values);
    (values.quantile(0.025), values.quantile(0.975))
}

/// A number that looks like chance, and is always the same (`SplitMix64`).
fn mixed(place: u64) -> u64 {
    let mut z = place.wrapping_add(1).wrapping_mul(0x9E37_79B9_7F4A_7C15);
    z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    z ^ (z >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HALF: Option<f64> = Some(0.5);

    fn up_to_100(add: u32) -> Sample {
        // In an order that has nothing to do with their size.
        let values = (0..100).map(|place| f64::from(place * 37 % 100 + 1 + add));
        Sample::new(values.collect())
    }

    #[test]
    fn quantiles_are_values_that_were_seen() {
        let sample = up_to_100(0);
        let quantile = |part| sample.quantile(part) as u32;
        assert_eq!(
            [0.01, 0.5, 0.9, 0.99, 1.0].map(quantile),
            [1, 50, 90, 99, 100]
        );
        assert!(Sample::new(Vec::new()).quantile(0.5).is_nan());
    }

    #[test]
    fn intervals_are_as_wide_as_statistics_say() {
        // Of the median of 100 values, 1.96 times the root of 100 / 4 ranks to each side.
        let (low, high) = up_to_100(0).interval(HALF);
        assert!((low - 40.0).abs() <= 3.0 && (high - 60.0).abs() <= 3.0);
        // Of their mean, 1.96 times the deviation of 28.9 by the root of 100.
        let (low, high) = up_to_100(0).interval(None);
        assert!((low - 44.8).abs() < 1.0 && (high - 56.2).abs() < 1.0);
        // Ten equal values from each run say no more than one.
        let runs = (0..100).map(|run| [f64::from(run * 37 % 100 + 1); 10]);
        let (low, high) = Sample::of_runs(runs).interval(HALF);
        assert!((low - 40.0).abs() <= 3.0 && (high - 60.0).abs() <= 3.0);
    }

    #[test]
    fn the_same_seeds_show_small_differences() {
        // One more in each run is clear, though the runs differ by much more.
        let change = up_to_100(1).compare(&up_to_100(0), None);
        assert!(change.is_clear() && (1.01..1.03).contains(&change.times));
        assert!(!up_to_100(0).compare(&up_to_100(0), HALF).is_clear());
        // What never ends has no length, but it is longer.
        let never = Sample::new(vec![f64::INFINITY; 100]);
        assert!(never.compare(&up_to_100(0), HALF).is_clear());
        assert!(!never.compare(&never, HALF).is_clear());
    }
}
