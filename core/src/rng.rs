//! A small seeded RNG for election timeouts (§5.2) and read IDs. The application supplies the seed,
//! so runs are reproducible.
//!
//! The simulator has its own copy, because sharing this one would make it part of the public API.

/// The step between states: 2^64 divided by the golden ratio.
const GOLDEN_GAMMA: u64 = 0x9E37_79B9_7F4A_7C15;

/// The `SplitMix64` generator (Steele, Lea and Flood, 2014). Its nth output depends only on the
/// seed and n.
#[derive(Clone, Debug)]
pub(crate) struct SplitMix64 {
    seed: u64,
    draws: u64,
}

impl SplitMix64 {
    pub(crate) fn new(seed: u64) -> SplitMix64 {
        SplitMix64 { seed, draws: 0 }
    }

    /// Returns a uniformly distributed number in `low..=high`.
    pub(crate) fn between(&mut self, low: u64, high: u64) -> u64 {
        self.draws = self.draws.wrapping_add(1);
        let state = self
            .seed
            .wrapping_add(self.draws.wrapping_mul(GOLDEN_GAMMA));
        let bits = mix(state);

        // Multiply and shift without rejection sampling. The bias is below span / 2^64, which is
        // negligible for timeouts.
        let span = u128::from(high.saturating_sub(low)).saturating_add(1);
        let offset = u128::from(bits).saturating_mul(span) >> 64;
        low.saturating_add(offset as u64)
    }
}

/// Scrambles a state into an output. The constants are those of the reference implementation.
fn mix(mut z: u64) -> u64 {
    z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    z ^ (z >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_the_reference_outputs() {
        // Reference outputs of `SplitMix64` for seed 1234567.
        let mut rng = SplitMix64::new(1_234_567);
        let draws = [(); 3].map(|()| rng.between(0, u64::MAX));
        assert_eq!(
            draws,
            [
                6_457_827_717_110_365_317,
                3_203_168_211_198_807_973,
                9_817_491_932_198_370_423
            ]
        );
    }

    #[test]
    fn small_range_is_roughly_uniform() {
        let mut rng = SplitMix64::new(7);
        let mut seen = [0_u32; 5];
        for _ in 0..5_000 {
            seen[rng.between(10, 14) as usize - 10] += 1;
        }

        // Each of the five values is expected 1,000 times. Allow a deviation of 10%.
        assert!(seen.iter().all(|&n| (900..1_100).contains(&n)), "{seen:?}");
    }
}
