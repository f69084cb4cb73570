//! Defines the safety properties, such as Log Matching, that the model checker verifies in every
//! state. `has_conflict` is not a safety property: it detects conflicting logs, to confirm that the
//! search goes deep enough to produce them.

use std::sync::Arc;

use raftworks_core::{Configuration, Entry, Position, ServerId};

use crate::model::{Bounds, Cluster};
use crate::node::Node;

fn positions(node: &Node) -> Vec<Position> {
    let log = node.server.log();
    let all = log.range(log.base().index.next(), log.last().index);
    all.map(Entry::position).collect()
}

/// Log Matching: two logs with an entry of the same index and term are identical up to that entry.
pub(crate) fn log_matching(state: &Cluster) -> bool {
    let logs: Vec<&Arc<Node>> = state.nodes.iter().collect();
    logs.iter().enumerate().all(|(slot, a)| {
        logs[..slot].iter().all(|b| {
            let (a, b) = (a.server.log(), b.server.log());
            let first = a.base().index.next();
            let left: Vec<_> = a.range(first, a.last().index).collect();
            let right: Vec<_> = b.range(first, b.last().index).collect();
            let mut pairs = left.iter().zip(&right);
            let last_match = pairs.rposition(|(a, b)| a.term == b.term);
            last_match.is_none_or(|last_match| {
                left[..=last_match]
                    .iter()
                    .zip(&right[..=last_match])
                    .all(|(a, b)| a == b)
            })
        })
    })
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
        let stores_entry =
            |node: &&Arc<Node>| node.durable_log().iter().any(|e| e.position() == last);
        let holders: Vec<ServerId> = state
            .nodes
            .iter()
            .filter(stores_entry)
            .map(|node| node.server.id())
            .collect();
        let is_quorum = |members: &Configuration| members.is_quorum(|id| holders.contains(&id));
        let mut configurations = state.nodes.iter().map(|node| node.server.configuration());
        is_quorum(&bounds.members()) || configurations.any(is_quorum)
    })
}

pub(crate) fn has_conflict(state: &Cluster) -> bool {
    let Some(leader) = state.nodes.iter().find(|node| node.server.is_leader()) else {
        return false;
    };
    let log = positions(leader);
    state.nodes.iter().any(|node| {
        let pairs = positions(node).into_iter().zip(&log);
        pairs.into_iter().any(|(a, b)| a != *b)
    })
}
