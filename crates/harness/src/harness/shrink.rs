//! Shrinks a failing run within the limits on time and runs.

use std::io::{self, Write as _};
use std::ops::{ControlFlow, Range};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use raftworks_fuzz::external;
use raftworks_fuzz::shrink::{ShrinkTarget, Shrinker};
use raftworks_scenario::Scenario;

use super::Harness;
use crate::report::Report;
use crate::sync::lock;
use crate::trial::Trial;

/// The number of steps above which a search looks for a failure that shrinks further.
const SHORT_SCENARIO_STEPS: usize = 10;
/// How far beyond the failing seed to look for a failure that shrinks further.
const EXTRA_SEEDS: u64 = 2_000;
/// The maximum number of failures from those seeds that are shrunk.
const EXTRA_FAILURES: usize = 3;
/// The default time limit of shrinking.
const SHRINK_TIME: Duration = Duration::from_secs(30);
/// The default time limit while shrinking makes progress.
const EXTENDED_SHRINK_TIME: Duration = Duration::from_secs(120);
/// The number of runs for which the removal of a step counts as progress.
const PROGRESS_RUNS: u64 = 100;
/// The real time between two lines about the progress of shrinking.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);

struct Smallest {
    scenario: Arc<Scenario>,
    /// Whether the shrinker has run to its end.
    is_minimal: bool,
}

pub(super) struct Shrunk {
    /// The run of the smallest scenario.
    pub(super) trial: Trial,
    original_seed: u64,
    pub(super) original_steps: usize,
    is_minimal: bool,
}

impl Shrunk {
    fn steps(&self) -> usize {
        self.trial.scenario.steps.len()
    }
}

impl Harness {
    /// Shrinks `trial`. Greedy shrinking can get stuck on a long scenario, so a search then tries
    /// the next failures of the same kind too.
    pub(super) fn find_shortest(
        &self,
        trial: &Trial,
        failure: &external::Failure,
        report: &mut Report,
    ) -> Option<Shrunk> {
        let start = Instant::now();
        let seed = trial.result.seed;
        let mut best = self.shrink_trial(trial, failure, start)?;

        let mut seeds = seed.saturating_add(1)..seed.saturating_add(EXTRA_SEEDS);
        // A scenario that the user gave must not be replaced by a random one.
        let is_search = report.is_search();
        for _ in 0..EXTRA_FAILURES {
            // If shrinking ran out of time, it would do so for the next failure too.
            let is_stuck = best.is_minimal && best.steps() > SHORT_SCENARIO_STEPS;
            if !is_search || !is_stuck {
                break;
            }

            let Some(next) = self.next_failure(seeds.clone(), failure, start) else {
                break;
            };
            seeds.start = next.result.seed + 1;
            if let Some(shrunk) = self.shrink_trial(&next, failure, start)
                && shrunk.steps() < best.steps()
            {
                best = shrunk;
            }
        }

        if best.original_seed != seed {
            report.notes.push(format!(
                "The scenario comes from seed {}, which has the same kind of failure as seed {seed} \
                 and shrinks further.",
                best.original_seed
            ));
        }
        if !best.is_minimal {
            let note = "Shrinking stopped early, so the scenario may not be minimal.";
            report.notes.push(note.to_owned());
        }
        Some(best)
    }

    /// Returns the run of the lowest of `seeds` that has the same `failure`.
    fn next_failure(
        &self,
        seeds: Range<u64>,
        failure: &external::Failure,
        start: Instant,
    ) -> Option<Trial> {
        let harness = self.clone();
        let failure = failure.clone();
        let run = move |seed| {
            let outcome = harness.generate(seed);
            if !outcome.failure.as_ref()?.is_like(&failure) {
                return None;
            }
            Some(Trial::new(&outcome))
        };

        let mut found = None;
        // A hang only ends this extra search.
        _ = self.pool.run(seeds, run, |_, trial| {
            found = trial;
            if found.is_some() || self.must_stop_shrinking(start, SHRINK_TIME) {
                return ControlFlow::Break(());
            }
            ControlFlow::Continue(())
        });
        found
    }

    fn must_stop_shrinking(&self, start: Instant, default_limit: Duration) -> bool {
        self.is_stopped() || start.elapsed() >= self.shrink_time_limit.unwrap_or(default_limit)
    }

    /// Shrinks `trial`, if its `failure` can be shrunk. The time limit counts from `start`.
    fn shrink_trial(
        &self,
        trial: &Trial,
        failure: &external::Failure,
        start: Instant,
    ) -> Option<Shrunk> {
        let smallest =
            self.shrink_on_worker(&trial.scenario, failure.kind.shrink_target()?, start)?;

        // The shrinker keeps only the scenario, and a report needs its whole run.
        let shrunk = self.trial(&smallest.scenario).ok()?;
        if !shrunk.result.failure.as_ref()?.is_like(failure) {
            return None;
        }

        Some(Shrunk {
            trial: shrunk,
            original_seed: trial.result.seed,
            original_steps: trial.scenario.steps.len(),
            is_minimal: smallest.is_minimal,
        })
    }

    fn shrink_on_worker(
        &self,
        scenario: &Arc<Scenario>,
        target: ShrinkTarget,
        start: Instant,
    ) -> Option<Smallest> {
        // The worker publishes its progress, so that a candidate that hangs loses nothing.
        let smallest = Arc::new(Mutex::new(None));
        let published = Arc::clone(&smallest);
        let harness = self.clone();
        let scenario = Arc::clone(scenario);
        _ = self
            .pool
            .run_one(move || harness.run_shrinker(&scenario, target, start, &published));
        lock(&smallest).take()
    }

    fn run_shrinker(
        &self,
        scenario: &Arc<Scenario>,
        target: ShrinkTarget,
        start: Instant,
        smallest: &Mutex<Option<Smallest>>,
    ) {
        let publish = |best: &Arc<Scenario>, is_minimal: bool| {
            *lock(smallest) = Some(Smallest {
                scenario: Arc::clone(best),
                is_minimal,
            });
        };

        let seed = scenario.seed;
        let Some(mut shrinker) = Shrinker::with_filter(scenario, seed, target, self.filter.clone())
        else {
            return;
        };
        publish(shrinker.best(), shrinker.is_done());

        let mut reported_at = start;
        let mut progress_until = 0;
        while !shrinker.is_done() && shrinker.runs() < self.shrink_runs {
            let has_progress = shrinker.runs() < progress_until;
            let default_limit = if has_progress {
                EXTENDED_SHRINK_TIME
            } else {
                SHRINK_TIME
            };
            if self.must_stop_shrinking(start, default_limit) {
                break;
            }

            let steps_before = shrinker.best().steps.len();
            let is_done = shrinker.step(1);
            let steps = shrinker.best().steps.len();
            let runs = shrinker.runs();
            if steps < steps_before {
                progress_until = runs + PROGRESS_RUNS;
            }
            publish(shrinker.best(), is_done);

            if reported_at.elapsed() >= PROGRESS_INTERVAL {
                reported_at = Instant::now();
                // Unlike `eprintln!`, this shows during a test, and survives a closed pipe.
                _ = writeln!(
                    io::stderr(),
                    "shrinking seed {seed}: {runs} runs so far, steps left: {steps}"
                );
            }
        }

        // An unfinished shrinker may leave steps after the failure, which no run reaches.
        if !shrinker.is_done() {
            shrinker.truncate();
            publish(shrinker.best(), false);
        }
    }
}
