//! A simulation run that can jump backward or forward to any event. The run can be replayed
//! exactly, because it depends only on a scenario, a seed and the user's actions.
//!
//! A position in a run, called a *moment*, is the number of events before it. The *playhead* is the
//! current position, and the *frontier* is the furthest position simulated so far.
//!
//! The run clones the cluster at regular intervals as checkpoints, which share most of their
//! storage. Seeking restores the preceding checkpoint and replays from there. Notable events are
//! recorded as [`RunMark`]s when they are first simulated, so a view can draw the whole timeline
//! without replaying it.
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_scenario::{Run, Scenario};
//!
//! let mut run = Run::new(Arc::new(Scenario::default()), 1);
//! run.seek(100);
//! let digest = run.world().digest();
//!
//! run.seek(500);
//! run.seek(100);
//! assert_eq!(run.world().digest(), digest);
//! assert_eq!(run.frontier(), 500);
//! ```

use std::sync::Arc;

use raftworks_check::History;
use raftworks_check::downtime::Downtime;
use raftworks_core::{Term, Time};
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::{Action, Event};

use super::captions::show_before_last_event;
use super::checkpoints::Checkpoints;
use super::event_index::EventIndex;
use super::mark::mark_kinds;
pub use super::mark::{MarkKind, RunMark};
use crate::significant::Journal;
use crate::{Directive, RunAction, RunCaption, Scenario, ScenarioWorld};

/// A deterministic simulation with a playhead that can move forward and backward.
#[derive(Clone, Debug)]
pub struct Run {
    scenario: Arc<Scenario>,
    seed: u64,
    /// The user's actions, with strictly increasing event numbers.
    actions: Vec<RunAction>,
    /// The user's captions, in order.
    pub(super) captions: Vec<RunCaption>,
    checkpoints: Checkpoints,
    /// Cluster state at the playhead.
    pub(super) world: ScenarioWorld,
    /// Cluster state at the frontier, saved when the playhead moves away from it. If this is
    /// `None`, `world` is at the frontier.
    latest: Option<Arc<ScenarioWorld>>,
    /// The number of events simulated so far. `checkpoints`, `marks`, `journal` and `event_index`
    /// reach up to here: `advance_frontier` extends them, and `truncate_at_playhead` cuts them
    /// back.
    frontier: u64,
    frontier_time: Time,
    marks: ChunkedVec<RunMark>,
    journal: Journal,
    /// Present only if requested with `with_event_index`.
    event_index: Option<EventIndex>,
}

impl Run {
    /// The number of events after which [`Run::next_event_by`] and [`Run::seek_time`] stop. It
    /// bounds the memory of a run.
    pub const MAX_EVENTS: u64 = 5_000_000;

    /// Creates a run without user actions, with the playhead at the start.
    pub fn new(scenario: Arc<Scenario>, seed: u64) -> Run {
        Run::replay(scenario, seed, Vec::new())
    }

    /// Creates a run that performs each of `actions` at its event index, with the playhead at the
    /// start.
    ///
    /// An action is dropped unless its index is greater than those of all preceding actions.
    pub fn replay(scenario: Arc<Scenario>, seed: u64, actions: Vec<RunAction>) -> Run {
        let mut world = ScenarioWorld::new(Arc::clone(&scenario), seed);
        world.record_downtime();

        Run {
            captions: scenario.captions.clone(),
            scenario,
            seed,
            actions: in_order(actions),
            checkpoints: Checkpoints::new(&world),
            world,
            latest: None,
            frontier: 0,
            frontier_time: Time(0),
            marks: ChunkedVec::default(),
            journal: Journal::default(),
            event_index: None,
        }
    }

    /// Returns an independent copy of the run.
    ///
    /// Equivalent to `clone`, but compiled once here, so that calling crates do not instantiate the
    /// clone code for the whole cluster state.
    #[must_use]
    pub fn fork(&self) -> Run {
        self.clone()
    }

    /// Returns a run that performs `actions` instead, as in [`Run::replay`]. It shares this run's
    /// events up to the first action that differs, but at most `max_events` of them, and its
    /// playhead follows the last of those.
    #[must_use]
    pub fn fork_with_actions(&self, actions: Vec<RunAction>, max_events: u64) -> Run {
        let actions = in_order(actions);
        let pairs = actions.iter().zip(&self.actions);
        let shared = pairs.take_while(|(action, own)| action == own).count();

        let mut moment = max_events.min(self.frontier);
        for list in [&actions, &self.actions] {
            if let Some(differing) = list.get(shared) {
                moment = moment.min(differing.number);
            }
        }

        let mut run = self.fork();
        run.seek(moment);
        run.truncate_at_playhead();
        run.actions = actions;
        run
    }

