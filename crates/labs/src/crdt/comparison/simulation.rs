//! Compares a Raft cluster with a group of CRDT (conflict-free replicated data type) replicas by
//! running both on the same simulated clock.
//!
//! The Raft simulation drives the comparison. Before each of its events, the replicas are advanced
//! to that event's time, so both systems see the same requests, faults and link conditions.

use std::collections::BTreeMap;
use std::mem::replace;

use raftworks_check::OperationRecord;
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{
    ClientId, CommandKind, Effect, EventKind, Index, Invocation, Selector, ServerId, Time,
};

use super::example_apps::{AppData, ExampleApp};
use super::outcome::{CrdtComparison, FinalState, PartitionPeriod, partition_sides};
use super::replicas::{CrdtSystem, running_servers};
use super::{Execution, RequestRecord, SystemHistory};

/// Minimum time after the end of the scenario for which pending requests can still complete.
const MIN_DRAIN_US: u64 = 5_000_000;

/// Runs the clients' requests in `run` on both Raft and CRDTs, until the
/// scenario has ended and the pending requests have completed or timed out.
///
/// User actions recorded in `run` apply to both systems.
pub fn compare(app: ExampleApp, run: Run) -> CrdtComparison {
    let (until, mut digest) = (run.scenario().until, run.world().digest());
    let mut lockstep = Lockstep::new(app, run);
    while let Some(next) = lockstep.run.next_time() {
        lockstep.is_over = next > until;
        let is_done =
            || lockstep.raft.all_responded() && lockstep.raft.has_converged(lockstep.run.world());
        if next > until.after_us(MIN_DRAIN_US.max(until.0)) || (lockstep.is_over && is_done()) {
            break;
        }
        lockstep.replicas.run_until(lockstep.run.world(), next);
        lockstep.step();
        lockstep.track_catch_up();
        if !lockstep.is_over {
            digest = lockstep.run.world().digest();
        }
    }
    let crdt_converged = lockstep.replicas.settle(lockstep.run.world());
    let converged = lockstep.raft.has_converged(lockstep.run.world());
    let latest = lockstep
        .raft
        .servers
        .iter()
        .max_by_key(|machine| machine.applied);
    let raft = FinalState {
        data: latest
            .map(|machine| machine.data.clone())
            .unwrap_or_default(),
        history: lockstep.raft.history,
        converged,
        digest,
        servers: applying_servers(lockstep.run.world()).collect(),
    };
    let crdt = FinalState {
        data: lockstep.replicas.joined_state(),
        history: lockstep.replicas.history,
        converged: crdt_converged,
        digest: digest.with_words(&lockstep.replicas.digest),
        servers: running_servers(lockstep.run.world()).collect(),
    };
    CrdtComparison::new(app, lockstep.run.world(), [raft, crdt], lockstep.partition)
}

/// Returns the running servers that apply commands: voters and learners.
fn applying_servers(world: &ScenarioWorld) -> impl Iterator<Item = ServerId> {
    let members = [Selector::Voters, Selector::Learners]
        .map(|selector| world.resolve(&selector))
        .concat();
    running_servers(world).filter(move |id| members.contains(id))
}

fn record_of<'a>(world: &'a ScenarioWorld, request: &RequestRecord) -> Option<&'a OperationRecord> {
    world
        .history()
        .get_by_sequence(request.client, request.sequence)
}

struct Lockstep {
    run: Run,
    raft: RaftSystem,
    replicas: CrdtSystem,
    /// The first partition of the run.
    partition: Option<PartitionPeriod>,
    /// Whether the scenario has ended, after which new requests are ignored.
    is_over: bool,
}

impl Lockstep {
    fn new(app: ExampleApp, run: Run) -> Lockstep {
        let servers = run.world().hosts().len();
        let mut lockstep = Lockstep {
            raft: RaftSystem::new(app, servers),
            replicas: CrdtSystem::new(app, servers),
            partition: None,
            is_over: false,
            run,
        };
        let start = app.value(&AppData::default());
        for host in lockstep.run.world().hosts() {
            for history in [&mut lockstep.raft.history, &mut lockstep.replicas.history] {
                history.values.push((Time(0), host.id(), start));
            }
        }
        lockstep
    }

