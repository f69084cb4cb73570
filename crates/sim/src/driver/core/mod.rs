//! Connects a server that runs the core to its simulated disk, network and state machine.
//!
//! After every input, the driver polls the server until it has no more output. It routes writes to
//! the disk, messages to the network and committed entries to the state machine, and reports each
//! change to the observer. With a poll delay, the driver passes in several inputs before it polls,
//! but the observer still sees the server's state after each of them.
//!
//! - `caller`: varies how the driver calls the server, within what the core's API allows.
//! - `requests`: serves client requests.
//! - `state_machine`: applies entries, and takes and restores snapshots.

mod caller;
mod requests;
mod state_machine;

use std::ops::Range;

use raftworks_core::{Index, Message, Output, Role, Snapshot, Term, Write};

use crate::driver::Driver;
use crate::event::EventKind;
use crate::host::{Caller, NodeInput, NodeReply, PendingWrite, start_node};
use crate::kv::{Command, Store};
use crate::message::{Address, Packet};

impl Driver<'_> {
    /// Passes `input` to the node, then handles all of the node's outputs.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(super) fn drive(&mut self, input: NodeInput) -> NodeReply {
        let led_term = self.led_term();
        let old_role = self.hosts[self.index].node.core().role();
        let reply = self.step(input);
        self.process_outputs(led_term, old_role);
        reply
    }

    /// Passes `input` to the node, at the time of the host's clock.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(super) fn step(&mut self, input: NodeInput) -> NodeReply {
        let host = &mut self.hosts[self.index];
        let now = host.clock.local_time(self.cx.now);
        let node = host.node.core_mut();
        self.observer.before_input(host.id, node, &input);
        let reply = node.step(now, input);
        self.observer.after_input(host.id, node, now, &reply);
        reply
    }

    #[inline]
    fn led_term(&self) -> Option<Term> {
        let node = self.hosts[self.index].node.core();
        node.is_leader().then(|| node.term())
    }

    /// Handles the node's pending outputs. Callers that must record a reply before any output is
    /// handled use [`Driver::step`] followed by this function instead of [`Driver::drive`].
    pub(super) fn drain_outputs(&mut self) {
        let role = self.hosts[self.index].node.core().role();
        self.process_outputs(self.led_term(), role);
    }

    /// Handles a node's outputs and reports its new state to the observer.
    ///
    /// `led_term` is the term in which the node was leader before the input, if any. `old_role` is
    /// its role before the input.
    fn process_outputs(&mut self, led_term: Option<Term>, old_role: Role) {
        let id = self.hosts[self.index].id;

        let node = self.hosts[self.index].node.core();
        if node.is_leader() && led_term != Some(node.term()) {
            self.observer.on_elected(id, node.term());
        }

        // These two changes are read from the node's notes, so the notes are drained afterward.
        if let Some(snapshot) = self.hosts[self.index].node.core_mut().installed_snapshot() {
            self.observer.on_snapshot_installed(id, snapshot);
        }
        if let Some(first) = self.hosts[self.index].node.core_mut().first_removed_index() {
            self.report_truncation(first, led_term);
        }

        if self.try_begin_poll() {
            self.poll_node(led_term);
        } else {
            self.observer
                .on_log_current(&self.hosts[self.index], led_term);
        }

        let new_role = self.hosts[self.index].node.core().role();
        if new_role != old_role {
            self.observer.on_role_changed(old_role, new_role);
            if old_role == Role::Leader {
                self.on_step_down();
            }
        }

        self.observer
            .on_step_finished(id, self.hosts, &self.cx.settings);
        let node = self.hosts[self.index].node.core_mut();
        node.drain_notes(&mut self.cx.event.notes);

        if self.cx.settings.options.api_fuzzing {
            self.sample_api();
        }
    }

    /// Shows the observer the entries that have replaced those from `first` onward. The write may
    /// come later, and with a rule disabled, the log may still end in the same entry as before.
    #[cold]
    fn report_truncation(&mut self, first: Index, led_term: Option<Term>) {
        let host = &self.hosts[self.index];
        let node = host.node.core();
        let log = node.log();
        let first = first.max(log.base().index.next());
        let entries: Vec<_> = log.range(first, log.last().index).cloned().collect();

        let still_leader = led_term == Some(node.term()) && node.is_leader();
        self.observer
            .on_log_changed(host.id, node.term(), still_leader, first, &entries);
    }

    /// Polls a node and handles its outputs, until none is left or the loop is interrupted.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn poll_node(&mut self, led_term: Option<Term>) {
        if self.hosts[self.index].caller.unreported_snapshot.is_some() {
            self.maybe_report_snapshot();
        }

        // The server emits writes first. After them, the log is current, and an observer
        // can use it to validate sent messages and applied entries.
        let mut has_reported_log = false;
        loop {
            let host = &mut self.hosts[self.index];
            let node = host.node.core_mut();
            let output = node.poll();
            self.observer.on_polled(host.id, node, output.as_ref());
            let Some(output) = output else {
                let has_more_outputs = self.start_applying();
                if has_more_outputs {
                    continue;
                }
                break;
            };

            if !has_reported_log && !matches!(output, Output::Write(_)) {
                self.observer
                    .on_log_current(&self.hosts[self.index], led_term);
                has_reported_log = true;
            }

            match output {
                Output::Write(write) => self.begin_write(write, led_term),
                // Messages are checked against the sender's log, which another input could change.
                // The loop is therefore never interrupted between two messages.
                Output::Send(message) => {
                    self.send_message(message);
                    continue;
                }
                Output::SendSnapshot {
                    message,
                    snapshot,
                    offset,
                    size_bytes,
                } => {
                    let chunk = offset..offset.saturating_add(size_bytes);
                    self.send_snapshot_chunk(message, &snapshot, chunk);
                    continue;
                }
                Output::Restore(snapshot) => self.restore_store(&snapshot),
                Output::Apply { first, last } => self.apply(first, last),
                Output::Read { read, .. } => self.finish_read(read, None),
                Output::ReadRefused { read, reason } => {
                    self.finish_read(read, Some(reason));
                }
            }

            if self.maybe_interrupt_poll() {
                break;
            }
        }

        if !has_reported_log {
            self.observer
                .on_log_current(&self.hosts[self.index], led_term);
        }
    }

    /// Queues a write on the server's disk. `led_term` is the term in which the server was leader
    /// before the current input, if any.
    fn begin_write(&mut self, write: Write, led_term: Option<Term>) {
        let compact = match write.compact {
            Some(_) if self.skips_compaction() => None,
            compact => compact,
        };
        let slowdown = self.write_slowdown(&write);

        let host = &mut self.hosts[self.index];
        let term = host.node.core().term();
        let mut entries = host.entry_buffers.pop().unwrap_or_default();
        entries.extend(host.node.core().entries_of(&write).cloned());

        let base = host.node.core().log().base().index;
        let removes_stale_log =
            entries.is_empty() && write.log.is_some_and(|log| log.first <= base);

        let done_at = self.write_done_at(write.id, slowdown);
        let write = PendingWrite {
            id: write.id,
            hard_state: write.hard_state,
            snapshot: write.snapshot,
            compact,
            log: write.log,
            done_at,
            entries,
            term,
            issued_in: self.cx.events,
            removes_stale_log,
            records: None,
        };

        let host = &mut self.hosts[self.index];
        // A stale log was never part of the log in memory, so deleting it changes nothing there.
        if let Some(log) = write.log
            && !removes_stale_log
        {
            let still_leader = led_term == Some(term) && host.node.core().is_leader();
            self.observer
                .on_log_changed(host.id, term, still_leader, log.first, &write.entries);
        }
        host.disk.begin(write);
    }

    /// Makes the oldest pending write durable, and tells the node.
    pub(super) fn finish_core_write(&mut self) {
        if self.cx.settings.options.api_fuzzing {
            self.sample_crash_recovery();
        }

        let host = &mut self.hosts[self.index];
        let on_write = |write: &_| self.observer.on_write_completed(host.id, write);
        let Some(write) = host.disk.finish(on_write) else {
            return;
        };

        self.cx.event.cause = Some(write.issued_in);
        self.cx.event.kind = EventKind::Written {
            server: host.id,
            write: write.id,
        };

        self.report_write(write.id);
        self.hosts[self.index].entry_buffers.push(write.entries);
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn send_message(&mut self, message: Message<Command>) {
        self.observer.on_sent(&message);
        self.send(Address::Server(message.to), Packet::Raft(message));
    }

    /// Reads a snapshot chunk from the disk into `message` and sends it.
    fn send_snapshot_chunk(
        &mut self,
        message: Message<Command>,
        snapshot: &Snapshot,
        chunk: Range<u64>,
    ) {
        let image = self.hosts[self.index].disk.image(snapshot);
        let bytes = image.and_then(|image| image.get(chunk.start as usize..chunk.end as usize));
        if bytes.is_none() && !chunk.is_empty() {
            self.observer
                .on_api_used(message.from, "Server::snapshots_in_use", false);
            return;
        }

        self.send_message(message.with_data(bytes.unwrap_or_default().to_vec()));
    }

    /// Replaces the node with one that starts from the disk.
    pub(super) fn reset_core(&mut self) {
        let host = &mut self.hosts[self.index];
        let now = host.clock.local_time(self.cx.now);
        let node = start_node(
            &self.cx.settings,
            host.id,
            host.incarnation,
            &host.disk,
            self.cx.rng,
            now,
        );
        host.node = node.into();

        let state_machine = host.disk.state_machine();
        host.store = state_machine.map_or_else(Store::default, |(_, store)| Store::clone(store));
        host.caller = Caller::default();
        host.applying = None;

        self.observer.on_recovered(host, now);
        self.update_apply_latency();
    }

    /// Passes the current settings to the node and its state machine.
    pub(super) fn reconfigure_core(&mut self) {
        let config = self.cx.settings.server_config(self.id());
        let reply = self.step(NodeInput::SetConfig(config));
        debug_assert_eq!(reply, NodeReply::Accepted, "the settings were validated");
        self.update_apply_latency();
    }
}
