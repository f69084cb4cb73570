//! Tests that a field which disagrees with the trial is reported as a likely bug, not as one to name.

use super::{Edits, Lab, assert_says};

/// The leader's entries start at `prevLogIndex`.
const STARTS_ONE_EARLY: &Edits = &[(
    "r.log[previous+1-r.base:]...)",
    "r.log[previous-r.base:]...)",
)];

/// A follower skips the first entry of each request.
const SKIPS_FIRST_ENTRY: &Edits = &[(
    "for i, entry := range batch.Entries {",
    "batch.Entries = batch.Entries[1:]; for i, entry := range batch.Entries {",
)];

#[track_caller]
fn assert_suspects_bug(report: &str, phrases: &[&str]) {
    assert_says(report, phrases);
    assert!(!report.contains("=NAME"), "{report}");
}

#[test]
#[ignore = "needs Go"]
fn entries_that_start_one_early_are_called_a_bug() {
    let search = "raftworks go fuzz . --seeds 0..2 --shrink-time-limit 1ms";
    let lab = Lab::with_flaw("none").with_edits(STARTS_ONE_EARLY);
    let phrases = [
        "this is a bug: every server must store each command at the index that Start returned",
        "Apply Order",
        "off by one, as in the entries of AppendEntries",
    ];
    assert_suspects_bug(&lab.expect(1, search), &phrases);

    // This design is harmless, so it only gets a note.
    let lab = lab.with_edits(SKIPS_FIRST_ENTRY);
    let rule = "this is a bug: the entries must start at prevLogIndex + 1.";
    let phrases = ["Unless you count indexes differently here,", rule];
    assert_suspects_bug(&lab.expect(0, search), &phrases);

    let named = format!("{search} --field AppendEntries.prevLogIndex=PrevLogIndex");
    let phrases = ["Unless you have named the wrong field or you count", rule];
    assert_suspects_bug(&lab.expect(0, &named), &phrases);
}

#[test]
#[ignore = "needs Go"]
fn requests_with_the_next_index_are_read_without_a_note() {
    let lab = Lab::with_flaw("none")
        .with("&Batch{term, previous,", "&Batch{term, previous + 1,")
        .with(":= batch.PrevLogIndex", ":= batch.PrevLogIndex - 1");
    let report = lab.expect(0, "raftworks go fuzz . --seeds 0..2");
    assert!(!report.contains("Cannot read"), "{report}");
}

/// A heartbeat has one entry, which only marks it as a heartbeat.
const MARKED_HEARTBEATS: &Edits = &[
    (
        "request, method, last = &Batch{",
        "if len(entries) == 0 { entries = []Entry{{Term: -1}} }; request, method, last = &Batch{",
    ),
    (
        "previous := batch.PrevLogIndex",
        "if batch.Entries[0].Term < 0 { batch.Entries = nil }; previous := batch.PrevLogIndex",
    ),
];

#[test]
#[ignore = "needs Go"]
fn entry_that_marks_a_heartbeat_causes_no_false_alarm() {
    for name in ["PrevLogIndex", "Before"] {
        let lab = Lab::with_flaw("none")
            .with_edits(MARKED_HEARTBEATS)
            .with("PrevLogIndex", name);
        let report = lab.expect(0, "raftworks go fuzz . --seeds 0..4");
        let note = "the entries of these requests are not checked";
        assert_suspects_bug(&report, &[note, "some checks of RPCs were off"]);
    }
}

#[test]
#[ignore = "needs Go"]
fn other_fields_with_the_names_of_the_paper_are_not_to_be_named() {
    for (old, new, rule) in [
        (
            "r.self, r.lastIndex(), r.termAt",
            "r.self, 2*r.lastIndex(), r.termAt",
            "lastLogIndex must be the index of the candidate's last entry",
        ),
        (
            "r.commitUpTo(last)",
            "r.commitUpTo(last); if r.commitIndex > 0 { r.commitIndex = r.lastIndex() + 1 }",
            "commitIndex must lie between",
        ),
        (
            "r.votedFor = ballot.Candidate",
            "r.votedFor = r.self",
            "votedFor must be the candidate",
        ),
        (
            "term, leads = r.currentTerm,",
            "term, leads = r.currentTerm+1,",
            "GetState must return currentTerm",
        ),
    ] {
        // The applier stays within the log, whatever the commit index is.
        let lab = Lab::with_flaw("none").with(old, new).with(
            "r.applied < r.commitIndex",
            "r.applied < smaller(r.commitIndex, r.lastIndex())",
        );
        let report = lab.expect(0, "$(raftworks go build .) describe");
        assert_suspects_bug(&report, &[&format!("this is a bug: {rule}")]);
    }
}
