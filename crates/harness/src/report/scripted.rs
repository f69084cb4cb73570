//! Follows the runs of the user's own scenarios. Several runs of one scenario are a search of it.

use std::sync::Arc;

use raftworks_scenario::Scenario;

use crate::trial::ScriptedRun;

/// The runs of a report whose scenarios the user has given.
#[derive(Clone, Default)]
pub(super) struct ScriptedRuns {
    first: Option<Arc<Scenario>>,
    /// The number of runs that have the script of the first.
    alike: u64,
    /// The number of runs whose liveness check was waived.
    pub(super) waived: u64,
}

impl ScriptedRuns {
    pub(super) fn add(&mut self, run: &ScriptedRun) {
        let scenario = &run.scenario;
        let first = self.first.get_or_insert_with(|| Arc::clone(scenario));
        let is_alike = first.steps == scenario.steps && first.expectations == scenario.expectations;

        self.alike += u64::from(is_alike);
        self.waived += u64::from(run.waived_liveness);
    }

    /// Returns whether a report with this many `runs` has several, which all follow one script.
    pub(super) fn is_search(&self, runs: u64) -> bool {
        runs > 1 && self.alike == runs
    }
}
