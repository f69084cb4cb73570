//! Undo and redo.
//!
//! A step of the history is either the actions of one command, such as crashing a server, or the
//! replacement of Explore's whole run. Actions are undone by removing them from the run, and each
//! branch has its own redo stack for them. A replaced run is kept, with its branches.

use raftworks_scenario::RunAction;
use raftworks_sim::Action;
use raftworks_view::app::branches::{BranchTree, SavedRun};
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::share_link;
use raftworks_view::app::share_link::ShareLink;
use raftworks_view::app::state::Tab;
use raftworks_view::t;

use super::Player;

/// Maximum number of replaced runs that are kept.
const MAX_REPLACED_RUNS: usize = 16;

/// The part of a tab's undo history that is not in its run.
#[derive(Default)]
pub(super) struct History {
    /// The actions that were opened with the run. Undoing the opening undoes them too.
    inherited: Vec<RunAction>,
    /// Lists of actions that were performed by one command.
    groups: Vec<Vec<RunAction>>,
    /// The runs that Undo returns to, the most recent last.
    earlier: Vec<ReplacedRun>,
    /// The runs that Redo returns to, the most recently undone last.
    later: Vec<ReplacedRun>,
}

/// A run as the user left it, and the step that lies between it and the current run.
struct ReplacedRun {
    step: HistoryStep,
    saved: SavedRun,
    tree: BranchTree<SavedRun>,
    inherited: Vec<RunAction>,
    time_us: f64,
}

impl Player {
    /// Returns the step that [`Player::undo`] would undo.
    pub fn undo_step(&self) -> Option<HistoryStep> {
        let earlier = || Some(self.0.history.borrow().earlier.last()?.step.clone());
        step_of(&self.undoable_actions()).or_else(earlier)
    }

    /// Returns the step that [`Player::redo`] would redo.
    pub fn redo_step(&self) -> Option<HistoryStep> {
        let later = || Some(self.0.history.borrow().later.last()?.step.clone());
        step_of(&self.redoable_actions()).or_else(later)
    }

    /// Removes the last command before the playhead from the run, and rewinds to that point. If
    /// there is none, returns to the run that this one replaced.
    ///
    /// If there are actions after the playhead, the original run is kept in a separate branch.
    pub fn undo(&self) {
        let actions = self.undoable_actions();
        let Some(last) = actions.last() else {
            let earlier = self.0.history.borrow_mut().earlier.pop();
            let current = earlier.map(|earlier| self.swap_run(earlier));
            return self.0.history.borrow_mut().later.extend(current);
        };
        if self.with(|run, _| run.actions().last() != Some(last)) {
            self.fork_if_in_past(t!("branch-without", action = last.action));
            // The undone actions follow the later ones, so they stay with the old branch.
            self.0.redo_stack.borrow_mut().clear();
        }
        for _ in &actions {
            let undone = self.0.run.borrow_mut().undo_action();
            self.0.redo_stack.borrow_mut().extend(undone);
        }
        self.show_rewritten_run();
    }

    /// Removes all actions from event `moment` on, and rewinds to that point.
    pub fn undo_since(&self, moment: u64) {
        let mut run = self.0.run.borrow_mut();
        let end = run.actions().last().map_or(0, |last| last.number + 1);
        run.seek(end);
        while run
            .actions()
            .last()
            .is_some_and(|action| action.number >= moment)
            && run.undo_action().is_some()
        {}
        drop(run);
        self.clear_redo();
        self.show_rewritten_run();
    }

    /// Reapplies the most recently undone step, at its original position.
    pub fn redo(&self) {
        let actions = self.redoable_actions();
        let Some(first) = actions.first() else {
            let later = self.0.history.borrow_mut().later.pop();
            let current = later.map(|later| self.swap_run(later));
            return self.0.history.borrow_mut().earlier.extend(current);
        };
        self.0.run.borrow_mut().seek(first.number);
        for action in actions {
            self.0.redo_stack.borrow_mut().pop();
            self.0.run.borrow_mut().act(action.time, action.action);
        }
        self.show_rewritten_run();
    }

    fn show_rewritten_run(&self) {
        self.next_generation();
        self.sync_playhead();
        self.restart_reading_time();
    }

