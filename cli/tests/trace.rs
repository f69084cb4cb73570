//! Tests `raftworks trace` and `raftworks check-trace`.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU32, Ordering};

use crate::common::{
    file, json, json_lines, raftworks, scenario, scenarios, stderr, stdout, temp_path,
};
use raftworks_sim::trace::INVARIANTS;
use serde_json::Value;

/// Writes the trace of a built-in scenario to a new file and returns its path.
fn trace(name: &str, format: &str) -> String {
    static COUNT: AtomicU32 = AtomicU32::new(0);
    let number = COUNT.fetch_add(1, Ordering::Relaxed);
    let path = temp_path(&format!("{name}.{number}.{format}"));
    let output = raftworks(&["trace", &scenario(name), "--format", format, "-o", &path]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    path
}

fn verdicts(outcome: &Value) -> BTreeMap<String, String> {
    let properties = outcome["properties"].as_array().expect("claims").iter();
    let text = |value: &Value| value.as_str().expect("text").to_owned();
    properties
        .map(|c| (text(&c["property"]), text(&c["verdict"])))
        .collect()
}

#[test]
fn every_scenario_is_traced_and_replays_to_the_same_events() {
    for name in scenarios() {
        let path = trace(&name, "raftworks");
        let outcome = json(&["check-trace", &path, "--json"]);
        // This scenario permanently loses its quorum, and with it committed entries, which the
        // checker must detect.
        let should_pass = name != "forced-reconfiguration";
        assert_eq!(outcome["ok"], should_pass, "{name}: {outcome:#}");
        assert_eq!(outcome["format"], "raftworks");
        assert_eq!(outcome["replay"]["same"], true);
        assert_eq!(outcome["replay"]["same_engine"], true);
        let run = json(&["run", &scenario(&name), "--json"]);
        assert_eq!(outcome["replay"]["events"], run["events"], "{name}");
        let lines = json_lines(&path);
        let end = &lines.last().expect("a last line")["end"];
        assert_eq!(end["digest"], run["digest"], "{name}");
        assert_eq!(end["violations"], run["violations"], "{name}");
        assert_eq!(lines[lines.len() - 2]["digest"], run["digest"], "{name}");
    }
}

#[test]
fn native_trace_has_enough_data_to_check_every_property() {
    let outcome = json(&["check-trace", &trace("leader-crash", "raftworks"), "--json"]);
    let verdicts = verdicts(&outcome);
    assert_eq!(verdicts.len(), INVARIANTS.len());
    assert!(
        verdicts.values().all(|verdict| verdict == "passed"),
        "{verdicts:?}"
    );
}

#[test]
fn trace_includes_user_actions() {
    let path = temp_path("acted.jsonl");
    let action = "40 at 200ms crash 2";
    let file = scenario("clean-election");
    raftworks(&[
        "trace", &file, "--action", action, "--seed", "9", "--until", "1s", "-o", &path,
    ]);
    let lines = json_lines(&path);
    assert_eq!(lines[0]["seed"], "9");
    assert_eq!(lines[0]["until_us"], 1_000_000);
    let acted = lines
        .iter()
        .find(|line| line["author"] == "reader")
        .expect("the action");
    assert_eq!(acted["action"], "crash 2");
    assert_eq!(json(&["check-trace", &path, "--json"])["ok"], true);
    let output = raftworks(&["trace", &file, "--action", "crash 2"]);
    assert_eq!(output.status.code(), Some(2), "no number, no time");
}

#[test]
fn replay_compares_the_names_of_notes_but_not_their_wording() {
    let lines = json_lines(&trace("clean-election", "raftworks"));
    let has_note = |line: &Value| line["notes"][0].is_object();
    let index = lines.iter().position(has_note).expect("a note");
    for (field, same) in [("text", true), ("note", false)] {
        let mut changed = lines.clone();
        changed[index]["notes"][0][field] = "something else".into();
        let changed: Vec<String> = changed.iter().map(Value::to_string).collect();
        let text = changed.join("\n") + "\n";
        let path = file(&format!("changed-{field}.jsonl"), text.as_bytes());
        let outcome = json(&["check-trace", &path, "--json"]);
        assert_eq!(outcome["replay"]["same"], same, "{field}: {outcome:#}");
    }
}

#[test]
fn the_first_line_that_differs_is_reported() {
    let lines = json_lines(&trace("clean-election", "raftworks"));
    let write = |name: &str, lines: &[Value]| {
        let text: Vec<String> = lines.iter().map(Value::to_string).collect();
        file(name, (text.join("\n") + "\n").as_bytes())
    };
    let index = lines
        .iter()
        .position(|line| line["kind"] == "delivered")
        .expect("one");
    let mut changed = lines.clone();
    changed[index]["to"] = serde_json::json!({ "server": 99 });
    let output = raftworks(&["check-trace", &write("changed.jsonl", &changed)]);
    assert_eq!(output.status.code(), Some(1));
    let text = stdout(&output);
    let expected = format!(
        "line {} differs after {} matching events: to.server is 99, expected ",
        index + 1,
        index - 1
    );
    assert!(text.contains(&expected), "{text}");

    let mut missing = lines.clone();
    missing.remove(index);
    let outcome = json(&["check-trace", &write("missing.jsonl", &missing), "--json"]);
    assert_eq!(outcome["replay"]["line"], index + 1);
    assert_eq!(outcome["ok"], false);

    let short = &lines[..lines.len() - 1];
    let text = stdout(&raftworks(&["check-trace", &write("short.jsonl", short)]));
    assert!(text.contains("the trace is truncated"), "{text}");

    let early = [short, &lines[lines.len() - 1..]].concat();
    let mut early = early;
    early.remove(lines.len() - 2);
    let text = stdout(&raftworks(&["check-trace", &write("early.jsonl", &early)]));
    assert!(text.contains("the replay continues"), "{text}");

    let mut other = lines;
    other[0]["engine"] = serde_json::json!("0123456789abcdef");
    other[index]["time_us"] = serde_json::json!(1);
    let text = stdout(&raftworks(&["check-trace", &write("other.jsonl", &other)]));
    assert!(text.contains("a different simulator version"), "{text}");
    assert!(
        text.contains("Election Safety: passed"),
        "it is judged all the same: {text}"
    );
}

#[test]
fn invalid_trace_is_rejected_with_its_line_number() {
    let header = trace("clean-election", "raftworks");
    let header = std::fs::read_to_string(header).expect("the trace");
    let header = header.lines().next().expect("a header");
    let deep = format!("{{\"server\": {}", "[".repeat(100_000));
    let long = format!("\"{}\"", "x".repeat(2_000_000));
    let newer = header.replace("\"version\":1", "\"version\":2");
    let wrong = header.replace("\"seed\":\"3\"", "\"seed\":\"many\"");
    let typo = header.replace("servers 5", "srvers 5");
    for (text, expected) in [
        ("", "the trace is empty"),
        ("{\"server\": 1}\nnot json\n", "invalid JSON"),
        (deep.as_str(), "nested too deeply"),
        (long.as_str(), "longer than 1 MiB"),
        ("{\"server\": 1}\n[1]\n", "expected a JSON object"),
        (
            "{\"server\": 1}\n{\"term\": 1}\n",
            "missing field \u{201c}server\u{201d}",
        ),
        (
            "{\"server\": 1, \"term\": -1}\n",
            "for \u{201c}term\u{201d}, found -1",
        ),
        (
            "{\"trace\": \"another\"}\n",
            "a format other than raftworks",
        ),
        (newer.as_str(), "unsupported trace version 2"),
        (wrong.as_str(), "string of digits for \u{201c}seed\u{201d}"),
        (typo.as_str(), "did you mean \"servers\""),
        (
            "{\"nid\": \"1\", \"state\": {}, \"name\": \"Ready\"}\n",
            "\u{201c}state.term\u{201d}",
        ),
    ] {
        let path = file("unreadable.jsonl", text.as_bytes());
        let output = raftworks(&["check-trace", &path]);
        assert_eq!(
            output.status.code(),
            Some(2),
            "{expected}: {}",
            stdout(&output)
        );
        let message = stderr(&output);
        assert!(message.contains(expected), "{expected}: {message}");
        // The error is always in the last line, and long lines are not printed in full.
        let position = format!("unreadable.jsonl:{}:", text.lines().count());
        assert!(
            text.is_empty() || text == typo || message.contains(&position),
            "{message}"
        );
        assert!(message.len() < 1000, "{expected}");
    }
    if cfg!(unix) {
        let output = raftworks(&["check-trace", "/dev/zero"]);
        assert!(stderr(&output).contains("longer than 1 MiB"));
    }
}

/// Version 1 traces must always remain checkable, even if the current simulator no longer replays
/// them identically.
#[test]
fn traces_of_version_1_stay_readable() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/golden/trace-v1.jsonl");
    let outcome = json(&["check-trace", path, "--json"]);
    let replay = &outcome["replay"];
    assert!(
        replay["same"] == true || replay["same_engine"] == false,
        "a program that calls itself the same must repeat it: {replay:#}"
    );
    assert_eq!(replay["seed"], "7");
    let verdicts = verdicts(&outcome);
    for property in [
        "Election Safety",
        "One Vote per Term",
        "Log Matching",
        "Commits Agree",
    ] {
        assert_eq!(verdicts[property], "passed", "{outcome:#}");
    }
    assert!(
        outcome["observations"]
            .as_u64()
            .is_some_and(|count| count > 40)
    );
}

