//! Tests what a library can declare about its transport, its threads, its cluster sizes and its timeouts.

use std::collections::BTreeMap;
use std::sync::Mutex;

use raftworks_harness::{Capabilities, FailureKind, Input, Io, RaftNode, Setup, Timeouts, Verdict};

use crate::fixtures::{Tampered, Textbook, assert_contains, harness, harness_for, scenario};

/// Not Raft: a node that sends numbered messages in bursts, and panics unless they arrive in order.
/// If `LATER`, it panics only at its next timer.
struct Counter<const ORDERED: bool, const LATER: bool = false> {
    is_in_order: bool,
    peers: Vec<u64>,
    sent: u64,
    now_us: u64,
    received: BTreeMap<u64, u64>,
}

impl<const ORDERED: bool, const LATER: bool> RaftNode for Counter<ORDERED, LATER> {
    type Message = u64;
    type Record = ();

    const NAME: &'static str = "counter";
    const CAPABILITIES: Capabilities = Capabilities {
        ordered_connections: ORDERED,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, _: &[()], io: &mut Io<Self>) -> Self {
        io.wake_after(1);

        let peers = setup
            .voters
            .iter()
            .copied()
            .filter(|&id| id != setup.id)
            .collect();
        Counter {
            peers,
            is_in_order: true,
            sent: 0,
            now_us: 0,
            received: BTreeMap::new(),
        }
    }

    fn step(&mut self, input: Input<u64>, io: &mut Io<Self>) {
        assert!(io.now_us() >= self.now_us, "time ran backward");
        self.now_us = io.now_us();

        match input {
            Input::Timer => {
                assert!(self.is_in_order, "out of order");
                for &peer in self.peers.iter().chain(&self.peers) {
                    self.sent += 1;
                    io.send(peer, self.sent);
                }
                io.wake_after(30_000);
            }
            Input::Message { from, message } => {
                let previous = self.received.insert(from, message).unwrap_or(0);
                self.is_in_order &= message > previous;
                assert!(self.is_in_order || LATER, "out of order");
            }
            _ => {}
        }
    }
}

#[test]
fn latency_reorders_messages_whatever_the_scenario_says() {
    for text in ["until 1s", "until 1s\nreorder off"] {
        let report = harness_for::<Counter<false>>().run(&scenario(text));
        assert_contains(&report, "out of order");
    }
}

#[test]
fn an_ordered_connection_loses_messages_only_while_it_is_broken() {
    let ordered = Tampered {
        capabilities: Capabilities {
            ordered_connections: true,
            ..Textbook::<false>::CAPABILITIES
        },
        ..Tampered::new::<Textbook<false>>()
    };
    let text = "servers 3\nloss 100%\nuntil 2s\nexpect leader by 1s";
    let harness = harness(ordered);
    harness.run(&scenario(text)).assert_passed();

    let partitioned = harness.run(&scenario(&format!("{text}\nat 0s partition 1 | 2 | 3")));
    assert_eq!(
        partitioned.failure().unwrap().kind,
        FailureKind::Expectation
    );
}

#[test]
fn a_report_says_whether_the_failure_needs_a_duplicated_or_reordered_message() {
    let report = harness_for::<Counter<false>>().fuzz();
    assert_contains(&report, "appears to need a duplicated or reordered message");
    assert_contains(&report, "a message from S");

    // No chain of messages leads to this failure, and passing after a change of timing proves little.
    let report = harness_for::<Counter<false, true>>().fuzz();
    assert!(!report.failure().unwrap().needs_disorder, "{report}");

    let report = harness_for::<Textbook<true>>().fuzz();
    assert!(!report.failure().unwrap().needs_disorder, "{report}");
    assert_contains(&report, "RequestVote { term:");
}

#[test]
fn searching_and_shrinking_keep_to_the_declared_cluster_sizes() {
    let library = Tampered {
        capabilities: Capabilities {
            cluster_sizes: Some([5, 7]),
            ..Textbook::<true>::CAPABILITIES
        },
        ..Tampered::new::<Textbook<true>>()
    };
    let harness = harness(library);

    let search = harness.fuzz();
    assert_eq!(search.failure().unwrap().scenario.cluster.servers, 5);

    let too_small = harness.run(&scenario("servers 3"));
    assert_eq!(too_small.failure().unwrap().kind, FailureKind::Unsupported);

    assert_contains(&harness.conformance(), "needs a cluster of three servers");
}

#[test]
fn a_library_with_its_own_timeouts_is_tested_at_its_own_pace() {
    let slow = |timeouts| Tampered {
        capabilities: Capabilities {
            timeouts,
            ..Textbook::<false>::CAPABILITIES
        },
        start: |setup, _| {
            setup.election_timeout_min_us = 10_000_000;
            setup.election_timeout_max_us = 20_000_000;
            setup.heartbeat_us = 1_000_000;
        },
        ..Tampered::new::<Textbook<false>>()
    };
    assert_eq!(harness(slow(None)).conformance().verdict(), Verdict::Failed);

    let timeouts = Timeouts {
        election_min_us: 10_000_000,
        election_max_us: 20_000_000,
        heartbeat_us: 1_000_000,
    };
    let declared = harness(slow(Some(timeouts)));
    declared.conformance().assert_passed();
    declared.seeds(0..100).fuzz().assert_passed();

    let invalid = harness(slow(Some(Timeouts {
        heartbeat_us: 0,
        ..timeouts
    })));
    assert_contains(&invalid.fuzz().error().unwrap(), "`timeouts` must have");
}

#[test]
fn conformance_says_that_no_leader_was_elected() {
    let mut adapter = Tampered::new::<Textbook<false>>();
    adapter.drops = |_, input| matches!(input, Input::Message { .. });
    assert_contains(&harness(adapter).conformance(), "no leader was elected");
}

#[test]
fn stalls_end_before_liveness_is_checked() {
    /// The server and the duration of each stall.
    static STALLS: Mutex<Vec<(u64, u64)>> = Mutex::new(Vec::new());

    let mut adapter = Tampered::new::<Textbook<false>>();
    adapter.capabilities.stalls = true;
    adapter.drops = |setup, input| {
        let Input::Stall(stall) = input else {
            return false;
        };
        let mut stalls = STALLS.lock().expect("no panic");
        stalls.push((setup.id, stall.duration_us));
        true
    };

    let text = "servers 3\nuntil 3s\nat 100ms stall 2 20ms\nat 1s settle all";
    harness(adapter).run(&scenario(text)).assert_passed();

    let stalls = STALLS.lock().expect("no panic");
    assert_eq!(stalls[..2], [(2, 20_000), (2, 0)]);
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn no_fault_duplicates_or_reorders_messages_on_an_ordered_connection() {
        // The counter is no Raft, so only its own assertions can fail.
        harness_for::<Counter<true>>()
            .ignore("liveness")
            .ignore("linearizability")
            .ignore("state-machine-safety")
            .seeds(0..300)
            .fuzz()
            .assert_passed();
    }
}
