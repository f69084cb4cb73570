//! Tests with malformed or malicious messages and with boundary values.
//!
//! The server must ignore such a message or refuse it with an error. It must never panic or put
//! committed entries at risk.

use std::sync::Arc;

use raftworks_core::{
    Body, Config, Entry, Index, Message, Payload, Position, ReceiveError, Role, Round, ServerId,
    Snapshot, Term, Time,
};

use crate::common::invariants::{StateSample, check};
use crate::common::{
    Bytes, Host, TestMessage, accepted, append, at, rejected, request_vote, saved, terms, vote,
    voters,
};

const MAX: u64 = u64::MAX;

/// Returns a follower in term 3 with three entries, the first two committed.
fn follower() -> Host {
    let mut host = Host::start(2, 3, saved(3, &[1, 2, 3]));
    host.receive(1, 3, append(at(2, 2), &[], 2));
    host.flush();
    host.take_sent();
    host
}

fn leader() -> Host {
    let mut host = Host::leader(3, 3, &[1, 2]);
    host.receive(2, 3, accepted(3));
    host.flush();
    host.take_sent();
    host
}

/// Builds an AppendEntries request with no-op entries at the given `(term, index)` positions.
fn entries_at(positions: &[(u64, u64)]) -> Body<Bytes> {
    let entry = |&(term, index): &(u64, u64)| Entry {
        term: Term(term),
        index: Index(index),
        payload: Payload::Noop,
    };
    Body::AppendEntries {
        previous: at(2, 2),
        entries: positions.iter().map(entry).collect(),
        commit: Index(0),
        round: Round(0),
    }
}

/// Builds one chunk of a four-byte snapshot, with `bytes` bytes at `offset`.
fn snapshot_chunk(last: Position, (offset, bytes): (u64, usize), done: bool) -> Body<Bytes> {
    Body::InstallSnapshot {
        snapshot: Arc::new(Snapshot {
            last,
            configuration: Arc::new(voters(3)),
            taken_by: ServerId(3),
            size_bytes: 4,
        }),
        offset,
        data: vec![7; bytes],
        done,
        round: Round(0),
    }
}

fn installed(last: Position) -> Body<Bytes> {
    Body::InstallSnapshotReply {
        last,
        received: 4,
        installed: true,
        round: Round(0),
    }
}

#[test]
fn invalid_messages_are_refused_without_changing_state() {
    use ReceiveError as E;
    let bad = |at| E::BadEntries { at: Index(at) };
    let conflict = |at| E::ConflictsWithCommitted { at: Index(at) };
    let second_leader = E::SecondLeader { from: ServerId(3) };
    let term_0 = E::ImpossibleTerm { term: Term(0) };
    let bad_snapshot = E::BadSnapshot { offset: 0 };
    let beyond = |index| E::MatchBeyondLog {
        match_index: Index(index),
    };

    let table: Vec<(Host, u64, Body<Bytes>, ReceiveError)> = vec![
        (follower(), 4, entries_at(&[(4, 4)]), bad(4)),
        (follower(), 4, entries_at(&[(4, 2)]), bad(2)),
        (follower(), 4, entries_at(&[(4, 3), (4, 5)]), bad(5)),
        (follower(), 4, entries_at(&[(4, 3), (3, 4)]), bad(4)),
        (follower(), 4, entries_at(&[(1, 3)]), bad(3)),
        (follower(), 4, entries_at(&[(5, 3)]), bad(3)),
        (follower(), 4, entries_at(&[(0, 3)]), bad(3)),
        (follower(), 4, entries_at(&[(4, 0)]), bad(0)),
        (follower(), 4, entries_at(&[(4, MAX)]), bad(MAX)),
        (follower(), 4, append(at(0, 0), &[0], 0), bad(1)),
        (follower(), 4, append(at(0, 0), &[4], 0), conflict(1)),
        (follower(), 4, append(at(1, 1), &[3, 3], 0), conflict(2)),
        (follower(), 3, append(at(1, 1), &[3], 9), second_leader),
        (follower(), 3, Body::TimeoutNow, second_leader),
        (follower(), 4, append(at(5, 3), &[], 0), bad(3)),
        (follower(), 0, append(at(0, 0), &[], 0), term_0),
        (follower(), 0, request_vote(at(0, 0)), term_0),
        (
            follower(),
            4,
            snapshot_chunk(at(4, 0), (0, 2), false),
            bad_snapshot,
        ),
        (
            follower(),
            4,
            snapshot_chunk(at(5, 9), (0, 2), false),
            bad_snapshot,
        ),
        (
            follower(),
            4,
            snapshot_chunk(at(4, 9), (0, 5), true),
            bad_snapshot,
        ),
        (
            follower(),
            4,
            snapshot_chunk(at(4, 9), (0, 2), true),
            bad_snapshot,
        ),
        (leader(), 3, append(at(3, 3), &[], 0), second_leader),
        (leader(), 3, append(at(3, 3), &[3], 0), second_leader),
        (leader(), 3, accepted(4), beyond(4)),
        (leader(), 3, accepted(MAX), beyond(MAX)),
        (leader(), 3, installed(at(3, 4)), beyond(4)),
    ];

    for (mut host, term, body, error) in table {
        let before = format!("{:?}", host.server);
        assert!(!format!("{error}").is_empty());
        let refused = host.try_receive(3, term, body.clone());
        assert_eq!(refused, Err(error), "{body:?}");
        assert_eq!(format!("{:?}", host.server), before, "{body:?}");
    }
}

