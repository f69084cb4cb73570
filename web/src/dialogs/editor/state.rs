//! Reads and changes the editor's text area, and keeps the draft up to date with it.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_view::editor::draft::EditSession;
use raftworks_view::editor::version::Version;
use raftworks_view::editor::{completion_suffix, completions, token_range_utf16};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use super::run_text;
use crate::platform;
use crate::player::Player;

/// Maximum number of lines that are inserted as if typed. Chromium lays out the page after each of
/// them, which takes seconds for a few hundred.
const MAX_TYPED_LINES: usize = 50;

/// Handle to the text area and the editor state derived from it.
#[derive(Clone)]
pub(super) struct EditorState {
    pub(super) area: NodeRef,
    pub(super) contents: UseStateHandle<Contents>,
    pub(super) error_message: UseStateHandle<Option<String>>,
    /// Whether the text is a draft for a run that has since changed.
    pub(super) is_outdated: UseStateHandle<bool>,
    /// A text that waits for the user's permission to replace their edits.
    pub(super) waiting: UseStateHandle<Option<Replacement>>,
    pub(super) session: Rc<RefCell<EditSession>>,
    pub(super) player: Player,
}

/// The contents of the text area, as of the last [`EditorState::sync`].
#[derive(PartialEq)]
pub(super) struct Contents {
    pub(super) text: Rc<str>,
    /// The cursor's position, in UTF-16 code units.
    pub(super) cursor: u32,
}

/// A file or a version that the user has chosen to open.
#[derive(Clone, PartialEq)]
pub(super) struct Replacement {
    pub(super) name: String,
    pub(super) text: Rc<str>,
    pub(super) is_file: bool,
}

/// Creates the editor's state, and fills the text area with the draft or the run.
#[hook]
pub(super) fn use_editor_state(player: &Player) -> EditorState {
    let session = use_mut_ref(|| EditSession::open(&run_text(player), player.draft()));
    let state = EditorState {
        area: use_node_ref(),
        contents: use_state_eq(|| Contents {
            text: session.borrow().text().into(),
            cursor: 0,
        }),
        error_message: use_state_eq(|| None),
        is_outdated: use_state_eq(|| session.borrow().is_outdated()),
        waiting: use_state_eq(|| None),
        session: Rc::clone(&session),
        player: player.clone(),
    };

    let opened = state.clone();
    use_effect_with((), move |()| {
        if let Some(area) = opened.area() {
            area.set_value(&opened.contents.text);
            let _ = area.set_selection_range(0, 0);
        }
        // The run may have caught up with the draft.
        if opened.session.borrow().draft().is_none() {
            opened.player.set_draft(None);
        }
    });
    state
}

impl EditorState {
    fn area(&self) -> Option<HtmlTextAreaElement> {
        self.area.cast::<HtmlTextAreaElement>()
    }

    pub(super) fn text(&self) -> String {
        self.area().map_or_else(String::new, |area| area.value())
    }

    pub(super) fn focus(&self) {
        if let Some(area) = self.area() {
            let _ = area.focus();
        }
    }

    /// Copies the text and cursor position from the DOM into the component state.
    pub(super) fn sync(&self) {
        if let Some(area) = self.area() {
            let cursor = area.selection_end().ok().flatten().unwrap_or(0);
            self.contents.set(Contents {
                text: area.value().into(),
                cursor,
            });
        }
    }

    /// Saves the draft and updates the component state after the text has changed.
    pub(super) fn record_edit(&self) {
        let Some(area) = self.area() else {
            return;
        };
        self.session.borrow_mut().edit(area.value());

        let draft = self.session.borrow().draft();
        self.player.set_draft(draft);
        let is_outdated = self.session.borrow().is_outdated();
        self.is_outdated.set(is_outdated);
        self.error_message.set(None);
        self.sync();
    }

    /// Replaces a range as if the user had typed `text`, which preserves the browser's undo
    /// history.
    fn replace(&self, from: u32, to: u32, text: &str) {
        if let Some(area) = self.area() {
            let _ = area.focus();
            let _ = area.set_selection_range(from, to);
            if !platform::insert_text(text) {
                let _ = area.set_range_text(text);
            }
            self.record_edit();
        }
    }

    /// Replaces the whole text. The browser can undo this only if both texts are short.
    pub(super) fn replace_all(&self, text: &str) {
        let is_short = |text: &str| text.lines().nth(MAX_TYPED_LINES).is_none();
        if is_short(text) && is_short(&self.text()) {
            // The browser clamps the range to the length of the text.
            return self.replace(0, u32::MAX, text);
        }

        if let Some(area) = self.area() {
            let _ = area.focus();
            area.set_value(text);
            let _ = area.set_selection_range(0, 0);
            self.record_edit();
        }
    }

    /// Discards the edits, and shows the run as it is.
    pub(super) fn show_run(&self) {
        let text = self.session.borrow().run_text().to_owned();
        self.replace_all(&text);
    }

    /// Shows `replacement`, but asks first if that would lose edits.
    pub(super) fn offer(&self, replacement: Replacement) {
        let text = self.text();
        let loses_edits = self.session.borrow().loses_edits_to(&replacement.text);
        let is_kept = |version: &Version| version.text == text;
        if loses_edits && !self.player.earlier_versions().iter().any(is_kept) {
            self.error_message.set(None);
            self.waiting.set(Some(replacement));
        } else {
            self.show(&replacement);
        }
    }

    pub(super) fn show(&self, replacement: &Replacement) {
        self.waiting.set(None);
        self.session.borrow_mut().start_over(replacement.is_file);
        self.replace_all(&replacement.text);
        if replacement.is_file {
            self.session.borrow_mut().mark_saved();
        }
    }

    /// Selects the token at a 1-based `line` and `column`.
    pub(super) fn select(&self, line: u32, column: u32) {
        if let Some(area) = self.area() {
            let (from, to) = token_range_utf16(&area.value(), line, column);
            let _ = area.focus();
            let _ = area.set_selection_range(from, to);
            self.sync();
        }
    }

    /// Inserts the remainder of the completion `word` at the cursor.
    pub(super) fn complete(&self, word: &str) {
        let Contents { text, cursor } = &*self.contents;
        let rest = completion_suffix(&completions(text, *cursor), word);
        self.replace(*cursor, *cursor, &rest);
    }
}
