//! Lists the Raft invariants that logs can show, such as "each term has at most one leader". It
//! also defines the results of checking them.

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
    /// A leader's log contains every entry committed in earlier terms (§5.4).
    LeaderCompleteness,
    /// No two servers commit different entries at the same index (§5.4.3).
    CommitsAgree,
    /// On every server, last applied index ≤ commit index ≤ last log index.
    IndicesInOrder,
}

/// All invariants, in reporting order.
pub(super) const INVARIANTS: [Invariant; 8] = [
    Invariant::ElectionSafety,
    Invariant::ElectedByMajority,
    Invariant::OneVote,
    Invariant::TermMonotonic,
    Invariant::LeaderAppendOnly,
    Invariant::LeaderCompleteness,
    Invariant::CommitsAgree,
    Invariant::IndicesInOrder,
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
            Invariant::LeaderCompleteness => "Leader Completeness",
            Invariant::CommitsAgree => "Commits Agree",
            Invariant::IndicesInOrder => "Indices in Order",
        }
    }

    /// Describes the data that the logs must contain for this invariant to be checked.
    fn required_data(self) -> &'static str {
        match self {
            Invariant::ElectionSafety => "roles and terms",
            Invariant::ElectedByMajority => "an election, its voters and their votes",
            Invariant::OneVote => "votes and terms",
            Invariant::TermMonotonic => "two observations of a server's term",
            Invariant::LeaderAppendOnly => "two observations of a leader's last index",
            Invariant::LeaderCompleteness => "the terms of a new leader's entries",
            Invariant::CommitsAgree => "the term of an entry committed on two servers",
            Invariant::IndicesInOrder => "the start of a server",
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
