//! Invariants that Raft's safety properties do not imply, but that a service depends on.

use proptest::collection::vec;
use proptest::prelude::*;
use raftworks_core::{
    Body, Change, ChangeRefusal, Config, Index, Leave, Members, ProposeRefusal, Quorums, ReadKind,
    ReadRefusal, ServerId, Time,
};

use crate::common::cluster::Cluster;
use crate::common::{Host, TestMessage, accepted, append, at, saved};
use crate::snapshots::{chunk_of, snapshot};

const ALL: &[u64] = &[1, 2, 3];

/// Returns three servers, of which the first leads and has heard only from `reachable`.
fn cluster(reachable: &[u64], adjust: impl Fn(&mut Config)) -> Cluster {
    let mut cluster = Cluster::new(0, &[&[], &[], &[]], adjust);
    cluster.campaign_until(1, 1, reachable);
    cluster.heartbeat_among(1, reachable);
    cluster
}

/// Takes a snapshot, unless nothing has been applied since the last.
fn compact(host: &mut Host, size_bytes: u64) {
    let _ = host
        .server
        .snapshot_taken(host.server.last_applied(), size_bytes);
    host.flush();
}

/// Returns the size of the commands or the snapshot chunk in `message`.
pub(crate) fn data_bytes(message: &TestMessage) -> usize {
    match &message.body {
        Body::AppendEntries { entries, .. } => entries
            .iter()
            .filter_map(|entry| entry.command())
            .map(Vec::len)
            .sum(),
        Body::InstallSnapshot { data, .. } => data.len(),
        _ => 0,
    }
}

fn change(cluster: &mut Cluster, change: Change) -> Result<(), ChangeRefusal> {
    cluster
        .host(1)
        .server
        .change_configuration(Time(0), change)?;
    cluster.heartbeat_among(1, ALL);
    Ok(())
}

fn any_change() -> impl Strategy<Value = Change> {
    (0..6, 1..=3_u64).prop_map(|(kind, number)| {
        let id = ServerId(number);
        match kind {
            0 => Change::AddVoter(id),
            1 => Change::AddLearner(id),
            2 => Change::Remove(id),
            3 => Change::SetAddress(id, "address".into()),
            4 => Change::SetQuorums(Quorums {
                election: 2,
                commit: 3,
            }),
            _ => Change::Replace {
                members: Members::new((1..=number).map(ServerId).collect()).unwrap(),
                leave: Leave::Automatic,
            },
        }
    })
}

/// Generates valid settings with tiny limits.
fn any_config() -> impl Strategy<Value = Config> {
    (vec(1..4_u32, 7), vec(0..6_u64, 4))
        .prop_map(|(positive, any)| Config {
            max_entries_per_message: positive[0].into(),
            max_messages_in_flight: positive[1],
            max_bytes_in_flight: positive[2].into(),
            max_uncommitted_entries: positive[3].into(),
            max_log_entries: positive[4].into(),
            snapshot_chunk_bytes: positive[5].into(),
            max_snapshot_parts_in_flight: positive[6],
            max_bytes_per_message: any[0],
            max_uncommitted_bytes: any[1],
            max_trailing_bytes: any[2],
            trailing_entries: any[3],
            ..Config::recommended(ServerId(1))
        })
        .prop_filter("invalid", |config| config.check().is_ok())
}

