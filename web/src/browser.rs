//! What the page needs of the browser, owned by values that release it when
//! they are dropped.

mod focus;
mod storage;
mod turns;
mod workers;

use std::cell::Cell;
use std::panic::PanicHookInfo;
use std::rc::Rc;

use js_sys::{Array, Function, Reflect};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Blob, BlobPropertyBag, Document, Element, HtmlCanvasElement, HtmlDocument, HtmlElement,
    IntersectionObserver, IntersectionObserverEntry, ResizeObserver, ResizeObserverEntry, Url,
    Window,
};

pub use focus::{
    await_field, awaits_field, close_menus, focus, go_on, has_focus_elsewhere, has_visible_focus,
    let_go_of_buttons, type_ahead, typed_ahead, unless_typed,
};
pub use gloo_events::EventListener as Listener;
pub use storage::{
    BRANCHES, CHAPTER, UNDONE, forget, load, load_for_session, store, store_for_session,
};
pub use turns::{Timer, Turns, sleep, soon};
pub use workers::{WorkerPool, serve_request};

/// URL of the book, relative to the playground.
pub const BOOK: &str = "book/index.html";

/// The window, when there is one: native tests have none.
pub fn window() -> Option<Window> {
    if cfg!(target_arch = "wasm32") {
        web_sys::window()
    } else {
        None
    }
}

/// The document, when there is one.
pub fn document() -> Option<Document> {
    window()?.document()
}

/// Tells the window that something happened.
pub fn announce(name: &str) {
    if let (Some(window), Ok(event)) = (window(), web_sys::CustomEvent::new(name)) {
        let _ = window.dispatch_event(event.unchecked_ref());
    }
}

/// Says why there is nothing to see, instead of showing something else.
pub fn refuse(root: &Element, reason: &str) {
    root.set_inner_html("<p class=\"refused\" role=\"alert\"></p>");
    if let Some(place) = root.first_element_child() {
        place.set_text_content(Some(reason));
    }
    announce("raftworks:refused");
}

/// How far the picture has come that moves until the program is there, in milliseconds.
pub fn film_ms() -> Option<f64> {
    let animation = document()?.get_animations().get(0);
    animation
        .dyn_into::<web_sys::Animation>()
        .ok()?
        .current_time()
}

/// Milliseconds since the page started.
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

/// Puts another query into the address, without going anywhere.
pub fn set_query(query: &str) {
    let Some(window) = window() else { return };
    let hash = window.location().hash().unwrap_or_default();
    set_address(&format!("?{query}{hash}"), false);
}

/// Puts another fragment into the address, as a step in the browser's history or not.
pub fn set_fragment(fragment: &str, is_step: bool) {
    set_address(&["#", fragment].concat(), is_step);
}

fn set_address(address: &str, is_step: bool) {
    let Some(Ok(history)) = window().map(|window| window.history()) else {
        return;
    };
    // A browser that refuses keeps the address that it has.
    let _ = if is_step {
        history.push_state_with_url(&JsValue::NULL, "", Some(address))
    } else {
        history.replace_state_with_url(&JsValue::NULL, "", Some(address))
    };
}

/// The codes of the languages that the reader prefers, the best first.
pub fn preferred_languages() -> Vec<String> {
    let languages = window().map(|window| window.navigator().languages());
    let codes = languages.iter().flat_map(Array::iter);
    codes.filter_map(|code| code.as_string()).collect()
}

