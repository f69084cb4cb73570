//! Table-driven tests of the status caption that summarizes a cluster's health and suggests
//! remedies.

use std::sync::Arc;

use raftworks_sim::analysis::diagnosis::Diagnosis;
use raftworks_sim::{Run, Scenario, Time};
use raftworks_view::explain::status::ClusterStatus;
use raftworks_view::i18n::{Language, set_language};

/// Runs the scenario in `text` up to `at_us`.
fn run_of(text: &str, at_us: u64) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
    run.seek_time(Time(at_us));
    run
}

fn cluster_status(run: &Run) -> ClusterStatus {
    raftworks_view::explain::status::cluster_status(run.world(), &Diagnosis::new(run.world()))
}

/// Scenario with `;` between lines, time in milliseconds, expected headline, expected
/// explanation, and expected label of the first remedy.
type Case = (
    &'static str,
    u64,
    &'static str,
    &'static str,
    Option<&'static str>,
);

const CASES: &[Case] = &[
    // Healthy clusters of various sizes and configurations.
    (
        "servers 5",
        0,
        "There is no leader. An election will follow.",
        "A candidate needs three of five votes.",
        None,
    ),
    (
        "servers 5",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed once three of five voters have stored it. The cluster tolerates \
         two more failures.",
        None,
    ),
    (
        "servers 3; server 1 campaign off; server 3 campaign off",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed once two of three voters have stored it. If the leader fails, no \
         other server can replace it.",
        None,
    ),
    (
        "servers 1",
        1000,
        "Server 1 is the leader and the only voter.",
        "Any further failure may stop writes.",
        None,
    ),
    (
        "servers 2",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed once two of two voters have stored it. Any further failure may \
         stop writes.",
        None,
    ),
    (
        "servers 25",
        1000,
        "Server 24 leads a healthy cluster.",
        "An entry is committed once 13 of 25 voters have stored it. The cluster tolerates \
         twelve more failures.",
        None,
    ),
    (
        "servers 4; members 1 2 3 learners 4",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed once two of three voters have stored it. The cluster tolerates \
         one more failure. Server 4 is a learner and does not vote.",
        None,
    ),
    (
        "servers 3; members 1 2 3 witnesses 3",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed once two of three voters have stored it. Server 3 is a witness: \
         it votes, but stores no commands.",
        None,
    ),
    (
        "servers 5; members 1 2 3 4 5 quorums 4 2",
        1000,
        "Server 2 leads a healthy cluster.",
        "An election requires four of five voters, and a commit requires two. The cluster tolerates \
         one more failure.",
        None,
    ),
    // One, two, three or all of five servers crash.
    (
        "servers 5; at 1s crash 1",
        1001,
        "Server 1 is down. A quorum remains.",
        "Server 2 is the leader, and writes continue. The cluster tolerates one more failure.",
        Some("Restart server 1"),
    ),
    (
        "servers 5; at 1s crash 1; at 1s crash 3",
        1001,
        "Two of five voters are down. A quorum remains.",
        "Server 2 is the leader, and writes continue. Any further failure may stop writes.",
        Some("Restart servers 1 and 3"),
    ),
    (
        "servers 5; at 1s crash 1; at 1s crash 3; at 1s crash 4",
        1001,
        "Three of five voters are down. New writes cannot commit.",
        "Server 2 needs three of five voters to commit, but only two are available.",
        Some("Restart servers 1, 3 and 4"),
    ),
    (
        "servers 5; at 1s crash 1; at 1s crash 2; at 1s crash 3",
        1001,
        "Three of five voters are down. No leader can be elected.",
        "A candidate needs three of five votes.",
        Some("Restart servers 1, 2 and 3"),
    ),
    (
        "servers 5; at 1s crash all",
        1001,
        "All servers are down. No leader can be elected.",
        "A candidate needs three of five votes.",
        Some("Restart five servers"),
    ),
    // The leader fails.
    (
        "servers 5; at 1s crash leader",
        1001,
        "Server 2 is down. An election will follow.",
        "The followers still regard server 2 as the leader until an election timeout expires.",
        Some("Restart server 2"),
    ),
    (
        "servers 5; at 1s crash leader",
        1400,
        "Server 2 is down. A quorum remains.",
        "Server 3 is the leader, and writes continue. The cluster tolerates one more failure.",
        Some("Restart server 2"),
    ),
    (
        "servers 5; at 1s pause leader",
        1001,
        "Server 2 is paused. An election will follow.",
        "The followers still regard server 2 as the leader until an election timeout expires.",
        Some("Resume server 2"),
    ),
    // Servers with outdated logs cannot win an election.
    (
        "servers 5; log 1: 1 1 1; log 2: 1 1 1; log 3: 1 1 1; log 4: 1; log 5: 1",
        0,
        "There is no leader. An election will follow.",
        "A candidate needs three of five votes. Servers 4 and 5 cannot win yet, because their \
         logs are behind.",
        None,
    ),
    (
        "servers 3; members 1 2 3 witnesses 3; log 1: 1 1; log 2: 1; log 3: 1 1; at 0s crash 1",
        100,
        "Server 1 is down. No leader can be elected.",
        "Server 2 cannot win yet, because its log is behind.",
        Some("Restart server 1"),
    ),
    // Partitions: with and without a majority side, one-way, and partial.
    (
        "servers 5; at 1s partition 1 2 | rest",
        1001,
        "Servers 1 and 2 are partitioned from the rest. An election will follow.",
        "A candidate needs three of five votes. Server 2 still considers itself the leader, but \
         cannot commit new writes.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s partition 1 2 | rest",
        1800,
        "Servers 1 and 2 are partitioned from the rest. A quorum remains.",
        "Server 3 is the leader, and writes continue. Any further failure may stop writes. \
         Server 2 still considers itself the leader, but cannot commit new writes.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s partition 1 2 | 3 4 | 5",
        1800,
        "The network is split into three partitions. New writes cannot commit.",
        "Nothing has been committed for about 800 ms. Server 2 needs three of five voters to \
         commit, but only two are available.",
        Some("Heal the network"),
    ),
    (
        "servers 25; at 1s partition minority | rest",
        1001,
        "Twelve servers are partitioned from the rest. A quorum remains.",
        "Server 24 is the leader, and writes continue. Any further failure may stop writes.",
        Some("Heal the network"),
    ),
    (
        "servers 5; option check-quorum on; at 1s cut followers -> leader",
        1100,
        "Servers 1, 3, 4 and 5 cannot reach server 2. An election will follow.",
        "A candidate needs three of five votes. Server 2 still considers itself the leader, but \
         cannot commit new writes.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s cut leader -> 1",
        1001,
        "Server 2 cannot reach server 1. Server 2 is the leader.",
        "Elections started by server 1 may depose it and interrupt writes.",
        Some("Heal the network"),
    ),
    (
        "servers 5; option pre-vote on; at 1s cut leader -> 1",
        1001,
        "Server 2 cannot reach server 1. A quorum remains.",
        "Server 2 is the leader, and writes continue.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s cut 1 -> leader",
        1001,
        "Server 1 cannot reach server 2. A quorum remains.",
        "Server 2 is the leader, and writes continue.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s clog all -> all",
        1001,
        "Messages between all members are being held. New writes cannot commit.",
        "Server 2 needs three of five voters to commit, but only one is available.",
        Some("Release the messages"),
    ),
    // Server 4 is the only server that the others can reach.
    (
        "servers 5; at 1s cut all -> all; at 1s restore all -> 4; at 1s restore 4 -> all",
        1001,
        "Links between six pairs of servers are cut. An election will follow.",
        "A candidate needs three of five votes. Server 2 still considers itself the leader, but \
         cannot commit new writes.",
        Some("Heal the network"),
    ),
    (
        "servers 5; option pre-vote on; option check-quorum on; at 1s cut all -> all; \
         at 1s restore all -> 4; at 1s restore 4 -> all",
        1001,
        "Links between six pairs of servers are cut. An election will follow.",
        "A candidate needs three of five votes. Server 2 still considers itself the leader, but \
         cannot commit new writes.",
        Some("Heal the network"),
    ),
    (
        "servers 5; at 1s cut 2 -> 3; at 1s cut 3 -> 2",
        1001,
        "Servers 2 and 3 cannot reach each other. Server 2 is the leader.",
        "Elections started by server 3 may depose it and interrupt writes.",
        Some("Heal the network"),
    ),
    // Disk faults.
    (
        "servers 5; at 1s disk leader stuck",
        1001,
        "Server 2 has a stuck disk. Writes commit, but clients receive no response.",
        "",
        Some("Repair the disk of server 2"),
    ),
    (
        "servers 5; at 1s disk leader full",
        1001,
        "Server 2 has a full disk. Writes are stalled.",
        "",
        Some("Repair the disk of server 2"),
    ),
    (
        "servers 5; at 1s disk all stuck",
        1001,
        "Five servers have stuck disks. New writes cannot commit.",
        "Server 2 needs three of five voters to commit, but none are available. Servers 1, 3, 4 \
         and 5 still follow it.",
        Some("Repair the disks of five servers"),
    ),
    (
        "servers 5; at 1s wipe 1; at 1100ms restart 1",
        1500,
        "Server 1 has lost entries that it had acknowledged. A quorum remains.",
        "Server 2 is the leader, and writes continue.",
        Some("Remove and shut down server 1"),
    ),
    // Learners, flexible quorums and joint consensus.
    (
        "servers 4; members 1 2 3 learners 4; at 1s crash 4",
        1001,
        "Server 4 is down. Server 2 is the leader, and writes continue.",
        "The cluster tolerates one more failure. \
         Server 4 is a learner and does not vote.",
        Some("Restart server 4"),
    ),
    (
        "servers 5; members 1 2 3 4 5 quorums 4 2; at 1s crash 1",
        1001,
        "Server 1 is down. A quorum remains.",
        "Server 2 is the leader, and writes continue. Any further failure may stop writes.",
        Some("Restart server 1"),
    ),
    (
        "servers 5; members 1 2 3; option catch-up off; at 1s reconfigure 3 4 5 stay",
        1500,
        "The cluster is in joint consensus.",
        "Server 2 is the leader, and writes continue. Every decision needs a quorum of servers \
         1, 2 and 3 and a quorum of servers 3, 4 and 5.",
        Some("Leave joint consensus"),
    ),
    (
        "servers 5; members 1 2 3; option catch-up off; at 1s reconfigure 3 4 5 stay; \
         at 1500ms crash 4; at 1500ms crash 5",
        1501,
        "Two of five voters are down. New writes cannot commit.",
        "Every decision needs a quorum of servers 1, 2 and 3 and a quorum of servers 3, 4 and \
         5.",
        Some("Restart servers 4 and 5"),
    ),
    // Disabled rules.
    (
        "servers 5; rule one-vote off",
        1000,
        "A Raft rule is disabled. Server 2 is the leader.",
        "This rule is not enforced: “A server votes for at most one candidate per term.”",
        Some("Enable the rule"),
    ),
    // Pending client requests.
    (
        "servers 5; at 1s partition 2 | rest",
        1520,
        "Your write x = 9 has been waiting since 1.500 s.",
        "Server 2 accepted the request, but is not the current leader. If no response arrives, your client will retry at 1.900 s.",
        Some("Resend to the current leader"),
    ),
    (
        "servers 5; at 1s crash 2",
        1520,
        "Your write x = 9 has been waiting since 1.500 s.",
        "The request was sent to server 2, which is not running. If no response arrives, your client will retry at 1.900 s.",
        Some("Resend to the current leader"),
    ),
    (
        "servers 5; at 1s crash followers",
        1520,
        "Four of five voters are down. New writes cannot commit.",
        "Server 2 needs three of five voters to commit, but only one is available. Your \
         write x = 9 has been waiting since 1.500 s.",
        Some("Restart servers 1, 3, 4 and 5"),
    ),
    (
        "servers 5; client pause 20ms; at 1s crash followers",
        1700,
        "Four of five voters are down. New writes cannot commit.",
        "Nothing has been committed for about 700 ms. Server 2 needs three of five voters to \
         commit, but only one is available.",
        Some("Restart servers 1, 3, 4 and 5"),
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
        let (_, _, headline, explanation, remedy) = *case;
        let first = status.suggestions.first().map(|it| it.label.as_str());
        if status.headline != headline || status.details != explanation || first != remedy {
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

/// The first suggestion must restore service.
#[test]
fn suggested_remedies_restore_service() {
    for case in CASES {
        let (mut run, before) = run_case(case);
        if before.is_serving || before.suggestions.is_empty() {
            continue;
        }
        for action in &before.suggestions[0].actions {
            let now = run.world().now();
            run.act(now, action.clone());
        }
        let later = run.world().now().after_us(2_500_000);
        run.seek_time(later);
        assert!(
            cluster_status(&run).is_serving,
            "{case:#?}: {:#?}",
            cluster_status(&run)
        );
    }
}

/// The German text must contain the same numbers as the English text, and no English words.
#[test]
fn german_status_matches_english() {
    let numbers = |text: &str| {
        let parts = text.split(|c: char| !c.is_ascii_digit());
        let mut numbers: Vec<String> = parts.map(str::to_owned).collect();
        numbers.retain(|number| !number.is_empty());
        numbers.sort_unstable();
        numbers
    };
    let english = [
        "the", "is", "are", "and", "of", "leads", "it", "nobody", "one",
    ];
    for case in CASES {
        let (run, status) = run_case(case);
        set_language(Language::German);
        let german = cluster_status(&run);
        set_language(Language::English);
        let texts = |original: &ClusterStatus| {
            let labels = original.suggestions.iter().map(|it| it.label.clone());
            let all: Vec<String> = labels.chain([original.details.clone()]).collect();
            format!("{} {}", original.headline, all.join(" "))
        };
        let (original, translated) = (texts(&status), texts(&german));
        assert_eq!(
            numbers(&original),
            numbers(&translated),
            "{original}\n{translated}"
        );
        let lowercase = translated.to_lowercase();
        let mut words = lowercase.split(|c: char| !c.is_alphabetic());
        assert!(!words.any(|word| english.contains(&word)), "{translated}");
        assert!(
            german.headline.chars().count() <= 100,
            "{}",
            german.headline
        );
    }
}

/// The status of a healthy cluster must not change after the first election.
#[test]
fn healthy_cluster_status_changes_only_once() {
    let mut run = run_of("servers 5\nclient pause 20ms", 0);
    let mut statuses = vec![cluster_status(&run)];
    while run.world().now() < Time(5_000_000) && run.step_forward().is_some() {
        let now = cluster_status(&run);
        if statuses.last() != Some(&now) {
            statuses.push(now);
        }
    }
    let statuses: Vec<&str> = statuses
        .iter()
        .map(|statuses| statuses.headline.as_str())
        .collect();
    assert_eq!(
        statuses,
        [
            "There is no leader. An election will follow.",
            "Server 2 leads a healthy cluster."
        ]
    );
}

#[test]
fn lost_quorum_is_not_an_unknown_cause() {
    let status = cluster_status(&run_of("servers 5\nat 1s wipe 1 3 4\n", 4_000_000));
    assert!(status.headline.starts_with("Three of five voters are down"));
    assert!(!status.details.contains("unknown"), "{}", status.details);
}
