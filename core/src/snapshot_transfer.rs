//! Flow control and retransmission for the chunks of a snapshot.
//!
//! A snapshot can be too large for one message, so the leader sends it in chunks (§7, Figure 13).
//! The paper leaves their pacing open. Waiting for each reply would cost a round trip per chunk,
//! and sending everything at once would flood the link.
//!
//! The leader keeps a window of chunks in flight, and repeats a chunk only on evidence that it was
//! lost: the follower answers a request from a later round, and still lacks it. A timeout is no
//! evidence, because the chunk may be queued on a slow link, where a copy would only add to the
//! queue. So that there always is a later request, a periodic heartbeat with no data to carry is an
//! empty chunk.
//!
//! The follower buffers chunks that arrive out of order, so losing one chunk costs only one
//! retransmission. If the next chunk turns out to be lost too, the leader resends the whole window,
//! instead of spending a round trip on each chunk.
//!
//! For example, the leader sends chunks A, B and C in round 5, and B is lost. The follower writes
//! A, buffers C, and acknowledges only A. It gives the same answer to the heartbeat of round 6, so
//! the leader repeats B. The follower then writes B and C.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::config::Config;
use crate::progress::{Mode, Progress};
use crate::snapshot::Snapshot;
use crate::types::{Round, ServerId, Term, Time};

/// Counts active snapshot transfers and reserves a slot for the follower that has waited longest.
///
/// A *slot* is one of the [`Config::max_snapshots_in_flight`] transfers that may run at once.
/// Without the reservation, a follower that needs a new snapshot as soon as it has installed one
/// could starve the others.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct SnapshotQueue {
    /// Number of transfers that occupy a slot.
    active: u32,
    /// The follower that has waited longest, and the time at which it started waiting.
    next: Option<(Time, ServerId)>,
}

impl SnapshotQueue {
    pub(crate) fn of<'a>(followers: impl Iterator<Item = &'a Progress>) -> SnapshotQueue {
        let mut queue = SnapshotQueue::default();
        for follower in followers {
            if follower.mode() == Mode::Snapshot {
                queue.active = queue.active.saturating_add(1);
            } else if let Some(since) = follower.queued_since()
                && queue.next.is_none_or(|(first, _)| since < first)
            {
                queue.next = Some((since, follower.id()));
            }
        }
        queue
    }

    /// Returns the number of transfer slots that are in use or reserved for another follower.
    pub(crate) fn slots_taken(self, follower: ServerId) -> u32 {
        let is_reserved = self.next.is_some_and(|(_, next)| next != follower);
        self.active.saturating_add(u32::from(is_reserved))
    }

    /// Records that a transfer to `follower` has started.
    pub(crate) fn begin(&mut self, follower: ServerId) {
        self.active = self.active.saturating_add(1);
        self.next.take_if(|(_, next)| *next == follower);
    }
}

/// Limit on unacknowledged snapshot data per follower.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ChunkWindow {
    chunk_bytes: u64,
    max_chunks: u32,
}

impl ChunkWindow {
    pub(crate) fn of(config: &Config) -> ChunkWindow {
        ChunkWindow {
            chunk_bytes: config.snapshot_chunk_bytes,
            max_chunks: config.max_snapshot_parts_in_flight,
        }
    }
}

/// A chunk that the leader has selected. The application supplies its data.
pub(crate) struct ChunkToSend {
    pub(crate) snapshot: Arc<Snapshot>,
    pub(crate) offset: u64,
    /// Whether the chunk reaches the end of the snapshot.
    pub(crate) done: bool,
}

#[derive(Clone, Copy, Debug)]
struct InFlightChunk {
    /// Offset at which the next chunk starts.
    end: u64,
    /// The round in which the chunk was last sent.
    round: Round,
}

/// The leader's state for one snapshot transfer.
#[derive(Clone, Debug)]
pub(crate) struct OutgoingSnapshot {
    pub(crate) snapshot: Arc<Snapshot>,
    /// Number of contiguous bytes that the follower has acknowledged.
    pub(crate) received: u64,
    /// Time of the follower's last reply to a chunk or, before the first, to any request.
    pub(crate) last_heard: Time,
    /// Whether the follower has answered any chunk of this snapshot, even an empty one.
    pub(crate) is_answered: bool,
    /// Whether the window stays closed until the follower answers a chunk, so that a silent
    /// follower is not sent a window of every new snapshot.
    pub(crate) paused: bool,
    /// Offset of the next chunk to send, or `None` once the last chunk has been sent.
    next_offset: Option<u64>,
    /// The leader's round when a reply last updated the transfer.
    round: Round,
    /// The unacknowledged chunks, in order of offset.
    in_flight: VecDeque<InFlightChunk>,
    /// Whether the oldest unacknowledged chunk is known to be lost.
    oldest_is_lost: bool,
    /// End offset of the latest retransmission, until the next loss is detected.
    retransmitted: Option<u64>,
}

impl OutgoingSnapshot {
    pub(crate) fn new(snapshot: Arc<Snapshot>, last_heard: Time) -> OutgoingSnapshot {
        OutgoingSnapshot {
            snapshot,
            received: 0,
            last_heard,
            is_answered: false,
            paused: false,
            next_offset: Some(0),
            round: Round(0),
            in_flight: VecDeque::new(),
            oldest_is_lost: false,
            retransmitted: None,
        }
    }

