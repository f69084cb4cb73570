//! End-to-end tests, screenshots and benchmarks of the playground in a real browser, driven through
//! WebDriver.
//!
//! `cargo xtask test`, `shots` and `bench` run this binary. It expects a release build in `dist/`.

mod benchmarks;
mod browser;
mod build_tab;
mod device;
mod driver;
mod error;
mod hosts;
mod http;
mod learner_code;
mod loading_time;
mod screenshots;
mod server;
mod session;
mod tests;
mod ui_states;
mod webkit_signals;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use driver::BrowserKind;

/// Drive the built playground in a real browser
#[derive(Parser)]
struct Arguments {
    /// Directory that contains the built playground
    #[arg(long, default_value = "dist", global = true)]
    dist: PathBuf,
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Run the end-to-end tests, failing on any console error
    Test {
        /// Browser to run the tests in
        #[arg(long, value_enum, default_value_t = BrowserKind::Chromium)]
        browser: BrowserKind,
        /// Run only the tests whose name contains FILTER
        #[arg(long, default_value = "")]
        filter: String,
        /// Run the accessibility tests of every view instead
        #[arg(long)]
        views: bool,
    },
    /// Take screenshots at three widths in both themes
    Shots {
        /// Output directory
        #[arg(long, default_value = "shots")]
        into: PathBuf,
        /// Capture only the views whose name contains FILTER
        #[arg(long, default_value = "")]
        filter: String,
        /// Capture only this viewport width, in CSS pixels
        #[arg(long)]
        width: Option<u32>,
        /// Regenerate the README's screenshots in docs/pictures instead
        #[arg(long, conflicts_with_all = ["into", "filter", "width"])]
        readme: bool,
    },
    /// Run the browser benchmarks
    Figures {
        /// WebAssembly module of the simulator, optimized for speed
        #[arg(long)]
        stepping: Option<PathBuf>,
    },
    /// Measure how long the tests of the Build tab take
    BuildTab,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let outcome = match &arguments.command {
        Command::Test {
            browser,
            filter,
            views,
        } => tests::run(&arguments.dist, *browser, filter, *views),
        Command::Shots { readme: true, .. } => screenshots::take_for_readme(&arguments.dist),
        Command::Shots {
            into,
            filter,
            width,
            ..
        } => screenshots::take(&arguments.dist, into, filter, *width),
        Command::Figures { stepping } => benchmarks::print(&arguments.dist, stepping.as_deref()),
        Command::BuildTab => build_tab::print_benchmarks(&arguments.dist),
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(message) => {
            eprintln!("{message}");
            ExitCode::FAILURE
        }
    }
}
