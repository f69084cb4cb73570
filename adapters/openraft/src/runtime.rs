//! openraft's runtime traits, implemented with our executor and tokio's channels.
//!
//! The trait's own `select2` to `select4` poll their branches in order, so they are deterministic.

use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use openraft::rt;
use rand::SeedableRng;
use rand::rngs::SmallRng;
use tokio::sync::{Mutex, MutexGuard, mpsc, oneshot, watch};

use crate::executor::{Sleep, with_scope};

/// The runtime of whichever node is running on this thread.
#[derive(Debug)]
pub struct Runtime;

impl rt::AsyncRuntime for Runtime {
    type JoinError = oneshot::error::RecvError;
    type JoinHandle<T: rt::OptionalSend + 'static> = oneshot::Receiver<T>;
    type Sleep = Sleep;
    type Instant = Instant;
    type TimeoutError = &'static str;
    type Timeout<R, T: Future<Output = R> + rt::OptionalSend> = Timeout<T>;
    type ThreadLocalRng = SmallRng;
    type Mpsc = Runtime;
    type Watch = Runtime;
    type Oneshot = Runtime;
    type Mutex<T: rt::OptionalSend + 'static> = Tokio<Mutex<T>>;

    fn spawn<T>(future: T) -> Self::JoinHandle<T::Output>
    where
        T: Future + rt::OptionalSend + 'static,
        T::Output: rt::OptionalSend + 'static,
    {
        let (sender, receiver) = oneshot::channel();
        let task = Box::pin(async { drop(sender.send(future.await)) });
        with_scope(|scope| scope.spawned.push(task));
        receiver
    }

    fn sleep(duration: Duration) -> Sleep {
        Self::sleep_until(<Instant as rt::Instant>::now() + duration)
    }

    fn sleep_until(deadline: Instant) -> Sleep {
        Sleep::until(deadline.0.saturating_sub(UPTIME))
    }

    fn timeout<R, F>(duration: Duration, future: F) -> Self::Timeout<R, F>
    where
        F: Future<Output = R> + rt::OptionalSend,
    {
        Timeout {
            future: Box::pin(future),
            deadline: Self::sleep(duration),
        }
    }

    fn timeout_at<R, F>(deadline: Instant, future: F) -> Self::Timeout<R, F>
    where
        F: Future<Output = R> + rt::OptionalSend,
    {
        Timeout {
            future: Box::pin(future),
            deadline: Self::sleep_until(deadline),
        }
    }

    fn is_panic(_: &Self::JoinError) -> bool {
        // A panic ends the run before any task can observe it.
        false
    }

    fn thread_rng() -> SmallRng {
        with_scope(|scope| SmallRng::from_rng(&mut scope.rng))
    }

    fn new(_threads: usize) -> Runtime {
        Runtime
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, _: F) -> T {
        unreachable!("only applications call this, and ours steps the executor instead")
    }
}

/// A future with a deadline.
pub struct Timeout<F> {
    future: Pin<Box<F>>,
    deadline: Sleep,
}

impl<F: Future> Future for Timeout<F> {
    type Output = Result<F::Output, &'static str>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        if let Poll::Ready(output) = self.future.as_mut().poll(context) {
            return Poll::Ready(Ok(output));
        }
        Pin::new(&mut self.deadline)
            .poll(context)
            .map(|()| Err("timed out"))
    }
}

/// The instant at time 0 of the simulation. openraft computes instants in the past.
const UPTIME: Duration = Duration::from_secs(24 * 60 * 60);

/// A time on the node's virtual clock.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Instant(Duration);

impl rt::Instant for Instant {
    fn now() -> Instant {
        Instant(UPTIME + with_scope(|scope| scope.now))
    }

    fn checked_add(&self, duration: Duration) -> Option<Instant> {
        self.0.checked_add(duration).map(Instant)
    }

    fn checked_sub(&self, duration: Duration) -> Option<Instant> {
        self.0.checked_sub(duration).map(Instant)
    }
}

impl Add<Duration> for Instant {
    type Output = Instant;

    fn add(self, duration: Duration) -> Instant {
        Instant(self.0 + duration)
    }
}

impl Sub<Duration> for Instant {
    type Output = Instant;

    fn sub(self, duration: Duration) -> Instant {
        Instant(self.0.saturating_sub(duration))
    }
}

impl Sub for Instant {
    type Output = Duration;

    fn sub(self, earlier: Instant) -> Duration {
        self.0.saturating_sub(earlier.0)
    }
}

impl AddAssign<Duration> for Instant {
    fn add_assign(&mut self, duration: Duration) {
        *self = *self + duration;
    }
}

impl SubAssign<Duration> for Instant {
    fn sub_assign(&mut self, duration: Duration) {
        *self = *self - duration;
    }
}

