//! Checks one key, and narrows a failure down to a few conflicting operations.
//!
//! Deleting operations from a history proves nothing: without its write, any read is wrong. So the
//! operations outside a *conflict* stay, but become optional. Their results are ignored, and each
//! may or may not take effect within its interval. That only adds possible orders. If there is
//! still none, the operations in the conflict alone are to blame.
//!
//! For example, after `write 1`, `write 2` and `read 1` in sequence, the conflict is the second
//! write and the read.

use raftworks_sim::check::linearizability::RegisterAccess as _;

use super::history::KeyHistory;
use super::register::{Call, is_linearizable, summarize_past, translate};
use super::values::Values;

/// Number of searches that may give up before the step budget for narrowing is used up.
const INCONCLUSIVE_SEARCHES: u64 = 8;

/// The result for one key.
#[derive(PartialEq, Eq, Debug)]
pub(super) enum Verdict {
    Linearizable,
    /// The indexes of the conflicting operations, in order of invocation.
    Conflict(Vec<usize>),
    /// The search reached its step limit.
    Unknown,
}

/// Checks one key with at most `max_steps` steps, and takes as many again to narrow a failure down.
pub(super) fn check(history: &KeyHistory, max_steps: u64) -> Verdict {
    let values = Values::new(history);
    let operations = history.operations.iter();
    let calls: Vec<_> = operations.map(|it| translate(it, &values)).collect();
    let mut budget = max_steps;
    match is_linearizable(calls.iter().flatten().copied().collect(), &mut budget) {
        None => Verdict::Unknown,
        Some(true) => Verdict::Linearizable,
        Some(false) => {
            let steps_taken = max_steps - budget;
            let narrowing = Narrowing {
                calls,
                budget: max_steps,
                steps_per_search: steps_taken.max(max_steps / INCONCLUSIVE_SEARCHES),
            };
            Verdict::Conflict(narrowing.run())
        }
    }
}

/// The search for a small conflict in a history that is not linearizable.
struct Narrowing<'a> {
    calls: Vec<Option<Call<'a>>>,
    budget: u64,
    steps_per_search: u64,
}

impl Narrowing<'_> {
    /// Finds the earliest completion that cannot be explained, and then the latest operations that
    /// contradict it. At every point, `conflict` and `candidates` together are a proven conflict.
    fn run(mut self) -> Vec<usize> {
        let indexes = 0..self.calls.len();
        let mut candidates: Vec<_> = indexes.filter(|&it| self.returned(it).is_some()).collect();
        candidates.sort_by_key(|&index| self.returned(index));
        self.truncate(&[], &mut candidates);
        let mut conflict: Vec<_> = candidates.pop().into_iter().collect();
        candidates.reverse();
        while self.budget > 0 && !candidates.is_empty() {
            self.truncate(&conflict, &mut candidates);
            conflict.extend(candidates.pop());
        }
        conflict.extend(candidates);
        conflict.sort_unstable();
        conflict
    }

    /// Shortens `candidates` by binary search, as far as they still conflict together with `kept`.
    fn truncate(&mut self, kept: &[usize], candidates: &mut Vec<usize>) {
        let mut shortest = 0;
        while shortest < candidates.len() && self.budget > 0 {
            // Try few candidates first, because those searches are the cheapest.
            let middle = shortest.midpoint(candidates.len()).min(2 * shortest);
            if self.is_conflict(&[kept, &candidates[..middle]].concat()) {
                candidates.truncate(middle);
            } else {
                shortest = middle + 1;
            }
        }
    }

    /// Returns whether the operations at `indexes` are proven to conflict.
    fn is_conflict(&mut self, indexes: &[usize]) -> bool {
        let mut calls = self.calls.clone();
        for call in calls.iter_mut().flatten() {
            call.op.is_optional = true;
        }
        for &index in indexes {
            calls[index] = self.calls[index];
        }
        let end = indexes.iter().filter_map(|&it| self.returned(it)).max();
        let matters = |call: &Call<'_>| {
            Some(call.invoked) < end && !(call.op.is_optional && call.op.is_read_only())
        };
        let calls = calls.into_iter().flatten().filter(matters).collect();
        let granted = self.steps_per_search.min(self.budget);
        let mut unused = granted;
        let result = is_linearizable(summarize_past(calls), &mut unused);
        // Preparing a search takes time even if the search then takes no step.
        let cost = (granted - unused).max(self.calls.len() as u64);
        self.budget = self.budget.saturating_sub(cost);
        result == Some(false)
    }

    fn returned(&self, index: usize) -> Option<u64> {
        self.calls[index]?.returned
    }
}
