//! Draws random numbers from a log-normal distribution, using only integer arithmetic.
//!
//! A distribution is given by two bounds, one standard deviation below and above the median in log
//! space. About two thirds of the samples lie between them and one sixth on either side, with a
//! long upper tail.
//!
//! The inverse CDF of the standard normal distribution is a lookup table, and `log2` and `exp2` use
//! only shifts and multiplications. Avoiding floating point keeps the samples identical on every
//! platform.

use crate::rng::DelayDistribution;

/// Standard normal quantiles for probabilities from 1/2 to 1 in steps of 1/128, scaled by 2^16. The
/// last one would be infinite and is capped at four standard deviations.
const QUANTILES: [u64; 65] = [
    0, 1283, 2567, 3852, 5139, 6427, 7718, 9012, 10310, 11611, 12917, 14228, 15545, 16869, 18199,
    19536, 20882, 22237, 23601, 24976, 26362, 27759, 29170, 30594, 32032, 33487, 34958, 36446,
    37954, 39482, 41032, 42605, 44203, 45828, 47482, 49166, 50884, 52637, 54428, 56262, 58140,
    60067, 62048, 64087, 66191, 68364, 70616, 72954, 75389, 77933, 80600, 83408, 86377, 89536,
    92917, 96565, 100_540, 104_924, 109_834, 115_453, 122_076, 130_248, 141_156, 158_437, 262_144,
];

/// 2^(1/2), 2^(1/4), 2^(1/8), …, scaled by 2^30.
const ROOTS: [u64; 16] = [
    1_518_500_250,
    1_276_901_417,
    1_170_923_762,
    1_121_280_436,
    1_097_253_708,
    1_085_434_106,
    1_079_572_136,
    1_076_653_033,
    1_075_196_443,
    1_074_468_888,
    1_074_105_294,
    1_073_923_544,
    1_073_832_680,
    1_073_787_251,
    1_073_764_537,
    1_073_753_181,
];

/// Number of fractional bits in fixed-point logarithms and quantiles.
const FRACTION_BITS: u32 = 16;
/// Number of fractional bits in a mantissa.
const MANTISSA_BITS: u32 = 30;

/// A log-normal distribution, given by the mean and standard deviation of its base-2 logarithm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct LogNormal {
    mu: u64,
    sigma: u64,
}

impl LogNormal {
    /// Returns the distribution with about two thirds of its samples between `low` and `high`.
    pub(crate) fn between(low: u64, high: u64) -> LogNormal {
        let log_low = log2(low.max(1));
        let log_high = log2(high.max(1));
        LogNormal {
            mu: u64::midpoint(log_low, log_high),
            sigma: log_high.saturating_sub(log_low) / 2,
        }
    }

    /// Maps 64 random bits to a sample.
    pub(crate) fn sample(self, bits: u64) -> u64 {
        let (magnitude, positive) = normal(bits);
        let deviation = (magnitude * self.sigma) >> FRACTION_BITS;
        exp2(if positive {
            self.mu + deviation
        } else {
            self.mu.saturating_sub(deviation)
        })
    }
}

/// Single-entry cache of distribution parameters. Consecutive samples usually come from the same
/// distribution.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LogNormalCache(Option<(DelayDistribution, LogNormal)>);

impl LogNormalCache {
    pub(crate) fn get(&mut self, delay: DelayDistribution) -> LogNormal {
        match self.0 {
            Some((cached, params)) if cached == delay => params,
            _ => {
                let params = LogNormal::between(delay.min_us, delay.max_us);
                self.0 = Some((delay, params));
                params
            }
        }
    }
}

/// Samples the standard normal distribution. Returns the fixed-point magnitude and whether the
/// sample is positive.
fn normal(bits: u64) -> (u64, bool) {
    let positive = bits & 1 == 1;

    // The top 6 bits pick an interval between two quantiles, and the next 16 a point within it.
    let index = (bits >> 58) as usize;
    let fraction = (bits >> 42) & 0xFFFF;
    let (from, to) = (QUANTILES[index], QUANTILES[index + 1]);
    (from + (((to - from) * fraction) >> FRACTION_BITS), positive)
}

