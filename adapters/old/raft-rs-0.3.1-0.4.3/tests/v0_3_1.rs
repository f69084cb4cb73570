//! raft-rs 0.3.1 has the fix for the stuck pre-candidates of 0.3.0.

extern crate raft_0_3_1 as raft;

#[path = "../../raft-rs-0.3.0/adapter.rs"]
mod adapter;

const NAME: &str = "raft-rs 0.3.1";

#[test]
fn passes_500_seeds() {
    let harness = adapter::harness::<false>().seeds(0..500);
    harness.fuzz().assert_passed();
}

#[test]
#[ignore = "takes minutes"]
fn passes_20_000_seeds() {
    let harness = adapter::harness::<false>().seeds(0..20_000);
    harness.fuzz().assert_passed();
}
