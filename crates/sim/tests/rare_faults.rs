//! Tests for the less common network, disk and clock faults: their effects, how they are recorded,
//! and how they are undone.

mod bounds;
mod links;
mod servers;

use raftworks_scenario::Run;
use raftworks_sim::{
    Address, EventKind, Host, InFlightMessage, Index, LossReason, ServerId, SkipReason, Term, Time,
};

use crate::support::{act, run_to, step_until};

/// Performs an action and asserts that it was not skipped.
fn assert_applied(run: &mut Run, command: &str) {
    assert_eq!(act(run, command), None, "{command}");
}

fn assert_no_effect(run: &mut Run, command: &str) {
    assert_eq!(
        act(run, command),
        Some(SkipReason::NothingToDo),
        "{command}"
    );
}

/// Returns the leader and one of its followers.
fn leader_and_follower(run: &Run) -> (ServerId, ServerId) {
    let leader = run.world().leader().expect("a leader");
    (
        leader,
        ServerId(leader.0 % run.world().hosts().len() as u64 + 1),
    )
}

fn host(run: &Run, id: ServerId) -> &Host {
    run.world().host(id).expect("a host")
}

fn last_index(run: &Run, id: ServerId) -> Index {
    host(run, id).node().log().last().index
}

fn max_term(run: &Run) -> Term {
    run.world()
        .hosts()
        .iter()
        .map(|host| host.node().term())
        .max()
        .expect("servers")
}

fn in_flight_on_link(run: &Run, from: ServerId, to: ServerId) -> Vec<InFlightMessage> {
    let ends = (Address::Server(from), Address::Server(to));
    run.world()
        .in_flight_messages()
        .filter(|flight| (flight.id.from, flight.id.to) == ends)
        .cloned()
        .collect()
}

/// Runs until `time_us` and returns the number of messages lost for `reason` along the way.
fn count_lost(run: &mut Run, reason: LossReason, time_us: u64) -> usize {
    let mut count = 0;
    while let Some(event) = run.next_event_by(Time(time_us)) {
        let is_match = matches!(&event.kind, EventKind::Lost { reason: why, .. } if *why == reason);
        count += usize::from(is_match);
    }
    count
}

fn assert_no_violations(run: &Run) {
    assert!(
        run.world().violations().is_empty(),
        "{:?}",
        run.world().violations()
    );
    assert!(run.world().abort_reason().is_none());
}
