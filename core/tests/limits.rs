//! Tests for resource limits (message sizes, queue lengths, pending proposals and reads), monotonic
//! time and the validation of settings.

use raftworks_core::{
    Body, Config, ConfigError, Index, Mode, NewServerError, ProposeRefusal, ReadId, ReadKind,
    ReadRefusal, Role, Round, Saved, Server, ServerId, SnapshotError, Time,
};

use crate::common::{
    Bytes, Host, accepted, append, at, rejected, request_vote, saved, vote, voters,
};

/// A count that exceeds every internal queue limit.
const MANY: u64 = 5_000;
/// This and the next two constants mirror the server's internal limits.
const MAX_QUEUED_MESSAGES: usize = 4_096;
const MAX_WRITES: usize = 256;
const MAX_SNAPSHOTS: u64 = 64;

fn leader(adjust: impl Fn(&mut Config)) -> Host {
    let mut config = Config::new(ServerId(1));
    adjust(&mut config);
    Host::new(config, 3, saved(0, &[]), 1).elected()
}

/// Returns the command sizes in each AppendEntries request.
fn command_sizes(sent: Vec<(u64, u64, Body<Bytes>)>) -> Vec<Vec<usize>> {
    let sizes = |body| match body {
        Body::AppendEntries { entries, .. } => {
            let commands = entries.iter().filter_map(|entry| entry.command());
            Some(commands.map(Vec::len).collect())
        }
        _ => None,
    };
    sent.into_iter()
        .filter_map(|(_, _, body)| sizes(body))
        .collect()
}

#[test]
fn commands_that_are_too_large_are_refused() {
    let mut host = leader(|config| config.max_command_bytes = 3);
    let refusal = ProposeRefusal::TooLarge { size_bytes: 4 };
    let error = host.server.propose(host.now, vec![0; 4]).unwrap_err();
    assert_eq!(error.reason, refusal);
    assert_eq!(error.command, [0; 4]);

    host.propose(&[0; 3]);
}

#[test]
fn proposals_are_refused_at_the_uncommitted_entry_limit() {
    let mut host = leader(|config| config.max_uncommitted_entries = 2);
    assert_eq!(host.propose(b"with the no-op two wait"), at(1, 2));
    let refused = host.server.propose(host.now, vec![]);
    assert_eq!(
        refused.unwrap_err().reason,
        ProposeRefusal::TooManyUncommitted
    );

    host.flush();
    host.receive(2, 1, accepted(1));
    assert_eq!(host.propose(b"one is committed"), at(1, 3));
}

#[test]
fn batches_respect_limits_but_carry_at_least_one_entry() {
    let small: &[usize] = &[4, 4, 4, 9, 30, 1, 1, 1];
    let table: [(u64, u64, &[&[usize]]); 4] = [
        (u64::MAX, u64::MAX, &[small]),
        (3, u64::MAX, &[&[4, 4, 4], &[9, 30, 1], &[1, 1]]),
        (u64::MAX, 12, &[&[4, 4, 4], &[9], &[30], &[1, 1, 1]]),
        (2, 0, &[&[4], &[4], &[4], &[9], &[30], &[1], &[1], &[1]]),
    ];
    for (max_entries, max_bytes, expected) in table {
        let mut host = leader(|config| {
            config.max_entries_per_message = max_entries;
            config.max_bytes_per_message = max_bytes;
        });
        for &size in small {
            host.propose(&vec![0; size]);
        }
        host.flush();
        host.take_sent();

        host.receive(2, 1, accepted(1));
        assert_eq!(
            command_sizes(host.take_sent()),
            expected,
            "{max_entries} {max_bytes}"
        );
    }
}

