//! The examples of the documents print what is shown there, and that of the command line
//! knows every command and option.

use std::path::Path;
use std::process::Command;

use crate::common::{raftworks, stdout};

const DOCUMENT: &str = include_str!("../../docs/cli.md");

/// Those whose commands are run.
const DOCUMENTS: [&str; 8] = [
    DOCUMENT,
    include_str!("../../docs/size-a-cluster.md"),
    include_str!("../../docs/threats.md"),
    include_str!("../../docs/crdts.md"),
    include_str!("../../docs/check-traces.md"),
    include_str!("../../docs/fuzz-on-many-machines.md"),
    include_str!("../../docs/measure.md"),
    include_str!("../../docs/reproduce-an-outage.md"),
];

/// A command of the document, and what it is said to print.
struct Example {
    command: String,
    shown: Vec<String>,
}

fn examples(document: &str) -> Vec<Example> {
    let mut examples: Vec<Example> = Vec::new();
    let blocks = document.split("```console\n").skip(1);
    for line in blocks.flat_map(|block| block.split("```").next().unwrap_or_default().lines()) {
        if let Some(command) = line.strip_prefix("$ ") {
            examples.push(Example {
                command: command.to_owned(),
                shown: Vec::new(),
            });
        } else {
            let last = examples.last_mut().expect("a block begins with a command");
            last.shown.push(line.to_owned());
        }
    }
    examples
}

/// Whether a line is what is shown, in which a mark stands for anything.
fn fits(shown: &str, line: &str) -> bool {
    let mut parts = shown.split('\u{2026}');
    let first = parts.next().unwrap_or_default();
    let Some(mut rest) = line.strip_prefix(first) else {
        return false;
    };
    let mut parts = parts.peekable();
    if parts.peek().is_none() {
        return rest.is_empty();
    }
    while let Some(part) = parts.next() {
        if parts.peek().is_none() {
            return rest.ends_with(part);
        }
        let Some(place) = rest.find(part) else {
            return false;
        };
        rest = &rest[place + part.len()..];
    }
    true
}

/// Whether all that is shown stands in the output in this order; between two
/// lines of a mark alone anything may stand.
fn matches(shown: &[String], printed: &[&str]) -> bool {
    match shown.split_first() {
        None => printed.is_empty(),
        Some((line, rest)) if line == "\u{2026}" => {
            (0..=printed.len()).any(|skip| matches(rest, &printed[skip..]))
        }
        Some((line, rest)) => printed
            .split_first()
            .is_some_and(|(first, others)| fits(line, first) && matches(rest, others)),
    }
}

fn copy(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).expect("a folder");
    for entry in std::fs::read_dir(from).expect("a folder") {
        let path = entry.expect("a file").path();
        let name = path.file_name().expect("a name");
        if path.is_dir() {
            copy(&path, &to.join(name));
        } else {
            std::fs::copy(&path, to.join(name)).expect("a copy");
        }
    }
}

/// Writes the files that the reader is told to save: the block below says what is in them.
fn save_files(document: &str, folder: &Path) {
    for part in document.split("Save this as `").skip(1) {
        let (name, rest) = part.split_once('`').expect("a name");
        let block = rest.split("```").nth(1).expect("a block");
        let (_, text) = block.split_once('\n').expect("a text in it");
        std::fs::write(folder.join(name), text).expect("a file");
    }
}

#[test]
fn the_examples_print_what_is_shown() {
    let scenarios = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios");
    for (number, document) in DOCUMENTS.into_iter().enumerate() {
        let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("document-{number}"));
        copy(Path::new(scenarios), &root.join("scenarios"));
        save_files(document, &root);
        let examples = examples(document);
        assert!(!examples.is_empty(), "the document has examples");
        for example in examples {
            holds(&example, &root);
        }
    }
}

/// The words of a command; what stands in quotation marks is one.
fn words(command: &str) -> Vec<&str> {
    let parts = command.split('"').enumerate();
    let words = parts.flat_map(|(place, part)| {
        let is_quoted = place % 2 == 1;
        let quoted = is_quoted.then_some(part).into_iter();
        quoted.chain(part.split_whitespace().filter(move |_| !is_quoted))
    });
    words.collect()
}

/// Runs one in this folder.
fn holds(Example { command, shown }: &Example, root: &Path) {
    let words = words(command);
    assert_eq!(words[0], "raftworks", "{command}");
    let output = Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args(&words[1..])
        .current_dir(root)
        .output()
        .expect("the command runs");
    let mut printed = stdout(&output);
    printed.push_str(&crate::common::stderr(&output));
    let lines: Vec<&str> = printed.lines().collect();
    assert!(
        matches(shown, &lines),
        "{command} printed\n{printed}\nand not\n{}",
        shown.join("\n")
    );
}

/// The words that `--help` lists: commands by their column, options by hyphens.
fn commands() -> Vec<String> {
    let help = stdout(&raftworks(&["--help"]));
    let lines = help.lines().skip_while(|line| *line != "Commands:").skip(1);
    let names = lines
        .take_while(|line| !line.is_empty())
        .filter_map(|line| line.split_whitespace().next());
    let names = names.filter(|name| *name != "help");
    names.map(str::to_owned).collect()
}

#[test]
fn every_command_and_option_is_documented() {
    let commands = commands();
    assert!(commands.len() >= 4, "{commands:?}");
    for command in commands {
        assert!(
            DOCUMENT.contains(&format!("raftworks {command}")),
            "{command} is not in docs/cli.md"
        );
        let help = stdout(&raftworks(&[&command, "-h"]));
        let words = help
            .split_whitespace()
            .filter(|word| word.starts_with("--"));
        for word in words {
            let option = word.trim_end_matches([',', '.', ')', ']']);
            let known = option == "--help" || DOCUMENT.contains(option);
            assert!(known, "{command} {option} is not in docs/cli.md");
        }
    }
}
