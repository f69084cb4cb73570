//! Schedules the trials of a stage.
//!
//! A [`Session`] performs no work itself, so the CLI can drive it with threads and the playground
//! with Web Workers. Jobs may finish in any order. The report is always that of the first failing
//! trial in the stage's order, so it does not depend on the number of workers.
//!
//! An inconclusive run shows nothing about the code, and even correct code has many: a leader with
//! CheckQuorum steps down in a third of the seeds of stage 4. The job of such a seed therefore
//! continues with its [replacements](Trial::replacement). Only the last run of each job counts
//! toward the verdict of the stage.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;

use raftworks_fuzz::{Verdict, VerdictCounts};
use serde::{Deserialize, Serialize};

use crate::api::{CallError, Crash};
use crate::check::{Note, Problem};
use crate::program::{Program, ProgramError, Recorder, Transcript};
use crate::random::Rng;
use crate::run::{self, Outcome, Replay};
use crate::stage::Stage;
use crate::trial::{Origin, Plan, SCENARIOS, Trial};

/// The seeds that a stage's tests include.
pub const SEEDS: Range<u32> = 1..201;

/// One test of a stage, from its first trial to its report.
#[derive(Debug)]
pub struct Session {
    stage: Stage,
    trials: Vec<Trial>,
    /// The number of trials before the stage's own: 1 if the last failure is tried first.
    retried: usize,
    /// One slot for each trial that has been handed out, in the order of `trials`. A slot is `None`
    /// while its job runs.
    results: Vec<Option<JobResult>>,
    /// The number of leading trials that have finished without a failure or an error.
    done: usize,
    /// The result of the job that has caused a [`Report::Error`].
    aborted: Option<JobResult>,
    phase: Phase,
}

#[derive(Debug)]
enum Phase {
    Testing,
    /// The trials are over, and a job shrinks or records one of them. It is held here until
    /// [`Session::next_job`] hands it out.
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
    job: Job,
    summary: Result<Summary, ProgramError>,
    /// The notes on that trial, if it has passed.
    notes: BTreeSet<Note>,
    /// The inconclusive runs before that trial.
    replaced: Vec<Summary>,
    transcript: Transcript,
}

