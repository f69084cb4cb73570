//! The Raft side of the comparison, which executes the requests that the simulated servers apply.

use std::collections::BTreeMap;

use raftworks_check::OperationRecord;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{ClientId, Digest, Index, ServerId, Time};

use super::example_apps::{AppData, ExampleApp};
use super::outcome::{FinalState, members};
use super::replicas::running_servers;
use super::{Execution, RequestRecord, SystemHistory};

/// The application on Raft: one state machine per server, which applies requests in log order.
///
/// A request is identified by its position in `history.requests`. It starts in `unapplied`, and
/// moves to `request_at_index` once it has taken effect. If its entry is discarded before the
/// client has a response, it moves back.
pub(super) struct RaftSystem {
    app: ExampleApp,
    servers: Vec<AppStateMachine>,
    /// The position of each request that has taken effect, by the log index at which it did.
    request_at_index: BTreeMap<Index, usize>,
    /// The position of each request, by its client and sequence number.
    positions: BTreeMap<(ClientId, u64), usize>,
    unapplied: Vec<usize>,
    /// Last observed incarnation of each server, used to detect restarts.
    incarnations: Vec<u32>,
    /// Highest index that any server had applied when the partition healed.
    catch_up_target: Option<Index>,
    pub(super) history: SystemHistory,
}

#[derive(Clone, Default)]
struct AppStateMachine {
    applied: Index,
    data: AppData,
}

impl RaftSystem {
    pub(super) fn new(app: ExampleApp, servers: usize) -> RaftSystem {
        RaftSystem {
            app,
            servers: vec![AppStateMachine::default(); servers],
            request_at_index: BTreeMap::new(),
            positions: BTreeMap::new(),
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

    pub(super) fn submit(&mut self, request: RequestRecord) {
        let position = self.history.requests.len();
        self.positions
            .insert((request.client, request.sequence), position);
        self.unapplied.push(position);
        self.history.requests.push(request);
    }

    pub(super) fn on_response(&mut self, client: ClientId, sequence: u64, now: Time) {
        let position = self.positions.get(&(client, sequence));
        if let Some(request) =
            position.and_then(|&position| self.history.requests.get_mut(position))
        {
            request.responded_at = Some(now);
        }
    }

    /// Applies the entries up to `last` to the server's state machine. If `last` is not ahead of
    /// it, the server has restarted and the state is rebuilt from scratch.
    pub(super) fn advance(&mut self, world: &ScenarioWorld, server: ServerId, last: Index) {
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
            let Some(&position) = self.request_at_index.get(&machine.applied) else {
                continue;
            };

            // Every server executes the request, and the history keeps the first execution.
            let response = self.app.execute_serially(&mut machine.data);
            let request = &mut self.history.requests[position];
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
        self.unapplied.retain(|&position| {
            let record = record_of(world, &self.history.requests[position]);
            let effect = record.and_then(|record| record.effect.as_ref());
            if let Some(effect) = effect {
                self.request_at_index.insert(effect.index, position);
            }
            record.is_some() && effect.is_none()
        });
    }

    /// Follows an action: a new server gets a state machine, a restart resets one, and a forced
    /// reconfiguration can discard entries that were applied.
    pub(super) fn on_action(&mut self, world: &ScenarioWorld) {
        let servers = world.hosts().len();
        self.servers.resize_with(servers, AppStateMachine::default);
        self.incarnations.resize(servers, 0);

        self.forget_discarded_requests(world);
        self.reset_restarted_servers(world);
    }

    /// Forgets the log indexes of requests whose entries were discarded. Those without a response
    /// may still take effect at another index.
    fn forget_discarded_requests(&mut self, world: &ScenarioWorld) {
        self.request_at_index.retain(|_, &mut position| {
            let request = &mut self.history.requests[position];
            let is_discarded =
                record_of(world, request).is_some_and(|record| record.effect.is_none());
            if is_discarded && request.responded_at.is_none() {
                request.execution = None;
                self.unapplied.push(position);
            }
            !is_discarded
        });
    }

    fn reset_restarted_servers(&mut self, world: &ScenarioWorld) {
        for (slot, host) in world.hosts().iter().enumerate() {
            if host.is_up() && self.incarnations[slot] != host.incarnation() {
                self.incarnations[slot] = host.incarnation();
                // Index 0 is never ahead of a state machine, so this empties it.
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

    pub(super) fn is_done(&self, world: &ScenarioWorld) -> bool {
        let all_responded = self
            .history
            .requests
            .iter()
            .all(|request| request.responded_at.is_some());
        all_responded && self.has_converged(world)
    }

    pub(super) fn set_catch_up_target(&mut self) {
        self.catch_up_target = self.servers.iter().map(|machine| machine.applied).max();
    }

    pub(super) fn track_catch_up(&mut self, world: &ScenarioWorld) {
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

    pub(super) fn finish(self, world: &ScenarioWorld, digest: Digest) -> FinalState {
        let latest = self.servers.iter().max_by_key(|machine| machine.applied);
        FinalState {
            data: latest.map_or_default(|machine| machine.data.clone()),
            converged: self.has_converged(world),
            servers: applying_servers(world).collect(),
            history: self.history,
            digest,
        }
    }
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
