//! Running hash of all events in a run, used to confirm that two runs were identical.
//!
//! The hash uses only fixed-width integer arithmetic, so it is the same on every platform.

/// 2^64 divided by the golden ratio, the usual multiplier of Fibonacci hashing.
const MULTIPLIER: u64 = 0x9E37_79B9_7F4A_7C15;

/// The hash of the empty sequence. Any value would do, but every recorded digest depends on it.
const INITIAL_HASH: u64 = 0x452F_9E1A_3C6B_07D5;

/// Mixes `word` into `hash`.
///
/// The multiplication spreads every input bit into the high half, and the shift folds it back into
/// the low half. There is no 128-bit product because WebAssembly has no instruction for one.
#[inline]
pub fn mix(hash: u64, word: u64) -> u64 {
    let product = (hash.rotate_left(29) ^ word).wrapping_mul(MULTIPLIER);
    product ^ (product >> 32)
}

/// Applies the `SplitMix64` finalizer, so that every output bit depends on every input bit. Used
/// for random number generation.
#[inline]
pub fn avalanche(mut hash: u64) -> u64 {
    hash = (hash ^ (hash >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    hash = (hash ^ (hash >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    hash ^ (hash >> 31)
}

/// An incremental, non-cryptographic 64-bit hash.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Digest(u64);

impl Default for Digest {
    fn default() -> Digest {
        Digest::new()
    }
}

impl Digest {
    /// Returns the digest of the empty sequence.
    pub fn new() -> Digest {
        Digest(INITIAL_HASH)
    }

    /// Appends `word` to the sequence.
    #[inline]
    pub fn add(&mut self, word: u64) {
        self.0 = mix(self.0, word);
    }

    /// Appends `words` to the sequence, in order.
    #[inline]
    pub fn add_all(&mut self, words: &[u64]) {
        for &word in words {
            self.add(word);
        }
    }

    /// Appends `text`. Its length comes first, which separates it from the words that follow.
    pub(crate) fn add_text(&mut self, text: &str) {
        self.add(text.len() as u64);

        let (words, rest) = text.as_bytes().as_chunks();
        for word in words {
            self.add(u64::from_le_bytes(*word));
        }
        if !rest.is_empty() {
            let last_word = rest
                .iter()
                .rev()
                .fold(0, |word, &byte| word << 8 | u64::from(byte));
            self.add(last_word);
        }
    }

    /// Returns this digest extended with `words`.
    #[must_use]
    pub fn with_words(mut self, words: &[u64]) -> Digest {
        self.add_all(words);
        self
    }

    /// Returns the hash as an integer.
    pub fn value(self) -> u64 {
        self.0
    }
}

/// Formats the digest as 16 hexadecimal digits.
impl std::fmt::Display for Digest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}
