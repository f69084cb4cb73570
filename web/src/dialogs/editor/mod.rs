//! Renders the dialog in which the user edits and runs a scenario, which is a text script for a
//! simulation run.
//!
//! A plain `<textarea>` lies over a layer that underlines errors. Below it are completions, the
//! error list and the action buttons. Parsing and formatting are left to the simulator.

use std::rc::Rc;

use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{MAX_TEXT_BYTES, ParseError, format};
use raftworks_view::editor::{
    EditorView, Segment, completion_suffix, completions, editor, error_range_utf16, labels,
};
use raftworks_view::t;
use wasm_bindgen::JsCast;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::draft::Draft;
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
    /// Edits from an earlier opening of the dialog.
    pub draft: Draft,
}

/// Handle to the text area and the editor state derived from it.
#[derive(Clone, PartialEq)]
struct EditorState {
    area: NodeRef,
    contents: UseStateHandle<Contents>,
    error_message: UseStateHandle<Option<String>>,
}

/// The contents of the text area, as of the last [`EditorState::sync`].
#[derive(PartialEq)]
struct Contents {
    text: Rc<str>,
    /// The cursor's position, in UTF-16 code units.
    cursor: u32,
}

impl EditorState {
    fn area(&self) -> Option<HtmlTextAreaElement> {
        self.area.cast::<HtmlTextAreaElement>()
    }

    fn text(&self) -> String {
        self.area().map_or_else(String::new, |area| area.value())
    }

    /// Copies the text and cursor position from the DOM into the component state.
    fn sync(&self) {
        if let Some(area) = self.area() {
            let cursor = area.selection_end().ok().flatten().unwrap_or(0);
            let text = area.value();
            if *text != *self.contents.text {
                self.error_message.set(None);
            }
            self.contents.set(Contents {
                text: text.into(),
                cursor,
            });
        }
    }

    /// Replaces a range as if the user had typed `text`, which preserves the browser's undo
    /// history.
    fn replace(&self, from: u32, to: u32, text: &str) {
        if let Some(area) = self.area() {
            let _ = area.focus();
            let _ = area.set_selection_range(from, to);
            if !platform::insert_text(text) {
                let _ = area.set_range_text(text);
            }
            self.sync();
        }
    }

    fn replace_all(&self, text: &str) {
        // The browser clamps the range to the length of the text.
        self.replace(0, u32::MAX, text);
    }

    fn select_error(&self, error: &ParseError) {
        if let Some(area) = self.area() {
            let (from, to) = error_range_utf16(&area.value(), error);
            let _ = area.focus();
            let _ = area.set_selection_range(from, to);
            self.sync();
        }
    }

    /// Inserts the remainder of the completion `word` at the cursor.
    fn complete(&self, word: &str) {
        let Contents { text, cursor } = &*self.contents;
        let rest = completion_suffix(&completions(text, *cursor), word);
        self.replace(*cursor, *cursor, &rest);
    }
}

/// The scenario editor component.
#[component]
pub(crate) fn Editor(props: &EditorProps) -> Html {
    let state = EditorState {
        area: use_node_ref(),
        contents: use_state_eq(|| Contents {
            text: Rc::from(""),
            cursor: 0,
        }),
        error_message: use_state_eq(|| None),
    };
    use_initial_text(&state, props);
    let view = use_memo(Rc::clone(&state.contents.text), |text| editor(text));
    let announcement = use_announcement(&view);
    let run = on_run(&state, props);

    html! {
        <div class="editor">
            <p class="quiet">
                { t!("editor-hint") }{ " " }
                { for labels::editor_help().into_iter().map(|(page, text)| html! {
                    <><a href={page} target="_blank" rel="noopener">{ text }</a>{ " " }</>
                }) }
            </p>
            <div class="editor-box">
                <div class="editor-sheet">
                    <pre class="editor-marks" aria-hidden="true" translate="no">
                        { for view.lines.iter().map(|line| marked_line(line)) }
                    </pre>
                    { text_area(&state, props, &run) }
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
            </div>
            { action_buttons(&state, &view, run) }
            { export_button(&state, props) }
        </div>
    }
}

#[hook]
fn use_initial_text(state: &EditorState, props: &EditorProps) {
    let state = state.clone();
    let player = props.player.clone();
    let draft = props.draft.clone();

    use_effect_with((), move |()| {
        let original = player.scenario_text();
        let text = draft.edits_for(&original).unwrap_or(original);
        if let Some(area) = state.area() {
            area.set_value(&text);
            let _ = area.set_selection_range(0, 0);
            state.sync();
        }
    });
}

fn on_run(state: &EditorState, props: &EditorProps) -> Callback<()> {
    let state = state.clone();
    let player = props.player.clone();
    let close = props.close.clone();
    let draft = props.draft.clone();

    Callback::from(move |()| match player.open_text(&state.text()) {
        Ok(()) => {
            player.autoplay();
            draft.clear();
            close.emit(());
        }
        Err(error) => {
            state.select_error(&error);
            state.error_message.set(Some(error.to_string()));
        }
    })
}

