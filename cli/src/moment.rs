//! Resolves a point in a run, given as a time or as the first words of a caption.

use raftworks_sim::scenario::parse_time;
use raftworks_sim::{Run, Time};

/// The maximum number of events to simulate while searching for a caption.
const MAX_EVENTS: u32 = 200_000;

/// Parses a time, or advances the run to the next caption that starts with `words`.
pub(crate) fn moment(run: &mut Run, words: &str) -> Result<Time, String> {
    if let Some(time) = parse_time(words) {
        return Ok(time);
    }
    for _ in 0..MAX_EVENTS {
        let world = run.world();
        if world.caption().is_some_and(|it| it.text.starts_with(words)) {
            return Ok(world.now());
        }
        let until = world.scenario().until;
        if run.next_time().is_none_or(|time| time > until) || run.step_forward().is_none() {
            break;
        }
    }
    Err(format!(
        "expected a time such as 1.2s or the first words of an upcoming caption, found \"{words}\""
    ))
}

/// Like [`moment`], for the option `--name`. Rejects times after `end`.
pub(crate) fn within(run: &mut Run, end: Time, name: &str, words: &str) -> Result<Time, String> {
    let found = moment(run, words).map_err(|error| format!("--{name}: {error}"))?;
    if found > end {
        let last = end.0 / 1_000;
        return Err(format!(
            "--{name}: {words} is after the end of the scenario ({last}ms)"
        ));
    }
    Ok(found)
}
