//! The [`Server`] type: its state, its constructor, and the dispatch of inputs and outputs.
//!
//! Elections, replication, snapshots, membership changes and reads are implemented in separate
//! `impl` blocks in their own modules.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::config::Config;
use crate::configuration::Configuration;
use crate::durability::Durability;
use crate::entry::Command;
use crate::error::{NewServerError, RestoreError};
use crate::log::Log;
use crate::membership::LogConfigurations;
use crate::message::{Body, Message, ReceiveError};
use crate::note::{Note, Observer, StepDownReason, TimerReason};
use crate::output::{HardState, Output, Saved};
use crate::read::{PendingRead, ReadRefusal, initial_read_id};
use crate::rng::SplitMix64;
use crate::role::{Role, RoleState};
use crate::rule::Rule;
use crate::snapshot::{PendingRestore, Snapshot, compaction_index};
use crate::snapshot_transfer::IncomingSnapshot;
use crate::types::{Index, ReadId, ServerId, Term, Time, WriteId};

/// Capacity of the outbox. Further messages are dropped, which is safe because Raft tolerates
/// message loss. Messages that wait for the disk never displace one that is ready.
pub(crate) const MAX_OUTBOX_MESSAGES: usize = 4096;

/// A single Raft server, implemented as a sans-IO state machine.
///
/// `C` is the application's [`Command`] type, and `O` is an optional [`Observer`]. See the [crate
/// documentation](crate) for how to drive a server.
#[derive(Clone, Debug)]
// The flags are independent of each other, not an encoded state.
#[allow(clippy::struct_excessive_bools)]
pub struct Server<C, O = ()> {
    pub(crate) config: Config,
    pub(crate) configurations: LogConfigurations,
    /// Index of the latest configuration known to be committed.
    pub(crate) committed_configuration_index: Index,
    /// Whether this server may start elections. Cached by `configuration_changed`.
    pub(crate) may_campaign: bool,
    /// Whether a candidate with an older log treats this non-voter as a voter, based on an entry
    /// that this server lacks.
    pub(crate) counted_as_voter: bool,
    /// Whether any configuration seen since startup included this server.
    pub(crate) was_member: bool,
    pub(crate) hard_state: HardState,
    pub(crate) log: Log<C>,
    pub(crate) commit: Index,
    pub(crate) applied: Index,
    /// Highest index that the application is ready to apply.
    pub(crate) apply_limit: Index,
    pub(crate) role: RoleState,
    pub(crate) now: Time,
    pub(crate) started_at: Time,
    /// Time of the leader's next heartbeat, or of any other server's election timeout.
    pub(crate) deadline: Time,
    /// Full duration of the current election timeout.
    pub(crate) election_timeout_us: u64,
    /// Time of the last message from a leader, or the start time if there has been none.
    pub(crate) last_leader_contact: Time,
    /// Number of times that backoff has doubled the election timeout. `refused_by_half` is set once
    /// the current election has added to it.
    pub(crate) backoff_exponent: u32,
    pub(crate) refused_by_half: bool,
    /// Time at which this server voted in the current term, until the vote is durable or a leader
    /// is known.
    pub(crate) unwritten_vote: Option<Time>,
    pub(crate) rng: SplitMix64,
    pub(crate) durability: Durability,
    /// Whether the next poll must check for messages to send to followers.
    pub(crate) replication_due: bool,
    pub(crate) snapshot: Option<Arc<Snapshot>>,
    pub(crate) incoming: Option<IncomingSnapshot>,
    /// The snapshot that a restart would resume, once all queued writes are durable.
    pub(crate) partial: Option<Arc<Snapshot>>,
    pub(crate) restoring: Option<PendingRestore>,
    /// Earlier snapshots, complete or partial, each with the write that replaces it on the disk.
    pub(crate) superseded: Vec<(Arc<Snapshot>, WriteId)>,
    pub(crate) reads: VecDeque<PendingRead>,
    pub(crate) refused_reads: VecDeque<(ReadId, ReadRefusal)>,
    pub(crate) last_read: ReadId,
    /// Outgoing messages, each with the write that must be durable before it is sent.
    pub(crate) outbox: VecDeque<(WriteId, Message<C>)>,
    /// Match indexes from this server's last term as leader. Used only when `Rule::ForgetMatch` is
    /// disabled.
    #[cfg(feature = "ablation")]
    pub(crate) past_match: alloc::vec::Vec<(ServerId, Index)>,
    observer: O,
}

