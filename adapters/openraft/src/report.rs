//! Translates openraft's state and messages for the checkers.
//!
//! Indexes are reported unchanged. openraft's log starts at index 0, but that entry holds only the
//! initial membership, which the simulator already knows.
//!
//! openraft's engine can run ahead of its storage, and its metrics lag while it waits for a vote to
//! be saved. The term, log and commit index therefore come from the storage, which is consistent.

use openraft::metrics::RaftDataMetrics;
use openraft::raft::AppendError;
use openraft::{EntryPayload, LogIdOptionExt, RaftMetrics, ServerState};
use raftworks_harness::{
    EntryInfo, EntryKind, Membership, MessageInfo, NodeRole, Progress, Status,
};

use crate::host::HostState;
use crate::network::{Request, Response};
use crate::{Entry, LogId, Members, Types};

pub(crate) fn status(
    host: &HostState,
    metrics: &RaftMetrics<Types>,
    data: &RaftDataMetrics<Types>,
) -> Status {
    let store = &host.store;
    let role = role(host, metrics);
    let snapshot = store.snapshot_id();
    let term_now = store.vote.map_or(0, |vote| vote.leader_id.term);
    // openraft calls a vote committed once a quorum has granted it.
    let leader = store
        .vote
        .filter(|vote| vote.committed)
        .map(|vote| vote.leader_id.voted_for);

    // The metrics may describe another log or term than the storage does.
    let members = if data.last_log == store.last_log_id() {
        Some(metrics.membership_config.membership())
    } else {
        store.latest_members()
    };
    let is_leading = role == NodeRole::Leader && metrics.current_term == term_now;
    let followers = if is_leading {
        followers(metrics)
    } else {
        Vec::new()
    };

    Status {
        term: term_now,
        role,
        voted_for: store.voted_for,
        leader: leader.filter(|&leader| leader != metrics.id),
        commit_index: index(store.committed.max(snapshot)),
        last_index: index(store.last_log_id()).max(index(snapshot)),
        snapshot_index: index(snapshot),
        snapshot_term: term(snapshot),
        membership: Some(members.map(membership).unwrap_or_default()),
        followers,
        election_deadline_us: None,
    }
}

fn followers(metrics: &RaftMetrics<Types>) -> Vec<Progress> {
    metrics
        .replication
        .iter()
        .flatten()
        .map(|(&id, &matched)| Progress {
            id,
            match_index: index(matched),
            next_index: None,
        })
        .collect()
}

/// Derives the role from the stored vote. The metrics must agree, unless they are stale because
/// openraft is waiting for that vote to be saved.
fn role(host: &HostState, metrics: &RaftMetrics<Types>) -> NodeRole {
    let own_vote = host
        .store
        .vote
        .filter(|vote| vote.leader_id.voted_for == metrics.id);
    // A node keeps its own vote when it steps down or restarts.
    let may_be = |state| host.is_saving_vote || metrics.state == state;
    match own_vote {
        Some(vote) if vote.committed && may_be(ServerState::Leader) => NodeRole::Leader,
        Some(vote) if !vote.committed && may_be(ServerState::Candidate) => NodeRole::Candidate,
        _ => NodeRole::Follower,
    }
}

pub(crate) fn entry(entry: &Entry) -> EntryInfo {
    let kind = match &entry.payload {
        EntryPayload::Blank => EntryKind::Noop,
        EntryPayload::Normal(command) => EntryKind::Command(*command),
        EntryPayload::Membership(members) => {
            EntryKind::Membership(Some(Box::new(membership(members))))
        }
    };
    let term = entry.log_id.leader_id.term;
    EntryInfo { term, kind }
}

fn membership(members: &Members) -> Membership {
    // A joint configuration lists the outgoing voters first.
    let mut configs = members
        .get_joint_config()
        .iter()
        .rev()
        .map(|voters| voters.iter().copied().collect());
    Membership {
        voters: configs.next().unwrap_or_default(),
        outgoing_voters: configs.next().unwrap_or_default(),
        learners: members.non_write_voter_ids().collect(),
    }
}

pub(crate) fn request(request: &Request, to: u64) -> MessageInfo {
    match request {
        Request::Vote(request) => MessageInfo::RequestVote {
            term: request.vote.leader_id.term,
            last_log_index: index(request.last_log_id),
            last_log_term: term(request.last_log_id),
        },
        Request::PreVote(_) => MessageInfo::RequestPreVote,
        Request::Append(request) => MessageInfo::AppendEntries {
            term: request.vote.leader_id.term,
            prev_log_index: index(request.prev_log_id),
            prev_log_term: term(request.prev_log_id),
            // For the checkers, the log starts at index 1.
            entries: request
                .entries
                .iter()
                .filter(|entry| entry.log_id.index > 0)
                .count() as u64,
            leader_commit: index(request.leader_commit),
        },
        Request::Snapshot(vote, snapshot) => MessageInfo::InstallSnapshot {
            term: vote.leader_id.term,
            last_included_index: index(snapshot.meta.last_log_id),
            last_included_term: term(snapshot.meta.last_log_id),
        },
        Request::Transfer(request) if *request.to_node_id() == to => MessageInfo::TimeoutNow,
        // The other voters are only told to end the leader's lease.
        Request::Transfer(_) => MessageInfo::Other,
    }
}

/// Needs the request, because a response does not say which snapshot or kind of vote it is about.
pub(crate) fn response(request: &Request, response: &Response) -> MessageInfo {
    match (request, response) {
        (Request::Vote(_), Response::Vote(response)) => MessageInfo::RequestVoteReply {
            term: response.vote.leader_id.term,
            granted: response.vote_granted,
        },
        (Request::PreVote(_), Response::Vote(response)) => MessageInfo::RequestPreVoteReply {
            granted: response.vote_granted,
        },
        (Request::Append(request), Response::Append(response)) => {
            let vote = match response {
                Err(AppendError::HigherVote(vote)) => vote,
                _ => &request.vote,
            };
            MessageInfo::AppendEntriesReply {
                term: vote.leader_id.term,
                success: response.is_ok(),
                match_index: response.as_ref().ok().map(|&matched| index(matched)),
            }
        }
        (Request::Snapshot(vote, snapshot), Response::Snapshot(response)) => {
            MessageInfo::InstallSnapshotReply {
                term: response.vote.leader_id.term,
                match_index: (response.vote == *vote).then(|| index(snapshot.meta.last_log_id)),
            }
        }
        // The paper has no response to a leadership transfer.
        _ => MessageInfo::Other,
    }
}

fn index(id: Option<LogId>) -> u64 {
    id.index().unwrap_or(0)
}

fn term(id: Option<LogId>) -> u64 {
    id.map_or(0, |id| id.leader_id.term)
}
