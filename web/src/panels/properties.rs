//! Panel that shows whether each correctness property of Raft has held so far.

use raftworks_check::Property;
use raftworks_view::describe::property_meaning;
use raftworks_view::panels::properties::{PropertyStatus, properties};
use raftworks_view::t;
use yew::prelude::*;

use crate::components::caption::with_identifiers;
use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, use_player};
use crate::player::Player;

/// The properties panel.
#[component]
pub(crate) fn PropertiesPanel(ui: &UiContext) -> Html {
    let player = &ui.player;
    let views = use_player(player, |_, run, _| properties(run.world()));
    html! {
        <>
            <ul class="properties">
                { for views.iter().map(|(property, status)| row(player, *property, status)) }
            </ul>
            <p class="quiet">{ t!("properties-note") }</p>
        </>
    }
}

fn row(player: &Player, property: Property, status: &PropertyStatus) -> Html {
    let (class, glyph, verdict) = match status {
        PropertyStatus::Holds => ("holds", Some(Icon::Check), t!("properties-holds")),
        PropertyStatus::HoldsInPart => ("in-part", None, t!("properties-holds-in-part")),
        PropertyStatus::NotChecked => ("unchecked", None, t!("properties-not-checked")),
        PropertyStatus::Violated {
            is_warning: true, ..
        } => ("is-warning", None, t!("properties-warning")),
        PropertyStatus::Violated { .. } => ("is-bad", Some(Icon::Cross), t!("properties-violated")),
    };

    html! {
        <li key={property.key()} {class}>
            <b>{ property.name() }</b>{ " " }<span>{ glyph.map(icon) }{ verdict }</span>
            <p>
                { with_identifiers(property_meaning(property)) }
                if property == Property::Linearizability {
                    { " " }{ t!("properties-stale-reads") }
                } else if property == Property::LeaderCompleteness {
                    { " " }{ t!("properties-committed-entries") }
                }
                if *status == PropertyStatus::HoldsInPart {
                    { " " }{ t!("properties-unjustified-commit") }
                }
            </p>
            if let PropertyStatus::Violated { event, detail, .. } = status {
                { violation(player, *event, detail) }
            }
        </li>
    }
}

fn violation(player: &Player, event: u64, detail: &str) -> Html {
    let player = player.clone();
    let onclick = move |_: MouseEvent| player.pause_after_event(event);
    html! { <button type="button" class="moment" {onclick}>{ with_identifiers(detail) }</button> }
}
