//! Plays a *live cluster*: servers whose code runs in a worker, such as those of the Build tab.
//!
//! Like a recording, it has a run of its own, which Explore shows until it is closed. That run
//! [waits](Run::is_waiting) where the worker has not been yet, and changes to it go through the
//! [`LiveCluster`].

use std::any::Any;
use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_sim::Action;
use raftworks_view::app::branches::SavedRun;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::sandbox::{DEFAULT_SERVERS, new_cluster};
use raftworks_view::app::share_link::ScenarioSource;
use raftworks_view::app::state::{AppState, Tab};
use raftworks_view::explain::counterexample::Counterexample;
use raftworks_view::timeline::playback_rate::DEFAULT_SPEED;
use yew::{Callback, Html};

use super::Player;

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
pub trait LiveCluster: Any {
    /// Passes `actions` to [`Player::perform`], once their results are known.
    fn act(self: Rc<Self>, actions: Vec<Action>);

    /// Passes a new run with `seed` to [`Player::restart_live`], once its start is known.
    fn restart(self: Rc<Self>, seed: u64);

    /// Returns whether an action or restart is pending. Playback holds meanwhile.
    fn is_busy(&self) -> bool;

    /// Calls `retry` when the event after `moment` has arrived, unless the playhead has moved.
    fn retry_after(&self, moment: u64, retry: Box<dyn FnOnce(&Player)>);

    /// Explains the violation in `run`, if it has one.
    fn counterexample(&self, run: &Run) -> Option<Counterexample>;

    /// Renders `part`, given the UI state and the callback that executes commands.
    fn render(&self, part: LivePart, state: Rc<AppState>, run: Callback<UiCommand>) -> Html;
}

impl Player {
    /// Returns the live cluster that the current tab shows, if any.
    pub fn live(&self) -> Option<Rc<dyn LiveCluster>> {
        let live = self.0.tabs.live.borrow().clone();
        live.filter(|_| self.0.tabs.shows_live())
    }

    /// Shows `run` of `live` in Explore, paused, in place of any earlier live cluster.
    pub fn open_live(&self, live: Rc<dyn LiveCluster>, run: Run) {
        self.switch_tab(Tab::Explore);
        self.close_recording();
        self.0.tabs.live.replace(Some(live));
        self.reset(SavedRun::new(run, ScenarioSource::Text(String::new())));
        self.set_speed(DEFAULT_SPEED);
    }

    /// Replaces the run of the live cluster, as a step that the user can undo.
    pub fn restart_live(&self, run: Run) {
        self.record_replacement(HistoryStep::Restart, &[]);
        self.load(SavedRun::new(run, ScenarioSource::Text(String::new())));
    }

    /// Closes the live cluster that the current tab shows, if any, and frees its runs.
    pub fn close_live(&self) {
        if self.0.tabs.shows_live() {
            self.reset(new_cluster(DEFAULT_SERVERS));
            self.0.tabs.live.take();
        }
    }

    fn reset(&self, saved: SavedRun) {
        self.0.history.take();
        self.load(saved);
        self.pause();
    }

    /// Calls `retry` once the run can continue, if it is waiting.
    pub(super) fn retry_if_waiting(&self, retry: impl FnOnce(&Player) + 'static) {
        let run = self.0.run.borrow();
        if let Some(live) = self.live().filter(|_| run.is_waiting()) {
            live.retry_after(run.moment(), Box::new(retry));
        }
    }
}
