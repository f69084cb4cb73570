//! The in-memory Raft log (§5.3).
//!
//! The log is the sequence of commands that every state machine applies. Each entry has an index,
//! counted from 1, and the term of the leader that created it. Together they form its [`Position`],
//! which identifies the entry on every server (Log Matching).
//!
//! A log changes in three ways. New entries are appended at the end. A follower truncates entries
//! that conflict with its leader's. And a snapshot lets a server *compact* the log, by discarding
//! entries from the front (§7):
//!
//! ```text
//! index   1  2  3  4  5  6
//! term    .  .  1  2  2  3
//!               ^        ^
//!             base      last
//! ```
//!
//! This log holds entries 4 to 6. Of the compacted entries, it remembers only the position of the
//! last, its *base*, because the consistency check for entry 4 needs it.
//!
//! # Representation
//!
//! Entries are stored in fixed-size, reference-counted chunks followed by an unshared tail, which
//! makes both cloning and appending cheap. The log does not track which entries are durable;
//! `Durability` does.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::entry::{Command, Entry, Payload};
use crate::error::RestoreError;
use crate::snapshot::Snapshot;
use crate::types::{Index, Position, Term};

/// Number of entries per chunk. Clones of a log share their full chunks, so cloning a server does
/// not copy its history.
const CHUNK_ENTRIES: usize = 64;

/// A server's in-memory log.
///
/// Indexes are contiguous and terms never decrease. The log starts at index 1, or just after the
/// last compacted entry.
#[derive(Clone, Debug)]
pub struct Log<C> {
    chunks: Vec<Arc<Vec<Entry<C>>>>,
    /// Entries after the last full chunk, at most `CHUNK_ENTRIES`. The tail is not shared, so
    /// appending needs no reference count check.
    tail: Vec<Entry<C>>,
    /// Index before the first stored entry. It can be lower than `base`, because compaction frees
    /// only whole chunks.
    origin: Index,
    /// Position of the last compacted entry.
    base: Position,
    last: Position,
}

impl<C> Default for Log<C> {
    fn default() -> Self {
        Log::starting_after(Position::default())
    }
}

impl<C> Log<C> {
    /// Creates an empty log whose first entry will follow `base`.
    pub(crate) fn starting_after(base: Position) -> Log<C> {
        Log {
            chunks: Vec::new(),
            tail: Vec::new(),
            origin: base.index,
            base,
            last: base,
        }
    }

    /// Returns the position of the last entry, or [`Log::base`] if the log is empty.
    pub fn last(&self) -> Position {
        self.last
    }

    /// Returns the position of the last compacted entry, or term and index zero if nothing has been
    /// compacted.
    ///
    /// All entries up to this position are committed and covered by a snapshot.
    pub fn base(&self) -> Position {
        self.base
    }

    /// Returns the number of entries, excluding compacted ones.
    pub fn len(&self) -> u64 {
        self.last.index.0.saturating_sub(self.base.index.0)
    }

    /// Returns whether the log has no entries, excluding compacted ones.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the entry at `index`, or `None` if it is compacted or past the end.
    pub fn get(&self, index: Index) -> Option<&Entry<C>> {
        if index <= self.base.index || index > self.last.index {
            return None;
        }
        let (chunk, offset) = self.locate_after(index.previous());
        self.chunk(chunk).get(offset)
    }

    /// Returns the given chunk, or the tail if `chunk` is past the last full one.
    #[inline]
    fn chunk(&self, chunk: usize) -> &[Entry<C>] {
        self.chunks.get(chunk).map_or(&self.tail, |whole| &**whole)
    }

    /// Returns the chunk number and the offset within it of the entry that follows `before`.
    fn locate_after(&self, before: Index) -> (usize, usize) {
        let offset = before.0.saturating_sub(self.origin.0) as usize;
        (offset / CHUNK_ENTRIES, offset % CHUNK_ENTRIES)
    }

