//! Helps the linearizability search skip dead ends by counting the remaining reads and writes of
//! each value. For example, if a remaining read returned 5 and no remaining operation writes 5, the
//! search must not overwrite 5 yet.

use super::{RegisterCall, RegisterOp, RegisterValue};

/// Reader and writer counts for each value that some operation must observe.
#[derive(Clone, Debug)]
pub(super) struct ValueCounts {
    /// The values, sorted. The counts are in the same order.
    values: Vec<RegisterValue>,
    /// Number of remaining operations that must observe each value.
    readers: Vec<u32>,
    /// Number of remaining operations that can write each value.
    writers: Vec<u32>,
}

impl ValueCounts {
    pub(super) fn new(calls: &[RegisterCall]) -> ValueCounts {
        let mut values: Vec<_> = calls.iter().filter_map(|call| call.op.reads()).collect();
        values.sort_unstable();
        values.dedup();

        let mut counts = ValueCounts {
            readers: vec![0; values.len()],
            writers: vec![0; values.len()],
            values,
        };
        for call in calls {
            counts.add(call.op, call.returned.is_some());
        }
        counts
    }

    /// Returns `false` if another remaining operation must observe `value`, and none can write it
    /// again.
    pub(super) fn can_overwrite(
        &self,
        value: RegisterValue,
        op: RegisterOp,
        is_completed: bool,
    ) -> bool {
        // No response depends on this value.
        let Some(slot) = self.slot(value) else {
            return true;
        };

        // A compare-and-set observes the value before it overwrites it.
        let is_reader = required_value(op, is_completed) == Some(value);
        let has_other_readers = self.readers[slot] > u32::from(is_reader);
        !has_other_readers || self.writers[slot] > 0
    }

    /// Removes a linearized operation from the counts.
    pub(super) fn remove(&mut self, op: RegisterOp, is_completed: bool) {
        self.update(op, is_completed, |count| *count -= 1);
    }

    /// Adds an operation to the counts, initially or when backtracking.
    pub(super) fn add(&mut self, op: RegisterOp, is_completed: bool) {
        self.update(op, is_completed, |count| *count += 1);
    }

    fn update(&mut self, op: RegisterOp, is_completed: bool, change: impl Fn(&mut u32)) {
        if let Some(slot) = required_value(op, is_completed).and_then(|value| self.slot(value)) {
            change(&mut self.readers[slot]);
        }
        if let Some(slot) = op.writes().and_then(|value| self.slot(value)) {
            change(&mut self.writers[slot]);
        }
    }

    fn slot(&self, value: RegisterValue) -> Option<usize> {
        self.values.binary_search(&value).ok()
    }
}

/// Returns the value that `op` observes in every linearization.
fn required_value(op: RegisterOp, is_completed: bool) -> Option<RegisterValue> {
    // An operation without a response may never have taken effect.
    if !is_completed {
        return None;
    }
    op.reads()
}
