//! Process faults: crashes, restarts, pauses and slow servers.

use raftworks_core::Time;

use crate::fault::SurvivingWrites;
use crate::net::message::{Address, DeliveryOutcome};
use crate::node::caller::Caller;
use crate::node::host::start_node;
use crate::node::kv_store::Store;
use crate::world::World;

impl World {
    pub(crate) fn crash(&mut self, host_index: usize) -> bool {
        let now = self.now;
        if !self.hosts[host_index].up {
            return false;
        }
        if self.external.is_none() {
            self.maybe_persist_state_machine(host_index);
        }
        let host = &mut self.hosts[host_index];
        host.commit_at_crash = host.committed();
        host.up = false;
        host.paused = false;
        let lost_acked_writes = host.disk.lose_pending();
        host.pending_commands.clear();
        host.pending_reads.clear();
        // Buffered messages are released below and lost, because the receiver is down.
        host.busy_until = now;
        let backlog = std::mem::take(&mut host.backlog);
        if lost_acked_writes {
            self.report_disk_replaced(host_index);
        }
        self.start_from_disk(host_index);
        self.release_backlog(backlog, now);
        true
    }

    /// Crashes a server after letting some of its pending writes reach the disk.
    pub(super) fn crash_with_surviving_writes(
        &mut self,
        host_index: usize,
        surviving: SurvivingWrites,
    ) -> bool {
        if !self.hosts[host_index].up {
            return false;
        }
        if let Some(driver) = self.external_driver() {
            (driver.keep_records)(self, host_index, surviving);
            return self.crash(host_index);
        }
        for _ in 0..surviving.writes {
            let host = &mut self.hosts[host_index];
            let on_write = |write: &_| self.checker.on_write_completed(host.id, write);
            if host.disk.finish(on_write).is_none() {
                break;
            }
        }
        if surviving.torn {
            self.tear_write(host_index);
        }
        self.crash(host_index)
    }

    pub(crate) fn restart(&mut self, host_index: usize) -> bool {
        if self.hosts[host_index].up || !self.check_disk_on_restart(host_index) {
            return false;
        }
        let host = &mut self.hosts[host_index];
        host.up = true;
        host.incarnation += 1;
        self.start_from_disk(host_index);
        if !self.settings.options.rules.never_disabled() && self.external.is_none() {
            // With rules disabled, a server may treat its whole log as committed and apply it
            // before hearing from a leader.
            self.drain_outputs(host_index);
        }
        true
    }

    pub(super) fn start_from_disk(&mut self, host_index: usize) {
        if let Some(driver) = self.external_driver() {
            return (driver.reset)(self, host_index);
        }
        let host = &mut self.hosts[host_index];
        let settings = &*self.settings;
        let node = start_node(
            settings,
            host.id,
            host.incarnation,
            &host.disk,
            self.rng,
            host.clock.local_time(self.now),
        );
        host.monitor
            .restart(&node, &host.disk, host.clock.local_time(self.now));
        host.node = node.into();
        let state_machine = host.disk.state_machine();
        host.store = state_machine.map_or_else(Store::default, |(_, store)| Store::clone(store));
        host.caller = Caller::default();
        host.applying = None;
        host.set_apply_latency(self.now, settings.server_apply_latency(host.id));
        self.checker
            .on_restart(host.id, host.observed_state(), host.node.configuration());
        self.checker
            .on_state_recovered(host.id, host.disk.applied());
    }

    pub(crate) fn pause(&mut self, host_index: usize) -> bool {
        let host = &mut self.hosts[host_index];
        let changed = host.up && !host.paused;
        host.paused |= changed;
        changed
    }

    pub(crate) fn resume(&mut self, host_index: usize) -> bool {
        let now = self.now;
        let host = &mut self.hosts[host_index];
        let changed = std::mem::take(&mut host.paused);
        let backlog = std::mem::take(&mut host.backlog);
        self.release_backlog(backlog, now);
        changed
    }

    /// Schedules the messages buffered during a pause for immediate delivery.
    fn release_backlog(&mut self, backlog: Vec<u32>, now: Time) {
        for slot in backlog {
            if let Some(message) = self.queue.get_mut(slot) {
                message.ends_at = now;
                self.queue.reschedule(slot);
            }
        }
    }

    /// Delays a message that arrives at a slow server until it and all earlier messages have been
    /// processed. Returns whether the message was delayed.
    pub(crate) fn queue_if_slow(&mut self, slot: u32) -> bool {
        let Some(message) = self.queue.get(slot) else {
            return false;
        };
        let (Address::Server(to), DeliveryOutcome::Arrives, false) =
            (message.id.to, message.outcome, message.was_queued)
        else {
            return false;
        };
        let now = self.now;
        let host = &mut self.hosts[World::host_index(to)];
        if host.slow_us == 0 || !host.up || host.paused {
            return false;
        }
        // Messages rejected by transport security are dropped without consuming processing time.
        if self.rejection_reason(slot).is_some() {
            return false;
        }
        let host = &mut self.hosts[World::host_index(to)];
        host.busy_until = host.busy_until.max(now).after_us(host.slow_us);
        let done_at = host.busy_until;
        if let Some(message) = self.queue.get_mut(slot) {
            message.was_queued = true;
            message.ends_at = done_at;
        }
        self.queue.reschedule(slot);
        true
    }
}
