//! Per-server settings: timeouts, protocol extensions and resource limits.

use core::fmt;

use crate::entry::Command;
use crate::note::Observer;
use crate::role::RoleState;
use crate::server::Server;
use crate::types::ServerId;

/// Timeouts, protocol extensions and resource limits for one server.
///
/// Durations are in microseconds. For the cluster's membership, see
/// [`Configuration`](crate::Configuration).
///
/// Any release may add fields, so start from [`Config::new`] or [`Config::recommended`] and
/// override what you need. The documented defaults are those of [`Config::new`].
///
/// # Examples
///
/// ```
/// use raftworks_core::{Config, ServerId};
///
/// let config = Config {
///     max_command_bytes: 4 << 20,
///     ..Config::recommended(ServerId(1))
/// };
/// assert!(config.check().is_ok());
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
// The flags are independent options, not an encoded state.
#[allow(clippy::struct_excessive_bools)]
pub struct Config {
    /// This server's ID.
    pub id: ServerId,
    /// Minimum election timeout (§5.2).
    ///
    /// The paper suggests 150 ms. Allow at least ten times the duration of a round trip and a disk
    /// write, or elections may keep timing out without a winner. For example, a disk that takes 200
    /// ms per write needs a timeout of two seconds or more.
    ///
    /// A follower hears nothing while a message is being transmitted, so also allow three times the
    /// transmission time of the largest message on the slowest link. At 8 Mbit/s, a snapshot chunk
    /// of 64 KiB takes 66 ms, and 1 MiB of entries takes a second.
    ///
    /// Default: 150 ms.
    pub election_timeout_min_us: u64,
    /// Maximum election timeout. Each timeout is sampled uniformly between the minimum and the
    /// maximum, inclusive.
    ///
    /// Default: 300 ms.
    pub election_timeout_max_us: u64,
    /// Interval between the leader's heartbeats (§5.2).
    ///
    /// Default: 50 ms.
    pub heartbeat_interval_us: u64,
    /// Strategy for choosing a candidate's election timeout.
    ///
    /// Default: [`Backoff::Redraw`].
    pub backoff: Backoff,
    /// Enables PreVote (dissertation 9.6): a server checks that it could win before it increments
    /// its term, so it does not disrupt the cluster when it rejoins after a partition.
    ///
    /// Default: off. On in [`Config::recommended`].
    pub pre_vote: bool,
    /// Enables CheckQuorum (dissertation 6.2): a leader steps down if it has not heard from a
    /// quorum within the maximum election timeout, so that its clients retry elsewhere.
    ///
    /// A follower with a slow disk keeps replying, until a write has been pending for 8 maximum
    /// election timeouts.
    ///
    /// Default: off. On in [`Config::recommended`].
    pub check_quorum: bool,
    /// Enables leader stickiness (dissertation 4.2.3): a server refuses vote requests while it is
    /// in contact with a leader, so removed servers cannot disrupt the cluster.
    ///
    /// Default: off. On in [`Config::recommended`].
    pub leader_stickiness: bool,
    /// Whether this server may start elections.
    ///
    /// Turn this off for a remote or busy machine that should store entries and vote but not lead.
    /// Turning it off does not depose a current leader.
    ///
    /// Such a server still refuses candidates whose logs are behind its own, so **electing a leader
    /// is guaranteed only while a quorum of campaigning voters is running**. If the server should
    /// lead as a last resort, give it a long election timeout instead.
    ///
    /// Default: on.
    pub campaigns: bool,
    /// Enables [`ReadKind::Lease`](crate::ReadKind::Lease), which assumes bounded clock drift.
    ///
    /// Requires `leader_stickiness`. This setting and the minimum election timeout must be the same
    /// on all servers.
    ///
    /// Default: off.
    pub lease_reads: bool,
    /// Upper bound on the relative drift of any two servers' clocks over one election timeout, in
    /// parts per million. Leases are shortened by this proportion (dissertation 6.4.1).
    ///
    /// Default: 10,000 (1%).
    pub max_clock_drift_ppm: u64,
    /// Requires a server to catch up as a learner before it becomes a voter (dissertation 4.2.1). A
    /// new voter that is far behind could stall commits. A learner that has since fallen behind, or
    /// has stopped replying, must catch up again.
    ///
    /// Default: on.
    pub require_catch_up: bool,
    /// Maximum number of entries in one AppendEntries.
    ///
    /// Default: 64.
    pub max_entries_per_message: u64,
    /// Maximum total size of the commands in one AppendEntries. An entry that exceeds this limit is
    /// sent on its own.
    ///
    /// Default: 1 MiB.
    pub max_bytes_per_message: u64,
    /// Maximum number of unacknowledged AppendEntries per follower, excluding heartbeats.
    ///
    /// Default: 64.
    pub max_messages_in_flight: u32,
    /// Maximum total size of unacknowledged commands per follower. The last message sent may
    /// overshoot this limit.
    ///
    /// Default: 16 MiB.
    pub max_bytes_in_flight: u64,
    /// Maximum size of a proposed command.
    ///
    /// Default: 1 MiB.
    pub max_command_bytes: u64,
    /// Maximum number of uncommitted entries. The leader refuses proposals at this limit.
    ///
    /// Default: 65,536.
    pub max_uncommitted_entries: u64,
    /// Maximum total size of uncommitted commands. The leader refuses proposals that would exceed
    /// this limit, unless no uncommitted bytes are pending.
    ///
    /// Default: 64 MiB.
    pub max_uncommitted_bytes: u64,
    /// Maximum number of entries in the log. At this limit, the leader refuses proposals until a
    /// snapshot compacts the log.
    ///
    /// Default: 16,777,216.
    pub max_log_entries: u64,
    /// Maximum number of pending reads. Whatever the value, a leader holds at most 4,096 reads
    /// from its followers.
    ///
    /// Default: 4,096.
    pub max_pending_reads: u64,
    /// Time after which a pending read is refused.
    ///
    /// Default: 1 s.
    pub read_timeout_us: u64,
    /// Number of entries covered by a snapshot to keep in the log, so that slightly lagging
    /// followers can catch up without the snapshot. Must be less than `max_log_entries`.
    ///
    /// Default: 0. [`Config::recommended`] keeps 5,000.
    pub trailing_entries: u64,
    /// Maximum total size of the commands in the trailing entries. Fewer entries are kept if they
    /// would exceed it.
    ///
    /// It also limits the entries that a leader keeps for a follower that is receiving a snapshot,
    /// or catching up after one. If the writes during one transfer exceed it, or fill the log, that
    /// follower can need one snapshot after another. The leader stops keeping entries for a
    /// follower that has been silent for 20 maximum election timeouts.
    ///
    /// Default: 64 MiB.
    pub max_trailing_bytes: u64,
    /// Maximum size of the snapshot chunk in one InstallSnapshot.
    ///
    /// Default: 64 KiB.
    pub snapshot_chunk_bytes: u64,
    /// Maximum number of unacknowledged snapshot chunks per follower. A follower also buffers up to
    /// this many out-of-order chunks in memory. It queues at most 64 chunks for its disk, so part
    /// of a larger window may have to be sent again.
    ///
    /// Default: 16 (1 MiB with the default chunk size).
    pub max_snapshot_parts_in_flight: u32,
    /// Maximum number of concurrent snapshot transfers. Further followers wait in first-in,
    /// first-out order. A transfer does not count while its follower has answered no chunk for the
    /// maximum election timeout.
    ///
    /// The limit only delays the start of a transfer. Transfers to silent followers can therefore
    /// all start, and exceed the limit if those followers return together.
    ///
    /// Default: 2.
    pub max_snapshots_in_flight: u32,
    /// Maximum size of a snapshot that this server takes, or accepts from a leader. Use the same
    /// limit on all servers. It protects only the disk, because snapshots are not held in memory.
    ///
    /// Default: 1 TiB.
    pub max_snapshot_bytes: u64,
    /// Raft rules that are disabled on this server. Requires the `ablation` feature.
    #[cfg(feature = "ablation")]
    pub disabled_rules: crate::rule::Rules,
}

