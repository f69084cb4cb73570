//! The disk of an external node.
//!
//! The node's records are opaque, so the simulator cannot tell what they contain. It assumes that a
//! sync makes the whole state durable that the node reported in that step. It also assumes that a
//! snapshot is durable if the node installs it in response to a completed flush. A node that did
//! not write what it promised is caught at its next restart.

use std::sync::Arc;

use raftworks_core::{Index, Install, LogWrite, Snapshot, SnapshotWrite, WriteId};

use super::notes::Trigger;
use super::{Input, NodeError, Opaque, Output, StepResult};
use crate::action::SurvivingWrites;
use crate::driver::Driver;
use crate::event::EventKind;
use crate::host::external_node::adapter_error;
use crate::host::{PendingWrite, RecordWrite};
use crate::rng::Purpose;

const NO_SLOWDOWN: u64 = 1;

impl Driver<'_> {
    /// Starts making a node's records durable. `token` is that of a flush, or `None` for a sync.
    pub(super) fn begin_sync(&mut self, token: Option<u64>) {
        let unsynced = &mut self.external_node().io.unsynced;
        let records = std::mem::take(&mut unsynced.records);
        unsynced.count += 1;
        let id = WriteId(unsynced.count);

        let write = PendingWrite {
            id,
            done_at: self.write_done_at(id, NO_SLOWDOWN),
            records: Some(Box::new(RecordWrite { records, token })),
            ..self.take_unsynced_state()
        };
        self.hosts[self.index].disk.begin(write);
    }

    /// Makes `record` and all earlier ones durable within the current event.
    pub(super) fn save_now(&mut self, record: Opaque) -> Result<(), NodeError> {
        if self.hosts[self.index].disk.pending().next().is_some() {
            return Err(adapter_error("saved a record while a flush was pending"));
        }

        let unsynced = &mut self.external_node().io.unsynced;
        unsynced.records.push(record);
        self.begin_sync(None);
        self.complete_external_write();
        Ok(())
    }

    /// Makes the oldest pending write durable, and tells the node or unblocks it.
    pub(in crate::driver) fn finish_sync(&mut self) {
        let Some(write) = self.complete_external_write() else {
            return;
        };

        self.cx.event.cause = Some(write.issued_in);
        self.cx.event.kind = EventKind::Written {
            server: self.hosts[self.index].id,
            write: write.id,
        };

        match write.records.and_then(|records| records.token) {
            Some(token) => self.drive_external(Input::Flushed(token)),
            None => self.resume_after_sync(),
        }
    }

    /// Makes the oldest pending write durable without telling the node.
    fn complete_external_write(&mut self) -> Option<PendingWrite> {
        self.show_observer();
        let host = &mut self.hosts[self.index];
        let write = host
            .disk
            .finish(|write| self.observer.on_external_write(host.id, write))?;

        // The log is stable up to the first entry that a later write will change.
        let node = host.node.external_mut();
        let later = host
            .disk
            .pending()
            .filter_map(|write| Some(write.log?.first));
        let unstable = later.chain(node.io.unsynced.first).min();
        node.stable = unstable.map_or(node.log.last().index, Index::previous);
        Some(write)
    }

    /// Lets some records that are not yet durable survive the crash that follows.
    pub(in crate::driver) fn keep_records(&mut self, surviving: SurvivingWrites) {
        let pending = self.hosts[self.index].disk.pending().count();
        for _ in 0..pending.min(surviving.writes as usize) {
            self.complete_external_write();
        }
        if surviving.torn {
            self.tear_records();
        }
    }

    /// Keeps a random prefix of the oldest records that are not durable.
    fn tear_records(&mut self) {
        // A leader whose term is not durable may reuse it after the crash, so it stays unreported.
        if !self.is_tentative_leader() {
            self.show_observer();
        }

        let host = &mut self.hosts[self.index];
        let unsynced = &host.node.external_mut().io.unsynced;
        let pending = host.disk.pending().find_map(|write| write.records.as_ref());
        let records = pending.map_or(&unsynced.records, |write| &write.records);

        let key = [host.id.0, u64::from(host.incarnation), unsynced.count, 0];
        let intact = self
            .cx
            .rng
            .between(Purpose::TornWrite, key, 0, records.len() as u64);
        let survivors = records[..intact as usize].to_vec();
        host.disk.append_records(survivors);
    }

    /// Returns whether this step reports a change that counts as durable without a sync.
    ///
    /// That is so for a node without persistence, whose memory counts as its disk. It is also so
    /// after a completed flush if the node has no unsynced records, because some libraries update
    /// their state only once it is on the disk. In both cases, no write may be pending.
    pub(super) fn is_durable_without_sync(
        &mut self,
        trigger: Trigger,
        result: &StepResult,
    ) -> bool {
        let is_write = |output: &Output| matches!(output, Output::Write(_));
        let has_changed = result.status.is_some() || result.log.is_some();
        let is_flushed = matches!(trigger, Trigger::Flushed)
            && self.external_node().io.unsynced.records.is_empty()
            && !result.outputs.iter().any(is_write);

        has_changed
            && (is_flushed || !self.cluster().capabilities.persistence)
            && self.hosts[self.index].disk.pending().next().is_none()
    }

    /// Treats the node's current state as durable. The disk must be idle.
    pub(super) fn assume_durable(&mut self) {
        let write = self.take_unsynced_state();
        self.hosts[self.index].disk.begin(write);
        self.complete_external_write();
    }

    /// Treats the snapshot that the node has just installed as durable, although its log on the
    /// disk has not been replaced yet. A restart would recover from that snapshot.
    pub(super) fn assume_snapshot_durable(&mut self) {
        self.show_observer();
        let node = self.hosts[self.index].node.external_mut();
        self.observer.on_external_snapshot_durable(node);
    }

    /// Replaces the assumed contents of the disk with the state that the node has recovered.
    pub(super) fn adopt_recovered_state(&mut self) {
        self.hosts[self.index].disk.forget_raft_state();
        // Mark the whole log as changed, so that it is written again.
        self.external_node().io.unsynced.first = Some(Index::ZERO);
        self.assume_durable();
    }

    /// Returns an immediate write, without records, of the hard state and of the changes to the log
    /// and snapshot. Those changes then no longer count as unsynced.
    fn take_unsynced_state(&mut self) -> PendingWrite {
        let node = self.hosts[self.index].node.external_mut();
        let base = node.log.base().index;
        let last = node.log.last().index;
        let changed = node.io.unsynced.first.take();

        // A change that reaches into the snapshot replaces the whole stored log.
        let drops_log = changed.is_some_and(|first| first <= base);
        let has_new_snapshot = node.io.unsynced.snapshot != base;
        node.io.unsynced.snapshot = base;
        let snapshot = if has_new_snapshot || drops_log {
            node.snapshot.clone()
        } else {
            None
        };

        let first = changed.map(|first| first.max(base.next()));
        let entries = first.into_iter().flat_map(|first| node.log.suffix(first));

        PendingWrite {
            // `begin_sync` replaces this ID. A write that is only assumed needs none.
            id: WriteId(0),
            hard_state: Some(node.hard_state()),
            log: first.map(|first| LogWrite { first, last }),
            entries: entries.cloned().collect(),
            compact: snapshot.as_ref().map(|_| base),
            snapshot: snapshot.map(|snapshot| Box::new(snapshot_write(snapshot, drops_log))),
            done_at: self.cx.now,
            term: node.term,
            issued_in: self.cx.events,
            removes_stale_log: false,
            records: None,
        }
    }
}

/// Returns a write of `snapshot` without its data. The snapshot counts as installed if it drops the
/// log, and as taken otherwise.
fn snapshot_write(snapshot: Arc<Snapshot>, drops_log: bool) -> SnapshotWrite {
    if !drops_log {
        return SnapshotWrite::Taken(snapshot);
    }
    SnapshotWrite::Part {
        snapshot,
        offset: 0,
        data: Vec::new(),
        installs: Some(Install::DropLog),
    }
}
