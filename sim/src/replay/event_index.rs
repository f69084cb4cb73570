//! Compact index of a run's events. Each event is summarized in 24 bytes, so that a view can draw
//! 100,000 of them at once.
//!
//! A run builds the index only on request. To get the full event, replay it with
//! [`Run::event_at`](crate::Run::event_at).

use std::ops::{BitOr, BitOrAssign};

use raftworks_core::{Body, CommitReason, Note, Role, ServerId, Term, Time};

use crate::client::{Answer, Invocation};
use crate::fault::Fault;
use crate::net::message::{Address, MESSAGE_KINDS, MessageId, MessageKind, Packet};
use crate::node::host::Host;
use crate::replay::chunked_vec::Chunked;
use crate::replay::commit_metrics::Pulse;
use crate::world::World;
use crate::world::action::{Action, Author};
use crate::world::event::{Effect, Event, EventKind, LossReason};

/// Sentinels for an absent lane, message kind or cause.
const NONE_8: u8 = u8::MAX;
const NONE_32: u32 = u32::MAX;
/// Number of low bits of `detail` that hold an index. The remaining bits hold a count.
const INDEX_BITS: u32 = 24;
const INDEX_MASK: u32 = (1 << INDEX_BITS) - 1;

/// Coarse classification of an event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[repr(u8)]
pub enum What {
    /// A message was delivered.
    Delivered,
    /// A message was lost or dropped.
    Lost,
    /// A message arrived while its receiver was down.
    Missed,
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

/// Bit set describing the effects of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Marks(pub u16);

impl Marks {
    /// An election or a PreVote round started.
    pub const ELECTION: Marks = Marks(1);
    /// A leader was elected.
    pub const LEADER: Marks = Marks(1 << 1);
    /// A leader advanced its commit index.
    pub const COMMIT: Marks = Marks(1 << 2);
    /// A candidate or leader became a follower.
    pub const STEP_DOWN: Marks = Marks(1 << 3);
    /// A server adopted a higher term.
    pub const TERM: Marks = Marks(1 << 4);
    /// A server refused a vote, an `AppendEntries` request or a read.
    pub const REFUSED: Marks = Marks(1 << 5);
    /// Entries were removed from a log.
    pub const REMOVED: Marks = Marks(1 << 6);
    /// A client request completed.
    pub const REPLY: Marks = Marks(1 << 7);
    /// A property was violated.
    pub const VIOLATION: Marks = Marks(1 << 8);
    /// The scenario showed a caption.
    pub const SAID: Marks = Marks(1 << 9);
    /// The event is an action.
    pub const ACTION: Marks = Marks(1 << 10);
    /// A server granted its vote.
    pub const VOTE: Marks = Marks(1 << 11);
    /// Entries were appended to a log.
    pub const APPENDED: Marks = Marks(1 << 12);
    /// The message is a negative response.
    pub const NEGATIVE: Marks = Marks(1 << 13);
    /// The action came from the user.
    pub const READER: Marks = Marks(1 << 14);
    /// An election timer was reset.
    pub const TIMER: Marks = Marks(1 << 15);

    /// Returns whether any of the flags in `any` is set.
    pub const fn has(self, any: Marks) -> bool {
        self.0 & any.0 != 0
    }
}

impl BitOr for Marks {
    type Output = Marks;

    fn bitor(self, other: Marks) -> Marks {
        Marks(self.0 | other.0)
    }
}

impl BitOrAssign for Marks {
    fn bitor_assign(&mut self, other: Marks) {
        self.0 |= other.0;
    }
}

/// Fixed-size summary of one event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Brief {
    /// Time of the event.
    pub time: Time,
    cause: u32,
    detail: u32,
    term: u16,
    /// Effects of the event.
    pub marks: Marks,
    lane: u8,
    other: u8,
    /// Kind of event.
    pub what: What,
    message: u8,
}

impl Brief {
    /// Returns the index of the causing event: the one that sent the message or issued the disk
    /// write.
    pub fn cause(&self) -> Option<u64> {
        (self.cause != NONE_32).then_some(u64::from(self.cause))
    }

    /// Returns the participant at which the event happened. Lanes number the servers from 0,
    /// followed by the clients.
    pub fn lane(&self) -> Option<usize> {
        (self.lane != NONE_8).then_some(self.lane as usize)
    }

    /// Returns the lane of the message's sender.
    pub fn other(&self) -> Option<usize> {
        (self.other != NONE_8).then_some(self.other as usize)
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

    /// Returns the last log index that the message carries or acknowledges, or the sequence number
    /// of a client request. Saturates at 24 bits.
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
    pub fn concerned(&self) -> u32 {
        if self.marks.has(Marks::ACTION) && self.lane == NONE_8 {
            self.detail
        } else {
            0
        }
    }
}

/// A change in a server's role, term or running state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Turn {
    /// Index of the event that caused the change.
    pub number: u64,
    /// Time of the change.
    pub time: Time,
    /// The server that changed.
    pub server: ServerId,
    /// The new role, or `None` if the server is down.
    pub role: Option<Role>,
    /// Whether the server is paused.
    pub paused: bool,
    /// The server's term after the change.
    pub term: Term,
}

