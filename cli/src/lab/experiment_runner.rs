//! Runs the simulations of an experiment on all CPU cores.

use std::sync::{Mutex, MutexGuard, PoisonError};

use indicatif::ProgressBar;
use raftworks_labs::experiment::{
    Experiment, Probe, Series, SeriesResults, TrialCache, TrialSource,
};

use crate::diagnostic::with_help;
use crate::progress::bar;

/// The maximum number of runs at a time. More are probably a typo.
const MAX_RUNS: u64 = 500_000;

/// Runs an experiment to its end and returns its report.
pub(super) fn run_experiment<E: Experiment>(experiment: &E) -> Result<E::Report, String> {
    let mut runner = ThreadRunner::default();
    let report = experiment.evaluate(&mut runner);
    match runner.error {
        Some(error) => Err(error),
        None => report.ok_or_else(|| "these settings do not give a valid scenario".to_owned()),
    }
}

/// A [`TrialSource`] that blocks until all requested trials have finished.
#[derive(Default)]
struct ThreadRunner {
    cache: Mutex<TrialCache>,
    /// The first error. After it, no more trials run and results stay incomplete.
    error: Option<String>,
}

impl TrialSource for ThreadRunner {
    fn results(&mut self, series: &[Series]) -> Vec<SeriesResults> {
        if self.error.is_none() {
            self.error = self.run(series).err();
        }
        lock(&self.cache).results(series)
    }
}

impl ThreadRunner {
    fn run(&self, series: &[Series]) -> Result<(), String> {
        check_size(series)?;
        let progress = {
            let mut cache = lock(&self.cache);
            cache.clear_requests();
            cache.results(series);
            cache.progress()
        };
        let bar = bar(progress.total, progress.finished);
        std::thread::scope(|scope| {
            for _ in 0..raftworks_harness::Pool::default().threads {
                scope.spawn(|| self.drain_queue(&bar));
            }
        });
        bar.finish_and_clear();
        Ok(())
    }

    fn drain_queue(&self, bar: &ProgressBar) {
        loop {
            let Some(batch) = lock(&self.cache).next_batch(1) else {
                return;
            };
            let results = batch.run();
            lock(&self.cache).record(results);
            bar.inc(1);
        }
    }
}

fn check_size(series: &[Series]) -> Result<(), String> {
    // Explaining a result repeats runs that were already within the limit.
    let runs = series
        .iter()
        .filter(|series| series.probe != Probe::Milestones)
        .map(Series::trial_count)
        .fold(0, u64::saturating_add);
    if runs > MAX_RUNS {
        let problem = format!("{runs} runs exceed the limit of {MAX_RUNS}");
        return Err(with_help(&problem, "use fewer --seeds"));
    }
    Ok(())
}

/// Locks a mutex. A panic in another thread is propagated when that thread is joined.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
