//! Web Workers (`static/worker.js`), and the pool in which experiments and the Build tab's tests
//! run.
//!
//! Neither knows the content of a message. Each user of the pool wraps a [`WebWorker`] in a type
//! that speaks its protocol.

use std::rc::Rc;

use js_sys::Reflect;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, WorkerOptions};

use super::{Listener, build_url, window};

/// A running Web Worker. Dropping it terminates the worker.
pub struct WebWorker {
    worker: web_sys::Worker,
    _listeners: [Listener; 2],
}

impl WebWorker {
    /// Starts a worker, or returns `None` if the browser has no workers. Messages can be posted at
    /// once. `on_message` receives `undefined` if the worker crashes or cannot load its code.
    pub fn start(on_message: impl Fn(JsValue) + 'static) -> Option<WebWorker> {
        let options = WorkerOptions::new();
        Reflect::set(&options, &"type".into(), &"module".into()).ok()?;
        let worker = web_sys::Worker::new_with_options(&build_url("worker.js"), &options).ok()?;

        let on_message = Rc::new(on_message);
        let listeners = ["message", "error"].map(|name| {
            let on_message = Rc::clone(&on_message);
            Listener::new(&worker, name, move |event| {
                on_message(event.dyn_ref().map_or_default(MessageEvent::data));
            })
        });

        Some(WebWorker {
            worker,
            _listeners: listeners,
        })
    }

    /// Posts a message. If that fails, there is no response, as if the worker had died.
    pub fn post(&self, message: &JsValue) {
        let _ = self.worker.post_message(message);
    }
}

impl Drop for WebWorker {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

/// A fixed number of slots, each with up to one worker `W` and one job `J`. A slot starts its
/// worker when it gets a job. Dropping the pool drops all workers.
pub struct WorkerPool<W, J> {
    slots: Vec<Slot<W, J>>,
}

struct Slot<W, J> {
    worker: Option<W>,
    job: Option<J>,
}

impl<W, J> WorkerPool<W, J> {
    /// Creates a pool of `size` empty slots.
    pub fn new(size: usize) -> Self {
        let empty = |_| Slot {
            worker: None,
            job: None,
        };
        WorkerPool {
            slots: (0..size).map(empty).collect(),
        }
    }

    /// Returns the indexes of the slots without a job.
    pub fn idle_slots(&self) -> Vec<usize> {
        (0..self.slots.len())
            .filter(|&index| self.slots[index].job.is_none())
            .collect()
    }

    /// Gives `job` to an idle slot, and returns the worker to send it to. If the slot has none, it
    /// calls `start`. A slot whose worker does not start keeps the job.
    ///
    /// # Panics
    ///
    /// Panics if the slot has a job.
    pub fn assign(
        &mut self,
        index: usize,
        job: J,
        start: impl FnOnce() -> Option<W>,
    ) -> Option<&W> {
        let slot = &mut self.slots[index];
        assert!(slot.job.is_none(), "the slot is busy");
        slot.job = Some(job);

        if slot.worker.is_none() {
            slot.worker = start();
        }
        slot.worker.as_ref()
    }

    /// Makes a slot idle, and returns the job that it had.
    pub fn finish(&mut self, index: usize) -> Option<J> {
        self.slots[index].job.take()
    }

    /// Drops the worker of a slot. The slot keeps its job.
    pub fn terminate(&mut self, index: usize) {
        self.slots[index].worker = None;
    }

    /// Drops all jobs, and the workers that are busy with them. The other workers move to the first
    /// slots.
    pub fn abandon_jobs(&mut self) {
        for slot in &mut self.slots {
            if slot.job.take().is_some() {
                slot.worker = None;
            }
        }
        self.slots.sort_by_key(|slot| slot.worker.is_none());
    }
}

/// Returns the number of CPU cores.
pub fn cpu_cores() -> usize {
    window().map_or(1, |window| {
        window.navigator().hardware_concurrency() as usize
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slot_keeps_its_worker_until_that_is_terminated() {
        let mut pool = WorkerPool::new(2);
        assert_eq!(pool.assign(0, "a", || Some("first")), Some(&"first"));
        assert_eq!(pool.idle_slots(), [1]);
        assert_eq!(pool.finish(0), Some("a"));
        assert_eq!(pool.assign(0, "b", || Some("second")), Some(&"first"));
        pool.terminate(0);
        assert_eq!(pool.finish(0), Some("b"));
        assert_eq!(pool.assign(0, "c", || Some("second")), Some(&"second"));
    }

    #[test]
    fn a_slot_whose_worker_does_not_start_stays_busy() {
        let mut pool = WorkerPool::<(), _>::new(2);
        assert_eq!(pool.assign(1, "a", || None), None);
        assert_eq!(pool.idle_slots(), [0]);
    }

    #[test]
    fn abandoning_the_jobs_keeps_only_the_idle_workers() {
        let mut pool = WorkerPool::new(2);
        pool.assign(0, "a", || Some("busy"));
        pool.assign(1, "b", || Some("idle"));
        pool.finish(1);
        pool.abandon_jobs();
        assert_eq!(pool.assign(0, "c", || Some("new")), Some(&"idle"));
        assert_eq!(pool.assign(1, "d", || Some("new")), Some(&"new"));
    }
}