    /// Returns the term at `index`, or `None` if `index` is before [`Log::base`] or past the end.
    ///
    /// In an uncompacted log, index 0 has term 0, so the consistency check for the first entry
    /// succeeds.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        // Both ends are known without a lookup. For the base, there is no entry to look up.
        if index == self.last.index {
            return Some(self.last.term);
        }
        if index == self.base.index {
            return Some(self.base.term);
        }
        self.get(index).map(|entry| entry.term)
    }

    /// Returns whether the log has an entry with this term and index.
    ///
    /// Any position before [`Log::base`] counts as present: compacted entries are committed, so
    /// they match the log of every later leader (Leader Completeness, §5.4).
    pub fn contains(&self, position: Position) -> bool {
        position.index < self.base.index || self.term_at(position.index) == Some(position.term)
    }

    /// Iterates over the entries from `first` to `last` inclusive, skipping indexes that are not in
    /// the log.
    pub fn range(&self, first: Index, last: Index) -> Range<'_, C> {
        let before = first.previous().max(self.base.index);
        let last = last.min(self.last.index);

        let (chunk, offset) = self.locate_after(before);
        let later_chunks = self.chunks.get(chunk.saturating_add(1)..);
        let in_tail = chunk >= self.chunks.len();
        Range {
            entries: self.chunk(chunk).get(offset..).unwrap_or_default().iter(),
            chunks: later_chunks.unwrap_or_default().iter(),
            // A range that starts in the tail already has it as `entries`.
            tail: if in_tail { &[] } else { &self.tail },
            remaining: last.0.saturating_sub(before.0),
        }
    }

    /// Returns the last position at or before `index` whose term is at most `term`, or
    /// [`Log::base`] if the log has no such entry.
    ///
    /// Entries after that position cannot match a log that has `term` at `index`. Leader and
    /// follower both use this to skip a whole term for each rejected AppendEntries, a variant of
    /// the optimization in §5.3.
    pub fn last_at_most(&self, index: Index, term: Term) -> Position {
        let mut low = self.base.index.0;
        let mut high = index.min(self.last.index).0;

        // Fast path: the highest candidate usually qualifies.
        if let Some(at_high) = self.term_at(Index(high))
            && at_high <= term
        {
            return Position {
                term: at_high,
                index: Index(high),
            };
        }

        // Binary search, since terms never decrease. Invariant: `low` is the base or has a term of
        // at most `term`, and no index above `high` qualifies.
        while low < high {
            // Round up, so that `low = middle` makes progress.
            let middle = high.saturating_sub(high.saturating_sub(low) / 2);
            let middle_term = self.term_at(Index(middle));
            if middle_term.is_some_and(|found| found <= term) {
                low = middle;
            } else {
                high = middle.saturating_sub(1);
            }
        }

        // `low` is the base or an entry in the log, so it has a term.
        let index = Index(low);
        Position {
            term: self.term_at(index).unwrap_or_default(),
            index,
        }
    }
}

/// An iterator over log entries in index order, returned by [`Log::range`].
#[derive(Clone, Debug)]
pub struct Range<'a, C> {
    /// The rest of the current chunk. It is followed by `chunks`, and then by `tail`.
    entries: core::slice::Iter<'a, Entry<C>>,
    chunks: core::slice::Iter<'a, Arc<Vec<Entry<C>>>>,
    tail: &'a [Entry<C>],
    /// Number of entries left in the range, which can end before the log does.
    remaining: u64,
}

impl<'a, C> Iterator for Range<'a, C> {
    type Item = &'a Entry<C>;

    #[inline]
    fn next(&mut self) -> Option<&'a Entry<C>> {
        self.remaining = self.remaining.checked_sub(1)?;
        loop {
            if let Some(entry) = self.entries.next() {
                return Some(entry);
            }
            self.entries = match self.chunks.next() {
                Some(chunk) => chunk.iter(),
                None if self.tail.is_empty() => return None,
                None => core::mem::take(&mut self.tail).iter(),
            };
        }
    }

    /// Returns the exact length, so that collecting allocates only once.
    #[inline]
    fn size_hint(&self) -> (usize, Option<usize>) {
        let remaining = usize::try_from(self.remaining).unwrap_or(usize::MAX);
        (remaining, Some(remaining))
    }
}

impl<C: Command> Log<C> {
    #[inline]
    pub(crate) fn command_bytes(&self, first: Index, last: Index) -> u64 {
        self.range(first, last)
            .fold(0_u64, |sum, entry| sum.saturating_add(entry.size_bytes()))
    }
}

