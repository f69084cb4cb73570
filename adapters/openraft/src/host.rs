//! The state that a node shares with openraft's tasks.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};

use raftworks_harness::Io;
use tokio::sync::oneshot;

use crate::network::Response;
use crate::storage::{Record, Store};
use crate::{OpenRaft, Options};

type Output = Box<dyn FnOnce(&mut Io<OpenRaft>) + Send>;

/// A shared handle to a node's state. It is openraft's log storage, state machine and network.
#[derive(Clone)]
pub(crate) struct Host(Arc<Mutex<HostState>>);

pub(crate) struct HostState {
    pub(crate) options: Options,
    pub(crate) store: Store,
    /// The I/O that the tasks have requested in this step.
    pub(crate) outputs: Vec<Output>,
    /// The callbacks of the flushes in progress, oldest first.
    pub(crate) flushes: VecDeque<Box<dyn FnOnce() + Send>>,
    /// The requests that await a response, by their ID.
    pub(crate) calls: BTreeMap<u64, oneshot::Sender<Response>>,
    /// The ID of the latest request.
    pub(crate) last_call: u64,
    /// Whether openraft's main task is waiting in `save_vote`, and so cannot publish metrics.
    pub(crate) is_saving_vote: bool,
    /// Whether the node must refuse reads because its state machine may be out of date.
    pub(crate) is_recovering: bool,
    /// The tasks that wait for the state machine, if it is paused. Dropping a sender wakes its task.
    pub(crate) paused_appliers: Option<Vec<oneshot::Sender<()>>>,
}

impl Host {
    pub(crate) fn new(options: Options, store: Store, incarnation: u32) -> Host {
        Host(Arc::new(Mutex::new(HostState {
            options,
            store,
            outputs: Vec::new(),
            flushes: VecDeque::new(),
            calls: BTreeMap::new(),
            // Each restart has its own range of 2^32 IDs, so that a response to a request from
            // before a crash cannot match a new request.
            last_call: u64::from(incarnation) << 32,
            is_saving_vote: false,
            is_recovering: false,
            paused_appliers: None,
        })))
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, HostState> {
        self.0.lock().unwrap()
    }

    /// Queues I/O for the end of the step.
    pub(crate) fn io(&self, output: impl FnOnce(&mut Io<OpenRaft>) + Send + 'static) {
        self.lock().outputs.push(Box::new(output));
    }

    /// Applies `record` to the store, and appends it to the disk.
    pub(crate) fn write(&self, record: Record) {
        self.lock().store.apply(&record);
        self.io(|io| io.write(record));
    }

    /// Calls `callback` once all records so far are durable.
    pub(crate) fn flush_then(&self, callback: impl FnOnce() + Send + 'static) {
        self.lock().flushes.push_back(Box::new(callback));
        // Flushes complete in order, so they need no token.
        self.io(|io| io.flush(0));
    }

    /// Waits while the state machine is paused. The node's other tasks keep running.
    pub(crate) async fn wait_for_state_machine(&self) {
        let (sender, receiver) = oneshot::channel();
        match &mut self.lock().paused_appliers {
            Some(waiting) => waiting.push(sender),
            None => return,
        }
        _ = receiver.await;
    }

    /// Waits until all records so far are durable. The node's other tasks keep running.
    pub(crate) async fn flush(&self) {
        let (sender, receiver) = oneshot::channel();
        self.flush_then(|| sender.send(()).unwrap_or_default());
        receiver.await.expect("the host outlives its tasks");
    }
}
