//! Tests the wording of the report, and the lines that each sentence needs.

use crate::common::{Logs, leaders};

/// Writes a log from pairs of seconds and messages.
pub(crate) fn log(lines: &[(u32, &str)]) -> String {
    let lines = lines.iter().map(|(seconds, text)| {
        format!(
            "2026-03-01T12:{:02}:{:02}.000Z {text}\n",
            seconds / 60,
            seconds % 60
        )
    });
    lines.collect::<Vec<_>>().concat()
}

#[track_caller]
fn assert_says(logs: &Logs, expected: &str) {
    let text = logs.report().to_string();
    assert!(text.contains(expected), "{expected}:\n{text}");
}

#[test]
fn recordings_are_described_in_these_words() {
    for (incident, expected) in [
        (
            "consul-gossip-key",
            "No leader was recognized in these logs.",
        ),
        (
            "consul-rolling-new-addresses",
            "had no leader for at least 50.8 s. No leader is confirmed at the end.",
        ),
        (
            "consul-rolling-new-addresses",
            "m1 kept campaigning while m2 believed it had a leader.",
        ),
        (
            "consul-rolling-new-addresses",
            "m2 listed the voters as m1 and m3",
        ),
        (
            "consul-rolling-new-addresses",
            "m2 logged its removal from the voters",
        ),
        (
            "etcd-cert-expired",
            "m1, m2 and m3 logged TLS errors on connections to peers.",
        ),
        (
            "etcd-cut-link",
            "m2 logged its vote requests at that time, but m3 did not.",
        ),
        (
            "etcd-cut-link-no-prevote",
            "m2 raised its term and deposed the leader.",
        ),
        (
            "etcd-disk-full",
            "at least 37.7 s in all. m1 logged a fatal error.",
        ),
        (
            "etcd-disk-full",
            "m2 restarted 8 times without a recognized shutdown.",
        ),
        (
            "etcd-firewall-reject",
            "These logs show that m1 led, and later m3.",
        ),
        (
            "etcd-firewall-reject",
            "Connections from m2 and m3 to m1 were refused.",
        ),
        (
            "etcd-isolated",
            "while m1 led, and m1 logged none of its vote requests",
        ),
        ("etcd-latency", "arrived after their term had ended."),
        ("etcd-leader-paused", "The leader changed at least 3 times."),
        (
            "etcd-maintenance-and-pauses",
            "m1 did not hear from a majority in time, while m2 was shut down.",
        ),
        (
            "etcd-maintenance-and-pauses",
            "m3 stalled as leader, and sent a heartbeat 3.8 s late (the first of 3",
        ),
        (
            "etcd-power-cut",
            "m3 restarted, and the time from 04:02:07.063 to 04:03:02.456 is unknown.",
        ),
        (
            "etcd-slow-disk",
            "m3 logged a slow write to its disk 7 times; the slowest took 3.0 s.",
        ),
        ("nomad-disk-full", "No known cause was recognized."),
        (
            "nomad-host-dies",
            "Requests from m2 and m3 to m1 got no reply in time.",
        ),
        ("nomad-peers-json", "m3 began a recovery from peers.json"),
        (
            "vault-left-sealed",
            "No line shows that m2 and m3 were unsealed after the last start.",
        ),
    ] {
        assert_says(&Logs::fixture(&format!("incidents/{incident}")), expected);
    }
}

#[test]
fn repeated_lines_are_described_in_these_words() {
    for (line, expected) in [
        (
            "failed to send out heartbeat on time (exceeded the timeout for 0.1s)",
            "repeatedly sent heartbeats late.",
        ),
        (
            "failed to dial b2 on stream (no such host)",
            "logged failed DNS lookups",
        ),
        (
            "request cluster ID mismatch",
            "logged a cluster ID mismatch",
        ),
        (
            "raft: rejecting vote request since node is not in configuration: from=b:1",
            "b:1 campaigned, but was not a voter in the configuration of",
        ),
        (
            "raft: heartbeat timeout reached, starting election: last-leader=b:1",
            "lost the leader b:1",
        ),
        ("nomad: cluster leadership lost", "lost its leadership"),
        (
            "agent.server: New leader elected: payload=east",
            "east has been elected, according to",
        ),
        (
            "etcdmain: etcd Version: 3.2.9",
            "Version 3.2.9 was not tested",
        ),
    ] {
        assert_says(&Logs::of(&[&log(&[(1, line), (3, line)])]), expected);
    }
}

