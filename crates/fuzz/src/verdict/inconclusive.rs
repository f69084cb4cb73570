//! The reasons why a run without a failure does not count as a pass.

use std::fmt;

use raftworks_check::liveness::{Excuse, RecoveryMonitor};
use raftworks_scenario::{ExpectationResult, Scenario, ScenarioWorld};
use raftworks_sim::notation::DisplayMicros;
use raftworks_sim::{Action, Time};

use super::{UntestedLine, Verdict};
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
    /// An `expect leader by` was met, but no leader was working after the last fault before its
    /// deadline.
    NoWorkingLeader {
        /// The line of the expectation.
        line: u32,
        /// The time of the fault.
        fault: Time,
        /// The deadline of the expectation.
        deadline: Time,
    },
    /// The scenario has no expectations, and the run ended before one of its steps.
    UnreachedStep,
    /// The scenario is the saved failure of another implementation, but the core ran instead.
    WithoutProgram,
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

    /// Returns the line of the scenario that is to blame, if there is one.
    pub fn untested_line(self) -> Option<UntestedLine> {
        let InconclusiveReason::NoWorkingLeader {
            line,
            fault,
            deadline,
        } = self
        else {
            return None;
        };
        let [fault, deadline] = [fault, deadline].map(|time| DisplayMicros(time.0));
        let reason = format!(
            "no leader was working between the fault at {fault} and {deadline}; to test \
             recovery, expect a write that follows the fault"
        );
        Some(UntestedLine { line, reason })
    }

    /// Returns whether this matters to a search that looks only for `target`, or for any failure if
    /// it is `None`.
    pub fn matters_to(self, target: Option<ShrinkTarget>) -> bool {
        match self {
            InconclusiveReason::EventLimit
            | InconclusiveReason::Aborted
            | InconclusiveReason::WithoutProgram
            | InconclusiveReason::UnreachedStep => true,
            InconclusiveReason::UncheckedRecovery | InconclusiveReason::SlowElection => {
                matches!(target, None | Some(ShrinkTarget::DoesNotRecover))
            }
            InconclusiveReason::UndecidedExpectation
            | InconclusiveReason::NoWorkingLeader { .. } => target.is_none(),
        }
    }
}

impl fmt::Display for InconclusiveReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            InconclusiveReason::NoWorkingLeader { line, .. } => {
                let reason = self.untested_line().map_or_default(|line| line.reason);
                return write!(f, "line {line}: {reason}");
            }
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
            InconclusiveReason::WithoutProgram => {
                "the scenario is a saved failure of another implementation, which did not run"
            }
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
