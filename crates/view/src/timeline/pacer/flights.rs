//! The messages on screen, the time that they claim (rules 1 and 4), and which have words (rule 9).
//!
//! A visible message is drawn either with *words*, such as "vote?", or as a *dot*.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, Address, Attack, Author, Event, EventKind, Fault, InFlightMessage, LossReason,
    MessageId,
};

use super::clock::{Claim, Instant};
use super::repetition::performed_action;
use super::{CROWD, FLIGHT_MS, ROUTINE_MS};
use crate::describe::{MessageWords, WordsKind};

/// Screen time in which a lost message with words fades.
const FADE_MS: f64 = 900.0;
/// Maximum number of dots on one link. A flood has thousands, which would look no different.
const MAX_DOTS_PER_LINK: usize = 16;
/// Maximum number of lost dots on screen. Skipping ahead can lose thousands within one frame.
const MAX_LOST_DOTS: usize = 32;
/// Generated load claims time for at most this many flights per heartbeat interval. Otherwise, a
/// busy cluster on a fast network would crawl.
const LOAD_FLIGHTS_PER_HEARTBEAT: f64 = 5.0;
/// Number of typical latencies beyond which a routine flight counts as slow.
const SLOW_FLIGHT_LATENCIES: f64 = 2.0;

/// A message as it is drawn at the playhead.
#[derive(Clone, Copy, Debug)]
pub struct ShownMessage<'a> {
    /// The message.
    pub message: &'a InFlightMessage,
    /// Its meaning when it was sent.
    pub words: &'a MessageWords,
    /// Whether to draw the words, as opposed to a dot.
    pub has_words: bool,
    /// Whether it is news. In a crowd, even such a message may be a dot.
    pub is_important: bool,
    /// The fraction of the link that it has crossed, from 0 to 1.
    pub progress: f64,
    /// Its loss, if that has happened.
    pub loss: Option<Loss>,
}

/// The state of a lost message.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Loss {
    /// The cause.
    pub reason: LossReason,
    /// The progress of the fade, from 0 to 1.
    pub fade: f64,
}

/// The messages on screen.
#[derive(Clone, Debug, Default)]
pub(super) struct Flights {
    flying: Vec<Flight>,
    lost: Vec<LostFlight>,
}

#[derive(Clone, Debug)]
struct Flight {
    /// A copy, because a lost message outlives the original.
    message: InFlightMessage,
    words: MessageWords,
    has_words: bool,
    is_important: bool,
    /// The screen time at which it appeared.
    since_ms: f64,
    /// The earliest screen time for its delivery. Rule 1 normally makes the flight last that long.
    /// If it has no latency, or the script delivers it early, the clock has to hold instead.
    read_ms: f64,
}

#[derive(Clone, Debug)]
struct LostFlight {
    flight: Flight,
    reason: LossReason,
    at: Instant,
}

