//! Witnesses for mutants of voting, campaigning and leadership transfer.

use raftworks_core::{Change, Quorums, ReadKind, ServerId};

use super::{ALL, cluster_of, members, three_voters, with_leases};
use crate::common::cluster::{is_among, is_vote};

#[test]
fn vote_in_known_term_not_persisted() {
    let mut cluster = three_voters(|_| {});
    cluster.campaign(2);
    cluster.campaign(3);

    // Server 1 learns of term 2 from a rejected heartbeat, before it is asked for its vote.
    cluster.heartbeat(1);
    cluster.exchange(|message| !is_vote(message));
    cluster.release(|message| is_among(message, &[1, 2]));
    cluster.exchange(is_vote);
    assert!(cluster.server(2).is_leader());

    cluster.restart(1);
    cluster.release(|message| is_among(message, &[1, 3]));
    cluster.exchange(is_vote);
}

#[test]
fn slow_vote_times_out() {
    let mut cluster = three_voters(|config| config.campaigns = config.id.0 != 3);

    // Server 1 is down, and each write of server 2 takes 400 ms.
    cluster.host(2).disk_is_stalled = true;
    let mut busy_ms = 0;
    for _ in 0..1000 {
        cluster.wait(10);
        if !cluster.host(2).pending_writes.is_empty() {
            busy_ms += 10;
            if busy_ms % 400 == 0 {
                cluster.host(2).complete_write();
            }
        }

        let now = cluster.host(2).now;
        cluster.server(2).advance(now);
        cluster.exchange_among(&[2, 3]);
    }

    assert_eq!(cluster.leader_among(&[2, 3]), 2);
}

#[test]
fn election_ignores_custom_quorum() {
    let members = members(&[1, 2, 3]).with_quorums(Quorums {
        election: 3,
        commit: 1,
    });
    let mut cluster = cluster_of(&members.expect("valid members"), |_| {});

    cluster.write(1, b"a", &[]);
    cluster.campaign(2);
    cluster.exchange_among(&[2, 3]);
}

#[test]
fn pre_vote_wakes_no_learner() {
    let members = members(&[1, 2, 4]).with_learners(vec![ServerId(3)]);
    let mut cluster = cluster_of(&members.expect("valid members"), |config| {
        config.pre_vote = true;
    });

    // Only server 1 has the promotion, and only the learner gets the next leader's entry.
    cluster.change(1, Change::AddVoter(ServerId(3)));
    cluster.exchange_among(&[]);
    cluster.campaign(2);
    cluster.exchange(|message| {
        is_among(message, &[2, 3]) || (is_among(message, &[2, 4]) && is_vote(message))
    });

    cluster.assert_available(&[1, 3, 4]);
}

#[test]
fn requested_election_is_a_transfer() {
    let mut cluster = three_voters(with_leases);
    for _ in 0..4 {
        cluster.heartbeat(1);
        cluster.exchange_among(&[1, 2]);
    }

    cluster.campaign(3);
    cluster.exchange_among(&[2, 3]);
    if cluster.server(3).is_leader() {
        cluster.write(3, b"a", &[2, 3]);
    }

    cluster.read(1, ReadKind::Lease);
}

#[test]
fn ineligible_target_takes_over() {
    let mut cluster = three_voters(|config| config.campaigns = config.id.0 != 3);
    cluster.write(1, b"a", ALL);

    // The leader cannot know that server 3 must never lead.
    let now = cluster.host(1).now;
    let started = cluster.server(1).transfer_leadership(now, ServerId(3));
    started.expect("a target that appears eligible");

    cluster.run(ALL);
    assert_eq!(cluster.leader_among(ALL), 1);
}

#[test]
fn campaigns_not_switched_back_on() {
    let mut cluster = three_voters(|config| config.campaigns = config.id.0 == 1);

    // Server 1 fails, and the operator lets the others campaign.
    for id in [2, 3] {
        cluster.set_config(id, |config| config.campaigns = true);
    }
    cluster.assert_available(&[2, 3]);
}
