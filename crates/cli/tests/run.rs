//! Tests the exit codes, JSON output and error messages of `raftworks run`.

use std::collections::BTreeSet;
#[cfg(unix)]
use std::process::Command;

use raftworks_labs::security::{AttackOutcome, THREATS};
use raftworks_sim::Protection;

use crate::common::{
    assert_stderr_contains, assert_stdout_contains, file, json, json_lines, raftworks,
    raftworks_with_stdin, scenario, scenarios, stderr, stdout,
};

const ONE_WRITE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/one-write.raft");

#[test]
fn passing_scenario_exits_with_0_and_prints_its_digest() {
    let output = raftworks(&["run", ONE_WRITE]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));

    let text = stdout(&output);
    assert!(text.starts_with("One write\nseed 3, "), "{text}");
    assert!(text.ends_with(", no violations\n"), "{text}");
    assert!(text.contains("\ndigest "), "{text}");
    assert!(!text.contains('\u{2717}'), "{text}");
}

#[test]
fn json_has_the_documented_fields() {
    let outcome = json(&["run", ONE_WRITE, "--json"]);
    assert_eq!(outcome["ok"], true);
    assert_eq!(outcome["seed"], 3);
    assert_eq!(outcome["time_us"], 2_000_000);
    assert_eq!(outcome["violations"], serde_json::json!([]));
    assert_eq!(outcome["digest"].as_str().map(str::len), Some(16));
    assert!(
        outcome["events"]
            .as_u64()
            .is_some_and(|events| events > 100)
    );
    assert_eq!(outcome["expectations"][0]["holds"], true);

    let servers = outcome["servers"].as_array().expect("servers");
    assert_eq!(servers.len(), 5);
    let leaders = servers.iter().filter(|server| server["role"] == "leader");
    assert_eq!(leaders.count(), 1);

    for server in servers {
        assert_eq!(server["up"], true);
        assert_eq!(server["state"]["x"], "7");
        assert_eq!(server["commit_index"], 2);
        assert_eq!(server["last_applied"], 2);

        let first = serde_json::json!({ "index": 1, "term": 1, "kind": "noop" });
        assert_eq!(server["log"][0], first);
        assert_eq!(server["log"][1]["kind"], "command");
        assert_eq!(server["term"], 1);
        assert!(server["voted_for"].is_u64());
    }
}

#[test]
fn a_gap_in_the_client_numbers_is_reported_with_the_next_number() {
    let text = "servers 3\nuntil 2s\nat 1s write x=1 to 1\nthen write x=2 to 3 from client 2\n";
    let path = file("second-client.raft", text.as_bytes());

    let text = stdout(&raftworks(&["run", &path]));
    assert!(
        text.contains("reason: client 1 must be used first"),
        "{text}"
    );
}

#[test]
fn reports_skipped_and_untriggered_steps() {
    let text = "servers 4\nmembers 1 2 3\nuntil 3s\n\nat 1s add voter 4\n\
                when fall-back crash 1\nthen restart 1\nat 2s crash 3\nat 2500ms crash 3\nat 4s heal\n";
    let path = file("in-vain.raft", text.as_bytes());

    let output = raftworks(&["run", &path]);
    assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
    let text = stdout(&output);
    let expected = [
        "\nINCONCLUSIVE: ",
        "a step of the scenario was never reached",
        "skipped at 1.000 s, line 5: add voter 4\n    reason: S4 must first catch up as a learner",
        "skipped at 2.500 s, line 9: crash 3\n    reason: the action would change nothing\n",
        "\nline 6 never triggered\n",
        "\nline 10 never triggered\n",
    ];
    for expected in expected {
        assert!(text.contains(expected), "{expected:?} in {text}");
    }

    let outcome = json(&["run", &path, "--json"]);
    assert_eq!(outcome["waiting"], serde_json::json!([6, 10]));
    assert_eq!(outcome["skipped"][0]["lines"], serde_json::json!([5]));
    assert_eq!(outcome["skipped"][1]["time_us"], 2_500_000);

    // A run without skipped steps prints neither message.
    let output = raftworks(&["run", ONE_WRITE]);
    let text = stdout(&output);
    assert!(
        !text.contains("skipped") && !text.contains("never triggered"),
        "{text}"
    );
}

