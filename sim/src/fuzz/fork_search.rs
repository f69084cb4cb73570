//! Forks a run at the playhead and fuzzes each fork with random faults until a property fails.
//!
//! Every fork starts from the same cluster state and has its own seed, which generates a fault
//! schedule as in swarm testing. The faults are injected as user actions, so a failing fork can be
//! replayed as an ordinary run. All of them are within Raft's fault model, so the search finds
//! nothing while every rule is enabled.

use std::collections::VecDeque;

use raftworks_core::Time;

use super::swarm::faults::{self, Kind};
use super::swarm::rng::Dice;
use crate::check::safety::{Property, Severity, Violation};
use crate::replay::digest::Digest;
use crate::replay::run::{Run, RunAction};
use crate::world::World;
use crate::world::action::Action;

/// A category of faults or requests that a fork search can inject.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Trouble {
    /// Crashes and restarts of single servers, of groups, or of all servers in turn.
    Crashes,
    /// Paused or slow servers.
    Pauses,
    /// Early election timeouts.
    Timeouts,
    /// Partitions and cut, clogged or flapping links.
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

impl Trouble {
    /// All categories.
    pub const ALL: [Trouble; 8] = [
        Trouble::Crashes,
        Trouble::Pauses,
        Trouble::Timeouts,
        Trouble::Links,
        Trouble::Disks,
        Trouble::Clocks,
        Trouble::Maintenance,
        Trouble::Requests,
    ];

    fn of(kind: Kind) -> Trouble {
        match kind {
            Kind::Crash | Kind::CrashKeeping | Kind::Power | Kind::Wave => Trouble::Crashes,
            Kind::Pause | Kind::Slow | Kind::Slowness => Trouble::Pauses,
            Kind::TimeOut => Trouble::Timeouts,
            Kind::Cut | Kind::Partition | Kind::Isolate | Kind::Clog | Kind::Flap | Kind::Shape => {
                Trouble::Links
            }
            Kind::Disk | Kind::Disks => Trouble::Disks,
            Kind::Clock | Kind::Clocks => Trouble::Clocks,
            Kind::Transfer | Kind::Snapshot | Kind::Switch | Kind::Member => Trouble::Maintenance,
            Kind::Read | Kind::Write => Trouble::Requests,
        }
    }
}

/// An incremental search for a property violation among random continuations of a run.
#[derive(Clone, Debug)]
pub struct Futures {
    start: World,
    at: Time,
    span_us: u64,
    troubles: Vec<Trouble>,
    wanted: Option<Property>,
    future: Option<Future>,
    begun: u64,
    /// Number of initial forks that are left to other workers.
    left_out: u64,
    events: u64,
}

/// A fork in progress.
#[derive(Clone, Debug)]
struct Future {
    world: World,
    steps: VecDeque<(Time, Action)>,
    actions: Vec<RunAction>,
}

/// A fork in which a property fails.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Found {
    /// The violation that was found.
    pub violation: Violation,
    /// The injected actions, in addition to the scenario's own steps.
    pub actions: Vec<RunAction>,
    /// Number of events before the fork point.
    pub moment: u64,
    /// Hash of all events up to the violation.
    pub digest: Digest,
}

impl Futures {
    /// Creates a search that forks `run` at its playhead and injects faults from time `at`.
    ///
    /// Each fork lasts `span_us` simulated microseconds and uses a subset of `categories`. The
    /// search looks for a violation of `target`, or of any property if that is `None`.
    pub fn new(
        run: &Run,
        at: Time,
        span_us: u64,
        troubles: Vec<Trouble>,
        wanted: Option<Property>,
    ) -> Futures {
        let mut start = run.world().clone();
        start.leave_packets_out();
        start.set_refinement(false);
        Futures {
            start,
            at,
            span_us,
            troubles,
            wanted,
            future: None,
            begun: 0,
            left_out: 0,
            events: 0,
        }
    }

    /// Skips the first `count` forks, so that parallel workers can search different ones. Call this
    /// before the search starts.
    #[must_use]
    pub fn after(mut self, futures: u64) -> Futures {
        debug_assert!(self.begun == 0, "it has not begun");
        (self.begun, self.left_out) = (futures, futures);
        self
    }

    /// Returns the number of completed forks.
    pub fn tried(&self) -> u64 {
        self.begun - self.left_out - u64::from(self.future.is_some())
    }

    /// Returns the total number of events simulated in all forks.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// Continues the search for up to `events` events. Returns as soon as a fork fails.
    pub fn go_on(&mut self, events: u64) -> Option<Found> {
        let until = Time(self.at.0.saturating_add(self.span_us));
        let most = self.events.saturating_add(events);
        while self.events < most {
            let mut future = self.future.take().unwrap_or_else(|| self.begin());
            let before = future.world.violations().len();
            let over = !future.step(until);
            self.events += 1;
            let new = future.world.violations().get(before..).unwrap_or_default();
            if let Some(violation) = new.iter().find(|violation| self.is_wanted(violation)) {
                return Some(Found {
                    violation: violation.clone(),
                    moment: self.start.events(),
                    digest: future.world.digest(),
                    actions: future.actions,
                });
            }
            self.future = (!over).then_some(future);
        }
        None
    }

    /// Returns whether `violation` ends the search. Warnings count only if they are the target.
    fn is_wanted(&self, violation: &Violation) -> bool {
        let property = violation.property;
        match self.wanted {
            Some(wanted) => property == wanted,
            None => property.severity() != Severity::Warning,
        }
    }

