//! Imports and exports traces (recorded executions of a Raft cluster). The work is done a few
//! milliseconds at a time, so that the page stays responsive.
//!
//! A task continues when the dialog is closed, and its result is kept until the next task starts.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

use raftworks_sim::trace::InvariantResult;
use raftworks_sim::trace::json::{MAX_EVENTS, ReplayResult, TraceWriter};
use raftworks_sim::{Run, Scenario};
use raftworks_view::recording::Review;
use raftworks_view::trace;
use raftworks_view::trace::reader::{
    LoadedTrace, MAX_FILE_BYTES, ReplayedTrace, TraceFileError, TraceReader,
};
use web_sys::File;
use yew::Callback;

use crate::platform;
use crate::platform::{TimeoutFuture, now_ms};
use crate::player::Player;
use crate::recording::open::play;

/// Time budget of one slice, in milliseconds.
const SLICE_MS: f64 = 8.0;
/// Number of bytes read from a file at a time.
const CHUNK_BYTES: u64 = 1 << 18;

/// Shared handle to the trace import and export state.
#[derive(Clone)]
pub(crate) struct TraceIo(Rc<Inner>);

struct Inner {
    player: Player,
    /// ID of the current task. A task stops when it sees that the ID has changed.
    task_id: Cell<u64>,
    state: RefCell<TraceIoState>,
    queued: RefCell<Option<TraceTask>>,
    /// Called when the state changes. `None` while the dialog is closed.
    listener: RefCell<Option<Callback<()>>>,
}

/// Progress or result of the latest task.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum TraceIoState {
    /// No trace is open.
    Idle,
    /// Importing: percent done and lines read.
    Reading(u64, u64),
    /// Exporting: percent done and events written.
    Writing(u64, u64),
    /// The user cancelled the task.
    Cancelled,
    /// The task failed.
    Failed(TraceFileError),
    /// An export of this many events succeeded.
    Saved(u64),
    /// A Raftworks trace was replayed and loaded into the player.
    Replayed(Rc<ReplaySummary>),
}

/// Result of importing a Raftworks trace.
#[derive(PartialEq, Debug)]
pub(crate) struct ReplaySummary {
    /// Comparison of the replayed run with the trace.
    pub replay: ReplayResult,
    /// Verdict for each invariant.
    pub results: Vec<InvariantResult>,
    /// The scenario that plays the states in the trace, if the replay diverged from them.
    pub recorded: Option<Arc<Scenario>>,
    /// Player generation of the replayed run.
    generation: u64,
}

/// One of the files of a trace.
pub(crate) enum TraceInput {
    /// A selected or dropped file.
    File(File),
    /// Pasted text.
    Text(String),
}

/// A queued task, which the trace dialog starts once it has loaded.
pub(crate) enum TraceTask {
    /// Imports a trace and opens it in the player.
    Read(Vec<TraceInput>),
    /// Opens the scenario that plays an imported trace.
    Play(Arc<Scenario>),
    /// Exports all simulated events of the current run.
    Save,
}

impl TraceTask {
    /// Returns the task that imports these files as one trace.
    pub(crate) fn read_files(files: Vec<File>) -> TraceTask {
        TraceTask::Read(files.into_iter().map(TraceInput::File).collect())
    }
}

impl TraceInput {
    fn name(&self) -> String {
        match self {
            TraceInput::File(file) => file.name(),
            TraceInput::Text(_) => String::new(),
        }
    }

    fn len(&self) -> u64 {
        match self {
            TraceInput::File(file) => file.size() as u64,
            TraceInput::Text(text) => text.len() as u64,
        }
    }

    async fn read_range(&self, from: u64, to: u64) -> Option<Vec<u8>> {
        match self {
            TraceInput::File(file) => platform::read_file_range(file, from, to).await,
            TraceInput::Text(text) => {
                let part = text.as_bytes().get(from as usize..to as usize)?;
                Some(part.to_vec())
            }
        }
    }
}