#[test]
fn digest_is_determined_by_file_and_seed() {
    let file = scenario("leader-crash");
    let digest = |arguments: &[&str]| json(arguments)["digest"].clone();

    let own = digest(&["run", &file, "--json"]);
    assert_eq!(own, digest(&["run", &file, "--json"]));
    assert_eq!(own, digest(&["run", &file, "--json", "--seed", "11"]));
    assert_ne!(own, digest(&["run", &file, "--json", "--seed", "12"]));
    assert_ne!(own, digest(&["run", &file, "--json", "--until", "5s"]));
}

#[test]
fn failed_expectation_exits_with_1() {
    let file = file("wrong.raft", b"servers 3\nexpect term 9 by 1s\n");
    let output = raftworks(&["run", &file, "--until", "1.5s"]);
    assert_eq!(output.status.code(), Some(1));

    let text = stdout(&output);
    assert!(
        text.contains("\u{2717} line 2: expect term 9 by 1s"),
        "{text}"
    );
    assert!(text.contains(": S1: term "), "{text}");
}

/// Two logs share an entry but differ in the preceding one, which violates Log Matching.
#[test]
fn expected_violation_exits_with_0() {
    let unsound =
        "servers 3\nuntil 100ms\nrule match-previous off\nlog 1: 1 3\nlog 2: 2 3\nlog 3: term 3\n";
    let wanted = format!("{unsound}expect violates log-matching by 1ms\n");
    let path = file("unsound.raft", wanted.as_bytes());
    let output = raftworks(&["run", &path]);
    assert_eq!(output.status.code(), Some(0), "{}", stdout(&output));
    assert!(stdout(&output).contains("expected violation after event"));

    let path = file("unsound.raft", unsound.as_bytes());
    let output = raftworks(&["run", &path]);
    assert_eq!(output.status.code(), Some(1));
    assert!(stdout(&output).contains("\nviolation after event"));

    // The run also fails if an expected violation does not occur.
    let path = file(
        "sound.raft",
        b"servers 3\nuntil 1s\nexpect violates log-matching by 1s\n",
    );
    assert_eq!(raftworks(&["run", &path]).status.code(), Some(1));
}

#[test]
fn impossible_logs_are_invalid_input() {
    let path = file("impossible.raft", b"servers 3\nlog 1: 1 3\nlog 2: 2 3\n");
    let output = raftworks(&["run", &path]);
    assert_eq!(output.status.code(), Some(2));
    for part in [
        "error: impossible log\n",
        "impossible.raft:3:10\n",
        "help: S1 also has an entry of term 3 at index 2, but",
    ] {
        assert!(stderr(&output).contains(part), "{}", stderr(&output));
    }
}

