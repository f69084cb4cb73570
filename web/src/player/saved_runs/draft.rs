//! The editor's draft, which belongs to the run whose text it changes.

use raftworks_view::app::document::RunDocument;
use raftworks_view::editor::draft::Edits;
use raftworks_view::editor::version::is_same_work;

use super::entry::Role;
use super::saver::Saver;
use super::{Entry, Header, OpenRun};
use crate::player::{Playback, Player};

/// The keys under which release 0.1.0 keeps its one draft: the original text, and the edited one.
const RELEASED_KEYS: [&str; 2] = ["raftworks-draft-of", "raftworks-draft"];

impl Player {
    /// Returns the draft of the current run.
    ///
    /// A run that the user has not changed continues a saved run of the same scenario that has
    /// nothing but a draft. So a draft is still there when its chapter is opened again.
    pub fn draft(&self) -> Option<Edits> {
        self.keep_runs_in_browser();
        self.save();
        let document = self.read(Playback::document);
        if document.has_work() {
            return document.work.draft;
        }

        let (entry, draft) = self.saved_runs().iter().find_map(|saved| {
            let draft = self.abandoned_draft(saved, &document)?;
            Some((Entry::saved(saved.key, saved.revision), draft))
        })?;
        self.update(|playback| {
            let id = playback.entry.id;
            playback.entry = entry;
            playback.entry.id = id;
            playback.work.draft = Some(draft.clone());
        });
        Some(draft)
    }

    /// Sets or removes the draft of the current run. If other work replaces a draft that was saved
    /// by itself on an earlier visit, that one stays among the saved runs.
    pub fn set_draft(&self, draft: Option<Edits>) {
        if let Some(new) = &draft
            && let Some(old) = self.read(draft_of_earlier_visit)
            && !is_same_work(&old.edited, &new.edited)
        {
            self.0.tabs.borrow_mut().current_mut().entry.detach();
        }
        self.0.tabs.borrow_mut().current_mut().work.draft = draft;
        self.schedule_save();
    }

    /// Saves `text` as a run, which the run that then opens it continues. Returns `false` if there
    /// is no room.
    pub(in crate::player) fn save_text(&self, text: &str) -> bool {
        let is_saved = self.with_keeper(|keeper| {
            RunDocument::of_text(text).is_some_and(|document| try_save(&mut keeper.saver, document))
        });
        is_saved.unwrap_or(true)
    }

    /// Returns the draft of a saved run, if that is all it has, if it edits the scenario of `current`,
    /// and if no run of this browser tab has it.
    fn abandoned_draft(&self, header: &Header, current: &RunDocument) -> Option<Edits> {
        let tabs = self.0.tabs.borrow();
        if header.title != current.work.title || tabs.holds(&|entry| entry.key == header.key) {
            return None;
        }
        // Most runs have no draft, and need not be decoded.
        let saved = self.with_keeper(|keeper| keeper.saver.store.get(header.key))?;
        let document = saved
            .filter(|run| run.text.contains("&draft="))?
            .document()?;
        let is_same_run = document.work.source.text() == current.work.source.text()
            && (document.branch.actions.is_empty()
                || document.branch.actions == current.branch.actions);
        if !is_same_run || document.has_work_besides_draft() {
            return None;
        }
        document.work.draft
    }
}

/// Returns the draft of a saved run that has nothing else, and that this tab has only read.
fn draft_of_earlier_visit(playback: &Playback) -> Option<Edits> {
    if playback.entry.revision.is_none() || playback.entry.role != Role::Reader {
        return None;
    }
    let document = playback.document();
    if document.has_work_besides_draft() {
        return None;
    }
    document.work.draft
}

/// Turns the draft of release 0.1.0 into a saved run.
pub(super) fn import_released_draft(saver: &mut Saver) {
    let [original, edited] = RELEASED_KEYS.map(|key| saver.store.storage.get(key));
    let Some((original, edited)) = original.zip(edited) else {
        return;
    };
    let draft = Edits {
        original,
        edited,
        is_from_file: false,
    };
    let Some(document) = RunDocument::of_draft(draft) else {
        return;
    };

    if try_save(saver, document) {
        for key in RELEASED_KEYS {
            saver.store.storage.remove(key);
        }
    }
}

/// Saves the copy of a draft. A failure needs no alert, because the draft then stays where it is.
fn try_save(saver: &mut Saver, document: RunDocument) -> bool {
    let mut run = OpenRun::new(document, Entry::new());
    saver.save_change(&mut run);
    saver.alerts.remove(run.entry.id);
    run.entry.revision.is_some()
}
