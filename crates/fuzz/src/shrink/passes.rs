//! The ordered list of passes that simplify (shrink) a failing scenario found by the fuzzer. Each
//! pass tries one kind of simplification, such as removing a step.
//!
//! A pass maps the best scenario so far and a cursor, counted from 0, to a candidate. Each
//! candidate is simpler by a measure that no later pass makes worse, so shrinking terminates.

use raftworks_scenario::Scenario;

use super::target_failure::FailurePoint;
use super::{message_faults, servers, settings, steps, times};

/// The output of a pass for one cursor value.
pub(super) enum PassResult {
    /// A simpler scenario, which must be run to see whether it still fails.
    Candidate(Box<Scenario>),
    /// No candidate at this cursor value, but there may be more.
    Skip,
    /// No more candidates.
    Exhausted,
}

impl PassResult {
    /// Applies `change` to a copy of `best`. Returns `Skip` if that changes nothing.
    pub(super) fn change(best: &Scenario, change: impl FnOnce(&mut Scenario)) -> PassResult {
        let mut candidate = best.clone();
        change(&mut candidate);
        if candidate == *best {
            PassResult::Skip
        } else {
            PassResult::Candidate(Box::new(candidate))
        }
    }
}

type Pass = fn(&Scenario, &FailurePoint, usize) -> PassResult;

/// All passes, in order. Those that shorten the run come first, because they speed up all later
/// ones.
pub(super) const PASSES: [Pass; 16] = [
    times::truncate_at_failure,
    steps::remove_text,
    steps::remove_kind,
    steps::remove_chunk,
    steps::remove_step,
    steps::narrow_stall,
    settings::remove_client,
    servers::remove_server,
    settings::reset_setting,
    message_faults::make_faults_explicit,
    steps::remove_pair,
    times::shorten_gap,
    steps::remove_step_and_reseed,
    times::round_times,
    times::sort_steps,
    settings::smaller_seed,
];
