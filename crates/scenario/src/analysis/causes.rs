//! Answers "Why did this event happen?" by following the causes that the run has recorded.
//!
//! Every delivery records the event that sent its message, and servers note the reasons for their
//! decisions. For example, a server wins an election because a vote arrived, the vote answered its
//! request, and it sent that request because its election timer expired. The timer was last reset
//! by a heartbeat of a leader that has crashed since.
//!
//! Nothing here is inferred from an experiment. Where the record ends, so does the answer.

use raftworks_core::{Note, Role, ServerId, TimerReason, VoteRefusal};
use raftworks_sim::{DeliveryOutcome, EventKind, Host, LossReason, MessageId, MessageKind};

use crate::{EventFlags, EventIndex, EventSummary, EventTag, RoleChange, Run, ScenarioWorld};

/// Maximum number of causes in an answer.
const MAX_CAUSES: usize = 8;
/// Maximum number of events to replay in search of one cause.
const MAX_REPLAYS: usize = 8;

/// An earlier event that led to a later one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Cause {
    /// The number of the earlier event.
    pub event: u64,
    /// The number of the event that it led to.
    pub effect: u64,
    /// The relation between the two.
    pub link: CausalLink,
}

/// The relation between a [`Cause`] and its effect.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CausalLink {
    /// The cause sent the message, or issued the disk write, that the effect handles. If a message
    /// had to wait for a disk write, the cause is the event that issued the write.
    Trigger,
    /// The cause was the last to reset the election timer that expires on this server.
    TimerReset(ServerId),
    /// While this server's election timer ran, a message that it was waiting for was lost, or its
    /// request for a vote was refused.
    Unanswered(ServerId),
    /// This leader crashed, was paused or stepped down after it had reset the timer that expires.
    LeaderStopped(ServerId),
    /// This server cast the vote that makes it refuse another.
    EarlierVote(ServerId),
    /// This server, the receiver of the lost message, went down.
    ReceiverCrashed(ServerId),
    /// The link of the lost message was cut. The servers are its sender and its receiver.
    LinkCut(ServerId, ServerId),
}

/// Returns the causes of event `number`, each after its effect.
///
/// The list is empty if no cause is recorded, as for an action, or if `run` has no event index.
pub fn causes(run: &Run, number: u64) -> Vec<Cause> {
    let Some(index) = run.event_index() else {
        return Vec::new();
    };
    let mut search = Search {
        run,
        index,
        causes: Vec::new(),
    };

    let mut effect = number;
    while search.causes.len() < MAX_CAUSES {
        search.add_reasons(effect);
        let Some(trigger) = search.trigger(effect) else {
            break;
        };
        search.add(trigger, effect, CausalLink::Trigger);
        effect = trigger;
    }

    // One round of the loop can add several causes.
    search.causes.truncate(MAX_CAUSES);
    search.causes
}

/// The causes found so far. The search reads the event index, and replays an event only if its
/// summary is not enough.
struct Search<'a> {
    run: &'a Run,
    index: &'a EventIndex,
    causes: Vec<Cause>,
}

impl<'a> Search<'a> {
    fn add(&mut self, event: u64, effect: u64, link: CausalLink) {
        assert!(event < effect, "a cause precedes its effect");
        if self.causes.iter().all(|known| known.event != event) {
            self.causes.push(Cause {
                event,
                effect,
                link,
            });
        }
    }

