//! Renames a server, as a step that Undo takes back.
//!
//! A name is a line of the scenario, which all branches share. It changes no event, so the run is
//! only replayed with the new text.

use raftworks_view::app::document::{HistoryMark, Rename};
use raftworks_view::app::share_link::ScenarioSource;

use crate::player::Playback;

/// Maximum number of renames that can be undone. Each holds a whole scenario.
const MAX_RENAMES: usize = 16;

impl Playback {
    /// Replaces the scenario with `source`, which differs only in the labels of servers.
    pub(in crate::player) fn rename(&mut self, source: ScenarioSource) {
        self.clear_redo();
        self.mark_visited();
        self.do_rename(source);
    }

    /// Returns whether the next step to undo is a rename.
    pub(super) fn undoes_rename(&self) -> bool {
        self.work.renames.undo.last().is_some_and(|rename| {
            let is_only_step = !self.is_restoring()
                && !self.undoes_caption()
                && self.undoable_actions().is_empty();
            is_only_step || rename.mark == self.history_mark()
        })
    }

    /// Returns whether the next step to redo is a rename.
    pub(super) fn redoes_rename(&self) -> bool {
        self.work.renames.redo.last().is_some_and(|rename| {
            let is_only_step = !self.redoes_caption() && self.undone.is_empty();
            is_only_step || rename.mark == self.history_mark()
        })
    }

    pub(super) fn undo_rename(&mut self) {
        if let Some(rename) = self.work.renames.undo.pop() {
            let inverse = self.swap_source(rename.source);
            self.work.renames.redo.extend(inverse);
        }
    }

    pub(super) fn redo_rename(&mut self) {
        if let Some(rename) = self.work.renames.redo.pop() {
            self.do_rename(rename.source);
        }
    }

    fn do_rename(&mut self, source: ScenarioSource) {
        let inverse = self.swap_source(source);
        let stack = &mut self.work.renames.undo;
        stack.extend(inverse);
        if stack.len() > MAX_RENAMES {
            stack.remove(0);
        }
    }

    fn history_mark(&self) -> HistoryMark {
        HistoryMark {
            end_of_actions: self.end_of_actions(),
            caption_edits: self.caption_history.undo.len() as u64,
        }
    }

    /// Replays the run with `source`, and returns the step that leads back. Returns `None`, and
    /// changes nothing, if a stored source is damaged.
    fn swap_source(&mut self, source: ScenarioSource) -> Option<Rename> {
        let mut document = self.document();
        let previous = std::mem::replace(&mut document.work.source, source);
        // The simulations of the other branches have the old names too.
        document.drop_simulations(0);
        let run = document.run()?;

        if self.work.is_own_text {
            self.entry.replaced.push(self.document());
        }
        self.run = run;
        self.work = document.work;
        self.played = document.branch.played;
        self.next_generation();
        self.restore_later(document.bookmark);
        self.restore_if_short();

        Some(Rename {
            source: previous,
            mark: self.history_mark(),
        })
    }
}
