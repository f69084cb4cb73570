//! Keeps what the user makes: across a reload in the browser tab's session, and across a restart
//! as *saved runs*.
//!
//! No command saves anything itself. Shortly after any change of the player, and when the page is
//! hidden, [`Player::save`] writes the [document](raftworks_view::app::document) of every run that
//! differs from its stored copy. An embed never calls [`Player::keep_runs`], and so stores nothing.
//!
//! This code is downloaded on first use. The main module calls it only through [`Hooks`].
//!
//! - `store`: the saved runs in local storage, and their limits.
//! - `saver`: the rules by which one of several browser tabs writes them.
//! - `session`: the runs of this browser tab.
//! - `reopen`: the ways back to a run, from the list or the browser's history.
//! - `draft`: the editor's draft.
//! - `hooks`: the part that is in the main module.
//! - `browser`: the page events that cause a save.

mod browser;
mod draft;
mod hooks;
mod reopen;
mod saver;
mod session;
mod store;
#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests;

use std::rc::Rc;

pub(super) use hooks::Hooks;
use raftworks_view::app::document::Motion;
use raftworks_view::app::state::{HEADER_TABS, Tab};
pub use saver::{Alert, Loss};
pub(super) use saver::{Entry, OpenRun};
use saver::{Place, Saver};
use session::{SESSION_KEY, Session, SessionText};
use store::Store;
pub use store::{MAX_MEGABYTES, MAX_RUNS, SavedRun};

use super::{Change, Origin, Playback, Player};
use crate::platform::{self, Storage};

/// The storages of a player that keeps its runs, and what it last wrote to them.
pub(super) struct Keeper {
    saver: Saver,
    session: Rc<dyn Storage>,
    /// The session as this page last read or wrote it.
    session_text: Option<String>,
    /// The address of the page that wrote the session, until this page has opened its own.
    previous_address: Option<String>,
    /// The key of the saved run that this page has marked as open.
    open_key: Option<u64>,
}

impl Player {
    /// Loads the runs of this browser tab without simulating them, and saves all later changes.
    pub(super) fn keep_runs(
        &self,
        local: Rc<dyn Storage>,
        session: Rc<dyn Storage>,
        now_ms: fn() -> u64,
    ) {
        let session_text = session.get(SESSION_KEY);
        let loaded = Session::read(session_text.as_deref().unwrap_or_default());
        let mut saver = Saver {
            store: Store {
                storage: local,
                now_ms,
            },
            alerts: loaded.alerts,
            is_visible: true,
            list: std::cell::OnceCell::new(),
        };
        draft::import_released_draft(&mut saver);

        for tab in HEADER_TABS {
            self.in_tab(tab, |playback| playback.replaced.unsaved = Some(Vec::new()));
        }

        // Only Explore keeps playing: "Break it" would run past the point that it was heading for.
        if let Some(run) = loaded.break_it {
            self.in_tab(Tab::BreakIt, |playback| resume(playback, run, false));
        }
        if let Some(run) = loaded.explore {
            self.in_tab(Tab::Explore, |playback| {
                resume(playback, run, !platform::prefers_reduced_motion());
                playback.speed = loaded.speed;
                playback.replaced.earlier = loaded.earlier;
                playback.replaced.later = loaded.later;
            });
        }

        self.0.hooks.set(Some(Hooks {
            save: Player::save,
            revisit: Player::revisit_run,
        }));
        self.0.keeper.replace(Some(Keeper {
            saver,
            session,
            session_text,
            previous_address: Some(loaded.address),
            open_key: None,
        }));
    }

    /// Writes every run that has changed, and the session.
    pub fn save(&self) {
        // A timer can outlast `pagehide`, when the session already belongs to the next page.
        if self.0.has_left.get() {
            return;
        }

        self.with_keeper(|keeper| {
            let (mut current, mut rest) = (SessionText::default(), SessionText::default());
            let speed = self.in_tab(Tab::Explore, |explore| explore.speed);
            current.add_page(&reopen::address(), speed);
            for tab in HEADER_TABS {
                self.in_tab(tab, |playback| {
                    keeper.save_tab(tab, playback, &mut current, &mut rest);
                });
            }
            for alert in &keeper.saver.alerts {
                rest.add_alert(alert);
            }
            keeper.write_session(&current.0, &rest.0);
        });
    }

    /// Returns the saved runs, the most recently changed first.
    pub fn saved_runs(&self) -> Rc<[SavedRun]> {
        let keeper = self.0.keeper.borrow();
        let Some(Keeper { saver, .. }) = keeper.as_ref() else {
            return Rc::default();
        };
        Rc::clone(saver.list.get_or_init(|| saver.store.list().into()))
    }

    /// Returns the key under which Explore's run is saved once the user has changed it.
    pub fn saved_run_key(&self) -> u64 {
        self.0.tabs.borrow().own(Tab::Explore).entry.key
    }

    /// Deletes a saved run, in a way that the user can take back. Explore's own run stays.
    pub fn delete_saved_run(&self, key: u64) {
        if key == self.saved_run_key() {
            return;
        }

        self.save();
        self.in_tab(Tab::Explore, |explore| {
            explore.replaced.take(&|entry| entry.key == key);
        });
        self.with_keeper(|Keeper { saver, .. }| {
            if let Some(run) = saver.store.get(key) {
                saver.store.remove(key);
                saver.alert(Loss::Deleted, run);
            }
        });
    }

