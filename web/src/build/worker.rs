//! The Web Workers (`static/worker.js`) that run the learner's code. Both sides are here: the page
//! holds a [`Worker`], and the worker calls [`serve_request`]. They exchange JSON text.
//!
//! The engine counts the steps of a handler, but a call of a built-in function is one step however
//! long it takes. A worker therefore sends heartbeats between handlers, and the page terminates it
//! when they stop.
//!
//! A worker that compiles the engine sends it to the page, which passes it to every later worker.
//! WebKit would otherwise spend seconds on optimizing each worker's copy.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo_timers::callback::Interval;
use js_sys::{Date, Function, WebAssembly};
use raftworks_stages::javascript::LoadError;
use raftworks_stages::play::{self, Batch, Simulator};
use raftworks_stages::{Job, JobResult, Program, Stage};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wasm_bindgen::{JsCast, JsValue};
use yew::Callback;

use super::bundles::Unavailable;
use super::sandbox;
use crate::platform::{self, WebWorker};

/// The message that a worker sends before it calls a handler. Only a response is text.
const HEARTBEAT: JsValue = JsValue::TRUE;
/// The shortest time between two heartbeats, and the period of the watchdog.
const TICK_MS: u32 = 500;
/// The ticks without a heartbeat after which a worker is terminated. Ten seconds leave a slow phone
/// enough time to reach the limit on steps, which has the better explanation.
const MAX_SILENT_TICKS: u32 = 20;
/// The time after which a live cluster's worker responds with what it has, so that it never works
/// long on a run that the user has left.
const PLAY_SLICE_MS: f64 = 50.0;

/// Work for a worker.
#[derive(Serialize, Deserialize)]
pub(super) enum Request {
    /// Loads code into a fresh engine, and responds with `()`.
    Load(String),
    /// Performs a job, and responds with its [`JobResult`].
    Test {
        /// The code to load first. `None` continues with the code that is loaded.
        source: Option<String>,
        job: Job,
    },
    /// Simulates a part of a live cluster's run, and responds with a [`Batch`].
    Play {
        /// The code and its stage, in the first request only.
        code: Option<(String, Stage)>,
        request: play::Request,
    },
}

/// The reason why a request has no response. Only after `Load` is the worker still usable.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) enum WorkerError {
    /// The worker or the engine cannot be loaded.
    Unavailable(Unavailable),
    /// The learner's code cannot be compiled.
    Load(LoadError),
    /// A handler ran for too long, and the worker was terminated.
    Unresponsive,
    /// The worker failed, for example because the browser ran out of memory.
    Crashed,
}

thread_local! {
    /// The compiled `quickjs.wasm`, once a worker has compiled it. The page and each worker keep
    /// it.
    static ENGINE: RefCell<Option<JsValue>> = const { RefCell::new(None) };
}

/// A Web Worker with a watchdog. Dropping it terminates the worker.
pub(super) struct Worker(Rc<Connection>);

#[derive(Default)]
struct Connection {
    /// `None` once the worker has been terminated.
    worker: RefCell<Option<WebWorker>>,
    on_response: RefCell<Callback<Result<String, WorkerError>>>,
    /// Whether the worker has sent a message, and so has been downloaded.
    has_started: Cell<bool>,
    /// Runs from a heartbeat until the next message.
    watchdog: RefCell<Option<Interval>>,
}

impl Worker {
    /// Starts a worker, unless the browser has none. Requests can be sent at once.
    pub(super) fn start() -> Option<Worker> {
        let connection = Rc::new(Connection::default());
        let receiver = Rc::clone(&connection);
        let worker = WebWorker::start(move |message| receiver.receive(message))?;

        if let Some(engine) = engine() {
            // If this fails, the worker compiles its own.
            worker.post(&engine);
        }

        connection.worker.replace(Some(worker));
        Some(Worker(connection))
    }

    /// Sends a request. From now on, `on_response` receives all responses.
    pub(super) fn send<T: DeserializeOwned>(
        &self,
        request: &Request,
        on_response: impl Fn(Result<T, WorkerError>) + 'static,
    ) {
        let decode =
            |json: String| serde_json::from_str(&json).map_err(|_| WorkerError::Crashed)?;
        let callback = move |json: Result<String, WorkerError>| {
            let response = json.and_then(decode);
            if let Err(WorkerError::Unavailable(_)) = response {
                platform::report_failed_download();
            }
            on_response(response);
        };
        self.0.on_response.replace(callback.into());

        if let Some(worker) = &*self.0.worker.borrow() {
            worker.post(&to_message(request));
        }
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        // Both hold the connection, which would otherwise never be freed.
        self.0.worker.take();
        self.0.watchdog.take();
    }
}

impl Connection {
    fn receive(self: &Rc<Self>, message: JsValue) {
        if message.is_instance_of::<WebAssembly::Module>() {
            ENGINE.set(Some(message));
        } else if message == HEARTBEAT {
            self.has_started.set(true);
            self.restart_watchdog();
        } else if let Some(json) = message.as_string() {
            self.has_started.set(true);
            self.respond(Ok(json));
        } else if self.has_started.get() {
            self.respond(Err(WorkerError::Crashed));
        } else {
            // A worker that fails before its first message could not download its code.
            self.respond(Err(WorkerError::Unavailable(Unavailable::Disconnected)));
        }
    }

