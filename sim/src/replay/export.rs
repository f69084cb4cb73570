//! Exports a run, including the user's actions, as a scenario file or a Rust test.
//!
//! A user action is anchored to an event index, whereas a scenario step is anchored to a time. The
//! two can diverge if other events happen at the same instant, so the exported scenario is replayed
//! and any divergence is reported.

use std::fmt::Write as _;
use std::sync::Arc;

use raftworks_core::Time;

use crate::replay::run::Run;
use crate::scenario::{Judge, Order, Scenario, Step, When};

/// A run exported as scenario text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Saved {
    /// The scenario source.
    pub text: String,
    /// Index of the first event at which the exported scenario diverges from the run, if any.
    pub differs_at: Option<u64>,
}

/// Returns the run's scenario with the run's seed and with the user's actions added as steps.
///
/// An action that responds to an `invite` step replaces that step.
pub fn with_actions(run: &Run) -> Scenario {
    let mut scenario = Scenario::clone(run.scenario());
    scenario.seed = run.seed();
    let invites = |step: &Step| matches!(step.order, Order::Invite(_));
    let mut played = scenario.steps.iter().any(invites).then(|| played(run));
    for done in run.actions() {
        let order = Order::Act(done.action.clone());
        let answered = played.as_mut().and_then(|played| {
            played.seek(done.number);
            played.world().line_left_out_for(&done.action)
        });
        let line = answered.and_then(|(place, due)| Some((scenario.steps.get_mut(place)?, due)));
        match line {
            Some((step, due)) => {
                step.order = order;
                if done.time < due {
                    (step.when, step.delay_us) = (When::At(done.time), 0);
                }
            }
            None => scenario.steps.push(Step {
                line: 0,
                then: false,
                when: When::At(done.time),
                delay_us: 0,
                order,
            }),
        }
    }
    scenario.until = end_of(run);
    scenario
}

/// Returns a copy of `run` with nothing simulated yet.
fn played(run: &Run) -> Run {
    let scenario = Arc::clone(run.scenario());
    Run::replay(scenario, run.seed(), run.actions().to_vec())
}

/// Exports `run` as scenario text (see [`with_actions`]). Expectations that fail in this run become
/// comments.
pub fn as_scenario(run: &Run) -> Saved {
    let mut scenario = with_actions(run);
    let verdicts = verdicts(run);
    let mut failed = Vec::new();
    let mut place = 0;
    scenario.expectations.retain(|expectation| {
        let holds = verdicts.get(place).copied().unwrap_or(true);
        place += 1;
        if !holds {
            failed.push(expectation.to_string());
        }
        holds
    });
    let differs_at = first_difference(run, &scenario);
    let mut text = String::new();
    let count = run.actions().len();
    let _ = writeln!(
        text,
        "# Saved from a run with seed {} and {count} actions.",
        run.seed()
    );
    if let Some(event) = differs_at {
        let _ = writeln!(
            text,
            "# From event {event} on, this is another run: a step of a scenario comes first at its \
             instant, and an action came later."
        );
    }
    for line in failed {
        let _ = writeln!(text, "# It did not come out: {line}");
    }
    text.push_str(&scenario.to_string());
    Saved { text, differs_at }
}

