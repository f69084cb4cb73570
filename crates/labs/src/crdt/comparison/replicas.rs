//! Simulates the CRDT replicas for the lab that compares CRDTs with Raft. Each server answers its
//! clients without consulting the others, and periodically gossips its state to a few peers.

use std::collections::BTreeMap;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Address, Digest, Host, ServerId, Time};

use super::example_apps::{AppData, ExampleApp};
use super::outcome::FinalState;
use super::{Execution, RequestRecord, SystemHistory};
use crate::crdt::types::Merge;

/// Interval between a server's gossip rounds.
const GOSSIP_INTERVAL_US: u64 = 50_000;
/// Nominal size of a gossip message, for links with limited bandwidth.
const GOSSIP_BYTES: u64 = 64;
/// Number of peers contacted in each gossip round.
const FAN_OUT: usize = 2;
/// Delay before retrying a lost request, or an event at a server that is down or paused.
const RETRY_DELAY_US: u64 = 100_000;
/// Maximum time for the replicas to converge after the run has ended.
const MAX_SETTLE_US: u64 = 60_000_000;

enum ReplicaEvent {
    /// The request with this index has been written to disk and can be executed.
    Request(usize),
    /// The server starts a gossip round.
    Gossip,
    /// A peer's state arrives.
    Receive(AppData),
}

/// Scheduled events, ordered by time and then by a sequence number that breaks ties.
type EventQueue = BTreeMap<(Time, u64), (ServerId, ReplicaEvent)>;

pub(super) struct CrdtSystem {
    app: ExampleApp,
    /// The replica of server `id` is at index `id - 1`.
    servers: Vec<AppData>,
    queue: EventQueue,
    /// Sequence number that orders both scheduled events and executed requests.
    sequence: u64,
    /// All replicas' states, merged at the time the partition healed.
    catch_up_target: Option<AppData>,
    pub(super) history: SystemHistory,
    /// Record of the sends and executions, to be hashed into the digest.
    digest: Vec<u64>,
}

impl CrdtSystem {
    pub(super) fn new(app: ExampleApp, servers: usize) -> Self {
        let mut system = CrdtSystem {
            app,
            servers: vec![AppData::default(); servers],
            queue: BTreeMap::new(),
            sequence: 0,
            catch_up_target: None,
            history: SystemHistory::default(),
            digest: Vec::new(),
        };

        for id in 1..=servers as u64 {
            // Stagger the servers' gossip rounds.
            let first = Time(GOSSIP_INTERVAL_US * id / servers as u64);
            system.schedule(first, ServerId(id), ReplicaEvent::Gossip);
        }
        system
    }

    /// Starts an empty replica on each server that was added to `world`.
    pub(super) fn add_new_servers(&mut self, world: &ScenarioWorld) {
        for host in world.hosts().iter().skip(self.servers.len()) {
            self.servers.push(AppData::default());
            self.schedule(world.now(), host.id(), ReplicaEvent::Gossip);
        }
    }

    pub(super) fn data(&self, server: ServerId) -> Option<&AppData> {
        let index = (server.0 as usize).checked_sub(1)?;
        self.servers.get(index)
    }

    fn schedule(&mut self, at: Time, server: ServerId, event: ReplicaEvent) {
        self.sequence += 1;
        self.queue.insert((at, self.sequence), (server, event));
    }

    /// Sends a request to the server that its client is colocated with.
    pub(super) fn submit(&mut self, world: &ScenarioWorld, request: RequestRecord) {
        let client = Address::Client(request.client);
        let server = request.server;
        let written = world
            .colocated_arrival_time(client, Address::Server(server), request.sent_at, 0)
            .and_then(|at| world.colocated_write_time(server, at));
        let at = written.unwrap_or(request.sent_at.after_us(RETRY_DELAY_US));

        let index = self.history.requests.len();
        self.history.requests.push(request);
        self.schedule(at, server, ReplicaEvent::Request(index));
    }

    /// Processes the events scheduled before `until`, using the current server and link state of
    /// `world`.
    pub(super) fn run_until(&mut self, world: &ScenarioWorld, until: Time) {
        while let Some(next) = self.queue.first_entry()
            && next.key().0 < until
        {
            let ((now, _), (server, event)) = next.remove_entry();
            self.handle_event(world, now, server, event);
        }
    }

    pub(super) fn finish(mut self, world: &ScenarioWorld, raft_digest: Digest) -> FinalState {
        let converged = self.settle(world);
        FinalState {
            data: self.joined_state(),
            converged,
            servers: running_servers(world).collect(),
            digest: raft_digest.with_words(&self.digest),
            history: self.history,
        }
    }

