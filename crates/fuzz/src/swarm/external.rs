//! Generates the scenario for one seed of an external implementation.
//!
//! It uses only the features that the implementation declares, and only faults that Raft
//! tolerates. Runs are short and dense: a few servers, and a few seconds of faults. Such runs reach
//! the most distinct states per event, and their failures shrink to a few steps.
//!
//! `choose` takes equally likely values, and `weighted` takes pairs of a value and its weight.

use std::sync::Arc;

use raftworks_core::{ServerId, Time};
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::external::{Capabilities, External, MembershipModel, Timeouts};
use raftworks_sim::{
    Action, ClientId, ClusterSettings, LinkSettings, MemberSettings, Options, ReadMode, Selector,
};

use super::faults::{FaultKind, select};
use super::injector::FaultInjector;
use super::openings::opening;
use super::rng::SwarmRng;
use super::{cluster_settings, inject_faults};
use crate::external::last_requests::{RECOVERY_KEY, read_back, recovery_write};
use crate::external::{Filter, Monitor, Outcome};

/// Cluster sizes, each with its relative frequency.
const SIZES: [(u64, u64); 5] = [(1, 1), (2, 1), (3, 11), (4, 2), (5, 5)];

/// Maximum duration of the fault injection phase, in microseconds.
const MAX_CHAOS_US: u64 = 4_000_000;

/// The time without faults before the last requests, in microseconds.
const QUIET_US: u64 = 1_500_000;

/// The time that a healed cluster is given to elect a leader, in microseconds.
const ELECTION_US: u64 = 400_000;

/// Event limit for one run. It bounds the cost of an implementation that amplifies duplicates.
const MAX_EVENTS: u64 = 300_000;

/// Generates and runs the scenario for `seed`, up to the first failure that `filter` reports.
///
/// A few of the first 20 seeds have handwritten faults, and all others have random ones.
/// The [scenario](ScenarioWorld::scenario) of the resulting world replays the run.
pub fn generate(implementation: &External, seed: u64, filter: &Filter) -> Outcome {
    let mut monitor = Monitor::new(filter, MAX_EVENTS);
    let after_faults = match opening(implementation, seed) {
        Some(scenario) => run_opening(scenario, implementation.capabilities(), &mut monitor),
        None => run_random_faults(implementation, seed, &mut monitor),
    };
    let AfterFaults {
        mut world,
        settle_at,
        mut recovery_rng,
    } = after_faults;

    if !monitor.is_over() {
        let until = append_recovery(&mut recovery_rng, &mut world, settle_at);
        while monitor.step(&mut world, until) {}
        if monitor.may_serve_requests() {
            read_back(&mut world, &mut monitor);
        }
    }

    world.adopt_appended_steps(world.now());
    monitor.finish(world, Vec::new())
}

struct AfterFaults {
    world: ScenarioWorld,
    /// The time at which the recovery phase starts.
    settle_at: Time,
    recovery_rng: SwarmRng,
}

fn run_opening(
    mut scenario: Scenario,
    capabilities: Capabilities,
    monitor: &mut Monitor<'_>,
) -> AfterFaults {
    if let Some(timeouts) = capabilities.timeouts {
        adopt_proportions(&mut scenario.cluster, timeouts);
    }
    capabilities.fit_latencies(&mut scenario.cluster);

    let Scenario { seed, until, .. } = scenario;
    let mut world = ScenarioWorld::new(Arc::new(scenario), seed);
    world.omit_packets();

    monitor.observe(&world);
    while !monitor.is_over() && world.step_before(Some(until)) {
        monitor.observe(&world);
    }
    AfterFaults {
        world,
        settle_at: until,
        recovery_rng: SwarmRng::new(seed),
    }
}

fn run_random_faults(
    implementation: &External,
    seed: u64,
    monitor: &mut Monitor<'_>,
) -> AfterFaults {
    let capabilities = implementation.capabilities();
    let mut rng = SwarmRng::new(seed);
    let scenario = Scenario {
        seed,
        cluster: choose_cluster(&mut rng, capabilities),
        links: cluster_settings::links(&mut rng),
        implementation: Some(implementation.clone()),
        ..Scenario::default()
    };
    let leases = scenario.cluster.options.lease_drift_ppm.is_some();
    let mut world = ScenarioWorld::new(Arc::new(scenario), seed);
    world.omit_packets();

    let mut recovery_rng = rng.split();
    let is_allowed = |kind| suits_implementation(kind, capabilities, leases);
    let mut injector = FaultInjector::new(rng, &world, is_allowed);
    if recovery_rng.split().percent(20) {
        injector.focus_on_late_messages(is_allowed);
    }

    let settle_at = Time(injector.choose_duration_us().min(MAX_CHAOS_US));
    let settle_at = inject_faults(&mut world, &mut injector, settle_at, |world, _| {
        monitor.observe(world);
        monitor.is_over()
    });
    AfterFaults {
        world,
        settle_at,
        recovery_rng,
    }
}

