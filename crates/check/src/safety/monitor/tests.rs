//! Tests that the monitor notices each kind of misbehavior.
//!
//! A correct server is made to misbehave by disabling a rule, or to appear so by falsifying the
//! monitor's records.

use std::sync::Arc;

use raftworks_core::{Body, Index, Message, Position, ReadId, Round, ServerId, Term, Time};
use raftworks_scenario::{Scenario, Script};
use raftworks_sim::host::{CoreNode, NodeInput};
use raftworks_sim::{Action, Author, ClockFault, Command, Fault, Observer, Selector, World};

use super::snapshots::Snapshots;
use super::{Monitor, Promise};
use crate::{Checks, ViolationDetail};

/// A cluster and its checks.
struct Tested {
    world: World,
    checks: Checks,
}

impl Tested {
    /// Calls `tamper` with the monitor and the node of each server.
    fn tamper(&mut self, tamper: impl Fn(&mut Monitor, &CoreNode)) {
        let monitors = &mut self.checks.safety.monitors;
        for (monitor, host) in monitors.iter_mut().zip(self.world.hosts()) {
            tamper(monitor, host.node().core());
        }
    }
}

/// Runs a scenario, calling `tamper` before each event.
fn run(text: &str, tamper: impl Fn(&mut Tested)) -> Tested {
    let scenario = Arc::new(Scenario::parse(text).expect("a valid scenario"));
    let mut checks = Checks::new(&scenario.cluster);
    let (mut script, world) = Script::start(Arc::clone(&scenario), scenario.seed, &mut checks);
    let mut run = Tested { world, checks };

    let end = Some(scenario.until.after_us(1));
    loop {
        tamper(&mut run);
        if !script.step_before(&mut run.world, end, &mut run.checks) {
            return run;
        }
    }
}

fn broken(run: &Tested) -> Vec<Promise> {
    run.checks
        .safety
        .monitors
        .iter()
        .flat_map(|monitor| monitor.broken().to_vec())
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
        let tested = run(
            raftworks_builtin_scenarios::RULES
                .get(rule)
                .expect("a scenario"),
            |_| {},
        );
        if !broken(&tested).contains(&promise) {
            missed.push((rule, broken(&tested)));
        }

        let is_reported = tested
            .checks
            .violations()
            .iter()
            .any(|violation| matches!(violation.detail, ViolationDetail::PromiseBroken { .. }));
        assert!(!is_reported);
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
    let tested = run(BUSY, |_| {});
    assert_eq!(tested.checks.violations(), []);
    for property in super::MONITORED {
        assert!(tested.checks.evaluations(property) > 0, "{property:?}");
    }
}

