//! `Player` plays a simulation run in the browser, much like a video player. It owns the run, the
//! current position in it (the playhead), the playback speed and the animation loop. Each tab
//! of the playground has a run of its own, and the player's methods apply to the current tab's.
//!
//! The simulation lives here, outside Yew, and views observe it in two ways. [`Player::on_change`]
//! reports discrete changes, such as a new event, after which components re-render.
//! [`Player::on_frame`] drives continuous motion between events, which subscribers write directly
//! to the DOM. The frame loop stops when there is nothing left to update.

mod actions;
pub mod branches;
mod caption_pacing;
mod clip;
mod event_search;
mod frame_loop;
mod live;
mod module_downloads;
mod next_change;
mod notable_events;
mod open_run;
mod playback;
mod prompts;
mod recording;
mod replay;
mod steps;
mod tabs;
mod undo;

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::ops::Deref;
use std::rc::{Rc, Weak};

pub use event_search::SearchStatus;
pub use live::{LiveCluster, LivePart};
pub use module_downloads::Downloads;
use raftworks_scenario::Run;
pub use raftworks_view::timeline::Playhead;
pub(crate) use replay::SLICE_MS;
pub use steps::StepPosition;
use yew::Callback;

use crate::platform;
use crate::platform::{FrameScheduler, Listener, TaskTimer, VisibilityWatcher};

/// Number of events at which playback stops, to bound memory use.
const MAX_EVENTS: u64 = Run::MAX_EVENTS;

/// Rate at which a view is notified of changes during playback.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum UpdateRate {
    /// On every frame that has a change.
    EveryFrame,
    /// A few times a second during playback, and on the next frame while paused.
    Throttled,
}

type FrameSink = Rc<dyn Fn(&Run, u64)>;

struct ChangeListener {
    id: u64,
    rate: UpdateRate,
    callback: Callback<u64>,
}

/// State shared by all clones of a [`Player`].
struct Inner {
    tabs: tabs::Tabs,
    /// Whether the player is embedded in another page, where there are no tabs.
    is_embed: Cell<bool>,
    /// Whether the page is visible and the player is in the viewport.
    visible: Cell<bool>,
    in_view: Cell<bool>,
    started: Cell<bool>,
    revision: Cell<u64>,
    changed: Cell<bool>,
    throttled_due: Cell<bool>,
    /// Subscription IDs of the throttled listeners that have yet to be notified.
    throttled_queue: RefCell<VecDeque<u64>>,
    last_throttled_ms: Cell<f64>,
    last_frame_ms: Cell<Option<f64>>,
    next_id: Cell<u64>,
    listeners: RefCell<Vec<ChangeListener>>,
    sinks: RefCell<Vec<(u64, FrameSink)>>,
    script_ms: RefCell<VecDeque<f64>>,
    downloads: Cell<Downloads>,
    replay: RefCell<Option<replay::PendingReplay>>,
    replay_scheduler: TaskTimer,
    /// The ID and the progress in percent of the recording that is being loaded.
    loading: Cell<Option<(u64, u64)>>,
    /// Generation and moment at which the last link opened.
    link_position: Cell<Option<(u64, u64)>>,
    steps: steps::StepState,
    search: event_search::SearchState,
    /// Incremented whenever the event history is replaced or rewritten.
    generation: Cell<u64>,
    frames: RefCell<Option<FrameScheduler>>,
    guards: RefCell<Vec<BrowserGuard>>,
}

/// Resolves per-tab fields, such as `run` and `playing`, to those of the current tab.
impl Deref for Inner {
    type Target = tabs::TabRun;

    fn deref(&self) -> &tabs::TabRun {
        self.tabs.current()
    }
}

/// A browser subscription that lasts as long as the player.
#[expect(dead_code, reason = "held for what dropping it ends")]
enum BrowserGuard {
    Listener(Listener),
    InView(VisibilityWatcher),
}

/// Shared handle to the player. Clones refer to the same state and compare equal.
#[derive(Clone)]
pub struct Player(Rc<Inner>);

