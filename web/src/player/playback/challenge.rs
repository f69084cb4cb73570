//! Starts a challenge, takes back a mistake, and steps through the author's solution.

use raftworks_scenario::{RunAction, ScenarioWorld};
use raftworks_sim::{Action, Time};
use raftworks_view::app::sandbox::NewRun;
use raftworks_view::scenarios::challenges::{self, Outcome};
use raftworks_view::timeline::Stop;

use super::Playback;

impl Playback {
    /// Returns to before the near miss or loss at `moment`, by undoing the last move before it and
    /// all later ones.
    ///
    /// A near miss may only need further moves, so the move before it is redone, unless the user's
    /// latest move was itself the mistake.
    pub fn go_back_before(&mut self, moment: u64) {
        self.pause();

        let is_near_miss = Outcome::of(self.run.world()) == Some(Outcome::Missed(moment));
        // A move is itself the mistake if it fails at once, or is a request with the wrong result.
        let is_mistake =
            |last: &RunAction| last.number + 1 >= moment || is_read_or_write(&last.action);
        let keeps_move = is_near_miss && !self.undoable_actions().iter().any(is_mistake);

        while self.run.moment() >= moment {
            if self.undoable_actions().is_empty() {
                return self.seek_start();
            }
            self.undo();
        }
        if keeps_move {
            self.redo();
        }
    }

    /// Replaces the attempt with the author's solution, paused before its first move.
    pub fn watch_solution(&mut self) {
        match challenges::demonstration(&self.run) {
            Ok(run) => self.replace(NewRun::new(run, self.work.source.clone()), None),
            Err(defect) => self.notify(defect),
        }
    }

    /// Returns whether the run is the author's solution, which the user cannot change.
    pub(super) fn shows_solution(&self) -> bool {
        let progress = self.run.latest().challenge_progress();
        progress.is_some_and(|progress| progress.is_demonstration)
    }

    /// Shows the solution's next move if it is the next event. Otherwise plays up to that move or
    /// to `change`, the time of the cluster's next change, whichever comes first.
    pub(super) fn step_through_solution(&mut self, change: Time) {
        let mut actions = self.run.actions().iter();
        let next = actions.find(|next| next.number >= self.run.moment() && next.time <= change);
        let Some((moment, time)) = next.map(|next| (next.number, next.time)) else {
            return self.play_to(Stop::Time(change));
        };
        if moment > self.run.moment() {
            return self.play_to(Stop::Event { moment, time });
        }

        // Cutting both directions of a link takes two actions, but is one move. So also show an
        // action that follows directly, if it leaves the number of moves unchanged.
        let is_followed = actions.next().is_some_and(|next| next.number == moment + 1);
        let moves =
            |world: &ScenarioWorld| world.challenge_progress().map(|progress| progress.moves);
        self.pause_at(moment + 1);
        if is_followed && moves(&self.run.world_at(moment + 2)) == moves(self.run.world()) {
            self.pause_at(moment + 2);
        }
    }

    /// In a challenge, pauses and moves the playhead past the steps that prepare the cluster.
    pub(super) fn enter_challenge(&mut self) {
        if !self.run.scenario().is_challenge() {
            return;
        }
        self.pause();
        if self.run.world().has_script() {
            self.run.seek_challenge_start();
            self.jump_to(self.pacer.now().0);
        }
    }
}

fn is_read_or_write(action: &Action) -> bool {
    use Action::{Read, ReadOnce, Write, WriteOnce};
    matches!(
        action,
        Write { .. } | WriteOnce { .. } | Read { .. } | ReadOnce { .. }
    )
}
