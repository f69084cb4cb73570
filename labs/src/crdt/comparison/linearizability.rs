//! Linearizability checker for the example applications (Herlihy and Wing 1990).
//!
//! A history is linearizable if some serial order of its requests explains every response, and
//! places each request after all those that completed before it began. The checker scans the
//! history chronologically and tracks every state that the application could be in (just-in-time
//! linearization, Lowe 2017).

use std::collections::{BTreeMap, BTreeSet};

use raftworks_sim::{ServerId, Time};

use super::app::{Answer, App, Data, Values, Wish};

/// Maximum number of states to explore per response before giving up.
const MAX_STATES: usize = 5_000;

/// One request in the history being checked.
pub(super) struct Call<'a> {
    /// The request that the client sent.
    pub(super) wish: &'a Wish,
    /// Time of the invocation.
    pub(super) at: Time,
    /// Time and contents of the response, or `None` if there was none.
    pub(super) told: Option<(Time, &'a Answer)>,
}

/// Possible application states, keyed by the pending calls that have already been linearized and by
/// the observable state.
type States = BTreeMap<(BTreeSet<usize>, Values), Data>;

/// Returns whether `calls` is linearizable, or `None` if the search exceeds `MAX_STATES`.
pub(super) fn is_linearizable(app: App, calls: &[Call<'_>]) -> Option<bool> {
    let begins = calls
        .iter()
        .enumerate()
        .map(|(place, call)| (call.at, false, place));
    let ends = calls.iter().enumerate();
    let ends = ends.filter_map(|(place, call)| Some((call.told?.0, true, place)));
    // Invocations sort before responses at the same time, so that such calls count as concurrent.
    let mut moments: Vec<(Time, bool, usize)> = begins.chain(ends).collect();
    moments.sort_unstable();
    let data = Data::default();
    let mut states = States::from([((BTreeSet::new(), data.values()), data)]);
    let mut open = BTreeSet::new();
    for (_, is_end, place) in moments {
        if !is_end {
            open.insert(place);
            continue;
        }
        states = after_answer(app, calls, &open, states, place)?;
        open.remove(&place);
        if states.is_empty() {
            return Some(false);
        }
    }
    Some(true)
}

/// Returns the possible states once call `completed` has returned and must therefore have taken
/// effect, or `None` if there are too many.
fn after_answer(
    app: App,
    calls: &[Call<'_>],
    open: &BTreeSet<usize>,
    mut states: States,
    answered: usize,
) -> Option<States> {
    let mut after = States::new();
    let mut seen = BTreeSet::new();
    while let Some(((mut done, said), data)) = states.pop_first() {
        if !seen.insert((done.clone(), said.clone())) {
            continue;
        }
        if seen.len() > MAX_STATES {
            return None;
        }
        if done.remove(&answered) {
            after.insert((done, said), data);
            continue;
        }
        for &next in open.difference(&done) {
            let call = &calls[next];
            let mut data = data.clone();
            let (answer, _) = app.ask(&mut data, ServerId(1), Time(0), call.wish);
            if call.told.is_none_or(|(_, told)| *told == answer) {
                let mut done = done.clone();
                done.insert(next);
                states.insert((done, data.values()), data);
            }
        }
    }
    Some(after)
}
