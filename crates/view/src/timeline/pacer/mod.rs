//! Maps virtual time to screen time, so that a viewer can follow any run.
//!
//! No constant speed suits Raft. After a leader crashes, nothing happens for 200 ms, and then the
//! whole election takes 20. The [`Pacer`] therefore follows one principle:
//!
//! **Whatever is new *claims* screen time for a span of virtual time, and the clock runs at the
//! speed of the slowest claim.** Claims are never added, so concurrent messages share their second.
//! Only the speed changes. The order of events, the positions and the timers stay true.
//!
//! # Rules
//!
//! *L* is the typical latency of a link, and *H* is the heartbeat interval. Times are at 1×.
//!
//! 1. **An important message** claims 1 s for its flight. So does the step between two captions.
//! 2. **A decision or fault** claims a *beat* of 0.7 s for the next *L*/5, so that its messages set
//!    out slowly. Only the first of a wave does, and a granted vote does not.
//! 3. **A label** stays for 2.4 s, and at least 1.2 s. The clock *holds* before an event that would
//!    replace it or make it false any sooner, and before a scripted action. A timed caption gets its
//!    reading time in the same way. The user's actions never wait.
//! 4. **Routine** messages, such as heartbeats and generated load, take 0.3 s per *L*. An empty
//!    network takes 0.6 s per *H*. What the scenario hides claims nothing.
//! 5. **A wait** for the next stop, for an election timer that no leader is resetting, or for the
//!    timeout of a stuck request takes at most 1.5 s. A stop gets up to 0.9 s more if a timer used
//!    some of that. This overrides rule 4, but not rules 1 to 3.
//! 6. **Repetition** becomes routine. Things of one kind that start within *L* are a *wave*, and
//!    only three waves are news. A contested election is one wave. Further elections are gray, and
//!    counted.
//! 7. **A fresh start** resets those counts. It is an action, a caption, or the first new leader after
//!    either. A script's fourth identical action is not one. Each fresh start forgets the actions
//!    that are more than 10 s of virtual time old, so a long and varied script stays news.
//! 8. **A heartbeat** is important if it announces a leader, and once after a fresh start if nothing
//!    else has happened. Entries that are resent to an unreachable server count as heartbeats.
//! 9. **In a crowd**, only eight recent messages have words, and per kind only those of two servers'
//!    conversations.
//!
//! # Frames
//!
//! Playback alternates between instant changes, such as events, and *stretches* in which both
//! clocks run evenly. Each stretch is computed once, at its start, and frames only sample it. So
//! the result does not depend on the frame rate, and an animated SVG can use the stretches as its
//! keyframes.
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_scenario::{Run, Scenario};
//! use raftworks_sim::Time;
//! use raftworks_view::timeline::{Pacer, Plan};
//!
//! let mut run = Run::new(Arc::new(Scenario::default()), 1);
//! let mut pacer = Pacer::at(&run, Time(0));
//! while pacer.labels().next().is_none() {
//!     let mut frame_ms = 16.0;
//!     while pacer.advance(&mut run, &mut frame_ms, Plan::default()).can_continue() {}
//! }
//! assert!(pacer.screen_ms() < 1_600.0, "the first timeout comes after one wait");
//! ```

mod clock;
mod elections;
mod flights;
mod labels;
mod look_ahead;
mod plan;
mod repetition;
mod scene;
mod wait;

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{Term, Time};

use self::clock::{Claim, Clock, Instant};
use self::elections::Elections;
pub use self::flights::{Loss, ShownMessage};
pub use self::labels::ShownLabel;
use self::look_ahead::{LookAhead, narration};
pub use self::plan::{Plan, Progress, Stop};
use self::scene::Scene;
use self::wait::Wait;
use crate::server_names;

/// Screen time for the flight of an important message (rule 1).
const FLIGHT_MS: f64 = 1_000.0;
/// Screen time for the beat after a decision (rule 2).
const BEAT_MS: f64 = 700.0;
/// The virtual time that a beat covers, as a fraction of the latency (rule 2).
const BEAT_SPAN: f64 = 0.2;
/// Minimum screen time of a label (rule 3).
const READ_MS: f64 = 1_200.0;
/// Screen time of a label that nothing displaces (rule 3).
const LINGER_MS: f64 = 2_400.0;
/// Screen time for the flight of a routine message (rule 4).
const ROUTINE_MS: f64 = 300.0;
/// Screen time for a heartbeat interval in which the network is empty (rule 4).
const IDLE_MS: f64 = 600.0;
/// Maximum screen time of a wait (rule 5).
const WAIT_MS: f64 = 1_500.0;
/// Number of times that something is news (rules 6 and 7).
const WAVES: u32 = 3;
/// Maximum number of recent messages with words (rule 9).
const CROWD: usize = 8;

