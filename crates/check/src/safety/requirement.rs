//! The capabilities that each property requires of an external implementation.
//!
//! A property is checked only if the implementation reports what the check needs, and never counts
//! as passed otherwise.

use std::fmt;

use raftworks_sim::external::{Capabilities, MembershipModel};

use crate::safety::Property;

/// Something that a check needs and an implementation does not provide.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Requirement {
    /// [`Capabilities::reports_status`].
    Status,
    /// [`Capabilities::reports_log`].
    Log,
    /// [`Capabilities::reports_messages`].
    Messages,
    /// [`Capabilities::reports_progress`].
    Progress,
    /// [`Capabilities::persistence`].
    Persistence,
    /// [`Capabilities::snapshots`].
    Snapshots,
    /// [`Capabilities::reads`].
    Reads,
    /// The absence of [`Capabilities::always_leases`].
    ReadsWithoutLease,
    /// Any membership changes.
    MembershipChanges,
    /// [`MembershipModel::OnAppend`].
    MembershipOnAppend,
    /// The property describes the API of `raftworks-core`, not Raft.
    Core,
}

impl Requirement {
    /// Returns the first thing that an implementation with these `capabilities` lacks for a check
    /// of `property`, or `None` if the property is checked.
    pub fn missing_for(property: Property, capabilities: &Capabilities) -> Option<Requirement> {
        requirements(property)
            .iter()
            .copied()
            .find(|requirement| !requirement.is_provided_by(capabilities))
    }

    /// Like [`missing_for`](Requirement::missing_for), for liveness. Without writes, only a
    /// reported leader shows that a cluster has recovered.
    pub fn missing_for_liveness(capabilities: &Capabilities) -> Option<Requirement> {
        if capabilities.elections_only && !capabilities.reports_status {
            return Some(Requirement::Status);
        }
        None
    }

    fn is_provided_by(self, capabilities: &Capabilities) -> bool {
        match self {
            Requirement::Status => capabilities.reports_status,
            Requirement::Log => capabilities.reports_status && capabilities.reports_log,
            Requirement::Messages => capabilities.reports_messages,
            Requirement::Progress => capabilities.reports_progress,
            Requirement::Persistence => capabilities.persistence,
            Requirement::Snapshots => capabilities.snapshots,
            Requirement::Reads => capabilities.reads,
            Requirement::ReadsWithoutLease => !capabilities.always_leases,
            Requirement::MembershipChanges => capabilities.membership != MembershipModel::Fixed,
            Requirement::MembershipOnAppend => capabilities.membership == MembershipModel::OnAppend,
            Requirement::Core => false,
        }
    }
}

fn requirements(property: Property) -> &'static [Requirement] {
    use Requirement::{
        Core, Log, MembershipChanges, MembershipOnAppend, Messages, Persistence, Progress, Reads,
        ReadsWithoutLease, Snapshots, Status,
    };
    match property {
        Property::StateMachineSafety
        | Property::ExactlyOnce
        | Property::RealTimeOrder
        | Property::Linearizability
        | Property::RunsOn => &[],
        Property::ElectionSafety | Property::TermMonotonicity | Property::IndexOrder => &[Status],
        Property::LeaderAppendOnly
        | Property::LogMatching
        | Property::CommitJustified
        | Property::CommitConsistent
        | Property::LeaderCompleteness
        | Property::NoCommittedTruncation => &[Status, Log],
        Property::OneVotePerTerm | Property::LeadershipQuorum => &[Status, Messages],
        Property::VoteDurable => &[Status, Messages, Persistence],
        Property::UpToDateVote | Property::AckTruthful | Property::AppendsFromLeaders => {
            &[Status, Log, Messages]
        }
        Property::MatchTruthful => &[Status, Log, Progress],
        Property::SnapshotConsistency => &[Snapshots],
        Property::ReadRules => &[Reads, ReadsWithoutLease, Status],
        Property::ConfigurationRules | Property::OverlapHazard => {
            &[MembershipChanges, MembershipOnAppend, Status, Log]
        }
        Property::ElectionRules
        | Property::ReplicationRules
        | Property::StorageRules
        | Property::TimersAndLimits
        | Property::ApiContract => &[Core],
    }
}

/// Formats the reason why a property cannot be checked, as a sentence.
impl fmt::Display for Requirement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Requirement::Status => "The adapter does not report term, role and commit index.",
            Requirement::Log => "The adapter does not report log entries.",
            Requirement::Messages => "The adapter does not describe messages.",
            Requirement::Progress => "The adapter does not report matchIndex.",
            Requirement::Persistence => "The adapter does not write to the disk.",
            Requirement::Snapshots => "The adapter does not declare snapshots.",
            Requirement::Reads => "The adapter does not serve reads outside the log.",
            Requirement::ReadsWithoutLease => "The adapter declares `always_leases`.",
            Requirement::MembershipChanges => "The adapter does not declare membership changes.",
            Requirement::MembershipOnAppend => {
                "Membership changes take effect when they are applied, not when they are appended."
            }
            Requirement::Core => "Specific to raftworks-core.",
        })
    }
}
