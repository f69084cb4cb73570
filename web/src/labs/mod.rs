//! The user interface of the labs: interactive pages that explore quorums, failover, performance,
//! CRDTs and security. This code is downloaded on demand.

pub(crate) mod bar;
mod cluster_source;
pub(crate) mod crdt;
mod experiment_forms;
mod experiment_page;
mod export;
mod gallery;
mod menu;
mod quorum;
mod security;
mod trial_scheduler;
pub(crate) mod trial_worker;

use raftworks_labs::quorum::{PLACEMENT_TAB, PLAN_TAB, SIZES_TAB, TOLERANCE_TAB};
use raftworks_labs::security::view::AttackCase;
use raftworks_labs::{LAB_TABS, LabParameters, restore_from_url};
use raftworks_scenario::Scenario;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::share_link;
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::timeline::playback_rate::PlaybackRate;
use yew::prelude::*;

use crate::components::caption::notices;
use crate::components::{UiContext, use_view_model};
use crate::player::UpdateRate;

/// Loads the open lab's cluster, and renders the lab or the gallery if `is_visible`.
pub(crate) fn page(ui: &UiContext, is_visible: bool) -> Html {
    html! { <LabPage ui={ui.clone()} {is_visible} /> }
}

#[derive(Properties, PartialEq)]
struct LabPageProps {
    ui: UiContext,
    is_visible: bool,
}

#[component]
fn LabPage(props: &LabPageProps) -> Html {
    let ui = &props.ui;
    if !use_loaded_lab(ui) || !props.is_visible {
        return Html::default();
    }
    match ui.state.tab {
        Tab::Labs => gallery::render(ui),
        TOLERANCE_TAB | PLACEMENT_TAB | PLAN_TAB | SIZES_TAB => quorum::render(ui),
        raftworks_labs::crdt::CrdtParameters::TAB => crdt::render(ui),
        AttackCase::TAB => security::render(ui),
        _ => experiment_forms::page(ui),
    }
}

/// Loads the cluster and the parameters whenever a section opens or the user follows a link to
/// one. Returns whether that is done, so that no lab ever shows the previous run.
#[hook]
fn use_loaded_lab(ui: &UiContext) -> bool {
    let loaded = use_state_eq(|| None::<Tab>);
    let (tab, link) = (ui.state.tab, ui.state.pending_lab_query.clone());
    let is_loaded = *loaded == Some(tab) && link.is_none();
    let ui = ui.clone();
    use_effect_with((tab, link), move |(_, link)| {
        let has_own_run = match link {
            Some(link) => !share_link::names_only_a_tab(link, &LAB_TABS),
            None => is_loaded,
        };
        // An application may have been opened from a file or the editor.
        let has_app = ui
            .player
            .with(|run, _| run.scenario().cluster.application.is_some());
        if !has_own_run && !has_app {
            cluster_source::load(&ui.player, tab, ui.state.lab_uses_my_cluster);
        }
        if let Some(link) = link {
            restore_parameters(&ui, link);
        }
        loaded.set(Some(tab));
    });
    is_loaded
}

/// Applies the lab parameters of a link, or explains why they are invalid.
fn restore_parameters(ui: &UiContext, link: &str) {
    let change = ui.player.with(|run, _| restore_from_url(link, run.world()));
    let change = change.unwrap_or_else(|error| {
        ui.player
            .notify(share_link::errors::invalid_link_notice(&error));
        UiChange::SetPendingLabQuery(None)
    });
    ui.run.emit(UiCommand::Ui(change));
}

/// Opens one of the lab's runs on the replay page, paused at its start.
fn open_replay(ui: &UiContext, scenario: Scenario) {
    ui.run
        .emit(UiCommand::Ui(UiChange::SwitchTab(Tab::LAB_REPLAY)));
    ui.player.pause();
    ui.player.open_in_current_tab(scenario);
    ui.player.set_playback_rate(PlaybackRate::Reading);
}

/// Shows the player's notice, such as an invalid link or a skipped action.
#[component]
fn LabNotice(ui: &UiContext) -> Html {
    let player = &ui.player;
    let notice = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, _, _| player.notice(),
    );
    notices(player, notice.as_deref(), None)
}
