//! A recorded call, and the questions that diagnoses ask about it.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::Arc;

use raftworks_sim::{Role, ServerId};

use crate::api::{AppendEntries, Call, EffectKind, Entry, RequestVote, Rpc, State, Timer, Trigger};

/// A [`Call`] with its place in the run.
pub(super) struct Record {
    call: Call,
    /// The position among all calls of the run.
    pub(super) position: usize,
    /// The state after the call, or the one before if the call has no valid result.
    pub(super) after: Arc<State>,
    /// The position of the call that sent the message which this call handles.
    pub(super) sender: Option<usize>,
}

impl Deref for Record {
    type Target = Call;

    fn deref(&self) -> &Call {
        &self.call
    }
}

impl Record {
    pub(super) fn new(call: &Call, position: usize, sender: Option<usize>) -> Record {
        Record {
            call: call.clone(),
            position,
            after: Arc::clone(call.after.as_ref().unwrap_or(&call.before)),
            sender,
        }
    }

    /// Returns the record of a call whose run is unknown.
    pub(super) fn alone(call: &Call) -> Record {
        Record::new(call, 0, None)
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

    /// Returns whether the call handles a positive reply to an RPC of Figure 2.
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

    pub(super) fn append_success(&self) -> Option<(ServerId, &AppendEntries)> {
        if !self.receives_agreement() {
            return None;
        }
        self.append_reply()
    }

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