    /// Returns the actions of the last command before the playhead.
    fn undoable_actions(&self) -> Vec<RunAction> {
        let (run, history) = (self.0.run.borrow(), self.0.history.borrow());
        let count = run
            .actions()
            .partition_point(|action| action.number < run.moment());
        let done = &run.actions()[..count];
        if done
            .last()
            .is_none_or(|action| history.inherited.contains(action))
        {
            return Vec::new();
        }
        let group = history.groups.iter().rfind(|group| done.ends_with(group));
        let length = group.map_or_else(|| ungrouped_length(done.last_chunk()), Vec::len);
        done[count - length..].to_vec()
    }

    /// Returns the actions of the most recently undone command.
    fn redoable_actions(&self) -> Vec<RunAction> {
        let mut undone: Vec<_> = self.0.redo_stack.borrow().iter().rev().cloned().collect();
        let history = self.0.history.borrow();
        let group = history
            .groups
            .iter()
            .rfind(|group| undone.starts_with(group));
        undone.truncate(group.map_or_else(|| ungrouped_length(undone.first_chunk()), Vec::len));
        undone
    }

    /// Makes the actions from event `moment` on a single step.
    pub(super) fn group_actions_since(&self, moment: u64) {
        let run = self.0.run.borrow();
        let first = run
            .actions()
            .partition_point(|action| action.number < moment);
        if let group @ [_, _, ..] = &run.actions()[first..] {
            self.0.history.borrow_mut().groups.push(group.to_vec());
        }
    }

    /// Forgets all undone steps.
    pub(super) fn clear_redo(&self) {
        self.0.redo_stack.borrow_mut().clear();
        self.0.history.borrow_mut().later.clear();
    }

    /// Keeps Explore's run for Undo, before `step` replaces it with a run that has these actions.
    pub(super) fn record_replacement(&self, step: HistoryStep, actions: &[RunAction]) {
        self.clear_redo();
        if self.tab() != Tab::Explore || self.0.is_embed.get() || !self.is_visited() {
            return;
        }
        let replaced = self.to_replaced_run(step);
        let mut history = self.0.history.borrow_mut();
        if history.earlier.len() == MAX_REPLACED_RUNS {
            history.earlier.remove(0);
        }
        history.earlier.push(replaced);
        history.inherited = actions.to_vec();
    }

    fn to_replaced_run(&self, step: HistoryStep) -> ReplacedRun {
        ReplacedRun {
            step,
            saved: self.to_saved_run(&self.0.run.borrow()),
            tree: self.0.tree.borrow().clone(),
            inherited: self.0.history.borrow().inherited.clone(),
            time_us: self.0.time_us.get(),
        }
    }

    /// Makes `other` the current run, and returns the run that it replaces.
    fn swap_run(&self, other: ReplacedRun) -> ReplacedRun {
        let current = self.to_replaced_run(other.step);
        self.load(other.saved);
        self.0.tree.replace(other.tree);
        self.0.history.borrow_mut().inherited = other.inherited;
        self.0.time_us.set(other.time_us);
        current
    }

    /// Serializes the redo stack, so that it survives a page reload. Returns `None` if it is empty.
    ///
    /// The result is a share link to the run with all undone actions reapplied.
    pub fn save_redo_stack(&self) -> Option<String> {
        let undone = self.0.redo_stack.borrow();
        let mut full_link =
            self.with(|run, _| ShareLink::from_run(run, self.0.source.borrow().clone(), 0));
        full_link.actions.extend(undone.iter().rev().cloned());
        (!undone.is_empty()).then(|| share_link::encode(&full_link))
    }

    /// Restores a stack from [`Player::save_redo_stack`], provided that it belongs to the current
    /// run.
    pub fn restore_redo_stack(&self, saved: &str) {
        let (Ok(full_link), run) = (share_link::decode(saved), self.0.run.borrow()) else {
            return;
        };
        if full_link.source == *self.0.source.borrow()
            && full_link.seed == run.seed()
            && let Some(undone) = full_link.actions.strip_prefix(run.actions())
        {
            *self.0.redo_stack.borrow_mut() = undone.iter().rev().cloned().collect();
        }
    }
}

/// Returns the length of a step whose grouping is unknown, as after a reload. An action and the
/// takeover that it caused belong together.
fn ungrouped_length(pair: Option<&[RunAction; 2]>) -> usize {
    let took_over = pair.is_some_and(|[first, second]| {
        first.action == Action::TakeOver && first.number + 1 == second.number
    });
    1 + usize::from(took_over)
}

