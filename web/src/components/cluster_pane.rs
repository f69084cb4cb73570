//! Shows the drawing of the cluster and the controls on top of it. These include a context menu
//! and a label that reports a violation of Raft's safety properties.

use std::rc::Rc;

use raftworks_view::app::commands::{CommandItem, UiCommand, client_buttons};
use raftworks_view::app::state::{MainView, Panel, Tab, UiChange};
use raftworks_view::selection::Selection;
use raftworks_view::t;
use yew::prelude::*;

use super::bets_and_invitations::{InvitationButtons, choose_server};
use super::cluster_svg::{ClusterSvg, DisplayOptions, LogsPlace};
use super::menu::{item, noted_item, use_context_commands};
use super::{UiContext, use_view_model};
use crate::player::UpdateRate;

/// Properties of [`ClusterPane`].
#[derive(Properties, PartialEq)]
pub struct ClusterPaneProps {
    /// Shared UI context.
    pub ui: UiContext,
    /// Highlights for a property violation.
    #[prop_or_default]
    pub highlights: Option<Rc<DisplayOptions>>,
    /// Whether the aligned logs are shown next to this view.
    #[prop_or_default]
    pub is_beside_logs: bool,
    /// Additional overlays.
    #[prop_or_default]
    pub children: Html,
}

/// The cluster view with its overlays.
#[component]
pub fn ClusterPane(props: &ClusterPaneProps) -> Html {
    let (ui, state) = (&props.ui, &props.ui.state);
    let is_guided = state.tab == Tab::Learn;
    let is_sandbox = !is_guided && !state.is_presenting && !state.is_embed();
    let is_challenge = ui.player.is_challenge();
    let is_operated = (is_sandbox && state.tab != Tab::BreakIt) || is_challenge;
    let write = ui
        .player
        .with(|run, _| client_buttons(run.world()).remove(0).command);
    let options = DisplayOptions {
        selection: state.selection,
        partition_side: state.partition_side.clone().unwrap_or_default(),
        has_user_client: is_operated && ui.offers(&write),
        logs: if props.is_beside_logs {
            LogsPlace::Elsewhere
        } else {
            LogsPlace::Included
        },
        is_static: state.is_figure(),
        is_presentation: state.is_presenting,
        has_corner_buttons: is_sandbox || is_challenge || state.is_recording,
        ..props.highlights.as_deref().cloned().unwrap_or_default()
    };
    let options = use_memo(options, DisplayOptions::clone);
    let commands = use_context_commands(ui);
    let more = more_controls_item(state.selection);
    html! {
        <ClusterSvg player={ui.player.clone()} {options} select={choose_or_select(ui)}>
            if !state.is_presenting && !state.is_embed() && !state.is_recording {
                <PropertyChip ..ui.clone() />
            }
            if state.is_recording || is_sandbox {
                { view_switcher(ui) }
            }
            if !commands.is_empty() && state.shows_context_menu() {
                <div
                    key="verbs"
                    class="on commands"
                    data-at="selection"
                    data-part="verbs"
                    role="group"
                    aria-label={t!("player-actions")}
                >
                    { for commands.iter().map(|(command, note)| noted_item(ui, command, note.as_deref())) }
                    if ui.offers(&more.command) {
                        <hr />
                        { item(ui, &more) }
                    }
                </div>
            }
            if state.tab == Tab::Learn && !state.is_presenting {
                <InvitationButtons player={ui.player.clone()} />
            }
            { props.children.clone() }
        </ClusterSvg>
    }
}

/// Returns the handler for a click in the drawing. In a chapter, a click on a server that a bet or
/// an invitation offers chooses it. Any other click selects.
fn choose_or_select(ui: &UiContext) -> Callback<Selection> {
    let (player, select) = (ui.player.clone(), ui.select_callback());
    let can_choose = ui.state.tab == Tab::Learn && ui.state.partition_side.is_none();
    Callback::from(move |selection| match selection {
        Selection::Server(id) if can_choose && choose_server(&player, id) => {}
        _ => select.emit(selection),
    })
}

/// Returns the menu item that opens all controls for the selection.
pub fn more_controls_item(selection: Selection) -> CommandItem {
    CommandItem {
        name: t!("player-more").to_owned(),
        keywords: "",
        shortcut: "↵",
        category: raftworks_view::app::commands::CommandCategory::View,
        command: UiCommand::Ui(UiChange::ShowControls(selection)),
    }
}

/// Chip that reports a violation, or a read that is not checked. The UI reserves red for violations.
#[component]
fn PropertyChip(ui: &UiContext) -> Html {
    let view = use_view_model(&ui.player, UpdateRate::Throttled, (), |(), run, _| {
        let first = raftworks_view::explain::counterexample::worst_violation(run.world());
        (
            raftworks_view::explain::safety::has_unchecked_read(run.world()),
            first.map(|violation| (violation.property.name(), violation.event)),
        )
    });
    let (has_unchecked_read, violated) = *view;
    match violated {
        None if !has_unchecked_read => Html::default(),
        None => html! {
            <button
                type="button"
                class="on tr chip"
                data-command="properties"
                onclick={ui.change_on_click(UiChange::ShowPanel(Panel::Properties))}
            >
                { t!("player-unchecked-read") }
            </button>
        },
        Some((name, event)) => {
            let player = ui.player.clone();
            let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
            html! {
                <button type="button" class="on tr chip is-bad" data-part="violation" {onclick}>
                    { t!("player-is-violated", property = name) }
                </button>
            }
        }
    }
}

/// Renders the switch between the ring layout and the sequence diagram.
pub fn view_switcher(ui: &UiContext) -> Html {
    let button = |view: MainView, name: &'static str| {
        let pressed = ui.state.main_view == view;
        html! {
            <button type="button" key={name} data-projection={name} aria-pressed={pressed.to_string()}
                onclick={ui.change_on_click(UiChange::SetMainView(view))}>{ name }</button>
        }
    };
    html! {
        <div class="on br two" role="group" aria-label={t!("player-view")}>
            { button(MainView::Ring, t!("player-ring")) }
            { button(MainView::Sequence, t!("player-sequence")) }
        </div>
    }
}
