//! What went wrong in a run, and the fault of which that came.

use raftworks_sim::{Detail, Property, Rule};

use super::rules::FaultTexts;
use super::text::Text;
use super::{broken, detail, rule_text};

/// The texts of this file.
pub struct Broken {
    /// What is wrong, and what comes of it. A term.
    pub two_leaders: (Text<1>, &'static str),
    /// An entry.
    pub leader_lacks: (Text<1>, &'static str),
    pub disagree: (Text<1>, &'static str),
    pub committed_removed: (Text<1>, &'static str),
    /// A server.
    pub committed_early: (Text<1>, &'static str),
    /// An entry.
    pub logs_differ: (Text<1>, &'static str),
    /// A server.
    pub leader_removed: (Text<1>, &'static str),
    pub copy_missing: (Text<1>, &'static str),
    pub loses_track: (Text<1>, &'static str),
    pub old_value: (&'static str, &'static str),
    pub impossible: (&'static str, &'static str),
    pub twice: (&'static str, &'static str),
    /// A rule, as a sentence.
    pub prevents: Text<1>,
    /// Whether a sentence after a colon begins with a capital letter.
    pub colon_capital: bool,
    /// A section.
    pub says_no: Text<1>,
    pub raft_says_no: Text<1>,
    /// What an attacker sent.
    pub believed: &'static str,
    /// The server that lied, and signed both.
    pub proven: Text<1>,
    /// A property.
    pub is_violated: Text<1>,
    /// In its place when nothing is violated, and nothing gets on.
    pub stands_still: &'static str,
    /// A server, a term.
    pub leads_too: Text<2>,
    /// A server, an entry.
    pub applies_other: Text<2>,
    /// An entry.
    pub applies_again: Text<1>,
    /// The last step where nothing gets on.
    pub stays_so: &'static str,
    /// What stands beside a server in the picture.
    pub leader: &'static str,
    /// An entry.
    pub lacks: Text<1>,
    pub other_entry: Text<1>,
    /// What stands on an arrow.
    pub a_vote: &'static str,
    pub another_vote: &'static str,
    /// What a server does where a rule is missing.
    pub faults: FaultTexts,
}

/// The texts of the room in which rules are taken away.
pub struct BreakIt {
    pub invitation: &'static str,
    pub what_happens: &'static str,
    pub find: &'static str,
    pub none: &'static str,
    /// In place of a title, where the reader's own cluster fails.
    pub your_own: &'static str,
    pub put_back: &'static str,
    /// What is said while the same happens with the rule.
    pub holds: &'static str,
    pub holds_more: &'static str,
    pub take_again: &'static str,
    pub all_rules: &'static str,
    pub back_to_the_course: &'static str,
    pub in_your_cluster: &'static str,
    pub another_way: &'static str,
    /// How many times.
    pub searching: Text<1>,
    pub not_found: &'static str,
}

/// What is wrong, and what comes of it.
pub fn failure(seen: &Detail) -> (String, &'static str) {
    let words = broken();
    let with = |(text, then): &(Text<1>, &'static str), gap: &dyn std::fmt::Display| {
        (text.with([gap]), *then)
    };
    match seen {
        Detail::TwoLeaders { term, .. } => with(&words.two_leaders, term),
        Detail::LeaderLacks { index, .. } => with(&words.leader_lacks, index),
        Detail::AppliedDifferently { index, .. }
        | Detail::StatesDiffer { index, .. }
        | Detail::CommittedTwice { index, .. } => with(&words.disagree, index),
        Detail::CommittedRemoved { index, .. } | Detail::GivenUp { first: index, .. } => {
            with(&words.committed_removed, index)
        }
        Detail::CommitUnjustified { server, .. } => with(&words.committed_early, server),
        Detail::LogsDiffer { index, .. } => with(&words.logs_differ, index),
        Detail::LeaderRemoved { leader, .. } => with(&words.leader_removed, leader),
        Detail::AckUntrue { server, .. } => with(&words.copy_missing, server),
        Detail::MatchUntrue { follower, .. } => with(&words.copy_missing, follower),
        Detail::MatchWentBack { follower, .. } | Detail::NextOutOfRange { follower, .. } => {
            with(&words.loses_track, follower)
        }
        Detail::StaleRead { .. } => (words.old_value.0.to_owned(), words.old_value.1),
        Detail::WrongAnswer { .. } | Detail::NoOrder { .. } => {
            (words.impossible.0.to_owned(), words.impossible.1)
        }
        Detail::ChangedTwice { .. } => (words.twice.0.to_owned(), words.twice.1),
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
    let words = broken();
    let asks = rule_text(rule).sentence;
    let mut letters = asks.chars();
    let after_colon = match letters.next() {
        Some(first) if !words.colon_capital => {
            first.to_ascii_lowercase().to_string() + letters.as_str()
        }
        _ => asks.to_owned(),
    };
    words.prevents.with([&after_colon])
}

/// That the rule would have said no.
pub fn rule_says_no(rule: Rule) -> String {
    broken().says_no.with([&rule_text(rule).section])
}

/// That Raft would have said no, which has this property.
pub fn raft_says_no(property: Property) -> String {
    broken().raft_says_no.with([&property.source()])
}
