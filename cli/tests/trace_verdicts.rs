//! Tests `check-trace` on traces from other implementations, mainly whether elections and commits
//! were backed by a majority.

use crate::common::{file, json, raftworks, stdout};
use serde_json::{Value, json};

fn trace(name: &str) -> String {
    format!("{}/tests/traces/{name}", env!("CARGO_MANIFEST_DIR"))
}

/// Runs `check-trace` and returns each violated property with its first detail line.
fn violations(path: &str) -> Vec<String> {
    let output = raftworks(&["check-trace", path]);
    let text = stdout(&output);
    let lines: Vec<&str> = text.lines().collect();
    let violated = lines.windows(2).filter_map(|pair| {
        let property = pair[0].strip_suffix(": violated")?;
        Some(format!("{property}, {}", pair[1].trim()))
    });
    let violated: Vec<String> = violated.collect();
    assert_eq!(
        output.status.code(),
        Some(i32::from(!violated.is_empty())),
        "{text}"
    );
    violated
}

#[test]
fn detects_election_or_commit_without_a_majority() {
    let elected = "Elected by a Majority, line 5: server";
    assert_eq!(
        violations(&trace("commit-alone.jsonl")),
        [
            "Committed by a Majority, line 8: server a committed entry 1, which is missing on b, c (2 of 3 voters)"
        ]
    );
    assert_eq!(
        violations(&trace("leader-alone.jsonl")),
        [
            &format!(
                "{elected} a became leader of term 1 without the votes of b, c (2 of 3 voters)"
            ),
            "Committed by a Majority, line 6: server a committed entry 1, which is missing on b, c (2 of 3 voters)",
        ]
    );
    assert_eq!(
        violations(&trace("commit-alone.ndjson")),
        [
            &format!(
                "{elected} 1 became leader of term 1 without the votes of 2, 3 (2 of 3 voters)"
            ),
            "Committed by a Majority, line 7: server 1 committed entry 1, which is missing on 2, 3 (2 of 3 voters)",
        ]
    );
}

/// The lines of server `b` come last in the file, but their timestamps show that the commit was
/// valid.
#[test]
fn late_observations_are_ordered_by_timestamp() {
    let text = std::fs::read_to_string(trace("commit-alone.jsonl")).expect("a trace");
    let valid = text.replace("\"time_us\": 220000", "\"time_us\": 200500");
    let (of_b, others): (Vec<&str>, Vec<&str>) = valid
        .lines()
        .partition(|line| line.contains("\"server\": \"b\""));
    let late = file("late.jsonl", [others, of_b].concat().join("\n").as_bytes());
    assert_eq!(violations(&late), [""; 0]);
}

/// Mimics etcd/raft's logger: the bootstrap entries have no elected leader, a vote is logged only
/// once persisted, and a commit appears with the next event.
#[test]
fn healthy_etcd_raft_run_has_no_violations() {
    let mut lines = Vec::new();
    let mut log_event = |nid: u64, name: &str, role: &str, state: (u64, u64, u64), log: u64| {
        let (term, vote, commit) = state;
        let voters = if log == 0 {
            json!([])
        } else {
            json!(["1", "2", "3"])
        };
        lines.push(json!({
            "level": "debug", "ts": 1_700_000_000.0 + lines.len() as f64 / 1e3, "tag": "trace",
            "event": {
                "name": name, "nid": nid.to_string(), "role": format!("State{role}"), "log": log,
                "state": { "term": term, "vote": vote.to_string(), "commit": commit },
                "conf": [voters, []],
            },
        }));
    };
    for server in 1..=3 {
        log_event(server, "InitState", "Follower", (0, 0, 0), 0);
        log_event(server, "Bootstrap", "Follower", (1, 0, 3), 3);
    }
    log_event(2, "BecomeCandidate", "Candidate", (2, 2, 3), 3);
    log_event(1, "SendRequestVoteResponse", "Follower", (2, 0, 3), 3);
    log_event(1, "Ready", "Follower", (2, 2, 3), 3);
    log_event(2, "BecomeLeader", "Leader", (2, 2, 3), 3);
    log_event(2, "Ready", "Leader", (2, 2, 3), 4);
    log_event(1, "SendAppendEntriesResponse", "Follower", (2, 2, 3), 4);
    log_event(2, "Commit", "Leader", (2, 2, 4), 4);
    let text = |lines: &[Value]| {
        let lines: Vec<_> = lines.iter().map(Value::to_string).collect();
        lines.join("\n")
    };
    let healthy = file("healthy.ndjson", text(&lines).as_bytes());
    assert_eq!(violations(&healthy), [""; 0]);
    let outcome = json(&["check-trace", &healthy, "--json"]);
    let properties = outcome["properties"].as_array().expect("claims");
    for name in ["Elected by a Majority", "Committed by a Majority"] {
        let property = properties
            .iter()
            .find(|property| property["property"] == name)
            .expect("a claim");
        assert_eq!(
            (&property["verdict"], &property["checks"]),
            (&json!("passed"), &json!(1)),
            "{property}"
        );
    }
    // Without the acknowledgement, the commit lacks a majority.
    let acknowledged = lines.len() - 2;
    lines.remove(acknowledged);
    let alone = file("alone.ndjson", text(&lines).as_bytes());
    assert_eq!(violations(&alone).len(), 1);
}

#[test]
fn warns_once_per_unknown_field() {
    let text = "{\"server\": 1, \"state\": \"leader\", \"commitIndex\": 3, \"colour\": 1}\n\
                {\"server\": 1, \"state\": \"leader\", \"rolle\": 7}\n";
    let path = file("names.jsonl", text.as_bytes());
    let warnings = crate::common::stderr(&raftworks(&["check-trace", &path]));
    assert_eq!(
        warnings.lines().collect::<Vec<_>>(),
        [
            r#"warning: line 1: ignoring unknown field "colour""#,
            r#"warning: line 1: ignoring unknown field "commitIndex"; did you mean "commit_index"?"#,
            r#"warning: line 1: ignoring unknown field "state"; did you mean "role"?"#,
            r#"warning: line 2: ignoring unknown field "rolle"; did you mean "role"?"#,
        ]
    );
}

#[test]
fn invalid_field_error_lists_the_expected_values() {
    for (field, expected) in [
        (
            "\"role\": \"Leader\"",
            "expected \"follower\", \"candidate\" or \"leader\" for \u{201c}role\u{201d}, found \"Leader\"",
        ),
        (
            "\"members\": [\"a\"]",
            "expected [{\"voters\": [server, \u{2026}]}]",
        ),
        (
            "\"term\": -1",
            "expected a whole number from 0 to 2^62 for \u{201c}term\u{201d}, found -1",
        ),
    ] {
        let path = file(
            "odd.jsonl",
            format!("{{\"server\": 1, {field}}}").as_bytes(),
        );
        let output = raftworks(&["check-trace", &path]);
        assert_eq!(output.status.code(), Some(2));
        let text = crate::common::stderr(&output);
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn long_log_from_an_earlier_term_does_not_count_toward_a_commit() {
    let found = violations(&trace("lengths-only.jsonl")).concat();
    assert!(
        found.ends_with("missing on b, c (2 of 3 voters)"),
        "{found}"
    );
}

#[test]
fn empty_voter_set_is_inconclusive() {
    assert_eq!(violations(&trace("empty-group.jsonl")), [""; 0]);
    let line = br#"{"server": "a", "role": "leader", "term": 1, "members": []}"#;
    let text = stdout(&raftworks(&["check-trace", &file("nobody.jsonl", line)]));
    assert!(
        text.contains("the trace does not list the voters"),
        "{text}"
    );
}
