//! Runs scenarios against an [external](raftworks_sim::external) Raft implementation, and finds the
//! first failure of each run.
//!
//! [`run`] runs a given scenario, and [`generate`](crate::swarm::external::generate) runs the random
//! scenario of a seed. A [`Filter`] excludes known failures. To minimize a failure, pass the
//! scenario and the filter to
//! [`Shrinker::with_filter`](super::shrink::Shrinker::with_filter). The `raftworks-harness` crate
//! adds threads, files and reports.
//!
//! A property is either a *rule*, which says how Raft works, or a *guarantee*, which its users rely
//! on. A run can continue past a broken rule, to see whether it leads to *harm*: a violated
//! guarantee, or a cluster that does not recover.

mod cause;
mod evidence;
mod failure;
pub(crate) mod last_requests;

use std::sync::Arc;

pub use cause::Cause;
pub use failure::{Failure, FailureKind, Filter, PanicOrigin};
pub use last_requests::reveal_lost_command;
use raftworks_check::PROPERTIES;
use raftworks_check::liveness::{LivenessVerdict, RecoveryMonitor};
use raftworks_core::Time;
use raftworks_scenario::{ExpectationChecker, ExpectationResult, Scenario, ScenarioWorld};
use raftworks_sim::external::NodeErrorKind;

use self::failure::Treatment;
use super::{InconclusiveReason, Verdict};

/// Event limit for a given scenario. It bounds the memory that the nodes' tapes take.
const MAX_EVENTS: u64 = 3_000_000;

/// The result of one run.
#[derive(Debug)]
pub struct Outcome {
    /// The cluster at the end of the run.
    pub world: ScenarioWorld,
    /// The failure that ended the run, if any.
    pub failure: Option<Failure>,
    /// The first failure of each kind that the filter ignored or set aside.
    pub ignored: Vec<Failure>,
    /// The first violation of each rule that the run [continued past](Filter::passes_rules).
    pub broken_rules: Vec<Failure>,
    /// The number of times that each property was evaluated.
    pub evaluations: [u64; PROPERTIES.len()],
    /// The result of the liveness check, if there was one.
    pub liveness: Option<LivenessVerdict>,
    /// The result of each of the scenario's expectations.
    pub expectations: Vec<ExpectationResult>,
    /// Reason why the run is inconclusive, unless a failure or a known failure ended it.
    pub inconclusive: Option<InconclusiveReason>,
    /// Whether the run ended at a failure that was set aside, or at a panic that was ignored. Its
    /// expectations then cannot fail it.
    pub ended_at_known_failure: bool,
    /// Whether guarantees seem violated, but a broken rule may have misled the simulator.
    pub is_misled: bool,
}

impl Outcome {
    /// Chooses between this run, which ended at a broken rule, and the same run `continued` past
    /// the rules. Harm takes precedence, and so does a node that has stopped responding.
    #[must_use]
    pub fn or_harm(self, continued: Outcome) -> Outcome {
        if let Some(Failure { kind, .. }) = &continued.failure
            && (kind.is_harm() || *kind == FailureKind::Error(NodeErrorKind::Process))
        {
            return continued;
        }
        Outcome {
            ignored: continued.ignored,
            broken_rules: continued.broken_rules,
            liveness: continued.liveness.filter(LivenessVerdict::holds),
            evaluations: continued.evaluations,
            is_misled: continued.is_misled,
            ..self
        }
    }
}

/// Runs `scenario` with its own seed and implementation, up to the first failure that `filter`
/// reports. The run continues past the scenario's end while the liveness check is undecided,
/// or to [reveal a lost command](reveal_lost_command).
pub fn run(scenario: &Arc<Scenario>, filter: &Filter) -> Outcome {
    let outcome = run_until(scenario, filter, |_, _| false);
    if outcome.failure.is_none()
        && !outcome.ended_at_known_failure
        && let Some(extended) = reveal_lost_command(&outcome.world)
    {
        return run_until(&extended, filter, |_, _| false);
    }
    outcome
}

