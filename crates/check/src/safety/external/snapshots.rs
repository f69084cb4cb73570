//! Checks an external node's snapshots, and the entries that it applies.

use raftworks_core::{Entry, Index, Payload, Position, ServerId};
use raftworks_sim::Command;
use raftworks_sim::host::ExternalNode;

use super::placeholder_log;
use crate::safety::hashed_log::HashedLog;
use crate::safety::violation::{SnapshotFault, ViolationDetail};
use crate::safety::{ApplySummary, Checker, Property};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SnapshotOrigin {
    Reported,
    Recovered,
}

impl Checker {
    /// Checks that a new snapshot ends with an entry of the node's log or with a committed one. In
    /// the second case, the snapshot replaces the log.
    pub(super) fn check_snapshot_base(
        &mut self,
        server: ServerId,
        last: Position,
        origin: SnapshotOrigin,
    ) {
        let prefix = if let Some(prefix) = self.prefix_up_to(server, last) {
            self.check_snapshot(server, last, None);
            prefix
        } else {
            self.check_snapshot(server, last, Some(SnapshotFault::LastEntry));
            placeholder_log(last)
        };
        if self.record(server).memory.agrees_with(&prefix, last.index) {
            return;
        }

        if origin == SnapshotOrigin::Reported {
            self.truncate_conflicts(server, last.term, &prefix);
        }
        let quorums = *self.committed.configuration_at(last.index);
        self.record_mut(server).replace_log(prefix, quorums);
    }

    /// Returns the log that a snapshot ending at `last` covers, or `None` if neither the server nor
    /// the committed log has that entry.
    pub(super) fn prefix_up_to(&self, server: ServerId, last: Position) -> Option<HashedLog> {
        let known = [self.committed.log(), &self.record(server).memory];
        let mut prefix = known
            .into_iter()
            .find(|log| log.has_position(last))?
            .clone();
        prefix.truncate_from(last.index.next());
        Some(prefix)
    }

    /// Appends no-op entries up to `last`, for the snapshot that a cluster starts from.
    pub(super) fn fill_log(&mut self, server: ServerId, last: Position) {
        for index in (1..=last.index.0).map(Index) {
            let entry = Entry {
                index,
                term: last.term,
                payload: Payload::Noop,
            };
            self.append(server, &entry);
        }
    }

    /// Checks an applied entry against the node's own log and the entries that others applied.
    pub(crate) fn on_external_apply(
        &mut self,
        node: &ExternalNode,
        entry: &Entry<Command>,
        effect: ApplySummary,
        digest: u64,
    ) {
        let server = node.config.id;
        let index = entry.index;

        // The log is only a description, so a mismatch breaks a rule, not a guarantee.
        if let Some(logged) = node.log.get(index) {
            let is_same = logged.command() == entry.command();
            self.results.check(Property::IndexOrder, is_same, || {
                ViolationDetail::AppliedUnlikeLog { server, index }
            });
        }

        self.on_applied(server, entry, effect, digest);
    }

    /// Checks that a node restores a state that some server has had, and that is not older than its
    /// own, which was at index `previous`.
    pub(crate) fn on_external_restore(
        &mut self,
        node: &ExternalNode,
        previous: Index,
        index: Index,
    ) {
        // The snapshot's members must now be in use, even if the status has not changed.
        self.record_mut(node.config.id).external.has_reported = true;

        // Beyond the ghost log, use the term that the node reports for its snapshot.
        let entry = self.committed.log().get(index);
        let term = entry.map_or(node.log.base().term, |entry| entry.term);
        let was_applied = index.0 <= self.applied.len() as u64;
        let fault = if was_applied {
            None
        } else {
            Some(SnapshotFault::State)
        };
        self.check_restore(node.config.id, previous, Position { term, index }, fault);
    }
}
