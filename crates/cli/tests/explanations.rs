//! Tests the report of `raftworks run --explain`.

use serde_json::Value;

use crate::common::{raftworks_with_stdin, stdout};

/// Explains the scenario whose lines are separated by `;`.
fn explain(scenario: &str) -> String {
    let arguments = ["run", "-", "--explain"];
    stdout(&raftworks_with_stdin(
        &arguments,
        &scenario.replace("; ", "\n"),
    ))
}

/// Returns the JSON form of [`explain`].
fn explain_json(scenario: &str) -> Value {
    let arguments = ["run", "-", "--explain", "--json"];
    let output = raftworks_with_stdin(&arguments, &scenario.replace("; ", "\n"));
    serde_json::from_str(&stdout(&output)).unwrap()
}

#[track_caller]
fn assert_says(output: &str, phrases: &[&str]) {
    for phrase in phrases {
        assert!(output.contains(phrase), "no “{phrase}” in:\n{output}");
    }
}

#[test]
fn lost_replies_are_an_outage() {
    let output = explain(
        "servers 3; until 6s; client pause 50ms; at 10ms timeout 1; at 1s set 2 3 -> 1 loss 100%",
    );
    let phrases = [
        "Every message from S2 and S3 to S1 is lost.",
        "Nothing has been committed for at least 5.0 s.",
        "1.000 s to the end (5.000 s so far)",
        "One of three voters is available to S1. A commit needs two.",
    ];
    assert_says(&output, &phrases);
}

#[test]
fn wiped_disks_are_named_before_the_steps_of_a_violation() {
    let output = explain(
        "servers 3; until 3s; at 10ms timeout 1; at 500ms write x=1; at 1s wipe 2 3; \
         at 1100ms crash 1; at 1200ms restart 2 3",
    );
    let wiped = "Violations\n  Broken assumption: The disks of S2 and S3 were wiped.";
    assert_says(&output, &[wiped]);
    assert_says(&output, &[" s  Violation after event "]);
}

#[test]
fn each_violation_is_stated_once() {
    let scenario = include_str!("../../../scenarios/forgotten-vote.raft");
    let output = stdout(&raftworks_with_stdin(&["run", "-", "--explain"], scenario));
    for phrase in ["One Vote per Term", "Election Safety", " voted for "] {
        assert_eq!(output.matches(phrase).count(), 1, "{phrase} in {output}");
    }
    assert_says(&output, &[" s  Expected violation after event "]);
}

#[test]
fn outage_without_a_fault_states_only_what_was_observed() {
    let output = explain("servers 3; until 10s; latency 400ms..450ms");
    let phrases = [
        "Writes were unavailable for the whole run of 10.000 s.",
        "0.000 s to the end (10.000 s so far): No fault is active.",
        "S1, S2 and S3 started ",
        " elections, the last at 9.",
        "All three voters are running. An election needs two.",
    ];
    assert_says(&output, &phrases);
}

#[test]
fn learner_is_told_apart_from_the_voters() {
    let output = explain(
        "servers 4; members 1 2 3 learners 4; until 3s; at 1s crash voters; \
         at 1100ms cas lock nothing mine",
    );
    assert_says(
        &output,
        &[
            "None of the three voters is running.",
            "none answered; 1 pending.",
        ],
    );
}

#[test]
fn each_kind_of_fault_is_listed() {
    for (steps, fault) in [
        (
            "at 1s set all -> all loss 95%",
            "Some messages between all members are lost.",
        ),
        ("at 1s disk all latency 5s", "have slow disks."),
        ("at 1s disk 2 3 full", "S2 and S3 have full disks."),
        ("option limit log-entries 10", "S1 has a full log."),
        (
            "at 1s flap all -> all every 100ms up 1%",
            "is intermittent.",
        ),
        (
            "server 2 campaign off; server 3 campaign off; at 1s crash 1",
            "S2 and S3 are not allowed to campaign.",
        ),
        (
            "at 0s switch server 1 campaign off; server 2 campaign off; server 3 campaign off",
            "S1, S2 and S3 are not allowed to campaign.",
        ),
        (
            "at 3900ms crash 2; at 3900ms transfer 2",
            "Writes are blocked while S1 transfers leadership to S2.",
        ),
    ] {
        let cluster = "servers 3; until 4s; client pause 50ms; at 10ms timeout 1";
        assert_says(&explain(&format!("{cluster}; {steps}")), &[fault]);
    }
}

#[test]
fn values_that_are_out_of_date_do_not_agree() {
    let output = explain(
        "servers 3; until 3s; option pre-vote on; at 10ms timeout 1; at 1s write x=1; \
         at 1025ms isolate 3",
    );
    let line = "Logs and values: no conflicts; S3 has not applied all committed entries yet";
    assert_says(&output, &[line]);
}