/// The playhead of a run, and the messages and labels that are on screen there.
///
/// It is view state: a run has the same events and digest however it is played.
#[derive(Clone, Debug)]
pub struct Pacer {
    clock: Clock,
    scene: Scene,
    elections: Elections,
    wait: Wait,
    look_ahead: LookAhead,
    /// The plan for which the current stretch was computed.
    plan: Plan,
    /// Number of events before the playhead. If the run disagrees, someone else has moved it.
    moment: u64,
    /// The screen time at which the current caption appeared.
    caption_since_ms: f64,
    /// The screen time at which the current caption has been read.
    caption_read_ms: f64,
    is_skipping: bool,
    revision: u64,
}

/// Playback.
impl Pacer {
    /// Creates a pacer at `time`, which lies between the last event of `run` and the next.
    ///
    /// The messages in flight have their words and the latest decisions their labels, so that a
    /// still image explains itself. This replays the run from a checkpoint, as a seek does.
    pub fn at(run: &Run, time: Time) -> Pacer {
        Pacer::starting_at(run, time, 0.0)
    }

    /// Starts over like [`Pacer::at`], but keeps the screen time and the revision increasing.
    pub fn reset(&mut self, run: &Run, time: Time) {
        *self = Pacer {
            revision: self.revision + 1,
            ..Pacer::starting_at(run, time, self.screen_ms())
        };
    }

    fn starting_at(run: &Run, time: Time, screen_ms: f64) -> Pacer {
        let _names = server_names::enter(run.scenario());
        let now = Instant {
            virtual_us: time.max(run.world().now()).0 as f64,
            screen_ms,
        };
        Pacer {
            clock: Clock::new(now),
            scene: Scene::reconstruct(run, now),
            elections: Elections::new(run),
            wait: Wait::default(),
            look_ahead: LookAhead::default(),
            plan: Plan::default(),
            moment: run.moment(),
            caption_since_ms: screen_ms,
            caption_read_ms: screen_ms,
            is_skipping: false,
            revision: 0,
        }
    }

    /// Either lets time pass or makes one instant change, such as executing an event of `run`.
    ///
    /// Subtracts the time that has passed from `wall_ms`. Call it in a loop while the result
    /// [can continue](Progress::can_continue). A wait may skip any number of events, so the caller
    /// must limit its own work.
    pub fn advance(&mut self, run: &mut Run, wall_ms: &mut f64, plan: Plan) -> Progress {
        let _names = server_names::enter(run.scenario());
        if run.moment() != self.moment {
            self.reset(run, run.world().now());
        }
        self.adopt(plan);

        if !self.clock.has_stretch() {
            let progress = self.change_or_start_stretch(run);
            if let Some(progress) = progress {
                return progress;
            }
        }
        if wall_ms.is_nan() || *wall_ms <= 0.0 {
            return Progress::OutOfTime;
        }

        let factor = plan.speed.screen_factor();
        *wall_ms = self.clock.run(*wall_ms * factor) / factor;
        Progress::Moved
    }

    /// Shows the action that the user has just performed on `run`.
    pub fn observe(&mut self, run: &Run) {
        let _names = server_names::enter(run.scenario());
        if run.moment() != self.moment + 1 {
            return self.reset(run, run.world().now());
        }
        // The action has changed the future, and its user is no longer reading.
        self.look_ahead = LookAhead::default();
        self.caption_read_ms = self.screen_ms();
        self.show_event(run);
    }

    /// Keeps the current caption on screen for at least `reading_ms` from now.
    pub fn start_reading(&mut self, reading_ms: f64) {
        self.caption_read_ms = self.screen_ms() + reading_ms;
        self.clock.end_stretch();
    }

    /// Counts the caption and the labels as read, as they are after a pause.
    pub fn skip_reading(&mut self) {
        self.start_reading(0.0);
        self.scene.labels.mark_read();
    }
}

/// The things to draw.
impl Pacer {
    /// Returns the virtual time at the playhead.
    pub fn now(&self) -> Time {
        Time(self.clock.now().virtual_us as u64)
    }

    /// Returns the screen time that has been played. At 2×, it runs twice as fast as a wall clock.
    pub fn screen_ms(&self) -> f64 {
        self.clock.now().screen_ms
    }

