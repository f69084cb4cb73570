//! Table-driven tests of the status caption, and of its button that undoes a fault.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::Time;
use raftworks_view::explain::health_check::health_note;
use raftworks_view::explain::status::{self, Claim, ClusterStatus};

/// Runs the scenario in `text` up to `at_us`.
fn run_of(text: &str, at_us: u64) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
    run.seek_time(Time(at_us));
    run
}

fn cluster_status(run: &Run) -> ClusterStatus {
    status::cluster_status(run.world())
}

/// Scenario with `;` between lines, time in milliseconds, expected headline, expected details,
/// and expected label of the button.
type Case = (
    &'static str,
    u64,
    &'static str,
    &'static str,
    Option<&'static str>,
);

const CASES: &[Case] = &[
    // Clusters without faults.
    (
        "servers 5",
        0,
        "There is no leader.",
        "All five voters are running. An election needs three.",
        None,
    ),
    (
        "servers 5",
        1000,
        "S2 is the leader.",
        "All five voters are available. A commit needs three.",
        None,
    ),
    (
        "servers 1",
        1000,
        "S1 is the leader and the only voter.",
        "",
        None,
    ),
    (
        "servers 2",
        1000,
        "S2 is the leader.",
        "Both voters are available. A commit needs two.",
        None,
    ),
    (
        "servers 25",
        1000,
        "S24 is the leader.",
        "All 25 voters are available. A commit needs 13.",
        None,
    ),
    (
        "servers 4; members 1 2 3 learners 4",
        1000,
        "S2 is the leader.",
        "All three voters are available. A commit needs two. S4 is a learner and does \
         not vote.",
        None,
    ),
    (
        "servers 5; members 1 2 3 4 5 quorums 4 2",
        1000,
        "S2 is the leader.",
        "All five voters are available. A commit needs two.",
        None,
    ),
    // Some or all of five servers crash.
    (
        "servers 5; at 1s crash 1",
        1001,
        "S1 is down. S2 is the leader.",
        "Four of five voters are available to S2. A commit needs three.",
        Some("Restart S1"),
    ),
    (
        "servers 5; at 1s crash 1 3 4",
        1001,
        "S1, S3 and S4 are down. S2 leads without a quorum.",
        "Two of five voters are available to S2. A commit needs three.",
        Some("Restart S1, S3 and S4"),
    ),
    (
        "servers 5; at 1s crash 1 2 3",
        1001,
        "S1, S2 and S3 are down. There is no leader.",
        "Two of five voters are running. An election needs three. The running members still \
         regard S2 as the leader.",
        Some("Restart S1, S2 and S3"),
    ),
    (
        "servers 5; at 1s crash all",
        1001,
        "Five servers are down. There is no leader.",
        "None of the five voters is running. An election needs three.",
        Some("Restart five servers"),
    ),
    (
        "servers 5; members 1 2 3 4 5 quorums 4 2; at 1s crash 1 2",
        1001,
        "S1 and S2 are down. There is no leader.",
        "Three of five voters are running. An election needs four. The running members still \
         regard S2 as the leader.",
        Some("Restart S1 and S2"),
    ),
    // The leader fails.
    (
        "servers 5; at 1s crash leader",
        1001,
        "S2 is down. There is no leader.",
        "Four of five voters are running. An election needs three. The running members still \
         regard S2 as the leader.",
        Some("Restart S2"),
    ),
    (
        "servers 5; at 1s crash leader",
        1400,
        "S2 is down. S3 is the leader.",
        "Four of five voters are available to S3. A commit needs three.",
        Some("Restart S2"),
    ),
    (
        "servers 5; at 1s pause leader",
        1001,
        "S2 is paused. No leader is running.",
        "Four of five voters are running. An election needs three. The running members still \
         regard S2 as the leader.",
        Some("Resume S2"),
    ),
    (
        "servers 3; server 1 campaign off; server 3 campaign off; at 1s crash 2; at 2200ms \
         snapshot 1",
        2200,
        "S2 is down. There is no leader.",
        "No server has been leader for at least 1.2 s. Two of three voters are running. An election \
         needs two. The running members still regard S2 as the leader. S1 and S3 are \
         not allowed to campaign.",
        Some("Restart S2"),
    ),
    // Partitions: with and without a majority side, one-way, and partial.
    (
        "servers 5; at 1s partition 1 2 | rest",
        1001,
        "S1 and S2 are partitioned from the rest. S2 leads without a quorum.",
        "Two of five voters are available to S2. A commit needs three.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s partition 1 2 | rest",
        1800,
        "S1 and S2 are partitioned from the rest. S3 is the leader.",
        "Three of five voters are available to S3. A commit needs three. S2 still \
         considers itself the leader of term 1.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s partition 1 2 | 3 4 | 5",
        1800,
        "The network is split into three partitions. S2 leads without a quorum.",
        "Nothing has been committed for at least 1.5 s. Two of five voters are available to S2. A \
         commit needs three.",
        Some("Heal the network"),
    ),
    (
        "servers 25; at 1s partition minority | rest",
        1001,
        "Twelve servers are partitioned from the rest. S24 is the leader.",
        "13 of 25 voters are available to S24. A commit needs 13.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s cut followers -> leader",
        1001,
        "S1, S3, S4 and S5 cannot reach S2. S2 leads without a quorum.",
        "One of five voters is available to S2. A commit needs three.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s cut leader -> 1",
        1001,
        "S2 cannot reach S1. S2 is the leader.",
        "Four of five voters are available to S2. A commit needs three.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s clog all -> all",
        1001,
        "Messages between all members are being held. S2 leads without a quorum.",
        "One of five voters is available to S2. A commit needs three.",
        Some("Release the messages"),
    ),
    (
        "servers 5; at 1s cut all -> all; at 1s restore all -> 4; at 1s restore 4 -> all",
        1001,
        "Links between six pairs of servers are cut. S2 leads without a quorum.",
        "Two of five voters are available to S2. A commit needs three.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s cut 2 -> 3; at 1s cut 3 -> 2",
        1001,
        "S2 and S3 cannot reach each other. S2 is the leader.",
        "Four of five voters are available to S2. A commit needs three.",
        Some("Heal the network"),
    ),
    // Voters behind slow links are not counted either way.
    (
        "servers 5; at 1s set 2 -> 3 latency 400ms",
        1001,
        "Links from S2 to S3 are slow. S2 is the leader.",
        "",
        Some("Reduce link latency"),
    ),
    // Disk faults. A slow state machine is a setting, and is not listed.
    (
        "servers 5; option apply 30ms; at 1s disk leader stuck",
        1001,
        "S2 has a stuck disk. Writes are not completing.",
        "S2 is the leader.",
        Some("Repair the disk of S2"),
    ),
    (
        "servers 5; at 1s disk leader full",
        1001,
        "S2 has a full disk. Writes are not completing.",
        "S2 is the leader.",
        Some("Repair the disk of S2"),
    ),
    (
        "servers 5; at 1s disk all stuck",
        1001,
        "Five servers have stuck disks. S2 leads without a quorum.",
        "None of the five voters is available to S2. A commit needs three.",
        Some("Repair the disks of five servers"),
    ),
    // Several faults are all listed, and none is in the headline.
    (
        "servers 5; at 1s disk leader stuck; then crash 5",
        1001,
        "Writes are not completing.",
        "S5 is down. S2 has a stuck disk. S2 is the leader.",
        Some("Restart S5"),
    ),
    (
        "servers 5; at 1s crash 1; then pause 3; then disk 4 full; then cut 5 -> 2",
        1001,
        "S2 leads without a quorum.",
        "S1 is down. S3 is paused. S4 has a full disk. S5 cannot reach \
         S2. One of five voters is available to S2. A commit needs three.",
        Some("Restart S1"),
    ),
    // No button undoes a fault where that is unsafe.
    (
        "servers 5; at 1s wipe 1",
        1001,
        "S1 is down. S2 is the leader.",
        "Four of five voters are available to S2. A commit needs three.",
        None,
    ),
    (
        "servers 5; at 1s wipe 1; then cut 3 -> 2",
        1001,
        "S2 is the leader.",
        "S1 is down. S3 cannot reach S2. Three of five voters are available \
         to S2. A commit needs three.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s wipe 1; at 1100ms restart 1",
        1500,
        "S1 has lost entries that it had acknowledged. S2 is the leader.",
        "Four of five voters are available to S2. A commit needs three.",
        None,
    ),
    (
        "servers 5; at 1s disk 1 lying; then crash 3",
        1001,
        "S2 is the leader.",
        "S3 is down. S1 has a disk that ignores fsync.",
        None,
    ),
    (
        "servers 5; at 1s crash 2 3 4 5; then force members 1 2 on 1",
        1001,
        "S2 is down. There is no leader.",
        "One of two voters is running. An election needs two.",
        None,
    ),
    // Learners and joint consensus.
    (
        "servers 4; members 1 2 3 learners 4; at 1s crash 4",
        1001,
        "S4 is down. S2 is the leader.",
        "All three voters are available. A commit needs two. S4 is a learner and does \
         not vote.",
        Some("Restart S4"),
    ),
    (
        "servers 5; members 1 2 3; option catch-up off; at 1s reconfigure 3 4 5 stay",
        1500,
        "S2 is the leader.",
        "The cluster is in joint consensus. Every decision needs a quorum among S1, S2 and \
         S3 and another among S3, S4 and S5.",
        None,
    ),
    (
        "servers 5; members 1 2 3; option catch-up off; at 1s reconfigure 3 4 5 stay; at \
         1500ms crash 4 5",
        1501,
        "S4 and S5 are down. S2 leads without a quorum.",
        "The cluster is in joint consensus. Every decision needs a quorum among S1, S2 and \
         S3 and another among S3, S4 and S5.",
        Some("Restart S4 and S5"),
    ),
    // Disabled rules.
    (
        "servers 5; rule one-vote off",
        1000,
        "A Raft rule is disabled. S2 is the leader.",
        "This rule is not enforced: “A server votes for at most one candidate per term.”",
        Some("Enable the rule"),
    ),
    // Pending client requests. In the first, the majority has committed another entry at index 2.
    (
        "servers 5; at 1s partition 2 | rest",
        1520,
        "Your write x = 9 has been waiting since 1.500 s.",
        "S2 has appended it as entry 2 of term 1, and has not committed it. S2 is \
         isolated. S3 is the leader. S2 still considers itself the leader of term \
         1.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s crash 2",
        1520,
        "Your write x = 9 has been waiting since 1.500 s.",
        "The request was sent to S2, which is not running. S2 is down. S3 is \
         the leader.",
        Some("Restart S2"),
    ),
    (
        "servers 5; at 1s crash followers",
        1520,
        "S1, S3, S4 and S5 are down. S2 leads without a quorum.",
        "One of five voters is available to S2. A commit needs three. Your write x = 9 \
         has been waiting since 1.500 s.",
        Some("Restart S1, S3, S4 and S5"),
    ),
    (
        "servers 5; client pause 20ms; at 1s crash followers",
        1700,
        "S1, S3, S4 and S5 are down. S2 leads without a quorum.",
        "Nothing has been committed for at least 0.7 s. One of five voters is available to S2. A \
         commit needs three.",
        Some("Restart S1, S3, S4 and S5"),
    ),
];

