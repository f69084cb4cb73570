//! The report on the last action, and the answer to "Why?" for an event.

use raftworks_sim::Time;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::UiChange;
use raftworks_view::explain::action_report::{ActionReporter, action_report};
use raftworks_view::explain::why;
use raftworks_view::{i18n, t};
use yew::prelude::*;

use crate::components::caption::with_identifiers;
use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, use_player, use_view_model};
use crate::player::{LivePart, Player, UpdateRate};

/// Shows "Why?" for the selected event, or else the hint of a live cluster.
#[component]
pub(super) fn WhyOrHint(ui: &UiContext) -> Html {
    let event = use_player(&ui.player, |_, run, playhead| {
        // Stepping to an event or clicking it selects it. Pausing stops between two events.
        let is_on_event = !playhead.playing && playhead.time_us == run.world().now().0;
        why::selected_event(run).filter(|_| is_on_event)
    });

    html! {
        <div class="report">
            // An answer stays until it is closed, because its links move the playhead.
            if let Some(event) = ui.state.explained_event.or(*event) {
                { question(ui, event) }
            } else {
                { ui.live_part(LivePart::Hint) }
            }
        </div>
    }
}

/// Shows what was measured since the last action.
#[component]
pub(super) fn Report(ui: &UiContext) -> Html {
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
                    <div key={&*field.name}><dt>{ with_identifiers(&field.name) }</dt><dd>{ with_identifiers(&field.value) }</dd></div>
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
        <ol class="answer" data-part="answer">
            { for steps.iter().map(|step| answer_step(player, step)) }
        </ol>
    }
}

/// Closes the answer about `event` once the history has been rewritten, because the events that it
/// describes may no longer exist.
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
    let text = with_identifiers(&step.text);
    let player = player.clone();
    let event = step.event;
    let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
    html! {
        <li key={event} data-announce={step.text.clone()}>
            { text }{ " " }
            <button type="button" class="moment" translate="no" title={t!("why-go")} {onclick}>
                { i18n::time(step.time_us) }
            </button>
        </li>
    }
}