/// A wrapper that lets us implement openraft's traits for one of tokio's types.
#[derive(Clone)]
pub struct Tokio<T>(T);

impl rt::Mpsc for Runtime {
    type Sender<T: rt::OptionalSend> = Tokio<mpsc::Sender<T>>;
    type Receiver<T: rt::OptionalSend> = Tokio<mpsc::Receiver<T>>;
    type WeakSender<T: rt::OptionalSend> = Tokio<mpsc::WeakSender<T>>;

    fn channel<T: rt::OptionalSend>(capacity: usize) -> (Self::Sender<T>, Self::Receiver<T>) {
        let (sender, receiver) = mpsc::channel(capacity);
        (Tokio(sender), Tokio(receiver))
    }
}

impl<T: Send> rt::MpscSender<Runtime, T> for Tokio<mpsc::Sender<T>> {
    async fn send(&self, value: T) -> Result<(), rt::SendError<T>> {
        self.0
            .send(value)
            .await
            .map_err(|error| rt::SendError(error.0))
    }

    fn downgrade(&self) -> Tokio<mpsc::WeakSender<T>> {
        Tokio(self.0.downgrade())
    }
}

impl<T: Send> rt::MpscWeakSender<Runtime, T> for Tokio<mpsc::WeakSender<T>> {
    fn upgrade(&self) -> Option<Tokio<mpsc::Sender<T>>> {
        self.0.upgrade().map(Tokio)
    }
}

impl<T: Send> rt::MpscReceiver<T> for Tokio<mpsc::Receiver<T>> {
    fn recv(&mut self) -> impl Future<Output = Option<T>> + Send {
        self.0.recv()
    }

    fn try_recv(&mut self) -> Result<T, rt::TryRecvError> {
        self.0.try_recv().map_err(|error| match error {
            mpsc::error::TryRecvError::Empty => rt::TryRecvError::Empty,
            mpsc::error::TryRecvError::Disconnected => rt::TryRecvError::Disconnected,
        })
    }
}

impl rt::Watch for Runtime {
    type Sender<T: rt::OptionalSend + rt::OptionalSync> = Tokio<watch::Sender<T>>;
    type Receiver<T: rt::OptionalSend + rt::OptionalSync> = Tokio<watch::Receiver<T>>;
    type Ref<'a, T: rt::OptionalSend + 'a> = watch::Ref<'a, T>;

    fn channel<T>(value: T) -> (Self::Sender<T>, Self::Receiver<T>)
    where
        T: rt::OptionalSend + rt::OptionalSync,
    {
        let (sender, receiver) = watch::channel(value);
        (Tokio(sender), Tokio(receiver))
    }
}

impl<T: Send + Sync> rt::WatchSender<Runtime, T> for Tokio<watch::Sender<T>> {
    fn send(&self, value: T) -> Result<(), rt::watch::SendError<T>> {
        self.0
            .send(value)
            .map_err(|error| rt::watch::SendError(error.0))
    }

    fn send_if_modified<F: FnOnce(&mut T) -> bool>(&self, modify: F) -> bool {
        self.0.send_if_modified(modify)
    }

    fn borrow_watched(&self) -> watch::Ref<'_, T> {
        self.0.borrow()
    }

    fn subscribe(&self) -> Tokio<watch::Receiver<T>> {
        Tokio(self.0.subscribe())
    }
}

impl<T: Send + Sync> rt::WatchReceiver<Runtime, T> for Tokio<watch::Receiver<T>> {
    async fn changed(&mut self) -> Result<(), rt::RecvError> {
        self.0.changed().await.map_err(|_| rt::RecvError(()))
    }

    fn borrow_watched(&self) -> watch::Ref<'_, T> {
        self.0.borrow()
    }

    fn borrow_and_update(&mut self) -> watch::Ref<'_, T> {
        self.0.borrow_and_update()
    }
}

impl rt::Oneshot for Runtime {
    type Sender<T: rt::OptionalSend> = Tokio<oneshot::Sender<T>>;
    type Receiver<T: rt::OptionalSend> = oneshot::Receiver<T>;
    type ReceiverError = oneshot::error::RecvError;

    fn channel<T: rt::OptionalSend>() -> (Self::Sender<T>, Self::Receiver<T>) {
        let (sender, receiver) = oneshot::channel();
        (Tokio(sender), receiver)
    }
}

impl<T: Send> rt::OneshotSender<T> for Tokio<oneshot::Sender<T>> {
    fn send(self, value: T) -> Result<(), T> {
        self.0.send(value)
    }
}

impl<T: Send + 'static> rt::Mutex<T> for Tokio<Mutex<T>> {
    type Guard<'a> = MutexGuard<'a, T>;

    fn new(value: T) -> Self {
        Tokio(Mutex::new(value))
    }

    fn lock(&self) -> impl Future<Output = Self::Guard<'_>> + Send {
        self.0.lock()
    }
}
