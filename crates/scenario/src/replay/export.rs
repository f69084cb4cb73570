//! Exports a run, including the user's actions, as a scenario file.
//!
//! A user action is anchored to an event index, whereas a scenario step is anchored to a time. The
//! two can diverge if other events happen at the same instant, so the exported scenario is replayed
//! and any divergence is reported.

use std::fmt::Write as _;
use std::sync::Arc;

use raftworks_core::Time;

use crate::replay::run::Run;
use crate::{Directive, ExpectationChecker, ExpectationResult, Scenario, ScenarioStep, Schedule};

/// A run exported as scenario text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExportedScenario {
    /// The scenario source.
    pub text: String,
    /// Index of the first event at which the exported scenario diverges from the run, if any.
    pub diverges_at: Option<u64>,
}

/// Exports `run` as scenario text, with the user's actions as steps. Expectations that fail in this
/// run become comments.
pub fn as_scenario(run: &Run) -> ExportedScenario {
    let mut scenario = with_actions(run);
    let failed = remove_failed_expectations(&mut scenario, run);
    let diverges_at = first_difference(run, &scenario);

    let mut text = String::new();
    let count = run.actions().len();
    let _ = writeln!(
        text,
        "# Saved from a run with seed {} and {count} actions.",
        run.seed()
    );
    if let Some(event) = diverges_at {
        let _ = writeln!(
            text,
            "# From event {event} on, this differs from the original run: scenario steps come first \
             among simultaneous events, but an action came later."
        );
    }
    for line in failed {
        let _ = writeln!(text, "# Failed expectation: {line}");
    }

    text.push_str(&scenario.to_string());
    ExportedScenario { text, diverges_at }
}

/// Returns the run's scenario with the run's seed and with the user's actions added as steps.
///
/// An action that responds to an `invite` step replaces that step.
fn with_actions(run: &Run) -> Scenario {
    let mut scenario = Scenario::clone(run.scenario());
    scenario.seed = run.seed();
    scenario.until = end_time(run);

    // Only a replay can tell which invitation was pending at the time of an action.
    let is_invite = |step: &ScenarioStep| matches!(step.directive, Directive::Invite(_));
    let has_invitations = scenario.steps.iter().any(is_invite);
    let mut replay = has_invitations.then(|| fresh_copy(run));

    for recorded in run.actions() {
        let action = recorded.action.clone();
        let mut invitation = None;
        if let Some(replay) = &mut replay {
            replay.seek(recorded.number);
            invitation = replay.world().step_replaced_by(&action);
        }

        if let Some((index, due)) = invitation
            && let Some(step) = scenario.steps.get_mut(index)
        {
            step.directive = Directive::Act(action);
            if recorded.time < due {
                step.when = Schedule::At(recorded.time);
                step.delay_us = 0;
            }
        } else {
            scenario.steps.push(ScenarioStep::at(recorded.time, action));
        }
    }
    scenario
}

/// Removes the expectations that fail in `run` from `scenario`, and returns their text.
fn remove_failed_expectations(scenario: &mut Scenario, run: &Run) -> Vec<String> {
    let mut passed = Vec::new();
    let mut failed = Vec::new();
    for (expectation, result) in scenario.expectations.iter().zip(check_expectations(run)) {
        if result.holds {
            passed.push(expectation.clone());
        } else {
            failed.push(result.text);
        }
    }

    scenario.expectations = passed;
    failed
}

/// Returns a copy of `run` with nothing simulated yet.
fn fresh_copy(run: &Run) -> Run {
    let scenario = Arc::clone(run.scenario());
    Run::replay(scenario, run.seed(), run.actions().to_vec())
}

/// Returns the scenario's end time or the time of the last user action, whichever is later.
fn end_time(run: &Run) -> Time {
    let last = run.actions().last().map_or(Time(0), |action| action.time);
    run.scenario().until.max(last)
}

/// Replays `run`, and returns one result per expectation, in the scenario's order.
fn check_expectations(run: &Run) -> Vec<ExpectationResult> {
    let until = end_time(run);
    let mut run = fresh_copy(run);
    let mut checker = ExpectationChecker::new(Arc::clone(run.scenario()));

    checker.observe(run.world());
    while run.next_event_by(until).is_some() {
        checker.observe(run.world());
    }

    checker.finish(run.world())
}

/// Returns the index of the first event at which `scenario` diverges from `run`.
fn first_difference(run: &Run, scenario: &Scenario) -> Option<u64> {
    let until = end_time(run);
    let mut original = fresh_copy(run);
    let mut exported = Run::new(Arc::new(scenario.clone()), scenario.seed);
    let has_next = |run: &Run| run.next_time().is_some_and(|time| time <= until);

    loop {
        let event = original.moment();
        match (has_next(&original), has_next(&exported)) {
            (false, false) => return None,
            (true, true) => {}
            _ => return Some(event),
        }

        original.step_forward();
        exported.step_forward();
        if original.world().digest() != exported.world().digest() {
            return Some(event);
        }
    }
}
