//! Decides which text the editor opens with, and what is left of it as a draft.
//!
//! The run can change between two openings of the editor. If the user has only acted, their new
//! actions are appended to the draft, and if they have named servers, it gets those names. After any
//! other change, such as an undo, the draft is shown as it was, and counts as [outdated](EditSession::is_outdated).
//!
//! ```
//! use raftworks_view::editor::draft::EditSession;
//!
//! let mut session = EditSession::open("servers 3\n", None);
//! session.edit("servers 5\n".to_owned());
//!
//! let later = EditSession::open("servers 3\nat 1s event 90 crash 2\n", session.draft());
//! assert_eq!(later.text(), "servers 5\nat 1s event 90 crash 2\n");
//! ```

use raftworks_scenario::is_saved_action;

use super::rename::with_same_renames;

/// Edits that have not been played yet.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Edits {
    /// The run's text when the edits began.
    pub original: String,
    /// The text with the edits.
    pub edited: String,
    /// Whether the edited text began as a file, and so is no version of the run's.
    pub is_from_file: bool,
}

/// The editor's text, from opening the dialog to closing it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EditSession {
    run_text: String,
    edits: Edits,
    /// The text that was last saved to a file or read from one.
    saved: Option<String>,
}

impl EditSession {
    /// Opens the editor on the run whose text is `run_text`, given the draft of an earlier session.
    pub fn open(run_text: &str, draft: Option<Edits>) -> EditSession {
        let run_text = with_line_feeds(run_text);
        let mut session = EditSession {
            edits: Edits {
                original: run_text.clone(),
                edited: run_text.clone(),
                is_from_file: false,
            },
            run_text,
            saved: None,
        };
        let Some(draft) = draft else {
            return session;
        };

        let original = with_line_feeds(&draft.original);
        if draft.edited == original || draft.edited == session.run_text {
            return session;
        }

        let renamed = |text: &str| with_same_renames(text, &original, &session.run_text);
        if let Some(actions) = added_actions(&renamed(&original), &session.run_text) {
            session.edits.edited = renamed(&draft.edited);
            append(&mut session.edits.edited, actions);
        } else {
            session.edits.edited = draft.edited;
            session.edits.original = original;
        }
        session.edits.is_from_file = draft.is_from_file;
        session
    }

    /// Returns the text in the editor.
    pub fn text(&self) -> &str {
        &self.edits.edited
    }

    /// Returns the text of the run as it is now.
    pub fn run_text(&self) -> &str {
        &self.run_text
    }

    /// Returns whether the edits were made for a run that has since changed.
    pub fn is_outdated(&self) -> bool {
        self.edits.original != self.run_text
    }

    /// Returns the edits to keep, if there are any.
    pub fn draft(&self) -> Option<Edits> {
        (self.edits.edited != self.run_text).then(|| self.edits.clone())
    }

    /// Records that the editor now holds `text`.
    pub fn edit(&mut self, text: String) {
        if text == self.run_text {
            self.edits.original.clone_from(&self.run_text);
            self.edits.is_from_file = false;
        }
        self.edits.edited = text;
    }

    /// Records that the next edit replaces the text with that of a file, or else of a version.
    pub fn start_over(&mut self, is_from_file: bool) {
        self.edits.original.clone_from(&self.run_text);
        self.edits.is_from_file = is_from_file;
    }

    /// Records that a file holds the editor's text.
    pub fn mark_saved(&mut self) {
        self.saved = Some(self.edits.edited.clone());
    }

    /// Returns whether replacing the text with `replacement` would lose edits that are in no file.
    pub fn loses_edits_to(&self, replacement: &str) -> bool {
        let text = self.text();
        text != self.run_text
            && self.saved.as_deref() != Some(text)
            && text != with_line_feeds(replacement)
            && !text.trim().is_empty()
    }
}

/// Converts line breaks as a text area does.
fn with_line_feeds(text: &str) -> String {
    text.replace("\r\n", "\n").replace('\r', "\n")
}

