//! The results of running one application on both Raft and CRDTs: which requests succeeded during a
//! partition, which conflicted, whether the servers converged, and whether the application's
//! invariant held.

use raftworks_check::LinearizabilityResult;
use raftworks_check::linearizability::STEP_BUDGET;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Digest, Host, Selector, ServerId, Time};

use super::example_apps::{AppData, ExampleApp};
use super::linearizability::{self, AppCall};
use super::{RequestRecord, SystemHistory};

/// A period during which the network was partitioned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PartitionPeriod {
    /// Time at which the partition began.
    pub from: Time,
    /// Time at which the partition healed, if it did.
    pub until: Option<Time>,
    /// The groups of servers that could still reach each other.
    pub sides: Vec<Vec<ServerId>>,
}

/// Results of some requests, such as those sent on one side of a partition while it lasted. Each
/// request is counted once, however late its response, so both systems have the same total.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct RequestCounts {
    /// Number of requests that succeeded.
    pub accepted: usize,
    /// Number of requests that the application rejected.
    pub rejected: usize,
    /// Number of requests that were sent before the partition healed, and answered afterward.
    pub after_healing: usize,
    /// Number of requests that have no response yet.
    pub pending: usize,
    /// Maximum latency of the requests that have one.
    pub max_latency_us: Option<u64>,
}

/// Consistency and latency results for one of the two systems.
#[derive(Clone, PartialEq, Debug)]
pub struct SystemReport {
    /// Whether a single server could have given the responses that the clients received.
    pub linearizability: LinearizabilityResult,
    /// Whether all servers ended in the same state.
    pub converged: bool,
    /// Time from the partition healing until every server had all the updates that existed at that
    /// point.
    pub catch_up_us: Option<u64>,
    /// Indexes of the accepted requests that a server with knowledge of all earlier requests would
    /// have rejected. These need compensation.
    pub conflicts: Vec<usize>,
    /// Whether the application's invariant held.
    pub invariant_holds: bool,
    /// The application's final value.
    pub final_value: i64,
    /// Maximum latency of the requests that received a response.
    pub max_latency_us: Option<u64>,
    /// The servers that were compared to determine `converged`.
    pub servers: Vec<ServerId>,
    /// Hash that identifies the run. For Raft, this is the simulator's digest at the end of the
    /// scenario.
    pub digest: Digest,
}

/// The result of running one application on both systems. Each pair holds Raft first and CRDTs
/// second.
#[derive(Clone, PartialEq, Debug)]
pub struct CrdtComparison {
    /// The application that was run.
    pub app: ExampleApp,
    /// The first network partition, if there was one.
    pub partition: Option<PartitionPeriod>,
    /// The recorded history of each system.
    pub histories: [SystemHistory; 2],
    /// The consistency and latency results of each system.
    pub reports: [SystemReport; 2],
    /// End time of the scenario.
    pub until: Time,
}

/// The history and state of one system at the end of a run.
pub(super) struct FinalState {
    pub(super) history: SystemHistory,
    /// For Raft, the state of the most advanced server. For CRDTs, all replicas' states merged.
    pub(super) data: AppData,
    /// Whether all of `servers` have the same state.
    pub(super) converged: bool,
    pub(super) servers: Vec<ServerId>,
    pub(super) digest: Digest,
}

impl FinalState {
    fn report(
        &self,
        app: ExampleApp,
        linearizability: LinearizabilityResult,
        healed_at: Option<Time>,
    ) -> SystemReport {
        // Without conflicts, the final value can still be wrong if an accepted request was lost.
        let (conflicts, serial_data) = replay_serially(app, &self.history.requests);
        let final_value = app.value(&self.data);
        let invariant_holds = conflicts.is_empty() && final_value == app.value(&serial_data);

        let catch_up_us = self
            .history
            .caught_up_at
            .zip(healed_at)
            .map(|(caught_up, healed)| caught_up.0 - healed.0);

        SystemReport {
            linearizability,
            converged: self.converged,
            catch_up_us,
            conflicts,
            invariant_holds,
            final_value,
            max_latency_us: self.history.requests.iter().filter_map(latency_us).max(),
            servers: self.servers.clone(),
            digest: self.digest,
        }
    }
}

impl CrdtComparison {
    pub(super) fn new(
        app: ExampleApp,
        world: &ScenarioWorld,
        final_states: [FinalState; 2],
        partition: Option<PartitionPeriod>,
    ) -> CrdtComparison {
        let raft_linearizability = world.linearizability(STEP_BUDGET).result;
        let [raft, crdt] = &final_states;
        let crdt_linearizability = linearizability::check(app, &to_calls(&crdt.history.requests));

        let healed_at = partition.as_ref().and_then(|partition| partition.until);
        let reports = [
            raft.report(app, raft_linearizability, healed_at),
            crdt.report(app, crdt_linearizability, healed_at),
        ];

        CrdtComparison {
            app,
            partition,
            reports,
            histories: final_states.map(|state| state.history),
            until: world.scenario().until,
        }
    }

