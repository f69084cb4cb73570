//! The Explore tab, a sandbox in which the user can do anything to the cluster.
//!
//! Below the caption are a summary of the selection and then the panel. Each has a fixed place, so
//! that nothing moves while the run plays.

use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Panel, TABBED_PANELS, UiChange};
use raftworks_view::explain::action_report::ActionReporter;
use raftworks_view::explain::why;
use raftworks_view::panels::inspector::InfoCard;
use raftworks_view::selection::Selection;
use raftworks_view::{app, i18n, t};
use yew::prelude::*;

use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, use_view_model};
use crate::player::{LivePart, UpdateRate};
use crate::tabs::lazy::use_lazy;

/// The panel area of the Explore tab, below the caption.
#[component]
pub fn Explore(ui: &UiContext) -> Html {
    let lazy = use_lazy(ui, true);
    let state = &ui.state;
    let is_tab = TABBED_PANELS.contains(&state.panel);
    let panel_body = use_node_ref();
    {
        let panel_body = panel_body.clone();
        use_effect_with(state.panel, move |_| {
            if let Some(panel_body) = panel_body.cast::<web_sys::Element>() {
                panel_body.set_scroll_top(0);
            }
        });
    }
    let body = match lazy {
        _ if state.panel == Panel::Properties && ui.player.live().is_some() => {
            ui.live_part(LivePart::Properties).unwrap_or_default()
        }
        Some(lazy) => (lazy.panel)(ui),
        None => html! { <p class="quiet" role="status">{ t!("page-loading") }</p> },
    };
    html! {
        <section class="sidebar" data-panel={state.panel.key()}>
            <button
                type="button"
                class="close-sheet"
                data-command="lower-sheet"
                aria-label={t!("page-close")}
                onclick={ui.change_on_click(UiChange::CloseSheet)}
            >
                { icon(Icon::Cross) }
            </button>
            if is_tab || state.explained_event.is_some() {
                <SelectionSummary ..ui.clone() />
            }
            if is_tab {
                { panel_tabs(ui) }
            } else {
                <div class="panel-title">
                    <h2>{ app::labels::panel(state.panel, state.selection) }</h2>
                    <button
                        type="button"
                        data-command="close-panel"
                        aria-label={t!("page-close")}
                        onclick={ui.change_on_click(UiChange::ShowPanel(Panel::default()))}
                    >
                        { icon(Icon::Cross) }
                    </button>
                </div>
            }
            <div
                class="panel-body"
                ref={panel_body}
                tabindex="0"
                role="group"
                aria-label={app::labels::panel(state.panel, state.selection)}
            >
                { body }
            </div>
        </section>
    }
}

fn panel_tabs(ui: &UiContext) -> Html {
    let chosen = ui.state.panel;
    let is_offered = |panel: &Panel| {
        let show = UiCommand::Ui(UiChange::ShowPanel(*panel));
        ui.player.with(|run, _| show.is_supported(run.world()))
    };
    html! {
        <div class="tabs" role="tablist" aria-label={t!("player-panels")}>
            { for TABBED_PANELS.into_iter().filter(is_offered).map(|panel| html! {
                <button
                    type="button"
                    role="tab"
                    key={panel.key()}
                    data-tab={panel.key()}
                    aria-selected={(panel == chosen).to_string()}
                    onclick={ui.change_on_click(UiChange::ShowPanel(panel))}
                >
                    { app::labels::panel(panel, Selection::Nothing) }
                </button>
            }) }
        </div>
    }
}

/// Shows the outcome of the last action, a summary of the selection, and "Why?" for the selected
/// event.
#[component]
fn SelectionSummary(ui: &UiContext) -> Html {
    let lazy = use_lazy(ui, true);
    let selection = ui.state.selection;
    let reporter = use_memo((), |()| ActionReporter::default());
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        (selection, lazy, reporter),
        |(selection, lazy, reporter), run, playhead| {
            let lazy = (*lazy)?;
            // Stepping to an event or clicking it selects it. Pausing stops between two events.
            let is_on_event = !playhead.playing && playhead.time_us == run.world().now().0;
            let event = if is_on_event {
                why::selected_event(run)
            } else {
                None
            };
            let card = (lazy.summarize_selection)(run, playhead, *selection);
            // A message's fields need all the room.
            let has_room = !matches!(selection, Selection::Message(_));
            let report = has_room.then(|| (lazy.report)(reporter, run)).flatten();
            Some((card, event, report))
        },
    );
    let content = view.as_ref().as_ref().map(|(card, event, report)| {
        html! {
            <>
                if let Some(card) = card {
                    <section class="about" data-part="about">
                        <h2 class={card.term_class.clone()}><i class="dot"></i>{ &card.title }</h2>
                        { fields(card) }
                    </section>
                }
                if let Some(report) = report {
                    <section class="about" data-part="report">
                        <h2>{ t!("report-title", action = report.title.as_str()) }</h2>
                        { fields(report) }
                    </section>
                }
                if card.is_none() && report.is_none() {
                    if let Some(hint) = ui.live_part(LivePart::Hint) {
                        { hint }
                    } else {
                        <p class="quiet">{ t!("player-select-hint") }</p>
                    }
                }
                // An answer stays until it is closed, because its links move the playhead.
                if let Some(event) = ui.state.explained_event.or(*event) {
                    { question(ui, event) }
                }
            </>
        }
    });
    html! {
        <div
            class="selection"
            data-part="selection"
            tabindex="0"
            role="group"
            aria-label={t!("player-selection")}
        >
            { content }
        </div>
    }
}

fn fields(card: &InfoCard) -> Html {
    html! {
        <dl class="fields">{ for card.fields.iter().map(|field| html! {
            <div key={&*field.name}><dt>{ &*field.name }</dt><dd>{ &field.value }</dd></div>
        }) }</dl>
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
    let lazy = use_lazy(&props.ui, true);
    let steps = use_memo((props.event, lazy), |(event, lazy)| {
        lazy.map_or_else(Vec::new, |lazy| (lazy.answer)(player, *event))
    });
    html! {
        <ol class="answer" data-part="answer" aria-live="polite">
            { for steps.iter().map(|step| {
                let (player, event) = (player.clone(), step.event);
                let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
                html! {
                    <li key={event}>{ &step.text }{ " " }
                        <button type="button" class="moment" title={t!("why-go")} {onclick}>
                            { i18n::time(step.time_us) }
                        </button>
                    </li>
                }
            }) }
        </ol>
    }
}