/// Strategy for choosing a candidate's election timeout, which determines how soon it retries.
///
/// Howard, Schwarzkopf, Madhavapeddy and Crowcroft evaluate these strategies in "Raft Refloated"
/// (2015).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum Backoff {
    /// Samples a new timeout from the same range that followers use (§5.2).
    #[default]
    Redraw,
    /// Samples from a separate range for candidates, usually a shorter one.
    CandidateRange {
        /// Minimum timeout, in microseconds.
        min_us: u64,
        /// Maximum timeout, in microseconds.
        max_us: u64,
    },
    /// Doubles the timeout after each election in which at least half of the voters refused the
    /// candidate.
    Exponential,
    /// Combines a separate range for candidates with exponential backoff.
    Both {
        /// Minimum timeout before doubling, in microseconds.
        min_us: u64,
        /// Maximum timeout before doubling, in microseconds.
        max_us: u64,
    },
}

impl Backoff {
    /// Returns the candidates' separate timeout range in microseconds, if there is one.
    pub(crate) fn range(self) -> Option<(u64, u64)> {
        match self {
            Backoff::CandidateRange { min_us, max_us } | Backoff::Both { min_us, max_us } => {
                Some((min_us, max_us))
            }
            Backoff::Redraw | Backoff::Exponential => None,
        }
    }

