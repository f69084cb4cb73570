//! The Explore tab, a sandbox in which the user can do anything to the cluster.
//!
//! Below the caption are one line that reports on the last action, and then the panel. Each has a fixed place, so
//! that nothing moves while the run plays.

use raftworks_sim::Time;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{EVENT_PANELS, Panel, TABBED_PANELS, UiChange};
use raftworks_view::explain::action_report::{ActionReporter, action_report, report_line};
use raftworks_view::explain::why;
use raftworks_view::panels::inspector::{InfoCard, selection_summary};
use raftworks_view::selection::Selection;
use raftworks_view::{app, i18n, t};
use yew::prelude::*;

use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, use_view_model};
use crate::panels;
use crate::player::{LivePart, UpdateRate};

/// The panel area of the Explore tab, below the caption.
#[component]
pub(super) fn Explore(ui: &UiContext) -> Html {
    let state = &ui.state;
    let is_tab = state.panel.tab().is_some();
    let panel_body = use_node_ref();
    {
        let panel_body = panel_body.clone();
        use_effect_with(state.panel, move |_| {
            if let Some(panel_body) = panel_body.cast::<web_sys::Element>() {
                panel_body.set_scroll_top(0);
            }
        });
    }
    let body = if state.panel == Panel::Properties && ui.player.live().is_some() {
        ui.live_part(LivePart::Properties).unwrap_or_default()
    } else {
        panels::panel(ui)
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
                <ReportLine ..ui.clone() />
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
                if state.panel == Panel::Values {
                    <SelectionSummary ..ui.clone() />
                }
                { body }
            </div>
        </section>
    }
}

fn panel_tabs(ui: &UiContext) -> Html {
    let chosen = ui.state.panel;
    let is_offered = |panel: &Panel| ui.offers(&UiCommand::Ui(UiChange::ShowPanel(*panel)));
    let label = |panel| app::labels::panel(panel, Selection::Nothing);
    html! {
        <div class="panel-tabs">
            <div class="tabs" role="tablist" aria-label={t!("player-panels")}>
                { for TABBED_PANELS.into_iter().filter(is_offered).map(|panel| html! {
                    <button
                        type="button"
                        role="tab"
                        key={panel.key()}
                        data-tab={panel.key()}
                        aria-selected={(Some(panel) == chosen.tab()).to_string()}
                        onclick={ui.change_on_click(UiChange::ShowPanel(panel))}
                    >
                        { label(panel) }
                    </button>
                }) }
            </div>
            if chosen.tab() == Some(Panel::Events) {
                <div class="two" role="group" aria-label={t!("player-events")}>
                    { for EVENT_PANELS.into_iter().filter(is_offered).map(|panel| html! {
                        <button
                            type="button"
                            key={panel.key()}
                            data-events={panel.key()}
                            aria-pressed={(panel == chosen).to_string()}
                            onclick={ui.change_on_click(UiChange::ShowPanel(panel))}
                        >
                            { if panel == Panel::Events { t!("player-past-events").to_owned() } else { label(panel) } }
                        </button>
                    }) }
                </div>
            }
        </div>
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

/// Shows the state of the selection, and what was measured since the last action.
#[component]
fn SelectionSummary(ui: &UiContext) -> Html {
    let reporter = use_memo((), |()| ActionReporter::default());
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        (ui.state.selection, reporter),
        |(selection, reporter), run, playhead| {
            let card = selection_summary(run.world(), playhead.time_us, *selection);
            (card, action_report(reporter, run, Time(playhead.time_us)))
        },
    );
    let (card, report) = &*view;
    html! {
        <div class="selection" data-part="selection" role="group" aria-label={t!("player-selection")}>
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
    let steps = use_memo(props.event, |event| panels::answer_now(player, *event));
    // The answer describes events that no longer exist once the history has been rewritten.
    let asked_in = use_memo(props.event, |_| player.generation());
    let generation = use_view_model(
        player,
        UpdateRate::EveryFrame,
        player.clone(),
        |player, _, _| player.generation(),
    );
    let run = props.ui.run.clone();
    use_effect_with(*generation > *asked_in, move |is_outdated| {
        if *is_outdated {
            run.emit(UiCommand::Ui(UiChange::AskWhy(None)));
        }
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
