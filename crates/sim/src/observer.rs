//! The interface through which checks and statistics watch a run.

use raftworks_core::{
    Entry, Index, Message, Output, ReadKind, Role, ServerId, Snapshot, Term, Time,
};

use crate::event::{AbortReason, Event};
use crate::external::Capabilities;
use crate::host::{CoreNode, ExternalNode, Host, NodeInput, NodeReply, PendingWrite};
use crate::kv::{ApplyResult, ClientId, Command, Invocation, ResponseBody, Store};
use crate::message::MessageInfo;
use crate::settings::ClusterSettings;

/// Watches what happens inside the events of a [`World`](crate::World).
///
/// The [`Event`] says what an event did. Some checks also need the states in between, such as a
/// server's log at the moment when it sends a message. The world reports those here, in the order
/// in which they occur. An observer cannot affect the run.
///
/// The world does not own its observer, but borrows it for each step. To fork a run, clone both.
/// Every method does nothing by default, and `()` is the observer that overrides none.
#[expect(unused_variables, reason = "the names document the parameters")]
pub trait Observer {
    // The run.

    /// The hosts have been created with their initial disks, and each has started the core.
    fn on_cluster_created(&mut self, hosts: &[Host]) {}

    /// A host with an empty disk has been added, and has started the core at `now`.
    fn on_host_added(&mut self, host: &Host, now: Time) {}

    /// A node has failed before the first event.
    fn on_start_aborted(&mut self, reason: &AbortReason) {}

    /// Event `number` begins. The calls up to [`Observer::on_event_finished`] belong to it.
    fn on_event_started(&mut self, number: u64, time: Time) {}

    /// An event is complete. With an `abort_reason`, it is the last.
    fn on_event_finished(&mut self, event: &Event, abort_reason: Option<&AbortReason>) {}

    /// A server has changed its role, whether it runs the core or an external implementation.
    fn on_role_changed(&mut self, from: Role, to: Role) {}

    // Broken assumptions.

    /// A clock fault has been injected, or the settings have changed.
    fn on_timing_changed(&mut self) {}

    /// An attacker has done something that a faulty network could not.
    fn on_attack(&mut self) {}

    /// A configuration has been written to a server's disk without consensus.
    fn on_forced_reconfiguration(&mut self, server: ServerId) {}

    /// A disk has lost data that it had reported as durable.
    fn on_disk_replaced(&mut self, host: &Host) {}

    /// A starting server has mistaken the corrupt entry `first` for the end of its log.
    fn on_startup_truncation(&mut self, server: ServerId, first: Index) {}

    // Clients.

    /// A client starts an operation. Operations are numbered from 0, across all clients.
    fn on_invoke(&mut self, operation: u64, client: ClientId, invocation: &Invocation) {}

    /// A client sends a request for an operation, for the first time or again. If it had given up
    /// on the operation, it now waits for the result again.
    fn on_request_sent(&mut self, operation: u64, to: ServerId) {}

    /// A client has received the result of an operation.
    fn on_response(&mut self, operation: u64, by: ServerId, response: &ResponseBody) {}

    /// A client has been told that an operation will never take effect.
    fn on_failure_response(&mut self, operation: u64, by: ServerId) {}

    /// A client has given up on an operation, whose outcome stays unknown.
    fn on_abandon(&mut self, operation: u64) {}

    // Servers that run the core.

    /// A server has been rebuilt from its disk, at `now` on its own clock.
    fn on_recovered(&mut self, host: &Host, now: Time) {}

    /// A message from another server is about to be passed to its receiver.
    fn on_delivered(&mut self, message: &Message<Command>) {}

    /// A client's read is about to be passed to `server`.
    fn on_read_requested(&mut self, server: ServerId, hosts: &[Host], kind: ReadKind) {}

    /// A server is about to handle `input`.
    fn before_input(&mut self, server: ServerId, node: &CoreNode, input: &NodeInput) {}

    /// A server has handled that input, at `now` on its own clock.
    fn after_input(&mut self, server: ServerId, node: &CoreNode, now: Time, reply: &NodeReply) {}

    /// A server has become the leader of `term`.
    fn on_elected(&mut self, leader: ServerId, term: Term) {}

    /// A server has been polled. There is no output if it has nothing left to do.
    fn on_polled(&mut self, server: ServerId, node: &CoreNode, output: Option<&Output<Command>>) {}

    /// A server has replaced its log from `first` on. A change that removes entries is reported at
    /// once, and again with its write. `is_leader` says whether the server led `term` both before
    /// and after its input.
    fn on_log_changed(
        &mut self,
        server: ServerId,
        term: Term,
        is_leader: bool,
        first: Index,
        entries: &[Entry<Command>],
    ) {
    }

