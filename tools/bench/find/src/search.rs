//! This benchmark compares how quickly fuzzers and model checkers find a failure when one of Raft's
//! rules is disabled. This module defines their common interface, their limits (such as CPU time)
//! and their results.

use cpu_time::ProcessTime;
use raftworks_sim::Rule;

/// Limits on the effort spent per strategy and rule.
#[derive(Clone, Copy, Debug)]
pub struct Budget {
    /// Number of trials for randomized strategies.
    pub trials: usize,
    /// Maximum number of seeds or random walks per trial.
    pub runs: u64,
    /// Maximum CPU time per trial.
    pub seconds: f64,
    /// Maximum number of states for the breadth-first search.
    pub states: usize,
}

/// Result of one trial.
pub struct TrialResult {
    /// Number of runs simulated or states visited.
    pub attempts: u64,
    /// CPU time, excluding control runs with the rule enabled.
    pub seconds: f64,
    /// Name of the violated property, if any.
    pub found: Option<&'static str>,
}

/// A strategy for finding a failure that is caused by a disabled rule.
pub trait Search {
    /// Returns the name shown in the report.
    fn name(&self) -> &'static str;

    /// Returns whether the strategy searches the Stateright model, which some rules do not affect.
    fn uses_model(&self) -> bool {
        false
    }

    /// Returns the number of trials to run.
    fn trials(&self, budget: &Budget) -> usize {
        budget.trials
    }

    /// Runs one trial with `rule` disabled. Reports only failures that do not occur with it
    /// enabled.
    fn run_trial(&self, rule: Rule, trial: u64, budget: &Budget) -> TrialResult;
}

/// A CPU timer that can exclude some work from the measurement.
pub struct Stopwatch {
    started: ProcessTime,
    excluded_seconds: f64,
}

impl Stopwatch {
    pub fn start() -> Stopwatch {
        Stopwatch {
            started: ProcessTime::now(),
            excluded_seconds: 0.0,
        }
    }

    pub fn seconds(&self) -> f64 {
        self.started.elapsed().as_secs_f64() - self.excluded_seconds
    }

    /// Runs `work` without counting its time.
    pub fn exclude<T>(&mut self, work: impl FnOnce() -> T) -> T {
        let before = self.seconds();
        let result = work();
        self.excluded_seconds += self.seconds() - before;
        result
    }
}
