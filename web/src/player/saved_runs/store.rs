//! The saved runs in local storage, which all browser tabs share.
//!
//! Each run has a key of its own, so that damage to one value cannot affect another. The value is a
//! header for the list of runs, a space, and the [document](RunDocument):
//!
//! ```text
//! raftworks-run-4711    changed=1799150000000&revision=93&title=My+cluster&last=Heal run=1&…
//! raftworks-open-4711   1799150000000
//! ```
//!
//! The second key is there while a browser tab shows the run.

use std::rc::Rc;

use raftworks_view::app::document::{EncodedDocument, RunDocument};
use raftworks_view::app::share_link::{pairs, query, value};
use raftworks_view::{i18n, t};

use crate::platform::Storage;

/// Maximum number of saved runs.
pub const MAX_RUNS: usize = 20;
/// Maximum size of all saved runs in megabytes, of which each character takes two bytes.
pub const MAX_MEGABYTES: usize = 2;
/// That size in characters.
const MAX_CHARS: usize = MAX_MEGABYTES * 1_000_000 / 2;
/// Room for the two keys of a run, and its mark.
const OVERHEAD_CHARS: usize = 100;

pub(super) const RUN_PREFIX: &str = "raftworks-run-";
const OPEN_PREFIX: &str = "raftworks-open-";
/// Time for which a run counts as open. A browser that is killed leaves its marks behind.
const OPEN_MS: u64 = 24 * 60 * 60 * 1_000;

/// A run as it is stored.
#[derive(Clone, PartialEq, Debug)]
pub struct SavedRun {
    /// The number in its key.
    pub key: u64,
    /// The time of its last change, in milliseconds since 1970.
    pub changed_ms: u64,
    /// Its title, which is empty if it has none.
    pub title: String,
    /// The user's last action.
    pub last_action: String,
    /// The revision of its document, or `None` if the header is damaged.
    pub(super) revision: Option<u64>,
    /// The stored value.
    pub text: Rc<str>,
}

impl SavedRun {
    pub(super) fn new(
        key: u64,
        document: &RunDocument,
        encoded: &EncodedDocument,
        changed_ms: u64,
    ) -> SavedRun {
        let last_action = match document.last_command() {
            Some((action, time)) => t!("runs-action", action, time = i18n::time(time.0)),
            None if document.work.draft.is_some() => t!("runs-draft").to_owned(),
            None => String::new(),
        };
        let header = query(&[
            ("title", document.work.title.clone()),
            ("last", last_action),
            ("changed", changed_ms.to_string()),
            ("revision", encoded.revision.to_string()),
        ]);
        SavedRun::parse(key, &[header.as_str(), &encoded.text].join(" "))
    }

    /// Reads as much of the header as is there.
    pub(super) fn parse(key: u64, text: &str) -> SavedRun {
        let header = text.split(' ').next().unwrap_or_default();
        let header = pairs(header).unwrap_or_default();
        let field = |name| value(&header, name).unwrap_or_default();
        SavedRun {
            key,
            changed_ms: field("changed").parse().unwrap_or_default(),
            title: field("title").to_owned(),
            last_action: field("last").to_owned(),
            revision: field("revision").parse().ok(),
            text: text.into(),
        }
    }

    /// Returns the run's document, unless it is damaged.
    pub fn document(&self) -> Option<RunDocument> {
        RunDocument::decode(self.text.split_once(' ')?.1)
    }

    fn chars(&self) -> usize {
        self.text.len() + OVERHEAD_CHARS
    }
}

/// Access to the saved runs.
pub(super) struct Store {
    pub(super) storage: Rc<dyn Storage>,
    /// Returns the time in milliseconds since 1970.
    pub(super) now_ms: fn() -> u64,
}

impl Store {
    pub(super) fn get(&self, key: u64) -> Option<SavedRun> {
        let text = self.storage.get(&name(RUN_PREFIX, key))?;
        Some(SavedRun::parse(key, &text))
    }

