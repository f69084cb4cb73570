//! Records each server's log in memory and on disk and, for the core, derives from the disks which
//! entries are committed. Checks the invariants that a change to a log can break, such as Log
//! Matching.

use raftworks_core::{
    Configuration, Entry, HardState, Index, Payload, Position, Role, ServerId, Snapshot, Term,
};
use raftworks_sim::{Command, PendingWrite};

use super::election_history::WonElection;
use super::hashed_log::{HashedEntry, HashedLog};
use super::property::Property;
use super::quorum::{QuorumConfig, ServerSet};
use super::violation::ViolationDetail;
use super::{Checker, ObservedState, server_slot};

#[derive(Clone, Copy, Debug)]
pub(super) enum LogCopy {
    Memory,
    Durable,
}

/// Server startup.
impl Checker {
    /// Records the contents of a server's disk at its first start.
    pub(crate) fn on_first_start<'a>(
        &mut self,
        server: ServerId,
        hard_state: HardState,
        entries: impl Iterator<Item = &'a Entry<Command>>,
    ) {
        for entry in entries {
            self.append(server, entry);
        }

        let record = self.record_mut(server);
        record.hard_state = hard_state;
        record.durable = record.memory.clone();
        record.durable_configurations = record.configurations.clone();
    }

    /// Records a restart from disk, and checks the recovered term and configuration.
    pub(crate) fn on_restart(
        &mut self,
        server: ServerId,
        observed: ObservedState,
        configuration: &Configuration,
    ) {
        let record = self.record_mut(server);
        record.reset_to_disk();
        let durable_term = record.hard_state.term;
        record.observed = observed;

        self.results.check(
            Property::TermMonotonicity,
            observed.term == durable_term,
            || ViolationDetail::TermWrong {
                server,
                term: observed.term,
                before: durable_term,
            },
        );
        self.check_configuration(server, configuration);
    }

    /// Records that a server's disk was rolled back to the given contents. The server is about to
    /// start from it.
    pub(crate) fn on_disk_replaced(
        &mut self,
        server: ServerId,
        hard_state: HardState,
        snapshot: Option<&Snapshot>,
        entries: &[Entry<Command>],
    ) {
        self.faults.data_lost = true;
        self.record_mut(server).wipe();

        if let Some(snapshot) = snapshot {
            self.on_snapshot_persisted(server, snapshot);
        }
        if let Some(first) = entries.first() {
            // Pass term 0: these entries already counted toward commitment when they were first
            // written.
            self.on_log_persisted(server, Term(0), first.index, entries);
        }
        self.record_mut(server).hard_state = hard_state;
    }

    /// Records that a starting server discards its log from `first` onward.
    pub(crate) fn on_startup_truncation(&mut self, server: ServerId, first: Index) {
        self.faults.data_lost = true;
        let term = self.record(server).hard_state.term;
        self.truncate_log(server, term, first);
    }
}

/// In-memory logs.
impl Checker {
    /// Records that a server replaced its in-memory log from `first` onward with `entries`.
    ///
    /// `is_leader` is true if the server was the leader of `term` both before and after the change.
    pub(crate) fn on_log_changed(
        &mut self,
        server: ServerId,
        term: Term,
        is_leader: bool,
        first: Index,
        entries: &[Entry<Command>],
    ) {
        // Rewriting identical entries is not a change.
        let log = &self.record(server).memory;
        let unchanged = entries
            .iter()
            .take_while(|entry| log.contains(entry))
            .count();
        let first = Index(first.0 + unchanged as u64);

        let removes = first.0 <= log.len();
        if is_leader {
            self.results
                .check(Property::LeaderAppendOnly, !removes, || {
                    ViolationDetail::LeaderRemoved {
                        leader: server,
                        term,
                        index: first,
                    }
                });
        }
        if removes {
            self.truncate_log(server, term, first);
        }

        for entry in &entries[unchanged..] {
            self.append(server, entry);
            // Only the leader that creates a configuration has to obey the rules for changes.
            if let Payload::Configuration(configuration) = &entry.payload
                && entry.term == term
                && self.elections.leader(term) == Some(server)
            {
                self.on_configuration_appended(server, term, entry.index, configuration);
            }
        }
    }

    /// Returns the last recorded position of a server's in-memory log.
    pub(crate) fn last_log_position(&self, server: ServerId) -> Position {
        self.record(server).memory.last()
    }

