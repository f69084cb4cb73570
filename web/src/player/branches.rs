//! Manages a run's alternative histories, called *branches*. If the user rewinds the run and then
//! changes something, such as crashing a server, a new branch starts. The old branch keeps the
//! original events.

use raftworks_scenario::Run;
use raftworks_view::app::branches::{Branch, BranchTree, SavedRun};
use raftworks_view::app::share_link::{ScenarioSource, ShareLink};
use raftworks_view::markup;

use super::Player;

/// Maximum length of a branch name, in characters.
const MAX_NAME_CHARS: usize = 40;

/// Branch management.
impl Player {
    /// Calls `f` with the branch tree.
    pub fn with_tree<T>(&self, f: impl FnOnce(&BranchTree<SavedRun>) -> T) -> T {
        f(&self.0.tree.borrow())
    }

    /// Forks a new branch if the playhead is before the last simulated event.
    pub(super) fn fork_if_in_past(&self, name: String) {
        let run = self.0.run.borrow();
        if run.moment() >= run.frontier() {
            return;
        }
        let (moment, stored) = (run.moment(), self.to_saved_run(&run));
        drop(run);
        self.next_generation();
        self.0.tree.borrow_mut().fork(shorten(name), moment, stored);
    }

    pub(super) fn to_saved_run(&self, run: &Run) -> SavedRun {
        SavedRun {
            run: run.fork(),
            source: self.0.source.borrow().clone(),
            undone: self.0.redo_stack.borrow().clone(),
        }
    }

    /// Serializes all branches, so that they survive a page reload. Returns `None` if there is only
    /// one.
    pub fn save_branches(&self) -> Option<String> {
        let current = self.to_saved_run(&self.0.run.borrow());
        self.with_tree(|tree| (tree.branches().len() > 1).then(|| tree.save(&current)))
    }

    /// Restores branches from [`Player::save_branches`], provided that the current run is one of
    /// them.
    pub fn restore_branches(&self, saved: &str) {
        let current = self.to_saved_run(&self.0.run.borrow());
        if let Some(tree) = BranchTree::restore(saved, &current) {
            *self.0.tree.borrow_mut() = tree;
            self.mark_changed();
        }
    }

    /// Switches to the branch whose actions match `link`, if there is one. Returns whether the
    /// active branch then has the link's scenario and seed.
    pub(super) fn switch_to_linked_branch(&self, link: &ShareLink) -> bool {
        let same_setup =
            |source: &ScenarioSource, run: &Run| *source == link.source && run.seed() == link.seed;
        let same_run = |source: &ScenarioSource, run: &Run| {
            same_setup(source, run) && run.actions() == link.actions
        };
        let is_active = || self.with(|run, _| same_run(&self.0.source.borrow(), run));
        let other = self.with_tree(|tree| {
            let stored = |branch: &&Branch<SavedRun>| {
                let stored = branch.stored.as_ref();
                stored.is_some_and(|stored| same_run(&stored.source, &stored.run))
            };
            tree.branches().iter().find(stored).map(|branch| branch.id)
        });
        if let Some(id) = other.filter(|_| !is_active()) {
            self.switch_branch(id);
        }
        self.with(|run, _| same_setup(&self.0.source.borrow(), run))
    }

    /// Switches to another branch, keeping the simulated time.
    pub fn switch_branch(&self, id: u32) {
        let now = self.playhead().time_us;
        let current = self.to_saved_run(&self.0.run.borrow());
        let target = self.0.tree.borrow_mut().switch(id, current);
        if let Ok(target) = target {
            self.replace_run(target);
            self.seek_time(now);
        }
    }

    /// Deletes an inactive branch.
    pub fn remove_branch(&self, id: u32) {
        self.0.tree.borrow_mut().remove(id);
        self.mark_changed();
    }

    /// Replaces the current run, its source and its redo stack.
    pub(super) fn replace_run(&self, other: SavedRun) {
        self.next_generation();
        *self.0.run.borrow_mut() = other.run;
        *self.0.source.borrow_mut() = other.source;
        *self.0.redo_stack.borrow_mut() = other.undone;
    }
}

fn shorten(name: String) -> String {
    markup::shorten(&name, MAX_NAME_CHARS)
}

#[cfg(test)]
pub(super) mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_view::app::branches::list::branches;
    use raftworks_view::app::share_link::encode;
    use raftworks_view::t;

    use super::*;

    const TEXT: &str = "servers 3\nclient pause 10ms\nuntil 3s\n";

    pub(in crate::player) fn player() -> Player {
        let player = Player::new();
        player.open_text(TEXT).unwrap();
        player.seek_time(2_000_000);
        player
    }

    pub(in crate::player) fn digest(player: &Player) -> raftworks_sim::Digest {
        player.with(|run, _| run.world().digest())
    }

    #[test]
    fn acting_forks_a_branch_only_in_the_past() {
        let player = player();
        let future = digest(&player);
        player.act(parse_action("heal").unwrap());
        assert_eq!(player.with_tree(|tree| tree.branches().len()), 1);
        player.undo();
        player.seek_time(1_000_000);
        player.act(parse_action("crash leader").unwrap());
        assert_eq!(player.with_tree(|tree| tree.branches().len()), 2);
        player.act(parse_action("restart down").unwrap());
        assert_eq!(player.with_tree(|tree| tree.branches().len()), 2);
        player.seek_time(2_000_000);
        assert_ne!(digest(&player), future);
        let names = player.with_tree(|tree| {
            let names = tree.branches().iter().map(|branch| branch.name.clone());
            names.collect::<Vec<_>>()
        });
        assert_eq!(names[1], "crash leader");
        player.switch_branch(0);
        player.step_back();
        player.seek_time(1_999_999);
        assert_eq!(player.playhead().time_us, 1_999_999, "the clock is shared");
    }

    pub(in crate::player) fn link(player: &Player) -> String {
        let at = player.playhead().time_us;
        player.with(|run, _| {
            encode(&ShareLink::from_run(
                run,
                player.0.source.borrow().clone(),
                at,
            ))
        })
    }

    #[test]
    fn branches_survive_back_navigation_and_reload() {
        let player = player();
        let before = link(&player);
        player.act(parse_action("crash 1").unwrap());
        player.seek_time(1_000_000);
        player.act(parse_action("crash 2").unwrap());
        let (here, saved) = (link(&player), player.save_branches().unwrap());
        let count = |player: &Player| player.with_tree(|tree| tree.branches().len());
        player.open_link(&before).unwrap();
        assert_eq!((count(&player), link(&player)), (2, before));
        let reloaded = Player::new();
        reloaded.open_link(&here).unwrap();
        reloaded.restore_branches(&saved);
        assert_eq!((count(&reloaded), link(&reloaded)), (2, here));
        reloaded.open_text(TEXT).unwrap();
        assert_eq!(reloaded.save_branches(), None);
    }

    #[test]
    fn a_branch_is_listed_with_its_parent_and_the_time_of_the_fork() {
        let player = Player::new();
        player.open_text("servers 3\nclient pause 10ms\n").unwrap();
        player.seek_time(1_500_000);
        player.seek_time(800_000);
        player.act(parse_action("crash leader").unwrap());
        player.seek_time(1_200_000);
        let list = player.with(|run, _| player.with_tree(|tree| branches(tree, run)));
        assert_eq!(list.len(), 2);
        assert!(list[1].current && list[1].depth == 1);
        let (name, at) = list[1].forked_from.clone().unwrap();
        assert_eq!((name.as_str(), at / 1_000), (t!("branch-original"), 800));
    }
}
