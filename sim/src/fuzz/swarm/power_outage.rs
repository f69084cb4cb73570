//! Generates fuzzing scenarios with repeated power outages. Each outage crashes all servers in the
//! middle of an election.
//!
//! The network is much faster than the disks. If a server sends a message before persisting the
//! state behind it, its peers receive the message and the crash then erases that state.

use super::rng::{SwarmPurpose, SwarmRng};
use crate::net::link::LinkSettings;
use crate::world::action::{Action, Selector};
use crate::world::settings::{ClusterSettings, DelayDistribution};

/// Maximum total duration of the outages.
pub(super) const CHAOS_US: u64 = 4_000_000;
/// Interval between outages.
const PERIOD_US: u64 = 400_000;
/// Maximum latency of a disk write.
const MAX_WRITE_US: u64 = 40_000;

/// Returns whether this seed generates an outage scenario.
pub(super) fn is_selected(rng: SwarmRng, cluster: &ClusterSettings) -> bool {
    // Leader stickiness would block the forced elections.
    cluster.servers >= 3 && !cluster.options.stickiness && rng.percent(SwarmPurpose::Outage, 0, 30)
}

/// Sets the cluster's network and disk latencies, and returns the actions with their times.
pub(super) fn generate(
    rng: SwarmRng,
    chaos_us: u64,
    cluster: &mut ClusterSettings,
) -> Vec<(u64, Action)> {
    cluster.link = LinkSettings {
        latency: DelayDistribution::between(500, 2_000),
        ..LinkSettings::default()
    };
    cluster.disk = DelayDistribution::between(0, MAX_WRITE_US);
    let outage = |number: u64| {
        let crash_us =
            number * PERIOD_US + rng.between(SwarmPurpose::Outage, number, 1, MAX_WRITE_US);
        [
            (number * PERIOD_US, Action::Campaign(Selector::Follower)),
            (crash_us, Action::Crash(Selector::All)),
            (crash_us + 10_000, Action::Restart(Selector::Down)),
        ]
    };
    (1..chaos_us / PERIOD_US).flat_map(outage).collect()
}