/// Summaries of all events simulated so far, along with role changes and commit metrics.
#[derive(Clone, Debug, Default)]
pub struct Outline {
    briefs: Chunked<Brief>,
    turns: Chunked<Turn>,
    /// Most recent role change of each server.
    latest: Vec<Turn>,
    pulse: Pulse,
}

impl Outline {
    /// Creates the index for a run that has no events yet.
    pub(crate) fn new(world: &World) -> Outline {
        let mut outline = Outline {
            pulse: Pulse::new(world),
            ..Outline::default()
        };
        for host in world.hosts() {
            let turn = turn_of(host, 0, Time(0));
            outline.latest.push(turn);
            outline.turns.push(turn);
        }
        outline
    }

    /// Returns the summaries of all events, indexed by event number.
    pub fn briefs(&self) -> &Chunked<Brief> {
        &self.briefs
    }

    /// Returns all role changes in order, starting with one record per server for its initial
    /// state.
    pub fn turns(&self) -> &Chunked<Turn> {
        &self.turns
    }

    /// Returns the commit latency and availability metrics.
    pub fn pulse(&self) -> &Pulse {
        &self.pulse
    }

    /// Returns the number of events at or before `time`.
    pub fn moment_at(&self, time: Time) -> u64 {
        self.briefs.partition_point(|brief| brief.time <= time) as u64
    }

    /// Returns the index of the first event whose summaries differ, or `None` if one run is a
    /// prefix of the other.
    pub fn first_difference(&self, other: &Outline) -> Option<u64> {
        let both = self.briefs.iter().zip(other.briefs.iter());
        let same = both.take_while(|(a, b)| a == b).count();
        let shorter = self.briefs.len().min(other.briefs.len());
        (same < shorter).then_some(same as u64)
    }

    /// Records the latest event. `violations` and `caption` are the violation count and the caption
    /// number before that event.
    pub(crate) fn observe(&mut self, world: &World, violations: usize, caption: Option<u32>) {
        let Some(event) = world.last_event() else {
            return;
        };
        debug_assert_eq!(event.number, self.briefs.len() as u64, "no gaps");
        let mut brief = brief_of(event, world);
        if world.violations().len() > violations {
            brief.marks |= Marks::VIOLATION;
        }
        if world.caption().map(|caption| caption.number) > caption {
            brief.marks |= Marks::SAID;
        }
        self.briefs.push(brief);
        let turns = self.turns.len();
        for (place, host) in world.hosts().iter().enumerate() {
            let turn = turn_of(host, event.number, event.time);
            let known = self.latest[place];
            let same =
                (known.role, known.paused, known.term) == (turn.role, turn.paused, turn.term);
            if !same {
                self.latest[place] = turn;
                self.turns.push(turn);
            }
        }
        self.pulse.observe(world, self.turns.len() > turns);
    }

    /// Discards all events from index `moment` onwards.
    pub(crate) fn truncate(&mut self, moment: u64) {
        self.briefs.truncate(moment as usize);
        self.pulse.truncate(moment);
        let beginning = self.latest.len();
        let later = self.turns.iter().skip(beginning);
        let kept = later.take_while(|turn| turn.number < moment).count();
        self.turns.truncate(beginning + kept);
        for turn in self.turns.iter() {
            self.latest[turn.server.0 as usize - 1] = *turn;
        }
    }
}

fn turn_of(host: &Host, number: u64, time: Time) -> Turn {
    let server = host.node();
    Turn {
        number,
        time,
        server: host.id(),
        role: host.is_up().then(|| server.role()),
        paused: host.is_paused(),
        term: server.term(),
    }
}

fn brief_of(event: &Event, world: &World) -> Brief {
    let mut brief = Brief {
        time: event.time,
        cause: event.cause.map_or(NONE_32, |cause| cause as u32),
        detail: 0,
        term: 0,
        marks: Marks::default(),
        lane: NONE_8,
        other: NONE_8,
        what: What::Narrated,
        message: NONE_8,
    };
    match &event.kind {
        EventKind::Delivered { message, packet } => {
            brief.what = What::Delivered;
            if let Some(packet) = packet {
                carry(&mut brief, world, *message, packet);
            }
        }
        EventKind::Lost {
            message,
            packet,
            reason,
        } => {
            brief.what = match reason {
                LossReason::ReceiverDown => What::Missed,
                _ => What::Lost,
            };
            carry(&mut brief, world, *message, packet);
        }
        EventKind::DeadlinePassed { server } | EventKind::Applied { server } => {
            brief.what = What::Deadline;
            brief.lane = lane_of(world, Address::Server(*server));
        }
        EventKind::Written { server, .. } | EventKind::WriteFailed { server, .. } => {
            brief.what = What::Written;
            brief.lane = lane_of(world, Address::Server(*server));
        }
        EventKind::ClientActed { client } => {
            brief.what = What::Client;
            brief.lane = lane_of(world, Address::Client(*client));
        }
        EventKind::Narrated => {}
        EventKind::Acted {
            action,
            groups,
            author,
            skipped,
        } => {
            brief.marks |= Marks::ACTION;
            if *author == Author::Reader {
                brief.marks |= Marks::READER;
            }
            if skipped.is_some() {
                brief.what = What::Acted;
            } else {
                act(
                    &mut brief,
                    world,
                    action,
                    groups.first().map_or(&[], Vec::as_slice),
                );
            }
        }
    }
    brief.marks |= marks_of(event);
    if let Some(host) = brief.lane().and_then(|lane| world.hosts().get(lane)) {
        brief.term = host.node().term().0.try_into().unwrap_or(u16::MAX);
    }
    brief
}

