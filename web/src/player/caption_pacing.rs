//! Adjusts playback so that each caption (a line of a scenario's narration) stays on screen long
//! enough to be read. This applies where the user has no Back and Next buttons: in presentation
//! mode and in embeds that play by themselves.
//!
//! The run is deterministic, so the time of the next caption is known in advance. At the reading
//! rate, the speed is chosen so that the next caption arrives just as the current one has been
//! read. At a fixed speed, playback stalls before the next caption until then.

use std::cell::{Cell, RefCell};

use raftworks_scenario::{MarkKind, Run};
use raftworks_view::markup::emphasis;
use raftworks_view::timeline::caption_pacing::{
    reading_ms, until_next_caption, until_next_caption_or_violation,
};
use raftworks_view::timeline::playback_rate::{DEFAULT_SPEED, PlaybackRate, reading_speed};

use super::Player;
use super::steps::ActiveStep;
use crate::platform;

/// Minimum time for which the effect of the user's bet or action is shown, in milliseconds.
const MIN_WATCH_MS: f64 = 5_000.0;

/// Pacing state for the current caption.
pub(super) struct CaptionPacer {
    /// Remaining reading time, in milliseconds.
    remaining_ms: Cell<f64>,
    /// Minimum wall-clock time until the next caption, in milliseconds.
    min_ms: Cell<f64>,
    /// Event index of the next caption, once the lookahead has found it.
    next_caption: Cell<Option<u64>>,
    has_looked_ahead: Cell<bool>,
    /// Speed until the next caption, in simulated seconds per real second.
    speed: Cell<f64>,
    /// The step that is being played, which takes precedence over the reading time.
    step: RefCell<Option<ActiveStep>>,
}

impl Default for CaptionPacer {
    fn default() -> CaptionPacer {
        CaptionPacer {
            remaining_ms: Cell::new(0.0),
            min_ms: Cell::new(1_000.0),
            next_caption: Cell::new(None),
            has_looked_ahead: Cell::new(false),
            speed: Cell::new(DEFAULT_SPEED),
            step: RefCell::default(),
        }
    }
}

impl CaptionPacer {
    /// Clears the remaining reading time and the lookahead, for a new run or position.
    pub(super) fn reset(&self) {
        self.remaining_ms.set(0.0);
        self.min_ms.set(1_000.0);
        self.next_caption.set(None);
        self.has_looked_ahead.set(false);
        self.speed.set(DEFAULT_SPEED);
        self.set_step(None);
    }

    pub(super) fn step(&self) -> Option<ActiveStep> {
        self.step.borrow().clone()
    }

    pub(super) fn set_step(&self, step: Option<ActiveStep>) {
        self.step.replace(step);
    }

    /// Resets the pacing and gives the user time to watch the effect of a bet or action.
    pub(super) fn start_watching(&self) {
        self.reset();
        self.min_ms.set(MIN_WATCH_MS);
    }

    /// Starts the reading time of the current caption.
    pub(super) fn start_caption(&self, run: &Run) {
        self.reset();
        if let Some(caption) = run.world().caption() {
            let required_ms = reading_ms(&emphasis::plain(&caption.text));
            self.remaining_ms.set(required_ms);
        }
    }

    /// Finds the next caption and computes the speed for reaching it, unless the cached result is
    /// still valid.
    pub(super) fn look_ahead(&self, run: &Run) {
        let has_passed = self
            .next_caption
            .get()
            .is_some_and(|next| next < run.moment());
        if self.has_looked_ahead.replace(true) && !has_passed {
            return;
        }
        let next = until_next_caption_or_violation(run);
        let required_ms = self.remaining_ms.get().max(self.min_ms.get());
        self.next_caption.set(next.map(|(number, _)| number));
        let speed = next.map_or(DEFAULT_SPEED, |(_, us)| reading_speed(us, required_ms));
        self.speed.set(speed);
    }

    /// Subtracts elapsed wall-clock time from the remaining reading time.
    pub(super) fn tick(&self, wall_ms: f64) {
        self.remaining_ms
            .set((self.remaining_ms.get() - wall_ms).max(0.0));
    }

