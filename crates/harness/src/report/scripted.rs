//! Follows the runs of the user's own scenarios. Several runs of one scenario are a search of it.

use std::collections::BTreeMap;

use raftworks_fuzz::{Account, Scope};

use crate::trial::ScriptedRun;

/// The runs of a report whose scenarios the user has given.
#[derive(Clone, Default)]
pub(super) struct ScriptedRuns {
    /// The account of each script and the number of its runs, by its steps and expectations.
    scripts: BTreeMap<Vec<String>, (Account, u64)>,
    /// The number of runs whose liveness check was waived.
    pub(super) waived: u64,
}

impl ScriptedRuns {
    pub(super) fn add(&mut self, run: &ScriptedRun) {
        let steps = run.scenario.steps.iter().map(ToString::to_string);
        let expectations = run.scenario.expectations.iter().map(ToString::to_string);
        self.scripts
            .entry(steps.chain(expectations).collect())
            .and_modify(|(account, runs)| {
                account.merge(&run.account);
                *runs += 1;
            })
            .or_insert_with(|| (run.account.clone(), 1));
        self.waived += u64::from(run.waived_liveness);
    }

    /// Returns whether a report with this many `runs` has several, which all follow one script.
    pub(super) fn is_search(&self, runs: u64) -> bool {
        runs > 1
            && self.scripts.values().all(|(_, alike)| *alike == runs)
            && !self.scripts.is_empty()
    }

    /// Returns the account of each script. The runs of one cannot make up for another.
    pub(super) fn accounts(&self) -> impl Iterator<Item = (&Account, Scope)> {
        self.scripts.values().map(|(account, runs)| {
            let scope = if *runs > 1 { Scope::Search } else { Scope::Run };
            (account, scope)
        })
    }
}
