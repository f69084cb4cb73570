//! Tests that the monitor notices each kind of misbehavior.
//!
//! A correct server is made to misbehave by disabling a rule, or to appear so by falsifying the
//! monitor's records.

use std::sync::Arc;

use raftworks_core::{Body, Index, Message, Position, ReadId, Round, ServerId, Term, Time};

use super::snapshots::Snapshots;
use super::{Monitor, Promise};
use crate::node::command::Command;
use crate::node::host::Host;
use crate::{Scenario, ViolationDetail, World};

/// Runs a scenario, calling `tamper` before each event.
fn run(text: &str, tamper: impl Fn(&mut World)) -> World {
    let scenario = Arc::new(Scenario::parse(text).expect("a valid scenario"));
    let mut world = World::new(Arc::clone(&scenario), scenario.seed);
    loop {
        tamper(&mut world);
        if world.next_event_by(scenario.until).is_none() {
            return world;
        }
    }
}

fn broken(world: &World) -> Vec<Promise> {
    world
        .hosts
        .iter()
        .flat_map(|host| host.monitor.broken().to_vec())
        .collect()
}

#[test]
fn disabled_rules_break_promises_without_being_reported() {
    let mut missed = Vec::new();
    for (rule, promise) in [
        ("terms-in-replies", Promise::Term),
        ("one-vote", Promise::Vote),
        ("lease-outlives-restart", Promise::Vote),
        ("removed-campaigns", Promise::Eligibility),
        ("keep-matching", Promise::Log),
        ("noop", Promise::Log),
        ("commit-verified", Promise::FollowerCommit),
        ("commit-own-term", Promise::LeaderCommit),
        ("match-acknowledged", Promise::MatchIndex),
        ("ack-verified", Promise::Response),
        ("one-change", Promise::Membership),
        ("confirm-reads", Promise::ReadQuorum),
        ("lease-ends", Promise::ReadQuorum),
        ("read-own-term", Promise::ReadIndex),
        ("lease-ends-with-transfer", Promise::LeaseTransfer),
        ("save-vote", Promise::Write),
        ("restart-uncommitted", Promise::Recovery),
        ("apply-committed", Promise::Apply),
        ("timer-after-append", Promise::Timer),
        ("timer-after-grant", Promise::Timer),
    ] {
        let path = format!(
            "{}/../scenarios/rules/{rule}.raft",
            env!("CARGO_MANIFEST_DIR")
        );
        let world = run(&std::fs::read_to_string(path).expect("a scenario"), |_| {});
        if !broken(&world).contains(&promise) {
            missed.push((rule, broken(&world)));
        }
        let mut details = world.violations().iter().map(|it| it.detail);
        assert!(!details.any(|it| matches!(it, ViolationDetail::PromiseBroken { .. })));
    }
    assert_eq!(missed, []);
}

fn message(body: Body<Command>) -> Message<Command> {
    Message {
        from: ServerId(1),
        to: ServerId(2),
        term: Term(1),
        body,
    }
}

const BUSY: &str = "servers 3
option lease drift 1%
until 2s
client pause 1ms..2ms timeout 300ms
client pause 1ms..2ms timeout 300ms
at 700ms snapshot leader
at 800ms transfer 1
at 1000ms transfer 2
at 1200ms isolate leader
";

#[test]
fn correct_servers_keep_every_promise() {
    let world = run(BUSY, |_| {});
    assert_eq!(world.violations(), []);
    for property in super::MONITORED {
        assert!(world.evaluations(property) > 0, "{property:?}");
    }
}

#[test]
fn behavior_that_contradicts_the_records_is_a_breach() {
    type Tamper = fn(&mut Monitor);
    let cases: [(Promise, Tamper); 10] = [
        (Promise::VoteRequest, |it| {
            it.check_vote_request(&message(Body::RequestPreVote {
                term: Term(9),
                last: Position::default(),
            }));
        }),
        (Promise::Timeout, |it| it.state.transfer = None),
        (Promise::Campaign, |it| it.config.pre_vote = true),
        (Promise::Role, |it| it.state.leader = None),
        (Promise::LeaseLength, |it| {
            it.config.max_clock_drift_ppm = 500_000;
        }),
        (Promise::Compaction, |it| it.config.trailing_entries = 3),
        (Promise::StepDown, |it| it.config.check_quorum = true),
        (Promise::Admission, |it| it.config.max_command_bytes = 0),
        (Promise::FlowControl, |it| {
            it.config.max_entries_per_message = 0;
        }),
        (Promise::ReadOutcome, |it| {
            it.check_read_index(it.config.id, ReadId(1), Some(Index(1)));
        }),
    ];
    for (promise, tamper) in cases {
        let world = run(BUSY, |world| {
            world
                .hosts
                .iter_mut()
                .for_each(|host| tamper(&mut host.monitor));
        });
        assert!(
            broken(&world).contains(&promise),
            "{promise:?}: {:?}",
            broken(&world)
        );
        assert!(!world.violations().is_empty());
    }
}

/// Two followers need a snapshot of many chunks, and there is one slot.
const TRANSFERS: &str = "servers 5
option snapshots 2
option chunk 4
option limit snapshots 1
until 2s
client pause 10ms..20ms timeout 300ms
at 1ms campaign 1
at 100ms crash 4 5
at 500ms restart 4 5
";

