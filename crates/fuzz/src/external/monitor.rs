//! Follows a run event by event, and decides which of its failures ends it.

use raftworks_check::PROPERTIES;
use raftworks_check::liveness::RecoveryMonitor;
use raftworks_core::Time;
use raftworks_scenario::{ExpectationResult, ScenarioWorld};
use raftworks_sim::external::NodeErrorKind;

use super::failure::{Failure, FailureKind, Filter, Treatment};
use super::{Outcome, evidence};
use crate::{InconclusiveReason, Verdict};

/// Watches a run for failures. [`run`](super::run) uses one, and so can a caller that steps the
/// world itself.
#[derive(Debug)]
pub struct Monitor<'a> {
    filter: &'a Filter,
    max_events: u64,
    pub(super) recovery: RecoveryMonitor,
    /// The number of the world's violations that have been handled.
    handled_violations: usize,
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
            handled_violations: 0,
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
    pub(crate) fn may_serve_requests(&self) -> bool {
        let verdict = self.recovery.verdict();
        !self.is_over && verdict.is_some_and(|verdict| verdict.holds() && verdict.excuse.is_none())
    }

    /// Simulates and inspects the next event. Returns `false` if the run has ended instead.
    pub(crate) fn step(&mut self, world: &mut ScenarioWorld, until: Time) -> bool {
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

        for (position, violation) in world
            .violations()
            .iter()
            .enumerate()
            .skip(self.handled_violations)
        {
            if !world.scenario().expects_violation(violation.property) {
                self.report(world, Failure::from_violation(world, position));
            }
        }
        self.handled_violations = world.violations().len();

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

    fn is_doubtful_harm(&self, world: &ScenarioWorld, kind: &FailureKind) -> bool {
        kind.is_harm() && self.has_passed_rule() && !evidence::shows_harm(world, kind)
    }

    pub(super) fn report(&mut self, world: &ScenarioWorld, failure: Failure) {
        if self.is_over {
            return;
        }

        let kind = &failure.kind;
        let treatment = self.filter.treatment(&failure);
        let is_sought = self.filter.only.is_none() || treatment == Treatment::Report;
        if is_sought && self.is_doubtful_harm(world, kind) {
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
        let ended_early = self.is_over && !hit_event_limit;
        let has_only_known_failures = self.failure.is_none() && !self.ignored.is_empty();
        let ended_at_known_failure = ended_early && has_only_known_failures;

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
