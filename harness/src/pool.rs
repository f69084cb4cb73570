//! Runs seeds on several threads and delivers their results in order.
//!
//! The order makes a search deterministic: it stops at the same seed with any number of threads.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::ControlFlow;
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, SyncSender};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use crate::watchdog::{self, Activity};

/// The interval at which the workers are checked for a hang.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The number of results that can wait for the calling thread before the workers block.
const QUEUE_CAPACITY: usize = 1_024;

/// The stack size of a worker, which equals that of a main thread on Linux.
const STACK_BYTES: usize = 8 << 20;

/// The settings for running seeds in parallel.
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
/// # Ok::<(), raftworks_harness::Hang>(())
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Pool {
    /// The number of threads. The default is one per CPU core.
    pub threads: usize,
    /// The real time that one call of a [`RaftNode`](crate::RaftNode) may take. The default is 10
    /// seconds.
    pub step_timeout: Duration,
}

/// A call of a [`RaftNode`](crate::RaftNode) that did not return. Its thread keeps running until
/// the process exits.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Hang {
    /// The seed of the run.
    pub seed: u64,
    /// The number of the call within the run.
    pub(crate) call: u64,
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
    /// Calls `run` for each seed on the worker threads, and passes the results to `on_result` on
    /// the current thread, in the order of `seeds`, until it breaks.
    ///
    /// # Panics
    ///
    /// Panics if `run` does, or if no thread can be started.
    pub fn run<T: Send + 'static>(
        &self,
        seeds: impl Iterator<Item = u64> + Send + 'static,
        run: impl Fn(u64) -> T + Send + Sync + 'static,
        mut on_result: impl FnMut(u64, T) -> ControlFlow<()>,
    ) -> Result<(), Hang> {
        let work = Arc::new(Work {
            seeds: Mutex::new(Box::new((0..).zip(seeds))),
            run: Box::new(run),
            stop: AtomicBool::new(false),
        });
        let (sender, receiver) = mpsc::sync_channel(QUEUE_CAPACITY);
        let spawn = |index| Some(Worker::spawn(index, Arc::clone(&work), sender.clone()));
        let mut workers: Vec<Option<Worker>> = (0..self.threads.max(1)).map(spawn).collect();
        let (mut waiting, mut next, mut end) = (BTreeMap::new(), 0, None);
        let mut polled_at = Instant::now();
        while workers.iter().any(Option::is_some) {
            match receiver.recv_timeout(POLL_INTERVAL) {
                Ok(Message::Result(position, result)) => _ = waiting.insert(position, result),
                Ok(Message::Exit(index)) => _ = workers[index].take().map(|it| it.thread.join()),
                Err(_) => {}
            }
            if polled_at.elapsed() >= POLL_INTERVAL {
                polled_at = Instant::now();
                for (position, hang) in self.abandon_hung_workers(&mut workers) {
                    waiting.insert(position, Err(End::Hang(hang)));
                    work.stop.store(true, Ordering::Relaxed);
                }
            }
            while end.is_none()
                && let Some(result) = waiting.remove(&next)
            {
                next += 1;
                end = match result {
                    Ok((seed, value)) => on_result(seed, value).is_break().then_some(End::Break),
                    Err(end) => Some(end),
                };
            }
            work.stop.fetch_or(end.is_some(), Ordering::Relaxed);
        }
        match end {
            None | Some(End::Break) => Ok(()),
            Some(End::Hang(hang)) => Err(hang),
            Some(End::Panic(payload)) => panic::resume_unwind(payload),
        }
    }

    /// Calls `job` on one worker thread.
    pub(crate) fn run_one<T: Send + 'static>(
        &self,
        job: impl Fn() -> T + Send + Sync + 'static,
    ) -> Result<T, Hang> {
        let (pool, mut result) = (
            Pool {
                threads: 1,
                ..*self
            },
            None,
        );
        let keep = |_, value| {
            result = Some(value);
            ControlFlow::Continue(())
        };
        pool.run(0..1, move |_| job(), keep)?;
        Ok(result.expect("a job that does not hang has a result"))
    }

    /// Removes the workers that hang, and returns the position of each one's seed.
    fn abandon_hung_workers(&self, workers: &mut [Option<Worker>]) -> Vec<(u64, Hang)> {
        let abandon = |slot: &mut Option<Worker>| {
            let hang = slot.as_mut()?.poll(self.step_timeout)?;
            *slot = None;
            Some(hang)
        };
        workers.iter_mut().filter_map(abandon).collect()
    }
}

