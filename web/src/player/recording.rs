//! Plays a recording: a finished run of another implementation, which cannot be changed.
//!
//! The recording has a run of its own, so Explore's run, branches and undo history stay as they are.

use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_view::app::branches::SavedRun;
use raftworks_view::app::share_link::{EmbedSettings, ScenarioSource};
use raftworks_view::app::state::Tab;
use raftworks_view::recording::RecordedRun;
use raftworks_view::timeline::Clip;
use raftworks_view::timeline::playback_rate::DEFAULT_SPEED;

use super::Player;

/// The length of the timeline of a recording whose events all happen at once.
const MIN_LENGTH_US: u64 = 1_000;
/// The wall-clock time in which a long recording plays, until the user chooses a speed.
const MAX_PLAYBACK_US: f64 = 120e6;

impl Player {
    /// Returns the recording that the current tab shows, if any.
    pub fn recording(&self) -> Option<Rc<RecordedRun>> {
        let recording = self.0.tabs.recording.borrow().clone();
        recording.filter(|_| self.shows_recording())
    }

    /// Returns whether the current tab shows a recording.
    pub fn shows_recording(&self) -> bool {
        self.0.tabs.shows_recording()
    }

    /// Returns whether the current run is finished and takes no actions: a recording, or a test run
    /// in Build.
    pub fn is_read_only(&self) -> bool {
        self.shows_recording() || self.tab() == Tab::Build
    }

    /// Shows a recording in Explore, paused at its failure.
    pub fn open_recording(&self, recorded: RecordedRun) {
        let (tabs, moment) = (&self.0.tabs, recorded.opening_moment());
        let origin = if self.shows_recording() {
            tabs.before_recording.get()
        } else {
            self.tab()
        };
        self.cancel_replay();
        self.resume();
        self.switch_tab(Tab::Explore);
        tabs.before_recording.set(origin);
        let run = recorded.run.fork();
        let end_us = run.frontier_time().0;
        tabs.recording.replace(Some(Rc::new(recorded)));
        self.load_finished(run, end_us);
        self.seek(moment);
    }

    /// Replaces the current tab's run with one that ends at `end_us`, and pauses.
    pub fn load_finished(&self, run: Run, end_us: u64) {
        let end_us = end_us.max(MIN_LENGTH_US);
        self.pause();
        self.load(SavedRun::new(run, ScenarioSource::Text(String::new())));
        self.limit_to(Clip {
            end_us: Some(end_us),
            ..Clip::default()
        });
        self.set_speed(DEFAULT_SPEED.max(end_us as f64 / MAX_PLAYBACK_US));
    }

    /// Closes the recording that the current tab shows, if any. Returns the tab that it was opened
    /// from.
    pub fn close_recording(&self) -> Tab {
        if self.shows_recording() {
            self.0.tabs.recording.take();
            self.0.last_frame_ms.set(None);
            self.next_generation();
            self.mark_changed();
        }
        self.0.tabs.before_recording.get()
    }

    /// Limits the recording to the range that an embed names.
    pub(super) fn clip_recording(&self, embed: &EmbedSettings) {
        let length_us = self.clip().end_us.unwrap_or(MIN_LENGTH_US);
        let end_us = embed.end.map_or(length_us, |end| end.0.min(length_us));
        self.limit_to(Clip {
            start_us: embed.start.0.min(end_us.saturating_sub(1)),
            end_us: Some(end_us),
            looping: embed.looping,
        });
        self.clamp_to_clip();
    }

    /// Shows a progress message that the user can cancel, and cancels any earlier one. Returns the
    /// ID for [`Player::continue_loading`].
    pub fn begin_loading(&self) -> u64 {
        self.cancel_replay();
        let id = self.0.next_id.replace(self.0.next_id.get() + 1);
        self.0.loading.set(Some((id, 0)));
        self.mark_changed();
        id
    }

    /// Updates the progress. Returns `false` if the loading with this ID has been cancelled.
    pub fn continue_loading(&self, id: u64, percent: u64) -> bool {
        let is_current = self.0.loading.get().is_some_and(|(own, _)| own == id);
        if is_current {
            self.0.loading.set(Some((id, percent.min(99))));
            self.mark_changed();
        }
        is_current
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_scenario::recording::Recording;

    use super::*;
    use crate::player::branches::tests::{digest, link, player};

    fn example() -> RecordedRun {
        let text = include_str!("../../../docs/recordings/noraft-0.4.0.raftrec");
        RecordedRun::play(&Recording::parse(text).unwrap()).unwrap()
    }

    #[test]
    fn closing_a_recording_returns_to_the_users_run() {
        let player = player();
        player.act(parse_action("crash 1").unwrap());
        let before = (link(&player), player.playhead(), player.undo_step());
        player.switch_tab(Tab::Learn);
        player.open_recording(example());
        assert_eq!(player.tab(), Tab::Explore);
        assert!(player.with(|run, at| !run.world().violations().is_empty() && !at.playing));
        assert_eq!(player.in_explore(link), before.0);

        let recorded = digest(&player);
        player.act(parse_action("crash 2").unwrap());
        player.undo();
        assert_eq!(digest(&player), recorded);

        assert_eq!(player.close_recording(), Tab::Learn);
        assert_eq!(
            (link(&player), player.playhead(), player.undo_step()),
            before
        );
    }

    #[test]
    fn a_run_in_build_is_read_only_and_leaves_the_recording_open() {
        let player = player();
        player.open_recording(example());
        let recorded = (digest(&player), player.playhead());
        player.switch_tab(Tab::Build);
        player.load_finished(example().run, 500_000);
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
        player.undo();
        assert_eq!(digest(&player), own);
    }

    #[test]
    fn playing_starts_over_and_stops_at_the_end() {
        let player = Player::new();
        player.open_recording(example());
        let end = digest(&player);
        player.set_speed(100.0);
        player.play();
        assert_eq!(player.with(|run, _| run.moment()), 0);
        for frame in 1..100 {
            player.frame(f64::from(frame) * 10.0);
        }
        assert!(player.has_ended());
        assert_eq!(digest(&player), end);
    }
}
