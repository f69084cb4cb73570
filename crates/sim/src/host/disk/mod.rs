//! A simulated disk: a server's durable state and its queue of pending writes.
//!
//! Each write has its own latency, but writes complete in the order in which they were issued. A
//! write is atomic unless a fault tears it between two of its steps. A crash discards pending
//! writes; `driver/disk_faults.rs` decides how much of them survives.

mod faults;
mod write;

use std::collections::VecDeque;
use std::sync::Arc;

pub use faults::DiskState;
use raftworks_core::{
    Entry, HardState, Index, Install, Payload, Position, Saved, ServerId, Snapshot, SnapshotWrite,
    Time,
};
pub(crate) use write::RecordWrite;
pub use write::{PendingWrite, WriteStep};

use crate::chunked_vec::ChunkedVec;
use crate::external::Opaque;
use crate::kv::{ClientId, Command, Store};
use crate::rng::DelayDistribution;
use crate::rng::lognormal::LogNormalCache;
use crate::settings::ClusterSettings;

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

impl Disk {
    /// Creates the disk that server `id` has at time zero.
    ///
    /// Entries with the same index and term are identical on every disk, as the Log Matching
    /// property requires.
    pub(crate) fn initial(settings: &ClusterSettings, id: ServerId) -> Disk {
        let mut disk = Disk {
            hard_state: settings.initial_hard_state(id),
            ..Disk::default()
        };

        let terms = settings.initial_log(id).map_or(&[][..], |log| &log.terms);
        for (&term, index) in terms.iter().zip(1_u64..) {
            let value = format!("{index}.{}", term.0);
            disk.log.push(Entry {
                index: Index(index),
                term,
                payload: Payload::Command(Command::new(
                    ClientId::USER,
                    0,
                    crate::settings::INITIAL_KEY,
                    &value,
                )),
            });
        }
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
            .map_or_default(|snapshot| snapshot.last)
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
        let identity = |snapshot: &Snapshot| (snapshot.last, snapshot.taken_by);
        let (_, image) = self
            .images
            .iter()
            .find(|(other, _)| identity(other) == identity(snapshot))?;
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
        if self.log.is_empty() || self.log_end() < previous {
            self.log = ChunkedVec::default();
            self.origin = previous;
        }

        let kept = previous.0.saturating_sub(self.origin.0);
        self.log.truncate(kept as usize);
        for entry in entries.drain(..) {
            debug_assert_eq!(entry.index, self.log_end().next(), "no gaps on disk");
            self.log.push(entry);
        }
    }

    /// Returns the index of the last entry in `log`, compacted or not, or `origin` if it is empty.
    #[inline]
    fn log_end(&self) -> Index {
        Index(self.origin.0 + self.log.len() as u64)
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

    /// Discards the log. The next entry will have the index after `last`.
    fn drop_log(&mut self, last: Index) {
        self.log = ChunkedVec::default();
        self.origin = last;
        self.compacted = last;
    }
}
