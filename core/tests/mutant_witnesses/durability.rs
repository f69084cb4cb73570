//! Witnesses for mutants that lose, reorder or miscount writes to the disk.

use super::cluster::Cluster;
use super::{ALL, chunk_offset, members};

#[test]
fn repeated_report_completes_write() {
    let mut cluster = Cluster::new(|_| {});
    cluster.node(2).disk_is_stalled = true;
    cluster.write(1, b"a", &[1, 2]);

    let now = cluster.now;
    let durable = cluster.node(2).last_write;
    let reported = cluster.server(2).written_up_to(now, durable);
    reported.expect("an issued write");
    cluster.exchange_among(&[1, 2]);

    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn early_report_marks_previous_write() {
    let mut cluster = Cluster::new(|_| {});
    cluster.node(2).disk_is_stalled = true;
    cluster.write(1, b"a", &[1, 2]);
    cluster.write(1, b"b", &[1, 2]);

    // The writes take effect in order, but are reported in reverse.
    let now = cluster.now;
    let node = cluster.node(2);
    let mut ids = Vec::new();
    for (write, entries) in std::mem::take(&mut node.pending_writes) {
        ids.push(write.id);
        node.persist(write, entries);
    }
    for id in ids.into_iter().rev() {
        node.server.written(now, id).expect("an issued write");
    }
    node.disk_is_stalled = false;

    cluster.run(&[1, 2]);
    cluster.assert_state(1, "ab");
}

#[test]
fn interim_ack_covers_unwritten() {
    let mut cluster = Cluster::new(|config| config.check_quorum = true);
    cluster.node(2).disk_is_stalled = true;
    cluster.write(1, b"a", &[1, 2]);

    cluster.wait(160);
    cluster.heartbeat(1);
    cluster.exchange_among(&[1, 2]);

    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn ack_ignores_postponed_log_write() {
    let mut cluster = Cluster::new(|_| {});
    cluster.write(1, b"a", ALL);
    cluster.write(1, b"b", ALL);
    cluster.run(ALL);

    // An entry and two snapshots are in one batch, so the entry goes with the second write.
    cluster.node(2).disk_is_stalled = true;
    cluster.propose(1, b"c");
    cluster.send_without_polling(1, 2);
    cluster.report_snapshot(2, 2, b"a", 2);
    cluster.report_snapshot(2, 3, b"ab", 2);
    cluster.exchange_among(&[1, 2]);

    cluster.complete_write(2);
    cluster.exchange_among(&[1, 2]);

    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn snapshot_keeps_unwritten_log() {
    let mut cluster = Cluster::new(|_| {});
    cluster.node(3).skips_compaction = true;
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
    let mut cluster = Cluster::new(|_| {});
    cluster.propose(1, b"a");
    cluster.write(1, b"b", &[1, 2]);
    cluster.report_snapshot(1, 2, b"a", 1);
    cluster.delay_snapshot(ALL);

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
    let mut cluster = Cluster::new(|config| config.snapshot_chunk_bytes = 2);
    cluster.write(1, b"abc", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.write(1, b"d", &[]);
    cluster.delay_snapshot(&[1, 3]);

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
    let mut cluster = Cluster::new(|_| {});
    cluster.crash_during_installation();

    cluster.heartbeat(2);
    cluster.write(2, b"b", &[1, 2]);
    cluster.assert_state(2, "ab");

    cluster.restart(1);
    cluster.elect(1, &[1, 3]);
    cluster.assert_state(1, "ab");
}

#[test]
fn barrier_omits_cleanup_write() {
    let mut cluster = Cluster::new(|_| {});
    cluster.crash_during_installation();

    cluster.node(1).disk_is_stalled = true;
    cluster.heartbeat(2);
    cluster.exchange_among(&[1, 2]);

    // The stale log is still on disk, and an entry arrives before the first poll.
    cluster.restart(1);
    cluster.node(1).disk_is_stalled = true;
    cluster.propose(2, b"b");
    cluster.send_without_polling(2, 1);
    cluster.exchange_among(&[1, 2]);

    cluster.complete_write(1);
    cluster.exchange_among(&[1, 2]);

    cluster.restart(1);
    cluster.elect(1, &[1, 3]);
}

#[test]
fn dropped_log_write_still_counts() {
    let mut cluster = Cluster::new(|_| {});
    cluster.node(1).disk_is_stalled = true;
    cluster.send_snapshot_over_stale_log();

    while !cluster.node(1).pending_writes.is_empty() {
        cluster.complete_write(1);
    }
    cluster.exchange_among(&[1, 2]);

    cluster.write(2, b"b", &[1, 2]);
    cluster.restart(1);
    cluster.elect(1, &[1, 3]);
}

#[test]
fn forced_entry_follows_stale_log() {
    let mut cluster = Cluster::new(|_| {});
    cluster.crash_during_installation();

    // Servers 2 and 3 are permanently lost.
    let node = cluster.node(1);
    let forced = node.disk.force_members(&node.initial, members(&[1]));
    let (write, entry) = forced.expect("a server with all commands");
    node.persist(write, vec![entry]);
    cluster.restart(1);

    cluster.run(&[1]);
    cluster.write(1, b"b", &[1]);
    cluster.assert_state(1, "ab");
}

#[test]
fn durable_state_skips_restore() {
    let mut cluster = Cluster::new(|_| {});
    cluster.write(1, b"a", ALL);
    cluster.run(ALL);
    cluster.write(1, b"b", &[1, 2]);
    cluster.take_snapshot(1);

    // Server 3 stores the snapshot and crashes before its durable state machine restores it.
    let applied = cluster.server(3).last_applied();
    cluster.server(3).apply_up_to(applied);
    cluster.run(ALL);
    cluster.node(3).disk.applied = applied;
    cluster.restart(3);

    cluster.write(1, b"c", ALL);
    cluster.run(ALL);
    cluster.assert_state(3, "abc");
}
