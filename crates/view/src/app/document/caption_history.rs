//! Undo and redo for the user's captions.
//!
//! Actions have a history of their own, which is the run itself. To interleave the two, each edit
//! records how many actions were on the same stack when it was pushed.

use raftworks_scenario::RunCaption;
use raftworks_sim::Time;

/// A change of one caption in a run's list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CaptionEdit {
    /// The caption's index in the list.
    pub index: usize,
    /// Whether the caption at `index` is removed.
    pub removes: bool,
    /// The caption that is then inserted there.
    pub inserts: Option<RunCaption>,
    /// Number of actions that lie below this edit on its stack.
    pub actions: usize,
}

/// The edits that Undo and Redo would apply, each with the next one last.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct CaptionHistory {
    /// The undo stack.
    pub undo: Vec<CaptionEdit>,
    /// The redo stack.
    pub redo: Vec<CaptionEdit>,
}

impl CaptionEdit {
    /// Changes `captions`, and returns the edit that restores them. That edit goes on a stack with
    /// this many `actions`.
    #[must_use]
    pub fn apply(self, captions: &mut Vec<RunCaption>, actions: usize) -> CaptionEdit {
        // A stored edit may be damaged.
        let index = self.index.min(captions.len());
        let mut inverse = CaptionEdit {
            index,
            removes: self.inserts.is_some(),
            inserts: None,
            actions,
        };

        if self.removes && index < captions.len() {
            inverse.inserts = Some(captions.remove(index));
        }
        if let Some(caption) = self.inserts {
            captions.insert(index, caption);
        }
        inverse
    }
}

impl CaptionHistory {
    /// Returns whether the user has never changed a caption.
    pub fn is_empty(&self) -> bool {
        self.undo.is_empty() && self.redo.is_empty()
    }

    /// Forgets the edits of the captions after `position`, given the current `captions`. They come
    /// last in every state of the list, so the other edits keep their indexes.
    pub fn keep_until(&mut self, position: (Time, u64), captions: &[RunCaption]) {
        self.redo.clear();

        let mut captions = captions.to_vec();
        for index in (0..self.undo.len()).rev() {
            let edit = &self.undo[index];
            let inverse = edit.clone().apply(&mut captions, 0);
            let edited = edit.inserts.as_ref().or(inverse.inserts.as_ref());
            if edited.is_none_or(|caption| caption.position() > position) {
                self.undo.remove(index);
            }
        }
    }

    /// Records that only the first `count` actions are left, so that a new one is undone first.
    pub fn keep_actions(&mut self, count: usize) {
        for edit in &mut self.undo {
            edit.actions = edit.actions.min(count);
        }
    }
}
