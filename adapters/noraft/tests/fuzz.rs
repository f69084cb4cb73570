//! Tests noraft in the simulator.

use noraft_adapter::NoRaft;
use raftworks_harness::Harness;

/// Returns a harness that passes over the known bug, which `findings.rs` reproduces.
fn harness() -> Harness {
    Harness::new::<NoRaft>().ignore("liveness/removed-voter")
}

#[test]
fn adapter_conforms() {
    Harness::new::<NoRaft>().conformance().assert_passed();
}

#[test]
fn short_search_finds_nothing_new() {
    harness().seeds(0..1_000).fuzz().assert_passed();
}

#[test]
#[ignore = "takes about a minute"]
fn long_search_finds_nothing_new() {
    harness().seeds(0..20_000).fuzz().assert_passed();
}
