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
use raftworks_view::describe::is_reverse;
use raftworks_view::t;

use super::{Origin, Playback, Position};

/// Maximum number of replaced runs that are kept.
const MAX_REPLACED_RUNS: usize = 16;

/// The part of a tab's undo history that is not in its run.
#[derive(Default)]
pub(super) struct History {
    /// The actions that the run already had when it replaced the last of `earlier`. They cannot be
    /// undone one by one: Undo returns to that run instead.
    inherited: Vec<RunAction>,
    /// The actions of each command that performed more than one. They are looked up by value, so a
    /// group stays valid when its actions are undone and redone.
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
    time_us: u64,
    /// The position to which a run from session storage has yet to be replayed.
    unplayed_link: Option<ShareLink>,
}

impl Playback {
    /// Returns the step that [`Playback::undo`] would undo.
    pub fn undo_step(&self) -> Option<HistoryStep> {
        let earlier = || Some(self.history.earlier.last()?.step.clone());
        step_of(&self.undoable_actions()).or_else(earlier)
    }

    /// Returns the step that [`Playback::redo`] would redo.
    pub fn redo_step(&self) -> Option<HistoryStep> {
        let later = || Some(self.history.later.last()?.step.clone());
        step_of(&self.redoable_actions()).or_else(later)
    }

    /// Removes the last command before the playhead from the run, and rewinds to that point. If
    /// there is none, returns to the run that this one replaced.
    ///
    /// If there are actions after the playhead, the original run is kept in a separate branch.
    pub fn undo(&mut self) {
        let actions = self.undoable_actions();
        let Some(last) = actions.last() else {
            if let Some(earlier) = self.history.earlier.pop() {
                let current = self.swap_run(earlier);
                self.history.later.push(current);
            }
            return;
        };

        if self.run.actions().last() != Some(last) {
            self.fork_if_in_past(&t!("branch-without", action = last.action));
            // The redo stack builds on the actions after the playhead, so it stays with them in the
            // old branch.
            self.undone.clear();
        }

        for _ in &actions {
            let undone = self.run.undo_action();
            self.undone.extend(undone);
        }
        self.show_rewritten_run();
        self.jump_to(actions[0].time.0);
    }

    /// Removes all actions from event `moment` on, and rewinds to that point.
    pub fn undo_since(&mut self, moment: u64) {
        // The run only undoes actions that lie before the playhead.
        let end = self.run.actions().last().map_or(0, |last| last.number + 1);
        self.run.seek(end);

        let is_too_late = |action: &RunAction| action.number >= moment;
        while self.run.actions().last().is_some_and(is_too_late) {
            if self.run.undo_action().is_none() {
                break;
            }
        }

        self.clear_redo();
        self.show_rewritten_run();
    }

    /// Reapplies the most recently undone step, at its original position.
    pub fn redo(&mut self) {
        let actions = self.redoable_actions();
        let Some(first) = actions.first() else {
            if let Some(later) = self.history.later.pop() {
                let current = self.swap_run(later);
                self.history.earlier.push(current);
            }
            return;
        };

        self.run.seek(first.number);
        for action in actions {
            self.undone.pop();
            self.run.act(action.time, action.action);
        }
        self.show_rewritten_run();
    }

    fn show_rewritten_run(&mut self) {
        self.next_generation();
        self.seek(Position::after(self.run.moment()));
    }

    /// Returns the actions of the last command before the playhead. There are none if that command
    /// is inherited, or is part of a challenge's solution.
    pub(super) fn undoable_actions(&self) -> Vec<RunAction> {
        let actions = self.run.actions();
        let count = actions.partition_point(|action| action.number < self.run.moment());
        let done = &actions[..count];
        let Some(last) = done.last() else {
            return Vec::new();
        };
        if self.shows_solution() || self.history.inherited.contains(last) {
            return Vec::new();
        }

        let groups = &self.history.groups;
        let group = groups.iter().rfind(|group| done.ends_with(group));
        let length = group.map_or_else(|| ungrouped_length(done.last_chunk()), Vec::len);
        done[count - length..].to_vec()
    }

    /// Returns the actions of the most recently undone command.
    fn redoable_actions(&self) -> Vec<RunAction> {
        let mut undone: Vec<_> = self.undone.iter().rev().cloned().collect();
        let groups = &self.history.groups;
        let group = groups.iter().rfind(|group| undone.starts_with(group));
        let length = group.map_or_else(|| ungrouped_length(undone.first_chunk()), Vec::len);
        undone.truncate(length);
        undone
    }

    /// Makes the actions from event `moment` on a single step.
    pub(super) fn group_actions_since(&mut self, moment: u64) {
        let actions = self.run.actions();
        let first = actions.partition_point(|action| action.number < moment);
        let group = &actions[first..];
        if group.len() > 1 {
            self.history.groups.push(group.to_vec());
        }
    }

