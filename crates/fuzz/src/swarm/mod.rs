//! Fuzzer that generates a random scenario from a seed. It uses swarm testing, which varies the set
//! of enabled features from one scenario to the next.
//!
//! Each seed selects a random subset of the fault types and their intensity, along with the cluster
//! size, Raft options, client workload and administrative actions. Leaving features out matters as
//! much as including them: in our measurements, random subsets quickly found bugs that a fixed mix
//! never did.
//!
//! The faults are chosen while the cluster runs, from its current state, and recorded as the steps
//! of an ordinary [`Scenario`]. That scenario replays the run exactly, and can be printed, opened
//! in the playground and shrunk. It ends with a recovery phase that checks liveness.
//!
//! - `cluster_settings` and `membership`: the cluster, its options and its configurations.
//! - `injector`: when faults are injected and repaired.
//! - `faults`: the actions for each type of fault.
//! - `recovery`: the recovery phase and its lasting faults.
//! - `goal`: which failures count.
//! - `external`: the variant for another Raft implementation.
//! - `openings`: the handwritten scenarios of its first seeds.
//!
//! ```
//! use raftworks_fuzz::{swarm, SwarmProfile};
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
pub mod external;
mod faults;
mod goal;
mod injector;
mod membership;
mod openings;
mod recovery;
mod rng;

use std::sync::Arc;

use raftworks_check::liveness::{LivenessVerdict, RecoveryMonitor};
use raftworks_check::{Coverage, Property, Violation};
use raftworks_core::Time;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{AbortReason, Action, Digest, EventKind, Setting};

use self::faults::FaultKind;
use self::goal::Goal;
use self::injector::FaultInjector;
use self::rng::SwarmRng;
use super::{InconclusiveReason, Verdict};

/// Event limit for one run, far above what the busiest run needs.
const MAX_EVENTS: u64 = 5_000_000;

/// Longest time for which the fault phase continues once the injector is exhausted.
const WIND_DOWN_US: u64 = 100_000;

/// Bounds on the scenarios that the fuzzer generates.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SwarmProfile {
    /// Maximum duration of the fault injection phase, in simulated microseconds.
    pub chaos_us: u64,
    /// Minimum and maximum cluster size, inclusive.
    pub servers: (u64, u64),
    /// Whether to generate membership changes.
    pub membership: bool,
}

impl Default for SwarmProfile {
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
    /// Result of the liveness check, or `None` if the run ended before there was one.
    pub liveness: Option<LivenessVerdict>,
    /// Whether the recovery phase was skipped, because no quorum was guaranteed to make progress.
    pub recovery_skipped: bool,
    /// Coverage counters of the run.
    pub coverage: Coverage,
}

impl SwarmResult {
    /// Returns the verdict. A run fails with a violation, an abort or a missed recovery.
    pub fn verdict(&self) -> Verdict {
        let has_failed = !self.violations.is_empty()
            || self.abort_reason.is_some()
            || self
                .liveness
                .as_ref()
                .is_some_and(|liveness| !liveness.holds());
        Verdict::of_run(has_failed, self.inconclusive_reason())
    }

    /// Returns what the run left undone, whether or not it failed.
    pub fn inconclusive_reason(&self) -> Option<InconclusiveReason> {
        if self.events >= MAX_EVENTS {
            return Some(InconclusiveReason::EventLimit);
        }
        if self.abort_reason.is_some() {
            return Some(InconclusiveReason::Aborted);
        }
        if self.liveness.is_none() {
            return Some(InconclusiveReason::UncheckedRecovery);
        }
        None
    }
}

/// Returns the scenario for `seed`. Generating it takes as long as running it.
pub fn scenario(seed: u64, profile: &SwarmProfile) -> Scenario {
    generate(seed, profile, &[], None).0
}

/// Generates and runs the scenario for `seed`.
pub fn run(seed: u64, profile: &SwarmProfile) -> SwarmResult {
    generate(seed, profile, &[], None).1
}

