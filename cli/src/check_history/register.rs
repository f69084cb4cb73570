//! Translates the operations on one key for the linearizability search, and runs the search.

use std::collections::{BTreeSet, HashMap, HashSet};

use raftworks_sim::check::linearizability::{
    LinearizabilitySearch, RegisterAccess, RegisterCall, RegisterValue, SearchVerdict,
};

use super::history::{Action, Operation, Outcome};
use super::values::{Transition, UNOBSERVED, Values};

/// Lower bound on the number of search steps between two looks at the verdict.
const MIN_BATCH_STEPS: u64 = 4096;

pub(super) type Call<'a> = RegisterCall<Access<'a>>;

/// An operation in the form that the search uses.
#[derive(Clone, Copy, Debug)]
pub(super) struct Access<'a> {
    effect: Effect<'a>,
    pub(super) is_optional: bool,
}

#[derive(Clone, Copy, Debug)]
enum Effect<'a> {
    Read(RegisterValue),
    /// An observation of any value but this one.
    Mismatch(RegisterValue),
    Write(RegisterValue),
    Cas(RegisterValue, RegisterValue),
    Append(&'a [Transition]),
}

impl Access<'_> {
    /// Returns each value that the operation can write, after the value that it needs for that.
    fn changes(self) -> impl Iterator<Item = (Option<RegisterValue>, RegisterValue)> {
        let (single, transitions) = match self.effect {
            Effect::Read(_) | Effect::Mismatch(_) => (None, &[][..]),
            Effect::Write(new) => (Some((None, new)), &[][..]),
            Effect::Cas(expected, new) => (Some((Some(expected), new)), &[][..]),
            Effect::Append(transitions) => (None, transitions),
        };
        let transitions = transitions.iter().map(|&(from, to)| (Some(from), to));
        single.into_iter().chain(transitions)
    }
}

impl RegisterAccess for Access<'_> {
    fn apply(self, value: RegisterValue) -> Option<RegisterValue> {
        match self.effect {
            Effect::Read(found) => (value == found).then_some(value),
            Effect::Mismatch(expected) => (value != expected).then_some(value),
            Effect::Write(new) => Some(new),
            Effect::Cas(expected, new) => (value == expected).then_some(new),
            Effect::Append(transitions) => {
                let found = transitions.binary_search_by_key(&value, |&(from, _)| from);
                Some(found.map_or(UNOBSERVED, |index| transitions[index].1))
            }
        }
    }

    fn is_read_only(self) -> bool {
        matches!(self.effect, Effect::Read(_) | Effect::Mismatch(_))
    }

    fn reads(self) -> Option<RegisterValue> {
        match self.effect {
            Effect::Read(value) | Effect::Cas(value, _) => Some(value),
            _ => None,
        }
    }

    fn writes(self) -> impl Iterator<Item = RegisterValue> {
        self.changes().map(|(_, new)| new)
    }

    fn is_optional(self) -> bool {
        self.is_optional
    }
}

/// Translates an operation. Returns `None` if it neither observed nor changed anything.
pub(super) fn translate<'a>(operation: &Operation, values: &'a Values<'_>) -> Option<Call<'a>> {
    let effect = match (&operation.action, operation.outcome) {
        (_, Outcome::Failed) | (Action::Read(_), Outcome::Indeterminate) => return None,
        (Action::Read(found), _) => Effect::Read(values.number(found)),
        (Action::Write(new), _) => Effect::Write(values.number(new)),
        (Action::Cas(expected, _), Outcome::Mismatch) => Effect::Mismatch(values.number(expected)),
        (Action::Cas(expected, new), _) => Effect::Cas(values.number(expected), values.number(new)),
        (Action::Append(suffix), _) => Effect::Append(values.transitions(suffix)?),
    };
    let is_optional = operation.outcome == Outcome::Indeterminate;
    let returned = operation.completed.filter(|_| !is_optional);
    Some(RegisterCall {
        invoked: operation.invoked as u64,
        returned: returned.map(|offset| offset as u64),
        op: Access {
            effect,
            is_optional,
        },
    })
}

