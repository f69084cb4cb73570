//! Checks that a server has a reason to believe that its answer to a read is current (§8).
//!
//! An answer without one is rarely stale, because that also takes a new leader and a new write. So
//! this check does not wait for the stale answer. It requires that the server has heard from a
//! majority that was still in its term when the read arrived. A round of heartbeats does that, and so
//! does committing the read through the log.
//!
//! With a lease, the majority may date from up to one election timeout earlier (dissertation
//! §6.4.1). That holds only if followers refuse to vote for so long, so each vote that comes sooner
//! shortens the lease for the rest of the run.
//!
//! A follower can serve reads by asking the leader. Every message therefore carries all that its
//! sender has heard, as a vector clock does.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_sim::{Role, ServerId, Time};

use crate::api::{Call, EffectKind, Entry, Rpc, State, Timer, Trigger};

/// The latest call of each server that has influenced a server or a message.
type Contacts = BTreeMap<ServerId, Contact>;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Contact {
    moment: u64,
    time: Time,
    /// The server's term after that call.
    term: u64,
}

/// The flow of information in a run.
pub(super) struct ReadChecker {
    servers: BTreeMap<ServerId, ServerRecord>,
    /// The contacts of each message, by the address that it shares with its duplicates.
    messages: BTreeMap<usize, Arc<Contacts>>,
    size: usize,
    election_timeout_min_us: u64,
    /// The shortest delay that any server has given its election timer.
    shortest_timeout_us: Option<u64>,
    /// The shortest time from a leader's request to a vote for another server.
    shortest_promise_us: u64,
}

#[derive(Default)]
struct ServerRecord {
    contacts: Contacts,
    /// The sender and time of the last AppendEntries that the server accepted.
    promise: Option<(ServerId, Time)>,
    reads: BTreeMap<u64, PendingRead>,
}

