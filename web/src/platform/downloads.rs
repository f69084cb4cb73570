//! Downloads text files and style sheets on demand.

use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use super::{dispatch_event, document, window};

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = ["import", "meta"], js_name = resolve)]
    fn resolve_url(specifier: &str) -> String;
}

/// Returns the URL of a file in the build folder, which also holds this module.
pub fn build_url(name: &str) -> String {
    resolve_url(&["./", name].concat())
}

/// Reports that a file of this build did not load. `static/reload.js` restarts the page if a
/// deployment has removed the build.
pub fn report_failed_download() {
    dispatch_event("raftworks:retry");
}

/// Downloads a text file. Returns `None` if that fails.
pub async fn fetch_text(url: &str) -> Option<String> {
    let window = window()?;
    let response = call_async(&window, "fetch", &Array::of1(&url.into())).await?;
    let is_ok = Reflect::get(&response, &"ok".into()).ok()?.is_truthy();
    if !is_ok {
        return None;
    }
    call_async(&response, "text", &Array::new())
        .await?
        .as_string()
}

/// Calls a method that returns a promise, and waits for its value. Returns `None` on any failure.
async fn call_async(object: &JsValue, method: &str, arguments: &Array) -> Option<JsValue> {
    let method: Function = Reflect::get(object, &method.into()).ok()?.dyn_into().ok()?;
    let promise: Promise = method.apply(object, arguments).ok()?.dyn_into().ok()?;
    JsFuture::from(promise).await.ok()
}

/// Waits for the text of the recording that `<raft-playground>` sends to `embed.js`. Returns `None`
/// outside an embed.
pub async fn recording_from_element() -> Option<String> {
    let window = window()?;
    let recording = Reflect::get(&window, &"raftworksRecording".into()).ok()?;
    let promise: Promise = recording.dyn_into().ok()?;
    JsFuture::from(promise).await.ok()?.as_string()
}

/// Adds a style sheet of the build to the page unless it is there already, and waits until it
/// applies. Returns `None` if the download fails.
pub async fn load_style_sheet(name: &str) -> Option<()> {
    let document = document()?;
    let selector = ["link[data-loaded][href$='/", name, "']"].concat();
    if document.query_selector(&selector).ok()?.is_some() {
        return Some(());
    }

    let link = document.create_element("link").ok()?;
    link.set_attribute("rel", "stylesheet").ok()?;
    link.set_attribute("href", &build_url(name)).ok()?;
    let loaded = Promise::new(&mut |resolve, reject| {
        let _ = link.add_event_listener_with_callback("load", &resolve);
        let _ = link.add_event_listener_with_callback("error", &reject);
    });

    let head = document.query_selector("head").ok()??;
    head.append_child(&link).ok()?;
    JsFuture::from(loaded).await.ok()?;

    // Only a sheet that has loaded is marked, so the next call retries one that has failed.
    link.set_attribute("data-loaded", "").ok()
}
