//! The words on a message in flight.
//!
//! The text says what is in the packet. Whether that is news depends on the cluster: the same empty
//! `AppendEntries` can announce a leader, confirm a read, or be one more heartbeat.

use std::borrow::Cow;

use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::external::MessageInfo;
use raftworks_sim::host::host_index;
use raftworks_sim::{
    Address, Body, Command, CommandResult, DeliveryOutcome, Entry, EventKind, Host,
    InFlightMessage, Index, Packet, Payload, ResponseBody, Role, Round, ServerId, Tampering, Term,
};

use super::entries::{EntryCell, Interest, cell_text, main_entry, range_text};
use super::refusals::Refusal;
use super::requests::{MAX_VALUE_CHARS, has_manual_read, request_text};
use super::{Narrator, Tone, WordsKind as Kind};
use crate::markup::shorten;
use crate::t;

/// Maximum number of cells that stand for the entries of a message.
const MAX_CELLS: usize = 3;

/// The words on a message in flight. The text of a routine message needs no allocation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MessageWords {
    /// The meaning of the message to a viewer.
    pub kind: Kind,
    /// The message's attitude.
    pub tone: Tone,
    /// The text, such as "no: log is behind".
    pub text: Cow<'static, str>,
    /// The text where space is short, such as "no".
    pub short_text: Cow<'static, str>,
    /// Up to three of the entries in the message, in log order. They can replace the text.
    pub entries: Vec<EntryCell>,
    /// The number of entries that those cells stand for.
    pub entry_count: u64,
    /// The term in the message, or 0 if it is from or to a client.
    pub term: Term,
}

impl MessageWords {
    fn with_short_text(mut self, text: impl Into<Cow<'static, str>>) -> MessageWords {
        self.short_text = text.into();
        self
    }

    fn mark_tampered(&mut self, tampering: Tampering) {
        let how = match tampering {
            Tampering::Forged => t!("says-forged"),
            Tampering::Altered => t!("says-altered"),
            Tampering::Replayed | Tampering::Redirected => t!("says-replayed"),
        };
        self.kind = Kind::Attack;
        self.text = t!("says-tampered", how, text = self.text).into();
        self.short_text = how.into();
        // Cells would take the place of the warning.
        self.entries.clear();
    }
}

pub(super) fn words(
    narrator: &Narrator,
    world: &ScenarioWorld,
    message: &InFlightMessage,
) -> MessageWords {
    let exchange = Exchange::new(narrator, world, message);
    let mut words = match (&message.packet, exchange) {
        (Packet::Raft(raft), Some(exchange)) => exchange.core_words(&raft.body),
        (Packet::External(external), Some(exchange)) => exchange.external_words(external.info),
        (Packet::Request(request), _) if world.is_manual_client(request.client) => {
            say(Kind::ClientRequest, request_text(&request.invocation))
        }
        (Packet::Request(_), _) => say(Kind::Load, t!("says-request")),
        (Packet::Response(response), _) => response_words(world, message.id.to, &response.body),
        _ => say(Kind::Undescribed, t!("says-undescribed")),
    };
    words.term = message.packet.term();

    if let Some(tampering) = message.tampering {
        words.mark_tampered(tampering);
    }

    if !world.details().contains(required_details(words.kind)) {
        words.kind = Kind::Hidden;
    }
    words
}

/// Returns the details that a scenario must show for a message of this kind to be visible.
fn required_details(kind: Kind) -> Details {
    match kind {
        Kind::Heartbeat | Kind::HeartbeatReply => Details::NETWORK | Details::HEARTBEATS,
        Kind::Announcement => Details::NETWORK | Details::ROLES,
        _ => Details::NETWORK,
    }
}

/// Returns the words of a request or, if `kind` is a reply, of an agreement.
fn say(kind: Kind, text: impl Into<Cow<'static, str>>) -> MessageWords {
    let text = text.into();
    MessageWords {
        kind,
        tone: if kind.is_reply() {
            Tone::Agreement
        } else {
            Tone::Request
        },
        short_text: text.clone(),
        text,
        entries: Vec::new(),
        entry_count: 0,
        term: Term(0),
    }
}

