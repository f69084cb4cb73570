//! Passes inputs to an external node and performs its outputs.
//!
//! A step has three parts. The driver takes over the node's report, performs the outputs in order,
//! and then lets the checker finish with the step. A sync interrupts the second part: the remaining
//! outputs are held and new inputs are queued until the disk is done, as if the node's only thread
//! were blocked.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use raftworks_core::{Configuration, Index, Role, ServerId, Time};

use super::log::ReportedLog;
use super::node::{ExternalNode, LogDelta, MAX_NUMBER, adapter_error, server_id};
use super::notes::{Before, Trigger};
use super::requests::PendingRequest;
use super::storage::Unsynced;
use super::{
    Capabilities, External, ExternalMessage, Input, MessageInfo, NodeError, NodeErrorKind, Opaque,
    Output, Setup, StepResult, Tape,
};
use crate::net::message::{Address, Packet};
use crate::node::command::Command;
use crate::node::host::{initial_configuration, initial_members};
use crate::node::kv_store::Store;
use crate::node::state::SimNode;
use crate::replay::chunked_vec::ChunkedVec;
use crate::rng::Purpose;
use crate::world::World;
use crate::world::abort::AbortReason;
use crate::world::action::Action;

/// The number of messages that wait for a blocked node before more are dropped, as a full socket
/// buffer would.
const INBOX_CAPACITY: usize = 128;

/// The maximum number of outputs in one step.
const MAX_OUTPUTS: usize = 100_000;

/// The maximum distance from a reported index to the known ones. Libraries skip only a few entries.
const MAX_INDEX_GAP: u64 = 1_000;

/// The state of a cluster of external nodes that belongs to no single server.
#[derive(Clone, Debug)]
pub(crate) struct ExternalCluster {
    pub(super) implementation: External,
    pub(super) capabilities: Capabilities,
    recorded_events: Option<u64>,
    /// The number of events so far.
    events: u64,
    /// The command of each client request, by its number minus one. Reads have none.
    pub(super) requests: ChunkedVec<Option<Command>>,
    /// The command that was first applied at each index, from which snapshots are rebuilt.
    pub(super) applied: ChunkedVec<Option<Command>>,
    /// The tapes of the nodes that have crashed.
    finished_tapes: ChunkedVec<Tape>,
    error: Option<NodeError>,
}

/// The inputs and outputs of one node that are in progress. A crash discards them.
#[derive(Clone, Debug, Default)]
pub(super) struct NodeIo {
    /// The node's tape, unless the node is down.
    tape: Option<Tape>,
    pub(super) wake_at: Option<Time>,
    /// The step that is blocked on a sync, and the position of its next output.
    pub(super) held: Option<(Arc<StepResult>, usize)>,
    inbox: VecDeque<(Input<Opaque>, MessageInfo)>,
    pub(super) unsynced: Unsynced,
    /// Whether there is a report that the checker has not seen.
    is_unchecked: bool,
    /// The first log index whose change the checker has not seen.
    unchecked_from: Option<Index>,
    pub(super) proposals: BTreeMap<u64, PendingRequest>,
    pub(super) reads: BTreeMap<u64, PendingRequest>,
    /// The last index that the node itself has applied or restored. The state machine is ahead of
    /// it if the node has skipped entries since.
    pub(super) applied_by_node: Index,
    /// The applied index at the latest [`Input::Compact`].
    pub(super) compacted_at: Index,
}

impl ExternalCluster {
    fn new(implementation: External) -> ExternalCluster {
        let mut capabilities = implementation.capabilities();
        capabilities.reports_log &= capabilities.reports_status;
        ExternalCluster {
            capabilities,
            recorded_events: implementation.recorded_events(),
            implementation,
            requests: ChunkedVec::default(),
            applied: ChunkedVec::default(),
            finished_tapes: ChunkedVec::default(),
            events: 0,
            error: None,
        }
    }

    /// Returns the command that was proposed with `number`.
    pub(super) fn command(&self, number: u64) -> Result<&Command, NodeError> {
        let offset = number
            .checked_sub(1)
            .and_then(|it| usize::try_from(it).ok());
        let command = offset.and_then(|offset| self.requests.get(offset)?.as_ref());
        command.ok_or_else(|| {
            adapter_error(format!(
                "reported command {number}, which no client proposed"
            ))
        })
    }

