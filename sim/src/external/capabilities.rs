//! The features that an external implementation declares, and the checks that they enable.
//!
//! The fuzzer uses only the declared features. A property is checked only if the implementation
//! reports what the check needs, and never counts as passed otherwise.

use std::fmt;

use crate::check::safety::Property;
use crate::fault::{DiskFault, Fault};
use crate::world::action::{Action, MemberChange};
use crate::world::settings::{ClusterSettings, MemberSettings, Setting};
use crate::{Protection, Rules};

/// The features of an implementation and its adapter. Start from [`Capabilities::NONE`], so that
/// new fields do not break your code.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[cfg_attr(feature = "report", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "report", serde(default, deny_unknown_fields))]
#[allow(clippy::struct_excessive_bools, reason = "independent features")]
pub struct Capabilities {
    /// The node reports its term, role and commit index.
    pub reports_status: bool,
    /// The node reports its log entries. Requires `reports_status`.
    pub reports_log: bool,
    /// The node describes its messages.
    pub reports_messages: bool,
    /// A leader reports each follower's match index.
    pub reports_progress: bool,
    /// The node writes its state to the disk and recovers from it, so it can be restarted.
    pub persistence: bool,
    /// The node handles [`Input::ElectionTimeout`](super::Input::ElectionTimeout).
    pub forced_elections: bool,
    /// The node serves reads without appending to the log. Otherwise, reads are proposed as
    /// commands.
    pub reads: bool,
    /// The node serves reads under a lease, if [`Setup::lease_drift_ppm`](super::Setup) is set.
    pub lease_reads: bool,
    /// The node compacts its log and sends snapshots.
    pub snapshots: bool,
    /// The node transfers leadership.
    pub transfers: bool,
    /// The node honors [`Setup::pre_vote`](super::Setup).
    pub pre_vote: bool,
    /// The node honors [`Setup::check_quorum`](super::Setup).
    pub check_quorum: bool,
    /// Whether the node adds and removes voters, and when a change takes effect.
    pub membership: MembershipModel,
    /// The node supports members that do not vote.
    pub learners: bool,
    /// The node replaces several members at once, through joint consensus.
    pub joint_changes: bool,
}

/// The time at which a membership change takes effect on a server.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[cfg_attr(feature = "report", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "report", serde(rename_all = "snake_case"))]
pub enum MembershipModel {
    /// The membership never changes.
    #[default]
    Fixed,
    /// A change takes effect when its entry is appended, as in the paper (§6).
    OnAppend,
    /// A change takes effect when its entry is applied, as in etcd and raft-rs.
    OnApply,
}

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
    /// Any membership changes.
    MembershipChanges,
    /// [`MembershipModel::OnAppend`].
    MembershipOnAppend,
    /// The property describes the API of `raftworks-core`, not Raft.
    Core,
}

impl Capabilities {
    /// An implementation that only elects leaders and replicates commands, and reports nothing.
    pub const NONE: Capabilities = Capabilities {
        reports_status: false,
        reports_log: false,
        reports_messages: false,
        reports_progress: false,
        persistence: false,
        forced_elections: false,
        reads: false,
        lease_reads: false,
        snapshots: false,
        transfers: false,
        pre_vote: false,
        check_quorum: false,
        membership: MembershipModel::Fixed,
        learners: false,
        joint_changes: false,
    };

    /// Returns the first thing that is missing to check `property`, or `None` if it is checked.
    pub fn missing_for(&self, property: Property) -> Option<Requirement> {
        let mut requirements = requirements(property).iter().copied();
        requirements.find(|&requirement| !self.provides(requirement))
    }

    fn provides(&self, requirement: Requirement) -> bool {
        match requirement {
            Requirement::Status => self.reports_status,
            Requirement::Log => self.reports_status && self.reports_log,
            Requirement::Messages => self.reports_messages,
            Requirement::Progress => self.reports_progress,
            Requirement::Persistence => self.persistence,
            Requirement::Snapshots => self.snapshots,
            Requirement::MembershipChanges => self.membership != MembershipModel::Fixed,
            Requirement::MembershipOnAppend => self.membership == MembershipModel::OnAppend,
            Requirement::Core => false,
        }
    }

    /// Returns whether `action` can be performed on this implementation. The simulator skips other
    /// actions.
    pub fn supports(&self, action: &Action) -> bool {
        match action {
            Action::Restart(_) | Action::Wipe(_) | Action::Fault(Fault::RollBack(_)) => {
                self.persistence
            }
            Action::TimeOut(_) | Action::Campaign(_) => self.forced_elections,
            Action::Snapshot(_) | Action::Switch(Setting::Snapshots(_)) => self.snapshots,
            Action::Transfer { .. } => self.transfers,
            Action::Change { change, .. } => self.supports_change(change),
            Action::AddServer => self.provides(Requirement::MembershipChanges) && self.learners,
            Action::Fault(Fault::Disk { fault, .. }) => {
                !matches!(fault, DiskFault::Truncate(_) | DiskFault::Corrupt)
            }
            Action::Switch(_)
            | Action::ForceMembers { .. }
            | Action::Readmit(_)
            | Action::Attack(_) => false,
            _ => true,
        }
    }

    fn supports_change(&self, change: &MemberChange) -> bool {
        self.provides(Requirement::MembershipChanges)
            && match change {
                MemberChange::AddVoter(_) | MemberChange::Remove(_) => true,
                MemberChange::AddLearner(_) => self.learners,
                MemberChange::Replace { members, stay } => {
                    self.joint_changes && !stay && self.supports_members(members)
                }
                MemberChange::Leave | MemberChange::Quorums(_) => false,
            }
    }

    fn supports_members(&self, members: &MemberSettings) -> bool {
        members.quorums.is_none() && (self.learners || members.learners.is_empty())
    }

    /// Returns the scenario keyword of the first setting that this implementation cannot honor.
    ///
    /// Options that only tune the core, such as the size of its snapshot chunks, are ignored.
    pub fn unsupported_setting(&self, cluster: &ClusterSettings) -> Option<&'static str> {
        let options = &cluster.options;
        let members = cluster.members.as_ref();
        let unsupported = [
            (!cluster.logs.is_empty(), "log"),
            (
                members.is_some_and(|it| !self.supports_members(it)),
                "members",
            ),
            (options.pre_vote && !self.pre_vote, "option pre-vote"),
            (
                options.check_quorum && !self.check_quorum,
                "option check-quorum",
            ),
            (
                options.lease_drift_ppm.is_some() && !self.lease_reads,
                "option lease",
            ),
            (
                options.snapshot_every.is_some() && !self.snapshots,
                "option snapshots",
            ),
            (options.protection != Protection::Off, "option protection"),
            (options.rules != Rules::default(), "rule"),
        ];
        let mut unsupported = unsupported.into_iter();
        unsupported.find_map(|(is_unsupported, keyword)| is_unsupported.then_some(keyword))
    }
}

fn requirements(property: Property) -> &'static [Requirement] {
    use Requirement::{
        Core, Log, MembershipChanges, MembershipOnAppend, Messages, Persistence, Progress,
        Snapshots, Status,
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
        Property::ConfigurationRules | Property::OverlapHazard => {
            &[MembershipChanges, MembershipOnAppend, Status, Log]
        }
        Property::ElectionRules
        | Property::ReplicationRules
        | Property::ReadRules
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
            Requirement::MembershipChanges => "The adapter does not declare membership changes.",
            Requirement::MembershipOnAppend => {
                "Membership changes take effect when they are applied, not when they are appended."
            }
            Requirement::Core => "Specific to raftworks-core.",
        })
    }
}
