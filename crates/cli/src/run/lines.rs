//! The evidence of a run on each line of its scenario, beyond whether the expectations hold.

use raftworks_fuzz::{Account, AccountMonitor, InconclusiveReason, Scope, UntestedLine};
use raftworks_scenario::{ExpectationResult, ScenarioWorld, TimeConstraint};
use raftworks_sim::Time;
use raftworks_view::i18n::time;

/// The account of a single run.
pub(crate) struct LineAccount {
    pub(crate) account: Account,
    /// One reason for each `expect leader by` that no working leader has met.
    missing_leaders: Vec<InconclusiveReason>,
    /// The lines of the other `by` expectations that were met before the first fault, and when.
    met_early: Vec<(u32, Time)>,
}

impl LineAccount {
    pub(crate) fn new(
        monitor: &AccountMonitor,
        world: &ScenarioWorld,
        results: &[ExpectationResult],
    ) -> LineAccount {
        let scenario = world.scenario();
        let expectations = scenario.expectations.iter().zip(results);
        let met_early = expectations.filter_map(|(expectation, result)| {
            let TimeConstraint::By(deadline) = expectation.timing else {
                return None;
            };
            let (met, fault) = (result.decided_at?, monitor.first_fault()?);
            let is_early = result.holds && met < fault && fault < deadline;
            (is_early && !expectation.is_for_any_leader()).then_some((result.line, met))
        });

        LineAccount {
            account: monitor.finish(world, true),
            missing_leaders: monitor.missing_leaders(scenario, results).collect(),
            met_early: met_early.collect(),
        }
    }

    /// Returns the reasons why the run cannot pass, as parts of its last line.
    pub(crate) fn objections(&self) -> Vec<String> {
        let mut parts = self.account.objections(Scope::Run);
        for reason in &self.missing_leaders {
            if let Some(UntestedLine { line, .. }) = reason.untested_line() {
                parts.push(format!("line {line} was met without a working leader"));
            }
        }
        parts
    }

    /// Returns the lines that keep the run from passing, in order.
    pub(crate) fn untested_lines(&self) -> Vec<UntestedLine> {
        let mut lines = self.account.untested_lines(Scope::Run);
        lines.extend(
            self.missing_leaders
                .iter()
                .filter_map(|reason| reason.untested_line()),
        );
        lines.sort_by_key(|untested| untested.line);
        lines
    }

    /// Returns what to print under the expectation on `line`, if it was met before the first fault.
    pub(crate) fn early_note(&self, line: u32) -> Option<String> {
        let (_, met) = self.met_early.iter().find(|(early, _)| *early == line)?;
        Some(format!("met at {}, before the first fault", time(met.0)))
    }
}
