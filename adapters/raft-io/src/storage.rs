//! A [`RaftLog`] on the simulated disk.
//!
//! raft-io writes and syncs in the middle of a step, where it has no access to [`Io`]. The log
//! therefore queues these operations, and the adapter passes them on before the step's actions.

use std::cell::RefCell;

use raft_io::{HardState, LogEntry, MemoryLog, RaftLog, Result, Snapshot};
use raftworks_harness::{Io, RaftNode};

/// A record in the write-ahead log.
#[derive(Clone, Debug)]
pub enum Record {
    /// Entries that extend the log.
    Append(Vec<LogEntry>),
    /// The deletion of all entries from this index on.
    Truncate(u64),
    /// `currentTerm` and `votedFor`.
    HardState(HardState),
    /// A snapshot that was taken or received.
    Snapshot(Snapshot),
}

/// A disk operation that waits for the end of the library's step.
enum Operation {
    Write(Record),
    Sync,
}

/// The library's in-memory log, and the disk operations of the current step.
pub(crate) struct DiskLog {
    memory: MemoryLog,
    /// The snapshot at index 0, which stands in until the first real one.
    initial: Option<Snapshot>,
    /// A `RefCell`, because the library lends out its log only immutably.
    queue: RefCell<Vec<Operation>>,
}

impl DiskLog {
    /// Replays the records on `disk`, and restores the state machine from the latest snapshot.
    pub(crate) fn recover<N: RaftNode>(
        initial: Option<Snapshot>,
        disk: &[Record],
        io: &mut Io<N>,
    ) -> DiskLog {
        let mut memory = MemoryLog::new();
        for record in disk {
            apply(&mut memory, record).expect("the record was valid when it was written");
        }
        if let Some(snapshot) = memory.snapshot() {
            io.restore(decode(&snapshot.data));
        }

        DiskLog {
            memory,
            initial,
            queue: RefCell::default(),
        }
    }

    /// Passes the queued writes and syncs to the simulator.
    pub(crate) fn submit<N: RaftNode<Record = Record>>(&self, io: &mut Io<N>) {
        for operation in self.queue.borrow_mut().drain(..) {
            match operation {
                Operation::Write(record) => io.write(record),
                Operation::Sync => io.sync(),
            }
        }
    }

    fn write(&mut self, record: Record) -> Result<()> {
        apply(&mut self.memory, &record)?;
        self.queue.get_mut().push(Operation::Write(record));
        Ok(())
    }
}

impl RaftLog for DiskLog {
    fn last_index(&self) -> u64 {
        self.memory.last_index()
    }

    fn last_term(&self) -> u64 {
        self.memory.last_term()
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        self.memory.term_at(index)
    }

    fn entry(&self, index: u64) -> Option<LogEntry> {
        self.memory.entry(index)
    }

    fn hard_state(&self) -> HardState {
        self.memory.hard_state()
    }

    fn snapshot_index(&self) -> u64 {
        self.memory.snapshot_index()
    }

    fn snapshot(&self) -> Option<Snapshot> {
        self.memory.snapshot().or_else(|| self.initial.clone())
    }

    fn append(&mut self, entries: &[LogEntry]) -> Result<()> {
        self.write(Record::Append(entries.to_vec()))
    }

    fn truncate(&mut self, from: u64) -> Result<()> {
        self.write(Record::Truncate(from))
    }

    fn set_hard_state(&mut self, state: HardState) -> Result<()> {
        self.write(Record::HardState(state))
    }

    fn apply_snapshot(&mut self, snapshot: &Snapshot) -> Result<()> {
        self.write(Record::Snapshot(snapshot.clone()))
    }

    fn sync(&mut self) -> Result<()> {
        self.queue.get_mut().push(Operation::Sync);
        Ok(())
    }
}

fn apply(log: &mut MemoryLog, record: &Record) -> Result<()> {
    match record {
        Record::Append(entries) => log.append(entries),
        Record::Truncate(from) => log.truncate(*from),
        Record::HardState(state) => log.set_hard_state(*state),
        Record::Snapshot(snapshot) => log.apply_snapshot(snapshot),
    }
}

/// Encodes a command, or the applied index that serves as a snapshot's data.
pub(crate) fn encode(number: u64) -> Vec<u8> {
    number.to_le_bytes().to_vec()
}

pub(crate) fn decode(bytes: &[u8]) -> u64 {
    u64::from_le_bytes(bytes.try_into().expect("the data is one number"))
}
