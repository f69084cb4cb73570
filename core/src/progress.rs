//! The leader's replication state and flow control for each follower.
//!
//! The leader cannot see a follower's log, so it keeps two indexes for it (§5.3). The *next index*
//! is a guess at where to continue sending. It starts optimistically just after the leader's last
//! entry, and moves back after a rejection. The *match index* is what the follower has
//! acknowledged. It starts at zero, and it alone counts toward a commit.
//!
//! # Modes
//!
//! While the guess may be wrong, sending many requests is wasteful. Once it is known to be right,
//! waiting for each reply is slow (dissertation 10.2.2). A follower therefore starts in
//! [`Mode::Probe`], in which the leader sends one request at a time until it finds where their logs
//! match. The leader then pipelines entries in [`Mode::Replicate`], and returns to probing after a
//! rejection. A follower that needs compacted entries moves to [`Mode::Snapshot`] (§7).
//!
//! For example, the leader pipelines entries 5, 6 and 7 in three requests, and the second is lost:
//!
//! | Event | Mode | Match index | Next index |
//! |---|---|---|---|
//! | The three requests are sent | Replicate | 4 | 8 |
//! | The follower acknowledges 5 | Replicate | 5 | 8 |
//! | It rejects 7, because it lacks 6 | Probe | 5 | 6 |
//! | It acknowledges a probe with 6 and 7 | Replicate | 7 | 8 |
//!
//! # Lost requests
//!
//! Data is repeated only on evidence that it was lost. Silence is no evidence, because the link or
//! the follower's disk may just be slow, and copies would make both slower. Instead, an ordinary
//! heartbeat names the last entry that was sent. A follower that has not received that entry
//! rejects the heartbeat, which tells the leader to send the entry again.

use alloc::collections::VecDeque;
use alloc::sync::Arc;

use crate::config::Config;
use crate::snapshot::Snapshot;
use crate::snapshot_transfer::{ChunkToSend, ChunkWindow, OutgoingSnapshot};
use crate::types::{Index, Round, ServerId, Time};

/// Number of election timeouts for which a follower that is recovering from a snapshot may be
/// silent, before the leader stops keeping entries for it. Restoring a large snapshot takes time.
const RECOVERY_TIMEOUTS: u64 = 20;

/// The way in which the leader replicates to a follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum Mode {
    /// The leader sends one request at a time to find where the logs match.
    Probe,
    /// The logs are known to match, so the leader pipelines requests without waiting for replies.
    Replicate,
    /// The follower needs compacted entries, so the leader is sending it a snapshot.
    Snapshot,
    /// The follower has lost entries that it acknowledged, so it no longer counts toward commits.
    /// Its replies still confirm leadership, for reads and CheckQuorum. It receives only heartbeats
    /// until it is [readmitted](crate::Server::readmit).
    Regressed,
}

/// Limits on unacknowledged data per follower.
#[derive(Clone, Copy, Debug)]
pub(crate) struct InFlightLimits {
    pub(crate) messages: u32,
    pub(crate) bytes: u64,
    pub(crate) snapshot: ChunkWindow,
}

impl InFlightLimits {
    pub(crate) fn of(config: &Config) -> InFlightLimits {
        InFlightLimits {
            messages: config.max_messages_in_flight,
            bytes: config.max_bytes_in_flight,
            snapshot: ChunkWindow::of(config),
        }
    }
}

/// The reason for a heartbeat. If both are due, one heartbeat is sent, for the later variant.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Heartbeat {
    /// A read needs a reply, which confirms that this server is still the leader.
    Confirm,
    /// The heartbeat timer has fired. The leader also checks on snapshot transfers then.
    Periodic,
}

/// A request with entries that was sent in [`Mode::Probe`], and is awaiting its reply.
#[derive(Clone, Copy, Debug)]
struct Probe {
    /// Index of the request's last entry.
    end: Index,
    /// Size of its commands.
    bytes: u64,
    round: Round,
}

/// A pipelined request with entries that is awaiting its acknowledgment.
#[derive(Clone, Copy, Debug)]
struct InFlight {
    /// Index of the request's last entry.
    end: Index,
    /// Size of its commands.
    bytes: u64,
}