    /// Returns whether lost elections double the timeout.
    pub(crate) fn is_exponential(self) -> bool {
        matches!(self, Backoff::Exponential | Backoff::Both { .. })
    }
}

impl Config {
    /// Returns settings for basic Raft, with the paper's timing and limits that suit small
    /// commands.
    ///
    /// Election timeouts range from 150 to 300 ms and heartbeats are sent every 50 ms. All
    /// extensions are off except [`require_catch_up`](Config::require_catch_up).
    pub fn new(id: ServerId) -> Config {
        Config {
            id,
            election_timeout_min_us: 150_000,
            election_timeout_max_us: 300_000,
            heartbeat_interval_us: 50_000,
            backoff: Backoff::Redraw,
            pre_vote: false,
            check_quorum: false,
            leader_stickiness: false,
            campaigns: true,
            lease_reads: false,
            max_clock_drift_ppm: 10_000,
            require_catch_up: true,
            max_entries_per_message: 64,
            max_bytes_per_message: 1 << 20,
            max_messages_in_flight: 64,
            max_bytes_in_flight: 16 << 20,
            max_command_bytes: 1 << 20,
            max_uncommitted_entries: 1 << 16,
            max_uncommitted_bytes: 64 << 20,
            max_log_entries: 1 << 24,
            max_pending_reads: 4096,
            read_timeout_us: 1_000_000,
            trailing_entries: 0,
            max_trailing_bytes: 64 << 20,
            snapshot_chunk_bytes: 64 << 10,
            max_snapshot_parts_in_flight: 16,
            max_snapshots_in_flight: 2,
            max_snapshot_bytes: 1 << 40,
            #[cfg(feature = "ablation")]
            disabled_rules: crate::rule::Rules::NONE,
        }
    }

    /// Returns settings for a real network: [`Config::new`] plus PreVote, CheckQuorum, leader
    /// stickiness and trailing entries.
    pub fn recommended(id: ServerId) -> Config {
        Config {
            pre_vote: true,
            check_quorum: true,
            leader_stickiness: true,
            trailing_entries: 5_000,
            ..Config::new(id)
        }
    }

    /// Validates the settings.
    ///
    /// Valid settings allow progress, provided that the timeouts suit your network and disks, that
    /// your commands and snapshots fit their size limits, and that enough voters campaign.
    ///
    /// # Errors
    ///
    /// Returns an error if the settings would prevent progress, such as a zero limit or a heartbeat
    /// slower than the election timeout, or would make leases unsafe.
    pub fn check(&self) -> Result<(), ConfigError> {
        if self.id.0 == 0 {
            return Err(ConfigError::IdIsZero);
        }

        let candidates_reversed = self.backoff.range().is_some_and(|(min, max)| min > max);
        if self.election_timeout_min_us > self.election_timeout_max_us || candidates_reversed {
            return Err(ConfigError::TimeoutsReversed);
        }
        if self.heartbeat_interval_us == 0 {
            return Err(ConfigError::HeartbeatIsZero);
        }
        if self.backoff.range().is_some_and(|(min, _)| min == 0) {
            return Err(ConfigError::BackoffIsZero);
        }
        // Followers would otherwise time out between the heartbeats of a healthy leader (§5.6).
        if self.heartbeat_interval_us >= self.election_timeout_min_us {
            return Err(ConfigError::HeartbeatTooSlow);
        }

        // A lease relies on followers refusing to vote while it lasts, which stickiness ensures.
        if self.lease_reads && !self.leader_stickiness {
            return Err(ConfigError::LeaseWithoutStickiness);
        }

        if self.limits().contains(&0) {
            return Err(ConfigError::LimitIsZero);
        }
        if self.trailing_entries >= self.max_log_entries {
            return Err(ConfigError::TrailingFillsLog);
        }
        Ok(())
    }

