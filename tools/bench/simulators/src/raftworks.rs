//! Runs the benchmark on the Raftworks simulator, by simulating Raft clusters. The results are
//! compared with those of two other simulators, madsim and turmoil.

use std::sync::Arc;
use std::time::Duration;

use cpu_time::ThreadTime;
use raftworks_core::Time;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{ClientSettings, ClusterSettings, DelayDistribution, EventKind, Packet};

use crate::heartbeats::{HEARTBEAT_INTERVAL, MAX_LATENCY, MIN_LATENCY, NODES};

/// Number of commits in each round of [`print_commits`].
const COMMITS: u64 = 20_000;
const CLIENTS: usize = 5;
/// Number of timed rounds. Round 0, the warm-up, precedes them.
const ROUNDS: u64 = 5;

fn microseconds(duration: Duration) -> u64 {
    duration.as_micros() as u64
}

fn cluster() -> ClusterSettings {
    let mut cluster = ClusterSettings {
        servers: NODES as u64,
        heartbeat_us: microseconds(HEARTBEAT_INTERVAL),
        reorder: true,
        clients: Vec::new(),
        ..ClusterSettings::default()
    };
    cluster.link.latency =
        DelayDistribution::between(microseconds(MIN_LATENCY), microseconds(MAX_LATENCY));
    cluster
}

fn world(cluster: ClusterSettings, seed: u64) -> ScenarioWorld {
    let scenario = Scenario {
        cluster,
        ..Scenario::default()
    };
    ScenarioWorld::new(Arc::new(scenario), seed)
}

/// Simulates a cluster without clients and returns the number of Raft messages delivered.
pub fn idle(simulated: Duration) -> u64 {
    let mut world = world(cluster(), 1);
    let until = Time(microseconds(simulated));

    let mut messages = 0;
    while world.next_time().is_some_and(|time| time <= until) {
        let Some(event) = world.step() else { break };
        if let EventKind::Delivered { packet, .. } = &event.kind {
            messages += u64::from(matches!(packet, Some(Packet::Raft(_))));
        }
    }

    assert!(world.violations().is_empty());
    messages
}

/// Prints the CPU time per commit while five clients write continuously, including the simulated
/// network, the disks and all property checks.
pub fn print_commits() {
    let mut times = Vec::new();
    for round in 0..=ROUNDS {
        let mut world = world(busy_cluster(), round);
        let start = ThreadTime::now();
        while highest_commit_index(&world) < Some(COMMITS) {
            assert!(world.step().is_some(), "the simulation stalled");
        }
        if round > 0 {
            times.push(start.elapsed().as_secs_f64() / COMMITS as f64);
        }
    }

    times.sort_by(f64::total_cmp);
    let per_commit_us = times[times.len() / 2] * 1e6;
    println!("CPU time per commit with five clients, five servers, network, disks and all checks:");
    println!(
        "{per_commit_us:.1} \u{b5}s; for the core alone, see `commit, 5 servers` in the library comparison\n"
    );
}

/// Returns a cluster whose clients send each request as soon as the previous one has finished.
fn busy_cluster() -> ClusterSettings {
    let client = ClientSettings {
        think_time: DelayDistribution::exactly(0),
        ..ClientSettings::default()
    };
    ClusterSettings {
        clients: vec![client; CLIENTS],
        ..cluster()
    }
}

fn highest_commit_index(world: &ScenarioWorld) -> Option<u64> {
    world
        .hosts()
        .iter()
        .map(|host| host.node().commit_index().0)
        .max()
}
