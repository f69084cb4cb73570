//! Repository hygiene checks that the compiler does not cover: forbidden words, file length,
//! layering, determinism and unregistered tests.

use std::path::Path;
use std::process::Command;

use super::layers;
use crate::Outcome;
use crate::run::output;

/// Returns the markers that must not be committed. They are split up so that this file passes the
/// check.
fn forbidden() -> Vec<String> {
    let words = [
        ("todo", "!"),
        ("unimplemented", "!"),
        ("dbg", "!"),
        ("FIX", "ME"),
        ("XX", "X"),
    ];
    words.iter().map(|(a, b)| format!("{a}{b}")).collect()
}

/// Nondeterministic types, which the core and the simulator must not use.
const NOT_BELOW_WEB: [&str; 4] = ["HashMap", "HashSet", "std::time::Instant", "SystemTime"];

/// Checks every file that is tracked, or untracked and not ignored.
pub(crate) fn check() -> Outcome {
    let mut list = Command::new("git");
    list.args(["ls-files", "--cached", "--others", "--exclude-standard"]);
    let files = output(&mut list).ok_or("git could not list the files")?;
    let existing: Vec<&str> = files
        .lines()
        .filter(|file| Path::new(file).is_file())
        .collect();
    let mut faults = layers::check(&existing);
    for file in existing {
        let Ok(text) = std::fs::read_to_string(file) else {
            continue;
        };
        look_at(file, &text, &mut faults);
    }
    if faults.is_empty() {
        println!("tidy: {} files", files.lines().count());
        return Ok(());
    }
    Err(format!("not tidy:\n  {}", faults.join("\n  ")))
}

/// Returns whether `file` is a test that is missing from both the adjacent `all.rs` and the crate's
/// manifest, and so never runs.
fn is_left_out(file: &Path) -> bool {
    let folder = file.parent().filter(|_| file.ends_with("main.rs"));
    let file = folder.unwrap_or(file);
    let name = file.file_stem().unwrap_or_default().to_string_lossy();
    let lacks = |other: &str, line: String| {
        let text = std::fs::read_to_string(file.with_file_name(other));
        text.is_ok_and(|text| !text.lines().any(|it| it == line))
    };
    lacks("all.rs", format!("mod {name};")) && lacks("../Cargo.toml", format!("name = \"{name}\""))
}

fn look_at(file: &str, text: &str, faults: &mut Vec<String>) {
    let mut fault = |line: usize, what: String| faults.push(format!("{file}:{line}: {what}"));
    let is_rust = Path::new(file)
        .extension()
        .is_some_and(|ending| ending == "rs");
    for (line, number) in text.lines().zip(1..) {
        if ["/home/", "/root/", "/Users/"]
            .iter()
            .any(|home| line.contains(home))
            && !file.ends_with("tidy.rs")
        {
            fault(number, "a path of somebody's machine".to_owned());
        }
        if !is_rust {
            continue;
        }
        for word in forbidden()
            .iter()
            .filter(|word| line.contains(word.as_str()))
        {
            fault(number, format!("`{word}` must not stay"));
        }
        let below_web = ["core/src/", "sim/src/"]
            .iter()
            .any(|room| file.starts_with(room));
        for word in NOT_BELOW_WEB
            .iter()
            .filter(|word| below_web && line.contains(**word))
        {
            fault(
                number,
                format!("`{word}` would make runs differ between machines"),
            );
        }
    }
    if is_rust {
        if !text.starts_with("//!") {
            fault(
                1,
                "a file opens with what it owns, in `//!` lines".to_owned(),
            );
        }
        if is_left_out(Path::new(file)) {
            fault(1, "these tests never run: name them in all.rs".to_owned());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tests_that_would_never_run_are_noticed() {
        let left_out = |file| is_left_out(&Path::new("../..").join(file));
        assert!(left_out("sim/tests/new.rs") && left_out("sim/tests/new/main.rs"));
        assert!(!left_out("sim/tests/why.rs") && !left_out("sim/tests/digests.rs"));
        assert!(!left_out("view/tests/new.rs"));
    }
}
