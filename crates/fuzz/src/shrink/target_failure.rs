//! Tests whether a run reproduces the failure that the shrinker must preserve, such as a violation
//! of Election Safety.

use std::sync::Arc;

use raftworks_check::liveness::LivenessRequirement;
use raftworks_check::{Property, ViolationDetail};
use raftworks_core::Time;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{AbortReason, Host};

use crate::external::{Cause, FailureKind, Filter};
use crate::swarm::SwarmResult;
use crate::target::ShrinkTarget;
use crate::verdict::has_recovery_phase;
use crate::{external, swarm};

/// The point in a run at which the target failure occurs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FailurePoint {
    /// Index of the event.
    pub event: u64,
    /// Time of the event.
    pub time: Time,
    /// Human-readable description of the failure.
    pub detail: String,
    /// The liveness requirement that was missed, if this is a liveness failure.
    pub missed: Option<LivenessRequirement>,
    /// Whether a forced reconfiguration lost committed entries or left a lost server running. That
    /// can violate properties even without a bug.
    pub forced_unsafely: bool,
    /// The kind of failure, if it is an unmet expectation or the servers run an external
    /// implementation.
    pub kind: Option<FailureKind>,
    /// The way in which a safety property or liveness is violated.
    pub cause: Option<Cause>,
}

impl FailurePoint {
    pub(super) fn is_unmet_expectation(&self) -> bool {
        self.kind == Some(FailureKind::Expectation)
    }

    pub(super) fn has_same_cause(&self, other: &FailurePoint) -> bool {
        self.missed == other.missed
            && self.forced_unsafely == other.forced_unsafely
            && self.kind == other.kind
            && self.cause == other.cause
    }
}

impl ShrinkTarget {
    /// Runs `scenario` with `seed` and returns its first failure, apart from unmet expectations.
    pub fn first_failure(scenario: &Arc<Scenario>, seed: u64) -> Option<ShrinkTarget> {
        let mut world = ScenarioWorld::new(Arc::clone(scenario), seed);
        world.omit_packets();
        loop {
            if let Some(violation) = world.violations().first() {
                return Some(ShrinkTarget::Violates(violation.property));
            }
            if let Some(abort_reason) = world.abort_reason() {
                return Some(ShrinkTarget::from_abort_reason(abort_reason));
            }
            if world.next_event_by(scenario.until).is_none() {
                break;
            }
        }
        liveness_failure(scenario, seed).map(|_| ShrinkTarget::DoesNotRecover)
    }

    /// Returns the failure of a fuzzing run, if any.
    pub fn from_swarm_result(result: &SwarmResult) -> Option<ShrinkTarget> {
        if let Some(violation) = result.violations.first() {
            return Some(ShrinkTarget::Violates(violation.property));
        }
        if let Some(abort_reason) = &result.abort_reason {
            return Some(ShrinkTarget::from_abort_reason(abort_reason));
        }
        if result
            .liveness
            .as_ref()
            .is_some_and(|liveness| !liveness.holds())
        {
            return Some(ShrinkTarget::DoesNotRecover);
        }
        None
    }

    fn from_abort_reason(abort_reason: &AbortReason) -> ShrinkTarget {
        match abort_reason {
            AbortReason::TimeStalled { .. } => ShrinkTarget::TimeStalled,
            AbortReason::LinkFlooded { .. } => ShrinkTarget::LinkFlooded,
            AbortReason::Panicked { .. }
            | AbortReason::AdapterFailed { .. }
            | AbortReason::EndOfRecording => ShrinkTarget::Violates(Property::RunsOn),
        }
    }

    /// Runs `scenario` with its own seed and returns where this failure occurs, if it does.
    ///
    /// Stops at the scenario's end or after `max_events`. Neither limit applies to liveness
    /// failures.
    pub(super) fn reproduce(
        self,
        scenario: &Arc<Scenario>,
        filter: &Filter,
        max_events: u64,
    ) -> Option<FailurePoint> {
        if scenario.implementation.is_some() {
            return self.reproduce_external(scenario, filter, max_events);
        }
        if self == ShrinkTarget::DoesNotRecover {
            return liveness_failure(scenario, scenario.seed);
        }

        let mut world = ScenarioWorld::new(Arc::clone(scenario), scenario.seed);
        world.omit_packets();
        loop {
            if let Some(found) = self.detect(&world) {
                return Some(found);
            }
            let has_next = world.next_time().is_some_and(|time| time <= scenario.until);
            if !has_next || world.events() >= max_events {
                return None;
            }
            world.step();
        }
    }

