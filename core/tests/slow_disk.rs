//! Tests of elections and `check_disk` on a server whose writes are slower than its timeouts.

use raftworks_core::{Config, Role, ServerId, Term};

use crate::common::{Host, accepted, at, request_vote, saved, vote};

const TIMEOUT_US: u64 = 300_000;

fn start(check_disk: bool) -> Host {
    let config = Config {
        check_disk,
        ..Config::new(ServerId(1))
    };
    Host::new(config, 3, saved(0, &[]), 1)
}

/// Proposes an entry that the leader never persists, and that `followers` keep acknowledging from
/// `delay_us` later. Returns the number of whole election timeouts until the leader steps down, or
/// `None` if it has not after 20.
fn stall(leader: &mut Host, followers: &[u64], delay_us: u64) -> Option<u64> {
    let (since, position) = (leader.now, leader.propose(b"x"));
    while leader.server.is_leader() {
        if leader.now > since.after_us(20 * TIMEOUT_US) {
            return None;
        }
        if leader.now >= since.after_us(delay_us) {
            for &follower in followers {
                leader.receive(follower, position.term.0, accepted(position.index.0));
            }
        }
        leader.time_out();
    }
    Some((leader.now.0 - since.0) / TIMEOUT_US)
}

#[test]
fn stalled_leader_steps_down_promptly_only_for_a_faster_quorum() {
    let timeouts = |check_disk, followers: &[u64], delay_us| {
        stall(&mut start(check_disk).elected(), followers, delay_us)
    };
    assert_eq!(timeouts(true, &[2, 3], 0), Some(1));
    assert_eq!(timeouts(true, &[2], 0), Some(8), "its vote is needed");
    assert_eq!(timeouts(true, &[2, 3], 200_000), Some(8), "all are slow");
    assert_eq!(timeouts(false, &[2, 3], 0), None);
}

#[test]
fn stalled_leader_delays_its_next_election_until_another_server_leads() {
    let mut host = start(true).elected();
    for factor in [8, 16, 32, 64, 64] {
        stall(&mut host, &[2, 3], 0);
        let range = factor * TIMEOUT_US / 2..=factor * TIMEOUT_US;
        assert!(range.contains(&host.server.election_timeout_us()));
        host = host.elected();
    }
    let term = host.server.term().0 + 1;
    host.receive(2, term, crate::common::append(at(0, 0), &[], 0));
    host = host.elected();
    stall(&mut host, &[2, 3], 0);
    assert!(host.server.election_timeout_us() <= 8 * TIMEOUT_US);
}

#[test]
fn candidate_gets_a_full_timeout_after_a_slow_vote() {
    let mut host = start(false);
    for _ in 0..3 {
        host.time_out();
    }
    assert_eq!(host.server.term(), Term(1));
    host.now = raftworks_core::Time(host.server.timer().expect("a timer").0 - 1);
    host.flush();
    assert!(host.server.timer() >= Some(host.now.after_us(TIMEOUT_US / 2)));
    host.receive(2, 1, vote(true));
    assert!(host.server.is_leader());
}

#[test]
fn voter_does_not_campaign_while_its_vote_is_being_written() {
    let mut host = start(false);
    host.receive(2, 1, request_vote(at(0, 0)));
    host.time_out();
    assert_eq!(host.flush_and_take_sent(), [(2, 1, vote(true))]);
    host.time_out();
    assert_eq!(host.server.role(), Role::Candidate);
}
