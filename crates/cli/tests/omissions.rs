//! Tests that the last line names missing seeds, skipped faults and waived liveness, and that none
//! of them can make a search pass.

use std::fs;

use crate::common::servers::{Servers, last_line, parse};
use crate::common::{
    assert_stdout_contains, file, json, raftworks, stdout, temp_path, unused_path, words,
};

/// No leader is ever elected.
const FIXED_TIMEOUT: &str = "servers 3\nuntil 60s\nlatency 10ms\ndisk 1ms\n\
    election-timeout 150ms\nclient\nat 1s settle all\n";
const NO_QUORUM: &str = "servers 3\nuntil 2s\nat 1s settle all\nat 1s crash 1 2\n";
const EARLY_CRASH: &str = "servers 3\nuntil 1s\nat 1ms crash leader\n";
/// Some seeds have a leader in time, and others do not.
const RACING_CRASH: &str = "servers 3\nuntil 3s\nat 200ms crash leader\nat 1s write x=1\n\
    expect x=1 on majority by 3s\n";
/// The first turn finds no leader.
const REPEATED_CRASH: &str = "servers 3\nuntil 1500ms\nat 1ms every 1s crash leader\n";

#[test]
fn merge_is_inconclusive_if_seeds_are_missing_between_its_parts() {
    let parts = ["0..6", "6..10", "10..11"].map(|seeds| {
        let path = unused_path(&format!("part-{seeds}.jsonl"));
        let search = words("fuzz --disable-rule one-vote --json-lines");
        raftworks(&[&search[..], &[&path, "--seeds", seeds]].concat());
        path
    });
    let merge = ["merge", &parts[0], &parts[1], &parts[2]];
    assert_stdout_contains(&raftworks(&merge), "FAILED: ");

    fs::write(&parts[1], "").unwrap();
    let output = raftworks(&merge);
    assert_eq!(output.status.code(), Some(1));
    assert_eq!(
        last_line(&stdout(&output)),
        "INCONCLUSIVE: 7 seeds, no failures; 4 seeds missing"
    );

    let output = raftworks(&[&merge[..], &["--json"]].concat());
    assert_eq!(output.status.code(), Some(1));
    assert_eq!(parse(&output)["verdict"], "inconclusive");
    assert_eq!(parse(&output)["missing"], serde_json::json!([[6, 10]]));

    // The seeds need not start at 0.
    assert!(raftworks(&["merge", &parts[2]]).status.success());
}

fn assert_run_names_the_waiver(servers: &Servers, scenario: &str) {
    let (text, json) = servers.run(scenario);
    assert!(text.contains("\n? Liveness: waived; "), "{text}");
    assert!(!text.contains('✓'), "{text}");
    assert_eq!(last_line(&text), "PASSED: no violations; liveness waived");
    assert_eq!(json["recovery"]["waived"], true);
}

#[test]
fn run_names_a_waiver_and_gives_it_no_check_mark() {
    for scenario in [FIXED_TIMEOUT, NO_QUORUM] {
        assert_run_names_the_waiver(&Servers::CORE, scenario);
    }

    let (text, json) = Servers::CORE.run("servers 3\nuntil 20s\nat 1s settle all\n");
    assert!(text.contains("\n✓ Liveness: "), "{text}");
    assert_eq!(last_line(&text), "PASSED: no violations");
    assert_eq!(json["recovery"]["waived"], false);
}

fn assert_waivers_decide_only_a_search_for_recovery(servers: &Servers) {
    let expecting = format!("{NO_QUORUM}expect leader by 1s\n");
    let waived = "INCONCLUSIVE: 3 seeds, no failures; liveness waived in every run";
    let passed = "PASSED: 3 seeds, no failures";
    for (scenario, options, expected) in [
        (NO_QUORUM, "", waived),
        (NO_QUORUM, "--property election-safety", passed),
        (&expecting, "", passed),
        (&expecting, "--property liveness", waived),
    ] {
        let (line, json) = servers.search(scenario, 3, options);
        assert_eq!(line, expected, "{scenario}{options}");
        assert_eq!(json["excused"], 3);
    }
}

#[test]
fn a_search_for_recovery_is_inconclusive_if_every_run_is_waived() {
    assert_waivers_decide_only_a_search_for_recovery(&Servers::CORE);

    let (line, _) = Servers::CORE.search(FIXED_TIMEOUT, 2, "");
    assert_eq!(
        line,
        "INCONCLUSIVE: 2 seeds, no failures; liveness waived in every run"
    );
}

#[test]
fn one_run_that_must_recover_lets_a_search_pass() {
    // The quorum is lost unless S1 leads.
    let scenario = "servers 3\nuntil 20s\nat 1s settle all\nat 1s crash 1 leader\n\
        option pre-vote on\noption check-quorum on\n";
    let (line, json) = Servers::CORE.search(scenario, 8, "");
    assert_eq!(line, "PASSED: 8 seeds, no failures");
    assert!(
        (1..8).contains(&json["excused"].as_u64().unwrap()),
        "{json}"
    );
}

