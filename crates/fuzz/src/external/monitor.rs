//! Follows a run event by event, and decides which of its failures ends it.
//!
//! After each event, the monitor collects the new failures and asks the [`Filter`] about each. A
//! *reported* failure normally ends the run and fails it. The others are *known* failures: the run
//! continues past an ignored one if it can, and ends without failing at one that is set aside.
//!
//! A *rule* says how Raft works, and another design may break it safely. So a run can continue past
//! a broken rule, because the filter ignores it or sets [`Filter::passes_rules`], to see whether it
//! leads to *harm*: a violated guarantee, or a cluster that does not recover.
//!
//! However, the simulator relies on the rules to run the nodes' state machines. A broken rule can
//! *mislead* it into applying other entries than the nodes did, and so into causing harm itself.
//! Harm is *doubtful* if it follows a broken rule and the `evidence` module cannot blame it on the
//! library. Doubtful harm is not reported.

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

/// The way in which a run ended, before its expectations are checked.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    /// A reported failure ended the run.
    Failure,
    /// The run reached the event limit.
    EventLimit,
    /// The run was cut short after a known failure, which is taken to be the reason.
    KnownFailure,
    /// The caller stopped stepping, or the world aborted without any known failure.
    Other,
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

    /// Returns whether a broken rule has been recorded without failing the run.
    fn has_tolerated_broken_rule(&self) -> bool {
        self.broken_rules
            .iter()
            .chain(&self.ignored)
            .any(|failure| failure.kind.is_broken_rule())
    }

    /// Returns whether `kind` is harm that the simulator may have caused after a broken rule.
    fn is_doubtful_harm(&self, world: &ScenarioWorld, kind: &FailureKind) -> bool {
        kind.is_harm() && self.has_tolerated_broken_rule() && !evidence::shows_harm(world, kind)
    }

    /// Decides whether `failure` fails the run, ends it, or is only recorded.
    ///
    /// The filter's [`Treatment`] applies, with two exceptions. Doubtful harm is dropped, unless a
    /// search for one target excludes it anyway. And with [`Filter::passes_rules`], a reported
    /// broken rule is recorded without ending the run.
    pub(super) fn report(&mut self, world: &ScenarioWorld, failure: Failure) {
        if self.is_over {
            return;
        }

        let kind = &failure.kind;
        let treatment = self.filter.treatment(&failure);
        let is_excluded_from_search = self.filter.only.is_some() && treatment != Treatment::Report;
        if !is_excluded_from_search && self.is_doubtful_harm(world, kind) {
            // If the filter ignored every broken rule, the run has no finding to show. End it, so
            // that it does not count as fully checked.
            if self.broken_rules.is_empty() {
                self.is_over = true;
            }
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
        let ending = self.ending(&world);

        // A search for one target disregards expectations, and a known failure excuses them.
        if matches!(ending, Ending::EventLimit | Ending::Other) && self.filter.only.is_none() {
            self.failure = first_unmet_expectation(&world, &expectations);
        }

        let inconclusive = match ending {
            Ending::EventLimit if self.failure.is_none() => Some(InconclusiveReason::EventLimit),
            Ending::Other if self.failure.is_none() => {
                InconclusiveReason::of_run(&world, &self.recovery, &expectations)
            }
            _ => None,
        };

        let broke_rule = self.has_tolerated_broken_rule()
            || self.failure.iter().any(|last| last.kind.is_broken_rule());
        Outcome {
            is_misled: broke_rule && evidence::has_doubtful_harm(&world),
            inconclusive: inconclusive.filter(|reason| reason.matters_to(self.filter.only)),
            ended_at_known_failure: ending == Ending::KnownFailure,
            evaluations: PROPERTIES.map(|property| world.evaluations(property)),
            world,
            failure: self.failure,
            ignored: self.ignored,
            broken_rules: self.broken_rules,
            liveness: self.recovery.verdict().cloned(),
            expectations,
            account: None,
        }
    }

    fn ending(&self, world: &ScenarioWorld) -> Ending {
        if self.failure.is_some() {
            Ending::Failure
        } else if world.events() >= self.max_events {
            Ending::EventLimit
        } else if self.is_over && !self.ignored.is_empty() {
            Ending::KnownFailure
        } else {
            Ending::Other
        }
    }
}

fn first_unmet_expectation(
    world: &ScenarioWorld,
    expectations: &[ExpectationResult],
) -> Option<Failure> {
    let unmet = expectations
        .iter()
        .find(|result| Verdict::of_expectation(result) == Verdict::Failed)?;
    let detail = format!("line {}: {}: {}", unmet.line, unmet.text, unmet.detail());
    Some(Failure::now(world, FailureKind::Expectation, detail))
}

fn keep_first_of_kind(failures: &mut Vec<Failure>, failure: Failure) {
    if failures.iter().all(|known| known.kind != failure.kind) {
        failures.push(failure);
    }
}
