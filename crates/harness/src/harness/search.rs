//! Runs a range of seeds in parallel, and decides when to stop.

use std::io::{self, Write as _};
use std::ops::{ControlFlow, Range};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use super::Harness;
use crate::report::Report;
use crate::trial::{SeedResult, Trial};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SearchGoal {
    FindFailure,
    CountFailures,
}

impl Harness {
    /// Runs seeds in parallel, and adds them to `report` in order, until the search must end.
    pub(super) fn search(&self, report: &mut Report, goal: SearchGoal) -> Result<(), String> {
        let seeds = self.seed_range()?;
        let seed_count = seeds.end - seeds.start;
        report.first_seed = Some(seeds.start);
        report.quota.minimum = Harness::MIN_DEFAULT_SEEDS.min(seed_count);

        let has_failure = Arc::new(AtomicBool::new(false));
        let run = {
            let harness = self.clone();
            let has_failure = Arc::clone(&has_failure);
            move |seed| harness.search_seed(seed, goal, &has_failure)
        };

        let start = Instant::now();
        let mut failed = None;
        let searched = self.pool.run(seeds, run, |_, (result, trial)| {
            report.add(&result);

            // A broken rule does not end a search for harm. Keep the first one, until a failure
            // that does end the search replaces it.
            let mut is_final = false;
            if goal == SearchGoal::FindFailure
                && let Some(failure) = &result.failure
            {
                is_final = self.stops_at(&failure.kind);
                let is_first = !has_failure.swap(true, Ordering::Relaxed);
                if is_first {
                    announce_broken_rule(&result);
                }
                if is_first || is_final {
                    failed = trial;
                }
            }

            let is_late = self.is_out_of_time(report.seeds(), start.elapsed());
            if is_final || is_late || self.is_stopped() {
                // A time limit is a planned end, but an interruption leaves the range unfinished.
                if self.seeds.is_some() && self.is_stopped() {
                    report.quota.missing = seed_count - report.seeds();
                }
                return ControlFlow::Break(());
            }
            ControlFlow::Continue(())
        });

        // The hung thread still holds its run, so the report needs a second one.
        if let Err(hang) = searched {
            let harness = self.clone();
            let seed = hang.job;
            let trial = self.replay_hang(hang, move || harness.run_seed(seed))?;
            report.add(&trial.result);
            failed = Some(trial);
        }

        if let Some(trial) = failed {
            self.investigate(&trial, report);
        }
        Ok(())
    }

    fn seed_range(&self) -> Result<Range<u64>, String> {
        let seeds = match (self.seeds.clone(), self.time_limit) {
            (Some(seeds), _) => seeds,
            (None, Some(_)) => 0..u64::MAX,
            (None, None) => Harness::DEFAULT_SEEDS,
        };
        if seeds.is_empty() {
            return Err(format!("the seed range {seeds:?} is empty"));
        }
        Ok(seeds)
    }

    /// Runs one seed of a search. `has_failure` tells whether an earlier seed is known to fail.
    fn search_seed(
        &self,
        seed: u64,
        goal: SearchGoal,
        has_failure: &AtomicBool,
    ) -> (SeedResult, Option<Trial>) {
        let outcome = self.generate(seed);

        // Copying a whole run is expensive, so keep it only if it may be investigated.
        let is_needed = goal == SearchGoal::FindFailure
            && outcome.failure.as_ref().is_some_and(|failure| {
                self.stops_at(&failure.kind) || !has_failure.load(Ordering::Relaxed)
            });
        let trial = is_needed.then(|| Trial::new(&outcome));
        (SeedResult::new(&outcome), trial)
    }

    /// Returns whether a search that has run this many `seeds` in the time `elapsed` must end.
    pub fn is_out_of_time(&self, seeds: u64, elapsed: Duration) -> bool {
        match self.time_limit {
            Some(limit) => elapsed >= limit,
            None if self.seeds.is_some() => false,
            None => seeds >= Harness::MIN_DEFAULT_SEEDS && elapsed >= Harness::DEFAULT_TIME_LIMIT,
        }
    }
}

fn announce_broken_rule(result: &SeedResult) {
    if let Some(announcement) = Harness::announcement(result) {
        // Unlike `eprintln!`, this shows during a test.
        _ = writeln!(io::stderr(), "{announcement}");
    }
}
