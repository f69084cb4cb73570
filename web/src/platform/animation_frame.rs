//! Schedules a callback for the next animation frame.

use std::cell::Cell;
use std::rc::Rc;

use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

use super::window;

/// A reusable `requestAnimationFrame` callback.
///
/// The closure is allocated once and runs at most once per request. Dropping the value cancels a
/// pending request.
pub struct FrameScheduler {
    closure: Closure<dyn FnMut(f64)>,
    pending: Rc<Cell<Option<i32>>>,
}

impl FrameScheduler {
    /// Creates the callback without scheduling it. `draw` receives the frame's timestamp in
    /// milliseconds.
    pub fn new(draw: impl Fn(f64) + 'static) -> FrameScheduler {
        let pending = Rc::new(Cell::new(None));
        let request_id = Rc::clone(&pending);
        FrameScheduler {
            closure: Closure::new(move |time| {
                request_id.set(None);
                draw(time);
            }),
            pending,
        }
    }

    /// Schedules one call before the next repaint, unless one is already pending.
    pub fn request(&self) {
        if self.pending.get().is_some() {
            return;
        }
        if let Some(window) = window() {
            let function = self.closure.as_ref().unchecked_ref();
            self.pending
                .set(window.request_animation_frame(function).ok());
        }
    }

    /// Cancels the pending request, if any.
    pub fn cancel(&self) {
        if let (Some(window), Some(id)) = (window(), self.pending.take()) {
            let _ = window.cancel_animation_frame(id);
        }
    }
}

impl Drop for FrameScheduler {
    fn drop(&mut self) {
        self.cancel();
    }
}