fn assert_run_counts_skipped_faults(servers: &Servers) {
    let repaired = format!("{EARLY_CRASH}at 2ms isolate leader\nat 3ms restart down\n");
    for (scenario, count, line) in [
        (
            EARLY_CRASH,
            1,
            "INCONCLUSIVE: the fault on line 3 never took effect; 1 fault skipped (no matching server)",
        ),
        (
            &repaired,
            2,
            "INCONCLUSIVE: the faults on lines 3 and 4 never took effect; 2 faults skipped (no \
             matching server); the step on line 5 never took effect",
        ),
        (
            "servers 3\nuntil 1s\nat 1ms restart down\n",
            0,
            "PASSED: no violations; the step on line 3 never took effect",
        ),
    ] {
        let (text, json) = servers.run(scenario);
        assert_eq!(last_line(&text), line);
        assert_eq!(json["skipped_faults"], count);
    }
}

#[test]
fn run_counts_skipped_faults() {
    assert_run_counts_skipped_faults(&Servers::CORE);

    let (text, _) = Servers::CORE.run(&format!("{EARLY_CRASH}expect term 9 by 1s\n"));
    assert_eq!(
        last_line(&text),
        "FAILED: 1 of 1 expectation; 1 fault skipped (no matching server)"
    );
}

#[test]
fn run_lists_a_saved_action_that_it_counts_as_skipped() {
    let (text, json) = Servers::CORE.run("servers 3\nuntil 1s\nat 1ms event 0 crash leader\n");
    assert!(text.contains("line 3: crash leader\n"), "{text}");
    assert_eq!(json["skipped_faults"], 1);
}

fn assert_each_fault_must_take_effect(servers: &Servers) {
    let skipped =
        |count| format!("3 seeds, no failures; {count} faults skipped (no matching server)");
    let never = |count, faults| {
        format!(
            "INCONCLUSIVE: {}; the {faults} never took effect",
            skipped(count)
        )
    };
    for (scenario, expected) in [
        (REPEATED_CRASH.to_owned(), format!("PASSED: {}", skipped(3))),
        (EARLY_CRASH.to_owned(), never(3, "fault on line 3")),
        (
            format!("{EARLY_CRASH}at 900ms crash leader\nexpect leader by 900ms\n"),
            never(3, "fault on line 3"),
        ),
        (
            format!("{EARLY_CRASH}when leader cut down <-> 1\n"),
            never(9, "faults on lines 3 and 4"),
        ),
        (
            format!("{EARLY_CRASH}then isolate leader\nthen pause leader\n"),
            never(9, "faults on lines 3, 4 and 5"),
        ),
    ] {
        assert_eq!(servers.search(&scenario, 3, "").0, expected, "{scenario}");
    }
}

#[test]
fn a_search_is_inconclusive_if_a_fault_never_finds_a_server() {
    assert_each_fault_must_take_effect(&Servers::CORE);
}

#[test]
fn a_search_counts_the_faults_that_only_some_runs_skip() {
    let (line, json) = Servers::CORE.search(RACING_CRASH, 100, "");
    assert_eq!(
        line,
        "PASSED: 100 seeds, no failures; 54 faults skipped (no matching server)"
    );
    assert_eq!(json["skipped_faults"], 54);
    assert_eq!(
        json["fault_steps"],
        serde_json::json!([{"step": 0, "line": 3, "applied": 46, "skipped": 54}])
    );
}

#[test]
fn a_comment_between_two_parts_of_a_search_does_not_change_its_verdict() {
    let results = temp_path("results.jsonl");
    let fuzz = |text: &str, options: &str| {
        let path = file("a.raft", text.as_bytes());
        let command = ["fuzz", &path, "--json", "--json-lines", &results];
        json(&[&command[..], &words(options)].concat())
    };

    let skipping = (0..20).find(|seed| {
        let seeds = format!("--seeds {seed}..{}", seed + 1);
        let _ = fs::remove_file(&results);
        fuzz(RACING_CRASH, &seeds)["verdict"] == "inconclusive"
    });
    assert!(skipping.is_some());

    let resumed = fuzz(
        &format!("# A comment\n{RACING_CRASH}"),
        "--seeds 0..20 --resume",
    );
    assert_eq!(resumed["verdict"], "passed");
    assert_eq!(resumed["fault_steps"][0]["line"], 4);
}

#[test]
fn random_scenarios_count_no_skipped_faults() {
    let summary = json(&words("fuzz --seeds 0..10 --json --coverage"));
    assert!(summary["coverage"]["action cut skipped"].as_u64() > Some(0));
    assert_eq!(summary["summary"], "10 seeds, no failures");
    assert_eq!(summary["skipped_faults"], 0);
}

mod python {
    use super::*;
    use crate::common::python::{example, install};

    fn program() -> Servers {
        install(&example(&[]));
        let command = ["--", "python3", "-S", &temp_path("raft.py")];
        Servers(command.map(str::to_owned).to_vec())
    }

    mod slow {
        use super::*;

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn a_program_gets_no_pass_for_skipped_faults() {
            let servers = program();
            assert_run_counts_skipped_faults(&servers);
            assert_each_fault_must_take_effect(&servers);
        }

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn a_program_gets_no_pass_for_waived_liveness() {
            let servers = program();
            assert_run_names_the_waiver(&servers, NO_QUORUM);
            assert_waivers_decide_only_a_search_for_recovery(&servers);
        }
    }
}
