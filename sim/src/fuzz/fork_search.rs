//! Searches for an invariant violation that is reachable from the current state of a simulation. It
//! copies that state many times and injects different random faults into each copy, called a fork.
//!
//! Every fork starts from the same cluster state and has its own seed, which chooses its faults
//! as in swarm testing. The faults are injected as user actions, so a failing fork can be
//! replayed as an ordinary run. All of them are within Raft's fault model, so the search finds
//! nothing while every rule is enabled.

use raftworks_core::Time;

use super::swarm::faults::FaultKind;
use super::swarm::injector::FaultInjector;
use super::swarm::rng::SwarmRng;
use crate::check::safety::{Property, Severity, Violation};
use crate::replay::digest::Digest;
use crate::replay::run::{Run, RunAction};
use crate::world::World;

/// A category of faults or requests that a fork search can inject.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FaultCategory {
    /// Crashes and restarts of single servers or of groups.
    Crashes,
    /// Paused or slow servers.
    Pauses,
    /// Early election timeouts.
    Timeouts,
    /// Partitions, faulty links and faults of single messages.
    Links,
    /// Slow, stuck, full, failing or corrupt disks.
    Disks,
    /// Clock faults. These stay within the drift bound if leases are enabled.
    Clocks,
    /// Membership changes, leadership transfers, snapshots and option changes.
    Maintenance,
    /// Reads and writes by the user's client.
    Requests,
}

impl FaultCategory {
    /// All categories.
    pub const ALL: [FaultCategory; 8] = [
        FaultCategory::Crashes,
        FaultCategory::Pauses,
        FaultCategory::Timeouts,
        FaultCategory::Links,
        FaultCategory::Disks,
        FaultCategory::Clocks,
        FaultCategory::Maintenance,
        FaultCategory::Requests,
    ];

    fn from_kind(kind: FaultKind) -> FaultCategory {
        match kind {
            FaultKind::Crash => FaultCategory::Crashes,
            FaultKind::Pause | FaultKind::Slow => FaultCategory::Pauses,
            FaultKind::Election => FaultCategory::Timeouts,
            FaultKind::Cut
            | FaultKind::Clog
            | FaultKind::Partition
            | FaultKind::Flap
            | FaultKind::Shape
            | FaultKind::Degrade
            | FaultKind::Hold
            | FaultKind::Message => FaultCategory::Links,
            FaultKind::Disk => FaultCategory::Disks,
            FaultKind::Clock => FaultCategory::Clocks,
            FaultKind::Transfer
            | FaultKind::Snapshot
            | FaultKind::Switch
            | FaultKind::MembershipChange => FaultCategory::Maintenance,
            FaultKind::Request | FaultKind::Probe => FaultCategory::Requests,
        }
    }
}

/// An incremental search for a property violation among random continuations of a run.
#[derive(Clone, Debug)]
pub struct ForkSearch {
    start: World,
    at: Time,
    span_us: u64,
    categories: Vec<FaultCategory>,
    target: Option<Property>,
    fork: Option<Fork>,
    started: u64,
    /// Number of initial forks that are left to other workers.
    skipped: u64,
    events: u64,
}

/// A fork in progress.
#[derive(Clone, Debug)]
struct Fork {
    world: World,
    injector: FaultInjector,
    actions: Vec<RunAction>,
}

/// A fork in which a property fails.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FailingFork {
    /// The violation that was found.
    pub violation: Violation,
    /// The injected actions, in addition to the scenario's own steps.
    pub actions: Vec<RunAction>,
    /// Number of events before the fork point.
    pub moment: u64,
    /// Hash of all events up to the violation.
    pub digest: Digest,
}

impl ForkSearch {
    /// Creates a search that forks `run` at its playhead and injects faults from time `at`.
    ///
    /// Each fork lasts `span_us` simulated microseconds and uses a subset of `categories`. The
    /// search looks for a violation of `target`, or of any property if that is `None`.
    pub fn new(
        run: &Run,
        at: Time,
        span_us: u64,
        categories: Vec<FaultCategory>,
        target: Option<Property>,
    ) -> ForkSearch {
        let mut start = run.world().clone();
        start.omit_packets();
        start.set_refinement(false);
        ForkSearch {
            start,
            at,
            span_us,
            categories,
            target,
            fork: None,
            started: 0,
            skipped: 0,
            events: 0,
        }
    }

    /// Skips the first `count` forks, so that parallel workers can search different ones. Call this
    /// before the search starts.
    #[must_use]
    pub fn skip_forks(mut self, count: u64) -> ForkSearch {
        debug_assert!(self.started == 0, "it has not begun");
        (self.started, self.skipped) = (count, count);
        self
    }

    /// Returns the number of completed forks.
    pub fn completed_forks(&self) -> u64 {
        self.started - self.skipped - u64::from(self.fork.is_some())
    }

    /// Returns the total number of events simulated in all forks.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// Continues the search for up to `events` events. Returns as soon as a fork fails.
    pub fn advance(&mut self, events: u64) -> Option<FailingFork> {
        let until = Time(self.at.0.saturating_add(self.span_us));
        let max_events = self.events.saturating_add(events);
        while self.events < max_events {
            let mut fork = self.fork.take().unwrap_or_else(|| self.start_fork());
            let before = fork.world.violations().len();
            let finished = !fork.step(until);
            self.events += 1;
            let new = fork.world.violations().get(before..).unwrap_or_default();
            if let Some(violation) = new.iter().find(|violation| self.is_target(violation)) {
                return Some(FailingFork {
                    violation: violation.clone(),
                    moment: self.start.events(),
                    digest: fork.world.digest(),
                    actions: fork.actions,
                });
            }
            self.fork = (!finished).then_some(fork);
        }
        None
    }

