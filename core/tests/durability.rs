//! Tests that a server neither sends a message nor counts a vote or entry before the state behind
//! it is durable.
//!
//! Figure 2 requires persistent state to be "updated on stable storage before responding to RPCs".
//! This must hold in whatever order writes complete. Labels such as V3 and D2 refer to the table of
//! known bugs in the README of the transcript tests.

use raftworks_core::{
    Body, Index, NewServerError, RestoreError, Role, Saved, Server, ServerId, Term, Time,
    WriteError, WriteId,
};

use crate::common::cluster::Cluster;
use crate::common::{
    Bytes, Host, TestMessage, accepted, append, at, entries_after, request_vote, saved, terms,
    vote, voters,
};

fn follower() -> Host {
    Host::start(2, 3, saved(1, &[]))
}

#[test]
fn vote_is_sent_only_after_it_is_durable() {
    let mut host = follower();
    host.receive(1, 2, request_vote(at(0, 0)));
    assert_eq!(host.take_sent(), []);
    let held: Vec<_> = host
        .server
        .held()
        .map(|(id, message)| (id, &message.body))
        .collect();
    assert_eq!(held, [(WriteId(1), &vote(true))]);

    assert!(host.persist_next_write(), "on the disk, and nobody knows");
    assert_eq!(host.take_sent(), []);

    assert!(host.report_write(0));
    assert_eq!(host.take_sent(), [(1, 2, vote(true))]);
    assert_eq!(host.server.held().count(), 0);
}

#[test]
fn candidate_requests_votes_only_after_its_own_vote_is_durable() {
    let mut host = follower();
    host.time_out();
    assert_eq!(host.server.role(), Role::Candidate);
    assert_eq!(host.take_sent(), []);
    assert_eq!(host.server.votes().count(), 0);

    host.complete_write();
    let requests = [1, 3].map(|peer| (peer, 2, request_vote(at(0, 0))));
    assert_eq!(host.take_sent(), requests);
    let votes: Vec<_> = host.server.votes().collect();
    assert_eq!(votes, [(ServerId(2), true)]);
}

// Known bug V3: the vote write of one election completes during the next.
#[test]
fn vote_write_from_an_earlier_election_is_not_counted() {
    let mut host = Host::start(1, 1, Saved::default());
    host.time_out();
    host.server.campaign(host.now);
    host.poll();
    assert_eq!(host.server.term(), Term(2));

    host.complete_write();
    assert_eq!(host.server.role(), Role::Candidate);

    host.complete_write();
    assert_eq!(host.server.role(), Role::Leader);
}

#[test]
fn ack_waits_only_for_the_entries_it_covers() {
    let mut host = follower();
    host.receive(1, 1, append(at(0, 0), &[1], 0));
    assert_eq!(host.take_sent(), []);

    host.complete_write();
    assert_eq!(host.take_sent(), [(1, 1, accepted(1))]);

    host.receive(1, 1, append(at(1, 1), &[1], 0));
    // A retransmission of durable entries is acknowledged at once, even with a later write pending.
    host.receive(1, 1, append(at(0, 0), &[1], 0));
    assert_eq!(host.take_sent(), [(1, 1, accepted(1))]);

    host.complete_write();
    assert_eq!(host.take_sent(), [(1, 1, accepted(2))]);
}

#[test]
fn held_messages_are_dropped_when_the_term_changes() {
    let mut host = follower();
    host.receive(1, 1, append(at(0, 0), &[1, 1], 0));
    host.receive(3, 2, request_vote(at(1, 2)));
    assert_eq!(host.flush_and_take_sent(), [(3, 2, vote(true))]);
}

#[test]
fn leader_counts_only_its_durable_entries_toward_commit() {
    let mut host = Host::leader(3, 2, &[1]);
    host.receive(2, 2, accepted(2));
    assert_eq!(host.server.commit_index(), Index(2));

    host.propose(b"x");
    host.receive(2, 2, accepted(3));
    assert_eq!(host.server.commit_index(), Index(2), "two disks of three");

    host.complete_write();
    assert_eq!(host.server.commit_index(), Index(3));
}

// Dissertation §10.2.1: the leader does not have to be part of the majority that stores an entry.
#[test]
fn leader_commits_before_its_own_write_but_applies_after() {
    let mut cluster = Cluster::new(1, &[&[], &[], &[]], |_| {});
    cluster.campaign_until(1, 2, &[1, 2, 3]);
    cluster.heartbeat_among(1, &[1, 2, 3]);

    cluster.host(1).disk_is_stalled = true;
    let position = cluster.host(1).propose(b"x");
    cluster.exchange(|_| true);
    let leader = cluster.host(1);
    assert_eq!(leader.server.commit_index(), position.index);
    assert_eq!(leader.server.stable_index(), position.index.previous());
    assert_eq!(leader.server.last_applied(), position.index.previous());

    leader.flush();
    assert_eq!(leader.server.last_applied(), position.index);
}

