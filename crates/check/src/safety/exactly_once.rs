//! Checks that each client command takes effect only once, and that a retry gets the same response
//! as the original. This is the exactly-once property, I21.

use raftworks_core::Index;
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::kv::{ApplyResult, hash_of_outcome};
use raftworks_sim::{ClientId, Command, CommandResult};

use super::write_once_map::WriteOnceMap;

/// Summary of how a state machine handled a command.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct ApplySummary {
    /// Whether the state machine treated the command as new, rather than as a duplicate.
    pub(crate) executed: bool,
    /// Whether the command was a duplicate whose cached response had already been discarded.
    pub(crate) expired: bool,
    /// Hash of the command's result.
    pub(crate) result_hash: u64,
}

impl From<&ApplyResult> for ApplySummary {
    fn from(applied: &ApplyResult) -> ApplySummary {
        ApplySummary {
            executed: !applied.duplicate,
            expired: applied.outcome == CommandResult::Expired,
            result_hash: hash_of_outcome(&applied.outcome),
        }
    }
}

/// Incorrect handling of a duplicate command.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum DuplicateError {
    /// The duplicate changed the state again.
    AppliedTwice,
    /// The duplicate got a different response than the original.
    DifferentResponse,
}

/// Lowest sequence number that a client still awaits a response to, according to the log so far.
///
/// Each increase is stored with its log index, so that it can be undone if that entry is lost.
#[derive(Clone, Debug, Default)]
pub(super) struct FirstPending(ChunkedVec<(Index, u64)>);

impl FirstPending {
    pub(super) fn get(&self) -> u64 {
        self.0.last().map_or(0, |&(_, sequence)| sequence)
    }

    /// Records the acknowledgments that `command`, the entry at `index`, carries.
    pub(super) fn raise(&mut self, index: Index, command: &Command) {
        if command.first_pending() > self.get() {
            self.0.push((index, command.first_pending()));
        }
    }

    /// Undoes the increases after index `kept`.
    pub(super) fn discard_after(&mut self, kept: Index) {
        let retained = self.0.partition_point(|&(index, _)| index <= kept);
        self.0.truncate(retained);
    }
}

#[derive(Clone, Debug, Default)]
struct SessionRecord {
    /// Log index and result hash of each command that took effect, by sequence number.
    effects: WriteOnceMap<u64, (Index, u64)>,
    first_pending: FirstPending,
}

/// Sessions of all clients, indexed by client id.
#[derive(Clone, Debug, Default)]
pub(super) struct SessionChecker {
    clients: Vec<SessionRecord>,
}

impl SessionChecker {
    fn session_mut(&mut self, client: ClientId) -> &mut SessionRecord {
        let slot = client.0 as usize;
        if slot >= self.clients.len() {
            self.clients.resize_with(slot + 1, SessionRecord::default);
        }
        &mut self.clients[slot]
    }

    /// Forgets the commands that took effect after index `kept`.
    pub(super) fn discard_after(&mut self, kept: Index) {
        for session in &mut self.clients {
            session.effects.retain(|&(index, _)| index <= kept);
            session.first_pending.discard_after(kept);
        }
    }

    /// Records the first application of the entry at `index`, and checks that the state machine
    /// deduplicated its command correctly.
    pub(super) fn on_applied(
        &mut self,
        command: &Command,
        index: Index,
        effect: ApplySummary,
    ) -> Result<(), DuplicateError> {
        // Sequence number 0 belongs to no session, so such a command is never deduplicated.
        let sequence = command.sequence();
        if sequence == 0 {
            return Ok(());
        }

        let session = self.session_mut(command.client());
        session.first_pending.raise(index, command);

        if effect.executed {
            let (first, _) = session
                .effects
                .get_or_insert(sequence, (index, effect.result_hash));
            return if first == index {
                Ok(())
            } else {
                Err(DuplicateError::AppliedTwice)
            };
        }

        // A cached response may be discarded only once the client no longer awaits it.
        let same_response = if effect.expired {
            sequence < session.first_pending.get()
        } else {
            let original = session.effects.get(sequence);
            original.is_some_and(|(_, result_hash)| result_hash == effect.result_hash)
        };
        if same_response {
            Ok(())
        } else {
            Err(DuplicateError::DifferentResponse)
        }
    }
}