impl<C: Command, O: Observer + Default> Server<C, O> {
    /// Starts a server from its saved state, or from `Saved::default()` if it is new.
    ///
    /// `configuration` is the configuration that the cluster was created with, or
    /// [`Configuration::joining`] for a server that is being added. Any configuration in the saved
    /// snapshot or log takes precedence.
    ///
    /// `seed` randomizes election timeouts and read IDs. Use a different seed for every server and
    /// every restart, so that a delayed reply to an old read cannot be mistaken for the reply to a
    /// new one.
    ///
    /// As in Figure 2, the server starts as a follower with no known leader. Its commit index
    /// starts at the end of the snapshot or at [`Saved::applied`], whichever is higher.
    ///
    /// # Errors
    ///
    /// Returns an error if `config` is invalid or `saved` is inconsistent.
    pub fn new(
        config: Config,
        configuration: Configuration,
        saved: Saved<C>,
        seed: u64,
        now: Time,
    ) -> Result<Server<C, O>, NewServerError> {
        config.check().map_err(NewServerError::Config)?;
        let snapshot = saved.snapshot;
        let ends = (saved.entries.first(), saved.entries.last());
        let on_disk = ends.0.zip(ends.1).map(|(a, b)| (a.index, b.position()));
        let log = Log::restore(
            snapshot.as_deref(),
            saved.entries,
            config.raft_guarantees_hold(),
        );
        let mut log = log.map_err(NewServerError::Restore)?;
        let last = log.last();
        let mut hard_state = saved.hard_state;
        if !config.raft_guarantees_hold() {
            // With rules disabled, the saved term can be lower than the last entry's term.
            hard_state.term = hard_state.term.max(last.term);
        }
        let term = hard_state.term;
        if last.term > term {
            let error = RestoreError::TermAhead { last, term };
            return Err(NewServerError::Restore(error));
        }
        let applied = saved.applied;
        if applied > last.index {
            let error = RestoreError::AppliedBeyondLog { applied, last };
            return Err(NewServerError::Restore(error));
        }
        let covered = snapshot.as_ref().map_or(Index::ZERO, |s| s.last.index);
        // A crash can keep a snapshot but lose the compaction that was written with it. The covered
        // entries would then count toward `max_log_entries` until the next snapshot.
        log.compact(compaction_index(&log, covered, &config));
        let base = match &snapshot {
            Some(snapshot) if config.rule_enabled(Rule::ConfigurationInSnapshot) => {
                (covered, Arc::clone(&snapshot.configuration))
            }
            Some(_) => (covered, Arc::new(configuration)),
            None => (Index::ZERO, Arc::new(configuration)),
        };
        let commit = if config.rule_enabled(Rule::RestartUncommitted) {
            covered.max(applied)
        } else {
            last.index
        };
        let mut durability = Durability::new(last.index);
        if let Some((first, _)) = on_disk.filter(|&(_, end)| end != last) {
            durability.discard_stale_entries(first);
        }
        // Restore the snapshot first if the state machine is behind it.
        let restoring = snapshot.as_ref().filter(|_| applied < covered);
        let partial = saved
            .partial
            .filter(|(partial, _)| partial.last.index > covered);
        let mut server = Server {
            durability,
            configurations: LogConfigurations::new(base, &log),
            committed_configuration_index: covered.max(applied),
            may_campaign: false,
            counted_as_voter: false,
            was_member: false,
            config,
            hard_state,
            log,
            commit,
            applied,
            apply_limit: Index(u64::MAX),
            role: RoleState::Follower { leader: None },
            now,
            started_at: now,
            deadline: now,
            election_timeout_us: 0,
            last_leader_contact: now,
            backoff_exponent: 0,
            refused_by_half: false,
            unwritten_vote: None,
            rng: SplitMix64::new(seed),
            replication_due: false,
            restoring: restoring.map(|snapshot| PendingRestore {
                snapshot: Arc::clone(snapshot),
                after: WriteId(0),
            }),
            snapshot,
            partial: partial.as_ref().map(|(snapshot, _)| Arc::clone(snapshot)),
            incoming: partial.map(|(snapshot, received)| IncomingSnapshot::new(snapshot, received)),
            superseded: Vec::new(),
            reads: VecDeque::new(),
            refused_reads: VecDeque::new(),
            last_read: initial_read_id(hard_state.term, seed),
            outbox: VecDeque::new(),
            #[cfg(feature = "ablation")]
            past_match: alloc::vec::Vec::new(),
            observer: O::default(),
        };
        server.configuration_changed();
        server.reset_election_timer(TimerReason::Started);
        Ok(server)
    }
}

