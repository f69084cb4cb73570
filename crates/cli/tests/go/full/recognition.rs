//! Tests what the lab's driver recognizes in unfamiliar code, and how it explains a failure.

use super::{Edits, Lab, TERM_AS_EPOCH, TESTDATA, after, assert_says};

const SEARCH: &str = "raftworks go fuzz . --seeds 0..8 --shrink-time-limit 1s";
const LOST_VOTE: &str = "vote-not-stored-before-reply";

impl Lab {
    /// Returns what the driver detects with these options.
    fn detected(&self, options: &str) -> String {
        self.expect(
            0,
            &format!("\"$(raftworks go build . {options})\" describe"),
        )
    }
}

#[test]
#[ignore = "needs Go"]
fn unread_field_costs_only_its_own_checks() {
    let lab = Lab::with_flaw(LOST_VOTE);
    let search = format!("{SEARCH} --field AppendEntries.success=Missing");

    let phrases = [
        "Cannot read success in the RPC OnBatch, so acknowledgments are not checked",
        "--field AppendEntries.success=NAME",
        "Vote Durable",
        "calls `persist`",
        "OnBallot reply { term:",
    ];
    assert_says(&lab.expect(1, &search), &phrases);
}

#[test]
#[ignore = "needs Go"]
fn votes_are_checked_without_the_log() {
    let search = format!("{SEARCH} --field log=none");
    let report = Lab::with_flaw(LOST_VOTE).expect(1, &search);
    assert_says(&report, &["turned off with log=none", "Vote Durable"]);

    Lab::with_flaw("none").expect(0, &search);
}

/// Field names with a prefix, an abbreviation and a synonym.
const SIMILAR_FIELD_NAMES: &Edits = &[
    ("PrevLog", "LeaderPrevLog"),
    ("LastLogIndex", "Candidate_LastLogIdx"),
    ("Success", "Accepted"),
];

/// InstallSnapshot carries its index and term in a nested struct.
const NESTED_SNAPSHOT_INFO: &Edits = &[
    (
        "Term, LastIncludedIndex, LastIncludedTerm int",
        "Term int; SnapshotInfo struct{ Index, Term int }",
    ),
    (
        "r.base, r.log[0].Term, r.snapshot}",
        "struct{ Index, Term int }{r.base, r.log[0].Term}, r.snapshot}",
    ),
    ("image.LastIncluded", "image.SnapshotInfo."),
];

/// Each server tries to create a log file when it starts.
const CREATES_LOG_FILE: &Edits = &[(
    "r.load()",
    r#"r.load(); f, _ := os.Create("log"); f.Close()"#,
)];

/// `Start` and `Make` have other names, and `Call` and `Make` have a further parameter.
const OTHER_SIGNATURES: &Edits = &[
    (") Start(", ") Agree("),
    ("func Make(", "func NewRaft("),
    ("request, response)", "request, response, peer)"),
    ("ApplyMsg) *Raft", "ApplyMsg, options ...int) *Raft"),
];

#[test]
#[ignore = "needs Go"]
fn names_match_by_their_endings_and_signatures_may_differ() {
    let lab = Lab::with_flaw("none")
        .with_edits(SIMILAR_FIELD_NAMES)
        .with_edits(NESTED_SNAPSHOT_INFO)
        .with_edits(CREATES_LOG_FILE)
        .with_edits(OTHER_SIGNATURES);

    let report = lab.expect(0, SEARCH);
    let calls = "RequestVote=OnBallot, AppendEntries=OnBatch, InstallSnapshot=OnImage";
    assert_eq!(after(&report, "Reading the calls:"), calls);
    assert!(!after(&report, "PASSED:").contains("RPCs"), "{report}");
    assert!(!report.contains("Cannot read"), "{report}");
}

/// Field names from which the driver can guess nothing.
const MEANINGLESS_FIELD_NAMES: &Edits = &[
    ("LastLogIndex", "A"),
    ("LastLogTerm", "B"),
    ("PrevLogIndex", "C"),
    ("PrevLogTerm", "D"),
    ("Entries", "E"),
    ("Granted", "F"),
    ("Success", "G"),
    ("LastIncluded", "H"),
    ("votedFor", "choice"),
];

