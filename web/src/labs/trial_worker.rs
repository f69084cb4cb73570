//! The Web Workers that run the trials of experiments. Both sides are here: the page holds a
//! [`TrialWorker`], and the worker calls [`serve_request`].
//!
//! The page sends a [`Series`], and the worker responds with its [`Trial`]s. They are
//! converted to JavaScript values, because JSON would not preserve `u64` seeds or infinite `f64`s.

use js_sys::Function;
use raftworks_labs::experiment::{Series, Trial};
use serde::Serialize;
use serde_wasm_bindgen::{Serializer, from_value};
use wasm_bindgen::JsValue;
use yew::Callback;

use crate::platform::WebWorker;

/// A worker that runs batches of trials.
pub(super) struct TrialWorker(WebWorker);

impl TrialWorker {
    /// Starts a worker, unless the browser has none. `on_response` receives the results of each
    /// batch, or `None` if the worker crashed, could not load its code, or could not decode the
    /// batch.
    pub(super) fn start(on_response: Callback<Option<Vec<Trial>>>) -> Option<TrialWorker> {
        WebWorker::start(move |message| on_response.emit(from_value(message).ok())).map(TrialWorker)
    }

    /// Sends a batch to the worker.
    pub(super) fn send(&self, batch: &Series) {
        self.0.post(&to_js(batch));
    }
}

/// Runs a batch inside a worker, and passes the results to `post_message`.
pub(crate) fn serve_request(request: JsValue, post_message: &Function) {
    let response = match from_value::<Series>(request) {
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
