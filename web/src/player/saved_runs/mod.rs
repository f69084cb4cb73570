//! Keeps what the user makes: across a reload in the browser tab's session, and across a restart
//! as *saved runs*.
//!
//! No command saves anything itself. Shortly after any change of the player, and when the page is
//! hidden, [`Player::save`] writes the [document](raftworks_view::app::document) of every run that
//! differs from its stored copy. An embed never calls [`Player::keep_runs`], and so stores nothing.
//!
//! This code is downloaded on first use. The main module calls it only through [`Hooks`].
//!
//! - `store`, `header`: the saved runs in local storage, and the description of each.
//! - `saver`, `entry`: the rules by which one of several browser tabs writes them.
//! - `list`, `alerts`: renaming and deleting; the runs that are not saved.
//! - `versions`, `version_list`: the texts that a run has had; listing and deleting them.
//! - `session`: the runs of this browser tab.
//! - `reopen`: the ways back to a run, from the list or the browser's history.
//! - `draft`: the editor's draft.
//! - `hooks`: the part that is in the main module.
//! - `browser`: the page events that cause a save.

mod alerts;
mod browser;
mod draft;
mod entry;
mod header;
mod hooks;
mod list;
mod reopen;
mod saver;
mod session;
mod store;
#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests;
mod version_list;
mod versions;

use std::rc::Rc;

pub use alerts::{Alert, Loss};
pub(super) use entry::{Entry, OpenRun};
pub use header::{Header, SavedRun};
pub(super) use hooks::Hooks;
pub use list::MAX_NAME_CHARS;
use raftworks_view::app::document::Motion;
use raftworks_view::app::state::{HEADER_TABS, Tab};
use saver::{Place, Saver};
use session::{SESSION_KEY, Session, SessionText};
use store::Store;
pub use store::{MAX_MEGABYTES, NoRoom, RunList};

use super::{Change, Origin, Playback, Player};
use crate::platform::{self, Listener, Storage};

/// The storages of a player that keeps its runs, and what it last wrote to them.
pub(super) struct Keeper {
    saver: Saver,
    session: Rc<dyn Storage>,
    /// The session as this page last read or wrote it.
    session_text: Option<String>,
    /// The address of the page that wrote the session, until this page has opened its own.
    previous_address: Option<String>,
    /// Has the browser ask before the page is closed, while a notice says that work is not saved.
    leaving_question: Option<Listener>,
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
            store: Store::new(local, now_ms),
            alerts: loaded.alerts,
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
            leaving_question: None,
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
            self.save_abandoned_runs(&mut keeper.saver);
            for alert in &keeper.saver.alerts.0 {
                rest.add_alert(alert);
            }
            keeper.write_session(&current.0, &rest.0);
        });
    }

    /// Writes the runs that found no room and to which Undo no longer returns.
    fn save_abandoned_runs(&self, saver: &mut Saver) {
        let tabs = self.0.tabs.borrow();
        for alert in saver.alerts.0.clone() {
            if alert.waits_for_room() && !tabs.holds(&|entry| entry.id == alert.run.header.key) {
                saver.put_back(&alert.run);
            }
        }
    }

    /// Calls `f` if the player keeps its runs. Views are notified if the alert changes.
    fn with_keeper<R>(&self, f: impl FnOnce(&mut Keeper) -> R) -> Option<R> {
        let mut keeper = self.0.keeper.borrow_mut();
        let active = keeper.as_mut()?;
        let before = active.shown_state();
        let result = f(active);
        let has_changed = active.shown_state() != before;
        active.guard_unsaved_work();

        drop(keeper);
        if has_changed {
            self.mark_changed(Change::Command);
        }
        Some(result)
    }
}

impl Keeper {
    /// Summarizes the alerts, which views show without being asked.
    fn shown_state(&self) -> (usize, Option<(Loss, u64)>) {
        let alerts = &self.saver.alerts;
        let shown = alerts.shown();
        let shown = shown.map(|alert| (alert.loss, alert.run.header.key));
        (alerts.0.len(), shown)
    }

    fn guard_unsaved_work(&mut self) {
        let mut alerts = self.saver.alerts.0.iter();
        let is_at_risk = alerts.any(|alert| alert.waits_for_room() && !alert.is_dismissed);
        if is_at_risk != self.leaving_question.is_some() {
            self.leaving_question = is_at_risk.then(platform::confirm_leaving).flatten();
        }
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
        for (kind, runs) in [
            ("earlier", &mut replaced.earlier),
            ("later", &mut replaced.later),
        ] {
            for replaced in runs {
                self.saver.save(&mut replaced.run, Place::Left);
                rest.add_replaced(kind, replaced);
            }
        }

        if matches!(playback.origin, Origin::Unused | Origin::Finished) {
            return;
        }
        let mut run = OpenRun::new(playback.document(), playback.entry.clone());
        self.save_if(is_saved(&run), &mut run, Place::Current);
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
