//! Tests of the search for failures: its scenarios, and how it shrinks, saves and reports them.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use raftworks_harness::{
    Capabilities, FailureKind, Harness, Input, Io, NodeRole, Property, RaftNode, Report, Setup,
    Verdict,
};
use raftworks_scenario::recording::Recording;
use raftworks_sim::Action;
use raftworks_sim::external::{NodeErrorKind, Output};

use crate::core_adapter::CoreNode;
use crate::fixtures::{
    Tampered, Textbook, assert_contains, core_without, harness, harness_for, scenario,
};

fn kind(report: &Report) -> Option<&FailureKind> {
    report.failure().map(|failure| &failure.kind)
}

fn recording(report: &Report) -> Recording {
    let path = report
        .failure()
        .and_then(|failure| failure.recording_path.as_ref())
        .unwrap();
    Recording::parse(&std::fs::read_to_string(path).unwrap()).unwrap()
}

#[test]
fn correct_implementations_pass() {
    for harness in [harness_for::<CoreNode>(), harness_for::<Textbook<false>>()] {
        let report = harness.seeds(0..400).fuzz();
        report.assert_passed();
        assert_eq!(report.seeds(), 400);
        assert!(report.checked().contains(&"Liveness"));
    }
}

/// Checks that generated scenarios keep to `capabilities`, and returns the words of their actions.
fn generated_words(capabilities: Capabilities) -> BTreeSet<String> {
    let harness = harness(Tampered {
        capabilities,
        ..Tampered::new::<CoreNode>()
    });

    let mut words = BTreeSet::new();
    for trial in (0..100).map(|seed| harness.run_seed(seed)) {
        let scenario = trial.scenario();
        let cluster = &scenario.cluster;
        assert_eq!(capabilities.unsupported_setting(cluster), None);
        assert!(3 * cluster.heartbeat_us <= cluster.election_timeout.min_us);

        for action in scenario
            .steps
            .iter()
            .filter_map(|step| step.directive.action())
        {
            assert!(capabilities.supports(action), "{action}");
            assert!(!matches!(action, Action::Fault(fault) if fault.is_outside_fault_model()));
            words.extend(action.to_string().split(' ').map(str::to_owned));
        }
    }
    words
}

#[test]
fn scenarios_use_every_declared_feature_and_no_other() {
    let all = generated_words(CoreNode::CAPABILITIES);
    let basic = generated_words(Capabilities::NONE);

    for word in [
        "restart",
        "torn",
        "disk",
        "timeout",
        "snapshot",
        "transfer",
        "add",
        "remove",
        "reconfigure",
    ] {
        assert!(all.contains(word) && !basic.contains(word), "{word}");
    }

    for word in [
        "drop",
        "duplicate",
        "hold",
        "delay",
        "partition",
        "cut",
        "clock",
        "read",
        "settle",
    ] {
        assert!(basic.contains(word), "{word}");
    }
}

#[test]
fn an_opening_keeps_to_the_declared_cluster_sizes() {
    for (sizes, servers) in [([1, 9], 5), ([7, 9], 7), ([3, 3], 3)] {
        let harness = harness_for::<CoreNode>().capabilities(Capabilities {
            cluster_sizes: Some(sizes),
            ..CoreNode::CAPABILITIES
        });

        let trial = harness.run_seed(19);
        assert_eq!(trial.scenario().cluster.servers, servers);
        assert_eq!(trial.result.failure, None);
    }
}

#[test]
fn the_text_of_a_generated_scenario_replays_its_run() {
    let harness = core_without("commit-own-term");
    let failing: Vec<_> = (0..60)
        .map(|seed| harness.run_seed(seed))
        .filter(|trial| trial.result.failure.is_some())
        .collect();
    assert!(!failing.is_empty());

    for trial in failing {
        let text = trial.scenario().to_string();
        let result = trial.result;
        let again = harness.run_with_seed(&scenario(&text), result.seed).result;
        assert_eq!(
            (again.digest, again.failure),
            (result.digest, result.failure)
        );
    }
}

