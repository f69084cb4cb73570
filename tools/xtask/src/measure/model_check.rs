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
    model_check(arguments.all)
}

/// Model-checks a small cluster. `all` selects larger bounds.
pub(crate) fn model_check(all: bool) -> TaskResult {
    let all = all.then(|| "--all".to_owned());
    run_package("explore", all.as_slice())
}
