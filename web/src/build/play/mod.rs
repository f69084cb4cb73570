//! "Play with your cluster": Explore on the learner's code, which runs in a worker.
//!
//! [`raftworks_stages::play`] explains how its results reach the player, and decides what to request.
//! This module connects that stream to the worker and the player.
//!
//! - `parts`: the caption and the other parts of Explore that differ.

mod parts;

use std::any::Any;
use std::cell::RefCell;
use std::rc::{Rc, Weak};

use js_sys::{Function, Promise};
use raftworks_scenario::Run;
use raftworks_sim::{Action, Time};
use raftworks_stages::play::{Batch, Command, Ending, Output, Request, Stream, StreamError};
use raftworks_stages::{Stage, t};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{AppState, Tab};
use raftworks_view::explain::counterexample::Counterexample;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::{Callback, Html};

use super::controller;
use super::state::Pane;
use super::worker::{self, Worker, WorkerError};
use crate::components::UiContext;
use crate::platform;
use crate::player::{LiveCluster, LivePart, Player, Subscription, UpdateRate};

/// The seed of the first run.
const FIRST_SEED: u64 = 1;

/// Starts a cluster that runs `source` with the features of `stage`, and shows it in Explore unless
/// the user leaves Build first. If the code cannot run, the brief says why.
pub(super) fn open(ui: &UiContext, source: &str, stage: Stage) {
    let player = ui.player.clone();
    let play = Play::new(&player, source, stage);
    let opened = Promise::new(&mut |resolve, _| drop(play.on_opened.replace(Some(resolve))));
    // This task owns the cluster until the player does.
    spawn_local(async move {
        let load = async || platform::load_style_sheet(crate::recording::open::STYLE_SHEET).await;
        player.download(load, || {}).await;
        play.submit(Command::Start(FIRST_SEED));
        let wait = async || JsFuture::from(opened.clone()).await.ok();
        player.download(wait, || {}).await;
    });
}

/// A cluster of the learner's servers. Dropping it terminates its worker.
struct Play {
    player: Player,
    stage: Stage,
    stream: RefCell<Stream>,
    /// The code, until it has been sent to the worker.
    source: RefCell<Option<String>>,
    worker: Option<Worker>,
    /// Resolves the promise that [`open`] waits for. It is `None` once that has happened.
    on_opened: RefCell<Option<Function>>,
    retry: RefCell<Option<Retry>>,
    _subscription: Subscription,
}

/// A seek that has to be repeated once more events have arrived.
struct Retry {
    /// The generation and moment of the player. If either changes, the user has moved on.
    position: (u64, u64),
    /// The moment at which the seek had to stop.
    moment: u64,
    seek: Box<dyn FnOnce(&Player)>,
}

impl Play {
    fn new(player: &Player, source: &str, stage: Stage) -> Rc<Play> {
        Rc::new_cyclic(|play: &Weak<Play>| {
            let play = play.clone();
            let on_change = Callback::from(move |_| play.upgrade().iter().for_each(Play::sync));
            Play {
                player: player.clone(),
                stage,
                stream: RefCell::new(Stream::new(stage, "raft.js")),
                source: RefCell::new(Some(source.to_owned())),
                worker: Worker::start(),
                on_opened: RefCell::default(),
                retry: RefCell::default(),
                _subscription: player.on_change(UpdateRate::EveryFrame, on_change),
            }
        })
    }

    /// Returns the cluster that `player` shows, if any.
    fn shown_by(player: &Player) -> Option<Rc<Play>> {
        (player.live()? as Rc<dyn Any>).downcast().ok()
    }

    fn is_shown(self: &Rc<Self>) -> bool {
        Play::shown_by(&self.player).is_some_and(|shown| Rc::ptr_eq(&shown, self))
    }

    /// Returns the reason why `run` cannot continue from its playhead, if it never will.
    fn ending(&self, run: &Run) -> Option<Ending> {
        self.stream.borrow_mut().ending(run)
    }

    fn position(&self) -> (u64, u64) {
        (
            self.player.generation(),
            self.player.with(|run, _| run.moment()),
        )
    }

    fn submit(self: &Rc<Self>, command: Command) {
        self.stream.borrow_mut().submit(command);
        self.sync();
    }

    /// Does what the stream asks for. Only a change to the player or a response leads here, so
    /// nothing runs while playback is paused or the page is hidden.
    fn sync(self: &Rc<Self>) {
        let is_opening = self.on_opened.borrow().is_some();
        if !is_opening && !self.is_shown() {
            return;
        }
        while let Some(output) = self.poll() {
            match output {
                Output::Send(request) => self.send(request),
                Output::Open(run) => self.show(*run),
                Output::Act(actions) => self.player.perform(actions),
                Output::Refuse(ending) => self.refuse(ending),
            }
        }
        let has_ended = |run: &Run, _| self.ending(run).is_some();
        if self.is_shown() && self.player.playhead().playing && self.player.with(has_ended) {
            self.player.pause();
        }
    }