#[test]
fn bytes_in_flight_are_limited() {
    let mut host = leader(|config| {
        config.max_bytes_in_flight = 8;
        config.max_entries_per_message = 1;
    });
    host.flush();
    host.receive(2, 1, accepted(1));
    for _ in 0..4 {
        host.propose(&[0; 4]);
    }

    let in_flight = |host: &Host| {
        let follower = host.server.followers().first().expect("server 2");
        (follower.messages_in_flight(), follower.bytes_in_flight())
    };
    assert_eq!(in_flight(&host), (2, 8));

    for (acked, left) in [(2, (2, 8)), (4, (1, 4)), (5, (0, 0))] {
        host.receive(2, 1, accepted(acked));
        assert_eq!(in_flight(&host), left, "{acked} confirmed");
    }
}

fn read_index_request(read: u64) -> Body<Bytes> {
    Body::ReadIndex { read: ReadId(read) }
}

/// Returns the refused ReadIndex requests as `(follower, read)`.
fn refused_reads(host: &mut Host) -> Vec<(u64, ReadId)> {
    host.flush_and_take_sent()
        .into_iter()
        .filter_map(|(to, _, body)| match body {
            Body::ReadIndexReply { read, index: None } => Some((to, read)),
            _ => None,
        })
        .collect()
}

#[test]
fn reads_are_refused_at_the_pending_read_limit() {
    let mut host = leader(|config| config.max_pending_reads = 2);
    host.receive(2, 1, read_index_request(7));
    let own = host.server.read(host.now, ReadKind::Index);
    own.expect("room for two");
    assert_eq!(host.server.pending_reads(), 2);

    let third = host.server.read(host.now, ReadKind::Index);
    assert_eq!(third, Err(ReadRefusal::TooManyReads));

    host.receive(3, 1, read_index_request(8));
    assert_eq!(refused_reads(&mut host), [(3, ReadId(8))]);
}

#[test]
fn follower_refuses_read_index_requests_immediately() {
    let mut host = Host::start(2, 3, saved(1, &[1]));
    host.receive(3, 1, read_index_request(8));
    assert_eq!(refused_reads(&mut host), [(3, ReadId(8))]);
    assert_eq!(host.server.pending_reads(), 0);
}

/// Returns the number of InstallSnapshot requests sent since the last call.
fn snapshot_requests_sent(host: &mut Host) -> usize {
    host.flush_and_take_sent()
        .iter()
        .filter(|(_, _, body)| matches!(body, Body::InstallSnapshot { .. }))
        .count()
}

#[test]
fn concurrent_snapshot_transfers_are_limited() {
    for limit in [1, 2, 3] {
        let mut config = Config::new(ServerId(1));
        config.max_snapshots_in_flight = limit;
        let mut host = Host::new(config, 7, saved(0, &[]), 1).elected();
        for follower in 2..=4 {
            host.receive(follower, 1, accepted(1));
        }
        host.flush();

        let taken = host.server.snapshot_taken(Index(1), 10);
        taken.expect("entry 1 is applied");
        host.flush_and_take_sent();

        // Three followers have none of the entries that the snapshot covers.
        for follower in 5..=7 {
            let rejection = host.message_from(follower, 1, rejected(0, at(0, 0)));
            host.server.receive(host.now, rejection).expect("fair");
        }
        host.time_out();
        assert_eq!(snapshot_requests_sent(&mut host), limit as usize);

        // The remaining followers stay queued: a heartbeat does not start their transfers.
        host.time_out();
        assert_eq!(
            snapshot_requests_sent(&mut host),
            limit as usize,
            "the same parts again"
        );

        let sending = |follower: &&raftworks_core::Progress| follower.mode() == Mode::Snapshot;
        assert_eq!(
            host.server.followers().iter().filter(sending).count(),
            limit as usize
        );
    }
}

