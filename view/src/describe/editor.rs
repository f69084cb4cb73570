//! Questions, and the editor of scenarios.

use raftworks_sim::scenario::ParseError;

use super::mistake;
use crate::t;

/// The name under which a text is saved.
pub const SCENARIO_FILE: &str = "scenario.raft";
/// The name under which a test is saved.
pub const TEST_FILE: &str = "raftworks_run.rs";

/// What is said of an answer.
pub fn verdict(right: bool) -> &'static str {
    if right {
        t!("editor-right")
    } else {
        t!("editor-wrong")
    }
}

/// What is said of a choice when the answer is known.
pub fn choice_note(mine: bool, right: bool) -> &'static str {
    match (mine, right) {
        (true, _) => t!("editor-your-answer"),
        (false, true) => t!("editor-right-answer"),
        (false, false) => "",
    }
}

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

/// An expectation, with its line.
pub fn line_says(line: u32, what: &str) -> String {
    t!("editor-line-says", line, expectation = what)
}

/// What came out, with so many seeds.
pub fn came_out(what: &str, seeds: u64) -> String {
    t!("editor-passed", expectation = what, count = seeds)
}

/// What did not come out: first with this seed, where this was seen.
pub fn did_not_come_out(what: &str, seed: u64, seen: &str, count: u64, seeds: u64) -> String {
    t!(
        "editor-failed",
        expectation = what,
        seed,
        actual = seen,
        count,
        seeds
    )
}

/// Returns the pages of the book about the scenario language, with their link texts.
pub fn editor_help() -> [(&'static str, &'static str); 2] {
    [
        ("book/write-a-scenario.html", t!("editor-help-tutorial")),
        ("book/scenarios.html", t!("editor-help-reference")),
    ]
}
