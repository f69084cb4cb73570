//! The tests of the adapter for hashicorp/raft.

use super::*;

pub(super) fn adapter() -> Lab {
    let package = concat!(env!("CARGO_MANIFEST_DIR"), "/../../adapters/hashicorp").into();
    Lab { package }
}

#[test]
#[ignore = "needs Go"]
fn adapter_conforms() {
    let directory = temp_path("failures");
    let code =
        format!("raftworks go fuzz . --conformance {KNOWN_READS} --output-dir '{directory}'");
    adapter().expect(0, &code);
}

/// The library commits that entry with the previous configuration, which is safe.
#[test]
#[ignore = "needs Go"]
fn sole_voter_may_commit_the_addition_of_a_server() {
    let path = temp_path("sole-voter.raft");
    let scenario = "servers 2\nmembers 1\nuntil 3s\nat 1s add voter 2\n";
    std::fs::write(&path, scenario).expect("a file");

    let code = format!("raftworks run '{path}' --fail-fast -- \"$(raftworks go build .)\"");
    let report = adapter().expect(0, &code);
    // A pass names only the properties that were not checked.
    assert!(!report.contains("Commit Justified"), "{report}");
}

#[test]
#[ignore = "needs Go"]
fn race_with_a_disk_write_is_named() {
    let directory = temp_path("failures");
    let fuzz = format!(
        "raftworks go fuzz . --fail-fast --shrink-time-limit 600s --output-dir '{directory}'"
    );

    let race = adapter().expect(1, &format!("{fuzz} --seeds 60..61"));
    let overlap = "began a disk write while the one for an earlier input (ElectionTimeout)";
    assert_says(&race, &["Term Monotonicity", "Heartbeat", overlap]);

    let no_race = adapter().expect(1, &format!("{fuzz} --seeds 31..32"));
    assert!(!no_race.contains("began a disk write"), "{no_race}");
}

#[test]
#[ignore = "needs Go"]
fn findings_reproduce_without_the_adapter() {
    let report = adapter().expect(0, "raftworks go test findings --seeds 0..4");
    assert_says(&report, &["12 tests"]);
}
