//! Summarizes an input for the monitor. The server consumes the input, so anything that depends on
//! its contents or on the previous log is computed in advance.

use raftworks_core::{
    Body, Change, Command as _, Entry, Index, Message, Position, Quorums, ReadId, ReadKind, Round,
    ServerId, Term, WriteId,
};
use raftworks_sim::Command;
use raftworks_sim::host::{CoreNode, NodeInput};

use super::snapshots::SnapshotId;
use crate::safety::quorum::{ServerSet, server_bit};

/// A summary of a [`NodeInput`].
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input {
    /// The server's deadline has passed.
    Timer,
    Message(Received),
    /// The report that the writes from `first` to `last` are durable.
    Written {
        first: WriteId,
        last: WriteId,
    },
    Propose {
        size_bytes: u64,
    },
    Read(ReadKind),
    /// A request to expire the election timer early.
    TimeOut,
    /// A request to start an election without a PreVote round.
    Campaign,
    Transfer(ServerId),
    /// A request to change the members, with the servers that were locked out before it.
    ChangeMembership {
        locked_out: ServerSet,
        /// The quorums that must stay as they are, if the request concerns only a learner.
        kept: Option<Quorums>,
    },
    Compact(Index),
    /// An input that tells the server no time and must not change its term, role or log.
    Other,
}

/// Returns the servers that the node's configuration locks out.
pub(super) fn locked_out(node: &CoreNode) -> ServerSet {
    let servers = node.configuration().locked_out();
    servers.fold(0, |set, id| set | server_bit(id))
}

