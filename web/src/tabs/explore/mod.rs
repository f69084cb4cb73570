//! The Explore tab, a sandbox in which the user can do anything to the cluster.
//!
//! The column beside the cluster view shows the status, the common faults, the history and links to
//! the panels. A panel takes the whole column, and a selection all but the history's newest line.

mod report;

use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::labels;
use raftworks_view::app::state::{EVENT_PANELS, Panel, UiChange};
use raftworks_view::explain::counterexample::worst_violation;
use raftworks_view::explain::narration::is_narrated;
use raftworks_view::explain::safety;
use raftworks_view::selection::Selection;
use raftworks_view::{i18n, t};
use report::{Report, WhyOrHint};
use web_sys::Element;
use yew::prelude::*;

use crate::components::cluster_menu::cluster_menu_items;
use crate::components::icons::{Icon, icon};
use crate::components::toolbar::FurtherTools;
use crate::components::{UiContext, use_free_play, use_player};
use crate::platform::label_id;
use crate::player::LivePart;
use crate::{panels, platform};

/// The open panel, or else all of the column below the status.
#[component]
pub(super) fn Explore(ui: &UiContext) -> Html {
    let has_selection = ui.state.selection != Selection::Nothing;
    let panel = ui.state.panel.or(has_selection.then_some(Panel::Controls));
    let section = use_focus_after_change(panel);
    let is_free_play = use_free_play(ui);
    let is_untouched = *use_player(&ui.player, |_, run, _| run.actions().is_empty());

    html! {
        <>
            if ui.is_sandbox() {
                <panels::UnmetExpectations ..ui.clone() />
            }
            if let Some(panel) = panel {
                <section
                    ref={section}
                    key={panel.key()}
                    class="open-panel"
                    data-panel={panel.key()}
                    tabindex="-1"
                    aria-labelledby={label_id(t!("player-panel"))}
                >
                    { panel_title(ui, panel) }
                    { panel_body(ui, panel) }
                </section>
                if is_free_play && panel == Panel::Controls {
                    <panels::NewestLine ..ui.clone() />
                }
            } else {
                if is_free_play {
                    <div class={classes!("free-play", is_untouched.then_some("is-untouched"))}>
                        <panels::Faults ..ui.clone() />
                        <panels::LatestRun player={ui.player.clone()} />
                        <p class="quiet" data-part="fault-hint">{ t!("faults-hint") }</p>
                        <h2>{ t!("player-history") }</h2>
                        <panels::History ..ui.clone() />
                    </div>
                }
                <div ref={section} class="column-foot" tabindex="-1">
                    <PropertyChip ..ui.clone() />
                    <WhyOrHint ..ui.clone() />
                    { panel_links(ui) }
                </div>
            }
        </>
    }
}

/// Returns the node that takes the focus when the button that changed `panel` has disappeared.
#[hook]
fn use_focus_after_change(panel: Option<Panel>) -> NodeRef {
    let node = use_node_ref();
    let last_panel = use_mut_ref(|| panel);
    use_effect_with((panel, node.clone()), move |(panel, node)| {
        // The effect also runs on the first render, which must not take the focus.
        let previous = last_panel.replace(*panel);
        if previous == *panel {
            return;
        }
        // The focus returns to the button that opened More, as it does after any menu.
        if previous == Some(Panel::More) && panel.is_none() {
            return;
        }
        let Some(element) = node.cast::<Element>() else {
            return;
        };

        // The button that opens More is in the toolbar, where it would keep the focus.
        if *panel == Some(Panel::More) || !platform::has_focus_elsewhere(&element) {
            platform::focus(&element);
        }
    });
    node
}

fn panel_links(ui: &UiContext) -> Html {
    let show = UiChange::ShowPanel;
    let show_settings = UiChange::ShowControls(Selection::Cluster);
    let links = [
        panel_link(ui, "events", t!("player-events"), show(Panel::Events)),
        panel_link(ui, "values", t!("player-values"), show(Panel::Values)),
        panel_link(ui, "members", t!("player-members"), show(Panel::Members)),
        panel_link(
            ui,
            "properties",
            t!("player-properties"),
            show(Panel::Properties),
        ),
        panel_link(ui, "settings", t!("player-settings"), show_settings),
    ];

    // A script's narration takes the place of the history.
    let mut history = Html::default();
    if ui.player.with(|run, _| is_narrated(run)) {
        history = panel_link(ui, "history", t!("player-history"), show(Panel::History));
    }

    html! {
        <>
            <panels::BranchMenu ..ui.clone() />
            <div class="panel-links" role="group" aria-labelledby={label_id(t!("player-panels"))}>{ history }{ for links }</div>
        </>
    }
}

