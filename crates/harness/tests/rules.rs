//! Runs the scenario of each Raft rule through the adapter for our core. It must fail with the rule
//! disabled and pass with it enabled.

use std::path::Path;
use std::sync::Arc;

use raftworks_check::Property;
use raftworks_scenario::{ExpectationChecker, Scenario, ScenarioWorld};
use raftworks_sim::Rule;

use crate::core_adapter::behind_adapter;

/// The rules that the trait cannot express. A node gets no input for a failed write or a corrupt
/// record, and the state machine, sessions and clients belong to the simulator.
const NOT_EXPRESSIBLE: [Rule; 5] = [
    Rule::KeepUnwritten,
    Rule::DetectCorruption,
    Rule::ApplyOnce,
    Rule::SessionsInSnapshot,
    Rule::StepDownIsNoFailure,
];

/// Without this rule, a leader only resends entries. Figure 2 allows that, so it is a warning.
const ONLY_A_WARNING: &str = "ignore-old-refusals";

fn scenario_text(rule: &str) -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scenarios/rules");
    std::fs::read_to_string(folder.join(rule).with_extension("raft")).unwrap()
}

/// Runs `text` through the adapter. Returns the final world and everything that failed.
fn run(text: &str) -> (ScenarioWorld, Vec<String>) {
    let scenario = Arc::new(behind_adapter(Scenario::parse(text).unwrap()));
    let mut world = ScenarioWorld::new(Arc::clone(&scenario), scenario.seed);
    let mut expectations = ExpectationChecker::new(Arc::clone(&scenario));
    expectations.observe(&world);
    while world.next_event_by(scenario.until).is_some() {
        expectations.observe(&world);
    }

    let error = world.node_error().filter(|_| world.violations().is_empty());
    assert_eq!(error, None, "{text}");

    let violations = world
        .violations()
        .iter()
        .map(|violation| violation.detail.to_string());
    let missed = expectations
        .finish(&world)
        .into_iter()
        .filter(|result| !result.holds);
    let failures = violations.chain(missed.map(|result| result.text)).collect();
    (world, failures)
}

fn warns_about_progress(world: &ScenarioWorld) -> bool {
    world
        .warnings()
        .iter()
        .any(|warning| warning.property == Property::MatchTruthful)
}

#[test]
fn each_disabled_rule_fails_through_the_adapter() {
    let mut errors = Vec::new();
    let rules = Rule::all()
        .into_iter()
        .filter(|rule| !NOT_EXPRESSIBLE.contains(rule));
    for name in rules.map(Rule::name) {
        let text = scenario_text(name);
        let (world, failures) = run(&text);
        let is_caught = match name {
            ONLY_A_WARNING => warns_about_progress(&world),
            _ => !failures.is_empty(),
        };
        if !is_caught {
            errors.push(format!("{name}: passes without the rule"));
        }

        let (control, failures) = run(&text.replace(&format!("rule {name} off"), ""));
        if !failures.is_empty() || warns_about_progress(&control) {
            errors.push(format!("{name}: fails with the rule: {failures:?}"));
        }
    }

    assert!(errors.is_empty(), "{}", errors.join("\n"));
}