/// The leader's replication state for one follower (Figure 2, "volatile state on leaders").
#[derive(Clone, Debug)]
pub struct Progress {
    id: ServerId,
    match_index: Index,
    /// The leader's round when `match_index` last advanced.
    match_round: Round,
    next_index: Index,
    /// Determines which of `probe`, `in_flight` and `snapshot` is in use. The others are empty, and
    /// in `Regressed` mode all three are.
    mode: Mode,
    probe: Option<Probe>,
    /// The heartbeat that is due, if any.
    heartbeat: Option<Heartbeat>,
    /// Whether the follower, in `Probe` mode, has just been denied a snapshot slot. Its heartbeat
    /// replies then say nothing about its log. The next periodic heartbeat clears the flag.
    queued: bool,
    /// Time at which the follower started waiting for a snapshot slot. Unlike `queued`, it survives
    /// heartbeats, so that the follower keeps its place in the queue.
    queued_since: Option<Time>,
    /// The pipelined requests in `Replicate` mode, oldest first.
    in_flight: VecDeque<InFlight>,
    /// Sum of the sizes in `in_flight`.
    bytes_in_flight: u64,
    first_round: Round,
    /// Time of the follower's last reply in this term.
    last_heard: Time,
    /// The latest round that the follower has acknowledged.
    acked_round: Round,
    /// First round since the pipeline was last reset. Rejections from earlier rounds refer to
    /// abandoned requests.
    reset_round: Round,
    snapshot: Option<OutgoingSnapshot>,
    /// Whether the follower was sent a snapshot, and has not been seen at the commit index since.
    is_recovering: bool,
    catch_up: CatchUp,
}

/// The effect of a rejected AppendEntries on a follower's progress.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RejectionEffect {
    /// The rejection is outdated and was ignored.
    Stale,
    /// The probe has failed, and the leader sends another.
    ProbeAgain,
    /// The in-flight requests were abandoned. The leader must start a new round, so that it can
    /// tell replies to them from replies to later requests.
    PipelineReset,
}

/// A new server's progress in catching up with the leader (dissertation 4.2.1).
///
/// Each catch-up round replicates the entries that the leader had when the round started. The
/// server has caught up once a round takes less than an election timeout or leaves no entries to
/// send. These rounds are unrelated to [`Round`].
///
/// The leader then keeps setting targets at its heartbeats. The server must start over if it misses
/// one, or is silent, for a maximum election timeout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CatchUp {
    /// The current catch-up round, starting at 1.
    pub round: u32,
    /// The index that completes the round.
    pub target: Index,
    /// The time at which the round started.
    pub started: Time,
    /// Whether the server has caught up.
    pub done: bool,
}

impl CatchUp {
    fn start(target: Index, now: Time) -> CatchUp {
        CatchUp {
            round: 1,
            target,
            started: now,
            done: false,
        }
    }
}

impl Progress {
    /// Creates the state for a new follower, optimistically assuming that it has the leader's log
    /// up to `last`.
    pub(crate) fn new(id: ServerId, last: Index, first_round: Round, now: Time) -> Progress {
        Progress {
            id,
            match_index: Index::ZERO,
            match_round: Round(0),
            next_index: last.next(),
            mode: Mode::Probe,
            probe: None,
            heartbeat: None,
            queued: false,
            queued_since: None,
            in_flight: VecDeque::new(),
            bytes_in_flight: 0,
            first_round,
            last_heard: now,
            acked_round: Round(0),
            reset_round: Round(0),
            snapshot: None,
            is_recovering: false,
            catch_up: CatchUp::start(last, now),
        }
    }

    /// Returns the follower's ID.
    pub fn id(&self) -> ServerId {
        self.id
    }

    /// Returns the highest index known to be durably replicated on the follower: `matchIndex` in
    /// Figure 2.
    pub fn match_index(&self) -> Index {
        self.match_index
    }

    /// Returns the index of the next entry to send: `nextIndex` in Figure 2.
    pub fn next_index(&self) -> Index {
        self.next_index
    }

