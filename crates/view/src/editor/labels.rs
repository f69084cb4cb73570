//! Status messages and help text of the scenario editor.

use super::EditorView;
use crate::t;

/// Returns the editor's status line: the number of parse errors or warnings, and the first of them.
pub fn status(view: &EditorView) -> String {
    let errors = &view.errors;
    if let Some(warning) = view.warnings.first() {
        let count = view.warnings.len();
        return t!("editor-warning", count, warning = warning.text);
    }
    match &errors[..] {
        [] if view.has_initial_logs => t!("editor-logs-unchecked").to_owned(),
        [] => t!("editor-no-errors").to_owned(),
        [first, ..] => {
            // An error is about lines, whose servers keep their numbers.
            let error = first.to_string();
            t!("editor-errors", count = errors.len(), error)
        }
    }
}

/// Returns the pages of the book about the scenario language, with their link texts.
pub fn editor_help() -> [(&'static str, &'static str); 2] {
    [
        ("book/write-a-scenario.html", t!("editor-help-tutorial")),
        ("book/scenarios.html", t!("editor-help-reference")),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::editor::editor;

    #[test]
    fn an_error_keeps_the_numbers_of_named_servers() {
        let run = crate::run_of("server 1 label \"Oslo\"", 0);
        let _names = crate::server_names::enter(run.scenario());
        let status = status(&editor("servers 3\nlog 1: 1 1 3\nlog 2: 1 2 3 3"));
        assert!(status.contains("S1 also has an entry"), "{status}");
    }

    #[test]
    fn the_status_has_the_help_of_the_first_error() {
        for (text, help) in [
            ("crash leader", "did you mean “at 1s crash leader”?"),
            ("pre-vote on", "did you mean “option pre-vote on”?"),
            ("at 1s every 1s until 6s heal", "add a “take-over” step"),
        ] {
            let status = status(&editor(text));
            assert!(status.contains(help), "{status}");
        }
    }
}
