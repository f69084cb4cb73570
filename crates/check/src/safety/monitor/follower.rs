//! Derives the log and commit index that a server must have after a leader's request, and the
//! response that it owes to each request.
//!
//! A response may be held back until a write completes, so it is recorded when the request arrives
//! and compared when it is sent.

use std::collections::VecDeque;

use raftworks_core::{Body, Index, Message, Position, Round, ServerId, Term};
use raftworks_sim::Command;

use super::input::{Input, Rpc};
use super::storage::STUCK_TIMEOUTS;
use super::{Monitor, Promise, Step};

/// Number of held responses at which the monitor stops checking responses until the next restart.
/// The server itself drops messages when too many are held.
const MAX_HELD_RESPONSES: usize = 1024;

/// The contents of a response that its request determines.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ResponseKind {
    /// A vote, or a pre-vote for the given term.
    Vote(Option<Term>),
    Accepted(Index, Round),
    Rejected(Index, Round),
    /// The number of bytes received, and whether the snapshot is installed.
    Chunk(Position, Round, u64, bool),
}

#[derive(Clone, Copy, Debug)]
struct Response {
    to: ServerId,
    term: Term,
    kind: ResponseKind,
    /// Whether the response grants a vote.
    granted: bool,
    /// Number of snapshot changes when the request was handled.
    snapshot_changes: usize,
}

/// The responses that a server owes, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Responses {
    owed: VecDeque<Response>,
    overflowed: bool,
}

impl Monitor {
    /// Checks the log and commit index, except for changes that the server makes as leader.
    pub(super) fn check_log(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        let (mut last, mut commit) = (before.last, before.commit);
        if let Input::Message(message) = &step.input {
            let is_current = message.term >= before.term;
            // Rounds restart in each term, so a round from an earlier term must not be echoed.
            let echo = |round| if is_current { round } else { Round(0) };
            match message.rpc {
                Rpc::Append(append) if is_current && append.matches => {
                    commit = commit.max(append.commit.min(append.last.index));
                    if let Some(first) = append.first_new {
                        last = append.last;
                        self.storage.log_changed(first);
                    }
                    let kind = ResponseKind::Accepted(append.last.index, append.round);
                    self.expect_response(message.from, kind, false);
                    let stable = step.node.stable_index().min(append.last.index);
                    if self.must_reassure_leader()
                        && (stable < append.last.index || !self.vote_is_durable())
                    {
                        let kind = ResponseKind::Accepted(stable, append.round);
                        self.expect_response(message.from, kind, false);
                    }
                }
                Rpc::Append(append) => {
                    let kind = ResponseKind::Rejected(append.previous, echo(append.round));
                    self.expect_response(message.from, kind, false);
                }
                Rpc::Chunk(chunk) if is_current => {
                    let covered = chunk.snapshot.last;
                    if let Some((received, installed)) = self.check_chunk(step.node, &chunk, commit)
                    {
                        if installed && covered.index > commit {
                            commit = covered.index;
                            last = if chunk.in_log { last } else { covered };
                            self.storage.snapshot_installed(step.node, chunk.in_log);
                        }
                        let kind = ResponseKind::Chunk(covered, chunk.round, received, installed);
                        self.expect_response(message.from, kind, false);
                    }
                }
                Rpc::Chunk(chunk) => {
                    let kind = ResponseKind::Chunk(chunk.snapshot.last, Round(0), 0, false);
                    self.expect_response(message.from, kind, false);
                }
                _ => {}
            }
        }
        if !after.leads() && !step.led_this_term() {
            self.check(Promise::Log, after.last == last);
            self.check(Promise::FollowerCommit, after.commit == commit);
        }
    }

    /// Returns whether a slow write calls for acknowledging the durable part of the log meanwhile.
    fn must_reassure_leader(&self) -> bool {
        let config = &self.config;
        let slow_us = config.election_timeout_min_us
            ..config
                .election_timeout_max_us
                .saturating_mul(STUCK_TIMEOUTS);
        let is_slow = |since: raftworks_core::Time| slow_us.contains(&(self.now.0 - since.0));
        config.check_quorum && self.storage.oldest_write().is_some_and(is_slow)
    }

    /// Records that the server owes a response in its current term.
    pub(super) fn expect_response(&mut self, to: ServerId, kind: ResponseKind, granted: bool) {
        let (responses, term) = (&mut self.responses, self.state.term);
        responses.overflowed |= responses.owed.len() >= MAX_HELD_RESPONSES;
        if responses.overflowed {
            responses.owed.clear();
        } else {
            responses.owed.push_back(Response {
                to,
                term,
                kind,
                granted,
                snapshot_changes: self.snapshots.count(),
            });
        }
    }

    pub(super) fn check_response(&mut self, message: &Message<Command>) {
        let (kind, granted) = match message.body {
            _ if self.responses.overflowed => return,
            Body::RequestVoteReply { granted } => (ResponseKind::Vote(None), granted),
            Body::RequestPreVoteReply { term, granted } => {
                (ResponseKind::Vote(Some(term)), granted)
            }
            Body::AppendEntriesAccepted { match_index, round } => {
                (ResponseKind::Accepted(match_index, round), false)
            }
            Body::AppendEntriesRejected { probed, round, .. } => {
                (ResponseKind::Rejected(probed, round), false)
            }
            Body::InstallSnapshotReply {
                last,
                received,
                installed,
                round,
            } => (ResponseKind::Chunk(last, round, received, installed), false),
            _ => return,
        };
        let owed = &mut self.responses.owed;
        let sent = (message.to, message.term, kind);
        let position = owed.iter().position(|it| (it.to, it.term, it.kind) == sent);
        match position.and_then(|position| owed.remove(position)) {
            Some(owed) if matches!(kind, ResponseKind::Vote(_)) => {
                self.check(Promise::Vote, granted == owed.granted);
            }
            // `check_acknowledgement` covers the acknowledgement of a complete snapshot.
            Some(owed) if matches!(kind, ResponseKind::Chunk(_, _, 1.., false)) => {
                let is_durable = self.snapshots.durable >= owed.snapshot_changes;
                self.check(Promise::SnapshotDurable, is_durable);
            }
            owed => self.check(Promise::Response, owed.is_some()),
        }
    }

    /// Checks that an idle server holds back responses only while a write is pending.
    pub(super) fn check_all_answered(&mut self) {
        let owed = &mut self.responses.owed;
        // A server drops its held responses when it enters a new term.
        while owed.front().is_some_and(|it| it.term < self.state.term) {
            owed.pop_front();
        }
        if !owed.is_empty() && self.storage.oldest_write().is_none() {
            owed.clear();
            self.check(Promise::Response, false);
        }
    }
}
