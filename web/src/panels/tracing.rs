//! Imports and exports traces in time slices, so that the page stays responsive.
//!
//! A task continues when the dialog is closed, and its result is kept until the next task starts.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

use raftworks_sim::Run;
use raftworks_sim::trace::Judgement;
use raftworks_sim::trace::json::{MAX_EVENTS, Replay, Telling};
use web_sys::File;
use yew::Callback;

use crate::browser::{self, TimeoutFuture, now_ms};
use crate::player::Player;
use raftworks_view::trace::Trace;
use raftworks_view::trace::reader::{Found, MAX_FILE_BYTES, Reader, Refusal};
use raftworks_view::words;

/// Time budget of one slice, in milliseconds.
const SLICE_MS: f64 = 8.0;
/// Number of bytes read from a file at a time.
const CHUNK_BYTES: u64 = 1 << 18;

/// Shared handle to the trace import and export state.
#[derive(Clone)]
pub(crate) struct Tracing(Rc<Inner>);

struct Inner {
    player: Player,
    /// ID of the current task. A task stops when it sees that the ID has changed.
    turn: Cell<u64>,
    state: RefCell<State>,
    wish: RefCell<Option<Wish>>,
    /// Called when the state changes. `None` while the dialog is closed.
    shown: RefCell<Option<Callback<()>>>,
}

/// Progress or result of the latest task.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum State {
    /// No trace is open.
    Nothing,
    /// Importing: percent done and lines read.
    Reading(u64, u64),
    /// Exporting: percent done and events written.
    Writing(u64, u64),
    /// The user cancelled the task.
    Stopped,
    /// The task failed.
    Refused(Refusal),
    /// An export of this many events succeeded.
    Saved(u64),
    /// A Raftworks trace was replayed and loaded into the player.
    Own(Rc<Own>),
    /// A trace of another implementation was imported.
    Other(Rc<Trace>),
}

/// Result of importing a Raftworks trace.
#[derive(PartialEq, Debug)]
pub(crate) struct Own {
    /// Comparison of the replayed run with the trace.
    pub replay: Replay,
    /// Verdict for each invariant.
    pub judgements: Vec<Judgement>,
    /// The recorded trace, if the replay diverged from it.
    pub trace: Option<Rc<Trace>>,
    /// Player generation of the replayed run.
    generation: u64,
}

/// Input to import a trace from.
pub(crate) enum Source {
    /// A selected or dropped file.
    File(File),
    /// Pasted text.
    Text(String),
}

/// A queued task, which the trace dialog starts once it has loaded.
pub(crate) enum Wish {
    /// Imports a trace. A Raftworks trace is then loaded into the player.
    Read(Source),
    /// Exports all simulated events of the current run.
    Save,
}

impl Source {
    fn len(&self) -> u64 {
        match self {
            Source::File(file) => file.size() as u64,
            Source::Text(text) => text.len() as u64,
        }
    }

    async fn part(&self, from: u64, to: u64) -> Option<Vec<u8>> {
        match self {
            Source::File(file) => browser::bytes_of(file, from, to).await,
            Source::Text(text) => {
                let part = text.as_bytes().get(from as usize..to as usize)?;
                Some(part.to_vec())
            }
        }
    }
}

