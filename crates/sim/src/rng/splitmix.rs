//! A sequential generator for code outside a run, such as test generators and resampling.

use crate::digest::avalanche;

/// The increment of the state: 2^64 divided by the golden ratio.
const GAMMA: u64 = 0x9E37_79B9_7F4A_7C15;

/// The SplitMix64 generator (Steele, Lea and Flood, 2014). Its output is the same on every
/// platform and in every release, which `fastrand` does not promise.
#[derive(Clone, Debug)]
pub struct SplitMix64(u64);

impl SplitMix64 {
    /// Creates a generator from a seed.
    pub fn new(seed: u64) -> SplitMix64 {
        SplitMix64(seed)
    }

    /// Returns the output at `index` of the generator with seed 0, in constant time.
    pub fn output_at(index: u64) -> u64 {
        SplitMix64(index.wrapping_mul(GAMMA)).bits()
    }

    /// Returns the next 64 random bits.
    pub fn bits(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(GAMMA);
        avalanche(self.0)
    }

    /// Returns a number in `min..=max`, which must be neither empty nor all of `u64`.
    pub fn between(&mut self, min: u64, max: u64) -> u64 {
        min + self.bits() % (max - min + 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_the_reference_outputs() {
        let mut rng = SplitMix64::new(1_234_567);
        assert_eq!(rng.bits(), 6_457_827_717_110_365_317);
        assert_eq!(rng.bits(), 3_203_168_211_198_807_973);
    }

    #[test]
    fn random_access_agrees_with_the_sequence() {
        let mut rng = SplitMix64::new(0);
        for index in 0..3 {
            assert_eq!(SplitMix64::output_at(index), rng.bits());
        }
    }
}
