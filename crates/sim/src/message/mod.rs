//! Types that represent a message in the simulated network. They hold the message's sender,
//! receiver, ID and payload, and its state while it is in transit.

mod external;

use std::fmt;
use std::sync::Arc;

use raftworks_core::{Body, Message, ServerId, Term, Time};

use crate::kv::{ClientId, Command, Request, Response};
use crate::settings::Protection;

pub use external::{ExternalMessage, MessageInfo, Opaque};

/// A network endpoint.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Address {
    /// A server.
    Server(ServerId),
    /// A client.
    Client(ClientId),
}

/// The kind of a message. Requests and their replies are distinct kinds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum MessageKind {
    /// A candidate's request for a vote.
    RequestVote,
    /// The reply to `RequestVote`.
    RequestVoteReply,
    /// A leader's replication request or heartbeat.
    AppendEntries,
    /// The reply to `AppendEntries`.
    AppendEntriesReply,
    /// A pre-candidate's request for a pre-vote.
    RequestPreVote,
    /// The reply to `RequestPreVote`.
    RequestPreVoteReply,
    /// A snapshot chunk sent by the leader.
    InstallSnapshot,
    /// The reply to `InstallSnapshot`.
    InstallSnapshotReply,
    /// A leader's request that a follower start an election immediately.
    TimeoutNow,
    /// A follower's request for the index at which it can serve a linearizable read.
    ReadIndex,
    /// The reply to `ReadIndex`.
    ReadIndexReply,
    /// A client's request.
    Request,
    /// A server's response to a client.
    Response,
    /// A message of an external implementation that is none of the above.
    Other,
}

/// All message kinds, in declaration order.
pub const MESSAGE_KINDS: [MessageKind; 14] = [
    MessageKind::RequestVote,
    MessageKind::RequestVoteReply,
    MessageKind::AppendEntries,
    MessageKind::AppendEntriesReply,
    MessageKind::RequestPreVote,
    MessageKind::RequestPreVoteReply,
    MessageKind::InstallSnapshot,
    MessageKind::InstallSnapshotReply,
    MessageKind::TimeoutNow,
    MessageKind::ReadIndex,
    MessageKind::ReadIndexReply,
    MessageKind::Request,
    MessageKind::Response,
    MessageKind::Other,
];

impl MessageKind {
    /// Returns whether this kind is a reply to another message.
    pub fn is_reply(self) -> bool {
        matches!(
            self,
            MessageKind::RequestVoteReply
                | MessageKind::AppendEntriesReply
                | MessageKind::RequestPreVoteReply
                | MessageKind::InstallSnapshotReply
                | MessageKind::ReadIndexReply
                | MessageKind::Response
        )
    }
}

/// A stable message identifier, such as "the third `AppendEntries` from server 2 to server 5 in
/// term 4".
///
/// Unlike a global counter, it is unaffected by unrelated changes elsewhere in the run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct MessageId {
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
    /// The message kind.
    pub kind: MessageKind,
    /// The sender's term, or 0 for client messages.
    pub term: Term,
    /// The sequence number among messages of this kind on this link, starting at 1. A duplicate
    /// gets its own number.
    pub number: u32,
}

impl MessageId {
    /// The first sequence number for injected messages. A separate range keeps the IDs of genuine
    /// messages stable.
    pub(crate) const FIRST_INJECTED_NUMBER: u32 = 1_000_001;

    /// Returns whether an attacker has put the message on its link, in the name of its sender.
    pub fn is_injected(self) -> bool {
        self.number >= MessageId::FIRST_INJECTED_NUMBER
    }

    /// Returns the sender and the receiver, if both are servers.
    pub fn servers(self) -> Option<(ServerId, ServerId)> {
        match (self.from, self.to) {
            (Address::Server(from), Address::Server(to)) => Some((from, to)),
            _ => None,
        }
    }
}

/// The payload of a network message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Packet {
    /// A Raft message between servers.
    Raft(Message<Command>),
    /// A message between the servers of an external implementation.
    External(Arc<ExternalMessage>),
    /// A request from a client.
    Request(Request),
    /// A response to a client.
    Response(Response),
}

impl Packet {
    /// Returns the message kind.
    pub fn kind(&self) -> MessageKind {
        match self {
            Packet::Raft(message) => match message.body {
                Body::RequestVote { .. } => MessageKind::RequestVote,
                Body::RequestVoteReply { .. } => MessageKind::RequestVoteReply,
                Body::AppendEntries { .. } => MessageKind::AppendEntries,
                Body::AppendEntriesAccepted { .. } | Body::AppendEntriesRejected { .. } => {
                    MessageKind::AppendEntriesReply
                }
                Body::RequestPreVote { .. } => MessageKind::RequestPreVote,
                Body::RequestPreVoteReply { .. } => MessageKind::RequestPreVoteReply,
                Body::InstallSnapshot { .. } => MessageKind::InstallSnapshot,
                Body::InstallSnapshotReply { .. } => MessageKind::InstallSnapshotReply,
                Body::TimeoutNow => MessageKind::TimeoutNow,
                Body::ReadIndex { .. } => MessageKind::ReadIndex,
                Body::ReadIndexReply { .. } => MessageKind::ReadIndexReply,
            },
            Packet::External(message) => message.info.kind(),
            Packet::Request(_) => MessageKind::Request,
            Packet::Response(_) => MessageKind::Response,
        }
    }

    /// Returns the first and last index of the log entries that the packet carries, if any.
    pub fn entry_range(&self) -> Option<(u64, u64)> {
        let (previous, count) = match self {
            Packet::Raft(Message {
                body:
                    Body::AppendEntries {
                        previous, entries, ..
                    },
                ..
            }) => (previous.index.0, entries.len() as u64),
            Packet::External(message) => match message.info {
                MessageInfo::AppendEntries {
                    prev_log_index,
                    entries,
                    ..
                } => (prev_log_index, entries),
                _ => return None,
            },
            _ => return None,
        };
        if count == 0 {
            return None;
        }

        let last = previous.checked_add(count)?;
        Some((previous + 1, last))
    }