    /// Enables the [`EventIndex`] and the [`Journal`]. Call this before
    /// simulating any event.
    #[must_use]
    pub fn with_event_index(mut self) -> Run {
        debug_assert_eq!(self.frontier, 0, "the index must start at the first event");
        self.event_index = Some(EventIndex::new(&self.world));
        self.world.record_significant_events();
        self.checkpoints.replace_start(&self.world);
        self
    }

    /// Saves memory in a run that rarely seeks far back, which then takes longer. Its
    /// [histories](Run::histories) may lack operations.
    #[must_use]
    pub fn with_sparse_checkpoints(mut self) -> Run {
        self.checkpoints.make_sparse();
        self
    }

    /// Saves memory and time in a run that only moves forward. Seeking back replays it from its
    /// start, and its [histories](Run::histories) may lack operations.
    #[must_use]
    pub fn without_checkpoints(mut self) -> Run {
        self.checkpoints.disable();
        self
    }

    /// Returns the index of all events simulated so far, if it is enabled.
    pub fn event_index(&self) -> Option<&EventIndex> {
        self.event_index.as_ref()
    }

    /// Returns the significant events up to the frontier. It is empty without an event index.
    pub fn journal(&self) -> &Journal {
        &self.journal
    }

    /// Returns the scenario.
    pub fn scenario(&self) -> &Arc<Scenario> {
        &self.scenario
    }

    /// Returns the seed.
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Returns the user's actions, in order.
    pub fn actions(&self) -> &[RunAction] {
        &self.actions
    }

    /// Returns the cluster state at the frontier.
    pub fn latest(&self) -> &ScenarioWorld {
        self.latest.as_deref().unwrap_or(&self.world)
    }

    /// Returns the run's [departure](ScenarioWorld::departure) from its script, which may lie after
    /// the playhead.
    pub fn departure(&self) -> Option<u64> {
        if let Some(number) = self.latest().departure() {
            return Some(number);
        }

        // An action that has yet to be simulated may turn out to accept an invitation.
        let is_invited = |action: &Action| {
            self.scenario().steps.iter().any(|step| {
                matches!(&step.directive, Directive::Invite(wanted) if wanted.verb() == action.verb())
            })
        };
        let first = self.actions.iter().find(|next| {
            next.number >= self.frontier
                && next.action != Action::StopRetrying
                && !is_invited(&next.action)
        })?;
        Some(first.number)
    }

    /// Returns whether this is the run that the scenario's author saw: it has the scenario's seed,
    /// and never [departs](Run::departure) from its script. Only then may a text tell how it ends.
    pub fn is_as_written(&self) -> bool {
        self.seed() == self.scenario().seed && self.departure().is_none()
    }

    /// Returns the number of lanes that the [`EventIndex`] assigns to servers. This includes the
    /// servers that are added after the playhead.
    pub fn server_lanes(&self) -> usize {
        self.latest().hosts().len()
    }

    /// Returns the cluster state at the playhead.
    pub fn world(&self) -> &ScenarioWorld {
        &self.world
    }

    /// Returns the outages up to the frontier. For those up to the playhead, use
    /// [`ScenarioWorld::downtime`].
    #[expect(clippy::missing_panics_doc, reason = "every run records its downtime")]
    pub fn downtime(&self) -> &Downtime {
        self.latest().downtime().expect("enabled in `Run::replay`")
    }

    /// Returns the history at each checkpoint, and then at the frontier. A history evicts its oldest
    /// operations, but together they have all of them.
    pub fn histories(&self) -> impl DoubleEndedIterator<Item = &History> {
        let earlier = self.checkpoints.iter().map(|world| world.history());
        earlier.chain([self.latest().history()])
    }

    /// Returns the number of events before the playhead.
    pub fn moment(&self) -> u64 {
        self.world.events()
    }

    /// Returns the number of events simulated so far.
    pub fn frontier(&self) -> u64 {
        self.frontier
    }

    /// Returns the time of the last simulated event.
    pub fn frontier_time(&self) -> Time {
        self.frontier_time
    }

    /// Returns the marks recorded so far, in order.
    pub fn marks(&self) -> impl DoubleEndedIterator<Item = &RunMark> {
        self.marks.iter()
    }

    /// Returns the marks from `index` onward.
    pub fn marks_from(&self, index: usize) -> impl Iterator<Item = &RunMark> {
        self.marks.iter_from(index)
    }

    /// Returns the time of the next event, which may be a user action, or `None` if there is none.
    pub fn next_time(&self) -> Option<Time> {
        match self.next_action() {
            Some(action) => Some(action.time),
            None => self.world.next_time(),
        }
    }

    /// Returns whether there is a next event, but the external nodes are not
    /// [ready](raftworks_sim::external::Implementation::is_ready) for it. Steps and seeks stop
    /// here.
    pub fn is_waiting(&self) -> bool {
        !self.world.is_ready() && self.next_action().is_none() && self.world.next_time().is_some()
    }

