//! Fuzzes raft-rs 0.7.0, with all workarounds and without each.

mod common;

use raft_rs_adapter::{RaftRs, Workaround};
use raftworks_harness::{Failure, FailureKind, Harness, Property};

#[test]
fn conforms() {
    Harness::new::<RaftRs>().conformance().assert_passed();
}

#[test]
fn passes_500_seeds() {
    Harness::new::<RaftRs>()
        .seeds(0..500)
        .fuzz()
        .assert_passed();
}

#[test]
#[ignore = "takes minutes"]
fn passes_20_000_seeds() {
    Harness::new::<RaftRs>()
        .seeds(0..20_000)
        .fuzz()
        .assert_passed();
}

/// Returns the first failure without `workaround`, and checks that the workaround prevents it.
fn find_without(workaround: Workaround) -> Failure {
    let buggy = Harness::with_implementation(RaftRs::without(workaround));
    common::find_and_fix(buggy, &Harness::new::<RaftRs>())
}

#[test]
fn finds_the_panic_of_a_removed_leader() {
    let failure = find_without(Workaround::StepDownWhenRemoved);
    let panic = "`Option::unwrap()` on a `None` value (raft-0.7.0/src/raft.rs";
    assert!(failure.detail.contains(panic));
}

#[test]
fn finds_a_panic_in_an_election_during_a_write() {
    let failure = find_without(Workaround::PersistBeforeCampaign);
    assert!(failure.detail.contains("(raft-0.7.0/src/raft.rs"));
}

#[test]
fn finds_the_leader_whose_term_is_not_durable() {
    let failure = find_without(Workaround::SyncTermBeforeLeading);
    assert_eq!(
        failure.kind,
        FailureKind::Violation(Property::TermMonotonicity)
    );
}
