//! Branching of runs.
//!
//! Acting in the past forks a new branch and keeps the old future in the previous one. Rerunning
//! the same seed with a different setting also creates a branch.

use std::sync::Arc;

use raftworks_sim::scenario::ParseError;
use raftworks_sim::{Action, Run, Scenario, Time};

use super::Player;
use raftworks_view::controls::SetupChange;
use raftworks_view::link::{Link, Source};
use raftworks_view::scenarios::ScenarioFile;
use raftworks_view::t;
use raftworks_view::tree::{Branch, SavedRun, Tree};
use raftworks_view::verdicts::{Recovery, RecoveryEnd, recovery};

/// Maximum length of a branch name, in characters.
const MOST_NAME: usize = 40;

/// Branch management.
impl Player {
    /// Calls `f` with the branch tree.
    pub fn with_tree<T>(&self, look: impl FnOnce(&Tree<SavedRun>) -> T) -> T {
        look(&self.0.tree.borrow())
    }

    /// Forks a new branch if the playhead is before the last simulated event.
    pub(super) fn branch_off(&self, name: String) {
        let run = self.0.run.borrow();
        if run.moment() >= run.frontier() {
            return;
        }
        let (moment, stored) = (run.moment(), self.stored(&run));
        drop(run);
        self.next_generation();
        self.0.tree.borrow_mut().fork(shorten(name), moment, stored);
    }

    fn stored(&self, run: &Run) -> SavedRun {
        SavedRun {
            run: run.fork(),
            source: self.0.source.borrow().clone(),
            undone: self.0.undone.borrow().clone(),
        }
    }

    /// Serializes all branches, so that they survive a page reload. Returns `None` if there is only
    /// one.
    pub fn save_branches(&self) -> Option<String> {
        let played = self.stored(&self.0.run.borrow());
        self.with_tree(|tree| (tree.branches().len() > 1).then(|| tree.save(&played)))
    }

    /// Restores branches from [`Player::save_branches`], provided that the current run is one of
    /// them.
    pub fn restore_branches(&self, saved: &str) {
        let played = self.stored(&self.0.run.borrow());
        if let Some(tree) = Tree::read(saved, &played) {
            *self.0.tree.borrow_mut() = tree;
            self.touch();
        }
    }

    /// Switches to the branch whose actions match `link`, if there is one. Returns whether the
    /// active branch then has the link's scenario and seed.
    pub(super) fn find_branch(&self, link: &Link) -> bool {
        let is_of = |source: &Source, run: &Run| *source == link.source && run.seed() == link.seed;
        let is_whole =
            |source: &Source, run: &Run| is_of(source, run) && run.actions() == link.actions;
        let is_played = || self.with(|run, _| is_whole(&self.0.source.borrow(), run));
        let other = self.with_tree(|tree| {
            let stored = |branch: &&Branch<SavedRun>| {
                let stored = branch.stored.as_ref();
                stored.is_some_and(|stored| is_whole(&stored.source, &stored.run))
            };
            tree.branches().iter().find(stored).map(|branch| branch.id)
        });
        if let Some(id) = other.filter(|_| !is_played()) {
            self.switch_branch(id);
        }
        self.with(|run, _| is_of(&self.0.source.borrow(), run))
    }

    /// Switches to another branch, keeping the simulated time.
    pub fn switch_branch(&self, id: u32) {
        let now = self.head().time_us;
        let playing = self.stored(&self.0.run.borrow());
        let taken = self.0.tree.borrow_mut().switch(id, playing);
        if let Ok(taken) = taken {
            self.play_instead(taken);
            self.seek_time(now);
        }
    }

    /// Renames a branch. A blank name is ignored.
    pub fn rename_branch(&self, id: u32, name: &str) {
        let name = name.trim();
        if !name.is_empty() {
            self.0
                .tree
                .borrow_mut()
                .rename(id, shorten(name.to_owned()));
            self.touch();
        }
    }

    /// Deletes an inactive branch.
    pub fn remove_branch(&self, id: u32) {
        self.0.tree.borrow_mut().remove(id);
        self.touch();
    }

    /// Reruns the same seed and actions with a changed setup, up to the current time, on a new
    /// branch.
    ///
    /// Actions keep their simulated times, so their event indexes may change. Returns an error if
    /// `change` cannot be applied to the scenario.
    pub fn restart_with(&self, change: SetupChange, name: String) -> Result<(), ParseError> {
        let scenario = self.with(|run, _| change.apply(run.scenario()))?;
        self.play_beside(scenario, shorten(name));
        Ok(())
    }