#[test]
fn a_bug_is_found_shrunk_saved_and_recorded() {
    let harness = harness_for::<Textbook<true>>();
    let report = harness.fuzz();
    let failure = report.failure().unwrap();
    assert_eq!(failure.kind, FailureKind::Violation(Property::UpToDateVote));
    assert!(
        failure.steps() <= 10 && failure.original_steps > Some(10),
        "{report}"
    );
    assert_eq!(report.seeds(), failure.seed + 1);

    let path = failure.scenario_path.as_ref().unwrap();
    assert_eq!(report.violated(), ["Up-to-Date Vote"]);
    assert_contains(&report, &format!("Scenario: {}", path.display()));
    assert_contains(&report, &format!("RAFTWORKS_SEEDS={}", failure.seed));
    let first_action = failure.scenario.steps[0].directive.action().unwrap();
    assert!(report.to_string().contains(&first_action.to_string()));

    let (world, _) = recording(&report).play().unwrap();
    assert_eq!(world.violations()[0].detail.to_string(), failure.detail);

    assert_eq!(
        harness.run_file(path).failure().unwrap().detail,
        failure.detail
    );
    harness_for::<Textbook<false>>()
        .run_file(path)
        .assert_passed();
}

#[test]
fn the_lowest_failing_seed_is_reported_with_any_number_of_threads() {
    let harness = harness_for::<Textbook<true>>().seeds(0..200).shrink_runs(0);
    let counted = harness.count_failures();
    let [count] = counted.failure_counts() else {
        panic!("{counted}")
    };
    assert!(count.runs > 1 && counted.seeds() == 200 && counted.failure().is_none());
    assert_contains(
        &counted,
        &format!("FAILED: Up-to-Date Vote in {} of 200 seeds", count.runs),
    );

    for threads in [1, 8] {
        let report = harness.clone().threads(threads).fuzz();
        assert_eq!(report.failure().unwrap().seed, count.first_seed);
    }
}

#[test]
fn a_run_continues_past_an_ignored_failure_but_ends_at_one_that_is_set_aside() {
    let harness = harness_for::<Textbook<true>>().seeds(0..300).shrink_runs(0);
    let ignoring = harness.clone().ignore("up-to-date-vote").fuzz();
    assert_eq!(
        kind(&ignoring),
        Some(&FailureKind::Violation(Property::LeaderCompleteness))
    );
    assert_contains(&ignoring, "Ignored earlier in the run: Up-to-Date Vote.");

    let setting_aside = harness.set_aside("up-to-date-vote").fuzz();
    setting_aside.assert_passed();
    assert!(setting_aside.ignored_counts()[0].runs > 0);
    assert_eq!(setting_aside.violated(), ["Up-to-Date Vote"]);
    assert_contains(&setting_aside, " seeds, only known failures");

    // Neither can a run that ends at a known failure miss its expectations.
    let unsynced = core_without("vote-after-write").set_aside("vote-durable");
    unsynced
        .run(&scenario("expect leader by 2s"))
        .assert_passed();
}

#[test]
fn a_test_in_which_every_run_ends_at_a_known_failure_is_inconclusive() {
    let harness = core_without("vote-after-write").set_aside("vote-durable");
    let is_set_aside = |&seed: &u64| !harness.run_seed(seed).result.ignored.is_empty();
    let seed = (0..100).find(is_set_aside).expect("a server votes");

    let search = harness.clone().seeds(seed..seed + 1).fuzz();
    assert_contains(
        &search,
        "INCONCLUSIVE: 1 seed, only known failures; 1 ended at a known failure (more than half)",
    );

    assert_eq!(harness.conformance().verdict(), Verdict::Inconclusive);
}

#[test]
fn a_search_ends_at_its_time_limit_and_rejects_an_empty_range() {
    let harness = Harness::new::<Textbook<false>>().threads(1);
    assert_eq!(harness.clone().time_limit(Duration::ZERO).fuzz().seeds(), 1);
    assert_eq!(
        harness.seeds(5..5).fuzz().error(),
        Some("the seed range 5..5 is empty")
    );
}

#[test]
fn a_warning_about_wasted_work_is_counted_but_not_printed() {
    let report = core_without("ignore-old-refusals").seeds(0..60).fuzz();
    report.assert_passed();
    assert!(
        report
            .warnings()
            .any(|warning| warning.property == Property::MatchTruthful)
    );
    assert!(!report.to_string().contains("Warnings"), "{report}");
}

