//! Exports a run, including the user's actions, as a scenario file.
//!
//! A user action is anchored to an event index, whereas a scenario step is anchored to a time. The
//! two can diverge if other events happen at the same instant, so the exported scenario is replayed
//! and any divergence is reported.

use std::fmt::Write as _;
use std::sync::Arc;

use raftworks_core::Time;

use crate::replay::run::Run;
use crate::{Directive, ExpectationChecker, Scenario, ScenarioStep, Schedule};

/// A run exported as scenario text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExportedScenario {
    /// The scenario source.
    pub text: String,
    /// Index of the first event at which the exported scenario diverges from the run, if any.
    pub diverges_at: Option<u64>,
}

/// Returns the run's scenario with the run's seed and with the user's actions added as steps.
///
/// An action that responds to an `invite` step replaces that step.
fn with_actions(run: &Run) -> Scenario {
    let mut scenario = Scenario::clone(run.scenario());
    scenario.seed = run.seed();
    let is_invite = |step: &ScenarioStep| matches!(step.directive, Directive::Invite(_));
    let mut replay = scenario
        .steps
        .iter()
        .any(is_invite)
        .then(|| fresh_copy(run));
    for recorded in run.actions() {
        let directive = Directive::Act(recorded.action.clone());
        let invitation = replay.as_mut().and_then(|replay| {
            replay.seek(recorded.number);
            replay.world().step_replaced_by(&recorded.action)
        });
        let replaced =
            invitation.and_then(|(index, due)| Some((scenario.steps.get_mut(index)?, due)));
        match replaced {
            Some((step, due)) => {
                step.directive = directive;
                if recorded.time < due {
                    (step.when, step.delay_us) = (Schedule::At(recorded.time), 0);
                }
            }
            None => scenario.steps.push(ScenarioStep {
                line: 0,
                then: false,
                when: Schedule::At(recorded.time),
                delay_us: 0,
                directive,
            }),
        }
    }
    scenario.until = end_time(run);
    scenario
}

/// Returns a copy of `run` with nothing simulated yet.
fn fresh_copy(run: &Run) -> Run {
    let scenario = Arc::clone(run.scenario());
    Run::replay(scenario, run.seed(), run.actions().to_vec())
}

/// Exports `run` as scenario text, with the user's actions as steps. Expectations that fail in this
/// run become comments.
pub fn as_scenario(run: &Run) -> ExportedScenario {
    let mut scenario = with_actions(run);
    let results = results(run);
    let mut failed = Vec::new();
    let mut index = 0;
    scenario.expectations.retain(|expectation| {
        let holds = results.get(index).copied().unwrap_or(true);
        index += 1;
        if !holds {
            failed.push(expectation.to_string());
        }
        holds
    });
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

/// Returns the scenario's end time or the time of the last user action, whichever is later.
fn end_time(run: &Run) -> Time {
    let last = run.actions().last().map_or(Time(0), |action| action.time);
    run.scenario().until.max(last)
}

/// Returns whether each expectation passes.
fn results(run: &Run) -> Vec<bool> {
    let until = end_time(run);
    let mut run = fresh_copy(run);
    let mut checker = ExpectationChecker::new(Arc::clone(run.scenario()));
    checker.observe(run.world());
    while run.next_event_by(until).is_some() {
        checker.observe(run.world());
    }
    let results = checker.finish(run.world()).into_iter();
    results.map(|result| result.holds).collect()
}

/// Returns the index of the first event at which `scenario` diverges from `run`.
fn first_difference(run: &Run, scenario: &Scenario) -> Option<u64> {
    let until = end_time(run);
    let mut original = fresh_copy(run);
    let mut exported = Run::new(Arc::new(scenario.clone()), scenario.seed);
    loop {
        let has_next = |run: &Run| run.next_time().is_some_and(|time| time <= until);
        let (first, second) = (has_next(&original), has_next(&exported));
        let event = original.moment();
        if !first && !second {
            return None;
        }
        original.step_forward();
        exported.step_forward();
        if first != second || original.world().digest() != exported.world().digest() {
            return Some(event);
        }
    }
}
