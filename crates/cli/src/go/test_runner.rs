//! `raftworks go test`: runs a package's own tests in virtual time, once for each seed.

use std::ops::{ControlFlow, RangeInclusive};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use clap::Args;
use indicatif::ProgressBar;
use raftworks_fuzz::Verdict;
use raftworks_go::TestResult;
use raftworks_harness::Pool;

use super::with_package;
use crate::fuzz::seeds::{SeedRange, parse_seeds};
use crate::output::{self, counted, print, warning};
use crate::program::shell_quote;
use crate::progress::bar;

const KEY_VALUE_WARNING: &str = "a test of the key/value lab can take several seconds of CPU time \
    for each seed, so choose few with --run and --seeds. Busy code runs on a slow virtual CPU, so \
    confirm a failed speed test with plain `go test`.";
/// The number of lines of a failed test's output that a search prints.
const MAX_OUTPUT_LINES: usize = 60;

#[derive(Args)]
pub(crate) struct TestArguments {
    /// Directory of the package
    package: PathBuf,
    /// Seed range, end exclusive
    #[arg(long, value_name = "RANGE", value_parser = parse_seeds, default_value = "0..20")]
    seeds: SeedRange,
    /// Run only this seed, and print all output
    #[arg(long, conflicts_with = "seeds")]
    seed: Option<u64>,
    /// Run only the tests whose names match this regular expression
    #[arg(long, value_name = "PATTERN", default_value = ".")]
    run: String,
    /// Number of tests to run at once [default: one per CPU core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,
}

impl TestArguments {
    /// Returns the seeds to run. The range is inclusive, because `--seed` may be `u64::MAX`.
    fn selected_seeds(&self) -> RangeInclusive<u64> {
        if let Some(seed) = self.seed {
            return seed..=seed;
        }
        let last = self.seeds.to - 1;
        self.seeds.from..=last
    }
}

/// The reason why `go test` skips its remaining runs.
enum Stop {
    Failed(FailedTest),
    /// A test could not be run, or its output could not be printed.
    Error(String),
}

struct FailedTest {
    seed: u64,
    test: String,
    result: TestResult,
}

pub(crate) fn test(arguments: &TestArguments) -> Result<u8, String> {
    let program = with_package(&arguments.package, |package, on_compile| {
        if package.is_key_value_lab() {
            warning(KEY_VALUE_WARNING);
        }
        package.build_tests(on_compile)
    })?;

    let tests = program.list(&arguments.run)?;
    if tests.is_empty() {
        return output::verdict(Verdict::Inconclusive, "no test matches");
    }

    let seeds = arguments.selected_seeds();
    let seed_count = (seeds.end() - seeds.start()).saturating_add(1);
    let jobs = seeds.flat_map(|seed| tests.iter().map(move |test| (seed, test.clone())));

    let mut pool = Pool::default();
    pool.threads = arguments.threads.map_or(pool.threads, usize::from);
    let bar = bar(seed_count.saturating_mul(tests.len() as u64), 0);
    let program = Arc::new(program);
    let run = move |(seed, test): (u64, String)| program.run(&test, seed);

    let start = Instant::now();
    let mut virtual_time = Duration::ZERO;
    let mut stop = None;
    let searched = pool.run(jobs, run, |(seed, test), result| {
        bar.inc(1);
        match check_run(arguments, &bar, seed, test, result) {
            Ok(duration) => {
                virtual_time += duration;
                ControlFlow::Continue(())
            }
            Err(reason) => {
                stop = Some(reason);
                ControlFlow::Break(())
            }
        }
    });
    bar.finish_and_clear();

    searched.map_err(|hang| hang.to_string())?;
    match stop {
        Some(Stop::Error(error)) => return Err(error),
        Some(Stop::Failed(failed)) => return report_failure(arguments, &failed),
        None => {}
    }

    let summary = format!(
        "{} with {}, {:.0} s of virtual time in {:.1} s",
        counted(tests.len(), "test"),
        counted(seed_count as usize, "seed"),
        virtual_time.as_secs_f64(),
        start.elapsed().as_secs_f64()
    );
    output::verdict(true, &summary)
}

fn check_run(
    arguments: &TestArguments,
    bar: &ProgressBar,
    seed: u64,
    test: String,
    result: Result<TestResult, String>,
) -> Result<Duration, Stop> {
    let result = result.map_err(Stop::Error)?;
    if arguments.seed.is_some() {
        bar.suspend(|| print(&result.output)).map_err(Stop::Error)?;
    }

    if !result.has_passed {
        return Err(Stop::Failed(FailedTest { seed, test, result }));
    }
    Ok(result.virtual_time)
}

fn report_failure(arguments: &TestArguments, failed: &FailedTest) -> Result<u8, String> {
    let FailedTest { seed, test, result } = failed;

    // With `--seed`, the whole output has already been printed.
    if arguments.seed.is_none() {
        let lines: Vec<&str> = result.output.lines().collect();
        let earlier = lines.len().saturating_sub(MAX_OUTPUT_LINES);
        if earlier > 0 {
            print(&format!("\u{2026} {}\n", counted(earlier, "earlier line")))?;
        }
        print(&format!("{}\n", lines[earlier..].join("\n")))?;
    }

    if result.is_unsupported {
        return Err(format!("{test} with seed {seed} has no result"));
    }
    let package = shell_quote(arguments.package.display().to_string());
    print(&format!(
        "\nReproduce: raftworks go test {package} --seed {seed} --run '^{test}$'\n"
    ))?;
    output::verdict(false, &format!("{test} with seed {seed}"))
}
