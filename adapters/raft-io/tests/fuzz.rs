//! Tests raft-io in the simulator.

use std::ops::Range;

use raft_io_adapter::RaftIo;
use raftworks_harness::{Capabilities, Harness, MembershipModel, RaftNode};

/// Searches `seeds` for anything but the known bugs, which `findings.rs` reproduces.
///
/// Some of their symptoms, such as an unconfirmed read, could have any cause. So each is excluded only
/// from a search with the feature that its bug needs.
fn search(seeds: Range<u64>) {
    let with = |capabilities| {
        Harness::new::<RaftIo>()
            .seeds(seeds.clone())
            .capabilities(capabilities)
    };

    with(Capabilities {
        transfers: false,
        ..RaftIo::CAPABILITIES
    })
    // A new leader changes the membership too early.
    .ignore("configuration-preconditions/own-term-first")
    // The last voter is removed.
    .set_aside("configuration-preconditions/one-voter")
    // A leader that is removing itself confirms a read alone.
    .set_aside("read-and-lease-rules")
    // A restart during that removal prevents all elections.
    .ignore("liveness/removed-voter")
    .fuzz()
    .assert_passed();

    for persistence in [false, true] {
        let mut harness = with(Capabilities {
            membership: MembershipModel::Fixed,
            learners: false,
            persistence,
            ..RaftIo::CAPABILITIES
        })
        // A leadership transfer never times out.
        .ignore("liveness/no-response");
        if persistence {
            // A probe from before a restart confirms later reads.
            harness = harness.set_aside("read-and-lease-rules");
        }
        harness.fuzz().assert_passed();
    }
}

#[test]
fn adapter_conforms() {
    Harness::new::<RaftIo>().conformance().assert_passed();
}

#[test]
fn short_search_finds_nothing_new() {
    search(0..1_000);
}

#[test]
#[ignore = "takes minutes"]
fn long_search_finds_nothing_new() {
    search(0..20_000);
}
