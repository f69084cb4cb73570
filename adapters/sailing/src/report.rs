//! Describes the library's state and messages to the checkers.

use std::collections::BTreeSet;

use raftworks_harness::{
    EntryInfo, EntryKind, Membership, MessageInfo, NodeRole, Progress, Status,
};
use sailing_proto as lib;
use sailing_proto::{Data, Endpoint, LogStore, Message};

use crate::machine::Machine;
use crate::store::{Log, Stable};

/// Ordered by index first, so that `max` picks the later of two snapshots.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position {
    index: u64,
    term: u64,
}

pub(crate) fn status(
    raft: &Endpoint<u64, Machine>,
    log: &Log,
    stable: &Stable,
    snapshot: Position,
) -> Status {
    let conf = raft.conf_state();
    let list = |ids: &BTreeSet<u64>| ids.iter().copied().collect();
    Status {
        term: raft.term().get(),
        role: match raft.role() {
            lib::Role::Follower => NodeRole::Follower,
            lib::Role::PreCandidate => NodeRole::PreCandidate,
            lib::Role::Candidate => NodeRole::Candidate,
            lib::Role::Leader => NodeRole::Leader,
        },
        voted_for: voted_for(raft, stable),
        leader: raft.leader(),
        commit_index: raft.commit_index().get(),
        last_index: log.last_index().get(),
        snapshot_index: snapshot.index,
        snapshot_term: snapshot.term,
        membership: Some(Membership {
            voters: list(conf.voters()),
            outgoing_voters: list(conf.voters_outgoing()),
            learners: list(conf.learners()),
        }),
        followers: followers(raft),
        ..Status::default()
    }
}

pub(crate) fn entry(log: &Log, index: u64) -> Option<EntryInfo> {
    let offset = index - log.base - 1;
    let entry = log.entries.get(offset as usize)?;
    let kind = match entry.kind() {
        lib::EntryKind::Normal => {
            let command = u64::decode_exact(entry.data_bytes()).expect("a command is a `u64`");
            EntryKind::Command(command)
        }
        lib::EntryKind::ConfChange => EntryKind::Membership(None),
        // A no-op entry, or a change of the read mode, which this adapter never proposes.
        _ => EntryKind::Noop,
    };
    Some(EntryInfo {
        term: entry.term().get(),
        kind,
    })
}

pub(crate) fn describe(message: &Message<u64>) -> MessageInfo {
    let term = message.term().get();
    match message {
        Message::RequestVote(request) if request.pre_vote() => MessageInfo::RequestPreVote,
        Message::RequestVote(request) => MessageInfo::RequestVote {
            term,
            last_log_index: request.last_log_index().get(),
            last_log_term: request.last_log_term().get(),
        },
        Message::VoteResponse(reply) if reply.pre_vote() => MessageInfo::RequestPreVoteReply {
            granted: !reply.reject(),
        },
        Message::VoteResponse(reply) => MessageInfo::RequestVoteReply {
            term,
            granted: !reply.reject(),
        },
        Message::AppendEntries(request) => MessageInfo::AppendEntries {
            term,
            prev_log_index: request.prev_log_index().get(),
            prev_log_term: request.prev_log_term().get(),
            entries: request.entries().len() as u64,
            leader_commit: request.leader_commit().get(),
        },
        Message::AppendResponse(reply) => MessageInfo::AppendEntriesReply {
            term,
            success: !reply.reject(),
            match_index: (!reply.reject()).then(|| reply.match_index().get()),
        },
        Message::Heartbeat(_) => MessageInfo::Heartbeat { term },
        Message::HeartbeatResponse(_) => MessageInfo::HeartbeatReply,
        Message::InstallSnapshot(request) => MessageInfo::InstallSnapshot {
            term,
            last_included_index: request.snapshot().last_index().get(),
            last_included_term: request.snapshot().last_term().get(),
        },
        Message::SnapshotResponse(reply) => {
            let index = reply.match_index().get();
            let success = index > 0 && !reply.reject();
            MessageInfo::InstallSnapshotReply {
                term,
                match_index: success.then_some(index),
            }
        }
        Message::TimeoutNow(_) => MessageInfo::TimeoutNow,
        Message::ReadIndex(_) => MessageInfo::ReadIndex,
        Message::ReadIndexResponse(_) => MessageInfo::ReadIndexReply,
        _ => MessageInfo::Other,
    }
}

fn voted_for(raft: &Endpoint<u64, Machine>, stable: &Stable) -> Option<u64> {
    let state = stable.latest?;
    if state.term() == raft.term() {
        state.vote()
    } else {
        None
    }
}

fn followers(raft: &Endpoint<u64, Machine>) -> Vec<Progress> {
    let conf = raft.conf_state();
    conf.voters()
        .iter()
        .filter(|&&id| id != raft.id())
        .filter_map(|&id| {
            let progress = raft.peer_progress(&id)?;
            Some(Progress {
                id,
                match_index: progress.match_index.get(),
                next_index: Some(progress.next_index.get()),
            })
        })
        .collect()
}

/// Returns the start of the log, or the end of a later durable snapshot of committed entries.
///
/// If the log catches up while a received snapshot is being written, the library keeps its log,
/// but still acknowledges the snapshot. The simulator must know that the snapshot is durable.
pub(crate) fn snapshot_end(raft: &Endpoint<u64, Machine>, log: &Log, stable: &Stable) -> Position {
    let base = Position {
        index: log.base,
        term: log.base_term.get(),
    };

    if let Some(meta) = &stable.durable_snapshot
        && meta.last_index() <= raft.commit_index()
    {
        let durable = Position {
            index: meta.last_index().get(),
            term: meta.last_term().get(),
        };
        if durable > base {
            cov_mark::hit!(snapshot_is_durable_but_log_is_kept);
            return durable;
        }
    }
    base
}
