//! The tests of each feature of `raftworks go`.

mod advice;
mod busy;
mod late_replies;
mod late_snapshot;
mod parts;
mod recognition;
mod resume;

use super::*;

#[test]
#[ignore = "needs Go"]
fn api_of_each_year_is_detected() {
    for (year, style) in (2021..=2026).zip(STYLES.iter().cycle()) {
        let report = Lab::new(year, style, "none").expect(0, "raftworks go fuzz . --seeds 0..10");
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
    let lab = Lab::with_flaw("none").with(refusal, "if r.self == 2 || previous > r.lastIndex() ||");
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
        "commit index, so Log Matching and the other invariants about entries are not checked";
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
    const STUB: &str =
        "func (rf *Raft) CondInstallSnapshot(term, index int, data []byte) bool { return true }";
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
