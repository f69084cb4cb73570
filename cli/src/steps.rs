//! What the steps of a scenario came to, where that was nothing: an action that could not
//! be done at its moment, and a line that waited in vain.

use raftworks_sim::scenario::When;
use raftworks_sim::world::Coming;
use raftworks_sim::{Action, Author, Event, EventKind, Scenario, World};
use serde::Serialize;

/// An action of the scenario that could not be done.
#[derive(Serialize)]
pub(crate) struct SkippedStep {
    /// When, in virtual time.
    pub(crate) time_us: u64,
    /// The lines that say so: several, if the text asks for the same more than once.
    pub(crate) lines: Vec<u32>,
    /// What could not be done, as the language prints it.
    pub(crate) action: String,
    /// The reason.
    pub(crate) why: String,
}

impl SkippedStep {
    /// What this event says about that, if it is of that kind.
    pub(crate) fn of(event: &Event, scenario: &Scenario) -> Option<SkippedStep> {
        let EventKind::Acted {
            action,
            author: Author::Scenario,
            skipped: Some(why),
            ..
        } = &event.kind
        else {
            return None;
        };
        Some(SkippedStep {
            time_us: event.time.0,
            lines: lines_of(action, scenario),
            action: action.to_string(),
            why: why.to_string(),
        })
    }
}

fn lines_of(wanted: &Action, scenario: &Scenario) -> Vec<u32> {
    let steps = scenario.steps.iter();
    let lines = steps.filter(|step| step.order.action() == Some(wanted));
    lines.map(|step| step.line).collect()
}

/// The lines that still wait for something to happen, or for a time after the end. Those
/// that follow on them with `then` wait for these. In the order of the text.
pub(crate) fn waiting(world: &World) -> Vec<u32> {
    let scenario = world.scenario();
    let upcoming = world.upcoming().into_iter();
    let never = upcoming.filter(|next| next.at.is_none_or(|time| time > scenario.until));
    let lines = never.filter_map(|next| match next.what {
        Coming::Step(step) if next.at.is_none() || !repeats(scenario, step.line) => Some(step.line),
        _ => None,
    });
    let mut lines: Vec<u32> = lines.collect();
    lines.sort_unstable();
    lines
}

/// Whether this line belongs to one with `every`: only its last time is cut short by the end.
fn repeats(scenario: &Scenario, line: u32) -> bool {
    let before = scenario.steps.iter().rev();
    let mut own = before.skip_while(|step| step.line != line);
    let first = own.find(|step| !step.then);
    first.is_some_and(|step| matches!(step.when, When::Every { .. }))
}
