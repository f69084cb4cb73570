//! Linked highlighting: hovering over or focusing something in one view highlights it in all views.
//!
//! Every element that represents a server, client, message or log entry names it in a `data-of`
//! attribute. Elements whose subject contains the hover target, or is part of it, get the
//! `data-lit` attribute, which the style sheet highlights. It is set outside the virtual DOM,
//! because nothing else depends on it.

use std::cell::Cell;

use wasm_bindgen::JsCast;
use web_sys::{Document, Element, Event};
use yew::prelude::*;

use crate::browser::{self, Listener};
use crate::player::{Pace, Player};
use raftworks_view::pointed::Pointed;

const OF: &str = "data-of";
pub(super) const LIT: &str = "data-lit";

thread_local! {
    static POINTED: Cell<Option<Pointed>> = const { Cell::new(None) };
}

/// Returns the current hover target.
pub fn pointed() -> Option<Pointed> {
    POINTED.get()
}

/// Sets or clears the hover target. Returns whether it changed.
pub fn point(at: Option<Pointed>) -> bool {
    let news = POINTED.replace(at) != at;
    if news {
        light();
    }
    news
}

/// Sets `data-lit` on exactly those elements that are related to the hover target.
fn light() {
    let Some(document) = browser::document() else {
        return;
    };
    let pointed = POINTED.get();
    each(&document, "[data-lit]", |it| {
        if pointed.is_none_or(|pointed| !is_lit_by(pointed, it)) {
            let _ = it.remove_attribute(LIT);
        }
    });
    let Some(pointed) = pointed else { return };
    each(&document, "[data-of]", |it| {
        if is_lit_by(pointed, it) {
            let _ = it.set_attribute(LIT, "");
        }
    });
}

fn is_lit_by(pointed: Pointed, element: &Element) -> bool {
    shown_by(element).is_some_and(|other| pointed.lights(other))
}

fn shown_by(element: &Element) -> Option<Pointed> {
    element.get_attribute(OF)?.parse().ok()
}

fn each(document: &Document, selector: &str, act: impl Fn(&Element)) {
    let Ok(found) = document.query_selector_all(selector) else {
        return;
    };
    let places = 0..found.length();
    for node in places.filter_map(|place| found.item(place)) {
        if let Some(element) = node.dyn_ref() {
            act(element);
        }
    }
}

/// Tracks the pointer and the focus, and keeps the highlights up to date as views re-render.
#[hook]
pub fn use_pointing(player: &Player) {
    use_effect_with(player.clone(), |player| {
        let follow = |name: &'static str| {
            let player = player.clone();
            let follow = move |event: &Event| {
                let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
                let shows = target.and_then(|it| it.closest("[data-of]").ok().flatten());
                if point(shows.as_ref().and_then(shown_by)) {
                    player.animate();
                }
            };
            let document = browser::document()?;
            Some(Listener::new(&document, name, follow))
        };
        let listeners = [follow("pointerover"), follow("focusin")];
        // Views re-render right after a change. Defer the update until their new elements exist.
        let changed = player.on_change(
            Pace::Calm,
            Callback::from(|_: u64| {
                if POINTED.get().is_some() {
                    browser::soon(light);
                }
            }),
        );
        move || drop((listeners, changed))
    });
}
