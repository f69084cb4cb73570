//! Compares a Raft cluster with a group of CRDT (conflict-free replicated data type) replicas by
//! running both on the same simulated clock.
//!
//! The Raft simulation drives the comparison. Before each of its events, the replicas are advanced
//! to that event's time, so both systems see the same requests, faults and link conditions.

use std::collections::BTreeMap;

use raftworks_check::OperationRecord;
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{
    ClientId, CommandKind, Digest, Effect, EventKind, Index, Invocation, ServerId, Time,
};

use super::example_apps::{AppData, ExampleApp};
use super::outcome::{CrdtComparison, FinalState, PartitionPeriod, members, partition_sides};
use super::replicas::{CrdtSystem, running_servers};
use super::{Execution, RequestRecord, SystemHistory};

/// Minimum time after the end of the scenario for which pending requests can still complete.
const MIN_DRAIN_US: u64 = 5_000_000;

/// Runs the clients' requests in `run` on both Raft and CRDTs, until the scenario has ended and the
/// pending requests have completed or timed out.
///
/// User actions recorded in `run` apply to both systems.
pub fn compare(app: ExampleApp, run: Run) -> CrdtComparison {
    let mut lockstep = Lockstep::new(app, run);
    let digest = lockstep.run_to_end();

    let world = lockstep.run.world();
    let raft = lockstep.raft.finish(world, digest);
    let crdt = lockstep.replicas.finish(world, digest);
    CrdtComparison::new(app, world, [raft, crdt], lockstep.partition)
}

/// Returns the running servers that apply commands: voters and learners.
fn applying_servers(world: &ScenarioWorld) -> impl Iterator<Item = ServerId> {
    let members = members(world);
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
}

impl Lockstep {
    fn new(app: ExampleApp, run: Run) -> Lockstep {
        let servers = run.world().hosts().len();
        let mut lockstep = Lockstep {
            raft: RaftSystem::new(app, servers),
            replicas: CrdtSystem::new(app, servers),
            partition: None,
            run,
        };

        let start = app.value(&AppData::default());
        for host in lockstep.run.world().hosts() {
            for history in [&mut lockstep.raft.history, &mut lockstep.replicas.history] {
                history.record_value(host.id(), Time(0), start);
            }
        }
        lockstep
    }

    /// Runs the scenario, and then lets Raft finish its pending requests. Returns the digest at the
    /// end of the scenario, which does not include that extra time.
    fn run_to_end(&mut self) -> Digest {
        let until = self.run.scenario().until;
        let deadline = until.after_us(MIN_DRAIN_US.max(until.0));

        let mut digest = self.run.world().digest();
        while let Some(next) = self.run.next_time() {
            let is_over = next > until;
            if next > deadline || (is_over && self.raft.is_done(self.run.world())) {
                break;
            }

            self.replicas.run_until(self.run.world(), next);
            self.step(is_over);
            self.raft.track_catch_up(self.run.world());
            if !is_over {
                digest = self.run.world().digest();
            }
        }
        digest
    }

    /// Runs one simulator event and applies its effects to both systems. Once the scenario
    /// `is_over`, new requests are ignored.
    fn step(&mut self, is_over: bool) {
        let Some(event) = self.run.step_forward() else {
            return;
        };
        let now = event.time;
        let effects = event.effects.clone();
        let acted = matches!(event.kind, EventKind::Acted { .. });

        // An action may have added a server, which must exist before any effect refers to it.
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
                } if !is_over => self.submit_request(client, sequence, to),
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
        let Some(sender) = self.run.world().clients().get(client.0 as usize) else {
            return;
        };

        let invocation = sender
            .in_flight()
            .iter()
            .map(|operation| &operation.invocation)
            .find(|invocation| invocation.sequence() == sequence);
        let Some(Invocation::Command(command)) = invocation else {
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
        self.raft.submit(request.clone());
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
                self.raft.set_catch_up_target();
                self.replicas.set_catch_up_target(self.run.world());
            }
            _ => {}
        }
    }
}

