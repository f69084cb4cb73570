//! Thin wrappers around browser APIs.
//!
//! Listeners, timers and observers are RAII guards that unregister when dropped. In native tests
//! there is no window, so lookups return `None` or a default.

mod deferred;
mod focus;
mod storage;
mod workers;

use std::cell::Cell;
use std::panic::PanicHookInfo;
use std::rc::Rc;

pub use deferred::{TaskTimer, queue_microtask};
pub use focus::{
    blur_focused_button, close_menus, cycle_focus, focus, has_focus_elsewhere, has_visible_focus,
    is_typing_ahead, push_type_ahead, start_type_ahead, take_type_ahead, value_unless_focused,
};
pub use gloo_events::EventListener as Listener;
pub use gloo_timers::callback::Timeout;
pub use gloo_timers::future::TimeoutFuture;
use js_sys::{Array, Function, Reflect};
pub use storage::{
    BRANCHES_KEY, CHAPTER_KEY, REDO_KEY, load, load_for_session, remove, store, store_for_session,
};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Blob, BlobPropertyBag, Document, Element, HtmlCanvasElement, HtmlDocument, HtmlElement,
    IntersectionObserver, IntersectionObserverEntry, ResizeObserver, ResizeObserverEntry, Url,
    Window,
};
pub use workers::{WorkerPool, serve_request};

/// URL of the book, relative to the playground.
pub const BOOK_URL: &str = "book/index.html";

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
    let animation = document()?.get_animations().get(0);
    animation
        .dyn_into::<web_sys::Animation>()
        .ok()?
        .current_time()
}

/// Returns the milliseconds since the page started loading, from `performance.now()`.
pub fn now_ms() -> f64 {
    let performance = window().and_then(|window| window.performance());
    performance.map_or(0.0, |performance| performance.now())
}

/// Reads an attribute of `<html>`.
fn root_attribute(name: &str) -> Option<String> {
    document()?.document_element()?.get_attribute(name)
}

/// Returns the URL's fragment, without `#`. A `srcdoc` frame has no URL, so the element passes
/// the fragment in `data-fragment`.
pub fn fragment() -> String {
    let hash = root_attribute("data-fragment").or_else(|| window()?.location().hash().ok());
    hash.unwrap_or_default().trim_start_matches('#').to_owned()
}

/// Returns the URL's query, without `?`. In a `srcdoc` frame it is in `data-query`.
pub fn query() -> String {
    let search = root_attribute("data-query").or_else(|| window()?.location().search().ok());
    let search = search.unwrap_or_default();
    search.trim_start_matches('?').to_owned()
}

/// Replaces the URL's query without navigating.
pub fn set_query(query: &str) {
    let Some(window) = window() else { return };
    let hash = window.location().hash().unwrap_or_default();
    set_url(&format!("?{query}{hash}"), false);
}

/// Sets the URL's fragment. Pushes a new history entry if `push` is set, and otherwise replaces the
/// current one.
pub fn set_fragment(fragment: &str, push: bool) {
    set_url(&["#", fragment].concat(), push);
}

fn set_url(url: &str, push: bool) {
    let Some(Ok(history)) = window().map(|window| window.history()) else {
        return;
    };
    // If the browser rejects the update, the URL simply stays as it is.
    let _ = if push {
        history.push_state_with_url(&JsValue::NULL, "", Some(url))
    } else {
        history.replace_state_with_url(&JsValue::NULL, "", Some(url))
    };
}

/// Returns the user's preferred language codes, most preferred first.
pub fn preferred_languages() -> Vec<String> {
    let languages = window().map(|window| window.navigator().languages());
    let codes = languages.iter().flat_map(Array::iter);
    codes.filter_map(|code| code.as_string()).collect()
}

/// Sets the document's `lang` attribute and title.
pub fn set_language(code: &str, title: &str) {
    if let Some(document) = document() {
        document.set_title(title);
        if let Some(root) = document.document_element() {
            let _ = root.set_attribute("lang", code);
        }
    }
}

