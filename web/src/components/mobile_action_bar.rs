//! A bar of buttons for phones, which offers the main commands for whatever the user has selected,
//! such as a server. The style sheet hides it on larger screens.

use raftworks_view::app::commands::context_commands;
use raftworks_view::app::state::{Panel, Tab, UiChange};
use raftworks_view::selection::Selection;
use raftworks_view::t;
use yew::prelude::*;

use super::cluster_pane::{WriteButton, more_controls_item};
use super::menu::item;
use super::{UiContext, use_view_model};
use crate::player::UpdateRate;

/// Shows the main commands for the selection, or else the write button and a button that opens the
/// panels.
#[component]
pub fn MobileActionBar(ui: &UiContext) -> Html {
    let state = &ui.state;
    let commands = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        state.selection,
        |selection, run, _| context_commands(run.world(), *selection),
    );
    if state.is_presenting || state.tab != Tab::Explore {
        return Html::default();
    }
    if state.selection == Selection::Nothing || commands.is_empty() {
        return html! {
            <div class="action-bar">
                <WriteButton ..ui.clone() />
                <button type="button" data-command="panels" onclick={ui.change_on_click(UiChange::ShowPanel(Panel::Logs))}>{ t!("player-logs") }</button>
            </div>
        };
    }
    html! {
        <div class="action-bar" role="group" aria-label={t!("player-actions")}>
            { for commands.iter().take(3).map(|command| item(ui, command)) }
            { item(ui, &more_controls_item(state.selection)) }
        </div>
    }
}
