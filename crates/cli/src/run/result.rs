//! The result of `raftworks run`, and the verdict that follows from it.

use raftworks_check::OperationRecord;
use raftworks_check::liveness::RecoveryMonitor;
use raftworks_fuzz::{InconclusiveReason, UntestedLine, Verdict, is_waived};
use raftworks_labs::crdt::comparison::CrdtComparison;
use raftworks_scenario::{ExpectationResult, Run};
use raftworks_sim::Time;

use super::attempt::Attempt;
use super::explain::Explanation;
use super::lines::LineAccount;
use super::program::ProgramResult;
use super::skipped_steps::SkippedStep;
use crate::saved_failure::SavedFailure;

pub(crate) struct RunResult {
    /// The run, with its playhead at the end.
    pub(crate) run: Run,
    /// The time at which the run ended.
    pub(crate) until: Time,
    pub(crate) expectations: Vec<ExpectationResult>,
    /// Actions that could not be performed.
    pub(crate) skipped: Vec<SkippedStep>,
    pub(crate) lines: LineAccount,
    /// With `--json`, the operations that are no longer in the run's history.
    pub(crate) evicted_operations: Vec<OperationRecord>,
    /// The report for `--explain`.
    pub(crate) explanation: Option<Explanation>,
    /// The comparison with CRDTs, if the scenario has an `application` and ran to its end.
    pub(crate) crdt: Option<CrdtComparison>,
    /// The liveness check that `settle` starts.
    pub(crate) recovery: RecoveryMonitor,
    /// The further results if the servers ran a program.
    pub(crate) program: Option<ProgramResult>,
    /// The result of checking a challenge: the number of moves in its solution, or an error if the
    /// challenge is faulty. `Ok(None)` if there was no solution to check.
    pub(crate) solution: Result<Option<u32>, String>,
    /// The player's result, if the run is an attempt at a challenge.
    pub(crate) attempt: Option<Attempt>,
    /// The scenario's header, if it is the failure of a program and the core ran instead.
    pub(crate) saved_failure: Option<SavedFailure>,
}

impl RunResult {
    pub(crate) fn verdict(&self) -> Verdict {
        if self.has_failed() {
            Verdict::Failed
        } else if self.inconclusive_reason().is_some() {
            Verdict::Inconclusive
        } else {
            Verdict::Passed
        }
    }

    /// Returns what the run left undone, unless it failed.
    pub(crate) fn inconclusive_reason(&self) -> Option<String> {
        if self.has_failed() || self.attempt.is_some() {
            return None;
        }
        if self.saved_failure.is_some() {
            return Some(InconclusiveReason::WithoutProgram.to_string());
        }
        let reason = match &self.program {
            Some(program) => program.inconclusive_reason(),
            None => {
                InconclusiveReason::of_run(self.run.world(), &self.recovery, &self.expectations)
                    .map(|reason| reason.to_string())
            }
        };
        let parts: Vec<String> = reason.into_iter().chain(self.lines.objections()).collect();
        (!parts.is_empty()).then(|| parts.join("; "))
    }

    /// Returns the lines of the scenario that make the run inconclusive.
    pub(crate) fn untested_lines(&self) -> Vec<UntestedLine> {
        if self.verdict() != Verdict::Inconclusive {
            return Vec::new();
        }
        self.lines.untested_lines()
    }

    /// Returns whether the liveness check has ended without requiring anything.
    pub(crate) fn waived_liveness(&self) -> bool {
        self.recovery.verdict().is_some_and(is_waived)
    }

    /// Returns the number of expectations that are known to be unmet.
    pub(crate) fn unmet_expectations(&self) -> usize {
        self.expectations
            .iter()
            .map(Verdict::of_expectation)
            .filter(|&verdict| verdict == Verdict::Failed)
            .count()
    }

    fn has_failed(&self) -> bool {
        if let Some(attempt) = &self.attempt {
            return !attempt.is_solved();
        }
        // Only a program's monitor knows which of its failures are known ones.
        if let Some(program) = &self.program {
            return program.failure().is_some();
        }

        let world = self.run.world();
        let mut violations = world.scenario().unexpected_violations(world.violations());
        violations.next().is_some()
            || self.solution.is_err()
            || self.unmet_expectations() > 0
            || self
                .recovery
                .verdict()
                .is_some_and(|liveness| !liveness.holds())
            || world.abort_reason().is_some()
    }
}
