//! Tests for forcing a new configuration onto the survivors after a majority is permanently lost.
//!
//! The checker must report any lost committed entries, without raising unrelated violations.

use std::sync::Arc;

use raftworks_check::Property;
use raftworks_scenario::{Run, Scenario, ScenarioWorld};
use raftworks_sim::ServerId;

use crate::support::{act, run_to};

const BASE_SCENARIO: &str = "\
servers 6
members 1 2 3 4 5
until 8s
client pause 10ms..40ms reads 50% cas 20% keys 3
client every 15ms..25ms outstanding 4 keys 3 reads 40% duplicate 20%
client pause 30ms timeout 120ms retry off abandon 10%
option snapshots 20
at 10ms timeout 3
at 1300ms crash 3 4 5
at 2500ms force members 1 2 on newest
then when leader after 100ms add learner 6
then when caught-up add voter 6
";

fn run_to_end(extra_lines: &str, seed: u64) -> Run {
    let scenario =
        Arc::new(Scenario::parse(&format!("{BASE_SCENARIO}{extra_lines}")).expect("a scenario"));
    let mut run = Run::new(scenario, seed);
    run.seek_time(raftworks_sim::Time(8_000_000));
    run
}

fn violated(world: &ScenarioWorld) -> Vec<Property> {
    world
        .violations()
        .iter()
        .map(|violation| violation.property)
        .collect()
}

#[test]
fn lost_commits_are_reported_once_and_may_break_linearizability() {
    let mut noticed = 0;
    for seed in 0..40 {
        let run = run_to_end("at 1s partition 1 2 | 3 4 5\n", seed);
        let world = run.world();
        let violated = violated(world);
        assert_eq!(
            violated.first(),
            Some(&Property::LeaderCompleteness),
            "seed {seed}"
        );

        let rest = &violated[1..];
        let only_clients = rest
            .iter()
            .all(|&property| property == Property::Linearizability);
        assert!(only_clients, "seed {seed}: {:?}", world.violations());
        noticed += u32::from(!rest.is_empty());

        assert!(
            world.leader().is_some_and(|id| id.0 <= 2 || id.0 == 6),
            "seed {seed}"
        );
    }
    assert!(noticed > 10, "only {noticed}");
}

#[test]
fn no_violations_unless_commits_are_lost() {
    let mut all_kept = 0;
    for seed in 0..40 {
        let run = run_to_end("at 1s crash 3\n", seed);
        let violated = violated(run.world());
        let lost = violated.contains(&Property::LeaderCompleteness);
        assert!(lost || violated.is_empty(), "seed {seed}: {violated:?}");
        all_kept += u32::from(!lost);
    }
    assert!(all_kept > 10, "only {all_kept}");
}

/// Forcing a previously excluded server back in is refused, and the server that refuses keeps
/// running.
#[test]
fn refused_reconfiguration_leaves_the_cluster_running() {
    let run = run_to_end("at 5s force members 1 3 on 1\n", 1);
    let world = run.world();
    assert!(
        world
            .host(ServerId(1))
            .is_some_and(raftworks_sim::Host::is_up)
    );
    assert!(world.leader().is_some());
}

#[test]
fn a_locked_out_server_is_replaced_as_the_refusal_says() {
    let text = "servers 3\nat 1s crash 2 3\nat 1500ms force members 1 on 1\nat 2s restart 2\n";
    let mut run = run_to(text, 3_000_000);
    for command in ["add learner 2", "force members 1 2 on 1"] {
        assert_eq!(
            act(&mut run, command).expect(command).to_string(),
            "S2 was locked out and cannot rejoin; replace it with “add server”"
        );
    }

    assert_eq!(act(&mut run, "add server"), None);
    run.seek_time(raftworks_sim::Time(6_000_000));
    let leader = run.world().host(ServerId(1)).expect("a host");
    let members = leader.node().configuration().members().expect("members");
    assert!(members.voters().contains(&ServerId(4)));
}

/// Server 2 has the write `x=2`, and server 1 does not.
const UNEQUAL_SURVIVORS: &str = "\
servers 5
until 6s
at 10ms timeout 5
at 500ms write x=1
at 700ms cut 5 -> 1
at 720ms write x=2
at 800ms crash 3 4 5
";

/// Returns the violations, and the final value of `x` on servers 1 and 2.
fn force_on_unequal_survivors(steps: &str, seed: u64) -> (Vec<String>, [Option<String>; 2]) {
    let scenario = Scenario::parse(&format!("{UNEQUAL_SURVIVORS}{steps}")).expect("a scenario");
    let mut run = Run::new(Arc::new(scenario), seed);
    run.seek_time(raftworks_sim::Time(6_000_000));

    let world = run.world();
    let value = |index: usize| world.hosts()[index].store().get("x").map(str::to_owned);
    let violations = world.violations().iter().map(ToString::to_string);
    (violations.collect(), [0, 1].map(value))
}

#[test]
fn nothing_is_lost_if_the_complete_log_wins() {
    for steps in [
        "at 1500ms force members 1 2 on 1\nat 1500ms force members 1 2 on 2\n",
        "at 1500ms force members 1 2 on 2\nat 1500ms force members 1 2 on 1\n",
        // Server 1 is forced first, but cannot commit without server 2.
        "at 1400ms crash 2\nat 1500ms force members 1 2 on 1\n\
         at 3s force members 1 2 on 2\n",
    ] {
        // PreVote keeps the terms equal, so that the longer log wins.
        let steps = format!("option pre-vote on\n{steps}");
        for seed in 0..10 {
            let (violations, values) = force_on_unequal_survivors(&steps, seed);
            let is_lost = values != [Some("2".to_owned()), Some("2".to_owned())];
            let context = format!("seed {seed}: {steps}{violations:?} {values:?}");
            assert!(!is_lost && violations.is_empty(), "{context}");
        }
    }
}

#[test]
fn nothing_is_lost_while_the_forced_configuration_cannot_commit() {
    let steps = "at 1400ms crash 2\nat 1500ms force members 1 2 on 1\n";
    assert_eq!(force_on_unequal_survivors(steps, 1).0, [""; 0]);
}

#[test]
fn loss_is_reported_once_if_the_incomplete_log_wins() {
    for seed in 0..10 {
        let steps = "at 1500ms force members 1 2 on 1\nat 1500ms crash 2\nat 1600ms restart 2\n";
        let (violations, values) = force_on_unequal_survivors(steps, seed);
        assert_eq!(values, [Some("1".to_owned()), Some("1".to_owned())]);
        assert_eq!(violations.len(), 1, "seed {seed}: {violations:?}");
        assert!(violations[0].contains("lost from index 3 through index 3"));
    }
}