#[test]
fn seal_is_neither_a_shutdown_nor_a_restart() {
    let lines = [
        (0, "storage.raft: initial configuration"),
        (9, "core: marked as sealed"),
        (20, "storage.raft: initial configuration"),
        (21, "core: vault is unsealed"),
    ];
    assert_says(
        &Logs::of(&[&log(&lines[..2])]),
        "unsealed after the last seal.",
    );

    let report = Logs::of(&[&log(&lines)]).report();
    let events: Vec<&str> = report.events.iter().map(|event| &*event.text).collect();
    assert_eq!(
        events,
        ["this member was sealed", "this member was unsealed"]
    );
    assert!(report.findings.is_empty(), "{report}");
}

#[test]
fn sender_of_a_higher_term_is_not_a_leader() {
    let text = log(&[
        (
            5,
            "a1 [term: 7] received a MsgAppResp message with higher term from b2 [term: 8]",
        ),
        (5, "a1 became follower at term 8"),
        (5, "raft.node: a1 changed leader from a1 to b2 at term 8"),
        (6, "raft.node: a1 changed leader from b2 to c3 at term 8"),
    ]);
    assert_eq!(
        leaders(&Logs::of(&[&text]).report()),
        [("c3".to_owned(), Some(8))]
    );
}

#[test]
fn year_is_printed_only_if_it_was_logged() {
    let text = "-- Journal begins at Mon 2024-06-03 08:00:00 UTC. --\n\
        Jun 03 09:00:00 host etcd[1]: a1 became leader at term 2\n\
        Jun 04 09:00:00 host etcd[1]: a1 became follower at term 3\n";
    let report = Logs::of(&[text]).report();
    assert_eq!(
        report.periods[0].start.time.as_deref(),
        Some("06-03 09:00:00")
    );
}

/// Returns the log of a Nomad server that starts and wins an election.
fn run_of(name: &str, address: &str, seconds: u32) -> String {
    log(&[
        (
            seconds,
            "nomad.raft: initial configuration: index=0 servers=[]",
        ),
        (
            seconds,
            &format!("nomad: adding server: name={name}.global addr={address}"),
        ),
        (
            seconds + 5,
            &format!("nomad.raft: Node at {address} [Leader]"),
        ),
    ])
}

#[test]
fn servers_that_swap_addresses_or_share_a_name_stay_apart() {
    let names = |logs: Logs| -> Vec<String> {
        leaders(&logs.report())
            .into_iter()
            .map(|(name, _)| name)
            .collect()
    };
    let east = run_of("east", "x:1", 0) + &run_of("east", "y:1", 20);
    let west = run_of("west", "y:1", 10) + &run_of("west", "x:1", 30);
    assert_eq!(
        names(Logs::of(&[&east, &west])),
        ["east", "west", "east", "west"]
    );

    let clones = Logs::of(&[&run_of("east", "x:1", 0), &run_of("east", "y:1", 1)]);
    assert_eq!(names(clones), ["a", "b"]);
}

#[test]
fn time_before_a_restart_is_drawn_as_unknown() {
    let report = Logs::fixture("incidents/etcd-power-cut").report();
    assert!(report.periods[1].is_unknown, "{report}");
    let svg = report.svg(816);
    // One is in the legend.
    assert_eq!(svg.matches(">unknown<").count(), 2);
    assert!(!svg.contains("term 2<"));
}

#[test]
fn narrow_picture_labels_the_longest_gap_and_tells_names_apart() {
    let svg = Logs::fixture("incidents/etcd-disk-full").report().svg(340);
    assert!(svg.contains("27.5 s<") && !svg.contains("6.2 s<"));

    let [first, second] = [1, 2].map(|n| {
        run_of(
            &format!("server-{n}-in-frankfurt"),
            &format!("x:{n}"),
            10 * n,
        )
    });
    let svg = Logs::of(&[&first, &second]).report().svg(340);
    assert!(svg.contains("-1\u{2026}<") && svg.contains("-2\u{2026}<"));
}

#[test]
fn counts_allow_for_the_election_of_vault_init() {
    // With that election, m1 campaigned four times and won three times.
    assert_says(
        &Logs::fixture("logs/vault-unsealed-late"),
        "m1 campaigned at least 3 times and won at least twice",
    );
}

#[test]
fn refused_vote_shows_only_what_the_voter_believed() {
    // The leader had stepped down 5 s before the last refusal.
    assert_says(
        &Logs::fixture("logs/consul-stale-leader"),
        "while m3 believed it had a leader.",
    );
}

#[test]
fn steady_leader_does_not_imply_that_requests_succeeded() {
    // In each of these, all writes failed for about 20 s.
    for (folder, quote) in [
        ("logs/consul-mtu", "i/o timeout"),
        ("logs/etcd-quota", "alarm NOSPACE"),
        ("logs/vault-audit", "failed to audit"),
    ] {
        let logs = Logs::fixture(folder);
        assert_says(&logs, "led. Requests may still have failed.");
        assert_says(&logs, quote);
    }
}
