//! The CRDT side of the comparison: each server responds to its clients without coordination and
//! periodically gossips its updates to a few peers.

use std::collections::BTreeMap;

use raftworks_sim::{Address, ServerId, Time, World};
use serde::Serialize;

use super::app::{App, Data};
use super::{Course, Effect, Request, Traffic};
use crate::crdt::types::Merge;
use crate::crdt::types::sync::Protocol;

/// Interval between a server's gossip rounds.
const GOSSIP_US: u64 = 50_000;
/// Number of peers contacted in each gossip round.
const FAN_OUT: usize = 2;
/// Delay before retrying a lost request, or an event at a server that is down or paused.
const PATIENCE_US: u64 = 100_000;
/// Maximum time for the replicas to converge after the run has ended.
const SETTLES_US: u64 = 60_000_000;

/// An event scheduled at one replica.
enum Coming<M> {
    /// The request with this index has been written to disk and can be executed.
    Request(usize),
    /// The server starts a gossip round.
    Gossip,
    /// A synchronization message arrives.
    Hear { from: ServerId, message: M },
}

/// Scheduled events, ordered by time and then by a sequence number that breaks ties.
type Agenda<M> = BTreeMap<(Time, u64), (ServerId, Coming<M>)>;

pub(super) struct Replicas<P: Protocol<Data>> {
    app: App,
    servers: Vec<Replica<P>>,
    /// Last observed incarnation of each server, used to detect restarts.
    incarnations: Vec<u32>,
    coming: Agenda<P::Message>,
    /// Sequence number that orders both scheduled events and executed requests.
    count: u64,
    /// Join of all replicas' states at the time the partition healed.
    goal: Option<Data>,
    pub(super) course: Course,
    pub(super) traffic: Traffic,
    /// Record of the sends and executions, to be hashed into the digest.
    pub(super) digest: Vec<u64>,
}

#[derive(Default)]
struct Replica<P> {
    state: Data,
    protocol: P,
}

impl<P: Protocol<Data, Message: Serialize>> Replicas<P> {
    pub(super) fn new(app: App, servers: usize) -> Self {
        let mut all = Replicas {
            app,
            servers: (0..servers).map(|_| Replica::default()).collect(),
            incarnations: vec![0; servers],
            coming: BTreeMap::new(),
            count: 0,
            goal: None,
            course: Course::default(),
            traffic: Traffic::default(),
            digest: Vec::new(),
        };
        for id in 1..=servers as u64 {
            // Stagger the servers' gossip rounds.
            let first = Time(GOSSIP_US * id / servers as u64);
            all.plan(first, ServerId(id), Coming::Gossip);
        }
        all
    }

    pub(super) fn data(&self, server: ServerId) -> Option<&Data> {
        let place = (server.0 as usize).checked_sub(1)?;
        self.servers.get(place).map(|replica| &replica.state)
    }

    fn plan(&mut self, at: Time, server: ServerId, what: Coming<P::Message>) {
        self.count += 1;
        self.coming.insert((at, self.count), (server, what));
    }

    /// Sends a request to the server that its client is colocated with.
    pub(super) fn ask(&mut self, world: &World, request: Request) {
        let (client, near) = (Address::Client(request.wish.client), request.near);
        let arrives = world.arrival(client, Address::Server(near), request.at, 0);
        let written = arrives.and_then(|at| world.written(near, at));
        let at = written.unwrap_or(request.at.after_us(PATIENCE_US));
        let place = self.course.requests.len();
        self.course.requests.push(request);
        self.plan(at, near, Coming::Request(place));
    }

    /// Processes the events scheduled before `until`, using the current server and link state of
    /// `world`.
    pub(super) fn run_until(&mut self, world: &World, until: Time) {
        while let Some(next) = self.coming.first_entry()
            && next.key().0 < until
        {
            let ((now, _), (server, what)) = next.remove_entry();
            self.happen(world, now, server, what);
        }
    }

    /// Keeps gossiping until the replicas converge or `MAX_SETTLE_US` has passed. Returns whether
    /// they converged.
    pub(super) fn settle(&mut self, world: &World) -> bool {
        let (end, mut now) = (world.now().after_us(SETTLES_US), world.now());
        loop {
            let asks =
                |(_, what): &(ServerId, Coming<P::Message>)| matches!(what, Coming::Request(_));
            let is_quiet = !self.coming.values().any(asks);
            if now >= end || (is_quiet && self.are_equal(world)) {
                return self.are_equal(world);
            }
            now = now.after_us(GOSSIP_US);
            self.run_until(world, now);
        }
    }

    /// Returns whether all running servers have the same state.
    fn are_equal(&self, world: &World) -> bool {
        let mut running = running(world).filter_map(|id| self.data(id));
        let first = running.next();
        running.all(|data| Some(data) == first)
    }