/// Which language the document is in, and what it is called in it.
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
pub fn address_with(fragment: &str) -> String {
    let Some(base) = document().and_then(|document| document.base_uri().ok().flatten()) else {
        return String::new();
    };
    let playground = root_attribute("data-playground");
    let url = Url::new_with_base(playground.as_deref().unwrap_or_default(), &base).ok();
    let Some(url) = url.filter(|_| playground.as_deref() != Some("")) else {
        return format!("#{fragment}");
    };
    let query = match raftworks_view::link::language(&query()) {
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

/// Whether the reader asked for less motion.
pub fn prefers_reduced_motion() -> bool {
    media("(prefers-reduced-motion: reduce)").is_some_and(|query| query.matches())
}

/// Whether the page is touched, and not pointed at.
pub fn is_touched() -> bool {
    media("(pointer: coarse)").is_some_and(|query| query.matches())
}

/// Whether the page is as narrow as a telephone: panels are sheets then.
pub fn is_narrow() -> bool {
    media("(max-width: 560px)").is_some_and(|query| query.matches())
}

/// Whether the parts of the page stand below each other: what is selected is a sheet
/// then.
pub fn is_one_column() -> bool {
    media("(max-width: 1000px)").is_some_and(|query| query.matches())
}

/// Scrolls as little as it takes to see this element.
pub fn scroll_into_view(selector: &str) {
    let element = document().and_then(|document| document.query_selector(selector).ok()?);
    let options = web_sys::ScrollIntoViewOptions::new();
    options.set_block(web_sys::ScrollLogicalPosition::Nearest);
    if let Some(element) = element {
        element.scroll_into_view_with_scroll_into_view_options(&options);
    }
}

/// Whether the page is hidden, as in another tab.
pub fn is_hidden() -> bool {
    document().is_some_and(|document| document.hidden())
}

/// A fresh seed, short enough to read aloud.
pub fn fresh_seed() -> u64 {
    const LARGEST: u64 = 1_000_000;
    #[cfg(target_arch = "wasm32")]
    let bits = getrandom::u64().unwrap_or_else(|_| now_ms() as u64);
    #[cfg(not(target_arch = "wasm32"))]
    let bits = now_ms() as u64;
    bits % LARGEST
}

/// Puts text on the clipboard. Calls back with whether that worked.
pub fn copy(text: &str, done: impl FnOnce(bool) + 'static) {
    let Some(window) = window() else {
        return done(false);
    };
    let clipboard = Reflect::get(&window.navigator(), &"clipboard".into());
    // There is none where the page is not served securely.
    if clipboard.is_ok_and(|clipboard| clipboard.is_undefined()) {
        return done(false);
    }
    let written = window.navigator().clipboard().write_text(text);
    wasm_bindgen_futures::spawn_local(async move {
        done(wasm_bindgen_futures::JsFuture::from(written).await.is_ok());
    });
}

/// The theme that the reader chose: `light`, `dark`, or nothing for the system's.
pub fn set_theme(theme: Option<&str>) {
    let root = document().and_then(|document| document.document_element());
    if let Some(root) = root {
        let _ = match theme {
            Some(theme) => root.set_attribute("data-theme", theme),
            None => root.remove_attribute("data-theme"),
        };
    }
}

/// The themes, in the order in which they are offered: the system's, light, dark.
const THEMES: [Option<&str>; 3] = [None, Some("light"), Some("dark")];

/// The theme after the one that is shown.
pub fn next_theme() {
    let (now, _) = theme();
    let place = THEMES.iter().position(|theme| *theme == now.as_deref());
    let next = place.map_or(0, |place| place + 1) % THEMES.len();
    set_theme(THEMES[next]);
}

/// Tells the guard, which lives outside this instance, that it is no more.
pub fn report_panic(info: &PanicHookInfo<'_>) {
    call_guard("panicked", &info.to_string());
}

/// Tells the guard which link brings back what the reader sees.
pub fn keep_link(link: &str) {
    call_guard("keep", link);
}

/// Tells the guard what to say when this instance is no more.
pub fn teach_guard(words: &[&str]) {
    call_guard("teach", &words.join("\n"));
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

/// Calls a closure before the next frame is drawn, as often as it is asked to.
/// One closure for the whole life; nothing is called when nothing is asked for.
pub struct Frames {
    closure: Closure<dyn FnMut(f64)>,
    pending: Rc<Cell<Option<i32>>>,
}

impl Frames {
    /// `draw` gets the frame's time in milliseconds.
    pub fn new(draw: impl Fn(f64) + 'static) -> Frames {
        let pending = Rc::new(Cell::new(None));
        let taken = Rc::clone(&pending);
        Frames {
            closure: Closure::new(move |time| {
                taken.set(None);
                draw(time);
            }),
            pending,
        }
    }

    /// Asks for one call before the next frame.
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

    /// Takes the request back.
    pub fn cancel(&self) {
        if let (Some(window), Some(id)) = (window(), self.pending.take()) {
            let _ = window.cancel_animation_frame(id);
        }
    }
}

impl Drop for Frames {
    fn drop(&mut self) {
        self.cancel();
    }
}

/// Watches whether an element is in view.
pub struct InView {
    observer: IntersectionObserver,
    _closure: Closure<dyn FnMut(Array)>,
}

impl InView {
    /// Calls back at once and whenever it changes.
    pub fn watch(element: &Element, changed: impl Fn(bool) + 'static) -> Option<InView> {
        let closure = Closure::new(move |entries: Array| {
            // Several may have queued up; only the last one is true now.
            let last: JsValue = entries.get(entries.length().saturating_sub(1));
            if let Ok(entry) = last.dyn_into::<IntersectionObserverEntry>() {
                changed(entry.is_intersecting());
            }
        });
        let observer = IntersectionObserver::new(closure.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(InView {
            observer,
            _closure: closure,
        })
    }
}

impl Drop for InView {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Watches how large an element is.
pub struct Resized {
    observer: ResizeObserver,
    _closure: Closure<dyn FnMut(Array)>,
}

impl Resized {
    /// Calls back at once and whenever it changes, with the width and height
    /// in CSS pixels.
    pub fn watch(element: &Element, changed: impl Fn(f64, f64) + 'static) -> Option<Resized> {
        let closure = Closure::new(move |entries: Array| {
            let last: JsValue = entries.get(entries.length().saturating_sub(1));
            if let Ok(entry) = last.dyn_into::<ResizeObserverEntry>() {
                let area = entry.content_rect();
                changed(area.width(), area.height());
            }
        });
        let observer = ResizeObserver::new(closure.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(Resized {
            observer,
            _closure: closure,
        })
    }
}

impl Drop for Resized {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Device pixels per CSS pixel.
pub fn pixel_ratio() -> f64 {
    window()
        .map_or(1.0, |window| window.device_pixel_ratio())
        .clamp(1.0, 4.0)
}

/// What names the theme now; another value means other colours.
pub fn theme() -> (Option<String>, bool) {
    let root = document().and_then(|document| document.document_element());
    let chosen = root.and_then(|root| root.get_attribute("data-theme"));
    (
        chosen,
        media("(prefers-color-scheme: dark)").is_some_and(|query| query.matches()),
    )
}

/// Calls back when the system's theme changes.
pub fn on_system_theme(changed: impl Fn() + 'static) -> Option<Listener> {
    let query = media("(prefers-color-scheme: dark)")?;
    Some(Listener::new(&query, "change", move |_| changed()))
}

/// The values of these custom properties at an element.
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

/// Hands a text to the reader as a file.
pub fn save_text(name: &str, kind: &str, text: &str) {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    let parts = Array::of1(&text.into());
    if let Ok(blob) = Blob::new_with_str_sequence_and_options(&parts, &options) {
        save(name, &blob);
    }
}

/// Hands a picture to the reader as a file.
pub fn save_picture(name: &'static str, canvas: &HtmlCanvasElement) {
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
    // The download has begun; the browser keeps what it needs.
    let _ = Url::revoke_object_url(&url);
}

/// A part of a file.
pub async fn bytes_of(file: &web_sys::File, from: u64, to: u64) -> Option<Vec<u8>> {
    let part = file.slice_with_f64_and_f64(from as f64, to as f64).ok()?;
    let bytes = wasm_bindgen_futures::JsFuture::from(part.array_buffer());
    Some(js_sys::Uint8Array::new(&bytes.await.ok()?).to_vec())
}

/// Types text into the field that has the focus. Says whether that worked.
pub fn insert_text(text: &str) -> bool {
    let document = document().and_then(|document| document.dyn_into::<HtmlDocument>().ok());
    let typed = document
        .map(|document| document.exec_command_with_show_ui_and_value("insertText", false, text));
    matches!(typed, Some(Ok(true)))
}
