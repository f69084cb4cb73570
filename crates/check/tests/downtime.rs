//! Tests which faults count as an outage, and when each outage starts and ends.

use std::sync::Arc;

use raftworks_check::downtime::Outage;
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::Time;

/// Returns the start and length in milliseconds of each outage after the first election.
fn outages(steps: &str) -> Vec<(u64, Option<u64>)> {
    let text = format!(
        "servers 3\nat 10ms timeout 1\n{}\n",
        steps.replace("; ", "\n")
    );
    let mut run = Run::new(Arc::new(Scenario::parse(&text).unwrap()), 1);
    run.seek_time(Time(5_000_000));
    let in_ms = |Outage { start, end, .. }| {
        let length = end.map(|end: Time| (end.0 - start.0) / 1_000);
        (start.0 / 1_000, length)
    };
    run.downtime().outages().skip(1).map(in_ms).collect()
}

/// Asserts the outages without a client, with one write at a time, and under steady load.
#[track_caller]
fn assert_outages(steps: &str, expected: &[(u64, Option<u64>)]) {
    for load in ["", "client pause 50ms timeout 2s", "at 500ms load on"] {
        assert_eq!(
            outages(&format!("{load}; {steps}")),
            expected,
            "{load}; {steps}"
        );
    }
}

#[test]
fn tolerated_faults_cause_no_outage() {
    for steps in ["", "at 1s crash 2", "at 1s isolate 3", "at 1s disk 2 stuck"] {
        assert_outages(steps, &[]);
    }
}

#[test]
fn failover_lasts_from_the_fault_until_the_next_commit() {
    for fault in ["crash 1", "pause 1", "isolate 1"] {
        let found = outages(&format!("at 1s {fault}"));
        assert!(matches!(found[..], [(1_000, Some(140..700))]), "{found:?}");
    }
}

#[test]
fn outage_lasts_exactly_as_long_as_the_leader_lacks_its_disk_or_quorum() {
    for (fault, repair) in [
        ("set 2 3 -> 1 loss 100%", "set 2 3 -> 1 loss 0%"),
        ("cut 2 3 -> 1", "heal"),
        ("disk 1 stuck", "disk 1 ok"),
        ("disk 1 full", "disk 1 ok"),
        ("disk 2 3 stuck", "disk 2 3 ok"),
        (
            "switch limit command-bytes 1",
            "switch limit command-bytes 1000",
        ),
    ] {
        assert_outages(
            &format!("at 1s {fault}; at 3s {repair}"),
            &[(1_000, Some(2_000))],
        );
    }
}

#[test]
fn slow_is_not_down() {
    for steps in [
        "at 1s disk all latency 400ms",
        "at 1s disk 1 latency 1min",
        "at 1s disk 2 3 latency 1min",
        "at 1s switch apply 3s",
        "at 1s set 2 3 -> 1 latency 2s",
        "at 1s set 2 3 -> 1 loss 95%",
        "at 1s flap 2 3 -> 1 every 1s up 10%",
        "option limit log-entries 5",
    ] {
        assert_outages(steps, &[]);
    }
}

#[test]
fn unreliable_links_start_an_outage_once_the_followers_leave_the_term() {
    for fault in ["set 1 -> all loss 99%", "flap 1 -> all every 4s up 1%"] {
        let found = outages(&format!("at 1s {fault}"));
        assert!(matches!(found[0], (1_100..1_400, Some(1..))), "{found:?}");
    }
}

#[test]
fn quorum_is_judged_with_a_rule_disabled() {
    assert_outages("rule noop off; at 1s crash 2 3", &[(1_000, None)]);
}

#[test]
fn leader_without_a_noop_works_from_its_election() {
    for load in ["", "at 3s write x=1 to leader"] {
        let found = outages(&format!("rule noop off; at 1s crash 1; {load}"));
        assert!(matches!(found[..], [(1_000, Some(100..700))]), "{found:?}");
    }
}

#[test]
fn new_leader_does_not_work_before_its_first_commit() {
    let steps = "at 1s crash 1; then when leader disk 2 3 latency 1min";
    assert_outages(steps, &[(1_000, None)]);
}

#[test]
fn followers_that_lost_entries_are_no_quorum() {
    assert_outages("at 1s wipe 2 3; then restart 2 3", &[(1_000, None)]);
    assert_outages("at 1s wipe 2; then restart 2", &[]);
}
