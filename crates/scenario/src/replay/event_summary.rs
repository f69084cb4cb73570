//! The 24-byte summary of an event, and its encoding.

use bitflags::bitflags;
use raftworks_core::{CommitReason, Note, ServerId, Term, Time};
use raftworks_sim::{
    Action, Address, Effect, Event, EventKind, Fault, LossReason, MESSAGE_KINDS, MessageId,
    MessageKind, Packet,
};

use super::payload_summary::PayloadSummary;
use crate::ScenarioWorld;

// Encodings of `None` in the private fields of `EventSummary`.
const NO_LANE: u8 = u8::MAX;
const NO_MESSAGE: u8 = u8::MAX;
const NO_CAUSE: u32 = u32::MAX;

/// Number of low bits of `detail` that hold an index. The remaining bits hold a count.
const INDEX_BITS: u32 = 24;
const INDEX_MASK: u32 = (1 << INDEX_BITS) - 1;
/// The highest count that fits above the index.
const MAX_COUNT: u64 = 255;

/// Coarse classification of an event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[repr(u8)]
pub enum EventTag {
    /// A message was delivered.
    Delivered,
    /// A message was lost or dropped.
    Lost,
    /// A message arrived while its receiver was down.
    ReceiverDown,
    /// A timer expired, or a state machine finished a pending operation.
    Deadline,
    /// A disk write completed or failed.
    Written,
    /// A client sent or retried a request.
    Client,
    /// The scenario advanced without an action, for example to show a caption.
    Narrated,
    /// Servers crashed.
    Crash,
    /// Servers restarted.
    Restart,
    /// Servers were paused.
    Pause,
    /// Paused servers were resumed.
    Resume,
    /// Links were cut.
    Cut,
    /// Links were restored.
    Heal,
    /// Any other action, or an action that was skipped.
    Acted,
}

bitflags! {
    /// The effects of an event.
    #[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
    pub struct EventFlags: u16 {
        /// An election or a PreVote round started.
        const ELECTION = 1;
        /// A leader was elected.
        const LEADER = 1 << 1;
        /// A leader advanced its commit index.
        const COMMIT = 1 << 2;
        /// A candidate or leader became a follower.
        const STEP_DOWN = 1 << 3;
        /// A server adopted a higher term.
        const TERM = 1 << 4;
        /// A server refused a vote, an `AppendEntries` request or a read.
        const REFUSED = 1 << 5;
        /// Entries were removed from a log.
        const REMOVED = 1 << 6;
        /// A client request completed.
        const REPLY = 1 << 7;
        /// A property was violated.
        const VIOLATION = 1 << 8;
        /// The event is an action.
        const ACTION = 1 << 9;
        /// A server granted its vote.
        const VOTE = 1 << 10;
        /// The message is a negative response.
        const NEGATIVE = 1 << 11;
        /// An election timer was reset.
        const TIMER = 1 << 12;
        /// A server refused a vote or a PreVote. [`EventFlags::REFUSED`] is ambiguous for a vote
        /// request, because a leader that grants its vote also refuses its pending reads.
        const VOTE_REFUSED = 1 << 13;
        /// The message is [from an attacker](MessageId::is_injected).
        const INJECTED = 1 << 14;
    }
}

/// Fixed-size summary of one event.
///
/// To fit into 24 bytes, the private fields use sentinels instead of `Option`s, and narrow
/// integers. The accessors decode them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EventSummary {
    /// Time of the event.
    pub time: Time,
    cause: u32,
    /// For a message, its [`index`](Self::index) in the low 24 bits and its [`count`](Self::count)
    /// above them. For an action on several servers, the [`target_mask`](Self::target_mask).
    detail: u32,
    term: u16,
    /// Effects of the event.
    pub flags: EventFlags,
    lane: u8,
    sender_lane: u8,
    /// Kind of event.
    pub tag: EventTag,
    /// The position of the message's kind in [`MESSAGE_KINDS`].
    message: u8,
}

impl EventSummary {
    /// Returns the index of the causing event: the one that sent the message or issued the disk
    /// write.
    pub fn cause(&self) -> Option<u64> {
        (self.cause != NO_CAUSE).then_some(u64::from(self.cause))
    }

