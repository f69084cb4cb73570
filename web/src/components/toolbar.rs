//! Explore's toolbar, and the bars that temporarily take its place: the one for choosing the sides
//! of a partition and, on phones, the one with the selection's commands.

use raftworks_scenario::Run;
use raftworks_sim::{Action, InFlightPolicy, ReadMode, Selector, ServerId, Setting};
use raftworks_view::app::commands::{PlaybackCommand, UiCommand, has_cut_links, next_write};
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::sandbox::CLUSTER_SIZES;
use raftworks_view::app::state::{Panel, UiChange};
use raftworks_view::t;
use yew::prelude::*;

use super::cluster_pane::more_controls_item;
use super::icons::{Icon, icon};
use super::menu::{health_note, item, menu_with, noted_item, on_choice, use_context_commands};
use super::{UiContext, use_view_model};
use crate::platform;
use crate::player::UpdateRate;

/// The state that the toolbar's buttons depend on.
#[derive(PartialEq)]
struct ToolbarView {
    write: (String, String),
    has_cut_links: bool,
    servers: usize,
    can_add_server: bool,
    has_pre_vote: bool,
    undo: Option<HistoryStep>,
    redo: Option<HistoryStep>,
}

/// The buttons for the most common actions, Undo and Redo, and the "New cluster" menu.
#[component]
pub fn Toolbar(ui: &UiContext) -> Html {
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        ui.player.clone(),
        |player, run, _| ToolbarView {
            write: next_write(run.world()),
            has_cut_links: has_cut_links(run.world()),
            servers: run.world().hosts().len(),
            can_add_server: run.world().next_server_id().is_ok(),
            has_pre_vote: run.world().settings().options.pre_vote,
            undo: player.undo_step(),
            redo: player.redo_step(),
        },
    );
    let (key, value) = view.write.clone();
    let assignment = format!("{key} = {value}");
    let read = UiCommand::Act(vec![Action::Read {
        key: key.clone(),
        mode: ReadMode::Index,
        to: None,
    }]);
    let write = UiCommand::Act(vec![Action::Write {
        key,
        value,
        to: None,
    }]);
    let (name, label, partition) = if view.has_cut_links {
        (
            "heal",
            t!("command-reconnect"),
            Some(UiCommand::Act(vec![Action::Heal])),
        )
    } else {
        let start = UiCommand::Ui(UiChange::StartPartition);
        (
            "partition",
            t!("command-partition"),
            (view.servers > 1).then_some(start),
        )
    };
    let add_server = view
        .can_add_server
        .then(|| UiCommand::Act(vec![Action::AddServer]));
    let history = |name, label, step: Option<&HistoryStep>, command| {
        let command = step.map(|_| UiCommand::Playback(command));
        tool(ui, name, label, step.map(HistoryStep::label), command)
    };
    let show_panels = UiCommand::Ui(UiChange::ShowPanel(Panel::Logs));
    let is_live = ui.player.live().is_some();
    html! {
        <div class="toolbar" role="group" aria-label={t!("player-toolbar")}>
            if ui.offers(&write) {
                { tool(ui, "write", t!("page-ask-write"), Some(assignment), Some(write)) }
            }
            if is_live && ui.offers(&read) {
                { tool(ui, "read", t!("page-ask-read"), Some(view.write.0.clone()), Some(read)) }
            }
            { tool(ui, name, label, None, partition) }
            if !is_live {
                { tool(ui, "add-server", t!("command-add-server"), None, add_server) }
                { pre_vote_switch(ui, view.has_pre_vote) }
            }
            { history("undo", t!("command-undo"), view.undo.as_ref(), PlaybackCommand::Undo) }
            { history("redo", t!("command-redo"), view.redo.as_ref(), PlaybackCommand::Redo) }
            { tool(ui, "panels", t!("player-logs"), None, Some(show_panels)) }
            if !is_live {
                { new_cluster_menu(ui) }
            }
        </div>
    }
}

/// Renders a toolbar button, with `detail` on a second line. Without a command, it is disabled.
fn tool(
    ui: &UiContext,
    name: &'static str,
    label: &'static str,
    detail: Option<String>,
    command: Option<UiCommand>,
) -> Html {
    let onclick = command.map(|command| ui.run_on_click(command));
    // Unlike `disabled`, this keeps the focus on Undo when the last step has been undone.
    let disabled = onclick.is_none().then_some("true");
    html! {
        <button
            type="button"
            class="tool"
            data-command={name}
            aria-disabled={disabled}
            title={detail.clone()}
            {onclick}
        >
            <span>{ label }</span>
            if let Some(detail) = detail {
                { " " }<small>{ detail }</small>
            }
        </button>
    }
}

fn pre_vote_switch(ui: &UiContext, is_on: bool) -> Html {
    let state = if is_on {
        t!("player-option-on")
    } else {
        t!("player-option-off")
    };
    let toggle = UiCommand::Act(vec![Action::Switch(Setting::PreVote(!is_on))]);
    tool(
        ui,
        "pre-vote",
        t!("player-pre-vote"),
        Some(state.to_owned()),
        Some(toggle),
    )
}

fn new_cluster_menu(ui: &UiContext) -> Html {
    let label = t!("command-new-cluster");
    let summary = html! { <>{ label }{ icon(Icon::ChevronDown) }</> };
    menu_with("new-cluster", label, summary, cluster_sizes(ui))
}

/// Renders a menu item for each size of a new cluster.
pub(super) fn cluster_sizes(ui: &UiContext) -> Html {
    let item = |count: u64| {
        let onclick = on_choice(ui.run.reform(move |()| UiCommand::NewCluster(count)));
        html! {
            <button type="button" data-servers={count.to_string()} {onclick}>
                { t!("player-servers", count) }
            </button>
        }
    };
    CLUSTER_SIZES.into_iter().map(item).collect()
}

/// The selection's commands. Only phones show them here, for lack of room next to the selection.
#[component]
pub fn SelectionBar(ui: &UiContext) -> Html {
    let state = &ui.state;
    let commands = use_context_commands(ui);
    if commands.is_empty() || !state.shows_context_menu() {
        return Html::default();
    }
    html! {
        <div class="action-bar" role="group" aria-label={t!("player-actions")}>
            { for commands.iter().map(|(command, note)| noted_item(ui, command, note.as_deref())) }
            { item(ui, &more_controls_item(state.selection)) }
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
