//! Checks that a server writes every change to its persistent state, recovers that state, and
//! applies entries as soon as they are committed and durable, but no sooner.

use std::collections::VecDeque;

use raftworks_core::{
    Config, Entry, HardState, Index, Install, Mode, Position, SnapshotWrite, Time, Write, WriteId,
};
use raftworks_sim::Disk;
use raftworks_sim::host::{CoreNode, NodeReply};

use super::input::Input;
use super::leader::size_bytes;
use super::{Monitor, Promise, Step};

/// Number of pending writes at which a server stops issuing more.
const MAX_PENDING_WRITES: usize = 256;

/// Number of maximum election timeouts after which a disk counts as stuck rather than slow.
pub(super) const STUCK_TIMEOUTS: u64 = 8;

#[derive(Clone, Copy, Debug)]
struct IssuedWrite {
    id: WriteId,
    at: Time,
    /// The term and vote once this write is durable, and the last index that it stores.
    hard_state: HardState,
    last: Index,
    /// Whether the write stores a snapshot that the server took, or a chunk that it received.
    changes_snapshot: bool,
    /// The last index of the received snapshot, if the write installs one.
    installs: Option<Index>,
    /// Whether the server has been told that the write is durable.
    reported: bool,
}

/// The state that a server has written, and the changes that it still has to write.
#[derive(Clone, Debug)]
pub(super) struct Storage {
    /// The term and vote, and the end of the snapshot, once all issued writes have completed.
    hard_state: HardState,
    snapshot: Position,
    /// The term and vote that have been reported as durable.
    durable_state: HardState,
    /// First log index that has changed since it was last written.
    unwritten: Option<Index>,
    /// Last index up to which the reported writes have stored the current log.
    pub(super) stable: Index,
    /// The latest snapshot received, and what its write must do with the stored log.
    install: Option<(Position, Install)>,
    /// The issued writes, starting with the oldest that has not been reported as durable.
    pending: VecDeque<IssuedWrite>,
    /// The highest index that the host lets the server apply. It is `u64::MAX` until one is set.
    pub(super) apply_limit: Index,
}

impl Storage {
    pub(super) fn new(disk: &Disk) -> Storage {
        Storage {
            hard_state: disk.hard_state(),
            snapshot: disk.covered(),
            durable_state: disk.hard_state(),
            unwritten: None,
            stable: disk.last().index,
            install: None,
            pending: VecDeque::new(),
            apply_limit: Index(u64::MAX),
        }
    }

    /// Records that the entries from `first` onward are new, and need a write.
    pub(super) fn log_changed(&mut self, first: Index) {
        self.unwritten = Some(self.unwritten.map_or(first, |other| other.min(first)));
        // Earlier writes have stored the replaced entries, not the new ones.
        self.stable = self.stable.min(first.previous());
        for write in &mut self.pending {
            write.last = write.last.min(first.previous());
        }
    }

    /// Records that the node has installed a received snapshot, and whether it kept its log.
    pub(super) fn snapshot_installed(&mut self, node: &CoreNode, kept_log: bool) {
        let base = node.log().base();
        if !kept_log {
            // Nothing that was or is being written belongs to the new log.
            self.install = Some((base, Install::DropLog));
            self.unwritten = None;
            self.stable = Index::ZERO;
            for write in &mut self.pending {
                write.last = Index::ZERO;
            }
            return;
        }

        // Keeping a stored log that does not reach the snapshot would leave a gap.
        let next = base.index.next();
        if self.unwritten.is_some_and(|first| first < next) {
            self.install = Some((base, Install::DropLog));
            self.unwritten = Some(next);
        } else {
            self.install = Some((base, Install::KeepLog));
        }
    }

    /// Returns the time at which the oldest pending write was issued.
    pub(super) fn oldest_write(&self) -> Option<Time> {
        self.pending.front().map(|write| write.at)
    }
}

fn snapshot_end(node: &CoreNode) -> Position {
    node.snapshot().map_or_default(|snapshot| snapshot.last)
}

/// Returns the end of the log that a server must recover from `disk`, whose snapshot ends at
/// `covered`.
fn recovered_log_end(disk: &Disk, covered: Position) -> Position {
    // The stored entries are stale unless they include or directly follow the snapshot's end.
    let first = disk.entries().next().map(|entry| entry.index);
    let connects = first == Some(covered.index.next())
        || disk.entries().any(|entry| entry.position() == covered);
    if !connects {
        return covered;
    }
    disk.entries().last().map_or(covered, Entry::position)
}

impl Monitor {
    pub(super) fn check_recovery(&mut self, node: &CoreNode, disk: &Disk) {
        let covered = self.storage.snapshot;

        // The commit index is volatile (Figure 2), but whatever was applied must be committed.
        let recovered = self.hard_state() == disk.hard_state()
            && snapshot_end(node) == covered
            && self.state.last == recovered_log_end(disk, covered)
            && self.state.commit == covered.index.max(node.last_applied());
        self.check(Promise::Recovery, recovered);
    }

    fn hard_state(&self) -> HardState {
        HardState {
            term: self.state.term,
            voted_for: self.state.vote,
        }
    }

    pub(super) fn vote_is_durable(&self) -> bool {
        self.storage.durable_state == self.hard_state()
    }

    /// Follows the reports of completed writes, and checks compactions.
    pub(super) fn check_storage(&mut self, step: &Step<'_>) {
        match (step.input, step.reply) {
            (Input::Written { first, last }, _) => self.on_written(first, last),
            (Input::Compact(index), NodeReply::Compacted(snapshot)) => {
                let compacted = snapshot.last.index == index
                    && index <= step.node.last_applied()
                    && self.keeps_trailing_entries(step, index);
                self.check(Promise::Compaction, compacted);
                // Followers with the same limit would reject a larger snapshot.
                let fits = snapshot.size_bytes <= self.config.max_snapshot_bytes;
                self.check(Promise::Admission, fits);
                self.snapshots.on_taken(index);
            }
            _ => {}
        }
    }

