//! A cluster that follows a scenario, while its properties are checked.

mod challenge_progress;
pub(crate) mod conditions;
mod reveal;

use std::ops::Deref;
use std::sync::Arc;

use raftworks_check::downtime::Downtime;
use raftworks_check::{
    Checks, CommitFault, Coverage, History, Linearizability, Property, Suspicion, Violation,
};
use raftworks_core::{Index, Time};
use raftworks_sim::{Action, Author, ClientId, Event, EventKind, World};

pub use self::challenge_progress::{ChallengeProgress, SetbackHit};
use crate::significant::{
    OverwrittenEntry, SideClients, SignificantEvent, SignificantEvents, UserResults, WriteFate,
};
use crate::{Caption, Details, Invitation, Scenario, Schedule, Script, UpcomingStep};

/// A [`World`] together with the [`Script`] that drives it and the [`Checks`] that watch it.
///
/// It dereferences to the world, for reading only.
///
/// # Examples
///
/// ```
/// use std::sync::Arc;
///
/// use raftworks_scenario::{Scenario, ScenarioWorld};
///
/// let scenario = Arc::new(Scenario::parse("servers 3\nat 1s crash leader\nuntil 2s").unwrap());
/// let mut world = ScenarioWorld::new(Arc::clone(&scenario), 42);
/// while world.next_event_by(scenario.until).is_some() {}
/// assert!(world.leader().is_some(), "a new leader was elected");
/// assert!(world.violations().is_empty());
/// ```
#[derive(Clone, Debug)]
pub struct ScenarioWorld {
    scenario: Arc<Scenario>,
    world: World,
    script: Script,
    checks: Checks,
    /// The outages so far, if they are recorded.
    downtime: Option<Box<Downtime>>,
    /// The recognizer of events that are worth reporting, if they are recorded.
    significant: Option<Box<SignificantEvents>>,
    /// The user's progress, if the scenario is a challenge.
    progress: Option<Box<ChallengeProgress>>,
    /// The latest of the user's captions, and its event number. Only a [`Run`](crate::Run) sets it.
    pub(crate) user_caption: Option<(Arc<Caption>, u64)>,
}

impl Deref for ScenarioWorld {
    type Target = World;

    #[inline]
    fn deref(&self) -> &World {
        &self.world
    }
}

impl ScenarioWorld {
    /// Creates the scenario's cluster at time zero. All randomness derives from `seed`.
    pub fn new(scenario: Arc<Scenario>, seed: u64) -> ScenarioWorld {
        let mut checks = Checks::new(&scenario.cluster);
        let (script, world) = Script::start(Arc::clone(&scenario), seed, &mut checks);
        let has_steps = script.scheduler.has_written_steps();
        let progress = scenario
            .is_challenge()
            .then(|| Box::new(ChallengeProgress::new(has_steps)));

        ScenarioWorld {
            progress,
            scenario,
            world,
            script,
            checks,
            downtime: None,
            significant: None,
            user_caption: None,
        }
    }

    /// Stops copying the payloads of delivered messages into events. Use this to speed up bulk
    /// runs.
    pub fn omit_packets(&mut self) {
        self.world.omit_packets();
    }

    /// Starts recording outages. Call this before the first event. A [`Run`](crate::Run) always
    /// records them.
    pub fn record_downtime(&mut self) {
        self.downtime = Some(Box::new(Downtime::new(&self.world)));
    }

    /// Starts recording significant events. Call this before the first event.
    pub(crate) fn record_significant_events(&mut self) {
        let tracker = SignificantEvents::new(&self.world, &self.script.scheduler);
        self.significant = Some(Box::new(tracker));
    }

    /// Processes the next step or event, and returns the event. Returns `None` if the run was
    /// aborted or nothing is pending.
    pub fn step(&mut self) -> Option<&Event> {
        let has_stepped = self.step_before(None);
        has_stepped.then_some(self.world.event())
    }