// A deposed leader can legitimately send entries that have since been overwritten. It gets an
// ordinary rejection that carries the current term.
#[test]
fn stale_leader_conflicting_with_committed_entries_gets_a_normal_rejection() {
    let mut host = follower();
    host.receive(3, 2, append(at(1, 1), &[1, 1], 0));
    assert_eq!(host.flush_and_take_sent(), [(3, 3, rejected(1, at(1, 1)))]);
    assert_eq!(terms(&host.server), [1, 2, 3]);
}

#[test]
fn current_leader_cannot_overwrite_committed_entries() {
    let mut host = follower();
    let refused = host.try_receive(1, 3, append(at(0, 0), &[3], 0));
    let conflict = ReceiveError::ConflictsWithCommitted { at: Index(1) };
    assert_eq!(refused, Err(conflict));
}

// A leader whose configuration was forced may lack entries that this follower has compacted.
#[test]
fn positions_that_contradict_compacted_entries_are_not_acknowledged() {
    let mut config = Config::new(ServerId(2));
    config.trailing_entries = 0;
    let mut host = Host::new(config, 3, saved(2, &[1, 2, 2]), 1);
    host.receive(1, 2, append(at(2, 3), &[], 3));
    host.flush();
    host.server.snapshot_taken(Index(3), 4).unwrap();
    host.flush_and_take_sent();

    let conflict = |index| Err(ReceiveError::ConflictsWithCommitted { at: Index(index) });
    for (body, expected) in [
        (append(at(9, 2), &[], 0), conflict(2)),
        (append(at(1, 1), &[9], 0), conflict(2)),
        (snapshot_chunk(at(9, 2), (0, 4), true), conflict(2)),
        (snapshot_chunk(at(1, 3), (0, 4), true), conflict(3)),
        (append(at(1, 1), &[2], 0), Ok(())),
        (snapshot_chunk(at(2, 3), (0, 4), true), Ok(())),
    ] {
        assert_eq!(host.try_receive(3, 9, body.clone()), expected, "{body:?}");
    }
}

// A reply refers to the log of the leader that sent the request. Here the request is from an
// earlier term or the recipient no longer leads, so the index may be past the end of its log.
#[test]
fn stale_replies_beyond_the_log_are_ignored() {
    for (mut host, term) in [(leader(), 2), (follower(), 3)] {
        for reply in [accepted(9), installed(at(2, 9))] {
            let before = format!("{:?}", host.server);
            assert_eq!(host.try_receive(3, term, reply), Ok(()));
            assert_eq!(format!("{:?}", host.server), before);
        }
    }
}

