//! Hashes servers and messages through their `Debug` output, so that the model checker can
//! recognize a state that it has already visited.

use std::fmt::{self, Write as _};

/// Hashes a value's `Debug` output, except for settings and times.
///
/// Settings never change. Times are irrelevant because the model can fire any timer in any state.
pub fn fingerprint_of(value: &impl fmt::Debug) -> u64 {
    let mut hasher = DebugHasher {
        hash: FNV_OFFSET_BASIS,
        skip: SkipState::Nothing,
        recent_bytes: 0,
    };
    write!(hasher, "{value:?}").expect("hashing does not fail");
    hasher.hash
}

const FNV_OFFSET_BASIS: u64 = 0xcbf2_9ce4_8422_2325;
/// 2^64 divided by the golden ratio, the multiplier of Fibonacci hashing.
const GOLDEN_RATIO: u64 = 0x9e37_79b9_7f4a_7c15;

/// Hasher for `Debug` output that skips `Config { … }` and the numbers in `Time(…)`,
/// `timeout_us: …` and `draws: …`.
///
/// It recognizes these markers only at the end of a `write_str` call, which is where derived
/// `Debug` implementations put them. If that changes, nothing is skipped and the checker visits
/// more states than necessary, but stays sound.
struct DebugHasher {
    hash: u64,
    skip: SkipState,
    /// Last eight bytes hashed, in big-endian order.
    recent_bytes: u64,
}

enum SkipState {
    Nothing,
    Digits,
    /// Everything until this many open braces have been closed.
    Braces(usize),
}

/// Packs the last eight bytes of `text`, or fewer, into a big-endian integer.
const fn pack(text: &[u8]) -> u64 {
    let mut number = 0;
    let mut index = 0;
    while index < text.len() {
        number = number << 8 | text[index] as u64;
        index += 1;
    }
    number
}

impl DebugHasher {
    fn add(&mut self, text: &[u8]) {
        let (words, rest) = text.as_chunks::<8>();
        for &word in words {
            self.mix(u64::from_be_bytes(word));
        }
        // The remainder has at most seven bytes, which leaves the top byte for its length.
        let end = pack(rest);
        self.mix(end | (rest.len() as u64) << 56);

        self.recent_bytes = match text.last_chunk::<8>() {
            Some(&last) => u64::from_be_bytes(last),
            None => self.recent_bytes << (8 * rest.len()) | end,
        };
    }

    fn mix(&mut self, word: u64) {
        self.hash = (self.hash ^ word).wrapping_mul(GOLDEN_RATIO);
        self.hash ^= self.hash >> 32;
    }

    /// Returns what to skip next, based on the most recent bytes.
    fn next_skip_state(&self) -> SkipState {
        // Only eight bytes are remembered, so a longer marker is recognized by its end.
        const TIME: u64 = pack(b"Time(");
        const TIMEOUT_US: u64 = pack(b"ut_us: ");
        const RNG_DRAWS: u64 = pack(b"draws: ");
        const CONFIG: u64 = pack(b"onfig { ");

        let last = |bytes: u32| self.recent_bytes & (u64::MAX >> (64 - 8 * bytes));
        match self.recent_bytes as u8 {
            b'(' if last(5) == TIME => SkipState::Digits,
            b' ' if [TIMEOUT_US, RNG_DRAWS].contains(&last(7)) => SkipState::Digits,
            b' ' if self.recent_bytes == CONFIG => SkipState::Braces(1),
            _ => SkipState::Nothing,
        }
    }
}

impl fmt::Write for DebugHasher {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        let rest = match self.skip {
            SkipState::Nothing => text,
            SkipState::Digits => text.trim_start_matches(|c: char| c.is_ascii_digit()),
            // Derived `Debug` writes each brace at the end of a call, apart from a trailing space.
            SkipState::Braces(depth) => match text.as_bytes() {
                [.., b'{', b' '] => {
                    self.skip = SkipState::Braces(depth + 1);
                    return Ok(());
                }
                [.., b'}'] if depth == 1 => "}",
                [.., b'}'] => {
                    self.skip = SkipState::Braces(depth - 1);
                    return Ok(());
                }
                _ => return Ok(()),
            },
        };
        if rest.is_empty() {
            return Ok(());
        }

        self.add(rest.as_bytes());
        self.skip = self.next_skip_state();
        Ok(())
    }
}
