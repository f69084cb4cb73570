//! Repeats a trial from the transcript of a program's replies.

use std::fmt;
use std::rc::Rc;

use raftworks_fuzz::Verdict;
use raftworks_scenario::recording::Recording;

use super::run_to_premise;
use crate::api::Call;
use crate::check::Failure;
use crate::program::{Playback, Program, Transcript};
use crate::trial::{Plan, Trial};

/// A recorded trial, which plays without the learner's code.
#[derive(Clone, Debug)]
pub struct Replay {
    /// The trial.
    pub trial: Trial,
    /// The plan that the run has followed.
    pub plan: Plan,
    /// The run's [verdict](super::Outcome::verdict).
    pub verdict: Verdict,
    /// The run's [failure](super::Outcome::failure).
    pub failure: Option<Failure>,
    /// All calls, in order.
    pub calls: Vec<Call>,
    /// The run, for the player. It ends with the verdict.
    pub recording: Recording,
}

/// The reason why a transcript cannot be replayed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ReplayError;

impl Replay {
    /// Runs `trial` with the replies in `transcript`. The recording is shown as `name`.
    pub fn new(trial: Trial, transcript: Transcript, name: &str) -> Result<Replay, ReplayError> {
        let plan = trial.plan().ok_or(ReplayError)?;
        let program: Rc<dyn Program> = Rc::new(Playback::new(transcript));
        let is_traced = true;
        let (plan, outcome) =
            run_to_premise(&plan, &program, name, is_traced).map_err(|_| ReplayError)?;

        Ok(Replay {
            recording: Recording::from_world(&outcome.world).ok_or(ReplayError)?,
            trial,
            plan: plan.into_owned(),
            verdict: outcome.verdict,
            failure: outcome.failure,
            calls: outcome.calls,
        })
    }
}

impl fmt::Display for ReplayError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the transcript does not belong to the trial")
    }
}

impl std::error::Error for ReplayError {}
