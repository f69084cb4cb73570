//! Renders the dialog in which the user edits and runs a scenario, which is a text script for a
//! simulation run.
//!
//! A plain `<textarea>` lies over a layer that underlines errors. Below it are completions, the
//! error list, the action buttons and the earlier versions. Parsing and formatting are left to the simulator.

mod files;
mod marks;
mod state;
mod versions;

use std::rc::Rc;

use raftworks_scenario::{ParseError, format};
use raftworks_view::editor::{EditorView, completions, editor, labels};
use raftworks_view::t;
use yew::prelude::*;

use self::files::{open_button, replace_question, save_button, use_dropped_file};
use self::marks::Marks;
use self::state::{Contents, EditorState, use_editor_state};
use self::versions::use_version_list;
use crate::components::{button, button_if};
use crate::platform::{self, label_id};
use crate::player::Player;

/// Maximum number of errors listed.
const MAX_LISTED_ERRORS: usize = 6;
/// Idle time after typing before errors are announced to screen readers, in milliseconds.
const ANNOUNCE_AFTER_MS: u32 = 900;

/// Properties of [`Editor`].
#[derive(Properties, PartialEq)]
pub(crate) struct EditorProps {
    pub player: Player,
    /// Closes the dialog.
    pub close: Callback<()>,
    /// The file that was last dropped on the page.
    pub dropped: Option<web_sys::File>,
}

/// Returns the current run as a scenario: its text, followed by the user's actions.
pub(super) fn run_text(player: &Player) -> String {
    player.run_text()
}

/// The scenario editor component.
#[component]
pub(crate) fn Editor(props: &EditorProps) -> Html {
    let state = use_editor_state(&props.player);
    use_dropped_file(&state, props.dropped.as_ref());
    let view = use_memo(Rc::clone(&state.contents.text), |text| editor(text));
    let announcement = use_announcement(&view);
    let run = on_run(&state, props, Player::play_draft);
    let run_as_new = on_run(&state, props, Player::play_draft_as_new_run);
    let draft = (
        Rc::clone(&state.contents.text),
        state.session.borrow().draft(),
    );
    let changes_run = *use_memo(draft, |(text, _)| props.player.is_new_version(text));
    let versions = use_version_list(&state);

    html! {
        <div class="editor">
            <p class="quiet">
                { t!("editor-hint") }{ " " }
                { for labels::editor_help().into_iter().map(|(page, text)| html! {
                    <><a href={page} target="_blank" rel="noopener">{ text }</a>{ " " }</>
                }) }
            </p>
            if *state.is_outdated {
                { outdated_notice(&state) }
            }
            <div class="editor-box">
                <div class="editor-sheet">
                    <Marks view={Rc::clone(&view)} />
                    { text_area(&state, &run) }
                </div>
            </div>
            { completion_list(&state) }
            <p id="editor-said" class="hidden" role="status" data-part="editor-said">
                { announcement }
            </p>
            { error_list(&state, &view) }
            <div class="error-place" role="alert">
                if let Some(message) = &*state.error_message {
                    <p class="notice" data-part="scenario-error">{ message }</p>
                }
                { replace_question(&state) }
            </div>
            <p class="quiet editor-effect" data-part="play-effect">
                if view.errors.is_empty() {
                    { if changes_run { t!("editor-changes-run") } else { t!("editor-starts-run") } }
                }
            </p>
            <div class="actions">
                { button(t!("editor-run"), "run-text", t!("editor-run-title"), run) }
                { button_if(changes_run, t!("editor-run-new"), "run-as-new", t!("editor-run-new-title"), run_as_new) }
                { format_button(&state, &view) }
                { save_button(&state) }
                { open_button(&state) }
            </div>
            { versions }
        </div>
    }
}

/// Renders the line above a draft that no longer fits the run.
fn outdated_notice(state: &EditorState) -> Html {
    let state = state.clone();
    let show_run = Callback::from(move |()| state.show_run());
    html! {
        <div class="editor-notice" data-part="outdated-draft">
            <p>{ t!("editor-outdated") }</p>
            { button(t!("editor-show-run"), "show-run", t!("editor-show-run-title"), show_run) }
        </div>
    }
}

fn on_run(
    state: &EditorState,
    props: &EditorProps,
    play: fn(&Player, &str) -> Result<(), ParseError>,
) -> Callback<()> {
    let state = state.clone();
    let player = props.player.clone();
    let close = props.close.clone();

    Callback::from(move |()| match play(&player, &state.text()) {
        Ok(()) => {
            player.autoplay();
            close.emit(());
        }
        Err(error) => {
            state.select(error.line, error.column);
            state.error_message.set(Some(error.to_string()));
        }
    })
}

