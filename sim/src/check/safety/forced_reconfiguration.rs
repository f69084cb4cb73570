//! Updates the invariant checker's records after a forced reconfiguration. In a forced
//! reconfiguration, an operator overwrites one server's list of cluster members because the cluster
//! has permanently lost its quorum.
//!
//! Committed entries that this server lacks are deliberately lost. The loss is reported once, and
//! later events are checked against the surviving log. Clients may still observe the loss, which
//! the linearizability check (I23) reports.

use raftworks_core::{Index, ServerId};

use super::property::Property;
use super::violation::ViolationDetail;
use super::{Checker, server_slot};

impl Checker {
    /// Records that `server` is about to start with a forced configuration.
    pub(crate) fn on_forced_reconfiguration(&mut self, server: ServerId) {
        self.faults.data_lost = true;
        let durable = &self.servers[server_slot(server)].durable;
        let forced = durable.last().index;
        if let Some(record) = durable.get(forced) {
            // No leader created this entry, so the checker has not seen it yet.
            self.ghost_entries.register(forced, record);
        }
        let committed = self.committed.log();
        let common = (0..=committed.len().min(durable.len())).rev().map(Index);
        let mut common = common.skip_while(|&index| !committed.agrees_with(durable, index));
        let kept = common.next().unwrap_or_default();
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
        }
    }
}
