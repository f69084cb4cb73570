//! Tests the report of `raftworks run --explain`.

use serde_json::Value;

use crate::common::{raftworks_with_stdin, stdout};

/// The start of the headline of a run whose only outage is at startup.
const ALWAYS_WORKING: &str = "There was a working leader at all times after the first ";

/// The timers and options of etcd, with S1 as the first leader.
const ETCD: &str = "election-timeout 1s..2s; heartbeat 100ms; latency 1ms; option pre-vote on; \
                    option check-quorum on; option stickiness on; at 1ms campaign 1";

/// Explains the scenario whose lines are separated by `;`.
fn explain(scenario: &str) -> String {
    let text = scenario.replace("; ", "\n");
    stdout(&raftworks_with_stdin(&["run", "-", "--explain"], &text))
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
        "The longest wait of a request was at least ",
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
        "There was no working leader for the whole run of 10.000 s.",
        "0.000 s to the end (10.000 s so far)\n",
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
            "Requests: 1 pending.",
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
fn a_report_after_a_violation_assumes_no_single_history() {
    let report = |rule: &str| {
        let file = format!(
            "{}/../../scenarios/rules/{rule}.raft",
            env!("CARGO_MANIFEST_DIR")
        );
        stdout(&raftworks_with_stdin(&["run", &file, "--explain"], ""))
    };

    // S4 and S5 are voters in a configuration that they have committed.
    for rule in ["one-change", "leave-committed"] {
        let output = report(rule);
        let rows = output.lines().map(str::trim_start);
        let rows: Vec<&str> = rows
            .filter(|row| row.starts_with("4  ") || row.starts_with("5  "))
            .collect();
        assert_eq!(rows.len(), 2, "{output}");
        assert!(!rows.concat().contains("non-member"), "{output}");
    }

    // The others have committed the configuration that adds S4, which has not heard of it.
    let output = explain(
        "servers 4; members 1 2 3; until 3s; option catch-up off; at 10ms campaign 1; \
         at 400ms isolate 4; at 500ms add voter 4; at 800ms wipe 2; at 900ms restart 2; \
         at 901ms campaign 2",
    );
    assert_says(&output, &["FAILED"]);
    assert!(!output.contains("non-member"), "{output}");

    // Two servers have different entries of the same index and term.
    let output = report("leader-appends");
    assert_says(&output, &["Logs and values: "]);
    assert!(
        !output.contains("no conflicts") && !output.contains("values: agree"),
        "{output}"
    );
}

#[test]
fn an_outage_counts_the_voters_again_when_a_configuration_arrives() {
    let output = explain(
        "servers 5; members 1 2 3 4 learners 5; option catch-up off; until 2s; \
         at 10ms campaign 1; at 400ms crash 4; at 500ms add voter 5; at 503ms crash 1",
    );
    let lines = [
        "0.503 s  S1 and S4 are down. Two of four voters are running.",
        "0.509 s  S1 and S4 are down.\n",
    ];
    assert_says(&output, &lines);
}

#[test]
fn an_outage_gets_another_line_when_an_obstacle_is_gone() {
    let outage = "servers 3; until 4s; at 10ms campaign 1; at 1s crash 2 3";
    for (text, line) in [
        (
            format!("option check-quorum on; {outage}"),
            "1.331 s  S2 and S3 are down. One of three voters is running.",
        ),
        (
            format!("{outage}; at 1010ms remove 3"),
            "1.010 s  S2 and S3 are down. S1 leads without a quorum. One of two voters",
        ),
    ] {
        assert_says(&explain(&text), &[line]);
    }
}

#[test]
fn an_obstacle_that_goes_just_before_its_outage_gets_no_line() {
    let output = explain("servers 3; until 2s; at 10ms campaign 1; at 1s transfer 2");
    assert_says(&output, &["\n  1.000 s to 1.0", "ms): Writes are blocked"]);
}

#[test]
fn without_the_no_op_an_inherited_entry_waits_for_a_write() {
    let exam = "servers 3; until 1s; log 1: 1; log 2: 1; log 3: 1; at 0s clock all rate 0%; \
                at 0s campaign 2; expect never commit 1 from 0s to 1s";
    assert_says(&explain(exam), &["FAILED"]);
    assert_says(&explain(&format!("rule noop off; {exam}")), &["PASSED"]);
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
                    "\nThere was no working leader for 4.",
                    "\n  1.000 s to 5.",
                    sentence,
                ],
            );
        }
    }
}

