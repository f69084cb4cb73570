//! The ways in which the test of a stage can end, and the recording of a failed run.

use std::path::{Path, PathBuf};
use std::time::Duration;

use raftworks_scenario::recording::ReportedFailure;
use raftworks_stages::explain::Explanation;
use raftworks_stages::javascript::LoadError;
use raftworks_stages::trial::Origin;
use raftworks_stages::{ProgramError, Replay, Totals, Trial};

use super::code::Subject;
use crate::output;
use crate::recording_file::{playable, write_recording};

pub(super) enum Outcome {
    Passed(Totals),
    /// No run failed, but too many were inconclusive.
    Inconclusive(Totals),
    Failed(Box<FailedRun>),
    /// The JavaScript file cannot run.
    NotLoaded(LoadError),
    /// This trial failed, but passed when it was repeated.
    NotRepeatable(Trial),
    /// The program or the engine stopped working.
    Aborted(ProgramError),
    /// The program stopped working at the last call of this run.
    AbortedRun(Box<FailedRun>),
    /// The tests reached this time limit.
    TimedOut(Duration),
}

pub(super) struct FailedRun {
    pub(super) replay: Replay,
    pub(super) explanation: Explanation,
    /// The hash of the events, unless the run was aborted.
    pub(super) digest: Option<u64>,
    /// The path of the recording, if it could be written.
    pub(super) recording: Option<PathBuf>,
}

impl FailedRun {
    /// Explains the failure of `replay`, and writes its recording to `directory`.
    pub(super) fn new(
        replay: Replay,
        digest: Option<u64>,
        subject: &Subject,
        directory: &Path,
    ) -> Result<FailedRun, String> {
        let explanation = Explanation::new(&replay, subject.source.as_deref(), subject.language)
            .ok_or("the replay of the failure passed")?;

        // A grader's directory may be read-only, and the verdict matters more.
        let recording = save_recording(&replay, &explanation, directory);
        Ok(FailedRun {
            recording: recording.inspect_err(|error| output::warning(error)).ok(),
            digest,
            replay,
            explanation,
        })
    }
}

fn save_recording(
    replay: &Replay,
    explanation: &Explanation,
    directory: &Path,
) -> Result<PathBuf, String> {
    let headline = explanation.headline.to_string();
    let details = match &explanation.quote {
        Some(quote) => format!("{quote} {}", explanation.details),
        None => explanation.details.to_string(),
    };
    let failure = ReportedFailure::new(explanation.moment(), &headline, details.trim());
    let json = playable(&replay.recording.clone().with_reported_failure(failure))
        .ok_or("the run is too long to be recorded")?;

    let stage = replay.trial.stage;
    let stem = match &replay.trial.origin {
        Origin::Scenario(key) => format!("stage-{stage}-{key}"),
        Origin::Seed(seed) => format!("stage-{stage}-seed-{seed}"),
    };
    write_recording(directory, &stem, &json)
}
