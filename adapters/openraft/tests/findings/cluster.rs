//! A cluster in one process, with storage in memory and a perfect network.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures_util::{Stream, TryStreamExt};
use openraft::alias::{EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf, VoteOf};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, VoteRequest, VoteResponse,
};
use openraft::storage::{EntryResponder, IOFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{
    Config, EmptyNode, EntryPayload, LogIdOptionExt, LogState, RaftLogReader, RaftNetworkFactory,
    RaftNetworkV2, RaftSnapshotBuilder,
};

openraft::declare_raft_types!(
    pub(crate) Types:
        D = u64,
        R = (),
        Node = EmptyNode,
        LeaderId = openraft::impls::leader_id_std::LeaderId<u64, u64>,
);

type Raft = openraft::Raft<Types, Store>;
type Entry = EntryOf<Types>;
type LogId = LogIdOf<Types>;
type Snapshot = SnapshotOf<Types, ()>;

/// Servers 1 to 3.
#[derive(Clone)]
pub(crate) struct Cluster {
    config: Arc<Config>,
    stores: [Store; 3],
    running: Arc<Mutex<BTreeMap<u64, Raft>>>,
}

impl Cluster {
    /// Creates a cluster whose servers have not started.
    pub(crate) fn new(config: Config) -> Cluster {
        Cluster {
            config: Arc::new(config.validate().unwrap()),
            stores: Default::default(),
            running: Arc::default(),
        }
    }

    /// Creates a cluster in which server 1 leads.
    pub(crate) async fn initialized(config: Config) -> Cluster {
        let cluster = Cluster::new(config);
        for id in 1..=3 {
            cluster.start(id).await;
        }
        let voters = BTreeSet::from([1, 2, 3]);
        cluster.raft(1).initialize(voters).await.unwrap();
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert!(cluster.raft(1).is_leader());
        cluster
    }

    pub(crate) async fn start(&self, id: u64) {
        let (config, store) = (Arc::clone(&self.config), self.store(id));
        let raft = Raft::new(id, config, self.clone(), store.clone(), store.clone());
        let raft = raft.await.unwrap();
        self.running.lock().unwrap().insert(id, raft);
    }

    /// Makes the disk so slow that no further append is flushed before the next crash.
    pub(crate) fn stall_disk(&self, id: u64) {
        let mut state = self.store(id).lock();
        state.stalled_after = Some(state.disk.clone());
    }

    /// Stops a server. It keeps only what it has flushed.
    pub(crate) async fn crash(&self, id: u64) {
        let raft = self.running.lock().unwrap().remove(&id).unwrap();
        raft.shutdown().await.unwrap();
        let mut state = self.store(id).lock();
        let flushed = state.stalled_after.take();
        *state = State {
            disk: flushed.unwrap_or_else(|| state.disk.clone()),
            ..State::default()
        };
    }

    pub(crate) fn raft(&self, id: u64) -> Raft {
        self.running.lock().unwrap()[&id].clone()
    }

    /// Returns the commands that a server has applied since it started.
    pub(crate) fn applied(&self, id: u64) -> Vec<u64> {
        self.store(id).lock().commands.clone()
    }

    fn store(&self, id: u64) -> &Store {
        &self.stores[id as usize - 1]
    }
}

#[derive(Clone, Default)]
pub(crate) struct Store(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    disk: Disk,
    /// The part of `disk` that is flushed, unless all of it is.
    stalled_after: Option<Disk>,
    /// The callbacks of the appends that are not flushed.
    waiting: Vec<IOFlushed<Types>>,
    applied: SnapshotMetaOf<Types>,
    commands: Vec<u64>,
}

#[derive(Clone, Default)]
struct Disk {
    vote: Option<VoteOf<Types>>,
    log: BTreeMap<u64, Entry>,
    purged: Option<LogId>,
}

impl Store {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap()
    }
}

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R: RangeBounds<u64>>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<Entry>> {
        let log = &self.lock().disk.log;
        Ok(log.range(range).map(|(_, entry)| entry.clone()).collect())
    }

    async fn read_vote(&mut self) -> io::Result<Option<VoteOf<Types>>> {
        Ok(self.lock().disk.vote)
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Store;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        let disk = &self.lock().disk;
        let last = disk.log.values().next_back();
        Ok(LogState {
            last_purged_log_id: disk.purged,
            last_log_id: last.map(|entry| entry.log_id).or(disk.purged),
        })
    }

    async fn get_log_reader(&mut self) -> Store {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &VoteOf<Types>) -> io::Result<()> {
        let mut state = self.lock();
        assert!(state.stalled_after.is_none(), "a vote must be flushed");
        state.disk.vote = Some(*vote);
        Ok(())
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry>,
    {
        let mut state = self.lock();
        let entries = entries.into_iter().map(|entry| (entry.log_id.index, entry));
        state.disk.log.extend(entries);
        if state.stalled_after.is_some() {
            state.waiting.push(callback);
        } else {
            callback.io_completed(Ok(()));
        }
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        self.lock().disk.log.split_off(&last.next_index());
        Ok(())
    }

    async fn purge(&mut self, last: LogId) -> io::Result<()> {
        let disk = &mut self.lock().disk;
        disk.log.retain(|&index, _| index > last.index);
        disk.purged = Some(last);
        Ok(())
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotData = ();
    type SnapshotBuilder = Store;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembershipOf<Types>)> {
        let applied = self.lock().applied.clone();
        Ok((applied.last_log_id, applied.last_membership))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + Send,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            let mut state = self.lock();
            state.applied.last_log_id = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(command) => state.commands.push(command),
                EntryPayload::Membership(members) => {
                    let members = StoredMembershipOf::<Types>::new(Some(entry.log_id), members);
                    state.applied.last_membership = members;
                }
            }
            if let Some(responder) = responder {
                responder.send(());
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Store {
        self.clone()
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<Types>, (): ()) -> io::Result<()> {
        self.lock().applied = meta.clone();
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        Ok(None)
    }
}

impl RaftSnapshotBuilder<Types> for Store {
    type SnapshotData = ();

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        unreachable!("the logs are too short for a snapshot")
    }
}

impl RaftNetworkFactory<Types> for Cluster {
    type Network = Client;

    async fn new_client(&mut self, to: u64, _: &EmptyNode) -> Client {
        Client(self.clone(), to)
    }
}

pub(crate) struct Client(Cluster, u64);

impl Client {
    async fn connect(&self) -> Result<Raft, NetworkError<Types>> {
        tokio::time::sleep(Duration::from_millis(1)).await;
        let raft = self.0.running.lock().unwrap().get(&self.1).cloned();
        raft.ok_or_else(|| NetworkError::from_string("the server is down"))
    }
}

impl RaftNetworkV2<Types> for Client {
    type SnapshotData = ();

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Result<AppendEntriesResponse<Types>, RPCError<Types>> {
        let result = self.connect().await?.append_entries(request).await;
        result.map_err(|error| NetworkError::new(&error).into())
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        _: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let result = self.connect().await?.vote(request).await;
        result.map_err(|error| NetworkError::new(&error).into())
    }

    async fn full_snapshot(
        &mut self,
        _: VoteOf<Types>,
        _: Snapshot,
        _: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        unreachable!("the logs are too short for a snapshot")
    }
}
