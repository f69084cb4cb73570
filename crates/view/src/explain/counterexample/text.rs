//! Text that explains a counterexample: a run that fails because one of Raft's rules was disabled.
//! The text says what went wrong, such as two leaders in one term, and which step broke the rule.

use std::fmt::Display;

use raftworks_check::{Property, ViolationDetail};
use raftworks_sim::Rule;

use crate::describe::{self, rule_text};
use crate::server_names::named;
use crate::t;

/// Returns the headline for a violation.
pub(super) fn headline(violation: &ViolationDetail) -> String {
    match violation {
        ViolationDetail::TwoLeaders { term, .. } => t!("counterexample-two-leaders", term),
        ViolationDetail::LeaderLacks { index, .. } => t!("counterexample-leader-lacks", index),
        ViolationDetail::AppliedDifferently { index, .. } => {
            t!("counterexample-two-applied", index)
        }
        ViolationDetail::CommittedTwice { index, .. } => t!("counterexample-disagree", index),
        ViolationDetail::CommittedRemoved { index, .. }
        | ViolationDetail::LostByForcedReconfiguration { first: index, .. } => {
            t!("counterexample-committed-removed", index)
        }
        ViolationDetail::CommitUnjustified { server, .. } => {
            t!("counterexample-committed-early", server)
        }
        ViolationDetail::LogsDiffer { .. } => t!("counterexample-logs-differ").to_owned(),
        ViolationDetail::LeaderRemoved { leader, .. } => {
            t!("counterexample-leader-removed", leader)
        }
        ViolationDetail::FalseAck { server, .. } => {
            t!("counterexample-copy-missing", follower = server)
        }
        ViolationDetail::MatchUnacknowledged { follower, .. } => {
            t!("counterexample-copy-missing", follower)
        }
        ViolationDetail::MatchDecreased { follower, .. }
        | ViolationDetail::NextOutOfRange { follower, .. } => {
            t!("counterexample-loses-track", follower)
        }
        ViolationDetail::StaleRead { .. } => t!("counterexample-stale-read").to_owned(),
        ViolationDetail::WrongResponse { .. } | ViolationDetail::NotLinearizable { .. } => {
            t!("counterexample-impossible").to_owned()
        }
        ViolationDetail::AppliedTwice { .. } => t!("counterexample-twice").to_owned(),
        other => to_sentence(&other),
    }
}

/// Turns a phrase into a sentence by capitalizing it and appending a period.
pub(super) fn to_sentence(phrase: &dyn Display) -> String {
    describe::capitalize(&named(phrase)) + "."
}

/// Returns the sentence that states the disabled `rule`.
pub(super) fn disabled_rule_text(rule: Rule) -> String {
    let mut lowercase_rule = rule_text(rule).sentence.to_owned();
    if let Some(first) = lowercase_rule.get_mut(..1) {
        first.make_ascii_lowercase();
    }
    t!("counterexample-disabled-rule", lowercase_rule)
}

/// Returns the note that `rule` forbids the decisive step, citing the rule's section.
pub(super) fn rule_objection(rule: Rule) -> String {
    t!(
        "counterexample-rule-forbids",
        section = rule_text(rule).section
    )
}

/// Returns the note that `property` no longer holds after the decisive step. The step itself may be
/// legal, such as an election among servers whose disks were wiped.
pub(super) fn property_objection(property: Property) -> String {
    t!(
        "counterexample-no-longer-holds",
        property = property.name(),
        source = property.source()
    )
}
