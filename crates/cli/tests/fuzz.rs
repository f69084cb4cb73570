//! Tests `raftworks fuzz`, `merge` and `shrink`.

use std::fs;
use std::process::Output;

use raftworks_view::i18n;
use serde_json::Value;

use crate::common::{
    assert_stderr_contains, assert_stdout_contains, file, json, json_lines, raftworks, scenario,
    stderr, stdout, temp_path, unused_path, words,
};

/// Arguments that let servers vote twice per term, so that some seeds fail.
const DOUBLE_VOTE_ARGUMENTS: [&str; 4] = ["--seeds", "0..40", "--disable-rule", "one-vote"];

fn fuzz(extra_arguments: &[&str]) -> Value {
    let mut arguments = vec!["fuzz", "--json"];
    arguments.extend(extra_arguments);
    json(&arguments)
}

#[test]
fn results_are_independent_of_threads_and_chunk_size() {
    let one = fuzz(&words("--seeds 3..43 --threads 1 --chunk 1000 --coverage"));
    let many = fuzz(&words("--seeds 3..43 --threads 3 --chunk 7 --coverage"));
    assert_eq!(one, many);

    assert_eq!(one["ok"], true, "{one:#}");
    assert_eq!(one["seeds"], 40);
    assert_eq!(one["source"], "swarm");
    assert_eq!(one["missing"], serde_json::json!([]));

    let other = fuzz(&["--seeds", "4..44"]);
    assert_ne!(one["digest"], other["digest"]);

    let events = one["events"].as_u64().expect("a number");
    assert!(events > 10_000, "{events}");
    for name in [
        "decision leader-elected",
        "message append delivered",
        "action crash done",
        "message append lost",
        "decision snapshot-taken",
    ] {
        assert!(
            one["coverage"][name].as_u64() > Some(0),
            "{name} is not exercised"
        );
    }
}

#[test]
fn failures_are_reported_with_their_seed() {
    let output = raftworks(&[&["fuzz"], &DOUBLE_VOTE_ARGUMENTS[..]].concat());
    assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
    let text = stdout(&output);
    assert!(
        text.starts_with("swarm without one-vote, seeds 0..40: 40 runs, "),
        "{text}"
    );
    assert!(text.contains(" events/s on "), "{text}");

    let outcome = fuzz(&DOUBLE_VOTE_ARGUMENTS);
    let failures = outcome["failures"].as_array().expect("failures");
    let first = &failures[0];
    assert_eq!(first["property"], "One Vote per Term", "{first}");

    let line = format!(
        "seed {}, event {} at {}: One Vote per Term: ",
        first["seed"],
        first["event"],
        i18n::time(first["time_us"].as_u64().expect("a time"))
    );
    assert!(text.contains(&line), "{line} is not in\n{text}");

    let seeds: Vec<u64> = failures
        .iter()
        .filter_map(|failure| failure["seed"].as_u64())
        .collect();
    assert!(seeds.is_sorted() && !seeds.is_empty(), "{seeds:?}");
}

#[test]
fn protection_option_applies_to_generated_scenarios() {
    let encrypted = ["--seeds", "0..20", "--protection", "encryption"];
    let outcome = fuzz(&encrypted);
    assert_eq!(outcome["ok"], true, "{outcome:#}");
    assert_eq!(outcome["source"], "swarm with protection encryption");
    assert_ne!(outcome["digest"], fuzz(&encrypted[..2])["digest"]);
}

/// Fuzzes `seeds` without the rule of one vote per term, and returns the path of the results.
fn double_vote_results(seeds: &str, options: &[&str]) -> String {
    let path = unused_path(&format!("seeds-{seeds}.jsonl"));
    let arguments = ["--seeds", seeds, "--disable-rule", "one-vote"];
    fuzz(&[&arguments[..], options, &["--json-lines", &path]].concat());
    path
}

fn parse_stdout(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", stderr(output)))
}

