//! The library's two storage traits. Every write completes in the background.

use std::cmp::Ordering;
use std::collections::VecDeque;
use std::convert::Infallible;
use std::ops::Range;

use bytes::Bytes;
use sailing_proto::{
    EntriesRead, Entry, HardState, Index, LogDone, LogStore, MaybeOwned, OpId, SnapshotChunkRead,
    SnapshotMeta, SnapshotStaging, StableDone, StableStore, Term,
};

/// The encoded size of a command, which is a `u64`.
pub(crate) const COMMAND_BYTES: u64 = 8;

/// The size of the largest snapshot that a server accepts. Ours hold only one number.
const MAX_SNAPSHOT_BYTES: usize = 1024;

/// One write to either store.
#[derive(Clone, Debug)]
pub enum Record {
    /// Entries, which replace those at the same and later indexes.
    Append(OpId, Vec<Entry>),
    /// The removal of the entries up to this index.
    Compact(Index),
    /// The replacement of the whole log by a snapshot with this last index and term.
    Restore(Index, Term),
    /// The hard state, which includes the term and vote.
    Hard(OpId, HardState<u64>),
    /// A snapshot that was taken or received.
    Snapshot(OpId, SnapshotMeta<u64>, Bytes),
}

/// Rebuilds both stores from the durable `records`.
pub fn recover(records: &[Record]) -> (Log, Stable) {
    let mut log = Log::default();
    let mut stable = Stable::default();
    for record in records.iter().cloned() {
        match record {
            Record::Append(id, entries) => log.submit_append(id, &entries),
            Record::Compact(index) => log.compact(index),
            Record::Restore(index, term) => log.restore(index, term),
            Record::Hard(_, state) => {
                stable.hard = Some(state);
                stable.latest = Some(state);
            }
            Record::Snapshot(_, meta, data) => {
                stable.durable_snapshot = Some(meta.clone());
                stable.snapshot = Some((meta, data));
            }
        }
    }

    // The replay has queued the log's records again, but they are on the disk already.
    log.writes.clear();
    log.waiting.clear();
    (log, stable)
}

/// Takes the records that both stores have queued for the disk, in the order to write them.
pub fn take_writes(log: &mut Log, stable: &mut Stable) -> Vec<Record> {
    stable
        .writes
        .drain(..)
        .chain(log.writes.drain(..))
        .collect()
}

/// Tells the store that wrote `record` that it is durable.
pub fn complete(record: Record, log: &mut Log, stable: &mut Stable) {
    match record {
        Record::Append(id, _) if log.waiting.contains(&id) => {
            log.waiting.retain(|other| *other != id);
            log.done.push_back(LogDone::Appended(id));
        }
        // `restore` has discarded the entries of this append, and has no completion itself.
        Record::Append(..) => cov_mark::hit!(snapshot_replaced_unwritten_entries),
        Record::Restore(..) => {}
        Record::Compact(index) => log.done.push_back(LogDone::Compacted(index)),
        Record::Hard(id, state) => {
            stable.hard = Some(state);
            stable.done.push_back(StableDone::Wrote(id));
        }
        Record::Snapshot(id, meta, _) => {
            stable.durable_snapshot = Some(meta);
            stable.done.push_back(StableDone::SnapshotWritten(id));
        }
    }
}

/// The log store.
#[derive(Default)]
pub struct Log {
    /// The index of the entry before `entries`.
    pub base: u64,
    /// The term of that entry.
    pub base_term: Term,
    /// The entries, including those that are not yet durable.
    pub entries: Vec<Entry>,
    /// The records that have yet to be passed to the disk.
    pub writes: Vec<Record>,
    /// The appends that are not yet durable, except those that `restore` has discarded.
    pub waiting: Vec<OpId>,
    /// The completions that the library has yet to poll.
    pub done: VecDeque<LogDone>,
}

impl Log {
    /// Returns the position in `entries` of `index`, which must be after `base`.
    fn offset(&self, index: Index) -> usize {
        (index.get() - self.base - 1) as usize
    }
}

impl LogStore for Log {
    type Error = Infallible;

    fn first_index(&self) -> Index {
        Index::new(self.base + 1)
    }

    fn last_index(&self) -> Index {
        Index::new(self.base + self.entries.len() as u64)
    }

    fn term(&self, index: Index) -> Result<Term, Infallible> {
        // The trait requires term 0, and not an error, for an index outside the log.
        Ok(match index.get().cmp(&self.base) {
            Ordering::Less => Term::ZERO,
            Ordering::Equal => self.base_term,
            Ordering::Greater => self
                .entries
                .get(self.offset(index))
                .map_or(Term::ZERO, Entry::term),
        })
    }

