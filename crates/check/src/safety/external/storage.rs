//! Follows an external node's disk, and checks that a restart keeps the node's promises.

use raftworks_core::{Index, ServerId, Term};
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

    /// Records that a node has lost its memory. `ServerRecord::observed` keeps the node's last
    /// report, which `on_external_start` needs.
    pub(crate) fn on_external_stop(&mut self, server: ServerId) {
        self.forget_private_entries(server);
        let record = self.record_mut(server);
        record.reset_to_disk();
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
        let term_before_stop = self.record(server).observed.term;

        self.load_recovered_log(node, is_bootstrap);
        if is_bootstrap && self.reports_log() {
            self.extend_committed(server, node.commit, node.term);
        }
        if !self.faults.data_lost {
            self.check_term_and_vote_kept(node);
            self.check_acknowledged_entry_kept(server, term_before_stop);
        }

        let record = self.record_mut(server);
        record.durable = record.memory.clone();
        record.hard_state = node.hard_state();
        record.observed = ObservedState {
            term: node.term,
            ..ObservedState::default()
        };
        record
            .external
            .restart(record.observed, node.log.base(), is_bootstrap);
    }

    /// Replaces `ServerRecord::memory` with the log that the node has started with. The entries go
    /// through `append`, so that they are checked for Log Matching.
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

    fn check_term_and_vote_kept(&mut self, node: &ExternalNode) {
        let server = node.config.id;
        let promises = self.record(server).external.promises;
        self.results.check(
            Property::TermMonotonicity,
            node.term >= promises.term,
            || ViolationDetail::TermLost {
                server,
                term: node.term,
                before: promises.term,
            },
        );

        let record = &self.servers[server_slot(server)];
        if let Some((term, candidate)) = promises.vote
            && term == node.term
            && record.external.reports_votes
        {
            // Some libraries replace their vote with the leader once they know it.
            let kept = [Some(candidate), self.elections.leader(term)];
            let is_kept = node.voted_for.is_some() && kept.contains(&node.voted_for);
            self.results.check(Property::VoteDurable, is_kept, || {
                ViolationDetail::VoteLost {
                    voter: server,
                    candidate,
                    term,
                }
            });
        }
    }

    /// Must run after `load_recovered_log`.
    fn check_acknowledged_entry_kept(&mut self, server: ServerId, term_before_stop: Term) {
        let record = self.record(server);
        let Some(ack) = record.external.promises.ack else {
            return;
        };
        // If the node had moved on to a later term, that term's leader may have replaced the entry.
        if term_before_stop != ack.term {
            return;
        }

        let is_kept = record.memory.get(ack.index) == Some(ack.entry);
        self.results.check(Property::AckTruthful, is_kept, || {
            ViolationDetail::EntryLost {
                server,
                leader: ack.leader,
                term: ack.term,
                index: ack.index,
            }
        });
    }

    /// Records that the state in `write` is durable.
    pub(crate) fn on_external_write(&mut self, server: ServerId, write: &PendingWrite) {
        if let Some(snapshot) = write.installed() {
            // The checker knows a snapshot's entries only if one of its logs has the last of them.
            let prefix = self.prefix_up_to(server, snapshot.last);
            self.record_mut(server).durable =
                prefix.unwrap_or_else(|| placeholder_log(snapshot.last));
        }

        let record = &mut self.servers[server_slot(server)];
        record.hard_state = write.hard_state.unwrap_or(record.hard_state);

        if let Some(log) = write.log {
            // While this write was pending, `cover_durable_snapshot` may have replaced the durable
            // log with a shorter one. If the write would now leave a gap, its entries continue the
            // replaced log, so they are skipped.
            let leaves_gap = log.first.0 > record.durable.len() + 1;
            let is_obsolete = leaves_gap && record.external.durable_snapshot.is_some();
            if !is_obsolete {
                record.durable.truncate_from(log.first);
                for entry in &write.entries {
                    let hashed = record.durable.append(entry);
                    self.ghost_entries.add_holder(entry.index, hashed, server);
                }
            }
        }

        // This write may be older than the durable snapshot, and have truncated covered entries.
        self.cover_durable_snapshot(server);
    }

    /// Records that the snapshot of `node` is durable, although its log has not been replaced yet.
    pub(crate) fn on_external_snapshot_durable(&mut self, node: &ExternalNode) {
        let server = node.config.id;
        self.record_mut(server).external.durable_snapshot = Some(node.log.base());
        self.cover_durable_snapshot(server);
    }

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
