//! Checks the term, role, log and indexes that an external node reports.

use raftworks_core::{Entry, Index, Role, ServerId, Term};
use raftworks_sim::Command;
use raftworks_sim::host::ExternalNode;

use super::PAST_TERMS;
use super::snapshots::SnapshotOrigin;
use crate::safety::quorum::{QuorumConfig, server_bit};
use crate::safety::server_state::report_progress;
use crate::safety::violation::ViolationDetail;
use crate::safety::{Checker, Property, Severity, server_slot};

impl Checker {
    /// Checks a node's latest report. Its log has changed from index `first` on.
    pub(crate) fn on_external_report(&mut self, node: &ExternalNode, first: Option<Index>) {
        let server = node.config.id;
        let before = self.record(server).observed;
        self.record_report(node, before.term);
        self.check_term_monotonic(server, before.term, node.term);

        let base = node.log.base();
        if self.reports_log() && base != self.record(server).external.snapshot {
            self.check_snapshot_base(server, base, SnapshotOrigin::Reported);
        }
        let was_leader = before.role == Role::Leader && before.term == node.term;
        self.replay_log_change(node, first, was_leader);

        let has_threads = self.has_threads();
        let record = self.record_mut(server);
        if has_threads {
            record
                .external
                .reconsider_vote_requests(record.memory.last());
        }
        record.observed.term = node.term;
        record.observed.role = node.role;
        record.external.snapshot = base;

        self.accept_justified_commit(node);
    }

    /// Records the quorums in a node's report and, if it has left `previous_term`, its log in that
    /// term. The report's log change must not have been replayed yet.
    fn record_report(&mut self, node: &ExternalNode, previous_term: Term) {
        let server = node.config.id;
        let quorums = QuorumConfig::new(Index::ZERO, &node.configuration);
        if let Some(reads) = &mut self.reads {
            reads.use_quorums(server, quorums);
        }

        let record = self.record_mut(server);
        record.external.reported_quorums = Some(quorums);
        record.external.has_reported = true;
        record.external.reports_votes |= node.voted_for.is_some();

        // An acknowledgment from the old term may still be sent, after its entry was replaced.
        if node.term > previous_term {
            let past_logs = &mut record.external.past_logs;
            past_logs.drain(..past_logs.len().saturating_sub(PAST_TERMS - 1));
            past_logs.push((previous_term, record.memory.clone()));
        }
    }

    /// Records the change to a node's log from `first` on, and any election that it has won.
    fn replay_log_change(&mut self, node: &ExternalNode, first: Option<Index>, was_leader: bool) {
        let entries: Vec<_> = first
            .into_iter()
            .flat_map(|first| node.log.suffix(first))
            .cloned()
            .collect();
        let is_leader = node.role == Role::Leader;
        let leads_again =
            is_leader && !was_leader && self.elections.leader(node.term) == Some(node.config.id);

        // A leader wins with the log that it has before it appends its first entry.
        if is_leader && !was_leader {
            let inherited = entries
                .iter()
                .take_while(|entry| entry.term < node.term)
                .count();
            self.replace_suffix(node, first, &entries[..inherited], was_leader);
            self.on_external_elected(node.config.id, node.term);
        }
        // After an election, this repeats the inherited entries, which `on_log_changed` skips.
        self.replace_suffix(node, first, &entries, is_leader);

        // A leader that resumes its term may have missed later terms, but not its own commits.
        if leads_again {
            let next_term = Term(node.term.0.saturating_add(1));
            self.check_repeated_leader(node.config.id, node.term, next_term);
        }
    }

    fn replace_suffix(
        &mut self,
        node: &ExternalNode,
        first: Option<Index>,
        entries: &[Entry<Command>],
        is_leader: bool,
    ) {
        if let Some(first) = first {
            let first = first.max(node.log.base().index.next());
            self.on_log_changed(node.config.id, node.term, is_leader, first, entries);
        }
    }

    fn on_external_elected(&mut self, leader: ServerId, term: Term) {
        // A library may let a leader continue in its term after a restart.
        if self.elections.leader(term) != Some(leader) {
            self.record_vote(leader, term, leader);
            let record = &self.servers[server_slot(leader)];
            let votes = record.received_votes.in_term(term) | server_bit(leader);
            let possible = record.external.possible_votes.in_term(term);
            self.check_election_quorum(leader, term, votes, possible, record.external.quorums());
        }
        self.record_election(leader, term);
    }

    /// Checks the indexes of a node once all outputs of its step are performed. They may depend on
    /// a sync in that step.
    pub(crate) fn on_external_step_finished(&mut self, node: &ExternalNode) {
        let server = node.config.id;
        let record = &mut self.servers[server_slot(server)];
        let before = record.external.finished;
        let has_reported = std::mem::take(&mut record.external.has_reported);
        if !has_reported && node.applied == before.applied {
            return;
        }

        self.check_external_indexes(node, before.commit);
        if self.reports_log() {
            if node.commit > before.commit {
                self.check_external_commit(node);
            }
            self.check_external_progress(node);
            self.check_external_configuration(node);
        }

        let record = self.record_mut(server);
        record.observed.commit = node.commit;
        record.observed.applied = node.applied;
        record.external.finished = record.observed;
        record.external.finished_quorums = record.external.reported_quorums;
    }

    fn check_external_indexes(&mut self, node: &ExternalNode, previous_commit: Index) {
        let server = node.config.id;
        let commit = Index(node.status.commit_index).max(node.log.base().index);
        let last = if self.reports_log() {
            node.log.last().index
        } else {
            commit.max(Index(node.status.last_index))
        };

        let external = &mut self.record_mut(server).external;
        let highest_commit = external.highest_commit.max(commit);
        external.highest_commit = highest_commit;

        self.check_index_order(server, node.applied, commit, highest_commit, last);
        self.check_index_monotonic(Severity::Warning, server, previous_commit, commit);
    }

    fn check_external_progress(&mut self, node: &ExternalNode) {
        let leader = node.config.id;
        let last = node.log.last().index;

        self.record_mut(leader).leadership.begin_pass();
        for progress in &node.followers {
            let leadership = &mut self.record_mut(leader).leadership;
            // Only a next index that is too low is reported, because it causes needless resends.
            let Some(check) = leadership.observe_progress(progress.into(), Index(u64::MAX)) else {
                continue;
            };
            if progress.match_index > check.previous_match_index {
                self.check_match_stored(leader, progress.id, progress.match_index);
            }
            report_progress(&mut self.results, Severity::Warning, leader, last, check);
        }
    }

    /// Checks that `follower` has stored the leader's entry at `match_index`.
    fn check_match_stored(&mut self, leader: ServerId, follower: ServerId, match_index: Index) {
        let entry = self.record(leader).memory.get(match_index);
        let stored = entry.is_some_and(|entry| self.has_stored(follower, match_index, entry));
        self.results.check(Property::MatchTruthful, stored, || {
            ViolationDetail::MatchNotStored {
                leader,
                follower,
                match_index,
            }
        });
    }

    /// Returns whether the nodes can stall, and then handle several inputs between two reports.
    pub(super) fn has_threads(&self) -> bool {
        self.external
            .is_some_and(|capabilities| capabilities.stalls)
    }

    pub(super) fn followers_send_snapshots(&self) -> bool {
        self.external
            .is_some_and(|capabilities| capabilities.snapshots_from_followers)
    }

    pub(super) fn reports_log(&self) -> bool {
        self.external
            .is_some_and(|capabilities| capabilities.reports_status && capabilities.reports_log)
    }
}
