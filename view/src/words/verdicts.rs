//! What is said of a whole run.

use raftworks_sim::check::liveness::Demand;
use raftworks_sim::{Outcome, Told};

use crate::verdicts::{Heard, KeyOrder, Linear, Recovery, RecoveryEnd};

use super::{missing, servers};
use crate::i18n::{span, time};
use crate::t;

/// What came to an operation, as its client was told.
pub fn outcome(outcome: &Outcome) -> String {
    let or_nothing = |value: &Option<std::sync::Arc<str>>| match value {
        Some(value) => value.to_string(),
        None => t!("verdict-nothing").to_owned(),
    };
    match outcome {
        Outcome::Done => t!("verdict-done").to_owned(),
        Outcome::Value { value } => or_nothing(value),
        Outcome::Unequal { current } => t!("verdict-not-set", value = or_nothing(current)),
        Outcome::Forgotten => t!("verdict-done-long-ago").to_owned(),
    }
}

/// Whether clients could tell that something is wrong.
pub fn linear(view: &Linear) -> String {
    match view.told {
        Told::Linearizable if view.keys.is_empty() => {
            t!("verdict-by-log", operations = view.operations)
        }
        Told::Linearizable => t!("verdict-by-search", operations = view.operations),
        Told::NotLinearizable => t!("verdict-not-linear").to_owned(),
        Told::Unknown => t!("verdict-unknown-linear").to_owned(),
    }
}

/// An operation, as its client would tell it.
fn heard(operation: &Heard) -> String {
    let (client, invocation) = (&operation.client, &operation.invocation);
    match &operation.answer {
        Some(answer) if answer == t!("verdict-done") => t!("verdict-asked", client, invocation),
        Some(answer) => t!("verdict-answered", client, invocation, answer),
        None => t!("verdict-unanswered", client, invocation),
    }
}

/// What a search found about a key.
pub fn key_order(view: &KeyOrder) -> String {
    let order: Vec<String> = view.order.iter().map(heard).collect();
    let dots = if view.before > 0 { "… " } else { "" };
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
pub fn recovery(view: &Recovery) -> String {
    let core = servers(&view.core);
    match &view.end {
        RecoveryEnd::Recovered => t!("verdict-recovered", core),
        RecoveryEnd::Missing(what) => t!("verdict-missing", core, missing = missing(what)),
        RecoveryEnd::NotPromised => t!("verdict-not-promised", core),
        RecoveryEnd::NoCore => t!("verdict-no-core").to_owned(),
        RecoveryEnd::Unknown => t!("verdict-unknown-recovery", core),
    }
}

/// What is demanded of a healed core.
pub fn demand(demand: Demand) -> &'static str {
    match demand {
        Demand::Leader => t!("verdict-liveness-leader"),
        Demand::StableLeader => t!("verdict-liveness-stable-leader"),
        Demand::Answers => t!("verdict-liveness-answers"),
        Demand::Convergence => t!("verdict-liveness-convergence"),
        Demand::LeavesJoint => t!("verdict-liveness-leaves-joint"),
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
