//! `raftworks fuzz`: searches for failures by simulating many random seeds in parallel. Results are
//! written in chunks, so the search can be split across machines, interrupted, resumed and merged.
//!
//! A *program* is another Raft implementation, named after `--`, that replaces `raftworks-core`
//! (the *core*).
//!
//! - `seeds`: ranges of seeds.
//! - `run_seed`, `core_run` and `failure`: run one seed.
//! - `setup` and `command_digest`: tell different searches apart.
//! - `chunks`, `result_file` and `totals`: group, store and add up the results.
//! - `shrink` and `shrink_all`: minimize failures.
//! - `program`: the parts for testing a program.

mod chunks;
mod command_digest;
mod core_run;
mod failure;
mod program;
mod result_file;
pub(crate) mod run_seed;
pub(crate) mod seeds;
mod setup;
pub(crate) mod shrink;
mod shrink_all;
pub(crate) mod totals;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use clap::Args;
use command_digest::CommandDigest;
use program::ProgramSearch;
use raftworks_fuzz::Verdict;
use raftworks_harness::{Harness, Pool, Report, SeedQuota};
use run_seed::FuzzSource;
use seeds::{SeedRange, parse_seeds};
use setup::FuzzSetup;
use shrink_all::shrink_and_save;
use totals::FuzzTotals;

use crate::json_lines::LineWriter;
use crate::output::{self, Inputs, counted, print, print_json, status, success_if};
use crate::program::ProgramArguments;
use crate::progress::{bar, interrupt_flag, with_spinner};

#[derive(Args)]
#[allow(clippy::struct_excessive_bools, reason = "each is a command-line flag")]
pub(crate) struct FuzzArguments {
    /// Scenario file or built-in name [default: a random scenario per seed]
    file: Option<PathBuf>,
    /// Seed range, end exclusive [default: 0..1000; for a program, up to the first harm]
    #[arg(long, value_name = "RANGE", value_parser = parse_seeds)]
    seeds: Option<SeedRange>,
    #[command(flatten)]
    source: run_seed::SourceArguments,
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
    #[arg(long, requires_all = ["json_lines", "seeds"])]
    resume: bool,
    /// Shrink the first failure of each kind and save it in this directory
    #[arg(long, value_name = "DIR", conflicts_with = "output_dir")]
    shrink: Option<PathBuf>,
    /// Print how often each message, fault and check occurred
    #[arg(long)]
    coverage: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    /// Check the program for common adapter mistakes instead of fuzzing
    #[arg(long, requires = "command", conflicts_with_all = NOT_FOR_CONFORMANCE)]
    conformance: bool,
    #[command(flatten)]
    pub(crate) program: ProgramArguments,
}

/// The seeds with which the core is fuzzed by default.
const DEFAULT_SEEDS: SeedRange = SeedRange { from: 0, to: 1000 };

/// The seeds that the search of a program may use without `--seeds`.
const DEFAULT_PROGRAM_SEEDS: SeedRange = SeedRange {
    from: Harness::DEFAULT_SEEDS.start,
    to: Harness::DEFAULT_SEEDS.end,
};

const NOT_FOR_CONFORMANCE: [&str; 6] = [
    "file",
    "seeds",
    "property",
    "json_lines",
    "shrink",
    "coverage",
];

pub(crate) fn run(arguments: &FuzzArguments) -> Result<u8, String> {
    let mut command = None;
    if let Some(path) = &arguments.json_lines {
        Inputs::default()
            .file(arguments.file.as_deref())
            .program(&arguments.program.command)
            .refuse("--json-lines", Some(path))?;
        result_file::refuse_other_file(path)?;
        command = CommandDigest::of(&arguments.program);
    }

    let mut source = arguments.source.source(arguments.file.as_deref())?;
    let harness = arguments.program.start(None, arguments.shrink.as_deref())?;
    if arguments.conformance
        && let Some(harness) = &harness
    {
        return program::conformance(harness, &arguments.program, arguments.json);
    }

    let stop = interrupt_flag();
    let mut program = None;
    if let Some(harness) = harness {
        let harness = harness.stop_flag(Arc::clone(&stop));
        program = Some(ProgramSearch::new(source.use_program(harness)?, arguments));
    }

    if let Some(path) = &arguments.json_lines
        && !arguments.resume
    {
        let seeds = required_seeds(arguments, &source);
        result_file::refuse_other_search(path, &FuzzSetup::of(&source), seeds)?;
    }

    let totals = resume(arguments, &source, &mut command)?;
    let mut fuzzer = Fuzzer {
        arguments,
        is_resumed: totals.seeds() > 0,
        totals,
        source: Arc::new(source),
        program,
        command,
        stop,
    };
    let throughput = fuzzer.search()?;
    fuzzer.report(&throughput)
}

