//! Worker threads that share a queue of jobs, and the supervision of their calls.

use std::collections::VecDeque;
use std::fmt;
use std::panic::{self, AssertUnwindSafe};
use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::thread::{self, JoinHandle, ThreadId};
use std::time::{Duration, Instant};

use crate::sync::lock;
use crate::watchdog::{self, Activity, Hang, POLL_INTERVAL};

/// The stack size of a worker, which equals that of a main thread on Linux.
const STACK_BYTES: usize = 8 << 20;

/// Threads that turn jobs of type `J` into results of type `R`. See [`Pool::start`].
///
/// Jobs start in the order of their submission, and may finish in any order. A thread that hangs is
/// abandoned and replaced.
///
/// Dropping the workers cancels the queued jobs and waits for the idle threads to end. It does not
/// wait for running jobs, which may be stuck.
///
/// [`Pool::start`]: crate::Pool::start
pub struct Workers<J, R> {
    max_threads: usize,
    timeout: Duration,
    queue: Arc<Queue<J>>,
    /// The body of each thread.
    work: Arc<dyn Fn() + Send + Sync>,
    threads: Vec<WorkerThread>,
    results: Receiver<(J, thread::Result<R>)>,
    /// The number of submitted jobs that have been neither reported nor canceled.
    pending: usize,
    /// The time of the latest check for hung threads.
    polled_at: Instant,
}

struct WorkerThread {
    handle: JoinHandle<()>,
    activity: Arc<Activity>,
}

impl<J: Clone + Send + 'static, R: Send + 'static> Workers<J, R> {
    pub(super) fn new<W: FnMut(J) -> R>(
        max_threads: usize,
        timeout: Duration,
        new_worker: impl Fn() -> W + Send + Sync + 'static,
    ) -> Workers<J, R> {
        let queue = Arc::new(Queue::new());
        let (sender, results) = mpsc::channel();
        Workers {
            max_threads,
            timeout,
            queue: Arc::clone(&queue),
            work: Arc::new(move || work(&queue, &new_worker, &sender)),
            threads: Vec::new(),
            results,
            pending: 0,
            polled_at: Instant::now(),
        }
    }

    /// Returns the number of jobs that can run at the same time.
    pub fn max_threads(&self) -> usize {
        self.max_threads
    }

    /// Returns the number of jobs that [`next_result`](Self::next_result) has yet to report.
    pub fn pending(&self) -> usize {
        self.pending
    }

    /// Adds a job to the queue.
    pub fn submit(&mut self, job: J) {
        self.pending += 1;
        lock(&self.queue.state).queued.push_back(job);
        self.queue.changed.notify_one();
    }

    /// Waits until a job finishes or hangs. Returns `None` if no job is pending.
    ///
    /// # Errors
    ///
    /// Returns a [`Hang`] for a job whose [watched](crate::watch) call has exceeded the timeout.
    /// The other jobs continue.
    ///
    /// # Panics
    ///
    /// Panics if the job did, or if a thread cannot be started.
    pub fn next_result(&mut self) -> Option<Result<(J, R), Hang<J>>> {
        if self.pending == 0 {
            return None;
        }

        while self.threads.len() < self.pending.min(self.max_threads) {
            self.spawn();
        }

        let result = self.wait();
        self.pending -= 1;
        Some(result)
    }

    /// Removes the jobs that have not started.
    pub(super) fn cancel_queued(&mut self) {
        let canceled = std::mem::take(&mut lock(&self.queue.state).queued);
        self.pending -= canceled.len();
    }

    fn spawn(&mut self) {
        let activity = Arc::new(Activity::default());
        let reported_activity = Arc::clone(&activity);
        let work = Arc::clone(&self.work);
        let handle = thread::Builder::new()
            .stack_size(STACK_BYTES)
            .spawn(move || {
                reported_activity.attach();
                work();
            })
            .expect("failed to start a thread");
        self.threads.push(WorkerThread { handle, activity });
    }

