//! Rejects a run with more events than fit in memory.

use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::i18n::time;

use crate::diagnostic::with_help;

/// Fails if `run` has stopped at the limit on its events.
pub(crate) fn check(run: &Run) -> Result<(), String> {
    if run.moment() < Run::MAX_EVENTS {
        return Ok(());
    }

    let limit = Run::MAX_EVENTS;
    let at = time(run.world().now().0);
    Err(with_help(
        &format!("the run reached the limit of {limit} events at {at}"),
        "end it earlier, or use fewer servers, requests or repeated steps",
    ))
}

/// Fails if `run` would reach that limit before `end`.
pub(crate) fn check_until(run: &Run, end: Time) -> Result<(), String> {
    let mut trial = run.fork();
    trial.seek_time(end);
    check(&trial)
}
