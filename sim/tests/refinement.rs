//! Tests that every state change of the Raft core is allowed by a small executable specification of
//! Raft, both in the bundled scenarios and in random clusters. Disabling a rule of Raft must
//! produce a change that the specification rejects.

use std::path::PathBuf;
use std::sync::Arc;

use raftworks_sim::fuzz::swarm::{self, SwarmProfile};
use raftworks_sim::{Action, Rule, Scenario, Setting, World};

/// Runs up to `max_events` events, stopping at the first that violates the specification. Returns
/// its violations.
fn refinement_violations(scenario: Scenario, seed: u64, max_events: u64) -> Vec<String> {
    let until = scenario.until;
    let mut world = World::new(Arc::new(scenario), seed);
    world.set_refinement(true);
    while world.events() < max_events && world.next_time().is_some_and(|time| time <= until) {
        if world.step().is_none() || !world.refinement_violations().is_empty() {
            break;
        }
    }
    world
        .refinement_violations()
        .iter()
        .map(ToString::to_string)
        .collect()
}

const PROFILE: SwarmProfile = SwarmProfile {
    chaos_us: 3_000_000,
    servers: (1, 5),
    membership: true,
};

#[test]
fn every_scenario_refines_the_specification() {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../scenarios");
    let files = std::fs::read_dir(folder).expect("the folder of scenarios");
    let paths = files.map(|file| file.expect("a file").path());
    for path in paths.filter(|path| path.extension().is_some_and(|it| it == "raft")) {
        let text = std::fs::read_to_string(&path).expect("text");
        let scenario = Scenario::parse(&text).expect("a scenario");
        if scenario.cluster.options.rules.disabled().is_empty() {
            let seed = scenario.seed;
            let found = refinement_violations(scenario, seed, 4_000);
            assert_eq!(found, [""; 0], "{}", path.display());
        }
    }
}

#[test]
fn random_clusters_refine_the_specification() {
    for seed in 0..40 {
        let mut scenario = swarm::scenario(seed, &PROFILE);
        // Forced reconfiguration is not part of the specification.
        scenario
            .steps
            .retain(|step| !matches!(step.directive.action(), Some(Action::ForceMembers { .. })));
        let found = refinement_violations(scenario, seed, 3_000);
        assert_eq!(found, [""; 0], "seed {seed}");
    }
}

#[test]
fn disabled_rules_violate_refinement() {
    let caught = |name: &str| {
        let rule = Rule::find(name).expect(name);
        (0..200).any(|seed| {
            let mut scenario = swarm::scenario(seed, &PROFILE);
            scenario.cluster.set(Setting::Rule(rule, false));
            !refinement_violations(scenario, seed, 3_000).is_empty()
        })
    };
    for rule in [
        "vote-up-to-date",
        "one-vote",
        "strict-majority",
        "match-previous",
        "keep-matching",
        "commit-own-term",
        "commit-majority",
        "commit-verified",
        "save-vote",
    ] {
        assert!(caught(rule), "{rule} off is not noticed");
    }
}

/// Refinement checking can be enabled or disabled at any point in a run.
#[test]
fn refinement_checking_can_be_toggled_mid_run() {
    let scenario = swarm::scenario(1, &PROFILE);
    let mut world = World::new(Arc::new(scenario), 1);
    for on in [true, false, true] {
        world.set_refinement(on);
        assert_eq!(world.is_refinement_enabled(), on);
        for _ in 0..200 {
            world.step();
        }
        assert!(world.refinement_violations().is_empty());
    }
}
