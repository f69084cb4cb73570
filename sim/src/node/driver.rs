//! A Raft server does no I/O itself. The driver in this module connects each server to its
//! simulated disk, network and state machine.
//!
//! After every input, the driver polls the server until it has no more output. It routes writes to
//! the disk, messages to the network and committed entries to the state machine, and reports each
//! change to the property checker. With a poll delay, the driver passes in several inputs before it
//! polls, but the checker still sees the server's state after each of them.

use std::ops::Range;
use std::sync::Arc;

use raftworks_core::{
    Index, Message, Output, Role, ServerId, Snapshot, Term, Time, Write, WriteId,
};

use crate::check::safety::ApplySummary;
use crate::node::caller::load_image;
use crate::node::command::Command;
use crate::node::disk::{DiskState, PendingWrite};
use crate::node::raft::{NodeInput, NodeReply};
use crate::rng::Purpose;
use crate::world::World;
use crate::world::event::{Effect, EventKind};
use crate::world::rule::Rule;

impl World {
    /// Passes `input` to a node, then handles all of the node's outputs.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn drive(&mut self, host_index: usize, input: NodeInput) -> NodeReply {
        let host = &mut self.hosts[host_index];
        let led_term = host
            .node
            .core()
            .is_leader()
            .then(|| host.node.core().term());
        let old_role = host.node.core().role();
        let reply = host.step(self.now, input);
        self.process_outputs(host_index, led_term, old_role);
        reply
    }

    /// Passes an operator's request to a node of any implementation.
    pub(crate) fn operate(&mut self, host_index: usize, request: NodeInput) -> NodeReply {
        if let Some(driver) = self.external_driver() {
            return (driver.operate)(self, host_index, request);
        }
        self.drive(host_index, request)
    }

    /// Handles a node's pending outputs. Callers that must record a reply before any output is
    /// handled use `Host::step` followed by this function instead of [`World::drive`].
    pub(crate) fn drain_outputs(&mut self, host_index: usize) {
        let node = self.hosts[host_index].node.core();
        self.process_outputs(
            host_index,
            node.is_leader().then(|| node.term()),
            node.role(),
        );
    }

    /// Handles a node's outputs and reports its new state to the checkers.
    ///
    /// `led_term` is the term in which the node was leader before the input, if any. `old_role` is
    /// its role before the input.
    fn process_outputs(&mut self, host_index: usize, led_term: Option<Term>, old_role: Role) {
        let id = self.hosts[host_index].id;
        let node = self.hosts[host_index].node.core();
        if node.is_leader() && led_term != Some(node.term()) {
            self.checker.on_elected(id, node.term());
        }
        if let Some(snapshot) = self.hosts[host_index].node.core_mut().installed_snapshot() {
            self.checker.on_snapshot_installed(id, snapshot);
        }
        if self.delays_poll(host_index) {
            self.sync_checker_log(host_index, led_term);
        } else {
            self.poll_node(host_index, led_term);
        }
        let new_role = self.hosts[host_index].node.core().role();
        if new_role != old_role {
            self.coverage.record_role_change(old_role, new_role);
            if old_role == Role::Leader {
                self.on_step_down(host_index);
            }
        }
        let host = &self.hosts[host_index];
        let configuration = host.node.core().configuration();
        self.checker.observe(
            id,
            host.observed_state(),
            configuration,
            host.follower_progress(),
        );
        if self.settings.options.rules.never_disabled() {
            self.checker.check_promises(&mut self.hosts, host_index);
        }
        self.hosts[host_index]
            .node
            .core_mut()
            .drain_notes(&mut self.event.notes);
        if self.settings.options.api_fuzzing {
            self.check_api(host_index);
        }
    }

    /// Polls a node and handles its outputs, until none is left or the loop is interrupted.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn poll_node(&mut self, host_index: usize, led_term: Option<Term>) {
        if self.hosts[host_index].caller.unreported_snapshot.is_some() {
            self.maybe_report_snapshot(host_index);
        }
        // The server emits writes first. After them, the checker's copy of the log is current and
        // can be used to validate sent messages and applied entries.
        let mut synced = false;
        loop {
            let host = &mut self.hosts[host_index];
            let Some(output) = host.poll() else {
                if host.start_applying(self.now) {
                    continue;
                }
                break;
            };
            if !synced && !matches!(output, Output::Write(_)) {
                self.sync_checker_log(host_index, led_term);
                synced = true;
            }
            match output {
                Output::Write(write) => self.begin_write(host_index, write, led_term),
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
                    self.send_snapshot_chunk(host_index, message, &snapshot, chunk);
                    continue;
                }
                Output::Restore(snapshot) => self.restore_store(host_index, &snapshot),
                Output::Apply { first, last } => self.apply(host_index, first, last),
                Output::Read { read, .. } => self.finish_read(host_index, read, None),
                Output::ReadRefused { read, reason } => {
                    self.finish_read(host_index, read, Some(reason));
                }
            }
            if self.interrupts_poll(host_index) {
                break;
            }
        }
        if !synced {
            self.sync_checker_log(host_index, led_term);
        }
    }

    /// Reports log changes that no write has revealed. A server issues writes only when it is
    /// polled and not too many are pending, so its log can change without one.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn sync_checker_log(&mut self, host_index: usize, led_term: Option<Term>) {
        let host = &self.hosts[host_index];
        if self.checker.last_log_position(host.id) != host.node.core().log().last() {
            self.report_log_change(host_index, led_term);
        }
    }

    fn report_log_change(&mut self, host_index: usize, led_term: Option<Term>) {
        let host = &self.hosts[host_index];
        let log = host.node.core().log();
        let term = host.node.core().term();
        let still_leader = led_term == Some(term) && host.node.core().is_leader();
        let indexes = log.base().index.next().0..=log.last().index.0;
        let entries = indexes.filter_map(|index| log.get(Index(index)));
        self.checker
            .resync_log(host.id, term, still_leader, entries);
    }

    /// Queues a write on the server's disk. `led_term` is the term in which the server was leader
    /// before the current input, if any.
    fn begin_write(&mut self, host_index: usize, write: Write, led_term: Option<Term>) {
        let compact = write.compact.filter(|_| !self.skips_compaction(host_index));
        let slowdown = self.write_slowdown(host_index, &write);
        let host = &mut self.hosts[host_index];
        let term = host.node.core().term();
        let mut entries = self.entry_buffers.pop().unwrap_or_default();
        entries.extend(host.node.core().entries_of(&write).cloned());
        let base = host.node.core().log().base().index;
        let removes_stale_log = entries.is_empty() && write.log.is_some_and(|it| it.first <= base);
        let done_at = self.write_done_at(host_index, write.id, slowdown);
        let host = &mut self.hosts[host_index];
        let write = PendingWrite {
            id: write.id,
            hard_state: write.hard_state,
            snapshot: write.snapshot,
            compact,
            log: write.log,
            done_at,
            entries,
            term,
            issued_in: self.events,
            removes_stale_log,
            records: None,
        };
        if let Some(log) = write.log.filter(|_| !removes_stale_log) {
            let still_leader = led_term == Some(term) && host.node.core().is_leader();
            self.checker
                .on_log_changed(host.id, term, still_leader, log.first, &write.entries);
        }
        host.disk.begin(write);
    }

    /// Samples the time at which write `id` completes, if it is `slowdown` times slower than usual.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn write_done_at(&mut self, host_index: usize, id: WriteId, slowdown: u64) -> Time {
        let host = &mut self.hosts[host_index];
        let latency = host.disk.latency.unwrap_or(self.settings.disk);
        let key = [host.id.0, u64::from(host.incarnation), id.0, 0];
        let cache = &mut host.disk.latency_cache;
        let latency_us = self
            .rng
            .sample_delay_us(Purpose::DiskLatency, key, latency, cache)
            .saturating_mul(slowdown);
        let latency_us = host
            .disk
            .max_latency_us
            .map_or(latency_us, |max_us| max_us.min(latency_us));
        self.now.after_us(latency_us)
    }

    pub(crate) fn finish_write(&mut self, host_index: usize) {
        if self.hosts[host_index].disk.state() == DiskState::Failing {
            return self.fail_write(host_index);
        }
        if let Some(driver) = self.external_driver() {
            return (driver.finish_sync)(self, host_index);
        }
        if self.settings.options.api_fuzzing {
            self.check_crash_recovery(host_index);
        }
        let host = &mut self.hosts[host_index];
        let on_write = |write: &_| self.checker.on_write_completed(host.id, write);
        let Some(write) = host.disk.finish(on_write) else {
            return;
        };
        self.event.cause = Some(write.issued_in);
        self.event.kind = EventKind::Written {
            server: self.hosts[host_index].id,
            write: write.id,
        };
        self.report_write(host_index, write.id);
        self.entry_buffers.push(write.entries);
    }

    /// Handles a host's deadline: completes the state machine's work or a delayed poll if one is
    /// due, and otherwise fires the server's timer.
    pub(crate) fn on_deadline(&mut self, host_index: usize) {
        let now = self.now;
        let host = &mut self.hosts[host_index];
        if let Some((_, last)) = host.applying.take_if(|(done_at, _)| *done_at <= now) {
            self.event.kind = EventKind::Applied { server: host.id };
            host.apply_up_to(now, last);
            return self.drain_outputs(host_index);
        }
        if host.caller.poll_at.is_some_and(|poll_at| poll_at <= now) {
            self.event.kind = EventKind::Polled { server: host.id };
            return self.drain_outputs(host_index);
        }
        self.event.kind = EventKind::DeadlinePassed {
            server: self.hosts[host_index].id,
        };
        if let Some(driver) = self.external_driver() {
            return (driver.fire_timer)(self, host_index);
        }
        self.drive(host_index, NodeInput::Timer);
    }

    /// Reads a snapshot chunk from the disk into `message` and sends it.
    fn send_snapshot_chunk(
        &mut self,
        host_index: usize,
        message: Message<Command>,
        snapshot: &Snapshot,
        chunk: Range<u64>,
    ) {
        let image = self.hosts[host_index].disk.image(snapshot);
        let bytes = image.and_then(|image| image.get(chunk.start as usize..chunk.end as usize));
        if bytes.is_none() && !chunk.is_empty() {
            return self
                .checker
                .check_contract(message.from, "Server::snapshots_in_use", false);
        }
        self.send_message(message.with_data(bytes.unwrap_or_default().to_vec()));
    }

    /// Replaces the state machine with the contents of a snapshot.
    fn restore_store(&mut self, host_index: usize, snapshot: &Snapshot) {
        let host = &mut self.hosts[host_index];
        let image = host.disk.image(snapshot);
        host.store = image
            .and_then(|image| load_image(image))
            .unwrap_or_default();
        // The results of commands covered by the snapshot are unknown, so their clients get no
        // response.
        host.pending_commands = host.pending_commands.split_off(&snapshot.last.index.next());
        let digest = host.store.digest();
        self.checker.on_snapshot_restored(host.id, snapshot, digest);
        self.event.effects.push(Effect::Restored {
            server: host.id,
            last: snapshot.last.index,
        });
    }

    /// Takes a snapshot of a server's state machine. Returns `false` if there is nothing new to
    /// include.
    pub(crate) fn take_snapshot(&mut self, host_index: usize) -> bool {
        let (index, image) = self.serialize_store(host_index);
        self.report_snapshot(host_index, index, image)
    }

    /// Returns a server's last applied index and the serialized state machine at that index.
    pub(super) fn serialize_store(&self, host_index: usize) -> (Index, Arc<[u8]>) {
        let host = &self.hosts[host_index];
        let index = host.node.last_applied();
        let rules = self.settings.options.rules;
        let image = host.store.image(rules.is_enabled(Rule::SessionsInSnapshot));
        (index, self.vary_image(host, image).into())
    }

    /// Tells a server about the snapshot `image` at `index`. Returns whether it accepted it.
    pub(super) fn report_snapshot(
        &mut self,
        host_index: usize,
        index: Index,
        image: Arc<[u8]>,
    ) -> bool {
        let host = &mut self.hosts[host_index];
        let size_bytes = image.len() as u64;
        let reply = host.step(self.now, NodeInput::Compact { index, size_bytes });
        let NodeReply::Compacted(snapshot) = reply else {
            return false;
        };
        let digest = load_image(&image).unwrap_or_default().digest();
        self.checker.on_snapshot_taken(host.id, &snapshot, digest);
        let in_use: Vec<Arc<Snapshot>> = host.node.core().snapshots_in_use().cloned().collect();
        host.disk.store_image(snapshot, image, |old| {
            in_use.iter().any(|s| s.last == old.last)
        });
        true
    }

    fn apply(&mut self, host_index: usize, first: Index, last: Index) {
        let deduplicate = self.settings.options.rules.is_enabled(Rule::ApplyOnce);
        let host = &mut self.hosts[host_index];
        for entry in host.node.core().log().range(first, last) {
            let mut summary = ApplySummary::default();
            if let Some(command) = entry.command() {
                let applied = host.store.apply(command, deduplicate);
                summary = ApplySummary::from(&applied);
                if let Some(pending) = host.pending_commands.get_mut(&entry.index) {
                    pending.outcome = Some(applied.outcome);
                }
            }
            self.checker
                .on_applied(host.id, entry, summary, host.store.digest());
        }
        let server = host.id;
        self.event.effects.push(Effect::Applied {
            server,
            first,
            last,
        });
        self.respond_to_applied(host_index, first, last);
        let server = self.hosts[host_index].node.core();
        let covered = server
            .snapshot()
            .map_or(0, |snapshot| snapshot.last.index.0);
        let interval = self.settings.options.snapshot_every;
        if interval.is_some_and(|interval| last.0.saturating_sub(covered) >= interval)
            && !self.snapshots_in_background(host_index)
        {
            self.take_snapshot(host_index);
        }
    }

    pub(crate) fn host_index(server: ServerId) -> usize {
        server.0 as usize - 1
    }
}
