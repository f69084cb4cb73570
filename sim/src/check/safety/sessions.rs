//! Exactly-once check (I21): each command takes effect once, and a duplicate gets the original
//! response.

use raftworks_core::Index;

use super::write_once_map::Firsts;
use crate::client::ClientId;
use crate::node::command::{Command, Outcome};
use crate::node::kv_store::{Applied, hash_of_outcome};

/// Summary of how a state machine handled a command.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Effected {
    /// Whether the state machine treated the command as new, rather than as a duplicate.
    pub(crate) changed: bool,
    /// Whether the command was a duplicate whose cached response had already been discarded.
    pub(crate) forgotten: bool,
    /// Hash of the command's result.
    pub(crate) outcome: u64,
}

impl From<&Applied> for Effected {
    fn from(applied: &Applied) -> Effected {
        Effected {
            changed: !applied.repeated,
            forgotten: applied.outcome == Outcome::Forgotten,
            outcome: hash_of_outcome(&applied.outcome),
        }
    }
}

/// Incorrect handling of a duplicate command.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Repetition {
    /// The duplicate changed the state again.
    Changed,
    /// The duplicate got a different response than the original.
    Answered,
}

/// The checker's record of one client session.
#[derive(Clone, Debug, Default)]
struct Session {
    /// Log index and result hash of each command that took effect, by sequence number.
    effects: Firsts<u64, (Index, u64)>,
    /// Lowest sequence number that the client still awaits a response to, according to the log so
    /// far.
    unanswered: u64,
}

/// Sessions of all clients, indexed by client id.
#[derive(Clone, Debug, Default)]
pub(super) struct Sessions {
    clients: Vec<Session>,
}

impl Sessions {
    fn of(&mut self, client: ClientId) -> &mut Session {
        let place = client.0 as usize;
        if place >= self.clients.len() {
            self.clients.resize_with(place + 1, Session::default);
        }
        &mut self.clients[place]
    }

    /// Forgets the commands that took effect after index `kept`.
    pub(super) fn give_up_after(&mut self, kept: Index) {
        for session in &mut self.clients {
            session.effects.retain(|&(index, _)| index <= kept);
        }
    }

    /// Records the first application of the entry at `index`, and checks that the state machine
    /// deduplicated its command correctly.
    pub(super) fn applied(
        &mut self,
        command: &Command,
        index: Index,
        effect: Effected,
    ) -> Result<(), Repetition> {
        let sequence = command.sequence();
        if sequence == 0 {
            return Ok(());
        }
        let session = self.of(command.client());
        session.unanswered = session.unanswered.max(command.unanswered());
        if effect.changed {
            let (first, _) = session.effects.first(sequence, (index, effect.outcome));
            return if first == index {
                Ok(())
            } else {
                Err(Repetition::Changed)
            };
        }
        let answers_as_before = match session.effects.get(sequence) {
            _ if effect.forgotten => sequence < session.unanswered,
            Some((_, answer)) => answer == effect.outcome,
            None => false,
        };
        if answers_as_before {
            Ok(())
        } else {
            Err(Repetition::Answered)
        }
    }
}
