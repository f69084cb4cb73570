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
    pub(super) fn disk_fault(&mut self, place: usize, fault: DiskFault) -> bool {
        let host = &mut self.hosts[place];
        let disk = &mut host.disk;
        let before = (disk.state(), disk.takes, disk.is_rotten(), disk.lies());
        match fault {
            DiskFault::Takes(span) => disk.takes = Some(span),
            DiskFault::Stuck => disk.set_state(DiskState::Stuck),
            DiskFault::Full => disk.set_state(DiskState::Full),
            DiskFault::Failing => disk.set_state(DiskState::Failing),
            DiskFault::Lying if !disk.lies() => disk.begin_to_lie(),
            DiskFault::Lying => {}
            DiskFault::Rotten => disk.rotten = true,
            DiskFault::Well => disk.heal(),
            DiskFault::Loses(first) => {
                self.crash(place);
                self.hosts[place].disk.lose_from(first);
                self.disk_is_another(place);
                self.start_from_disk(place);
                return true;
            }
        }
        let disk = &self.hosts[place].disk;
        before != (disk.state(), disk.takes, disk.is_rotten(), disk.lies())
    }

    pub(super) fn tear_write(&mut self, place: usize) {
        let host = &mut self.hosts[place];
        let Some(first) = host.disk.pending().next() else {
            return;
        };
        // A torn write loses at least its last entry.
        let most = (first.entries.len() as u64).saturating_sub(1);
        let key = [host.id.0, u64::from(host.incarnation), first.id.0, 0];
        let whole = self.draw.between(Purpose::Torn, key, 0, most);
        let told = |write: &_| self.checks.written(host.id, write);
        host.disk.tear(whole as usize, told);
    }

    /// Fails the oldest pending write and crashes the server, which would otherwise acknowledge
    /// state that it has not persisted.
    pub(crate) fn fail_write(&mut self, place: usize) {
        let host = &self.hosts[place];
        let Some(write) = host.disk.pending().next() else {
            return;
        };
        self.event.cause = Some(write.asked_in);
        self.event.kind = EventKind::WriteFailed {
            server: host.id,
            write: write.id,
        };
        let keeps = self.settings.options.rules.keep(Rule::KeepUnwritten);
        if keeps || !self.take_back_unwritten(place) {
            self.crash(place);
        }
    }

    /// Simulates the bug that `Rule::KeepUnwritten` prevents: the leader discards the entries that
    /// it failed to write and continues, and its disk recovers. Returns `false` if the entries
    /// cannot be discarded.
    fn take_back_unwritten(&mut self, place: usize) -> bool {
        let disk = &mut self.hosts[place].disk;
        let Some((first, writes)) = disk.drop_unwritten_entries() else {
            return false;
        };
        let reply = self.drive(place, NodeInput::DiscardUnwritten { first, writes });
        let taken_back = reply == NodeReply::Accepted;
        let host = &mut self.hosts[place];
        if taken_back {
            host.disk.set_state(DiskState::Well);
            host.waiting.split_off(&first);
        }
        taken_back
    }

    /// Returns whether a server may start from its disk.
    ///
    /// A corrupt record normally prevents this, because its contents are unknown. With
    /// `Rule::DamageIsNoEnd` disabled, the record is mistaken for the end of the log and truncated.
    pub(super) fn accept_disk(&mut self, place: usize) -> bool {
        let host = &mut self.hosts[place];
        if !host.disk.is_rotten() {
            return true;
        }
        if self.settings.options.rules.keep(Rule::DamageIsNoEnd) {
            return false;
        }
        let id = host.id;
        let Some(first) = host.disk.cut_damage() else {
            return false;
        };
        self.checks.cut_off(id, first);
        self.disk_is_another(place);
        true
    }

    pub(crate) fn wipe(&mut self, place: usize) -> bool {
        self.crash(place);
        self.hosts[place].disk.wipe();
        self.checks
            .disk_replaced(self.hosts[place].id, HardState::default(), None, &[]);
        self.start_from_disk(place);
        true
    }

    pub(super) fn back_up(&mut self, place: usize) -> bool {
        let host = &mut self.hosts[place];
        let mut copy = host.disk.clone();
        copy.lose_pending();
        copy.heal();
        host.backup = Some(Box::new(copy));
        true
    }

    pub(super) fn roll_back(&mut self, place: usize) -> bool {
        let Some(backup) = self.hosts[place].backup.clone() else {
            return false;
        };
        self.crash(place);
        self.hosts[place].disk = *backup;
        self.disk_is_another(place);
        self.start_from_disk(place);
        true
    }

    /// Resynchronizes the property checker after a disk's contents changed other than by a write.
    pub(super) fn disk_is_another(&mut self, place: usize) {
        let host = &self.hosts[place];
        let id = host.id;
        let snapshot = host.disk.snapshot().cloned();
        let entries: Vec<Entry<Command>> = host.disk.entries().cloned().collect();
        let hard_state = host.disk.hard_state();
        self.checks
            .disk_replaced(id, hard_state, snapshot.as_deref(), &entries);
    }
}
