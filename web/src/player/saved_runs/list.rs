//! The user's commands on the list of saved runs, and on the notices about them.

use raftworks_view::app::state::Tab;
use raftworks_view::markup::shorten;

use super::{Alert, Header, Keeper, Loss, NoRoom, RunList, SavedRun};
use crate::player::{Change, Player};

/// Maximum length of the name of a run.
pub const MAX_NAME_CHARS: usize = 100;

impl Player {
    /// Returns the saved runs, the most recently changed first.
    pub fn saved_runs(&self) -> RunList {
        let keeper = self.0.keeper.borrow();
        let list = keeper.as_ref().map(|keeper| keeper.saver.store.list());
        list.cloned().unwrap_or_default()
    }

    /// Returns the key of the saved run that Explore shows, if it shows one.
    pub fn open_run_key(&self) -> Option<u64> {
        let tabs = self.0.tabs.borrow();
        tabs.own(Tab::Explore).entry.saved_key()
    }

    /// Returns the runs of this browser tab that wait for room, whether or not their notice is open.
    pub fn unsaved_runs(&self) -> Vec<Alert> {
        let keeper = self.0.keeper.borrow();
        let alerts = keeper.iter().flat_map(|keeper| &keeper.saver.alerts.0);
        alerts
            .filter(|alert| alert.waits_for_room())
            .cloned()
            .collect()
    }

    /// Deletes a saved run, in a way that the user can take back. Explore's own run stays.
    pub fn delete_saved_run(&self, key: u64) {
        self.save();
        if Some(key) == self.open_run_key() {
            return;
        }

        self.in_tab(Tab::Explore, |explore| {
            while explore.replaced.take(&|entry| entry.key == key).is_some() {}
        });
        self.with_keeper(|Keeper { saver, .. }| {
            if let Some(run) = saver.store.get(key) {
                saver.store.remove(key);
                saver.alerts.raise(Loss::Deleted, run);
            }
        });

        // Other work may have been waiting for the room.
        self.save();
        self.mark_changed(Change::Command);
    }

    /// Changes the name of a saved run in the list. An empty name stands for its scenario's title.
    pub fn rename_saved_run(&self, key: u64, name: &str) -> Result<(), NoRoom> {
        self.save();
        self.mark_changed(Change::Command);
        let result = self.with_keeper(|Keeper { saver, .. }| {
            let Some(run) = saver.store.get(key) else {
                return Ok(());
            };
            let header = Header {
                name: shorten(name.trim(), MAX_NAME_CHARS),
                // An attempt that the user has named is an ordinary run.
                challenge: String::new(),
                ..run.header.clone()
            };
            saver.store.put(&run.with_header(header))
        });
        // The open run remembers its name, in case another browser tab deletes it.
        self.save();
        result.unwrap_or(Ok(()))
    }

    /// Returns the most recent alert that the user has not dismissed.
    pub fn alert(&self) -> Option<Alert> {
        let keeper = self.0.keeper.borrow();
        keeper.as_ref()?.saver.alerts.shown().cloned()
    }

    /// Returns the run of the alert with this key, with all changes so far.
    pub fn alerted_run(&self, key: u64) -> Option<SavedRun> {
        let read = |keeper: &mut Keeper| Some(keeper.saver.alerts.get(key)?.run.clone());
        let before = self.with_keeper(read)?;
        // The save may succeed, and so end the alert.
        self.save();
        self.with_keeper(read)?.or(before)
    }

    /// Dismisses the current alert, and the earlier ones with the same reason.
    pub fn dismiss_alert(&self) {
        self.with_keeper(|keeper| keeper.saver.alerts.dismiss());
    }

    /// Saves the run of the current alert again.
    pub fn keep_alerted_run(&self) {
        let Some(Alert { run, .. }) = self.alert() else {
            return;
        };
        // The user wants this attempt, although a later one may have superseded it.
        let header = Header {
            challenge: String::new(),
            ..run.header.clone()
        };
        let kept = run.with_header(header);
        self.with_keeper(|keeper| keeper.saver.put_back(&kept));
    }
}
