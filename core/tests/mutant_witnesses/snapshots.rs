//! Witnesses for mutants of snapshot transfers.

use raftworks_core::Index;

use super::{ALL, chunk_offset, cluster_of, members, three_voters, with_small_chunks};
use crate::common::TestMessage;
use crate::common::cluster::Cluster;
use crate::common::machine::file_name;

/// Sends server 3 the first four bytes of leader 1's snapshot.
fn start_snapshot_transfer(cluster: &mut Cluster) {
    cluster.heartbeat(1);
    cluster.exchange(|message| chunk_offset(message).is_none_or(|offset| offset < 4));
}

#[test]
fn chunks_of_two_snapshots_mixed() {
    let mut cluster = three_voters(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.run(&[1, 2]);
    cluster.take_snapshot(1);
    cluster.take_snapshot(2);

    start_snapshot_transfer(&mut cluster);

    cluster.elect(2, &[2, 3]);
    cluster.run(&[2, 3]);
    cluster.assert_state(3, "abcdef");
}

#[test]
fn snapshot_transfer_never_rewinds() {
    let mut cluster = three_voters(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    start_snapshot_transfer(&mut cluster);

    // A storage need not recover a partial snapshot; see `storage::check`.
    assert!(cluster.host(3).disk.partial.take().is_some());
    cluster.restart(3);

    cluster.write(1, b"g", &[1, 3]);
    cluster.run(&[1, 3]);
    cluster.assert_state(1, "abcdefg");
}

#[test]
fn old_snapshot_replaces_unapplied() {
    // The leader may keep no entries for server 3, which therefore needs a second snapshot.
    let mut cluster = three_voters(|config| config.max_trailing_bytes = 0);
    cluster.server(3).apply_up_to(Index(1));
    cluster.write(1, b"a", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.heartbeat(1);
    cluster.exchange(|message| chunk_offset(message).is_none());

    cluster.write(1, b"b", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.run(ALL);
    cluster.write(1, b"c", &[1, 3]);
    cluster.assert_state(1, "abc");

    // A copy of the first snapshot arrives after the second, which is not restored yet.
    assert_eq!(cluster.server(3).log().base().index, Index(3));
    cluster.release(|message| chunk_offset(message).is_some());
    cluster.exchange_among(&[]);

    cluster.server(3).apply_up_to(Index(u64::MAX));
    cluster.run(&[2, 3]);
    cluster.assert_state(2, "abc");
}

#[test]
fn snapshot_sent_one_write_early() {
    let mut cluster = three_voters(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.host(1).disk_is_stalled = true;
    cluster.take_snapshot(1);
    start_snapshot_transfer(&mut cluster);

    // The leader forgets its snapshot, and takes one with other bytes at the same index.
    cluster.restart(1);
    cluster.elect(1, &[1, 2]);
    cluster.report_snapshot(1, 2, b"abcdef", 9);

    cluster.run(ALL);
    cluster.assert_state(3, "abcdef");
}

#[test]
fn reserved_slot_blocks_its_holder() {
    let mut cluster = cluster_of(&members(&[1, 2, 3, 4, 5]), |config| {
        config.max_snapshots_in_flight = 1;
    });
    cluster.write(1, b"a", &[1, 2, 3]);
    cluster.take_snapshot(1);
    cluster.run(ALL);

    cluster.write(1, b"b", &[1, 4, 5]);
    cluster.run(&[1, 4, 5]);
    cluster.assert_state(1, "ab");
}

#[test]
fn overlapping_chunk_not_trimmed() {
    let mut cluster = three_voters(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.heartbeat(1);

    // A heartbeat overtakes the second chunk, so the leader sends a larger one. Both arrive.
    let is_delayed = |message: &TestMessage| matches!(chunk_offset(message), Some(2..7));
    cluster.exchange(|message| !is_delayed(message));
    cluster.set_config(1, |config| config.snapshot_chunk_bytes = 3);
    for _ in 0..2 {
        cluster.heartbeat(1);
        cluster.exchange(|message| !is_delayed(message));
    }
    cluster.release(|message| chunk_offset(message) == Some(2));

    cluster.run(ALL);
    cluster.assert_state(3, "abcdef");
}

#[test]
fn full_buffer_drops_next_chunk() {
    let mut cluster = three_voters(with_small_chunks);
    cluster.set_config(1, |config| config.max_snapshot_parts_in_flight = 2);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.heartbeat(1);

    // The first chunk is lost, and the second fills the follower's buffer.
    cluster.exchange(|message| chunk_offset(message) != Some(0));

    cluster.write(1, b"g", &[]);
    cluster.run(&[1, 3]);
    cluster.assert_state(1, "abcdefg");
}

#[test]
fn installed_reply_credits_newest_snapshot() {
    let mut cluster = three_voters(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    start_snapshot_transfer(&mut cluster);

    cluster.write(1, b"g", &[1, 2]);
    cluster.take_snapshot(1);

    cluster.run(ALL);
    cluster.write(1, b"h", &[1, 3]);
    cluster.run(&[1, 3]);
    cluster.assert_state(1, "abcdefgh");
}

#[test]
fn outgoing_snapshot_not_in_use() {
    let mut cluster = three_voters(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    start_snapshot_transfer(&mut cluster);

    cluster.write(1, b"g", &[1, 2]);
    cluster.take_snapshot(1);

    // The new snapshot is durable, so the leader deletes those that are not in use.
    let names: Vec<_> = cluster
        .server(1)
        .snapshots_in_use()
        .map(|snapshot| file_name(snapshot))
        .collect();
    let files = &mut cluster.machine(1).snapshot_files;
    files.retain(|name, _| names.contains(name));

    cluster.run(ALL);
    cluster.assert_state(3, "abcdefg");
}
