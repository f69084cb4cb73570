//! A simulated disk: a server's durable state and its queue of pending writes.
//!
//! Each write has its own latency, but writes complete in the order in which they were issued. A
//! write is atomic unless a fault tears it between two of its steps. A crash discards pending
//! writes; `driver/disk_faults.rs` decides how much of them survives.

use std::collections::VecDeque;
use std::sync::Arc;

use raftworks_core::{
    Entry, HardState, Index, Install, LogWrite, Payload, Position, Saved, Snapshot, SnapshotWrite,
    Term, Time, WriteId,
};

use crate::chunked_vec::ChunkedVec;
use crate::external::Opaque;
use crate::kv::{ClientId, Command, Store};
use crate::rng::DelayDistribution;
use crate::rng::lognormal::LogNormalCache;
use crate::settings::InitialLog;

/// A write that has been issued but is not yet durable.
#[derive(Clone, Debug)]
pub struct PendingWrite {
    /// The ID that the server assigned to the write.
    pub id: WriteId,
    /// The new hard state, if it changed.
    pub hard_state: Option<HardState>,
    /// The range of log entries to write, if any.
    pub log: Option<LogWrite>,
    /// The snapshot or snapshot chunk to store, if any.
    pub snapshot: Option<Box<SnapshotWrite>>,
    /// The index up to which the log is compacted, inclusive.
    pub compact: Option<Index>,
    /// The virtual time at which the write completes.
    pub done_at: Time,
    /// The entries in the `log` range.
    pub entries: Vec<Entry<Command>>,
    /// The server's term when it issued the write.
    pub term: Term,
    /// The index of the event that issued the write.
    pub(crate) issued_in: u64,
    /// Whether `log` only deletes a [stale log](Disk::has_stale_log).
    pub removes_stale_log: bool,
    /// The opaque records of an external node. The other fields then hold the state that the node
    /// has reported, which the records are assumed to contain.
    pub(crate) records: Option<Box<RecordWrite>>,
}

/// The records that one sync or flush of an external node makes durable.
#[derive(Clone, Debug)]
pub(crate) struct RecordWrite {
    pub(crate) records: Vec<Opaque>,
    /// The token of a flush, or `None` for a sync.
    pub(crate) token: Option<u64>,
}

impl PendingWrite {
    /// Returns the snapshot that this write installs, if it stores the final chunk of one.
    pub fn installed(&self) -> Option<&Arc<Snapshot>> {
        match self.snapshot.as_deref() {
            Some(SnapshotWrite::Part {
                snapshot,
                installs: Some(_),
                ..
            }) => Some(snapshot),
            _ => None,
        }
    }
}

/// An atomic step of a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WriteStep {
    /// Stores a chunk of a snapshot that is being received.
    StoreChunk,
    /// Makes a taken or received snapshot the current one.
    SwitchSnapshot,
    /// Deletes the log that a received snapshot supersedes.
    DropLog,
    /// Deletes the entries that a snapshot covers.
    Compact,
    /// Deletes the entries that the write replaces.
    Truncate,
    /// Appends one entry.
    Append,
}

