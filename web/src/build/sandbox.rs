//! Runs the learner's code in QuickJS (`web/npm/engine.js`). Use it only inside a
//! [worker](super::worker), because a built-in function of the engine cannot be interrupted.

use std::cell::RefCell;
use std::rc::Rc;

use js_sys::{Promise, WebAssembly};
use raftworks_stages::Program;
use raftworks_stages::javascript::{
    Engine, EngineError, MAX_INTERRUPTS, MAX_MEMORY_BYTES, RUNTIME, Script,
};
use raftworks_stages::program::MAX_REPLY_BYTES;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use super::bundles::{self, Unavailable};
use super::worker::{self, WorkerError};

/// Low enough that QuickJS detects runaway recursion before the browser's own stack overflows.
const MAX_STACK_BYTES: usize = 128 << 10;

#[wasm_bindgen]
extern "C" {
    #[derive(Clone)]
    type Bundle;
    #[wasm_bindgen(method)]
    fn start(
        this: &Bundle,
        wasm: &JsValue,
        runtime: &str,
        max_memory_bytes: usize,
        max_stack_bytes: usize,
        max_interrupts: u32,
        max_reply_chars: usize,
    ) -> Promise;

    type QuickJs;
    #[wasm_bindgen(method, js_name = invoke)]
    fn call(this: &QuickJs, function: &str, argument: &str) -> JsValue;
}

thread_local! {
    /// `build-engine.js`, once this worker has imported it.
    static BUNDLE: RefCell<Option<Bundle>> = const { RefCell::new(None) };
}

/// Compiles `source` in a new engine.
pub(super) async fn load(source: &str) -> Result<Rc<dyn Program>, WorkerError> {
    let bundle = bundle().await.map_err(WorkerError::Unavailable)?;
    let wasm = compiled_engine().await.map_err(WorkerError::Unavailable)?;

    let starting = bundle.start(
        &wasm,
        RUNTIME,
        MAX_MEMORY_BYTES,
        MAX_STACK_BYTES,
        MAX_INTERRUPTS,
        MAX_REPLY_BYTES,
    );
    let engine: QuickJs = JsFuture::from(starting)
        .await
        .map_err(|_| WorkerError::Crashed)?
        .unchecked_into();

    let script = Script::load(engine, source).map_err(WorkerError::Load)?;
    Ok(Rc::new(script))
}

async fn bundle() -> Result<Bundle, Unavailable> {
    if let Some(bundle) = BUNDLE.with_borrow(Clone::clone) {
        return Ok(bundle);
    }

    let bundle: Bundle = bundles::import("build-engine.js").await?.unchecked_into();
    BUNDLE.set(Some(bundle.clone()));
    Ok(bundle)
}

async fn compiled_engine() -> Result<JsValue, Unavailable> {
    if let Some(engine) = worker::engine() {
        return Ok(engine);
    }

    let bytes = bundles::download("quickjs.wasm").await?;
    let engine = JsFuture::from(WebAssembly::compile(&bytes))
        .await
        .map_err(|_| Unavailable::Unsupported)?;
    worker::share_engine(&engine);
    Ok(engine)
}

impl Engine for QuickJs {
    fn invoke(&self, function: &str, argument: &str) -> Result<String, EngineError> {
        worker::heartbeat();
        let reply = self.call(function, argument);
        reply.as_string().ok_or_else(|| engine_error(&reply))
    }
}

/// Decodes the number that `engine.js` returns in place of a reply.
fn engine_error(code: &JsValue) -> EngineError {
    // `engine.js` has the same constants.
    const INTERRUPTED: u8 = 0;
    const STACK_OVERFLOW: u8 = 1;
    const OUT_OF_MEMORY: u8 = 2;
    const REPLY_TOO_LONG: u8 = 3;
    const CRASHED: u8 = 4;

    match code.as_f64().map_or(OUT_OF_MEMORY, |number| number as u8) {
        INTERRUPTED => EngineError::Interrupted,
        STACK_OVERFLOW => EngineError::StackOverflow,
        REPLY_TOO_LONG => EngineError::ReplyTooLong,
        CRASHED => EngineError::Crashed,
        // `OUT_OF_MEMORY`, which `engine.js` also returns for an error that it cannot identify.
        _ => EngineError::OutOfMemory,
    }
}
