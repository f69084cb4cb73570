//! Work that waits for its turn, so that the page can do other things between.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;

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

/// Work in turns, between which the page does other things. One turn is waited for at a
/// time, and none any more when this is dropped.
#[derive(Default)]
pub struct Turns(Rc<RefCell<Option<Timeout>>>);

impl Turns {
    /// Whether a turn is waited for.
    pub fn are_due(&self) -> bool {
        self.0.borrow().is_some()
    }

    /// Takes a turn after so many milliseconds, unless one is waited for.
    pub fn next(&self, after_ms: u32, turn: impl FnOnce() + 'static) {
        if self.are_due() {
            return;
        }
        let place = Rc::downgrade(&self.0);
        let timer = Timeout::new(after_ms, move || {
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