#[test]
fn slow_cluster_has_long_waits_and_no_outage() {
    for (steps, expected_ms) in [
        (
            "client pause 50ms timeout 2s; at 1s disk all latency 400ms",
            400..500,
        ),
        (
            "seed 2; at 500ms load on; at 1s switch apply 3s",
            9_000..10_100,
        ),
        (
            "client pause 50ms; option limit log-entries 5",
            10_000..11_000,
        ),
        (
            "client pause 50ms; at 1s set 2 3 -> 1 loss 95%",
            500..10_100,
        ),
        (
            "client pause 50ms; at 1s flap 2 3 -> 1 every 1s up 10%",
            800..2_100,
        ),
    ] {
        let scenario = format!("servers 3; until 11s; at 1ms timeout 1; {steps}");
        let report = &explain_json(&scenario)["explanation"];
        let headline = report["headline"].as_str().unwrap();
        assert_says(headline, &[ALWAYS_WORKING, "The longest wait"]);

        let wait_ms = report["requests"]["longest_wait_us"].as_u64().unwrap() / 1_000;
        assert!(expected_ms.contains(&wait_ms), "{steps}: {headline}");
    }
}

#[test]
fn stall_below_the_election_timeout_is_in_the_headline() {
    let output = explain(&format!(
        "servers 3; until 8s; client pause 50ms timeout 5s; {ETCD}; \
         at 2s disk all latency 1800ms; at 2100ms disk all latency 1ms"
    ));
    assert_says(
        &output,
        &[ALWAYS_WORKING, ". The longest wait of a request was 1.8"],
    );
}

#[test]
fn wait_lasts_until_the_client_gives_up_or_the_run_ends() {
    let idle = "servers 3; until 5s; at 1s crash all";
    assert!(!explain(idle).contains("wait"));

    let pending = explain(&format!("{idle}; at 2s write x=1"));
    assert_says(
        &pending,
        &["request was at least 3.000 s.", "Requests: 1 pending."],
    );

    let abandoned = explain(&format!("{idle}; at 2s write x=1; at 2500ms abandon"));
    assert_says(
        &abandoned,
        &[
            "request was 500 ms. 1 request was given up.",
            "Requests: 1 given up.",
        ],
    );
}

#[test]
fn removing_crashed_servers_is_not_reported_as_a_repair() {
    let output = explain(&format!(
        "servers 5; until 12s; client pause 50ms; {ETCD}; at 2s crash 1 2 3; \
         at 7s force members 4 5 on newest"
    ));
    assert_says(&output, &["    2.000 s  S1, S2 and S3 are down."]);
    assert_says(
        &output,
        &["7.000 s  These faults no longer affect any member."],
    );
}

