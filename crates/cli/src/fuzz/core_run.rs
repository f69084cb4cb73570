//! Collects the failures of one run of the core, from a random scenario or from a file.

use std::sync::Arc;

use raftworks_check::Coverage;
use raftworks_check::liveness::{LivenessVerdict, RecoveryMonitor};
use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_fuzz::swarm::SwarmResult;
use raftworks_fuzz::{Account, AccountMonitor, InconclusiveReason, Verdict};
use raftworks_scenario::{ExpectationChecker, Run, Scenario, ScenarioWorld};

use super::failure::FuzzFailure;

/// A run of the core, before `--property` is applied.
pub(super) struct CoreRun {
    pub(super) events: u64,
    pub(super) digest: u64,
    pub(super) coverage: Coverage,
    pub(super) failures: Vec<FuzzFailure>,
    /// Reason why the run is inconclusive, which matters only if it has no failures.
    pub(super) inconclusive: Option<InconclusiveReason>,
    /// The result of the liveness check, if there was one.
    pub(super) liveness: Option<LivenessVerdict>,
    /// Empty for a random scenario.
    pub(super) account: Account,
}

pub(super) fn swarm_run(outcome: SwarmResult) -> CoreRun {
    let seed = outcome.seed;
    let mut failures: Vec<FuzzFailure> = outcome
        .violations
        .iter()
        .map(|violation| FuzzFailure::of_violation(seed, violation))
        .collect();
    if let Some(verdict) = &outcome.liveness
        && !verdict.holds()
    {
        failures.push(FuzzFailure::of_recovery(
            seed,
            verdict,
            outcome.events,
            outcome.time.0,
        ));
    }

    // An abort normally comes with a violation, which describes it better.
    if let Some(reason) = &outcome.abort_reason
        && failures.is_empty()
    {
        failures.push(FuzzFailure {
            seed,
            property: "Aborted".to_owned(),
            key: "aborted".to_owned(),
            event: outcome.events,
            time_us: outcome.time.0,
            detail: reason.to_string(),
        });
    }

    CoreRun {
        events: outcome.events,
        digest: outcome.digest.value(),
        inconclusive: outcome.inconclusive_reason(),
        liveness: outcome.liveness,
        account: Account::default(),
        coverage: outcome.coverage,
        failures,
    }
}

/// Runs a scenario from a file, and also checks its expectations. `target` is the failure that
/// `--property` selects.
pub(super) fn run_scenario_file(
    scenario: &Arc<Scenario>,
    seed: u64,
    target: Option<ShrinkTarget>,
) -> CoreRun {
    let mut world = ScenarioWorld::new(Arc::clone(scenario), seed);
    world.omit_packets();
    let mut checker = ExpectationChecker::new(Arc::clone(scenario));
    checker.observe(&world);
    let mut recovery = RecoveryMonitor::default();
    let mut lines = AccountMonitor::new(&world);

    while world.events() < Run::MAX_EVENTS {
        if world.next_event_by(scenario.until).is_none() {
            break;
        }
        checker.observe(&world);
        recovery.observe(&world);
        lines.observe(&world);
    }
    let expectations = checker.finish(&world);
    let is_cut_short = world.events() >= Run::MAX_EVENTS;

    // Violations that the scenario expects are not failures.
    let mut failures: Vec<FuzzFailure> = scenario
        .unexpected_violations(world.violations())
        .map(|violation| FuzzFailure::of_violation(seed, violation))
        .collect();
    if let Some(verdict) = recovery.verdict()
        && !verdict.holds()
    {
        failures.push(FuzzFailure::of_recovery(
            seed,
            verdict,
            world.events(),
            world.now().0,
        ));
    }
    for expectation in &expectations {
        if !is_cut_short && Verdict::of_expectation(expectation) == Verdict::Failed {
            failures.push(FuzzFailure::of_expectation(seed, expectation, &world));
        }
    }

    CoreRun {
        events: world.events(),
        digest: world.digest().value(),
        coverage: world.coverage(),
        liveness: recovery.verdict().cloned(),
        account: lines.finish(&world, target.is_none()),
        inconclusive: if is_cut_short {
            Some(InconclusiveReason::EventLimit)
        } else {
            InconclusiveReason::of_run(&world, &recovery, &expectations)
                .or_else(|| lines.missing_leaders(scenario, &expectations).next())
        },
        failures,
    }
}