/// Returns the playground's URL with this fragment and the language, if one was chosen.
///
/// `embed.html` names the playground in `data-playground`. If that is empty, no playground is
/// hosted and the result is only the fragment.
pub fn playground_url(fragment: &str) -> String {
    let Some(base) = document().and_then(|document| document.base_uri().ok().flatten()) else {
        return String::new();
    };
    let playground = root_attribute("data-playground");
    let url = Url::new_with_base(playground.as_deref().unwrap_or_default(), &base).ok();
    let Some(url) = url.filter(|_| playground.as_deref() != Some("")) else {
        return format!("#{fragment}");
    };
    let query = match raftworks_view::app::share_link::language(&query()) {
        Some(language) => format!("?lang={}", language.code()),
        None => String::new(),
    };
    format!("{}{}{query}#{fragment}", url.origin(), url.pathname())
}

/// Opens a URL in a new browser tab.
pub fn open_tab(url: &str) {
    if let Some(window) = window() {
        let _ = window.open_with_url_and_target_and_features(url, "_blank", "noopener");
    }
}

fn media(query: &str) -> Option<web_sys::MediaQueryList> {
    window()?.match_media(query).ok().flatten()
}

/// Returns whether the user prefers reduced motion.
pub fn prefers_reduced_motion() -> bool {
    media("(prefers-reduced-motion: reduce)").is_some_and(|query| query.matches())
}

/// Returns whether the primary pointer is coarse, as on a touchscreen.
pub fn has_coarse_pointer() -> bool {
    media("(pointer: coarse)").is_some_and(|query| query.matches())
}

/// Returns whether the viewport is phone-sized, so that panels are shown as bottom sheets.
pub fn is_narrow() -> bool {
    media("(max-width: 560px)").is_some_and(|query| query.matches())
}

/// Returns whether the single-column layout is active, which shows the selection in a bottom sheet.
pub fn is_one_column() -> bool {
    media("(max-width: 1000px)").is_some_and(|query| query.matches())
}

/// Scrolls the first element that matches `selector` into view, by the smallest possible distance.
pub fn scroll_into_view(selector: &str) {
    let element = document().and_then(|document| document.query_selector(selector).ok()?);
    let options = web_sys::ScrollIntoViewOptions::new();
    options.set_block(web_sys::ScrollLogicalPosition::Nearest);
    if let Some(element) = element {
        element.scroll_into_view_with_scroll_into_view_options(&options);
    }
}

/// Returns whether the page is hidden, for example in a background tab.
pub fn is_hidden() -> bool {
    document().is_some_and(|document| document.hidden())
}

/// Returns a random seed below one million, short enough to read aloud.
pub fn random_seed() -> u64 {
    const SEED_LIMIT: u64 = 1_000_000;
    #[cfg(target_arch = "wasm32")]
    let bits = getrandom::u64().unwrap_or_else(|_| now_ms() as u64);
    #[cfg(not(target_arch = "wasm32"))]
    let bits = now_ms() as u64;
    bits % SEED_LIMIT
}

/// Copies `text` to the clipboard, and calls `done` with whether that succeeded.
pub fn copy_to_clipboard(text: &str, done: impl FnOnce(bool) + 'static) {
    let Some(window) = window() else {
        return done(false);
    };
    let clipboard = Reflect::get(&window.navigator(), &"clipboard".into());
    // The Clipboard API only exists in secure contexts.
    if clipboard.is_ok_and(|clipboard| clipboard.is_undefined()) {
        return done(false);
    }
    let written = window.navigator().clipboard().write_text(text);
    wasm_bindgen_futures::spawn_local(async move {
        done(wasm_bindgen_futures::JsFuture::from(written).await.is_ok());
    });
}

/// Sets the theme to `light` or `dark`. `None` follows the system setting.
pub fn set_theme(theme: Option<&str>) {
    let root = document().and_then(|document| document.document_element());
    if let Some(root) = root {
        let _ = match theme {
            Some(theme) => root.set_attribute("data-theme", theme),
            None => root.remove_attribute("data-theme"),
        };
    }
}

