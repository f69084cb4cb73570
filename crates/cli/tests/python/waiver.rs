//! Tests that the text and the JSON of a program's run agree on whether liveness was waived.

use serde_json::Value;

use crate::common::file;
use crate::common::python::{assert_contains, example, exits_with, install, with_python};

#[test]
#[ignore = "needs Python"]
fn a_slow_election_is_neither_a_waiver_nor_a_recovery() {
    install(&example(&[]));
    file(
        "a.raft",
        b"servers 3\nelection-timeout 150ms..150ms\nlatency 10ms\nat 100ms settle\nuntil 60s\n",
    );

    let text = exits_with(1, &with_python("run a.raft"));
    assert_contains(&text, &["INCONCLUSIVE: the cluster did not recover"]);
    assert_contains(&text, &["? Liveness: servers 2 3 are healthy"]);
    assert_contains(&text, &["Undecided:", "at least 1.1 times the shortest"]);
    assert!(!text.to_lowercase().contains("waived"), "{text}");

    let json: Value = serde_json::from_slice(&with_python("run a.raft --json").stdout).unwrap();
    assert_eq!(json["recovery"]["waived"], false);
    assert_eq!(json["recovery"]["holds"], false);
}
