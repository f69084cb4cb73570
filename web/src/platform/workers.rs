//! Starts the Web Workers (`static/worker.js`) that run simulations in the background, and passes
//! messages between them and the page. The code for both sides is here.
//!
//! The page sends a [`TrialBatch`], and the worker responds with its [`BatchResults`]. They are
//! converted to JavaScript values, because JSON would not preserve `u64` seeds or infinite `f64`s.

use js_sys::{Function, Reflect};
use raftworks_labs::experiment::{BatchResults, TrialBatch};
use serde::Serialize;
use serde_wasm_bindgen::{Serializer, from_value};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Worker, WorkerOptions};
use yew::Callback;

use super::{Listener, window};

/// The limit on workers, each of which needs its own memory.
const MAX_WORKERS: usize = 8;

/// A set of workers, which are terminated when it is dropped.
pub struct WorkerPool(Vec<(Worker, [Listener; 2])>);

impl WorkerPool {
    /// Starts a worker for each CPU core but one, or none if the browser has no workers.
    /// `on_response` receives the index of a worker and its results, or `None` if that worker
    /// crashed, could not load its code, or could not decode the batch.
    pub fn start(on_response: &Callback<(usize, Option<BatchResults>)>) -> WorkerPool {
        let cores = window().map_or(1.0, |window| window.navigator().hardware_concurrency());
        let count = (cores as usize).saturating_sub(1).clamp(1, MAX_WORKERS);
        let workers = (0..count).map_while(|index| {
            let options = WorkerOptions::new();
            Reflect::set(&options, &"type".into(), &"module".into()).ok()?;
            let worker = Worker::new_with_options("worker.js", &options).ok()?;
            // An `error` event has no data, and so counts as a failure.
            let listeners = ["message", "error"].map(|name| {
                let on_response = on_response.clone();
                Listener::new(&worker, name, move |event| {
                    let message = event.dyn_ref::<MessageEvent>();
                    let response = message.and_then(|message| from_value(message.data()).ok());
                    on_response.emit((index, response));
                })
            });
            Some((worker, listeners))
        });
        WorkerPool(workers.collect())
    }

    /// Returns the number of workers.
    pub fn size(&self) -> usize {
        self.0.len()
    }

    /// Sends a batch to a worker. If that fails, there is no response, as if the worker had died.
    pub fn send(&self, index: usize, batch: &TrialBatch) {
        if let Some((worker, _)) = self.0.get(index) {
            let _ = worker.post_message(&to_js(batch));
        }
    }
}

impl Drop for WorkerPool {
    fn drop(&mut self) {
        for (worker, _) in &self.0 {
            worker.terminate();
        }
    }
}

/// Runs a batch inside a worker, and passes the results to `post_message`.
pub fn serve_request(request: JsValue, post_message: &Function) {
    let response = match from_value::<TrialBatch>(request) {
        Ok(batch) => to_js(&batch.run()),
        Err(_) => JsValue::NULL,
    };
    let _ = post_message.call1(&JsValue::NULL, &response);
}

/// Converts a message, or returns `null`, which the receiver treats as a failure.
fn to_js(message: &impl Serialize) -> JsValue {
    // A JavaScript number cannot hold every `u64` seed.
    let serializer = Serializer::new().serialize_large_number_types_as_bigints(true);
    message.serialize(&serializer).unwrap_or(JsValue::NULL)
}
