//! Random numbers that are the same on every machine and in every release.

/// A SplitMix64 generator.
pub(crate) struct Rng(u64);

impl Rng {
    /// Creates a generator whose sequence depends on every word of `key`.
    pub(crate) fn new(key: &[u64]) -> Rng {
        Rng(key.iter().fold(0, |state, word| Rng(state ^ word).bits()))
    }

    pub(crate) fn bits(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let bits = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        let bits = (bits ^ (bits >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        bits ^ (bits >> 31)
    }

    /// Returns a number from `min` to `max`, inclusive.
    pub(crate) fn between(&mut self, min: u64, max: u64) -> u64 {
        min + self.bits() % (max - min + 1)
    }

    pub(crate) fn percent(&mut self, chance: u64) -> bool {
        self.between(0, 99) < chance
    }

    pub(crate) fn choose<T: Copy, const N: usize>(&mut self, options: [T; N]) -> T {
        options[self.between(0, N as u64 - 1) as usize]
    }
}
