//! Reports the core's state and messages to the simulator.

use raftworks_core::{
    Body, Configuration, Entry, Members, Message, Payload, Role, Server, ServerId,
};
use raftworks_harness::{
    EntryInfo, EntryKind, Membership, MessageInfo, NodeRole, Progress, Status,
};

use super::Command;

pub(super) fn status(server: &Server<Command, ()>) -> Status {
    let snapshot = server.snapshot().map_or_default(|snapshot| snapshot.last);
    let followers = server.followers().iter().map(|follower| Progress {
        id: follower.id().0,
        match_index: follower.match_index().0,
        next_index: Some(follower.next_index().0),
    });

    Status {
        term: server.term().0,
        role: match server.role() {
            Role::Follower => NodeRole::Follower,
            Role::PreCandidate => NodeRole::PreCandidate,
            Role::Candidate => NodeRole::Candidate,
            Role::Leader => NodeRole::Leader,
        },
        voted_for: server.voted_for().map(|id| id.0),
        leader: server.leader().map(|id| id.0),
        commit_index: server.commit_index().0,
        last_index: server.log().last().index.0,
        snapshot_index: snapshot.index.0,
        snapshot_term: snapshot.term.0,
        membership: Some(membership(server.configuration())),
        followers: followers.collect(),
        election_deadline_us: server
            .timer()
            .filter(|_| !server.is_leader())
            .map(|at| at.0),
    }
}

pub(super) fn entry(entry: &Entry<Command>) -> EntryInfo {
    EntryInfo {
        term: entry.term.0,
        kind: match &entry.payload {
            Payload::Command(command) => EntryKind::Command(command.0),
            Payload::Configuration(configuration) => {
                EntryKind::Membership(Some(Box::new(membership(configuration))))
            }
            Payload::Noop => EntryKind::Noop,
        },
    }
}

fn membership(configuration: &Configuration) -> Membership {
    let ids = |ids: Option<&[ServerId]>| ids.into_iter().flatten().map(|id| id.0).collect();
    Membership {
        voters: ids(configuration.members().map(Members::voters)),
        outgoing_voters: ids(configuration.outgoing().map(Members::voters)),
        learners: ids(configuration.members().map(Members::learners)),
    }
}

pub(super) fn message(message: &Message<Command>) -> MessageInfo {
    let term = message.term.0;
    match &message.body {
        Body::RequestPreVote { .. } => MessageInfo::RequestPreVote,
        &Body::RequestPreVoteReply { granted, .. } => MessageInfo::RequestPreVoteReply { granted },
        Body::RequestVote { last, .. } => MessageInfo::RequestVote {
            term,
            last_log_index: last.index.0,
            last_log_term: last.term.0,
        },
        &Body::RequestVoteReply { granted } => MessageInfo::RequestVoteReply { term, granted },
        Body::AppendEntries {
            previous,
            entries,
            commit,
            ..
        } => MessageInfo::AppendEntries {
            term,
            prev_log_index: previous.index.0,
            prev_log_term: previous.term.0,
            entries: entries.len() as u64,
            leader_commit: commit.0,
        },
        Body::AppendEntriesAccepted { match_index, .. } => MessageInfo::AppendEntriesReply {
            term,
            success: true,
            match_index: Some(match_index.0),
        },
        Body::AppendEntriesRejected { .. } => MessageInfo::AppendEntriesReply {
            term,
            success: false,
            match_index: None,
        },
        Body::InstallSnapshot { snapshot, .. } => MessageInfo::InstallSnapshot {
            term,
            last_included_index: snapshot.last.index.0,
            last_included_term: snapshot.last.term.0,
        },
        Body::InstallSnapshotReply {
            last, installed, ..
        } => MessageInfo::InstallSnapshotReply {
            term,
            match_index: installed.then_some(last.index.0),
        },
        Body::TimeoutNow => MessageInfo::TimeoutNow,
        Body::ReadIndex { .. } => MessageInfo::ReadIndex,
        Body::ReadIndexReply { .. } => MessageInfo::ReadIndexReply,
    }
}
