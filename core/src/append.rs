//! The follower's side of log replication (§5.3).
//!
//! A follower's log can lack entries, or end in entries from a deposed leader that were never
//! committed (Figure 7). The leader repairs both cases with the same request, AppendEntries, and
//! without comparing whole logs.
//!
//! Each request names the index and term of the entry that precedes its own entries. The follower
//! accepts the request only if it has that entry. A leader creates at most one entry per index in
//! its term, and every earlier request passed the same *consistency check*. By induction, two logs
//! that share an entry are identical up to it (Log Matching).
//!
//! # Handling AppendEntries
//!
//! The steps are those of the receiver in Figure 2:
//!
//! 1. Reject a request from an earlier term.
//! 2. Reject a request whose previous entry is not in the log. The leader retries further back.
//! 3. If an entry conflicts with a new one, delete it and all entries after it.
//! 4. Append the entries that are not in the log yet.
//! 5. Advance the commit index to the leader's, but not beyond the request's last entry.
//!
//! A request *verifies* the log only up to its own last entry. Any later entries may be left over
//! from another leader, so the follower neither commits nor acknowledges them.
//!
//! # Example
//!
//! Each entry is shown as its term:
//!
//! ```text
//! index      1  2  3  4  5  6
//! leader     1  1  3  3  4
//! follower   1  1  2  2  2  2
//! ```
//!
//! The leader sends entry 5, naming index 4 and term 3 as the previous entry. The follower has term
//! 2 there, so it rejects the request. In Figure 2, the leader would back up by one entry. Here the
//! rejection reports term 2, which rules out both of the leader's entries from term 3. The leader
//! retries with entries 3 to 5, naming index 2 and term 1. That matches, so the follower deletes
//! its entries 3 to 6 and appends the leader's. Once they are durable, it acknowledges index 5.
//!
//! # Invalid messages
//!
//! The paper assumes that servers fail only by stopping. As a defense against bugs and damaged
//! disks, this module also rejects messages that no correct server could have sent.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::entry::{Command, Entry};
use crate::message::{Body, Message, ReceiveError};
use crate::note::{AppendRefusal, CommitReason, Note, Observer, StepDownReason, TimerReason};
use crate::rule::Rule;
use crate::server::Server;
use crate::types::{Index, Position, Round, ServerId, Term};

/// Validating messages.
impl<C: Command, O: Observer> Server<C, O> {
    /// Rejects messages that no correct server could have sent. Runs before any state changes.
    pub(crate) fn check_message(&self, message: &Message<C>) -> Result<(), ReceiveError> {
        let Message { from, term, .. } = *message;
        let from_leader = message.body.is_from_leader();

        // A candidate increments its term first, so term 0 has no candidate or leader (§5.2).
        if term == Term(0) && (from_leader || matches!(message.body, Body::RequestVote { .. })) {
            return Err(ReceiveError::ImpossibleTerm { term });
        }

        // A term has at most one leader (Election Safety, §5.2).
        let same_term = term == self.hard_state.term;
        if self.config.raft_guarantees_hold()
            && from_leader
            && same_term
            && self.leader().is_some_and(|leader| leader != from)
        {
            return Err(ReceiveError::SecondLeader { from });
        }

        match &message.body {
            Body::AppendEntries {
                previous, entries, ..
            } => self.check_entries(term, *previous, entries),
            Body::InstallSnapshot {
                snapshot,
                offset,
                data,
                done,
                ..
            } => self.check_chunk(term, snapshot, *offset, data.len() as u64, *done),
            Body::AppendEntriesAccepted { match_index, .. } if same_term && self.is_leader() => {
                self.check_match_index(*match_index)
            }
            Body::InstallSnapshotReply {
                last,
                installed: true,
                ..
            } if same_term && self.is_leader() => self.check_match_index(last.index),
            _ => Ok(()),
        }
    }

    /// Rejects an acknowledgment of entries that this leader cannot have sent. Its log never
    /// shrinks during its term (Leader Append-Only, §5.3).
    fn check_match_index(&self, match_index: Index) -> Result<(), ReceiveError> {
        if match_index > self.log.last().index {
            return Err(ReceiveError::MatchBeyondLog { match_index });
        }
        Ok(())
    }

    /// Rejects entries that are malformed or would overwrite committed ones. A correct leader has
    /// every committed entry (Leader Completeness, §5.4).
    fn check_entries(
        &self,
        term: Term,
        previous: Position,
        entries: &[Entry<C>],
    ) -> Result<(), ReceiveError> {
        let last = check_sequence(term, previous, entries)?;

        // Entries after the commit index cannot conflict with committed entries. A deposed leader's
        // entries can, but its request will be rejected for its term.
        if previous.index >= self.commit || term < self.hard_state.term {
            return Ok(());
        }

        // We have compacted all of these indexes, so there are no entries to compare one by one.
        if last.index < self.log.base().index {
            return self.check_committed_position(last);
        }

        let is_new = |entry: &&Entry<C>| !self.log.contains(entry.position());
        let Some(first) = entries.iter().find(is_new) else {
            return Ok(());
        };

        // A request whose `previous` entry we lack fails the consistency check, so it overwrites
        // nothing.
        if first.index > self.commit || !self.log.contains(previous) {
            return Ok(());
        }

        // If a rule has been disabled, committed entries may be overwritten unless they are already
        // compacted.
        if !self.config.raft_guarantees_hold() && first.index > self.log.base().index {
            return Ok(());
        }
        Err(ReceiveError::ConflictsWithCommitted { at: first.index })
    }

