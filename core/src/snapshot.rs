//! Log compaction, and both sides of InstallSnapshot (§7; dissertation, chapter 5).
//!
//! A log cannot grow forever. Once entries have been applied, the state machine holds their
//! combined effect, so a *snapshot* of it can replace them. Raft needs only two facts about the
//! discarded entries: the position of the last one, for the consistency check of the next
//! AppendEntries, and the configuration in effect there. [`Snapshot`] holds both.
//!
//! Each server takes its own snapshots. The leader sends one only if a follower needs entries that
//! the leader has discarded (Figure 13):
//!
//! 1. The leader sends the snapshot in chunks.
//! 2. The follower writes each chunk and replies with the number of durable bytes, so the transfer
//!    can resume after message loss, duplication or a restart.
//! 3. After the last chunk, the follower *installs* the snapshot. If its log contains the
//!    snapshot's last entry, it keeps the later entries. Otherwise it discards its whole log.
//! 4. The follower restores its state machine from the snapshot, and normal replication resumes.
//!
//! For example, a leader has compacted entries 1 to 100 when a follower returns whose log ends at
//! entry 40. Entry 41 no longer exists, so the leader sends the snapshot and then continues with
//! entry 101.
//!
//! Clients keep writing during the transfer. If the leader compacted entry 101 meanwhile, the
//! follower would need another snapshot, and then another. Within its limits, the leader therefore
//! keeps those entries until the follower has caught up.
//!
//! The application owns the snapshot data, and the server only passes individual chunks through.
//! The `snapshot_transfer` module decides which chunk to send next.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use crate::config::Config;
use crate::configuration::Configuration;
use crate::entry::Command;
use crate::log::Log;
use crate::message::{Body, Message, ReceiveError};
use crate::note::{CommitReason, Note, Observer};
use crate::output::Output;
use crate::progress::{Heartbeat, Mode, Progress};
use crate::role::RoleState;
use crate::rule::Rule;
use crate::server::Server;
use crate::snapshot_transfer::{ChunkWindow, IncomingSnapshot};
use crate::types::{Index, Position, Round, ServerId, Term, WriteId};

/// Metadata for a snapshot of the state machine. The application stores the data.
///
/// A server records at most one snapshot per index, and sends none before that record is durable.
/// `last` and `taken_by` together therefore make a unique file name.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Snapshot {
    /// The last entry that the snapshot covers.
    pub last: Position,
    /// The configuration in effect at that entry, which may be joint.
    pub configuration: Arc<Configuration>,
    /// The server that took the snapshot.
    pub taken_by: ServerId,
    /// Size of the snapshot data. Zero is a valid size.
    pub size_bytes: u64,
}

impl Snapshot {
    /// Returns whether a correct leader of `term` could have this snapshot.
    fn is_possible_in(&self, term: Term) -> bool {
        // Entries start at index 1, and the log must be able to continue after the snapshot.
        let index_is_valid = self.last.index > Index::ZERO && self.last.index.0 < u64::MAX;
        // Entries start in term 1, and a leader has none from a later term than its own.
        let term_is_valid = self.last.term > Term(0) && self.last.term <= term;
        // `snapshot_taken` refuses to record a snapshot whose members are unknown.
        let has_members = self.configuration.members().is_some();
        index_is_valid && term_is_valid && has_members
    }
}

/// The snapshot change in a [`Write`](crate::Write).
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum SnapshotWrite {
    /// Makes a locally taken snapshot the current one. Its data is already durable.
    Taken(Arc<Snapshot>),
    /// Stores one chunk of a snapshot from the leader.
    Part {
        /// The snapshot that the chunk belongs to. If a different snapshot is partially stored,
        /// discard that one.
        snapshot: Arc<Snapshot>,
        /// Byte offset of the chunk. All earlier bytes have already been written.
        offset: u64,
        /// The chunk's contents.
        #[cfg_attr(feature = "serde", serde(with = "crate::serialization::bytes"))]
        data: Vec<u8>,
        /// Set on the last chunk, which makes this snapshot the current one.
        installs: Option<Install>,
    },
}

/// The effect of installing a snapshot on the stored log.
///
/// In both cases, the same write's [`compact`](crate::Write::compact) field discards the entries
/// that the snapshot covers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Install {
    /// The log contains the snapshot's last entry. Keep the entries after it.
    KeepLog,
    /// The log ends before the snapshot or conflicts with it. Delete the entire log.
    ///
    /// Delete it atomically, or from the last entry backward. If a crash leaves only the later
    /// entries, the server cannot tell that they are stale, and may refuse to start.
    DropLog,
}

