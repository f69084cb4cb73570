//! Detects a library that does not return from a call.
//!
//! Rust cannot stop a thread. A worker therefore only counts its calls into the library, and the
//! thread that supervises it gives up on it when one call takes too long. Runs are deterministic,
//! so another worker can then repeat the run and [refuse](interrupt_at) that call.

use std::cell::{Cell, OnceCell};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use raftworks_sim::external::{NodeError, NodeErrorKind};

/// The end of the error message of an interrupted call.
pub(crate) const DID_NOT_RETURN: &str = "did not return, so it probably loops or blocks forever";

thread_local! {
    static ACTIVITY: OnceCell<Arc<Activity>> = const { OnceCell::new() };
    static CALLS: Cell<u64> = const { Cell::new(0) };
    static INTERRUPTED_CALL: Cell<u64> = const { Cell::new(0) };
}

/// The number of the call that a worker is making into the library, or 0 between calls.
#[derive(Debug, Default)]
// Keep the counters of different workers in different cache lines.
#[repr(align(128))]
pub(crate) struct Activity(AtomicU64);

impl Activity {
    /// Makes the current thread report its calls here.
    pub(crate) fn attach(self: Arc<Self>) {
        ACTIVITY.with(|activity| _ = activity.set(self));
    }

    pub(crate) fn current_call(&self) -> Option<u64> {
        Some(self.0.load(Ordering::Relaxed)).filter(|&call| call > 0)
    }
}

/// Numbers the current thread's calls from 1 again.
pub(crate) fn restart_count() {
    CALLS.set(0);
}

/// Makes the call with this number fail without entering the library.
pub(crate) fn interrupt_at(call: u64) {
    INTERRUPTED_CALL.set(call);
}

/// Makes a call into the library. `describe` names it for an error message.
pub(crate) fn watch<T>(
    describe: impl FnOnce() -> String,
    call: impl FnOnce() -> Result<T, NodeError>,
) -> Result<T, NodeError> {
    let number = CALLS.get() + 1;
    CALLS.set(number);
    if number == INTERRUPTED_CALL.get() {
        let message = format!("{} {DID_NOT_RETURN}", describe());
        return Err(NodeError::new(NodeErrorKind::Process, message));
    }
    publish(number);
    let result = call();
    publish(0);
    result
}

fn publish(call: u64) {
    ACTIVITY.with(|activity| {
        if let Some(activity) = activity.get() {
            activity.0.store(call, Ordering::Relaxed);
        }
    });
}
