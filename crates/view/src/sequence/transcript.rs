//! The *words* for the events in view: the text on each message, and the labels on servers and
//! clients. They are the same as in the cluster view.
//!
//! The event index is too compact to hold words, so the transcript replays the events in view. It
//! keeps its place, and following a playing run costs one step for each new event.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::{Run, RunAction, RunCursor};
use raftworks_sim::{Action, EventKind, MessageId};

use crate::describe::{Label, MessageWords, Narrator};

/// Number of earlier events to replay, so that the messages in view were seen when they were sent.
const LEAD_IN_EVENTS: u64 = 300;
/// Number of events before the view that are kept, and that are replayed rather than skipped.
const NEARBY_EVENTS: u64 = 2_000;

/// A cache of the words for a range of events. It notices when the run is changed or replaced.
#[derive(Default)]
pub struct Transcript(Option<Replay>);

pub(super) struct EventWords {
    /// The words on the message that was delivered or lost.
    pub(super) message: Option<MessageWords>,
    pub(super) labels: Vec<Label>,
}

pub(super) struct Replay {
    /// The user's actions in the run that is replayed.
    actions: Vec<RunAction>,
    cursor: RunCursor,
    narrator: Narrator,
    /// The events just before the cursor.
    events: VecDeque<EventWords>,
    /// The words of the messages in flight at the cursor. They move to `events` when a message
    /// ends.
    in_flight: Vec<(MessageId, MessageWords)>,
}

impl Transcript {
    /// Returns a replay that includes the events `start..end` of `run`.
    pub(super) fn cover(&mut self, run: &Run, Range { start, end }: Range<u64>) -> &Replay {
        let needed = start.saturating_sub(LEAD_IN_EVENTS);
        self.0.take_if(|replay| !replay.can_reach(run, needed));

        // Start earlier than needed, so that dragging backward seldom starts over.
        let origin = needed.saturating_sub(LEAD_IN_EVENTS);
        let replay = self.0.get_or_insert_with(|| Replay::new(run, origin));

        while replay.cursor.moment() < end && replay.cursor.step(run).is_some() {
            replay.record();
        }

        let excess = start.saturating_sub(replay.first() + NEARBY_EVENTS) as usize;
        replay.events.drain(..excess.min(replay.events.len()));
        replay
    }
}

impl Replay {
    fn new(run: &Run, moment: u64) -> Replay {
        let cursor = run.cursor_at(moment);
        let world = cursor.world();
        let narrator = Narrator::new(world);
        let in_flight = world
            .in_flight_messages()
            .map(|message| (message.id, narrator.message_words(world, message)))
            .collect();
        Replay {
            in_flight,
            actions: run.actions().to_vec(),
            events: VecDeque::new(),
            cursor,
            narrator,
        }
    }

    pub(super) fn event(&self, number: u64) -> Option<&EventWords> {
        self.events.get(number.checked_sub(self.first())? as usize)
    }

    /// Returns the words on a message that is in flight at the end of the replay.
    pub(super) fn in_flight(&self, id: MessageId) -> Option<&MessageWords> {
        self.in_flight
            .iter()
            .find(|(other, _)| *other == id)
            .map(|(_, words)| words)
    }

    /// Returns the number of the oldest event that is kept.
    fn first(&self) -> u64 {
        self.cursor.moment() - self.events.len() as u64
    }

    fn can_reach(&self, run: &Run, moment: u64) -> bool {
        let world = self.cursor.world();
        let is_same_run = Arc::ptr_eq(world.scenario(), run.scenario())
            && world.seed() == run.seed()
            && self.actions == run.actions()
            && world.events() <= run.frontier();
        is_same_run && (self.first()..world.events() + NEARBY_EVENTS).contains(&moment)
    }

    /// Stores the words for the event that the cursor has just passed.
    fn record(&mut self) {
        let world = self.cursor.world();
        self.narrator.observe(world);

        let ended = match world.event().kind {
            EventKind::Delivered { message, .. }
            | EventKind::Lost { message, .. }
            | EventKind::Acted {
                action: Action::Drop(message),
                ..
            } => self.in_flight.iter().position(|(id, _)| *id == message),
            _ => None,
        };
        self.events.push_back(EventWords {
            message: ended.map(|position| self.in_flight.swap_remove(position).1),
            labels: self.narrator.labels(world),
        });

        let sent = world.event().sent.iter();
        for message in sent.filter_map(|&id| world.in_flight_message(id)) {
            self.in_flight
                .push((message.id, self.narrator.message_words(world, message)));
        }
    }
}
