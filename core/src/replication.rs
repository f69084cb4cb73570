//! The leader's side of log replication (§5.3), and the commit rule (§5.4.2).
//!
//! A command may take effect only once no failure can undo it. The leader achieves this by storing
//! the command on a quorum, normally a majority. Every later election then involves a server that
//! has the entry, and that server refuses a candidate whose log is behind its own (§5.4.1).
//!
//! # The life of an entry
//!
//! 1. [`Server::propose`] appends the command to the leader's log.
//! 2. The leader sends the entry to each follower in AppendEntries. It writes to its own disk in
//!    parallel (dissertation 10.2.1).
//! 3. Acknowledgments raise each follower's *match index*. A rejection makes the leader retry
//!    from an earlier entry.
//! 4. Once a quorum has persisted the entry, the leader advances its *commit index*. The followers
//!    learn the new commit index from later requests.
//!
//! For example, if five servers have persisted the log up to indexes 7, 7, 5, 4 and 2, then index 5
//! is the highest that a majority has.
//!
//! # Entries from earlier terms
//!
//! Counting replicas is not enough for an entry that the leader inherited (§5.4.2, Figure 8). Here
//! S1 leads term 4 and has replicated entry 2 to a majority. Each entry is shown as its term:
//!
//! ```text
//! index   1  2  3
//! S1      1  2  4
//! S2      1  2
//! S3      1  2
//! S4      1
//! S5      1  3
//! ```
//!
//! If S1 crashes now, S5 can still win, because its last term is later than those of S2, S3 and S4.
//! It would then overwrite entry 2. Once a majority has entry 3, however, S5 cannot win. A leader
//! therefore commits by counting only entries from its own term, and all earlier entries are
//! committed along with them.
//!
//! # Batching and heartbeats
//!
//! Proposals and replies normally just update state and flag that replication is due. Requests are
//! then built when the application polls, so entries that were proposed together are sent in one
//! batch (dissertation 10.2.2). [`Progress`] decides how much each follower may be sent.
//!
//! Even an idle leader sends AppendEntries regularly, as a heartbeat that prevents elections
//! (§5.2). With CheckQuorum, it steps down if no quorum replies (dissertation 6.2).

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::entry::{Command, Entry, Payload};
use crate::error::{ProposeError, ProposeRefusal};
use crate::message::Body;
use crate::note::{CommitReason, Note, Observer, StepDownReason};
use crate::progress::{Heartbeat, InFlightLimits, Mode, Progress, RejectionEffect};
use crate::role::{Leader, RoleState};
use crate::rule::Rule;
use crate::server::Server;
use crate::snapshot_transfer::SnapshotQueue;
use crate::types::{Index, Position, Round, ServerId, Time};

/// Parameters for sending to one follower during a replication pass.
#[derive(Clone, Copy)]
struct SendContext {
    limits: InFlightLimits,
    round: Round,
    /// Number of snapshot slots that are in use or reserved for another follower.
    snapshot_slots_taken: u32,
}

