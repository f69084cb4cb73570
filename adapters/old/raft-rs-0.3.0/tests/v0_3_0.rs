//! In raft-rs 0.3.0, a pre-candidate keeps the votes of its previous election. Fixed in 0.3.1.

#[path = "../adapter.rs"]
mod adapter;
#[path = "../../../raft-rs/tests/common/mod.rs"]
mod common;

use raftworks_harness::FailureKind;

const NAME: &str = "raft-rs 0.3.0";

#[test]
fn conforms() {
    adapter::harness::<false>().conformance().assert_passed();
}

#[test]
fn finds_the_pre_candidates_that_never_win() {
    let failure = common::find(adapter::harness::<false>());
    assert_eq!(failure.kind, FailureKind::Liveness);
    assert!(failure.detail.contains("no leader") && failure.detail.contains("is pre-candidate"));
}
