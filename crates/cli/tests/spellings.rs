//! Tests that files and options are read as people type them.

use crate::common::{assert_stderr_contains, file, json, raftworks, stderr, stdout};

const CLEAN: &str = "# A typed file.\nservers 5\nelection-timeout 150ms..300ms\nheartbeat 50ms\n\
    disk 500us\noption pre-vote on\nseed 3\nuntil 5s\nat 1s crash 3\nat 2s cut 1 -> 2\n";
const TYPED: &str = "# A typed file.\nServers 5\nelection-timeout 150–300ms\nheartbeat 50 ms\n\
    disk 500\u{3bc}s\noption Pre-Vote ON\nSEED\u{a0}3\nuntil 5 s\nat 1s crash S3\nat 2s cut s1 -> S2\n";

#[test]
fn a_typed_file_runs_like_the_clean_one_and_keeps_its_line_ends() {
    let clean = json(&["run", "--json", &file("clean.raft", CLEAN.as_bytes())]);
    assert!(clean["digest"].is_string(), "{clean}");

    for line_end in ["\n", "\r\n", "\r"] {
        let path = file("typed.raft", TYPED.replace('\n', line_end).as_bytes());
        assert_eq!(json(&["run", "--json", &path])["digest"], clean["digest"]);

        assert_eq!(raftworks(&["fmt", "--check", &path]).status.code(), Some(1));
        assert!(raftworks(&["fmt", &path]).status.success());
        let formatted = std::fs::read_to_string(&path).unwrap();
        assert_eq!(formatted, CLEAN.replace('\n', line_end));
        assert!(raftworks(&["fmt", "--check", &path]).status.success());
    }
}

#[test]
fn a_comment_does_not_swallow_a_failing_expectation() {
    let path = file(
        "cr.raft",
        b"servers 3 # Three.\rat 1s crash all\rexpect leader at 2s\r",
    );
    assert_eq!(raftworks(&["run", &path]).status.code(), Some(1));
}

#[test]
fn an_error_shows_its_line_and_names_the_cause() {
    let path = file(
        "hidden.raft",
        "servers 3\rat 4s heal\u{200b}\runtil 1,5s\r".as_bytes(),
    );
    let output = raftworks(&["fmt", "--check", &path]);
    assert_stderr_contains(&output, "2 | at 4s heal");
    assert_stderr_contains(&output, "= help: remove the invisible character U+200B");
    assert_stderr_contains(&output, "3 | until 1,5s\n");
    assert_stderr_contains(&output, "= help: a comma in a number is ambiguous");
    assert!(!stderr(&output).contains("did you mean"));
}

#[test]
fn a_first_try_gets_the_whole_form_of_each_line() {
    let text = "crash leader\npre-vote on\nelection timeout 150-300ms\nat 1s loss 20%\n\
        at 2s recover 3\nat 1s every 1s until 6s heal\nat 1s slow S3 5 ms\n";
    let path = file("first-try.raft", text.as_bytes());

    let output = raftworks(&["run", &path]);
    assert_eq!(output.status.code(), Some(2));
    assert_stderr_contains(&output, "^^^^^ expected a time before this word");
    assert_stderr_contains(&output, "= help: did you mean \"at 1s crash leader\"?");

    let output = raftworks(&["fmt", "--check", &path]);
    for part in [
        "did you mean \"option pre-vote on\"?",
        "error: unexpected \"election\"",
        "did you mean \"election-timeout 150-300ms\"?",
        "did you mean \"at 1s set all -> all loss 20%\"?",
        "error: unknown action \"recover\"",
        "did you mean \"restart\"?",
        "= help: to end it, add a “take-over” step",
    ] {
        assert_stderr_contains(&output, part);
    }
    assert_eq!(stderr(&output).matches("error: ").count(), 6);
}

#[test]
fn run_points_out_a_semicolon_in_a_value() {
    let text = "servers 3\nuntil 2s\nat 500ms write x=1;\nexpect x=\"1;\" by 2s\n";
    let output = raftworks(&["run", &file("semicolon.raft", text.as_bytes())]);
    assert!(output.status.success());
    assert_stderr_contains(&output, "line 3, column 18: the semicolon is part of “1;”");
    assert_eq!(stderr(&output).matches("warning: ").count(), 1);
}

#[test]
fn options_take_the_spellings_of_scenarios() {
    let fuzz = ["fuzz", "--seeds", "0..1", "--json"];
    let digest = |options: &[&str]| json(&[&fuzz, options].concat())["digest"].clone();
    let clean = digest(&["--protection", "mac", "--disable-rule", "one-vote"]);
    assert!(clean.is_string());
    assert_eq!(
        digest(&["--protection", "MAC", "--disable-rule", "One-Vote"]),
        clean
    );

    let plan = |voters| raftworks(&["plan", "quorum", "--voters", voters]);
    assert!(plan("S1, S2, S3").status.success());
    assert_eq!(stdout(&plan("S1, S2, S3")), stdout(&plan("1,2,3")));

    let run = |until| json(&["run", "leader-crash", "--json", "--until", until]);
    assert_eq!(run("1500 MS"), run("1.5s"));
}

#[test]
fn an_ambiguous_option_is_explained() {
    for (arguments, cause) in [
        (
            ["run", "leader-crash", "--until", "1,5s"],
            "a comma in a number",
        ),
        (["run", "leader-crash", "--until", "15"], "needs a unit"),
        (
            ["link", "leader-crash", "--at", "1,5s"],
            "a comma in a number",
        ),
        (
            ["plan", "timeouts", "--election-timeout", "150-300"],
            "needs a unit",
        ),
        (
            ["plan", "timeouts", "--election-timeout", "1,000"],
            "a comma in a number",
        ),
    ] {
        let output = raftworks(&arguments);
        assert_eq!(output.status.code(), Some(2));
        assert_stderr_contains(&output, cause);
    }
}
