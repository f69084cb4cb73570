//! The player: owns the current run, the playhead, the playback speed and the frame loop.
//!
//! The simulation lives here, outside Yew, and views observe it in two ways. [`Player::on_change`]
//! reports discrete changes, such as a new event, after which components re-render.
//! [`Player::on_frame`] drives continuous motion between events, which subscribers write directly
//! to the DOM. The frame loop stops when there is nothing left to update.

pub mod branches;
mod clip;
mod cues;
mod downloads;
mod frames;
mod interesting;
mod questions;
mod reading;
mod replay;
mod search;
mod source;
mod undo;

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::{Rc, Weak};
use std::sync::Arc;

use raftworks_sim::{Run, RunAction, Scenario, Time};

use yew::Callback;

use crate::browser::{self, Frames, InView, Listener, Turns};
pub use downloads::Downloads;
pub use raftworks_view::Playhead;
use raftworks_view::link::Source;
use raftworks_view::pace;
use raftworks_view::tree::{SavedRun, Tree};
pub(crate) use replay::SLICE_MS;
pub use search::SearchView;

/// Time budget for simulating during one scrub movement, in milliseconds.
const SCRUB_BUDGET_MS: f64 = 10.0;

/// Number of events at which playback stops, to bound memory use.
const MAX_EVENTS: u64 = 5_000_000;

/// Rate at which a view is notified of changes during playback.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Pace {
    /// On every frame that has a change.
    Frame,
    /// A few times a second during playback, and on the next frame while paused.
    Calm,
}

type FrameSink = Rc<dyn Fn(&Run, u64)>;
/// A message for the user. It is a closure so that it can be localized again if the language
/// changes.
pub type Notice = Box<dyn Fn() -> String>;

struct Changes {
    id: u64,
    pace: Pace,
    callback: Callback<u64>,
}

/// State shared by all clones of a [`Player`].
struct Inner {
    run: RefCell<Run>,
    source: RefCell<Source>,
    tree: RefCell<Tree<SavedRun>>,
    /// Redo stack, with the most recently undone action last.
    undone: RefCell<Vec<RunAction>>,
    time_us: Cell<f64>,
    playing: Cell<bool>,
    pace: Cell<raftworks_view::pace::Pace>,
    reading: reading::Reading,
    /// Whether the page is visible and the player is in the viewport.
    awake: Cell<bool>,
    in_view: Cell<bool>,
    started: Cell<bool>,
    revision: Cell<u64>,
    changed: Cell<bool>,
    calm_due: Cell<bool>,
    /// Subscription IDs of the throttled listeners that have yet to be notified.
    calm_queue: RefCell<VecDeque<u64>>,
    last_calm_ms: Cell<f64>,
    last_frame_ms: Cell<Option<f64>>,
    next_id: Cell<u64>,
    changes: RefCell<Vec<Changes>>,
    sinks: RefCell<Vec<(u64, FrameSink)>>,
    script_ms: RefCell<VecDeque<f64>>,
    notice: RefCell<Option<Notice>>,
    downloads: Cell<Downloads>,
    replay: RefCell<Option<replay::Replay>>,
    replay_turns: Turns,
    /// Generation and moment at which the last link opened.
    linked: Cell<Option<(u64, u64)>>,
    clipping: RefCell<clip::Clipping>,
    cues: RefCell<cues::Cues>,
    questions: questions::Questions,
    search: search::Search,
    /// Incremented whenever the event history is replaced or rewritten.
    generation: Cell<u64>,
    frames: RefCell<Option<Frames>>,
    guards: RefCell<Vec<Guard>>,
}

