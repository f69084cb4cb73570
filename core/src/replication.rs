//! The leader's side of log replication (§5.3) and the commit rule (§5.4.2). The heartbeat timer
//! is here too, and with it `CheckQuorum` (dissertation 6.2).
//!
//! Proposals and replies only update state and flag that replication is due. Requests are built
//! when the application polls, so entries that were proposed together are sent in one batch. The
//! leader writes to its own disk in parallel with replication, and counts itself toward a quorum
//! only for entries that are durable.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::entry::{Command, Entry, Payload};
use crate::error::{ProposeError, ProposeRefusal};
use crate::message::Body;
use crate::note::{CommitReason, Note, Observer, StepDownReason};
use crate::progress::{Heartbeat, InFlightLimits, Mode, Progress, RejectionEffect};
use crate::role::RoleState;
use crate::rule::Rule;
use crate::server::Server;
use crate::snapshot_transfer::SnapshotQueue;
use crate::types::{Index, Position, Round, ServerId, Time};

/// Parameters for sending to one follower during a replication pass.
#[derive(Clone, Copy)]
struct SendContext {
    window: InFlightLimits,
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
    /// it has another term, the command was overwritten and will never take effect.
    ///
    /// # Errors
    ///
    /// Returns the command in a [`ProposeError`] if this server is not the leader, is transferring
    /// leadership, or would exceed a configured limit.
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
        let RoleState::Leader(leader) = &self.role else {
            let leader = self.leader();
            let follows = leader.is_some() && !self.config.rule_enabled(Rule::LeaderAppends);
            return (!follows).then_some(ProposeRefusal::NotLeader { leader });
        };
        let config = &self.config;
        let uncommitted = self.log.last().index.0.saturating_sub(self.commit.0);
        let bytes = leader.uncommitted_bytes;
        if let Some(transfer) = leader.transfer {
            let target = transfer.target;
            Some(ProposeRefusal::TransferUnderWay { target })
        } else if size_bytes > config.max_command_bytes {
            Some(ProposeRefusal::TooLarge { size_bytes })
        } else if uncommitted >= config.max_uncommitted_entries {
            Some(ProposeRefusal::TooManyUncommitted)
        } else if bytes > 0 && bytes.saturating_add(size_bytes) > config.max_uncommitted_bytes {
            Some(ProposeRefusal::TooManyUncommittedBytes)
        } else if self.log.len() >= config.max_log_entries {
            Some(ProposeRefusal::LogFull)
        } else {
            None
        }
    }

    /// Appends a new entry in the current term and returns its position.
    pub(crate) fn append_as_leader(&mut self, payload: Payload<C>) -> Position {
        let may = self.is_leader() || !self.config.rule_enabled(Rule::LeaderAppends);
        debug_assert!(may, "only leaders create entries");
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
        if let Some(configuration) = configuration {
            self.configuration_appended(position.index, &configuration);
            // The new configuration may have a smaller quorum, which can commit pending entries.
            self.advance_commit();
        }
        position
    }

    /// Schedules a heartbeat to every follower and restarts the heartbeat timer (§5.2).
    pub(crate) fn send_heartbeats(&mut self) {
        self.begin_round(Heartbeat::Periodic);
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

    /// Makes each follower that has fallen behind catch up again before it can be promoted.
    fn review_catch_up(&mut self) {
        let last = self.log.last().index;
        if let RoleState::Leader(leader) = &mut self.role {
            for follower in &mut leader.followers {
                follower.review_catch_up(self.now, last, self.config.election_timeout_max_us);
            }
        }
    }

    /// Sends each follower as much as flow control allows.
    pub(crate) fn replicate(&mut self) {
        self.replication_due = false;
        let window = InFlightLimits::of(&self.config);
        let last = self.log.last().index;
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let round = leader.round;
        // Move the followers out temporarily, because building messages borrows all of `self`.
        let mut taken = core::mem::take(&mut leader.followers);
        let mut sent = false;
        let mut queue = self.snapshot_queue(&taken);
        for follower in &mut taken {
            let context = SendContext {
                window,
                round,
                snapshot_slots_taken: queue.slots_taken(follower.id()),
            };
            let was = follower.mode();
            // Terminates because each message clears the pending heartbeat or uses up part of the
            // window.
            while follower.wants_message(last, window) {
                sent = true;
                self.send_to(follower, context);
            }
            if was != Mode::Snapshot && follower.mode() == Mode::Snapshot {
                queue.begin(follower.id());
            }
        }
        if let RoleState::Leader(leader) = &mut self.role {
            leader.followers = taken;
            leader.round_in_use |= sent;
        }
    }

    /// Builds the snapshot queue. Unresponsive followers are left out, so that they cannot hold a
    /// slot.
    fn snapshot_queue(&self, followers: &[Progress]) -> SnapshotQueue {
        let timeout_us = self.config.election_timeout_max_us;
        let behind = followers.iter().filter(|f| f.mode() != Mode::Replicate);
        SnapshotQueue::of(behind.filter(|f| f.last_active().after_us(timeout_us) > self.now))
    }

    fn send_to(&mut self, follower: &mut Progress, context: SendContext) {
        let before = follower.previous_index();
        match (follower.mode(), self.log.term_at(before)) {
            (Mode::Regressed, _) => self.send_bare_heartbeat(follower, context.round),
            (Mode::Snapshot, _) | (_, None) => {
                self.send_snapshot(follower, context.round, context.snapshot_slots_taken);
            }
            (_, Some(term)) => {
                let previous = Position {
                    term,
                    index: before,
                };
                self.send_append(follower, previous, context);
            }
        }
    }

    fn send_append(&mut self, follower: &mut Progress, previous: Position, context: SendContext) {
        let last = self.log.last().index;
        let (entries, bytes) = if follower.can_send_data(last, context.window) {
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
        let position = leader.followers.iter().position(|f| f.id() == from)?;
        let follower = leader.followers.get_mut(position)?;
        if round < follower.first_round() {
            return None;
        }
        if follower.on_reply(now, round) {
            self.confirm_round();
        }
        match &mut self.role {
            RoleState::Leader(leader) => leader.followers.get_mut(position),
            _ => None,
        }
    }

    pub(crate) fn on_accepted(&mut self, from: ServerId, match_index: Index, round: Round) {
        let last = self.log.last().index;
        let answered = self.config.rule_enabled(Rule::MatchAcknowledged);
        let Some(follower) = self.record_reply(from, round) else {
            return;
        };
        let sent = follower.next_index().previous();
        let known = if answered {
            match_index
        } else {
            sent.max(match_index)
        };
        // If a disabled rule lets stale acknowledgments count, they may refer to truncated
        // entries.
        self.update_match_index(from, known.min(last));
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
        let (now, last) = (self.now, self.log.last().index);
        let timeout_us = self.config.election_timeout_min_us;
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let current = leader.round;
        let Some(follower) = leader.followers.iter_mut().find(|f| f.id() == from) else {
            return;
        };
        let advanced = follower.on_accepted(match_index, current);
        let caught_up = follower.advance_catch_up(now, last, timeout_us);
        let rounds = follower.catch_up().round;
        let transfers = leader.transfer.is_some();
        let window = InFlightLimits::of(&self.config);
        self.replication_due |= follower.wants_message(last, window);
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
        if transfers {
            self.advance_transfer();
        }
    }

    #[inline(never)]
    pub(crate) fn on_rejected(
        &mut self,
        from: ServerId,
        probed: Index,
        hint: Position,
        round: Round,
    ) {
        // The logs cannot match above this index, because one of them has a higher term there than
        // the other can have.
        let agreement = if hint.index < self.log.base().index {
            hint.index
        } else {
            self.log.last_at_most(hint.index, hint.term).index
        };
        let current = self.round();
        let moves = self.config.rule_enabled(Rule::NextMovesBack);
        let in_order = self.config.rule_enabled(Rule::IgnoreOldRefusals);
        let Some(follower) = self.record_reply(from, round) else {
            return;
        };
        if follower.contradicts(probed, round) {
            let match_index = follower.match_index();
            follower.regress();
            return self.note(Note::FollowerRegressed {
                follower: from,
                match_index,
                hint,
            });
        }
        if !moves {
            return;
        }
        if !in_order {
            follower.rewind(probed.min(agreement.next()));
        }
        let next_before = follower.next_index();
        let effect = follower.on_rejected(probed, agreement, (round, current));
        let next_index = follower.next_index();
        if next_index < next_before {
            self.note(Note::NextMovedBack {
                follower: from,
                next_index,
            });
        }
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

    /// Advances the commit index to the highest entry that a quorum has persisted, provided that
    /// the entry is from the current term (§5.3, §5.4.2).
    pub(crate) fn advance_commit(&mut self) {
        let RoleState::Leader(leader) = &self.role else {
            return;
        };
        let own = if self.config.rule_enabled(Rule::CountOwnWrites) {
            self.durability.stable()
        } else {
            self.log.last().index
        };
        let me = self.config.id;
        let followers = &leader.followers;
        let configuration = &self.configurations.latest().1;
        let ablated = (!self.config.rule_enabled(Rule::CommitMajority))
            .then(|| configuration.with_smaller_commit_quorum());
        let configuration = ablated.as_ref().unwrap_or(configuration);
        // Fast path: usually too few servers are past the commit index to form a quorum.
        let ahead = followers.iter().filter(|f| f.match_index() > self.commit);
        let ahead = ahead.count().saturating_add(usize::from(own > self.commit));
        if ahead < configuration.min_commit_quorum() {
            return;
        }
        let index = configuration.quorum_index(|id| {
            if id == me {
                return own;
            }
            let follower = followers.iter().find(|follower| follower.id() == id);
            follower.map_or(Index::ZERO, Progress::match_index)
        });
        // A match index can exceed the log only if a rule is disabled.
        let index = index.min(self.log.last().index);
        if index <= self.commit {
            return;
        }
        if index < leader.first_index && self.config.rule_enabled(Rule::CommitOwnTerm) {
            let term = self.log.term_at(index).unwrap_or_default();
            if index > leader.withheld_index {
                self.note(Note::CommitWithheld { index, term });
            }
            if let RoleState::Leader(leader) = &mut self.role {
                leader.withheld_index = index;
            }
            return;
        }
        self.release_uncommitted_bytes(index);
        self.commit = index;
        let reason = CommitReason::Majority;
        self.note(Note::CommitAdvanced { index, reason });
        self.check_configuration_committed();
    }

    fn release_uncommitted_bytes(&mut self, index: Index) {
        // If the whole log is committed, reset the count instead of summing entry sizes.
        let bytes = if index == self.log.last().index {
            u64::MAX
        } else {
            let committed = self.log.range(self.commit.next(), index);
            committed.fold(0_u64, |sum, entry| sum.saturating_add(entry.size_bytes()))
        };
        if let RoleState::Leader(leader) = &mut self.role {
            leader.uncommitted_bytes = leader.uncommitted_bytes.saturating_sub(bytes);
        }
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
        let lost = leader
            .followers
            .iter_mut()
            .find(|f| f.id() == id && f.mode() == crate::Mode::Regressed);
        let found = lost.is_some();
        if let Some(follower) = lost {
            follower.readmit(last, round);
            self.replication_due = true;
        }
        found
    }
}
