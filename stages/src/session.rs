//! Schedules the trials of a stage.
//!
//! A [`Session`] performs no work itself, so the CLI can drive it with threads and the playground
//! with Web Workers. Jobs may finish in any order. The report is always that of the first failing
//! trial in the stage's order, so it does not depend on the number of workers.

use std::rc::Rc;

use serde::{Deserialize, Serialize};

use crate::api::{CallError, Crash};
use crate::check::Problem;
use crate::program::{Program, ProgramError, Recorder, Transcript};
use crate::random::Rng;
use crate::run::{self, Outcome, Replay, Verdict};
use crate::stage::Stage;
use crate::trial::{Origin, Plan, Trial};

/// The number of seeds that a stage's tests include.
pub const SEEDS: u32 = 200;

/// One test of a stage, from its first trial to its report.
#[derive(Debug)]
pub struct Session {
    stage: Stage,
    trials: Vec<Trial>,
    /// The number of trials before the stage's own: 1 if the last failure is tried first.
    retried: usize,
    /// The result of each trial that has been handed out.
    results: Vec<Option<Result<Summary, ProgramError>>>,
    /// The number of leading trials that have passed.
    passed: usize,
    /// The jobs whose program has failed.
    errors: Vec<JobResult>,
    phase: Phase,
}

#[derive(Debug)]
enum Phase {
    Testing,
    /// A job that follows the trials is due or, once it is taken, running.
    Concluding(Option<Job>),
    Done(Report),
}

/// Work for a thread or Web Worker.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Job {
    task: Task,
    trial: Trial,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
enum Task {
    /// Runs the trial at this position.
    Test(usize),
    /// Shrinks the trial.
    Shrink,
    /// Records the trial, which is expected to fail.
    RecordFailure,
    /// Records a passing trial as an illustration.
    RecordPass,
}

/// The result of a [`Job`].
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct JobResult {
    job: Job,
    summary: Result<Summary, ProgramError>,
    transcript: Transcript,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct Summary {
    grade: Grade,
    calls: u32,
    /// The digest's upper and lower half, because a JavaScript number cannot hold all of it.
    digest: [u32; 2],
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
enum Grade {
    Passed,
    Inconclusive,
    /// A scenario found a problem that it tolerates.
    Noted,
    Failed,
}

/// The current activity of a session.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Progress {
    /// The trials are running.
    Testing {
        /// The first trial that has not passed yet.
        origin: Origin,
        /// The number of trials before it.
        done: usize,
        /// The number of all trials.
        total: usize,
    },
    /// A failure is being shrunk and recorded.
    Shrinking,
    /// All trials have passed, or the report is ready.
    Finishing,
}

/// The result of a session.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Report {
    /// The stage is passed.
    Passed(Pass),
    /// A trial failed.
    Failed(Counterexample),
    /// A trial failed, but not when a fresh program repeated it. The servers share state, or the code
    /// is not deterministic.
    NotRepeatable(Trial),
    /// The engine or process failed.
    Error(ProgramError),
}

/// The results of a passed stage.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Pass {
    /// The stage.
    pub stage: Stage,
    /// The number of hand-written scenarios.
    pub scenarios: usize,
    /// The number of seeds.
    pub seeds: usize,
    /// The number of those runs that ended early, [without a verdict](Verdict::Inconclusive).
    pub inconclusive: usize,
    /// The number of calls in all runs.
    pub calls: u64,
    /// The hash of all events in all runs.
    pub digest: u64,
    /// The scenarios that found a [tolerated](crate::check::Problem::is_tolerated_in) problem.
    pub notes: Vec<Trial>,
    /// The first of those, or else the stage's [example](Trial::example), with its transcript for a
    /// [`Replay`](crate::Replay).
    pub example: (Trial, Transcript),
}

/// A shrunk failure. Pass it to [`Replay::new`](crate::Replay::new).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Counterexample {
    /// The failing trial.
    pub trial: Trial,
    /// The program's replies.
    pub transcript: Transcript,
    /// The hash of the run's events.
    pub digest: u64,
}

impl Session {
    /// Starts testing `stage` with `seeds` seeds. `last_failure` is tried first if it is a valid
    /// trial of that stage.
    pub fn new(stage: Stage, seeds: u32, last_failure: Option<Trial>) -> Session {
        let retry = last_failure.filter(|it| it.stage == stage && it.plan().is_some());
        Session {
            stage,
            retried: usize::from(retry.is_some()),
            trials: retry.into_iter().chain(Trial::all(stage, seeds)).collect(),
            results: Vec::new(),
            passed: 0,
            errors: Vec::new(),
            phase: Phase::Testing,
        }
    }

