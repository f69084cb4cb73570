//! What is claimed of a run, and what becomes of a claim.

use std::fmt;

use super::evidence::{Evidence, Missing};

/// What is claimed of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Claim {
    /// At most one server ever leads a term (§5.2).
    ElectionSafety,
    /// A majority of the voters votes for a leader (§5.2).
    ElectedByMajority,
    /// A server votes for one candidate in a term, restarts included (§5.2).
    OneVote,
    /// No server goes back to an older term while it runs (§5.1).
    TermsGrow,
    /// A leader never removes entries of its log (§5.3).
    LeaderAppendOnly,
    /// Logs with an entry of the same index and term agree before it (§5.3).
    LogMatching,
    /// A leader has what was committed in earlier terms (§5.4).
    LeaderCompleteness,
    /// A majority of the voters has what a leader commits (§5.3).
    CommittedByMajority,
    /// No two servers call different entries of one index committed (§5.4.3).
    CommitsAgree,
    /// What a server knows to be committed only grows while it runs.
    CommitGrows,
    /// No server calls committed what it does not have, nor applies what is not.
    IndicesInOrder,
    /// No two servers apply different entries at one index (§5.4.3).
    StateMachineSafety,
}

/// All of them, in order.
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
    /// Its name, the paper's where it has one.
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

    /// What a trace must say for it to be judged.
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

/// What became of a claim.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// It held whenever it could be looked at.
    Held {
        /// How often that was.
        looks: u64,
    },
    /// It did not hold.
    Violated {
        /// Where, and what was seen: the first few.
        breaches: Vec<Breach>,
    },
    /// The trace does not say enough.
    NotJudged,
}

/// A moment at which a claim did not hold.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Breach {
    /// The place in the trace, as it was given with the observation.
    pub line: u64,
    /// What was seen.
    pub detail: Evidence,
}

/// A claim and what became of it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Judgement {
    /// The claim.
    pub claim: Claim,
    /// What became of it.
    pub verdict: Verdict,
    /// Where it could neither be seen to hold nor not to.
    pub untold: Option<Untold>,
}

/// Moments at which the trace does not say whether a claim holds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Untold {
    /// How many there are.
    pub times: u64,
    /// The place of the first of them.
    pub line: u64,
    /// What would have to be known there.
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
