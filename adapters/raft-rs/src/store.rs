//! The log in memory, and the records from which it is recovered.

use raft::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft::{GetEntriesContext, RaftState, Result, StorageError};

/// An upper bound on the encoded size of an entry with a command.
pub(crate) const ENTRY_BYTES: u64 = 16;

// Every server starts from a snapshot that names the initial members.
const INITIAL_SNAPSHOT_INDEX: u64 = 1;
const INITIAL_SNAPSHOT_TERM: u64 = 1;

/// One atomic write.
#[derive(Clone, Debug)]
pub enum Record {
    /// The parts of a `Ready` that must be stored.
    Ready {
        /// A snapshot from the leader, which replaces the log.
        snapshot: Option<Snapshot>,
        /// Entries, which replace those at the same and later indexes.
        entries: Vec<Entry>,
        /// The term, vote and commit index.
        hard_state: Option<HardState>,
    },
    /// A new commit index.
    Commit(u64),
    /// The server's own snapshot, which replaces the entries that it covers.
    Compact(Snapshot),
}

/// The state that raft-rs reads through its `Storage` trait. It includes unsynced writes.
#[derive(Default)]
pub(crate) struct Store {
    pub(crate) hard_state: HardState,
    /// The snapshot that precedes `entries`.
    snapshot: Snapshot,
    entries: Vec<Entry>,
    /// The index of the last applied entry.
    pub(crate) applied: u64,
    /// The members as of `applied`.
    pub(crate) members: ConfState,
}

impl Store {
    /// Replays `disk` on top of the cluster's first snapshot, which names the initial `members`.
    pub(crate) fn recover(members: ConfState, disk: &[Record]) -> Store {
        let mut store = Store::default();
        store.hard_state.set_term(INITIAL_SNAPSHOT_TERM);
        store.hard_state.set_commit(INITIAL_SNAPSHOT_INDEX);
        let initial = snapshot(INITIAL_SNAPSHOT_INDEX, INITIAL_SNAPSHOT_TERM, members);
        store.install(&initial);

        for record in disk {
            store.update(record);
        }
        store
    }

    /// Applies a record, whether it is new or replayed.
    pub(crate) fn update(&mut self, record: &Record) {
        match record {
            Record::Ready {
                snapshot,
                entries,
                hard_state,
            } => {
                if let Some(snapshot) = snapshot {
                    self.entries.clear();
                    self.install(snapshot);
                }
                self.append(entries);
                if let Some(hard_state) = hard_state {
                    self.hard_state.clone_from(hard_state);
                }
            }
            Record::Commit(index) => self.hard_state.set_commit(*index),
            Record::Compact(snapshot) => {
                let covered = self.offset(snapshot.get_metadata().get_index() + 1);
                self.entries.drain(..covered);
                self.install(snapshot);
            }
        }
    }

    fn append(&mut self, entries: &[Entry]) {
        if let Some(first) = entries.first() {
            self.entries.truncate(self.offset(first.get_index()));
            self.entries.extend_from_slice(entries);
        }
    }

    fn install(&mut self, snapshot: &Snapshot) {
        self.applied = snapshot.get_metadata().get_index();
        self.members = snapshot.get_metadata().get_conf_state().clone();
        self.snapshot.clone_from(snapshot);
    }

    /// Returns a snapshot at the last applied entry. The stored snapshot may predate a new member,
    /// and raft-rs ignores a snapshot that does not list its recipient.
    pub(crate) fn take_snapshot(&self) -> Snapshot {
        let term = self.term_at(self.applied).expect("it is in the log");
        snapshot(self.applied, term, self.members.clone())
    }

    pub(crate) fn snapshot_index(&self) -> u64 {
        self.snapshot.get_metadata().get_index()
    }

    pub(crate) fn snapshot_term(&self) -> u64 {
        self.snapshot.get_metadata().get_term()
    }

    pub(crate) fn entry(&self, index: u64) -> Result<&Entry> {
        if index <= self.snapshot_index() {
            return Err(StorageError::Compacted.into());
        }
        self.entries
            .get(self.offset(index))
            .ok_or_else(|| StorageError::Unavailable.into())
    }

    pub(crate) fn term_at(&self, index: u64) -> Result<u64> {
        if index == self.snapshot_index() {
            return Ok(self.snapshot_term());
        }
        self.entry(index).map(Entry::get_term)
    }

    /// Returns the position in `entries` of `index`, which must be after the snapshot.
    fn offset(&self, index: u64) -> usize {
        (index - self.snapshot_index() - 1) as usize
    }
}

impl raft::Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState {
            hard_state: self.hard_state.clone(),
            conf_state: self.members.clone(),
        })
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        let max_entries = (max_size.into().unwrap_or(u64::MAX) / ENTRY_BYTES).max(1);
        (low..high)
            .take(max_entries.try_into().unwrap_or(usize::MAX))
            .map(|index| self.entry(index).cloned())
            .collect()
    }

    fn term(&self, index: u64) -> Result<u64> {
        self.term_at(index)
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.snapshot_index() + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.snapshot_index() + self.entries.len() as u64)
    }

    fn snapshot(&self, _request_index: u64, _to: u64) -> Result<Snapshot> {
        Ok(self.take_snapshot())
    }
}

/// Creates a snapshot. It needs no data, because its index identifies the simulated state machine.
fn snapshot(index: u64, term: u64, members: ConfState) -> Snapshot {
    let mut snapshot = Snapshot::default();
    let metadata = snapshot.mut_metadata();
    metadata.set_index(index);
    metadata.set_term(term);
    metadata.set_conf_state(members);
    snapshot
}
