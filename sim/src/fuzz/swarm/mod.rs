//! Fuzzer that generates a random scenario from a seed. It uses swarm testing, which varies the set
//! of enabled features from one scenario to the next.
//!
//! Each seed selects a random subset of the fault types and their intensity, along with the cluster
//! size, Raft options, client workload and administrative actions. Leaving features out matters as
//! much as including them: in our measurements, random subsets quickly found bugs that a fixed mix
//! never did. Some seeds instead generate targeted scenarios for stale leaders or for power outages
//! during elections.
//!
//! A seed expands to an ordinary [`Scenario`], which can be printed, opened in the playground and
//! shrunk. It ends with a recovery phase that checks liveness. To fuzz from a state of an existing
//! run, use [`fork_search`](super::fork_search).
//!
//! ```
//! use raftworks_sim::fuzz::swarm::{self, SwarmProfile};
//!
//! let profile = SwarmProfile {
//!     chaos_us: 1_000_000,
//!     ..SwarmProfile::default()
//! };
//! let result = swarm::run(7, &profile);
//! assert!(result.violations.is_empty());
//! assert_eq!(result.digest, swarm::run(7, &profile).digest);
//! ```

mod cluster_settings;
pub(super) mod faults;
mod power_outage;
mod recovery;
pub(super) mod rng;
mod stale_leader;

use std::sync::Arc;

use raftworks_core::Time;

use self::faults::FaultKind;
use self::rng::SwarmRng;
use crate::check::coverage::Coverage;
use crate::check::liveness::{LivenessVerdict, RecoveryMonitor};
use crate::check::safety::{Property, Violation};
use crate::replay::digest::Digest;
use crate::scenario::{Scenario, ScenarioStep};
use crate::security::equivocation::EquivocationProof;
use crate::world::World;
use crate::world::abort::AbortReason;

/// Event limit for one run, far above what the busiest run needs.
const MAX_EVENTS: u64 = 5_000_000;

/// Bounds on the scenarios that the fuzzer generates.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SwarmProfile {
    /// Duration of the fault injection phase, in simulated microseconds.
    pub chaos_us: u64,
    /// Minimum and maximum cluster size, inclusive.
    pub servers: (u64, u64),
    /// Whether to generate membership changes.
    pub membership: bool,
}

impl Default for SwarmProfile {
    /// Returns a profile with ten seconds of faults, one to seven servers, and membership changes.
    fn default() -> Self {
        SwarmProfile {
            chaos_us: 10_000_000,
            servers: (1, 7),
            membership: true,
        }
    }
}

/// The result of running one seed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SwarmResult {
    /// The seed of the run.
    pub seed: u64,
    /// Number of events simulated.
    pub events: u64,
    /// Time of the last event.
    pub time: Time,
    /// Hash of all events.
    pub digest: Digest,
    /// Safety violations. The run stops at the first one, or at the first of the target property if
    /// one was given.
    pub violations: Vec<Violation>,
    /// The reason that the run was aborted, if it was.
    pub abort_reason: Option<AbortReason>,
    /// Proofs of equivocation, if messages are signed.
    pub proofs: Vec<EquivocationProof>,
    /// Result of the liveness check, or `None` if the run ended before there was one.
    pub liveness: Option<LivenessVerdict>,
    /// Coverage counters of the run.
    pub coverage: Coverage,
}

impl SwarmResult {
    /// Returns whether the run passed: no violation, abort or equivocation, and a successful
    /// recovery if a quorum could be healed.
    pub fn passed(&self) -> bool {
        let recovered = self.liveness.as_ref().is_none_or(LivenessVerdict::holds);
        let failed = !self.violations.is_empty() || self.abort_reason.is_some();
        !failed && self.proofs.is_empty() && recovered
    }
}

/// Generates the scenario for `seed`.
pub fn scenario(seed: u64, profile: &SwarmProfile) -> Scenario {
    let rng = SwarmRng::new(seed);
    let mut cluster = cluster_settings::generate(rng, profile);
    let (chaos_us, links, mut steps) = if stale_leader::is_selected(rng, &cluster) {
        stale_leader::cluster(rng, profile, &mut cluster);
        let steps = stale_leader::steps(rng, profile, &cluster);
        (stale_leader::duration_us(profile), Vec::new(), steps)
    } else if power_outage::is_selected(rng, &cluster) {
        let chaos_us = profile.chaos_us.min(power_outage::CHAOS_US);
        let steps = power_outage::generate(rng, chaos_us, &mut cluster);
        (chaos_us, Vec::new(), steps)
    } else {
        cluster_settings::make_heterogeneous(rng, &mut cluster);
        // The workload clients already write. Writes by the user are generated only for fork
        // searches.
        let is_enabled = |kind| match kind {
            FaultKind::MembershipChange => profile.membership,
            kind => kind != FaultKind::Write,
        };
        let steps = faults::generate(rng, profile.chaos_us, is_enabled, &cluster);
        (profile.chaos_us, cluster_settings::links(rng), steps)
    };
    steps.extend(recovery::steps(rng, chaos_us, &cluster));
    steps.sort_by_key(|(time, _)| *time);
    Scenario {
        title: format!("Swarm {seed}"),
        description: String::new(),
        seed,
        until: Time(2 * chaos_us),
        cluster,
        links,
        steps: steps
            .into_iter()
            .map(|(time_us, action)| ScenarioStep::at(Time(time_us), action))
            .collect(),
        expectations: Vec::new(),
        translations: Vec::new(),
    }
}

/// Generates and runs the scenario for `seed`.
pub fn run(seed: u64, profile: &SwarmProfile) -> SwarmResult {
    run_scenario(Arc::new(scenario(seed, profile)), seed)
}

/// Runs `scenario` until the first violation, until its recovery phase passes or fails, or else
/// until its end time.
pub fn run_scenario(scenario: Arc<Scenario>, seed: u64) -> SwarmResult {
    run_scenario_until(scenario, seed, None)
}

/// Runs `scenario` like [`run_scenario`], but if `target` is given, only a violation of that
/// property stops the run.
pub fn run_scenario_until(
    scenario: Arc<Scenario>,
    seed: u64,
    target: Option<Property>,
) -> SwarmResult {
    let until = scenario.until;
    let mut world = World::new(scenario, seed);
    world.omit_packets();
    let mut recovery = RecoveryMonitor::default();
    while world.events() < MAX_EVENTS {
        let Some(event) = world.step() else {
            break;
        };
        let late = event.time > until;
        let mut failed = world.violations().iter();
        if failed.any(|violation| target.is_none_or(|target| violation.property == target)) {
            break;
        }
        recovery.observe(&world);
        // A later step may inject a lasting fault, which restarts the check.
        let is_final =
            |verdict: &LivenessVerdict| !verdict.holds() || world.script.next_time().is_none();
        if recovery.verdict().is_some_and(is_final) || (late && !recovery.is_pending()) {
            break;
        }
    }
    SwarmResult {
        seed,
        events: world.events(),
        time: world.now(),
        digest: world.digest(),
        violations: world.violations().to_vec(),
        abort_reason: world.abort_reason().copied(),
        proofs: world.proofs().to_vec(),
        liveness: recovery.verdict().cloned(),
        coverage: world.coverage(),
    }
}
