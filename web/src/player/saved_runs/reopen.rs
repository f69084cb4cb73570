//! Returns to a run that the user has worked on: from the list, or through the browser's history.
//!
//! A URL cannot tell the user's own run from someone else's link to a like one. So each entry of
//! the browser's history also has a *state*, `ID KEY REDO`. It names the run that the entry belongs
//! to, and what Redo could bring back there.

use raftworks_view::app::document::Motion;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::share_link;
use raftworks_view::app::state::Tab;

use super::hooks::parse_state;
use super::{Entry, Keeper, Loss, OpenRun};
use crate::platform;
use crate::player::Player;

impl Player {
    /// Opens a saved run in Explore, where the user left it.
    pub fn open_saved_run(&self, key: u64) {
        self.save();
        self.show_tab(Tab::Explore);
        if self.open_run_key() == Some(key) {
            return self.resume_replay();
        }

        // This tab's own copy saves the replay, unless another tab has changed the run since.
        let saved = self
            .with_keeper(|keeper| keeper.saver.store.get(key))
            .flatten();
        let revision = saved.and_then(|saved| saved.header.revision);
        let is_saved = |entry: &Entry| entry.saved_key() == Some(key) && entry.revision == revision;
        let own = self.update(|playback| playback.replaced.take(&is_saved));
        if let Some(run) = own.or_else(|| self.read_saved_run(key)) {
            self.open_own_run(run);
        }
        self.resume_replay();
    }

    /// Implements [`Player::revisit`].
    pub(super) fn revisit_run(&self, state: &str, fragment: &str) -> bool {
        // The URL lags behind the run, so after a reload the session knows better.
        let previous_address = self.with_keeper(|keeper| keeper.previous_address.take());
        let is_reload = previous_address.flatten() == Some([state, fragment].join(" "));
        let tab = match parse_state(state) {
            Some(_) => Some(Tab::Explore),
            None => share_link::tab(fragment, &[]).filter(|&tab| tab == Tab::BreakIt),
        };
        if let Some(tab) = tab
            && is_reload
            && self.in_tab(tab, |playback| playback.is_restoring())
        {
            self.show_tab(tab);
            return true;
        }

        let Some([id, key, redo_digest]) = parse_state(state) else {
            return false;
        };
        if !self.return_to_run(id, key) {
            return false;
        }
        // A run that is too long for a link has none in its URL.
        if let Ok(link) = share_link::decode(fragment)
            && self.read(|playback| playback.has_cluster_of(&link))
        {
            self.update(|playback| playback.revisit(&link, redo_digest));
        }
        true
    }

    /// Makes the run with this `id` current, or else the saved run with this `key`.
    fn return_to_run(&self, id: u64, key: u64) -> bool {
        self.save();
        self.show_tab(Tab::Explore);

        // The versions of a run that was edited in place differ only in their IDs.
        let has_id = self.0.tabs.borrow().holds(&|entry| entry.id == id);
        let is_named = |entry: &Entry| {
            if has_id {
                entry.id == id
            } else {
                entry.saved_key() == Some(key)
            }
        };
        if self.read(|playback| is_named(&playback.entry)) {
            return true;
        }

        let own = self.update(|playback| playback.replaced.take(&is_named));
        let Some(mut run) = own.or_else(|| self.read_saved_run(key)) else {
            return false;
        };
        run.entry.id = id;
        self.open_own_run(run)
    }

    /// Reads a saved run, or tells the user that it is damaged.
    fn read_saved_run(&self, key: u64) -> Option<OpenRun> {
        let run = self.with_keeper(|Keeper { saver, .. }| {
            let saved = saver.store.get(key)?;
            let Some(document) = saved.document().filter(|document| document.run().is_some())
            else {
                saver.alerts.raise(Loss::Damaged, saved);
                return None;
            };

            // A run of an earlier format gets another revision, although the user has not changed it.
            let mut run = OpenRun::new(document, Entry::saved(key, saved.header.revision));
            if saved.header.is_readable() {
                saver.save_playhead(&mut run, &saved);
            }
            Some(run)
        });
        run.flatten()
    }

    /// Replaces Explore's run with `run`, which is paused until the user acts or presses Play.
    fn open_own_run(&self, mut run: OpenRun) -> bool {
        run.document.bookmark.motion = Motion::Idle;
        let step = Some(HistoryStep::Open);
        self.update(|playback| playback.replace_with_document(run.document, run.entry, step))
    }
}

/// Returns the state and the fragment of the browser's current history entry.
pub(super) fn address() -> String {
    [platform::history_state(), platform::fragment()].join(" ")
}