// Otherwise an unreadable chunk would cause an endless loop of requests and replies.
#[test]
fn lost_chunk_is_repeated_once_per_round() {
    let mut host = leader(|_| {});
    host.receive(2, 1, accepted(1));
    host.flush();

    let taken = host.server.snapshot_taken(Index(1), 10);
    taken.expect("entry 1 is applied");
    host.flush_and_take_sent();

    host.receive(3, 1, rejected(0, at(0, 0)));
    host.time_out();
    assert_eq!(
        snapshot_requests_sent(&mut host),
        2,
        "the chunk and a heartbeat"
    );

    let nothing_yet = Body::InstallSnapshotReply {
        last: at(1, 1),
        received: 0,
        installed: false,
        round: Round(u64::MAX),
    };
    host.receive(3, 1, nothing_yet.clone());
    assert_eq!(snapshot_requests_sent(&mut host), 1);

    host.receive(3, 1, nothing_yet);
    assert_eq!(snapshot_requests_sent(&mut host), 0);
}

#[test]
fn unpolled_and_held_messages_are_bounded() {
    let mut waiting_for_the_disk = Host::start(2, 3, Saved::default());
    let mut never_polled = Host::start(2, 3, saved(2, &[]));
    for _ in 0..MANY {
        waiting_for_the_disk.receive(1, 1, request_vote(at(0, 0)));
        let request = never_polled.message_from(1, 1, request_vote(at(0, 0)));
        never_polled.server.receive(Time(0), request).expect("fair");
    }

    assert_eq!(
        waiting_for_the_disk.server.held().count(),
        MAX_QUEUED_MESSAGES
    );
    assert_eq!(
        waiting_for_the_disk.flush_and_take_sent().len(),
        MAX_QUEUED_MESSAGES
    );
    assert_eq!(
        never_polled.flush_and_take_sent().len(),
        MAX_QUEUED_MESSAGES
    );
}

#[test]
fn pending_writes_and_snapshots_are_bounded() {
    let mut host = leader(|_| {});
    for _ in 0..=MAX_SNAPSHOTS {
        host.propose(b"applied");
    }
    host.flush();
    let all = host.server.log().last().index.0;
    host.receive(2, 1, accepted(all));
    assert_eq!(host.server.last_applied(), Index(all));

    for _ in 0..MANY {
        host.propose(b"waits");
    }
    assert_eq!(host.pending_writes.len(), MAX_WRITES);

    for index in 1..=MAX_SNAPSHOTS {
        let taken = host.server.snapshot_taken(Index(index), 1);
        taken.expect("room for its write");
        host.poll();
    }
    let next = host.server.snapshot_taken(Index(MAX_SNAPSHOTS + 1), 1);
    assert_eq!(next.err(), Some(SnapshotError::DiskBusy));
    assert_eq!(host.pending_writes.len(), MAX_WRITES);

    // Once the disk catches up, all the queued changes are written.
    host.flush();
    let last = Index(all + MANY);
    assert_eq!(host.server.stable_index(), last);
    let covered = host
        .disk
        .snapshot
        .as_ref()
        .map(|snapshot| snapshot.last.index);
    assert_eq!(covered, Some(Index(MAX_SNAPSHOTS)));
    assert_eq!(
        host.disk.entries.last().map(|entry| entry.index),
        Some(last)
    );
}

#[test]
fn time_does_not_run_backward() {
    let mut host = Host::start(2, 3, saved(1, &[]));
    let shortest_us = host.server.config().election_timeout_min_us;
    host.server.advance(Time(100_000));
    host.server.advance(Time(0));

    for _ in 0..50 {
        let heartbeat = host.message_from(1, 1, append(at(0, 0), &[], 0));
        host.server.receive(Time(5), heartbeat).expect("fair");
        let deadline = host.server.deadline().expect("a voter");
        assert!(deadline >= Time(100_000).after_us(shortest_us));
    }
}

// A server outside the configuration still accepts entries and grants votes.
#[test]
fn non_voter_has_no_deadline_and_never_campaigns() {
    let mut host = Host::start(4, 3, saved(1, &[]));
    assert_eq!(host.server.deadline(), None);

    host.server.advance(Time(u64::MAX));
    host.server.campaign(Time(u64::MAX));
    assert_eq!(host.server.role(), Role::Follower);

    host.receive(1, 1, append(at(0, 0), &[1], 0));
    host.receive(2, 2, request_vote(at(1, 1)));
    assert_eq!(host.flush_and_take_sent(), [(2, 2, vote(true))]);
}

