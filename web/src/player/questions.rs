//! The questions of a scenario: what the reader answered, and where time stops to ask.

use std::cell::{Cell, RefCell};
use std::sync::Arc;

use raftworks_sim::scenario::Question;
use raftworks_sim::{ServerId, World};

use super::Player;

/// What the player knows of questions.
#[derive(Default)]
pub(super) struct Questions {
    /// The reader's choice, by question. A question is the scenario's own value:
    /// it is the same one whenever the run comes by.
    answers: RefCell<Vec<(Arc<Question>, usize)>>,
    /// On whom the reader bet, by the number of the text that asked.
    bets: RefCell<Vec<(u32, ServerId)>>,
    /// Whether the reader can do what a scenario invites them to do, as in *Learn* and embeds.
    invites: Cell<bool>,
    /// Whether the scenario does by itself what the reader is asked to do next.
    shows: Cell<bool>,
}

impl Questions {
    /// Another run begins.
    pub(super) fn forget(&self) {
        self.answers.borrow_mut().clear();
        self.bets.borrow_mut().clear();
        self.shows.set(false);
    }

    fn answer(&self, question: &Arc<Question>) -> Option<usize> {
        let answers = self.answers.borrow();
        let known = answers
            .iter()
            .find(|(asked, _)| Arc::ptr_eq(asked, question));
        known.map(|&(_, choice)| choice)
    }

    /// Whether time has to stop here, where the scenario last said something
    /// else at `before`: it asks, or lets the reader bet.
    pub(super) fn stop(&self, world: &World, before: Option<u32>) -> bool {
        let Some(caption) = world.caption() else {
            return false;
        };
        if before == Some(caption.number) {
            return false;
        }
        self.shows.set(false);
        self.is_unanswered(world)
    }

    fn is_unanswered(&self, world: &World) -> bool {
        let Some(caption) = world.caption() else {
            return false;
        };
        let asks = caption.question.as_ref();
        let asks = asks.is_some_and(|question| self.answer(question).is_none());
        let bets = caption.bet.is_some() && self.bet(caption.number).is_none();
        asks || (bets && self.invites.get())
    }

    /// Whether the next thing to happen is what the reader is asked to do.
    pub(super) fn stop_for_invitation(&self, world: &World) -> bool {
        self.invites.get() && !self.shows.get() && world.invitation().is_some()
    }

    fn bet(&self, number: u32) -> Option<ServerId> {
        let bets = self.bets.borrow();
        let known = bets.iter().find(|(of, _)| *of == number);
        known.map(|(_, server)| *server)
    }
}

/// Questions.
impl Player {
    /// From now on, time waits for what the reader is invited to do, or goes on without them.
    pub fn set_inviting(&self, invites: bool) {
        self.0.questions.invites.set(invites);
    }

    /// Returns whether the current caption has a question or bet that playback should wait for.
    pub fn awaits_answer(&self) -> bool {
        self.with(|run, _| self.0.questions.is_unanswered(run.world()))
    }

    /// What the reader answered to a question.
    pub fn answer(&self, question: &Arc<Question>) -> Option<usize> {
        self.0.questions.answer(question)
    }

    /// The reader answers; the first answer counts.
    pub fn set_answer(&self, question: &Arc<Question>, choice: usize) {
        if self.answer(question).is_none() {
            let mut answers = self.0.questions.answers.borrow_mut();
            answers.push((Arc::clone(question), choice));
            self.0.reading.forget();
        }
        self.touch();
    }

    /// On whom the reader bet when this text asked.
    pub fn bet(&self, number: u32) -> Option<ServerId> {
        self.0.questions.bet(number)
    }

    /// The reader bets on a server, and time goes on; the first bet counts.
    pub fn set_bet(&self, server: ServerId) {
        let number = self.with(|run, _| run.world().caption().map(|caption| caption.number));
        if let Some(number) = number.filter(|number| self.bet(*number).is_none()) {
            self.0.questions.bets.borrow_mut().push((number, server));
            self.0.reading.watch();
        }
        self.play();
    }

    /// The reader wants to see it without betting or doing anything.
    pub fn just_show(&self) {
        self.0.questions.shows.set(true);
        self.0.reading.watch();
        self.play();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A player of a scenario that invites its reader to do something.
    fn player() -> Player {
        let text = "servers 3\nuntil 3s\nat 100ms say \"Crash one.\"\nthen invite crash followers\n\
                    then after 50ms say \"Two are left.\"\n";
        let player = Player::new();
        player.open_text(text).unwrap();
        player
    }

    /// Plays for half a minute, and says whether the second sentence came.
    fn goes_on(player: &Player) -> bool {
        for frame in 1..2_000 {
            player.frame(f64::from(frame) * 16.0);
        }
        player.with(|run, _| run.world().caption().is_some_and(|it| it.number == 2))
    }

    #[test]
    fn whoever_presses_play_where_time_waits_is_shown_what_to_do() {
        let player = player();
        player.set_inviting(true);
        player.play();
        assert!(!goes_on(&player));
        player.toggle();
        assert!(goes_on(&player));
    }

    #[test]
    fn nobody_is_waited_for_who_is_not_asked() {
        let player = player();
        player.play();
        assert!(goes_on(&player));
    }
}
