//! Finds the bottleneck of a cluster by critical path analysis.
//!
//! Every event has one cause: the last event that it had to wait for. Following the causes from a
//! response back to its request gives the request's critical path, for example client → leader →
//! follower's disk → leader → client. Only speeding up something on that path lowers the latency,
//! so the bottleneck is the [`DelaySource`] with the largest share of all paths.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{
    Address, ClientId, Effect, Event, EventKind, Host, Index, MessageId, ServerId,
};

use super::metric::Metric;
use super::outage::{run_to_end, trial_scenario, workload_start_us};
use super::{Probe, Series, SeriesResults};

/// The number of runs that suffices to find a bottleneck.
const MAX_RUNS: u64 = 10;
/// The number of events of a run that are analyzed.
const MAX_EVENTS: usize = 500_000;
/// The share of all disk time above which the leader's disk alone is the bottleneck.
const LEADER_DISK_SHARE: f64 = 0.8;

/// Something that a request waits for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DelaySource {
    /// Network latency between clients and servers.
    Clients,
    /// Network latency between servers.
    Network,
    /// Transmission on links with limited bandwidth.
    Bandwidth,
    /// The leader's disk, if it is slower than the others.
    LeaderDisk,
    /// The disks of all servers that persist a write.
    Disks,
    /// Applying entries.
    StateMachine,
    /// A busy or stalled server or link.
    Stalls,
    /// The delay between a server's input and the poll that collects its outputs.
    Polling,
    /// An election, heartbeat or retry timer.
    Timer,
    /// Time for which the analysis found no cause.
    Unknown,
    /// Time in which the clients had no request outstanding.
    Idle,
}

impl DelaySource {
    /// All sources, in the order of their discriminants.
    const ALL: [DelaySource; 11] = [
        DelaySource::Clients,
        DelaySource::Network,
        DelaySource::Bandwidth,
        DelaySource::LeaderDisk,
        DelaySource::Disks,
        DelaySource::StateMachine,
        DelaySource::Stalls,
        DelaySource::Polling,
        DelaySource::Timer,
        DelaySource::Unknown,
        DelaySource::Idle,
    ];

    /// Returns the source's name in JSON and CSV output.
    pub fn name(self) -> &'static str {
        match self {
            DelaySource::Clients => "clients",
            DelaySource::Network => "network",
            DelaySource::Bandwidth => "bandwidth",
            DelaySource::LeaderDisk => "leader-disk",
            DelaySource::Disks => "disks",
            DelaySource::StateMachine => "state-machine",
            DelaySource::Stalls => "stalls",
            DelaySource::Polling => "polling",
            DelaySource::Timer => "timer",
            DelaySource::Unknown => "unknown",
            DelaySource::Idle => "idle",
        }
    }
}

/// The largest source of delay.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Bottleneck {
    /// The resource or wait that contributes the most delay.
    pub source: DelaySource,
    /// The source's share of the total time, from 0 to 1.
    pub share: f64,
    /// The share of every source.
    shares: BySource,
}

impl Bottleneck {
    /// Returns the sources that take at least 1% of the time with their shares, largest first.
    pub fn breakdown(&self) -> Vec<(DelaySource, f64)> {
        let mut shares: Vec<_> = DelaySource::ALL.into_iter().zip(self.shares).collect();
        shares.retain(|(_, share)| *share >= 0.01);
        shares.sort_by(|a, b| b.1.total_cmp(&a.1));
        shares
    }

    /// Returns the series that [`Bottleneck::find`] needs, which uses the first few of `seeds`.
    pub fn series(scenario: &Arc<Scenario>, seeds: &Range<u64>) -> Series {
        Series {
            scenario: Arc::clone(scenario),
            probe: Probe::CriticalPath,
            seeds: seeds.start..seeds.end.min(seeds.start.saturating_add(MAX_RUNS)),
        }
    }

    /// Finds the bottleneck of latency or throughput. Returns `None` for other metrics, if the
    /// series is incomplete, or if no request completed.
    pub fn find(results: &SeriesResults, metric: Metric) -> Option<Bottleneck> {
        let runs = results.trials().map(|(_, values)| values);
        let total = results.is_complete().then(|| LatencyBreakdown::sum(runs));
        total?.bottleneck(metric)
    }
}

/// One value per [`DelaySource`], indexed by discriminant.
type BySource = [f64; DelaySource::ALL.len()];

