//! Checks a leader's snapshot transfers: how much it may send to whom, and what it makes of the
//! replies.
//!
//! A leader has `max_snapshots_in_flight` *slots*, and needs a free one to start a transfer. Within
//! a transfer, it may send data only from a *window* after the acknowledged bytes.

use raftworks_core::{Mode, Round, ServerId, Snapshot, Time};
use raftworks_sim::host::CoreNode;

use super::progress::Data;
use crate::safety::Promise;
use crate::safety::monitor::Monitor;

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

    /// Returns whether a reply to `round` was surely sent after the last confirmation of the
    /// acknowledged bytes, because its request was.
    fn is_surely_fresh(&self, round: Round) -> bool {
        self.round_after_ack.is_some_and(|first| round > first)
    }

    /// Returns whether `round` was first sent after the acknowledged bytes last increased.
    fn may_be_fresh(&self, round: Round) -> bool {
        round > self.advanced_in
    }
}

impl Monitor {
    /// Checks a leader's count of acknowledged bytes, which was `before` when a follower reported
    /// `received` bytes in `round`.
    ///
    /// A lower count has two explanations. If the reply is *fresh*, the follower has discarded
    /// chunks, and the leader must go back. If a later reply has overtaken it, the leader must
    /// ignore it. Between the two bounds on freshness in [`Transfer`], the leader may do either.
    pub(in crate::safety::monitor) fn check_chunk_ack(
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

        let is_adopted = after == Some(received);
        let holds = if received >= before || transfer.is_surely_fresh(round) {
            is_adopted
        } else if transfer.may_be_fresh(round) {
            is_adopted || after == Some(before)
        } else {
            after == Some(before)
        };

        if is_adopted {
            transfer.round_after_ack = None;
        }
        if received > before {
            transfer.advanced_in = last_round;
        }
        self.check(Promise::SnapshotProgress, holds);
    }

    /// Checks that a chunk belongs to a durable snapshot, fits in the window, and has a slot.
    pub(in crate::safety::monitor) fn check_chunk_sent(
        &mut self,
        node: &CoreNode,
        to: ServerId,
        snapshot: &Snapshot,
        offset: u64,
        round: Round,
    ) {
        // Until its snapshot is durable, a crash could make the leader take a different one at the
        // same index, and the follower would mix their chunks.
        let last = snapshot.last.index;
        self.check(
            Promise::SnapshotDurable,
            !self.snapshots.is_storing_taken(last),
        );

        // If the chunk has been waiting, the window and the slots may have changed meanwhile.
        if self.snapshots.chunks_were_held || self.leadership.outbox_is_stale {
            return;
        }

        let Some(follower) = self.leadership.follower_mut(to) else {
            return;
        };
        follower.transfer.round_after_ack.get_or_insert(round);

        // The empty chunk at the end of the snapshot is a heartbeat, and takes up no room.
        let is_running = follower.transfer.is_running;
        if is_running && offset == snapshot.size_bytes {
            return;
        }

        let has_reason = follower.on_data_sent(Data::Chunk { last, offset });
        self.check(Promise::Retransmission, has_reason);

        let has_slot = is_running
            || self.slots_in_use(node, to) < self.config.max_snapshots_in_flight as usize;
        let in_window = self.is_in_window(node, to, snapshot, offset);
        self.check(Promise::FlowControl, has_slot && in_window);
    }

    fn is_in_window(
        &self,
        node: &CoreNode,
        to: ServerId,
        snapshot: &Snapshot,
        offset: u64,
    ) -> bool {
        let Some((sent, received)) = node.outgoing_snapshot(to) else {
            return false;
        };
        let chunks = u64::from(self.config.max_snapshot_parts_in_flight);
        let window = self.config.snapshot_chunk_bytes.saturating_mul(chunks);
        **sent == *snapshot && (received..received.saturating_add(window)).contains(&offset)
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