/// Sending requests.
impl<C: Command, O: Observer> Server<C, O> {
    /// Proposes a command for replication and returns the position of its log entry.
    ///
    /// The command is not committed yet. Wait for [`Output::Apply`](crate::Output::Apply) to cover
    /// the returned index. If the entry there has the returned term, the command has succeeded. If
    /// it has another term, the command was overwritten and will never take effect. If a restored
    /// snapshot covers the index instead, this server cannot tell the outcome.
    ///
    /// # Errors
    ///
    /// Returns the command in a [`ProposeError`] if this server is not the leader, is transferring
    /// leadership, or would exceed a configured limit. Its [`ProposeRefusal`] says which. The log
    /// is then unchanged, so it is safe to propose the command again.
    ///
    /// # Examples
    ///
    /// ```
    /// use raftworks_core::{Config, Configuration, Output, ProposalStatus, Saved};
    /// use raftworks_core::{Server, ServerId, Time};
    ///
    /// // Handles outputs, treating every write as instantly durable.
    /// fn drive(server: &mut Server<Vec<u8>>) {
    ///     while let Some(output) = server.poll() {
    ///         if let Output::Write(write) = output {
    ///             server.written(Time(0), write.id).unwrap();
    ///         }
    ///     }
    /// }
    ///
    /// let voters = Configuration::new(vec![ServerId(1)])?;
    /// let mut server: Server<Vec<u8>> =
    ///     Server::new(Config::new(ServerId(1)), voters, Saved::default(), 1, Time(0))?;
    /// server.campaign(Time(0));
    /// drive(&mut server);
    ///
    /// let position = server.propose(Time(0), b"x=7".to_vec())?;
    /// assert_eq!(server.proposal_status(position), ProposalStatus::Pending);
    /// drive(&mut server);
    /// assert_eq!(server.proposal_status(position), ProposalStatus::Committed);
    /// # Ok::<(), Box<dyn core::error::Error>>(())
    /// ```
    pub fn propose(&mut self, now: Time, command: C) -> Result<Position, ProposeError<C>> {
        self.set_now(now);
        let size_bytes = command.size_bytes();
        match self.propose_refusal(size_bytes) {
            Some(reason) => Err(ProposeError { reason, command }),
            None => Ok(self.append_as_leader(Payload::Command(command))),
        }
    }

    fn propose_refusal(&self, size_bytes: u64) -> Option<ProposeRefusal> {
        // Only the leader creates entries (§5.3). The refusal redirects the client to it (§8).
        let RoleState::Leader(leader) = &self.role else {
            let leader = self.leader();
            // If the rule is disabled, a follower that knows a leader appends the command itself.
            if leader.is_some() && !self.config.rule_enabled(Rule::LeaderAppends) {
                return None;
            }
            return Some(ProposeRefusal::NotLeader { leader });
        };

        // New entries would keep the target of a transfer from catching up (dissertation 3.10).
        if let Some(transfer) = leader.transfer {
            let target = transfer.target;
            return Some(ProposeRefusal::TransferUnderWay { target });
        }

        let config = &self.config;
        let uncommitted = self.log.last().index.0.saturating_sub(self.commit.0);
        let bytes = leader.uncommitted_bytes;
        if size_bytes > config.max_command_bytes {
            Some(ProposeRefusal::TooLarge { size_bytes })
        } else if uncommitted >= config.max_uncommitted_entries {
            Some(ProposeRefusal::TooManyUncommitted)
        } else if bytes > 0 && bytes.saturating_add(size_bytes) > config.max_uncommitted_bytes {
            // The limit is waived at zero bytes, or a large command could never be proposed.
            Some(ProposeRefusal::TooManyUncommittedBytes)
        } else if self.log.len() >= config.max_log_entries {
            Some(ProposeRefusal::LogFull)
        } else {
            None
        }
    }

    /// Appends a new entry in the current term and returns its position.
    pub(crate) fn append_as_leader(&mut self, payload: Payload<C>) -> Position {
        let may_append = self.is_leader() || !self.config.rule_enabled(Rule::LeaderAppends);
        debug_assert!(may_append, "only leaders create entries");

        let configuration = match &payload {
            Payload::Configuration(configuration) => Some(Arc::clone(configuration)),
            _ => None,
        };
        let entry = Entry {
            index: self.log.last().index.next(),
            term: self.hard_state.term,
            payload,
        };
        let position = entry.position();

        if let RoleState::Leader(leader) = &mut self.role {
            leader.uncommitted_bytes = leader.uncommitted_bytes.saturating_add(entry.size_bytes());
        }
        self.log.push(entry);
        self.durability.log_changed(position.index);
        self.replication_due = true;
        self.note(Note::EntriesAppended {
            first: position.index,
            last: position.index,
        });

        // A configuration takes effect as soon as it is appended, not when it is committed (§6).
        if let Some(configuration) = configuration {
            self.configuration_appended(position.index, &configuration);
            // The new configuration may have a smaller quorum, which can commit pending entries.
            self.advance_commit();
        }

        self.trim_full_log();
        position
    }

