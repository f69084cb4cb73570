//! A simulated machine: a Raft server together with its disk, clock and state machine.

use std::collections::BTreeMap;

use std::sync::Arc;

use raftworks_core::{
    Configuration, Index, Members, Mode, Output, ReadId, Role, ServerId, Term, Time,
};

use crate::check::safety::{Monitor, ObservedProgress, ObservedState};
use crate::client::ClientId;
use crate::node::caller::Caller;
use crate::node::clock::Clock;
use crate::node::command::{Command, CommandResult, MIN_WRITE_BYTES};
use crate::node::disk::{Disk, DiskState};
use crate::node::kv_store::Store;
use crate::node::raft::{CoreNode, NodeInput, NodeReply};
use crate::node::state::SimNode;
use crate::rng::{KeyedRng, Purpose};
use crate::world::settings::{ApplyLatency, ClusterSettings};

/// A client command that is waiting for its log entry to be applied.
#[derive(Clone, Debug)]
pub(crate) struct PendingClientCommand {
    pub(crate) term: Term,
    pub(crate) client: ClientId,
    pub(crate) sequence: u64,
    /// The command's result, once the entry has been applied.
    pub(crate) outcome: Option<CommandResult>,
}

/// A client read that the server has accepted but not yet served.
#[derive(Clone, Debug)]
pub(crate) struct PendingClientRead {
    pub(crate) read: ReadId,
    pub(crate) client: ClientId,
    pub(crate) sequence: u64,
    pub(crate) key: Arc<str>,
}

/// A simulated machine that runs one Raft server.
#[derive(Clone, Debug)]
pub struct Host {
    pub(crate) id: ServerId,
    pub(crate) up: bool,
    pub(crate) paused: bool,
    pub(crate) incarnation: u32,
    pub(crate) node: SimNode,
    /// Checks every input and output of `node`, if it runs the core.
    pub(crate) monitor: Monitor,
    pub(crate) disk: Disk,
    pub(crate) store: Store,
    pub(crate) pending_commands: BTreeMap<Index, PendingClientCommand>,
    pub(crate) pending_reads: Vec<PendingClientRead>,
    /// The queue slots of messages that arrived while the server was paused, in arrival order.
    pub(crate) backlog: Vec<u32>,
    pub(crate) clock: Clock,
    /// The processing delay per input. `busy_until` is the time at which all queued messages will
    /// have been handled.
    pub(crate) slow_us: u64,
    pub(crate) busy_until: Time,
    /// The state machine's latency. `applying` holds the completion time and last index of the
    /// entries or snapshot that it is working on.
    pub(crate) apply_latency: ApplyLatency,
    pub(crate) applying: Option<(Time, Index)>,
    pub(crate) caller: Caller,
    pub(crate) backup: Option<Box<Disk>>,
    /// The server's commit index when it last crashed.
    pub(crate) commit_at_crash: Index,
    /// The first incarnation whose disk lost data that it had reported as durable.
    pub(crate) lost_data_in: Option<u32>,
}

impl Host {
    /// Creates a host without faults that starts running at `now`.
    pub(crate) fn new(id: ServerId, node: CoreNode, disk: Disk, now: Time) -> Host {
        Host {
            id,
            up: true,
            paused: false,
            incarnation: 0,
            monitor: Monitor::new(&node, &disk, now),
            node: node.into(),
            disk,
            store: Store::default(),
            pending_commands: BTreeMap::new(),
            pending_reads: Vec::new(),
            backlog: Vec::new(),
            clock: Clock::default(),
            slow_us: 0,
            busy_until: Time(0),
            apply_latency: ApplyLatency::default(),
            applying: None,
            caller: Caller::default(),
            backup: None,
            commit_at_crash: Index(0),
            lost_data_in: None,
        }
    }

    /// Returns the server's ID.
    pub fn id(&self) -> ServerId {
        self.id
    }

    /// Returns whether the host is up. A crashed host retains only the contents of its disk.
    pub fn is_up(&self) -> bool {
        self.up
    }

    /// Returns whether the host is up and not paused.
    pub fn is_running(&self) -> bool {
        self.is_up() && !self.is_paused()
    }