/// Returns the `number`th JSON example in the trace documentation, counting from 1, and the text
/// after it.
fn example(number: usize) -> (&'static str, &'static str) {
    let document = include_str!("../../docs/trace.md");
    let rest = document.split("```json\n").nth(number);
    rest.and_then(|rest| rest.split_once("```"))
        .expect("an example")
}

#[test]
fn documented_buggy_example_prints_the_documented_result() {
    let (example, after) = example(2);
    let verdict = after.split("```text\n").nth(1);
    let verdict = verdict.and_then(|rest| rest.split("```").next());
    let path = file("example-bug.jsonl", example.as_bytes());
    let output = raftworks(&["check-trace", &path]);
    assert_eq!(output.status.code(), Some(1));
    let text = stdout(&output);
    let text: Vec<&str> = text.lines().collect();
    for line in verdict.expect("a verdict").lines() {
        assert!(text.contains(&line), "{line} is not in {text:#?}");
    }
}

#[test]
fn documented_example_is_parsed_and_checked() {
    let (example, _) = example(1);
    let path = file("example.jsonl", example.as_bytes());
    let outcome = json(&["check-trace", &path, "--json"]);
    assert_eq!(outcome["format"], "observations");
    assert_eq!(outcome["observations"], 5);
    assert_eq!(verdicts(&outcome)["Election Safety"], "passed");
    assert_eq!(verdicts(&outcome)["Commits Agree"], "not-checked");

    // Adding a second leader for the same term violates Election Safety.
    let second = "{\"server\": \"b\", \"role\": \"leader\"}\n";
    let path = file(
        "example-wrong.jsonl",
        format!("{example}{second}").as_bytes(),
    );
    let output = raftworks(&["check-trace", &path]);
    assert_eq!(output.status.code(), Some(1));
    let expected =
        "Election Safety: violated\n    line 6: servers a and b are both leaders of term 1\n";
    assert!(stdout(&output).contains(expected), "{}", stdout(&output));
}