    /// Returns a number that changes whenever anything does, apart from times and positions.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Returns the messages that are in flight or were just lost, in a stable order. A flooded link
    /// shows only some of its messages.
    pub fn messages(&self) -> impl Iterator<Item = ShownMessage<'_>> {
        self.scene.flights.shown(self.clock.now())
    }

    /// Returns the labels, oldest first. Each server or client has at most one.
    pub fn labels(&self) -> impl Iterator<Item = ShownLabel<'_>> {
        self.scene.labels.shown()
    }

    /// Returns whether a wait passes so quickly that routine messages would only flicker.
    pub fn is_skipping(&self) -> bool {
        self.is_skipping
    }

    /// Returns whether `term` gets no color, because several elections in a row have failed.
    pub fn is_gray(&self, term: Term) -> bool {
        self.elections.is_gray(term)
    }

    /// Returns the number of elections in a row that have had no winner, or 0 if fewer than two.
    pub fn failed_elections(&self) -> u32 {
        self.elections.failed()
    }
}

/// The decisions between two stretches.
impl Pacer {
    fn adopt(&mut self, plan: Plan) {
        if plan.stop != self.plan.stop {
            self.wait = Wait::default();
        }
        if plan != self.plan {
            self.plan = plan;
            self.clock.end_stretch();
        }
    }

    /// Makes the change that is due now, or else starts a stretch. Returns `None` if there is
    /// nothing to report before time passes.
    fn change_or_start_stretch(&mut self, run: &mut Run) -> Option<Progress> {
        let now = self.clock.now();
        self.wait.settle(now.screen_ms);
        let has_expired = self.scene.expire(now.screen_ms);
        if has_expired {
            self.revision += 1;
            return Some(Progress::Changed);
        }

        let next = self.next_event(run);
        let caption_us = self.user_caption_us(run, next.time_us);
        if caption_us <= now.virtual_us {
            if self.is_reading() {
                return self.hold_until(self.caption_read_ms);
            }
            run.show_next_caption();
            self.revision += 1;
            return Some(self.begin_caption());
        }

        let is_due = next.time_us <= now.virtual_us;
        if let Some(stop) = self.plan.stop
            && stop.is_reached(run.moment(), now.virtual_us, next.time_us)
        {
            return self.finish(stop);
        }
        if !is_due {
            return self.start_stretch(run, next.time_us.min(caption_us));
        }
        if self.plan.stops_at_invitation && run.world().invitation().is_some() {
            self.set_skipping(false);
            return Some(Progress::Invitation);
        }
        if next.earliest_ms > now.screen_ms {
            return self.hold_until(next.earliest_ms);
        }
        Some(self.execute_event(run))
    }

    /// Returns the time of the user's next caption. It is infinite unless that caption precedes both
    /// the event at `event_us` and the end of playback.
    fn user_caption_us(&self, run: &Run, event_us: f64) -> f64 {
        match (
            run.caption_before(Some(Time(event_us as u64))),
            self.plan.stop,
        ) {
            (Some(time), Some(Stop::End(end))) if !end.includes(run.moment(), time) => {
                f64::INFINITY
            }
            (Some(time), _) => time.0 as f64,
            (None, _) => f64::INFINITY,
        }
    }

    /// Finds out when the next event is due, and how long it has to wait for the viewer (rule 3).
    fn next_event(&mut self, run: &Run) -> NextEvent {
        let world = run.world();
        let screen_ms = self.screen_ms();
        let mut next = NextEvent {
            time_us: run.next_time().map_or(f64::INFINITY, |time| time.0 as f64),
            earliest_ms: screen_ms,
        };

        // Peeking simulates each event twice, so it needs a reason. One is a slow server: the time
        // at which it handles a message is not known beforehand.
        let has_unread = self.is_paced() && self.scene.has_unread(screen_ms);
        let has_slow_server = world.hosts().iter().any(|host| host.slow_us() > 0);
        if !(has_unread || has_slow_server || self.is_reading()) {
            self.look_ahead.stop_peeking();
            return next;
        }

        let Some(peek) = self.look_ahead.peek(run, &self.scene.narrator) else {
            if has_unread {
                next.earliest_ms = self.scene.guess_hold_ms(world, next.time_us);
            }
            return next;
        };
        next.time_us = peek.world().now().0 as f64;
        if has_unread {
            next.earliest_ms = self.scene.hold_ms(peek.world(), &peek.labels());
        }
        if narration(peek.world()) != narration(world) {
            next.earliest_ms = next.earliest_ms.max(self.caption_read_ms);
        }
        next
    }

    fn finish(&mut self, stop: Stop) -> Option<Progress> {
        let mut read_ms = self.caption_read_ms;
        if self.is_paced() {
            read_ms = read_ms.max(self.scene.labels.all_read_ms());
        }
        if matches!(stop, Stop::End(_)) && read_ms > self.screen_ms() {
            return self.hold_until(read_ms);
        }
        self.set_skipping(false);
        Some(Progress::Stopped)
    }

