//! Follows snapshot transfers: what a follower must make of each chunk, which snapshot changes are
//! durable, and how much a leader may send to whom.
//!
//! A leader has `max_snapshots_in_flight` *slots*, and needs a free one to start a transfer. Within
//! a transfer, it may send only the chunks in a *window* after the acknowledged bytes.

use std::collections::VecDeque;

use raftworks_core::{Index, Mode, Position, Round, ServerId, Snapshot, SnapshotWrite, Term, Time};
use raftworks_sim::host::CoreNode;

use super::input::Chunk;
use super::leader::Data;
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

/// What a follower must report about a snapshot after one of its chunks.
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

/// A server's snapshot changes, and the snapshot that it is receiving.
#[derive(Clone, Debug, Default)]
pub(super) struct Snapshots {
    /// The changes that are not durable, oldest first. The first `issued` of them have a write.
    changes: VecDeque<Change>,
    issued: usize,
    /// Number of changes that have become durable.
    pub(super) durable: usize,
    /// The snapshot being received, and the number of contiguous bytes.
    incoming: Option<(SnapshotId, u64)>,
    /// The term of that snapshot's latest chunk.
    incoming_term: Term,
    /// Start and end of each chunk that has arrived but is not queued, ordered by start.
    buffered: Vec<(u64, u64)>,
    /// Whether outgoing chunks may have been waiting for their snapshot to become durable. It is
    /// set when a snapshot is taken, and cleared once it is durable and the server is idle.
    chunks_were_held: bool,
}

