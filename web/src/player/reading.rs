//! Caption pacing: keeps each caption on screen long enough to be read.
//!
//! The run is deterministic, so the time of the next caption is known in advance. At the reading
//! rate, the speed is chosen so that the next caption arrives just as the current one has been
//! read. At a fixed speed, playback stalls before the next caption until then.

use std::cell::Cell;

use raftworks_sim::{MarkKind, Run};
use raftworks_view::narration::{reading_ms, until_next_sentence, until_next_text};
use raftworks_view::pace::{DEFAULT_SPEED, Pace, reading_speed};
use raftworks_view::told;

use super::Player;
use crate::browser;

/// Minimum time for which the effect of the user's bet or action is shown, in milliseconds.
const WATCHING_MS: f64 = 5_000.0;

/// Pacing state for the current caption.
pub(super) struct Reading {
    /// Remaining reading time, in milliseconds.
    left_ms: Cell<f64>,
    /// Minimum wall-clock time until the next caption, in milliseconds.
    least_ms: Cell<f64>,
    /// Event index of the next caption, once the lookahead has found it.
    next: Cell<Option<u64>>,
    is_known: Cell<bool>,
    /// Speed until the next caption, in simulated seconds per real second.
    speed: Cell<f64>,
}

impl Default for Reading {
    fn default() -> Reading {
        Reading {
            left_ms: Cell::new(0.0),
            least_ms: Cell::new(1_000.0),
            next: Cell::new(None),
            is_known: Cell::new(false),
            speed: Cell::new(DEFAULT_SPEED),
        }
    }
}

impl Reading {
    /// Clears the remaining reading time and the lookahead, for a new run or position.
    pub(super) fn forget(&self) {
        self.left_ms.set(0.0);
        self.least_ms.set(1_000.0);
        self.next.set(None);
        self.is_known.set(false);
        self.speed.set(DEFAULT_SPEED);
    }

    /// Resets the pacing and gives the user time to watch the effect of a bet or action.
    pub(super) fn watch(&self) {
        self.forget();
        self.least_ms.set(WATCHING_MS);
    }

    /// Starts the reading time of the current caption.
    pub(super) fn begin(&self, run: &Run) {
        self.forget();
        if let Some(caption) = run.world().caption() {
            let needs_ms = reading_ms(&told(run.world(), &caption.text));
            self.left_ms.set(needs_ms);
        }
    }

    /// Finds the next caption and computes the speed for reaching it, unless the cached result is
    /// still valid.
    pub(super) fn look_ahead(&self, run: &Run) {
        let has_passed = self.next.get().is_some_and(|next| next < run.moment());
        if self.is_known.replace(true) && !has_passed {
            return;
        }
        let next = until_next_text(run);
        let needs_ms = self.left_ms.get().max(self.least_ms.get());
        self.next.set(next.map(|(number, _)| number));
        let speed = next.map_or(DEFAULT_SPEED, |(_, us)| reading_speed(us, needs_ms));
        self.speed.set(speed);
    }

    /// Subtracts elapsed wall-clock time from the remaining reading time.
    pub(super) fn spend(&self, wall_ms: f64) {
        self.left_ms.set((self.left_ms.get() - wall_ms).max(0.0));
    }

    /// Returns whether the next event would replace a caption that still has reading time left.
    pub(super) fn holds_before(&self, run: &Run) -> bool {
        self.left_ms.get() > 0.0 && self.next.get() == Some(run.moment())
    }
}

/// Playback rate and caption navigation.
impl Player {
    /// Returns the selected playback rate.
    pub fn pace(&self) -> Pace {
        self.0.pace.get()
    }

    /// Sets the playback rate.
    pub fn set_pace(&self, pace: Pace) {
        self.0.pace.set(pace);
        self.touch();
    }

    /// Returns the effective speed, in simulated seconds per real second.
    pub(super) fn speed(&self) -> f64 {
        match self.0.pace.get() {
            Pace::Reading => self.0.reading.speed.get(),
            Pace::Fixed(speed) => speed,
        }
    }

    /// Returns whether playback is stalled until the current caption has been read.
    pub fn waits(&self) -> bool {
        let playing = self.0.playing.get();
        playing && self.with(|run, _| self.0.reading.holds_before(run))
    }

    /// Restarts the reading time of the current caption, after a seek.
    pub(super) fn read_anew(&self) {
        self.0.reading.begin(&self.0.run.borrow());
    }

    /// Pauses and seeks to the next caption or cue. Steps by one event if there is none.
    pub fn next_sentence(&self) {
        let next = self.with(|run, _| until_next_sentence(run));
        let cue = self.0.cues.borrow().after(self.head().time_us);
        match (next, cue) {
            (Some((number, _)), _) => {
                self.0.playing.set(false);
                self.seek(number + 1);
            }
            (None, Some(us)) => {
                self.pause();
                self.seek_time(us);
            }
            (None, None) => self.step_forward(),
        }
    }

    /// Pauses and seeks to the previous caption or cue, if there is one.
    pub fn previous_sentence(&self) {
        self.0.playing.set(false);
        let before = self.with(|run, _| {
            let moment = run.moment();
            let said = run.marks().rev().filter(|mark| mark.kind == MarkKind::Said);
            let mut said = said.map(|mark| mark.number + 1);
            said.find(|&at| at < moment)
        });
        let cue = self.0.cues.borrow().before(self.head().time_us);
        if let Some(at) = before {
            self.seek(at);
        } else if let Some(us) = cue {
            self.seek_time(us);
        }
    }

