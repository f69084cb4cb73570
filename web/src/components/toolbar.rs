//! The buttons on Explore's cluster view, and the bars that temporarily take their place: the one for
//! choosing the sides of a partition and, on phones, the one with the selection's commands.

use raftworks_scenario::Run;
use raftworks_sim::{Action, InFlightPolicy, ReadMode, Selector, ServerId, Setting};
use raftworks_view::app::commands::{
    ClientButton, PlaybackCommand, UiCommand, client_buttons, has_cut_links, next_write,
};
use raftworks_view::app::state::{Panel, UiChange};
use raftworks_view::{describe, t};
use yew::prelude::*;

use super::cluster_pane::more_controls_item;
use super::menu::{health_note, item, noted_item, use_context_commands};
use super::{UiContext, use_view_model};
use crate::platform;
use crate::player::UpdateRate;

/// Renders the toolbar and, while they are needed, the bars that cover it.
pub fn render(ui: &UiContext) -> Html {
    html! {
        <>
            <Toolbar ..ui.clone() />
            if ui.state.partition_side.is_some() {
                <PartitionBar ..ui.clone() />
            }
            <SelectionBar ..ui.clone() />
        </>
    }
}

/// The state that the toolbar's buttons depend on.
#[derive(PartialEq)]
struct ToolbarView {
    clients: Vec<ClientButton>,
    /// The key of the next write.
    key: String,
    has_cut_links: bool,
    servers: usize,
    can_add_server: bool,
    has_pre_vote: bool,
}

/// The buttons that act on the cluster as a whole. Where the cluster view has no room for the
/// clients' buttons, the style sheet shows them here.
#[component]
fn Toolbar(ui: &UiContext) -> Html {
    let view = use_view_model(&ui.player, UpdateRate::EveryFrame, (), |(), run, _| {
        let world = run.world();
        ToolbarView {
            clients: client_buttons(world),
            key: next_write(world).0,
            has_cut_links: has_cut_links(world),
            servers: world.hosts().len(),
            can_add_server: world.next_server_id().is_ok(),
            has_pre_vote: world.settings().options.pre_vote,
        }
    });
    let tool = |name: &'static str, label: &str, command: UiCommand| {
        html! {
            if ui.offers(&command) {
                <button type="button" class="tool" data-command={name} onclick={ui.run_on_click(command)}>
                    { label }
                </button>
            }
        }
    };
    let act = |action| UiCommand::Act(vec![action]);
    let read = Action::Read {
        key: view.key.clone(),
        mode: ReadMode::Index,
        to: None,
    };
    let pre_vote = if view.has_pre_vote {
        t!("player-pre-vote-on")
    } else {
        t!("player-pre-vote-off")
    };
    let is_live = ui.player.live().is_some();
    let is_challenge = ui.player.is_challenge();
    html! {
        <div class="toolbar" role="group" aria-label={t!("player-toolbar")}>
            if !is_challenge {
                { for view.clients.iter().map(|button| client_button(ui, button, false)) }
            }
            if is_live {
                { tool("read", &describe::read_label(&view.key), act(read)) }
            }
            if view.has_cut_links {
                { tool("heal", t!("command-reconnect"), act(Action::Heal)) }
            }
            if view.servers > 1 && (is_challenge || !view.has_cut_links) {
                { tool("partition", t!("command-partition"), UiCommand::Ui(UiChange::StartPartition)) }
            }
            if !is_live && !is_challenge {
                if view.can_add_server {
                    { tool("add-server", t!("command-add-server"), act(Action::AddServer)) }
                }
                { tool("pre-vote", pre_vote, act(Action::Switch(Setting::PreVote(!view.has_pre_vote)))) }
                { tool("next-change", t!("command-next-change"), UiCommand::Playback(PlaybackCommand::NextChange)) }
            }
            { tool("panels", t!("player-logs"), UiCommand::Ui(UiChange::ShowPanel(Panel::Logs))) }
        </div>
    }
}

/// The button below each client that the user operates.
#[component]
pub fn ClientButtons(ui: &UiContext) -> Html {
    // A button moves with its client, so its command must not lag behind the picture.
    let buttons = use_view_model(&ui.player, UpdateRate::EveryFrame, (), |(), run, _| {
        client_buttons(run.world())
    });
    // Redraw, so that the cluster view positions a new button.
    use_effect_with((ui.player.clone(), buttons.len()), |(player, _)| {
        player.redraw_now();
    });
    // Without a key, a new button could reuse the element of another, and with it its position.
    let keyed = |button: &ClientButton| {
        html! { <key={button.client.0}>{ client_button(ui, button, true) }</> }
    };
    buttons.iter().map(keyed).collect()
}

