//! History of client operations, which is the input to the linearizability check.
//!
//! Each operation has one record, created when its client first sends it. Records are stored in
//! shared chunks, so a checkpoint copies only a few pointers.
//!
//! Beyond 100,000 operations, the oldest records are evicted. A few of them are *pinned* and can
//! still be looked up, such as a write that waits in a minority while another client sends 100,000
//! requests. To see every operation of a run once, read [`History::just_forgotten`] after each event,
//! and [`History::remembered`] at the end.

mod bounded_list;
mod key_search;

use bounded_list::SlidingWindow;
pub use key_search::{KeyAnalysis, KeySearch, LinearizabilityResult};
use raftworks_core::{Index, ServerId, Time};
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::{ClientId, Command, CommandResult, Invocation, ReadMode};

/// A position in a run: an event index and its time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Moment {
    /// Index of the event.
    pub event: u64,
    /// Virtual time of the event.
    pub time: Time,
}

/// Status of an operation, as seen by its client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum OperationStatus {
    /// The client is still waiting for a response.
    Pending,
    /// The client received a successful response.
    Completed {
        /// Arrival of the response.
        at: Moment,
        /// Server that responded.
        by: ServerId,
        /// Result in the response.
        outcome: CommandResult,
        /// Log index of the command or, for a read, the last index that the server had applied.
        index: Index,
    },
    /// The client gave up without learning the result. The operation may still take effect.
    Abandoned {
        /// Position at which the client gave up.
        at: Moment,
    },
    /// The client was told that the operation failed, meaning that it did not and never will take
    /// effect.
    Failed {
        /// Arrival of the response.
        at: Moment,
        /// Server that responded.
        by: ServerId,
    },
}

/// Effect of a command, recorded when the first server applies it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CommandEffect {
    /// Log index at which the command took effect.
    pub index: Index,
    /// Result of the command.
    pub outcome: CommandResult,
    /// Position at which the command was first applied.
    pub at: Moment,
}

/// Maximum number of contacted servers to retain per operation.
const MAX_CONTACTED: usize = 6;

/// The servers that a client most recently contacted for one operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ContactedServers {
    /// Server IDs, oldest first. If `count` is smaller than the array, the rest is unused.
    servers: [u8; MAX_CONTACTED],
    /// Number of attempts, including those that no longer fit in `servers`.
    count: u32,
}

impl ContactedServers {
    fn push(&mut self, server: ServerId) {
        if self.count as usize >= MAX_CONTACTED {
            self.servers.rotate_left(1);
        }
        let last = (self.count as usize).min(MAX_CONTACTED - 1);
        self.servers[last] = server.0 as u8;
        self.count += 1;
    }

    /// Returns the total number of attempts.
    pub fn count(&self) -> u32 {
        self.count
    }

    /// Returns the servers of up to six most recent attempts, oldest first.
    pub fn servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.servers
            .iter()
            .take(self.count as usize)
            .map(|&id| ServerId(u64::from(id)))
    }
}

/// History record of one client operation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OperationRecord {
    /// Number of the operation within the run, starting at 0.
    pub number: u64,
    /// Client that issued the operation.
    pub client: ClientId,
    /// Requested operation.
    pub invocation: Invocation,
    /// Position at which the client first sent the request.
    pub invoked: Moment,
    /// Servers that the client contacted.
    pub contacted: ContactedServers,
    /// Effect of the command, once any server has applied it.
    pub effect: Option<CommandEffect>,
    /// Current status of the operation.
    pub status: OperationStatus,
    /// Index of the latest write to the key that any client had observed before this operation
    /// began.
    pub(crate) min_version: Index,
    /// Highest index of any command that had completed before this operation began.
    pub(crate) must_follow: Index,
}

impl OperationRecord {
    /// Returns whether this is a stale read, which may return a value of any age.
    pub fn is_stale_read(&self) -> bool {
        matches!(
            self.invocation,
            Invocation::Read {
                mode: ReadMode::Stale,
                ..
            }
        )
    }

    /// Returns the position at which the client received a success or failure response, if it has.
    pub fn returned(&self) -> Option<Moment> {
        match self.status {
            OperationStatus::Completed { at, .. } | OperationStatus::Failed { at, .. } => Some(at),
            OperationStatus::Pending | OperationStatus::Abandoned { .. } => None,
        }
    }

