//! Runs the benchmark on the Raftworks simulator, by simulating Raft clusters. The results are
//! compared with those of two other simulators, madsim and turmoil.

use std::sync::Arc;
use std::time::Duration;

use cpu_time::ThreadTime;
use raftworks_core::Time;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{ClientSettings, ClusterSettings, DelayDistribution, EventKind, Packet};

use crate::heartbeats::{HEARTBEAT_INTERVAL, LATENCY, NODES};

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
        DelayDistribution::between(microseconds(LATENCY.0), microseconds(LATENCY.1));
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
    const COMMITS: u64 = 20_000;
    let mut times = Vec::new();
    for round in 0..=5 {
        let mut busy = cluster();
        busy.clients = vec![
            ClientSettings {
                think_time: DelayDistribution::exactly(0),
                ..ClientSettings::default()
            };
            5
        ];
        let mut world = world(busy, round);
        let start = ThreadTime::now();
        let committed = |world: &ScenarioWorld| {
            let hosts = world.hosts().iter();
            hosts.map(|host| host.node().commit_index().0).max()
        };
        while committed(&world) < Some(COMMITS) {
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
