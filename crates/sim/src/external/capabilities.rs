//! The features that an external implementation declares. The simulator uses no others.

use raftworks_core::{Configuration, Leave, Members, Quorums};

use crate::action::{Action, DiskFault, Fault, MemberChange};
use crate::settings::{ClusterSettings, MemberSettings, Setting};
use crate::{Protection, Rules};

/// The largest cluster that a library may require. [`Capabilities::invalid_number`] quotes it.
const MAX_DECLARED_SERVERS: u64 = 15;

/// The largest allowed ratio of the longest election timeout to the shortest.
/// [`Capabilities::invalid_number`] quotes it.
const MAX_TIMEOUT_RATIO: u64 = 100;

/// The features of an implementation and its adapter. Start from [`Capabilities::NONE`], so that
/// new fields do not break your code.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
#[serde(default, deny_unknown_fields)]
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
    /// The node may serve any read under a lease, whatever the [`Setup`](super::Setup) says.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub always_leases: bool,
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
    /// The library keeps running while its state machine is busy. The node handles
    /// [`Input::PauseApply`](super::Input::PauseApply) and
    /// [`Input::ResumeApply`](super::Input::ResumeApply).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub background_apply: bool,
    /// The node has several threads, and pauses them on an [`Input::Stall`](super::Input::Stall).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub stalls: bool,
    /// The node elects leaders, but does not replicate commands yet. It gets no requests from the
    /// fuzzer.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub elections_only: bool,
    /// The servers talk over connections such as TCP. A message is then never duplicated or
    /// overtaken, and is lost only if its link is cut or overflows, or its receiver is down.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub ordered_connections: bool,
    /// The smallest and largest number of servers, if the library limits it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster_sizes: Option<[u64; 2]>,
    /// The library works only with an odd number of servers.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub odd_sizes: bool,
    /// The number of voters that commit an entry, which also determines how many elect a leader.
    #[serde(skip_serializing_if = "CommitQuorum::is_majority")]
    pub commit_quorum: CommitQuorum,
    /// Any server may send its snapshot to another, not only the leader.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub snapshots_from_followers: bool,
    /// A removed server must never be added again under the same ID.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub final_removal: bool,
    /// The library's timeouts, if it cannot use those of [`Setup`](super::Setup).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeouts: Option<Timeouts>,
}

/// The timeouts that a library uses in every run, in microseconds.
///
/// Scenarios keep their usual times. The harness instead speeds up or slows down the library's
/// clock, so that its shortest election timeout lasts as long as the scenario's.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Timeouts {
    /// The shortest election timeout.
    pub election_min_us: u64,
    /// The longest election timeout.
    pub election_max_us: u64,
    /// The interval between a leader's heartbeats.
    pub heartbeat_us: u64,
}

impl Timeouts {
    fn is_valid(&self) -> bool {
        let is_ordered = 0 < self.heartbeat_us
            && self.heartbeat_us < self.election_min_us
            && self.election_min_us <= self.election_max_us;
        is_ordered && self.election_max_us / MAX_TIMEOUT_RATIO <= self.election_min_us
    }
}

/// The time at which a membership change takes effect on a server.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MembershipModel {
    /// The membership never changes.
    #[default]
    Fixed,
    /// A change takes effect when its entry is appended, as in the paper (§6).
    OnAppend,
    /// A change takes effect when its entry is applied, as in etcd and raft-rs.
    OnApply,
}

/// The number of voters that must store an entry before it is committed.
///
/// An election needs a majority, or more if that is necessary to overlap every commit quorum.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CommitQuorum {
    /// More than half of the voters, as in the paper.
    #[default]
    Majority,
    /// At least half of the voters, such as two of four.
    Half,
    /// This number of voters, or all if there are fewer.
    Size(u64),
}

impl CommitQuorum {
    fn is_majority(&self) -> bool {
        *self == CommitQuorum::Majority
    }

    /// Returns `configuration` with these quorum sizes.
    pub(crate) fn resize(self, configuration: &Configuration) -> Configuration {
        let resize = |members| self.resize_members(members);
        match (configuration.outgoing(), configuration.members()) {
            (Some(old), Some(new)) => {
                Configuration::joint(resize(old), resize(new), Leave::Automatic)
            }
            (None, Some(members)) => Configuration::from(resize(members)),
            (_, None) => Configuration::joining(),
        }
    }

    /// Returns `members` with these quorum sizes, or unchanged if the size is invalid.
    pub(crate) fn resize_members(self, members: &Members) -> Members {
        let quorums = self.sizes(members.voters().len());
        members
            .clone()
            .with_quorums(quorums)
            .unwrap_or_else(|_| members.clone())
    }

