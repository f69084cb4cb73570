//! Helps the linearizability search skip dead ends by counting the remaining reads and writes of
//! each value. For example, if a remaining read returned 5 and no remaining operation writes 5, the
//! search must not overwrite 5 yet.

use super::{RegisterCall, RegisterOp, RegisterValue};

/// Reader and writer counts per value, indexed by dense value id.
#[derive(Clone, Debug)]
pub(super) struct ValueCounts {
    /// Original value of each dense id. Id 0 is the unset register.
    originals: Vec<RegisterValue>,
    /// Number of remaining completed operations that must observe each value.
    readers: Vec<u32>,
    /// Number of remaining operations that can write each value.
    writers: Vec<u32>,
}

impl ValueCounts {
    /// Rewrites the values in `ops` to dense ids, and counts their readers and writers.
    pub(super) fn new(ops: &mut [RegisterOp], calls: &[RegisterCall]) -> ValueCounts {
        let mut originals: Vec<RegisterValue> = vec![0];
        for op in ops.iter() {
            let (first, second) = operands(*op);
            originals.push(first);
            originals.extend(second);
        }
        originals.sort_unstable();
        originals.dedup();
        let dense_id = |value: RegisterValue| {
            originals.binary_search(&value).unwrap_or_default() as RegisterValue
        };
        for op in ops.iter_mut() {
            *op = match *op {
                RegisterOp::Write(a) => RegisterOp::Write(dense_id(a)),
                RegisterOp::Read(a) => RegisterOp::Read(dense_id(a)),
                RegisterOp::CasSucceeded(a, b) => {
                    RegisterOp::CasSucceeded(dense_id(a), dense_id(b))
                }
                RegisterOp::CasFailed(a, b) => RegisterOp::CasFailed(dense_id(a), dense_id(b)),
                RegisterOp::CasUnknown(a, b) => RegisterOp::CasUnknown(dense_id(a), dense_id(b)),
            };
        }
        let count = originals.len();
        let mut values = ValueCounts {
            originals,
            readers: vec![0; count],
            writers: vec![0; count],
        };
        for (op, call) in ops.iter().zip(calls) {
            values.add(*op, call.returned.is_some());
        }
        values
    }

    /// Returns the original value of a dense id.
    pub(super) fn original(&self, value: RegisterValue) -> RegisterValue {
        self.originals
            .get(value as usize)
            .copied()
            .unwrap_or_default()
    }

    /// Returns whether `value` may be overwritten. `by_reader` is true if the overwriting operation
    /// is itself one of its readers.
    pub(super) fn can_overwrite(&self, value: RegisterValue, by_reader: bool) -> bool {
        let needed = self.readers[value as usize] - u32::from(by_reader);
        needed == 0 || self.writers[value as usize] > 0
    }

    /// Removes a linearized operation from the counts.
    pub(super) fn remove(&mut self, op: RegisterOp, is_completed: bool) {
        let (reads, writes) = reads_and_writes(op);
        if let Some(value) = reads.filter(|_| is_completed) {
            self.readers[value as usize] -= 1;
        }
        if let Some(value) = writes {
            self.writers[value as usize] -= 1;
        }
    }

    /// Adds an operation to the counts, initially or when backtracking.
    pub(super) fn add(&mut self, op: RegisterOp, is_completed: bool) {
        let (reads, writes) = reads_and_writes(op);
        if let Some(value) = reads.filter(|_| is_completed) {
            self.readers[value as usize] += 1;
        }
        if let Some(value) = writes {
            self.writers[value as usize] += 1;
        }
    }
}

fn operands(op: RegisterOp) -> (RegisterValue, Option<RegisterValue>) {
    match op {
        RegisterOp::Write(a) | RegisterOp::Read(a) => (a, None),
        RegisterOp::CasSucceeded(a, b)
        | RegisterOp::CasFailed(a, b)
        | RegisterOp::CasUnknown(a, b) => (a, Some(b)),
    }
}

/// Returns the value that an operation must observe, and the value that it writes.
fn reads_and_writes(op: RegisterOp) -> (Option<RegisterValue>, Option<RegisterValue>) {
    match op {
        RegisterOp::Write(a) => (None, Some(a)),
        RegisterOp::Read(a) | RegisterOp::CasFailed(_, a) => (Some(a), None),
        RegisterOp::CasSucceeded(a, b) => (Some(a), Some(b)),
        // Without a response, the operation need not have observed anything.
        RegisterOp::CasUnknown(_, b) => (None, Some(b)),
    }
}
