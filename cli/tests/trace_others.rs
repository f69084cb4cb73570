//! Tests the third-party trace formats: etcd/raft's TLA+ trace and `ShiViz` logs.

use std::collections::BTreeMap;

use crate::common::{file, json, json_lines, raftworks, scenario, scenarios, stdout, temp_path};
use serde_json::Value;

const EVENTS: [&str; 19] = [
    "InitState",
    "BecomeFollower",
    "BecomeCandidate",
    "BecomeLeader",
    "Commit",
    "Replicate",
    "ChangeConf",
    "ApplyConfChange",
    "Ready",
    "SendAppendEntriesRequest",
    "ReceiveAppendEntriesRequest",
    "SendAppendEntriesResponse",
    "ReceiveAppendEntriesResponse",
    "SendRequestVoteRequest",
    "ReceiveRequestVoteRequest",
    "SendRequestVoteResponse",
    "ReceiveRequestVoteResponse",
    "SendSnapshot",
    "ReceiveSnapshot",
];

fn export_etcd_trace(name: &str) -> Vec<Value> {
    let path = temp_path(&format!("{name}.etcd"));
    raftworks(&[
        "trace",
        &scenario(name),
        "--format",
        "etcd-tla",
        "-o",
        &path,
    ]);
    json_lines(&path)
}

/// Returns the event's message in a form that is equal for the sender and the receiver.
fn message_of(event: &Value) -> String {
    event["msg"].to_string()
}

/// Asserts the invariants of an etcd trace: known event names, monotonic time, terms and commit
/// indexes, valid role transitions, and no receive without a send. Counts each event name in
/// `seen`.
fn assert_well_formed(name: &str, lines: &[Value], seen: &mut BTreeMap<String, u64>) {
    let mut state: BTreeMap<String, Value> = BTreeMap::new();
    let mut sent: BTreeMap<String, u64> = BTreeMap::new();
    let mut time = 0;
    for (number, line) in lines.iter().enumerate() {
        let event = &line["event"];
        let context = format!("{name}, line {}: {event}", number + 1);
        assert_eq!(line["tag"], "trace", "{context}");
        assert!(
            line["time_us"].as_u64() >= Some(time),
            "time runs forward: {context}"
        );
        time = line["time_us"].as_u64().expect("a time");
        let kind = event["name"].as_str().expect("a name");
        assert!(EVENTS.contains(&kind), "{context}");
        *seen.entry(kind.to_owned()).or_default() += 1;
        let nid = event["nid"].as_str().expect("a server").to_owned();
        let now = event["state"].clone();
        let term = |state: &Value| state["term"].as_u64().expect("a term");
        if let Some(before) = state.get(&nid)
            && kind != "InitState"
        {
            assert!(term(before) <= term(&now), "terms grow: {context}");
            assert!(
                before["commit"].as_u64() <= now["commit"].as_u64(),
                "commit grows: {context}"
            );
            let same_term = term(before) == term(&now);
            let voted = before["vote"] != "0";
            assert!(
                !(same_term && voted) || before["vote"] == now["vote"],
                "{context}"
            );
        } else {
            assert_eq!(kind, "InitState", "every server begins with it: {context}");
        }
        match kind {
            "BecomeCandidate" => {
                assert_eq!(now["vote"], *nid, "{context}");
                assert_eq!(event["role"], "StateCandidate", "{context}");
                assert!(term(&state[&nid]) < term(&now), "{context}");
            }
            "BecomeLeader" | "Commit" | "Replicate" | "ChangeConf" => {
                assert_eq!(event["role"], "StateLeader", "{context}");
            }
            "BecomeFollower" => assert_eq!(event["role"], "StateFollower", "{context}"),
            "SendAppendEntriesRequest" | "SendSnapshot" => {
                assert_eq!(event["role"], "StateLeader", "{context}");
                assert_eq!(event["msg"]["term"], now["term"], "{context}");
            }
            "ApplyConfChange" => {
                assert!(event["prop"]["cc"]["newconf"].is_array(), "{context}");
            }
            _ => {}
        }
        if kind.starts_with("Send") {
            assert_eq!(event["msg"]["from"], *nid, "{context}");
            *sent.entry(message_of(event)).or_default() += 1;
        }
        if kind.starts_with("Receive") {
            assert_eq!(event["msg"]["to"], *nid, "{context}");
            assert!(
                sent.contains_key(&message_of(event)),
                "received before sent: {context}"
            );
        }
        state.insert(nid, now);
    }
}

/// Asserts that the exported trace passes `check-trace`, unless the scenario disables a rule.
fn assert_passes_check(name: &str) {
    let text = std::fs::read_to_string(scenario(name)).expect("a scenario");
    if !text.contains("rule ") {
        let outcome = json(&["check-trace", &temp_path(&format!("{name}.etcd")), "--json"]);
        assert_eq!(outcome["ok"], true, "{name}: {:#}", outcome["properties"]);
    }
}

