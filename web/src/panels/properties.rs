//! Panel that shows whether each correctness property of Raft has held so far.

use raftworks_view::panels::properties;
use raftworks_view::panels::properties::PropertyView;
use raftworks_view::t;
use yew::prelude::*;

use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, use_view_model};
use crate::player::{Player, UpdateRate};

/// The properties panel.
#[component]
pub(crate) fn PropertiesPanel(ui: &UiContext) -> Html {
    let player = &ui.player;
    let views = use_view_model(player, UpdateRate::Throttled, (), |(), run, _| {
        properties::properties(run.world())
    });
    html! {
        <>
            <p class="quiet">{ t!("label-properties-note") }</p>
            <ul class="properties">{ for views.iter().map(|view| property_row(player, view)) }</ul>
        </>
    }
}

fn property_row(player: &Player, view: &PropertyView) -> Html {
    let (class, glyph, status) = match &view.first_violation {
        None => ("holds", Icon::Check, t!("label-holds")),
        Some(_) if view.is_warning => ("warns", Icon::Cross, t!("label-warns")),
        Some(_) => ("is-bad", Icon::Cross, t!("label-violated")),
    };
    let seek_button = view.first_violation.as_ref().map(|(event, detail)| {
        let (player, event) = (player.clone(), *event);
        let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
        html! { <button type="button" class="moment" {onclick}>{ detail }</button> }
    });
    html! {
        <li key={view.number} {class}>
            { icon(glyph) }<b>{ view.name }</b><span class="hidden">{ status }</span>
            <p>{ view.meaning }</p>{ seek_button.unwrap_or_default() }
        </li>
    }
}