impl fmt::Display for Hang {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "with seed {}, a node {}",
            self.seed,
            watchdog::DID_NOT_RETURN
        )
    }
}

impl std::error::Error for Hang {}

/// The state that the workers share.
struct Work<T> {
    /// The remaining seeds, each after its position.
    seeds: Mutex<Box<dyn Iterator<Item = (u64, u64)> + Send>>,
    run: Box<dyn Fn(u64) -> T + Send + Sync>,
    stop: AtomicBool,
}

impl<T> Work<T> {
    fn next_seed(&self) -> Option<(u64, u64)> {
        if self.stop.load(Ordering::Relaxed) {
            return None;
        }
        self.seeds
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .next()
    }
}

enum Message<T> {
    /// The seed at this position and its result.
    Result(u64, Result<(u64, T), End>),
    /// The worker with this index has finished.
    Exit(usize),
}

/// A reason to end early.
enum End {
    Break,
    Hang(Hang),
    Panic(Box<dyn std::any::Any + Send>),
}

struct Worker {
    thread: JoinHandle<()>,
    activity: Arc<Activity>,
    /// The position and the value of the current seed.
    current: Arc<[AtomicU64; 2]>,
    /// The position and call at the last poll, and the time for which they have been the same.
    stuck: (Option<(u64, u64)>, Duration),
}

impl Worker {
    fn spawn<T: Send + 'static>(
        index: usize,
        work: Arc<Work<T>>,
        sender: SyncSender<Message<T>>,
    ) -> Worker {
        let (activity, current) = (Arc::<Activity>::default(), Arc::<[AtomicU64; 2]>::default());
        let (own_activity, own_current) = (Arc::clone(&activity), Arc::clone(&current));
        let thread = thread::Builder::new()
            .stack_size(STACK_BYTES)
            .spawn(move || {
                own_activity.attach();
                while let Some((position, seed)) = work.next_seed() {
                    own_current[0].store(position, Ordering::Relaxed);
                    own_current[1].store(seed, Ordering::Relaxed);
                    watchdog::restart_count();
                    let result = panic::catch_unwind(AssertUnwindSafe(|| (seed, (work.run)(seed))));
                    if sender
                        .send(Message::Result(position, result.map_err(End::Panic)))
                        .is_err()
                    {
                        return;
                    }
                }
                _ = sender.send(Message::Exit(index));
            });
        Worker {
            thread: thread.expect("failed to start a thread"),
            activity,
            current,
            stuck: (None, Duration::ZERO),
        }
    }

    /// Returns the position of the current seed if one call has lasted for `timeout`.
    ///
    /// Counting polls instead of reading the clock means that suspending the process is harmless.
    fn poll(&mut self, timeout: Duration) -> Option<(u64, Hang)> {
        let [position, seed] = [0, 1].map(|index| self.current[index].load(Ordering::Relaxed));
        let now = self.activity.current_call().map(|call| (position, call));
        let (before, duration) = self.stuck;
        let duration = if now == before {
            duration + POLL_INTERVAL
        } else {
            Duration::ZERO
        };
        self.stuck = (now, duration);
        let (_, call) = now.filter(|_| duration >= timeout.max(POLL_INTERVAL))?;
        Some((position, Hang { seed, call }))
    }
}
