//! The types that pass between a Raft server and the application.
//!
//! The paper's server sends messages, writes to its disk and applies commands. Ours only asks for
//! these actions, each as an [`Output`], and the application performs them. For example, a follower
//! that receives a new entry returns a [`Write`]. Once the application reports that write as
//! durable, the follower returns its acknowledgment to send.
//!
//! [`Saved`] is the result of all the writes, which the application gives back after a restart. It
//! holds the "persistent state" of Figure 2 and the snapshot.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use crate::entry::Entry;
use crate::message::Message;
use crate::read::ReadRefusal;
use crate::snapshot::{Install, Snapshot, SnapshotWrite};
use crate::types::{Index, ReadId, ServerId, Term, WriteId};

/// An action for the application to perform, returned by [`Server::poll`](crate::Server::poll).
/// Handle outputs in order.
#[derive(Clone, PartialEq, Eq, Debug)]
// Use an explicit tag, as `Body` does: a niche-encoded tag is slower to decode.
#[repr(usize)]
pub enum Output<C> {
    /// Persist this write and [its entries](crate::Server::entries_of), then call
    /// [`Server::written`](crate::Server::written). You can keep driving the server while the write
    /// is in progress.
    Write(Write),
    /// Send this message. Any state that it depends on is already durable.
    Send(Message<C>),
    /// Read a chunk of a snapshot, [attach it](Message::with_data) to the message, and send the
    /// message. As with any message, dropping it is safe.
    SendSnapshot {
        /// The InstallSnapshot message, without its data.
        message: Message<C>,
        /// The snapshot to read from.
        snapshot: Arc<Snapshot>,
        /// Byte offset of the chunk.
        offset: u64,
        /// Length of the chunk, which is zero for a heartbeat. A read returns fewer bytes only if
        /// the stored snapshot is smaller than its reported size.
        size_bytes: u64,
    },
    /// Replace the state machine's contents with this snapshot, which is durable.
    ///
    /// This output occurs after a leader has sent a snapshot. It also precedes any applied entries
    /// after a restart, unless [`Saved::applied`] shows that the state machine has already reached
    /// the snapshot.
    ///
    /// Keep driving the server during a long restore. After 20 maximum election timeouts of
    /// silence, the leader stops keeping the entries that follow the snapshot.
    Restore(Arc<Snapshot>),
    /// Apply this inclusive range of [`Server::log`](crate::Server::log) to the state machine, in
    /// order.
    ///
    /// The entries are committed and locally durable. Read them before you pass the server another
    /// input, because taking or receiving a snapshot may remove them from the log.
    Apply {
        /// Index of the first entry to apply.
        first: Index,
        /// Index of the last entry to apply.
        last: Index,
    },
    /// Serve this read from the state machine.
    Read {
        /// The ID returned by [`Server::read`](crate::Server::read).
        read: ReadId,
        /// The index that the state machine must have applied for the read to be linearizable.
        /// Earlier outputs have already covered it, so if another thread applies entries, queue the
        /// read behind them.
        index: Index,
    },
    /// Fail this read. The client can retry it.
    ReadRefused {
        /// The ID returned by [`Server::read`](crate::Server::read).
        read: ReadId,
        /// The reason for the refusal.
        reason: ReadRefusal,
    },
}

/// A batch of changes to a server's persistent state.
///
/// Writes must take effect in ID order. Within a write, the order is the hard state, the snapshot,
/// the compaction, and then the log, entry by entry. [`Saved::apply`] is the reference
/// implementation.
///
/// A write need not be atomic. The server can recover from any prefix of that sequence, but a crash
/// must never leave a later part on disk without the earlier ones. Unless a deletion is atomic,
/// truncate or drop the log from its last entry backward, and compact it from its first entry
/// forward.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Write {
    /// The ID to report when the write is durable.
    pub id: WriteId,
    /// The new term and vote, if they changed.
    pub hard_state: Option<HardState>,
    /// A snapshot change, if any. Boxed because most writes have none.
    pub snapshot: Option<Box<SnapshotWrite>>,
    /// Index up to which log entries can be deleted, because a snapshot covers them. This only
    /// reclaims space, so it can be deferred or skipped, except in the write that
    /// [`Saved::force_members`](crate::Saved::force_members) returns.
    pub compact: Option<Index>,
    /// The range of the log that changed, if any.
    pub log: Option<LogWrite>,
}

