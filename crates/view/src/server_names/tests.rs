//! Tests of the names in generated text, and of their short forms.

use raftworks_scenario::parse_action;
use raftworks_sim::FailedPrecondition;

use super::*;
use crate::describe::{capitalize, servers};
use crate::t;

const THREE: [ServerId; 3] = [ServerId(1), ServerId(2), ServerId(3)];

/// Enters the names of three servers. An empty label stands for none.
fn enter_labels(labels: [&str; 3]) -> Scope {
    enter(&Scenario {
        server_labels: THREE.into_iter().zip(labels.map(str::to_owned)).collect(),
        ..Scenario::default()
    })
}

#[test]
fn labels_are_names_unless_two_are_equal() {
    for (labels, expected) in [
        (["a", "b", "c"], "a, b and c"),
        (["a", "", "AWS S2"], "a, S2 and AWS S2"),
        (["S0", "S1", "S2"], "S0, S1 and S2"),
        (["S2", "S1", ""], "S2, S1 and S3"),
        (["east", "east", "west"], "S1, S2 and S3"),
    ] {
        let _names = enter_labels(labels);
        assert_eq!(servers(&THREE), expected);
    }
}

#[test]
fn a_server_whose_number_is_taken_gets_another_name() {
    for (labels, id, expected) in [
        (["S4", "S5", "S6"], 4, "#4"),
        (["S4", "S5", "S6"], 7, "S7"),
        (["S2", "", "c"], 2, "#2"),
        (["S3", "#3", ""], 3, "##3"),
    ] {
        let _names = enter_labels(labels);
        assert_eq!(server_name(ServerId(id)), expected);
    }
}

#[test]
fn the_simulators_errors_get_the_names_and_the_users_text_does_not() {
    let _names = enter_labels(["S0", "S1", "S2"]);
    let reason = FailedPrecondition::Down(ServerId(2));
    assert_eq!(named(&reason), "S1 is down");
    assert!(t!("label-action-refused", reason).contains("S1 is down"));

    assert_eq!(t!("command-read-it", key = "S2"), "Read S2");
    for line in ["write S1=S2", "write owner=\"S2 and S3\""] {
        assert_eq!(named(&parse_action(line).unwrap()), line);
    }
}

#[test]
fn a_scope_restores_the_previous_names() {
    let _outer = enter_labels(["a", "b", "c"]);
    {
        let _inner = enter_labels(["x", "y", "z"]);
        assert_eq!(server_list(&THREE), "x, y, z");
        let _numbers = enter_numbers();
        assert_eq!(server_list(&THREE), "S1 S2 S3");
    }
    assert_eq!(server_list(&THREE), "a, b, c");
}

#[test]
fn a_name_keeps_its_case_at_the_start_of_a_sentence() {
    let _names = enter_labels(["infra0", "no", ""]);
    assert_eq!(capitalize("infra0 crashes"), "infra0 crashes");
    assert_eq!(capitalize("nothing to change"), "Nothing to change");
}

#[test]
fn short_forms_tell_the_servers_apart() {
    for (labels, expected) in [
        (["Frankfurt", "Oslo", ""], "Fra…, Oslo and S3"),
        (["broker-01", "broker-02", "broker-12"], "…01, …02 and …12"),
        (
            ["replicaA", "replicaB", "東京リージョン"],
            "…A, …B and 東京リ…",
        ),
        (["eu-1a", "eu-1b", "us-1a"], "e…a, …b and us-…"),
        (["db-x-new", "db-y-new", ""], "db-x-new, db-y-new and S3"),
    ] {
        let _names = enter_labels(labels);
        assert_eq!(current().abbreviate(&servers(&THREE)), expected);
    }
}

#[test]
fn a_name_is_mentioned_as_a_word_of_its_own() {
    let _names = enter_labels(["db", "db 2", "10.0.0.1"]);
    for (text, expected) in [
        ("db 2 follows db.", &[2, 1][..]),
        ("10.0.0.1’s log, not 10.0.0.12’s, nor mongodb’s", &[3]),
        ("节点db崩溃", &[1]),
    ] {
        let ids: Vec<u64> = current().mentioned_in(text).iter().map(|id| id.0).collect();
        assert_eq!(ids, expected, "{text}");
    }
}
