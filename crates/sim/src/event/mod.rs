//! Events, the atomic steps of a simulation.
//!
//! An [`Event`] records one trigger, such as a message delivery or an expired timer, and its
//! immediate consequences: the servers' decisions, the messages sent, and the effects on clients
//! and state machines.

mod abort;

use std::fmt;

use raftworks_core::{Note, ProposeRefusal, ReadRefusal, ServerId, Time, WriteId};

use crate::action::{Action, Author, SkipReason};
use crate::kv::{ClientId, CommandResult, ResponseBody};
use crate::message::{DeliveryOutcome, MessageId, Packet, Tampering};

pub use abort::AbortReason;
pub(crate) use abort::MAX_EVENTS_AT_ONE_INSTANT;

/// One atomic step of a run.
#[derive(Clone, Debug)]
pub struct Event {
    /// The event's zero-based index in the run.
    pub number: u64,
    /// The virtual time at which the event occurred.
    pub time: Time,
    /// The trigger of the event.
    pub kind: EventKind,
    /// The index of the event that sent the message or issued the disk write that this event
    /// handles.
    pub cause: Option<u64>,
    /// The attack that produced or modified the message that this event delivers, loses or drops.
    pub tampering: Option<Tampering>,
    /// The decisions that servers made during the event, in order.
    pub notes: Vec<(ServerId, Note)>,
    /// The messages sent during the event.
    pub sent: Vec<MessageId>,
    /// The effects on clients and state machines.
    pub effects: Vec<Effect>,
    /// The payload of the message that [`Action::Drop`] removed, if this event is such an action.
    pub dropped: Option<Box<Packet>>,
    /// The servers that [`Action::Restart`] could not start, because their disks are corrupt. It may
    /// have started others.
    pub failed_restarts: Vec<ServerId>,
    /// Whether the servers run an [external](crate::external) implementation. The reasons in its
    /// notes are inferred, and hold only if it follows the paper.
    pub is_external: bool,
}

impl Event {
    /// Returns the reason for the [`failed_restarts`](Self::failed_restarts), if there are any.
    pub fn restart_failure(&self) -> Option<SkipReason> {
        match self.failed_restarts[..] {
            [] => None,
            [id] => Some(SkipReason::CorruptDisk(id)),
            _ => Some(SkipReason::CorruptDisks(self.failed_restarts.clone())),
        }
    }

    /// Returns the placeholder that is used before the first event.
    pub(crate) fn placeholder() -> Event {
        Event {
            number: 0,
            time: Time(0),
            kind: EventKind::Narrated,
            cause: None,
            tampering: None,
            notes: Vec::new(),
            sent: Vec::new(),
            effects: Vec::new(),
            dropped: None,
            failed_restarts: Vec::new(),
            is_external: false,
        }
    }
}

/// The trigger of an event.
#[derive(Clone, Debug)]
pub enum EventKind {
    /// A message was delivered and handled.
    Delivered {
        /// The message's ID.
        message: MessageId,
        /// The payload, or `None` after [`World::omit_packets`](crate::World::omit_packets).
        packet: Option<Packet>,
    },
    /// A message was lost, or rejected on arrival.
    Lost {
        /// The message's ID.
        message: MessageId,
        /// The payload.
        packet: Packet,
        /// The cause of the loss.
        reason: LossReason,
    },
    /// A server's election or heartbeat timer fired.
    DeadlinePassed {
        /// The server whose timer fired.
        server: ServerId,
    },
    /// A disk write completed.
    Written {
        /// The server that issued the write.
        server: ServerId,
        /// The write's ID.
        write: WriteId,
    },
    /// A disk write failed. The server stops, because it must not acknowledge state that it cannot
    /// persist.
    WriteFailed {
        /// The server that issued the write.
        server: ServerId,
        /// The write's ID.
        write: WriteId,
    },
    /// A slow state machine finished applying an entry or loading a snapshot.
    Applied {
        /// The server that owns the state machine.
        server: ServerId,
    },
    /// A server was polled for the outputs of a batch of inputs.
    Polled {
        /// The server that was polled.
        server: ServerId,
    },
    /// A client's timer fired, starting a new operation or timing out a pending one.
    ClientActed {
        /// The client whose timer fired.
        client: ClientId,
    },
    /// Nothing happened in the cluster. A scenario marks each of its captions with such an event.
    Narrated,
    /// An action was performed or skipped.
    Acted {
        /// The action.
        action: Action,
        /// The servers that each of the action's selectors resolved to: its targets, its senders
        /// and receivers, or the groups of a partition.
        groups: Vec<Vec<ServerId>>,
        /// The origin of the action.
        author: Author,
        /// The reason why the action was skipped, or `None` if it took effect.
        skipped: Option<SkipReason>,
    },
}

/// The reason why a message was not delivered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LossReason {
    /// The network dropped the message at random.
    Lost,
    /// The link was cut.
    Cut,
    /// An action dropped the message.
    Dropped,
    /// The receiver was down.
    ReceiverDown,
    /// The link exceeded its capacity and evicted the message.
    LinkFull,
    /// The message was corrupted in transit and failed its checksum.
    Corrupt,
    /// The message failed authentication or was meant for another receiver.
    Forged,
    /// Replay protection rejected the message's sequence number.
    Replayed,
    /// The sender exceeded the receiver's rate limit.
    RateLimited,
}