impl PartialEq for TraceIo {
    fn eq(&self, other: &TraceIo) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl TraceIo {
    /// Creates an idle handle for `player`.
    pub(crate) fn new(player: Player) -> TraceIo {
        TraceIo(Rc::new(Inner {
            player,
            task_id: Cell::new(0),
            state: RefCell::new(TraceIoState::Idle),
            queued: RefCell::new(None),
            listener: RefCell::new(None),
        }))
    }

    /// Returns the current state. A replay result expires once the player has a different run.
    pub(crate) fn state(&self) -> TraceIoState {
        match &*self.0.state.borrow() {
            TraceIoState::Replayed(summary) if summary.generation != self.0.player.generation() => {
                TraceIoState::Idle
            }
            state => state.clone(),
        }
    }

    /// Sets or clears the callback for state changes.
    pub(crate) fn set_listener(&self, listener: Option<Callback<()>>) {
        *self.0.listener.borrow_mut() = listener;
    }

    /// Cancels the current task.
    pub(crate) fn cancel(&self) {
        self.0.player.cancel_replay();
        self.begin(TraceIoState::Cancelled);
    }

    /// Discards the open trace.
    pub(crate) fn close(&self) {
        self.begin(TraceIoState::Idle);
    }

    /// Queues a task, replacing any that is already queued.
    pub(crate) fn queue(&self, task: TraceTask) {
        *self.0.queued.borrow_mut() = Some(task);
        self.notify();
    }

    /// Starts the queued task, if any.
    pub(crate) fn start_queued(&self) {
        let task = self.0.queued.take();
        match task {
            Some(TraceTask::Read(sources)) => self.read(sources),
            Some(TraceTask::Play(scenario)) => self.play(scenario, 0),
            Some(TraceTask::Save) => self.save(),
            None => {}
        }
    }

    fn read(&self, sources: Vec<TraceInput>) {
        let task_id = self.begin(TraceIoState::Reading(0, 0));
        let trace_io = self.clone();
        wasm_bindgen_futures::spawn_local(async move {
            match read(&trace_io, task_id, &sources).await {
                Some(Ok((LoadedTrace::External(scenario), lines))) => {
                    trace_io.play(scenario, lines);
                }
                Some(Ok((LoadedTrace::Raftworks(native), _))) => trace_io.open_replay(*native),
                Some(Err(error)) => trace_io.set(TraceIoState::Failed(error)),
                None => {}
            }
        });
    }

    fn save(&self) {
        let task_id = self.begin(TraceIoState::Writing(0, 0));
        let trace_io = self.clone();
        wasm_bindgen_futures::spawn_local(async move {
            match write(&trace_io, task_id).await {
                Some(Ok((text, events))) => {
                    platform::save_text(trace::labels::TRACE_FILE, "text/plain", &text);
                    trace_io.set(TraceIoState::Saved(events));
                }
                Some(Err(error)) => trace_io.set(TraceIoState::Failed(error)),
                None => {}
            }
        });
    }

    /// Plays a trace of `lines` lines to its end, and then shows it in the player.
    fn play(&self, scenario: Arc<Scenario>, lines: u64) {
        let task_id = self.begin(TraceIoState::Reading(100, lines));
        let (trace_io, player) = (self.clone(), self.0.player.clone());
        wasm_bindgen_futures::spawn_local(async move {
            let (id, mut review) = (player.begin_loading(), Review::new(scenario));
            let played = play(&player, id, &mut review).await;
            if player.continue_loading(id, 100) {
                player.cancel_replay();
            }
            match played {
                _ if trace_io.0.task_id.get() != task_id => {}
                Ok(true) => {
                    trace_io.close();
                    player.open_recording(review.finish());
                }
                Ok(false) => trace_io.set(TraceIoState::Cancelled),
                Err(_) => trace_io.set(TraceIoState::Failed(TraceFileError::Unreadable)),
            }
        });
    }

    fn open_replay(&self, native: ReplayedTrace) {
        self.0.player.open_run(native.scenario_text, native.run);
        self.0.player.seek(native.replay.events);
        self.set(TraceIoState::Replayed(Rc::new(ReplaySummary {
            replay: native.replay,
            results: native.results,
            recorded: native.recorded,
            generation: self.0.player.generation(),
        })));
    }

    /// Cancels the current task, sets the state, and returns the next task ID.
    fn begin(&self, state: TraceIoState) -> u64 {
        let task_id = self.0.task_id.get() + 1;
        self.0.task_id.set(task_id);
        self.set(state);
        task_id
    }

    fn set(&self, state: TraceIoState) {
        *self.0.state.borrow_mut() = state;
        self.notify();
    }

    fn notify(&self) {
        let listener = self.0.listener.borrow().clone();
        if let Some(listener) = listener {
            listener.emit(());
        }
    }

    /// Publishes progress and yields to the browser. Returns `false` if the task has been
    /// cancelled.
    async fn yield_with_progress(&self, task_id: u64, state: TraceIoState) -> bool {
        if self.0.task_id.get() == task_id {
            self.set(state);
            TimeoutFuture::new(0).await;
        }
        self.0.task_id.get() == task_id
    }
}

fn percent(done: u64, total: u64) -> u64 {
    (done * 100).checked_div(total).unwrap_or(100).min(100)
}

/// Reads a whole trace, and returns it and its number of lines. Returns `None` if the task is
/// cancelled.
async fn read(
    trace_io: &TraceIo,
    task_id: u64,
    sources: &[TraceInput],
) -> Option<Result<(LoadedTrace, u64), TraceFileError>> {
    let size = sources.iter().map(TraceInput::len).sum();
    if size > MAX_FILE_BYTES {
        return Some(Err(TraceFileError::TooLarge(size)));
    }
    let (mut reader, mut done) = (TraceReader::default(), 0);
    for source in sources {
        let progress = |bytes: u64| percent(done + bytes, size);
        if let Err(error) = read_file(trace_io, task_id, source, &mut reader, &progress).await? {
            return Some(Err(error));
        }
        done += source.len();
    }
    let lines = reader.lines();
    (trace_io.0.task_id.get() == task_id).then(|| Ok((reader.finish()?, lines)))
}

/// Reads one file. `progress` converts a position in it to a percentage of the whole trace.
async fn read_file(
    trace_io: &TraceIo,
    task_id: u64,
    source: &TraceInput,
    reader: &mut TraceReader,
    progress: &dyn Fn(u64) -> u64,
) -> Option<Result<(), TraceFileError>> {
    reader.begin_file(&source.name());
    let (mut from, mut deadline_ms) = (0, now_ms() + SLICE_MS);
    while from < source.len() {
        let to = (from + CHUNK_BYTES).min(source.len());
        let Some(bytes) = source.read_range(from, to).await else {
            return Some(Err(TraceFileError::Unreadable));
        };
        reader.feed(&bytes);
        from = to;
        loop {
            match reader.step() {
                Ok(true) => {}
                Ok(false) => break,
                Err(error) => return Some(Err(error)),
            }
            if now_ms() >= deadline_ms {
                let state = TraceIoState::Reading(progress(from), reader.lines());
                if !trace_io.yield_with_progress(task_id, state).await {
                    return None;
                }
                deadline_ms = now_ms() + SLICE_MS;
            }
        }
    }
    Some(reader.end_file())
}

/// Serializes the current run, and returns the text and its number of events. Returns `None` if the
/// task is cancelled.
async fn write(trace_io: &TraceIo, task_id: u64) -> Option<Result<(String, u64), TraceFileError>> {
    let player = &trace_io.0.player;
    let (run, until, events) = player.with(|run, _| {
        let actions = run.actions().to_vec();
        let replay = Run::replay(Arc::clone(run.scenario()), run.seed(), actions);
        (replay, run.frontier_time(), run.frontier())
    });
    let mut writer = TraceWriter::new(run, until);
    let mut text = writer.header(&player.scenario_text()).to_string();
    let mut deadline_ms = now_ms() + SLICE_MS;
    while let Some(line) = writer.next_line() {
        let done = writer.run().moment();
        text.push('\n');
        text.push_str(&line.to_string());
        if text.len() as u64 > MAX_FILE_BYTES || done > MAX_EVENTS {
            return Some(Err(TraceFileError::RunTooLong));
        }
        if now_ms() >= deadline_ms {
            let state = TraceIoState::Writing(percent(done, events), done);
            if !trace_io.yield_with_progress(task_id, state).await {
                return None;
            }
            deadline_ms = now_ms() + SLICE_MS;
        }
    }
    if let Some(line) = writer.footer() {
        text.push('\n');
        text.push_str(&line.to_string());
    }
    text.push('\n');
    let done = writer.run().moment();
    (trace_io.0.task_id.get() == task_id).then_some(Ok((text, done)))
}