#[test]
#[ignore = "needs Go"]
fn rpcs_and_their_fields_are_found_by_their_behavior() {
    let disguised = |flaw| {
        Lab::with_flaw(flaw)
            .with_edits(MEANINGLESS_FIELD_NAMES)
            .with_edits(TERM_AS_EPOCH)
    };

    let report = disguised("none").expect(0, SEARCH);
    assert_says(&report, &["vote=Replica.choice", "InstallSnapshot=OnImage"]);
    assert!(!report.contains("not checked"), "{report}");

    let report = disguised(LOST_VOTE).expect(1, SEARCH);
    assert_says(&report, &["Vote Durable"]);
}

/// The vote has an unfamiliar name, and a second field of the same type precedes it.
const VOTE_WITH_DECOY: &Edits = &[("votedFor", "choice"), ("choice int", "decoy, choice int")];

#[test]
#[ignore = "needs Go"]
fn vote_is_told_from_fields_that_resemble_it() {
    // The first decoy differs only on a new server that votes in a later term.
    for (last_term, phrase) in [(1, "vote=Replica.choice"), (99, "could be Replica.decoy")] {
        let copy = format!(
            "if r.currentTerm <= {last_term} || r.lastIndex() > 0 {{ r.decoy = r.choice }}"
        );
        let lab = Lab::with_flaw("none")
            .with_edits(VOTE_WITH_DECOY)
            .with("r.updateTail()", &copy);

        assert_says(&lab.detected(""), &[phrase]);
    }
}

#[test]
#[ignore = "needs Go"]
fn campaign_at_startup_is_not_a_timeout() {
    let lab = Lab::with_flaw("none").with("r.load()\n\tr.resetDeadline()", "r.load()");
    assert_says(&lab.detected(""), &["timeouts: 317 to 599 ms"]);
    assert!(!lab.detected("").contains("shown as followers"));
}

/// A vote request has the flag `Dry`. A server grants such a request without changing its state.
const DRY_BALLOTS: &Edits = &[
    ("LastLogTerm int }", "LastLogTerm int; Dry bool }"),
    ("lastIndex())}", "lastIndex()), false}"),
    (
        "isNewTerm, lastTerm",
        "if ballot.Dry { result.Granted = true; return }; isNewTerm, lastTerm",
    ),
];

#[test]
#[ignore = "needs Go"]
fn unfamiliar_pre_vote_is_not_taken_for_a_vote() {
    let ask = r#"r.forEachPeer(func(p int) { host.Invoke(p, "OnBallot", &Ballot{Term: 1, Dry: true}, &BallotResult{}) })"#;
    let start_and_ask = format!("go r.runTimers(); time.AfterFunc(minTimeout, func() {{ {ask} }})");
    let lab = Lab::with_flaw("none")
        .with_edits(DRY_BALLOTS)
        .with("go r.runTimers()", &start_and_ask);

    assert!(!lab.expect(0, SEARCH).contains("not checked"));
}

/// The reply to AppendEntries also reports a success as the `Code` 7.
const SUCCESS_CODE: &Edits = &[
    ("Term, Next int", "Term, Next, Code int"),
    ("Success = true", "Success, result.Code = true, 7"),
];

#[test]
#[ignore = "needs Go"]
fn rpcs_and_their_fields_can_be_named() {
    let lab = Lab::with_flaw("none").with_edits(SUCCESS_CODE);
    let names = "--field AppendEntries=OnBatch --field RequestVote.voteGranted=Granted";

    let report = lab.expect(
        0,
        &format!("{SEARCH} {names} --field AppendEntries.success=Code:7"),
    );
    assert!(!report.contains("Cannot read"), "{report}");

    let wrong = lab.detected(&format!("{names} --field AppendEntries.success=Code:8"));
    assert_says(&wrong, &["Code never accepted a request"]);

    for (field, error) in [
        ("leader=x", "has no role leader"),
        ("RequestVote=Ask", "no exported method Ask"),
    ] {
        let code = format!("raftworks go build . --field {field}");
        assert_says(&lab.expect(2, &code), &[error]);
    }
}

