//! Follows a server's snapshots: what it must make of each chunk that it receives, and which of its
//! snapshot changes are durable.

use std::collections::VecDeque;
use std::ops::Range;

use raftworks_core::{Index, Position, ServerId, Snapshot, SnapshotWrite, Term};
use raftworks_sim::host::CoreNode;

use super::input::Chunk;
use super::{Monitor, Promise};

/// Number of snapshot changes without a write at which a server accepts no more.
const MAX_QUEUED_CHANGES: usize = 64;

/// The fields that tell one snapshot from another.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct SnapshotId {
    pub(super) last: Position,
    taken_by: ServerId,
    pub(super) size_bytes: u64,
}

impl SnapshotId {
    pub(super) fn of(snapshot: &Snapshot) -> SnapshotId {
        SnapshotId {
            last: snapshot.last,
            taken_by: snapshot.taken_by,
            size_bytes: snapshot.size_bytes,
        }
    }
}

/// The progress that a follower must report in its reply to a chunk.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct ChunkReceipt {
    /// Number of contiguous bytes from the start of the snapshot.
    pub(super) received: u64,
    /// Whether the follower has everything that the snapshot covers.
    pub(super) installed: bool,
}

impl ChunkReceipt {
    pub(super) fn partial(received: u64) -> ChunkReceipt {
        ChunkReceipt {
            received,
            installed: false,
        }
    }

    fn complete(snapshot: SnapshotId) -> ChunkReceipt {
        ChunkReceipt {
            received: snapshot.size_bytes,
            installed: true,
        }
    }
}

/// A change that needs a write of its own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Change {
    /// The server's own snapshot, up to this index.
    Taken(Index),
    /// The bytes `start..end` of a received snapshot.
    Chunk {
        id: SnapshotId,
        start: u64,
        end: u64,
    },
}

/// A snapshot that has arrived in part.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Incoming {
    id: SnapshotId,
    /// Number of contiguous bytes from the start of the snapshot.
    received: u64,
}

impl Incoming {
    fn of(node: &CoreNode) -> Option<Incoming> {
        let (snapshot, received) = node.partial_snapshot()?;
        let id = SnapshotId::of(snapshot);
        Some(Incoming { id, received })
    }
}

/// A server's snapshot changes, and the snapshot that it is receiving.
#[derive(Clone, Debug, Default)]
pub(super) struct Snapshots {
    /// The changes that are not durable, oldest first. The first `issued` of them have a write.
    changes: VecDeque<Change>,
    issued: usize,
    /// Number of changes that have become durable.
    pub(super) durable: usize,
    incoming: Option<Incoming>,
    /// The term of the incoming snapshot's latest chunk.
    incoming_term: Term,
    /// The bytes of the chunks that are kept but not queued yet, ordered by start.
    buffered: Vec<Range<u64>>,
    /// Whether outgoing chunks may have been waiting for their snapshot to become durable. It is
    /// set when a snapshot is taken, and cleared once it is durable and the server is idle.
    pub(super) chunks_were_held: bool,
}

impl Snapshots {
    pub(super) fn new(node: &CoreNode) -> Snapshots {
        Snapshots {
            incoming: Incoming::of(node),
            ..Snapshots::default()
        }
    }

    /// Returns the number of changes so far, durable or not.
    pub(super) fn count(&self) -> usize {
        self.durable + self.changes.len()
    }

    pub(super) fn on_taken(&mut self, last: Index) {
        self.changes.push_back(Change::Taken(last));
        self.chunks_were_held = true;
    }

    /// Records that the oldest change is durable.
    pub(super) fn on_durable(&mut self) {
        self.changes.pop_front();
        self.issued = self.issued.saturating_sub(1);
        self.durable += 1;
    }

    pub(super) fn on_idle(&mut self) {
        self.chunks_were_held = self
            .changes
            .iter()
            .any(|change| matches!(change, Change::Taken(_)));
    }

    pub(super) fn all_issued(&self) -> bool {
        self.issued >= self.changes.len()
    }

    /// Returns whether the server has taken a snapshot at `last` that is not durable yet.
    pub(super) fn is_storing_taken(&self, last: Index) -> bool {
        self.changes.contains(&Change::Taken(last))
    }

