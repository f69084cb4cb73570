//! Witnesses for mutants that lose, reorder or miscount writes to the disk.

use raftworks_core::{Install, SnapshotWrite, WriteId};

use super::{ALL, chunk_offset, delay_snapshot, members, three_voters};
use crate::common::cluster::Cluster;

/// Gives server 1 a long uncommitted log, and has leader 2 send it a conflicting snapshot of the
/// state "a". The write that installs the snapshot stays pending.
fn send_snapshot_over_stale_log(cluster: &mut Cluster) {
    for _ in 0..5 {
        cluster.write(1, b"x", &[]);
    }

    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);
    cluster.take_snapshot(2);

    cluster.host(1).disk_is_stalled = true;
    cluster.heartbeat(2);
    cluster.exchange_among(&[1, 2]);
}

/// Crashes server 1 after it has stored a snapshot and before it has deleted its stale log.
fn crash_during_installation(cluster: &mut Cluster) {
    send_snapshot_over_stale_log(cluster);

    let write = &mut cluster.host(1).pending_writes[0];
    let Some(SnapshotWrite::Part { installs, .. }) = write.snapshot.as_deref_mut() else {
        panic!("the write stores a chunk");
    };
    assert_eq!(installs.replace(Install::KeepLog), Some(Install::DropLog));

    write.compact = None;
    write.log = None;
    cluster.host(1).persist_next_write();
    cluster.restart(1);
}