#[test]
#[ignore = "needs Go"]
fn wrong_field_is_rejected_with_its_disagreement() {
    let lab = Lab::with_flaw("none");
    for (field, phrase) in [
        ("term=Replica.size", "was 3 when GetState returned term 0"),
        ("role=Replica.size", "marks exactly the leaders"),
        ("vote=Replica.self", "sent no request"),
        ("commit=Replica.size", "was 3 when applyCh had reached"),
        ("log=Replica.tail", "does not have the commands"),
        ("AppendEntries.term=PrevLogIndex", "its sender was in term"),
        ("AppendEntries.prevLogIndex=Term", "the leader's log ended"),
        ("RequestVote.lastLogIndex=Term", "the candidate's log ended"),
        ("RequestVote.voteGranted=Yes", "no exported field Yes"),
    ] {
        assert_says(&lab.detected(&format!("--field {field}")), &[phrase]);
    }
}

/// The leader sends `PrevLogIndex` one too low, and the follower adds the one back.
const ZERO_BASED_REQUESTS: &Edits = &[
    ("&Batch{term, previous,", "&Batch{term, previous - 1,"),
    (":= batch.PrevLogIndex", ":= batch.PrevLogIndex + 1"),
];

#[test]
#[ignore = "needs Go"]
fn requests_that_count_from_zero_cause_no_false_alarm() {
    let lab = Lab::with_flaw("none").with_edits(ZERO_BASED_REQUESTS);
    assert!(!lab.expect(0, SEARCH).contains("Cannot read"));

    let named = lab.detected("--field AppendEntries.prevLogIndex=PrevLogIndex");
    assert_says(&named, &["never the leader's last index"]);
}

#[test]
#[ignore = "needs Go"]
fn entries_after_the_recorded_end_are_not_in_the_log() {
    // The new field `end` has the last index. From term 5 on, a stale entry follows it in `tail`.
    let dead = "r.end = r.lastIndex(); if r.currentTerm > 4 { r.tail = append(r.tail, indexedEntry{1, r.end + 1, nil}) }";
    let lab = Lab::with_flaw("indexed-log")
        .with("self, size int\n", "self, size, end int\n")
        .with("r.updateTail()", &format!("r.updateTail(); {dead}"));

    let report = lab.expect(0, &format!("{SEARCH} --field log=Replica.tail"));
    assert!(!report.contains("Cannot read"), "{report}");
}

#[test]
#[ignore = "needs Go"]
fn timeouts_of_each_id_and_of_later_terms_are_measured() {
    let fixed = "(10*r.self + 200*smaller(r.currentTerm, 1)) * 1e6";
    let lab = Lab::with_flaw("none").with(
        "rand.Int63n(int64(minTimeout))",
        &format!("rand.Intn(1) + {fixed}"),
    );

    let ranges = "timeouts: 500 to 560 ms (the first after a start: 300 to 360 ms)";
    assert_says(&lab.detected(""), &[ranges]);
}

#[test]
#[ignore = "needs Go"]
fn short_first_timer_is_set_apart_from_the_timeouts() {
    let lab = Lab::with_flaw("none");
    assert!(!lab.detected("").contains("after a start"));

    let short = "r.load(); r.deadline = time.Now().Add(time.Duration(25+rand.Intn(300)) * 1e6)";
    let text = lab
        .with("r.load()\n\tr.resetDeadline()", short)
        .detected("");
    let range = after(&text, "Measured election timeouts:");
    let shortest: u32 = range.split(' ').next().unwrap().parse().unwrap();
    assert!(shortest >= 300, "{range}");
    assert_says(range, &["ms (the first after a start: "]);
}

#[test]
#[ignore = "needs Go"]
fn narrow_timeouts_do_not_excuse_a_stuck_follower() {
    let lab =
        Lab::with_flaw("ignores-snapshots").with("int64(minTimeout)", "int64(minTimeout / 12)");
    assert_says(
        &lab.expect(1, SEARCH),
        &["so narrow a range", "has not recovered"],
    );
}