#[test]
fn invalid_input_exits_with_2_and_reports_the_position() {
    let wrong = file("typo.raft", b"servers 3\nat 1s crsh leader\n");
    let output = raftworks(&["run", &wrong]);
    assert_eq!(output.status.code(), Some(2));
    let message = stderr(&output);
    assert!(message.contains("typo.raft:2:7\n"), "{message}");
    assert!(output.stdout.is_empty());

    let binary = file("binary.raft", b"\x89PNG");
    let large = file("large.raft", &vec![b'#'; 2_000_000]);
    for (path, expected) in [
        (binary.as_str(), "not UTF-8"),
        (large.as_str(), "limit of 1048576"),
        ("no-such-file.raft", "cannot read no-such-file.raft"),
    ] {
        let output = raftworks(&["run", path]);
        assert_eq!(output.status.code(), Some(2), "{path}");
        assert_stderr_contains(&output, expected);
    }

    let output = raftworks(&["run", &wrong, "--until", "soon"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("such as 150ms"));
}

#[test]
fn events_are_written_as_json_lines() {
    let path = file("events.jsonl", b"");
    let outcome = json(&[
        "run",
        &scenario("leader-crash"),
        "--json",
        "--events",
        &path,
    ]);

    let lines = json_lines(&path);
    assert_eq!(outcome["events"], lines.len());
    for (number, line) in lines.iter().enumerate() {
        assert_eq!(line["event"], number);
        assert!(line["time_us"].is_u64() && line["kind"].is_string());
    }

    let crash = lines.iter().find(|line| line["action"] == "crash old");
    assert_eq!(crash.expect("the crash")["author"], "scenario");
}

/// The JSON keys whose values are names of enum variants.
const ENUM_KEYS: [&str; 10] = [
    "author", "kind", "note", "effect", "role", "reason", "mode", "end", "outcome", "verdict",
];

/// Collects every JSON key and enum value that must be documented.
fn collect_names(value: &serde_json::Value, into: &mut BTreeSet<String>) {
    match value {
        serde_json::Value::Object(fields) => {
            for (name, value) in fields {
                into.insert(name.clone());
                // The keys of the state machine are user data.
                if name != "state" {
                    collect_names(value, into);
                }
                if ENUM_KEYS.contains(&name.as_str())
                    && let Some(variant) = value.as_str()
                {
                    into.insert(variant.to_owned());
                }
            }
        }
        serde_json::Value::Array(values) => {
            for value in values {
                collect_names(value, into);
            }
        }
        _ => {}
    }
}

#[test]
fn every_json_name_is_documented() {
    let mut found = BTreeSet::new();
    for name in scenarios() {
        let events = file(&format!("{name}.jsonl"), b"");
        let path = scenario(&name);
        let mut arguments = vec!["run", &path, "--json", "--events", &events];
        // Its remaining minutes would add no name.
        if name == "random-faults" {
            arguments.extend(["--until", "20s"]);
        }
        let outcome = json(&arguments);
        collect_names(&outcome, &mut found);
        for event in json_lines(&events) {
            collect_names(&event, &mut found);
        }
    }

    let wrong = file(
        "names.raft",
        b"servers 2\nrule match-previous off\nlog 1: 1 2\nlog 2: 2 2\nexpect term 99 by 1s\n",
    );
    let outcome = json(&["run", &wrong, "--json"]);
    assert_eq!(outcome["violations"][0]["property"], "Log Matching");
    assert_eq!(outcome["ok"], false);
    collect_names(&outcome, &mut found);

    let document = include_str!("../../../docs/json.md");
    assert!(found.len() > 50, "{found:?}");
    for name in found {
        assert!(
            document.contains(&format!("`{name}`")),
            "{name} is not in docs/json.md"
        );
    }
}

#[test]
fn events_include_captions_and_descriptions() {
    let path = file("said.jsonl", b"");
    raftworks(&["run", ONE_WRITE, "--events", &path]);

    let text = std::fs::read_to_string(&path).expect("the events");
    assert_eq!(text.matches("\"caption\":\"").count(), 2, "{text}");
    assert!(text.contains("starts an election in term 1: its election timeout expired"));
    assert!(!text.contains("Term("), "no debug output");
}

#[test]
fn refuses_to_overwrite_the_scenario_or_read_endless_input() {
    let precious = file("precious.raft", b"servers 3\n");
    let output = raftworks(&["run", &precious, "--events", &precious]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("refusing to overwrite"));
    assert_eq!(std::fs::read(&precious).expect("the file"), b"servers 3\n");

    if cfg!(unix) {
        let output = raftworks(&["run", "/dev/zero"]);
        assert_eq!(output.status.code(), Some(2));
        assert!(stderr(&output).contains("limit of 1048576 bytes"));
    }
}

/// The source line is truncated, control characters are replaced, and the marker stays aligned.
#[test]
fn error_truncates_and_sanitizes_the_source_line() {
    let long = format!("title \"{}\" \u{1b}[31m", "\u{fc}".repeat(400));
    let path = file("odd.raft", long.as_bytes());

    let message = stderr(&raftworks(&["run", &path]));
    let lines: Vec<&str> = message.lines().collect();
    assert!(lines[1].ends_with("odd.raft:1:410"), "{message}");
    assert!(!message.contains('\u{1b}'));
    assert!(lines[3].chars().count() <= 150, "{message}");

    let marker = lines[4].find('^').expect("a marker");
    assert_eq!(lines[3].chars().nth(marker), Some('\u{fffd}'), "{message}");
}

#[cfg(unix)]
#[test]
fn closed_pipe_does_not_panic() {
    let mut child = Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args(["run", &scenario("leader-crash"), "--json"])
        .stdout(std::process::Stdio::piped())
        .stderr(std::process::Stdio::piped())
        .spawn()
        .expect("the command runs");
    drop(child.stdout.take());

    let output = child.wait_with_output().expect("it ends");
    assert_eq!(output.status.code(), Some(0));
    assert_eq!(stderr(&output), "");
}

#[test]
fn explain_prints_an_outage_in_progress() {
    let text = "servers 5\nuntil 3s\n\nat 10ms timeout 1\nat 1s crash 1 3 4\nthen write x = 9\n";
    let path = file("told.raft", text.as_bytes());

    let output = stdout(&raftworks(&["run", "--explain", &path]));
    for part in [
        " at startup. There was still none at the end.",
        " The longest wait of a request was at least 2.000 s.\n",
        "1.000 s to the end (2.000 s so far): S1, S3 and S4 are down. Two of five voters are \
         running. An election needs three.\n",
        "Requests: 1 pending.\n",
        "There is no leader. S1, S3 and S4 are down.",
    ] {
        assert!(output.contains(part), "{part:?} in {output}");
    }

    let outcome = json(&["run", "--explain", "--json", &path]);
    let outage = &outcome["explanation"]["outages"][1];
    assert_eq!(outage["duration_us"], 2_000_000);
    assert!(outage["end_us"].is_null());
}

/// A failed write must not exit with 0, or a script could mistake an empty file for the result.
#[cfg(target_os = "linux")]
#[test]
fn output_that_cannot_be_written_is_an_error() {
    let path = scenario("leader-crash");
    for arguments in [
        &["run", &path][..],
        &["fmt", "--check", &path],
        &["fmt", "-"],
    ] {
        let full = std::fs::File::options().write(true).open("/dev/full");
        let output = Command::new(env!("CARGO_BIN_EXE_raftworks"))
            .args(arguments)
            .stdin(std::fs::File::open(&path).expect("the scenario"))
            .stdout(full.expect("a full disk"))
            .output()
            .expect("the command runs");

        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(
            stderr(&output).starts_with("error: cannot write"),
            "{}",
            stderr(&output)
        );
    }
}

#[test]
fn reads_a_scenario_from_stdin() {
    let text = "title \"From here\"\nservers 1\nuntil 1s\n";
    let output = raftworks_with_stdin(&["run", "-"], text);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(stdout(&output).starts_with("From here\n"));
}

#[test]
fn empty_scenario_file_is_an_error() {
    for text in ["", "\n  \n", "# nothing yet\n"] {
        let path = file("empty.raft", text.as_bytes());
        for command in ["run", "fuzz"] {
            let output = raftworks(&[command, &path]);
            assert_eq!(output.status.code(), Some(2));
            assert_stderr_contains(&output, "contains no scenario");
        }
    }
}

#[test]
fn recording_is_not_mistaken_for_a_scenario() {
    let path = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../docs/recordings/noraft-0.4.0.raftrec"
    );
    for command in ["run", "link"] {
        let output = raftworks(&[command, path]);
        assert_eq!(output.status.code(), Some(2));
        assert!(stderr(&output).contains("is a recording"), "{command}");
    }
}