/// A snapshot to restore into the state machine once write `after` is durable.
#[derive(Clone, Debug)]
pub(crate) struct PendingRestore {
    pub(crate) snapshot: Arc<Snapshot>,
    pub(crate) after: WriteId,
}

pub(crate) struct ReceivedChunk {
    pub(crate) snapshot: Arc<Snapshot>,
    pub(crate) offset: u64,
    pub(crate) data: Vec<u8>,
    /// Whether the chunk reaches the end of the snapshot.
    pub(crate) done: bool,
}

/// The reason that a follower stopped writing its buffered chunks.
#[derive(Clone, Copy)]
enum WriteOutcome {
    /// The next chunk has not arrived yet.
    NeedsChunk,
    /// The last chunk is queued for writing, and the snapshot is installed.
    Installed,
    /// The write queue is full, so a chunk was dropped. The leader will resend it.
    DiskBusy,
}

/// Returns the index up to which a snapshot at `covered` compacts `log`. The entries between the
/// two are the trailing entries.
pub(crate) fn compaction_index<C: Command>(log: &Log<C>, covered: Index, config: &Config) -> Index {
    let lowest = Index(covered.0.saturating_sub(config.trailing_entries));
    let mut index = covered;
    let mut bytes = 0_u64;
    while index > lowest
        && let Some(entry) = log.get(index)
    {
        bytes = bytes.saturating_add(entry.size_bytes());
        if bytes > config.max_trailing_bytes {
            break;
        }
        index = index.previous();
    }
    index.max(log.base().index)
}

/// Taking snapshots.
impl<C: Command, O: Observer> Server<C, O> {
    /// Reports a durable snapshot of the state machine as of `index`, compacts the log, and returns
    /// the snapshot's metadata.
    ///
    /// `index` must be the last index that the state machine had actually applied. If entries are
    /// applied on another thread, that can be lower than [`Server::last_applied`]. The covered
    /// entries are removed from the log, except for up to
    /// [`trailing_entries`](crate::Config::trailing_entries) of the newest. A leader also keeps
    /// those that a follower needs after a snapshot, within
    /// [`max_trailing_bytes`](crate::Config::max_trailing_bytes).
    ///
    /// Keep the data of the snapshots in [`Server::snapshots_in_use`], and of any that you are
    /// still creating. The previous snapshot stays in use until the write with
    /// [`SnapshotWrite::Taken`] is durable, because a crash before then restarts from it.
    ///
    /// # Errors
    ///
    /// Returns a [`SnapshotError`] if `index` has not been applied, is already covered by a
    /// snapshot or has no known configuration, if the snapshot is too large for followers to
    /// accept, or if too many snapshot writes are queued.
    pub fn snapshot_taken(
        &mut self,
        index: Index,
        size_bytes: u64,
    ) -> Result<Arc<Snapshot>, SnapshotError> {
        // A snapshot covers only applied entries, which are committed and never truncated (§7).
        if index > self.applied.min(self.log.last().index) {
            return Err(SnapshotError::NotApplied {
                applied: self.applied,
            });
        }
        let newest = self.snapshot.as_ref().map(|snapshot| snapshot.last.index);
        if index <= newest.unwrap_or(Index::ZERO) {
            return Err(SnapshotError::NotNewer);
        }
        // Compacting the log would leave a lagging follower with no way to catch up.
        if size_bytes > self.config.max_snapshot_bytes {
            return Err(SnapshotError::TooLarge);
        }

        // Use the configuration as of `index` (§7). A later one may still be truncated.
        let configuration = Arc::clone(self.configurations.at(index));
        if configuration.members().is_none() {
            return Err(SnapshotError::NoConfiguration);
        }
        // The checks above place `index` within the log, so it has a term.
        let term = self.log.term_at(index).unwrap_or_default();
        let snapshot = Arc::new(Snapshot {
            last: Position { term, index },
            configuration,
            taken_by: self.config.id,
            size_bytes,
        });

        // Queue the write first, so that nothing has changed if the queue is full.
        let to = self.compaction_index_for_followers(index);
        let write = SnapshotWrite::Taken(Arc::clone(&snapshot));
        self.queue_snapshot_write(write, Some(to))
            .ok_or(SnapshotError::DiskBusy)?;

        self.replace_snapshot(&snapshot);
        self.log.compact(to);
        self.configurations.compact(to);
        self.note(Note::SnapshotTaken {
            last: snapshot.last,
            compacted_to: to,
        });
        Ok(snapshot)
    }

