//! The [`Server`] type: its state, its constructor, and the dispatch of inputs and outputs.
//!
//! A server only reacts: to a message in [`Server::receive`], to a timer in [`Server::advance`], or
//! to a call such as [`Server::propose`]. The handler changes the state in memory and queues its
//! effects, which the application then collects from [`Server::poll`].
//!
//! Two rules are shared by the handlers, and so are implemented here:
//!
//! - **The higher term wins** (§5.1). A server that sees a higher term adopts it and becomes a
//!   follower before it handles the message, unless it is refusing a vote to protect a live leader
//!   or a lease. Votes and acknowledgments from an earlier term are ignored.
//! - **Persist before sending** (Figure 2). A server must not promise anything that a crash could
//!   make it forget. Each outgoing message waits in the outbox for the write that it depends on.
//!
//! For example, a follower in term 2 receives RequestVote for term 3. It adopts term 3 and grants
//! its vote. The next poll returns a write with the new term and vote, but no message. The reply
//! appears only after the application reports that write as durable.
//!
//! The rest of the algorithm is in further `impl` blocks. "Reading the source" in `lib.rs` lists
//! their files.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::config::Config;
use crate::configuration::Configuration;
use crate::durability::Durability;
use crate::entry::{Command, Entry};
use crate::error::{NewServerError, RestoreError};
use crate::log::Log;
use crate::membership::LogConfigurations;
use crate::message::{Body, Message, ReceiveError};
use crate::note::{ElectionReason, Note, Observer, StepDownReason, TimerReason};
use crate::output::{HardState, Output, Saved};
use crate::read::{PendingRead, ReadRefusal, initial_read_id};
use crate::rng::SplitMix64;
use crate::role::{Role, RoleState};
use crate::rule::Rule;
use crate::snapshot::{PendingRestore, ReceivedChunk, Snapshot, compaction_index};
use crate::snapshot_transfer::IncomingSnapshot;
use crate::types::{Index, Position, ReadId, ServerId, Term, Time, WriteId};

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
    /// Whether a candidate with an older log treats this non-voter as a voter, perhaps because of
    /// an entry that this server lacks.
    pub(crate) counted_as_voter: bool,
    /// Whether a configuration seen since startup included this server. Truncating a configuration
    /// recomputes this from the ones that remain.
    pub(crate) was_member: bool,

    /// The current term and vote: `currentTerm` and `votedFor` in Figure 2.
    pub(crate) hard_state: HardState,
    pub(crate) log: Log<C>,
    /// Highest index known to be committed: `commitIndex` in Figure 2.
    pub(crate) commit: Index,
    /// Highest index handed to the state machine: `lastApplied` in Figure 2.
    pub(crate) applied: Index,
    /// Highest index that the application is ready to apply.
    pub(crate) apply_limit: Index,
    pub(crate) role: RoleState,

    /// The latest time that the application has passed in.
    pub(crate) now: Time,
    pub(crate) started_at: Time,
    /// Time of the leader's next heartbeat, or of any other server's election timeout.
    pub(crate) deadline: Time,
    /// Full duration of the current election timeout.
    pub(crate) election_timeout_us: u64,
    /// Time of the last message from a leader, or the start time if there has been none.
    pub(crate) last_leader_contact: Time,
    /// Number of times to double a candidate's election timeout, if backoff is exponential.
    pub(crate) backoff_exponent: u32,
    /// Whether the current election has already added to `backoff_exponent`.
    pub(crate) refused_by_half: bool,
    /// Time at which this server voted in the current term, until the vote is durable or a leader
    /// is known.
    pub(crate) unwritten_vote: Option<Time>,
    pub(crate) rng: SplitMix64,

    pub(crate) durability: Durability,
    /// Whether the next poll must check for messages to send to followers.
    pub(crate) replication_due: bool,

    pub(crate) snapshot: Option<Arc<Snapshot>>,
    /// The snapshot that is being received from the leader.
    pub(crate) incoming: Option<IncomingSnapshot>,
    /// The snapshot that a restart would resume, once all queued writes are durable.
    pub(crate) partial: Option<Arc<Snapshot>>,
    /// The snapshot that the state machine must restore before it applies more entries.
    pub(crate) restoring: Option<PendingRestore>,
    /// Earlier snapshots, complete or partial, each with the write that replaces it on the disk.
    pub(crate) superseded: Vec<(Arc<Snapshot>, WriteId)>,

    pub(crate) reads: VecDeque<PendingRead>,
    pub(crate) refused_reads: VecDeque<(ReadId, ReadRefusal)>,
    pub(crate) last_read: ReadId,

    /// Outgoing messages, each with the write that must be durable before it is sent. A message
    /// with `WriteId(0)` waits for nothing.
    pub(crate) outbox: VecDeque<(WriteId, Message<C>)>,
    /// Match indexes from this server's last term as leader. Used only when `Rule::ForgetMatch` is
    /// disabled.
    #[cfg(feature = "ablation")]
    pub(crate) past_match: Vec<(ServerId, Index)>,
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
    /// The server starts as a follower (§5.2, Figure 4), with no known leader. Its commit index
    /// starts at the end of the snapshot or at [`Saved::applied`], whichever is higher.
    ///
    /// # Errors
    ///
    /// - [`NewServerError::Config`] if `config` fails [`Config::check`].
    /// - [`NewServerError::Restore`] if `saved` is inconsistent: for example, its log has a gap.
    pub fn new(
        config: Config,
        configuration: Configuration,
        saved: Saved<C>,
        seed: u64,
        now: Time,
    ) -> Result<Server<C, O>, NewServerError> {
        config.check().map_err(NewServerError::Config)?;

        let snapshot = saved.snapshot;
        let (mut log, durability) = recover_log(snapshot.as_deref(), saved.entries, &config)
            .map_err(NewServerError::Restore)?;
        let last = log.last();

        let mut hard_state = saved.hard_state;
        if !config.raft_guarantees_hold() {
            // With rules disabled, the saved term can be lower than the last entry's term.
            hard_state.term = hard_state.term.max(last.term);
        }
        let applied = saved.applied;
        check_against_log(hard_state.term, applied, last).map_err(NewServerError::Restore)?;

        // A crash can keep a snapshot but lose the compaction that was written with it. The covered
        // entries would then count toward `max_log_entries` until the next snapshot.
        let covered = snapshot
            .as_ref()
            .map_or(Index::ZERO, |snapshot| snapshot.last.index);
        log.compact(compaction_index(&log, covered, &config));

        // A snapshot includes the configuration as of its last entry (§7).
        let base_configuration = match &snapshot {
            Some(snapshot) if config.rule_enabled(Rule::ConfigurationInSnapshot) => {
                Arc::clone(&snapshot.configuration)
            }
            _ => Arc::new(configuration),
        };

        // The commit index is volatile (Figure 2). Only the snapshot and the applied entries are
        // known to be committed. Any later entry may yet be overwritten.
        let commit = if config.rule_enabled(Rule::RestartUncommitted) {
            covered.max(applied)
        } else {
            last.index
        };

        // The transfer of a snapshot is worth resuming only if it is newer than the current one.
        let partial = saved
            .partial
            .filter(|(partial, _)| partial.last.index > covered);

        let mut server = Server {
            durability,
            configurations: LogConfigurations::new((covered, base_configuration), &log),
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
            restoring: initial_restore(snapshot.as_ref(), applied),
            snapshot,
            partial: partial.as_ref().map(|(snapshot, _)| Arc::clone(snapshot)),
            incoming: partial.map(|(snapshot, received)| IncomingSnapshot::new(snapshot, received)),
            superseded: Vec::new(),
            reads: VecDeque::new(),
            refused_reads: VecDeque::new(),
            last_read: initial_read_id(hard_state.term, seed),
            outbox: VecDeque::new(),
            #[cfg(feature = "ablation")]
            past_match: Vec::new(),
            observer: O::default(),
        };

        // These fill in `may_campaign`, `was_member`, `deadline` and `election_timeout_us`.
        server.configuration_changed();
        server.reset_election_timer(TimerReason::Started);
        Ok(server)
    }
}