    /// Returns the limits that must not be zero.
    fn limits(&self) -> [u64; 10] {
        [
            self.max_entries_per_message,
            u64::from(self.max_messages_in_flight),
            self.max_bytes_in_flight,
            self.max_uncommitted_entries,
            self.max_log_entries,
            self.max_pending_reads,
            self.read_timeout_us,
            self.snapshot_chunk_bytes,
            u64::from(self.max_snapshot_parts_in_flight),
            u64::from(self.max_snapshots_in_flight),
        ]
    }

    /// Returns the lease duration: the minimum election timeout, reduced to allow for clock drift.
    ///
    /// The lease runs on this server's clock from the start of the last round that a quorum
    /// acknowledged.
    pub(crate) fn lease_us(&self) -> u64 {
        let million = 1_000_000_u128;
        let drift = million.saturating_add(u128::from(self.max_clock_drift_ppm));
        let scaled = u128::from(self.election_timeout_min_us).saturating_mul(million);
        // `drift` is the rate of the faster clock in parts per million. It is at least a million,
        // so the division cannot fail.
        scaled.checked_div(drift).unwrap_or(0) as u64
    }
}

impl<C: Command, O: Observer> Server<C, O> {
    /// Replaces this server's settings. A running timer keeps its current deadline, but the new
    /// read timeout also applies to pending reads.
    ///
    /// Leases assume that all servers have the same minimum election timeout. Disable lease reads
    /// while you change that timeout, unless you change it everywhere at once.
    ///
    /// # Errors
    ///
    /// Returns an error and keeps the old settings if `config` fails [`Config::check`] or has a
    /// different server ID.
    pub fn set_config(&mut self, config: Config) -> Result<(), ConfigError> {
        config.check()?;
        if config.id != self.config.id {
            return Err(ConfigError::IdChanges);
        }

        let old_lease_us = if self.config.lease_reads {
            self.config.lease_us()
        } else {
            0
        };
        if config.lease_reads && config.lease_us() > old_lease_us {
            // Earlier acknowledgments promised a shorter lease, and an expired lease must not be
            // revived. Count only rounds that start from now on.
            if let RoleState::Leader(leader) = &mut self.role {
                leader.lease_start = None;
                leader.round_starts.clear();
            }
        }

        let campaigned = self.config.campaigns;
        self.config = config;
        self.trim_full_log();
        if self.config.campaigns != campaigned {
            self.configuration_changed();
        }
        Ok(())
    }
}

/// An error caused by an invalid [`Config`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ConfigError {
    /// The server ID is zero. IDs start at 1.
    IdIsZero,
    /// A minimum timeout is greater than the corresponding maximum.
    TimeoutsReversed,
    /// The heartbeat interval is zero.
    HeartbeatIsZero,
    /// The minimum timeout of the [`Backoff`] range is zero.
    BackoffIsZero,
    /// The heartbeat interval is not shorter than the minimum election timeout.
    HeartbeatTooSlow,
    /// Lease reads are enabled without leader stickiness, which leases depend on.
    LeaseWithoutStickiness,
    /// A limit that must be positive is zero.
    LimitIsZero,
    /// `trailing_entries` is not less than `max_log_entries`, so a full log would stay full.
    TrailingFillsLog,
    /// [`Server::set_config`] was called with a different server ID.
    IdChanges,
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ConfigError::IdIsZero => "server IDs start at 1",
            ConfigError::TimeoutsReversed => "the minimum election timeout exceeds the maximum",
            ConfigError::HeartbeatIsZero => "the heartbeat interval must not be zero",
            ConfigError::BackoffIsZero => "the minimum backoff timeout must not be zero",
            ConfigError::HeartbeatTooSlow => {
                "the heartbeat interval must be shorter than the shortest election timeout"
            }
            ConfigError::LeaseWithoutStickiness => "lease reads require leader stickiness",
            ConfigError::LimitIsZero => "limits must not be zero",
            ConfigError::TrailingFillsLog => "trailing entries must be fewer than the log's limit",
            ConfigError::IdChanges => "a server's ID cannot change",
        })
    }
}

impl core::error::Error for ConfigError {}
