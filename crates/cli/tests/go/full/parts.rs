//! Tests which parts of a lab are tested, and that a pass names the others.

use super::{Edits, Lab, after, assert_says};

const SEARCH: &str = "raftworks go fuzz . --seeds 0..10 --shrink-time-limit 1ms";

#[test]
#[ignore = "needs Go"]
fn unfinished_lab_is_tested_for_what_it_has() {
    for (flaw, parts, untested) in [
        ("ends-with-a", "A (elections)", "parts B, C and D"),
        ("ends-with-b", "A (elections), B (log)", "parts C and D"),
        (
            "ends-with-c",
            "A (elections), B (log), C (persistence)",
            "part D",
        ),
    ] {
        let report = Lab::with_flaw(flaw).expect(0, "raftworks go fuzz . --seeds 0..20");
        assert_eq!(after(&report, "Testing parts:"), parts);
        assert_eq!(
            after(&report, "PASSED:"),
            format!("20 seeds, no failures; {untested} not tested")
        );
    }

    let lab = Lab::with_flaw("ends-with-b");
    lab.expect(1, "raftworks go fuzz . --part c --shrink-time-limit 1s");
}

#[test]
#[ignore = "needs Go"]
fn untested_parts_are_in_the_json_and_survive_resume_and_merge() {
    for (flaw, option, caveats) in [
        ("none", "", vec![]),
        ("none", "--part c", vec!["part D not tested"]),
        ("none", "--part b", vec!["parts C and D not tested"]),
        ("none", "--part a", vec!["parts B, C and D not tested"]),
        ("ends-with-c", "", vec!["part D not tested"]),
    ] {
        let lab = Lab::with_flaw(flaw);
        let fuzz = format!("raftworks go fuzz . {option} --seeds 0..2 --json-lines a.jsonl");
        let line = [vec!["PASSED: 2 seeds, no failures"], caveats.clone()].concat();

        for command in [
            &fuzz,
            &format!("{fuzz} --resume"),
            "raftworks merge a.jsonl",
        ] {
            let report = lab.expect(0, command);
            assert_eq!(report.lines().last(), Some(line.join("; ").as_str()));

            let output = lab.shell(&format!("{command} --json"));
            let json: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
            assert_eq!(json["caveats"], serde_json::json!(caveats), "{command}");
        }
    }
}

#[test]
#[ignore = "needs Go"]
fn bug_in_a_part_does_not_make_it_look_unfinished() {
    let lab = Lab::with_flaw("ignores-snapshots");
    let report = lab.expect(
        1,
        "raftworks go fuzz . --seeds 0..60 --shrink-time-limit 1s",
    );
    assert_says(&report, &["D (snapshots)"]);
}

/// Every change of the log is persisted, but no change of the term or the vote.
const PERSISTS_ONLY_LOG: &Edits = &[
    ("nobody, follower\n\t\tr.store()", "nobody, follower"),
    ("{r.self: true}\n\tr.store()", "{r.self: true}"),
    ("default:\n\t\t\tr.store()", "default:"),
];

/// Returns a lab that calls `store` only where `new` replaces `old`.
fn persisting_only(flaw: &str, old: &str, new: &str) -> Lab {
    Lab::with_flaw(flaw)
        .with("r.store()", "r.updateTail()")
        .with(old, new)
}

#[test]
#[ignore = "needs Go"]
fn lab_that_persists_anything_is_tested_for_persistence() {
    let fails_unless_excluded = |lab: Lab| {
        assert_says(&lab.expect(1, SEARCH), &["C (persistence)", "FAILED"]);
        let excluded = lab.expect(0, "raftworks go fuzz . --seeds 0..2 --part b");
        assert_says(&excluded, &["parts C and D not tested"]);
    };
    fails_unless_excluded(Lab::with_flaw("none").with_edits(PERSISTS_ONLY_LOG));

    // These persist on a commit, with a snapshot, and after a leader has stepped down.
    for (before, condition) in [
        ("r.commitIndex = index\n", "true"),
        ("if flaw == \"compacts-before-storing\"", "true"),
        (
            "r.currentTerm, r.votedFor, r.role = term",
            "r.role == leader",
        ),
    ] {
        let store = format!("if {condition} {{ r.store() }}; {before}");
        fails_unless_excluded(persisting_only("none", before, &store));
    }
}

#[test]
#[ignore = "needs Go"]
fn search_starts_again_if_a_lab_persists_only_after_faults() {
    let append = "r.log = append(r.log[:index-r.base]";
    let on_conflict = format!("if index <= r.lastIndex() {{ r.store() }}; {append}");

    for (flaw, part) in [("none", "--part d"), ("ends-with-c", "--part c")] {
        let lab = persisting_only(flaw, append, &on_conflict);
        let search = "raftworks go fuzz . --seeds 19..30 --shrink-time-limit 1ms";
        let report = lab.expect(1, search);
        assert_says(&report, &["starting again with", "C (persistence)"]);
        assert_says(after(&report, "Reproduce:"), &[part]);
        assert!(!report.contains("[raftworks:"), "{report}");
    }
}

/// Returns a lab whose `Snapshot` trims the log, and leaves the rest to later calls of `store`.
fn trimming_without_storing() -> Lab {
    let end = "\n\t\t}\n\t})\n}\n\nfunc (r *Replica) runApplier";
    Lab::with_flaw("none").with(&format!("r.store(){end}"), end)
}

#[test]
#[ignore = "needs Go"]
fn lab_that_takes_snapshots_is_tested_for_them() {
    // This one ignores a snapshot of a short log, which is no bug.
    let lab = Lab::with_flaw("none").with("if index <= r.base {", "if index < r.base+20 {");
    let report = lab.expect(0, SEARCH);
    assert_says(&report, &["D (snapshots)", "log=Replica.log"]);

    let report = trimming_without_storing().expect(0, "$(raftworks go build .) describe");
    assert_says(&report, &["D (snapshots)"]);

    // This one never persists its snapshot.
    let lab = trimming_without_storing().with("Bytes(), r.snapshot)", "Bytes(), nil)");
    for options in ["", "--public-api"] {
        let report = lab.expect(1, &format!("{SEARCH} {options}"));
        assert_says(&report, &["D (snapshots)", "FAILED"]);
    }

    // This one persists nothing at all.
    let lab = Lab::with_flaw("none").with("r.store()", "r.updateTail()");
    let report = lab.expect(0, SEARCH);
    assert_says(&report, &["B (log), D (snapshots)", "; part C not tested"]);
}