type Adjust = fn(&mut Config);

#[test]
fn invalid_settings_are_refused() {
    let table: [(Adjust, ConfigError); 9] = [
        (
            |config| {
                config.backoff = raftworks_core::Backoff::CandidateRange {
                    min_us: 0,
                    max_us: 1,
                }
            },
            ConfigError::BackoffIsZero,
        ),
        (|config| config.id = ServerId(0), ConfigError::IdIsZero),
        (
            |config| config.election_timeout_max_us = 149_999,
            ConfigError::TimeoutsReversed,
        ),
        (
            |config| config.heartbeat_interval_us = 0,
            ConfigError::HeartbeatIsZero,
        ),
        (
            |config| config.heartbeat_interval_us = 150_000,
            ConfigError::HeartbeatTooSlow,
        ),
        (
            |config| config.max_entries_per_message = 0,
            ConfigError::LimitIsZero,
        ),
        (
            |config| config.max_messages_in_flight = 0,
            ConfigError::LimitIsZero,
        ),
        (
            |config| config.max_bytes_in_flight = 0,
            ConfigError::LimitIsZero,
        ),
        (
            |config| config.max_uncommitted_entries = 0,
            ConfigError::LimitIsZero,
        ),
    ];

    for (adjust, error) in table {
        let mut config = Config::new(ServerId(1));
        adjust(&mut config);
        let started = Server::<Bytes>::new(config, voters(3), Saved::default(), 1, Time(0));
        assert_eq!(started.err(), Some(NewServerError::Config(error)));
    }
}

#[test]
fn full_outbox_never_acknowledges_an_unwritten_entry() {
    let mut host = Host::start(2, 3, saved(1, &[]));
    host.receive(1, 1, append(at(0, 0), &[1], 0));
    for _ in 0..MANY {
        host.receive(1, 1, append(at(1, 1), &[1], 0));
    }

    host.complete_write();
    assert_eq!(host.take_sent(), [(1, 1, accepted(1))]);
}

#[test]
fn follower_refuses_reads_that_it_cannot_forward() {
    let config = Config {
        max_pending_reads: MANY,
        ..Config::new(ServerId(2))
    };
    let mut host = Host::new(config, 3, saved(1, &[]), 2);
    host.receive(1, 1, append(at(0, 0), &[], 0));
    host.flush_and_take_sent();

    for _ in 0..MAX_QUEUED_MESSAGES {
        host.server.read(host.now, ReadKind::Index).unwrap();
    }

    let refused = host.server.read(host.now, ReadKind::Index);
    assert_eq!(refused, Err(ReadRefusal::TooManyReads));

    assert_eq!(host.flush_and_take_sent().len(), MAX_QUEUED_MESSAGES);
    assert!(host.server.read(host.now, ReadKind::Index).is_ok());
}

#[test]
fn leader_replies_to_more_reads_than_its_outbox_holds() {
    let mut host = leader(|config| config.max_pending_reads = MANY);
    host.receive(2, 1, accepted(1));
    for read in (1..=MANY).map(ReadId) {
        host.receive(2, 1, Body::ReadIndex { read });
    }

    // Acknowledging the latest round confirms every pending read at once.
    let latest = host
        .sent
        .iter()
        .rev()
        .find_map(|message| match message.body {
            Body::AppendEntries { round, .. } => Some(round),
            _ => None,
        });
    let ack = Body::AppendEntriesAccepted {
        match_index: Index(1),
        round: latest.unwrap(),
    };
    host.receive(2, 1, ack);

    host.sent
        .retain(|message| matches!(message.body, Body::ReadIndexReply { .. }));
    assert_eq!(host.sent.len() as u64, MANY);
}
