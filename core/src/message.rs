//! Messages between servers: the RPCs from Figure 2 of the paper and the extensions from the
//! dissertation.
//!
//! Basic Raft needs only two RPCs (§5.1). Candidates send RequestVote, and leaders send
//! AppendEntries. Every message carries its sender's term, which is how a server finds out that it,
//! or the sender, is out of date.
//!
//! The paper's RPCs pair each reply with its request. Here they are separate one-way messages, so a
//! reply repeats what the leader needs to know about the request. For example, an acknowledgment
//! names the index that it covers, where the paper's has only `term` and `success`.
//!
//! | In Figure 2 | Here |
//! |---|---|
//! | `term` | `Message::term` |
//! | `candidateId`, `leaderId` | `Message::from` |
//! | `lastLogIndex`, `lastLogTerm` | `last` in [`Body::RequestVote`] |
//! | `prevLogIndex`, `prevLogTerm` | `previous` in [`Body::AppendEntries`] |
//! | `leaderCommit` | `commit` in [`Body::AppendEntries`] |
//! | `success` | [`Body::AppendEntriesAccepted`] or [`Body::AppendEntriesRejected`] |

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use crate::entry::Entry;
use crate::snapshot::Snapshot;
use crate::types::{Index, Position, ReadId, Round, ServerId, Term};

/// A message between two servers.
///
/// The network may lose, delay, duplicate and reorder messages, but it must not forge or corrupt
/// them.
///
/// Send all messages for one peer, including heartbeats and snapshot chunks, over one ordered
/// connection. Reordering is safe, but the leader takes it for loss and sends the data again. If
/// heartbeats regularly overtake data, a follower may never catch up.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Message<C> {
    /// The sender.
    pub from: ServerId,
    /// The recipient.
    pub to: ServerId,
    /// The sender's current term.
    pub term: Term,
    /// The request or reply.
    pub body: Body<C>,
}

impl<C> Message<C> {
    /// Makes this acknowledgment cover `other` too. Returns `false` unless both accept entries
    /// from the same leader in the same term.
    pub(crate) fn merge_ack(&mut self, other: &Message<C>) -> bool {
        if let Body::AppendEntriesAccepted { match_index, round } = &mut self.body
            && let Body::AppendEntriesAccepted {
                match_index: other_index,
                round: other_round,
            } = other.body
            && (self.to, self.term) == (other.to, other.term)
        {
            *match_index = other_index.max(*match_index);
            *round = other_round.max(*round);
            return true;
        }
        false
    }

    /// Attaches a snapshot chunk, as requested by
    /// [`Output::SendSnapshot`](crate::Output::SendSnapshot). Messages other than InstallSnapshot
    /// are returned unchanged.
    #[must_use]
    pub fn with_data(mut self, chunk: Vec<u8>) -> Message<C> {
        if let Body::InstallSnapshot { data, .. } = &mut self.body {
            *data = chunk;
        }
        self
    }
}

/// The request or reply that a [`Message`] carries.
#[derive(Clone, PartialEq, Eq, Debug)]
// Messages are moved often, and a word-sized tag makes those moves faster.
#[repr(usize)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Body<C> {
    /// Asks whether the recipient would grant its vote (dissertation 9.6). The reply is not
    /// binding.
    RequestPreVote {
        /// The term in which the sender would campaign.
        term: Term,
        /// Position of the sender's last log entry.
        last: Position,
    },
    /// The reply to RequestPreVote.
    RequestPreVoteReply {
        /// The proposed term from the request.
        term: Term,
        /// Whether the sender would grant its vote.
        granted: bool,
    },
    /// A candidate's request for a vote (§5.2).
    RequestVote {
        /// Position of the candidate's last log entry (§5.4.1).
        last: Position,
        /// Whether the election is part of a leadership transfer, which overrides leader stickiness
        /// (dissertation 4.2.3).
        transfer: bool,
    },
    /// The reply to RequestVote.
    RequestVoteReply {
        /// Whether the vote was granted.
        granted: bool,
    },
    /// A leader's request to append entries (§5.3). Without entries, it serves as a heartbeat.
    AppendEntries {
        /// Position of the entry that precedes `entries`, which the follower must already have.
        previous: Position,
        /// The entries to append.
        entries: Vec<Entry<C>>,
        /// The leader's commit index.
        commit: Index,
        /// The leader's current round, which the reply echoes.
        round: Round,
    },
    /// A successful reply to AppendEntries: the follower's log is durable and matches the leader's
    /// up to `match_index`.
    AppendEntriesAccepted {
        /// The last index that the request verified or appended.
        match_index: Index,
        /// The round from the request.
        round: Round,
    },
    /// An unsuccessful reply to AppendEntries: the follower lacks the preceding entry, or the
    /// request's term is stale.
    AppendEntriesRejected {
        /// Index of the request's `previous` entry, which lets the leader ignore stale rejections.
        probed: Index,
        /// The last position in the follower's log that could still match the leader's.
        hint: Position,
        /// The round from the request.
        round: Round,
    },
    /// One chunk of the leader's snapshot (§7).
    ///
    /// During a transfer, the leader's heartbeat is the empty chunk at the end of the snapshot.
    InstallSnapshot {
        /// The snapshot's metadata.
        snapshot: Arc<Snapshot>,
        /// Byte offset of `data` within the snapshot.
        offset: u64,
        /// The chunk's contents.
        #[cfg_attr(feature = "serde", serde(with = "crate::serialization::bytes"))]
        data: Vec<u8>,
        /// Whether this is the last chunk.
        done: bool,
        /// The leader's current round, which the reply echoes.
        round: Round,
    },
    /// The reply to InstallSnapshot, which reports how much of the snapshot is durable.
    InstallSnapshotReply {
        /// The last entry that the snapshot covers, which identifies it.
        last: Position,
        /// Number of contiguous bytes received from the start of the snapshot.
        received: u64,
        /// Whether the follower has installed the snapshot or already had its entries.
        installed: bool,
        /// The round from the request.
        round: Round,
    },
    /// A leader's request that the recipient start an election immediately (dissertation 3.10).
    TimeoutNow,
    /// A follower's request for the index that it must apply before it can serve a read
    /// (dissertation 6.4).
    ReadIndex {
        /// The follower's ID for the read.
        read: ReadId,
    },
    /// The reply to ReadIndex.
    ReadIndexReply {
        /// The read ID from the request.
        read: ReadId,
        /// The read index, or `None` if the request was refused.
        index: Option<Index>,
    },
}

