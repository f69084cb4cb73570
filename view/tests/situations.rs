//! Table-driven tests of the status caption that summarizes a cluster's health and suggests
//! remedies.

use std::sync::Arc;

use raftworks_sim::{Run, Scenario, Time};
use raftworks_view::explain::status::{ClusterStatus, cluster_status};
use raftworks_view::i18n::{Language, set_language};

/// Runs the scenario in `text` up to `at_us`.
fn run_of(text: &str, at_us: u64) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
    run.seek_time(Time(at_us));
    run
}

/// Scenario with `;` between lines, time in milliseconds, expected headline, expected prefix of the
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
        "Whoever gets three of five votes will lead.",
        None,
    ),
    (
        "servers 5",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed when three of five have it on their disks. Two may fail.",
        None,
    ),
    (
        "servers 3; server 1 campaign off; server 3 campaign off",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed when two of three have it on their disks. If the leader fails, nobody can take its place.",
        None,
    ),
    (
        "servers 1",
        1000,
        "Server 1 is a majority of one.",
        "It elects itself, and commits what is on its disk.",
        None,
    ),
    (
        "servers 2",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed when two of two have it on their disks. None may fail.",
        None,
    ),
    (
        "servers 25",
        1000,
        "Server 24 leads a healthy cluster.",
        "An entry is committed when 13 of 25 have it on their disks. Twelve may fail.",
        None,
    ),
    (
        "servers 4; members 1 2 3 learners 4",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed when two of three have it on their disks. One may fail. \
         Server 4 is a learner: it receives the log, and has no vote.",
        None,
    ),
    (
        "servers 3; members 1 2 3 witnesses 3",
        1000,
        "Server 2 leads a healthy cluster.",
        "An entry is committed when two of three have it on their disks. One may fail. \
         Server 3 is a witness: it votes, and keeps no commands.",
        None,
    ),
    (
        "servers 5; members 1 2 3 4 5 quorums 4 2",
        1000,
        "Server 2 leads a healthy cluster.",
        "Four of five elect a leader, and two of five commit an entry. One may fail.",
        None,
    ),
    // One, two, three or all of five servers crash.
    (
        "servers 5; at 1s crash 1",
        1001,
        "Server 1 is down. A majority remains.",
        "Server 2 leads, and writes go on. One more may fail.",
        Some("Restart server 1"),
    ),
    (
        "servers 5; at 1s crash 1; at 1s crash 3",
        1001,
        "Two of five are down. A majority remains.",
        "Server 2 leads, and writes go on. If one more fails, nothing can be committed.",
        Some("Restart server 1"),
    ),
    (
        "servers 5; at 1s crash 1; at 1s crash 3; at 1s crash 4",
        1001,
        "Three of five are down. Nothing new can be committed.",
        "Server 2 still leads, but an entry needs three of five servers, and it has two, itself \
         included. Meanwhile, writes wait.",
        Some("Restart server 1"),
    ),
    (
        "servers 5; at 1s crash 1; at 1s crash 2; at 1s crash 3",
        1001,
        "Three of five are down. Nobody can lead.",
        "It takes three of five votes to lead. Meanwhile, writes wait.",
        Some("Restart server 1"),
    ),
    (
        "servers 5; at 1s crash all",
        1001,
        "All servers are down. Nobody can lead.",
        "It takes three of five votes to lead.",
        Some("Restart all that are down"),
    ),
    // The leader fails.
    (
        "servers 5; at 1s crash leader",
        1001,
        "The leader is down. No follower has noticed.",
        "When the others have heard nothing for an election timeout, one of them will ask",
        Some("Restart server 2"),
    ),
    (
        "servers 5; at 1s crash leader",
        1400,
        "Server 2 is down. A majority remains.",
        "Server 3 leads, and writes go on. One more may fail.",
        Some("Restart server 2"),
    ),
    (
        "servers 5; at 1s pause leader",
        1001,
        "The leader is paused. No follower has noticed.",
        "When the others have heard nothing",
        Some("Resume server 2"),
    ),
    // Servers with outdated logs cannot win an election.
    (
        "servers 5; log 1: 1 1 1; log 2: 1 1 1; log 3: 1 1 1; log 4: 1; log 5: 1",
        0,
        "There is no leader. An election will follow.",
        "Whoever gets three of five votes will lead. Servers 4 and 5 cannot win: others have \
         entries that they lack.",
        None,
    ),
    (
        "servers 3; members 1 2 3 witnesses 3; log 1: 1 1; log 2: 1; log 3: 1 1; at 0s crash 1",
        100,
        "Server 1 is down. Nobody can lead.",
        "Server 2 cannot win: others have entries that it lacks.",
        Some("Restart server 1"),
    ),
    // Partitions: with and without a majority side, one-way, and partial.
    (
        "servers 5; at 1s partition 1 2 | rest",
        1001,
        "The leader is cut off. No follower has noticed.",
        "Two of five are cut off. A majority remains. When the others have heard nothing",
        Some("Reconnect all"),
    ),
    (
        "servers 5; at 1s partition 1 2 | rest",
        1800,
        "Two of five are cut off. A majority remains.",
        "Server 3 leads, and writes go on. If one more fails, nothing can be committed. \
         Server 2 still takes itself for the leader, but can commit nothing.",
        Some("Reconnect all"),
    ),
    (
        "servers 5; at 1s partition 1 2 | 3 4 | 5",
        1800,
        "Three of five are cut off. Nothing new can be committed.",
        "Server 2 still leads, but an entry needs three of five servers",
        Some("Reconnect all"),
    ),
    (
        "servers 25; at 1s partition minority | rest",
        1001,
        "Twelve of 25 are cut off. A majority remains.",
        "Server 24 leads, and writes go on. If one more fails",
        Some("Reconnect all"),
    ),
    (
        "servers 5; option check-quorum on; at 1s cut followers -> leader",
        1100,
        "The leader hears nobody. Nothing new can be committed.",
        "The others hear it, so nobody starts an election; but what they store, it never learns. \
         With CheckQuorum on, it will step down.",
        Some("Reconnect all"),
    ),
    (
        "servers 5; at 1s cut leader -> 1",
        1001,
        "Server 1 does not hear the leader. A majority remains.",
        "Server 2 leads, and writes go on. Server 1 will start elections, and each one unseats \
         the leader.",
        Some("Reconnect all"),
    ),
    (
        "servers 5; option pre-vote on; at 1s cut leader -> 1",
        1001,
        "Server 1 does not hear the leader. A majority remains.",
        "Server 2 leads, and writes go on. Server 1 would like an election; the others refuse",
        Some("Reconnect all"),
    ),
    (
        "servers 5; at 1s cut 1 -> leader",
        1001,
        "The leader does not hear server 1. A majority remains.",
        "Server 2 leads, and writes go on. One more may fail.",
        Some("Reconnect all"),
    ),
    (
        "servers 5; at 1s clog all -> all",
        1001,
        "Four of five are cut off. Nothing new can be committed.",
        "Server 2 still leads, but an entry needs three of five servers, and it is alone.",
        Some("Let all messages go"),
    ),
    // Server 4 is the only server that the others can reach.
    (
        "servers 5; at 1s cut all -> all; at 1s restore all -> 4; at 1s restore 4 -> all",
        1001,
        "The leader has no majority. An election will follow.",
        "Whoever gets three of five votes will lead. Only server 4 reaches enough others to win.",
        Some("Reconnect all"),
    ),
    (
        "servers 5; option pre-vote on; option check-quorum on; at 1s cut all -> all; \
         at 1s restore all -> 4; at 1s restore 4 -> all",
        1001,
        "The leader has no majority. Nothing new can be committed.",
        "Only server 4 could win an election, but still hears the leader. With CheckQuorum on, it \
         will step down.",
        Some("Reconnect all"),
    ),
    // Disk faults.
    (
        "servers 5; at 1s disk leader stuck",
        1001,
        "The disk of server 2 is stuck. A majority remains.",
        "Server 2 leads, and writes go on.",
        Some("Mend the disk of server 2"),
    ),
    (
        "servers 5; at 1s disk leader full",
        1001,
        "The leader's disk is full. Nothing new can be committed.",
        "It still leads, but refuses what clients want to write.",
        Some("Mend the disk of server 2"),
    ),
    (
        "servers 5; at 1s disk all stuck",
        1001,
        "Five of five disks are stuck. Nobody can lead.",
        "It takes three of five votes to lead.",
        Some("Mend all disks"),
    ),
    (
        "servers 5; at 1s wipe 1; at 1100ms restart 1",
        1500,
        "Server 1 has lost what it knew. A majority remains.",
        "Server 2 leads, and writes go on.",
        Some("Let server 1 count again"),
    ),
    // Learners, flexible quorums and joint consensus.
    (
        "servers 4; members 1 2 3 learners 4; at 1s crash 4",
        1001,
        "Server 4 is missing, and has no vote.",
        "Server 2 leads, and writes go on.",
        Some("Restart server 4"),
    ),
    (
        "servers 5; members 1 2 3 4 5 quorums 4 2; at 1s crash 1",
        1001,
        "Server 1 is down. Enough are left.",
        "Server 2 leads, and writes go on. If the leader fails, nobody can take its place.",
        Some("Restart server 1"),
    ),
    (
        "servers 5; members 1 2 3; option catch-up off; at 1s reconfigure 3 4 5 stay",
        1500,
        "The members are changing: two majorities decide.",
        "Whatever is decided needs a majority of servers 1, 2 and 3, and one of servers 3, 4 \
         and 5. It stays so until somebody ends it.",
        Some("Leave it to the new members"),
    ),
    (
        "servers 5; members 1 2 3; option catch-up off; at 1s reconfigure 3 4 5 stay; \
         at 1500ms crash 4; at 1500ms crash 5",
        1501,
        "Two of five are down. Nothing new can be committed.",
        "Whatever is decided needs a majority of servers 1, 2 and 3, and one of servers 3, 4",
        Some("Restart server 4"),
    ),
    // Disabled rules.
    (
        "servers 5; rule one-vote off",
        1000,
        "A rule of Raft is off.",
        "\u{201c}A server votes for at most one candidate per term.\u{201d} That does not hold",
        Some("Switch it on again"),
    ),
    // Pending client requests.
    (
        "servers 5; at 1s partition 2 | rest",
        1520,
        "Your write x = 9 has no answer yet.",
        "Server 2 has it in its log, but no majority to commit it. It is sent again at 1.900 s.",
        Some("Send it to the current leader"),
    ),
    (
        "servers 5; at 1s crash 2",
        1520,
        "Your write x = 9 has no answer yet.",
        "It went to server 2, which does not answer. It is sent again at 1.900 s.",
        Some("Send it to the current leader"),
    ),
    (
        "servers 5; at 1s crash followers",
        1520,
        "Four of five are down. Nothing new can be committed.",
        "Server 2 still leads, but an entry needs three of five servers, and it is alone. \
         Your write x = 9 has waited since 1.500 s, and is sent again every 400 ms.",
        Some("Restart all that are down"),
    ),
    (
        "servers 5; client pause 20ms; at 1s crash followers",
        1700,
        "Four of five are down. Nothing new can be committed.",
        "Server 2 still leads, but an entry needs three of five servers, and it is alone. \
         Client 1 has waited for its write",
        Some("Restart all that are down"),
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
        let first = status.remedies.first().map(|(label, _)| label.as_str());
        if status.headline != headline
            || !status.details.starts_with(explanation)
            || first != remedy
        {
            failures.push((case, status));
            continue;
        }
        assert!(status.headline.chars().count() <= 60, "{headline}");
        assert!(status.details.chars().count() <= 240, "{}", status.details);
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

/// Applying all suggested remedies, in order, must restore service.
#[test]
fn suggested_remedies_restore_service() {
    for case in CASES {
        let (mut run, before) = run_case(case);
        if before.is_serving || before.remedies.is_empty() {
            continue;
        }
        for (_, action) in &before.remedies {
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
            let labels = original.remedies.iter().map(|(label, _)| label.clone());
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
        assert!(german.headline.chars().count() <= 64, "{}", german.headline);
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
