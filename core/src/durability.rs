//! Tracks which of a server's changes have reached the disk (Figure 2; dissertation 3.8).
//!
//! A vote or an acknowledgment is a promise that must survive a crash. A server that forgets its
//! vote can vote twice in one term, and one that forgets an entry can lose a committed command.
//! Figure 2 therefore has a server persist its term, vote and log before it responds.
//!
//! Blocking on every write would be slow, so this server delays the response instead:
//!
//! 1. It changes its state in memory at once, and records here what has changed.
//! 2. It tags each message with a *barrier*: the ID of the write that must complete before the
//!    message can be sent. That write may not have been issued yet.
//! 3. The next poll batches the changes into a [`Write`].
//! 4. The application reports the write as durable, which releases the messages behind it.
//!
//! For example, a follower whose last write was number 6 receives two AppendEntries before it is
//! polled. Write 7 holds the entries of both, and neither is acknowledged until that write is
//! durable.
//!
//! The disk applies writes in ID order, but the application may report completions in any order. A
//! write counts as durable only once all earlier writes have been reported too.

use alloc::boxed::Box;
use alloc::collections::VecDeque;

use crate::entry::Command;
use crate::message::Body;
use crate::note::Observer;
use crate::output::{HardState, LogWrite, Output, Write, WriteError};
use crate::role::RoleState;
use crate::server::Server;
use crate::snapshot::SnapshotWrite;
use crate::types::{Index, Time, WriteId};

/// Maximum number of pending writes. Further changes accumulate until a write completes.
const MAX_PENDING_WRITES: usize = 256;

/// Maximum number of queued snapshot changes, each of which needs its own write.
const MAX_SNAPSHOT_WRITES: usize = 64;

/// A write that has been issued and does not count as durable yet.
#[derive(Clone, Copy, Debug)]
struct PendingWrite {
    /// Time at which the write was issued.
    issued_at: Time,
    /// Last log index that this write makes durable, or zero if it leaves the log alone. Lowered if
    /// the log is truncated in the meantime.
    last_index: Index,
    /// Last index of the snapshot that this write installs, or zero.
    installs: Index,
    /// Last index of the locally taken snapshot that this write makes current, if any.
    takes: Option<Index>,
    /// Whether the application has reported this write as complete.
    done: bool,
}

/// A snapshot change that is queued for writing.
#[derive(Clone, Debug)]
struct SnapshotChange {
    write: Box<SnapshotWrite>,
    /// Index up to which the same write compacts the log.
    compact: Option<Index>,
    /// Last index of the snapshot, if this is the chunk that completes it.
    installs: Option<Index>,
}

impl SnapshotChange {
    fn takes(&self) -> Option<Index> {
        match &*self.write {
            SnapshotWrite::Taken(snapshot) => Some(snapshot.last.index),
            SnapshotWrite::Part { .. } => None,
        }
    }
}

/// Tracks the unwritten changes and pending writes of a server since it last started.
#[derive(Clone, Debug)]
pub(crate) struct Durability {
    /// The latest write that was issued. IDs start at 1, so `WriteId(0)` is always durable.
    issued: WriteId,
    /// The highest ID up to which all writes are durable.
    durable: WriteId,
    /// Writes issued after `durable`, in ID order.
    pending: VecDeque<PendingWrite>,
    /// The latest write that included the term and vote.
    hard_state_write: WriteId,
    /// Whether the term or vote has changed since that write.
    hard_state_changed: bool,
    /// First changed log index that no write covers yet.
    unwritten: Option<Index>,
    /// Snapshot changes that no write covers yet, oldest first.
    snapshots: VecDeque<SnapshotChange>,
    /// Last index up to which the log on disk matches the log in memory.
    stable: Index,
    /// First index of stale entries that a crash left on disk while a snapshot was replacing them.
    /// They are deleted first, so that no new entry is ever appended after them.
    leftover: Option<Index>,
    /// Whether there is anything to write, cached because every poll checks it. Set whenever a
    /// change is recorded in `hard_state_changed`, `unwritten`, `snapshots` or `leftover`, and
    /// recomputed by `issue`.
    dirty: bool,
}

impl Durability {
    /// Creates a tracker for a recovered log that is durable up to `last`.
    pub(crate) fn new(last: Index) -> Durability {
        Durability {
            issued: WriteId(0),
            durable: WriteId(0),
            pending: VecDeque::new(),
            hard_state_write: WriteId(0),
            hard_state_changed: false,
            unwritten: None,
            snapshots: VecDeque::new(),
            stable: last,
            leftover: None,
            dirty: false,
        }
    }

