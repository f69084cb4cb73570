//! Runs [openraft] in the Raftworks simulator.
//!
//! openraft is a set of asynchronous tasks. Each [`OpenRaft::step`] turns its input into one more
//! task, polls all tasks until they wait, and passes on the I/O that they have requested.

mod application;
mod executor;
mod host;
mod network;
mod report;
mod runtime;
mod storage;

use std::sync::Arc;
use std::time::Duration;

use openraft::alias::{EntryOf, LogIdOf, SnapshotOf, VoteOf};
use openraft::rt::WatchReceiver;
use openraft::{AsyncRuntime, Config, EmptyNode, ServerState, SnapshotPolicy};
use raftworks_harness::{
    Capabilities, EntryInfo, Input, Io, MembershipModel, MessageInfo, RaftNode, Setup, Status,
};

use crate::executor::Executor;
use crate::host::Host;
use crate::network::{Message, Network};
use crate::runtime::Runtime;
use crate::storage::{Record, Store};

openraft::declare_raft_types!(
    /// openraft's type parameters. This `LeaderId` allows one leader per term, as in the paper.
    pub Types:
        D = u64,
        R = (),
        Node = EmptyNode,
        LeaderId = openraft::impls::leader_id_std::LeaderId<u64, u64>,
        AsyncRuntime = Runtime,
);

type Raft = openraft::Raft<Types, Host>;
type Entry = EntryOf<Types>;
type LogId = LogIdOf<Types>;
type Members = openraft::Membership<u64, EmptyNode>;
type Snapshot = SnapshotOf<Types, u64>;
type Vote = VoteOf<Types>;

/// Departures from the adapter's normal behavior, which make runs fail.
#[derive(Clone, Copy, Debug, Default)]
pub struct Options {
    /// Reports entries as durable before they are. This is a bug in the adapter, on purpose.
    pub acknowledge_before_flush: bool,
}

/// One openraft server.
pub struct OpenRaft {
    executor: Executor,
    raft: Raft,
    host: Host,
}

impl RaftNode for OpenRaft {
    type Message = Message;
    type Record = Record;

    const NAME: &'static str = "openraft 0.10.2";

    const CAPABILITIES: Capabilities = Capabilities {
        reports_status: true,
        reports_log: true,
        reports_messages: true,
        reports_progress: true,
        persistence: true,
        forced_elections: true,
        reads: true,
        snapshots: true,
        transfers: true,
        pre_vote: true,
        membership: MembershipModel::OnAppend,
        learners: true,
        joint_changes: true,
        background_apply: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Record], io: &mut Io<Self>) -> Self {
        OpenRaft::start_with(Options::default(), setup, disk, io)
    }

    fn step(&mut self, input: Input<Message>, io: &mut Io<Self>) {
        let raft = self.raft.clone();
        let host = self.host.clone();
        run(&mut self.executor, &self.host, io, || {
            handle(raft, host, input);
        });

        if let Err(error) = &self.raft.metrics().borrow_watched().running_state {
            panic!("openraft has stopped: {error}");
        }
    }

    fn status(&self) -> Status {
        let metrics = self.raft.metrics();
        let data = self.raft.data_metrics();
        report::status(
            &self.host.lock(),
            &metrics.borrow_watched(),
            &data.borrow_watched(),
        )
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        self.host.lock().store.log.get(&index).map(report::entry)
    }

    fn describe(message: &Message) -> MessageInfo {
        message.info
    }
}

impl OpenRaft {
    /// Starts a server with `options`. See [`raftworks_harness::Adapter::with_start`].
    ///
    /// # Panics
    ///
    /// Panics if openraft refuses the contents of the disk.
    pub fn start_with(options: Options, setup: &Setup, disk: &[Record], io: &mut Io<Self>) -> Self {
        let store = Store::recover(setup, disk);
        if let Some(snapshot) = &store.snapshot {
            io.restore(snapshot.snapshot);
        }
        let host = Host::new(options, store, setup.incarnation);

        let mut executor = Executor::new(setup.seed);
        let raft = start_raft(setup, &mut executor, &host, io);

        if !disk.is_empty() {
            host.lock().is_recovering = true;
            let recover = application::recover(raft.clone(), host.clone());
            run(&mut executor, &host, io, || spawn(recover));
        }

        OpenRaft {
            executor,
            raft,
            host,
        }
    }
}

