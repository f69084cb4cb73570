//! Handles a forced reconfiguration, in which an operator overrides a server's membership after the
//! permanent loss of a quorum.
//!
//! Committed entries that this server lacks are deliberately lost. The loss is reported once, and
//! later events are checked against the surviving log. Clients may still observe the loss, which
//! the linearizability check (I23) reports.

use raftworks_core::{Index, ServerId};

use super::property::Property;
use super::violation::Detail;
use super::{Checks, place};

impl Checks {
    /// Records that `server` is about to start with a forced configuration.
    pub(crate) fn members_forced(&mut self, server: ServerId) {
        let own = &self.servers[place(server)].durable;
        let forced = own.last().index;
        if let Some(record) = own.get(forced) {
            // No leader created this entry, so the checker has not seen it yet.
            self.ghosts.agrees(forced, record);
        }
        let committed = self.committed.log();
        let common = (0..=committed.len().min(own.len())).rev().map(Index);
        let mut common = common.skip_while(|&index| !committed.agrees_with(own, index));
        let kept = common.next().unwrap_or_default();
        let last = self.committed.last();
        let complete = self
            .found
            .check(Property::LeaderCompleteness, kept == last, || {
                Detail::GivenUp {
                    server,
                    first: kept.next(),
                    last,
                }
            });
        if !complete {
            self.committed.give_up_after(kept);
            self.applied.truncate(kept.0 as usize);
            self.sessions.give_up_after(kept);
            self.answers.give_up_after(kept);
        }
    }
}
