//! The layout of the Build tab: the editor, the brief, the cluster view and the timeline.

mod frame;

use std::rc::Rc;

pub(super) use frame::Frame;
use frame::Position;
use raftworks_stages::explain::RunLabel;
use raftworks_stages::t;
use raftworks_view::selection::Selection;
use yew::prelude::*;

use super::commands::run_key;
use super::controller::{self, RunId, change, use_build_state};
use super::editor::{CodeEditor, Jump, JumpTarget};
use super::file::link_button;
use super::share::SharedNotice;
use super::state::{Brief, Outcome, Pane, ReadOnly, State};
use super::tested_run::TestedRun;
use super::text::rich;
use super::{brief, call_panel, open_file, stage_menu};
use crate::components::cluster_svg::{ClusterSvg, DisplayOptions};
use crate::components::playback_controls::PlaybackControls;
use crate::components::{UiContext, use_player, use_style_sheet};
use crate::platform::{self, label_id};

/// The contents of the tab.
#[component]
pub(super) fn Workspace(ui: &UiContext) -> Html {
    let player = &ui.player;
    let state = use_build_state();
    super::use_run_and_url(ui, &state);
    open_file::use_drop(player);
    let position = use_player(player, Position::new);
    let frame = Frame::new(ui, &state, &position);
    use_selection_reset(ui, controller::run_id(&state), position.moment);
    use_step_in_view(position.moment, position.is_playing);

    let (jump, on_jump) = use_jump();
    let on_run = use_callback(player.clone(), |(), player| controller::run_tests(player));

    let is_styled = use_style_sheet(player, super::STYLE_SHEET);
    if !is_styled {
        return Html::default();
    }

    let class = classes!(
        "work",
        (state.pane == Pane::Code).then_some("shows-code"),
        frame.is_edited.then_some("is-edited")
    );
    html! {
        <>
            <div {class} data-part="build" data-announce={brief::announcement(&state)}>
                { stage_menu::render(&frame) }
                { brief::render(&frame, &on_jump) }
                { code_pane(&frame, jump, &on_run) }
                { pane_switch(state.pane) }
                { run_button(&frame, &on_run) }
                { cluster(&frame) }
            </div>
            { transport(&frame) }
        </>
    }
}

fn code_pane(frame: &Frame<'_>, jump: Option<Jump>, on_run: &Callback<()>) -> Html {
    let state = frame.state;
    let run = frame.inspected_run();
    let call = frame.call();

    // During playback, the editor would scroll with every event.
    let mark = match (run, &call) {
        (Some(run), Some(call)) if !frame.position.is_playing => run.mark(call),
        _ => None,
    };

    // Withdrawing the error during a test makes the cursor move to it again afterward.
    let outcome = match state.test() {
        Some(_) => None,
        None => state.result().map(|result| &*result.outcome),
    };

    // Yew matches children by position, so an absent one would make it create the editor again.
    html! {
        <div class="code">
            <h1 class="hidden">{ t!("tab-code") }</h1>
            { top_notice(frame) }
            <CodeEditor
                {mark}
                {jump}
                on_run={on_run.clone()}
                on_command={frame.ui.run.clone()}
                read_only={state.read_only().map(|read_only| read_only.code().source)}
                tested={state.result().map(|result| Rc::clone(&result.code.source))}
                syntax_error={outcome.and_then(Outcome::error_position)}
            />
            { outcome.filter(|_| !frame.is_edited).map_or_default(load_error) }
            { run.map_or_default(|run| call_panel::render(frame, run, call.as_ref())) }
        </div>
    }
}

fn top_notice(frame: &Frame<'_>) -> Html {
    let close = || change(|state| state.show(None));
    match frame.state.read_only() {
        None => stage_offer(frame),
        Some(ReadOnly::Shared(shared)) => html! {
            <SharedNotice shared={shared.clone()} on_close={move |()| close()} />
        },
        Some(ReadOnly::Solution(code)) => html! {
            <div class="code-notice is-top" data-part="solution">
                <p>
                    <span class="tag">{ t!("tab-solution") }</span>{ " " }
                    { t!("tab-solution-note", stage = code.stage) }
                </p>
                { link_button(t!("shared-back"), "back-to-my-code", close) }
            </div>
        },
    }
}

/// Asks whether to switch the user's file to the stage that a link has named.
fn stage_offer(frame: &Frame<'_>) -> Html {
    let Some(stage) = frame.state.offered_stage else {
        return Html::default();
    };

    let accept = move || controller::open_stage(stage);
    let decline = || change(|state| state.offered_stage = None);
    html! {
        <div class="code-notice is-top" data-part="stage-offer" role="alert">
            <p>{ t!("tab-stage-offer", linked = stage, own = frame.code.stage) }</p>
            { link_button(t!("tab-stage-offer.accept"), "accept-stage", accept) }
            { link_button(t!("tab-stage-offer.decline"), "decline-stage", decline) }
        </div>
    }
}

/// Repeats a syntax error below the editor, for screens that cannot show the brief next to it.
fn load_error(outcome: &Outcome) -> Html {
    let notice = match outcome {
        Outcome::NotLoaded(_) => brief::notice(outcome),
        _ => None,
    };
    html! {
        if let Some(notice) = notice {
            <div class="code-notice load-error">
                <p>
                    <b>{ rich(&notice.headline) }</b>{ " " }
                    <code>{ notice.quote }</code>
                    { rich(&notice.details) }
                </p>
            </div>
        }
    }
}

