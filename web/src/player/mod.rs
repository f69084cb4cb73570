//! `Player` plays simulation runs in the browser, much like a video player.
//!
//! Each tab of the playground has a run of its own, in a [`Playback`]: a plain struct that knows
//! nothing of the browser. The player is the shared handle to them, and drives the current one from
//! the animation loop. [`Player::read`] and [`Player::update`] lend it out.
//!
//! The simulation lives here, outside Yew, and views observe it in two ways. [`Player::on_change`]
//! reports discrete changes, such as a new event, after which components re-render.
//! [`Player::on_frame`] drives continuous motion between events, which subscribers write directly
//! to the DOM. Both are called from the next frame, never from within an update.

mod event_search;
mod frame_loop;
mod live;
mod module_downloads;
mod open_run;
mod playback;
mod recording;
mod replay;
mod saved_runs;
mod subscribers;
mod tabs;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

pub use event_search::SearchStatus;
pub use live::{LiveCluster, LivePart};
pub use module_downloads::{Downloads, PendingDownload};
pub use playback::{Answer, Origin, Playback, Position, StepPosition};
use raftworks_scenario::Run;
use raftworks_sim::{Action, Time};
use raftworks_view::app::state::{RunKind, UiChange};
use raftworks_view::cluster::Arrangement;
use raftworks_view::sequence::Framing;
use raftworks_view::server_names;
use raftworks_view::timeline::Pacer;
pub use raftworks_view::timeline::Playhead;
pub(crate) use replay::SLICE_MS;
pub use saved_runs::{
    Alert, Header, Loss, MAX_MEGABYTES, MAX_NAME_CHARS, NoRoom, RunList, SavedRun,
};
use subscribers::Change;
pub use subscribers::{Subscription, UpdateRate};

use crate::platform;

/// Shared handle to the player. Clones refer to the same state and compare equal.
#[derive(Clone, Default)]
pub struct Player(Rc<Inner>);

/// The parts of the player. They are borrowed separately, so that a view can request a frame or
/// subscribe while it reads the run.
#[derive(Default)]
struct Inner {
    tabs: RefCell<tabs::Tabs>,
    frames: RefCell<frame_loop::FrameLoop>,
    subscribers: RefCell<subscribers::Subscribers>,
    loader: RefCell<replay::Loader>,
    search: RefCell<event_search::SearchState>,
    downloads: Cell<Downloads>,
    sequence_framing: Cell<Option<Framing>>,
    arrangement: RefCell<Arrangement>,
    keeper: RefCell<Option<saved_runs::Keeper>>,
    hooks: Cell<Option<saved_runs::Hooks>>,
    save_timer: platform::TaskTimer,
    /// Whether the browser has left the page, to which Back may return.
    has_left: Cell<bool>,
}

impl PartialEq for Player {
    fn eq(&self, other: &Player) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Player {
    /// Creates a paused player that shows the Explore tab's new cluster.
    ///
    /// The frame loop and its browser listeners are not set up until [`Player::start`].
    pub fn new() -> Player {
        Player::default()
    }

    /// Calls `f` with the current playback. `f` may read the player, but must not change it.
    pub fn read<R>(&self, f: impl FnOnce(&Playback) -> R) -> R {
        self.show_names();
        f(self.0.tabs.borrow().current())
    }

    /// Changes the current playback, and notifies the views in the next frame. `f` must not use the
    /// player.
    pub fn update<R>(&self, f: impl FnOnce(&mut Playback) -> R) -> R {
        self.mark_changed(Change::Command);
        self.show_names();
        let result = f(self.0.tabs.borrow_mut().current_mut());
        self.show_names();
        result
    }

    /// Makes all generated text use the names of the current run's servers.
    fn show_names(&self) {
        server_names::show(self.0.tabs.borrow().current().run().scenario());
    }

    /// Returns a callback for the browser that calls `f`, without keeping the player alive.
    fn weak_callback<T>(&self, f: fn(&Player, T)) -> impl Fn(T) + use<T> {
        let weak = Rc::downgrade(&self.0);
        move |argument| {
            if let Some(inner) = weak.upgrade() {
                f(&Player(inner), argument);
            }
        }
    }
}

/// Shorthands for the reads and updates that most views need.
impl Player {
    /// [Reads](Player::read) the current run and playhead.
    pub fn with<R>(&self, f: impl FnOnce(&Run, Playhead) -> R) -> R {
        self.read(|playback| f(playback.run(), playback.playhead()))
    }

    /// [Reads](Player::read) the current run and its pacer.
    pub fn with_pacer<R>(&self, f: impl FnOnce(&Run, &Pacer) -> R) -> R {
        self.read(|playback| f(playback.run(), playback.pacer()))
    }

    /// Returns the simulated time on display, and whether it is running.
    pub fn playhead(&self) -> Playhead {
        self.read(Playback::playhead)
    }

