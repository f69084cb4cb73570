//! Table-driven tests of the status caption, and of its button that undoes a fault.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::{Action, Time};
use raftworks_view::controls::repairs;
use raftworks_view::describe::last_event_sentence;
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
        "S2 is the leader.",
        "S1 is down. Four of five voters are available to S2. A commit needs three.",
        Some("Restart S1"),
    ),
    (
        "servers 5; at 1s crash 1 3 4",
        1001,
        "S2 leads without a quorum.",
        "S1, S3 and S4 are down. Two of five voters are available to S2. A commit needs three.",
        Some("Restart S1 S3 S4"),
    ),
    (
        "servers 5; at 1s crash 1 2 3",
        1001,
        "There is no leader.",
        "S1, S2 and S3 are down. Two of five voters are running. An election needs three. The \
         running members still regard S2 as the leader.",
        Some("Restart S1 S2 S3"),
    ),
    (
        "servers 5; at 1s crash all",
        1001,
        "There is no leader.",
        "Five servers are down. None of the five voters is running. An election needs three.",
        Some("Restart 5 servers"),
    ),
    (
        "servers 5; members 1 2 3 4 5 quorums 4 2; at 1s crash 1 2",
        1001,
        "There is no leader.",
        "S1 and S2 are down. Three of five voters are running. An election needs four. The \
         running members still regard S2 as the leader.",
        Some("Restart S1 S2"),
    ),
    // The leader fails.
    (
        "servers 5; at 1s crash leader",
        1001,
        "There is no leader.",
        "S2 is down. Four of five voters are running. An election needs three. The running \
         members still regard S2 as the leader.",
        Some("Restart S2"),
    ),
    (
        "servers 5; at 1s crash leader",
        1400,
        "S3 is the leader.",
        "S2 is down. Four of five voters are available to S3. A commit needs three.",
        Some("Restart S2"),
    ),
    (
        "servers 5; at 1s pause leader",
        1001,
        "No leader is running.",
        "S2 is paused. Four of five voters are running. An election needs three. The running \
         members still regard S2 as the leader.",
        Some("Repair S2"),
    ),
    (
        "servers 3; server 1 campaign off; server 3 campaign off; at 1s crash 2; at 2200ms \
         snapshot 1",
        2200,
        "There is no leader.",
        "S2 is down. The running members still regard S2 as the leader. S1 and S3 are not allowed \
         to campaign.",
        Some("Restart S2"),
    ),
    // Partitions: with and without a majority side, one-way, and partial.
    (
        "servers 5; at 1s partition 1 2 | rest",
        1001,
        "S2 leads without a quorum.",
        "S1 and S2 are partitioned from the rest. Two of five voters are available to S2. A \
         commit needs three.",
        Some("Heal cut links"),
    ),
    (
        "servers 5; at 1s partition 1 2 | rest",
        1800,
        "S3 is the leader.",
        "S1 and S2 are partitioned from the rest. Three of five voters are available to S3. A \
         commit needs three. S2 still considers itself the leader of term 1.",
        Some("Heal cut links"),
    ),
    (
        "servers 5; at 1s partition 1 2 | 3 4 | 5",
        1800,
        "S2 leads without a quorum.",
        "The network is split into three partitions. No side has a majority, which takes three \
         running voters.",
        Some("Heal cut links"),
    ),
    (
        "servers 25; at 1s partition minority | rest",
        1001,
        "S24 is the leader.",
        "Twelve servers are partitioned from the rest. 13 of 25 voters are available to S24. A \
         commit needs 13.",
        Some("Heal cut links"),
    ),
    (
        "servers 5; at 1s cut followers -> leader",
        1001,
        "S2 leads without a quorum.",
        "S1, S3, S4 and S5 cannot reach S2. One of five voters is available to S2. A commit \
         needs three.",
        Some("Heal cut links"),
    ),
    (
        "servers 5; at 1s cut leader -> 1",
        1001,
        "S2 is the leader.",
        "S2 cannot reach S1. Four of five voters are available to S2. A commit needs three.",
        Some("Heal cut links"),
    ),
    (
        "servers 5; at 1s clog all -> all",
        1001,
        "S2 leads without a quorum.",
        "Messages between all members are being held. One of five voters is available to S2. A \
         commit needs three.",
        Some("Heal cut links"),
    ),
    (
        "servers 5; at 1s cut all -> all; at 1s restore all -> 4; at 1s restore 4 -> all",
        1001,
        "S2 leads without a quorum.",
        "Links between six pairs of servers are cut. Two of five voters are available to S2. A \
         commit needs three.",
        Some("Heal cut links"),
    ),
    (
        "servers 5; at 1s cut 2 -> 3; at 1s cut 3 -> 2",
        1001,
        "S2 is the leader.",
        "S2 and S3 cannot reach each other. Four of five voters are available to S2. A commit \
         needs three.",
        Some("Heal cut links"),
    ),
    // Voters behind slow links are not counted either way.
    (
        "servers 5; at 1s set 2 -> 3 latency 400ms",
        1001,
        "S2 is the leader.",
        "Links from S2 to S3 are slow.",
        Some("Repair slow links"),
    ),
    // Disk faults. A slow state machine is a setting, and is not listed.
    (
        "servers 5; option apply 30ms; at 1s disk leader stuck",
        1001,
        "S2 leads, but cannot store writes.",
        "S2 has a stuck disk.",
        Some("Repair S2"),
    ),
    (
        "servers 5; at 1s disk leader full",
        1001,
        "S2 leads, but cannot store writes.",
        "S2 has a full disk.",
        Some("Repair S2"),
    ),
    (
        "servers 5; at 1s disk all stuck",
        1001,
        "S2 leads without a quorum.",
        "Five servers have stuck disks. None of the five voters is available to S2. A commit \
         needs three.",
        Some("Repair 5 servers"),
    ),
    (
        "servers 3; at 1ms timeout 1; when leader disk 2 3 latency 1min",
        1000,
        "S1 leads, but has committed no entry of its term.",
        "S2 and S3 have slow disks.",
        Some("Repair S2 S3"),
    ),
    // Several faults are all listed, and none is in the headline.
    (
        "servers 5; at 1s disk leader stuck; then crash 5",
        1001,
        "S2 leads, but cannot store writes.",
        "S5 is down. S2 has a stuck disk.",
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
        "S2 is the leader.",
        "S1 is down. Four of five voters are available to S2. A commit needs three.",
        Some("Restart S1"),
    ),
    (
        "servers 5; at 1s wipe 1; then cut 3 -> 2",
        1001,
        "S2 is the leader.",
        "S1 is down. S3 cannot reach S2. Three of five voters are available to S2. A commit \
         needs three.",
        Some("Restart S1"),
    ),
    (
        "servers 5; at 1s wipe 1; at 1100ms restart 1",
        1500,
        "S2 is the leader.",
        "S1 has lost entries that it had acknowledged. Four of five voters are available to S2. \
         A commit needs three.",
        Some("Repair readmit S1"),
    ),
    (
        "servers 5; at 1s disk 1 lying; then crash 3",
        1001,
        "S2 is the leader.",
        "S3 is down. S1 has a disk that ignores fsync.",
        Some("Restart S3"),
    ),
    (
        "servers 5; at 1s crash 2 3 4 5; then force members 1 2 on 1",
        1001,
        "There is no leader.",
        "S2 is down. One of two voters is running. An election needs two.",
        Some("Restart S2"),
    ),
    // A removal that the running servers do not have.
    (
        "servers 4; at 10ms campaign 1; at 500ms crash 4; at 1s isolate 1; \
         at 1010ms remove 4 by 1; at 1100ms crash 1; at 1200ms heal",
        5000,
        "There is no leader.",
        "S1 and S4 are down. Two of four voters are running. An election needs three.",
        Some("Restart S1 S4"),
    ),
    (
        "servers 2; at 10ms campaign 1; at 1s isolate 1; at 1010ms remove 1 by 1; \
         at 1100ms crash 1; at 1200ms heal",
        5000,
        "There is no leader.",
        "S1 is down. One of two voters is running. An election needs two.",
        Some("Restart S1"),
    ),
    // A committed removal holds, although the only running server has not heard of it.
    (
        "servers 3; at 10ms campaign 1; at 500ms crash 3; at 1s remove 3 by 1; at 2s crash 1 2; \
         at 2s restart 3",
        2001,
        "There is no leader.",
        "S1 and S2 are down. S3 is no longer a member, but can still campaign. None of the two \
         voters is running. An election needs two.",
        Some("Restart S1 S2"),
    ),
    // Learners and joint consensus.
    (
        "servers 4; members 1 2 3 learners 4; at 1s crash 4",
        1001,
        "S2 is the leader.",
        "S4 is down. All three voters are available. A commit needs two. S4 is a learner and \
         does not vote.",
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
        "S2 leads without a quorum.",
        "S4 and S5 are down. The cluster is in joint consensus. Every decision needs a quorum \
         among S1, S2 and S3 and another among S3, S4 and S5.",
        Some("Restart S4 S5"),
    ),
    // Disabled rules.
    (
        "servers 5; rule one-vote off",
        1000,
        "S2 is the leader.",
        "A Raft rule is disabled. This rule is not enforced: “A server votes for at most one \
         candidate per term.”",
        Some("Repair all faults"),
    ),
    // Half a second or more after a fault.
    (
        "servers 5; at 1s partition 2 | rest",
        1520,
        "S3 is the leader.",
        "S2 is isolated. Four of five voters are available to S3. A commit needs three. S2 \
         still considers itself the leader of term 1.",
        Some("Heal cut links"),
    ),
    (
        "servers 5; at 1s crash 2",
        1520,
        "S3 is the leader.",
        "S2 is down. Four of five voters are available to S3. A commit needs three.",
        Some("Restart S2"),
    ),
    (
        "servers 5; at 1s crash followers",
        1520,
        "S2 leads without a quorum.",
        "S1, S3, S4 and S5 are down. One of five voters is available to S2. A commit needs \
         three.",
        Some("Restart 4 servers"),
    ),
    (
        "servers 5; client pause 20ms; at 1s crash followers",
        1700,
        "S2 leads without a quorum.",
        "S1, S3, S4 and S5 are down. One of five voters is available to S2. A commit needs \
         three.",
        Some("Restart 4 servers"),
    ),
];

