//! Runs the simulations of an experiment on all CPU cores.

use std::ops::ControlFlow;

use raftworks_harness::Pool;
use raftworks_labs::experiment::outage::MAX_EVENTS;
use raftworks_labs::experiment::{Runner, Series, Trial};
use raftworks_sim::Time;

use crate::diagnostic::with_help;
use crate::progress::bar;
use crate::run_length;

/// The maximum number of runs at a time. More are probably a typo.
const MAX_RUNS: u64 = 500_000;

/// Runs an experiment, and returns the trials of each series.
pub(super) fn run_experiment(series: &[Series]) -> Result<Vec<Vec<Trial>>, String> {
    check_size(series)?;
    let mut runner = Runner::new(series);
    let jobs: Vec<_> = std::iter::from_fn(|| runner.next_job()).collect();

    let bar = bar(series.iter().map(Series::trial_count).sum(), 0);
    let finished = Pool::default().run(
        jobs,
        |(number, batch): (usize, Series)| (number, batch.run()),
        |_, (number, trials): (usize, Vec<Trial>)| {
            bar.inc(trials.len() as u64);
            runner.record(number, trials);
            ControlFlow::Continue(())
        },
    );
    bar.finish_and_clear();

    finished.map_err(|hang| hang.to_string())?;
    Ok(runner.into_results())
}

/// Fails if one of `trials` ended at the limit on its events, because a later fault would be missed.
pub(super) fn check_complete(trials: &[Trial]) -> Result<(), String> {
    match trials.iter().find_map(|trial| trial.event_limit_at_us) {
        Some(us) => Err(run_length::error(MAX_EVENTS, Time(us))),
        None => Ok(()),
    }
}

fn check_size(series: &[Series]) -> Result<(), String> {
    let runs = series
        .iter()
        .map(Series::trial_count)
        .fold(0, u64::saturating_add);
    if runs > MAX_RUNS {
        let problem = format!("{runs} runs exceed the limit of {MAX_RUNS}");
        return Err(with_help(&problem, "use fewer --seeds"));
    }
    Ok(())
}
