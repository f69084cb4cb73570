//! What is said of a whole run.

use raftworks_sim::check::liveness::Demand;
use raftworks_sim::{Outcome, Told};

use crate::verdicts::{Heard, KeyOrder, Linear, Recovery, RecoveryEnd};

use super::text::Text;
use super::{missing, servers, span, time, verdicts};

/// The texts of this file.
pub struct Verdicts {
    pub title: &'static str,
    pub linearizability: &'static str,
    pub recovery: &'static str,
    pub recovery_hint: &'static str,
    pub settle: &'static str,
    pub coverage: &'static str,
    pub coverage_hint: &'static str,
    pub never: Text<1>,
    pub done: &'static str,
    pub nothing: &'static str,
    pub not_set: Text<1>,
    pub done_long_ago: &'static str,
    pub by_log: Text<1>,
    pub by_search: Text<1>,
    pub not_linear: &'static str,
    pub unknown_linear: &'static str,
    pub asked: Text<2>,
    pub answered: Text<3>,
    pub unanswered: Text<2>,
    pub order: Text<3>,
    pub stuck: Text<2>,
    pub stuck_by: Text<3>,
    pub recovered: Text<1>,
    pub missing: Text<2>,
    pub not_promised: Text<1>,
    pub no_core: &'static str,
    pub unknown_recovery: Text<1>,
    pub demands: Demands,
    pub met: Text<2>,
    pub late: Text<1>,
    pub event: Text<1>,
    pub exercised_messages: &'static str,
    pub exercised_decisions: &'static str,
    pub exercised_roles: &'static str,
    pub exercised_actions: &'static str,
    pub exercised_events: &'static str,
    pub exercised_effects: &'static str,
    pub exercised_properties: &'static str,
    pub exercised_dangers: &'static str,
    pub exercised: Text<3>,
}

/// What came to an operation, as its client was told.
pub fn outcome(outcome: &Outcome) -> String {
    let words = verdicts();
    let or_nothing = |value: &Option<std::sync::Arc<str>>| match value {
        Some(value) => value.to_string(),
        None => words.nothing.to_owned(),
    };
    match outcome {
        Outcome::Done => words.done.to_owned(),
        Outcome::Value { value } => or_nothing(value),
        Outcome::Unequal { current } => words.not_set.with([&or_nothing(current)]),
        Outcome::Forgotten => words.done_long_ago.to_owned(),
    }
}

/// Whether clients could tell that something is wrong.
pub fn linear(view: &Linear) -> String {
    let words = verdicts();
    match view.told {
        Told::Linearizable if view.keys.is_empty() => words.by_log.with([&view.operations]),
        Told::Linearizable => words.by_search.with([&view.operations]),
        Told::NotLinearizable => words.not_linear.to_owned(),
        Told::Unknown => words.unknown_linear.to_owned(),
    }
}

/// An operation, as its client would tell it.
fn heard(operation: &Heard) -> String {
    let (words, client, invocation) = (verdicts(), &operation.client, &operation.invocation);
    match &operation.answer {
        Some(answer) if answer == words.done => words.asked.with([client, invocation]),
        Some(answer) => words.answered.with([client, invocation, answer]),
        None => words.unanswered.with([client, invocation]),
    }
}

/// What a search found about a key.
pub fn key_order(view: &KeyOrder) -> String {
    let words = verdicts();
    let order: Vec<String> = view.order.iter().map(heard).collect();
    let dots = if view.before > 0 { "… " } else { "" };
    let tried = words.order.with([
        &view.key,
        &view.steps,
        &format!("{dots}{}", order.join("; ")),
    ]);
    let Some(stuck) = &view.stuck else {
        return tried;
    };
    let (what, when) = (heard(stuck), time(stuck.from_us));
    tried
        + &match &view.conflict {
            Some(conflict) => words.stuck_by.with([&what, &when, &heard(conflict)]),
            None => words.stuck.with([&what, &when]),
        }
}

/// Whether a healed core recovered.
pub fn recovery(view: &Recovery) -> String {
    let (words, core) = (verdicts(), servers(&view.core));
    match &view.end {
        RecoveryEnd::Recovered => words.recovered.with([&core]),
        RecoveryEnd::Missing(what) => words.missing.with([&core, &missing(what)]),
        RecoveryEnd::NotPromised => words.not_promised.with([&core]),
        RecoveryEnd::NoCore => words.no_core.to_owned(),
        RecoveryEnd::Unknown => words.unknown_recovery.with([&core]),
    }
}

texts_of! { Demands(&'static str) for Demand {
    leader: Demand::Leader,
    stable_leader: Demand::StableLeader,
    answers: Demand::Answers,
    convergence: Demand::Convergence,
    leaves_joint: Demand::LeavesJoint,
} }

/// What is demanded of a healed core.
pub fn demand(demand: Demand) -> &'static str {
    verdicts().demands.of(demand)
}

/// When a demand was met, and by when it had to be.
pub fn demanded(bound_us: u64, took_us: Option<u64>) -> String {
    match took_us {
        Some(took) => verdicts().met.with([&span(took), &span(bound_us)]),
        None => verdicts().late.with([&span(bound_us)]),
    }
}

/// Goes to an event.
pub fn to_event(event: u64) -> String {
    verdicts().event.with([&event])
}

/// How many of all things of a kind a run exercised.
pub fn exercised(group: &str, seen: usize, all: usize) -> String {
    let words = verdicts();
    let name = match group {
        "message" => words.exercised_messages,
        "decision" => words.exercised_decisions,
        "role" => words.exercised_roles,
        "action" => words.exercised_actions,
        "event" => words.exercised_events,
        "effect" => words.exercised_effects,
        "property" => words.exercised_properties,
        "danger" => words.exercised_dangers,
        other => other,
    };
    words.exercised.with([&name, &seen, &all])
}
