//! Limits on the memory and bandwidth that a server may use.

use raftworks_core::Config;

/// A per-server resource limit. Work that exceeds it is refused or delayed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResourceLimit {
    /// [`Config::max_command_bytes`].
    CommandBytes,
    /// [`Config::max_bytes_per_message`].
    MessageBytes,
    /// [`Config::max_bytes_in_flight`].
    InFlightBytes,
    /// [`Config::max_uncommitted_entries`].
    UncommittedEntries,
    /// [`Config::max_uncommitted_bytes`].
    UncommittedBytes,
    /// [`Config::max_log_entries`].
    LogEntries,
    /// [`Config::max_trailing_bytes`].
    TrailingBytes,
    /// [`Config::max_pending_reads`].
    Reads,
    /// [`Config::max_snapshots_in_flight`].
    Snapshots,
    /// [`Config::max_snapshot_bytes`].
    SnapshotBytes,
    /// [`Config::max_snapshot_parts_in_flight`].
    SnapshotParts,
    /// The maximum number of messages per second accepted from each peer. Excess messages are
    /// dropped before they consume processing time.
    MessagesPerSecond,
}

/// All resource limits.
pub const LIMITS: [ResourceLimit; 12] = [
    ResourceLimit::CommandBytes,
    ResourceLimit::MessageBytes,
    ResourceLimit::InFlightBytes,
    ResourceLimit::UncommittedEntries,
    ResourceLimit::UncommittedBytes,
    ResourceLimit::LogEntries,
    ResourceLimit::TrailingBytes,
    ResourceLimit::Reads,
    ResourceLimit::Snapshots,
    ResourceLimit::SnapshotBytes,
    ResourceLimit::SnapshotParts,
    ResourceLimit::MessagesPerSecond,
];

impl ResourceLimit {
    /// Returns the value of this limit in `config`.
    pub fn value_in(self, config: &Config) -> u64 {
        match self {
            ResourceLimit::CommandBytes => config.max_command_bytes,
            ResourceLimit::MessageBytes => config.max_bytes_per_message,
            ResourceLimit::InFlightBytes => config.max_bytes_in_flight,
            ResourceLimit::UncommittedEntries => config.max_uncommitted_entries,
            ResourceLimit::UncommittedBytes => config.max_uncommitted_bytes,
            ResourceLimit::LogEntries => config.max_log_entries,
            ResourceLimit::TrailingBytes => config.max_trailing_bytes,
            ResourceLimit::Reads => config.max_pending_reads,
            ResourceLimit::Snapshots => config.max_snapshots_in_flight.into(),
            ResourceLimit::SnapshotBytes => config.max_snapshot_bytes,
            ResourceLimit::SnapshotParts => config.max_snapshot_parts_in_flight.into(),
            // The simulator enforces this limit, not the core. The default is effectively
            // unlimited.
            ResourceLimit::MessagesPerSecond => 1_000_000,
        }
    }

    pub(super) fn apply(self, config: &mut Config, max: u64) {
        match self {
            ResourceLimit::CommandBytes => config.max_command_bytes = max,
            ResourceLimit::MessageBytes => config.max_bytes_per_message = max,
            ResourceLimit::InFlightBytes => config.max_bytes_in_flight = max,
            ResourceLimit::UncommittedEntries => config.max_uncommitted_entries = max,
            ResourceLimit::UncommittedBytes => config.max_uncommitted_bytes = max,
            ResourceLimit::LogEntries => config.max_log_entries = max,
            ResourceLimit::TrailingBytes => config.max_trailing_bytes = max,
            ResourceLimit::Reads => config.max_pending_reads = max,
            ResourceLimit::Snapshots => {
                config.max_snapshots_in_flight = u32::try_from(max).unwrap_or(u32::MAX);
            }
            ResourceLimit::SnapshotBytes => config.max_snapshot_bytes = max,
            ResourceLimit::SnapshotParts => {
                config.max_snapshot_parts_in_flight = u32::try_from(max).unwrap_or(u32::MAX);
            }
            ResourceLimit::MessagesPerSecond => {}
        }
    }
}
