//! Leader placement: estimates the commit latency for each possible leader.
//!
//! A write commits as soon as the fastest quorum has stored it, so in a cluster that spans several
//! sites, the latency depends on where the leader is.

use raftworks_sim::{Configuration, Index, ServerId, World};

use crate::experiment::statistics::median_delay_us;

/// Returns each possible leader with its estimated commit latency in microseconds, fastest first.
///
/// The estimate uses median link and disk latencies. Witnesses, servers that are down or paused,
/// and servers that cannot reach a commit quorum are omitted.
pub fn rank_leaders(world: &World, configuration: &Configuration) -> Vec<(ServerId, u64)> {
    let voters = configuration.all().into_iter();
    let eligible =
        voters.filter(|id| configuration.is_voter(*id) && !configuration.is_witness(*id));
    let estimate = |id: ServerId| {
        // `quorum_index` finds the highest value that a quorum has reached. Inverting the latencies
        // makes it find the earliest time by which a quorum has acknowledged.
        let inverted_latency =
            |other| Index(u64::MAX - ack_latency_us(world, id, other).unwrap_or(u64::MAX));
        let reached = configuration.quorum_index(inverted_latency);
        let is_running = ack_latency_us(world, id, id).is_some();
        (is_running && reached > Index(0)).then_some((id, u64::MAX - reached.0))
    };
    let mut all: Vec<(ServerId, u64)> = eligible.filter_map(estimate).collect();
    all.sort_by_key(|(id, latency)| (*latency, *id));
    all
}

/// Returns the time from the leader receiving a write until it knows that `server` has stored it,
/// or `None` if `server` is unavailable.
fn ack_latency_us(world: &World, leader: ServerId, server: ServerId) -> Option<u64> {
    let host = world
        .host(server)
        .filter(|host| host.is_up() && !host.is_paused())?;
    let disk = median_delay_us(host.disk().latency().unwrap_or(world.settings().disk));
    let one_way_us = |from, to| {
        let link = world
            .link(from, to)
            .filter(|link| !link.cut && !link.clogged)?;
        Some(median_delay_us(link.settings.latency))
    };
    if leader == server {
        return Some(disk);
    }
    Some(one_way_us(leader, server)? + disk + one_way_us(server, leader)?)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raftworks_sim::Scenario;

    use super::*;
    use crate::experiment::metric::Metric;

    const SITES: &str = "servers 5\nlatency 2ms\ndisk 1ms\nlink 1 <-> 3 latency 30ms\n\
        link 1 <-> 4 latency 30ms\nlink 1 <-> 5 latency 30ms\nlink 2 <-> 3 latency 30ms\n\
        link 2 <-> 4 latency 30ms\nlink 2 <-> 5 latency 30ms\nuntil 3s\n";

    fn world(more: &str) -> World {
        let scenario = Scenario::parse(&[SITES, more].concat()).unwrap();
        World::new(Arc::new(scenario), 1)
    }

    fn ranking(world: &World) -> Vec<(ServerId, u64)> {
        rank_leaders(world, world.hosts()[0].node().configuration())
    }

    #[test]
    fn leader_at_the_majority_site_is_fastest() {
        let near = |id| (ServerId(id), 5_000);
        let far = |id| (ServerId(id), 61_000);
        assert_eq!(
            ranking(&world("")),
            [near(3), near(4), near(5), far(1), far(2)]
        );
        let mut world = world("");
        let crash = raftworks_sim::scenario::parse_action("crash 4").unwrap();
        world.act(world.now(), crash);
        let left = [(3, 61_000), (5, 61_000), (1, 61_000), (2, 61_000)];
        let mut left = left.map(|(id, latency)| (ServerId(id), latency));
        left.sort();
        assert_eq!(ranking(&world), left);
    }

    /// The measured latency should equal the estimate plus the client's round trip of 4 ms.
    #[test]
    fn estimate_matches_simulated_latency() {
        for (leader, latency) in [(3, 5.0), (1, 61.0)] {
            let others = (1..=5).filter(|id| *id != leader);
            let others = others.map(|id| format!("server {id} campaign off\n"));
            let text = format!("{SITES}{}client pause 20ms\n", others.collect::<String>());
            let scenario = Arc::new(Scenario::parse(&text).unwrap());
            let mut latencies_ms = Metric::Latency.measure(&scenario, 1);
            latencies_ms.sort_by(f64::total_cmp);
            let median_ms = latencies_ms[latencies_ms.len() / 2];
            assert!(
                (median_ms - latency - 4.0).abs() < 2.0,
                "{leader}: {median_ms}"
            );
        }
    }
}