/// Inputs and outputs.
impl<C: Command, O: Observer> Server<C, O> {
    /// Advances the server's clock to `now` and fires any expired timers.
    ///
    /// Call this when the [deadline](Server::deadline) passes. No other method fires timers, so
    /// call it even if messages keep arriving. Calling it early is harmless. The clock is
    /// monotonic: a time earlier than a previous one is treated as that previous time.
    pub fn advance(&mut self, now: Time) {
        self.set_now(now);
        self.expire_reads();
        self.expire_transfer();
        if self.timer().is_none_or(|timer| self.now < timer) {
            return;
        }
        if self.is_leader() {
            self.heartbeat_timed_out();
        } else if self.unwritten_vote.is_some() {
            self.reset_election_timer(TimerReason::SlowVote);
        } else if self.campaigns_as_non_member() {
            self.become_follower(None, StepDownReason::NotMember);
            self.stop_campaigning_as_non_voter();
        } else {
            self.election_timed_out();
        }
    }

    /// Handles a message from another server.
    ///
    /// # Errors
    ///
    /// Returns a [`ReceiveError`] if the message is misaddressed, malformed or impossible in a
    /// correct cluster. The server's state is then unchanged.
    #[inline]
    pub fn receive(&mut self, now: Time, message: Message<C>) -> Result<(), ReceiveError> {
        if message.to != self.config.id {
            return Err(ReceiveError::NotForMe { to: message.to });
        }
        if message.from == self.config.id || message.from.0 == 0 {
            return Err(ReceiveError::ImpossibleSender { from: message.from });
        }
        if self.configuration().locks_out(message.from) {
            return Err(ReceiveError::LockedOut { from: message.from });
        }
        self.check_message(&message)?;
        self.set_now(now);
        if let Some(reason) = self.stickiness_refusal(&message) {
            self.refuse_vote_request(&message, reason);
            return Ok(());
        }
        let adopts = self.config.rule_enabled(Rule::TermsInReplies) || !message.body.is_reply();
        if message.term > self.hard_state.term && adopts {
            self.adopt_term(message.term, message.from);
        }
        self.handle(message);
        Ok(())
    }

    /// Dispatches a message. Handlers for rare messages are `#[inline(never)]` to keep the hot path
    /// small.
    fn handle(&mut self, message: Message<C>) {
        let (from, term) = (message.from, message.term);
        match message.body {
            Body::RequestPreVote { term, last } => self.on_request_pre_vote(from, term, last),
            Body::RequestVote { last, .. } => self.on_request_vote(from, term, last),
            Body::AppendEntries {
                previous,
                entries,
                commit,
                round,
            } => self.on_append_entries(from, term, previous, entries, (commit, round)),
            Body::InstallSnapshot {
                snapshot,
                offset,
                data,
                done,
                round,
            } => self.on_install_snapshot(from, term, (snapshot, offset, data), done, round),
            Body::ReadIndex { read } => self.on_read_index(from, read),
            Body::ReadIndexReply { read, index } => self.on_read_index_reply(from, read, index),
            // The remaining messages are replies and TimeoutNow, which are ignored if they come
            // from an earlier term.
            ref body if term == self.hard_state.term || self.accepts_stale_reply(term, body) => {
                self.handle_current_term(from, body);
            }
            _ => {}
        }
    }

