//! Converts between a playback and a share link.

use raftworks_scenario::{Run, RunAction};
use raftworks_sim::{Digest, Time};
use raftworks_view::app::document::{Bookmark, BranchState, Motion};
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::sandbox::NewRun;
use raftworks_view::app::share_link::{self, ShareLink};

use super::{Origin, Playback, Position};

impl Playback {
    /// Returns the URL fragment that reproduces the run and the playhead, unless the run is too
    /// long for a link.
    pub fn fragment(&self) -> Option<String> {
        share_link::encode_run(&self.run, &self.work.source, self.pacer.now().0)
    }

    /// Returns whether the playhead is where a link put it, exactly at the time of a caption.
    pub fn is_at_linked_caption(&self) -> bool {
        let caption_time = self.run.world().caption().map(|caption| caption.time);
        self.origin == Origin::Link(self.run.moment()) && caption_time == Some(self.pacer.now())
    }

    /// [Replaces](Playback::replace) the run with the unplayed `run` of `link`, unless the link
    /// only names a position in the current branch. The run is then restored to that position.
    pub(in crate::player) fn open_link(
        &mut self,
        link: &ShareLink,
        run: Run,
        step: Option<HistoryStep>,
    ) {
        let is_same_cluster = self.has_cluster_of(link);
        let has_same_captions = self.run.captions() == run.captions();
        if is_same_cluster && self.run.actions() == link.actions && has_same_captions {
            self.reopen();
        } else {
            // A tab that cannot return to a replaced run keeps at least its other branches.
            let tree = (is_same_cluster && step.is_none()).then(|| self.work.tree.clone());
            self.replace(NewRun::new(run, link.source.clone()), step);
            self.work.tree = tree.unwrap_or_default();
        }

        self.restore_later(Bookmark {
            linked_moment: Some(link.moment),
            provenance: link.provenance.clone(),
            ..bookmark_of(link)
        });
    }

    /// Has the run restored past its last action, so that the history and the timeline show all of
    /// them.
    pub(in crate::player) fn restore_later_actions(&mut self) {
        let end = self.end_of_actions().min(share_link::MAX_MOMENT);
        self.played = self.played.max(end);
    }

    /// Returns whether `link` has this run's scenario and seed.
    pub(in crate::player) fn has_cluster_of(&self, link: &ShareLink) -> bool {
        self.work.source == link.source && self.run.seed() == link.seed
    }

    /// Returns to an earlier state of this run, which `link` from the browser's history names.
    /// Whatever the user has done since then stays, ahead of the playhead or in another branch.
    /// Only actions that the user had undone there, as `redo_digest` shows, are undone again.
    pub(in crate::player) fn revisit(&mut self, link: &ShareLink, redo_digest: u64) {
        let mut bookmark = Bookmark {
            linked_moment: self.document().bookmark.linked_moment,
            ..bookmark_of(link)
        };
        self.reopen();

        let exact = self.find_branch(&|actions| actions == link.actions);
        if let Some(id) = exact {
            self.take_branch(id);
        } else if let Some(redone) = self.redone_up_to(&link.actions) {
            self.set_branch(&redone);
        } else if let Some(undone) = self.undone_back_to(&link.actions)
            && digest_of(&undone.undone) == redo_digest
        {
            self.set_branch(&undone);
        } else if let Some(id) = self.find_branch(&|actions| actions.starts_with(&link.actions)) {
            self.take_branch(id);
            let next = &self.run.actions()[link.actions.len()];
            if next.number < link.moment {
                bookmark.position = Position {
                    time: next.time,
                    moment: Some(next.number),
                };
            }
        } else {
            self.fork_with(&link.actions);
        }

        self.restore_later_actions();
        self.restore_later(bookmark);
    }

    /// Returns a number that identifies the redo stack.
    pub(in crate::player) fn redo_digest(&self) -> u64 {
        digest_of(&self.undone)
    }

    /// Loads the same run again, so that views treat it as newly opened.
    fn reopen(&mut self) {
        self.load_document(self.document(), self.run.fork(), self.entry.clone());
    }

    /// Returns a branch whose actions satisfy `is_wanted`, preferably the current one.
    fn find_branch(&self, is_wanted: &dyn Fn(&[RunAction]) -> bool) -> Option<u32> {
        if is_wanted(self.run.actions()) {
            return Some(self.work.tree.current());
        }
        let mut branches = self.work.tree.branches();
        let wanted = branches.find(|branch| {
            let stored = branch.stored.as_ref();
            stored.is_some_and(|state| is_wanted(&state.actions))
        });
        Some(wanted?.id)
    }

    /// Returns the current branch with `actions`, if Redo would lead there.
    fn redone_up_to(&self, actions: &[RunAction]) -> Option<BranchState> {
        let added = actions.strip_prefix(self.run.actions())?;
        let (undone, redone) = self
            .undone
            .split_at(self.undone.len().checked_sub(added.len())?);
        if !redone.iter().rev().eq(added) {
            return None;
        }

        Some(BranchState {
            actions: actions.to_vec(),
            undone: undone.to_vec(),
            played: 0,
            ..self.branch_state()
        })
    }

    /// Returns the current branch with `actions`, if Undo would lead there.
    fn undone_back_to(&self, actions: &[RunAction]) -> Option<BranchState> {
        let removed = self.run.actions().strip_prefix(actions)?;
        let undone = self.undone.iter().chain(removed.iter().rev());
        Some(BranchState {
            actions: actions.to_vec(),
            undone: undone.cloned().collect(),
            played: 0,
            ..self.branch_state()
        })
    }

    /// Starts a branch that has `actions`, which differ from those of the current one.
    fn fork_with(&mut self, actions: &[RunAction]) {
        let own = self.run.actions();
        let pairs = actions.iter().zip(own);
        let shared = pairs.take_while(|(action, other)| action == other).count();
        let departures = [actions.get(shared), own.get(shared)].into_iter().flatten();
        let position = departures.map(|next| (next.time, next.number)).min();

        let first_command = self.work.first_command(&actions[shared..]);
        let name = super::branches::name_of(first_command);
        self.fork(&name, position.unwrap_or_default());
        self.set_branch(&BranchState {
            actions: actions.to_vec(),
            undone: Vec::new(),
            played: 0,
            ..self.branch_state()
        });
    }
}

fn digest_of(actions: &[RunAction]) -> u64 {
    let mut digest = Digest::new();
    for action in actions {
        for byte in action.to_string().bytes() {
            digest.add(u64::from(byte));
        }
    }
    digest.value()
}

fn bookmark_of(link: &ShareLink) -> Bookmark {
    Bookmark {
        position: Position {
            time: Time(link.time_us),
            moment: Some(link.moment),
        },
        motion: Motion::Idle,
        ..Bookmark::default()
    }
}
