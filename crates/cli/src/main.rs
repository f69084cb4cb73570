//! The `raftworks` command: runs and fuzzes Raft scenarios.
//!
//! This crate handles files, threads, progress bars, output and exit codes. The simulator itself
//! is in the library crates.

mod built_in;
mod diagnostic;
mod fmt;
mod fuzz;
mod go;
mod go_wording;
mod help;
mod input;
mod json_lines;
mod lab;
mod link;
mod mdbook;
mod merge;
mod output;
mod program;
mod progress;
mod recording_file;
mod render;
mod run;
mod run_length;
mod saved_failure;
mod scenario_or_link;
mod shell;
mod stages;
#[cfg(test)]
mod tests;
mod time_argument;

use std::io::IsTerminal;
use std::process::ExitCode;

use clap::{CommandFactory as _, FromArgMatches as _, Parser, Subcommand};

use crate::progress::with_spinner;

/// The file name that selects standard input.
const STANDARD_INPUT: &str = "-";

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const AFTER_HELP: &str = "\
A scenario is a .raft file that describes a cluster, the faults to inject and
the expected results. The same scenario and seed always produce the same run.
`raftworks run --list` lists the built-in scenarios.

Examples:
  raftworks run --explain leader-crash
  raftworks fuzz
  raftworks fuzz -- ./my-raft
  raftworks test --stage 1 raft.js
  raftworks go fuzz ./raft1
  raftworks plan quorum --voters 1,2,3,4,5

Exit status:
  0  Success
  1  A check failed or was inconclusive, or an experiment measured nothing
  2  Invalid arguments, invalid input or an I/O error";

/// Builds the "Examples" section of a command's help. A test parses every example.
macro_rules! examples {
    ($($arguments:literal),+ $(,)?) => {
        concat!("Examples:", $("\n  raftworks ", $arguments),+)
    };
}

/// Deterministic simulator and test tool for the Raft consensus algorithm
#[derive(Parser)]
#[command(name = "raftworks", version, arg_required_else_help = true, after_help = AFTER_HELP)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Run a scenario and check its expectations
    #[command(after_help = examples!(
        "run --list",
        "run leader-crash",
        "run --seed 7 --explain leader-crash",
        "run slow-disk -- python3 adapter.py",
    ))]
    Run(run::RunArguments),
    /// Format scenario files, and list their errors
    #[command(after_help = examples!("fmt crash.raft", "fmt --check crash.raft partition.raft"))]
    Fmt(fmt::FmtArguments),
    /// Search for bugs with randomized fault injection
    #[command(after_help = examples!(
        "fuzz",
        "fuzz --seeds 0..20 leader-crash",
        "fuzz --seeds 0..1000 --disable-rule one-vote --shrink failures",
        "fuzz -- ./my-raft",
    ))]
    Fuzz(fuzz::FuzzArguments),
    /// Merge fuzz results from several machines
    #[command(after_help = examples!("merge --seeds 0..2000 part-0.jsonl part-1.jsonl"))]
    Merge(merge::MergeArguments),
    /// Minimize a failing scenario
    #[command(after_help = examples!(
        "shrink rules/one-vote -o minimal.raft",
        "shrink --seed 6 --disable-rule one-vote",
        "shrink --seed 6 -- ./my-raft",
    ))]
    Shrink(fuzz::shrink::ShrinkArguments),
    /// Create a project for writing your own Raft
    #[command(after_help = examples!("new --lang js", "new --lang python my-raft"))]
    New(stages::new::NewArguments),
    /// Test your own Raft against the eight stages
    #[command(after_help = examples!(
        "test raft.js",
        "test --stage 3 raft.js",
        "test --stage 3 -- python3 raft.py",
        "test --stage 8 --json -- go run .",
        "test --seeds 5000..5500 --junit results.xml raft.js",
    ))]
    Test(stages::TestArguments),
    /// Test Go code that uses goroutines, without changing it
    #[command(subcommand, after_help = examples!("go fuzz ./raft1", "go test ./raft --seed 7"))]
    Go(Go),
    /// Measure failover time, latency, throughput or maximum load
    #[command(after_help = examples!(
        "bench leader-crash --seeds 0..20",
        "bench leader-crash --seeds 0..5 --metric latency --compare \"disk 5ms\"",
        "bench leader-crash --metric load --seeds 0..1",
        "bench --preset figure-16 -o figure-16.svg",
    ))]
    Bench(lab::bench::BenchArguments),
    /// Plan quorums and election timeouts
    #[command(subcommand, after_help = examples!(
        "plan quorum --voters 1,2,3,4,5",
        "plan timeouts --round-trip 12ms",
    ))]
    Plan(Plan),
    /// Render a run or recording as a static or animated SVG
    #[command(after_help = examples!(
        "render leader-crash --at 1s -o crash.svg",
        "render leader-crash --from 500ms --to 1s -o failover.svg",
        "render failure.raftrec -o bug.svg",
    ))]
    Render(render::RenderArguments),
    /// Print a playground URL for a point in a run
    #[command(after_help = examples!(
        "link leader-crash --at 1.2s --base-url http://127.0.0.1:8080/",
    ))]
    Link(link::LinkArguments),
    /// Run as an mdBook preprocessor that embeds scenarios
    #[command(hide = true, after_help = mdbook::AFTER_HELP)]
    Mdbook(mdbook::MdbookArguments),
    /// Generate shell completions
    #[command(after_help = examples!(
        "completions bash > ~/.local/share/bash-completion/completions/raftworks",
    ))]
    Completions(shell::CompletionsArguments),
    /// Generate man pages
    #[command(hide = true, after_help = examples!("man ~/.local/share/man/man1"))]
    Man(shell::ManArguments),
}

