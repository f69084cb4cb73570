//! Deferred execution: microtasks, and a timer for splitting long work into slices.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;

/// Runs `task` as a microtask, after those that are already queued. In native tests, runs it
/// immediately.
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

/// A timer with at most one pending task, used to throttle updates and to yield to the browser
/// between slices of work. Dropping it cancels the task.
#[derive(Default)]
pub struct Turns(Rc<RefCell<Option<Timeout>>>);

impl Turns {
    /// Returns whether a task is pending.
    pub fn are_due(&self) -> bool {
        self.0.borrow().is_some()
    }

    /// Runs `task` after `delay_ms` milliseconds. Does nothing if a task is already pending.
    pub fn next(&self, after_ms: u32, turn: impl FnOnce() + 'static) {
        if self.are_due() {
            return;
        }
        let place = Rc::downgrade(&self.0);
        let timer = Timeout::new(after_ms, move || {
            // We are inside the timer's own callback, so defer dropping it.
            let over = place.upgrade().and_then(|place| place.take());
            soon(move || drop(over));
            turn();
        });
        *self.0.borrow_mut() = Some(timer);
    }

    /// Cancels the pending task, if any.
    pub fn cancel(&self) {
        self.0.take();
    }
}
