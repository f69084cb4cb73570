//! The library, `fuzz`, its JSON, `--resume` and `merge` give one verdict on the same runs, and
//! a failure has one layout.

use std::process::Output;
use std::sync::Arc;
use std::time::Duration;

use raftworks_harness::{Harness, ProgramCommand};

use crate::common::layout::failure_lines;
use crate::common::python::{assert_contains, command, example, exits_with, install, with_python};
use crate::common::{file, raftworks, stdout, temp_path, unused_path};

const STOPS_SERVING: &str = "
    def on_propose(self, command):
        if self.last_index() < 3:
            super().on_propose(command)
";

const NARROW_TIMEOUTS: &str = "
    timeouts = dict(election_min_us=150_000, election_max_us=160_000, heartbeat_us=50_000)
    capabilities = dict(Raft.capabilities, timeouts=timeouts)

    def reset_election_timer(self):
        self.wake_at(self.now_us + self.random.randint(150_000, 160_000))
";

const NO_VOTES: &str = "
    def on_vote(self, candidate, request):
        self.post(candidate, 'vote_reply', granted=False)
";

const PANICS_AT_VOTE: &str = "
    def on_vote(self, candidate, request):
        raise NotImplementedError
";

const MINORITY_COMMIT: &str = "
    def advance_commit_index(self):
        matched = sorted([self.last_index(), *self.match_index.values()], reverse=True)
        index = matched[max(len(matched) // 2 - 1, 0)]
        if self.term_at(index) == self.term:
            self.commit(index)
";

const NO_VOTES_AFTER_RESTART: &str = "
    def on_start(self, disk):
        super().on_start(disk)
        self.restarted = bool(disk)

    def on_vote(self, candidate, request):
        if self.restarted:
            return self.post(candidate, 'vote_reply', granted=False)
        super().on_vote(candidate, request)
";

/// Breaks a rule without harm, because only the description of the vote is wrong.
const HIDES_VOTE: &str = "
    def status(self):
        return dict(super().status(), voted_for=self.setup.id)
";

/// Panics on one of two lines, depending on the run.
const TWO_PANICS: &str = "
    def on_start(self, disk):
        if self.setup.cluster_seed % 2:
            raise KeyError('odd ' * 40)
        raise KeyError('even ' * 40)
";

/// Panics in its first process, and ends every later one, as Ctrl-C can.
const STARTS_ONCE: &str = "
    def on_start(self, disk):
        import os
        with open(__file__ + '.pids', 'a+') as pids:
            print(os.getpid(), file=pids)
            pids.seek(0)
            if int(pids.readline()) != os.getpid():
                os._exit(1)
        raise KeyError
";

/// Breaks the protocol at the first write.
const INVALID_FIELD: &str = "
    def on_propose(self, command):
        self.wake_at('soon')
";

const EXITS_AT_WRITE: &str = "
    def on_propose(self, command):
        import os
        os._exit(1)
";

/// Installs a subclass of the example Raft with this `body`.
fn install_variant(body: &str) {
    install(&format!(
        "from example import Raft\nfrom raftworks import serve\n\
         class Variant(Raft):{body}\nserve(Variant, 'variant')\n"
    ));
    file("example.py", example(&[]).as_bytes());
}

fn library() -> Harness {
    let program = ProgramCommand::new("python3", ["-S", &temp_path("raft.py")]);
    Harness::with_implementation(program.start().expect("it starts"))
        .output_dir(temp_path("library"))
}

/// Searches the first `seeds` in every way, with `known` set aside, and returns the common last line.
fn agreed_last_line(seeds: u64, known: &str) -> String {
    let report = library().set_aside(known).seeds(0..seeds).count_failures();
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
            "fuzz --set-aside {known} --shrink-time-limit 1ms --json-lines a.jsonl {options}"
        ))
    };

    unused_path("a.jsonl");
    assert_text(fuzz(format!("--seeds 0..{seeds}")));

    let results = unused_path("a.jsonl");
    fuzz(format!("--seeds 1..{seeds}"));
    assert_text(fuzz(format!("--seeds 0..{seeds} --resume")));
    assert_json(fuzz(format!("--seeds 0..{seeds} --resume --json")));

    assert_text(raftworks(&["merge", &results]));
    assert_json(raftworks(&["merge", &results, "--json"]));
    line.to_owned()
}

#[test]
#[ignore = "needs Python"]
fn a_correct_program_passes() {
    install_variant(" pass");
    assert_contains(
        &agreed_last_line(2, "ValueError"),
        &["PASSED: 2 seeds, no failures"],
    );
}