    /// Forgets all undone steps.
    pub(super) fn clear_redo(&mut self) {
        self.undone.clear();
        self.history.later.clear();
    }

    /// Replaces the run and its branches. If there is a `step`, the user can undo it.
    pub fn replace(&mut self, saved: SavedRun, step: Option<HistoryStep>) {
        self.clear_redo();

        // Undo leads from a challenge back to the user's own cluster, never into another challenge.
        let switches_challenge = self.run.scenario().is_challenge()
            && saved.run.scenario().is_challenge()
            && step != Some(HistoryStep::Restart);
        if switches_challenge {
            self.history
                .earlier
                .retain(|earlier| !earlier.saved.run.scenario().is_challenge());
            self.history.inherited.clear();
        } else if let Some(step) = step
            && self.origin != Origin::Unused
        {
            if self.history.earlier.len() == MAX_REPLACED_RUNS {
                self.history.earlier.remove(0);
            }
            self.history.earlier.push(self.to_replaced_run(step));
            self.history.inherited = saved.run.actions().to_vec();
        }

        self.load(saved);
    }

    fn to_replaced_run(&self, step: HistoryStep) -> ReplacedRun {
        ReplacedRun {
            step,
            saved: self.to_saved_run(),
            tree: self.tree.clone(),
            inherited: self.history.inherited.clone(),
            time_us: self.pacer.now().0,
            unplayed_link: self.unplayed_link.clone(),
        }
    }

    /// Makes `other` the current run, and returns the run that it replaces.
    fn swap_run(&mut self, other: ReplacedRun) -> ReplacedRun {
        let current = self.to_replaced_run(other.step);
        self.load(other.saved);
        self.tree = other.tree;
        self.history.inherited = other.inherited;
        match other.unplayed_link {
            Some(link) => {
                self.run.seek(link.moment);
                self.jump_to(link.time_us);
            }
            None => self.jump_to(other.time_us),
        }
        current
    }

    /// Returns the fragments of the runs that Undo returns to, the oldest first.
    pub(in crate::player) fn earlier_fragments(&self) -> impl Iterator<Item = String> {
        self.history.earlier.iter().map(|earlier| {
            let SavedRun { run, source, .. } = &earlier.saved;
            match &earlier.unplayed_link {
                Some(link) => share_link::encode(link),
                None => {
                    share_link::encode(&ShareLink::from_run(run, source.clone(), earlier.time_us))
                }
            }
        })
    }

    /// Opens the run of a [`Playback::fragment`] before its first event, and remembers the position
    /// that the fragment names. An invalid fragment is ignored.
    pub(in crate::player) fn open_unplayed(&mut self, fragment: &str) {
        let Ok(link) = share_link::decode(fragment) else {
            return;
        };
        let Ok(run) = link.unplayed_run() else {
            return;
        };

        self.replace(
            SavedRun::new(run, link.source.clone()),
            Some(HistoryStep::Open),
        );
        // The actions are the user's own, so they can be undone one by one.
        self.history.inherited.clear();
        self.unplayed_link = Some(link);
    }

    /// Serializes the redo stack, so that it survives a page reload. Returns `None` if it is empty.
    ///
    /// The result is a share link to the run with all undone actions reapplied.
    pub fn save_redo_stack(&self) -> Option<String> {
        if self.undone.is_empty() {
            return None;
        }

        let mut full_link = ShareLink::from_run(&self.run, self.source.clone(), 0);
        full_link.actions.extend(self.undone.iter().rev().cloned());
        Some(share_link::encode(&full_link))
    }

    /// Restores a stack from [`Playback::save_redo_stack`], provided that it belongs to the current
    /// run.
    pub fn restore_redo_stack(&mut self, saved: &str) {
        let Ok(full_link) = share_link::decode(saved) else {
            return;
        };
        if full_link.source == self.source
            && full_link.seed == self.run.seed()
            && let Some(undone) = full_link.actions.strip_prefix(self.run.actions())
        {
            self.undone = undone.iter().rev().cloned().collect();
        }
    }
}

/// Returns the number of actions in a step that has no recorded group, as after a reload. `pair` is
/// the next two actions to undo or redo, in the order of the run.
///
/// [`Playback::act`] may insert `TakeOver` directly before the user's action, or `StopRetrying`
/// directly after it. The two then form one step, and so do the two directions of a link.
fn ungrouped_length(pair: Option<&[RunAction; 2]>) -> usize {
    let is_one_step = pair.is_some_and(|[first, second]| {
        let is_implied = first.action == Action::TakeOver || second.action == Action::StopRetrying;
        (is_implied || is_reverse(&first.action, &second.action))
            && first.number + 1 == second.number
    });
    if is_one_step { 2 } else { 1 }
}

