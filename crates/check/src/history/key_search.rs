//! Checks whether the client operations on one key are linearizable. The result refers to each
//! operation by its number in the `History`.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_sim::{CommandKind, CommandResult, Invocation};

use super::{History, OperationRecord, OperationStatus};
use crate::linearizability::{
    LinearizabilitySearch, RegisterCall, RegisterOp, RegisterValue, SearchVerdict, UNSET,
};

/// Result of a linearizability check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LinearizabilityResult {
    /// Some sequential order of the operations explains every response.
    Linearizable,
    /// No sequential order explains every response.
    NotLinearizable,
    /// The search ran out of steps, or the oldest operations have been evicted from the history.
    Unknown,
}

impl LinearizabilityResult {
    /// Returns a stable, machine-readable name.
    pub fn name(self) -> &'static str {
        match self {
            LinearizabilityResult::Linearizable => "linearizable",
            LinearizabilityResult::NotLinearizable => "not-linearizable",
            LinearizabilityResult::Unknown => "unknown",
        }
    }
}

/// Result of the linearizability search for one key. Operations are identified by their numbers in
/// the history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct KeyAnalysis {
    /// Whether the key's history is linearizable, is not, or is undecided.
    pub result: LinearizabilityResult,
    /// Longest valid partial linearization found.
    pub order: Vec<u64>,
    /// Operation whose response cannot be explained after `order`, if the history is not
    /// linearizable.
    pub stuck: Option<u64>,
    /// Last write in `order`, which conflicts with the `stuck` operation.
    pub conflict: Option<u64>,
    /// Number of search steps taken.
    pub steps: u64,
}

/// A resumable linearizability search over the operations on one key.
#[derive(Clone, Debug)]
pub struct KeySearch {
    /// The history number of each element of `calls`.
    numbers: Vec<u64>,
    calls: Vec<RegisterCall>,
    search: LinearizabilitySearch,
    /// Whether the history still contains its oldest operations.
    complete: bool,
}

impl KeySearch {
    /// Prepares a search over the operations on `key`. Stale reads are excluded, since they make no
    /// guarantee.
    pub fn new(history: &History, key: &str) -> KeySearch {
        let mut values = ValueInterner::default();
        let mut numbers = Vec::new();
        let mut calls = Vec::new();
        for record in history.records() {
            if record.invocation.key() != key || record.is_stale_read() {
                continue;
            }
            if let Some(op) = register_op(record, &mut values) {
                numbers.push(record.number);
                calls.push(RegisterCall {
                    invoked: record.invoked.event,
                    returned: record.returned().map(|at| at.event),
                    op,
                });
            }
        }

        KeySearch {
            search: LinearizabilitySearch::new(&calls),
            numbers,
            calls,
            complete: history.evicted() == 0,
        }
    }

    /// Returns the operations in the form that the search uses.
    pub fn calls(&self) -> &[RegisterCall] {
        &self.calls
    }

    /// Returns the history number of each element of [`Self::calls`].
    pub fn numbers(&self) -> &[u64] {
        &self.numbers
    }

    /// Runs at most `budget` steps. Returns the result, or `None` if the search has not finished.
    pub fn step(&mut self, budget: u64) -> Option<KeyAnalysis> {
        if !self.complete {
            return Some(self.analyze(&self.search.verdict()));
        }
        let verdict = self.search.step(budget)?;
        Some(self.analyze(&verdict))
    }

    /// Runs at most `budget` steps and returns the result, which is unknown if the search has not
    /// reached a verdict.
    pub fn finish(&mut self, budget: u64) -> KeyAnalysis {
        match self.step(budget) {
            Some(analysis) => analysis,
            None => self.analyze(&self.search.verdict()),
        }
    }

    fn analyze(&self, verdict: &SearchVerdict) -> KeyAnalysis {
        let number = |&index: &usize| self.numbers.get(index).copied();
        let (mut result, stuck) = match verdict {
            SearchVerdict::Linearizable { .. } => (LinearizabilityResult::Linearizable, None),
            SearchVerdict::NotLinearizable { stuck, .. } => {
                (LinearizabilityResult::NotLinearizable, number(stuck))
            }
            SearchVerdict::Unknown { .. } => (LinearizabilityResult::Unknown, None),
        };
        // An evicted write could explain any read.
        if !self.complete {
            result = LinearizabilityResult::Unknown;
        }

        let order = verdict.order();
        let mut conflict = None;
        if stuck.is_some() {
            let last_write = order
                .iter()
                .rfind(|&&index| !self.calls[index].op.is_read_only());
            conflict = last_write.and_then(number);
        }

        KeyAnalysis {
            result,
            order: order.iter().filter_map(number).collect(),
            stuck,
            conflict,
            steps: self.search.steps(),
        }
    }
}

/// Interns string values as integers. They start at 1, after [`UNSET`].
#[derive(Default)]
struct ValueInterner(BTreeMap<Arc<str>, RegisterValue>);

impl ValueInterner {
    fn intern(&mut self, value: Option<&Arc<str>>) -> RegisterValue {
        let Some(value) = value else { return UNSET };
        let next = self.0.len() as RegisterValue + 1;
        *self.0.entry(Arc::clone(value)).or_insert(next)
    }
}

/// Converts a record to a register operation. Returns `None` for failed operations and for reads
/// without a response.
fn register_op(record: &OperationRecord, values: &mut ValueInterner) -> Option<RegisterOp> {
    let outcome = match &record.status {
        OperationStatus::Completed { outcome, .. } => Some(outcome),
        OperationStatus::Pending | OperationStatus::Abandoned { .. } => None,
        OperationStatus::Failed { .. } => return None,
    };
    let found = match outcome {
        Some(CommandResult::Value { value } | CommandResult::Mismatch { current: value }) => {
            values.intern(value.as_ref())
        }
        _ => UNSET,
    };

    // A read without a response constrains nothing, but a write without one may have taken effect.
    let read = outcome.map(|_| RegisterOp::Read(found));
    let Invocation::Command(command) = &record.invocation else {
        return read;
    };

    match command.kind() {
        CommandKind::Set { value } => Some(RegisterOp::Write(values.intern(Some(value)))),
        CommandKind::Get => read,
        CommandKind::CompareAndSet { expected, value } => {
            let expected = values.intern(expected.as_ref());
            let new = values.intern(Some(value));
            Some(match outcome {
                Some(CommandResult::Done) => RegisterOp::CasSucceeded(expected, new),
                Some(CommandResult::Mismatch { .. }) => RegisterOp::CasFailed(expected, found),
                _ => RegisterOp::CasUnknown(expected, new),
            })
        }
    }
}
