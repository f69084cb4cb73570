//! `raftworks shrink`: minimizes a failing scenario.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::Args;
use raftworks_fuzz::shrink::{FailurePoint, ShrinkTarget, Shrinker};
use raftworks_harness::Harness;
use raftworks_scenario::Scenario;
use raftworks_view::i18n::time;

use super::failure::FuzzFailure;
use super::run_seed::{FuzzSource, SourceArguments};
use crate::output::{FAILURE, Inputs, SUCCESS, counted, print_data, status, write_file};
use crate::program::{self, ProgramArguments};
use crate::progress::{self, interrupt_flag};

/// The default limit on the number of runs.
pub(crate) const MAX_RUNS: u64 = 100_000;
/// The number of candidates to try between checks for Ctrl-C and the run limit.
const CANDIDATES_PER_BATCH: u32 = 16;

#[derive(Args)]
#[command(mut_arg("property", |property| {
    property.help("Property whose violation to preserve [default: the first failure]")
}))]
pub(crate) struct ShrinkArguments {
    /// Scenario file, built-in name, or - for standard input [default: fuzz's scenario for --seed]
    #[arg(required_unless_present = "seed")]
    file: Option<PathBuf>,
    /// Random seed [default: the scenario's seed]
    #[arg(long)]
    seed: Option<u64>,
    #[command(flatten)]
    source: SourceArguments,
    /// Maximum number of simulation runs
    #[arg(long, value_name = "N", default_value_t = MAX_RUNS)]
    max_runs: u64,
    /// Write to a file instead of standard output
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    program: ProgramArguments,
}

pub(crate) fn run(arguments: &ShrinkArguments) -> Result<u8, String> {
    // The result may replace the scenario, as a smaller version of it.
    Inputs::default()
        .program(&arguments.program.command)
        .refuse("--output", arguments.output.as_deref())?;

    let mut source = arguments.source.source(arguments.file.as_deref())?;
    // clap requires a file or `--seed`, so the default is never used.
    let own_seed = source.given_scenario().map(|scenario| scenario.seed);
    let seed = arguments.seed.or(own_seed).unwrap_or_default();
    if let Some(harness) = arguments.program.start(None, None)? {
        let harness = source.use_program(harness)?;
        return shrink_program(arguments, harness, &source, seed);
    }

    // A failure that `fuzz` would report takes precedence over a violation that the scenario expects.
    let reported = source.run_seed(seed).failures;
    let target = source
        .target
        .or(reported.first().and_then(FuzzFailure::target));

    let scenario = source.scenario(seed);
    let stop = interrupt_flag();
    let Some(shrunk) = shrink(&scenario, seed, target, arguments.max_runs, &stop) else {
        return Ok(nothing_to_shrink(seed, target));
    };

    write_result(arguments, &shrunk.text())?;
    status(&shrunk.summary());
    Ok(SUCCESS)
}

/// Shrinks the failure of a program, and saves its recording.
fn shrink_program(
    arguments: &ShrinkArguments,
    harness: Harness,
    source: &FuzzSource,
    seed: u64,
) -> Result<u8, String> {
    let harness = harness
        .shrink_runs(arguments.max_runs)
        .stop_flag(interrupt_flag());
    let mut trial = source.run_program(&harness, seed);

    // As with the core, a violation can be shrunk even if the scenario expects it.
    if trial.result.failure.is_none()
        && let Some(scenario) = source.given_scenario()
    {
        let mut scenario = scenario.clone();
        scenario.expectations.clear();
        trial = harness.run_with_seed(&scenario, seed);
    }

    let report = harness.explain(&trial);
    let Some(failure) = report.failure() else {
        return Ok(nothing_to_shrink(seed, source.target));
    };
    if program::is_error(&failure.kind) {
        return Err(arguments.program.error(failure));
    }
    if failure.nondeterminism.is_some() {
        status(report.body().trim());
        status("FAILED: cannot shrink, because the program is nondeterministic");
        return Ok(FAILURE);
    }

    let detail = failure.detail.replace(['\n', '\r'], " ");
    let name = failure.kind.name();
    let file = arguments.output.as_deref().unwrap_or(Path::new("FILE"));
    let command = arguments
        .program
        .command_for(file)
        .replace(char::is_control, " ");
    write_result(
        arguments,
        &format!(
            "# {name}: {detail}\n# Reproduce: {command}\n{}",
            failure.scenario
        ),
    )?;
    status(report.body().trim());
    Ok(SUCCESS)
}

fn nothing_to_shrink(seed: u64, target: Option<ShrinkTarget>) -> u8 {
    let reason = match target {
        Some(target) => format!("does not violate {}", target.name()),
        None => "does not fail".to_owned(),
    };
    status(&format!("FAILED: nothing to shrink, seed {seed} {reason}"));
    FAILURE
}

fn write_result(arguments: &ShrinkArguments, text: &str) -> Result<(), String> {
    match &arguments.output {
        Some(path) => write_file(path, text),
        None => print_data(text),
    }
}

pub(crate) struct ShrunkScenario {
    scenario: Scenario,
    failure: FailurePoint,
    runs: u64,
    /// False if Ctrl-C or the limit on runs ended the search first.
    done: bool,
}

/// Minimizes a scenario while preserving the `target` failure, by default the first one that
/// occurs. Returns `None` if the scenario does not fail that way.
pub(crate) fn shrink(
    scenario: &Scenario,
    seed: u64,
    target: Option<ShrinkTarget>,
    max_runs: u64,
    stop: &AtomicBool,
) -> Option<ShrunkScenario> {
    let target = match target {
        Some(target) => target,
        None => ShrinkTarget::first_failure(&Arc::new(scenario.clone()), seed)?,
    };
    let mut shrinker = Shrinker::new(scenario, seed, target)?;

    while shrinker.runs() < max_runs && !stop.load(Ordering::Relaxed) {
        let is_done = shrinker.step(CANDIDATES_PER_BATCH);
        if is_done {
            break;
        }
        progress::update(|| {
            let runs = counted(shrinker.runs() as usize, "run");
            let steps = counted(shrinker.best().steps.len(), "step");
            let servers = counted(shrinker.best().cluster.servers as usize, "server");
            format!("shrinking, {steps} and {servers} after {runs}")
        });
    }

    Some(ShrunkScenario {
        scenario: shrinker.as_test(),
        failure: shrinker.failure().clone(),
        runs: shrinker.runs(),
        done: shrinker.is_done(),
    })
}

impl ShrunkScenario {
    /// Describes the failure and the size of the result, on two lines.
    pub(crate) fn summary(&self) -> String {
        let steps = counted(self.scenario.steps.len(), "step");
        let servers = counted(self.scenario.cluster.servers as usize, "server");
        let runs = counted(self.runs as usize, "run");
        let early = if self.done { "" } else { " (stopped early)" };
        let detail = &self.failure.detail;
        format!("{detail}\nshrunk to {steps} and {servers} in {runs}{early}")
    }

    /// Returns the scenario file, which starts with a comment that describes the failure.
    pub(crate) fn text(&self) -> String {
        let event = self.failure.event;
        let time = time(self.failure.time.0);
        let detail = self.failure.detail.replace(['\n', '\r'], " ");
        format!(
            "# {detail}\n# after event {event} at {time}\n{}",
            self.scenario
        )
    }
}
