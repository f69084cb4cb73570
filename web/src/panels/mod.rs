//! The playground's panels, such as the log table, and the sequence diagram, which can replace the
//! cluster view. They are loaded on demand. The data that a panel shows
//! comes from the module of the same name in `crates/view/src/panels/`.
//!
//! To add a panel, create its module and add a match arm to [`panel`].

mod branch_menu;
mod canvas;
mod controls;
pub(crate) mod events;
mod inspector;
mod logs;
mod members;
mod operations;
mod options;
mod properties;
mod request_form;
mod sequence;
mod state;
mod steps;
mod upcoming;
pub(crate) mod virtual_list;

use events::EventList;
pub(crate) use inspector::Inspector;
use logs::Logs;
use members::MembersForm;
use operations::OperationsPanel;
use options::SettingsForm;
use raftworks_view::app::state::Panel;
use raftworks_view::explain::why::{WhyStep, answer};
use sequence::SequenceDiagram;
use state::StateMachinePanel;
pub(crate) use steps::step_list;
use upcoming::UpcomingEvents;
use yew::prelude::*;

use crate::components::UiContext;
use crate::player::Player;

/// Renders the open panel.
pub(crate) fn panel(ui: &UiContext) -> Html {
    let (player, selection, select) = (ui.player.clone(), ui.state.selection, ui.select_callback());
    match ui.state.panel {
        Panel::Logs => logs_panel(ui),
        Panel::Events => html! { <EventList {player} {selection} {select} /> },
        Panel::Values => html! { <StateMachinePanel {player} {selection} {select} /> },
        Panel::Requests => html! { <OperationsPanel {player} {selection} {select} /> },
        Panel::Next => html! { <UpcomingEvents {player} {selection} {select} /> },
        Panel::Controls => {
            html! { <><request_form::RequestForm ..ui.clone() /><Inspector ..ui.clone() /></> }
        }
        Panel::Members => html! { <MembersForm {player} /> },
        Panel::Options => html! { <SettingsForm ..ui.clone() /> },
        Panel::Properties => html! { <properties::PropertiesPanel ..ui.clone() /> },
        // Only a recording has this panel, and renders it itself.
        Panel::Steps => Html::default(),
    }
}

/// Renders the Logs panel.
pub(crate) fn logs_panel(ui: &UiContext) -> Html {
    let (player, selection, select) = (ui.player.clone(), ui.state.selection, ui.select_callback());
    // A recording has no State panel, where the indexes are otherwise.
    let has_numbers = ui.state.is_recording;
    html! { <Logs {player} {selection} {select} {has_numbers} /> }
}

/// Renders the sequence diagram in place of the cluster view.
pub(crate) fn sequence_view(ui: &UiContext) -> Html {
    let (player, selection, select) = (ui.player.clone(), ui.state.selection, ui.select_callback());
    html! {
        <section class="stage drawn" data-part="cluster">
            <SequenceDiagram {player} {selection} {select} />
            { crate::components::cluster_pane::view_switcher(ui) }
        </section>
    }
}

/// Renders the branch menu, if there are at least two branches.
pub(crate) fn branch_menu(ui: &UiContext) -> Html {
    html! { <branch_menu::BranchMenu ..ui.clone() /> }
}

/// Pauses playback, and returns event `number` followed by its causes.
pub(crate) fn answer_now(player: &Player, number: u64) -> Vec<WhyStep> {
    player.pause();
    player.with(|run, _| answer(run, number))
}
