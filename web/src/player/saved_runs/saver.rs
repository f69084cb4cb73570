//! Decides when a browser tab writes a run to the [`Store`], and under which key.
//!
//! A tab overwrites a saved run only if that is still the revision which the tab last read or wrote.
//! Otherwise another tab has changed it, and this tab's run becomes a copy.

use std::cell::OnceCell;
use std::rc::Rc;

use raftworks_view::app::document::{EncodedDocument, RunDocument};

use super::store::{SavedRun, Store};
use crate::platform;

/// Maximum number of alerts that wait for the user.
const MAX_ALERTS: usize = 2 * super::MAX_RUNS;

/// A browser tab's record of the saved copy of a run.
#[derive(Clone, PartialEq, Debug)]
pub(in crate::player) struct Entry {
    /// Identifies the run in the browser's history. Unlike `key`, it stays when the run is copied.
    pub(in crate::player) id: u64,
    /// The key under which the run is saved once the user has changed it.
    pub(in crate::player) key: u64,
    /// The revision that this tab last read or wrote.
    pub(super) revision: Option<u64>,
    /// Whether this tab made that revision.
    pub(super) is_author: bool,
    /// The document that this tab last wrote.
    written: Option<Rc<EncodedDocument>>,
    /// Whether the last write failed, of which the user has been told.
    has_failed: bool,
}

impl Entry {
    /// Returns the entry of a new run.
    pub(in crate::player) fn new() -> Entry {
        Entry::saved(platform::random_id(), None)
    }

    /// Returns the entry of a run that was read from `key`.
    pub(super) fn saved(key: u64, revision: Option<u64>) -> Entry {
        Entry {
            id: platform::random_id(),
            key,
            revision,
            is_author: false,
            written: None,
            has_failed: false,
        }
    }
}

/// A run that a browser tab holds.
pub(in crate::player) struct OpenRun {
    pub(in crate::player) document: RunDocument,
    pub(in crate::player) entry: Entry,
    /// Cache of the document's text.
    encoded: OnceCell<Rc<EncodedDocument>>,
}

impl OpenRun {
    pub(in crate::player) fn new(document: RunDocument, entry: Entry) -> OpenRun {
        OpenRun {
            document,
            entry,
            encoded: OnceCell::new(),
        }
    }

    pub(super) fn encoded(&self) -> Rc<EncodedDocument> {
        Rc::clone(self.encoded.get_or_init(|| Rc::new(self.document.encode())))
    }
}

/// A run that is not, or no longer, among the saved runs. The user can still keep it.
#[derive(Clone, PartialEq, Debug)]
pub struct Alert {
    /// The reason.
    pub loss: Loss,
    /// The run.
    pub run: SavedRun,
}

/// The reason for an [`Alert`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Loss {
    /// The user deleted the run.
    Deleted,
    /// It made room for a newer run.
    Evicted,
    /// It made room for other work, such as Build's file.
    Yielded,
    /// The storage is full or disabled, or the run is too large.
    NotSaved,
    /// It cannot be read.
    Damaged,
}

/// The place of a run in its tab's undo history.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    /// It is the current run of its tab.
    Current,
    /// The user has left it for another.
    Left,
}

/// One browser tab's writer of saved runs.
pub(super) struct Saver {
    pub(super) store: Store,
    /// The alerts that the user has not dismissed, the most recent last.
    pub(super) alerts: Vec<Alert>,
    /// Whether the user can see the page, and so would see an alert.
    pub(super) is_visible: bool,
    /// Cache of the list of saved runs.
    pub(super) list: OnceCell<Rc<[SavedRun]>>,
}

impl Saver {
    /// Writes `run` if the user has changed it, or has moved on in it.
    pub(super) fn save(&mut self, run: &mut OpenRun, place: Place) {
        if !run.document.has_work() {
            return self.discard(&mut run.entry);
        }

        let encoded = run.encoded();
        let entry = &mut run.entry;
        let is_changed = entry.revision != Some(encoded.revision);
        let has_moved = entry.written.as_ref() != Some(&encoded);
        if !is_changed && !has_moved && place == Place::Left {
            return;
        }

        let stored = self.store.get(entry.key);
        let is_ours =
            |stored: &SavedRun| stored.revision.is_some() && stored.revision == entry.revision;
        match stored {
            // Only the playhead has moved, which does not make the run more recent.
            Some(stored) if is_ours(&stored) && !is_changed => {
                let moved = SavedRun::new(entry.key, &run.document, &encoded, stored.changed_ms);
                if has_moved && self.store.put(&moved) {
                    entry.written = Some(encoded);
                    self.list.take();
                }
                return;
            }
            Some(stored) if is_ours(&stored) => {}
            // Another tab has changed the run. A tab that only looks at it has nothing to keep.
            Some(stored) => {
                let has_own_version = entry.is_author || stored.revision.is_none();
                if !is_changed && (place == Place::Left || !has_own_version) {
                    return;
                }
                entry.key = platform::random_id();
            }
            // The run was deleted. It returns only if the user changes it, or has it on screen.
            None if !is_changed && (place == Place::Left || !self.is_visible) => return,
            None => {}
        }
        self.add(run);
    }

    /// Writes `run` as the most recent one, or else tells the user.
    pub(super) fn add(&mut self, run: &mut OpenRun) {
        let encoded = run.encoded();
        let entry = &mut run.entry;
        let saved = SavedRun::new(
            entry.key,
            &run.document,
            &encoded,
            self.store.next_change_ms(),
        );
        let is_about_run = |alert: &Alert| alert.run.key == entry.key;

        let Some(evicted) = self.store.add(&saved, self.is_visible) else {
            // The alert offers the run as it is now. Once it is dismissed, it stays away.
            match self.alerts.iter_mut().find(|alert| is_about_run(alert)) {
                Some(alert) => alert.run = saved,
                None if entry.has_failed => {}
                None => self.alert(Loss::NotSaved, saved),
            }
            entry.has_failed = true;
            return;
        };

        self.alerts.retain(|alert| !is_about_run(alert));
        entry.revision = Some(encoded.revision);
        entry.written = Some(encoded);
        entry.is_author = true;
        entry.has_failed = false;

        self.list.take();
        for run in evicted {
            self.alert(Loss::Evicted, run);
        }
    }

    /// Writes a deleted run as it was, or else tells the user.
    pub(super) fn put_back(&mut self, run: SavedRun) {
        let Some(evicted) = self.store.add(&run, self.is_visible) else {
            return self.alert(Loss::NotSaved, run);
        };
        self.list.take();
        for run in evicted {
            self.alert(Loss::Evicted, run);
        }
    }

    pub(super) fn alert(&mut self, loss: Loss, run: SavedRun) {
        self.alerts.retain(|alert| alert.run.key != run.key);
        if self.alerts.len() >= MAX_ALERTS {
            self.alerts.remove(0);
        }
        self.alerts.push(Alert { loss, run });
        self.list.take();
    }

    /// Removes the saved copy of a run that had only a draft, which is gone.
    pub(super) fn discard(&mut self, entry: &mut Entry) {
        let Some(revision) = entry.revision.take() else {
            return;
        };
        let stored = self.store.get(entry.key);
        if stored.is_some_and(|stored| stored.revision == Some(revision)) {
            self.store.remove(entry.key);
            self.list.take();
        }
    }
}
