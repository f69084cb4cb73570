//! Tests `raftworks go` on a Raft with planted bugs.
//!
//! These tests need Go, so they are ignored by default. `cargo xtask test --full` runs `quick`, and
//! `cargo xtask campaign` runs the others.

mod lab;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::common::layout::failure_lines;
use crate::common::{stderr, stdout, temp_path};

const TESTDATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../go/testdata");
/// Passes over a bug of hashicorp/raft that shows even without faults.
const KNOWN_READS: &str = "--ignore read-and-lease-rules";
const STYLES: [&str; 3] = ["mutex", "channels", "polling"];

/// Exact replacements in Go code, each with the old and the new text. They apply in order.
type Edits = [(&'static str, &'static str)];

/// Renames every field called `Term`, but not fields such as `PrevLogTerm`.
const TERM_AS_EPOCH: &Edits = &[
    ("\tTerm", "\tEpoch"),
    ("struct{ Term", "struct{ Epoch"),
    ("{Term:", "{Epoch:"),
    (".Term", ".Epoch"),
];

/// The leader persists nothing in `Start`.
const UNPERSISTED_START: (&str, &str) = (
    "r.store()\n\t\t\tindex = r.lastIndex()",
    "index = r.lastIndex()",
);

/// The leader's own copy is part of the majority.
const ONE_FOLLOWER_DOWN: &str = "
    servers 3
    until 2s
    latency 2ms
    disk 1ms
    at 1s crash follower
    at 1100ms write x=1 to leader";

/// A generated solution of the lab, in a folder of its own.
struct Lab {
    package: PathBuf,
}

impl Lab {
    fn new(year: u32, style: &str, flaw: &str) -> Lab {
        let root = PathBuf::from(temp_path(&format!("{year}-{style}-{flaw}")));
        let package = lab::generate(Path::new(TESTDATA), &root, year, style, flaw);
        Lab { package }
    }

    fn with_flaw(flaw: &str) -> Lab {
        Lab::new(2024, "mutex", flaw)
    }

    /// Replaces every occurrence of `old` in `replica.go` and in the lab's API around it.
    #[track_caller]
    fn with(self, old: &str, new: &str) -> Lab {
        self.replace_in(&["replica.go", "raft.go"], old, new);
        self
    }

    #[track_caller]
    fn with_edits(mut self, edits: &Edits) -> Lab {
        for (old, new) in edits {
            self = self.with(old, new);
        }
        self
    }

    /// Replaces every occurrence of `old` in the named files. Panics if there is none, because a
    /// test for false alarms would also pass on the unchanged code.
    #[track_caller]
    fn replace_in(&self, names: &[&str], old: &str, new: &str) {
        let mut is_found = false;
        for name in names {
            let text = std::fs::read_to_string(self.package.join(name)).expect("a file");
            is_found |= text.contains(old);
            self.write(name, &text.replace(old, new));
        }
        assert!(is_found, "no “{old}” in {names:?}");
    }

    fn write(&self, name: &str, text: &str) {
        std::fs::write(self.package.join(name), text).expect("a file");
    }

    /// Runs a line of shell code in the package's directory.
    fn shell(&self, code: &str) -> Output {
        let binary = Path::new(env!("CARGO_BIN_EXE_raftworks"));
        let folder = binary.parent().expect("a folder").display();
        let path = format!("{folder}:{}", std::env::var("PATH").expect("a path"));

        Command::new("sh")
            .args(["-c", code])
            .current_dir(&self.package)
            .env("PATH", path)
            .output()
            .expect("a shell")
    }

    /// Runs shell code, asserts its exit status, and returns all that it printed.
    #[track_caller]
    fn expect(&self, status: i32, code: &str) -> String {
        let output = self.shell(code);
        let text = stderr(&output) + &stdout(&output);
        assert_eq!(output.status.code(), Some(status), "{code}:\n{text}");
        text
    }

    /// Returns the contents of all files of the module.
    fn files(&self) -> BTreeMap<PathBuf, Vec<u8>> {
        let mut files = BTreeMap::new();
        let mut folders = vec![self.package.join("..")];
        while let Some(folder) = folders.pop() {
            for entry in std::fs::read_dir(folder).expect("a folder").flatten() {
                match std::fs::read(entry.path()) {
                    Ok(bytes) => _ = files.insert(entry.path(), bytes),
                    Err(_) => folders.push(entry.path()),
                }
            }
        }
        files
    }
}

#[track_caller]
fn assert_says(text: &str, phrases: &[&str]) {
    // A report may wrap a sentence anywhere.
    let unwrapped = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    for phrase in phrases {
        let is_there = unwrapped(text).contains(&unwrapped(phrase));
        assert!(is_there, "no “{phrase}” in:\n{text}");
    }
}

