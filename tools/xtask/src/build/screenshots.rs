//! `cargo xtask shots`: takes screenshots of the playground.

use clap::Args;

use super::playground::{build, end_to_end, ensure_built};
use crate::TaskResult;
use crate::install::browsers::Browser;
use crate::install::prerequisites::{linux_only, require};
use crate::process::{command, output, run as run_command};

/// Options of `cargo xtask shots`.
#[derive(Args)]
pub(crate) struct ShotsArguments {
    /// Regenerate the README's screenshots instead
    #[arg(long)]
    readme: bool,
}

/// Takes screenshots of all views, or those of the README.
pub(crate) fn run(arguments: &ShotsArguments) -> TaskResult {
    if arguments.readme {
        require_inter()?;
        build()?;
        return run_command(end_to_end(Browser::Chromium)?.args(["shots", "--readme"]));
    }
    ensure_built()?;
    run_command(end_to_end(Browser::Chromium)?.arg("shots"))
}

/// Fails if a screenshot of the README no longer matches the playground.
pub(crate) fn check_readme() -> TaskResult {
    require_inter()?;
    build()?;
    run_command(end_to_end(Browser::Chromium)?.arg("check-readme"))
}

/// Requires the font of the README's screenshots. With another font, labels wrap differently.
fn require_inter() -> TaskResult {
    const PATHS: &[&str] = &["/usr/share/fonts/opentype/inter/Inter-Regular.otf"];
    if output(command("fc-list").args(["--quiet", "Inter"])).is_some() {
        return Ok(());
    }
    require(&[linux_only(PATHS, "fonts-inter")]).map_err(|_| {
        "cannot find the font Inter with fc-list; install Inter and Fontconfig".to_owned()
    })
}