/// Themes in cycling order. `None` follows the system setting.
const THEMES: [Option<&str>; 3] = [None, Some("light"), Some("dark")];

/// Switches to the next theme: system, light, dark.
pub fn cycle_theme() {
    let (current, _) = theme();
    let index = THEMES.iter().position(|theme| *theme == current.as_deref());
    let next = index.map_or(0, |index| index + 1) % THEMES.len();
    set_theme(THEMES[next]);
}

/// Reports a panic to the crash guard, a script that outlives this WebAssembly instance.
pub fn report_panic(info: &PanicHookInfo<'_>) {
    call_guard("panicked", &info.to_string());
}

/// Gives the crash guard a link that restores the current state after a panic.
pub fn set_recovery_link(link: &str) {
    call_guard("keep", link);
}

/// Gives the crash guard the localized strings to display after a panic.
pub fn set_guard_strings(strings: &[&str]) {
    call_guard("teach", &strings.join("\n"));
}

fn call_guard(method: &str, text: &str) {
    let Some(window) = window() else { return };
    let guard = Reflect::get(&window, &"raftworksGuard".into());
    let Ok(guard) = guard else { return };
    if let Ok(function) = Reflect::get(&guard, &method.into())
        && let Some(function) = function.dyn_ref::<Function>()
    {
        let _ = function.call1(&guard, &text.into());
    }
}

/// A reusable `requestAnimationFrame` callback.
///
/// The closure is allocated once and runs at most once per request. Dropping the value cancels a
/// pending request.
pub struct FrameScheduler {
    closure: Closure<dyn FnMut(f64)>,
    pending: Rc<Cell<Option<i32>>>,
}

impl FrameScheduler {
    /// Creates the callback without scheduling it. `draw` receives the frame's timestamp in
    /// milliseconds.
    pub fn new(draw: impl Fn(f64) + 'static) -> FrameScheduler {
        let pending = Rc::new(Cell::new(None));
        let request_id = Rc::clone(&pending);
        FrameScheduler {
            closure: Closure::new(move |time| {
                request_id.set(None);
                draw(time);
            }),
            pending,
        }
    }

    /// Schedules one call before the next repaint, unless one is already pending.
    pub fn request(&self) {
        if self.pending.get().is_some() {
            return;
        }
        if let Some(window) = window() {
            let function = self.closure.as_ref().unchecked_ref();
            self.pending
                .set(window.request_animation_frame(function).ok());
        }
    }

    /// Cancels the pending request, if any.
    pub fn cancel(&self) {
        if let (Some(window), Some(id)) = (window(), self.pending.take()) {
            let _ = window.cancel_animation_frame(id);
        }
    }
}

impl Drop for FrameScheduler {
    fn drop(&mut self) {
        self.cancel();
    }
}

/// Guard for an `IntersectionObserver` that reports whether an element is in the viewport.
pub struct VisibilityWatcher {
    observer: IntersectionObserver,
    _closure: Closure<dyn FnMut(Array)>,
}

