//! Edge-case tests for snapshots: validation limits, and which snapshots the application must keep
//! readable.

use std::sync::Arc;

use raftworks_core::{
    Body, Config, Configuration, Index, Members, ReceiveError, Round, ServerId, Snapshot,
    SnapshotError,
};

use crate::common::{Bytes, Host, accepted, append, at, saved, voters};

const SIZE: u64 = 3;

pub(crate) fn snapshot(term: u64, index: u64, size_bytes: u64) -> Arc<Snapshot> {
    Arc::new(Snapshot {
        last: at(term, index),
        configuration: Arc::new(voters(3)),
        taken_by: ServerId(1),
        size_bytes,
    })
}

pub(crate) fn chunk_of(snapshot: &Arc<Snapshot>, offset: u64, bytes: u64) -> Body<Bytes> {
    Body::InstallSnapshot {
        snapshot: Arc::clone(snapshot),
        offset,
        data: vec![7; bytes as usize],
        done: offset + bytes == snapshot.size_bytes,
        round: Round(0),
    }
}

fn single_chunk(snapshot: &Arc<Snapshot>) -> Body<Bytes> {
    chunk_of(snapshot, 0, snapshot.size_bytes)
}

/// Returns server 2 with one committed entry.
fn follower() -> Host {
    let config = Config {
        max_snapshot_bytes: SIZE,
        ..Config::new(ServerId(2))
    };
    let mut host = Host::new(config, 3, saved(2, &[1]), 2);
    host.receive(1, 2, append(at(1, 1), &[], 1));
    host.flush();
    host.take_sent();
    host
}

/// Returns the snapshot replies as `(bytes received, installed)`.
fn replies(sent: Vec<(u64, u64, Body<Bytes>)>) -> Vec<(u64, bool)> {
    let reply = |body| match body {
        Body::InstallSnapshotReply {
            received,
            installed,
            ..
        } => Some((received, installed)),
        _ => None,
    };
    sent.into_iter()
        .filter_map(|(_, _, body)| reply(body))
        .collect()
}

#[test]
fn snapshot_of_maximum_size_and_current_term_is_accepted() {
    let mut host = follower();
    host.receive(1, 2, single_chunk(&snapshot(2, 4, SIZE)));
    assert_eq!(replies(host.flush_and_take_sent()), [(SIZE, true)]);
    assert_eq!(host.restored, [at(2, 4)]);
}

#[test]
fn invalid_snapshots_are_refused() {
    let larger = ReceiveError::SnapshotTooLarge {
        size_bytes: SIZE + 1,
    };
    let bad = ReceiveError::BadSnapshot { offset: 0 };
    let table = [
        (snapshot(2, 4, SIZE + 1), larger),
        (snapshot(0, 4, SIZE), bad),
        (snapshot(2, 0, SIZE), bad),
        (snapshot(3, 4, SIZE), bad),
        (snapshot(2, u64::MAX, SIZE), bad),
    ];

    for (snapshot, expected) in table {
        let mut host = follower();
        let refused = host.try_receive(1, 2, single_chunk(&snapshot));
        assert_eq!(refused, Err(expected), "{snapshot:?}");
        assert_eq!(host.server.incoming_snapshot(), None);
    }

    // The second-highest index is valid, because the log can still continue after it.
    let mut host = follower();
    host.receive(1, 2, single_chunk(&snapshot(2, u64::MAX - 1, SIZE)));
    assert_eq!(host.server.commit_index(), Index(u64::MAX - 1));
}

#[test]
fn empty_chunk_is_acknowledged_without_a_write() {
    let mut host = follower();
    host.receive(1, 2, chunk_of(&snapshot(2, 4, SIZE), 0, 0));
    assert!(host.pending_writes.is_empty(), "nothing to write");
    assert_eq!(replies(host.flush_and_take_sent()), [(0, false)]);
}

#[test]
fn snapshot_of_durable_entries_is_acknowledged_without_waiting() {
    let mut host = follower();
    // Entry 2 is still being written, but the snapshot covers only entry 1, which is durable.
    host.receive(1, 2, append(at(1, 1), &[2], 1));
    host.receive(1, 2, single_chunk(&snapshot(1, 1, SIZE)));
    assert_eq!(host.pending_writes.len(), 1);
    assert_eq!(replies(host.take_sent()), [(SIZE, true)]);
}

/// A snapshot can have zero bytes if the state machine is empty or persists its own state.
#[test]
fn zero_byte_snapshot_is_sent_and_restored() {
    let mut host = leader(voters(3));
    host.server.snapshot_taken(Index(3), 0).expect("applied");
    assert_eq!(snapshots_sent(&mut host), [(Index(3), 0)]);

    let mut restarted = Host::start(1, 3, host.disk.clone());
    assert!(restarted.server.may_campaign());
    restarted.poll();
    assert_eq!(restarted.restored, [at(1, 3)]);

    let mut host = follower();
    host.receive(1, 2, single_chunk(&snapshot(2, 4, 0)));
    assert_eq!(replies(host.flush_and_take_sent()), [(0, true)]);
    assert_eq!(host.restored, [at(2, 4)]);
    assert!(host.server.may_campaign());
}