    /// Returns the most recent alert that the user has not dismissed.
    pub fn alert(&self) -> Option<Alert> {
        let keeper = self.0.keeper.borrow();
        keeper.as_ref()?.saver.alerts.last().cloned()
    }

    /// Dismisses the current alert. For a deletion, that includes the deletions before it.
    pub fn dismiss_alert(&self) {
        self.with_keeper(|Keeper { saver, .. }| {
            let is_deletion = |alert: &Alert| alert.loss == Loss::Deleted;
            if saver.alerts.pop().is_some_and(|alert| is_deletion(&alert)) {
                saver.alerts.retain(|alert| !is_deletion(alert));
            }
        });
    }

    /// Saves the run of the current alert again. A run that was evicted becomes the most recent, so
    /// that another one goes instead.
    pub fn keep_alerted_run(&self) {
        self.with_keeper(|Keeper { saver, .. }| {
            let Some(Alert { loss, run }) = saver.alerts.pop() else {
                return;
            };
            // Another browser tab may have saved the run again meanwhile.
            let is_taken = saver.store.get(run.key).is_some();
            if let Some(document) = run.document()
                && (loss != Loss::Deleted || is_taken)
            {
                let key = if is_taken { Entry::new().key } else { run.key };
                return saver.add(&mut OpenRun::new(document, Entry::saved(key, None)));
            }
            saver.put_back(run);
        });
    }

    /// Removes saved runs until `write` succeeds. Returns whether it did.
    fn make_room(&self, write: &dyn Fn() -> bool) -> bool {
        let has_room = self.with_keeper(|Keeper { saver, .. }| {
            for run in saver.store.yield_to(write)? {
                saver.alert(Loss::Yielded, run);
            }
            Some(())
        });
        has_room.flatten().is_some()
    }

    /// Calls `f` if the player keeps its runs. Views are notified if the alert changes.
    fn with_keeper<R>(&self, f: impl FnOnce(&mut Keeper) -> R) -> Option<R> {
        let mut keeper = self.0.keeper.borrow_mut();
        let active = keeper.as_mut()?;
        let before = active.shown_state();
        let result = f(active);
        let has_changed = active.shown_state() != before;

        drop(keeper);
        if has_changed {
            self.mark_changed(Change::Command);
        }
        Some(result)
    }
}

impl Keeper {
    /// Summarizes the alerts, which views show without being asked.
    fn shown_state(&self) -> (usize, Option<u64>) {
        let alerts = &self.saver.alerts;
        (alerts.len(), alerts.last().map(|alert| alert.run.key))
    }

    /// Saves the runs of one tab. The session gets its run in `current`, and the others in `rest`.
    fn save_tab(
        &mut self,
        tab: Tab,
        playback: &mut Playback,
        current: &mut SessionText,
        rest: &mut SessionText,
    ) {
        // What the user does in a chapter or in "Break it" is no run of theirs, but their text is.
        let is_saved = |run: &OpenRun| tab == Tab::Explore || run.document.work.draft.is_some();
        for mut run in playback
            .replaced
            .unsaved
            .iter_mut()
            .flat_map(std::mem::take)
        {
            self.save_if(is_saved(&run), &mut run, Place::Left);
        }

        let replaced = &mut playback.replaced;
        for (role, runs) in [
            ("earlier", &mut replaced.earlier),
            ("later", &mut replaced.later),
        ] {
            for replaced in runs {
                self.saver.save(&mut replaced.run, Place::Left);
                rest.add_replaced(role, replaced);
            }
        }

        if matches!(playback.origin, Origin::Unused | Origin::Finished) {
            return;
        }
        let mut run = OpenRun::new(playback.document(), playback.entry.clone());
        self.save_if(is_saved(&run), &mut run, Place::Current);
        if tab == Tab::Explore {
            self.mark_open(run.entry.revision.map(|_| run.entry.key));
        }
        if matches!(tab, Tab::Explore | Tab::BreakIt) {
            current.add_current(tab.key(), &run);
        }
        playback.entry = run.entry;
    }

    fn save_if(&mut self, is_saved: bool, run: &mut OpenRun, place: Place) {
        if is_saved {
            self.saver.save(run, place);
        } else {
            self.saver.discard(&mut run.entry);
        }
    }

    /// Marks the saved run with `key` as the one that this page has open.
    fn mark_open(&mut self, key: Option<u64>) {
        let previous = std::mem::replace(&mut self.open_key, key);
        if let Some(previous) = previous.filter(|_| previous != key) {
            self.saver.store.mark_closed(previous);
        }
        if let Some(key) = key {
            self.saver.store.mark_open(key);
        }
    }

    /// Writes as much of the session as fits. Without any, a reload finds the run among the saved
    /// ones, or else in the URL.
    fn write_session(&mut self, current: &str, rest: &str) {
        for text in [&[current, rest].concat(), current] {
            if self.session_text.as_deref() == Some(text) || self.session.set(SESSION_KEY, text) {
                self.session_text = Some(text.to_owned());
                return;
            }
        }
        self.session.remove(SESSION_KEY);
        self.session_text = None;
    }
}

/// Gives a tab the run that it had on an earlier page.
fn resume(playback: &mut Playback, mut run: OpenRun, may_play: bool) {
    let motion = &mut run.document.bookmark.motion;
    if *motion == Motion::Playing && !may_play {
        *motion = Motion::Idle;
    }
    playback.replace_with_document(run.document, run.entry, None);
}
