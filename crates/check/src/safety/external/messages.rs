//! Checks the votes, requests and acknowledgments that an external node sends.

use raftworks_core::{Index, Position, ServerId, Term};
use raftworks_sim::external::MessageInfo;

use super::Acknowledgment;
use crate::safety::hashed_log::HashedEntry;
use crate::safety::quorum::server_bit;
use crate::safety::server_record::VoteRequest;
use crate::safety::{Checker, Property};

impl Checker {
    /// Records a message just before the node handles it.
    pub(crate) fn on_external_delivery(&mut self, from: ServerId, to: ServerId, info: MessageInfo) {
        let record = self.record_mut(to);
        match info {
            MessageInfo::RequestVote {
                term,
                last_log_index,
                last_log_term,
            } => {
                record.external.add_vote_request(VoteRequest {
                    candidate: from,
                    term: Term(term),
                    theirs: position(last_log_index, last_log_term),
                    own: record.memory.last(),
                });
            }
            MessageInfo::RequestVoteReply {
                term,
                granted: true,
            } => {
                record.received_votes.add(Term(term), from);
            }
            // The role does not matter, because some libraries report a candidate as a follower.
            MessageInfo::Other => {
                let term = record.observed.term;
                record.external.possible_votes.add(term, from);
            }
            _ => {}
        }
    }

    /// Checks a message that a node sends.
    pub(crate) fn on_external_send(&mut self, from: ServerId, to: ServerId, info: MessageInfo) {
        if !self
            .external
            .is_some_and(|capabilities| capabilities.reports_status)
        {
            return;
        }

        self.stamp_message(from);
        self.record_sent_entries(from, info);

        match info {
            // A candidate's own vote binds it once that vote is durable or has elected it.
            MessageInfo::RequestVote { term, .. }
                if self.record(from).has_durable_vote(Term(term), from) =>
            {
                self.record_vote(from, Term(term), from);
            }
            MessageInfo::RequestVoteReply {
                term,
                granted: true,
            } => {
                self.check_external_vote(from, Term(term), to);
            }
            MessageInfo::AppendEntries {
                term,
                prev_log_index,
                prev_log_term,
                ..
            } => {
                let previous = position(prev_log_index, prev_log_term);
                self.check_external_request("AppendEntries", from, Term(term), previous);
            }
            MessageInfo::Heartbeat { term } => {
                self.check_external_request("Heartbeat", from, Term(term), Position::default());
            }
            // The snapshot itself is checked when its receiver installs it.
            MessageInfo::InstallSnapshot { term, .. } if !self.followers_send_snapshots() => {
                self.check_external_request(
                    "InstallSnapshot",
                    from,
                    Term(term),
                    Position::default(),
                );
            }
            MessageInfo::AppendEntriesReply {
                term,
                success: true,
                match_index: Some(index),
            }
            | MessageInfo::InstallSnapshotReply {
                term,
                match_index: Some(index),
            } => {
                self.check_external_ack(from, to, Term(term), Index(index));
            }
            _ => {}
        }
    }

    /// Returns whether any message has been described as a granted vote.
    pub(in crate::safety) fn has_seen_granted_vote(&self) -> bool {
        self.servers
            .iter()
            .any(|record| record.external.promises.vote.is_some())
    }

    /// Records the highest entry that a message may carry. An undescribed one may carry any.
    fn record_sent_entries(&mut self, server: ServerId, info: MessageInfo) {
        let record = self.record_mut(server);
        let last = match info {
            MessageInfo::AppendEntries {
                prev_log_index,
                entries,
                ..
            } => prev_log_index.saturating_add(entries),
            MessageInfo::Other => record.memory.len(),
            _ => return,
        };

        let sent = Index(last.min(record.memory.len()));
        record.external.highest_sent = record.external.highest_sent.max(sent);
    }

    /// Checks a request that only the leader of `term` may send.
    fn check_external_request(
        &mut self,
        name: &'static str,
        leader: ServerId,
        term: Term,
        previous: Position,
    ) {
        self.promise_term(leader, term);
        self.check_append_sent(name, leader, term, previous, &[]);
    }

    fn promise_term(&mut self, server: ServerId, term: Term) {
        let promises = &mut self.record_mut(server).external.promises;
        promises.term = promises.term.max(term);
        self.check_term_durable(server, term);
    }

    fn check_external_vote(&mut self, voter: ServerId, term: Term, candidate: ServerId) {
        let earlier_vote = self.record(voter).votes.get(term);
        // Another vote for a server that has already won the term cannot elect a second leader.
        let has_voted_for_other = earlier_vote.is_some_and(|other| other != candidate);
        if has_voted_for_other && self.elections.leader(term) == Some(candidate) {
            return;
        }

        self.promise_vote(voter, term, candidate);

        let request = self
            .record(voter)
            .external
            .vote_requests
            .iter()
            .find(|request| request.candidate == candidate && request.term == term);
        // A voter with entries from this term already follows the candidate.
        if let Some(&request) = request
            && request.own.term < term
            && earlier_vote.is_none()
        {
            self.check_vote_up_to_date(voter, request);
        }

        self.record_vote(voter, term, candidate);
    }

