//! Tests for clusters with frequent reads, large commands or large snapshots.

use raftworks_core::{Body, Config, Index, ReadKind, Round, ServerId, SnapshotError};

use crate::common::{Host, accepted, at, rejected, saved};

/// Returns a leader that has committed and applied four entries. Server 3 has never replied.
fn leader(config: Config) -> Host {
    let mut host = Host::new(config, 3, saved(0, &[]), 1).elected();
    for _ in 0..3 {
        host.propose(b"command");
    }
    host.flush();
    host.receive(2, 1, accepted(4));
    host.flush_and_take_sent();
    host
}

/// Returns the numbers of requests that were sent to server 3 with and without data.
fn requests_to_third(host: &mut Host) -> (usize, usize) {
    let mut with_data = 0;
    let mut empty = 0;
    for (to, _, body) in host.flush_and_take_sent() {
        match body {
            _ if to != 3 => {}
            Body::AppendEntries { entries, .. } if entries.is_empty() => empty += 1,
            _ => with_data += 1,
        }
    }
    (with_data, empty)
}

/// Checks that reads cost server 3 only empty heartbeats.
fn assert_reads_send_no_data(host: &mut Host) {
    for _ in 0..100 {
        host.server.read(host.now, ReadKind::Index).unwrap();
        host.poll();
    }
    assert_eq!(requests_to_third(host), (0, 100));
}

#[test]
fn neither_reads_nor_heartbeats_repeat_a_probe() {
    let mut host = leader(Config::new(ServerId(1)));
    assert_reads_send_no_data(&mut host);

    host.time_out();
    assert_eq!(requests_to_third(&mut host), (0, 1));
}

/// Fires the heartbeat timer, and returns the reply of a follower whose log is empty.
fn rejection_of_next_heartbeat(host: &mut Host) -> Body<Vec<u8>> {
    host.time_out();
    host.flush();

    let heartbeat = host.sent.drain(..).find(|message| message.to.0 == 3);
    let Body::AppendEntries {
        previous, round, ..
    } = heartbeat.unwrap().body
    else {
        panic!("expected a heartbeat");
    };
    Body::AppendEntriesRejected {
        probed: previous.index,
        hint: at(0, 0),
        round,
    }
}

#[test]
fn lost_probe_is_repeated_once_however_many_heartbeats_are_rejected() {
    let mut host = leader(Config {
        max_entries_per_message: 1,
        ..Config::new(ServerId(1))
    });
    let first = rejection_of_next_heartbeat(&mut host);
    let second = rejection_of_next_heartbeat(&mut host);

    host.receive(3, 1, first);
    assert_eq!(requests_to_third(&mut host), (1, 0));

    host.receive(3, 1, second);
    assert_eq!(requests_to_third(&mut host), (0, 0));
}

#[test]
fn probe_that_waits_for_a_slow_disk_is_not_repeated() {
    let mut host = Host::new(Config::new(ServerId(1)), 3, saved(0, &[]), 1).elected();
    host.time_out();
    host.flush_and_take_sent();

    // A follower with a slow disk acknowledges only the entries that are durable so far.
    let interim = Body::AppendEntriesAccepted {
        match_index: Index(0),
        round: Round(2),
    };
    host.receive(3, 1, interim);
    assert_eq!(requests_to_third(&mut host), (0, 0));
}

#[test]
fn lost_entry_is_repeated_without_those_that_wait_for_the_disk() {
    let mut host = leader(Config::new(ServerId(1)));
    host.receive(3, 1, accepted(1));
    host.flush_and_take_sent();

    // Server 3 has received entries 2 and 3, but has not acknowledged them yet.
    host.receive(3, 1, rejected(4, at(1, 3)));
    let sent = host.flush_and_take_sent();
    let [(3, _, Body::AppendEntries { previous, .. })] = &sent[..] else {
        panic!("{sent:?}");
    };
    assert_eq!(*previous, at(1, 3));
}

#[test]
fn reads_do_not_repeat_a_snapshot_chunk() {
    let mut host = leader(Config::new(ServerId(1)));
    host.server.snapshot_taken(Index(4), 10).unwrap();
    host.time_out();
    assert_eq!(requests_to_third(&mut host).0, 1, "the only chunk");

    assert_reads_send_no_data(&mut host);
}

#[test]
fn snapshot_that_followers_would_reject_is_refused() {
    let mut host = leader(Config {
        max_snapshot_bytes: 100,
        ..Config::new(ServerId(1))
    });
    let refused = host.server.snapshot_taken(Index(4), 101);
    assert_eq!(refused, Err(SnapshotError::TooLarge));
    assert_eq!(host.server.log().base().index, Index(0));

    assert!(host.server.snapshot_taken(Index(4), 100).is_ok());
}

#[test]
fn default_limit_admits_a_snapshot_of_many_gigabytes() {
    let mut host = leader(Config::new(ServerId(1)));
    assert!(host.server.snapshot_taken(Index(4), 100 << 30).is_ok());
}

#[test]
fn recommended_settings_repair_a_lost_entry_without_a_snapshot() {
    let mut host = leader(Config::recommended(ServerId(1)));
    host.receive(3, 1, accepted(3));
    host.server.snapshot_taken(Index(4), 16 << 20).unwrap();
    host.time_out();
    host.flush_and_take_sent();

    let mut rejection = rejected(4, at(1, 3));
    if let Body::AppendEntriesRejected { round, .. } = &mut rejection {
        round.0 = u64::MAX;
    }
    host.receive(3, 1, rejection);

    let sent = host.flush_and_take_sent();
    let [(3, _, Body::AppendEntries { entries, .. })] = &sent[..] else {
        panic!("{sent:?}");
    };
    assert_eq!(entries.len(), 1);
}