    fn summary(&self, number: u64) -> Option<&'a EventSummary> {
        self.index.summaries().get(number as usize)
    }

    /// Returns the events before `end`, newest first.
    fn before(&self, end: u64) -> impl Iterator<Item = (u64, &'a EventSummary)> + use<'a> {
        let summaries = self.index.summaries();
        (0..end)
            .rev()
            .filter_map(move |number| Some((number, summaries.get(number as usize)?)))
    }

    /// Returns the event whose message or disk write `effect` handles.
    fn trigger(&self, effect: u64) -> Option<u64> {
        let decisions = EventFlags::LEADER | EventFlags::COMMIT | EventFlags::ELECTION;
        let mut number = effect;
        loop {
            number = self.summary(number)?.cause()?;
            let summary = self.summary(number)?;
            // A disk write that only releases messages tells the reader nothing.
            if summary.tag != EventTag::Written || summary.flags.intersects(decisions) {
                return Some(number);
            }
        }
    }

    /// Adds the causes of a timeout, a refused vote or a lost message in event `effect`.
    fn add_reasons(&mut self, effect: u64) {
        let Some(summary) = self.summary(effect) else {
            return;
        };
        let Some(server) = self.server(summary.lane()) else {
            return;
        };

        match summary.tag {
            EventTag::Deadline if summary.flags.intersects(EventFlags::ELECTION) => {
                self.add_timeout_reasons(effect, server);
            }
            EventTag::Delivered if is_refused_vote(summary) => {
                if let Some(vote) = self.earlier_vote(effect, server) {
                    self.add(vote, effect, CausalLink::EarlierVote(server));
                }
            }
            EventTag::ReceiverDown => {
                if let Some(crash) = self.crash_before(effect, server) {
                    self.add(crash, effect, CausalLink::ReceiverCrashed(server));
                }
            }
            EventTag::Lost => {
                if let Some(sender) = self.server(summary.sender_lane())
                    && let Some(cut) = self.cut_before(effect, sender, server)
                {
                    self.add(cut, effect, CausalLink::LinkCut(sender, server));
                }
            }
            _ => {}
        }
    }

    /// Adds the reasons why the election timer of `server` expired in event `timeout` (§5.2).
    fn add_timeout_reasons(&mut self, timeout: u64, server: ServerId) {
        // The tag also covers polls and state machines, in whose events no timer expires.
        let kind = self.run.event_at(timeout).map(|event| event.kind);
        if !matches!(kind, Some(EventKind::DeadlinePassed { .. })) {
            return;
        }

        let Some(reset) = self.timer_reset(timeout, server) else {
            return;
        };
        self.add(reset, timeout, CausalLink::TimerReset(server));

        // The search goes backward, so its last match is the earliest.
        let unanswered = self
            .before(timeout)
            .take_while(|(number, _)| *number > reset)
            .filter(|(_, summary)| is_unanswered(summary, server))
            .last();
        if let Some((first, _)) = unanswered {
            self.add(first, timeout, CausalLink::Unanswered(server));
            self.add_reasons(first);
        }

        if let Some(stop) = self.leader_stop(reset, timeout) {
            self.add(stop.number, timeout, CausalLink::LeaderStopped(stop.server));
        }
    }

    /// Returns the last event before `end` that reset the election timer of `server`, which may be
    /// its restart. Gives up after [`MAX_REPLAYS`] replays.
    fn timer_reset(&self, end: u64, server: ServerId) -> Option<u64> {
        let start = self.last_start(end, server);
        let candidates = self
            .before(end)
            .take_while(|(number, _)| Some(*number) > start)
            .filter(|(_, summary)| may_reset_timer(summary, server));

        for (replays, (number, _)) in candidates.enumerate() {
            if replays == MAX_REPLAYS {
                return None;
            }
            if self.resets_timer(number, server) {
                return Some(number);
            }
        }
        start
    }

    /// Replays event `number`, and returns whether it resets the election timer of `server`.
    fn resets_timer(&self, number: u64, server: ServerId) -> bool {
        let incarnation = |world: &ScenarioWorld| world.host(server).map(Host::incarnation);
        let mut cursor = self.run.cursor_at(number);
        let before = incarnation(cursor.world());
        let Some(world) = cursor.step(self.run) else {
            return false;
        };

        if incarnation(world) != before {
            return true;
        }
        // The note about a server's start only appears in its next event.
        world.event().notes.iter().any(|&(id, note)| {
            id == server
                && matches!(note, Note::TimerReset { reason, .. } if reason != TimerReason::Started)
        })
    }

    /// Returns the last event before `end` that restarted `server` after it had been down.
    fn last_start(&self, end: u64, server: ServerId) -> Option<u64> {
        let mut start = None;
        let mut was_down = false;
        for change in self.role_changes(server, end) {
            let is_down = change.role.is_none();
            if was_down && !is_down {
                start = Some(change.number);
            }
            was_down = is_down;
        }
        start
    }

    /// Returns the role change with which the sender of the `AppendEntries` in event `reset`
    /// stopped leading. It must be the sender's first change after sending, and precede event
    /// `timeout`.
    fn leader_stop(&self, reset: u64, timeout: u64) -> Option<&'a RoleChange> {
        let summary = self.summary(reset)?;
        if summary.message() != Some(MessageKind::AppendEntries) {
            return None;
        }
        let leader = self.server(summary.sender_lane())?;
        let sent = summary.cause()?;

        let mut was_leading = false;
        for change in self.role_changes(leader, timeout) {
            let is_leading = change.role == Some(Role::Leader) && !change.paused;
            if change.number > sent {
                // The sender was not leading if the message was forged, or had waited for its disk.
                if was_leading && !is_leading {
                    return Some(change);
                }
                return None;
            }
            was_leading = is_leading;
        }
        None
    }

    /// Returns the event in which `voter` cast the vote that it cites for its `refusal`.
    fn earlier_vote(&self, refusal: u64, voter: ServerId) -> Option<u64> {
        let notes = self.run.event_at(refusal)?.notes;
        let (term, chosen) = notes.iter().find_map(|(_, note)| match *note {
            Note::VoteRefused {
                term,
                reason: VoteRefusal::AlreadyVoted { for_candidate },
                ..
            } => Some((term, for_candidate)),
            _ => None,
        })?;

        let vote = |world: &ScenarioWorld| {
            let node = world.host(voter)?.node();
            Some((node.term(), node.voted_for()?))
        };
        let candidates = self.before(refusal).filter(|(_, summary)| {
            let flags = EventFlags::VOTE | EventFlags::ELECTION;
            summary.flags.intersects(flags) && summary.lane() == Some(lane_of(voter))
        });
        for (number, _) in candidates.take(MAX_REPLAYS) {
            let (before, after) = self.compare(number, vote)?;
            if before != after && after == Some((term, chosen)) {
                return Some(number);
            }
        }
        None
    }

    /// Returns the event in which `server` went down, if it is still down before event `end`.
    fn crash_before(&self, end: u64, server: ServerId) -> Option<u64> {
        let mut crash = None;
        let mut was_up = false;
        for change in self.role_changes(server, end) {
            let is_up = change.role.is_some();
            if is_up {
                crash = None;
            } else if was_up {
                crash = Some(change.number);
            }
            was_up = is_up;
        }
        crash
    }

    /// Returns the action that cut the link on which the message of event `loss` was lost.
    fn cut_before(&self, loss: u64, from: ServerId, to: ServerId) -> Option<u64> {
        let event = self.run.event_at(loss)?;
        let EventKind::Lost {
            message,
            reason: LossReason::Cut,
            ..
        } = event.kind
        else {
            return None;
        };
        let sent = event.cause?;

        let is_cut = |world: &ScenarioWorld| world.link(from, to).is_some_and(|link| link.cut);
        if !is_cut(&self.run.world_at(sent)) {
            return self.cut_in_flight(message, sent, loss);
        }

        let candidates = self
            .before(sent)
            .filter(|(_, summary)| matches!(summary.tag, EventTag::Cut | EventTag::Acted));
        for (number, _) in candidates.take(MAX_REPLAYS) {
            if self.compare(number, is_cut)? == (false, true) {
                return Some(number);
            }
        }
        None
    }

    /// Returns the action that dropped `message` between the events `sent` and `loss`. There is
    /// none if a flapping link lost it.
    fn cut_in_flight(&self, message: MessageId, sent: u64, loss: u64) -> Option<u64> {
        let is_dropped = |world: &ScenarioWorld| {
            world
                .in_flight_messages()
                .any(|other| other.id == message && other.outcome == DeliveryOutcome::Cut)
        };

        self.before(loss)
            .take_while(|(number, _)| *number > sent)
            .filter(|(_, summary)| summary.tag == EventTag::Cut)
            .take(MAX_REPLAYS)
            .map(|(number, _)| number)
            .find(|&number| self.compare(number, is_dropped) == Some((false, true)))
    }

    /// Replays event `number`, and returns the result of `read` before and after it.
    fn compare<T>(&self, number: u64, read: impl Fn(&ScenarioWorld) -> T) -> Option<(T, T)> {
        let mut cursor = self.run.cursor_at(number);
        let before = read(cursor.world());
        let after = read(cursor.step(self.run)?);
        Some((before, after))
    }

    /// Returns the role changes of `server` before event `end`, starting with its initial state.
    fn role_changes(
        &self,
        server: ServerId,
        end: u64,
    ) -> impl Iterator<Item = &'a RoleChange> + use<'a> {
        self.index
            .role_changes()
            .iter()
            .filter(move |change| change.server == server && change.number < end)
    }

    /// Returns the server that owns `lane`, or `None` if it belongs to a client.
    fn server(&self, lane: Option<usize>) -> Option<ServerId> {
        let lane = lane.filter(|&lane| lane < self.index.server_lanes())?;
        Some(ServerId(lane as u64 + 1))
    }
}

