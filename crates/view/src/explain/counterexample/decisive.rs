//! Finds the *decisive event* in the handwritten example of a disabled rule: the event that breaks
//! the rule. Enabling the rule just before this event prevents the failure, and enabling it any
//! later does not.
//!
//! Only the examples are searched, because a test checks the result for each of them. In any other
//! run, no step is blamed on a rule.
//!
//! The search bisects over the run. Each probe replays it from one event with the rule enabled.
//! Random choices are keyed by their cause, so the rule is the only difference between the replay
//! and the original.

use raftworks_check::Violation;
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{Action, Rule, Setting};

use crate::scenarios::rule_examples::{example, has_same_script};

/// How long past the original violation a replay must keep the property. Enabling a rule can merely
/// delay the violation, for example when a vote has to wait for a disk write.
pub(super) const GRACE_PERIOD_US: u64 = 500_000;

/// Returns the disabled rule whose example `run` plays, if there is one. Other rules may be disabled
/// too, but the run must have followed its script up to the playhead.
pub(super) fn demonstrated_rule(run: &Run) -> Option<Rule> {
    if run.world().departure().is_some() {
        return None;
    }

    let shown = run.scenario();
    let is_shown = |mut example: Scenario| {
        example.cluster.options.rules = shown.cluster.options.rules;
        has_same_script(&example, shown)
    };
    run.latest()
        .ever_disabled_rules()
        .into_iter()
        .find(|&rule| Scenario::parse(example(rule)).is_ok_and(is_shown))
}

/// Returns the rule whose example `run` plays, and the event that breaks it. Returns `None` for any
/// other run, and if `violation` also occurs with the rule enabled.
pub(super) fn find_decisive_event(run: &Run, violation: &Violation) -> Option<(Rule, u64)> {
    let rule = demonstrated_rule(run)?;
    if !prevents(run, rule, 0, violation) {
        return None;
    }
    let event = bisect(violation.event + 1, |moment| {
        prevents(run, rule, moment, violation)
    });
    Some((rule, event))
}

/// Returns the last event index before `end` for which `is_early_enough` holds. The predicate must
/// hold at 0, and must not hold again once it has failed.
pub(super) fn bisect(end: u64, is_early_enough: impl Fn(u64) -> bool) -> u64 {
    let mut early_enough = 0;
    let mut too_late = end;
    while too_late - early_enough > 1 {
        let middle = u64::midpoint(early_enough, too_late);
        if is_early_enough(middle) {
            early_enough = middle;
        } else {
            too_late = middle;
        }
    }
    early_enough
}

/// Returns whether the violated property holds if `rule` is enabled from event index `moment`
/// onward.
fn prevents(run: &Run, rule: Rule, moment: u64, violation: &Violation) -> bool {
    let mut world = run.world_at(moment);
    let until = violation.time.after_us(GRACE_PERIOD_US);

    loop {
        // The scenario may disable the rule again.
        if !world.settings().options.rules.is_enabled(rule) {
            world.act(world.now(), Action::Switch(Setting::Rule(rule, true)));
        }
        if world
            .violations()
            .iter()
            .any(|other| other.property == violation.property)
        {
            return false;
        }

        // The property has held if the grace period is over or the run cannot continue.
        let event = world.next_event_by(until);
        if event.is_none() {
            return true;
        }
    }
}
