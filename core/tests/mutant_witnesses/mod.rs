//! Shows that the mutants of `cargo xtask mutants --unseen` are harmful. Each test passes on the
//! real core and fails with the mutant of the same name.
//!
//! The tests drive whole clusters through the public API and never forge a message. The cluster
//! checks that each term has one leader, that all servers apply the same entries, that reads are
//! not stale, and that servers can restart.

mod cluster;
mod durability;
mod elections;
mod membership;
mod node;
mod reads;
mod replication;
mod snapshots;

use raftworks_core::{Body, Config, Members, Message, ServerId};

type Bytes = Vec<u8>;

const ALL: &[u64] = &[1, 2, 3, 4, 5, 6];

fn members(ids: &[u64]) -> Members {
    Members::new(ids.iter().copied().map(ServerId).collect()).expect("valid members")
}

fn is_among(message: &Message<Bytes>, ids: &[u64]) -> bool {
    ids.contains(&message.from.0) && ids.contains(&message.to.0)
}

fn is_vote(message: &Message<Bytes>) -> bool {
    matches!(
        message.body,
        Body::RequestVote { .. } | Body::RequestVoteReply { .. }
    )
}

fn is_acknowledgment(message: &Message<Bytes>) -> bool {
    matches!(message.body, Body::AppendEntriesAccepted { .. })
}

fn is_acknowledgment_from(message: &Message<Bytes>, id: u64) -> bool {
    is_acknowledgment(message) && message.from.0 == id
}

fn chunk_offset(message: &Message<Bytes>) -> Option<u64> {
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
