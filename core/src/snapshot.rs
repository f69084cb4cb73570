//! Snapshots: taking one and compacting the log, sending one in parts, and
//! receiving one (§7; dissertation, chapter 5).
//!
//! The core never sees more of a snapshot than one part in passing. Parts are
//! written as they arrive, and the answer says how many bytes are durable, so
//! that a transfer goes on after loss, repetition and restarts on both sides.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use crate::configuration::Configuration;
use crate::entry::Command;
use crate::log::Log;
use crate::message::{Body, Message, ReceiveError};
use crate::note::{CommitReason, Note, Observer};
use crate::output::Output;
use crate::parts::Incoming;
use crate::progress::{Mode, Progress};
use crate::role::RoleState;
use crate::rule::Rule;
use crate::server::Server;
use crate::types::{Index, Position, Round, ServerId, Term, WriteId};

/// What a snapshot covers. A name for its file is `last` with `taken_by`: nobody takes two
/// of the same entry.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Snapshot {
    /// The last entry that it covers.
    pub last: Position,
    /// The configuration at that entry, joint or not.
    pub configuration: Arc<Configuration>,
    /// Who took it.
    pub taken_by: ServerId,
    /// Its size. A state that takes no bytes is a state like any other.
    pub size_bytes: u64,
    /// It says what is covered, and brings no state: that is all that a witness is
    /// sent, and all that a server can give which lacks commands.
    pub omitted: bool,
}

/// What a write does to snapshots.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum SnapshotWrite {
    /// The caller's own snapshot, already durable, is from now on the one to
    /// start from.
    Taken(Arc<Snapshot>),
    /// A part of a snapshot that a leader sends.
    Part {
        /// Which snapshot. A part of another one than before replaces what was
        /// received of that.
        snapshot: Arc<Snapshot>,
        /// Where the part begins; the parts before are written already.
        offset: u64,
        /// The part.
        #[cfg_attr(feature = "serde", serde(with = "crate::serial::bytes"))]
        data: Vec<u8>,
        /// This was the last part: from now on, this snapshot is the one to start from.
        installs: Option<Install>,
    },
}

/// What becomes of the log when a snapshot is installed. What the snapshot covers is
/// forgotten either way, by the same write's [`compact`](crate::Write::compact).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Install {
    /// It has the snapshot's last entry: the entries that follow this one stay.
    KeepLog,
    /// It ends before, or is of another history: forget all of it, also what follows.
    DropLog,
}

/// A snapshot that becomes the state machine once this write is durable.
#[derive(Clone, Debug)]
pub(crate) struct Restoring {
    pub(crate) snapshot: Arc<Snapshot>,
    pub(crate) after: WriteId,
}

/// Taking one.
impl<C: Command, O: Observer> Server<C, O> {
    /// The caller has made a snapshot of its state machine, as it was after
    /// applying `index`, and made it durable; it has this size. The entries that
    /// it covers are removed from the log, all but the last
    /// [`trailing_entries`](crate::Config::trailing_entries). A server that
    /// [lacks commands](Server::has_commands) has no state to keep: its snapshot is
    /// [`omitted`](Snapshot::omitted), whatever its size.
    ///
    /// `index` is what the state machine really has applied; one on a thread of its own may be
    /// behind [`Server::last_applied`].
    ///
    /// To delete old ones, wait until the write that says [`SnapshotWrite::Taken`] is durable,
    /// since a crash before that starts from the one before. Then keep those that
    /// [`Server::snapshots_in_use`] names, and the one that is being made.
    pub fn snapshot_taken(
        &mut self,
        index: Index,
        size_bytes: u64,
    ) -> Result<Arc<Snapshot>, SnapshotError> {
        if index > self.applied.min(self.log.last().index) {
            return Err(SnapshotError::NotApplied {
                applied: self.applied,
            });
        }
        let newest = self.snapshot.as_ref().map(|snapshot| snapshot.last.index);
        if index <= newest.unwrap_or(Index::ZERO) {
            return Err(SnapshotError::NotNewer);
        }
        let configuration = Arc::clone(self.configurations.at(index));
        if configuration.members().is_none() {
            return Err(SnapshotError::NoConfiguration);
        }
        let term = self.log.term_at(index).unwrap_or_default();
        let omitted = !self.has_commands();
        let snapshot = Arc::new(Snapshot {
            last: Position { term, index },
            configuration,
            taken_by: self.config.id,
            size_bytes: if omitted { 0 } else { size_bytes },
            omitted,
        });
        let to = Index(index.0.saturating_sub(self.config.trailing_entries));
        let to = to.max(self.log.base().index);
        let write = SnapshotWrite::Taken(Arc::clone(&snapshot));
        if self.durability.snapshot_changed(write, Some(to)).is_none() {
            return Err(SnapshotError::DiskBusy);
        }
        self.snapshot = Some(Arc::clone(&snapshot));
        self.log.compact(to);
        self.configurations.compact(to);
        self.note(Note::SnapshotTaken {
            last: snapshot.last,
            compacted_to: to,
        });
        Ok(snapshot)
    }
}

