//! Reads and changes the page's URL, and opens other URLs.

use wasm_bindgen::prelude::*;
use web_sys::Url;

use super::{document, root_attribute, window};

/// Returns the URL's fragment, without `#`. A `srcdoc` frame has no URL, so the element passes
/// the fragment in `data-fragment`.
pub fn fragment() -> String {
    let hash = root_attribute("data-fragment")
        .or_else(|| window()?.location().hash().ok())
        .unwrap_or_default();
    hash.trim_start_matches('#').to_owned()
}

/// Returns the URL's query, without `?`. In a `srcdoc` frame it is in `data-query`.
pub fn query() -> String {
    let search = root_attribute("data-query")
        .or_else(|| window()?.location().search().ok())
        .unwrap_or_default();
    search.trim_start_matches('?').to_owned()
}

/// Sets the URL's fragment, and the [state](history_state) of its history entry. Pushes a new history entry if `push` is set, and otherwise replaces the
/// current one.
pub fn set_fragment(fragment: &str, state: &str, push: bool) {
    let url = ["#", fragment].concat();
    let Some(Ok(history)) = window().map(|window| window.history()) else {
        return;
    };

    // If the browser rejects the update, the URL simply stays as it is.
    let _ = if push {
        history.push_state_with_url(&state.into(), "", Some(&url))
    } else {
        history.replace_state_with_url(&state.into(), "", Some(&url))
    };
}

/// Returns the state of the current history entry. It is empty if the user has typed the URL, or has
/// followed a link to it.
pub fn history_state() -> String {
    let state = window().and_then(|window| window.history().ok()?.state().ok()?.as_string());
    state.unwrap_or_default()
}

/// Reloads the page.
pub fn reload() {
    if let Some(window) = window() {
        let _ = window.location().reload();
    }
}

/// Returns the playground's URL with this fragment.
///
/// `embed.html` names the playground in `data-playground`. If that is empty, no playground is
/// hosted and the result is only the fragment.
pub fn playground_url(fragment: &str) -> String {
    let Some(base) = document().and_then(|document| document.base_uri().ok().flatten()) else {
        return String::new();
    };

    let playground = root_attribute("data-playground");
    let is_hosted = playground.as_deref() != Some("");
    match Url::new_with_base(playground.as_deref().unwrap_or_default(), &base) {
        Ok(url) if is_hosted => format!("{}{}#{fragment}", url.origin(), url.pathname()),
        _ => format!("#{fragment}"),
    }
}

/// Returns the absolute URL of a page of the site, given relative to the playground.
pub fn site_url(path: &str) -> String {
    Url::new_with_base(path, &playground_url("")).map_or_else(|_| path.to_owned(), |url| url.href())
}

#[wasm_bindgen]
extern "C" {
    /// Imports a JavaScript module.
    #[wasm_bindgen(js_name = import)]
    pub fn import_url(url: &str) -> js_sys::Promise;
}

/// Opens a URL in this browser tab.
pub fn navigate(url: &str) {
    if let Some(window) = window() {
        let _ = window.open_with_url_and_target_and_features(url, "_self", "");
    }
}

/// Opens a URL in a new browser tab.
pub fn open_tab(url: &str) {
    if let Some(window) = window() {
        let _ = window.open_with_url_and_target_and_features(url, "_blank", "noopener");
    }
}
