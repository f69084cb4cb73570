//! Pauses playback when a scenario needs input from the user, and stores the responses. A scenario
//! can ask the user to answer a quiz question, to perform an action, or to predict an outcome by
//! picking a server (a *bet*).

use std::sync::Arc;

use raftworks_scenario::QuizQuestion;
use raftworks_sim::{Action, ServerId};

use super::Playback;

/// The user's answers and bets in the current run.
#[derive(Clone, Default)]
pub struct Prompts {
    /// Whether playback waits for bets and invited actions, as in the Learn tab and in embeds.
    pub is_interactive: bool,
    /// Whether a scenario's description appears beside the run as its story, as in "Break it".
    pub shows_description: bool,
    /// Whether the user has declined an invitation. The scenario then performs invited actions
    /// itself, until the next caption or seek clears the flag.
    pub(super) is_skipping: bool,
    /// The answers, each after its caption number and its question. Questions are compared by
    /// pointer, which stays the same when the run passes one again.
    answers: Vec<(u32, Arc<QuizQuestion>, Answer)>,
    /// The server that the user bet on, by caption number.
    bets: Vec<(u32, ServerId)>,
}

/// The user's response to a question.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Answer {
    /// The user picked the choice with this index.
    Chosen(usize),
    /// The user asked to see the correct choice.
    Revealed,
}

impl Prompts {
    /// Returns the user's answer to a question, if any.
    pub fn answer(&self, question: &Arc<QuizQuestion>) -> Option<Answer> {
        let (.., answer) = self
            .answers
            .iter()
            .find(|(_, other, _)| Arc::ptr_eq(other, question))?;
        Some(*answer)
    }

    /// Returns the server that the user bet on at the caption with this number.
    pub fn bet(&self, number: u32) -> Option<ServerId> {
        let (_, server) = self.bets.iter().find(|(caption, _)| *caption == number)?;
        Some(*server)
    }

    pub(super) fn reset(&mut self) {
        self.answers.clear();
        self.bets.clear();
    }

    /// Forgets the responses to the captions after the first `count`, so that those ask again.
    pub(super) fn forget_after(&mut self, count: u32) {
        self.answers.retain(|(number, ..)| *number <= count);
        self.bets.retain(|(number, _)| *number <= count);
    }

    pub(super) fn waits_at_invitations(&self) -> bool {
        self.is_interactive && !self.is_skipping
    }
}

impl Playback {
    /// Returns whether playback is waiting for the user to perform one of `actions`.
    pub fn waits_for(&self, actions: &[Action]) -> bool {
        let world = self.run.world();
        self.is_invited()
            && actions
                .iter()
                .any(|action| world.fulfills_invitation(action))
    }

    /// Returns whether the current caption has a question or bet that playback should wait for.
    pub fn awaits_answer(&self) -> bool {
        let Some(caption) = self.run.world().caption() else {
            return false;
        };
        let has_open_bet = caption.bet.is_some() && self.prompts.bet(caption.number).is_none();
        self.open_question().is_some() || (has_open_bet && self.prompts.is_interactive)
    }

    /// Records an answer to the question on screen. Only the first answer counts.
    pub fn set_answer(&mut self, question: &Arc<QuizQuestion>, answer: Answer) {
        let replayed = self.replayed_run();
        let number = replayed
            .as_deref()
            .unwrap_or(&self.run)
            .world()
            .caption_count();
        self.prompts
            .answers
            .push((number, Arc::clone(question), answer));
    }

    /// Records a bet for the current caption and resumes playback. Only the first bet counts.
    pub fn set_bet(&mut self, server: ServerId) {
        if let Some(caption) = self.run.world().caption() {
            self.prompts.bets.push((caption.number, server));
        }
        self.pacer.skip_reading();
        self.play();
    }

    /// Reveals the answer to an open question, or else skips the current bet or invitation and
    /// resumes playback.
    pub fn skip_prompt(&mut self) {
        if let Some(question) = self.open_question() {
            return self.set_answer(&question, Answer::Revealed);
        }

        if self.is_invited() {
            self.prompts.is_skipping = true;
        }
        self.pacer.skip_reading();
        self.play();
    }

    /// Returns whether the next event is an action that playback leaves to the user.
    pub(super) fn is_invited(&self) -> bool {
        self.prompts.waits_at_invitations() && self.run.world().invitation().is_some()
    }

    pub(super) fn open_question(&self) -> Option<Arc<QuizQuestion>> {
        let caption = self.run.world().caption()?;
        caption
            .question
            .clone()
            .filter(|question| self.prompts.answer(question).is_none())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::player::Player;

    /// Returns a player whose scenario invites the user to crash a server.
    fn player() -> Player {
        let text = "servers 3\nuntil 3s\nat 100ms say \"Crash one.\"\nthen invite crash followers\n\
                    then after 50ms say \"Two are left.\"\n";
        let player = Player::new();
        player.open_text(text).unwrap();
        player
    }

    /// Plays for 30 seconds, and returns whether the second caption was reached.
    fn reaches_second_caption(player: &Player) -> bool {
        player.advance(30_000.0);
        player.with(|run, _| {
            run.world()
                .caption()
                .is_some_and(|caption| caption.number == 2)
        })
    }

    #[test]
    fn pressing_play_skips_a_pending_invitation() {
        let player = player();
        player.update(|playback| playback.prompts.is_interactive = true);
        player.play();
        assert!(!reaches_second_caption(&player));
        player.update(Playback::toggle);
        assert!(reaches_second_caption(&player));
    }

    #[test]
    fn non_interactive_playback_does_not_wait_for_invitations() {
        let player = player();
        player.play();
        assert!(reaches_second_caption(&player));
    }
}
