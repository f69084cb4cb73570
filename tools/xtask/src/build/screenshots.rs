//! `cargo xtask shots`: takes screenshots of the playground.

use clap::Args;

use super::playground::{build, end_to_end, ensure_built};
use crate::TaskResult;
use crate::process::run as run_command;

/// Options of `cargo xtask shots`.
#[derive(Args)]
pub(crate) struct ShotsArguments {
    /// Regenerate the README's screenshots instead
    #[arg(long)]
    readme: bool,
}

/// Takes screenshots of all views, or those of the README.
pub(crate) fn run(arguments: &ShotsArguments) -> TaskResult {
    let readme = arguments.readme;
    if readme {
        build()?;
    } else {
        ensure_built()?;
    }
    let options: &[&str] = if readme {
        &["shots", "--readme"]
    } else {
        &["shots"]
    };
    run_command(&mut end_to_end(options)?)
}