fn refuse(kind: Kind, text: impl Into<Cow<'static, str>>) -> MessageWords {
    MessageWords {
        tone: Tone::Refusal,
        ..say(kind, text)
    }
}

fn response_words(world: &ScenarioWorld, to: Address, body: &ResponseBody) -> MessageWords {
    if matches!(to, Address::Client(client) if !world.is_manual_client(client)) {
        return load_response_words(body);
    }

    match body {
        ResponseBody::Done { outcome, .. } => match outcome {
            CommandResult::Mismatch { .. } => {
                refuse(Kind::ClientResult, t!("says-value-differs")).with_short_text(t!("says-no"))
            }
            CommandResult::Expired => say(Kind::ClientResult, t!("says-duplicate")),
            CommandResult::Done | CommandResult::Value { .. } => {
                say(Kind::ClientResult, t!("says-done"))
            }
        },
        ResponseBody::Value { value: None, .. } => say(Kind::ClientResult, t!("says-unset")),
        ResponseBody::Value {
            value: Some(value), ..
        } => say(
            Kind::ClientResult,
            t!("says-value", value = shorten(value, MAX_VALUE_CHARS)),
        ),
        ResponseBody::NotLeader {
            leader: Some(leader),
        } => refuse(Kind::ClientRefusal, t!("says-ask", leader)),
        // The simulator sends this for any request that another implementation rejects.
        ResponseBody::NotLeader { .. } if world.event().is_external => {
            refuse(Kind::ClientRefusal, t!("says-no"))
        }
        ResponseBody::NotLeader { .. } => refuse(Kind::ClientRefusal, t!("says-not-leader")),
        ResponseBody::Overwritten => refuse(Kind::ClientRefusal, t!("says-overwritten")),
        ResponseBody::Busy => refuse(Kind::ClientRefusal, t!("says-busy")),
        ResponseBody::Failed => refuse(Kind::ClientRefusal, t!("says-failed")),
    }
}

fn load_response_words(body: &ResponseBody) -> MessageWords {
    match body {
        ResponseBody::Done {
            outcome: CommandResult::Mismatch { .. },
            ..
        } => refuse(Kind::LoadReply, t!("says-no")),
        ResponseBody::Done { .. } | ResponseBody::Value { .. } => {
            say(Kind::LoadReply, t!("says-reply"))
        }
        _ => refuse(Kind::LoadReply, t!("says-no")),
    }
}

/// A message between two servers, at the time of sending.
struct Exchange<'a> {
    narrator: &'a Narrator,
    world: &'a ScenarioWorld,
    message: &'a InFlightMessage,
    from: &'a Host,
    to: &'a Host,
}

