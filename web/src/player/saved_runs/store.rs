//! The saved runs in local storage, which all browser tabs share.
//!
//! Each run has a key of its own, such as `raftworks-run-4711`, so that damage to one value cannot
//! affect another. No run is ever removed to make room.

use std::cell::OnceCell;
use std::rc::Rc;

use super::header::{Header, SavedRun};
use crate::platform::Storage;

/// Maximum size of all saved runs in megabytes.
pub const MAX_MEGABYTES: usize = 2;

pub(super) const RUN_PREFIX: &str = "raftworks-run-";

/// The headers of the saved runs, the most recently changed first.
pub type RunList = Rc<Vec<Rc<Header>>>;

/// The reason why a run cannot be written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NoRoom {
    /// The saved runs would exceed [`MAX_MEGABYTES`].
    Limit,
    /// The browser's storage is full or blocked.
    Browser,
}

/// Access to the saved runs.
pub(super) struct Store {
    pub(super) storage: Rc<dyn Storage>,
    /// Returns the time in milliseconds since 1970.
    now_ms: fn() -> u64,
    /// Cache of the list, so that a save reads no other run.
    list: OnceCell<RunList>,
}

impl Store {
    pub(super) fn new(storage: Rc<dyn Storage>, now_ms: fn() -> u64) -> Store {
        Store {
            storage,
            now_ms,
            list: OnceCell::new(),
        }
    }

    pub(super) fn get(&self, key: u64) -> Option<SavedRun> {
        let text = self.storage.get(&storage_key(key))?;
        Some(SavedRun::parse(key, &text))
    }

    pub(super) fn list(&self) -> &RunList {
        self.list.get_or_init(|| {
            let mut list = Vec::new();
            for name in self.storage.keys() {
                if let Some(run) = parse_key(&name).and_then(|key| self.get(key)) {
                    insert(&mut list, run.header);
                }
            }
            Rc::new(list)
        })
    }

    /// Has the whole list read again.
    pub(super) fn forget_list(&mut self) {
        self.list.take();
    }

    /// Updates the list after a change of the run with this key. Returns whether more than the run's
    /// playhead has changed.
    pub(super) fn refresh(&mut self, key: u64) -> bool {
        let header = self.get(key).map(|run| run.header);
        let Some(list) = self.list.get_mut() else {
            return false;
        };

        let list = Rc::make_mut(list);
        let index = list.iter().position(|other| other.key == key);
        let before = index.map(|index| list.remove(index));
        let identity = |header: &Header| (header.revision, header.name.clone());
        let has_changed = before.as_deref().map(identity) != header.as_ref().map(identity);
        if let Some(header) = header {
            insert(list, header);
        }
        has_changed
    }

    pub(super) fn now_ms(&self) -> u64 {
        (self.now_ms)()
    }

    /// Returns a time for a change that makes its run the most recent, even if the clock was set
    /// back.
    pub(super) fn next_change_ms(&self) -> u64 {
        let latest_ms = self.list().first().map_or(0, |run| run.changed_ms);
        self.now_ms().max(latest_ms.saturating_add(1))
    }

    /// Writes new work. If it does not fit, nothing changes.
    pub(super) fn add(&mut self, run: &SavedRun) -> Result<(), NoRoom> {
        let (mut total_bytes, mut replaced_bytes) = (0, 0);
        for other in self.list().iter() {
            total_bytes += other.bytes();
            if other.key == run.header.key {
                replaced_bytes = other.bytes();
            }
        }

        let growth_bytes = run.header.bytes().saturating_sub(replaced_bytes);
        if growth_bytes > 0 && total_bytes + growth_bytes > MAX_MEGABYTES * 1_000_000 {
            return Err(NoRoom::Limit);
        }
        self.put(run)
    }

    /// Writes a run without regard to the limit, which suits a new playhead or name.
    pub(super) fn put(&mut self, run: &SavedRun) -> Result<(), NoRoom> {
        let key = run.header.key;
        if !self.storage.set(&storage_key(key), &run.text) {
            return Err(NoRoom::Browser);
        }
        self.refresh(key);
        Ok(())
    }

    pub(super) fn remove(&mut self, key: u64) {
        self.storage.remove(&storage_key(key));
        self.refresh(key);
    }

    /// Removes the attempts at `challenge` that are neither the latest nor the best win.
    pub(super) fn remove_superseded_attempts(&mut self, challenge: &str) {
        if challenge.is_empty() {
            return;
        }

        let mut attempts = Vec::clone(self.list());
        attempts.retain(|header| header.challenge == challenge);
        let wins = attempts.iter().filter(|run| run.winning_moves.is_some());
        let best_win = wins.min_by_key(|win| win.winning_moves);

        for attempt in attempts.iter().skip(1) {
            // Another browser tab may have changed or renamed it a moment ago.
            let is_as_listed = |run: SavedRun| run.header == **attempt;
            if Some(attempt) != best_win && self.get(attempt.key).is_some_and(is_as_listed) {
                self.remove(attempt.key);
            }
        }
    }
}

/// Returns the key of the run that local storage has under `name`, if that is a run.
pub(super) fn parse_key(name: &str) -> Option<u64> {
    name.strip_prefix(RUN_PREFIX)?.parse().ok()
}

fn storage_key(key: u64) -> String {
    [RUN_PREFIX, &key.to_string()].concat()
}

fn insert(list: &mut Vec<Rc<Header>>, header: Header) {
    let index = list.partition_point(|other| other.changed_ms > header.changed_ms);
    list.insert(index, Rc::new(header));
}
