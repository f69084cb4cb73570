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
    let in_ms = |Outage { start, end }| {
        let length = end.map(|end: Time| (end.0 - start.0) / 1_000);
        (start.0 / 1_000, length)
    };
    run.downtime().outages().skip(1).map(in_ms).collect()
}

#[test]
fn tolerated_faults_cause_no_outage() {
    for steps in ["", "at 1s crash 2", "at 1s isolate 3", "at 1s disk 2 stuck"] {
        for load in ["", "client pause 0ms; "] {
            assert_eq!(outages(&format!("{load}{steps}")), [], "{steps}");
        }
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
fn leader_that_cannot_complete_writes_is_an_outage() {
    for fault in ["set 2 3 -> 1 loss 100%", "disk 1 stuck", "disk 1 full"] {
        assert_eq!(outages(&format!("at 1s {fault}")), [(1_000, None)]);
    }
    assert_eq!(
        outages("at 1s switch limit command-bytes 1"),
        [(1_000, None)]
    );
    let full_log = outages("option limit log-entries 5; client pause 20ms");
    assert!(matches!(full_log[..], [(_, None)]), "{full_log:?}");
}

#[test]
fn flapping_links_are_an_outage_from_when_they_go_down() {
    // The links are down from 1.2 s to 1.4 s.
    let found = outages("at 1s flap 1 -> all every 400ms up 50%");
    assert!(matches!(found[0], (1_200..1_230, Some(140..))), "{found:?}");
    assert_eq!(
        outages("option pre-vote on; at 1s flap 1 -> 3 every 400ms up 50%"),
        []
    );
}

#[test]
fn there_is_no_outage_while_commits_continue() {
    for load in [
        "client every 1ms outstanding 100",
        "client every 5ms outstanding 100; option limit log-entries 20; option snapshots 10",
        "client every 20ms outstanding 1000 timeout 10s; at 1s switch apply 1s",
    ] {
        assert_eq!(outages(load), [], "{load}");
    }
}

#[test]
fn outage_starts_after_the_commits_that_were_in_flight() {
    let steps = "client every 10ms outstanding 100 timeout 10s; \
                     at 1s set 2 3 -> 1 latency 200ms; at 2s cut 2 3 -> 1";
    let found = outages(steps);
    assert!(
        matches!(found.last(), Some((2_100..2_210, None))),
        "{found:?}"
    );
    assert!(found.iter().rev().skip(1).all(|(start, _)| *start < 2_000));
}

#[test]
fn stall_without_a_visible_cause_is_backdated() {
    let found = outages("client pause 0ms; at 1s disk 2 3 latency 1min");
    assert!(matches!(found[..], [(950..1_050, None)]), "{found:?}");
}

#[test]
fn retries_neither_interrupt_nor_prolong_the_outage_of_one_slow_write() {
    for disks in ["1", "2 3", "all"] {
        let found = outages(&format!(
            "at 1s disk {disks} latency 800ms; then write x=1 to 1"
        ));
        assert!(
            matches!(found[..], [(1_000..1_050, Some(750..850))]),
            "{disks}: {found:?}"
        );
    }
}

#[test]
fn commits_that_pile_up_behind_the_leaders_disk_are_no_progress() {
    let found =
        outages("client every 20ms outstanding 1000 timeout 10s; at 1s disk 1 latency 1min");
    assert!(matches!(found[..], [(1_000..1_100, None)]), "{found:?}");
}

#[test]
fn replies_from_followers_that_lost_entries_end_no_outage() {
    for load in ["", "client pause 50ms; "] {
        let wipe = |ids| outages(&format!("{load}at 1s wipe {ids}; then restart {ids}"));
        assert_eq!(wipe("2 3"), [(1_000, None)], "{load}");
        assert_eq!(wipe("2"), [], "{load}");
    }
}

#[test]
fn applying_a_noop_ends_no_outage_while_writes_wait() {
    let found = outages("client pause 50ms; option apply 3s");
    assert!(matches!(found[..], [(0..200, None)]), "{found:?}");
}