#[test]
fn snapshot_must_be_newer_than_the_previous_one() {
    let mut host = Host::leader(3, 1, &[]);
    for value in [b"a", b"b", b"c"] {
        host.propose(value);
    }
    host.flush();
    host.receive(2, 1, accepted(4));
    host.flush();

    for (index, refused) in [(3, false), (3, true), (2, true), (4, false)] {
        let taken = host.server.snapshot_taken(Index(index), SIZE);
        let expected = if refused {
            Err(SnapshotError::NotNewer)
        } else {
            Ok(Index(index))
        };
        assert_eq!(
            taken.map(|snapshot| snapshot.last.index),
            expected,
            "entry {index}"
        );
        host.flush();
    }
}

/// Returns a leader that keeps no entries behind its snapshots. Server 2 is up to date and server 3
/// has no entries.
fn leader(configuration: Configuration) -> Host {
    let config = Config {
        trailing_entries: 0,
        ..Config::new(ServerId(1))
    };
    let disk = saved(0, &[]);
    let mut host = Host::with_configuration(config, configuration, disk, 1).elected();

    for value in [b"a", b"b"] {
        host.propose(value);
    }
    host.flush();
    host.receive(2, 1, accepted(3));
    host.flush();
    host
}

/// Returns the last index and size of each snapshot sent to server 3 with the next heartbeat.
fn snapshots_sent(host: &mut Host) -> Vec<(Index, u64)> {
    let begun = |(to, _, body)| match body {
        Body::InstallSnapshot { snapshot, .. } if to == 3 => {
            Some((snapshot.last.index, snapshot.size_bytes))
        }
        _ => None,
    };
    host.flush_and_take_sent();
    host.time_out();
    host.flush_and_take_sent()
        .into_iter()
        .filter_map(begun)
        .collect()
}

#[test]
fn snapshot_data_is_sent_to_a_lagging_follower() {
    let mut host = leader(voters(3));
    host.server.snapshot_taken(Index(3), SIZE).expect("applied");
    assert_eq!(snapshots_sent(&mut host), [(Index(3), SIZE)]);
}

#[test]
fn outgoing_snapshot_stays_in_use_until_installed() {
    let mut host = leader(voters(3));
    host.server.snapshot_taken(Index(2), SIZE).expect("applied");
    assert_eq!(snapshots_sent(&mut host), [(Index(2), SIZE)]);

    host.server.snapshot_taken(Index(3), SIZE).expect("applied");
    host.flush();
    let used = |host: &Host| -> Vec<Index> {
        host.server
            .snapshots_in_use()
            .map(|snapshot| snapshot.last.index)
            .collect()
    };
    assert_eq!(used(&host), [Index(3), Index(2)]);

    let done = Body::InstallSnapshotReply {
        last: at(1, 2),
        received: SIZE,
        installed: true,
        round: Round(0),
    };
    host.receive(3, 1, done);
    assert!(!used(&host).contains(&Index(2)), "nobody receives it");
}

#[test]
fn snapshot_on_the_disk_stays_in_use_until_its_successor_is_durable() {
    let used = |host: &Host| -> Vec<u64> {
        host.server
            .snapshots_in_use()
            .map(|snapshot| snapshot.last.index.0)
            .collect()
    };

    let mut host = follower();
    host.server.snapshot_taken(Index(1), SIZE).expect("applied");
    host.poll();

    host.receive(1, 2, single_chunk(&snapshot(2, 4, SIZE)));
    host.complete_write();
    assert_eq!(host.disk.snapshot.as_ref().unwrap().last.index, Index(1));
    assert_eq!(used(&host), [4, 1]);

    host.flush();
    assert_eq!(used(&host), [4]);
}

#[test]
fn incoming_snapshot_is_in_use() {
    let mut host = follower();
    let snapshot = snapshot(2, 4, SIZE);
    host.receive(1, 2, chunk_of(&snapshot, 0, 1));
    let used: Vec<_> = host.server.snapshots_in_use().collect();
    assert_eq!(used, [&snapshot]);
}

#[test]
fn only_a_new_leader_replaces_a_transfer_with_an_older_snapshot() {
    let mut host = follower();
    let [committed, older, newer] = [1, 3, 4].map(|index| snapshot(1, index, SIZE));
    for snapshot in [&newer, &older, &committed] {
        host.receive(1, 2, chunk_of(snapshot, 0, 1));
        assert_eq!(host.server.incoming_snapshot(), Some((&newer, 1)));
    }

    host.receive(3, 3, chunk_of(&older, 0, 1));
    assert_eq!(host.server.incoming_snapshot(), Some((&older, 1)));
}