/// Merging the ranges from several machines gives the same result as one run over all seeds.
#[test]
fn merge_combines_disjoint_ranges() {
    let [first, second, third] =
        ["0..13", "13..30", "30..40"].map(|seeds| double_vote_results(seeds, &["--chunk", "5"]));
    let whole = fuzz(&DOUBLE_VOTE_ARGUMENTS);

    let merged = raftworks(&["merge", &first, &second, &third, "--json"]);
    assert_eq!(merged.status.code(), Some(1), "some seeds failed");
    assert_eq!(parse_stdout(&merged), whole);

    let shuffled = json(&["merge", &third, &first, &second, "--json"]);
    assert_eq!(shuffled, whole, "whatever the order of the files");

    let gap = raftworks(&["merge", &first, &third]);
    assert_stdout_contains(&gap, "missing: seeds 13..30\n");

    let twice = json(&["merge", &first, &second, &first, &third, "--json"]);
    assert_eq!(twice["duplicates"], 3, "the lines of the first file");
    assert_eq!(twice["digest"], whole["digest"]);

    // Overlapping ranges and results from a different source cannot be merged.
    let overlap = double_vote_results("10..20", &[]);
    let output = raftworks(&["merge", &first, &overlap]);
    assert_eq!(output.status.code(), Some(2));
    assert_stderr_contains(&output, "seeds 10..20 overlap with 10..13");

    let other = unused_path("other-kind.jsonl");
    fuzz(&["--seeds", "50..52", "--json-lines", &other]);
    let output = raftworks(&["merge", &first, &other]);
    assert_eq!(output.status.code(), Some(2));
    assert_stderr_contains(&output, "cannot merge");
}

#[test]
fn merge_fails_on_missing_seeds_and_invalid_files() {
    let path = unused_path("some.jsonl");
    fuzz(&["--seeds", "0..10", "--json-lines", &path]);
    assert_eq!(raftworks(&["merge", &path]).status.code(), Some(0));
    let exact = raftworks(&["merge", &path, "--seeds", "2..10"]);
    assert_eq!(exact.status.code(), Some(0), "{}", stdout(&exact));

    let output = raftworks(&["merge", &path, "--seeds", "0..11"]);
    assert_eq!(output.status.code(), Some(1));
    assert_stdout_contains(&output, "missing: seeds 10..11");

    assert_eq!(
        raftworks(&["merge", "no-such-file.jsonl"]).status.code(),
        Some(2)
    );
    let empty = file("empty.jsonl", b"");
    assert_eq!(raftworks(&["merge", &empty]).status.code(), Some(2));

    let invalid = file("not-lines.jsonl", b"{\"fuzz\": 7}\n");
    let output = raftworks(&["merge", &invalid]);
    assert_eq!(output.status.code(), Some(2));
    assert_stderr_contains(&output, "(format version 5)");
}

/// `--resume` completes a file that has missing chunks and a truncated last line.
#[test]
fn resume_runs_only_the_missing_seeds() {
    let path = unused_path("resumed.jsonl");
    let mut arguments = words("--seeds 0..30 --chunk 5 --threads 1 --json-lines");
    arguments.push(&path);
    let whole = fuzz(&arguments);

    let text = fs::read_to_string(&path).expect("the lines");
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(lines.len(), 6);
    let truncated = format!("{}\n{}\n{}", lines[4], lines[1], &lines[2][..40]);
    fs::write(&path, truncated).expect("a file");

    let resumed = fuzz(&[&arguments[..], &["--resume"]].concat());
    assert_eq!(resumed, whole);

    let lines = json_lines(&path);
    let mut starts: Vec<u64> = lines
        .iter()
        .filter_map(|line| line["from"].as_u64())
        .collect();
    assert_eq!(starts[..2], [20, 5], "what was there stays");
    starts.sort_unstable();
    assert_eq!(starts, [0, 5, 10, 15, 20, 25]);

    // Resuming a complete file does nothing, and a file from another source is left unchanged.
    assert_eq!(fuzz(&[&arguments[..], &["--resume"]].concat()), whole);
    let other = [
        &["fuzz"],
        &arguments[..],
        &["--resume", "--disable-rule", "one-vote"],
    ]
    .concat();
    let output = raftworks(&other);
    assert_eq!(output.status.code(), Some(2));
    assert_stderr_contains(&output, "from results of \"swarm\"");
    assert_eq!(json_lines(&path).len(), 6);
}

