//! Tests of elections on a server whose writes are slower than its timeouts.

use raftworks_core::{Config, Role, ServerId, Term};

use crate::common::{Host, at, request_vote, saved, vote};

const TIMEOUT_US: u64 = 300_000;

fn start() -> Host {
    Host::new(Config::new(ServerId(1)), 3, saved(0, &[]), 1)
}

#[test]
fn candidate_gets_a_full_timeout_after_a_slow_vote() {
    let mut host = start();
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
    let mut host = start();
    host.receive(2, 1, request_vote(at(0, 0)));
    host.time_out();
    assert_eq!(host.flush_and_take_sent(), [(2, 1, vote(true))]);

    host.time_out();
    assert_eq!(host.server.role(), Role::Candidate);
}
