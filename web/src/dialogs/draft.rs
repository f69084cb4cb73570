//! The draft of the [scenario editor](super::editor).

use std::cell::RefCell;
use std::rc::Rc;

use crate::platform;

const ORIGINAL_KEY: &str = "raftworks-draft-of";
const EDITED_KEY: &str = "raftworks-draft";

/// Edits that have not been run yet.
///
/// The draft is persisted in local storage, so that it survives closing the dialog or the page.
#[derive(Clone, PartialEq)]
pub(crate) struct Draft(Rc<RefCell<Option<Edits>>>);

#[derive(PartialEq)]
struct Edits {
    original: String,
    edited: String,
}

impl Default for Draft {
    fn default() -> Draft {
        let edits = platform::load(ORIGINAL_KEY)
            .zip(platform::load(EDITED_KEY))
            .map(|(original, edited)| Edits { original, edited });
        Draft(Rc::new(RefCell::new(edits)))
    }
}

impl Draft {
    pub(super) fn edits_for(&self, scenario: &str) -> Option<String> {
        self.0
            .borrow()
            .as_ref()
            .filter(|edits| edits.original == scenario)
            .map(|edits| edits.edited.clone())
    }

    pub(super) fn save(&self, original: String, edited: String) {
        platform::store(ORIGINAL_KEY, &original);
        platform::store(EDITED_KEY, &edited);
        *self.0.borrow_mut() = Some(Edits { original, edited });
    }

    pub(super) fn clear(&self) {
        platform::remove(ORIGINAL_KEY);
        platform::remove(EDITED_KEY);
        self.0.take();
    }
}
