//! Runs the `console` examples in the documentation, and checks that the CLI reference covers
//! every command and option.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::common::{commands, help, words};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// The documents whose `console` blocks are run, relative to the repository root.
const DOCUMENTS: &[&str] = &[
    "docs/size-a-cluster.md",
    "docs/crdts.md",
    "docs/fuzz-on-many-machines.md",
    "docs/recordings.md",
    "docs/install.md",
    "docs/first-run.md",
    "docs/scenarios.md",
    "docs/write-a-scenario.md",
    "docs/read-a-result.md",
    "README.md",
];

/// Further documents, whose examples start Python.
const PYTHON_DOCUMENTS: &[&str] = &["docs/cli.md", "docs/test-a-program.md"];

/// Further documents, whose examples simulate many runs.
const SLOW_DOCUMENTS: &[&str] = &[
    "docs/election-timeouts.md",
    "docs/failover.md",
    "docs/measure.md",
    "docs/reproduce-an-outage.md",
];

/// The documents in which a comment above a picture has the command that draws it.
const ILLUSTRATED_DOCUMENTS: &[&str] = &[
    "docs/chapters/committing-entries.md",
    "docs/chapters/consensus.md",
    "docs/chapters/earlier-terms.md",
    "docs/chapters/election-restriction.md",
    "docs/chapters/leader-election.md",
    "docs/chapters/linearizable-reads.md",
    "docs/chapters/log-compaction.md",
    "docs/chapters/log-conflicts.md",
    "docs/chapters/log-replication.md",
    "docs/chapters/membership-changes.md",
    "docs/chapters/network-partitions.md",
    "docs/embed-docs.md",
    "docs/failover.md",
    "docs/measure.md",
    "docs/reproduce-an-outage.md",
    "docs/threats.md",
];

fn read(document: &str) -> String {
    std::fs::read_to_string(Path::new(ROOT).join(document)).expect(document)
}

/// A command in a document, and the output shown for it.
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

/// Returns whether `line` matches `shown`, in which an ellipsis matches any text.
fn line_matches(shown: &str, line: &str) -> bool {
    let parts: Vec<&str> = shown.split('\u{2026}').collect();
    let [first, middle @ .., last] = parts.as_slice() else {
        return line == shown;
    };

    let Some(mut rest) = line.strip_prefix(first) else {
        return false;
    };
    for part in middle {
        let Some((_, after)) = rest.split_once(part) else {
            return false;
        };
        rest = after;
    }
    rest.ends_with(last)
}

/// Returns whether the output matches `shown`. An ellipsis on its own line matches any lines.
fn matches(shown: &[String], printed: &[&str]) -> bool {
    match shown.split_first() {
        None => printed.is_empty(),
        Some((line, rest)) if line == "\u{2026}" => {
            (0..=printed.len()).any(|skip| matches(rest, &printed[skip..]))
        }
        Some((line, rest)) => printed
            .split_first()
            .is_some_and(|(first, others)| line_matches(line, first) && matches(rest, others)),
    }
}

fn copy(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).expect("a folder");
    for entry in std::fs::read_dir(from).expect("a folder") {
        let path = entry.expect("a file").path();
        let name = path.file_name().expect("a name");
        if path.is_dir() {
            copy(&path, &to.join(name));
        } else if path.is_file() {
            std::fs::copy(&path, to.join(name)).expect("a copy");
        }
    }
}

/// Creates each file that the document introduces with "Save this as", from the next code block.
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
    check_examples(DOCUMENTS);
}

fn check_examples(documents: &[&str]) {
    let mut failures = Vec::new();
    for path in documents {
        let folder = scratch_folder(path);
        let document = read(path);
        save_files(&document, &folder);

        let examples = examples(&document);
        if examples.is_empty() {
            failures.push(format!("{path} has no console examples"));
        }

        for Example { command, shown } in examples {
            let printed = run(&command, &folder);
            if !matches(&shown, &printed.lines().collect::<Vec<_>>()) {
                let shown = shown.join("\n");
                failures.push(format!(
                    "{path}: {command} printed\n{printed}\ninstead of\n{shown}"
                ));
            }
        }
    }

    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

/// Creates a fresh folder for a document's examples, with the files that they may refer to.
fn scratch_folder(document: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("documents")
        .join(document);
    let _ = std::fs::remove_dir_all(&folder);
    for shared in ["scenarios", "clients/python", "docs/recordings"] {
        copy(&Path::new(ROOT).join(shared), &folder.join(shared));
    }
    folder
}

/// Runs a command and returns standard output and standard error, interleaved as in a terminal.
fn run(command: &str, folder: &Path) -> String {
    let words = words(command);
    assert_eq!(words[0], "raftworks", "{command}");

    let path = folder.join("output.txt");
    let output = File::create(&path).expect("an output file");
    Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args(&words[1..])
        .current_dir(folder)
        .stdout(output.try_clone().expect("a second handle"))
        .stderr(output)
        .status()
        .expect("the command runs");
    std::fs::read_to_string(path).expect("the output")
}

#[test]
fn every_command_and_option_is_documented() {
    let reference = read("docs/cli.md");
    for command in commands() {
        let heading = format!("# {command}\n");
        let (_, rest) = reference.split_once(&heading).expect(&heading);
        let section = rest.split("\n## ").next().unwrap_or_default();

        let text = help(&command);
        let options = text
            .lines()
            .filter(|line| line.trim_start().starts_with('-'))
            .filter_map(|line| line.split(' ').find(|word| word.starts_with("--")))
            .filter(|option| *option != "--help");
        for option in options {
            let documented = [' ', '`'].map(|end| format!("`{option}{end}"));
            assert!(
                documented.iter().any(|text| section.contains(text)),
                "{command:?} {option} is not in docs/cli.md"
            );
        }
    }
}

mod python {
    use super::*;

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn the_examples_print_what_is_shown() {
        check_examples(PYTHON_DOCUMENTS);
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn the_examples_print_what_is_shown() {
        check_examples(SLOW_DOCUMENTS);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn the_pictures_match_their_commands() {
        for path in ILLUSTRATED_DOCUMENTS {
            // The test of the examples runs in parallel, and uses the folder named `path`.
            let folder = scratch_folder(&format!("pictures/{path}"));
            let document = read(path);
            save_files(&document, &folder);

            let commands: Vec<&str> = document
                .lines()
                .filter_map(|line| line.strip_prefix("<!-- ")?.strip_suffix(" -->"))
                .filter(|comment| comment.starts_with("raftworks "))
                .collect();
            assert!(!commands.is_empty(), "{path} has no generated picture");

            for command in commands {
                let printed = run(command, &folder);
                let (_, name) = command.rsplit_once(" -o ").expect("an output file");
                let picture = std::fs::read_to_string(folder.join(name)).expect(&printed);
                let stored = Path::new(ROOT).join("docs/pictures").join(name);
                expect_test::expect_file![stored].assert_eq(&picture);
            }
        }
    }
}