impl Flights {
    pub(super) fn shown(&self, now: Instant) -> impl Iterator<Item = ShownMessage<'_>> {
        let lost = self.lost.iter().map(move |lost| lost.shown(now));
        lost.chain(self.flying.iter().map(move |flight| flight.shown(now)))
    }

    /// Returns whether no visible message is moving.
    pub(super) fn is_quiet(&self, now: Instant) -> bool {
        self.moving(now).next().is_none()
    }

    /// Shows a message from `now` on, unless it is a dot for which its link has no room.
    pub(super) fn launch(
        &mut self,
        message: &InFlightMessage,
        words: MessageWords,
        is_important: bool,
        now: Instant,
        latency_us: f64,
    ) {
        let mut flight = Flight {
            message: message.clone(),
            words,
            has_words: false,
            is_important,
            since_ms: now.screen_ms,
            read_ms: now.screen_ms,
        };
        if is_important && self.has_room_for_words(&flight, now.virtual_us - latency_us) {
            flight.give_words(now);
        } else {
            let has_room = self.make_room_for_dot(message.id, now);
            if !has_room {
                return;
            }
        }
        self.flying.push(flight);
    }

    /// Returns whether the link of `id` can take another dot. If the link is full, removes a dot
    /// that has arrived and is waiting for its receiver, if there is one.
    fn make_room_for_dot(&mut self, id: MessageId, now: Instant) -> bool {
        let mut dots = 0;
        let mut last_waiting = None;
        for (index, other) in self.flying.iter().enumerate() {
            let MessageId { from, to, .. } = other.message.id;
            if to == id.to && from == id.from && !other.has_words {
                dots += 1;
                if other.progress(now) >= 1.0 {
                    last_waiting = Some(index);
                }
            }
        }
        if dots < MAX_DOTS_PER_LINK {
            return true;
        }

        let Some(index) = last_waiting else {
            return false;
        };
        self.flying.remove(index);
        true
    }

    /// Returns whether the words of `new` fit among those sent after `recent_us` (rule 9).
    fn has_room_for_words(&self, new: &Flight, recent_us: f64) -> bool {
        let recent = self
            .flying
            .iter()
            .filter(|other| other.has_words && other.message.sent_at.0 as f64 > recent_us);
        if recent.clone().count() >= CROWD {
            return false;
        }
        let same_kind = recent.filter(|other| other.words.kind == new.words.kind);

        // While a read waits, every heartbeat asks the same question.
        if new.words.kind == WordsKind::ReadCheck
            && same_kind
                .clone()
                .any(|other| other.message.id.to == new.message.id.to)
        {
            return false;
        }

        // Per kind, only the conversations of two initiators have words, counting that of `new`.
        let mut other_initiators = same_kind
            .map(Flight::initiator)
            .filter(|initiator| *initiator != new.initiator());
        let Some(second) = other_initiators.next() else {
            return true;
        };
        other_initiators.all(|initiator| initiator == second)
    }

    /// Applies the last event to the messages that were in flight before it.
    pub(super) fn observe(&mut self, world: &ScenarioWorld, now: Instant) {
        let event = world.event();
        if let Some((action, author)) = performed_action(event) {
            self.single_out(action, author, now);
            // Requests and forgeries target no message in flight, and may come by the thousand.
            if !action.is_request() && !matches!(action, Action::Attack(Attack::Forge { .. })) {
                self.refresh(world, now);
            }
            return;
        }

        let Some(index) = self.flying.iter().position(|flight| flight.ends_in(event)) else {
            return;
        };
        let flight = self.flying.remove(index);
        if let EventKind::Lost { reason, .. } = event.kind {
            self.lose(flight, reason, now);
        }
    }

    /// Handles an action on a single message.
    fn single_out(&mut self, action: &Action, author: Author, now: Instant) {
        match action {
            // Even a heartbeat is news if someone picks it.
            Action::Drop(id) | Action::Hold(id) | Action::Fault(Fault::Delay(id, _)) => {
                if let Some(flight) = self.find_visible(*id).filter(|flight| !flight.has_words) {
                    flight.give_words(now);
                }
            }
            Action::Fault(Fault::Deliver(id)) if author == Author::User => {
                if let Some(flight) = self.find_visible(*id) {
                    flight.read_ms = now.screen_ms;
                }
            }
            _ => {}
        }
    }

    fn find_visible(&mut self, id: MessageId) -> Option<&mut Flight> {
        self.flying
            .iter_mut()
            .find(|flight| flight.message.id == id && flight.is_visible())
    }

    /// Copies the messages again, because an action may have held, delayed or dropped any of them.
    fn refresh(&mut self, world: &ScenarioWorld, now: Instant) {
        for mut flight in std::mem::take(&mut self.flying) {
            let mut messages = world.in_flight_messages();
            match messages.find(|message| flight.is_message(message.id, message.sent_in)) {
                Some(message) => {
                    flight.message = message.clone();
                    self.flying.push(flight);
                }
                None => self.lose(flight, LossReason::Dropped, now),
            }
        }
    }

    fn lose(&mut self, flight: Flight, reason: LossReason, at: Instant) {
        if flight.has_words || (flight.is_visible() && self.lost.len() < MAX_LOST_DOTS) {
            self.lost.push(LostFlight { flight, reason, at });
        }
    }

    /// Returns the claim of the important messages (rule 1).
    pub(super) fn news_claim(&self, now: Instant) -> Claim {
        self.moving(now)
            .filter(|flight| flight.is_important)
            .map(|flight| Claim::new(FLIGHT_MS, flight.duration_us()).until(flight.end_us()))
            .fold(Claim::NONE, Claim::slower)
    }

    /// Returns the claim that even routine messages have (rule 4).
    pub(super) fn routine_claim(&self, now: Instant, latency_us: f64, heartbeat_us: f64) -> Claim {
        let mut claim = Claim::NONE;
        for flight in self.moving(now) {
            // Ordinary flights share one speed, so that jitter does not make the clock stutter.
            let is_slow = flight.duration_us() > SLOW_FLIGHT_LATENCIES * latency_us;
            let mut span_us = if is_slow {
                flight.duration_us()
            } else {
                latency_us
            };
            if flight.words.kind.is_load() {
                span_us = span_us.max(heartbeat_us / LOAD_FLIGHTS_PER_HEARTBEAT);
            }
            claim = claim.slower(Claim::new(ROUTINE_MS, span_us).until(flight.end_us()));
        }
        claim
    }

    fn moving(&self, now: Instant) -> impl Iterator<Item = &Flight> {
        self.flying
            .iter()
            .filter(move |flight| flight.is_moving(now) && flight.is_visible())
    }

    pub(super) fn has_unread(&self, screen_ms: f64) -> bool {
        self.flying.iter().any(|flight| flight.read_ms > screen_ms)
    }

    /// Returns the screen time at which the message that `event` delivers has been read, or
    /// negative infinity if it delivers no message that is on screen.
    pub(super) fn read_ms(&self, event: &Event) -> f64 {
        let flight = self.flying.iter().find(|flight| flight.ends_in(event));
        match (flight, &event.kind) {
            (Some(flight), EventKind::Delivered { .. }) => flight.read_ms,
            _ => f64::NEG_INFINITY,
        }
    }

    /// Shortens the reading time of each message to the rest of its flight, after a seek.
    pub(super) fn resume(&mut self, now: Instant) {
        for flight in &mut self.flying {
            let rest_ms = (1.0 - flight.progress(now)) * FLIGHT_MS;
            flight.read_ms = flight.read_ms.min(now.screen_ms + rest_ms);
        }
    }

    /// Returns whether an important message reaches `address` by `time_us`.
    pub(super) fn brings_news(&self, address: Address, time_us: f64) -> bool {
        self.flying.iter().any(|flight| {
            flight.is_important && flight.message.id.to == address && flight.end_us() <= time_us
        })
    }

    /// Returns the screen time at which the next lost message has faded.
    pub(super) fn next_expiry_ms(&self) -> f64 {
        let expiries = self.lost.iter().map(LostFlight::expiry_ms);
        expiries.fold(f64::INFINITY, f64::min)
    }

    pub(super) fn expire(&mut self, screen_ms: f64) {
        self.lost.retain(|lost| lost.expiry_ms() > screen_ms);
    }
}