/// Returns all that the status says beyond its headline.
fn details(status: &ClusterStatus) -> String {
    let sentences: Vec<String> = status.claims[1..].iter().map(Claim::text).collect();
    sentences.join(" ")
}

/// Returns the label and the actions of the first repair that is enabled.
fn first_repair(run: &Run) -> Option<(String, Vec<Action>)> {
    let repair = repairs(run.world())
        .into_iter()
        .find(|repair| !repair.actions.is_empty())?;
    Some((format!("{} {}", repair.verb, repair.object), repair.actions))
}

#[test]
fn each_case_has_the_expected_status() {
    let mut failures = Vec::new();
    for &(steps, ms, headline, explanation, button) in CASES {
        let run = run_of(&steps.replace("; ", "\n"), ms * 1000);
        let status = cluster_status(&run);
        let details = details(&status);
        let repair = first_repair(&run).map(|(label, _)| label);
        if status.headline != headline || details != explanation || repair.as_deref() != button {
            failures.push(format!(
                "{:?}",
                (steps, ms, status.headline, details, repair)
            ));
        }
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
    assert!(details(&cluster_status(&run)).ends_with(count));

    let note = health_note(run.world(), &[parse_action("crash 5").unwrap()]);
    assert_eq!(note.unwrap(), "Leaves S2 without a quorum");
}

/// The leader appends a membership change that reaches no other server.
#[test]
fn restart_ends_an_outage_in_the_middle_of_a_membership_change() {
    for (servers, down, change, then, label) in [
        ("4", "4", "remove 4", "crash 1", "Restart S1 S4"),
        ("4", "4", "remove 4", "pause 1", "Restart S4"),
        ("4", "4", "remove 4", "cut 1 -> 2", "Restart S4"),
        ("3", "3", "remove 1", "crash 1", "Restart S1 S3"),
        ("2", "", "remove 1", "crash 1 2", "Restart S1 S2"),
        (
            "5\nmembers 1 2",
            "3 4 5",
            "reconfigure 3 4 5",
            "crash 1",
            "Restart 4 servers",
        ),
    ] {
        let crash = if down.is_empty() {
            ""
        } else {
            "at 500ms crash"
        };
        let text = format!(
            "servers {servers}\noption catch-up off\nat 10ms campaign 1\n{crash} {down}\n\
             at 1s isolate 1\nat 1010ms {change} by 1\nat 1100ms {then}"
        );
        let mut run = run_of(&text, 3_000_000);
        assert!(run.downtime().outage_start().is_some(), "{text}");

        let (offered, mut actions) = first_repair(&run).unwrap();
        assert_eq!(offered, label, "{text}");
        // With two servers, nothing works while one is isolated.
        actions.push(Action::Heal);
        for action in actions {
            run.act(run.world().now(), action);
        }
        run.seek_time(Time(8_000_000));
        assert_eq!(run.downtime().outage_start(), None, "{text}");
    }
}

#[test]
fn the_repairs_undo_every_fault() {
    for (faults, expected) in [
        (
            "crash 1; pause 3; disk 4 full; cut 5 -> 2",
            &["Restart S1", "Heal cut links", "Repair all faults"][..],
        ),
        ("wipe 3", &["Restart S3", "Repair readmit S3"]),
        ("disk 3 corrupt; crash 3", &["Repair S3", "Restart S3"]),
        (
            "crash 5; remove 5; after 200ms restart 5",
            &["Repair stop S5"],
        ),
        ("disk 3 lying", &["Repair S3"]),
        ("clock 3 rate 50%", &["Repair S3"]),
        ("set all -> all loss 5%", &["Repair lossy links"]),
        ("clog 1 -> 2", &["Heal cut links"]),
    ] {
        let mut run = run_of(
            &format!("servers 5\nat 1s {}", faults.replace("; ", "\nthen ")),
            1_500_000,
        );

        for label in expected {
            let (offered, actions) = first_repair(&run).expect(label);
            assert_eq!(offered, *label);
            for action in actions {
                run.act(run.world().now(), action);
            }
            run.seek_time(run.world().now().after_us(1_000_000));
        }

        assert_eq!(first_repair(&run), None);
        assert!(
            cluster_status(&run)
                .reason
                .ends_with("voters are available. A commit needs three.")
        );
    }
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
        while run.downtime().outage_start().is_some() {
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

#[test]
fn an_isolated_leader_is_not_said_to_confirm_a_read() {
    let text = "servers 5\nseed 3\nat 600ms isolate 1\nat 1s read x to 1\n";
    let mut run = run_of(text, 999_000);
    let mut sentences = Vec::new();
    while run.next_event_by(Time(1_100_000)).is_some() {
        sentences.push(last_event_sentence(run.world()).text);
    }

    sentences.retain(|sentence| sentence.contains("confirm"));
    assert_eq!(sentences.len(), 1, "{sentences:?}");
    assert!(sentences[0].starts_with("S1 must confirm"), "{sentences:?}");
}