    /// Returns the participant at which the event happened. Lanes number the servers from 0,
    /// followed by the clients. They include every server up to the run's frontier, so use
    /// [`Run::server_lanes`](crate::Run::server_lanes) to tell the two apart.
    pub fn lane(&self) -> Option<usize> {
        (self.lane != NO_LANE).then_some(self.lane as usize)
    }

    /// Returns the summary as it would be with `to` server lanes instead of `from`.
    pub(super) fn with_server_lanes(mut self, from: usize, to: usize) -> EventSummary {
        for lane in [&mut self.lane, &mut self.sender_lane] {
            if *lane != NO_LANE && usize::from(*lane) >= from {
                *lane = (usize::from(*lane) - from + to) as u8;
            }
        }
        self
    }

    /// Returns the lane of the message's sender.
    pub fn sender_lane(&self) -> Option<usize> {
        (self.sender_lane != NO_LANE).then_some(self.sender_lane as usize)
    }

    /// Returns the kind of the message that was delivered or lost.
    pub fn message(&self) -> Option<MessageKind> {
        MESSAGE_KINDS.get(self.message as usize).copied()
    }

    /// Returns the server's term after the event, saturated at `u16::MAX`, or 0 if the event did
    /// not happen at a server.
    pub fn term(&self) -> Term {
        Term(self.term.into())
    }

    /// Returns the log index that the message refers to, such as the last one that it carries or
    /// acknowledges, or the sequence number of a client request. Saturates at 24 bits.
    pub fn index(&self) -> u64 {
        u64::from(self.detail & INDEX_MASK)
    }

    /// Returns the number of entries in the message, up to 255. For a client request, returns 1 if
    /// it is a read and 0 otherwise.
    pub fn count(&self) -> u32 {
        self.detail >> INDEX_BITS
    }

    /// Returns the targets of an action on several servers as a bit mask of lanes 0 to 31. Returns
    /// 0 for all other events.
    pub fn target_mask(&self) -> u32 {
        if self.flags.intersects(EventFlags::ACTION) && self.lane == NO_LANE {
            self.detail
        } else {
            0
        }
    }
}

pub(super) fn summarize(event: &Event, world: &ScenarioWorld) -> EventSummary {
    let mut summary = EventSummary {
        time: event.time,
        cause: event.cause.map_or(NO_CAUSE, |cause| cause as u32),
        detail: 0,
        term: 0,
        flags: EventFlags::empty(),
        lane: NO_LANE,
        sender_lane: NO_LANE,
        tag: EventTag::Narrated,
        message: NO_MESSAGE,
    };

    match &event.kind {
        EventKind::Delivered { message, packet } => {
            summary.tag = EventTag::Delivered;
            if let Some(packet) = packet {
                summarize_message(&mut summary, world, *message, packet);
            }
        }
        EventKind::Lost {
            message,
            packet,
            reason,
        } => {
            summary.tag = match reason {
                LossReason::ReceiverDown => EventTag::ReceiverDown,
                _ => EventTag::Lost,
            };
            summarize_message(&mut summary, world, *message, packet);
        }
        EventKind::DeadlinePassed { server }
        | EventKind::Applied { server }
        | EventKind::Polled { server } => {
            summary.tag = EventTag::Deadline;
            summary.lane = lane_of(world, Address::Server(*server));
        }
        EventKind::Written { server, .. } | EventKind::WriteFailed { server, .. } => {
            summary.tag = EventTag::Written;
            summary.lane = lane_of(world, Address::Server(*server));
        }
        EventKind::ClientActed { client } => {
            summary.tag = EventTag::Client;
            summary.lane = lane_of(world, Address::Client(*client));
        }
        EventKind::Narrated => {}
        EventKind::Acted {
            action,
            groups,
            skipped,
            ..
        } => {
            summary.flags |= EventFlags::ACTION;
            if skipped.is_some() {
                summary.tag = EventTag::Acted;
            } else {
                let targets = groups.first().map_or(&[][..], Vec::as_slice);
                summarize_action(&mut summary, world, action, targets);
            }
        }
    }

    summary.flags |= flags_of(event);
    if let Some(host) = summary.lane().and_then(|lane| world.hosts().get(lane)) {
        summary.term = host.node().term().0.try_into().unwrap_or(u16::MAX);
    }
    summary
}

