//! Follows each read from its arrival to its outcome, and checks that it is served only after the
//! leader has proved its leadership (dissertation 6.4).

use std::ops::RangeInclusive;

use raftworks_core::{Config, Index, ReadId, ReadKind, ReadRefusal, Round, ServerId, Term, Time};
use raftworks_sim::host::{CoreNode, NodeReply};

use super::elections::wakes_by;
use super::input::{Input, Received, Rpc};
use super::{Monitor, Promise, Step};

/// A read's progress toward confirmation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Stage {
    /// The read needs an index from the leader.
    Forwarded,
    /// The read needs a quorum to answer requests in the given term, from after the given round.
    Confirming(Term, Round),
    Confirmed,
}

#[derive(Clone, Copy, Debug)]
struct Read {
    /// The follower that forwarded the read, or `None` if it started on this server.
    follower: Option<ServerId>,
    id: ReadId,
    stage: Stage,
    /// The lowest index at which the read may be served.
    index: Index,
    started: Time,
    /// Whether the server has been woken after the deadline.
    expired: bool,
}

impl Read {
    fn deadline(&self, config: &Config) -> Time {
        self.started.after_us(config.read_timeout_us)
    }
}

/// The reads that have no outcome yet, and the IDs that must not be used again.
#[derive(Clone, Debug, Default)]
pub(super) struct Reads {
    /// Oldest first. A duplicated request from a follower appears twice.
    pending: Vec<Read>,
    /// The IDs sent to a leader since the server started.
    forwarded: Option<RangeInclusive<u64>>,
    /// The value of `forwarded` at the last restart before which any read was forwarded.
    forwarded_earlier: Option<RangeInclusive<u64>>,
}

impl Reads {
    /// Returns the record for a server that restarts in `term`.
    pub(super) fn after_restart(self, term: Term) -> Reads {
        // A server whose disk was erased cannot know that it ran before.
        if term == Term(0) {
            return Reads::default();
        }
        Reads {
            forwarded_earlier: self.forwarded.or(self.forwarded_earlier),
            ..Reads::default()
        }
    }

    fn confirm_forwarded(&mut self, id: ReadId, index: Index) {
        let forwarded = self
            .pending
            .iter_mut()
            .find(|read| read.stage == Stage::Forwarded && read.id == id);
        if let Some(read) = forwarded {
            read.stage = Stage::Confirmed;
            read.index = index;
        }
    }

    fn expire(&mut self, config: &Config, now: Time) {
        let overdue = self
            .pending
            .iter_mut()
            .take_while(|read| read.deadline(config) <= now);
        for read in overdue {
            read.expired = true;
        }
    }

    fn take(&mut self, follower: Option<ServerId>, id: ReadId) -> Option<Read> {
        let position = self
            .pending
            .iter()
            .position(|read| (read.follower, read.id) == (follower, id))?;
        Some(self.pending.remove(position))
    }
}

impl Monitor {
    /// Advances the pending reads by the input of `step`, and checks that there are not too many.
    pub(super) fn check_reads(&mut self, step: &Step<'_>) {
        match (step.input, step.reply) {
            (Input::Read(kind), NodeReply::ReadStarted(id)) => self.start_read(step, kind, *id),
            (Input::Message(Received { from, rpc, .. }), _) => match rpc {
                Rpc::ReadIndex(id) if step.after.leads() => {
                    self.add_read(Some(from), id, self.unconfirmed_stage());
                }
                Rpc::ReadIndexReply(id, Some(index)) => self.reads.confirm_forwarded(id, index),
                _ => {}
            },
            (Input::Timer, _) => self.reads.expire(&self.config, self.now),
            _ => {}
        }

        if step.after.reads > step.before.reads {
            self.check(
                Promise::Admission,
                step.after.reads as u64 <= self.config.max_pending_reads,
            );
        }
        if step.led_this_term() {
            self.confirm_reads(step);
        }
    }

