//! The dialog for traces, which are recorded executions of a Raft cluster. The user can export the
//! current run as a trace, or import a trace or log files.

use raftworks_sim::trace::{InvariantResult, InvariantStatus};
use raftworks_view::{t, trace};
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::import_export::{ReplaySummary, TraceInput, TraceIo, TraceIoState, TraceTask};
use crate::components::file_drop::file_list;
use crate::components::{button, button_if, use_language};
use crate::platform;
use crate::player::Player;

/// Selector for the element that shows an imported trace.
const RESULT_SELECTOR: &str = "[data-part=trace-outcome]";

/// Properties of [`TraceDialog`].
#[derive(Properties, PartialEq)]
pub(crate) struct TraceDialogProps {
    pub player: Player,
    /// Import and export state, which outlives the dialog.
    pub trace_io: TraceIo,
    /// Closes the dialog.
    pub close: Callback<()>,
}

/// The trace dialog component.
#[component]
pub(crate) fn TraceDialog(props: &TraceDialogProps) -> Html {
    use_language(&props.player);
    let update = use_force_update();
    use_effect_with(props.trace_io.clone(), move |trace_io| {
        let again = update.clone();
        trace_io.set_listener(Some(Callback::from(move |()| again.force_update())));
        // Catch up on changes between the first render and this subscription.
        update.force_update();
        let trace_io = trace_io.clone();
        move || trace_io.set_listener(None)
    });
    {
        let trace_io = props.trace_io.clone();
        use_effect(move || trace_io.start_queued());
    }
    let is_shown = matches!(props.trace_io.state(), TraceIoState::Replayed(_));
    use_effect_with(is_shown, |is_shown| {
        let document = platform::document().filter(|_| *is_shown);
        let shown = document.and_then(|it| it.query_selector(RESULT_SELECTOR).ok().flatten());
        // The focused form is gone. Focus the result instead.
        if let Some(shown) = shown {
            platform::focus(&shown);
            if let Some(dialog) = shown.closest("dialog").ok().flatten() {
                dialog.set_scroll_top(0);
            }
        }
    });
    let field = use_node_ref();
    let state = props.trace_io.state();
    let shown = match &state {
        TraceIoState::Replayed(summary) => Some(replay_result(props, summary)),
        _ => None,
    };
    html! {
        <div class="traces" data-part="traces">
            if let Some(shown) = shown {
                { shown }
                <div class="actions">{ button(t!("trace-another"), "another-trace", t!("trace-another-title"), {
                    let trace_io = props.trace_io.clone();
                    Callback::from(move |()| trace_io.close())
                }) }</div>
            } else {
                { form(props, &state, &field) }
            }
            <div role="status" data-part="trace-status">{ status(&state, &props.trace_io) }</div>
            <div class="error-place" role="alert">
                if let TraceIoState::Failed(error) = &state {
                    <p class="notice" data-part="trace-error">{ trace::labels::file_error(error) }</p>
                    if let Some(formats) = trace::labels::readable_formats(error) {
                        <p>{ t!("trace-formats") }</p>
                        <ul data-part="trace-formats">
                            { for formats.into_iter().chain([t!("trace-format-recording")]).map(|format| html! { <li>{ format }</li> }) }
                        </ul>
                    }
                }
            </div>
        </div>
    }
}

/// Renders the import and export form.
fn form(props: &TraceDialogProps, state: &TraceIoState, field: &NodeRef) -> Html {
    let idle = !matches!(state, TraceIoState::Reading(..) | TraceIoState::Writing(..));
    let save = {
        let trace_io = props.trace_io.clone();
        Callback::from(move |()| trace_io.queue(TraceTask::Save))
    };
    let read = {
        let (trace_io, field) = (props.trace_io.clone(), field.clone());
        Callback::from(move |()| {
            if let Some(field) = field.cast::<HtmlTextAreaElement>() {
                trace_io.queue(TraceTask::Read(vec![TraceInput::Text(field.value())]));
            }
        })
    };
    let (page, label) = ("book/check-logs.html", t!("trace-help"));
    html! {
        <>
            <p class="quiet">{ t!("trace-hint") }{ " " }<a href={page} target="_blank" rel="noopener">{ label }</a></p>
            <div class="actions">
                <label class="button file"><span>{ t!("trace-choose") }</span>
                    <input type="file" class="hidden" data-part="trace-file" multiple=true disabled={!idle} onchange={on_file_selected(props)} /></label>
                <span class="quiet">{ t!("trace-drop") }</span>
            </div>
            <label class="paste">{ t!("trace-paste") }
                <textarea ref={field.clone()} data-part="trace-text" rows="5" spellcheck="false" autocomplete="off" autocapitalize="off" wrap="off" /></label>
            <div class="actions">
                { button_if(idle, t!("trace-read"), "read-trace", "", read) }
                if !props.player.is_read_only() && props.player.live().is_none() {
                    { button_if(idle, t!("trace-save"), "save-trace", t!("trace-save-title"), save) }
                }
            </div>
        </>
    }
}

