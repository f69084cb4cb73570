//! Differential tests for the incremental property checkers.
//!
//! After every event in a small random cluster, a naive checker evaluates the properties from
//! scratch over full logs and the whole history. The two checkers must report the same violations.
//!
//! With all Raft rules enabled, neither may report anything, despite crashes, snapshots and
//! membership changes. With one rule disabled, both must report the same properties at the same
//! event.
//!
//! I19 (a warning), I21 to I23 (client guarantees) and I24 (aborted runs) are not compared here.

mod naive;
mod plain;
mod view;

use std::collections::BTreeSet;
use std::sync::Arc;

use naive::NaiveChecker;
use raftworks_check::Property;
use raftworks_fuzz::{SwarmProfile, swarm};
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Action, Rule, Setting};

/// Enough events for elections, commits, snapshots and membership changes, while keeping logs
/// short.
const MAX_EVENTS: u64 = 600;

const PROFILE: SwarmProfile = SwarmProfile {
    chaos_us: 2_000_000,
    servers: (2, 5),
    membership: true,
};

const NOT_COMPARED: [Property; 5] = [
    Property::ExactlyOnce,
    Property::RealTimeOrder,
    Property::Linearizability,
    Property::RunsOn,
    Property::ApiContract,
];

/// Returns the number of seeds to run: `DIFFERENTIAL_SEEDS` if it is set, or else `default`.
fn seeds(default: u64) -> u64 {
    std::env::var("DIFFERENTIAL_SEEDS")
        .ok()
        .and_then(|text| text.parse().ok())
        .unwrap_or(default)
}

/// Runs until either checker finds a violation. Returns the properties reported by the incremental
/// checker, those reported by the naive checker, and the number of events.
fn run_both_checkers(
    mut scenario: Scenario,
    seed: u64,
) -> (BTreeSet<&'static str>, BTreeSet<&'static str>, u64) {
    // The naive checker does not model forced reconfiguration.
    scenario
        .steps
        .retain(|step| !matches!(step.directive.action(), Some(Action::ForceMembers { .. })));

    let mut world = ScenarioWorld::new(Arc::new(scenario), seed);
    let mut naive = NaiveChecker::new(&world);
    while world.events() < MAX_EVENTS && world.step().is_some() {
        naive.observe(&world);
        let incremental: BTreeSet<_> = world
            .violations()
            .iter()
            .map(|violation| violation.property)
            .filter(|property| !NOT_COMPARED.contains(property))
            .map(Property::number)
            .collect();
        let from_scratch: BTreeSet<_> = naive
            .violated()
            .iter()
            .map(|property| property.number())
            .collect();
        if !incremental.is_empty() || !from_scratch.is_empty() {
            return (incremental, from_scratch, world.events());
        }
    }
    (BTreeSet::new(), BTreeSet::new(), world.events())
}

#[test]
fn neither_checker_reports_violations_with_all_rules_enabled() {
    let mut events = 0;
    for seed in 0..seeds(20) {
        let (incremental, naive, event_count) =
            run_both_checkers(swarm::scenario(seed, &PROFILE), seed);
        assert!(
            incremental.is_empty() && naive.is_empty(),
            "seed {seed}, event {event_count}: {incremental:?}, from scratch {naive:?}"
        );
        events += event_count;
    }
    assert!(events > 5_000, "only {events} events");
}

/// Returns the Raft rule to disable for `seed`, cycling through all of them.
fn rule(seed: u64) -> Rule {
    let rules: Vec<Rule> = Rule::all()
        .into_iter()
        .filter(|rule| matches!(rule, Rule::Raft(_)))
        .collect();
    rules[seed as usize % rules.len()]
}

#[test]
fn checkers_agree_when_a_rule_is_disabled() {
    let mut found = BTreeSet::new();
    let mut mismatches = Vec::new();
    for seed in 0..seeds(100) {
        let mut scenario = swarm::scenario(seed, &PROFILE);
        let rule = rule(seed);
        scenario.cluster.set(Setting::Rule(rule, false));

        let (incremental, naive, event) = run_both_checkers(scenario, seed);
        if incremental == naive {
            found.extend(naive);
        } else {
            let name = rule.name();
            mismatches.push(format!(
                "seed {seed} without {name}, event {event}: {incremental:?}, from scratch {naive:?}"
            ));
        }
    }

    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
    println!("broken: {found:?}");
    assert!(found.len() >= 6, "only {found:?} were ever broken");
}
