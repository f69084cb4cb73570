//! Pruning support: counts how many of the remaining operations read or write each register value.

use super::{Call, Step, Value};

/// Reader and writer counts per value, indexed by dense value id.
#[derive(Clone, Debug)]
pub(super) struct Values {
    /// Original value of each dense id. Id 0 is the unset register.
    names: Vec<Value>,
    /// Number of remaining completed operations that must observe each value.
    needed: Vec<u32>,
    /// Number of remaining operations that can write each value.
    made: Vec<u32>,
}

impl Values {
    /// Rewrites the values in `steps` to dense ids, and counts their readers and writers.
    pub(super) fn new(steps: &mut [Step], calls: &[Call]) -> Values {
        let mut names: Vec<Value> = vec![0];
        for step in steps.iter() {
            let (first, second) = parts(*step);
            names.push(first);
            names.extend(second);
        }
        names.sort_unstable();
        names.dedup();
        let number = |name: Value| names.binary_search(&name).unwrap_or_default() as Value;
        for step in steps.iter_mut() {
            *step = match *step {
                Step::Write(a) => Step::Write(number(a)),
                Step::Read(a) => Step::Read(number(a)),
                Step::Swapped(a, b) => Step::Swapped(number(a), number(b)),
                Step::Kept(a, b) => Step::Kept(number(a), number(b)),
                Step::MaybeSwapped(a, b) => Step::MaybeSwapped(number(a), number(b)),
            };
        }
        let count = names.len();
        let mut values = Values {
            names,
            needed: vec![0; count],
            made: vec![0; count],
        };
        for (step, call) in steps.iter().zip(calls) {
            values.put_back(*step, call.returned.is_some());
        }
        values
    }

    /// Returns the original value of a dense id.
    pub(super) fn name(&self, value: Value) -> Value {
        self.names.get(value as usize).copied().unwrap_or_default()
    }

    /// Returns whether `value` may be overwritten. `by_reader` is true if the overwriting operation
    /// is itself one of its readers.
    pub(super) fn can_lose(&self, value: Value, by_need: bool) -> bool {
        let needed = self.needed[value as usize] - u32::from(by_need);
        needed == 0 || self.made[value as usize] > 0
    }

    /// Removes a linearized operation from the counts.
    pub(super) fn take(&mut self, step: Step, answered: bool) {
        let (needs, makes) = needs_and_makes(step);
        if let Some(value) = needs.filter(|_| answered) {
            self.needed[value as usize] -= 1;
        }
        if let Some(value) = makes {
            self.made[value as usize] -= 1;
        }
    }

    /// Adds an operation to the counts, initially or when backtracking.
    pub(super) fn put_back(&mut self, step: Step, answered: bool) {
        let (needs, makes) = needs_and_makes(step);
        if let Some(value) = needs.filter(|_| answered) {
            self.needed[value as usize] += 1;
        }
        if let Some(value) = makes {
            self.made[value as usize] += 1;
        }
    }
}

fn parts(step: Step) -> (Value, Option<Value>) {
    match step {
        Step::Write(a) | Step::Read(a) => (a, None),
        Step::Swapped(a, b) | Step::Kept(a, b) | Step::MaybeSwapped(a, b) => (a, Some(b)),
    }
}

/// Returns the value that an operation must observe, and the value that it writes.
fn needs_and_makes(step: Step) -> (Option<Value>, Option<Value>) {
    match step {
        Step::Write(a) => (None, Some(a)),
        Step::Read(a) | Step::Kept(_, a) => (Some(a), None),
        Step::Swapped(a, b) => (Some(a), Some(b)),
        // Without a response, the operation need not have observed anything.
        Step::MaybeSwapped(_, b) => (None, Some(b)),
    }
}