    /// Returns the index up to which a snapshot at `covered` compacts the log, sparing the entries
    /// of each follower that is recovering from an earlier snapshot.
    fn compaction_index_for_followers(&self, covered: Index) -> Index {
        let config = &self.config;
        // Keeping only some of a follower's entries would not save it another snapshot.
        let can_keep_all_after = |&index: &Index| {
            (self.log.base().index..covered).contains(&index)
                && self.log.last().index.0.saturating_sub(index.0) < config.max_log_entries
                && self.log.command_bytes(index.next(), covered) <= config.max_trailing_bytes
        };

        self.followers()
            .iter()
            .filter_map(|follower| {
                follower.recovery_index(self.now, config.election_timeout_max_us)
            })
            .filter(can_keep_all_after)
            .fold(compaction_index(&self.log, covered, config), Index::min)
    }

    /// [Trims](Self::trim_log) the log if it is full. It could otherwise stay full, because another
    /// snapshot needs another entry.
    #[inline]
    pub(crate) fn trim_full_log(&mut self) {
        if self.log.len() >= self.config.max_log_entries {
            self.trim_log();
        }
    }

    /// Drops the entries that were kept for followers, and the trailing entries that lowered limits
    /// no longer allow. They stay on the disk until the next snapshot.
    #[cold]
    pub(crate) fn trim_log(&mut self) {
        if let Some(snapshot) = &self.snapshot {
            let to = compaction_index(&self.log, snapshot.last.index, &self.config);
            self.log.compact(to);
            self.configurations.compact(to);
        }
    }

    /// Makes `snapshot` the current one. Its write must be the last one queued.
    fn replace_snapshot(&mut self, snapshot: &Arc<Snapshot>) {
        let old = self.snapshot.replace(Arc::clone(snapshot));
        self.supersede(old, snapshot);

        // A restart ignores a partial snapshot that the current one covers.
        let covered = self
            .partial
            .take_if(|partial| partial.last.index <= snapshot.last.index);
        self.supersede(covered, snapshot);

        // The transfer of a covered snapshot can never finish.
        self.incoming
            .take_if(|abandoned| abandoned.snapshot.last.index <= snapshot.last.index);
    }

    /// Keeps `old` in use until the last queued write, which replaces it with `new`, is durable.
    fn supersede(&mut self, old: Option<Arc<Snapshot>>, new: &Arc<Snapshot>) {
        let durable = self.durability.durable();
        self.superseded.retain(|&(_, until)| until > durable);
        if let Some(old) = old
            && old != *new
        {
            self.superseded.push((old, self.durability.barrier()));
        }
    }
}

/// Sending snapshots.
impl<C: Command, O: Observer> Server<C, O> {
    /// Wraps a message in an output. InstallSnapshot becomes `Output::SendSnapshot`, so that the
    /// application attaches the data.
    pub(crate) fn output_for(&self, mut message: Message<C>) -> Output<C> {
        match &mut message.body {
            Body::InstallSnapshot {
                snapshot,
                offset,
                done,
                ..
            } => {
                let rest = snapshot.size_bytes.saturating_sub(*offset);
                let size_bytes = rest.min(self.config.snapshot_chunk_bytes);
                // The chunk size may have changed while the message was held.
                *done = size_bytes == rest;
                Output::SendSnapshot {
                    snapshot: Arc::clone(snapshot),
                    offset: *offset,
                    size_bytes,
                    message,
                }
            }
            _ => Output::Send(message),
        }
    }