    /// Like [`ScenarioWorld::step`], but does nothing if the event is due after `deadline`.
    #[inline]
    pub fn next_event_by(&mut self, deadline: Time) -> Option<&Event> {
        if self.next_time()? > deadline {
            return None;
        }
        self.step()
    }

    /// Processes the next step or event if it happens before `limit`, and returns whether it did.
    ///
    /// Unlike [`ScenarioWorld::next_event_by`], this never passes `limit`, so a step can still be
    /// appended for that time.
    pub fn step_before(&mut self, limit: Option<Time>) -> bool {
        let has_stepped = self
            .script
            .step_before(&mut self.world, limit, &mut self.checks);
        if has_stepped {
            self.record_event();
        }
        has_stepped
    }

    /// Performs a user action and returns the resulting event.
    ///
    /// `at` is clamped to lie between the last event and the next one. If the action fulfills the
    /// scenario's [`Invitation`], the scenario skips its default action and continues from here.
    pub fn act(&mut self, at: Time, action: Action) -> &Event {
        self.script
            .act(&mut self.world, at, action, &mut self.checks);
        self.record_event();
        self.world.event()
    }

    /// Returns the time of the next step or event, or `None` if the run was aborted or nothing is
    /// pending.
    ///
    /// This is a lower bound if the next message is about to be queued at a slow server.
    #[inline]
    pub fn next_time(&self) -> Option<Time> {
        self.script.next_time(&self.world)
    }

    #[inline]
    fn record_event(&mut self) {
        if let Some(downtime) = &mut self.downtime {
            downtime.observe(&self.world);
        }
        if let Some(significant) = &mut self.significant {
            significant.observe(&self.world, self.checks.history(), &self.script.scheduler);
        }

        // `reveal` adds nothing but the logs and their indexes. It reads the overwritten entries,
        // so it comes after the significant events.
        if !self.details().contains(Details::LOGS | Details::INDEXES) {
            self.script.details = reveal::needed_details(self);
        }

        if self.progress.is_some() {
            self.check_goals();
        }
    }

    #[cold]
    fn check_goals(&mut self) {
        // Take the progress out, so that it can borrow the rest of `self` while it changes.
        let mut progress = self.progress.take();
        if let Some(progress) = &mut progress {
            progress.observe(self);
        }
        self.progress = progress;
    }
}

/// The script.
impl ScenarioWorld {
    /// Returns the scenario being run.
    pub fn scenario(&self) -> &Arc<Scenario> {
        &self.scenario
    }

    /// Adds a step to the script, without changing [`ScenarioWorld::scenario`].
    pub fn append_step(&mut self, time: Time, action: Action) {
        self.script.scheduler.append(time, action);
    }

    /// Returns the scenario together with the steps that have been appended.
    pub fn extended_scenario(&self) -> &Scenario {
        self.script.scheduler.scenario()
    }

    /// Makes the appended steps part of the scenario, which now ends at `until`.
    pub fn adopt_appended_steps(&mut self, until: Time) {
        let scenario = self.extended_scenario().clone();
        self.scenario = Arc::new(Scenario { until, ..scenario });
    }

    /// Returns the index of the step whose action was the last event, even if it was skipped.
    #[inline]
    pub fn acting_step(&self) -> Option<usize> {
        match self.last_event()?.kind {
            EventKind::Acted { author, .. } if author != Author::Operator => self.script.last_step,
            _ => None,
        }
    }

    /// Returns whether the scenario has steps remaining.
    pub fn has_script(&self) -> bool {
        !self.script.scheduler.is_finished()
    }

    /// Returns whether steps other than saved actions remain. In a challenge, those prepare the
    /// cluster, whereas a saved action is a move.
    fn is_preparing(&self) -> bool {
        self.script.scheduler.has_written_steps()
    }

    /// Returns whether one of the remaining steps has a time, as opposed to waiting for a trigger.
    pub fn has_scheduled_step(&self) -> bool {
        let scheduler = &self.script.scheduler;
        scheduler.next_time().is_some() || scheduler.next_saved().is_some()
    }