/// The delays of one or more runs, by source.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct LatencyBreakdown {
    /// The sum of each source's share of each request, so that all requests have equal weight.
    request_shares: BySource,
    /// The clients' time, including idle time. This is what limits throughput.
    client_time_us: BySource,
}

impl LatencyBreakdown {
    /// Runs a scenario once and analyzes its requests.
    pub fn measure(scenario: &Scenario, seed: u64) -> LatencyBreakdown {
        let scenario = trial_scenario(scenario, seed);
        let mut graph = CausalGraph::default();
        let world = run_to_end(&scenario, seed, |world| graph.add_last_event(world));
        let mut breakdown = LatencyBreakdown::default();
        for record in world.history().records() {
            if let Some(response) = record.returned() {
                breakdown.add_request(graph.critical_path(response.event, record.invoked.time.0));
            }
        }
        // Concurrent requests of one client overlap, so scale their sum down to its busy time.
        let (busy_us, idle_us) = busy_and_idle_us(&world, scenario.until.0);
        let waited_us: f64 = breakdown.client_time_us.iter().sum();
        for us in &mut breakdown.client_time_us {
            *us = *us * busy_us as f64 / waited_us.max(1.0);
        }
        breakdown.client_time_us[DelaySource::Idle as usize] = idle_us as f64;
        breakdown
    }

    /// Flattens the breakdown to the values of a trial.
    pub(super) fn to_values(self) -> Vec<f64> {
        [self.request_shares, self.client_time_us].concat()
    }

    /// Adds up the flattened breakdowns of several runs.
    fn sum<'a>(runs: impl Iterator<Item = &'a [f64]>) -> LatencyBreakdown {
        let mut total = LatencyBreakdown::default();
        for values in runs {
            let sums = total
                .request_shares
                .iter_mut()
                .chain(&mut total.client_time_us);
            sums.zip(values).for_each(|(sum, value)| *sum += value);
        }
        total
    }

    fn add_request(&mut self, delays_us: BySource) {
        let latency_us: f64 = delays_us.iter().sum();
        for (source, us) in delays_us
            .into_iter()
            .enumerate()
            .filter(|(_, us)| *us > 0.0)
        {
            self.request_shares[source] += us / latency_us;
            self.client_time_us[source] += us;
        }
    }

    fn bottleneck(&self, metric: Metric) -> Option<Bottleneck> {
        let mut delays = match metric {
            Metric::Latency => self.request_shares,
            Metric::Throughput => self.client_time_us,
            _ => return None,
        };
        let total: f64 = delays.iter().sum();
        // Disks write in parallel. Unless the leader's dominates, all of them have to get faster.
        let [leader, all] =
            [DelaySource::LeaderDisk, DelaySource::Disks].map(|source| source as usize);
        let disks = delays[leader] + delays[all];
        let leader_dominates = delays[leader] > LEADER_DISK_SHARE * disks;
        delays[leader] = if leader_dominates { disks } else { 0.0 };
        delays[all] = disks - delays[leader];
        let shares = delays.map(|delay| delay / total);
        let delays = DelaySource::ALL.into_iter().zip(delays);
        let (source, delay) = delays.max_by(|a, b| a.1.total_cmp(&b.1))?;
        let has_responses = self.request_shares.iter().any(|share| *share > 0.0);
        has_responses.then_some(Bottleneck {
            source,
            share: delay / total,
            shares,
        })
    }
}

/// Returns the total time in which clients had a request outstanding, and in which they had none.
fn busy_and_idle_us(world: &ScenarioWorld, end_us: u64) -> (u64, u64) {
    let start_us = |client: ClientId| {
        let start_us = world.clients()[client.0 as usize].settings().start_us;
        start_us
            .max(workload_start_us(world.scenario()))
            .min(end_us)
    };
    let (mut busy_until_us, mut busy_us) = (BTreeMap::new(), 0);
    for record in world.history().records() {
        let until_us = record.ended().map_or(end_us, |ended| ended.time.0);
        let previous_us = busy_until_us
            .entry(record.client)
            .or_insert_with(|| start_us(record.client));
        busy_us += until_us.saturating_sub(record.invoked.time.0.max(*previous_us));
        *previous_us = until_us.max(*previous_us);
    }
    let total_us: u64 = busy_until_us
        .keys()
        .map(|&client| end_us - start_us(client))
        .sum();
    (busy_us, total_us.saturating_sub(busy_us))
}

