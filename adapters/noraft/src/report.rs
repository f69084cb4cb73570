//! Describes noraft's state and messages to the checkers.

use std::collections::BTreeSet;

use noraft::{ClusterConfig, Message, Node, NodeId, Role};
use raftworks_harness::{Membership, MessageInfo, NodeRole, Progress, Status};

use crate::release;

pub(crate) fn status(node: &Node) -> Status {
    let snapshot = node.log().snapshot_position();
    let progress = |id: NodeId| {
        Some(Progress {
            id: id.get(),
            match_index: release::match_index(node, id)?,
            next_index: None,
        })
    };

    Status {
        term: node.current_term().get(),
        role: match node.role() {
            Role::Follower => NodeRole::Follower,
            Role::Candidate => NodeRole::Candidate,
            Role::Leader => NodeRole::Leader,
        },
        voted_for: node.voted_for().map(NodeId::get),
        commit_index: node.commit_index().get(),
        last_index: node.log().last_position().index.get(),
        snapshot_index: snapshot.index.get(),
        snapshot_term: snapshot.term.get(),
        membership: Some(membership(node.config())),
        followers: node.peers().filter_map(progress).collect(),
        ..Status::default()
    }
}

pub(crate) fn membership(config: &ClusterConfig) -> Membership {
    let ids = |ids: &BTreeSet<NodeId>| ids.iter().map(|id| id.get()).collect();
    let (voters, outgoing_voters) = if config.is_joint_consensus() {
        (ids(&config.new_voters), ids(&config.voters))
    } else {
        (ids(&config.voters), Vec::new())
    };
    Membership {
        voters,
        outgoing_voters,
        learners: ids(&config.non_voters),
    }
}

pub(crate) fn describe(message: &Message) -> MessageInfo {
    let term = message.term().get();
    match message {
        Message::RequestVoteCall { last_position, .. } => MessageInfo::RequestVote {
            term,
            last_log_index: last_position.index.get(),
            last_log_term: last_position.term.get(),
        },
        Message::RequestVoteReply { vote_granted, .. } => MessageInfo::RequestVoteReply {
            term,
            granted: *vote_granted,
        },
        Message::AppendEntriesCall {
            commit_index,
            entries,
            ..
        } => MessageInfo::AppendEntries {
            term,
            prev_log_index: entries.prev_position().index.get(),
            prev_log_term: entries.prev_position().term.get(),
            entries: entries.len() as u64,
            leader_commit: commit_index.get(),
        },
        // The reply has no success flag, and only names the follower's last entry. If that entry is
        // from the current term, it came from the leader, so the logs match. If it is older, only
        // the leader can tell.
        Message::AppendEntriesReply { last_position, .. } => {
            let success = last_position.term == message.term();
            MessageInfo::AppendEntriesReply {
                term,
                success,
                match_index: success.then_some(last_position.index.get()),
            }
        }
    }
}