    /// Sends a snapshot chunk, first starting a transfer if none is in progress and a slot is free.
    #[inline(never)]
    pub(crate) fn send_snapshot(
        &mut self,
        follower: &mut Progress,
        round: Round,
        slots_taken: u32,
    ) {
        if follower.mode() == Mode::Snapshot {
            self.refresh_transfer(follower);
            // A read needs only a reply, so its heartbeat does not have to be a chunk.
            if follower.pending_heartbeat() == Some(Heartbeat::Confirm) {
                return self.send_bare_heartbeat(follower, round);
            }
        } else {
            let started = self.try_start_snapshot(follower, slots_taken);
            if !started {
                // Send heartbeats so that the follower does not time out while it waits for a slot.
                follower.queue_for_snapshot(self.now);
                return self.send_bare_heartbeat(follower, round);
            }
        }

        let is_heartbeat = follower.pending_heartbeat().is_some();
        let Some(chunk) = follower.next_chunk(ChunkWindow::of(&self.config), round) else {
            return;
        };

        // Until the snapshot is recorded on disk, a crash could make this server take another at
        // the same index. Its bytes may differ, but the follower would resume the transfer.
        let after = self.durability.snapshot_barrier(chunk.snapshot.last.index);
        if is_heartbeat && after > self.durability.durable() {
            // The chunk will be held back, but the follower's election timer keeps running.
            self.send_bare_heartbeat(follower, round);
        }

        let body = Body::InstallSnapshot {
            snapshot: chunk.snapshot,
            offset: chunk.offset,
            // The application attaches the data. See `output_for`.
            data: Vec::new(),
            done: chunk.done,
            round,
        };
        // Like every message, the chunk also depends on the current term.
        let after = after.max(self.durability.hard_state_barrier());
        self.send_after(after, follower.id(), body);
    }

    fn try_start_snapshot(&mut self, follower: &mut Progress, slots_taken: u32) -> bool {
        let Some(snapshot) = self.snapshot.clone() else {
            debug_assert!(
                !self.config.raft_guarantees_hold(),
                "only snapshots take entries from the log"
            );
            return false;
        };
        if slots_taken >= self.config.max_snapshots_in_flight {
            return false;
        }

        self.note(Note::SnapshotStarted {
            follower: follower.id(),
            last: snapshot.last,
        });
        follower.send_snapshot(snapshot);
        true
    }

    /// Offers a silent follower the newest snapshot, so that it needs only one when it returns.
    ///
    /// A follower keeps its snapshot once it has answered, and while its first reply may still be
    /// in flight. Otherwise, frequent snapshots could restart the transfer forever.
    fn refresh_transfer(&mut self, follower: &mut Progress) {
        let timeout_us = self.config.election_timeout_max_us;
        let is_silent = follower.last_heard().after_us(timeout_us) <= self.now;
        if !is_silent {
            return;
        }
        let Some(newest) = &self.snapshot else {
            return;
        };

        let switched = follower.switch_snapshot(newest);
        if switched {
            self.note(Note::SnapshotStarted {
                follower: follower.id(),
                last: newest.last,
            });
        }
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
        let now = self.now;
        let current = self.round();
        let Some(follower) = self.record_reply(from, round) else {
            return;
        };

        if !installed {
            // A round that has not started would make every chunk look lost.
            let round = round.min(current);
            let due = follower.on_snapshot_ack(now, last.index, received, round, current);
            self.replication_due |= due;
            return;
        }

        // The follower now matches the leader up to the snapshot's last entry.
        if follower.mode() == Mode::Snapshot {
            self.note(Note::SnapshotSent {
                follower: from,
                last,
            });
        }
        self.update_match_index(from, last.index);
    }
}

/// Receiving snapshots.
impl<C: Command, O: Observer> Server<C, O> {
    /// Rejects a chunk that exceeds the size limit or that no correct leader could have sent.
    #[inline(never)]
    pub(crate) fn check_chunk(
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

        let fits = offset
            .checked_add(bytes)
            .is_some_and(|end| end <= snapshot.size_bytes && done == (end == snapshot.size_bytes));
        if !fits || !snapshot.is_possible_in(term) {
            return Err(ReceiveError::BadSnapshot { offset });
        }

        // A chunk from an earlier term is never stored. It only gets a reply with the current term.
        if term < self.hard_state.term {
            return Ok(());
        }
        self.check_committed_position(snapshot.last)
    }

