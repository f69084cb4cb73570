//! Keeps Explore's run in session storage, so that it survives a reload or a visit to another page
//! of the site.
//!
//! A long run takes seconds to replay. So it is only loaded when the playground starts, and is
//! replayed when the user enters Explore. A run that opens in Explore before then replaces it like
//! any other, and Undo leads back to it.

use raftworks_view::app::share_link;

use super::{Origin, Player, Position};
use crate::platform::{self, BRANCHES_KEY, EXPLORE_KEY, REDO_KEY};

impl Player {
    /// Saves Explore's run, its branches, its redo stack and the runs that it has replaced.
    pub fn save_session(&self) {
        self.in_explore(|explore| {
            // The user has not entered Explore on this page, so the storage is still up to date.
            if explore.origin == Origin::Unused || explore.unplayed_link.is_some() {
                return;
            }

            let play = if explore.playhead().playing {
                "play=1&"
            } else {
                ""
            };
            let mut runs: Vec<String> = explore.earlier_fragments().collect();
            runs.push([play, &explore.fragment()].concat());
            platform::store_for_session(EXPLORE_KEY, Some(&runs.join("\n")));
            platform::store_for_session(BRANCHES_KEY, explore.save_branches().as_deref());
            platform::store_for_session(REDO_KEY, explore.save_redo_stack().as_deref());
        });
    }

    /// Loads the saved runs into Explore, without simulating any of them.
    pub fn load_session(&self) {
        for fragment in saved_runs().lines() {
            self.in_explore(|explore| explore.open_unplayed(fragment));
        }

        // These belong to the last run, which a link may replace before the user has seen it.
        if let Some(branches) = platform::load_for_session(BRANCHES_KEY) {
            self.in_explore(|explore| explore.restore_branches(&branches));
        }
        if let Some(redo_stack) = platform::load_for_session(REDO_KEY) {
            self.in_explore(|explore| explore.restore_redo_stack(&redo_stack));
        }
    }

    /// Replays the current run to where the user left it, if [`Player::load_session`] loaded it.
    pub fn resume_session(&self) {
        let Some(link) = self.update(|playback| playback.unplayed_link.take()) else {
            return;
        };
        let was_playing = saved_runs()
            .lines()
            .last()
            .is_some_and(share_link::requests_autoplay);

        self.replay_to(
            Position::after(link.moment),
            Box::new(move |player| {
                player.update(|playback| playback.arrive_at(&link));
                if was_playing {
                    player.autoplay();
                }
            }),
        );
    }
}

/// Returns the fragments of the saved runs, one per line. The current run is the last.
fn saved_runs() -> String {
    platform::load_for_session(EXPLORE_KEY).unwrap_or_default()
}
