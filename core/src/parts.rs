//! A snapshot on its way, in parts: whose turn it is, which parts have left, and which are there.
//!
//! Several parts are under way at one time. The leader repeats the oldest one that has
//! no answer with each heartbeat; the follower keeps what comes too early, so that one
//! loss costs one part, and the order of arrival does not matter. If nothing that left
//! after the repeated part is there, all of it is sent again.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::config::Config;
use crate::progress::{Mode, Progress};
use crate::snapshot::Snapshot;
use crate::types::{Round, ServerId, Time};

/// The followers that need a snapshot. A turn is kept for the one that has waited longest:
/// otherwise a follower that needs the next snapshot as soon as it has one is served for ever.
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

    /// How many snapshots come before one for this follower.
    pub(crate) fn before(self, follower: ServerId) -> u32 {
        let is_kept = self.next.is_some_and(|(_, next)| next != follower);
        self.under_way.saturating_add(u32::from(is_kept))
    }

    /// A snapshot for this follower begins.
    pub(crate) fn begin(&mut self, follower: ServerId) {
        self.under_way = self.under_way.saturating_add(1);
        self.next.take_if(|(_, next)| *next == follower);
    }
}

/// How much of a snapshot one follower may leave unanswered.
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

/// A snapshot that a follower is sent.
#[derive(Clone, Debug)]
pub(crate) struct Outgoing {
    pub(crate) snapshot: Arc<Snapshot>,
    /// So many bytes have arrived, from the beginning on.
    pub(crate) received: u64,
    /// Where the next part begins, until the last one has left.
    next: Option<u64>,
    /// The round when the follower last said something new.
    round: Round,
    /// In which round a part was repeated, and where that ends.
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

    /// Whether another part may leave before those under way are answered.
    pub(crate) fn has_room(&self, window: PartWindow) -> bool {
        let most = window.part_bytes.saturating_mul(window.parts.into());
        let under_way = |next: u64| next.saturating_sub(self.received);
        self.next.is_some_and(|next| under_way(next) < most)
    }

    /// Where the part begins that leaves now: the next one, or the oldest without an
    /// answer. Says also whether it is the last.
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

    /// The follower says that it has so much, in answer to a message of `round`; it is
    /// round `current` now. Says whether this is news.
    pub(crate) fn answered(&mut self, received: u64, round: Round, current: Round) -> bool {
        // That there is less than before is believed only if it was said afterwards.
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

/// A snapshot that is being received.
#[derive(Clone, Debug)]
pub(crate) struct Incoming {
    pub(crate) snapshot: Arc<Snapshot>,
    /// So many bytes are written, from the beginning on.
    pub(crate) received: u64,
    /// Parts that came before one that belongs before them, by where they begin.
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

    /// A part arrived. At most so many are kept that come too early; others are sent again.
    pub(crate) fn add(&mut self, offset: u64, data: Vec<u8>, most: u32) {
        if offset <= self.received || self.early.len() < most as usize {
            self.early.insert(offset, data);
        }
    }

    /// The bytes that follow on those that are here, if some have arrived. An end without
    /// bytes is a part, too.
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
