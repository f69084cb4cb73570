//! The ordered list of shrinking passes.
//!
//! A pass maps the best scenario so far and a cursor, counted from 0, to a candidate. Each
//! candidate is simpler by a measure that no later pass makes worse, so shrinking terminates.

use super::target::Found;
use super::{explicit, servers, settings, steps, times};
use crate::scenario::Scenario;

/// The output of a pass for one cursor value.
pub(super) enum Next {
    /// A simpler scenario, which must be run to see whether it still fails.
    Try(Box<Scenario>),
    /// No candidate at this cursor value, but there may be more.
    Nothing,
    /// No more candidates.
    Over,
}

impl Next {
    /// Applies `change` to a copy of `best`. Returns `Skip` if that changes nothing.
    pub(super) fn change(best: &Scenario, change: impl FnOnce(&mut Scenario)) -> Next {
        let mut candidate = best.clone();
        change(&mut candidate);
        if candidate == *best {
            Next::Nothing
        } else {
            Next::Try(Box::new(candidate))
        }
    }
}

type Pass = fn(&Scenario, &Found, usize) -> Next;

/// All passes, in order. Those that shorten the run come first, because they speed up all later
/// ones.
pub(super) const PASSES: [Pass; 12] = [
    times::cut,
    steps::without_words,
    steps::without_halves,
    steps::without_one,
    settings::without_client,
    servers::without_one,
    settings::plainer,
    explicit::faults,
    steps::without_pair,
    times::rounder,
    times::in_order,
    settings::smaller_seed,
];
