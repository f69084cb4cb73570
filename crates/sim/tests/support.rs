//! Helpers that start and drive runs in the fault tests.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::{EventKind, SkipReason, Time};

pub(crate) fn run(text: &str) -> Run {
    let scenario = Arc::new(Scenario::parse(text).expect(text));
    let seed = scenario.seed;
    Run::new(scenario, seed)
}

pub(crate) fn run_to(text: &str, time_us: u64) -> Run {
    let mut run = run(text);
    run.seek_time(Time(time_us));
    run
}

/// Performs an action at the current time. Returns the reason if it was skipped.
pub(crate) fn act(run: &mut Run, command: &str) -> Option<SkipReason> {
    let at = run.world().now();
    let event = run
        .act(at, parse_action(command).expect(command))
        .expect("an event");
    match &event.kind {
        EventKind::Acted { skipped, .. } => skipped.clone(),
        other => panic!("{command} became {other:?}"),
    }
}

/// Steps until `condition` holds. Panics after 20,000 events.
pub(crate) fn step_until(run: &mut Run, description: &str, condition: impl Fn(&Run) -> bool) {
    for _ in 0..20_000 {
        if condition(run) {
            return;
        }
        run.step_forward();
    }
    panic!("{description} never happened");
}
