//! Tests the opening in which a snapshot reaches a follower that has applied later entries.

use super::late_replies::{WAITS_FOR_HEARTBEAT, labs};
use super::{Edits, Lab, after, assert_says};

const LATE_SNAPSHOT: &str = "raftworks go fuzz . --seeds 17..18 --shrink-time-limit 1ms";

/// A follower compares a snapshot only with its own, and delivers it even if it has applied more.
const DELIVERS_OLD_SNAPSHOT: &Edits = &[
    ("self, size int\n", "self, size int; isPending bool\n"),
    ("index <= r.commitIndex &&", "index <= r.base &&"),
    (
        "index, image.Data, index",
        "index, image.Data, larger(index, r.commitIndex); r.isPending = true",
    ),
    (
        "r.applied < index {\n\t\t\t\tr.applied, deliver = index,",
        "r.isPending {\n\t\t\t\tr.isPending, r.applied, deliver = false, larger(index, r.applied),",
    ),
    ("return r.applied <", "return r.isPending || r.applied <"),
];

/// A leader ignores a reply that takes longer than 100 ms.
const CALLS_TIME_OUT_EARLY: &Edits = &[(
    "if request == nil || !r.host.Invoke(peer, method, request, &result) {",
    "start := time.Now()
    if request == nil || !r.host.Invoke(peer, method, request, &result) || time.Since(start) > 1e8 {",
)];

#[track_caller]
fn assert_finds_old_snapshot(lab: &Lab) -> String {
    let report = lab.expect(1, LATE_SNAPSHOT);
    let phrases = [
        "FAILED: Apply Order",
        "A late snapshot had moved the service back",
        "Ignore a snapshot that does not exceed what you have committed.",
    ];
    assert_says(&report, &phrases);
    assert!(!report.contains("off by one"), "{report}");
    report
}

#[test]
#[ignore = "needs Go"]
fn opening_finds_an_old_snapshot_with_any_timeouts() {
    for lab in labs() {
        lab.expect(0, LATE_SNAPSHOT);

        let lab = lab.with_edits(DELIVERS_OLD_SNAPSHOT);
        assert_finds_old_snapshot(&lab);
        assert_finds_old_snapshot(&lab.with_edits(WAITS_FOR_HEARTBEAT));
    }
}

#[test]
#[ignore = "needs Go"]
fn opening_finds_an_old_snapshot_if_calls_time_out_early() {
    let lab = Lab::with_flaw("none").with_edits(CALLS_TIME_OUT_EARLY);
    lab.expect(0, LATE_SNAPSHOT);
    assert_finds_old_snapshot(&lab.with_edits(DELIVERS_OLD_SNAPSHOT));
}

#[test]
#[ignore = "needs Go"]
fn saved_failure_passes_only_on_the_repaired_lab() {
    let lab = Lab::with_flaw("none").with_edits(DELIVERS_OLD_SNAPSHOT);
    let report = assert_finds_old_snapshot(&lab);
    let reproduce = after(&report, "Reproduce:");
    lab.expect(1, reproduce);

    let on_core = format!("raftworks run {}", after(&report, "Scenario:"));
    assert_says(&lab.expect(1, &on_core), &[reproduce, "INCONCLUSIVE"]);

    let repaired = lab.with("index <= r.base &&", "index <= r.commitIndex &&");
    repaired.expect(0, reproduce);
}
