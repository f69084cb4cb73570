//! Which writes are under way, and therefore what of the memory is durable.
//!
//! The disk applies writes in order of their ids, but the caller may report
//! them in any order: a write counts only when all before it count too.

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

/// The most writes under way. What changes meanwhile is merged into the next one.
const MAX_WRITES: usize = 256;

/// The most changes of snapshots that wait for a write of their own.
const MAX_SNAPSHOT_WRITES: usize = 64;

#[derive(Clone, Copy, Debug)]
struct Pending {
    /// When it was asked for.
    since: Time,
    /// It vouches for the log up to here.
    log: Index,
    /// A snapshot up to here becomes the server's own.
    installs: Index,
    done: bool,
}

/// A change of a snapshot that waits for its write, and what it installs.
#[derive(Clone, Debug)]
struct SnapshotChange {
    write: Box<SnapshotWrite>,
    compact: Option<Index>,
    installs: Option<Index>,
}

/// Tracks the writes of one incarnation of a server.
#[derive(Clone, Debug)]
pub(crate) struct Durability {
    issued: WriteId,
    durable: WriteId,
    /// The writes after `durable`, one by one.
    pending: VecDeque<Pending>,
    /// The write that carries the current term and vote.
    hard_state_write: WriteId,
    hard_state_changed: bool,
    /// The first entry that no write has been issued for.
    unwritten: Option<Index>,
    snapshots: VecDeque<SnapshotChange>,
    /// The log up to here is on disk exactly as it is in memory.
    stable: Index,
    /// From here on, the disk has entries that a snapshot replaced: a crash came before they
    /// were removed. They go first, so that nothing new ever stands on them.
    leftover: Option<Index>,
    /// Whether anything of this is to be written: it is asked at every poll.
    has_changed: bool,
}

