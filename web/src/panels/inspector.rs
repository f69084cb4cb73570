//! The panel of the selected server, link, message or client, and the cluster's settings.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Host, ServerId, Time};
use raftworks_view::app::commands::selection_buttons;
use raftworks_view::app::state::UiChange;
use raftworks_view::controls::{Prominence, example_line, pickers};
use raftworks_view::explain::selection::selection_caption;
use raftworks_view::panels::inspector::{InspectorField, fields};
use raftworks_view::selection::Selection;
use raftworks_view::server_names::server_name;
use raftworks_view::t;
use web_sys::Element;
use yew::prelude::*;

use super::controls::{ButtonView, PickerView, button_row, line_hint, picker};
use super::server_name::ServerName;
use crate::components::caption::with_identifiers;
use crate::components::{UiContext, use_view_model};
use crate::platform::{self, label_id};
use crate::player::UpdateRate;

#[derive(PartialEq)]
struct InspectorView {
    headline: String,
    details: String,
    buttons: Vec<ButtonView>,
    pickers: Vec<PickerView>,
    fields: Vec<InspectorField>,
    /// The links of a selected server, each with the server at its other end.
    links: Vec<(ServerId, Selection)>,
    example_line: Option<String>,
}

impl InspectorView {
    fn new(world: &ScenarioWorld, now: Time, selection: Selection) -> InspectorView {
        let (headline, details) = selection_caption(world, now, selection);
        InspectorView {
            headline,
            details,
            buttons: selection_buttons(world, selection)
                .into_iter()
                .map(|button| ButtonView::new(world, button))
                .collect(),
            pickers: pickers(world, selection)
                .into_iter()
                .map(|picker| PickerView::new(world, picker))
                .collect(),
            fields: fields(world, selection),
            links: links(world, selection),
            example_line: example_line(world, selection),
        }
    }
}

/// The inspector panel.
#[component]
pub(crate) fn Inspector(ui: &UiContext) -> Html {
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        ui.state.selection,
        |selection, run, playhead| {
            InspectorView::new(run.world(), Time(playhead.time_us), *selection)
        },
    );

    let section = use_node_ref();
    use_effect_with((ui.state.selection, section.clone()), |(_, section)| {
        if let Some(section) = section.cast::<Element>() {
            show_from_top(&section);
        }
    });

    let kind = match ui.state.selection {
        Selection::Server(_) => "of-server",
        Selection::Link(..) | Selection::Message(_) | Selection::Client(_) => "of-traffic",
        Selection::Cluster | Selection::Nothing => "of-cluster",
    };
    html! {
        <section
            ref={section}
            class={classes!("inspector", kind)}
            data-part="inspector"
            aria-labelledby={label_id(t!("inspector-title"))}
        >
            <div class="inspector-text">
                <h2>{ with_identifiers(&view.headline) }</h2>
                <p>{ with_identifiers(&view.details) }</p>
            </div>
            { button_row(ui, &view.buttons, Prominence::Major) }
            { for view.pickers.iter().map(|setting| picker(ui, setting)) }
            if !view.fields.is_empty() {
                <dl class="facts">
                    { for view.fields.iter().map(|field| html! {
                        <div><dt>{ with_identifiers(&field.name) }</dt><dd>{ with_identifiers(&field.value) }</dd></div>
                    }) }
                </dl>
            }
            <div class="text-links">
                { button_row(ui, &view.buttons, Prominence::Request) }
                { button_row(ui, &view.buttons, Prominence::Minor) }
                { link_row(ui, &view.links) }
            </div>
            if let Selection::Server(server) = ui.state.selection && !view.fields.is_empty() {
                <ServerName key={server.0} player={ui.player.clone()} {server} />
            }
            { view.example_line.as_ref().map(|line| line_hint(ui, line)) }
        </section>
    }
}

/// Scrolls back to the headline for a new selection. Also takes the focus if that was lost, since
/// the button that made the selection may be gone.
fn show_from_top(section: &Element) {
    if let Ok(Some(panel)) = section.closest(".open-panel") {
        panel.set_scroll_top(0);
        if !platform::has_focus_elsewhere(&panel) {
            platform::focus(&panel);
        }
    }
}

fn links(world: &ScenarioWorld, selection: Selection) -> Vec<(ServerId, Selection)> {
    let Selection::Server(id) = selection else {
        return Vec::new();
    };
    if !selection.exists_in(world) || world.is_recording() {
        return Vec::new();
    }

    world
        .hosts()
        .iter()
        .map(Host::id)
        .filter(|peer| *peer != id)
        .map(|peer| (peer, Selection::Link(id.min(peer), id.max(peer))))
        .collect()
}

/// Renders buttons that select a server's links, which are hard to hit with a finger in the
/// picture.
fn link_row(ui: &UiContext, links: &[(ServerId, Selection)]) -> Html {
    html! {
        if !links.is_empty() {
            <div class="peers" role="group" aria-labelledby={label_id(t!("selected-link-to"))}>
                <span aria-hidden="true">{ t!("selected-link-to") }</span>
                { for links.iter().map(|&(server, link)| html! {
                    <button
                        type="button"
                        class="plain"
                        translate="no"
                        data-peer={server.to_string()}
                        onclick={ui.change_on_click(UiChange::ShowControls(link))}
                    >
                        { server_name(server) }
                    </button>
                }) }
            </div>
        }
    }
}