    /// Rejects a position in the current leader's log that contradicts a committed entry. That can
    /// happen after a forced reconfiguration, and acknowledging it would let the logs diverge.
    pub(crate) fn check_committed_position(&self, position: Position) -> Result<(), ReceiveError> {
        if position.index > self.commit || !self.config.raft_guarantees_hold() {
            return Ok(());
        }

        // Terms never decrease along a log, so the base bounds those of the compacted entries.
        let matches = match self.log.term_at(position.index) {
            Some(term) => term == position.term,
            None => position.term <= self.log.base().term,
        };
        if matches {
            Ok(())
        } else {
            Err(ReceiveError::ConflictsWithCommitted { at: position.index })
        }
    }
}

/// Handling AppendEntries.
impl<C: Command, O: Observer> Server<C, O> {
    /// Handles AppendEntries (Figure 2). If the request had a higher term, we have already adopted
    /// it.
    pub(crate) fn on_append_entries(
        &mut self,
        leader: ServerId,
        term: Term,
        previous: Position,
        entries: Vec<Entry<C>>,
        leader_commit: Index,
        mut round: Round,
    ) {
        if term == self.hard_state.term {
            // Even a request that fails the consistency check shows that the leader is alive.
            self.on_leader_contact(leader);
        } else {
            // Do not echo a round from an earlier term. The reply carries our current term and
            // rounds restart in each term, so a re-elected leader could mistake it for an
            // acknowledgment of a newer round.
            round = Round(0);
        }

        self.ablate_snapshot_match(previous);
        if let Some(reason) = self.append_refusal(term, previous) {
            self.note(Note::AppendRefused { leader, reason });
            return self.reject_append(leader, previous, round);
        }

        // Once the entries are stored, our log matches the leader's up to `verified` (§5.3).
        let verified = entries.last().map_or(previous.index, |entry| entry.index);
        self.store_entries(previous.index, entries);
        self.follow_commit(leader, leader_commit, verified);
        self.acknowledge_append(leader, verified, round);
    }

    /// Rejects a request, with a hint that lets the leader skip entries that cannot match (§5.3).
    fn reject_append(&mut self, leader: ServerId, previous: Position, round: Round) {
        let body = Body::AppendEntriesRejected {
            probed: previous.index,
            hint: self.log.last_at_most(previous.index, previous.term),
            round,
        };
        self.send(leader, body);
    }

    /// Advances the commit index toward the leader's (Figure 2, receiver step 5).
    fn follow_commit(&mut self, leader: ServerId, leader_commit: Index, verified: Index) {
        // Beyond `verified`, our entries may differ from those that the leader has committed.
        let commit = if self.config.rule_enabled(Rule::CommitVerified) {
            leader_commit.min(verified)
        } else {
            leader_commit
        };

        // A delayed request or a new leader can report a lower commit index than we already know.
        if commit > self.commit {
            self.commit = commit;
            self.note(Note::CommitAdvanced {
                index: commit,
                reason: CommitReason::LeaderSaid { leader },
            });
            self.check_configuration_committed();
        }
    }

    /// Acknowledges the log up to `verified`, once that much of it is durable.
    fn acknowledge_append(&mut self, leader: ServerId, verified: Index, round: Round) {
        // The leader will count these entries toward a commit, so they must survive a crash
        // (Figure 2, "persistent state").
        let early = !self.config.rule_enabled(Rule::AckAfterWrite);
        let after = if early || verified <= self.durability.stable() {
            self.durability.hard_state_barrier()
        } else {
            self.durability.barrier()
        };

        let match_index = if self.config.rule_enabled(Rule::AckVerified) {
            verified
        } else {
            self.log.last().index
        };
        let body = Body::AppendEntriesAccepted { match_index, round };
        self.send_after(after, leader, body);

        // With CheckQuorum, a leader that gets no replies steps down (dissertation 6.2). A slow
        // disk should not cause that.
        if self.config.check_quorum && after > self.durability.durable() {
            self.send_interim_ack(leader, verified, round);
        }
    }

    /// Follows the leader of the current term, and postpones the next election (§5.2).
    #[inline(always)]
    pub(crate) fn on_leader_contact(&mut self, leader: ServerId) {
        // A candidate that hears from the winner of its term returns to being a follower (§5.2).
        if self.leader() != Some(leader) {
            let term = self.hard_state.term;
            self.note(Note::LeaderRecognized { leader, term });
            self.become_follower(Some(leader), StepDownReason::LeaderExists { leader });
        }

        if !self.config.rule_enabled(Rule::KeepVote) {
            self.hard_state.voted_for = None;
            self.durability.hard_state_changed();
        }

        self.last_leader_contact = self.now;
        self.unwritten_vote = None;
        self.stop_campaigning_as_non_voter();
        if self.config.rule_enabled(Rule::TimerAfterAppend) {
            self.reset_election_timer(TimerReason::HeardFromLeader);
        }
    }

