//! The user interface of the labs: interactive pages that explore quorums, failover, performance,
//! CRDTs and security. This code is downloaded on demand.

mod bar;
mod control;
pub(crate) mod crdt;
mod crdt_player;
mod form;
mod gallery;
mod menu;
mod page;
mod save_buttons;
mod security;
mod site_picture;
mod trial_scheduler;
pub(crate) mod trial_worker;

use raftworks_labs::crdt::CrdtParameters;
use raftworks_labs::security::view::AttackCase;
use raftworks_labs::{LabParameters, restore_from_url};
use raftworks_scenario::Scenario;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::share_link;
use raftworks_view::app::state::{Tab, UiChange};
use yew::prelude::*;

use crate::components::caption::notices;
use crate::components::{UiContext, use_player, use_style_sheet};

/// The style sheet of the Labs tab. An embedded comparison does not need it.
const STYLE_SHEET: &str = "labs.css";

/// Renders the open lab, or else the gallery.
pub(crate) fn render(ui: &UiContext) -> Html {
    html! { <Labs ..ui.clone() /> }
}

#[component]
fn Labs(ui: &UiContext) -> Html {
    let handle = ui.clone();
    use_effect_with(ui.state.pending_lab_query.clone(), move |link| {
        if let Some(link) = link {
            restore_inputs(&handle, link);
        }
    });
    let is_styled = use_style_sheet(&ui.player, STYLE_SHEET);

    // Until the link has been read, a lab would start measuring other inputs.
    if !is_styled || ui.state.pending_lab_query.is_some() {
        return Html::default();
    }

    let page = match ui.state.tab {
        CrdtParameters::TAB => crdt::render(ui),
        AttackCase::TAB => security::render(ui),
        tab => match raftworks_labs::gallery::form(tab) {
            Some(form) => form::render(ui, form),
            None => gallery::render(ui),
        },
    };
    html! { <>{ bar::render(ui) }{ page }</> }
}

/// Applies the inputs in a link, or explains why they are invalid.
fn restore_inputs(ui: &UiContext, link: &str) {
    let change = restore_from_url(link).unwrap_or_else(|error| {
        ui.player
            .notify(share_link::errors::invalid_link_notice(&error));
        UiChange::SetPendingLabQuery(None)
    });
    ui.run.emit(UiCommand::Ui(change));
}

/// Plays a scenario in Explore, where Undo brings back the previous run.
fn open_in_explore(ui: &UiContext, scenario: Scenario) {
    ui.run
        .emit(UiCommand::Ui(UiChange::SwitchTab(Tab::Explore)));
    ui.player.open_in_current_tab(scenario);
    ui.player.autoplay();
}

/// Shows the player's notice, such as an invalid link or a skipped action.
#[component]
fn LabNotice(ui: &UiContext) -> Html {
    let player = &ui.player;
    let notice = use_player(player, |player, _, _| player.notice());
    notices(player, notice.as_deref(), None)
}
