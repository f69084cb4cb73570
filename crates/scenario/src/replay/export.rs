//! Exports a run, including the user's actions, as a scenario file.
//!
//! The scenario's own text stays as it is, and each action is appended as a line with its time and
//! its event index, such as `at 900ms event 177 crash 2`. Nothing is simulated.

use std::fmt::Write as _;

use crate::replay::run::Run;
use crate::{ScenarioStep, Schedule, is_saved_action};

/// The comment above the first saved action of a file.
const HEADING: &str = "# Your actions. The event number orders what happens at the same time.";

/// Returns a scenario that replays `run`, with all of its actions, also those after the playhead.
///
/// `source` is the text of the run's scenario. Only its seed is changed, if the run has another.
///
/// ```
/// use std::sync::Arc;
///
/// use raftworks_scenario::replay::export::as_scenario;
/// use raftworks_scenario::{Run, Scenario, parse_action};
/// use raftworks_sim::Time;
///
/// let source = "servers 3  # a small cluster\n";
/// let mut run = Run::new(Arc::new(Scenario::parse(source).unwrap()), 1);
/// run.act(Time(5_000), parse_action("crash 2").unwrap());
///
/// let text = as_scenario(source, &run);
/// assert!(text.starts_with(source) && text.ends_with("at 5ms event 0 crash 2\n"));
/// ```
pub fn as_scenario(source: &str, run: &Run) -> String {
    let mut text = if run.seed() == run.scenario().seed {
        source.to_owned()
    } else {
        with_seed(source, run.seed())
    };
    if run.actions().is_empty() {
        return text;
    }

    end_line(&mut text);
    text.push('\n');
    if !source.lines().any(is_saved_action) {
        let _ = writeln!(text, "{HEADING}");
    }

    let mut previous_time = None;
    for taken in run.actions() {
        let step = ScenarioStep {
            // This keeps simultaneous actions in order after an edit has shifted the events.
            then: previous_time == Some(taken.time),
            when: Schedule::Saved {
                time: taken.time,
                event: taken.number,
            },
            ..ScenarioStep::at(taken.time, taken.action.clone())
        };
        let _ = writeln!(text, "{step}");
        previous_time = Some(taken.time);
    }
    text
}

/// Replaces the number in the `seed` line of `source`, or appends such a line.
fn with_seed(source: &str, seed: u64) -> String {
    let mut start = 0;
    for line in source.split_inclusive('\n') {
        let statement = line.split('#').next().unwrap_or_default();
        let mut words = statement.trim_start_matches('\u{feff}').split_whitespace();
        if words.next() == Some("seed")
            && let Some(old) = words.next()
        {
            let (before, rest) = source.split_at(start);
            return before.to_owned() + &rest.replacen(old, &seed.to_string(), 1);
        }
        start += line.len();
    }

    let mut text = source.to_owned();
    end_line(&mut text);
    let _ = writeln!(text, "seed {seed}");
    text
}

fn end_line(text: &mut String) {
    if !text.is_empty() && !text.ends_with('\n') {
        text.push('\n');
    }
}