    /// Returns whether the host is paused.
    pub fn is_paused(&self) -> bool {
        self.paused
    }

    /// Returns the number of times that the host has restarted.
    pub fn incarnation(&self) -> u32 {
        self.incarnation
    }

    /// Returns the Raft node. While the host is down, the node has the state that a restart
    /// would recover from the disk.
    pub fn node(&self) -> &SimNode {
        &self.node
    }

    /// Passes `input` to the node, converting the virtual time `now` to the host's clock.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn step(&mut self, now: Time, input: NodeInput) -> NodeReply {
        let now = self.clock.local_time(now);
        let node = self.node.core_mut();
        let seen = self.monitor.before_input(node, &input);
        let reply = node.step(now, input);
        self.monitor.after_input(node, now, seen, &reply);
        reply
    }

    /// Returns the node's next output.
    #[inline]
    pub(crate) fn poll(&mut self) -> Option<Output<Command>> {
        let node = self.node.core_mut();
        let output = node.poll();
        self.monitor.after_poll(node, output.as_ref());
        output
    }

    /// Returns the server's commit index or, if the host is down, its commit index at the time of
    /// the crash.
    pub fn committed(&self) -> Index {
        if self.up {
            self.node.commit_index()
        } else {
            self.commit_at_crash
        }
    }

    /// Returns the state machine.
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// Returns the disk.
    pub fn disk(&self) -> &Disk {
        &self.disk
    }

    /// Returns whether the host is up and its server considers itself leader.
    pub fn is_leader(&self) -> bool {
        self.up && self.node.role() == Role::Leader
    }

    /// Returns whether the host is a running leader that accepts writes and can persist them.
    pub fn accepts_writes(&self) -> bool {
        let node = &self.node;
        self.is_leader()
            && !self.paused
            && !matches!(self.disk.state(), DiskState::Full | DiskState::Stuck)
            && node.transfer_target().is_none()
            && node.config().max_command_bytes >= MIN_WRITE_BYTES
            && node.log().len() < node.config().max_log_entries
            && !self.is_blocked_by_earlier_terms()
    }

    /// Returns whether entries from earlier terms use up the budget for uncommitted entries. Without
    /// a no-op entry, the leader can then never append the entry that would commit them.
    fn is_blocked_by_earlier_terms(&self) -> bool {
        let (node, last) = (&self.node, self.node.log().last());
        last.term < node.term()
            && last.index.0.saturating_sub(node.commit_index().0)
                >= node.config().max_uncommitted_entries
    }

    /// Returns the server's observable state, for the property checker.
    pub(crate) fn observed_state(&self) -> ObservedState {
        let node = self.node.core();
        ObservedState {
            term: node.term(),
            voted_for: node.voted_for(),
            role: node.role(),
            commit: node.commit_index(),
            applied: node.last_applied(),
            last: node.log().last().index,
            configuration: node.configuration_index(),
        }
    }

    /// Returns the leader's replication progress for each follower.
    pub(crate) fn follower_progress(&self) -> impl Iterator<Item = ObservedProgress> + '_ {
        self.node
            .core()
            .followers()
            .map(|progress| ObservedProgress {
                id: progress.id,
                match_index: progress.match_index,
                next_index: progress.next_index,
                regressed: progress.mode == Mode::Regressed,
            })
    }

    /// Returns the local clock.
    pub fn clock(&self) -> &Clock {
        &self.clock
    }

    /// Returns the processing delay per input in microseconds, which is normally 0.
    pub fn slow_us(&self) -> u64 {
        self.slow_us
    }

    /// Returns whether a backup of the disk exists.
    pub fn has_backup(&self) -> bool {
        self.backup.is_some()
    }

    /// Returns the server's next deadline in virtual time, assuming that its clock keeps its
    /// current rate.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub fn deadline(&self) -> Option<Time> {
        let at = self.node.deadline()?;
        Some(self.clock.virtual_time(at)?.after_us(self.slow_us))
    }

    /// Sets the state machine's latency. Work in progress keeps its completion time.
    pub(crate) fn set_apply_latency(&mut self, now: Time, apply_latency: ApplyLatency) {
        self.apply_latency = apply_latency;
        if self.applying.is_none() {
            self.apply_up_to(now, self.node.last_applied());
        }
    }

    /// Lets the server apply entries up to `last`, or without limit if applying takes no time.
    pub(crate) fn apply_up_to(&mut self, now: Time, last: Index) {
        let instant = self.apply_latency == ApplyLatency::default();
        let limit = if instant { Index(u64::MAX) } else { last };
        self.step(now, NodeInput::ApplyUpTo(limit));
    }

    /// Starts on the next entry or snapshot if the state machine is idle. Returns whether that work
    /// takes no time, in which case the server must be polled again.
    pub(crate) fn start_applying(&mut self, now: Time) -> bool {
        if self.apply_latency == ApplyLatency::default() || self.applying.is_some() {
            return false;
        }
        let (last, latency_us) = match self.node.core().next_to_apply() {
            Some(Output::Restore(snapshot)) => (snapshot.last.index, self.apply_latency.load_us),
            Some(Output::Apply { last, .. }) if self.apply_latency.apply_us == 0 => (last, 0),
            Some(Output::Apply { first, .. }) => (first, self.apply_latency.apply_us),
            _ => return false,
        };
        if latency_us == 0 {
            self.step(now, NodeInput::ApplyUpTo(last));
            return true;
        }
        self.applying = Some((now.after_us(latency_us), last));
        false
    }

    /// Returns the time at which the oldest pending write completes. Completions wait while a poll
    /// loop is interrupted, so that the checker compares each message with the disk contents that
    /// released it.
    pub(crate) fn next_write_at(&self) -> Option<Time> {
        self.disk
            .next_done_at()
            .filter(|_| !self.caller.interrupted)
    }

    /// Returns the host's next timer: a disk write completion, a delayed poll, or a deadline of the
    /// server or its state machine.
    pub(crate) fn next_timer(&self) -> Option<(Time, TimerKind)> {
        if !self.up || self.paused {
            return None;
        }
        let write = self.next_write_at();
        let write = write.map(|at| (at.after_us(self.slow_us), TimerKind::Write));
        let applied = self.applying.map(|(done_at, _)| done_at);
        let deadline = match (self.deadline(), applied, self.caller.poll_at) {
            (deadline, None, None) => deadline,
            (deadline, applied, poll) => [deadline, applied, poll].into_iter().flatten().min(),
        };
        let deadline = deadline.map(|at| (at, TimerKind::Deadline));
        match (write, deadline) {
            (Some(write), Some(deadline)) => Some(write.min(deadline)),
            (write, deadline) => write.or(deadline),
        }
    }
}