    /// Runs one simulator event and applies its effects to both systems.
    fn step(&mut self) {
        let Some(event) = self.run.step_forward() else {
            return;
        };
        let (now, effects) = (event.time, event.effects.clone());
        let acted = matches!(event.kind, EventKind::Acted { .. });
        if acted {
            self.replicas.add_new_servers(self.run.world());
            self.raft.on_action(self.run.world());
        }
        for effect in effects {
            match effect {
                Effect::Invoked {
                    client,
                    sequence,
                    to,
                } => self.submit_request(client, sequence, to),
                Effect::Applied { server, last, .. } | Effect::Restored { server, last } => {
                    self.raft.advance(self.run.world(), server, last);
                }
                Effect::Completed {
                    client, sequence, ..
                } => self.raft.on_response(client, sequence, now),
                _ => {}
            }
        }
        if acted {
            self.track_partition(now);
        }
    }

    /// Submits a new client request to both systems, at the same server. Reads are ignored.
    fn submit_request(&mut self, client: ClientId, sequence: u64, to: ServerId) {
        let sender = self.run.world().clients().get(client.0 as usize);
        let Some(sender) = sender.filter(|_| !self.is_over) else {
            return;
        };
        let mut pending = sender.in_flight().iter();
        let Some(Invocation::Command(command)) = pending
            .find(|operation| operation.invocation.sequence() == sequence)
            .map(|operation| &operation.invocation)
        else {
            return;
        };
        if *command.kind() == CommandKind::Get {
            return;
        }
        let server = sender.settings().colocated_with.unwrap_or(to);
        let request = RequestRecord {
            client,
            sequence,
            server,
            sent_at: self.run.world().now(),
            execution: None,
            responded_at: None,
        };
        let index = self.raft.history.requests.len();
        self.raft.request_indexes.insert((client, sequence), index);
        self.raft.unapplied.push(index);
        self.raft.history.requests.push(request.clone());
        self.replicas.submit(self.run.world(), request);
    }

    /// Records the start or the healing of the first partition.
    fn track_partition(&mut self, now: Time) {
        let sides = partition_sides(self.run.world());
        match &mut self.partition {
            None if sides.len() > 1 => {
                self.partition = Some(PartitionPeriod {
                    from: now,
                    until: None,
                    sides,
                });
            }
            Some(partition) if partition.until.is_none() && sides.len() == 1 => {
                partition.until = Some(now);
                self.raft.catch_up_target = self
                    .raft
                    .servers
                    .iter()
                    .map(|machine| machine.applied)
                    .max();
                self.replicas.set_catch_up_target(self.run.world());
            }
            _ => {}
        }
    }

    fn track_catch_up(&mut self) {
        let now = self.run.world().now();
        let catch_up_target = self.raft.catch_up_target;
        let has_caught_up =
            |id: ServerId| self.raft.machine(id).map(|machine| machine.applied) >= catch_up_target;
        if catch_up_target.is_some()
            && self.raft.history.caught_up_at.is_none()
            && applying_servers(self.run.world()).all(has_caught_up)
        {
            self.raft.history.caught_up_at = Some(now);
        }
    }
}

/// The application on Raft: one state machine per server, which applies requests in log order.
struct RaftSystem {
    app: ExampleApp,
    servers: Vec<AppStateMachine>,
    /// Index of the request in each log entry, omitting entries that are retries.
    request_at_index: BTreeMap<Index, usize>,
    request_indexes: BTreeMap<(ClientId, u64), usize>,
    /// Indexes of the requests that have not taken effect yet.
    unapplied: Vec<usize>,
    /// Last observed incarnation of each server, used to detect restarts.
    incarnations: Vec<u32>,
    /// Highest index that any server had applied when the partition healed.
    catch_up_target: Option<Index>,
    history: SystemHistory,
}

#[derive(Clone, Default)]
struct AppStateMachine {
    applied: Index,
    data: AppData,
}

