//! Checks that a server has a reason to believe that its answer to a read is current (§8).
//!
//! As in the harness, a [`VectorClock`] tells which servers confirm a read. This checker
//! understands the messages, so it also knows their terms and how long a lease may last.
//!
//! With a lease, the majority may date from up to one election timeout earlier (dissertation
//! §6.4.1). That holds only if followers refuse to vote for so long, so an earlier vote for another
//! server shortens the lease for the rest of the run. We call this refusal the follower's
//! *promise*.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_check::safety::{Stamp, VectorClock};
use raftworks_sim::{Role, ServerId, Time};

use crate::api::{Call, Entry, MessageId, Rpc, State, Timer, Trigger};

/// The state of a message's sender after the call that sent it.
struct Origin {
    clock: VectorClock,
    term: u64,
}

/// Tracks which servers have heard from which, and when. It must [observe](ReadChecker::observe)
/// each call before it is asked about an answer in that call.
pub(super) struct ReadChecker {
    servers: BTreeMap<ServerId, ServerRecord>,
    messages: BTreeMap<MessageId, Arc<Origin>>,
    size: usize,
    election_timeout_min_us: u64,
    /// The shortest delay that any server has given its election timer.
    shortest_timeout_us: Option<u64>,
    /// The shortest time from a leader's request to a vote for another server.
    shortest_promise_us: Option<u64>,
}

/// The knowledge of one server since its latest start.
#[derive(Default)]
struct ServerRecord {
    clock: VectorClock,
    promise: Option<Promise>,
    /// The reads that have arrived, by their numbers.
    reads: BTreeMap<u64, PendingRead>,
}

/// The sender and time of the last AppendEntries that a server accepted.
#[derive(Clone, Copy)]
struct Promise {
    leader: ServerId,
    since: Time,
}

struct PendingRead {
    arrival: Stamp,
    /// The server's term at the arrival.
    term: u64,
    /// The servers that count toward the majority for this read, including the server itself.
    confirmed_by: BTreeSet<ServerId>,
    /// Whether the server heard from a majority after the arrival, and before its term changed.
    is_confirmed_in_term: bool,
    /// By term, the index of the first entry that the server itself has created since the arrival.
    created: BTreeMap<u64, u64>,
}

impl ReadChecker {
    pub(super) fn new(size: usize, election_timeout_min_us: u64) -> ReadChecker {
        ReadChecker {
            servers: BTreeMap::new(),
            messages: BTreeMap::new(),
            size,
            election_timeout_min_us,
            shortest_timeout_us: None,
            shortest_promise_us: None,
        }
    }

    pub(super) fn observe(&mut self, call: &Call, after: &State) {
        if call.trigger == Trigger::Start {
            self.servers.remove(&call.server);
        }
        self.observe_promise(call);

        let lease_us = self.lease_us();
        let now = Stamp {
            order: call.moment,
            time: call.time,
        };
        let record = self.servers.entry(call.server).or_default();

        if let Trigger::ClientRead(read) = call.trigger {
            let leased = record.clock.confirmers(now, lease_us);
            let pending = PendingRead {
                arrival: now,
                term: after.term,
                confirmed_by: leased.chain([call.server]).collect(),
                is_confirmed_in_term: false,
                created: BTreeMap::new(),
            };
            record.reads.insert(read, pending);
        }

        if let Trigger::Request { from, .. } | Trigger::Reply { from, .. } = call.trigger
            && let Some(message) = MessageId::received_by(call)
            && let Some(origin) = self.messages.get(&message)
        {
            record.receive(from, origin, call.before.term, lease_us);
        }
        record.clock.advance(call.server, now);
        record.update_reads(call, after, self.size);

        let origin = Arc::new(Origin {
            clock: record.clock.clone(),
            term: after.term,
        });
        for message in MessageId::sent_by(call) {
            self.messages.insert(message, Arc::clone(&origin));
        }
    }

    /// Returns whether a majority backs an answer of `server` to `read`.
    pub(super) fn is_confirmed(&self, server: ServerId, read: u64) -> bool {
        self.pending(server, read)
            .is_some_and(|pending| 2 * pending.confirmed_by.len() > self.size)
    }

