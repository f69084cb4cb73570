//! Returns to a presented lesson after an experiment, which stays as a branch.
//!
//! A lesson is a script, or a run with the user's captions. An action stops the first, and leaves
//! the later captions of the second behind in the branch from which it forks.

use raftworks_scenario::RunAction;
use raftworks_view::app::document::BranchState;

use super::branches::name_of;
use super::{Playback, Position};

impl Playback {
    /// Returns whether the user has interrupted the lesson before the playhead.
    pub fn is_improvising(&self) -> bool {
        self.experiment()
            .first()
            .is_some_and(|first| first.number < self.run.moment())
    }

    /// Leaves the experiment in its branch, and returns to the caption that it interrupted.
    pub fn resume_lesson(&mut self) {
        self.set_experiment_aside();
        self.return_to_caption();
    }

    /// Continues in a branch without the experiment, if there is one. The playhead stays, or else
    /// returns to where the experiment began.
    pub fn set_experiment_aside(&mut self) {
        let experiment = self.experiment().to_vec();
        let Some(first) = experiment.first() else {
            return;
        };
        let (time, moment) = (first.time, first.number).min((self.pacer.now(), self.run.moment()));

        self.cancel_restoring();
        if let Some(lesson) = self.lesson_branch(first) {
            self.take_branch(lesson);
        } else {
            // The experiment continued the lesson's own branch, so it moves to a new one.
            let lesson = self.work.tree.current();
            let name = name_of(self.work.first_command(&experiment));
            self.fork(&name, (first.time, first.number));
            self.take_branch(lesson);
            self.undo_since(first.number);
        }

        self.pause();
        self.seek(Position {
            time,
            moment: Some(moment),
        });
    }

    /// Returns the actions that have interrupted the lesson, which may lie after the playhead.
    fn experiment(&self) -> &[RunAction] {
        let actions = self.run.actions();
        if let Some((_, lesson)) = self.captioned_ancestor() {
            let pairs = actions.iter().zip(&lesson.actions);
            let shared = pairs.take_while(|(own, other)| own == other).count();
            return &actions[shared..];
        }

        let Some(takeover) = self.takeover() else {
            return &[];
        };
        // A user who has captioned their actions has made them a part of the lesson.
        let mut captions = self.run.captions().iter();
        if captions.any(|caption| caption.event > takeover) {
            return &[];
        }
        &actions[actions.partition_point(|action| action.number < takeover)..]
    }

    /// Returns the branch that the experiment has left with its `first` action, if it has forked.
    fn lesson_branch(&self, first: &RunAction) -> Option<u32> {
        let actions = self.run.actions();
        let before = &actions[..actions.partition_point(|action| action.number < first.number)];
        let is_lesson = |(_, branch): &(u32, &BranchState)| {
            branch.actions.starts_with(before) && !branch.actions.contains(first)
        };

        let (id, _) = match self.captioned_ancestor() {
            Some(ancestor) => ancestor,
            None => self.ancestors().find(is_lesson)?,
        };
        Some(id)
    }

    /// Returns the nearest ancestor that has this branch's captions, followed by more.
    fn captioned_ancestor(&self) -> Option<(u32, &BranchState)> {
        let own = self.run.captions();
        self.ancestors().find(|(_, branch)| {
            let changed = branch.captions.as_ref();
            let captions = changed.unwrap_or(&self.run.scenario().captions);
            captions.len() > own.len() && captions.starts_with(own)
        })
    }

    /// Returns the branches from which the current one descends, nearest first.
    fn ancestors(&self) -> impl Iterator<Item = (u32, &BranchState)> {
        let tree = &self.work.tree;
        let first = tree.visible_fork(tree.current());
        std::iter::successors(first, |fork| tree.visible_fork(fork.parent))
            .filter_map(|fork| Some((fork.parent, tree.get(fork.parent)?.stored.as_deref()?)))
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_view::app::branches::MAX_BRANCHES;

    use super::*;
    use crate::player::Player;
    use crate::player::playback::branches::tests::{digest, names};

    fn lesson() -> Player {
        let player = Player::new();
        let text = "servers 3\nat 500ms say \"One.\"\nat 1s say \"Two.\"\n";
        player.open_text(text).unwrap();
        player
    }

    /// Acts at the caption `step`, and checks that the lesson resumes there with all of its steps.
    fn improvise(player: &Player, step: u64, line: &str) {
        player.update(|playback| playback.seek_step_number(step));
        let before = (digest(player), player.playhead().time_us);
        player.act(parse_action(line).unwrap());
        player.seek_time(2_000_000);
        assert!(player.read(Playback::is_improvising));

        player.update(Playback::resume_lesson);
        assert_eq!((digest(player), player.playhead().time_us), before);
        assert_eq!(player.read(Playback::step_position).count, Some(2));
    }

    #[test]
    fn each_experiment_becomes_one_branch_of_the_lesson() {
        let player = lesson();
        // The second one is in the past, and so forks by itself.
        improvise(&player, 2, "crash 1");
        improvise(&player, 1, "crash 2");
        assert_eq!(names(&player), ["", "Crash: S1", "Crash: S2"]);
        assert_eq!(player.read(|playback| playback.work.tree.current()), 0);

        player.update(|playback| playback.switch_branch(1));
        assert_eq!(player.with(|run, _| run.actions().len()), 2);
    }

    #[test]
    fn an_experiment_ahead_of_the_playhead_is_set_aside_in_place() {
        let player = lesson();
        player.update(|playback| playback.seek_step_number(2));
        player.act(parse_action("crash 1").unwrap());
        player.seek_time(600_000);
        assert!(!player.read(Playback::is_improvising));

        player.update(Playback::set_experiment_aside);
        assert_eq!(player.playhead().time_us, 600_000);
        assert_eq!(player.read(Playback::takeover), None);
    }

    #[test]
    fn a_lesson_resumes_although_its_branches_are_full() {
        let player = lesson();
        for _ in 0..=MAX_BRANCHES {
            improvise(&player, 2, "crash 1");
        }
    }
}