#[test]
fn outage_is_reported_although_a_server_still_leads() {
    for (fault, repair, sentence) in [
        ("partition 1 | 2 | 3", "heal", "S1, S2 and S3 are isolated."),
        ("cut 2 3 -> 1", "heal", "S2 and S3 cannot reach S1."),
        (
            "crash 2 3",
            "restart down",
            "S2 and S3 are down. S1 leads without a quorum.",
        ),
        ("disk 1 stuck", "disk 1 ok", "S1 has a stuck disk."),
        ("disk 1 full", "disk 1 ok", "S1 has a full disk."),
        ("pause 1 2", "resume all", "S1 and S2 are paused."),
    ] {
        for load in ["", "client pause 50ms; "] {
            let output = explain(&format!(
                "servers 3; until 6s; {load}at 1ms timeout 1; at 1s {fault}; at 5s {repair}"
            ));
            assert_says(
                &output,
                &[
                    "\nWrites were unavailable for 4.",
                    "\n  1.000 s to 5.",
                    sentence,
                ],
            );
        }
    }
}

#[test]
fn downtime_does_not_exceed_the_latency_of_the_only_write() {
    for disks in ["leader", "followers", "all"] {
        let report = &explain_json(&format!(
            "servers 5; seed 3; until 3s; at 662ms disk {disks} latency 800ms; \
             then write x=4 to leader"
        ))["explanation"];
        let [_startup, outage] = &report["outages"].as_array().unwrap()[..] else {
            panic!("{report}");
        };
        let latency_us = report["requests"]["slowest_us"].as_u64().unwrap();
        let downtime_us = outage["duration_us"].as_u64().unwrap();
        assert!((750_000..=latency_us).contains(&downtime_us), "{report}");
    }
}

#[test]
fn faults_that_change_during_an_outage_have_their_times() {
    let output = explain(
        "servers 3; until 5s; at 1ms timeout 1; at 1s disk 1 full; at 2s crash 3; at 3s restart 3; \
         at 4s disk 1 ok",
    );
    let lines = [
        "    1.000 s  S1 has a full disk.",
        "    2.000 s  S3 is down. S1 has a full disk.",
        "    3.000 s  S1 has a full disk.",
        "    4.000 s  No fault is active.",
    ];
    assert_says(&output, &lines);
}

#[test]
fn lost_entries_are_stated_before_the_leader_notices() {
    let output = explain("servers 3; until 3s; at 1ms timeout 1; at 1s wipe 2 3; then restart 2 3");
    let outage = "1.000 s to the end (2.000 s so far): S2 and S3 have lost entries";
    assert_says(&output, &[outage]);
}

#[test]
fn a_write_that_completes_ends_an_outage() {
    // The write that is in flight at 1 s is committed 400 ms later, and no other after it.
    let output =
        explain("servers 3; until 4s; client pause 30ms; at 1s set all -> all latency 400ms");
    assert_says(&output, &["1.000 s to 1.406 s", "1.406 s to the end"]);
}

#[test]
fn healed_partition_states_no_missing_quorum() {
    let output =
        explain("servers 3; until 3s; at 1ms timeout 1; at 1s partition 1 | 2 | 3; at 2s heal");
    let phrases = [
        "are isolated. S1 leads without a quorum.",
        "2.000 s  No fault is active.\n",
    ];
    assert_says(&output, &phrases);
}

#[test]
fn printed_length_is_the_difference_between_the_printed_times() {
    let output = explain("servers 3; until 2s; at 1500900us crash all");
    let phrases = [
        "unavailable for 500 ms,",
        "1.500 s to the end (500 ms so far)",
    ];
    assert_says(&output, &phrases);
}

#[test]
fn tolerated_faults_are_no_downtime() {
    let output =
        explain("servers 3; until 2s; at 1ms timeout 1; at 1s crash 3; then write x=1 to 1");
    let phrases = [
        " ms, with no outage after that.",
        "0.001 s  S1 started 1 election.\n",
        "S1 became leader of term 1.\n",
        "Logs and values: agree; S3 is not running and was not compared.",
        "Requests: 1 answered, the slowest in ",
    ];
    assert_says(&output, &phrases);
}

#[test]
fn each_tenure_says_how_it_ended() {
    for (steps, phrase) in [
        ("at 1s crash 1; then restart 1", "At 1.000 s, S1 crashed."),
        (
            "at 1s remove 1",
            "S1 stepped down: it was no longer a voter.",
        ),
        (
            "at 1s campaign 2",
            "S1 was deposed by a higher term from S2.",
        ),
        (
            "option check-quorum on; at 1s isolate 1",
            "S1 stepped down: it did not hear from a quorum.",
        ),
    ] {
        let output = explain(&format!(
            "servers 3; until 2s; option pre-vote on; at 1ms timeout 1; {steps}"
        ));
        assert_says(&output, &[phrase, " and 1 election, the last at "]);
    }
}

#[test]
fn election_loop_is_abridged() {
    let output =
        explain("servers 3; until 8s; client pause 50ms; at 1ms timeout 1; at 1s cut 1 2 -> 3");
    assert_says(
        &output,
        &[" outages, and for ", " more lines; --json has them all)"],
    );
}

#[test]
fn table_names_paused_servers_learners_and_non_members() {
    let output =
        explain("servers 5; members 1 2 3 learners 4; until 2s; at 1ms timeout 1; at 1s pause 1");
    assert_says(
        &output,
        &[
            "\n1       paused ",
            "\n4       learner ",
            "\n5       non-member ",
        ],
    );
}
