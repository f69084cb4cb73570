//! Thin wrappers around browser APIs.
//!
//! Listeners, timers and observers are RAII guards that unregister when dropped. In native tests
//! there is no window, so lookups return `None` or a default.

mod animation_frame;
mod clipboard;
mod color_theme;
mod crash_screen;
mod deferred;
mod downloads;
mod files;
mod focus;
mod keyboard;
mod labels;
mod media_queries;
mod observers;
mod pictures;
mod storage;
mod url;
mod workers;

use std::sync::atomic::{AtomicU64, Ordering};

pub use animation_frame::FrameScheduler;
pub use clipboard::{copy_reserved, copy_to_clipboard, reserve_clipboard};
pub use color_theme::{
    custom_properties, cycle_theme, on_system_theme, set_theme, shown_theme, theme,
};
pub use crash_screen::{has_crashed, report_panic, set_recovery_link, set_unsaved_file};
pub use deferred::{TaskTimer, queue_microtask};
pub use downloads::{
    build_url, fetch_text, load_style_sheet, recording_from_element, report_failed_download,
};
pub use files::{ReadError, read_text, save_blob, save_bytes, save_text};
pub use focus::{
    blur_focused_button, close_menus, confirm_focus, cycle_focus, focus, focus_provisionally,
    has_focus_elsewhere, has_visible_focus, is_typing_ahead, is_visible, push_type_ahead,
    start_type_ahead, take_type_ahead, value_unless_focused,
};
pub use gloo_events::EventListener as Listener;
pub use gloo_timers::callback::Timeout;
pub use gloo_timers::future::TimeoutFuture;
pub use keyboard::{has_control, is_composing, latin_key};
pub use labels::label_id;
pub use media_queries::{has_coarse_pointer, prefers_reduced_motion};
pub use observers::{SizeWatcher, VisibilityWatcher, on_render};
pub use pictures::{Raster, copy_picture, svg_to_png, svg_url};
pub use storage::{
    BrowserStorage, CHAPTER_KEY, Storage, finished_key, load, remove, store, try_store,
};
pub use url::{
    fragment, history_state, import_url, navigate, open_tab, playground_url, query, reload,
    set_fragment, site_url,
};
use wasm_bindgen::JsCast;
use web_sys::{Document, Element, HtmlDocument, Window};
pub use workers::{WebWorker, WorkerPool, cpu_cores};

/// URL of the book, relative to the playground.
pub const BOOK_URL: &str = "book/index.html";
/// URL of the article "Raft in ten minutes", relative to the playground.
pub const ARTICLE_URL: &str = "raft-in-ten-minutes/";
/// URL of the contents page, relative to the playground.
pub const CONTENTS_URL: &str = "learn/";

/// Returns the window, or `None` in native tests.
pub fn window() -> Option<Window> {
    if cfg!(target_arch = "wasm32") {
        web_sys::window()
    } else {
        None
    }
}

/// Returns the document, or `None` in native tests.
pub fn document() -> Option<Document> {
    window()?.document()
}

/// Returns the document's first match of a CSS selector. An invalid selector matches nothing.
pub fn query_selector(selector: &str) -> Option<Element> {
    document()?.query_selector(selector).ok()?
}

/// Returns the matches of a CSS selector inside `root`, in document order.
pub fn query_all(root: &Element, selector: &str) -> Vec<Element> {
    let Ok(matches) = root.query_selector_all(selector) else {
        return Vec::new();
    };
    (0..matches.length())
        .filter_map(|index| Some(matches.item(index)?.unchecked_into()))
        .collect()
}

/// Calls `handle` for each event with this name, before any other listener can stop it. This lasts
/// as long as the page.
pub fn capture_events(name: &'static str, handle: impl FnMut(&web_sys::Event) + 'static) {
    if let Some(window) = window() {
        let options = gloo_events::EventListenerOptions::run_in_capture_phase();
        Listener::new_with_options(&window, name, options, handle).forget();
    }
}

/// Has the browser ask `question`, and returns whether the user agreed.
pub fn confirm(question: &str) -> bool {
    window().is_some_and(|window| window.confirm_with_message(question) == Ok(true))
}

/// Has the browser ask before it leaves the page, for as long as the result lives.
pub fn confirm_leaving() -> Option<Listener> {
    let options = gloo_events::EventListenerOptions::enable_prevent_default();
    let ask = web_sys::Event::prevent_default;
    Some(Listener::new_with_options(
        window()?.as_ref(),
        "beforeunload",
        options,
        ask,
    ))
}

