//! The set of linearized operations, in the form in which visited states are recorded.

use super::RegisterCall;

const WORD_BITS: usize = u64::BITS as usize;

/// The bit that records whether an operation is linearized.
#[derive(Clone, Copy, Debug)]
struct OperationBit {
    /// Whether the operation has a response, which decides the bit set that it belongs to.
    is_completed: bool,
    index: u32,
}

/// A set of operations, each identified by its index in the history.
#[derive(Clone, Debug)]
pub(super) struct LinearizedSet {
    bits: Vec<OperationBit>,
    completed: Vec<u64>,
    pending: Vec<u64>,
}

impl LinearizedSet {
    /// Creates an empty set. Bits are assigned in order of invocation, so that the bit sets tend to
    /// fill from the front.
    pub(super) fn new(
        calls: &[RegisterCall],
        invocation_order: impl Iterator<Item = usize>,
    ) -> LinearizedSet {
        // A placeholder for the operations that are not in the order. They are never linearized.
        let unused = OperationBit {
            is_completed: false,
            index: 0,
        };
        let mut bits = vec![unused; calls.len()];

        let mut next_completed = 0;
        let mut next_pending = 0;
        for operation in invocation_order {
            let is_completed = calls[operation].returned.is_some();
            let next = if is_completed {
                &mut next_completed
            } else {
                &mut next_pending
            };
            bits[operation] = OperationBit {
                is_completed,
                index: *next,
            };
            *next += 1;
        }

        let completed_count = calls.iter().filter(|call| call.returned.is_some()).count();
        let pending_count = calls.len() - completed_count;
        LinearizedSet {
            bits,
            completed: vec![0; completed_count.div_ceil(WORD_BITS)],
            pending: vec![0; pending_count.div_ceil(WORD_BITS)],
        }
    }

    /// Returns the bit set of the members that have a response.
    pub(super) fn completed(&self) -> &[u64] {
        &self.completed
    }

    /// Returns the bit set of the members that have no response.
    pub(super) fn pending(&self) -> &[u64] {
        &self.pending
    }

    pub(super) fn insert(&mut self, operation: usize) {
        let (word, mask) = self.word_and_mask(operation);
        debug_assert_eq!(*word & mask, 0, "the operation is not linearized yet");
        *word |= mask;
    }

    pub(super) fn remove(&mut self, operation: usize) {
        let (word, mask) = self.word_and_mask(operation);
        debug_assert_ne!(*word & mask, 0, "the operation is linearized");
        *word &= !mask;
    }

    fn word_and_mask(&mut self, operation: usize) -> (&mut u64, u64) {
        let bit = self.bits[operation];
        let words = if bit.is_completed {
            &mut self.completed
        } else {
            &mut self.pending
        };
        let index = bit.index as usize;
        (&mut words[index / WORD_BITS], 1 << (index % WORD_BITS))
    }
}