#[test]
#[ignore = "needs Go"]
fn wrong_order_on_the_apply_channel_is_explained() {
    let snapshot = "r.host.DeliverSnapshot(index, term, data)";
    let command = "r.host.DeliverCommand(index, command)";
    let late = "r.host.DeliverSnapshot(r.base, r.log[0].Term, r.snapshot)";

    for (old, new, phrase) in [
        (
            snapshot,
            format!("time.AfterFunc(time.Second, func() {{ {snapshot} }})"),
            "overtook the snapshot",
        ),
        (
            snapshot,
            format!("{snapshot}; r.host.DeliverCommand(index, 0)"),
            "a snapshot that already covers it",
        ),
        (
            command,
            format!("{command}; if 0 < r.base && r.base < index {{ {late} }}"),
            "moved the service back",
        ),
        (
            command,
            format!("{command}; {command}"),
            "had already passed",
        ),
        (
            command,
            format!("if index != 2 {{ {command} }}"),
            "Neither the command at index 2",
        ),
        (
            "r.load()",
            "r.load(); if r.base > 0 { host.DeliverCommand(1, 0) }".to_owned(),
            "After a restart",
        ),
    ] {
        let lab = Lab::with_flaw("none").with(old, &new);
        let report = lab.expect(1, &format!("{SEARCH} --part d"));
        assert_says(
            &report,
            &[
                phrase,
                "sent at raft.go:",
                "Why it matters",
                "Apply Order",
                "--set-aside apply-order",
            ],
        );
    }
}

#[test]
#[ignore = "needs Go"]
fn report_names_the_wrong_request() {
    let check = "} else if !r.leads(term) {";
    let send =
        r#"request, method = &Image{r.currentTerm, r.base, r.log[0].Term, r.snapshot}, "OnImage""#;
    let lab = Lab::with_flaw("none").with(check, &format!("{check} {send}"));
    assert_says(
        &lab.expect(1, SEARCH),
        &["sent InstallSnapshot in term", "OnImage"],
    );

    let previous = "r.termAt(previous) * smaller(previous-r.base, 1), r.commit";
    let lab = Lab::with_flaw("none").with("r.termAt(previous), r.commit", previous);
    assert_says(
        &lab.expect(1, SEARCH),
        &["sent prevLogTerm 0, but its entry"],
    );
}

#[test]
#[ignore = "needs Go"]
fn loop_that_prints_gets_a_message_with_the_stack() {
    let lab = Lab::with_flaw("endless-loop").with(
        "index |= 1",
        "fmt.Println(\"still waiting for index\", index)",
    );

    let phrases = [
        "output is dropped",
        "does not prove one",
        "misbehave at replica.go:",
    ];
    assert_says(&lab.expect(2, "raftworks go fuzz . --threads 1"), &phrases);
}

