//! Tests that the harness accepts correct but unusual designs, and fails bugs that resemble them.

use crate::common::python::{assert_contains, command, example, exits_with, install};
use crate::common::{file, raftworks, temp_path};

/// Commits with half of the servers, a conflicting suffix, snapshots and restarts.
const FAULTS: &str = "servers 4\nuntil 2500ms\noption snapshots 4\n\
    client pause 40ms timeout 100ms keys 1 reads 30%\nat 10ms timeout 1\n\
    at 400ms partition 1 2 | 3 4\nat 410ms write probe=1 to 1\nat 500ms heal\nat 500ms isolate 1\n\
    at 1100ms heal\nat 1400ms crash all\nat 1450ms restart all\nexpect probe=1 on all by 2500ms";

/// A sole voter crashes between the syncs of its first start, and of a later one.
const SOLE_VOTER: &str = "servers 1\ndisk 10ms\nuntil 2s\nat 15ms crash 1\nat 100ms restart 1\n\
    at 500ms write x=1\nat 600ms write x=2\nat 700ms crash 1\nat 800ms restart 1\n\
    at 815ms crash 1\nat 900ms restart 1\nat 1500ms write x=3\nexpect x=3 on all by 2s";

/// The three servers that remain are a majority, but not an election quorum of four.
const THREE_OF_FIVE: &str = "servers 5\nuntil 1s\nat 0s crash 4 5";

/// A removed server returns as a learner, and two voters are removed before that is committed.
const CHANGES: &str = "servers 5\nuntil 600ms\nat 10ms timeout 1\nat 100ms remove 5\n\
    at 100ms crash 5\nat 300ms add learner 5\nat 302ms remove 4\nat 304ms remove 3";

/// A follower misses the leader's no-op entry, and no command follows it.
const ONLY_NO_OP: &str = "servers 3\nuntil 500ms\nat 0s crash 3\nat 10ms timeout 1\n\
    at 200ms read x index to 1\nat 300ms restart 3";

/// A sole voter crashes while it syncs a snapshot of its no-op entry, and that write survives.
const CRASH_AT_NO_OP: &str = "servers 1\ndisk 10ms\nuntil 1s\nat 0s write x=1\nat 20ms timeout 1\n\
    at 45ms crash 1 keeping 1\nat 100ms restart 1";

/// Overlapping reads, and one on a follower. Server 2 is the first to confirm each of them.
const READS: &str = "servers 5\nuntil 1s\nlink 1 <-> 2 latency 5ms\nat 110ms timeout 1\n\
    client every 5ms..30ms start 200ms reads 80%\nat 300ms write y=one\nat 600ms read y to 3\n\
    expect response y=one by 1s";

/// Only a learner can confirm a read.
const ONLY_LEARNER: &str = "servers 4\nmembers 1 2 3 learners 4\nuntil 300ms\nat 10ms timeout 1\n\
    at 200ms crash 2 3\nat 210ms read x to 1";

/// The leader of term 2 is asked for a change before any write.
const CHANGE_IN_TERM_2: &str = "servers 3\nuntil 400ms\nat 10ms timeout 1\nat 100ms timeout 2\n\
    at 200ms remove 3";

/// Server 4 learns of a change from a snapshot.
const CHANGE_IN_SNAPSHOT: &str = "servers 5\nuntil 600ms\nelection-timeout 1s..2s\n\
    at 0s isolate 4\nat 10ms timeout 1\nat 100ms remove 5\nat 300ms snapshot 1\nat 350ms heal";

/// A new leader replaces a write that the old leader had accepted.
const REPLACED_WRITE: &str = "servers 3\nuntil 3s\nat 1s name leader as old\nat 1s isolate old\n\
    at 1010ms write x=1 to old\nat 1100ms abandon\nat 2s heal";

/// All servers crash between the commit of a write and the next heartbeat.
const CRASH_AFTER_COMMIT: &str = "servers 3\nuntil 300ms\nlatency 1ms\ndisk 1ms\nheartbeat 100ms\n\
    at 10ms timeout 1\nat 130ms write x=1 to 1\nat 160ms crash all\nat 160ms abandon";

const UNSEEN_REPLIES: &str = "The library's own replies were not seen.";

const UNCONFIRMED: &str = "S1 answered a read that no quorum had confirmed since it arrived";

