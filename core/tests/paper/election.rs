//! Tests for terms, roles, election timeouts and voting (§5.1, §5.2 and §5.4.1).

use std::collections::BTreeSet;

use raftworks_core::{Config, Role, Saved, ServerId, Time};

use crate::common::{Host, accepted, append, at, rejected, request_vote, saved, vote};

fn follower() -> Host {
    Host::start(1, 3, saved(2, &[1, 2]))
}

fn candidate() -> Host {
    let mut host = Host::start(1, 3, saved(1, &[1]));
    host.time_out();
    host.flush();
    host.sent.clear();
    assert_eq!(host.server.role(), Role::Candidate);
    host
}

fn leader() -> Host {
    Host::leader(3, 2, &[1])
}

// §5.1
#[test]
fn higher_term_in_any_message_converts_to_follower() {
    let bodies = [
        request_vote(at(9, 9)),
        vote(false),
        vote(true),
        append(at(0, 0), &[], 0),
        accepted(1),
        rejected(1, at(0, 0)),
    ];
    for start in [follower, candidate, leader] {
        for body in &bodies {
            let mut host = start();
            host.receive(2, 7, body.clone());
            assert_eq!(host.server.term().0, 7, "{body:?}");
            assert_eq!(host.server.role(), Role::Follower, "{body:?}");
        }
    }
}

// §5.1: a stale request is refused with the current term, which makes the sender step down. A stale
// reply is ignored.
#[test]
fn stale_requests_are_refused_and_stale_replies_ignored() {
    let table = [
        (request_vote(at(9, 9)), Some(vote(false))),
        (append(at(0, 0), &[1], 1), Some(rejected(0, at(0, 0)))),
        (vote(true), None),
        (accepted(1), None),
        (rejected(1, at(0, 0)), None),
    ];
    for start in [follower, candidate, leader] {
        for (body, reply) in &table {
            let mut host = start();
            host.flush();
            let before = (host.server.role(), host.server.deadline());

            host.receive(2, 1, body.clone());
            assert_eq!(before, (host.server.role(), host.server.deadline()));
            assert_eq!(host.server.commit_index().0, 0, "{body:?}");
            let expected = reply.clone().map(|reply| (2, 2, reply));
            assert_eq!(
                host.flush_and_take_sent().into_iter().next(),
                expected,
                "{body:?}"
            );
        }
    }
}

// §5.2
#[test]
fn servers_start_as_followers_that_know_no_leader() {
    for disk in [Saved::default(), saved(3, &[1, 3])] {
        let mut host = Host::start(1, 3, disk);
        assert_eq!(host.server.role(), Role::Follower);
        assert_eq!(host.server.leader(), None);
        assert_eq!(
            host.flush_and_take_sent(),
            [],
            "a follower speaks when it is asked"
        );
    }
}

// §5.2
#[test]
fn a_leader_sends_each_follower_one_heartbeat_per_interval() {
    let mut host = leader();
    for follower in [2, 3] {
        host.receive(follower, 2, accepted(2));
    }

    for _ in 0..3 {
        let before = host.server.deadline().expect("a voter");
        host.server.advance(Time(before.0 - 1));
        assert_eq!(
            host.flush_and_take_sent(),
            [],
            "not before the interval ends"
        );

        host.time_out();
        let heartbeat = append(at(2, 2), &[], 2);
        let expected = [2, 3].map(|peer| (peer, 2, heartbeat.clone()));
        assert_eq!(host.flush_and_take_sent(), expected);
        let interval_us = host.server.config().heartbeat_interval_us;
        assert_eq!(host.server.deadline(), Some(before.after_us(interval_us)));
    }
}

// §5.2
#[test]
fn a_timeout_starts_an_election_with_a_vote_for_itself_and_one_request_per_peer() {
    for (start, term) in [(follower as fn() -> Host, 3), (candidate, 3)] {
        let mut host = start();
        let last = host.server.log().last();

        host.time_out();
        assert_eq!(host.server.role(), Role::Candidate);
        assert_eq!(host.server.voted_for(), Some(ServerId(1)));
        let expected = [2, 3].map(|peer| (peer, term, request_vote(last)));
        assert_eq!(host.flush_and_take_sent(), expected);
    }
}

// §5.2
#[test]
fn candidate_becomes_leader_only_with_a_majority() {
    use Role::{Candidate, Leader};
    let table: [(u64, &[bool], Role); 13] = [
        (1, &[], Leader),
        (3, &[], Candidate),
        (3, &[true], Leader),
        (3, &[true, true], Leader),
        (3, &[false, true], Leader),
        (3, &[false, false], Candidate),
        (5, &[true], Candidate),
        (5, &[true, true], Leader),
        (5, &[true, true, true, true], Leader),
        (5, &[false, true, true], Leader),
        (5, &[true, false, false], Candidate),
        (5, &[false, false, false, true], Candidate),
        (5, &[], Candidate),
    ];
    for (size, replies, role) in table {
        let mut host = Host::start(1, size, Saved::default());
        host.time_out();
        host.flush();
        for (&granted, voter) in replies.iter().zip(2..) {
            host.receive(voter, 1, vote(granted));
        }

        assert_eq!(host.server.role(), role, "{size} voters, {replies:?}");
        assert_eq!(host.server.term().0, 1);
    }
}

