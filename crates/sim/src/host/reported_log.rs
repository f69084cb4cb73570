//! The simulator's copy of an external node's log.

use raftworks_core::{Entry, Index, Position};

use crate::chunked_vec::ChunkedVec;
use crate::kv::Command;

/// The entries that a node has reported, after those that its snapshot covers.
#[derive(Clone, Debug, Default)]
pub struct ReportedLog {
    /// The index that precedes `entries`. Entries up to `base` may remain, but count as deleted.
    origin: Index,
    base: Position,
    entries: ChunkedVec<Entry<Command>>,
}

impl ReportedLog {
    /// Creates an empty log whose next entry follows `base`.
    pub(crate) fn starting_after(base: Position) -> ReportedLog {
        ReportedLog {
            origin: base.index,
            base,
            entries: ChunkedVec::default(),
        }
    }

    /// Returns the position that precedes the first entry.
    pub fn base(&self) -> Position {
        self.base
    }

    /// Returns the position of the last entry, or the base if there is none.
    pub fn last(&self) -> Position {
        self.entries.last().map_or(self.base, Entry::position)
    }

    /// Returns the entry at `index`, if the log has one.
    pub fn get(&self, index: Index) -> Option<&Entry<Command>> {
        if index <= self.base.index {
            return None;
        }
        let offset = index.0 - self.origin.0 - 1;
        self.entries.get(usize::try_from(offset).ok()?)
    }

    /// Returns the entries from `first` on.
    pub fn suffix(&self, first: Index) -> impl Iterator<Item = &Entry<Command>> {
        let before = first.previous().clamp(self.base.index, self.last().index);
        self.entries.iter_from((before.0 - self.origin.0) as usize)
    }

    /// Moves the base to a new snapshot. Returns whether the log contained the snapshot's last
    /// entry, in which case the later entries are kept.
    pub(crate) fn rebase(&mut self, base: Position) -> bool {
        let is_kept = self
            .get(base.index)
            .is_some_and(|entry| entry.term == base.term);
        if is_kept {
            self.base = base;
        } else {
            *self = ReportedLog::starting_after(base);
        }
        is_kept
    }

    /// Deletes the entries from `first` on, which must be after the base.
    pub(crate) fn truncate_from(&mut self, first: Index) {
        self.entries
            .truncate((first.0 - self.origin.0 - 1) as usize);
    }

    pub(crate) fn push(&mut self, entry: Entry<Command>) {
        debug_assert_eq!(entry.index, self.last().index.next(), "the log has no gaps");
        self.entries.push(entry);
    }
}