    /// Schedules the deletion of stale entries on disk, from `first` onward.
    pub(crate) fn discard_stale_entries(&mut self, first: Index) {
        self.leftover = Some(first);
        self.dirty = true;
    }

    pub(crate) fn hard_state_changed(&mut self) {
        self.hard_state_changed = true;
        self.dirty = true;
    }

    /// Records that entries were appended, starting at `first`.
    pub(crate) fn log_changed(&mut self, first: Index) {
        self.unwritten = Some(self.unwritten.map_or(first, |other| other.min(first)));
        self.dirty = true;
    }

    /// Records that the log was truncated from `first` onward. Completed and pending writes of the
    /// old entries must not count for their replacements.
    pub(crate) fn log_truncated(&mut self, first: Index) {
        self.log_changed(first);
        let kept = first.previous();
        self.stable = self.stable.min(kept);
        for pending in &mut self.pending {
            pending.last_index = pending.last_index.min(kept);
        }
    }

    /// Returns whether writes have been issued for the current log up to `index`.
    pub(crate) fn is_issued(&self, index: Index) -> bool {
        self.unwritten.is_none_or(|first| index < first)
    }

    /// Queues the write of a received chunk or a locally taken snapshot. Returns the barrier for
    /// it, or `None` if the queue is full.
    fn queue_snapshot_change(
        &mut self,
        write: SnapshotWrite,
        compact: Option<Index>,
    ) -> Option<WriteId> {
        if self.snapshots.len() >= MAX_SNAPSHOT_WRITES {
            return None;
        }

        self.snapshots.push_back(SnapshotChange {
            write: Box::new(write),
            compact,
            installs: None,
        });
        self.dirty = true;
        Some(self.barrier())
    }

    /// Marks the most recently queued chunk as installing a snapshot that ends at `last`. Unless
    /// `keep_log` is set, earlier log writes no longer count.
    pub(crate) fn install(&mut self, last: Index, keep_log: bool) {
        if let Some(change) = self.snapshots.back_mut() {
            change.installs = Some(last);
            change.compact = Some(last);
        }

        if keep_log {
            // The snapshot replaces the entries up to `last`, so they need no write.
            self.unwritten = self.unwritten.map(|first| first.max(last.next()));
        } else {
            self.unwritten = None;
            self.stable = Index::ZERO;
            for pending in &mut self.pending {
                pending.last_index = Index::ZERO;
            }
        }
    }

    /// Returns whether there are changes to write and room for another pending write.
    pub(crate) fn is_due(&self) -> bool {
        self.dirty && self.pending.len() < MAX_PENDING_WRITES
    }

    /// Issues a write that batches the accumulated changes, including at most one snapshot change.
    pub(crate) fn issue(&mut self, hard_state: HardState, last: Index, now: Time) -> Write {
        debug_assert!(self.is_due(), "a write changes something");
        self.issued = self.issued.next();

        // Stale entries are deleted before any snapshot change or new entry is written.
        let leftover = self.leftover.take();
        let change = match leftover {
            Some(_) => None,
            None => self.snapshots.pop_front(),
        };
        let log = self.take_log_write(leftover, last);

        // The term and vote never wait, so a term is on disk no later than its first entry.
        let hard_state = self.hard_state_changed.then_some(hard_state);
        if hard_state.is_some() {
            self.hard_state_write = self.issued;
            self.hard_state_changed = false;
        }
        self.dirty = self.unwritten.is_some() || !self.snapshots.is_empty();

        let installs = change.as_ref().and_then(|change| change.installs);
        self.pending.push_back(PendingWrite {
            issued_at: now,
            last_index: log.map_or(Index::ZERO, |log| log.last),
            installs: installs.unwrap_or_default(),
            takes: change.as_ref().and_then(SnapshotChange::takes),
            done: false,
        });

        let compact = change.as_ref().and_then(|change| change.compact);
        Write {
            id: self.issued,
            hard_state,
            snapshot: change.map(|change| change.write),
            compact,
            log,
        }
    }

    /// Takes the log change for the write that is being issued.
    ///
    /// New entries may depend on the queued snapshot changes, so they wait for the last of those.
    fn take_log_write(&mut self, leftover: Option<Index>, last: Index) -> Option<LogWrite> {
        if let Some(first) = leftover {
            let last = first.previous();
            Some(LogWrite { first, last })
        } else if self.snapshots.is_empty() {
            self.unwritten.take().map(|first| LogWrite { first, last })
        } else {
            None
        }
    }

