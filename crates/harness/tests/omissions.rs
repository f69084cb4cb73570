//! Tests that a report names skipped faults and waived liveness, and that they cannot make a search
//! pass.

use raftworks_harness::{Capabilities, Harness, Report, ShrinkTarget, Verdict};

use crate::fixtures::{Textbook, harness_for, scenario};

const EARLY_CRASH: &str = "servers 3\nuntil 1s\nat 1ms crash leader";
const NO_QUORUM: &str = "servers 3\nuntil 2s\nat 1s settle all\nat 1s crash 1 2";

fn textbook() -> Harness {
    harness_for::<Textbook<false>>()
}

#[track_caller]
fn assert_last_line(report: &Report, line: &str) {
    assert_eq!(report.to_string().lines().last(), Some(line));
}

/// Runs `text` with three seeds.
fn search(harness: &Harness, text: &str) -> Report {
    let mut report = harness.empty_report();
    for seed in 0..3 {
        report.add(&harness.run_with_seed(&scenario(text), seed).result);
    }
    report
}

#[test]
fn a_single_run_names_what_it_left_out() {
    for (text, line) in [
        (
            EARLY_CRASH,
            "INCONCLUSIVE: no failures; 1 fault skipped (no matching server); the fault on line 3 \
             never took effect",
        ),
        (
            &format!("{EARLY_CRASH}\nat 900ms crash leader"),
            "PASSED: no failures; 1 fault skipped (no matching server); the step on line 3 never \
             took effect",
        ),
        (
            "servers 3\nuntil 1s\nexpect never term=2 from 0s to 1s",
            "INCONCLUSIVE: no failures; line 3 cannot test what it says",
        ),
        (
            "servers 3\nuntil 2s\nat 1s crash all\nexpect leader by 2s",
            "INCONCLUSIVE: no failures; 1 of 1 run inconclusive",
        ),
        (
            &format!("{EARLY_CRASH}\nexpect term 9 by 1s"),
            "FAILED: Expectation; 1 fault skipped (no matching server)",
        ),
        (NO_QUORUM, "PASSED: no failures; liveness waived"),
    ] {
        assert_last_line(&textbook().run(&scenario(text)), line);
    }
}

#[test]
fn runs_of_one_scenario_are_inconclusive_if_a_fault_never_took_effect() {
    assert_last_line(
        &search(&textbook(), EARLY_CRASH),
        "INCONCLUSIVE: no failures; 3 faults skipped (no matching server); the fault on line 3 \
         never took effect",
    );
}

#[test]
fn runs_of_one_scenario_are_inconclusive_if_they_test_only_a_waived_recovery() {
    let waived = "INCONCLUSIVE: no failures; liveness waived in every run";
    assert_last_line(&search(&textbook(), NO_QUORUM), waived);

    let expecting = format!("{NO_QUORUM}\nexpect leader by 1s");
    let only_liveness = textbook().only(ShrinkTarget::DoesNotRecover);
    assert_last_line(&search(&only_liveness, &expecting), waived);

    let passed = "PASSED: no failures; liveness waived in 3 of 3 runs";
    assert_last_line(&search(&textbook(), &expecting), passed);
    assert_last_line(&search(&textbook().ignore("liveness"), NO_QUORUM), passed);
}

#[test]
fn a_recovery_that_cannot_be_observed_is_not_checked() {
    let opaque = textbook().capabilities(Capabilities::NONE);
    assert_last_line(
        &search(&opaque, "servers 3\nuntil 2s\nat 1s settle all"),
        "INCONCLUSIVE: no failures; never checked Liveness",
    );
}

#[test]
fn runs_of_different_scenarios_cannot_make_up_for_each_other() {
    let harness = textbook();
    let mut report = harness.empty_report();
    for text in [EARLY_CRASH, NO_QUORUM] {
        report.add(&harness.run_with_seed(&scenario(text), 1).result);
    }
    assert_last_line(
        &report,
        "INCONCLUSIVE: no failures; 1 fault skipped (no matching server); the fault on line 3 \
         never took effect; liveness waived in 1 of 2 runs",
    );
    let text = report.to_string();
    assert!(text.contains("\n? line 3: there is no leader"), "{text}");
}

#[test]
fn a_saved_failure_passes_on_the_repaired_library() {
    // The trigger is the bug's symptom, so it never fires once the bug is fixed.
    let text = "servers 3\nuntil 2s\nwhen split-vote crash all\nexpect leader at 2s";
    assert_eq!(
        textbook().run(&scenario(text)).verdict(),
        Verdict::Inconclusive
    );

    let broken = crate::fixtures::harness(crate::fixtures::Tampered {
        drops: |_, _| true,
        ..crate::fixtures::Tampered::new::<Textbook<false>>()
    });
    let report = broken.run(&scenario(text));
    let failure = report.failure().unwrap();
    textbook().run(&failure.scenario).assert_passed();
    textbook()
        .run_file(failure.scenario_path.as_ref().unwrap())
        .assert_passed();
}

#[test]
fn random_scenarios_count_no_skipped_faults() {
    let report = textbook().seeds(0..20).fuzz();
    assert_eq!(report.verdict(), Verdict::Passed, "{report}");
    assert_eq!(report.tally().account, raftworks_fuzz::Account::default());
}
