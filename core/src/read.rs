//! Linearizable reads that bypass the log (§8; dissertation 6.4).
//!
//! A read must see every write that completed before it started. Appending the read to the log
//! would ensure that, at the cost of a disk write. Simply reading the leader's state machine would
//! not. For example, S1 is isolated while it leads. The others elect S2, which commits `x = 2`. S1
//! knows nothing of this, and would still return `x = 1`.
//!
//! # ReadIndex
//!
//! 1. The leader records its commit index as the *read index*. A new leader may not know yet what
//!    is committed, so it uses at least the index of its no-op entry.
//! 2. It sends a new round of heartbeats. If a quorum acknowledges them, no later leader existed
//!    when the read started, so the read index covers every completed write.
//! 3. It waits until its state machine has applied the read index, and then serves the read.
//!
//! In the example, S1 never gets past step 2, and the read is refused. One round confirms all the
//! reads that were waiting for it. A follower asks the leader to perform steps 1 and 2, and then
//! performs step 3 itself.
//!
//! # Leases
//!
//! With leader stickiness, a server that has heard from the leader refuses to vote for the minimum
//! election timeout. A round that a quorum has acknowledged therefore gives the leader a *lease*
//! of about that length, during which it can skip step 2 (dissertation 6.4.1). Unlike the rest of
//! Raft, this is safe only if the servers' clocks run at nearly the same rate.

use alloc::vec::Vec;
use core::fmt;

use crate::entry::Command;
use crate::message::Body;
use crate::note::{Note, Observer};
use crate::output::Output;
use crate::progress::Heartbeat;
use crate::rng::SplitMix64;
use crate::role::{Leader, RoleState};
use crate::rule::Rule;
use crate::server::{MAX_OUTBOX_MESSAGES, Server};
use crate::types::{Index, ReadId, Round, ServerId, Term, Time};

/// The protocol that makes a read linearizable.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ReadKind {
    /// ReadIndex (dissertation 6.4): the leader confirms its leadership with a quorum, and a
    /// follower asks the leader. This does not depend on clocks.
    Index,
    /// Lease read (dissertation 6.4.1): the leader skips the confirmation if a quorum has
    /// acknowledged it within the last election timeout.
    ///
    /// This is safe only if clock drift stays within
    /// [`max_clock_drift_ppm`](crate::Config::max_clock_drift_ppm). Followers refuse lease reads.
    Lease,
}

/// A read that has not been served or refused yet.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingRead {
    /// The requester, either the local application or a follower, with its ID for the read.
    pub(crate) origin: ReadOrigin,
    pub(crate) started: Time,
    pub(crate) stage: ReadStage,
}