#[test]
fn resume_keeps_a_last_line_that_is_not_truncated() {
    let path = temp_path("unterminated.jsonl");
    let arguments = ["--seeds", "0..5", "--json-lines", &path, "--resume"];

    fs::write(&path, "my notes").expect("a file");
    let foreign = raftworks(&[&["fuzz"], &arguments[..]].concat());
    assert!(stderr(&foreign).contains("holds no fuzz results"));
    assert_eq!(fs::read_to_string(&path).expect("the notes"), "my notes");

    // A complete result that lacks only its newline is not run again.
    fs::remove_file(&path).expect("the file");
    fuzz(&arguments);
    let text = fs::read_to_string(&path).expect("the lines");
    fs::write(&path, text.trim_end()).expect("a file");
    fuzz(&arguments);
    assert_eq!(fs::read_to_string(&path).expect("the lines"), text);
}

/// After Ctrl-C, the summary and the result file cover exactly the finished seeds.
#[cfg(unix)]
#[test]
fn sigint_stops_cleanly() {
    use std::process::{Command, Stdio};

    let path = temp_path("interrupted.jsonl");
    let _ = fs::remove_file(&path);
    let child = Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args(words("fuzz --seeds 0..100000000 --chunk 4 --json"))
        .args(["--json-lines", &path])
        .stdout(Stdio::piped())
        .spawn()
        .expect("the command runs");

    // Wait for output rather than for a fixed time, so that the test is not timing-dependent.
    while fs::read_to_string(&path).map_or(0, |text| text.lines().count()) < 3 {
        std::thread::yield_now();
    }
    let id = child.id().to_string();
    let sent = Command::new("sh")
        .args(["-c", r#"kill -s INT "$0""#, &id])
        .status()
        .expect("a signal");
    assert!(sent.success());

    let output = child.wait_with_output().expect("it ends");
    let outcome = parse_stdout(&output);
    let lines = json_lines(&path);
    let seeds: u64 = lines
        .iter()
        .map(|line| line["to"].as_u64().expect("to") - line["from"].as_u64().expect("from"))
        .sum();
    assert_eq!(
        outcome["seeds"], seeds,
        "what is summed up is what is written"
    );
    assert!(seeds >= 12, "{seeds}");

    assert_eq!(outcome["verdict"], "inconclusive");
    assert_eq!(output.status.code(), Some(1));
    assert!(!outcome["missing"].as_array().expect("gaps").is_empty());
    assert_eq!(raftworks(&["merge", &path]).status.code(), Some(0));
}

#[test]
fn fuzzing_a_scenario_checks_its_expectations() {
    let good = raftworks(&["fuzz", &scenario("leader-crash"), "--seeds", "0..20"]);
    assert_eq!(good.status.code(), Some(0), "{}", stdout(&good));

    let text = b"servers 3\nuntil 1s\nexpect leader 1 by 1s\n";
    let path = file("server-1-leads.raft", text);
    let outcome = fuzz(&[&path, "--seeds", "0..20"]);
    let failing = outcome["failing"].as_u64().expect("a number");
    assert!(failing > 5 && failing < 20, "servers are alike: {failing}");

    let first = &outcome["failures"][0];
    assert_eq!(first["property"], "Expectation");
    let detail = first["detail"].as_str().expect("text");
    assert!(
        detail.starts_with("line 3: expect leader 1 by 1s: "),
        "{detail}"
    );
}

/// Each shrunk scenario reproduces its violation.
#[test]
fn shrunk_failures_reproduce_the_violation() {
    let folder = temp_path("small");
    let _ = fs::remove_dir_all(&folder);
    let arguments = [
        &["fuzz"],
        &DOUBLE_VOTE_ARGUMENTS[..],
        &["--shrink", &folder],
    ]
    .concat();
    assert_eq!(raftworks(&arguments).status.code(), Some(1));

    let files: Vec<String> = fs::read_dir(&folder)
        .expect("the folder")
        .map(|file| file.expect("a file").path().to_string_lossy().into_owned())
        .collect();
    assert!(
        files.iter().any(|path| path.contains("one-vote-per-term-")),
        "{files:?}"
    );

    for path in &files {
        let text = fs::read_to_string(path).expect("the file");
        assert!(text.contains("rule one-vote off"), "{text}");
        assert!(text.contains("\nexpect violates "), "{text}");

        let output = raftworks(&["run", path]);
        assert_eq!(output.status.code(), Some(0), "{}\n{text}", stdout(&output));
        assert_stdout_contains(&output, "expected violation");
    }
}

#[test]
fn each_cause_of_one_property_is_shrunk_and_preserved() {
    let folder = temp_path("small");
    let _ = fs::remove_dir_all(&folder);

    let property = "--property=configuration-preconditions";
    let result = fuzz(&[
        "--seeds=0..60",
        "--disable-rule=one-change",
        property,
        "--shrink",
        &folder,
    ]);
    let groups = result["failing_by_key"].as_array().expect("a list");
    assert!(groups.len() > 1, "{result}");

    for group in groups {
        let path = format!(
            "{folder}/configuration-preconditions-{}.raft",
            group["seed"]
        );
        let text = fs::read_to_string(&path).expect(&path);

        // The violation is a failure only if the scenario does not expect it.
        let mut scenario = raftworks_scenario::Scenario::parse(&text).expect("a scenario");
        scenario.expectations.clear();
        let unexpected = file("unexpected.raft", scenario.to_string().as_bytes());
        let seeds = format!("--seeds={}..{}", scenario.seed, scenario.seed + 1);
        let again = fuzz(&[&unexpected, &seeds, property]);
        assert_eq!(again["failures"][0]["key"], group["key"]);
    }
}

#[test]
fn shrink_minimizes_a_scenario_file() {
    let text = "title \"Two logs\"\nservers 5\nseed 99\nuntil 5s\nloss 3%\nlog 1: 1 2\nlog 2: 2 2\n\
                rule match-previous off\nclient pause 10ms..20ms timeout 200ms\n\
                at 1s crash leader\nat 2s restart down\n";
    let path = file("two-logs.raft", text.as_bytes());

    let output = raftworks(&["shrink", &path]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert_stderr_contains(&output, "shrunk to 0 steps and 2 servers in ");

    let shrunk = stdout(&output);
    assert!(
        shrunk.contains("\nservers 2\n") && shrunk.contains("\nlog 1: 1 2\n"),
        "{shrunk}"
    );
    assert!(
        shrunk.contains("\nexpect violates log-matching by "),
        "{shrunk}"
    );

    let to = temp_path("two-logs-small.raft");
    raftworks(&["shrink", &path, "-o", &to, "--property", "I8"]);
    assert_eq!(fs::read_to_string(&to).expect("the file"), shrunk);
    assert_eq!(raftworks(&["run", &to]).status.code(), Some(0));

    let first = raftworks(&["shrink", &path, "--max-runs", "3"]);
    assert_stderr_contains(&first, "(stopped early)");

    let nothing = raftworks(&["shrink", &scenario("leader-crash")]);
    assert_eq!(nothing.status.code(), Some(1));
    assert_stderr_contains(&nothing, "nothing to shrink");

    let other = raftworks(&["shrink", &path, "--property", "Election Safety"]);
    assert_eq!(other.status.code(), Some(1), "it violates another one");
    assert_eq!(
        raftworks(&["shrink", &path, "--property", "luck"])
            .status
            .code(),
        Some(2)
    );
}

#[test]
fn rejects_invalid_arguments() {
    for arguments in [
        &["fuzz", "--seeds"][..],
        &[
            "fuzz",
            &scenario("leader-crash"),
            "--seeds=0..1",
            "--profile=fixed",
        ],
        &["fuzz", "--seeds", "9..3"],
        &["fuzz", "--seeds", "0..9", "--disable-rule", "no-such-rule"],
        &["fuzz", "--seeds", "0..9", "--threads", "0"],
        &["fuzz", "--seeds", "0..9", "--chunk", "0"],
        &["fuzz", "--seeds", "0..9", "--resume"],
        &[
            "fuzz",
            "--seeds",
            "0..9",
            "--json-lines",
            "/no/such/folder/x.jsonl",
        ],
        &["fuzz", "no-such-file.raft", "--seeds", "0..9"],
    ] {
        let output = raftworks(arguments);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(!stderr(&output).is_empty(), "{arguments:?}");
    }
}

#[test]
fn failing_seeds_that_are_not_listed_are_counted() {
    let arguments = ["--seeds", "0..200", "--disable-rule", "one-vote"];
    let failing = fuzz(&arguments)["failing"].as_u64().expect("a number");
    assert!(failing > 100, "more than one record can store");

    let text = stdout(&raftworks(&[&["fuzz"], &arguments[..]].concat()));
    // A seed can have several lines.
    let mut listed: Vec<_> = text
        .lines()
        .filter(|line| line.starts_with("seed "))
        .map(|line| line.split(',').next())
        .collect();
    listed.dedup();

    let expected = format!("and {} more seeds\n", failing - listed.len() as u64);
    assert!(text.contains(&expected), "{text}");
}
