//! Tests for election details that the paper leaves open: candidate backoff, when a candidate's own
//! vote counts, and the exact duration of leader stickiness.

use raftworks_core::{Backoff, Body, Config, Note, Role, ServerId, Term, Time, VoteRefusal};

use crate::common::{Host, append, at, request_vote, saved, vote};

/// The followers' election timeout, which these tests fix to a single value.
const TIMEOUT_US: u64 = 10_000;

fn host(size: u64, adjust: impl Fn(&mut Config)) -> Host {
    let mut config = Config {
        election_timeout_min_us: TIMEOUT_US,
        election_timeout_max_us: TIMEOUT_US,
        heartbeat_interval_us: 1_000,
        ..Config::new(ServerId(1))
    };
    adjust(&mut config);
    Host::new(config, size, saved(0, &[]), 1)
}

/// Delivers `refusals` refused votes, then starts the next election. Returns its election timeout
/// in microseconds.
fn lose_election(host: &mut Host, refusals: u64) -> u64 {
    let term = host.server.term().0;
    for voter in 2..2 + refusals {
        host.receive(voter, term, vote(false));
    }

    host.time_out();
    host.flush();
    host.server.election_timeout_us()
}

// Following "Raft Refloated", only refusals from at least half of the voters indicate a split vote.
// Each election increases the exponent at most once.
#[test]
fn timeout_doubles_when_half_of_the_voters_refuse() {
    for (size, refusals, factor) in [
        (5, 0, 1),
        (5, 2, 1),
        (5, 3, 2),
        (5, 4, 2),
        (4, 1, 1),
        (4, 2, 2),
        (4, 3, 2),
    ] {
        let mut host = host(size, |config| config.backoff = Backoff::Exponential);
        host.time_out();
        host.flush();
        assert_eq!(host.server.election_timeout_us(), TIMEOUT_US);

        let next = lose_election(&mut host, refusals);
        assert_eq!(next, factor * TIMEOUT_US, "{refusals} of {size} refuse");
    }
}

#[test]
fn backoff_is_capped_and_resets_on_becoming_follower_or_leader() {
    let mut host = host(3, |config| config.backoff = Backoff::Exponential);
    host.time_out();
    host.flush();

    let doubled: Vec<u64> = (0..8)
        .map(|_| lose_election(&mut host, 2) / TIMEOUT_US)
        .collect();
    assert_eq!(doubled, [2, 4, 8, 16, 32, 64, 64, 64]);
    let mut winner = host.clone();

    let term = host.server.term().0;
    host.receive(2, term, append(at(0, 0), &[], 0));
    assert_eq!(host.server.election_timeout_us(), TIMEOUT_US);
    host.time_out();
    assert_eq!(host.server.role(), Role::Candidate);
    assert_eq!(host.server.election_timeout_us(), TIMEOUT_US);

    winner.receive(2, term, vote(true));
    assert!(winner.server.is_leader());
    winner.receive(3, term + 1, request_vote(at(0, 0)));
    winner.time_out();
    assert_eq!(winner.server.role(), Role::Candidate);
    assert_eq!(winner.server.election_timeout_us(), TIMEOUT_US);
}

#[test]
fn backoff_resets_when_a_pre_candidate_hears_from_a_leader() {
    let mut host = host(3, |config| {
        config.backoff = Backoff::Exponential;
        config.pre_vote = true;
    });
    let become_candidate = |host: &mut Host| {
        host.time_out();
        let term = host.server.term();
        let grant = Body::RequestPreVoteReply {
            term: Term(term.0 + 1),
            granted: true,
        };
        host.receive(2, term.0, grant);
        host.flush();
        assert_eq!(host.server.role(), Role::Candidate);
    };

    become_candidate(&mut host);
    lose_election(&mut host, 2);
    assert_eq!(host.server.role(), Role::PreCandidate);

    let mut without_leader = host.clone();
    become_candidate(&mut without_leader);
    assert_eq!(without_leader.server.election_timeout_us(), 2 * TIMEOUT_US);

    host.receive(2, 1, append(at(0, 0), &[], 0));
    become_candidate(&mut host);
    assert_eq!(host.server.election_timeout_us(), TIMEOUT_US);
}

#[test]
fn candidate_timeout_range_applies_and_combines_with_doubling() {
    let (min_us, max_us) = (2_000, 2_000);
    let range = Backoff::CandidateRange { min_us, max_us };
    let both = Backoff::Both { min_us, max_us };
    for (backoff, second) in [(Backoff::Redraw, TIMEOUT_US), (range, 2_000), (both, 4_000)] {
        let mut host = host(3, |config| config.backoff = backoff);
        assert_eq!(host.server.election_timeout_us(), TIMEOUT_US);

        host.time_out();
        host.flush();
        let first = if backoff == Backoff::Redraw {
            TIMEOUT_US
        } else {
            2_000
        };
        assert_eq!(host.server.election_timeout_us(), first, "{backoff:?}");
        assert_eq!(lose_election(&mut host, 2), second, "{backoff:?}");
    }
}

// A refused pre-vote is not a split vote.
#[test]
fn refused_pre_votes_do_not_trigger_backoff() {
    let mut host = host(3, |config| {
        config.backoff = Backoff::Exponential;
        config.pre_vote = true;
    });
    let pre_vote = |granted| Body::RequestPreVoteReply {
        term: Term(1),
        granted,
    };

    for _ in 0..3 {
        host.time_out();
        host.flush();
        for voter in [2, 3] {
            host.receive(voter, 0, pre_vote(false));
        }
    }

    host.time_out();
    host.flush();
    host.receive(2, 0, pre_vote(true));
    assert_eq!(host.server.role(), Role::Candidate);
    assert_eq!(host.server.election_timeout_us(), TIMEOUT_US);
}