    /// Resynchronizes the record of a server's in-memory log with the entries it now holds.
    ///
    /// This is needed when the server has changed its log without issuing a write, because it has
    /// not been polled yet or its disk is backlogged. `entries` follow the compacted index `base`.
    pub(crate) fn resync_log<'a>(
        &mut self,
        server: ServerId,
        term: Term,
        is_leader: bool,
        base: Index,
        entries: impl DoubleEndedIterator<Item = &'a Entry<Command>>,
    ) {
        // The hashes cover whole prefixes, so the search can stop at the last entry that matches.
        let log = &self.record(server).memory;
        let mut changed: Vec<Entry<Command>> = Vec::new();
        let mut first = base.next();
        for entry in entries.rev() {
            if log.contains(entry) {
                first = entry.index.next();
                break;
            }
            first = entry.index;
            changed.push(entry.clone());
        }
        changed.reverse();

        self.on_log_changed(server, term, is_leader, first, &changed);
    }

    /// Truncates a server's in-memory log from `first` onward and checks I12. Entries above its
    /// commit index are exempt if they were committed in a term after `term`.
    pub(super) fn truncate_log(&mut self, server: ServerId, term: Term, first: Index) {
        // Checking the first entry is enough: if it is not committed, no later one is.
        let commit = self.record(server).observed.commit;
        let must_keep = self.must_keep_entry(server, term, first);
        self.results.check(
            Property::NoCommittedTruncation,
            first > commit && !must_keep,
            || ViolationDetail::CommittedRemoved {
                server,
                index: first,
                commit,
                committed: self.committed.last(),
            },
        );

        let record = self.record_mut(server);
        record.memory.truncate_from(first);
        record.configuration_dirty |= record.configurations.truncate_from(first);
    }

    fn must_keep_entry(&self, server: ServerId, term: Term, index: Index) -> bool {
        if !self.is_committed_up_to(server, index) {
            return false;
        }

        // An external node may drop an entry that is not yet durable, as a crash would.
        let durable = &self.record(server).durable;
        if self.external.is_some() && !self.committed.log().agrees_with(durable, index) {
            return false;
        }

        // Entries that a forced reconfiguration overwrites are reported when it commits.
        if self.forced.precede(term) {
            return false;
        }

        // An entry that was committed in a later term may be removed, because a message from an
        // earlier leader can be delayed arbitrarily.
        self.committed
            .commit_term_at(index)
            .is_some_and(|commit_term| commit_term <= term)
    }

    /// Appends `entry` to a server's in-memory log, and checks Log Matching.
    pub(super) fn append(&mut self, server: ServerId, entry: &Entry<Command>) {
        let record = &mut self.servers[server_slot(server)];
        let appended = record.memory.append(entry);
        if let Payload::Configuration(configuration) = &entry.payload {
            let quorum_config = QuorumConfig::new(entry.index, configuration);
            record.configurations.push(quorum_config);
            record.configuration_dirty = true;
        }

        let agrees = self.ghost_entries.register(entry.index, appended);
        self.results.check(Property::LogMatching, agrees, || {
            ViolationDetail::LogsDiffer {
                server,
                index: entry.index,
                term: entry.term,
            }
        });
    }

    /// Replaces a server's in-memory log with the prefix that `snapshot` covers, truncating any
    /// conflicting entries.
    pub(super) fn replace_log_with_snapshot(&mut self, server: ServerId, snapshot: &Snapshot) {
        let Some(log) = self.snapshot_prefix(&self.record(server).memory, snapshot) else {
            return;
        };

        // The prefix is the log of the leader that created its last entry, so the entries
        // committed up to that leader's term must be in it (§5.4.3).
        self.truncate_conflicts(server, snapshot.last.term, &log);
        let quorum_config = QuorumConfig::new(snapshot.last.index, &snapshot.configuration);
        self.record_mut(server).replace_log(log, quorum_config);
    }

    /// Truncates a server's in-memory log to what it has in common with `prefix`, which a snapshot
    /// that ends in `term` covers (§7).
    pub(super) fn truncate_conflicts(&mut self, server: ServerId, term: Term, prefix: &HashedLog) {
        let memory = &self.record(server).memory;
        let first = memory.last_common_index(prefix).next();
        if first.0 <= memory.len() {
            self.truncate_log(server, term, first);
        }
    }

    /// Returns the log prefix that `snapshot` covers, or `None` if the server keeps its `own` log
    /// because it contains the snapshot's last entry.
    fn snapshot_prefix(&self, own: &HashedLog, snapshot: &Snapshot) -> Option<HashedLog> {
        if own.has_position(snapshot.last) {
            return None;
        }

        // The prefix is usually committed. If not, the server that took the snapshot had the
        // entries. If no log has them, the prefix is empty: installing that snapshot violates I20.
        let taker = self.servers.get(server_slot(snapshot.taken_by));
        let server_logs = taker
            .into_iter()
            .chain(&self.servers)
            .flat_map(|record| [&record.memory, &record.durable]);
        let mut log = std::iter::once(self.committed.log())
            .chain(server_logs)
            .find(|log| log.has_position(snapshot.last))
            .cloned()
            .unwrap_or_default();
        log.truncate_from(snapshot.last.index.next());
        Some(log)
    }
}

/// Disk writes.
impl Checker {
    /// Records a completed disk write.
    pub(crate) fn on_write_completed(&mut self, server: ServerId, write: &PendingWrite) {
        if let Some(hard_state) = write.hard_state {
            self.on_hard_state_persisted(server, hard_state);
        }
        if let Some(snapshot) = write.installed() {
            self.on_snapshot_persisted(server, snapshot);
        }
        if let Some(log) = write.log
            && !write.removes_stale_log
        {
            self.on_log_persisted(server, write.term, log.first, &write.entries);
        }
    }

