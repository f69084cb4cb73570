//! Tests for expectations, the assertions that a scenario makes about its run. A failed expectation
//! must report the state of the cluster at the time that it failed.

use std::sync::Arc;

use raftworks_core::Time;
use raftworks_scenario::{ExpectationChecker, ExpectationResult, Run, Scenario};

/// Three servers. Server 1 leads from about 50 ms, its write is applied everywhere before 1 s, and
/// it crashes at 2 s.
const CLUSTER: &str = "servers 3
until 4s
at 20ms timeout 1
at 500ms write x=5 to 1
at 2s crash 1
";

fn verdict(expectation: &str, until: Option<Time>) -> ExpectationResult {
    verdict_in(&format!("{CLUSTER}{expectation}\n"), until)
}

/// Runs the scenario `text` and returns the result of its last expectation.
pub(crate) fn verdict_in(text: &str, until: Option<Time>) -> ExpectationResult {
    let scenario = Arc::new(Scenario::parse(text).expect(text));
    let until = until.unwrap_or(scenario.until);
    let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
    let mut checker = ExpectationChecker::new(scenario);
    checker.observe(run.world());
    while run.next_event_by(until).is_some() {
        checker.observe(run.world());
    }

    checker.finish(run.world()).pop().expect("one verdict")
}

#[test]
fn met_expectations_pass() {
    for expectation in [
        "expect leader 1 by 1s",
        "expect leader by 1s",
        "expect never leader from 0s to 15ms",
        "expect always leader 1 from 1s to 1900ms",
        "expect x=5 on all by 1s",
        "expect x=5 on all at 1s",
        "expect x=5 on majority at 4s",
        "expect x=5 on any all at 4s",
        "expect x=5 at 4s",
        "expect never x=6 from 0s to 4s",
        "expect commit 2 on 1 by 1s",
        "expect commit 2 on followers at 1s",
        "expect log 1: 1 1 at 1s",
        "expect log 2: by 400us",
        "expect converged at 1s",
        "expect term 2 by 4s",
        "expect x=5 on exactly 3 of all at 1s",
        "expect x=5 on exactly 2 of all at 2100ms",
        "expect x=5 on exactly 0 of with 3 at 1s",
        "expect exactly 1 leaders from 0s to 1s",
        "expect exactly 1 election by 1 from 0s to 1s",
        "expect exactly 2 votes by followers from 0s to 1s",
        "expect exactly 0 truncate from 0s to 4s",
        "expect at-least 1 commit 2 from 500ms to 1s",
        "expect at-most 2 leaders from 0s to 4s",
        "expect exactly 2 leaders from 0s to 4s",
        "expect leader newest at 1s",
    ] {
        let verdict = verdict(expectation, None);
        assert!(verdict.holds, "{expectation}");
        assert_eq!(verdict.failure, None, "{expectation}");
        assert_eq!(verdict.line, 6);
    }
}

#[test]
fn unmet_expectations_report_the_observed_state() {
    for (expectation, seen) in [
        ("expect leader 2 by 1s", "S1 is the leader"),
        ("expect leader by 15ms", "there is no leader"),
        ("expect never leader from 0s to 1s", "S1 is the leader"),
        (
            "expect always leader from 0s to 1s",
            "at 0.000 s: there is no leader",
        ),
        (
            "expect always leader 1 from 1s to 3s",
            "at 2.000 s: there is no leader",
        ),
        (
            "expect x=6 on all at 1s",
            "at 1.000 s: S1: x=5; S2: x=5; S3: x=5",
        ),
        ("expect x=5 on all at 2100ms", "S1: down; S2: x=5"),
        ("expect x=5 on 1 at 2100ms", "S1: down"),
        ("expect commit 9 by 1s", "S1: committed 2"),
        ("expect log 1: 1 1 1 at 1s", "S1: log 1 1"),
        ("expect converged at 515ms", "S2: log ends at entry 1"),
        ("expect term 2 at 1s", "S1: term 1"),
        ("expect x=5 on exactly 2 of all at 1s", "S3: x=5"),
        ("expect exactly 2 leaders from 0s to 1s", "it happened once"),
        ("expect exactly 0 leaders from 0s to 1s", "it happened once"),
        (
            "expect at-least 3 leaders from 0s to 4s",
            "at the end: it happened 2 times",
        ),
        (
            "expect at-most 1 leader from 0s to 4s",
            "it happened 2 times",
        ),
        (
            "expect violates log-matching by 4s",
            "at the end: no violation",
        ),
    ] {
        let verdict = verdict(expectation, None);
        assert!(!verdict.holds, "{expectation}");
        let message = verdict.failure.expect(expectation).to_string();
        assert!(message.contains(seen), "{expectation}: {message}");
    }
}