    /// Runs `scenario` on a new branch with the current seed and actions, up to the current time.
    fn play_beside(&self, scenario: Scenario, name: String) {
        let now = self.head().time_us;
        let run = self.0.run.borrow();
        let source = Source::Text(scenario.to_string());
        let mut varied = Run::new(Arc::new(scenario), run.seed()).with_outline();
        for action in run.actions() {
            varied.seek_time(action.time);
            varied.act(action.time, action.action.clone());
        }
        varied.seek_time(Time(now));
        let stored = self.stored(&run);
        drop(run);
        self.0.tree.borrow_mut().fork(name, 0, stored);
        self.play_instead(SavedRun::new(varied, source));
        self.seek_time(now);
    }

    /// Opens `scenario` at its start on a new branch, keeping the current run.
    pub fn play_apart(&self, scenario: Scenario, name: &str) {
        let source = Source::Text(scenario.to_string());
        self.play_source_apart(scenario, source, name);
    }

    /// Opens a built-in scenario at its start on a new branch, keeping the current run.
    pub fn open_apart(&self, file: &'static ScenarioFile) {
        if let Ok(scenario) = Scenario::parse(file.text()) {
            self.play_source_apart(scenario, Source::Shipped(file.key), file.title());
        }
    }

    /// Deletes the active branch and returns to its parent. Does nothing on the root branch.
    pub fn leave_branch(&self) {
        let before = self.with_tree(|tree| Some((tree.current(), tree.get(tree.current())?.fork?)));
        let Some((left, fork)) = before else { return };
        let playing = self.stored(&self.0.run.borrow());
        let taken = self.0.tree.borrow_mut().switch(fork.of, playing);
        if let Ok(taken) = taken {
            self.0.tree.borrow_mut().remove(left);
            self.play_instead(taken);
            self.0.reading.forget();
            self.follow_run();
        }
    }

    /// Returns whether the current scenario runs an application for the Raft vs. CRDTs lab.
    pub fn plays_application(&self) -> bool {
        self.with(|run, _| run.scenario().cluster.application.is_some())
    }

    /// Returns to the run that preceded the application, deleting the branches on the way.
    pub fn leave_application(&self) {
        for _ in 0..self.with_tree(|tree| tree.branches().len()) {
            if self.plays_application() {
                self.leave_branch();
            }
        }
    }

    fn play_source_apart(&self, scenario: Scenario, source: Source, name: &str) {
        let seed = scenario.seed;
        let stored = self.stored(&self.0.run.borrow());
        self.0
            .tree
            .borrow_mut()
            .fork(shorten(name.to_owned()), 0, stored);
        let run = Run::new(Arc::new(scenario), seed).with_outline();
        self.play_instead(SavedRun::new(run, source));
        self.0.questions.forget();
        self.0.reading.forget();
        self.follow_run();
    }

    /// Starts the recovery phase on a new branch, permanently healing a quorum, and returns whether
    /// the cluster will recover.
    ///
    /// No branch is created if no quorum can be healed.
    pub fn settle(&self) -> Recovery {
        let at = Time(self.head().time_us);
        let run = self.0.run.borrow();
        let (found, moment, stored) = (recovery(run.world(), at), run.moment(), self.stored(&run));
        drop(run);
        if found.end != RecoveryEnd::NoCore {
            let name = t!("branch-healed").to_owned();
            self.0.tree.borrow_mut().fork(name, moment, stored);
            self.act_here(Action::Settle);
        }
        found
    }

    /// Replaces the current run, its source and its redo stack.
    fn play_instead(&self, other: SavedRun) {
        self.next_generation();
        *self.0.run.borrow_mut() = other.run;
        *self.0.source.borrow_mut() = other.source;
        *self.0.undone.borrow_mut() = other.undone;
    }

    /// Creates a passive player for an inactive branch. It has no frame loop and is moved by
    /// [`Player::sync_mirror`].
    ///
    /// Returns `None` if there is no such branch.
    pub fn mirror(&self, id: u32) -> Option<Player> {
        let stored =
            self.with_tree(|tree| tree.get(id).and_then(|branch| branch.stored.clone()))?;
        let mirror = Player::new();
        *mirror.0.run.borrow_mut() = stored.run;
        *mirror.0.source.borrow_mut() = stored.source;
        Some(mirror)
    }

    /// Seeks a mirror player to a simulated time and redraws its views immediately.
    pub fn reflect(&self, time_us: u64) {
        let before = self.with(|run, _| (run.moment(), run.frontier()));
        self.0.run.borrow_mut().seek_time(Time(time_us));
        self.0.time_us.set(time_us as f64);
        let changed = self.with(|run, _| (run.moment(), run.frontier())) != before;
        self.show_now(changed);
    }
}

