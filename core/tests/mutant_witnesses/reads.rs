//! Witnesses for mutants of ReadIndex and lease reads.

use raftworks_core::{Body, Index, ReadKind, ServerId};

use super::{
    ALL, chunk_offset, cluster_of, delay_snapshot, is_acknowledgment, members, three_voters,
    with_leases,
};
use crate::common::TestMessage;
use crate::common::cluster::is_among;

#[test]
fn idle_pass_reopens_round() {
    let mut cluster = three_voters(|config| config.max_messages_in_flight = 1);
    cluster.heartbeat(1);
    cluster.exchange(|message| !is_acknowledgment(message));

    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);

    // The first command fills the old leader's window, so it sends nothing for the second.
    cluster.write(1, b"x", &[]);
    cluster.write(1, b"y", &[]);

    cluster.read(1, ReadKind::Index);
    cluster.release(is_acknowledgment);
    cluster.exchange_among(&[]);
}

#[test]
fn unconfirmed_read_outlives_term() {
    let mut cluster = three_voters(|_| {});
    cluster.server(1).apply_up_to(Index(1));
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);

    cluster.read(1, ReadKind::Index);
    cluster.heartbeat(2);
    cluster.exchange_among(ALL);

    cluster.elect(1, ALL);
    cluster.heartbeat(1);
    cluster.exchange_among(ALL);
}

#[test]
fn read_reply_matches_oldest_read() {
    let is_reply = |message: &TestMessage| matches!(message.body, Body::ReadIndexReply { .. });
    let mut cluster = three_voters(|_| {});

    cluster.read(3, ReadKind::Index);
    cluster.release(|_| true);
    cluster.exchange(|message| !is_reply(message));
    let duplicates = cluster.delayed.clone();
    cluster.release(is_reply);

    cluster.write(1, b"a", &[1, 2]);
    cluster.read(3, ReadKind::Index);
    cluster.deliver(duplicates, is_reply);
    cluster.exchange_among(&[]);
}

#[test]
fn forwarded_read_uses_commit_index() {
    let mut cluster = three_voters(|_| {});
    cluster.write(1, b"a", &[1, 2]);

    // Server 2 is elected, but cannot commit because its disk stalls.
    cluster.campaign(2);
    cluster.send_without_polling(2, 3);
    cluster.send_without_polling(3, 2);
    cluster.host(2).disk_is_stalled = true;
    cluster.exchange_among(&[2, 3]);

    cluster.read(3, ReadKind::Index);
    cluster.release(|message| matches!(message.body, Body::ReadIndex { .. }));
    cluster.exchange_among(&[2, 3]);
}

#[test]
fn stale_chunk_round_echoed() {
    let mut cluster = three_voters(|_| {});
    cluster.write(1, b"a", &[1, 2]);
    cluster.take_snapshot(1);
    for _ in 0..5 {
        delay_snapshot(&mut cluster, ALL);
    }

    // The chunks arrive in server 1's next term, and the replies after it has been deposed.
    cluster.restart(1);
    cluster.elect(1, ALL);
    cluster.release(|message| chunk_offset(message).is_some());
    cluster.exchange_among(&[]);

    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"b", &[2, 3]);

    cluster.read(1, ReadKind::Index);
    cluster.release(|message| matches!(message.body, Body::InstallSnapshotReply { .. }));
    cluster.exchange_among(&[]);
}

#[test]
fn deadline_omits_read_timeout() {
    let members = members(&[1, 2, 3]).with_learners(vec![ServerId(4)]);
    let mut cluster = cluster_of(&members.expect("valid members"), |config| {
        config.max_pending_reads = 1;
    });

    // The request is lost. The learner is advanced only when its deadline passes.
    cluster.read(4, ReadKind::Index);
    for _ in 0..200 {
        cluster.heartbeat(1);
        let now = cluster.host(4).now;
        if cluster.server(4).deadline().is_some_and(|at| at <= now) {
            cluster.server(4).advance(now);
        }
        cluster.exchange_among(ALL);
    }

    let now = cluster.host(4).now;
    let read = cluster.server(4).read(now, ReadKind::Index);
    read.expect("the lost read no longer blocks others");
}

#[test]
fn old_round_starts_longer_lease() {
    let mut cluster = three_voters(with_leases);
    cluster.heartbeat(1);
    cluster.exchange(|message| !is_acknowledgment(message));

    cluster.wait(200);
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);

    for &id in ALL {
        cluster.set_config(id, |config| {
            config.election_timeout_min_us = 1_000_000;
            config.election_timeout_max_us = 2_000_000;
        });
    }

    cluster.release(is_acknowledgment);
    cluster.read(1, ReadKind::Lease);
}

#[test]
fn lease_read_before_first_commit() {
    let mut cluster = three_voters(with_leases);
    cluster.write(1, b"a", &[1, 2]);
    cluster.wait(200);

    // Server 3 rejects the first probe, which gives the new leader a lease but commits nothing.
    cluster.campaign(2);
    cluster.exchange(|message| is_among(message, &[2, 3]) && !is_acknowledgment(message));
    assert!(cluster.server(2).lease_until().is_some());

    cluster.read(2, ReadKind::Lease);
    cluster.run(&[2, 3]);
}

#[test]
fn lease_starts_one_round_late() {
    let mut cluster = three_voters(with_leases);
    cluster.heartbeat(1);
    cluster.exchange(|message| !is_acknowledgment(message));

    cluster.wait(200);
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);

    cluster.heartbeat(1);
    cluster.release(is_acknowledgment);
    cluster.read(1, ReadKind::Lease);
}

#[test]
fn enabled_lease_uses_old_rounds() {
    let mut cluster = three_voters(|_| {});
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);

    for &id in ALL {
        cluster.set_config(id, with_leases);
    }
    cluster.read(1, ReadKind::Lease);
}