    fn begin(&mut self) -> Future {
        self.begun += 1;
        let possible = |kind| self.troubles.contains(&Trouble::of(kind));
        let cluster = self.start.settings();
        let mut steps = faults::draw(Dice::new(self.begun), self.span_us, possible, cluster);
        steps.sort_by_key(|(time, _)| *time);
        let later = |(us, action)| (self.at.after_us(us), action);
        Future {
            world: self.start.clone(),
            steps: steps.into_iter().map(later).collect(),
            actions: Vec::new(),
        }
    }
}

impl Future {
    /// Performs the next action or event up to `until`. Returns `false` if there is none.
    fn step(&mut self, until: Time) -> bool {
        let next = self.world.next_time();
        let due = |&(time, _): &(Time, Action)| next.is_none_or(|next| time <= next);
        if self.steps.front().is_some_and(due)
            && let Some((time, action)) = self.steps.pop_front()
        {
            let number = self.world.events();
            let event = self.world.act(time, action.clone());
            self.actions.push(RunAction {
                number,
                time: event.time,
                action,
            });
            return true;
        }
        next.is_some_and(|next| next <= until) && self.world.step().is_some()
    }
}

impl Found {
    /// Replays this fork on a copy of `run`, which must be the run that was searched. The playhead
    /// ends up just after the violation.
    pub fn replay(&self, run: &Run) -> Run {
        let mut run = run.fork();
        run.seek(self.moment);
        run.forget_future();
        for done in &self.actions {
            run.seek(done.number);
            run.act(done.time, done.action.clone());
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
    use crate::world::action::Selector;

    const SPAN_US: u64 = 10_000_000;

    fn run(text: &str) -> Run {
        let scenario = Scenario::parse(text).expect("a scenario");
        let seed = scenario.seed;
        let mut run = Run::new(Arc::new(scenario), seed);
        run.seek_time(Time(1_000_000));
        run
    }

    fn futures(run: &Run, wanted: Option<Property>) -> Futures {
        let troubles = Trouble::ALL.to_vec();
        Futures::new(run, Time(1_000_000), SPAN_US, troubles, wanted)
    }

    #[test]
    fn what_was_found_is_an_ordinary_run() {
        let run = run("servers 5\nclient pause 20ms\nrule one-vote off\n");
        let mut futures = futures(&run, None);
        let found = futures.go_on(20_000_000).expect("two leaders in a term");
        let again = found.replay(&run);
        assert_eq!(again.world().digest(), found.digest);
        assert!(again.world().violations().contains(&found.violation));
        assert_eq!(again.moment(), found.violation.event + 1);
        assert!(found.actions.iter().all(|done| done.number >= run.moment()));
    }

    #[test]
    fn a_search_does_the_same_in_slices() {
        let run = run("servers 3\nclient pause 20ms\nrule one-vote off\n");
        let (mut one, mut other) = (futures(&run, None), futures(&run, None));
        let found = one.go_on(20_000_000).expect("two leaders in a term");
        let again = std::iter::repeat_with(|| other.go_on(777)).find_map(|found| found);
        assert_eq!(again, Some(found));
        assert_eq!((one.tried(), one.events()), (other.tried(), other.events()));
    }

    #[test]
    fn with_every_rule_kept_nothing_fails() {
        let run = run("servers 5\nclient pause 20ms\n");
        let mut futures = futures(&run, None);
        assert_eq!(futures.go_on(400_000), None);
        assert!(futures.tried() > 20, "{}", futures.tried());
    }

    #[test]
    fn a_network_without_latency_has_futures_too() {
        let mut futures = futures(&run("servers 3\nlatency 0ms\n"), None);
        assert_eq!(futures.go_on(50_000), None);
        assert!(futures.tried() > 20, "{}", futures.tried());
    }

    #[test]
    fn without_troubles_a_future_is_what_happens_anyway() {
        let run = run("servers 3\nclient pause 20ms\nat 2s crash leader\n");
        let mut futures = Futures::new(&run, Time(1_000_000), SPAN_US, Vec::new(), None);
        let mut untouched = run.fork();
        untouched.seek_time(Time(11_000_000));
        futures.go_on(untouched.moment() - run.moment());
        let world = futures.future.as_ref().map(|future| future.world.digest());
        assert_eq!(world, Some(untouched.world().digest()));
    }

    #[test]
    fn what_the_reader_did_later_is_no_part_of_a_future() {
        let mut run = run(
            "servers 3\nclient pause 20ms\nat 2s switch rule one-vote off\nat 2s timeout all\n",
        );
        let moment = run.moment();
        run.seek_time(Time(1_500_000));
        run.act(Time(1_500_000), Action::Crash(Selector::All));
        run.seek(moment);
        let mut futures = Futures::new(&run, Time(1_000_000), SPAN_US, Vec::new(), None);
        if let Some(found) = futures.go_on(100_000) {
            assert_eq!(found.replay(&run).world().digest(), found.digest);
            assert_eq!(found.actions, Vec::new());
        } else {
            panic!("nothing happens, and servers vote twice");
        }
    }

    #[test]
    fn another_property_is_passed_over() {
        let run = run("servers 3\nclient pause 20ms\nrule one-vote off\n");
        let wanted = Property::StateMachineSafety;
        let mut futures = futures(&run, Some(wanted));
        if let Some(found) = futures.go_on(2_000_000) {
            assert_eq!(found.violation.property, wanted);
        }
        let any = self::futures(&run, None).go_on(20_000_000).expect("some");
        assert!(futures.events() >= any.violation.event - run.moment());
    }
}
