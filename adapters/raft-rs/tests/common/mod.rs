//! Searches for known bugs. The adapters for old releases use this module too.

#![allow(dead_code, reason = "not every test uses both functions")]

use std::time::Duration;

use raftworks_harness::{Failure, Harness};

/// Fuzzes with default settings on one thread. Returns the failure, which must be found and shrunk
/// to at most 10 steps within 60 seconds.
pub fn find(harness: Harness) -> Failure {
    let report = harness.threads(1).fuzz();
    println!("{report}");
    let failure = report.failure().expect("the search finds a failure");
    assert!(failure.steps() <= 10 && report.elapsed() < Duration::from_secs(60));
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