/// The quorum that `settle` heals must recover, under both `run` and `fuzz`.
#[test]
fn healed_quorum_that_does_not_recover_fails() {
    let text = "servers 3\nrule timer-after-append off\nuntil 30s\nat 1s settle\n";
    let path = file("no-calm.raft", text.as_bytes());

    let output = raftworks(&["run", &path]);
    assert_eq!(output.status.code(), Some(1));
    assert_stdout_contains(&output, "\u{2717} Liveness: servers");

    let output = raftworks(&["fuzz", &path, "--seeds", "0..2"]);
    assert_eq!(output.status.code(), Some(1));
}

#[test]
fn member_that_keeps_lagging_is_named() {
    let text = "servers 3\nuntil 10s\noption pre-vote on\noption batch 4\noption window 2\n\
                client every 10ms outstanding 8\nat 10ms timeout 1\nat 500ms crash 3\n\
                at 4s set 1 -> 3 latency 40ms\nthen restart 3\n";
    let path = file("lagging.raft", text.as_bytes());

    let output = stdout(&raftworks(&["run", &path, "--explain"]));
    assert!(output.contains("S3 lacks committed"), "{output}");
}

#[test]
fn compares_an_application_with_crdts() {
    // Snapshots replace the entries from which the Raft side is computed.
    for options in ["", "option snapshots 2\n"] {
        let text = [include_str!("../../../scenarios/crdt/bank.raft"), options].concat();
        let run = json(&["run", &file("bank.raft", text.as_bytes()), "--json"]);

        let bank = &run["crdt"];
        assert_eq!(bank["raft"]["digest"], run["digest"]);
        assert_eq!(bank["raft"]["final_value"], 20);
        assert_eq!(bank["crdt"]["final_value"], -60);
        assert_eq!(bank["crdt"]["conflicts"][0]["client"], 2);
        assert_eq!(bank["sides"][0]["raft"]["rejected"], 1);
        assert_eq!(bank["sides"][1]["raft"]["accepted"], 1);
        assert_eq!(bank["sides"][0]["crdt"]["accepted"], 1);
    }
}