#[test]
fn snapshot_transfer_that_contradicts_the_records_is_a_breach() {
    type Tamper = fn(&mut Host);
    let cases: [(Promise, Tamper); 8] = [
        (Promise::Chunk, |it| {
            it.monitor.snapshots = Snapshots::default();
        }),
        (Promise::Durable, |it| {
            it.monitor.storage.stable = Index::ZERO;
        }),
        (Promise::SnapshotDurable, |it| {
            it.monitor.snapshots.durable = 0;
        }),
        (Promise::SnapshotDurable, |it| {
            if let Some((sent, _)) = it.node.core().outgoing_snapshot(ServerId(4)) {
                it.monitor.snapshots.on_taken(sent.last.index);
                it.monitor
                    .check_chunk_sent(it.node.core(), ServerId(4), sent, 0, Round(1));
            }
        }),
        (Promise::SnapshotProgress, |it| {
            it.monitor
                .check_chunk_ack(it.node.core(), ServerId(4), Round(1), 0, 1);
        }),
        (Promise::SnapshotSlot, |it| {
            it.monitor.config.max_snapshots_in_flight = 3;
        }),
        (Promise::FlowControl, |it| {
            it.monitor.config.snapshot_chunk_bytes = 1;
        }),
        (Promise::Admission, |it| {
            it.monitor.config.max_snapshot_bytes = 0;
        }),
    ];
    assert_eq!(broken(&run(TRANSFERS, |_| {})), []);
    for (promise, tamper) in cases {
        let world = run(TRANSFERS, |world| world.hosts.iter_mut().for_each(tamper));
        assert!(broken(&world).contains(&promise), "{promise:?}");
    }
}

/// The leader holds the only chunk until its snapshot is durable. By then it is one of many.
#[test]
fn held_chunk_is_valid_after_the_chunk_size_changes() {
    let text = "servers 3\nuntil 2s\nat 1ms campaign 1\nat 100ms crash 3\nat 110ms write x=1\n\
        at 300ms disk 1 stuck\nat 310ms snapshot 1\nat 320ms restart 3\n\
        at 600ms switch chunk 2\nat 610ms disk 1 ok\n";
    let world = run(text, |_| {});
    assert_eq!(broken(&world), []);
    assert!(world.hosts[2].node.snapshot().is_some());
}

#[test]
fn unrequested_timeout_now_is_a_breach() {
    let mut world = run("servers 3\nuntil 100ms\nat 1ms campaign 1\n", |_| {});
    let host = &mut world.hosts[0];
    host.monitor
        .check_sent(host.node.core(), &message(Body::TimeoutNow));
    assert_eq!(broken(&world), [Promise::Transfer]);
}

#[test]
fn lost_heartbeat_is_a_breach() {
    let mut world = run("servers 3\nuntil 100ms\nat 1ms campaign 1\n", |_| {});
    let host = &mut world.hosts[0];
    host.step(Time(200_000), crate::node::raft::NodeInput::Timer);
    host.monitor.after_poll(host.node.core(), None);
    assert_eq!(broken(&world), [Promise::Heartbeat]);
}

/// The followers' clocks are fast, so they elect a successor while the lease is valid.
#[test]
fn overlapping_lease_is_reported_only_if_clocks_are_assumed_accurate() {
    let text = "servers 3\nlatency 1ms\nelection-timeout 1s..1200ms\nserver 1 election-timeout 1s..1s\noption lease drift 1%\nuntil 3s\nat 1500ms isolate 1\n";
    for fault_is_known in [false, true] {
        let world = run(text, |world| {
            let now = world.now;
            if now > Time(1_200_000) {
                world.hosts[1..]
                    .iter_mut()
                    .for_each(|host| host.clock.set_rate(now, 2_500));
                if fault_is_known {
                    world.checker.on_timing_changed();
                }
            }
        });
        let expected: &[Promise] = if fault_is_known {
            &[]
        } else {
            &[Promise::LeaseExclusive]
        };
        assert_eq!(broken(&world), expected);
    }
}

#[test]
fn leader_may_step_down_during_a_transfer_without_leaving_the_joint_configuration() {
    let text = "servers 3\nlatency 10ms\ndisk 1ms\noption check-quorum on\nuntil 2s\n\
        at 1ms campaign 1\nat 200ms crash 3\nat 300ms reconfigure 1 2\nat 300ms transfer 3\n\
        at 330ms crash 2\nat 500ms transfer 2\n";
    let world = run(text, |_| {});
    assert_eq!(broken(&world), []);
    let node = world.hosts[0].node.core();
    assert!(!node.is_leader() && node.configuration().is_joint());
    assert!(node.configuration_index() <= node.commit_index());
}

#[test]
fn expired_lease_may_reappear_after_a_transfer_under_new_members() {
    let text = "servers 3\nlatency 10ms\ndisk 1ms\noption lease drift 10%\nuntil 2s\n\
        at 200ms campaign 3\nat 500ms pause 2\nat 1s reconfigure 1 2\nat 1s transfer 2\n";
    let world = run(text, |_| {});
    assert_eq!(broken(&world), []);
    let leader = world.host(ServerId(3)).expect("server 3");
    assert!(leader.node.lease_until().is_some());
}