/// Returns the rest of the line that begins with `label`.
fn after<'a>(text: &'a str, label: &str) -> &'a str {
    text.lines()
        .find_map(|line| line.strip_prefix(label))
        .expect(label)
        .trim()
}

mod quick {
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

            let fuzz = format!(
                "raftworks go fuzz . {options} --shrink-time-limit 1ms --json-lines a.jsonl"
            );
            let report = lab.expect(status, &format!("{fuzz} --seeds 0..2"));
            let line = report.lines().last().expect("a verdict");
            assert_says(line, &[phrase]);
            assert!(!report.contains("[raftworks:"), "{report}");

            lab.shell(&format!("{fuzz} --seeds 1..2"));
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
}

mod full {
    mod advice;
    mod busy;
    mod late_replies;
    mod parts;
    mod recognition;
    mod resume;

    use super::*;

    #[test]
    #[ignore = "needs Go"]
    fn api_of_each_year_is_detected() {
        for (year, style) in (2021..=2026).zip(STYLES.iter().cycle()) {
            let report =
                Lab::new(year, style, "none").expect(0, "raftworks go fuzz . --seeds 0..10");
            let fields = "vote=Replica.votedFor, log=Replica.log, commit=Replica.commitIndex";
            assert_says(&report, &["C (persistence), D (snapshots)", fields]);
            assert!(!report.contains("the RPC"), "{report}");
        }
    }

    #[test]
    #[ignore = "needs Go"]
    fn each_supported_release_of_go_runs_a_lab() {
        let lab = Lab::with_flaw("none");
        lab.expect(0, &format!("cp '{TESTDATA}/maps_test.go' ."));

        for release in raftworks_go::RELEASES {
            lab.expect(
                0,
                &format!("GOTOOLCHAIN={release} raftworks go fuzz . --seeds 0..10"),
            );
            lab.expect(
                0,
                &format!("GOTOOLCHAIN={release} raftworks go test . --seeds 0..4"),
            );
        }
    }