/// Returns the number by which the event index refers to `server`. See [`EventSummary::lane`].
fn lane_of(server: ServerId) -> usize {
    server.0 as usize - 1
}

/// Returns whether the event may have reset the election timer of `server`. Only a replay can tell.
fn may_reset_timer(summary: &EventSummary, server: ServerId) -> bool {
    let is_reset = summary.flags.intersects(EventFlags::TIMER);
    // An action may affect several servers, and a forced configuration restarts a running one.
    if summary.flags.intersects(EventFlags::ACTION) {
        return is_reset || summary.tag == EventTag::Restart;
    }
    is_reset && summary.lane() == Some(lane_of(server))
}

fn is_refused_vote(summary: &EventSummary) -> bool {
    let is_request = matches!(
        summary.message(),
        Some(MessageKind::RequestVote | MessageKind::RequestPreVote)
    );
    is_request && summary.flags.intersects(EventFlags::VOTE_REFUSED)
}

/// Returns whether the event deprives `server` of a leader's message or of a vote.
fn is_unanswered(summary: &EventSummary, server: ServerId) -> bool {
    let lane = Some(lane_of(server));
    let is_lost = matches!(summary.tag, EventTag::Lost | EventTag::ReceiverDown);
    match summary.message() {
        Some(MessageKind::RequestVote | MessageKind::RequestPreVote) => {
            summary.sender_lane() == lane && (is_lost || is_refused_vote(summary))
        }
        Some(
            MessageKind::AppendEntries
            | MessageKind::RequestVoteReply
            | MessageKind::RequestPreVoteReply,
        ) => summary.lane() == lane && is_lost,
        _ => false,
    }
}
