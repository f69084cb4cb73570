//! Passes inputs to an external node and performs its outputs.
//!
//! A step has three parts. The driver takes over the node's report, performs the outputs in order,
//! and then lets the observer finish with the step. A sync interrupts the second part: the
//! remaining outputs are held and new inputs are queued until the disk is done, as if the node's
//! only thread were blocked.

mod intermediate;
mod notes;
mod requests;
mod storage;

use std::sync::Arc;

use raftworks_core::{Configuration, Index, Role, ServerId, Time};

use crate::driver::Driver;
use crate::driver::external::notes::{Before, Trigger};
use crate::event::AbortReason;
use crate::external::{
    Input, NodeError, NodeErrorKind, Output, Setup, Stall, StalledThread, StepResult, Tape,
};
use crate::host::external_node::{LogDelta, MAX_NUMBER, SnapshotChange, adapter_error, server_id};
use crate::host::{
    ExternalCluster, ExternalNode, HeldStep, QueuedInput, ReportedLog, SimNode, host_index,
};
use crate::kv::Store;
use crate::message::{Address, ExternalMessage, MessageInfo, Opaque, Packet};
use crate::rng::Purpose;

/// The number of messages that wait for a blocked node before more are dropped, as a full socket
/// buffer would.
const INBOX_CAPACITY: usize = 128;

/// The number of outputs in one step beyond which the adapter is considered faulty.
const MAX_OUTPUTS: usize = 100_000;

impl Driver<'_> {
    pub(super) fn cluster(&self) -> &ExternalCluster {
        self.external.as_ref().expect("the nodes are external")
    }

    pub(super) fn cluster_mut(&mut self) -> &mut ExternalCluster {
        self.external.as_mut().expect("the nodes are external")
    }

    pub(super) fn external_node(&mut self) -> &mut ExternalNode {
        self.hosts[self.index].node.external_mut()
    }
}

/// Starting and stopping.
impl Driver<'_> {
    /// Replaces a host's node with an external one that has not started yet. Starts it if the host
    /// is up.
    pub(super) fn reset_external(&mut self) {
        let capabilities = self.cluster().capabilities;
        let host = &mut self.hosts[self.index];
        let old = host.node.external();
        let old_tape = old.and_then(|node| node.io.tape.clone());
        let held_outputs = old.map_or(0, |node| node.io.held_outputs());

        // The disk does not reveal the membership, so a crashed node keeps showing its last one.
        let configuration = match old {
            Some(node) if !host.up && host.disk.records().next().is_some() => {
                Configuration::clone(&node.configuration)
            }
            _ => self.cx.settings.initial_configuration(host.id),
        };
        let config = self.cx.settings.server_config(host.id);
        let node = ExternalNode::stopped(config, capabilities, &configuration, &host.disk);
        host.node = SimNode::from(node);
        host.store = Store::default();

        self.observer.on_external_stop(host.id);
        if let Some(tape) = old_tape {
            tape.stop();
            self.cluster_mut().finished_tapes.push((tape, held_outputs));
        }

        if self.hosts[self.index].up {
            self.run_node(Self::start_external);
        }
    }

    /// Starts the node from the records on its disk, and handles that as its first step.
    fn start_external(&mut self) -> Result<(), NodeError> {
        let setup = self.setup();
        let id = ServerId(setup.id);
        let now_us = setup.now_us;
        let servers = self.hosts.len() as u64;
        let is_initial_voter = setup.voters.contains(&setup.id);
        let disk: Vec<Opaque> = self.hosts[self.index].disk.records().cloned().collect();
        let is_bootstrap = disk.is_empty();

        let cluster = self.external.as_ref().expect("the nodes are external");
        let node = self.hosts[self.index].node.external_mut();
        let tape = Tape::new(cluster.implementation.clone(), setup, disk);
        let result = node.io.tape.insert(tape).step(now_us, None)?;

        // The log so far was only assumed from the disk. The node now reports what it recovered.
        node.log = ReportedLog::default();
        node.snapshot = None;
        let before_election = intermediate::before_election(&result);
        let recovered = before_election.as_ref().unwrap_or(&result);
        // A node that reports no status is shown as a follower in term 0.
        let status = recovered.status.clone().unwrap_or_default();
        node.update(Some(&status), recovered.log.as_ref(), cluster, servers)?;
        if is_bootstrap && !is_initial_voter && node.configuration.is_voter(id) {
            return Err(adapter_error(
                "counts itself as a voter at its first start, although it is not an initial voter",
            ));
        }

        // Mark the recovered state as a report that the observer has yet to see.
        node.io.unchecked.get_or_insert_default();
        self.observer.on_external_start(node, is_bootstrap);
        self.adopt_recovered_state();

        if before_election.is_some() {
            self.take_report(&result)?;
        }
        self.perform_outputs(&result, 0)
    }

    fn setup(&self) -> Setup {
        let host = &self.hosts[self.index];
        let config = host.node.config();
        let members = self.cx.settings.initial_members();
        let seed = |id, incarnation| {
            self.cx
                .rng
                .bits(Purpose::ServerSeed, [id, incarnation, 0, 0])
        };

        Setup {
            id: host.id.0,
            voters: members.voters().iter().map(|id| id.0).collect(),
            learners: members.learners().iter().map(|id| id.0).collect(),
            incarnation: host.incarnation,
            now_us: host.clock.local_time(self.cx.now).0,
            seed: seed(host.id.0, host.incarnation.into()),
            // No server has ID 0, so this key is not that of any server's seed.
            cluster_seed: seed(0, 0),
            election_timeout_min_us: config.election_timeout_min_us,
            election_timeout_max_us: config.election_timeout_max_us,
            heartbeat_us: config.heartbeat_interval_us,
            pre_vote: config.pre_vote,
            check_quorum: config.check_quorum,
            max_entries_per_message: config.max_entries_per_message,
            lease_drift_ppm: self.cx.settings.options.lease_drift_ppm,
        }
    }
}