    /// Returns the quorum sizes for this number of `voters`.
    pub fn sizes(self, voters: usize) -> Quorums {
        let majority = voters / 2 + 1;
        let commit = match self {
            CommitQuorum::Majority => majority,
            CommitQuorum::Half => voters.div_ceil(2),
            CommitQuorum::Size(size) => size.min(voters as u64) as usize,
        };
        let election = majority.max(voters + 1 - commit);
        Quorums { election, commit }
    }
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
        always_leases: false,
        snapshots: false,
        transfers: false,
        pre_vote: false,
        check_quorum: false,
        membership: MembershipModel::Fixed,
        learners: false,
        joint_changes: false,
        background_apply: false,
        stalls: false,
        elections_only: false,
        ordered_connections: false,
        cluster_sizes: None,
        odd_sizes: false,
        commit_quorum: CommitQuorum::Majority,
        snapshots_from_followers: false,
        final_removal: false,
        timeouts: None,
    };

    /// Returns whether `action` can be performed on this implementation. The simulator skips other
    /// actions.
    pub fn supports(&self, action: &Action) -> bool {
        match action {
            Action::Restart(_) | Action::Wipe(_) | Action::Fault(Fault::RollBack(_)) => {
                self.persistence
            }
            Action::Drop(_) | Action::Duplicate(_) | Action::Hold(_) => !self.ordered_connections,
            Action::TimeOut(_) | Action::Campaign(_) => self.forced_elections,
            Action::Snapshot(_) | Action::Switch(Setting::Snapshots(_)) => self.snapshots,
            Action::Fault(Fault::PauseApply(_) | Fault::ResumeApply(_)) => self.background_apply,
            Action::Fault(Fault::Stall(..)) => self.stalls,
            Action::Transfer { .. } => self.transfers,
            Action::Change { change, .. } => self.supports_change(change),
            Action::AddServer => self.membership != MembershipModel::Fixed && self.learners,
            Action::Fault(Fault::Disk { fault, .. }) => {
                !matches!(fault, DiskFault::Truncate(_) | DiskFault::Corrupt)
            }
            Action::Switch(_)
            | Action::ForceMembers { .. }
            | Action::Readmit(_)
            | Action::Attack(_) => false,
            // The remaining actions need no declared feature.
            Action::Crash(_)
            | Action::Pause(_)
            | Action::Resume(_)
            | Action::Cut { .. }
            | Action::Restore { .. }
            | Action::SetLink { .. }
            | Action::Partition(..)
            | Action::Heal
            | Action::Settle
            | Action::SettleAll
            | Action::Write { .. }
            | Action::WriteOnce { .. }
            | Action::Read { .. }
            | Action::ReadOnce { .. }
            | Action::Submit { .. }
            | Action::CompareAndSet { .. }
            | Action::SendAgain { .. }
            | Action::Abandon(_)
            | Action::StopRetrying
            | Action::Load(_)
            | Action::Release(_)
            | Action::TakeOver
            | Action::Fault(
                Fault::Clog { .. }
                | Fault::Unclog { .. }
                | Fault::Flap { .. }
                | Fault::Shape(_)
                | Fault::Delay(..)
                | Fault::Deliver(_)
                | Fault::Crash { .. }
                | Fault::Slow { .. }
                | Fault::Backup(_)
                | Fault::Clock { .. },
            ) => true,
        }
    }

    /// Returns whether a cluster may have this number of servers.
    pub fn supports_size(&self, servers: u64) -> bool {
        let is_in_range = self
            .cluster_sizes
            .is_none_or(|[min, max]| (min..=max).contains(&servers));
        let has_right_parity = !self.odd_sizes || servers % 2 == 1;
        is_in_range && has_right_parity
    }

    /// Returns the number by which latencies are divided: the library's shortest election timeout
    /// in whole seconds, and at least 1.
    ///
    /// Long timeouts make the library's clock run fast. At the usual latencies, its shorter timers,
    /// such as a candidate's, would then expire before any reply arrives.
    pub(crate) fn latency_divisor(&self) -> u64 {
        self.timeouts
            .map_or(1, |timeouts| (timeouts.election_min_us / 1_000_000).max(1))
    }

    /// Shortens the network and disk latencies of `cluster` if the library has long [`Timeouts`].
    pub fn fit_latencies(&self, cluster: &mut ClusterSettings) {
        for delay in [&mut cluster.link.latency, &mut cluster.disk] {
            delay.min_us = delay.min_us.div_ceil(self.latency_divisor());
            delay.max_us = delay.max_us.div_ceil(self.latency_divisor());
        }
    }

    /// Returns the reason why the declared numbers cannot be used, if there is one.
    pub fn invalid_number(&self) -> Option<&'static str> {
        if !(1..=MAX_DECLARED_SERVERS).any(|servers| self.supports_size(servers)) {
            return Some("`cluster_sizes` must include a size from 1 to 15");
        }
        if self.commit_quorum == CommitQuorum::Size(0) {
            return Some("`commit_quorum` must have a size of at least 1");
        }

        if self.timeouts.is_some_and(|timeouts| !timeouts.is_valid()) {
            return Some(
                "`timeouts` must have 0 < heartbeat_us < election_min_us <= election_max_us <= 100 * election_min_us",
            );
        }
        None
    }

    fn supports_change(&self, change: &MemberChange) -> bool {
        if self.membership == MembershipModel::Fixed {
            return false;
        }

        match change {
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
            (!self.supports_size(cluster.servers), "servers"),
            (!cluster.logs.is_empty(), "log"),
            (
                members.is_some_and(|members| !self.supports_members(members)),
                "members",
            ),
            (options.pre_vote && !self.pre_vote, "option pre-vote"),
            (
                options.check_quorum && !self.check_quorum,
                "option check-quorum",
            ),
            (
                options.lease_drift_ppm.is_some() && !self.lease_reads && !self.always_leases,
                "option lease",
            ),
            (
                options.snapshot_every.is_some() && !self.snapshots,
                "option snapshots",
            ),
            (options.protection != Protection::Off, "option protection"),
            (options.rules != Rules::default(), "rule"),
        ];

        unsupported
            .into_iter()
            .find_map(|(is_unsupported, keyword)| is_unsupported.then_some(keyword))
    }
}
