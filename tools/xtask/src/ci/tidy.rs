//! Checks the repository for mistakes that the compiler does not catch. Examples are leftover
//! debugging macros, and nondeterministic types such as `HashMap` in the simulator.

use std::path::Path;

use pulldown_cmark::{Event, Options, Parser};

use crate::TaskResult;
use crate::process::{command, output};

/// Markers that must not be committed. They are split up so that this file passes the check.
const FORBIDDEN_WORDS: [&str; 5] = [
    concat!("todo", "!"),
    concat!("unimplemented", "!"),
    concat!("dbg", "!"),
    concat!("FIX", "ME"),
    concat!("XX", "X"),
];

const HOME_DIRECTORIES: [&str; 3] = ["/home/", "/root/", "/Users/"];

/// The code whose results must be the same on every machine.
const DETERMINISTIC_SOURCES: [&str; 5] = [
    "core/src/",
    "crates/sim/src/",
    "crates/check/src/",
    "crates/scenario/src/",
    "crates/fuzz/src/",
];

/// Nondeterministic types, which the core and the simulator must not use.
const NONDETERMINISTIC: [&str; 4] = ["HashMap", "HashSet", "std::time::Instant", "SystemTime"];

/// The code that shows runs, whose servers can have names.
const VIEW_SOURCES: [&str; 2] = ["crates/view/src/", "web/src/"];

/// The parts of that code that may write a server's number. A lab's servers have no names.
const NUMBER_WRITERS: [&str; 4] = ["/server_names/", "/cluster/server.rs", "/labs/", "/tests"];

/// Checks every file that is tracked, or untracked and not ignored.
pub(crate) fn check() -> TaskResult {
    let mut list = command("git");
    list.args(["ls-files", "--cached", "--others", "--exclude-standard"]);
    let files = output(&mut list).ok_or("failed to list files with git")?;

    let mut problems = Vec::new();
    for file in files.lines().filter(|file| Path::new(file).is_file()) {
        // A file that is not UTF-8, such as an image, has no lines to check.
        let Ok(text) = std::fs::read_to_string(file) else {
            continue;
        };
        check_file(file, &text, &mut problems);
    }

    if problems.is_empty() {
        println!("tidy: {} files", files.lines().count());
        return Ok(());
    }
    Err(format!("tidy check failed:\n  {}", problems.join("\n  ")))
}

/// Returns whether `file` is a test that is missing from both the adjacent `all.rs` and the crate's
/// manifest, and so never runs.
fn is_unregistered_test(file: &Path) -> bool {
    // The test in `NAME/main.rs` is named after its folder.
    let file = match file.parent() {
        Some(folder) if file.ends_with("main.rs") => folder,
        _ => file,
    };
    let name = file.file_stem().unwrap_or_default().to_string_lossy();

    // `lacks` is false if the other file does not exist, which exempts folders without an `all.rs`.
    let lacks = |other: &str, line: String| {
        std::fs::read_to_string(file.with_file_name(other))
            .is_ok_and(|text| !text.lines().any(|other_line| other_line == line))
    };
    lacks("all.rs", format!("mod {name};")) && lacks("../Cargo.toml", format!("name = \"{name}\""))
}

/// Checks that each code block after a comment `<!-- Copy of PATH -->` equals the end of that file.
///
/// The book has copies because a code host would show mdBook's includes as they are written.
fn check_copies(text: &str, report: &mut impl FnMut(usize, String)) {
    let mut lines = text.lines().zip(1..);
    while let Some((line, number)) = lines.next() {
        if line.starts_with("{{#include") {
            report(
                number,
                "a code host cannot show an include; copy the file".to_owned(),
            );
        }

        let Some(path) = line
            .strip_prefix("<!-- Copy of ")
            .and_then(|rest| rest.strip_suffix(" -->"))
        else {
            continue;
        };
        let copy: Vec<&str> = lines
            .by_ref()
            .map(|(line, _)| line)
            .skip_while(|line| !line.starts_with("```"))
            .skip(1)
            .take_while(|line| *line != "```")
            .collect();

        // A missing original reads as empty, and so is reported as different.
        let original = std::fs::read_to_string(path).unwrap_or_default();
        if copy.is_empty() || !original.lines().collect::<Vec<_>>().ends_with(&copy) {
            report(number, format!("the code block differs from {path}"));
        }
    }
}