#[test]
#[ignore = "needs Go"]
fn silent_server_shows_its_goroutines() {
    // The first server runs no timers, and its RPC handlers block forever.
    let stuck = "if r.self == 0 { select {} }\n";
    let lab = Lab::with_flaw("none")
        .with("go r.runTimers()", "if self > 0 { go r.runTimers() }")
        .with("Result) {\n", &format!("Result) {{ {stuck}"));
    lab.write("a.raft", "servers 3\nat 1s write x=1\nat 2s settle all");

    let run = "raftworks run a.raft $options -- $(raftworks go build .)";
    let report = lab.expect(1, run);
    assert_says(&report, &["S1 has sent nothing", "OnBatch at replica.go:"]);
    assert!(!report.contains("adapter"), "{report}");

    let early = format!("options='--until 3s --events log'; {run}; cat log");
    assert_says(
        &lab.expect(0, &early),
        &["INCONCLUSIVE", r#""sent_info":[{"#],
    );
}

#[test]
#[ignore = "needs Go"]
fn restart_between_two_votes_is_mentioned() {
    let code = r"printf 'servers 3\nuntil 140ms\nat 0s isolate 3\nat 1ms timeout 1\nat 50ms crash all
        at 55ms restart 2\nat 55ms restart 3\nat 56ms heal\nat 60ms timeout 3' |
        raftworks run - --fail-fast -- $(raftworks go build . --field vote=Replica.size)";
    let report = Lab::with_flaw("vote-not-stored").expect(1, code);
    assert_says(&report, &["S2 restarted between the two votes"]);
}

/// Returns a lab with the guide's adapter in its folder `main`.
fn with_adapter_of_the_guide() -> Lab {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/go.md");
    let guide = std::fs::read_to_string(path).expect("the guide");
    let (_, rest) = guide.split_once("\npackage main\n").expect("an adapter");
    let (adapter, _) = rest.split_once("```").expect("the end of its block");

    let lab = Lab::with_flaw("none");
    lab.expect(0, "mkdir main && cd main && go mod edit -go 1.21");
    lab.write("main/main.go", &format!("package main\n{adapter}"));
    lab.replace_in(&["main/main.go"], "example.com", "6.5840");
    lab
}

#[test]
#[ignore = "needs Go"]
fn adapter_in_the_guide_works() {
    with_adapter_of_the_guide().expect(
        0,
        &format!("cd main && raftworks go fuzz . --conformance && {SEARCH}"),
    );
}

#[test]
#[ignore = "needs Go"]
fn adapter_in_the_guide_applies_only_durable_entries() {
    let lab = with_adapter_of_the_guide();
    lab.expect(0, &format!("rm *.go && cp '{TESTDATA}/solo.go' ."));
    lab.replace_in(&["main/main.go"], "{3, 7}", "{1, 1}");
    lab.expect(0, "raftworks go fuzz main --seeds 0..40");
}

#[test]
#[ignore = "needs Go"]
fn disk_is_still_available_in_start() {
    let lab = with_adapter_of_the_guide();
    let check = r#"if s.recovered != nil && len(s.node.Setup.Disk) == 0 { panic("no disk") }"#;
    lab.replace_in(
        &["main/main.go"],
        "Start() {",
        &format!("Start() {{ {check}"),
    );
    lab.write(
        "restart.raft",
        "servers 3\nuntil 2s\nat 1s crash all\nat 1100ms restart all",
    );
    lab.expect(
        0,
        "raftworks go fuzz main --scenario restart.raft --seeds 0..1",
    );
}

#[test]
#[ignore = "needs Go"]
fn results_of_another_build_are_not_resumed() {
    let lab = with_adapter_of_the_guide();
    let search = "raftworks go fuzz main --seeds 0..2 --json-lines a.jsonl --resume";
    lab.expect(0, search);
    lab.expect(0, search);

    let changed = lab.with("2*n > r.size", "n > 1");
    assert_says(&changed.expect(2, search), &["my-raft"]);
}

#[test]
#[ignore = "needs Go"]
fn event_loop_may_poll() {
    let poll = "for { var task func(); select { case task = <-r.tasks: default: continue }";
    let lab = Lab::new(2024, "channels", "none");
    lab.replace_in(&["style.go"], "for task := range r.tasks {", poll);

    let report = lab.expect(0, SEARCH);
    assert_says(&report, &["GetState never returned at once"]);
}

#[test]
#[ignore = "needs Go"]
fn lab_without_a_module_gets_advice() {
    let report = Lab::with_flaw("none").expect(2, "rm ../go.mod && raftworks go fuzz .");
    assert_says(&report, &["go mod init"]);
}

#[test]
#[ignore = "needs Go"]
fn limits_of_the_environment_are_not_failures_of_a_test() {
    let lab = Lab::with_flaw("none");
    lab.expect(
        0,
        &format!("mkdir kv && cp '{TESTDATA}/service_test.go' kv"),
    );

    let test = "raftworks go test kv --seed 0 --run";
    lab.expect(0, &format!("{test} Temporary"));
    assert_says(&lab.expect(2, &format!("{test} Killed")), &["was killed"]);
}

/// A follower compacts its log when it gets a snapshot of entries that it has applied. These
/// entries are already on disk, so the shorter log need not be stored yet.
const COMPACTS_ON_OLD_SNAPSHOT: &Edits = &[(
    "isRepeated :=",
    "if r.base < index && index <= r.applied {
            r.log = append([]Entry{{Term: image.LastIncludedTerm}}, r.log[index+1-r.base:]...)
            r.base, r.snapshot = index, image.Data
            return
        }
        isRepeated :=",
)];

