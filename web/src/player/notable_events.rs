//! Moves playback to a notable event, skipping routine ones such as heartbeats. Notable events are
//! elections, leader changes, commits, actions such as crashing a server, safety violations and
//! narration captions.

use raftworks_scenario::{EventFlags, EventSummary};
use raftworks_sim::Time;
use raftworks_view::t;

use super::Player;

/// Maximum simulated time to search beyond the playhead or the scenario's end, whichever is later.
/// A healthy cluster can go hours without a notable event.
const MAX_LOOKAHEAD_US: u64 = 5_000_000;

/// Returns whether an event is worth stopping at. Client responses are too frequent to count.
fn is_notable(summary: &EventSummary) -> bool {
    let elections = EventFlags::ELECTION | EventFlags::LEADER | EventFlags::STEP_DOWN;
    summary.flags.intersects(
        elections
            | EventFlags::COMMIT
            | EventFlags::ACTION
            | EventFlags::VIOLATION
            | EventFlags::CAPTION,
    )
}

/// Seeking to notable events.
impl Player {
    /// Pauses and seeks to just after the next notable event. Shows a notice if there is none
    /// within the lookahead limit.
    pub fn next_notable(&self) {
        self.0.playing.set(false);
        let mut waits_at = None;
        let found = self.with(|run, playhead| {
            let mut ahead = run
                .event_index()?
                .summaries()
                .iter_from(run.moment() as usize);
            let known = ahead
                .position(is_notable)
                .map(|offset| run.moment() + offset as u64);
            known.or_else(|| {
                let from = run.scenario().until.0.max(playhead.time_us);
                let last = Time(from + MAX_LOOKAHEAD_US);
                // Search on a fork, so that an unsuccessful search does not lengthen the run.
                let mut ahead = run.fork();
                ahead.seek(run.frontier());
                while ahead.next_time().is_some_and(|time| time <= last) {
                    waits_at = ahead.is_waiting().then(|| ahead.moment());
                    let number = ahead.step_forward()?.number;
                    let summary = ahead.event_index()?.summaries().last();
                    if summary.is_some_and(is_notable) {
                        return Some(number);
                    }
                }
                None
            })
        });
        if let Some((live, moment)) = self.live().zip(waits_at) {
            self.mark_changed();
            return live.retry_after(moment, Box::new(Player::next_notable));
        }
        match found {
            Some(number) => self.seek(number + 1),
            None if self.is_read_only() => self.seek_latest(),
            None => self.notify(t!("player-nothing-ahead").to_owned()),
        }
    }

    /// Pauses and seeks to just after the previous notable event, or to the start if there is none.
    pub fn previous_notable(&self) {
        self.0.playing.set(false);
        let found = self.with(|run, _| {
            let last = run.moment().checked_sub(1)?;
            let summaries = run.event_index()?.summaries();
            (0..last).rfind(|&number| summaries.get(number as usize).is_some_and(is_notable))
        });
        self.seek(found.map_or(0, |number| number + 1));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seeks_to_notable_events_in_both_directions() {
        let text = "servers 3\nclient pause 20ms\nat 600ms crash leader\nat 700ms say \"Now.\"\n";
        let player = Player::new();
        player.open_text(text).unwrap();
        player.next_notable();
        let first = player.with(|run, _| run.moment());
        assert!(first > 0);
        player.next_notable();
        assert!(player.with(|run, _| run.moment()) > first);
        player.previous_notable();
        assert_eq!(player.with(|run, _| run.moment()), first);
        player.previous_notable();
        assert_eq!(player.with(|run, _| run.moment()), 0);
    }

    #[test]
    fn run_is_unchanged_if_no_notable_event_follows() {
        let player = Player::new();
        player.open_text("servers 3\nuntil 1s\n").unwrap();
        player.seek_time(1_000_000);
        let before = player.with(|run, _| (run.moment(), run.frontier()));
        player.next_notable();
        assert_eq!(player.with(|run, _| (run.moment(), run.frontier())), before);
        assert!(player.notice().is_some());
    }
}
