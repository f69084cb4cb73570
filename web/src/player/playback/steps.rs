//! Moves through a narrated run step by step: Next, Back and Replay.
//!
//! Next plays up to the following caption and pauses there, so a caption is read beside the state
//! that it describes. A *step* is the stretch of events that leads to a caption, and a [`Hold`] is
//! the position at which it ends.

use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_view::timeline::steps::{Hold, Steps};

use super::{Answer, Destination, Playback, Position};

/// The user's position among the steps.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StepPosition {
    /// Number of the step that is shown or being played, or 0 before the first.
    pub number: usize,
    /// Number of steps, if it is known.
    pub count: Option<usize>,
    /// Whether there is a step to go back to.
    pub has_previous: bool,
    /// Whether there is a next step.
    pub has_next: bool,
    /// Whether any events led to the current caption.
    pub can_replay: bool,
}

impl Playback {
    /// Returns whether the playhead has left a caption for the next one.
    pub fn is_between_steps(&self) -> bool {
        matches!(self.destination, Some(Destination::Step(_)))
    }

    /// Returns whether a step is being played or replayed. The scenario takes no input meanwhile.
    pub fn is_within_step(&self) -> bool {
        self.step_end().is_some()
    }

    /// Returns the run at the end of the step that is being replayed. Its caption stays on screen.
    pub fn replayed_run(&self) -> Option<Rc<Run>> {
        match &self.destination {
            Some(Destination::Replay(_, run)) => Some(Rc::clone(run)),
            _ => None,
        }
    }

    /// Returns the position among the steps.
    pub fn step_position(&self) -> StepPosition {
        let steps = self.steps();
        let shown = self.shown_hold();
        StepPosition {
            number: shown.map_or(0, |hold| steps.position(hold.moment, hold.time_us)),
            count: steps.count(),
            has_previous: self.previous_hold().is_some(),
            has_next: self.next_hold().is_some(),
            can_replay: shown.is_some_and(|hold| steps.replay_start(hold).is_some()),
        }
    }

    /// Reveals the answer to an open question, or else plays the next step. During playback, skips
    /// to the end of the step. Returns `false` if there is nothing left to do.
    pub fn next_step(&mut self) -> bool {
        if self.replayed_run().is_some() {
            self.skip();
            return true;
        }
        if !self.is_between_steps()
            && let Some(question) = self.open_question()
        {
            self.set_answer(&question, Answer::Revealed);
            return true;
        }
        let Some(end) = self.next_hold() else {
            return false;
        };

        // Pressing Next while paused at an invitation declines it, so the scenario performs the
        // action. During playback, the user has yet to see the invitation.
        let playhead = self.playhead();
        if !playhead.playing && self.is_invited() {
            self.prompts.is_skipping = true;
        }

        self.head_for(Destination::Step(end));
        if playhead.playing || end.time_us <= playhead.time_us {
            self.skip();
        }
        true
    }

    /// Returns to the previous caption. Returns `false` if there is none.
    pub fn previous_step(&mut self) -> bool {
        let Some(previous) = self.previous_hold() else {
            return false;
        };
        self.pause_at_hold(previous);
        true
    }

    /// Pauses at the last caption within `moment` events, or else at the first one, if any.
    pub fn seek_step(&mut self, moment: u64) {
        let steps = self.steps();
        if let Some(hold) = steps.current(moment, u64::MAX).or(steps.numbered(1)) {
            self.pause_at_hold(hold);
        }
    }

    /// Pauses at the last caption that the playhead has reached, if any.
    pub(super) fn return_to_caption(&mut self) {
        if let Some(hold) = self.shown_hold() {
            self.pause_at_hold(hold);
        }
    }

    /// Pauses at the caption with this one-based number, if there is one.
    pub fn seek_step_number(&mut self, number: u64) {
        if let Some(hold) = self.steps().numbered(number) {
            self.pause_at_hold(hold);
        }
    }

    /// Plays the events that led to the current caption again, while that caption stays on screen.
    pub fn replay_step(&mut self) {
        let Some(end) = self.shown_hold() else {
            return;
        };
        let Some(start) = self.steps().replay_start(end) else {
            return;
        };

        Position::from(end).seek(&mut self.run);
        let replayed = Rc::new(self.run.fork());

        // The caption stays, and so does its answer.
        let prompts = self.prompts.clone();
        self.seek(start);
        self.prompts = prompts;
        self.head_for(Destination::Replay(end, replayed));
    }

    /// Returns the cached steps, or finds them again if the run has changed or has moved beyond the
    /// part that was searched.
    pub(super) fn steps(&self) -> Rc<Steps> {
        let mut cache = self.steps.borrow_mut();
        cache.take_if(|steps| steps.is_outrun_by(&self.run));

        let find = || Rc::new(Steps::find(&self.run, self.clip()));
        Rc::clone(cache.get_or_insert_with(find))
    }

    pub(super) fn next_hold(&self) -> Option<Hold> {
        self.steps().next(self.run.moment(), self.pacer.now().0)
    }

    fn pause_at_hold(&mut self, hold: Hold) {
        self.pause();
        self.seek(hold.into());
    }

    fn step_end(&self) -> Option<Hold> {
        match self.destination {
            Some(Destination::Step(end) | Destination::Replay(end, _)) => Some(end),
            _ => None,
        }
    }

    /// Returns the end of the step that is shown or being played.
    fn shown_hold(&self) -> Option<Hold> {
        let current = self.steps().current(self.run.moment(), self.pacer.now().0);
        self.step_end().or(current)
    }

