//! Toolbar of the sequence diagram: zoom, pan, axis, filters and export.

use yew::html::Scope;
use yew::prelude::*;

use super::{Diagram, Msg};
use crate::panels::canvas::{PAN, ZOOM};
use crate::ui::button;
use raftworks_view::diagram::KINDS;
use raftworks_view::t;
use raftworks_view::words;

pub(super) fn bar(diagram: &Diagram, link: &Scope<Diagram>) -> Html {
    let window = diagram.surface.window.get();
    let send = |label: &str, name: &str, title: &'static str, message: fn() -> Msg| {
        button(label, name, title, link.callback(move |()| message()))
    };
    let pressed = |label: &'static str,
                   name: &'static str,
                   title: &'static str,
                   on: bool,
                   message: Callback<MouseEvent>| {
        html! {
            <button type="button" class="button" data-action={name} {title} aria-pressed={on.to_string()} onclick={message}>{ label }</button>
        }
    };
    html! {
        <div class="diagram-bar">
            <div class="joined" role="group" aria-label={t!("sequence-zoom")}>
                { send("−", "zoom-out", t!("sequence-zoom-out"), || Msg::Zoom(ZOOM)) }
                { send("+", "zoom-in", t!("sequence-zoom-in"), || Msg::Zoom(1.0 / ZOOM)) }
                { send(t!("sequence-all"), "zoom-all", t!("sequence-zoom-all"), || Msg::Fit) }
            </div>
            <div class="joined" role="group" aria-label={t!("sequence-shift")}>
                { send("‹", "pan-left", t!("sequence-earlier"), || Msg::Pan(-PAN)) }
                { send("›", "pan-right", t!("sequence-later"), || Msg::Pan(PAN)) }
                { pressed(t!("sequence-follow"), "follow", t!("sequence-follow-title"), window.follows, link.callback(|_| Msg::Follow)) }
            </div>
            <div class="joined" role="group" aria-label={t!("sequence-measure")}>
                { pressed(t!("sequence-by-time"), "by-time", t!("sequence-by-time-title"), !window.compact, link.callback(|_| Msg::Compact(false))) }
                { pressed(t!("sequence-by-event"), "by-event", t!("sequence-by-event-title"), window.compact, link.callback(|_| Msg::Compact(true))) }
            </div>
            { choices(diagram, link) }
            <details class="menu">
                <summary class="button" data-action="diagram-save">{ t!("sequence-save") }</summary>
                <div class="menu-body">
                    { send(t!("sequence-save-svg"), "save-svg", "", || Msg::SaveSvg) }
                    { send(t!("sequence-save-png"), "save-png", "", || Msg::SavePng) }
                    { send(t!("sequence-save-shiviz"), "save-shiviz", t!("sequence-save-shiviz-title"), || Msg::SaveShiViz) }
                </div>
            </details>
        </div>
    }
}

/// Renders the menu that filters event categories and lanes.
fn choices(diagram: &Diagram, link: &Scope<Diagram>) -> Html {
    let (servers, clients) = diagram.lanes;
    let box_for = |key: String, label: String, on: bool, message: Callback<Event>| {
        html! {
            <label key={key.clone()}><input type="checkbox" data-show={key} checked={on} onchange={message} />{ label }</label>
        }
    };
    let partner = diagram.surface.choice.borrow().partner;
    html! {
        <details class="menu">
            <summary class="button" data-action="diagram-show">{ t!("sequence-show") }</summary>
            <div class="menu-body">
                <h2>{ t!("sequence-kinds") }</h2>
                <div class="checks">
                    { for KINDS.into_iter().map(|kind| box_for(
                        format!("kind-{}", kind as u8), words::kind(kind).to_owned(), diagram.surface.shows(kind),
                        link.callback(move |_| Msg::Kind(kind)))) }
                </div>
                <h2>{ t!("sequence-lanes") }</h2>
                <div class="checks">
                    { for (0..servers + clients).map(|lane| box_for(
                        format!("lane-{lane}"), words::lane(lane, servers), !diagram.surface.is_hidden(lane),
                        link.callback(move |_| Msg::Lane(lane)))) }
                </div>
                <div class="checks">
                    { box_for("partner".to_owned(), t!("sequence-only-selected").to_owned(), partner, link.callback(|_| Msg::Partner)) }
                </div>
                <h2>{ t!("sequence-shapes-title") }</h2>
                <ul class="shapes">
                    { for words::shapes().into_iter().map(|(shape, what)| html! { <li key={shape}><b>{ shape }</b>{ what }</li> }) }
                </ul>
            </div>
        </details>
    }
}
