//! Tests for server and disk faults: unsynced and torn writes, slow servers, and stuck, full,
//! failing or corrupt disks.

use std::collections::BTreeSet;

use raftworks_scenario::Run;
use raftworks_sim::{Address, DiskState, EventKind, Index, ServerId, SkipReason, Time};

use super::{
    act, assert_applied, assert_no_effect, assert_no_violations, host, last_index,
    leader_and_follower, max_term, run_to, step_until,
};

/// Returns a run whose leader has three single-entry writes pending on a slow disk, along with the
/// leader and its last index before those writes.
fn leader_with_three_pending_writes() -> (Run, ServerId, Index) {
    let mut run = run_to("servers 3\ndisk 1ms\nlatency 1ms\n", 1_000_000);
    let (leader, _) = leader_and_follower(&run);
    assert_applied(&mut run, &format!("disk {leader} latency 300ms"));
    let before = last_index(&run, leader);

    for value in 1..=3 {
        // A client waits for each write before sending the next, so every write is abandoned once
        // the leader has appended it. The cut keeps the followers from committing it first.
        assert_applied(&mut run, &format!("cut {leader} -> all"));
        assert_applied(&mut run, &format!("write x={value} to {leader}"));
        step_until(&mut run, "the entry", |run| {
            last_index(run, leader).0 == before.0 + value
        });
        act(&mut run, "abandon");
        act(&mut run, "heal");
    }
    assert_eq!(host(&run, leader).disk().pending().count(), 3);
    (run, leader, before)
}

#[test]
fn crash_keeps_the_specified_number_of_unsynced_writes() {
    for (suffix, kept) in [
        ("", 0),
        (" keeping 1", 1),
        (" keeping 2", 2),
        (" keeping all", 3),
    ] {
        let (mut run, leader, before) = leader_with_three_pending_writes();

        assert_applied(&mut run, &format!("crash {leader}{suffix}"));
        assert_no_effect(&mut run, &format!("crash {leader}{suffix}"));
        assert_eq!(last_index(&run, leader).0, before.0 + kept, "{suffix}");

        assert_applied(&mut run, "restart down");
        let now = run.world().now().0;
        run.seek_time(Time(now + 2_000_000));
        assert!(run.world().leader().is_some());
        assert_no_violations(&run);
    }
}

#[test]
fn torn_write_keeps_a_proper_prefix_of_its_entries() {
    let mut kept_counts = BTreeSet::new();
    for seed in 0..20 {
        // Server 2 has missed five entries, and receives them in one message.
        let text = format!(
            "servers 3\nseed {seed}\nlog 1: 1 1 1 1 1\nlog 3: 1 1 1 1 1\n\
             at 0s disk 2 latency 50ms\nat 1ms timeout 1\n"
        );
        let mut run = run_to(&text, 0);
        let follower = ServerId(2);
        let next_write_len = |run: &Run| {
            let write = host(run, follower).disk().pending().next();
            write.map_or(0, |write| write.entries.len() as u64)
        };
        step_until(&mut run, "the write", |run| next_write_len(run) > 1);

        let written = next_write_len(&run);
        assert_applied(&mut run, "crash 2 keeping 0 torn");
        let kept = last_index(&run, follower).0;
        assert!(kept < written, "seed {seed}: {kept} of {written}");
        kept_counts.insert(kept);

        assert_applied(&mut run, "restart 2");
        run.seek_time(Time(2_000_000));
        assert_no_violations(&run);
    }
    assert!(kept_counts.len() > 1, "always {kept_counts:?}");
}

#[test]
fn slow_server_handles_messages_sequentially() {
    let mut run = run_to("servers 3\nlatency 1ms\nclient pause 1ms\n", 1_000_000);
    let (_, follower) = leader_and_follower(&run);
    assert_applied(&mut run, &format!("slow {follower} 3ms"));
    assert_no_effect(&mut run, &format!("slow {follower} 3ms"));

    let mut handled = Vec::new();
    let now = run.world().now().0;
    while let Some(event) = run.next_event_by(Time(now + 300_000)) {
        if let EventKind::Delivered { message, .. } = &event.kind
            && message.to == Address::Server(follower)
        {
            handled.push(event.time.0);
        }
    }

    assert!(handled.len() > 20);
    assert!(
        handled
            .windows(2)
            .skip(1)
            .all(|two| two[1] - two[0] >= 3_000),
        "{handled:?}"
    );
    assert_no_violations(&run);
    assert_applied(&mut run, &format!("slow {follower} off"));
}