#[test]
fn nothing_is_applied_before_it_is_durable() {
    let mut host = follower();
    host.receive(1, 1, append(at(0, 0), &[1, 1], 2));
    assert_eq!(host.server.commit_index(), Index(2));
    assert!(host.applied.is_empty());

    host.receive(1, 1, append(at(1, 2), &[1], 3));
    host.complete_write();
    assert_eq!(host.applied, entries_after(0, &[1, 1]));

    host.complete_write();
    assert_eq!(host.applied, entries_after(0, &[1, 1, 1]));
}

#[test]
fn write_is_durable_only_after_all_earlier_writes() {
    let mut host = follower();
    host.receive(1, 1, append(at(0, 0), &[1], 0));
    host.receive(1, 1, append(at(1, 1), &[1], 0));
    host.receive(1, 1, append(at(1, 2), &[1], 0));
    while host.persist_next_write() {}

    assert!(host.report_write(2) && host.report_write(1));
    assert_eq!(host.server.stable_index(), Index(0));
    assert_eq!(host.take_sent(), []);

    assert!(host.report_write(0));
    assert_eq!(host.server.stable_index(), Index(3));
    let acks = [1, 2, 3].map(|index| (1, 1, accepted(index)));
    assert_eq!(host.take_sent(), acks);
}

/// One `fsync` can complete a batch of writes, so reporting the last one covers them all.
#[test]
fn written_up_to_completes_a_batch_of_writes() {
    let mut host = follower();
    for last in 0..4 {
        host.receive(1, 1, append(at(last.min(1), last), &[1], 0));
    }
    let up_to = |host: &mut Host, id| {
        let done = host.server.written_up_to(Time(0), WriteId(id));
        host.poll();
        done
    };

    assert_eq!(up_to(&mut host, 3), Ok(()));
    assert_eq!(host.server.stable_index(), Index(3));
    let acks = [1, 2, 3].map(|index| (1, 1, accepted(index)));
    assert_eq!(host.take_sent(), acks);

    // Reporting an earlier write has no effect. Reporting one that was never issued is an error.
    assert_eq!(up_to(&mut host, 1), Ok(()));
    for id in [0, 5] {
        let refused = WriteError::NeverIssued { id: WriteId(id) };
        assert_eq!(up_to(&mut host, id), Err(refused));
    }
    assert_eq!(host.server.stable_index(), Index(3));

    assert_eq!(up_to(&mut host, 4), Ok(()));
    assert_eq!(host.server.stable_index(), Index(4));
}

// Known bug D2, an ABA problem. Entries 2 and 3 of term 1 are overwritten in term 2 and restored by
// the leader of term 3. When the first write completes, the in-memory log matches what it wrote,
// but the second write is about to overwrite those entries on disk.
#[test]
fn old_write_does_not_make_overwritten_and_restored_entries_durable() {
    let mut host = follower();
    host.receive(1, 1, append(at(0, 0), &[1, 1, 1], 0));
    host.receive(3, 2, append(at(1, 1), &[2, 2], 1));
    host.receive(1, 3, append(at(1, 1), &[1, 1, 3], 4));
    assert_eq!(host.pending_writes.len(), 3);

    for _ in 0..2 {
        host.complete_write();
        assert_eq!(host.server.stable_index(), Index(1));
        assert_eq!(host.server.last_applied(), Index(1));
        assert_eq!(host.take_sent(), [], "the terms that asked are over");
    }

    host.complete_write();
    assert_eq!(host.take_sent(), [(1, 3, accepted(4))]);
    assert_eq!(host.server.last_applied(), Index(4));
    assert_eq!(host.disk.entries, entries_after(0, &[1, 1, 1, 3]));
}

#[test]
fn unknown_write_ids_are_refused_and_duplicate_reports_ignored() {
    let mut host = follower();
    let report = |host: &mut Host, id| host.server.written(Time(0), WriteId(id));
    for id in [0, 1, u64::MAX] {
        let refused = WriteError::NeverIssued { id: WriteId(id) };
        assert_eq!(report(&mut host, id), Err(refused));
    }

    host.receive(1, 2, request_vote(at(0, 0)));
    for _ in 0..3 {
        assert_eq!(report(&mut host, 1), Ok(()));
    }
    assert_eq!(host.flush_and_take_sent(), [(1, 2, vote(true))]);
}

/// Returns whether a server restarted from `disk` would honor the vote or acknowledgment in
/// `message`.
fn honors(disk: &Saved<Bytes>, message: &TestMessage) -> bool {
    let state = disk.hard_state;
    if state.term != message.term {
        // A later term may overwrite the old state. An earlier term means that the state was lost.
        return state.term > message.term;
    }
    match message.body {
        Body::RequestVoteReply { granted: true } => state.voted_for == Some(message.to),
        Body::RequestVote { .. } => state.voted_for == Some(message.from),
        // Within a term the log only grows, so checking its length is enough.
        Body::AppendEntriesAccepted { match_index, .. } => {
            disk.entries.len() as u64 >= match_index.0
        }
        _ => true,
    }
}

