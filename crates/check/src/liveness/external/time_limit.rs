//! The time that an external implementation gets to recover.

use raftworks_core::Config;
use raftworks_sim::{Host, SimNode, World};

/// The number of maximum election timeouts that a cluster gets to elect a leader.
const ELECTION_ROUNDS: u64 = 30;

/// The largest ratio of the shortest election timeout to the width of the range that guarantees a
/// leader. A healed latency is at most 1% of that timeout, so such a range spans ten latencies.
const MAX_NARROWNESS: u64 = 10;

/// The most entries for which the time limit allows a follower to catch up. The number of entries
/// is a node's own claim, so it must not make the check endless.
const MAX_CATCH_UP_ENTRIES: u64 = 10_000;

/// Returns the number of rounds that elect a leader, or `None` if the timeouts are almost fixed.
pub(super) fn election_rounds(config: &Config) -> Option<u64> {
    let min_us = config.election_timeout_min_us;
    let width_us = config.election_timeout_max_us - min_us;
    // A range of at least half the shortest timeout is normal.
    if 2 * width_us >= min_us {
        return Some(ELECTION_ROUNDS);
    }
    if MAX_NARROWNESS * width_us < min_us {
        return None;
    }
    Some(ELECTION_ROUNDS * min_us / width_us)
}

/// Returns the time limit. It allows for many split votes, a client that tries every server twice,
/// and a leader that probes and then sends only one entry per heartbeat.
pub(super) fn limit_us(world: &World) -> u64 {
    let nodes = || world.hosts().iter().map(Host::node);
    let configs = || nodes().map(SimNode::config);

    let timeout_us = configs().map(|config| config.election_timeout_max_us).max();
    let rounds = configs().filter_map(election_rounds).max();
    let elections_us = rounds.unwrap_or(ELECTION_ROUNDS) * timeout_us.unwrap_or(0);

    let retry_us = world
        .clients()
        .iter()
        .map(|client| client.settings().timeout_us)
        .max();
    let retries_us = 2 * world.hosts().len() as u64 * retry_us.unwrap_or(0);

    let entries = nodes()
        .filter_map(SimNode::external)
        .map(|node| node.status.last_index.max(node.commit.max(node.applied).0))
        .max();
    let heartbeat_us = configs().map(|config| config.heartbeat_interval_us).max();
    let catch_up_us =
        2 * entries.unwrap_or(0).min(MAX_CATCH_UP_ENTRIES) * heartbeat_us.unwrap_or(0);

    elections_us + retries_us + catch_up_us
}
