//! Tests that the `PASSED` or `FAILED` line of `plan` and `bench` matches the exit code.

use crate::common::{file, raftworks, stderr, stdout};

/// Runs a command and asserts its exit code and the verdict on its last line.
fn assert_verdict(arguments: &[&str], passes: bool) {
    let output = raftworks(arguments);
    let text = stdout(&output);

    let (code, word) = if passes {
        (0, "PASSED: ")
    } else {
        (1, "FAILED: ")
    };
    assert_eq!(
        output.status.code(),
        Some(code),
        "{text}{}",
        stderr(&output)
    );
    assert!(text.lines().last().unwrap().starts_with(word), "{text}");
}

#[test]
fn plan_quorum_ends_with_a_verdict() {
    for (options, passes) in [
        ([].as_slice(), true),
        (&["--to", "1,2,3"], true),
        (&["--quorum-sizes", "4,2"], true),
        (&["--quorum-sizes", "3,2"], false),
    ] {
        assert_verdict(
            &[&["plan", "quorum", "--voters", "1,2,3,4,5"], options].concat(),
            passes,
        );
    }
}

#[test]
fn a_preset_fails_if_there_are_too_few_runs_to_compare_anything() {
    let arguments = ["bench", "--preset", "backoff", "--seeds", "0..5"];
    let output = raftworks(&arguments);
    assert_eq!(output.status.code(), Some(1));
    assert!(
        stdout(&output)
            .ends_with("FAILED: 0 matched, 0 within sampling error, 0 differed, 4 not compared\n")
    );

    let json = raftworks(&[&arguments[..], &["--json"]].concat());
    assert_eq!(json.status.code(), Some(1));
}

#[test]
fn bench_overrides_a_title() {
    let text = "title \"Old\"\nservers 3\nuntil 2s\nat 1s crash leader\n";
    let path = file("titled.raft", text.as_bytes());

    let output = raftworks(&[
        "bench",
        &path,
        "--seeds",
        "0..3",
        "--compare",
        "title \"New\"",
    ]);
    assert!(output.status.success(), "{}", stderr(&output));
    assert!(stdout(&output).contains("title \"New\""));
}
