//! What is said of a whole run.

use raftworks_sim::check::liveness::LivenessRequirement;
use raftworks_sim::{CommandResult, LinearizabilityResult};

use crate::panels::run_checks::{KeyLinearization, LinearizabilityView, ObservedOperation, RecoveryOutcome, RecoveryView};

use super::{missing, servers};
use crate::i18n::{span, time};
use crate::t;

/// What came to an operation, as its client was told.
pub fn outcome(outcome: &CommandResult) -> String {
    let or_nothing = |value: &Option<std::sync::Arc<str>>| match value {
        Some(value) => value.to_string(),
        None => t!("verdict-nothing").to_owned(),
    };
    match outcome {
        CommandResult::Done => t!("verdict-done").to_owned(),
        CommandResult::Value { value } => or_nothing(value),
        CommandResult::Mismatch { current } => t!("verdict-not-set", value = or_nothing(current)),
        CommandResult::Expired => t!("verdict-done-long-ago").to_owned(),
    }
}

/// Whether clients could tell that something is wrong.
pub fn linear(view: &LinearizabilityView) -> String {
    match view.result {
        LinearizabilityResult::Linearizable if view.keys.is_empty() => {
            t!("verdict-by-log", operations = view.operations)
        }
        LinearizabilityResult::Linearizable => {
            t!("verdict-by-search", operations = view.operations)
        }
        LinearizabilityResult::NotLinearizable => t!("verdict-not-linear").to_owned(),
        LinearizabilityResult::Unknown => t!("verdict-unknown-linear").to_owned(),
    }
}

/// An operation, as its client would tell it.
fn heard(operation: &ObservedOperation) -> String {
    let (client, invocation) = (&operation.client, &operation.invocation);
    match &operation.response {
        Some(answer) if answer == t!("verdict-done") => t!("verdict-asked", client, invocation),
        Some(answer) => t!("verdict-answered", client, invocation, answer),
        None => t!("verdict-unanswered", client, invocation),
    }
}

/// What a search found about a key.
pub fn key_order(view: &KeyLinearization) -> String {
    let order: Vec<String> = view.order.iter().map(heard).collect();
    let dots = if view.omitted > 0 { "… " } else { "" };
    let tried = t!(
        "verdict-order",
        key = view.key,
        steps = view.steps,
        order = format!("{dots}{}", order.join("; "))
    );
    let Some(stuck) = &view.stuck else {
        return tried;
    };
    let (what, when) = (heard(stuck), time(stuck.from_us));
    tried
        + &match &view.conflict {
            Some(conflict) => t!(
                "verdict-stuck-by",
                operation = what,
                time = when,
                conflict = heard(conflict)
            ),
            None => t!("verdict-stuck", operation = what, time = when),
        }
}

/// Whether a healed core recovered.
pub fn recovery(view: &RecoveryView) -> String {
    let core = servers(&view.healed);
    match &view.end {
        RecoveryOutcome::Recovered => t!("verdict-recovered", core),
        RecoveryOutcome::Failed(what) => t!("verdict-missing", core, missing = missing(what)),
        RecoveryOutcome::NotGuaranteed => t!("verdict-not-promised", core),
        RecoveryOutcome::NoQuorum => t!("verdict-no-core").to_owned(),
        RecoveryOutcome::Unknown => t!("verdict-unknown-recovery", core),
    }
}

/// What is demanded of a healed core.
pub fn demand(demand: LivenessRequirement) -> &'static str {
    match demand {
        LivenessRequirement::Leader => t!("verdict-liveness-leader"),
        LivenessRequirement::StableLeader => t!("verdict-liveness-stable-leader"),
        LivenessRequirement::Responses => t!("verdict-liveness-answers"),
        LivenessRequirement::Convergence => t!("verdict-liveness-convergence"),
        LivenessRequirement::LeavesJoint => t!("verdict-liveness-leaves-joint"),
    }
}

/// When a demand was met, and by when it had to be.
pub fn demanded(bound_us: u64, took_us: Option<u64>) -> String {
    match took_us {
        Some(took) => t!("verdict-met", duration = span(took), bound = span(bound_us)),
        None => t!("verdict-late", duration = span(bound_us)),
    }
}

/// Goes to an event.
pub fn to_event(event: u64) -> String {
    t!("verdict-event", event)
}

/// How many of all things of a kind a run exercised.
pub fn exercised(group: &str, seen: usize, all: usize) -> String {
    let name = match group {
        "message" => t!("verdict-exercised-messages"),
        "decision" => t!("verdict-exercised-decisions"),
        "role" => t!("verdict-exercised-roles"),
        "action" => t!("verdict-exercised-actions"),
        "event" => t!("verdict-exercised-events"),
        "effect" => t!("verdict-exercised-effects"),
        "property" => t!("verdict-exercised-properties"),
        "danger" => t!("verdict-exercised-dangers"),
        other => other,
    };
    t!("verdict-exercised", name, seen, total = all)
}
