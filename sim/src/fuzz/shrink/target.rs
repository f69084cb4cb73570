//! The failure that shrinking must preserve, and its detection in a run.

use std::sync::Arc;

use raftworks_core::Time;

use crate::check::liveness::{self, Demand};
use crate::check::safety::{PROPERTIES, Property};
use crate::fuzz::swarm::{self, Outcome};
use crate::scenario::{Scenario, Step};
use crate::world::World;
use crate::world::abort::Finding;
use crate::world::action::Action;

/// A failure that a shrunk scenario must reproduce.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Target {
    /// The given property is violated.
    Violates(Property),
    /// The run aborts because simulated time stops advancing.
    StandsStill,
    /// The run aborts because messages pile up on a link without bound.
    FloodsALink,
    /// The healed quorum misses a liveness deadline in the recovery phase.
    DoesNotRecover,
}

/// The point in a run at which the target failure occurs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Found {
    /// Index of the event.
    pub event: u64,
    /// Time of the event.
    pub time: Time,
    /// Human-readable description of the failure.
    pub detail: String,
    /// The liveness requirement that was missed, if this is a liveness failure.
    pub missed: Option<Demand>,
}

impl Target {
    /// Runs `scenario` with `seed` and returns its first failure, if any.
    pub fn first_in(scenario: &Arc<Scenario>, seed: u64) -> Option<Target> {
        let mut world = World::new(Arc::clone(scenario), seed);
        world.leave_packets_out();
        loop {
            if let Some(violation) = world.violations().first() {
                return Some(Target::Violates(violation.property));
            }
            if let Some(finding) = world.finding() {
                return Some(Target::of(finding));
            }
            if world.next_event_by(scenario.until).is_none() {
                break;
            }
        }
        not_recovered(scenario, seed).map(|_| Target::DoesNotRecover)
    }

    /// Returns the failure of a fuzzing run, if any.
    pub fn reached_in(outcome: &Outcome) -> Option<Target> {
        let violated = outcome.violations.first();
        let stopped = outcome.finding.as_ref();
        let late = outcome.liveness.as_ref().filter(|verdict| !verdict.holds());
        violated
            .map(|violation| Target::Violates(violation.property))
            .or(stopped.map(Target::of))
            .or(late.map(|_| Target::DoesNotRecover))
    }

    /// Looks up a target by its [`name`](Self::name).
    pub fn named(name: &str) -> Option<Target> {
        let others = [
            Target::StandsStill,
            Target::FloodsALink,
            Target::DoesNotRecover,
        ];
        let all = PROPERTIES.map(Target::Violates).into_iter().chain(others);
        all.into_iter().find(|target| target.name() == name)
    }

    /// Returns the display name.
    pub fn name(self) -> &'static str {
        match self {
            Target::Violates(property) => property.name(),
            Target::StandsStill => "Stands Still",
            Target::FloodsALink => "Floods a Link",
            Target::DoesNotRecover => liveness::NAME,
        }
    }

    fn of(finding: &Finding) -> Target {
        match finding {
            Finding::StandsStill { .. } => Target::StandsStill,
            Finding::LinkFlooded { .. } => Target::FloodsALink,
        }
    }

    /// Runs `scenario` with its own seed and returns where this failure occurs, if it does.
    ///
    /// Stops at the scenario's end or after `max_events`. Neither limit applies to liveness
    /// failures.
    pub(super) fn find_in(self, scenario: &Arc<Scenario>, most_events: u64) -> Option<Found> {
        if self == Target::DoesNotRecover {
            return not_recovered(scenario, scenario.seed);
        }
        let mut world = World::new(Arc::clone(scenario), scenario.seed);
        world.leave_packets_out();
        loop {
            if let Some(found) = self.found_in(&world) {
                return Some(found);
            }
            let goes_on = world.next_time().is_some_and(|time| time <= scenario.until);
            if !goes_on || world.events() >= most_events {
                return None;
            }
            world.step();
        }
    }

    /// Runs `scenario` to its end and returns the other properties that it violates.
    pub(super) fn others_in(self, scenario: &Arc<Scenario>) -> Vec<Property> {
        let mut world = World::new(Arc::clone(scenario), scenario.seed);
        world.leave_packets_out();
        while world.next_event_by(scenario.until).is_some() {}
        let all = world
            .violations()
            .iter()
            .map(|violation| violation.property);
        let mut others: Vec<Property> = all.filter(|p| self != Target::Violates(*p)).collect();
        others.sort_unstable();
        others.dedup();
        others
    }

    fn found_in(self, world: &World) -> Option<Found> {
        if let Target::Violates(property) = self {
            let mut all = world.violations().iter();
            let violation = all.find(|violation| violation.property == property)?;
            return Some(Found {
                event: violation.event,
                time: violation.time,
                detail: violation.to_string(),
                missed: None,
            });
        }
        let finding = world
            .finding()
            .filter(|finding| Target::of(finding) == self)?;
        Some(Found {
            event: world.events(),
            time: world.now(),
            detail: finding.to_string(),
            missed: None,
        })
    }
}

/// Returns the liveness failure of `scenario`, if it has a recovery phase and does not recover in
/// time.
fn not_recovered(scenario: &Arc<Scenario>, seed: u64) -> Option<Found> {
    let heals = |step: &Step| step.order.action() == Some(&Action::Settle);
    if !scenario.steps.iter().any(heals) {
        return None;
    }
    let outcome = swarm::play(Arc::clone(scenario), seed);
    let verdict = outcome.liveness.filter(|verdict| !verdict.holds())?;
    Some(Found {
        event: outcome.events,
        time: outcome.time,
        detail: verdict.to_string(),
        missed: verdict.missed().map(|outcome| outcome.demand),
    })
}