    /// Returns the current replication mode.
    pub fn mode(&self) -> Mode {
        self.mode
    }

    /// Returns the number of unacknowledged pipelined requests that carry entries.
    pub fn messages_in_flight(&self) -> usize {
        self.in_flight.len()
    }

    /// Returns the total size in bytes of the commands in unacknowledged pipelined requests.
    pub fn bytes_in_flight(&self) -> u64 {
        self.bytes_in_flight
    }

    /// Returns the time of the follower's last reply in this term or, if it has not replied, the
    /// time at which the leader started tracking it.
    pub fn last_heard(&self) -> Time {
        self.last_heard
    }

    /// Returns the first round whose replies count. Earlier ones may date from before the follower
    /// was removed and added again.
    pub fn first_round(&self) -> Round {
        self.first_round
    }

    /// Returns the latest round that the follower has acknowledged.
    pub fn acked_round(&self) -> Round {
        self.acked_round
    }

    /// Returns the snapshot being sent, if any, and the number of bytes acknowledged.
    pub fn snapshot(&self) -> Option<(&Arc<Snapshot>, u64)> {
        self.snapshot
            .as_ref()
            .map(|outgoing| (&outgoing.snapshot, outgoing.received))
    }

    /// Returns the follower's catch-up progress since it was added.
    pub fn catch_up(&self) -> CatchUp {
        self.catch_up
    }
}

/// Sending requests.
impl Progress {
    /// Allows one message to be sent regardless of flow control. If all in-flight requests were
    /// lost, the reply to this one reveals it.
    pub(crate) fn schedule_heartbeat(&mut self, heartbeat: Heartbeat) {
        self.heartbeat = self.heartbeat.max(Some(heartbeat));
        if heartbeat == Heartbeat::Periodic {
            self.queued = false;
        }
    }

    /// Returns whether a message should be sent now, given the leader's last index.
    pub(crate) fn wants_message(&self, last: Index, limits: InFlightLimits) -> bool {
        self.heartbeat.is_some() || self.can_send_data(last, limits)
    }

    pub(crate) fn pending_heartbeat(&self) -> Option<Heartbeat> {
        self.heartbeat
    }

    /// Returns whether there are entries or snapshot chunks to send and flow control allows it.
    pub(crate) fn can_send_data(&self, last: Index, limits: InFlightLimits) -> bool {
        match self.mode {
            Mode::Probe => self.probe.is_none() && !self.queued && self.next_index <= last,
            Mode::Replicate => {
                self.next_index <= last
                    && self.in_flight.len() < limits.messages as usize
                    && self.bytes_in_flight < limits.bytes
            }
            Mode::Snapshot => self
                .snapshot
                .as_ref()
                .is_some_and(|outgoing| outgoing.can_send(limits.snapshot)),
            Mode::Regressed => false,
        }
    }

    /// Returns the index that the next request follows: its `prevLogIndex` in the paper's terms.
    pub(crate) fn previous_index(&self) -> Index {
        match self.probe {
            Some(probe) => probe.end,
            None => self.next_index.previous(),
        }
    }

    /// Records a sent request that ends at index `end`. `carried` is the size of its commands, or
    /// `None` if it had no entries.
    pub(crate) fn on_sent(&mut self, end: Index, carried: Option<u64>, round: Round) {
        self.heartbeat = None;
        match (self.mode, carried) {
            (Mode::Probe, Some(bytes)) => self.probe = Some(Probe { end, bytes, round }),
            (Mode::Replicate, Some(bytes)) => self.extend_pipeline(end, bytes),
            // A request without entries takes no room in the window, and only the two modes above
            // send entries.
            _ => {}
        }
    }

    /// Assumes that a request will be accepted, so that the next one can follow without waiting.
    fn extend_pipeline(&mut self, end: Index, bytes: u64) {
        self.next_index = end.next();
        self.in_flight.push_back(InFlight { end, bytes });
        self.bytes_in_flight = self.bytes_in_flight.saturating_add(bytes);
    }
}