    /// Returns the position of write `id` in `pending`, or `None` if it is already durable.
    fn pending_position(&self, id: WriteId) -> Result<Option<usize>, WriteError> {
        if id == WriteId(0) || id > self.issued {
            return Err(WriteError::NeverIssued { id });
        }
        let position = id.0.checked_sub(self.durable.next().0);
        Ok(position.map(|position| position as usize))
    }

    /// Marks a write as complete and advances the durable state as far as possible.
    pub(crate) fn complete(&mut self, id: WriteId) -> Result<(), WriteError> {
        // Fast path: writes usually complete in order.
        if id == self.durable.next()
            && let Some(oldest) = self.pending.pop_front()
        {
            self.mark_durable(oldest);
        } else if let Some(at) = self.pending_position(id)?
            && let Some(pending) = self.pending.get_mut(at)
        {
            pending.done = true;
        }
        self.advance_durable();
        Ok(())
    }

    /// Marks a write and all earlier writes as complete.
    pub(crate) fn complete_up_to(&mut self, id: WriteId) -> Result<(), WriteError> {
        let position = self.pending_position(id)?;
        let done = position.map_or(0, |position| position.saturating_add(1));
        for pending in self.pending.iter_mut().take(done) {
            pending.done = true;
        }
        self.advance_durable();
        Ok(())
    }

    fn advance_durable(&mut self) {
        while let Some(&oldest) = self.pending.front().filter(|pending| pending.done) {
            self.pending.pop_front();
            self.mark_durable(oldest);
        }
    }

    fn mark_durable(&mut self, oldest: PendingWrite) {
        self.stable = self.stable.max(oldest.last_index).max(oldest.installs);
        self.durable = self.durable.next();
    }

    pub(crate) fn oldest_pending_time(&self) -> Option<Time> {
        self.pending.front().map(|pending| pending.issued_at)
    }

    pub(crate) fn stable(&self) -> Index {
        self.stable
    }

    pub(crate) fn durable(&self) -> WriteId {
        self.durable
    }

    /// Returns the write after which the current term and vote are durable.
    pub(crate) fn hard_state_barrier(&self) -> WriteId {
        if self.hard_state_changed {
            self.issued.next()
        } else {
            self.hard_state_write
        }
    }

    /// Returns the write after which the snapshot that this server took at `last` is durable.
    pub(crate) fn snapshot_barrier(&self, last: Index) -> WriteId {
        let is_queued = self
            .snapshots
            .iter()
            .any(|change| change.takes() == Some(last));
        if is_queued {
            return self.barrier();
        }

        // A snapshot that is neither queued nor pending is durable already.
        let position = self
            .pending
            .iter()
            .position(|write| write.takes == Some(last));
        let writes = position.map_or(0, |position| (position as u64).saturating_add(1));
        WriteId(self.durable.0.saturating_add(writes))
    }

    /// Returns the write after which all current in-memory state is durable.
    pub(crate) fn barrier(&self) -> WriteId {
        // Predict how many writes `issue` will need: the hard state goes in the first one, and the
        // log goes with the last snapshot change. Deleting stale entries takes a write before
        // those, which can carry the hard state but nothing else.
        let later = (self.snapshots.len() as u64).max(u64::from(self.unwritten.is_some()));
        let writes = if later > 0 {
            later.saturating_add(u64::from(self.leftover.is_some()))
        } else {
            u64::from(self.hard_state_changed)
        };
        WriteId(self.issued.0.saturating_add(writes))
    }
}

/// Reporting completed writes.
impl<C: Command, O: Observer> Server<C, O> {
    /// Reports that write `id` is durable.
    ///
    /// Writes can be reported in any order and more than once. Every write must be reported,
    /// because a write has no effect until all earlier ones have been. To report a whole batch, use
    /// [`Server::written_up_to`].
    ///
    /// Write IDs start over when a server restarts, so never report a write from before a restart.
    /// If a write fails, do not report it: stop the server and restart it from its disk.
    ///
    /// # Errors
    ///
    /// Returns [`WriteError::NeverIssued`] if this server has not issued a write with that ID.
    pub fn written(&mut self, now: Time, id: WriteId) -> Result<(), WriteError> {
        self.durability.complete(id)?;
        self.writes_completed(now);
        Ok(())
    }

