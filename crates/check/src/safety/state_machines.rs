//! Checks that all servers apply the same entries to their state machines, in order, and that
//! snapshots are consistent with those entries.
//!
//! These are properties I13 and I20, and the parts of I14 and I21 that concern applying entries.

use raftworks_core::{Entry, Index, ServerId, Snapshot};
use raftworks_sim::Command;
use raftworks_sim::hash::payload_hash;

use super::exactly_once::{ApplySummary, DuplicateError};
use super::property::Property;
use super::quorum::QuorumConfig;
use super::violation::{SnapshotFault, ViolationDetail};
use super::{Checker, hashed_log, server_slot};

/// Result of the first application of a log index. Every later application must match it.
#[derive(Clone, Copy, Debug)]
pub(super) struct AppliedEntry {
    entry_hash: u64,
    /// Digest of the state machine after the entry.
    digest: u64,
    /// Effect of the entry on the state machine.
    effect: ApplySummary,
}

/// State machines and snapshots.
impl Checker {
    /// Records that a server applied an entry. `digest` is the hash of its state machine
    /// afterwards.
    pub(crate) fn on_applied(
        &mut self,
        server: ServerId,
        entry: &Entry<Command>,
        effect: ApplySummary,
        digest: u64,
    ) {
        let index = entry.index;
        let record = &mut self.servers[server_slot(server)];
        let before = std::mem::replace(&mut record.applied, index);
        self.results
            .check(Property::IndexOrder, index == before.next(), || {
                ViolationDetail::AppliedOutOfOrder {
                    server,
                    index,
                    before,
                }
            });
        let current = AppliedEntry {
            entry_hash: hashed_log::entry_hash(entry.term, payload_hash(&entry.payload)),
            digest,
            effect,
        };
        match self.applied.get(index.0 as usize - 1).copied() {
            None if self.applied.len() as u64 + 1 != index.0 => {}
            None => self.record_first_application(entry, current),
            Some(first) => self.check_repeat_application(server, entry, current, first),
        }
    }

    fn record_first_application(&mut self, entry: &Entry<Command>, current: AppliedEntry) {
        self.applied.push(current);
        let Some(command) = entry.command() else {
            return;
        };
        let moment = self.moment();
        self.responses.apply(entry.index, command, moment);
        let result = self
            .sessions
            .on_applied(command, entry.index, current.effect);
        self.check_exactly_once(command, entry.index, result);
    }

    fn check_repeat_application(
        &mut self,
        server: ServerId,
        entry: &Entry<Command>,
        current: AppliedEntry,
        first: AppliedEntry,
    ) {
        let index = entry.index;
        let same = current.entry_hash == first.entry_hash;
        self.results.check(Property::StateMachineSafety, same, || {
            ViolationDetail::AppliedDifferently { server, index }
        });
        if !same {
            return;
        }
        if let Some(command) = entry.command() {
            let result = match (current.effect == first.effect, current.effect.executed) {
                (true, _) => Ok(()),
                (false, true) => Err(DuplicateError::AppliedTwice),
                (false, false) => Err(DuplicateError::DifferentResponse),
            };
            self.check_exactly_once(command, index, result);
        }
        self.results.check(
            Property::StateMachineSafety,
            current.digest == first.digest,
            || ViolationDetail::StatesDiffer { server, index },
        );
    }

    fn check_exactly_once(
        &mut self,
        command: &Command,
        index: Index,
        result: Result<(), DuplicateError>,
    ) {
        let (client, sequence) = (command.client(), command.sequence());
        self.results
            .check(Property::ExactlyOnce, result.is_ok(), || match result {
                Err(DuplicateError::DifferentResponse) => ViolationDetail::ResponsesDiffer {
                    client,
                    sequence,
                    index,
                },
                _ => ViolationDetail::AppliedTwice {
                    client,
                    sequence,
                    index,
                },
            });
    }

    /// Records that a server restarted with a durable state machine, as of index `applied`.
    pub(crate) fn on_state_recovered(&mut self, server: ServerId, applied: Index) {
        self.record_mut(server).applied = applied;
    }

    /// Checks a snapshot that a server has just taken. `digest` is the hash of its state machine.
    pub(crate) fn on_snapshot_taken(&mut self, server: ServerId, snapshot: &Snapshot, digest: u64) {
        let fault = self.snapshot_fault(snapshot, Some(digest));
        self.check_snapshot(server, snapshot, fault);
    }

    /// Checks a received snapshot and installs it in the in-memory log. Called when the last chunk
    /// arrives.
    pub(crate) fn on_snapshot_installed(&mut self, server: ServerId, snapshot: &Snapshot) {
        let record = self.record(server);
        let last = snapshot.last.index;
        let kept = record.memory.get(last);
        let kept = kept.is_some_and(|entry| entry.term == snapshot.last.term);
        let fault = if record.observed.commit > last || record.observed.applied > last {
            Some(SnapshotFault::LowersIndices)
        } else if kept && !self.committed.log().agrees_with(&record.memory, last) {
            Some(SnapshotFault::Suffix)
        } else {
            self.snapshot_fault(snapshot, None)
        };
        self.check_snapshot(server, snapshot, fault);
        self.replace_log_with_snapshot(server, snapshot);
    }

    /// Checks a state machine that was restored from a snapshot. `digest` is its hash.
    pub(crate) fn on_snapshot_restored(
        &mut self,
        server: ServerId,
        snapshot: &Snapshot,
        digest: u64,
    ) {
        let record = self.record_mut(server);
        let before = std::mem::replace(&mut record.applied, snapshot.last.index);
        let fault = if before > snapshot.last.index {
            Some(SnapshotFault::LowersIndices)
        } else {
            self.snapshot_fault(snapshot, Some(digest))
        };
        self.check_snapshot(server, snapshot, fault);
    }

    fn check_snapshot(
        &mut self,
        server: ServerId,
        snapshot: &Snapshot,
        fault: Option<SnapshotFault>,
    ) {
        self.results
            .check(Property::SnapshotConsistency, fault.is_none(), || {
                ViolationDetail::SnapshotWrong {
                    server,
                    last: snapshot.last,
                    fault: fault.unwrap_or(SnapshotFault::LastEntry),
                }
            });
    }

    /// Returns the first mismatch between a snapshot and the committed log, if any.
    fn snapshot_fault(&self, snapshot: &Snapshot, digest: Option<u64>) -> Option<SnapshotFault> {
        let last = snapshot.last;
        let committed = self.committed.log().get(last.index);
        if committed.is_none_or(|entry| entry.term != last.term) {
            return Some(SnapshotFault::LastEntry);
        }
        let quorum_config = self.committed.configuration_at(last.index);
        if QuorumConfig::new(last.index, &snapshot.configuration).hash != quorum_config.hash {
            return Some(SnapshotFault::Configuration);
        }
        let expected = self.applied.get(last.index.0 as usize - 1);
        let differs = match (digest, expected) {
            (Some(digest), Some(expected)) => digest != expected.digest,
            _ => false,
        };
        differs.then_some(SnapshotFault::State)
    }
}
