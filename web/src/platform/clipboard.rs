//! Writes to the clipboard.
//!
//! Safari allows that only in the handler of a click. Content that is not ready by then is written
//! as a promise.

use std::cell::Cell;

use js_sys::{Array, Function, Object, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Blob, BlobPropertyBag};

use super::window;

const TEXT: &str = "text/plain";

thread_local! {
    /// A write that waits for its text, and the function that supplies it.
    static RESERVED: Cell<Option<(JsFuture, Function)>> = const { Cell::new(None) };
}

/// Copies `text`, and calls `done` with whether that succeeded.
pub fn copy_to_clipboard(text: &str, done: impl FnOnce(bool) + 'static) {
    let Some(window) = window() else {
        return done(false);
    };

    let clipboard = Reflect::get(&window.navigator(), &"clipboard".into());
    // The Clipboard API only exists in secure contexts.
    if clipboard.is_ok_and(|clipboard| clipboard.is_undefined()) {
        return done(false);
    }

    let written = window.navigator().clipboard().write_text(text);
    spawn_local(async move { done(JsFuture::from(written).await.is_ok()) });
}

/// Starts a write that [`copy_reserved`] completes. Without that call, nothing is copied.
pub fn reserve_clipboard() {
    let mut supply = None;
    let text = Promise::new(&mut |resolve, _| supply = Some(resolve));
    RESERVED.set(write_item(TEXT, &text).zip(supply));
}

/// Like [`copy_to_clipboard`], but completes the reserved write if there is one.
pub fn copy_reserved(text: &str, done: impl FnOnce(bool) + 'static) {
    let options = BlobPropertyBag::new();
    options.set_type(TEXT);
    let blob = Blob::new_with_str_sequence_and_options(&Array::of1(&text.into()), &options);
    let (Some((written, supply)), Ok(blob)) = (RESERVED.take(), blob) else {
        return copy_to_clipboard(text, done);
    };

    let _ = supply.call1(&JsValue::NULL, &blob);
    spawn_local(async move { done(written.await.is_ok()) });
}

/// Starts to write the promised blob. Returns `None` if the browser cannot.
pub(super) fn write_item(media_type: &str, blob: &Promise) -> Option<JsFuture> {
    // `ClipboardItem` only exists in secure contexts.
    let window = window()?;
    let constructor = Reflect::get(&window, &"ClipboardItem".into()).ok()?;
    let formats = Object::new();
    Reflect::set(&formats, &media_type.into(), blob).ok()?;
    let item =
        Reflect::construct(constructor.dyn_ref::<Function>()?, &Array::of1(&formats)).ok()?;
    let written = window.navigator().clipboard().write(&Array::of1(&item));
    Some(written.into())
}
