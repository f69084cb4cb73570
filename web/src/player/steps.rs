//! Moves through a narrated run step by step: Next, Back and Replay.
//!
//! Next plays up to the following caption and pauses there, so a caption is read beside the state
//! that it describes. Where the user sets the pace, all playback pauses at captions in this way.
//! Elsewhere, `caption_pacing` gives each caption its reading time.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raftworks_scenario::{Run, RunAction};
use raftworks_view::timeline::Clip;
use raftworks_view::timeline::steps::{Hold, ReplayStart, Steps, step_speed};

use super::Player;

/// The inputs that determine the steps: the generation, the user's last action and the clip.
type StepsKey = (u64, Option<RunAction>, Clip);

/// State that all tabs share.
#[derive(Default)]
pub(super) struct StepState {
    is_self_paced: Cell<bool>,
    cache: RefCell<Option<(StepsKey, Rc<Steps>)>>,
}

/// A step that is being played. Any seek or action ends it.
#[derive(Clone)]
pub(super) struct ActiveStep {
    end: Hold,
    /// Speed in simulated seconds per real second, unless the user has chosen one.
    pub(super) speed: f64,
    /// During a replay, the run as it is at the end of the step.
    replayed: Option<Rc<Run>>,
}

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

impl Player {
    /// Sets whether playback pauses at every caption, instead of waiting for its reading time.
    pub fn set_self_paced(&self, is_self_paced: bool) {
        self.0.steps.is_self_paced.set(is_self_paced);
    }

    /// Returns whether playback will pause at the next caption.
    pub(super) fn holds_at_captions(&self) -> bool {
        self.0.steps.is_self_paced.get() || self.0.pacer.step().is_some()
    }

    /// Returns whether the playhead is between two captions.
    pub fn is_between_steps(&self) -> bool {
        self.0
            .pacer
            .step()
            .is_some_and(|step| step.replayed.is_none())
    }

    /// Returns the run at the end of the step that is being replayed. Its caption stays on screen.
    pub fn replayed_run(&self) -> Option<Rc<Run>> {
        self.0.pacer.step()?.replayed
    }

    /// Returns whether the playhead is within a step, where the scenario takes no input.
    pub fn is_within_step(&self) -> bool {
        self.0.pacer.step().is_some()
    }

    /// Returns the moment at which the current replay ends.
    pub(super) fn replay_end(&self) -> Option<u64> {
        self.replayed_run().map(|run| run.moment())
    }

    /// Returns the position among the steps.
    pub fn step_position(&self) -> StepPosition {
        let (steps, (moment, time_us)) = (self.steps(), self.narrated_position());
        let end = self.0.pacer.step().map(|step| step.end);
        let shown = end.or_else(|| steps.current(moment));
        StepPosition {
            number: shown.map_or(0, |hold| steps.position(hold.moment)),
            count: steps.count(),
            has_previous: steps.previous(moment, time_us).is_some(),
            has_next: end.is_some() || steps.next(moment).is_some(),
            can_replay: shown.is_some_and(|hold| steps.replay_start(hold).is_some()),
        }
    }

    /// Reveals the answer to an open question, or else plays the next step. During playback, skips
    /// to the end of the step. Returns `false` if there is nothing left to do.
    pub fn next_step(&self) -> bool {
        if !self.is_within_step() && self.reveal_answer() {
            return true;
        }
        let active = self.0.pacer.step().map(|step| step.end);
        let moment = self.with(|run, _| run.moment());
        let Some(end) = active.or_else(|| self.steps().next(moment)) else {
            return false;
        };
        let playhead = self.playhead();
        if self.replay_end().is_some() {
            self.hold_at(end);
        } else if playhead.playing {
            self.skip_to(end);
        } else {
            self.skip_pending_invitation();
            if end.time_us <= playhead.time_us {
                self.skip_to(end);
            } else {
                self.begin_step();
                self.play_step();
            }
        }
        true
    }

    /// Returns to the previous caption. Returns `false` if there is none.
    pub fn previous_step(&self) -> bool {
        let (moment, time_us) = self.narrated_position();
        let previous = self.steps().previous(moment, time_us);
        previous.map(|hold| self.hold_at(hold)).is_some()
    }

    /// Pauses at the first caption, if there is one.
    pub fn first_step(&self) {
        if let Some(first) = self.steps().next(0) {
            self.hold_at(first);
        }
    }

    /// Pauses at the caption that was reached last, or else at the first one.
    pub fn current_step(&self) {
        match self.steps().current(self.with(|run, _| run.moment())) {
            Some(current) => self.hold_at(current),
            None => self.first_step(),
        }
    }

    /// Pauses at the last caption, if there is one.
    pub fn last_step(&self) {
        if let Some(last) = self.steps().current(u64::MAX) {
            self.hold_at(last);
        }
    }

    /// Plays the events that led to the current caption again, while that caption stays on screen.
    pub fn replay_step(&self) {
        let (steps, active) = (self.steps(), self.0.pacer.step());
        let current = || steps.current(self.with(|run, _| run.moment()));
        let Some(end) = active.as_ref().map(|step| step.end).or_else(current) else {
            return;
        };
        let Some(start) = steps.replay_start(end) else {
            return;
        };
        self.hold_at(end);
        let replayed = Some(Rc::new(self.with(|run, _| run.fork())));
        match start {
            ReplayStart::Hold(hold) => self.seek(hold.moment),
            ReplayStart::Time(time_us) => self.seek_time(time_us),
        }
        self.set_step(end, replayed);
        self.play_step();
    }

    /// Makes the next caption the target of playback, unless there already is one.
    pub(super) fn begin_step(&self) {
        if !self.is_within_step()
            && let Some(end) = self.steps().next(self.with(|run, _| run.moment()))
        {
            self.set_step(end, None);
        }
    }

