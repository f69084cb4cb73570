//! Leader placement: estimates the commit latency for each possible leader.
//!
//! A write commits as soon as the fastest quorum has stored it, so in a cluster that spans several
//! sites, the latency depends on where the leader is.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{
    Backoff, Configuration, DelayDistribution, DistributionShape, Host, Index, ServerId,
};

use crate::experiment::statistics::median_delay_us;

/// The simulated size of a heartbeat or an acknowledgement.
const EMPTY_MESSAGE_BYTES: u64 = 40;
/// The approximate simulated size of a message with one small write.
const APPEND_BYTES: u64 = 80;

/// Returns each suitable leader with its estimated commit latency in microseconds, fastest first.
///
/// The estimate uses median link, disk and poll delays, and the time to transmit a small write.
/// Apart from the current leader, a server is suitable only if it would win the election that a
/// leadership transfer starts.
pub fn rank_leaders(world: &ScenarioWorld, configuration: &Configuration) -> Vec<(ServerId, u64)> {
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
fn could_take_over(world: &ScenarioWorld, configuration: &Configuration, host: &Host) -> bool {
    let (analysis, id, node) = (QuorumAnalysis::new(world), host.id(), host.node());
    let may_lead = configuration.is_voter(id) && node.config().campaigns;
    let leader = world.leader().and_then(|leader| world.host(leader));
    let leader = leader.filter(|leader| analysis.can_commit(leader));
    let grants = |voter| {
        // A transfer first brings the target's log up to date.
        let is_behind = leader.is_none() && analysis.would_refuse_vote(voter, id);
        analysis.can_contribute(id, voter, Contribution::Vote)
            && !is_behind
            && !is_vote_always_late(world, host, voter)
    };
    let is_replica = |leader: &Host| ack_latency_us(world, leader.id(), id).is_some();
    may_lead && leader.is_none_or(is_replica) && configuration.is_quorum(grants)
}

/// Returns whether `candidate` is certain to start another election before it has `voter`'s vote.
fn is_vote_always_late(world: &ScenarioWorld, candidate: &Host, voter: ServerId) -> bool {
    let (id, config) = (candidate.id(), candidate.node().config());
    let shortest_us = |delay: DelayDistribution| match delay.shape {
        DistributionShape::Uniform => delay.min_us,
        DistributionShape::LogNormal => 0,
    };
    let one_way_us = |from, to| {
        let link = world.link(from, to).map(|link| link.settings);
        link.map_or(0, |link| {
            shortest_us(link.latency).saturating_sub(link.jitter_us)
        })
    };
    voter != id
        && config.backoff == Backoff::Redraw
        && !config.pre_vote
        && candidate.clock().rate_permille() >= 1_000
        && one_way_us(id, voter) + one_way_us(voter, id) > config.election_timeout_max_us
}

/// Returns the time from the leader receiving a write until it knows that `server` has stored it,
/// or `None` if `server` cannot store it.
fn ack_latency_us(world: &ScenarioWorld, leader: ServerId, server: ServerId) -> Option<u64> {
    let can_store = QuorumAnalysis::new(world).can_contribute(leader, server, Contribution::Store);
    let host = world.host(server).filter(|_| can_store)?;
    // Each write and each message waits for a poll.
    let poll_us = world.settings().options.poll_delay_us / 2;
    let disk_us = |host: &Host| {
        poll_us + median_delay_us(host.disk().latency().unwrap_or(world.settings().disk))
    };
    let leader_host = world.host(leader)?;
    let heartbeat_us = leader_host.node().config().heartbeat_interval_us;
    let one_way_us = |from, to, bytes: u64| {
        let link = world.link(from, to)?.settings;
        let transmit_us = |bytes: u64| (bytes * 1_000_000).checked_div(link.bandwidth).unwrap_or(0);
        // If heartbeats alone exceed the bandwidth, the queue grows without bound.
        if transmit_us(EMPTY_MESSAGE_BYTES) > heartbeat_us {
            return None;
        }
        let straggler_us =
            u64::from(link.straggler_ppm > 500_000) * median_delay_us(link.straggler);
        let network_us = transmit_us(bytes) + median_delay_us(link.latency) + straggler_us;
        Some(poll_us + network_us + world.host(to)?.slow_us())
    };
    if leader == server {
        return Some(disk_us(host));
    }
    let append_us = one_way_us(leader, server, APPEND_BYTES)?;
    Some(append_us + disk_us(host) + one_way_us(server, leader, EMPTY_MESSAGE_BYTES)?)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raftworks_scenario::Scenario;

    use super::*;
    use crate::experiment::metric::Metric;

    const SITES: &str = "servers 5\nlatency 2ms\ndisk 1ms\nlink 1 <-> 3 latency 30ms\n\
        link 1 <-> 4 latency 30ms\nlink 1 <-> 5 latency 30ms\nlink 2 <-> 3 latency 30ms\n\
        link 2 <-> 4 latency 30ms\nlink 2 <-> 5 latency 30ms\nuntil 3s\n";

    fn world(more: &str) -> ScenarioWorld {
        let scenario = Scenario::parse(&[SITES, more].concat()).unwrap();
        ScenarioWorld::new(Arc::new(scenario), 1)
    }

    fn ranking(world: &ScenarioWorld) -> Vec<(ServerId, u64)> {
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
        let crash = raftworks_scenario::parse_action("crash 4").unwrap();
        world.act(world.now(), crash);
        let left = [(3, 61_000), (5, 61_000), (1, 61_000), (2, 61_000)];
        let mut left = left.map(|(id, latency)| (ServerId(id), latency));
        left.sort();
        assert_eq!(ranking(&world), left);
    }

    fn ranking_of(text: &str) -> Vec<(ServerId, u64)> {
        ranking(crate::run_of(&["servers 3\n", text].concat(), 0).world())
    }

    #[test]
    fn bandwidth_and_poll_delay_add_to_the_estimate() {
        let ranking = ranking_of("latency 1ms\nlink 1 -> 2 3 bandwidth 2000\n");
        assert!(
            matches!(ranking[2], (ServerId(1), 40_000..55_000)),
            "{ranking:?}"
        );
        assert!(ranking[1].1 < 4_000);
        assert!(ranking_of("latency 1ms\noption poll-delay 30ms\n")[0].1 > 45_000);
    }

    #[test]
    fn a_server_that_times_out_before_any_vote_arrives_is_not_ranked() {
        assert_eq!(ranking_of("latency 200ms\n"), []);
        let ranking = ranking_of("latency 1ms\nlink 1 <-> 2 3 latency 200ms\n");
        assert!(matches!(ranking[..], [(ServerId(2), _), (ServerId(3), _)]));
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
