//! Decides when a browser tab writes a run to the [`Store`], and under which key.
//!
//! A tab overwrites a saved run only if that is still the revision which the tab last read or wrote.
//! Otherwise another tab has changed it, and this tab's run becomes a copy.

use super::alerts::{Alerts, Loss};
use super::entry::{Entry, OpenRun, Role};
use super::header::{Header, SavedRun};
use super::store::{NoRoom, Store};
use crate::platform;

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
    pub(super) alerts: Alerts,
}

impl Saver {
    /// Writes `run` if the user has changed it, or has moved on in it.
    pub(super) fn save(&mut self, run: &mut OpenRun, place: Place) {
        let encoded = run.encoded();
        if run.entry.role == Role::Superseded {
            if *run.entry.revision.get_or_insert(encoded.revision) == encoded.revision {
                return self.alerts.remove(run.entry.id);
            }
            run.entry.detach();
        }
        if !run.document.has_work() {
            return self.discard(&mut run.entry);
        }
        if run.entry.revision != Some(encoded.revision) {
            return self.save_change(run);
        }

        self.alerts.remove(run.entry.id);
        let has_moved = run.entry.written.as_ref() != Some(&encoded);
        if !has_moved && place == Place::Left {
            return;
        }
        match self.store.get(run.entry.key).map(|stored| stored.header) {
            Some(stored) if stored.revision == run.entry.revision => {
                if has_moved {
                    self.save_playhead(run, stored);
                }
            }
            _ if place == Place::Left => {}
            // Another tab has changed the run. A tab that only looks at it has nothing to keep.
            Some(stored) => {
                if run.entry.role == Role::Author || !stored.is_readable() {
                    run.entry.detach();
                    self.save_change(run);
                }
            }
            None => self.report_removal(run),
        }
    }

    /// Writes `run` as the most recent one, or else tells the user.
    pub(super) fn save_change(&mut self, run: &mut OpenRun) {
        let name = self.choose_entry(run);
        let encoded = run.encoded();
        let entry = &mut run.entry;
        let mut header = Header {
            key: entry.key,
            changed_ms: self.store.next_change_ms(),
            revision: Some(encoded.revision),
            ..Header::describing(&run.document, name)
        };

        if let Err(reason) = self.add(&SavedRun::new(header.clone(), &encoded.text)) {
            header.key = entry.id;
            let unsaved = SavedRun::new(header, &encoded.text);
            return self.alerts.raise(Loss::NotSaved(reason), unsaved);
        }
        self.alerts.remove(entry.id);
        self.alerts.remove(entry.key);
        entry.revision = Some(encoded.revision);
        entry.written = Some(encoded);
        entry.role = Role::Author;
    }

    /// Points the entry of a changed run to the saved run that it may overwrite, or to a new key.
    /// Returns the name that it has there.
    fn choose_entry(&self, run: &mut OpenRun) -> String {
        // The same file twice is one entry.
        if run.entry.revision.is_none() && run.document.is_only_text() {
            let revision = Some(run.encoded().revision);
            let mut list = self.store.list().iter();
            if let Some(same) = list.find(|other| other.revision == revision) {
                run.entry.key = same.key;
                run.entry.revision = revision;
            }
        }

        let Some(SavedRun { header, .. }) = self.store.get(run.entry.key) else {
            return String::new();
        };
        let is_ours = header.is_readable() && header.revision == run.entry.revision;
        if is_ours && !header.is_better_win_than(run.document.bookmark.winning_moves) {
            return header.name;
        }
        run.entry.detach();
        String::new()
    }

    /// Writes a run whose work is `stored` already, which does not make it more recent.
    pub(super) fn save_playhead(&mut self, run: &mut OpenRun, stored: Header) {
        let encoded = run.encoded();
        // The win may lie in another branch than the current one.
        let wins = [stored.winning_moves, run.document.bookmark.winning_moves];
        let header = Header {
            winning_moves: wins.into_iter().flatten().min(),
            revision: Some(encoded.revision),
            ..stored
        };

        let moved = SavedRun::new(header, &encoded.text);
        if self.store.put(&moved).is_ok() {
            run.entry.revision = Some(encoded.revision);
            run.entry.written = Some(encoded);
            let challenge = &moved.header.challenge;
            self.store.remove_superseded_attempts(challenge);
        }
    }

    /// Tells the user, once, that the run on screen has been removed. It returns only if they keep
    /// it or change it.
    fn report_removal(&mut self, run: &mut OpenRun) {
        let key = run.entry.key;
        let Some(written) = run.entry.written.take() else {
            return;
        };
        let header = Header {
            key,
            changed_ms: self.store.next_change_ms(),
            revision: Some(written.revision),
            ..Header::describing(&run.document, String::new())
        };

        // An attempt makes way for a later one in silence.
        if header.challenge.is_empty() && self.alerts.get(key).is_none() {
            let removed = SavedRun::new(header, &written.text);
            self.alerts.raise(Loss::Removed, removed);
        }
    }

    /// Writes the run of an alert. If there is no room, the alert says so.
    pub(super) fn put_back(&mut self, run: &SavedRun) {
        let mut header = run.header.clone();
        // A browser tab that shows the run may have saved it again meanwhile.
        match self.store.get(header.key) {
            Some(stored) if stored.header.revision == header.revision => {
                return self.alerts.remove(header.key);
            }
            Some(_) => header.key = platform::random_id(),
            None => {}
        }

        match self.add(&SavedRun::new(header, run.document_text())) {
            Ok(()) => self.alerts.remove(run.header.key),
            Err(reason) => self.alerts.raise(Loss::NotSaved(reason), run.clone()),
        }
    }

    /// Removes the saved copy of a run that had only a draft, which is gone.
    pub(super) fn discard(&mut self, entry: &mut Entry) {
        self.alerts.remove(entry.id);
        let Some(revision) = entry.revision.take() else {
            return;
        };
        let stored = self.store.get(entry.key);
        if stored.is_some_and(|stored| stored.header.revision == Some(revision)) {
            self.store.remove(entry.key);
        }
    }

    fn add(&mut self, run: &SavedRun) -> Result<(), NoRoom> {
        self.store.add(run)?;
        self.store.remove_superseded_attempts(&run.header.challenge);
        Ok(())
    }
}