impl PartialEq for Player {
    fn eq(&self, other: &Player) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Guard that unsubscribes its listener when dropped.
pub struct Subscription {
    id: u64,
    player: Weak<Inner>,
}

impl Drop for Subscription {
    fn drop(&mut self) {
        if let Some(player) = self.player.upgrade() {
            player.listeners.borrow_mut().retain(|c| c.id != self.id);
            player.sinks.borrow_mut().retain(|(id, _)| *id != self.id);
        }
    }
}

impl Default for Player {
    fn default() -> Self {
        Player::new()
    }
}

impl Player {
    /// Creates a paused player that shows the Explore tab's new cluster.
    ///
    /// The frame loop and its browser listeners are not set up until [`Player::start`].
    pub fn new() -> Player {
        Player(Rc::new(Inner {
            tabs: tabs::Tabs::default(),
            is_embed: Cell::new(false),
            visible: Cell::new(true),
            in_view: Cell::new(true),
            started: Cell::new(false),
            revision: Cell::new(0),
            changed: Cell::new(true),
            throttled_due: Cell::new(true),
            throttled_queue: RefCell::default(),
            last_throttled_ms: Cell::new(0.0),
            last_frame_ms: Cell::new(None),
            next_id: Cell::new(1),
            listeners: RefCell::default(),
            sinks: RefCell::default(),
            script_ms: RefCell::default(),
            downloads: Cell::default(),
            replay: RefCell::default(),
            replay_scheduler: TaskTimer::default(),
            loading: Cell::default(),
            link_position: Cell::default(),
            steps: steps::StepState::default(),
            search: event_search::SearchState::default(),
            generation: Cell::new(0),
            frames: RefCell::default(),
            guards: RefCell::default(),
        }))
    }

    /// Starts the frame loop, which is suspended while the page is hidden or scrolled out of view.
    pub fn start(&self) {
        self.0.started.set(true);
        let weak = Rc::downgrade(&self.0);
        *self.0.frames.borrow_mut() = Some(FrameScheduler::new(move |time_ms| {
            if let Some(inner) = weak.upgrade() {
                Player(inner).frame(time_ms);
            }
        }));
        let mut guards = self.0.guards.borrow_mut();
        if let Some(document) = platform::document() {
            let weak = Rc::downgrade(&self.0);
            let on_visibility_change = move |_: &web_sys::Event| {
                if let Some(inner) = weak.upgrade() {
                    Player(inner).update_visibility();
                }
            };
            let listener = Listener::new(&document, "visibilitychange", on_visibility_change);
            guards.push(BrowserGuard::Listener(listener));
        }
        if let Some(root) = platform::document().and_then(|d| d.get_element_by_id("app")) {
            let weak = Rc::downgrade(&self.0);
            let watcher = VisibilityWatcher::watch(&root, move |in_view| {
                if let Some(inner) = weak.upgrade() {
                    inner.in_view.set(in_view);
                    Player(inner).update_visibility();
                }
            });
            guards.extend(watcher.map(BrowserGuard::InView));
        }
        drop(guards);
        self.update_visibility();
    }

    /// Calls `f` with the current run and playhead.
    ///
    /// The run is borrowed during the call, so modifying it from `f` panics.
    pub fn with<R>(&self, f: impl FnOnce(&Run, Playhead) -> R) -> R {
        f(&self.0.run.borrow(), self.playhead())
    }

    /// Returns the playhead: simulated time, play state and speed.
    pub fn playhead(&self) -> Playhead {
        Playhead {
            time_us: self.0.time_us.get() as u64,
            playing: self.0.playing.get(),
            speed: self.speed(),
        }
    }

    /// Subscribes to discrete changes. The callback receives a revision number.
    #[must_use]
    pub fn on_change(&self, rate: UpdateRate, callback: Callback<u64>) -> Subscription {
        let subscription = self.subscription();
        self.0.listeners.borrow_mut().push(ChangeListener {
            id: subscription.id,
            rate,
            callback,
        });
        subscription
    }

    /// Subscribes to frames. `sink` receives the run and the simulated time in microseconds, on
    /// every frame during playback and once after each change.
    #[must_use]
    pub fn on_frame(&self, sink: FrameSink) -> Subscription {
        let subscription = self.subscription();
        self.0.sinks.borrow_mut().push((subscription.id, sink));
        self.request_redraw();
        subscription
    }

    /// Returns a counter that changes whenever the event history is replaced or rewritten.
    ///
    /// Caches of data derived from events use it for invalidation.
    pub fn generation(&self) -> u64 {
        self.0.generation.get()
    }

    fn next_generation(&self) {
        self.0.generation.set(self.0.generation.get() + 1);
    }

    fn subscription(&self) -> Subscription {
        let id = self.0.next_id.get();
        self.0.next_id.set(id + 1);
        Subscription {
            id,
            player: Rc::downgrade(&self.0),
        }
    }

    /// Returns the script time of recent frames, including rendering, in milliseconds.
    pub fn frame_times_ms(&self) -> Vec<f64> {
        self.0.script_ms.borrow().iter().copied().collect()
    }

    /// Returns the current notice, such as the reason why a link was rejected.
    pub fn notice(&self) -> Option<String> {
        self.0.notice.borrow().clone()
    }

    /// Shows a notice until it is dismissed, the user acts or another run is opened.
    pub fn notify(&self, notice: String) {
        *self.0.notice.borrow_mut() = Some(notice);
        self.mark_changed();
    }

    /// Dismisses the current notice.
    pub fn dismiss_notice(&self) {
        *self.0.notice.borrow_mut() = None;
        self.mark_changed();
    }
}