/// Returns the fixed-point base-2 logarithm of `number`, which must be between 1 and 2^40.
fn log2(number: u64) -> u64 {
    const MAX_BITS: u32 = 40;

    // Move the highest set bit to position `MANTISSA_BITS`, whether it lies above or below it.
    let whole = number.ilog2();
    let mut mantissa = (number << (MAX_BITS - whole)) >> (MAX_BITS - MANTISSA_BITS);

    // The mantissa is between 1 and 2. Squaring it doubles its logarithm, whose next bit is
    // therefore set if the square reaches 2.
    let mut fraction = 0;
    for bit in (0..FRACTION_BITS).rev() {
        mantissa = (mantissa * mantissa) >> MANTISSA_BITS;
        if mantissa >> (MANTISSA_BITS + 1) > 0 {
            mantissa >>= 1;
            fraction |= 1 << bit;
        }
    }
    (u64::from(whole) << FRACTION_BITS) | fraction
}

/// Returns 2 raised to the fixed-point `power`, capped at one hour in microseconds.
fn exp2(power: u64) -> u64 {
    const HOUR_US: u64 = 3_600_000_000;

    // 2^32 already exceeds the cap, and a larger shift could overflow.
    let whole = (power >> FRACTION_BITS).min(32);

    // Each bit of the fraction that is set contributes one of the `ROOTS` as a factor.
    let mut mantissa = 1_u64 << MANTISSA_BITS;
    for (bit, root) in (0..FRACTION_BITS).rev().zip(ROOTS) {
        // Branchless, because the bits are random and would defeat branch prediction.
        let larger = (mantissa * root) >> MANTISSA_BITS;
        let bit_value = (power >> bit) & 1;
        mantissa += (larger - mantissa) * bit_value;
    }
    ((mantissa << whole) >> MANTISSA_BITS).min(HOUR_US)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rng::{KeyedRng, Purpose};

    #[test]
    fn exp2_inverts_log2() {
        for number in [1, 2, 3, 10, 999, 1_000, 65_537, 12_345_678, 3_600_000_000] {
            // Rounding may cost 0.01%, plus one.
            let back = exp2(log2(number));
            assert!(
                back.abs_diff(number) <= number / 10_000 + 1,
                "{number}: {back}"
            );
        }
        assert_eq!(log2(1 << 20), 20 << FRACTION_BITS);
    }

    #[test]
    fn two_thirds_of_samples_lie_within_bounds() {
        let samples: Vec<u64> = (0..60_000)
            .map(|n| {
                let bits = KeyedRng(5).bits(Purpose::Latency, [n, 0, 0, 0]);
                LogNormal::between(4_000, 16_000).sample(bits)
            })
            .collect();
        let below = samples.iter().filter(|&&us| us < 4_000).count();
        let above = samples.iter().filter(|&&us| us > 16_000).count();
        let below_median = samples.iter().filter(|&&us| us < 8_000).count();

        // Each tail should hold 15.87% of the samples, about 9,520.
        assert!((9_000..10_050).contains(&below), "{below}");
        assert!((9_000..10_050).contains(&above), "{above}");
        assert!(
            (29_300..30_700).contains(&below_median),
            "the median is 8 ms: {below_median}"
        );

        // Each standard deviation doubles the median, and `QUANTILES` ends at four: 128 ms.
        assert!(samples.iter().max() > Some(&60_000), "there is a tail");
        assert!(samples.iter().max() <= Some(&128_100), "the tail is capped");
    }

    #[test]
    fn samples_match_golden_values() {
        let inputs = [0, 1, u64::MAX, 1 << 60 | 1, 0x1234_5678_9ABC_DEF0];
        let samples = inputs.map(|bits| LogNormal::between(5_000, 20_000).sample(bits));
        assert_eq!(samples, GOLDEN);
        let constant = LogNormal::between(7, 7).sample(u64::MAX);
        assert!((6..=7).contains(&constant), "rounded down");
    }

    const GOLDEN: [u64; 5] = [9_999, 9_999, 159_995, 10_558, 9_400];
}