    /// Returns the scheduled steps in order, followed by those that are waiting for a trigger.
    pub fn upcoming_steps(&self) -> Vec<UpcomingStep> {
        self.script.scheduler.upcoming(self.now())
    }

    /// Returns the lines of the pending steps that `take-over` has canceled.
    pub fn canceled_lines(&self) -> &[u32] {
        self.script.scheduler.canceled_lines()
    }

    /// Returns the upcoming steps, except the next turns of those that repeat.
    pub fn unreached_steps(&self) -> Vec<UpcomingStep> {
        let mut steps = self.upcoming_steps();
        steps.retain(|next| match (next.at, &next.step.when) {
            (None, _) => true,
            // Only the first turn can be scheduled after the end.
            (Some(at), Schedule::Every { .. }) => at > self.scenario.until,
            (Some(_), _) => !self.repeats(next.step.line),
        });
        steps
    }

    /// Returns whether the step on `line` uses `every`, or follows such a step with `then`.
    fn repeats(&self, line: u32) -> bool {
        let backward = self.scenario.steps.iter().rev();
        for step in backward.skip_while(|step| step.line != line) {
            if matches!(step.when, Schedule::Every { .. }) {
                return true;
            }
            if !step.then {
                return false;
            }
        }
        false
    }

    /// Returns the current caption, if any: the script's or the user's, whichever came last.
    pub fn caption(&self) -> Option<&Caption> {
        match &self.user_caption {
            Some((caption, event)) if Some((caption.time, *event)) > self.script.caption_event => {
                Some(caption)
            }
            _ => self.scripted_caption(),
        }
    }

    /// Returns the number of the event in which the run *departed* from its script: the user's
    /// first action that the script did not invite. The script's words do not describe what follows.
    pub fn departure(&self) -> Option<u64> {
        self.script.departure
    }

    /// Returns the number of captions that the script has reached.
    pub fn caption_count(&self) -> u32 {
        self.script.caption_count
    }

    /// Returns the script's current caption, even if one of the user's is shown in its place. There
    /// is none after a [departure](ScenarioWorld::departure).
    pub fn scripted_caption(&self) -> Option<&Caption> {
        self.script.caption()
    }

    pub(crate) fn show_user_caption(
        &mut self,
        text: &str,
        number: u32,
        (time, event): (Time, u64),
    ) {
        let mut caption = Caption::plain(text.into(), number, time);
        caption.is_by_user = true;
        self.user_caption = Some((Arc::new(caption), event));
    }

    /// Returns the parts of the cluster view that the scenario and its captions so far have chosen,
    /// and the hidden ones that a decision has depended on.
    pub fn details(&self) -> Details {
        self.script.details
    }

    /// Returns the user's progress, if the scenario is a challenge.
    pub fn challenge_progress(&self) -> Option<&ChallengeProgress> {
        self.progress.as_deref()
    }

    /// Returns the pending invitation if it is due next, and can be performed or is refused.
    ///
    /// An interactive player should pause here. Stepping further makes the scenario perform the
    /// action itself.
    pub fn invitation(&self) -> Option<Invitation> {
        self.script.invitation(&self.world)
    }

    /// Returns whether `action` fulfills the pending invitation.
    ///
    /// It must be of the same kind, target one of the invited servers and have an effect. Details
    /// such as the value written may differ.
    pub fn fulfills_invitation(&self, action: &Action) -> bool {
        self.script.fulfills_invitation(&self.world, action)
    }
}

/// Results of the checks and of the recorders.
impl ScenarioWorld {
    /// See [`Checks::violations`].
    #[inline]
    pub fn violations(&self) -> &[Violation] {
        self.checks.violations()
    }

    /// See [`Checks::violation_cause`].
    #[inline]
    pub fn violation_cause(&self, position: usize) -> Option<(CommitFault, &str)> {
        self.checks.violation_cause(position)
    }

