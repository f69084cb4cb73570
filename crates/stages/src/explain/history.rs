//! Queries on the calls of a recorded run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_sim::{Role, ServerId};

use super::SourceLanguage;
use super::record::Record;
use crate::Replay;
use crate::api::{Entry, MessageId, Trigger};
use crate::check::Failure;

/// The time in flight from which a message counts as delayed even if no other has overtaken it.
const LONG_DELAY_US: u64 = 100_000;

/// A failed run.
pub(super) struct History<'a> {
    pub(super) replay: &'a Replay,
    pub(super) failure: &'a Failure,
    pub(super) language: SourceLanguage,
    pub(super) calls: Vec<Record>,
}

impl<'a> History<'a> {
    pub(super) fn new(replay: &'a Replay, failure: &'a Failure, language: SourceLanguage) -> Self {
        let mut senders = BTreeMap::new();
        let mut calls = Vec::new();
        for (position, call) in replay.calls.iter().enumerate() {
            for message in MessageId::sent_by(call) {
                senders.insert(message, position);
            }
            let sender =
                MessageId::received_by(call).and_then(|message| senders.get(&message).copied());
            calls.push(Record::new(call, position, sender));
        }

        History {
            replay,
            failure,
            language,
            calls,
        }
    }

    pub(super) fn failing_call(&self) -> Option<&Record> {
        self.calls.get(self.failure.call?)
    }

    pub(super) fn size(&self) -> usize {
        self.replay.plan.faults.cluster.servers as usize
    }

    pub(super) fn majority(&self) -> usize {
        self.size() / 2 + 1
    }

    /// Returns `timing.electionMin` in microseconds.
    pub(super) fn min_timeout_us(&self) -> u64 {
        self.replay.plan.faults.cluster.election_timeout.min_us
    }

    /// Returns the calls of `server`, in order.
    pub(super) fn of(&self, server: ServerId) -> impl DoubleEndedIterator<Item = &Record> {
        self.calls.iter().filter(move |call| call.server == server)
    }

    /// Returns the calls of all servers before `call`, latest first.
    pub(super) fn before(&self, call: &Record) -> impl Iterator<Item = &Record> + use<'_> {
        self.calls[..call.position].iter().rev()
    }

    /// Returns `call` and the earlier calls of its server, latest first.
    pub(super) fn up_to(&self, call: &Record) -> impl Iterator<Item = &Record> + use<'_> {
        let server = call.server;
        self.calls[..=call.position]
            .iter()
            .rev()
            .filter(move |call| call.server == server)
    }

    /// Returns the calls of the server of `call` from its latest start up to `call`, in order.
    pub(super) fn since_start(&self, call: &Record) -> Vec<&Record> {
        let mut calls: Vec<&Record> = self.up_to(call).collect();
        if let Some(start) = calls
            .iter()
            .position(|record| record.trigger == Trigger::Start)
        {
            calls.truncate(start + 1);
        }
        calls.reverse();
        calls
    }

    /// Like [`History::since_start`], but only the calls that end in the same term as `call`.
    pub(super) fn in_term(&self, call: &Record) -> Vec<&Record> {
        let mut calls = self.since_start(call);
        calls.retain(|record| record.after.term == call.after.term);
        calls
    }

    /// Returns the call, up to `call`, in which its server entered `term`.
    pub(super) fn adoption(&self, call: &Record, term: u64) -> Option<&Record> {
        self.up_to(call).find(|record| {
            record.after.term == term
                && record.before.term < term
                && record.trigger != Trigger::Start
        })
    }

    /// Returns the latest call, up to `call`, in which its server became the leader.
    pub(super) fn election(&self, call: &Record) -> Option<&Record> {
        self.up_to(call).find(|record| record.is_elected())
    }

    pub(super) fn read_arrival(&self, call: &Record, read: u64) -> Option<&Record> {
        self.up_to(call)
            .find(|record| record.trigger == Trigger::ClientRead(read))
    }

    /// Returns the call that sent the request whose reply `call` handles.
    pub(super) fn requester(&self, call: &Record) -> Option<&Record> {
        self.sender(self.sender(call)?)
    }

    /// Returns the call that sent the message which `call` handles.
    pub(super) fn sender(&self, call: &Record) -> Option<&Record> {
        self.calls.get(call.sender?)
    }

    /// Returns whether the message of `call` was overtaken on its link, or took very long.
    pub(super) fn is_delayed(&self, call: &Record) -> bool {
        let overtakes =
            |record: &Record| record.peer() == call.peer() && record.sender > call.sender;
        self.sender(call).is_some_and(|sender| {
            sender.time.after_us(LONG_DELAY_US) <= call.time || self.up_to(call).any(overtakes)
        })
    }

    /// Returns whether the network has already delivered a copy of the message of `call`.
    pub(super) fn is_duplicate(&self, call: &Record) -> bool {
        self.up_to(call)
            .skip(1)
            .any(|earlier| is_same_message(&earlier.trigger, &call.trigger))
    }

    /// Returns the servers whose log has `entry` at `index` after `call`.
    pub(super) fn holders(&self, call: &Record, index: u64, entry: Entry) -> Vec<ServerId> {
        let has_entry = |&server: &ServerId| {
            self.calls[..=call.position]
                .iter()
                .rfind(|record| record.server == server)
                .is_some_and(|record| record.after.log.get(index) == Some(entry))
        };
        (1..=self.size() as u64)
            .map(ServerId)
            .filter(has_entry)
            .collect()
    }

    /// Returns whether the code measures its election timeout itself, with a timer that only wakes
    /// it up. The delays that it passes to `setTimer` are then not its timeouts.
    pub(super) fn polls_timeout(&self) -> bool {
        // The situations in which a server has ignored its election timer.
        let mut idle = BTreeSet::new();
        for call in &self.calls {
            let is_candidate = call.before.role == Role::Candidate;
            let situation = (call.server, call.before.term, is_candidate);
            let is_idle = call.before == call.after && call.sent().next().is_none();
            if call.is_timeout() && is_idle && call.before.role != Role::Leader {
                idle.insert(situation);
            }

            // Polling shows as a campaign on a heartbeat tick, or on a timeout like one that was
            // ignored before.
            let is_poll = call.is_tick() || (call.is_timeout() && idle.contains(&situation));
            if is_poll && call.is_campaign() {
                return true;
            }
        }
        false
    }

    /// Returns the first of `replies` from each server, until those servers and the receiver are a
    /// majority. Returns `None` if they never are.
    pub(super) fn quorum<'r>(
        &self,
        replies: impl IntoIterator<Item = &'r Record>,
    ) -> Option<Vec<&'r Record>> {
        let needed = self.majority() - 1;
        let mut replies = replies.into_iter();
        let mut quorum: Vec<&Record> = Vec::new();
        while quorum.len() < needed {
            let reply = replies.next()?;
            if quorum.iter().all(|earlier| earlier.peer() != reply.peer()) {
                quorum.push(reply);
            }
        }
        Some(quorum)
    }
}

fn is_same_message(first: &Trigger, second: &Trigger) -> bool {
    match (first, second) {
        (Trigger::Request { request, .. }, Trigger::Request { request: other, .. })
        | (Trigger::Reply { request, .. }, Trigger::Reply { request: other, .. }) => {
            // Equality is not enough, because a server may send the same request again.
            Arc::ptr_eq(request, other) && first == second
        }
        _ => false,
    }
}