    /// Returns whether the next event would replace a caption that still has reading time left.
    pub(super) fn blocks_next_event(&self, run: &Run) -> bool {
        self.remaining_ms.get() > 0.0 && self.next_caption.get() == Some(run.moment())
    }
}

/// Playback rate and caption navigation.
impl Player {
    /// Returns the selected playback rate.
    pub fn playback_rate(&self) -> PlaybackRate {
        self.0.playback_rate.get()
    }

    /// Sets the playback rate.
    pub fn set_playback_rate(&self, rate: PlaybackRate) {
        self.0.playback_rate.set(rate);
        self.mark_changed();
    }

    /// Returns the effective speed, in simulated seconds per real second.
    pub(super) fn speed(&self) -> f64 {
        if let Some(change) = self.pending_change() {
            return change.speed;
        }
        match self.0.playback_rate.get() {
            PlaybackRate::Reading => {
                let step = self.0.pacer.step();
                step.map_or(self.0.pacer.speed.get(), |step| step.speed)
            }
            PlaybackRate::Fixed(speed) => speed,
        }
    }

    /// Returns whether playback is stalled until the current caption has been read.
    pub fn is_waiting_for_reading(&self) -> bool {
        let playing = self.0.playing.get();
        playing
            && !self.holds_at_captions()
            && self.with(|run, _| self.0.pacer.blocks_next_event(run))
    }

    /// Restarts the reading time of the current caption, after a seek. Its invitation applies again.
    pub(super) fn restart_reading_time(&self) {
        self.0.prompts.cancel_skip();
        self.0.pacer.start_caption(&self.0.run.borrow());
    }

    /// Pauses and seeks to the next caption. Steps by one event if there is none.
    pub fn next_caption(&self) {
        let next = self.with(|run, _| until_next_caption(run));
        match next {
            Some((number, _)) => {
                self.0.playing.set(false);
                self.seek(number + 1);
            }
            None => self.step_forward(),
        }
    }

    /// Pauses and seeks to the previous caption, if there is one.
    pub fn previous_caption(&self) {
        self.0.playing.set(false);
        let before = self.with(|run, _| {
            let moment = run.moment();
            let captions = run
                .marks()
                .rev()
                .filter(|mark| mark.kind == MarkKind::Caption);
            let mut captions = captions.map(|mark| mark.number + 1);
            captions.find(|&at| at < moment)
        });
        if let Some(at) = before {
            self.seek(at);
        }
    }

    /// Advances playback as if it had already been running for `elapsed_ms` milliseconds, stopping
    /// at the next caption.
    pub fn catch_up(&self, elapsed_ms: f64) {
        self.0.pacer.look_ahead(&self.0.run.borrow());
        self.0.pacer.tick(elapsed_ms);
        let by_us = elapsed_ms * 1_000.0 * self.speed();
        self.advance(by_us, platform::now_ms());
    }