#[test]
fn repeated_report_completes_write() {
    let mut cluster = three_voters(|_| {});
    cluster.host(2).disk_is_stalled = true;
    cluster.write(1, b"a", &[1, 2]);

    let host = cluster.host(2);
    let durable = WriteId(host.pending_writes[0].id.0 - 1);
    let reported = host.server.written_up_to(host.now, durable);
    reported.expect("an issued write");
    cluster.exchange_among(&[1, 2]);

    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn early_report_marks_previous_write() {
    let mut cluster = three_voters(|_| {});
    cluster.host(2).disk_is_stalled = true;
    cluster.write(1, b"a", &[1, 2]);
    cluster.write(1, b"b", &[1, 2]);

    // The writes take effect in order, but are reported in reverse.
    let host = cluster.host(2);
    while host.persist_next_write() {}
    while let Some(id) = host.unreported_writes.pop() {
        host.server.written(host.now, id).expect("an issued write");
    }
    host.disk_is_stalled = false;

    cluster.run(&[1, 2]);
    cluster.assert_state(1, "ab");
}

#[test]
fn interim_ack_covers_unwritten() {
    let mut cluster = three_voters(|config| config.check_quorum = true);
    cluster.host(2).disk_is_stalled = true;
    cluster.write(1, b"a", &[1, 2]);

    cluster.wait(160);
    cluster.heartbeat(1);
    cluster.exchange_among(&[1, 2]);

    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn ack_ignores_postponed_log_write() {
    let mut cluster = three_voters(|_| {});
    cluster.write(1, b"a", ALL);
    cluster.write(1, b"b", ALL);
    cluster.run(ALL);

    // An entry and two snapshots are in one batch, so the entry goes with the second write.
    cluster.host(2).disk_is_stalled = true;
    cluster.propose(1, b"c");
    cluster.send_without_polling(1, 2);
    cluster.report_snapshot(2, 2, b"a", 2);
    cluster.report_snapshot(2, 3, b"ab", 2);
    cluster.exchange_among(&[1, 2]);

    cluster.host(2).complete_write();
    cluster.exchange_among(&[1, 2]);

    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn snapshot_keeps_unwritten_log() {
    let mut cluster = three_voters(|_| {});
    cluster.host(3).skips_compaction = true;
    cluster.write(1, b"a", &[1, 2]);
    cluster.take_snapshot(1);

    cluster.heartbeat(1);
    cluster.exchange(|message| chunk_offset(message).is_none());

    // The delayed entry and the snapshot that covers it arrive in one batch.
    cluster.release(|message| message.to.0 == 3);
    cluster.exchange_among(ALL);

    cluster.write(1, b"b", ALL);
    cluster.restart(3);
    cluster.run(ALL);
    cluster.assert_state(3, "ab");
}

#[test]
fn kept_entries_never_written() {
    let mut cluster = three_voters(|_| {});
    cluster.propose(1, b"a");
    cluster.write(1, b"b", &[1, 2]);
    cluster.report_snapshot(1, 2, b"a", 1);
    delay_snapshot(&mut cluster, ALL);

    // Two delayed entries and a snapshot that covers the first arrive in one batch.
    cluster.release(|message| message.to.0 == 3);
    cluster.exchange_among(ALL);

    cluster.write(1, b"c", ALL);
    cluster.restart(3);
    cluster.run(ALL);
    cluster.assert_state(3, "abc");
}

#[test]
fn log_write_overtakes_chunks() {
    let mut cluster = three_voters(|config| config.snapshot_chunk_bytes = 2);
    cluster.write(1, b"abc", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.write(1, b"d", &[]);
    delay_snapshot(&mut cluster, &[1, 3]);

    // Both chunks and the delayed entry that follows the snapshot arrive in one batch.
    cluster.release(|message| chunk_offset(message).is_some());
    cluster.release(|message| message.to.0 == 3);
    cluster.exchange_among(&[1, 3]);
    cluster.assert_state(1, "abcd");

    cluster.restart(3);
    cluster.elect(3, &[2, 3]);
}

#[test]
fn long_stale_log_stays_on_disk() {
    let mut cluster = three_voters(|_| {});
    crash_during_installation(&mut cluster);

    cluster.heartbeat(2);
    cluster.write(2, b"b", &[1, 2]);
    cluster.assert_state(2, "ab");

    cluster.restart(1);
    cluster.elect(1, &[1, 3]);
    cluster.assert_state(1, "ab");
}

#[test]
fn barrier_omits_cleanup_write() {
    let mut cluster = three_voters(|_| {});
    crash_during_installation(&mut cluster);

    cluster.host(1).disk_is_stalled = true;
    cluster.heartbeat(2);
    cluster.exchange_among(&[1, 2]);

    // The stale log is still on disk, and an entry arrives before the first poll.
    cluster.restart(1);
    cluster.host(1).disk_is_stalled = true;
    cluster.propose(2, b"b");
    cluster.send_without_polling(2, 1);
    cluster.exchange_among(&[1, 2]);

    cluster.host(1).complete_write();
    cluster.exchange_among(&[1, 2]);

    cluster.restart(1);
    cluster.elect(1, &[1, 3]);
}

#[test]
fn dropped_log_write_still_counts() {
    let mut cluster = three_voters(|_| {});
    cluster.host(1).disk_is_stalled = true;
    send_snapshot_over_stale_log(&mut cluster);

    while !cluster.host(1).pending_writes.is_empty() {
        cluster.host(1).complete_write();
    }
    cluster.exchange_among(&[1, 2]);

    cluster.write(2, b"b", &[1, 2]);
    cluster.restart(1);
    cluster.elect(1, &[1, 3]);
}

#[test]
fn forced_entry_follows_stale_log() {
    let mut cluster = three_voters(|_| {});
    crash_during_installation(&mut cluster);

    // Servers 2 and 3 are permanently lost.
    let host = cluster.host(1);
    let forced = host.disk.force_members(&host.initial, members(&[1]));
    let (write, entry) = forced.expect("a server with all commands");
    host.disk.apply(&write, [entry]);
    cluster.restart(1);

    cluster.run(&[1]);
    cluster.write(1, b"b", &[1]);
    cluster.assert_state(1, "ab");
}

#[test]
fn durable_state_skips_restore() {
    let mut cluster = three_voters(|_| {});
    cluster.write(1, b"a", ALL);
    cluster.run(ALL);
    cluster.write(1, b"b", &[1, 2]);
    cluster.take_snapshot(1);

    // Server 3 stores the snapshot and crashes before its durable state machine restores it.
    let applied = cluster.server(3).last_applied();
    cluster.server(3).apply_up_to(applied);
    cluster.run(ALL);
    cluster.host(3).disk.applied = applied;
    cluster.restart(3);

    cluster.write(1, b"c", ALL);
    cluster.run(ALL);
    cluster.assert_state(3, "abc");
}
