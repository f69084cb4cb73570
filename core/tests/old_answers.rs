//! Tests that a reply to an old request is not mistaken for a reply to a new one.
//!
//! The risk arises because round numbers restart in each term, and the read counter is lost when a
//! server restarts.

use raftworks_core::{Body, Config, Index, Mode, Progress, ReadKind, Round, ServerId};

use crate::common::{Host, append, at, entries_after, saved};

/// Returns the reply of a follower in term 2 to an AppendEntries request from term 1, round 82.
fn reply_to_stale_request() -> Body<Vec<u8>> {
    let mut follower = Host::new(Config::new(ServerId(2)), 3, saved(2, &[1, 1, 1]), 7);
    let request = Body::AppendEntries {
        previous: at(1, 2),
        entries: entries_after(2, &[1]),
        commit: Index(2),
        round: Round(82),
    };

    follower.receive(1, 1, request);
    follower.flush();
    let reply = follower.sent.pop().expect("an answer");
    assert_eq!(reply.term.0, 2, "so that the sender learns of the term");
    reply.body
}

#[test]
fn reply_to_an_earlier_term_carries_round_zero() {
    let Body::AppendEntriesRejected { round, .. } = reply_to_stale_request() else {
        panic!("it is refused");
    };
    assert_eq!(round, Round(0));
}

fn follower_2(leader: &Host) -> &Progress {
    leader
        .server
        .followers()
        .iter()
        .find(|follower| follower.id() == ServerId(2))
        .expect("a follower")
}

/// After reelection, the leader must not conclude from the stale reply that the follower lost
/// entries it acknowledged in this term, or that it acknowledged a later round.
#[test]
fn reelected_leader_ignores_replies_to_its_earlier_term() {
    let mut leader = Host::new(Config::new(ServerId(1)), 3, saved(1, &[1, 1, 1]), 1).elected();
    leader.flush();
    let accepted = Body::AppendEntriesAccepted {
        match_index: Index(4),
        round: Round(1),
    };
    leader.receive(2, 2, accepted);
    let follower = follower_2(&leader);
    assert_eq!(follower.match_index(), Index(4));
    let acked_round = follower.acked_round();

    leader.receive(2, 2, reply_to_stale_request());
    let follower = follower_2(&leader);
    assert_eq!(follower.match_index(), Index(4));
    assert_ne!(follower.mode(), Mode::Regressed);
    assert_eq!(follower.acked_round(), acked_round);
}

/// A follower restarts and issues a new read. The reply to a read from before the restart must not
/// complete it.
#[test]
fn read_index_reply_from_before_a_restart_is_ignored() {
    let start_read = |seed: u64| {
        let mut host = Host::new(Config::new(ServerId(2)), 3, saved(1, &[1]), seed);
        host.receive(1, 1, append(at(1, 1), &[], 1));
        host.flush();
        let read = host.server.read(host.now, ReadKind::Index).expect("a read");
        host.flush();
        (host, read)
    };

    let (_, before) = start_read(1);
    let (mut host, read) = start_read(2);
    let reply = |read| Body::ReadIndexReply {
        read,
        index: Some(Index(1)),
    };

    host.receive(1, 1, reply(before));
    assert_eq!(host.reads, []);

    host.receive(1, 1, reply(read));
    assert_eq!(host.reads, [(read, Ok(Index(1)))]);
}
