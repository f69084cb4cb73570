//! Text that explains a counterexample: a run that fails because one of Raft's rules was disabled.
//! The text says what went wrong, such as two leaders in one term, and how the rule would have
//! prevented it.

use raftworks_sim::{Property, Rule, ViolationDetail};

use crate::describe::{detail, rule_text};
use crate::t;

/// Returns the headline for a violation and a sentence about its consequence, which may be empty.
pub(super) fn failure_text(violation: &ViolationDetail) -> (String, &'static str) {
    match violation {
        ViolationDetail::TwoLeaders { term, .. } => (
            t!("counterexample-two-leaders", term),
            t!("counterexample-two-leaders.consequence"),
        ),
        ViolationDetail::LeaderLacks { index, .. } => (
            t!("counterexample-leader-lacks", index),
            t!("counterexample-leader-lacks.consequence"),
        ),
        ViolationDetail::AppliedDifferently { index, .. }
        | ViolationDetail::StatesDiffer { index, .. }
        | ViolationDetail::CommittedTwice { index, .. } => (
            t!("counterexample-disagree", index),
            t!("counterexample-disagree.consequence"),
        ),
        ViolationDetail::CommittedRemoved { index, .. }
        | ViolationDetail::LostByForcedReconfiguration { first: index, .. } => (
            t!("counterexample-committed-removed", index),
            t!("counterexample-committed-removed.consequence"),
        ),
        ViolationDetail::CommitUnjustified { server, .. } => (
            t!("counterexample-committed-early", server),
            t!("counterexample-committed-early.consequence"),
        ),
        ViolationDetail::LogsDiffer { index, .. } => (
            t!("counterexample-logs-differ", index),
            t!("counterexample-logs-differ.consequence"),
        ),
        ViolationDetail::LeaderRemoved { leader, .. } => (
            t!("counterexample-leader-removed", leader),
            t!("counterexample-leader-removed.consequence"),
        ),
        ViolationDetail::FalseAck { server, .. } => (
            t!("counterexample-copy-missing", follower = server),
            t!("counterexample-copy-missing.consequence"),
        ),
        ViolationDetail::MatchUnacknowledged { follower, .. } => (
            t!("counterexample-copy-missing", follower),
            t!("counterexample-copy-missing.consequence"),
        ),
        ViolationDetail::MatchDecreased { follower, .. }
        | ViolationDetail::NextOutOfRange { follower, .. } => (
            t!("counterexample-loses-track", follower),
            t!("counterexample-loses-track.consequence"),
        ),
        ViolationDetail::StaleRead { .. } => (
            t!("counterexample-stale-read").to_owned(),
            t!("counterexample-stale-read.consequence"),
        ),
        ViolationDetail::WrongResponse { .. } | ViolationDetail::NotLinearizable { .. } => (
            t!("counterexample-impossible").to_owned(),
            t!("counterexample-impossible.consequence"),
        ),
        ViolationDetail::AppliedTwice { .. } => (
            t!("counterexample-twice").to_owned(),
            t!("counterexample-twice.consequence"),
        ),
        other => (to_sentence(&detail(other)), ""),
    }
}

/// Turns a phrase into a sentence by capitalizing it and appending a period.
pub(super) fn to_sentence(phrase: &str) -> String {
    let mut chars = phrase.chars();
    let first = chars.next().into_iter().flat_map(char::to_uppercase);
    first.chain(chars).chain(['.']).collect()
}

/// Returns the sentence stating that `rule` prevents the failure.
pub(super) fn prevention_text(rule: Rule) -> String {
    let rule = rule_text(rule).sentence;
    let mut lowercase_rule = rule.to_owned();
    if let Some(first) = lowercase_rule.get_mut(..1) {
        first.make_ascii_lowercase();
    }
    t!("counterexample-prevents", rule, lowercase_rule)
}

/// Returns the note that `rule` forbids the decisive step, citing the rule's section.
pub(super) fn rule_objection(rule: Rule) -> String {
    t!(
        "counterexample-rule-forbids",
        section = rule_text(rule).section
    )
}

/// Returns the note that Raft forbids the decisive step, citing the source of `property`.
pub(super) fn property_objection(property: Property) -> String {
    t!("counterexample-raft-forbids", property = property.source())
}