/// Each correct variant, with a scenario that exercises its design.
const CORRECT: [(&str, &str); 32] = [
    ("LeadsAtStart", SOLE_VOTER),
    ("CampaignsAtStart", FAULTS),
    ("OwnTerms", FAULTS),
    ("RefusesSilently", FAULTS),
    ("VotesForLeader", FAULTS),
    ("HidesCandidacy", FAULTS),
    ("Pipelines", FAULTS),
    ("SendsWithHeartbeats", FAULTS),
    ("TruncatesAtMismatch", FAULTS),
    ("SkipsNoOps", FAULTS),
    ("CommitsWhatAllHave", FAULTS),
    ("ReadsThroughLog", FAULTS),
    ("BatchesReads", READS),
    ("ReadsOnFollowers", READS),
    ("Leases", READS),
    ("ConfirmsWithTwo", READS),
    ("EvenQuorum", FAULTS),
    ("CommitsWithTwo", FAULTS),
    ("CommitsWithTwo", THREE_OF_FIVE),
    ("CompactsByItself", SOLE_VOTER),
    ("KeepsNoLog", SOLE_VOTER),
    ("KeepsNoLog", FAULTS),
    ("KeepsNoLog", ONLY_NO_OP),
    ("KeepsNoLog", CRASH_AT_NO_OP),
    ("HidesLog", FAULTS),
    ("HidesLog", ONLY_NO_OP),
    ("HidesLog", CRASH_AT_NO_OP),
    ("SharesSnapshots", FAULTS),
    ("AddsLearnersAnyTime", CHANGES),
    ("NeverReusesIds", CHANGES),
    ("LeadsBootstrapTerm", CHANGES),
    ("InstallsInBackground", CHANGE_IN_SNAPSHOT),
];