#[test]
fn a_warning_is_reported_but_does_not_fail() {
    let forgets_commits = Tampered {
        result: |input, result| {
            if let (Some(Input::ElectionTimeout), Some(status)) = (input, &mut result.status) {
                status.commit_index = 0;
            }
        },
        ..Tampered::new::<Textbook<false>>()
    };
    let text = "servers 3\nuntil 1s\nat 1ms timeout 1\nat 200ms write x=1\nat 800ms timeout 2";

    let report = harness(forgets_commits).run(&scenario(text));
    report.assert_passed();
    assert_contains(
        &report,
        "Warnings, which do not fail the test: Order of Indices in 1 run",
    );
}

#[test]
fn a_property_is_checked_only_if_it_was_evaluated() {
    let report = harness_for::<Textbook<false>>().run(&scenario("servers 3\nuntil 1s"));
    assert!(report.evaluations(Property::ElectionSafety) > 0);
    assert!(report.checked().contains(&"Election Safety"));
    assert_contains(
        &report,
        &format!("Properties checked: {} ", report.checked().len()),
    );

    assert_contains(
        &report,
        "Linearizability; Liveness Not exercised by these runs.",
    );
    assert_contains(
        &report,
        "Snapshot Consistency The adapter does not declare snapshots.",
    );
}

#[test]
fn a_scenario_runs_with_its_expectations() {
    let run = |text| harness_for::<Textbook<false>>().run(&scenario(text));
    let met = run("servers 3\nat 1s write x=1\nat 2s transfer 2\nexpect x=1 on all by 3s");
    met.assert_passed();
    assert_contains(&met, "Expectations met: 1 of 1");
    assert_contains(
        &met,
        "Line 3 is skipped, because the adapter does not support `transfer 2`.",
    );

    let unmet = run("servers 3\nat 0s crash 1 2\nexpect leader by 3s");
    assert_eq!(kind(&unmet), Some(&FailureKind::Expectation));
    assert_contains(&unmet, "line 3: expect leader by 3s");
    recording(&unmet).play().unwrap();

    let unsupported = run("option pre-vote on");
    assert_eq!(kind(&unsupported), Some(&FailureKind::Unsupported));
    assert_contains(&unsupported, "the scenario uses `option pre-vote`");
}

#[test]
fn shrinking_keeps_an_expected_violation_that_comes_first() {
    let text = "until 5s\nat 1s write x=1\nat 1500ms crash 2\nexpect violates vote-durable by 5s";
    let adapter = Tampered {
        result: |_, result| {
            result.outputs.retain(|output| *output != Output::Sync);
            let role = result.status.as_ref().map(|status| status.role);
            for output in &mut result.outputs {
                if let Output::Apply { command, .. } = output
                    && role != Some(NodeRole::Leader)
                {
                    *command = None;
                }
            }
        },
        ..Tampered::new::<Textbook<false>>()
    };
    let harness = harness(adapter);

    let report = harness.shrink(&scenario(text));
    let failure = report.failure().unwrap();
    assert_eq!(failure.kind.name(), "State Machine Safety");
    assert_eq!(failure.steps(), 1, "{report}");

    let again = harness.run_file(failure.scenario_path.as_ref().unwrap());
    assert_eq!(kind(&again), Some(&failure.kind), "{again}");
}

#[test]
fn a_bad_scenario_file_is_an_error_with_its_position() {
    let harness = harness_for::<CoreNode>();
    let path = concat!(env!("CARGO_TARGET_TMPDIR"), "/bad.raft");
    std::fs::write(path, "servers 3\nat 1s crsh 2").unwrap();
    assert_contains(&harness.run_file(path), "bad.raft:2:7: expected");

    let missing = harness.run_file("missing.raft");
    assert_eq!(missing.verdict(), Verdict::Failed);
    assert_contains(&missing, "FAILED: cannot read missing.raft");
}

#[test]
fn an_adapter_error_is_not_a_violation_and_cannot_be_ignored() {
    let adapter = Tampered {
        result: |_, result| {
            result.outputs.push(Output::Apply {
                index: 1,
                command: Some(99),
            });
        },
        ..Tampered::new::<Textbook<false>>()
    };

    let report = harness(adapter).ignore("command 99").fuzz();
    assert_eq!(
        kind(&report),
        Some(&FailureKind::Error(NodeErrorKind::Adapter))
    );
    assert_contains(
        &report,
        "which is not a violation of Raft: server 1: reported command 99",
    );
    assert!(report.violated().is_empty(), "{report}");
}

