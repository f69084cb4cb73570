//! Remembers the entries that followers have overwritten, so that views can still draw them.

use std::collections::VecDeque;

use raftworks_core::{Entry, Index, Note, ServerId};
use raftworks_sim::host::host_index;
use raftworks_sim::{Action, Author, Command, EventKind, Host, World};

/// The number of entries at the end of each log that are remembered if they are overwritten.
const TAIL_LENGTH: u64 = 16;

/// An entry that a server removed because it conflicted with the leader's log (§5.3).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OverwrittenEntry {
    /// The server that removed the entry.
    pub server: ServerId,
    /// The entry.
    pub entry: Entry<Command>,
}

/// The entries that have been overwritten since the last action other than a read.
#[derive(Clone, Debug, Default)]
pub(crate) struct OverwrittenEntries {
    /// At most one entry per server and index.
    entries: Vec<OverwrittenEntry>,
    /// A copy of the end of each server's log, from before the latest event.
    tails: Vec<VecDeque<Entry<Command>>>,
}

impl OverwrittenEntries {
    pub(crate) fn entries(&self) -> &[OverwrittenEntry] {
        &self.entries
    }

    /// Records the latest event of `world`.
    pub(super) fn observe(&mut self, world: &World) {
        let event = world.event();
        // A read is how the user checks that an overwritten write is gone.
        if let EventKind::Acted {
            action,
            author: Author::User | Author::Scenario,
            skipped: None,
            ..
        } = &event.kind
            && !is_read(action)
        {
            self.entries.clear();
        }

        for &(server, note) in &event.notes {
            if let Note::EntriesRemoved { first, last } = note {
                self.record(server, first, last);
            }
        }

        // This comes last, because `record` finds the removed entries in the old tails.
        self.remember_tails(world);
    }

    fn record(&mut self, server: ServerId, first: Index, last: Index) {
        // Only the latest overwrite of each server is kept, which bounds the list.
        self.entries.retain(|earlier| earlier.server != server);

        let tail = self.tails.get(host_index(server));
        for entry in tail.into_iter().flatten() {
            if (first..=last).contains(&entry.index) {
                let entry = entry.clone();
                self.entries.push(OverwrittenEntry { server, entry });
            }
        }
    }

    pub(super) fn remember_tails(&mut self, world: &World) {
        self.tails.resize_with(world.hosts().len(), VecDeque::new);
        for (host, tail) in world.hosts().iter().zip(&mut self.tails) {
            update_tail(host, tail);
        }
    }
}

fn is_read(action: &Action) -> bool {
    matches!(
        action,
        Action::Read { .. } | Action::ReadOnce { .. } | Action::Submit { value: None, .. }
    )
}

/// Makes `tail` a copy of the end of the log of `host`, copying only the entries that have changed.
fn update_tail(host: &Host, tail: &mut VecDeque<Entry<Command>>) {
    let log = host.node().log();
    if tail.back().map(Entry::position) == Some(log.last()) {
        return;
    }

    // Drop the trailing copies that no longer match the log.
    while let Some(copy) = tail.back()
        && log.get(copy.index).map(Entry::position) != Some(copy.position())
    {
        tail.pop_back();
    }

    let last = log.last().index.0;
    let first = (last + 1).saturating_sub(TAIL_LENGTH);
    let next = tail.back().map_or(0, |copy| copy.index.0 + 1).max(first);
    tail.extend((next..=last).filter_map(|index| log.get(Index(index)).cloned()));
    tail.retain(|copy| copy.index.0 >= first);
}