    fn wait(&mut self) -> Result<(J, R), Hang<J>> {
        loop {
            // Poll by the clock, because the results of other threads must not hide a hang.
            if self.polled_at.elapsed() >= POLL_INTERVAL {
                self.polled_at = Instant::now();
                if let Some(hang) = self.abandon_hung_thread() {
                    return Err(hang);
                }
            }

            match self.results.recv_timeout(POLL_INTERVAL) {
                Ok((job, Ok(result))) => return Ok((job, result)),
                Ok((_, Err(payload))) => panic::resume_unwind(payload),
                // A timeout. The channel stays connected, because `self.work` holds its sender.
                Err(_) => {}
            }
        }
    }

    /// Polls the threads, and gives up on the first whose call has exceeded the timeout.
    fn abandon_hung_thread(&mut self) -> Option<Hang<J>> {
        // While this lock is held, no thread can move on to another job.
        let mut state = lock(&self.queue.state);
        for (index, thread) in self.threads.iter().enumerate() {
            let id = thread.handle.thread().id();
            if let Some(hang) = thread.activity.poll(self.timeout)
                && let Some(job) = state.take_running(id)
            {
                self.threads.swap_remove(index);
                return Some(hang.map_job(|()| job));
            }
        }
        None
    }
}

impl<J, R> Drop for Workers<J, R> {
    fn drop(&mut self) {
        let mut state = lock(&self.queue.state);
        state.is_closed = true;
        // A running job may be stuck, so its thread is not joined.
        self.threads
            .retain(|thread| !state.is_running(thread.handle.thread().id()));
        drop(state);
        self.queue.changed.notify_all();

        // A worker may own a child process, which should get the chance to exit by itself.
        for thread in self.threads.drain(..) {
            _ = thread.handle.join();
        }
    }
}

impl<J, R> fmt::Debug for Workers<J, R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Workers")
            .field("threads", &self.threads.len())
            .field("pending", &self.pending)
            .finish_non_exhaustive()
    }
}

/// Performs jobs on the current thread until the queue is closed or the thread is abandoned.
fn work<J: Clone, R, W: FnMut(J) -> R>(
    queue: &Queue<J>,
    new_worker: impl Fn() -> W,
    results: &Sender<(J, thread::Result<R>)>,
) {
    let id = thread::current().id();
    let mut worker = None;
    while let Some(job) = queue.start_next(id) {
        watchdog::start_job();
        // The worker is created within a job, so that a panic in `new_worker` is reported too.
        let perform = || worker.get_or_insert_with(&new_worker)(job);
        let result = panic::catch_unwind(AssertUnwindSafe(perform));

        // If the job is gone, it has been reported as a hang and this thread has been replaced.
        let Some(job) = lock(&queue.state).take_running(id) else {
            return;
        };
        if results.send((job, result)).is_err() {
            return;
        }
    }
}

/// The jobs that have not finished.
struct Queue<J> {
    state: Mutex<QueueState<J>>,
    /// Signals a new job, or that the queue is closed.
    changed: Condvar,
}

struct QueueState<J> {
    queued: VecDeque<J>,
    /// The job of each busy thread. It is reported once, by the thread that removes it from here.
    running: Vec<(ThreadId, J)>,
    is_closed: bool,
}

impl<J: Clone> Queue<J> {
    fn new() -> Queue<J> {
        let state = QueueState {
            queued: VecDeque::new(),
            running: Vec::new(),
            is_closed: false,
        };
        Queue {
            state: Mutex::new(state),
            changed: Condvar::new(),
        }
    }

    /// Waits for a job and assigns it to `thread`. Returns `None` once the queue is closed.
    fn start_next(&self, thread: ThreadId) -> Option<J> {
        let is_idle = |state: &mut QueueState<J>| state.queued.is_empty() && !state.is_closed;
        let mut state = self
            .changed
            .wait_while(lock(&self.state), is_idle)
            .unwrap_or_else(PoisonError::into_inner);
        if state.is_closed {
            return None;
        }

        let job = state.queued.pop_front()?;
        state.running.push((thread, job.clone()));
        Some(job)
    }
}

impl<J> QueueState<J> {
    fn is_running(&self, thread: ThreadId) -> bool {
        self.running.iter().any(|(id, _)| *id == thread)
    }

    fn take_running(&mut self, thread: ThreadId) -> Option<J> {
        let index = self.running.iter().position(|(id, _)| *id == thread)?;
        Some(self.running.swap_remove(index).1)
    }
}
