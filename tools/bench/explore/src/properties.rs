//! What must hold in every state, and what should come about in some.

use std::sync::Arc;

use raftworks_core::{Configuration, Entry, Payload, Position, ServerId};

use crate::model::{Bounds, Cluster};
use crate::node::{Command, Node};

fn positions(node: &Node) -> Vec<Position> {
    let log = node.server.log();
    let all = log.range(log.base().index.next(), log.last().index);
    all.map(Entry::position).collect()
}

/// If two logs have an entry of the same index and term, they are equal up to it.
pub(crate) fn log_matching(state: &Cluster) -> bool {
    let logs: Vec<&Arc<Node>> = state.nodes.iter().collect();
    logs.iter().enumerate().all(|(place, a)| {
        logs[..place].iter().all(|b| {
            let (a, b) = (a.server.log(), b.server.log());
            let first = a.base().index.next();
            let ours: Vec<_> = a.range(first, a.last().index).collect();
            let theirs: Vec<_> = b.range(first, b.last().index).collect();
            let mut both = ours.iter().zip(&theirs);
            let same = both.rposition(|(a, b)| a.term == b.term);
            // A witness has entries without their commands.
            let is_same = |(a, b): (&&Entry<Command>, &&Entry<Command>)| {
                let is_bare = |it: &Entry<Command>| it.payload == Payload::Omitted;
                a.position() == b.position() && (a == b || is_bare(a) || is_bare(b))
            };
            same.is_none_or(|same| ours[..=same].iter().zip(&theirs[..=same]).all(is_same))
        })
    })
}

/// What was applied is in the log of every leader of the highest term so far.
pub(crate) fn leader_completeness(state: &Cluster) -> bool {
    let newest = state.leaders.keys().next_back().copied().unwrap_or(0);
    let leads = |node: &&Arc<Node>| node.server.is_leader() && node.server.term().0 == newest;
    state.nodes.iter().filter(leads).all(|node| {
        let log = positions(node);
        let applied = state.applied.iter().map(Entry::position);
        applied.eq(log.into_iter().take(state.applied.len()))
    })
}

/// What anybody takes for committed is on the disks of a majority: of the first members, or of
/// those that a log names.
pub(crate) fn committed_is_durable(bounds: &Bounds, state: &Cluster) -> bool {
    state.nodes.iter().all(|node| {
        let commit = node.server.commit_index().0 as usize;
        let Some(last) = positions(node).into_iter().take(commit).next_back() else {
            return true;
        };
        let has = |node: &&Arc<Node>| node.durable_log().iter().any(|e| e.position() == last);
        let holders: Vec<ServerId> = state
            .nodes
            .iter()
            .filter(has)
            .map(|it| it.server.id())
            .collect();
        let is_quorum = |members: &Configuration| members.is_quorum(|id| holders.contains(&id));
        let mut later = state.nodes.iter().map(|it| it.server.configuration());
        is_quorum(&bounds.members()) || later.any(is_quorum)
    })
}

pub(crate) fn conflict(state: &Cluster) -> bool {
    let Some(leader) = state.nodes.iter().find(|node| node.server.is_leader()) else {
        return false;
    };
    let log = positions(leader);
    state.nodes.iter().any(|node| {
        let both = positions(node).into_iter().zip(&log);
        both.into_iter().any(|(a, b)| a != *b)
    })
}