/// Renders the text area, which saves the draft on each `input` event.
fn text_area(state: &EditorState, props: &EditorProps, run: &Callback<()>) -> Html {
    let oninput = {
        let state = state.clone();
        let player = props.player.clone();
        let draft = props.draft.clone();
        Callback::from(move |_: InputEvent| {
            state.sync();
            draft.save(player.scenario_text(), state.text());
        })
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

/// Renders a line of the layer that underlines errors. The style sheet numbers it.
fn marked_line(segments: &[Segment]) -> Html {
    let segment = |Segment { text, is_error }: &Segment| {
        html! { <span class={is_error.then_some("wrong")}>{ text }</span> }
    };
    html! { <span class="editor-line">{ for segments.iter().map(segment) }</span> }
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

/// Renders the error list. Clicking an error selects its span in the text.
fn error_list(state: &EditorState, view: &EditorView) -> Html {
    let count = view.errors.len();
    html! {
        <ul class="editor-errors" data-part="editor-errors">
            if count == 0 {
                <li class="holds">{ "\u{2713} " }{ labels::status(view) }</li>
            }
            { for view.errors.iter().take(MAX_LISTED_ERRORS).map(|error| {
                let state = state.clone();
                let clicked = error.clone();
                let onclick = Callback::from(move |_: MouseEvent| state.select_error(&clicked));
                html! {
                    <li key={error.line}>
                        <button type="button" class="bare" {onclick}>
                            { error.to_string() }
                        </button>
                    </li>
                }
            }) }
            if count > MAX_LISTED_ERRORS {
                <li class="quiet">{ t!("editor-more-errors", count = count - MAX_LISTED_ERRORS) }</li>
            }
        </ul>
    }
}

fn action_buttons(state: &EditorState, view: &EditorView, run: Callback<()>) -> Html {
    let reformat = {
        let state = state.clone();
        Callback::from(move |()| match format(&state.text()) {
            Ok(formatted) => state.replace_all(&formatted),
            Err(error) => state.select_error(&error),
        })
    };
    let save = {
        let state = state.clone();
        Callback::from(move |()| {
            platform::save_text(labels::SCENARIO_FILE, "text/plain", &state.text());
        })
    };

    html! {
        <div class="actions">
            { button(t!("editor-run"), "run-text", t!("editor-run-title"), run) }
            { button_if(
                view.errors.is_empty(),
                t!("editor-format"),
                "format-text",
                t!("editor-format-title"),
                reformat,
            ) }
            { button(t!("editor-save"), "save-text", t!("editor-save-title"), save) }
            <label class="button file"><span>{ t!("editor-load") }</span>
                <input
                    type="file"
                    class="hidden"
                    accept=".raft,text/plain"
                    onchange={on_file_selected(state)}
                />
            </label>
        </div>
    }
}

/// Renders the button that exports the current run as a scenario.
fn export_button(state: &EditorState, props: &EditorProps) -> Html {
    let state = state.clone();
    let player = props.player.clone();
    let as_text = Callback::from(move |()| {
        let saved = player.with(|run, _| as_scenario(run));
        state.replace_all(&saved.text);
    });

    html! {
        <div class="actions">
            <span class="quiet">{ t!("editor-my-run") }</span>
            { button(t!("editor-as-scenario"), "run-as-text", t!("editor-as-scenario-title"), as_text) }
        </div>
    }
}

/// Returns a handler that loads the selected file into the editor.
fn on_file_selected(state: &EditorState) -> Callback<Event> {
    let state = state.clone();
    Callback::from(move |event: Event| {
        let selected = event
            .target_dyn_into::<HtmlInputElement>()
            .and_then(|input| input.files()?.get(0));
        let Some(file) = selected else {
            return;
        };

        let state = state.clone();
        wasm_bindgen_futures::spawn_local(async move {
            match read_file(&file).await {
                Ok(text) => state.replace_all(&text),
                Err(message) => state.error_message.set(Some(message)),
            }
        });
    })
}

/// Reads a scenario file. Returns an error message if it is too large or unreadable.
async fn read_file(file: &web_sys::File) -> Result<String, String> {
    let bytes = file.size() as u64;
    let max_bytes = MAX_TEXT_BYTES as u64;
    if bytes > max_bytes {
        return Err(t!("editor-file-too-large", bytes, limit = max_bytes));
    }

    wasm_bindgen_futures::JsFuture::from(file.unchecked_ref::<web_sys::Blob>().text())
        .await
        .ok()
        .and_then(|text| text.as_string())
        .ok_or_else(|| t!("editor-file-unreadable").to_owned())
}
