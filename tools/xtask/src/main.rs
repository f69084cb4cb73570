//! Build, test and release tasks: `cargo xtask serve`, `cargo xtask test` and others.
//!
//! Each task installs the tools that it needs, and prints the commands that it runs.

mod build;
mod ci;
mod install;
mod measure;
mod process;
mod suite;
mod workspace;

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
    Serve(build::serve::ServeArguments),
    /// Build the optimized playground into dist/
    Build,
    /// Build the playground, the book, the API docs and the npm package into dist/
    Site(build::site::SiteArguments),
    /// Build only the npm package, into dist/
    Package {
        /// URL of the hosted playground to which the player links
        #[arg(long, value_name = "URL", value_parser = build::site::parse_base_url)]
        base_url: Option<String>,
    },
    /// Check formatting, lints and repository hygiene
    Check(suite::steps::Selection),
    /// Run the test suite
    Test(suite::test::TestArguments),
    /// Run the long-running pre-release checks
    Campaign(suite::steps::Selection),
    /// Print download sizes and check their limits
    Size,
    /// Run the benchmarks of the simulator and the playground
    Bench(measure::bench::BenchArguments),
    /// Run bounded model checking on a three-server cluster
    ModelCheck(measure::model_check::ModelCheckArguments),
    /// Run mutation testing on the core, and list the mutants that survive
    Mutants(measure::mutants::MutantsArguments),
    /// Take screenshots of every view into shots/, at three widths in both themes
    Shots(build::screenshots::ShotsArguments),
    /// Publish the crates whose current version is not in the registry yet
    Publish,
    /// Print the licenses of the third-party software in the CLI
    Notices,
    /// Write the short addresses; Trunk runs this after each build
    #[command(hide = true)]
    StaticPages,
    /// Replace the book's page of findings; mdBook runs this, except for `site --with-findings`
    #[command(hide = true)]
    WithholdFindings {
        /// mdBook first passes `supports RENDERER`, and takes success for a yes
        renderer_query: Vec<String>,
    },
}

/// Result of a task. The error message says what to do next.
pub(crate) type TaskResult<T = ()> = Result<T, String>;

fn main() -> ExitCode {
    match workspace::enter().and_then(|()| run(Arguments::parse().command)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(message) => {
            eprintln!("\n{message}");
            ExitCode::FAILURE
        }
    }
}

fn run(command: Command) -> TaskResult {
    match command {
        Command::Serve(arguments) => build::serve::run(&arguments),
        Command::Build => build::playground::build(),
        Command::Site(arguments) => build::site::run(&arguments),
        Command::Package { base_url } => build::npm_package::build(base_url.as_deref()),
        Command::Check(selection) => suite::test::check(&selection),
        Command::Test(arguments) => suite::test::run(&arguments),
        Command::Campaign(arguments) => suite::campaign::run(&arguments),
        Command::Size => build::playground::build().and_then(|()| build::size::print()),
        Command::Bench(arguments) => measure::bench::run(&arguments),
        Command::ModelCheck(arguments) => measure::model_check::run(&arguments),
        Command::Mutants(arguments) => measure::mutants::run(&arguments),
        Command::Shots(arguments) => build::screenshots::run(&arguments),
        Command::Publish => ci::publish::run(),
        Command::Notices => {
            build::notices::collect("raftworks", "all").map(|text| print!("{text}"))
        }
        Command::StaticPages => build::static_pages::write(),
        Command::WithholdFindings { renderer_query } if renderer_query.is_empty() => {
            build::findings::preprocess()
        }
        Command::WithholdFindings { .. } => Ok(()),
    }
}
