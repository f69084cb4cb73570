//! Runs a closure later, either as a browser microtask or after a delay. The playground uses the
//! delay to split long computations into short steps, so that the page stays responsive.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;

/// Runs `task` as a microtask, after those that are already queued. In native tests, runs it
/// immediately.
pub fn queue_microtask(task: impl FnOnce() + 'static) {
    if cfg!(not(target_arch = "wasm32")) {
        return task();
    }
    wasm_bindgen_futures::spawn_local(async move { task() });
}

/// A timer with at most one pending task, used to throttle updates and to yield to the browser
/// between slices of work. Dropping it cancels the task.
#[derive(Default)]
pub struct TaskTimer(Rc<RefCell<Option<Timeout>>>);

impl TaskTimer {
    /// Returns whether a task is pending.
    pub fn is_pending(&self) -> bool {
        self.0.borrow().is_some()
    }

    /// Runs `task` after `delay_ms` milliseconds. Does nothing if a task is already pending.
    pub fn schedule(&self, delay_ms: u32, task: impl FnOnce() + 'static) {
        if self.is_pending() {
            return;
        }

        // The slot owns the timer, so a strong reference would keep a dropped timer running.
        let slot = Rc::downgrade(&self.0);
        let timer = Timeout::new(delay_ms, move || {
            // We are inside the timer's own callback, so defer dropping it.
            let fired = slot.upgrade().and_then(|slot| slot.take());
            queue_microtask(move || drop(fired));
            task();
        });
        *self.0.borrow_mut() = Some(timer);
    }

    /// Cancels the pending task, if any.
    pub fn cancel(&self) {
        self.0.take();
    }
}