    /// Advances the playhead by one event and returns that event. Returns `None` if there is none,
    /// or if the run [is waiting](Run::is_waiting).
    pub fn step_forward(&mut self) -> Option<&Event> {
        let violations = self.world.violations().len();
        let caption = self.world.scripted_caption().map(|caption| caption.number);

        match self.next_action().cloned() {
            Some(RunAction { time, action, .. }) => {
                self.world.act(time, action);
            }
            None if !self.world.is_ready() => return None,
            None => {
                self.world.step()?;
            }
        }

        show_before_last_event(&self.captions, &mut self.world);

        // An event that is only being replayed has been recorded before.
        if self.world.events() > self.frontier {
            self.advance_frontier(violations, caption);
        }
        self.checkpoints.observe(&self.world);
        self.world.last_event()
    }

    /// Records the latest event, which has just been simulated for the first time.
    fn advance_frontier(&mut self, violations_before: usize, caption_before: Option<u32>) {
        debug_assert_eq!(
            self.world.events(),
            self.frontier + 1,
            "no event is skipped"
        );
        self.latest = None;
        self.frontier = self.world.events();
        self.frontier_time = self.world.now();

        self.record_marks(violations_before, caption_before);
        self.journal
            .record(self.world.event(), self.world.significant_events());
        if let Some(index) = &mut self.event_index {
            index.observe(&self.world, violations_before);
        }
    }

    /// Steps over the next event and returns it, unless it is due after `deadline`.
    ///
    /// Call it in a loop to iterate over a run. This is not an [`Iterator`], so that the loop
    /// can inspect the run between events.
    ///
    /// ```
    /// # use std::sync::Arc;
    /// # use raftworks_scenario::{Run, Scenario};
    /// let scenario = Arc::new(Scenario::parse("servers 3\nuntil 1s\n").unwrap());
    /// let mut run = Run::new(Arc::clone(&scenario), 42);
    /// while let Some(event) = run.next_event_by(scenario.until) {
    ///     assert!(event.time <= scenario.until);
    ///     assert!(run.world().violations().is_empty());
    /// }
    /// ```
    pub fn next_event_by(&mut self, deadline: Time) -> Option<&Event> {
        if self.next_time()? > deadline || self.moment() >= Run::MAX_EVENTS {
            return None;
        }
        self.step_forward()
    }

    /// Moves the playhead to just after the first `moment` events, simulating them if necessary.
    /// Stops early if the run ends.
    pub fn seek(&mut self, moment: u64) {
        let checkpoint = self.checkpoint(moment);
        // Events cannot be undone, so going back needs a checkpoint. Going forward uses one only as
        // a shortcut.
        if moment < self.moment() || checkpoint.events() > self.moment() {
            self.restore_checkpoint(moment);
        }

        while self.moment() < moment {
            if self.step_forward().is_none() {
                break;
            }
        }
        self.show_captions_at(self.world.now());
    }

    /// Moves the playhead to just after the last event at or before `time`.
    pub fn seek_time(&mut self, time: Time) {
        let moment = self.checkpoints.at_time(time).events();
        if time < self.world.now() || moment > self.moment() {
            self.restore_checkpoint(moment);
        }

        while self.next_event_by(time).is_some() {}
        self.show_captions_at(time);
    }

    /// Restores the last checkpoint at or before `moment`. Saves the current state first if it is
    /// the frontier.
    fn restore_checkpoint(&mut self, moment: u64) {
        let checkpoint = self.checkpoint(moment).clone();
        let mut previous = std::mem::replace(&mut self.world, checkpoint);
        if previous.events() == self.frontier {
            previous.user_caption = None;
            self.latest = Some(Arc::new(previous));
        }
    }

    /// Performs a user action at the playhead and discards all later events.
    ///
    /// `at` is clamped between the current time and the time of the next event.
    pub fn act(&mut self, at: Time, action: Action) -> Option<&Event> {
        self.truncate_at_playhead();

        let mut time = at;
        if let Some(next) = self.world.next_time() {
            time = time.min(next);
        }
        // Time must never go backward, so this bound comes last.
        time = time.max(self.world.now());

        self.actions.push(RunAction {
            number: self.moment(),
            time,
            action,
        });
        self.step_forward()
    }

    /// Removes and returns the last user action before the playhead. Rewinds to just before that
    /// action and discards all later events.
    pub fn undo_action(&mut self) -> Option<RunAction> {
        let moment = self.moment();
        let last = self
            .actions
            .iter()
            .rfind(|action| action.number < moment)?
            .clone();

        self.seek(last.number);
        self.truncate_at_playhead();
        Some(last)
    }

