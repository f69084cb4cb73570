//! Finds the steps that cannot take effect, without running the scenario.

use raftworks_scenario::{Scenario, ScenarioStep, Schedule, TriggerKind};
use raftworks_sim::notation::DisplayMicros;
use raftworks_sim::{Action, Attack, Fault};

use super::EditorWarning;
use super::timing::timings;
use crate::t;

/// Returns a warning for each step that lies after `until`, or needs a step that is missing.
pub(super) fn warnings(scenario: &Scenario) -> Vec<EditorWarning> {
    let mut has_backup = false;
    let mut has_tap = false;
    let mut has_snapshots = scenario.cluster.options.snapshot_every.is_some();
    for step in &scenario.steps {
        match step.directive.action() {
            Some(Action::Fault(Fault::Backup(_))) => has_backup = true,
            Some(Action::Attack(Attack::Tap { .. })) => has_tap = true,
            // Only the run can tell what a change of the options leads to.
            Some(Action::Snapshot(_) | Action::Switch(_)) => has_snapshots = true,
            _ => {}
        }
    }

    let mut warnings = Vec::new();
    for (step, timing) in scenario.steps.iter().zip(timings(scenario)) {
        let line = step.line;
        let text = match step.directive.action() {
            // The user can act at any time, and need not succeed.
            _ if step.is_saved_action() => continue,
            Some(_) if timing.earliest > scenario.until => {
                t!(
                    "editor-after-until",
                    line,
                    until = DisplayMicros(scenario.until.0)
                )
            }
            Some(Action::Fault(Fault::RollBack(_))) if !has_backup => {
                t!("editor-needs", line, needed = "backup")
            }
            Some(Action::Attack(Attack::Replay(_) | Attack::Redirect { .. })) if !has_tap => {
                t!("editor-needs", line, needed = "tap")
            }
            _ if !has_snapshots && awaits_snapshot(step) => t!("editor-no-snapshots", line),
            _ => continue,
        };
        warnings.push(EditorWarning {
            line,
            column: 1,
            text,
        });
    }
    warnings
}

fn awaits_snapshot(step: &ScenarioStep) -> bool {
    matches!(&step.when, Schedule::On(trigger)
        if matches!(trigger.kind, TriggerKind::Snapshot | TriggerKind::Install))
}

#[cfg(test)]
mod tests {
    use crate::editor::{editor, labels};

    /// Returns the marked text of each line that has a mark.
    fn marks(text: &str) -> Vec<String> {
        let segments = editor(text).lines.into_iter().flatten();
        segments
            .filter(|part| part.is_error)
            .map(|part| part.text)
            .collect()
    }

    #[test]
    fn the_editor_marks_the_lines_that_cannot_test_what_they_say() {
        for (text, mark, advice) in [
            ("at 15s crash all", "at", "after “until 10s”"),
            (
                "at 9s heal\nthen after 2s crash 1",
                "then",
                "after “until 10s”",
            ),
            ("at 1s rollback 2", "at", "an earlier “backup”"),
            ("at 1s replay append from 1 to 2", "at", "an earlier “tap”"),
            ("when snapshot crash all", "when", "“option snapshots 10”"),
            ("at 1s stall ALL followers 1s", "ALL", "without “all”"),
            (
                "at 1s crash S2 followers",
                "followers",
                "not a number of servers",
            ),
            (
                "expect never term>=2 from 0s to 1s",
                "term>=2",
                "write “term 2”",
            ),
            (
                "client\nat 1s write x=7\nexpect x=7 by 2s",
                "x=7",
                "“probe”",
            ),
        ] {
            assert_eq!(marks(text), [mark], "{text}");
            let status = labels::status(&editor(text));
            assert!(status.contains(advice), "{status}");
        }
    }

    #[test]
    fn the_editor_marks_no_sensible_line() {
        for text in [
            "until 15s\nat 15s crash all",
            "at 1s backup 2\nthen rollback 2",
            "at 1s tap 1 -> 2\nat 2s replay append from 1 to 2",
            "option snapshots 10\nwhen snapshot crash all",
            "at 1s event 9 rollback 2",
            "# Reproduce: raftworks run a.raft -- raft\nat 15s crash all",
        ] {
            assert_eq!(marks(text), [""; 0], "{text}");
        }
    }
}
