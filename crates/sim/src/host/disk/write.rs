//! The writes that wait on a disk, and the steps at which a crash can tear one.

use std::sync::Arc;

use raftworks_core::{
    Entry, HardState, Index, Install, LogWrite, Snapshot, SnapshotWrite, Term, Time, WriteId,
};

use crate::external::Opaque;
use crate::host::Disk;
use crate::kv::Command;

/// A write that has been issued but is not yet durable.
#[derive(Clone, Debug)]
pub struct PendingWrite {
    /// The ID that the server assigned to the write.
    pub id: WriteId,
    /// The new hard state, if it changed.
    pub hard_state: Option<HardState>,
    /// The range of log entries to write, if any.
    pub log: Option<LogWrite>,
    /// The snapshot or snapshot chunk to store, if any.
    pub snapshot: Option<Box<SnapshotWrite>>,
    /// The index up to which the log is compacted, inclusive.
    pub compact: Option<Index>,
    /// The virtual time at which the write completes.
    pub done_at: Time,
    /// The entries in the `log` range.
    pub entries: Vec<Entry<Command>>,
    /// The server's term when it issued the write.
    pub term: Term,
    /// The index of the event that issued the write.
    pub(crate) issued_in: u64,
    /// Whether `log` only deletes a [stale log](Disk::has_stale_log).
    pub removes_stale_log: bool,
    /// The opaque records of an external node. The other fields then hold the state that the node
    /// has reported, which the records are assumed to contain.
    pub(crate) records: Option<Box<RecordWrite>>,
}

/// The records that one sync or flush of an external node makes durable.
#[derive(Clone, Debug)]
pub(crate) struct RecordWrite {
    pub(crate) records: Vec<Opaque>,
    /// The token of a flush, or `None` for a sync.
    pub(crate) token: Option<u64>,
}

impl PendingWrite {
    /// Returns the snapshot that this write installs, if it stores the final chunk of one.
    pub fn installed(&self) -> Option<&Arc<Snapshot>> {
        match self.snapshot.as_deref() {
            Some(SnapshotWrite::Part {
                snapshot,
                installs: Some(_),
                ..
            }) => Some(snapshot),
            _ => None,
        }
    }
}

/// An atomic step of a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WriteStep {
    /// Stores a chunk of a snapshot that is being received.
    StoreChunk,
    /// Makes a taken or received snapshot the current one.
    SwitchSnapshot,
    /// Deletes the log that a received snapshot supersedes.
    DropLog,
    /// Deletes the entries that a snapshot covers.
    Compact,
    /// Deletes the entries that the write replaces.
    Truncate,
    /// Appends one entry.
    Append,
}

impl Disk {
    /// Returns the steps of the oldest pending write that follow its hard state, in the order that
    /// the core prescribes. A crash can happen between any two of them.
    pub fn write_steps(&self) -> Vec<WriteStep> {
        let Some(write) = self.pending.front() else {
            return Vec::new();
        };
        let mut steps = Vec::new();

        match write.snapshot.as_deref() {
            Some(SnapshotWrite::Taken(_)) => steps.push(WriteStep::SwitchSnapshot),
            Some(SnapshotWrite::Part { installs, .. }) => {
                steps.push(WriteStep::StoreChunk);
                if installs.is_some() {
                    steps.push(WriteStep::SwitchSnapshot);
                }
                if *installs == Some(Install::DropLog) {
                    steps.push(WriteStep::DropLog);
                }
            }
            None => {}
        }
        if write.compact.is_some() {
            steps.push(WriteStep::Compact);
        }

        if write.log.is_some_and(|log| self.entry(log.first).is_some()) {
            steps.push(WriteStep::Truncate);
        }
        steps.extend(write.entries.iter().map(|_| WriteStep::Append));
        steps
    }

    /// Reduces the oldest pending write to its hard state and `steps`, which must be a prefix of
    /// [`Disk::write_steps`].
    pub fn tear(&mut self, steps: &[WriteStep]) {
        let Some(write) = self.pending.front_mut() else {
            return;
        };
        let done = |step| steps.contains(&step);

        // A crash before the log is dropped leaves the old log next to the new snapshot.
        if let Some(SnapshotWrite::Part { installs, .. }) = write.snapshot.as_deref_mut()
            && !done(WriteStep::DropLog)
        {
            *installs = if done(WriteStep::SwitchSnapshot) {
                Some(Install::KeepLog)
            } else {
                None
            };
        }
        if !done(WriteStep::StoreChunk) && !done(WriteStep::SwitchSnapshot) {
            write.snapshot = None;
        }
        if !done(WriteStep::Compact) {
            write.compact = None;
        }

        let appended = steps
            .iter()
            .filter(|&&step| step == WriteStep::Append)
            .count();
        write.entries.truncate(appended);
        if appended == 0 && !done(WriteStep::Truncate) {
            write.log = None;
        }
        // With no entry appended, the range is empty and only truncates.
        if let Some(log) = &mut write.log {
            log.last = log.first.plus(appended as u64).previous();
        }
    }
}