    /// Returns the position at which the client received a response or gave up, if it has.
    pub fn ended(&self) -> Option<Moment> {
        match self.status {
            OperationStatus::Pending => None,
            OperationStatus::Completed { at, .. }
            | OperationStatus::Abandoned { at }
            | OperationStatus::Failed { at, .. } => Some(at),
        }
    }
}

/// Number of each client's latest operations that are pinned. It is twice what a manual client can
/// have pending.
const PINNED_PER_CLIENT: u64 = 32;

/// The client operations of a run, in order of invocation.
#[derive(Clone, Debug, Default)]
pub struct History {
    records: SlidingWindow<OperationRecord>,
    /// Evicted records that are still needed, in order of invocation.
    pinned: ChunkedVec<OperationRecord>,
    /// Records that the current event has evicted or released, and that are not pinned.
    just_forgotten: ChunkedVec<OperationRecord>,
    /// Mapping from sequence number to operation number, for each client.
    clients: Vec<SlidingWindow<u64>>,
}

impl History {
    /// Returns the number of operations invoked, including evicted ones.
    pub fn len(&self) -> u64 {
        self.records.end()
    }

    /// Returns whether no operation has been invoked.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the number of old operations that have been evicted.
    pub fn evicted(&self) -> u64 {
        self.records.start()
    }

    /// Returns the operations that the latest event has dropped. All of them have ended.
    pub fn just_forgotten(&self) -> impl Iterator<Item = &OperationRecord> {
        self.just_forgotten.iter()
    }

    /// Returns the operation with the given number, if it is retained or pinned.
    pub fn get(&self, number: u64) -> Option<&OperationRecord> {
        self.records
            .get(number)
            .or_else(|| self.pinned.get(self.pinned_position(number)?))
    }

    fn get_mut(&mut self, number: u64) -> Option<&mut OperationRecord> {
        if number >= self.records.start() {
            return self.records.get_mut(number);
        }
        self.pinned.get_mut(self.pinned_position(number)?)
    }

    #[cold]
    fn pinned_position(&self, number: u64) -> Option<usize> {
        let position = self.pinned.partition_point(|old| old.number < number);
        (self.pinned.get(position)?.number == number).then_some(position)
    }

    /// Returns the retained operations in order of invocation.
    pub fn records(&self) -> impl Iterator<Item = &OperationRecord> {
        self.records.iter()
    }

    /// Returns the evicted operations that can still be looked up, in order of invocation.
    pub fn pinned(&self) -> impl Iterator<Item = &OperationRecord> {
        self.pinned.iter()
    }

    /// Returns the pinned operations, and then the retained ones.
    pub fn remembered(&self) -> impl Iterator<Item = &OperationRecord> {
        self.pinned().chain(self.records())
    }

    /// Looks up an operation by client and sequence number.
    pub fn get_by_sequence(&self, client: ClientId, sequence: u64) -> Option<&OperationRecord> {
        self.get(self.number_of(client, sequence)?)
    }

    fn number_of(&self, client: ClientId, sequence: u64) -> Option<u64> {
        let numbers = self.clients.get(client.0 as usize)?;
        // Sequence numbers start at 1.
        if let Some(&number) = numbers.get(sequence.checked_sub(1)?) {
            return Some(number);
        }

        let mut pinned = self.pinned.iter();
        let record =
            pinned.find(|old| old.client == client && old.invocation.sequence() == sequence);
        Some(record?.number)
    }

    /// Frees the records that the previous event dropped.
    #[inline]
    pub(crate) fn begin_event(&mut self) {
        if !self.just_forgotten.is_empty() {
            self.just_forgotten = ChunkedVec::default();
        }
    }

    /// Chooses the pinned records if the next one will evict the oldest.
    ///
    /// It pins the operations that are pending or overlap the retained ones in time, the latest of
    /// each client, and those for which `may_repeat` holds.
    #[inline]
    pub(crate) fn make_room(&mut self, may_repeat: impl Fn(&OperationRecord) -> bool) {
        let Some(oldest) = self.records.next_to_evict() else {
            return;
        };
        let first_retained = self.records.get(self.evicted() + oldest.len() as u64);
        let start = first_retained.map(|record| record.invoked);

        let earlier = std::mem::take(&mut self.pinned);
        for record in earlier.iter().chain(oldest.iter()) {
            let overlaps = record.ended().is_none() || record.ended() >= start;
            let latest = self.clients[record.client.0 as usize].end();
            let is_recent = record.invocation.sequence() + PINNED_PER_CLIENT > latest;

            let list = if overlaps || is_recent || may_repeat(record) {
                &mut self.pinned
            } else {
                &mut self.just_forgotten
            };
            list.push(record.clone());
        }
    }