#[test]
fn trace_with_no_checkable_property_fails() {
    let path = file("silent.jsonl", b"{\"server\": \"a\", \"term\": 1}\n");
    let output = raftworks(&["check-trace", &path]);
    assert_eq!(output.status.code(), Some(1));
    let text = stdout(&output);
    assert!(
        text.starts_with("1 observation, format: observations\n"),
        "{text}"
    );
    assert!(
        text.ends_with("FAILED: the trace has too little data to check any property\n"),
        "{text}"
    );
}

/// Every JSON key and every checked property appears in the trace documentation.
#[test]
fn every_key_and_property_is_documented() {
    let document = include_str!("../../docs/trace.md");
    let path = trace("snapshot", "raftworks");
    let outcome = json(&["check-trace", &path, "--json"]);
    let mut names: Vec<String> = Vec::new();
    for object in [&outcome, &outcome["replay"], &outcome["properties"][0]] {
        names.extend(object.as_object().expect("an object").keys().cloned());
    }
    let lines = json_lines(&path);
    names.extend(lines[0].as_object().expect("a header").keys().cloned());
    for line in &lines {
        for observation in line["observed"].as_array().into_iter().flatten() {
            names.extend(observation.as_object().expect("an object").keys().cloned());
        }
    }
    names.sort();
    names.dedup();
    assert!(names.len() > 30, "{names:?}");
    for name in names {
        assert!(
            document.contains(&format!("`{name}`")),
            "{name} is not in docs/trace.md"
        );
    }
    for property in verdicts(&outcome).keys() {
        assert!(
            document.contains(&format!("| {property}")),
            "{property} is not in docs/trace.md"
        );
    }
}
