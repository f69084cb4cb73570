//! Queries on the calls and faults of a recorded run.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::sync::Arc;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, EventKind, Host, Role, ServerId, Time};

use super::SourceLanguage;
use crate::Replay;
use crate::api::{
    AppendEntries, Call, EffectKind, Entry, MessageId, RequestVote, Rpc, State, Timer, Trigger,
};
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

pub(super) struct Record {
    call: Call,
    pub(super) position: usize,
    /// The state after the call, or the one before if the call has no valid result.
    pub(super) after: Arc<State>,
    /// The position of the call that sent the message which this call handles.
    sender: Option<usize>,
}

/// A crash, or a set of links that is cut.
pub(super) struct Fault {
    pub(super) moment: u64,
    pub(super) time: Time,
    pub(super) kind: FaultKind,
    /// The time at which the first of its links or servers works again.
    pub(super) end: Option<Time>,
}

#[derive(PartialEq)]
pub(super) enum FaultKind {
    /// These servers crash.
    Crash(Vec<ServerId>),
    /// These servers, the smallest side of a partition, are separated from all others.
    Partition(Vec<ServerId>),
    /// The links from the first servers to the second are cut.
    Cut(Vec<ServerId>, Vec<ServerId>),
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
            calls.push(Record {
                position,
                sender,
                ..Record::alone(call)
            });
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
        let is_copy = |record: &Record| match (&record.trigger, &call.trigger) {
            (
                Trigger::Request {
                    request: earlier, ..
                },
                Trigger::Request { request, .. },
            )
            | (
                Trigger::Reply {
                    request: earlier, ..
                },
                Trigger::Reply { request, .. },
            ) => Arc::ptr_eq(earlier, request) && record.trigger == call.trigger,
            _ => false,
        };
        self.up_to(call).skip(1).any(is_copy)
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
            let state = (call.server, call.before.term, is_candidate);
            let is_idle = call.before == call.after && call.sent().next().is_none();
            if call.is_timeout() && is_idle && call.before.role != Role::Leader {
                idle.insert(state);
            }

            // Polling shows as a campaign on a heartbeat tick, or on a timeout like one that was
            // ignored before.
            let is_poll = call.is_tick() || (call.is_timeout() && idle.contains(&state));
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

    /// Plays the first `moment` events, and returns their faults.
    pub(super) fn faults(&self, moment: u64) -> Vec<Fault> {
        let recording = &self.replay.recording;
        let mut world = ScenarioWorld::new(recording.scenario(), recording.seed());
        let mut faults: Vec<Fault> = Vec::new();

        while world.events() < moment {
            let Some(event) = world.step() else { break };
            let EventKind::Acted {
                action,
                groups,
                skipped: None,
                ..
            } = &event.kind
            else {
                continue;
            };
            let kind = FaultKind::new(action, groups);

            let moment = world.events();
            let time = world.now();
            for fault in &mut faults {
                if !fault.kind.is_active(&world) {
                    fault.end.get_or_insert(time);
                }
            }
            if let Some(kind) = kind.filter(|kind| kind.is_active(&world)) {
                add_fault(&mut faults, moment, time, kind);
            }
        }

        // A cut that is restored at once is not worth a step, but any crash loses state.
        faults.retain(|fault| {
            fault.end != Some(fault.time) || matches!(fault.kind, FaultKind::Crash(_))
        });
        faults
    }
}

/// Adds a fault, unless it continues an earlier one. Simultaneous cuts of the links to one server
/// become a single fault.
fn add_fault(faults: &mut Vec<Fault>, moment: u64, time: Time, kind: FaultKind) {
    let is_same =
        |fault: &&mut Fault| fault.kind == kind && fault.end.is_none_or(|end| end == time);
    if let Some(earlier) = faults.iter_mut().find(is_same)
        && !matches!(kind, FaultKind::Crash(_))
    {
        earlier.end = None;
        return;
    }

    if let Some(last) = faults.last_mut().filter(|fault| fault.time == time)
        && let (FaultKind::Cut(senders, old_to), FaultKind::Cut(from, to)) = (&mut last.kind, &kind)
        && old_to == to
    {
        senders.extend(from);
        last.moment = moment;
        return;
    }

    faults.push(Fault {
        moment,
        time,
        kind,
        end: None,
    });
}