impl PartialEq for Tracing {
    fn eq(&self, other: &Tracing) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Tracing {
    /// Creates an idle handle for `player`.
    pub(crate) fn new(player: Player) -> Tracing {
        Tracing(Rc::new(Inner {
            player,
            turn: Cell::new(0),
            state: RefCell::new(State::Nothing),
            wish: RefCell::new(None),
            shown: RefCell::new(None),
        }))
    }

    /// Returns the current state. A replay result expires once the player has a different run.
    pub(crate) fn state(&self) -> State {
        match &*self.0.state.borrow() {
            State::Own(own) if own.generation != self.0.player.generation() => State::Nothing,
            state => state.clone(),
        }
    }

    /// Sets or clears the callback for state changes.
    pub(crate) fn show(&self, shown: Option<Callback<()>>) {
        *self.0.shown.borrow_mut() = shown;
    }

    /// Cancels the current task.
    pub(crate) fn cancel(&self) {
        self.begin(State::Stopped);
    }

    /// Discards the open trace.
    pub(crate) fn close(&self) {
        self.begin(State::Nothing);
    }

    /// Queues a task, replacing any that is already queued.
    pub(crate) fn wish(&self, wish: Wish) {
        *self.0.wish.borrow_mut() = Some(wish);
        self.tell();
    }

    /// Starts the queued task, if any.
    pub(crate) fn fulfil(&self) {
        let wish = self.0.wish.take();
        match wish {
            Some(Wish::Read(source)) => self.read(source),
            Some(Wish::Save) => self.save(),
            None => {}
        }
    }

    fn read(&self, source: Source) {
        let turn = self.begin(State::Reading(0, 0));
        let tracing = self.clone();
        wasm_bindgen_futures::spawn_local(async move {
            match read(&tracing, turn, source).await {
                Some(Ok(found)) => tracing.found(found),
                Some(Err(refusal)) => tracing.set(State::Refused(refusal)),
                None => {}
            }
        });
    }

    fn save(&self) {
        let turn = self.begin(State::Writing(0, 0));
        let tracing = self.clone();
        wasm_bindgen_futures::spawn_local(async move {
            match write(&tracing, turn).await {
                Some(Ok((text, events))) => {
                    browser::save_text(words::TRACE_FILE, "text/plain", &text);
                    tracing.set(State::Saved(events));
                }
                Some(Err(refusal)) => tracing.set(State::Refused(refusal)),
                None => {}
            }
        });
    }

    fn found(&self, found: Found) {
        let state = match found {
            Found::Other(trace) => State::Other(trace),
            Found::Own(own) => {
                self.0.player.open_run(own.text, own.run);
                self.0.player.seek(own.replay.events);
                State::Own(Rc::new(Own {
                    replay: own.replay,
                    judgements: own.judgements,
                    trace: own.trace,
                    generation: self.0.player.generation(),
                }))
            }
        };
        self.set(state);
    }

    /// Cancels the current task, sets the state, and returns the next task ID.
    fn begin(&self, state: State) -> u64 {
        let turn = self.0.turn.get() + 1;
        self.0.turn.set(turn);
        self.set(state);
        turn
    }

    fn set(&self, state: State) {
        *self.0.state.borrow_mut() = state;
        self.tell();
    }

    fn tell(&self) {
        let shown = self.0.shown.borrow().clone();
        if let Some(shown) = shown {
            shown.emit(());
        }
    }

    /// Publishes progress and yields to the browser. Returns `false` if the task has been
    /// cancelled.
    async fn slice(&self, turn: u64, state: State) -> bool {
        if self.0.turn.get() == turn {
            self.set(state);
            TimeoutFuture::new(0).await;
        }
        self.0.turn.get() == turn
    }
}

fn percent(done: u64, all: u64) -> u64 {
    (done * 100).checked_div(all).unwrap_or(100).min(100)
}

/// Reads a whole trace. Returns `None` if the task is cancelled.
async fn read(tracing: &Tracing, turn: u64, source: Source) -> Option<Result<Found, Refusal>> {
    let size = source.len();
    if size > MAX_FILE_BYTES {
        return Some(Err(Refusal::TooLarge(size)));
    }
    let mut reader = Reader::default();
    let (mut from, mut until) = (0, now_ms() + SLICE_MS);
    while from < size {
        let to = (from + CHUNK_BYTES).min(size);
        let Some(bytes) = source.part(from, to).await else {
            return Some(Err(Refusal::Unreadable));
        };
        reader.feed(&bytes);
        from = to;
        loop {
            match reader.step() {
                Ok(true) => {}
                Ok(false) => break,
                Err(refusal) => return Some(Err(refusal)),
            }
            if now_ms() >= until {
                let state = State::Reading(percent(from, size), reader.lines());
                if !tracing.slice(turn, state).await {
                    return None;
                }
                until = now_ms() + SLICE_MS;
            }
        }
    }
    (tracing.0.turn.get() == turn).then(|| reader.finish())
}

/// Serializes the current run, and returns the text and its number of events. Returns `None` if the
/// task is cancelled.
async fn write(tracing: &Tracing, turn: u64) -> Option<Result<(String, u64), Refusal>> {
    let player = &tracing.0.player;
    let (run, until, events) = player.with(|run, _| {
        let actions = run.actions().to_vec();
        let again = Run::replay(Arc::clone(run.scenario()), run.seed(), actions);
        (again, run.frontier_time(), run.frontier())
    });
    let mut telling = Telling::new(run, until);
    let mut text = telling.header(&player.scenario_text()).to_string();
    let mut slice = now_ms() + SLICE_MS;
    while let Some(line) = telling.event() {
        let done = telling.run().moment();
        text.push('\n');
        text.push_str(&line.to_string());
        if text.len() as u64 > MAX_FILE_BYTES || done > MAX_EVENTS {
            return Some(Err(Refusal::RunTooLong));
        }
        if now_ms() >= slice {
            let state = State::Writing(percent(done, events), done);
            if !tracing.slice(turn, state).await {
                return None;
            }
            slice = now_ms() + SLICE_MS;
        }
    }
    if let Some(line) = telling.end() {
        text.push('\n');
        text.push_str(&line.to_string());
    }
    text.push('\n');
    let done = telling.run().moment();
    (tracing.0.turn.get() == turn).then_some(Ok((text, done)))
}