    /// A server has issued all the writes that it will issue for now. Its log may have changed
    /// without one, because it delays writes while too many are pending. `led_term` is the term
    /// that it led before its input, if any.
    fn on_log_current(&mut self, host: &Host, led_term: Option<Term>) {}

    /// A write is about to become durable.
    fn on_write_completed(&mut self, server: ServerId, write: &PendingWrite) {}

    /// A server sends a message to another.
    fn on_sent(&mut self, message: &Message<Command>) {}

    /// A server has applied an entry to `store`. Only a command has a `result`.
    fn on_applied(
        &mut self,
        server: ServerId,
        entry: &Entry<Command>,
        result: Option<&ApplyResult>,
        store: &Store,
    ) {
    }

    /// A server has taken a snapshot of a state machine with this [`Store::digest`].
    fn on_snapshot_taken(&mut self, server: ServerId, snapshot: &Snapshot, digest: u64) {}

    /// A server has installed a snapshot that it received.
    fn on_snapshot_installed(&mut self, server: ServerId, snapshot: &Snapshot) {}

    /// A state machine has been restored from a snapshot, and now has this [`Store::digest`].
    fn on_snapshot_restored(&mut self, server: ServerId, snapshot: &Snapshot, digest: u64) {}

    /// The driver has finished with an input of `server`, and with the outputs that were due.
    fn on_step_finished(&mut self, server: ServerId, hosts: &[Host], settings: &ClusterSettings) {}

    /// The driver has relied on `item`, a part of the core's API. `holds` says whether it behaved
    /// as documented.
    fn on_api_used(&mut self, server: ServerId, item: &'static str, holds: bool) {}

    /// API fuzzing has picked a server's current state for costly checks. `is_thorough` is set for
    /// a small share of the samples, on which even costlier checks are affordable.
    fn on_state_sampled(&mut self, host: &Host, is_thorough: bool) {}

    /// API fuzzing has picked a host's oldest pending write for costly checks.
    fn on_write_sampled(&mut self, host: &Host, settings: &ClusterSettings) {}

    // Servers that run an external implementation.

    /// The servers of the new cluster are about to be replaced by external nodes.
    fn on_external_cluster(&mut self, capabilities: Capabilities) {}

    /// A node has lost its memory.
    fn on_external_stop(&mut self, server: ServerId) {}

    /// A node has started. If `is_bootstrap`, its disk was empty.
    fn on_external_start(&mut self, node: &ExternalNode, is_bootstrap: bool) {}

    /// A message from another node is about to be passed to `to`. `sequence` counts the messages of
    /// all nodes in the order of sending, from 1.
    fn on_external_delivery(
        &mut self,
        from: ServerId,
        to: ServerId,
        info: MessageInfo,
        sequence: u64,
    ) {
    }

    /// A node has reported a new state. `first` is the first log index that has changed.
    fn on_external_report(&mut self, node: &ExternalNode, first: Option<Index>) {}

    /// A write is about to become durable.
    fn on_external_write(&mut self, server: ServerId, write: &PendingWrite) {}

    /// The snapshot in a node's latest report is durable, whatever its pending writes contain.
    fn on_external_snapshot_durable(&mut self, node: &ExternalNode) {}

    /// A node sends a message to another.
    fn on_external_send(&mut self, from: ServerId, to: ServerId, info: MessageInfo) {}

    /// A node has applied an entry to `store`. The entry's term is unknown, and given as 0.
    fn on_external_apply(
        &mut self,
        node: &ExternalNode,
        entry: &Entry<Command>,
        result: Option<&ApplyResult>,
        store: &Store,
    ) {
    }

    /// The entry that a node has just applied has the command with this number.
    fn on_external_command_applied(&mut self, command: u64) {}

    /// A library reports the success of a command. `requests` is the highest number that any
    /// request has had so far.
    fn on_external_acknowledge(&mut self, server: ServerId, command: u64, requests: u64) {}

    /// A node answers a read, which arrived at `arrived_at`, when all nodes had sent `sent_before`
    /// messages. `has_leases` says whether the run has leases enabled.
    fn on_external_read(
        &mut self,
        server: ServerId,
        arrived_at: Time,
        sent_before: u64,
        has_leases: bool,
    ) {
    }

    /// A node that had applied entries up to `previous` has restored the snapshot at `index`.
    fn on_external_restore(&mut self, node: &ExternalNode, previous: Index, index: Index) {}

    /// All outputs of a node's step have been performed.
    fn on_external_step_finished(&mut self, node: &ExternalNode) {}
}

impl Observer for () {}
