//! Checks that a server writes every change to its persistent state, recovers that state, and
//! applies entries as soon as they are committed and durable, but no sooner.

use std::collections::VecDeque;

use raftworks_core::{HardState, Index, Install, Position, SnapshotWrite, Time, Write, WriteId};
use raftworks_sim::Disk;
use raftworks_sim::host::{CoreNode, NodeReply};

use super::input::Input;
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
    /// If the write stores a snapshot change, the last index that it installs, or else zero.
    installs: Option<Index>,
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
    pub(super) apply_limit: Index,
}

impl Storage {
    pub(super) fn new(disk: &Disk) -> Storage {
        Storage {
            hard_state: disk.hard_state(),
            snapshot: disk.snapshot().map(|it| it.last).unwrap_or_default(),
            durable_state: disk.hard_state(),
            unwritten: None,
            stable: disk.last().index,
            install: None,
            pending: VecDeque::new(),
            apply_limit: Index(u64::MAX),
        }
    }

    pub(super) fn log_changed(&mut self, first: Index) {
        self.unwritten = Some(self.unwritten.map_or(first, |other| other.min(first)));
        self.stable = self.stable.min(first.previous());
        for write in &mut self.pending {
            write.last = write.last.min(first.previous());
        }
    }

    pub(super) fn snapshot_installed(&mut self, node: &CoreNode, kept_log: bool) {
        let next = node.log().base().index.next();
        // Keeping a stored log that does not reach the snapshot would leave a gap.
        let keeps = kept_log && self.unwritten.is_none_or(|first| first >= next);
        self.install = Some((
            node.log().base(),
            if keeps {
                Install::KeepLog
            } else {
                Install::DropLog
            },
        ));
        self.unwritten = self
            .unwritten
            .filter(|_| kept_log)
            .map(|first| first.max(next));
        if !kept_log {
            self.stable = Index::ZERO;
            self.pending
                .iter_mut()
                .for_each(|write| write.last = Index::ZERO);
        }
    }

    /// Returns the time at which the oldest pending write was issued.
    pub(super) fn oldest_write(&self) -> Option<Time> {
        self.pending.front().map(|write| write.at)
    }
}

fn snapshot_end(node: &CoreNode) -> Position {
    node.snapshot().map(|it| it.last).unwrap_or_default()
}

impl Monitor {
    pub(super) fn check_recovery(&mut self, node: &CoreNode, disk: &Disk) {
        let (state, covered) = (self.state, self.storage.snapshot);
        // The stored entries are stale unless they include or directly follow the snapshot's end.
        let first = disk.entries().next().map(|entry| entry.index);
        let connects = first == Some(covered.index.next())
            || disk.entries().any(|entry| entry.position() == covered);
        let last = disk.entries().last().filter(|_| connects);
        let recovered = self.hard_state() == disk.hard_state()
            && snapshot_end(node) == covered
            && state.last == last.map_or(covered, raftworks_core::Entry::position)
            && state.commit == covered.index.max(node.last_applied());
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

    pub(super) fn check_storage(&mut self, step: &Step<'_>) {
        match (step.input, step.reply) {
            (Input::Written(first, last), _) => {
                let pending = &mut self.storage.pending;
                for write in pending.iter_mut().take_while(|write| write.id <= last) {
                    write.reported |= write.id >= first;
                }
                while let Some(write) = pending.front().filter(|write| write.reported) {
                    self.storage.durable_state = write.hard_state;
                    let stored = write.last.max(write.installs.unwrap_or_default());
                    self.storage.stable = self.storage.stable.max(stored);
                    if write.installs.is_some() {
                        self.snapshots.on_durable();
                    }
                    pending.pop_front();
                }
            }
            (Input::Compact(index), NodeReply::Compacted(snapshot)) => {
                let base = Index(index.0.saturating_sub(self.config.trailing_entries));
                let compacted = snapshot.last.index == index
                    && index <= step.node.last_applied()
                    && step.after.base == base.max(step.before.base);
                self.check(Promise::Compaction, compacted);
                self.snapshots.on_taken(index);
            }
            _ => {}
        }
    }

    pub(super) fn check_write(&mut self, write: &Write) {
        let storage = &mut self.storage;
        storage.hard_state = write.hard_state.unwrap_or(storage.hard_state);
        storage.pending.push_back(IssuedWrite {
            id: write.id,
            at: self.now,
            hard_state: storage.hard_state,
            last: write.log.map_or(Index::ZERO, |log| log.last),
            installs: write.snapshot.as_deref().map(|change| match change {
                SnapshotWrite::Part {
                    snapshot,
                    installs: Some(_),
                    ..
                } => snapshot.last.index,
                _ => Index::ZERO,
            }),
            reported: false,
        });
        if let Some(
            SnapshotWrite::Taken(snapshot)
            | SnapshotWrite::Part {
                snapshot,
                installs: Some(_),
                ..
            },
        ) = write.snapshot.as_deref()
        {
            storage.snapshot = snapshot.last;
        }
        if let Some(log) = write.log.filter(|log| log.last == self.state.last.index) {
            storage.unwritten.take_if(|first| log.first <= *first);
        }
        let covered = write.compact.is_none_or(|to| to <= storage.snapshot.index);
        // Entries must not reach the disk before their term, or before a snapshot that they follow.
        let ordered = write.log.is_none_or(|log| {
            log.last < log.first
                || (storage.hard_state.term >= self.state.last.term
                    && storage.snapshot.index >= self.state.base)
        });
        self.check(Promise::Compaction, covered);
        self.check(Promise::Write, ordered);
        if let Some(change) = write.snapshot.as_deref() {
            self.check_snapshot_write(change);
        }
        if let Some(SnapshotWrite::Part {
            snapshot,
            offset,
            data,
            installs,
        }) = write.snapshot.as_deref()
        {
            let end = offset.saturating_add(data.len() as u64);
            let expected = self.storage.install.filter(|it| it.0 == snapshot.last);
            let installs_right = installs.is_some() == (end == snapshot.size_bytes)
                && installs
                    .zip(expected)
                    .is_none_or(|(actual, expected)| actual == expected.1);
            self.check(Promise::Chunk, installs_right);
        }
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
        let (storage, covered) = (&self.storage, snapshot_end(node));
        let written = storage.unwritten.is_none()
            && storage.hard_state == self.hard_state()
            && storage.snapshot == covered
            && self.snapshots.all_issued();
        let (pending, limit) = (storage.pending.len(), storage.apply_limit);
        self.check(Promise::Write, written || pending >= MAX_PENDING_WRITES);
        if pending == 0 {
            self.check(
                Promise::Durable,
                node.stable_index() == self.state.last.index,
            );
            let applied = node.last_applied() >= self.state.commit.min(limit);
            self.check(Promise::Apply, applied || limit < covered.index);
        }
    }
}