    /// Records the join of all current states as the target for measuring catch-up time.
    pub(super) fn set_goal(&mut self) {
        self.goal = Some(self.all_known());
    }

    /// Returns the join of all replicas' states.
    pub(super) fn all_known(&self) -> Data {
        let mut all = Data::default();
        let replicas = self.servers.iter();
        replicas.for_each(|replica| all.merge(&replica.state));
        all
    }

    fn happen(&mut self, world: &World, now: Time, server: ServerId, what: Coming<P::Message>) {
        let (Some(host), place) = (world.host(server), server.0 as usize - 1) else {
            return;
        };
        if std::mem::replace(&mut self.incarnations[place], host.incarnation())
            != host.incarnation()
        {
            self.servers[place].protocol.restart();
        }
        if !host.is_up() || host.is_paused() {
            return self.put_off(now, server, what, host.is_up());
        }
        match what {
            Coming::Request(request) => self.answer(world, now, server, request),
            Coming::Gossip => self.gossip(world, now, server),
            Coming::Hear { from, message } => {
                let Replica { state, protocol } = &mut self.servers[place];
                let answer = protocol.receive(state, from, message);
                self.traffic.most_waiting = protocol.waiting().max(self.traffic.most_waiting);
                self.look(world, now, server);
                if let Some(answer) = answer {
                    self.send(world, now, (server, from), answer);
                }
            }
        }
    }

    fn send(
        &mut self,
        world: &World,
        now: Time,
        (from, to): (ServerId, ServerId),
        message: P::Message,
    ) {
        let bytes = postcard::to_allocvec(&message).map_or(0, |it| it.len() as u64);
        self.traffic.messages += 1;
        self.traffic.bytes += bytes;
        if let Some(at) = world.arrival(Address::Server(from), Address::Server(to), now, bytes) {
            self.digest.extend([now.0, from.0, to.0, at.0]);
            self.plan(at, to, Coming::Hear { from, message });
        }
    }

    /// Reschedules an event at a server that is down or paused. Synchronization messages to a
    /// server that is down are dropped instead.
    fn put_off(&mut self, now: Time, server: ServerId, what: Coming<P::Message>, is_up: bool) {
        let waits = is_up || matches!(what, Coming::Request(_) | Coming::Gossip);
        if waits {
            self.plan(now.after_us(PATIENCE_US), server, what);
        }
    }

    fn answer(&mut self, world: &World, now: Time, server: ServerId, place: usize) {
        let replica = &mut self.servers[server.0 as usize - 1];
        let request = &mut self.course.requests[place];
        let (answer, delta) = self.app.ask(&mut replica.state, server, now, &request.wish);
        if let Some(delta) = delta {
            replica.protocol.changed(server, delta);
        }
        let client = Address::Client(request.wish.client);
        self.digest
            .extend([now.0, server.0, place as u64, u64::from(answer.done)]);
        self.count += 1;
        request.effect = Some(Effect {
            order: self.count,
            at: now,
            answer,
        });
        request.told_at = world.arrival(Address::Server(server), client, now, 0);
        self.look(world, now, server);
    }

    fn gossip(&mut self, world: &World, now: Time, server: ServerId) {
        let others: Vec<ServerId> = world.hosts().iter().map(raftworks_sim::Host::id).collect();
        let others = others.iter().filter(|id| **id != server);
        let skip = world.pick(server, now.0, others.clone().count() as u64) as usize;
        let chosen = others
            .clone()
            .cycle()
            .skip(skip)
            .take(FAN_OUT.min(others.count()));
        for &to in chosen {
            let replica = &mut self.servers[server.0 as usize - 1];
            if let Some(delta) = self.app.help(&mut replica.state, server, to) {
                replica.protocol.changed(server, delta);
            }
            if let Some(message) = replica.protocol.gossip(&replica.state, to) {
                self.send(world, now, (server, to), message);
            }
        }
        self.plan(now.after_us(GOSSIP_US), server, Coming::Gossip);
    }

    /// Records the server's displayed value, and the time at which all replicas have caught up.
    fn look(&mut self, world: &World, now: Time, server: ServerId) {
        let Some(shown) = self.data(server).map(|data| self.app.shows(data)) else {
            return;
        };
        if self.course.shown_at(server, now) != Some(&shown) {
            self.course.shown.push((now, server, shown));
        }
        let Some(goal) = self
            .goal
            .as_ref()
            .filter(|_| self.course.agreed_at.is_none())
        else {
            return;
        };
        let mut running = running(world).filter_map(|id| self.data(id));
        if running.all(|data| data.knows(goal)) {
            self.course.agreed_at = Some(now);
        }
    }
}

/// Returns the servers that are up, including paused ones.
pub(super) fn running(world: &World) -> impl Iterator<Item = ServerId> {
    let hosts = world.hosts().iter().filter(|host| host.is_up());
    hosts.map(raftworks_sim::Host::id)
}
