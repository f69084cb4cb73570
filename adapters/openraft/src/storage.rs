//! The log storage and the state machine, on the simulator's disk.

use std::collections::BTreeMap;
use std::io;
use std::ops::RangeBounds;

use futures_util::{Stream, TryStreamExt};
use openraft::alias::{SnapshotMetaOf, StoredMembershipOf};
use openraft::storage::{EntryResponder, IOFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{EntryPayload, LogIdOptionExt, LogState, RaftLogReader, RaftSnapshotBuilder};
use raftworks_harness::Setup;

use crate::host::Host;
use crate::{Entry, LogId, Members, Snapshot, Types, Vote};

/// One write to the disk.
#[derive(Clone, Debug)]
pub enum Record {
    /// Replaces the term and vote.
    Vote(Vote),
    /// Appends an entry.
    Entry(Entry),
    /// Removes the entries after this one.
    Truncate(Option<LogId>),
    /// Removes the entries up to this one.
    Purge(LogId),
    /// Replaces the ID of the last committed entry.
    Committed(Option<LogId>),
    /// Replaces the snapshot, unless that one is newer.
    Snapshot(Snapshot),
}

/// The result of all records so far, durable or not, and the state machine's metadata.
#[derive(Default)]
pub(crate) struct Store {
    pub(crate) vote: Option<Vote>,
    /// `votedFor`. openraft overwrites its own copy once it learns of the term's leader.
    pub(crate) voted_for: Option<u64>,
    pub(crate) log: BTreeMap<u64, Entry>,
    /// The ID up to which openraft has purged `log`.
    purged: Option<LogId>,
    pub(crate) committed: Option<LogId>,
    pub(crate) snapshot: Option<Snapshot>,
    /// The last applied entry and membership.
    applied: SnapshotMetaOf<Types>,
}

impl Store {
    /// Replays the disk. The state machine starts from the snapshot.
    pub(crate) fn recover(setup: &Setup, disk: &[Record]) -> Store {
        let mut store = Store::default();

        // This is the entry that `Raft::initialize` writes. That function cannot add learners,
        // and starts an election at once.
        if setup.voters.contains(&setup.id) || setup.learners.contains(&setup.id) {
            let voters = vec![setup.voters.iter().copied().collect()];
            let members = Members::new_with_defaults(voters, setup.learners.iter().copied());
            store.apply(&Record::Entry(Entry {
                log_id: LogId::new_term_index(0, 0),
                payload: EntryPayload::Membership(members),
            }));
        }

        for record in disk {
            store.apply(record);
        }
        if let Some(snapshot) = &store.snapshot {
            store.applied = snapshot.meta.clone();
        }
        store
    }

    /// Applies a record, whether it is new or replayed.
    pub(crate) fn apply(&mut self, record: &Record) {
        match record {
            Record::Vote(vote) => self.set_vote(*vote),
            Record::Entry(entry) => {
                self.log.insert(entry.log_id.index, entry.clone());
            }
            Record::Truncate(last) => drop(self.log.split_off(&last.next_index())),
            Record::Purge(last) => {
                self.log = self.log.split_off(&(last.index + 1));
                self.purged = Some(*last);
            }
            Record::Committed(last) => self.committed = *last,
            Record::Snapshot(snapshot) if snapshot.meta.last_log_id >= self.snapshot_id() => {
                self.snapshot = Some(snapshot.clone());
            }
            Record::Snapshot(_) => {}
        }
    }

    /// Keeps `voted_for` in step with the vote. openraft calls a vote *committed* once it has won:
    /// it then names the term's leader, and not the candidate that this server voted for.
    fn set_vote(&mut self, vote: Vote) {
        let old = self.vote.replace(vote);
        if !vote.committed {
            self.voted_for = Some(vote.leader_id.voted_for);
        } else if old.is_none_or(|old| old.leader_id.term != vote.leader_id.term) {
            self.voted_for = None;
        }
    }

    pub(crate) fn snapshot_id(&self) -> Option<LogId> {
        self.snapshot.as_ref()?.meta.last_log_id
    }

    pub(crate) fn last_log_id(&self) -> Option<LogId> {
        match self.log.values().next_back() {
            Some(entry) => Some(entry.log_id),
            None => self.purged,
        }
    }

    /// Returns the latest membership in the log or the snapshot.
    pub(crate) fn latest_members(&self) -> Option<&Members> {
        for (_, entry) in self.log.range(self.snapshot_id().next_index()..).rev() {
            if let EntryPayload::Membership(members) = &entry.payload {
                return Some(members);
            }
        }
        Some(self.snapshot.as_ref()?.meta.last_membership.membership())
    }
}

impl RaftLogReader<Types> for Host {
    async fn try_get_log_entries<R: RangeBounds<u64>>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<Entry>> {
        let state = self.lock();
        let entries = state.store.log.range(range);
        Ok(entries.map(|(_, entry)| entry.clone()).collect())
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        Ok(self.lock().store.vote)
    }
}

impl RaftLogStorage<Types> for Host {
    type LogReader = Host;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        let store = &self.lock().store;
        Ok(LogState {
            last_purged_log_id: store.purged,
            last_log_id: store.last_log_id(),
        })
    }

    async fn get_log_reader(&mut self) -> Host {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        self.write(Record::Vote(*vote));
        self.lock().is_saving_vote = true;
        self.flush().await;
        self.lock().is_saving_vote = false;
        Ok(())
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        self.write(Record::Committed(committed));
        Ok(())
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        Ok(self.lock().store.committed)
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry>,
    {
        for entry in entries {
            self.write(Record::Entry(entry));
        }

        if self.lock().options.acknowledge_before_flush {
            callback.io_completed(Ok(()));
            self.flush_then(|| ());
        } else {
            self.flush_then(|| callback.io_completed(Ok(())));
        }
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        self.write(Record::Truncate(last));
        Ok(())
    }

    async fn purge(&mut self, last: LogId) -> io::Result<()> {
        self.write(Record::Purge(last));
        Ok(())
    }
}

impl RaftStateMachine<Types> for Host {
    /// The last applied index, which identifies the state of the simulator's state machine.
    type SnapshotData = u64;
    type SnapshotBuilder = SnapshotBuilder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembershipOf<Types>)> {
        let applied = self.lock().store.applied.clone();
        Ok((applied.last_log_id, applied.last_membership))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + Send,
    {
        while let Some((Entry { log_id, payload }, responder)) = entries.try_next().await? {
            self.wait_for_state_machine().await;

            self.lock().store.applied.last_log_id = Some(log_id);
            let command = match payload {
                EntryPayload::Blank => None,
                EntryPayload::Normal(command) => Some(command),
                EntryPayload::Membership(members) => {
                    let members = StoredMembershipOf::<Types>::new(Some(log_id), members);
                    self.lock().store.applied.last_membership = members;
                    None
                }
            };

            // For the simulator, the log starts at index 1.
            if log_id.index > 0 {
                self.io(move |io| io.apply(log_id.index, command));
            }
            if let Some(responder) = responder {
                responder.send(());
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotBuilder {
        let meta = self.lock().store.applied.clone();
        let applied = meta.last_log_id.index().unwrap_or(0);
        SnapshotBuilder {
            host: self.clone(),
            snapshot: Snapshot {
                meta,
                snapshot: applied,
            },
        }
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMetaOf<Types>,
        data: u64,
    ) -> io::Result<()> {
        self.lock().store.applied = meta.clone();
        self.write(Record::Snapshot(Snapshot {
            meta: meta.clone(),
            snapshot: data,
        }));
        self.io(move |io| io.restore(data));
        self.flush().await;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        Ok(self.lock().store.snapshot.clone())
    }
}

/// A snapshot that is yet to be written.
pub(crate) struct SnapshotBuilder {
    host: Host,
    snapshot: Snapshot,
}

impl RaftSnapshotBuilder<Types> for SnapshotBuilder {
    type SnapshotData = u64;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let SnapshotBuilder { host, snapshot } = self;
        host.write(Record::Snapshot(snapshot.clone()));
        host.flush().await;
        Ok(snapshot.clone())
    }
}
