//! Undo and redo of the user's actions. Each branch has its own redo stack.

use raftworks_sim::Action;
use raftworks_view::link::{self, Link};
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
            self.branch_off(t!("branch-without", action = last));
        }
        let mut run = self.0.run.borrow_mut();
        let taken = run.take_back();
        // If the action stopped the scenario's script, undo that as well.
        let took_over = run
            .actions()
            .last()
            .is_some_and(|last| last.action == Action::TakeOver && last.number + 1 == run.moment());
        let with_it = took_over.then(|| run.take_back()).flatten();
        drop(run);
        if let Some(action) = taken {
            self.0.undone.borrow_mut().push(action);
            self.0.undone.borrow_mut().extend(with_it);
            self.next_generation();
            self.pause();
            self.follow_run();
            self.read_anew();
        }
    }

    /// Reapplies the most recently undone action at its original position, and pauses there.
    pub fn redo(&self) {
        let Some(action) = self.0.undone.borrow_mut().pop() else {
            return;
        };
        self.next_generation();
        let mut run = self.0.run.borrow_mut();
        run.seek(action.number);
        let took_over = action.action == Action::TakeOver;
        run.act(action.time, action.action);
        if took_over && let Some(next) = self.0.undone.borrow_mut().pop() {
            run.act(next.time, next.action);
        }
        drop(run);
        self.pause();
        self.follow_run();
        self.read_anew();
    }

    /// Serializes the redo stack, so that it survives a page reload. Returns `None` if it is empty.
    ///
    /// The result is a share link to the run with all undone actions reapplied.
    pub fn save_undone(&self) -> Option<String> {
        let undone = self.0.undone.borrow();
        let mut whole = self.with(|run, _| Link::to(run, self.0.source.borrow().clone(), 0));
        whole.actions.extend(undone.iter().rev().cloned());
        (!undone.is_empty()).then(|| link::encode(&whole))
    }

    /// Restores a stack from [`Player::save_redo_stack`], provided that it belongs to the current
    /// run.
    pub fn restore_undone(&self, saved: &str) {
        let (Ok(whole), run) = (link::decode(saved), self.0.run.borrow()) else {
            return;
        };
        if whole.source == *self.0.source.borrow()
            && whole.seed == run.seed()
            && let Some(undone) = whole.actions.strip_prefix(run.actions())
        {
            *self.0.undone.borrow_mut() = undone.iter().rev().cloned().collect();
        }
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::scenario::parse_action;

    use super::*;
    use crate::player::branches::tests::{digest, link, player};

    #[test]
    fn undo_takes_an_action_out_and_redo_puts_it_back() {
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
        assert_eq!(digest(&player), untouched, "playing on does not repeat it");
        player.redo();
        player.seek_time(900_000);
        assert_eq!(digest(&player), after);
        player.first();
        player.undo();
        assert_eq!(player.with(|run, _| run.moment()), 0);
    }

    #[test]
    fn what_was_undone_is_redone_after_loading_anew_and_in_no_other_run() {
        let player = player();
        for action in ["crash 1", "crash 2", "restart 1"] {
            player.act(parse_action(action).unwrap());
        }
        let done = digest(&player);
        player.undo();
        player.undo();
        let saved = player.save_undone().unwrap();
        let anew = Player::new();
        anew.open_link(&link(&player)).unwrap();
        anew.restore_undone(&saved);
        anew.redo();
        anew.redo();
        assert_eq!((digest(&anew), anew.save_undone()), (done, None));
        anew.restart(Some(77));
        anew.restore_undone(&saved);
        assert_eq!(anew.save_undone(), None);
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
    fn undoing_in_the_past_keeps_what_came_later_in_a_branch() {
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
        assert_eq!(names(&player), [""], "nothing was done before");
        player.seek_time(2_200_000);
        player.undo();
        assert_eq!(names(&player), ["", "without crash 1"]);
    }
}
