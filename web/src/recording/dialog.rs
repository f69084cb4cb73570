//! The dialog that opens a recording from a file or from the examples.

use raftworks_view::recording::examples::{EXAMPLES, Example};
use raftworks_view::t;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::open::Source;

/// Renders the dialog. `error` is the reason why the last recording could not be opened.
pub(crate) fn dialog(open: &Callback<Source>, error: Option<&str>) -> Html {
    let example = |example: Example| {
        let onclick = open.reform(move |_: MouseEvent| Source::Example(example));
        html! {
            <li key={example.key}><button type="button" data-recording={example.key} {onclick}>
                <span>{ (example.summary)() }</span><b>{ example.name }</b>
            </button></li>
        }
    };
    html! {
        <div class="recordings" data-part="recordings">
            <p class="quiet">{ t!("recording-hint") }{ " " }
                <a href="book/recordings.html" target="_blank" rel="noopener">{ t!("recording-help") }</a></p>
            <div class="button-row">
                <label class="button file"><span>{ t!("recording-choose") }</span>
                    <input
                        type="file"
                        class="hidden"
                        data-part="recording-file"
                        onchange={on_file_selected(open)}
                    />
                </label>
                <span class="quiet">{ t!("recording-drop") }</span>
            </div>
            <div role="alert">
                if let Some(error) = error {
                    <p class="notice" data-part="recording-error">{ error }</p>
                }
            </div>
            <h3 class="group">{ t!("recording-examples") }</h3>
            <ul class="list">{ for EXAMPLES.map(example) }</ul>
        </div>
    }
}

fn on_file_selected(open: &Callback<Source>) -> Callback<Event> {
    let open = open.clone();
    Callback::from(move |event: Event| {
        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
            return;
        };
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            open.emit(Source::File(file));
        }
        // Reset the input, so that selecting the same file again fires another `change` event.
        input.set_value("");
    })
}