impl<C: Clone> Log<C> {
    /// Rebuilds the log from a recovered snapshot and entries.
    ///
    /// Accepts any state that a crash can leave on a correct server's disk. If
    /// `raft_guarantees_hold` is `false`, terms are allowed to decrease.
    pub(crate) fn restore(
        snapshot: Option<&Snapshot>,
        entries: Vec<Entry<C>>,
        raft_guarantees_hold: bool,
    ) -> Result<Log<C>, RestoreError> {
        let covered = snapshot.map_or(Position::default(), |snapshot| snapshot.last);
        let first = entries
            .first()
            .map_or(covered.index.next(), |entry| entry.index);
        if first > covered.index.next() {
            return Err(RestoreError::Gap { at: first });
        }

        // The term before the first entry is known only if the entries start at index 1 or directly
        // after the snapshot. Otherwise, use the first entry as the base, since the snapshot covers
        // it.
        let mut entries = entries.into_iter();
        let base = if first == Index(1) {
            Position::default()
        } else if first == covered.index.next() {
            covered
        } else {
            entries.next().map_or(covered, |entry| entry.position())
        };

        let mut log = Log::starting_after(base);
        for entry in entries {
            if entry.index != log.last.index.next() {
                return Err(RestoreError::Gap { at: entry.index });
            }
            let decreases = raft_guarantees_hold && entry.term < log.last.term;
            if decreases || entry.term == Term(0) {
                return Err(RestoreError::TermDecreases { at: entry.index });
            }
            log.push(entry);
        }

        if !log.contains(covered) {
            // The snapshot was installed over a log that is shorter or conflicts with it, so the
            // recovered entries are stale (§7).
            log = Log::starting_after(covered);
        }
        Ok(log)
    }

    /// Discards the entries up to and including `to`, which a snapshot must cover.
    pub(crate) fn compact(&mut self, to: Index) {
        let to = to.min(self.last.index);
        let Some(term) = self.term_at(to) else {
            // The log is already compacted beyond `to`.
            return;
        };
        self.base = Position { term, index: to };

        // Free whole chunks only. The compacted entries of a partly covered chunk stay in memory.
        let covered = to.0.saturating_sub(self.origin.0) as usize;
        let chunks = (covered / CHUNK_ENTRIES).min(self.chunks.len());
        self.chunks.drain(..chunks);
        let dropped = chunks.saturating_mul(CHUNK_ENTRIES);
        self.origin = self.origin.plus(dropped as u64);

        // An empty log needs no tail either, and its next entry starts a new chunk.
        if to == self.last.index {
            self.tail.clear();
            self.origin = to;
        }
    }

    /// Appends entries that directly follow the last one, filling one chunk at a time.
    pub(crate) fn extend(&mut self, entries: Vec<Entry<C>>) {
        let mut entries = entries.into_iter();
        while let Some(entry) = entries.next() {
            // `push` starts a new tail if the old one is full. The rest of the tail is filled in
            // bulk.
            self.push(entry);
            if entries.len() == 0 {
                return;
            }

            let room = CHUNK_ENTRIES.saturating_sub(self.tail.len());
            self.tail.extend(entries.by_ref().take(room));
            if let Some(last) = self.tail.last() {
                self.last = last.position();
            }
        }
    }

    /// Appends an entry that directly follows the last one.
    #[inline]
    pub(crate) fn push(&mut self, entry: Entry<C>) {
        debug_assert_eq!(entry.index, self.last.index.next(), "the log has no gaps");
        self.last = entry.position();
        if self.tail.len() == CHUNK_ENTRIES {
            self.seal_tail();
        }
        self.tail.push(entry);
    }

    /// Turns the full tail into a shared chunk.
    #[cold]
    fn seal_tail(&mut self) {
        let whole = core::mem::replace(&mut self.tail, Vec::with_capacity(CHUNK_ENTRIES));
        self.chunks.push(Arc::new(whole));
    }

    /// Returns the command at `index` mutably, copying its chunk first if it is shared.
    pub(crate) fn command_mut(&mut self, index: Index) -> Option<&mut C> {
        if index <= self.base.index {
            return None;
        }

        let (chunk, offset) = self.locate_after(index.previous());
        let entry = match self.chunks.get_mut(chunk) {
            Some(shared) => Arc::make_mut(shared).get_mut(offset),
            None => self.tail.get_mut(offset),
        };
        match &mut entry?.payload {
            Payload::Command(command) => Some(command),
            _ => None,
        }
    }