fn panel_link(ui: &UiContext, key: &'static str, label: &'static str, change: UiChange) -> Html {
    let command = UiCommand::Ui(change);
    html! {
        if ui.offers(&command) {
            <button type="button" class="plain" data-tab={key} onclick={ui.run_on_click(command)}>
                { label }
            </button>
        }
    }
}

fn panel_title(ui: &UiContext, panel: Panel) -> Html {
    html! {
        <>
            <button
                type="button"
                class="back"
                data-command="close-panel"
                aria-label={t!("player-back-to-cluster")}
                onclick={ui.change_on_click(UiChange::ClosePanel)}
            >
                { icon(Icon::ChevronDown) }<span>{ t!("player-cluster") }</span>
            </button>
            if EVENT_PANELS.contains(&panel) {
                <div class="panel-name">
                    <h2>{ t!("player-events") }</h2>
                    { event_switch(ui, panel) }
                </div>
            } else if !matches!(panel, Panel::Controls | Panel::More) {
                <div class="panel-name"><h2>{ labels::panel(panel, Selection::Nothing) }</h2></div>
            }
        </>
    }
}

/// Renders the switch between the panels that share the Events heading.
fn event_switch(ui: &UiContext, chosen: Panel) -> Html {
    let is_offered = |panel: &Panel| ui.offers(&UiCommand::Ui(UiChange::ShowPanel(*panel)));
    html! {
        <div class="two" role="group" aria-labelledby={label_id(t!("player-events"))}>
            { for EVENT_PANELS.into_iter().filter(is_offered).map(|panel| html! {
                <button
                    type="button"
                    key={panel.key()}
                    data-events={panel.key()}
                    aria-pressed={(panel == chosen).to_string()}
                    onclick={ui.change_on_click(UiChange::ShowPanel(panel))}
                >
                    if panel == Panel::Events {
                        { t!("player-past-events") }
                    } else {
                        { labels::panel(panel, Selection::Nothing) }
                    }
                </button>
            }) }
        </div>
    }
}

fn panel_body(ui: &UiContext, panel: Panel) -> Html {
    let body = match panel {
        Panel::More => html! {
            <>
                <FurtherTools ..ui.clone() />
                { panel_links(ui) }
                <div class="commands">{ cluster_menu_items(ui) }</div>
            </>
        },
        Panel::Events | Panel::Controls => {
            html! { <>{ panels::panel(ui) }<WhyOrHint ..ui.clone() /></> }
        }
        Panel::Values => html! { <>{ panels::panel(ui) }<Report ..ui.clone() /></> },
        Panel::Properties => ui
            .live_part(LivePart::Properties)
            .unwrap_or_else(|| panels::panel(ui)),
        _ => panels::panel(ui),
    };
    html! { <div class="panel-body">{ body }</div> }
}

/// Chip that reports a violation, or a read that is not checked. Only a violation makes it red.
#[component]
fn PropertyChip(ui: &UiContext) -> Html {
    let view = use_player(&ui.player, |_, run, _| {
        let violated = worst_violation(run.world())
            .map(|violation| (violation.property.name(), violation.time, violation.event));
        (safety::has_unchecked_read(run.world()), violated)
    });
    let (has_unchecked_read, violated) = *view;

    match violated {
        None if !has_unchecked_read => Html::default(),
        None => html! {
            <button
                type="button"
                class="chip"
                data-command="properties"
                onclick={ui.change_on_click(UiChange::ShowPanel(Panel::Properties))}
            >
                { t!("player-unchecked-read") }
            </button>
        },
        Some((property, time, event)) => {
            let player = ui.player.clone();
            let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
            html! {
                <button type="button" class="chip is-bad" data-part="violation" {onclick}>
                    { t!("player-was-violated", property, time = i18n::time(time.0)) }
                </button>
            }
        }
    }
}
