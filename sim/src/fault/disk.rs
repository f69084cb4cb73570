//! Disk faults: failed and torn writes, corruption, lost data and restoring from a backup.

use raftworks_core::{Entry, HardState};

use crate::fault::DiskFault;
use crate::node::command::Command;
use crate::node::disk::DiskState;
use crate::node::raft::{NodeInput, NodeReply};
use crate::rng::Purpose;
use crate::world::World;
use crate::world::event::EventKind;
use crate::world::rule::Rule;

impl World {
    pub(super) fn disk_fault(&mut self, host_index: usize, fault: DiskFault) -> bool {
        let host = &mut self.hosts[host_index];
        let disk = &mut host.disk;
        let before = (
            disk.state(),
            disk.latency,
            disk.is_corrupt(),
            disk.is_lying(),
        );
        match fault {
            DiskFault::Latency(latency) => {
                disk.latency = Some(latency);
                disk.max_latency_us = None;
            }
            DiskFault::Stuck => disk.set_state(DiskState::Stuck),
            DiskFault::Full => disk.set_state(DiskState::Full),
            DiskFault::Failing => disk.set_state(DiskState::Failing),
            DiskFault::Lying if !disk.is_lying() => disk.start_lying(),
            DiskFault::Lying => {}
            DiskFault::Corrupt => disk.corrupt = true,
            DiskFault::Healthy => disk.heal(),
            DiskFault::Truncate(first) => {
                self.crash(host_index);
                self.hosts[host_index].disk.truncate_from(first);
                self.report_disk_replaced(host_index);
                self.start_from_disk(host_index);
                return true;
            }
        }
        let disk = &self.hosts[host_index].disk;
        before
            != (
                disk.state(),
                disk.latency,
                disk.is_corrupt(),
                disk.is_lying(),
            )
    }

    pub(super) fn tear_write(&mut self, host_index: usize) {
        let host = &mut self.hosts[host_index];
        let Some(first) = host.disk.pending().next() else {
            return;
        };
        // A torn write loses at least its last step.
        let steps = host.disk.write_steps();
        let max_intact = (steps.len() as u64).saturating_sub(1);
        let key = [host.id.0, u64::from(host.incarnation), first.id.0, 0];
        let intact = self.rng.between(Purpose::TornWrite, key, 0, max_intact);
        host.disk.tear(&steps[..intact as usize]);
        let on_write = |write: &_| self.checker.on_write_completed(host.id, write);
        host.disk.finish(on_write);
    }

    /// Fails the oldest pending write and crashes the server, which would otherwise acknowledge
    /// state that it has not persisted.
    pub(crate) fn fail_write(&mut self, host_index: usize) {
        let host = &self.hosts[host_index];
        let Some(write) = host.disk.pending().next() else {
            return;
        };
        self.event.cause = Some(write.issued_in);
        self.event.kind = EventKind::WriteFailed {
            server: host.id,
            write: write.id,
        };
        let rule_enabled = self.settings.options.rules.is_enabled(Rule::KeepUnwritten);
        if rule_enabled || self.external.is_some() || !self.discard_unwritten(host_index) {
            self.crash(host_index);
        }
    }

    /// Simulates the bug that `Rule::KeepUnwritten` prevents: the leader discards the entries that
    /// it failed to write and continues, and its disk recovers. Returns `false` if the entries
    /// cannot be discarded.
    fn discard_unwritten(&mut self, host_index: usize) -> bool {
        let disk = &mut self.hosts[host_index].disk;
        let Some((first, writes)) = disk.drop_unwritten_entries() else {
            return false;
        };
        let reply = self.drive(host_index, NodeInput::DiscardUnwritten { first, writes });
        let discarded = reply == NodeReply::Accepted;
        let host = &mut self.hosts[host_index];
        if discarded {
            host.disk.set_state(DiskState::Healthy);
            host.pending_commands.split_off(&first);
        }
        discarded
    }

    /// Returns whether a server may start from its disk.
    ///
    /// A corrupt record normally prevents this, because its contents are unknown. With
    /// `Rule::DetectCorruption` disabled, the record is mistaken for the end of the log and truncated.
    pub(super) fn check_disk_on_restart(&mut self, host_index: usize) -> bool {
        let host = &mut self.hosts[host_index];
        if !host.disk.is_corrupt() {
            return true;
        }
        if self
            .settings
            .options
            .rules
            .is_enabled(Rule::DetectCorruption)
        {
            return false;
        }
        let id = host.id;
        let Some(first) = host.disk.truncate_corrupt_entry() else {
            return false;
        };
        self.checker.on_startup_truncation(id, first);
        self.report_disk_replaced(host_index);
        true
    }

    pub(crate) fn wipe(&mut self, host_index: usize) -> bool {
        self.crash(host_index);
        self.hosts[host_index].disk.wipe();
        let host = &mut self.hosts[host_index];
        host.lost_data_in.get_or_insert(host.incarnation);
        self.checker
            .on_disk_replaced(self.hosts[host_index].id, HardState::default(), None, &[]);
        self.start_from_disk(host_index);
        true
    }

    pub(super) fn back_up(&mut self, host_index: usize) -> bool {
        let host = &mut self.hosts[host_index];
        let mut copy = host.disk.clone();
        copy.lose_pending();
        copy.heal();
        host.backup = Some(Box::new(copy));
        true
    }

    pub(super) fn roll_back(&mut self, host_index: usize) -> bool {
        let Some(backup) = self.hosts[host_index].backup.clone() else {
            return false;
        };
        self.crash(host_index);
        self.hosts[host_index].disk = *backup;
        self.report_disk_replaced(host_index);
        self.start_from_disk(host_index);
        true
    }

    /// Resynchronizes the property checker after a disk's contents changed other than by a write.
    pub(super) fn report_disk_replaced(&mut self, host_index: usize) {
        let host = &mut self.hosts[host_index];
        host.lost_data_in.get_or_insert(host.incarnation);
        let id = host.id;
        let snapshot = host.disk.snapshot().cloned();
        let entries: Vec<Entry<Command>> = if host.disk.has_stale_log() {
            Vec::new()
        } else {
            host.disk.entries().cloned().collect()
        };
        let hard_state = host.disk.hard_state();
        self.checker
            .on_disk_replaced(id, hard_state, snapshot.as_deref(), &entries);
    }
}
