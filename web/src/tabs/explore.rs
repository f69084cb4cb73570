//! The Explore tab, a sandbox in which the user can do anything to the cluster.
//!
//! The column beside the cluster view shows the status, the common faults, the history, the report
//! on the last action and links to the panels. A panel or a selection takes the whole column.

use raftworks_sim::Time;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::labels;
use raftworks_view::app::state::{EVENT_PANELS, Panel, UiChange};
use raftworks_view::explain::action_report::{ActionReporter, action_report, report_line};
use raftworks_view::explain::counterexample::worst_violation;
use raftworks_view::explain::{safety, why};
use raftworks_view::selection::Selection;
use raftworks_view::{i18n, t};
use web_sys::Element;
use yew::prelude::*;

use crate::components::cluster_menu::cluster_menu_items;
use crate::components::icons::{Icon, icon};
use crate::components::toolbar::FurtherTools;
use crate::components::{UiContext, use_free_play, use_player, use_view_model};
use crate::player::{LivePart, Player, UpdateRate};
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
        if let Some(panel) = panel {
            <section
                ref={section}
                key={panel.key()}
                class="open-panel"
                data-panel={panel.key()}
                tabindex="-1"
                aria-label={t!("player-panel")}
            >
                { panel_title(ui, panel) }
                { panel_body(ui, panel) }
            </section>
        } else {
            if is_free_play {
                <div class={classes!("free-play", is_untouched.then_some("is-untouched"))}>
                    <panels::Faults ..ui.clone() />
                    <p class="quiet" data-part="fault-hint">{ t!("faults-hint") }</p>
                    <h2>{ t!("player-history") }</h2>
                    <panels::History ..ui.clone() />
                </div>
            }
            <div ref={section} class="column-foot" tabindex="-1">
                <PropertyChip ..ui.clone() />
                <ReportLine ..ui.clone() />
                { panel_links(ui) }
            </div>
        }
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
        if previous != *panel
            && let Some(element) = node.cast::<Element>()
            && (*panel == Some(Panel::More) || !platform::has_focus_elsewhere(&element))
        {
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

    html! {
        <>
            <panels::BranchMenu ..ui.clone() />
            <div class="panel-links" role="group" aria-label={t!("player-panels")}>{ for links }</div>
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

/// Renders the Back button and the panel's name. A selection has a heading of its own.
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
        <div class="two" role="group" aria-label={t!("player-events")}>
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
            html! { <>{ panels::panel(ui) }<ReportLine ..ui.clone() /></> }
        }
        Panel::Values => html! { <>{ panels::panel(ui) }<Report ..ui.clone() /></> },
        Panel::Properties => ui
            .live_part(LivePart::Properties)
            .unwrap_or_else(|| panels::panel(ui)),
        _ => panels::panel(ui),
    };
    html! { <div class="panel-body">{ body }</div> }
}

/// Chip that reports a violation, or a read that is not checked. The UI reserves red for violations.
#[component]
fn PropertyChip(ui: &UiContext) -> Html {
    let view = use_player(&ui.player, |_, run, _| {
        let violated = worst_violation(run.world())
            .map(|violation| (violation.property.name(), violation.event));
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
        Some((name, event)) => {
            let player = ui.player.clone();
            let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
            html! {
                <button type="button" class="chip is-bad" data-part="violation" {onclick}>
                    { t!("player-is-violated", property = name) }
                </button>
            }
        }
    }
}

/// Shows "Why?" for the selected event, or else the outcome of the last action.
#[component]
fn ReportLine(ui: &UiContext) -> Html {
    let reporter = use_memo((), |()| ActionReporter::default());
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        reporter,
        |reporter, run, playhead| {
            // Stepping to an event or clicking it selects it. Pausing stops between two events.
            let is_on_event = !playhead.playing && playhead.time_us == run.world().now().0;
            let event = why::selected_event(run).filter(|_| is_on_event);
            (event, report_line(reporter, run, Time(playhead.time_us)))
        },
    );

    let (event, report) = &*view;
    html! {
        <div class="report" data-part="report-line">
            // An answer stays until it is closed, because its links move the playhead.
            if let Some(event) = ui.state.explained_event.or(*event) {
                { question(ui, event) }
            } else if let Some(report) = report {
                <p class="quiet">{ report }</p>
            } else {
                { ui.live_part(LivePart::Hint) }
            }
        </div>
    }
}

/// Shows what was measured since the last action.
#[component]
fn Report(ui: &UiContext) -> Html {
    let reporter = use_memo((), |()| ActionReporter::default());
    let report = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        reporter,
        |reporter, run, playhead| action_report(reporter, run, Time(playhead.time_us)),
    );

    html! {
        if let Some(report) = &*report {
            <section class="about" data-part="report">
                <h3>{ t!("report-title", action = report.title.as_str()) }</h3>
                <dl class="fields">{ for report.fields.iter().map(|field| html! {
                    <div key={&*field.name}><dt>{ &*field.name }</dt><dd>{ &field.value }</dd></div>
                }) }</dl>
            </section>
        }
    }
}

fn question(ui: &UiContext, event: u64) -> Html {
    let is_open = ui.state.explained_event.is_some();
    let next = if is_open { None } else { Some(event) };
    html! {
        <div class="why" data-part="why">
            <button
                type="button"
                aria-expanded={is_open.to_string()}
                onclick={ui.change_on_click(UiChange::AskWhy(next))}
            >
                { icon(Icon::ChevronDown) }
                { why::question(event) }
            </button>
            if is_open {
                <Answer ui={ui.clone()} {event} />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct AnswerProps {
    ui: UiContext,
    /// The number of the event to explain.
    event: u64,
}

/// An event and its causes, as a list of steps that each link to their event.
#[component]
fn Answer(props: &AnswerProps) -> Html {
    let player = &props.ui.player;
    // Opening an answer also pauses playback, once, so that the user can resume it afterward.
    let steps = use_memo(props.event, |event| {
        player.pause();
        player.with(|run, _| why::answer(run, *event))
    });
    use_close_when_outdated(&props.ui, props.event);

    html! {
        <ol class="answer" data-part="answer" aria-live="polite">
            { for steps.iter().map(|step| answer_step(player, step)) }
        </ol>
    }
}

/// Closes the answer about `event` once the history has been rewritten, because the events that it
/// describes no longer exist.
#[hook]
fn use_close_when_outdated(ui: &UiContext, event: u64) {
    let player = &ui.player;
    let asked_in = use_memo(event, |_| player.generation());
    let generation = use_view_model(
        player,
        UpdateRate::EveryFrame,
        player.clone(),
        |player, _, _| player.generation(),
    );

    let run = ui.run.clone();
    use_effect_with(*generation > *asked_in, move |is_outdated| {
        if *is_outdated {
            run.emit(UiCommand::Ui(UiChange::AskWhy(None)));
        }
    });
}

fn answer_step(player: &Player, step: &why::WhyStep) -> Html {
    let player = player.clone();
    let event = step.event;
    let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
    html! {
        <li key={event}>
            { &step.text }{ " " }
            <button type="button" class="moment" title={t!("why-go")} {onclick}>
                { i18n::time(step.time_us) }
            </button>
        </li>
    }
}
