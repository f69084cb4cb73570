//! View models for a recording: a finished run of another implementation, which the user can watch
//! but not change.
//!
//! A [`Review`] plays any scenario whose implementation has
//! [recorded events](raftworks_sim::external::Implementation::recorded_events), and returns a
//! [`RecordedRun`] with the verdicts.
//!
//! - `properties`: lists each property as violated, checked or not checked.
//! - `animation`: draws the steps that led to the failure as an SVG.
//! - `examples`: the recordings that ship with the playground.
//! - `errors`: the reasons why a file cannot be played.

mod animation;
mod errors;
pub mod examples;
pub mod properties;

use std::cell::OnceCell;
use std::sync::Arc;

pub use errors::error_text;
use properties::{Check, Verdict};
use raftworks_check::Violation;
use raftworks_check::liveness::RecoveryMonitor;
use raftworks_scenario::recording::{Recording, RecordingError, ReportedFailure};
use raftworks_scenario::{ExpectationChecker, ExpectationResult, Run, Scenario, ScenarioWorld};
use raftworks_sim::external::NodeErrorKind;

use crate::explain::counterexample::{
    Counterexample, RecordedFailure, explain_recording, explain_reported, most_serious,
};
use crate::explain::status::observed_status;
use crate::timeline::Playhead;
use crate::{describe, t};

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

/// Returns the violations, except those in an event that ended with an adapter error. They say
/// nothing about the library.
fn valid_violations(world: &ScenarioWorld) -> &[Violation] {
    let all = world.violations();
    match world.node_error() {
        Some(error) if error.kind != NodeErrorKind::Panic => {
            &all[..all.partition_point(|violation| violation.event + 1 < world.events())]
        }
        _ => all,
    }
}

/// Returns the failure that the run was recorded for, preferring one in the last event. A search for
/// bugs stops at that failure, but may have been told to continue past earlier ones.
fn main_failure(world: &ScenarioWorld, missed: Option<RecordedFailure>) -> Option<RecordedFailure> {
    let is_last = |event: u64| event + 1 >= world.events();
    let violations = valid_violations(world);

    let in_last_event = violations
        .iter()
        .filter(|violation| is_last(violation.event));
    if let Some(violation) = most_serious(in_last_event) {
        return Some(RecordedFailure::Violation(violation.clone()));
    }
    if missed
        .as_ref()
        .is_some_and(|failure| is_last(failure.event()))
    {
        return missed;
    }

    most_serious(violations)
        .cloned()
        .map(RecordedFailure::Violation)
        .or(missed)
}

/// A recording that has been played to its end, and its verdicts.
pub struct RecordedRun {
    /// The name of the implementation.
    pub name: String,
    /// The seed of the run.
    pub seed: u64,
    /// The key of the built-in example, if this is one.
    pub example: Option<&'static str>,
    /// The run, at its last event.
    pub run: Run,
    /// The verdict on each property, for the whole run.
    pub checks: Vec<(Check, Verdict)>,
    /// The failure that the checkers find in the event at which the recording opens.
    pub failure: Option<RecordedFailure>,
    /// The failure that a test reported. The recording opens there.
    pub reported: Option<ReportedFailure>,
    /// The first `expect` line of the scenario that the run does not meet.
    unmet_expectation: Option<ExpectationResult>,
    counterexample: OnceCell<Counterexample>,
}

/// The text next to the cluster view of a recording.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RecordingCaption {
    /// The first sentence.
    pub headline: String,
    /// Further sentences.
    pub details: String,
    /// Whether the caption reports the failure.
    pub is_failure: bool,
}

impl RecordedRun {
    /// Plays and verifies a whole recording, which can take seconds.
    pub fn play(recording: &Recording) -> Result<RecordedRun, RecordingError> {
        let mut review = Review::new(recording.scenario());
        review.advance(u64::MAX);
        recording.verify(review.world())?;
        Ok(review.finish())
    }

    /// Returns the number of events after which the recording opens: at its failure, or else at its
    /// end.
    pub fn opening_moment(&self) -> u64 {
        let end = self.run.frontier();
        match (&self.failure, &self.reported) {
            (Some(failure), _) => end.min(failure.event() + 1),
            (None, Some(reported)) => end.min(reported.events()),
            (None, None) => end,
        }
    }

    /// Returns the explanation of the failure.
    pub fn counterexample(&self) -> Option<&Counterexample> {
        let cached = &self.counterexample;
        Some(match (&self.failure, &self.reported) {
            (Some(failure), _) => cached.get_or_init(|| explain_recording(&self.run, failure)),
            (None, Some(failure)) => cached.get_or_init(|| explain_reported(&self.run, failure)),
            (None, None) => return None,
        })
    }

    /// Returns the caption for `world`, which is a state of this run.
    ///
    /// The scenario's own captions are never shown, because they were written for another run.
    pub fn caption(&self, world: &ScenarioWorld, playhead: Playhead) -> RecordingCaption {
        // Stepping puts the playhead exactly on an event, whereas pausing leaves it between two.
        let is_stepping = !playhead.playing && playhead.time_us == world.now().0;
        let is_opening = !playhead.playing && world.events() == self.opening_moment();

        if is_opening && let Some(reported) = &self.reported {
            return RecordingCaption {
                headline: t!("recording-reported-headline", text = reported.headline()),
                details: reported.details().to_owned(),
                is_failure: true,
            };
        }

        let (headline, details) = match self.counterexample() {
            Some(failure) if is_opening => (failure.headline.clone(), failure.details.clone()),
            None if is_opening => self.verdict_without_failure(),
            // A step of the counterexample may name the rule or property that its event breaks.
            failure if is_stepping && world.events() > 0 => {
                let objection = failure
                    .and_then(|failure| failure.steps.get(failure.step_at(world.events())?))
                    .and_then(|step| step.objection.clone())
                    .unwrap_or_default();
                (describe::last_event_text(world), objection)
            }
            _ => observed_status(world),
        };
        RecordingCaption {
            headline,
            details,
            is_failure: is_opening && self.failure.is_some(),
        }
    }

    /// Returns the headline and the details for the end of a recording that has no failure.
    fn verdict_without_failure(&self) -> (String, String) {
        if let Some(error) = self.run.world().node_error() {
            return (t!("recording-cut-short").to_owned(), error.to_string());
        }

        if let Some(unmet) = &self.unmet_expectation {
            let outcome = unmet
                .failure
                .as_ref()
                .map(ToString::to_string)
                .unwrap_or_default();
            let details = t!("recording-expectation-details", line = unmet.text, outcome);
            return (t!("recording-expectation").to_owned(), details);
        }

        let count = self
            .checks
            .iter()
            .filter(|(_, verdict)| matches!(verdict, Verdict::NotChecked(_)))
            .count();
        let details = t!("recording-unchecked-note", count, total = self.checks.len());
        (t!("recording-no-violation").to_owned(), details)
    }
}
