//! Tests the findings about violations of Raft's guarantees.

use crate::common::{Logs, has_violation};

const VOTES_FOR_B: &str =
    "a [logterm: 1, index: 3, vote: 0] cast MsgVote for b [logterm: 1, index: 3] at term 5\n";
const RESTARTS: &str = "a became follower at term 4\n\
    newRaft a [peers: [], term: 4, commit: 3, applied: 0, lastindex: 3, lastterm: 1]\n";

#[test]
fn two_leaders_come_first_whatever_the_clocks_say() {
    let logs = Logs::fixture("logs/etcd-text").replace(
        2,
        "became follower at term 3",
        "became leader at term 3",
    );
    for logs in [logs.skew(2, -3_600_000), logs] {
        let report = logs.report();
        assert_eq!(report.headline, "m2 and m3 were both leaders of term 3.");
        assert_eq!(report.findings[0].evidence.len(), 2);
    }
}

#[test]
fn hearsay_is_no_violation() {
    let logs = Logs::of(&[
        "raft.node: a1 elected leader c3 at term 7",
        "raft.node: b2 changed leader from c3 to d4 at term 7",
    ]);
    assert!(!has_violation(&logs.report()));
}

#[test]
fn two_leaders_are_found_in_raft_rs_and_hashicorp_logs() {
    let logs = Logs::fixture("logs/raft-rs-text").replace(
        1,
        "became follower at term 2",
        "became leader at term 2",
    );
    assert_eq!(
        logs.report().headline,
        "1 and 2 were both leaders of term 2."
    );
    let logs = Logs::fixture("incidents/nomad-leader-crash").replace(0, "term=3", "term=2");
    assert_eq!(
        logs.report().headline,
        "m1 and m2 were both leaders of term 2."
    );
}

#[test]
fn forced_cluster_is_named() {
    let expected =
        "m1 and m3 were both leaders of term 3, after m1 was started with --force-new-cluster.";
    assert_eq!(
        Logs::fixture("logs/etcd-3.5-forced").report().headline,
        expected
    );
}

#[test]
fn wiped_member_is_one_finding() {
    let expected = "m1 has lost entries that it had acknowledged, and its term fell from 3 to 0.";
    assert_eq!(
        Logs::fixture("logs/etcd-3.5-wiped").report().headline,
        expected
    );
}

#[test]
fn term_that_a_crash_undid_is_no_violation() {
    let voter = [VOTES_FOR_B, RESTARTS].concat();
    assert!(!has_violation(&Logs::of(&[&voter]).report()));
}

#[test]
fn term_must_not_fall_below_a_persisted_one() {
    let logs = Logs::fixture("logs/etcd-text");
    let running = logs
        .clone()
        .replace(1, "follower at term 4", "follower at term 1");
    assert_eq!(
        running.report().headline,
        "The term of m2 fell from 4 to 1."
    );
    // The member had won the election of term 2, so it had persisted that term.
    let restarted = logs.replace(0, "term: 2, commit", "term: 1, commit");
    assert_eq!(
        restarted.report().headline,
        "The term of m1 fell from 2 to 1."
    );
}

#[test]
fn file_that_is_cut_inside_a_line_is_no_violation() {
    let cut_term = "a1 became candidate at term 12\na1 became leader at term 1";
    assert!(!has_violation(&Logs::of(&[cut_term]).report()));
    assert!(has_violation(
        &Logs::of(&[&format!("{cut_term}\n")]).report()
    ));
    let cut_id = "1 became leader at term 2\nraft.node: a1 elected leader a1 at term 2\n";
    assert!(!has_violation(&Logs::of(&[cut_id]).report()));
}

#[test]
fn rotated_files_in_any_order_are_no_violation() {
    for fixture in ["etcd-text", "etcd-json", "raft-rs-text", "raft-rs-json"] {
        let logs = Logs::fixture(&format!("logs/{fixture}"));
        for length in [3, 7, 11, 19, 30] {
            let mut parts = Vec::new();
            for (name, text) in &logs.skew(1, 20_000).0 {
                let lines: Vec<&str> = text.split_inclusive('\n').collect();
                // Every fourth part is lost.
                let kept = lines
                    .chunks(length)
                    .enumerate()
                    .filter(|(number, _)| number % 4 != 3);
                parts
                    .extend(kept.map(|(number, part)| (format!("{name}.{number}"), part.concat())));
            }
            parts.reverse();
            let report = Logs(parts).report();
            assert!(!has_violation(&report), "{fixture}, {length}:\n{report}");
        }
    }
}