    /// Handles an InstallSnapshot (Figure 13).
    #[inline(never)]
    pub(crate) fn on_install_snapshot(
        &mut self,
        leader: ServerId,
        term: Term,
        chunk: ReceivedChunk,
        round: Round,
    ) {
        let snapshot = &chunk.snapshot;

        // Refuse a request from an earlier term (§5.1). Its round belongs to that term, so the
        // reply must not echo it.
        if term != self.hard_state.term {
            return self.reply_to_chunk(leader, snapshot.last, 0, false, Round(0));
        }

        // Every chunk is a sign of life from the leader, and resets the election timer (§7).
        self.on_leader_contact(leader);
        if self.config.check_quorum {
            // The reply to a chunk waits for the disk. This one only shows that we are alive.
            self.send_interim_ack(leader, Index::ZERO, round);
        }

        // A snapshot at or below our commit index holds nothing new, and could move the state
        // machine backward. Report it as installed once the entries that it covers are durable.
        if snapshot.last.index <= self.commit && self.config.rule_enabled(Rule::NewerSnapshots) {
            self.incoming
                .take_if(|incoming| incoming.snapshot.last.index <= self.commit);
            return self.reply_to_chunk(leader, snapshot.last, snapshot.size_bytes, true, round);
        }

        // A leader's snapshots only get newer, so this is a late chunk of an abandoned transfer.
        if let Some(incoming) = &self.incoming
            && incoming.term == term
            && incoming.snapshot.last.index > snapshot.last.index
        {
            return;
        }

        let last = snapshot.last;
        let mut incoming = self.take_incoming_with(chunk, term);
        let outcome = self.write_chunks(&mut incoming, leader);
        let received = incoming.received;
        match outcome {
            WriteOutcome::Installed => {
                self.reply_to_chunk(leader, last, received, true, round);
            }
            WriteOutcome::NeedsChunk => {
                self.incoming = Some(incoming);
                self.reply_to_chunk(leader, last, received, false, round);
            }
            WriteOutcome::DiskBusy => self.incoming = Some(incoming),
        }
    }

    /// Takes the transfer that `chunk` belongs to out of `self.incoming`, or starts one in place of
    /// any other, and offers it the chunk.
    fn take_incoming_with(&mut self, chunk: ReceivedChunk, term: Term) -> IncomingSnapshot {
        let ReceivedChunk {
            snapshot,
            offset,
            data,
            done,
        } = chunk;

        // Resume only the very same snapshot. One that another server took at the same index may
        // have different bytes.
        let mut incoming = self
            .incoming
            .take()
            .filter(|incoming| incoming.snapshot == snapshot)
            .unwrap_or_else(|| IncomingSnapshot::new(snapshot, 0));
        incoming.term = term;

        // An empty chunk matters only at the end, where it can complete the snapshot.
        if done || !data.is_empty() {
            incoming.add(offset, data, self.config.max_snapshot_parts_in_flight);
        }
        incoming
    }

    /// Queues writes for the contiguous buffered chunks, and installs the snapshot once complete.
    fn write_chunks(&mut self, incoming: &mut IncomingSnapshot, leader: ServerId) -> WriteOutcome {
        while let Some(data) = incoming.take_next() {
            let snapshot = Arc::clone(&incoming.snapshot);
            let offset = incoming.received;
            let end = offset.saturating_add(data.len() as u64);
            let done = end == snapshot.size_bytes;

            // If the log has not been written up to the snapshot's last index, keeping it on disk
            // would leave a gap.
            let install = self.log_after_install(&snapshot);
            let written = self.durability.is_issued(snapshot.last.index);
            let on_disk = if written { install } else { Install::DropLog };

            let write = SnapshotWrite::Part {
                snapshot: Arc::clone(&snapshot),
                offset,
                data,
                installs: done.then_some(on_disk),
            };
            let barrier = self.queue_snapshot_write(write, None);
            if barrier.is_none() {
                return WriteOutcome::DiskBusy;
            }

            let old = self.partial.replace(Arc::clone(&snapshot));
            self.supersede(old, &snapshot);
            incoming.received = end;
            if done {
                self.install_snapshot(&snapshot, install, leader);
                return WriteOutcome::Installed;
            }
        }
        WriteOutcome::NeedsChunk
    }

    /// Queues a reply that is held until everything it reports is durable.
    fn reply_to_chunk(
        &mut self,
        leader: ServerId,
        last: Position,
        received: u64,
        installed: bool,
        round: Round,
    ) {
        // If the disk already has everything up to `last`, later writes need not delay the reply.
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

    /// Decides whether to keep the log, which is allowed only if it contains the snapshot's last
    /// entry (§7).
    fn log_after_install(&self, snapshot: &Snapshot) -> Install {
        if self.log.term_at(snapshot.last.index) == Some(snapshot.last.term) {
            Install::KeepLog
        } else {
            Install::DropLog
        }
    }

    /// Makes a completely received snapshot the current one (Figure 13, steps 5 to 8). The write
    /// of its last chunk must be the last one queued.
    ///
    /// Unlike step 6, this restores the state machine even if the log is kept, because it compacts
    /// entries that have not been applied yet.
    fn install_snapshot(&mut self, snapshot: &Arc<Snapshot>, install: Install, leader: ServerId) {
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
                self.use_snapshot_configuration(snapshot);
            }
        }