impl FaultKind {
    fn new(action: &Action, groups: &[Vec<ServerId>]) -> Option<FaultKind> {
        Some(match (action, groups) {
            (Action::Crash(_), [servers]) => FaultKind::Crash(servers.clone()),
            (Action::Cut { .. }, [from, to]) => FaultKind::Cut(from.clone(), to.clone()),
            (Action::Partition(..), _) => {
                let sides = groups.iter().filter(|side| !side.is_empty());
                FaultKind::Partition(sides.min_by_key(|side| side.len())?.clone())
            }
            _ => return None,
        })
    }

    fn is_active(&self, world: &ScenarioWorld) -> bool {
        let is_cut = |from, to| from == to || world.link(from, to).is_some_and(|link| link.cut);
        let are_cut = |senders: &[ServerId], receivers: &[ServerId]| {
            senders
                .iter()
                .all(|&from| receivers.iter().all(|&to| is_cut(from, to)))
        };

        match self {
            FaultKind::Crash(servers) => servers
                .iter()
                .filter_map(|&id| world.host(id))
                .all(|host| !host.is_up()),
            FaultKind::Cut(from, to) => are_cut(from, to),
            FaultKind::Partition(side) => {
                let rest: Vec<_> = world
                    .hosts()
                    .iter()
                    .map(Host::id)
                    .filter(|id| !side.contains(id))
                    .collect();
                !rest.is_empty() && are_cut(side, &rest) && are_cut(&rest, side)
            }
        }
    }
}

impl Deref for Record {
    type Target = Call;

    fn deref(&self) -> &Call {
        &self.call
    }
}

impl Record {
    /// Returns the record of a call whose run is unknown.
    pub(super) fn alone(call: &Call) -> Record {
        Record {
            call: call.clone(),
            position: 0,
            after: Arc::clone(call.after.as_ref().unwrap_or(&call.before)),
            sender: None,
        }
    }

