//! This benchmark disables one of Raft's rules and measures how soon a search finds a failure. This
//! module provides its fuzzers, which simulate one run per seed. A run fails if it violates a
//! checked property, or if the cluster does not recover after the faults stop.

use std::sync::Arc;

use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_fuzz::swarm::SwarmResult;
use raftworks_fuzz::{SwarmProfile, swarm};
use raftworks_sim::{Rule, Setting};

use crate::fixed_config;
use crate::search::{Budget, Search, Stopwatch, TrialResult};

/// Distance between the first seeds of consecutive trials.
const SEEDS_PER_TRIAL: u64 = 1_000_000;

/// A strategy that generates and simulates one scenario per seed.
pub struct Fuzzer {
    pub name: &'static str,
    /// The profile of the swarm fuzzer, or `None` for fixed settings.
    pub profile: Option<SwarmProfile>,
}

impl Fuzzer {
    fn run_seed(&self, seed: u64, disabled: Option<Rule>) -> Option<ShrinkTarget> {
        ShrinkTarget::from_swarm_result(&self.simulate(seed, disabled))
    }

    fn simulate(&self, seed: u64, disabled: Option<Rule>) -> SwarmResult {
        let setting = disabled.map(|rule| Setting::Rule(rule, false));
        if let Some(profile) = &self.profile {
            return swarm::generate(seed, profile, setting.as_slice(), None).1;
        }
        let mut scenario = fixed_config::scenario(seed);
        if let Some(setting) = setting {
            scenario.cluster.set(setting);
        }
        swarm::run_scenario(Arc::new(scenario), seed)
    }
}

impl Search for Fuzzer {
    fn name(&self) -> &'static str {
        self.name
    }

    fn run_trial(&self, rule: Rule, trial: u64, budget: &Budget) -> TrialResult {
        let mut stopwatch = Stopwatch::start();
        let mut attempts = 0;
        while attempts < budget.runs && stopwatch.seconds() < budget.seconds {
            let seed = trial * SEEDS_PER_TRIAL + attempts;
            attempts += 1;
            let Some(target) = self.run_seed(seed, Some(rule)) else {
                continue;
            };
            if stopwatch.exclude(|| self.run_seed(seed, None)).is_none() {
                return TrialResult {
                    attempts,
                    seconds: stopwatch.seconds(),
                    found: Some(target.name()),
                };
            }
        }
        TrialResult {
            attempts,
            seconds: stopwatch.seconds(),
            found: None,
        }
    }
}