/// Returns the lines that `current` has after those of `original`, or `None` if it differs by more
/// than new actions.
fn added_actions<'a>(original: &str, current: &'a str) -> Option<&'a str> {
    let mut added = current.strip_prefix(original)?;
    if added.is_empty() {
        return Some(added);
    }
    if !original.is_empty() && !original.ends_with('\n') {
        added = added.strip_prefix('\n')?;
    }

    let mut statements = added
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
        .peekable();
    (statements.peek().is_some() && statements.all(is_saved_action)).then_some(added)
}

fn append(text: &mut String, actions: &str) {
    if actions.is_empty() {
        return;
    }
    if !text.is_empty() && !text.ends_with('\n') {
        text.push('\n');
    }
    // The line above may now be one of the user's, which the action must not wait for.
    text.push_str(actions.strip_prefix("then ").unwrap_or(actions));
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUN: &str = "servers 3\n\nat 1s event 90 crash 2\n";
    const EDITED: &str = "servers 3  # mine\n\nat 1s event 90 crash 2\nat 5s say \"Hello\"";

    fn reopened(run_text: &str) -> EditSession {
        let mut session = EditSession::open(RUN, None);
        session.edit(EDITED.to_owned());
        EditSession::open(run_text, session.draft())
    }

    #[test]
    fn a_draft_of_an_unchanged_run_opens_as_it_was() {
        let session = reopened(RUN);
        assert_eq!((session.text(), session.is_outdated()), (EDITED, false));
    }

    #[test]
    fn new_actions_are_appended_once() {
        let run_text = format!("{RUN}then at 1s event 91 crash 3\nthen at 1s event 92 heal\n");
        let session = reopened(&run_text);
        let expected = format!("{EDITED}\nat 1s event 91 crash 3\nthen at 1s event 92 heal\n");
        assert_eq!((session.text(), session.is_outdated()), (&*expected, false));

        assert_eq!(EditSession::open(&run_text, session.draft()), session);
    }

    #[test]
    fn the_first_actions_are_appended_to_a_source_without_a_final_line_break() {
        let mut session = EditSession::open("servers 3", None);
        session.edit("servers 4".to_owned());
        let later = EditSession::open("servers 3\n\n# Mine\nat 1s event 9 heal\n", session.draft());
        assert_eq!(later.text(), "servers 4\n\n# Mine\nat 1s event 9 heal\n");
    }

    #[test]
    fn any_other_change_keeps_the_draft_and_marks_it() {
        for run_text in [
            "servers 3\n",
            "servers 3\n\nat 1s event 90 crash 1\n",
            &format!("{RUN}seed 4\n"),
            &format!("{RUN}# another file\n"),
            "servers 7\n",
        ] {
            let mut session = reopened(run_text);
            assert_eq!((session.text(), session.is_outdated()), (EDITED, true));
            assert_eq!(session.run_text(), run_text);

            // Redo makes it fit again.
            assert_eq!(EditSession::open(RUN, session.draft()), reopened(RUN));

            session.edit(run_text.to_owned());
            assert_eq!((session.draft(), session.is_outdated()), (None, false));
        }
    }

    #[test]
    fn the_text_of_the_run_is_no_draft() {
        assert_eq!(reopened(EDITED).draft(), None);

        let mut session = EditSession::open("servers 3\r\nseed 2\r\n", None);
        session.edit("servers 3\nseed 2\n".to_owned());
        assert_eq!(session.draft(), None);
    }

    #[test]
    fn only_edits_that_are_in_no_file_can_be_lost() {
        assert!(!EditSession::open(RUN, None).loses_edits_to("servers 7"));

        let mut session = reopened(RUN);
        assert!(session.loses_edits_to("servers 7"));
        assert!(!session.loses_edits_to(EDITED));

        session.mark_saved();
        assert!(!session.loses_edits_to("servers 7"));
        session.edit("servers 4".to_owned());
        assert!(session.loses_edits_to("servers 7"));
    }
}