/// A browser subscription that lasts as long as the player.
#[expect(dead_code, reason = "held for what dropping it ends")]
enum Guard {
    Listener(Listener),
    InView(InView),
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
            player.changes.borrow_mut().retain(|c| c.id != self.id);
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
    /// Creates a paused player with the default scenario.
    ///
    /// The frame loop and its browser listeners are not set up until [`Player::start`].
    pub fn new() -> Player {
        let scenario = Arc::new(Scenario::default());
        let run = Run::new(Arc::clone(&scenario), scenario.seed).with_outline();
        Player(Rc::new(Inner {
            run: RefCell::new(run),
            source: RefCell::new(Source::Text(String::new())),
            tree: RefCell::new(Tree::new("")),
            undone: RefCell::default(),
            time_us: Cell::new(0.0),
            playing: Cell::new(false),
            pace: Cell::new(raftworks_view::pace::Pace::Reading),
            reading: reading::Reading::default(),
            awake: Cell::new(true),
            in_view: Cell::new(true),
            started: Cell::new(false),
            revision: Cell::new(0),
            changed: Cell::new(true),
            calm_due: Cell::new(true),
            calm_queue: RefCell::default(),
            last_calm_ms: Cell::new(0.0),
            last_frame_ms: Cell::new(None),
            next_id: Cell::new(1),
            changes: RefCell::default(),
            sinks: RefCell::default(),
            script_ms: RefCell::default(),
            notice: RefCell::default(),
            downloads: Cell::default(),
            replay: RefCell::default(),
            replay_turns: Turns::default(),
            linked: Cell::default(),
            clipping: RefCell::default(),
            cues: RefCell::default(),
            questions: questions::Questions::default(),
            search: search::Search::default(),
            generation: Cell::new(0),
            frames: RefCell::default(),
            guards: RefCell::default(),
        }))
    }

    /// Starts the frame loop, which is suspended while the page is hidden or scrolled out of view.
    pub fn start(&self) {
        self.0.started.set(true);
        let weak = Rc::downgrade(&self.0);
        *self.0.frames.borrow_mut() = Some(Frames::new(move |time_ms| {
            if let Some(inner) = weak.upgrade() {
                Player(inner).frame(time_ms);
            }
        }));
        let mut guards = self.0.guards.borrow_mut();
        if let Some(document) = browser::document() {
            let weak = Rc::downgrade(&self.0);
            let look = move |_: &web_sys::Event| {
                if let Some(inner) = weak.upgrade() {
                    Player(inner).look_whether_awake();
                }
            };
            let listener = Listener::new(&document, "visibilitychange", look);
            guards.push(Guard::Listener(listener));
        }
        if let Some(root) = browser::document().and_then(|d| d.get_element_by_id("app")) {
            let weak = Rc::downgrade(&self.0);
            let watch = InView::watch(&root, move |seen| {
                if let Some(inner) = weak.upgrade() {
                    inner.in_view.set(seen);
                    Player(inner).look_whether_awake();
                }
            });
            guards.extend(watch.map(Guard::InView));
        }
        drop(guards);
        self.look_whether_awake();
    }

    /// Calls `f` with the current run and playhead.
    ///
    /// The run is borrowed during the call, so modifying it from `f` panics.
    pub fn with<R>(&self, look: impl FnOnce(&Run, Playhead) -> R) -> R {
        look(&self.0.run.borrow(), self.head())
    }

    /// Returns the playhead: simulated time, play state and speed.
    pub fn head(&self) -> Playhead {
        Playhead {
            time_us: self.0.time_us.get() as u64,
            playing: self.0.playing.get(),
            speed: self.speed(),
        }
    }