#[test]
fn every_attack_runs_by_name() {
    for threat in THREATS {
        let output = raftworks(&["run", threat.name()]);
        let is_unsafe = threat.outcome(Protection::Off) == AttackOutcome::Unsafe;
        assert_eq!(output.status.code(), Some(is_unsafe.into()), "{threat:?}");
    }
}

#[test]
fn summarizes_an_attack() {
    let text = "servers 3\nclient pause 50ms\noption protection mac\nuntil 2s\n\n\
                when leader tap all -> all\nthen after 100ms forge timeout-now from 1 to 2\n";
    let scenario = file("tapped.raft", text.as_bytes());

    let out = stdout(&raftworks(&["run", &scenario]));
    assert!(
        out.contains("\nan eavesdropper read ") && out.contains("; 0 stayed encrypted\n"),
        "{out}"
    );
    assert!(out.contains("\n1 message rejected as forged\n"), "{out}");

    let attack = &json(&["run", &scenario, "--json"])["attack"];
    assert!(
        attack["commands_read"].as_u64() > Some(0) && attack["forged"] == 1,
        "{attack}"
    );
}

#[test]
fn a_challenge_needs_a_goal() {
    let output = raftworks_with_stdin(&["run", "-"], "solution crash 1");
    assert!(stdout(&output).contains("FAILED: A challenge needs"));
}