    fn handle_current_term(&mut self, from: ServerId, body: &Body<C>) {
        match *body {
            Body::RequestPreVoteReply { term, granted } => {
                self.on_pre_vote_reply(from, term, granted);
            }
            Body::RequestVoteReply { granted } => self.on_vote_reply(from, granted),
            Body::AppendEntriesAccepted { match_index, round } => {
                self.on_accepted(from, match_index, round);
            }
            Body::AppendEntriesRejected {
                probed,
                hint,
                round,
            } => self.on_rejected(from, probed, hint, round),
            Body::InstallSnapshotReply {
                last,
                received,
                installed,
                round,
            } => self.on_snapshot_reply(from, last, received, installed, round),
            Body::TimeoutNow => self.on_timeout_now(from),
            _ => {}
        }
    }

    /// Starts an election immediately, skipping PreVote, and returns whether it did.
    ///
    /// Does nothing if this server is already the leader or [may not
    /// campaign](Server::may_campaign). With lease reads enabled, it also does nothing while a
    /// leader's lease may still depend on this server.
    pub fn campaign(&mut self, now: Time) -> bool {
        self.set_now(now);
        let allowed = self.can_campaign_now();
        if allowed {
            self.start_election(crate::note::ElectionReason::Asked);
        }
        allowed
    }

    /// Expires the election timer immediately and returns whether it did.
    ///
    /// This is like [`Server::campaign`] and has the same conditions, but it runs PreVote first if
    /// that is enabled.
    pub fn time_out(&mut self, now: Time) -> bool {
        self.set_now(now);
        let allowed = self.can_campaign_now();
        if allowed {
            self.election_timed_out();
        }
        allowed
    }

    fn can_campaign_now(&self) -> bool {
        let timeout_us = self.config.election_timeout_min_us;
        // We may have supported a leader's lease before restarting or seeing a higher term. That is
        // impossible in term 0, which has no leader.
        let remembers =
            self.leader().is_some() || self.config.rule_enabled(Rule::LeaseOutlivesRestart);
        let promised = self.config.lease_reads
            && remembers
            && self.hard_state.term > Term(0)
            && self.now < self.last_leader_contact.after_us(timeout_us);
        self.may_campaign && !self.is_leader() && !promised
    }

    /// Returns the next action for the application to perform, or `None` if there is none.
    ///
    /// Call this in a loop after passing in inputs. The outputs for all inputs since the last poll
    /// are batched.
    pub fn poll(&mut self) -> Option<Output<C>> {
        // Issue writes first, because messages may be waiting for them. Changes since the last poll
        // are batched into one write and one message per follower.
        let last = self.log.last().index;
        if self.durability.is_due() {
            let write = self
                .durability
                .issue(self.hard_state_to_persist(), last, self.now);
            return Some(Output::Write(write));
        }
        if self.replication_due {
            self.replicate();
        }
        // `Output` is large, so each branch builds it in return position to avoid copies.
        if let Some(position) = self.first_ready_message() {
            return self.take_message(position);
        }
        if self.reads.is_empty() && self.refused_reads.is_empty() {
            return self.poll_apply();
        }
        self.poll_apply().or_else(|| self.poll_read())
    }

    /// Returns a mutable reference to the observer.
    pub fn observer_mut(&mut self) -> &mut O {
        &mut self.observer
    }
}

/// Helpers shared by elections and replication.
impl<C: Command, O: Observer> Server<C, O> {
    pub(crate) fn set_now(&mut self, now: Time) {
        self.now = self.now.max(now);
    }

    #[inline]
    pub(crate) fn note(&mut self, note: Note) {
        self.observer.note(note);
    }

    /// Queues a message to be sent once the current term and vote are durable, since every message
    /// depends on them.
    pub(crate) fn send(&mut self, to: ServerId, body: Body<C>) {
        let after = if self.config.rule_enabled(Rule::VoteAfterWrite) {
            self.durability.hard_state_barrier()
        } else {
            WriteId(0)
        };
        self.send_after(after, to, body);
    }