#[derive(Subcommand)]
enum Go {
    /// Search for bugs in a Raft lab or an adapter
    #[command(after_help = examples!(
        "go fuzz ./raft1",
        "go fuzz ./raft --part b --field log=entries",
        "go fuzz ./my-adapter --seeds 0..1000",
    ))]
    Fuzz(Box<go::FuzzArguments>),
    /// Run a package's own tests in virtual time
    #[command(after_help = examples!("go test ./raft", "go test ./raft --seed 7 --run Election"))]
    Test(go::TestArguments),
    /// Create a program for fuzz, run and shrink
    #[command(after_help = examples!("go build ./raft1", "go build ./my-adapter -o my-raft"))]
    Build(go::BuildArguments),
}

#[derive(Subcommand)]
enum Plan {
    /// Compute fault tolerance and availability
    #[command(after_help = examples!(
        "plan quorum --voters 1,2,3,4,5",
        "plan quorum --voters 1,2,3 --to 1,2,3,4,5",
    ))]
    Quorum(lab::plan::quorum::QuorumArguments),
    /// Recommend election timeouts for a cluster
    #[command(after_help = examples!(
        "plan timeouts --round-trip 12ms --disk 2ms",
        "plan timeouts --round-trip 12ms --election-timeout 150ms..300ms",
        "plan timeouts --round-trip 1ms --heartbeat-interval 100 --election-timeout 1000",
        "plan timeouts leader-crash",
    ))]
    Timeouts(lab::plan::timeouts::TimeoutArguments),
}

fn main() -> ExitCode {
    let matches = help::group_commands(Arguments::command()).try_get_matches();
    let command = match matches.and_then(|matches| Arguments::from_arg_matches(&matches)) {
        Ok(arguments) => arguments.command,
        Err(error) => return usage(&error),
    };

    output::exit_code(match command {
        Command::Run(arguments) => with_spinner("simulating", || run::run(&arguments)),
        Command::Fmt(arguments) => fmt::run(&arguments),
        Command::Fuzz(arguments) => fuzz::run(&arguments),
        Command::Merge(arguments) => merge::run(&arguments),
        Command::Shrink(arguments) => with_spinner("shrinking", || fuzz::shrink::run(&arguments)),
        Command::New(arguments) => stages::new::run(&arguments),
        Command::Test(arguments) => stages::run(&arguments),
        Command::Go(Go::Fuzz(arguments)) => go::fuzz(*arguments),
        Command::Go(Go::Test(arguments)) => go::test(&arguments),
        Command::Go(Go::Build(arguments)) => go::build(&arguments),
        Command::Bench(arguments) => lab::bench::run(&arguments),
        Command::Plan(Plan::Quorum(arguments)) => lab::plan::quorum::run(&arguments),
        Command::Plan(Plan::Timeouts(arguments)) => lab::plan::timeouts::run(&arguments),
        Command::Render(arguments) => with_spinner("simulating", || render::run(&arguments)),
        Command::Link(arguments) => link::run(&arguments),
        Command::Mdbook(arguments) => mdbook::run(&arguments),
        Command::Completions(arguments) => shell::completions(Arguments::command(), &arguments),
        Command::Man(arguments) => shell::man(Arguments::command(), &arguments),
    })
}

/// Prints a usage error, the help or the version.
fn usage(error: &clap::Error) -> ExitCode {
    if error.use_stderr() {
        // Usage errors quote the arguments, so they need escaping like any other output.
        output::status(error.to_string().trim_end());
        ExitCode::from(output::ERROR)
    } else if std::io::stdout().is_terminal() {
        error.exit()
    } else {
        // Unlike clap, report write errors.
        output::exit_code(output::print(&error.to_string()).map(|()| output::SUCCESS))
    }
}
