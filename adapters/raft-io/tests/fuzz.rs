//! Tests raft-io in the simulator.

use raft_io_adapter::RaftIo;
use raftworks_harness::Harness;

/// Returns a harness that passes over the known bugs, which `findings.rs` reproduces.
fn harness() -> Harness {
    Harness::new::<RaftIo>()
        // A new leader changes the membership too early.
        .set_aside("has not committed an entry from its own term")
        // The last voter is removed.
        .set_aside("by more than one step")
        // A leader that is removing itself serves a stale read.
        .set_aside("linearizability")
        // A restart during that removal prevents all elections.
        .ignore("no leader within")
        // A leadership transfer never times out.
        .ignore("a client received no response")
}

#[test]
fn adapter_conforms() {
    Harness::new::<RaftIo>().conformance().assert_passed();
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
