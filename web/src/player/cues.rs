//! Sentences that a room says itself, and that are no events of the run: time waits for them as
//! it does for those of a scenario.

use super::Player;

/// When each begins, in virtual microseconds, and how long it takes to read, in milliseconds.
#[derive(Default)]
pub(super) struct Cues {
    all: Vec<(u64, f64)>,
    /// Which one stands, and for how long it has.
    standing: (u64, f64),
}

impl Cues {
    pub(super) fn after(&self, now_us: u64) -> Option<u64> {
        self.all.iter().map(|it| it.0).find(|at| *at > now_us)
    }

    pub(super) fn before(&self, now_us: u64) -> Option<u64> {
        self.all.iter().map(|it| it.0).rfind(|at| *at < now_us)
    }

    /// Time passes on the reader's clock. Says up to where that of the run may.
    pub(super) fn spend(&mut self, now_us: u64, wall_ms: f64) -> Option<u64> {
        let &(since, needs_ms) = self.all.iter().rfind(|it| it.0 <= now_us)?;
        if self.standing.0 != since {
            self.standing = (since, 0.0);
        }
        self.standing.1 += wall_ms;
        Some(self.after(now_us)? - u64::from(self.standing.1 < needs_ms))
    }
}

impl Player {
    /// From now on, these are the room's own sentences, in order.
    pub fn set_cues(&self, all: Vec<(u64, f64)>) {
        self.0.cues.borrow_mut().all = all;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_waits_for_what_a_room_says() {
        let player = Player::new();
        player.open_text("servers 3").unwrap();
        player.set_cues(vec![(0, 1_000.0), (5_000, 2_000.0), (6_000, 0.0)]);
        player.set_speed(1.0);
        player.play();
        let frames = (1..1_000).find(|frame| {
            player.frame(f64::from(*frame) * 10.0);
            player.head().time_us >= 6_000
        });
        assert_eq!(frames, Some(301));
        player.previous_sentence();
        assert_eq!(player.head().time_us, 5_000);
        player.next_sentence();
        assert_eq!(player.head().time_us, 6_000);
    }
}
