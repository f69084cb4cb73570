//! Translates the state and messages of raft-rs into the terms of the Raft paper.

use raft::eraftpb::{Entry, EntryType, Message, MessageType};
use raft::{INVALID_ID, Raft, StateRole};
use raftworks_harness::{
    EntryInfo, EntryKind, Membership, MessageInfo, NodeRole, Progress, Status,
};

use super::store::Store;

pub(crate) fn status(raft: &Raft<Store>, membership: Membership) -> Status {
    let log = &raft.raft_log;
    let server = |id| (id != INVALID_ID).then_some(id);
    let followers = raft.prs().iter().map(|(&id, progress)| Progress {
        id,
        match_index: progress.matched,
        next_index: Some(progress.next_idx),
    });

    Status {
        term: raft.term,
        role: match raft.state {
            StateRole::Follower => NodeRole::Follower,
            StateRole::PreCandidate => NodeRole::PreCandidate,
            StateRole::Candidate => NodeRole::Candidate,
            StateRole::Leader => NodeRole::Leader,
        },
        voted_for: server(raft.vote),
        leader: server(raft.leader_id),
        commit_index: log.committed,
        last_index: log.last_index(),
        snapshot_index: log.store.snapshot_index(),
        snapshot_term: log.store.snapshot_term(),
        membership: Some(membership),
        followers: match raft.state {
            StateRole::Leader => followers.collect(),
            _ => Vec::new(),
        },
        ..Status::default()
    }
}

pub(crate) fn entry(entry: &Entry) -> EntryInfo {
    let kind = match entry.get_entry_type() {
        EntryType::EntryNormal => command(entry).map_or(EntryKind::Noop, EntryKind::Command),
        EntryType::EntryConfChange | EntryType::EntryConfChangeV2 => EntryKind::Membership(None),
    };
    EntryInfo {
        term: entry.get_term(),
        kind,
    }
}

/// Returns the client command in `entry`, if it has one.
pub(crate) fn command(entry: &Entry) -> Option<u64> {
    match entry.get_entry_type() {
        EntryType::EntryNormal => decode(entry.get_data()),
        _ => None,
    }
}

/// Encodes the number of a command or read.
pub(crate) fn encode(number: u64) -> Vec<u8> {
    number.to_le_bytes().to_vec()
}

/// Decodes a number from [`encode`]. Returns `None` for the empty data of a no-op entry.
pub(crate) fn decode(bytes: &[u8]) -> Option<u64> {
    bytes.try_into().ok().map(u64::from_le_bytes)
}

pub(crate) fn message(message: &Message) -> MessageInfo {
    let term = message.get_term();
    let index = message.get_index();
    let log_term = message.get_log_term();
    let granted = !message.get_reject();

    match message.get_msg_type() {
        MessageType::MsgRequestVote => MessageInfo::RequestVote {
            term,
            last_log_index: index,
            last_log_term: log_term,
        },
        MessageType::MsgRequestVoteResponse => MessageInfo::RequestVoteReply { term, granted },
        MessageType::MsgRequestPreVote => MessageInfo::RequestPreVote,
        MessageType::MsgRequestPreVoteResponse => MessageInfo::RequestPreVoteReply { granted },
        MessageType::MsgAppend => MessageInfo::AppendEntries {
            term,
            prev_log_index: index,
            prev_log_term: log_term,
            entries: message.get_entries().len() as u64,
            leader_commit: message.get_commit(),
        },
        MessageType::MsgAppendResponse => {
            // A response with index 0 only tells a deposed leader the new term.
            let success = granted && index > 0;
            let match_index = success.then_some(index);
            MessageInfo::AppendEntriesReply {
                term,
                success,
                match_index,
            }
        }
        MessageType::MsgHeartbeat => MessageInfo::Heartbeat { term },
        MessageType::MsgHeartbeatResponse => MessageInfo::HeartbeatReply,
        MessageType::MsgSnapshot => MessageInfo::InstallSnapshot {
            term,
            last_included_index: message.get_snapshot().get_metadata().get_index(),
            last_included_term: message.get_snapshot().get_metadata().get_term(),
        },
        MessageType::MsgTimeoutNow => MessageInfo::TimeoutNow,
        MessageType::MsgReadIndex => MessageInfo::ReadIndex,
        MessageType::MsgReadIndexResp => MessageInfo::ReadIndexReply,
        _ => MessageInfo::Other,
    }
}