/// Returns whether `calls` are linearizable, or `None` if `budget` runs out. Deducts the steps
/// that it takes from `budget`.
pub(super) fn is_linearizable(mut calls: Vec<Call<'_>>, budget: &mut u64) -> Option<bool> {
    if !pin_sole_writers(&mut calls) {
        return Some(false);
    }
    drop_unobserved(&mut calls);
    let mut search = LinearizabilitySearch::new(&calls);
    // The search continues after a negative verdict to find a partial order, which is not needed.
    loop {
        let before = search.steps();
        let verdict = search.finish(MIN_BATCH_STEPS.max(calls.len() as u64).min(*budget));
        *budget -= search.steps() - before;
        match verdict {
            SearchVerdict::Linearizable { .. } => return Some(true),
            SearchVerdict::NotLinearizable { .. } => return Some(false),
            SearchVerdict::Unknown { .. } if *budget == 0 || search.steps() == before => {
                return None;
            }
            SearchVerdict::Unknown { .. } => {}
        }
    }
}

/// Applies the rule that the only way to write an observed value must have happened. This turns
/// most appends into compare-and-sets, which leave the search no choice of order. Returns `false`
/// if an observed value cannot have been written.
fn pin_sole_writers(calls: &mut [Call<'_>]) -> bool {
    // For each value, its writer and the value that the writer needs, or `None` for several.
    let mut writers = HashMap::new();
    for (index, call) in calls.iter().enumerate() {
        for (from, to) in call.op.changes() {
            let writer = writers.entry(to).and_modify(|writer| *writer = None);
            writer.or_insert(Some((index, from)));
        }
    }
    let mandatory = calls.iter().filter(|call| !call.op.is_optional);
    let mut required: Vec<_> = mandatory.filter_map(|call| call.op.reads()).collect();
    let mut seen = HashSet::from([0]);
    while let Some(value) = required.pop() {
        if !seen.insert(value) {
            continue;
        }
        match writers.get(&value) {
            None => return false,
            Some(&Some((index, Some(from)))) => {
                let op = &mut calls[index].op;
                if op.apply(from) != Some(value) {
                    // The append is already pinned to another position.
                    return false;
                }
                (op.effect, op.is_optional) = (Effect::Cas(from, value), false);
                required.push(from);
            }
            Some(&Some((index, None))) => calls[index].op.is_optional = false,
            Some(None) => {}
        }
    }
    true
}

/// Removes the optional operations whose effect no other operation could notice. Each of them would
/// double the number of states to search.
fn drop_unobserved(calls: &mut Vec<Call<'_>>) {
    let is_mismatch = |call: &Call<'_>| matches!(call.op.effect, Effect::Mismatch(_));
    if !calls.iter().any(is_mismatch) {
        let observed = observed_values(calls);
        let is_observed = |call: &Call<'_>| call.op.writes().any(|it| observed.contains(&it));
        calls.retain(|call| !call.op.is_optional || is_observed(call));
    }
}

/// Replaces the operations that end before the first mandatory one begins with a choice among the
/// values that they can leave behind. This loses no valid order, and makes a search near the end of
/// a long history cheap.
pub(super) fn summarize_past(calls: Vec<Call<'_>>) -> Vec<Call<'_>> {
    let mandatory = calls.iter().filter(|call| !call.op.is_optional);
    let start = mandatory.map(|call| call.invoked).min().unwrap_or(0);
    let is_past = |call: &Call<'_>| call.returned.is_some_and(|end| end < start);
    let (past, mut calls): (Vec<_>, Vec<_>) = calls.into_iter().partition(is_past);
    let observed = observed_values(&calls);
    let written = past.iter().flat_map(|call| call.op.writes());
    let mut values: BTreeSet<_> = written.filter(|it| observed.contains(it)).collect();
    values.extend(past.first().map(|_| UNOBSERVED));
    let delay = values.len() as u64;
    for call in &mut calls {
        call.invoked += delay;
        call.returned = call.returned.map(|end| end + delay);
    }
    let choices = values.into_iter().zip(0..).map(|(value, time)| Call {
        invoked: time,
        returned: Some(time + 1),
        op: Access {
            effect: Effect::Write(value),
            is_optional: true,
        },
    });
    choices.chain(calls).collect()
}

/// Returns the values that some operation reads, expects or extends.
fn observed_values(calls: &[Call<'_>]) -> HashSet<RegisterValue> {
    let mut observed = HashSet::new();
    for call in calls {
        observed.extend(call.op.reads());
        observed.extend(call.op.changes().filter_map(|(from, _)| from));
    }
    observed
}
