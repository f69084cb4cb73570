//! Detects that a cluster is stuck because the user disabled a liveness rule: a rule of Raft that
//! is needed for progress but not for safety.
//!
//! Without such a rule no safety property fails, but the cluster stops making progress. Stalls are
//! detected only in the rule's example scenario, whose expectations define what should have
//! happened.

use std::sync::Arc;

use raftworks_scenario::{ExpectationChecker, Run, ScenarioWorld};
use raftworks_sim::{Action, Rule, Setting};

use super::decisive::{bisect, demonstrated_rule};

/// Returns the disabled rule that stalls the run, and the last event at which re-enabling it would
/// have helped.
///
/// Returns `None` unless the run is that rule's example scenario as it was written, has reached
/// its end and has no violations.
pub(super) fn find_stall(run: &Run) -> Option<(Rule, u64)> {
    let scenario = run.scenario();
    let is_over =
        run.latest().next_time()? > scenario.until || run.latest().now() >= scenario.until;
    if !is_over || !run.is_as_written() || !run.latest().violations().is_empty() {
        return None;
    }

    let rule = demonstrated_rule(run)?;
    let end = run.event_index()?.moment_at(scenario.until);
    if makes_progress(run, rule, end) || !makes_progress(run, rule, 0) {
        return None;
    }

    let event = bisect(end, |moment| makes_progress(run, rule, moment));
    Some((rule, event))
}

/// Returns whether all of the scenario's expectations are met if `rule` is enabled from event index
/// `moment` onward.
fn makes_progress(run: &Run, rule: Rule, moment: u64) -> bool {
    let scenario = run.scenario();
    let mut checker = ExpectationChecker::new(Arc::clone(scenario));
    let mut world = ScenarioWorld::new(Arc::clone(scenario), run.seed());
    checker.observe(&world);

    while world.next_time().is_some_and(|time| time <= scenario.until) {
        if world.events() == moment {
            world.act(world.now(), Action::Switch(Setting::Rule(rule, true)));
        } else if world.step().is_none() {
            break;
        }
        checker.observe(&world);
    }

    checker.finish(&world).iter().all(|result| result.holds)
}
