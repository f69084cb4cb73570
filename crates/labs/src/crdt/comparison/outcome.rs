//! The results of running one application on both Raft and CRDTs: which requests succeeded during a
//! partition, which conflicted, whether the servers converged, and whether the application's
//! invariant held.

use std::collections::BTreeMap;

use raftworks_check::LinearizabilityResult;
use raftworks_check::linearizability::STEP_BUDGET;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Digest, Host, Selector, ServerId, Time};

use super::example_apps::{AppData, DisplayValue, ExampleApp};
use super::linearizability::{AppCall, is_linearizable};
use super::{RequestRecord, SystemHistory};

/// Allowance for a normal round trip. An unanswered request counts as pending only after this long.
const ROUND_TRIP_US: u64 = 100_000;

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

/// Results of the requests sent on one side of a partition while it lasted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct RequestCounts {
    /// Number of requests that succeeded.
    pub accepted: usize,
    /// Number of requests that the application rejected.
    pub rejected: usize,
    /// Number of requests that received no response during the partition.
    pub pending: usize,
    /// Number of the pending requests that were rejected after the partition healed.
    pub rejected_later: usize,
}

/// Consistency and latency results for one of the two systems.
#[derive(Clone, PartialEq, Debug)]
pub struct SystemReport {
    /// Whether the history is linearizable, or `None` if the check was inconclusive.
    pub is_linearizable: Option<bool>,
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
    pub final_value: DisplayValue,
    /// Indexes of the requests whose removal of a cart item was overridden by a concurrent add.
    pub undone: Vec<usize>,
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
    /// The cost of synchronizing the CRDT replicas.
    pub traffic: SyncTraffic,
    /// End time of the scenario.
    pub until: Time,
}

/// Network and buffering costs of synchronizing the CRDT replicas.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct SyncTraffic {
    /// Number of messages sent, including lost ones.
    pub messages: u64,
    /// Total size of the messages in the postcard encoding.
    pub bytes: u64,
    /// Peak number of operations that one server buffered while waiting for their causal
    /// dependencies.
    pub max_buffered: usize,
}

/// The history and state of one system at the end of a run.
pub(super) struct FinalState {
    pub(super) history: SystemHistory,
    pub(super) data: AppData,
    pub(super) converged: bool,
    pub(super) servers: Vec<ServerId>,
    pub(super) digest: Digest,
}

