//! Decides when a browser tab writes a run to the [`Store`], and under which key.
//!
//! A tab overwrites a saved run only if that is still the revision which the tab last read or wrote.
//! Otherwise another tab has changed it, and this tab's run becomes a copy, with the same name and
//! earlier versions.

use std::rc::Rc;

use raftworks_view::app::document::RunDocument;
use raftworks_view::editor::version::Version;

use super::alerts::{Alerts, Loss};
use super::entry::{Entry, OpenRun, Role};
use super::header::{Header, SavedRun};
use super::store::{NoRoom, Store};
use super::versions::Versions;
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
        if run.entry.role == Role::Superseded
            && *run.entry.revision.get_or_insert(encoded.revision) == encoded.revision
        {
            return self.alerts.remove(run.entry.id);
        }
        if !run.document.has_work() && !self.has_versions(&run.entry) {
            return self.discard(&mut run.entry);
        }
        if run.entry.revision != Some(encoded.revision) || !run.entry.replaced.is_empty() {
            return self.save_change(run);
        }

        self.alerts.remove(run.entry.id);
        let has_moved = run.entry.written.as_ref() != Some(&encoded);
        if !has_moved && place == Place::Left {
            return;
        }
        let Some(stored) = self.store.get(run.entry.key).map(Rc::new) else {
            if place == Place::Current {
                self.report_removal(run);
            }
            return;
        };
        run.entry.seen = Some(Rc::clone(&stored));

        if stored.header.revision == run.entry.revision {
            if has_moved {
                self.save_playhead(run, &stored);
            }
            return;
        }
        // Another tab has changed the run. A tab that only looks at it has nothing to keep.
        let needs_copy = run.entry.role == Role::Author || !stored.header.is_readable();
        if place == Place::Current && needs_copy {
            self.save_change(run);
        }
    }

    /// Writes `run` as the most recent one, or else tells the user.
    pub(super) fn save_change(&mut self, run: &mut OpenRun) {
        self.join_same_text(run);
        let stored = self.store.get(run.entry.key);
        let saved = self.changed_run(run, stored.as_ref());

        // Until a copy has found room, its name and its versions are only in the original.
        let mut entry = run.entry.clone();
        if !may_overwrite(run, stored.as_ref()) {
            entry.detach();
        }
        let with_key = |key| {
            saved.with_header(Header {
                key,
                ..saved.header.clone()
            })
        };
        let written = with_key(entry.key);
        if let Err(reason) = self.add(&written) {
            return self
                .alerts
                .raise(Loss::NotSaved(reason), with_key(entry.id));
        }

        self.alerts.remove(entry.id);
        self.alerts.remove(entry.key);
        run.entry = Entry {
            revision: written.header.revision,
            role: Role::Author,
            written: Some(run.encoded()),
            seen: Some(Rc::new(written)),
            replaced: Vec::new(),
            ..entry
        };
    }

    /// Points a new run to a saved one that is nothing but the same text, so that a file is one
    /// entry however often it is opened.
    fn join_same_text(&self, run: &mut OpenRun) {
        let is_new = run.entry.revision.is_none() && run.entry.role != Role::Duplicate;
        if !is_new || !run.document.is_only_text() {
            return;
        }

        let revision = Some(run.encoded().revision);
        let mut list = self.store.list().iter();
        if let Some(same) = list.find(|other| other.revision == revision) {
            run.entry.key = same.key;
            run.entry.revision = revision;
        }
    }

    /// Returns what to store for `run`, which continues `stored`. The caller sets the key.
    fn changed_run(&self, run: &OpenRun, stored: Option<&SavedRun>) -> SavedRun {
        let versions = if run.entry.replaced.is_empty() {
            stored.map_or("", SavedRun::versions_text).to_owned()
        } else {
            self.versions_of(&run.entry, stored).encode()
        };

        // A run that has been deleted returns with its name, but without its versions.
        let removed = self.alerts.get(run.entry.key).map(|alert| &alert.run);
        let named = stored.or(run.entry.seen.as_deref()).or(removed);
        let name = named.map(|named| named.header.name.clone());

        let encoded = run.encoded();
        let mut header = Header {
            changed_ms: self.store.next_change_ms(),
            revision: Some(encoded.revision),
            ..Header::describing(&run.document, name.unwrap_or_default())
        };
        // A later attempt must not take the place of a run that has versions.
        if !versions.is_empty() {
            header.challenge.clear();
        }
        SavedRun::new(header, &encoded.text, &versions)
    }

    /// Returns the versions of `stored`, followed by those that `entry` has yet to add.
    pub(super) fn versions_of(&self, entry: &Entry, stored: Option<&SavedRun>) -> Versions {
        let mut versions = Versions::decode(stored.map_or("", SavedRun::versions_text));
        for text in entry.replaced.iter().filter_map(RunDocument::text) {
            let replaced_ms = self.store.now_ms();
            versions.push(Version { text, replaced_ms });
        }
        versions
    }

    fn has_versions(&self, entry: &Entry) -> bool {
        let is_listed = |stored: SavedRun| !stored.versions_text().is_empty();
        !entry.replaced.is_empty()
            || (entry.revision.is_some() && self.store.get(entry.key).is_some_and(is_listed))
    }

    /// Writes a run whose work is `stored` already, which does not make it more recent.
    pub(super) fn save_playhead(&mut self, run: &mut OpenRun, stored: &SavedRun) {
        let encoded = run.encoded();
        // The win may lie in another branch than the current one.
        let wins = [
            stored.header.winning_moves,
            run.document.bookmark.winning_moves,
        ];
        let header = Header {
            winning_moves: wins.into_iter().flatten().min(),
            revision: Some(encoded.revision),
            ..stored.header.clone()
        };

        let moved = SavedRun::new(header, &encoded.text, stored.versions_text());
        if self.store.put(&moved).is_ok() {
            run.entry.revision = Some(encoded.revision);
            run.entry.written = Some(encoded);
            let challenge = &moved.header.challenge;
            self.store.remove_superseded_attempts(challenge);
            run.entry.seen = Some(Rc::new(moved));
        }
    }

    /// Tells the user, once, that the run on screen has been removed. It returns only if they keep
    /// it or change it.
    fn report_removal(&mut self, run: &mut OpenRun) {
        let key = run.entry.key;
        if run.entry.written.take().is_none() {
            return;
        }
        let removed = self.changed_run(run, run.entry.seen.as_deref());
        let header = Header {
            key,
            ..removed.header.clone()
        };

        // An attempt makes way for a later one in silence.
        if header.challenge.is_empty() && self.alerts.get(key).is_none() {
            self.alerts
                .raise(Loss::Removed, removed.with_header(header));
        }
    }

    /// Writes the run of an alert. If there is no room, the alert says so.
    pub(super) fn put_back(&mut self, run: &SavedRun) {
        let mut header = run.header.clone();
        // A browser tab that shows the run may have saved it again meanwhile.
        let is_same = |stored: &SavedRun| {
            stored.header.revision == run.header.revision
                && stored.versions_text() == run.versions_text()
        };
        match self.store.get(header.key) {
            Some(stored) if is_same(&stored) => {
                return self.alerts.remove(header.key);
            }
            Some(_) => header.key = platform::random_id(),
            None => {}
        }

        match self.add(&run.with_header(header)) {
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

/// Returns whether `run` may be written under its key, which has `stored` now.
fn may_overwrite(run: &OpenRun, stored: Option<&SavedRun>) -> bool {
    if run.entry.role == Role::Superseded {
        return false;
    }
    stored.is_none_or(|SavedRun { header, .. }| {
        let is_ours = header.is_readable() && header.revision == run.entry.revision;
        is_ours && !header.is_better_win_than(run.document.bookmark.winning_moves)
    })
}
