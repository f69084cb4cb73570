//! Shows the progress of a long command, and lets the user interrupt it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use indicatif::{ProgressBar, ProgressStyle};

/// The exit code that shells use for Ctrl-C: 128 plus the number of `SIGINT`.
const INTERRUPTED: i32 = 130;

/// Returns a flag that the first Ctrl-C sets. A second Ctrl-C exits immediately.
pub(crate) fn interrupt_flag() -> Arc<AtomicBool> {
    let stop = Arc::new(AtomicBool::new(false));
    let handler_flag = Arc::clone(&stop);
    // If the handler cannot be installed, Ctrl-C keeps its default behavior.
    let _ = ctrlc::set_handler(move || {
        if handler_flag.swap(true, Ordering::Relaxed) {
            std::process::exit(INTERRUPTED);
        }
    });
    stop
}

/// Creates a progress bar, which is hidden unless standard error is a terminal.
pub(crate) fn bar(runs: u64, completed: u64) -> ProgressBar {
    let template = "{bar:30} {pos}/{len} runs, {per_sec}, {eta} left {msg}";
    let style = ProgressStyle::with_template(template);
    let bar = ProgressBar::new(runs).with_position(completed);
    bar.reset_eta();
    bar.with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
}
