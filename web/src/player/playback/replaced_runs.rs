//! The runs that a tab has left, to which Undo and Redo return.

use raftworks_scenario::Run;
use raftworks_view::app::document::{Bookmark, RunDocument};
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::sandbox::{DEFAULT_SERVERS, NewRun, new_cluster_text};

use super::{Origin, Playback};
use crate::player::saved_runs::{Entry, OpenRun};

/// Maximum number of runs that Undo returns to. An older one is still in the list of saved runs, if
/// the user has changed it.
const MAX_EARLIER_RUNS: usize = 16;
/// Number of events up to which such a run keeps its simulation, which then takes a few megabytes.
const MAX_KEPT_EVENTS: u64 = 20_000;

/// A tab's runs apart from its current one.
#[derive(Default)]
pub(in crate::player) struct ReplacedRuns {
    /// The runs that Undo returns to, the most recent last.
    pub(in crate::player) earlier: Vec<ReplacedRun>,
    /// The runs that Redo returns to, the most recently undone last.
    pub(in crate::player) later: Vec<ReplacedRun>,
    /// The runs that neither returns to any more, until they have been saved. It is `None` if this
    /// playback saves nothing.
    pub(in crate::player) unsaved: Option<Vec<OpenRun>>,
}

/// A run as the user left it, and the step that lies between it and the current run.
pub(in crate::player) struct ReplacedRun {
    pub(in crate::player) step: HistoryStep,
    pub(in crate::player) run: OpenRun,
    pub(in crate::player) is_challenge: bool,
}

impl ReplacedRuns {
    /// Forgets the runs that Redo returns to.
    pub(super) fn clear_later(&mut self) {
        while let Some(later) = self.later.pop() {
            self.let_go(later.run);
        }
    }

    /// Removes and returns a run whose entry satisfies `is_wanted`.
    pub(in crate::player) fn take(
        &mut self,
        is_wanted: &dyn Fn(&Entry) -> bool,
    ) -> Option<OpenRun> {
        for runs in [&mut self.earlier, &mut self.later] {
            if let Some(index) = runs.iter().position(|other| is_wanted(&other.run.entry)) {
                return Some(runs.remove(index).run);
            }
        }
        None
    }

    fn let_go(&mut self, run: OpenRun) {
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.push(run);
        }
    }
}

impl Playback {
    /// Returns whether the user has acted on this run, or on one that Undo returns to.
    pub(in crate::player) fn has_been_acted_on(&self) -> bool {
        let mut earlier = self.replaced.earlier.iter();
        !self.run.actions().is_empty()
            || !self.caption_history.is_empty()
            || self.work.tree.all().len() > 1
            || earlier.any(|replaced| replaced.run.document.has_work())
    }

    /// Returns whether this is the cluster that the tab opened with, and the user has not changed it.
    pub fn is_fresh(&self) -> bool {
        self.replaced.earlier.is_empty()
            && self.replaced.later.is_empty()
            && self.work.source.text() == new_cluster_text(DEFAULT_SERVERS)
            && self.work.draft.is_none()
            && self.work.tree.all().len() == 1
            && self.run.actions().is_empty()
            && self.undone.is_empty()
            && self.caption_history.is_empty()
            && self.run.captions().is_empty()
            && self.work.renames.is_empty()
    }

    /// Replaces the run and its branches. If there is a `step`, the user can undo it.
    pub fn replace(&mut self, new: NewRun, step: Option<HistoryStep>) {
        self.leave_for(&new.run, step);
        self.load(new);
    }

    /// Like [`Playback::replace`], for a run that the user has worked on before. It is restored
    /// once it is shown. Returns `false`, and changes nothing, if its scenario is invalid.
    pub(in crate::player) fn replace_with_document(
        &mut self,
        document: RunDocument,
        entry: Entry,
        step: Option<HistoryStep>,
    ) -> bool {
        let Some(run) = document.run() else {
            return false;
        };
        self.leave_for(&run, step);
        self.load_document(document, run, entry);
        true
    }

