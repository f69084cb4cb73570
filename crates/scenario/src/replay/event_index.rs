//! Compact index of a run's events. Each event is summarized in 24 bytes, so that a view can draw
//! 100,000 of them at once.
//!
//! A run builds the index only on request. To get the full event, replay it with
//! [`Run::event_at`](crate::Run::event_at).

use bitflags::bitflags;
use raftworks_core::{Body, CommitReason, Index, Note, Role, ServerId, Term, Time};
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::external::MessageInfo;
use raftworks_sim::{
    Action, Address, CommandKind, Effect, Event, EventKind, Fault, Host, Invocation, LossReason,
    MESSAGE_KINDS, MessageId, MessageKind, Packet, ResponseBody,
};

use crate::ScenarioWorld;

/// Sentinels for an absent lane, message kind or cause.
const NONE_8: u8 = u8::MAX;
const NONE_32: u32 = u32::MAX;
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
    /// above them. For an action, the [`target_mask`](Self::target_mask).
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
        (self.cause != NONE_32).then_some(u64::from(self.cause))
    }

    /// Returns the participant at which the event happened. Lanes number the servers from 0,
    /// followed by the clients. They include every server up to the run's frontier, so use
    /// [`Run::server_lanes`](crate::Run::server_lanes) to tell the two apart.
    pub fn lane(&self) -> Option<usize> {
        (self.lane != NONE_8).then_some(self.lane as usize)
    }

    /// Returns the summary as it would be with `to` server lanes instead of `from`.
    fn with_server_lanes(mut self, from: usize, to: usize) -> EventSummary {
        for lane in [&mut self.lane, &mut self.sender_lane] {
            if *lane != NONE_8 && usize::from(*lane) >= from {
                *lane = (usize::from(*lane) - from + to) as u8;
            }
        }
        self
    }

    /// Returns the lane of the message's sender.
    pub fn sender_lane(&self) -> Option<usize> {
        (self.sender_lane != NONE_8).then_some(self.sender_lane as usize)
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
    pub fn target_mask(&self) -> u32 {
        if self.flags.intersects(EventFlags::ACTION) && self.lane == NONE_8 {
            self.detail
        } else {
            0
        }
    }
}

/// A change in a server's role, term or running state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RoleChange {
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

/// An advance of a leader's commit index.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CommitRecord {
    /// Index of the event.
    pub number: u64,
    /// The new commit index.
    pub index: Index,
}

/// Summaries of all events simulated so far, along with role changes and commits.
#[derive(Clone, Debug, Default)]
pub struct EventIndex {
    summaries: ChunkedVec<EventSummary>,
    role_changes: ChunkedVec<RoleChange>,
    /// Most recent role change of each server, indexed by lane. Its length is the number of server
    /// lanes that `summaries` assumes, so `move_client_lanes` must run before the length changes.
    latest: Vec<RoleChange>,
    /// Number of servers at the start of the run.
    initial_servers: usize,
    commits: ChunkedVec<CommitRecord>,
}

impl EventIndex {
    /// Creates the index for a run that has no events yet.
    pub(crate) fn new(world: &ScenarioWorld) -> EventIndex {
        let mut event_index = EventIndex {
            initial_servers: world.hosts().len(),
            ..EventIndex::default()
        };
        for host in world.hosts() {
            let change = role_change_of(host, 0, Time(0));
            event_index.latest.push(change);
            event_index.role_changes.push(change);
        }
        event_index
    }

    /// Returns the summaries of all events, indexed by event number.
    pub fn summaries(&self) -> &ChunkedVec<EventSummary> {
        &self.summaries
    }

    /// Returns all role changes in order, starting with one record per server for its initial
    /// state.
    pub fn role_changes(&self) -> &ChunkedVec<RoleChange> {
        &self.role_changes
    }

    /// Returns all commits by leaders, in order.
    pub fn commits(&self) -> &ChunkedVec<CommitRecord> {
        &self.commits
    }

    /// Returns the number of lanes that belong to servers. The remaining lanes belong to clients.
    pub fn server_lanes(&self) -> usize {
        self.latest.len()
    }

    /// Returns the number of events at or before `time`.
    pub fn moment_at(&self, time: Time) -> u64 {
        self.summaries
            .partition_point(|summary| summary.time <= time) as u64
    }

    /// Records the latest event. `violations` is the violation count before that event.
    pub(crate) fn observe(&mut self, world: &ScenarioWorld, violations: usize) {
        let Some(event) = world.last_event() else {
            return;
        };
        debug_assert_eq!(event.number, self.summaries.len() as u64, "no gaps");

        if let Some(added) = world.hosts().get(self.latest.len()) {
            self.add_server(role_change_of(added, event.number, event.time));
        }

        let mut summary = summarize(event, world);
        if world.violations().len() > violations {
            summary.flags |= EventFlags::VIOLATION;
        }
        self.summaries.push(summary);

        self.record_role_changes(world, event);
        self.record_commits(event);
    }

    /// Gives a new server the lane after those of the other servers.
    fn add_server(&mut self, initial: RoleChange) {
        self.move_client_lanes(self.latest.len() + 1);
        self.latest.push(initial);
        self.role_changes.push(initial);
    }

    fn record_role_changes(&mut self, world: &ScenarioWorld, event: &Event) {
        for (host, latest) in world.hosts().iter().zip(&mut self.latest) {
            let change = role_change_of(host, event.number, event.time);
            if change.role != latest.role
                || change.paused != latest.paused
                || change.term != latest.term
            {
                *latest = change;
                self.role_changes.push(change);
            }
        }
    }