#[test]
fn every_scenario_exports_a_well_formed_etcd_trace() {
    let mut seen = BTreeMap::new();
    for name in scenarios() {
        // Wiping a disk makes the server's term decrease.
        if name != "wiped-disk" {
            assert_well_formed(&name, &export_etcd_trace(&name), &mut seen);
            assert_passes_check(&name);
        }
    }
    for name in EVENTS {
        assert!(
            seen.contains_key(name),
            "no scenario shows {name}: {seen:?}"
        );
    }
}

/// The etcd format has enough data to check only some properties, and those pass.
#[test]
fn exported_etcd_trace_can_be_checked() {
    export_etcd_trace("leader-crash");
    let outcome = json(&["check-trace", &temp_path("leader-crash.etcd"), "--json"]);
    assert_eq!(outcome["format"], "etcd-tla");
    assert_eq!(outcome["ok"], true, "{outcome:#}");
    let passed: Vec<&str> = outcome["properties"]
        .as_array()
        .expect("claims")
        .iter()
        .filter(|property| property["verdict"] == "passed")
        .filter_map(|property| property["property"].as_str())
        .collect();
    for property in [
        "Election Safety",
        "One Vote per Term",
        "Leader Append-Only",
        "Indices in Order",
    ] {
        assert!(
            passed.contains(&property),
            "{property} is not among {passed:?}"
        );
    }
    assert!(
        !passed.contains(&"Log Matching"),
        "this format does not say enough"
    );
}

/// Uses the format of etcd/raft's own logger, with unrelated lines in between. The second half adds
/// violations.
#[test]
fn reads_unmodified_etcd_raft_logs() {
    let line = |nid: &str, name: &str, role: &str, state: (u64, &str, u64), log: u64| {
        let (term, vote, commit) = state;
        format!(
            r#"{{"level":"debug","ts":1.5,"msg":"trace","tag":"trace","event":{{"name":"{name}","nid":"{nid}","state":{{"term":{term},"vote":"{vote}","commit":{commit}}},"role":"State{role}","log":{log},"conf":[["1","2"],[]]}}}}"#
        )
    };
    let mut lines = vec![
        line("1", "InitState", "Follower", (1, "0", 3), 3),
        r#"{"level":"info","msg":"something else"}"#.to_owned(),
        line("2", "InitState", "Follower", (1, "0", 3), 3),
        line("1", "BecomeCandidate", "Candidate", (2, "1", 3), 3),
        line("2", "BecomeFollower", "Follower", (2, "0", 3), 3),
        line("2", "Ready", "Follower", (2, "1", 3), 3),
        line("1", "BecomeLeader", "Leader", (2, "1", 3), 3),
        line("2", "Ready", "Follower", (2, "1", 3), 4),
        line("1", "Commit", "Leader", (2, "1", 4), 4),
    ];
    let good = file("etcd-good.ndjson", lines.join("\n").as_bytes());
    let outcome = json(&["check-trace", &good, "--json"]);
    assert_eq!(outcome["format"], "etcd-tla");
    assert_eq!(outcome["observations"], 8);
    assert_eq!(outcome["ok"], true, "{outcome:#}");

    lines.push(line("2", "Ready", "Follower", (2, "2", 3), 3));
    lines.push(line("1", "Ready", "Leader", (2, "1", 5), 3));
    let bad = file("etcd-bad.ndjson", lines.join("\n").as_bytes());
    let output = raftworks(&["check-trace", &bad]);
    assert_eq!(output.status.code(), Some(1));
    let text = stdout(&output);
    for part in [
        "line 10: server 2 voted for 2 in term 2 after voting for 1",
        "line 11: server 1, leader of term 2, removed its entry 4",
        "line 11: server 1 has commit index 5, but its log ends at 3",
    ] {
        assert!(text.contains(part), "{part} is not in\n{text}");
    }
}

/// Each host counts its events from 1, no clock refers to a future event, and messages propagate
/// clocks.
#[test]
fn shiviz_log_has_valid_vector_clocks() {
    for name in ["welcome", "partial-connectivity"] {
        let arguments = ["trace", &scenario(name), "--format", "shiviz"];
        let text = stdout(&raftworks(&arguments));
        let mut lines = text.lines();
        assert_eq!(
            lines.next(),
            Some(r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})")
        );
        assert_eq!(lines.next(), Some(""), "one run only");
        let lines: Vec<&str> = lines.collect();
        assert!(lines.len() > 200 && lines.len().is_multiple_of(2), "{name}");
        let mut counts: BTreeMap<String, u64> = BTreeMap::new();
        let mut remote_components = 0;
        for record in lines.chunks(2) {
            let (host, clock) = record[1].split_once(' ').expect("a host and a clock");
            let clock: BTreeMap<String, u64> = serde_json::from_str(clock).expect("JSON");
            let count = counts.entry(host.to_owned()).or_default();
            *count += 1;
            assert_eq!(clock.get(host), Some(&*count), "{name}: {record:?}");
            remote_components += clock.len() - 1;
            for (other, known) in &clock {
                assert!(
                    Some(known) <= counts.get(other),
                    "from the future: {record:?}"
                );
            }
        }
        assert!(
            remote_components > 200,
            "messages carry what their senders knew: {remote_components}"
        );
    }
}