    /// Returns all runs, the most recently changed first.
    pub(super) fn list(&self) -> Vec<SavedRun> {
        let mut runs: Vec<SavedRun> = Vec::new();
        for name in self.storage.keys() {
            let key = name
                .strip_prefix(RUN_PREFIX)
                .and_then(|key| key.parse().ok());
            if let Some(run) = key.and_then(|key| self.get(key)) {
                let index = runs.partition_point(|other| other.changed_ms > run.changed_ms);
                runs.insert(index, run);
            }
        }
        runs
    }

    /// Returns a time for a change that makes its run the most recent, even if the clock was set
    /// back.
    pub(super) fn next_change_ms(&self) -> u64 {
        let latest_ms = self.list().first().map_or(0, |run| run.changed_ms);
        (self.now_ms)().max(latest_ms.saturating_add(1))
    }

    /// Writes a run. Returns `false`, and changes nothing, if it does not fit.
    pub(super) fn put(&self, run: &SavedRun) -> bool {
        run.chars() <= MAX_CHARS && self.storage.set(&name(RUN_PREFIX, run.key), &run.text)
    }

    /// Writes a run as the most recent one. Returns the runs that had to make room, or `None` if it
    /// does not fit.
    ///
    /// Unless it `may_evict`, the number of runs exceeds its limit until the next change.
    pub(super) fn add(&self, run: &SavedRun, may_evict: bool) -> Option<Vec<SavedRun>> {
        let mut others = self.list();
        others.retain(|other| other.key != run.key);
        let mut count = others.len() + 1;
        let mut chars = run.chars() + others.iter().map(SavedRun::chars).sum::<usize>();

        let mut evicted = Vec::new();
        for oldest in others.into_iter().rev() {
            let is_over = chars > MAX_CHARS || (may_evict && count > MAX_RUNS);
            if is_over && !self.is_open(oldest.key) {
                count -= 1;
                chars -= oldest.chars();
                evicted.push(oldest);
            }
        }

        if chars > MAX_CHARS || !self.put(run) {
            return None;
        }
        for run in &evicted {
            self.remove(run.key);
        }
        Some(evicted)
    }

    /// Removes runs until `write` succeeds, and returns them. If even that does not help, they all
    /// stay.
    pub(super) fn yield_to(&self, write: &dyn Fn() -> bool) -> Option<Vec<SavedRun>> {
        let runs = self.list();
        let mut evicted = Vec::new();
        // A run that is open goes last. Its browser tab still has it.
        for is_open in [false, true] {
            for oldest in runs.iter().rev() {
                if self.is_open(oldest.key) != is_open {
                    continue;
                }
                self.storage.remove(&name(RUN_PREFIX, oldest.key));
                evicted.push(oldest.clone());
                if write() {
                    return Some(evicted);
                }
            }
        }

        for run in &evicted {
            self.put(run);
        }
        None
    }

    pub(super) fn remove(&self, key: u64) {
        self.storage.remove(&name(RUN_PREFIX, key));
        self.mark_closed(key);
    }

    /// Returns whether a browser tab shows the run.
    pub(super) fn is_open(&self, key: u64) -> bool {
        self.mark_age_ms(key).is_some_and(|age_ms| age_ms < OPEN_MS)
    }

    pub(super) fn mark_open(&self, key: u64) {
        // Every write wakes the other browser tabs, so a recent mark stays as it is.
        if self
            .mark_age_ms(key)
            .is_none_or(|age_ms| age_ms > OPEN_MS / 24)
        {
            let now_ms = (self.now_ms)().to_string();
            self.storage.set(&name(OPEN_PREFIX, key), &now_ms);
        }
    }

    pub(super) fn mark_closed(&self, key: u64) {
        self.storage.remove(&name(OPEN_PREFIX, key));
    }

    fn mark_age_ms(&self, key: u64) -> Option<u64> {
        let marked_ms = self.storage.get(&name(OPEN_PREFIX, key))?.parse().ok()?;
        Some((self.now_ms)().abs_diff(marked_ms))
    }
}

fn name(prefix: &str, key: u64) -> String {
    [prefix, &key.to_string()].concat()
}