/// Like [`run`], but adds no steps, and ends the run as soon as `stop` returns `true`.
pub(super) fn run_until(
    scenario: &Arc<Scenario>,
    filter: &Filter,
    stop: impl Fn(&ScenarioWorld, &RecoveryMonitor) -> bool,
) -> Outcome {
    let mut world = ScenarioWorld::new(Arc::clone(scenario), scenario.seed);
    world.omit_packets();
    let mut monitor = Monitor::new(filter, MAX_EVENTS);

    if let Some(capabilities) = world.capabilities()
        && let Some(setting) = capabilities.unsupported_setting(&scenario.cluster)
    {
        let detail =
            format!("the scenario uses `{setting}`, which this implementation cannot honor");
        monitor.report(
            &world,
            Failure::now(&world, FailureKind::Unsupported, detail),
        );
        return monitor.finish(world, Vec::new());
    }

    let mut checker = ExpectationChecker::new(Arc::clone(scenario));
    monitor.observe(&world);
    checker.observe(&world);
    while !stop(&world, &monitor.recovery) && monitor.step(&mut world, scenario.until) {
        checker.observe(&world);
    }

    let expectations = checker.finish(&world);
    monitor.finish(world, expectations)
}

/// Watches a run for failures. [`run`] uses one, and so can a caller that steps the world itself.
#[derive(Debug)]
pub struct Monitor<'a> {
    filter: &'a Filter,
    max_events: u64,
    recovery: RecoveryMonitor,
    /// The number of the world's violations that have been handled.
    violations: usize,
    /// The reported failure that ended the run.
    failure: Option<Failure>,
    /// See [`Outcome::ignored`].
    ignored: Vec<Failure>,
    /// See [`Outcome::broken_rules`].
    broken_rules: Vec<Failure>,
    /// Once this is set, it stays set, and `report` records nothing more.
    is_over: bool,
}

