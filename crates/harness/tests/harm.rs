//! Tests of the search for a violated guarantee behind a broken rule.

use raftworks_harness::{Harness, NodeRole, RaftNode, Status, Verdict};
use raftworks_sim::external::{EntryKind, Input, Opaque, Output, StepResult};

use crate::core_adapter::CoreNode;
use crate::fixtures::{
    Tampered, Textbook, assert_contains, core_without, harness, harness_for, scenario,
};

const NO_HARM: &str = "an invariant was violated, but no harm was shown";

/// Returns a harness for a correct library that reports its whole log as committed.
fn optimist() -> Harness {
    let library = Tampered {
        result: |_, result| {
            if let Some(status) = &mut result.status {
                status.commit_index = status.last_index;
            }
            // The simulator then applies these entries itself, going by the commit index.
            let is_noop = |output: &Output| matches!(output, Output::Apply { command: None, .. });
            result.outputs.retain(|output| !is_noop(output));
        },
        capabilities: Textbook::<false>::CAPABILITIES,
        ..Tampered::new::<CoreNode>()
    };
    harness(library).fail_fast(false)
}

#[test]
fn harm_leads_the_report_and_survives_shrinking_and_replay() {
    let harness = harness_for::<Textbook<true>>().fail_fast(false);
    let report = harness.clone().shrink_runs(300).fuzz();
    let failure = report.failure().unwrap();
    assert!(failure.kind.is_harm(), "{report}");
    assert!(failure.original_steps > Some(failure.steps()), "{report}");

    assert_contains(
        &report,
        "Invariants violated earlier in this run: Up-to-Date Vote (I4) at",
    );
    assert_contains(
        &report,
        ".set_aside(\"state-machine-safety/applied-differently",
    );
    assert_contains(&report, &format!("FAILED: {} in 1 of", failure.kind.name()));
    assert!(!report.to_string().contains("assumes"), "{report}");

    let replay = harness.run_file(failure.scenario_path.as_ref().unwrap());
    assert_eq!(replay.failure().unwrap().detail, failure.detail);
}

#[test]
fn a_harmless_departure_fails_after_the_whole_search() {
    let report = optimist().seeds(0..100).shrink_runs(50).fuzz();
    assert_eq!(report.verdict(), Verdict::Failed);
    assert!(report.to_string().ends_with(NO_HARM), "{report}");
    assert_eq!(report.seeds(), 100);
    assert_contains(&report, "Commit Justified assumes that an entry is safe");

    let text = report.to_string();
    let keys = text
        .split(".ignore(\"")
        .skip(1)
        .filter_map(|rest| rest.split('"').next());
    let accepted = keys.fold(optimist(), Harness::ignore);
    accepted.seeds(0..100).fuzz().assert_passed();
}

#[test]
fn the_suggested_line_accepts_the_design() {
    let write = scenario("servers 3\nuntil 2s\nat 1s write x=1");
    assert_contains(&optimist().run(&write), "`.ignore(\"commit-justified\")`");
    assert_contains(&optimist().run(&write), "declare `commit_quorum`");

    optimist()
        .ignore("commit-justified")
        .run(&write)
        .assert_passed();
}

#[test]
fn a_test_that_stops_at_the_rule_says_nothing_about_harm() {
    let fast = optimist().fail_fast(true).shrink_runs(0).fuzz();
    assert_eq!(fast.seeds(), fast.failure().unwrap().seed + 1);
    for report in [fast, optimist().conformance()] {
        assert!(!report.to_string().contains(NO_HARM), "{report}");
    }
}

#[test]
fn a_skipped_command_is_harm_only_if_another_server_applies_it() {
    fn skip(result: &mut StepResult) {
        let is_second = |output: &Output| matches!(output, Output::Apply { index: 2, .. });
        result.outputs.retain(|output| !is_second(output));
    }

    let run = |result| {
        let library = Tampered {
            result,
            ..Tampered::new::<Textbook<false>>()
        };
        let text = "servers 3\nuntil 2s\nat 1s write x=1\nat 1100ms write y=2\nat 1200ms write z=3";
        harness(library).fail_fast(false).run(&scenario(text))
    };

    assert_contains(&run(|_, result| skip(result)), NO_HARM);

    let on_followers = run(|_, result| {
        let role = result.status.as_ref().map(|status| status.role);
        if role != Some(NodeRole::Leader) {
            skip(result);
        }
    });
    assert_contains(&on_followers, "FAILED: State Machine Safety");
}

#[test]
fn a_wrong_description_violates_no_guarantee() {
    type Mistake = fn(Option<&Input<Opaque>>, &mut StepResult);

    fn misreport(step: &mut StepResult, change: fn(&mut Status)) {
        if let Some(status) = &mut step.status {
            change(status);
        }
    }

    let mistakes: [Mistake; 5] = [
        |_, step| misreport(step, |status| status.role = NodeRole::Follower),
        |_, step| misreport(step, |status| status.role = NodeRole::Leader),
        |_, step| misreport(step, |status| status.term = status.last_index),
        |_, step| misreport(step, |status| status.commit_index = 0),
        |_, step| {
            for entry in step.log.iter_mut().flat_map(|log| &mut log.entries) {
                entry.kind = EntryKind::Noop;
            }
        },
    ];

    for result in mistakes {
        let library = Tampered {
            result,
            ..Tampered::new::<Textbook<false>>()
        };
        let harness = harness(library).fail_fast(false).seeds(0..30);
        assert_contains(&harness.count_failures(), NO_HARM);
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn bugs_that_break_a_rule_first_go_on_to_do_harm() {
        for rule in [
            "match-previous",
            "commit-majority",
            "apply-committed",
            "leader-appends",
        ] {
            let harness = core_without(rule).fail_fast(false);
            let report = harness.seeds(0..100).count_failures();
            let counts = report.failure_counts();
            assert!(
                counts.iter().any(|count| count.kind.is_harm()),
                "{rule}: {report}"
            );
        }
    }
}
