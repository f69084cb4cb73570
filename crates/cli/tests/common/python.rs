//! Helpers for tests that run a Raft implementation in Python.

use std::path::Path;
use std::process::{Command, Output};

use super::{file, temp_path};

const CLIENT: &str = include_str!("../../../../clients/python/raftworks.py");
const EXAMPLE: &str = include_str!("../../../../clients/python/example.py");

/// Empties the current test's directory, and writes the client library and `raft.py` to it.
pub(crate) fn install(program: &str) {
    let _ = std::fs::remove_dir_all(temp_path(""));
    file("raftworks.py", CLIENT.as_bytes());
    file("raft.py", program.as_bytes());
}

/// Returns the example Raft, with the first text of each pair replaced by the second.
pub(crate) fn example(mutations: &[(&str, &str)]) -> String {
    let mut program = EXAMPLE.to_owned();
    for (old, new) in mutations {
        assert_eq!(program.matches(old).count(), 1, "{old}");
        program = program.replace(old, new);
    }
    program
}

/// Returns a command that runs `raftworks ARGUMENTS -- PROGRAM` in the current test's directory.
pub(crate) fn command(arguments: &str, program: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_raftworks"));
    command.args(arguments.split(' ')).arg("--").args(program);
    command.current_dir(Path::new(&temp_path("")));
    command
}

/// Runs `raftworks ARGUMENTS -- python3 raft.py` in the current test's directory.
pub(crate) fn with_python(arguments: &str) -> Output {
    // `-S` skips site-packages, which starts faster and shows that none is needed.
    command(arguments, &["python3", "-S", "raft.py"])
        .output()
        .expect("the command runs")
}

/// Checks the exit code, and returns standard output followed by standard error.
#[track_caller]
pub(crate) fn exits_with(code: i32, output: &Output) -> String {
    let text = super::stdout(output) + &super::stderr(output);
    assert_eq!(output.status.code(), Some(code), "{text}");
    text
}

/// Checks that `text` contains each of the `parts`.
#[track_caller]
pub(crate) fn assert_contains(text: &str, parts: &[&str]) {
    // A report may wrap a sentence anywhere.
    let unwrapped = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        assert!(
            text.contains(part) || unwrapped.contains(part),
            "{part:?} is not in\n{text}"
        );
    }
}
