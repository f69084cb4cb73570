//! Both worlds on one clock: each event of the cluster, and what the replicas beside it do
//! until the next one.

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

/// How long clients may still wait for an answer after the scenario's end, at least.
const PATIENCE_US: u64 = 5_000_000;

/// Gives the requests of a run's clients to both worlds, until its scenario ends and they have
/// their answers. What the reader did in the run happens in both.
pub fn play(app: App, run: Run) -> Outcome {
    play_by::<Deltas<Data>>(app, run)
}

/// The same with each way in which replicas can hear of each other, and its name.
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

/// The servers that run and get the commands of the log: members that are no witnesses.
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
    /// The first cut.
    cut: Option<Cut>,
    /// Whether the scenario has ended: nobody asks for anything new.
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

    /// One event of the cluster, and what it means for either world.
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

    /// A client asks for the first time: the same in both worlds, at the same server.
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

    /// Who does not reach whom any more, or again.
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

/// The application with Raft: at each server it does what the log says, in its order.
struct Machines {
    app: App,
    servers: Vec<Machine>,
    /// The requests that entries carry for the first time.
    order: BTreeMap<Index, usize>,
    places: BTreeMap<(ClientId, u64), usize>,
    /// Up to where the log was known somewhere when the cut was mended.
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

    /// A server's state machine is at this entry. After a restart it begins anew.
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
            // The order is that of the log: who applies it, and when, makes no difference.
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

    /// Notes what an entry carries, unless that was in the log before.
    fn read(&mut self, world: &World, server: ServerId, index: Index) {
        let log = world.host(server).map(|host| host.server().log());
        let command = log.and_then(|log| log.get(index)?.command());
        let place = command.and_then(|it| self.places.get(&(it.client(), it.sequence())));
        if let Some(place) = place.filter(|place| self.course.requests[**place].effect.is_none()) {
            self.order.insert(index, *place);
        }
    }

    /// Whether all servers that run have the same.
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