/// Runs a test case and returns its status. Cases evaluated at 1520 ms also get a user write at
/// 1500 ms.
fn run_case(case: &Case) -> (Run, ClusterStatus) {
    let user_write = if case.1 == 1520 {
        "\nat 1500ms write x = 9 to 2"
    } else {
        ""
    };
    let run = run_of(&(case.0.replace("; ", "\n") + user_write), case.1 * 1000);
    let status = cluster_status(&run);
    (run, status)
}

#[test]
fn each_case_has_the_expected_status() {
    let mut failures = Vec::new();
    for case in CASES {
        let (_, status) = run_case(case);
        let (_, _, headline, explanation, button) = *case;
        let first = status.repair.as_ref().map(|repair| repair.label.as_str());
        if status.headline != headline || status.details != explanation || first != button {
            let first = first.unwrap_or_default();
            failures.push(format!(
                "{} @{} => {} | {} | {first}",
                case.0, case.1, status.headline, status.details
            ));
            continue;
        }
        assert!(status.headline.chars().count() <= 90, "{headline}");
        assert!(status.details.chars().count() <= 240, "{}", status.details);
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn health_note_counts_the_voters_that_the_status_counts() {
    let run = run_of(
        "servers 5\nat 1s wipe 3\nthen restart 3\nthen crash 4",
        1_500_000,
    );
    let count = "Three of five voters are available to S2. A commit needs three.";
    assert!(cluster_status(&run).details.ends_with(count));
    let note = health_note(run.world(), &[parse_action("crash 5").unwrap()]);
    assert_eq!(note.unwrap(), "Leaves S2 without a quorum");
}

#[test]
fn buttons_undo_the_faults_one_by_one() {
    let text = "servers 5\nat 1s crash 1\nthen pause 3\nthen disk 4 full\nthen cut 5 -> 2";
    let mut run = run_of(text, 1_500_000);
    let mut labels = Vec::new();
    while let Some(repair) = cluster_status(&run).repair {
        assert!(!labels.contains(&repair.label), "{labels:?}");
        labels.push(repair.label);
        for action in repair.actions {
            run.act(run.world().now(), action);
        }
    }
    assert_eq!(labels.len(), 4, "{labels:?}");
    run.seek_time(Time(4_000_000));
    let details = "All five voters are available. A commit needs three.";
    assert_eq!(cluster_status(&run).details, details);
}

/// However many requests are queued, the status changes only at the first election.
#[test]
fn cluster_without_faults_is_never_reported_as_stalled() {
    for load in [
        "client pause 20ms",
        "election-timeout 1s..2s; heartbeat 100ms; latency 1ms; client every 100us outstanding 1000",
        "option batch 1; option window 1; client every 1ms outstanding 1000",
        "option apply 20ms; client every 1ms outstanding 1000",
    ] {
        let mut run = run_of(&format!("servers 5; {load}").replace("; ", "\n"), 0);
        while !cluster_status(&run).is_serving {
            assert!(run.next_event_by(Time(2_500_000)).is_some(), "{load}");
        }
        let first = cluster_status(&run);
        assert!(
            matches!(first.claims[..], [Claim::Leads(_), Claim::Available { .. }]),
            "{load}: {first:?}"
        );
        for _ in 0..200 {
            run.seek_time(run.world().now().after_us(5_000));
            assert_eq!(cluster_status(&run), first, "{load}");
        }
    }
}
