//! Checks that a leader sends the requests that are due, and stays within its limits.

use raftworks_core::{Body, Entry, Index, Message, Mode, Round, ServerId};
use raftworks_sim::Command;
use raftworks_sim::host::CoreNode;

use super::progress::{Data, Follower, InFlight};
use super::{mode_of, size_bytes};
use crate::safety::Promise;
use crate::safety::monitor::Monitor;
use crate::safety::quorum::server_bit;

impl Monitor {
    pub(in crate::safety::monitor) fn check_leader_request(
        &mut self,
        node: &CoreNode,
        message: &Message<Command>,
    ) {
        // The request may have been queued before the server stepped down.
        if message.term != self.state.term || !self.state.leads() {
            return;
        }

        let to = message.to;
        match &message.body {
            Body::AppendEntries {
                previous,
                entries,
                commit,
                round,
            } => {
                self.record_request(to, *round);
                self.check_append_sent(node, to, previous.index, entries, *commit, *round);
            }
            Body::InstallSnapshot {
                snapshot,
                offset,
                round,
                ..
            } => {
                self.record_request(to, *round);
                self.check_chunk_sent(node, to, snapshot, *offset, *round);
            }
            body => {
                debug_assert!(matches!(body, Body::TimeoutNow), "not a leader's request");
                self.leadership.targets_asked |= server_bit(to);
                let is_ready = self.leadership.targets_ready & server_bit(to) != 0;
                self.check(Promise::Transfer, is_ready);
                self.check(Promise::LeaseTransfer, self.state.lease.is_none());
            }
        }
    }

    /// Records a request that serves as the heartbeat of `round`.
    fn record_request(&mut self, to: ServerId, round: Round) {
        self.leadership.heartbeats_due &= !server_bit(to);
        self.leadership.record_round(round, self.now);
    }

    fn check_append_sent(
        &mut self,
        node: &CoreNode,
        to: ServerId,
        previous: Index,
        entries: &[Entry<Command>],
        commit: Index,
        round: Round,
    ) {
        // A stale request cannot be compared with the current settings and followers.
        let is_current = !self.leadership.outbox_is_stale;
        // Only AppendEntries counts here. A snapshot chunk may have been held back since an earlier
        // round.
        if is_current && let Some(follower) = self.leadership.follower_mut(to) {
            follower.round_after_ack.get_or_insert(round);
        }

        // A follower that needs compacted entries gets heartbeats that match any log.
        if is_current && previous < self.state.base && mode_of(node, to) == Some(Mode::Probe) {
            self.check_snapshot_wait(node, to);
        }

        self.check(Promise::LeaderCommit, commit <= self.state.commit);

        let Some(last) = entries.last() else {
            return;
        };
        let has_reason = match self.leadership.follower_mut(to) {
            Some(follower) => follower.on_data_sent(Data::Entries { previous }),
            // The leader no longer tracks the receiver, so no earlier request is on record.
            None => true,
        };
        if is_current {
            self.check(Promise::Retransmission, has_reason);
            self.check_flow_control(node, to, entries, last.index);
        }
    }

    /// Checks the size of a request with `entries`, and of the requests in flight before it.
    fn check_flow_control(
        &mut self,
        node: &CoreNode,
        to: ServerId,
        entries: &[Entry<Command>],
        last: Index,
    ) {
        let config = &self.config;
        let bytes = size_bytes(entries.iter());
        // A single entry may exceed the size limit, or it could never be sent.
        let mut allowed = entries.len() as u64 <= config.max_entries_per_message
            && (bytes <= config.max_bytes_per_message || entries.len() == 1);

        // Requests are pipelined only once the follower's log is known to match.
        if mode_of(node, to) == Some(Mode::Replicate)
            && let Some(Follower { in_flight, .. }) = self.leadership.follower_mut(to)
        {
            let bytes_in_flight: u64 = in_flight.iter().map(|request| request.bytes).sum();
            allowed &= in_flight.len() < config.max_messages_in_flight as usize
                && bytes_in_flight < config.max_bytes_in_flight;
            in_flight.push_back(InFlight { last, bytes });
        }
        self.check(Promise::FlowControl, allowed);
    }

    /// Checks that an idle leader has sent its heartbeats and any `TimeoutNow` that is due.
    pub(in crate::safety::monitor) fn check_all_sent(&mut self) {
        let leadership = &mut self.leadership;
        leadership.outbox_is_stale = false;
        for follower in &mut leadership.followers {
            follower.resends_allowed = follower.resends_allowed.min(1);
        }

        let unasked = leadership.targets_ready & !leadership.targets_asked;
        leadership.targets_ready = 0;
        if self.state.leads() {
            self.check(Promise::Heartbeat, self.leadership.heartbeats_due == 0);
            self.check(Promise::Transfer, unasked == 0);
        }
    }
}
