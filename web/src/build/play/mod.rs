//! "Play with your cluster": Explore on the learner's code, which runs in a worker.
//!
//! [`raftworks_stages::play`] explains how its results reach the player, and decides what to
//! request. This module connects that stream to the worker and the player.
//!
//! - `parts`: the caption and the other parts of Explore that differ.

mod parts;

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use raftworks_scenario::Run;
use raftworks_sim::{Action, Time};
use raftworks_stages::play::{Batch, Command, Ending, Output, Request, Stream, StreamError};
use raftworks_stages::{Stage, t};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::sandbox::NewRun;
use raftworks_view::app::share_link::ScenarioSource;
use raftworks_view::app::state::{AppState, Tab};
use raftworks_view::explain::counterexample::Counterexample;
use wasm_bindgen_futures::spawn_local;
use yew::{Callback, Html};

use super::controller;
use super::file::FILE_NAME;
use super::state::Pane;
use super::worker::{self, Worker, WorkerError};
use crate::components::UiContext;
use crate::platform;
use crate::player::{
    LiveCluster, LivePart, PendingDownload, Playback, Player, Subscription, UpdateRate,
};

/// The seed of the first run.
const FIRST_SEED: u64 = 1;

thread_local! {
    /// The latest cluster, for as long as the player keeps it.
    static LATEST: RefCell<Weak<Play>> = const { RefCell::new(Weak::new()) };
}

/// Starts a cluster that runs `source` with the features of `stage`, and shows it in Explore unless
/// the user leaves Build first. If the code cannot run, the brief says why.
///
/// If the user has acted on a cluster of the same code, returns to that instead.
pub(super) fn open(ui: &UiContext, source: &str, stage: Stage) {
    let player = ui.player.clone();
    if let Some(latest) = LATEST.with_borrow(Weak::upgrade)
        && player.has_changed_live_run()
    {
        if latest.source == source && latest.stage == stage {
            player.switch_tab(Tab::Explore);
            player.close_recording();
            return;
        }
        if !platform::confirm(t!("play-replace-question")) {
            return;
        }
    }

    let play = Play::new(&player, source, stage);
    spawn_local(async move {
        let load = async || platform::load_style_sheet(crate::recording::open::STYLE_SHEET).await;
        player.download(load, || {}).await;
        play.submit(Command::Start(FIRST_SEED));
    });
}

/// A cluster of the learner's servers. Dropping it terminates its worker.
struct Play {
    player: Player,
    source: String,
    stage: Stage,
    stream: RefCell<Stream>,
    worker: Option<Worker>,
    phase: RefCell<Phase>,
    /// The run cannot outlive its worker, so the browser asks before a reload ends the user's actions.
    unload_warning: RefCell<Option<platform::Listener>>,
    _subscription: Subscription,
}

/// The phases of a cluster, in order.
enum Phase {
    /// The worker has yet to be sent the code.
    Unsent,
    /// The worker is loading the code and starting the servers, which the status bar reports. The
    /// cluster keeps itself alive until the worker responds or fails.
    Starting {
        _play: Rc<Play>,
        _status: PendingDownload,
    },
    /// The worker has responded. The cluster lives for as long as the player keeps it.
    Started,
}

