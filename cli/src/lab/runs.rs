//! Runs an experiment on all CPU cores. Results are cached by scenario and seed, so that a search
//! can revisit a setting and several machines can share the work.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use raftworks_labs::experiment::critical_path::{self, Limit, Spent};
use raftworks_labs::experiment::metric::{MEASURES, Measure};
use raftworks_labs::experiment::statistics::Sample;
use raftworks_sim::Scenario;
use raftworks_sim::trace::engine;
use serde_json::{Value, json};

use crate::diagnostic::with_help;
use crate::fuzz::seeds::Seeds;
use crate::fuzz::{bar, cores};
use crate::input::fingerprint;
use crate::lines::{LineWriter, Lines};

/// The maximum number of new runs per command. More than this is probably a typing error.
const MOST_RUNS: u64 = 500_000;

/// The `--metric` option.
#[derive(Args)]
pub(super) struct MetricArgument {
    /// Metric to measure
    #[arg(long, value_parser = measures(), default_value = "failover")]
    pub(super) metric: Measure,
}

/// The `--cache` option.
#[derive(Args)]
pub(super) struct CacheArgument {
    /// Save each run's result to this file, and skip runs that it already contains
    #[arg(long, value_name = "FILE")]
    cache: Option<PathBuf>,
}

fn measures() -> impl TypedValueParser<Value = Measure> {
    let known = |name: String| MEASURES.into_iter().find(|it| it.0 == name);
    PossibleValuesParser::new(MEASURES.map(|it| it.0))
        .map(move |name| known(name).map_or(Measure::WithoutLeader, |it| it.1))
}

/// An experiment's fingerprint and a seed.
type Key = (u64, u64);

/// The results of all runs so far.
pub(super) struct Runs {
    measure: Measure,
    pub(super) seeds: Seeds,
    known: BTreeMap<Key, Vec<f64>>,
    file: Option<Mutex<LineWriter>>,
}

impl Runs {
    /// Loads the cache file, if there is one.
    pub(super) fn new(
        measure: Measure,
        seeds: Seeds,
        arguments: &CacheArgument,
    ) -> Result<Runs, String> {
        let mut runs = Runs {
            measure,
            seeds,
            known: BTreeMap::new(),
            file: None,
        };
        if let Some(path) = &arguments.cache {
            if path.exists() {
                runs.known = read(path)?;
            }
            runs.file = Some(Mutex::new(LineWriter::open(path, true)?));
        }
        Ok(runs)
    }

    /// Returns one sample per scenario, running the seeds that are not cached.
    pub(super) fn of(&mut self, scenarios: &[Arc<Scenario>]) -> Result<Vec<Sample>, String> {
        let (engine, measure) = (engine(), self.measure);
        let experiment = |it: &Arc<Scenario>| fingerprint(&format!("{engine} {measure:?} {it}"));
        let experiments: Vec<u64> = scenarios.iter().map(experiment).collect();
        let all = self.seeds.count().saturating_mul(scenarios.len() as u64);
        if all.saturating_sub(self.known.len() as u64) > MOST_RUNS {
            return Err(with_help(
                &format!("{all} runs exceed the limit of {MOST_RUNS}"),
                "use fewer --seeds, or split them across several commands with --cache",
            ));
        }
        let seeds = self.seeds.from..self.seeds.to;
        let places = 0..scenarios.len();
        let open = places.flat_map(|place| seeds.clone().map(move |seed| (place, seed)));
        let open =
            open.filter(|(place, seed)| !self.known.contains_key(&(experiments[*place], *seed)));
        let open: Vec<(usize, u64)> = open.collect();
        let progress = bar(all, all - open.len() as u64);
        let found = each(open.len() as u64, |number| -> Result<_, String> {
            let (place, seed) = open[number as usize];
            let values = measure.of_run(&scenarios[place], seed);
            let key = (experiments[place], seed);
            self.write(key, &values)?;
            progress.inc(1);
            Ok((key, values))
        });
        progress.finish_and_clear();
        for found in found {
            let (key, values) = found?;
            self.known.insert(key, values);
        }
        let sample = |experiment: &u64| {
            let values = seeds
                .clone()
                .filter_map(|seed| self.known.get(&(*experiment, seed)));
            Sample::of_runs(values.map(|values| values.iter().copied()))
        };
        Ok(experiments.iter().map(sample).collect())
    }

    /// Finds the latency or throughput bottleneck, from the first few seeds.
    pub(super) fn limit(&self, scenario: &Arc<Scenario>) -> Option<Limit> {
        if !matches!(self.measure, Measure::Latency | Measure::Throughput) {
            return None;
        }
        let count = self.seeds.count().min(critical_path::RUNS);
        let spent = each(count, |run| {
            critical_path::of_run(scenario, self.seeds.from + run)
        });
        Spent::sum(spent).limit(self.measure)
    }

    fn write(&self, (experiment, seed): Key, values: &[f64]) -> Result<(), String> {
        let Some(file) = &self.file else {
            return Ok(());
        };
        // An infinite value is written as null.
        let line = json!({
            "experiment": format!("{experiment:016x}"), "seed": seed, "values": values,
            "check": check((experiment, seed), values),
        });
        let mut file = file.lock().unwrap_or_else(PoisonError::into_inner);
        file.write(&line)
    }
}

/// Returns the checksum of a cache line. It covers values to three decimal places.
fn check((experiment, seed): Key, values: &[f64]) -> String {
    let line = format!("{experiment} {seed} {values:.3?}");
    format!("{:016x}", fingerprint(&line))
}

fn read(path: &Path) -> Result<BTreeMap<Key, Vec<f64>>, String> {
    let (mut lines, mut known) = (Lines::open(path)?, BTreeMap::new());
    while let Some(line) = lines.next_or_cut()? {
        let (key, values) = run_of(&line).ok_or_else(|| {
            lines.error("invalid cache entry: the line was edited or was not written by --cache")
        })?;
        known.insert(key, values);
    }
    Ok(known)
}

fn run_of(line: &Value) -> Option<(Key, Vec<f64>)> {
    let experiment = u64::from_str_radix(line["experiment"].as_str()?, 16).ok()?;
    let values = line["values"].as_array()?.iter();
    let values = values.map(|value| match value {
        Value::Null => Some(f64::INFINITY),
        number => number.as_f64(),
    });
    let values: Vec<f64> = values.collect::<Option<_>>()?;
    let key = (experiment, line["seed"].as_u64()?);
    (line["check"].as_str()? == check(key, &values)).then_some((key, values))
}

/// Maps `0..count` in parallel and returns the results in order.
pub(super) fn each<T: Send>(count: u64, one: impl Fn(u64) -> T + Sync) -> Vec<T> {
    let next = AtomicU64::new(0);
    let work = || {
        let take = || Some(next.fetch_add(1, Ordering::Relaxed)).filter(|it| *it < count);
        let done = std::iter::from_fn(take).map(|number| (number, one(number)));
        done.collect::<Vec<(u64, T)>>()
    };
    let mut all = std::thread::scope(|scope| {
        let others: Vec<_> = (1..cores()).map(|_| scope.spawn(work)).collect();
        let mut all = work();
        for other in others {
            all.extend(
                other
                    .join()
                    .unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
            );
        }
        all
    });
    all.sort_by_key(|(number, _)| *number);
    all.into_iter().map(|(_, it)| it).collect()
}