    /// Skips the remaining reading time of the current caption.
    pub fn skip_reading_time(&self) {
        self.0.pacer.remaining_ms.set(0.0);
        self.mark_changed();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Plays a scenario in 16 ms frames, and returns each caption with its display time in
    /// milliseconds.
    fn display_times(text: &str, rate: PlaybackRate) -> Vec<(String, f64)> {
        let player = Player::new();
        player.open_text(text).unwrap();
        player.set_playback_rate(rate);
        let until = player.with(|run, _| run.scenario().until.0);
        let mut display_times: Vec<(String, f64)> = Vec::new();
        let mut now_ms = 0.0;
        while player.playhead().time_us < until && now_ms < 600_000.0 {
            // Resume after each question.
            if !player.playhead().playing {
                player.play();
            }
            now_ms += 16.0;
            player.frame(now_ms);
            let text = player.with(|run, _| {
                let caption = run.world().caption();
                caption.map_or(String::new(), |caption| caption.text.to_string())
            });
            match display_times.last_mut() {
                Some((last, ms)) if *last == text => *ms += 16.0,
                _ => display_times.push((text, 16.0)),
            }
        }
        display_times
    }

    #[test]
    fn built_in_scenarios_show_every_caption_long_enough() {
        for file in raftworks_view::scenarios::LIST {
            for rate in [PlaybackRate::Reading, PlaybackRate::Fixed(50.0)] {
                let mut captions = display_times(file.text(), rate);
                captions.retain(|(text, _)| !text.is_empty());
                assert!(captions.pop().is_some(), "{} says nothing", file.key);
                for (text, ms) in captions {
                    assert!(
                        ms + 20.0 >= reading_ms(&text),
                        "{rate:?}: {text} stood {ms} ms"
                    );
                }
            }
        }
    }

    #[test]
    fn catch_up_skips_the_time_already_watched() {
        let text = "servers 3\nuntil 3s\nat 100ms say \"One two three.\"\nat 200ms say \"Four.\"\n";
        let player = Player::new();
        player.open_text(text).unwrap();
        player.next_caption();
        player.play();
        player.catch_up(875.0);
        // Half of the reading time covers half of the distance to the next caption.
        assert_eq!(player.playhead().time_us, 150_000);
        player.catch_up(60_000.0);
        assert_eq!(player.playhead().time_us, 200_000);
    }

    #[test]
    fn user_action_delays_the_next_caption() {
        let text = "servers 3\nuntil 3s\nat 100ms say \"What if one crashes? Try it.\"\nthen invite crash followers\nthen after 50ms say \"Two are left.\"\n";
        let player = Player::new();
        player.open_text(text).unwrap();
        player.set_playback_rate(PlaybackRate::Reading);
        player.next_caption();
        player.act(raftworks_scenario::parse_action("crash 3").unwrap());
        player.play();
        let current_caption = || {
            player.with(|run, _| {
                run.world()
                    .caption()
                    .map(|caption| caption.text.to_string())
            })
        };
        let (before, mut now_ms) = (current_caption(), 0.0);
        while current_caption() == before && now_ms < 60_000.0 {
            now_ms += 16.0;
            player.frame(now_ms);
        }
        assert!((4_900.0..5_200.0).contains(&now_ms), "{now_ms}");
    }

    #[test]
    fn violation_waits_for_the_caption_to_be_read() {
        let text = raftworks_labs::security::Threat::DoubleVote.text();
        let player = Player::new();
        player.open_text(text).unwrap();
        player.set_playback_rate(PlaybackRate::Reading);
        player.next_caption();
        player.play();
        let is_violated = || player.with(|run, _| !run.world().violations().is_empty());
        let mut now_ms = 0.0;
        while !is_violated() && now_ms < 60_000.0 {
            now_ms += 16.0;
            player.frame(now_ms);
        }
        assert!((3_000.0..4_000.0).contains(&now_ms), "{now_ms}");
    }

    #[test]
    fn captions_get_their_reading_time_at_every_speed() {
        let text = "servers 3\nuntil 3s\nwhen election say \"One asks the others for votes.\"\n\
                    then when leader say \"It leads.\"\nthen after 2ms say \"Now it writes, and the others follow.\"\n";
        for rate in [
            PlaybackRate::Reading,
            PlaybackRate::Fixed(1.0),
            PlaybackRate::Fixed(50.0),
            PlaybackRate::Fixed(0.05),
        ] {
            let display_times = display_times(text, rate);
            let captions: Vec<_> = display_times
                .iter()
                .filter(|(text, _)| !text.is_empty())
                .collect();
            assert_eq!(captions.len(), 3, "{rate:?}: {display_times:?}");
            for (text, ms) in &captions[..2] {
                assert!(
                    *ms + 20.0 >= reading_ms(text),
                    "{rate:?}: {text} stood {ms} ms"
                );
                assert!(
                    *ms < 3.0 * reading_ms(text) || rate == PlaybackRate::Fixed(0.05),
                    "{text} stood {ms} ms"
                );
            }
        }
    }
}
