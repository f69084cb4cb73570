//! Tests `run`, `fuzz` and `shrink` with a program: the Python example and mutants of it.

use std::fs;

use raftworks_check::Property;
use raftworks_scenario::recording::Recording;
use serde_json::Value;

use crate::common::python::{assert_contains, example, exits_with, install, with_python};
use crate::common::{file, json, json_lines, raftworks, stdout, temp_path};

/// A server votes for every candidate.
const DOUBLE_VOTE: (&str, &str) = (" and self.voted_for in (None, candidate)", "");

/// A server raises an exception when it is asked for a snapshot.
const NO_SNAPSHOTS: (&str, &str) = (
    "def on_compact(self):",
    "def on_compact(self):\n        print('compacting'); raise ValueError(object())",
);

/// Two servers become candidates at once, among steps that do not matter.
const SPLIT_VOTE: &[u8] = b"servers 3\nuntil 400ms\nat 5ms write x=1\nat 10ms timeout 1\n\
    at 10ms timeout 2\nat 300ms crash 3\n";

const SNAPSHOT: &[u8] = b"servers 3\nuntil 200ms\nat 10ms timeout 1\nat 150ms snapshot 1\n";

/// The largest time limit, for tests that need shrinking to run to its end on any machine.
const SHRINK_FULLY: &str = "--shrink-time-limit 3600s";

#[track_caller]
fn python_json(code: i32, arguments: &str) -> Value {
    let output = with_python(&format!("{arguments} --json"));
    exits_with(code, &output);
    serde_json::from_slice(&output.stdout).expect("JSON")
}

fn read(path: &Value) -> String {
    fs::read_to_string(temp_path(path.as_str().expect("a path"))).expect("a file")
}

