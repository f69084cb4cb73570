//! Tests what the lab's driver recognizes in unfamiliar code, and how it explains a failure.

use super::{Lab, after, assert_says};

const SEARCH: &str = "raftworks go fuzz . --seeds 0..8 --shrink-time-limit 1s";
const LOST_VOTE: &str = "vote-not-stored-before-reply";

impl Lab {
    /// Replaces a text in the Raft and in the lab's API around it.
    fn with(self, old: &str, new: &str) -> Lab {
        let mut is_found = false;
        for name in ["replica.go", "raft.go"] {
            let path = self.package.join(name);
            let text = std::fs::read_to_string(&path).expect("a file");
            is_found |= text.contains(old);
            std::fs::write(path, text.replace(old, new)).expect("a file");
        }
        assert!(is_found, "no “{old}”");
        self
    }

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

#[test]
#[ignore = "needs Go"]
fn names_match_by_their_endings_and_signatures_may_differ() {
    let lab = Lab::with_flaw("none")
        .with("PrevLog", "LeaderPrevLog")
        .with("LastLogIndex", "Candidate_LastLogIdx")
        .with("Success", "Accepted")
        .with(
            "Term, LastIncludedIndex, LastIncludedTerm int",
            "Term int; SnapshotInfo struct{ Index, Term int }",
        )
        .with(
            "r.base, r.log[0].Term, r.snapshot}",
            "struct{ Index, Term int }{r.base, r.log[0].Term}, r.snapshot}",
        )
        .with("image.LastIncluded", "image.SnapshotInfo.")
        .with(
            "r.load()",
            r#"r.load(); f, _ := os.Create("log"); f.Close()"#,
        )
        .with(") Start(", ") Agree(")
        .with("func Make(", "func NewRaft(")
        .with("request, response)", "request, response, peer)")
        .with("ApplyMsg) *Raft", "ApplyMsg, options ...int) *Raft");
    let report = lab.expect(0, SEARCH);
    let calls = "RequestVote=OnBallot, AppendEntries=OnBatch, InstallSnapshot=OnImage";
    assert_eq!(after(&report, "Reading the calls:"), calls);
    assert!(!after(&report, "PASSED:").contains("RPCs"), "{report}");
    assert!(!report.contains("Cannot read"), "{report}");
}

#[test]
#[ignore = "needs Go"]
fn rpcs_and_their_fields_are_found_by_their_behavior() {
    let names = r"s/LastLogIndex/A/g; s/LastLogTerm/B/g; s/PrevLogIndex/C/g; s/PrevLogTerm/D/g
        s/Entries/E/g; s/Granted/F/g; s/Success/G/g; s/LastIncluded/H/g; s/votedFor/choice/g
        s/\([^a-zA-Z]\)Term\([^a-zA-Z]\)/\1Epoch\2/g";
    let search = format!("sed -i.old '{names}' replica.go && {SEARCH}");
    let report = Lab::with_flaw("none").expect(0, &search);
    assert_says(&report, &["vote=Replica.choice", "InstallSnapshot=OnImage"]);
    assert!(!report.contains("not checked"), "{report}");
    assert_says(
        &Lab::with_flaw(LOST_VOTE).expect(1, &search),
        &["Vote Durable"],
    );
}

#[test]
#[ignore = "needs Go"]
fn vote_is_told_from_fields_that_resemble_it() {
    // The first decoy differs only on a new server that votes in a later term.
    for (last_term, phrase) in [(1, "vote=Replica.choice"), (99, "could be Replica.decoy")] {
        let copy = format!(
            "if r.currentTerm <= {last_term} || r.lastIndex() > 0 {{ r.decoy = r.choice }}"
        );
        let lab = Lab::with_flaw("none")
            .with("votedFor", "choice")
            .with("choice int", "decoy, choice int")
            .with("r.updateTail()", &copy);
        assert_says(&lab.detected(""), &[phrase]);
    }
}

#[test]
#[ignore = "needs Go"]
fn campaign_at_startup_is_not_a_timeout() {
    let lab = Lab::with_flaw("none").with("r.load()\n\tr.resetDeadline()", "r.load()");
    assert_says(&lab.detected(""), &["timeouts: 317 to 598 ms"]);
    assert!(!lab.detected("").contains("shown as followers"));
}

#[test]
#[ignore = "needs Go"]
fn unfamiliar_pre_vote_is_not_taken_for_a_vote() {
    let ask = r#"r.forEachPeer(func(p int) { host.Invoke(p, "OnBallot", &Ballot{Term: 1, Dry: true}, &BallotResult{}) })"#;
    let grant = "if ballot.Dry { result.Granted = true; return }; isNewTerm, lastTerm";
    let lab = Lab::with_flaw("none")
        .with("LastLogTerm int }", "LastLogTerm int; Dry bool }")
        .with("lastIndex())}", "lastIndex()), false}")
        .with("isNewTerm, lastTerm", grant)
        .with(
            "go r.runTimers()",
            &format!("go r.runTimers(); time.AfterFunc(minTimeout, func() {{ {ask} }})"),
        );
    assert!(!lab.expect(0, SEARCH).contains("not checked"));
}

#[test]
#[ignore = "needs Go"]
fn rpcs_and_their_fields_can_be_named() {
    let lab = Lab::with_flaw("none")
        .with("Term, Next int", "Term, Next, Code int")
        .with("Success = true", "Success, result.Code = true, 7");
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

#[test]
#[ignore = "needs Go"]
fn requests_that_count_from_zero_cause_no_false_alarm() {
    let lab = Lab::with_flaw("none")
        .with("&Batch{term, previous,", "&Batch{term, previous - 1,")
        .with(":= batch.PrevLogIndex", ":= batch.PrevLogIndex + 1");
    assert!(!lab.expect(0, SEARCH).contains("Cannot read"));
    let named = lab.detected("--field AppendEntries.prevLogIndex=PrevLogIndex");
    assert_says(&named, &["never the leader's last index"]);
}

#[test]
#[ignore = "needs Go"]
fn entries_after_the_recorded_end_are_not_in_the_log() {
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
    assert_says(&lab.detected(""), &["timeouts: 301 to 560 ms"]);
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
                "--set-aside 'apply-order'",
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
    let stuck = "if r.self == 0 { select {} }\n";
    let lab = Lab::with_flaw("none")
        .with("go r.runTimers()", "if self > 0 { go r.runTimers() }")
        .with("Result) {\n", &format!("Result) {{ {stuck}"));
    lab.expect(
        0,
        r"printf 'servers 3\nat 1s write x=1\nat 2s settle all' > a.raft",
    );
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

#[test]
#[ignore = "needs Go"]
fn adapter_in_the_guide_works() {
    let guide = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/go.md");
    let code = format!(
        "mkdir main && cd main && go mod edit -go 1.21 &&
        sed -n 's/example.com/6.5840/; /^package main/,/DeliverSnapshot/p' '{guide}' > main.go &&
        raftworks go fuzz . --conformance && {SEARCH}"
    );
    Lab::with_flaw("none").expect(0, &code);
}

#[test]
#[ignore = "needs Go"]
fn event_loop_may_poll() {
    let poll = "for { var task func(); select { case task = <-r.tasks: default: continue }";
    let code = format!("sed -i.old 's/for task := .*/{poll}/' style.go && {SEARCH}");
    let report = Lab::new(2024, "channels", "none").expect(0, &code);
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
    let testdata = super::TESTDATA;
    lab.expect(
        0,
        &format!("mkdir kv && cp '{testdata}/service_test.go' kv"),
    );
    let test = "raftworks go test kv --seed 0 --run";
    lab.expect(0, &format!("{test} Temporary"));
    assert_says(&lab.expect(2, &format!("{test} Killed")), &["was killed"]);
}

#[test]
#[ignore = "needs Go"]
fn snapshot_in_a_nested_field_keeps_its_term() {
    // These entries are already on disk, so the shorter log need not be stored yet.
    let compact = "if r.base < index && index <= r.applied {
            r.log = append([]Entry{{Term: image.LastIncludedTerm}}, r.log[index+1-r.base:]...)
            r.base, r.snapshot = index, image.Data
            return
        }
        isRepeated :=";
    let lab = Lab::with_flaw("none")
        .with("isRepeated :=", compact)
        .with(
            "Data                                      []byte",
            "State struct{ Data []byte }",
        )
        .with(
            "r.snapshot}, \"OnImage",
            "struct{ Data []byte }{r.snapshot}}, \"OnImage",
        )
        .with("image.Data", "image.State.Data");

    // A follower gets a snapshot of entries that it has already applied.
    let scenario = "servers 3\nuntil 3s\nlatency 2ms\nat 1s name follower as slow\n\
                    at 1s clog slow -> leader\nat 1010ms write x=1 to leader\n\
                    at 1400ms snapshot leader\n";
    std::fs::write(lab.package.join("applied.raft"), scenario).expect("a file");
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

    // The search continues without the log, and finds the bug through `applyCh`.
    let search = "raftworks go fuzz . --seeds 0..40 --shrink-time-limit 1s";
    let phrases = ["no snapshot with that index was seen", "reader of applyCh"];
    assert_says(&lab.expect(1, search), &phrases);
}

#[test]
#[ignore = "needs Go"]
fn wrong_order_is_set_aside_by_its_key() {
    let command = "r.host.DeliverCommand(index, command)";
    let lab = Lab::with_flaw("none").with(command, &format!("{command}; {command}"));
    let report = lab.expect(1, &format!("{SEARCH} --part d --set-aside apply-order"));
    assert_says(&report, &["every run ended at a known failure"]);
}
