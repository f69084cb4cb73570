//! Plays a run, and notes when each thing appears and disappears.
//!
//! It keeps its own time, and does not trust the pacer's screen clock.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::{Address, EventKind, MessageId, Role, Time};
use raftworks_view::describe::{Label, LabelKind, WordsKind};
use raftworks_view::timeline::{Pacer, Plan, Progress, ShownMessage, Stop};

/// Tolerance for rounding errors.
pub(super) const EPSILON_MS: f64 = 0.01;
/// The time that rule 2 may claim after a label or an action.
const BEAT_MS: f64 = 700.0;
/// Number of messages on one link beyond which the pacer may leave some out.
const MAX_DOTS_PER_LINK: usize = 16;
/// Number of calls without an event after which playback counts as hung.
const MAX_IDLE_CALLS: u32 = 100_000;

/// A run, and everything that has been on screen while it played.
pub(super) struct Film {
    pub(super) run: Run,
    pub(super) pacer: Pacer,
    /// The most time that one call to the pacer gets.
    pub(super) frame_ms: f64,
    pub(super) elapsed_ms: f64,
    /// The time of each event.
    pub(super) events_ms: Vec<f64>,
    /// The messages that had words.
    pub(super) messages: Sightings<Message>,
    pub(super) labels: Sightings<Label>,
    /// Total time for which the clock stood still.
    pub(super) held_ms: f64,
    /// Total time for which the clock said that it skips ahead.
    pub(super) skipped_ms: f64,
    /// The longest time without news, apart from beats, holds and important messages.
    pub(super) longest_wait_ms: f64,
    wait_ms: f64,
    beat_until_ms: f64,
    was_flooded: bool,
}

#[derive(Clone, PartialEq, Debug)]
pub(super) struct Message {
    pub(super) id: MessageId,
    pub(super) kind: WordsKind,
}

/// The things of one type that are on screen, and those that have been.
pub(super) struct Sightings<T> {
    pub(super) current: Vec<Sighting<T>>,
    pub(super) past: Vec<Sighting<T>>,
}

#[derive(Debug)]
pub(super) struct Sighting<T> {
    pub(super) thing: T,
    pub(super) from_ms: f64,
    pub(super) shown_ms: f64,
    /// Whether it disappeared when a message was delivered.
    pub(super) ended_on_delivery: bool,
}

pub(super) fn new_run(scenario: Scenario) -> Run {
    let seed = scenario.seed;
    Run::new(Arc::new(scenario), seed).with_event_index()
}

pub(super) fn ms(ms: u64) -> Time {
    Time(ms * 1_000)
}

#[track_caller]
pub(super) fn assert_close(found_ms: f64, expected_ms: f64) {
    let is_close = (found_ms - expected_ms).abs() < EPSILON_MS;
    assert!(is_close, "{found_ms} ms instead of {expected_ms} ms");
}

impl Film {
    pub(super) fn new(mut run: Run, start: Time) -> Film {
        if start > run.world().now() {
            run.seek_time(start);
        }
        Film {
            pacer: Pacer::at(&run, start),
            run,
            frame_ms: 100_000.0,
            elapsed_ms: 0.0,
            events_ms: Vec::new(),
            messages: Sightings::new(),
            labels: Sightings::new(),
            held_ms: 0.0,
            skipped_ms: 0.0,
            longest_wait_ms: 0.0,
            wait_ms: 0.0,
            beat_until_ms: 0.0,
            was_flooded: false,
        }
    }

    pub(super) fn of(text: &str, start: Time) -> Film {
        let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"));
        Film::new(new_run(scenario), start)
    }

    /// Plays until the pacer stops or `is_done` holds, and returns how long that took.
    pub(super) fn play(&mut self, plan: Plan, is_done: impl Fn(&Film) -> bool) -> f64 {
        let start_ms = self.elapsed_ms;
        let mut idle_calls = 0;
        while !is_done(self) {
            match self.advance(plan) {
                Progress::Event | Progress::Caption => idle_calls = 0,
                Progress::Moved | Progress::Changed => idle_calls += 1,
                _ => break,
            }
            assert!(idle_calls < MAX_IDLE_CALLS, "playback hangs");
        }
        self.elapsed_ms - start_ms
    }

    pub(super) fn play_to(&mut self, stop: Stop) -> f64 {
        self.play(Plan::to(stop), |_| false)
    }

    /// Plays without a stop, as Explore does, until the playhead has reached `time`.
    pub(super) fn watch_until(&mut self, time: Time) -> f64 {
        self.play(Plan::default(), |film| film.pacer.now() >= time)
    }

    /// Plays without a stop until a label of this kind is on screen.
    pub(super) fn watch_for(&mut self, kind: LabelKind) -> f64 {
        self.play(Plan::default(), |film| {
            assert!(film.elapsed_ms < 600_000.0, "no {kind:?}");
            film.pacer.labels().any(|shown| shown.label.kind == kind)
        })
    }

    /// Performs an action as the user.
    pub(super) fn act(&mut self, line: &str) {
        self.perform(parse_action(line).unwrap());
    }

    pub(super) fn perform(&mut self, action: raftworks_sim::Action) {
        self.run.act(self.pacer.now(), action);
        self.pacer.observe(&self.run);
        self.look(true);
    }

    pub(super) fn labels_of(&self, kind: LabelKind) -> Vec<&Sighting<Label>> {
        self.labels
            .all()
            .filter(|seen| seen.thing.kind == kind)
            .collect()
    }