    /// Returns the reason to reject an AppendEntries, if any (Figure 2, receiver steps 1 and 2).
    fn append_refusal(&self, term: Term, previous: Position) -> Option<AppendRefusal> {
        // The sender has been deposed, and will learn that from the term in our reply (§5.1).
        if term < self.hard_state.term && self.config.rule_enabled(Rule::RefuseOldTerms) {
            return Some(AppendRefusal::StaleTerm {
                current: self.hard_state.term,
            });
        }

        // The consistency check (§5.3): we must have the entry that precedes the new ones.
        match self.log.term_at(previous.index) {
            // A compacted entry is committed, so it matches the leader's log (§7).
            None if previous.index < self.log.base().index => None,
            Some(follower)
                if follower == previous.term || self.skips_consistency_check(previous) =>
            {
                None
            }
            Some(follower) => Some(AppendRefusal::TermMismatch {
                leader: previous,
                follower,
            }),
            None => Some(AppendRefusal::TooShort {
                probed: previous.index,
                last: self.log.last(),
            }),
        }
    }

    /// Truncates conflicting entries and appends new ones (Figure 2, receiver steps 3 and 4).
    ///
    /// Matching entries are left in place, so that a duplicated or delayed request cannot delete
    /// entries that arrived after it.
    fn store_entries(&mut self, previous: Index, mut entries: Vec<Entry<C>>) {
        if !self.config.raft_guarantees_hold() {
            self.ablate_truncation(previous, &mut entries);
        }

        let is_new = |entry: &Entry<C>| !self.log.contains(entry.position());
        let Some(first_new) = entries.iter().position(is_new) else {
            return;
        };
        if first_new > 0 {
            entries.drain(..first_new);
        }
        let Some(first) = entries.first().map(|entry| entry.index) else {
            return;
        };

        // An existing entry at that index has another term, so it conflicts. The leader's log wins
        // (§5.3).
        let last = self.log.last().index;
        if first <= last {
            let committed = first <= self.commit;
            debug_assert!(
                !committed || !self.config.raft_guarantees_hold(),
                "committed entries stay"
            );
            self.truncate_log(first, last);
        }

        self.extend_log(first, entries);
    }

    /// Appends `entries`, which start at `first`, directly after the end of the log.
    #[inline(always)]
    fn extend_log(&mut self, first: Index, entries: Vec<Entry<C>>) {
        self.durability.log_changed(first);

        // A configuration takes effect as soon as it is appended, not when it is committed (§6).
        let configurations: Vec<_> = entries
            .iter()
            .filter_map(|entry| Some((entry.index, Arc::clone(entry.configuration()?))))
            .collect();
        self.log.extend(entries);
        for (index, configuration) in configurations {
            self.configuration_appended(index, &configuration);
        }

        self.note(Note::EntriesAppended {
            first,
            last: self.log.last().index,
        });
    }

    /// Deletes the entries from `first` to `last`, which must be the end of the log.
    pub(crate) fn truncate_log(&mut self, first: Index, last: Index) {
        self.log.truncate_from(first);
        self.durability.log_truncated(first);
        self.note(Note::EntriesRemoved { first, last });

        // Fall back to the previous configuration if the latest was truncated (dissertation 4.1).
        let lost_configuration = self.configurations.truncate_from(first);
        if lost_configuration {
            let (index, _) = *self.configurations.latest();
            self.note(Note::ConfigurationFellBack { index });
            // An addition that is undone must not be mistaken for a committed removal.
            // `configuration_changed` sets the flag again if a remaining configuration includes us.
            self.was_member = false;
            self.configuration_changed();
        }
    }
}

/// Checks that `entries` could follow `previous` in the log of the leader of `term`, and returns
/// the last position, which is `previous` if there are no entries.
fn check_sequence<C>(
    term: Term,
    previous: Position,
    entries: &[Entry<C>],
) -> Result<Position, ReceiveError> {
    if previous.term > term {
        return Err(ReceiveError::BadEntries { at: previous.index });
    }

    let mut last = previous;
    for entry in entries {
        // `Index::next` saturates, so the highest index would appear to follow itself.
        let is_next = last.index.0 != u64::MAX && entry.index == last.index.next();
        // Terms never decrease along a log, and term 0 has no leader to create an entry.
        let has_valid_term = (last.term..=term).contains(&entry.term) && entry.term > Term(0);
        let lacks_members = entry
            .configuration()
            .is_some_and(|configuration| configuration.members().is_none());

        if !is_next || !has_valid_term || lacks_members {
            return Err(ReceiveError::BadEntries { at: entry.index });
        }
        last = entry.position();
    }
    Ok(last)
}