    /// Rejects an index that is far beyond all applied entries and the node's `last` entry.
    pub(super) fn check_index(&self, index: u64, last: Index, what: &str) -> Result<(), NodeError> {
        // Each new entry takes an event, so a node cannot get far by skipping entries repeatedly.
        let known = last.0.max(self.applied.len() as u64);
        let known = known.min(self.events + MAX_INDEX_GAP);
        if index <= known + MAX_INDEX_GAP {
            return Ok(());
        }
        Err(adapter_error(format!(
            "reported {what} index {index}, but no log is known to reach beyond index {known}"
        )))
    }
}

/// Queries.
impl World {
    /// Returns the capabilities of the external implementation, or `None` if the cluster runs the
    /// core.
    pub fn capabilities(&self) -> Option<Capabilities> {
        self.external.as_ref().map(|cluster| cluster.capabilities)
    }

    /// Returns whether the servers support `action`. The core supports all actions.
    pub fn supports(&self, action: &Action) -> bool {
        let cluster = self.external.as_ref();
        cluster.is_none_or(|it| it.implementation.supports(action))
    }

    /// Returns whether the nodes are [ready](super::Implementation::is_ready) for the next event.
    #[inline]
    pub(crate) fn is_ready(&self) -> bool {
        let cluster = self.external.as_ref();
        cluster.is_none_or(|it| it.implementation.is_ready(self.digest()))
    }

    /// Returns whether the nodes run an external implementation and do not play a recording.
    pub fn is_live_external(&self) -> bool {
        self.external.is_some() && !self.is_recording()
    }

    /// Returns whether the nodes play a recording. Such a world cannot be changed, and a copy of it
    /// cannot run beyond the recording's end.
    pub fn is_recording(&self) -> bool {
        let cluster = self.external.as_ref();
        cluster.is_some_and(|it| it.recorded_events.is_some())
    }

    /// Returns the error of an external node that ended the run, if any.
    pub fn node_error(&self) -> Option<&NodeError> {
        self.external.as_ref()?.error.as_ref()
    }

    /// Returns the tape of each external node that has run so far, one per server and incarnation.
    pub fn tapes(&self) -> impl Iterator<Item = &Tape> {
        let finished = self.external.iter().flat_map(|it| it.finished_tapes.iter());
        let nodes = self.hosts.iter().filter_map(|host| host.node.external());
        finished.chain(nodes.filter_map(|node| node.io.tape.as_ref()))
    }

    pub(super) fn cluster(&self) -> &ExternalCluster {
        self.external.as_ref().expect("the nodes are external")
    }

    pub(super) fn cluster_mut(&mut self) -> &mut ExternalCluster {
        self.external.as_mut().expect("the nodes are external")
    }

    pub(super) fn external_node(&mut self, host_index: usize) -> &mut ExternalNode {
        self.hosts[host_index].node.external_mut()
    }
}

/// Starting and stopping.
impl World {
    /// Replaces the nodes of a new world with those of `implementation`, and starts them.
    pub(super) fn start_external_cluster(&mut self, implementation: &External) {
        let cluster = ExternalCluster::new(implementation.clone());
        self.checker.set_external(cluster.capabilities);
        self.external = Some(Box::new(cluster));
        self.event.is_external = true;
        for host_index in 0..self.hosts.len() {
            self.reset_external(host_index);
        }
        if self.abort_reason.is_some() {
            self.checker.end_event(self.abort_reason.as_ref());
        }
        self.end_external_event();
    }

    /// Replaces a host's node with an external one that has not started yet. Starts it if the host
    /// is up.
    pub(super) fn reset_external(&mut self, host_index: usize) {
        let capabilities = self.cluster().capabilities;
        let host = &mut self.hosts[host_index];
        let old = host.node.external();
        let tape = old.and_then(|node| node.io.tape.clone());
        let initial = initial_configuration(&self.settings, host.id);
        // The disk does not reveal the membership, so a crashed node keeps showing its last one.
        let shown = old.filter(|_| !host.up && host.disk.records().next().is_some());
        let configuration = shown.map_or(initial, |node| Configuration::clone(&node.configuration));
        let config = self.settings.server_config(host.id);
        let node = ExternalNode::stopped(config, capabilities, configuration, &host.disk);
        host.node = SimNode::from(node);
        host.store = Store::default();
        self.checker.on_external_stop(host.id);
        if let Some(tape) = tape {
            tape.stop();
            self.cluster_mut().finished_tapes.push(tape);
        }
        if self.hosts[host_index].up {
            self.run_node(host_index, |world| world.start_external(host_index));
        }
    }

