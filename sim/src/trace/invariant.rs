//! Lists the Raft invariants that can be checked on a trace (a recorded execution of a cluster),
//! such as "each term has at most one leader". It also defines the results of such a check.

use std::fmt;

use super::violation_details::{MissingData, ViolationEvidence};

/// A Raft safety invariant that can be checked from observations alone.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Invariant {
    /// Each term has at most one leader (§5.2).
    ElectionSafety,
    /// Every leader received votes from a majority of the voters (§5.2).
    ElectedByMajority,
    /// A server votes for at most one candidate per term, even across restarts (§5.2).
    OneVote,
    /// A running server's term never decreases (§5.1).
    TermMonotonic,
    /// A leader never removes entries from its own log (§5.3).
    LeaderAppendOnly,
    /// If two logs contain an entry with the same index and term, they agree on all preceding
    /// entries (§5.3).
    LogMatching,
    /// A leader's log contains every entry committed in earlier terms (§5.4).
    LeaderCompleteness,
    /// Every entry that a leader commits is stored on a majority of the voters (§5.3).
    CommittedByMajority,
    /// No two servers commit different entries at the same index (§5.4.3).
    CommitsAgree,
    /// A running server's commit index never decreases.
    CommitIndexMonotonic,
    /// On every server, last applied index ≤ commit index ≤ last log index, and the last applied
    /// index never decreases.
    IndicesInOrder,
    /// No two servers apply different entries at the same index (§5.4.3).
    StateMachineSafety,
}

/// All invariants, in reporting order.
pub const INVARIANTS: [Invariant; 12] = [
    Invariant::ElectionSafety,
    Invariant::ElectedByMajority,
    Invariant::OneVote,
    Invariant::TermMonotonic,
    Invariant::LeaderAppendOnly,
    Invariant::LogMatching,
    Invariant::LeaderCompleteness,
    Invariant::CommittedByMajority,
    Invariant::CommitsAgree,
    Invariant::CommitIndexMonotonic,
    Invariant::IndicesInOrder,
    Invariant::StateMachineSafety,
];

impl Invariant {
    /// Returns the display name, taken from the Raft paper where it has one.
    pub fn name(self) -> &'static str {
        match self {
            Invariant::ElectionSafety => "Election Safety",
            Invariant::ElectedByMajority => "Elected by a Majority",
            Invariant::OneVote => "One Vote per Term",
            Invariant::TermMonotonic => "Terms Never Decrease",
            Invariant::LeaderAppendOnly => "Leader Append-Only",
            Invariant::LogMatching => "Log Matching",
            Invariant::LeaderCompleteness => "Leader Completeness",
            Invariant::CommittedByMajority => "Committed by a Majority",
            Invariant::CommitsAgree => "Commits Agree",
            Invariant::CommitIndexMonotonic => "Commit Index Never Decreases",
            Invariant::IndicesInOrder => "Indices in Order",
            Invariant::StateMachineSafety => "State Machine Safety",
        }
    }

    /// Describes the data that a trace must contain for this invariant to be checked.
    pub fn required_data(self) -> &'static str {
        match self {
            Invariant::ElectionSafety => "roles and terms",
            Invariant::ElectedByMajority => "the complete voting history of every voter",
            Invariant::OneVote => "votes and terms",
            Invariant::TermMonotonic => "two observations of a server's term",
            Invariant::LeaderAppendOnly => "two observations of a leader's log or last index",
            Invariant::LogMatching => "the terms of consecutive entries",
            Invariant::LeaderCompleteness => {
                "the terms of committed entries and the logs of later leaders"
            }
            Invariant::CommittedByMajority => {
                "a leader's commit index and the complete log history of every voter"
            }
            Invariant::CommitsAgree => "the term of an entry committed on two servers",
            Invariant::CommitIndexMonotonic => "two observations of a server's commit index",
            Invariant::IndicesInOrder => {
                "a commit index and either a last log index or a last applied index"
            }
            Invariant::StateMachineSafety => "the entries applied by two servers",
        }
    }
}

/// The verdict on one invariant.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum InvariantStatus {
    /// The invariant held at every check.
    Held {
        /// Number of checks.
        checks: u64,
    },
    /// The invariant was violated.
    Violated {
        /// The first few violations.
        violations: Vec<TraceViolation>,
    },
    /// The trace has too little information to check the invariant.
    NotChecked,
}

/// A violation of an invariant in a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceViolation {
    /// The line number that was passed with the observation.
    pub line: u64,
    /// The line of the earlier observation that this one contradicts, if it names another leader
    /// or another vote.
    pub conflicting_line: Option<u64>,
    /// The observed facts that show the violation.
    pub detail: ViolationEvidence,
}

/// The result of checking one invariant against a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InvariantResult {
    /// The invariant that was checked.
    pub invariant: Invariant,
    /// Whether it held, was violated or could not be checked.
    pub verdict: InvariantStatus,
    /// Checks that were inconclusive, if any.
    pub inconclusive: Option<Inconclusive>,
}

/// Summary of the checks for which the trace had too little information.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Inconclusive {
    /// Number of inconclusive checks.
    pub count: u64,
    /// Line number of the first one.
    pub line: u64,
    /// The information that was missing there.
    pub missing: MissingData,
}

impl InvariantResult {
    /// Describes the result, with one more line for each violation. `position` formats a line
    /// number.
    pub fn describe(&self, position: impl Fn(u64) -> String) -> String {
        let verdict = match &self.verdict {
            InvariantStatus::Held { checks: 1 } => "passed (1 check)".to_owned(),
            InvariantStatus::Held { checks } => format!("passed ({checks} checks)"),
            InvariantStatus::Violated { .. } => "violated".to_owned(),
            InvariantStatus::NotChecked if self.inconclusive.is_some() => "not checked".to_owned(),
            InvariantStatus::NotChecked => {
                format!("not checked (needs {})", self.invariant.required_data())
            }
        };
        let mut lines = vec![format!("{}: {verdict}", self.invariant.name())];
        for violation in self.violations() {
            let (line, detail) = (position(violation.line), &violation.detail);
            lines.push(format!("{line}: {detail}"));
            let other = violation.conflicting_line.map(&position);
            lines.extend(other.map(|other| format!("    conflicts with {other}")));
        }
        if let Some(inconclusive) = &self.inconclusive {
            let (line, missing) = (position(inconclusive.line), &inconclusive.missing);
            lines.push(match inconclusive.count {
                1 => format!("{line}: inconclusive: {missing}"),
                count => format!("{line}: inconclusive: {missing} (first of {count} occurrences)"),
            });
        }
        lines.join("\n    ")
    }

    /// Returns the first few violations.
    pub fn violations(&self) -> &[TraceViolation] {
        match &self.verdict {
            InvariantStatus::Violated { violations } => violations,
            _ => &[],
        }
    }
}

impl fmt::Display for InvariantResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe(|line| format!("line {line}")))
    }
}
