//! Undoes and redoes the user's actions, such as crashing a server. Each branch (an alternative
//! history of the run) has its own redo stack.

use raftworks_sim::Action;
use raftworks_view::app::share_link;
use raftworks_view::app::share_link::ShareLink;
use raftworks_view::t;

use super::Player;

impl Player {
    /// Removes the last action before the playhead from the run, and pauses at that point.
    ///
    /// If there are actions after the playhead, the original run is kept in a separate branch.
    pub fn undo(&self) {
        let (last, has_later) = self.with(|run, _| {
            let actions = run.actions();
            let done = actions.partition_point(|action| action.number < run.moment());
            let last = actions[..done].last().map(|last| last.action.to_string());
            (last, done < actions.len())
        });
        let Some(last) = last else { return };
        if has_later {
            self.fork_if_in_past(t!("branch-without", action = last));
        }
        let mut run = self.0.run.borrow_mut();
        let undone = run.undo_action();
        // If the action stopped the scenario's script, undo that as well.
        let took_over = run
            .actions()
            .last()
            .is_some_and(|last| last.action == Action::TakeOver && last.number + 1 == run.moment());
        let takeover = took_over.then(|| run.undo_action()).flatten();
        drop(run);
        if let Some(action) = undone {
            self.0.redo_stack.borrow_mut().push(action);
            self.0.redo_stack.borrow_mut().extend(takeover);
            self.next_generation();
            self.pause();
            self.sync_playhead();
            self.restart_reading_time();
        }
    }

    /// Reapplies the most recently undone action at its original position, and pauses there.
    pub fn redo(&self) {
        let Some(action) = self.0.redo_stack.borrow_mut().pop() else {
            return;
        };
        self.next_generation();
        let mut run = self.0.run.borrow_mut();
        run.seek(action.number);
        let took_over = action.action == Action::TakeOver;
        run.act(action.time, action.action);
        if took_over && let Some(next) = self.0.redo_stack.borrow_mut().pop() {
            run.act(next.time, next.action);
        }
        drop(run);
        self.pause();
        self.sync_playhead();
        self.restart_reading_time();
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

#[cfg(test)]
mod tests {
    use raftworks_sim::scenario::parse_action;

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
                    .map(|it| it.name.clone())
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
        player.seek_time(2_200_000);
        player.undo();
        assert_eq!(names(&player), ["", "without crash 1"]);
    }
}