#[test]
fn a_challenge_is_checked_against_its_solution() {
    let challenge = "election-timeout 10min..11min\ngoal \"Elect S2.\" leader 2\nmoves election\n";
    for (lines, code, expected) in [
        ("par 1\nsolution campaign 2", 0, "solved in 1 move"),
        ("par 2\nsolution campaign 2", 1, "The par is 2, but"),
        ("solution campaign 3", 1, "not meet this goal: Elect S2."),
        ("solution crash 3", 1, "not permitted: crash 3"),
        ("lost \"No.\" term 1\nsolution campaign 2", 1, "losing"),
        ("lost \"No.\" not leader", 1, "before the first move"),
        (
            "heartbeat 1ms\nlatency 1ms\ndisk 0ms\nsolution campaign 3",
            1,
            "the goals after",
        ),
        ("when leader crash leader", 1, "because line 4 does not"),
        ("at 40s crash 1", 1, "because line 4 does not"),
        ("goal \"\" leaders 9", 2, "a number from 1 to 5"),
        ("goal \"\" replaced 0 term 1", 2, "an index of at least 1"),
    ] {
        let output = raftworks_with_stdin(&["run", "-"], &[challenge, lines].concat());
        let text = stdout(&output) + &stderr(&output);
        assert_eq!(output.status.code(), Some(code), "{text}");
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn write_that_replaces_a_lost_entry_is_not_called_unapplied() {
    let loss = "servers 3\nuntil 5s\nat 10ms timeout 1\nat 500ms isolate 3\n\
                at 600ms write x=1 to 1\nat 700ms write x=2 to 1\n\
                at 1s crash 1 2\nthen wipe 2\nthen restart 2\nthen heal\nat 3s write x=9 to 3\n";

    // With a busy client, more entries differ than the checker lists as violations.
    for client in ["", "client every 10ms outstanding 8\n"] {
        let output = raftworks_with_stdin(&["run", "-"], &[client, loss].concat());
        assert_stdout_contains(&output, "State Machine Safety");

        let text = stdout(&output);
        assert!(!text.contains("never applied"), "{text}");
    }
}

#[test]
fn write_answered_after_a_forced_loss_is_not_called_unapplied() {
    let loss = "servers 3\nuntil 5s\nat 10ms timeout 1\nat 500ms isolate 3\n\
                at 600ms write x=1 to 1 from client 1\n\
                when apply 2 by 1 delay response 1 from 1 to client 1 by 2s\n\
                at 1s crash 1 2\nthen force members 3 on 3\n";

    // The history stops being linearizable only when a read misses the lost write.
    for (read, is_missed) in [("", false), ("at 4s read x to 3\n", true)] {
        let output = raftworks_with_stdin(&["run", "-"], &[loss, read].concat());
        assert_stdout_contains(&output, "committed data was lost");

        let text = stdout(&output);
        assert!(!text.contains("never applied"), "{text}");
        assert_eq!(text.contains("Linearizability"), is_missed, "{text}");
    }
}

#[test]
fn result_from_a_discarded_entry_is_not_compared_with_that_of_its_retry() {
    // S3 lacks x=1, so the retry has another result. The response from S1 arrives first.
    for request in ["cas x 1 2", "read x log"] {
        let scenario = format!(
            "servers 3\nuntil 6s\nat 10ms timeout 1\nat 500ms isolate 3\n\
             at 550ms write x=1 to 1\nat 600ms {request} to 1\n\
             when apply 3 by 1 delay response 2 from 1 to client 0 by 767ms\n\
             at 700ms crash 1 2\nthen force members 3 on 3\n"
        );
        let output = raftworks_with_stdin(&["run", "-"], &scenario);
        assert_stdout_contains(&output, "committed data was lost");

        let text = stdout(&output);
        assert!(!text.contains("Exactly-Once"), "{text}");
    }
}

#[test]
fn old_majority_that_outlives_a_forced_loss_does_not_violate_exactly_once() {
    // S1 and S2 still have x=1, and apply the last request beyond the discarded entries.
    for writes_at_ms in [560, 1_700] {
        let scenario = format!(
            "servers 3\nuntil 3s\nat 10ms timeout 1\nat 500ms isolate 3\n\
             at 550ms write x=1 to 1\nat 700ms force members 3 on 3\n\
             at {writes_at_ms}ms write y=1 to 1\nthen write y=2 to 1\nthen write y=3 to 1\n\
             at 2s cas x 1 2 to 1\n"
        );
        let output = raftworks_with_stdin(&["run", "-"], &scenario);
        assert_stdout_contains(&output, "committed data was lost");
        assert_stdout_contains(&output, "x=2 y=3");

        let text = stdout(&output);
        assert!(!text.contains("Exactly-Once"), "{text}");
        assert!(!text.contains("Linearizability"), "{text}");
    }
}

#[test]
fn server_table_abridges_a_large_state() {
    let many_keys = "servers 3\nuntil 3s\nclient pause 1ms keys 100\n";
    let text = stdout(&raftworks_with_stdin(&["run", "-"], many_keys));

    assert_eq!(text.matches(" keys not shown)\n").count(), 3, "{text}");
    assert!(text.lines().all(|line| line.len() < 140), "{text}");
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_run_with_too_many_events_ends_with_an_error() {
        let path = file(
            "endless.raft",
            b"servers 1\nuntil 60min\nat 0s every 1us heal\n",
        );

        let output = raftworks(&["run", &path]);
        assert_eq!(output.status.code(), Some(2), "{}", stdout(&output));
        assert_stderr_contains(&output, "limit of 5000000 events");
    }
}