#[test]
fn a_nondeterministic_failure_is_explained_and_recorded_but_not_shrunk() {
    static STARTS: AtomicU64 = AtomicU64::new(0);
    let adapter = Tampered {
        start: |setup, _| setup.seed = STARTS.fetch_add(1, Ordering::Relaxed),
        result: |_, result| result.outputs.retain(|output| *output != Output::Sync),
        ..Tampered::new::<Textbook<false>>()
    };

    let report = harness(adapter).fuzz();
    assert_eq!(report.failure().unwrap().original_steps, None);
    assert_contains(
        &report,
        "The first difference is on server 1 at 0s, when it starts: first run: WakeAt(",
    );
    assert_contains(&report, "The usual causes are");

    let (world, _) = recording(&report).play().unwrap();
    assert!(!world.violations().is_empty());
}

/// A node that misbehaves when it is told to time out after a restart, and in another place if it
/// runs for 1.5 s without one.
struct Fragile<const MODE: u8> {
    has_restarted: bool,
}

// The values of `MODE`. A const parameter cannot be an enum.
const PANICS: u8 = 0;
const BLOCKS: u8 = 1;
const FLOODS: u8 = 2;

impl<const MODE: u8> RaftNode for Fragile<MODE> {
    type Message = ();
    type Record = ();
    const NAME: &'static str = "fragile";
    const CAPABILITIES: Capabilities = Capabilities {
        persistence: true,
        forced_elections: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, _: &[()], io: &mut Io<Self>) -> Self {
        io.wake_at(1_500_000);
        Fragile {
            has_restarted: setup.incarnation > 0,
        }
    }

    fn step(&mut self, input: Input<()>, io: &mut Io<Self>) {
        match input {
            Input::ElectionTimeout if self.has_restarted => loop {
                match MODE {
                    PANICS => panic!("too soon"),
                    BLOCKS => std::thread::park(),
                    _ => io.write(()),
                }
            },
            Input::Timer if MODE == PANICS => assert!(self.has_restarted, "too late"),
            _ => {}
        }
    }
}

const TIMEOUT_AFTER_RESTART: &str =
    "servers 1\nat 1s pause 1\nat 1s resume 1\nat 1s crash 1\nat 1s restart 1\nat 1s timeout 1";

#[test]
fn shrinking_keeps_the_location_of_a_panic() {
    let harness = harness_for::<Fragile<PANICS>>().ignore("liveness");
    let report = harness.shrink(&scenario(TIMEOUT_AFTER_RESTART));
    assert_contains(
        &report,
        "server 1: too soon (crates/harness/tests/search.rs:",
    );
    assert_eq!(report.failure().unwrap().steps(), 3);
    assert_eq!(report.violated(), ["No Panic, No Storm, No Zeno"]);

    let other = |ignored| harness.clone().ignore(ignored).fuzz();
    assert_contains(&other("too soon").failure().unwrap().detail, "too late");
    assert_contains(&other("too late").failure().unwrap().detail, "too soon");
}

/// The first seed fails, so the default time limit cannot change the result.
#[test]
fn a_search_needs_neither_seeds_nor_a_time_limit() {
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("default-search");
    let harness = Harness::new::<Fragile<PANICS>>().output_dir(directory);
    let report = harness.shrink_runs(0).fuzz();
    assert_eq!(report.failure().unwrap().seed, 0, "{report}");
}

#[test]
fn a_step_that_never_returns_is_reported_with_its_input() {
    let harness = harness_for::<Fragile<BLOCKS>>().step_timeout(Duration::from_millis(500));
    for report in [
        harness.clone().ignore("liveness").threads(2).fuzz(),
        harness.run(&scenario(TIMEOUT_AFTER_RESTART)),
    ] {
        assert_eq!(kind(&report), Some(&FailureKind::Hang), "{report}");
        assert_contains(&report, "`step` for ElectionTimeout did not return");
        recording(&report).play().unwrap();
    }
}