    /// Schedules a heartbeat to every follower and restarts the heartbeat timer (§5.2).
    pub(crate) fn send_heartbeats(&mut self) {
        self.begin_round(Heartbeat::Periodic);
        // A sole voter is its own quorum, so it can confirm the round without any reply.
        self.confirm_round();
        self.deadline = self.now.after_us(self.config.heartbeat_interval_us);
    }

    /// Sends heartbeats, unless the leader must step down because it has lost contact with a quorum
    /// (dissertation 6.2).
    pub(crate) fn heartbeat_timed_out(&mut self) {
        let timeout_us = self.config.election_timeout_max_us;
        if self.config.check_quorum && self.last_quorum_contact().after_us(timeout_us) <= self.now {
            self.become_follower(None, StepDownReason::NoQuorum);
        } else {
            self.review_catch_up();
            self.send_heartbeats();
        }
    }

    /// Makes each follower that has fallen behind catch up again before it can be promoted, and
    /// notices those that have recovered from a snapshot.
    fn review_catch_up(&mut self) {
        let last = self.log.last().index;
        if let RoleState::Leader(leader) = &mut self.role {
            for follower in &mut leader.followers {
                follower.review_catch_up(self.now, last, self.config.election_timeout_max_us);
                follower.review_recovery(self.commit);
            }
        }
    }

    /// Sends each follower as much as flow control allows.
    pub(crate) fn replicate(&mut self) {
        self.replication_due = false;
        let limits = InFlightLimits::of(&self.config);
        let last = self.log.last().index;
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let round = leader.round;

        // Move the followers out temporarily, because building messages borrows all of `self`.
        // Until they are put back, `leader.followers` is empty and must not be consulted.
        let mut followers = core::mem::take(&mut leader.followers);
        let mut sent = false;
        let mut queue = self.snapshot_queue(&followers);
        for follower in &mut followers {
            let context = SendContext {
                limits,
                round,
                snapshot_slots_taken: queue.slots_taken(follower.id()),
            };
            let old_mode = follower.mode();

            // Terminates because each message clears the pending heartbeat or uses up part of the
            // window.
            while follower.wants_message(last, limits) {
                sent = true;
                self.send_to(follower, context);
            }

            if old_mode != Mode::Snapshot && follower.mode() == Mode::Snapshot {
                queue.begin(follower.id());
            }
        }

        if let RoleState::Leader(leader) = &mut self.role {
            leader.followers = followers;
            // A later read cannot rely on messages that were sent before it (dissertation 6.4).
            leader.round_in_use |= sent;
        }
    }

    /// Builds the snapshot queue. Unresponsive followers are left out, so that they cannot hold a
    /// slot.
    fn snapshot_queue(&self, followers: &[Progress]) -> SnapshotQueue {
        let timeout_us = self.config.election_timeout_max_us;
        let is_active =
            |follower: &&Progress| follower.last_active().after_us(timeout_us) > self.now;
        let behind = followers
            .iter()
            .filter(|follower| follower.mode() != Mode::Replicate);
        SnapshotQueue::of(behind.filter(is_active))
    }

    fn send_to(&mut self, follower: &mut Progress, context: SendContext) {
        let index = follower.previous_index();
        match (follower.mode(), self.log.term_at(index)) {
            (Mode::Regressed, _) => self.send_bare_heartbeat(follower, context.round),
            // The follower needs entries that we have compacted, so only a snapshot can help (§7).
            (Mode::Snapshot, _) | (_, None) => {
                self.send_snapshot(follower, context.round, context.snapshot_slots_taken);
            }
            (_, Some(term)) => self.send_append(follower, Position { term, index }, context),
        }
    }