    fn poll(self: &Rc<Self>) -> Option<Output> {
        if !self.is_shown() {
            return self.stream.borrow_mut().poll(None, 0);
        }
        self.continue_seek();
        let wanted = self.retry.borrow().as_ref().map_or(0, |retry| retry.moment);
        self.player.with(|run, playhead| {
            let shown = Some((run, Time(playhead.time_us)));
            self.stream.borrow_mut().poll(shown, wanted)
        })
    }

    /// Repeats the pending seek if it can get further, and drops it if it never will.
    fn continue_seek(&self) {
        let Some(retry) = self
            .retry
            .take()
            .filter(|retry| retry.position == self.position())
        else {
            return;
        };
        let has_event = |run: &Run, _| self.stream.borrow().has_event(run, retry.moment);
        if self.player.with(has_event) {
            (retry.seek)(&self.player);
        } else if self.stream.borrow().may_pass(retry.moment) {
            self.retry.replace(Some(retry));
        } else {
            self.player.seek(retry.moment);
        }
    }

    fn send(self: &Rc<Self>, request: Request) {
        let Some(worker) = &self.worker else {
            return self
                .stream
                .borrow_mut()
                .receive(StreamError::Unavailable.into());
        };
        let code = self.source.take().map(|source| (source, self.stage));
        let play = Rc::downgrade(self);
        worker.send(&worker::Request::Play { code, request }, move |response| {
            if let Some(play) = play.upgrade() {
                play.receive(response.unwrap_or_else(|error| stream_error(error).into()));
            }
        });
    }

    fn receive(self: &Rc<Self>, batch: Batch) {
        self.stream.borrow_mut().receive(batch);
        // The caption must learn of an error even while playback is paused.
        if self.is_shown() && self.player.with(|run, _| self.ending(run).is_some()) {
            self.player.pause();
        }
        self.sync();
    }

    fn show(self: &Rc<Self>, run: Run) {
        if self.is_shown() {
            self.player.restart_live(run);
        } else if self.finish_opening() && self.player.tab() == Tab::Build {
            self.player.open_live(Rc::clone(self) as _, run);
            self.player.set_playing(!platform::prefers_reduced_motion());
        }
    }

    fn refuse(&self, ending: Ending) {
        let is_opening = self.finish_opening();
        if is_opening && self.player.tab() == Tab::Build {
            if matches!(ending, Ending::Error(StreamError::Load(_))) {
                // The tests stop at the same error, and also mark it in the editor.
                return controller::run_tests(&self.player);
            }
            controller::change(|state| state.pane = Pane::Cluster);
        }
        let reason = ending.notice().headline.to_string();
        let notice = if is_opening {
            reason
        } else {
            t!("play-refused", reason)
        };
        self.player.notify(notice);
    }

    /// Ends the task of [`open`]. Returns `false` if it has ended already.
    fn finish_opening(&self) -> bool {
        let resolve = self.on_opened.take();
        resolve.is_some_and(|resolve| resolve.call0(&JsValue::NULL).is_ok())
    }
}

impl LiveCluster for Play {
    fn act(self: Rc<Self>, actions: Vec<Action>) {
        self.submit(Command::Act(actions));
    }

    fn restart(self: Rc<Self>, seed: u64) {
        self.submit(Command::Start(seed));
    }

    fn is_busy(&self) -> bool {
        self.stream.borrow().is_busy()
    }

    fn retry_after(&self, moment: u64, seek: Box<dyn FnOnce(&Player)>) {
        let position = self.position();
        self.retry.replace(Some(Retry {
            position,
            moment,
            seek,
        }));
    }

    fn counterexample(&self, run: &Run) -> Option<Counterexample> {
        raftworks_stages::play::counterexample(run, self.stage)
    }

    fn render(&self, part: LivePart, state: Rc<AppState>, run: Callback<UiCommand>) -> Html {
        let player = self.player.clone();
        parts::render(UiContext { player, state, run }, part, self.stage)
    }
}

fn stream_error(error: WorkerError) -> StreamError {
    match error {
        WorkerError::Unavailable(_) => StreamError::Unavailable,
        WorkerError::Load(error) => StreamError::Load(error),
        WorkerError::Unresponsive => StreamError::Unresponsive,
        WorkerError::Crashed => StreamError::Engine(None),
    }
}
