//! A deterministic executor with a virtual clock. Each node has its own.
//!
//! openraft reaches its runtime through static functions, so [`Executor::run`] lends the node's
//! [`Scope`] to a thread-local for the duration of the call. Nothing stays on the thread, so nodes
//! can share a thread and move between threads.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;

use futures_util::future::BoxFuture;
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

/// The number of polls after which a step counts as an endless loop.
const MAX_POLLS: u32 = 1_000_000;

thread_local! {
    static SCOPE: RefCell<Option<Scope>> = const { RefCell::new(None) };
}

/// The tasks of one node. Dropping it drops them all, as a crash would.
pub(crate) struct Executor {
    tasks: BTreeMap<u64, Task>,
    ready: ReadyTasks,
    next_task: u64,
    /// `None` while the scope is lent to the thread.
    scope: Option<Scope>,
}

struct Task {
    future: BoxFuture<'static, ()>,
    waker: Waker,
}

/// The IDs of the tasks that were woken. It is a set because the order of wake-ups must not matter:
/// tokio's watch channel wakes its receivers in a random order.
type ReadyTasks = Arc<Mutex<BTreeSet<u64>>>;

/// The part of the executor that its tasks can reach.
pub(crate) struct Scope {
    pub(crate) now: Duration,
    pub(crate) rng: SmallRng,
    pub(crate) spawned: Vec<BoxFuture<'static, ()>>,
    /// The wakers of the sleeping tasks.
    timers: BTreeMap<Timer, Waker>,
    next_timer: u64,
}

/// The identity of a [`Sleep`]. Timers are ordered by deadline, and then by creation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Timer {
    deadline: Duration,
    id: u64,
}

/// Calls `function` with the scope of the node that is running.
pub(crate) fn with_scope<T>(function: impl FnOnce(&mut Scope) -> T) -> T {
    SCOPE.with_borrow_mut(|scope| function(scope.as_mut().expect("a node is running")))
}

impl Executor {
    pub(crate) fn new(seed: u64) -> Executor {
        Executor {
            tasks: BTreeMap::new(),
            ready: ReadyTasks::default(),
            next_task: 0,
            scope: Some(Scope {
                now: Duration::ZERO,
                rng: SmallRng::seed_from_u64(seed),
                spawned: Vec::new(),
                timers: BTreeMap::new(),
                next_timer: 0,
            }),
        }
    }

    /// Advances the clock to `now`, calls `first`, and polls tasks until all are waiting. Returns
    /// the earliest deadline. A panic in a task propagates to the caller.
    pub(crate) fn run(&mut self, now: Duration, first: impl FnOnce()) -> Option<Duration> {
        let _lent = LentScope::new(&mut self.scope);
        with_scope(|scope| scope.advance(now));
        first();

        for _ in 0..MAX_POLLS {
            for future in with_scope(|scope| std::mem::take(&mut scope.spawned)) {
                let id = self.next_task;
                self.next_task += 1;
                self.tasks.insert(id, Task::new(id, future, &self.ready));
            }

            let Some(id) = pop_random(&self.ready) else {
                return with_scope(|scope| scope.timers.keys().next().map(|timer| timer.deadline));
            };
            // A waker can outlive its task, so the ID may be stale.
            if let Some(task) = self.tasks.get_mut(&id)
                && task.poll().is_ready()
            {
                self.tasks.remove(&id);
            }
        }
        panic!("openraft's tasks keep waking each other while no time passes");
    }
}

impl Drop for Executor {
    fn drop(&mut self) {
        // The tasks' timers unregister themselves from the scope.
        let _lent = LentScope::new(&mut self.scope);
        self.tasks.clear();
        drop(with_scope(|scope| std::mem::take(&mut scope.spawned)));
    }
}

impl Task {
    /// The new task starts out in `ready`, so that it gets its first poll.
    fn new(id: u64, future: BoxFuture<'static, ()>, ready: &ReadyTasks) -> Task {
        let ready = Arc::clone(ready);
        let waker = Waker::from(Arc::new(TaskWaker { id, ready }));
        waker.wake_by_ref();
        Task { future, waker }
    }

    fn poll(&mut self) -> Poll<()> {
        let mut context = Context::from_waker(&self.waker);
        self.future.as_mut().poll(&mut context)
    }
}

/// Picks the next task by the node's seed, since a multi-threaded runtime may use any order.
fn pop_random(ready: &ReadyTasks) -> Option<u64> {
    let mut ready = ready.lock().unwrap();
    let last = ready.len().checked_sub(1)?;
    let position = with_scope(|scope| scope.rng.random_range(0..=last));
    let id = *ready.iter().nth(position)?;
    ready.take(&id)
}

impl Scope {
    fn advance(&mut self, now: Duration) {
        self.now = self.now.max(now);
        while let Some(timer) = self.timers.first_entry()
            && timer.key().deadline <= self.now
        {
            timer.remove().wake();
        }
    }
}

/// A guard that takes the scope back from the thread, even after a panic.
struct LentScope<'a>(&'a mut Option<Scope>);

impl LentScope<'_> {
    fn new(home: &mut Option<Scope>) -> LentScope<'_> {
        SCOPE.set(home.take());
        LentScope(home)
    }
}

impl Drop for LentScope<'_> {
    fn drop(&mut self) {
        *self.0 = SCOPE.take();
    }
}

struct TaskWaker {
    id: u64,
    ready: ReadyTasks,
}

impl Wake for TaskWaker {
    fn wake(self: Arc<Self>) {
        self.ready.lock().unwrap().insert(self.id);
    }
}

/// A future that completes at a deadline on the virtual clock.
pub struct Sleep(Timer);

impl Sleep {
    pub(crate) fn until(deadline: Duration) -> Sleep {
        with_scope(|scope| {
            scope.next_timer += 1;
            Sleep(Timer {
                deadline,
                id: scope.next_timer,
            })
        })
    }
}

impl Future for Sleep {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        with_scope(|scope| {
            if self.0.deadline <= scope.now {
                return Poll::Ready(());
            }
            scope.timers.insert(self.0, context.waker().clone());
            Poll::Pending
        })
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        with_scope(|scope| scope.timers.remove(&self.0));
    }
}
