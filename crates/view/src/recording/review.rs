//! Plays a recording through the checkers, and chooses the failure to show.

use std::cell::OnceCell;
use std::sync::Arc;

use raftworks_check::liveness::RecoveryMonitor;
use raftworks_scenario::recording::ReportedFailure;
use raftworks_scenario::{ExpectationChecker, Run, Scenario, ScenarioWorld};

use super::{RecordedRun, is_last_event, properties, valid_violations};
use crate::explain::counterexample::{RecordedFailure, most_serious};

/// Plays a recording to its end, a few events at a time, and checks it.
pub struct Review {
    run: Run,
    recovery: RecoveryMonitor,
    /// The first liveness failure that `recovery` has reported, with the event at which it did.
    missed_deadline: Option<RecordedFailure>,
    expectations: ExpectationChecker,
}

impl Review {
    /// Starts playing `scenario` with its own seed.
    pub fn new(scenario: Arc<Scenario>) -> Review {
        let seed = scenario.seed;
        let mut expectations = ExpectationChecker::new(Arc::clone(&scenario));
        let run = Run::new(scenario, seed).with_event_index();
        expectations.observe(run.world());
        Review {
            run,
            expectations,
            recovery: RecoveryMonitor::default(),
            missed_deadline: None,
        }
    }

    /// Plays at most `events` events. Returns whether the recording has ended.
    pub fn advance(&mut self, events: u64) -> bool {
        for _ in 0..events {
            let has_played = self.step();
            if !has_played {
                return true;
            }
        }
        false
    }

    /// Plays and checks one event. Returns `false` if there was none left.
    fn step(&mut self) -> bool {
        let Some(number) = self.run.step_forward().map(|event| event.number) else {
            return false;
        };

        self.recovery.observe(self.run.world());
        self.expectations.observe(self.run.world());

        if self.missed_deadline.is_none() {
            self.missed_deadline = self
                .recovery
                .verdict()
                .and_then(|verdict| verdict.missed())
                .and_then(|missed| missed.failure.clone())
                .map(|failure| RecordedFailure::Liveness(number, failure));
        }
        true
    }

    /// Returns the state that the playback has reached.
    pub fn world(&self) -> &ScenarioWorld {
        self.run.world()
    }

    /// Returns the part that has been played, in percent.
    pub fn percent(&self) -> u64 {
        let implementation = self.run.scenario().implementation.as_ref();
        match implementation.and_then(|implementation| implementation.recorded_events()) {
            Some(events) => self.run.moment() * 100 / events.max(1),
            // A run that is not a recording has no known length.
            None => 0,
        }
    }

    /// Returns the verdicts, once the recording has ended.
    pub fn finish(self) -> RecordedRun {
        let world = self.run.world();
        let name = self
            .run
            .scenario()
            .implementation
            .as_ref()
            .map_or("", |implementation| implementation.name())
            .to_owned();
        let unmet_expectation = self
            .expectations
            .finish(world)
            .into_iter()
            .find(|expectation| !expectation.holds);
        let checks = properties::verdicts(world, &self.recovery, self.missed_deadline.as_ref());

        // If a test reported a failure, the recording opens there. A failure that the checks find
        // in another event must not take its place.
        let reported = ReportedFailure::of(self.run.scenario());
        let failure = main_failure(world, self.missed_deadline).filter(|failure| {
            reported
                .as_ref()
                .is_none_or(|reported| reported.events() == failure.event() + 1)
        });

        RecordedRun {
            name,
            seed: self.run.seed(),
            example: None,
            run: self.run,
            checks,
            failure,
            reported,
            unmet_expectation,
            counterexample: OnceCell::new(),
        }
    }
}

/// Returns the failure that the run was recorded for, preferring one in the last event. A search
/// for bugs stops at that failure, but may have been told to continue past earlier ones.
fn main_failure(world: &ScenarioWorld, missed: Option<RecordedFailure>) -> Option<RecordedFailure> {
    let violations = valid_violations(world);

    let in_last_event = violations
        .iter()
        .filter(|violation| is_last_event(world, violation.event));
    if let Some(violation) = most_serious(in_last_event) {
        return Some(RecordedFailure::Violation(violation.clone()));
    }
    if missed
        .as_ref()
        .is_some_and(|failure| is_last_event(world, failure.event()))
    {
        return missed;
    }

    most_serious(violations)
        .cloned()
        .map(RecordedFailure::Violation)
        .or(missed)
}
