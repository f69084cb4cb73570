//! Checks what is said about each rule's example after its first violation, when servers no longer
//! share one history.

use std::collections::BTreeSet;
use std::sync::Arc;

use raftworks_check::ViolationDetail;
use raftworks_scenario::analysis::faults::ServerFault;
use raftworks_scenario::analysis::replicas::ReplicaComparison;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Note, Rule};
use raftworks_view::explain::action_report::replicas_text;
use raftworks_view::explain::status::{Claim, cluster_status};
use raftworks_view::scenarios::rule_examples::example;

use super::status::holds;

/// Plays the whole example of the rule called `name`, and calls `observe` after every event.
fn play(name: &str, mut observe: impl FnMut(&ScenarioWorld)) -> ScenarioWorld {
    let scenario = Scenario::parse(example(Rule::find(name).unwrap())).unwrap();
    let (seed, until) = (scenario.seed, scenario.until);
    let mut world = ScenarioWorld::new(Arc::new(scenario), seed);
    while world.next_time().is_some_and(|time| time <= until) {
        world.step();
        observe(&world);
    }
    world
}

#[test]
fn violations_call_exactly_the_winners_of_a_term_its_leaders() {
    for rule in Rule::all() {
        let mut winners = BTreeSet::new();
        let world = play(rule.name(), |world| {
            for (server, note) in &world.event().notes {
                if let Note::LeaderElected { term, .. } = note {
                    winners.insert((*server, *term));
                }
            }
        });

        for violation in world.violations() {
            let text = violation.to_string();
            let (server, term, is_called_leader) = match violation.detail {
                ViolationDetail::AppendFromNonLeader { server, term, .. } => {
                    (server, term, !text.contains("is not the leader"))
                }
                ViolationDetail::FalseAck { leader, term, .. } => {
                    (leader, term, text.contains(&format!("S{leader}, leader")))
                }
                _ => continue,
            };
            let has_won = winners.contains(&(server, term));
            assert_eq!(is_called_leader, has_won, "{}: {text}", rule.name());
        }
    }
}

#[test]
fn only_a_server_without_sessions_is_said_to_apply_a_command_twice() {
    let mut accused = Vec::new();
    for rule in Rule::all() {
        let world = play(rule.name(), |_| {});
        let mut details = world.violations().iter().map(|violation| violation.detail);
        if details.any(|detail| matches!(detail, ViolationDetail::AppliedTwice { .. })) {
            accused.push(rule.name());
        }
    }
    assert_eq!(accused, ["apply-once", "sessions-in-snapshot"]);
}

#[test]
fn a_false_acknowledgment_is_not_denied() {
    let world = play("ack-verified", |_| {});
    let details = world.violations().iter().map(|violation| violation.detail);
    assert_eq!(
        details.map(|detail| detail.to_string()).collect::<Vec<_>>(),
        [
            "S2 acknowledged entries up to 3 to S1, leader of term 2, but its disk lacks the \
             leader's entry 3",
            "leader S1 has matchIndex 3 for S2, without a valid acknowledgment of any entry in \
             this term"
        ]
    );
}

#[test]
fn the_status_is_true_after_every_event() {
    for rule in Rule::all() {
        let name = rule.name();
        play(name, |world| {
            for claim in cluster_status(world).claims {
                // Diverged servers disagree about removals. Only one example damages a disk.
                let is_possible = match claim {
                    Claim::Servers(ServerFault::Removed, _) => world.violations().is_empty(),
                    Claim::Servers(ServerFault::Regressed, _) => name == "detect-corruption",
                    _ => true,
                };
                assert!(is_possible && holds(world, &claim), "{name}: {claim:?}");
            }
        });
    }
}

#[test]
fn a_partition_is_described_whatever_configuration_its_sides_use() {
    let world = play("configuration-in-snapshot", |_| {});
    assert_eq!(
        cluster_status(&world).reason,
        "S3 is the leader. S1 and S2 are partitioned from the rest. A Raft rule is disabled."
    );
}

#[test]
fn servers_that_agree_are_not_said_to_differ() {
    for (name, expected) in [
        ("vote-up-to-date", "S1 differs from S3, starting at entry 2"),
        (
            "keep-unwritten",
            "S1, S2 and S3 do not all have the same values",
        ),
    ] {
        let comparison = ReplicaComparison::new(&play(name, |_| {}));
        assert_eq!(replicas_text(&comparison), expected);
    }
}
