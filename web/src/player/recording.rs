//! Plays a recording: a finished run of another implementation, which cannot be changed.
//!
//! The recording has a run of its own, so Explore's run, branches and undo history stay as they
//! are.

use std::rc::Rc;

use raftworks_view::app::state::Tab;
use raftworks_view::recording::RecordedRun;

use super::tabs::Cover;
use super::{Playback, Player};

impl Player {
    /// Returns the recording that the current tab shows, if any.
    pub fn recording(&self) -> Option<Rc<RecordedRun>> {
        if self.tab() != Tab::Explore {
            return None;
        }
        let tabs = self.0.tabs.borrow();
        Some(Rc::clone(&tabs.recording.as_ref()?.source))
    }

    /// Returns whether the current tab shows a recording.
    pub fn shows_recording(&self) -> bool {
        self.recording().is_some()
    }

    /// Shows a recording in Explore, paused at its failure.
    pub fn open_recording(&self, recorded: RecordedRun) {
        // A recording that replaces another one returns to the same tab when it is closed.
        let origin = if self.shows_recording() {
            self.close_recording()
        } else {
            self.tab()
        };

        let mut playback = Box::<Playback>::default();
        playback.load_finished(recorded.run.fork(), recorded.run.frontier_time().0);
        playback.pause_at(recorded.opening_moment());

        // Switching tabs resets `before_recording`, so it has to come first.
        self.switch_tab(Tab::Explore);
        self.switch_playback(|tabs| {
            tabs.before_recording = origin;
            tabs.recording = Some(Cover {
                source: Rc::new(recorded),
                playback,
            });
        });
    }

    /// Closes the recording that the current tab shows, if any. Returns the tab that it was opened
    /// from.
    pub fn close_recording(&self) -> Tab {
        if self.shows_recording() {
            self.switch_playback(|tabs| tabs.recording = None);
        }
        self.0.tabs.borrow().before_recording
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_scenario::recording::Recording;
    use raftworks_view::timeline::Speed;

    use super::*;
    use crate::player::playback::branches::tests::{digest, link, player};

    fn example() -> RecordedRun {
        let text = include_str!("../../../docs/recordings/noraft-0.4.0.raftrec");
        RecordedRun::play(&Recording::parse(text).unwrap()).unwrap()
    }

    #[test]
    fn closing_a_recording_returns_to_the_users_run() {
        let player = player();
        player.act(parse_action("crash 1").unwrap());
        let before = (
            link(&player),
            player.playhead(),
            player.read(Playback::undo_step),
        );
        player.switch_tab(Tab::Learn);
        player.open_recording(example());
        assert_eq!(player.tab(), Tab::Explore);
        assert!(player.with(|run, at| !run.world().violations().is_empty() && !at.playing));
        assert_eq!(
            player.in_tab(Tab::Explore, |explore| explore.fragment()),
            Some(before.0.clone())
        );

        let recorded = digest(&player);
        player.act(parse_action("crash 2").unwrap());
        player.update(Playback::undo);
        assert_eq!(digest(&player), recorded);

        assert_eq!(player.close_recording(), Tab::Learn);
        assert_eq!(
            (
                link(&player),
                player.playhead(),
                player.read(Playback::undo_step)
            ),
            before
        );
    }

    #[test]
    fn a_run_in_build_is_read_only_and_leaves_the_recording_open() {
        let player = player();
        player.open_recording(example());
        let recorded = (digest(&player), player.playhead());

        player.switch_tab(Tab::Build);
        player.update(|playback| playback.load_finished(example().run, 500_000));
        player.seek(10);
        player.act(parse_action("crash 2").unwrap());
        assert!(player.with(|run, _| run.moment() == 10 && run.actions().is_empty()));

        player.switch_tab(Tab::Explore);
        assert!(player.shows_recording());
        assert_eq!((digest(&player), player.playhead()), recorded);
    }

    #[test]
    fn opening_a_scenario_closes_the_recording_and_can_be_undone() {
        let player = player();
        let own = digest(&player);
        player.open_recording(example());
        player.open_text("servers 7").unwrap();
        assert!(!player.shows_recording());
        player.update(Playback::undo);
        assert_eq!(digest(&player), own);
    }

    #[test]
    fn playing_starts_over_and_stops_at_the_end() {
        let player = Player::new();
        player.open_recording(example());
        let end = digest(&player);
        player.update(|playback| playback.speed = Speed::fixed(100.0));
        player.play();
        assert_eq!(player.with(|run, _| run.moment()), 0);
        player.advance(5_000.0);
        assert!(player.read(Playback::has_ended));
        assert_eq!(digest(&player), end);
    }
}
