//! Derives the log and commit index that a server must have after a leader's request, and the
//! response that it owes to each request.
//!
//! A response may be held back until a write completes, so it is recorded when the request arrives
//! and compared when it is sent.

use std::collections::VecDeque;

use raftworks_core::{Body, Index, Message, Position, Round, ServerId, Term};
use raftworks_sim::Command;

use super::input::{Append, Chunk, Input, Received, Rpc};
use super::snapshots::ChunkReceipt;
use super::storage::STUCK_TIMEOUTS;
use super::{Monitor, Promise, Step};

/// Number of held responses at which the monitor stops checking responses until the next restart.
/// The server itself drops messages when too many are held.
const MAX_HELD_RESPONSES: usize = 1024;

/// The contents of a response that its request determines.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ResponseKind {
    Vote,
    /// A reply to a request for a pre-vote in the given term.
    PreVote(Term),
    /// An acknowledgment of the log up to the given index.
    Accepted(Index, Round),
    /// A rejection of the `AppendEntries` request whose previous entry has the given index.
    Rejected(Index, Round),
    /// A response to a chunk of the snapshot that ends at the given position.
    Chunk(Position, Round, ChunkReceipt),
}

impl ResponseKind {
    #[inline]
    fn of(body: &Body<Command>) -> Option<ResponseKind> {
        Some(match *body {
            Body::RequestVoteReply { .. } => ResponseKind::Vote,
            Body::RequestPreVoteReply { term, .. } => ResponseKind::PreVote(term),
            Body::AppendEntriesAccepted { match_index, round } => {
                ResponseKind::Accepted(match_index, round)
            }
            Body::AppendEntriesRejected { probed, round, .. } => {
                ResponseKind::Rejected(probed, round)
            }
            Body::InstallSnapshotReply {
                last,
                received,
                installed,
                round,
            } => ResponseKind::Chunk(
                last,
                round,
                ChunkReceipt {
                    received,
                    installed,
                },
            ),
            _ => return None,
        })
    }
}

#[derive(Clone, Copy, Debug)]
struct Response {
    to: ServerId,
    term: Term,
    kind: ResponseKind,
    /// Whether the response grants a vote.
    granted: bool,
    /// The value of `Snapshots::count` when the request was handled. That many changes must be
    /// durable before the server acknowledges part of a snapshot.
    snapshot_changes: usize,
}

/// The responses that a server owes, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Responses {
    owed: VecDeque<Response>,
    /// Whether `MAX_HELD_RESPONSES` was exceeded. From then on, `owed` stays empty.
    overflowed: bool,
}

impl Responses {
    fn push(&mut self, response: Response) {
        if self.overflowed || self.owed.len() >= MAX_HELD_RESPONSES {
            self.overflowed = true;
            self.owed.clear();
            return;
        }
        self.owed.push_back(response);
    }
}

impl Monitor {
    /// Checks the log and commit index, except for changes that the server makes as leader.
    pub(super) fn check_log(&mut self, step: &Step<'_>) {
        let (last, commit) = match &step.input {
            Input::Message(message) => match &message.rpc {
                Rpc::Append(append) => self.on_append(step, message, append),
                Rpc::Chunk(chunk) => self.on_chunk(step, message, chunk),
                _ => (step.before.last, step.before.commit),
            },
            _ => (step.before.last, step.before.commit),
        };

        if !step.after.leads() && !step.led_this_term() {
            self.check(Promise::Log, step.after.last == last);
            self.check(Promise::FollowerCommit, step.after.commit == commit);
        }
    }

    /// Records the responses to `append`. Returns the last entry and commit index that it leads to.
    fn on_append(
        &mut self,
        step: &Step<'_>,
        message: &Received,
        append: &Append,
    ) -> (Position, Index) {
        let before = &step.before;
        let is_current = message.term >= before.term;
        // The sender is deposed (§5.1), or the consistency check has failed (§5.3).
        if !is_current || !append.matches {
            // Rounds restart in each term, so a round from an earlier term must not be echoed.
            let round = if is_current { append.round } else { Round(0) };
            let rejected = ResponseKind::Rejected(append.previous, round);
            self.expect_response(message.from, rejected);
            return (before.last, before.commit);
        }

        // A request without new entries may be a delayed one, so it must not truncate the log.
        let mut last = before.last;
        if let Some(first) = append.first_new {
            last = append.last;
            self.storage.log_changed(first);
        }
        let accepted = ResponseKind::Accepted(append.last.index, append.round);
        self.expect_response(message.from, accepted);

        // That response waits for the disk, so a slow follower sends a second one meanwhile.
        let stable = step.node.stable_index().min(append.last.index);
        if self.must_reassure_leader() && (stable < append.last.index || !self.vote_is_durable()) {
            let interim = ResponseKind::Accepted(stable, append.round);
            self.expect_response(message.from, interim);
        }

        // The request vouches only for the entries up to its last one (Figure 2).
        let commit = before.commit.max(append.commit.min(append.last.index));
        (last, commit)
    }

