//! Tests that `bench` and `plan timeouts` use all of their input, and say so when they have no
//! result.

use raftworks_labs::experiment::statistics::{Sample, Statistic};
use serde_json::json;

use crate::common::{
    assert_stderr_contains, assert_stdout_contains, file, json, raftworks, stderr, stdout, words,
};

/// Asserts that a command fails with status 1, and returns its last line.
fn failure(arguments: &[&str]) -> String {
    let output = raftworks(arguments);
    assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
    let text = stdout(&output);
    text.lines().last().unwrap().to_owned()
}

#[test]
fn experiments_explain_that_a_fixed_timeout_elects_no_leader() {
    let text = "servers 3\nheartbeat 100ms\nelection-timeout 1000ms\nlatency 150us\n\
                when leader after 1s crash leader\n";
    let path = file("fixed.raft", text.as_bytes());

    for command in [["bench"].as_slice(), &["bench", "--metric", "load"]] {
        let verdict = failure(&[command, &[&path, "--seeds", "0..10"]].concat());
        for part in ["No leader was elected", "never happened", "such as 1s..2s"] {
            assert!(verdict.contains(part), "{verdict}");
        }
    }

    let csv = raftworks(&["bench", &path, "--seeds", "0..10", "--csv"]);
    assert_eq!(csv.status.code(), Some(1));
    assert!(stdout(&csv).contains("not_measured") && stderr(&csv).contains("No leader"));

    // A setting that does measure something makes the comparison useful.
    let range = "election-timeout 1s..2s";
    let compared = raftworks(&["bench", &path, "--seeds", "0..10", "--compare", range]);
    assert!(compared.status.success());
    assert!(stdout(&compared).contains("Not measured (baseline): No leader"));
}

#[test]
fn bench_and_reports_agree_on_the_downtime_of_an_isolated_leader() {
    // Unlike `at`, `after` would make `bench` shift the fault within the heartbeat interval.
    let path = file(
        "isolated.raft",
        b"servers 3\nuntil 5s\nat 1s isolate leader\n",
    );
    let bench = json(&["bench", &path, "--seeds", "1..2", "--json"]);
    let report = json(&["run", &path, "--seed", "1", "--explain", "--json"]);
    let outage_us = report["explanation"]["outages"][1]["duration_us"]
        .as_f64()
        .unwrap();
    assert!((bench["p50"].as_f64().unwrap() - outage_us / 1e3).abs() < 1.0);

    let text = b"servers 3\nuntil 5s\nwhen leader after 1s isolate leader\n";
    let bench = json(&[
        "bench",
        &file("after.raft", text),
        "--seeds",
        "0..30",
        "--json",
    ]);
    assert!((150.0..300.0).contains(&bench["p50"].as_f64().unwrap()));
}

#[test]
fn a_few_seeds_support_no_verdict() {
    let path = crate::common::scenario("leader-crash");
    let slow = "election-timeout 400ms..500ms";

    let output = stdout(&raftworks(&[
        "bench",
        &path,
        "--seeds",
        "0..2",
        "--compare",
        slow,
    ]));
    assert!(output.contains("too few runs"), "{output}");
}

#[test]
fn bench_fails_if_even_the_lowest_rate_is_too_high() {
    let path = file(
        "slow.raft",
        b"servers 3\noption apply 300ms\nclient timeout 20s\n",
    );
    let verdict = failure(&["bench", &path, "--metric", "load", "--seeds", "0..3"]);
    assert!(verdict.contains("at 10 requests/s"), "{verdict}");
}

#[test]
fn plan_timeouts_simulates_the_given_cluster() {
    let mean = |arguments: &[&str]| {
        let result = json(&[&["plan", "timeouts", "--json"], arguments].concat());
        result["current"]["failover_ms"]["mean"].as_f64().unwrap()
    };

    let path = file("three.raft", b"servers 3\nlatency 1ms\n");
    assert!(mean(&[&path, "--loss", "10%"]) > 1.05 * mean(&[&path]));

    let verdict = failure(&["plan", "timeouts", "--round-trip", "1ms", "--servers", "2"]);
    assert!(verdict.contains("no quorum"), "{verdict}");

    let verdict = failure(&["plan", "timeouts", "--round-trip", "1ms", "--loss", "1"]);
    assert!(verdict.contains("lost or late"), "{verdict}");
}

#[test]
fn plan_timeouts_rejects_settings_that_are_impossible() {
    for (arguments, reason) in [
        ("--election-timeout 300ms..150ms", "a range of durations"),
        ("--election-timeout 20ms..50ms", "longer than --heartbeat"),
        ("--election-timeout 499", "at least 5 heartbeat intervals"),
        ("--election-timeout 50001", "at most 50000 ms"),
        (
            "--heartbeat-interval 100 --election-timeout 1s..2s",
            "is a range",
        ),
        (
            "--heartbeat-interval 100 --heartbeat 50ms",
            "cannot be used with",
        ),
    ] {
        let command = format!("plan timeouts --round-trip 1ms {arguments}");
        let output = raftworks(&words(&command));
        assert_eq!(output.status.code(), Some(2), "{arguments}");
        assert_stderr_contains(&output, reason);
    }
}

