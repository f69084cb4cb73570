//! Connects the saved runs to the browser's storages, and to the events that call for a save.

use std::rc::Rc;

use super::session::SESSION_KEY;
use super::store::parse_key;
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
        // A browser that is killed sends no `pagehide`, but a phone hides the page first.
        self.on_event("visibilitychange", |player, _| player.refresh_saved_runs());
        self.on_event("pagehide", |player, _| player.on_page_hide());
        self.on_event("pageshow", |player, _| player.on_page_show());
        self.on_event("storage", |player, event| {
            let name = js_sys::Reflect::get(event, &"key".into()).unwrap_or_default();
            player.on_other_tab_change(name.as_string().as_deref());
        });
    }

    fn on_event(&self, name: &'static str, handle: fn(&Player, &web_sys::Event)) {
        let player = self.clone();
        platform::capture_events(name, move |event| {
            if !platform::has_crashed() {
                handle(&player, event);
            }
        });
    }

    pub(super) fn on_page_hide(&self) {
        self.save();
        self.0.has_left.set(true);
    }

    /// Back can revive a page that is older than what the user has done in this browser tab since.
    fn on_page_show(&self) {
        if self.is_outdated() {
            self.0.keeper.take();
            return platform::reload();
        }
        self.0.has_left.set(false);
        self.on_other_tab_change(None);
    }

    /// Returns whether the page was left, and another one has written the session since.
    fn is_outdated(&self) -> bool {
        let has_changed =
            self.with_keeper(|keeper| keeper.session.get(SESSION_KEY) != keeper.session_text);
        self.0.has_left.get() && has_changed == Some(true)
    }

    /// Follows a change of the item `name` in local storage, or of any item.
    pub(super) fn on_other_tab_change(&self, name: Option<&str>) {
        let has_changed = self.with_keeper(|keeper| {
            let store = &mut keeper.saver.store;
            let Some(name) = name else {
                store.forget_list();
                return true;
            };
            parse_key(name).is_some_and(|key| store.refresh(key))
        });
        if has_changed == Some(true) {
            self.mark_changed(Change::Command);
        }
        self.schedule_save();
    }
}
