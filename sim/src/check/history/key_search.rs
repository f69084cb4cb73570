//! Runs the linearizability search on one key of a [`History`], and maps the result back to
//! operation numbers.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{End, History, Record};
use crate::check::linearizability::{Call, Search, Step, Value, Verdict};
use crate::client::Invocation;
use crate::node::command::{Change, Outcome};

/// Result of a linearizability check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Told {
    /// Some sequential order of the operations explains every response.
    Linearizable,
    /// No sequential order explains every response.
    NotLinearizable,
    /// The search ran out of steps, or the oldest operations have been evicted from the history.
    Unknown,
}

impl Told {
    /// Returns a stable, machine-readable name.
    pub fn name(self) -> &'static str {
        match self {
            Told::Linearizable => "linearizable",
            Told::NotLinearizable => "not-linearizable",
            Told::Unknown => "unknown",
        }
    }
}

/// Result of the linearizability search for one key. Operations are identified by their numbers in
/// the history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Explanation {
    /// Whether the key's history is linearizable, is not, or is undecided.
    pub told: Told,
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
pub struct Investigation {
    numbers: Vec<u64>,
    calls: Vec<Call>,
    search: Search,
    /// Whether the history still contains its oldest operations.
    complete: bool,
}

impl Investigation {
    /// Prepares a search over the operations on `key`. Stale reads are excluded, since they make no
    /// guarantee.
    pub fn new(history: &History, key: &str) -> Investigation {
        let mut values = Values::default();
        let mut numbers = Vec::new();
        let mut calls = Vec::new();
        for record in history.records() {
            if record.invocation.key() != key || record.is_stale_read() {
                continue;
            }
            if let Some(step) = step_of(record, &mut values) {
                numbers.push(record.number);
                calls.push(Call {
                    invoked: record.invoked.event,
                    returned: record.returned().map(|at| at.event),
                    step,
                });
            }
        }
        Investigation {
            search: Search::new(&calls),
            numbers,
            calls,
            complete: history.forgotten() == 0,
        }
    }

    /// Returns the operations in the form that the search uses.
    pub fn calls(&self) -> &[Call] {
        &self.calls
    }

    /// Returns the history number of each element of [`Self::calls`].
    pub fn numbers(&self) -> &[u64] {
        &self.numbers
    }

    /// Runs at most `budget` steps. Returns the result, or `None` if the search has not finished.
    pub fn step(&mut self, budget: u64) -> Option<Explanation> {
        if !self.complete {
            return Some(self.explain(&self.search.verdict()));
        }
        let verdict = self.search.step(budget)?;
        Some(self.explain(&verdict))
    }

    /// Runs at most `budget` steps and returns the result, which is unknown if the search has not
    /// reached a verdict.
    pub fn finish(&mut self, budget: u64) -> Explanation {
        match self.step(budget) {
            Some(explanation) => explanation,
            None => self.explain(&self.search.verdict()),
        }
    }

    fn explain(&self, verdict: &Verdict) -> Explanation {
        let number = |&place: &usize| self.numbers.get(place).copied();
        let (mut told, stuck) = match verdict {
            Verdict::Linearizable { .. } => (Told::Linearizable, None),
            Verdict::NotLinearizable { stuck, .. } => (Told::NotLinearizable, number(stuck)),
            Verdict::Unknown { .. } => (Told::Unknown, None),
        };
        if !self.complete {
            told = Told::Unknown;
        }
        let order = verdict.order();
        let changes = |place: &&usize| {
            let call = self.calls.get(**place);
            call.is_some_and(|call| !matches!(call.step, Step::Read(_) | Step::Kept(..)))
        };
        let conflict = stuck.and_then(|_| order.iter().rfind(changes).and_then(number));
        Explanation {
            told,
            order: order.iter().filter_map(number).collect(),
            stuck,
            conflict,
            steps: self.search.steps(),
        }
    }
}

/// Interns string values as integers. Zero stands for an unset key.
#[derive(Default)]
struct Values(BTreeMap<Arc<str>, Value>);

impl Values {
    fn number(&mut self, value: Option<&Arc<str>>) -> Value {
        let Some(value) = value else { return 0 };
        let next = self.0.len() as Value + 1;
        *self.0.entry(Arc::clone(value)).or_insert(next)
    }
}

/// Converts a record to a register operation. Returns `None` for failed operations and for reads
/// without a response.
fn step_of(record: &Record, values: &mut Values) -> Option<Step> {
    let outcome = match &record.end {
        End::Answered { outcome, .. } => Some(outcome),
        End::Open | End::GivenUp { .. } => None,
        End::Failed { .. } => return None,
    };
    let found = match outcome {
        Some(Outcome::Value { value } | Outcome::Unequal { current: value }) => {
            values.number(value.as_ref())
        }
        _ => 0,
    };
    let Invocation::Command(command) = &record.invocation else {
        return outcome.map(|_| Step::Read(found));
    };
    match command.change() {
        Change::Set { value } => Some(Step::Write(values.number(Some(value)))),
        Change::Get => outcome.map(|_| Step::Read(found)),
        Change::CompareAndSet { expected, value } => {
            let expected = values.number(expected.as_ref());
            let new = values.number(Some(value));
            Some(match outcome {
                Some(Outcome::Done) => Step::Swapped(expected, new),
                Some(Outcome::Unequal { .. }) => Step::Kept(expected, found),
                _ => Step::MaybeSwapped(expected, new),
            })
        }
    }
}