impl PartialEq for Play {
    fn eq(&self, other: &Play) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Play {
    fn new(player: &Player, source: &str, stage: Stage) -> Rc<Play> {
        Rc::new_cyclic(|play: &Weak<Play>| {
            let play = play.clone();
            let on_change = Callback::from(move |()| play.upgrade().iter().for_each(Play::sync));
            Play {
                player: player.clone(),
                source: source.to_owned(),
                stage,
                stream: RefCell::new(Stream::new(stage, FILE_NAME)),
                worker: Worker::start(),
                phase: RefCell::new(Phase::Unsent),
                unload_warning: RefCell::default(),
                _subscription: player.on_change(UpdateRate::EveryFrame, on_change),
            }
        })
    }

    fn has_started(&self) -> bool {
        matches!(*self.phase.borrow(), Phase::Started)
    }

    fn is_shown(&self) -> bool {
        self.player
            .live()
            .is_some_and(|shown| std::ptr::addr_eq(Rc::as_ptr(&shown), self))
    }

    /// Returns the reason why `run` cannot continue from its playhead, if it never will.
    fn ending(&self, run: &Run) -> Option<Ending> {
        self.stream.borrow_mut().ending(run)
    }

    fn submit(self: &Rc<Self>, command: Command) {
        self.stream.borrow_mut().submit(command);
        self.sync();
    }

    /// Does what the stream asks for. Only a change to the player or a response leads here, so
    /// nothing runs while playback is paused or the page is hidden.
    fn sync(self: &Rc<Self>) {
        self.protect_actions();
        if self.has_started() && !self.is_shown() {
            return;
        }

        while let Some(output) = self.poll() {
            match output {
                Output::Send(request) => self.send(request),
                Output::Open(run) => self.show(*run),
                Output::Act(actions) => self.player.update(|playback| playback.act(actions)),
                Output::Refuse(ending) => self.refuse(ending),
            }
        }

        let has_ended = |run: &Run, _| self.ending(run).is_some();
        if self.is_shown() && self.player.playhead().playing && self.player.with(has_ended) {
            self.player.pause();
        }
    }

    fn protect_actions(&self) {
        let has_actions = self.is_shown() && self.player.has_changed_live_run();
        let mut warning = self.unload_warning.borrow_mut();
        if has_actions != warning.is_some() {
            *warning = has_actions.then(platform::confirm_leaving).flatten();
        }
    }

    fn poll(&self) -> Option<Output> {
        if !self.is_shown() {
            return self.stream.borrow_mut().poll(None);
        }

        self.continue_seek();
        self.player.with(|run, playhead| {
            let shown = Some((run, Time(playhead.time_us)));
            self.stream.borrow_mut().poll(shown)
        })
    }

    /// Repeats the pending seek if it can get further, and drops it if it never will.
    fn continue_seek(&self) {
        let Some(target) = self.player.read(Playback::seek_target) else {
            return;
        };

        let stream = self.stream.borrow();
        let moment = self.player.with(|run, _| run.moment());
        if self.player.with(|run, _| stream.has_event(run, moment)) {
            self.player.update(|playback| playback.seek(target));
        } else if !stream.may_pass(moment) {
            self.player.update(Playback::end_seek);
        }
    }

    fn begin_starting(self: &Rc<Self>) -> Option<String> {
        let mut phase = self.phase.borrow_mut();
        if !matches!(*phase, Phase::Unsent) {
            return None;
        }
        *phase = Phase::Starting {
            _play: Rc::clone(self),
            _status: self.player.begin_download(),
        };
        Some(self.source.clone())
    }

    fn send(self: &Rc<Self>, request: Request) {
        let Some(worker) = &self.worker else {
            return self
                .stream
                .borrow_mut()
                .receive(StreamError::Unavailable.into());
        };

        let code = self.begin_starting().map(|source| (source, self.stage));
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

    /// Shows a new run. The first one opens Explore, unless the user has left Build meanwhile.
    fn show(self: &Rc<Self>, run: Run) {
        let saved = NewRun::new(run, ScenarioSource::Text(String::new()));
        let is_restart = self.has_started();
        self.phase.replace(Phase::Started);

        if is_restart {
            self.player
                .update(|playback| playback.replace(saved, Some(HistoryStep::Restart)));
        } else if self.player.tab() == Tab::Build {
            LATEST.set(Rc::downgrade(self));
            self.player
                .open_live(Rc::clone(self) as _, Playback::new(saved));
            self.player.autoplay();
        }
    }

    /// Tells the user why the cluster cannot start, or cannot perform a command.
    fn refuse(&self, ending: Ending) {
        let is_opening = !self.has_started();
        self.phase.replace(Phase::Started);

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

    fn counterexample(&self, run: &Run) -> Option<Counterexample> {
        raftworks_stages::play::counterexample(run, self.stage)
    }

    fn render(
        self: Rc<Self>,
        part: LivePart,
        state: Rc<AppState>,
        run: Callback<UiCommand>,
    ) -> Html {
        let player = self.player.clone();
        parts::render(UiContext::new(player, state, run), part, self)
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