    pub(super) fn messages_of(&self, kind: WordsKind) -> Vec<&Sighting<Message>> {
        self.messages
            .all()
            .filter(|seen| seen.thing.kind == kind)
            .collect()
    }

    pub(super) fn advance(&mut self, plan: Plan) -> Progress {
        let time = self.pacer.now();
        let revision = self.pacer.revision();
        let was_safe = self.run.world().violations().is_empty();
        let has_news = self.pacer.messages().any(is_moving_news);

        let mut left_ms = self.frame_ms;
        let progress = self.pacer.advance(&mut self.run, &mut left_ms, plan);
        let used_ms = self.frame_ms - left_ms;
        assert!(used_ms > -EPSILON_MS && self.pacer.now() >= time);

        if progress == Progress::Moved {
            assert_eq!(self.pacer.revision(), revision);
            self.pass(used_ms, self.pacer.now() == time, has_news);
        } else if self.pacer.revision() != revision {
            self.look(matches!(progress, Progress::Event | Progress::Caption));
        }
        if was_safe && !self.run.world().violations().is_empty() {
            self.wait_ms = 0.0;
        }
        progress
    }

    fn pass(&mut self, duration_ms: f64, is_held: bool, has_news: bool) {
        self.elapsed_ms += duration_ms;
        if self.pacer.is_skipping() {
            self.skipped_ms += duration_ms;
        }
        if is_held {
            self.held_ms += duration_ms;
        } else if !has_news {
            self.wait_ms += duration_ms
                .min(self.elapsed_ms - self.beat_until_ms)
                .max(0.0);
            self.longest_wait_ms = self.longest_wait_ms.max(self.wait_ms);
        }
    }

    /// Compares the screen with what it showed before.
    fn look(&mut self, follows_event: bool) {
        let mut is_delivery = false;
        let mut is_directed = false;
        let mut has_sent_news = false;
        if follows_event {
            let event = self.run.world().event();
            is_delivery = matches!(event.kind, EventKind::Delivered { .. });
            is_directed = matches!(event.kind, EventKind::Acted { .. } | EventKind::Narrated);
            has_sent_news = self
                .pacer
                .messages()
                .any(|shown| shown.is_important && shown.message.sent_in == event.number);

            self.events_ms.push(self.elapsed_ms);
            self.was_flooded = self.was_flooded || has_flooded_link(&self.run);
            self.assert_true_to_the_run();
        }

        let messages = self
            .pacer
            .messages()
            .filter(|shown| shown.has_words)
            .map(|shown| Message {
                id: shown.message.id,
                kind: shown.words.kind,
            });
        self.messages
            .update(messages.collect(), self.elapsed_ms, is_delivery);
        let labels = self.pacer.labels().map(|shown| shown.label.clone());
        self.labels
            .update(labels.collect(), self.elapsed_ms, is_delivery);

        let newest = self.pacer.labels().last();
        let has_decided = newest.is_some_and(|shown| shown.event + 1 == self.run.moment());
        if is_directed || (follows_event && has_decided) {
            self.beat_until_ms = self.elapsed_ms + BEAT_MS;
            self.wait_ms = 0.0;
        } else if has_sent_news {
            self.wait_ms = 0.0;
        }
    }

    fn assert_true_to_the_run(&self) {
        let world = self.run.world();
        let mut flying = 0;
        for shown in self.pacer.messages() {
            assert!((0.0..=1.0).contains(&shown.progress), "{shown:?}");
            flying += usize::from(shown.loss.is_none());
        }
        // Only a flood may leave messages out.
        if !self.was_flooded {
            assert_eq!(flying, world.in_flight_messages().count());
        }

        for shown in self.pacer.labels() {
            let Address::Server(id) = shown.label.at else {
                continue;
            };
            let host = world.host(id).unwrap();
            let is_true = match shown.label.kind {
                LabelKind::Election => host.is_up() && host.node().role() == Role::Candidate,
                LabelKind::Win => host.is_leader(),
                LabelKind::StepDown => !host.is_leader(),
                _ => true,
            };
            assert!(
                is_true && shown.label.term == host.node().term(),
                "{shown:?}"
            );
        }
    }
}

/// Returns whether the last event has sent a message on a link that has more than are drawn.
fn has_flooded_link(run: &Run) -> bool {
    run.world().event().sent.iter().any(|sent| {
        let on_same_link = run
            .world()
            .in_flight_messages()
            .filter(|message| message.id.to == sent.to && message.id.from == sent.from);
        on_same_link.count() > MAX_DOTS_PER_LINK
    })
}

fn is_moving_news(shown: ShownMessage<'_>) -> bool {
    let is_moving = shown.loss.is_none() && shown.message.held_at.is_none() && shown.progress < 1.0;
    shown.is_important && is_moving
}

impl<T: PartialEq> Sightings<T> {
    fn new() -> Self {
        Sightings {
            current: Vec::new(),
            past: Vec::new(),
        }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Sighting<T>> {
        self.past.iter().chain(&self.current)
    }

    fn update(&mut self, on_screen: Vec<T>, now_ms: f64, is_delivery: bool) {
        for mut seen in self
            .current
            .extract_if(.., |seen| !on_screen.contains(&seen.thing))
        {
            seen.shown_ms = now_ms - seen.from_ms;
            seen.ended_on_delivery = is_delivery;
            self.past.push(seen);
        }

        for thing in on_screen {
            if self.current.iter().all(|seen| seen.thing != thing) {
                self.current.push(Sighting {
                    thing,
                    from_ms: now_ms,
                    shown_ms: 0.0,
                    ended_on_delivery: false,
                });
            }
        }
    }
}
