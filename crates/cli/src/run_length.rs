//! Rejects a run with more events than fit in memory.

use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::i18n::time;

use crate::diagnostic::with_help;
use crate::progress;

/// Fails if `run` has stopped at the limit on its events.
pub(crate) fn check(run: &Run) -> Result<(), String> {
    if run.moment() < Run::MAX_EVENTS {
        return Ok(());
    }

    Err(error(Run::MAX_EVENTS, run.world().now()))
}

/// Returns the error for a run that has reached `limit` events.
pub(crate) fn error(limit: u64, at: Time) -> String {
    with_help(
        &format!(
            "the run reached the limit of {limit} events at {}",
            time(at.0)
        ),
        "end it earlier, or use fewer servers, requests or repeated steps",
    )
}

/// Fails if `run` would reach that limit before `end`.
pub(crate) fn check_until(run: &Run, end: Time) -> Result<(), String> {
    let mut trial = run.fork();
    advance(&mut trial, end);
    trial.seek_time(end);
    check(&trial)
}

/// Simulates the events of `run` up to `end`, and shows the progress.
pub(crate) fn advance(run: &mut Run, end: Time) {
    while run.next_event_by(end).is_some() {
        progress::update_time(run.world().now(), end);
    }
}