impl Snapshots {
    pub(super) fn new(node: &CoreNode) -> Snapshots {
        Snapshots {
            incoming: incoming(node),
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

    /// Adds a chunk to the incoming snapshot. Returns `None` if the queue of changes is full.
    fn reassemble(&mut self, chunk: &Chunk, max_buffered: usize) -> Option<ChunkReceipt> {
        let id = chunk.snapshot;
        // A chunk of another snapshot discards the partial one.
        if self.incoming.is_none_or(|(other, _)| other != id) {
            self.incoming = None;
            self.buffered.clear();
        }
        let (_, received) = self.incoming.get_or_insert((id, 0));

        // A chunk that leaves a gap is kept only if there is room for it.
        if chunk.offset <= *received || self.buffered.len() < max_buffered {
            self.buffered.retain(|&(start, _)| start != chunk.offset);
            let position = self
                .buffered
                .partition_point(|&(start, _)| start < chunk.offset);
            self.buffered.insert(position, (chunk.offset, chunk.end));
        }
        debug_assert!(self.buffered.is_sorted());

        while self
            .buffered
            .first()
            .is_some_and(|&(start, _)| start <= *received)
        {
            let (_, end) = self.buffered.remove(0);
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

fn incoming(node: &CoreNode) -> Option<(SnapshotId, u64)> {
    let (snapshot, received) = node.partial_snapshot()?;
    Some((SnapshotId::of(snapshot), received))
}

/// A leader's record of the snapshot transfers to one follower.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Transfer {
    /// Whether a transfer was in progress at the latest input.
    pub(super) is_running: bool,
    /// Time of the follower's last response, except to a heartbeat during a transfer.
    pub(super) heard_at: Time,
    /// The latest round that had been sent when the acknowledged bytes last increased.
    advanced_in: Round,
    /// The first round sent since the follower last confirmed the acknowledged bytes.
    round_after_ack: Option<Round>,
}

impl Transfer {
    pub(super) fn new(now: Time) -> Transfer {
        Transfer {
            heard_at: now,
            ..Transfer::default()
        }
    }
}

/// Receiving and storing.
impl Monitor {
    /// Checks what a follower has made of a chunk from the current leader. Returns what it must
    /// report, or `None` if its disk is too busy or the leader has moved on to a newer snapshot.
    pub(super) fn check_chunk(
        &mut self,
        node: &CoreNode,
        chunk: &Chunk,
        commit: Index,
    ) -> Option<ChunkReceipt> {
        let is_outdated = self.snapshots.incoming_term == self.state.term
            && self
                .snapshots
                .incoming
                .is_some_and(|(id, _)| id.last.index > chunk.snapshot.last.index);
        let receipt = if chunk.snapshot.last.index <= commit {
            // The server has committed every entry that the snapshot covers, so it needs no data.
            // It also discards a partial snapshot that covers only committed entries.
            self.snapshots
                .incoming
                .take_if(|(id, _)| id.last.index <= commit);
            Some(ChunkReceipt::complete(chunk.snapshot))
        } else if is_outdated {
            None
        } else {
            self.snapshots.incoming_term = self.state.term;
            let max_buffered = self.config.max_snapshot_parts_in_flight as usize;
            self.snapshots.reassemble(chunk, max_buffered)
        };

        self.check(Promise::Chunk, incoming(node) == self.snapshots.incoming);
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

/// Sending.
impl Monitor {
    /// Checks a leader's count of acknowledged bytes, which was `before` when a follower reported
    /// `received` bytes in `round`.
    pub(super) fn check_chunk_ack(
        &mut self,
        node: &CoreNode,
        from: ServerId,
        round: Round,
        before: u64,
        received: u64,
    ) {
        let last_round = self.leadership.last_round();
        let Some(follower) = self.leadership.follower_mut(from) else {
            return;
        };
        let transfer = &mut follower.transfer;
        let after = node.outgoing_snapshot(from).map(|(_, bytes)| bytes);

        // A lower count means that the follower discarded chunks, unless the reply was overtaken.
        let is_current =
            received >= before || transfer.round_after_ack.is_some_and(|first| round > first);
        let holds = if is_current {
            after == Some(received)
        } else {
            after == Some(before) || (after == Some(received) && round > transfer.advanced_in)
        };

        if after == Some(received) {
            transfer.round_after_ack = None;
        }
        if received > before {
            transfer.advanced_in = last_round;
        }
        self.check(Promise::SnapshotProgress, holds);
    }

    /// Checks that a chunk belongs to a durable snapshot, fits in the window, and has a slot.
    pub(super) fn check_chunk_sent(
        &mut self,
        node: &CoreNode,
        to: ServerId,
        snapshot: &Snapshot,
        offset: u64,
        round: Round,
    ) {
        // Until its snapshot is durable, a crash could make the leader take a different one at the
        // same index, and the follower would mix their chunks.
        let taken = Change::Taken(snapshot.last.index);
        self.check(
            Promise::SnapshotDurable,
            !self.snapshots.changes.contains(&taken),
        );

        // If the chunk has been waiting, the window and the slots may have changed meanwhile.
        if self.snapshots.chunks_were_held || self.leadership.outbox_is_stale {
            return;
        }

        let has_slot = self.slots_in_use(node, to) < self.config.max_snapshots_in_flight as usize;
        let Some(follower) = self.leadership.follower_mut(to) else {
            return;
        };
        follower.transfer.round_after_ack.get_or_insert(round);
        // The empty chunk at the end of the snapshot is a heartbeat, and takes up no room.
        if offset == snapshot.size_bytes && follower.transfer.is_running {
            return;
        }

        let last = snapshot.last.index;
        let has_reason = follower.on_data_sent(Data::Chunk { last, offset });
        let starts = !follower.transfer.is_running;
        let chunks = u64::from(self.config.max_snapshot_parts_in_flight);
        let window = self.config.snapshot_chunk_bytes.saturating_mul(chunks);
        let in_window = node.outgoing_snapshot(to).is_some_and(|(sent, received)| {
            **sent == *snapshot && (received..received.saturating_add(window)).contains(&offset)
        });
        self.check(Promise::Retransmission, has_reason);
        self.check(Promise::FlowControl, (has_slot || !starts) && in_window);
    }

    /// Checks that `follower` waits for a snapshot only while responsive followers hold every slot.
    /// One slot may be reserved for a follower that has waited longer.
    pub(super) fn check_snapshot_wait(&mut self, node: &CoreNode, follower: ServerId) {
        let is_reserved = node.followers().any(|other| {
            other.id != follower && other.mode == Mode::Probe && self.is_responsive(other.id)
        });
        let taken = self.slots_in_use(node, follower) + usize::from(is_reserved);
        self.check(
            Promise::SnapshotSlot,
            taken >= self.config.max_snapshots_in_flight as usize,
        );
    }

    /// Counts the transfers that have just started or whose follower answers its chunks.
    fn slots_in_use(&self, node: &CoreNode, except: ServerId) -> usize {
        let timeout_us = self.config.election_timeout_max_us;
        self.leadership
            .followers
            .iter()
            .filter(|other| other.id != except && node.outgoing_snapshot(other.id).is_some())
            .map(|other| other.transfer)
            .filter(|transfer| {
                !transfer.is_running || self.now < transfer.heard_at.after_us(timeout_us)
            })
            .count()
    }
}