    /// Starts a timer that terminates the worker unless another message arrives.
    ///
    /// It counts ticks instead of reading a clock, which would advance while the device sleeps.
    /// Ticks in a background tab do not count, because browsers may suspend its workers.
    fn restart_watchdog(self: &Rc<Self>) {
        let connection = Rc::clone(self);
        let mut ticks = 0;
        self.watchdog.replace(Some(Interval::new(TICK_MS, move || {
            if !platform::is_hidden() {
                ticks += 1;
            }
            if ticks > MAX_SILENT_TICKS {
                connection.worker.take();
                connection.respond(Err(WorkerError::Unresponsive));
            }
        })));
    }

    fn respond(&self, response: Result<String, WorkerError>) {
        self.watchdog.take();
        let on_response = self.on_response.borrow().clone();
        on_response.emit(response);
    }
}

/// Returns the compiled engine, if this page or worker has it.
pub(super) fn engine() -> Option<JsValue> {
    ENGINE.with_borrow(Clone::clone)
}

// The rest of this file runs inside the worker.

thread_local! {
    static POST_MESSAGE: RefCell<Option<Function>> = const { RefCell::new(None) };
    /// The time of the last heartbeat, unless a response has stopped the watchdog since.
    static HEARTBEAT_AT_MS: Cell<Option<f64>> = const { Cell::new(None) };
    /// The code under test.
    static PROGRAM: RefCell<Option<Rc<dyn Program>>> = const { RefCell::new(None) };
    /// The simulator of a live cluster.
    static SIMULATOR: RefCell<Option<Simulator>> = const { RefCell::new(None) };
}

/// Performs a request inside a worker, and passes each message for the page to `post_message`.
pub(crate) fn serve_request(message: JsValue, post_message: Function) {
    // The only message that is not text is the compiled engine.
    let Some(request) = message.as_string() else {
        return ENGINE.set(Some(message));
    };

    POST_MESSAGE.set(Some(post_message));
    wasm_bindgen_futures::spawn_local(async move {
        match serde_json::from_str(&request) {
            Ok(Request::Load(source)) => respond(&load(&source).await),
            Ok(Request::Test { source, job }) => respond(&test(source, job).await),
            Ok(Request::Play { code, request }) => respond(&simulate(code, &request).await),
            Err(_) => respond::<()>(&Err(WorkerError::Crashed)),
        }
    });
}

async fn load(source: &str) -> Result<(), WorkerError> {
    PROGRAM.take();
    PROGRAM.set(Some(sandbox::load(source).await?));
    Ok(())
}

async fn test(source: Option<String>, job: Job) -> Result<JobResult, WorkerError> {
    if let Some(source) = source {
        load(&source).await?;
    }
    let program = PROGRAM.with_borrow(Clone::clone);
    Ok(job.perform(&program.ok_or(WorkerError::Crashed)?))
}

async fn simulate(
    code: Option<(String, Stage)>,
    request: &play::Request,
) -> Result<Batch, WorkerError> {
    if let Some((source, stage)) = code {
        SIMULATOR.set(Some(Simulator::new(sandbox::load(&source).await?, stage)));
    }

    let deadline_ms = Date::now() + PLAY_SLICE_MS;
    SIMULATOR.with_borrow_mut(|simulator| {
        let simulator = simulator.as_mut().ok_or(WorkerError::Crashed)?;
        Ok(simulator.serve(request, || Date::now() < deadline_ms))
    })
}

/// Sends a response to the page, which stops the watchdog. Always follow a call of the learner's
/// code with one.
pub(super) fn respond<T: Serialize>(response: &Result<T, WorkerError>) {
    HEARTBEAT_AT_MS.set(None);
    post(&to_message(response));
}

/// Keeps the compiled engine, and sends it to the page.
pub(super) fn share_engine(engine: &JsValue) {
    ENGINE.set(Some(engine.clone()));
    post(engine);
}

/// Restarts the page's watchdog, unless that has just been done.
pub(super) fn heartbeat() {
    let now_ms = Date::now();
    let is_recent = |at_ms: f64| (now_ms - at_ms).abs() < f64::from(TICK_MS);
    if !HEARTBEAT_AT_MS.get().is_some_and(is_recent) {
        HEARTBEAT_AT_MS.set(Some(now_ms));
        post(&HEARTBEAT);
    }
}

fn post(message: &JsValue) {
    if let Some(post_message) = POST_MESSAGE.with_borrow(Clone::clone) {
        let _ = post_message.call1(&JsValue::NULL, message);
    }
}

/// Serializes a message, or returns `null`, which the page treats as a failure.
fn to_message(message: &impl Serialize) -> JsValue {
    serde_json::to_string(message).map_or(JsValue::NULL, JsValue::from)
}
