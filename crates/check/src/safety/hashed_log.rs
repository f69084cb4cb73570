//! The invariant checker's copy of each server's log. It stores terms and hashes instead of
//! commands.
//!
//! Each entry stores a hash of the log up to and including itself, so two log prefixes can be
//! compared in constant time.

use std::collections::BTreeMap;

use raftworks_core::{Entry, Index, Position, ServerId, Term};
use raftworks_sim::Command;
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::digest::mix;
use raftworks_sim::hash::payload_hash;

use super::quorum::{ServerSet, server_bit};

/// A term that never occurs. It marks a forgotten entry in `GhostEntries::first`, which cannot have
/// gaps.
const FORGOTTEN: Term = Term(u64::MAX);

/// A log entry, reduced to its term and prefix hash.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct HashedEntry {
    pub(super) term: Term,
    /// Hash of the log up to and including this entry.
    pub(super) prefix_hash: u64,
}

/// Returns the hash of a single entry, given the hash of its payload.
pub(super) fn entry_hash(term: Term, payload: u64) -> u64 {
    mix(term.0, payload)
}

#[derive(Clone, Debug, Default)]
pub(super) struct HashedLog {
    records: ChunkedVec<HashedEntry>,
    /// Copy of the last entry, or the default if the log is empty.
    last_entry: HashedEntry,
}

impl HashedLog {
    pub(super) fn len(&self) -> u64 {
        self.records.len() as u64
    }

    pub(super) fn get(&self, index: Index) -> Option<HashedEntry> {
        let offset = (index.0 as usize).checked_sub(1)?;
        self.records.get(offset).copied()
    }

    pub(super) fn last(&self) -> Position {
        Position {
            term: self.last_entry.term,
            index: Index(self.len()),
        }
    }

    /// Returns the hash of the log up to `index`, or `None` if the log is shorter than that.
    pub(super) fn prefix_hash(&self, index: Index) -> Option<u64> {
        match index {
            Index::ZERO => Some(0),
            _ => self.get(index).map(|record| record.prefix_hash),
        }
    }

    /// Returns whether both logs reach `index` and are identical up to it.
    pub(super) fn agrees_with(&self, other: &HashedLog, index: Index) -> bool {
        match (self.prefix_hash(index), other.prefix_hash(index)) {
            (Some(ours), Some(theirs)) => ours == theirs,
            _ => false,
        }
    }

    /// Returns the last index up to which both logs are identical.
    pub(super) fn last_common_index(&self, other: &HashedLog) -> Index {
        (1..=self.len().min(other.len()))
            .rev()
            .map(Index)
            .find(|&index| self.agrees_with(other, index))
            .unwrap_or(Index::ZERO)
    }

    /// Returns whether the log has an entry with this index and term.
    pub(super) fn has_position(&self, position: Position) -> bool {
        self.get(position.index)
            .is_some_and(|entry| entry.term == position.term)
    }

    /// Returns whether the log contains exactly this entry.
    pub(super) fn contains(&self, entry: &Entry<Command>) -> bool {
        let Some(record) = self.get(entry.index) else {
            return false;
        };
        if record.term != entry.term {
            return false;
        }

        let before = self.prefix_hash(entry.index.previous()).unwrap_or(0);
        record.prefix_hash == mix(before, entry_hash(entry.term, payload_hash(&entry.payload)))
    }

    pub(super) fn append(&mut self, entry: &Entry<Command>) -> HashedEntry {
        self.append_hashed(entry.term, payload_hash(&entry.payload))
    }

    /// Appends an entry whose payload has the hash `payload`.
    pub(super) fn append_hashed(&mut self, term: Term, payload: u64) -> HashedEntry {
        let prefix_hash = mix(self.last_entry.prefix_hash, entry_hash(term, payload));
        self.push(HashedEntry { term, prefix_hash })
    }

    pub(super) fn push(&mut self, record: HashedEntry) -> HashedEntry {
        self.last_entry = record;
        self.records.push(record);
        record
    }

    pub(super) fn truncate_from(&mut self, first: Index) {
        if first.0 <= self.len() {
            self.records.truncate(first.previous().0 as usize);
            self.last_entry = self.records.last().copied().unwrap_or_default();
        }
    }
}

/// Every entry that has ever appeared in any log, keyed by index and term.
///
/// For each entry, this stores its prefix hash and the servers that persisted it.
#[derive(Clone, Debug, Default)]
pub(super) struct GhostEntries {
    /// First entry seen at each index.
    first: ChunkedVec<GhostEntry>,
    /// Entries of other terms seen at those indexes.
    others: BTreeMap<(Index, Term), GhostEntry>,
}

#[derive(Clone, Copy, Debug)]
struct GhostEntry {
    record: HashedEntry,
    /// Servers that persisted the entry. The core counts only if it did so in the entry's term.
    holders: ServerSet,
}

impl GhostEntries {
    /// Registers an entry that appeared in a log. Returns whether its prefix hash matches earlier
    /// sightings of the same index and term (Log Matching).
    pub(super) fn register(&mut self, index: Index, record: HashedEntry) -> bool {
        let offset = index.0 as usize - 1;
        if offset == self.first.len() {
            self.first.push(GhostEntry { record, holders: 0 });
            return true;
        }

        match self.first.get(offset) {
            Some(ghost) if ghost.record.term == record.term => ghost.record == record,
            _ => {
                let fresh = GhostEntry { record, holders: 0 };
                let ghost = self.others.entry((index, record.term)).or_insert(fresh);
                ghost.record == record
            }
        }
    }

    /// Forgets an entry, so that another one may take its index and term.
    pub(super) fn forget(&mut self, index: Index, record: HashedEntry) {
        match self.first.get_mut(index.0 as usize - 1) {
            Some(ghost) if ghost.record == record => ghost.record.term = FORGOTTEN,
            _ => {
                self.others.remove(&(index, record.term));
            }
        }
    }

    /// Returns the servers that `add_holder` has recorded for the entry.
    pub(super) fn holders(&self, index: Index, record: HashedEntry) -> ServerSet {
        if let Some(ghost) = self.first.get(index.0 as usize - 1)
            && ghost.record == record
        {
            return ghost.holders;
        }
        self.others
            .get(&(index, record.term))
            .map_or(0, |ghost| ghost.holders)
    }

    /// Records that `server` persisted the entry, and returns the updated set of holders. The set
    /// is empty if the entry is not registered.
    pub(super) fn add_holder(
        &mut self,
        index: Index,
        record: HashedEntry,
        server: ServerId,
    ) -> ServerSet {
        let offset = index.0 as usize - 1;
        let ghost = match self.first.get_mut(offset) {
            Some(ghost) if ghost.record == record => Some(ghost),
            _ => self.others.get_mut(&(index, record.term)),
        };
        let Some(ghost) = ghost.filter(|ghost| ghost.record == record) else {
            return 0;
        };

        ghost.holders |= server_bit(server);
        ghost.holders
    }
}
