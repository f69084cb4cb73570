//! Tests that `raftworks run --explain --reports` tells the truth about incidents in which it
//! once did not.

use crate::common::{raftworks, raftworks_with_stdin, stdout};

/// Explains the scenario whose lines are separated by `;`.
fn explain(scenario: &str) -> String {
    let arguments = ["run", "-", "--explain", "--reports"];
    stdout(&raftworks_with_stdin(
        &arguments,
        &scenario.replace("; ", "\n"),
    ))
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
        "writes unavailable for 5000 ms; still unavailable at the end",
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
    let wiped = "Steps of the violation\n  Broken assumption: The disks of S2 and S3 were wiped.";
    assert_says(&output, &[wiped]);
    assert_says(&output, &["no longer holds after this step."]);
}

#[test]
fn violation_is_blamed_on_the_action_that_caused_it() {
    let output = explain(
        "servers 3; until 4s; at 10ms timeout 1; at 500ms isolate 3; at 600ms write x=1 to 1; \
         at 1s crash 1 2; at 2s force members 3 on 3",
    );
    let report = |title: &str| {
        let mut reports = output.split("\n\n");
        reports.find(|report| report.starts_with(title)).unwrap()
    };
    assert!(
        report("1000 ms: crash").ends_with("no violations"),
        "{output}"
    );
    assert!(
        !report("2000 ms: force").ends_with("no violations"),
        "{output}"
    );
}

#[test]
fn outage_without_a_fault_states_only_what_was_observed() {
    let output = explain("servers 3; until 10s; latency 400ms..450ms");
    let phrases = [
        "The cluster had no leader from 0.000 s to the end: ",
        " votes arrived after their election had ended.",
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
            "lock = mine if unset",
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
    let line = "at 3000 ms: S3 has not applied all committed entries yet";
    assert_says(&output, &[line]);
}

#[test]
fn faults_are_listed_as_facts() {
    let output = explain(
        "servers 5; until 2s; option pre-vote on; at 10ms timeout 1; at 500ms crash 3; \
         at 1s disk 4 full; at 1200ms write x=1; at 1500ms slow 5 1ms",
    );
    let faults = "Faults\n  0.010 s  timeout 1\n  0.500 s  crash 3\n  1.000 s  disk 4 full\n  \
                  1.500 s  slow 5 1ms\n\n";
    assert_says(&output, &[faults]);
}

#[test]
fn election_loop_is_one_finding() {
    let output = explain(
        "servers 3; until 8s; client pause 50ms; server 3 election-timeout 60ms..80ms; \
         at 1ms timeout 1; at 1s cut 1 2 -> 3",
    );
    let phrases = [
        "  1. S3 missed heartbeats, raised its term and deposed the leader ",
        "Enable PreVote on all members.",
    ];
    assert_says(&output, &phrases);
    assert!(!output.contains("\n  2. "), "{output}");
}

#[test]
fn scenarios_of_findings_have_those_findings() {
    for (scenario, headline) in [
        ("election-loop", ": S3 missed heartbeats, raised its term"),
        ("forgotten-vote", "The run violated "),
        ("majority-down", " did not hear from a majority"),
        ("slow-disk", ": the disk of S2 took 2.0 s"),
        (
            "slow-network",
            " votes arrived after their election had ended",
        ),
        ("stalled-leader", ": S1 stalled for 800 ms"),
    ] {
        let path = format!(
            "{}/../../scenarios/{scenario}.raft",
            env!("CARGO_MANIFEST_DIR")
        );
        let output = stdout(&raftworks(&["run", &path, "--explain"]));
        assert_says(output.lines().nth(3).expect("a headline"), &[headline]);
        // The scenario caused the faults, so there is no host to examine.
        assert!(!output.contains("Find out why"), "{output}");
    }
}