#[test]
fn own_vote_counts_once_even_if_other_votes_arrive_first() {
    let mut host = host(5, |_| {});
    host.time_out();
    for voter in [2, 3] {
        host.receive(voter, 1, vote(true));
    }
    assert_eq!(
        host.server.role(),
        Role::Candidate,
        "the own vote is missing"
    );
    assert_eq!(host.server.votes().count(), 2);

    host.complete_write();
    assert_eq!(host.server.role(), Role::Leader);

    // Reporting the same write twice must not count the vote twice.
    let mut host = self::host(3, |_| {});
    host.server.observer_mut().enabled = true;
    host.time_out();
    let write = host.pending_writes[0].id;
    host.flush();

    host.server.written(host.now, write).expect("it was issued");
    assert_eq!(host.server.role(), Role::Candidate);
    assert_eq!(host.server.votes().count(), 1);
    let counted = |note: &&Note| matches!(note, Note::VoteCounted { votes: 1, .. });
    let notes = &host.server.observer_mut().notes;
    assert_eq!(notes.iter().filter(counted).count(), 1);
}

// Dissertation §4.2.3, checked on both sides of the boundary.
#[test]
fn stickiness_lasts_exactly_the_minimum_election_timeout() {
    let sticky = |config: &mut Config| {
        config.leader_stickiness = true;
        config.election_timeout_max_us = 3 * TIMEOUT_US;
    };
    let request = |host: &Host| host.message_from(3, 9, request_vote(at(9, 9)));

    let mut follower = host(3, sticky);
    follower.now = Time(500);
    follower.receive(2, 1, append(at(0, 0), &[], 0));
    follower.flush();
    for (time, term) in [(TIMEOUT_US + 499, 1), (TIMEOUT_US + 500, 9)] {
        let message = request(&follower);
        follower
            .server
            .receive(Time(time), message)
            .expect("a fair message");
        assert_eq!(follower.server.term().0, term, "at {time}");
    }

    let mut leader = host(3, sticky).elected();
    for (time, term) in [(TIMEOUT_US - 1, 1), (TIMEOUT_US, 9)] {
        let message = request(&leader);
        leader
            .server
            .receive(Time(time), message)
            .expect("a fair message");
        assert_eq!(leader.server.term().0, term, "at {time}");
        assert_eq!(leader.server.is_leader(), term == 1);
    }
}

// Stickiness lasts from the latest contact with a quorum. One follower out of four cannot extend
// it.
#[test]
fn leader_stickiness_is_measured_from_the_last_quorum_contact() {
    let mut leader = host(5, |config| config.leader_stickiness = true).elected();

    leader.now = Time(8_000);
    for (follower, time) in [(2, 4_000), (3, 6_000), (5, 8_000)] {
        leader.now = Time(time);
        leader.receive(follower, 1, crate::common::accepted(1));
    }

    // The leader and servers 3 and 5 form a majority, last heard from at 6 ms.
    let until = 6_000 + TIMEOUT_US;
    let message = leader.message_from(4, 9, request_vote(at(9, 9)));
    leader
        .server
        .receive(Time(until - 1), message.clone())
        .expect("fair");
    assert!(leader.server.is_leader());

    leader.server.receive(Time(until), message).expect("fair");
    assert_eq!(leader.server.term().0, 9);
}

#[test]
fn pre_vote_for_the_current_term_is_refused_as_stale() {
    let mut host = Host::start(1, 3, saved(3, &[]));
    host.server.observer_mut().enabled = true;

    let body = Body::RequestPreVote {
        term: Term(3),
        last: at(3, 3),
    };
    host.receive(2, 3, body);

    let refused = Note::PreVoteRefused {
        candidate: ServerId(2),
        term: Term(3),
        reason: VoteRefusal::StaleTerm { current: Term(3) },
    };
    assert!(host.server.observer_mut().notes.contains(&refused));
}

#[test]
fn a_forced_timeout_starts_an_election_before_the_deadline() {
    for (pre_vote, role) in [(false, Role::Candidate), (true, Role::PreCandidate)] {
        let mut host = host(3, |config| config.pre_vote = pre_vote);
        assert!(host.server.time_out(Time(TIMEOUT_US / 2)));
        assert_eq!(host.server.role(), role);
    }
}

#[test]
fn server_with_campaigning_disabled_votes_but_never_leads() {
    let mut host = host(3, |config| config.campaigns = false);
    assert_eq!(host.server.deadline(), None);
    host.server.campaign(Time(TIMEOUT_US));
    assert!(!host.server.time_out(Time(TIMEOUT_US)));
    assert_eq!(host.server.role(), Role::Follower);
    assert_eq!(host.server.term(), Term(0));

    host.receive(2, 1, request_vote(at(0, 0)));
    assert_eq!(host.server.voted_for(), Some(ServerId(2)));

    // A leader may still choose this server as a transfer target, since it does not know the
    // setting.
    host.receive(2, 1, append(at(0, 0), &[], 0));
    host.receive(2, 1, Body::TimeoutNow);
    assert_eq!(host.server.role(), Role::Follower);

    let campaigns = Config {
        campaigns: true,
        ..host.server.config().clone()
    };
    host.server.set_config(campaigns).expect("good settings");
    host.time_out();
    assert_eq!(host.server.role(), Role::Candidate);
}
