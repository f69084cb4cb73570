//! Hygiene of the repository: what no compiler minds and every reader does.

use std::path::Path;
use std::process::Command;

use crate::Outcome;
use crate::run::output;

/// The most lines of a source file.
const MAX_LINES: usize = 500;

/// Words that must not stay. They are put together here, so that this file does
/// not contain them.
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

/// What would make a run depend on the machine, below the page.
const NOT_BELOW_WEB: [&str; 4] = ["HashMap", "HashSet", "std::time::Instant", "SystemTime"];

/// The modules of the page, the lowest first. None imports a later one.
const LAYERS: [&str; 8] = [
    "browser", "player", "ui", "panels", "labs", "rooms", "app", "api",
];

/// The higher module of the page that this line of a file names.
fn climbs(file: &str, line: &str) -> Option<&'static str> {
    let own = file.strip_prefix("web/src/")?.split(['/', '.']).next()?;
    let mut higher = LAYERS.into_iter().skip_while(|it| *it != own).skip(1);
    higher.find(|layer| {
        let paths = line.split("crate::").skip(1);
        let mut named = paths.flat_map(|path| match path.strip_prefix('{') {
            Some(several) => several.split(", ").collect(),
            None => vec![path],
        });
        named.any(|path| path.starts_with(layer))
    })
}

/// Looks at every file that git knows or would take.
pub(crate) fn check() -> Outcome {
    let mut list = Command::new("git");
    list.args(["ls-files", "--cached", "--others", "--exclude-standard"]);
    let files = output(&mut list).ok_or("git could not list the files")?;
    let mut faults = Vec::new();
    for file in files.lines().filter(|file| Path::new(file).is_file()) {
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

/// Whether this is a file of tests that neither the `all.rs` beside it names, nor its crate.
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
        if let Some(layer) = climbs(file, line) {
            fault(number, format!("`{layer}` stands on this module"));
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
        let lines = text.lines().count();
        if lines > MAX_LINES {
            fault(
                lines,
                format!("{lines} lines; at most {MAX_LINES} are readable"),
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tests_that_would_never_run_are_noticed() {
        let left_out = |file| is_left_out(&Path::new("..").join(file));
        assert!(left_out("sim/tests/new.rs") && left_out("sim/tests/new/main.rs"));
        assert!(!left_out("sim/tests/why.rs") && !left_out("sim/tests/digests.rs"));
        assert!(!left_out("view/tests/new.rs"));
    }

    #[test]
    fn imports_of_the_page_go_one_way() {
        let from_ui = |line| climbs("web/src/ui/time.rs", line);
        assert_eq!(from_ui("crate::rooms::learn::open()"), Some("rooms"));
        assert_eq!(from_ui("use crate::{browser, panels};"), Some("panels"));
        assert_eq!(from_ui("use crate::player::Player;"), None);
    }
}