    /// Queues a message to be sent once write `after` is durable.
    pub(crate) fn send_after(&mut self, after: WriteId, to: ServerId, body: Body<C>) {
        let message = Message {
            from: self.config.id,
            to,
            term: self.hard_state.term,
            body,
        };
        if self.outbox.len() < MAX_OUTBOX_MESSAGES {
            self.outbox.push_back((after, message));
        } else {
            self.send_with_full_outbox(after, message);
        }
    }

    /// Makes room for a message if possible. A follower with a slow disk holds a reply for each of
    /// the leader's reads, and must still be able to tell the leader that it is alive.
    #[cold]
    #[inline(never)]
    fn send_with_full_outbox(&mut self, after: WriteId, message: Message<C>) {
        let mut queued = Vec::from(core::mem::take(&mut self.outbox));
        queued
            .dedup_by(|(after, later), (same, earlier)| after == same && earlier.merge_ack(later));
        self.outbox = queued.into();

        if self.outbox.len() >= MAX_OUTBOX_MESSAGES {
            let durable = self.durability.durable();
            let held = self.outbox.iter().rposition(|&(after, _)| after > durable);
            match held {
                Some(position) if after <= durable => self.outbox.remove(position),
                _ => return,
            };
        }
        self.outbox.push_back((after, message));
    }

    /// Moves to a higher term and clears the vote.
    pub(crate) fn enter_term(&mut self, term: Term) {
        debug_assert!(term > self.hard_state.term, "terms only grow");
        self.hard_state = HardState {
            term,
            voted_for: None,
        };
        self.durability.hard_state_changed();
        // Drop held messages, which belong to the old term. This is equivalent to message loss, and
        // it keeps the terms of outgoing messages monotonic.
        let durable = self.durability.durable();
        self.outbox.retain(|&(after, _)| after <= durable);
        self.refused_by_half = false;
        self.unwritten_vote = None;
    }

    /// Adopts a higher term and becomes a follower (§5.1).
    fn adopt_term(&mut self, term: Term, from: ServerId) {
        let old = self.hard_state.term;
        self.note(Note::TermAdopted {
            from,
            old,
            new: term,
        });
        self.enter_term(term);
        self.become_follower(None, StepDownReason::HigherTerm { term, from });
    }

    /// Cancels the work of the current role: unconfirmed reads and pending replication.
    pub(crate) fn leave_role(&mut self) {
        if !self.reads.is_empty() {
            self.abandon_reads();
        }
        self.replication_due = false;
    }

    /// Becomes or remains a follower.
    ///
    /// A former leader restarts its election timer. A former candidate keeps its timer running,
    /// because a higher term alone does not show that a leader is alive.
    pub(crate) fn become_follower(&mut self, leader: Option<ServerId>, reason: StepDownReason) {
        let was = self.role();
        self.leave_role();
        #[cfg(feature = "ablation")]
        if let RoleState::Leader(leader) = &self.role {
            let followers = leader.followers.iter();
            self.past_match = followers.map(|f| (f.id(), f.match_index())).collect();
        }
        self.role = RoleState::Follower { leader };
        if was != Role::Follower {
            self.note(Note::SteppedDown { was, reason });
        }
        if matches!(was, Role::Candidate | Role::PreCandidate) {
            self.backoff_exponent = 0;
        }
        if was == Role::Leader {
            self.reset_election_timer(TimerReason::SteppedDown);
        }
    }

    /// Restarts the election timer with a new random timeout (§5.2).
    pub(crate) fn reset_election_timer(&mut self, reason: TimerReason) {
        let (min_us, max_us) = self.timeout_range();
        let max_us = if self.config.rule_enabled(Rule::RandomTimeouts) {
            max_us
        } else {
            min_us
        };
        self.election_timeout_us = self.rng.between(min_us, max_us);
        self.deadline = self.now.after_us(self.election_timeout_us);
        self.note(Note::TimerReset {
            deadline: self.deadline,
            reason,
        });
    }
}