    fn start_external(&mut self, host_index: usize) -> Result<(), NodeError> {
        let setup = self.setup(host_index);
        let (id, now_us, servers) = (ServerId(setup.id), setup.now_us, self.hosts.len() as u64);
        let is_initial_voter = setup.voters.contains(&setup.id);
        let disk: Vec<Opaque> = self.hosts[host_index].disk.records().cloned().collect();
        let is_bootstrap = disk.is_empty();
        let cluster = self.external.as_ref().expect("the nodes are external");
        let node = self.hosts[host_index].node.external_mut();
        let tape = Tape::new(cluster.implementation.clone(), setup, disk);
        let result = node.io.tape.insert(tape).step(now_us, None)?;

        (node.log, node.snapshot) = (ReportedLog::default(), None);
        let status = result.status.clone().unwrap_or_default();
        node.update(Some(&status), result.log.as_ref(), cluster, servers)?;
        if is_bootstrap && !is_initial_voter && node.configuration.is_voter(id) {
            return Err(adapter_error(
                "counts itself as a voter at its first start, although it is not in `Setup::voters`",
            ));
        }
        node.io.is_unchecked = true;
        self.checker.on_external_start(node, is_bootstrap);
        self.adopt_recovered_state(host_index);
        self.perform_outputs(host_index, &result, 0)
    }

    fn setup(&self, host_index: usize) -> Setup {
        let host = &self.hosts[host_index];
        let (config, members) = (host.node.config(), initial_members(&self.settings));
        let seed = |id, life| self.rng.bits(Purpose::ServerSeed, [id, life, 0, 0]);
        Setup {
            id: host.id.0,
            voters: members.voters().iter().map(|id| id.0).collect(),
            learners: members.learners().iter().map(|id| id.0).collect(),
            incarnation: host.incarnation,
            now_us: host.clock.local_time(self.now).0,
            seed: seed(host.id.0, host.incarnation.into()),
            cluster_seed: seed(0, 0),
            election_timeout_min_us: config.election_timeout_min_us,
            election_timeout_max_us: config.election_timeout_max_us,
            heartbeat_us: config.heartbeat_interval_us,
            pre_vote: config.pre_vote,
            check_quorum: config.check_quorum,
            max_entries_per_message: config.max_entries_per_message,
            lease_drift_ppm: self.settings.options.lease_drift_ppm,
        }
    }

    /// Counts an event, and ends the run if it is a recording and has no more.
    pub(crate) fn end_external_event(&mut self) {
        self.cluster_mut().events = self.events;
        let recorded = self.cluster().recorded_events;
        if recorded.is_some_and(|events| self.events >= events) {
            self.abort_reason.get_or_insert(AbortReason::EndOfRecording);
        }
    }
}

/// Inputs.
impl World {
    /// Passes `input` to a node, or queues it if the node is blocked.
    pub(super) fn drive_external(&mut self, host_index: usize, input: Input<Opaque>) {
        self.queue_input(host_index, input);
        self.drain_external(host_index);
    }

    /// Handles a node's queued inputs, unless it is blocked.
    pub(super) fn drain_external(&mut self, host_index: usize) {
        self.run_node(host_index, |_| Ok(()));
    }

    pub(super) fn queue_input(&mut self, host_index: usize, input: Input<Opaque>) {
        let inbox = &mut self.external_node(host_index).io.inbox;
        inbox.push_back((input, MessageInfo::Other));
    }

    /// Returns whether a node's inbox has no room for another message.
    pub(super) fn is_inbox_full(&mut self, host_index: usize) -> bool {
        self.external_node(host_index).io.inbox.len() >= INBOX_CAPACITY
    }

    pub(super) fn deliver_external(
        &mut self,
        from: ServerId,
        to: ServerId,
        sent: &ExternalMessage,
    ) {
        let host_index = World::host_index(to);
        if !self.is_inbox_full(host_index) {
            let (from, message) = (from.0, sent.payload.clone());
            let inbox = &mut self.external_node(host_index).io.inbox;
            inbox.push_back((Input::Message { from, message }, sent.info));
            self.drain_external(host_index);
        }
    }

