//! Finds assertions (expectations) in a scenario that hold only by chance. It runs the scenario
//! with the seed that the scenario specifies, and then with up to 20 other seeds.

use std::sync::Arc;

use raftworks_scenario::{ExpectationChecker, ExpectationResult, Run, Scenario};

use crate::{describe, t};

/// Number of additional seeds to try, and the first of them.
const OTHER_SEEDS: u64 = 20;
const FIRST_OTHER_SEED: u64 = 1_000;
/// Event limit for each run, and the total after which no further seed is tried. The check blocks
/// the UI while it runs.
const MAX_EVENTS: u64 = 150_000;

/// The result of one check across all seeds tried.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SeedCheckResult {
    /// Whether the check passed with every seed.
    pub passed: bool,
    /// Description of the result.
    pub text: String,
}

/// The first failing seed, the failure seen with it, and the number of failing seeds. `None` if no
/// seed has failed.
type SeedFailures = Option<(u64, String, u64)>;

fn record_failure(failure: &mut SeedFailures, seed: u64, actual: &str) {
    match failure {
        Some((_, _, count)) => *count += 1,
        None => *failure = Some((seed, actual.to_owned(), 1)),
    }
}

/// Runs `scenario` with several seeds. Returns one result per expectation, and a final one for
/// unexpected violations and aborted runs.
pub fn check_with_seeds(scenario: Scenario) -> Vec<SeedCheckResult> {
    let scenario = Arc::new(scenario);
    let mut failures: Vec<SeedFailures> = vec![None; scenario.expectations.len()];
    let mut unexpected = None;
    let others = FIRST_OTHER_SEED..FIRST_OTHER_SEED + OTHER_SEEDS;
    let (mut seeds, mut events) = (0_u64, 0);
    for seed in std::iter::once(scenario.seed).chain(others) {
        if seeds > 0 && events >= MAX_EVENTS {
            break;
        }
        let (run, results) = run_with_seed(&scenario, seed);
        for (failure, result) in failures.iter_mut().zip(results) {
            if let Some(actual) = &result.failure {
                record_failure(failure, seed, &describe::expectation_failure(actual));
            }
        }
        let world = run.world();
        let violation = scenario.unexpected_violations(world.violations()).next();
        let abort = world.abort_reason().map(describe::abort_reason);
        if let Some(actual) = violation.map(describe::violation).or(abort) {
            record_failure(&mut unexpected, seed, &actual);
        }
        seeds += 1;
        events += run.moment();
    }
    let expectations = scenario.expectations.iter().zip(failures);
    let expectations = expectations.map(|(expectation, failure)| {
        let description = with_line(expectation.line, &expectation.to_string());
        summarize(&description, failure, seeds)
    });
    let properties = summarize(t!("editor-properties-hold"), unexpected, seeds);
    expectations.chain([properties]).collect()
}

fn summarize(description: &str, failure: SeedFailures, seeds: u64) -> SeedCheckResult {
    SeedCheckResult {
        passed: failure.is_none(),
        text: match failure {
            None => passed_text(description, seeds),
            Some((seed, actual, count)) => failed_text(description, seed, &actual, count, seeds),
        },
    }
}

fn run_with_seed(scenario: &Arc<Scenario>, seed: u64) -> (Run, Vec<ExpectationResult>) {
    let mut run = Run::new(Arc::clone(scenario), seed);
    let mut checker = ExpectationChecker::new(Arc::clone(scenario));
    checker.observe(run.world());
    while run.moment() < MAX_EVENTS && run.next_event_by(scenario.until).is_some() {
        checker.observe(run.world());
    }
    let results = checker.finish(run.world());
    (run, results)
}

/// Prefixes an expectation with its line number.
fn with_line(line: u32, check: &str) -> String {
    t!("editor-at-line", line, expectation = check)
}

/// Reports that a check passed with all `seeds` seeds.
fn passed_text(check: &str, seeds: u64) -> String {
    t!("editor-passed", expectation = check, count = seeds)
}

/// Reports that a check failed with `count` of `seeds` seeds. `actual` is the state observed with
/// `seed`, the first that failed.
fn failed_text(check: &str, seed: u64, actual: &str, count: u64, seeds: u64) -> String {
    t!(
        "editor-failed",
        expectation = check,
        seed,
        actual,
        count,
        seeds
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summarize(text: &str) -> Vec<(bool, String)> {
        let scenario = Scenario::parse(text).unwrap();
        let results = check_with_seeds(scenario).into_iter();
        results.map(|result| (result.passed, result.text)).collect()
    }

    #[test]
    fn reports_success_with_all_seeds() {
        let all = summarize("servers 3\nuntil 2s\nexpect leader by 2s\n");
        assert_eq!(
            all,
            [
                (
                    true,
                    "line 3: expect leader by 2s: passed with all 21 seeds".to_owned()
                ),
                (
                    true,
                    "no unexpected property violations: passed with all 21 seeds".to_owned()
                ),
            ]
        );
    }

    #[test]
    fn failure_reports_the_seed_and_the_observed_state() {
        let all = summarize("servers 3\nseed 7\nuntil 1s\nexpect term 9 by 1s\n");
        assert!(!all[0].0 && all[1].0);
        let prefix =
            "line 4: expect term 9 by 1s: failed with seed 7 (21 of 21 seeds failed): at the end: ";
        assert!(all[0].1.starts_with(prefix), "{}", all[0].1);
        let unsound = "servers 3\nuntil 100ms\nlog 1: 1 3\nlog 2: 2 3\nlog 3: term 3\n";
        let all = summarize(unsound);
        assert!(!all[0].0 && all[0].1.contains("Log Matching"), "{all:?}");
        let all = summarize(&format!("{unsound}expect violates log-matching by 1ms\n"));
        assert!(all.iter().all(|(passed, _)| *passed), "{all:?}");
    }

    /// The event limit keeps the check short.
    #[test]
    fn a_long_run_is_tried_with_fewer_seeds() {
        let all = summarize("servers 7\nuntil 3600s\nexpect leader by 1s\n");
        assert!(
            all[0].1.ends_with("passed with the scenario's own seed"),
            "{all:?}"
        );
    }
}