    /// Sends AppendEntries (§5.3). It has no entries if there are none to send or flow control
    /// forbids them.
    fn send_append(&mut self, follower: &mut Progress, previous: Position, context: SendContext) {
        let last = self.log.last().index;
        let (entries, bytes) = if follower.can_send_data(last, context.limits) {
            self.entries_from(follower.next_index())
        } else {
            (Vec::new(), 0)
        };

        let end = entries.last().map_or(previous.index, |entry| entry.index);
        follower.on_sent(end, (!entries.is_empty()).then_some(bytes), context.round);

        let body = Body::AppendEntries {
            previous,
            entries,
            commit: self.commit,
            round: context.round,
        };
        self.send(follower.id(), body);
    }

    /// Sends a heartbeat that passes any consistency check, by using index 0 as the previous entry.
    pub(crate) fn send_bare_heartbeat(&mut self, follower: &mut Progress, round: Round) {
        let previous = Position::default();
        follower.on_sent(previous.index, None, round);
        let body = Body::AppendEntries {
            previous,
            entries: Vec::new(),
            commit: Index::ZERO,
            round,
        };
        self.send(follower.id(), body);
    }

    /// Returns a batch of entries starting at `first`, and the size of their commands. The batch
    /// respects the message limits, but an oversized first entry is still included.
    fn entries_from(&self, first: Index) -> (Vec<Entry<C>>, u64) {
        let available = self.log.last().index.next().0.saturating_sub(first.0);
        let count = available.min(self.config.max_entries_per_message);

        let mut entries = Vec::with_capacity(count as usize);
        let mut bytes = 0_u64;
        for entry in self.log.range(first, first.plus(count).previous()) {
            let with_this = bytes.saturating_add(entry.size_bytes());
            if with_this > self.config.max_bytes_per_message && !entries.is_empty() {
                break;
            }
            bytes = with_this;
            entries.push(entry.clone());
        }
        (entries, bytes)
    }
}

/// Handling replies.
impl<C: Command, O: Observer> Server<C, O> {
    /// Records that a follower still accepted this leader in `round`, and returns its progress.
    /// Returns `None` for an unknown sender, for a reply from before the sender was added, or if
    /// this server is not the leader.
    pub(crate) fn record_reply(&mut self, from: ServerId, round: Round) -> Option<&mut Progress> {
        let now = self.now;
        let RoleState::Leader(leader) = &mut self.role else {
            return None;
        };

        // Only a faulty follower can acknowledge a round that has not started.
        let round = round.min(leader.round);
        let position = leader
            .followers
            .iter()
            .position(|follower| follower.id() == from)?;
        let follower = leader.followers.get_mut(position)?;
        if round < follower.first_round() {
            return None;
        }

        // Once a quorum has acknowledged the current round, further replies confirm nothing new.
        let round_advanced = follower.on_reply(now, round);
        if round_advanced && leader.confirmed_round < leader.round {
            self.confirm_round();
        }

        // `confirm_round` borrows all of `self`, so the follower must be borrowed again.
        match &mut self.role {
            RoleState::Leader(leader) => leader.followers.get_mut(position),
            _ => None,
        }
    }

    pub(crate) fn on_accepted(&mut self, from: ServerId, match_index: Index, round: Round) {
        let last = self.log.last().index;
        let only_acknowledged = self.config.rule_enabled(Rule::MatchAcknowledged);
        let is_transferring = self.transfer_target().is_some();
        let Some(follower) = self.record_reply(from, round) else {
            return;
        };

        // An idle follower has nothing new to acknowledge, but any reply can advance a transfer.
        if follower.is_idle(last) && !is_transferring {
            return;
        }

        // Entries that we have sent since the acknowledged request may yet be lost, so they do not
        // count (Figure 2).
        let sent = follower.next_index().previous();
        let matched = if only_acknowledged {
            match_index
        } else {
            sent.max(match_index)
        };

        // If a disabled rule lets stale acknowledgments count, they may refer to truncated
        // entries.
        self.update_match_index(from, matched.min(last));
    }