    pub(super) fn fire_external_timer(&mut self, host_index: usize) {
        self.external_node(host_index).io.wake_at = None;
        self.drive_external(host_index, Input::Timer);
    }

    /// Continues the step that was blocked on a sync.
    pub(super) fn resume_after_sync(&mut self, host_index: usize) {
        self.run_node(host_index, |world| {
            match world.external_node(host_index).io.held.take() {
                Some((result, next)) => world.perform_outputs(host_index, &result, next),
                None => Ok(()),
            }
        });
    }

    /// Calls `first`, then handles queued inputs until the node blocks. An error ends the run.
    fn run_node(
        &mut self,
        host_index: usize,
        first: impl FnOnce(&mut World) -> Result<(), NodeError>,
    ) {
        if self.cluster().error.is_some() {
            return;
        }
        let result = first(self).and_then(|()| self.drain_inbox(host_index));
        if let Err(mut error) = result {
            let server = self.hosts[host_index].id;
            error.message = format!("server {server}: {}", error.message);
            self.abort_reason = Some(match error.kind {
                NodeErrorKind::Panic => AbortReason::Panicked { server },
                NodeErrorKind::NotRecorded => AbortReason::EndOfRecording,
                _ => AbortReason::AdapterFailed { server },
            });
            self.cluster_mut().error = Some(error);
        }
    }

    fn drain_inbox(&mut self, host_index: usize) -> Result<(), NodeError> {
        loop {
            let io = &mut self.external_node(host_index).io;
            let next = io.held.is_none().then(|| io.inbox.pop_front());
            let Some((input, info)) = next.flatten() else {
                return Ok(());
            };
            self.step_external(host_index, input, info)?;
        }
    }

    fn step_external(
        &mut self,
        host_index: usize,
        input: Input<Opaque>,
        info: MessageInfo,
    ) -> Result<(), NodeError> {
        let trigger = Trigger::of(&input, info);
        let host = &mut self.hosts[host_index];
        let (id, now) = (host.id, host.clock.local_time(self.now));
        let node = host.node.external_mut();
        if let Some(from) = trigger.sender() {
            self.checker.on_external_delivery(from, id, info);
        }
        let before = Before::of(node);
        let tape = node
            .io
            .tape
            .as_mut()
            .expect("only running nodes get inputs");
        let result = tape.step(now.0, Some(input))?;
        let delta = self.take_report(host_index, &result)?;
        self.learn_from_message(host_index, trigger);

        let node = self.hosts[host_index].node.external_mut();
        let notes = &mut self.event.notes;
        before.derive_notes(node, trigger, delta, |note| notes.push((id, note)));
        if before.role() != node.role {
            self.coverage.record_role_change(before.role(), node.role);
        }
        if self.is_durable_without_sync(host_index, trigger, &result) {
            self.assume_durable(host_index);
        }
        self.perform_outputs(host_index, &result, 0)
    }

    fn take_report(
        &mut self,
        host_index: usize,
        result: &StepResult,
    ) -> Result<LogDelta, NodeError> {
        if result.status.is_none() && result.log.is_none() {
            return Ok(LogDelta::default());
        }
        let servers = self.hosts.len() as u64;
        let cluster = self.external.as_ref().expect("the nodes are external");
        let node = self.hosts[host_index].node.external_mut();
        let delta = node.update(
            result.status.as_ref(),
            result.log.as_ref(),
            cluster,
            servers,
        )?;
        let dropped_log = delta.snapshot_kept_log == Some(false);
        let first = dropped_log.then(|| node.log.base().index).or(delta.first);
        let earliest = |known: Option<Index>| known.into_iter().chain(first).min();
        node.io.unchecked_from = earliest(node.io.unchecked_from);
        node.io.unsynced.first = earliest(node.io.unsynced.first);
        node.io.is_unchecked = true;
        Ok(delta)
    }

