//! Holds playback back until the user has had time to read the current *cue*. A cue is a caption
//! that comes from a page of the playground, such as the CRDT lab, rather than from a scenario
//! file.

use super::Player;

/// Cues as pairs of simulated start time in microseconds and reading time in milliseconds.
#[derive(Default)]
pub(super) struct Cues {
    all: Vec<(u64, f64)>,
    /// Start time of the current cue, and the milliseconds for which it has been displayed.
    current: (u64, f64),
}

impl Cues {
    pub(super) fn after(&self, now_us: u64) -> Option<u64> {
        self.all.iter().map(|cue| cue.0).find(|at| *at > now_us)
    }

    pub(super) fn before(&self, now_us: u64) -> Option<u64> {
        self.all.iter().map(|cue| cue.0).rfind(|at| *at < now_us)
    }

    /// Adds `wall_ms` to the current cue's display time. Returns the simulated time that playback
    /// must not pass, if any.
    pub(super) fn tick(&mut self, now_us: u64, wall_ms: f64) -> Option<u64> {
        let &(since, reading_ms) = self.all.iter().rfind(|cue| cue.0 <= now_us)?;
        if self.current.0 != since {
            self.current = (since, 0.0);
        }
        self.current.1 += wall_ms;
        Some(self.after(now_us)? - u64::from(self.current.1 < reading_ms))
    }
}

impl Player {
    /// Replaces the cues, given as `(start_us, reading_ms)` pairs sorted by start time.
    pub fn set_cues(&self, all: Vec<(u64, f64)>) {
        self.0.cues.borrow_mut().all = all;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn playback_waits_for_cues_to_be_read() {
        let player = Player::new();
        player.open_text("servers 3").unwrap();
        player.set_cues(vec![(0, 1_000.0), (5_000, 2_000.0), (6_000, 0.0)]);
        player.set_speed(1.0);
        player.play();
        let frames = (1..1_000).find(|frame| {
            player.frame(f64::from(*frame) * 10.0);
            player.playhead().time_us >= 6_000
        });
        assert_eq!(frames, Some(301));
        player.previous_caption();
        assert_eq!(player.playhead().time_us, 5_000);
        player.next_caption();
        assert_eq!(player.playhead().time_us, 6_000);
    }
}
