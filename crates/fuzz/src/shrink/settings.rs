//! Simplifies the setup of a failing scenario that the fuzzer found. The passes in this module try
//! removing clients, resetting settings to their defaults, and using a smaller number as the random
//! seed.

use raftworks_scenario::Scenario;
use raftworks_sim::{ClusterSettings, DelayDistribution};

use super::passes::PassResult;
use super::target_failure::FailurePoint;

/// Number of small seeds, starting at 1, to try in place of a larger one.
const SMALL_SEEDS: usize = 8;

/// Proposes removing each workload client.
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
    let defaults = ClusterSettings::default();
    let resets: [&dyn Fn(&mut ClusterSettings); 12] = [
        // First try resetting everything at once.
        &|cluster| {
            let servers = cluster.servers;
            let clients = cluster.clients.clone();
            let logs = cluster.logs.clone();
            *cluster = ClusterSettings {
                servers,
                clients,
                logs,
                reorder: cluster.reorder,
                ..ClusterSettings::default()
            };
        },
        &|cluster| cluster.options = defaults.options.clone(),
        &|cluster| cluster.members.clone_from(&defaults.members),
        &|cluster| cluster.link.loss_ppm = 0,
        &|cluster| cluster.link.duplicate_ppm = 0,
        &|cluster| cluster.link.clone_from(&defaults.link),
        &|cluster| cluster.link.latency = defaults.link.latency,
        &|cluster| cluster.link.latency = DelayDistribution::exactly(10_000),
        &|cluster| cluster.disk = defaults.disk,
        &|cluster| cluster.disk = DelayDistribution::exactly(1_000),
        &|cluster| cluster.election_timeout = defaults.election_timeout,
        &|cluster| cluster.heartbeat_us = defaults.heartbeat_us,
    ];
    if let Some(reset) = resets.get(cursor) {
        // Fixed delays are simpler than the default ranges. Resetting them would make the search
        // cycle.
        let exact = |delay: DelayDistribution| delay.min_us == delay.max_us;
        let would_regress = match cursor {
            5 | 6 => exact(best.cluster.link.latency),
            8 => exact(best.cluster.disk),
            0 => exact(best.cluster.link.latency) || exact(best.cluster.disk),
            _ => false,
        };
        if would_regress {
            return PassResult::Skip;
        }
        return PassResult::change(best, |scenario| reset(&mut scenario.cluster));
    }
    remove_repeatable_setting(best, cursor - resets.len())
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
