//! The tests that `cargo xtask test --full` runs.

use raftworks_scenario::recording::Recording;
use raftworks_view::recording::RecordedRun;

use super::*;

/// Plays a recording, and returns the pauses that the playground lists for it.
fn pauses_in(recording: &str) -> String {
    let recording = Recording::parse(recording).expect("a recording");
    let recorded = RecordedRun::play(&recording).expect("it plays as recorded");
    recorded.properties().pauses.join(" ")
}

#[test]
#[ignore = "needs Go"]
fn go_build_replaces_a_program_but_no_source() {
    let lab = Lab::with_flaw("none");
    for file in ["raft.go", "../go.mod", "../labrpc/labrpc.go"] {
        let before = std::fs::read(lab.package.join(file)).expect("a file");
        let refused = lab.expect(2, &format!("raftworks go build . -o {file}"));
        assert!(refused.contains("is an input of this command"), "{refused}");
        lab.expect(2, &format!("raftworks go fuzz . --json-lines {file}"));
        assert_eq!(
            std::fs::read(lab.package.join(file)).expect("a file"),
            before
        );
    }

    lab.write("my-raft", "an old program");
    lab.expect(0, "raftworks go build . -o my-raft && ./my-raft describe");
}

#[test]
#[ignore = "needs Go"]
fn go_fuzz_json_resume_and_merge_end_with_the_same_line() {
    for (flaw, options, status, phrase) in [
        ("none", "--public-api", 0, " checks off"),
        (
            "none",
            "--field AppendEntries.success=Missing",
            0,
            "; some checks of RPCs were off",
        ),
        ("none", "--scenario short.raft", 1, "INCONCLUSIVE: 2 seeds"),
        ("panic", "", 1, "FAILED: Panic in "),
    ] {
        let lab = Lab::with_flaw(flaw);
        let too_short = "servers 3\nuntil 100ms\nat 1s settle";
        lab.write("short.raft", too_short);

        let fuzz =
            format!("raftworks go fuzz . {options} --shrink-time-limit 1ms --json-lines a.jsonl");
        let report = lab.expect(status, &format!("{fuzz} --seeds 0..2"));
        let line = report.lines().last().expect("a verdict");
        assert_says(line, &[phrase]);
        assert!(!report.contains("[raftworks:"), "{report}");

        lab.shell(&format!("rm a.jsonl; {fuzz} --seeds 1..2"));
        for command in [
            &format!("{fuzz} --seeds 0..2 --resume"),
            "raftworks merge a.jsonl",
        ] {
            assert_eq!(lab.expect(status, command).lines().last(), Some(line));

            let output = lab.shell(&format!("{command} --json"));
            let json: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
            let (verdict, summary) = line.split_once(": ").expect("a summary");
            assert_eq!(json["verdict"], verdict.to_lowercase());
            assert_eq!(json["summary"], summary);
        }
    }
}

#[test]
#[ignore = "needs Go"]
fn pass_lists_only_what_a_student_can_turn_on() {
    let fuzz = "raftworks go fuzz . --seeds 0..2";
    let part_a = Lab::with_flaw("ends-with-a").expect(0, fuzz);
    assert_eq!(
        after(&part_a, "PASSED:"),
        "2 seeds, no failures; parts B, C and D not tested"
    );
    assert_says(&part_a, &["`--part b`", "`--part c`", "`--part d`"]);

    let lab = Lab::with_flaw("none");
    let public = lab.expect(0, &format!("{fuzz} --public-api"));
    assert_says(&public, &["no private fields", "your RPCs were not read"]);
    assert_says(&public, &["Your log and commitIndex were not read"]);
    let no_vote = lab.expect(0, &format!("{fuzz} --field vote=Replica.self"));
    assert_says(&no_vote, &["If votedFor was not read"]);

    for report in [part_a, public, no_vote] {
        for word in ["adapter", "Match Index", "Not part of", "digest", "replies"] {
            assert!(!report.contains(word), "{word} in:\n{report}");
        }
    }
}

#[test]
#[ignore = "needs Go"]
fn race_is_found_named_and_reproduced_until_it_is_fixed() {
    let lab = Lab::new(2025, "mutex", "race-sends-in-later-term");
    let before = lab.files();

    let report = lab.expect(
        1,
        "raftworks go fuzz . --shrink-time-limit 600s 2>/dev/null",
    );
    let phrases = [
        "is violated",
        "Related rules: - Only the leader of a term sends AppendEntries.",
        "Why it matters",
        "before the lock at style.go:",
        "called from replica.go:",
    ];
    assert_says(&report, &phrases);

    let recording = std::fs::read_to_string(lab.package.join(after(&report, "Recording:")));
    let pauses = pauses_in(&recording.expect("a recording"));
    assert_says(&pauses, &["paused for", "called from replica.go:"]);

    let mut files = lab.files();
    files.retain(|path, _| !path.to_string_lossy().contains("raftworks-failures"));
    assert_eq!(files, before);

    let reproduce = after(&report, "Reproduce:");
    let repeated = lab.expect(1, &format!("{reproduce} 2>/dev/null"));
    let name = "Appends Come from Leaders";
    assert_eq!(failure_lines(&repeated, name), failure_lines(&report, name));
    assert_says(&repeated, &["Input of S", "called from replica.go:"]);

    lab.replace_in(&["flaw.go"], "race-sends-in-later-term", "none");
    lab.expect(0, reproduce);
}
