//! Undo and redo.
//!
//! A step of the history is either the actions of one command, such as crashing a server, or the
//! replacement of Explore's whole run. Actions are undone by removing them from the run, and each
//! branch has its own redo stack for them. For the others, see `replaced_runs`. The edit of a
//! caption and the rename of a server are steps too: see `captions` and `renames`.

mod renames;

use raftworks_scenario::RunAction;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::t;

use super::branches::name_of;
use super::{Playback, Position};

impl Playback {
    /// Returns the step that [`Playback::undo`] would undo.
    pub fn undo_step(&self) -> Option<HistoryStep> {
        if self.undoes_rename() {
            return Some(HistoryStep::Rename);
        }
        if self.undoes_caption() {
            return Some(HistoryStep::Caption);
        }
        let earlier = || Some(self.replaced.earlier.last()?.step.clone());
        step_of(&self.undoable_actions()).or_else(earlier)
    }

    /// Returns the step that [`Playback::redo`] would redo.
    pub fn redo_step(&self) -> Option<HistoryStep> {
        if self.redoes_rename() {
            return Some(HistoryStep::Rename);
        }
        if self.redoes_caption() {
            return Some(HistoryStep::Caption);
        }
        let later = || Some(self.replaced.later.last()?.step.clone());
        step_of(&self.redoable_actions()).or_else(later)
    }

    /// Removes the last command before the playhead from the run, and rewinds to that point. If
    /// there is none, returns to the run that this one replaced.
    ///
    /// If actions or captions follow it, the original run is kept in a separate branch.
    pub fn undo(&mut self) {
        // A rename does not depend on the playhead, so a replay keeps heading for its bookmark.
        if self.undoes_rename() {
            return self.undo_rename();
        }
        self.cancel_restoring();
        if self.undoes_caption() {
            return self.undo_caption();
        }

        let actions = self.undoable_actions();
        let Some(last) = actions.last() else {
            return self.undo_replacement();
        };

        let position = (actions[0].time, actions[0].number);
        if self.run.actions().last() != Some(last) || self.has_caption_after(position) {
            self.fork(&t!("branch-without", action = name_of(&actions)), position);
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
        self.run.seek(self.end_of_actions());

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
        if self.redoes_rename() {
            return self.redo_rename();
        }
        self.cancel_restoring();
        if self.redoes_caption() {
            return self.redo_caption();
        }

        let actions = self.redoable_actions();
        let Some(first) = actions.first() else {
            return self.redo_replacement();
        };

        self.run.seek(first.number);
        for action in actions {
            self.undone.pop();
            self.run.act(action.time, action.action);
        }
        self.show_rewritten_run();
    }

    fn show_rewritten_run(&mut self) {
        self.caption_history.keep_actions(self.run.actions().len());
        self.played = 0;
        self.next_generation();
        self.seek(Position::after(self.run.moment()));
    }

    /// Returns the actions of the last command before the playhead. There are none if that command
    /// is part of a challenge's solution, or came with a run that replaced another, to which Undo
    /// then returns instead.
    pub(super) fn undoable_actions(&self) -> Vec<RunAction> {
        let actions = self.run.actions();
        let count = actions.partition_point(|action| action.number < self.run.moment());
        let done = &actions[..count];
        let Some(last) = done.last() else {
            return Vec::new();
        };
        let is_inherited = !self.replaced.earlier.is_empty() && self.work.inherited.contains(last);
        if self.shows_solution() || is_inherited {
            return Vec::new();
        }
        self.work.last_command(done).to_vec()
    }

    /// Returns the actions of the most recently undone command.
    fn redoable_actions(&self) -> Vec<RunAction> {
        let undone: Vec<_> = self.undone.iter().rev().cloned().collect();
        self.work.first_command(&undone).to_vec()
    }

    /// Makes the actions from event `moment` on a single step.
    pub(super) fn group_actions_since(&mut self, moment: u64) {
        let actions = self.run.actions();
        let first = actions.partition_point(|action| action.number < moment);
        let group = &actions[first..];
        if group.len() > 1 {
            self.work.groups.push(group.to_vec());
        }
    }

    /// Forgets all undone steps.
    pub(super) fn clear_redo(&mut self) {
        self.undone.clear();
        self.caption_history.redo.clear();
        self.work.renames.redo.clear();
        self.replaced.clear_later();
    }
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
    fn a_partition_during_a_request_is_one_step_in_a_link() {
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
        assert_eq!(names(&player), ["", "without Crash: S1"]);

        player.update(Playback::redo);
        assert_eq!(
            player.read(Playback::redo_step),
            None,
            "this branch never crashed 2"
        );
    }
}