impl<'a> Exchange<'a> {
    fn new(
        narrator: &'a Narrator,
        world: &'a ScenarioWorld,
        message: &'a InFlightMessage,
    ) -> Option<Exchange<'a>> {
        let (from, to) = message.id.servers()?;
        Some(Exchange {
            narrator,
            world,
            message,
            from: world.host(from)?,
            to: world.host(to)?,
        })
    }

    fn core_words(&self, body: &Body<Command>) -> MessageWords {
        match *body {
            Body::RequestPreVote { .. } => pre_vote_request(),
            Body::RequestPreVoteReply { granted, .. } => self.pre_vote_reply(granted),
            Body::RequestVote { .. } => say(Kind::VoteRequest, t!("says-vote")),
            Body::RequestVoteReply { granted } => self.vote_reply(granted),
            Body::AppendEntries {
                ref entries, round, ..
            } => self.append(entries, round),
            Body::AppendEntriesAccepted { match_index, round } => {
                let words = self.acknowledgment(match_index);
                if words.kind.is_routine() && self.confirms_read(self.to, round) {
                    return say(Kind::ReadCheckReply, t!("says-yes"));
                }
                words
            }
            Body::AppendEntriesRejected { .. } => self.refusal(Kind::AppendRefusal),
            Body::InstallSnapshot {
                offset: 0,
                done: true,
                ..
            } => say(Kind::Snapshot, t!("says-snapshot")),
            Body::InstallSnapshot { ref data, .. } if data.is_empty() => {
                say(Kind::Snapshot, t!("says-snapshot-query"))
            }
            Body::InstallSnapshot { .. } => {
                say(Kind::Snapshot, t!("says-snapshot-part")).with_short_text(t!("says-snapshot"))
            }
            Body::InstallSnapshotReply {
                installed: true, ..
            } => say(Kind::Stored, t!("says-installed")),
            Body::InstallSnapshotReply { .. } => say(Kind::Stored, t!("says-incomplete")),
            Body::TimeoutNow => say(Kind::Transfer, t!("says-take-over")),
            Body::ReadIndex { .. } => say(self.forwarded_read_kind(), t!("says-read-index")),
            Body::ReadIndexReply { index: None, .. } => self.refusal(self.forwarded_read_kind()),
            Body::ReadIndexReply { .. } => say(self.forwarded_read_kind(), t!("says-yes")),
        }
    }

    fn external_words(&self, info: MessageInfo) -> MessageWords {
        match info {
            MessageInfo::RequestPreVote => pre_vote_request(),
            MessageInfo::RequestPreVoteReply { granted } => self.pre_vote_reply(granted),
            MessageInfo::RequestVote { .. } => say(Kind::VoteRequest, t!("says-vote")),
            MessageInfo::RequestVoteReply { granted, .. } => self.vote_reply(granted),
            MessageInfo::AppendEntries { .. } | MessageInfo::Heartbeat { .. } => {
                self.external_append()
            }
            MessageInfo::AppendEntriesReply { success: false, .. } => {
                self.refusal(Kind::AppendRefusal)
            }
            MessageInfo::AppendEntriesReply {
                match_index: Some(index),
                ..
            } => self.acknowledgment(Index(index)),
            MessageInfo::AppendEntriesReply { .. } if self.is_prompted_by_entries() => {
                let last = self.from.node().log().last().index;
                self.acknowledgment_of(last, last)
            }
            MessageInfo::AppendEntriesReply { .. } => say(Kind::HeartbeatReply, t!("says-ok")),
            MessageInfo::HeartbeatReply => say(Kind::HeartbeatReply, t!("says-reply")),
            MessageInfo::InstallSnapshot { .. } => say(Kind::Snapshot, t!("says-snapshot")),
            MessageInfo::InstallSnapshotReply {
                match_index: Some(_),
                ..
            } => say(Kind::Stored, t!("says-installed")),
            MessageInfo::InstallSnapshotReply { .. } => say(Kind::Stored, t!("says-reply")),
            MessageInfo::TimeoutNow => say(Kind::Transfer, t!("says-take-over")),
            MessageInfo::ReadIndex => say(self.forwarded_read_kind(), t!("says-read-index")),
            MessageInfo::ReadIndexReply => say(self.forwarded_read_kind(), t!("says-reply")),
            MessageInfo::Other => say(Kind::Undescribed, t!("says-undescribed")),
        }
    }

    fn refusal(&self, kind: Kind) -> MessageWords {
        match self.narrator.refusals.behind(self.message) {
            Some(Refusal {
                routine: Some(kind),
                ..
            }) => refuse(kind, t!("says-no")),
            Some(refusal) if self.message.tampering.is_none() => {
                let reason = refusal.reason_text(self.world.details());
                refuse(kind, t!("says-no-because", reason)).with_short_text(refusal.short_text())
            }
            // The reason is unknown, or the attacker has tampered with the reply.
            _ => refuse(kind, t!("says-no")),
        }
    }

    fn pre_vote_reply(&self, granted: bool) -> MessageWords {
        if granted {
            say(Kind::PreVoteReply, t!("says-would"))
        } else {
            self.refusal(Kind::PreVoteReply)
        }
    }

    fn vote_reply(&self, granted: bool) -> MessageWords {
        if !granted {
            return self.refusal(Kind::VoteReply);
        }

        let candidate = self.to.node();
        let is_campaigning =
            candidate.role() == Role::Candidate && candidate.term() == self.message.id.term;
        let has_voted = |voter| self.has_voted_for_receiver(voter);
        let kind = if is_campaigning && candidate.configuration().is_quorum(has_voted) {
            Kind::DecidingVote
        } else {
            Kind::VoteReply
        };
        say(kind, t!("says-yes"))
    }

    /// Returns whether `voter` has voted for the receiver. A voter that has moved on to a later
    /// term still counts if its vote has arrived.
    fn has_voted_for_receiver(&self, voter: ServerId) -> bool {
        let vote = (self.message.id.term, Some(self.to.id()));
        let node = self.world.host(voter).map(Host::node);
        if node.is_some_and(|node| (node.term(), node.voted_for()) == vote) {
            return true;
        }

        let candidate = self.to.node();
        candidate.votes().any(|counted| counted == (voter, true))
    }

    fn append(&self, entries: &[Entry<Command>], round: Round) -> MessageWords {
        let interest = entries
            .iter()
            .map(|entry| Interest::of(self.world, entry))
            .max();
        match interest {
            Some(Interest::Noop | Interest::Content) => entry_words(self.world, entries),
            _ if self.confirms_read(self.from, round) => {
                say(Kind::ReadCheck, t!("says-still-leader"))
            }
            _ => self.routine_append(interest),
        }
    }

    /// Returns the words on another implementation's `AppendEntries`, whose adapter reports only
    /// the indexes of the entries. They get no cells, because a faulty sender may have sent other
    /// entries than those in its log.
    fn external_append(&self) -> MessageWords {
        let Some((first, last)) = self.message.packet.entry_range() else {
            return self.routine_append(None);
        };
        let first = Index(first);
        let last = Index(last);

        match self.interest_in(first, last) {
            interest if interest.is_routine() => self.routine_append(Some(interest)),
            _ => say(Kind::Entries, range_text(self.world, first, last)),
        }
    }

    fn routine_append(&self, interest: Option<Interest>) -> MessageWords {
        if self.announces_leader() {
            say(Kind::Announcement, t!("says-leader"))
        } else if interest == Some(Interest::Load) {
            say(Kind::Load, t!("says-load"))
        } else {
            say(Kind::Heartbeat, t!("says-heartbeat"))
        }
    }

    /// Returns whether the message will reach a server that does not follow its sender.
    fn announces_leader(&self) -> bool {
        let receiver = self.to.node();
        let before = self.narrator.before.get(host_index(self.from.id()));
        let is_new_leader =
            self.from.is_leader() && before.is_some_and(|before| before.role != Role::Leader);
        let follows = match receiver.leader() {
            Some(leader) => leader == self.from.id(),
            // Another implementation need not report its leader.
            None => receiver.is_external() && !is_new_leader,
        };

        let arrives = self.message.outcome == DeliveryOutcome::Arrives && self.to.is_running();
        arrives && (!follows || receiver.term() != self.message.id.term)
    }

    /// Returns the words on an acknowledgment of the log up to `last`. If it tells the leader
    /// nothing new, it reads like a reply to a heartbeat.
    fn acknowledgment(&self, last: Index) -> MessageWords {
        let leader = self.to.node();
        let is_new = match leader.follower(self.from.id()) {
            Some(progress) => progress.match_index < last,
            // The receiver has no record of this follower's progress, so go by the latest event.
            None => self.is_prompted_by_entries(),
        };
        if !is_new {
            return say(Kind::HeartbeatReply, t!("says-ok"));
        }

        // An acknowledgment covers the whole log, but its news is what the leader still waits for.
        let known = leader
            .follower(self.from.id())
            .map_or(last, |progress| progress.match_index);
        let first = known.max(leader.commit_index()).next().min(last);
        let words = self.acknowledgment_of(first, last);
        if words.kind.is_routine() {
            return words;
        }

        // Only the first of several acknowledgments in flight brings that news.
        let earlier = self
            .world
            .in_flight_messages()
            .filter_map(|other| self.acknowledged_earlier(other));
        match earlier.max() {
            Some(index) if index >= last => say(Kind::HeartbeatReply, t!("says-ok")),
            Some(index) => self.acknowledgment_of(first.max(index.next()), last),
            None => words,
        }
    }

    /// Returns the index that `other` acknowledges, if it was sent before this message on the same
    /// link and in the same term, and is due to arrive.
    fn acknowledged_earlier(&self, other: &InFlightMessage) -> Option<Index> {
        let id = self.message.id;
        if (other.id.from, other.id.to, other.id.term) == (id.from, id.to, id.term)
            && other.id.number < id.number
            && other.outcome == DeliveryOutcome::Arrives
            && let Packet::Raft(reply) = &other.packet
            && let Body::AppendEntriesAccepted { match_index, .. } = reply.body
        {
            return Some(match_index);
        }
        None
    }

    fn acknowledgment_of(&self, first: Index, last: Index) -> MessageWords {
        let node = self.from.node();
        // With a rule disabled, a follower acknowledges entries before they are on its disk.
        let is_stored = !node.is_external() && node.stable_index() >= last;
        let text = if is_stored {
            t!("says-stored")
        } else {
            t!("says-accepted")
        };

        match self.interest_in(first, last) {
            Interest::Hidden => say(Kind::HeartbeatReply, t!("says-ok")),
            Interest::Load => say(Kind::LoadReply, text),
            Interest::Noop | Interest::Content => say(Kind::Stored, text),
        }
    }

    /// Returns whether the latest event delivered entries or finished a disk write.
    fn is_prompted_by_entries(&self) -> bool {
        match &self.world.event().kind {
            EventKind::Delivered { packet, .. } => {
                packet.as_ref().and_then(Packet::entry_range).is_some()
            }
            kind => matches!(kind, EventKind::Written { .. }),
        }
    }

    /// Returns the interest in the sender's entries `first..=last`, which is high if they are
    /// unknown.
    fn interest_in(&self, first: Index, last: Index) -> Interest {
        let entry = main_entry(self.world, self.from.node().log(), first, last);
        entry.map_or(Interest::Content, |entry| Interest::of(self.world, entry))
    }

    /// Returns whether a manual client's read at `leader` is waiting for this heartbeat round.
    fn confirms_read(&self, leader: &Host, round: Round) -> bool {
        let Some(Some(awaited)) = self.narrator.read_rounds.get(host_index(leader.id())) else {
            return false;
        };

        let node = leader.node();
        let is_waiting = node.term() == awaited.term
            && node.pending_reads() > 0
            && node.confirmed_round() < awaited.round;
        is_waiting && self.message.id.term == awaited.term && round >= awaited.round
    }

    fn forwarded_read_kind(&self) -> Kind {
        let id = self.message.id;
        match id.kind.is_reply() {
            false if has_manual_read(self.world, id.from) => Kind::ReadCheck,
            true if has_manual_read(self.world, id.to) => Kind::ReadCheckReply,
            false => Kind::Load,
            true => Kind::LoadReply,
        }
    }
}

