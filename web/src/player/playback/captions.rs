//! Changes the user's captions. They are not events, so the run is neither forked nor replayed.

use raftworks_sim::Time;
use raftworks_view::app::document::CaptionEdit;
use raftworks_view::app::share_link;
use raftworks_view::timeline::first_caption;

use super::Playback;

impl Playback {
    /// Adds, changes or removes a caption, as a step that the user can undo.
    pub fn edit_caption(&mut self, edit: CaptionEdit) {
        self.cancel_restoring();
        self.clear_redo();
        self.mark_visited();
        self.do_caption_edit(edit);
    }

    /// Like [`Playback::fragment`], but names the run's first caption, if it has any.
    pub fn embed_fragment(&self) -> Option<String> {
        let Some(first) = first_caption(&self.run) else {
            return self.fragment();
        };
        let mut run = self.run.fork();
        first.seek(&mut run);
        share_link::encode_run(&run, &self.work.source, first.time.0)
    }

    pub(super) fn has_caption_after(&self, position: (Time, u64)) -> bool {
        let last = self.run.captions().last();
        last.is_some_and(|caption| caption.position() > position)
    }

    /// Removes the captions after `position`, together with their edits. Redo is forgotten.
    pub(super) fn drop_captions_after(&mut self, position: (Time, u64)) {
        let mut captions = self.run.captions().to_vec();
        self.caption_history.keep_until(position, &captions);
        captions.retain(|caption| caption.position() <= position);
        self.run.set_captions(&captions);
        self.run.show_captions_at(self.pacer.now());
    }

    /// Returns whether the next step to undo is the edit of a caption.
    pub(super) fn undoes_caption(&self) -> bool {
        self.caption_history.undo.last().is_some_and(|edit| {
            edit.actions >= self.run.actions().len() || self.undoable_actions().is_empty()
        })
    }

    /// Returns whether the next step to redo is the edit of a caption.
    pub(super) fn redoes_caption(&self) -> bool {
        let next = self.caption_history.redo.last();
        next.is_some_and(|edit| edit.actions >= self.undone.len())
    }

    pub(super) fn undo_caption(&mut self) {
        if let Some(edit) = self.caption_history.undo.pop() {
            let inverse = self.apply_caption_edit(edit, self.undone.len());
            self.caption_history.redo.push(inverse);
        }
    }

    pub(super) fn redo_caption(&mut self) {
        if let Some(edit) = self.caption_history.redo.pop() {
            self.do_caption_edit(edit);
        }
    }

    fn do_caption_edit(&mut self, edit: CaptionEdit) {
        let inverse = self.apply_caption_edit(edit, self.run.actions().len());
        self.caption_history.undo.push(inverse);
    }

    fn apply_caption_edit(&mut self, edit: CaptionEdit, actions: usize) -> CaptionEdit {
        let mut captions = self.run.captions().to_vec();
        let inverse = edit.apply(&mut captions, actions);
        self.run.set_captions(&captions);

        self.steps.take();
        self.jump_to(self.pacer.now().0);
        inverse
    }
}
