//! Seeks to notable events: elections, leader changes, commits, actions, violations and captions.

use raftworks_sim::{Brief, Marks, Time};

use super::Player;
use raftworks_view::t;

/// Maximum simulated time to search beyond the playhead or the scenario's end, whichever is later.
/// A healthy cluster can go hours without a notable event.
const MOST_AHEAD_US: u64 = 5_000_000;

/// Returns whether an event is worth stopping at. Client responses are too frequent to count.
fn is_interesting(brief: &Brief) -> bool {
    let elections = Marks::ELECTION | Marks::LEADER | Marks::STEP_DOWN;
    brief
        .marks
        .has(elections | Marks::COMMIT | Marks::ACTION | Marks::VIOLATION | Marks::SAID)
}

/// Seeking to notable events.
impl Player {
    /// Pauses and seeks to just after the next notable event. Shows a notice if there is none
    /// within the lookahead limit.
    pub fn next_interesting(&self) {
        self.0.playing.set(false);
        let found = self.with(|run, head| {
            let mut ahead = run.outline()?.briefs().iter_from(run.moment() as usize);
            let known = ahead
                .position(is_interesting)
                .map(|place| run.moment() + place as u64);
            known.or_else(|| {
                let from = run.scenario().until.0.max(head.time_us);
                let last = Time(from + MOST_AHEAD_US);
                // Search on a fork, so that an unsuccessful search does not lengthen the run.
                let mut ahead = run.fork();
                ahead.seek(run.frontier());
                while ahead.next_time().is_some_and(|time| time <= last) {
                    let number = ahead.step_forward()?.number;
                    let brief = ahead.outline()?.briefs().last();
                    if brief.is_some_and(is_interesting) {
                        return Some(number);
                    }
                }
                None
            })
        });
        match found {
            Some(number) => self.seek(number + 1),
            None => self.notify(|| t!("player-nothing-ahead").to_owned()),
        }
    }

    /// Pauses and seeks to just after the previous notable event, or to the start if there is none.
    pub fn previous_interesting(&self) {
        self.0.playing.set(false);
        let found = self.with(|run, _| {
            let last = run.moment().checked_sub(1)?;
            let briefs = run.outline()?.briefs();
            (0..last).rfind(|&number| briefs.get(number as usize).is_some_and(is_interesting))
        });
        self.seek(found.map_or(0, |number| number + 1));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interesting_events_are_found_both_ways() {
        let text = "servers 3\nclient pause 20ms\nat 600ms crash leader\nat 700ms say \"Now.\"\n";
        let player = Player::new();
        player.open_text(text).unwrap();
        player.next_interesting();
        let first = player.with(|run, _| run.moment());
        assert!(first > 0);
        player.next_interesting();
        assert!(player.with(|run, _| run.moment()) > first);
        player.previous_interesting();
        assert_eq!(player.with(|run, _| run.moment()), first);
        player.previous_interesting();
        assert_eq!(player.with(|run, _| run.moment()), 0);
    }

    #[test]
    fn where_nothing_comes_time_stays() {
        let player = Player::new();
        player.open_text("servers 3\nuntil 1s\n").unwrap();
        player.seek_time(1_000_000);
        let before = player.with(|run, _| (run.moment(), run.frontier()));
        player.next_interesting();
        assert_eq!(player.with(|run, _| (run.moment(), run.frontier())), before);
        assert!(player.notice().is_some());
    }
}
