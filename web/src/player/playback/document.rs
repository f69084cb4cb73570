//! Converts between a playback and its [`RunDocument`], and replays a run to where it was left.
//!
//! A long run takes seconds to replay. So opening a document simulates nothing: playback only waits
//! to be *restored*, which the player does in slices while the run is on screen.

use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_view::app::document::{Bookmark, BranchState, Motion, RunDocument};
use raftworks_view::app::sandbox::NewRun;
use raftworks_view::app::share_link::Provenance;
use raftworks_view::scenarios::challenges::Outcome;
use raftworks_view::t;

use super::seek::approach;
use super::{Origin, Playback, Position, Wait};
use crate::player::saved_runs::Entry;

/// Number of events replayed synchronously, however slow the machine is. Most runs need fewer.
pub(in crate::player) const IMMEDIATE_EVENTS: u64 = 5_000;

impl Playback {
    /// Returns everything that the user has made in this run.
    pub fn document(&self) -> RunDocument {
        RunDocument {
            work: self.work.clone(),
            seed: self.run.seed(),
            branch: self.branch_state(),
            bookmark: self.bookmark(),
        }
    }

    pub(super) fn branch_state_with_run(&self) -> BranchState {
        BranchState {
            run: Some(Rc::new(self.run.fork())),
            ..self.branch_state()
        }
    }

    pub(super) fn branch_state(&self) -> BranchState {
        BranchState {
            actions: self.run.actions().to_vec(),
            undone: self.undone.clone(),
            captions: self.run.changed_captions(),
            caption_history: self.caption_history.clone(),
            played: self.played.max(self.run.frontier()),
            run: None,
        }
    }

    fn bookmark(&self) -> Bookmark {
        if self.is_restoring() {
            return self.restores_to.clone();
        }

        Bookmark {
            position: Position {
                time: self.pacer.now(),
                moment: Some(self.run.moment()),
            },
            motion: self.motion(),
            linked_moment: self.linked_moment(),
            provenance: Some(Provenance::of(&self.run)),
            winning_moves: self.winning_moves(),
        }
    }

    fn winning_moves(&self) -> Option<u32> {
        let end = self.run.latest();
        let moves = end.challenge_progress()?.moves;
        (Outcome::of(end)? == Outcome::Solved).then_some(moves)
    }

    pub(super) fn linked_moment(&self) -> Option<u64> {
        match self.origin {
            Origin::Link(moment) => Some(moment),
            _ => None,
        }
    }

    pub(super) fn motion(&self) -> Motion {
        match self.wait {
            Some(Wait::Restore) => self.restores_to.motion,
            None | Some(Wait::Dialog) => Motion::Playing,
            Some(Wait::Seek { then_plays, .. }) if then_plays => Motion::Playing,
            Some(Wait::User | Wait::Seek { .. }) => Motion::Paused,
            Some(Wait::Idle | Wait::Selection) => Motion::Idle,
        }
    }

    /// Replaces the run with `document`, whose current branch is `run`. Nothing is simulated yet.
    pub(super) fn load_document(&mut self, document: RunDocument, run: Run, entry: Entry) {
        self.load(NewRun::new(run, document.work.source.clone()));
        self.work = document.work;
        self.undone = document.branch.undone;
        self.caption_history = document.branch.caption_history;
        self.played = document.branch.played;
        self.entry = entry;
        self.restore_later(document.bookmark);
    }

    /// Makes `branch` the state of the current branch. The caller must set the playhead.
    pub(super) fn set_branch(&mut self, branch: &BranchState) {
        self.run = branch.to_run(&self.run);
        self.undone.clone_from(&branch.undone);
        self.caption_history = branch.caption_history.clone();
        self.played = branch.played;
        self.next_generation();
    }

    /// Has the run replayed as far as it has been played, and then continued at `bookmark`.
    pub(super) fn restore_later(&mut self, bookmark: Bookmark) {
        self.jump_to(self.run.world().now().0);
        self.restores_to = bookmark;
        self.wait = Some(Wait::Restore);
    }

    /// Finishes restoring the run if that is quick.
    pub(super) fn restore_if_short(&mut self) {
        self.continue_restoring(&|events| events >= IMMEDIATE_EVENTS);
    }

    /// Returns whether the run has yet to be replayed to its bookmark.
    pub(in crate::player) fn is_restoring(&self) -> bool {
        self.wait == Some(Wait::Restore)
    }

    /// Returns the position that restoring is heading for: first the end, and then the bookmark.
    pub(super) fn restore_target(&self) -> Position {
        let position = self.restores_to.position;
        match position.moment {
            Some(moment) => Position::after(moment.max(self.played)),
            None if self.run.frontier() < self.played => Position::after(self.played),
            None => position,
        }
    }

    /// Replays the run until `is_over_budget` objects to the number of new events.
    pub(super) fn continue_restoring(&mut self, is_over_budget: &dyn Fn(u64) -> bool) {
        // A second pass continues to a bookmark that has only a time.
        for _ in 0..2 {
            let target = self.restore_target();
            if !approach(&mut self.run, target, is_over_budget) {
                return self.pacer.reset(&self.run, self.run.world().now());
            }
            self.played = 0;
        }
        self.arrive_at_bookmark();
    }

    /// Stops restoring, at the bookmark if the replay has passed it. The later actions stay.
    pub(in crate::player) fn cancel_restoring(&mut self) {
        if !self.is_restoring() {
            return;
        }

        self.pause();
        let moment = self.restores_to.position.moment;
        if moment.is_some_and(|moment| moment <= self.run.frontier()) {
            self.arrive_at_bookmark();
        } else {
            self.jump_to(self.pacer.now().0);
        }
    }

    fn arrive_at_bookmark(&mut self) {
        let bookmark = self.restores_to.clone();
        match bookmark.position.moment {
            Some(moment) => {
                self.run.seek(moment);
                self.jump_to(bookmark.position.time.0);
            }
            None => self.seek(bookmark.position),
        }

        if let Some(moment) = bookmark.linked_moment {
            self.origin = Origin::Link(moment);
        }
        if let Some(provenance) = bookmark.provenance
            && !provenance.matches(&self.run)
        {
            self.notify(t!("page-version-mismatch", version = provenance.engine));
        }
        self.enter_challenge();
    }
}