    /// Returns whether a lost chunk or a new one can be sent now.
    pub(crate) fn can_send(&self, window: ChunkWindow) -> bool {
        self.oldest_is_lost || self.has_room(window)
    }

    /// Returns whether there is another chunk to send and room for it in the window.
    fn has_room(&self, window: ChunkWindow) -> bool {
        let max_bytes = window.chunk_bytes.saturating_mul(window.max_chunks.into());
        let in_flight = |next: u64| next.saturating_sub(self.received);
        !self.paused
            && self
                .next_offset
                .is_some_and(|next| in_flight(next) < max_bytes)
    }

    /// Selects the chunk to send in `round`, and records its data as in flight.
    ///
    /// A lost chunk goes before a new one. If neither can be sent, this is the empty chunk at the
    /// end of the snapshot, which only asks the follower how much it has received.
    pub(crate) fn next_chunk(&mut self, window: ChunkWindow, round: Round) -> ChunkToSend {
        let size = self.snapshot.size_bytes;
        let offset = if self.oldest_is_lost {
            self.received
        } else if let Some(next) = self.next_offset
            && self.has_room(window)
        {
            next
        } else {
            return ChunkToSend {
                snapshot: Arc::clone(&self.snapshot),
                offset: size,
                done: true,
            };
        };

        let end = offset.saturating_add(window.chunk_bytes);
        if self.oldest_is_lost {
            self.oldest_is_lost = false;
            self.in_flight.retain(|chunk| chunk.end > end);
            self.in_flight.push_front(InFlightChunk { end, round });
            self.retransmitted = Some(end);
        } else {
            self.in_flight.push_back(InFlightChunk { end, round });
        }

        self.next_offset = self
            .next_offset
            .map(|next| next.max(end))
            .filter(|&next| next < size);
        ChunkToSend {
            snapshot: Arc::clone(&self.snapshot),
            offset,
            done: end >= size,
        }
    }

    /// Handles an acknowledgment of `received` bytes and returns whether it changed the transfer's
    /// state.
    ///
    /// `round` is the round that the reply echoes, and `current` is the leader's current round.
    pub(crate) fn on_ack(&mut self, received: u64, round: Round, current: Round) -> bool {
        self.is_answered = true;
        let was_paused = self.paused;
        self.paused = false;

        // Accept a lower byte count only from a later round. Otherwise it may be a reordered reply.
        let regressed = received < self.received && round > self.round;
        if received < self.received && !regressed {
            return was_paused;
        }

        // `received` covers all that the follower had queued for writing when it handled the
        // request. A chunk from an earlier round that it does not cover is therefore not just
        // waiting for the disk, and counts as lost.
        self.in_flight.retain(|chunk| chunk.end > received);
        let is_lost = self
            .in_flight
            .front()
            .is_some_and(|chunk| round > chunk.round);
        if received == self.received && !is_lost {
            return was_paused;
        }

        // Go back to `received` and resend everything if the follower has lost data, or if the
        // chunk right after a retransmission is missing too.
        let rest_is_lost = is_lost && self.retransmitted == Some(received);
        if is_lost {
            self.retransmitted = None;
        }
        let starts_over = regressed || rest_is_lost;
        self.oldest_is_lost = is_lost && !starts_over;
        self.received = received.min(self.snapshot.size_bytes);
        self.round = current;
        if starts_over {
            self.in_flight.clear();
            self.next_offset = Some(self.received);
        } else {
            self.next_offset = self.next_offset.map(|next| next.max(self.received));
        }
        true
    }
}

/// The follower's state for a snapshot that it is receiving.
#[derive(Clone, Debug)]
pub(crate) struct IncomingSnapshot {
    pub(crate) snapshot: Arc<Snapshot>,
    /// Number of contiguous bytes queued for writing.
    pub(crate) received: u64,
    /// The term of the latest chunk, or zero if none has arrived since the server started.
    pub(crate) term: Term,
    /// Chunks that have not been written yet, keyed by offset.
    buffered: BTreeMap<u64, Vec<u8>>,
}

impl IncomingSnapshot {
    pub(crate) fn new(snapshot: Arc<Snapshot>, received: u64) -> IncomingSnapshot {
        IncomingSnapshot {
            snapshot,
            received,
            term: Term(0),
            buffered: BTreeMap::new(),
        }
    }

    /// Buffers a chunk. An out-of-order chunk is dropped if `max_buffered` are already waiting; the
    /// leader will resend it.
    pub(crate) fn add(&mut self, offset: u64, data: Vec<u8>, max_buffered: u32) {
        if offset <= self.received || self.buffered.len() < max_buffered as usize {
            self.buffered.insert(offset, data);
        }
    }

    /// Removes and returns the buffered bytes that directly follow `received`, if any. The final
    /// chunk is returned even if it is empty. The caller advances `received` once it has queued the
    /// bytes for writing.
    pub(crate) fn take_next(&mut self) -> Option<Vec<u8>> {
        while let Some(first) = self
            .buffered
            .first_entry()
            .filter(|chunk| *chunk.key() <= self.received)
        {
            let (offset, mut data) = first.remove_entry();
            let end = offset.saturating_add(data.len() as u64);
            if end > self.received || end == self.snapshot.size_bytes {
                // A repeated chunk can overlap bytes that are already queued for writing.
                let known = self.received.saturating_sub(offset) as usize;
                data.drain(..known.min(data.len()));
                return Some(data);
            }
        }
        None
    }
}
