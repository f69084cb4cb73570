//! Defines the safety properties, such as Log Matching, that the model checker verifies in every
//! state. `has_conflict` is not a safety property: it detects conflicting logs, to confirm that the
//! search goes deep enough to produce them.

use std::sync::Arc;

use raftworks_core::{Configuration, Entry, Position, ServerId};

use crate::model::{Bounds, Cluster};
use crate::node::Node;

fn positions(node: &Node) -> Vec<Position> {
    let log = node.server.log();
    log.range(log.base().index.next(), log.last().index)
        .map(Entry::position)
        .collect()
}

/// Log Matching: two logs with an entry of the same index and term are identical up to that entry.
pub(crate) fn log_matching(state: &Cluster) -> bool {
    state.nodes.iter().enumerate().all(|(slot, node)| {
        state.nodes[..slot]
            .iter()
            .all(|other| logs_match(node, other))
    })
}

fn logs_match(node: &Node, other: &Node) -> bool {
    let log = node.server.log();
    let other_log = other.server.log();
    let first = log.base().index.next();
    let left: Vec<_> = log.range(first, log.last().index).collect();
    let right: Vec<_> = other_log.range(first, other_log.last().index).collect();

    // It suffices to check the highest index at which the terms agree, because its prefix contains
    // the prefixes of the lower ones.
    left.iter()
        .zip(&right)
        .rposition(|(ours, theirs)| ours.term == theirs.term)
        .is_none_or(|last_match| left[..=last_match] == right[..=last_match])
}

/// Leader Completeness: the leader of the latest term has every applied entry.
pub(crate) fn leader_completeness(state: &Cluster) -> bool {
    let latest_term = state.leaders.keys().next_back().copied().unwrap_or(0);
    let is_latest_leader =
        |node: &&Arc<Node>| node.server.is_leader() && node.server.term().0 == latest_term;
    state.nodes.iter().filter(is_latest_leader).all(|node| {
        let log = positions(node);
        let applied = state.applied.iter().map(Entry::position);
        applied.eq(log.into_iter().take(state.applied.len()))
    })
}

/// Checks that each server's last committed entry is durable on a quorum, of either the initial
/// configuration or some server's current one.
pub(crate) fn committed_is_durable(bounds: &Bounds, state: &Cluster) -> bool {
    state.nodes.iter().all(|node| {
        let commit = node.server.commit_index().0 as usize;
        let Some(last) = positions(node).into_iter().take(commit).next_back() else {
            return true;
        };

        let stores_entry = |node: &&Arc<Node>| {
            node.durable_log()
                .iter()
                .any(|entry| entry.position() == last)
        };
        let holders: Vec<ServerId> = state
            .nodes
            .iter()
            .filter(stores_entry)
            .map(|node| node.server.id())
            .collect();

        let is_quorum = |members: &Configuration| members.is_quorum(|id| holders.contains(&id));
        is_quorum(&bounds.members())
            || state
                .nodes
                .iter()
                .any(|node| is_quorum(node.server.configuration()))
    })
}

/// Returns whether some log conflicts with that of the first server that is a leader.
pub(crate) fn has_conflict(state: &Cluster) -> bool {
    let Some(leader) = state.nodes.iter().find(|node| node.server.is_leader()) else {
        return false;
    };

    let leader_log = positions(leader);
    state.nodes.iter().any(|node| {
        positions(node)
            .iter()
            .zip(&leader_log)
            .any(|(ours, leaders)| ours != leaders)
    })
}