impl VisibilityWatcher {
    /// Calls `changed` with the element's initial visibility, and again on every change.
    pub fn watch(element: &Element, changed: impl Fn(bool) + 'static) -> Option<VisibilityWatcher> {
        let closure = Closure::new(move |entries: Array| {
            // Several entries may be queued. Only the last one is current.
            let last: JsValue = entries.get(entries.length().saturating_sub(1));
            if let Ok(entry) = last.dyn_into::<IntersectionObserverEntry>() {
                changed(entry.is_intersecting());
            }
        });
        let observer = IntersectionObserver::new(closure.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(VisibilityWatcher {
            observer,
            _closure: closure,
        })
    }
}

impl Drop for VisibilityWatcher {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Guard for a `ResizeObserver` that reports the size of an element.
pub struct SizeWatcher {
    observer: ResizeObserver,
    _closure: Closure<dyn FnMut(Array)>,
}

impl SizeWatcher {
    /// Calls `changed` with the element's initial width and height in CSS pixels, and again on
    /// every change.
    pub fn watch(element: &Element, changed: impl Fn(f64, f64) + 'static) -> Option<SizeWatcher> {
        let closure = Closure::new(move |entries: Array| {
            let last: JsValue = entries.get(entries.length().saturating_sub(1));
            if let Ok(entry) = last.dyn_into::<ResizeObserverEntry>() {
                let area = entry.content_rect();
                changed(area.width(), area.height());
            }
        });
        let observer = ResizeObserver::new(closure.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(SizeWatcher {
            observer,
            _closure: closure,
        })
    }
}

impl Drop for SizeWatcher {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Returns the number of device pixels per CSS pixel, clamped to between 1 and 4.
pub fn pixel_ratio() -> f64 {
    window()
        .map_or(1.0, |window| window.device_pixel_ratio())
        .clamp(1.0, 4.0)
}

/// Returns the explicitly selected theme, if any, and whether the system prefers dark mode.
///
/// Colors only change when this pair does, so it can serve as a cache key.
pub fn theme() -> (Option<String>, bool) {
    let root = document().and_then(|document| document.document_element());
    let chosen = root.and_then(|root| root.get_attribute("data-theme"));
    (
        chosen,
        media("(prefers-color-scheme: dark)").is_some_and(|query| query.matches()),
    )
}

/// Calls `changed` when the system switches between light and dark mode.
pub fn on_system_theme(changed: impl Fn() + 'static) -> Option<Listener> {
    let query = media("(prefers-color-scheme: dark)")?;
    Some(Listener::new(&query, "change", move |_| changed()))
}

/// Returns the computed values of these CSS custom properties on `element`.
pub fn custom_properties(element: &Element, names: &[&str]) -> Vec<String> {
    let style = window().and_then(|window| window.get_computed_style(element).ok().flatten());
    let value = |name: &&str| {
        let value = style
            .as_ref()
            .and_then(|style| style.get_property_value(name).ok());
        value.unwrap_or_default().trim().to_owned()
    };
    names.iter().map(value).collect()
}

/// Downloads `text` as a file with the given name and MIME type.
pub fn save_text(name: &str, mime_type: &str, text: &str) {
    let options = BlobPropertyBag::new();
    options.set_type(mime_type);
    let parts = Array::of1(&text.into());
    if let Ok(blob) = Blob::new_with_str_sequence_and_options(&parts, &options) {
        save(name, &blob);
    }
}

/// Downloads the contents of a canvas as a PNG file.
pub fn save_png(name: &'static str, canvas: &HtmlCanvasElement) {
    let done = Closure::once_into_js(move |blob: JsValue| {
        if let Ok(blob) = blob.dyn_into::<Blob>() {
            save(name, &blob);
        }
    });
    let _ = canvas.to_blob(done.unchecked_ref());
}

fn save(name: &str, blob: &Blob) {
    let Ok(url) = Url::create_object_url_with_blob(blob) else {
        return;
    };
    let link = document().and_then(|document| document.create_element("a").ok());
    if let Some(link) = link.and_then(|link| link.dyn_into::<HtmlElement>().ok()) {
        let _ = link.set_attribute("href", &url);
        let _ = link.set_attribute("download", name);
        link.click();
    }
    // The download has started, and the browser holds its own reference to the blob.
    let _ = Url::revoke_object_url(&url);
}

/// Reads the byte range `from..to` of a file. Returns `None` if the read fails.
pub async fn read_file_range(file: &web_sys::File, from: u64, to: u64) -> Option<Vec<u8>> {
    let part = file.slice_with_f64_and_f64(from as f64, to as f64).ok()?;
    let bytes = wasm_bindgen_futures::JsFuture::from(part.array_buffer());
    Some(js_sys::Uint8Array::new(&bytes.await.ok()?).to_vec())
}

/// Inserts text into the focused field as if it were typed. Returns whether that succeeded.
pub fn insert_text(text: &str) -> bool {
    let document = document().and_then(|document| document.dyn_into::<HtmlDocument>().ok());
    let typed = document
        .map(|document| document.exec_command_with_show_ui_and_value("insertText", false, text));
    matches!(typed, Some(Ok(true)))
}