    fn previous_hold(&self) -> Option<Hold> {
        match self.step_end() {
            Some(end) => self.steps().previous(end.moment, end.time_us),
            None => self.steps().previous(self.run.moment(), self.pacer.now().0),
        }
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_view::scenarios;
    use raftworks_view::timeline::Speed;

    use super::*;
    use crate::player::Player;

    const FRAME_MS: f64 = 16.0;
    /// The longest acceptable step of any scenario, in wall-clock time.
    const MAX_STEP_MS: f64 = 35_000.0;
    const MAX_CHAPTER_STEP_MS: f64 = 15_000.0;

    const LESSON: &str = "servers 5\nuntil 3s\nat 400ms say \"One.\"\n\
        then after 50ms ask \"Two?\" right \"Yes\" wrong \"No\" because \"It is.\"\n\
        then invite crash followers\nthen invite crash followers\n\
        then after 50ms say \"Three.\"\nthen say \"Four.\"\n\
        then after 30ms invite crash leader\nthen after 50ms say \"Five.\"\n";

    fn open(text: &str) -> Player {
        let player = Player::new();
        player.open_text(text).unwrap();
        player.set_self_paced(true);
        player.update(|playback| playback.prompts.is_interactive = true);
        player.update(|playback| playback.seek_step(0));
        player
    }

    /// Plays frames until playback pauses, and returns how long that took in milliseconds.
    fn finish(player: &Player) -> f64 {
        let mut now_ms = 0.0;
        while player.playhead().playing {
            now_ms += FRAME_MS;
            player.advance(FRAME_MS);
            assert!(now_ms < MAX_STEP_MS, "no pause after {}", caption(player));
        }
        now_ms
    }

    fn caption(player: &Player) -> String {
        player.with(|run, _| run.world().caption().unwrap().text.to_string())
    }

    fn crashed(player: &Player) -> usize {
        player.with(|run, _| {
            run.world()
                .hosts()
                .iter()
                .filter(|host| !host.is_up())
                .count()
        })
    }

    /// Presses Next until the end, and returns the caption, time and crash count at each pause.
    fn walk(player: &Player, is_impatient: bool) -> Vec<(String, u64, usize)> {
        let mut pauses = Vec::new();
        while player.update(Playback::next_step) {
            if is_impatient && player.playhead().playing {
                player.update(Playback::next_step);
            }
            finish(player);
            let time_ms = player.playhead().time_us / 1_000;
            pauses.push((caption(player), time_ms, crashed(player)));
        }
        pauses
    }

    #[test]
    fn next_pauses_at_the_same_points_whether_it_plays_or_skips() {
        // The caption, the time in milliseconds and the number of crashed servers.
        let expected = [
            ("Two?", 450, 0),
            ("Two?", 450, 0), // Next has revealed the answer.
            ("Three.", 500, 2),
            ("Four.", 500, 2),
            ("Four.", 530, 2), // Playback waits at the last invitation.
            ("Five.", 580, 3),
        ];
        let expected = expected.map(|(text, time_ms, down)| (text.to_owned(), time_ms, down));
        assert_eq!(walk(&open(LESSON), false), expected);
        assert_eq!(walk(&open(LESSON), true), expected);
    }

    #[test]
    fn play_pauses_at_the_next_caption_at_any_speed() {
        let player = open(LESSON);
        player.update(|playback| playback.speed = Speed::fixed(50.0));
        player.play();
        finish(&player);
        assert_eq!(player.playhead().time_us, 450_000);
    }

    #[test]
    fn back_visits_every_caption_across_the_users_actions() {
        let player = open(LESSON);
        player.update(Playback::next_step);
        finish(&player);

        for action in ["crash followers", "crash followers"] {
            let server =
                player.with(|run, _| *run.world().invitation().unwrap().servers.last().unwrap());
            player.act(parse_action(action).unwrap().with_target(server));
            player.play();
            finish(&player);
        }
        walk(&player, true);

        let mut captions = Vec::new();
        while player.update(Playback::previous_step) {
            captions.push(caption(&player));
        }
        assert_eq!(captions, ["Four.", "Three.", "Two?", "One."]);
    }

    #[test]
    fn replay_keeps_the_caption_and_returns_to_it() {
        let player = open(LESSON);
        walk(&player, true);
        player.update(Playback::previous_step);
        let before = (
            player.with(|run, _| run.world().digest()),
            player.read(Playback::step_position).number,
        );

        player.update(Playback::replay_step);
        assert_eq!((player.playhead().time_us, crashed(&player)), (450_000, 0));
        let shown = player.read(Playback::replayed_run).unwrap();
        assert_eq!(&*shown.world().caption().unwrap().text, "Four.");
        assert_eq!(player.read(Playback::step_position).number, before.1);

        assert!(finish(&player) >= 1_000.0);
        assert_eq!(player.with(|run, _| run.world().digest()), before.0);
        assert!(!player.read(Playback::is_within_step));
    }

    #[test]
    fn next_reaches_every_caption_of_the_built_in_scenarios_in_good_time() {
        // Random faults has no captions.
        for file in scenarios::LIST
            .iter()
            .filter(|file| file.key != scenarios::RANDOM_FAULTS)
        {
            let player = open(file.text());
            let mut reached = 1;
            while player.update(Playback::next_step) {
                // Outside the course, one step can span several elections.
                let step_ms = finish(&player);
                if scenarios::chapter(file.key).is_some() {
                    assert!(step_ms < MAX_CHAPTER_STEP_MS, "{}", caption(&player));
                }
                let number = player.read(Playback::step_position).number;
                assert!(number - reached <= 1, "{}", caption(&player));
                reached = number;
            }
            assert_eq!(
                Some(reached),
                player.read(Playback::step_position).count,
                "{}",
                file.key
            );
        }
    }
}