    /// Records that a message grants a vote, which must therefore be durable.
    fn promise_vote(&mut self, voter: ServerId, term: Term, candidate: ServerId) {
        let record = self.record_mut(voter);
        let promises = &mut record.external.promises;
        promises.term = promises.term.max(term);
        promises.vote = promises.vote.max(Some((term, candidate)));

        // If the node hides its vote, a durable term proves too little to count as an evaluation.
        let durable_term = record.hard_state.term;
        if !record.external.reports_votes && durable_term >= term {
            return;
        }

        // A node with a later term on its disk can never vote in this one again.
        if durable_term > term {
            self.results.record_passes(Property::VoteDurable, 1);
            return;
        }

        self.check_vote_durable(voter, term, candidate);
    }

    fn check_external_ack(
        &mut self,
        server: ServerId,
        leader: ServerId,
        term: Term,
        claimed: Index,
    ) {
        // A reply to a deposed leader only tells it the new term, whatever else it contains.
        let is_deposed = self
            .elections
            .leader(term)
            .is_some_and(|winner| winner != leader);
        if claimed == Index::ZERO || is_deposed || !self.reports_log() {
            return;
        }

        self.promise_term(server, term);
        if let Some(entry) = self.superseded_entry(server, leader, term, claimed) {
            self.ghost_entries.add_holder(claimed, entry, server);
            return self.results.record_passes(Property::AckTruthful, 1);
        }

        // A later leader may have replaced the entry before any report showed it.
        if self.may_have_missed_term(server, term)
            && !self.has_entry_of(server, leader, term, claimed)
        {
            return;
        }

        self.check_acknowledgment(server, leader, term, claimed);
        self.promise_entry(server, leader, term, claimed);
    }

    fn promise_entry(&mut self, server: ServerId, leader: ServerId, term: Term, claimed: Index) {
        let record = self.record_mut(server);
        let promised = &mut record.external.promises.ack;
        if promised.is_none_or(|ack| (term, claimed) > (ack.term, ack.index)) {
            let entry = record.durable.get(claimed);
            *promised = entry.map(|entry| Acknowledgment {
                leader,
                term,
                index: claimed,
                entry,
            });
        }
    }

    /// Returns whether the reports of `server` may lack its last state in `term`. When a stall
    /// ends, a node handles all the inputs that have waited for it in one step.
    fn may_have_missed_term(&self, server: ServerId, term: Term) -> bool {
        self.has_threads() && self.record(server).observed.term > term
    }

    /// Returns whether `server` may have won and left `term` between two reports.
    pub(in crate::safety) fn may_have_led_unreported(&self, server: ServerId, term: Term) -> bool {
        if !self.may_have_missed_term(server, term) {
            return false;
        }

        let record = self.record(server);
        let mut votes = server_bit(server);
        for received in [&record.received_votes, &record.external.possible_votes] {
            if received.has_forgotten(term) {
                return true;
            }
            votes |= received.in_term(term);
        }

        record
            .external
            .quorums()
            .any(|quorums| quorums.is_election_quorum(votes))
    }

    fn has_entry_of(&self, server: ServerId, leader: ServerId, term: Term, index: Index) -> bool {
        let Some(election) = self.elections.won_by(term, leader) else {
            return false;
        };
        let record = self.record(server);
        let copies = [record.memory.get(index), record.durable.get(index)];
        copies
            .into_iter()
            .flatten()
            .any(|entry| election.leader_had(index, entry))
    }

    /// Returns the entry at `index` that `server` had from `leader` at the end of `term`, if that
    /// is still on record and a later term is durable on the server.
    ///
    /// With background writes, one flush can cover both an entry and its replacement from a later
    /// term. The acknowledgment that waited for the flush is then no worse than a delayed one.
    fn superseded_entry(
        &self,
        server: ServerId,
        leader: ServerId,
        term: Term,
        index: Index,
    ) -> Option<HashedEntry> {
        let record = self.record(server);
        if record.hard_state.term <= term {
            return None;
        }

        let (_, log) = record
            .external
            .past_logs
            .iter()
            .find(|(past_term, _)| *past_term == term)?;
        let entry = log.get(index)?;
        let election = self.elections.won_by(term, leader)?;
        election.leader_had(index, entry).then_some(entry)
    }
}

fn position(index: u64, term: u64) -> Position {
    Position {
        term: Term(term),
        index: Index(index),
    }
}