    /// Records the invocation of an operation and returns its number. Call [`Self::make_room`] first.
    pub(crate) fn begin(
        &mut self,
        client: ClientId,
        invocation: &Invocation,
        now: Moment,
        min_version: Index,
        must_follow: Index,
    ) -> u64 {
        let number = self.records.end();

        let slot = client.0 as usize;
        if self.clients.len() <= slot {
            self.clients.resize_with(slot + 1, SlidingWindow::default);
        }
        // Clients invoke operations in sequence order, so this only ever appends.
        while self.clients[slot].end() < invocation.sequence() {
            self.clients[slot].push(number);
        }

        self.records.push(OperationRecord {
            number,
            client,
            invocation: invocation.clone(),
            invoked: now,
            contacted: ContactedServers::default(),
            effect: None,
            status: OperationStatus::Pending,
            min_version,
            must_follow,
        });
        number
    }

    pub(crate) fn record_attempt(&mut self, number: u64, server: ServerId) {
        if let Some(record) = self.get_mut(number) {
            record.contacted.push(server);
            // An abandoned operation that is resent remains one operation, from its first
            // invocation: either attempt may be the one that takes effect.
            record.status = OperationStatus::Pending;
        }
    }

    /// Records the first application of a command. Returns `false` if the history has no matching
    /// invocation.
    pub(crate) fn record_effect(&mut self, command: &Command, effect: CommandEffect) -> bool {
        let Some(number) = self.number_of(command.client(), command.sequence()) else {
            return false;
        };
        let Some(record) = self.get_mut(number) else {
            return false;
        };
        record.effect = Some(effect);
        true
    }

    /// Forgets the effects of all entries after index `kept`.
    pub(crate) fn discard_after(&mut self, kept: Index) {
        let oldest = self.pinned().next().map(|record| record.number);
        for number in oldest.unwrap_or(self.evicted())..self.len() {
            if let Some(record) = self.get_mut(number) {
                record.effect.take_if(|effect| effect.index > kept);
                record.must_follow = record.must_follow.min(kept);
            }
        }
    }

    pub(crate) fn set_status(&mut self, number: u64, status: OperationStatus) {
        if let Some(record) = self.get_mut(number) {
            record.status = status;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_operation_is_forgotten_once_or_remembered() {
        let mut history = History::default();
        let mut numbers = Vec::new();
        let mut read = |client: u32, sequence: u64, ends: bool| {
            let at = Moment {
                event: history.len(),
                time: Time(history.len()),
            };
            let invocation = Invocation::Read {
                sequence,
                key: "x".into(),
                mode: ReadMode::Index,
            };

            history.begin_event();
            history.make_room(|record| record.number == 9);
            let number = history.begin(ClientId(client), &invocation, at, Index::ZERO, Index::ZERO);
            if ends {
                history.set_status(number, OperationStatus::Abandoned { at });
            }
            numbers.extend(history.just_forgotten().map(|record| record.number));
        };
        read(0, 1, true);
        for sequence in 1..=200_000 {
            read(1, sequence, sequence != 5);
        }

        numbers.extend(history.remembered().map(|record| record.number));
        numbers.sort_unstable();
        assert!(numbers.into_iter().eq(0..=200_000));

        // The latest of client 0, a pending one, and one that may repeat.
        assert!(history.pinned().map(|record| record.number).eq([0, 5, 9]));
        assert_eq!(history.get_by_sequence(ClientId(1), 4), None);
        history.record_attempt(5, ServerId(2));
        let pending = history.get_by_sequence(ClientId(1), 5).unwrap();
        assert_eq!((pending.number, pending.contacted.count()), (5, 1));
    }

    #[test]
    fn keeps_the_most_recently_contacted_servers() {
        let mut contacted = ContactedServers::default();
        for server in 1..=8 {
            contacted.push(ServerId(server));
        }
        assert_eq!(contacted.count(), 8);
        assert!(contacted.servers().map(|id| id.0).eq(3..=8));
    }
}