    pub(super) fn handler(&self) -> Cow<'static, str> {
        self.trigger.handler()
    }

    /// Returns the sender of the request or reply.
    pub(super) fn peer(&self) -> Option<ServerId> {
        match self.trigger {
            Trigger::Request { from, .. } | Trigger::Reply { from, .. } => Some(from),
            _ => None,
        }
    }

    /// Returns this call's server and the senders of `replies`, sorted and without repetitions.
    pub(super) fn with_peers<'r>(
        &self,
        replies: impl IntoIterator<Item = &'r Record>,
    ) -> Vec<ServerId> {
        let peers = replies.into_iter().filter_map(Record::peer);
        let all: BTreeSet<_> = peers.chain([self.server]).collect();
        all.into_iter().collect()
    }

    /// Returns the `term` of the request or reply.
    pub(super) fn message_term(&self) -> Option<u64> {
        match &self.trigger {
            Trigger::Request { request, .. } => request.rpc.term(),
            Trigger::Reply { request, reply, .. } => request.rpc.term().and(Some(reply.term)),
            _ => None,
        }
    }

    fn request(&self) -> Option<(ServerId, &Rpc)> {
        match &self.trigger {
            Trigger::Request { from, request } => Some((*from, &request.rpc)),
            _ => None,
        }
    }

    fn answered_request(&self) -> Option<(ServerId, &Rpc)> {
        match &self.trigger {
            Trigger::Reply { from, request, .. } => Some((*from, &request.rpc)),
            _ => None,
        }
    }

    /// Returns whether the call handles a reply whose `voteGranted` or `success` is `true`.
    pub(super) fn receives_agreement(&self) -> bool {
        matches!(&self.trigger, Trigger::Reply { reply, .. } if reply.is_positive)
    }

    /// Returns the sender and arguments of `onRequestVote`.
    pub(super) fn vote_request(&self) -> Option<(ServerId, &RequestVote)> {
        match self.request()? {
            (from, Rpc::RequestVote(request)) => Some((from, request)),
            _ => None,
        }
    }

    /// Returns the sender and arguments of `onAppendEntries`.
    pub(super) fn append_request(&self) -> Option<(ServerId, &AppendEntries)> {
        match self.request()? {
            (from, Rpc::AppendEntries(request)) => Some((from, request)),
            _ => None,
        }
    }

    pub(super) fn vote_reply(&self) -> Option<&RequestVote> {
        match self.answered_request()? {
            (_, Rpc::RequestVote(request)) => Some(request),
            _ => None,
        }
    }

    /// Returns the sender and request of `onAppendEntriesReply`.
    pub(super) fn append_reply(&self) -> Option<(ServerId, &AppendEntries)> {
        match self.answered_request()? {
            (from, Rpc::AppendEntries(request)) => Some((from, request)),
            _ => None,
        }
    }

    /// Like [`Record::append_reply`], but only if the reply reports success.
    pub(super) fn append_success(&self) -> Option<(ServerId, &AppendEntries)> {
        if !self.receives_agreement() {
            return None;
        }
        self.append_reply()
    }

    /// Like [`Record::append_reply`], but only if the reply is a refusal.
    pub(super) fn append_refusal(&self) -> Option<(ServerId, &AppendEntries)> {
        if self.receives_agreement() {
            return None;
        }
        self.append_reply()
    }

    /// Returns whether the call receives a vote for `term`.
    pub(super) fn receives_vote(&self, term: u64) -> bool {
        self.receives_agreement()
            && self
                .vote_reply()
                .is_some_and(|request| request.term == term)
    }

    /// Returns whether the call receives a success for its own term that covers `index`.
    pub(super) fn receives_ack(&self, index: u64) -> bool {
        self.append_success().is_some_and(|(_, request)| {
            request.term == self.before.term && request.last_index() >= index
        })
    }

    /// Returns whether the call receives any success for its own term.
    pub(super) fn receives_confirmation(&self) -> bool {
        // Every request covers index 0.
        self.receives_ack(0)
    }

    /// Returns the first index at which the request's entry has another term than the log's.
    pub(super) fn conflict(&self) -> Option<u64> {
        let (_, request) = self.append_request()?;
        for (index, entry) in request.indexed_entries() {
            // An entry beyond the end of the log conflicts with nothing (§5.3).
            if let Some(term) = self.before.log.term_at(index)
                && term != entry.term
            {
                return Some(index);
            }
        }
        None
    }

    /// Returns whether the call refuses AppendEntries that Figure 2 requires it to accept.
    pub(super) fn refuses_match(&self) -> bool {
        matches!(self.append_request(), Some((_, request))
            if !self.agrees()
                && request.term >= self.before.term
                && self.before.log.term_at(request.prev_log_index) == Some(request.prev_log_term))
    }

    pub(super) fn is_elected(&self) -> bool {
        self.after.role == Role::Leader && self.before.role != Role::Leader
    }

    /// Returns whether the server becomes a candidate in a new term.
    pub(super) fn is_campaign(&self) -> bool {
        self.after.role == Role::Candidate
            && self.after.term > self.before.term
            && self.after.voted_for == Some(self.server)
    }

    pub(super) fn is_timeout(&self) -> bool {
        matches!(self.trigger, Trigger::ElectionTimeout { .. })
    }

    /// Returns whether the heartbeat timer causes the call.
    pub(super) fn is_tick(&self) -> bool {
        self.trigger == Trigger::HeartbeatTimeout
    }

    pub(super) fn sets(&self, timer: Timer) -> bool {
        self.timer_delay_us(timer).is_some()
    }

    /// Returns whether the call puts `entry` at `index`.
    pub(super) fn stores(&self, index: u64, entry: Entry) -> bool {
        self.trigger != Trigger::Start
            && self.after.log.get(index) == Some(entry)
            && self.before.log.get(index) != Some(entry)
    }

    /// Returns the AppendEntries requests that the call sends, each with its recipient.
    pub(super) fn sent_appends(&self) -> impl Iterator<Item = (ServerId, &AppendEntries)> {
        self.sent().filter_map(|(to, sent, _)| match &sent.rpc {
            Rpc::AppendEntries(request) => Some((to, request)),
            _ => None,
        })
    }

    /// Returns the first AppendEntries request that the call sends to `follower`.
    pub(super) fn append_to(&self, follower: ServerId) -> Option<&AppendEntries> {
        let (_, request) = self.sent_appends().find(|&(to, _)| to == follower)?;
        Some(request)
    }

    pub(super) fn applies(&self, index: u64) -> bool {
        self.applied().any(|applied| applied == index)
    }

    pub(super) fn applied(&self) -> impl Iterator<Item = u64> {
        self.effects.iter().filter_map(|effect| match effect.kind {
            EffectKind::Apply(index, _) => Some(index),
            _ => None,
        })
    }
}