/// Handling replies.
impl Progress {
    /// Records a reply to a request from `round` and returns whether the acknowledged round
    /// advanced.
    pub(crate) fn on_reply(&mut self, now: Time, round: Round) -> bool {
        self.last_heard = now;
        let advanced = round > self.acked_round;
        self.acked_round = self.acked_round.max(round);
        advanced
    }

    /// Returns whether replication has nothing left to do: the follower has caught up, and has
    /// acknowledged the whole log, which ends at `last`.
    pub(crate) fn is_idle(&self, last: Index) -> bool {
        self.match_index == last && self.mode == Mode::Replicate && self.catch_up.done
    }

    /// Handles an acknowledgment up to `index` and returns whether the match index advanced.
    /// `current` is the leader's current round.
    pub(crate) fn on_accepted(&mut self, index: Index, current: Round) -> bool {
        if self.mode == Mode::Regressed {
            return false;
        }

        // Acknowledgments can arrive out of order, so never lower the match index (Figure 2).
        let advanced = index > self.match_index;
        if advanced {
            self.match_index = index;
            self.match_round = self.match_round.max(current);
        }

        if self.may_pipeline_after(index) {
            self.continue_pipeline();
        } else {
            self.next_index = self.next_index.max(self.match_index.next());
        }
        advanced
    }

    #[inline]
    fn may_pipeline_after(&self, index: Index) -> bool {
        match self.mode {
            // A lower index, as in a stale reply, does not confirm the guess. A queued follower
            // answers bare heartbeats, which say nothing about its log.
            Mode::Probe => !self.queued && index >= self.next_index.previous(),
            Mode::Snapshot => self.snapshot_is_superfluous(),
            Mode::Replicate => true,
            Mode::Regressed => false,
        }
    }

    /// Enters or stays in [`Mode::Replicate`], and frees the room of acknowledged requests.
    #[inline]
    fn continue_pipeline(&mut self) {
        // The probe's own reply may still be waiting for the follower's disk.
        if let Some(probe) = self.probe.take() {
            self.extend_pipeline(probe.end, probe.bytes);
        }
        self.next_index = self.next_index.max(self.match_index.next());
        self.release_acknowledged();

        self.mode = Mode::Replicate;
        self.queued_since = None;
        self.snapshot = None;
        debug_assert!(self.next_index > self.match_index, "next is beyond match");
    }

    #[inline]
    fn release_acknowledged(&mut self) {
        while let Some(&InFlight { end, bytes }) = self.in_flight.front() {
            if end > self.match_index {
                break;
            }
            self.bytes_in_flight = self.bytes_in_flight.saturating_sub(bytes);
            self.in_flight.pop_front();
        }
    }

    fn snapshot_is_superfluous(&self) -> bool {
        self.snapshot()
            .is_none_or(|(snapshot, _)| snapshot.last.index <= self.match_index)
    }

    /// Handles the rejection of a request from `round` whose previous index was `probed`.
    /// `agreement` is the last index at which the logs could match.
    ///
    /// If one pipelined request is lost, all later ones are rejected. Only the first rejection may
    /// reset the pipeline, or each of the others would resend a full window. Later rejections from
    /// rounds up to `current`, the leader's current round, are therefore ignored.
    pub(crate) fn on_rejected(
        &mut self,
        probed: Index,
        agreement: Index,
        round: Round,
        current: Round,
    ) -> RejectionEffect {
        // Resume from `agreement` rather than from the match index: the follower may have received
        // entries that it has not yet persisted and acknowledged.
        let first_missing = probed.min(agreement.next());
        let next = match self.mode {
            // The logs do not match where we guessed, so try further back (§5.3).
            Mode::Probe if probed == self.next_index.previous() => first_missing,
            Mode::Probe if self.probe_has_failed(probed, round) => {
                self.next_index.min(first_missing)
            }
            // The logs match up to `match_index`, so a later request must have been lost.
            Mode::Replicate if probed > self.match_index && round >= self.reset_round => {
                self.reset_round = current.next();
                first_missing
            }
            _ => return RejectionEffect::Stale,
        };

        // Acknowledged entries never need to be sent again.
        let was_pipelining = self.mode == Mode::Replicate;
        self.next_index = next.max(self.match_index.next());
        self.reset(Mode::Probe);

        if was_pipelining {
            RejectionEffect::PipelineReset
        } else {
            RejectionEffect::ProbeAgain
        }
    }

