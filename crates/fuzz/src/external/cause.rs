//! The ways to violate a property, each with a key such as `commit-justified/no-quorum`.
//!
//! Users save these keys to exclude known failures, so a key must not change when a variant is
//! renamed or a message is reworded.

use std::fmt;

use raftworks_check::liveness::{LivenessFailure, LivenessVerdict, Operation};
use raftworks_check::{
    CommitFault, ConfigurationRule, Property, SnapshotFault, Violation, ViolationDetail,
};

/// One way to violate a property, whatever the servers, terms and indexes. `Display` prints its
/// key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Cause {
    /// The safety property, or `None` for liveness.
    property: Option<Property>,
    name: &'static str,
}

impl Cause {
    const NO_LEADER: Cause = Cause::liveness("no-leader");
    const REMOVED_VOTER: Cause = Cause::liveness("removed-voter");

    /// Returns whether the cluster failed to elect a leader in time.
    pub fn lacks_leader(self) -> bool {
        self == Cause::NO_LEADER || self == Cause::REMOVED_VOTER
    }

    /// Returns the cause of `violation`. For an external implementation, the checker may also know
    /// what is wrong with a `commit`.
    pub fn of_violation(violation: &Violation, commit: Option<CommitFault>) -> Cause {
        let name = match commit {
            Some(CommitFault::MissingEntry) => "missing-entry",
            Some(CommitFault::Conflict) => "conflict",
            Some(CommitFault::OldTerm) => "old-term",
            Some(CommitFault::NoQuorum) => "no-quorum",
            None => violation_name(&violation.detail),
        };
        Cause {
            property: Some(violation.property),
            name,
        }
    }

    /// Returns the way in which a cluster failed to recover, if it did.
    pub fn of_recovery(verdict: &LivenessVerdict) -> Option<Cause> {
        verdict.missed()?.failure.as_ref().map(Cause::of_liveness)
    }

    fn of_liveness(failure: &LivenessFailure) -> Cause {
        match failure {
            LivenessFailure::Leader {
                removed_voter: Some(_),
                ..
            } => Cause::REMOVED_VOTER,
            LivenessFailure::Leader { .. } => Cause::NO_LEADER,
            LivenessFailure::Responses { .. } => Cause::liveness("no-response"),
            LivenessFailure::Convergence { .. } | LivenessFailure::Refusals { .. } => {
                Cause::liveness("no-convergence")
            }
            LivenessFailure::LeavesJoint(_) => Cause::liveness("stays-joint"),
            LivenessFailure::Disrupted(_) => Cause::liveness("disrupted"),
            LivenessFailure::Operation(operation) => Cause::liveness(match operation {
                Operation::CatchUp(_) => "catch-up",
                Operation::Write(_) => "write",
                Operation::Read(_) => "read",
                Operation::ChangeMembers(_) => "change-members",
                Operation::AbortTransfer(_) => "abort-transfer",
                Operation::Transfer(_) => "transfer",
            }),
        }
    }

    const fn liveness(name: &'static str) -> Cause {
        Cause {
            property: None,
            name,
        }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let property = self.property.map_or("liveness", Property::key);
        write!(f, "{property}/{}", self.name)
    }
}

fn violation_name(detail: &ViolationDetail) -> &'static str {
    match detail {
        ViolationDetail::TwoLeaders { .. } => "two-leaders",
        ViolationDetail::LeaderRemoved { .. } => "leader-removed",
        ViolationDetail::LogsDiffer { .. } => "logs-differ",
        ViolationDetail::LeaderLacks { .. } => "leader-lacks",
        ViolationDetail::LostByForcedReconfiguration { .. } => "lost-by-forced-reconfiguration",
        ViolationDetail::CommittedTwice { .. } => "committed-twice",
        ViolationDetail::AppliedDifferently { .. } => "applied-differently",
        ViolationDetail::AppliedUnlikeLog { .. } => "applied-unlike-log",
        ViolationDetail::TwoVotes { .. } => "two-votes",
        ViolationDetail::VoteNotDurable { .. } => "vote-not-durable",
        ViolationDetail::VoteLost { .. } => "vote-lost",
        ViolationDetail::VoteForOutdated { .. } => "vote-for-outdated",
        ViolationDetail::LeadsWithoutQuorum { .. } => "leads-without-quorum",
        ViolationDetail::TermWrong { .. } => "term-wrong",
        ViolationDetail::TermLost { .. } => "term-lost",
        ViolationDetail::TermNotDurable { .. } => "term-not-durable",
        ViolationDetail::CommitUnjustified { .. } => "commit-unjustified",
        ViolationDetail::CommittedRemoved { .. } => "committed-removed",
        ViolationDetail::StatesDiffer { .. } => "states-differ",
        ViolationDetail::IndicesOutOfOrder { .. } => "indices-out-of-order",
        ViolationDetail::IndexDecreased { .. } => "index-decreased",
        ViolationDetail::AppliedOutOfOrder { .. } => "applied-out-of-order",
        ViolationDetail::FalseAck { .. } => "false-ack",
        ViolationDetail::EntryLost { .. } => "entry-lost",
        ViolationDetail::MatchUnacknowledged { .. } => "match-unacknowledged",
        ViolationDetail::MatchNotStored { .. } => "match-not-stored",
        ViolationDetail::MatchDecreased { .. } => "match-decreased",
        ViolationDetail::NextOutOfRange { .. } => "next-out-of-range",
        ViolationDetail::AppendFromNonLeader { .. } => "append-from-non-leader",
        ViolationDetail::WrongPreviousTerm { .. } => "wrong-previous-term",
        ViolationDetail::AppendNotInLog { .. } => "append-not-in-log",
        ViolationDetail::ConfigurationBreaksRule { rule, .. } => match rule {
            ConfigurationRule::OneAtATime => "one-at-a-time",
            ConfigurationRule::OwnTermFirst => "own-term-first",
            ConfigurationRule::OneVoter => "one-voter",
            ConfigurationRule::JointCommitted => "joint-committed",
            ConfigurationRule::EffectiveOnAppend => "effective-on-append",
        },
        ViolationDetail::DisjointQuorums { .. } => "disjoint-quorums",
        ViolationDetail::SnapshotWrong { fault, .. } => match fault {
            SnapshotFault::LastEntry => "last-entry",
            SnapshotFault::Configuration => "configuration",
            SnapshotFault::State => "state",
            SnapshotFault::LowersIndices => "lowers-indices",
            SnapshotFault::Suffix => "suffix",
        },
        ViolationDetail::AppliedTwice { .. } => "applied-twice",
        ViolationDetail::ResponsesDiffer { .. } => "responses-differ",
        ViolationDetail::AcknowledgedButNotApplied { .. } => "acknowledged-but-not-applied",
        ViolationDetail::WriteOutOfOrder { .. } => "write-out-of-order",
        ViolationDetail::LostCommand { .. } => "lost-command",
        ViolationDetail::UnconfirmedRead { .. } => "unconfirmed-read",
        ViolationDetail::PromiseBroken { .. } => "promise-broken",
        ViolationDetail::ContractBroken { .. } => "contract-broken",
        ViolationDetail::Aborted(_) => "aborted",
        ViolationDetail::WrongResponse { .. } => "wrong-response",
        ViolationDetail::NotLinearizable { .. } => "not-linearizable",
        ViolationDetail::StaleRead { .. } => "stale-read",
    }
}
