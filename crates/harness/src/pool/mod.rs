//! The thread pool for all parallel work in native code: fuzzing, experiments and stages.
//!
//! [`Pool::run`] performs a known sequence of jobs, and delivers their results in order. That makes
//! a search deterministic: it stops at the same seed with any number of threads. It is built on
//! [`Workers`], which also suits a caller whose next job depends on earlier results.

mod workers;

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

pub use self::workers::Workers;
use crate::watchdog::Hang;

/// The number of jobs per thread that are submitted ahead, so that a worker rarely has to wait for
/// the calling thread to be scheduled.
const JOBS_PER_THREAD: usize = 64;

/// The settings for running jobs in parallel.
///
/// ```
/// use std::ops::ControlFlow;
///
/// let mut squares = Vec::new();
/// let collect = |_seed, square| {
///     squares.push(square);
///     ControlFlow::Continue(())
/// };
/// raftworks_harness::Pool::default().run(0..4, |seed| seed * seed, collect)?;
/// assert_eq!(squares, [0, 1, 4, 9]);
/// # Ok::<(), raftworks_harness::Hang<u64>>(())
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Pool {
    /// The number of threads. The default is one per CPU core.
    pub threads: usize,
    /// The real time that one [watched](crate::watch) call may take, such as a step of a
    /// [`RaftNode`](crate::RaftNode). The default is 10 seconds.
    pub step_timeout: Duration,
}

impl Default for Pool {
    fn default() -> Pool {
        Pool {
            threads: thread::available_parallelism().map_or(1, usize::from),
            step_timeout: Duration::from_secs(10),
        }
    }
}

impl Pool {
    /// Returns workers that have no jobs yet.
    ///
    /// Each thread calls `new_worker` once, and performs its jobs with the resulting function. That
    /// function can keep state that must stay on one thread, such as an interpreter.
    pub fn start<J, R, W>(
        &self,
        new_worker: impl Fn() -> W + Send + Sync + 'static,
    ) -> Workers<J, R>
    where
        J: Clone + Send + 'static,
        R: Send + 'static,
        W: FnMut(J) -> R,
    {
        Workers::new(self.threads.max(1), self.step_timeout, new_worker)
    }

    /// Calls `perform` for each job on the worker threads, and passes the results to `on_result` on
    /// the current thread, in the order of `jobs`, until it breaks or a job hangs.
    ///
    /// # Errors
    ///
    /// Returns the first job that hangs: one whose [watched](crate::watch) call exceeds
    /// [`step_timeout`](Pool::step_timeout). The results of all earlier jobs have been delivered.
    ///
    /// # Panics
    ///
    /// Panics if `perform` does, or if a thread cannot be started.
    pub fn run<J: Clone + Send + 'static, R: Send + 'static>(
        &self,
        jobs: impl IntoIterator<Item = J>,
        perform: impl Fn(J) -> R + Send + Sync + 'static,
        on_result: impl FnMut(J, R) -> ControlFlow<()>,
    ) -> Result<(), Hang<J>> {
        let perform = Arc::new(perform);
        let mut workers = self.start(move || {
            let perform = Arc::clone(&perform);
            move |(_position, job)| perform(job)
        });
        let result = deliver_in_order(&mut workers, jobs.into_iter(), on_result);

        // Running jobs may own child processes, which the caller expects to be free afterward.
        workers.cancel_queued();
        while workers.next_result().is_some() {}
        result
    }

    /// Calls `job` on a worker thread of its own.
    pub(crate) fn run_one<R: Send + 'static>(
        &self,
        job: impl Fn() -> R + Send + Sync + 'static,
    ) -> Result<R, Hang<()>> {
        let mut result = None;
        let keep = |(), value| {
            result = Some(value);
            ControlFlow::Continue(())
        };
        self.run([()], move |()| job(), keep)?;
        Ok(result.expect("a job that does not hang has a result"))
    }
}

/// Keeps `workers` busy with `jobs`, and passes their results to `on_result` in order.
fn deliver_in_order<J: Clone + Send + 'static, R: Send + 'static>(
    workers: &mut Workers<(u64, J), R>,
    jobs: impl Iterator<Item = J>,
    mut on_result: impl FnMut(J, R) -> ControlFlow<()>,
) -> Result<(), Hang<J>> {
    let mut jobs = (0..).zip(jobs).fuse();
    let mut finished = BTreeMap::new();
    let mut next_position = 0;
    let mut has_hung = false;

    loop {
        while !has_hung
            && workers.pending() < workers.max_threads().saturating_mul(JOBS_PER_THREAD)
            && let Some(job) = jobs.next()
        {
            workers.submit(job);
        }

        match workers.next_result() {
            None => return Ok(()),
            Some(Ok(((position, job), result))) => {
                finished.insert(position, Ok((job, result)));
            }
            Some(Err(hang)) => {
                // Only earlier jobs still matter, and they have all started. Each later one could
                // cost another thread.
                has_hung = true;
                workers.cancel_queued();
                let (position, _) = hang.job;
                finished.insert(position, Err(hang.map_job(|(_, job)| job)));
            }
        }

        // A result waits in `finished` until those of all earlier jobs have been delivered.
        while let Some(next) = finished.remove(&next_position) {
            next_position += 1;
            let (job, result) = next?;
            if on_result(job, result).is_break() {
                return Ok(());
            }
        }
    }
}
