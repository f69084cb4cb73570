//! Tests that every command that checks something ends with a verdict that matches its
//! exit code, and that every error message starts with `error:`.

use serde_json::Value;

use crate::common::{
    file, json, raftworks, raftworks_with_stdin, stderr, stdout, temp_path, unused_path,
};

const PASSING: &[u8] = b"servers 3\nuntil 1s\nexpect leader by 1s\n";
const FAILING: &[u8] = b"servers 3\nuntil 1s\nexpect leader by 1s\nexpect term 9 by 1s\n";

/// Checks the exit code and the last line. With `--json`, the exit code must be the same and the
/// output must be nothing but JSON.
#[track_caller]
fn assert_verdict(arguments: &[&str], code: i32, verdict: &str) {
    let output = raftworks(arguments);
    let text = stdout(&output);
    assert_eq!(
        text.lines().last(),
        Some(verdict),
        "{text}{}",
        stderr(&output)
    );
    assert_eq!(output.status.code(), Some(code), "{text}");

    // `fmt` has no `--json`.
    if arguments[0] == "fmt" {
        return;
    }

    let output = raftworks(&[arguments, &["--json"]].concat());
    let json: Value = serde_json::from_slice(&output.stdout).expect("only JSON");
    let result = json.get(0).unwrap_or(&json);
    assert_eq!(result["ok"], code == 0, "{json}");
    assert_eq!(output.status.code(), Some(code));
    if ["run", "fuzz", "merge"].contains(&arguments[0]) {
        let (word, _) = verdict.split_once(':').expect("a verdict");
        assert_eq!(result["verdict"], word.to_lowercase(), "{json}");
    }
}

#[test]
fn run_reports_each_kind_of_failure() {
    let conflict = "servers 2\nuntil 1ms\nrule match-previous off\nlog 1: 1 2\nlog 2: 2 2\n";
    let expected = format!("{conflict}expect violates log-matching by 1ms\n");
    let stuck = "servers 3\nrule timer-after-append off\nuntil 30s\nat 1s settle\n";

    for (text, code, verdict) in [
        (&b"servers 3\n"[..], 0, "PASSED: no violations"),
        (PASSING, 0, "PASSED: 1 of 1 expectation, no violations"),
        (FAILING, 1, "FAILED: 1 of 2 expectations"),
        (conflict.as_bytes(), 1, "FAILED: Log Matching"),
        (
            expected.as_bytes(),
            0,
            "PASSED: 1 of 1 expectation, 1 expected violation",
        ),
        (stuck.as_bytes(), 1, "FAILED: the cluster did not recover"),
    ] {
        assert_verdict(&["run", &file("a.raft", text)], code, verdict);
    }
}

#[test]
fn run_is_inconclusive_if_it_ends_before_a_check_does() {
    let unchecked = "INCONCLUSIVE: the run ended without a result of the liveness check";
    for (steps, verdict) in [
        ("at 999ms settle", unchecked),
        ("at 2s settle", unchecked),
        (
            "expect leader by 900ms\nat 2s say \"Heal\"\nthen invite settle",
            unchecked,
        ),
        ("at 1ms settle\nat 2ms crash 1", unchecked),
        (
            "expect term 9 by 2s",
            "INCONCLUSIVE: the run ended before every expectation was decided",
        ),
        (
            "expect term 9 by 2s\nexpect term 9 by 500ms",
            "FAILED: 1 of 2 expectations",
        ),
    ] {
        let text = format!("servers 3\nuntil 5s\n{steps}\n");
        let scenario = file("a.raft", text.as_bytes());
        assert_verdict(&["run", &scenario, "--until=1s"], 1, verdict);
    }
}

#[test]
fn fuzz_merge_and_resume_agree_on_inconclusive_seeds() {
    let scenario = file("a.raft", b"servers 3\nuntil 1s\nat 999ms settle\n");
    let results = unused_path("results.jsonl");
    let fuzz = ["fuzz", &scenario, "--chunk=2", "--json-lines", &results];
    let all = |count| format!("INCONCLUSIVE: {count} seeds, no failures; {count} inconclusive");

    assert_verdict(&[&fuzz[..], &["--seeds=3..6"]].concat(), 1, &all(3));
    assert_verdict(
        &[&fuzz[..], &["--seeds=1..6", "--resume"]].concat(),
        1,
        &all(5),
    );
    assert_verdict(&["merge", &results], 1, &all(5));

    let text = stdout(&raftworks(&["merge", &results]));
    let line = "5 inconclusive runs, first with seed 1: the run ended without a result";
    assert!(text.contains(line), "{text}");

    let totals = json(&["merge", &results, "--json"]);
    assert_eq!(totals["inconclusive"], 5);
    assert_eq!(totals["first_inconclusive"]["seed"], 1);
}