    /// See [`Checks::has_acknowledged_command`].
    #[inline]
    pub fn has_acknowledged_command(&self) -> bool {
        self.checks.has_acknowledged_command()
    }

    /// See [`Checks::awaits_acknowledged_command`].
    #[inline]
    pub fn awaits_acknowledged_command(&self) -> bool {
        self.checks.awaits_acknowledged_command()
    }

    /// See [`Checks::waives_acknowledged_commands`].
    #[inline]
    pub fn waives_acknowledged_commands(&self) -> bool {
        self.checks.waives_acknowledged_commands()
    }

    /// See [`Checks::warnings`].
    #[inline]
    pub fn warnings(&self) -> &[Violation] {
        self.checks.warnings()
    }

    /// See [`Checks::evaluations`].
    #[inline]
    pub fn evaluations(&self, property: Property) -> u64 {
        self.checks.evaluations(property)
    }

    /// See [`Checks::coverage`].
    #[inline]
    pub fn coverage(&self) -> Coverage {
        self.checks.coverage()
    }

    /// See [`Checks::history`].
    #[inline]
    pub fn history(&self) -> &History {
        self.checks.history()
    }

    /// See [`Checks::suspicions`].
    #[inline]
    pub fn suspicions(&self) -> &[Suspicion] {
        self.checks.suspicions()
    }

    /// See [`Checks::linearizability`].
    #[inline]
    pub fn linearizability(&self, budget: u64) -> Linearizability {
        self.checks.linearizability(budget)
    }

    /// See [`Checks::has_forced_reconfiguration`].
    pub fn has_forced_reconfiguration(&self) -> bool {
        self.checks.has_forced_reconfiguration()
    }

    /// Returns the outages so far, or `None` unless they are
    /// [recorded](ScenarioWorld::record_downtime).
    pub fn downtime(&self) -> Option<&Downtime> {
        self.downtime.as_deref()
    }

    /// Returns whatever is significant about the last event. Only a run
    /// [with an event index](crate::Run::with_event_index) records this.
    pub fn significant_events(&self) -> &[SignificantEvent] {
        self.significant
            .as_ref()
            .map_or(&[], |tracker| &tracker.latest)
    }

    /// Returns the entries that have been overwritten since the last action other than a read. Only
    /// a run [with an event index](crate::Run::with_event_index) records them.
    pub fn overwritten_entries(&self) -> &[OverwrittenEntry] {
        self.significant
            .as_ref()
            .map_or(&[], |tracker| tracker.overwritten.entries())
    }

    /// Returns the fate of a manual client's command that has no result. Only a run
    /// [with an event index](crate::Run::with_event_index) records it.
    pub fn fate(&self, client: ClientId, sequence: u64) -> Option<WriteFate> {
        let record = self.history().get_by_sequence(client, sequence)?;
        let requests = &self.significant.as_ref()?.requests;
        Some(requests.followed(record.number)?.fate)
    }

    /// Returns the results of the user's requests at `client`, once one of them has ended. Only a
    /// run [with an event index](crate::Run::with_event_index) records them.
    pub fn user_results(&self, client: ClientId) -> Option<&UserResults> {
        let all = &self.significant.as_ref()?.user_results;
        all.iter().find(|results| results.client == client)
    }

    /// Returns the index at which a manual client's command took effect, or else that of its latest
    /// entry. Only a run [with an event index](crate::Run::with_event_index) records the latter.
    pub fn index_of_command(&self, client: ClientId, sequence: u64) -> Option<Index> {
        let record = self.history().get_by_sequence(client, sequence)?;
        if let Some(effect) = &record.effect {
            return Some(effect.index);
        }
        let requests = &self.significant.as_ref()?.requests;
        Some(requests.followed(record.number)?.entry?.index)
    }

    /// Returns the clients on the two sides of a partition, and their writes. Only a run
    /// [with an event index](crate::Run::with_event_index) records them.
    pub fn side_clients(&self) -> Option<&SideClients> {
        self.significant
            .as_ref()
            .map(|tracker| &tracker.side_clients)
    }
}
