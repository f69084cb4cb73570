//! Assertions that the tests of noraft 0.4.0 and raft-io 0.5.0 share.

use std::time::Duration;

use expect_test::expect_file;
use raftworks_harness::{Failure, FailureKind, Harness, Property, Report};

/// Asserts that the default search violates `property` first, and that the failure shrinks well.
pub fn assert_found(harness: Harness, property: Property) {
    let report = harness
        .fail_fast(true)
        .threads(1)
        .shrink_time_limit(Duration::MAX)
        .fuzz();
    println!("{report}");

    assert!(violation(&report, property).steps() <= 10);
    assert!(report.elapsed() < Duration::from_secs(60));
}

/// Asserts that `example.raft` violates `property`, and that the playground has its current
/// recording. With `UPDATE_EXPECT=1`, replaces that recording instead.
pub fn assert_recorded(harness: &Harness, property: Property) {
    let report = harness.clone().fail_fast(true).run_file("example.raft");
    let recording = violation(&report, property)
        .recording_path
        .as_ref()
        .unwrap();

    let name = harness.implementation().name().replace(' ', "-");
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/recordings");
    let actual = std::fs::read_to_string(recording).unwrap();
    expect_file![format!("{folder}/{name}.raftrec")].assert_eq(&actual);
}

fn violation(report: &Report, property: Property) -> &Failure {
    report
        .failure()
        .filter(|failure| failure.kind == FailureKind::Violation(property))
        .unwrap_or_else(|| panic!("expected a violation of {property:?}\n{report}"))
}
