//! Random numbers that are the same on every machine and in every release.

use raftworks_sim::SplitMix64;

/// A generator that is seeded by a key of several words.
pub(crate) struct Rng(SplitMix64);

impl Rng {
    /// Creates a generator whose sequence depends on every word of `key`.
    pub(crate) fn new(key: &[u64]) -> Rng {
        let seed = key
            .iter()
            .fold(0, |seed, word| SplitMix64::new(seed ^ word).bits());
        Rng(SplitMix64::new(seed))
    }

    pub(crate) fn bits(&mut self) -> u64 {
        self.0.bits()
    }

    /// Returns a number from `min` to `max`, inclusive.
    pub(crate) fn between(&mut self, min: u64, max: u64) -> u64 {
        self.0.between(min, max)
    }

    pub(crate) fn percent(&mut self, chance: u64) -> bool {
        self.between(0, 99) < chance
    }

    pub(crate) fn choose<T: Copy, const N: usize>(&mut self, options: [T; N]) -> T {
        options[self.between(0, N as u64 - 1) as usize]
    }
}