/// The leader's side.
impl<C: Command, O: Observer> Server<C, O> {
    /// A part of a snapshot is filled in by whoever has the snapshot.
    pub(crate) fn output_of(&self, message: Message<C>) -> Output<C> {
        match &message.body {
            Body::InstallSnapshot {
                snapshot, offset, ..
            } => {
                let rest = snapshot.size_bytes.saturating_sub(*offset);
                Output::SendSnapshot {
                    snapshot: Arc::clone(snapshot),
                    offset: *offset,
                    size_bytes: rest.min(self.config.snapshot_chunk_bytes),
                    message,
                }
            }
            _ => Output::Send(message),
        }
    }

    /// Sends a part, and begins with the first.
    #[inline(never)]
    pub(crate) fn send_snapshot(&mut self, follower: &mut Progress, round: Round, busy: u32) {
        if follower.mode() != Mode::Snapshot {
            let Some(snapshot) = self.snapshot.clone() else {
                debug_assert!(
                    !self.config.is_raft(),
                    "only snapshots take entries from the log"
                );
                return self.send_bare_heartbeat(follower, round);
            };
            if busy >= self.config.max_snapshots_in_flight {
                // It must not time out while it waits for its turn.
                follower.wait_for_turn(self.now);
                return self.send_bare_heartbeat(follower, round);
            }
            self.note(Note::SnapshotStarted {
                follower: follower.id(),
                last: snapshot.last,
            });
            follower.send_snapshot(self.snapshot_for(follower.id(), snapshot));
        }
        let part = follower.send_part(self.config.snapshot_chunk_bytes, round);
        let Some((snapshot, offset, done)) = part else {
            return;
        };
        let body = Body::InstallSnapshot {
            snapshot,
            offset,
            data: Vec::new(),
            done,
            round,
        };
        self.send(follower.id(), body);
    }

    /// A witness needs to know what is covered, and nothing of what it says.
    fn snapshot_for(&self, follower: ServerId, snapshot: Arc<Snapshot>) -> Arc<Snapshot> {
        let is_witness = self.configurations.is_witness(self.commit, follower);
        if !is_witness || snapshot.omitted {
            return snapshot;
        }
        Arc::new(Snapshot {
            size_bytes: 0,
            omitted: true,
            ..Snapshot::clone(&snapshot)
        })
    }

    #[inline(never)]
    pub(crate) fn on_snapshot_reply(
        &mut self,
        from: ServerId,
        last: Position,
        received: u64,
        installed: bool,
        round: Round,
    ) {
        let current = self.round();
        let Some(follower) = self.hear_from(from, round) else {
            return;
        };
        if !installed {
            let due = follower.snapshot_received(last.index, received, (round, current));
            self.replication_due |= due;
            return;
        }
        let was_sending = follower.mode() == Mode::Snapshot;
        if was_sending {
            self.note(Note::SnapshotSent {
                follower: from,
                last,
            });
        }
        self.matched(from, last.index);
    }
}

