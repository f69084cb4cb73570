//! The playground's panels, such as the list of events, and the sequence diagram, which can replace
//! the cluster view. They are loaded on demand. Many have a view model in the module of the same
//! name in `crates/view/src/panels/`.
//!
//! To add a panel, create its module, and add a `Panel` variant and its match arm in [`panel`].

mod alerts;
mod branch_menu;
mod canvas;
mod controls;
mod diagram;
pub(crate) mod events;
mod expectations;
mod faults;
mod history;
mod inspector;
mod members;
mod operations;
mod properties;
pub(crate) mod saved_runs;
mod sequence;
mod server_name;
mod state;
mod steps;
mod upcoming;
pub(crate) mod virtual_list;

pub(crate) use alerts::{Alerts, file_of_alert};
pub(crate) use branch_menu::BranchMenu;
use events::EventList;
pub(crate) use expectations::UnmetExpectations;
pub(crate) use faults::Faults;
pub(crate) use history::{History, NewestLine};
pub(crate) use inspector::Inspector;
use members::MembersForm;
use operations::OperationsPanel;
use raftworks_view::app::state::Panel;
pub(crate) use saved_runs::{LatestRun, SavedRunList};
use sequence::SequenceDiagram;
use state::StateMachinePanel;
pub(crate) use steps::step_list;
use upcoming::UpcomingEvents;
use yew::prelude::*;

use crate::components::UiContext;

/// Renders the open panel, or else the controls of the selection.
pub(crate) fn panel(ui: &UiContext) -> Html {
    match ui.state.panel.unwrap_or(Panel::Controls) {
        Panel::Events => html! { <EventList ..ui.clone() /> },
        Panel::Values => html! { <StateMachinePanel ..ui.clone() /> },
        Panel::Requests => html! { <OperationsPanel ..ui.clone() /> },
        Panel::Next => html! { <UpcomingEvents ..ui.clone() /> },
        Panel::Controls => html! { <Inspector ..ui.clone() /> },
        Panel::Members => html! { <MembersForm ..ui.clone() /> },
        Panel::Properties => html! { <properties::PropertiesPanel ..ui.clone() /> },
        Panel::History => html! { <History ..ui.clone() /> },
        // A recording and Explore render these themselves.
        Panel::Steps | Panel::More => Html::default(),
    }
}

/// Renders the sequence diagram in place of the cluster view.
pub(crate) fn sequence_view(ui: &UiContext) -> Html {
    html! {
        <section class="stage drawn" data-part="cluster">
            <SequenceDiagram ..ui.clone() />
        </section>
    }
}