/// Runs openraft's asynchronous constructor to its end.
fn start_raft(setup: &Setup, executor: &mut Executor, host: &Host, io: &mut Io<OpenRaft>) -> Raft {
    let config = Arc::new(config(setup));
    let network = Network {
        host: host.clone(),
        timeout: Duration::from_millis(config.election_timeout_max),
    };
    let constructor = Raft::new(setup.id, config, network, host.clone(), host.clone());

    let mut task = None;
    run(executor, host, io, || {
        task = Some(Runtime::spawn(constructor));
    });
    task.and_then(|mut task| task.try_recv().ok())
        .expect("the start does not wait for the disk")
        .unwrap_or_else(|error| panic!("openraft failed to start: {error}"))
}

fn config(setup: &Setup) -> Config {
    // openraft counts in milliseconds, and requires these three to increase strictly.
    let heartbeat_interval = (setup.heartbeat_us / 1000).max(1);
    let election_timeout_min = (setup.election_timeout_min_us / 1000).max(heartbeat_interval + 1);
    let election_timeout_max = (setup.election_timeout_max_us / 1000).max(election_timeout_min + 1);

    let config = Config {
        heartbeat_interval,
        election_timeout_min,
        election_timeout_max,
        enable_pre_vote: Some(setup.pre_vote),
        max_payload_entries: setup.max_entries_per_message,
        // The simulator decides when to take a snapshot.
        snapshot_policy: SnapshotPolicy::Never,
        // These two vary between runs, so that a search covers several settings: compaction keeps
        // 0, 1 or 2 of the entries that the snapshot covers, and the flag is on in half the runs.
        max_in_snapshot_log_to_keep: setup.cluster_seed % 3,
        broadcast_submitted_on_append: Some(setup.cluster_seed % 2 == 1),
        ..Config::default()
    };
    config.validate().expect("the timeouts are in order")
}

/// Calls `first`, runs the node's tasks until they wait, and passes on their I/O.
fn run(executor: &mut Executor, host: &Host, io: &mut Io<OpenRaft>, first: impl FnOnce()) {
    let deadline = executor.run(Duration::from_micros(io.now_us()), first);
    for output in host.lock().outputs.drain(..) {
        output(io);
    }
    if let Some(deadline) = deadline {
        io.wake_at(deadline.as_nanos().div_ceil(1000) as u64);
    }
}

fn handle(raft: Raft, host: Host, input: Input<Message>) {
    match input {
        Input::Timer if leads_joint_configuration(&raft) => {
            spawn(application::leave_joint_configuration(raft));
        }
        // `run` has already woken the tasks whose timers are due.
        Input::Timer => {}
        Input::Message { from, message } => spawn(network::receive(raft, host, from, message)),
        Input::Flushed(_) => {
            let callback = host.lock().flushes.pop_front();
            callback.expect("a flush is in progress")();
        }
        Input::Propose(command) => spawn(application::propose(raft, host, command)),
        Input::Read(read) | Input::LeaseRead(read) => spawn(application::read(raft, host, read)),
        Input::ChangeMembership(change) => spawn(application::change_membership(raft, change)),
        Input::ElectionTimeout => {
            let pre_vote = raft.config().enable_pre_vote == Some(true);
            spawn(async move { raft.trigger().elect(pre_vote).await });
        }
        Input::TransferLeadership(to) => {
            spawn(async move { raft.trigger().transfer_leader(to).await });
        }
        Input::Compact => spawn(async move { raft.trigger().snapshot().await }),
        Input::PauseApply => host.lock().paused_appliers = Some(Vec::new()),
        Input::ResumeApply => host.lock().paused_appliers = None,
        Input::Stall(_) => unreachable!("`stalls` is not declared"),
    }
}

/// Returns whether the node leads a joint configuration that is committed.
fn leads_joint_configuration(raft: &Raft) -> bool {
    let metrics = raft.metrics();
    let metrics = metrics.borrow_watched();
    metrics.state == ServerState::Leader
        && metrics.membership_config.get_joint_config().len() > 1
        && metrics.membership_config == metrics.committed_membership_config
}

/// Starts a task and ignores its result.
fn spawn(task: impl Future<Output: Send + 'static> + Send + 'static) {
    drop(Runtime::spawn(task));
}
