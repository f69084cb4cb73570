//! Tests which details of a scenario enter its digest.

use std::sync::Arc;

use raftworks_core::Rule as CoreRule;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Digest, Rule, ServerId, Setting, Time};

#[test]
fn disabled_rules_hash_as_numbers() {
    let mut scenario = Scenario::default();
    for rule in [Rule::ApplyOnce, Rule::Raft(CoreRule::OneVote)] {
        scenario.cluster.set(Setting::Rule(rule, false));
    }
    let world = ScenarioWorld::new(Arc::new(scenario), 42);
    assert_eq!(world.digest(), Digest::new().with_words(&[42, 6, 55]));
}

#[test]
fn digest_ignores_how_an_action_names_its_server() {
    let digest = |name: &str| {
        let text = format!("servers 3\nat 0s name 2 as {name}\nat 1ms campaign {name}\n");
        let mut world = ScenarioWorld::new(Arc::new(Scenario::parse(&text).unwrap()), 1);
        while world.next_event_by(Time(100_000)).is_some() {}
        assert_eq!(world.leader(), Some(ServerId(2)));
        world.digest()
    };
    assert_eq!(digest("alpha"), digest("beta"));
}
