//! Highlights the same item in every view. For example, when the user hovers over a server or gives
//! it the keyboard focus, that server lights up wherever it appears.
//!
//! Every element that represents a server, client, message or log entry names it in a `data-of`
//! attribute. Elements whose subject contains the hover target, or is part of it, get the
//! `data-lit` attribute, which the style sheet highlights. It is set outside the virtual DOM,
//! because nothing else depends on it.

use std::cell::Cell;

use raftworks_view::selection::hover::HoverTarget;
use wasm_bindgen::JsCast;
use web_sys::{Document, Element, Event};
use yew::prelude::*;

use crate::platform;
use crate::platform::Listener;
use crate::player::{Player, UpdateRate};

const SUBJECT_ATTRIBUTE: &str = "data-of";
pub(super) const HIGHLIGHT_ATTRIBUTE: &str = "data-lit";

thread_local! {
    static HOVER_TARGET: Cell<Option<HoverTarget>> = const { Cell::new(None) };
}

/// Returns the current hover target.
pub fn hovered() -> Option<HoverTarget> {
    HOVER_TARGET.get()
}

/// Sets or clears the hover target. Returns whether it changed.
pub fn set_hovered(target: Option<HoverTarget>) -> bool {
    let changed = HOVER_TARGET.replace(target) != target;
    if changed {
        update_highlights();
    }
    changed
}

/// Sets `data-lit` on exactly those elements that are related to the hover target.
fn update_highlights() {
    let Some(document) = platform::document() else {
        return;
    };
    let hovered = HOVER_TARGET.get();
    for_each_element(&document, "[data-lit]", |element| {
        if hovered.is_none_or(|hovered| !is_highlighted_by(hovered, element)) {
            let _ = element.remove_attribute(HIGHLIGHT_ATTRIBUTE);
        }
    });
    let Some(hovered) = hovered else { return };
    for_each_element(&document, "[data-of]", |element| {
        if is_highlighted_by(hovered, element) {
            let _ = element.set_attribute(HIGHLIGHT_ATTRIBUTE, "");
        }
    });
}

fn is_highlighted_by(hovered: HoverTarget, element: &Element) -> bool {
    subject_of(element).is_some_and(|other| hovered.highlights(other))
}

fn subject_of(element: &Element) -> Option<HoverTarget> {
    element.get_attribute(SUBJECT_ATTRIBUTE)?.parse().ok()
}

fn for_each_element(document: &Document, selector: &str, visit: impl Fn(&Element)) {
    let Ok(nodes) = document.query_selector_all(selector) else {
        return;
    };
    let indexes = 0..nodes.length();
    for node in indexes.filter_map(|index| nodes.item(index)) {
        if let Some(element) = node.dyn_ref() {
            visit(element);
        }
    }
}

/// Tracks the pointer and the focus, and keeps the highlights up to date as views re-render.
#[hook]
pub fn use_hover_highlighting(player: &Player) {
    use_effect_with(player.clone(), |player| {
        let track = |name: &'static str| {
            let player = player.clone();
            let track = move |event: &Event| {
                let target = event
                    .target()
                    .and_then(|target| target.dyn_into::<Element>().ok());
                let element = target.and_then(|target| target.closest("[data-of]").ok().flatten());
                if set_hovered(element.as_ref().and_then(subject_of)) {
                    player.request_redraw();
                }
            };
            let document = platform::document()?;
            Some(Listener::new(&document, name, track))
        };
        let listeners = [track("pointerover"), track("focusin")];
        // Views re-render right after a change. Defer the update until their new elements exist.
        let subscription = player.on_change(
            UpdateRate::Throttled,
            Callback::from(|()| {
                if HOVER_TARGET.get().is_some() {
                    platform::queue_microtask(update_highlights);
                }
            }),
        );
        move || drop((listeners, subscription))
    });
}