impl Flight {
    fn shown(&self, now: Instant) -> ShownMessage<'_> {
        ShownMessage {
            message: &self.message,
            words: &self.words,
            has_words: self.has_words,
            is_important: self.is_important,
            progress: self.progress(now),
            loss: None,
        }
    }

    fn give_words(&mut self, now: Instant) {
        self.is_important = true;
        self.has_words = true;
        self.read_ms = now.screen_ms + FLIGHT_MS;
    }

    fn progress(&self, now: Instant) -> f64 {
        // Without latency, a message crosses its link while the clock holds for it.
        if self.duration_us() <= 0.0 {
            return ((now.screen_ms - self.since_ms) / FLIGHT_MS).min(1.0);
        }
        let held_at = self.message.held_at;
        let time_us = held_at.map_or(now.virtual_us, |time| time.0 as f64);
        ((time_us - self.message.sent_at.0 as f64) / self.duration_us()).clamp(0.0, 1.0)
    }

    /// Returns the virtual time for the whole link, even if the message is lost on the way.
    fn duration_us(&self) -> f64 {
        self.message.arrives_at.0 as f64 - self.message.sent_at.0 as f64
    }

    /// Returns the time at which it stops moving. It may then wait for a paused or slow receiver.
    fn end_us(&self) -> f64 {
        self.message.ends_at.0.min(self.message.arrives_at.0) as f64
    }

    fn is_moving(&self, now: Instant) -> bool {
        self.message.held_at.is_none() && now.virtual_us < self.end_us() && self.duration_us() > 0.0
    }

    fn is_visible(&self) -> bool {
        !matches!(self.words.kind, WordsKind::Hidden)
    }

    /// Returns the server or client that began the conversation.
    fn initiator(&self) -> Address {
        if self.words.kind.is_reply() {
            self.message.id.to
        } else {
            self.message.id.from
        }
    }

    /// Identifies the message. An ID alone can recur, if a server has forgotten its term.
    fn is_message(&self, id: MessageId, sent_in: u64) -> bool {
        self.message.sent_in == sent_in && self.message.id == id
    }

    fn ends_in(&self, event: &Event) -> bool {
        match (&event.kind, event.cause) {
            (
                EventKind::Delivered { message, .. } | EventKind::Lost { message, .. },
                Some(cause),
            ) => self.is_message(*message, cause),
            _ => false,
        }
    }
}

impl LostFlight {
    fn shown(&self, now: Instant) -> ShownMessage<'_> {
        let loss = Loss {
            reason: self.reason,
            fade: ((now.screen_ms - self.at.screen_ms) / self.fade_ms()).min(1.0),
        };
        ShownMessage {
            progress: self.flight.progress(self.at),
            loss: Some(loss),
            ..self.flight.shown(now)
        }
    }

    fn fade_ms(&self) -> f64 {
        if self.flight.has_words {
            FADE_MS
        } else {
            ROUTINE_MS
        }
    }

    fn expiry_ms(&self) -> f64 {
        self.at.screen_ms + self.fade_ms()
    }
}
