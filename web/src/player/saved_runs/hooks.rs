//! The calls that the main module makes, which do nothing until the player keeps its runs.

use super::session::SESSION_KEY;
use super::store::RUN_PREFIX;
use super::{Alert, Entry};
use crate::platform::{self, BrowserStorage, Storage as _};
use crate::player::{Change, Player};

/// Time between a change and its save, in milliseconds.
const SAVE_DELAY_MS: u32 = 400;

/// The entry points of the code that is downloaded on first use.
#[derive(Clone, Copy)]
pub(in crate::player) struct Hooks {
    pub(super) save: fn(&Player),
    pub(super) revisit: fn(&Player, &str, &str) -> bool,
}

impl Player {
    /// Returns whether this page continues earlier work, which must be loaded before its URL is
    /// opened.
    pub fn has_earlier_page() -> bool {
        BrowserStorage::Session.get(SESSION_KEY).is_some() || !platform::history_state().is_empty()
    }

    /// Returns whether local storage has any saved run.
    pub fn has_saved_runs() -> bool {
        let keys = BrowserStorage::Local.keys();
        keys.iter().any(|key| key.starts_with(RUN_PREFIX))
    }

    /// Returns whether there is an [alert](Player::alert).
    pub fn has_alert(&self) -> bool {
        let keeper = self.0.keeper.borrow();
        keeper
            .as_ref()
            .is_some_and(|keeper| keeper.saver.alerts.shown().is_some())
    }

    /// Returns whether any run waits for room.
    pub fn has_unsaved_runs(&self) -> bool {
        let keeper = self.0.keeper.borrow();
        let mut alerts = keeper.iter().flat_map(|keeper| &keeper.saver.alerts.0);
        alerts.any(Alert::waits_for_room)
    }

    /// Brings the list of saved runs up to date, for a view that has just been opened. A save does
    /// not notify the views by itself, so that a paused page stays idle.
    pub fn refresh_saved_runs(&self) {
        if let Some(keeper) = self.0.keeper.borrow_mut().as_mut() {
            keeper.saver.store.forget_list();
        }
        if let Some(hooks) = self.0.hooks.get() {
            (hooks.save)(self);
            self.mark_changed(Change::Command);
        }
    }

    /// Returns the state for the browser's history entry, which is empty unless Explore shows its
    /// own run.
    pub fn history_state(&self) -> String {
        if !self.0.tabs.borrow().shows_explore() {
            return String::new();
        }
        self.read(|playback| {
            let Entry { id, key, .. } = playback.entry;
            format!("{id} {key} {}", playback.redo_digest())
        })
    }

    /// Follows the browser to a history entry with this `state` and `fragment`. Returns `false` if
    /// the entry names none of the user's runs, so that the fragment is just a link.
    pub fn revisit(&self, state: &str, fragment: &str) -> bool {
        let hooks = self.0.hooks.get();
        hooks.is_some_and(|hooks| (hooks.revisit)(self, state, fragment))
    }

    /// Makes the run that a link has just opened the one that the history's `state` names, so that
    /// its other entries lead to it too.
    pub fn adopt_history_state(&self, state: &str) {
        if let Some([id, ..]) = parse_state(state) {
            self.update(|playback| playback.entry.id = id);
        }
    }

    /// Has the player saved soon.
    pub(in crate::player) fn schedule_save(&self) {
        // Native tests have no timers.
        if self.0.hooks.get().is_none()
            || self.0.save_timer.is_pending()
            || platform::window().is_none()
        {
            return;
        }

        let save = self.weak_callback(|player, ()| {
            // The state that crashed the page must not replace the last good one.
            if let Some(hooks) = player.0.hooks.get()
                && !platform::has_crashed()
            {
                (hooks.save)(player);
            }
        });
        self.0.save_timer.schedule(SAVE_DELAY_MS, move || save(()));
    }
}

/// Returns the run's ID, its key and the digest of its redo stack.
pub(super) fn parse_state(state: &str) -> Option<[u64; 3]> {
    let mut numbers = state.split(' ').map(|number| number.parse().ok());
    Some([numbers.next()??, numbers.next()??, numbers.next()??])
}