fn lane_of(world: &World, address: Address) -> u8 {
    let lane = match address {
        Address::Server(server) => server.0 - 1,
        Address::Client(client) => world.hosts().len() as u64 + u64::from(client.0),
    };
    lane.try_into().unwrap_or(NONE_8)
}

/// Fills in the endpoints and payload summary of a message.
fn carry(brief: &mut Brief, world: &World, id: MessageId, packet: &Packet) {
    brief.lane = lane_of(world, id.to);
    brief.other = lane_of(world, id.from);
    brief.message = id.kind as u8;
    let (index, count, negative) = match packet {
        Packet::Raft(message) => match &message.body {
            Body::AppendEntries {
                previous, entries, ..
            } => {
                let count = entries.len() as u64;
                (previous.index.0 + count, count, false)
            }
            Body::AppendEntriesAccepted { match_index, .. } => (match_index.0, 0, false),
            Body::AppendEntriesRejected { probed, .. } => (probed.0, 0, true),
            Body::RequestVoteReply { granted } | Body::RequestPreVoteReply { granted, .. } => {
                (0, 0, !granted)
            }
            Body::InstallSnapshot { snapshot, .. } => (snapshot.last.index.0, 0, false),
            Body::InstallSnapshotReply { last, .. } => (last.index.0, 0, false),
            Body::ReadIndexReply { index, .. } => {
                (index.map_or(0, |index| index.0), 0, index.is_none())
            }
            _ => (0, 0, false),
        },
        Packet::Request(request) => {
            let reads = matches!(request.invocation, Invocation::Read { .. });
            (request.invocation.sequence(), reads.into(), false)
        }
        Packet::Response(response) => {
            let done = matches!(response.answer, Answer::Done { .. } | Answer::Value { .. });
            (response.sequence, 0, !done)
        }
        Packet::Key { .. } => (0, 0, false),
    };
    let index = index.min(INDEX_MASK.into()) as u32;
    brief.detail = index | (count.min(255) as u32) << INDEX_BITS;
    if negative {
        brief.marks |= Marks::NEGATIVE;
    }
}

/// Fills in the tag and targets of an action.
fn act(brief: &mut Brief, world: &World, action: &Action, concerned: &[ServerId]) {
    brief.what = match action {
        Action::Crash(_) | Action::Wipe(_) | Action::Fault(Fault::Crash { .. }) => What::Crash,
        Action::Restart(_) | Action::ForceMembers { .. } => What::Restart,
        Action::Pause(_) => What::Pause,
        Action::Resume(_) => What::Resume,
        Action::Cut { .. } | Action::Partition(_) => What::Cut,
        Action::Restore { .. } | Action::Heal => What::Heal,
        Action::Drop(id) => {
            brief.lane = lane_of(world, id.to);
            brief.other = lane_of(world, id.from);
            brief.message = id.kind as u8;
            What::Lost
        }
        _ => What::Acted,
    };
    if brief.what == What::Lost {
        return;
    }
    match concerned {
        [server] => brief.lane = lane_of(world, Address::Server(*server)),
        several => {
            let lanes = several.iter().filter(|server| server.0 <= 32);
            brief.detail = lanes.fold(0, |set, server| set | 1 << (server.0 - 1));
        }
    }
}

fn marks_of(event: &Event) -> Marks {
    let mut marks = Marks::default();
    for (_, note) in &event.notes {
        marks |= match note {
            Note::ElectionStarted { .. } | Note::PreElectionStarted { .. } => Marks::ELECTION,
            Note::LeaderElected { .. } => Marks::LEADER,
            Note::CommitAdvanced {
                reason: CommitReason::Majority,
                ..
            } => Marks::COMMIT,
            Note::SteppedDown { .. } => Marks::STEP_DOWN,
            Note::TermAdopted { .. } => Marks::TERM,
            Note::VoteRefused { .. }
            | Note::PreVoteRefused { .. }
            | Note::AppendRefused { .. }
            | Note::ReadRefused { .. } => Marks::REFUSED,
            Note::EntriesRemoved { .. } => Marks::REMOVED,
            Note::VoteGranted { .. } => Marks::VOTE,
            Note::EntriesAppended { .. } => Marks::APPENDED,
            Note::TimerReset { .. } => Marks::TIMER,
            _ => continue,
        };
    }
    let done = |effect: &Effect| matches!(effect, Effect::Completed { .. });
    if event.effects.iter().any(done) {
        marks |= Marks::REPLY;
    }
    marks
}
