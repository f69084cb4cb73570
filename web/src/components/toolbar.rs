//! The row of buttons below the cluster view, which act on the cluster as a whole.

use raftworks_sim::Action;
use raftworks_view::app::commands::{
    ClientButtons, UiCommand, client_buttons, has_cut_links, next_write,
};
use raftworks_view::app::state::{MainView, Panel, UiChange};
use raftworks_view::selection::Selection;
use raftworks_view::{describe, t};
use yew::prelude::*;

use super::caption::with_identifiers;
use super::icons::{Icon, icon};
use super::playback_controls::UndoButtons;
use super::{UiContext, use_free_play, use_view_model};
use crate::platform::label_id;
use crate::player::UpdateRate;

#[derive(PartialEq)]
struct ToolbarView {
    clients: Vec<ClientButtons>,
    /// The key and the value of the user's next write.
    next_write: (String, String),
    has_cut_links: bool,
    servers: usize,
}

/// The toolbar of Explore or of a challenge.
#[component]
pub fn Toolbar(ui: &UiContext) -> Html {
    // The label of Write names the value that a press sends, so it may not lag.
    let view = use_view_model(&ui.player, UpdateRate::EveryFrame, (), |(), run, _| {
        let world = run.world();
        ToolbarView {
            clients: client_buttons(world),
            next_write: next_write(world),
            has_cut_links: has_cut_links(world),
            servers: world.hosts().len(),
        }
    });
    let (key, value) = &view.next_write;

    // In free play, the column beside the cluster offers Heal, unless a panel covers it.
    let has_panel = ui.state.panel.is_some() || ui.state.selection != Selection::Nothing;
    let has_repairs = use_free_play(ui) && !has_panel;

    let clients = view.clients.iter().enumerate();
    let requests =
        clients.map(|(position, buttons)| request_buttons(ui, position, buttons, key, value));
    let heal = tool(
        ui,
        "heal",
        t!("command-reconnect"),
        UiCommand::Act(vec![Action::Heal]),
    );
    let partition = tool(
        ui,
        "partition",
        t!("command-partition"),
        UiCommand::Ui(UiChange::StartPartition),
    );

    html! {
        <div class="toolbar" role="group" aria-labelledby={label_id(t!("player-toolbar"))}>
            if ui.player.is_challenge() {
                { partition }
                { view.has_cut_links.then_some(heal) }
                <UndoButtons ..ui.clone() />
                { tool(ui, "start-over", t!("player-start-over"), UiCommand::Restart { new_seed: false }) }
            } else {
                if view.clients.len() > 2 {
                    <div class="many-sides">{ for requests }</div>
                } else {
                    { for requests }
                }
                if view.has_cut_links && !has_repairs {
                    { heal }
                } else if view.servers > 1 {
                    { partition }
                }
                <FurtherTools ..ui.clone() />
                <button
                    type="button"
                    key="more-tools"
                    class="tool more-tools"
                    data-command="more-tools"
                    aria-label={t!("player-more-tools")}
                    onclick={ui.change_on_click(UiChange::ShowPanel(Panel::More))}
                >
                    { icon(Icon::More) }
                </button>
            }
        </div>
    }
}

/// The end of Explore's toolbar. A narrow screen has it in [`Panel::More`] instead.
#[component]
pub fn FurtherTools(ui: &UiContext) -> Html {
    let (can_add_server, has_load) =
        *use_view_model(&ui.player, UpdateRate::EveryFrame, (), |(), run, _| {
            let world = run.world();
            (world.next_server_id().is_ok(), world.has_steady_load())
        });
    let load = |is_on| UiCommand::Act(vec![Action::Load(is_on)]);

    html! {
        <div class="further-tools">
            if can_add_server {
                { tool(ui, "add-server", t!("command-add-server"), UiCommand::Act(vec![Action::AddServer])) }
            }
            if ui.offers(&load(!has_load)) {
                <button
                    type="button"
                    class="tool"
                    data-command="load"
                    aria-pressed={has_load.to_string()}
                    onclick={ui.find_on_click(move |world| Some(load(!world.has_steady_load())))}
                >
                    { t!("player-steady-load") }
                </button>
            }
            { view_switcher(ui) }
        </div>
    }
}

/// Renders a button, if the run offers its command. `name` identifies it in tests and CSS.
pub fn tool(
    ui: &UiContext,
    name: &'static str,
    label: impl Into<Html>,
    command: UiCommand,
) -> Html {
    html! {
        if ui.offers(&command) {
            { tool_button(name, label.into(), ui.run_on_click(command)) }
        }
    }
}

fn tool_button(name: &'static str, label: Html, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" class="tool" data-command={name} {onclick}>{ label }</button> }
}

/// Renders a client's Write and Read. During a partition, they name its side instead of the value.
fn request_buttons(
    ui: &UiContext,
    position: usize,
    buttons: &ClientButtons,
    key: &str,
    value: &str,
) -> Html {
    let [write, read] = match &buttons.side {
        Some(side) => [t!("player-write"), t!("player-read")]
            .map(|verb| html! { <>{ verb }{ " " }<small>{ with_identifiers(side) }</small></> }),
        None => [describe::write_label(key, value), describe::read_label(key)].map(Html::from),
    };

    let send = |request: fn(ClientButtons) -> UiCommand| {
        ui.find_on_click(move |world| client_buttons(world).into_iter().nth(position).map(request))
    };

    let class = classes!("requests", buttons.side.is_some().then_some("is-side"));
    html! {
        <div {class} data-client={buttons.client.0.to_string()}>
            if ui.offers(&buttons.write) {
                { tool_button("write", write, send(|buttons| buttons.write)) }
            }
            if ui.offers(&buttons.read) {
                { tool_button("read", read, send(|buttons| buttons.read)) }
            }
        </div>
    }
}

/// Renders the switch between the cluster view and the sequence diagram.
pub fn view_switcher(ui: &UiContext) -> Html {
    let button = |view: MainView, name: &'static str| {
        let pressed = ui.state.main_view == view;
        html! {
            <button type="button" key={name} data-projection={name} aria-pressed={pressed.to_string()}
                onclick={ui.change_on_click(UiChange::SetMainView(view))}>{ name }</button>
        }
    };
    html! {
        <div class="two view-switch" role="group" aria-labelledby={label_id(t!("player-view"))}>
            { button(MainView::Cluster, t!("player-cluster")) }
            { button(MainView::Sequence, t!("player-sequence")) }
        </div>
    }
}
