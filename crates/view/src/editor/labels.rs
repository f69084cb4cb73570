//! Status messages and help text of the scenario editor.

use super::EditorView;
use crate::t;

/// Returns the editor's status line: the number of parse errors, and the first of them or of the
/// warnings.
pub fn status(view: &EditorView) -> String {
    let errors = &view.errors;
    if let Some(warning) = view.warnings.first() {
        return t!("editor-warning", warning = warning.text);
    }
    match &errors[..] {
        [] if view.has_initial_logs => t!("editor-logs-unchecked").to_owned(),
        [] => t!("editor-no-errors").to_owned(),
        [first, ..] => t!("editor-errors", count = errors.len(), error = first),
    }
}

/// Returns the pages of the book about the scenario language, with their link texts.
pub fn editor_help() -> [(&'static str, &'static str); 2] {
    [
        ("book/write-a-scenario.html", t!("editor-help-tutorial")),
        ("book/scenarios.html", t!("editor-help-reference")),
    ]
}
