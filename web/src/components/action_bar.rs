//! The bar that temporarily takes the place of other controls: for choosing the sides of a
//! partition or, where no panel shows the selection, for its commands.

use raftworks_scenario::Run;
use raftworks_sim::{Action, InFlightPolicy, Selector, ServerId};
use raftworks_view::app::commands::{CommandItem, UiCommand, context_commands};
use raftworks_view::app::labels;
use raftworks_view::app::state::{Panel, UiChange};
use raftworks_view::selection::Selection;
use raftworks_view::server_names::server_name;
use raftworks_view::t;
use raftworks_view::timeline::join_sentences;
use yew::prelude::*;

use super::icons::{Icon, icon};
use super::menu::health_note;
use super::{UiContext, use_view_model};
use crate::components::caption::with_identifiers;
use crate::platform::{self, label_id};
use crate::player::UpdateRate;

/// Renders the bar, if one is needed. `has_panels` is `false` in an embed, and until the panels
/// have been downloaded.
pub fn render(ui: &UiContext, has_panels: bool) -> Html {
    let is_in_panel = has_panels && ui.has_panel_area();
    html! {
        if ui.state.partition_side.is_some() {
            <PartitionBar ..ui.clone() />
        } else if ui.state.shows_context_menu() && !is_in_panel {
            <SelectionBar ..ui.clone() />
        }
    }
}

/// The name of the selection, and its commands.
#[component]
fn SelectionBar(ui: &UiContext) -> Html {
    let selection = ui.state.selection;
    let commands = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        selection,
        |selection, run, _| noted_commands(run, *selection),
    );
    if commands.is_empty() {
        return Html::default();
    }

    html! {
        <div class="action-bar" data-part="verbs" role="group" aria-labelledby={label_id(t!("player-actions"))}>
            <p>{ with_identifiers(&labels::panel(Panel::Controls, selection)) }</p>
            { for commands.iter().map(|(note, item)| command_button(ui, item, note.as_deref())) }
            <button
                type="button"
                class="close"
                aria-label={t!("page-close")}
                onclick={ui.change_on_click(UiChange::Select(Selection::Nothing))}
            >
                { icon(Icon::Cross) }
            </button>
        </div>
    }
}

fn command_button(ui: &UiContext, item: &CommandItem, note: Option<&str>) -> Html {
    let selection = ui.state.selection;
    let name = item.name.clone();
    let onclick = ui.find_on_click(move |world| {
        let mut all = context_commands(world, selection).into_iter();
        Some(all.find(|item| item.name == name)?.command)
    });
    html! {
        <button
            type="button"
            class="tool"
            key={item.name.clone()}
            data-command={item.name.clone()}
            {onclick}
        >
            <span>{ &item.name }</span>{ health_note(note) }
        </button>
    }
}

/// Pairs the commands for `selection` with a note on their effect, such as "Leaves no majority".
fn noted_commands(run: &Run, selection: Selection) -> Vec<(Option<String>, CommandItem)> {
    context_commands(run.world(), selection)
        .into_iter()
        .map(|item| (item.command.health_note(run.world()), item))
        .collect()
}

/// Returns the chosen servers that still exist. Undoing or rewinding can remove a server.
fn existing_servers(run: &Run, side: &[ServerId]) -> impl Iterator<Item = ServerId> {
    let exists = |id: &ServerId| run.world().host(*id).is_some();
    side.iter().copied().filter(exists)
}

/// Returns the action that separates `side` from the other servers, unless a side would be empty.
pub fn partition(run: &Run, side: &[ServerId]) -> Option<Action> {
    let group: Vec<_> = existing_servers(run, side).map(Selector::Server).collect();
    let is_split = (1..run.world().hosts().len()).contains(&group.len());
    is_split.then(|| Action::Partition(vec![group, vec![Selector::Rest]], InFlightPolicy::Drop))
}

/// Applies the partition that the user is defining. Returns `false`, and does nothing, if one of
/// its sides is empty.
pub fn apply_partition(ui: &UiContext) -> bool {
    let side = ui.state.partition_side.as_deref().unwrap_or_default();
    let is_complete = ui.player.with(|run, _| partition(run, side).is_some());
    if is_complete {
        ui.run.emit(UiCommand::ApplyPartition);
    }
    is_complete
}

#[derive(PartialEq)]
struct PartitionView {
    names: Vec<String>,
    /// Whether both sides have a server.
    is_complete: bool,
    /// The partition's effect on the cluster, such as "Leaves no majority".
    note: Option<String>,
}

fn partition_view(run: &Run, side: &[ServerId]) -> PartitionView {
    let command = partition(run, side).map(|action| UiCommand::Act(vec![action]));
    PartitionView {
        names: existing_servers(run, side).map(server_name).collect(),
        is_complete: command.is_some(),
        note: command.and_then(|command| command.health_note(run.world())),
    }
}

/// The bar for defining a partition: the servers on one side, and buttons to apply or cancel.
#[component]
fn PartitionBar(ui: &UiContext) -> Html {
    // The bar hides the button that had the focus.
    let bar = use_node_ref();
    use_effect_with((), {
        let bar = bar.clone();
        move |()| {
            if let Some(bar) = bar.cast::<web_sys::Element>() {
                platform::focus(&bar);
            }
        }
    });

    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        ui.state.partition_side.clone().unwrap_or_default(),
        |side, run, _| partition_view(run, side),
    );
    let description = if view.names.is_empty() {
        t!("player-choose-sides").to_owned()
    } else {
        t!("player-one-side", servers = view.names.join(", "))
    };

    // Until a server is chosen, the description is the bar's name, which the focus announces.
    let spoken = (!view.names.is_empty())
        .then(|| join_sentences(&[&description, view.note.as_deref().unwrap_or_default()]));

    let disabled = !view.is_complete;
    let onclick = {
        let ui = ui.clone();
        Callback::from(move |_: MouseEvent| {
            apply_partition(&ui);
        })
    };

    html! {
        <div
            ref={bar}
            class="action-bar"
            data-part="sides"
            tabindex="-1"
            role="group"
            aria-labelledby={label_id(t!("player-choose-sides"))}
        >
            <p data-announce={spoken}>{ &description }{ health_note(view.note.as_deref()) }</p>
            <button type="button" class="tool is-filled" data-command="cut-sides" {disabled} {onclick}>
                { t!("player-cut") }
            </button>
            <button
                type="button"
                class="tool"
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
