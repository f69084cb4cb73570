//! `cargo xtask model-check`: explores the states of a small cluster exhaustively, within bounds.

use clap::Args;

use super::bench::run_package;
use crate::TaskResult;

/// Options of `cargo xtask model-check`.
#[derive(Args)]
pub(crate) struct ModelCheckArguments {
    /// Use larger bounds (about five minutes and 7 GB of memory)
    #[arg(long)]
    all: bool,
}

/// Runs `cargo xtask model-check`.
pub(crate) fn run(arguments: &ModelCheckArguments) -> TaskResult {
    if arguments.all {
        check_all_cases()
    } else {
        run_package("explore", &[])
    }
}

/// Includes the cases with larger bounds, which take minutes.
pub(crate) fn check_all_cases() -> TaskResult {
    run_package("explore", &["--all".to_owned()])
}
