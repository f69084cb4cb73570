//! Searches for known bugs.

use std::time::Duration;

use raftworks_harness::{Failure, Harness};

/// Fuzzes the default seeds on one thread, without time limits. Returns the failure, which must be
/// shrunk to at most 10 steps.
fn find(harness: Harness) -> Failure {
    let report = harness
        .seeds(Harness::DEFAULT_SEEDS)
        .shrink_time_limit(Duration::MAX)
        .fail_fast(true)
        .threads(1)
        .fuzz();
    println!("{report}");

    let failure = report.failure().expect("the search finds a failure");
    assert!(failure.steps() <= 10);
    failure.clone()
}

/// Like [`find`], but also checks that the shrunk scenario passes with `fixed`.
pub fn find_and_fix(buggy: Harness, fixed: &Harness) -> Failure {
    let failure = find(buggy);

    let mut scenario = failure.scenario.clone();
    // The scenario ends at the failure, which `fixed` might merely delay.
    scenario.until = scenario.until.after_us(1_000_000);
    fixed.run(&scenario).assert_passed();
    failure
}
