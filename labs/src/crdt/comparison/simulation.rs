//! Runs Raft and the CRDT replicas in lockstep on one simulated clock.
//!
//! The Raft simulation drives the comparison. Before each of its events, the replicas are advanced
//! to that event's time, so both systems see the same requests, faults and link conditions.

use std::collections::BTreeMap;

use raftworks_sim::{
    Change, ClientId, Effect as Seen, EventKind, Index, Invocation, Run, Selector, ServerId, Time,
    World,
};
use serde::Serialize;

use super::app::{App, Data, Wish};
use super::outcome::{Cut, Ended, Outcome, sides};
use super::replicas::{Replicas, running};
use super::{Course, Effect, Request};
use crate::crdt::types::sync::{Deltas, Merkle, Operations, Protocol, States};

/// Minimum time after the end of the scenario for which pending requests can still complete.
const PATIENCE_US: u64 = 5_000_000;

/// Runs the clients' requests in `run` on both Raft and delta-synchronized CRDTs, until the
/// scenario has ended and the pending requests have completed or timed out.
///
/// User actions recorded in `run` apply to both systems.
pub fn play(app: App, run: Run) -> Outcome {
    play_by::<Deltas<Data>>(app, run)
}

/// Runs [`compare`] once for each synchronization protocol, and returns the results with the
/// protocols' names.
pub fn play_each_way(app: App, run: &Run) -> [(&'static str, Outcome); 4] {
    [
        ("full state", play_by::<States<Data>>(app, run.fork())),
        ("deltas", play(app, run.fork())),
        ("operations", play_by::<Operations<Data>>(app, run.fork())),
        ("Merkle tree", play_by::<Merkle>(app, run.fork())),
    ]
}

fn play_by<P: Protocol<Data, Message: Serialize>>(app: App, run: Run) -> Outcome {
    let (until, mut digest) = (run.scenario().until, run.world().digest());
    let mut race = Race::<P>::new(app, run);
    while let Some(next) = race.run.next_time() {
        race.is_over = next > until;
        let is_done = || race.raft.all_are_told() && race.raft.are_equal(race.run.world());
        if next > until.after_us(PATIENCE_US.max(until.0)) || (race.is_over && is_done()) {
            break;
        }
        race.replicas.run_until(race.run.world(), next);
        race.step();
        race.look_whether_they_agree();
        if !race.is_over {
            digest = race.run.world().digest();
        }
    }
    let are_equal = race.replicas.settle(race.run.world());
    let converged = race.raft.are_equal(race.run.world());
    let latest = race.raft.servers.iter().max_by_key(|it| it.applied);
    let with_raft = Ended {
        data: latest.map(|it| it.data.clone()).unwrap_or_default(),
        course: race.raft.course,
        converged,
        digest,
        servers: applying(race.run.world()).collect(),
    };
    let without = Ended {
        data: race.replicas.all_known(),
        course: race.replicas.course,
        converged: are_equal,
        digest: digest.and(&race.replicas.digest),
        servers: running(race.run.world()).collect(),
    };
    Outcome::new(
        app,
        race.run.world(),
        [with_raft, without],
        race.cut,
        race.replicas.traffic,
    )
}

/// Returns the running servers that apply commands: voters and learners, but not witnesses.
fn applying(world: &World) -> impl Iterator<Item = ServerId> {
    let members = [Selector::Voters, Selector::Learners]
        .map(|it| world.resolve(&it))
        .concat();
    let witnesses = world.resolve(&Selector::Witnesses);
    running(world).filter(move |id| members.contains(id) && !witnesses.contains(id))
}

struct Race<P: Protocol<Data>> {
    run: Run,
    raft: Machines,
    replicas: Replicas<P>,
    /// The first partition of the run.
    cut: Option<Cut>,
    /// Whether the scenario has ended, after which new requests are ignored.
    is_over: bool,
}

impl<P: Protocol<Data, Message: Serialize>> Race<P> {
    fn new(app: App, run: Run) -> Race<P> {
        let servers = run.world().hosts().len();
        let mut race = Race {
            raft: Machines::new(app, servers),
            replicas: Replicas::new(app, servers),
            cut: None,
            is_over: false,
            run,
        };
        let start = app.shows(&Data::default());
        for host in race.run.world().hosts() {
            for course in [&mut race.raft.course, &mut race.replicas.course] {
                course.shown.push((Time(0), host.id(), start.clone()));
            }
        }
        race
    }

    /// Runs one simulator event and applies its effects to both systems.
    fn step(&mut self) {
        let Some(event) = self.run.step_forward() else {
            return;
        };
        let (now, effects) = (event.time, event.effects.clone());
        let acted = matches!(event.kind, EventKind::Acted { .. });
        for effect in effects {
            match effect {
                Seen::Asked {
                    client,
                    sequence,
                    to,
                } => self.begin(client, sequence, to),
                Seen::Applied { server, last, .. } | Seen::Restored { server, last } => {
                    self.raft.advance(self.run.world(), server, last);
                }
                Seen::Completed {
                    client, sequence, ..
                } => self.raft.told(client, sequence, now),
                _ => {}
            }
        }
        if acted {
            self.look_at_links(now);
        }
    }

    /// Submits a new client request to both systems, at the same server. Reads are ignored.
    fn begin(&mut self, client: ClientId, number: u64, to: ServerId) {
        let asking = self.run.world().clients().get(client.0 as usize);
        let Some(asking) = asking.filter(|_| !self.is_over) else {
            return;
        };
        let mut open = asking.under_way().iter();
        let Some(Invocation::Command(command)) = open
            .find(|operation| operation.invocation.sequence() == number)
            .map(|operation| &operation.invocation)
        else {
            return;
        };
        if *command.change() == Change::Get {
            return;
        }
        let near = asking.settings().near.unwrap_or(to);
        let request = |data: Option<&Data>| Request {
            wish: Wish {
                client,
                number,
                key: command.key().to_owned(),
                seen: data.and_then(Data::version),
            },
            near,
            at: self.run.world().now(),
            effect: None,
            told_at: None,
        };
        let place = self.raft.course.requests.len();
        let with_raft = request(self.raft.data(near));
        let without = request(self.replicas.data(near));
        self.raft.places.insert((client, number), place);
        self.raft.course.requests.push(with_raft);
        self.replicas.ask(self.run.world(), without);
    }

    /// Records the start or the healing of the first partition.
    fn look_at_links(&mut self, now: Time) {
        let sides = sides(self.run.world());
        match &mut self.cut {
            None if sides.len() > 1 => {
                self.cut = Some(Cut {
                    from: now,
                    until: None,
                    sides,
                });
            }
            Some(cut) if cut.until.is_none() && sides.len() == 1 => {
                cut.until = Some(now);
                self.raft.goal = self.raft.servers.iter().map(|it| it.applied).max();
                self.replicas.set_goal();
            }
            _ => {}
        }
    }

    fn look_whether_they_agree(&mut self) {
        let now = self.run.world().now();
        let goal = self.raft.goal;
        let knows = |id: ServerId| self.raft.machine(id).map(|it| it.applied) >= goal;
        if goal.is_some()
            && self.raft.course.agreed_at.is_none()
            && applying(self.run.world()).all(knows)
        {
            self.raft.course.agreed_at = Some(now);
        }
    }
}

/// The application on Raft: one state machine per server, which applies requests in log order.
struct Machines {
    app: App,
    servers: Vec<Machine>,
    /// Index of the request in each log entry, omitting entries that are retries.
    order: BTreeMap<Index, usize>,
    places: BTreeMap<(ClientId, u64), usize>,
    /// Highest index that any server had applied when the partition healed.
    goal: Option<Index>,
    course: Course,
}

#[derive(Clone, Default)]
struct Machine {
    applied: Index,
    data: Data,
}

impl Machines {
    fn new(app: App, servers: usize) -> Machines {
        Machines {
            app,
            servers: vec![Machine::default(); servers],
            order: BTreeMap::new(),
            places: BTreeMap::new(),
            goal: None,
            course: Course::default(),
        }
    }

    fn machine(&self, server: ServerId) -> Option<&Machine> {
        self.servers.get((server.0 as usize).checked_sub(1)?)
    }

    fn data(&self, server: ServerId) -> Option<&Data> {
        self.machine(server).map(|machine| &machine.data)
    }

    /// Applies the entries up to `last` to the server's state machine. If `last` is not ahead of
    /// it, the server has restarted and the state is rebuilt from scratch.
    fn advance(&mut self, world: &World, server: ServerId, last: Index) {
        let place = (server.0 as usize).checked_sub(1);
        let Some(machine) = place.and_then(|place| self.servers.get_mut(place)) else {
            return;
        };
        let mut machine = std::mem::take(machine);
        if last <= machine.applied {
            machine = Machine::default();
        }
        while machine.applied < last {
            machine.applied = machine.applied.next();
            self.read(world, server, machine.applied);
            let Some(request) = self.order.get(&machine.applied) else {
                continue;
            };
            let request = &mut self.course.requests[*request];
            // Use a fixed server ID and time, so that the result depends only on the log order.
            let (answer, _) = self
                .app
                .ask(&mut machine.data, ServerId(1), Time(0), &request.wish);
            request.effect.get_or_insert(Effect {
                order: machine.applied.0,
                at: world.now(),
                answer,
            });
        }
        let shown = self.app.shows(&machine.data);
        if self.course.shown_at(server, world.now()) != Some(&shown) {
            self.course.shown.push((world.now(), server, shown));
        }
        self.servers[server.0 as usize - 1] = machine;
    }

    /// Records which request the entry at `index` contains, unless that request has already been
    /// executed.
    fn read(&mut self, world: &World, server: ServerId, index: Index) {
        let log = world.host(server).map(|host| host.node().log());
        let command = log.and_then(|log| log.get(index)?.command());
        let place = command.and_then(|it| self.places.get(&(it.client(), it.sequence())));
        if let Some(place) = place.filter(|place| self.course.requests[**place].effect.is_none()) {
            self.order.insert(index, *place);
        }
    }

    /// Returns whether all running servers that apply commands have the same state.
    fn are_equal(&self, world: &World) -> bool {
        let mut running = applying(world).filter_map(|id| self.data(id));
        let first = running.next();
        running.all(|data| Some(data) == first)
    }

    fn all_are_told(&self) -> bool {
        let mut requests = self.course.requests.iter();
        requests.all(|request| request.told_at.is_some())
    }

    fn told(&mut self, client: ClientId, number: u64, now: Time) {
        let place = self.places.get(&(client, number));
        if let Some(request) = place.and_then(|place| self.course.requests.get_mut(*place)) {
            request.told_at = Some(now);
        }
    }
}