/// An event in the [`CausalGraph`].
struct CausalNode {
    time_us: u64,
    /// The number of the event that this one waited for.
    cause: Option<u64>,
    /// The time since the cause, as consecutive waits, each with the time at which it ended.
    waits: [(DelaySource, u64); 3],
}

/// The kinds of input, ordered from least to most likely to be the one that a request waits for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum InputKind {
    Timer,
    Other,
    /// The input appended, stored or committed entries.
    Progress,
}

/// The inputs of a server since it was last polled.
#[derive(Default)]
struct UnpolledInputs {
    /// The last log index and the commit index after the latest input.
    indexes: (Index, Index),
    /// The kind and event number of the input that counts as the cause of the next poll.
    cause: Option<(InputKind, u64)>,
}

/// The events of a run, each linked to its cause.
#[derive(Default)]
struct CausalGraph {
    /// The events, indexed by event number.
    nodes: Vec<CausalNode>,
    /// For each message in flight, the times at which it is fully transmitted and due to arrive.
    in_flight: BTreeMap<MessageId, (u64, u64)>,
    /// For each host, its successive commit indexes and the events that set them.
    commits: Vec<Vec<(Index, u64)>>,
    unpolled: BTreeMap<ServerId, UnpolledInputs>,
}

impl CausalGraph {
    fn add_last_event(&mut self, world: &ScenarioWorld) {
        use DelaySource::{Bandwidth, Clients, Disks, LeaderDisk, Network, Stalls, StateMachine};

        let Some(event) = world.last_event() else {
            return;
        };
        if event.number != self.nodes.len() as u64 || self.nodes.len() >= MAX_EVENTS {
            return;
        }
        let (now, mut cause) = (event.time.0, event.cause);
        let waits = match event.kind {
            EventKind::Delivered { message, .. } => {
                let (transmitted, due) = self.in_flight.remove(&message).unwrap_or((now, now));
                match (message.from, message.to) {
                    (Address::Server(_), Address::Server(_)) => {
                        [(Bandwidth, transmitted), (Network, due), (Stalls, now)]
                    }
                    _ => [(Clients, due), (Stalls, now), (Stalls, now)],
                }
            }
            EventKind::Written { server, .. } => {
                let is_leader = world.host(server).is_some_and(Host::is_leader);
                [(if is_leader { LeaderDisk } else { Disks }, now); 3]
            }
            EventKind::Applied { server } => {
                cause = self.commit_of_last_applied(world, server);
                [(StateMachine, now); 3]
            }
            EventKind::Polled { server } => {
                let input = self
                    .unpolled
                    .get_mut(&server)
                    .and_then(|unpolled| unpolled.cause.take());
                cause = input.map(|(_, event)| event);
                [(DelaySource::Polling, now); 3]
            }
            _ => [(DelaySource::Unknown, now); 3],
        };
        let waits = match cause {
            Some(_) => waits,
            None if is_timeout(event) => [(DelaySource::Timer, now); 3],
            None => [(DelaySource::Unknown, now); 3],
        };
        if let EventKind::Lost { message, .. } = event.kind {
            self.in_flight.remove(&message);
        }
        self.nodes.push(CausalNode {
            time_us: now,
            cause,
            waits,
        });
        self.track_messages(world, &event.sent, now);
        self.track_commits(world, event.number);
        self.track_input(world, event);
    }

    fn track_input(&mut self, world: &ScenarioWorld, event: &Event) {
        let (server, mut kind) = match event.kind {
            EventKind::Delivered {
                message:
                    MessageId {
                        to: Address::Server(server),
                        ..
                    },
                ..
            }
            | EventKind::Written { server, .. }
            | EventKind::Applied { server } => (server, InputKind::Other),
            EventKind::DeadlinePassed { server } => (server, InputKind::Timer),
            _ => return,
        };
        let Some(host) = world.host(server) else {
            return;
        };
        let inputs = self.unpolled.entry(server).or_default();
        let (last, commit) = (host.node().log().last().index, host.node().commit_index());
        let (old_last, old_commit) = std::mem::replace(&mut inputs.indexes, (last, commit));
        let completes = if host.is_leader() {
            commit != old_commit
        } else {
            matches!(event.kind, EventKind::Written { .. })
        };
        if completes || last != old_last {
            kind = InputKind::Progress;
        }
        inputs.cause = inputs.cause.max(Some((kind, event.number)));
    }