#[test]
fn other_violated_properties_are_each_listed_once() {
    let text = "servers 3\nuntil 300ms\nelection-timeout 10s..11s\nrule one-vote off\n\n\
                at 0s cut 1 -> 3\nat 0s cut 3 -> 1\nat 10ms timeout 1\nat 10ms timeout 3\n\n\
                expect violates state-machine-safety by 300ms\n";
    let verdict = verdict_in(text, None);

    assert!(!verdict.holds);
    let message = verdict.failure.expect("what was seen").to_string();
    for property in ["One Vote per Term: ", "Election Safety: S1 and S3"] {
        assert_eq!(
            message.matches(property).count(),
            1,
            "{property} in {message}"
        );
    }
}

/// An expectation cannot pass if it depends on a time after the run stopped.
#[test]
fn expectations_beyond_the_end_of_the_run_fail() {
    let half = Some(Time(1_500_000));
    for expectation in [
        "expect leader 2 by 3s",
        "expect leader at 3s",
        "expect always leader from 1s to 3s",
        "expect never x=6 from 0s to 3s",
        "expect never x=6 from 2s to 3s",
        "expect exactly 0 truncate from 0s to 3s",
        "expect at-most 9 leaders from 0s to 3s",
        "expect violates log-matching by 3s",
    ] {
        let verdict = verdict(expectation, half);
        assert!(!verdict.holds, "{expectation}");
        let message = verdict.failure.expect(expectation).to_string();
        assert!(message.starts_with("the run ended at"), "{message}");
        assert_eq!(verdict.decided_at, None);
    }

    assert!(verdict("expect leader by 3s", half).holds);
}

#[test]
fn result_has_normalized_text_and_decision_time() {
    let verdict = verdict("expect   x=5   on all by 1.5s  # a remark", None);
    assert_eq!(verdict.text, "expect x=5 on all by 1500ms");
    assert!(
        verdict
            .decided_at
            .is_some_and(|time| time < Time(1_000_000))
    );
}

/// Initial logs that violate Log Matching: they agree at index 2 but not at index 1. They
/// parse only because a rule is disabled.
const INCONSISTENT_LOGS: &str =
    "servers 3\nuntil 100ms\nrule match-previous off\nlog 1: 1 3\nlog 2: 2 3\nlog 3: term 3\n";

#[test]
fn only_unexpected_violations_fail_a_run() {
    // The expected property must actually fail. Those listed after `also` are merely tolerated.
    for (expectation, holds, is_unexpected) in [
        ("expect violates log-matching by 1ms", true, false),
        ("expect violates \"Log Matching\" by 100ms", true, false),
        (
            "expect violates election-safety also log-matching by 100ms",
            false,
            false,
        ),
        ("expect violates election-safety by 100ms", false, true),
        ("expect term 3 by 100ms", true, true),
    ] {
        let text = format!("{INCONSISTENT_LOGS}{expectation}\n");
        let scenario = Arc::new(Scenario::parse(&text).expect(expectation));
        let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
        let mut checker = ExpectationChecker::new(Arc::clone(&scenario));
        checker.observe(run.world());
        while run.next_event_by(scenario.until).is_some() {
            checker.observe(run.world());
        }

        let violations = run.world().violations();
        assert!(!violations.is_empty(), "the logs are unsound");
        let unexpected = scenario.unexpected_violations(violations).count();
        assert_eq!(unexpected > 0, is_unexpected, "{expectation}");

        let verdict = checker.finish(run.world()).pop().expect("one verdict");
        assert_eq!(verdict.holds, holds, "{expectation}");
    }
}
