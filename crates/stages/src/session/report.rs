//! The progress of a running session, and the report of a finished one.

use std::collections::BTreeMap;

use raftworks_fuzz::{Verdict, VerdictCounts};

use crate::check::Note;
use crate::program::{ProgramError, Transcript};
use crate::stage::Stage;
use crate::trial::{Origin, Trial};

/// The current activity of a session.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Progress {
    /// The trials are running.
    Testing {
        /// The first trial that has not finished yet.
        origin: Origin,
        /// The number of trials before it.
        done: usize,
        /// The number of all trials.
        total: usize,
    },
    /// A failure is being shrunk and recorded.
    Shrinking,
    /// No trial has failed, or the report is ready.
    Finishing,
}

/// The result of a session.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Report {
    /// The stage is passed.
    Passed(Totals),
    /// No trial failed, but too many were inconclusive, so the stage is not passed.
    Inconclusive(Totals),
    /// A trial failed.
    Failed(Counterexample),
    /// A fresh program disagreed with an earlier one on whether a trial fails. The servers share
    /// state, or the code is not deterministic.
    NotRepeatable(Trial),
    /// The engine or process failed.
    Error(ProgramError),
}

/// The results of a stage in which no trial has failed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Totals {
    /// The stage.
    pub stage: Stage,
    /// The verdicts of all runs that were not replaced.
    pub verdicts: VerdictCounts,
    /// The number of hand-written scenarios that passed.
    pub scenarios: u64,
    /// The number of seeds that passed.
    pub seeds: u64,
    /// The number of inconclusive seeds that were replaced with others.
    pub replaced: u64,
    /// The number of calls in all runs.
    pub calls: u64,
    /// The hash of all events in all runs.
    pub digest: u64,
    /// The harmless departures from Figure 2, each with the first run that had it.
    pub notes: BTreeMap<Note, Trial>,
    /// The hand-written scenarios that were inconclusive.
    pub inconclusive_scenarios: Vec<Trial>,
    /// The run to show, with its transcript for a [`Replay`](crate::Replay). For a pass, it is the
    /// run of the first note if that note can be explained step by step, or else the stage's
    /// [example](Trial::example).
    /// Otherwise, it is the first of the inconclusive runs that were not replaced.
    pub example: (Trial, Transcript),
}

/// The result of one hand-written scenario.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ScenarioResult {
    /// The scenario's [key](crate::trial::StageScenario::key).
    pub key: &'static str,
    /// The verdict, or `None` if the scenario has not run to its end.
    pub verdict: Option<Verdict>,
}

/// A recorded failure. Pass it to [`Replay::new`](crate::Replay::new).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Counterexample {
    /// The failing trial.
    pub trial: Trial,
    /// The program's replies.
    pub transcript: Transcript,
    /// The hash of the run's events.
    pub digest: u64,
}