/// The part of an [`Outcome`] that a session needs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct Summary {
    #[serde(with = "SerializedVerdict")]
    verdict: Verdict,
    calls: u32,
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
    /// A trial failed, but not when a fresh program repeated it. The servers share state, or the code
    /// is not deterministic.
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
    /// Starts testing `stage` with `seeds`. `last_failure` is tried first if it is a valid
    /// trial of that stage.
    pub fn new(stage: Stage, seeds: Range<u32>, last_failure: Option<Trial>) -> Session {
        let retry = last_failure.filter(|trial| trial.stage == stage && trial.plan().is_some());
        Session {
            stage,
            retried: usize::from(retry.is_some()),
            trials: retry.into_iter().chain(Trial::all(stage, seeds)).collect(),
            results: Vec::new(),
            done: 0,
            aborted: None,
            phase: Phase::Testing,
        }
    }

    /// Returns the next job, or `None` if there is none until another one finishes.
    pub fn next_job(&mut self) -> Option<Job> {
        match &mut self.phase {
            Phase::Testing => self.next_test(),
            Phase::Concluding(job) => job.take(),
            Phase::Done(_) => None,
        }
    }

    /// Accepts the result of a job.
    pub fn finish_job(&mut self, result: JobResult) {
        if let Task::Test(position) = result.job.task {
            return self.finish_test(position, result);
        }

        let summary = match result.summary.clone() {
            Ok(summary) => summary,
            Err(error) => return self.abort(error, result),
        };

        let Job { task, trial } = result.job;
        let has_failed = summary.verdict == Verdict::Failed;
        self.phase = match task {
            Task::Shrink if has_failed => conclude(Task::RecordFailure, trial),
            Task::RecordFailure if has_failed => Phase::Done(Report::Failed(Counterexample {
                trial,
                transcript: result.transcript,
                digest: summary.digest(),
            })),
            Task::RecordExample if !has_failed => {
                Phase::Done(self.report_totals((trial, result.transcript)))
            }
            // The fresh program disagrees with the one that ran the trial first.
            _ => Phase::Done(Report::NotRepeatable(trial)),
        };
    }

    /// Returns the current activity.
    pub fn progress(&self) -> Progress {
        match (&self.phase, self.trials.get(self.done)) {
            (Phase::Testing, Some(trial)) => Progress::Testing {
                origin: trial.origin.clone(),
                done: self.done,
                total: self.trials.len(),
            },
            // `done` stops short of the end only if a trial has failed.
            (Phase::Concluding(_), Some(_)) => Progress::Shrinking,
            _ => Progress::Finishing,
        }
    }

    /// Returns the results of the stage's scenarios so far. Runs after the first failure do not
    /// count, even if they have finished.
    pub fn scenarios(&self) -> Vec<ScenarioResult> {
        let counted = self.results.iter().take(self.done + 1).flatten();
        let mut results = Vec::new();
        for scenario in SCENARIOS
            .iter()
            .filter(|scenario| scenario.first_stage <= self.stage)
        {
            let key = scenario.key;
            let origin = Origin::Scenario(key.to_owned());
            let result = counted
                .clone()
                .find(|result| result.job.trial.origin == origin);
            let verdict = result.and_then(|result| Some(result.summary.as_ref().ok()?.verdict));
            results.push(ScenarioResult { key, verdict });
        }
        results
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
        let result = self.aborted.as_ref()?;
        let replay = Replay::new(result.job.trial.clone(), result.transcript.clone(), name).ok()?;
        // The error may have another cause than a missing reply, such as a malformed one.
        if replay.failure.as_ref()?.problem != Problem::Error(CallError::Crash(Crash::Aborted)) {
            return None;
        }
        Some(replay)
    }

    /// Performs all jobs on this thread. `launch` starts a program, and is told whether it is for a
    /// job that [needs isolation](Job::needs_isolation).
    pub fn run(
        mut self,
        mut launch: impl FnMut(bool) -> Result<Rc<dyn Program>, ProgramError>,
    ) -> Report {
        let is_isolated = false;
        let mut program = launch(is_isolated);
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

    fn next_test(&mut self) -> Option<Job> {
        // Only an earlier trial could still take the place of a known failure.
        if self.results[self.done..]
            .iter()
            .flatten()
            .any(JobResult::ends_tests)
        {
            return None;
        }

        let position = self.results.len();
        let trial = self.trials.get(position)?.clone();
        self.results.push(None);
        Some(Job {
            task: Task::Test(position),
            trial,
        })
    }

    fn finish_test(&mut self, position: usize, result: JobResult) {
        // Later trials may still have been running when an earlier one failed.
        if !matches!(self.phase, Phase::Testing) {
            return;
        }
        let Some(slot) = self.results.get_mut(position) else {
            return;
        };
        *slot = Some(result);

        // Results count in the order of the trials, whatever the order of their arrival.
        while let Some(Some(result)) = self.results.get(self.done) {
            if result.ends_tests() {
                return self.end_tests(result.clone());
            }
            self.done += 1;
        }
        if self.done == self.trials.len() {
            self.phase = conclude(Task::RecordExample, self.example());
        }
    }

    /// Moves on from the first trial that has failed or has had an error.
    fn end_tests(&mut self, result: JobResult) {
        if let Err(error) = &result.summary {
            return self.abort(error.clone(), result);
        }
        let trial = result.job.trial;
        self.phase = match trial.origin {
            Origin::Seed(_) => conclude(Task::Shrink, trial),
            // A hand-written scenario is short already.
            Origin::Scenario(_) => conclude(Task::RecordFailure, trial),
        };
    }

    fn abort(&mut self, error: ProgramError, result: JobResult) {
        self.aborted = Some(result);
        self.phase = Phase::Done(Report::Error(error));
    }

    /// Returns the result of each of the stage's own trials, with the summary of its last run.
    fn finished_tests(&self) -> impl Iterator<Item = (&JobResult, Summary)> {
        assert_eq!(self.done, self.trials.len(), "a trial is unfinished");
        self.results[self.retried..]
            .iter()
            .flatten()
            .filter_map(|result| Some((result, *result.summary.as_ref().ok()?)))
    }

    fn verdicts(&self) -> VerdictCounts {
        let mut verdicts = VerdictCounts::default();
        for (_, summary) in self.finished_tests() {
            verdicts.add(summary.verdict);
        }
        verdicts
    }

    /// Returns the trial of [`Totals::example`].
    fn example(&self) -> Trial {
        if self.verdicts().verdict() == Verdict::Passed {
            if let Some((note, trial)) = self.notes().pop_first()
                && note.has_steps()
            {
                return trial;
            }
        } else if let Some((result, _)) = self
            .finished_tests()
            .find(|(_, summary)| summary.verdict == Verdict::Inconclusive)
        {
            return result.job.trial.clone();
        }
        Trial::example(self.stage)
    }

    fn notes(&self) -> BTreeMap<Note, Trial> {
        let mut notes = BTreeMap::new();
        for (result, _) in self.finished_tests() {
            for &note in &result.notes {
                notes
                    .entry(note)
                    .or_insert_with(|| result.job.trial.clone());
            }
        }
        notes
    }

    fn report_totals(&self, example: (Trial, Transcript)) -> Report {
        let mut totals = Totals {
            stage: self.stage,
            verdicts: self.verdicts(),
            scenarios: 0,
            seeds: 0,
            replaced: 0,
            calls: 0,
            digest: 0,
            notes: self.notes(),
            inconclusive_scenarios: Vec::new(),
            example,
        };

        let mut digests = Vec::new();
        for (result, last) in self.finished_tests() {
            let trial = &result.job.trial;
            // No trial has failed, so a verdict other than a pass is inconclusive.
            match (&trial.origin, last.verdict) {
                (Origin::Scenario(_), Verdict::Passed) => totals.scenarios += 1,
                (Origin::Scenario(_), _) => totals.inconclusive_scenarios.push(trial.clone()),
                (Origin::Seed(_), Verdict::Passed) => totals.seeds += 1,
                (Origin::Seed(_), _) => {}
            }
            totals.replaced += result.replaced.len() as u64;
            for summary in result.replaced.iter().chain([&last]) {
                totals.calls += u64::from(summary.calls);
                digests.push(summary.digest());
            }
        }
        totals.digest = Rng::new(&digests).bits();

        match totals.verdicts.verdict() {
            Verdict::Passed => Report::Passed(totals),
            Verdict::Inconclusive => Report::Inconclusive(totals),
            Verdict::Failed => unreachable!("a failed trial ends the tests"),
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
    fn ends_tests(&self) -> bool {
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

    fn digest(self) -> u64 {
        u64::from(self.digest[0]) << 32 | u64::from(self.digest[1])
    }
}

fn conclude(task: Task, trial: Trial) -> Phase {
    Phase::Concluding(Some(Job { task, trial }))
}
