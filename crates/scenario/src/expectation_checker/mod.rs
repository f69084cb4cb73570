//! Checks a scenario's `expect` lines against a run.
//!
//! The cluster changes only at events, so inspecting it after each one covers the whole run. The
//! checker decides each expectation as early as possible and records the actual state when one
//! fails. An expectation is undecided if the run stops before its result is known.
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_scenario::ExpectationChecker;
//! use raftworks_scenario::{Scenario, ScenarioWorld};
//!
//! let scenario = Arc::new(Scenario::parse("until 2s\nexpect leader by 2s").unwrap());
//! let mut world = ScenarioWorld::new(Arc::clone(&scenario), 1);
//! let mut checker = ExpectationChecker::new(Arc::clone(&scenario));
//! checker.observe(&world);
//! while world.next_time().is_some_and(|time| time <= scenario.until) {
//!     world.step();
//!     checker.observe(&world);
//! }
//! assert!(checker.finish(&world)[0].holds);
//! ```

mod actual_state;
mod convergence;
mod overwrite;

use std::cmp::Ordering;
use std::sync::Arc;

use raftworks_core::{ServerId, Time};

use super::expectation_failure::ExpectationFailure;
use super::trigger::count_matches;
use super::{Condition, CountBound, Expectation, Scenario, TimeConstraint};
use crate::ScenarioWorld;
use crate::scenario_world::conditions::evaluate;

/// The result of one expectation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExpectationResult {
    /// Line number of the expectation in the scenario.
    pub line: u32,
    /// The expectation in scenario syntax.
    pub text: String,
    /// Whether the expectation passed.
    pub holds: bool,
    /// Time at which the result became certain, or `None` if it was undecided until the run ended.
    pub decided_at: Option<Time>,
    /// Details of the failure, or `None` if the expectation passed.
    pub failure: Option<ExpectationFailure>,
}

impl ExpectationResult {
    /// Returns a description of the failure, or an empty string if the expectation passed.
    pub fn detail(&self) -> String {
        self.failure
            .as_ref()
            .map_or(String::new(), ExpectationFailure::to_string)
    }
}

/// Evaluates a scenario's expectations incrementally as a run progresses.
#[derive(Clone, Debug)]
pub struct ExpectationChecker {
    scenario: Arc<Scenario>,
    /// The result of each expectation, or `None` while it is undecided.
    decisions: Vec<Option<Decision>>,
    /// Occurrences so far of the event that each expectation counts.
    counts: Vec<u32>,
    /// For each `converged by`, the first time since the last action at which it held.
    converged_at: Vec<Option<Time>>,
    /// The number of `None`s in `decisions`.
    undecided: usize,
}

#[derive(Clone, PartialEq, Eq, Debug)]
struct Decision {
    at: Time,
    /// `None` if the expectation holds.
    failure: Option<ExpectationFailure>,
}

impl ExpectationChecker {
    /// Creates a checker for `scenario`. Call [`observe`](Self::observe) once before the first
    /// event and again after every event.
    pub fn new(scenario: Arc<Scenario>) -> ExpectationChecker {
        let undecided = scenario.expectations.len();
        ExpectationChecker {
            decisions: vec![None; undecided],
            counts: vec![0; undecided],
            converged_at: vec![None; undecided],
            undecided,
            scenario,
        }
    }

    /// Evaluates the undecided expectations against the state of `world`, which lasts until the
    /// next event.
    pub fn observe(&mut self, world: &ScenarioWorld) {
        if self.undecided == 0 {
            return;
        }

        let now = world.now();
        let next_event = world.next_time();
        let scenario = Arc::clone(&self.scenario);
        for (index, expectation) in scenario.expectations.iter().enumerate() {
            if self.decisions[index].is_some() {
                continue;
            }

            self.counts[index] += count_in_latest_event(expectation, world);
            self.decisions[index] = match (&expectation.condition, expectation.timing) {
                (Condition::Converged, TimeConstraint::By(deadline)) => {
                    convergence::decide(world, deadline, &mut self.converged_at[index])
                }
                _ => decide(expectation, world, self.counts[index], now, next_event),
            };
            if self.decisions[index].is_some() {
                self.undecided -= 1;
            }
        }
    }

    /// Returns the number of expectations whose result is still open.
    pub fn undecided(&self) -> usize {
        self.undecided
    }

