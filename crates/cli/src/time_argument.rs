//! Converts a command-line argument to a position in a simulation run. The argument can be a time,
//! such as `1.2s`. It can also be the first words of a caption (a line of the scenario's
//! narration), which stand for the event at which that caption appears.

use raftworks_labs::form::parse::with_mistake;
use raftworks_scenario::{Mistake, Run, parse_time};
use raftworks_sim::Time;
use raftworks_view::timeline::Position;

/// Parses a time that cannot be a caption.
pub(crate) fn parse_duration(text: &str) -> Result<Time, String> {
    let expected = "expected a time such as 150ms or 2.5s, at most 3600s";
    parse_time(text).ok_or_else(|| with_mistake(expected, Mistake::in_time(text)))
}

/// Parses `text` as a time, or else advances the run to the next caption that starts with it.
pub(crate) fn resolve_position(run: &mut Run, text: &str) -> Result<Position, String> {
    Position::resolve(run, text).ok_or_else(|| {
        let expected = format!(
            "expected a time such as 1.2s or the first words of an upcoming caption, found \"{text}\""
        );
        with_mistake(&expected, Mistake::in_time(text))
    })
}

/// Like [`resolve_position`], for the option `--name`. Rejects times after `end`.
pub(crate) fn resolve_position_option(
    run: &mut Run,
    end: Time,
    name: &str,
    text: &str,
) -> Result<Position, String> {
    let position = resolve_position(run, text).map_err(|error| format!("--{name}: {error}"))?;
    if position.time > end {
        let end_ms = end.0 / 1_000;
        return Err(format!(
            "--{name}: {text} is after the end of the scenario ({end_ms}ms)"
        ));
    }
    Ok(position)
}