fn shorten(name: String) -> String {
    raftworks_view::shorten(&name, MOST_NAME)
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use raftworks_sim::Setting;
    use raftworks_sim::scenario::parse_action;
    use raftworks_view::compare::{CompareView, branches, compare};
    use raftworks_view::link::encode;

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
    fn acting_in_the_past_keeps_the_future_and_acting_at_the_end_goes_on() {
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
        assert_eq!(player.head().time_us, 1_999_999, "the clock is shared");
    }

    pub(in crate::player) fn link(player: &Player) -> String {
        let at = player.head().time_us;
        player.with(|run, _| encode(&Link::to(run, Source::Text(TEXT.to_owned()), at)))
    }

    #[test]
    fn going_back_and_loading_anew_lose_no_branch() {
        let player = player();
        let before = link(&player);
        player.act(parse_action("crash 1").unwrap());
        player.seek_time(1_000_000);
        player.act(parse_action("crash 2").unwrap());
        let (here, saved) = (link(&player), player.save_branches().unwrap());
        let count = |player: &Player| player.with_tree(|tree| tree.branches().len());
        player.open_link(&before).unwrap();
        assert_eq!((count(&player), link(&player)), (2, before));
        let anew = Player::new();
        anew.open_link(&here).unwrap();
        anew.restore_branches(&saved);
        assert_eq!((count(&anew), link(&anew)), (2, here));
        anew.open_text(TEXT).unwrap();
        assert_eq!(anew.save_branches(), None);
    }

    #[test]
    fn the_same_seed_with_one_switch_different_is_a_branch_with_its_own_text() {
        let player = player();
        player.seek_time(700_000);
        player.act(parse_action("crash leader").unwrap());
        player.seek_time(1_500_000);
        let change = SetupChange::Setting(Setting::PreVote(true));
        player.restart_with(change, "PreVote".to_owned()).unwrap();
        assert_eq!(player.head().time_us, 1_500_000);
        assert!(player.with(|run, _| run.world().settings().options.pre_vote));
        assert!(player.scenario_text().contains("pre-vote"));
        let crashed = player.with(|run, _| run.actions().len());
        assert_eq!(crashed, 1, "what the reader did is done again");
        let again = raftworks_sim::Scenario::parse(&player.scenario_text());
        let same = player.with(|run, _| **run.scenario() == again.expect("it can be shared"));
        assert!(same, "what is printed means the same");
    }

    #[test]
    fn a_mirror_follows_the_clock_of_another_branch() {
        let player = player();
        player.seek_time(1_000_000);
        player.act(parse_action("crash leader").unwrap());
        let mirror = player.mirror(0).unwrap();
        mirror.reflect(1_500_000);
        let down = |player: &Player| {
            player.with(|run, _| run.world().hosts().iter().filter(|h| !h.is_up()).count())
        };
        assert_eq!((down(&mirror), down(&player)), (0, 1));
        assert_eq!(mirror.head().time_us, 1_500_000);
        assert!(player.mirror(99).is_none());
    }

    #[test]
    fn a_look_at_a_chapter_leaves_the_readers_cluster_as_it_was() {
        let player = player();
        player.act(parse_action("crash 1").unwrap());
        let own = digest(&player);
        player.open_apart(raftworks_view::scenarios::chapter_file(1).unwrap());
        assert_eq!(player.scenario_key(), Some("one-leader"));
        assert_ne!(digest(&player), own);
        player.leave_branch();
        assert_eq!((digest(&player), player.head().time_us), (own, 2_000_000));
        assert_eq!(player.with_tree(|tree| tree.branches().len()), 1);
        // Leaving the root branch does nothing.
        player.leave_branch();
        assert_eq!(digest(&player), own);
    }

    #[test]
    fn two_branches_part_where_something_was_done() {
        let player = Player::new();
        player.open_text("servers 3\nclient pause 10ms\n").unwrap();
        player.seek_time(1_500_000);
        player.seek_time(800_000);
        let moment = player.with(|run, _| run.moment());
        player.act(parse_action("crash leader").unwrap());
        player.seek_time(1_200_000);
        let other = player.mirror(0).unwrap();
        other.seek_time(1_200_000);
        let view = player.with(|here, _| other.with(|there, _| compare(here, there)));
        assert_eq!(view.first, Some(moment));
        let down = view
            .now
            .iter()
            .find(|difference| difference.here == t!("branch-down"))
            .unwrap();
        assert_eq!(
            (down.field, down.there.as_str()),
            (t!("branch-role"), "leader")
        );
        let same = player.with(|here, _| compare(here, here));
        assert_eq!(
            same,
            CompareView {
                first: None,
                now: Vec::new()
            }
        );
        let list = player.with(|run, _| player.with_tree(|tree| branches(tree, run)));
        assert_eq!(list.len(), 2);
        assert!(list[1].current && list[1].depth == 1);
        let (name, at) = list[1].left.clone().unwrap();
        assert_eq!((name.as_str(), at / 1_000), (t!("branch-original"), 800));
    }
}