// The consistency check fails first, so the entries are never compared with committed ones.
#[test]
fn failed_consistency_check_precedes_conflict_detection() {
    let mut host = follower();
    host.receive(3, 4, append(at(3, 1), &[3, 3], 0));
    assert_eq!(host.flush_and_take_sent(), [(3, 4, rejected(1, at(1, 1)))]);
    assert_eq!(terms(&host.server), [1, 2, 3]);
}

#[test]
fn wrong_recipient_or_invalid_sender_is_refused() {
    let error_of = |from, to| {
        let mut host = follower();
        let before = format!("{:?}", host.server);
        let message = Message {
            from: ServerId(from),
            to: ServerId(to),
            term: Term(9),
            body: vote(true),
        };
        let refused = host.server.receive(Time(MAX), message);
        assert_eq!(format!("{:?}", host.server), before, "not even the time");
        refused.err()
    };

    let to = ServerId(3);
    assert_eq!(error_of(1, 3), Some(ReceiveError::NotForMe { to }));
    for id in [0, 2] {
        let from = ServerId(id);
        let expected = ReceiveError::ImpossibleSender { from };
        assert_eq!(error_of(id, 2), Some(expected));
    }
}

/// Returns vote and append messages whose numeric fields are at the limits of their range.
fn boundary_messages() -> Vec<TestMessage> {
    let mut all = Vec::new();
    for (a, b) in [(0, 0), (0, MAX), (MAX, 0), (MAX, MAX), (3, MAX), (MAX, 3)] {
        let bodies = [
            request_vote(at(a, b)),
            vote(true),
            append(at(a, b), &[], MAX),
            accepted(a),
            rejected(a, at(b, a)),
            rejected(b, at(MAX, MAX)),
            entries_at(&[(a, b)]),
            entries_at(&[(a, 3), (MAX, 4)]),
        ];
        for term in [0, 3, 4, MAX - 1, MAX] {
            all.extend(bodies.iter().map(|body| Message {
                from: ServerId(3),
                to: ServerId(0),
                term: Term(term),
                body: body.clone(),
            }));
        }
    }
    all
}

#[test]
fn boundary_values_preserve_invariants() {
    for start in [follower as fn() -> Host, leader] {
        for message in boundary_messages() {
            let mut host = start();
            let before = StateSample::of(&host.server);

            let _ = host.try_receive(message.from.0, message.term.0, message.body.clone());
            host.flush();
            host.time_out();
            host.server.advance(Time(MAX));
            host.server.campaign(Time(MAX));
            host.flush();

            check(&before, &host.server).unwrap_or_else(|why| panic!("{why}\n{message:?}"));
        }
    }
}

#[test]
fn term_does_not_overflow() {
    let mut host = follower();
    host.receive(1, MAX, request_vote(at(9, 9)));
    host.flush();

    host.time_out();
    host.server.campaign(Time(MAX));
    assert_eq!(host.server.term(), Term(MAX));
    assert_eq!(host.server.voted_for(), Some(ServerId(1)));
    assert_eq!(host.server.role(), Role::Follower);
}

#[test]
fn a_vote_counts_once_and_only_from_a_voter() {
    let mut host = Host::start(1, 5, saved(0, &[]));
    host.time_out();
    host.flush();

    for voter in [2, 2, 2, 6, 7, MAX] {
        host.receive(voter, 1, vote(true));
        assert_eq!(host.server.role(), Role::Candidate, "{voter}");
    }
    let votes: Vec<_> = host.server.votes().map(|(voter, _)| voter.0).collect();
    assert_eq!(votes, [1, 2], "strangers are not even noted");

    // Only a voter's first reply counts, because a correct server never changes its vote within a
    // term.
    host.receive(3, 1, vote(false));
    host.receive(3, 1, vote(true));
    assert_eq!(host.server.role(), Role::Candidate);

    host.receive(4, 1, vote(true));
    assert_eq!(host.server.role(), Role::Leader);
}

#[test]
fn leader_ignores_replies_from_non_members() {
    let mut host = Host::leader(3, 3, &[1, 2]);
    for non_member in [4, MAX] {
        for body in [accepted(3), rejected(2, at(0, 0))] {
            host.receive(non_member, 3, body);
        }
    }

    assert_eq!(host.server.commit_index(), Index(0));
    assert_eq!(host.take_sent(), []);
}
