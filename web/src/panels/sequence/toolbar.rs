//! Toolbar of the sequence diagram: zoom, pan, axis, filters and export.

use raftworks_view::sequence::EVENT_CATEGORIES;
use raftworks_view::{describe, sequence, t};
use yew::html::Scope;
use yew::prelude::*;

use super::{DiagramMsg, SequenceDiagram};
use crate::components::button;
use crate::panels::canvas::{PAN_STEP, ZOOM_STEP};

pub(super) fn toolbar(diagram: &SequenceDiagram, link: &Scope<SequenceDiagram>) -> Html {
    let window = diagram.surface.window.get();
    let is_unfolded = diagram.surface.filter.borrow().unfolds_heartbeats;
    let send = |label: &str, name: &str, title: &'static str, message: fn() -> DiagramMsg| {
        button(label, name, title, link.callback(move |()| message()))
    };
    let pressed = |label: &'static str,
                   name: &'static str,
                   title: &'static str,
                   on: bool,
                   message: Callback<MouseEvent>| {
        html! {
            <button
                type="button"
                class="button"
                data-action={name}
                {title}
                aria-pressed={on.to_string()}
                onclick={message}
            >
                { label }
            </button>
        }
    };
    html! {
        <div class="diagram-bar">
            <div class="joined" role="group" aria-label={t!("sequence-zoom")}>
                { send("−", "zoom-out", t!("sequence-zoom-out"), || DiagramMsg::Zoom(ZOOM_STEP)) }
                { send("+", "zoom-in", t!("sequence-zoom-in"), || DiagramMsg::Zoom(1.0 / ZOOM_STEP)) }
                { send(t!("sequence-all"), "zoom-all", t!("sequence-zoom-all"), || DiagramMsg::Fit) }
            </div>
            <div class="joined" role="group" aria-label={t!("sequence-shift")}>
                { send("‹", "pan-left", t!("sequence-earlier"), || DiagramMsg::Pan(-PAN_STEP)) }
                { send("›", "pan-right", t!("sequence-later"), || DiagramMsg::Pan(PAN_STEP)) }
                {
                    pressed(
                        t!("sequence-follow"),
                        "follow",
                        t!("sequence-follow-title"),
                        window.follows_playhead,
                        link.callback(|_| DiagramMsg::ToggleFollow),
                    )
                }
            </div>
            <div class="joined" role="group" aria-label={t!("sequence-scale")}>
                {
                    pressed(
                        t!("sequence-by-time"),
                        "by-time",
                        t!("sequence-by-time-title"),
                        !window.compact,
                        link.callback(|_| DiagramMsg::Compact(false)),
                    )
                }
                {
                    pressed(
                        t!("sequence-by-event"),
                        "by-event",
                        t!("sequence-by-event-title"),
                        window.compact,
                        link.callback(|_| DiagramMsg::Compact(true)),
                    )
                }
            </div>
            {
                pressed(
                    t!("sequence-unfold"),
                    "unfold-heartbeats",
                    t!("sequence-unfold-title"),
                    is_unfolded,
                    link.callback(|_| DiagramMsg::ToggleHeartbeats),
                )
            }
            { filter_menu(diagram, link) }
            { send(t!("sequence-save"), "save-svg", t!("sequence-save-svg"), || DiagramMsg::SaveSvg) }
        </div>
    }
}

/// Renders the menu that filters event categories and lanes.
fn filter_menu(diagram: &SequenceDiagram, link: &Scope<SequenceDiagram>) -> Html {
    let (servers, clients) = diagram.lanes;
    let checkbox = |key: String, label: String, on: bool, message: Callback<Event>| {
        html! {
            <label key={key.clone()}>
                <input type="checkbox" data-show={key} checked={on} onchange={message} />
                { label }
            </label>
        }
    };
    let selected_only = diagram.surface.filter.borrow().selected_lane_only;
    html! {
        <details class="menu">
            <summary class="button" data-action="diagram-show">{ t!("sequence-show") }</summary>
            <div class="menu-body">
                <h2>{ t!("sequence-kinds") }</h2>
                <div class="checks">
                    { for EVENT_CATEGORIES.into_iter().map(|kind| checkbox(
                        format!("kind-{}", kind as u8),
                        sequence::labels::category_label(kind).to_owned(),
                        diagram.surface.shows(kind),
                        link.callback(move |_| DiagramMsg::ToggleCategory(kind)))) }
                </div>
                <h2>{ t!("sequence-lanes") }</h2>
                <div class="checks">
                    { for (0..servers + clients).map(|lane| checkbox(
                        format!("lane-{lane}"), describe::lane(lane, servers), !diagram.surface.is_hidden(lane),
                        link.callback(move |_| DiagramMsg::ToggleLane(lane)))) }
                </div>
                <div class="checks">
                    {
                        checkbox(
                            "partner".to_owned(),
                            t!("sequence-only-selected").to_owned(),
                            selected_only,
                            link.callback(|_| DiagramMsg::ToggleSelectedOnly),
                        )
                    }
                </div>
                <h2>{ t!("sequence-shapes-title") }</h2>
                <ul class="shapes">
                    { for sequence::labels::legend().into_iter().map(|(shape, meaning)| html! {
                        <li key={shape}><b>{ shape }</b>{ meaning }</li>
                    }) }
                </ul>
            </div>
        </details>
    }
}