#[test]
fn stuck_disk_writes_nothing() {
    let mut run = run_to("servers 3\nlatency 1ms\nclient pause 5ms\n", 1_000_000);
    let (_, follower) = leader_and_follower(&run);
    assert_applied(&mut run, &format!("disk {follower} stuck"));
    assert_no_effect(&mut run, &format!("disk {follower} stuck"));

    let written = |run: &Run| host(run, follower).node().stable_index();
    let before = written(&run);
    let now = run.world().now().0;
    run.seek_time(Time(now + 500_000));
    assert_eq!(written(&run), before);

    assert_applied(&mut run, &format!("disk {follower} ok"));
    run.seek_time(Time(now + 1_000_000));
    assert!(written(&run) > before);
    assert_no_violations(&run);
}

#[test]
fn full_disk_writes_only_hard_state() {
    let mut run = run_to("servers 3\nlatency 1ms\nclient pause 5ms\n", 1_000_000);
    let (leader, follower) = leader_and_follower(&run);

    assert_applied(&mut run, &format!("disk {leader} full"));
    assert_eq!(host(&run, leader).disk().state(), DiskState::Full);
    assert_applied(&mut run, &format!("write late=1 to {leader}"));
    run.seek_time(Time(1_300_000));
    let last_before = last_index(&run, leader);
    run.seek_time(Time(1_600_000));
    assert_eq!(
        last_index(&run, leader),
        last_before,
        "the leader refuses new writes"
    );

    // Persisting a term needs no extra space, so a server with a full disk can still take part in
    // elections.
    let old = max_term(&run);
    assert_applied(&mut run, &format!("timeout {follower}"));
    run.seek_time(Time(2_600_000));
    let saved_term = host(&run, leader).disk().hard_state().term;
    assert!(saved_term > old, "{saved_term} after {old}");

    assert_applied(&mut run, &format!("disk {leader} ok"));
    run.seek_time(Time(4_000_000));
    for host in run.world().hosts() {
        assert_eq!(host.store().get("late"), Some("1"));
    }
    assert_no_violations(&run);
}

#[test]
fn failed_write_stops_the_server() {
    let mut run = run_to("servers 3\nclient pause 5ms\n", 1_000_000);
    let (leader, _) = leader_and_follower(&run);

    assert_applied(&mut run, &format!("disk {leader} failing"));
    step_until(&mut run, "the failure", |run| {
        let event = run.world().last_event().expect("an event");
        matches!(event.kind, EventKind::WriteFailed { server, .. } if server == leader)
    });
    assert!(!host(&run, leader).is_up());

    assert_applied(&mut run, &format!("disk {leader} ok"));
    assert_applied(&mut run, &format!("restart {leader}"));
    let now = run.world().now().0;
    run.seek_time(Time(now + 2_000_000));
    assert!(host(&run, leader).is_up());
    assert_no_violations(&run);
}

#[test]
fn server_cannot_restart_from_a_corrupt_disk() {
    let mut run = run_to("servers 3\nclient pause 20ms\n", 1_000_000);
    let (leader, _) = leader_and_follower(&run);

    assert_applied(&mut run, &format!("disk {leader} corrupt"));
    let now = run.world().now().0;
    run.seek_time(Time(now + 100_000));
    assert!(host(&run, leader).is_up(), "nobody has read it");

    assert_applied(&mut run, &format!("crash {leader}"));
    let refused = act(&mut run, &format!("restart {leader}"));
    assert_eq!(refused, Some(SkipReason::CorruptDisk(leader)));
    assert!(refused.expect("a reason").to_string().contains("checksum"));

    assert_applied(&mut run, &format!("disk {leader} ok"));
    assert_applied(&mut run, &format!("restart {leader}"));
    assert_no_violations(&run);
}
