//! Calls a callback when a DOM element enters or leaves the viewport, or changes its size or its
//! contents.

use js_sys::Array;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Element, IntersectionObserver, IntersectionObserverEntry, MutationObserver,
    MutationObserverInit, ResizeObserver, ResizeObserverEntry,
};

/// Guard for an `IntersectionObserver` that reports whether an element is in the viewport.
pub struct VisibilityWatcher {
    observer: IntersectionObserver,
    _closure: Closure<dyn FnMut(Array)>,
}

impl VisibilityWatcher {
    /// Calls `changed` with the element's initial visibility, and again on every change.
    pub fn watch(element: &Element, changed: impl Fn(bool) + 'static) -> Option<VisibilityWatcher> {
        let closure = Closure::new(move |entries: Array| {
            // Several entries may be queued. Only the last one is current.
            let last: JsValue = entries.get(entries.length().saturating_sub(1));
            if let Ok(entry) = last.dyn_into::<IntersectionObserverEntry>() {
                changed(entry.is_intersecting());
            }
        });

        let observer = IntersectionObserver::new(closure.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(VisibilityWatcher {
            observer,
            _closure: closure,
        })
    }
}

impl Drop for VisibilityWatcher {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Guard for a `ResizeObserver` that reports the size of an element.
pub struct SizeWatcher {
    observer: ResizeObserver,
    _closure: Closure<dyn FnMut(Array)>,
}

impl SizeWatcher {
    /// Calls `changed` with the element's initial width and height in CSS pixels, and again on
    /// every change.
    pub fn watch(element: &Element, changed: impl Fn(f64, f64) + 'static) -> Option<SizeWatcher> {
        let closure = Closure::new(move |entries: Array| {
            let last: JsValue = entries.get(entries.length().saturating_sub(1));
            if let Ok(entry) = last.dyn_into::<ResizeObserverEntry>() {
                let area = entry.content_rect();
                changed(area.width(), area.height());
            }
        });

        let observer = ResizeObserver::new(closure.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(SizeWatcher {
            observer,
            _closure: closure,
        })
    }
}

impl Drop for SizeWatcher {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Calls `rendered` whenever elements inside `root` have been added or removed, or one of their
/// `attributes` has changed. This lasts as long as the page.
pub fn on_render(root: &Element, attributes: &[&str], rendered: Box<dyn FnMut()>) {
    let names: Array = attributes.iter().copied().map(JsValue::from).collect();
    let options = MutationObserverInit::new();
    options.set_subtree(true);
    options.set_child_list(true);
    options.set_attribute_filter(&names);

    let callback = Closure::wrap(rendered).into_js_value();
    if let Ok(observer) = MutationObserver::new(callback.unchecked_ref()) {
        let _ = observer.observe_with_options(root, &options);
    }
}
