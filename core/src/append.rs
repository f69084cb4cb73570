//! Implements the follower's side of log replication (§5.3 of the Raft paper). This module also
//! rejects incoming messages that no correct server could have sent.
//!
//! A follower accepts entries only if its log contains the entry that precedes them. By induction,
//! its log then matches the leader's up to the last entry in the request. The follower acknowledges
//! and commits only up to that point, because any later entries may be left over from another
//! leader.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::entry::{Command, Entry};
use crate::message::{Body, Message, ReceiveError};
use crate::note::{AppendRefusal, CommitReason, Note, Observer, StepDownReason, TimerReason};
use crate::rule::Rule;
use crate::server::Server;
use crate::types::{Index, Position, Round, ServerId, Term};

impl<C: Command, O: Observer> Server<C, O> {
    /// Rejects messages that no correct server could have sent. Runs before any state changes.
    pub(crate) fn check_message(&self, message: &Message<C>) -> Result<(), ReceiveError> {
        let (from, term) = (message.from, message.term);
        let from_leader = message.body.is_from_leader();
        if term == Term(0) && (from_leader || matches!(message.body, Body::RequestVote { .. })) {
            return Err(ReceiveError::ImpossibleTerm { term });
        }
        let same_term = term == self.hard_state.term;
        let one_leader = self.config.raft_guarantees_hold();
        if one_leader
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

    fn check_match_index(&self, match_index: Index) -> Result<(), ReceiveError> {
        if match_index > self.log.last().index {
            return Err(ReceiveError::MatchBeyondLog { match_index });
        }
        Ok(())
    }

    fn check_entries(
        &self,
        term: Term,
        previous: Position,
        entries: &[Entry<C>],
    ) -> Result<(), ReceiveError> {
        if previous.term > term {
            return Err(ReceiveError::BadEntries { at: previous.index });
        }
        let mut before = previous;
        for entry in entries {
            let follows = before.index.0 != u64::MAX
                && entry.index == before.index.next()
                && entry.term >= before.term
                && entry.term <= term
                && entry.term > Term(0)
                && entry
                    .configuration()
                    .is_none_or(|configuration| configuration.members().is_some());
            if !follows {
                return Err(ReceiveError::BadEntries { at: entry.index });
            }
            before = entry.position();
        }
        // Entries after the commit index cannot conflict with committed entries.
        if previous.index >= self.commit || term < self.hard_state.term {
            return Ok(());
        }
        if before.index < self.log.base().index {
            return self.check_committed_position(before);
        }
        let conflict = entries.iter().find(|e| !self.log.contains(e.position()));
        match conflict.filter(|first| first.index <= self.commit) {
            // If a rule has been disabled, allow committed entries to be overwritten unless they
            // are already compacted.
            Some(first)
                if self.log.contains(previous)
                    && (self.config.raft_guarantees_hold()
                        || first.index <= self.log.base().index) =>
            {
                Err(ReceiveError::ConflictsWithCommitted { at: first.index })
            }
            _ => Ok(()),
        }
    }

    /// Rejects a position in the current leader's log that contradicts a committed entry. That can
    /// happen after a forced reconfiguration, and acknowledging it would let the logs diverge.
    pub(crate) fn check_committed_position(&self, position: Position) -> Result<(), ReceiveError> {
        // Terms never decrease along a log, so the base bounds those of the compacted entries.
        let matches = match self.log.term_at(position.index) {
            Some(term) => term == position.term,
            None => position.term <= self.log.base().term,
        };
        if matches || position.index > self.commit || !self.config.raft_guarantees_hold() {
            Ok(())
        } else {
            Err(ReceiveError::ConflictsWithCommitted { at: position.index })
        }
    }

    pub(crate) fn on_append_entries(
        &mut self,
        leader: ServerId,
        term: Term,
        previous: Position,
        entries: Vec<Entry<C>>,
        (leader_commit, round): (Index, Round),
    ) {
        let mut round = round;
        if term == self.hard_state.term {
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
            // No entry after the hint can match the leader's log.
            let hint = self.log.last_at_most(previous.index, previous.term);
            let probed = previous.index;
            let body = Body::AppendEntriesRejected {
                probed,
                hint,
                round,
            };
            return self.send(leader, body);
        }
        let verified = entries.last().map_or(previous.index, |entry| entry.index);
        self.store_entries(previous.index, entries);
        // §5.3: commit only entries that this request has verified.
        let commit = if self.config.rule_enabled(Rule::CommitVerified) {
            leader_commit.min(verified)
        } else {
            leader_commit
        };
        if commit > self.commit {
            self.commit = commit;
            let reason = CommitReason::LeaderSaid { leader };
            self.note(Note::CommitAdvanced {
                index: commit,
                reason,
            });
            self.check_configuration_committed();
        }
        // The acknowledgment promises that the entries are durable, so hold it until they are.
        let early = !self.config.rule_enabled(Rule::AckAfterWrite);
        let after = if early || verified <= self.durability.stable() {
            self.durability.hard_state_barrier()
        } else {
            self.durability.barrier()
        };
        let body = Body::AppendEntriesAccepted {
            match_index: if self.config.rule_enabled(Rule::AckVerified) {
                verified
            } else {
                self.log.last().index
            },
            round,
        };
        self.send_after(after, leader, body);
        if self.config.check_quorum && after > self.durability.durable() {
            self.send_interim_ack(leader, verified, round);
        }
    }

    #[inline(always)]
    pub(crate) fn on_leader_contact(&mut self, leader: ServerId) {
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
        if term < self.hard_state.term && self.config.rule_enabled(Rule::RefuseOldTerms) {
            return Some(AppendRefusal::StaleTerm {
                current: self.hard_state.term,
            });
        }
        match self.log.term_at(previous.index) {
            // A compacted entry is committed, so it matches every leader's log.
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
        let last = self.log.last().index;
        if first <= last {
            let committed = first <= self.commit;
            debug_assert!(
                !committed || !self.config.raft_guarantees_hold(),
                "committed entries stay"
            );
            self.truncate_log(first, last);
        }
        self.durability.log_changed(first);
        let configurations = entries.iter().filter_map(|entry| {
            let configuration = entry.configuration()?;
            Some((entry.index, Arc::clone(configuration)))
        });
        let configurations: Vec<_> = configurations.collect();
        self.log.extend(entries);
        for (index, configuration) in configurations {
            self.configuration_appended(index, &configuration);
        }
        self.note(Note::EntriesAppended {
            first,
            last: self.log.last().index,
        });
    }

    pub(crate) fn truncate_log(&mut self, first: Index, last: Index) {
        self.log.truncate_from(first);
        self.durability.log_truncated(first);
        self.note(Note::EntriesRemoved { first, last });
        // Dissertation 4.1: fall back to the previous configuration if the latest was truncated.
        if self.configurations.truncate_from(first) {
            let index = self.configurations.latest().0;
            self.note(Note::ConfigurationFellBack { index });
            // An addition that is undone must not be mistaken for a committed removal.
            self.was_member = false;
            self.configuration_changed();
        }
    }
}
