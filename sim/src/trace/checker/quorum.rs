//! Decides whether a leader had a quorum when it won an election or committed an entry. The
//! evidence is a trace (a recorded execution) that may be incomplete, so the answer is yes, no or
//! unknown.
//!
//! Each voter is known to have contributed, known not to have, or unknown. A check fails only if
//! the known non-contributors make a quorum impossible, whatever the unknown voters did.

use std::sync::Arc;

use crate::trace::invariant::Invariant;
use crate::trace::observation::{ObservedVoters, ServerName};
use crate::trace::violation_details::{MissingData, ViolationEvidence};

/// An election or commit that requires a quorum.
#[derive(Clone, Debug)]
pub(super) struct QuorumCheck {
    /// Line number in the trace.
    pub line: u64,
    /// The leader.
    pub server: ServerName,
    /// The leader's term.
    pub term: u64,
    /// Index and, if known, term of the committed entry. `None` for an election.
    pub entry: Option<(u64, Option<u64>)>,
    /// The configurations that may apply. There are two if the configuration changed in the same
    /// observation, and a quorum in either is enough.
    pub members: Vec<Arc<[ObservedVoters]>>,
}

/// A voter's contribution to a quorum, as far as the trace shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum VoterStatus {
    /// It voted for the leader or stored the entry.
    Contributed,
    /// It provably did not.
    NotContributed,
    /// The trace does not show either.
    Unknown,
}

/// The result of a [`QuorumCheck`].
#[derive(Clone, Debug)]
pub(super) enum QuorumResult {
    /// A quorum is confirmed.
    Confirmed,
    /// A quorum is impossible.
    Impossible(ViolationEvidence),
    /// The result depends on information that is not in the trace.
    Unknown(MissingData),
}

impl QuorumCheck {
    /// Returns the invariant that this check belongs to.
    pub(super) fn invariant(&self) -> Invariant {
        match self.entry {
            None => Invariant::ElectedByMajority,
            Some(_) => Invariant::CommittedByMajority,
        }
    }

    /// Evaluates the check, given each voter's status.
    pub(super) fn evaluate(&self, status: impl Fn(&ServerName) -> VoterStatus) -> QuorumResult {
        let mut result = None;
        for members in &self.members {
            match self.evaluate_configuration(members, &status) {
                QuorumResult::Confirmed => return QuorumResult::Confirmed,
                QuorumResult::Impossible(_) if result.is_some() => {}
                other => result = Some(other),
            }
        }
        result.unwrap_or(QuorumResult::Unknown(MissingData::Members))
    }

    /// Evaluates the check for one configuration. Joint consensus needs a quorum in both voter
    /// sets.
    fn evaluate_configuration(
        &self,
        members: &[ObservedVoters],
        status: &impl Fn(&ServerName) -> VoterStatus,
    ) -> QuorumResult {
        // Some implementations always report two voter sets and leave one empty.
        let groups = || members.iter().filter(|voters| !voters.names.is_empty());
        if groups().next().is_none() {
            return QuorumResult::Unknown(MissingData::Members);
        }
        let mut unknown = Vec::new();
        let mut is_undecided = false;
        for voters in groups() {
            let needed = self.entry.map_or(voters.election, |_| voters.commit);
            let with_status = |wanted: VoterStatus| {
                let names = voters.names.iter().filter(|name| status(name) == wanted);
                names.cloned().collect::<Vec<ServerName>>()
            };
            let without = with_status(VoterStatus::NotContributed);
            if voters.names.len() - without.len() < needed {
                return QuorumResult::Impossible(self.evidence(without, voters.names.len()));
            }
            if with_status(VoterStatus::Contributed).len() < needed {
                is_undecided = true;
                unknown.extend(with_status(VoterStatus::Unknown));
            }
        }
        if !is_undecided {
            return QuorumResult::Confirmed;
        }
        unknown.sort_unstable();
        unknown.dedup();
        QuorumResult::Unknown(self.missing(unknown))
    }

    fn evidence(&self, without: Vec<ServerName>, voters: usize) -> ViolationEvidence {
        let server = Arc::clone(&self.server);
        match self.entry {
            None => ViolationEvidence::NotElected {
                server,
                term: self.term,
                without,
                voters,
            },
            Some((index, _)) => ViolationEvidence::NotOnMajority {
                server,
                index,
                without,
                voters,
            },
        }
    }

    fn missing(&self, voters: Vec<ServerName>) -> MissingData {
        match self.entry {
            None => MissingData::Votes {
                server: Arc::clone(&self.server),
                term: self.term,
                voters,
            },
            Some((index, _)) => MissingData::Entry { index, voters },
        }
    }
}