    fn start_read(&mut self, step: &Step<'_>, kind: ReadKind, id: ReadId) {
        let is_new = self
            .reads
            .pending
            .iter()
            .all(|read| (read.follower, read.id) != (None, id));
        self.check(Promise::ReadOutcome, is_new);

        let is_leased = kind == ReadKind::Lease && step.before.lease > Some(self.now);
        let stage = if is_leased {
            Stage::Confirmed
        } else {
            self.unconfirmed_stage()
        };
        self.add_read(None, id, stage);
    }

    /// Returns the stage of a read that arrives now, and that no lease covers.
    fn unconfirmed_stage(&self) -> Stage {
        if self.state.leads() {
            // Responses to requests that were sent before the read arrived prove nothing.
            Stage::Confirming(self.state.term, self.leadership.last_round())
        } else {
            Stage::Forwarded
        }
    }

    fn add_read(&mut self, follower: Option<ServerId>, id: ReadId, stage: Stage) {
        self.reads.pending.push(Read {
            follower,
            id,
            stage,
            // A new leader knows the commit index only once its first entry is committed (§8).
            index: self.state.commit.max(self.leadership.first_index),
            started: self.now,
            expired: false,
        });
    }

    fn confirm_reads(&mut self, step: &Step<'_>) {
        for position in 0..self.reads.pending.len() {
            if let Stage::Confirming(term, round) = self.reads.pending[position].stage
                && term == step.after.term
            {
                let answered = self.leader_and_followers(|follower| follower.round > round);
                if !self.has_quorum(step, answered) {
                    // Later reads need at least the same round.
                    return;
                }
                self.reads.pending[position].stage = Stage::Confirmed;
            }
        }
    }

    fn check_read_allowed(&mut self, read: Option<Read>, index: Index) {
        self.check(Promise::ReadOutcome, read.is_some());
        if let Some(read) = read {
            self.check(Promise::ReadQuorum, read.stage == Stage::Confirmed);
            self.check(Promise::ReadIndex, index >= read.index);
        }
    }

    pub(super) fn check_read_served(&mut self, node: &CoreNode, id: ReadId, index: Index) {
        let read = self.reads.take(None, id);
        self.check_read_allowed(read, index);
        self.check(Promise::ReadIndex, index <= node.last_applied());
    }

    pub(super) fn check_read_index(&mut self, to: ServerId, id: ReadId, index: Option<Index>) {
        if let Some(index) = index {
            let read = self.reads.take(Some(to), id);
            self.check_read_allowed(read, index);
        }
    }

    pub(super) fn check_read_refused(&mut self, id: ReadId, reason: ReadRefusal) {
        let read = self.reads.take(None, id);
        self.check(Promise::ReadOutcome, read.is_some());
        if reason == ReadRefusal::TimedOut {
            self.check(
                Promise::Timeout,
                read.is_none_or(|read| read.expired || read.deadline(&self.config) <= self.now),
            );
        }
    }

    /// Checks that a delayed response from before a restart cannot be taken for this read's.
    pub(super) fn check_read_forwarded(&mut self, ReadId(id): ReadId) {
        let reads = &mut self.reads;
        let first = reads.forwarded.as_ref().map_or(id, |ids| *ids.start());
        reads.forwarded = Some(first..=id);

        let reused = reads
            .forwarded_earlier
            .as_ref()
            .is_some_and(|ids| ids.contains(&id));
        self.check(Promise::ReadOutcome, !reused);
    }

    /// Checks that an idle server has refused its expired reads and will wake up for the next one.
    pub(super) fn check_read_timeouts(&mut self, node: &CoreNode) {
        let leads = self.state.leads();
        let pending = &mut self.reads.pending;
        // A follower's read needs no outcome here, because the follower times it out itself.
        pending.retain(|read| read.follower.is_none() || (leads && !read.expired));

        if let Some(read) = pending.first()
            && read.follower.is_none()
        {
            let on_time = !read.expired && wakes_by(node, read.deadline(&self.config));
            self.check(Promise::Timeout, on_time);
        }
    }
}
