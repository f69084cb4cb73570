//! Passes inputs to an external node and performs its outputs.
//!
//! A step has three parts. The driver takes over the node's report, performs the outputs in order,
//! and then lets the observer finish with the step. A sync interrupts the second part: the
//! remaining outputs are held and new inputs are queued until the disk is done, as if the node's
//! only thread were blocked.
//!
//! - `startup`: stops and starts the node.
//! - `requests` and `operator`: the requests of clients and of the operator.
//! - `state_machine` and `storage`: applied entries and snapshots, and the disk.
//! - `intermediate` and `notes`: states and decisions that the node does not report.

mod intermediate;
mod notes;
mod operator;
mod requests;
mod startup;
mod state_machine;
mod storage;

use std::sync::Arc;

use raftworks_core::{Index, Role, ServerId, Time};

use crate::driver::Driver;
use crate::driver::external::notes::{Before, Trigger};
use crate::event::AbortReason;
use crate::external::{Input, NodeError, NodeErrorKind, Output, Stall, StalledThread, StepResult};
use crate::host::external_node::{LogDelta, MAX_NUMBER, SnapshotChange, adapter_error, server_id};
use crate::host::{ExternalCluster, ExternalNode, HeldStep, QueuedInput, host_index};
use crate::message::{Address, ExternalMessage, MessageInfo, Opaque, Packet};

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
        if let Err(error) = result {
            self.abort_run(error);
        }
    }

    fn abort_run(&mut self, mut error: NodeError) {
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

        let delta = self.take_step_report(&result)?;
        self.learn_from_message(trigger);

        let node = self.hosts[self.index].node.external_mut();
        let notes = &mut self.cx.event.notes;
        before.derive_notes(node, trigger, delta, |note| notes.push((id, note)));
        if before.role() != node.role {
            self.observer.on_role_changed(before.role(), node.role);
        }

        let has_new_snapshot = delta.snapshot != SnapshotChange::Unchanged;
        if self.is_durable_without_sync(trigger, &result) {
            self.assume_durable();
        } else if has_new_snapshot && matches!(trigger, Trigger::Flushed) {
            self.assume_snapshot_durable();
        }

        self.perform_outputs(&result, 0)
    }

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

    /// Takes over the report of a step. If `intermediate::before_compaction` builds an earlier
    /// report, takes that instead and leaves the real one to [`Driver::perform_outputs`].
    fn take_step_report(&mut self, result: &StepResult) -> Result<LogDelta, NodeError> {
        let before_compaction = intermediate::before_compaction(self.external_node(), result);
        self.remember_compacted_no_ops(result);
        let delta = self.take_report(before_compaction.as_ref().unwrap_or(result))?;
        if before_compaction.is_some() {
            // The snapshot also covers entries that the intermediate report has just added.
            self.remember_compacted_no_ops(result);
        }
        Ok(delta)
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

        let led_term = self.term_led_by(from, info);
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

    fn term_led_by(&self, from: ServerId, info: MessageInfo) -> Option<u64> {
        let sender = &self.hosts[host_index(from)];
        let may_be_from_follower = self.cluster().capabilities.snapshots_from_followers
            && matches!(info, MessageInfo::InstallSnapshot { .. });
        if !may_be_from_follower && let Some(term) = info.leader_term() {
            return Some(term);
        }
        sender.is_leader().then(|| sender.node.term().0)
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
