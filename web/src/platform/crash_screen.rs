//! Reports panics to the script `static/guard.js`. That script then shows the user an error message
//! and a link that restores the playground's state.

use std::panic::PanicHookInfo;

use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

use super::window;

/// Reports a panic to the crash guard, a script that outlives this WebAssembly instance.
pub fn report_panic(info: &PanicHookInfo<'_>) {
    call_guard("panicked", &info.to_string());
}

/// Gives the crash guard a link that restores the current state after a panic.
pub fn set_recovery_link(link: &str) {
    call_guard("keep", link);
}

/// Gives the crash guard a file to offer for download after a panic. `file` is a label for it and
/// its contents, or `None` to withdraw the offer. Neither `name` nor the label may have a line
/// break.
pub fn set_unsaved_file(name: &str, file: Option<(&str, &str)>) {
    // The guard takes one string: a line for the name, a line for the label, and then the contents.
    // An empty string means that there is no file.
    let lines = file.map(|(label, contents)| [name, label, contents].join("\n"));
    call_guard("offer", &lines.unwrap_or_default());
}

/// Returns whether the crash guard has stopped the application.
pub fn has_crashed() -> bool {
    call_guard("isDown", "").is_some_and(|is_down| is_down.is_truthy())
}

fn call_guard(method: &str, text: &str) -> Option<JsValue> {
    let guard = Reflect::get(window()?.as_ref(), &"raftworksGuard".into()).ok()?;
    let function = Reflect::get(&guard, &method.into()).ok()?;
    function
        .dyn_ref::<Function>()?
        .call1(&guard, &text.into())
        .ok()
}
