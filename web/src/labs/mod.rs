//! The user interface of the labs: interactive pages that explore quorums, failover, performance,
//! CRDTs and security. This code is downloaded on demand.

pub(crate) mod crdt;
mod equivocation_proof;
mod experiment_forms;
mod experiment_page;
mod export;
pub(crate) mod quorum;
mod security;
mod trial_scheduler;

use raftworks_labs::security::view::AttackCase;
use raftworks_labs::{LabParameters, restore_from_url};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::share_link;
use raftworks_view::app::state::UiChange;
use yew::prelude::*;

use crate::components::caption::notices;
use crate::components::icons::{Icon, icon};
use crate::components::menu::menu;
use crate::components::{UiContext, use_view_model};
use crate::player::UpdateRate;

/// Renders the open lab, which must be one that replaces the cluster view.
pub(crate) fn page(ui: &UiContext) -> Html {
    match ui.state.tab {
        raftworks_labs::crdt::TAB => crdt::render(ui),
        AttackCase::TAB => security::render(ui),
        _ => experiment_forms::page(ui),
    }
}

/// Renders the open lab's question as a menu that lists the other labs' questions.
fn question_menu(ui: &UiContext, question: &'static str) -> Html {
    let items = ui.player.with(|run, _| raftworks_labs::menu(run.world()));
    let summary = html! { <><b>{ question }</b>{ icon(Icon::ChevronDown) }</> };
    menu(ui, "questions", question, summary, &items)
}

/// Shows the player's notice, such as an invalid link or a skipped action. Also parses and applies
/// the lab query of a link that the user followed.
#[component]
fn LabNotice(ui: &UiContext) -> Html {
    let player = &ui.player;
    let key = (
        ui.state.pending_lab_query.clone(),
        player.clone(),
        ui.run.clone(),
    );
    use_effect_with(key, |(pending, player, run)| {
        let Some(query) = pending else { return };
        let change = player.with(|run, _| restore_from_url(query, run.world()));
        let change = change.unwrap_or_else(|error| {
            player.notify(move || share_link::errors::invalid_link_notice(&error));
            UiChange::SetPendingLabQuery(None)
        });
        run.emit(UiCommand::Ui(change));
    });
    let notice = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, _, _| player.notice(),
    );
    notices(player, notice.as_deref(), None)
}