/// The follower's side.
impl<C: Command, O: Observer> Server<C, O> {
    /// Refuses a part that no correct leader sends.
    #[inline(never)]
    pub(crate) fn check_part(
        &self,
        term: Term,
        snapshot: &Snapshot,
        offset: u64,
        bytes: u64,
        done: bool,
    ) -> Result<(), ReceiveError> {
        if snapshot.size_bytes > self.config.max_snapshot_bytes {
            return Err(ReceiveError::SnapshotTooLarge {
                size_bytes: snapshot.size_bytes,
            });
        }
        let end = offset.checked_add(bytes);
        let fits = end
            .is_some_and(|end| end <= snapshot.size_bytes && done == (end == snapshot.size_bytes));
        let possible = snapshot.last.index > Index::ZERO
            && snapshot.last.term > Term(0)
            && snapshot.last.term <= term
            && snapshot.last.index.0 < u64::MAX
            && (snapshot.size_bytes == 0 || !snapshot.omitted)
            && snapshot.configuration.members().is_some();
        if fits && possible {
            Ok(())
        } else {
            Err(ReceiveError::BadSnapshot { offset })
        }
    }

    #[inline(never)]
    pub(crate) fn on_install_snapshot(
        &mut self,
        leader: ServerId,
        term: Term,
        part: (Arc<Snapshot>, u64, Vec<u8>),
        done: bool,
        round: Round,
    ) {
        let (snapshot, offset, data) = part;
        if term == self.hard_state.term {
            self.heard_from_leader(leader);
        } else {
            // Of its round, which was another term's, the answer says nothing.
            return self.answer_part(leader, snapshot.last, 0, false, Round(0));
        }
        if snapshot.last.index <= self.commit && self.config.keeps(Rule::NewerSnapshots) {
            // What it covers is here already; the answer says so once it is durable.
            self.incoming = None;
            return self.answer_part(leader, snapshot.last, snapshot.size_bytes, true, round);
        }
        let same = self.incoming.take().filter(|i| i.snapshot == snapshot);
        let mut incoming = same.unwrap_or_else(|| Incoming::new(Arc::clone(&snapshot), 0));
        if done || !data.is_empty() {
            incoming.add(offset, data, self.config.max_snapshot_parts_in_flight);
        }
        let written = self.write_parts(&mut incoming, leader);
        let received = incoming.received;
        let installed = written == Ok(true);
        if !installed {
            self.incoming = Some(incoming);
        }
        if written.is_ok() {
            self.answer_part(leader, snapshot.last, received, installed, round);
        }
    }

