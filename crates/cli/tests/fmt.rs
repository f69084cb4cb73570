//! Tests `raftworks fmt`.

use crate::common::{
    assert_stderr_contains, file, raftworks, raftworks_with_stdin, scenario, scenarios, stderr,
    stdout,
};

#[test]
fn reports_every_error_with_its_position() {
    let invalid = file(
        "several.raft",
        b"servrs 3\nat 1s crsh leader\nat 2s crash leader\nexpect leader soon\n",
    );

    let output = raftworks(&["fmt", "--check", &invalid]);
    assert_eq!(output.status.code(), Some(2));

    let message = stderr(&output);
    for part in [
        "several.raft:1:1\n",
        "did you mean \"servers\"",
        "several.raft:2:7\n",
        "did you mean \"crash\"",
        "several.raft:4:19\n",
        "2 | at 1s crsh leader\n  |       ^^^^\n",
    ] {
        assert!(message.contains(part), "{part} is not in\n{message}");
    }
    assert!(!message.contains(":3:"), "line 3 is fine: {message}");
    assert_eq!(
        stdout(&output),
        "FAILED: 1 of 1 file could not be formatted\n"
    );
}

/// Errors that involve several lines are reported like syntax errors.
#[test]
fn reports_every_semantic_error() {
    let invalid = file(
        "misfits.raft",
        b"servers 3\nuntil 2s\nat 1s crash 7\nat 1s crash ghost\nexpect leader by 5s\n",
    );

    let message = stderr(&raftworks(&["fmt", "--check", &invalid]));
    assert_eq!(message.matches("error: ").count(), 3, "{message}");
    for part in ["raft:3:13", "raft:4:", "raft:5:", "a server from 1 to 3"] {
        assert!(message.contains(part), "{part} is not in\n{message}");
    }
}

#[test]
fn one_bad_file_does_not_hide_the_others() {
    let good = file("good.raft", b"servers   3\n");
    let output = raftworks(&["fmt", "--check", "no-such-file.raft", &good]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("cannot read no-such-file.raft"));
    assert!(stdout(&output).starts_with("would reformat "));
}

const UNFORMATTED: &str = "# a comment\nservers   3\n\n\n\nat 1000ms   crash leader # why\n";

#[test]
fn fmt_formats_in_place_and_keeps_comments() {
    let path = file("untidy.raft", UNFORMATTED.as_bytes());
    let checked = raftworks(&["fmt", "--check", &path]);
    assert_eq!(checked.status.code(), Some(1), "{}", stderr(&checked));
    assert!(
        stdout(&checked).starts_with("would reformat "),
        "{}",
        stdout(&checked)
    );
    let read = || std::fs::read_to_string(&path).expect("the file");
    assert_eq!(read(), UNFORMATTED, "looking changes nothing");

    let formatted = raftworks(&["fmt", &path]);
    assert_eq!(formatted.status.code(), Some(0), "{}", stderr(&formatted));
    let text = read();
    assert!(
        text.contains("# a comment") && text.contains("# why"),
        "{text}"
    );
    assert!(
        text.contains("servers 3\n") && text.contains("at 1000ms crash leader"),
        "{text}"
    );

    assert_eq!(raftworks(&["fmt", "--check", &path]).status.code(), Some(0));
    assert_eq!(
        stdout(&raftworks(&["fmt", &path])),
        "PASSED: 1 file already formatted\n"
    );

    let piped = raftworks_with_stdin(&["fmt", "--stdin"], UNFORMATTED);
    assert_eq!(stdout(&piped), text, "a pipe gets the same");

    let check = |input: &str| raftworks_with_stdin(&["fmt", "--stdin", "--check"], input);
    assert_eq!(check(UNFORMATTED).status.code(), Some(1));
    assert_eq!(check(&text).status.code(), Some(0));
}

#[test]
fn fmt_leaves_invalid_files_unchanged() {
    let invalid = file("untidy-wrong.raft", b"servers   many\n");
    let output = raftworks(&["fmt", &invalid]);
    assert_eq!(output.status.code(), Some(2));
    assert_stderr_contains(&output, "untidy-wrong.raft:1:11\n");
    assert_eq!(
        std::fs::read(&invalid).expect("the file"),
        b"servers   many\n"
    );

    let piped = raftworks_with_stdin(&["fmt", "--stdin"], "servers many");
    assert_eq!(piped.status.code(), Some(2));

    assert_eq!(
        raftworks(&["fmt"]).status.code(),
        Some(2),
        "nothing to format"
    );
}

#[test]
fn built_in_scenarios_are_formatted() {
    let files: Vec<String> = scenarios().iter().map(|name| scenario(name)).collect();
    let mut arguments = vec!["fmt", "--check"];
    arguments.extend(files.iter().map(String::as_str));
    let output = raftworks(&arguments);
    assert_eq!(output.status.code(), Some(0), "{}", stdout(&output));
}