/// Exports `run` as the source of a Rust test, with a function name derived from `name`.
///
/// The test depends only on `raftworks-sim`. It asserts the digest, the violated properties and the
/// result of each expectation.
pub fn as_test(run: &Run, name: &str) -> String {
    let mut played = played(run);
    let until = end_of(run);
    played.seek_time(until);
    let world = played.world();
    let violated: Vec<String> = world
        .violations()
        .iter()
        .map(|violation| format!("{:?}", violation.property.name()))
        .collect();
    let holds: Vec<String> = verdicts(run).iter().map(ToString::to_string).collect();
    let actions: Vec<String> = run
        .actions()
        .iter()
        .map(|a| format!("{:?}", a.to_string()))
        .collect();
    let text = string_literal(&run.scenario().to_string());
    format!(
        "#[test]\n\
         fn {name}() {{\n    \
             use std::sync::Arc;\n\n    \
             use raftworks_sim::scenario::{{Judge, parse_run_action}};\n    \
             use raftworks_sim::{{Run, RunAction, Scenario, Time}};\n\n    \
             let text = {text};\n    \
             let actions: [&str; {action_count}] = [{actions}];\n    \
             let violated: [&str; {violated_count}] = [{violated}];\n    \
             let holds: [bool; {hold_count}] = [{holds}];\n\n    \
             let scenario = Arc::new(Scenario::parse(text).expect(\"a scenario\"));\n    \
             let read = |action: &&str| parse_run_action(action).expect(\"an action\");\n    \
             let actions: Vec<RunAction> = actions.iter().map(read).collect();\n    \
             let mut run = Run::replay(Arc::clone(&scenario), {seed}, actions);\n    \
             let mut judge = Judge::new(scenario);\n    \
             judge.observe(run.world());\n    \
             while run.next_time().is_some_and(|time| time <= Time({until}))\n        \
                 && run.step_forward().is_some()\n    \
             {{\n        \
                 judge.observe(run.world());\n    \
             }}\n    \
             let world = run.world();\n    \
             let properties = world.violations().iter().map(|found| found.property.name());\n    \
             assert_eq!(properties.collect::<Vec<_>>(), violated);\n    \
             let verdicts = judge.finish(world).into_iter().map(|verdict| verdict.holds);\n    \
             assert_eq!(verdicts.collect::<Vec<_>>(), holds);\n    \
             assert_eq!(world.digest().to_string(), \"{digest}\");\n\
         }}\n",
        name = proper(name),
        action_count = actions.len(),
        actions = actions.join(", "),
        violated_count = violated.len(),
        violated = violated.join(", "),
        hold_count = holds.len(),
        holds = holds.join(", "),
        seed = grouped(run.seed()),
        until = grouped(until.0),
        digest = world.digest(),
    )
}

/// Formats `number` as a Rust literal with `_` separators.
fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let groups: Vec<&str> = digits
        .as_bytes()
        .rchunks(3)
        .rev()
        .filter_map(|group| std::str::from_utf8(group).ok())
        .collect();
    groups.join("_")
}

/// Returns the scenario's end time or the time of the last user action, whichever is later.
fn end_of(run: &Run) -> Time {
    let last = run.actions().last().map_or(Time(0), |action| action.time);
    run.scenario().until.max(last)
}

/// Returns whether each expectation passes.
fn verdicts(run: &Run) -> Vec<bool> {
    let until = end_of(run);
    let mut run = played(run);
    let mut judge = Judge::new(Arc::clone(run.scenario()));
    judge.observe(run.world());
    while run.next_event_by(until).is_some() {
        judge.observe(run.world());
    }
    let verdicts = judge.finish(run.world()).into_iter();
    verdicts.map(|verdict| verdict.holds).collect()
}

/// Returns the index of the first event at which `scenario` diverges from `run`.
fn first_difference(run: &Run, scenario: &Scenario) -> Option<u64> {
    let until = end_of(run);
    let mut one = played(run);
    let mut other = Run::new(Arc::new(scenario.clone()), scenario.seed);
    loop {
        let goes_on = |run: &Run| run.next_time().is_some_and(|time| time <= until);
        let (first, second) = (goes_on(&one), goes_on(&other));
        let event = one.moment();
        if !first && !second {
            return None;
        }
        one.step_forward();
        other.step_forward();
        if first != second || one.world().digest() != other.world().digest() {
            return Some(event);
        }
    }
}

/// Converts `name` to a valid `snake_case` identifier.
fn proper(name: &str) -> String {
    let mut proper = String::new();
    for c in name.chars().take(80) {
        if c.is_ascii_alphanumeric() {
            proper.push(c.to_ascii_lowercase());
        } else if !proper.is_empty() && !proper.ends_with('_') {
            proper.push('_');
        }
    }
    let proper = proper.trim_end_matches('_');
    // The prefix avoids keywords and a leading digit.
    match proper {
        "" => "run_saved".to_owned(),
        name => format!("run_{name}"),
    }
}

/// Returns a Rust string literal for `text`. Raw strings are easier to read, but they cannot
/// hold their own delimiter, and rustc rejects some invisible characters in them.
fn string_literal(text: &str) -> String {
    let is_printable = |c: char| "\n\"'\\".contains(c) || c.escape_debug().len() == 1;
    if text.chars().all(is_printable) && !text.contains("\"#") {
        format!("r#\"{text}\"#")
    } else {
        format!("{text:?}")
    }
}
