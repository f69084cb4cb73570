//! Downloads text files and style sheets on demand.

use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use super::{dispatch_event, document, window};

/// Tells `static/boot.js` that the Build tab is about to load files, so that it reloads the page
/// if the host has a newer version.
pub fn announce_build() {
    dispatch_event("raftworks:build");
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

/// Adds a style sheet to the page unless it is there already, and waits until it applies. Returns
/// `None` if the download fails.
pub async fn load_style_sheet(url: &str) -> Option<()> {
    let document = document()?;
    let selector = ["link[data-loaded][href='", url, "']"].concat();
    if document.query_selector(&selector).ok()?.is_some() {
        return Some(());
    }

    let link = document.create_element("link").ok()?;
    link.set_attribute("rel", "stylesheet").ok()?;
    link.set_attribute("href", url).ok()?;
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
