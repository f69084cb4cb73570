//! Tests for clock faults and for disk faults that break Raft's assumptions.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{FailedPrecondition, ServerId, SkipReason, Time};

use super::{
    act, assert_applied, assert_no_effect, assert_no_violations, leader_and_follower, max_term,
    run_to, step_until,
};

/// Returns whether the scenario violates a property with any of 40 seeds.
fn violates_with_some_seed(text: &str) -> bool {
    let scenario = Arc::new(Scenario::parse(text).expect(text));
    (1..=40).any(|seed| {
        let mut run = Run::new(Arc::clone(&scenario), seed);
        run.seek_time(scenario.until);
        !run.world().violations().is_empty()
    })
}

const BASE_SCENARIO: &str =
    "servers 3\nlatency 1ms..5ms\ndisk 1ms\nclient pause 5ms..20ms\nuntil 4s\n";

#[test]
fn lying_truncated_and_rolled_back_disks_violate_safety() {
    // A majority loses entries that it acknowledged, then elects a leader that lacks them.
    let lie = "at 1s isolate follower\nat 1s disk all lying\nat 1600ms crash all\n\
               at 1700ms heal\nat 1800ms restart all\n";
    assert!(violates_with_some_seed(&format!("{BASE_SCENARIO}{lie}")));

    let back = "at 500ms backup all\nat 1s isolate follower\nat 1600ms rollback all\n\
                at 1700ms heal\nat 1800ms restart all\n";
    assert!(violates_with_some_seed(&format!("{BASE_SCENARIO}{back}")));

    let truncated = "at 1s isolate follower\nat 1600ms disk all truncate 3\n\
                     at 1700ms heal\nat 1800ms restart all\n";
    assert!(violates_with_some_seed(&format!(
        "{BASE_SCENARIO}{truncated}"
    )));

    // The same crashes are harmless with reliable disks.
    let honest = "at 1s isolate follower\nat 1600ms crash all\n\
                  at 1700ms heal\nat 1800ms restart all\n";
    assert!(!violates_with_some_seed(&format!(
        "{BASE_SCENARIO}{honest}"
    )));
}

#[test]
fn snapshot_survives_log_loss() {
    let run_with = |trailing: u64, first: u64| {
        let text = format!(
            "servers 3\noption snapshots 5\noption trailing {trailing}\n\
             client pause 20ms timeout 400ms\nat 3s disk 3 truncate {first}\n\
             at 3100ms restart 3\nat 4s crash leader\nat 5s restart all\n\
             at 7s crash 3\nat 7100ms restart 3\n"
        );
        let run = run_to(&text, 10_000_000);
        assert_no_violations(&run);

        let applied = |id| {
            let host = run.world().host(ServerId(id)).expect("a host");
            host.node().last_applied().0
        };
        // Server 3 keeps its snapshot and receives the remaining entries again.
        assert!(
            applied(3) + 2 >= applied(1),
            "{trailing} behind, from {first}"
        );
    };

    for trailing in [0, 10] {
        for first in [1, 3, 30, 36, 40, 44, 45, 46, 47] {
            run_with(trailing, first);
        }
    }
}

#[test]
fn rollback_requires_a_backup() {
    let mut run = run_to("servers 3\n", 1_000_000);
    let skipped = act(&mut run, "rollback 2");
    assert_eq!(
        skipped,
        Some(SkipReason::NotPossible(FailedPrecondition::NoBackup(
            ServerId(2)
        )))
    );

    assert_applied(&mut run, "backup 2");
    assert!(run.world().host(ServerId(2)).expect("a host").has_backup());

    assert_applied(&mut run, "rollback 2");
    assert!(!run.world().host(ServerId(2)).expect("a host").is_up());
}

#[test]
fn clock_faults_apply_per_server() {
    let mut run = run_to("servers 3\nlatency 1ms\n", 1_000_000);
    let (leader, follower) = leader_and_follower(&run);
    let before = max_term(&run);

    // At twice the speed, the election timeout is still longer than the heartbeat interval.
    assert_applied(&mut run, &format!("clock {follower} rate 200%"));
    assert_no_effect(&mut run, &format!("clock {follower} rate 200%"));
    run.seek_time(Time(3_000_000));
    let offset_us = |run: &Run| {
        let clock = run.world().host(follower).expect("a host").clock().clone();
        clock.local_time(run.world().now()).0 - run.world().now().0
    };
    assert!((1_900_000..2_100_000).contains(&offset_us(&run)));
    assert_eq!(max_term(&run), before, "nobody times out");

    // At ten times the speed, the election timeout expires between heartbeats.
    assert_applied(&mut run, &format!("clock {follower} rate 1000%"));
    run.seek_time(Time(3_500_000));
    assert!(max_term(&run) > before);

    assert_applied(&mut run, &format!("clock {follower} reset"));
    assert_no_effect(&mut run, &format!("clock {follower} reset"));

    assert_applied(&mut run, &format!("clock {leader} back 10s"));
    assert_applied(&mut run, &format!("clock {follower} ahead 5s"));
    run.seek_time(Time(6_000_000));
    assert_no_violations(&run);
}

#[test]
fn leader_with_a_stopped_clock_is_replaced() {
    let mut run = run_to("servers 3\n", 1_000_000);
    let (leader, _) = leader_and_follower(&run);

    assert_applied(&mut run, &format!("clock {leader} rate 0%"));
    step_until(&mut run, "another leader", |run| {
        run.world().leader() != Some(leader)
    });

    assert_applied(&mut run, &format!("clock {leader} reset"));
    let now = run.world().now().0;
    run.seek_time(Time(now + 1_000_000));
    assert_no_violations(&run);
}

/// Applies the fault `clock`, isolates a leader that holds a lease, writes through its successor,
/// and then reads from the old leader. Returns whether a property is violated.
fn lease_read_violates(clock: &str) -> bool {
    let scenario = format!(
        "servers 3\nlatency 1ms..3ms\noption check-quorum on\noption lease drift 10%\nuntil 4s\n\
         at 1s name leader as old\nat 1s write x=1 to old\nat 1200ms {clock}\n\
         at 1500ms isolate old\nwhen leader without old say \"Another one leads.\"\n\
         at 1900ms write x=2 to followers\nat 2300ms read x lease to old\n"
    );
    let scenario = scenario.replace(" without old", "");
    violates_with_some_seed(&scenario)
}

#[test]
fn lease_reads_are_safe_only_within_the_declared_drift() {
    assert!(!lease_read_violates("clock old rate 91%"));
    assert!(!lease_read_violates("clock old reset"));
    assert!(lease_read_violates("clock old rate 10%"));
}
