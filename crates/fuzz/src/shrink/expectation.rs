//! Tests whether a smaller scenario leaves an expectation unmet for the same reason.
//!
//! A violation is a bug in any scenario, but an expectation is easy to fail: `expect x=5 by 1s`
//! fails once the write of `x=5` is removed. A candidate must therefore fail in the same observed
//! state, and must still have a chance to pass:
//!
//! - If the original passes with another seed, the candidate must pass with that seed too.
//! - Otherwise, it must keep the clients and requests, whose effects the expectation may describe.

use std::sync::Arc;

use raftworks_scenario::{
    ActualState, Condition, ExpectationChecker, ExpectationFailure, ExpectationResult, Run,
    Scenario, ScenarioWorld,
};
use raftworks_sim::Action;

use super::target_failure::FailurePoint;
use crate::external::{self, FailureKind, Filter};

/// Number of seeds among which to look for one that passes.
const CONTROL_SEEDS: u64 = 20;

/// The way in which the original scenario fails an expectation.
#[derive(Clone, Debug)]
pub(super) struct UnmetExpectation {
    /// The expectation, in scenario syntax.
    text: String,
    /// The state that was observed instead.
    actual: ActualState,
    /// The first seed below [`CONTROL_SEEDS`] with which all remaining expectations are met.
    passing_seed: Option<u64>,
    /// Number of clients and request steps.
    requests: usize,
}

impl UnmetExpectation {
    /// Finds the first unmet expectation of `scenario`, and removes those that are irrelevant to
    /// it.
    pub(super) fn isolate(scenario: &mut Scenario, filter: &Filter) -> Option<UnmetExpectation> {
        let (_, results) = run(scenario, scenario.seed, filter, Run::MAX_EVENTS)?;
        let unmet = results
            .iter()
            .find(|result| actual_state(result).is_some())?;

        // Without its expectation, an intended violation would become a second failure.
        scenario.expectations.retain(|expectation| {
            expectation.line == unmet.line
                || matches!(
                    expectation.condition,
                    Condition::Violated { .. } | Condition::ViolatedAny
                )
        });

        Some(UnmetExpectation {
            text: unmet.text.clone(),
            actual: actual_state(unmet)?.clone(),
            passing_seed: (0..CONTROL_SEEDS).find(|&seed| passes(scenario, seed, filter)),
            requests: count_requests(scenario),
        })
    }

    /// Runs `scenario` with its own seed, and returns the failure if it is this one.
    pub(super) fn reproduce(
        &self,
        scenario: &Scenario,
        filter: &Filter,
        max_events: u64,
    ) -> Option<FailurePoint> {
        let (events, results) = run(
            scenario,
            scenario.seed,
            filter,
            max_events.min(Run::MAX_EVENTS),
        )?;
        let unmet = results
            .iter()
            .find(|result| actual_state(result).is_some())?;
        if unmet.text != self.text || actual_state(unmet) != Some(&self.actual) {
            return None;
        }

        let has_a_chance = match self.passing_seed {
            Some(seed) => passes(scenario, seed, filter),
            None => count_requests(scenario) == self.requests,
        };
        if !has_a_chance {
            return None;
        }

        // A scenario cannot end before the deadline of an expectation.
        let last_deadline = scenario
            .expectations
            .iter()
            .map(|expectation| expectation.timing.end())
            .max()?;
        Some(FailurePoint {
            event: events.saturating_sub(1),
            time: last_deadline,
            detail: format!("{}: {}", unmet.text, unmet.detail()),
            missed: None,
            forced_unsafely: false,
            cause: None,
            kind: Some(FailureKind::Expectation),
        })
    }
}

/// Runs `scenario` with `seed`, and returns the number of events and the results of its
/// expectations. Returns `None` if `max_events` or another failure cut the run short.
fn run(
    scenario: &Scenario,
    seed: u64,
    filter: &Filter,
    max_events: u64,
) -> Option<(u64, Vec<ExpectationResult>)> {
    let scenario = Arc::new(Scenario {
        seed,
        ..scenario.clone()
    });

    let (world, results) = if scenario.implementation.is_some() {
        run_external(&scenario, filter, max_events)?
    } else {
        run_core(&scenario, max_events)
    };

    if world.events() >= max_events {
        return None;
    }
    Some((world.events(), results))
}

fn run_external(
    scenario: &Arc<Scenario>,
    filter: &Filter,
    max_events: u64,
) -> Option<(ScenarioWorld, Vec<ExpectationResult>)> {
    let outcome = external::run_until(scenario, filter, |world, _| world.events() >= max_events);
    let has_other_failure = outcome
        .failure
        .is_some_and(|failure| failure.kind != FailureKind::Expectation);
    if has_other_failure || outcome.ended_at_known_failure {
        return None;
    }
    Some((outcome.world, outcome.expectations))
}

fn run_core(scenario: &Arc<Scenario>, max_events: u64) -> (ScenarioWorld, Vec<ExpectationResult>) {
    let mut world = ScenarioWorld::new(Arc::clone(scenario), scenario.seed);
    world.omit_packets();

    let mut checker = ExpectationChecker::new(Arc::clone(scenario));
    checker.observe(&world);
    while world.events() < max_events && world.next_event_by(scenario.until).is_some() {
        checker.observe(&world);
    }

    let results = checker.finish(&world);
    (world, results)
}

fn passes(scenario: &Scenario, seed: u64, filter: &Filter) -> bool {
    run(scenario, seed, filter, Run::MAX_EVENTS)
        .is_some_and(|(_, results)| results.iter().all(|result| result.holds))
}

/// Returns the state that failed an expectation, or `None` if it is met or undecided.
fn actual_state(result: &ExpectationResult) -> Option<&ActualState> {
    match result.failure.as_ref()? {
        ExpectationFailure::At(_, actual) | ExpectationFailure::AtEnd(actual) => Some(actual),
        ExpectationFailure::RunTooShort(_) => None,
    }
}

fn count_requests(scenario: &Scenario) -> usize {
    let requests = scenario
        .steps
        .iter()
        .filter(|step| step.directive.action().is_some_and(is_request));
    scenario.cluster.clients.len() + requests.count()
}

fn is_request(action: &Action) -> bool {
    matches!(
        action,
        Action::Write { .. }
            | Action::WriteOnce { .. }
            | Action::Read { .. }
            | Action::ReadOnce { .. }
            | Action::Submit { .. }
            | Action::CompareAndSet { .. }
            | Action::Transfer { .. }
            | Action::Change { .. }
    )
}