    /// Returns whether `violation` ends the search. Warnings count only if they are the target.
    fn is_target(&self, violation: &Violation) -> bool {
        let property = violation.property;
        match self.target {
            Some(target) => property == target,
            None => property.severity() != Severity::Warning,
        }
    }

    fn start_fork(&mut self) -> Fork {
        self.started += 1;
        let is_enabled = |kind| self.categories.contains(&FaultCategory::from_kind(kind));
        let rng = SwarmRng::new(self.started);
        Fork {
            world: self.start.clone(),
            injector: FaultInjector::new(rng, &self.start, self.at, is_enabled),
            actions: Vec::new(),
        }
    }
}

impl Fork {
    /// Performs the next action or event up to `until`. Returns `false` if there is none.
    fn step(&mut self, until: Time) -> bool {
        if let Some((time, action)) = self.injector.next_action(&self.world, until) {
            let number = self.world.events();
            let event = self.world.act(time, action.clone());
            self.actions.push(RunAction {
                number,
                time: event.time,
                action,
            });
        } else if self.world.next_event_by(until).is_none() {
            return false;
        }
        self.injector.observe(&self.world);
        true
    }
}

impl FailingFork {
    /// Replays this fork on a copy of `run`, which must be the run that was searched. The playhead
    /// ends up just after the violation.
    pub fn replay(&self, run: &Run) -> Run {
        let mut run = run.fork();
        run.seek(self.moment);
        run.truncate_at_playhead();
        for recorded in &self.actions {
            run.seek(recorded.number);
            run.act(recorded.time, recorded.action.clone());
        }
        run.seek(self.violation.event + 1);
        run
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::scenario::Scenario;
    use crate::world::action::{Action, Selector};

    const SPAN_US: u64 = 10_000_000;

    fn run(text: &str) -> Run {
        let scenario = Scenario::parse(text).expect("a scenario");
        let seed = scenario.seed;
        let mut run = Run::new(Arc::new(scenario), seed);
        run.seek_time(Time(1_000_000));
        run
    }

    fn new_search(run: &Run, target: Option<Property>) -> ForkSearch {
        let categories = FaultCategory::ALL.to_vec();
        ForkSearch::new(run, Time(1_000_000), SPAN_US, categories, target)
    }

    #[test]
    fn failing_fork_replays_as_run() {
        let run = run("servers 5\nclient pause 20ms\nrule one-vote off\n");
        let mut search = new_search(&run, None);
        let failure = search.advance(20_000_000).expect("two leaders in a term");
        let replayed = failure.replay(&run);
        assert_eq!(replayed.world().digest(), failure.digest);
        assert!(replayed.world().violations().contains(&failure.violation));
        assert_eq!(replayed.moment(), failure.violation.event + 1);
        assert!(
            failure
                .actions
                .iter()
                .all(|recorded| recorded.number >= run.moment())
        );
    }

    #[test]
    fn result_is_independent_of_batch_size() {
        let run = run("servers 3\nclient pause 20ms\nrule one-vote off\n");
        let (mut one, mut other) = (new_search(&run, None), new_search(&run, None));
        let found = one.advance(20_000_000).expect("two leaders in a term");
        let batched = std::iter::repeat_with(|| other.advance(777)).find_map(|found| found);
        assert_eq!(batched, Some(found));
        assert_eq!(
            (one.completed_forks(), one.events()),
            (other.completed_forks(), other.events())
        );
    }

    #[test]
    fn finds_nothing_with_all_rules_enabled() {
        let run = run("servers 5\nclient pause 20ms\n");
        let mut search = new_search(&run, None);
        assert_eq!(search.advance(400_000), None);
        assert!(
            search.completed_forks() > 20,
            "{}",
            search.completed_forks()
        );
    }

    #[test]
    fn handles_zero_latency_network() {
        let mut search = new_search(&run("servers 3\nlatency 0ms\n"), None);
        assert_eq!(search.advance(50_000), None);
        assert!(
            search.completed_forks() > 20,
            "{}",
            search.completed_forks()
        );
    }

    #[test]
    fn fork_without_faults_matches_original_run() {
        let run = run("servers 3\nclient pause 20ms\nat 2s crash leader\n");
        let mut search = ForkSearch::new(&run, Time(1_000_000), SPAN_US, Vec::new(), None);
        let mut untouched = run.fork();
        untouched.seek_time(Time(11_000_000));
        search.advance(untouched.moment() - run.moment());
        let world = search.fork.as_ref().map(|fork| fork.world.digest());
        assert_eq!(world, Some(untouched.world().digest()));
    }

    #[test]
    fn fork_excludes_later_user_actions() {
        let mut run = run(
            "servers 3\nclient pause 20ms\nat 2s switch rule one-vote off\nat 2s timeout all\n",
        );
        let moment = run.moment();
        run.seek_time(Time(1_500_000));
        run.act(Time(1_500_000), Action::Crash(Selector::All));
        run.seek(moment);
        let mut search = ForkSearch::new(&run, Time(1_000_000), SPAN_US, Vec::new(), None);
        if let Some(found) = search.advance(100_000) {
            assert_eq!(found.replay(&run).world().digest(), found.digest);
            assert_eq!(found.actions, Vec::new());
        } else {
            panic!("the search should find a violation without any action");
        }
    }

    #[test]
    fn ignores_non_target_violations() {
        let run = run("servers 3\nclient pause 20ms\nrule one-vote off\n");
        let target = Property::StateMachineSafety;
        let mut search = new_search(&run, Some(target));
        if let Some(found) = search.advance(2_000_000) {
            assert_eq!(found.violation.property, target);
        }
        let untargeted = self::new_search(&run, None)
            .advance(20_000_000)
            .expect("some");
        assert!(search.events() >= untargeted.violation.event - run.moment());
    }
}