/// Returns the lane of `address`, or [`NO_LANE`] if the lane does not fit into a byte.
fn lane_of(world: &ScenarioWorld, address: Address) -> u8 {
    let lane = match address {
        Address::Server(server) => server.0 - 1,
        Address::Client(client) => world.hosts().len() as u64 + u64::from(client.0),
    };
    lane.try_into().unwrap_or(NO_LANE)
}

fn summarize_message(
    summary: &mut EventSummary,
    world: &ScenarioWorld,
    id: MessageId,
    packet: &Packet,
) {
    summarize_id(summary, world, id);

    let payload = PayloadSummary::of(packet);
    let index = payload.index.min(INDEX_MASK.into()) as u32;
    let count = payload.count.min(MAX_COUNT) as u32;
    summary.detail = index | (count << INDEX_BITS);
    if payload.is_negative {
        summary.flags |= EventFlags::NEGATIVE;
    }
}

fn summarize_id(summary: &mut EventSummary, world: &ScenarioWorld, id: MessageId) {
    summary.lane = lane_of(world, id.to);
    summary.sender_lane = lane_of(world, id.from);
    summary.message = id.kind as u8;
    summary.flags.set(EventFlags::INJECTED, id.is_injected());
}

fn summarize_action(
    summary: &mut EventSummary,
    world: &ScenarioWorld,
    action: &Action,
    targets: &[ServerId],
) {
    summary.tag = match action {
        Action::Crash(_) | Action::Wipe(_) | Action::Fault(Fault::Crash { .. }) => EventTag::Crash,
        Action::Restart(_) | Action::ForceMembers { .. } => EventTag::Restart,
        Action::Pause(_) => EventTag::Pause,
        Action::Resume(_) => EventTag::Resume,
        Action::Cut { .. } | Action::Partition(..) => EventTag::Cut,
        Action::Restore { .. } | Action::Heal => EventTag::Heal,
        Action::Drop(_) => EventTag::Lost,
        _ => EventTag::Acted,
    };

    if let Action::Drop(id) = action {
        return summarize_id(summary, world, *id);
    }

    match targets {
        [server] => summary.lane = lane_of(world, Address::Server(*server)),
        several => {
            // Only the first 32 servers fit into the mask.
            summary.detail = several
                .iter()
                .filter(|server| server.0 <= u64::from(u32::BITS))
                .fold(0, |mask, server| mask | (1 << (server.0 - 1)));
        }
    }
}

fn flags_of(event: &Event) -> EventFlags {
    let mut flags = EventFlags::empty();
    for (_, note) in &event.notes {
        flags |= match note {
            Note::ElectionStarted { .. } | Note::PreElectionStarted { .. } => EventFlags::ELECTION,
            Note::LeaderElected { .. } => EventFlags::LEADER,
            Note::CommitAdvanced {
                reason: CommitReason::Majority,
                ..
            } => EventFlags::COMMIT,
            Note::SteppedDown { .. } => EventFlags::STEP_DOWN,
            Note::TermAdopted { .. } => EventFlags::TERM,
            Note::VoteRefused { .. } | Note::PreVoteRefused { .. } => {
                EventFlags::REFUSED | EventFlags::VOTE_REFUSED
            }
            Note::AppendRefused { .. } | Note::ReadRefused { .. } => EventFlags::REFUSED,
            Note::EntriesRemoved { .. } => EventFlags::REMOVED,
            Note::VoteGranted { .. } => EventFlags::VOTE,
            Note::TimerReset { .. } => EventFlags::TIMER,
            _ => continue,
        };
    }

    let is_completion = |effect: &Effect| matches!(effect, Effect::Completed { .. });
    if event.effects.iter().any(is_completion) {
        flags |= EventFlags::REPLY;
    }
    flags
}
