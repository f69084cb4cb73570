//! Follows an external node's disk, and checks that a restart keeps the node's promises.

use raftworks_core::{Index, ServerId};
use raftworks_sim::PendingWrite;
use raftworks_sim::external::Capabilities;
use raftworks_sim::host::ExternalNode;

use super::placeholder_log;
use super::snapshots::SnapshotOrigin;
use crate::safety::reads::ReadRecords;
use crate::safety::server_record::ObservedState;
use crate::safety::violation::ViolationDetail;
use crate::safety::{Checker, PROPERTIES, Property, Requirement, server_slot};

impl Checker {
    /// Switches to the checks for external nodes.
    pub(crate) fn set_external(&mut self, capabilities: Capabilities) {
        self.external = Some(capabilities);

        let unchecked = PROPERTIES
            .into_iter()
            .filter(|&property| Requirement::missing_for(property, &capabilities).is_some());
        self.results.disable(unchecked);

        if Requirement::missing_for(Property::ReadRules, &capabilities).is_none() {
            self.reads = Some(ReadRecords::default());
        }
    }

    /// Records that a node has lost its memory.
    pub(crate) fn on_external_stop(&mut self, server: ServerId) {
        self.forget_private_entries(server);
        let record = self.record_mut(server);
        record.start();
        record.external.vote_requests.clear();
    }

    /// Forgets the entries that a crashing leader has neither stored nor sent. If it continues in
    /// its term after the restart, it may safely create others in their place.
    fn forget_private_entries(&mut self, server: ServerId) {
        let record = &self.servers[server_slot(server)];
        for index in (record.external.highest_sent.0 + 1..=record.memory.len()).map(Index) {
            if let Some(entry) = record.memory.get(index)
                && self.elections.leader(entry.term) == Some(server)
                && self.ghost_entries.holders(index, entry) == 0
            {
                self.ghost_entries.forget(index, entry);
            }
        }
    }

    /// Records the state that a node has recovered, and checks that it keeps its promises.
    ///
    /// With `is_bootstrap`, the disk was empty. The state is then the library's way to start a
    /// cluster, so its commit index is accepted without a check.
    pub(crate) fn on_external_start(&mut self, node: &ExternalNode, is_bootstrap: bool) {
        let server = node.config.id;
        self.load_recovered_log(node, is_bootstrap);
        if is_bootstrap && self.reports_log() {
            self.extend_committed(server, node.commit, node.term);
        }
        if !self.faults.data_lost {
            self.check_promises_kept(node);
        }

        let record = self.record_mut(server);
        record.durable = record.memory.clone();
        record.hard_state = node.hard_state();
        record.observed = ObservedState {
            term: node.term,
            ..ObservedState::default()
        };

        let old = std::mem::take(&mut *record.external);
        record.external.finished = record.observed;
        record.external.snapshot = node.log.base();
        record.external.reports_votes = old.reports_votes;
        record.external.promises = old.promises;
        record.external.clock = old.clock;

        // The disk may hold the results of a step that the crash interrupted. That step committed
        // its entries under the membership from before.
        if !is_bootstrap {
            record.external.finished_quorums = old.finished_quorums;
        }
    }

    /// Replaces the record of a node's in-memory log with the log that it has started with.
    fn load_recovered_log(&mut self, node: &ExternalNode, is_bootstrap: bool) {
        let server = node.config.id;
        let base = node.log.base();
        if is_bootstrap {
            self.record_mut(server).wipe();
            self.fill_log(server, base);
        } else if base.index > Index::ZERO && self.reports_log() {
            self.check_snapshot_base(server, base, SnapshotOrigin::Recovered);
            let quorums = *self.committed.configuration_at(base.index);
            self.record_mut(server).configurations.reset(quorums);
        }

        let record = self.record_mut(server);
        record.memory.truncate_from(base.index.next());
        record.configurations.truncate_from(base.index.next());
        for entry in node.log.suffix(Index::ZERO) {
            self.append(server, entry);
        }
    }

    /// Checks that a restarted node still has the term, vote and entries that it promised.
    fn check_promises_kept(&mut self, node: &ExternalNode) {
        let server = node.config.id;
        let promises = self.record(server).external.promises;
        self.check_term_monotonic(server, promises.term, node.term);

        let record = &self.servers[server_slot(server)];
        if let Some((term, candidate)) = promises.vote
            && term == node.term
            && record.external.reports_votes
        {
            // Some libraries replace their vote with the leader once they know it.
            let kept = [Some(candidate), self.elections.leader(term)];
            let is_kept = node.voted_for.is_some() && kept.contains(&node.voted_for);
            self.results.check(Property::VoteDurable, is_kept, || {
                ViolationDetail::VoteNotDurable {
                    voter: server,
                    candidate,
                    term,
                }
            });
        }

        // Only the leader of a later term may have replaced the acknowledged entries.
        if let Some(ack) = promises.ack
            && record.observed.term == ack.term
        {
            let is_kept = record.memory.get(ack.index) == Some(ack.entry);
            self.results.check(Property::AckTruthful, is_kept, || {
                ViolationDetail::FalseAck {
                    server,
                    leader: ack.leader,
                    term: ack.term,
                    claimed: ack.index,
                }
            });
        }
    }

    /// Records that the state in `write` is durable.
    pub(crate) fn on_external_write(&mut self, server: ServerId, write: &PendingWrite) {
        if let Some(snapshot) = write.installed() {
            let prefix = self.prefix_up_to(server, snapshot.last);
            self.record_mut(server).durable =
                prefix.unwrap_or_else(|| placeholder_log(snapshot.last));
        }

        let record = &mut self.servers[server_slot(server)];
        record.hard_state = write.hard_state.unwrap_or(record.hard_state);

        // A write from before a durable snapshot may continue a log that the snapshot has replaced.
        if let Some(log) = write.log
            && (record.external.durable_snapshot.is_none()
                || log.first.0 <= record.durable.len() + 1)
        {
            record.durable.truncate_from(log.first);
            for entry in &write.entries {
                let hashed = record.durable.append(entry);
                self.ghost_entries.add_holder(entry.index, hashed, server);
            }
        }

        self.cover_durable_snapshot(server);
    }

    /// Records that the snapshot of `node` is durable, although its log has not been replaced yet.
    pub(crate) fn on_external_snapshot_durable(&mut self, node: &ExternalNode) {
        let server = node.config.id;
        self.record_mut(server).external.durable_snapshot = Some(node.log.base());
        self.cover_durable_snapshot(server);
    }

    /// Replaces the durable log with the prefix that the durable snapshot covers, unless the log
    /// already has the snapshot's last entry.
    fn cover_durable_snapshot(&mut self, server: ServerId) {
        let record = self.record(server);
        if let Some(last) = record.external.durable_snapshot
            && !record.durable.has_position(last)
            && let Some(prefix) = self.prefix_up_to(server, last)
        {
            self.record_mut(server).durable = prefix;
        }
    }
}