#[test]
fn a_hang_or_panic_after_a_broken_rule_is_harm() {
    for (mut library, verdict) in [
        (Tampered::new::<Fragile<BLOCKS>>(), "FAILED: Hang"),
        (Tampered::new::<Fragile<PANICS>>(), "FAILED: Panic"),
    ] {
        library.capabilities.reports_status = true;
        library.result = |_, result| {
            result.outputs.push(Output::Apply {
                index: 1,
                command: None,
            });
        };

        let harness = harness(library).step_timeout(Duration::from_millis(500));
        let report = harness
            .fail_fast(false)
            .run(&scenario(TIMEOUT_AFTER_RESTART));
        assert_contains(&report, "Invariants violated earlier in this run: Order of");
        assert!(report.to_string().ends_with(verdict), "{report}");
    }
}

#[test]
fn a_step_with_endless_outputs_fails_before_the_memory_runs_out() {
    let report = harness_for::<Fragile<FLOODS>>().run(&scenario(TIMEOUT_AFTER_RESTART));
    assert_contains(
        &report,
        "more than 100000 outputs, so it probably loops forever",
    );
}

#[test]
fn a_shrunk_scenario_fails_with_the_bug_and_passes_without_it() {
    let report = harness_for::<Textbook<true>>().fuzz();
    let path = report.failure().unwrap().scenario_path.as_ref().unwrap();

    let with_bug = harness_for::<Textbook<true>>().run_file(path);
    assert_eq!(with_bug.verdict(), Verdict::Failed);
    harness_for::<Textbook<false>>()
        .run_file(path)
        .assert_passed();
}

#[test]
fn a_failure_is_on_disk_while_it_is_shrunk() {
    static WAS_SAVED: AtomicBool = AtomicBool::new(false);

    fn directory() -> PathBuf {
        PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("saved-before-shrinking")
    }

    fn unshrunk_files() -> usize {
        std::fs::read_dir(directory())
            .into_iter()
            .flatten()
            .flatten()
            .filter(|file| file.file_name().to_string_lossy().contains("unshrunk"))
            .count()
    }

    let _ = std::fs::remove_dir_all(directory());
    let library = Tampered {
        start: |_, _| {
            if !WAS_SAVED.load(Ordering::Relaxed) && unshrunk_files() == 2 {
                WAS_SAVED.store(true, Ordering::Relaxed);
            }
        },
        ..Tampered::new::<Textbook<true>>()
    };

    let report = harness(library).output_dir(directory()).fuzz();
    assert!(WAS_SAVED.load(Ordering::Relaxed), "{report}");
    assert_eq!(unshrunk_files(), 0);
}

#[test]
fn shrinking_keeps_the_file_that_a_killed_test_has_left() {
    static LEFT: std::sync::OnceLock<(PathBuf, String)> = std::sync::OnceLock::new();

    fn directory() -> PathBuf {
        PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("left-unshrunk")
    }

    let _ = std::fs::remove_dir_all(directory());
    let library = Tampered {
        start: |_, _| {
            let files = std::fs::read_dir(directory()).into_iter().flatten();
            for path in files.map(|file| file.unwrap().path()) {
                if path.to_string_lossy().ends_with("unshrunk.raft") {
                    LEFT.get_or_init(|| (path.clone(), std::fs::read_to_string(&path).unwrap()));
                }
            }
        },
        ..Tampered::new::<Textbook<true>>()
    };
    let harness = harness(library).output_dir(directory()).shrink_runs(10);
    assert_eq!(harness.fuzz().verdict(), Verdict::Failed);

    let (path, text) = LEFT.get().unwrap();
    std::fs::write(path, text).unwrap();
    let report = harness.shrink(&raftworks_harness::Scenario::parse(text).unwrap());
    assert_eq!(report.verdict(), Verdict::Failed);
    assert_eq!(std::fs::read_to_string(path).unwrap(), *text);
}

#[test]
fn shrinking_ends_at_its_time_limit() {
    let report = harness_for::<Textbook<true>>()
        .shrink_time_limit(Duration::ZERO)
        .fuzz();
    assert!(report.failure().unwrap().steps() > 10, "{report}");
    assert_contains(&report, "Shrinking stopped early");
}

