//! Whether some order of the requests, in which none is before one that was answered before it
//! began, explains all answers (linearizability; Herlihy and Wing 1990).
//!
//! Goes through the history as it happened, with all states in which the application could be
//! by now (Lowe 2017).

use std::collections::{BTreeMap, BTreeSet};

use raftworks_sim::{ServerId, Time};

use super::app::{Answer, App, Data, Values, Wish};

/// The most states that are followed; with more of them nobody knows.
const MAX_STATES: usize = 5_000;

/// A request, when it was made, and what was answered when.
pub(super) struct Call<'a> {
    /// What was asked for.
    pub(super) wish: &'a Wish,
    /// When.
    pub(super) at: Time,
    /// The answer.
    pub(super) told: Option<(Time, &'a Answer)>,
}

/// The requests that took effect and have no answer yet, and what the data say.
type States = BTreeMap<(BTreeSet<usize>, Values), Data>;

/// Whether there is such an order; `None` where it would take too long to find out.
pub(super) fn is_linearizable(app: App, calls: &[Call<'_>]) -> Option<bool> {
    let begins = calls
        .iter()
        .enumerate()
        .map(|(place, call)| (call.at, false, place));
    let ends = calls.iter().enumerate();
    let ends = ends.filter_map(|(place, call)| Some((call.told?.0, true, place)));
    // What happened at the same time can have happened in any order: beginnings come first.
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

/// The states that are possible once this request was answered: it took effect by then.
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
