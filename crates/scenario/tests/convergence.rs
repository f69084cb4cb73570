//! Tests for `expect converged by`, which must not pass before the scenario has done its work.

use raftworks_core::Time;

use crate::expectations::verdict_in;

/// Checks `expect converged by 3s` in a cluster that S1 leads from about 50 ms.
fn detail(steps: &str) -> String {
    let text = format!("servers 3; until 4s; at 10ms timeout 1; {steps}; expect converged by 3s");
    verdict_in(&text.replace("; ", "\n"), None).detail()
}

#[test]
fn agreement_before_the_last_action_has_taken_effect_does_not_count() {
    for steps in [
        "at 1s isolate 3; then write x=1",
        "at 1s write x=1; then isolate 3",
        "at 1s isolate 3; then write x=1; then write x=2",
        "at 1s isolate 3; then write x=1 to 1 from client 1",
        "at 1s isolate 3; then submit write x=1",
        "when commit 1 after 2s isolate 3; then write x=1",
        "at 1s crash 3; then write x=1; at 2s isolate 3; then restart 3",
    ] {
        let detail = detail(steps);
        assert!(
            detail.starts_with("at 3.000 s: S1: log ends at entry"),
            "{steps}: {detail}"
        );
    }
}

#[test]
fn a_failure_says_why_equal_logs_do_not_count() {
    for (steps, reason) in [
        ("at 0s partition 1 | 2 | 3", "no entry has committed"),
        (
            "at 1s crash 1 2; then write x=1",
            "a request of client 0 is still pending",
        ),
        ("at 1s add server; then crash 4", "S4 is still being added"),
    ] {
        assert_eq!(detail(steps), format!("at 3.000 s: {reason}"), "{steps}");
    }
}

#[test]
fn a_cluster_that_catches_up_passes() {
    for steps in [
        "at 1s isolate 3; then write x=1; at 2s heal",
        "at 1s crash 3; then write x=1 to 3 from client 1",
        "at 1s add server",
        // These change nothing before the deadline.
        "at 2999ms restart 1",
        "at 3s write x=1",
        "at 3500ms isolate 3; then write x=1",
    ] {
        assert_eq!(detail(steps), "", "{steps}");
    }
}

#[test]
fn the_result_has_the_first_moment_that_counts() {
    let text = "servers 3\nuntil 3s\nat 1s write x=1\nexpect converged by 3s";
    let result = verdict_in(text, None);
    assert!(result.holds);
    assert!((1_020_000..1_200_000).contains(&result.decided_at.unwrap().0));

    let cut_short = verdict_in(text, Some(Time(500_000)));
    assert!(cut_short.detail().ends_with("before the result was known"));
}