/// The application on Raft: one state machine per server, which applies requests in log order.
///
/// A request is identified by its position in `history.requests`. It starts in `unapplied`, and moves
/// to `request_at_index` once it has taken effect. If its entry is discarded before the client has a
/// response, it moves back.
struct RaftSystem {
    app: ExampleApp,
    servers: Vec<AppStateMachine>,
    /// The request in each log entry, omitting entries that are retries.
    request_at_index: BTreeMap<Index, usize>,
    /// Each request by its client and sequence number.
    request_indexes: BTreeMap<(ClientId, u64), usize>,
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

    fn submit(&mut self, request: RequestRecord) {
        let index = self.history.requests.len();
        self.request_indexes
            .insert((request.client, request.sequence), index);
        self.unapplied.push(index);
        self.history.requests.push(request);
    }

    /// Applies the entries up to `last` to the server's state machine. If `last` is not ahead of
    /// it, the server has restarted and the state is rebuilt from scratch.
    fn advance(&mut self, world: &ScenarioWorld, server: ServerId, last: Index) {
        self.locate_requests(world);

        let slot = (server.0 as usize).checked_sub(1);
        let Some(machine) = slot.and_then(|slot| self.servers.get_mut(slot)) else {
            return;
        };
        if last <= machine.applied {
            *machine = AppStateMachine::default();
        }

        while machine.applied < last {
            machine.applied = machine.applied.next();
            let Some(&index) = self.request_at_index.get(&machine.applied) else {
                continue;
            };

            // Every server executes the request, and the history keeps the first execution.
            let response = self.app.execute_serially(&mut machine.data);
            let request = &mut self.history.requests[index];
            request.execution.get_or_insert(Execution {
                order: machine.applied.0,
                at: world.now(),
                response,
            });
        }

        let value = self.app.value(&machine.data);
        self.history.record_value(server, world.now(), value);
    }

    /// Moves the requests that have taken effect from `unapplied` to `request_at_index`, and drops
    /// those that the client history no longer has. The log indexes come from that history, because
    /// a snapshot may already have replaced the entries.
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

        self.forget_discarded_requests(world);
        self.reset_restarted_servers(world);
    }

    /// Forgets the log indexes of requests whose entries were discarded. Those without a response
    /// may still take effect at another index.
    fn forget_discarded_requests(&mut self, world: &ScenarioWorld) {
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
    }

    fn reset_restarted_servers(&mut self, world: &ScenarioWorld) {
        for (slot, host) in world.hosts().iter().enumerate() {
            if host.is_up() && self.incarnations[slot] != host.incarnation() {
                self.incarnations[slot] = host.incarnation();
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

    fn is_done(&self, world: &ScenarioWorld) -> bool {
        let all_responded = self
            .history
            .requests
            .iter()
            .all(|request| request.responded_at.is_some());
        all_responded && self.has_converged(world)
    }

    fn set_catch_up_target(&mut self) {
        self.catch_up_target = self.servers.iter().map(|machine| machine.applied).max();
    }

    /// Records the first time at which all running members have applied the catch-up target.
    fn track_catch_up(&mut self, world: &ScenarioWorld) {
        let Some(target) = self.catch_up_target else {
            return;
        };
        if self.history.caught_up_at.is_some() {
            return;
        }

        let has_caught_up = applying_servers(world).all(|id| {
            self.machine(id)
                .is_some_and(|machine| machine.applied >= target)
        });
        if has_caught_up {
            self.history.caught_up_at = Some(world.now());
        }
    }

    /// Returns the final state, with the data of the server that has applied the most entries.
    fn finish(self, world: &ScenarioWorld, digest: Digest) -> FinalState {
        let latest = self.servers.iter().max_by_key(|machine| machine.applied);
        FinalState {
            data: latest
                .map(|machine| machine.data.clone())
                .unwrap_or_default(),
            converged: self.has_converged(world),
            servers: applying_servers(world).collect(),
            history: self.history,
            digest,
        }
    }

    fn on_response(&mut self, client: ClientId, sequence: u64, now: Time) {
        let slot = self.request_indexes.get(&(client, sequence));
        if let Some(request) = slot.and_then(|slot| self.history.requests.get_mut(*slot)) {
            request.responded_at = Some(now);
        }
    }
}