    /// Removes the entry at `first` and all entries after it.
    pub(crate) fn truncate_from(&mut self, first: Index) {
        if first > self.last.index || first <= self.base.index {
            return;
        }

        let (chunk, offset) = self.locate_after(first.previous());
        if chunk >= self.chunks.len() {
            self.tail.truncate(offset);
        } else {
            // Clones may share the chunk, so copy the entries that remain into the tail.
            self.tail.clear();
            let kept = self
                .chunks
                .get(chunk)
                .and_then(|entries| entries.get(..offset));
            self.tail.extend_from_slice(kept.unwrap_or_default());
            self.chunks.truncate(chunk);
        }

        // The guard above makes this the base or a remaining entry, so it has a term.
        let index = first.previous();
        self.last = Position {
            term: self.term_at(index).unwrap_or_default(),
            index,
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec;

    fn log_of(terms: &[u64]) -> Log<Vec<u8>> {
        let entries = terms.iter().zip(1..).map(|(&term, index)| Entry {
            index: Index(index),
            term: Term(term),
            payload: Payload::Noop,
        });
        Log::restore(None, entries.collect(), true).expect("a valid log")
    }

    fn rising_terms(length: u64) -> Vec<u64> {
        (0..length).map(|i| 1 + i / 10).collect()
    }

    fn terms(log: &Log<Vec<u8>>) -> Vec<u64> {
        log.range(Index(1), log.last().index)
            .map(|entry| entry.term.0)
            .collect()
    }

    #[test]
    fn modifying_a_log_does_not_affect_its_clone() {
        let mut log = log_of(&[1; 100]);
        let copy = log.clone();

        log.truncate_from(Index(70));
        log.push(Entry {
            index: Index(70),
            term: Term(2),
            payload: Payload::Noop,
        });

        assert_eq!(copy.last().index, Index(100));
        assert_eq!(copy.term_at(Index(70)), Some(Term(1)));
        assert_eq!(log.last().index, Index(70));
        assert_eq!(log.term_at(Index(70)), Some(Term(2)));
    }

    #[test]
    fn truncation_at_any_index_keeps_the_prefix() {
        // These lengths lie on both sides of the chunk boundaries at 64 and 128.
        for length in [0, 1, 63, 64, 65, 128, 130] {
            for first in 1..=length + 2 {
                let all = rising_terms(length);
                let mut log = log_of(&all);
                log.truncate_from(Index(first));

                let kept = (first - 1).min(length) as usize;
                assert_eq!(terms(&log), all[..kept], "{length} entries from {first}");
                assert_eq!(log.last().index.0 as usize, kept);
                assert_eq!(log.last().term.0, all[..kept].last().copied().unwrap_or(0));
            }
        }
    }

    #[test]
    fn compaction_at_any_index_keeps_the_suffix() {
        for length in [1_u64, 63, 64, 65, 130, 200] {
            for to in 0..=length {
                let all = rising_terms(length);
                let mut log = log_of(&all);
                log.compact(Index(to));

                assert_eq!(log.base().index, Index(to));
                assert_eq!(log.len(), length - to);
                assert_eq!(terms(&log), all[to as usize..], "{length} entries to {to}");
                assert_eq!(log.get(Index(to)), None);

                // The compacted log can still be truncated to its base and appended to.
                let mut shorter = log.clone();
                shorter.truncate_from(Index(to + 1));
                assert_eq!(shorter.last(), log.base());
                for log in [&mut log, &mut shorter] {
                    let index = log.last().index.next();
                    log.push(Entry {
                        index,
                        term: Term(99),
                        payload: Payload::Noop,
                    });
                    assert_eq!(log.term_at(index), Some(Term(99)));
                    assert_eq!(log.get(index).map(|entry| entry.index), Some(index));
                }
            }
        }
    }

    #[test]
    fn last_at_most_matches_a_linear_scan() {
        let log = log_of(&[1, 1, 2, 4, 4, 4, 7]);
        for index in 0..10 {
            for term in 0..9 {
                let found = log.last_at_most(Index(index), Term(term));
                let expected = (0..=index.min(7))
                    .rev()
                    .find(|&i| log.term_at(Index(i)).unwrap() <= Term(term))
                    .unwrap();
                assert_eq!(found.index.0, expected, "index {index}, term {term}");
            }
        }
    }

    #[test]
    fn restore_rejects_gaps_and_invalid_terms() {
        let entry = |index, term| Entry::<Vec<u8>> {
            index: Index(index),
            term: Term(term),
            payload: Payload::Noop,
        };
        let refused = |entries| Log::restore(None, entries, true).err();

        assert_eq!(
            refused(vec![entry(2, 1)]),
            Some(RestoreError::Gap { at: Index(2) })
        );
        assert_eq!(
            refused(vec![entry(1, 2), entry(2, 1)]),
            Some(RestoreError::TermDecreases { at: Index(2) })
        );
        assert_eq!(
            refused(vec![entry(1, 0)]),
            Some(RestoreError::TermDecreases { at: Index(1) })
        );
    }
}
