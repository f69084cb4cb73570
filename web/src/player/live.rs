//! Plays a *live cluster*: servers whose code runs in a worker, such as those of the Build tab.
//!
//! Like a recording, it has a run of its own, which Explore shows until it is closed. That run
//! [waits](Run::is_waiting) at the first event that the worker has yet to compute. Actions and
//! restarts go through the [`LiveCluster`].

use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_sim::Action;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{AppState, Tab};
use raftworks_view::explain::counterexample::Counterexample;
use yew::{Callback, Html};

use super::tabs::Cover;
use super::{Playback, Player};

/// A part of the playground that looks different for a live cluster.
pub enum LivePart {
    /// The title and the caption, with the counterexample that replaces it, if any.
    Caption(Option<Html>),
    /// The text that is shown while nothing is selected.
    Hint,
    /// The Properties panel.
    Properties,
    /// The contents of the share dialog.
    Share,
}

/// A live cluster. Its code is reachable only through this trait, and so stays out of the first
/// download.
pub trait LiveCluster {
    /// Passes `actions` to [`Playback::act`], once their results are known.
    fn act(self: Rc<Self>, actions: Vec<Action>);

    /// Passes a new run with `seed` to [`Playback::replace`], once its start is known.
    fn restart(self: Rc<Self>, seed: u64);

    /// Returns whether an action or restart is pending. Playback holds meanwhile.
    fn is_busy(&self) -> bool;

    /// Explains the violation in `run`, if it has one.
    fn counterexample(&self, run: &Run) -> Option<Counterexample>;

    /// Renders `part`, given the UI state and the callback that executes commands.
    fn render(
        self: Rc<Self>,
        part: LivePart,
        state: Rc<AppState>,
        run: Callback<UiCommand>,
    ) -> Html;
}

impl Player {
    /// Returns the live cluster that the current tab shows, if any.
    pub fn live(&self) -> Option<Rc<dyn LiveCluster>> {
        if self.tab() != Tab::Explore || self.shows_recording() {
            return None;
        }
        let tabs = self.0.tabs.borrow();
        Some(Rc::clone(&tabs.live.as_ref()?.source))
    }

    /// Returns whether there is a live cluster, shown or not, on which the user has acted.
    pub fn has_changed_live_run(&self) -> bool {
        let tabs = self.0.tabs.borrow();
        let live = tabs.live.as_ref();
        live.is_some_and(|live| live.playback.has_been_acted_on())
    }

    /// Shows the `playback` of `live` in Explore, in place of any earlier live cluster.
    pub fn open_live(&self, live: Rc<dyn LiveCluster>, playback: Playback) {
        self.switch_tab(Tab::Explore);
        self.close_recording();
        self.switch_playback(|tabs| {
            tabs.live = Some(Cover {
                source: live,
                playback: Box::new(playback),
            });
        });
    }

    /// Closes the live cluster that the current tab shows, if any.
    pub fn close_live(&self) {
        if self.live().is_some() {
            self.switch_playback(|tabs| tabs.live = None);
        }
    }
}
