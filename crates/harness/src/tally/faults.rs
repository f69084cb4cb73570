//! Adds up the results of a scenario's faults, even if the search ran in several parts.

use raftworks_fuzz::FaultSteps;
use serde::{Deserialize, Serialize};

/// The results of each fault of one scenario, in any number of runs.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct FaultTotals(Vec<StepTotal>);

/// The sum of the [`FaultStep`](raftworks_fuzz::FaultStep)s with one index.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct StepTotal {
    step: usize,
    line: u32,
    applied: u64,
    skipped: u64,
}

impl From<&FaultSteps> for FaultTotals {
    fn from(run: &FaultSteps) -> FaultTotals {
        let totals = run.steps().iter().map(|step| StepTotal {
            step: step.index,
            line: step.line,
            applied: step.applied,
            skipped: step.skipped,
        });
        FaultTotals(totals.collect())
    }
}

impl FaultTotals {
    /// Returns the number of times that a fault was skipped because it matched no server.
    pub fn skipped(&self) -> u64 {
        let counts = self.0.iter().map(|total| total.skipped);
        counts.fold(0, u64::saturating_add)
    }

    /// Returns the lines of the faults that were skipped, and took effect in no run.
    pub fn ineffective_lines(&self) -> Vec<u32> {
        let ineffective = self.0.iter().filter(|total| total.applied == 0);
        let mut lines: Vec<u32> = ineffective.map(|total| total.line).collect();

        // A line with `<->` has a step for each direction.
        lines.dedup();
        lines
    }

    pub(super) fn merge(&mut self, other: &FaultTotals) {
        for new in &other.0 {
            match self.0.binary_search_by_key(&new.step, |total| total.step) {
                Ok(position) => self.0[position].add(new),
                Err(position) => self.0.insert(position, *new),
            }
        }
    }
}

impl StepTotal {
    fn add(&mut self, new: &StepTotal) {
        // A comment may have moved the step before the search was resumed.
        self.line = new.line;
        self.applied = self.applied.saturating_add(new.applied);
        self.skipped = self.skipped.saturating_add(new.skipped);
    }
}
