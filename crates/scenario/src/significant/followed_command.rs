//! Finds out what has become of a command whose client got no result.
//!
//! Terms never decrease along a log. So once a server has applied an entry of term 2, it has also
//! applied every entry of term 1 that will ever be committed, and any other is lost. This needs no
//! index, so it still works after a snapshot has replaced the log.

use raftworks_check::OperationRecord;
use raftworks_core::Term;
use raftworks_sim::{Host, Packet, World};

use super::RequestStage;

/// A command of a manual client that has no result.
#[derive(Clone, Debug)]
pub(super) struct FollowedCommand {
    /// The number of its operation in the history.
    pub(super) number: u64,
    /// Whether it is a [submitted](raftworks_sim::Action::Submit) write that has not been refused.
    /// No other command is reported as lost.
    pub(super) is_submitted: bool,
    /// `Abandoned`, `Lost` or `AppliedUnacknowledged`, once the client has stopped waiting.
    pub(super) fate: Option<RequestStage>,
    /// The latest term in which a leader has appended it.
    appended_in: Option<Term>,
    is_applied: bool,
}

impl FollowedCommand {
    pub(super) fn new(number: u64, is_submitted: bool) -> FollowedCommand {
        FollowedCommand {
            number,
            is_submitted,
            fate: None,
            appended_in: None,
            is_applied: false,
        }
    }

    /// Records the latest event of `world`.
    pub(super) fn observe(&mut self, world: &World, record: &OperationRecord) {
        if self.fate == Some(RequestStage::AppliedUnacknowledged) {
            return;
        }

        let sequence = record.invocation.sequence();
        let appended_before = self.appended_in;
        self.is_applied |= record.effect.is_some();
        for host in world.hosts() {
            let term = host.term_of_last_entry_with(record.client, sequence);
            self.appended_in = self.appended_in.max(term);

            // If logs have diverged, the history knows only the first entry applied at an index.
            let mut results = host.store().cached_results(record.client);
            self.is_applied |= results.any(|(applied, _)| applied == sequence);
        }
        if record.ended().is_none() {
            return;
        }

        // Servers that restart forget what they had applied, which revives nothing.
        let stays_lost =
            self.fate == Some(RequestStage::Lost) && self.appended_in == appended_before;
        let cannot_commit = stays_lost || self.is_superseded(world);
        self.fate = Some(if self.is_applied {
            RequestStage::AppliedUnacknowledged
        } else if self.is_submitted && cannot_commit && !is_in_flight(world, record) {
            RequestStage::Lost
        } else {
            RequestStage::Abandoned
        });
    }

    /// Returns whether the command has no entry, or a server has applied one of a later term.
    fn is_superseded(&self, world: &World) -> bool {
        world.hosts().iter().map(Host::applied_term).max() > self.appended_in
    }
}

/// Returns whether a copy of the request may yet reach a leader.
fn is_in_flight(world: &World, record: &OperationRecord) -> bool {
    world.in_flight_messages().any(|message| {
        matches!(&message.packet, Packet::Request(request) if request.invocation == record.invocation)
    })
}
