//! Methods that let the application ask a server what a log entry, proposal or read is waiting for.
//! For example, `Server::commit_status` explains why an entry is not committed yet.
//!
//! An [`Observer`](crate::Observer) reports decisions as they are made. These queries cover the
//! opposite case, in which nothing has happened yet.

use alloc::vec::Vec;

use crate::progress::Progress;
use crate::read::{ReadOrigin, ReadStage};
use crate::role::RoleState;
use crate::server::Server;
use crate::types::{Index, Position, ReadId, Round, ServerId, Term};

/// The commit status of a log entry, returned by [`Server::commit_status`].
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum CommitStatus {
    /// The entry is committed.
    Committed,
    /// This server's log has no entry at that index.
    NotInLog,
    /// This server does not know the entry to be committed, and only the leader can tell why.
    NotLeader {
        /// The current leader, if known.
        leader: Option<ServerId>,
    },
    /// Too few voters have persisted the entry (§5.3).
    NoQuorum {
        /// Voters known to have persisted the entry.
        have: Vec<ServerId>,
        /// Voters that could complete the quorum.
        missing: Vec<ServerId>,
    },
    /// A quorum has the entry, but it is from an earlier term. It is committed only when an entry
    /// from the leader's own term is (§5.4.2, Figure 8).
    OldTerm {
        /// The entry's term.
        term: Term,
        /// Index of the first entry in the leader's term, which must be committed.
        waits_for: Index,
        /// Voters that could complete the quorum for `waits_for`.
        missing: Vec<ServerId>,
    },
}

/// The status of a proposal as seen by one server, returned by [`Server::proposal_status`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ProposalStatus {
    /// The proposal is committed.
    Committed,
    /// The proposal is in the log but is not committed yet. [`Server::commit_status`] gives the
    /// reason.
    Pending,
    /// The proposal conflicts with a committed entry, so it can never be committed.
    Overwritten {
        /// Term of the conflicting entry: either the one committed at the proposal's index, or an
        /// earlier committed entry with a higher term than the proposal.
        by: Term,
    },
    /// The proposal is not in this log but may be in others, so it could still be committed.
    Undecided,
    /// The proposal's index has been compacted, so this server can no longer tell.
    Compacted,
}

/// The status of a read, returned by [`Server::read_status`].
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ReadStatus {
    /// No read with this ID is pending. It has finished or never started.
    Unknown,
    /// The read was forwarded to the leader, which has not replied yet.
    AskedLeader {
        /// The current leader, if known.
        leader: Option<ServerId>,
    },
    /// The leader is waiting for a quorum to acknowledge messages sent after the read started.
    NeedsQuorum {
        /// The round that must be acknowledged.
        round: Round,
        /// Voters that have not acknowledged the round.
        missing: Vec<ServerId>,
    },
    /// The read is waiting for the state machine to catch up.
    NeedsApply {
        /// The index that must be applied.
        index: Index,
        /// The last applied index.
        applied: Index,
    },
}

impl<C, O> Server<C, O> {
    /// Returns whether the entry at `index` is committed and, if not, what it is waiting for.
    pub fn commit_status(&self, index: Index) -> CommitStatus {
        if index <= self.commit {
            return CommitStatus::Committed;
        }
        let Some(term) = self.log.term_at(index) else {
            return CommitStatus::NotInLog;
        };
        let Some(first) = self.first_index_of_term() else {
            let leader = self.leader();
            return CommitStatus::NotLeader { leader };
        };

        let missing = self
            .configuration()
            .missing(|id| self.has_persisted(id, index));
        if !missing.is_empty() {
            let mut have = self.configuration().all();
            have.retain(|&id| self.configuration().is_voter(id) && self.has_persisted(id, index));
            return CommitStatus::NoQuorum { have, missing };
        }

        // A quorum has the entry, so only its term can be holding it back (§5.4.2).
        CommitStatus::OldTerm {
            term,
            waits_for: first,
            missing: self
                .configuration()
                .missing(|id| self.has_persisted(id, first)),
        }
    }

    /// Returns the status of the proposal for which [`Server::propose`] returned `proposed`.
    ///
    /// This works on any server. Servers that know the final outcome all agree on it.
    pub fn proposal_status(&self, proposed: Position) -> ProposalStatus {
        let index = proposed.index;
        let commit = self.commit;

        // Terms never decrease along a log, so a proposal cannot follow a committed entry with a
        // higher term. A compacted `index` has no term, but the first arm does not need one.
        let committed_term = self.log.term_at(index.min(commit)).unwrap_or_default();
        match self.log.term_at(index) {
            None if index < self.log.base().index => ProposalStatus::Compacted,
            Some(term) if term == proposed.term && index <= commit => ProposalStatus::Committed,
            Some(term) if term == proposed.term => ProposalStatus::Pending,
            _ if index <= commit || proposed.term < committed_term => {
                ProposalStatus::Overwritten { by: committed_term }
            }
            _ => ProposalStatus::Undecided,
        }
    }

    /// Returns the status of a read started with [`Server::read`].
    pub fn read_status(&self, read: ReadId) -> ReadStatus {
        let origin = ReadOrigin::Caller(read);
        let Some(pending) = self.reads.iter().find(|pending| pending.origin == origin) else {
            return ReadStatus::Unknown;
        };

        match pending.stage {
            ReadStage::Forwarded => ReadStatus::AskedLeader {
                leader: self.leader(),
            },
            ReadStage::Confirming { round, .. } => ReadStatus::NeedsQuorum {
                round,
                missing: self
                    .configuration()
                    .missing(|id| self.has_acked_round(id, round)),
            },
            ReadStage::Applying { index } => ReadStatus::NeedsApply {
                index,
                applied: self.applied,
            },
        }
    }

    fn has_persisted(&self, id: ServerId, index: Index) -> bool {
        match self.progress_of(id) {
            Some(follower) => follower.match_index() >= index,
            None => id == self.config.id && self.durability.stable() >= index,
        }
    }

    fn has_acked_round(&self, id: ServerId, round: Round) -> bool {
        id == self.config.id
            || self
                .progress_of(id)
                .is_some_and(|follower| follower.acked_round() >= round)
    }

    pub(crate) fn progress_of(&self, id: ServerId) -> Option<&Progress> {
        match &self.role {
            RoleState::Leader(leader) => leader.follower(id),
            _ => None,
        }
    }
}
