//! The rest of the program: what nobody needs before their first click is answered.
//!
//! `cargo xtask build` finds out what that is, and makes a file of its own of it, which is
//! fetched while the reader reads. So are the texts of scenarios.

use std::cell::Cell;

use raftworks_view::scenarios;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen(raw_module = "./rest.js")]
extern "C" {
    /// Fetches it, and goes on meanwhile.
    #[wasm_bindgen(js_name = fetchRest)]
    pub(crate) fn fetch();
    #[wasm_bindgen(js_name = awaitRest)]
    fn wait();
    #[cfg(feature = "split")]
    #[wasm_bindgen(catch, js_name = prepareRest)]
    async fn prepare() -> Result<(), wasm_bindgen::JsValue>;
    #[wasm_bindgen(js_name = scenarioText)]
    fn scenario_text(path: &str) -> String;
}

thread_local! {
    static IS_THERE: Cell<bool> = const { Cell::new(false) };
}

/// The first half of the program calls this before it calls anything of the rest.
#[wasm_bindgen]
pub fn need_rest() {
    if !IS_THERE.replace(true) {
        wait();
    }
}

/// Waits for it, for a part of the program that may call all of it. False if it could not be
/// fetched.
#[cfg(feature = "split")]
pub(crate) async fn arrives() -> bool {
    let arrives = prepare().await.is_ok();
    if arrives {
        need_rest();
    }
    arrives
}

/// Lets scenarios come when they are wanted.
pub(crate) fn bring_scenarios() {
    scenarios::bring_with(scenario_text);
}