/// Runs a variant with `scenario` in `a.raft`, checks the exit code, and returns the report.
#[track_caller]
fn run(code: i32, arguments: &str, variant: &str, scenario: &str) -> String {
    install(&example(&[]));
    file("variants.py", include_bytes!("../solutions/variants.py"));
    file("a.raft", scenario.as_bytes());

    let output = command(arguments, &["python3", "-S", "variants.py"])
        .args(variant.split(' '))
        .output();
    exits_with(code, &output.expect("the command runs"))
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_misled_simulator_blames_no_guarantee() {
    let report = run(1, "run a.raft", "CountsOnlyCommands", SOLE_VOTER);
    assert_contains(&report, &["could not follow", "Apply each command"]);
    assert!(!report.contains("--ignore"), "{report}");
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn an_unconfirmed_read_is_identified_by_its_arrival() {
    // The first read is confirmed. The second arrives after the followers have replied.
    let scenario = "servers 3\nuntil 1s\nlatency 10ms\nat 10ms timeout 1\n\
        at 500ms read x to 1 from client 1\nat 515ms read x to 1 from client 2";
    let report = run(1, "run a.raft --fail-fast", "JoinsRound", scenario);
    assert_contains(
        &report,
        &[
            "is violated at 0.530 s",
            &format!("{UNCONFIRMED} at 0.525 s"),
        ],
    );
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_report_refers_to_the_declared_quorum() {
    let search = "fuzz a.raft --seeds 0..1 --fail-fast";
    let report = run(
        1,
        search,
        "CommitsAlone",
        "servers 3\nuntil 100ms\nat 10ms timeout 1",
    );
    assert_contains(&report, &["not the declared quorum of servers"]);
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn overlap_is_checked_with_the_declared_quorums() {
    // Two of four voters can commit while the other three of five elect a leader.
    let search = |variant| run(0, "fuzz a.raft --seeds 0..1", variant, CHANGES);
    assert_contains(&search("ChangesSmallQuorums"), &["Overlap Hazard in 1 run"]);
    assert!(!search("ChangesSmallQuorums undeclared").contains("Overlap Hazard in"));
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn an_apply_that_a_crash_discarded_is_no_evidence() {
    let scenario = "servers 3\nuntil 800ms\nelection-timeout 1s..2s\nat 10ms timeout 1\n\
        at 150ms disk 1 latency 100ms\nat 200ms write x=1 to 1\nat 260ms crash 1\n\
        at 270ms isolate 2\nat 280ms restart 1\nat 290ms timeout 1";

    let report = run(1, "run a.raft", "CommitsBeforeSync", scenario);
    assert_contains(
        &report,
        &["Expected command 1, as on S2, but got no command."],
    );
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn the_table_shows_only_what_a_server_has_reported() {
    let report = run(0, "run a.raft", "HidesLog", ONLY_NO_OP);
    assert_contains(&report, &["leader            1    -          1        0"]);
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_command_may_be_applied_long_after_its_acknowledgment_or_be_wiped() {
    let wiped = format!("{CRASH_AFTER_COMMIT}\nat 200ms wipe all");
    for scenario in [CRASH_AFTER_COMMIT, &wiped] {
        let report = run(0, "run a.raft", "AnswersAtCommit", scenario);
        assert!(!report.contains(UNSEEN_REPLIES), "{report}");
    }
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_pass_says_whether_the_replies_were_seen() {
    for (variant, lines) in [("Raft", 1), ("AnswersAtCommit", 0)] {
        let search = "fuzz --seeds 0..1 --json-lines a.jsonl";
        for report in [
            run(0, "run a.raft", variant, CRASH_AFTER_COMMIT),
            run(0, search, variant, ""),
            run(0, &format!("{search} --resume"), variant, ""),
            exits_with(0, &raftworks(&["merge", &temp_path("a.jsonl")])),
        ] {
            assert_eq!(report.matches(UNSEEN_REPLIES).count(), lines, "{report}");
        }
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_search_finds_lost_commands_and_reads_that_never_complete() {
        for (variant, key) in [
            ("AnswersByIndex", "linearizability/lost-command"),
            ("NoReadsAfterFailover", "liveness/read"),
            ("NoReadsAfterFailoverUnseen", "liveness/read"),
            ("NoReadsAfterSnapshot", "liveness/read"),
            ("IgnoresReadsAfterFailover", "liveness/read"),
        ] {
            let report = run(1, "fuzz --shrink-time-limit 1ms", variant, "");
            assert_contains(&report, &[key]);
        }

        for variant in [
            "AnswersAtCommit",
            "ReadsAfterFirstCommand",
            "ReportsNothing",
        ] {
            run(0, "fuzz --seeds 0..10", variant, "");
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn correct_variants_pass_with_their_capabilities() {
        for (variant, scenario) in CORRECT {
            run(0, "run a.raft", variant, scenario);
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn only_almost_fixed_timeouts_excuse_a_cluster_without_a_leader() {
        for (max, phrase) in [(165, "no leader within"), (160, "INCONCLUSIVE")] {
            let scenario = format!(
                "servers 3\nelection-timeout 150ms..{max}ms\nuntil 1s\nat 1ms crash all\nat 1s settle all"
            );
            let report = run(1, "run a.raft", "StopsVoting", &scenario);
            assert_contains(&report, &[phrase]);
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn long_timeouts_leave_a_candidate_time_for_its_replies() {
        let search = "fuzz --seeds 0..5 --fail-fast";
        run(0, "fuzz --conformance", "RetriesSoon", "");
        run(0, search, "RetriesSoon", "");

        let report = run(1, search, "RetriesSoonAndCommitsAlone", "");
        assert_contains(&report, &["Commit Justified"]);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_report_says_when_reads_need_no_quorum() {
        for (code, variant, phrase) in [
            (
                1,
                "Leases undeclared",
                "only messages that were sent after a read",
            ),
            (1, "Leases undeclared", "`always_leases`"),
            (0, "Leases", "The adapter declares `always_leases`."),
            (0, "ReadsThroughLog", "does not serve reads outside the log"),
        ] {
            assert_contains(&run(code, "run a.raft", variant, READS), &[phrase]);
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn correct_variants_pass_when_a_leader_returns() {
        for (variant, scenario) in CORRECT {
            if [FAULTS, READS].contains(&scenario) {
                run(0, "fuzz --seeds 19..20", variant, "");
            }
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn each_opening_finds_its_bug() {
        for (seeds, variant, property) in [
            ("0..1", "JoinsRound", "Linearizability"),
            ("1..2", "ReadsBeforeNoOp", "Linearizability"),
            ("2..3", "KeepsConflictingSuffix", "Log Matching"),
            ("3..4", "RestoresLate", "State Machine Safety"),
            ("19..20", "KeepsMatchIndex", "State Machine Safety"),
            (
                "19..20",
                "KeepsMatchIndexAmongSeven",
                "State Machine Safety",
            ),
        ] {
            let search = format!("fuzz --seeds {seeds} --shrink-time-limit 1ms");
            assert_contains(
                &run(1, &search, variant, ""),
                &[&format!("FAILED: {property} in")],
            );
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn bugs_that_resemble_the_variants_fail() {
        for (variant, scenario, detail) in [
            ("NeverSyncsAtStart", SOLE_VOTER, "S1 considers entry"),
            ("JoinsRound", READS, UNCONFIRMED),
            ("ConfirmsWithLearners", ONLY_LEARNER, UNCONFIRMED),
            ("CommitsAlone", FAULTS, "S1 considers entry"),
            ("CompactsAlone", FAULTS, "S1 considers entry"),
            ("CompactsTooFar", SOLE_VOTER, "no such entry is committed"),
            ("ElectsWithMajority", THREE_OF_FIVE, "with valid votes from"),
            ("SharesWrongSnapshots", FAULTS, "no such entry is committed"),
            (
                "RestoresTooFar",
                SOLE_VOTER,
                r#""property": "Order of Indices""#,
            ),
            ("NeverAppendsNoOp", CHANGE_IN_TERM_2, "from its own term"),
            ("IgnoresSnapshotMembers", CHANGE_IN_SNAPSHOT, "latest in"),
            ("ChangesVotersAnyTime", CHANGES, "is not committed"),
            ("NeverReusesIds undeclared", CHANGES, "reused ID"),
        ] {
            // The text shows only the first violation.
            assert_contains(
                &run(1, "run a.raft --fail-fast --json", variant, scenario),
                &[detail],
            );
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_library_that_acknowledges_a_replaced_write_fails() {
        let without_roles = REPLACED_WRITE.replace("name leader", "name 1") + "\nat 10ms timeout 1";
        let retried = REPLACED_WRITE.replace("at 1100ms abandon\n", "");

        for (variant, scenario) in [
            ("AnswersByIndex", REPLACED_WRITE),
            ("AnswersByIndex", &retried),
            ("AnswersByIndexUnseen", &without_roles),
            ("AnswersByIndexAndMisreportsVotes", REPLACED_WRITE),
            ("AnswersAtAppend", REPLACED_WRITE),
        ] {
            let report = run(1, "run a.raft", variant, scenario);
            assert_contains(
                &report,
                &[
                    "acknowledged command 1, but",
                    "linearizability/lost-command",
                    "FAILED: Linearizability",
                ],
            );
        }

        let unfinished = run(0, "run a.raft --until 3s", "AnswersByIndex", REPLACED_WRITE);
        assert_contains(&unfinished, &["before an acknowledged command was applied"]);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_leader_that_returns_must_forget_its_earlier_term() {
        let search = "fuzz --seeds 19..20 --fail-fast --shrink-time-limit 1ms";
        run(0, search, "Raft", "");

        for variant in ["KeepsMatchIndex", "CountsOldReplies"] {
            assert_contains(
                &run(1, search, variant, ""),
                &["FAILED: Match Index Truthful"],
            );
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn state_that_is_lost_at_a_restart_has_its_own_sentence_and_key() {
        let restart =
            "servers 3\nuntil 400ms\nat 1ms timeout 1\nat 300ms crash 2\nat 310ms restart 2";

        for (variant, detail, key) in [
            (
                "ResetsVoteAtStart",
                "S2 voted for S1 in term 1, but has no such vote after its restart",
                "/vote-lost",
            ),
            (
                "ResetsTermAtStart",
                "S2 had reached term 1, but is in term 0 after its restart",
                "/term-lost",
            ),
            (
                "ResetsLogAtStart",
                "S2 acknowledged entry 1 to S1 in term 1, but has no such entry after its restart",
                "/entry-lost",
            ),
        ] {
            let report = run(1, "run a.raft --fail-fast", variant, restart);
            assert_contains(&report, &[detail, key]);
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn an_undeclared_design_breaks_a_rule_but_no_guarantee() {
        for (variant, detail) in [
            ("EvenQuorum undeclared", "declare `commit_quorum`"),
            ("SharesSnapshots undeclared", "sent InstallSnapshot in term"),
        ] {
            let report = run(1, "run a.raft", variant, FAULTS);
            assert_contains(&report, &[detail, "no harm was shown"]);
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_leader_must_serve_a_read_once_it_has_committed_a_command() {
        let only_read = "servers 3\nuntil 1s\nat 10ms timeout 1\nat 100ms write x=1\n\
            at 500ms timeout 2\nat 900ms settle all\nat 1s read x";
        let after_write = only_read.replace("at 1s read", "at 1s write y=1\nat 1s read");

        run(0, "run a.raft", "ReadsAfterFirstCommand", only_read);
        run(0, "run a.raft", "ReadsAfterFirstCommand", &after_write);
        let report = run(1, "run a.raft", "NoReadsAfterFailover", &after_write);
        assert_contains(&report, &["a read on S2 did not complete"]);
    }
}
