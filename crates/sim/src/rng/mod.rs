//! Random numbers for the simulator. Each number is a hash of the seed and a key that identifies
//! what the number is for.
//!
//! A conventional RNG is a stream, so one extra call shifts every later value. Here, each value is
//! a pure function of the seed, a purpose and a key. For example, the latency of the third
//! `AppendEntries` from server 2 to server 5 in term 4 does not depend on anything else in the run.
//! A user action, a scenario edit or a shrinking step therefore changes only the events that it
//! causes.
//!
//! `lognormal` samples latencies in fixed-point arithmetic.

mod distribution;
pub(crate) mod lognormal;
pub(crate) mod splitmix;

pub use distribution::{DelayDistribution, DistributionShape};

use crate::digest::{avalanche, mix};
use crate::rng::lognormal::LogNormalCache;

/// Domain separator for random values. The discriminants are inputs to the hash, so never change or
/// reuse one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u64)]
pub enum Purpose {
    /// Seed of a server's own generator.
    ServerSeed = 1,
    /// Latency of a message.
    Latency = 2,
    /// Loss of a message.
    Loss = 3,
    /// Duplication of a message.
    Duplication = 4,
    /// Duration of a disk write.
    DiskLatency = 5,
    /// Pause between a client's operations.
    ThinkTime = 6,
    /// A client's choices, such as its next operation.
    ClientChoice = 7,
    /// Extra random delay on top of a link's latency.
    Jitter = 30,
    /// Choice of the stragglers, the messages that arrive much later than the others.
    Straggler = 31,
    /// Extra latency of a straggler.
    StragglerLatency = 32,
    /// Corruption of a message.
    Corruption = 33,
    /// Choice of the message to drop when a link exceeds its capacity.
    OverflowDrop = 34,
    /// Portion of a torn write that survives a crash.
    TornWrite = 35,
    /// A host's choices in how it calls the core's API.
    ApiUsage = 36,
    /// Choice of the quorum to heal in the recovery phase, and of the other servers' faults.
    Recovery = 40,
    /// Scenario generation by the fuzzer.
    Swarm = 41,
    /// Random choices of processes that are colocated with the servers.
    Colocated = 42,
}

/// A stateless RNG that derives every value from the run's seed and a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct KeyedRng(pub u64);

/// Denominator for probabilities, which are given in parts per million.
pub const MILLION: u32 = 1_000_000;

/// The first 64 fractional bits of π. Mixed into the seed, so that small seeds do not start the
/// hash from a state that is mostly zeros.
const SEED_SALT: u64 = 0x243F_6A88_85A3_08D3;

impl KeyedRng {
    /// Returns 64 random bits for `purpose` and `key`.
    pub fn bits(self, purpose: Purpose, key: [u64; 4]) -> u64 {
        let start = mix(self.0 ^ SEED_SALT, purpose as u64);
        avalanche(key.iter().fold(start, |bits, &part| mix(bits, part)))
    }

    /// Returns a uniformly distributed number in `low..=high`. The range may span at most 2^32
    /// values.
    pub fn between(self, purpose: Purpose, key: [u64; 4], low: u64, high: u64) -> u64 {
        debug_assert!(low <= high, "a range runs upward");
        if low == high {
            return low;
        }

        // Scale 32 random bits to the span by multiplying and shifting, which avoids a division.
        let bits = self.bits(purpose, key);
        let span = high - low + 1;
        debug_assert!(span <= 1 << 32, "spans are at most an hour of microseconds");
        low + (((bits >> 32) * span) >> 32)
    }

    /// Samples a delay in microseconds. `cache` holds the most recent log-normal parameters.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn sample_delay_us(
        self,
        purpose: Purpose,
        key: [u64; 4],
        delay: DelayDistribution,
        cache: &mut LogNormalCache,
    ) -> u64 {
        match delay.shape {
            DistributionShape::Uniform => self.between(purpose, key, delay.min_us, delay.max_us),
            DistributionShape::LogNormal => cache.get(delay).sample(self.bits(purpose, key)),
        }
    }

    /// Returns `true` with a probability of `per_million` parts per million.
    pub(crate) fn chance(self, purpose: Purpose, key: [u64; 4], per_million: u32) -> bool {
        if per_million == 0 {
            return false;
        }
        let roll = ((self.bits(purpose, key) >> 32) * u64::from(MILLION)) >> 32;
        roll < u64::from(per_million)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_matches_golden_values() {
        // Shared links must keep replaying the same run, so these values must never change.
        let rng = KeyedRng(42);
        let bits = [
            rng.bits(Purpose::Latency, [1, 2, 3, 4]),
            rng.bits(Purpose::Latency, [1, 2, 3, 5]),
            rng.bits(Purpose::Loss, [1, 2, 3, 4]),
        ];
        assert_eq!(bits, GOLDEN, "{bits:#x?}");
    }

    const GOLDEN: [u64; 3] = [
        0xab48_2d1f_badf_c733,
        0xe6ce_55a2_bb43_7965,
        0x0089_bad1_01e9_1118,
    ];

    #[test]
    fn chance_approximates_requested_probability() {
        let rng = KeyedRng(7);
        let hits = (0..100_000)
            .filter(|&n| rng.chance(Purpose::Loss, [n, 0, 0, 0], 20_000))
            .count();
        // 2% of the draws is 2,000, give or take a tenth.
        assert!((1_800..2_200).contains(&hits), "{hits}");
        assert!(!rng.chance(Purpose::Loss, [1, 0, 0, 0], 0));
        assert!((0..1000).all(|n| rng.chance(Purpose::Loss, [n, 0, 0, 0], MILLION)));
    }

    #[test]
    fn between_is_inclusive_and_uniform() {
        let mut seen = [0_u32; 6];
        for n in 0..6_000 {
            let value = KeyedRng(3).between(Purpose::Latency, [n, 0, 0, 0], 10, 15);
            seen[value as usize - 10] += 1;
        }

        // Each of the six values should occur about 1,000 times.
        assert!(seen.iter().all(|&n| (850..1_150).contains(&n)), "{seen:?}");
    }
}
