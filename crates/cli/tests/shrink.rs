//! Tests that `raftworks shrink` accepts whatever `fuzz` finds.

use crate::common::{file, json, raftworks, stderr, stdout, temp_path};

/// Shrinks the first failure that `fuzz` finds with `arguments`, and returns the scenario.
fn fuzz_and_shrink(arguments: &[&str]) -> String {
    let found = json(&[&["fuzz", "--json", "--seeds=0..10"], arguments].concat());
    let seed = found["failures"][0]["seed"].to_string();

    let output = raftworks(&[&["shrink", "--max-runs=300", "--seed", &seed], arguments].concat());
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    stdout(&output)
}

#[test]
fn a_random_scenario_is_shrunk_by_its_seed() {
    let shrunk = fuzz_and_shrink(&["--disable-rule=one-vote"]);
    assert!(shrunk.contains("expect violates"), "{shrunk}");

    let path = file("shrunk.raft", shrunk.as_bytes());
    assert_eq!(raftworks(&["run", &path]).status.code(), Some(0));
}

#[test]
fn an_unmet_expectation_keeps_its_cause_and_its_request() {
    let text =
        b"servers 3\nuntil 3s\nat 600ms snapshot 3\nat 700ms crash 1 2\nat 800ms write x=5\n\
        at 2500ms restart 1\nexpect leader by 1s\nexpect x=5 by 2s\n";
    let path = file("unmet.raft", text);

    let shrunk = fuzz_and_shrink(&[&path]);
    for kept in ["crash 1 2", "write x=5", "\nexpect x=5", "until 2s"] {
        assert!(shrunk.contains(kept), "{kept}: {shrunk}");
    }
    for removed in ["snapshot", "restart", "expect leader"] {
        assert!(!shrunk.contains(removed), "{removed}: {shrunk}");
    }

    let folder = temp_path("failures");
    raftworks(&["fuzz", &path, "--seeds=0..1", "--shrink", &folder]);
    let output = raftworks(&["run", &format!("{folder}/expectation-0.raft")]);
    assert!(stdout(&output).contains("FAILED: 1 of 1 expectation"));
}

#[test]
fn an_expectation_that_depends_on_the_seed_can_still_pass() {
    let text =
        b"servers 3\nuntil 1s\nat 500ms write y=1\nat 600ms crash 1\nat 610ms write x=5 to 2\n\
        expect x=5 on 2 by 700ms\n";
    let shrunk = fuzz_and_shrink(&[&file("flaky.raft", text)]);
    assert!(
        shrunk.contains("write x=5") && !shrunk.contains("y=1"),
        "{shrunk}"
    );

    let path = file("shrunk.raft", shrunk.as_bytes());
    assert_eq!(raftworks(&["run", &path]).status.code(), Some(1));
    let failing = json(&["fuzz", &path, "--seeds=0..20", "--json"])["failing"].as_u64();
    assert!(failing.is_some_and(|seeds| seeds < 20), "{shrunk}");
}
