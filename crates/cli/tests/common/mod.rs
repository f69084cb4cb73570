//! Helpers for the CLI tests.

pub(crate) mod layout;
pub(crate) mod python;
pub(crate) mod servers;

use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

/// Runs the `raftworks` binary and captures its output.
pub(crate) fn raftworks(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args(arguments)
        .output()
        .expect("the command runs")
}

/// Runs the `raftworks` binary with the given standard input.
pub(crate) fn raftworks_with_stdin(arguments: &[&str], stdin: &str) -> Output {
    let mut child = Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the command runs");

    let mut input = child.stdin.take().expect("its input");
    input.write_all(stdin.as_bytes()).expect("it reads");
    drop(input);

    child.wait_with_output().expect("it ends")
}

/// Returns the path of a built-in scenario.
pub(crate) fn scenario(name: &str) -> String {
    format!("{}/../../scenarios/{name}.raft", env!("CARGO_MANIFEST_DIR"))
}

/// Returns the sorted names of the top-level built-in scenarios.
pub(crate) fn scenarios() -> Vec<String> {
    let names = raftworks_builtin_scenarios::EXAMPLES.names();
    names.map(str::to_owned).collect()
}

/// Returns a path in the current test's own temporary directory, so tests can run in parallel.
pub(crate) fn temp_path(name: &str) -> String {
    let thread = std::thread::current();
    let test = thread.name().unwrap_or_default().replace("::", "-");
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(test);
    std::fs::create_dir_all(&folder).expect("a folder");
    folder.join(name).to_string_lossy().into_owned()
}

/// Returns a [`temp_path`] at which there is no file, not even from an earlier run of the test.
pub(crate) fn unused_path(name: &str) -> String {
    let path = temp_path(name);
    let _ = std::fs::remove_file(&path);
    path
}

/// Writes a temporary file for the current test and returns its path.
pub(crate) fn file(name: &str, text: &[u8]) -> String {
    let path = temp_path(name);
    std::fs::write(&path, text).expect("a file");
    path
}

/// Returns standard output as a string.
pub(crate) fn stdout(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).expect("text")
}

/// Returns standard error as a string.
pub(crate) fn stderr(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).expect("text")
}

#[track_caller]
pub(crate) fn assert_stdout_contains(output: &Output, part: &str) {
    let text = stdout(output);
    assert!(text.contains(part), "{part:?} is not in\n{text}");
}

#[track_caller]
pub(crate) fn assert_stderr_contains(output: &Output, part: &str) {
    let text = stderr(output);
    assert!(text.contains(part), "{part:?} is not in\n{text}");
}

/// Runs the `raftworks` binary and parses its standard output as JSON.
pub(crate) fn json(arguments: &[&str]) -> serde_json::Value {
    let output = raftworks(arguments);
    serde_json::from_slice(&output.stdout)
        .unwrap_or_else(|error| panic!("{error}: {}", stderr(&output)))
}

/// Reads a JSON Lines file.
pub(crate) fn json_lines(path: &str) -> Vec<serde_json::Value> {
    let text = std::fs::read_to_string(path).expect("the file");
    text.lines()
        .map(|line| serde_json::from_str(line).expect("JSON"))
        .collect()
}

/// Splits a command into words. Text in double quotes is one word.
pub(crate) fn words(command: &str) -> Vec<&str> {
    let mut words = Vec::new();
    for (index, part) in command.split('"').enumerate() {
        let is_quoted = index % 2 == 1;
        if is_quoted {
            words.push(part);
        } else {
            words.extend(part.split_whitespace());
        }
    }
    words
}

/// Returns the help of a command such as `plan quorum`, or the top-level help for an empty name.
pub(crate) fn help(command: &str) -> String {
    stdout(&raftworks(&words(&format!("{command} -h"))))
}

/// Returns the full name of every command, including the hidden ones.
pub(crate) fn commands() -> Vec<String> {
    let mut commands = vec!["man".to_owned(), "mdbook".to_owned()];
    for parent in listed_commands("") {
        commands.extend(
            listed_commands(&parent)
                .iter()
                .map(|child| format!("{parent} {child}")),
        );
        commands.push(parent);
    }

    assert!(commands.len() > 15, "{commands:?}");
    commands
}

/// Returns the commands that the help of `parent` lists.
pub(crate) fn listed_commands(parent: &str) -> Vec<String> {
    help(parent)
        .lines()
        .take_while(|line| !["Arguments:", "Options:"].contains(line))
        .filter_map(|line| line.strip_prefix("  ")?.split(' ').next())
        .filter(|name| !["", "help"].contains(name))
        .map(str::to_owned)
        .collect()
}