#[test]
fn trailing_entries_are_limited_in_bytes() {
    // Each command has two bytes.
    for (max_trailing_bytes, kept) in [(0, 0), (3, 1), (4, 2), (99, 3)] {
        let config = Config {
            trailing_entries: 3,
            max_trailing_bytes,
            ..Config::new(ServerId(2))
        };
        let mut host = Host::new(config, 3, saved(1, &[1; 5]), 2);
        host.receive(1, 1, append(at(1, 5), &[], 5));
        host.server.snapshot_taken(Index(5), SIZE).expect("applied");
        assert_eq!(host.server.log().len(), kept);
    }
}

/// The storage may compact late or never. The log on disk must have no gap either way.
#[test]
fn snapshot_of_unwritten_entries_leaves_no_gap_on_disk() {
    let mut host = follower();

    // Deliver both messages before polling.
    host.try_receive(1, 2, append(at(1, 1), &[2, 2, 2], 1))
        .expect("entries");
    host.try_receive(1, 2, single_chunk(&snapshot(2, 3, SIZE)))
        .expect("a snapshot");
    host.poll();

    for write in &mut host.pending_writes {
        write.compact = None;
    }
    host.flush();

    let again = Host::start(2, 3, host.disk);
    assert_eq!(again.server.log().last(), at(2, 4));
}

/// The entries are written together with the last queued chunk, not with the first write.
#[test]
fn acknowledgment_waits_for_entries_that_are_batched_with_chunks() {
    let mut host = follower();
    let snapshot = snapshot(2, 9, SIZE);
    let chunks = [0, 1].map(|offset| chunk_of(&snapshot, offset, 1));
    for body in [append(at(1, 1), &[2], 1)].into_iter().chain(chunks) {
        host.try_receive(1, 2, body).expect("a valid message");
    }
    host.poll();

    let mut is_acknowledged = false;
    while !host.pending_writes.is_empty() {
        host.complete_write();
        is_acknowledged |= host.take_sent().contains(&(1, 2, accepted(2)));
        assert_eq!(is_acknowledged, host.disk.last() == at(2, 2));
    }
    assert!(is_acknowledged);
}

/// After a crash, the server could take another snapshot at the same index with different bytes,
/// and a follower would mix the chunks of both.
#[test]
fn snapshot_is_not_sent_until_it_is_recorded_on_disk() {
    let mut host = leader(voters(3));
    host.take_sent();

    host.server.snapshot_taken(Index(3), SIZE).expect("applied");
    host.time_out();
    let is_chunk = |(_, _, body): &(_, _, _)| matches!(body, Body::InstallSnapshot { .. });
    assert!(!host.take_sent().iter().any(is_chunk));
    assert!(host.flush_and_take_sent().iter().any(is_chunk));
}

/// A crash kept a snapshot but lost the compaction. Otherwise a full log would stay full.
#[test]
fn restart_compacts_the_entries_that_the_snapshot_covers() {
    let mut disk = saved(2, &[2; 6]);
    disk.snapshot = Some(snapshot(2, 5, SIZE));
    for (trailing_entries, base) in [(0, 5), (2, 3), (9, 0)] {
        let mut config = Config::new(ServerId(2));
        config.trailing_entries = trailing_entries;
        let host = Host::new(config, 3, disk.clone(), 2);
        let log = host.server.log();
        assert_eq!((log.base().index, log.last()), (Index(base), at(2, 6)));
    }
}

#[test]
fn restart_restores_a_snapshot_only_if_the_state_machine_is_behind_it() {
    let mut disk = saved(2, &[2; 6]);
    disk.snapshot = Some(snapshot(2, 5, SIZE));
    for (applied, restored) in [(4, vec![at(2, 5)]), (5, vec![]), (6, vec![])] {
        disk.applied = Index(applied);
        let mut host = Host::new(Config::new(ServerId(2)), 3, disk.clone(), 2);
        host.flush();
        assert_eq!(host.restored, restored, "applied up to {applied}");
    }
}

/// A crash interrupted the installation of a snapshot, before the conflicting log was deleted.
#[test]
fn forced_reconfiguration_ignores_a_log_that_the_snapshot_supersedes() {
    let mut disk = saved(2, &[1, 1, 1, 1]);
    disk.snapshot = Some(snapshot(2, 2, SIZE));
    assert_eq!(disk.last(), at(2, 2));

    let alone = Members::new(vec![ServerId(2)]).expect("a voter");
    let (write, entry) = disk.force_members(&voters(3), alone).expect("a full log");
    disk.apply(&write, [entry.clone()]);
    assert_eq!((entry.index, disk.entries), (Index(3), vec![entry]));
}

#[test]
fn abandoned_transfer_is_released_once_a_snapshot_covers_it() {
    let mut host = Host::start(2, 3, saved(1, &[]));
    host.receive(1, 1, chunk_of(&snapshot(1, 2, SIZE), 0, 1));
    host.receive(3, 2, append(at(0, 0), &[1, 1], 2));
    host.flush();

    host.server.snapshot_taken(Index(1), SIZE).unwrap();
    assert!(host.server.incoming_snapshot().is_some());

    let own = host.server.snapshot_taken(Index(2), SIZE).unwrap();
    host.flush();
    assert_eq!(host.server.incoming_snapshot(), None);
    assert!(host.server.snapshots_in_use().eq([&own]));
}