    /// Returns whether a rejection shows that the follower still lacked the probe's last entry in a
    /// later round. Then either the probe or its rejection was lost.
    fn probe_has_failed(&self, probed: Index, round: Round) -> bool {
        self.probe
            .is_some_and(|probe| probed == probe.end && round > probe.round)
    }

    /// Sets the next index, even below the match index. Used only when a rule is disabled.
    pub(crate) fn rewind(&mut self, next: Index) {
        self.next_index = next;
        self.reset(Mode::Probe);
    }

    /// Forgets that the entries from `first` onward were sent. Used only when a rule is disabled.
    #[cfg(feature = "ablation")]
    pub(crate) fn retract_from(&mut self, first: Index) {
        self.match_index = self.match_index.min(first.previous());
        if self.previous_index() >= first && self.mode != Mode::Regressed {
            self.rewind(first.min(self.next_index));
        }
    }

    /// Returns whether a rejection proves data loss: in a later round, the follower lacked an entry
    /// that it had already acknowledged.
    pub(crate) fn contradicts(&self, probed: Index, round: Round) -> bool {
        self.mode != Mode::Regressed && round > self.match_round && probed <= self.match_index
    }

    /// Stops counting the follower toward commits.
    pub(crate) fn regress(&mut self) {
        self.match_index = Index::ZERO;
        self.reset(Mode::Regressed);
    }

    /// Starts counting a regressed follower again, from a match index of zero.
    pub(crate) fn readmit(&mut self, last: Index, round: Round) {
        self.match_index = Index::ZERO;
        // Ignore rejections from before the readmission when checking for data loss.
        self.match_round = round;
        self.next_index = last.next();
        self.reset(Mode::Probe);
    }

    /// Switches to `mode`, abandoning everything that is in flight.
    fn reset(&mut self, mode: Mode) {
        self.mode = mode;
        self.probe = None;
        self.queued = false;
        self.queued_since = None;
        self.snapshot = None;
        self.in_flight.clear();
        self.bytes_in_flight = 0;
    }
}

/// Snapshot transfers (§7).
impl Progress {
    pub(crate) fn send_snapshot(&mut self, snapshot: Arc<Snapshot>) {
        self.next_index = snapshot.last.index.next();
        self.reset(Mode::Snapshot);
        self.snapshot = Some(OutgoingSnapshot::new(snapshot, self.last_heard));
        self.is_recovering = true;
    }

    /// Returns the index after which the follower needs entries, if it is receiving a snapshot or
    /// catching up after one. `timeout_us` is the maximum election timeout.
    pub(crate) fn recovery_index(&self, now: Time, timeout_us: u64) -> Option<Index> {
        let grace_us = timeout_us.saturating_mul(RECOVERY_TIMEOUTS);
        let (index, until) = match &self.snapshot {
            Some(outgoing) if outgoing.is_answered => (
                outgoing.snapshot.last.index,
                outgoing.last_heard.after_us(grace_us),
            ),
            // The follower may be down. Once it is silent, it is offered the newest snapshot.
            Some(outgoing) => (
                outgoing.snapshot.last.index,
                self.last_heard.after_us(timeout_us),
            ),
            // Entries that are in flight may have to be sent again.
            None if self.is_recovering => (self.match_index, self.last_heard.after_us(grace_us)),
            None => return None,
        };
        (now < until).then_some(index)
    }

    /// Ends the recovery from a snapshot if the follower has all entries up to `commit`.
    pub(crate) fn review_recovery(&mut self, commit: Index) {
        if self.match_index >= commit {
            self.is_recovering = false;
        }
    }

    /// Selects a chunk and records it as sent. It also serves as the heartbeat, if one is due.
    pub(crate) fn next_chunk(&mut self, window: ChunkWindow, round: Round) -> Option<ChunkToSend> {
        self.heartbeat = None;
        let outgoing = self.snapshot.as_mut()?;
        Some(outgoing.next_chunk(window, round))
    }