fn suits_implementation(kind: FaultKind, capabilities: Capabilities, leases: bool) -> bool {
    match kind {
        FaultKind::Crash | FaultKind::Disk => capabilities.persistence,
        // A lease relies on election timeouts that do not expire early.
        FaultKind::Election => capabilities.forced_elections && !leases,
        FaultKind::PauseApply => capabilities.background_apply,
        FaultKind::Stall => capabilities.stalls,
        FaultKind::Request | FaultKind::Probe => !capabilities.elections_only,
        FaultKind::Transfer => capabilities.transfers,
        FaultKind::Snapshot => capabilities.snapshots,
        FaultKind::MembershipChange => capabilities.membership != MembershipModel::Fixed,
        FaultKind::Hold | FaultKind::Degrade => !capabilities.ordered_connections,
        FaultKind::Switch => false,
        _ => true,
    }
}

/// Returns the cluster's settings. Unless the library has its own timeouts, the election timeout is
/// 150 to 300 ms, and its minimum is a multiple of the heartbeat interval, so that a library that
/// counts ticks can honor both.
fn choose_cluster(rng: &mut SwarmRng, capabilities: Capabilities) -> ClusterSettings {
    let servers = cluster_size(rng, capabilities);
    let max_latency_us = rng.weighted(&[
        (1_500, 1),
        (3_000, 1),
        (10_000, 2),
        (30_000, 2),
        (60_000, 1),
        (150_000, 1),
    ]);
    let max_write_us = rng.weighted(&[(0, 1), (500, 1), (2_000, 2), (10_000, 2), (30_000, 1)]);
    let options = choose_options(rng, capabilities);
    let leases = options.lease_drift_ppm.is_some();
    let client_count = rng.weighted(&[(0, 1), (1, 4), (2, 2), (3, 1)]);
    let has_spares = capabilities.membership != MembershipModel::Fixed && rng.percent(40);

    let mut cluster = ClusterSettings {
        servers,
        members: has_spares.then(|| choose_members(rng, servers, capabilities)),
        options,
        heartbeat_us: rng.weighted(&[(50_000, 3), (30_000, 1)]),
        link: LinkSettings {
            latency: cluster_settings::delay(rng, 500, max_latency_us),
            loss_ppm: rng.weighted(&[(0, 3), (20_000, 1), (100_000, 1), (300_000, 1)]),
            duplicate_ppm: rng.weighted(&[(0, 4), (100_000, 1), (300_000, 1)]),
            ..LinkSettings::default()
        },
        reorder: true,
        disk: cluster_settings::delay(rng, 0, max_write_us),
        clients: (0..client_count)
            .map(|_| cluster_settings::client(rng, leases))
            .collect(),
        ..ClusterSettings::default()
    };

    if capabilities.ordered_connections {
        cluster.link.loss_ppm = 0;
        cluster.link.duplicate_ppm = 0;
    }
    if capabilities.elections_only {
        cluster.clients.clear();
    }
    if let Some(timeouts) = capabilities.timeouts {
        adopt_proportions(&mut cluster, timeouts);
        capabilities.fit_latencies(&mut cluster);
    }
    cluster
}

fn cluster_size(rng: &mut SwarmRng, capabilities: Capabilities) -> u64 {
    let [min_servers, max_servers] = capabilities.cluster_sizes.unwrap_or([1, u64::MAX]);
    let servers = rng.weighted(&SIZES).min(max_servers).max(min_servers);
    [servers, servers + 1, servers - 1]
        .into_iter()
        .find(|&size| capabilities.supports_size(size))
        .unwrap_or(servers)
}