/// Inputs.
impl Driver<'_> {
    /// Passes `input` to a node, or queues it if the node is blocked.
    pub(super) fn drive_external(&mut self, input: Input<Opaque>) {
        self.queue_input(input);
        self.drain_external();
    }

    /// Handles a node's queued inputs, unless it is blocked.
    pub(super) fn drain_external(&mut self) {
        self.run_node(|_| Ok(()));
    }

    pub(super) fn queue_input(&mut self, input: Input<Opaque>) {
        let inbox = &mut self.external_node().io.inbox;
        inbox.push_back(QueuedInput {
            input,
            info: MessageInfo::Other,
            sequence: 0,
            follows_disorder: false,
        });
    }

    pub(super) fn is_inbox_full(&mut self) -> bool {
        self.external_node().io.inbox.len() >= INBOX_CAPACITY
    }

    pub(crate) fn deliver_external(&mut self, from: ServerId, sent: &ExternalMessage) {
        // A connection makes the sender wait instead of dropping a message.
        if self.is_inbox_full() && !sent.is_ordered {
            return;
        }

        // Sequence numbers rise in the order of sending, so one that is not the highest on its link
        // belongs to a duplicated or overtaken message.
        let link = (from, self.hosts[self.index].id);
        let cluster = self.cluster_mut();
        let highest = cluster.delivered.entry(link).or_default();
        let follows_disorder = sent.follows_disorder || sent.sequence <= *highest;
        *highest = sent.sequence.max(*highest);

        let input = Input::Message {
            from: from.0,
            message: sent.payload.clone(),
        };
        self.external_node().io.inbox.push_back(QueuedInput {
            input,
            info: sent.info,
            sequence: sent.sequence,
            follows_disorder,
        });
        self.drain_external();
    }

    /// Asks an external node to pause its threads. A duration of 0 withdraws the previous request.
    /// Returns whether the node was asked.
    pub(crate) fn stall(&mut self, stall: Stall) -> bool {
        let host = &self.hosts[self.index];
        let may_stall = host.node.external().is_some_and(|node| node.io.may_stall);
        if !host.up || (stall.duration_us == 0 && !may_stall) {
            return false;
        }

        self.external_node().io.may_stall = stall.duration_us > 0;
        self.queue_input(Input::Stall(stall));
        if self.hosts[self.index].is_running() {
            self.drain_external();
        }
        true
    }

    pub(super) fn fire_external_timer(&mut self) {
        self.external_node().io.wake_at = None;
        self.drive_external(Input::Timer);
    }

    /// Continues the step that was blocked on a sync.
    pub(super) fn resume_after_sync(&mut self) {
        let event = self.cx.events;
        let io = &mut self.external_node().io;
        // The input that blocked is the last one. Carry it over to the inputs of this event.
        io.inputs.drain(..io.inputs.len().saturating_sub(1));
        io.inputs_event = event;

        self.run_node(|driver| match driver.external_node().io.held.take() {
            Some(held) => driver.perform_outputs(&held.result, held.next_output),
            None => Ok(()),
        });
    }

    /// Calls `first`, then handles queued inputs until the node blocks. An error ends the run.
    fn run_node(&mut self, first: impl FnOnce(&mut Self) -> Result<(), NodeError>) {
        if self.cluster().error.is_some() {
            return;
        }

        let result = first(self).and_then(|()| self.drain_inbox());
        if let Err(mut error) = result {
            let server = self.hosts[self.index].id;
            error.server = Some(server);
            self.cx.abort_reason = Some(match error.kind {
                NodeErrorKind::Panic => AbortReason::Panicked { server },
                NodeErrorKind::NotRecorded => AbortReason::EndOfRecording,
                NodeErrorKind::Adapter | NodeErrorKind::Nondeterminism | NodeErrorKind::Process => {
                    AbortReason::AdapterFailed { server }
                }
            });
            self.cluster_mut().error = Some(error);
        }
    }

    fn drain_inbox(&mut self) -> Result<(), NodeError> {
        // Any step can block the node on a sync.
        while self.external_node().io.held.is_none()
            && let Some(queued) = self.external_node().io.inbox.pop_front()
        {
            self.external_node().io.follows_disorder = queued.follows_disorder;
            self.step_external(queued)?;
        }
        Ok(())
    }

    fn step_external(&mut self, queued: QueuedInput) -> Result<(), NodeError> {
        let id = self.id();
        let trigger = Trigger::of(&queued.input, queued.info);
        if let Some(from) = trigger.sender() {
            self.observer
                .on_external_delivery(from, id, queued.info, queued.sequence);
        }

        let before = Before::of(self.external_node());
        let result = self.pass_input(queued.input, queued.info)?;

        let before_compaction = intermediate::before_compaction(self.external_node(), &result);
        self.remember_compacted_no_ops(&result);
        let delta = self.take_report(before_compaction.as_ref().unwrap_or(&result))?;
        if before_compaction.is_some() {
            // The snapshot also covers entries that the intermediate report has just added.
            self.remember_compacted_no_ops(&result);
        }
        self.learn_from_message(trigger);

        let node = self.hosts[self.index].node.external_mut();
        let notes = &mut self.cx.event.notes;
        before.derive_notes(node, trigger, delta, |note| notes.push((id, note)));
        if before.role() != node.role {
            self.observer.on_role_changed(before.role(), node.role);
        }

        if self.is_durable_without_sync(trigger, &result) {
            self.assume_durable();
        } else if matches!(trigger, Trigger::Flushed) && delta.snapshot != SnapshotChange::Unchanged
        {
            self.assume_snapshot_durable();
        }

        self.perform_outputs(&result, 0)
    }

    /// Passes `input` to the node at the time of the host's clock, and lists it among the inputs of
    /// the current event.
    fn pass_input(
        &mut self,
        input: Input<Opaque>,
        info: MessageInfo,
    ) -> Result<Arc<StepResult>, NodeError> {
        let host = &mut self.hosts[self.index];
        let now = host.clock.local_time(self.cx.now);
        let io = &mut host.node.external_mut().io;
        debug_assert!(io.held.is_none(), "a blocked node gets no inputs");

        if io.inputs_event != self.cx.events {
            io.inputs_event = self.cx.events;
            io.inputs.clear();
        }
        io.inputs.push(input.map_message(|_| info));

        let tape = io.tape.as_mut().expect("only running nodes get inputs");
        tape.step(now.0, Some(input))
    }

    /// Takes over the state that a step reports, and marks its changes as neither checked nor
    /// synced.
    fn take_report(&mut self, result: &StepResult) -> Result<LogDelta, NodeError> {
        if result.status.is_none() && result.log.is_none() {
            return Ok(LogDelta::default());
        }

        let servers = self.hosts.len() as u64;
        let cluster = self.external.as_ref().expect("the nodes are external");
        let node = self.hosts[self.index].node.external_mut();
        let delta = node.update(
            result.status.as_ref(),
            result.log.as_ref(),
            cluster,
            servers,
        )?;

        // A snapshot that replaces the log changes everything from its own index on.
        let first = match delta.snapshot {
            SnapshotChange::DroppedLog => Some(node.log.base().index),
            SnapshotChange::Unchanged | SnapshotChange::KeptLog => delta.first,
        };
        let earliest = |known: Option<Index>| known.into_iter().chain(first).min();
        let unchecked = node.io.unchecked.get_or_insert_default();
        unchecked.first = earliest(unchecked.first);
        node.io.unsynced.first = earliest(node.io.unsynced.first);
        Ok(delta)
    }

    /// Infers the leader and the candidate's votes, which many libraries do not report.
    fn learn_from_message(&mut self, trigger: Trigger) {
        let Trigger::Message(from, info) = trigger else {
            return;
        };

        let sender = &self.hosts[host_index(from)];
        let mut led_term = info.leader_term();
        if self.cluster().capabilities.snapshots_from_followers
            && matches!(info, MessageInfo::InstallSnapshot { .. })
        {
            led_term = None;
        }
        // If the message does not reveal a leader's term, use the sender's current state.
        if led_term.is_none() && sender.is_leader() {
            led_term = Some(sender.node.term().0);
        }

        let node = self.external_node();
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
impl Driver<'_> {
    /// Performs the outputs of a step from position `first` on, until one blocks.
    fn perform_outputs(&mut self, result: &Arc<StepResult>, first: usize) -> Result<(), NodeError> {
        if result.outputs.len() > MAX_OUTPUTS {
            let count = result.outputs.len();
            return Err(adapter_error(format!(
                "requested {count} outputs in one step"
            )));
        }

        for (position, output) in result.outputs.iter().enumerate().skip(first) {
            self.perform_output(output)?;
            if *output == Output::Sync {
                self.external_node().io.held = Some(HeldStep {
                    result: Arc::clone(result),
                    next_output: position + 1,
                });
                return Ok(());
            }
        }

        self.finish_step();

        // If the snapshots differ, the driver has only taken the report from
        // `intermediate::before_compaction`. The outputs are done, so the real one can follow.
        if let Some(status) = &result.status
            && status.snapshot_index != self.external_node().status.snapshot_index
        {
            self.take_report(result)?;
            self.finish_step();
        }

        self.request_snapshot_if_due();
        Ok(())
    }

    fn perform_output(&mut self, output: &Output) -> Result<(), NodeError> {
        match output {
            Output::Send { to, message, info } => {
                self.send_external(*to, message, *info)?;
            }
            Output::Write(record) => {
                let unsynced = &mut self.external_node().io.unsynced;
                unsynced.records.push(record.clone());
            }
            Output::Sync => self.begin_sync(None),
            Output::Flush(token) => self.begin_sync(Some(*token)),
            Output::Save(record) => self.save_now(record.clone())?,
            Output::WakeAt(time_us) => {
                self.external_node().io.wake_at = Some(Time(MAX_NUMBER.min(*time_us)));
            }
            Output::Apply { index, command } => {
                self.apply_external(*index, *command)?;
            }
            Output::Restore(index) => self.restore_external(*index)?,
            Output::ReadAt { read, index } => self.confirm_read(*read, Index(*index)),
            Output::Acknowledge(command) => self.acknowledge(*command)?,
            Output::Reject(request) => self.reject_request(*request),
            Output::Stalled { duration_us, place } => {
                let stall = StalledThread {
                    time: self.cx.now,
                    server: self.hosts[self.index].id,
                    duration_us: *duration_us,
                    place: place.clone(),
                };
                self.cluster_mut().stalls.push(stall);
            }
        }
        Ok(())
    }

    fn send_external(
        &mut self,
        to: u64,
        payload: &Opaque,
        info: MessageInfo,
    ) -> Result<(), NodeError> {
        let from = self.hosts[self.index].id;
        let to = server_id(to, self.hosts.len() as u64)?;
        if from == to {
            return Err(adapter_error("sent a message to itself"));
        }

        self.show_observer();
        self.observer.on_external_send(from, to, info);

        self.cluster_mut().sent += 1;
        let packet = Packet::External(Arc::new(ExternalMessage {
            sequence: self.cluster().sent,
            is_ordered: self.cluster().capabilities.ordered_connections,
            follows_disorder: self.external_node().io.follows_disorder,
            sender_term: self.external_node().term,
            info,
            payload: payload.clone(),
        }));
        self.send(Address::Server(to), packet);
        Ok(())
    }

    /// Passes the node's latest report to the observer, unless it has seen it.
    ///
    /// Call this before an effect of the node becomes visible, such as a message, an applied entry
    /// or a durable write, but no earlier than necessary. A single voter can become leader and
    /// append entries before its term is durable. If it crashes without any visible effect, it may
    /// rightly reuse that term.
    pub(super) fn show_observer(&mut self) {
        let node = self.hosts[self.index].node.external_mut();
        if let Some(report) = node.io.unchecked.take() {
            self.observer.on_external_report(node, report.first);
        }
    }

    /// Returns whether a node leads a term that is not yet durable on its disk.
    pub(super) fn is_tentative_leader(&self) -> bool {
        let host = &self.hosts[self.index];
        host.is_leader() && host.node.term() > host.disk.hard_state().term
    }

    /// Lets the observer finish with the step, unless the report must still be withheld from it
    /// (see [`Driver::show_observer`]).
    fn finish_step(&mut self) {
        if !self.is_tentative_leader() {
            self.show_observer();
        }
        if self.external_node().io.unchecked.is_none() {
            self.apply_skipped_entries();
            let node = self.hosts[self.index].node.external_mut();
            self.observer.on_external_step_finished(node);
        }
    }
}
