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

mod job;
mod report;

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

pub use job::{Job, JobResult};
use job::{Summary, Task};
use raftworks_fuzz::{Verdict, VerdictCounts};
pub use report::{Counterexample, Progress, Report, ScenarioResult, Totals};

use crate::api::{CallError, Crash};
use crate::check::{Note, Problem};
use crate::program::{Program, ProgramError, Transcript};
use crate::random::Rng;
use crate::run::Replay;
use crate::stage::Stage;
use crate::trial::{Origin, SCENARIOS, Trial};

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
        SCENARIOS
            .iter()
            .filter(|scenario| scenario.first_stage <= self.stage)
            .map(|scenario| ScenarioResult {
                key: scenario.key,
                verdict: self.scenario_verdict(scenario.key),
            })
            .collect()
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

    fn scenario_verdict(&self, key: &str) -> Option<Verdict> {
        let origin = Origin::Scenario(key.to_owned());
        // `done` does not include the trial that has ended the tests.
        let result = self
            .results
            .iter()
            .take(self.done + 1)
            .flatten()
            .find(|result| result.job.trial.origin == origin)?;
        Some(result.summary.as_ref().ok()?.verdict)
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
        let trial = if self.verdicts().verdict() == Verdict::Passed {
            self.trial_of_first_note()
        } else {
            self.first_inconclusive_trial()
        };
        trial.unwrap_or_else(|| Trial::example(self.stage))
    }

    /// Returns `None` if there is no note, or if the first cannot be explained step by step.
    fn trial_of_first_note(&self) -> Option<Trial> {
        let (note, trial) = self.notes().pop_first()?;
        note.has_steps().then_some(trial)
    }

    fn first_inconclusive_trial(&self) -> Option<Trial> {
        self.finished_tests()
            .find(|(_, summary)| summary.verdict == Verdict::Inconclusive)
            .map(|(result, _)| result.job.trial.clone())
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

fn conclude(task: Task, trial: Trial) -> Phase {
    Phase::Concluding(Some(Job { task, trial }))
}
