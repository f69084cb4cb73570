//! Renders the dialog in which the user edits and runs a scenario, which is a text script for a
//! simulation run.
//!
//! A plain `<textarea>` lies over a layer that underlines errors. Below it are completions, the
//! error list and the action buttons. Parsing and formatting are left to the simulator.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{MAX_TEXT_BYTES, ParseError, format};
use raftworks_view::editor::{
    EditorView, completion_suffix, completions, editor, error_range_utf16, labels,
};
use raftworks_view::t;
use wasm_bindgen::JsCast;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use crate::components::{button, button_if};
use crate::platform;
use crate::player::Player;

/// Maximum number of errors listed.
const MAX_LISTED_ERRORS: usize = 6;
/// Idle time after typing before errors are announced to screen readers, in milliseconds.
const ANNOUNCE_AFTER_MS: u32 = 900;

/// Edits that have not been run yet, as a pair of original and edited text.
///
/// The draft is persisted in local storage, so that it survives closing the dialog or the page.
#[derive(Clone, PartialEq)]
pub(crate) struct Draft(Rc<RefCell<Option<(String, String)>>>);

/// Local storage keys for the original and the edited text.
const STORAGE_KEYS: [&str; 2] = ["raftworks-draft-of", "raftworks-draft"];

impl Default for Draft {
    fn default() -> Draft {
        let [original, text] = STORAGE_KEYS.map(platform::load);
        Draft(Rc::new(RefCell::new(original.zip(text))))
    }
}

impl Draft {
    fn edits_for(&self, scenario: &str) -> Option<String> {
        let saved_edits = self.0.borrow();
        let saved_edits = saved_edits
            .as_ref()
            .filter(|(original, _)| original == scenario);
        saved_edits.map(|(_, text)| text.clone())
    }

    fn save(&self, original: String, text: String) {
        platform::store(STORAGE_KEYS[0], &original);
        platform::store(STORAGE_KEYS[1], &text);
        *self.0.borrow_mut() = Some((original, text));
    }

    fn clear(&self) {
        STORAGE_KEYS.into_iter().for_each(platform::remove);
        self.0.take();
    }
}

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
    /// Text and cursor position as of the last sync.
    contents: UseStateHandle<(Rc<str>, u32)>,
    error_message: UseStateHandle<Option<String>>,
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
            if *text != *self.contents.0 {
                self.error_message.set(None);
            }
            self.contents.set((text.into(), cursor));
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
        let (text, cursor) = &*self.contents;
        let rest = completion_suffix(&completions(text, *cursor), word);
        self.replace(*cursor, *cursor, &rest);
    }
}

/// The scenario editor component.
#[component]
pub(crate) fn Editor(props: &EditorProps) -> Html {
    let state = EditorState {
        area: use_node_ref(),
        contents: use_state_eq(|| (Rc::from(""), 0)),
        error_message: use_state_eq(|| None),
    };
    {
        let (state, props) = (state.clone(), (props.player.clone(), props.draft.clone()));
        use_effect_with((), move |()| {
            let (player, draft) = props;
            let original = player.scenario_text();
            let saved_edits = draft.edits_for(&original);
            if let Some(area) = state.area() {
                let text = saved_edits.unwrap_or(original);
                area.set_value(&text);
                let _ = area.set_selection_range(0, 0);
                state.sync();
            }
        });
    }
    let view = use_memo(Rc::clone(&state.contents.0), |text| editor(text));
    let announcement = use_announcement(&view);
    let run = {
        let (state, player) = (state.clone(), props.player.clone());
        let (close, draft) = (props.close.clone(), props.draft.clone());
        let open = move |state: &EditorState| {
            player.open_text(&state.text())?;
            player.autoplay();
            Ok::<(), ParseError>(())
        };
        Callback::from(move |()| match open(&state) {
            Ok(()) => {
                draft.clear();
                close.emit(());
            }
            Err(error) => {
                state.select_error(&error);
                state.error_message.set(Some(error.to_string()));
            }
        })
    };
    let oninput = {
        let (state, player, draft) = (state.clone(), props.player.clone(), props.draft.clone());
        Callback::from(move |_: InputEvent| {
            state.sync();
            draft.save(player.scenario_text(), state.text());
        })
    };
    let sync = {
        let state = state.clone();
        Callback::from(move |()| state.sync())
    };
    let onkeydown = use_editor_keys(&state, &run);
    html! {
        <div class="editor">
            <p class="quiet">{ t!("editor-hint") }{ " " }
                { for labels::editor_help().into_iter().map(|(page, text)| html! {
                    <><a href={page} target="_blank" rel="noopener">{ text }</a>{ " " }</>
                }) }</p>
            <div class="editor-box">
                <div class="editor-sheet">
                    <pre class="editor-marks" aria-hidden="true">
                        { for view.lines.iter().map(|line| marked_line(line)) }
                    </pre>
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
                </div>
            </div>
            { render_completions(&state) }
            <p id="editor-said" class="hidden" role="status" data-part="editor-said">{ announcement }</p>
            { errors(&state, &view) }
            <div class="error-place" role="alert">
                if let Some(message) = &*state.error_message {
                    <p class="notice" data-part="scenario-error">{ message }</p>
                }
            </div>
            { actions(&state, &view, run) }
            { export_button(&state, props) }
        </div>
    }
}

