//! Tests that the CLI opens what a release has written. See `fixtures/README.md`.

use std::fs;

use serde_json::Value;

use crate::common::{
    assert_stdout_contains, file, json, raftworks, stderr, stdout, temp_path, words,
};

fn fixture(name: &str) -> String {
    format!("{}/../../fixtures/0.1.0/{name}", env!("CARGO_MANIFEST_DIR"))
}

#[test]
fn a_scenario_file_gives_the_same_run() {
    let output = raftworks(&["run", &fixture("scenario.raft")]);
    assert_stdout_contains(&output, "Slow disk\nseed 9, 257 events in 3.000 s");
    assert_stdout_contains(
        &output,
        "digest 749a930934635b74\nPASSED: 1 of 1 expectation",
    );
}

#[test]
fn a_link_replays_all_of_its_actions() {
    let text = fs::read_to_string(fixture("links.json")).unwrap();
    let links: Value = serde_json::from_str(&text).unwrap();
    for name in [
        "new cluster",
        "rewound",
        "built-in scenario",
        "scenario text",
    ] {
        let link = &links[name];
        let end = link.get("end").unwrap_or(&link["shown"]);
        let until = format!("{}us", end["state"]["time_us"]);
        let fragment = link["fragment"].as_str().unwrap();

        let result = json(&["run", "--json", "--link", fragment, "--until", &until]);
        assert_eq!(result["digest"], end["digest"], "{name}");
    }
}

#[test]
fn a_recording_plays_to_its_failure() {
    for (name, failure) in [
        ("program.raftrec", "“expect leader by 100ms” failed"),
        (
            "stage.raftrec",
            "No leader lasted: 28 were elected in 6 seconds.",
        ),
    ] {
        let output = raftworks(&["render", &fixture(name), "-o", &temp_path("failure.svg")]);
        assert!(output.status.success(), "{}", stderr(&output));
        assert_stdout_contains(&output, failure);
    }
}

#[test]
fn result_files_merge() {
    let files = [fixture("failed.jsonl"), fixture("passed.jsonl")];
    let output = raftworks(&["merge", "--seeds", "0..7", &files[0], &files[1]]);
    assert_eq!(output.status.code(), Some(1));
    for line in [
        "swarm without one-vote, seeds 0..7: 7 runs, 37514 events",
        "digest d48d2948f75876d0",
        "seed 6, event 69 at 0.335 s: One Vote per Term: S2 voted for S2 and for S3 in term 2",
        "FAILED: One Vote per Term in 1 of 7 seeds",
    ] {
        assert_stdout_contains(&output, line);
    }
}

#[test]
fn a_search_resumes_from_a_result_file() {
    let stored = fs::read_to_string(fixture("passed.jsonl")).unwrap();
    let path = file("results.jsonl", stored.as_bytes());
    let mut arguments = words("fuzz --seeds 0..7 --disable-rule one-vote --resume --json-lines");
    arguments.push(&path);

    let text = stdout(&raftworks(&arguments));
    assert!(text.contains("digest d48d2948f75876d0"), "{text}");
    let results = fs::read_to_string(&path).unwrap();
    let added = results.strip_prefix(&stored).expect("the old lines stay");
    assert!(added.contains("\"from\":4,") && added.lines().count() == 1);
}
