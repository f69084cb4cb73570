//! Undo and redo for the names of servers, which all branches share.

use crate::app::share_link::ScenarioSource;

/// The renames that Undo and Redo would apply, each with the next one last.
#[derive(Clone, Default, Debug)]
pub struct RenameHistory {
    /// The undo stack.
    pub undo: Vec<Rename>,
    /// The redo stack.
    pub redo: Vec<Rename>,
}

/// A change of the servers' names.
#[derive(Clone, Debug)]
pub struct Rename {
    /// The scenario that has the other names.
    pub source: ScenarioSource,
    /// The point at which this is the next step.
    pub mark: HistoryMark,
}

/// A point in the history of a branch's actions and captions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HistoryMark {
    /// The moment just after the last action.
    pub end_of_actions: u64,
    /// Number of caption edits that can be undone.
    pub caption_edits: u64,
}

impl RenameHistory {
    /// Returns whether there is no rename to undo or redo.
    pub fn is_empty(&self) -> bool {
        self.undo.is_empty() && self.redo.is_empty()
    }
}
