//! The library's two storage traits. Every write completes in the background.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::ops::Range;

use bytes::Bytes;
use sailing_proto::{
    EntriesRead, Entry, HardState, Index, LogDone, LogStore, MaybeOwned, OpId, SnapshotChunkRead,
    SnapshotMeta, SnapshotStaging, StableDone, StableStore, Term,
};

/// One write to either store.
#[derive(Clone, Debug)]
pub enum Record {
    Append(OpId, Vec<Entry>),
    Compact(Index),
    Restore(Index, Term),
    Hard(OpId, HardState<u64>),
    Snapshot(OpId, SnapshotMeta<u64>, Bytes),
}

/// Rebuilds both stores from the durable `records`.
pub fn recover(records: &[Record]) -> (Log, Stable) {
    let (mut log, mut stable) = (Log::default(), Stable::default());
    for record in records.iter().cloned() {
        match record {
            Record::Append(id, entries) => log.submit_append(id, &entries),
            Record::Compact(index) => log.compact(index),
            Record::Restore(index, term) => log.restore(index, term),
            Record::Hard(_, state) => (stable.hard, stable.latest) = (Some(state), Some(state)),
            Record::Snapshot(_, meta, data) => {
                stable.durable_snapshot = Some(meta.clone());
                stable.snapshot = Some((meta, data));
            }
        }
    }
    log.writes.clear();
    log.waiting.clear();
    (log, stable)
}

/// Tells the store that wrote `record` that it is durable.
pub fn complete(record: Record, log: &mut Log, stable: &mut Stable) {
    match record {
        Record::Append(id, _) if log.waiting.contains(&id) => {
            log.waiting.retain(|other| *other != id);
            log.done.push_back(LogDone::Appended(id));
        }
        Record::Append(..) | Record::Restore(..) => {}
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
    pub base_term: Term,
    pub entries: Vec<Entry>,
    pub writes: Vec<Record>,
    /// Appends whose completion is still wanted.
    pub waiting: Vec<OpId>,
    pub done: VecDeque<LogDone>,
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
        Ok(match index.get().checked_sub(self.base) {
            Some(0) => self.base_term,
            Some(n) => self
                .entries
                .get(n as usize - 1)
                .map_or(Term::ZERO, Entry::term),
            None => Term::ZERO,
        })
    }
    fn entries(&self, range: Range<Index>, max_bytes: u64) -> Result<EntriesRead<'_>, Infallible> {
        let at = |index: Index| ((index.get() - self.base - 1) as usize).min(self.entries.len());
        let slice = &self.entries[at(range.start)..at(range.end)];
        let count = slice.len().min((max_bytes / 8).max(1) as usize);
        Ok(EntriesRead::Ready(MaybeOwned::Borrowed(&slice[..count])))
    }
    fn submit_append(&mut self, id: OpId, entries: &[Entry]) {
        if let Some(first) = entries.first() {
            self.entries
                .truncate((first.index().get() - self.base - 1) as usize);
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
        (self.base, self.base_term) = (index.get(), term);
        self.entries.clear();
        self.waiting.clear();
        self.done.clear();
        self.writes.push(Record::Restore(index, term));
    }
    fn poll(&mut self) -> Option<Result<LogDone, Infallible>> {
        self.done.pop_front().map(Ok)
    }
    fn has_pending(&self) -> bool {
        !self.done.is_empty()
    }
}

/// The store for the term, the vote and the snapshot.
#[derive(Default)]
pub struct Stable {
    /// The durable term and vote.
    pub hard: Option<HardState<u64>>,
    /// The term and vote that were last submitted.
    pub latest: Option<HardState<u64>>,
    pub snapshot: Option<(SnapshotMeta<u64>, Bytes)>,
    pub durable_snapshot: Option<SnapshotMeta<u64>>,
    pub staging: Option<(SnapshotMeta<u64>, SnapshotStaging)>,
    pub writes: Vec<Record>,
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
        if !self
            .staging
            .as_ref()
            .is_some_and(|(old, _)| old.identity_eq(meta))
        {
            self.staging = Some((
                meta.clone(),
                SnapshotStaging::new(meta.last_index(), total, 1024).unwrap(),
            ));
        }
        Ok(self
            .staging
            .as_mut()
            .unwrap()
            .1
            .accept(offset, data)
            .unwrap())
    }
    fn take_staged_snapshot(&mut self, meta: &SnapshotMeta<u64>) -> Option<Bytes> {
        let staged = self
            .staging
            .take_if(|(old, staging)| old.identity_eq(meta) && staging.is_complete());
        staged.map(|(_, staging)| staging.into_vec().into())
    }
    fn discard_snapshot_staging(&mut self) {
        self.staging = None
    }
    fn poll(&mut self) -> Option<Result<StableDone, Infallible>> {
        self.done.pop_front().map(Ok)
    }
    fn has_pending(&self) -> bool {
        !self.done.is_empty()
    }
}