#[test]
#[ignore = "needs Python"]
fn excused_elections_are_inconclusive() {
    install_variant(&[NARROW_TIMEOUTS, NO_VOTES].concat());
    assert_contains(
        &agreed_last_line(2, "ValueError"),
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
    assert!(!report.contains("Failures:"), "{report}");
    assert_contains(&report, &[&format!("--set-aside {key}")]);

    let rest = with_python(&format!("{search} --set-aside {key} --json-lines a.jsonl"));
    let merged = raftworks(&["merge", &temp_path("a.jsonl")]);
    for output in [rest, merged] {
        assert_contains(
            &exits_with(1, &output),
            &["INCONCLUSIVE: 20 seeds, only known failures"],
        );
    }
}

#[test]
#[ignore = "needs Python"]
fn an_interrupted_second_run_is_no_evidence_of_nondeterminism() {
    for is_interrupted in [false, true] {
        install_variant(STARTS_ONCE);
        let harness = library().shrink_runs(0);
        let trial = harness.run_seed(0);

        let report = harness
            .stop_flag(Arc::new(is_interrupted.into()))
            .explain(&trial);
        let failure = report.failure().expect("a panic");
        assert_eq!(failure.nondeterminism.is_none(), is_interrupted, "{report}");
    }
}

#[test]
#[ignore = "needs Python"]
fn a_saved_scenario_has_the_command_that_reproduces_it() {
    install_variant(TWO_PANICS);
    let report = stdout(&with_python("fuzz --seeds 0..1 --shrink-time-limit 1ms"));
    let reproduce = report
        .lines()
        .find(|line| line.starts_with("Reproduce:"))
        .expect(&report);

    let path = reproduce
        .split(' ')
        .nth(3)
        .expect("a path")
        .trim_matches('\'');
    let saved = std::fs::read_to_string(temp_path(path)).expect("a scenario");
    assert_contains(&saved, &[&format!("\n# {reproduce}\n")]);
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn harm_fails_and_is_named() {
        install_variant(STOPS_SERVING);
        assert_eq!(
            agreed_last_line(2, "ValueError"),
            "FAILED: Liveness in 2 of 2 seeds"
        );
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_failure_looks_the_same_in_the_library_the_search_and_its_reproduction() {
        for (variant, name) in [
            (HIDES_VOTE, "Vote Durable"),
            (NO_VOTES, "Liveness"),
            (TWO_PANICS, "Panic"),
        ] {
            install_variant(variant);
            let library = library()
                .seeds(0..1)
                .shrink_time_limit(Duration::ZERO)
                .fuzz()
                .to_string();
            let search = stdout(&with_python("fuzz --seeds 0..1 --shrink-time-limit 1us"));
            assert_eq!(failure_lines(&search, name), failure_lines(&library, name));
            assert_eq!(search.lines().last(), library.lines().last());

            let (_, reproduce) = search.split_once("Reproduce: raftworks ").expect(&search);
            let (arguments, _) = reproduce.split_once(" -- ").expect(&search);
            let run = stdout(&with_python(arguments));
            assert_eq!(failure_lines(&run, name), failure_lines(&search, name));
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn narrow_timeouts_pass_only_if_restarted_servers_vote() {
        install_variant(NARROW_TIMEOUTS);
        exits_with(0, &with_python("fuzz --seeds 0..10"));

        install_variant(&[NARROW_TIMEOUTS, NO_VOTES_AFTER_RESTART].concat());
        assert_contains(
            &agreed_last_line(10, "ValueError"),
            &["INCONCLUSIVE: 10 seeds"],
        );
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_broken_rule_and_a_later_error_do_not_hide_each_other() {
        for (flaw, error) in [
            (INVALID_FIELD, "soon"),
            (EXITS_AT_WRITE, "the program exited"),
        ] {
            install_variant(&[HIDES_VOTE, flaw].concat());
            file(
                "a.raft",
                b"servers 3\nuntil 1s\nat 800ms write x=1 to leader",
            );

            let search = with_python("fuzz a.raft --seeds 0..2 --shrink-time-limit 1ms");
            assert_contains(&exits_with(1, &search), &["FAILED: Vote Durable"]);
            assert_contains(
                &exits_with(1, &with_python("run a.raft")),
                &["FAILED: Vote Durable", "The run ended with an error", error],
            );
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_broken_rule_fails_with_its_caveat() {
        install_variant(HIDES_VOTE);
        assert_eq!(
            agreed_last_line(2, "ValueError"),
            "FAILED: Vote Durable in 2 of 2 seeds; an invariant was violated, but no harm was shown"
        );
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn resumed_failures_with_one_name_are_told_apart_by_their_keys() {
        install_variant(TWO_PANICS);
        assert_contains(
            &agreed_last_line(8, "ValueError"),
            &["FAILED: Panic in ", "; other failures in "],
        );

        let resumed = with_python(
            "fuzz --set-aside ValueError --seeds 0..8 --json-lines a.jsonl --resume --shrink all \
             --shrink-time-limit 1ms",
        );
        let report = exits_with(1, &resumed);
        assert_eq!(report.matches("Reproduce:").count(), 2, "{report}");
        assert_contains(&report, &["KeyError: 'odd", "KeyError: 'even"]);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn dead_clusters_that_are_set_aside_are_inconclusive() {
        install_variant(STOPS_SERVING);
        assert_eq!(
            agreed_last_line(2, "liveness"),
            "INCONCLUSIVE: 2 seeds, only known failures; 2 ended at a known failure (more than half)"
        );
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn surviving_single_servers_do_not_make_a_pass() {
        install_variant(PANICS_AT_VOTE);
        let line = "INCONCLUSIVE: 19 seeds, only known failures; 17 ended at a known failure (more than half)";
        assert_eq!(agreed_last_line(19, "NotImplementedError"), line);

        let ignoring = with_python("fuzz --seeds 0..19 --ignore NotImplementedError");
        assert_contains(&exits_with(1, &ignoring), &[line]);
    }
}