#[test]
fn the_first_inconclusive_seed_gets_a_command_that_repeats_only_it() {
    let scenario = file("a.raft", b"servers 3\nuntil 1s\nat 999ms settle\n");
    let results = unused_path("results.jsonl");
    let inline = format!("--json-lines={results}");

    for options in [
        ["--seeds", "3..6", "--json-lines", &results],
        ["--seeds=3..9", "--resume", &inline, "--"],
    ] {
        let search = [&["fuzz", "--property=liveness", &scenario], &options[..]].concat();
        let text = stdout(&raftworks(&search));
        let line = text.lines().find(|line| line.starts_with("Reproduce: "));
        let line = line.unwrap_or_else(|| panic!("{text}"));
        assert!(
            line.starts_with("Reproduce: raftworks fuzz --property=liveness "),
            "{line}"
        );
        assert!(
            line.ends_with(" --seeds 3..4") && !line.contains("jsonl"),
            "{line}"
        );
    }
}

#[test]
fn a_search_for_one_property_is_inconclusive_only_if_that_property_is_unchecked() {
    let scenario = file("a.raft", b"servers 3\nuntil 1s\nat 2s settle\n");
    let fuzz = ["fuzz", &scenario, "--seeds=0..2", "--json-lines"];

    for (property, code, verdict) in [
        (
            "election-safety",
            0,
            "PASSED: 2 seeds, no failures; the step on line 3 never took effect",
        ),
        (
            "liveness",
            1,
            "INCONCLUSIVE: 2 seeds, no failures; 2 inconclusive; the step on line 3 never took effect",
        ),
        (
            "linearizability",
            1,
            "INCONCLUSIVE: nothing in these runs exercised Linearizability",
        ),
    ] {
        let results = unused_path("results.jsonl");
        assert_verdict(
            &[&fuzz[..], &[&results, "--property", property]].concat(),
            code,
            verdict,
        );
        assert_verdict(&["merge", &results], code, verdict);
    }
}

#[test]
fn fmt_counts_files() {
    let good = file("good.raft", PASSING);
    let unformatted = file("unformatted.raft", b"servers   3\n");
    let bad = file("bad.raft", b"servers many\nseed few\n");

    assert_verdict(
        &["fmt", "--check", &good],
        0,
        "PASSED: 1 file already formatted",
    );
    assert_verdict(
        &["fmt", "--check", &good, &unformatted],
        1,
        "FAILED: 1 of 2 files not formatted",
    );

    assert_verdict(
        &["fmt", &good, &unformatted],
        0,
        "PASSED: 1 of 2 files reformatted",
    );
    assert_verdict(
        &["fmt", &good, &bad],
        2,
        "FAILED: 1 of 2 files could not be formatted",
    );
}

#[test]
fn fuzz_and_merge_count_seeds() {
    let results = temp_path("results.jsonl");
    for (text, code, verdict) in [
        (FAILING, 1, "FAILED: Expectation in 3 of 3 seeds"),
        (PASSING, 0, "PASSED: 3 seeds, no failures"),
    ] {
        let scenario = file("a.raft", text);
        assert_verdict(
            &[
                "fuzz",
                &scenario,
                "--seeds=0..3",
                "--json-lines",
                &unused_path("results.jsonl"),
            ],
            code,
            verdict,
        );
        assert_verdict(&["merge", &results], code, verdict);
    }

    assert_verdict(
        &["merge", &results, "--seeds=0..5"],
        1,
        "INCONCLUSIVE: 3 seeds, no failures; 2 seeds missing",
    );
}

#[test]
fn coverage_is_printed_only_on_request() {
    let scenario = file("a.raft", PASSING);
    let results = unused_path("results.jsonl");
    let fuzz = ["fuzz", &scenario, "--seeds=0..2", "--json-lines", &results];

    for command in [&fuzz[..], &["merge", &results]] {
        for format in [&[][..], &["--json"]] {
            let covers = |flags: &[&str]| {
                let output = raftworks(&[command, format, flags].concat());
                stdout(&output).contains("decision leader-elected")
            };
            assert!(
                !covers(&[]) && covers(&["--coverage"]),
                "{command:?} {format:?}"
            );
        }
    }
}