/// Generates and runs the scenario for `seed`, with `settings` applied to its cluster.
///
/// Prefer this to changing a generated scenario, whose faults would no longer match the states that
/// they were chosen for. `target` has the same meaning as in [`run_scenario_until`].
pub fn generate(
    seed: u64,
    profile: &SwarmProfile,
    settings: &[Setting],
    target: Option<Property>,
) -> (Scenario, SwarmResult) {
    let mut rng = SwarmRng::new(seed);
    let scenario = scenario_without_steps(&mut rng, seed, profile, settings);
    let mut world = ScenarioWorld::new(Arc::new(scenario), seed);
    world.omit_packets();
    let mut recovery_rng = rng.split();

    let is_allowed = |kind| match kind {
        FaultKind::MembershipChange => profile.membership,
        // Only an external implementation has threads to pause.
        FaultKind::PauseApply | FaultKind::Stall => false,
        _ => true,
    };
    let mut injector = FaultInjector::new(rng, &world, is_allowed);
    let settle_at = Time(injector.choose_duration_us().min(profile.chaos_us));
    if profile.membership {
        injector.plan_loss_of_quorum(settle_at);
    }

    let goal = |injector: &FaultInjector| Goal {
        target,
        may_lose_entries: injector.may_lose_entries,
    };
    let is_over = |world: &ScenarioWorld, injector: &FaultInjector| {
        world.events() >= MAX_EVENTS || goal(injector).has_failed(world)
    };
    let settle_at = inject_faults(&mut world, &mut injector, settle_at, is_over);

    for action in injector.settings_to_restore() {
        world.append_step(settle_at, action.clone());
    }
    for (time_us, action) in recovery::steps(&mut recovery_rng, &world, settle_at.0) {
        world.append_step(Time(time_us), action);
    }

    // The steps of the recovery phase take at most as long again as the faults did.
    let mut scenario = Scenario {
        until: Time(2 * settle_at.0),
        ..world.extended_scenario().clone()
    };
    let result = run_to_end(world, scenario.until, goal(&injector));

    // Recovery can outlast the planned end, and the scenario must include a failure during it.
    let is_cut_short = result.liveness.is_none() && !result.recovery_skipped;
    if result.verdict() == Verdict::Failed || is_cut_short {
        scenario.until = scenario.until.max(result.time);
    }
    (scenario, result)
}

fn scenario_without_steps(
    rng: &mut SwarmRng,
    seed: u64,
    profile: &SwarmProfile,
    settings: &[Setting],
) -> Scenario {
    let mut cluster = cluster_settings::generate(rng, profile);
    for &setting in settings {
        cluster.set(setting);
    }

    Scenario {
        title: format!("Swarm {seed}"),
        seed,
        cluster,
        links: cluster_settings::links(rng),
        ..Scenario::default()
    }
}

/// Runs `world` up to `until` or until it `is_over`, and adds the injector's actions to its script.
/// Returns the time at which the faults end, which is earlier if the injector runs out.
fn inject_faults(
    world: &mut ScenarioWorld,
    injector: &mut FaultInjector,
    mut until: Time,
    mut is_over: impl FnMut(&ScenarioWorld, &FaultInjector) -> bool,
) -> Time {
    while !is_over(world, injector) {
        if let Some((time, action)) = injector.next_action(world, until) {
            world.append_step(time, action);
        }
        if !world.step_before(Some(until)) {
            break;
        }

        injector.observe(world);
        if injector.is_exhausted() {
            until = until.min(world.now().after_us(WIND_DOWN_US));
        }
    }
    until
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
    let mut world = ScenarioWorld::new(scenario, seed);
    world.omit_packets();
    let goal = Goal {
        target,
        may_lose_entries: false,
    };
    run_to_end(world, until, goal)
}