impl<'a> Monitor<'a> {
    /// Creates a monitor for a run that ends after `max_events` at the latest.
    pub fn new(filter: &'a Filter, max_events: u64) -> Monitor<'a> {
        Monitor {
            filter,
            max_events,
            recovery: RecoveryMonitor::default(),
            violations: 0,
            failure: None,
            ignored: Vec::new(),
            broken_rules: Vec::new(),
            is_over: false,
        }
    }

    /// Returns whether a failure or the event limit has ended the run.
    pub fn is_over(&self) -> bool {
        self.is_over
    }

    /// Returns whether the run continues, and its recovery has neither failed nor been excused.
    pub(super) fn may_serve_requests(&self) -> bool {
        let verdict = self.recovery.verdict();
        !self.is_over && verdict.is_some_and(|verdict| verdict.holds() && verdict.excuse.is_none())
    }

    /// Simulates and inspects the next event. Returns `false` if the run has ended instead.
    pub(super) fn step(&mut self, world: &mut ScenarioWorld, until: Time) -> bool {
        let Some(next_time) = world.next_time() else {
            return false;
        };
        // An undecided liveness check extends the run.
        let is_due = next_time <= until || self.recovery.is_pending();
        if self.is_over || !is_due {
            return false;
        }

        if world.step().is_none() {
            return false;
        }
        self.observe(world);
        true
    }

    /// Inspects the cluster at its start or after an event.
    pub fn observe(&mut self, world: &ScenarioWorld) {
        // After an adapter error, the violations of the same event mean nothing.
        if let Some(error) = world.node_error()
            && error.kind != NodeErrorKind::Panic
        {
            let kind = FailureKind::Error(error.kind);
            self.report(world, Failure::now(world, kind, error.to_string()));
        }

        for (position, violation) in world.violations().iter().enumerate().skip(self.violations) {
            if !world.scenario().expects_violation(violation.property) {
                self.report(world, Failure::from_violation(world, position));
            }
        }
        self.violations = world.violations().len();

        // The liveness check keeps its result, which must be reported only once.
        let was_decided = self.recovery.verdict().is_some();
        self.recovery.observe(world);
        if !was_decided
            && let Some(liveness) = self.recovery.verdict()
            && !liveness.holds()
        {
            self.report(world, Failure::from_liveness(world, liveness));
        }

        self.is_over |= world.abort_reason().is_some() || world.events() >= self.max_events;
    }

    /// Returns whether the run has continued past a rule, in search of harm or because the user
    /// accepts the design.
    fn has_passed_rule(&self) -> bool {
        self.broken_rules
            .iter()
            .chain(&self.ignored)
            .any(|failure| failure.kind.is_broken_rule())
    }

    /// Records `failure` as the filter directs, and decides whether it ends the run.
    fn report(&mut self, world: &ScenarioWorld, failure: Failure) {
        if self.is_over {
            return;
        }

        let kind = &failure.kind;
        let treatment = self.filter.treatment(&failure);
        let is_sought = self.filter.only.is_none() || treatment == Treatment::Report;
        if is_sought
            && kind.is_harm()
            && self.has_passed_rule()
            && !evidence::shows_harm(world, kind)
        {
            // The broken rule may have misled the simulator, so this harm is not reported. If the
            // user ignores that rule, nothing else fails the run. End it, so that it does not count
            // as fully checked.
            self.is_over = self.broken_rules.is_empty();
            return;
        }

        match treatment {
            Treatment::Report if self.filter.passes_rules && kind.is_broken_rule() => {
                keep_first_of_kind(&mut self.broken_rules, failure);
            }
            Treatment::Report => {
                self.failure = Some(failure);
                self.is_over = true;
            }
            Treatment::SetAside => {
                keep_first_of_kind(&mut self.ignored, failure);
                self.is_over = true;
            }
            Treatment::Ignore => keep_first_of_kind(&mut self.ignored, failure),
        }
    }

    /// Returns the result of the run, in which an unmet expectation is a failure too.
    pub fn finish(mut self, world: ScenarioWorld, expectations: Vec<ExpectationResult>) -> Outcome {
        let hit_event_limit = world.events() >= self.max_events;
        let ended_at_known_failure =
            self.is_over && self.failure.is_none() && !self.ignored.is_empty() && !hit_event_limit;

        // A search for one target disregards expectations, and a known failure excuses them.
        let checks_expectations = self.filter.only.is_none() && !ended_at_known_failure;
        let is_unmet =
            |result: &&ExpectationResult| Verdict::of_expectation(result) == Verdict::Failed;
        if self.failure.is_none()
            && checks_expectations
            && let Some(unmet) = expectations.iter().find(is_unmet)
        {
            let detail = format!("line {}: {}: {}", unmet.line, unmet.text, unmet.detail());
            self.failure = Some(Failure::now(&world, FailureKind::Expectation, detail));
        }

        let inconclusive = if self.failure.is_some() || ended_at_known_failure {
            None
        } else if hit_event_limit {
            Some(InconclusiveReason::EventLimit)
        } else {
            InconclusiveReason::of_run(&world, &self.recovery, &expectations)
        };
        let broke_rule =
            self.has_passed_rule() || self.failure.iter().any(|last| last.kind.is_broken_rule());
        Outcome {
            is_misled: broke_rule && evidence::has_doubtful_harm(&world),
            inconclusive: inconclusive.filter(|reason| reason.matters_to(self.filter.only)),
            ended_at_known_failure,
            evaluations: PROPERTIES.map(|property| world.evaluations(property)),
            world,
            failure: self.failure,
            ignored: self.ignored,
            broken_rules: self.broken_rules,
            liveness: self.recovery.verdict().cloned(),
            expectations,
        }
    }
}

fn keep_first_of_kind(failures: &mut Vec<Failure>, failure: Failure) {
    if failures.iter().all(|known| known.kind != failure.kind) {
        failures.push(failure);
    }
}