/// Plays a recording, and returns the properties that it violates.
fn violations(path: &Value) -> Vec<Property> {
    let recording = Recording::parse(&read(path)).expect("a recording");
    let (world, _) = recording.play().expect("it plays");
    world
        .violations()
        .iter()
        .map(|violation| violation.property)
        .collect()
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn the_example_passes_fuzzing() {
    install(&example(&[]));
    let text = exits_with(0, &with_python("fuzz --seeds 0..12"));
    assert_contains(
        &text,
        &[
            "Properties checked: ",
            "does not declare membership changes",
        ],
    );
    assert!(text.ends_with("PASSED: 12 seeds, no failures\n"), "{text}");
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_search_that_never_checks_liveness_is_inconclusive_even_when_merged() {
    let hidden = (
        "    def on_compact(",
        "    capabilities = {'elections_only': True}\n\n    def on_compact(",
    );
    install(&example(&[hidden]));

    let fuzz = with_python("fuzz --seeds 0..4 --chunk 2 --json-lines hidden.jsonl");
    for output in [fuzz, raftworks(&["merge", &temp_path("hidden.jsonl")])] {
        let verdict = "INCONCLUSIVE: 4 seeds, no failures; never checked Liveness";
        assert_contains(&exits_with(1, &output), &[verdict]);
    }

    let search = "fuzz --seeds 0..4 --ignore liveness --json-lines off.jsonl --resume";
    let text = exits_with(0, &with_python(search));
    assert!(text.ends_with(" checks off\n"), "{text}");
    for output in [
        with_python(search),
        raftworks(&["merge", &temp_path("off.jsonl")]),
    ] {
        let parts = ["checks off: Election Safety;", text.lines().last().unwrap()];
        assert_contains(&exits_with(0, &output), &parts);
    }
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_run_that_ends_too_early_is_inconclusive() {
    install(&example(&[]));
    file("short.raft", b"servers 3\nuntil 100ms\nat 1s settle\n");
    assert_eq!(python_json(1, "run short.raft")["verdict"], "inconclusive");

    let text = exits_with(1, &with_python("fuzz short.raft --seeds 0..2"));
    let last_line = "INCONCLUSIVE: 2 seeds, no failures; 2 inconclusive; the step on line 3 never \
                     took effect\n";
    assert!(text.ends_with(last_line), "{text}");
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_cluster_without_a_leader_shows_the_refused_votes() {
    // The old leader has the longer log, and the only other server has the later term.
    let scenario = "
        servers 3
        latency 2ms
        disk 1ms
        at 1s name leader as old
        at 1s isolate old
        at 1010ms write y=1 to old
        at 1015ms abandon
        at 1020ms write y=2 to old
        at 1025ms abandon
        at 1030ms write y=3 to old
        at 1035ms abandon
        at 1040ms write y=4 to old
        at 1045ms abandon
        at 2s write x=1 to leader
        at 2500ms crash leader
        at 2500ms settle";
    let demands_length = (
        "granted = up_to_date",
        "granted = request['last_index'] >= last and up_to_date",
    );
    install(&example(&[demands_length]));
    file("blocked.raft", scenario.as_bytes());

    let report = exits_with(1, &with_python("run blocked.raft"));
    let requests = [
        "last_log_index: 5, last_log_term: 1 } from S",
        "last_log_index: 3, last_log_term: 2 } from S",
    ];
    assert_contains(&report, &requests);
    assert_eq!(report.matches("Last request to S").count(), 2, "{report}");
    assert_eq!(report.matches("granted: false").count(), 2, "{report}");

    file("raft.py", example(&[]).as_bytes());
    exits_with(0, &with_python("run blocked.raft"));
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn conformance_finds_a_missing_sync() {
    install(&example(&[("        self.sync()\n", "")]));
    let result = python_json(1, "fuzz --conformance");
    assert_contains(result["advice"].as_str().expect("advice"), &["sync"]);
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_bug_is_found_shrunk_and_recorded() {
    install(&example(&[DOUBLE_VOTE]));
    let result = python_json(1, &format!("fuzz --fail-fast {SHRINK_FULLY}"));
    assert_eq!(result["failing"], 1, "the search ends at the first failure");
    assert_eq!(result["missing"], serde_json::json!([]));

    let failure = &result["implementation"]["failures"][0];
    assert_eq!(failure["property"], "One Vote per Term", "{result:#}");
    assert_eq!(failure["nondeterminism"], Value::Null);

    // The text of a failure omits these lists.
    for (list, property) in [
        ("violated", "One Vote per Term"),
        ("checked", "Term Monotonicity"),
        ("not_checked", "Storage Rules"),
    ] {
        assert_contains(&result["implementation"][list].to_string(), &[property]);
    }

    assert!(
        failure["steps"].as_u64().expect("a number") <= 4,
        "{}",
        read(&failure["scenario"])
    );
    assert!(violations(&failure["recording"]).contains(&Property::OneVotePerTerm));

    let run = format!("run {}", failure["scenario"].as_str().expect("a path"));
    assert_contains(
        &exits_with(1, &with_python(&run)),
        &["One Vote per Term", "Recording: "],
    );

    file("raft.py", example(&[]).as_bytes());
    exits_with(0, &with_python(&run));
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn shrink_minimizes_a_scenario_for_the_program() {
    install(&example(&[DOUBLE_VOTE]));
    file("split.raft", SPLIT_VOTE);

    let output = with_python(&format!(
        "shrink split.raft --fail-fast --output-dir out {SHRINK_FULLY}"
    ));
    assert_contains(
        &exits_with(0, &output),
        &["shrunk from 4 to ", "Recording: out"],
    );

    let shrunk = stdout(&output);
    assert!(
        !shrunk.contains("write") && !shrunk.contains("crash"),
        "{shrunk}"
    );
    file("shrunk.raft", shrunk.as_bytes());
    exits_with(1, &with_python("run shrunk.raft"));

    let other = with_python("shrink split.raft --property log-matching");
    assert_contains(&exits_with(1, &other), &["nothing to shrink"]);
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn an_unmet_expectation_is_shrunk() {
    install(&example(&[]));
    file(
        "unmet.raft",
        b"servers 3\nuntil 1s\nat 0s crash 1 2\nat 100ms cut 1 -> 3\nexpect leader by 500ms\n",
    );

    let text = exits_with(0, &with_python("shrink unmet.raft"));
    assert_contains(&text, &["crash", "expect leader by 500ms"]);
    assert!(!text.contains("cut 1"), "{text}");
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_passing_run_can_be_explained_and_recorded() {
    install(&example(&[]));
    file(
        "snapshot.raft",
        &[SNAPSHOT, b"expect leader 1 by 100ms\n"].concat(),
    );

    let run = "run snapshot.raft --seed 5 --explain --events events.jsonl";
    assert_eq!(
        python_json(0, run)["implementation"]["recording"],
        Value::Null
    );

    let result = python_json(0, &format!("{run} --record"));
    assert_eq!(result["expectations"][0]["holds"], true);
    assert_eq!(
        result["events"],
        json_lines(&temp_path("events.jsonl")).len()
    );

    let recording = Recording::parse(&read(&result["implementation"]["recording"]));
    let (world, _) = recording.expect("a recording").play().expect("it plays");
    assert_eq!(result["digest"], world.digest().to_string());
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn downtime_of_a_program_is_measured_with_and_without_clients() {
    install(&example(&[]));
    for load in ["", "client pause 50ms\n"] {
        let text = format!(
            "servers 3\nuntil 3s\n{load}at 1ms timeout 1\nat 1s cut 2 3 -> 1\nat 2s heal\n"
        );
        file("deaf.raft", text.as_bytes());

        let report = &python_json(0, "run deaf.raft --explain")["explanation"];
        let [_startup, outage] = &report["outages"].as_array().unwrap()[..] else {
            panic!("{report}");
        };
        assert_eq!(outage["start_us"], 1_000_000);
        assert_eq!(outage["end_us"], 2_000_000);
        assert_eq!(
            outage["conditions"][0]["faults"][0],
            "S2 and S3 cannot reach S1."
        );
        assert_eq!(report["leaders"][0]["server"], 1);
    }
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn downtime_of_a_program_needs_its_roles_but_not_its_log() {
    let scenario = b"servers 3\nuntil 2s\nat 1s crash all\nthen write x=1\n";
    let mut program = example(&[]).replace(r#""reports_log": True"#, r#""reports_log": False"#);
    install(&program);
    file("one-write.raft", scenario);
    let report = &python_json(0, "run one-write.raft --explain")["explanation"];
    assert_eq!(report["outages"][1]["start_us"], 1_000_000);
    assert!(report["replicas"].is_null());

    for part in ["status", "messages", "progress"] {
        let key = format!(r#""reports_{part}""#);
        program = program.replace(&format!("{key}: True"), &format!("{key}: False"));
    }
    install(&program);
    file("one-write.raft", scenario);
    let report = &python_json(0, "run one-write.raft --explain")["explanation"];
    assert_contains(
        report["headline"].as_str().unwrap(),
        &["does not report who leads.", "was at least 1.000 s."],
    );
    assert!(report["downtime_us"].is_null());
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn ranges_resume_and_merge_only_for_the_same_implementation() {
    install(&example(&[]));
    file("short.raft", SNAPSHOT);
    let fuzz = |code, arguments: &str| python_json(code, &format!("fuzz short.raft {arguments}"));

    let whole = fuzz(0, "--seeds 0..9 --threads 1");
    fuzz(0, "--seeds 0..2 --json-lines a.jsonl");
    fuzz(0, "--seeds 0..5 --json-lines a.jsonl --resume --threads 3");
    fuzz(0, "--seeds 5..9 --json-lines b.jsonl");

    let [first, second, foreign] = ["a", "b", "c"].map(|name| temp_path(&format!("{name}.jsonl")));
    assert_eq!(json_lines(&first)[1]["from"], 2);
    let merged = json(&["merge", &first, &second, "--json"]);
    for field in ["source", "seeds", "events", "digest"] {
        assert_eq!(merged[field], whole[field]);
    }

    // Results from the built-in Raft, with other options, or from other code are not comparable.
    let assert_apart = || {
        assert_contains(
            &exits_with(2, &raftworks(&["merge", &first, &foreign])),
            &["cannot merge"],
        );
    };
    raftworks(&[
        "fuzz",
        &temp_path("short.raft"),
        "--seeds=5..9",
        "--json-lines",
        &foreign,
    ]);
    assert_apart();

    fs::remove_file(&foreign).unwrap();
    fuzz(0, "--seeds 5..9 --json-lines c.jsonl --ignore liveness");
    assert_apart();

    file("raft.py", example(&[DOUBLE_VOTE]).as_bytes());
    fs::remove_file(&foreign).unwrap();
    fuzz(0, "--seeds 5..9 --json-lines c.jsonl");
    assert_apart();

    let resumed = with_python("fuzz short.raft --seeds 0..9 --json-lines a.jsonl --resume");
    assert_contains(&exits_with(2, &resumed), &["cannot resume"]);
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn results_are_not_replaced_by_a_search_that_can_stop_sooner_or_has_other_code() {
    install(&example(&[]));
    file("short.raft", SNAPSHOT);
    let search = "fuzz short.raft --json-lines a.jsonl";
    let with_seeds = format!("{search} --seeds 0..2");
    exits_with(0, &with_python(&with_seeds));
    let results = json_lines(&temp_path("a.jsonl"));

    assert_contains(&exits_with(2, &with_python(search)), &["can stop sooner"]);
    file("raft.py", example(&[DOUBLE_VOTE]).as_bytes());
    assert_contains(
        &exits_with(2, &with_python(&with_seeds)),
        &["another search"],
    );
    assert_eq!(json_lines(&temp_path("a.jsonl")), results);
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn rejects_options_that_cannot_apply() {
    install(&example(&[]));
    file("pre-vote.raft", b"servers 3\noption pre-vote on\n");

    for (arguments, message) in [
        ("fuzz --disable-rule one-vote", "cannot be used with"),
        ("run --link x", "cannot be used with"),
        ("fuzz --reply-timeout 0s", "above zero"),
        ("fuzz --property api-contract", "cannot check"),
        ("run pre-vote.raft", "uses \"option pre-vote\""),
        ("fuzz pre-vote.raft", "uses \"option pre-vote\""),
        ("shrink pre-vote.raft", "uses \"option pre-vote\""),
    ] {
        assert_contains(&exits_with(2, &with_python(arguments)), &[message]);
    }

    let without_program = raftworks(&["fuzz", "--seeds=0..1", "--ignore=liveness"]);
    assert_contains(&exits_with(2, &without_program), &["<COMMAND>"]);
}

mod slow {
    use super::*;

    #[cfg(unix)]
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_segmentation_fault_is_shrunk_like_an_exception() {
        let crash = "def on_compact(self):\n        import os; os.kill(os.getpid(), 11)";
        install(&example(&[("def on_compact(self):", crash)]));
        file("a.raft", &[SNAPSHOT, b"at 100ms pause 3\n"].concat());

        let text = exits_with(
            1,
            &with_python(&format!("fuzz a.raft --seeds 0..1 {SHRINK_FULLY}")),
        );
        assert_contains(&text, &["the program crashed with SIGSEGV", "snapshot 1"]);
        assert!(!text.contains("pause 3"), "{text}");
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn conformance_advises_a_program_in_the_names_of_the_protocol() {
        install(&example(&[("self.apply(", "slice(")]));
        let result = python_json(1, "fuzz --conformance");
        let advice = result["advice"].as_str().expect("advice");
        assert_contains(advice, &["messages and `propose`", "use `apply`"]);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_broken_rule_without_harm_fails_until_the_design_is_accepted() {
        install(&example(&[DOUBLE_VOTE]));
        file(
            "split.raft",
            b"servers 3\nuntil 100ms\nat 10ms timeout 1\nat 10ms timeout 2\n",
        );

        for command in ["run split.raft", "fuzz split.raft --seeds 0..2"] {
            let output = with_python(command);
            let text = exits_with(1, &output);
            assert!(
                stdout(&output).ends_with("an invariant was violated, but no harm was shown\n"),
                "{text}"
            );
            assert_contains(&text, &["One Vote per Term assumes that"]);

            let (_, rest) = text.split_once("To accept the design, add `").expect(&text);
            let (options, _) = rest.split_once('`').expect(&text);
            let accepted = exits_with(0, &with_python(&format!("{command} {options}")));
            assert_contains(&accepted, &["known failures"]);
        }

        let search = "fuzz split.raft --seeds 0..2 --json-lines rule.jsonl";
        with_python(search);
        let resumed = with_python(&format!("{search} --resume"));
        for output in [resumed, raftworks(&["merge", &temp_path("rule.jsonl")])] {
            assert_contains(&exits_with(1, &output), &["but no harm was shown\n"]);
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn run_keeps_an_earlier_recording() {
        install(&example(&[DOUBLE_VOTE]));
        file("split.raft", SPLIT_VOTE);
        let record = |code| {
            let result = python_json(code, "run split.raft --seed 1 --record");
            result["implementation"]["recording"].clone()
        };

        let failed = record(1);
        let contents = read(&failed);
        assert_eq!(record(1), failed, "an identical run reuses its file");

        file("raft.py", example(&[]).as_bytes());
        let passed = record(0);
        assert_contains(passed.as_str().expect("a path"), &["split-1_2.raftrec"]);
        assert_eq!(violations(&passed), []);
        assert_eq!(read(&failed), contents);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_resumed_search_records_the_failures_in_its_file() {
        install(&example(&[NO_SNAPSHOTS]));
        file("snapshot.raft", SNAPSHOT);
        let fuzz = "fuzz snapshot.raft --seeds 0..2 --json-lines a.jsonl --resume";

        let first = python_json(1, &format!("{fuzz} --shrink first {SHRINK_FULLY}"));
        assert_eq!(first["failing"], 2, "a range is searched to its end");

        let resumed = python_json(1, &format!("{fuzz} --output-dir second {SHRINK_FULLY}"));
        let [first, resumed] = [first, resumed]
            .map(|result| result["implementation"]["failures"][0]["recording"].clone());
        assert_ne!(first, resumed);
        assert_eq!(read(&first), read(&resumed));
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn shrinking_warns_of_a_resumed_seed_that_no_longer_fails() {
        let (compact, _) = NO_SNAPSHOTS;
        let flaky = format!("{compact}\n        import os; assert os.path.exists('fixed')");
        install(&example(&[(compact, &flaky)]));
        file("snapshot.raft", SNAPSHOT);

        let fuzz = "fuzz snapshot.raft --seeds 0..1 --json-lines a.jsonl --resume --shrink out";
        let text = exits_with(1, &with_python(fuzz));
        assert!(!text.contains("warning"), "{text}");

        file("fixed", b"");
        let text = exits_with(1, &with_python(fuzz));
        assert_contains(&text, &["warning: seed 0 no longer fails"]);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn harm_after_a_broken_rule_leads_the_report() {
        install(&example(&[DOUBLE_VOTE, NO_SNAPSHOTS]));
        // Every seed has a double vote, but only a few have applied an entry in time for the snapshot.
        let steps = "at 10ms timeout 1\nat 10ms timeout 2\nat 260ms snapshot 1\n";
        file(
            "both.raft",
            format!("seed 5\nservers 3\nuntil 1s\n{steps}").as_bytes(),
        );

        let run = exits_with(1, &with_python("run both.raft"));
        assert_contains(
            &run,
            &["earlier in this run: One Vote per Term", "FAILED: Panic\n"],
        );

        let search = exits_with(1, &with_python("fuzz both.raft"));
        assert_contains(
            &search,
            &[
                "seed 0 violates the invariant One Vote",
                "A server stops with an error",
                "one-vote-per-term/two-votes in 5 runs, first with seed 0",
                "FAILED: Panic in 1 of 6 seeds; other failures in 5",
            ],
        );
        assert!(!search.contains("no harm"), "{search}");
        assert!(!search.contains("seed 0, event"), "{search}");

        let fast = exits_with(1, &with_python("run both.raft --fail-fast"));
        assert_contains(&fast, &["FAILED: One Vote per Term\n"]);

        let known = exits_with(1, &with_python("run both.raft --ignore ValueError"));
        assert_contains(&known, &["no harm was shown beyond the known failures"]);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn an_exception_is_a_finding_that_can_be_ignored() {
        install(&example(&[NO_SNAPSHOTS]));
        file("snapshot.raft", SNAPSHOT);

        let text = exits_with(1, &with_python("run snapshot.raft"));
        assert_contains(
            &text,
            &[
                "server 1: ValueError: <object object> (raft.py:",
                "Traceback",
            ],
        );
        assert_eq!(text.matches("compacting\n").count(), 1, "{text}");
        assert!(!text.contains("differ"), "{text}");

        let result = python_json(1, "run snapshot.raft");
        assert_eq!(result["implementation"]["failures"][0]["property"], "Panic");
        assert_eq!(
            violations(&result["implementation"]["recording"]),
            [Property::RunsOn]
        );

        let ignored = with_python("run snapshot.raft --ignore ValueError");
        assert_contains(
            &exits_with(1, &ignored),
            &["INCONCLUSIVE: the run ended at a known failure"],
        );
        exits_with(1, &with_python("run snapshot.raft --ignore KeyError"));

        let result = python_json(1, "fuzz snapshot.raft --seeds 0..3 --ignore ValueError");
        assert_eq!(
            result["summary"],
            "3 seeds, only known failures; 3 ended at a known failure (more than half)"
        );
        assert_eq!(result["implementation"]["ignored"][0]["runs"], 3);
    }

    /// A second run in one fresh process would fail in exactly the same way.
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn state_that_servers_share_is_reported_as_nondeterminism() {
        let start = "def on_start(self, disk):";
        let shared = format!(
            "started = []\n    {start}\n        self.started.append(1)\n        assert len(self.started) < 3"
        );
        install(&example(&[(start, &shared)]));
        file("snapshot.raft", SNAPSHOT);

        for command in ["run", "shrink", "fuzz"] {
            let text = exits_with(1, &with_python(&format!("{command} snapshot.raft")));
            assert_contains(&text, &["Two runs with the same seed differ", "shared"]);
        }
    }
}