impl CrdtComparison {
    pub(super) fn new(
        app: ExampleApp,
        world: &ScenarioWorld,
        final_states: [FinalState; 2],
        partition: Option<PartitionPeriod>,
        traffic: SyncTraffic,
    ) -> CrdtComparison {
        let raft_linearizable = match world.linearizability(STEP_BUDGET).result {
            LinearizabilityResult::Linearizable => Some(true),
            LinearizabilityResult::NotLinearizable => Some(false),
            LinearizabilityResult::Unknown => None,
        };
        let crdt_linearizable = is_linearizable(app, &to_calls(&final_states[1].history.requests));
        let healed_at = partition.as_ref().and_then(|partition| partition.until);
        let latency_us =
            |request: &RequestRecord| Some(request.responded_at?.0 - request.sent_at.0);
        let report = |world: &FinalState, is_linearizable| {
            let history = &world.history;
            let (conflicts, serial) = replay_serially(app, &history.requests);
            let caught_up = history.caught_up_at.zip(healed_at);
            SystemReport {
                is_linearizable,
                converged: world.converged,
                catch_up_us: caught_up.map(|(at, healed)| at.0 - healed.0),
                invariant_holds: conflicts.is_empty() && app.invariant_holds(&world.data, &serial),
                conflicts,
                final_value: app.display_value(&world.data),
                undone: undone_removals(&history.requests, &world.data, &serial),
                max_latency_us: history.requests.iter().filter_map(latency_us).max(),
                servers: world.servers.clone(),
                digest: world.digest,
            }
        };
        let reports = [
            report(&final_states[0], raft_linearizable),
            report(&final_states[1], crdt_linearizable),
        ];
        CrdtComparison {
            app,
            partition,
            reports,
            histories: final_states.map(|world| world.history),
            traffic,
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
        let Some(partition) = self
            .partition
            .as_ref()
            .filter(|partition| partition.from <= now)
        else {
            return Vec::new();
        };
        let of_side = |side: &Vec<ServerId>| {
            let systems = self.histories.each_ref();
            systems.map(|history| count_requests(history, partition, now, side))
        };
        let sides = partition.sides.iter();
        sides.map(|side| (side.as_slice(), of_side(side))).collect()
    }
}

fn count_requests(
    history: &SystemHistory,
    partition: &PartitionPeriod,
    now: Time,
    side: &[ServerId],
) -> RequestCounts {
    let until = partition.until.map_or(now, |until| until.min(now));
    let sent = history.requests.iter();
    let sent = sent.filter(|request| {
        side.contains(&request.server) && (partition.from..until).contains(&request.sent_at)
    });
    let mut counts = RequestCounts::default();
    for request in sent {
        match request.response_by(until) {
            Some(response) if response.accepted => counts.accepted += 1,
            Some(_) => counts.rejected += 1,
            None if request.sent_at.after_us(ROUND_TRIP_US) <= until => {
                counts.pending += 1;
                let is_rejected = request
                    .response_by(now)
                    .is_some_and(|response| !response.accepted);
                counts.rejected_later += usize::from(is_rejected);
            }
            None => {}
        }
    }
    counts
}

/// Converts request records into input for the linearizability checker.
pub(super) fn to_calls(requests: &[RequestRecord]) -> Vec<AppCall<'_>> {
    requests
        .iter()
        .map(|request| AppCall {
            request: &request.input,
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
    let accepted = requests.iter().enumerate().filter_map(|(index, request)| {
        let execution = request.execution.as_ref()?;
        execution
            .response
            .accepted
            .then_some((execution.order, execution.at, index))
    });
    let mut accepted: Vec<(u64, Time, usize)> = accepted.collect();
    accepted.sort_unstable();
    let mut data = AppData::default();
    let rejected_index = |(_, at, index): &(u64, Time, usize)| {
        let input = &requests[*index].input;
        let (response, _) = app.execute(&mut data, ServerId(1), *at, input);
        (!response.accepted).then_some(*index)
    };
    let conflicts = accepted.iter().filter_map(rejected_index).collect();
    (conflicts, data)
}

/// Returns the index of the last removal of each item that is in the final cart but not in that of
/// the serial replay.
fn undone_removals(requests: &[RequestRecord], actual: &AppData, serial: &AppData) -> Vec<usize> {
    let mut last = BTreeMap::new();
    for (index, RequestRecord { input, .. }) in requests.iter().enumerate() {
        if input.is_reversal() && actual.has_in_cart(&input.key) && !serial.has_in_cart(&input.key)
        {
            last.insert(&input.key, index);
        }
    }
    last.into_values().collect()
}

/// Returns the sides of the current partition, or a single side if there is none. A server outside
/// the configuration does not connect Raft's members, even if it reaches all of them.
pub(super) fn partition_sides(world: &ScenarioWorld) -> Vec<Vec<ServerId>> {
    let all = connected_components(world, world.hosts().iter().map(Host::id).collect());
    let members = [Selector::Voters, Selector::Learners].map(|selector| world.resolve(&selector));
    let members = connected_components(world, members.concat());
    if members.len() > all.len() {
        members
    } else {
        all
    }
}

/// Returns the connected components of the network between some servers. Two servers are adjacent
/// if neither direction of their link is cut.
fn connected_components(world: &ScenarioWorld, mut unvisited: Vec<ServerId>) -> Vec<Vec<ServerId>> {
    let mut components = Vec::new();
    let connected = |a: ServerId, b: ServerId| {
        let is_open = |from, to| world.link(from, to).is_some_and(|link| !link.cut);
        is_open(a, b) && is_open(b, a)
    };
    while let Some(first) = unvisited.first().copied() {
        let mut side = vec![first];
        let mut next = 0;
        while let Some(&server) = side.get(next) {
            let new = |id: &&ServerId| connected(server, **id) && !side.contains(id);
            let new: Vec<ServerId> = unvisited.iter().filter(new).copied().collect();
            side.extend(new);
            next += 1;
        }
        unvisited.retain(|id| !side.contains(id));
        side.sort_unstable();
        components.push(side);
    }
    components
}
