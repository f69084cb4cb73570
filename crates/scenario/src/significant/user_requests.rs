//! Follows the user's requests, to report what their responses do not reveal: a second entry, the
//! fate of an abandoned write, and a stale value.

use raftworks_check::history::OperationStatus;
use raftworks_check::{History, OperationRecord};
use raftworks_core::{Index, Note, Position, ServerId};
use raftworks_sim::{ClientId, CommandKind, CommandResult, Invocation, World};

use super::{SignificantEvent, logs_with};

/// Maximum number of unacknowledged writes to follow.
const MAX_WRITES: usize = 8;
/// Maximum number of entries to follow for one write. Each retry can add one.
const MAX_ENTRIES: usize = 64;

/// The user's requests that a leader has appended.
#[derive(Clone, Debug, Default)]
pub(super) struct UserRequests {
    /// The sequence number, leader and entry of the last request to be appended.
    last_appended: Option<(u64, ServerId, Position)>,
    /// The writes that have not been acknowledged, oldest first.
    writes: Vec<AppendedWrite>,
}

#[derive(Clone, Debug)]
struct AppendedWrite {
    sequence: u64,
    /// The entries that contain the write and are still in some log.
    entries: Vec<Position>,
}

impl UserRequests {
    /// Records that `leader` has appended a request of the user at `index`. Returns an event if the
    /// same request was also the last one to be appended.
    pub(super) fn on_appended(
        &mut self,
        world: &World,
        leader: ServerId,
        index: Index,
    ) -> Option<SignificantEvent> {
        let entry = world.host(leader)?.node().log().get(index)?;
        let command = entry.command()?;
        let sequence = command.sequence();
        let position = Position {
            term: entry.term,
            index,
        };
        if !matches!(command.kind(), CommandKind::Get) {
            self.follow(sequence, position);
        }

        let last = self.last_appended.replace((sequence, leader, position));
        let (last_sequence, last_leader, last_position) = last?;
        if last_sequence != sequence {
            return None;
        }
        Some(SignificantEvent::AppendedAgain {
            earlier: (last_leader, last_position),
            later: (leader, position),
        })
    }

    fn follow(&mut self, sequence: u64, entry: Position) {
        let mut writes = self.writes.iter_mut();
        if let Some(write) = writes.find(|write| write.sequence == sequence) {
            write.entries.push(entry);
        } else {
            let entries = vec![entry];
            self.writes.push(AppendedWrite { sequence, entries });
        }
        // Forget a write entirely, or it would seem lost while one of its entries survives.
        self.writes
            .retain(|write| write.entries.len() <= MAX_ENTRIES);
        if self.writes.len() > MAX_WRITES {
            self.writes.remove(0);
        }
    }

    /// Returns the fate of each abandoned write that the latest event has decided.
    pub(super) fn decided_writes(
        &mut self,
        world: &World,
        history: &History,
    ) -> Vec<SignificantEvent> {
        let mut fates = Vec::new();
        self.writes.retain_mut(|write| {
            let Some(record) = history.get_by_sequence(ClientId::USER, write.sequence) else {
                return false;
            };
            let fate = write.update(world, record);
            match record.status {
                // The client retries a pending write, so nothing is decided yet.
                OperationStatus::Pending => true,
                OperationStatus::Completed { .. } | OperationStatus::Failed { .. } => false,
                OperationStatus::Abandoned { .. } => {
                    let is_open = fate.is_none() && !write.entries.is_empty();
                    fates.extend(fate);
                    is_open
                }
            }
        });
        fates
    }
}

impl AppendedWrite {
    /// Forgets the entries that are in no log any more. Returns an event if the write has been
    /// applied, or if the latest event has overwritten its last entry.
    fn update(&mut self, world: &World, record: &OperationRecord) -> Option<SignificantEvent> {
        if record.effect.is_some() {
            let write = record.invocation.clone();
            return Some(SignificantEvent::AbandonedWriteApplied { write });
        }
        let entry = *self.entries.last()?;
        self.entries.retain(|&entry| logs_with(world, entry) > 0);
        // A crash or a snapshot also removes entries, but does not overwrite them.
        let mut notes = world.event().notes.iter();
        let is_overwrite = notes.any(|(_, note)| matches!(note, Note::EntriesRemoved { .. }));
        if !self.entries.is_empty() || !is_overwrite {
            return None;
        }
        let write = record.invocation.clone();
        Some(SignificantEvent::AbandonedWriteOverwritten { write, entry })
    }
}

/// Returns an event if the user's request `sequence` is a completed read that missed a write which
/// had been acknowledged before the read began.
pub(super) fn stale_read(history: &History, sequence: u64) -> Option<SignificantEvent> {
    let read = history.get_by_sequence(ClientId::USER, sequence)?;
    let Invocation::Read { key, .. } = &read.invocation else {
        return None;
    };
    let OperationStatus::Completed { by, index, .. } = read.status else {
        return None;
    };
    let missed = history.records().find(|write| {
        let is_missed = write
            .effect
            .as_ref()
            .is_some_and(|effect| effect.outcome == CommandResult::Done && effect.index > index);
        let is_earlier =
            matches!(write.status, OperationStatus::Completed { at, .. } if at < read.invoked);
        is_missed && is_earlier && write.invocation.key() == &**key
    })?;
    Some(SignificantEvent::StaleRead {
        read: read.invocation.clone(),
        server: by,
        missed: missed.invocation.clone(),
    })
}
