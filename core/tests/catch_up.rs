//! Tests for learner catch-up rounds (dissertation §4.2.1).
//!
//! Each round replicates the entries that the leader's log held when the round began. The learner
//! is caught up once a round takes less than an election timeout.

use raftworks_core::{CatchUp, Change, Config, Index, ServerId, Time};

use crate::common::{Host, accepted, saved};

const TIMEOUT_US: u64 = 100_000;

/// Returns a leader that has just added server 4 as a learner. Its log extends one entry past the
/// target of the first round.
fn leader() -> Host {
    let config = Config {
        election_timeout_min_us: TIMEOUT_US,
        election_timeout_max_us: TIMEOUT_US,
        heartbeat_interval_us: TIMEOUT_US / 10,
        ..Config::new(ServerId(1))
    };
    let mut host = Host::new(config, 3, saved(0, &[]), 1).elected();
    host.receive(2, 1, accepted(1));
    let learner = Change::AddLearner(ServerId(4));
    let change = host.server.change_configuration(host.now, learner);
    assert_eq!(change.expect("a change").index, Index(2));
    host.flush();
    host.receive(2, 1, accepted(2));
    host.propose(b"more");
    assert_eq!(catch_up(&host).target, Index(2));
    host
}

fn catch_up(host: &Host) -> CatchUp {
    let mut followers = host.server.followers().iter();
    let learner = followers.find(|follower| follower.id() == ServerId(4));
    learner.expect("a learner").catch_up()
}

/// Advances the clock by `delay_us` and delivers the learner's acknowledgement of `index`. Returns
/// the current round and whether catch-up is complete.
fn ack_after(host: &mut Host, index: u64, delay_us: u64) -> (u32, bool) {
    host.now = Time(host.now.0 + delay_us);
    host.receive(4, 1, accepted(index));
    let catch_up = catch_up(host);
    (catch_up.round, catch_up.done)
}

#[test]
fn fast_round_completes_catch_up_despite_newer_entries() {
    let mut host = leader();
    assert_eq!(
        ack_after(&mut host, 1, 0),
        (1, false),
        "not the whole round"
    );
    assert_eq!(ack_after(&mut host, 2, TIMEOUT_US - 1), (1, true));
}

#[test]
fn slow_round_starts_another_that_targets_the_current_log() {
    let mut host = leader();
    assert_eq!(ack_after(&mut host, 2, TIMEOUT_US), (2, false));
    assert_eq!(catch_up(&host).target, Index(3));
    host.propose(b"even more");
    assert_eq!(ack_after(&mut host, 3, TIMEOUT_US - 1), (2, true));
}

#[test]
fn slow_round_completes_catch_up_if_no_entries_remain() {
    let mut host = leader();
    assert_eq!(ack_after(&mut host, 3, 2 * TIMEOUT_US), (1, true));
}
