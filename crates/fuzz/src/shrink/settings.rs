//! Simplifies the setup of a failing scenario that the fuzzer found. The passes in this module try
//! removing clients, resetting settings to their defaults, and using a smaller number as the random
//! seed.

use raftworks_scenario::Scenario;
use raftworks_sim::{ClusterSettings, DelayDistribution};

use super::passes::PassResult;
use super::target_failure::FailurePoint;

/// Number of small seeds, starting at 1, to try in place of a larger one.
const SMALL_SEEDS: usize = 8;

/// A group of settings to reset to its default or, for the `Fixed` ones, to a constant delay.
#[derive(Clone, Copy)]
enum Reset {
    Everything,
    Options,
    Members,
    Loss,
    Duplication,
    Link,
    Latency,
    FixedLatency,
    Disk,
    FixedDisk,
    ElectionTimeout,
    Heartbeat,
}

/// All resets, in the order in which they are tried.
const RESETS: [Reset; 12] = [
    Reset::Everything,
    Reset::Options,
    Reset::Members,
    Reset::Loss,
    Reset::Duplication,
    Reset::Link,
    Reset::Latency,
    Reset::FixedLatency,
    Reset::Disk,
    Reset::FixedDisk,
    Reset::ElectionTimeout,
    Reset::Heartbeat,
];

impl Reset {
    fn apply(self, cluster: &mut ClusterSettings) {
        let defaults = ClusterSettings::default();
        match self {
            Reset::Everything => {
                *cluster = ClusterSettings {
                    servers: cluster.servers,
                    clients: cluster.clients.clone(),
                    logs: cluster.logs.clone(),
                    reorder: cluster.reorder,
                    ..defaults
                };
            }
            Reset::Options => cluster.options = defaults.options,
            Reset::Members => cluster.members = defaults.members,
            Reset::Loss => cluster.link.loss_ppm = 0,
            Reset::Duplication => cluster.link.duplicate_ppm = 0,
            Reset::Link => cluster.link = defaults.link,
            Reset::Latency => cluster.link.latency = defaults.link.latency,
            Reset::FixedLatency => cluster.link.latency = DelayDistribution::exactly(10_000),
            Reset::Disk => cluster.disk = defaults.disk,
            Reset::FixedDisk => cluster.disk = DelayDistribution::exactly(1_000),
            Reset::ElectionTimeout => cluster.election_timeout = defaults.election_timeout,
            Reset::Heartbeat => cluster.heartbeat_us = defaults.heartbeat_us,
        }
    }

    fn undoes_fixed_delay(self, cluster: &ClusterSettings) -> bool {
        let is_fixed = |delay: DelayDistribution| delay.min_us == delay.max_us;
        match self {
            Reset::Everything => is_fixed(cluster.link.latency) || is_fixed(cluster.disk),
            Reset::Link | Reset::Latency => is_fixed(cluster.link.latency),
            Reset::Disk => is_fixed(cluster.disk),
            _ => false,
        }
    }
}

pub(super) fn remove_client(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    if cursor >= best.cluster.clients.len() {
        return PassResult::Exhausted;
    }
    PassResult::change(best, |scenario| {
        scenario.cluster.clients.remove(cursor);
    })
}

/// Proposes resetting each setting to its default or to a fixed value.
pub(super) fn reset_setting(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    let Some(&reset) = RESETS.get(cursor) else {
        return remove_repeatable_setting(best, cursor - RESETS.len());
    };

    // Fixed delays are simpler than the default ranges. Resetting them would make the search cycle.
    if reset.undoes_fixed_delay(&best.cluster) {
        return PassResult::Skip;
    }
    PassResult::change(best, |scenario| reset.apply(&mut scenario.cluster))
}

/// Proposes removing each initial link override, initial log and non-default option.
fn remove_repeatable_setting(best: &Scenario, cursor: usize) -> PassResult {
    if cursor < best.links.len() {
        return PassResult::change(best, |scenario| {
            scenario.links.remove(cursor);
        });
    }

    let cursor = cursor - best.links.len();
    if cursor < best.cluster.logs.len() {
        return PassResult::change(best, |scenario| {
            scenario.cluster.logs.remove(cursor);
        });
    }

    let cursor = cursor - best.cluster.logs.len();
    let changed = best.cluster.changed_options();
    if cursor >= changed.len() {
        return PassResult::Exhausted;
    }
    // Reset all options, then reapply every one except the one being removed.
    PassResult::change(best, |scenario| {
        scenario.cluster.options = ClusterSettings::default().options;
        for (index, setting) in changed.iter().enumerate() {
            if index != cursor {
                scenario.cluster.set(*setting);
            }
        }
    })
}

/// Proposes a smaller seed, which is easier to type.
pub(super) fn smaller_seed(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    let seed = cursor as u64 + 1;
    if cursor >= SMALL_SEEDS || seed >= best.seed {
        return PassResult::Exhausted;
    }
    PassResult::change(best, |scenario| scenario.seed = seed)
}