        self.incoming = None;
        self.replace_snapshot(snapshot);
        self.restoring = Some(PendingRestore {
            snapshot: Arc::clone(snapshot),
            after: self.durability.barrier(),
        });
        self.note(Note::SnapshotInstalled {
            last,
            kept_log: install == Install::KeepLog,
        });

        // A snapshot contains only committed entries (§7).
        self.commit = last.index;
        self.note(Note::CommitAdvanced {
            index: last.index,
            reason: CommitReason::LeaderSaid { leader },
        });
        self.check_configuration_committed();
        self.configuration_changed();
    }

    /// Replaces the configurations of a discarded log with the snapshot's (§7), unless one of the
    /// two rules for this is disabled.
    fn use_snapshot_configuration(&mut self, snapshot: &Snapshot) {
        let index = snapshot.last.index;
        if !self.config.rule_enabled(Rule::SnapshotDropsConfiguration) {
            self.configurations.rebase(index);
        } else if self.config.rule_enabled(Rule::ConfigurationInSnapshot) {
            self.configurations.reset(index, &snapshot.configuration);
        } else {
            let first = Arc::clone(self.configurations.at(Index::ZERO));
            self.configurations.reset(index, &first);
        }
    }
}

impl<C, O> Server<C, O> {
    /// Returns the current snapshot, which is used for restarts and sent to lagging followers.
    pub fn snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.snapshot.as_ref()
    }

    /// Returns the snapshot being received, if any, and the number of bytes received so far.
    pub fn incoming_snapshot(&self) -> Option<(&Arc<Snapshot>, u64)> {
        self.incoming
            .as_ref()
            .map(|incoming| (&incoming.snapshot, incoming.received))
    }

    /// Returns the snapshots whose data you must keep: the current one, any that a restart could
    /// still load or resume, any being sent to followers, and any being received.
    pub fn snapshots_in_use(&self) -> impl Iterator<Item = &Arc<Snapshot>> {
        let followers = match &self.role {
            RoleState::Leader(leader) => leader.followers.as_slice(),
            _ => &[],
        };
        let sent = followers.iter().filter_map(Progress::snapshot);
        let queued = self
            .outbox
            .iter()
            .filter_map(|(_, message)| match &message.body {
                Body::InstallSnapshot { snapshot, .. } => Some(snapshot),
                _ => None,
            });

        let received = self.incoming.as_ref().map(|incoming| &incoming.snapshot);
        let resumable = self
            .partial
            .as_ref()
            .filter(|&partial| Some(partial) != received);

        let durable = self.durability.durable();
        let recoverable = self
            .superseded
            .iter()
            .filter(move |(_, until)| *until > durable);

        self.snapshot
            .iter()
            .chain(recoverable.map(|(snapshot, _)| snapshot))
            .chain(sent.map(|(snapshot, _)| snapshot))
            .chain(queued)
            .chain([received, resumable].into_iter().flatten())
    }
}

/// An error returned by [`Server::snapshot_taken`]. The server's state is unchanged.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum SnapshotError {
    /// The snapshot covers entries that have not been delivered for applying.
    NotApplied {
        /// The last applied index.
        applied: Index,
    },
    /// The current snapshot already covers that index.
    NotNewer,
    /// The snapshot exceeds [`max_snapshot_bytes`](crate::Config::max_snapshot_bytes).
    TooLarge,
    /// Too many snapshot writes are queued. Retry later.
    DiskBusy,
    /// The server is still joining and does not know the configuration at that index, which a
    /// snapshot must include.
    NoConfiguration,
}

impl fmt::Display for SnapshotError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SnapshotError::NotApplied { applied } => {
                write!(f, "entries have only been applied up to index {applied}")
            }
            SnapshotError::NotNewer => {
                f.write_str("the current snapshot already covers this index")
            }
            SnapshotError::TooLarge => f.write_str("the snapshot exceeds max_snapshot_bytes"),
            SnapshotError::DiskBusy => f.write_str("too many pending disk writes"),
            SnapshotError::NoConfiguration => {
                f.write_str("the configuration at this index is unknown")
            }
        }
    }
}

impl core::error::Error for SnapshotError {}
