//! The `Player` methods that control the playback of a simulation run. They play, pause, change the
//! speed, step forward or back, and jump to a given time.

use raftworks_sim::Time;
use raftworks_view::timeline::playback_rate;

use super::{MAX_EVENTS, Player};
use crate::platform;

/// Time budget for simulating during one scrub movement, in milliseconds.
const SCRUB_BUDGET_MS: f64 = 10.0;

impl Player {
    /// Starts or pauses playback.
    ///
    /// Playing at the end of a clip restarts it. An aborted run and a challenge stay paused.
    pub fn set_playing(&self, playing: bool) {
        if playing && !self.0.playing.get() && self.is_at_end() {
            self.start_over();
        }
        let stopped = self.with(|run, _| run.world().abort_reason().is_some());
        let can_play = if self.is_read_only() {
            self.with(|run, _| run.frontier() > 0)
        } else {
            !stopped && !self.is_challenge()
        };
        self.0.next_change.set(None);
        self.0.playing.set(playing && can_play);
        self.0.last_frame_ms.set(None);
        self.mark_changed();
    }

    /// Starts playback.
    pub fn play(&self) {
        self.set_playing(true);
    }

    /// Pauses playback.
    pub fn pause(&self) {
        self.set_playing(false);
    }

    /// Pauses playback until [`Player::resume`], while a dialog covers the run.
    pub fn interrupt(&self) {
        self.0.is_interrupted.set(self.0.playing.get());
        self.pause();
    }

    /// Continues playback if it was interrupted.
    pub fn resume(&self) {
        if self.0.is_interrupted.take() {
            self.play();
        }
    }

    /// Toggles playback.
    ///
    /// If the scenario is waiting for the user to perform an action, resuming lets the scenario
    /// perform it instead.
    pub fn toggle(&self) {
        if self.is_challenge() {
            return self.run_to_next_change();
        }
        if !self.0.playing.get()
            && !self.is_at_end()
            && !self.is_within_step()
            && self.with(|run, _| self.0.prompts.pauses_for_invitation(run.world()))
        {
            return self.skip_prompt();
        }
        self.set_playing(!self.0.playing.get());
    }

    /// Sets a fixed speed in simulated seconds per real second, clamped to the supported range.
    pub fn set_speed(&self, speed: f64) {
        self.set_playback_rate(
            raftworks_view::timeline::playback_rate::PlaybackRate::Fixed(
                playback_rate::clamp_speed(speed),
            ),
        );
    }

    /// Pauses and steps forward by one event.
    pub fn step_forward(&self) {
        self.0.playing.set(false);
        if self.0.run.borrow_mut().step_forward().is_none() {
            self.retry_if_waiting(Player::step_forward);
        }
        self.restart_reading_time();
        self.sync_playhead();
    }

    /// Pauses and steps back by one event.
    pub fn step_back(&self) {
        self.0.playing.set(false);
        let moment = self.0.run.borrow().moment();
        self.seek(moment.saturating_sub(1));
    }

    /// Seeks to the state after `moment` events.
    pub fn seek(&self, moment: u64) {
        self.0.run.borrow_mut().seek(moment.min(MAX_EVENTS));
        if self.0.run.borrow().moment() < moment {
            self.retry_if_waiting(move |player| player.seek(moment));
        }
        self.restart_reading_time();
        self.sync_playhead();
    }

    /// Pauses playback and seeks to the state right after the event with this number.
    pub fn pause_after_event(&self, event: u64) {
        self.pause();
        self.seek(event + 1);
    }

    /// Seeks to a simulated time, clamped to the clip, applying all events up to that time.
    pub fn seek_time(&self, time_us: u64) {
        let clip = self.clip();
        if clip.start_us > 0 && time_us <= clip.start_us {
            return self.seek_start();
        }
        let time_us = time_us.min(clip.end_us.unwrap_or(u64::MAX));
        self.0.run.borrow_mut().seek_time(Time(time_us));
        self.restart_reading_time();
        let awaited = self.with(|run, _| run.next_time().filter(|next| next.0 <= time_us));
        if awaited.is_some() {
            self.retry_if_waiting(move |player| player.seek_time(time_us));
        }
        self.0
            .time_us
            .set(awaited.map_or(time_us, |next| next.0) as f64);
        self.mark_changed();
    }

    /// Seeks towards a simulated time within one frame's time budget.
    ///
    /// Dragging past the simulated part of the run extends it gradually instead of blocking the
    /// page.
    pub fn scrub_to(&self, time_us: u64) {
        let mut run = self.0.run.borrow_mut();
        if time_us <= run.frontier_time().0 {
            drop(run);
            return self.seek_time(time_us);
        }
        let (frontier, started) = (run.frontier(), platform::now_ms());
        run.seek(frontier);
        while run.next_time().is_some_and(|next| next.0 <= time_us)
            && platform::now_ms() - started < SCRUB_BUDGET_MS
            && run.step_forward().is_some()
        {}
        let has_arrived = run.next_time().is_none_or(|next| next.0 > time_us);
        let reached = run.world().now().0;
        drop(run);
        if !has_arrived {
            self.retry_if_waiting(move |player| player.scrub_to(time_us));
        }
        self.0
            .time_us
            .set(if has_arrived { time_us } else { reached } as f64);
        self.clamp_to_clip();
        self.restart_reading_time();
        self.mark_changed();
    }

    /// Seeks to the start of the run.
    pub fn seek_first(&self) {
        self.seek(0);
    }

    /// Seeks to just after the last simulated event.
    pub fn seek_latest(&self) {
        let frontier = self.0.run.borrow().frontier();
        self.seek(frontier);
    }

    /// Moves the playhead to the run's current time.
    pub(super) fn sync_playhead(&self) {
        let now = self.0.run.borrow().world().now();
        self.0.time_us.set(now.0 as f64);
        self.clamp_to_clip();
        self.mark_changed();
    }
}
