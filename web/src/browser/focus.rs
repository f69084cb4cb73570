//! Where the keyboard is, and what it is moved to.

use std::cell::RefCell;

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, HtmlInputElement};

use super::document;

/// Gives an element the focus. Those of a drawing can have it, too.
pub fn focus(element: &Element) {
    let _ = element.unchecked_ref::<HtmlElement>().focus();
}

thread_local! {
    /// What was typed for a field that was asked for and is not there yet.
    static TYPED: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// From now on, letters are for a field that was asked for.
pub fn await_field() {
    TYPED.set(Some(String::new()));
}

/// Whether a field was asked for that is not there yet.
pub fn awaits_field() -> bool {
    TYPED.with_borrow(Option::is_some)
}

/// Keeps a letter for a field that is not there yet. Says whether it is one.
pub fn type_ahead(key: &str) -> bool {
    let is_letter = key.chars().count() == 1;
    if is_letter {
        TYPED.with_borrow_mut(|typed| typed.get_or_insert_default().push_str(key));
    }
    is_letter
}

/// What was typed for this field before it was there. Letters are the page's again.
pub fn typed_ahead() -> String {
    TYPED.take().unwrap_or_default()
}

/// Whether the browser shows where the focus is: for whoever uses the keyboard.
pub fn has_visible_focus() -> bool {
    let active = document().and_then(|document| document.active_element());
    active.is_some_and(|active| active.matches(":focus-visible") == Ok(true))
}

/// Takes the focus from a button of the page; one in a dialog keeps it.
pub fn let_go_of_buttons() {
    let active = document().and_then(|document| document.active_element());
    let button = active.filter(|active| matches!(active.tag_name().as_str(), "BUTTON" | "SUMMARY"));
    if let Some(button) = button
        && button.closest("dialog").ok().flatten().is_none()
    {
        let _ = button.unchecked_ref::<HtmlElement>().blur();
    }
}

/// Gives the focus to the next element that this selector finds, or to the one before;
/// to the first, or the last, when none of them has it.
pub fn go_on(selector: &str, back: bool) {
    let Some(document) = document() else { return };
    let Ok(found) = document.query_selector_all(selector) else {
        return;
    };
    let item = |place: u32| found.item(place)?.dyn_into::<Element>().ok();
    let active = document.active_element();
    let count = found.length();
    let now = (0..count).find(|&place| active.is_some() && item(place) == active);
    let next = match now {
        Some(now) if back => now + count - 1,
        Some(now) => now + 1,
        None if back => count.saturating_sub(1),
        None => 0,
    };
    if let Some(element) = next.checked_rem(count).and_then(item) {
        focus(&element);
    }
}

/// Closes the menus that are open, but for the one that has this inside. The focus goes
/// back to where such a menu is opened.
pub fn close_menus(but: Option<&web_sys::Node>) {
    let Some(document) = document() else { return };
    let Ok(open) = document.query_selector_all(".menu[open]") else {
        return;
    };
    let menus = (0..open.length()).filter_map(|place| open.item(place)?.dyn_into::<Element>().ok());
    for menu in menus.filter(|menu| !menu.contains(but)) {
        let active = document.active_element();
        let inside = active.is_some_and(|active| menu.contains(Some(&active)));
        let _ = menu.remove_attribute("open");
        let summary = menu.query_selector("summary").ok().flatten();
        if let Some(summary) = summary.filter(|_| inside) {
            focus(&summary);
        }
    }
}

/// What a field of text shall show: what is being typed into it, as long as it has the
/// focus, whatever is drawn anew meanwhile.
pub fn unless_typed(id: &str, value: &str) -> String {
    let active = document().and_then(|document| document.active_element());
    let field = active.filter(|element| element.id() == id);
    let field = field.and_then(|element| element.dyn_into::<HtmlInputElement>().ok());
    field.map_or_else(|| value.to_owned(), |field| field.value())
}

/// Whether something outside this element has the focus.
pub fn has_focus_elsewhere(element: &Element) -> bool {
    // Inside somebody else's page, the reader is there until they come here.
    let window = super::window();
    let is_framed =
        window.is_some_and(|window| window.parent().ok().flatten().as_ref() != Some(&window));
    if is_framed && document().is_some_and(|document| !document.has_focus().unwrap_or(true)) {
        return true;
    }
    let active = document().and_then(|document| document.active_element());
    active.is_some_and(|active| active.tag_name() != "BODY" && !element.contains(Some(&active)))
}