    /// Returns whether a snapshot at `covered` has left the right entries in the log.
    fn keeps_trailing_entries(&self, step: &Step<'_>, covered: Index) -> bool {
        let config = &self.config;
        let lowest = Index(covered.0.saturating_sub(config.trailing_entries)).max(step.before.base);
        let base = step.after.base;

        // A leader may keep more, but only what a follower needs next, and within its limits.
        if base < lowest {
            let is_needed = step.node.followers().any(|follower| match follower.mode {
                Mode::Snapshot => follower.next_index == base.next(),
                _ => follower.match_index == base,
            });
            let log = step.node.log();
            return is_needed
                && log.len() < config.max_log_entries
                && size_bytes(log.range(base, covered)) <= config.max_trailing_bytes;
        }

        // Simulated commands are too small to reach the default limit on bytes.
        if config.max_trailing_bytes >= Config::new(config.id).max_trailing_bytes {
            return base == lowest;
        }

        let bytes = size_bytes(step.node.log().range(lowest, covered));
        base <= covered && bytes <= config.max_trailing_bytes
    }

    fn on_written(&mut self, first: WriteId, last: WriteId) {
        let storage = &mut self.storage;
        for write in storage
            .pending
            .iter_mut()
            .take_while(|write| write.id <= last)
        {
            write.reported |= write.id >= first;
        }

        // Reports can arrive out of order. A write counts only once all earlier ones do.
        while let Some(write) = storage.pending.front()
            && write.reported
        {
            storage.durable_state = write.hard_state;
            storage.stable = storage.stable.max(write.last);
            if let Some(installed) = write.installs {
                storage.stable = storage.stable.max(installed);
            }
            if write.changes_snapshot {
                self.snapshots.on_durable();
            }
            storage.pending.pop_front();
        }
    }

    /// Records an issued write, and checks that it is safe to store after the earlier ones.
    pub(super) fn check_write(&mut self, write: &Write) {
        self.record_write(write);

        let storage = &self.storage;
        let snapshot_covers_compaction =
            write.compact.is_none_or(|to| to <= storage.snapshot.index);
        // Entries must not reach the disk before their term, or before a snapshot that they follow.
        let has_entries = write.log.is_some_and(|log| log.first <= log.last);
        let ordered = !has_entries
            || (storage.hard_state.term >= self.state.last.term
                && storage.snapshot.index >= self.state.base);
        self.check(Promise::Compaction, snapshot_covers_compaction);
        self.check(Promise::Write, ordered);

        if let Some(change) = write.snapshot.as_deref() {
            self.check_snapshot_write(change);
            self.check_install(change);
        }
    }

    fn record_write(&mut self, write: &Write) {
        let storage = &mut self.storage;
        if let Some(hard_state) = write.hard_state {
            storage.hard_state = hard_state;
        }
        let installs = match write.snapshot.as_deref() {
            None | Some(SnapshotWrite::Part { installs: None, .. }) => None,
            Some(SnapshotWrite::Taken(snapshot)) => {
                storage.snapshot = snapshot.last;
                None
            }
            Some(SnapshotWrite::Part { snapshot, .. }) => {
                storage.snapshot = snapshot.last;
                Some(snapshot.last.index)
            }
        };

        // The write must span everything from the first change to the end of the log.
        if let Some(log) = write.log
            && log.last == self.state.last.index
            && storage.unwritten.is_some_and(|first| log.first <= first)
        {
            storage.unwritten = None;
        }

        storage.pending.push_back(IssuedWrite {
            id: write.id,
            at: self.now,
            hard_state: storage.hard_state,
            last: write.log.map_or(Index::ZERO, |log| log.last),
            changes_snapshot: write.snapshot.is_some(),
            installs,
            reported: false,
        });
    }

    /// Checks that only the final chunk installs a snapshot, and that it treats the log correctly.
    fn check_install(&mut self, change: &SnapshotWrite) {
        let SnapshotWrite::Part {
            snapshot,
            offset,
            data,
            installs,
        } = change
        else {
            return;
        };

        let is_final = offset.saturating_add(data.len() as u64) == snapshot.size_bytes;
        let holds = match (*installs, self.storage.install) {
            (None, _) => !is_final,
            (Some(actual), Some((last, expected))) if last == snapshot.last => {
                is_final && actual == expected
            }
            // Only the latest snapshot is remembered.
            (Some(_), _) => is_final,
        };
        self.check(Promise::Chunk, holds);
    }

    pub(super) fn check_applied(&mut self, node: &CoreNode, last: Index) {
        self.check(
            Promise::Apply,
            last <= node.stable_index().min(self.storage.apply_limit),
        );
    }

    /// Checks that an idle server has issued all writes and, if they have completed, has applied
    /// all that it can.
    pub(super) fn check_all_written(&mut self, node: &CoreNode) {
        let storage = &self.storage;
        let covered = snapshot_end(node);
        let written = storage.unwritten.is_none()
            && storage.hard_state == self.hard_state()
            && storage.snapshot == covered
            && self.snapshots.all_issued();
        let pending = storage.pending.len();
        self.check(Promise::Write, written || pending >= MAX_PENDING_WRITES);
        if pending > 0 {
            return;
        }

        self.check(
            Promise::Durable,
            node.stable_index() == self.state.last.index,
        );

        // A snapshot is restored as a whole, so a limit within it holds back everything.
        let limit = self.storage.apply_limit;
        let applied = node.last_applied() >= self.state.commit.min(limit);
        self.check(Promise::Apply, applied || limit < covered.index);
    }
}
