//! Work that waits for its turn, so that the page can do other things between.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

use super::window;

/// Runs something later in this turn of the event loop, after what is queued.
pub fn soon(task: impl FnOnce() + 'static) {
    if cfg!(not(target_arch = "wasm32")) {
        return task();
    }
    let task = RefCell::new(Some(task));
    wasm_bindgen_futures::spawn_local(async move {
        if let Some(task) = task.take() {
            task();
        }
    });
}

/// Waits for `ms` milliseconds. With 0, lets the browser render and handle input.
pub async fn sleep(ms: i32) {
    let promise = js_sys::Promise::new(&mut |done, _| {
        if let Some(window) = window() {
            let _ = window.set_timeout_with_callback_and_timeout_and_arguments_0(&done, ms);
        }
    });
    let _ = wasm_bindgen_futures::JsFuture::from(promise).await;
}

/// Calls a closure once after some time, unless it is dropped before.
pub struct Timer {
    id: Option<i32>,
    _closure: Closure<dyn FnMut()>,
}

impl Timer {
    /// Calls `task` after so many milliseconds.
    pub fn new(after_ms: i32, task: impl FnOnce() + 'static) -> Timer {
        let mut task = Some(task);
        let closure = Closure::new(move || {
            if let Some(task) = task.take() {
                task();
            }
        });
        let id = window().and_then(|window| {
            let function = closure.as_ref().unchecked_ref();
            window
                .set_timeout_with_callback_and_timeout_and_arguments_0(function, after_ms)
                .ok()
        });
        Timer {
            id,
            _closure: closure,
        }
    }
}

impl Drop for Timer {
    fn drop(&mut self) {
        if let (Some(window), Some(id)) = (window(), self.id) {
            window.clear_timeout_with_handle(id);
        }
    }
}

/// Work in turns, between which the page does other things. One turn is waited for at a
/// time, and none any more when this is dropped.
#[derive(Default)]
pub struct Turns(Rc<RefCell<Option<Timer>>>);

impl Turns {
    /// Whether a turn is waited for.
    pub fn are_due(&self) -> bool {
        self.0.borrow().is_some()
    }

    /// Takes a turn after so many milliseconds, unless one is waited for.
    pub fn next(&self, after_ms: i32, turn: impl FnOnce() + 'static) {
        if self.are_due() {
            return;
        }
        let place = Rc::downgrade(&self.0);
        let timer = Timer::new(after_ms, move || {
            // The timer itself is running: it is dropped later.
            let over = place.upgrade().and_then(|place| place.take());
            soon(move || drop(over));
            turn();
        });
        *self.0.borrow_mut() = Some(timer);
    }

    /// Waits for no turn.
    pub fn cancel(&self) {
        self.0.take();
    }
}
