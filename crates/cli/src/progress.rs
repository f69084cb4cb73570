//! Shows the progress of a long command, and lets the user interrupt it.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use raftworks_sim::Time;
use raftworks_view::i18n::time;

/// The exit code that shells use for Ctrl-C: 128 plus the number of `SIGINT`.
const INTERRUPTED: i32 = 130;
/// The time after which a spinner appears.
const SPINNER_DELAY: Duration = Duration::from_secs(2);
const TICK_INTERVAL: Duration = Duration::from_millis(100);

/// The current spinner. It is global, like the terminal, so that all output can clear it first.
static SPINNER: Mutex<Option<ProgressBar>> = Mutex::new(None);
/// Whether the spinner has been drawn since its message last changed.
static NEEDS_MESSAGE: AtomicBool = AtomicBool::new(false);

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

/// Performs `work`. Once that has taken two seconds, shows a spinner with `activity` if standard
/// error is a terminal.
pub(crate) fn with_spinner<T>(activity: &'static str, work: impl FnOnce() -> T) -> T {
    if ProgressDrawTarget::stderr().is_hidden() {
        return work();
    }

    let style = ProgressStyle::with_template("{spinner} {elapsed} {wide_msg}");
    let style = style.unwrap_or_else(|_| ProgressStyle::default_spinner());
    let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::hidden());
    *spinner() = Some(bar.with_style(style).with_message(activity));

    // The command does not need its spinner, so it continues if no thread is available.
    let _ = thread::Builder::new().spawn(animate_spinner);
    let result = work();
    clear_spinner();
    result
}

/// Replaces the text beside the spinner.
pub(crate) fn set_activity(activity: &'static str) {
    if let Some(bar) = &*spinner() {
        bar.set_message(activity);
    }
}

/// Replaces the text beside the spinner, at most once per tick. It is cheap enough for every event.
pub(crate) fn update(message: impl FnOnce() -> String) {
    if NEEDS_MESSAGE.load(Ordering::Relaxed)
        && let Some(bar) = &*spinner()
    {
        NEEDS_MESSAGE.store(false, Ordering::Relaxed);
        bar.set_message(message());
    }
}

/// Shows how far a simulation has come.
pub(crate) fn update_time(now: Time, end: Time) {
    update(|| format!("simulating, {} of {}", time(now.0), time(end.max(now).0)));
}

/// Hides the spinner while `use_terminal` runs, which must not call into this module.
pub(crate) fn suspend<T>(use_terminal: impl FnOnce() -> T) -> T {
    match &*spinner() {
        Some(bar) => bar.suspend(use_terminal),
        None => use_terminal(),
    }
}

/// Removes the spinner permanently, to make way for a result.
pub(crate) fn clear_spinner() {
    if let Some(bar) = spinner().take() {
        bar.finish_and_clear();
    }
}

fn animate_spinner() {
    thread::sleep(SPINNER_DELAY);
    if let Some(bar) = &*spinner() {
        bar.set_draw_target(ProgressDrawTarget::stderr());
    }

    loop {
        match &*spinner() {
            Some(bar) => bar.tick(),
            None => return,
        }
        NEEDS_MESSAGE.store(true, Ordering::Relaxed);
        thread::sleep(TICK_INTERVAL);
    }
}

fn spinner() -> MutexGuard<'static, Option<ProgressBar>> {
    SPINNER.lock().unwrap_or_else(PoisonError::into_inner)
}