    fn set_step(&self, end: Hold, replayed: Option<Rc<Run>>) {
        let speed = step_speed(end.time_us.saturating_sub(self.playhead().time_us));
        self.0.pacer.set_step(Some(ActiveStep {
            end,
            speed,
            replayed,
        }));
        self.0.changed.set(true);
    }

    fn play_step(&self) {
        // Views are throttled during playback, so update them before it starts.
        self.refresh_now();
        self.play();
    }

    fn hold_at(&self, hold: Hold) {
        self.0.playing.set(false);
        self.seek(hold.moment);
    }

    /// Jumps to `end`, or to an invitation on the way there.
    fn skip_to(&self, end: Hold) {
        let mut run = self.0.run.borrow_mut();
        while run.moment() < end.moment
            && !self.0.prompts.pauses_for_invitation(run.world())
            && run.step_forward().is_some()
        {}
        let moment = run.moment();
        let due = run.next_time().filter(|_| moment < end.moment);
        drop(run);
        self.hold_at(Hold { moment, ..end });
        if let Some(due) = due {
            self.0.time_us.set(due.0 as f64);
        }
    }

    /// Returns the moment and time that the text on screen belongs to.
    fn narrated_position(&self) -> (u64, u64) {
        match self.replayed_run() {
            Some(run) => (run.moment(), run.world().now().0),
            // A step that has only just begun has already left its caption.
            None => self.with(|run, playhead| {
                let offset_us = u64::from(self.is_between_steps());
                (run.moment(), playhead.time_us + offset_us)
            }),
        }
    }

    fn steps(&self) -> Rc<Steps> {
        let run = self.0.run.borrow();
        let key = (
            self.generation(),
            run.actions().last().cloned(),
            self.clip(),
        );
        let mut cache = self.0.steps.cache.borrow_mut();
        if let Some((cached_key, steps)) = &*cache
            && *cached_key == key
            && !steps.is_outrun_by(&run)
        {
            return Rc::clone(steps);
        }
        let steps = Rc::new(Steps::find(&run, self.clip(), self.first_moment()));
        *cache = Some((key, Rc::clone(&steps)));
        steps
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_view::scenarios;

    use super::*;

    const LESSON: &str = "servers 5\nuntil 3s\nat 400ms say \"One.\"\n\
        then after 50ms ask \"Two?\" right \"Yes\" wrong \"No\" because \"It is.\"\n\
        then invite crash followers\nthen invite crash followers\n\
        then after 50ms say \"Three.\"\nthen say \"Four.\"\n\
        then after 30ms invite crash leader\nthen after 50ms say \"Five.\"\n";

    fn open(text: &str) -> Player {
        let player = Player::new();
        player.open_text(text).unwrap();
        player.set_self_paced(true);
        player.set_interactive(true);
        player.first_step();
        player
    }

    /// Plays frames until playback pauses, and returns how long that took in milliseconds.
    fn finish(player: &Player) -> f64 {
        let mut now_ms = 0.0;
        while player.playhead().playing {
            now_ms += 16.0;
            player.frame(now_ms);
            assert!(now_ms < 60_000.0, "playback should pause");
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
        while player.next_step() {
            if is_impatient && player.playhead().playing {
                player.next_step();
            }
            finish(player);
            let time_ms = player.playhead().time_us / 1_000;
            pauses.push((caption(player), time_ms, crashed(player)));
        }
        pauses
    }

    #[test]
    fn next_pauses_at_the_same_points_whether_it_plays_or_skips() {
        let expected = [
            ("Two?", 450, 0),
            ("Two?", 450, 0),
            ("Three.", 500, 2),
            ("Four.", 500, 2),
            ("Four.", 530, 2),
            ("Five.", 580, 3),
        ];
        let expected = expected.map(|(text, time_ms, down)| (text.to_owned(), time_ms, down));
        assert_eq!(walk(&open(LESSON), false), expected);
        assert_eq!(walk(&open(LESSON), true), expected);
    }

    #[test]
    fn play_pauses_at_the_next_caption_at_any_speed() {
        let player = open(LESSON);
        player.set_speed(50.0);
        player.play();
        finish(&player);
        assert_eq!(player.playhead().time_us, 450_000);
    }

    #[test]
    fn back_visits_every_caption_across_the_users_actions() {
        let player = open(LESSON);
        player.next_step();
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
        while player.previous_step() {
            captions.push(caption(&player));
        }
        assert_eq!(captions, ["Four.", "Three.", "Two?", "One."]);
    }

    #[test]
    fn replay_keeps_the_caption_and_returns_to_it() {
        let player = open(LESSON);
        walk(&player, true);
        player.previous_step();
        let before = (
            player.with(|run, _| run.world().digest()),
            player.step_position().number,
        );
        player.replay_step();
        assert_eq!((player.playhead().time_us, crashed(&player)), (450_000, 0));
        let shown = player.replayed_run().unwrap();
        assert_eq!(&*shown.world().caption().unwrap().text, "Four.");
        assert_eq!(player.step_position().number, before.1);
        assert!(finish(&player) > 2_000.0);
        assert_eq!(player.with(|run, _| run.world().digest()), before.0);
        assert!(!player.is_within_step());
    }

    #[test]
    fn next_reaches_every_caption_of_the_built_in_scenarios_in_good_time() {
        for file in scenarios::LIST {
            let player = open(file.text());
            let mut reached = 1;
            while player.next_step() {
                assert!(finish(&player) < 15_000.0, "{}", caption(&player));
                let number = player.step_position().number;
                assert!(number - reached <= 1, "{}", caption(&player));
                reached = number;
            }
            assert_eq!(Some(reached), player.step_position().count, "{}", file.key);
        }
    }
}
