//! Runs the simulations of an experiment on all CPU cores.

use std::ops::ControlFlow;

use raftworks_harness::Pool;
use raftworks_labs::experiment::{
    Experiment, Probe, Series, SeriesResults, TrialBatch, TrialCache, TrialSource,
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
    cache: TrialCache,
    /// The first error. After it, no more trials run and results stay incomplete.
    error: Option<String>,
}

impl TrialSource for ThreadRunner {
    fn results(&mut self, series: &[Series]) -> Vec<SeriesResults> {
        if self.error.is_none() {
            self.error = self.run(series).err();
        }
        self.cache.results(series)
    }
}

impl ThreadRunner {
    fn run(&mut self, series: &[Series]) -> Result<(), String> {
        check_size(series)?;
        self.cache.clear_requests();
        for series in series {
            self.cache.request(series);
        }
        let progress = self.cache.progress();
        let bar = bar(progress.total, progress.finished);
        let batches: Vec<TrialBatch> = std::iter::from_fn(|| self.cache.next_batch(1)).collect();
        let perform = |batch: TrialBatch| batch.run();
        let finished = Pool::default().run(batches, perform, |_, results| {
            self.cache.record(results);
            bar.inc(1);
            ControlFlow::Continue(())
        });
        bar.finish_and_clear();
        finished.map_err(|hang| hang.to_string())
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