/// Returns the seeds to run, or `None` if the search of a program decides when to stop.
fn required_seeds(arguments: &FuzzArguments, source: &FuzzSource) -> Option<SeedRange> {
    if source.has_program() {
        return arguments.seeds;
    }
    Some(arguments.seeds.unwrap_or(DEFAULT_SEEDS))
}

/// Returns the results that `--resume` starts from, and sets `command` to the one that they have.
fn resume(
    arguments: &FuzzArguments,
    source: &FuzzSource,
    command: &mut Option<CommandDigest>,
) -> Result<FuzzTotals, String> {
    let mut totals = FuzzTotals::default();
    if arguments.resume
        && let Some(path) = &arguments.json_lines
        && path.exists()
    {
        totals.add_file(path)?;
        totals.check_source(source)?;
        if let Some(current) = command.take() {
            *command = Some(current.resume(&arguments.program, path)?);
        }
    }
    Ok(totals)
}

struct Fuzzer<'a> {
    arguments: &'a FuzzArguments,
    source: Arc<FuzzSource>,
    /// The resumed results, and those that [`Fuzzer::search`] has added.
    totals: FuzzTotals,
    /// Whether `totals` includes results from an earlier invocation.
    is_resumed: bool,
    /// `None` if the servers run the core.
    program: Option<ProgramSearch>,
    /// The program's command line, if the results are written to a file.
    command: Option<CommandDigest>,
    /// Set by Ctrl-C.
    stop: Arc<AtomicBool>,
}

