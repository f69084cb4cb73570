//! Status messages, help text and file names of the scenario editor.

use raftworks_sim::scenario::ParseError;

use crate::describe::mistake;
use crate::t;

/// The name under which a text is saved.
pub const SCENARIO_FILE: &str = "scenario.raft";

/// The name under which a test is saved.
pub const TEST_FILE: &str = "raftworks_run.rs";

/// How many errors there are, and the first of them.
pub fn errors(errors: &[ParseError]) -> String {
    match errors {
        [] => t!("editor-no-errors").to_owned(),
        [first, ..] => t!(
            "editor-errors",
            count = errors.len(),
            error = mistake(first)
        ),
    }
}

/// More errors than are listed.
pub fn more_errors(more: usize) -> String {
    t!("editor-more-errors", count = more)
}

/// A file that is too large to be a scenario.
pub fn file_too_large(bytes: u64, most: u64) -> String {
    t!("editor-file-too-large", bytes, limit = most)
}

/// Returns the pages of the book about the scenario language, with their link texts.
pub fn editor_help() -> [(&'static str, &'static str); 2] {
    [
        ("book/write-a-scenario.html", t!("editor-help-tutorial")),
        ("book/scenarios.html", t!("editor-help-reference")),
    ]
}