    /// Switches the transfer to `newest` if the follower has answered no chunk of an older
    /// snapshot, and returns whether it did.
    pub(crate) fn switch_snapshot(&mut self, newest: &Arc<Snapshot>) -> bool {
        let Some(outgoing) = &mut self.snapshot else {
            return false;
        };
        if outgoing.is_answered || outgoing.snapshot.last == newest.last {
            return false;
        }

        *outgoing = OutgoingSnapshot::new(Arc::clone(newest), outgoing.last_heard);
        outgoing.paused = true;
        self.next_index = newest.last.index.next();
        true
    }

    /// Queues the follower for a snapshot slot, keeping its position if it is already queued. The
    /// leader checks again at the next heartbeat.
    pub(crate) fn queue_for_snapshot(&mut self, now: Time) {
        let since = self.queued_since.unwrap_or(now);
        self.reset(Mode::Probe);
        self.queued = true;
        self.queued_since = Some(since);
    }

    /// Returns the time at which the follower started waiting for a snapshot slot, if it is
    /// waiting.
    pub(crate) fn queued_since(&self) -> Option<Time> {
        self.queued_since
    }

    /// Returns the time of the last reply that shows that the follower can use a snapshot slot.
    /// During a transfer, that is a reply to a chunk: a follower whose disk is stuck still answers
    /// heartbeats.
    pub(crate) fn last_active(&self) -> Time {
        self.snapshot
            .as_ref()
            .map_or(self.last_heard, |outgoing| outgoing.last_heard)
    }

    /// Handles an acknowledgment of `received` bytes of the snapshot that ends at `last`, and
    /// returns whether it changed the transfer's state.
    ///
    /// `round` is the round that the reply echoes, and `current` is the leader's current round.
    pub(crate) fn on_snapshot_ack(
        &mut self,
        now: Time,
        last: Index,
        received: u64,
        round: Round,
        current: Round,
    ) -> bool {
        let Some(outgoing) = &mut self.snapshot else {
            return false;
        };

        // A reply about another snapshot shows only that the follower is answering chunks.
        outgoing.last_heard = now;
        if outgoing.snapshot.last.index != last {
            return false;
        }
        outgoing.on_ack(received, round, current)
    }
}

/// Catching up (dissertation 4.2.1).
impl Progress {
    /// Returns whether the follower has caught up, and has neither been silent nor missed its
    /// latest target for `timeout_us`.
    pub(crate) fn is_caught_up(&self, now: Time, timeout_us: u64) -> bool {
        let is_recent = |time: Time| now < time.after_us(timeout_us);
        let catch_up = &self.catch_up;
        let keeps_up = self.match_index >= catch_up.target || is_recent(catch_up.started);
        catch_up.done && keeps_up && is_recent(self.last_heard)
    }

    /// Gives a follower that has caught up its next target, `last`, or makes it start over.
    pub(crate) fn review_catch_up(&mut self, now: Time, last: Index, timeout_us: u64) {
        if !self.catch_up.done {
            return;
        }
        if !self.is_caught_up(now, timeout_us) {
            self.catch_up = CatchUp::start(last, now);
        } else if self.match_index >= self.catch_up.target {
            self.catch_up.target = last;
            self.catch_up.started = now;
        }
    }

    /// Ends the current catch-up round if it is complete, and returns whether the follower has just
    /// caught up.
    ///
    /// `last` is the leader's last index. A round that takes `timeout_us` or longer starts another,
    /// unless no entries remain.
    pub(crate) fn advance_catch_up(&mut self, now: Time, last: Index, timeout_us: u64) -> bool {
        let current = &mut self.catch_up;
        if current.done || self.match_index < current.target {
            return false;
        }

        // After a short round, too few entries remain for the new voter to stall commits for long
        // (dissertation 4.2.1).
        let took_us = now.0.saturating_sub(current.started.0);
        if took_us < timeout_us || self.match_index >= last {
            current.done = true;
            return true;
        }

        current.round = current.round.saturating_add(1);
        current.target = last;
        current.started = now;
        false
    }
}