#[test]
fn the_suggested_pattern_sets_aside_only_that_way_to_fail() {
    let harness = harness_for::<Textbook<true>>().seeds(0..100);
    let report = harness.clone().shrink_runs(0).fuzz().to_string();
    let (_, rest) = report.split_once(".set_aside(\"").unwrap();
    let (pattern, _) = rest.split_once('"').unwrap();
    assert_eq!(pattern, "up-to-date-vote/vote-for-outdated");

    for other in ["up-to-date-vote/two-votes", "whose log ends with"] {
        let report = harness.clone().set_aside(other).shrink_runs(0).fuzz();
        assert!(report.failure().is_some(), "{other}");
    }
    harness.set_aside(pattern).fuzz().assert_passed();
}

#[test]
fn the_suggested_pattern_sets_the_failure_aside() {
    // Without this rule, the report has a cause, which tells it from other unjustified commits.
    let figure_8 = core_without("commit-own-term");
    for harness in [figure_8, harness_for::<Textbook<true>>()] {
        let harness = harness.run_command("run {file}").shrink_runs(0);
        let report = harness.fuzz();
        let text = report.to_string();
        let seed = report.failure().unwrap().seed;
        let (_, rest) = text.split_once("add `--set-aside ").expect(&text);
        let (quoted, _) = rest.split_once("` to search").unwrap();
        let pattern = quoted.trim_matches('\'');

        let harness = harness.seeds(seed..seed + 1);
        let continued = harness.clone().ignore(pattern).fuzz();
        assert_eq!(
            continued.ignored_counts()[0].kind,
            report.failure().unwrap().kind
        );
        assert!(
            harness.set_aside(pattern).fuzz().failure().is_none(),
            "{pattern}"
        );
    }
}

#[test]
fn violations_of_one_property_are_counted_by_cause() {
    let harness = core_without("commit-own-term");
    let search = harness.clone().shrink_runs(0).fuzz();
    let mut result = harness.run_seed(search.failure().unwrap().seed).result;

    let mut report = harness.empty_report();
    let cause = result.failure.as_ref().unwrap().cause;
    for (cause, explanation) in [
        (cause, "Entry 1 is old."),
        (cause, "The entry is from an earlier term."),
        (None, "No majority has entry 1."),
    ] {
        let failure = result.failure.as_mut().unwrap();
        failure.cause = cause;
        failure.explanation = Some(explanation.to_owned());
        report.add(&result);
    }

    assert_contains(&report, "key: commit-justified/old-term");
    let runs = report.failure_counts().iter().map(|count| count.runs);
    assert_eq!(runs.collect::<Vec<_>>(), [2, 1]);
    assert_contains(&report, "No majority has entry 1.");
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_later_seed_replaces_one_that_does_not_shrink_to_ten_steps() {
        let harness = core_without("vote-by-last-term").ignore("up-to-date-vote");

        // Most failures shrink well, but that of this seed does not.
        let report = harness.clone().seeds(486..487).fuzz();
        assert_contains(&report, "The scenario comes from seed");
        assert_contains(&report, "and shrinks further.");

        let failure = report.failure().unwrap();
        assert!(failure.steps() <= 10, "{report}");
        let explained = harness.explain_seed(&harness.run_seed(failure.seed));
        assert_eq!(explained.failure().unwrap().steps(), failure.steps());

        let (found, shrunk) = (failure.seed, failure.scenario.seed);
        assert_contains(&report, &format!("(seed {shrunk}):"));
        assert_contains(
            &report,
            &format!("found with seed {found}. Shrinking changed the seed to {shrunk}."),
        );

        let replay = harness.run_file(failure.scenario_path.as_ref().unwrap());
        assert_eq!(
            replay.failure().unwrap().scenario_path,
            failure.scenario_path
        );
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn bugs_in_every_feature_are_found_and_shrunk_to_ten_steps() {
        for rule in [
            "save-term",
            "match-previous",
            "read-own-term",
            "newer-snapshots",
            "one-change",
            "next-moves-back",
        ] {
            let report = core_without(rule).seeds(0..500).fuzz();
            assert!(
                report
                    .failure()
                    .is_some_and(|failure| failure.steps() <= 10),
                "{rule}: {report}"
            );
        }
    }
}