fn step_of(actions: &[RunAction]) -> Option<HistoryStep> {
    if actions.is_empty() {
        return None;
    }
    let actions = actions.iter().map(|action| action.action.clone()).collect();
    Some(HistoryStep::Actions(actions))
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;

    use super::*;
    use crate::player::Player;
    use crate::player::playback::branches::tests::{digest, link, names, player};

    #[test]
    fn undo_removes_an_action_and_redo_reapplies_it() {
        let player = player();
        player.seek_time(2_000_000);
        let untouched = digest(&player);
        player.seek_time(500_000);
        player.act(parse_action("crash 1").unwrap());
        player.seek_time(900_000);
        let after = digest(&player);

        player.update(Playback::undo);
        assert!(player.with(|run, _| run.world().hosts()[0].is_up()));
        player.seek_time(2_000_000);
        assert_eq!(digest(&player), untouched, "resuming should not repeat it");

        player.update(Playback::redo);
        player.seek_time(900_000);
        assert_eq!(digest(&player), after);

        player.seek(0);
        player.update(Playback::undo);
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
        assert_eq!(player.read(Playback::undo_step), step);
        player.update(Playback::undo);
        assert_eq!((count(), player.read(Playback::redo_step)), (1, step));
        player.update(Playback::redo);
        assert_eq!((count(), player.read(Playback::redo_step)), (3, None));
    }

    #[test]
    fn a_partition_during_a_request_is_one_step_after_a_reload() {
        let player = Player::new();
        player.act(parse_action("write x=9").unwrap());
        let before = digest(&player);
        player.act(parse_action("partition 1 2 | rest").unwrap());

        let reloaded = Player::new();
        reloaded.open_link(&link(&player)).unwrap();
        reloaded.update(Playback::undo);
        assert_eq!(digest(&reloaded), before);
        reloaded.update(Playback::redo);
        assert_eq!(digest(&reloaded), digest(&player));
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
            player.update(Playback::undo);
            assert_eq!(digest(&player), *expected);
        }
        assert_eq!(player.read(Playback::undo_step), None);

        for expected in &digests[1..] {
            player.update(Playback::redo);
            assert_eq!(digest(&player), *expected);
        }

        player.update(Playback::undo);
        player.update(Playback::undo);
        player.act(parse_action("crash 2").unwrap());
        assert_eq!(player.read(Playback::redo_step), None);
    }

    #[test]
    fn redo_stack_is_restored_only_for_the_same_run() {
        let player = player();
        for action in ["crash 1", "crash 2", "restart 1"] {
            player.act(parse_action(action).unwrap());
        }
        let done = digest(&player);
        player.update(Playback::undo);
        player.update(Playback::undo);
        let saved = player.read(Playback::save_redo_stack).unwrap();

        let reloaded = Player::new();
        reloaded.open_link(&link(&player)).unwrap();
        reloaded.update(|playback| playback.restore_redo_stack(&saved));
        reloaded.update(Playback::redo);
        reloaded.update(Playback::redo);
        assert_eq!(
            (digest(&reloaded), reloaded.read(Playback::save_redo_stack)),
            (done, None)
        );

        reloaded.restart(Some(77));
        reloaded.update(|playback| playback.restore_redo_stack(&saved));
        assert_eq!(reloaded.read(Playback::save_redo_stack), None);
    }

    #[test]
    fn each_branch_has_its_own_redo() {
        let player = player();
        player.seek_time(1_000_000);
        player.act(parse_action("crash 1").unwrap());
        player.update(Playback::undo);

        player.update(|playback| playback.switch_branch(0));
        player.update(Playback::redo);
        assert_eq!(player.with(|run, _| run.actions().len()), 0);

        player.update(|playback| playback.switch_branch(1));
        player.update(Playback::redo);
        assert_eq!(player.with(|run, _| run.actions().len()), 1);
    }

    #[test]
    fn undo_in_the_past_keeps_later_actions_in_a_branch() {
        let player = player();
        player.act(parse_action("crash 1").unwrap());
        player.seek_time(2_500_000);
        player.act(parse_action("crash 2").unwrap());
        player.seek_time(1_000_000);
        player.update(Playback::undo);
        assert_eq!(names(&player), [""], "there should be no earlier action");

        player.seek_time(2_800_000);
        player.act(parse_action("restart 2").unwrap());
        player.update(Playback::undo);
        player.seek_time(2_200_000);
        player.update(Playback::undo);
        assert_eq!(names(&player), ["", "without crash 1"]);

        player.update(Playback::redo);
        assert_eq!(
            player.read(Playback::redo_step),
            None,
            "this branch never crashed 2"
        );
    }
}