/// Renders the progress bar, or the message after saving or cancelling.
fn status(state: &TraceIoState, trace_io: &TraceIo) -> Html {
    let (percent, message) = match state {
        TraceIoState::Reading(percent, lines) => (percent, t!("trace-reading", lines)),
        TraceIoState::Writing(percent, events) => (percent, t!("trace-saving", events)),
        TraceIoState::Saved(events) => {
            return html! { <p>{ t!("trace-saved", events, file = trace::labels::TRACE_FILE) }</p> };
        }
        TraceIoState::Cancelled => return html! { <p>{ t!("trace-stopped") }</p> },
        _ => return Html::default(),
    };
    let trace_io = trace_io.clone();
    let cancel = Callback::from(move |()| trace_io.cancel());
    html! {
        <div class="actions">
            <progress max="100" value={percent.to_string()} aria-label={t!("trace-title")}></progress>
            <span>{ message }</span>
            { button(t!("trace-cancel"), "cancel-trace", "", cancel) }
        </div>
    }
}

/// Renders the result of replaying a Raftworks trace.
fn replay_result(props: &TraceDialogProps, summary: &ReplaySummary) -> Html {
    let replay = &summary.replay;
    let seek = {
        let (player, close, trace_io) = (
            props.player.clone(),
            props.close.clone(),
            props.trace_io.clone(),
        );
        Callback::from(move |line: u64| {
            if let TraceIoState::Replayed(summary) = trace_io.state() {
                player.pause();
                player.seek(summary.replay.moment_of(line));
            }
            close.emit(());
        })
    };
    let play_recorded = summary.recorded.clone().map(|scenario| {
        let trace_io = props.trace_io.clone();
        let play = Callback::from(move |()| trace_io.queue(TraceTask::Play(scenario.clone())));
        button(t!("trace-play-recorded"), "play-recorded", "", play)
    });
    let mismatch_line = replay.mismatch.as_ref().map(|it| it.line);
    html! {
        <div class="trace-outcome" data-part="trace-outcome" tabindex="-1">
            <p><b>{ trace::labels::traced_run(replay) }</b>{ " " }<span class="quiet">{ t!("trace-opened") }</span></p>
            <p role="status" class={mismatch_line.is_some().then_some("broken")}>{ trace::labels::replay_summary(replay) }</p>
            if mismatch_line.is_some() && !replay.same_engine { <p>{ t!("trace-other-engine") }</p> }
            if let Some(line) = mismatch_line {
                <div class="actions">{ button(&t!("trace-to-event", event = replay.events), "trace-moment", "", seek.reform(move |()| line)) }{ play_recorded }</div>
            }
            { invariant_list(&summary.results, &seek) }
        </div>
    }
}

/// Renders the verdict for each invariant. Clicking a violation calls `seek` with its line number.
fn invariant_list(results: &[InvariantResult], seek: &Callback<u64>) -> Html {
    html! {
        <section class="claims" data-part="claims">
            <h3>{ t!("trace-properties") }</h3>
            <ul>{ for results.iter().map(|result| invariant_row(result, seek)) }</ul>
        </section>
    }
}

fn invariant_row(result: &InvariantResult, seek: &Callback<u64>) -> Html {
    let invariant = result.invariant;
    let item = |class: &'static str, sign: &str, text: String, more: Html| {
        html! {
            <li key={invariant.name()} {class} data-claim={invariant.name()}>
                <span class="sign" aria-hidden="true">{ sign }</span>
                <div><b lang="en">{ invariant.name() }</b>{ ": " }{ text }{ more }</div>
            </li>
        }
    };
    match &result.verdict {
        InvariantStatus::Held { checks } => item(
            "holds",
            "✓",
            t!("trace-held", count = checks),
            Html::default(),
        ),
        InvariantStatus::NotChecked => item(
            "quiet",
            "–",
            trace::labels::not_checked(invariant),
            Html::default(),
        ),
        InvariantStatus::Violated { violations } => {
            let all = violations.iter().enumerate().map(|(index, violation)| {
                let line = violation.line;
                let onclick = seek.reform(move |_: MouseEvent| line);
                html! {
                    <li key={index}>
                        <button type="button" class="moment" data-line={line.to_string()} {onclick}>{ t!("trace-line", line) }</button>
                        { " " }{ trace::labels::evidence(&violation.detail) }
                    </li>
                }
            });
            let more = html! { <ul>{ for all }</ul> };
            item("broken", "✗", t!("trace-violated").to_owned(), more)
        }
    }
}

/// Returns a handler that imports the selected files.
fn on_file_selected(props: &TraceDialogProps) -> Callback<Event> {
    let trace_io = props.trace_io.clone();
    Callback::from(move |event: Event| {
        let input = event.target_dyn_into::<HtmlInputElement>();
        let files = file_list(input.as_ref().and_then(HtmlInputElement::files));
        if !files.is_empty() {
            trace_io.queue(TraceTask::read_files(files));
        }
        // Reset the input, so that selecting the same file again fires another `change` event.
        if let Some(input) = input {
            input.set_value("");
        }
    })
}
