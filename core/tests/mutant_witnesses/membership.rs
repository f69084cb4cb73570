//! Witnesses for mutants of membership changes and quorums.

use raftworks_core::{Body, Change, Config, Leave, Quorums, ServerId};

use super::{
    ALL, chunk_offset, cluster_of, delay_snapshot, is_acknowledgment_from, members, three_voters,
    without_catch_up,
};
use crate::common::cluster::is_among;
use crate::common::{Host, voters};

#[test]
fn outgoing_voters_not_asked() {
    let mut cluster = three_voters(without_catch_up);
    let members = members(&[4, 5, 6]);
    let leave = Leave::OnRequest;
    cluster.change(1, Change::Replace { members, leave });
    cluster.run(ALL);

    let survivors = &ALL[1..];
    cluster.run(survivors);
    let leader = cluster.leader_among(survivors);
    cluster.write(leader, b"a", survivors);
    cluster.assert_state(leader, "a");
}

#[test]
fn inherited_joint_never_left() {
    let mut cluster = three_voters(without_catch_up);
    let members = members(&[2, 3, 4]);
    let leave = Leave::Automatic;
    cluster.change(1, Change::Replace { members, leave });

    // The followers learn that the joint configuration is committed, but miss the next entry.
    cluster.exchange(|message| match &message.body {
        Body::AppendEntries { entries, .. } => entries.iter().all(|entry| entry.index.0 <= 2),
        _ => true,
    });

    cluster.elect(2, &[2, 3, 4]);
    cluster.write(2, b"a", &[2, 3, 4]);
    cluster.run(&[2, 3, 4]);
    let is_joint = cluster.server(2).configuration().is_joint();
    assert!(!is_joint, "the membership change never finishes");
}

#[test]
fn aborted_transfer_stays_joint() {
    let mut cluster = three_voters(without_catch_up);
    let members = members(&[1, 2, 4]);
    let leave = Leave::Automatic;
    cluster.change(1, Change::Replace { members, leave });

    let now = cluster.host(1).now;
    let started = cluster.server(1).transfer_leadership(now, ServerId(3));
    started.expect("an eligible target");

    cluster.run(&[1, 2, 4]);
    let is_joint = cluster.server(1).configuration().is_joint();
    assert!(!is_joint, "the membership change never finishes");
}

#[test]
fn new_commit_quorum_unchecked() {
    let mut cluster = three_voters(|_| {});
    let change = Change::SetQuorums(Quorums {
        election: 3,
        commit: 1,
    });
    let now = cluster.host(1).now;

    // The leader may refuse the change, but must not lose what it commits.
    let _ = cluster.server(1).change_configuration(now, change);
    cluster.write(1, b"a", &[]);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn large_quorum_needs_one_more() {
    let mut cluster = three_voters(without_catch_up);
    let ids: Vec<u64> = (1..=17).collect();
    let majority = &ids[..9];
    for &id in &majority[ALL.len()..] {
        let config = Config::new(ServerId(id));
        cluster.hosts.push(Host::bootstrap(config, &voters(3)));
    }

    let members = members(&ids);
    let leave = Leave::Automatic;
    cluster.change(1, Change::Replace { members, leave });
    cluster.propose(1, b"a");

    for _ in 0..100 {
        cluster.heartbeat(1);
        for &id in majority {
            let messages = cluster.poll(id);
            cluster.deliver(messages, |message| is_among(message, majority));
        }
    }
    cluster.assert_state(1, "a");
}

#[test]
fn first_truncated_configuration_stays() {
    let mut cluster = three_voters(|_| {});
    cluster.change(1, Change::Remove(ServerId(3)));
    cluster.exchange_among(&[]);

    cluster.elect(2, &[2, 3]);
    cluster.run(ALL);

    cluster.elect(1, ALL);
    cluster.write(1, b"a", &[1, 3]);
    cluster.run(&[1, 3]);
    cluster.assert_state(1, "a");
}

#[test]
fn kept_log_loses_configurations() {
    let mut cluster = three_voters(|_| {});
    cluster.write(1, b"a", &[1, 2]);
    cluster.take_snapshot(1);
    delay_snapshot(&mut cluster, ALL);
    cluster.release(|message| chunk_offset(message).is_none());
    cluster.exchange_among(&[1, 3]);

    for id in [2, 3] {
        cluster.change(1, Change::Remove(ServerId(id)));
        cluster.exchange_among(&[1, 3]);
    }
    cluster.write(1, b"b", &[]);

    // Server 3 forgets its commit index, so it installs the delayed snapshot.
    cluster.restart(3);
    cluster.release(|message| chunk_offset(message).is_some());
    cluster.run(&[2, 3]);
}

#[test]
fn uncommitted_removal_reported() {
    let mut cluster = cluster_of(&members(&[1, 2, 3, 4, 5]), |_| {});
    cluster.change(1, Change::Remove(ServerId(5)));
    cluster.exchange_among(&[1, 5]);
    let is_shut_down = cluster.server(5).was_removed();

    // The next leader overwrites the removal. Then two of the five voters fail.
    cluster.elect(2, &[2, 3, 4]);
    cluster.assert_available(if is_shut_down { &[2, 3] } else { &[2, 3, 5] });
}

#[test]
fn catch_up_clock_not_restarted() {
    let mut cluster = three_voters(|_| {});
    cluster.change(1, Change::AddLearner(ServerId(4)));
    cluster.run(&[1, 2, 3]);

    // After a slow first round, the learner is never more than one command behind.
    for _ in 0..100 {
        cluster.heartbeat(1);
        cluster.exchange(|message| !is_acknowledgment_from(message, 4));
        cluster.propose(1, b"a");
        cluster.release(|message| is_acknowledgment_from(message, 4));
    }

    cluster.change(1, Change::AddVoter(ServerId(4)));
}
