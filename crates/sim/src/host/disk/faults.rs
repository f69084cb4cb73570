//! The faults of a disk, and the data that they destroy.

use raftworks_core::{Index, Time, WriteId};

use crate::host::{Disk, PendingWrite};
use crate::rng::DelayDistribution;

/// The health of a disk, which determines whether its writes complete.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum DiskState {
    /// Writes complete normally.
    #[default]
    Healthy,
    /// No write completes.
    Stuck,
    /// The disk is full. Writes of log entries or snapshot data stall, as do all writes queued
    /// behind them.
    Full,
    /// The next write fails instead of completing.
    Failing,
}

impl Disk {
    /// Returns the disk's health.
    pub fn state(&self) -> DiskState {
        self.state
    }

    /// Returns the write latency, if it differs from the cluster's default.
    pub fn latency(&self) -> Option<DelayDistribution> {
        self.latency
    }

    /// Returns whether the disk acknowledges writes without making them durable.
    pub fn is_lying(&self) -> bool {
        self.durable.is_some()
    }

    /// Returns whether a record on the disk fails its checksum.
    pub fn is_corrupt(&self) -> bool {
        self.corrupt
    }

    pub(crate) fn set_state(&mut self, state: DiskState) {
        self.state = state;
    }

    /// Starts acknowledging writes without making them durable, so that a crash loses them.
    pub(crate) fn start_lying(&mut self) {
        let mut durable = self.clone();
        durable.pending.clear();
        self.durable = Some(Box::new(durable));
    }

    /// Clears all faults. Writes that were falsely acknowledged become durable.
    pub(crate) fn heal(&mut self) {
        self.state = DiskState::Healthy;
        self.latency = None;
        self.corrupt = false;
        self.durable = None;
    }

    /// Deletes the entries from `first` onward. If the log would then end before the snapshot,
    /// discards the whole log, since the snapshot supersedes it.
    pub(crate) fn truncate_from(&mut self, first: Index) {
        self.state_machine = None;

        let covered = self.snapshot.as_ref().map(|snapshot| snapshot.last.index);
        if let Some(covered) = covered
            && first <= covered
        {
            return self.drop_log(covered);
        }
        let kept = first.previous().0.saturating_sub(self.origin.0);
        self.log.truncate(kept as usize);
    }

    /// Discards the pending writes if they contain only log entries. Returns the index of the first
    /// discarded entry and the IDs of the writes.
    pub(crate) fn drop_unwritten_entries(&mut self) -> Option<(Index, Vec<WriteId>)> {
        let first = self.pending.front()?.log?.first;
        let entries_only = |write: &PendingWrite| {
            write.hard_state.is_none() && write.snapshot.is_none() && write.compact.is_none()
        };
        if !self.pending.iter().all(entries_only) {
            return None;
        }

        let ids = self.pending.drain(..).map(|write| write.id).collect();
        Some((first, ids))
    }

    /// Repairs corruption by truncating the last entry, as if the damaged record marked the end of
    /// the log. Returns that entry's index, or `None` if there is no entry after the snapshot.
    pub(crate) fn truncate_corrupt_entry(&mut self) -> Option<Index> {
        let damaged = self.entries().last()?.index;
        if damaged <= self.covered().index {
            return None;
        }

        self.truncate_from(damaged);
        self.corrupt = false;
        Some(damaged)
    }

    /// Caps the latency of pending and future writes at `max_latency_us`.
    pub(crate) fn cap_latency(&mut self, now: Time, max_latency_us: u64) {
        self.max_latency_us = Some(max_latency_us);
        for write in &mut self.pending {
            write.done_at = write.done_at.min(now.after_us(max_latency_us));
        }
    }

    /// Erases the disk, and with it any faults and latency settings.
    pub(crate) fn wipe(&mut self) {
        *self = Disk::default();
    }

    /// Simulates a crash by discarding pending writes. Returns whether the disk was lying, in which
    /// case its falsely acknowledged writes are lost too.
    pub(crate) fn lose_pending(&mut self) -> bool {
        self.pending.clear();
        let Some(durable) = self.durable.take() else {
            return false;
        };

        // The contents roll back, but the faults of the device persist.
        *self = Disk {
            state: self.state,
            latency: self.latency,
            corrupt: self.corrupt,
            max_latency_us: self.max_latency_us,
            ..*durable
        };
        self.start_lying();
        true
    }
}
