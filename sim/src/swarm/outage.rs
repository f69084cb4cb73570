//! Clusters whose power fails again and again, each time in the middle of an election.
//!
//! Their network is much quicker than their disks: whatever a server says before it has written
//! it is heard by all, and then forgotten.

use super::dice::{Dice, For};
use crate::action::{Action, Selector};
use crate::link::LinkSettings;
use crate::settings::{ClusterSettings, Span};

/// How long outages follow each other, at most.
pub(super) const CHAOS_US: u64 = 4_000_000;
/// From one outage to the next.
const PERIOD_US: u64 = 400_000;
/// The longest that a disk writes.
const WRITE_US: u64 = 40_000;

/// Whether a seed draws such a cluster.
pub(super) fn is_drawn(dice: Dice, cluster: &ClusterSettings) -> bool {
    // Where a leader is protected, nobody can be told to start an election.
    cluster.servers >= 3 && !cluster.options.stickiness && dice.percent(For::Outage, 0, 30)
}

/// Gives the cluster its network and disks. Returns what happens, with its times.
pub(super) fn draw(dice: Dice, chaos_us: u64, cluster: &mut ClusterSettings) -> Vec<(u64, Action)> {
    cluster.link = LinkSettings {
        latency: Span::between(500, 2_000),
        ..LinkSettings::default()
    };
    cluster.disk = Span::between(0, WRITE_US);
    let outage = |number: u64| {
        let fails_us = number * PERIOD_US + dice.between(For::Outage, number, 1, WRITE_US);
        [
            (number * PERIOD_US, Action::Campaign(Selector::Follower)),
            (fails_us, Action::Crash(Selector::All)),
            (fails_us + 10_000, Action::Restart(Selector::Down)),
        ]
    };
    (1..chaos_us / PERIOD_US).flat_map(outage).collect()
}