/// Each case falsifies the monitor's records or settings before every event, or shows it a made-up
/// output, and names the promise that then appears broken.
#[test]
fn behavior_that_contradicts_the_records_is_a_breach() {
    type Tamper = fn(&mut Monitor);
    let cases: [(Promise, Tamper); 10] = [
        (Promise::VoteRequest, |monitor| {
            monitor.check_vote_request(&message(Body::RequestPreVote {
                term: Term(9),
                last: Position::default(),
            }));
        }),
        (Promise::Timeout, |monitor| monitor.state.transfer = None),
        (Promise::Campaign, |monitor| monitor.config.pre_vote = true),
        (Promise::Role, |monitor| monitor.state.leader = None),
        (Promise::LeaseLength, |monitor| {
            monitor.config.max_clock_drift_ppm = 500_000;
        }),
        (Promise::Compaction, |monitor| {
            monitor.config.trailing_entries = 3;
        }),
        (Promise::StepDown, |monitor| {
            monitor.config.check_quorum = true;
        }),
        (Promise::Admission, |monitor| {
            monitor.config.max_command_bytes = 0;
        }),
        (Promise::FlowControl, |monitor| {
            monitor.config.max_entries_per_message = 0;
        }),
        (Promise::ReadOutcome, |monitor| {
            monitor.check_read_index(monitor.config.id, ReadId(1), Some(Index(1)));
        }),
    ];

    for (promise, tamper) in cases {
        let tested = run(BUSY, |run| run.tamper(|monitor, _| tamper(monitor)));
        assert!(
            broken(&tested).contains(&promise),
            "{promise:?}: {:?}",
            broken(&tested)
        );
        assert!(!tested.checks.violations().is_empty());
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
    type Tamper = fn(&mut Monitor, &CoreNode);
    let cases: [(Promise, Tamper); 8] = [
        (Promise::Chunk, |monitor, _| {
            monitor.snapshots = Snapshots::default();
        }),
        (Promise::Durable, |monitor, _| {
            monitor.storage.stable = Index::ZERO;
        }),
        (Promise::SnapshotDurable, |monitor, _| {
            monitor.snapshots.durable = 0;
        }),
        (Promise::SnapshotDurable, |monitor, node| {
            if let Some((sent, _)) = node.outgoing_snapshot(ServerId(4)) {
                monitor.snapshots.on_taken(sent.last.index);
                monitor.check_chunk_sent(node, ServerId(4), sent, 0, Round(1));
            }
        }),
        (Promise::SnapshotProgress, |monitor, node| {
            monitor.check_chunk_ack(node, ServerId(4), Round(1), 0, 1);
        }),
        (Promise::SnapshotSlot, |monitor, _| {
            monitor.config.max_snapshots_in_flight = 3;
        }),
        (Promise::FlowControl, |monitor, _| {
            monitor.config.snapshot_chunk_bytes = 1;
        }),
        (Promise::Admission, |monitor, _| {
            monitor.config.max_snapshot_bytes = 0;
        }),
    ];

    assert_eq!(broken(&run(TRANSFERS, |_| {})), []);
    for (promise, tamper) in cases {
        let tested = run(TRANSFERS, |run| run.tamper(tamper));
        assert!(broken(&tested).contains(&promise), "{promise:?}");
    }
}

/// The leader holds the only chunk until its snapshot is durable. By then it is one of many.
#[test]
fn held_chunk_is_valid_after_the_chunk_size_changes() {
    let text = "servers 3\nuntil 2s\nat 1ms campaign 1\nat 100ms crash 3\nat 110ms write x=1\n\
        at 300ms disk 1 stuck\nat 310ms snapshot 1\nat 320ms restart 3\n\
        at 600ms switch chunk 2\nat 610ms disk 1 ok\n";
    let tested = run(text, |_| {});
    assert_eq!(broken(&tested), []);
    assert!(tested.world.hosts()[2].node().snapshot().is_some());
}

#[test]
fn unrequested_timeout_now_is_a_breach() {
    let mut tested = run("servers 3\nuntil 100ms\nat 1ms campaign 1\n", |_| {});
    let node = tested.world.hosts()[0].node().core();
    tested.checks.safety.monitors[0].check_sent(node, &message(Body::TimeoutNow));
    assert_eq!(broken(&tested), [Promise::Transfer]);
}

#[test]
fn repeating_entries_for_a_silent_follower_is_a_breach() {
    let text = "servers 3\nuntil 100ms\nat 0ms crash 2\nat 1ms campaign 1\n";
    let mut tested = run(text, |_| {});
    let node = tested.world.hosts()[0].node().core();
    let probe = Message {
        to: ServerId(2),
        term: node.term(),
        ..message(Body::AppendEntries {
            previous: raftworks_core::Position::default(),
            entries: node.log().range(Index(1), Index(1)).cloned().collect(),
            commit: Index::ZERO,
            round: Round(1),
        })
    };

    tested.checks.safety.monitors[0].check_sent(node, &probe);
    assert_eq!(broken(&tested), [Promise::Retransmission]);
}

#[test]
fn lost_heartbeat_is_a_breach() {
    let mut tested = run("servers 3\nuntil 100ms\nat 1ms campaign 1\n", |_| {});
    let mut node = tested.world.hosts()[0].node().core().clone();
    let monitor = &mut tested.checks.safety.monitors[0];

    monitor.before_input(&node, &NodeInput::Timer);
    let reply = node.step(Time(200_000), NodeInput::Timer);
    monitor.after_input(&node, Time(200_000), &reply);
    monitor.after_poll(&node, None);
    assert_eq!(broken(&tested), [Promise::Heartbeat]);
}

/// The followers' clocks are fast, so they elect a successor while the lease is valid.
#[test]
fn overlapping_lease_is_reported_only_if_clocks_are_assumed_accurate() {
    let text = "servers 3\nlatency 1ms\nelection-timeout 1s..1200ms\n\
        server 1 election-timeout 1s..1s\noption lease drift 1%\nuntil 3s\nat 1500ms isolate 1\n";
    for fault_is_known in [false, true] {
        let tested = run(text, |run| {
            // Speed the clocks up 2.5 times, once, after the first election timeout has passed.
            let is_fast = run.world.hosts()[1].clock().rate_permille() > 1_000;
            if run.world.now() <= Time(1_200_000) || is_fast {
                return;
            }

            let fault = Action::Fault(Fault::Clock {
                target: Selector::Followers,
                fault: ClockFault::Rate(2_500),
            });
            let observer: &mut dyn Observer = if fault_is_known {
                &mut run.checks
            } else {
                &mut ()
            };
            run.world.act(fault, Author::User, observer);
        });

        let expected: &[Promise] = if fault_is_known {
            &[]
        } else {
            &[Promise::LeaseExclusive]
        };
        assert_eq!(broken(&tested), expected);
    }
}

#[test]
fn leader_may_step_down_during_a_transfer_without_leaving_the_joint_configuration() {
    let text = "servers 3\nlatency 10ms\ndisk 1ms\noption check-quorum on\nuntil 2s\n\
        at 1ms campaign 1\nat 200ms crash 3\nat 300ms reconfigure 1 2\nat 300ms transfer 3\n\
        at 330ms crash 2\nat 500ms transfer 2\n";
    let tested = run(text, |_| {});
    assert_eq!(broken(&tested), []);
    let node = tested.world.hosts()[0].node().core();
    assert!(!node.is_leader() && node.configuration().is_joint());
    assert!(node.configuration_index() <= node.commit_index());
}

#[test]
fn expired_lease_may_reappear_after_a_transfer_under_new_members() {
    let text = "servers 3\nlatency 10ms\ndisk 1ms\noption lease drift 10%\nuntil 2s\n\
        at 200ms campaign 3\nat 500ms pause 2\nat 1s reconfigure 1 2\nat 1s transfer 2\n";
    let tested = run(text, |_| {});
    assert_eq!(broken(&tested), []);
    let leader = tested.world.host(ServerId(3)).expect("server 3");
    assert!(leader.node().lease_until().is_some());
}