/// Returns the quorums that an `AddLearner` or `Remove` of a non-voter must leave unchanged.
fn kept_quorums(node: &CoreNode, change: &Change) -> Option<Quorums> {
    let (Change::AddLearner(id) | Change::Remove(id)) = change else {
        return None;
    };
    if node.configuration().is_voter(*id) {
        return None;
    }
    Some(node.configuration().members()?.quorums())
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Received {
    pub(super) from: ServerId,
    pub(super) term: Term,
    /// Whether the receiver's configuration locks out the sender.
    pub(super) locked_out: bool,
    pub(super) rpc: Rpc,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Rpc {
    VoteRequest(VoteRequest),
    /// A reply to a request for a pre-vote in `term`.
    PreVote {
        term: Term,
        granted: bool,
    },
    /// A reply to a request for a vote. I5 counts the votes, so the monitor needs no details.
    Vote,
    Append(Append),
    Chunk(Chunk),
    /// A follower's response to a request of this round.
    Response(Round, Outcome),
    TimeoutNow,
    ReadIndex(ReadId),
    ReadIndexReply(ReadId, Option<Index>),
}

/// The state of a follower's log, according to its response.
#[derive(Clone, Copy, Debug)]
pub(super) enum Outcome {
    /// The follower has stored the log up to this index.
    Stored(Index),
    /// The follower lacks the entry at this index.
    Lacks(Index),
    /// The follower has only `received` bytes of a snapshot. If the leader is sending that
    /// snapshot, `known` is the number of bytes that were acknowledged before.
    Partial { received: u64, known: Option<u64> },
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Chunk {
    pub(super) snapshot: SnapshotId,
    pub(super) offset: u64,
    pub(super) end: u64,
    /// Whether the log has the snapshot's last entry.
    pub(super) in_log: bool,
    pub(super) round: Round,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct VoteRequest {
    /// The proposed term, if this is a request for a pre-vote.
    pub(super) proposed: Option<Term>,
    pub(super) last: Position,
    pub(super) transfer: bool,
}

/// A summary of an `AppendEntries` request, compared with the log that it finds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Append {
    pub(super) previous: Index,
    /// Whether the log passes the consistency check.
    pub(super) matches: bool,
    /// Index of the first entry that the log lacks.
    pub(super) first_new: Option<Index>,
    /// The request's last entry or, if it has none, the previous one.
    pub(super) last: Position,
    pub(super) commit: Index,
    pub(super) round: Round,
}

impl Input {
    #[inline]
    pub(super) fn of(node: &CoreNode, input: &NodeInput) -> Input {
        match input {
            NodeInput::Timer => Input::Timer,
            NodeInput::Message(message) => Input::Message(Received {
                from: message.from,
                term: message.term,
                locked_out: node
                    .configuration()
                    .locked_out()
                    .any(|id| id == message.from),
                rpc: Rpc::of(node, message),
            }),
            NodeInput::Written(write) => Input::Written {
                first: *write,
                last: *write,
            },
            NodeInput::WrittenUpTo(write) => Input::Written {
                first: WriteId(0),
                last: *write,
            },
            NodeInput::Propose(command) => Input::Propose {
                size_bytes: command.size_bytes(),
            },
            NodeInput::Read(kind) => Input::Read(*kind),
            NodeInput::TimeOut => Input::TimeOut,
            NodeInput::Campaign => Input::Campaign,
            NodeInput::TransferLeadership(target) => Input::Transfer(*target),
            NodeInput::ChangeMembership(change) => Input::ChangeMembership {
                locked_out: locked_out(node),
                kept: kept_quorums(node, change),
            },
            NodeInput::Compact { index, .. } => Input::Compact(*index),
            NodeInput::Readmit(_)
            | NodeInput::DiscardUnwritten { .. }
            | NodeInput::ApplyUpTo(_)
            | NodeInput::SetConfig(_) => Input::Other,
        }
    }
}

impl Rpc {
    fn of(node: &CoreNode, message: &Message<Command>) -> Rpc {
        match message.body {
            Body::RequestPreVote { term, last } => Rpc::VoteRequest(VoteRequest {
                proposed: Some(term),
                last,
                transfer: false,
            }),
            Body::RequestVote { last, transfer } => Rpc::VoteRequest(VoteRequest {
                proposed: None,
                last,
                transfer,
            }),
            Body::RequestPreVoteReply { term, granted } => Rpc::PreVote { term, granted },
            Body::RequestVoteReply { .. } => Rpc::Vote,
            Body::AppendEntries {
                previous,
                ref entries,
                commit,
                round,
            } => Rpc::Append(Append::of(node, previous, entries, commit, round)),
            Body::InstallSnapshot {
                ref snapshot,
                offset,
                ref data,
                round,
                ..
            } => Rpc::Chunk(Chunk {
                snapshot: SnapshotId::of(snapshot),
                offset,
                end: offset.saturating_add(data.len() as u64),
                in_log: log_matches(node, snapshot.last),
                round,
            }),
            Body::AppendEntriesAccepted { match_index, round } => {
                Rpc::Response(round, Outcome::Stored(match_index))
            }
            Body::AppendEntriesRejected { probed, round, .. } => {
                Rpc::Response(round, Outcome::Lacks(probed))
            }
            Body::InstallSnapshotReply {
                last,
                installed: true,
                round,
                ..
            } => Rpc::Response(round, Outcome::Stored(last.index)),
            Body::InstallSnapshotReply {
                last,
                received,
                round,
                ..
            } => {
                let known = match node.outgoing_snapshot(message.from) {
                    Some((snapshot, bytes)) if snapshot.last == last => Some(bytes),
                    _ => None,
                };
                Rpc::Response(round, Outcome::Partial { received, known })
            }
            Body::TimeoutNow => Rpc::TimeoutNow,
            Body::ReadIndex { read } => Rpc::ReadIndex(read),
            Body::ReadIndexReply { read, index } => Rpc::ReadIndexReply(read, index),
        }
    }
}

impl Append {
    #[inline]
    fn of(
        node: &CoreNode,
        previous: Position,
        entries: &[Entry<Command>],
        commit: Index,
        round: Round,
    ) -> Append {
        let first_new = entries
            .iter()
            .find(|entry| !log_matches(node, entry.position()));
        Append {
            previous: previous.index,
            matches: log_matches(node, previous),
            first_new: first_new.map(|entry| entry.index),
            last: entries.last().map_or(previous, Entry::position),
            commit,
            round,
        }
    }
}

/// Returns whether the node's log matches the leader's up to the leader's entry at `position`.
#[inline]
fn log_matches(node: &CoreNode, position: Position) -> bool {
    // Compacted entries are committed, so they match the log of every later leader.
    let log = node.log();
    position.index < log.base().index || log.term_at(position.index) == Some(position.term)
}
