//! Tests that no option is silently ignored, and that negative verdicts and empty experiments exit
//! with status 1.

use crate::common::{file, json, raftworks, stderr, stdout, unused_path, words};

/// Runs a command, in which `FILE` stands for a file with `scenario`, and checks its exit status
/// and output. Underscores in an argument stand for spaces.
#[track_caller]
fn assert_outcome(command: &str, scenario: &str, code: i32, expected: &str) {
    let path = file("a.raft", scenario.as_bytes());
    let expand = |word: &str| word.replace('_', " ").replace("FILE", &path);
    let arguments: Vec<String> = command.split(' ').map(expand).collect();

    let output = raftworks(&arguments.iter().map(String::as_str).collect::<Vec<_>>());
    let text = stdout(&output) + &stderr(&output);
    assert_eq!(output.status.code(), Some(code), "{command}: {text}");
    assert!(text.contains(expected), "{command}: {text}");
}

#[test]
fn membership_plan_counts_servers_that_are_down() {
    let command = "plan quorum --voters 1,2,3 --to 1,2,4 --down 3 --json";
    let plans = json(&words(command));

    let first = &plans["one_at_a_time"][0];
    assert_eq!(first["action"], "remove 3");
    assert_eq!(first["fault_tolerance"], 0);
    assert_eq!(plans["one_at_a_time"][2]["fault_tolerance"], 1);
}

#[test]
fn membership_plan_says_when_etcd_would_refuse_it() {
    for (options, expected) in [
        (
            "1,2,3 --to 1,2,3,4,5 --down 3",
            Some("etcd refuses \"add learner 4\" with 1 of 3 voters down."),
        ),
        (
            "1,2,3,4,5 --to 1,2,3,4,6 --down 4,5",
            Some("etcd before 3.5.30 and 3.6.11 refuses \"add learner 6\" with 1 of 4"),
        ),
        (
            "1,2,3,4,5 --to 1,2,3,4,5,6 --down 4,5",
            Some("etcd refuses \"add learner 6\" with 2 of 5"),
        ),
        ("1,2,3 --to 1,2,4 --down 3", None),
        ("1,2,3,4,5 --to 1,2,3 --down 3", None),
        ("1,2,3 --to 1,2,3,4,5", None),
    ] {
        let command = format!("plan quorum --voters {options}");
        let text = stdout(&raftworks(&words(&command)));
        let plans = json(&words(&format!("{command} --json")));
        let refusal = plans["etcd_refusal"].as_str();

        assert_eq!(text.contains("etcd"), expected.is_some(), "{text}");
        assert_eq!(refusal.is_some(), expected.is_some(), "{options}");
        if let Some((refusal, expected)) = refusal.zip(expected) {
            assert!(refusal.starts_with(expected), "{refusal}");
            assert!(text.contains(refusal), "{text}");
        }
    }
}

/// The simulator can remove the failed one of two voters, so the change is not impossible.
#[test]
fn membership_plan_requires_a_quorum_without_calling_the_change_impossible() {
    let command = "plan quorum --voters 1,2 --to 1 --down 2";
    let output = raftworks(&words(command));
    let verdict = "FAILED: the current voters cannot commit entries, which a plan requires";
    assert!(stdout(&output).contains(verdict));
}

#[test]
fn plan_quorum_uses_or_rejects_each_option() {
    for (options, code, expected) in [
        ("--down 1,2", 1, "FAILED: the running servers do not form"),
        ("--down 1,2,3", 1, "FAILED: the running servers"),
        (
            "--down 1,2 --to 1,2,3,4,5",
            1,
            "FAILED: the current voters cannot",
        ),
        (
            "--down 4 --to 1,2,3,4",
            1,
            "FAILED: server 4 cannot receive",
        ),
        ("--down 3 --to 2,3 --json", 1, "could not commit entries"),
        (
            "--down 3 --site 1:0.1",
            0,
            "single point of failure: 1 of 1",
        ),
        ("--to 1,2,3,4 --failure-probability 0.5", 0, "31.2500%"),
        (
            "--failure-probability 0.0001",
            0,
            "Availability: 99.999997%",
        ),
        ("--to 3,", 0, "remove 2"),
        ("--down 9", 2, "server 9 is not a voter"),
        ("--quorum-sizes 1,1 --down 9", 2, "server 9 is not a voter"),
        ("--down 1,1", 2, "listed twice"),
    ] {
        assert_outcome(
            &format!("plan quorum --voters 1,2,3 {options}"),
            "",
            code,
            expected,
        );
    }
}

#[test]
fn fuzz_reports_options_that_have_no_effect() {
    let idle = "servers 3\nuntil 1s\n";
    for (property, code, expected) in [
        ("election-safety", 0, "PASSED"),
        (
            "linearizability",
            1,
            "INCONCLUSIVE: nothing in these runs exercised",
        ),
        ("liveness", 2, "needs a scenario with a settle step"),
    ] {
        let command = format!("fuzz FILE --seeds 0..2 --property {property}");
        assert_outcome(&command, idle, code, expected);
    }

    let unmet = file("unmet.raft", b"servers 3\nuntil 1s\nexpect term 9 by 1s\n");
    let results = unused_path("results.jsonl");
    let fuzz = ["fuzz", &unmet, "--json-lines", &results];
    raftworks(&[&fuzz[..], &["--seeds=0..2"]].concat());

    let resume = [&fuzz[..], &["--seeds=1..2", "--resume"]].concat();
    for command in [&resume[..], &["merge", &results, "--seeds=1..2"]] {
        assert!(stderr(&raftworks(command)).contains("outside --seeds 1..2"));
    }
}

#[test]
fn fmt_rejects_standard_input_among_files() {
    assert_outcome("fmt FILE -", "servers 3\n", 2, "together with files");
}
