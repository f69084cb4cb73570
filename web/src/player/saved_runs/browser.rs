//! Connects the saved runs to the browser's storages, and to the events that call for a save.

use std::rc::Rc;

use super::session::SESSION_KEY;
use crate::platform::{self, BrowserStorage};
use crate::player::{Change, Player};

impl Player {
    /// Loads this browser tab's runs, and keeps them from now on. Later calls do nothing.
    pub fn keep_runs_in_browser(&self) {
        if self.0.hooks.get().is_some() {
            return;
        }

        let (local, session) = (BrowserStorage::Local, BrowserStorage::Session);
        self.keep_runs(Rc::new(local), Rc::new(session), platform::date_ms);
        self.mark_changed(Change::Command);

        // The listeners last as long as the page.
        let player = self.clone();
        platform::on_storage_full(Rc::new(move |write| player.make_room(write)));
        self.on_event("visibilitychange", Player::on_visibility_change);
        self.on_event("pagehide", Player::on_page_hide);
        self.on_event("pageshow", Player::on_page_show);
        self.on_event("storage", Player::on_other_tab_change);
    }

    fn on_event(&self, name: &'static str, handle: fn(&Player)) {
        let player = self.clone();
        platform::capture_events(name, move |_| {
            if !platform::has_crashed() {
                handle(&player);
            }
        });
    }

    /// A browser that is killed sends no `pagehide`, but a phone hides the page first.
    fn on_visibility_change(&self) {
        self.with_keeper(|keeper| keeper.saver.is_visible = !platform::is_hidden());
        self.refresh_saved_runs();
    }

    pub(super) fn on_page_hide(&self) {
        self.with_keeper(|keeper| keeper.saver.is_visible = false);
        self.save();
        self.with_keeper(|keeper| keeper.mark_open(None));
        self.0.has_left.set(true);
    }

    /// Back can revive a page that is older than what the user has done in this browser tab since.
    fn on_page_show(&self) {
        if self.is_outdated() {
            self.0.keeper.take();
            return platform::reload();
        }
        self.0.has_left.set(false);
        self.on_other_tab_change();
    }

    /// Returns whether the page was left, and another one has written the session since.
    fn is_outdated(&self) -> bool {
        let has_changed =
            self.with_keeper(|keeper| keeper.session.get(SESSION_KEY) != keeper.session_text);
        self.0.has_left.get() && has_changed == Some(true)
    }

    pub(super) fn on_other_tab_change(&self) {
        self.with_keeper(|keeper| keeper.saver.list.take());
        self.schedule_save();
    }
}