    /// Go 1.26.3 overlooks the new files of an overlay.
    #[test]
    #[ignore = "needs Go"]
    fn first_build_works_with_an_early_release_and_an_empty_cache() {
        // The copy is outside the module cache, as an installed Go is.
        let code = r#"work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT &&
            cp -R "$(GOTOOLCHAIN=go1.26.3 go env GOROOT)" "$work/go" && chmod -R u+w "$work" &&
            export PATH="$work/go/bin:$PATH" GOROOT= GOTOOLCHAIN=local GOCACHE="$work/cache" &&
            go version && raftworks go build ."#;
        assert_says(&Lab::with_flaw("none").expect(0, code), &["go1.26.3"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn other_release_of_go_is_replaced() {
        let code = r#"mkdir -p bin && real=$(command -v go) && cat > bin/go <<END
#!/bin/sh
if [ -z "\$GOTOOLCHAIN" ]; then printf 'go1.99.0\n/\n/\n/\n'; else exec $real "\$@"; fi
END
chmod +x bin/go && GOTOOLCHAIN= PATH="$PWD/bin:$PATH" raftworks go fuzz . --seeds 0..2"#;
        let report = Lab::with_flaw("none").expect(0, code);
        assert_says(&report, &["does not support go1.99.0, so it uses go1."]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn repeated_vote_request_keeps_the_checks_of_rpcs() {
        let declaration = "var result BallotResult";
        let call = r#"r.host.Invoke(peer, "OnBallot", &ballot, &BallotResult{})"#;
        let repeat = format!("{declaration}; defer func() {{ time.Sleep(time.Second); {call} }}()");
        let lab = Lab::with_flaw("none").with(declaration, &repeat);

        let report = lab.expect(0, "raftworks go fuzz . --seeds 0..2");
        assert!(!report.contains("the RPC"), "{report}");
    }

    #[test]
    #[ignore = "needs Go"]
    fn editor_files_and_go_settings_do_not_break_the_build() {
        let lab = Lab::with_flaw("none");
        lab.expect(0, "ln -s missing '.#raft.go'");
        lab.expect(0, "GOFLAGS=-race GO111MODULE=off raftworks go build .");
        assert_says(
            &lab.expect(2, "GOCACHE=off raftworks go build ."),
            &["set GOCACHE"],
        );

        let newest = raftworks_go::RELEASES[0].trim_start_matches("go");
        lab.replace_in(&["../go.mod"], "go 1.15", &format!("go {newest}"));
        lab.expect(
            0,
            r#"cd / && GOTOOLCHAIN=auto raftworks go build "$OLDPWD""#,
        );
    }

    #[test]
    #[ignore = "needs Go"]
    fn test_main_runs_in_virtual_time_and_decides_the_result() {
        let lab = Lab::with_flaw("none");
        lab.expect(0, &format!("cp '{TESTDATA}/main_test.go' ."));

        let test = "raftworks go test . --seed 1 --run";
        lab.expect(0, &format!("{test} Setup"));
        lab.expect(1, &format!("{test} Teardown"));
        assert_says(
            &lab.expect(1, &format!("{test} Exit")),
            &["os.Exit", "main_test.go:"],
        );
    }

    #[test]
    #[ignore = "needs Go"]
    fn pause_is_named_although_the_race_shows_on_another_server() {
        let lab = Lab::with_flaw("race-appends-after-step-down");
        let scenario = "
            servers 3
            latency 10ms
            disk 1ms
            client every 10ms..100ms outstanding 8 timeout 1s reads 100% index
            at 800ms timeout 2
            at 800ms stall 1 26ms points 0 to 999
            until 1s";
        lab.write("race.raft", scenario);

        let report = lab.expect(1, "raftworks go fuzz . --scenario race.raft --seeds 5..6");
        assert_says(&report, &["Input of S2", "Paused threads", " s on S1 for "]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn harmless_oddities_cause_no_false_alarm() {
        for (flaw, phrase) in [
            ("sleeps-with-lock", "log=Replica.log"),
            ("compacts-before-storing", "snapshot=Replica.base"),
            ("commits-with-half", "commit=Replica.commitIndex"),
            ("hides-no-ops", "Unless your log has entries that they"),
            ("hides-no-ops-later", "the private fields disagree"),
        ] {
            let report = Lab::with_flaw(flaw).expect(0, "raftworks go fuzz . --seeds 0..60");
            assert_says(&report, &[phrase]);
        }
    }

    #[test]
    #[ignore = "needs Go"]
    fn harmless_habits_cause_no_false_alarm() {
        let timers = "go r.runTimers()";
        let lab = Lab::with_flaw("none").with(timers, &format!("{timers}; r.practiceHabits()"));
        lab.expect(0, &format!("cp '{TESTDATA}/habits.go' ."));
        lab.expect(0, "raftworks go test . --run Agreement --seeds 0..2");

        let become_leader = "r.role, r.nextIndex, r.matchIndex =";
        let append_no_op = "r.log = append(r.log, Entry{r.currentTerm, 1}); r.store()";
        let lab = lab.with(become_leader, &format!("{append_no_op}; {become_leader}"));
        let report = lab.expect(0, "raftworks go fuzz . --seeds 0..4");
        assert_says(&report, &["D (snapshots)", "log=Replica.log"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn channel_shared_by_servers_is_explained() {
        let share = "if shared == nil { shared = make(chan bool, 99) }; shared <- true";
        let lab = Lab::with_flaw("none").with("r.load()", &format!("r.load(); {share}"));
        lab.expect(0, "echo 'var shared chan bool' >> flaw.go");

        let report = lab.expect(2, "raftworks go fuzz .");
        assert_says(&report, &["replica.go:", "create it in `init`"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn lab_that_never_campaigns_has_no_measured_timeouts() {
        let lab = Lab::with_flaw("none").with("\tgo r.runTimers()\n", "");
        let report = lab.expect(1, "raftworks go fuzz . --shrink-time-limit 1s");
        assert_says(&report, &["did not campaign within 10 s", "no leader"]);
        assert!(!report.contains("Measured"), "{report}");
    }

    /// A leader may write to its disk in parallel with replication (dissertation §10.2.1).
    #[test]
    #[ignore = "needs Go"]
    fn leader_may_persist_as_late_as_its_commit() {
        // The second reply commits the entry while the write after the first is in progress.
        let slow_disk = "
            servers 5
            until 2s
            latency 2ms
            disk 10ms
            at 1s crash follower
            at 1s crash follower
            at 1100ms write x=1 to leader
            expect commit 1 by 2s";

        for (style, before) in [
            ("mutex", "r.commitIndex = index\n"),
            ("channels", "r.commitUpTo(last)"),
        ] {
            let lab = Lab::new(2024, style, "none")
                .with_edits(&[UNPERSISTED_START])
                .with(before, &format!("r.store(); {before}"));
            for scenario in [ONE_FOLLOWER_DOWN, slow_disk] {
                lab.write("a.raft", scenario);
                lab.expect(0, "raftworks run a.raft -- $(raftworks go build .)");
            }
            lab.expect(0, "raftworks go fuzz . --seeds 0..30");
        }
    }

    #[test]
    #[ignore = "needs Go"]
    fn applied_entry_waits_for_the_disk() {
        let commit = "r.commitIndex = index\n";
        let lab = Lab::with_flaw("none")
            .with_edits(&[UNPERSISTED_START])
            .with(commit, &format!("r.store(); {commit}"));

        // The leader crashes while it persists the entry, and S3 crashes with the only copy.
        let scenario = "
            servers 3
            until 4s
            latency 2ms
            disk 20ms
            at 10ms timeout 1
            at 190ms crash 2
            at 200ms write x=1 to 1
            at 236ms crash 1 3
            at 237ms abandon
            at 300ms restart 1 2
            at 2s write x=2";
        lab.write("a.raft", scenario);
        lab.expect(0, "raftworks run a.raft -- $(raftworks go build .)");
    }

    #[test]
    #[ignore = "needs Go"]
    fn leader_that_counts_its_unpersisted_entry_fails_once_persistence_is_tested() {
        let lab = Lab::with_flaw("none").with_edits(&[UNPERSISTED_START]);
        lab.write("a.raft", ONE_FOLLOWER_DOWN);

        let fuzz = "raftworks go fuzz . --scenario a.raft --seeds 0..1 --shrink-time-limit 1ms";
        let phrases = ["FAILED: Commit Justified", "has not persisted it."];
        assert_says(&lab.expect(1, fuzz), &phrases);
        lab.expect(0, &format!("{fuzz} --part b"));
    }

    #[test]
    #[ignore = "needs Go"]
    fn follower_that_keeps_refusing_is_shown_with_the_request() {
        let refusal = "if previous > r.lastIndex() ||";
        let lab =
            Lab::with_flaw("none").with(refusal, "if r.self == 2 || previous > r.lastIndex() ||");
        let scenario = "servers 3\nat 10ms timeout 1\nat 1s write x=1\nat 2s settle all";
        lab.write("a.raft", scenario);

        let report = lab.expect(1, "raftworks run a.raft -- $(raftworks go build .)");
        let exchange = "Last request to S3: OnBatch { term: 1, prev_log_index: 0, prev_log_term: 0, \
            entries: 1, leader_commit: 1 } from S1 Reply: OnBatch reply { term: 1, success: false }";
        assert_says(&report, &[exchange]);
    }

    /// An empty log does not show where it begins, and an event loop can pause before it persists.
    #[test]
    #[ignore = "needs Go"]
    fn pause_while_a_snapshot_is_installed_causes_no_false_alarm() {
        let fuzz = "raftworks go fuzz . --seeds 0..60 --field log=Replica.tail";
        let report = Lab::new(2024, "channels", "indexed-log").expect(0, fuzz);
        assert_says(&report, &["log=Replica.tail"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn term_and_log_are_found_under_other_names() {
        let lab = Lab::with_flaw("none")
            .with_edits(TERM_AS_EPOCH)
            .with("currentTerm", "epoch")
            .with("base", "origin");

        let report = lab.expect(0, "raftworks go fuzz . --seeds 0..5");
        assert_says(&report, &["log=Replica.log", "snapshot=Replica.origin"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn candidates_are_told_from_followers() {
        let lab = Lab::with_flaw("none");

        // The write commits only if the leader's follower was not mistaken for a candidate.
        let scenario = "
            servers 3
            until 4s
            at 0s isolate 2
            at 2s crash candidates
            at 2100ms write x=1
            expect at-least 2 elections by 2 from 0s to 2s
            expect commit 1 by 4s";
        lab.write("alone.raft", scenario);
        lab.expect(0, "raftworks run alone.raft -- $(raftworks go build .)");

        let report = lab.expect(0, "raftworks go fuzz . --seeds 0..2 --public-api");
        assert_says(&report, &["Candidates are shown as followers"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn fields_can_be_named() {
        let lab = Lab::with_flaw("none").with("votedFor", "choice");
        let fuzz = "raftworks go fuzz . --seeds 0..2";

        let named = lab.expect(0, &format!("{fuzz} --field vote=Replica.choice"));
        assert_says(&named, &["vote=Replica.choice, "]);
        let wrong = lab.expect(0, &format!("{fuzz} --field vote=Replica.self"));
        assert_says(&wrong, &["Unless you have named the wrong field"]);

        let lab = lab.with("commitIndex", "decided");
        let loss =
            "commit index, so Log Matching and the other rules about entries are not checked";
        assert_says(&lab.expect(0, fuzz), &[loss, "--field commit=NAME"]);
        let named = lab.expect(0, &format!("{fuzz} --field commit=Replica.decided"));
        assert_says(&named, &["log=Replica.log, commit=Replica.decided"]);

        let missing = lab.expect(2, &format!("{fuzz} --field log=journal"));
        assert_says(&missing, &["no field journal"]);
        lab.expect(2, "raftworks go build . --field log=journal");
    }

    #[test]
    #[ignore = "needs Go"]
    fn misbehavior_gets_a_message_with_the_stack() {
        for (flaw, status, message) in [
            ("panic", 1, "index out of range"),
            ("deadlock", 1, "deadlock: a lock is never released"),
            ("endless-loop", 2, "virtual time stands still"),
            ("file", 2, "uses a real file"),
            ("socket", 2, "uses a real socket"),
        ] {
            let lab = Lab::with_flaw(flaw);
            let phrases = [message, "(*Replica).Submit at replica.go:"];

            let report = lab.expect(status, "raftworks go fuzz . --shrink-time-limit 1s");
            assert_says(&report, &phrases);

            let report = lab.expect(status, "raftworks go test . --run Agreement");
            assert_says(&report, &phrases);
        }
    }

    #[test]
    #[ignore = "needs Go"]
    fn endless_recursion_gets_a_message_with_a_short_stack() {
        let lab = Lab::with_flaw("endless-recursion");
        for (status, command) in [(2, "raftworks go fuzz ."), (1, "raftworks go test .")] {
            let report = lab.expect(status, command);
            assert_says(&report, &["endless recursion", "misbehave at replica.go:"]);
            assert!(report.matches("misbehave").count() <= 2, "{report}");
        }
    }

    #[test]
    #[ignore = "needs Go"]
    fn deadlock_on_channels_gets_a_message_with_the_stack() {
        let lab = Lab::new(2024, "channels", "deadlock");
        let report = lab.expect(1, "raftworks go fuzz . --shrink-time-limit 1s");
        assert_says(&report, &["deadlock", "(*Replica).misbehave"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn failed_test_is_repeated_exactly() {
        let lab = Lab::with_flaw("race-delivers-out-of-order");
        let search = lab.expect(1, "raftworks go test .");
        assert_says(&search, &["leads term", "out of order"]);

        let reproduce = after(&search, "Reproduce:");
        let first = lab.expect(1, reproduce);
        assert_eq!(first, lab.expect(1, reproduce));
        assert_says(&search, &first.lines().rev().take(8).collect::<Vec<_>>());
    }

    #[test]
    #[ignore = "needs Go"]
    fn tester_with_sockets_points_to_the_fuzzer() {
        let report = Lab::new(2026, "mutex", "none").expect(2, "raftworks go test . --run Daemon");
        assert_says(&report, &["real socket", "raftworks go fuzz"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn invalid_package_is_an_error() {
        let lab = Lab::with_flaw("none");
        assert_says(&lab.expect(2, "raftworks go fuzz ../labrpc"), &["neither"]);
        assert_says(&lab.expect(2, "raftworks go fuzz .."), &["no Go package"]);
        assert_says(
            &lab.expect(2, "raftworks go test missing"),
            &["cannot read"],
        );

        lab.expect(0, "echo 'var x int = \"\"' >> flaw.go");
        assert_says(&lab.expect(2, "raftworks go build ."), &["flaw.go:4:"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn seeds_have_the_same_digests_in_twenty_processes_at_once() {
        let code = "raftworks go build . -o program && for n in $(seq 20); do
            GOMAXPROCS=$n raftworks fuzz --seeds 0..3 --threads $((n % 3 + 1)) --json -- ./program > $n.json &
        done; wait; cat *.json | grep digest | sort | uniq -c";
        let counts = stdout(&Lab::new(2024, "channels", "none").shell(code));

        assert!(!counts.is_empty());
        for line in counts.lines() {
            assert!(line.trim().starts_with("20 "), "{counts}");
        }
    }

    #[test]
    #[ignore = "needs Go"]
    fn opening_finds_a_leader_that_keeps_its_match_indexes() {
        let fuzz = "raftworks go fuzz . --shrink-time-limit 1s --seeds 19..20";
        let lab = Lab::with_flaw("none");
        lab.expect(0, fuzz);

        let lab = lab.with(
            "make([]int, r.size), make([]int, r.size)",
            "make([]int, r.size), append(r.matchIndex, make([]int, r.size)...)[:r.size]",
        );
        assert_says(&lab.expect(1, fuzz), &["FAILED: Commit Justified"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn openings_find_the_common_bugs_of_snapshots() {
        let fuzz = "raftworks go fuzz . --shrink-time-limit 1s --seeds";

        let lab = Lab::with_flaw("keeps-conflicting-suffix");
        let report = lab.expect(1, &format!("{fuzz} 2..3"));
        assert_says(
            &lab.expect(1, after(&report, "Reproduce:")),
            &["Log Matching"],
        );

        let lab = Lab::with_flaw("none");
        lab.expect(0, &format!("{fuzz} 2..4"));
        let lab = lab.with("r.host.DeliverSnapshot", "go r.host.DeliverSnapshot");
        assert_says(&lab.expect(1, &format!("{fuzz} 3..4")), &["applyCh got"]);
    }

    const TEN_SEEDS: &str = "raftworks go fuzz . --shrink-time-limit 1s --seeds 0..10";
    /// The end of the handler of InstallSnapshot.
    const STORES_SNAPSHOT: &str = "index, image.Data, index\n\t\tr.store()";

    #[test]
    #[ignore = "needs Go"]
    fn acknowledging_a_snapshot_without_persisting_it_fails() {
        let lab = Lab::with_flaw("none").with(STORES_SNAPSHOT, "index, image.Data, index");
        let report = lab.expect(1, TEN_SEEDS);
        assert_says(
            &report,
            &["Ack Durable", "calls `persist`", "to the Persister"],
        );
        assert!(!report.contains("overwrite"), "{report}");

        // This one persists its trimmed log, together with the old snapshot.
        let store_state = "index, image.Data, index
            _, r.snapshot = r.host.Load()
            r.store()
            r.snapshot = image.Data";
        let lab = lab.with("index, image.Data, index", store_state);
        assert_says(&lab.expect(1, TEN_SEEDS), &["only its Raft"]);
    }

    #[test]
    #[ignore = "needs Go"]
    fn installing_in_cond_install_snapshot_passes() {
        const INSTALL: &str =
            "func (rf *Raft) CondInstallSnapshot(term, index int, data []byte) (isNew bool) {
            r := rf.Replica
            r.exclusively(func() {
                if isNew = index > r.commitIndex; !isNew {
                    return
                }
                var kept []Entry
                if index < r.lastIndex() && r.termAt(index) == term {
                    kept = r.log[index+1-r.base:]
                }
                r.log = append([]Entry{{Term: term}}, kept...)
                r.base, r.snapshot, r.commitIndex, r.applied = index, data, index, index
                r.store()
            })
            return isNew
        }";
        const STUB: &str = "func (rf *Raft) CondInstallSnapshot(term, index int, data []byte) bool { return true }";
        const HANDLER: &str = "func (r *Replica) OnImage(image *Image, result *BatchResult) {";
        // A snapshot can now be installed between the applier's wakeup and its next lock.
        const APPLY_NEXT: &str = "} else {\n\t\t\t\tr.applied++";
        const RECHECK: &str = "} else if !r.hasCommitted() { deliver = func() {}";

        // The handler only passes the snapshot on, and replies before or after the service has it.
        for start in ["go ", ""] {
            let handler = format!(
                "{HANDLER}
                r.exclusively(func() {{ result.Success = r.acceptLeader(image.Term, result) }})
                if result.Success {{
                    {start}r.host.DeliverSnapshot(image.LastIncludedIndex, image.LastIncludedTerm, image.Data)
                }}
                }}

                func (r *Replica) unused(image *Image, result *BatchResult) {{"
            );
            let lab = Lab::new(2021, "mutex", "none")
                .with(STUB, INSTALL)
                .with(HANDLER, &handler)
                .with(APPLY_NEXT, &format!("{RECHECK} {APPLY_NEXT}"));
            let report = lab.expect(0, "raftworks go fuzz . --seeds 0..40");
            assert_says(&report, &["D (snapshots)", "log=Replica.log"]);
        }
    }

    /// The leader sends another request as soon as one is refused.
    const RETRIES_AT_ONCE: (&str, &str) = (
        "smaller(result.Next, r.nextIndex[peer]))",
        "smaller(result.Next, r.nextIndex[peer])); go r.replicateTo(peer, term)",
    );

    #[test]
    #[ignore = "needs Go"]
    fn refusing_every_request_below_the_snapshot_fails() {
        let check = "if previous > r.lastIndex() ||";
        let refusal = "if previous < r.base { result.Next = previous + 1; return }";
        let lab = Lab::with_flaw("none").with(check, &format!("{refusal}\n{check}"));
        assert_says(&lab.expect(1, TEN_SEEDS), &["FAILED: Liveness"]);

        // With retries, the run would reach the limit on events before its deadline.
        let lab = lab.with_edits(&[RETRIES_AT_ONCE]);
        let report = lab.expect(1, TEN_SEEDS);
        let phrases = ["FAILED: Liveness", "without progress", "Last request to"];
        assert_says(&report, &phrases);
        assert_says(&lab.expect(1, after(&report, "Reproduce:")), &phrases);

        // Frequent heartbeats reach the limit sooner, and accepted ones are no progress.
        let lab = lab.with_edits(&[
            ("heartbeatInterval = 100", "heartbeatInterval = 8"),
            ("if previous < r.base {", "if previous < r.base && len(batch.Entries) > 0 {"),
            (
                "func (r *Replica) replicate() {",
                "func (r *Replica) replicate() { empty := &Batch{Term: r.currentTerm}
                r.forEachPeer(func(peer int) { r.host.Invoke(peer, \"OnBatch\", empty, &BatchResult{}) })",
            ),
        ]);
        let fuzz = "raftworks go fuzz . --shrink-time-limit 1ms --seeds 6..7";
        assert_says(&lab.expect(1, fuzz), &phrases);
    }

    #[test]
    #[ignore = "needs Go"]
    fn backing_up_by_one_entry_and_retrying_at_once_passes() {
        let by_one = ("result.Next = r.commitIndex + 1", "result.Next = previous");
        let lab = Lab::with_flaw("none").with_edits(&[by_one, RETRIES_AT_ONCE]);
        let report = lab.expect(0, "raftworks go fuzz . --seeds 0..30");
        assert!(!report.contains("inconclusive"), "{report}");
    }

    #[test]
    #[ignore = "needs Go"]
    fn a_restart_with_an_outdated_snapshot_is_blamed_on_the_persister() {
        // As with `CondInstallSnapshot`, the follower installs the snapshot after its reply. It then
        // persists its trimmed log, together with the old snapshot.
        let lab = Lab::with_flaw("none").with_edits(&[
            (
                "\t\tvar kept []Entry\n",
                "go func() { time.Sleep(time.Millisecond); r.exclusively(func() {
                if index <= r.commitIndex { return }
                var kept []Entry\n",
            ),
            (
                STORES_SNAPSHOT,
                "index, image.Data, index; r.store(); r.wakeApplier() }) }()",
            ),
            (
                "r.host.Store(buffer.Bytes(), r.snapshot)",
                "_, old := r.host.Load(); r.host.Store(buffer.Bytes(), old)",
            ),
            (
                "} else {\n\t\t\tr.store()\n\t\t}\n\t})\n}\n\nfunc (r *Replica) runApplier",
                "} else { r.store(); state, _ := r.host.Load(); r.host.Store(state, r.snapshot) }
                }) }\n\nfunc (r *Replica) runApplier",
            ),
        ]);

        for options in ["", "--public-api"] {
            let report = lab.expect(1, &format!("{TEN_SEEDS} {options}"));
            assert_says(&report, &["passes the new snapshot to the Persister"]);
            for wrong in ["overtake", "fields disagree"] {
                assert!(!report.contains(wrong), "{report}");
            }
        }
    }

    #[test]
    #[ignore = "needs Go"]
    fn without_snapshots_a_skipped_command_is_not_blamed_on_one() {
        let load = "snapshot, r.base, r.base";
        let skips = format!("{load}; if r.lastIndex() > 1 {{ r.applied++ }}");
        let lab = Lab::with_flaw("none").with(load, &skips);

        let report = lab.expect(1, &format!("{TEN_SEEDS} --public-api --part c"));
        assert_says(&report, &["applyCh got index 2 after index 0"]);
        assert!(!report.contains("trims"), "{report}");
    }

    #[test]
    #[ignore = "needs Go"]
    fn a_save_that_erases_the_snapshot_is_named() {
        let lab = Lab::with_flaw("none").with_edits(&[
            (
                "Store(buffer.Bytes(), r.snapshot)",
                "Store(buffer.Bytes(), nil)",
            ),
            (
                STORES_SNAPSHOT,
                "index, image.Data, index\nr.storeWithSnapshot()",
            ),
            (
                "} else {\n\t\t\tr.store()\n\t\t}\n\t})\n}\n\nfunc (r *Replica) runApplier",
                "} else {\nr.storeWithSnapshot()\n}\n})\n}\n\n\
              func (r *Replica) storeWithSnapshot() {\n\
              r.store()\nstate, _ := r.host.Load()\nr.host.Store(state, r.snapshot)\n}\n\n\
              func (r *Replica) runApplier",
            ),
        ]);
        let check = |lab: &Lab, options: &str| {
            let report = lab.expect(1, &format!("{TEN_SEEDS} {options}"));
            assert_says(&report, &["Save has erased or omitted"]);
            for wrong in [
                "applyCh got",
                "overtake",
                "log=none",
                "--field",
                "fields disagree",
            ] {
                assert!(!report.contains(wrong), "{report}");
            }
        };
        check(&lab, "");
        check(&lab, "--public-api");

        // As with `defer rf.persist()`, the snapshot is gone before `Snapshot` returns.
        let store = "r.host.Store(state, r.snapshot)";
        check(&lab.with(store, &format!("{store}\nr.store()")), "");

        // This one never got past the skeleton's call.
        let never = Lab::with_flaw("none").with("Bytes(), r.snapshot)", "Bytes(), nil)");
        check(&never, "");
    }
}

mod campaign {
    use super::*;

    /// Each bug, and a part of the report on it.
    const BUGS: [(&str, &str); 13] = [
        ("keeps-conflicting-suffix", "Log Matching"),
        ("repeated-snapshot-erases-log", "(Figure 13)"),
        ("stores-vote-only-in-new-term", "Vote Durable"),
        ("replies-before-storing", "Vote Durable"),
        ("vote-not-stored", "Vote Durable"),
        ("vote-not-stored-before-reply", "Vote Durable"),
        ("placeholder-keeps-old-term", "is violated"),
        ("candidate-forgets-vote", "One Vote per Term"),
        ("withdraws-own-vote", "One Vote per Term"),
        ("counts-old-votes", "Quorum for Leadership"),
        ("race-sends-in-later-term", "Appends Come from Leaders"),
        ("race-appends-after-step-down", "`Start` appends"),
        ("race-delivers-out-of-order", "applyCh got index"),
    ];

    /// Returns the report on the first batch of seeds in which one fails. A search with `--seeds`
    /// does not stop at a failure, and a search without it has a time limit.
    fn find_bug(flaw: &str) -> String {
        const BATCH_SEEDS: usize = 20;

        // A bug may first show as a cluster that does not recover, and that report names no rule.
        let search = "raftworks go fuzz . --threads 1 --set-aside liveness";
        let lab = Lab::with_flaw(flaw);
        for first in (0..5_000).step_by(BATCH_SEEDS) {
            let end = first + BATCH_SEEDS;
            let output = lab.shell(&format!("{search} --seeds {first}..{end}"));
            let report = stderr(&output) + &stdout(&output);
            if !output.status.success() && !report.contains("INCONCLUSIVE:") {
                assert_eq!(output.status.code(), Some(1), "{flaw}:\n{report}");
                return report;
            }
        }
        panic!("no seed finds {flaw}");
    }

    #[test]
    #[ignore = "needs Go"]
    fn each_planted_bug_is_found_within_5000_seeds() {
        for (flaw, phrase) in BUGS {
            assert_says(&find_bug(flaw), &[phrase]);
        }
    }

    /// These seeds take about a minute on one CPU core.
    #[test]
    #[ignore = "needs Go"]
    fn search_finds_the_known_bugs_of_hashicorp_raft() {
        let directory = temp_path("failures");
        let code = format!(
            "raftworks go fuzz . --fail-fast {KNOWN_READS} --seeds 0..400 --output-dir '{directory}'"
        );

        let symptoms = [
            "term-monotonicity/",
            "log-matching/",
            "liveness/no-response",
        ];
        assert_says(&hashicorp::adapter().expect(1, &code), &symptoms);
    }

    fn passes_5000_seeds(style: &str) {
        let lab = Lab::new(2025, style, "none");
        println!("{}", lab.expect(0, "raftworks go fuzz . --seeds 0..5000"));
    }

    #[test]
    #[ignore = "needs Go"]
    fn mutex_style_passes_5000_seeds() {
        passes_5000_seeds("mutex");
    }

    #[test]
    #[ignore = "needs Go"]
    fn channel_style_passes_5000_seeds() {
        passes_5000_seeds("channels");
    }

    #[test]
    #[ignore = "needs Go"]
    fn polling_style_passes_5000_seeds() {
        passes_5000_seeds("polling");
    }
}

/// `cargo xtask bench` prints this.
#[test]
#[ignore = "is a benchmark"]
fn benchmark() {
    for style in STYLES {
        let lab = Lab::new(2025, style, "none");
        lab.expect(0, "raftworks go build . -o program");

        let start = std::time::Instant::now();
        let fuzz = lab.expect(
            0,
            "raftworks fuzz --seeds 0..100 --threads 1 --json -- ./program",
        );
        let json: serde_json::Value = serde_json::from_str(&fuzz).expect("JSON");
        let speed = json["events"].as_f64().expect("a number") / start.elapsed().as_secs_f64();

        let tests = lab.expect(0, "raftworks go test . --threads 1");
        println!("{style}: {speed:.0} events/s; {}", after(&tests, "PASSED:"));
    }
}

mod hashicorp {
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
}