// §5.2
#[test]
fn one_vote_per_term_goes_to_the_first_candidate_and_can_be_repeated() {
    let table = [
        (None, 2, true),
        (None, 3, true),
        (Some(2), 2, true),
        (Some(3), 3, true),
        (Some(2), 3, false),
        (Some(3), 2, false),
    ];
    for (voted_for, candidate_id, granted) in table {
        let mut disk = saved(1, &[]);
        disk.hard_state.voted_for = voted_for.map(ServerId);
        let mut host = Host::start(1, 3, disk);

        host.receive(candidate_id, 1, request_vote(at(0, 0)));
        assert_eq!(
            host.flush_and_take_sent(),
            [(candidate_id, 1, vote(granted))]
        );
        let vote = voted_for.unwrap_or(candidate_id);
        assert_eq!(host.server.voted_for(), Some(ServerId(vote)));
    }
}

// §5.2: refusing a vote must not postpone the server's own election.
#[test]
fn only_a_granted_vote_and_a_leader_reset_the_election_timer() {
    let table = [
        (2, request_vote(at(2, 2)), true),
        (2, request_vote(at(1, 9)), false),
        (1, request_vote(at(2, 2)), false),
        (3, request_vote(at(2, 1)), false),
        (3, vote(false), false),
        (2, append(at(2, 2), &[], 0), true),
        (2, append(at(2, 9), &[], 0), true),
        (1, append(at(1, 1), &[], 0), false),
        (2, accepted(1), false),
    ];
    for (term, body, resets) in table {
        let mut host = follower();
        host.server.advance(Time(100_000));
        let before = host.server.deadline();

        let message = host.message_from(2, term, body.clone());
        host.server.receive(Time(100_000), message).expect("fair");
        assert_eq!(host.server.deadline() != before, resets, "{term} {body:?}");
    }
}

// §5.2: a higher term alone does not indicate a live leader, so a candidate's timer keeps running.
// A leader has no election timer until it steps down.
#[test]
fn a_higher_term_starts_the_election_timer_of_a_leader_only() {
    for (start, resets) in [(candidate as fn() -> Host, false), (leader, true)] {
        let mut host = start();
        let before = host.server.deadline();
        host.receive(2, 9, request_vote(at(0, 0)));
        assert_eq!(host.server.role(), Role::Follower);
        assert_eq!(host.server.deadline() != before, resets);
    }
}

// §5.2
#[test]
fn a_candidate_that_hears_from_a_leader_of_its_term_or_a_later_one_follows_it() {
    for term in [2, 3] {
        let mut host = candidate();
        host.receive(2, term, append(at(1, 1), &[], 0));
        assert_eq!(host.server.role(), Role::Follower);
        assert_eq!(host.server.leader(), Some(ServerId(2)));
        assert_eq!(host.server.term().0, term);
        assert_eq!(host.flush_and_take_sent(), [(2, term, accepted(1))]);
    }
}

/// Returns settings with exactly ten possible election timeouts, 10 to 19 µs.
fn ten_ticks(id: u64) -> Config {
    Config {
        election_timeout_min_us: 10,
        election_timeout_max_us: 19,
        heartbeat_interval_us: 1,
        ..Config::new(ServerId(id))
    }
}

// §5.2
#[test]
fn election_timeouts_are_rerandomized_over_the_whole_range() {
    let mut host = Host::new(ten_ticks(1), 3, Saved::default(), 7);
    let mut as_follower = BTreeSet::new();
    for term in 1..=500 {
        host.receive(2, term, append(at(0, 0), &[], 0));
        as_follower.insert(host.server.election_timeout_us());
    }

    let mut as_candidate = BTreeSet::new();
    for _ in 0..500 {
        host.time_out();
        as_candidate.insert(host.server.election_timeout_us());
    }

    assert_eq!(as_follower, (10..=19).collect());
    assert_eq!(as_candidate, (10..=19).collect());
}

// §5.2: in most cases a single server times out first.
#[test]
fn servers_rarely_tie_for_the_earliest_timeout() {
    let mut hosts = [1, 2, 3, 4, 5].map(|id| Host::new(ten_ticks(id), 5, Saved::default(), id));
    let mut shared = 0;
    for _ in 0..1_000 {
        let mut timeouts = hosts.each_mut().map(|host| {
            host.time_out();
            host.server.election_timeout_us()
        });
        timeouts.sort_unstable();
        shared += u32::from(timeouts[0] == timeouts[1]);
    }
    assert!(shared <= 300, "{shared} of 1000 rounds");
}

// §5.4.1
#[test]
fn vote_request_carries_the_last_log_position() {
    for (log, last) in [
        (&[1_u64] as &[u64], at(1, 1)),
        (&[1, 2], at(2, 2)),
        (&[], at(0, 0)),
    ] {
        let mut host = Host::start(1, 2, saved(2, log));
        host.time_out();
        assert_eq!(host.flush_and_take_sent(), [(2, 3, request_vote(last))]);
    }
}

// §5.4.1: the later last term wins; with equal terms, the longer log.
#[test]
fn votes_go_to_logs_that_are_at_least_as_up_to_date() {
    let table: [(&[u64], _, bool); 10] = [
        (&[1], at(1, 1), true),
        (&[1], at(1, 2), true),
        (&[1, 1], at(1, 1), false),
        (&[1], at(2, 1), true),
        (&[1], at(2, 2), true),
        (&[1, 1], at(2, 1), true),
        (&[2], at(1, 1), false),
        (&[2], at(1, 2), false),
        (&[2, 2], at(1, 1), false),
        (&[], at(0, 0), true),
    ];
    for (log, last, granted) in table {
        let mut host = Host::start(1, 2, saved(2, log));
        host.receive(2, 3, request_vote(last));
        let reply = (2, 3, vote(granted));
        assert_eq!(
            host.flush_and_take_sent(),
            [reply],
            "{log:?} asked by {last:?}"
        );
    }
}