    /// Returns the next job, or `None` if there is none until another one finishes.
    pub fn next_job(&mut self) -> Option<Job> {
        match &mut self.phase {
            Phase::Testing => {
                let mut results = self.results[self.passed..].iter().flatten();
                let has_failed = results.any(|it| !is_passed(it));
                let position = self.results.len();
                let trial = self.trials.get(position).filter(|_| !has_failed)?.clone();
                self.results.push(None);
                let task = Task::Test(position);
                Some(Job { task, trial })
            }
            Phase::Concluding(job) => job.take(),
            Phase::Done(_) => None,
        }
    }

    /// Accepts the result of a job.
    pub fn finish_job(&mut self, result: JobResult) {
        if result.summary.is_err() {
            self.errors.push(result.clone());
        }
        let (Job { task, trial }, transcript) = (result.job, result.transcript);
        self.phase = match (task, result.summary) {
            (Task::Test(position), summary) => return self.finish_trial(position, summary),
            (_, Err(error)) => Phase::Done(Report::Error(error)),
            (Task::Shrink, Ok(it)) if it.grade == Grade::Failed => {
                conclude(Task::RecordFailure, trial)
            }
            (Task::RecordFailure, Ok(it)) if it.grade == Grade::Failed => {
                Phase::Done(Report::Failed(Counterexample {
                    trial,
                    transcript,
                    digest: it.digest(),
                }))
            }
            (Task::RecordPass, Ok(it)) if it.grade != Grade::Failed => {
                Phase::Done(Report::Passed(self.pass((trial, transcript))))
            }
            (_, Ok(_)) => Phase::Done(Report::NotRepeatable(trial)),
        };
    }

    /// Returns the current activity.
    pub fn progress(&self) -> Progress {
        match (&self.phase, self.trials.get(self.passed)) {
            (Phase::Testing, Some(trial)) => Progress::Testing {
                origin: trial.origin.clone(),
                done: self.passed,
                total: self.trials.len(),
            },
            (Phase::Concluding(_), Some(_)) => Progress::Shrinking,
            _ => Progress::Finishing,
        }
    }

    /// Returns the report, once the session is over. Jobs that are still running can be abandoned.
    pub fn report(&self) -> Option<&Report> {
        match &self.phase {
            Phase::Done(report) => Some(report),
            _ => None,
        }
    }

    /// Returns the run behind a [`Report::Error`], up to the call that got no reply, if that is
    /// known. The recording is shown as `name`.
    pub fn aborted_run(&self, name: &str) -> Option<Replay> {
        let result = self.errors.iter().find(|it| match it.job.task {
            Task::Test(position) => position == self.passed,
            _ => true,
        })?;
        let replay = Replay::new(result.job.trial.clone(), result.transcript.clone(), name).ok()?;
        let aborted = Problem::Error(CallError::Crash(Crash::Aborted));
        (replay.failure()?.problem == aborted).then_some(replay)
    }

    /// Performs all jobs on this thread. `launch` starts a program, and is told whether it is for a
    /// job that [needs isolation](Job::needs_isolation).
    pub fn run(
        mut self,
        mut launch: impl FnMut(bool) -> Result<Rc<dyn Program>, ProgramError>,
    ) -> Report {
        let mut program = launch(false);
        while let Some(job) = self.next_job() {
            if job.needs_fresh_program() {
                program = launch(job.needs_isolation());
            }
            self.finish_job(match &program {
                Ok(program) => job.perform(program),
                Err(error) => job.fail(error.clone()),
            });
        }
        match self.phase {
            Phase::Done(report) => report,
            _ => unreachable!("a session has jobs until it is done"),
        }
    }

    fn finish_trial(&mut self, position: usize, summary: Result<Summary, ProgramError>) {
        let (Phase::Testing, Some(slot)) = (&self.phase, self.results.get_mut(position)) else {
            return;
        };
        *slot = Some(summary);
        let known = self.results[self.passed..].iter().map_while(Option::as_ref);
        self.passed += known.take_while(|it| is_passed(it)).count();
        self.phase = match (self.trials.get(self.passed), self.results.get(self.passed)) {
            (None, _) => conclude(Task::RecordPass, self.example()),
            (_, Some(Some(Err(error)))) => Phase::Done(Report::Error(error.clone())),
            (Some(trial), Some(Some(Ok(_)))) => match trial.origin {
                Origin::Seed(_) => conclude(Task::Shrink, trial.clone()),
                Origin::Scenario(_) => conclude(Task::RecordFailure, trial.clone()),
            },
            _ => Phase::Testing,
        };
    }

