//! A run that a browser tab holds, and that tab's record of its saved copy.

use std::cell::OnceCell;
use std::rc::Rc;

use raftworks_view::app::document::{EncodedDocument, RunDocument};

use super::header::SavedRun;
use crate::platform;

/// A browser tab's record of the saved copy of a run.
#[derive(Clone, Debug)]
pub(in crate::player) struct Entry {
    /// Identifies the run in the browser's history. Unlike `key`, it stays when the run is copied.
    pub(in crate::player) id: u64,
    /// The key under which the run is saved once the user has changed it. All versions of a run
    /// that was edited in place have the same.
    pub(in crate::player) key: u64,
    /// The revision that this tab last read or wrote.
    pub(super) revision: Option<u64>,
    pub(super) role: Role,
    /// The document that this tab last wrote.
    pub(super) written: Option<Rc<EncodedDocument>>,
    /// The saved run as this tab last saw it, for the case that another tab deletes it.
    pub(super) seen: Option<Rc<SavedRun>>,
    /// The versions that have been replaced, until a save adds them to the stored ones.
    pub(in crate::player) replaced: Vec<RunDocument>,
}

/// The relation of a run to the revision in its [`Entry`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    /// This tab has only read that revision.
    Reader,
    /// This tab made it.
    Author,
    /// Another version of the run has taken its place, so it is saved only if it changes.
    Superseded,
    /// It is not saved yet, and gets an entry of its own although another has the same text.
    Duplicate,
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
            role: Role::Reader,
            written: None,
            seen: None,
            replaced: Vec::new(),
        }
    }

    /// Keeps a new run out of an entry that has the same text.
    pub(in crate::player) fn mark_duplicate(&mut self) {
        self.role = Role::Duplicate;
    }

    /// Returns the key of the saved run that stands for this one, if there is any.
    pub(super) fn saved_key(&self) -> Option<u64> {
        (self.revision.is_some() && self.role != Role::Superseded).then_some(self.key)
    }

    /// Lets another version of the run overwrite the saved copy, if this one stands for it. The
    /// entry then keeps this one, which is `document`, as an earlier version.
    pub(in crate::player) fn hand_over_to(&mut self, successor: &mut Entry, document: RunDocument) {
        if self.role == Role::Superseded {
            return;
        }

        let mut replaced = std::mem::take(&mut successor.replaced);
        replaced.append(&mut self.replaced);
        replaced.push(document);
        *successor = Entry {
            id: successor.id,
            replaced,
            ..self.clone()
        };
        self.revision = None;
        self.role = Role::Superseded;
    }

    /// Leaves the saved copy alone from now on, so that the run is saved under a new key.
    pub(super) fn detach(&mut self) {
        *self = Entry {
            id: self.id,
            replaced: std::mem::take(&mut self.replaced),
            ..Entry::new()
        };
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