/// Scales the library's own `timeouts` to the cluster's shortest election timeout.
fn adopt_proportions(cluster: &mut ClusterSettings, timeouts: Timeouts) {
    let min_us = cluster.election_timeout.min_us;
    let scale = |us: u64| {
        (u128::from(us) * u128::from(min_us) / u128::from(timeouts.election_min_us.max(1))) as u64
    };
    cluster.election_timeout.max_us = scale(timeouts.election_max_us).max(min_us);
    cluster.heartbeat_us = scale(timeouts.heartbeat_us).max(1_000);
}

fn choose_options(rng: &mut SwarmRng, capabilities: Capabilities) -> Options {
    let leases = capabilities.always_leases || (capabilities.lease_reads && rng.percent(30));
    let snapshots = capabilities.snapshots && rng.percent(60);
    Options {
        lease_drift_ppm: leases.then(|| rng.choose([0, 10_000, 100_000])),
        pre_vote: capabilities.pre_vote && rng.percent(50),
        // Several libraries base their leases on CheckQuorum.
        check_quorum: capabilities.check_quorum && (leases || rng.percent(50)),
        snapshot_every: snapshots.then(|| rng.log_uniform(1, 30)),
        batch: rng.weighted(&[(64, 3), (4, 1), (2, 1), (1, 1)]),
        ..Options::default()
    }
}

/// Returns an initial configuration, which may leave out some servers as spares.
fn choose_members(rng: &mut SwarmRng, servers: u64, capabilities: Capabilities) -> MemberSettings {
    // The larger of two draws favors configurations with many voters.
    let mut voter_count = rng.between(1, servers).max(rng.between(1, servers));
    if let Some([min_servers, _]) = capabilities.cluster_sizes {
        voter_count = voter_count.max(min_servers);
    }

    let all: Vec<ServerId> = (1..=servers).map(ServerId).collect();
    let (voters, spares) = all.split_at(voter_count as usize);
    MemberSettings {
        voters: voters.to_vec(),
        learners: rng.subset(spares, if capabilities.learners { 30 } else { 0 }),
        ..MemberSettings::default()
    }
}

/// Appends the recovery phase, and returns the time of its last step.
///
/// It heals the cluster and, unless the implementation has only elections, sends a write. In
/// between, it may crash a minority permanently, because a spare server can hide that the others
/// are stuck, and ask the leader to transfer its leadership to one of them. Some runs end with requests to a cluster that has long been healthy, which must
/// answer each of them.
fn append_recovery(rng: &mut SwarmRng, world: &mut ScenarioWorld, start: Time) -> Time {
    let voters = world.resolve(&Selector::Voters);
    let tolerated = voters.len().saturating_sub(1) / 2;
    let mut time = start;
    world.append_step(time, Action::SettleAll);

    let mut crashed = None;
    if tolerated > 0 && rng.percent(60) {
        let lost = choose_servers(rng, voters, tolerated);

        // Sometimes crash the leader instead, at once or after it has had time to be elected.
        let (target, delay_us) = if rng.percent(30) {
            (Selector::Leader, rng.choose([0, ELECTION_US]))
        } else {
            crashed = lost.first().copied();
            (select(&lost), 0)
        };
        time = time.after_us(delay_us);
        world.append_step(time, Action::Crash(target));
    }

    let capabilities = world.capabilities();
    if capabilities.is_some_and(|capabilities| capabilities.elections_only) {
        return time;
    }

    // A leader must give up a transfer that cannot finish, or it would refuse all writes.
    let is_probed = rng.percent(15);
    if let Some(server) = crashed
        && capabilities.is_some_and(|capabilities| capabilities.transfers)
        && rng.percent(70)
    {
        time = time.after_us(ELECTION_US);
        let to = Selector::Server(server);
        world.append_step(time, Action::Transfer { to, by: None });
    }

    world.append_step(time, Action::Abandon(ClientId::USER));
    world.append_step(time, recovery_write("last"));

    if is_probed {
        let read = Action::Read {
            key: RECOVERY_KEY.to_owned(),
            mode: ReadMode::Index,
            to: None,
        };
        time = time.after_us(QUIET_US);
        world.append_step(time, read);
        time = time.after_us(200_000);
        world.append_step(time, recovery_write("probe"));
    }
    time
}

fn choose_servers(
    rng: &mut SwarmRng,
    mut candidates: Vec<ServerId>,
    count: usize,
) -> Vec<ServerId> {
    let mut chosen = Vec::new();
    while chosen.len() < count
        && let Some(index) = rng.index(candidates.len())
    {
        chosen.push(candidates.remove(index));
    }
    chosen.sort_unstable();
    chosen
}