impl<C> Body<C> {
    /// Returns the name of the RPC, such as `"AppendEntries"` or `"AppendEntries reply"`.
    pub fn name(&self) -> &'static str {
        match self {
            Body::RequestPreVote { .. } => "RequestPreVote",
            Body::RequestPreVoteReply { .. } => "RequestPreVote reply",
            Body::RequestVote { .. } => "RequestVote",
            Body::RequestVoteReply { .. } => "RequestVote reply",
            Body::AppendEntries { .. } => "AppendEntries",
            Body::AppendEntriesAccepted { .. } | Body::AppendEntriesRejected { .. } => {
                "AppendEntries reply"
            }
            Body::InstallSnapshot { .. } => "InstallSnapshot",
            Body::InstallSnapshotReply { .. } => "InstallSnapshot reply",
            Body::TimeoutNow => "TimeoutNow",
            Body::ReadIndex { .. } => "ReadIndex",
            Body::ReadIndexReply { .. } => "ReadIndex reply",
        }
    }

    pub(crate) fn is_reply(&self) -> bool {
        matches!(
            self,
            Body::RequestPreVoteReply { .. }
                | Body::RequestVoteReply { .. }
                | Body::AppendEntriesAccepted { .. }
                | Body::AppendEntriesRejected { .. }
                | Body::InstallSnapshotReply { .. }
                | Body::ReadIndexReply { .. }
        )
    }

    /// Returns whether this is a request that only a leader sends.
    pub(crate) fn is_from_leader(&self) -> bool {
        matches!(
            self,
            Body::AppendEntries { .. } | Body::InstallSnapshot { .. } | Body::TimeoutNow
        )
    }
}

/// An error returned by [`Server::receive`](crate::Server::receive) for an invalid message. The
/// server's state is unchanged.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ReceiveError {
    /// The message is addressed to another server.
    NotForMe {
        /// The intended recipient.
        to: ServerId,
    },
    /// The sender's ID is zero or is this server's own ID.
    ImpossibleSender {
        /// The claimed sender.
        from: ServerId,
    },
    /// The sender is [locked out](crate::Members::locked_out).
    LockedOut {
        /// The sender.
        from: ServerId,
    },
    /// The message claims to come from a candidate or leader in term 0.
    ImpossibleTerm {
        /// The message's term.
        term: Term,
    },
    /// The entries are malformed: their indexes do not follow `previous` contiguously, a term is
    /// zero, decreases or exceeds the sender's, or a configuration has no members.
    BadEntries {
        /// Index of the first invalid entry.
        at: Index,
    },
    /// The sender claims to lead a term that already has a leader. This violates Election Safety
    /// (§5.2), so some server is faulty.
    SecondLeader {
        /// The second leader.
        from: ServerId,
    },
    /// The entries would overwrite committed ones. This violates Leader Completeness (§5.4), so the
    /// sender is faulty or a disk has lost durable data.
    ConflictsWithCommitted {
        /// Index of the first conflicting entry.
        at: Index,
    },
    /// A follower acknowledged an index past the end of this leader's log.
    MatchBeyondLog {
        /// The acknowledged index.
        match_index: Index,
    },
    /// The chunk does not fit the snapshot's size, or the snapshot's metadata is invalid: for
    /// example, it covers no entries, has a later term than the sender or has no members.
    BadSnapshot {
        /// Byte offset of the chunk.
        offset: u64,
    },
    /// The snapshot exceeds `max_snapshot_bytes`.
    SnapshotTooLarge {
        /// The snapshot's size.
        size_bytes: u64,
    },
}

impl fmt::Display for ReceiveError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ReceiveError::NotForMe { to } => write!(f, "the message is for server {to}"),
            ReceiveError::ImpossibleSender { from } => {
                write!(f, "server {from} is not a valid sender of this message")
            }
            ReceiveError::LockedOut { from } => {
                write!(f, "server {from} was locked out")
            }
            ReceiveError::ImpossibleTerm { term } => {
                write!(f, "a candidate or leader cannot be in term {term}")
            }
            ReceiveError::BadEntries { at } => {
                write!(f, "entry {at} does not follow the previous entry")
            }
            ReceiveError::SecondLeader { from } => {
                write!(
                    f,
                    "server {from} claims to be the leader of a term that already has one"
                )
            }
            ReceiveError::ConflictsWithCommitted { at } => {
                write!(f, "entry {at} is committed and cannot be replaced")
            }
            ReceiveError::MatchBeyondLog { match_index } => {
                write!(
                    f,
                    "the response acknowledges entry {match_index}, which was never sent"
                )
            }
            ReceiveError::BadSnapshot { offset } => {
                write!(f, "the snapshot chunk at offset {offset} is invalid")
            }
            ReceiveError::SnapshotTooLarge { size_bytes } => {
                write!(f, "a snapshot of {size_bytes} bytes is too large")
            }
        }
    }
}

impl core::error::Error for ReceiveError {}