/// Renders the text area, which saves the draft on each `input` event.
fn text_area(state: &EditorState, run: &Callback<()>) -> Html {
    let oninput = {
        let state = state.clone();
        Callback::from(move |_: InputEvent| state.record_edit())
    };
    let onkeydown = on_key(state, run);

    // Keys and clicks can move the cursor without an `input` event.
    let sync = {
        let state = state.clone();
        Callback::from(move |()| state.sync())
    };

    html! {
        <textarea
            ref={state.area.clone()}
            data-part="scenario-text"
            spellcheck="false"
            autocomplete="off"
            autofocus={!platform::has_coarse_pointer()}
            autocapitalize="off"
            aria-label={t!("editor-field")}
            aria-describedby="editor-said"
            {oninput}
            {onkeydown}
            onkeyup={sync.reform(|_: KeyboardEvent| ())}
            onclick={sync.reform(|_: MouseEvent| ())}
        />
    }
}

/// Returns the error summary for screen readers, updated once the user stops typing.
#[hook]
fn use_announcement(view: &Rc<EditorView>) -> String {
    let announcement = use_state_eq(String::new);
    let setter = announcement.setter();
    use_effect_with(Rc::clone(view), move |view| {
        let text = labels::status(view);
        let timer = platform::Timeout::new(ANNOUNCE_AFTER_MS, move || setter.set(text));
        move || drop(timer)
    });
    (*announcement).clone()
}

/// Returns the key handler: Ctrl+Enter runs and Ctrl+Space completes. Tab keeps its default
/// behavior.
fn on_key(state: &EditorState, run: &Callback<()>) -> Callback<KeyboardEvent> {
    let state = state.clone();
    let run = run.clone();

    Callback::from(move |event: KeyboardEvent| {
        if !platform::has_control(&event) || platform::is_composing(&event) {
            return;
        }

        match event.key().as_str() {
            "Enter" => run.emit(()),
            " " => {
                state.sync();
                let Contents { text, cursor } = &*state.contents;
                if let Some(word) = completions(text, *cursor).words.into_iter().next() {
                    state.complete(&word);
                }
            }
            _ => return,
        }
        event.prevent_default();
    })
}

fn completion_list(state: &EditorState) -> Html {
    let Contents { text, cursor } = &*state.contents;
    let offered = completions(text, *cursor);
    html! {
        <div class="offers" role="group" aria-labelledby={label_id(t!("editor-may-follow"))} data-part="offers">
            if offered.words.is_empty() {
                <span class="quiet">{ t!("editor-nothing-follows") }</span>
            }
            { for offered.words.into_iter().map(|word| {
                let state = state.clone();
                let label = word.clone();
                let onclick = Callback::from(move |_: MouseEvent| state.complete(&word));
                html! {
                    <button type="button" key={label.clone()} class="offer" translate="no" {onclick}>
                        { label }
                    </button>
                }
            }) }
        </div>
    }
}

/// Renders the errors, or else the warnings.
fn error_list(state: &EditorState, view: &EditorView) -> Html {
    let errors = view.errors.iter();
    let errors = errors.map(|error| error_item(state, error.line, error.column, error.to_string()));
    let warnings = view.warnings.iter();
    let warnings =
        warnings.map(|slip| error_item(state, slip.line, slip.column, slip.text.clone()));
    let count = errors.len() + warnings.len();

    html! {
        <ul class="editor-errors" data-part="editor-errors">
            if !view.warnings.is_empty() {
                <li>{ t!("editor-check") }</li>
            } else if count == 0 {
                <li class="holds">{ "\u{2713} " }{ labels::status(view) }</li>
            }
            { for errors.chain(warnings).take(MAX_LISTED_ERRORS) }
            if count > MAX_LISTED_ERRORS {
                <li class="quiet">{ t!("editor-more-errors", count = count - MAX_LISTED_ERRORS) }</li>
            }
        </ul>
    }
}

/// Renders an error or a warning. Clicking it selects its span in the text.
fn error_item(state: &EditorState, line: u32, column: u32, message: String) -> Html {
    let state = state.clone();
    let onclick = move |_: MouseEvent| state.select(line, column);
    html! { <li><button type="button" class="bare" {onclick}>{ message }</button></li> }
}

fn format_button(state: &EditorState, view: &EditorView) -> Html {
    let state = state.clone();
    let reformat = Callback::from(move |()| match format(&state.text()) {
        Ok(formatted) => state.replace_all(&formatted),
        Err(error) => state.select(error.line, error.column),
    });
    button_if(
        view.errors.is_empty(),
        t!("editor-format"),
        "format-text",
        t!("editor-format-title"),
        reformat,
    )
}