/// A change to the stored log: delete all entries from `first` onward, then append entries `first`
/// to `last` of [`Server::log`](crate::Server::log).
///
/// Fetch the entries with [`Server::entries_of`](crate::Server::entries_of) before you pass the
/// server another input, because an incoming message can replace them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct LogWrite {
    /// The first index that changes.
    pub first: Index,
    /// The log's last index after the change. This is `first - 1` if entries are only deleted.
    pub last: Index,
}

/// The term and vote, which must survive restarts (Figure 2, "persistent state").
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct HardState {
    /// The latest term that this server has seen.
    pub term: Term,
    /// The candidate that received this server's vote in that term, if any.
    pub voted_for: Option<ServerId>,
}

/// The persistent state that a server starts from: the result of all its completed writes.
///
/// A server that loses its disk forgets its votes and the entries that it acknowledged, which can
/// violate Raft's safety. Never restart it with an empty disk under its old ID. Instead,
/// [remove](crate::Change::Remove) it and add a server with a new ID.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Saved<C> {
    /// The most recently written term and vote.
    pub hard_state: HardState,
    /// Metadata of the current snapshot, if any.
    pub snapshot: Option<Arc<Snapshot>>,
    /// A partially received snapshot and the number of bytes stored so far.
    pub partial: Option<(Arc<Snapshot>, u64)>,
    /// The log entries, starting at index 1 or after the last compacted entry.
    pub entries: Vec<Entry<C>>,
    /// The last applied index, if the state machine is itself durable. Use zero if the state
    /// machine is rebuilt from the snapshot and the log.
    pub applied: Index,
}

impl<C> Default for Saved<C> {
    fn default() -> Self {
        Saved {
            hard_state: HardState::default(),
            snapshot: None,
            partial: None,
            entries: Vec::new(),
            applied: Index::ZERO,
        }
    }
}

impl<C> Saved<C> {
    /// Updates this state with `write` and its `entries`.
    ///
    /// This method defines what a write means. Your storage can implement the same logic on its own
    /// files, or journal the writes and replay them through this method at startup.
    ///
    /// Snapshot data is not kept here. Once a chunk is durable elsewhere, you can clear its `data`
    /// before journaling the write, even for the final chunk. The leader then resends the last
    /// received chunk after a restart.
    pub fn apply(&mut self, write: &Write, entries: impl IntoIterator<Item = Entry<C>>) {
        self.hard_state = write.hard_state.unwrap_or(self.hard_state);
        if let Some(change) = &write.snapshot {
            self.apply_snapshot_write(change);
        }

        if let Some(to) = write.compact {
            let compacted = self.entries.partition_point(|entry| entry.index <= to);
            self.entries.drain(..compacted);
        }

        if let Some(log) = write.log {
            let kept = self
                .entries
                .partition_point(|entry| entry.index < log.first);
            self.entries.truncate(kept);
            self.entries.extend(entries);
        }
    }

    fn apply_snapshot_write(&mut self, change: &SnapshotWrite) {
        match change {
            SnapshotWrite::Taken(snapshot) => self.snapshot = Some(Arc::clone(snapshot)),
            SnapshotWrite::Part {
                snapshot,
                offset,
                data,
                installs: None,
            } => {
                let received = offset.saturating_add(data.len() as u64);
                self.partial = Some((Arc::clone(snapshot), received));
            }
            SnapshotWrite::Part {
                snapshot,
                installs: Some(install),
                ..
            } => {
                self.partial = None;
                self.snapshot = Some(Arc::clone(snapshot));
                if *install == Install::DropLog {
                    self.entries.clear();
                }
            }
        }
    }
}

/// An error returned when reporting a completed write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum WriteError {
    /// The server has not issued a write with this ID since it started.
    NeverIssued {
        /// The reported ID.
        id: WriteId,
    },
}

impl fmt::Display for WriteError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            WriteError::NeverIssued { id } => write!(f, "write {} was never issued", id.0),
        }
    }
}

impl core::error::Error for WriteError {}
