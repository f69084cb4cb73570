//! The invariants that can be checked on a trace, and the results of checking them.

use std::fmt;

use super::evidence::{Evidence, Missing};

/// A Raft safety invariant that can be checked from observations alone.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Claim {
    /// Each term has at most one leader (§5.2).
    ElectionSafety,
    /// Every leader received votes from a majority of the voters (§5.2).
    ElectedByMajority,
    /// A server votes for at most one candidate per term, even across restarts (§5.2).
    OneVote,
    /// A running server's term never decreases (§5.1).
    TermsGrow,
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
    CommitGrows,
    /// On every server, last applied index ≤ commit index ≤ last log index, and the last applied
    /// index never decreases.
    IndicesInOrder,
    /// No two servers apply different entries at the same index (§5.4.3).
    StateMachineSafety,
}

/// All invariants, in reporting order.
pub const CLAIMS: [Claim; 12] = [
    Claim::ElectionSafety,
    Claim::ElectedByMajority,
    Claim::OneVote,
    Claim::TermsGrow,
    Claim::LeaderAppendOnly,
    Claim::LogMatching,
    Claim::LeaderCompleteness,
    Claim::CommittedByMajority,
    Claim::CommitsAgree,
    Claim::CommitGrows,
    Claim::IndicesInOrder,
    Claim::StateMachineSafety,
];

impl Claim {
    /// Returns the display name, taken from the Raft paper where it has one.
    pub fn name(self) -> &'static str {
        match self {
            Claim::ElectionSafety => "Election Safety",
            Claim::ElectedByMajority => "Elected by a Majority",
            Claim::OneVote => "One Vote per Term",
            Claim::TermsGrow => "Terms Never Decrease",
            Claim::LeaderAppendOnly => "Leader Append-Only",
            Claim::LogMatching => "Log Matching",
            Claim::LeaderCompleteness => "Leader Completeness",
            Claim::CommittedByMajority => "Committed by a Majority",
            Claim::CommitsAgree => "Commits Agree",
            Claim::CommitGrows => "Commit Index Never Decreases",
            Claim::IndicesInOrder => "Indices in Order",
            Claim::StateMachineSafety => "State Machine Safety",
        }
    }

    /// Describes the data that a trace must contain for this invariant to be checked.
    pub fn needs(self) -> &'static str {
        match self {
            Claim::ElectionSafety => "roles and terms",
            Claim::ElectedByMajority => "every voter's votes since it started",
            Claim::OneVote => "votes and terms",
            Claim::TermsGrow => "two observations of a server's term",
            Claim::LeaderAppendOnly => "two observations of a leader's log or last index",
            Claim::LogMatching => "the terms of consecutive entries",
            Claim::LeaderCompleteness => {
                "the terms of committed entries and the logs of later leaders"
            }
            Claim::CommittedByMajority => {
                "a leader's commit index and every voter's log since it started"
            }
            Claim::CommitsAgree => "the term of an entry committed on two servers",
            Claim::CommitGrows => "two observations of a server's commit index",
            Claim::IndicesInOrder => "a commit index with a last index or last applied index",
            Claim::StateMachineSafety => "the entries applied by two servers",
        }
    }
}

/// The verdict on one invariant.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// The invariant held at every check.
    Held {
        /// Number of checks.
        looks: u64,
    },
    /// The invariant was violated.
    Violated {
        /// The first few violations.
        breaches: Vec<Breach>,
    },
    /// The trace has too little information to check the invariant.
    NotJudged,
}

/// A violation of an invariant in a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Breach {
    /// The line number that was passed with the observation.
    pub line: u64,
    /// The observed facts that show the violation.
    pub detail: Evidence,
}

/// The result of checking one invariant against a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Judgement {
    /// The invariant that was checked.
    pub claim: Claim,
    /// Whether it held, was violated or could not be checked.
    pub verdict: Verdict,
    /// Checks that were inconclusive, if any.
    pub untold: Option<Untold>,
}

/// Summary of the checks for which the trace had too little information.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Untold {
    /// Number of inconclusive checks.
    pub times: u64,
    /// Line number of the first one.
    pub line: u64,
    /// The information that was missing there.
    pub missing: Missing,
}

impl fmt::Display for Judgement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self.claim.name();
        match &self.verdict {
            Verdict::Held { looks: 1 } => write!(f, "{name}: passed (1 check)"),
            Verdict::Held { looks } => write!(f, "{name}: passed ({looks} checks)"),
            Verdict::Violated { breaches } => {
                write!(f, "{name}: violated")?;
                let mut breaches = breaches.iter();
                breaches.try_for_each(|b| write!(f, "\n    line {}: {}", b.line, b.detail))
            }
            Verdict::NotJudged if self.untold.is_some() => write!(f, "{name}: not checked"),
            Verdict::NotJudged => {
                let needs = self.claim.needs();
                write!(f, "{name}: not checked (needs {needs})")
            }
        }?;
        let Some(untold) = &self.untold else {
            return Ok(());
        };
        let Untold {
            times,
            line,
            missing,
        } = untold;
        write!(f, "\n    line {line}: inconclusive: {missing}")?;
        match times {
            1 => Ok(()),
            _ => write!(f, " (first of {times} occurrences)"),
        }
    }
}
