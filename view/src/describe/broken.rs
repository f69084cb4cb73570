//! What went wrong in a run, and the fault of which that came.

use raftworks_sim::{Property, Rule, ViolationDetail};

use super::{detail, rule_text};
use crate::t;

/// What is wrong, and what comes of it.
pub fn failure(seen: &ViolationDetail) -> (String, &'static str) {
    match seen {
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
            t!("counterexample-old-value").to_owned(),
            t!("counterexample-old-value.consequence"),
        ),
        ViolationDetail::WrongResponse { .. } | ViolationDetail::NotLinearizable { .. } => (
            t!("counterexample-impossible").to_owned(),
            t!("counterexample-impossible.consequence"),
        ),
        ViolationDetail::AppliedTwice { .. } => (
            t!("counterexample-twice").to_owned(),
            t!("counterexample-twice.consequence"),
        ),
        other => (sentence(&detail(other)), ""),
    }
}

/// What was seen, as a sentence of its own.
pub fn sentence(seen: &str) -> String {
    let mut letters = seen.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).chain(['.']).collect()
}

/// That this rule prevents it.
pub fn prevents(rule: Rule) -> String {
    let rule = rule_text(rule).sentence;
    let mut lowercase_rule = rule.to_owned();
    if let Some(first) = lowercase_rule.get_mut(..1) {
        first.make_ascii_lowercase();
    }
    t!("counterexample-prevents", rule, lowercase_rule)
}

/// That the rule would have said no.
pub fn rule_says_no(rule: Rule) -> String {
    t!(
        "counterexample-rule-forbids",
        section = rule_text(rule).section
    )
}

/// That Raft would have said no, which has this property.
pub fn raft_says_no(property: Property) -> String {
    t!("counterexample-raft-forbids", property = property.source())
}