    /// Reports that write `id` and all earlier writes are durable, for example after one `fsync`
    /// for a batch. See [`Server::written`] for details.
    ///
    /// # Errors
    ///
    /// Returns [`WriteError::NeverIssued`] if this server has not issued a write with that ID.
    pub fn written_up_to(&mut self, now: Time, id: WriteId) -> Result<(), WriteError> {
        self.durability.complete_up_to(id)?;
        self.writes_completed(now);
        Ok(())
    }

    /// Acts on newly durable state. A server counts toward a quorum only with what is on its disk:
    /// a candidate with its vote (Figure 2), and a leader with its entries (dissertation 10.2.1).
    fn writes_completed(&mut self, now: Time) {
        self.set_now(now);
        self.check_vote_written();
        match self.role {
            RoleState::Candidate { .. } => self.count_own_vote(),
            RoleState::Leader(_) => self.advance_commit(),
            RoleState::Follower { .. } | RoleState::PreCandidate { .. } => {}
        }
    }

    /// Queues a snapshot change and returns its barrier, or `None` if the queue is full.
    ///
    /// Unwritten entries go with the last queued snapshot change, so the acknowledgments that wait
    /// for them must now wait for this one.
    pub(crate) fn queue_snapshot_write(
        &mut self,
        write: SnapshotWrite,
        compact: Option<Index>,
    ) -> Option<WriteId> {
        // The write that would have carried the unwritten entries, if there are any.
        let log_write = self.durability.unwritten.map(|_| self.durability.barrier());
        let barrier = self.durability.queue_snapshot_change(write, compact)?;

        for (after, _) in &mut self.outbox {
            if Some(*after) == log_write {
                *after = barrier;
            }
        }
        Some(barrier)
    }

    /// Returns the outbox position of the first message whose barrier is durable.
    pub(crate) fn first_ready_message(&self) -> Option<usize> {
        let durable = self.durability.durable();
        let (first_barrier, _) = self.outbox.front()?;
        if *first_barrier <= durable {
            return Some(0);
        }
        self.outbox.iter().position(|(after, _)| *after <= durable)
    }

    pub(crate) fn take_message(&mut self, position: usize) -> Option<Output<C>> {
        // Fast path that moves the message only once.
        if position == 0 && !matches!(self.outbox.front()?.1.body, Body::InstallSnapshot { .. }) {
            return Some(Output::Send(self.outbox.pop_front()?.1));
        }

        let (_, message) = self.outbox.remove(position)?;
        Some(self.output_for(message))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STATE: HardState = HardState {
        term: crate::types::Term(1),
        voted_for: None,
    };

    /// Issues a write that replaces the log from `first` onward with entries up to `last`.
    fn write(durability: &mut Durability, first: u64, last: u64) -> WriteId {
        durability.log_truncated(Index(first));
        durability.issue(STATE, Index(last), Time(0)).id
    }

    #[test]
    fn queued_changes_are_batched_into_one_write() {
        let mut durability = Durability::new(Index(0));
        durability.hard_state_changed();
        durability.log_changed(Index(1));
        durability.log_changed(Index(2));

        let write = durability.issue(STATE, Index(2), Time(0));
        assert_eq!(write.hard_state, Some(STATE));
        let (first, last) = (Index(1), Index(2));
        assert_eq!(write.log, Some(LogWrite { first, last }));
        assert!(!durability.is_due());
    }

    #[test]
    fn write_is_durable_only_after_earlier_writes_complete() {
        let mut durability = Durability::new(Index(0));
        let first = write(&mut durability, 1, 1);
        let second = write(&mut durability, 2, 2);

        durability.complete(second).expect("issued");
        assert_eq!(durability.stable(), Index(0));
        assert_eq!(durability.durable(), WriteId(0));

        durability.complete(first).expect("issued");
        assert_eq!(durability.stable(), Index(2));
        assert_eq!(durability.durable(), second);
    }

    /// Regression test for an ABA race: completing a write must not mark the entries that replaced
    /// its contents as durable.
    #[test]
    fn old_write_does_not_make_replacement_entries_durable() {
        let mut durability = Durability::new(Index(0));
        let old = write(&mut durability, 1, 3);
        let new = write(&mut durability, 2, 3);

        durability.complete(old).expect("issued");
        assert_eq!(durability.stable(), Index(1));

        durability.log_truncated(Index(1));
        durability.complete(new).expect("issued");
        assert_eq!(durability.stable(), Index(0));
    }
}