/// Returns every disk state that a crash could leave: a prefix of the pending writes, followed by a
/// torn one. The torn write persists nothing, or its hard state, or also its truncation and a
/// prefix of its entries.
fn crash_states(host: &Host) -> Vec<Saved<Bytes>> {
    let mut disk = host.disk.clone();
    let mut all = vec![disk.clone()];

    for write in &host.pending_writes {
        let mut torn = write.clone();
        let (first, entries) = torn.log.take().unwrap_or((Index(u64::MAX), Vec::new()));
        torn.apply(&mut disk);
        all.push(disk.clone());

        for count in 0..=entries.len() {
            torn.log = Some((first, entries[..count].to_vec()));
            let mut part = disk.clone();
            torn.apply(&mut part);
            all.push(part);
        }
        write.apply(&mut disk);
    }
    all
}

/// Index of the message in `incoming_messages` before which server 2 campaigns.
const CAMPAIGN_STEP: usize = 8;

/// Returns the messages that server 2 receives in the crash test, as `(sender, term, body)`. They
/// include vote requests, appends, conflicts and retransmissions.
fn incoming_messages() -> Vec<(u64, u64, Body<Bytes>)> {
    vec![
        (1, 2, request_vote(at(0, 0))),
        (1, 2, append(at(0, 0), &[2, 2, 2], 0)),
        (3, 3, request_vote(at(0, 0))),
        (1, 4, request_vote(at(2, 3))),
        (1, 4, append(at(2, 3), &[4, 4], 3)),
        (1, 4, append(at(2, 3), &[4, 4], 3)),
        (3, 5, append(at(2, 3), &[5], 3)),
        (1, 5, request_vote(at(9, 9))),
        // The test makes server 2 a candidate in term 6 at this point: see `CAMPAIGN_STEP`.
        (3, 6, append(at(5, 4), &[6, 6], 4)),
        (3, 6, append(at(6, 6), &[6], 4)),
        (1, 7, append(at(5, 4), &[7], 5)),
        (3, 8, request_vote(at(9, 9))),
        (1, 8, request_vote(at(9, 9))),
    ]
}

/// Checks that server 2 could restart from every crash state, and would honor what it has sent.
fn assert_survives_any_crash(host: &Host) {
    for disk in crash_states(host) {
        for promise in &host.sent {
            assert!(honors(&disk, promise), "{promise:?} and {disk:?}");
        }

        let restarted = Host::start(2, 3, disk.clone());
        assert_eq!(restarted.server.term(), disk.hard_state.term);
        assert_eq!(restarted.server.voted_for(), disk.hard_state.voted_for);
        assert_eq!(
            restarted.server.log().last().index.0,
            disk.entries.len() as u64
        );
    }
}

// Known bugs D1 to D4.
#[test]
fn sent_votes_and_acks_survive_any_crash_or_torn_write() {
    let mut promises = 0;
    for disk_lag in 0..5 {
        let mut host = Host::start(2, 3, Saved::default());
        for (step, (from, term, body)) in incoming_messages().into_iter().enumerate() {
            if step == CAMPAIGN_STEP {
                host.server.campaign(Time(0));
                host.poll();
            }

            host.receive(from, term, body);
            while host.pending_writes.len() > disk_lag {
                host.complete_write();
            }

            assert_survives_any_crash(&host);
        }

        promises += host.sent.len();
    }
    assert!(promises > 20, "the life was eventful: {promises}");
}

#[test]
fn restart_keeps_only_term_vote_and_log() {
    let mut disk = saved(4, &[1, 3]);
    disk.hard_state.voted_for = Some(ServerId(3));
    let mut host = Host::start(2, 3, disk);

    assert_eq!(
        (host.server.term(), terms(&host.server)),
        (Term(4), vec![1, 3])
    );
    assert_eq!(host.server.commit_index(), Index(0));

    host.receive(1, 4, request_vote(at(9, 9)));
    assert_eq!(host.flush_and_take_sent(), [(1, 4, vote(false))]);
}

#[test]
fn a_log_that_is_ahead_of_the_saved_term_is_refused() {
    let start = Server::<Bytes>::new(
        raftworks_core::Config::new(ServerId(1)),
        voters(3),
        saved(1, &[1, 2]),
        1,
        Time(0),
    );

    let last = at(2, 2);
    let term = Term(1);
    let refusal = NewServerError::Restore(RestoreError::TermAhead { last, term });
    assert_eq!(start.err(), Some(refusal));
}