    /// Returns each side of the partition with its request counts for Raft and for CRDTs.
    pub fn counts(&self) -> Vec<(&[ServerId], [RequestCounts; 2])> {
        self.counts_at(Time(u64::MAX))
    }

    /// Returns the request counts for each side as of `now`. The result is empty before the
    /// partition begins.
    pub fn counts_at(&self, now: Time) -> Vec<(&[ServerId], [RequestCounts; 2])> {
        let partition = match &self.partition {
            Some(partition) if partition.from <= now => partition,
            _ => return Vec::new(),
        };

        let mut sides = Vec::new();
        for side in &partition.sides {
            let counts = self.count_requests(now, &|request| {
                side.contains(&request.server) && partition.contains(request.sent_at)
            });
            sides.push((side.as_slice(), counts));
        }
        sides
    }

    /// Counts the selected requests of both systems as of `now`.
    pub(in crate::crdt) fn count_requests(
        &self,
        now: Time,
        is_selected: &dyn Fn(&RequestRecord) -> bool,
    ) -> [RequestCounts; 2] {
        let healed_at = self.partition.as_ref().and_then(|period| period.until);
        self.histories.each_ref().map(|history| {
            let mut counts = RequestCounts::default();
            for request in &history.requests {
                if request.sent_at < now && is_selected(request) {
                    counts.add(request, now, healed_at);
                }
            }
            counts
        })
    }
}

impl PartitionPeriod {
    /// Returns whether the network was partitioned at `time`.
    pub(in crate::crdt) fn contains(&self, time: Time) -> bool {
        self.from <= time && self.until.is_none_or(|end| time < end)
    }
}

impl RequestCounts {
    fn add(&mut self, request: &RequestRecord, now: Time, healed_at: Option<Time>) {
        let Some(response) = request.response_by(now) else {
            self.pending += 1;
            return;
        };

        if response.accepted {
            self.accepted += 1;
        } else {
            self.rejected += 1;
        }
        if healed_at.is_some_and(|at| request.sent_at < at && request.responded_at > Some(at)) {
            self.after_healing += 1;
        }
        self.max_latency_us = self.max_latency_us.max(latency_us(request));
    }
}

fn latency_us(request: &RequestRecord) -> Option<u64> {
    Some(request.responded_at?.0 - request.sent_at.0)
}

pub(super) fn to_calls(requests: &[RequestRecord]) -> Vec<AppCall<'_>> {
    requests
        .iter()
        .map(|request| AppCall {
            invoked_at: request.sent_at,
            response: request
                .responded_at
                .and_then(|at| Some((at, &request.execution.as_ref()?.response))),
        })
        .collect()
}

/// Replays the accepted requests on a single server, in execution order. Returns the indexes of
/// those that it rejects, and its final state.
fn replay_serially(app: ExampleApp, requests: &[RequestRecord]) -> (Vec<usize>, AppData) {
    let mut accepted = Vec::new();
    for (index, request) in requests.iter().enumerate() {
        if let Some(execution) = &request.execution
            && execution.response.accepted
        {
            accepted.push((execution.order, index));
        }
    }
    accepted.sort_unstable();

    let mut data = AppData::default();
    let mut conflicts = Vec::new();
    for (_, index) in accepted {
        if !app.execute_serially(&mut data).accepted {
            conflicts.push(index);
        }
    }
    (conflicts, data)
}

/// Returns the sides of the current partition, or a single side if there is none. A server outside
/// the configuration does not connect Raft's members, even if it reaches all of them.
pub(super) fn partition_sides(world: &ScenarioWorld) -> Vec<Vec<ServerId>> {
    let all_sides = connected_components(world, world.hosts().iter().map(Host::id).collect());
    let member_sides = connected_components(world, members(world));
    if member_sides.len() > all_sides.len() {
        member_sides
    } else {
        all_sides
    }
}

pub(super) fn members(world: &ScenarioWorld) -> Vec<ServerId> {
    [Selector::Voters, Selector::Learners]
        .map(|selector| world.resolve(&selector))
        .concat()
}

/// Returns the connected components of the network between some servers. Two servers are adjacent
/// if neither direction of their link is cut.
fn connected_components(world: &ScenarioWorld, mut unvisited: Vec<ServerId>) -> Vec<Vec<ServerId>> {
    let connected = |a: ServerId, b: ServerId| {
        let is_open = |from, to| world.link(from, to).is_some_and(|link| !link.cut);
        is_open(a, b) && is_open(b, a)
    };

    let mut components = Vec::new();
    while let Some(&first) = unvisited.first() {
        // `side` doubles as the queue of a breadth-first search.
        let mut side = vec![first];
        let mut next = 0;
        while let Some(&server) = side.get(next) {
            let neighbors: Vec<ServerId> = unvisited
                .iter()
                .copied()
                .filter(|id| connected(server, *id) && !side.contains(id))
                .collect();
            side.extend(neighbors);
            next += 1;
        }

        unvisited.retain(|id| !side.contains(id));
        side.sort_unstable();
        components.push(side);
    }
    components
}