    /// Returns the approximate size on the wire, in bytes.
    pub fn size_bytes(&self) -> u64 {
        const FRAME_BYTES: u64 = 40;
        const ENTRY_HEADER_BYTES: u64 = 16;
        // An external message reveals how many entries it has, but not their size.
        const EXTERNAL_ENTRY_BYTES: u64 = 32;
        const MAX_EXTERNAL_ENTRIES: u64 = 1 << 20;

        let payload_bytes = match self {
            Packet::Raft(message) => match &message.body {
                Body::AppendEntries { entries, .. } => entries
                    .iter()
                    .map(|entry| {
                        let command_bytes = entry
                            .command()
                            .map_or(0, raftworks_core::Command::size_bytes);
                        ENTRY_HEADER_BYTES + command_bytes
                    })
                    .sum(),
                Body::InstallSnapshot { data, .. } => data.len() as u64,
                _ => 0,
            },
            Packet::Request(request) => request.invocation.key().len() as u64,
            Packet::External(message) => match message.info {
                MessageInfo::AppendEntries { entries, .. } => {
                    entries.min(MAX_EXTERNAL_ENTRIES) * EXTERNAL_ENTRY_BYTES
                }
                _ => 0,
            },
            Packet::Response(_) => 0,
        };
        FRAME_BYTES + payload_bytes
    }

    /// Returns the sender's term, or 0 for client messages.
    pub fn term(&self) -> Term {
        match self {
            Packet::Raft(message) => message.term,
            Packet::External(message) => message.sender_term,
            Packet::Request(_) | Packet::Response(_) => Term(0),
        }
    }
}

/// The scheduled outcome of an in-flight message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DeliveryOutcome {
    /// The message reaches its receiver.
    Arrives,
    /// The network drops the message at random.
    Lost,
    /// The message is dropped because the link is cut.
    Cut,
    /// The message arrives corrupted and is discarded.
    Corrupt,
    /// The message is evicted because the link is over capacity.
    Evicted,
}

/// A message that has been sent but not yet delivered or lost.
#[derive(Clone, Debug)]
pub struct InFlightMessage {
    /// The message's ID.
    pub id: MessageId,
    /// The payload.
    pub packet: Packet,
    /// The index of the event that sent the message.
    pub sent_in: u64,
    /// The time at which the message was sent.
    pub sent_at: Time,
    /// The nominal arrival time, ignoring loss. If the message is held, this is updated on release.
    pub arrives_at: Time,
    /// The time at which the outcome takes effect: on arrival, or halfway for a message that is
    /// lost or on a cut link.
    pub ends_at: Time,
    /// The scheduled outcome.
    pub outcome: DeliveryOutcome,
    /// The time since which the message has been held, if it is being held.
    pub held_at: Option<Time>,
    /// Whether the message is held because its link is clogged. If so, `held_at` is set too.
    pub clogged: bool,
    /// Whether the message has reached a slow receiver and been queued there. If so, `ends_at` is
    /// the time at which the receiver has processed it.
    pub(crate) was_queued: bool,
    /// The sequence number of the original, if this message is a duplicate.
    pub copy_of: Option<u32>,
    /// The authentication data, if the message is protected.
    pub seal: Option<Box<Seal>>,
    /// The attack that produced or modified the message, if any.
    pub tampering: Option<Tampering>,
    /// The ticket of this message's current heap entry, which distinguishes it from stale entries.
    pub(crate) ticket: u64,
}

impl InFlightMessage {
    /// Returns the ID of the original, if this message is a duplicate.
    pub fn original(&self) -> Option<MessageId> {
        let number = self.copy_of?;
        Some(MessageId { number, ..self.id })
    }

    /// Returns the fraction of the link traversed at `now`, from 0 to 1,000.
    pub fn progress_permille(&self, now: Time) -> u64 {
        let now = self.held_at.unwrap_or(now).0;
        let total_us = self.arrives_at.0.saturating_sub(self.sent_at.0).max(1);
        let elapsed_us = now.saturating_sub(self.sent_at.0).min(total_us);
        elapsed_us * 1000 / total_us
    }

    /// Ends the message's hold, and shifts its times so that it continues from where it stopped.
    pub(crate) fn release(&mut self, now: Time) {
        let held_us = now.0 - self.held_at.take().unwrap_or(now).0;
        self.clogged = false;
        self.sent_at = self.sent_at.after_us(held_us);
        self.arrives_at = self.arrives_at.after_us(held_us);
        self.ends_at = self.ends_at.after_us(held_us);
    }
}

/// Security metadata of a message, which stands in for its MAC.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Seal {
    /// Protection level at the time of sending.
    pub protection: Protection,
    /// Sender and receiver that the seal is bound to.
    pub endpoints: (ServerId, ServerId),
    /// Generation of the keys used, starting at 0.
    pub key_generation: u32,
    /// Sequence number on this direction of the link.
    pub sequence: u64,
    /// Whether the message is unaltered and was sealed by a holder of the keys.
    pub intact: bool,
}

/// The way in which an attacker produced a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tampering {
    /// A captured message was resent.
    Replayed,
    /// A captured message was sent to a different receiver.
    Redirected,
    /// A genuine message was modified in transit.
    Altered,
    /// The attacker created the message.
    Forged,
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Address::Server(server) => write!(f, "server {server}"),
            Address::Client(client) => write!(f, "client {}", client.0),
        }
    }
}
