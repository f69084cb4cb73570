//! Tests for learner catch-up rounds (dissertation §4.2.1).
//!
//! Each round replicates the entries that the leader's log held when the round began. The learner
//! is caught up once a round takes less than an election timeout.

use raftworks_core::{CatchUp, Change, ChangeRefusal, Config, Index, ServerId, Time};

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
    host.server
        .followers()
        .iter()
        .find(|follower| follower.id() == ServerId(4))
        .expect("a learner")
        .catch_up()
}

/// Advances the clock by `delay_us` and delivers the learner's acknowledgment of `index`. Returns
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

/// Lets `duration_us` pass, with a heartbeat timeout and then `respond` after each interval.
fn run_for(host: &mut Host, duration_us: u64, respond: impl Fn(&mut Host)) {
    let end = host.now.after_us(duration_us);
    while host.now < end {
        host.time_out();
        respond(host);
    }
}

fn is_promotable(host: &Host) -> bool {
    let promotion = Change::AddVoter(ServerId(4));
    match host
        .server
        .clone()
        .change_configuration(host.now, promotion)
    {
        Ok(_) => true,
        Err(ChangeRefusal::NotCaughtUp { .. }) => false,
        Err(other) => panic!("{other}"),
    }
}

#[test]
fn silent_learner_is_not_promoted_until_it_replies_again() {
    let mut host = leader();
    ack_after(&mut host, 3, 0);
    assert!(is_promotable(&host));

    // The refusal does not depend on the heartbeat timer having fired.
    let mut paused = host.clone();
    paused.now = paused.now.after_us(TIMEOUT_US);
    assert!(!is_promotable(&paused));

    run_for(&mut host, TIMEOUT_US, |_| {});
    assert!(!is_promotable(&host));

    assert_eq!(ack_after(&mut host, 3, 0), (1, true));
    assert!(is_promotable(&host));
}

#[test]
fn learner_that_replies_but_falls_behind_is_not_promoted() {
    let mut host = leader();
    ack_after(&mut host, 3, 0);

    host.propose(b"never stored");
    run_for(&mut host, 2 * TIMEOUT_US, |host| {
        host.receive(4, 1, accepted(3));
    });
    assert!(!is_promotable(&host));
}

#[test]
fn learner_that_trails_a_busy_leader_stays_promotable() {
    let mut host = leader();
    ack_after(&mut host, 3, 0);
    run_for(&mut host, 3 * TIMEOUT_US, |host| {
        let last = host.propose(b"new").index.0;
        // A learner that trails by only one entry would always reach its previous target.
        host.receive(4, 1, accepted((last - 3).max(3)));
        assert!(is_promotable(host));
    });
}