    /// Returns the leader's current round, or zero if this server is not the leader.
    pub(crate) fn round(&self) -> Round {
        match &self.role {
            RoleState::Leader(leader) => leader.round,
            _ => Round(0),
        }
    }

    /// Records that a follower has persisted the log up to `match_index`, and advances the commit
    /// index and any leadership transfer.
    pub(crate) fn update_match_index(&mut self, from: ServerId, match_index: Index) {
        let now = self.now;
        let last = self.log.last().index;
        let timeout_us = self.config.election_timeout_min_us;
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let current = leader.round;
        let Some(follower) = leader
            .followers
            .iter_mut()
            .find(|follower| follower.id() == from)
        else {
            return;
        };

        let advanced = follower.on_accepted(match_index, current);
        let caught_up = follower.advance_catch_up(now, last, timeout_us);
        let rounds = follower.catch_up().round;
        let is_transferring = leader.transfer.is_some();

        // The acknowledgment may have made room for more requests.
        let limits = InFlightLimits::of(&self.config);
        self.replication_due |= follower.wants_message(last, limits);

        if caught_up && !self.configuration().is_voter(from) {
            self.note(Note::CaughtUp {
                follower: from,
                rounds,
            });
        }
        if advanced {
            self.note(Note::MatchAdvanced {
                follower: from,
                match_index,
            });
            if match_index > self.commit {
                self.advance_commit();
            }
        }

        // The target of a transfer may now have the whole log (dissertation 3.10).
        if is_transferring {
            self.advance_transfer();
        }
    }

    /// Handles a failed consistency check at index `probed`, by retrying further back (§5.3).
    ///
    /// `hint` is the last position in the follower's log that could still match ours.
    #[inline(never)]
    pub(crate) fn on_rejected(
        &mut self,
        from: ServerId,
        probed: Index,
        hint: Position,
        round: Round,
    ) {
        let agreement = self.last_possible_match(hint);
        let current = self.round();
        let moves_back = self.config.rule_enabled(Rule::NextMovesBack);
        let ignores_stale = self.config.rule_enabled(Rule::IgnoreOldRefusals);
        let Some(follower) = self.record_reply(from, round) else {
            return;
        };

        // Raft assumes that acknowledged entries are never lost. A follower that has lost some can
        // no longer be trusted to keep the entries that we commit.
        if follower.contradicts(probed, round) {
            let match_index = follower.match_index();
            follower.regress();
            return self.note(Note::FollowerRegressed {
                follower: from,
                match_index,
                hint,
            });
        }

        // Neither of these two branches is taken unless a rule is disabled.
        if !moves_back {
            return;
        }
        if !ignores_stale {
            follower.rewind(probed.min(agreement.next()));
        }

        let next_before = follower.next_index();
        let effect = follower.on_rejected(probed, agreement, round, current);
        let next_index = follower.next_index();
        if next_index < next_before {
            self.note(Note::NextMovedBack {
                follower: from,
                next_index,
            });
        }

        // A new round tells replies to the abandoned requests from replies to their replacements.
        if effect == RejectionEffect::PipelineReset
            && let RoleState::Leader(leader) = &mut self.role
        {
            leader.increment_round();
        }
        self.replication_due = true;

        if !self.config.rule_enabled(Rule::RefusalIsNoMatch) {
            self.update_match_index(from, hint.index.min(self.log.last().index));
        }
    }

    fn last_possible_match(&self, hint: Position) -> Index {
        // We have compacted the hinted index, so we have no terms to compare.
        if hint.index < self.log.base().index {
            return hint.index;
        }

        // The follower's terms up to the hint are at most `hint.term`, which rules out our entries
        // with a higher term.
        self.log.last_at_most(hint.index, hint.term).index
    }