/// Rebuilds the log from the saved snapshot and entries, along with the record of what is on disk.
fn recover_log<C: Command>(
    snapshot: Option<&Snapshot>,
    entries: Vec<Entry<C>>,
    config: &Config,
) -> Result<(Log<C>, Durability), RestoreError> {
    let first_on_disk = entries.first().map(|entry| entry.index);
    let last_on_disk = entries.last().map(Entry::position);
    let log = Log::restore(snapshot, entries, config.raft_guarantees_hold())?;
    let last = log.last();

    // If the snapshot has replaced the recovered entries, they must also go from the disk.
    let mut durability = Durability::new(last.index);
    if let (Some(first), Some(end)) = (first_on_disk, last_on_disk)
        && end != last
    {
        durability.discard_stale_entries(first);
    }
    Ok((log, durability))
}

fn initial_restore(snapshot: Option<&Arc<Snapshot>>, applied: Index) -> Option<PendingRestore> {
    let snapshot = snapshot?;
    let covered = snapshot.last.index;
    (applied < covered).then(|| PendingRestore {
        snapshot: Arc::clone(snapshot),
        // The snapshot was loaded from the disk, so there is no write to wait for.
        after: WriteId(0),
    })
}

fn check_against_log(term: Term, applied: Index, last: Position) -> Result<(), RestoreError> {
    if last.term > term {
        return Err(RestoreError::TermAhead { last, term });
    }
    if applied > last.index {
        return Err(RestoreError::AppliedBeyondLog { applied, last });
    }
    Ok(())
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
            // The election has not really started until our vote is durable. See `slow_disk`.
            self.reset_election_timer(TimerReason::SlowVote);
        } else if self.campaigns_as_non_member() {
            self.become_follower(None, StepDownReason::NotMember);
            self.stop_campaigning_as_non_voter();
        } else {
            // No leader has been heard from, or the last election had no winner (§5.2).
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

        // This comes before the term is adopted, which would itself depose the leader that
        // stickiness protects (dissertation 4.2.3).
        if let Some(reason) = self.stickiness_refusal(&message) {
            self.refuse_vote_request(&message, reason);
            return Ok(());
        }

        // A higher term in any request or reply makes us a follower in that term (§5.1).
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
        let Message { from, term, .. } = message;
        match message.body {
            Body::RequestPreVote { term, last } => self.on_request_pre_vote(from, term, last),
            Body::RequestVote { last, .. } => self.on_request_vote(from, term, last),
            Body::AppendEntries {
                previous,
                entries,
                commit,
                round,
            } => self.on_append_entries(from, term, previous, entries, commit, round),
            Body::InstallSnapshot {
                snapshot,
                offset,
                data,
                done,
                round,
            } => {
                let chunk = ReceivedChunk {
                    snapshot,
                    offset,
                    data,
                    done,
                };
                self.on_install_snapshot(from, term, chunk, round);
            }
            Body::ReadIndex { read } => self.on_read_index(from, read),
            Body::ReadIndexReply { read, index } => self.on_read_index_reply(from, read, index),
            // The remaining messages are replies and TimeoutNow, which are ignored if they come
            // from an earlier term (§5.1).
            ref body if term == self.hard_state.term || self.accepts_stale_reply(term, body) => {
                self.handle_current_term(from, body);
            }
            _ => {}
        }
    }

    /// Dispatches a message that is meaningful only in the term in which it was sent.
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
            // `handle` dispatches the other messages itself.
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
            self.start_election(ElectionReason::Asked);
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
        // A candidate votes for itself, which would break our promise to a leader with a lease.
        let promised = self.lease_may_depend_on_us();
        self.may_campaign && !self.is_leader() && !promised
    }

    fn lease_may_depend_on_us(&self) -> bool {
        // Term 0 has no leader.
        if !self.config.lease_reads || self.hard_state.term == Term(0) {
            return false;
        }

        // Even if we know no leader now, we may have promised one before restarting or seeing a
        // higher term.
        let remembers =
            self.leader().is_some() || self.config.rule_enabled(Rule::LeaseOutlivesRestart);
        let timeout_us = self.config.election_timeout_min_us;
        remembers && self.now < self.last_leader_contact.after_us(timeout_us)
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
        // Entries come before reads, which may be waiting for them.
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
    /// depends on them (Figure 2).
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
        // Neighboring acknowledgments that wait for the same write can be sent as one.
        let mut queued = Vec::from(core::mem::take(&mut self.outbox));
        queued.dedup_by(|(later_barrier, later), (earlier_barrier, earlier)| {
            if later_barrier != earlier_barrier {
                return false;
            }
            // `dedup_by` removes `later` if the merge succeeds.
            earlier.merge_ack(later)
        });
        self.outbox = queued.into();

        // Failing that, a message that is ready displaces the newest one that is held.
        if self.outbox.len() >= MAX_OUTBOX_MESSAGES {
            let durable = self.durability.durable();
            if after > durable {
                return;
            }
            let Some(held) = self.outbox.iter().rposition(|&(after, _)| after > durable) else {
                return;
            };
            self.outbox.remove(held);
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
            self.past_match = leader
                .followers
                .iter()
                .map(|follower| (follower.id(), follower.match_index()))
                .collect();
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
            self.trim_log();
        }
    }

    /// Restarts the election timer with a new random timeout, which makes split votes rare (§5.2).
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