    /// Advances playback as if it had already been running for `seen_ms` milliseconds, stopping at
    /// the next caption.
    pub fn catch_up(&self, seen_ms: f64) {
        self.0.reading.look_ahead(&self.0.run.borrow());
        self.0.reading.spend(seen_ms);
        let by_us = seen_ms * 1_000.0 * self.speed();
        self.advance(by_us, browser::now_ms());
    }

    /// Skips the remaining reading time of the current caption.
    pub fn go_on_reading(&self) {
        self.0.reading.left_ms.set(0.0);
        self.touch();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Plays a scenario in 16 ms frames, and returns each caption with its display time in
    /// milliseconds.
    fn stood(text: &str, pace: Pace) -> Vec<(String, f64)> {
        let player = Player::new();
        player.open_text(text).unwrap();
        player.set_pace(pace);
        let until = player.with(|run, _| run.scenario().until.0);
        let mut stood: Vec<(String, f64)> = Vec::new();
        let mut now_ms = 0.0;
        while player.head().time_us < until && now_ms < 600_000.0 {
            // Resume after each question.
            if !player.head().playing {
                player.play();
            }
            now_ms += 16.0;
            player.frame(now_ms);
            let said = player.with(|run, _| {
                let caption = run.world().caption();
                caption.map_or(String::new(), |caption| caption.text.to_string())
            });
            match stood.last_mut() {
                Some((last, ms)) if *last == said => *ms += 16.0,
                _ => stood.push((said, 16.0)),
            }
        }
        stood
    }

    #[test]
    fn every_chapter_and_scenario_leaves_time_to_read() {
        for file in raftworks_view::scenarios::LIST {
            for pace in [Pace::Reading, Pace::Fixed(50.0)] {
                let mut said = stood(file.text(), pace);
                said.retain(|(text, _)| !text.is_empty());
                assert!(said.pop().is_some(), "{} says nothing", file.key);
                for (text, ms) in said {
                    assert!(
                        ms + 20.0 >= reading_ms(&text),
                        "{pace:?}: {text} stood {ms} ms"
                    );
                }
            }
        }
    }

    #[test]
    fn what_was_seen_before_is_not_shown_again() {
        let text = "servers 3\nuntil 3s\nat 100ms say \"One two three.\"\nat 200ms say \"Four.\"\n";
        let player = Player::new();
        player.open_text(text).unwrap();
        player.next_sentence();
        player.play();
        player.catch_up(875.0);
        // Half of the reading time covers half of the distance to the next caption.
        assert_eq!(player.head().time_us, 150_000);
        player.catch_up(60_000.0);
        assert_eq!(player.head().time_us, 200_000);
    }

    #[test]
    fn what_the_reader_did_is_to_be_seen() {
        let text = "servers 3\nuntil 3s\nat 100ms say \"What if one crashes? Try it.\"\nthen invite crash followers\nthen after 50ms say \"Two are left.\"\n";
        let player = Player::new();
        player.open_text(text).unwrap();
        player.set_pace(Pace::Reading);
        player.next_sentence();
        player.act(raftworks_sim::scenario::parse_action("crash 3").unwrap());
        player.play();
        let said = || player.with(|run, _| run.world().caption().map(|it| it.text.to_string()));
        let (before, mut now_ms) = (said(), 0.0);
        while said() == before && now_ms < 60_000.0 {
            now_ms += 16.0;
            player.frame(now_ms);
        }
        assert!((4_900.0..5_200.0).contains(&now_ms), "{now_ms}");
    }

    #[test]
    fn harm_waits_until_the_sentence_was_read() {
        let text = raftworks_labs::security::view::Threat::VotesTwice.text();
        let player = Player::new();
        player.open_text(text).unwrap();
        player.set_pace(Pace::Reading);
        player.next_sentence();
        player.play();
        let is_broken = || player.with(|run, _| !run.world().violations().is_empty());
        let mut now_ms = 0.0;
        while !is_broken() && now_ms < 60_000.0 {
            now_ms += 16.0;
            player.frame(now_ms);
        }
        assert!((3_000.0..4_000.0).contains(&now_ms), "{now_ms}");
    }

    #[test]
    fn no_sentence_is_taken_away_before_it_was_read() {
        let text = "servers 3\nuntil 3s\nwhen election say \"One asks the others for votes.\"\n\
                    then when leader say \"It leads.\"\nthen after 2ms say \"Now it writes, and the others follow.\"\n";
        for pace in [
            Pace::Reading,
            Pace::Fixed(1.0),
            Pace::Fixed(50.0),
            Pace::Fixed(0.05),
        ] {
            let stood = stood(text, pace);
            let said: Vec<_> = stood.iter().filter(|(text, _)| !text.is_empty()).collect();
            assert_eq!(said.len(), 3, "{pace:?}: {stood:?}");
            for (text, ms) in &said[..2] {
                assert!(
                    *ms + 20.0 >= reading_ms(text),
                    "{pace:?}: {text} stood {ms} ms"
                );
                assert!(
                    *ms < 3.0 * reading_ms(text) || pace == Pace::Fixed(0.05),
                    "{text} stood {ms} ms"
                );
            }
        }
    }
}