    fn track_messages(&mut self, world: &ScenarioWorld, sent: &[MessageId], now: u64) {
        for id in sent {
            let Some(message) = world.in_flight_message(*id) else {
                continue;
            };
            let link = match (id.from, id.to) {
                (Address::Server(from), Address::Server(to)) => world.link(from, to),
                _ => None,
            };
            let transmitted = link.map_or(now, |link| link.free_at().0.max(now));
            let due = message.arrives_at.0;
            self.in_flight.insert(*id, (transmitted.min(due), due));
        }
    }

    fn track_commits(&mut self, world: &ScenarioWorld, event: u64) {
        self.commits.resize(world.hosts().len(), Vec::new());
        for (host, commits) in world.hosts().iter().zip(&mut self.commits) {
            let current = host.committed();
            let previous = commits.last().map_or(Index(0), |(index, _)| *index);
            // The commit index is volatile, and drops when a server restarts.
            if current < previous {
                commits.clear();
            }
            if current != previous {
                commits.push((current, event));
            }
        }
    }

    /// Returns the event in which a server learned that its last applied entry is committed.
    fn commit_of_last_applied(&self, world: &ScenarioWorld, server: ServerId) -> Option<u64> {
        let applied = world.host(server)?.node().last_applied();
        let host_index = world.hosts().iter().position(|host| host.id() == server)?;
        let commits = self.commits.get(host_index)?;
        let first = commits.partition_point(|(index, _)| *index < applied);
        commits.get(first).map(|(_, event)| *event)
    }

    /// Follows the causes of `event` back to `start_us`, and sums the waits in microseconds.
    fn critical_path(&self, event: u64, start_us: u64) -> BySource {
        let mut delays_us = BySource::default();
        let mut next = self.nodes.get(event as usize);
        while let Some(node) = next.filter(|node| node.time_us > start_us) {
            let cause = node.cause.and_then(|cause| self.nodes.get(cause as usize));
            let mut from_us = cause.map_or(start_us, |cause| cause.time_us.max(start_us));
            for (source, until_us) in node.waits {
                delays_us[source as usize] += until_us.saturating_sub(from_us) as f64;
                from_us = from_us.max(until_us);
            }
            next = cause;
        }
        delays_us
    }
}

