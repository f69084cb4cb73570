//! Tests for heartbeat rounds, which confirm reads and leases.
//!
//! Every request from a leader carries a round number, and the reply echoes it. This tells the
//! leader how recently each follower recognized it.

use raftworks_core::{
    Body, Config, Configuration, Index, Members, ReadKind, ReadRefusal, ReadStatus, Round,
    ServerId, Time,
};

use crate::common::{Bytes, Host, saved};

const TIMEOUT_US: u64 = 100_000;
const HEARTBEAT_US: u64 = 10_000;

fn leader(voters: u64, learners: &[u64]) -> Host {
    let config = Config {
        election_timeout_min_us: TIMEOUT_US,
        election_timeout_max_us: TIMEOUT_US,
        heartbeat_interval_us: HEARTBEAT_US,
        leader_stickiness: true,
        lease_reads: true,
        max_clock_drift_ppm: 0,
        ..Config::new(ServerId(1))
    };
    let members = Members::new((1..=voters).map(ServerId).collect()).and_then(|members| {
        members.with_learners(learners.iter().copied().map(ServerId).collect())
    });
    let configuration = Configuration::from(members.expect("members"));
    Host::with_configuration(config, configuration, saved(0, &[]), 1).elected()
}

/// Returns the round of the latest AppendEntries request.
fn round(host: &Host) -> Round {
    host.sent
        .iter()
        .rev()
        .find_map(|message| match message.body {
            Body::AppendEntries { round, .. } => Some(round),
            _ => None,
        })
        .expect("a question")
}

fn ack_of(round: Round) -> Body<Bytes> {
    Body::AppendEntriesAccepted {
        match_index: Index(1),
        round,
    }
}

/// Sends the next heartbeat and returns the round that it starts.
fn heartbeat(host: &mut Host) -> Round {
    host.time_out();
    host.flush();
    round(host)
}

// Dissertation §6.4.1: a lease starts when the request was sent, not when the reply arrived.
#[test]
fn lease_starts_when_the_acknowledged_round_was_sent() {
    let mut host = leader(3, &[]);
    let first = heartbeat(&mut host);
    let second = heartbeat(&mut host);
    let third = heartbeat(&mut host);
    assert_eq!(host.server.lease_until(), None);

    for (round, began) in [(first, 1), (third, 3), (second, 3)] {
        host.receive(2, 1, ack_of(round));
        let until = began * HEARTBEAT_US + TIMEOUT_US;
        assert_eq!(host.server.lease_until(), Some(Time(until)), "{round:?}");
    }
}

// The leader eventually forgets unacknowledged rounds, so only a more recent one can start a lease.
#[test]
fn only_recent_unacknowledged_rounds_can_start_a_lease() {
    let mut host = leader(3, &[]);
    let rounds: Vec<Round> = (0..200).map(|_| heartbeat(&mut host)).collect();

    host.receive(2, 1, ack_of(rounds[0]));
    assert_eq!(host.server.lease_until(), None);

    for index in [150, 199] {
        host.receive(2, 1, ack_of(rounds[index]));
        let until = (index as u64 + 1) * HEARTBEAT_US + TIMEOUT_US;
        assert_eq!(host.server.lease_until(), Some(Time(until)));
    }
}

// Learners receive heartbeats too, but their replies neither confirm nor delay a read.
#[test]
fn learner_replies_neither_confirm_nor_delay_reads() {
    let mut host = leader(3, &[4, 5]);
    host.receive(2, 1, ack_of(Round(0)));
    let read = host.server.read(host.now, ReadKind::Index).expect("a read");
    host.flush();
    let sent_round = round(&host);

    for learner in [4, 5] {
        host.receive(learner, 1, ack_of(sent_round));
    }
    let missing = [2, 3].map(ServerId).to_vec();
    let waits = ReadStatus::NeedsQuorum {
        round: sent_round,
        missing,
    };
    assert_eq!(host.server.read_status(read), waits);

    host.receive(3, 1, ack_of(sent_round));
    assert_eq!(host.reads, [(read, Ok(Index(1)))]);
}

// A reply to an earlier round does not confirm a later one, and duplicate replies count once.
#[test]
fn read_needs_distinct_acks_of_its_own_round() {
    let mut host = leader(5, &[]);
    let early = heartbeat(&mut host);
    let read = host.server.read(host.now, ReadKind::Index).expect("a read");
    host.flush();
    let sent_round = round(&host);

    for (follower, round) in [
        (3, early),
        (4, early),
        (5, early),
        (2, sent_round),
        (2, sent_round),
    ] {
        host.receive(follower, 1, ack_of(round));
    }
    assert_eq!(host.reads, []);

    host.receive(5, 1, ack_of(sent_round));
    assert_eq!(host.reads, [(read, Ok(Index(1)))]);
}

// One round confirms all the reads that arrived before it was sent.
#[test]
fn concurrent_reads_share_a_round() {
    let mut host = leader(3, &[]);
    let before = heartbeat(&mut host);

    let read = |host: &mut Host| host.server.read(host.now, ReadKind::Index).expect("a read");
    let together = [read(&mut host), read(&mut host)];
    host.flush();
    let later = read(&mut host);

    let waits = |host: &Host, read| match host.server.read_status(read) {
        ReadStatus::NeedsQuorum { round, .. } => round,
        other => panic!("{other:?}"),
    };
    assert_eq!(together.map(|read| waits(&host, read)), [before.next(); 2]);
    assert_eq!(waits(&host, later), before.next().next());
}

/// Returns a leader that holds a lease, and the time at which the lease expires.
fn lease() -> (Host, Time) {
    let mut host = leader(3, &[]);
    let sent_round = heartbeat(&mut host);
    host.receive(2, 1, ack_of(sent_round));
    let until = host.server.lease_until().expect("a lease");
    (host, until)
}

#[test]
fn lease_expiry_is_exclusive() {
    let (mut host, until) = lease();
    let last = Time(until.0 - 1);
    assert!(host.server.read(last, ReadKind::Lease).is_ok());
    let late = host.server.read(until, ReadKind::Lease);
    assert_eq!(late, Err(ReadRefusal::LeaseExpired));
}

#[test]
fn lease_is_dropped_on_transfer_or_when_disabled() {
    let (mut host, _) = lease();
    let mut config = host.server.config().clone();
    config.lease_reads = false;
    host.server.set_config(config).expect("settings");
    assert_eq!(host.server.lease_until(), None);

    let (mut host, _) = lease();
    // Server 3 has not acknowledged anything, so it is not sent TimeoutNow yet.
    let result = host.server.transfer_leadership(host.now, ServerId(3));
    result.expect("a transfer");
    assert_eq!(host.server.lease_until(), None);
}
