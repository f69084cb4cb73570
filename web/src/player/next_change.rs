//! "Run to next change": plays until a role, a log or a commit index changes, and pauses there. It is
//! the only way in which time passes in a challenge.

use raftworks_sim::Time;
use raftworks_view::timeline::playback_rate::DEFAULT_SPEED;

use super::Player;
use crate::platform;

/// The longest time that playback takes to reach a change, in seconds.
const MAX_DURATION_S: f64 = 1.5;

/// A change that playback is heading for.
#[derive(Clone, Copy)]
pub(super) struct NextChange {
    pub(super) time_us: u64,
    /// Speed in simulated seconds per real second.
    pub(super) speed: f64,
}

impl Player {
    /// Plays up to the next change. If playback is already heading for one, skips to it.
    pub fn run_to_next_change(&self) {
        let now_us = self.playhead().time_us;
        let pending = self.pending_change().map(|change| change.time_us);
        let time_us =
            pending.unwrap_or_else(|| self.with(|run, _| run.next_change(Time(now_us)).0));
        if pending.is_some() || platform::prefers_reduced_motion() {
            return self.arrive_at_change(time_us);
        }
        let length_s = time_us.saturating_sub(now_us) as f64 / 1e6;
        let speed = (length_s / MAX_DURATION_S).max(DEFAULT_SPEED);
        self.0.next_change.set(Some(NextChange { time_us, speed }));
        self.0.playing.set(true);
        self.0.last_frame_ms.set(None);
        self.mark_changed();
    }

    /// Returns the change that playback is heading for.
    pub(super) fn pending_change(&self) -> Option<NextChange> {
        self.0.next_change.get().filter(|_| self.0.playing.get())
    }

    /// Pauses if playback has reached the change that it was heading for.
    pub(super) fn pause_at_change(&self) {
        // The playhead's time is rounded down.
        if let Some(change) = self.pending_change()
            && self.playhead().time_us + 1 >= change.time_us
        {
            self.arrive_at_change(change.time_us);
        }
    }

    fn arrive_at_change(&self, time_us: u64) {
        self.pause();
        self.seek_time(time_us);
    }

    /// Returns whether the current run is a challenge.
    pub fn is_challenge(&self) -> bool {
        self.with(|run, _| run.scenario().is_challenge())
    }

    /// In a challenge, pauses and moves the playhead past the steps that prepare the cluster.
    pub(super) fn enter_challenge(&self) {
        if !self.is_challenge() {
            return;
        }
        self.pause();
        self.0.run.borrow_mut().seek_challenge_start();
        let now_us = self.with(|run, _| run.world().now().0) as f64;
        self.0.time_us.set(self.0.time_us.get().max(now_us));
    }
}