/// Renders a client's button, either below the client or, with the name of its side, in the toolbar.
fn client_button(ui: &UiContext, button: &ClientButton, is_at_client: bool) -> Html {
    let client = button.client.0;
    html! {
        if ui.offers(&button.command) {
            <button
                type="button"
                class={classes!("tool", "client-button", is_at_client.then_some("on"))}
                data-command="write"
                data-client={client.to_string()}
                data-at={is_at_client.then(|| format!("client-{client}"))}
                onclick={ui.run_on_click(button.command.clone())}
            >
                { &button.label }
                if !button.side.is_empty() {
                    { " " }<small class={classes!(is_at_client.then_some("hidden"))}>{ &button.side }</small>
                }
            </button>
        }
    }
}

/// The selection's commands. Only phones show them here, for lack of room next to the selection.
#[component]
fn SelectionBar(ui: &UiContext) -> Html {
    let state = &ui.state;
    let commands = use_context_commands(ui);
    if commands.is_empty() || !state.shows_context_menu() {
        return Html::default();
    }
    let more = more_controls_item(state.selection);
    html! {
        <div class="action-bar" role="group" aria-label={t!("player-actions")}>
            { for commands.iter().map(|(command, note)| noted_item(ui, command, note.as_deref())) }
            if ui.offers(&more.command) {
                { item(ui, &more) }
            }
        </div>
    }
}

/// Returns the chosen servers that still exist. Undoing or rewinding can remove a server.
fn existing_servers(run: &Run, side: &[ServerId]) -> impl Iterator<Item = ServerId> {
    let exists = |id: &ServerId| run.world().host(*id).is_some();
    side.iter().copied().filter(exists)
}

/// Returns the action that separates `side` from the other servers, unless a side would be empty.
fn partition(run: &Run, side: &[ServerId]) -> Option<Action> {
    let group: Vec<_> = existing_servers(run, side).map(Selector::Server).collect();
    let is_split = (1..run.world().hosts().len()).contains(&group.len());
    is_split.then(|| Action::Partition(vec![group, vec![Selector::Rest]], InFlightPolicy::Drop))
}

/// Applies the partition that the user is defining. Returns whether it is complete.
pub fn apply_partition(ui: &UiContext) -> bool {
    let side = ui.state.partition_side.as_deref().unwrap_or_default();
    let Some(action) = ui.player.with(|run, _| partition(run, side)) else {
        return false;
    };
    ui.run.emit(UiCommand::Ui(UiChange::EndPartition));
    ui.run.emit(UiCommand::Act(vec![action]));
    true
}

/// The bar for defining a partition: the servers on one side, and buttons to apply or cancel.
#[component]
pub fn PartitionBar(ui: &UiContext) -> Html {
    let bar = use_node_ref();
    {
        // The bar hides the button that had the focus.
        let bar = bar.clone();
        use_effect_with((), move |()| {
            if let Some(bar) = bar.cast::<web_sys::Element>() {
                platform::focus(&bar);
            }
        });
    }
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        ui.state.partition_side.clone().unwrap_or_default(),
        |side, run, _| {
            let names = existing_servers(run, side).map(|id| format!("S{id}"));
            let command = partition(run, side).map(|action| UiCommand::Act(vec![action]));
            let note = command
                .as_ref()
                .and_then(|command| command.health_note(run.world()));
            (names.collect::<Vec<_>>(), command.is_none(), note)
        },
    );
    let (names, disabled, note) = (&view.0, view.1, view.2.as_deref());
    let description = if names.is_empty() {
        t!("player-choose-sides").to_owned()
    } else {
        t!("player-one-side", servers = names.join(", "))
    };
    let onclick = {
        let ui = ui.clone();
        Callback::from(move |_: MouseEvent| {
            apply_partition(&ui);
        })
    };
    html! {
        <div
            ref={bar}
            class="partition-bar"
            data-part="sides"
            tabindex="-1"
            role="group"
            aria-label={t!("player-choose-sides")}
        >
            <p aria-live="polite">{ description }{ health_note(note) }</p>
            <button type="button" class="pill" data-command="cut-sides" {disabled} {onclick}>
                { t!("player-cut") }
            </button>
            <button
                type="button"
                class="plain"
                data-command="cancel-sides"
                onclick={ui.change_on_click(UiChange::EndPartition)}
            >
                { t!("player-cancel") }
            </button>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use raftworks_view::app::sandbox::new_cluster;

    use super::*;

    #[test]
    fn partition_ignores_servers_that_no_longer_exist() {
        let run = new_cluster(3).run;
        assert_eq!(partition(&run, &[ServerId(4)]), None);
        let sides = vec![vec![Selector::Server(ServerId(1))], vec![Selector::Rest]];
        let action = partition(&run, &[ServerId(1), ServerId(4)]);
        assert_eq!(action, Some(Action::Partition(sides, InFlightPolicy::Drop)));
    }
}
