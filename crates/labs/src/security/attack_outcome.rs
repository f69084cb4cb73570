//! Runs an attack on a simulated cluster and measures the damage.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario};

/// The downtime from which an attack counts as an outage. A normal failover is much shorter.
const OUTAGE_US: u64 = 2_000_000;

/// The effect of an attack, from most to least severe.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AttackOutcome {
    /// A safety property was violated.
    Unsafe,
    /// The cluster had no working leader for two seconds or more.
    Outage,
    /// The attacker read commands that clients wrote.
    Leak,
    /// The attack did none of this damage.
    Safe,
}

/// The measurements from one run of an attack.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AttackResult {
    /// Whether a safety property was violated.
    pub is_violated: bool,
    /// The time without a working leader, not counting the election at startup.
    pub downtime_us: u64,
    /// The number of commands that the attacker read, counting each copy.
    pub commands_read: u64,
}

impl AttackResult {
    /// Returns the most severe effect.
    pub fn outcome(&self) -> AttackOutcome {
        if self.is_violated {
            AttackOutcome::Unsafe
        } else if self.downtime_us >= OUTAGE_US {
            AttackOutcome::Outage
        } else if self.commands_read > 0 {
            AttackOutcome::Leak
        } else {
            AttackOutcome::Safe
        }
    }
}

/// Runs an attack's scenario to its end.
pub fn run_attack(scenario: &Scenario, seed: u64) -> AttackResult {
    let mut run = Run::new(Arc::new(scenario.clone()), seed);
    while run.next_event_by(scenario.until).is_some() {}

    // If the cluster never had a working leader, the whole run counts.
    let startup = run.downtime().outages().next();
    let started_at = startup.and_then(|outage| outage.end).unwrap_or_default();

    let world = run.world();
    AttackResult {
        is_violated: !world.violations().is_empty(),
        downtime_us: run.downtime().between(started_at, scenario.until),
        commands_read: world.commands_read(),
    }
}
