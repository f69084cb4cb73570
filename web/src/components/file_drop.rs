//! Lets the user import a trace (a recorded run) by dropping its file anywhere on the page.

use gloo_events::EventListenerOptions;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Dialog, UiChange};
use wasm_bindgen::JsCast;
use web_sys::{DragEvent, Event, File};
use yew::prelude::*;

use super::UiContext;
use crate::platform;
use crate::platform::Listener;

/// Opens the Traces dialog when a file is dropped. Returns the last dropped file.
#[hook]
pub(crate) fn use_dropped_file(ui: &UiContext) -> Option<File> {
    let dropped = use_state_eq(|| None::<File>);
    let set_file = dropped.setter();
    use_effect_with(ui.run.clone(), move |run| {
        let open = run.reform(|dialog| UiCommand::Ui(UiChange::OpenDialog(dialog)));
        let listeners = ["dragover", "drop"].map(|kind| {
            let (set_file, open) = (set_file.clone(), open.clone());
            let options = EventListenerOptions::enable_prevent_default();
            let listener = move |event: &Event| on_drag(event, &set_file, &open);
            let document = platform::document();
            document.map(|it| Listener::new_with_options(&it, kind, options, listener))
        });
        move || drop(listeners)
    });
    (*dropped).clone()
}

/// Handles a drag event that carries files. Anything else, such as dragged text, is left to the
/// browser.
fn on_drag(event: &Event, set_file: &UseStateSetter<Option<File>>, open: &Callback<Dialog>) {
    let data = event.dyn_ref().and_then(DragEvent::data_transfer);
    let Some(data) = data.filter(|data| data.types().includes(&"Files".into(), 0)) else {
        return;
    };
    event.prevent_default();
    // The files are only accessible on `drop`, not on `dragover`.
    if let Some(file) = data.files().and_then(|files| files.get(0)) {
        set_file.set(Some(file));
        open.emit(Dialog::Traces);
    }
}
