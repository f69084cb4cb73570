//! Exports a run, including the user's actions and captions, as a scenario file.
//!
//! The scenario's own text stays as it is, and each action is appended as a line with its time and
//! its event index, such as `at 900ms event 177 crash 2`. Nothing is simulated.

use std::fmt::Write as _;

use crate::lines::{lines, lines_with_ends};
use crate::replay::run::Run;
use crate::{RunCaption, ScenarioStep, Schedule, is_saved_action, parse_run_caption};

/// The comment above the first saved action of a file.
const HEADING: &str = "# Your actions. The event number orders what happens at the same time.";

/// Returns a scenario that replays `run`, with all of its actions, also those after the playhead.
///
/// `source` is the text of the run's scenario. Only its seed and its saved captions are changed, if
/// the run has others.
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
    let mut captions = run.captions().to_vec();
    if !run.scenario().captions.is_empty() {
        text = update_captions(&text, &mut captions);
    }
    if run.actions().is_empty() && captions.is_empty() {
        return text;
    }

    end_line(&mut text);
    text.push('\n');
    if !lines(source).any(is_saved_action) {
        let _ = writeln!(text, "{HEADING}");
    }

    let mut previous_time = None;
    let mut captions = captions.iter().peekable();
    for taken in run.actions() {
        let position = (taken.time, taken.number);
        while let Some(caption) = captions.next_if(|caption| caption.position() <= position) {
            let _ = writeln!(text, "{caption}");
        }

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
    for caption in captions {
        let _ = writeln!(text, "{caption}");
    }
    text
}

/// Rewrites or removes each saved caption of `source` that differs from the one at its position in
/// `captions`. Leaves only those in `captions` that have no line yet.
fn update_captions(source: &str, captions: &mut Vec<RunCaption>) -> String {
    let mut text = String::new();
    for line in lines_with_ends(source) {
        let Ok(saved) = parse_run_caption(line.trim_start_matches('\u{feff}')) else {
            text.push_str(line);
            continue;
        };
        let mut positions = captions.iter().map(RunCaption::position);
        let Some(index) = positions.position(|other| other == saved.position()) else {
            continue;
        };

        let caption = captions.remove(index);
        if caption == saved {
            text.push_str(line);
        } else {
            let _ = writeln!(text, "{caption}");
        }
    }
    text
}

/// Replaces the number in the `seed` line of `source`, or appends such a line.
fn with_seed(source: &str, seed: u64) -> String {
    let mut start = 0;
    for line in lines_with_ends(source) {
        let statement = line.split('#').next().unwrap_or_default();
        let mut words = statement.trim_start_matches('\u{feff}').split_whitespace();
        if words
            .next()
            .is_some_and(|word| word.eq_ignore_ascii_case("seed"))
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