    /// Records a chunk that arrives in `term`, while the commit index is `commit`. Returns what the
    /// server must report, or `None` if it must send no receipt.
    fn receive(
        &mut self,
        chunk: &Chunk,
        term: Term,
        commit: Index,
        max_buffered: usize,
    ) -> Option<ChunkReceipt> {
        let last = chunk.snapshot.last.index;
        // The server has committed every entry that the snapshot covers, so it needs no data. It
        // also discards a partial snapshot that covers only committed entries.
        if last <= commit {
            self.incoming
                .take_if(|incoming| incoming.id.last.index <= commit);
            return Some(ChunkReceipt::complete(chunk.snapshot));
        }

        // The same leader has moved on to a newer snapshot.
        let has_newer = self
            .incoming
            .is_some_and(|incoming| incoming.id.last.index > last);
        if has_newer && self.incoming_term == term {
            return None;
        }

        self.incoming_term = term;
        self.reassemble(chunk, max_buffered)
    }

    /// Returns `None` if a write is needed, but the queue of changes is full.
    fn reassemble(&mut self, chunk: &Chunk, max_buffered: usize) -> Option<ChunkReceipt> {
        let id = chunk.snapshot;
        // A chunk of another snapshot discards the partial one.
        if self.incoming.is_none_or(|incoming| incoming.id != id) {
            self.incoming = None;
            self.buffered.clear();
        }
        let Incoming { received, .. } = self.incoming.get_or_insert(Incoming { id, received: 0 });

        // A chunk that leaves a gap is kept only if there is room for it.
        if chunk.offset <= *received || self.buffered.len() < max_buffered {
            self.buffered.retain(|bytes| bytes.start != chunk.offset);
            let position = self
                .buffered
                .partition_point(|bytes| bytes.start < chunk.offset);
            self.buffered.insert(position, chunk.offset..chunk.end);
        }
        debug_assert!(self.buffered.is_sorted_by_key(|bytes| bytes.start));

        while self
            .buffered
            .first()
            .is_some_and(|bytes| bytes.start <= *received)
        {
            let end = self.buffered.remove(0).end;
            // The final chunk needs a write even without new bytes, to install the snapshot.
            if end > *received || end == id.size_bytes {
                if self.changes.len() >= self.issued + MAX_QUEUED_CHANGES {
                    return None;
                }
                let start = std::mem::replace(received, end);
                self.changes.push_back(Change::Chunk { id, start, end });
            }
            if end == id.size_bytes {
                self.incoming = None;
                return Some(ChunkReceipt::complete(id));
            }
        }
        Some(ChunkReceipt::partial(*received))
    }
}

impl Monitor {
    /// Records a chunk from the current leader, and checks the follower's partial snapshot against
    /// the record. Returns what the follower must report, or `None` if its disk is too busy or the
    /// leader has moved on to a newer snapshot.
    pub(super) fn check_chunk(
        &mut self,
        node: &CoreNode,
        chunk: &Chunk,
        commit: Index,
    ) -> Option<ChunkReceipt> {
        let max_buffered = self.config.max_snapshot_parts_in_flight as usize;
        let receipt = self
            .snapshots
            .receive(chunk, self.state.term, commit, max_buffered);
        self.check(
            Promise::Chunk,
            Incoming::of(node) == self.snapshots.incoming,
        );
        receipt
    }

    /// Checks that `write` stores the oldest change that has no write yet.
    pub(super) fn check_snapshot_write(&mut self, write: &SnapshotWrite) {
        let change = match write {
            SnapshotWrite::Taken(snapshot) => Change::Taken(snapshot.last.index),
            SnapshotWrite::Part {
                snapshot,
                offset,
                data,
                ..
            } => Change::Chunk {
                id: SnapshotId::of(snapshot),
                start: *offset,
                end: offset.saturating_add(data.len() as u64),
            },
        };

        let is_next = self.snapshots.changes.get(self.snapshots.issued) == Some(&change);
        self.snapshots.issued += 1;
        self.check(Promise::Chunk, is_next);
    }
}
