//! Tests that the last line names missing seeds, skipped faults and waived liveness, and that none
//! of them can make a search pass.

use std::fs;
use std::process::Output;

use serde_json::Value;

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

/// The implementation that the servers run, as the end of a command line.
struct Servers(Vec<String>);

impl Servers {
    const CORE: Servers = Servers(Vec::new());

    fn command(&self, arguments: &[&str]) -> Output {
        let program: Vec<&str> = self.0.iter().map(String::as_str).collect();
        raftworks(&[arguments, &program].concat())
    }

    /// Returns the text and the JSON of a run of `scenario`.
    fn run(&self, scenario: &str) -> (String, Value) {
        let path = file("a.raft", scenario.as_bytes());
        let text = self.command(&["run", &path]);
        let json = self.command(&["run", &path, "--json"]);
        assert_eq!(text.status, json.status);
        (stdout(&text), parse(&json))
    }

    /// Searches seeds `0..seeds` at once, in parts that are merged, and with `--resume`. Returns
    /// the last line and the JSON on which all of them agree.
    fn search(&self, scenario: &str, seeds: u64, options: &str) -> (String, Value) {
        let path = file("a.raft", scenario.as_bytes());
        let [first, rest] = ["first.jsonl", "rest.jsonl"].map(unused_path);
        let fuzz = |more: &str, results: &str| {
            let command = ["fuzz", &path, "--json-lines", results];
            self.command(&[&command[..], &words(options), &words(more)].concat())
        };

        let whole = fuzz(&format!("--seeds 0..{seeds}"), &first);
        let line = last_line(&stdout(&whole)).to_owned();
        assert_eq!(whole.status.success(), line.starts_with("PASSED"), "{line}");
        let summary = json(&["merge", &first, "--json"]);
        let verdict = summary["verdict"].as_str().unwrap().to_uppercase();
        let reason = summary["summary"].as_str().unwrap();
        assert_eq!(format!("{verdict}: {reason}"), line);

        fuzz("--seeds 0..1", &unused_path("first.jsonl"));
        fuzz(&format!("--seeds 1..{seeds} --chunk 2"), &rest);
        assert_eq!(json(&["merge", &rest, &first, "--json"]), summary);

        let merged = raftworks(&["merge", &first, &rest]);
        let resumed = fuzz(&format!("--seeds 0..{seeds} --resume"), &rest);
        for output in [merged, resumed] {
            assert_eq!(last_line(&stdout(&output)), line);
            assert_eq!(output.status, whole.status);
        }

        let mut again = parse(&fuzz(&format!("--seeds 0..{seeds} --resume --json"), &rest));
        again.as_object_mut().unwrap().remove("implementation");
        assert_eq!(again, summary);
        (line, summary)
    }
}

fn parse(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout).expect("JSON")
}

fn last_line(text: &str) -> &str {
    text.lines().last().unwrap_or_default()
}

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
            "PASSED: no violations; 1 fault skipped (no matching server)",
        ),
        (
            &repaired,
            2,
            "PASSED: no violations; 2 faults skipped (no matching server)",
        ),
        (
            "servers 3\nuntil 1s\nat 1ms restart down\n",
            0,
            "PASSED: no violations",
        ),
    ] {
        let (text, json) = servers.run(scenario);
        assert_eq!(last_line(&text), line);
        assert_eq!(json["skipped_faults"], count);
    }
}

#[test]
fn run_counts_skipped_faults_and_keeps_its_verdict() {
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
            never(9, "faults on line 3 and 2 more lines"),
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