/// InstallSnapshot carries its data in a nested struct.
const NESTED_SNAPSHOT_DATA: &Edits = &[
    (
        "Data                                      []byte",
        "State struct{ Data []byte }",
    ),
    (
        "r.snapshot}, \"OnImage",
        "struct{ Data []byte }{r.snapshot}}, \"OnImage",
    ),
    ("image.Data", "image.State.Data"),
];

#[test]
#[ignore = "needs Go"]
fn snapshot_in_a_nested_field_keeps_its_term() {
    let lab = Lab::with_flaw("none")
        .with_edits(COMPACTS_ON_OLD_SNAPSHOT)
        .with_edits(NESTED_SNAPSHOT_DATA);

    // A follower gets a snapshot of entries that it has already applied.
    let scenario = "servers 3\nuntil 3s\nlatency 2ms\nat 1s name follower as slow\n\
                    at 1s clog slow -> leader\nat 1010ms write x=1 to leader\n\
                    at 1400ms snapshot leader\n";
    lab.write("applied.raft", scenario);

    lab.expect(
        0,
        "raftworks run applied.raft -- \"$(raftworks go build .)\"",
    );
}

#[test]
#[ignore = "needs Go"]
fn lost_snapshot_gets_no_invented_term() {
    let lab = Lab::with_flaw("none").with(
        "data, snapshot := r.host.Load()",
        "data, _ := r.host.Load(); var snapshot []byte",
    );

    // The next call of Save erases the snapshot, and with it the term at the start of the log.
    let search = "raftworks go fuzz . --seeds 0..40 --shrink-time-limit 1s";
    let report = lab.expect(1, search);
    assert_says(&report, &["Save has erased or omitted"]);
    assert!(!report.contains("Log Matching"), "{report}");

    // This one keeps its first snapshot.
    let store = "r.host.Store(buffer.Bytes(), r.snapshot)";
    let keep_first = "_, first := r.host.Load()
        if len(first) == 0 { first = r.snapshot }
        r.host.Store(buffer.Bytes(), first)";
    let lab = Lab::with_flaw("none").with(store, keep_first);
    let report = lab.expect(1, search);
    assert_says(&report, &["its Persister lacks the snapshot"]);
    for wrong in ["Log Matching", "reader of applyCh"] {
        assert!(!report.contains(wrong), "{report}");
    }

    // This one damages its snapshot in later calls, so the driver cannot read it after a restart.
    // The search continues without the log, and finds the bug through `applyCh`.
    let damage = "snapshot := r.snapshot
        if _, old := r.host.Load(); len(old) > 0 { snapshot = old[1:] }
        r.host.Store(buffer.Bytes(), snapshot)";
    let lab = Lab::with_flaw("none").with(store, damage);
    let scenario = "servers 3\nuntil 4s\nat 1s write x=1 to leader\nat 1500ms snapshot all\n\
                    at 1600ms write x=2 to leader\nat 2s crash 1\nat 2100ms restart 1\n";
    lab.write("restart.raft", scenario);

    let phrases = [
        "no snapshot with that index was seen",
        "Starting again without the log",
        "reader of applyCh",
    ];
    let report = lab.expect(1, &format!("{search} --scenario restart.raft"));
    assert_says(&report, &phrases);
}

#[test]
#[ignore = "needs Go"]
fn wrong_order_is_set_aside_by_its_key() {
    let command = "r.host.DeliverCommand(index, command)";
    let lab = Lab::with_flaw("none").with(command, &format!("{command}; {command}"));

    let report = lab.expect(1, &format!("{SEARCH} --part d --set-aside apply-order"));
    assert_says(&report, &["8 ended at a known failure"]);
}