    /// Records that a server persisted its term and vote.
    pub(crate) fn on_hard_state_persisted(&mut self, server: ServerId, hard_state: HardState) {
        let record = self.record_mut(server);
        let before = record.hard_state.term;
        record.hard_state = hard_state;
        self.check_term_monotonic(server, before, hard_state.term);
    }

    /// Records that a snapshot replaced the log on a server's disk.
    pub(crate) fn on_snapshot_persisted(&mut self, server: ServerId, snapshot: &Snapshot) {
        if let Some(log) = self.snapshot_prefix(&self.record(server).durable, snapshot) {
            let record = self.record_mut(server);
            record.durable = log;
            let quorum_config = QuorumConfig::new(snapshot.last.index, &snapshot.configuration);
            record.durable_configurations.reset(quorum_config);
        }
    }

    /// Records persisted log entries and advances the ghost log. `term` is the server's term at the
    /// time it issued the write.
    pub(crate) fn on_log_persisted(
        &mut self,
        server: ServerId,
        term: Term,
        first: Index,
        entries: &[Entry<Command>],
    ) {
        let record = &mut self.servers[server_slot(server)];
        record.durable.truncate_from(first);
        record.durable_configurations.truncate_from(first);
        for entry in entries {
            record.durable.append(entry);
            if let Payload::Configuration(configuration) = &entry.payload {
                let quorum_config = QuorumConfig::new(entry.index, configuration);
                record.durable_configurations.push(quorum_config);
            }
        }

        // Only entries from the server's own term at that time count toward commitment (§5.4.2).
        // Committing one also commits all earlier entries.
        for entry in entries.iter().rev().take_while(|entry| entry.term == term) {
            self.count_replica(server, entry.index, term);
        }
    }

    /// Records that `server` has persisted its entry at `index` in that entry's `term`, and commits
    /// the entry if a quorum has done so.
    #[inline]
    fn count_replica(&mut self, server: ServerId, index: Index, term: Term) {
        let Some(entry) = self.record(server).durable.get(index) else {
            return;
        };
        let holders = self.ghost_entries.add_holder(index, entry, server);

        let quorum_config = self.record(server).durable_configurations.at(index);
        if quorum_config.is_commit_quorum(holders)
            || self.commits_under_leader_configuration(index, entry, holders)
        {
            self.commit(server, index, term);
        }
    }

    /// Returns whether `holders` commit an entry of the leader's term under the leader's latest
    /// configuration, when that configuration comes after the entry.
    fn commits_under_leader_configuration(
        &self,
        index: Index,
        entry: HashedEntry,
        holders: ServerSet,
    ) -> bool {
        let Some(id) = self.elections.leader(entry.term) else {
            return false;
        };

        let leader = self.record(id);
        let is_leader = leader.observed.role == Role::Leader && leader.observed.term == entry.term;
        let latest = leader.configurations.latest();
        is_leader
            && latest.index > index
            && leader.memory.get(index) == Some(entry)
            && latest.is_commit_quorum(holders)
    }

    /// Marks the log of `server` as committed up to `index`, now that a quorum has persisted that
    /// entry in its term.
    pub(super) fn commit(&mut self, server: ServerId, index: Index, term: Term) {
        let durable = &self.record(server).durable;
        if let Some(origin) = self.forced.origin_in(durable, index) {
            self.discard_lost_entries(origin, &durable.clone());
        }
        self.forced.on_commit(term);

        // The followers alone can form the quorum, before the leader has written the entry.
        let is_durable = self.record(server).durable.len() >= index.0;
        let copy = if is_durable {
            LogCopy::Durable
        } else {
            LogCopy::Memory
        };
        self.commit_log(server, index, term, copy);
    }

    /// Adds one `copy` of a server's log, up to `index`, to the ghost log.
    #[inline]
    pub(super) fn commit_log(&mut self, server: ServerId, index: Index, term: Term, copy: LogCopy) {
        let record = &self.servers[server_slot(server)];
        let (log, configurations) = match copy {
            LogCopy::Memory => (&record.memory, &record.configurations),
            LogCopy::Durable => (&record.durable, &record.durable_configurations),
        };

        let previous = self.committed.last();
        let result = self.committed.extend(log, index, term);
        let violation = result
            .conflict
            .map(|index| ViolationDetail::CommittedTwice { index, term });
        self.results.record(Property::CommitConsistent, violation);
        if !result.changed {
            return;
        }

        for quorum_config in configurations.between(previous, index) {
            self.committed.push_configuration(*quorum_config);
        }

        // The leader of an old term can commit late. Leaders already elected in later terms must
        // have the entry as well.
        let later: Vec<WonElection> = self.elections.after(term).to_vec();
        for election in &later {
            self.check_completeness(election.leader, election.term, &election.log, election.term);
        }
    }
}
