//! Tests of the check on the successes that a library reports to its callers.

use raftworks_harness::{Input, Verdict};
use raftworks_scenario::recording::Recording;
use raftworks_sim::external::Output;

use crate::core_adapter::CoreNode;
use crate::fixtures::{Tampered, Textbook, assert_contains, harness, harness_for, scenario};

const KEY: &str = "linearizability/lost-command";
const UNSEEN: &str = "own replies were not seen";

/// The scenario ends just after the leader has accepted a write.
const LAST_WRITE: &str =
    "servers 3\nuntil 215ms\nlatency 10ms\nat 10ms timeout 1\nat 200ms write x=1 to 1";

/// Returns a library that reports a success as soon as it has accepted a command.
fn answers_at_once() -> Tampered {
    Tampered {
        result: |input, result| {
            if let Some(&Input::Propose(command)) = input
                && !result.outputs.contains(&Output::Reject(command))
            {
                result.outputs.push(Output::Acknowledge(command));
            }
        },
        ..Tampered::new::<Textbook<false>>()
    }
}

#[test]
fn a_lost_command_is_shrunk_and_reproduced_from_its_files() {
    let harness = harness(answers_at_once());
    let report = harness.fuzz();
    let failure = report.failure().unwrap();
    assert_eq!(failure.cause.unwrap().to_string(), KEY);
    assert!(failure.steps() <= 10, "{report}");

    let again = harness.run_file(failure.scenario_path.as_ref().unwrap());
    assert_eq!(again.failure().unwrap().detail, failure.detail);

    let text = std::fs::read_to_string(failure.recording_path.as_ref().unwrap()).unwrap();
    let (world, _) = Recording::parse(&text).unwrap().play().unwrap();
    assert_eq!(world.violations()[0].detail.to_string(), failure.detail);

    harness
        .ignore(KEY)
        .seeds(0..failure.seed + 1)
        .fuzz()
        .assert_passed();
}

#[test]
fn a_scenario_is_extended_only_to_show_a_loss() {
    let harness = harness(answers_at_once());
    let run = |text: &str| harness.run_with_seed(&scenario(text), 1);

    assert!(!harness.run(&scenario(LAST_WRITE)).tally().unseen_replies);

    let survives = run(LAST_WRITE);
    assert_eq!(survives.result.verdict(), Verdict::Passed);
    assert_eq!(survives.scenario().steps.len(), 2);

    let replaced = LAST_WRITE.replace("215ms", "2s") + "\nat 190ms isolate 1\nat 250ms abandon";
    let lost = run(&replaced);
    assert_contains(lost.scenario(), "settle all");
    assert_eq!(lost.result.failure.unwrap().cause.unwrap().to_string(), KEY);

    let wiped = run(&format!("{replaced}\nat 1s wipe 1"));
    assert_eq!(wiped.result.verdict(), Verdict::Passed);
}

#[test]
fn a_wipe_is_listed_as_a_waiver_but_a_crash_is_not() {
    let harness = harness(answers_at_once());
    let run = |action: &str| {
        let text = format!("{}\nat 1s {action}", LAST_WRITE.replace("215ms", "2s"));
        let mut report = harness.empty_report();
        report.add(&harness.run_with_seed(&scenario(&text), 1).result);
        report
    };

    assert_contains(
        &run("wipe 3"),
        "Waived: Acknowledged commands in 1 of 1 run",
    );

    let crashed = run("crash 3");
    assert!(!crashed.to_string().contains("Waived"), "{crashed}");
}

#[test]
fn true_acknowledgments_pass_under_all_faults() {
    let report = harness_for::<CoreNode>().seeds(0..200).fuzz();
    report.assert_passed();
    assert!(!report.to_string().contains(UNSEEN), "{report}");
}

#[test]
fn one_acknowledgment_in_any_run_shows_the_replies() {
    let harness = harness(answers_at_once());
    let run = |text| harness.run_with_seed(&scenario(text), 1).result;
    let idle = run("servers 3\nuntil 1s");

    let mut report = harness.empty_report();
    report.add(&idle);
    assert_contains(&report, UNSEEN);
    report.add(&run(LAST_WRITE));
    report.add(&idle);
    assert!(!report.to_string().contains(UNSEEN), "{report}");
}

#[test]
fn acknowledging_an_unknown_command_is_an_adapter_error() {
    let library = Tampered {
        result: |_, result| result.outputs.push(Output::Acknowledge(u64::MAX)),
        ..Tampered::new::<Textbook<false>>()
    };
    let report = harness(library).run(&scenario(LAST_WRITE));
    assert_contains(&report, "which no client proposed");
}