#[test]
fn syntax_errors_look_like_those_of_rustc() {
    let output = raftworks_with_stdin(&["run", "-"], "servers 3\nat 1s crsh leader\n");
    let expected = "\
error: unknown action \"crsh\"
 --> <stdin>:2:7
  |
2 | at 1s crsh leader
  |       ^^^^
  |
  = help: did you mean \"crash\"?
";
    assert_eq!(stderr(&output), expected);
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(stdout(&output), "");
}

#[test]
fn errors_give_their_position_once_and_offer_help() {
    let syntax = file("syntax.jsonl", b"\n{\"server\" 1}\n");
    let unclosed = file("unclosed.jsonl", b"{\"server\": 1\n");
    let short = file("short.raft", b"servers");

    for (arguments, position) in [
        (&["run", &short][..], "short.raft:1:8"),
        (
            &["run", "--link", "#v=2&text=servers+3%0Aseed+x"],
            "--link (scenario):2:6",
        ),
        (
            &[
                "run",
                "--link",
                "#v=2&scenario=leader-crash&do=1+at+1ms+crsh+2",
            ],
            "--link (action 1):1:10",
        ),
        (
            &["run", "--link", "#v=2&scenario=leader-crash&at=soon"],
            "--link:1:28",
        ),
        (&["merge", &syntax], "syntax.jsonl:2:11"),
        (&["merge", &unclosed], "unclosed.jsonl:1:13"),
    ] {
        let output = raftworks(arguments);
        let message = stderr(&output);
        let lines: Vec<&str> = message.lines().collect();

        assert_eq!(output.status.code(), Some(2), "{message}");
        assert!(lines[0].starts_with("error: "), "{message}");
        assert!(lines[1].ends_with(position), "{position}: {message}");
        assert!(
            message.contains('^') && message.contains("= help: "),
            "{message}"
        );
        assert!(!message.contains("column"), "{message}");
    }
}

#[test]
fn a_program_in_place_of_a_scenario_gets_a_hint() {
    for (name, hint) in [
        ("raft.py", "fuzz -- python3 "),
        ("raft.go", "fuzz -- go run ."),
    ] {
        let program = file(name, b"import os\n");
        for command in ["fuzz", "run", "shrink"] {
            let output = raftworks(&[command, &program]);
            assert_eq!(output.status.code(), Some(2));
            assert!(stderr(&output).contains(hint), "{}", stderr(&output));
        }
    }
}

#[test]
fn other_errors_start_with_the_same_prefix() {
    let good = file("good.raft", PASSING);
    for arguments in [
        &["run", "missing.raft"][..],
        &["run", "--link", "no fragment"],
        &["run", "--no-such-option"],
        &["fmt", "missing.raft"],
        &["fuzz", "--seeds", "3..1"],
        &["merge", "missing.jsonl"],
        &["shrink", "missing.raft"],
        &["link", &good, "--at", "9s"],
        &["man", "missing"],
    ] {
        let output = raftworks(arguments);
        let message = stderr(&output);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(message.starts_with("error: "), "{arguments:?}: {message}");
        assert_eq!(message.matches("error: ").count(), 1, "{message}");
    }
}

#[test]
fn a_lost_write_is_a_violation_even_if_its_leader_wins_the_same_term_again() {
    let text = b"servers 3\nuntil 5s\nelection-timeout 10s..11s\nat 1ms timeout 1\n\
        at 300ms write x=1\nat 1s wipe 1 2\nat 2s restart 1 2\nat 2100ms timeout 1\n";
    assert_verdict(
        &["run", &file("lost.raft", text)],
        1,
        "FAILED: Leader Completeness",
    );
}

#[test]
fn fuzz_and_merge_count_the_runs_that_need_not_recover() {
    let path = file(
        "minority.raft",
        b"servers 3\nuntil 2s\nat 1s settle all\nat 1s crash 1 2\n",
    );
    let results = unused_path("minority.jsonl");

    let fuzz = raftworks(&[
        "fuzz",
        &path,
        "--seeds=0..3",
        "--chunk=2",
        "--json-lines",
        &results,
    ]);
    for text in [stdout(&fuzz), stdout(&raftworks(&["merge", &results]))] {
        assert!(text.contains("recovery waived in 3 of 3 runs"), "{text}");
    }
}