impl PendingRead {
    fn ready_at(&self, applied: Index) -> Option<(ReadId, Index)> {
        match (self.stage, self.origin) {
            (ReadStage::Applying { index }, ReadOrigin::Caller(read)) if index <= applied => {
                Some((read, index))
            }
            _ => None,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ReadOrigin {
    /// The local application called [`Server::read`].
    Caller(ReadId),
    /// A follower sent ReadIndex, and will serve the read itself.
    Follower(ServerId, ReadId),
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum ReadStage {
    /// Waiting for the leader's reply to ReadIndex.
    Forwarded,
    /// Waiting for a quorum to acknowledge `round`, whose messages were sent after the read
    /// started.
    Confirming { round: Round, index: Index },
    /// Waiting for the state machine to apply `index`.
    Applying { index: Index },
}

/// Returns the value after which this server's read IDs start.
///
/// A ReadIndex reply can be delayed across a restart. Each start therefore uses a different random
/// range of IDs, so that an old reply is not mistaken for the reply to a new read.
pub(crate) fn initial_read_id(term: Term, seed: u64) -> ReadId {
    if term == Term(0) {
        // A server in term 0 cannot have sent a ReadIndex request.
        return ReadId(0);
    }

    // Each range has 2^31 IDs. The first range is left to servers that start in term 0. The seed
    // is inverted so that this draw does not repeat the one for the first election timeout.
    let high = SplitMix64::new(!seed).between(1, u32::MAX.into());
    ReadId(high.saturating_mul(1 << 31))
}

impl<C: Command, O: Observer> Server<C, O> {
    /// Starts a linearizable read and returns its ID.
    ///
    /// [`Server::poll`] later returns exactly one [`Output::Read`] or [`Output::ReadRefused`] with
    /// that ID.
    ///
    /// # Errors
    ///
    /// - [`ReadRefusal::TooManyReads`] if too many reads or messages are pending.
    /// - [`ReadRefusal::NotLeader`] if no leader is known, or for a lease read on a follower.
    /// - [`ReadRefusal::LeaseDisabled`], [`ReadRefusal::LeaseExpired`] or
    ///   [`ReadRefusal::LeadershipTransferred`] for a lease read on a leader without a valid lease.
    ///   If the lease was lost to a transfer that has since been aborted, the read falls back to
    ///   ReadIndex instead.
    pub fn read(&mut self, now: Time, kind: ReadKind) -> Result<ReadId, ReadRefusal> {
        self.set_now(now);
        if self.reads.len() as u64 >= self.config.max_pending_reads {
            return Err(ReadRefusal::TooManyReads);
        }

        let stage = self.start_read(kind)?;
        self.last_read = ReadId(self.last_read.0.saturating_add(1));
        let read = self.last_read;
        if let (ReadStage::Forwarded, Some(leader)) = (stage, self.leader()) {
            self.forward_read(leader, read)?;
        }
        self.add_read(ReadOrigin::Caller(read), stage);
        Ok(read)
    }

    fn start_read(&mut self, kind: ReadKind) -> Result<ReadStage, ReadRefusal> {
        if !self.is_leader() {
            // Only the leader holds a lease, so a lease read is not forwarded.
            return match (kind, self.leader()) {
                (ReadKind::Index, Some(_)) => Ok(ReadStage::Forwarded),
                (_, leader) => Err(ReadRefusal::NotLeader { leader }),
            };
        }

        match kind {
            ReadKind::Lease => self.start_lease_read(),
            ReadKind::Index if self.config.rule_enabled(Rule::ConfirmReads) => {
                Ok(self.start_confirmation())
            }
            ReadKind::Index => Ok(ReadStage::Applying {
                index: self.read_index(),
            }),
        }
    }

    /// Returns the first stage of a lease read, which needs no confirmation while the lease is
    /// valid (dissertation 6.4.1).
    fn start_lease_read(&mut self) -> Result<ReadStage, ReadRefusal> {
        match self.lease_refusal() {
            None => {
                let index = self.read_index();
                Ok(ReadStage::Applying { index })
            }
            // The target of an aborted transfer may still receive TimeoutNow at any time in this
            // term. The lease is unsafe, so fall back to ReadIndex.
            Some(ReadRefusal::LeadershipTransferred) if self.transfer_target().is_none() => {
                Ok(self.start_confirmation())
            }
            Some(refusal) => Err(refusal),
        }
    }

    /// Asks the leader for a read index. The request is never resent, so the read is refused if a
    /// full outbox drops it.
    fn forward_read(&mut self, leader: ServerId, read: ReadId) -> Result<(), ReadRefusal> {
        self.send(leader, Body::ReadIndex { read });

        // `send` does not report a dropped message, but it queues any other at the back.
        match self.outbox.back().map(|(_, message)| &message.body) {
            Some(Body::ReadIndex { read: queued }) if *queued == read => Ok(()),
            _ => Err(ReadRefusal::TooManyReads),
        }
    }

    /// Returns whether the replies to the followers' pending reads would fill the outbox. One round
    /// can confirm them all at once.
    fn read_replies_fill_outbox(&self) -> bool {
        let replies = self
            .reads
            .iter()
            .filter(|pending| matches!(pending.origin, ReadOrigin::Follower(..)))
            .count();
        replies >= MAX_OUTBOX_MESSAGES
    }

    fn add_read(&mut self, origin: ReadOrigin, stage: ReadStage) {
        self.reads.push_back(PendingRead {
            origin,
            started: self.now,
            stage,
        });
        if let ReadStage::Confirming { round, index } = stage {
            self.note(Note::ReadWaits { index, round });
            // A sole voter is its own quorum, so it can confirm immediately.
            self.confirm_round();
        }
    }

    /// Returns the index that a new read must see. This is at least the first entry of the leader's
    /// term, because a new leader's commit index may be out of date (§8).
    fn read_index(&self) -> Index {
        match &self.role {
            RoleState::Leader(leader) if self.config.rule_enabled(Rule::ReadOwnTerm) => {
                self.commit.max(leader.first_index)
            }
            _ => self.commit,
        }
    }

    /// Assigns a read to a round in which no message has been sent yet, starting a new round if
    /// necessary.
    ///
    /// A sole voter may have confirmed even an unused round before the read arrived, so a confirmed
    /// round is never reused.
    fn start_confirmation(&mut self) -> ReadStage {
        let index = self.read_index();

        // A reply to a message from before the read would not rule out a leader that was elected
        // in between (dissertation 6.4).
        if let RoleState::Leader(leader) = &self.role
            && (leader.round_in_use || leader.round <= leader.confirmed_round)
        {
            self.begin_round(Heartbeat::Confirm);
        }

        let round = self.round();
        ReadStage::Confirming { round, index }
    }

    /// Handles a follower's request for a read index. A successful reply waits until a quorum has
    /// confirmed our leadership (dissertation 6.4).
    pub(crate) fn on_read_index(&mut self, from: ServerId, read: ReadId) {
        let full = self.reads.len() as u64 >= self.config.max_pending_reads;
        if !self.is_leader() || full || self.read_replies_fill_outbox() {
            return self.send(from, Body::ReadIndexReply { read, index: None });
        }

        let is_duplicate = |other: &PendingRead| other.origin == ReadOrigin::Follower(from, read);
        if !self.reads.iter().any(is_duplicate) {
            let stage = self.start_confirmation();
            self.add_read(ReadOrigin::Follower(from, read), stage);
        }
    }

    /// Handles the leader's reply to a forwarded read. `index` is `None` if the leader refused.
    pub(crate) fn on_read_index_reply(
        &mut self,
        from: ServerId,
        read: ReadId,
        index: Option<Index>,
    ) {
        // The reply may be a duplicate, or the read may have been refused in the meantime.
        let forwarded = |other: &PendingRead| {
            other.origin == ReadOrigin::Caller(read) && matches!(other.stage, ReadStage::Forwarded)
        };
        let Some(position) = self.reads.iter().position(forwarded) else {
            return;
        };

        let Some(index) = index else {
            self.reads.remove(position);
            self.refuse_read(read, ReadRefusal::LeaderRefused { leader: from });
            return;
        };

        if let Some(pending) = self.reads.get_mut(position) {
            pending.stage = ReadStage::Applying { index };
        }
        self.note(Note::ReadConfirmed { read, index });
    }

    /// Confirms the reads that were waiting for a round up to `confirmed`, which a quorum has
    /// acknowledged.
    pub(crate) fn confirm_reads(&mut self, confirmed: Round) {
        let mut replies = Vec::new();
        let mut notes = Vec::new();
        self.reads.retain_mut(|pending| {
            let ReadStage::Confirming { round, index } = pending.stage else {
                return true;
            };
            if round > confirmed {
                return true;
            }

            match pending.origin {
                ReadOrigin::Caller(read) => {
                    pending.stage = ReadStage::Applying { index };
                    notes.push(Note::ReadConfirmed { read, index });
                    true
                }
                ReadOrigin::Follower(follower, read) => {
                    replies.push((follower, read, index));
                    false
                }
            }
        });

        for note in notes {
            self.note(note);
        }
        for (follower, read, index) in replies {
            let index = Some(index);
            self.send(follower, Body::ReadIndexReply { read, index });
        }
    }

    /// Returns the next read that is refused or ready to be served.
    pub(crate) fn poll_read(&mut self) -> Option<Output<C>> {
        if let Some((read, reason)) = self.refused_reads.pop_front() {
            return Some(Output::ReadRefused { read, reason });
        }

        let position = self
            .reads
            .iter()
            .position(|pending| pending.ready_at(self.applied).is_some())?;
        let (read, index) = self.reads.remove(position)?.ready_at(self.applied)?;
        Some(Output::Read { read, index })
    }

    /// Refuses all unconfirmed reads after a change of role or leader. Confirmed reads remain
    /// valid, because their read index already covers every write that they must see.
    pub(crate) fn abandon_reads(&mut self) {
        let mut refused = Vec::new();
        self.reads.retain(|pending| {
            let keep = matches!(pending.stage, ReadStage::Applying { .. });
            if !keep {
                refused.push(pending.origin);
            }
            keep
        });

        for origin in refused {
            self.refuse_origin(origin, ReadRefusal::LeadershipLost);
        }
    }

    /// Refuses the reads that have timed out. Reads are queued oldest first, so those are at the
    /// front.
    pub(crate) fn expire_reads(&mut self) {
        while let Some(first) = self.reads.front().copied() {
            if first.started.after_us(self.config.read_timeout_us) > self.now {
                break;
            }
            self.reads.pop_front();
            self.refuse_origin(first.origin, ReadRefusal::TimedOut);
        }
    }

    fn refuse_origin(&mut self, origin: ReadOrigin, reason: ReadRefusal) {
        match origin {
            ReadOrigin::Caller(read) => self.refuse_read(read, reason),
            ReadOrigin::Follower(follower, read) => {
                self.send(follower, Body::ReadIndexReply { read, index: None });
            }
        }
    }

    fn refuse_read(&mut self, read: ReadId, reason: ReadRefusal) {
        self.note(Note::ReadRefused { read, reason });
        self.refused_reads.push_back((read, reason));
    }
}

/// Leases and pending reads.
impl<C, O> Server<C, O> {
    /// Returns the reason why a lease read cannot be served now, if any.
    pub(crate) fn lease_refusal(&self) -> Option<ReadRefusal> {
        if !self.config.lease_reads {
            return Some(ReadRefusal::LeaseDisabled);
        }
        let RoleState::Leader(leader) = &self.role else {
            let leader = self.leader();
            return Some(ReadRefusal::NotLeader { leader });
        };
        if self.has_given_up_lease(leader) {
            return Some(ReadRefusal::LeadershipTransferred);
        }

        match self.lease_until() {
            Some(until) if self.now < until || !self.config.rule_enabled(Rule::LeaseEnds) => None,
            _ => Some(ReadRefusal::LeaseExpired),
        }
    }

    /// Returns whether a leadership transfer has ended the lease (dissertation 6.4.1). The target
    /// bypasses leader stickiness, so it can be elected before the lease expires.
    fn has_given_up_lease(&self, leader: &Leader) -> bool {
        let transferred = leader.transfer.is_some() || leader.lease_lost;
        transferred && self.config.rule_enabled(Rule::LeaseEndsWithTransfer)
    }

    /// Returns the time at which the leader's lease expires, on this server's clock. No other
    /// leader can be elected before then.
    ///
    /// Returns `None` if this server is not the leader, has not acquired a lease, or gave it up for
    /// a leadership transfer.
    pub fn lease_until(&self) -> Option<Time> {
        let RoleState::Leader(leader) = &self.role else {
            return None;
        };
        if !self.config.lease_reads || self.has_given_up_lease(leader) {
            return None;
        }

        let start = leader.lease_start?;
        Some(start.after_us(self.config.lease_us()))
    }

    /// Returns the IDs of the pending reads started on this server, oldest first.
    /// [`Server::read_status`] shows what each is waiting for.
    pub fn waiting_reads(&self) -> impl Iterator<Item = ReadId> + '_ {
        self.reads
            .iter()
            .filter_map(|pending| match pending.origin {
                ReadOrigin::Caller(read) => Some(read),
                ReadOrigin::Follower(..) => None,
            })
    }

    /// Returns the number of pending reads, including those forwarded by followers.
    pub fn pending_reads(&self) -> usize {
        self.reads.len()
    }
}

/// The reason that a read was refused.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ReadRefusal {
    /// This server can neither serve the read nor forward it to a leader.
    NotLeader {
        /// The current leader, if known. Retry there.
        leader: Option<ServerId>,
    },
    /// The number of pending reads has reached `max_pending_reads`, or a follower has too many
    /// unsent messages to forward the read.
    TooManyReads,
    /// A lease read was requested, but `lease_reads` is off.
    LeaseDisabled,
    /// No quorum has acknowledged the leader recently, so another leader may exist.
    LeaseExpired,
    /// A leadership transfer has invalidated the lease, because its target can be elected while
    /// this leader is still alive.
    LeadershipTransferred,
    /// Leadership changed before the read was confirmed.
    LeadershipLost,
    /// The read was forwarded to a server that is no longer the leader or has too many pending
    /// reads.
    LeaderRefused {
        /// The server that refused the read.
        leader: ServerId,
    },
    /// The read did not complete within `read_timeout_us`.
    TimedOut,
}

impl fmt::Display for ReadRefusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ReadRefusal::NotLeader { leader: None } => {
                f.write_str("this server is not the leader, and the leader is unknown")
            }
            ReadRefusal::NotLeader {
                leader: Some(leader),
            } => write!(f, "this server is not the leader; the leader is S{leader}"),
            ReadRefusal::TooManyReads => f.write_str("too many reads are pending"),
            ReadRefusal::LeaseDisabled => f.write_str("lease reads are disabled"),
            ReadRefusal::LeaseExpired => f.write_str("the leader has no valid lease from a quorum"),
            ReadRefusal::LeadershipTransferred => {
                f.write_str("the leader gave up its lease for a leadership transfer")
            }
            ReadRefusal::LeadershipLost => f.write_str("leadership was lost"),
            ReadRefusal::LeaderRefused { leader } => {
                write!(f, "S{leader} refused the forwarded read")
            }
            ReadRefusal::TimedOut => f.write_str("the read timed out"),
        }
    }
}

impl core::error::Error for ReadRefusal {}