    fn record_commits(&mut self, event: &Event) {
        for (_, note) in &event.notes {
            if let Note::CommitAdvanced {
                index,
                reason: CommitReason::Majority,
            } = *note
            {
                let number = event.number;
                self.commits.push(CommitRecord { number, index });
            }
        }
    }

    /// Renumbers the clients' lanes so that they follow this many servers.
    fn move_client_lanes(&mut self, servers: usize) {
        if servers == self.latest.len() {
            return;
        }
        for number in 0..self.summaries.len() {
            if let Some(summary) = self.summaries.get_mut(number) {
                *summary = summary.with_server_lanes(self.latest.len(), servers);
            }
        }
    }

    /// Discards all events after those of `world`.
    pub(crate) fn truncate(&mut self, world: &ScenarioWorld) {
        let moment = world.events();
        self.summaries.truncate(moment as usize);
        let commits = self
            .commits
            .partition_point(|commit| commit.number < moment);
        self.commits.truncate(commits);

        // Servers that were added after `moment` lose their lanes.
        self.move_client_lanes(world.hosts().len());
        self.latest.truncate(world.hosts().len());

        // The initial states have event number 0, but must survive a truncation to moment 0.
        let initial = self.initial_servers;
        let kept = self
            .role_changes
            .iter()
            .skip(initial)
            .take_while(|change| change.number < moment)
            .count();
        self.role_changes.truncate(initial + kept);
        for change in self.role_changes.iter() {
            self.latest[change.server.0 as usize - 1] = *change;
        }
    }
}

fn role_change_of(host: &Host, number: u64, time: Time) -> RoleChange {
    let node = host.node();
    RoleChange {
        number,
        time,
        server: host.id(),
        role: host.is_up().then(|| node.role()),
        paused: host.is_paused(),
        term: node.term(),
    }
}

fn summarize(event: &Event, world: &ScenarioWorld) -> EventSummary {
    // Start with no participants and no message. Each kind of event fills in the fields that it
    // has.
    let mut summary = EventSummary {
        time: event.time,
        cause: event.cause.map_or(NONE_32, |cause| cause as u32),
        detail: 0,
        term: 0,
        flags: EventFlags::empty(),
        lane: NONE_8,
        sender_lane: NONE_8,
        tag: EventTag::Narrated,
        message: NONE_8,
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

/// Returns the lane of `address`, or [`NONE_8`] if the lane does not fit into a byte.
fn lane_of(world: &ScenarioWorld, address: Address) -> u8 {
    let lane = match address {
        Address::Server(server) => server.0 - 1,
        Address::Client(client) => world.hosts().len() as u64 + u64::from(client.0),
    };
    lane.try_into().unwrap_or(NONE_8)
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
}

/// The part of a message's payload that a summary keeps.
#[derive(Default)]
struct PayloadSummary {
    /// See [`EventSummary::index`].
    index: u64,
    /// See [`EventSummary::count`].
    count: u64,
    is_negative: bool,
}

impl PayloadSummary {
    fn of(packet: &Packet) -> PayloadSummary {
        let mut payload = PayloadSummary::default();
        match packet {
            Packet::Raft(message) => match &message.body {
                Body::AppendEntries {
                    previous, entries, ..
                } => {
                    payload.count = entries.len() as u64;
                    payload.index = previous.index.0 + payload.count;
                }
                Body::AppendEntriesAccepted { match_index, .. } => payload.index = match_index.0,
                Body::AppendEntriesRejected { probed, .. } => {
                    payload.index = probed.0;
                    payload.is_negative = true;
                }
                Body::RequestVoteReply { granted } | Body::RequestPreVoteReply { granted, .. } => {
                    payload.is_negative = !granted;
                }
                Body::InstallSnapshot { snapshot, .. } => payload.index = snapshot.last.index.0,
                Body::InstallSnapshotReply { last, .. } => payload.index = last.index.0,
                Body::ReadIndexReply { index, .. } => {
                    payload.index = index.map_or(0, |index| index.0);
                    payload.is_negative = index.is_none();
                }
                // A summary keeps nothing of the other messages' payloads.
                _ => {}
            },
            Packet::Request(request) => {
                let is_read = match &request.invocation {
                    Invocation::Command(command) => matches!(command.kind(), CommandKind::Get),
                    Invocation::Read { .. } => true,
                };
                payload.index = request.invocation.sequence();
                payload.count = u64::from(is_read);
            }
            Packet::Response(response) => {
                payload.index = response.sequence;
                payload.is_negative = !matches!(
                    response.body,
                    ResponseBody::Done { .. } | ResponseBody::Value { .. }
                );
            }
            Packet::External(message) => return PayloadSummary::of_external(&message.info),
        }
        payload
    }

    fn of_external(info: &MessageInfo) -> PayloadSummary {
        let mut payload = PayloadSummary::default();
        match *info {
            MessageInfo::AppendEntries {
                prev_log_index,
                entries,
                ..
            } => {
                payload.index = prev_log_index.saturating_add(entries);
                payload.count = entries;
            }
            MessageInfo::AppendEntriesReply {
                success,
                match_index,
                ..
            } => {
                payload.index = match_index.unwrap_or(0);
                payload.is_negative = !success;
            }
            MessageInfo::RequestVoteReply { granted, .. }
            | MessageInfo::RequestPreVoteReply { granted } => payload.is_negative = !granted,
            MessageInfo::InstallSnapshot {
                last_included_index,
                ..
            } => payload.index = last_included_index,
            MessageInfo::InstallSnapshotReply { match_index, .. } => {
                payload.index = match_index.unwrap_or(0);
            }
            _ => {}
        }
        payload
    }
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