/// The kind of a host's timer. Simultaneous timers fire in declaration order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum TimerKind {
    Write,
    Deadline,
}

/// Starts the node of server `id` from the contents of `disk`, at time `now` on its own clock.
pub(crate) fn start_node(
    settings: &ClusterSettings,
    id: ServerId,
    incarnation: u32,
    disk: &Disk,
    rng: KeyedRng,
    now: Time,
) -> CoreNode {
    let seed = rng.bits(Purpose::ServerSeed, [id.0, u64::from(incarnation), 0, 0]);
    let configuration = initial_configuration(settings, id);
    let config = settings.server_config(id);
    CoreNode::start(config, configuration, disk.saved(), seed, now)
}

/// Returns the configuration that a server starts with. It has no members if the server joins
/// later.
pub(crate) fn initial_configuration(settings: &ClusterSettings, id: ServerId) -> Configuration {
    let members = initial_members(settings);
    if members.contains(id) {
        Configuration::from(members)
    } else {
        Configuration::joining()
    }
}

/// Returns the cluster's initial members.
pub(crate) fn initial_members(settings: &ClusterSettings) -> Members {
    let all_servers = || Members::new((1..=settings.servers).map(ServerId).collect());
    let members = match &settings.members {
        Some(members) => members.build(),
        None => all_servers(),
    };
    members.expect("the members of a validated scenario form a configuration")
}