    /// Returns the first trial that found a tolerated problem, or else the stage's example.
    fn example(&self) -> Trial {
        let mut summaries = self.results.iter().flatten().flatten();
        match summaries.position(|it| it.grade == Grade::Noted) {
            Some(position) => self.trials[position].clone(),
            None => Trial::example(self.stage),
        }
    }

    fn pass(&self, example: (Trial, Transcript)) -> Pass {
        let results = self.results.iter().flatten().flatten();
        let runs: Vec<_> = self.trials.iter().zip(results).skip(self.retried).collect();
        let graded = |grade| runs.iter().filter(move |(_, it)| it.grade == grade);
        let is_seed = |(trial, _): &&(&Trial, _)| matches!(trial.origin, Origin::Seed(_));
        let seeds = runs.iter().filter(is_seed).count();
        let digests: Vec<u64> = runs.iter().map(|(_, it)| it.digest()).collect();
        Pass {
            stage: self.stage,
            scenarios: runs.len() - seeds,
            seeds,
            inconclusive: graded(Grade::Inconclusive).count(),
            calls: runs.iter().map(|(_, it)| u64::from(it.calls)).sum(),
            digest: Rng::new(&digests).bits(),
            notes: graded(Grade::Noted).map(|it| it.0.clone()).collect(),
            example,
        }
    }
}

impl Job {
    /// Returns whether the job needs a program that has run nothing yet.
    pub fn needs_fresh_program(&self) -> bool {
        !matches!(self.task, Task::Test(_))
    }

    /// Returns whether the job confirms a failure. Its program should then keep the servers apart as
    /// well as it can, for example in one process each.
    pub fn needs_isolation(&self) -> bool {
        self.task == Task::RecordFailure
    }

    /// Returns the trial that the job runs.
    pub fn trial(&self) -> &Trial {
        &self.trial
    }

    /// Performs the job.
    pub fn perform(mut self, program: &Rc<dyn Program>) -> JobResult {
        let recorder = Rc::new(Recorder::new(Rc::clone(program)));
        let is_traced = matches!(self.task, Task::RecordFailure | Task::RecordPass);
        let summary = match self.task {
            Task::Shrink => self.shrink(program),
            _ => self.test(&(recorder.clone() as _), is_traced),
        };
        // A program that has stopped working is not run again, which could take another timeout.
        let transcript = if is_traced || summary.is_err() {
            recorder.take_transcript()
        } else {
            Transcript::default()
        };
        JobResult {
            job: self,
            summary,
            transcript,
        }
    }

    /// Returns the result for a job whose program could not be started or has stopped responding.
    pub fn fail(self, error: ProgramError) -> JobResult {
        JobResult {
            job: self,
            summary: Err(error),
            transcript: Transcript::default(),
        }
    }

    fn plan(&self) -> Result<Plan, ProgramError> {
        let invalid = || ProgramError("the trial is invalid".to_owned());
        self.trial.plan().ok_or_else(invalid)
    }

    fn test(&self, program: &Rc<dyn Program>, is_traced: bool) -> Result<Summary, ProgramError> {
        let plan = self.plan()?;
        Ok(Summary::new(&plan, &run::run(&plan, program, is_traced)?))
    }

    fn shrink(&mut self, program: &Rc<dyn Program>) -> Result<Summary, ProgramError> {
        if let Some(scenario) = run::shrink(&self.plan()?, program)? {
            self.trial.shrunk = Some(scenario.to_string());
        }
        self.test(program, false)
    }
}

impl Summary {
    fn new(plan: &Plan, outcome: &Outcome) -> Summary {
        let digest = outcome.world.digest().value();
        Summary {
            grade: match &outcome.verdict {
                Verdict::Passed => Grade::Passed,
                Verdict::Inconclusive => Grade::Inconclusive,
                Verdict::Failed(it) if it.problem.is_tolerated_in(plan) => Grade::Noted,
                Verdict::Failed(_) => Grade::Failed,
            },
            calls: outcome.calls.len() as u32,
            digest: [(digest >> 32) as u32, digest as u32],
        }
    }

    fn digest(self) -> u64 {
        u64::from(self.digest[0]) << 32 | u64::from(self.digest[1])
    }
}

fn conclude(task: Task, trial: Trial) -> Phase {
    Phase::Concluding(Some(Job { task, trial }))
}

fn is_passed(result: &Result<Summary, ProgramError>) -> bool {
    result.as_ref().is_ok_and(|it| it.grade != Grade::Failed)
}