/// Runs `world` to the end of its scenario, which is at `until` unless it has a recovery phase.
fn run_to_end(mut world: ScenarioWorld, until: Time, goal: Goal) -> SwarmResult {
    let mut recovery = RecoveryMonitor::default();
    let mut recovery_skipped = false;
    while world.events() < MAX_EVENTS && !goal.has_failed(&world) {
        let Some(event) = world.step() else {
            break;
        };
        recovery_skipped |= matches!(
            event.kind,
            EventKind::Acted {
                action: Action::Settle,
                skipped: Some(_),
                ..
            }
        );
        let is_late = event.time > until;
        if goal.has_failed(&world) {
            break;
        }

        recovery.observe(&world);
        // A later step may inject a lasting fault, which restarts the check.
        let is_final = |verdict: &LivenessVerdict| !verdict.holds() || !world.has_scheduled_step();
        if recovery.verdict().is_some_and(is_final) {
            break;
        }
        // Only a pending check of recovery keeps the run going past its end time.
        if is_late && !recovery.is_pending() {
            break;
        }
    }

    SwarmResult {
        seed: world.seed(),
        recovery_skipped,
        events: world.events(),
        time: world.now(),
        digest: world.digest(),
        violations: goal.violations(&world).cloned().collect(),
        abort_reason: world.abort_reason().copied(),
        liveness: recovery
            .verdict()
            .map(|verdict| goal.liveness(verdict, &world)),
        coverage: world.coverage(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// S1 commits `x=1`, but applies it only after S2 has committed another entry in its place.
    const SLOW_SURVIVOR: &str = "\
servers 5
until 5s
server 1 apply 1s
at 10ms timeout 1
at 200ms crash 2 3
at 300ms write x=1
at 500ms crash 4 5
at 500ms isolate 1
at 600ms restart 2 3
at 610ms force members 1 2 3 on 2
";

    /// Runs `text` without and with the operator's consent to a loss of entries.
    fn results(text: &str, target: Property) -> [SwarmResult; 2] {
        let scenario = Arc::new(Scenario::parse(text).unwrap());
        [false, true].map(|may_lose_entries| {
            let world = ScenarioWorld::new(Arc::clone(&scenario), scenario.seed);
            let goal = Goal {
                target: Some(target),
                may_lose_entries,
            };
            run_to_end(world, scenario.until, goal)
        })
    }

    /// Asserts that `text` violates `target`, unless the loss of entries was accepted.
    #[track_caller]
    fn assert_excused_by_accepted_loss(text: &str, target: Property) {
        let [strict, excused] = results(text, target).map(|result| result.violations);
        assert!(strict.iter().any(|found| found.property == target));
        assert_eq!(excused, []);
    }

    #[test]
    fn a_survivor_may_apply_an_entry_whose_loss_the_operator_accepted() {
        assert_excused_by_accepted_loss(SLOW_SURVIVOR, Property::StateMachineSafety);
    }

    #[test]
    fn a_survivor_may_take_a_snapshot_of_an_entry_whose_loss_was_accepted() {
        let text = format!("{SLOW_SURVIVOR}at 4s snapshot 1\n");
        assert_excused_by_accepted_loss(&text, Property::SnapshotConsistency);
    }

    #[test]
    fn a_snapshot_may_replace_an_entry_whose_loss_was_accepted() {
        let steps = "at 2s write y=1\nat 2100ms write y=2\nat 3s snapshot 2 3\nat 4s heal\n";
        let text = SLOW_SURVIVOR.replace("server 1 apply 1s\n", "") + steps;
        assert_excused_by_accepted_loss(&text, Property::NoCommittedTruncation);
    }

    #[test]
    fn the_response_to_a_lost_write_may_arrive_after_the_loss() {
        let text = format!("{SLOW_SURVIVOR}at 2s read x\n");
        assert_excused_by_accepted_loss(&text, Property::Linearizability);
    }

    #[test]
    fn recovery_is_not_required_of_a_survivor_that_committed_a_lost_entry() {
        let steps = "at 2s heal\nat 2s crash 3\nat 2100ms settle\n";
        let text = SLOW_SURVIVOR.replace("server 1 apply 1s\n", "") + steps;
        let [strict, excused] =
            results(&text, Property::ElectionSafety).map(|result| result.liveness.unwrap());

        assert!(!strict.holds());
        assert!(excused.holds() && !excused.guaranteed);
    }
}
