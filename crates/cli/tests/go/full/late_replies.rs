//! Tests the openings in which a leader gets a reply long after its request.

use super::{Edits, Lab, after, assert_says};

const LEADER_RETURNS: &str = "raftworks go fuzz . --seeds 19..20 --shrink-time-limit 1ms";
const LATE_REFUSAL: &str = "raftworks go fuzz . --seeds 18..19 --shrink-time-limit 1ms";

/// Styles, each with a heartbeat interval and a range of election timeouts in milliseconds.
const TIMINGS: [(&str, u32, u32, u32); 6] = [
    ("mutex", 100, 300, 600),
    ("channels", 10, 150, 300),
    ("polling", 100, 200, 300),
    ("mutex", 150, 250, 300),
    ("channels", 100, 1500, 3000),
    ("polling", 40, 250, 1250),
];

/// Generates a correct lab for each of the [`TIMINGS`], one at a time.
pub(super) fn labs() -> impl Iterator<Item = Lab> {
    TIMINGS.into_iter().map(|(style, heartbeat, min, max)| {
        println!("{style}: heartbeat {heartbeat} ms, election timeout {min} to {max} ms");
        Lab::new(2024, style, "none")
            .with("= 100 * time", &format!("= {heartbeat} * time"))
            .with("= 300 * time", &format!("= {min} * time"))
            .with("int64(minTimeout)", &format!("{} * 1e6", max - min))
    })
}

/// A leader sends entries only with its heartbeats.
pub(super) const WAITS_FOR_HEARTBEAT: &Edits = &[(
    "index = r.lastIndex()\n\t\t\tr.replicate()",
    "index = r.lastIndex()",
)];

/// A leader handles a reply to a request from an earlier term of its own.
const COUNTS_OLD_REPLIES: &Edits = &[(
    "r.observeTerm(result.Term); !r.leads(term)",
    "r.observeTerm(result.Term); r.role != leader",
)];

#[test]
#[ignore = "needs Go"]
fn opening_finds_a_leader_that_counts_a_reply_from_an_earlier_term() {
    for lab in labs() {
        lab.expect(0, LEADER_RETURNS);

        let lab = lab.with_edits(COUNTS_OLD_REPLIES);
        let report = lab.expect(1, LEADER_RETURNS);
        let phrases = [
            "FAILED: Commit Justified",
            "at the timeout of the call at raft.go:",
        ];
        assert_says(&report, &phrases);
        let repeated = lab.expect(1, after(&report, "Reproduce:"));
        assert_says(&repeated, &["Commit Justified"]);
    }
}

/// A server sends no request to a peer while an earlier one is pending.
const ONE_CALL_PER_PEER: &Edits = &[
    ("self, size int\n", "self, size int; isBusy [7]bool\n"),
    (
        "var last int\n",
        "var last int
        var isBusy bool
        if r.exclusively(func() { isBusy, r.isBusy[peer] = r.isBusy[peer], true }); isBusy { return }
        defer r.exclusively(func() { r.isBusy[peer] = false })\n",
    ),
];

#[test]
#[ignore = "needs Go"]
fn lab_with_one_call_per_peer_recovers_from_a_long_call() {
    let lab = Lab::with_flaw("none").with_edits(ONE_CALL_PER_PEER);
    lab.expect(0, LEADER_RETURNS);
    lab.expect(0, LATE_REFUSAL);

    // The call is lost. It either times out during the recovery, or is already waiting by then.
    for settle in ["1110ms", "3s"] {
        let scenario = format!(
            "servers 3
            at 1s crash follower
            at 1100ms stall leader 1min points 999 to 999
            at 1100ms cut all -> leader
            at 1101ms write x=1 to leader
            at {settle} settle all"
        );
        lab.write("a.raft", &scenario);
        lab.expect(0, "raftworks run a.raft -- $(raftworks go build .)");
    }
}

/// A refusal can move `nextIndex` below `matchIndex`.
const TRUSTS_LATE_REFUSAL: &Edits = &[(
    "larger(r.matchIndex[peer]+1, smaller(result.Next, r.nextIndex[peer]))",
    "smaller(result.Next, r.nextIndex[peer])",
)];

/// The reply to a snapshot moves `nextIndex` only if it raises `matchIndex`.
const IGNORES_PASSED_SNAPSHOT: &Edits = &[(
    "r.matchIndex[peer] = larger(",
    "if method == \"OnImage\" && last <= r.matchIndex[peer] { return }
    r.matchIndex[peer] = larger(",
)];

#[test]
#[ignore = "needs Go"]
fn opening_finds_a_leader_that_resends_a_snapshot_after_a_late_refusal() {
    for lab in labs() {
        // This alone only repeats a request.
        let lab = lab.with_edits(TRUSTS_LATE_REFUSAL);
        lab.expect(0, LATE_REFUSAL);

        let lab = lab.with_edits(IGNORES_PASSED_SNAPSHOT);
        let phrases = ["FAILED: Liveness", "Last request to", "OnImage"];
        assert_says(&lab.expect(1, LATE_REFUSAL), &phrases);

        let lab = lab.with_edits(WAITS_FOR_HEARTBEAT);
        assert_says(&lab.expect(1, LATE_REFUSAL), &phrases);
    }
}

#[test]
#[ignore = "needs Go"]
fn opening_finds_other_forms_of_that_bug() {
    for (old, new) in [
        ("last <= r.matchIndex[peer]", "last < r.matchIndex[peer]"),
        ("result.Next = r.commitIndex + 1", "result.Next = previous"),
        (
            "smaller(result.Next, r.nextIndex[peer])",
            "larger(1, r.nextIndex[peer]-1)",
        ),
    ] {
        let lab = Lab::with_flaw("none")
            .with_edits(TRUSTS_LATE_REFUSAL)
            .with_edits(IGNORES_PASSED_SNAPSHOT)
            .with(old, new);
        assert_says(&lab.expect(1, LATE_REFUSAL), &["FAILED: Liveness"]);
    }
}