    /// Infers the leader and the candidate's votes, which many libraries do not report.
    fn learn_from_message(&mut self, host_index: usize, trigger: Trigger) {
        let Trigger::Message(from, info) = trigger else {
            return;
        };
        let sender = &self.hosts[World::host_index(from)];
        let led_term = info.leader_term();
        let led_term = led_term.or_else(|| sender.is_leader().then(|| sender.node.term().0));
        let node = self.external_node(host_index);
        match (node.role, info) {
            (Role::Follower, _) if led_term == Some(node.term.0) => {
                node.leader.get_or_insert(from);
            }
            (Role::Candidate, MessageInfo::RequestVoteReply { term, granted })
                if term == node.term.0 && node.votes.iter().all(|(voter, _)| *voter != from) =>
            {
                node.votes.push((from, granted));
            }
            _ => {}
        }
    }
}

/// Outputs.
impl World {
    /// Performs the outputs of a step from position `first` on, until one blocks.
    fn perform_outputs(
        &mut self,
        host_index: usize,
        result: &Arc<StepResult>,
        first: usize,
    ) -> Result<(), NodeError> {
        if result.outputs.len() > MAX_OUTPUTS {
            let count = result.outputs.len();
            return Err(adapter_error(format!(
                "requested {count} outputs in one step"
            )));
        }
        for (position, output) in result.outputs.iter().enumerate().skip(first) {
            self.perform_output(host_index, output)?;
            if *output == Output::Sync {
                self.external_node(host_index).io.held = Some((Arc::clone(result), position + 1));
                return Ok(());
            }
        }
        self.finish_step(host_index);
        Ok(())
    }

    fn perform_output(&mut self, host_index: usize, output: &Output) -> Result<(), NodeError> {
        match output {
            Output::Send { to, message, info } => {
                self.send_external(host_index, *to, message, *info)?;
            }
            Output::Write(record) => {
                let unsynced = &mut self.external_node(host_index).io.unsynced;
                unsynced.records.push(record.clone());
            }
            Output::Sync => self.begin_sync(host_index, None),
            Output::Flush(token) => self.begin_sync(host_index, Some(*token)),
            Output::Save(record) => self.save_now(host_index, record.clone())?,
            Output::WakeAt(time_us) => {
                self.external_node(host_index).io.wake_at = Some(Time(MAX_NUMBER.min(*time_us)));
            }
            Output::Apply { index, command } => {
                self.apply_external(host_index, *index, *command)?;
            }
            Output::Restore(index) => self.restore_external(host_index, *index)?,
            Output::ReadAt { read, index } => self.confirm_read(host_index, *read, Index(*index)),
            Output::Reject(request) => self.reject_request(host_index, *request),
        }
        Ok(())
    }

    fn send_external(
        &mut self,
        host_index: usize,
        to: u64,
        payload: &Opaque,
        info: MessageInfo,
    ) -> Result<(), NodeError> {
        let (from, to) = (
            self.hosts[host_index].id,
            server_id(to, self.hosts.len() as u64)?,
        );
        if from == to {
            return Err(adapter_error("sent a message to itself"));
        }
        self.show_checker(host_index);
        self.checker.on_external_send(from, to, info);
        let packet = Packet::External(Arc::new(ExternalMessage {
            sender_term: self.external_node(host_index).term,
            info,
            payload: payload.clone(),
        }));
        self.send_packet(Address::Server(from), Address::Server(to), packet);
        Ok(())
    }

    /// Passes the node's latest report to the checker, unless it has seen it.
    ///
    /// This happens as late as possible. A single voter can become leader and append entries before
    /// its term is durable. If it then crashes before anything has left it, it may rightly reuse
    /// that term.
    pub(super) fn show_checker(&mut self, host_index: usize) {
        let node = self.hosts[host_index].node.external_mut();
        if std::mem::take(&mut node.io.is_unchecked) {
            let first = node.io.unchecked_from.take();
            self.checker.on_external_report(node, first);
        }
    }

    /// Returns whether a node leads a term that is not yet durable on its disk.
    pub(super) fn is_tentative_leader(&self, host_index: usize) -> bool {
        let host = &self.hosts[host_index];
        host.is_leader() && host.node.term() > host.disk.hard_state().term
    }

    fn finish_step(&mut self, host_index: usize) {
        if !self.is_tentative_leader(host_index) {
            self.show_checker(host_index);
        }
        if !self.external_node(host_index).io.is_unchecked {
            self.apply_skipped_entries(host_index);
            let node = self.hosts[host_index].node.external_mut();
            self.checker.on_external_step_finished(node);
        }
        self.request_snapshot_if_due(host_index);
    }
}