    /// Returns the part of the sequence diagram that was last painted.
    pub fn sequence_framing(&self) -> Option<Framing> {
        self.0.sequence_framing.get()
    }

    /// Records the part of the sequence diagram that is being painted. Views are not notified.
    pub fn set_sequence_framing(&self, framing: Framing) {
        self.0.sequence_framing.set(Some(framing));
    }

    /// Returns the arrangement of the cluster view as it was last painted.
    pub fn arrangement(&self) -> Arrangement {
        self.0.arrangement.borrow().clone()
    }

    /// Records the arrangement of the cluster view that is being painted. Views are not notified.
    pub fn set_arrangement(&self, arrangement: Arrangement) {
        self.0.arrangement.replace(arrangement);
    }

    /// Returns whether the run has captions that the user has written, in a scenario or on the run.
    pub fn has_own_captions(&self) -> bool {
        let is_own_scenario = self.scenario_key().is_none();
        self.with(|run, _| {
            let mut steps = run.scenario().steps.iter();
            !run.captions().is_empty()
                || (is_own_scenario && steps.any(|step| !step.directive.texts().is_empty()))
        })
    }

    /// Returns whether playback is running.
    pub fn is_playing(&self) -> bool {
        self.playhead().playing
    }

    /// Returns whether the current run is a challenge.
    pub fn is_challenge(&self) -> bool {
        self.with(|run, _| run.scenario().is_challenge())
    }

    /// Returns the change with which the UI state follows the player to the current run.
    pub fn show_run(&self) -> UiChange {
        let kind = if self.shows_recording() {
            RunKind::Recording
        } else if self.is_challenge() {
            RunKind::Challenge
        } else {
            RunKind::Ordinary
        };
        UiChange::ShowRun(self.read(Playback::run_id), kind)
    }

    /// Returns a number that changes whenever the event history is replaced or rewritten.
    ///
    /// Caches of data derived from events use it for invalidation.
    pub fn generation(&self) -> u64 {
        self.read(|playback| playback.generation)
    }

    /// Starts playback.
    pub fn play(&self) {
        self.update(Playback::play);
    }

    /// Starts playback that the user has not asked for. With reduced motion, pauses instead.
    pub fn autoplay(&self) {
        if platform::prefers_reduced_motion() {
            self.update(Playback::idle);
        } else {
            self.play();
        }
    }

    /// Pauses playback.
    pub fn pause(&self) {
        self.update(Playback::pause);
    }

    /// Seeks to the state after `moment` events.
    pub fn seek(&self, moment: u64) {
        self.update(|playback| playback.seek(Position::after(moment)));
        self.update(Playback::stay_paused);
    }

    /// Seeks to a simulated time.
    pub fn seek_time(&self, time_us: u64) {
        self.update(|playback| playback.seek(Position::at(Time(time_us))));
        self.update(Playback::stay_paused);
    }

    /// Pauses right after the event with this number.
    pub fn pause_after_event(&self, event: u64) {
        self.pause_at(event + 1);
    }

    /// Pauses after the first `moment` events.
    pub fn pause_at(&self, moment: u64) {
        self.update(|playback| playback.pause_at(moment));
    }

    /// Performs an action at the playhead.
    pub fn act(&self, action: Action) {
        self.act_all(vec![action]);
    }

    /// [Performs](Playback::act) the actions of one command. A live cluster first computes their
    /// results.
    pub fn act_all(&self, actions: Vec<Action>) {
        if let Some(live) = self.live() {
            return live.act(actions);
        }

        let moment = self.with(|run, _| run.moment());
        self.update(|playback| playback.act(actions));
        if let Some(key) = self.scenario_key()
            && self.with(|run, _| run.scenario().is_challenge())
            && !self.0.tabs.borrow().is_embed
        {
            self.with(|run, _| crate::progress::record_moves(key, run, moment));
        }
    }

    /// Removes and returns the texts that playback has for screen readers. Views are not notified.
    pub fn take_announcements(&self) -> Vec<String> {
        std::mem::take(&mut self.0.tabs.borrow_mut().current_mut().announcements)
    }

    /// Has `text` spoken after the next change.
    fn announce(&self, text: String) {
        self.0
            .tabs
            .borrow_mut()
            .current_mut()
            .announcements
            .push(text);
    }

    /// Returns the current notice, such as the reason why a link was rejected.
    pub fn notice(&self) -> Option<String> {
        self.read(|playback| Some(playback.notice.as_ref()?.text.clone()))
    }

    /// Shows a notice until it is dismissed, the user acts or another run is opened.
    pub fn notify(&self, notice: String) {
        self.update(|playback| playback.notify(notice));
    }

    /// Dismisses the current notice.
    pub fn dismiss_notice(&self) {
        self.update(|playback| playback.notice = None);
    }
}