/// Dispatches a custom event with this name on the window.
pub fn dispatch_event(name: &str) {
    if let (Some(window), Ok(event)) = (window(), web_sys::CustomEvent::new(name)) {
        let _ = window.dispatch_event(event.unchecked_ref());
    }
}

/// Replaces the contents of `root` with an error message, and dispatches `raftworks:refused`.
pub fn show_error(root: &Element, reason: &str) {
    root.set_inner_html("<p class=\"refused\" role=\"alert\"></p>");
    if let Some(paragraph) = root.first_element_child() {
        paragraph.set_text_content(Some(reason));
    }
    dispatch_event("raftworks:refused");
}

/// Returns the elapsed time of the placeholder animation that plays while the application loads, in
/// milliseconds.
pub fn placeholder_elapsed_ms() -> Option<f64> {
    let animations = document()?.get_animations();
    let animation: web_sys::Animation = animations.get(0).dyn_into().ok()?;
    animation.current_time()
}

/// Returns the servers that the user has tapped in the placeholder. `static/guard.js` records them.
pub fn placeholder_taps() -> Vec<u64> {
    let taps = root_attribute("data-taps").unwrap_or_default();
    taps.split(' ').filter_map(|id| id.parse().ok()).collect()
}

/// Returns the milliseconds since the page started loading, from `performance.now()`. In native
/// tests it is always 0, so time budgets never run out.
pub fn now_ms() -> f64 {
    window()
        .and_then(|window| window.performance())
        .map_or(0.0, |performance| performance.now())
}

fn root_attribute(name: &str) -> Option<String> {
    document()?.document_element()?.get_attribute(name)
}

/// Returns whether shortcuts use ⌘ instead of Ctrl, as on Apple's systems.
pub fn has_command_key() -> bool {
    // "iP" covers the iPhone, the iPad and the iPod.
    window()
        .and_then(|window| window.navigator().platform().ok())
        .is_some_and(|name| name.starts_with("Mac") || name.starts_with("iP"))
}

/// Scrolls the first element that matches `selector` into view, by the smallest possible distance.
pub fn scroll_into_view(selector: &str) {
    let Some(element) = query_selector(selector) else {
        return;
    };
    let options = web_sys::ScrollIntoViewOptions::new();
    options.set_block(web_sys::ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// Returns whether the page is hidden, for example in a background tab.
pub fn is_hidden() -> bool {
    document().is_some_and(|document| document.hidden())
}

/// Returns a random seed below one million, short enough to read aloud.
pub fn random_seed() -> u64 {
    const SEED_LIMIT: u64 = 1_000_000;
    random_id() % SEED_LIMIT
}

/// Returns a number that no other browser tab will choose. In native tests, it only counts up.
pub fn random_id() -> u64 {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    #[cfg(target_arch = "wasm32")]
    if let Ok(bits) = getrandom::u64() {
        return bits;
    }
    NEXT.fetch_add(1, Ordering::Relaxed)
}

/// Returns the milliseconds since 1970.
pub fn date_ms() -> u64 {
    js_sys::Date::now() as u64
}

/// Formats a time in milliseconds since 1970 as a local date and time.
pub fn local_time(time_ms: f64) -> String {
    let options = js_sys::JSON::parse(r#"{"dateStyle":"short","timeStyle":"short"}"#);
    let date = js_sys::Date::new(&time_ms.into());
    date.to_locale_string("en", &options.unwrap_or_default())
        .into()
}

/// Moves the focus to the first match of `selector`, once the current event's changes are rendered.
pub fn focus_after_render(selector: &'static str) {
    let timer = Timeout::new(0, move || {
        if let Some(element) = query_selector(selector) {
            focus(&element);
        }
    });
    timer.forget();
}

/// Returns the number of device pixels per CSS pixel, clamped to between 1 and 4.
pub fn pixel_ratio() -> f64 {
    window()
        .map_or(1.0, |window| window.device_pixel_ratio())
        .clamp(1.0, 4.0)
}

/// Inserts text into the focused field as if it were typed. Returns whether that succeeded.
pub fn insert_text(text: &str) -> bool {
    let Some(Ok(document)) = document().map(JsCast::dyn_into::<HtmlDocument>) else {
        return false;
    };
    let show_ui = false;
    let typed = document.exec_command_with_show_ui_and_value("insertText", show_ui, text);
    matches!(typed, Ok(true))
}