fn pane_switch(shown: Pane) -> Html {
    let button = |pane: Pane, name: &'static str, label: &'static str| {
        let onclick = move |_: MouseEvent| change(|state| state.pane = pane);
        html! {
            <button
                type="button"
                data-pane={name}
                aria-pressed={(pane == shown).to_string()}
                {onclick}
            >
                { label }
            </button>
        }
    };
    html! {
        <div class="two pane-switch" role="group" aria-labelledby={label_id(raftworks_view::t!("player-view"))}>
            { button(Pane::Cluster, "cluster", raftworks_view::t!("player-cluster")) }
            { button(Pane::Code, "code", t!("tab-code")) }
        </div>
    }
}

/// Renders Run tests, which becomes Stop tests and keeps the focus.
fn run_button(frame: &Frame<'_>, on_run: &Callback<()>) -> Html {
    let is_testing = frame.state.test().is_some();
    let (name, label, act) = if is_testing {
        let stop = Callback::from(|()| change(State::stop_test));
        ("stop-tests", t!("tab-stop"), stop)
    } else {
        ("run-tests", t!("tab-run"), on_run.clone())
    };
    let onclick = move |event: MouseEvent| {
        // The second click of a double click would undo the first. `detail` counts the clicks.
        if event.detail() <= 1 {
            act.emit(());
        }
    };

    // This button must not compete with the brief's filled button for the next stage.
    let shows_result = matches!(frame.state.brief(), Brief::Result(_));
    let has_filled_button = shows_result && !frame.is_edited && frame.next_stage().is_some();
    let class = classes!(
        "pill",
        (is_testing || has_filled_button).then_some("is-line")
    );

    html! {
        <div class="run-tests">
            <kbd aria-hidden="true" hidden={is_testing}>{ run_key() }</kbd>
            <button
                type="button"
                {class}
                data-command={name}
                {onclick}
                aria-keyshortcuts={(!is_testing).then_some("Control+Enter Meta+Enter")}
            >
                { label }
            </button>
        </div>
    }
}

fn cluster(frame: &Frame<'_>) -> Html {
    let step = frame.paused_step();
    let highlights = step.map_or_default(|step| step.highlights.clone());
    let options = Rc::new(DisplayOptions {
        selection: frame.ui.state.selection,
        violation_labels: highlights.servers,
        arrows: highlights.arrows,
        ..DisplayOptions::default()
    });

    let idle = || RunLabel {
        title: t!("tab-idle").to_owned(),
        status: t!("tab-idle.status").to_owned(),
    };
    let label = frame.run().map_or_else(idle, TestedRun::label);

    html! {
        <ClusterSvg player={frame.ui.player.clone()} {options} select={frame.ui.select_callback()}>
            <p class="run-label" data-part="run-label">
                <b>{ label.title }</b>{ " " }<span>{ label.status }</span>
                if frame.is_edited && frame.run().is_some() {
                    { " " }<span class="edit-note">{ t!("tab-before-edit") }</span>
                }
            </p>
        </ClusterSvg>
    }
}

fn transport(frame: &Frame<'_>) -> Html {
    let Position { moment, events, .. } = *frame.position;
    let position = match (moment, events) {
        (_, 0) => t!("tab-no-events").to_owned(),
        (0, _) => t!("tab-at-start").to_owned(),
        _ => t!("tab-at-event", moment, events),
    };
    let steps = frame.run().map(|run| Rc::new(run.step_markers()));
    html! {
        <PlaybackControls
            ui={frame.ui.clone()}
            steps={steps.unwrap_or_default()}
            is_disabled={events == 0}
        >
            <p class="position" data-part="position">{ position }</p>
        </PlaybackControls>
    }
}

/// Returns the latest request to jump in the editor, and the callback that makes one.
#[hook]
fn use_jump() -> (Option<Jump>, Callback<JumpTarget>) {
    let jump = use_state(|| None::<Jump>);
    let serial = jump.as_ref().map_or(0, |jump| jump.serial + 1);

    let set_jump = jump.setter();
    let on_jump = Callback::from(move |target: JumpTarget| {
        set_jump.set(Some(Jump { target, serial }));
        if matches!(target, JumpTarget::Function(_)) {
            change(|state| state.pane = Pane::Code);
        }
    });
    ((*jump).clone(), on_jump)
}

#[hook]
fn use_step_in_view(moment: u64, is_playing: bool) {
    use_effect_with((moment, is_playing), |&(_, is_playing)| {
        if !is_playing {
            // The failing step is always in view, and scrolling to it could hide the headline.
            platform::scroll_into_view(".brief li:not(.decisive) > [aria-current]");
        }
    });
}

/// Clears the selection when the playhead moves, so that the call panel follows it again.
#[hook]
fn use_selection_reset(ui: &UiContext, run: RunId, moment: u64) {
    let ui = ui.clone();
    use_effect_with((run, moment), move |_| {
        if ui.state.selection != Selection::Nothing {
            ui.select_callback().emit(Selection::Nothing);
        }
    });
}
