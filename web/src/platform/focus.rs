//! Moves the keyboard focus. Also buffers the characters that the user types before an input field
//! has appeared, so that they are not lost.

use std::cell::RefCell;

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, HtmlInputElement};

use super::{document, window};

/// Focuses an HTML or SVG element.
pub fn focus(element: &Element) {
    let _ = element.unchecked_ref::<HtmlElement>().focus();
}

/// Focuses `element` for want of a better place. [`has_focus_elsewhere`] ignores it, so that a
/// component whose effects have yet to run can still take the focus, until [`confirm_focus`].
pub fn focus_provisionally(element: Element) {
    focus(&element);
    PROVISIONAL.set(Some(element));
}

/// Makes a provisional focus final, because the user has gone on from there.
pub fn confirm_focus() {
    PROVISIONAL.take();
}

fn active_element() -> Option<Element> {
    document()?.active_element()
}

thread_local! {
    /// Characters typed for an input field that has not been rendered yet.
    static TYPE_AHEAD: RefCell<Option<String>> = const { RefCell::new(None) };
    /// The last element that was given to [`focus_provisionally`].
    static PROVISIONAL: RefCell<Option<Element>> = const { RefCell::new(None) };
}

/// Starts buffering typed characters for an input field that is about to appear.
///
/// The buffer starts with `text`.
pub fn start_type_ahead(text: &str) {
    TYPE_AHEAD.set(Some(text.to_owned()));
}

/// Returns whether typed characters are being buffered.
pub fn is_typing_ahead() -> bool {
    TYPE_AHEAD.with_borrow(Option::is_some)
}

/// Buffers `key` if it is a single character. Returns whether it was buffered.
pub fn push_type_ahead(key: &str) -> bool {
    let is_char = key.chars().count() == 1;
    if is_char {
        TYPE_AHEAD.with_borrow_mut(|typed| typed.get_or_insert_default().push_str(key));
    }
    is_char
}

/// Returns the buffered characters and stops buffering.
pub fn take_type_ahead() -> String {
    TYPE_AHEAD.take().unwrap_or_default()
}

/// Returns whether the focused element matches `:focus-visible`, which indicates keyboard use.
pub fn has_visible_focus() -> bool {
    active_element().is_some_and(|active| active.matches(":focus-visible") == Ok(true))
}

/// Removes the focus from the focused button, unless it is inside a dialog or has the attribute
/// `data-keeps-focus`.
pub fn blur_focused_button() {
    let Some(active) = active_element() else {
        return;
    };
    let is_button = matches!(active.tag_name().as_str(), "BUTTON" | "SUMMARY");
    let keeps_focus = matches!(active.closest("dialog, [data-keeps-focus]"), Ok(Some(_)));
    if is_button && !keeps_focus {
        let _ = active.unchecked_ref::<HtmlElement>().blur();
    }
}

/// Focuses the next element that matches `selector`, or the previous one if `back` is set, and
/// fires a `select` event at it.
///
/// Wraps around. If no matching element has the focus, starts at the first or the last one.
pub fn cycle_focus(selector: &str, back: bool) {
    let Some(document) = document() else { return };
    let Ok(elements) = document.query_selector_all(selector) else {
        return;
    };

    let item = |index: u32| elements.item(index)?.dyn_into::<Element>().ok();
    let active = document.active_element();
    let count = elements.length();
    let current = (0..count).find(|&index| active.is_some() && item(index) == active);
    let next = match current {
        Some(current) if back => current + count - 1,
        Some(current) => current + 1,
        None if back => count.saturating_sub(1),
        None => 0,
    };
    let Some(element) = next.checked_rem(count).and_then(item) else {
        return;
    };

    focus(&element);
    let options = web_sys::EventInit::new();
    options.set_bubbles(true);
    if let Ok(event) = web_sys::Event::new_with_event_init_dict("select", &options) {
        let _ = element.dispatch_event(&event);
    }
}

/// Closes all open menus except the one that contains `except`.
///
/// If a closed menu contained the focus, the focus moves to the button that opens it.
pub fn close_menus(except: Option<&web_sys::Node>) {
    let Some(document) = document() else { return };
    let Ok(open) = document.query_selector_all(".menu[open]") else {
        return;
    };

    let menus = (0..open.length()).filter_map(|index| open.item(index)?.dyn_into::<Element>().ok());
    for menu in menus.filter(|menu| !menu.contains(except)) {
        let had_focus = active_element().is_some_and(|active| menu.contains(Some(&active)));
        let _ = menu.remove_attribute("open");
        if had_focus && let Ok(Some(summary)) = menu.query_selector("summary") {
            focus(&summary);
        }
    }
}

/// Returns the text to render in the input with this `id`.
///
/// That is its current contents while it has the focus, and `value` otherwise, so that a re-render
/// never overwrites what the user is typing.
pub fn value_unless_focused(id: &str, value: &str) -> String {
    active_element()
        .filter(|element| element.id() == id)
        .and_then(|element| element.dyn_into::<HtmlInputElement>().ok())
        .map_or_else(|| value.to_owned(), |field| field.value())
}

/// Returns whether the focus is on something outside `element`.
pub fn has_focus_elsewhere(element: &Element) -> bool {
    // In an iframe, assume that the user is busy with the host page until the frame gets the focus.
    let is_framed =
        window().is_some_and(|window| window.parent().ok().flatten().as_ref() != Some(&window));
    if is_framed && document().is_some_and(|document| !document.has_focus().unwrap_or(true)) {
        return true;
    }

    let active = active_element();
    if PROVISIONAL.with_borrow(|provisional| *provisional == active) {
        return false;
    }

    // The body is the active element when nothing has the focus.
    active.is_some_and(|active| active.tag_name() != "BODY" && !element.contains(Some(&active)))
}

/// Returns whether `element` is in the page, and is not hidden by `display` or `visibility`.
pub fn is_visible(element: &Element) -> bool {
    let visibility = window()
        .and_then(|window| window.get_computed_style(element).ok().flatten())
        .and_then(|style| style.get_property_value("visibility").ok());
    let area = element.get_bounding_client_rect();
    visibility.as_deref() == Some("visible") && area.width() + area.height() > 0.0
}
