//! Checks the fault tolerance and the membership plans of random clusters against the simulator.

use std::sync::Arc;

use raftworks_labs::quorum::membership_plan::{ChangeStrategy, plan};
use raftworks_labs::quorum::overlap::disjoint_for_sizes;
use raftworks_labs::quorum::tolerance::{Failures, QuorumSystem};
use raftworks_scenario::{Scenario, ScenarioWorld, parse_action};
use raftworks_sim::{Host, Members, Quorums, ServerId};
use raftworks_view::i18n::join;

use crate::clusters::{Rng, cluster_seeds};

const SERVERS: u64 = 7;

fn random_servers(rng: &mut Rng, percent: u64) -> Vec<ServerId> {
    (1..=SERVERS)
        .filter(|_| rng.chance(percent))
        .map(ServerId)
        .collect()
}

/// Starts a cluster in which some servers are down.
fn start(members: &Members, down: &[ServerId], seed: u64) -> ScenarioWorld {
    let Quorums { election, commit } = members.quorums();
    let voters = join(members.voters(), " ");
    let crashes = join(down.iter().map(|id| format!("at 0s crash {id}")), "\n");
    let text = format!(
        "servers {SERVERS}\nmembers {voters} quorums {election} {commit}\noption pre-vote on\n{crashes}"
    );
    let mut world = ScenarioWorld::new(Arc::new(Scenario::parse(&text).unwrap()), seed);
    wait(&mut world);
    world
}

/// Leaves time for several elections.
fn wait(world: &mut ScenarioWorld) {
    let end = world.now().after_us(3_000_000);
    while world.next_event_by(end).is_some() {}
}

#[test]
fn the_cluster_stops_with_one_failure_more_than_it_tolerates() {
    for seed in cluster_seeds(30) {
        let rng = &mut Rng::new(seed);
        let count = rng.between(1, SERVERS);
        let election = rng.between(count / 2 + 1, count) as usize;
        let sizes = Quorums {
            election,
            commit: count as usize + 1 - election,
        };
        let voters: Vec<ServerId> = (1..=count).map(ServerId).collect();
        let members = Members::new(voters.clone())
            .unwrap()
            .with_quorums(sizes)
            .unwrap();
        let quorums = QuorumSystem::of(&members.clone().into()).unwrap();

        let tolerated = quorums.fault_tolerance();
        for (failed, remaining) in [(tolerated, Some(0)), (tolerated + 1, None)] {
            let down = &voters[..failed];
            assert_eq!(quorums.remaining_fault_tolerance(down), remaining);

            let world = start(&members, down, seed);
            let commits = world
                .hosts()
                .iter()
                .any(|host| host.is_leader() && has_committed_all(host));
            assert_eq!(commits, remaining.is_some(), "seed {seed}");
        }
    }
}

fn has_committed_all(host: &Host) -> bool {
    host.committed() == host.node().log().last().index
}

#[test]
fn membership_plans_can_be_executed() {
    let mut executed = 0;
    for seed in cluster_seeds(30) {
        let rng = &mut Rng::new(seed);
        let Ok(from) = Members::new(random_servers(rng, 60)) else {
            continue;
        };
        let to = random_servers(rng, 50);
        let failures = Failures {
            down: random_servers(rng, 15),
            ..Failures::independent(0.01)
        };
        let strategy = rng.pick(&[ChangeStrategy::SingleServer, ChangeStrategy::JointConsensus]);
        let steps = plan(&from, &to, strategy, &failures).unwrap_or_default();
        if steps.is_empty() {
            continue;
        }

        let mut world = start(&from, &failures.down, seed);
        for change in steps.into_iter().filter_map(|step| step.change) {
            world.act(world.now(), parse_action(&change.to_string()).unwrap());
            wait(&mut world);
        }

        let leader = world.host(world.leader().unwrap()).unwrap();
        assert_eq!(
            leader.node().configuration().members().unwrap().voters(),
            to,
            "seed {seed}"
        );
        assert!(has_committed_all(leader), "seed {seed}");
        executed += 1;
    }
    assert!(executed > 0);
}

#[test]
fn quorum_sizes_are_safe_exactly_if_all_quorums_overlap() {
    for count in 1..=7 {
        let voters: Vec<ServerId> = (1..=count as u64).map(ServerId).collect();
        for election in 1..=count {
            for commit in 1..=count {
                let overlap = 2 * election > count && election + commit > count;
                assert_eq!(
                    disjoint_for_sizes(&voters, Quorums { election, commit }).is_none(),
                    overlap
                );
            }
        }
    }
}
