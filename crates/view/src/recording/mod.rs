//! View models for a recording: a finished run of another implementation, which the user can watch
//! but not change.
//!
//! A [`Review`] plays any scenario whose implementation has
//! [recorded events](raftworks_sim::external::Implementation::recorded_events), and returns a
//! [`RecordedRun`] with the verdicts.
//!
//! - `review`: plays the recording, and chooses the failure to show.
//! - `properties`: lists each property as violated, checked or not checked.
//! - `animation`: draws the steps that led to the failure as an SVG.
//! - `examples`: the recordings that ship with the playground.
//! - `errors`: the reasons why a file cannot be played.

mod animation;
mod errors;
pub mod examples;
pub mod properties;
mod review;

use std::cell::OnceCell;

pub use errors::error_text;
use properties::{Check, Verdict};
use raftworks_check::Violation;
use raftworks_scenario::recording::{Recording, RecordingError, ReportedFailure};
use raftworks_scenario::{ExpectationResult, Run, ScenarioWorld};
use raftworks_sim::external::NodeErrorKind;
pub use review::Review;

use crate::explain::counterexample::{
    Counterexample, RecordedFailure, explain_recording, explain_reported,
};
use crate::explain::status::observed_status;
use crate::timeline::Playhead;
use crate::{describe, t};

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
        if !playhead.playing && world.events() == self.opening_moment() {
            return self.opening_caption();
        }

        // Stepping puts the playhead exactly on an event, whereas pausing leaves it between two.
        let is_stepping = !playhead.playing && playhead.time_us == world.now().0;
        let counterexample = self.counterexample();
        let (headline, details) = if is_stepping && world.events() > 0 {
            // A step of the counterexample may name the rule or property that its event breaks.
            let objection = counterexample
                .and_then(|failure| failure.steps.get(failure.step_at(world.events())?))
                .and_then(|step| step.objection.clone())
                .unwrap_or_default();
            (describe::last_event_text(world), objection)
        } else {
            observed_status(world)
        };
        RecordingCaption {
            headline,
            details,
            is_failure: false,
        }
    }

    fn opening_caption(&self) -> RecordingCaption {
        if let Some(reported) = &self.reported {
            return RecordingCaption {
                headline: t!("recording-reported-headline", text = reported.headline()),
                details: reported.details().to_owned(),
                is_failure: true,
            };
        }

        let (headline, details) = match self.counterexample() {
            Some(failure) => (failure.headline.clone(), failure.details.clone()),
            None => self.verdict_without_failure(),
        };
        RecordingCaption {
            headline,
            details,
            is_failure: self.failure.is_some(),
        }
    }

    fn verdict_without_failure(&self) -> (String, String) {
        if let Some(error) = self.run.world().node_error() {
            return (t!("recording-cut-short").to_owned(), error.to_string());
        }

        if let Some(unmet) = &self.unmet_expectation {
            let outcome = unmet.failure.as_ref().map_or_default(ToString::to_string);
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

/// Returns the violations, except those in an event that ended with an adapter error. They say
/// nothing about the library.
fn valid_violations(world: &ScenarioWorld) -> &[Violation] {
    let all = world.violations();
    match world.node_error() {
        Some(error) if error.kind != NodeErrorKind::Panic => {
            &all[..all.partition_point(|violation| !is_last_event(world, violation.event))]
        }
        _ => all,
    }
}

fn is_last_event(world: &ScenarioWorld, event: u64) -> bool {
    event + 1 >= world.events()
}
