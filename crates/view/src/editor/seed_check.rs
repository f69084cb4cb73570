//! Finds assertions (expectations) in a scenario that hold only by chance. It runs the scenario
//! with the seed that the scenario specifies, and then with up to 20 other seeds.

use std::sync::Arc;

use raftworks_check::liveness::RecoveryMonitor;
use raftworks_fuzz::{InconclusiveReason, Verdict, VerdictCounts};
use raftworks_scenario::{ExpectationChecker, ExpectationResult, Scenario, ScenarioWorld};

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
    /// The verdict on all seeds together.
    pub verdict: Verdict,
    /// Description of the result.
    pub text: String,
}

/// Runs `scenario` with several seeds. Returns one result per expectation, and a final one for
/// unexpected violations, failed recoveries and aborted runs.
pub fn check_with_seeds(scenario: Scenario) -> Vec<SeedCheckResult> {
    let scenario = Arc::new(scenario);
    let mut expectations = vec![Tally::default(); scenario.expectations.len()];
    let mut properties = Tally::default();
    let mut events = 0;
    let others = FIRST_OTHER_SEED..FIRST_OTHER_SEED + OTHER_SEEDS;
    for seed in std::iter::once(scenario.seed).chain(others) {
        let run = SeedRun::new(&scenario, seed);
        for (tally, result) in expectations.iter_mut().zip(&run.expectations) {
            tally.add_expectation(&run, result);
        }
        properties.add_properties(&run);
        events += run.world.events();
        if events >= MAX_EVENTS {
            break;
        }
    }

    let mut results = Vec::new();
    for (expectation, tally) in scenario.expectations.iter().zip(&expectations) {
        let text = expectation.to_string();
        let description = t!(
            "editor-at-line",
            line = expectation.line,
            expectation = &text
        );
        results.push(tally.summarize(&description));
    }
    results.push(properties.summarize(t!("editor-properties-hold")));
    results
}

/// The finished run of one seed.
struct SeedRun {
    world: ScenarioWorld,
    recovery: RecoveryMonitor,
    expectations: Vec<ExpectationResult>,
    /// Whether the run was stopped at [`MAX_EVENTS`].
    is_cut_short: bool,
}

impl SeedRun {
    fn new(scenario: &Arc<Scenario>, seed: u64) -> SeedRun {
        let mut world = ScenarioWorld::new(Arc::clone(scenario), seed);
        let mut checker = ExpectationChecker::new(Arc::clone(scenario));
        let mut recovery = RecoveryMonitor::default();
        checker.observe(&world);
        while world.events() < MAX_EVENTS && world.next_event_by(scenario.until).is_some() {
            checker.observe(&world);
            recovery.observe(&world);
        }
        let expectations = checker.finish(&world);
        // An undecided liveness check extends the run.
        while world.events() < MAX_EVENTS && recovery.is_pending() && world.step().is_some() {
            recovery.observe(&world);
        }
        SeedRun {
            is_cut_short: world.events() >= MAX_EVENTS,
            world,
            recovery,
            expectations,
        }
    }

    /// Describes the first unexpected violation, the failed recovery or the abort, if there is one.
    fn failure(&self) -> Option<String> {
        let scenario = self.world.scenario();
        if let Some(violation) = scenario
            .unexpected_violations(self.world.violations())
            .next()
        {
            return Some(describe::violation(violation));
        }
        if let Some(liveness) = self.recovery.verdict()
            && let Some(missed) = liveness.missed()
            && let Some(failure) = &missed.failure
        {
            return Some(describe::liveness_failure(failure));
        }
        self.world.abort_reason().map(describe::abort_reason)
    }
}

/// The results of one check so far.
#[derive(Clone, Default)]
struct Tally {
    verdicts: VerdictCounts,
    /// The first seed that failed, and the state that was observed with it.
    first_failure: Option<(u64, String)>,
}

impl Tally {
    fn add_expectation(&mut self, run: &SeedRun, result: &ExpectationResult) {
        // The rest of the run could have met the expectation, or broken it.
        if run.is_cut_short {
            return self.verdicts.add(Verdict::Inconclusive);
        }
        match (Verdict::of_expectation(result), &result.failure) {
            (Verdict::Failed, Some(actual)) => {
                self.add_failure(run, describe::expectation_failure(actual));
            }
            (verdict, _) => self.verdicts.add(verdict),
        }
    }

    fn add_properties(&mut self, run: &SeedRun) {
        if let Some(actual) = run.failure() {
            return self.add_failure(run, actual);
        }
        let undone = if run.is_cut_short {
            Some(InconclusiveReason::EventLimit)
        } else {
            InconclusiveReason::of_run(&run.world, &run.recovery, &[])
        };
        self.verdicts.add(Verdict::of_run(false, undone));
    }

    fn add_failure(&mut self, run: &SeedRun, actual: String) {
        self.verdicts.add(Verdict::Failed);
        self.first_failure.get_or_insert((run.world.seed(), actual));
    }

    fn summarize(&self, expectation: &str) -> SeedCheckResult {
        let seeds = self.verdicts.total();
        let (verdict, text) = if let Some((seed, actual)) = &self.first_failure {
            let count = self.verdicts.failed;
            let text = t!(
                "editor-failed",
                expectation,
                seed = *seed,
                actual,
                count,
                seeds
            );
            (Verdict::Failed, text)
        } else if self.verdicts.inconclusive > 0 {
            let count = self.verdicts.inconclusive;
            let text = t!("editor-inconclusive", expectation, count, seeds);
            (Verdict::Inconclusive, text)
        } else {
            (
                Verdict::Passed,
                t!("editor-passed", expectation, count = seeds),
            )
        };
        SeedCheckResult { verdict, text }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summarize(text: &str) -> Vec<(bool, String)> {
        let scenario = Scenario::parse(text).unwrap();
        let results = check_with_seeds(scenario).into_iter();
        results
            .map(|result| (result.verdict == Verdict::Passed, result.text))
            .collect()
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
        let all = summarize("servers 7\nuntil 200s\nexpect leader by 1s\n");
        assert!(all[0].0 && !all[0].1.contains("21 seeds"), "{all:?}");
    }

    #[test]
    fn a_run_that_ends_too_early_is_inconclusive() {
        let at_the_event_limit = "servers 5\nclient pause 0ms\nuntil 600s\nat 590s crash leader\n";
        let before_a_step = "servers 3\nuntil 1s\nwhen commit 5000 crash leader\n";
        for text in [at_the_event_limit, before_a_step] {
            let results = check_with_seeds(Scenario::parse(text).unwrap());
            assert_eq!(results[0].verdict, Verdict::Inconclusive, "{text}");
            assert!(results[0].text.contains("inconclusive"), "{results:?}");
        }
    }

    #[test]
    fn a_cluster_that_does_not_recover_fails() {
        // The new leader cannot find where the log of the restarted server ends.
        let text = "servers 3\nuntil 5s\nclient pause 20ms\nrule next-moves-back off\n\
                    at 10ms timeout 1\nat 1s settle all\nat 2s crash 3\nat 3s restart 3\n\
                    at 3s crash 1\n";
        let results = check_with_seeds(Scenario::parse(text).unwrap());
        assert_eq!(results[0].verdict, Verdict::Failed, "{results:?}");
    }
}