#[test]
fn snapshot_is_mentioned_once_it_has_been_transferred() {
    let compacted = "servers 3; until 3s; at 1ms timeout 1; at 500ms crash 3; then write x=1; \
                     then write x=2; at 1s snapshot 1";
    assert!(!explain(compacted).contains("Snapshot transfers"));

    let output = explain(&format!("{compacted}; at 2s restart 3"));
    assert_says(
        &output,
        &[
            "Snapshot transfers\n  2.",
            " s  S3 installed a snapshot up to entry 3.\n\n",
        ],
    );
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
fn healed_partition_states_no_missing_quorum() {
    let output =
        explain("servers 3; until 3s; at 1ms timeout 1; at 1s partition 1 | 2 | 3; at 2s heal");
    assert_says(
        &output,
        &["1.000 s  S1, S2 and S3 are isolated. S1 leads without a quorum."],
    );
    assert_says(
        &output,
        &["2.000 s  These faults no longer affect any member."],
    );
}

#[test]
fn printed_length_is_the_difference_between_the_printed_times() {
    let output = explain("servers 3; until 2s; at 1500900us crash all");
    let phrases = [
        "no working leader for 500 ms,",
        "1.500 s to the end (500 ms so far)",
    ];
    assert_says(&output, &phrases);
}

#[test]
fn tolerated_faults_are_no_downtime() {
    let output =
        explain("servers 3; until 2s; at 1ms timeout 1; at 1s crash 3; then write x=1 to 1");
    let phrases = [
        ALWAYS_WORKING,
        "0.001 s  S1 started 1 election.\n",
        "S1 became leader of term 1.\n",
        "Logs and values: agree; S3 is not running and was not compared.",
        "Requests: 1 answered.",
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
        &[" periods, and for ", " more lines; --json has them all)"],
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

#[test]
fn headline_counts_the_requests_that_were_given_up() {
    let healthy = "servers 3; until 10s; at 1ms campaign 1; client pause 50ms retry off";
    assert!(!explain(healthy).contains("given up"));

    let output = explain(&format!("{healthy}; at 1s disk all latency 1min"));
    assert_says(
        &output,
        &[ALWAYS_WORKING, " ms. 19 requests were given up.\n"],
    );
}

#[test]
fn the_longest_wait_has_its_time_its_client_and_the_faults_of_that_time() {
    let scenario = "servers 3; until 6s; client pause 100ms; client near 2 pause 100ms; \
                    at 10ms timeout 1; at 1s cut 2 -> 1; at 4s heal";
    let wait = &explain_json(scenario)["explanation"]["requests"]["longest_wait"];
    let [start_us, end_us] = ["start_us", "end_us"].map(|key| wait[key].as_u64().unwrap());
    assert!(
        (900_000..1_200_000).contains(&start_us) && end_us > 4_000_000,
        "{wait}"
    );
    assert_eq!(wait["client"], 2);

    let fault = wait["conditions"][0]["faults"][0].as_str().unwrap();
    assert_says(fault, &["S2", "S1"]);
    let period = format!(
        "Longest wait\n  1.{:03} s to 4.",
        start_us % 1_000_000 / 1_000
    );
    assert_says(
        &explain(scenario),
        &[ALWAYS_WORKING, &period, " s, client 2:", fault],
    );

    let pending = explain("servers 3; until 3s; at 1s crash all; at 2s write x=1");
    assert_says(
        &pending,
        &["Longest wait\n  2.000 s to the end, client 0: "],
    );
}

/// Returns the start of the longest wait and the end of the first outage, in microseconds.
fn wait_and_startup_us(scenario: &str) -> (u64, Option<u64>) {
    let report = &explain_json(scenario)["explanation"];
    let start_us = report["requests"]["longest_wait"]["start_us"].as_u64();
    (start_us.unwrap(), report["outages"][0]["end_us"].as_u64())
}

#[test]
fn the_wait_for_the_first_leader_does_not_hide_an_incident() {
    // A long request timeout also delays the retry after the first election.
    for client in ["pause 50ms", "pause 50ms timeout 8s", "every 100ms"] {
        let (start_us, _) = wait_and_startup_us(&format!(
            "servers 3; until 12s; election-timeout 1s..2s; heartbeat 100ms; client {client}; \
             at 6s disk followers latency 1s; at 6500ms disk followers ok"
        ));
        assert!(
            (5_900_000..6_500_000).contains(&start_us),
            "{client}: {start_us}"
        );
    }
}

#[test]
fn the_wait_for_the_first_leader_is_reported_if_there_is_no_other() {
    let (start_us, startup_us) = wait_and_startup_us("servers 3; until 3s; at 10ms write x=1");
    assert!(start_us == 10_000 && startup_us > Some(100_000));

    let leaderless = "servers 3; until 3s; at 0s crash 1 2; at 10ms write x=1";
    assert_eq!(wait_and_startup_us(leaderless), (10_000, None));
}

#[test]
fn a_request_that_is_stuck_since_startup_waits_from_the_first_leader_on() {
    let (start_us, startup_us) = wait_and_startup_us(
        "servers 3; until 3s; client pause 50ms; client near 3 pause 10ms; at 0s isolate 3",
    );
    assert_eq!(Some(start_us), startup_us);
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_long_run_keeps_its_early_longest_wait() {
        let output = explain(
            "servers 3; until 240s; client every 2ms outstanding 64; at 1ms campaign 1; \
             at 2s disk all latency 3s; at 2100ms disk all latency 1ms",
        );
        assert_says(
            &output,
            &[
                "The longest wait of a request was 3.",
                "Longest wait\n  2.0",
                "Requests: 118",
            ],
        );
    }
}
