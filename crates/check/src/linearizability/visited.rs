//! Remembers the states that the linearizability search has visited, so that it explores none
//! twice. A state consists of the operations ordered so far and the register value that they
//! produce.
//!
//! The bit set of completed operations is stored without its leading all-ones words, and both sets
//! without their trailing zero words. The size of a state therefore depends on the number of
//! unresolved operations, not on the length of the history. States are compared in full, so hash
//! collisions cannot affect the result.

use raftworks_sim::digest::{avalanche, mix};

use super::RegisterValue;

/// Number of words that precede the bit sets in a key.
const HEADER_WORDS: usize = 2;

const EMPTY_SLOT: u32 = 0;

/// Hash set with linear probing, whose variable-length keys are stored back to back in `words`.
#[derive(Clone, Debug)]
pub(super) struct VisitedStates {
    words: Vec<u64>,
    /// Offset of each key in `words` plus one, or [`EMPTY_SLOT`]. The length is a power of two.
    table: Vec<u32>,
    count: usize,
    /// Buffer for the key that is being inserted, reused to avoid an allocation per state.
    key: Vec<u64>,
}

impl VisitedStates {
    pub(super) fn new() -> VisitedStates {
        VisitedStates {
            words: Vec::new(),
            table: vec![EMPTY_SLOT; 64],
            count: 0,
            key: Vec::new(),
        }
    }

    /// Inserts a state and returns whether it is new.
    pub(super) fn insert(
        &mut self,
        completed: &[u64],
        pending: &[u64],
        value: RegisterValue,
    ) -> bool {
        encode(&mut self.key, completed, pending, value);

        // Keeping half of the slots empty makes probing short, and guarantees that it ends.
        if self.count * 2 >= self.table.len() {
            self.grow();
        }

        debug_assert!(self.table.len().is_power_of_two());
        let mask = self.table.len() - 1;
        let mut slot = hash(&self.key) as usize & mask;
        loop {
            match self.table[slot] {
                EMPTY_SLOT => break,
                start if self.key_at(start) == self.key => return false,
                _ => slot = (slot + 1) & mask,
            }
        }

        self.table[slot] = self.words.len() as u32 + 1;
        self.words.extend_from_slice(&self.key);
        self.count += 1;
        true
    }

    fn key_at(&self, start: u32) -> &[u64] {
        let start = start as usize - 1;
        let lengths = self.words[start + 1];
        let length = HEADER_WORDS + (lengths & 0xFFFF_FFFF) as usize + (lengths >> 32) as usize;
        &self.words[start..start + length]
    }

    fn grow(&mut self) {
        let old = std::mem::take(&mut self.table);
        self.table = vec![EMPTY_SLOT; old.len() * 2];

        let mask = self.table.len() - 1;
        for start in old.into_iter().filter(|&start| start != EMPTY_SLOT) {
            let mut slot = hash(self.key_at(start)) as usize & mask;
            while self.table[slot] != EMPTY_SLOT {
                slot = (slot + 1) & mask;
            }
            self.table[slot] = start;
        }
    }
}

/// Replaces the contents of `key` with a state, in this layout:
///
/// | Words | Low 32 bits           | High 32 bits                              |
/// |-------|-----------------------|-------------------------------------------|
/// | 0     | `value`               | all-ones words omitted from `completed`   |
/// | 1     | length of `completed` | length of `pending`                       |
///
/// The words of `completed` and of `pending` follow. Both are trimmed as the module comment
/// describes, and the lengths are those after trimming.
fn encode(key: &mut Vec<u64>, completed: &[u64], pending: &[u64], value: RegisterValue) {
    let full_words = completed
        .iter()
        .take_while(|&&word| word == u64::MAX)
        .count();
    let completed = without_trailing_zeros(&completed[full_words..]);
    let pending = without_trailing_zeros(pending);

    key.clear();
    key.push(u64::from(value) | (full_words as u64) << 32);
    key.push(completed.len() as u64 | (pending.len() as u64) << 32);
    key.extend_from_slice(completed);
    key.extend_from_slice(pending);
}

fn without_trailing_zeros(words: &[u64]) -> &[u64] {
    let used = words.iter().rposition(|&word| word != 0);
    &words[..used.map_or(0, |last| last + 1)]
}

fn hash(key: &[u64]) -> u64 {
    avalanche(key.iter().fold(0x9E37_79B9, |hash, &word| mix(hash, word)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn state_is_new_only_on_first_insert() {
        let mut visited = VisitedStates::new();
        let full = u64::MAX;
        // Distinct states, as (completed, pending, value).
        let sets: [(&[u64], &[u64], RegisterValue); 8] = [
            (&[], &[], 0),
            (&[], &[], 1),
            (&[1], &[], 0),
            (&[], &[1], 0),
            (&[full, 1], &[], 0),
            (&[full, full], &[], 0),
            (&[0, 1], &[], 0),
            (&[full, 0, 1], &[5], 0),
        ];
        for (completed, pending, value) in sets {
            assert!(
                visited.insert(completed, pending, value),
                "{completed:?} {pending:?}"
            );
            assert!(!visited.insert(completed, pending, value));
        }

        assert!(
            !visited.insert(&[1, 0, 0], &[0], 0),
            "empty words do not matter"
        );

        // Enough states to make the table grow several times.
        for n in 2..5_000_u64 {
            assert!(visited.insert(&[full, n << 1], &[], 3));
        }
        for n in 2..5_000_u64 {
            assert!(!visited.insert(&[full, n << 1], &[], 3));
        }
    }
}
