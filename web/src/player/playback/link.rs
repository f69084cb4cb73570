//! Converts between a playback and a share link.

use raftworks_scenario::Run;
use raftworks_view::app::branches::SavedRun;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::share_link::{self, ShareLink};
use raftworks_view::t;

use super::{Origin, Playback};

impl Playback {
    /// Returns the URL fragment that reproduces the run and the playhead.
    pub fn fragment(&self) -> String {
        let link = ShareLink::from_run(&self.run, self.source.clone(), self.pacer.now().0);
        share_link::encode(&link)
    }

    /// Returns whether the playhead is where a link put it, exactly at the time of a caption.
    pub fn is_at_linked_caption(&self) -> bool {
        let caption_time = self.run.world().caption().map(|caption| caption.time);
        self.origin == Origin::Link(self.run.moment()) && caption_time == Some(self.pacer.now())
    }

    /// [Replaces](Playback::replace) the run with the unplayed `run` of `link`.
    ///
    /// The browser's Back button opens links to earlier states of the current run or its branches.
    /// A link with the same scenario and seed therefore keeps the branches.
    pub(in crate::player) fn open_link(
        &mut self,
        link: &ShareLink,
        run: Run,
        step: Option<HistoryStep>,
    ) {
        let mut linked = SavedRun::new(run, link.source.clone());
        self.switch_to_linked_branch(link);
        if self.source != link.source || self.run.seed() != link.seed {
            return self.replace(linked, step);
        }

        let tree = self.tree.clone();
        if self.run.actions() == link.actions {
            // It is the same run, so its redo stack still applies.
            linked.undone = std::mem::take(&mut self.undone);
            self.load(linked);
        } else {
            self.replace(linked, step);
        }
        self.tree = tree;
    }

    /// Completes opening a link, once the run has reached the linked event.
    pub(in crate::player) fn arrive_at(&mut self, link: &ShareLink) {
        self.jump_to(link.time_us);
        self.idle();
        self.origin = Origin::Link(self.run.moment());
        if let Some(version) = link.mismatched_version(&self.run) {
            self.notify(t!("page-version-mismatch", version));
        }
        self.enter_challenge();
    }

    /// Switches to the branch that has the run of `link`, if there is one.
    fn switch_to_linked_branch(&mut self, link: &ShareLink) {
        let is_linked = |SavedRun { run, source, .. }: &SavedRun| {
            *source == link.source && run.seed() == link.seed && run.actions() == link.actions
        };
        let linked = self
            .tree
            .branches()
            .iter()
            .find(|branch| branch.stored.as_ref().is_some_and(is_linked));

        if let Some(branch) = linked
            && !is_linked(&self.to_saved_run())
        {
            self.switch_branch(branch.id);
        }
    }
}