fn step_of(actions: &[RunAction]) -> Option<HistoryStep> {
    let actions: Vec<Action> = actions.iter().map(|action| action.action.clone()).collect();
    (!actions.is_empty()).then_some(HistoryStep::Actions(actions))
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;

    use super::*;
    use crate::player::branches::tests::{digest, link, player};

    #[test]
    fn undo_removes_an_action_and_redo_reapplies_it() {
        let player = player();
        player.seek_time(2_000_000);
        let untouched = digest(&player);
        player.seek_time(500_000);
        player.act(parse_action("crash 1").unwrap());
        player.seek_time(900_000);
        let after = digest(&player);
        player.undo();
        assert!(player.with(|run, _| run.world().hosts()[0].is_up()));
        player.seek_time(2_000_000);
        assert_eq!(digest(&player), untouched, "resuming should not repeat it");
        player.redo();
        player.seek_time(900_000);
        assert_eq!(digest(&player), after);
        player.seek_first();
        player.undo();
        assert_eq!(player.with(|run, _| run.moment()), 0);
    }

    #[test]
    fn one_command_is_one_step() {
        let player = player();
        let actions = |texts: &[&str]| {
            texts
                .iter()
                .map(|text| parse_action(text).unwrap())
                .collect()
        };
        let count = || player.with(|run, _| run.actions().len());
        player.act_all(actions(&["crash 1"]));
        player.act_all(actions(&["crash 2", "pause 3"]));
        let step = Some(HistoryStep::Actions(actions(&["crash 2", "pause 3"])));
        assert_eq!(player.undo_step(), step);
        player.undo();
        assert_eq!((count(), player.redo_step()), (1, step));
        player.redo();
        assert_eq!((count(), player.redo_step()), (3, None));
    }

    #[test]
    fn history_continues_across_a_new_cluster() {
        let player = player();
        let mut digests = vec![digest(&player)];
        player.act(parse_action("crash 1").unwrap());
        digests.push(digest(&player));
        player.open_new_cluster(7);
        digests.push(digest(&player));
        player.act(parse_action("crash 7").unwrap());
        digests.push(digest(&player));
        for expected in digests.iter().rev().skip(1) {
            player.undo();
            assert_eq!(digest(&player), *expected);
        }
        assert_eq!(player.undo_step(), None);
        for expected in &digests[1..] {
            player.redo();
            assert_eq!(digest(&player), *expected);
        }
        player.undo();
        player.undo();
        player.act(parse_action("crash 2").unwrap());
        assert_eq!(player.redo_step(), None);
    }

    #[test]
    fn redo_stack_is_restored_only_for_the_same_run() {
        let player = player();
        for action in ["crash 1", "crash 2", "restart 1"] {
            player.act(parse_action(action).unwrap());
        }
        let done = digest(&player);
        player.undo();
        player.undo();
        let saved = player.save_redo_stack().unwrap();
        let reloaded = Player::new();
        reloaded.open_link(&link(&player)).unwrap();
        reloaded.restore_redo_stack(&saved);
        reloaded.redo();
        reloaded.redo();
        assert_eq!(
            (digest(&reloaded), reloaded.save_redo_stack()),
            (done, None)
        );
        reloaded.restart(Some(77));
        reloaded.restore_redo_stack(&saved);
        assert_eq!(reloaded.save_redo_stack(), None);
    }

    #[test]
    fn each_branch_has_its_own_redo() {
        let player = player();
        player.seek_time(1_000_000);
        player.act(parse_action("crash 1").unwrap());
        player.undo();
        player.switch_branch(0);
        player.redo();
        assert_eq!(player.with(|run, _| run.actions().len()), 0);
        player.switch_branch(1);
        player.redo();
        assert_eq!(player.with(|run, _| run.actions().len()), 1);
    }

    #[test]
    fn undo_in_the_past_keeps_later_actions_in_a_branch() {
        let names = |player: &Player| {
            player.with_tree(|tree| {
                tree.branches()
                    .iter()
                    .map(|branch| branch.name.clone())
                    .collect::<Vec<_>>()
            })
        };
        let player = player();
        player.act(parse_action("crash 1").unwrap());
        player.seek_time(2_500_000);
        player.act(parse_action("crash 2").unwrap());
        player.seek_time(1_000_000);
        player.undo();
        assert_eq!(names(&player), [""], "there should be no earlier action");
        player.seek_time(2_800_000);
        player.act(parse_action("restart 2").unwrap());
        player.undo();
        player.seek_time(2_200_000);
        player.undo();
        assert_eq!(names(&player), ["", "without crash 1"]);
        player.redo();
        assert_eq!(player.redo_step(), None, "this branch never crashed 2");
    }
}