    fn reproduce_external(
        self,
        scenario: &Arc<Scenario>,
        filter: &Filter,
        max_events: u64,
    ) -> Option<FailurePoint> {
        let is_liveness = self == ShrinkTarget::DoesNotRecover;
        if is_liveness && !has_recovery_phase(scenario) {
            return None;
        }

        let outcome = external::run_until(scenario, filter, |world, recovery| {
            if is_liveness {
                !world.has_script() && !recovery.is_pending()
            } else {
                world.events() >= max_events
            }
        });
        let failure = outcome.failure?;
        if failure.kind.shrink_target() != Some(self) {
            return None;
        }

        // An ignored liveness failure may come first, but it is no part of another failure's cause.
        let missed = match &outcome.liveness {
            Some(liveness) if is_liveness => liveness.missed(),
            _ => None,
        };
        Some(FailurePoint {
            event: failure.event,
            time: failure.time,
            detail: failure.to_string(),
            missed: missed.map(|result| result.requirement),
            forced_unsafely: false,
            kind: Some(failure.kind),
            cause: failure.cause,
        })
    }

    /// Runs `scenario` to its end and returns the other properties that it violates.
    pub(super) fn other_violations(self, scenario: &Arc<Scenario>) -> Vec<Property> {
        let mut world = ScenarioWorld::new(Arc::clone(scenario), scenario.seed);
        world.omit_packets();
        while world.next_event_by(scenario.until).is_some() {}

        let mut others: Vec<Property> = world
            .violations()
            .iter()
            .map(|violation| violation.property)
            .filter(|&property| self != ShrinkTarget::Violates(property))
            .collect();
        others.sort_unstable();
        others.dedup();
        others
    }

    fn detect(self, world: &ScenarioWorld) -> Option<FailurePoint> {
        if let ShrinkTarget::Violates(property) = self {
            let violation = world
                .violations()
                .iter()
                .find(|violation| violation.property == property)?;
            return Some(FailurePoint {
                event: violation.event,
                time: violation.time,
                detail: violation.to_string(),
                missed: None,
                forced_unsafely: is_forced_unsafely(world),
                kind: None,
                cause: Some(Cause::of_violation(violation, None)),
            });
        }

        let abort_reason = world.abort_reason()?;
        if ShrinkTarget::from_abort_reason(abort_reason) != self {
            return None;
        }
        Some(FailurePoint {
            event: world.events(),
            time: world.now(),
            detail: abort_reason.to_string(),
            missed: None,
            forced_unsafely: false,
            kind: None,
            cause: None,
        })
    }
}

fn is_forced_unsafely(world: &ScenarioWorld) -> bool {
    let has_lost_server_up = world
        .hosts()
        .iter()
        .flat_map(|host| host.node().configuration().locked_out())
        .any(|id| world.host(id).is_some_and(Host::is_up));
    let has_lost_entries = world.violations().iter().any(|violation| {
        matches!(
            violation.detail,
            ViolationDetail::LostByForcedReconfiguration { .. }
        )
    });
    has_lost_server_up || has_lost_entries
}

/// Returns the liveness failure of `scenario`, if it has a recovery phase and does not recover in
/// time.
fn liveness_failure(scenario: &Arc<Scenario>, seed: u64) -> Option<FailurePoint> {
    if !has_recovery_phase(scenario) {
        return None;
    }

    let result = swarm::run_scenario(Arc::clone(scenario), seed);
    let verdict = result.liveness.filter(|verdict| !verdict.holds())?;
    Some(FailurePoint {
        event: result.events,
        time: result.time,
        detail: verdict.to_string(),
        missed: verdict.missed().map(|result| result.requirement),
        forced_unsafely: false,
        kind: None,
        cause: Cause::of_recovery(&verdict),
    })
}