    /// Keeps gossiping until the replicas converge or `MAX_SETTLE_US` has passed. Returns whether
    /// they converged.
    fn settle(&mut self, world: &ScenarioWorld) -> bool {
        let mut now = world.now();
        let end = now.after_us(MAX_SETTLE_US);
        while now < end && (self.has_pending_request() || !self.has_converged(world)) {
            now = now.after_us(GOSSIP_INTERVAL_US);
            self.run_until(world, now);
        }
        self.has_converged(world)
    }

    fn has_pending_request(&self) -> bool {
        self.queue
            .values()
            .any(|(_, event)| matches!(event, ReplicaEvent::Request(_)))
    }

    /// Returns whether all running servers have the same state.
    fn has_converged(&self, world: &ScenarioWorld) -> bool {
        let mut states = running_servers(world).filter_map(|id| self.data(id));
        let first = states.next();
        states.all(|data| Some(data) == first)
    }

    /// Starts to measure how long the running replicas take to learn all updates that exist now.
    pub(super) fn set_catch_up_target(&mut self, world: &ScenarioWorld) {
        self.catch_up_target = Some(self.joined_state());
        self.track_catch_up(world, world.now());
    }

    fn joined_state(&self) -> AppData {
        let mut joined = AppData::default();
        for replica in &self.servers {
            joined.merge(replica);
        }
        joined
    }

    fn handle_event(
        &mut self,
        world: &ScenarioWorld,
        now: Time,
        server: ServerId,
        event: ReplicaEvent,
    ) {
        let Some(host) = world.host(server) else {
            return;
        };

        // A server that is down loses the gossip that reaches it. All other events wait until the
        // server runs again.
        if !host.is_up() && matches!(event, ReplicaEvent::Receive(_)) {
            return;
        }
        if !host.is_up() || host.is_paused() {
            self.schedule(now.after_us(RETRY_DELAY_US), server, event);
            return;
        }

        match event {
            ReplicaEvent::Request(request) => self.execute_request(world, now, server, request),
            ReplicaEvent::Gossip => self.gossip(world, now, server),
            ReplicaEvent::Receive(state) => {
                self.servers[server.0 as usize - 1].merge(&state);
                self.record_state(world, now, server);
            }
        }
    }

    fn execute_request(
        &mut self,
        world: &ScenarioWorld,
        now: Time,
        server: ServerId,
        index: usize,
    ) {
        let replica = &mut self.servers[server.0 as usize - 1];
        let request = &mut self.history.requests[index];
        let response = self.app.execute(replica, server);
        self.digest
            .extend([now.0, server.0, index as u64, u64::from(response.accepted)]);

        self.sequence += 1;
        request.execution = Some(Execution {
            order: self.sequence,
            at: now,
            response,
        });
        let client = Address::Client(request.client);
        request.responded_at =
            world.colocated_arrival_time(Address::Server(server), client, now, 0);

        self.record_state(world, now, server);
    }

    fn gossip(&mut self, world: &ScenarioWorld, now: Time, server: ServerId) {
        let others: Vec<ServerId> = world
            .hosts()
            .iter()
            .map(Host::id)
            .filter(|id| *id != server)
            .collect();
        let first = world.colocated_random(server, now.0, others.len() as u64) as usize;
        let peers = others
            .iter()
            .cycle()
            .skip(first)
            .take(FAN_OUT.min(others.len()));

        for &to in peers {
            let replica = &mut self.servers[server.0 as usize - 1];
            self.app.rebalance(replica, server, to);
            let state = replica.clone();

            // A lost message needs no retry, because the next one contains everything that it did.
            let arrival = world.colocated_arrival_time(
                Address::Server(server),
                Address::Server(to),
                now,
                GOSSIP_BYTES,
            );
            if let Some(at) = arrival {
                self.digest.extend([now.0, server.0, to.0, at.0]);
                self.schedule(at, to, ReplicaEvent::Receive(state));
            }
        }

        let next_round = now.after_us(GOSSIP_INTERVAL_US);
        self.schedule(next_round, server, ReplicaEvent::Gossip);
    }

    /// Records the server's displayed value, and the time at which all replicas have caught up.
    fn record_state(&mut self, world: &ScenarioWorld, now: Time, server: ServerId) {
        let Some(value) = self.data(server).map(|data| self.app.value(data)) else {
            return;
        };
        self.history.record_value(server, now, value);
        self.track_catch_up(world, now);
    }

    fn track_catch_up(&mut self, world: &ScenarioWorld, now: Time) {
        let Some(target) = &self.catch_up_target else {
            return;
        };
        if self.history.caught_up_at.is_some() {
            return;
        }

        let has_caught_up = running_servers(world)
            .filter_map(|id| self.data(id))
            .all(|data| data.knows(target));
        if has_caught_up {
            self.history.caught_up_at = Some(now);
        }
    }
}

/// Returns the servers that are up, including paused ones.
pub(super) fn running_servers(world: &ScenarioWorld) -> impl Iterator<Item = ServerId> {
    world
        .hosts()
        .iter()
        .filter(|host| host.is_up())
        .map(Host::id)
}