impl LossReason {
    /// Returns a short kebab-case name for the reason.
    pub fn name(self) -> &'static str {
        match self {
            LossReason::Lost => "lost",
            LossReason::Cut => "cut-off",
            LossReason::Dropped => "dropped",
            LossReason::ReceiverDown => "receiver-down",
            LossReason::LinkFull => "link-full",
            LossReason::Corrupt => "corrupt",
            LossReason::Forged => "forged",
            LossReason::Replayed => "replayed",
            LossReason::RateLimited => "too-many",
        }
    }
}

impl From<DeliveryOutcome> for LossReason {
    fn from(outcome: DeliveryOutcome) -> LossReason {
        match outcome {
            DeliveryOutcome::Cut => LossReason::Cut,
            DeliveryOutcome::Corrupt => LossReason::Corrupt,
            DeliveryOutcome::Evicted => LossReason::LinkFull,
            // `Arrives` is no loss. The network handles it before converting an outcome.
            DeliveryOutcome::Arrives | DeliveryOutcome::Lost => LossReason::Lost,
        }
    }
}

/// The reason why a server refused a client's request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestRefusal {
    /// The server cannot serve the read.
    Read(ReadRefusal),
    /// The server rejected the proposed command.
    Write(ProposeRefusal),
    /// The command cannot be persisted because the disk is full.
    DiskFull,
}

impl fmt::Display for RequestRefusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RequestRefusal::Read(refusal) => refusal.fmt(f),
            RequestRefusal::Write(refusal) => refusal.fmt(f),
            RequestRefusal::DiskFull => f.write_str("the disk is full"),
        }
    }
}

/// The kind of result that a client received.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReplyKind {
    /// The write succeeded.
    Done,
    /// A compare-and-set found an unexpected value and changed nothing.
    Mismatch,
    /// A read returned the key's value.
    Value,
}

impl From<&ResponseBody> for ReplyKind {
    fn from(body: &ResponseBody) -> ReplyKind {
        match body {
            ResponseBody::Done { outcome, .. } => match outcome {
                // `Expired` is the response to a duplicate of a command that completed long ago.
                CommandResult::Done | CommandResult::Expired => ReplyKind::Done,
                CommandResult::Mismatch { .. } => ReplyKind::Mismatch,
                CommandResult::Value { .. } => ReplyKind::Value,
            },
            // Of the other responses, only `ResponseBody::Value` completes an operation, so the
            // rest are never converted.
            _ => ReplyKind::Value,
        }
    }
}

/// An effect of an event on a client or a state machine.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// A state machine was restored from a snapshot.
    Restored {
        /// The server that owns the state machine.
        server: ServerId,
        /// The index of the last entry in the snapshot.
        last: raftworks_core::Index,
    },
    /// A server served a read.
    ReadAnswered {
        /// The client that requested the read.
        client: ClientId,
        /// The server that served it.
        by: ServerId,
        /// The server's last applied index at that time.
        applied: raftworks_core::Index,
    },
    /// A state machine applied entries.
    Applied {
        /// The server that owns the state machine.
        server: ServerId,
        /// The index of the first applied entry.
        first: raftworks_core::Index,
        /// The index of the last applied entry, inclusive.
        last: raftworks_core::Index,
    },
    /// A server redirected a client to the leader.
    Redirected {
        /// The redirected client.
        client: ClientId,
        /// The server that received the request.
        by: ServerId,
        /// The leader hint, if the server knew a leader.
        leader: Option<ServerId>,
    },
    /// A server refused a request. The client may retry later.
    Refused {
        /// The client that sent the request.
        client: ClientId,
        /// The server that refused it.
        by: ServerId,
        /// The reason for the refusal.
        reason: RequestRefusal,
    },
    /// A client received the result of its operation.
    Completed {
        /// The client.
        client: ClientId,
        /// The operation's sequence number.
        sequence: u64,
        /// The kind of result.
        reply: ReplyKind,
    },
    /// A client sent a request again, because its last attempt had no result.
    Retried {
        /// The client.
        client: ClientId,
        /// The operation's sequence number.
        sequence: u64,
        /// The server that the retry was sent to.
        to: ServerId,
    },
    /// A client abandoned an operation, leaving its outcome unknown.
    Abandoned {
        /// The client.
        client: ClientId,
        /// The operation's sequence number.
        sequence: u64,
    },
    /// A client sent a duplicate of an earlier request.
    Resent {
        /// The client.
        client: ClientId,
        /// The operation's sequence number.
        sequence: u64,
        /// The server that the duplicate was sent to.
        to: ServerId,
    },
    /// A client sent the first request of a new operation.
    Invoked {
        /// The client.
        client: ClientId,
        /// The operation's sequence number.
        sequence: u64,
        /// The server that the request was sent to.
        to: ServerId,
    },
}

impl Effect {
    /// Returns the client involved, if any.
    pub fn client(&self) -> Option<ClientId> {
        match self {
            Effect::Restored { .. } | Effect::Applied { .. } => None,
            Effect::ReadAnswered { client, .. }
            | Effect::Redirected { client, .. }
            | Effect::Refused { client, .. }
            | Effect::Completed { client, .. }
            | Effect::Retried { client, .. }
            | Effect::Abandoned { client, .. }
            | Effect::Resent { client, .. }
            | Effect::Invoked { client, .. } => Some(*client),
        }
    }
}
