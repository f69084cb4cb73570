//! Runs the simulations of an experiment on all CPU cores. The `--cache` option saves each result
//! to a file, so that an interrupted command can resume and several machines can share the work.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use indicatif::ProgressBar;
use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::{
    BatchResults, Experiment, Probe, Series, SeriesResults, TrialCache, TrialSource,
};
use raftworks_sim::trace::engine_digest;
use serde_json::{Value, json};

use crate::diagnostic::with_help;
use crate::fuzz::{bar, cpu_count};
use crate::input::fingerprint;
use crate::json_lines::{LineReader, LineWriter};

/// The maximum number of new runs at a time. More are probably a typo.
const MAX_RUNS: u64 = 500_000;

/// The `--metric` option.
#[derive(Args)]
pub(super) struct MetricArgument {
    /// Metric to measure
    #[arg(long, value_parser = metric_parser(), default_value = "failover")]
    pub(super) metric: Metric,
}

/// The `--cache` option.
#[derive(Args, Default)]
pub(super) struct CacheArgument {
    /// Save each run's result to this file, and skip runs that it already contains
    #[arg(long, value_name = "FILE")]
    cache: Option<PathBuf>,
}

fn metric_parser() -> impl TypedValueParser<Value = Metric> {
    let find = |name: String| Metric::ALL.into_iter().find(|it| it.name() == name);
    PossibleValuesParser::new(Metric::ALL.map(Metric::name))
        .try_map(move |name| find(name).ok_or("unknown metric"))
}

/// Runs an experiment to its end and returns its report.
pub(super) fn run_experiment<E: Experiment>(
    experiment: &E,
    cache: &CacheArgument,
) -> Result<E::Report, String> {
    let mut runner = ThreadRunner {
        cache: Mutex::default(),
        file: cache.cache.as_deref().map(CacheFile::open).transpose()?,
        error: None,
    };
    let report = experiment.evaluate(&mut runner);
    match runner.error {
        Some(error) => Err(error),
        None => report.ok_or_else(|| "these settings do not give a valid scenario".to_owned()),
    }
}

/// A [`TrialSource`] that blocks until all requested trials have finished.
struct ThreadRunner {
    cache: Mutex<TrialCache>,
    file: Option<CacheFile>,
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
        self.check_size(series)?;
        let progress = {
            let mut cache = lock(&self.cache);
            cache.clear_requests();
            cache.results(series);
            cache.progress()
        };
        let bar = bar(progress.total, progress.finished);
        let result = std::thread::scope(|scope| {
            let threads: Vec<_> = (0..cpu_count())
                .map(|_| scope.spawn(|| self.drain_queue(&bar)))
                .collect();
            threads.into_iter().try_for_each(|thread| {
                thread
                    .join()
                    .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
            })
        });
        bar.finish_and_clear();
        result
    }

    fn check_size(&self, series: &[Series]) -> Result<(), String> {
        // Explaining a result repeats runs that were already within the limit.
        let runs = series
            .iter()
            .filter(|it| it.probe != Probe::Milestones)
            .map(Series::trial_count)
            .fold(0, u64::saturating_add);
        let saved = self.file.as_ref().map_or(0, |file| file.saved.len() as u64);
        if runs.saturating_sub(saved) > MAX_RUNS {
            return Err(with_help(
                &format!("{runs} runs exceed the limit of {MAX_RUNS}"),
                "use fewer --seeds, or split them across several commands with --cache",
            ));
        }
        Ok(())
    }

    fn drain_queue(&self, bar: &ProgressBar) -> Result<(), String> {
        loop {
            let Some(batch) = lock(&self.cache).next_batch(1) else {
                return Ok(());
            };
            let results = match (&self.file, batch.trials.probe) {
                (Some(file), Probe::Metric(metric)) => {
                    let series = &batch.trials;
                    let experiment = fingerprint(&format!(
                        "{} {metric:?} {}",
                        engine_digest(),
                        series.scenario
                    ));
                    let trials = series.seeds.clone().map(|seed| {
                        let values = file.get_or_run((experiment, seed), || {
                            metric.measure(&series.scenario, seed)
                        })?;
                        Ok((seed, values))
                    });
                    BatchResults {
                        series_id: batch.series_id,
                        trials: trials.collect::<Result<_, String>>()?,
                    }
                }
                _ => batch.run(),
            };
            lock(&self.cache).record(results);
            bar.inc(1);
        }
    }
}

/// Locks a mutex. A panic in another thread is propagated when that thread is joined.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The fingerprint of the simulator version, metric and scenario, and the seed.
type TrialKey = (u64, u64);

/// The file behind `--cache`, which has one JSON line for each trial of a metric.
struct CacheFile {
    /// The trials that the file had when it was opened.
    saved: BTreeMap<TrialKey, Vec<f64>>,
    writer: Mutex<LineWriter>,
}

impl CacheFile {
    fn open(path: &Path) -> Result<CacheFile, String> {
        let mut saved = BTreeMap::new();
        if path.exists() {
            let mut lines = LineReader::open(path)?;
            while let Some(line) = lines.next_ignoring_truncation()? {
                let (key, values) = parse_entry(&line).ok_or_else(|| {
                    lines.error(
                        "invalid cache entry: the line was edited or was not written by --cache",
                    )
                })?;
                saved.insert(key, values);
            }
        }
        Ok(CacheFile {
            saved,
            writer: Mutex::new(LineWriter::open(path, true)?),
        })
    }

    /// Returns the saved values of a trial, or runs it and appends them.
    fn get_or_run(
        &self,
        key: TrialKey,
        run: impl FnOnce() -> Vec<f64>,
    ) -> Result<Vec<f64>, String> {
        if let Some(values) = self.saved.get(&key) {
            return Ok(values.clone());
        }
        let ((experiment, seed), values) = (key, run());
        // An infinite value is written as null.
        let entry = json!({
            "experiment": format!("{experiment:016x}"), "seed": seed, "values": values,
            "check": checksum(key, &values),
        });
        lock(&self.writer).write(&entry)?;
        Ok(values)
    }
}

fn parse_entry(entry: &Value) -> Option<(TrialKey, Vec<f64>)> {
    let experiment = u64::from_str_radix(entry["experiment"].as_str()?, 16).ok()?;
    let values = entry["values"].as_array()?.iter().map(|value| match value {
        Value::Null => Some(f64::INFINITY),
        number => number.as_f64(),
    });
    let values: Vec<f64> = values.collect::<Option<_>>()?;
    let key = (experiment, entry["seed"].as_u64()?);
    (entry["check"].as_str()? == checksum(key, &values)).then_some((key, values))
}

/// Returns the checksum of a cache entry. It covers values to three decimal places.
fn checksum((experiment, seed): TrialKey, values: &[f64]) -> String {
    let text = format!("{experiment} {seed} {values:.3?}");
    format!("{:016x}", fingerprint(&text))
}