fn pre_vote_request() -> MessageWords {
    say(Kind::PreVoteRequest, t!("says-pre-vote")).with_short_text(t!("says-pre-vote.short"))
}

fn entry_words(world: &ScenarioWorld, entries: &[Entry<Command>]) -> MessageWords {
    let mut shown: Vec<_> = entries.iter().collect();
    shown.retain(|entry| Interest::of(world, entry) != Interest::Hidden);
    let count = shown.len();

    // Load and no-ops must not crowd out the entry that the viewer follows.
    let highest = shown.iter().map(|entry| Interest::of(world, entry)).max();
    let is_main = |entry: &Entry<Command>| Some(Interest::of(world, entry)) == highest;
    if count > MAX_CELLS {
        shown.retain(|entry| is_main(entry));
        shown.drain(..shown.len().saturating_sub(MAX_CELLS));
    }

    let cells: Vec<_> = shown
        .iter()
        .map(|entry| EntryCell {
            index: entry.index,
            term: entry.term,
            text: cell_text(world, entry),
            is_noop: matches!(entry.payload, Payload::Noop),
            is_main: is_main(entry),
        })
        .collect();

    let names: Vec<&str> = cells.iter().map(|cell| cell.text.as_str()).collect();
    let names_every_entry = names.len() == count && !names.contains(&"");
    let text = match &cells[..] {
        _ if names_every_entry => names.join(", "),
        [cell] if count == 1 => range_text(world, cell.index, cell.index),
        _ => t!("says-entries", count),
    };
    MessageWords {
        entries: cells,
        entry_count: count as u64,
        ..say(Kind::Entries, text)
    }
}