    /// Records the response to `chunk`. Returns the last entry and commit index that it leads to.
    fn on_chunk(
        &mut self,
        step: &Step<'_>,
        message: &Received,
        chunk: &Chunk,
    ) -> (Position, Index) {
        let before = &step.before;
        let covered = chunk.snapshot.last;
        let unchanged = (before.last, before.commit);
        if message.term < before.term {
            let refusal = ResponseKind::Chunk(covered, Round(0), ChunkReceipt::partial(0));
            self.expect_response(message.from, refusal);
            return unchanged;
        }

        if self.must_reassure_leader() {
            let interim = ResponseKind::Accepted(Index::ZERO, chunk.round);
            self.expect_response(message.from, interim);
        }

        let Some(receipt) = self.check_chunk(step.node, chunk, before.commit) else {
            return unchanged;
        };
        let response = ResponseKind::Chunk(covered, chunk.round, receipt);
        self.expect_response(message.from, response);
        if !receipt.installed || covered.index <= before.commit {
            return unchanged;
        }

        // The entries after the snapshot survive only if the log has its last entry (§7).
        self.storage.snapshot_installed(step.node, chunk.in_log);
        let last = if chunk.in_log { before.last } else { covered };
        (last, covered.index)
    }

    /// Returns whether a slow write calls for acknowledging the durable part of the log meanwhile.
    fn must_reassure_leader(&self) -> bool {
        let config = &self.config;
        // Only CheckQuorum makes a leader step down for lack of responses.
        if !config.check_quorum {
            return false;
        }
        let Some(since) = self.storage.oldest_write() else {
            return false;
        };

        let stuck_us = config
            .election_timeout_max_us
            .saturating_mul(STUCK_TIMEOUTS);
        (config.election_timeout_min_us..stuck_us).contains(&(self.now.0 - since.0))
    }

    /// Records that the server owes a response that grants no vote.
    pub(super) fn expect_response(&mut self, to: ServerId, kind: ResponseKind) {
        let response = self.response(to, kind);
        self.responses.push(response);
    }

    pub(super) fn expect_grant(&mut self, to: ServerId, kind: ResponseKind) {
        let response = Response {
            granted: true,
            ..self.response(to, kind)
        };
        self.responses.push(response);
    }

    fn response(&self, to: ServerId, kind: ResponseKind) -> Response {
        Response {
            to,
            term: self.state.term,
            kind,
            granted: false,
            snapshot_changes: self.snapshots.count(),
        }
    }

    pub(super) fn check_response(&mut self, message: &Message<Command>) {
        if self.responses.overflowed {
            return;
        }
        let Some(kind) = ResponseKind::of(&message.body) else {
            return;
        };
        let granted = matches!(
            message.body,
            Body::RequestVoteReply { granted: true }
                | Body::RequestPreVoteReply { granted: true, .. }
        );

        let owed = &mut self.responses.owed;
        let sent = (message.to, message.term, kind);
        let is_same_request =
            |response: &Response| (response.to, response.term, response.kind) == sent;
        // Responses can leave out of order. A granted vote may wait for a snapshot's write while
        // the refusal of a duplicate request overtakes it.
        let position = owed
            .iter()
            .position(|response| is_same_request(response) && response.granted == granted)
            .or_else(|| owed.iter().position(is_same_request));
        let Some(expected) = position.and_then(|position| owed.remove(position)) else {
            return self.check(Promise::Response, false);
        };

        match kind {
            ResponseKind::Vote | ResponseKind::PreVote(_) => {
                self.check(Promise::Vote, granted == expected.granted);
            }
            // `check_acknowledgment` covers the acknowledgment of a complete snapshot.
            ResponseKind::Chunk(_, _, receipt) if receipt.received > 0 && !receipt.installed => {
                let is_durable = self.snapshots.durable >= expected.snapshot_changes;
                self.check(Promise::SnapshotDurable, is_durable);
            }
            // Any other response has matched an owed one, so only count the check.
            _ => self.check(Promise::Response, true),
        }
    }

    /// Checks that an idle server holds back responses only while a write is pending.
    pub(super) fn check_all_answered(&mut self) {
        let owed = &mut self.responses.owed;
        // A server drops its held responses when it enters a new term.
        while owed
            .front()
            .is_some_and(|response| response.term < self.state.term)
        {
            owed.pop_front();
        }

        if !owed.is_empty() && self.storage.oldest_write().is_none() {
            owed.clear();
            self.check(Promise::Response, false);
        }
    }
}
