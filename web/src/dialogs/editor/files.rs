//! Saves the editor's text as a file, and opens files in the editor.

use raftworks_scenario::recording::Recording;
use raftworks_view::editor::file::title;
use raftworks_view::t;
use web_sys::{File, HtmlElement, HtmlInputElement};
use yew::prelude::*;

use super::state::{EditorState, Replacement};
use crate::components::button;
use crate::dialogs::open_file;
use crate::dialogs::run_file::save_scenario;

pub(super) fn save_button(state: &EditorState) -> Html {
    let state = state.clone();
    let save = Callback::from(move |()| {
        let text = state.text();
        save_scenario(&title(&text), &text);
        state.session.borrow_mut().mark_saved();
    });
    button(
        t!("editor-save"),
        "save-text",
        t!("editor-save-title"),
        save,
    )
}

pub(super) fn open_button(state: &EditorState) -> Html {
    let state = state.clone();
    let onchange = Callback::from(move |event: Event| {
        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
            return;
        };
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            wasm_bindgen_futures::spawn_local(open(state.clone(), file));
        }
        // Otherwise choosing the same file again would fire no event.
        input.set_value("");
    });

    html! {
        <label class="button file"><span>{ t!("editor-load") }</span>
            <input type="file" class="hidden" {onchange} />
        </label>
    }
}

/// Opens each file that is dropped on the page while the editor is open.
#[hook]
pub(super) fn use_dropped_file(state: &EditorState, dropped: Option<&File>) {
    let earlier = use_memo((), |()| dropped.cloned());
    let state = state.clone();
    use_effect_with(dropped.cloned(), move |dropped| {
        if *dropped != *earlier
            && let Some(file) = dropped.clone()
        {
            wasm_bindgen_futures::spawn_local(open(state, file));
        }
    });
}

/// Asks whether a file or a version may replace the user's edits, if one is waiting.
pub(super) fn replace_question(state: &EditorState) -> Html {
    let Some(file) = (*state.waiting).clone() else {
        return Html::default();
    };
    let name = file.name.clone();

    let replace = {
        let state = state.clone();
        Callback::from(move |()| state.show(&file))
    };
    let state = state.clone();
    let keep = Callback::from(move |()| {
        state.waiting.set(None);
        state.focus();
    });
    html! { <ReplaceQuestion {name} {replace} {keep} /> }
}

/// Properties of [`ReplaceQuestion`].
#[derive(Properties, PartialEq)]
struct ReplaceQuestionProps {
    name: String,
    replace: Callback<()>,
    keep: Callback<()>,
}

/// The question and its two answers. It takes the focus, which also scrolls it into view.
#[component]
fn ReplaceQuestion(props: &ReplaceQuestionProps) -> Html {
    let node = use_node_ref();
    use_effect_with((node.clone(), props.name.clone()), |(node, _)| {
        if let Some(question) = node.cast::<HtmlElement>() {
            let _ = question.focus();
        }
    });

    let ReplaceQuestionProps {
        name,
        replace,
        keep,
    } = props;
    html! {
        <div ref={node} class="editor-notice" tabindex="-1" data-part="replace-question">
            <p>{ t!("editor-replace-question", name) }</p>
            { button(t!("editor-keep"), "keep-edits", t!("editor-keep-title"), keep.clone()) }
            { button(t!("editor-replace"), "replace-edits", t!("editor-replace-title"), replace.clone()) }
        </div>
    }
}

async fn open(state: EditorState, file: File) {
    match read(&file).await {
        Ok(opened) => state.offer(opened),
        Err(message) => {
            state.waiting.set(None);
            state.error_message.set(Some(message));
        }
    }
}

/// Reads a file for the editor, which can show a scenario with errors too.
async fn read(file: &File) -> Result<Replacement, String> {
    let name = file.name();
    let text = open_file::read(file).await?;
    if Recording::is_recording(&text) {
        return Err(t!("editor-file-is-recording", name));
    }

    let text = text.into();
    Ok(Replacement {
        name,
        text,
        is_file: true,
    })
}
