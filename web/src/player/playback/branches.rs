//! Manages a run's alternative histories, called *branches*. If the user rewinds the run and then
//! changes something, such as crashing a server, a new branch starts. The old branch keeps the
//! original events, and the captions that describe them.

use std::rc::Rc;

use raftworks_scenario::RunAction;
use raftworks_sim::Time;
use raftworks_view::app::branches::list::stored_name;
use raftworks_view::app::branches::{BranchTree, MAX_BRANCHES};
use raftworks_view::app::document::Bookmark;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::{markup, t};

use super::{Playback, Position};
use crate::player::saved_runs::Entry;

/// Maximum length of a branch name, in characters.
const MAX_NAME_CHARS: usize = 40;

impl Playback {
    /// Switches to another branch, keeping the simulated time.
    pub fn switch_branch(&mut self, id: u32) {
        let here = self.document().bookmark;
        if self.take_branch(id) {
            self.restore_later(Bookmark {
                position: Position::at(here.position.time),
                provenance: None,
                winning_moves: None,
                ..here
            });
            self.restore_if_short();
        }
    }

    /// Makes branch `id` current, unless it is already. The caller must set the playhead.
    pub(super) fn take_branch(&mut self, id: u32) -> bool {
        let current = Rc::new(self.branch_state_with_run());
        let Some(branch) = self.work.tree.switch(id, current) else {
            return false;
        };
        self.set_branch(&branch);
        true
    }

    /// Returns whether the run has events, actions or captions after the playhead.
    pub(super) fn is_in_past(&self) -> bool {
        let end = self.played.max(self.run.frontier());
        self.run.moment() < end.max(self.end_of_actions())
            || self.has_caption_after((self.pacer.now(), self.run.moment()))
    }

    /// Starts a branch that leaves the current one at `position`, which is a time and a moment. The
    /// caller then changes the actions from there on.
    pub(super) fn fork(&mut self, name: &str, position: (Time, u64)) {
        let (time, moment) = position;
        if self.work.tree.is_full() {
            self.continue_as_new_run(moment);
        } else {
            let name = markup::shorten(name, MAX_NAME_CHARS);
            let parent = Rc::new(self.branch_state_with_run());
            self.work.tree.fork(name, time, parent);
        }
        self.drop_captions_after(position);
        self.next_generation();
    }

    /// Leaves the branches behind as a run of their own, to which Undo returns after the actions from
    /// `moment` on.
    fn continue_as_new_run(&mut self, moment: u64) {
        self.put_away(HistoryStep::Open);
        self.entry = Entry::new();
        self.work.tree = BranchTree::default();
        self.work.inherited = self.run.actions().to_vec();
        self.work.inherited.retain(|action| action.number < moment);
        self.notify(t!("branch-new-run", limit = MAX_BRANCHES));
    }

    /// Returns the moment just after the last action.
    pub(super) fn end_of_actions(&self) -> u64 {
        let last = self.run.actions().last();
        last.map_or(0, |last| last.number.saturating_add(1))
    }
}

/// Returns the name of a branch that begins with `command`.
pub(super) fn name_of(command: &[RunAction]) -> String {
    let actions: Vec<_> = command.iter().map(|done| done.action.clone()).collect();
    stored_name(&actions)
}

#[cfg(test)]
pub(in crate::player) mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_view::app::branches::list::branches;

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
        player.read(Playback::fragment).unwrap()
    }

    pub(in crate::player) fn names(player: &Player) -> Vec<String> {
        player.read(|playback| {
            let branches = playback.work.tree.branches();
            branches.map(|branch| branch.name.clone()).collect()
        })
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
        assert_eq!(names(&player).len(), 2);

        player.seek_time(2_000_000);
        assert_ne!(digest(&player), future);
        assert_eq!(names(&player)[1], "Crash");

        player.update(|playback| playback.switch_branch(0));
        player.update(|playback| playback.step_by(-1));
        player.seek_time(1_999_999);
        assert_eq!(player.playhead().time_us, 1_999_999, "the clock is shared");
    }

    #[test]
    fn a_branch_is_listed_with_its_parent_and_the_time_of_the_fork() {
        let player = Player::new();
        player.open_text("servers 3\nclient pause 10ms\n").unwrap();
        player.seek_time(1_500_000);
        player.seek_time(800_000);
        player.act(parse_action("crash leader").unwrap());
        player.seek_time(1_200_000);

        let list = player.read(|playback| branches(&playback.work.tree));
        assert_eq!(list.len(), 2);
        assert!(list[1].current && list[1].depth == 1);
        let fork = list[1].forked_from.clone().unwrap();
        assert_eq!(fork.parent_name, t!("branch-original"));
        assert_eq!(fork.time_us / 1_000, 800);
    }
}