#[test]
fn the_book_compares_the_prediction_with_measured_etcd_failovers() {
    let book = include_str!("../../../docs/election-timeouts.md");
    let failovers_ms = include_str!("../../../docs/data/etcd-failovers-ms.txt");
    let measured = Sample::new(failovers_ms.lines().map(|line| line.parse().unwrap()));

    let instructions = book.split("Save this as `etcd.raft`").nth(1).unwrap();
    let block = instructions.split("```").nth(1).unwrap();
    let path = file("etcd.raft", block.trim_start_matches("raft").as_bytes());

    let result = json(&[
        "plan",
        "timeouts",
        &path,
        "--election-timeout",
        "1000",
        "--json",
    ]);
    let current = &result["current"];
    assert_eq!(
        current["election_timeout_us"],
        json!([1_000_000, 2_000_000])
    );
    assert_eq!(result["advice"], "keep");

    let predicted = |name: &str| current["failover_ms"][name].as_f64().unwrap();
    let (low, high) = measured.confidence_interval(Statistic::MEDIAN);
    assert!((low..=high).contains(&predicted("p50")));

    for row in [
        format!(
            "| Measured | {} | {:.0} | {low:.0} to {high:.0} | {:.0} |",
            measured.run_count(),
            measured.quantile(0.5),
            measured.quantile(0.9)
        ),
        format!(
            "| Predicted | 1000 | {:.0} | {:.0} to {:.0} | {:.0} |",
            predicted("p50"),
            predicted("p50_low"),
            predicted("p50_high"),
            predicted("p90")
        ),
    ] {
        assert!(book.contains(&row), "the book has no row {row}");
    }
}

/// Writes a scenario whose lines are separated by semicolons.
fn inline(text: &str) -> String {
    file("inline.raft", text.replace("; ", "\n").as_bytes())
}

#[test]
fn plan_timeouts_accounts_for_per_server_timers() {
    let path = inline(
        "servers 3; latency 1ms; server 1 heartbeat 60ms; server 2 election-timeout 2s..3s; \
         loss 1%; server 3 election-timeout 2s..3s; at 0s disk all latency 1ms; at 1s crash 1",
    );

    let output = raftworks(&["plan", "timeouts", &path]);
    for part in [
        "a heartbeat every 50ms..60ms",
        "precedence: server 2 election-timeout 2s..3s; server 3 election-timeout 2s..3s.",
        "includes these per-server settings: server 1 heartbeat 60ms.",
    ] {
        assert_stdout_contains(&output, part);
    }
    assert!(stderr(&output).contains("faults are not simulated"));
}

#[test]
fn availability_counts_the_servers_that_are_down_and_is_never_rounded_to_certainty() {
    for (arguments, expected) in [
        ("1,2,3 --down 3", "98.0100% with {3} down"),
        ("1,2,3 --down 2,3", "Availability: 0.0000%"),
        ("1,2,3 --to 1,2,4 --down 3", "98.0100%"),
        (
            "1,2,3,4,5,6,7,8,9 --failure-probability 0.0001",
            ">99.9999999999%",
        ),
    ] {
        let command = format!("plan quorum --voters {arguments}");
        let output = stdout(&raftworks(&words(&command)));
        assert!(output.contains(expected), "{output}");
    }
}

#[test]
fn comparisons_warn_about_per_server_settings_that_take_precedence() {
    let path = inline("servers 3; until 1s; server 2 heartbeat 20ms; server 3 pre-vote on");
    let sweep = "heartbeat 9ms,30ms";

    let warnings = stderr(&raftworks(&[
        "bench", &path, "--seeds", "0..1", "--sweep", sweep,
    ]));
    assert!(
        warnings.contains("\"server 2 heartbeat 20ms\" takes precedence"),
        "{warnings}"
    );
    assert!(!warnings.contains("pre-vote"), "{warnings}");
}

#[test]
fn a_per_server_rule_takes_precedence_only_over_the_same_rule() {
    let path = inline("servers 3; until 1s; server 2 rule one-vote off");

    for (rule, warns) in [("one-vote", true), ("commit-own-term", false)] {
        let variant = format!("rule {rule} off");
        let output = raftworks(&["bench", &path, "--seeds", "0..1", "--compare", &variant]);
        assert_eq!(
            stderr(&output).contains("takes precedence"),
            warns,
            "{rule}"
        );
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn plan_timeouts_never_shortens_the_timeout_of_etcd() {
        for (arguments, verb, timeout_ms) in [
            ("--disk 50ms --election-timeout 1000", "Keep", 1000),
            ("--disk 14ms --election-timeout 5000", "Keep", 5000),
            ("--disk 2ms", "Recommended", 1000),
        ] {
            let command = format!(
                "plan timeouts --servers 3 --round-trip 1ms --heartbeat-interval 100 {arguments}"
            );
            let text = stdout(&raftworks(&words(&command)));

            let advice =
                format!("{verb}: --heartbeat-interval 100 --election-timeout {timeout_ms}\n");
            assert!(text.contains(&advice), "{text}");
            assert!(text.contains("Other implementations differ"), "{text}");
        }
    }
}
