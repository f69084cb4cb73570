//! The draft of the [scenario editor](super::editor).

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_view::editor::draft::Edits;

use crate::platform;

const ORIGINAL_KEY: &str = "raftworks-draft-of";
const EDITED_KEY: &str = "raftworks-draft";

/// Edits that have not been run yet.
///
/// The draft is persisted in local storage, so that it survives closing the dialog or the page.
#[derive(Clone, PartialEq)]
pub(crate) struct Draft(Rc<RefCell<Option<Edits>>>);

impl Default for Draft {
    fn default() -> Draft {
        let edits = platform::load(ORIGINAL_KEY)
            .zip(platform::load(EDITED_KEY))
            .map(|(original, edited)| Edits { original, edited });
        Draft(Rc::new(RefCell::new(edits)))
    }
}

impl Draft {
    pub(super) fn get(&self) -> Option<Edits> {
        self.0.borrow().clone()
    }

    pub(super) fn set(&self, edits: Option<Edits>) {
        if let Some(Edits { original, edited }) = &edits {
            platform::store(ORIGINAL_KEY, original);
            platform::store(EDITED_KEY, edited);
        } else {
            platform::remove(ORIGINAL_KEY);
            platform::remove(EDITED_KEY);
        }
        self.0.replace(edits);
    }
}
