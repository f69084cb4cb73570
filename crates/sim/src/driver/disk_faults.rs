//! Disk faults: failed and torn writes, corruption, lost data and restoring from a backup.

use crate::action::{DiskFault, SurvivingWrites};
use crate::driver::Driver;
use crate::event::EventKind;
use crate::host::{Disk, DiskState, NodeInput, NodeReply};
use crate::rng::Purpose;
use crate::settings::Rule;

impl Driver<'_> {
    /// Returns whether the fault changed anything. A truncation always counts as a change.
    pub(crate) fn disk_fault(&mut self, fault: DiskFault) -> bool {
        let disk = &mut self.hosts[self.index].disk;
        let before = fault_state(disk);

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
                self.crash();
                self.hosts[self.index].disk.truncate_from(first);
                self.report_disk_replaced();
                self.start_from_disk();
                return true;
            }
        }

        fault_state(disk) != before
    }

    /// Lets some of the core's pending writes survive the crash that follows.
    pub(super) fn keep_core_writes(&mut self, surviving: SurvivingWrites) {
        for _ in 0..surviving.writes {
            let host = &mut self.hosts[self.index];
            let on_write = |write: &_| self.observer.on_write_completed(host.id, write);
            if host.disk.finish(on_write).is_none() {
                break;
            }
        }

        if surviving.torn {
            self.tear_write();
        }
    }

    fn tear_write(&mut self) {
        let host = &mut self.hosts[self.index];
        let Some(first) = host.disk.pending().next() else {
            return;
        };

        // A torn write loses at least its last step.
        let steps = host.disk.write_steps();
        let max_intact = (steps.len() as u64).saturating_sub(1);
        let key = [host.id.0, u64::from(host.incarnation), first.id.0, 0];
        let intact = self.cx.rng.between(Purpose::TornWrite, key, 0, max_intact);

        host.disk.tear(&steps[..intact as usize]);
        let on_write = |write: &_| self.observer.on_write_completed(host.id, write);
        host.disk.finish(on_write);
    }

    /// Fails the oldest pending write and crashes the server, which would otherwise acknowledge
    /// state that it has not persisted.
    pub(crate) fn fail_write(&mut self) {
        let host = &self.hosts[self.index];
        let Some(write) = host.disk.pending().next() else {
            return;
        };

        self.cx.event.cause = Some(write.issued_in);
        self.cx.event.kind = EventKind::WriteFailed {
            server: host.id,
            write: write.id,
        };

        if !self.is_rule_enabled(Rule::KeepUnwritten) {
            let continues = self.discard_unwritten();
            if continues {
                return;
            }
        }
        self.crash();
    }

    /// Simulates the bug that `Rule::KeepUnwritten` prevents: the leader discards the entries that
    /// it failed to write and continues, and its disk recovers. Returns `false` if the entries
    /// cannot be discarded.
    pub(super) fn discard_core_entries(&mut self) -> bool {
        let disk = &mut self.hosts[self.index].disk;
        let Some((first, writes)) = disk.drop_unwritten_entries() else {
            return false;
        };

        let reply = self.drive(NodeInput::DiscardUnwritten { first, writes });
        if reply != NodeReply::Accepted {
            return false;
        }

        let host = &mut self.hosts[self.index];
        host.disk.set_state(DiskState::Healthy);
        host.pending_commands.split_off(&first);
        true
    }

    /// Prepares the disk for a restart. Returns whether the server may start from it.
    ///
    /// A corrupt record normally prevents this, because its contents are unknown. With
    /// `Rule::DetectCorruption` disabled, the record is mistaken for the end of the log and
    /// truncated.
    pub(super) fn recover_disk(&mut self) -> bool {
        if !self.hosts[self.index].disk.is_corrupt() {
            return true;
        }
        if self.is_rule_enabled(Rule::DetectCorruption) {
            return false;
        }

        let host = &mut self.hosts[self.index];
        let Some(first) = host.disk.truncate_corrupt_entry() else {
            return false;
        };
        self.observer.on_startup_truncation(host.id, first);
        self.report_disk_replaced();
        true
    }

    /// Crashes the server and erases its disk. This always counts as a change.
    pub(crate) fn wipe(&mut self) -> bool {
        self.crash();
        self.hosts[self.index].disk.wipe();
        self.report_disk_replaced();
        self.start_from_disk();
        true
    }

    /// Saves the durable contents of the disk, without its faults, for [`Driver::roll_back`].
    /// This always counts as a change.
    pub(crate) fn back_up(&mut self) -> bool {
        let host = &mut self.hosts[self.index];
        let mut copy = host.disk.clone();
        copy.lose_pending();
        copy.heal();
        host.backup = Some(Box::new(copy));
        true
    }

    pub(crate) fn roll_back(&mut self) -> bool {
        let Some(backup) = self.hosts[self.index].backup.clone() else {
            return false;
        };

        self.crash();
        self.hosts[self.index].disk = *backup;
        self.report_disk_replaced();
        self.start_from_disk();
        true
    }

    /// Records that the disk has lost data that it had reported as durable.
    pub(super) fn report_disk_replaced(&mut self) {
        let host = &mut self.hosts[self.index];
        host.lost_data_in.get_or_insert(host.incarnation);
        self.observer.on_disk_replaced(host);
    }
}

fn fault_state(disk: &Disk) -> impl PartialEq + use<> {
    (
        disk.state(),
        disk.latency,
        disk.is_corrupt(),
        disk.is_lying(),
    )
}
