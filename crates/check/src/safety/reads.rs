//! Checks that a quorum confirms each read of an external node, unless leases are enabled (§8).
//!
//! An unconfirmed answer is rarely stale, because that also takes a new leader and a new write. So
//! this check does not wait for the stale answer. It requires that the server has heard from a
//! quorum since the read arrived. A round of heartbeats does that, and so does committing the read
//! through the log. The contents of the messages do not matter, so they need no description.
//!
//! A follower can serve reads by asking the leader. Every message therefore carries all that its
//! sender has heard, as a vector clock does. The `raftworks-stages` crate reuses this clock.

use raftworks_core::{ServerId, Time};
use raftworks_sim::chunked_vec::ChunkedVec;

use super::quorum::{QuorumConfig, ServerSet, server_bit};
use super::{Checker, Property, ViolationDetail, server_slot};

/// A point in a run.
#[derive(Clone, Copy, Debug)]
pub struct Stamp {
    /// A logical time, which also orders the points that have the same `time`.
    pub order: u64,
    /// The simulated time.
    pub time: Time,
}

/// The latest step of each server that has influenced a server or a message.
#[derive(Clone, Debug, Default)]
pub struct VectorClock(Vec<Option<Stamp>>);

impl VectorClock {
    /// Records a step of `server`, unless a later one is known.
    pub fn advance(&mut self, server: ServerId, stamp: Stamp) {
        let slot = server_slot(server);
        while self.0.len() <= slot {
            self.0.push(None);
        }
        if self.0[slot].is_none_or(|known| known.order < stamp.order) {
            self.0[slot] = Some(stamp);
        }
    }

    /// Adds all that `other` has heard.
    pub fn merge(&mut self, other: &VectorClock) {
        for (server, stamp) in other.stamps() {
            self.advance(server, stamp);
        }
    }

    /// Returns the servers that confirm a read: those heard from after its `arrival`, or less than
    /// `lease_us` before it (dissertation §6.4.1).
    pub fn confirmers(&self, arrival: Stamp, lease_us: u64) -> impl Iterator<Item = ServerId> {
        self.stamps().filter_map(move |(server, stamp)| {
            let is_leased = arrival.time < stamp.time.after_us(lease_us);
            (stamp.order > arrival.order || is_leased).then_some(server)
        })
    }

    fn stamps(&self) -> impl Iterator<Item = (ServerId, Stamp)> {
        (1..)
            .zip(&self.0)
            .filter_map(|(id, &stamp)| Some((ServerId(id), stamp?)))
    }
}

/// The flow of information between external nodes. Logical time counts their messages.
#[derive(Clone, Debug, Default)]
pub(super) struct ReadRecords {
    /// The clock of each message, in the order of sending.
    messages: ChunkedVec<VectorClock>,
    configurations: Vec<UsedConfiguration>,
}

#[derive(Clone, Copy, Debug)]
struct UsedConfiguration {
    server: ServerId,
    quorums: QuorumConfig,
    /// The logical time at which the server replaced it, or `None` while it is in use.
    until: Option<u64>,
}

impl ReadRecords {
    /// Records the quorums that `server` uses from now on.
    pub(super) fn use_quorums(&mut self, server: ServerId, quorums: QuorumConfig) {
        let latest = self
            .configurations
            .iter_mut()
            .rfind(|used| used.server == server);
        match latest {
            Some(used) if used.quorums.is_identical(&quorums) => return,
            Some(used) => used.until = Some(self.messages.len() as u64),
            None => {}
        }

        self.configurations.push(UsedConfiguration {
            server,
            quorums,
            until: None,
        });
    }

    /// Returns whether `servers` are a quorum in a configuration that one of them has used since
    /// `arrival`. Any of them may have counted the confirmations, at any time since then.
    fn is_quorum(&self, servers: ServerSet, arrival: u64) -> bool {
        self.configurations.iter().any(|used| {
            used.until.is_none_or(|until| until >= arrival)
                && servers & server_bit(used.server) != 0
                && used.quorums.is_read_quorum(servers)
        })
    }
}

impl Checker {
    /// Gives the next message the clock of its `sender`.
    pub(super) fn stamp_message(&mut self, sender: ServerId) {
        let Some(reads) = &mut self.reads else {
            return;
        };

        let stamp = Stamp {
            order: reads.messages.len() as u64 + 1,
            time: self.results.time(),
        };
        let clock = &mut self.servers[server_slot(sender)].external.clock;
        clock.advance(sender, stamp);
        reads.messages.push(clock.clone());
    }

    /// Passes the clock of message number `sequence` to its `receiver`.
    pub(crate) fn merge_message_clock(&mut self, receiver: ServerId, sequence: u64) {
        if let Some(reads) = &self.reads
            && let Some(clock) = reads.messages.get(sequence as usize - 1)
        {
            let record = &mut self.servers[server_slot(receiver)];
            record.external.clock.merge(clock);
        }
    }

    /// Checks the answer to a read that reached `server` at `arrived_at`, after `sent_before`
    /// messages.
    pub(crate) fn on_external_read(
        &mut self,
        server: ServerId,
        arrived_at: Time,
        sent_before: u64,
    ) {
        let Some(reads) = &self.reads else {
            return;
        };

        // No lease is allowed here, so only the order of the arrival matters, not its time.
        let arrival = Stamp {
            order: sent_before,
            time: self.results.time(),
        };
        let lease_us = 0;
        let clock = &self.record(server).external.clock;
        let others = clock.confirmers(arrival, lease_us);
        let servers = others.fold(server_bit(server), |set, id| set | server_bit(id));

        let is_confirmed = reads.is_quorum(servers, sent_before);
        self.results.check(Property::ReadRules, is_confirmed, || {
            ViolationDetail::UnconfirmedRead { server, arrived_at }
        });
    }
}