/// Returns the numbers of the lines that end inside a paragraph of Markdown.
fn wrapped_lines(markdown: &str) -> Vec<usize> {
    Parser::new_ext(markdown, Options::ENABLE_TABLES)
        .into_offset_iter()
        .filter(|(event, _)| *event == Event::SoftBreak)
        .map(|(_, range)| markdown[..range.start].lines().count())
        .collect()
}

fn check_file(file: &str, text: &str, problems: &mut Vec<String>) {
    let mut report =
        |line: usize, message: String| problems.push(format!("{file}:{line}: {message}"));
    let extension = Path::new(file).extension();
    let is_rust = extension == Some("rs".as_ref());

    if file.starts_with("docs/") {
        check_copies(text, &mut report);
    }
    if extension == Some("md".as_ref()) {
        for line in wrapped_lines(text) {
            report(line, "write each paragraph on one line".to_owned());
        }
    }

    for (line, number) in text.lines().zip(1..) {
        // This file has to spell out the directories that it looks for.
        if HOME_DIRECTORIES.iter().any(|home| line.contains(home)) && !file.ends_with("tidy.rs") {
            report(
                number,
                "contains an absolute path to a home directory".to_owned(),
            );
        }
        if is_rust {
            check_rust_line(file, line, |message| report(number, message));
        }
    }

    if is_rust && !text.starts_with("//!") {
        report(
            1,
            "missing module documentation (`//!`) at the top of the file".to_owned(),
        );
    }
    if is_rust && is_unregistered_test(Path::new(file)) {
        report(
            1,
            "test file is not listed in all.rs, so it never runs".to_owned(),
        );
    }
}

fn check_rust_line(file: &str, line: &str, mut report: impl FnMut(String)) {
    for word in FORBIDDEN_WORDS {
        if line.contains(word) {
            report(format!("`{word}` must not be committed"));
        }
    }

    let is_view = VIEW_SOURCES.iter().any(|prefix| file.starts_with(prefix));
    let may_write_numbers = !is_view || NUMBER_WRITERS.iter().any(|part| file.contains(part));
    if !may_write_numbers && line.contains("format!(") && line.contains("S{") {
        report("a server may have a name; use `server_name` or `t!`".to_owned());
    }

    let must_be_deterministic = DETERMINISTIC_SOURCES
        .iter()
        .any(|prefix| file.starts_with(prefix));
    for word in NONDETERMINISTIC {
        if must_be_deterministic && line.contains(word) {
            report(format!(
                "`{word}` is nondeterministic and not allowed in this crate"
            ));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_wrapped_paragraphs_and_list_items() {
        assert_eq!(wrapped_lines("a\nb\n\n- c\n  d\n"), [1, 4]);
        assert!(wrapped_lines("- a\n- b\n\n|a|\n|-|\n|b|\n\n```\na\nb\n```\n").is_empty());
    }

    #[test]
    fn detects_stale_copies_and_includes() {
        let lines_with_problems = |text: &str| {
            let mut lines = Vec::new();
            check_copies(text, &mut |line, _| lines.push(line));
            lines
        };
        let original = std::fs::read_to_string("Cargo.toml").unwrap();
        let page =
            |code: &str| format!("Text\n<!-- Copy of Cargo.toml -->\n\n```toml\n{code}```\n");

        assert!(lines_with_problems(&page(&original)).is_empty());
        assert_eq!(
            lines_with_problems(&page(&original.replace("name", "title"))),
            [2]
        );
        assert_eq!(lines_with_problems(&page("")), [2]);
        assert_eq!(lines_with_problems("```\n{{#include a.rs}}\n```\n"), [2]);
    }

    #[test]
    fn detects_unregistered_tests() {
        let is_unregistered = |file| is_unregistered_test(&Path::new("../..").join(file));
        assert!(
            is_unregistered("crates/sim/tests/new.rs")
                && is_unregistered("crates/sim/tests/new/main.rs")
        );
        assert!(
            !is_unregistered("crates/sim/tests/faults.rs")
                && !is_unregistered("crates/scenario/tests/digests.rs")
        );
        assert!(!is_unregistered("core/examples/store/tests/new.rs"));
    }
}
