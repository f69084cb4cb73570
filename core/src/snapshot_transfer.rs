//! Flow control and reassembly for chunked snapshot transfers.
//!
//! The leader keeps a window of chunks in flight and retransmits the oldest unacknowledged chunk
//! with each heartbeat. The follower buffers chunks that arrive out of order, so losing one chunk
//! costs only one retransmission. If the follower then acknowledges nothing beyond the
//! retransmitted chunk, the leader assumes that the rest of the window was lost and resends it.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::config::Config;
use crate::progress::{Mode, Progress};
use crate::snapshot::Snapshot;
use crate::types::{Round, ServerId, Time};

/// Counts active snapshot transfers and reserves a slot for the follower that has waited longest.
///
/// Without the reservation, a follower that needs a new snapshot as soon as it has installed one
/// could starve the others.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Line {
    under_way: u32,
    next: Option<(Time, ServerId)>,
}

impl Line {
    pub(crate) fn of<'a>(followers: impl Iterator<Item = &'a Progress>) -> Line {
        let mut line = Line::default();
        for follower in followers {
            if follower.mode() == Mode::Snapshot {
                line.under_way = line.under_way.saturating_add(1);
            } else if let Some(since) = follower.in_line_since()
                && line.next.is_none_or(|(first, _)| since < first)
            {
                line.next = Some((since, follower.id()));
            }
        }
        line
    }

    /// Returns the number of transfer slots that are in use or reserved for another follower.
    pub(crate) fn before(self, follower: ServerId) -> u32 {
        let is_kept = self.next.is_some_and(|(_, next)| next != follower);
        self.under_way.saturating_add(u32::from(is_kept))
    }

    /// Records that a transfer to `follower` has started.
    pub(crate) fn begin(&mut self, follower: ServerId) {
        self.under_way = self.under_way.saturating_add(1);
        self.next.take_if(|(_, next)| *next == follower);
    }
}

/// Limit on unacknowledged snapshot data per follower.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PartWindow {
    part_bytes: u64,
    parts: u32,
}

impl PartWindow {
    pub(crate) fn of(config: &Config) -> PartWindow {
        PartWindow {
            part_bytes: config.snapshot_chunk_bytes,
            parts: config.max_snapshot_parts_in_flight,
        }
    }
}

/// The leader's state for one snapshot transfer.
#[derive(Clone, Debug)]
pub(crate) struct Outgoing {
    pub(crate) snapshot: Arc<Snapshot>,
    /// Number of contiguous bytes that the follower has acknowledged.
    pub(crate) received: u64,
    /// Offset of the next chunk to send, or `None` once the last chunk has been sent.
    next: Option<u64>,
    /// The leader's round when a reply last updated the transfer.
    round: Round,
    /// Round and end offset of the latest retransmission.
    repeated: Option<(Round, u64)>,
}

impl Outgoing {
    pub(crate) fn new(snapshot: Arc<Snapshot>) -> Outgoing {
        Outgoing {
            snapshot,
            received: 0,
            next: Some(0),
            round: Round(0),
            repeated: None,
        }
    }

    /// Returns whether there is another chunk to send and room for it in the window.
    pub(crate) fn has_room(&self, window: PartWindow) -> bool {
        let most = window.part_bytes.saturating_mul(window.parts.into());
        let under_way = |next: u64| next.saturating_sub(self.received);
        self.next.is_some_and(|next| under_way(next) < most)
    }

    /// Selects a chunk to send and returns its offset and whether it is the last.
    ///
    /// If `retransmit_round` is set, this is the oldest unacknowledged chunk. Otherwise it is the
    /// next unsent one.
    pub(crate) fn send_part(&mut self, part_bytes: u64, again: Option<Round>) -> (u64, bool) {
        let next = self.next.filter(|_| again.is_none());
        let offset = next.unwrap_or(self.received);
        let end = offset.saturating_add(part_bytes);
        let size = self.snapshot.size_bytes;
        self.repeated = again.map(|round| (round, end)).or(self.repeated);
        let next = self.next.map(|next| next.max(end));
        self.next = next.filter(|&next| next < size);
        (offset, end >= size)
    }

    /// Handles an acknowledgement of `received` bytes and returns whether it changed the transfer's
    /// state.
    ///
    /// `round` is the round that the reply echoes, and `current` is the leader's current round.
    pub(crate) fn answered(&mut self, received: u64, round: Round, current: Round) -> bool {
        // Accept a lower byte count only from a later round. Otherwise it may be a reordered reply.
        let less = received < self.received && round > self.round;
        let repeated = self.repeated.take_if(|(since, _)| round >= *since);
        let rest_is_lost =
            received >= self.received && repeated.is_some_and(|(_, end)| received == end);
        if received <= self.received && !less && !rest_is_lost {
            return false;
        }
        self.received = received.min(self.snapshot.size_bytes);
        self.round = current;
        if less || rest_is_lost {
            self.next = Some(self.received);
        } else {
            self.next = self.next.map(|next| next.max(self.received));
        }
        true
    }
}

/// The follower's state for a snapshot that it is receiving.
#[derive(Clone, Debug)]
pub(crate) struct Incoming {
    pub(crate) snapshot: Arc<Snapshot>,
    /// Number of contiguous bytes queued for writing.
    pub(crate) received: u64,
    /// Chunks that have not been written yet, keyed by offset.
    early: BTreeMap<u64, Vec<u8>>,
}

impl Incoming {
    pub(crate) fn new(snapshot: Arc<Snapshot>, received: u64) -> Incoming {
        Incoming {
            snapshot,
            received,
            early: BTreeMap::new(),
        }
    }

    /// Buffers a chunk. An out-of-order chunk is dropped if `max_buffered` are already waiting; the
    /// leader will resend it.
    pub(crate) fn add(&mut self, offset: u64, data: Vec<u8>, most: u32) {
        if offset <= self.received || self.early.len() < most as usize {
            self.early.insert(offset, data);
        }
    }

    /// Removes and returns the buffered bytes that directly follow `received`, if any. The final
    /// chunk is returned even if it is empty.
    pub(crate) fn take_next(&mut self) -> Option<Vec<u8>> {
        while let Some(first) = self
            .early
            .first_entry()
            .filter(|e| *e.key() <= self.received)
        {
            let (offset, mut data) = first.remove_entry();
            let end = offset.saturating_add(data.len() as u64);
            if end > self.received || end == self.snapshot.size_bytes {
                let known = self.received.saturating_sub(offset) as usize;
                data.drain(..known.min(data.len()));
                return Some(data);
            }
        }
        None
    }
}
