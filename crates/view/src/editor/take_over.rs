//! Finds the steps that a saved `take-over` cancels, without running the scenario.
//!
//! In the text below, line 1 never runs, because it is still pending when line 2 does:
//!
//! ```text
//! at 6s crash 2
//! at 2s event 310 take-over
//! ```
//!
//! Only the run can tell whether a trigger fires in time. So a step counts only if the earliest
//! time at which it could run is too late, and the history reports the others.

use raftworks_scenario::{Directive, Scenario};
use raftworks_sim::{Action, Time};

use super::EditorWarning;
use super::timing::timings;
use crate::{i18n, t};

/// Returns a warning at the first line that is certain to be canceled, if there is one.
pub(super) fn warning(scenario: &Scenario) -> Option<EditorWarning> {
    let timings = timings(scenario);

    // The time and the line of the earliest saved `take-over` below the current step.
    let mut take_over: Option<(Time, u32)> = None;
    let mut canceled = Vec::new();
    for (step, timing) in scenario.steps.iter().zip(&timings).rev() {
        if let Some((time, by)) = take_over
            && timing.last_turn(step, scenario.until) > time
        {
            canceled.push((step.line, time, by));
        } else if step.is_saved_action()
            && step.directive == Directive::Act(Action::TakeOver)
            && timing.is_exact
        {
            take_over = Some((timing.earliest, step.line));
        }
    }

    // A fault in both directions of a link is two steps on one line.
    canceled.dedup();
    let (line, time, by) = canceled.pop()?;
    let time = i18n::time(time.0);
    let text = match canceled.len() {
        0 => t!("editor-canceled", line, by, time),
        others => t!("editor-canceled.several", line, by, time, others),
    };
    Some(EditorWarning {
        line,
        column: 1,
        text,
    })
}

#[cfg(test)]
mod tests {
    use crate::editor::{editor, labels};
    use crate::run_of;

    const SAVED: &str = "at 2s event 1 take-over\nthen at 2s event 2 crash 1\nat 3s write b=2\n";

    #[test]
    fn the_editor_names_the_first_line_that_the_run_cancels() {
        for (steps, line) in [
            ("at 1s write a=1\nat 6s crash 2", Some(2)),
            ("at 1s crash 2\nthen after 1500ms restart 2", Some(2)),
            ("at 1s every 4s heal", Some(1)),
            ("at 5s event 900 crash 2", Some(1)),
            ("at 1s crash 2\nthen after 500ms restart 2", None),
            ("at 1s every 20s heal", None),
            ("when leader write a=1", None),
        ] {
            let text = format!("{steps}\n{SAVED}");
            let warned = editor(&text).warnings.first().map(|warning| warning.line);
            assert_eq!(warned, line, "{text}");

            let run = run_of(&text, 9_000_000);
            let mut history = crate::explain::journal::lines(&run, run.journal().lines().len());
            let said = history.find(|line| line.text.contains("cancels"));
            let expected =
                line.map(|line| format!("You take over, which cancels line {line} of the script"));
            assert_eq!(said.map(|line| line.text.replace('\u{a0}', " ")), expected);
        }
    }

    #[test]
    fn the_warning_counts_lines_and_ends_once_they_are_moved() {
        let status = |text: &str| labels::status(&editor(text)).replace('\u{a0}', " ");
        assert_eq!(
            status(&format!("at 6s cut 1 <-> 2\n{SAVED}")),
            "No errors, but check line 1: the take-over on line 2 cancels this step at 2.000 s. \
             To keep it, move it to the end."
        );
        assert!(status(&format!("at 6s crash 2\nthen heal\n{SAVED}")).contains("and 1 more"));
        assert_eq!(status(&format!("{SAVED}at 6s crash 2")), "No errors.");
        assert_eq!(status("at 6s crash 2\nat 2s take-over"), "No errors.");
    }
}
