//! The reasons why a run without a failure does not count as a pass.

use std::fmt;

use raftworks_check::liveness::{Excuse, RecoveryMonitor};
use raftworks_scenario::{ExpectationResult, Scenario, ScenarioWorld};
use raftworks_sim::Action;

use super::Verdict;
use crate::target::ShrinkTarget;

/// The part of its test that a run left undone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum InconclusiveReason {
    /// The run was stopped because it had too many events.
    EventLimit,
    /// The simulator could not continue the run.
    Aborted,
    /// The scenario has a recovery phase, but the liveness check never began or never ended.
    UncheckedRecovery,
    /// The cluster did not recover, but its timeouts are too narrow to rule out split votes.
    SlowElection,
    /// The run ended before the result of an expectation was known.
    UndecidedExpectation,
    /// The scenario has no expectations, and the run ended before one of its steps.
    UnreachedStep,
}

impl InconclusiveReason {
    /// Returns what the finished run of a scenario has left undone, if anything.
    pub fn of_run(
        world: &ScenarioWorld,
        recovery: &RecoveryMonitor,
        expectations: &[ExpectationResult],
    ) -> Option<InconclusiveReason> {
        let scenario = world.scenario();

        // A scenario that demonstrates a violation promises nothing about what follows it.
        let has_expected_violation = world
            .violations()
            .iter()
            .any(|violation| scenario.expects_violation(violation.property));
        if !has_expected_violation {
            if world.abort_reason().is_some() {
                return Some(InconclusiveReason::Aborted);
            }
            if recovery.is_pending()
                || (has_recovery_phase(scenario) && recovery.verdict().is_none())
            {
                return Some(InconclusiveReason::UncheckedRecovery);
            }
            if recovery.verdict().and_then(|verdict| verdict.excuse) == Some(Excuse::SlowElection) {
                return Some(InconclusiveReason::SlowElection);
            }
        }

        // Expectations state what a run must achieve, and a step may well wait for something that
        // they rule out. Without them, the steps are all there is to test.
        if scenario.expectations.is_empty() && !world.unreached_steps().is_empty() {
            return Some(InconclusiveReason::UnreachedStep);
        }
        if expectations
            .iter()
            .any(|result| Verdict::of_expectation(result) == Verdict::Inconclusive)
        {
            return Some(InconclusiveReason::UndecidedExpectation);
        }
        None
    }

    /// Returns whether this matters to a search that looks only for `target`, or for any failure if
    /// it is `None`.
    pub fn matters_to(self, target: Option<ShrinkTarget>) -> bool {
        match self {
            InconclusiveReason::EventLimit
            | InconclusiveReason::Aborted
            | InconclusiveReason::UnreachedStep => true,
            InconclusiveReason::UncheckedRecovery | InconclusiveReason::SlowElection => {
                matches!(target, None | Some(ShrinkTarget::DoesNotRecover))
            }
            InconclusiveReason::UndecidedExpectation => target.is_none(),
        }
    }
}

impl fmt::Display for InconclusiveReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            InconclusiveReason::EventLimit => "the run reached the limit on the number of events",
            InconclusiveReason::Aborted => "the run was aborted",
            InconclusiveReason::SlowElection => {
                "the cluster did not recover, which almost fixed timeouts may explain"
            }
            InconclusiveReason::UncheckedRecovery => {
                "the run ended without a result of the liveness check"
            }
            InconclusiveReason::UndecidedExpectation => {
                "the run ended before every expectation was decided"
            }
            InconclusiveReason::UnreachedStep => "a step of the scenario was never reached",
        })
    }
}

pub(crate) fn has_recovery_phase(scenario: &Scenario) -> bool {
    scenario.steps.iter().any(|step| {
        matches!(
            step.directive.action(),
            Some(Action::Settle | Action::SettleAll)
        )
    })
}