/// Renders a line of the layer that underlines errors. The style sheet numbers it.
fn marked_line(segments: &[(String, bool)]) -> Html {
    let segment = |(text, is_error): &(String, bool)| {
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
        let text = labels::errors(&view.errors);
        let timer = platform::Timeout::new(ANNOUNCE_AFTER_MS, move || setter.set(text));
        move || drop(timer)
    });
    (*announcement).clone()
}

/// Returns the key handler: Ctrl+Enter runs and Ctrl+Space completes. Tab keeps its default
/// behavior.
#[hook]
fn use_editor_keys(field: &EditorState, run: &Callback<()>) -> Callback<KeyboardEvent> {
    let (field, run) = (field.clone(), run.clone());
    Callback::from(move |event: KeyboardEvent| {
        if !event.ctrl_key() && !event.meta_key() {
            return;
        }
        match event.key().as_str() {
            "Enter" => run.emit(()),
            " " => {
                field.sync();
                let (text, cursor) = &*field.contents;
                let first = completions(text, *cursor).words.into_iter().next();
                if let Some(word) = first {
                    field.complete(&word);
                }
            }
            _ => return,
        }
        event.prevent_default();
    })
}

/// Renders the completions for the cursor position.
fn render_completions(state: &EditorState) -> Html {
    let (text, cursor) = &*state.contents;
    let offered = completions(text, *cursor);
    html! {
        <div class="offers" role="group" aria-label={t!("editor-may-follow")} data-part="offers">
            if offered.words.is_empty() {
                <span class="quiet">{ t!("editor-nothing-follows") }</span>
            }
            { for offered.words.into_iter().map(|word| {
                let state = state.clone();
                let label = word.clone();
                let onclick = Callback::from(move |_: MouseEvent| state.complete(&word));
                html! { <button type="button" key={label.clone()} class="offer" {onclick}>{ label }</button> }
            }) }
        </div>
    }
}

/// Renders the error list. Clicking an error selects its span in the text.
fn errors(state: &EditorState, view: &EditorView) -> Html {
    let count = view.errors.len();
    html! {
        <ul class="editor-errors" data-part="editor-errors">
            if count == 0 {
                <li class="holds">{ "\u{2713} " }{ t!("editor-no-errors") }</li>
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

fn actions(state: &EditorState, view: &EditorView, run: Callback<()>) -> Html {
    let tidy = {
        let state = state.clone();
        Callback::from(move |()| match format(&state.text()) {
            Ok(tidy) => state.replace_all(&tidy),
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
            { button_if(view.errors.is_empty(), t!("editor-format"), "format-text", t!("editor-format-title"), tidy) }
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
    let player = &props.player;
    let as_text = {
        let (state, player) = (state.clone(), player.clone());
        Callback::from(move |()| {
            let saved = player.with(|run, _| as_scenario(run));
            state.replace_all(&saved.text);
        })
    };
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
        let input = event.target_dyn_into::<HtmlInputElement>();
        let files = input.and_then(|input| input.files());
        let Some(file) = files.and_then(|files| files.get(0)) else {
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
    let (bytes, max_bytes) = (file.size() as u64, MAX_TEXT_BYTES as u64);
    if bytes > max_bytes {
        return Err(t!("editor-file-too-large", bytes, limit = max_bytes));
    }
    let text = wasm_bindgen_futures::JsFuture::from(file.unchecked_ref::<web_sys::Blob>().text());
    let text = text.await.ok().and_then(|text| text.as_string());
    text.ok_or_else(|| t!("editor-file-unreadable").to_owned())
}