    /// Returns the result of each expectation, given the final state of the run.
    pub fn finish(self, world: &ScenarioWorld) -> Vec<ExpectationResult> {
        let states = self.decisions.into_iter().zip(self.counts);
        self.scenario
            .expectations
            .iter()
            .zip(states)
            .map(|(expectation, (decision, count))| {
                let decided_at = decision.as_ref().map(|decision| decision.at);
                let decision = decision.unwrap_or_else(|| decide_at_end(expectation, world, count));
                ExpectationResult {
                    line: expectation.line,
                    text: expectation.to_string(),
                    holds: decision.failure.is_none(),
                    decided_at,
                    failure: decision.failure,
                }
            })
            .collect()
    }
}

/// Tries to decide an expectation from the state that lasts from `now` to `next_event`.
fn decide(
    expectation: &Expectation,
    world: &ScenarioWorld,
    count: u32,
    now: Time,
    next_event: Option<Time>,
) -> Option<Decision> {
    let condition = &expectation.condition;
    let is_true = || evaluate(condition, world);
    let pass = |at: Time| Some(Decision { at, failure: None });
    let fail = |at: Time| {
        let actual = actual_state::capture(condition, world, count);
        let failure = Some(ExpectationFailure::At(at, actual));
        Some(Decision { at, failure })
    };

    // The cluster stays as it is until the next event, so its state may cover a later time.
    let has_reached = |time: Time| now >= time || next_event.is_none_or(|next| next > time);

    match expectation.timing {
        TimeConstraint::By(deadline) if now > deadline => fail(deadline),
        TimeConstraint::By(_) if is_true() => pass(now),
        TimeConstraint::At(time) if has_reached(time) => {
            let at = time.max(now);
            if is_true() { pass(at) } else { fail(at) }
        }
        TimeConstraint::By(_) | TimeConstraint::At(_) => None,
        TimeConstraint::Always { from, to } | TimeConstraint::Never { from, to } => {
            // A counterexample would have decided the expectation before the window closed.
            if now > to {
                return pass(to);
            }

            let wanted = matches!(expectation.timing, TimeConstraint::Always { .. });
            if has_reached(from) && is_true() != wanted {
                return fail(now.max(from));
            }
            None
        }
        TimeConstraint::During { to, .. } => match compare_count(condition, count) {
            // Counts only grow, so one that is too high fails before the window closes.
            Ordering::Greater => fail(now),
            Ordering::Equal if now > to => pass(to),
            Ordering::Less if now > to => fail(to),
            Ordering::Equal | Ordering::Less => None,
        },
    }
}

/// Returns how many times the trigger counted by `expectation` fired in the latest event.
fn count_in_latest_event(expectation: &Expectation, world: &ScenarioWorld) -> u32 {
    let Expectation {
        condition: Condition::EventCount { trigger, .. },
        timing: TimeConstraint::During { from, to },
        ..
    } = expectation
    else {
        return 0;
    };
    let Some(event) = world.last_event() else {
        return 0;
    };
    if !(*from..=*to).contains(&event.time) {
        return 0;
    }

    let matches_server = |server: ServerId| {
        trigger
            .at
            .as_ref()
            .is_none_or(|selector| world.resolve(selector).contains(&server))
    };
    count_matches(trigger, event, matches_server) as u32
}

/// Returns whether `count` is below, within or above the range that `condition` allows. A condition
/// that counts nothing allows any count.
fn compare_count(condition: &Condition, count: u32) -> Ordering {
    let Condition::EventCount {
        bound,
        times: expected_count,
        ..
    } = condition
    else {
        return Ordering::Equal;
    };

    let order = count.cmp(expected_count);
    match (bound, order) {
        (CountBound::AtLeast, Ordering::Greater) | (CountBound::AtMost, Ordering::Less) => {
            Ordering::Equal
        }
        _ => order,
    }
}

/// Decides an expectation that was still undecided when the run ended.
fn decide_at_end(expectation: &Expectation, world: &ScenarioWorld, count: u32) -> Decision {
    let at = world.now();
    let decided = |failure: Option<ExpectationFailure>| Decision { at, failure };

    // If the run stopped before the deadline, the expectation cannot be confirmed.
    let end = expectation.timing.end();
    if world.next_time().is_some_and(|next| next <= end) || world.abort_reason().is_some() {
        return decided(Some(ExpectationFailure::RunTooShort(at)));
    }

    let condition = &expectation.condition;
    // Still being undecided means that `By` and `At` were never confirmed, and that `Always` and
    // `Never` have met no counterexample.
    let holds = match expectation.timing {
        TimeConstraint::By(_) | TimeConstraint::At(_) => false,
        TimeConstraint::Always { .. } | TimeConstraint::Never { .. } => true,
        TimeConstraint::During { .. } => compare_count(condition, count).is_eq(),
    };
    if holds {
        return decided(None);
    }
    let actual = actual_state::capture(condition, world, count);
    decided(Some(ExpectationFailure::AtEnd(actual)))
}
