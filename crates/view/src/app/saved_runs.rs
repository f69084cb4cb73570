//! The words for a saved run, in the list and in notices.

use raftworks_scenario::{Directive, RunAction, Scenario, ScenarioStep, Schedule};
use raftworks_sim::{Action, Time};

use super::document::RunDocument;
use super::history::actions_label;
use crate::editor::file;
use crate::markup::shorten;
use crate::server_names;
use crate::{i18n, t};

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;

/// Number of faults that a summary names, apart from the last command.
const FIRST_FAULTS: usize = 2;
/// Maximum length of a step or a caption in a summary.
const MAX_QUOTED_CHARS: usize = 48;

/// The time since a run was changed, as exactly as a list gives it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Age {
    /// Less than a minute.
    JustNow,
    /// Whole minutes, less than an hour.
    Minutes(u64),
    /// Whole hours, less than a day.
    Hours(u64),
    /// Whole days.
    Days(u64),
}

impl Age {
    /// Rounds `age_ms` down to its largest unit.
    pub fn new(age_ms: u64) -> Age {
        match age_ms {
            ..MINUTE_MS => Age::JustNow,
            MINUTE_MS..HOUR_MS => Age::Minutes(age_ms / MINUTE_MS),
            HOUR_MS..DAY_MS => Age::Hours(age_ms / HOUR_MS),
            DAY_MS.. => Age::Days(age_ms / DAY_MS),
        }
    }

    fn label(self) -> String {
        match self {
            Age::JustNow => t!("runs-just-now").to_owned(),
            Age::Minutes(count) => t!("runs-minutes-ago", count),
            Age::Hours(count) => t!("runs-hours-ago", count),
            Age::Days(count) => t!("runs-days-ago", count),
        }
    }
}

/// Returns the words that tell a run from others of its name: the user's first faults and last
/// command, or else the scenario's first faults, and then the first caption.
pub fn summary(document: &RunDocument, scenario: &Scenario) -> String {
    // The run need not be the one on screen.
    let _names = server_names::enter(scenario);
    let mut parts = command_summary(document);
    if parts.is_empty() && document.work.is_own_text {
        parts = scenario_summary(scenario);
    }

    let captions = document.branch.captions.as_ref();
    if let Some(caption) = captions.unwrap_or(&scenario.captions).first() {
        let text = shorten(&caption.text.replace('\n', " "), MAX_QUOTED_CHARS);
        parts.push(t!("runs-quoted", text));
    }
    if let Some(draft) = &document.work.draft {
        let title = file::title(&draft.edited);
        parts.push(if title.is_empty() || title == document.work.title {
            t!("runs-draft").to_owned()
        } else {
            t!("runs-draft-of", title = shorten(&title, MAX_QUOTED_CHARS))
        });
    }
    parts.join(" · ")
}

/// Returns how long ago a run was changed, whether it has solved a challenge, and its summary.
pub fn details(age: Age, winning_moves: Option<u32>, summary: &str) -> String {
    let mut parts = vec![age.label()];
    if let Some(count) = winning_moves {
        parts.push(t!("runs-solved", count));
    }
    if !summary.is_empty() {
        parts.push(summary.to_owned());
    }
    parts.join(" · ")
}

fn command_summary(document: &RunDocument) -> Vec<String> {
    let actions = &document.branch.actions;
    let last = document.work.last_command(actions);
    let mut rest = &actions[..actions.len() - last.len()];

    let mut parts = Vec::new();
    let mut has_gap = false;
    while !rest.is_empty() && parts.len() < FIRST_FAULTS {
        let command = document.work.first_command(rest);
        rest = &rest[command.len()..];
        if command.iter().any(|done| is_fault(&done.action)) {
            parts.extend(command_label(command));
        } else {
            has_gap = true;
        }
    }

    if let Some(action) = command_label(last) {
        let follows_gap = has_gap || !rest.is_empty();
        parts.push(if follows_gap {
            t!("runs-last-action", action)
        } else {
            action
        });
    }
    parts
}

fn command_label(command: &[RunAction]) -> Option<String> {
    let actions: Vec<_> = command.iter().map(|done| done.action.clone()).collect();
    Some(timed_label(&actions, command.first()?.time))
}

fn scenario_summary(scenario: &Scenario) -> Vec<String> {
    let mut parts = vec![t!("player-servers", count = scenario.cluster.servers)];
    parts.extend(
        scenario
            .steps
            .iter()
            .filter_map(fault_label)
            .take(FIRST_FAULTS),
    );
    parts
}

/// Describes a step that is a fault: a saved action as the user knows it, any other as it is written.
fn fault_label(step: &ScenarioStep) -> Option<String> {
    let (Directive::Act(action) | Directive::Invite(action)) = &step.directive else {
        return None;
    };
    if !is_fault(action) {
        return None;
    }
    Some(match step.when {
        Schedule::Saved { time, .. } => timed_label(std::slice::from_ref(action), time),
        _ => shorten(&step.to_string(), MAX_QUOTED_CHARS),
    })
}

fn timed_label(actions: &[Action], time: Time) -> String {
    let action = actions_label(actions);
    t!("runs-action", action, time = i18n::time(time.0))
}

/// Returns whether `action` is done to the servers or the network, rather than to a client or the
/// script.
fn is_fault(action: &Action) -> bool {
    !action.is_request() && *action != Action::TakeOver
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_age_is_rounded_down_to_its_largest_unit() {
        for (age_ms, text) in [
            (59_999, "just now"),
            (60_000, "a minute ago"),
            (HOUR_MS - 1, "59 minutes ago"),
            (DAY_MS - 1, "23 hours ago"),
            (40 * DAY_MS, "40 days ago"),
        ] {
            assert_eq!(
                details(Age::new(age_ms), None, "").replace('\u{a0}', " "),
                text
            );
        }
        assert_eq!(details(Age::JustNow, None, "Heal"), "just now · Heal");
    }
}
