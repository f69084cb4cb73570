//! Decides whether a leader had a majority when it won its election (§5.2). The logs may be
//! incomplete, so the answer is yes, no or unknown.
//!
//! Each voter is known to have voted for the leader, known to have voted for another candidate, or
//! unknown. The check fails only if the votes for others make a majority impossible.

use std::sync::Arc;

use super::{ObservedServer, TraceChecker};
use crate::trace::observation::VoterSets;
use crate::trace::{Invariant, MissingData, Observation, ServerName, ViolationEvidence};

/// An election that a server has won.
#[derive(Debug)]
pub(super) struct Election {
    line: u64,
    leader: ServerName,
    term: u64,
    /// The leader's configuration.
    members: VoterSets,
}

/// A voter's part in an election, as far as the logs show.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum VoterStatus {
    ForLeader,
    ForAnother,
    Unknown,
}

impl TraceChecker {
    /// Notes that the observed server has become the leader of `term`.
    pub(super) fn record_election(
        &mut self,
        state: &ObservedServer,
        term: u64,
        observation: &Observation,
    ) {
        // A crash may have undone the election before any other server learned of it.
        if observation.tentative {
            return;
        }
        self.elections.push(Election {
            line: self.line,
            leader: Arc::clone(&observation.server),
            term,
            members: Arc::clone(&state.members),
        });
    }

    /// Checks all elections. Call this once all votes are known.
    pub(super) fn check_majorities(&mut self) {
        for election in std::mem::take(&mut self.elections) {
            self.line = election.line;
            self.check_majority(&election);
        }
    }

    fn check_majority(&mut self, election: &Election) {
        const INVARIANT: Invariant = Invariant::ElectedByMajority;
        if election.members.is_empty() {
            self.record_inconclusive(INVARIANT, MissingData::Members);
            return;
        }
        let mut unknown = Vec::new();
        // Joint consensus needs a majority of both voter sets (§6).
        for voters in election.members.iter() {
            let majority = voters.len() / 2 + 1;
            let without = self.voters_with(VoterStatus::ForAnother, voters, election);
            if voters.len() - without.len() < majority {
                let evidence = ViolationEvidence::NotElected {
                    server: Arc::clone(&election.leader),
                    term: election.term,
                    without,
                    voters: voters.len(),
                };
                self.record_violation(INVARIANT, evidence, None);
                return;
            }
            let supporters = self.voters_with(VoterStatus::ForLeader, voters, election);
            if supporters.len() < majority {
                unknown.extend(self.voters_with(VoterStatus::Unknown, voters, election));
            }
        }
        if unknown.is_empty() {
            *self.checks.entry(INVARIANT).or_default() += 1;
            return;
        }
        unknown.sort_unstable();
        unknown.dedup();
        let missing = MissingData::Votes {
            server: Arc::clone(&election.leader),
            term: election.term,
            voters: unknown,
        };
        self.record_inconclusive(INVARIANT, missing);
    }

    fn voters_with(
        &self,
        status: VoterStatus,
        voters: &[ServerName],
        election: &Election,
    ) -> Vec<ServerName> {
        let has_status = |voter: &&ServerName| self.voter_status(voter, election) == status;
        voters.iter().filter(has_status).cloned().collect()
    }

    fn voter_status(&self, voter: &ServerName, election: &Election) -> VoterStatus {
        if *voter == election.leader {
            return VoterStatus::ForLeader;
        }
        match self.votes.get(&(Arc::clone(voter), election.term)) {
            Some((candidate, _)) if *candidate == election.leader => VoterStatus::ForLeader,
            Some(_) => VoterStatus::ForAnother,
            None => VoterStatus::Unknown,
        }
    }
}