impl Fuzzer<'_> {
    fn required_seeds(&self) -> Option<SeedRange> {
        required_seeds(self.arguments, &self.source)
    }

    /// Runs the seeds that have no results yet.
    fn search(&mut self) -> Result<Throughput, String> {
        let arguments = self.arguments;
        let seeds = self.required_seeds().unwrap_or(DEFAULT_PROGRAM_SEEDS);
        let totals = &mut self.totals;
        totals.warn_of_seeds_outside(seeds);

        let mut writer = match &arguments.json_lines {
            Some(path) => Some(LineWriter::open(path, arguments.resume)?),
            None => None,
        };

        let start = Instant::now();
        let resumed_seeds = totals.seeds();
        let resumed_events = totals.events;

        let search = chunks::Search {
            source: &self.source,
            threads: arguments
                .threads
                .map_or(Pool::default().threads, usize::from),
            chunk_size: arguments.chunk,
            stop: &self.stop,
            bar: &bar(seeds.count(), totals.seeds()),
        };

        let on_seed = |result: &mut _| match &mut self.program {
            Some(program) => program.on_seed(result, search.bar),
            None => chunks::Next::Continue,
        };
        search.run(seeds.without(&totals.ranges()), on_seed, |record| {
            let failures = totals.failures().len() + record.failures.len();
            search.bar.set_message(failure_count(failures));
            if let Some(writer) = &mut writer {
                let mut line = record.clone();
                line.command.clone_from(&self.command);
                writer.write(&line.to_json())?;
            }
            totals.add(record, "this run")
        })?;
        search.bar.finish_and_clear();

        Ok(Throughput {
            seeds: totals.seeds() - resumed_seeds,
            events: totals.events - resumed_events,
            elapsed: start.elapsed(),
            threads: search.threads,
        })
    }

    /// Prints the totals, shrinks the failures and prints the verdict.
    fn report(mut self, throughput: &Throughput) -> Result<u8, String> {
        let arguments = self.arguments;

        // An open-ended search reports the seeds that it reached, which may be none.
        let seeds = self
            .required_seeds()
            .or(self.totals.span())
            .unwrap_or(SeedRange { from: 0, to: 0 });

        let error = self.program_error();
        let failed_to_start = error.is_some() && self.totals.seeds() == 0;
        if !arguments.json && !failed_to_start {
            print(&self.totals_text(seeds, throughput))?;
        }
        if let Some(error) = error {
            return Err(error);
        }

        let explained = self.shrink_failures()?;
        if arguments.json {
            self.conclude_as_json(seeds, &explained)
        } else {
            self.conclude_as_text(seeds, &explained)
        }
    }

    fn program_error(&self) -> Option<String> {
        // On Windows, Ctrl-C also ends the program, which is not its fault.
        if cfg!(windows) && self.stop.load(Ordering::Relaxed) {
            return None;
        }
        self.program.as_ref()?.error(&self.arguments.program)
    }

    fn quota(&self) -> SeedQuota {
        match self.required_seeds() {
            Some(required) => self.totals.quota(required),
            None => SeedQuota {
                minimum: Harness::MIN_DEFAULT_SEEDS,
                missing: 0,
            },
        }
    }

    fn conclude_as_text(&self, seeds: SeedRange, explained: &[Report]) -> Result<u8, String> {
        if let Some(program) = &self.program {
            print(&(program.body(explained, self.is_resumed) + "\n"))?;
        }

        let quota = self.quota();
        let verdict = self.totals.tally.verdict(quota);

        if self.is_resumed {
            print(&self.totals.checks_off_text())?;
        }
        if verdict == Verdict::Passed && self.required_seeds().is_none() {
            print(&program::longer_search(seeds.to))?;
        }
        print(self.totals.tally.replies_note(verdict))?;
        output::verdict(verdict, &self.totals.tally.summary(quota))
    }

    fn conclude_as_json(&self, seeds: SeedRange, explained: &[Report]) -> Result<u8, String> {
        let quota = self.quota();
        let verdict = self.totals.tally.verdict(quota);
        if let Some(reason) = self.totals.tally.nothing_checked() {
            status(&format!("{verdict}: {reason}"));
        }

        let mut json = self.totals.to_json(seeds, quota, self.arguments.coverage);
        if let Some(program) = &self.program {
            json["implementation"] = program.to_json(explained);
        }
        if let Some(saved) = &self.source.saved_failure {
            json["reproduce"] = saved.reproduce.as_str().into();
        }
        print_json(&json)?;
        Ok(success_if(verdict == Verdict::Passed))
    }

    fn totals_text(&self, seeds: SeedRange, throughput: &Throughput) -> String {
        let coverage = self.arguments.coverage;
        let reproduce = self.reproduce_inconclusive();
        match &self.program {
            Some(program) => self.totals.program_text(program.name(), seeds, coverage) + &reproduce,
            None => self.totals.to_text(seeds, coverage) + &reproduce + &throughput.to_text(),
        }
    }

    /// Returns the line with the command that repeats the first inconclusive seed. It is empty after
    /// a failure, which matters more. A program's saved failure has its own command.
    fn reproduce_inconclusive(&self) -> String {
        if let Some(saved) = &self.source.saved_failure {
            return saved.text();
        }

        let tally = &self.totals.tally;
        match &tally.first_inconclusive {
            Some(run) if tally.failing == 0 => {
                format!("Reproduce: {}\n", seeds::command_for_seed(run.seed))
            }
            _ => String::new(),
        }
    }

    /// Shrinks and saves failures. Returns their reports if the servers ran a program, whose first
    /// failure is shrunk even without `--shrink`.
    fn shrink_failures(&mut self) -> Result<Vec<Report>, String> {
        let directory = self.arguments.shrink.as_ref();
        let failures = self.totals.failures();
        let Some(program) = &mut self.program else {
            if let Some(directory) = directory {
                with_spinner("shrinking", || {
                    shrink_and_save(&self.source, failures, directory, &self.stop)
                })?;
            }
            return Ok(Vec::new());
        };

        if self.arguments.program.is_lab && failures.len() > 0 {
            status("Repeating and shrinking the failure. Press Ctrl-C to get the report sooner.");
        }
        let limit = if directory.is_some() { usize::MAX } else { 1 };
        Ok(program.explain(&self.source, &self.totals, limit))
    }
}

fn failure_count(count: usize) -> String {
    if count == 0 {
        String::new()
    } else {
        counted(count, "failure")
    }
}

/// The work of this invocation, without the resumed results.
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
        let seconds = ms / 1000;
        let tenths = ms % 1000 / 100;
        format!(
            "{:.1} seeds/s, {} events/s on {}, {seconds}.{tenths} s elapsed\n",
            self.seeds as f64 * 1000.0 / ms as f64,
            per_second(self.events),
            counted(self.threads, "thread"),
        )
    }
}