struct PendingRead {
    arrival: Contact,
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
            shortest_promise_us: u64::MAX,
        }
    }

    /// Records a call that has ended in `after`. All calls must stay alive until the run ends.
    pub(super) fn observe(&mut self, call: &Call, after: &State) {
        let term = after.term;
        self.observe_promise(call);
        let lease_us = self.lease_us();
        let now = Contact {
            moment: call.moment,
            time: call.time,
            term,
        };
        let record = self.servers.entry(call.server).or_default();
        if let Trigger::ClientRead(read) = call.trigger {
            let mut pending = PendingRead {
                arrival: now,
                confirmed_by: BTreeSet::from([call.server]),
                is_confirmed_in_term: false,
                created: BTreeMap::new(),
            };
            for (&id, &contact) in &record.contacts {
                pending.confirm(id, contact, lease_us);
            }
            record.reads.insert(read, pending);
        }
        if let Some((sender, address)) = received(call)
            && let Some(contacts) = self.messages.get(&address)
        {
            record.receive(sender, contacts, call.before.term, lease_us);
        }
        record.contacts.insert(call.server, now);
        let next_index = call.before.log.last_index() + 1;
        for read in record.reads.values_mut() {
            if after.role == Role::Leader && after.log.last_index() >= next_index {
                read.created.entry(term).or_insert(next_index);
            }
            if read.arrival.term == term {
                let is_later = |contact: &&Contact| contact.moment >= read.arrival.moment;
                let heard = record.contacts.values().filter(is_later).count();
                read.is_confirmed_in_term = 2 * heard > self.size;
            }
        }

        let contacts = Arc::new(record.contacts.clone());
        for address in sent(call) {
            self.messages.insert(address, Arc::clone(&contacts));
        }
    }

    /// Returns whether a majority backs an answer of `server` to `read`.
    pub(super) fn is_confirmed(&self, server: ServerId, read: u64) -> bool {
        self.pending(server, read)
            .is_some_and(|pending| 2 * pending.confirmed_by.len() > self.size)
    }

    /// Returns the index of an uncommitted command in a leader's log that an earlier leader may have
    /// committed before `read` arrived. A confirmation rules out only later leaders.
    pub(super) fn undecided_entry(
        &self,
        leader: ServerId,
        read: u64,
        state: &State,
    ) -> Option<u64> {
        let pending = self.pending(leader, read)?;
        // Entries of later terms are newer than a read that was confirmed in its own term. Whether
        // the answer covers the older ones is left to the check for stale reads.
        if pending.is_confirmed_in_term && pending.arrival.term < state.term {
            return None;
        }
        // An entry that is newer than the read is followed only by newer ones.
        let created = pending.created.iter();
        let kept = created.filter(|&(&term, &index)| state.log.term_at(index) == Some(term));
        let end = kept.map(|(_, &index)| index).min();
        let is_inherited = |entry: Entry| entry.term < state.term && entry.command.is_some();
        (state.commit_index + 1..end.unwrap_or(state.log.last_index() + 1))
            .find(|&index| state.log.get(index).is_some_and(is_inherited))
    }

    fn pending(&self, server: ServerId, read: u64) -> Option<&PendingRead> {
        self.servers.get(&server)?.reads.get(&read)
    }

    /// Returns the longest lease that the servers' behavior so far could justify.
    fn lease_us(&self) -> u64 {
        // A design may use longer timeouts than ours, or a short timer that only polls.
        let timeout_us = self.shortest_timeout_us.unwrap_or_default();
        let timeout_us = timeout_us.max(self.election_timeout_min_us);
        timeout_us.min(self.shortest_promise_us)
    }

    fn observe_promise(&mut self, call: &Call) {
        if let Some(delay_us) = call.timer_delay_us(Timer::Election) {
            let shortest_us = self.shortest_timeout_us.get_or_insert(delay_us);
            *shortest_us = delay_us.min(*shortest_us);
        }
        let record = self.servers.entry(call.server).or_default();
        let agrees = call.reply.as_ref().is_some_and(|reply| reply.is_positive);
        match &call.trigger {
            Trigger::Start => *record = ServerRecord::default(),
            // The test has cut this promise short, not the server.
            Trigger::ElectionTimeout { is_forced: true } => record.promise = None,
            Trigger::Request { from, request } if agrees => match (&request.rpc, record.promise) {
                (Rpc::AppendEntries(_), _) => record.promise = Some((*from, call.time)),
                (Rpc::RequestVote(_), Some((leader, since))) if leader != *from => {
                    self.shortest_promise_us = self.shortest_promise_us.min(call.time.0 - since.0);
                }
                _ => {}
            },
            _ => {}
        }
    }
}

impl ServerRecord {
    /// Learns the `contacts` of a message from `sender`, which arrives while the server is in `term`.
    fn receive(&mut self, sender: ServerId, contacts: &Contacts, term: u64, lease_us: u64) {
        for (&id, &contact) in contacts {
            let known = self.contacts.entry(id).or_insert(contact);
            *known = contact.max(*known);
            // A server in a later term may have elected another leader.
            if id == sender && contact.term > term {
                continue;
            }
            for read in self.reads.values_mut() {
                read.confirm(id, contact, lease_us);
            }
        }
    }
}

impl PendingRead {
    /// Counts server `id` if `contact` is recent enough.
    fn confirm(&mut self, id: ServerId, contact: Contact, lease_us: u64) {
        let is_later = contact.moment > self.arrival.moment;
        if is_later || self.arrival.time < contact.time.after_us(lease_us) {
            self.confirmed_by.insert(id);
        }
    }
}

/// Returns the sender and the address of the message that `call` handles.
fn received(call: &Call) -> Option<(ServerId, usize)> {
    match &call.trigger {
        Trigger::Request { from, request } => Some((*from, Arc::as_ptr(request).addr())),
        Trigger::Reply { from, reply, .. } => Some((*from, Arc::as_ptr(&reply.json).addr())),
        _ => None,
    }
}

/// Returns the addresses of the requests and the reply that `call` sends.
fn sent(call: &Call) -> impl Iterator<Item = usize> {
    let requests = call.effects.iter().filter_map(|effect| match &effect.kind {
        EffectKind::Send(_, request) => Some(Arc::as_ptr(request).addr()),
        _ => None,
    });
    requests.chain(
        call.reply
            .iter()
            .map(|reply| Arc::as_ptr(&reply.json).addr()),
    )
}
