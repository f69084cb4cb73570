//! Tracks forced reconfigurations, in which an operator overwrites one server's list of cluster
//! members because the cluster has permanently lost its quorum.
//!
//! Forcing a configuration loses nothing by itself. For example, if it is forced on two servers,
//! the one with the longer log wins the election, and the other's log is overwritten. Committed
//! entries are lost only when a forced entry is committed in a log that lacks them. The loss is
//! reported then, once, and later events are checked against the surviving log. Clients may still
//! observe the loss, which the linearizability check (I23) reports.

use raftworks_core::{Index, ServerId, Term};

use super::hashed_log::{HashedEntry, HashedLog};
use super::property::Property;
use super::violation::ViolationDetail;
use super::{Checker, server_slot};

/// The forced configuration entries that are not committed yet but still could be.
#[derive(Clone, Debug, Default)]
pub(super) struct ForcedEntries(Vec<ForcedEntry>);

#[derive(Clone, Copy, Debug)]
struct ForcedEntry {
    server: ServerId,
    index: Index,
    entry: HashedEntry,
}

impl ForcedEntries {
    /// Returns the server on which an entry of `log`, up to `last`, was forced.
    pub(super) fn origin_in(&self, log: &HashedLog, last: Index) -> Option<ServerId> {
        let forced = self
            .0
            .iter()
            .find(|forced| forced.index <= last && log.get(forced.index) == Some(forced.entry))?;
        Some(forced.server)
    }

    /// Returns whether the leader of `term` may have been elected with a forced entry.
    pub(super) fn precede(&self, term: Term) -> bool {
        self.0.iter().any(|forced| forced.entry.term < term)
    }

    /// Forgets the entries that a commit in `term` has either included or superseded.
    pub(super) fn on_commit(&mut self, term: Term) {
        self.0.retain(|forced| forced.entry.term >= term);
    }
}

impl Checker {
    /// Records that `server` is about to start with a forced configuration.
    pub(crate) fn on_forced_reconfiguration(&mut self, server: ServerId) {
        self.faults.data_lost = true;

        let durable = &self.servers[server_slot(server)].durable;
        let index = durable.last().index;
        if let Some(entry) = durable.get(index) {
            // No leader created this entry, so the checker has not seen it yet.
            self.ghost_entries.register(index, entry);
            self.forced.0.push(ForcedEntry {
                server,
                index,
                entry,
            });
        }
    }

    /// Reports and discards the committed entries that `log` lacks. Called when an entry that was
    /// forced on `server` is about to be committed as part of `log`.
    pub(super) fn discard_lost_entries(&mut self, server: ServerId, log: &HashedLog) {
        let kept = self.committed.log().last_common_index(log);
        let last = self.committed.last();
        let complete = self
            .results
            .check(Property::LeaderCompleteness, kept == last, || {
                ViolationDetail::LostByForcedReconfiguration {
                    server,
                    first: kept.next(),
                    last,
                }
            });

        if !complete {
            self.committed.discard_after(kept);
            self.applied.truncate(kept.0 as usize);
            self.sessions.discard_after(kept);
            self.responses.discard_after(kept);
            self.responses.on_divergence(kept.next());
        }
    }
}
