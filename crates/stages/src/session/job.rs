//! The work that a session hands to a thread or Web Worker, and the result that comes back.

use std::collections::BTreeSet;
use std::rc::Rc;

use raftworks_fuzz::Verdict;
use serde::{Deserialize, Serialize};

use crate::check::Note;
use crate::program::{Program, ProgramError, Recorder, Transcript};
use crate::run::{self, Outcome};
use crate::trial::{Plan, Trial};

/// Work for a thread or Web Worker.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Job {
    pub(super) task: Task,
    pub(super) trial: Trial,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) enum Task {
    /// Runs the trial at this position, and its replacements while the runs are inconclusive.
    Test(usize),
    /// Shrinks the trial.
    Shrink,
    /// Records the trial, which is expected to fail.
    RecordFailure,
    /// Records a trial that has not failed, as an illustration.
    RecordExample,
}

/// The result of a [`Job`].
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct JobResult {
    /// The job, with the trial that it ran last.
    pub(super) job: Job,
    pub(super) summary: Result<Summary, ProgramError>,
    /// The notes on that trial, if it has passed.
    pub(super) notes: BTreeSet<Note>,
    /// The inconclusive runs before that trial.
    pub(super) replaced: Vec<Summary>,
    pub(super) transcript: Transcript,
}

/// The part of an [`Outcome`] that a session needs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct Summary {
    #[serde(with = "SerializedVerdict")]
    pub(super) verdict: Verdict,
    pub(super) calls: u32,
    /// The digest's upper and lower half, because a JavaScript number cannot hold all of it.
    digest: [u32; 2],
}

/// The encoding of a [`Verdict`] in the messages of a Web Worker.
#[derive(Serialize, Deserialize)]
#[serde(remote = "Verdict")]
enum SerializedVerdict {
    Passed,
    Failed,
    Inconclusive,
}

impl Job {
    /// Returns whether the job needs a program that has run nothing yet.
    pub fn needs_fresh_program(&self) -> bool {
        !matches!(self.task, Task::Test(_))
    }

    /// Returns whether the job confirms a failure. Its program should then keep the servers apart
    /// as well as it can, for example in one process each.
    pub fn needs_isolation(&self) -> bool {
        self.task == Task::RecordFailure
    }

    /// Returns the trial that the job runs.
    pub fn trial(&self) -> &Trial {
        &self.trial
    }

    /// Performs the job.
    pub fn perform(self, program: &Rc<dyn Program>) -> JobResult {
        match self.task {
            Task::Test(_) => self.test(program),
            Task::Shrink => self.shrink(program),
            Task::RecordFailure | Task::RecordExample => self.run_once(program),
        }
    }

    /// Returns the result for a job whose program could not be started or has stopped responding.
    pub fn fail(self, error: ProgramError) -> JobResult {
        JobResult {
            job: self,
            summary: Err(error),
            notes: BTreeSet::new(),
            replaced: Vec::new(),
            transcript: Transcript::default(),
        }
    }

    fn test(self, program: &Rc<dyn Program>) -> JobResult {
        let mut replaced = Vec::new();
        let mut result = self.run_once(program);
        while let Ok(summary) = result.summary
            && summary.verdict == Verdict::Inconclusive
            && let Some(trial) = result.job.trial.replacement()
        {
            replaced.push(summary);
            result.job.trial = trial;
            result = result.job.run_once(program);
        }
        JobResult { replaced, ..result }
    }

    fn shrink(mut self, program: &Rc<dyn Program>) -> JobResult {
        match self.plan().and_then(|plan| run::shrink(&plan, program)) {
            Ok(Some(scenario)) => self.trial.shrunk = Some(scenario.to_string()),
            Ok(None) => {}
            Err(error) => return self.fail(error),
        }
        self.run_once(program)
    }

    fn run_once(self, program: &Rc<dyn Program>) -> JobResult {
        let plan = match self.plan() {
            Ok(plan) => plan,
            Err(error) => return self.fail(error),
        };

        let is_traced = matches!(self.task, Task::RecordFailure | Task::RecordExample);
        let recorder = Rc::new(Recorder::new(Rc::clone(program)));
        let recorded: Rc<dyn Program> = recorder.clone();
        let outcome = run::run(&plan, &recorded, is_traced);

        let notes = match &outcome {
            Ok(outcome) if outcome.verdict == Verdict::Passed => {
                Note::find(&plan, &outcome.calls, outcome.failure.as_ref())
            }
            _ => BTreeSet::new(),
        };

        // A program that has stopped working is not run again, which could take another timeout.
        let transcript = if is_traced || outcome.is_err() {
            recorder.take_transcript()
        } else {
            Transcript::default()
        };
        JobResult {
            job: self,
            summary: outcome.map(|outcome| Summary::new(&outcome)),
            notes,
            replaced: Vec::new(),
            transcript,
        }
    }

    fn plan(&self) -> Result<Plan, ProgramError> {
        let invalid = || ProgramError::Failed("the trial is invalid".to_owned());
        self.trial.plan().ok_or_else(invalid)
    }
}

impl JobResult {
    /// Returns whether the run has failed or has had an error.
    pub(super) fn ends_tests(&self) -> bool {
        match self.summary {
            Ok(summary) => summary.verdict == Verdict::Failed,
            Err(_) => true,
        }
    }
}

impl Summary {
    fn new(outcome: &Outcome) -> Summary {
        let digest = outcome.world.digest().value();
        Summary {
            verdict: outcome.verdict,
            calls: outcome.calls.len() as u32,
            digest: [(digest >> 32) as u32, digest as u32],
        }
    }

    pub(super) fn digest(self) -> u64 {
        u64::from(self.digest[0]) << 32 | u64::from(self.digest[1])
    }
}
