//! `raftworks fuzz`: searches for failures by simulating many random seeds in parallel. Results are
//! written in chunks, so the search can be split across machines, interrupted, resumed and merged.
//!
//! `run_seed` runs one seed, `result_file` defines the result format, and `chunks` groups
//! the results.

mod chunks;
pub(crate) mod result_file;
pub(crate) mod run_seed;
pub(crate) mod seeds;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use clap::Args;
use indicatif::{ProgressBar, ProgressStyle};
use raftworks_sim::fuzz::shrink::ShrinkTarget;
use result_file::FuzzTotals;
use run_seed::{FuzzFailure, FuzzSource};
use seeds::{SeedRange, parse_seeds};

use crate::check::counted;
use crate::input::io_error;
use crate::json_lines::LineWriter;
use crate::output::{print, print_json, status, success_if, verdict, warning};
use crate::shrink;

#[derive(Args)]
pub(crate) struct FuzzArguments {
    /// Scenario to run with each seed [default: a random scenario per seed]
    file: Option<PathBuf>,
    /// Seed range, end exclusive, e.g. 0..1000
    #[arg(long, value_name = "RANGE", value_parser = parse_seeds)]
    seeds: SeedRange,
    #[command(flatten)]
    what: run_seed::SourceArguments,
    /// Number of threads [default: one per CPU core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,
    /// Number of seeds per line of --json-lines
    #[arg(long, value_name = "N", default_value_t = 1000, value_parser = clap::value_parser!(u64).range(1..))]
    chunk: u64,
    /// Write results to a JSON Lines file, for merge and --resume
    #[arg(long, value_name = "FILE")]
    json_lines: Option<PathBuf>,
    /// Skip the seeds that are already in the --json-lines file
    #[arg(long, requires = "json_lines")]
    resume: bool,
    /// Shrink the first failure of each kind and save it in this directory
    #[arg(long, value_name = "DIR")]
    shrink: Option<PathBuf>,
    /// Print how often each message, fault and check occurred
    #[arg(long)]
    coverage: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &FuzzArguments) -> Result<u8, String> {
    let source = Arc::new(arguments.what.source(arguments.file.as_deref())?);
    let mut totals = FuzzTotals::default();
    let results = arguments.json_lines.as_ref();
    if let Some(path) = results.filter(|path| arguments.resume && path.exists()) {
        for record in result_file::read(path)? {
            totals.add(&record, &path.display().to_string())?;
        }
        totals.check_source(&source.name())?;
    }
    totals.warn_of_seeds_outside(arguments.seeds);
    let completed = totals.seeds;
    let remaining = arguments.seeds.without(&totals.ranges());
    let mut writer = match &arguments.json_lines {
        Some(path) => Some(LineWriter::open(path, arguments.resume)?),
        None => None,
    };
    let stop = interrupt_flag();
    let threads = arguments.threads.map_or_else(cpu_count, usize::from);
    let bar = bar(arguments.seeds.count(), completed);
    let start = Instant::now();
    let events_before = totals.events;
    let search = chunks::Search {
        source: &source,
        threads,
        chunk_size: arguments.chunk,
        stop: &stop,
        bar: &bar,
    };
    search.run(remaining, |record| {
        bar.set_message(failure_count(totals.failures.len() + record.failures.len()));
        if let Some(writer) = &mut writer {
            writer.write(&record.to_json())?;
        }
        totals.add(record, "this run")
    })?;
    bar.finish_and_clear();
    let throughput = Throughput {
        seeds: totals.seeds - completed,
        events: totals.events - events_before,
        elapsed: start.elapsed(),
        threads,
    };
    if !arguments.json {
        print(&(totals.to_text(arguments.seeds, arguments.coverage) + &throughput.to_text()))?;
    }
    if let Some(dir) = &arguments.shrink {
        shrink_all(&source, &totals.failures, dir, &stop)?;
    }
    let nothing_checked = totals.nothing_checked(source.property());
    let passed = totals.failing == 0 && nothing_checked.is_none();
    if arguments.json {
        if let Some(reason) = &nothing_checked {
            status(&format!("FAILED: {reason}"));
        }
        print_json(&totals.to_json(arguments.seeds, passed, arguments.coverage))?;
        return Ok(success_if(passed));
    }
    verdict(
        passed,
        &nothing_checked.unwrap_or_else(|| totals.summary(arguments.seeds)),
    )
}

/// Returns the number of CPU cores.
pub(crate) fn cpu_count() -> usize {
    raftworks_harness::Pool::default().threads
}

/// Returns a flag that the first Ctrl-C sets. A second Ctrl-C exits immediately.
pub(crate) fn interrupt_flag() -> Arc<AtomicBool> {
    let stop = Arc::new(AtomicBool::new(false));
    let handler_flag = Arc::clone(&stop);
    // If the handler cannot be installed, Ctrl-C keeps its default behavior.
    let _ = ctrlc::set_handler(move || {
        if handler_flag.swap(true, Ordering::Relaxed) {
            std::process::exit(130);
        }
    });
    stop
}

/// Creates a progress bar, which is hidden unless standard error is a terminal.
pub(crate) fn bar(runs: u64, completed: u64) -> ProgressBar {
    let style = "{bar:30} {pos}/{len} runs, {per_sec}, {eta} left {msg}";
    let style = ProgressStyle::with_template(style);
    let bar = ProgressBar::new(runs).with_position(completed);
    bar.reset_eta();
    bar.with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
}

fn failure_count(count: usize) -> String {
    if count == 0 {
        String::new()
    } else {
        counted(count, "failure")
    }
}

/// Shrinks the first failure of each kind and writes the scenarios to `dir`.
fn shrink_all(
    source: &FuzzSource,
    failures: &[FuzzFailure],
    dir: &Path,
    stop: &AtomicBool,
) -> Result<(), String> {
    std::fs::create_dir_all(dir).map_err(|error| io_error("write", dir, &error))?;
    let mut kinds: Vec<&str> = Vec::new();
    for failure in failures {
        if kinds.contains(&failure.property.as_str()) || stop.load(Ordering::Relaxed) {
            continue;
        }
        kinds.push(&failure.property);
        let scenario = source.scenario(failure.seed);
        let target = ShrinkTarget::from_name(&failure.property);
        let Some(shrunk) = shrink::shrink(&scenario, failure.seed, target, shrink::MAX_RUNS, stop)
        else {
            let reason = match target {
                Some(_) => "its scenario does not reproduce the failure when saved as text",
                None => "it violates no property",
            };
            warning(&format!("cannot shrink seed {}: {reason}", failure.seed));
            continue;
        };
        let kind = failure
            .property
            .to_lowercase()
            .replace(|c: char| !c.is_alphanumeric(), "-");
        let path = dir.join(format!("{kind}-{}.raft", failure.seed));
        std::fs::write(&path, shrunk.text()).map_err(|error| io_error("write", &path, &error))?;
        let summary = shrunk.summary().replace('\n', "\n    ");
        status(&format!("wrote {}\n    {summary}", path.display()));
    }
    Ok(())
}

/// The throughput of this invocation.
struct Throughput {
    seeds: u64,
    events: u64,
    elapsed: Duration,
    threads: usize,
}

impl Throughput {
    fn to_text(&self) -> String {
        let ms = self.elapsed.as_millis().max(1) as u64;
        let per_second = |count: u64| count.saturating_mul(1000) / ms;
        format!(
            "{} seeds/s, {} events/s on {}, {}.{} s elapsed\n",
            per_second(self.seeds),
            per_second(self.events),
            counted(self.threads, "thread"),
            ms / 1000,
            ms % 1000 / 100
        )
    }
}