proptest! {
    #[test]
    fn silent_follower_is_sent_bounded_data_and_one_snapshot(
        has_answered: bool,
        command_bytes in 1..16_000_usize,
        snapshot_bytes in 0..300_000_u64,
        snapshot_every in 1..120_u32,
    ) {
        let mut cluster = cluster(if has_answered { ALL } else { &[1, 2] }, |config| {
            config.max_bytes_per_message = 64 << 10;
            config.max_bytes_in_flight = 64 << 10;
        });

        let mut bytes = 0;
        for step in 1..80 {
            let leader = cluster.host(1);
            leader.propose(&vec![0; command_bytes]);
            if step % snapshot_every == 0 {
                compact(leader, snapshot_bytes);
            }
            leader.time_out();
            let unanswered = leader.sent.iter().filter(|message| message.to.0 == 3);
            bytes += unanswered.map(data_bytes).sum::<usize>();
            cluster.exchange_among(&[1, 2]);
        }
        // One window of entries, and one of chunks.
        prop_assert!(bytes < 450 << 10, "{bytes}");

        for _ in 0..3 {
            cluster.heartbeat_among(1, ALL);
        }
        prop_assert_eq!(cluster.host(3).server.last_applied(), Index(80));
        prop_assert!(cluster.host(3).restored.len() <= 1);
    }

    #[test]
    fn every_snapshot_that_a_restart_needs_is_in_use(
        steps in vec((0..10, 1..6_u64, 0..3_u64), 0..80),
    ) {
        let mut host = Host::start(2, 3, saved(1, &[1; 5]));
        let mut term = 1;
        for (kind, index, offset) in steps {
            match kind {
                0 => term += 1,
                1 => host = Host::start(2, 3, host.disk),
                2 => host.receive(1, term, append(at(1, index), &[], offset)),
                3 => drop(host.server.snapshot_taken(Index(index), 3)),
                4 => drop(host.persist_next_write()),
                5 => drop(host.report_write(0)),
                _ => host.receive(1, term, chunk_of(&snapshot(1, index, 3), offset, 1)),
            }

            let restarted = Host::start(2, 3, host.disk.clone()).server;
            let resumed = restarted.incoming_snapshot().map(|(snapshot, _)| snapshot);
            for needed in resumed.into_iter().chain(restarted.snapshot()) {
                prop_assert!(host.server.snapshots_in_use().any(|used| used == needed));
            }
        }
    }

    #[test]
    fn valid_settings_allow_progress(configs in vec(any_config(), 1..4)) {
        let mut cluster = cluster(ALL, |_| {});
        for config in configs {
            for &id in ALL {
                let config = Config { id: ServerId(id), ..config.clone() };
                cluster.host(id).server.set_config(config).unwrap();
            }

            for _ in 0..5 {
                let leader = cluster.host(1);
                if let Err(refusal) = leader.server.propose(leader.now, vec![0]) {
                    prop_assert_eq!(refusal.reason, ProposeRefusal::LogFull);
                    compact(leader, 5);
                    leader.propose(&[0]);
                }
                cluster.exchange_among(&[1, 2]);
            }

            compact(cluster.host(1), 5);
            for _ in 0..5 {
                cluster.heartbeat_among(1, ALL);
            }
            let last = cluster.host(1).server.log().last().index;
            prop_assert_eq!(cluster.host(3).server.last_applied(), last);
        }
    }

    #[test]
    fn repeated_change_has_no_effect(changes in vec(any_change(), 1..8)) {
        let mut cluster = cluster(ALL, |config| config.require_catch_up = false);
        for next in changes {
            if change(&mut cluster, next.clone()).is_err() || !cluster.host(1).server.is_leader() {
                continue;
            }

            let members = cluster.host(1).server.configuration().members().unwrap().clone();
            let voters = members.voters().iter().copied().map(Change::AddVoter);
            let learners = members.learners().iter().copied().map(Change::AddLearner);
            for repeated in voters.chain(learners).chain([next]) {
                prop_assert_eq!(change(&mut cluster, repeated), Err(ChangeRefusal::NoEffect));
            }
        }
    }
}

#[test]
fn replies_from_before_a_removal_are_ignored() {
    let mut cluster = cluster(ALL, |_| {});
    change(&mut cluster, Change::Remove(ServerId(3))).unwrap();
    *cluster.host(3) = Host::start(3, 3, saved(0, &[]));
    let old = cluster.delivered.clone();

    let leader = cluster.host(1);
    leader
        .server
        .change_configuration(leader.now, Change::AddLearner(ServerId(3)))
        .unwrap();
    for reply in old.into_iter().filter(|message| message.from.0 == 3) {
        leader.receive(3, 1, reply.body);
    }

    cluster.heartbeat_among(1, ALL);
    assert_eq!(cluster.host(3).server.log().last(), at(1, 3));
}

#[test]
fn held_replies_never_silence_a_slow_follower() {
    // Acknowledgments of entries can be merged, but those of chunks cannot.
    for request in [append(at(1, 1), &[], 0), chunk_of(&snapshot(1, 9, 3), 0, 1)] {
        let mut host = Host::new(Config::recommended(ServerId(2)), 3, saved(1, &[]), 2);
        host.receive(1, 1, append(at(0, 0), &[1], 0));
        for _ in 0..4200 {
            host.receive(1, 1, request.clone());
        }

        host.now = Time(1_000_000);
        host.receive(1, 1, append(at(1, 1), &[1], 0));
        assert_eq!(host.take_sent(), [(1, 1, accepted(0))]);
        if matches!(request, Body::AppendEntries { .. }) {
            assert_eq!(host.flush_and_take_sent().pop(), Some((1, 1, accepted(2))));
        }
    }
}

#[test]
fn lowered_read_timeout_applies_to_every_read() {
    let mut host = Host::leader(3, 1, &[]);
    let earlier = host.server.read(host.now, ReadKind::Index).unwrap();

    let config = Config {
        read_timeout_us: 100,
        ..Config::new(ServerId(1))
    };
    host.server.set_config(config).unwrap();
    let later = host.server.read(host.now, ReadKind::Index).unwrap();

    host.time_out();
    assert_eq!(host.now, Time(100));
    assert_eq!(
        host.reads,
        [earlier, later].map(|read| (read, Err(ReadRefusal::TimedOut)))
    );
}
