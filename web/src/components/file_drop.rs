//! Lets the user open a scenario or a recording by dropping its file anywhere on the page.

use gloo_events::EventListenerOptions;
use wasm_bindgen::JsCast;
use web_sys::{DragEvent, Event, File};
use yew::prelude::*;

use crate::platform;
use crate::platform::Listener;

/// Returns the file that was last dropped on the page.
#[hook]
pub(crate) fn use_dropped_file() -> Option<File> {
    let dropped = use_state_eq(|| None);
    let set_file = dropped.setter();

    use_effect_with((), move |()| {
        let listeners = ["dragover", "drop"].map(|kind| {
            let set_file = set_file.clone();
            let options = EventListenerOptions::enable_prevent_default();
            let listener = move |event: &Event| on_drag(event, &set_file);
            platform::document()
                .map(|document| Listener::new_with_options(&document, kind, options, listener))
        });
        move || drop(listeners)
    });

    (*dropped).clone()
}

/// Handles a drag event that carries files. Anything else, such as dragged text, is left to the
/// browser.
fn on_drag(event: &Event, set_file: &UseStateSetter<Option<File>>) {
    let data = event.dyn_ref().and_then(DragEvent::data_transfer);
    let Some(data) = data.filter(|data| data.types().includes(&"Files".into(), 0)) else {
        return;
    };

    // Otherwise the browser refuses the drop, or opens the file in place of the page.
    event.prevent_default();

    // The files are only accessible on `drop`, not on `dragover`.
    if let Some(file) = data.files().and_then(|files| files.get(0)) {
        set_file.set(Some(file));
    }
}