    /// Lets a follower that lost acknowledged entries count toward commits again.
    ///
    /// **This can violate safety.** Use it only if you are sure that the lost state, including
    /// votes, no longer matters. The safe alternative is to remove the server and add it back under
    /// a new ID.
    ///
    /// Returns `false` if this server is not the leader or the follower is not in
    /// [`Mode::Regressed`].
    pub fn readmit(&mut self, id: ServerId) -> bool {
        let last = self.log.last().index;
        let RoleState::Leader(leader) = &mut self.role else {
            return false;
        };
        let round = leader.round;
        let Some(follower) = leader
            .followers
            .iter_mut()
            .find(|follower| follower.id() == id && follower.mode() == Mode::Regressed)
        else {
            return false;
        };

        follower.readmit(last, round);
        self.replication_due = true;
        true
    }
}

/// Committing entries.
impl<C: Command, O: Observer> Server<C, O> {
    /// Advances the commit index to the highest entry that a quorum has persisted, provided that
    /// the entry is from the current term (§5.3, §5.4.2).
    pub(crate) fn advance_commit(&mut self) {
        let RoleState::Leader(leader) = &self.role else {
            return;
        };
        let Some(index) = self.uncommitted_quorum_index(leader) else {
            return;
        };

        // A later leader could still overwrite an entry from an earlier term, even though a quorum
        // has it (§5.4.2, Figure 8).
        if index < leader.first_index && self.config.rule_enabled(Rule::CommitOwnTerm) {
            return self.note_commit_withheld(index);
        }

        self.commit_up_to(index);
    }

    #[inline]
    fn uncommitted_quorum_index(&self, leader: &Leader) -> Option<Index> {
        // The leader writes in parallel with its followers, so it too counts only for the entries
        // that it has persisted (dissertation 10.2.1).
        let own = if self.config.rule_enabled(Rule::CountOwnWrites) {
            self.durability.stable()
        } else {
            self.log.last().index
        };
        let me = self.config.id;
        let (_, configuration) = self.configurations.latest();
        // If the rule is disabled, one server fewer counts as a quorum.
        let ablated = (!self.config.rule_enabled(Rule::CommitMajority))
            .then(|| configuration.with_smaller_commit_quorum());
        let configuration = ablated.as_ref().unwrap_or(configuration);

        // Fast path: usually too few servers are past the commit index to form a quorum.
        let servers_ahead = leader
            .followers
            .iter()
            .filter(|follower| follower.match_index() > self.commit)
            .count()
            .saturating_add(usize::from(own > self.commit));
        if servers_ahead < configuration.min_commit_quorum() {
            return None;
        }

        let quorum_index = configuration.quorum_index(|id| {
            if id == me {
                return own;
            }
            leader
                .follower(id)
                .map_or(Index::ZERO, Progress::match_index)
        });
        // A match index can exceed the log only if a rule is disabled.
        let index = quorum_index.min(self.log.last().index);
        (index > self.commit).then_some(index)
    }

    /// Commits the entries up to `index`, which then stop counting toward `max_uncommitted_bytes`.
    fn commit_up_to(&mut self, index: Index) {
        if let RoleState::Leader(leader) = &mut self.role {
            // If the whole log is committed, there is no need to sum the entries' sizes.
            let bytes = if index == self.log.last().index {
                leader.uncommitted_bytes
            } else {
                self.log.command_bytes(self.commit.next(), index)
            };
            leader.uncommitted_bytes = leader.uncommitted_bytes.saturating_sub(bytes);
        }

        self.commit = index;
        let reason = CommitReason::Majority;
        self.note(Note::CommitAdvanced { index, reason });
        self.check_configuration_committed();
    }

    fn note_commit_withheld(&mut self, index: Index) {
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let reported = core::mem::replace(&mut leader.withheld_index, index);
        if index > reported {
            // `index` is uncommitted and not past the end of the log, so it has a term.
            let term = self.log.term_at(index).unwrap_or_default();
            self.note(Note::CommitWithheld { index, term });
        }
    }
}