    /// Replaces the run with a new version of it, which takes its place among the saved runs.
    pub(in crate::player) fn replace_in_place(&mut self, new: NewRun) {
        let mut entry = Entry::new();
        let document = self.document();
        self.entry.hand_over_to(&mut entry, document);
        self.replace(new, Some(HistoryStep::Edit));
        self.entry = entry;
    }

    /// Returns to the run that this one replaced, if any.
    pub(super) fn undo_replacement(&mut self) {
        if let Some(mut earlier) = self.replaced.earlier.pop() {
            // What the user has added since the edit must stay saved.
            if self.document().is_only_text() {
                self.hand_entry_to(&mut earlier);
            }
            let current = self.swap_run(earlier);
            self.replaced.later.extend(current);
        }
    }

    /// Returns to the run whose opening was undone, if any.
    pub(super) fn redo_replacement(&mut self) {
        if let Some(mut later) = self.replaced.later.pop() {
            // A version has neither a draft nor other branches.
            if self.work.draft.is_none() && self.work.tree.branches().count() == 1 {
                self.hand_entry_to(&mut later);
            }
            let current = self.swap_run(later);
            self.replaced.earlier.extend(current);
        }
    }

    /// Lets `other` take this run's place among the saved runs, if one edit lies between the two.
    fn hand_entry_to(&mut self, other: &mut ReplacedRun) {
        if other.step == HistoryStep::Edit && other.run.entry.key == self.entry.key {
            let document = self.document();
            self.entry.hand_over_to(&mut other.run.entry, document);
        }
    }

    /// Puts the current run away, before `next` takes its place.
    fn leave_for(&mut self, next: &Run, step: Option<HistoryStep>) {
        self.replaced.clear_later();
        if self.origin == Origin::Unused {
            return;
        }

        // Undo leads from a challenge back to the user's own cluster, never into another challenge.
        let switches_challenge = self.run.scenario().is_challenge()
            && next.scenario().is_challenge()
            && !matches!(step, Some(HistoryStep::Restart | HistoryStep::Edit));
        while switches_challenge
            && let Some(index) = self
                .replaced
                .earlier
                .iter()
                .position(|run| run.is_challenge)
        {
            let challenge = self.replaced.earlier.remove(index);
            self.replaced.let_go(challenge.run);
        }

        let Some(step) = step.filter(|_| !switches_challenge) else {
            let left = OpenRun::new(self.document(), self.entry.clone());
            return self.replaced.let_go(left);
        };
        self.put_away(step);
    }

    /// Makes the run as it is now the one that Undo returns to.
    pub(super) fn put_away(&mut self, step: HistoryStep) {
        if self.replaced.earlier.len() >= MAX_EARLIER_RUNS {
            let oldest = self.replaced.earlier.remove(0);
            self.replaced.let_go(oldest.run);
        }
        let current = self.to_replaced_run(step);
        self.replaced.earlier.push(current);
    }

    fn to_replaced_run(&self, step: HistoryStep) -> ReplacedRun {
        let mut document = RunDocument {
            branch: self.branch_state_with_run(),
            ..self.document()
        };
        // The user's own servers are not in the document, so their run cannot be replayed from it.
        if self.run.scenario().implementation.is_none() {
            document.drop_simulations(MAX_KEPT_EVENTS);
        }

        ReplacedRun {
            step,
            run: OpenRun::new(document, self.entry.clone()),
            is_challenge: self.run.scenario().is_challenge(),
        }
    }

    /// Makes `other` the current run, and returns the run that it replaces. Playback continues, or
    /// stays paused.
    fn swap_run(&mut self, other: ReplacedRun) -> Option<ReplacedRun> {
        let OpenRun {
            document, entry, ..
        } = other.run;
        let run = document.run()?;
        let current = self.to_replaced_run(other.step);

        let bookmark = Bookmark {
            motion: self.motion(),
            ..document.bookmark
        };
        self.load_document(
            RunDocument {
                bookmark,
                ..document
            },
            run,
            entry,
        );
        self.restore_if_short();
        Some(current)
    }
}
