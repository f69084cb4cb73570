//! The library, `fuzz`, its JSON, `--resume` and `merge` give one verdict on the same runs.

use std::process::Output;

use raftworks_harness::{Harness, ProgramCommand};

use crate::common::python::{assert_contains, command, example, exits_with, install, with_python};
use crate::common::{file, raftworks, stdout, temp_path};

const STOPS_SERVING: &str = "
    def on_propose(self, command):
        if self.last_index() < 3:
            super().on_propose(command)
";

const NO_VOTES_WITH_NARROW_TIMEOUTS: &str = "
    timeouts = dict(election_min_us=150_000, election_max_us=160_000, heartbeat_us=50_000)
    capabilities = dict(Raft.capabilities, timeouts=timeouts)

    def reset_election_timer(self):
        self.wake_at(self.now_us + self.random.randint(150_000, 160_000))

    def on_vote(self, candidate, request):
        self.post(candidate, 'vote_reply', granted=False)
";

const MINORITY_COMMIT: &str = "
    def advance_commit_index(self):
        matched = sorted([self.last_index(), *self.match_index.values()], reverse=True)
        index = matched[max(len(matched) // 2 - 1, 0)]
        if self.term_at(index) == self.term:
            self.commit(index)
";

/// Installs a subclass of the example Raft with this `body`.
fn install_variant(body: &str) {
    install(&format!(
        "from example import Raft\nfrom raftworks import serve\n\
         class Variant(Raft):{body}\nserve(Variant, 'variant')\n"
    ));
    file("example.py", example(&[]).as_bytes());
}

/// Searches two seeds in every way, with `known` set aside, and returns the common last line.
fn agreed_last_line(known: &str) -> String {
    let program = ProgramCommand::new("python3", ["-S", &temp_path("raft.py")]);
    let report = Harness::with_implementation(program.start().expect("it starts"))
        .set_aside(known)
        .seeds(0..2)
        .fuzz();
    let text = report.to_string();
    let line = text.lines().last().expect("a verdict");
    let code = i32::from(!line.starts_with("PASSED"));

    let assert_text = |output: Output| {
        exits_with(code, &output);
        assert_eq!(stdout(&output).lines().last(), Some(line));
    };
    let assert_json = |output: Output| {
        exits_with(code, &output);
        let json: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
        assert_eq!(json["verdict"], report.verdict().key());
        assert_eq!(json["summary"], line.split_once(": ").expect("a summary").1);
    };
    let fuzz = |options| {
        with_python(&format!(
            "fuzz --set-aside {known} --json-lines a.jsonl {options}"
        ))
    };

    assert_text(fuzz("--seeds 0..2"));

    fuzz("--seeds 1..2");
    assert_text(fuzz("--seeds 0..2 --resume"));
    assert_json(fuzz("--seeds 0..2 --resume --json"));

    let results = temp_path("a.jsonl");
    assert_text(raftworks(&["merge", &results]));
    assert_json(raftworks(&["merge", &results, "--json"]));
    line.to_owned()
}

#[test]
#[ignore = "needs Python"]
fn a_correct_program_passes() {
    install_variant(" pass");
    assert_contains(
        &agreed_last_line("ValueError"),
        &["PASSED: 2 seeds, no failures"],
    );
}

#[test]
#[ignore = "needs Python"]
fn dead_clusters_that_are_set_aside_are_inconclusive() {
    install_variant(STOPS_SERVING);
    assert_eq!(
        agreed_last_line("liveness"),
        "INCONCLUSIVE: every run ended at a known failure"
    );
}

#[test]
#[ignore = "needs Python"]
fn excused_elections_are_inconclusive() {
    install_variant(NO_VOTES_WITH_NARROW_TIMEOUTS);
    assert_contains(
        &agreed_last_line("ValueError"),
        &["INCONCLUSIVE: 2 seeds, no failures; 2 inconclusive"],
    );
}

#[test]
#[ignore = "needs Python"]
fn the_command_that_reproduces_a_failure_quotes_its_path() {
    install_variant(STOPS_SERVING);
    let arguments = "fuzz --seeds 0..1 --shrink-time-limit 1ms --output-dir a&b";
    let output = command(arguments, &["python3", "raft.py"]).output();
    assert_contains(
        &exits_with(1, &output.expect("it runs")),
        &["Reproduce: raftworks run 'a&b"],
    );
}

#[test]
#[ignore = "needs Python"]
fn one_bug_has_one_key_however_its_failures_are_worded() {
    install_variant(MINORITY_COMMIT);
    let search = "fuzz --seeds 0..20 --fail-fast --shrink-time-limit 1ms";
    let key = "commit-justified/no-quorum";

    let report = exits_with(1, &with_python(search));
    assert_eq!(report.matches("key: ").count(), 1, "{report}");
    assert_contains(&report, &[&format!("--set-aside '{key}'")]);

    let rest = with_python(&format!("{search} --set-aside {key} --json-lines a.jsonl"));
    let merged = raftworks(&["merge", &temp_path("a.jsonl")]);
    for output in [rest, merged] {
        assert_contains(
            &exits_with(0, &output),
            &["PASSED: 20 seeds, only known failures"],
        );
    }
}