/// A server's simulated disk.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    hard_state: HardState,
    log: ChunkedVec<Entry<Command>>,
    /// The index preceding the first entry of `log`. Entries up to `compacted` may still be in
    /// `log`, but count as deleted.
    origin: Index,
    compacted: Index,
    snapshot: Option<Arc<Snapshot>>,
    /// The snapshots that may still be needed, with their serialized data.
    images: Vec<(Arc<Snapshot>, Arc<[u8]>)>,
    /// A partially received snapshot, with its bytes so far.
    partial: Option<(Arc<Snapshot>, Vec<u8>)>,
    /// A durable copy of the state machine, with its last applied index.
    state_machine: Option<(Index, Arc<Store>)>,
    /// The durable records of an external node.
    records: ChunkedVec<Opaque>,
    pending: VecDeque<PendingWrite>,
    /// The upper bound on write latency, if any.
    pub(crate) max_latency_us: Option<u64>,
    /// The write latency, if it differs from the cluster's default.
    pub(crate) latency: Option<DelayDistribution>,
    /// Cached log-normal parameters of the write latency.
    pub(crate) latency_cache: LogNormalCache,
    state: DiskState,
    /// Whether a record fails its checksum, which prevents the server from restarting.
    pub(crate) corrupt: bool,
    /// The contents that are really durable, if the disk acknowledges writes without persisting
    /// them.
    durable: Option<Box<Disk>>,
}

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
    /// Creates a disk whose log has the given terms.
    ///
    /// Entries with the same index and term are identical on every disk, as the Log Matching
    /// property requires.
    pub(crate) fn with_log(initial: &InitialLog) -> Disk {
        let mut disk = Disk::default();
        for (&term, index) in initial.terms.iter().zip(1_u64..) {
            let value = format!("{index}.{}", term.0);
            disk.log.push(Entry {
                index: Index(index),
                term,
                payload: Payload::Command(Command::new(ClientId::USER, 0, "x", &value)),
            });
        }

        let last = initial.terms.last().copied().unwrap_or_default();
        disk.hard_state.term = initial.term.unwrap_or_default().max(last);
        disk
    }

    /// Returns the durable hard state.
    pub fn hard_state(&self) -> HardState {
        self.hard_state
    }

    /// Returns the durable log entries, excluding compacted ones.
    pub fn entries(&self) -> impl Iterator<Item = &Entry<Command>> {
        let compacted = self.compacted;
        self.log.iter().filter(move |entry| entry.index > compacted)
    }

    /// Returns the snapshot that a restart would load.
    pub fn snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.snapshot.as_ref()
    }

    /// Returns the partially received snapshot that a restart would resume, if any.
    pub fn resumable_snapshot(&self) -> Option<&Arc<Snapshot>> {
        let (snapshot, _) = self.partial.as_ref()?;
        (snapshot.last.index > self.covered().index).then_some(snapshot)
    }

    /// Returns the last applied index of the durable state machine, or zero if there is none.
    pub fn applied(&self) -> Index {
        self.state_machine()
            .map_or(Index::ZERO, |(applied, _)| *applied)
    }

    /// Returns the durable state machine, unless a fault has removed entries that it applied.
    pub(crate) fn state_machine(&self) -> Option<&(Index, Arc<Store>)> {
        self.state_machine
            .as_ref()
            .filter(|(applied, _)| *applied <= self.last().index)
    }

    pub(crate) fn store_state_machine(&mut self, applied: Index, store: Store) {
        self.state_machine = Some((applied, Arc::new(store)));
    }

    /// Returns the position of the snapshot's last entry, or the default if there is no snapshot.
    pub fn covered(&self) -> Position {
        self.snapshot
            .as_ref()
            .map(|snapshot| snapshot.last)
            .unwrap_or_default()
    }

    /// Returns the entry at `index`, unless it is compacted.
    pub fn entry(&self, index: Index) -> Option<&Entry<Command>> {
        if index <= self.compacted {
            return None;
        }
        let offset = index.0.checked_sub(self.origin.0 + 1)?;
        self.log.get(offset as usize)
    }

    fn last_entry(&self) -> Option<&Entry<Command>> {
        self.log.last().filter(|entry| entry.index > self.compacted)
    }

    /// Returns whether the log ends before the snapshot or conflicts with it. A crash leaves such a
    /// log behind if it interrupts the installation of a snapshot.
    pub fn has_stale_log(&self) -> bool {
        let covered = self.covered();
        match self.entry(covered.index) {
            Some(entry) => entry.term != covered.term,
            None => self
                .last_entry()
                .is_some_and(|last| last.index < covered.index),
        }
    }

    /// Returns the position of the last entry that a restart recovers, counting the snapshot.
    pub fn last(&self) -> Position {
        match self.last_entry() {
            Some(entry) if !self.has_stale_log() => entry.position(),
            _ => self.covered(),
        }
    }

    /// Returns the serialized data of `snapshot`, if it is on this disk.
    pub fn image(&self, snapshot: &Snapshot) -> Option<&Arc<[u8]>> {
        // Two servers' snapshots of the same index need not have the same bytes.
        let name = |snapshot: &Snapshot| (snapshot.last, snapshot.taken_by);
        let (_, image) = self
            .images
            .iter()
            .find(|(other, _)| name(other) == name(snapshot))?;
        Some(image)
    }

    /// Stores a snapshot's data and deletes the data of snapshots that are no longer `needed`.
    pub(crate) fn store_image(
        &mut self,
        snapshot: Arc<Snapshot>,
        image: Arc<[u8]>,
        needed: impl Fn(&Snapshot) -> bool,
    ) {
        self.images.retain(|(other, _)| needed(other));
        self.images.push((snapshot, image));
    }

    /// Returns the durable records of an external node, oldest first.
    pub(crate) fn records(&self) -> impl Iterator<Item = &Opaque> {
        self.records.iter()
    }

    pub(crate) fn append_records(&mut self, records: Vec<Opaque>) {
        for record in records {
            self.records.push(record);
        }
    }

    /// Discards the log and snapshot that an external node's records were assumed to contain.
    pub(crate) fn forget_raft_state(&mut self) {
        self.snapshot = None;
        self.drop_log(Index::ZERO);
    }

    /// Returns the pending writes, oldest first.
    pub fn pending(&self) -> impl Iterator<Item = &PendingWrite> {
        self.pending.iter()
    }

    /// Returns the durable state that a restarting server would load.
    pub fn saved(&self) -> Saved<Command> {
        Saved {
            hard_state: self.hard_state,
            snapshot: self.snapshot.clone(),
            partial: self
                .partial
                .as_ref()
                .map(|(snapshot, bytes)| (Arc::clone(snapshot), bytes.len() as u64)),
            entries: self.entries().cloned().collect(),
            applied: self.applied(),
        }
    }

    #[inline]
    pub(crate) fn next_done_at(&self) -> Option<Time> {
        let first = self.pending.front()?;
        let blocked = match self.state {
            DiskState::Healthy | DiskState::Failing => false,
            DiskState::Stuck => true,
            DiskState::Full => first.log.is_some() || first.snapshot.is_some(),
        };
        if blocked {
            return None;
        }
        Some(first.done_at)
    }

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

    /// Deletes the entries from `first` onwards. If the log would then end before the snapshot,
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

    /// Discards the log. The next entry will have the index after `last`.
    fn drop_log(&mut self, last: Index) {
        self.log = ChunkedVec::default();
        self.origin = last;
        self.compacted = last;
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

    /// Returns the steps of the oldest pending write that follow its hard state, in the order that
    /// the core prescribes. A crash can happen between any two of them.
    pub fn write_steps(&self) -> Vec<WriteStep> {
        let Some(write) = self.pending.front() else {
            return Vec::new();
        };
        let mut steps = Vec::new();

        match write.snapshot.as_deref() {
            Some(SnapshotWrite::Taken(_)) => steps.push(WriteStep::SwitchSnapshot),
            Some(SnapshotWrite::Part { installs, .. }) => {
                steps.push(WriteStep::StoreChunk);
                if installs.is_some() {
                    steps.push(WriteStep::SwitchSnapshot);
                }
                if *installs == Some(Install::DropLog) {
                    steps.push(WriteStep::DropLog);
                }
            }
            None => {}
        }
        if write.compact.is_some() {
            steps.push(WriteStep::Compact);
        }

        if write.log.is_some_and(|log| self.entry(log.first).is_some()) {
            steps.push(WriteStep::Truncate);
        }
        steps.extend(write.entries.iter().map(|_| WriteStep::Append));
        steps
    }

    /// Reduces the oldest pending write to its hard state and `steps`, which must be a prefix of
    /// [`Disk::write_steps`].
    pub fn tear(&mut self, steps: &[WriteStep]) {
        let Some(write) = self.pending.front_mut() else {
            return;
        };
        let done = |step| steps.contains(&step);

        // A crash before the log is dropped leaves the old log next to the new snapshot.
        if let Some(SnapshotWrite::Part { installs, .. }) = write.snapshot.as_deref_mut()
            && !done(WriteStep::DropLog)
        {
            *installs = if done(WriteStep::SwitchSnapshot) {
                Some(Install::KeepLog)
            } else {
                None
            };
        }
        if !done(WriteStep::StoreChunk) && !done(WriteStep::SwitchSnapshot) {
            write.snapshot = None;
        }
        if !done(WriteStep::Compact) {
            write.compact = None;
        }

        let appended = steps
            .iter()
            .filter(|&&step| step == WriteStep::Append)
            .count();
        write.entries.truncate(appended);
        if appended == 0 && !done(WriteStep::Truncate) {
            write.log = None;
        }
        // With no entry appended, the range is empty and only truncates.
        if let Some(log) = &mut write.log {
            log.last = log.first.plus(appended as u64).previous();
        }
    }

    /// Queues a write, delaying it if necessary so that writes complete in order.
    pub(crate) fn begin(&mut self, mut write: PendingWrite) {
        if let Some(previous) = self.pending.back() {
            write.done_at = write.done_at.max(previous.done_at);
        }
        self.pending.push_back(write);
    }

    /// Makes the oldest pending write durable and returns it, with its entries moved into the log.
    /// Calls `on_write` before anything changes.
    pub fn finish(&mut self, on_write: impl FnOnce(&PendingWrite)) -> Option<PendingWrite> {
        let mut write = self.pending.pop_front()?;
        on_write(&write);

        if let Some(external) = &mut write.records {
            self.append_records(std::mem::take(&mut external.records));
        }
        if let Some(hard_state) = write.hard_state {
            self.hard_state = hard_state;
        }

        match write.snapshot.as_deref() {
            Some(SnapshotWrite::Taken(snapshot)) => self.snapshot = Some(Arc::clone(snapshot)),
            Some(SnapshotWrite::Part {
                snapshot,
                offset,
                data,
                installs,
            }) => self.store_chunk(snapshot, *offset, data, *installs),
            None => {}
        }

        if let Some(to) = write.compact {
            self.compacted = self.compacted.max(to);
        }
        if let Some(log) = write.log {
            self.replace_entries(log.first, &mut write.entries);
        }
        Some(write)
    }

    /// Replaces the log from index `first` on with `entries`, which it leaves empty for reuse.
    #[inline]
    fn replace_entries(&mut self, first: Index, entries: &mut Vec<Entry<Command>>) {
        // With rules disabled, the log may end before the snapshot. Restart it after the gap.
        let previous = first.previous();
        let end = self.origin.0 + self.log.len() as u64;
        if self.log.is_empty() || end < previous.0 {
            self.log = ChunkedVec::default();
            self.origin = previous;
        }

        let kept = previous.0.saturating_sub(self.origin.0);
        self.log.truncate(kept as usize);
        for entry in entries.drain(..) {
            let next = self.origin.0 + self.log.len() as u64 + 1;
            debug_assert_eq!(entry.index.0, next, "no gaps on disk");
            self.log.push(entry);
        }
    }

    /// Stores a chunk of a received snapshot. The last chunk makes that snapshot the current one.
    fn store_chunk(
        &mut self,
        snapshot: &Arc<Snapshot>,
        offset: u64,
        data: &[u8],
        installs: Option<Install>,
    ) {
        let mut bytes = match self.partial.take() {
            Some((other, bytes)) if other == *snapshot => bytes,
            // The chunk starts a new snapshot, which displaces any other partial one.
            _ => Vec::new(),
        };
        bytes.truncate(offset as usize);
        bytes.extend_from_slice(data);

        let Some(install) = installs else {
            self.partial = Some((Arc::clone(snapshot), bytes));
            return;
        };

        self.snapshot = Some(Arc::clone(snapshot));
        self.images.clear();
        self.images.push((Arc::clone(snapshot), bytes.into()));
        if install == Install::DropLog {
            self.drop_log(snapshot.last.index);
        }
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
