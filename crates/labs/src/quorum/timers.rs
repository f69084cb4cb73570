//! Detects timer settings under which elections may fail by chance (§5.6:
//! `broadcastTime ≪ electionTimeout`).

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{DelayDistribution, DistributionShape, Host};

/// Returns whether the timers leave so little room that elections may repeat.
pub(super) fn are_tight(world: &ScenarioWorld) -> bool {
    let settings = world.settings();
    let configs = world.hosts().iter().map(|host| host.node().config());
    let timeouts_us = configs.map(|config| config.election_timeout_min_us);
    let min_timeout_us = timeouts_us.min().unwrap_or_default();
    // One late heartbeat can start an election.
    if 2 * settings.heartbeat_us > min_timeout_us {
        return true;
    }
    // Votes may arrive after the candidate has timed out again.
    let vote_us = vote_us(world);
    if 2 * vote_us > min_timeout_us {
        return true;
    }
    // Servers that time out within one vote of each other can split the vote many times.
    settings.election_timeout.max_us - settings.election_timeout.min_us < vote_us
}

/// Returns a practical upper bound for collecting a vote. The candidate persists its term before it
/// asks, and the voter persists its vote before it replies.
fn vote_us(world: &ScenarioWorld) -> u64 {
    max_round_trip_us(world) + 2 * max_disk_latency_us(world)
}

/// Returns the longest round trip between two servers, including jitter and processing delays.
fn max_round_trip_us(world: &ScenarioWorld) -> u64 {
    let one_way_us = |from: &Host, to: &Host| {
        let link = world.link(from.id(), to.id())?.settings;
        Some(upper_bound_us(link.latency) + link.jitter_us + to.slow_us())
    };
    let hosts = || world.hosts().iter();
    let round_trip_us = |a, b| Some(one_way_us(a, b)? + one_way_us(b, a)?);
    let all = hosts().flat_map(|a| hosts().filter_map(move |b| round_trip_us(a, b)));
    all.max().unwrap_or(0)
}

fn max_disk_latency_us(world: &ScenarioWorld) -> u64 {
    let latencies = world
        .hosts()
        .iter()
        .filter_map(|host| host.disk().latency());
    latencies
        .chain([world.settings().disk])
        .map(upper_bound_us)
        .max()
        .unwrap_or(0)
}

/// Returns a practical upper bound for a delay. A log-normal delay occasionally reaches twice its
/// nominal maximum.
fn upper_bound_us(delay: DelayDistribution) -> u64 {
    match delay.shape {
        DistributionShape::LogNormal => delay.max_us * 2,
        DistributionShape::Uniform => delay.max_us,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    #[test]
    fn slow_heartbeats_slow_votes_and_narrow_ranges_are_tight() {
        let is_tight = |line: &str| {
            let run = run_of(&format!("servers 3\n{line}\n"), 1_000);
            are_tight(run.world())
        };
        assert!(!is_tight(""));
        for line in [
            "heartbeat 100ms",
            "election-timeout 150ms..155ms",
            "at 0s disk 1 latency 30ms",
            "at 0s set all -> all jitter 30ms",
            "at 0s set 1 -> 2 latency 60ms",
            "at 0s slow 1 50ms",
        ] {
            assert!(is_tight(line), "{line}");
        }
    }

    #[test]
    fn vote_time_matches_the_simulation() {
        let mut run = run_of("servers 3\nlatency 10ms\ndisk 7ms\nat 0s timeout 1\n", 0);
        while run.world().leader().is_none() {
            run.step_forward();
        }
        assert_eq!(vote_us(run.world()), run.world().now().0);
    }
}
