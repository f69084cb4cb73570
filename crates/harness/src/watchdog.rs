//! Detects code under test that does not return from a call.
//!
//! Rust cannot stop a thread. A worker therefore only announces each call with [`watch`], and the
//! thread that supervises it gives up on it when one call takes too long. Runs are deterministic,
//! so another worker can then repeat the run and [refuse](interrupt_at) that call.
//!
//! The reply of a child process is timed by the same [`Watchdog`].

use std::cell::{Cell, OnceCell};
use std::fmt;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::sync::lock;

/// The interval at which a waiting thread calls [`Watchdog::tick`].
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(20);

thread_local! {
    /// The activity of the current thread, if it is a worker.
    static ACTIVITY: OnceCell<Arc<Activity>> = const { OnceCell::new() };
    /// The number of calls in the current job.
    static CALLS: Cell<u64> = const { Cell::new(0) };
    /// The number of the call that hung in an earlier run of the current job. It is never reset,
    /// because the repeated run has a thread of its own.
    static INTERRUPTED_CALL: Cell<Option<u64>> = const { Cell::new(None) };
}

/// A [watched](watch) call that did not return. Its thread keeps running until the process exits.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hang<J> {
    /// The job that made the call.
    pub job: J,
    /// The name that was passed to [`watch`].
    pub function: String,
    /// The number of calls that the job made before this one.
    pub(crate) call: u64,
}

impl<J> Hang<J> {
    /// Attributes the call to another description of its job.
    pub(crate) fn map_job<K>(self, convert: impl FnOnce(J) -> K) -> Hang<K> {
        Hang {
            job: convert(self.job),
            function: self.function,
            call: self.call,
        }
    }
}

impl<J> fmt::Display for Hang<J> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{}` did not return", self.function)
    }
}

impl<J: fmt::Debug> std::error::Error for Hang<J> {}

/// Makes a call to a `function` of the code under test.
///
/// In a job of a [`Pool`](crate::Pool), a call that exceeds the pool's timeout is reported as a
/// [`Hang`]. On any other thread, the call is not timed. Watched calls must not be nested.
pub fn watch<T>(function: &str, call: impl FnOnce() -> T) -> T {
    let number = CALLS.replace(CALLS.get() + 1);
    ACTIVITY.with(|activity| {
        let Some(activity) = activity.get() else {
            return call();
        };

        activity.enter(function, number);
        let result = call();
        activity.leave();
        result
    })
}

/// Numbers the current thread's calls from 0 again.
pub(crate) fn start_job() {
    CALLS.set(0);
}

/// Makes the current job stop before the call that caused `hang`. See [`is_interrupted`].
pub(crate) fn interrupt_at<J>(hang: &Hang<J>) {
    INTERRUPTED_CALL.set(Some(hang.call));
}

/// Returns whether the next call is the one that hung before, and so must not be made.
pub(crate) fn is_interrupted() -> bool {
    INTERRUPTED_CALL.get() == Some(CALLS.get())
}

/// A timer for one call or reply.
///
/// It counts polls instead of reading the clock, which also runs while the process is suspended.
#[derive(Debug, Default)]
pub(crate) struct Watchdog {
    waited: Duration,
}

impl Watchdog {
    /// Counts one [`POLL_INTERVAL`].
    pub(crate) fn tick(&mut self) {
        self.waited += POLL_INTERVAL;
    }

    /// Returns whether the wait has lasted longer than `timeout`.
    pub(crate) fn has_expired(&self, timeout: Duration) -> bool {
        // The first interval may have begun before the wait did.
        self.waited.saturating_sub(POLL_INTERVAL) > timeout
    }
}

/// The latest call of a worker, shared with the thread that supervises it.
#[derive(Debug, Default)]
// Keep the locks of different workers in different cache lines.
#[repr(align(128))]
pub(crate) struct Activity(Mutex<Call>);

#[derive(Debug, Default)]
struct Call {
    /// The name of the function. The buffer is reused to avoid an allocation per call.
    function: String,
    number: u64,
    /// The timer, or `None` once the call has returned.
    watchdog: Option<Watchdog>,
}

impl Activity {
    /// Makes the current thread report its calls here.
    pub(crate) fn attach(self: Arc<Self>) {
        let attached = ACTIVITY.with(|activity| activity.set(self));
        assert!(attached.is_ok(), "a thread has only one supervisor");
    }

    /// Counts one [`POLL_INTERVAL`], and returns the current call if it has exceeded `timeout`.
    pub(crate) fn poll(&self, timeout: Duration) -> Option<Hang<()>> {
        let mut call = lock(&self.0);
        let watchdog = call.watchdog.as_mut()?;
        watchdog.tick();
        if !watchdog.has_expired(timeout) {
            return None;
        }

        Some(Hang {
            job: (),
            function: call.function.clone(),
            call: call.number,
        })
    }

    fn enter(&self, function: &str, number: u64) {
        let mut call = lock(&self.0);
        function.clone_into(&mut call.function);
        call.number = number;
        call.watchdog = Some(Watchdog::default());
    }

    fn leave(&self) {
        lock(&self.0).watchdog = None;
    }
}