    fn hold_until(&mut self, screen_ms: f64) -> Option<Progress> {
        self.clock.hold(screen_ms.min(self.scene.next_expiry_ms()));
        self.set_skipping(false)
    }

    /// Lets virtual time pass, at most until the next event or caption at `event_us`.
    fn start_stretch(&mut self, run: &Run, event_us: f64) -> Option<Progress> {
        let (claim, is_skipping) = match self.plan.speed.fixed_rate() {
            // At a rate of 1, a millisecond on screen covers 1,000 µs.
            Some(rate) => (Claim::new(1.0, 1_000.0 * rate), false),
            None => self.begin_paced_stretch(run),
        };
        let claim = claim.until(event_us).until(self.plan.stop_us());
        self.clock.start_stretch(claim, self.scene.next_expiry_ms());
        self.set_skipping(is_skipping)
    }

    /// Combines rules 1 to 5 into the claim for the next stretch, and tells `self.wait` whether
    /// that stretch counts as waiting. Also returns whether it [skips ahead](Pacer::is_skipping).
    fn begin_paced_stretch(&mut self, run: &Run) -> (Claim, bool) {
        let now = self.clock.now();
        let news = self.scene.news_claim(now).slower(self.caption_claim(run));
        let routine = self.scene.routine_claim(now);

        let scripted_us = self.look_ahead.next_stop_us(run, &self.scene.actions);
        let stop_us = scripted_us.min(self.plan.stop_us());
        let timer_us = self.scene.awaited_timer_us(run.world(), now, stop_us);
        let Some(limit) = self.wait.choose_goal(now, stop_us, timer_us) else {
            return (news.slower(routine), false);
        };

        let waiting = routine.faster(limit);
        if waiting.is_slower_than(news) {
            self.wait.start_spending(now.screen_ms);
        }

        // Playback counts as skipping if a routine message gets less than half its usual time.
        let flight_ms = news.slower(limit).screen_ms(self.scene.latency_us());
        (news.slower(waiting), flight_ms < ROUTINE_MS / 2.0)
    }

    /// Spreads the time that the caption still needs over the way to the next one, so that the
    /// picture keeps moving while it is read.
    fn caption_claim(&mut self, run: &Run) -> Claim {
        let now = self.clock.now();
        let until_ms = self.caption_read_ms.max(self.caption_since_ms + FLIGHT_MS);
        if run.world().caption().is_none() || until_ms <= now.screen_ms {
            return Claim::NONE;
        }
        let mut next_us = self.look_ahead.next_caption_us(run);
        if let Some(caption) = run.next_caption() {
            next_us = next_us.min(caption.time.0 as f64);
        }
        let end_us = next_us.min(self.plan.stop_us());
        Claim::spread(until_ms - now.screen_ms, now, end_us)
    }

    fn execute_event(&mut self, run: &mut Run) -> Progress {
        let caption = caption_key(run.world());
        if run.step_forward().is_none() {
            return Progress::Blocked;
        }
        self.show_event(run);

        if caption_key(run.world()) == caption {
            return Progress::Event;
        }
        self.begin_caption()
    }

    fn begin_caption(&mut self) -> Progress {
        self.caption_since_ms = self.screen_ms();
        self.caption_read_ms = self.screen_ms();
        Progress::Caption
    }

    fn show_event(&mut self, run: &Run) {
        self.moment = run.moment();
        self.revision += 1;
        self.clock.jump_to(run.world().now());
        self.elections.catch_up(run);

        let is_news = self.scene.observe(run.world(), self.clock.now());
        if is_news {
            self.wait = Wait::default();
            self.is_skipping = false;
        }
    }

    /// Returns `Some(Progress::Changed)` if the value is new, because the picture depends on it.
    fn set_skipping(&mut self, is_skipping: bool) -> Option<Progress> {
        if self.is_skipping == is_skipping {
            return None;
        }
        self.is_skipping = is_skipping;
        self.revision += 1;
        Some(Progress::Changed)
    }

    fn is_paced(&self) -> bool {
        self.plan.speed.fixed_rate().is_none()
    }

    fn is_reading(&self) -> bool {
        self.screen_ms() < self.caption_read_ms
    }
}

/// The times that both clocks must reach before the next event.
struct NextEvent {
    /// Infinite if there is no next event.
    time_us: f64,
    /// The screen time by which the viewer has read whatever the event would replace.
    earliest_ms: f64,
}

/// Returns a value that identifies the current caption.
fn caption_key(world: &ScenarioWorld) -> Option<(bool, u32)> {
    world
        .caption()
        .map(|caption| (caption.is_by_user, caption.number))
}
