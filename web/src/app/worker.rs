//! Routes the requests that a Web Worker receives to the module that serves them.

use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};

use crate::tabs::lazy::{Build, Labs, LazyModule as _};

/// The entry point of a Web Worker (`static/worker.js`): performs a request, and passes each
/// response to `post_message`. The protocols are in the lazily loaded modules, and only the Build
/// tab sends text or a compiled module.
#[wasm_bindgen]
pub fn work(request: JsValue, post_message: js_sys::Function) {
    wasm_bindgen_futures::spawn_local(async move {
        if request.is_string() || request.is_instance_of::<js_sys::WebAssembly::Module>() {
            if let Some(build) = Build::fetch().await {
                return (build.serve_request)(request, post_message);
            }
        } else if let Some(labs) = Labs::fetch().await {
            return (labs.serve_request)(request, &post_message);
        }

        // The page treats a message that it cannot decode as a failure.
        let _ = post_message.call1(&JsValue::NULL, &JsValue::NULL);
    });
}
