//! In raft-rs 0.4.3, `Ready::must_sync` is false for new entries. Fixed in 0.6.0.

extern crate raft_0_4_3 as raft;

#[path = "../../raft-rs-0.3.0/adapter.rs"]
mod adapter;
#[path = "../../../raft-rs/tests/common/mod.rs"]
mod common;

use adapter::{RaftRs, harness};
use raftworks_harness::{Failure, Harness, Property};

const NAME: &str = "raft-rs 0.4.3";

/// Returns the first failure, and checks that it disappears if all entries are synced.
fn find(trusting: Harness) -> Failure {
    common::find_and_fix(trusting, &Harness::new::<RaftRs<false>>())
}

#[test]
fn conforms_if_all_entries_are_synced() {
    harness::<false>().conformance().assert_passed();
}

#[test]
fn finds_the_acknowledgement_of_an_unsynced_entry() {
    let failure = find(Harness::new::<RaftRs<true>>());
    assert_eq!(failure.kind.property(), Some(Property::AckTruthful));
}

#[test]
fn finds_the_loss_of_a_committed_entry_past_its_earlier_symptoms() {
    let symptoms = [
        "ack-durable-and-truthful",
        "match-index-truthful",
        "commit-justified",
    ];
    let trusting = symptoms
        .into_iter()
        .fold(Harness::new::<RaftRs<true>>(), Harness::ignore);
    // A follower that has lost an acknowledged entry can panic at the next heartbeat.
    let failure = find(trusting.set_aside("no-panic-no-storm-no-zeno"));
    assert_eq!(failure.kind.property(), Some(Property::LeaderCompleteness));
}
