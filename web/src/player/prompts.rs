//! Pauses playback when a scenario needs input from the user, and stores the responses. A scenario
//! can ask the user to answer a quiz question, to perform an action, or to predict an outcome by
//! picking a server (a *bet*).

use std::cell::{Cell, RefCell};
use std::sync::Arc;

use raftworks_scenario::{QuizQuestion, ScenarioWorld};
use raftworks_sim::{Action, ServerId};

use super::Player;

/// The user's answers and bets in the current run.
#[derive(Default)]
pub(super) struct PromptState {
    /// Index of the chosen answer for each question. Questions are compared by pointer, which stays
    /// the same when the run passes one again.
    answers: RefCell<Vec<(Arc<QuizQuestion>, usize)>>,
    /// The questions whose answer the user asked to see, instead of choosing one.
    revealed: RefCell<Vec<Arc<QuizQuestion>>>,
    /// The server that the user bet on, by caption number.
    bets: RefCell<Vec<(u32, ServerId)>>,
    /// Whether playback waits for bets and invited actions, as in the Learn tab and in embeds.
    interactive: Cell<bool>,
    /// Whether the user skipped the current invitation, so that the scenario performs the action
    /// itself.
    skipped: Cell<bool>,
}

impl PromptState {
    /// Clears all answers and bets for a new run.
    pub(super) fn reset(&self) {
        self.answers.borrow_mut().clear();
        self.revealed.borrow_mut().clear();
        self.bets.borrow_mut().clear();
        self.cancel_skip();
    }

    /// Makes playback wait at invitations again.
    pub(super) fn cancel_skip(&self) {
        self.skipped.set(false);
    }

    fn answer(&self, question: &Arc<QuizQuestion>) -> Option<usize> {
        let answers = self.answers.borrow();
        let entry = answers
            .iter()
            .find(|(other, _)| Arc::ptr_eq(other, question));
        entry.map(|&(_, choice)| choice)
    }

    /// Returns whether playback should pause because a new caption has an unanswered question or
    /// bet. `before` is the previous caption number.
    pub(super) fn pauses_for_question(&self, world: &ScenarioWorld, before: Option<u32>) -> bool {
        let Some(caption) = world.caption() else {
            return false;
        };
        if before == Some(caption.number) {
            return false;
        }
        self.skipped.set(false);
        self.is_unanswered(world)
    }

    fn is_unanswered(&self, world: &ScenarioWorld) -> bool {
        let Some(caption) = world.caption() else {
            return false;
        };
        let open_question = caption.question.as_ref();
        let open_question = open_question.is_some_and(|question| self.answer(question).is_none());
        let open_bet = caption.bet.is_some() && self.bet(caption.number).is_none();
        open_question || (open_bet && self.interactive.get())
    }

    /// Returns whether playback should pause because the next event is an action that the user is
    /// invited to perform.
    pub(super) fn pauses_for_invitation(&self, world: &ScenarioWorld) -> bool {
        self.interactive.get() && !self.skipped.get() && world.invitation().is_some()
    }

    fn bet(&self, number: u32) -> Option<ServerId> {
        let bets = self.bets.borrow();
        let entry = bets.iter().find(|(caption, _)| *caption == number);
        entry.map(|(_, server)| *server)
    }
}

/// Questions, bets and invitations.
impl Player {
    /// Sets whether playback waits for the user to place bets and perform invited actions.
    pub fn set_interactive(&self, interactive: bool) {
        self.0.prompts.interactive.set(interactive);
    }

    /// Returns whether playback waits for bets and invited actions.
    pub fn is_interactive(&self) -> bool {
        self.0.prompts.interactive.get()
    }

    /// Returns whether playback is waiting for the user to perform one of `actions`.
    pub fn waits_for(&self, actions: &[Action]) -> bool {
        self.with(|run, _| {
            let world = run.world();
            let is_invited = |action| world.fulfills_invitation(action);
            self.0.prompts.pauses_for_invitation(world) && actions.iter().any(is_invited)
        })
    }

    /// Returns whether the current caption has a question or bet that playback should wait for.
    pub fn awaits_answer(&self) -> bool {
        self.with(|run, _| self.0.prompts.is_unanswered(run.world()))
    }

    /// Returns the index of the user's answer to a question, if any.
    pub fn answer(&self, question: &Arc<QuizQuestion>) -> Option<usize> {
        self.0.prompts.answer(question)
    }

    /// Records an answer. Only the first answer to each question counts.
    pub fn set_answer(&self, question: &Arc<QuizQuestion>, choice: usize) {
        if self.answer(question).is_none() {
            let mut answers = self.0.prompts.answers.borrow_mut();
            answers.push((Arc::clone(question), choice));
        }
        self.skip_reading_time();
    }

    /// Shows the answer to the current question. Returns `false` if there is no open question.
    pub(super) fn reveal_answer(&self) -> bool {
        let question = self.with(|run, _| run.world().caption()?.question.clone());
        let Some(question) = question.filter(|question| self.answer(question).is_none()) else {
            return false;
        };
        self.set_answer(&question, question.correct_index);
        self.0.prompts.revealed.borrow_mut().push(question);
        true
    }

    /// Returns whether the answer to a question was revealed, rather than chosen by the user.
    pub fn is_revealed(&self, question: &Arc<QuizQuestion>) -> bool {
        let revealed = self.0.prompts.revealed.borrow();
        revealed.iter().any(|other| Arc::ptr_eq(other, question))
    }

    /// Returns the server that the user bet on at the caption with this number.
    pub fn bet(&self, number: u32) -> Option<ServerId> {
        self.0.prompts.bet(number)
    }

    /// Records a bet for the current caption and resumes playback. Only the first bet counts.
    pub fn set_bet(&self, server: ServerId) {
        let number = self.with(|run, _| run.world().caption().map(|caption| caption.number));
        if let Some(number) = number.filter(|number| self.bet(*number).is_none()) {
            self.0.prompts.bets.borrow_mut().push((number, server));
            self.0.pacer.start_watching();
        }
        self.play();
    }

    /// Reveals the answer to an open question, or else skips the current bet or invitation and
    /// resumes playback.
    pub fn skip_prompt(&self) {
        if !self.reveal_answer() {
            self.skip_pending_invitation();
            self.0.pacer.start_watching();
            self.play();
        }
    }

    /// Lets the scenario perform the pending invitation, and any others before the next caption.
    pub(super) fn skip_pending_invitation(&self) {
        if self.with(|run, _| run.world().invitation().is_some()) {
            self.0.prompts.skipped.set(true);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a player whose scenario invites the user to crash a server.
    fn player() -> Player {
        let text = "servers 3\nuntil 3s\nat 100ms say \"Crash one.\"\nthen invite crash followers\n\
                    then after 50ms say \"Two are left.\"\n";
        let player = Player::new();
        player.open_text(text).unwrap();
        player
    }

    /// Plays about 30 seconds of frames, and returns whether the second caption was reached.
    fn reaches_second_caption(player: &Player) -> bool {
        for frame in 1..2_000 {
            player.frame(f64::from(frame) * 16.0);
        }
        player.with(|run, _| {
            run.world()
                .caption()
                .is_some_and(|caption| caption.number == 2)
        })
    }

    #[test]
    fn pressing_play_skips_a_pending_invitation() {
        let player = player();
        player.set_interactive(true);
        player.play();
        assert!(!reaches_second_caption(&player));
        player.toggle();
        assert!(reaches_second_caption(&player));
    }

    #[test]
    fn non_interactive_playback_does_not_wait_for_invitations() {
        let player = player();
        player.play();
        assert!(reaches_second_caption(&player));
    }
}
