//! Leader placement: estimates the commit latency for each possible leader.
//!
//! A write commits as soon as the fastest quorum has stored it, so in a cluster that spans several
//! sites, the latency depends on where the leader is.

use raftworks_sim::check::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{Configuration, Host, Index, ServerId, World};

use crate::experiment::statistics::median_delay_us;

/// Returns each suitable leader with its estimated commit latency in microseconds, fastest first.
///
/// The estimate uses median link and disk latencies. Apart from the current leader, a server is
/// suitable only if it would win the election that a leadership transfer starts.
pub fn rank_leaders(world: &World, configuration: &Configuration) -> Vec<(ServerId, u64)> {
    let estimate = |host: &Host| {
        let id = host.id();
        ack_latency_us(world, id, id)?;
        // `quorum_index` finds the highest value that a quorum has reached. Inverting the latencies
        // makes it find the earliest time by which a quorum has acknowledged.
        let inverted_latency =
            |other| Index(u64::MAX - ack_latency_us(world, id, other).unwrap_or(u64::MAX));
        let reached = configuration.quorum_index(inverted_latency);
        (reached > Index(0)).then_some((id, u64::MAX - reached.0))
    };
    let is_suitable = |host: &&Host| {
        world.leader() == Some(host.id()) || could_take_over(world, configuration, host)
    };
    let suitable = world.hosts().iter().filter(is_suitable);
    let mut all: Vec<(ServerId, u64)> = suitable.filter_map(estimate).collect();
    all.sort_by_key(|(id, latency)| (*latency, *id));
    all
}

/// Returns whether `host` could be elected, through a transfer if there is a working leader.
fn could_take_over(world: &World, configuration: &Configuration, host: &Host) -> bool {
    let (analysis, id, node) = (QuorumAnalysis::new(world), host.id(), host.node());
    let may_lead = configuration.is_voter(id)
        && !configuration.is_witness(id)
        && node.config().campaigns
        && node.has_commands();
    let leader = world.leader().and_then(|leader| world.host(leader));
    let leader = leader.filter(|leader| analysis.can_commit(leader));
    let grants = |voter| {
        // A transfer first brings the target's log up to date.
        let is_behind = leader.is_none() && analysis.would_refuse_vote(voter, id);
        let outranks = world.host(voter).is_some_and(|other| {
            let other = other.node();
            other.may_campaign() && other.config().priority > node.config().priority
        });
        analysis.obstacle(id, voter, Contribution::Vote).is_none()
            && !is_behind
            && !(outranks && leader.is_some())
    };
    let is_replica = |leader: &Host| ack_latency_us(world, leader.id(), id).is_some();
    may_lead && leader.is_none_or(is_replica) && configuration.is_quorum(grants)
}

/// Returns the time from the leader receiving a write until it knows that `server` has stored it,
/// or `None` if `server` cannot store it.
fn ack_latency_us(world: &World, leader: ServerId, server: ServerId) -> Option<u64> {
    let obstacle = QuorumAnalysis::new(world).obstacle(leader, server, Contribution::Store);
    let host = world.host(server).filter(|_| obstacle.is_none())?;
    let disk_us =
        |host: &Host| median_delay_us(host.disk().latency().unwrap_or(world.settings().disk));
    let protection_us = world.settings().options.protection.cost_us();
    let one_way_us = |from, to| {
        let latency = world.link(from, to)?.settings.latency;
        Some(median_delay_us(latency) + protection_us + world.host(to)?.slow_us())
    };
    if leader == server {
        return Some(disk_us(host));
    }
    // A witness is sent an entry only once the leader has stored it.
    let leader_host = world.host(leader)?;
    let wait_us =
        u64::from(leader_host.node().configuration().is_witness(server)) * disk_us(leader_host);
    Some(wait_us + one_way_us(leader, server)? + disk_us(host) + one_way_us(server, leader)?)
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