    fn entries(&self, range: Range<Index>, max_bytes: u64) -> Result<EntriesRead<'_>, Infallible> {
        let start = self.offset(range.start).min(self.entries.len());
        let end = self.offset(range.end).min(self.entries.len());
        let slice = &self.entries[start..end];

        let max_entries = (max_bytes / COMMAND_BYTES).max(1) as usize;
        let count = slice.len().min(max_entries);
        Ok(EntriesRead::Ready(MaybeOwned::Borrowed(&slice[..count])))
    }

    fn submit_append(&mut self, id: OpId, entries: &[Entry]) {
        if let Some(first) = entries.first() {
            let kept = self.offset(first.index());
            self.entries.truncate(kept);
        }
        self.entries.extend_from_slice(entries);

        self.waiting.push(id);
        self.writes.push(Record::Append(id, entries.to_vec()));
    }

    fn compact(&mut self, up_to: Index) {
        if up_to.get() > self.base {
            self.base_term = self.term(up_to).unwrap();
            self.entries.drain(..(up_to.get() - self.base) as usize);
            self.base = up_to.get();
            self.writes.push(Record::Compact(up_to));
        }
    }

    fn restore(&mut self, index: Index, term: Term) {
        self.base = index.get();
        self.base_term = term;
        self.entries.clear();
        self.writes.push(Record::Restore(index, term));

        // The trait forbids completions for discarded entries, which the library would acknowledge.
        self.waiting.clear();
        self.done.clear();
    }

    fn poll(&mut self) -> Option<Result<LogDone, Infallible>> {
        self.done.pop_front().map(Ok)
    }

    fn has_pending(&self) -> bool {
        !self.done.is_empty()
    }
}

/// The store for the hard state and the snapshot.
#[derive(Default)]
pub struct Stable {
    /// The durable hard state.
    pub hard: Option<HardState<u64>>,
    /// The hard state that was last submitted.
    pub latest: Option<HardState<u64>>,
    /// The snapshot that was last submitted.
    pub snapshot: Option<(SnapshotMeta<u64>, Bytes)>,
    /// The snapshot that last became durable.
    pub durable_snapshot: Option<SnapshotMeta<u64>>,
    /// The snapshot that is being received in chunks.
    pub staging: Option<(SnapshotMeta<u64>, SnapshotStaging)>,
    /// The records that have yet to be passed to the disk.
    pub writes: Vec<Record>,
    /// The completions that the library has yet to poll.
    pub done: VecDeque<StableDone>,
}

impl StableStore for Stable {
    type NodeId = u64;
    type Error = Infallible;

    fn hard_state(&self) -> HardState<u64> {
        self.hard.unwrap_or(HardState::initial())
    }

    fn submit_write(&mut self, id: OpId, state: HardState<u64>) {
        self.latest = Some(state);
        self.writes.push(Record::Hard(id, state));
    }

    fn submit_snapshot(&mut self, id: OpId, meta: SnapshotMeta<u64>, data: Bytes) {
        self.snapshot = Some((meta.clone(), data.clone()));
        self.writes.push(Record::Snapshot(id, meta, data));
    }

    fn snapshot(&self) -> Option<(SnapshotMeta<u64>, Bytes)> {
        self.snapshot.clone()
    }

    fn durable_snapshot(&self) -> Option<SnapshotMeta<u64>> {
        self.durable_snapshot.clone()
    }

    fn snapshot_chunk(
        &self,
        offset: u64,
        len: u64,
    ) -> Option<Result<(SnapshotMeta<u64>, u64, SnapshotChunkRead), Infallible>> {
        self.resident_snapshot_chunk(offset, len)
    }

    fn accept_snapshot_chunk(
        &mut self,
        meta: &SnapshotMeta<u64>,
        total: u64,
        offset: u64,
        data: &Bytes,
    ) -> Result<u64, Infallible> {
        let is_started = self
            .staging
            .as_ref()
            .is_some_and(|(old, _)| old.identity_eq(meta));
        if !is_started {
            let staging = SnapshotStaging::new(meta.last_index(), total, MAX_SNAPSHOT_BYTES);
            self.staging = Some((meta.clone(), staging.unwrap()));
        }

        let (_, staging) = self.staging.as_mut().unwrap();
        Ok(staging.accept(offset, data).unwrap())
    }

    fn take_staged_snapshot(&mut self, meta: &SnapshotMeta<u64>) -> Option<Bytes> {
        self.staging
            .take_if(|(old, staging)| old.identity_eq(meta) && staging.is_complete())
            .map(|(_, staging)| staging.into_vec().into())
    }

    fn discard_snapshot_staging(&mut self) {
        self.staging = None;
    }

    fn poll(&mut self) -> Option<Result<StableDone, Infallible>> {
        self.done.pop_front().map(Ok)
    }

    fn has_pending(&self) -> bool {
        !self.done.is_empty()
    }
}
