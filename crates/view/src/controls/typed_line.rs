//! Reads a scenario line that the user has typed, for the faults and settings without a control.
//!
//! An action is performed as written. A setting becomes the action that changes it in a running
//! cluster: `loss 5%` is `set all -> all loss 5%`.

use raftworks_scenario::{Mistake, ParseError, Scenario, ScenarioWorld, complete, is_time_unit};
use raftworks_sim::Action;

use super::target::Target;
use crate::selection::Selection;

/// The reason why a typed line cannot be performed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LineError {
    /// The first word neither is nor resembles a keyword.
    NotALine,
    /// The line has a syntax error.
    Syntax(ParseError),
    /// The line can only be part of a scenario, like `servers 7`.
    NeedsEditor,
}

/// Returns the actions that `line` stands for in a run of `scenario`.
///
/// # Errors
///
/// Fails unless the line is an action, or a setting that can change during a run.
pub fn parse_line(line: &str, scenario: &Scenario) -> Result<Vec<Action>, LineError> {
    let line = line.trim();
    let (keyword, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let keyword = &*keyword.to_ascii_lowercase();

    let third_word = line.split_whitespace().nth(2).unwrap_or_default();
    let action = match keyword {
        "server" if third_word.eq_ignore_ascii_case("label") => return Err(LineError::NeedsEditor),
        "option" => format!("switch {rest}"),
        "election-timeout" | "heartbeat" | "server" | "rule" => format!("switch {line}"),
        "latency" | "loss" => format!("set all -> all {line}"),
        "duplicate" if is_amount(rest) => format!("set all -> all {line}"),
        "disk" if is_amount(rest) => format!("disk all latency {rest}"),
        "link" => format!("set {rest}"),
        _ => line.to_owned(),
    };

    match scenario.parse_actions(&action) {
        Ok(actions) => Ok(actions),
        // The parser got past the first word, so the text was meant as a line.
        Err(error) if error.column > 1 => Err(LineError::Syntax(error)),
        Err(_) if is_statement(keyword) => Err(LineError::NeedsEditor),
        Err(error) if error.suggestion.is_some() => Err(LineError::Syntax(error)),
        Err(error) if matches!(error.mistake(), Some(Mistake::Invisible(_))) => {
            Err(LineError::Syntax(error))
        }
        Err(_) => Err(LineError::NotALine),
    }
}

/// Returns a line for `selection` that has no control, as an example of what can be typed.
pub fn example_line(world: &ScenarioWorld, selection: Selection) -> Option<String> {
    let line = match selection {
        Selection::Server(_) => "clock {server} ahead 200ms",
        Selection::Link(..) => "flap {a} -> {b} every 400ms up 50%",
        Selection::Message(_) => "delay {message} by 1s",
        Selection::Client(_) => "write y=7",
        Selection::Cluster | Selection::Nothing => "switch batch 1",
    };
    let target = Target::new(world, selection)?;
    target.actions(line).map(|_| target.fill(line))
}

/// Returns whether `arguments` are only a time, a range or a percentage. That tells the settings
/// `disk 5ms` and `duplicate 5%` from the actions with the same keywords.
fn is_amount(arguments: &str) -> bool {
    let mut words = arguments
        .split(|letter: char| !letter.is_alphabetic())
        .filter(|word| !word.is_empty());
    let has_unit = words.clone().next().is_some() || arguments.ends_with('%');
    let starts_with_number = arguments
        .trim_start()
        .starts_with(|c: char| c.is_ascii_digit());
    starts_with_number && has_unit && words.all(is_time_unit)
}

/// Returns whether a line of a scenario can start with `keyword`.
fn is_statement(keyword: &str) -> bool {
    complete("").words.iter().any(|word| word == keyword)
}
