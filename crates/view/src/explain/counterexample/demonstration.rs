//! Finds a scenario that shows what goes wrong without a set of rules.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{Rule, Setting};

use super::failure_event;
use crate::scenarios::rule_examples::example;

/// Returns the example of one of `rules`, with all of them disabled.
///
/// One disabled rule can mask the failure of another, so this takes the last rule whose example
/// still fails. If none does, it takes the last rule. Returns `None` if `rules` is empty.
pub fn demonstration(rules: &[Rule]) -> Option<Scenario> {
    let mut examples = rules.iter().rev().filter_map(|rule| {
        let mut scenario = Scenario::parse(example(*rule)).ok()?;
        for rule in rules {
            scenario.cluster.set(Setting::Rule(*rule, false));
        }
        Some(scenario)
    });
    let last = examples.clone().next();
    examples.find(fails).or(last)
}

/// Returns whether `scenario` has a counterexample.
pub fn fails(scenario: &Scenario) -> bool {
    let mut run = Run::new(Arc::new(scenario.clone()), scenario.seed).with_event_index();
    run.seek_time(scenario.until);
    failure_event(&run).is_some()
}