    /// Returns the index of an uncommitted command in a leader's log that an earlier leader may
    /// have committed before `read` arrived. A confirmation rules out only later leaders.
    pub(super) fn undecided_entry(
        &self,
        leader: ServerId,
        read: u64,
        state: &State,
    ) -> Option<u64> {
        let pending = self.pending(leader, read)?;

        // Entries of later terms are newer than a read that was confirmed in its own term. Whether
        // the answer covers the older ones is left to the check for stale reads.
        if pending.is_confirmed_in_term && pending.term < state.term {
            return None;
        }

        // An entry that is newer than the read is followed only by newer ones.
        let first_newer = pending
            .created
            .iter()
            .filter(|&(&term, &index)| state.log.term_at(index) == Some(term))
            .map(|(_, &index)| index)
            .min()
            .unwrap_or(state.log.last_index() + 1);
        let is_inherited = |entry: Entry| entry.term < state.term && entry.command.is_some();
        (state.commit_index + 1..first_newer)
            .find(|&index| state.log.get(index).is_some_and(is_inherited))
    }

    fn pending(&self, server: ServerId, read: u64) -> Option<&PendingRead> {
        self.servers.get(&server)?.reads.get(&read)
    }

    /// Returns the longest lease that the servers' behavior so far could justify.
    fn lease_us(&self) -> u64 {
        // A design may use longer timeouts than ours, or a short timer that only polls.
        let timeout_us = self
            .shortest_timeout_us
            .unwrap_or_default()
            .max(self.election_timeout_min_us);
        match self.shortest_promise_us {
            Some(promise_us) => timeout_us.min(promise_us),
            None => timeout_us,
        }
    }

    /// Records the evidence in `call` on how long servers refuse to vote after a leader's request.
    fn observe_promise(&mut self, call: &Call) {
        if let Some(delay_us) = call.timer_delay_us(Timer::Election) {
            let shortest_us = self.shortest_timeout_us.get_or_insert(delay_us);
            *shortest_us = delay_us.min(*shortest_us);
        }

        let record = self.servers.entry(call.server).or_default();
        match &call.trigger {
            // The test has cut this promise short, not the server.
            Trigger::ElectionTimeout { is_forced: true } => record.promise = None,
            Trigger::Request { from, request } if call.agrees() => {
                match (&request.rpc, record.promise) {
                    (Rpc::AppendEntries(_), _) => {
                        record.promise = Some(Promise {
                            leader: *from,
                            since: call.time,
                        });
                    }
                    (Rpc::RequestVote(_), Some(promise)) if promise.leader != *from => {
                        let kept_us = call.time.0 - promise.since.0;
                        let shortest_us = self.shortest_promise_us.get_or_insert(kept_us);
                        *shortest_us = kept_us.min(*shortest_us);
                    }
                    _ => {}
                }
            }
            _ => {}
        }
    }
}

impl ServerRecord {
    /// Records a message from `sender`, which arrives while the server is in `term`.
    fn receive(&mut self, sender: ServerId, origin: &Origin, term: u64, lease_us: u64) {
        self.clock.merge(&origin.clock);

        // A server in a later term may have elected another leader.
        let counts = |&id: &ServerId| id != sender || origin.term <= term;
        for read in self.reads.values_mut() {
            let confirmers = origin.clock.confirmers(read.arrival, lease_us);
            read.confirmed_by.extend(confirmers.filter(counts));
        }
    }

    fn update_reads(&mut self, call: &Call, after: &State, size: usize) {
        let next_index = call.before.log.last_index() + 1;
        let has_created_entry = after.role == Role::Leader && after.log.last_index() >= next_index;

        for read in self.reads.values_mut() {
            if has_created_entry {
                read.created.entry(after.term).or_insert(next_index);
            }
            if read.term == after.term {
                let no_lease_us = 0;
                let peers = self
                    .clock
                    .confirmers(read.arrival, no_lease_us)
                    .filter(|&id| id != call.server)
                    .count();
                read.is_confirmed_in_term = 2 * (1 + peers) > size;
            }
        }
    }
}