    /// Subscribes to discrete changes. The callback receives a revision number.
    #[must_use]
    pub fn on_change(&self, pace: Pace, callback: Callback<u64>) -> Subscription {
        let subscription = self.subscription();
        self.0.changes.borrow_mut().push(Changes {
            id: subscription.id,
            pace,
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
        self.request_frame();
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
    pub fn frames(&self) -> Vec<f64> {
        self.0.script_ms.borrow().iter().copied().collect()
    }

    /// Returns the current notice, such as the reason why a link was rejected, in the current
    /// language.
    pub fn notice(&self) -> Option<String> {
        self.0.notice.borrow().as_ref().map(|notice| notice())
    }

    /// Shows a notice until it is dismissed or another run is opened.
    pub fn notify(&self, notice: impl Fn() -> String + 'static) {
        *self.0.notice.borrow_mut() = Some(Box::new(notice));
        self.touch();
    }

    /// Dismisses the current notice.
    pub fn dismiss(&self) {
        *self.0.notice.borrow_mut() = None;
        self.touch();
    }
}

/// Playback and seeking.
impl Player {
    /// Starts or pauses playback.
    ///
    /// Playing at the end of a clip restarts it. An aborted run stays paused.
    pub fn set_playing(&self, playing: bool) {
        if playing && !self.0.playing.get() && self.is_at_end() {
            self.start_over();
        }
        let stopped = self.with(|run, _| run.world().finding().is_some());
        self.0.playing.set(playing && !stopped);
        self.0.last_frame_ms.set(None);
        self.touch();
    }

    /// Starts playback.
    pub fn play(&self) {
        self.set_playing(true);
    }

    /// Pauses playback.
    pub fn pause(&self) {
        self.set_playing(false);
    }

    /// Toggles playback.
    ///
    /// If the scenario is waiting for the user to perform an action, resuming lets the scenario
    /// perform it instead.
    pub fn toggle(&self) {
        if !self.0.playing.get()
            && !self.is_at_end()
            && self.with(|run, _| self.0.questions.stop_for_invitation(run.world()))
        {
            return self.just_show();
        }
        self.set_playing(!self.0.playing.get());
    }

    /// Sets a fixed speed in simulated seconds per real second, clamped to the supported range.
    pub fn set_speed(&self, speed: f64) {
        self.set_pace(raftworks_view::pace::Pace::Fixed(pace::clamp_speed(speed)));
    }

    /// Pauses and steps forward by one event.
    pub fn step_forward(&self) {
        self.0.playing.set(false);
        self.0.run.borrow_mut().step_forward();
        self.follow_run();
    }

    /// Pauses and steps back by one event.
    pub fn step_back(&self) {
        self.0.playing.set(false);
        let moment = self.0.run.borrow().moment();
        self.seek(moment.saturating_sub(1));
    }

    /// Seeks to the state after `moment` events.
    pub fn seek(&self, moment: u64) {
        self.0.run.borrow_mut().seek(moment.min(MAX_EVENTS));
        self.read_anew();
        self.follow_run();
    }

    /// Seeks to a simulated time, clamped to the clip, applying all events up to that time.
    pub fn seek_time(&self, time_us: u64) {
        let clip = self.clip();
        if clip.start_us > 0 && time_us <= clip.start_us {
            return self.seek_start();
        }
        let time_us = time_us.min(clip.end_us.unwrap_or(u64::MAX));
        self.0.run.borrow_mut().seek_time(Time(time_us));
        self.read_anew();
        self.0.time_us.set(time_us as f64);
        self.touch();
    }

    /// Seeks towards a simulated time within one frame's time budget.
    ///
    /// Dragging past the simulated part of the run extends it gradually instead of blocking the
    /// page.
    pub fn scrub_to(&self, time_us: u64) {
        let mut run = self.0.run.borrow_mut();
        if time_us <= run.frontier_time().0 {
            drop(run);
            return self.seek_time(time_us);
        }
        let (frontier, started) = (run.frontier(), browser::now_ms());
        run.seek(frontier);
        while run.next_time().is_some_and(|next| next.0 <= time_us)
            && browser::now_ms() - started < SCRUB_BUDGET_MS
            && run.step_forward().is_some()
        {}
        let is_there = run.next_time().is_none_or(|next| next.0 > time_us);
        let reached = run.world().now().0;
        drop(run);
        self.0
            .time_us
            .set(if is_there { time_us } else { reached } as f64);
        self.clamp_to_clip();
        self.read_anew();
        self.touch();
    }

    /// Seeks to the start of the run.
    pub fn first(&self) {
        self.seek(0);
    }

    /// Seeks to just after the last simulated event.
    pub fn live(&self) {
        let frontier = self.0.run.borrow().frontier();
        self.seek(frontier);
    }

    /// Moves the playhead to the run's current time.
    fn follow_run(&self) {
        let now = self.0.run.borrow().world().now();
        self.0.time_us.set(now.0 as f64);
        self.clamp_to_clip();
        self.touch();
    }
}
