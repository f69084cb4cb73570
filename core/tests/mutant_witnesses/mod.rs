//! Shows that the mutants of `cargo xtask mutants --unseen` are harmful. Each test passes on the
//! real core and fails with the mutant of the same name.
//!
//! The tests drive whole clusters through the public API and never forge a message. The cluster
//! checks that each term has one leader, that all servers apply the same entries, that reads are
//! not stale, and that servers can restart.

mod durability;
mod elections;
mod membership;
mod reads;
mod replication;
mod snapshots;

use raftworks_core::{Body, Config, Configuration, Members, ServerId};

use crate::common::cluster::{Cluster, is_among};
use crate::common::machine::StateMachine;
use crate::common::{Host, TestMessage};

const ALL: &[u64] = &[1, 2, 3, 4, 5, 6];

/// Creates three voters and elects server 1.
fn three_voters(adjust: impl Fn(&mut Config)) -> Cluster {
    cluster_of(&members(&[1, 2, 3]), adjust)
}

/// Creates six servers with state machines and elects server 1. Servers that are not members wait
/// to be added.
fn cluster_of(members: &Members, adjust: impl Fn(&mut Config)) -> Cluster {
    let bootstrap = Configuration::from(members.clone());
    let mut cluster = Cluster::default();
    for &id in ALL {
        let mut config = Config::new(ServerId(id));
        adjust(&mut config);
        let mut host = Host::bootstrap(config, &bootstrap);
        host.machine = Some(StateMachine::default());
        cluster.hosts.push(host);
    }

    cluster.wait(150);
    cluster.elect(1, ALL);
    cluster
}

/// Has leader 1 send its snapshot to a lagging follower, and delays the chunks.
fn delay_snapshot(cluster: &mut Cluster, ids: &[u64]) {
    cluster.heartbeat(1);
    cluster.exchange(|message| is_among(message, ids) && chunk_offset(message).is_none());
}

fn members(ids: &[u64]) -> Members {
    Members::new(ids.iter().copied().map(ServerId).collect()).expect("valid members")
}

fn is_acknowledgment(message: &TestMessage) -> bool {
    matches!(message.body, Body::AppendEntriesAccepted { .. })
}

fn is_acknowledgment_from(message: &TestMessage, id: u64) -> bool {
    is_acknowledgment(message) && message.from.0 == id
}

fn chunk_offset(message: &TestMessage) -> Option<u64> {
    match message.body {
        Body::InstallSnapshot { offset, .. } => Some(offset),
        _ => None,
    }
}

fn with_leases(config: &mut Config) {
    config.leader_stickiness = true;
    config.lease_reads = true;
}

fn with_small_chunks(config: &mut Config) {
    config.snapshot_chunk_bytes = 2;
    config.max_snapshot_parts_in_flight = 1;
}

fn without_catch_up(config: &mut Config) {
    config.require_catch_up = false;
}