impl Durability {
    /// Starts with a log that came from the disk.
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
            has_changed: false,
        }
    }

    /// The disk has entries from here on that are not in the log.
    pub(crate) fn log_left_over(&mut self, first: Index) {
        self.leftover = Some(first);
        self.has_changed = true;
    }

    pub(crate) fn hard_state_changed(&mut self) {
        self.hard_state_changed = true;
        self.has_changed = true;
    }

    /// Entries were appended, the first of them here.
    pub(crate) fn log_changed(&mut self, first: Index) {
        self.unwritten = Some(self.unwritten.map_or(first, |other| other.min(first)));
        self.has_changed = true;
    }

    /// The entries from here on were removed. What is there on the disk, now or
    /// soon, must not vouch for what comes instead.
    pub(crate) fn log_removed(&mut self, first: Index) {
        self.log_changed(first);
        let kept = first.previous();
        self.stable = self.stable.min(kept);
        for pending in &mut self.pending {
            pending.log = pending.log.min(kept);
        }
    }

    /// Whether some write has brought the log up to here, as it is.
    pub(crate) fn is_issued(&self, index: Index) -> bool {
        self.unwritten.is_none_or(|first| index < first)
    }

    /// A part of a snapshot is to be written, or the caller's own snapshot to be
    /// recorded. Says after which write that is done, or `None` when too many wait.
    pub(crate) fn snapshot_changed(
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
        self.has_changed = true;
        Some(self.barrier())
    }

    /// The snapshot whose last part was just handed over takes effect with it,
    /// up to `last`. Unless the log goes on beyond it, nothing that was written
    /// to the log before counts any more.
    pub(crate) fn install(&mut self, last: Index, keep_log: bool) {
        if let Some(change) = self.snapshots.back_mut() {
            change.installs = Some(last);
            change.compact = Some(last);
        }
        if keep_log {
            self.unwritten = self.unwritten.map(|first| first.max(last.next()));
        } else {
            self.unwritten = None;
            self.stable = Index::ZERO;
            for pending in &mut self.pending {
                pending.log = Index::ZERO;
            }
        }
    }

    /// Whether something changed that may be written now.
    pub(crate) fn is_due(&self) -> bool {
        self.has_changed && self.pending.len() < MAX_WRITES
    }

    /// The write that covers everything that changed: all that queued up since
    /// the last one travels together.
    pub(crate) fn issue(&mut self, hard_state: HardState, last: Index, now: Time) -> Write {
        debug_assert!(self.is_due(), "a write changes something");
        self.issued = self.issued.next();
        let leftover = self.leftover.take();
        let change = match leftover {
            Some(_) => None,
            None => self.snapshots.pop_front(),
        };
        // The log goes with the last of several changes of snapshots, since it
        // may rest on them.
        let log = if let Some(first) = leftover {
            let last = first.previous();
            Some(LogWrite { first, last })
        } else if self.snapshots.is_empty() {
            self.unwritten.take().map(|first| LogWrite { first, last })
        } else {
            None
        };
        let hard_state = self.hard_state_changed.then_some(hard_state);
        if hard_state.is_some() {
            self.hard_state_write = self.issued;
            self.hard_state_changed = false;
        }
        self.has_changed = self.unwritten.is_some() || !self.snapshots.is_empty();
        let installs = change.as_ref().and_then(|change| change.installs);
        self.pending.push_back(Pending {
            since: now,
            log: log.map_or(Index::ZERO, |log| log.last),
            installs: installs.unwrap_or_default(),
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

    /// How many writes that are not durable yet come before the one with this id, if
    /// it is not either.
    fn place_of(&self, id: WriteId) -> Result<Option<usize>, WriteError> {
        if id == WriteId(0) || id > self.issued {
            return Err(WriteError::NeverIssued { id });
        }
        let place = id.0.checked_sub(self.durable.next().0);
        Ok(place.map(|place| place as usize))
    }

    /// Marks a write as done and moves the durable state forward.
    pub(crate) fn complete(&mut self, id: WriteId) -> Result<(), WriteError> {
        // Mostly it is the oldest.
        if id == self.durable.next()
            && let Some(oldest) = self.pending.pop_front()
        {
            self.mark_durable(oldest);
        } else if let Some(pending) = self.place_of(id)?.and_then(|at| self.pending.get_mut(at)) {
            pending.done = true;
        }
        self.move_forward();
        Ok(())
    }

    /// The same for a write and all before it.
    pub(crate) fn complete_up_to(&mut self, id: WriteId) -> Result<(), WriteError> {
        let place = self.place_of(id)?;
        let done = place.map_or(0, |place| place.saturating_add(1));
        for pending in self.pending.iter_mut().take(done) {
            pending.done = true;
        }
        self.move_forward();
        Ok(())
    }

    fn move_forward(&mut self) {
        while let Some(&oldest) = self.pending.front().filter(|pending| pending.done) {
            self.pending.pop_front();
            self.mark_durable(oldest);
        }
    }

    fn mark_durable(&mut self, oldest: Pending) {
        self.stable = self.stable.max(oldest.log).max(oldest.installs);
        self.durable = self.durable.next();
    }

    /// Since when the oldest write has been under way, if one is.
    pub(crate) fn writes_since(&self) -> Option<Time> {
        self.pending.front().map(|pending| pending.since)
    }

    /// The last index up to which memory and disk agree.
    pub(crate) fn stable(&self) -> Index {
        self.stable
    }

    /// The last write that is durable together with all before it.
    pub(crate) fn durable(&self) -> WriteId {
        self.durable
    }

    /// The write after which the current term and vote are durable.
    pub(crate) fn hard_state_barrier(&self) -> WriteId {
        if self.hard_state_changed {
            self.issued.next()
        } else {
            self.hard_state_write
        }
    }

    /// The write after which everything in memory is durable.
    pub(crate) fn barrier(&self) -> WriteId {
        // The log goes with the last of the snapshots' writes, and the hard state with the
        // first of all.
        let later = (self.snapshots.len() as u64).max(u64::from(self.unwritten.is_some()));
        let writes = if later > 0 {
            later.saturating_add(u64::from(self.leftover.is_some()))
        } else {
            u64::from(self.hard_state_changed)
        };
        WriteId(self.issued.0.saturating_add(writes))
    }
}

/// What the caller says of its disk.
impl<C: Command, O: Observer> Server<C, O> {
    /// This one write is durable. Writes may be reported in any order and more than
    /// once, and each of them must be, since a write says nothing of those before it:
    /// after one that is missing, nothing counts. A disk that makes many durable at
    /// once reports them by [`Server::written_up_to`].
    ///
    /// Ids start anew when a server starts: a report that was meant for an
    /// earlier start of it must not arrive here. A write that failed is not
    /// durable and never will be; stop the server and start it from its disk.
    pub fn written(&mut self, now: Time, id: WriteId) -> Result<(), WriteError> {
        self.durability.complete(id)?;
        self.writes_completed(now);
        Ok(())
    }

    /// This write is durable, and so are all that were handed out before it: one
    /// `fsync` often ends a whole group. Otherwise as [`Server::written`].
    pub fn written_up_to(&mut self, now: Time, id: WriteId) -> Result<(), WriteError> {
        self.durability.complete_up_to(id)?;
        self.writes_completed(now);
        Ok(())
    }

    fn writes_completed(&mut self, now: Time) {
        self.set_now(now);
        match self.role {
            RoleState::Candidate { .. } => self.count_own_vote(),
            RoleState::Leader(_) => {
                self.advance_commit();
                // Witnesses get what is on the leader's disk.
                self.replication_due |= self.configurations.has_witnesses(self.commit);
            }
            RoleState::Follower { .. } | RoleState::PreCandidate { .. } => {}
        }
    }

    /// Where in the outbox the first message is that waits for no write.
    pub(crate) fn ready_message(&self) -> Option<usize> {
        let durable = self.durability.durable();
        if self.outbox.front()?.0 <= durable {
            return Some(0);
        }
        self.outbox.iter().position(|(after, _)| *after <= durable)
    }

    pub(crate) fn take_message(&mut self, place: usize) -> Option<Output<C>> {
        // The usual case, in which the message is moved only once.
        if place == 0 && !matches!(self.outbox.front()?.1.body, Body::InstallSnapshot { .. }) {
            return Some(Output::Send(self.outbox.pop_front()?.1));
        }
        let (_, message) = self.outbox.remove(place)?;
        Some(self.output_of(message))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STATE: HardState = HardState {
        term: crate::types::Term(1),
        voted_for: None,
    };

    fn write(durability: &mut Durability, first: u64, last: u64) -> WriteId {
        durability.log_removed(Index(first));
        durability.issue(STATE, Index(last), Time(0)).id
    }

    #[test]
    fn what_queued_up_travels_together() {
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
    fn completions_out_of_order_count_in_order() {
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

    /// The ABA race: the completion of a write must not vouch for entries that
    /// replaced what it wrote.
    #[test]
    fn an_old_write_does_not_vouch_for_a_newer_entry() {
        let mut durability = Durability::new(Index(0));
        let old = write(&mut durability, 1, 3);
        let new = write(&mut durability, 2, 3);
        durability.complete(old).expect("issued");
        assert_eq!(durability.stable(), Index(1));
        durability.log_removed(Index(1));
        durability.complete(new).expect("issued");
        assert_eq!(durability.stable(), Index(0));
    }
}