    /// Discards everything after the playhead, including user actions.
    fn truncate_at_playhead(&mut self) {
        let moment = self.moment();
        self.actions.retain(|action| action.number < moment);
        self.checkpoints.truncate(moment);

        while self.marks.last().is_some_and(|mark| mark.number >= moment) {
            self.marks.truncate(self.marks.len() - 1);
        }
        self.journal.truncate(moment);
        if let Some(index) = &mut self.event_index {
            index.truncate(&self.world);
        }

        self.latest = None;
        self.frontier = moment;
        self.frontier_time = self.world.now();
    }

    /// Returns the cluster state after `moment` events, clamped to the frontier. Does not move the
    /// playhead.
    pub fn world_at(&self, moment: u64) -> ScenarioWorld {
        self.cursor_at(moment).world().clone()
    }

    /// Replays and returns the event with index `number`, or `None` if it has not been simulated
    /// yet.
    pub fn event_at(&self, number: u64) -> Option<Event> {
        if number >= self.frontier {
            return None;
        }
        self.world_at(number + 1).last_event().cloned()
    }

    /// Returns a cursor positioned after `moment` events, clamped to the frontier.
    pub fn cursor_at(&self, moment: u64) -> RunCursor {
        let moment = moment.min(self.frontier);
        let mut cursor = RunCursor {
            world: ScenarioWorld::clone(self.checkpoint(moment)),
        };
        // Start from the playhead if it is closer than the checkpoint.
        if self.moment() <= moment && self.moment() > cursor.moment() {
            cursor.world = self.world.clone();
        }
        show_before_last_event(&self.captions, &mut cursor.world);

        while cursor.moment() < moment {
            if cursor.step(self).is_none() {
                break;
            }
        }
        cursor
    }

    /// Returns the last checkpoint at or before `moment`.
    pub(super) fn checkpoint(&self, moment: u64) -> &ScenarioWorld {
        self.checkpoints.at_moment(moment)
    }

    fn next_action(&self) -> Option<&RunAction> {
        self.action_at(self.moment())
    }

    fn action_at(&self, moment: u64) -> Option<&RunAction> {
        let index = self
            .actions
            .partition_point(|action| action.number < moment);
        self.actions
            .get(index)
            .filter(|action| action.number == moment)
    }

    fn record_marks(&mut self, violations_before: usize, caption_before: Option<u32>) {
        let Some(event) = self.world.last_event() else {
            return;
        };

        let mut kinds = mark_kinds(event);
        if self.world.violations().len() > violations_before {
            kinds.push((MarkKind::Violation, None));
        }
        let caption = self.world.scripted_caption();
        if caption.map(|caption| caption.number) > caption_before {
            kinds.push((MarkKind::Caption, None));
        }

        for (kind, server) in kinds {
            let host = server.and_then(|id| self.world.host(id));
            let term = host.map_or(Term(0), |host| host.node().term());
            self.marks.push(RunMark {
                number: event.number,
                time: event.time,
                kind,
                server,
                term,
            });
        }
    }
}

/// Drops each action whose index is not greater than those of all preceding actions.
fn in_order(mut actions: Vec<RunAction>) -> Vec<RunAction> {
    let mut next = 0;
    actions.retain(|action| {
        let is_in_order = action.number >= next;
        next = next.max(action.number.saturating_add(1));
        is_in_order
    });
    actions
}

/// A cursor for replaying the simulated part of a run without moving its playhead.
///
/// A search through a long run can keep its cursor and advance it a few events at a time. A cursor
/// becomes invalid when the run's history changes, for example through a new user action.
#[derive(Clone, Debug)]
pub struct RunCursor {
    world: ScenarioWorld,
}

impl RunCursor {
    /// Returns the number of events before the cursor.
    pub fn moment(&self) -> u64 {
        self.world.events()
    }

    /// Returns the cluster state at the cursor.
    pub fn world(&self) -> &ScenarioWorld {
        &self.world
    }

    /// Advances by one event and returns the new state, or `None` at the frontier of `run`.
    pub fn step(&mut self, run: &Run) -> Option<&ScenarioWorld> {
        let moment = self.moment();
        if moment >= run.frontier {
            return None;
        }

        match run.action_at(moment) {
            Some(action) => {
                self.world.act(action.time, action.action.clone());
            }
            None => {
                self.world.step()?;
            }
        }
        show_before_last_event(&run.captions, &mut self.world);
        Some(&self.world)
    }

    /// Skips ahead to the last checkpoint at or before `moment`, if that is after the cursor.
    pub fn skip_to_checkpoint(&mut self, run: &Run, moment: u64) {
        let checkpoint = run.checkpoint(moment.min(run.frontier));
        if checkpoint.events() > self.moment() {
            self.world = ScenarioWorld::clone(checkpoint);
        }
    }
}
