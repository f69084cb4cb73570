//! Describes a server's state and messages in the terms that the simulator's checkers understand.

use raftworks_sim::external::{
    EntryInfo, EntryKind, LogChange, MessageInfo, NodeRole, Progress, Status,
};
use raftworks_sim::{Role, ServerId};

use crate::api::{Entry, Reply, Rpc, State};

pub(super) fn status(state: &State, election_at_us: Option<u64>) -> Status {
    let progress = |&(id, match_index): &(ServerId, u64)| Progress {
        id: id.0,
        match_index,
        next_index: state
            .next_index
            .iter()
            .find(|(server, _)| *server == id)
            .map(|&(_, index)| index),
    };

    Status {
        term: state.term,
        role: match state.role {
            Role::Leader => NodeRole::Leader,
            Role::Candidate => NodeRole::Candidate,
            _ => NodeRole::Follower,
        },
        voted_for: state.voted_for.map(|id| id.0),
        commit_index: state.commit_index,
        last_index: state.log.last_index(),
        followers: state.match_index.iter().map(progress).collect(),
        election_deadline_us: match state.role {
            Role::Leader => None,
            _ => election_at_us,
        },
        ..Status::default()
    }
}

pub(super) fn message_info(rpc: &Rpc, reply: Option<&Reply>) -> MessageInfo {
    // A vote or an acknowledgment counts for the term of its request.
    let term = |reply: &Reply| match rpc.term() {
        Some(term) if reply.is_positive => term,
        _ => reply.term,
    };

    match (rpc, reply) {
        (Rpc::RequestVote(request), None) => MessageInfo::RequestVote {
            term: request.term,
            last_log_index: request.last_log_index,
            last_log_term: request.last_log_term,
        },
        (Rpc::RequestVote(_), Some(reply)) => MessageInfo::RequestVoteReply {
            term: term(reply),
            granted: reply.is_positive,
        },
        (Rpc::AppendEntries(request), None) => MessageInfo::AppendEntries {
            term: request.term,
            prev_log_index: request.prev_log_index,
            prev_log_term: request.prev_log_term,
            entries: request.entries.len() as u64,
            leader_commit: request.leader_commit,
        },
        (Rpc::AppendEntries(request), Some(reply)) => MessageInfo::AppendEntriesReply {
            term: term(reply),
            success: reply.is_positive,
            match_index: reply.is_positive.then(|| request.last_index()),
        },
        (Rpc::Custom, _) => MessageInfo::Other,
    }
}

pub(super) fn log_change(before: &State, after: &State) -> Option<LogChange> {
    let first = after.log.first_difference(&before.log)?;
    let entry_info = |entry: &Entry| EntryInfo {
        term: entry.term,
        kind: entry.command.map_or(EntryKind::Noop, EntryKind::Command),
    };
    let entries = after.log.entries()[first as usize - 1..]
        .iter()
        .map(entry_info)
        .collect();
    Some(LogChange { first, entries })
}