/// Returns whether an event is a server's timeout or a client's retry.
fn is_timeout(event: &Event) -> bool {
    let is_new_request = |effect: &Effect| matches!(effect, Effect::Invoked { .. });
    match event.kind {
        EventKind::DeadlinePassed { .. } => true,
        EventKind::ClientActed { .. } => !event.effects.iter().any(is_new_request),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::statistics::Sample;

    /// A cluster in which server 1 is the leader.
    const CLUSTER: &str = "servers 3\nuntil 3s\nserver 2 campaign off\nserver 3 campaign off\n";
    const NEAR: &str = "latency 1ms\ndisk 1ms\n";

    /// Asserts that `source` is reported as the bottleneck, and that it really is one: the first
    /// of two text replacements removes it and improves the metric, and the second has no effect.
    fn assert_bottleneck(
        metric: Metric,
        text: &str,
        source: DelaySource,
        edits: [(&str, &str); 2],
    ) {
        let measure = |text: &str| {
            let scenario = Scenario::parse(&[CLUSTER, text].concat()).unwrap();
            let values = (0..20).map(|seed| metric.measure(&scenario, seed));
            let value = Sample::from_runs(values).get(metric.statistic());
            let cost = if metric.lower_is_better() {
                value
            } else {
                1.0 / value
            };
            let runs = (0..MAX_RUNS).map(|seed| LatencyBreakdown::measure(&scenario, seed));
            let runs: Vec<Vec<f64>> = runs.map(LatencyBreakdown::to_values).collect();
            let total = LatencyBreakdown::sum(runs.iter().map(Vec::as_slice));
            (cost, total.bottleneck(metric).unwrap())
        };
        let (baseline, bottleneck) = measure(text);
        assert_eq!(bottleneck.source, source, "{text}{bottleneck:?}");
        let [relieved, unrelated] = edits.map(|(from, to)| {
            assert!(text.contains(from), "{from}");
            measure(&text.replace(from, to)).0 / baseline
        });
        // The improvement is close to the reported share.
        assert!(
            relieved < 1.0 - 0.7 * bottleneck.share,
            "{text}{bottleneck:?}: {relieved}"
        );
        assert!(
            (0.94..1.06).contains(&unrelated),
            "{text}{bottleneck:?}: {unrelated}"
        );
    }

    #[test]
    fn removing_the_latency_bottleneck_lowers_latency() {
        let client = "client pause 5ms\n";
        let disk = ("disk 1ms\n", "disk 100us\n");
        let links = "link 1 <-> 2 latency 20ms\nlink 1 <-> 3 latency 20ms\n";
        let cases = [
            (
                ["latency 20ms\ndisk 1ms\n", &links.replace("20ms", "1ms")].concat(),
                DelaySource::Clients,
                [("latency 20ms", "latency 1ms"), disk],
            ),
            (
                [NEAR, links].concat(),
                DelaySource::Network,
                [("latency 20ms", "latency 1ms"), disk],
            ),
            (
                // Speeding up only the leader's disk does not help.
                "latency 1ms\ndisk 20ms\nat 0s disk 1 latency 20ms\n".to_owned(),
                DelaySource::Disks,
                [
                    ("20ms", "1ms"),
                    ("disk 1 latency 20ms", "disk 1 latency 1ms"),
                ],
            ),
            (
                // One follower is far away, so the quorum includes the leader.
                [
                    NEAR,
                    "link 1 <-> 3 latency 100ms\nat 0s disk 1 latency 30ms\n",
                ]
                .concat(),
                DelaySource::LeaderDisk,
                [
                    ("disk 1 latency 30ms", "disk 1 latency 1ms"),
                    ("latency 100ms", "latency 30ms"),
                ],
            ),
            (
                [
                    NEAR,
                    "at 0s set 1 -> 2 bandwidth 5000\nat 0s set 1 -> 3 bandwidth 5000\n",
                ]
                .concat(),
                DelaySource::Bandwidth,
                [("bandwidth 5000", "bandwidth 1000000"), disk],
            ),
            (
                [NEAR, "option apply 40ms\n"].concat(),
                DelaySource::StateMachine,
                [("apply 40ms", "apply 1ms"), disk],
            ),
            (
                [NEAR, "option poll-delay 30ms\n"].concat(),
                DelaySource::Polling,
                [("poll-delay 30ms", "poll-delay 1ms"), disk],
            ),
        ];
        for (text, source, edits) in cases {
            assert_bottleneck(Metric::Latency, &[&text, client].concat(), source, edits);
        }
    }

    #[test]
    fn removing_the_throughput_bottleneck_raises_throughput() {
        let disk = ("disk 1ms\n", "disk 100us\n");
        let idle = [NEAR, "client pause 200ms\n"].concat();
        let edits = [("pause 200ms", "pause 20ms"), disk];
        assert_bottleneck(Metric::Throughput, &idle, DelaySource::Idle, edits);
        let busy = "latency 1ms\ndisk 1ms\noption apply 50ms\nclient pause 1ms\n";
        let edits = [("apply 50ms", "apply 1ms"), disk];
        assert_bottleneck(Metric::Throughput, busy, DelaySource::StateMachine, edits);
    }

    #[test]
    fn only_a_wait_that_a_timer_ends_is_attributed_to_timers() {
        let source = |steps: &str| {
            let scenario = Scenario::parse(&[CLUSTER, NEAR, steps].concat()).unwrap();
            let bottleneck = LatencyBreakdown::measure(&scenario, 1).bottleneck(Metric::Latency);
            bottleneck.unwrap().source
        };
        let cut = "at 1s cut 1 -> all\nat 1001ms write x=1 to 1\nat 1020ms heal\n";
        assert_eq!(
            source(&["heartbeat 140ms\n", cut].concat()),
            DelaySource::Timer
        );
        // A later request reveals the loss, so no timer ends the wait.
        let second = "heartbeat 140ms\nclient every 20ms outstanding 8\n";
        let scenario = Scenario::parse(&[CLUSTER, NEAR, cut, second].concat()).unwrap();
        let shares = LatencyBreakdown::measure(&scenario, 1).request_shares;
        assert!(shares[DelaySource::Unknown as usize] > 0.5, "{shares:?}");
    }

    #[test]
    fn there_is_no_bottleneck_without_responses() {
        let scenario = Scenario::parse("servers 3\nuntil 1s\n").unwrap();
        assert_eq!(
            LatencyBreakdown::measure(&scenario, 1).bottleneck(Metric::Latency),
            None
        );
        assert_eq!(
            LatencyBreakdown::default().bottleneck(Metric::Elections),
            None
        );
    }
}