impl RaftSystem {
    fn new(app: ExampleApp, servers: usize) -> RaftSystem {
        RaftSystem {
            app,
            servers: vec![AppStateMachine::default(); servers],
            request_at_index: BTreeMap::new(),
            request_indexes: BTreeMap::new(),
            unapplied: Vec::new(),
            incarnations: vec![0; servers],
            catch_up_target: None,
            history: SystemHistory::default(),
        }
    }

    fn machine(&self, server: ServerId) -> Option<&AppStateMachine> {
        self.servers.get((server.0 as usize).checked_sub(1)?)
    }

    fn data(&self, server: ServerId) -> Option<&AppData> {
        self.machine(server).map(|machine| &machine.data)
    }

    /// Applies the entries up to `last` to the server's state machine. If `last` is not ahead of
    /// it, the server has restarted and the state is rebuilt from scratch.
    fn advance(&mut self, world: &ScenarioWorld, server: ServerId, last: Index) {
        self.locate_requests(world);
        let slot = (server.0 as usize).checked_sub(1);
        let Some(machine) = slot.and_then(|slot| self.servers.get_mut(slot)) else {
            return;
        };
        let mut machine = std::mem::take(machine);
        if last <= machine.applied {
            machine = AppStateMachine::default();
        }
        while machine.applied < last {
            machine.applied = machine.applied.next();
            let Some(request) = self.request_at_index.get(&machine.applied) else {
                continue;
            };
            let request = &mut self.history.requests[*request];
            let response = self.app.execute_serially(&mut machine.data);
            request.execution.get_or_insert(Execution {
                order: machine.applied.0,
                at: world.now(),
                response,
            });
        }
        let value = self.app.value(&machine.data);
        if self.history.value_at(server, world.now()) != Some(value) {
            self.history.values.push((world.now(), server, value));
        }
        self.servers[server.0 as usize - 1] = machine;
    }

    /// Looks up the log indexes at which requests have taken effect. They come from the client
    /// history, because a snapshot may already have replaced the entries.
    fn locate_requests(&mut self, world: &ScenarioWorld) {
        self.unapplied.retain(|&slot| {
            let record = record_of(world, &self.history.requests[slot]);
            let effect = record.and_then(|record| record.effect.as_ref());
            if let Some(effect) = effect {
                self.request_at_index.insert(effect.index, slot);
            }
            record.is_some() && effect.is_none()
        });
    }

    /// Follows an action: a new server gets a state machine, a restart resets one, and a forced
    /// reconfiguration can discard entries that were applied.
    fn on_action(&mut self, world: &ScenarioWorld) {
        let servers = world.hosts().len();
        self.servers.resize_with(servers, AppStateMachine::default);
        self.incarnations.resize(servers, 0);
        self.request_at_index.retain(|_, &mut slot| {
            let request = &mut self.history.requests[slot];
            let is_discarded =
                record_of(world, request).is_some_and(|record| record.effect.is_none());
            if is_discarded && request.responded_at.is_none() {
                request.execution = None;
                self.unapplied.push(slot);
            }
            !is_discarded
        });
        for (slot, host) in world.hosts().iter().enumerate() {
            let incarnation = host.incarnation();
            if host.is_up() && replace(&mut self.incarnations[slot], incarnation) != incarnation {
                self.advance(world, host.id(), Index(0));
            }
        }
    }

    /// Returns whether all running servers that apply commands have the same state.
    fn has_converged(&self, world: &ScenarioWorld) -> bool {
        let mut running = applying_servers(world).filter_map(|id| self.data(id));
        let first = running.next();
        running.all(|data| Some(data) == first)
    }

    fn all_responded(&self) -> bool {
        let mut requests = self.history.requests.iter();
        requests.all(|request| request.responded_at.is_some())
    }

    fn on_response(&mut self, client: ClientId, sequence: u64, now: Time) {
        let slot = self.request_indexes.get(&(client, sequence));
        if let Some(request) = slot.and_then(|slot| self.history.requests.get_mut(*slot)) {
            request.responded_at = Some(now);
        }
    }
}
