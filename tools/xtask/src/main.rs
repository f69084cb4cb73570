//! Build, test and release tasks: `cargo xtask serve`, `cargo xtask test` and others.
//!
//! Each task installs the tools that it needs, and prints the commands that it runs.

mod build;
mod ci;
mod install;
mod measure;
mod process;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

/// Build, test and release tasks of the Raftworks workspace
#[derive(Parser)]
#[command(bin_name = "cargo xtask", arg_required_else_help = true)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Run the playground on 127.0.0.1 and rebuild it when a file changes
    Serve {
        /// Port to listen on; falls back to the next free port
        #[arg(long, default_value_t = 8080)]
        port: u16,
        /// Build with optimizations
        #[arg(long)]
        release: bool,
    },
    /// Build the optimized playground into dist/
    Build,
    /// Build the playground, the book, the API docs and the npm package into dist/
    Site {
        /// URL at which the site will be hosted, for snippets and links
        #[arg(long, value_name = "URL", value_parser = build::site::parse_base_url)]
        base_url: Option<String>,
        /// Reuse the playground that is already in dist/
        #[arg(long)]
        keep_page: bool,
    },
    /// Check formatting, lints and repository hygiene
    Check,
    /// Run the test suite
    Test {
        /// Also run the slow steps: more browsers, accessibility, packaging and others
        #[arg(long)]
        full: bool,
        /// Run only the steps whose name contains STEP, including those of --full
        #[arg(long, value_name = "STEP")]
        only: Option<String>,
        /// List the steps
        #[arg(long)]
        list: bool,
    },
    /// Run the long-running pre-release checks
    Campaign {
        /// Run only the steps whose name contains STEP
        #[arg(long, value_name = "STEP")]
        only: Option<String>,
        /// List the steps
        #[arg(long)]
        list: bool,
    },
    /// Print download sizes and check their limits
    Size,
    /// Run the benchmarks of the simulator and the playground
    Bench {
        /// Compare the core and the simulator with other libraries instead
        #[arg(long)]
        libraries: bool,
        /// Measure how long the fuzzer and a model checker take to detect a disabled rule instead
        #[arg(long, conflicts_with = "libraries")]
        find: bool,
        /// Options for --find, e.g. `--find -- --seconds 10 --rule one-vote`
        #[arg(last = true, requires = "find", value_name = "OPTIONS")]
        words: Vec<String>,
    },
    /// Build the CLI with profile-guided optimization for this CPU, and measure it
    Optimize,
    /// Run bounded model checking on a three-server cluster
    ModelCheck {
        /// Use larger bounds (about five minutes and 7 GB of memory)
        #[arg(long)]
        all: bool,
    },
    /// Run mutation testing on the core, and list the mutants that survive
    Mutants {
        /// Use the hand-written mutants instead, and measure how soon the fuzzer finds each
        #[arg(long)]
        subtle: bool,
        /// List the hand-written mutants
        #[arg(long, requires = "subtle")]
        list: bool,
        /// Modules of core/src or lines (e.g. read:70); with --subtle, mutant names [default: all]
        names: Vec<String>,
    },
    /// Take screenshots of every view into shots/, at three widths in both themes
    Shots {
        /// Regenerate the README's screenshots instead
        #[arg(long)]
        readme: bool,
    },
}

/// Result of a task. The error message says what to do next.
pub(crate) type TaskResult<T = ()> = Result<T, String>;

fn main() -> ExitCode {
    let outcome = process::enter_root().and_then(|()| match Arguments::parse().command {
        Command::Serve { port, release } => build::serve::run(port, release),
        Command::Build => build::playground::build(),
        Command::Site {
            base_url,
            keep_page,
        } => build::site::build(keep_page, base_url.as_deref(), None),
        Command::Check => ci::check::all(),
        Command::Test { full, only, list } => ci::test::run(full, only.as_deref(), list),
        Command::Campaign { only, list } => measure::campaign::run(only.as_deref(), list),
        Command::Size => build::playground::build().and_then(|()| build::size::print()),
        Command::Bench {
            find: true, words, ..
        } => measure::bench::time_to_detection(&words),
        Command::Bench {
            libraries: true, ..
        } => measure::bench::compare_libraries(),
        Command::Bench { .. } => measure::bench::run_benchmarks(),
        Command::Optimize => measure::pgo::build_cli().map(drop),
        Command::ModelCheck { all } => measure::bench::model_check(all),
        Command::Mutants {
            subtle: true,
            list,
            names,
        } => measure::bench::handwritten_mutants(&names, list),
        Command::Mutants { names, .. } => measure::bench::mutants(&names),
        Command::Shots { readme } => build::playground::shots(readme),
    });
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(message) => {
            eprintln!("\n{message}");
            ExitCode::FAILURE
        }
    }
}
