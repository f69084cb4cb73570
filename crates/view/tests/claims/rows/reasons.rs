//! Tests that Events gives a reason wherever it holds, and that the oracles reject a false one.

use raftworks_scenario::Run;
use raftworks_sim::{Rule, Time};
use raftworks_view::panels::events::event_text;
use raftworks_view::scenarios::rule_examples::example;
use raftworks_view::scenarios::{self, ScenarioCategory};

use super::Oracles;
use crate::first_picture::run_of;

const DEPOSED_LEADER: &str = "servers 3\nlatency 10ms\nuntil 2s\nat 1ms campaign 1\n\
    at 100ms isolate 1\nat 110ms write x=1 to 1\nat 120ms campaign 2\nat 900ms heal\n";
const CONFLICT: &str = "because of a conflict with the leader's log.";
const QUORUM: &str = ": it counts enough replicas for a quorum.";

/// Returns the rows of a whole scenario, after passing each through `reword`, and whether the
/// oracles accept them all.
fn reworded_rows(text: &str, reword: fn(String) -> String) -> (Vec<String>, bool) {
    let oracles = Oracles::new();
    let mut run: Run = run_of(text);
    let until = run.scenario().until.min(Time(3_000_000));
    let mut rows = Vec::new();
    let mut is_true = true;
    loop {
        let before = run.world().hosts().to_vec();
        if run.next_event_by(until).is_none() {
            return (rows, is_true);
        }
        let row = reword(event_text(run.world()));
        is_true &= oracles.is_row_true(&row, run.world(), &before);
        rows.push(row);
    }
}

#[track_caller]
fn assert_has_rows(text: &str, expected: &[&str]) {
    let (rows, is_true) = reworded_rows(text, |row| row);
    assert!(is_true, "{text}");
    for row in expected {
        assert!(rows.iter().any(|other| other == row), "{row}\n{rows:#?}");
    }
}

fn rule_example(name: &str) -> &'static str {
    example(Rule::find(name).unwrap())
}

#[test]
fn an_ordinary_run_has_its_reasons() {
    assert_has_rows(
        DEPOSED_LEADER,
        &[
            &format!("S1 removes entry 2 from its log {CONFLICT}"),
            &format!("S2 commits entry 2{QUORUM}"),
            "S3 learns from S2 that the entries up to index 2 are committed.",
            "S2 has persisted its own vote and counts it: 1 of 2 needed.",
        ],
    );
}

#[test]
fn a_long_conflict_has_its_reason() {
    let text = format!(
        "servers 3\nuntil 1s\nlog 1: 2\nlog 2: 2\nlog 3:{}\nat 1ms campaign 1\n",
        " 1".repeat(40)
    );
    assert_has_rows(
        &text,
        &[&format!(
            "S3 removes entries 1 to 40 from its log {CONFLICT}"
        )],
    );
}

#[test]
fn every_commit_and_removal_in_the_course_has_its_reason() {
    for file in scenarios::in_category(ScenarioCategory::Course) {
        for row in reworded_rows(file.text(), |row| row).0 {
            assert!(!row.contains(" commits ") || row.ends_with(QUORUM), "{row}");
            assert!(
                !row.contains(" removes ") || row.ends_with(CONFLICT),
                "{row}"
            );
        }
    }
}

#[test]
fn an_unrelated_disabled_rule_keeps_the_reasons() {
    for rule in ["one-vote", "keep-matching", "commit-own-term"] {
        assert_has_rows(
            &format!("rule {rule} off\n{DEPOSED_LEADER}"),
            &[
                &format!("S1 removes entry 2 from its log {CONFLICT}"),
                &format!("S2 commits entry 2{QUORUM}"),
            ],
        );
    }
}

/// Each of these runs has a commit or a removal without its usual reason.
#[test]
fn a_reason_that_a_disabled_rule_or_an_attack_makes_false_is_left_out() {
    fn with_reason(row: String) -> String {
        match row.strip_suffix('.') {
            Some(start) if row.ends_with("from its log.") => format!("{start} {CONFLICT}"),
            Some(start) if row.contains(" commits ") && !row.contains(':') => {
                format!("{start}{QUORUM}")
            }
            _ => row,
        }
    }

    for text in [
        rule_example("commit-majority"),
        rule_example("commit-own-term"),
        rule_example("keep-matching"),
        rule_example("keep-unwritten"),
        include_str!("../../../../../scenarios/attacks/false-ack.raft"),
    ] {
        assert!(reworded_rows(text, |row| row).1, "{text}");
        assert!(!reworded_rows(text, with_reason).1, "{text}");
    }
}

#[test]
fn the_oracles_reject_an_unknown_sentence_and_a_wrong_number() {
    let rewordings: [fn(String) -> String; 5] = [
        |row| row.replace("sends heartbeats", "sends its heartbeats"),
        |row| row.replace("The network heals", "The network is repaired"),
        |row| row.replace("S1 is isolated", "S3 is isolated"),
        |row| row.replace("removes entry 2", "removes entries 1 to 2"),
        |row| row.replace("commits entry 2", "commits entry 9"),
    ];
    let verdicts = rewordings.map(|reword| reworded_rows(DEPOSED_LEADER, reword).1);
    assert_eq!(verdicts, [false; 5]);
}