    /// Writes what has arrived without a gap. Says whether the snapshot is whole and
    /// installed now, or that the disk is behind: the leader will send the rest again.
    fn write_parts(
        &mut self,
        incoming: &mut Incoming,
        leader: ServerId,
    ) -> Result<bool, SnapshotError> {
        while let Some(data) = incoming.take_next() {
            let snapshot = Arc::clone(&incoming.snapshot);
            let offset = incoming.received;
            let end = offset.saturating_add(data.len() as u64);
            let done = end == snapshot.size_bytes;
            let install = self.log_after_install(&snapshot);
            // A log that has not been written that far would go on after a gap.
            let written = self.durability.is_issued(snapshot.last.index);
            let on_disk = if written { install } else { Install::DropLog };
            let write = SnapshotWrite::Part {
                snapshot: Arc::clone(&snapshot),
                offset,
                data,
                installs: done.then_some(on_disk),
            };
            let taken = self.durability.snapshot_changed(write, None);
            taken.ok_or(SnapshotError::DiskBusy)?;
            incoming.received = end;
            if done {
                self.install(&snapshot, install, leader);
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn answer_part(
        &mut self,
        leader: ServerId,
        last: Position,
        received: u64,
        installed: bool,
        round: Round,
    ) {
        let after = if installed && last.index <= self.durability.stable() {
            self.durability.hard_state_barrier()
        } else {
            self.durability.barrier()
        };
        let body = Body::InstallSnapshotReply {
            last,
            received,
            installed,
            round,
        };
        self.send_after(after, leader, body);
    }

    /// §7: a log that has the snapshot's last entry goes on after it; any other
    /// is of another history.
    fn log_after_install(&self, snapshot: &Snapshot) -> Install {
        if self.log.term_at(snapshot.last.index) == Some(snapshot.last.term) {
            Install::KeepLog
        } else {
            Install::DropLog
        }
    }

    fn install(&mut self, snapshot: &Arc<Snapshot>, install: Install, leader: ServerId) {
        let last = snapshot.last;
        self.durability
            .install(last.index, install == Install::KeepLog);
        match install {
            Install::KeepLog => {
                self.log.compact(last.index);
                self.configurations.compact(last.index);
            }
            Install::DropLog => {
                self.log = Log::starting_after(last);
                if !self.config.keeps(Rule::SnapshotDropsConfiguration) {
                    self.configurations.rebase(last.index);
                } else if self.config.keeps(Rule::ConfigurationInSnapshot) {
                    self.configurations
                        .reset(last.index, &snapshot.configuration);
                } else {
                    let first = Arc::clone(self.configurations.at(Index::ZERO));
                    self.configurations.reset(last.index, &first);
                }
            }
        }
        self.incoming = None;
        self.snapshot = Some(Arc::clone(snapshot));
        self.restoring = Some(Restoring {
            snapshot: Arc::clone(snapshot),
            after: self.durability.barrier(),
        });
        self.note(Note::SnapshotInstalled {
            last,
            kept_log: install == Install::KeepLog,
        });
        self.commit = last.index;
        self.note(Note::CommitAdvanced {
            index: last.index,
            reason: CommitReason::LeaderSaid { leader },
        });
        self.configuration_settled();
        // It brings what a former witness lacked, unless it is a witness's itself.
        self.lacks_commands = snapshot.omitted || self.log.lacks_commands();
        self.configuration_changed();
    }
}

impl<C, O> Server<C, O> {
    /// The snapshot that a restart would begin with, and that followers get.
    pub fn snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.snapshot.as_ref()
    }

    /// The snapshot that is being received, and how many bytes of it are here.
    pub fn incoming_snapshot(&self) -> Option<(&Arc<Snapshot>, u64)> {
        let incoming = self.incoming.as_ref();
        incoming.map(|incoming| (&incoming.snapshot, incoming.received))
    }

    /// The snapshots whose bytes the caller has to keep: the latest one, those that
    /// followers are still receiving, and the one that this server is receiving itself.
    pub fn snapshots_in_use(&self) -> impl Iterator<Item = &Arc<Snapshot>> {
        let followers = match &self.role {
            RoleState::Leader(leader) => leader.followers.as_slice(),
            _ => &[],
        };
        let sent = followers.iter().filter_map(Progress::snapshot);
        let received = self.incoming.iter().map(|incoming| &incoming.snapshot);
        self.snapshot
            .iter()
            .chain(sent.map(|(snapshot, _)| snapshot))
            .chain(received)
    }
}

/// Why a snapshot was not taken up. Nothing changed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum SnapshotError {
    /// It covers entries that were not handed out to be applied.
    NotApplied {
        /// The last one that was.
        applied: Index,
    },
    /// There is one already that covers as much.
    NotNewer,
    /// Too many writes wait for the disk.
    DiskBusy,
    /// The server is new, and its log has not told it yet who decided at that entry:
    /// a snapshot has to say so.
    NoConfiguration,
}

impl fmt::Display for SnapshotError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SnapshotError::NotApplied { applied } => {
                write!(f, "only entries up to {applied} were applied")
            }
            SnapshotError::NotNewer => f.write_str("there is a snapshot that covers as much"),
            SnapshotError::DiskBusy => f.write_str("too many writes wait for the disk"),
            SnapshotError::NoConfiguration => f.write_str("nobody knows who decides there"),
        }
    }
}

impl core::error::Error for SnapshotError {}
