//! Checks whether the responses that clients received from one of the CRDT lab's example
//! applications, such as the bank account, are linearizable (Herlihy and Wing 1990).
//!
//! A history is linearizable if some serial order of its requests explains every response, and
//! places each request after all those that completed before it began. The checker scans the
//! history chronologically and tracks every state that the application could be in (just-in-time
//! linearization, Lowe 2017).

use std::collections::{BTreeMap, BTreeSet};

use raftworks_check::LinearizabilityResult;
use raftworks_sim::Time;

use super::example_apps::{AppData, AppResponse, ExampleApp};

/// Maximum number of states to explore per response before giving up.
const MAX_STATES: usize = 5_000;

pub(super) struct AppCall<'a> {
    pub(super) invoked_at: Time,
    /// Time and contents of the response, or `None` if there was none.
    pub(super) response: Option<(Time, &'a AppResponse)>,
}

/// Possible application states, keyed by the pending calls that have already been linearized and by
/// the application's value.
type CandidateStates = BTreeMap<(BTreeSet<usize>, i64), AppData>;

/// The two ends of a call. At equal times, invocations sort before responses, so a call that
/// begins just as another ends counts as concurrent with it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum CallEvent {
    Invocation,
    Response,
}

/// The result is unknown if the search exceeds [`MAX_STATES`].
pub(super) fn check(app: ExampleApp, calls: &[AppCall<'_>]) -> LinearizabilityResult {
    let data = AppData::default();
    let mut states = CandidateStates::from([((BTreeSet::new(), app.value(&data)), data)]);
    let mut pending = BTreeSet::new();

    for (_, event, index) in chronological_events(calls) {
        match event {
            CallEvent::Invocation => {
                pending.insert(index);
            }
            CallEvent::Response => {
                let Some(after) = states_after_response(app, calls, &pending, states, index) else {
                    return LinearizabilityResult::Unknown;
                };
                if after.is_empty() {
                    return LinearizabilityResult::NotLinearizable;
                }

                states = after;
                pending.remove(&index);
            }
        }
    }
    LinearizabilityResult::Linearizable
}

/// Returns all invocations and responses in order, each with its time and the index of its call.
fn chronological_events(calls: &[AppCall<'_>]) -> Vec<(Time, CallEvent, usize)> {
    let mut events = Vec::with_capacity(2 * calls.len());
    for (index, call) in calls.iter().enumerate() {
        events.push((call.invoked_at, CallEvent::Invocation, index));
        if let Some((responded_at, _)) = call.response {
            events.push((responded_at, CallEvent::Response, index));
        }
    }
    events.sort_unstable();
    events
}

/// Returns the possible states once call `completed` has returned and must therefore have taken
/// effect, or `None` if there are too many.
fn states_after_response(
    app: ExampleApp,
    calls: &[AppCall<'_>],
    pending: &BTreeSet<usize>,
    mut states: CandidateStates,
    completed: usize,
) -> Option<CandidateStates> {
    let mut after = CandidateStates::new();
    let mut seen = BTreeSet::new();
    while let Some(((mut linearized, value), data)) = states.pop_first() {
        if !seen.insert((linearized.clone(), value)) {
            continue;
        }
        if seen.len() > MAX_STATES {
            return None;
        }

        // Once `completed` has taken effect, the state is a result. The other pending calls can
        // still be linearized when a later response needs them.
        if linearized.remove(&completed) {
            after.insert((linearized, value), data);
            continue;
        }

        // A call without a response is consistent with any result.
        for &next in pending.difference(&linearized) {
            let call = &calls[next];
            let mut data = data.clone();
            let response = app.execute_serially(&mut data);
            if call.response.is_none_or(|(_, actual)| *actual == response) {
                let mut linearized = linearized.clone();
                linearized.insert(next);
                states.insert((linearized, app.value(&data)), data);
            }
        }
    }
    Some(after)
}
