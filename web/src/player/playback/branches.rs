//! Manages a run's alternative histories, called *branches*. If the user rewinds the run and then
//! changes something, such as crashing a server, a new branch starts. The old branch keeps the
//! original events.

use raftworks_view::app::branches::BranchTree;
use raftworks_view::markup;

use super::{Playback, Position};

/// Maximum length of a branch name, in characters.
const MAX_NAME_CHARS: usize = 40;

impl Playback {
    /// Serializes all branches, so that they survive a page reload. Returns `None` if there is only
    /// one.
    pub fn save_branches(&self) -> Option<String> {
        if self.tree.branches().len() <= 1 {
            return None;
        }
        Some(self.tree.save(&self.to_saved_run()))
    }

    /// Restores branches from [`Playback::save_branches`], provided that the current run is one of
    /// them.
    pub fn restore_branches(&mut self, saved: &str) {
        if let Some(tree) = BranchTree::restore(saved, &self.to_saved_run()) {
            self.tree = tree;
        }
    }

    /// Switches to another branch, keeping the simulated time.
    pub fn switch_branch(&mut self, id: u32) {
        if let Ok(target) = self.tree.switch(id, self.to_saved_run()) {
            self.set_run(target);
            self.seek(Position::at(self.pacer.now()));
        }
    }

    /// Forks a new branch if the playhead is before the last simulated event.
    pub(super) fn fork_if_in_past(&mut self, name: &str) {
        let moment = self.run.moment();
        if moment < self.run.frontier() {
            let name = markup::shorten(name, MAX_NAME_CHARS);
            self.tree.fork(name, moment, self.to_saved_run());
            self.next_generation();
        }
    }
}

#[cfg(test)]
pub(in crate::player) mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_view::app::branches::list::branches;
    use raftworks_view::t;

    use super::*;
    use crate::player::Player;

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

    pub(in crate::player) fn link(player: &Player) -> String {
        player.read(Playback::fragment)
    }

    pub(in crate::player) fn names(player: &Player) -> Vec<String> {
        let branches = player.read(|playback| playback.tree.branches().to_vec());
        branches.into_iter().map(|branch| branch.name).collect()
    }

    #[test]
    fn acting_forks_a_branch_only_in_the_past() {
        let player = player();
        let future = digest(&player);
        player.act(parse_action("heal").unwrap());
        assert_eq!(names(&player).len(), 1);

        player.update(Playback::undo);
        player.seek_time(1_000_000);
        player.act(parse_action("crash leader").unwrap());
        assert_eq!(names(&player).len(), 2);
        player.act(parse_action("restart down").unwrap());
        assert_eq!(player.read(|playback| playback.tree.branches().len()), 2);

        player.seek_time(2_000_000);
        assert_ne!(digest(&player), future);
        assert_eq!(names(&player)[1], "Crash");

        player.update(|playback| playback.switch_branch(0));
        player.update(|playback| playback.step_by(-1));
        player.seek_time(1_999_999);
        assert_eq!(player.playhead().time_us, 1_999_999, "the clock is shared");
    }

    #[test]
    fn branches_survive_back_navigation_and_reload() {
        let player = player();
        let before = link(&player);
        player.act(parse_action("crash 1").unwrap());
        player.seek_time(1_000_000);
        player.act(parse_action("crash 2").unwrap());
        let here = link(&player);
        let saved = player.read(Playback::save_branches).unwrap();

        let count = |player: &Player| player.read(|playback| playback.tree.branches().len());
        player.open_link(&before).unwrap();
        assert_eq!((count(&player), link(&player)), (2, before));

        let reloaded = Player::new();
        reloaded.open_link(&here).unwrap();
        reloaded.update(|playback| playback.restore_branches(&saved));
        assert_eq!((count(&reloaded), link(&reloaded)), (2, here));

        reloaded.open_text(TEXT).unwrap();
        assert_eq!(reloaded.read(Playback::save_branches), None);
    }

    #[test]
    fn a_branch_is_listed_with_its_parent_and_the_time_of_the_fork() {
        let player = Player::new();
        player.open_text("servers 3\nclient pause 10ms\n").unwrap();
        player.seek_time(1_500_000);
        player.seek_time(800_000);
        player.act(parse_action("crash leader").unwrap());
        player.seek_time(1_200_000);

        let list = player.with(|run, _| player.read(|playback| branches(&playback.tree, run)));
        assert_eq!(list.len(), 2);
        assert!(list[1].current && list[1].depth == 1);
        let fork = list[1].forked_from.clone().unwrap();
        assert_eq!(fork.parent_name, t!("branch-original"));
        assert_eq!(fork.time_us / 1_000, 800);
    }
}
