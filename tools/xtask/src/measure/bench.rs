//! `cargo xtask bench`: runs the benchmarks.
//!
//! Most of them are programs in `tools/bench/`, a separate workspace that nothing depends on.

use std::process::Command;

use clap::{Args, ValueEnum};

use super::{costs, mutants};
use crate::TaskResult;
use crate::build::{playground, size};
use crate::ci::{adapters, static_checks};
use crate::install::browsers::Browser;
use crate::process::{cargo, run as run_command};
use crate::workspace::target;

/// Flag that enables madsim's simulation mode. It applies to the whole build.
const MADSIM_FLAGS: &str = "--cfg madsim";

/// Options of `cargo xtask bench`.
#[derive(Args)]
pub(crate) struct BenchArguments {
    /// Compare the core and the simulator with other libraries instead
    #[arg(long)]
    libraries: bool,
    /// Measure the events per second of each adapter for another library instead
    #[arg(long, conflicts_with = "libraries")]
    adapters: bool,
    /// Measure only how long the tests of the Build tab take
    #[arg(long, conflicts_with_all = ["libraries", "adapters"])]
    build_tab: bool,
    /// Measure only how the cost of some commands grows with their input
    #[arg(long, value_name = "WHERE", conflicts_with_all = ["libraries", "adapters", "build_tab"])]
    costs: Option<FrontEnd>,
}

#[derive(Clone, Copy, ValueEnum)]
enum FrontEnd {
    Cli,
    Playground,
}

/// Runs `cargo xtask bench`.
pub(crate) fn run(arguments: &BenchArguments) -> TaskResult {
    if arguments.adapters {
        adapters::bench()
    } else if arguments.libraries {
        compare_libraries()
    } else if arguments.build_tab {
        playground::ensure_built().and_then(|()| build_tab())
    } else if let Some(front_end) = arguments.costs {
        match front_end {
            FrontEnd::Cli => costs::print(),
            FrontEnd::Playground => playground::ensure_built().and_then(|()| playground_costs()),
        }
    } else {
        run_benchmarks()
    }
}

/// Runs the benchmarks whose results `docs/benchmarks.md` quotes.
fn run_benchmarks() -> TaskResult {
    let mut events = cargo(&["run", "--profile=dist", "--quiet"]);
    events.args(["--package", "raftworks-scenario", "--example", "events"]);
    run_command(&mut events)?;
    costs::print()?;

    playground::build()?;
    size::print()?;
    run_command(playground::end_to_end(Browser::Chromium)?.arg("figures"))?;
    build_tab()
}

/// Measures the search and Undo in clusters of several sizes.
fn playground_costs() -> TaskResult {
    run_command(playground::end_to_end(Browser::Chromium)?.args(["figures", "--costs"]))
}

/// Measures how long the Build tab takes to fail each typical bug, and to pass each solution.
fn build_tab() -> TaskResult {
    run_command(playground::end_to_end(Browser::Chromium)?.arg("build-tab"))
}

/// Compares the core with other Raft libraries, and the simulator with other simulators.
fn compare_libraries() -> TaskResult {
    run_package("bench", &[])?;
    for features in ["--features=monitor", "--features="] {
        let mut simulators = cargo_run("simulators", "bench-simulators");
        run_command(simulators.arg(features).env("RUSTFLAGS", MADSIM_FLAGS))?;
    }
    Ok(())
}

/// Lints the `tools/bench/` workspace, tests the runner of the planted mutants, and
/// checks that each of them still applies to the core.
pub(crate) fn compile() -> TaskResult {
    for suite in ["--subtle", "--unseen"] {
        mutants::planted(&[suite.to_owned(), "--list".to_owned()])?;
    }

    let mut test = cargo(&["test", "--package", "mutants", "--quiet"]);
    test.args(["--manifest-path", "tools/bench/Cargo.toml"]);
    run_command(test.arg("--target-dir").arg(target("bench")))?;

    let mut clippy = static_checks::clippy_outside("tools/bench/Cargo.toml", "bench-simulators")?;
    // Files that are older than this check do not pass these two.
    clippy.args([
        "-Aclippy::type_complexity",
        "-Aclippy::manual_is_multiple_of",
    ]);
    run_command(clippy.env("RUSTFLAGS", MADSIM_FLAGS))
}

/// Fails if the core needs more instructions, messages or allocations than its budgets allow, or
/// the CLI more instructions or memory.
pub(crate) fn check_budgets() -> TaskResult {
    run_package("bench", &["--budgets".to_owned()])?;
    costs::check_budgets()
}

pub(super) fn run_package(package: &str, arguments: &[String]) -> TaskResult {
    run_command(cargo_run(package, "bench").arg("--").args(arguments))
}

/// Returns a command that runs a package of `tools/bench/`. It is built in `folder`, inside Cargo's
/// target folder.
fn cargo_run(package: &str, folder: &str) -> Command {
    let mut command = cargo(&["run", "--release", "--quiet", "--package", package]);
    command.args(["--manifest-path", "tools/bench/Cargo.toml"]);
    command.arg("--target-dir").arg(target(folder));
    command
}
