//! Finds the point of no return, or *decisive event*, in a run that fails because a Raft rule is
//! disabled. Re-enabling the rule just before this event prevents the failure. Re-enabling it any
//! later does not.
//!
//! The search bisects over the run. Each probe replays it from one event with the rule enabled and
//! with the same actions. Random choices are keyed by their cause, so the rule is the only
//! difference between the replay and the original.

use raftworks_sim::{Action, Rule, Run, Setting, Violation, World};

/// How long past the original violation a replay must keep the property. Enabling a rule can merely
/// delay the violation, for example when a vote has to wait for a disk write.
const GRACE_PERIOD_US: u64 = 500_000;

/// Returns the disabled rule that allowed `violation`, and the event whose outcome that rule would
/// have changed. Returns `None` if no rule was disabled or no single rule prevents the violation.
pub(super) fn find_decisive_event(run: &Run, violation: &Violation) -> Option<(Rule, u64)> {
    let disabled = run.latest().ever_disabled_rules().into_iter();
    let mut disabled = disabled.filter(|&rule| prevents(run, &[rule], 0, violation));
    let rule = disabled.next()?;
    let event = bisect(violation.event + 1, |moment| {
        prevents(run, &[rule], moment, violation)
    });
    Some((rule, event))
}

/// Returns whether other rules than `rule` were disabled, but the property is also violated with
/// all of those enabled.
pub(super) fn other_rules_are_irrelevant(run: &Run, rule: Rule, violation: &Violation) -> bool {
    let mut others = run.latest().ever_disabled_rules();
    others.retain(|other| *other != rule);
    !others.is_empty() && !prevents(run, &others, 0, violation)
}

/// Returns the last event index before `end` for which `is_early_enough` holds. The predicate must
/// hold at 0, and must not hold again once it has failed.
pub(super) fn bisect(end: u64, is_early_enough: impl Fn(u64) -> bool) -> u64 {
    let (mut early_enough, mut too_late) = (0, end);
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

/// Returns whether the violated property holds if `rules` are enabled from event index `moment`
/// onwards.
fn prevents(run: &Run, rules: &[Rule], moment: u64, violation: &Violation) -> bool {
    let mut world = run.world_at(moment);
    let until = violation.time.after_us(GRACE_PERIOD_US);
    let mut actions = run
        .actions()
        .iter()
        .filter(|recorded| recorded.number >= moment)
        .peekable();
    let is_violated = |world: &World| {
        let mut all = world.violations().iter();
        all.any(|other| other.property == violation.property)
    };
    loop {
        for &rule in rules {
            if !world.settings().options.rules.is_enabled(rule) {
                world.act(world.now(), Action::Switch(Setting::Rule(rule, true)));
            }
        }
        if is_violated(&world) {
            return false;
        }
        let next = world.next_time();
        let due = |time| next.is_none_or(|next| time < next);
        if let Some(recorded) = actions.next_if(|recorded| due(recorded.time)) {
            world.act(recorded.time, recorded.action.clone());
        } else if next.is_none_or(|next| next > until) || world.step().is_none() {
            return true;
        }
    }
}
