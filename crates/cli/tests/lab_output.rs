//! Tests that the `PASSED` or `FAILED` line of `plan`, `bench` and `attack` matches the exit code,
//! and that the book's table of attack outcomes matches the simulator.

use raftworks_labs::security;
use raftworks_labs::security::view::{AttackOutcome, THREATS};
use raftworks_sim::PROTECTIONS;

use crate::common::{file, raftworks, stderr, stdout, temp_path};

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
        (&["--to", "1..3"], true),
        (&["--quorum-sizes", "4,2"], true),
        (&["--quorum-sizes", "3,2"], false),
        (&["--down", "4,5", "--exclude-down"], false),
    ] {
        assert_verdict(
            &[&["plan", "quorum", "--voters", "1..5"], options].concat(),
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

#[test]
fn verifying_evidence_ends_with_a_verdict() {
    let path = temp_path("evidence.json");
    assert!(
        raftworks(&["attack", "double-vote", "--evidence", &path])
            .status
            .success()
    );
    assert_verdict(&["attack", "--verify", &path], true);

    let text = std::fs::read_to_string(&path).unwrap();
    let mut evidence: serde_json::Value = serde_json::from_str(&text).unwrap();
    evidence["statements"][1] = evidence["statements"][0].clone();
    let forged = file("forged.json", evidence.to_string().as_bytes());
    assert_verdict(&["attack", "--verify", &forged], false);
}

#[test]
fn the_book_lists_every_attack_with_its_outcome() {
    let book = include_str!("../../../docs/threats.md");
    for threat in THREATS {
        // `attacks_have_their_expected_outcomes` checks these against the simulator.
        let outcomes = threat.expected();
        let is_safe = |outcome: &AttackOutcome| {
            matches!(outcome, AttackOutcome::Stopped | AttackOutcome::Harmless)
        };
        let defense = match outcomes.iter().position(is_safe) {
            Some(0) => "Not needed",
            Some(level) => security::labels::protection_name(PROTECTIONS[level]),
            None if outcomes.contains(&AttackOutcome::Caught) => "None, but caught",
            None => "None",
        };
        let start = format!("| **{}**", threat.name());
        let end = format!(
            "| {} | {defense} |",
            security::labels::outcome_name(outcomes[0])
        );
        let is_listed = book
            .lines()
            .any(|row| row.starts_with(&start) && row.ends_with(&end));
        assert!(
            is_listed,
            "docs/threats.md has no row {start} \u{2026} {end}"
        );
    }
}
