//! Generates the cluster settings of a fuzzed scenario: size, network, disks, clients and Raft
//! options.

use raftworks_core::{Backoff, ServerId};

use super::rng::{SwarmPurpose, SwarmRng};
use super::{SwarmProfile, faults};
use crate::client::ReadMode;
use crate::client::workload::{ClientSettings, KeyDistribution};
use crate::net::link::{LinkChange, LinkSettings};
use crate::scenario::InitialLink;
use crate::world::action::Selector;
use crate::world::settings::{
    ClusterSettings, DelayDistribution, MemberSettings, Options, ResourceLimit, ServerOverride,
    Setting,
};

/// Cluster sizes to sample from, weighted toward those common in practice.
const SIZES: [u64; 12] = [1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7];

pub(super) fn generate(rng: SwarmRng, profile: &SwarmProfile) -> ClusterSettings {
    let (min_servers, max_servers) = profile.servers;
    let servers = rng
        .choose(SwarmPurpose::Servers, 0, &SIZES)
        .clamp(min_servers, max_servers);
    let max_latency_us = rng.choose(
        SwarmPurpose::Latency,
        0,
        &[3_000, 10_000, 40_000, 150_000, 400_000],
    );
    let max_write_us = rng.choose(SwarmPurpose::Disk, 0, &[0, 2_000, 2_000, 20_000, 100_000]);
    let mut options = options(rng);
    vary_api_usage(rng, &mut options);
    // A leader gives up its lease once it attempts a leadership transfer.
    let leases = options.lease_drift_ppm.is_some() && !faults::transfers_enabled(rng);
    ClusterSettings {
        servers,
        members: members(rng, profile, servers),
        clients: clients(rng, leases),
        options,
        heartbeat_us: rng.choose(
            SwarmPurpose::Heartbeat,
            0,
            &[50_000, 50_000, 20_000, 100_000],
        ),
        link: LinkSettings {
            latency: if rng.percent(SwarmPurpose::Latency, 1, 25) {
                DelayDistribution::log_normal(max_latency_us / 8, max_latency_us / 2)
            } else {
                DelayDistribution::between(1_000, max_latency_us)
            },
            loss_ppm: rng.choose(SwarmPurpose::Loss, 0, &[0, 20_000, 100_000, 300_000]),
            duplicate_ppm: rng.choose(SwarmPurpose::Duplication, 0, &[0, 0, 100_000, 400_000]),
            ..LinkSettings::default()
        },
        disk: if rng.percent(SwarmPurpose::Disk, 1, 20) {
            DelayDistribution::log_normal(max_write_us / 16, max_write_us / 4)
        } else {
            DelayDistribution::between(0, max_write_us)
        },
        ..ClusterSettings::default()
    }
}

/// For some seeds, batches inputs, enables API fuzzing and tightens resource limits.
fn vary_api_usage(rng: SwarmRng, options: &mut Options) {
    let percent = |count, percent| rng.percent(SwarmPurpose::ApiUsage, count, percent);
    options.api_fuzzing = percent(0, 50);
    if percent(1, 40) {
        let delays_us = [1_000, 5_000, 20_000, 60_000];
        options.poll_delay_us = rng.choose(SwarmPurpose::ApiUsage, 1, &delays_us);
    }
    if !percent(2, 30) {
        return;
    }
    // A command has about 25 bytes.
    let limits = [
        (ResourceLimit::MessageBytes, 1, 100),
        (ResourceLimit::InFlightBytes, 1, 200),
        (ResourceLimit::UncommittedEntries, 1, 8),
        (ResourceLimit::UncommittedBytes, 1, 200),
        (ResourceLimit::Reads, 1, 4),
        (ResourceLimit::Snapshots, 1, 1),
        (ResourceLimit::SnapshotParts, 1, 4),
    ];
    for ((limit, low, high), count) in limits.into_iter().zip(3..) {
        if percent(count, 40) {
            let max = rng.between(SwarmPurpose::ApiUsage, count, low, high);
            options.limits.push((limit, max));
        }
    }
}

/// For some seeds, limits the log to little more than it needs between two snapshots.
fn limit_log(rng: SwarmRng, cluster: &mut ClusterSettings) {
    let options = &cluster.options;
    // With API fuzzing, compaction can be postponed, so the log could stay full.
    if let Some(interval) = options.snapshot_every
        && !options.api_fuzzing
        && rng.percent(SwarmPurpose::ApiUsage, 20, 15)
    {
        let max = interval + options.trailing + rng.between(SwarmPurpose::ApiUsage, 20, 1, 8);
        cluster.set(Setting::Limit(ResourceLimit::LogEntries, max));
    }
}

/// For some seeds, adds a log limit, slow state machines, leader disk checks and overrides for one
/// server.
pub(super) fn make_heterogeneous(rng: SwarmRng, cluster: &mut ClusterSettings) {
    limit_log(rng, cluster);
    if !rng.percent(SwarmPurpose::Heterogeneous, 0, 15) {
        return;
    }
    let server = ServerId(rng.between(SwarmPurpose::Heterogeneous, 1, 1, cluster.servers));
    let settings = [
        Setting::CheckDisk(true),
        Setting::Apply(rng.between(SwarmPurpose::Heterogeneous, 2, 100, 2_000)),
        Setting::Load(rng.between(SwarmPurpose::Heterogeneous, 3, 1_000, 1_000_000)),
        Setting::Override(
            server,
            ServerOverride::ElectionTimeout(DelayDistribution::between(150_000, 900_000)),
        ),
        Setting::Override(server, ServerOverride::PreVote(!cluster.options.pre_vote)),
        // Disable campaigning only if the other servers form a majority without this one.
        Setting::Override(
            server,
            ServerOverride::Campaign(cluster.servers < 3 || cluster.members.is_some()),
        ),
    ];
    for (setting, count) in settings.into_iter().zip(4..) {
        if rng.percent(SwarmPurpose::Heterogeneous, count, 40) {
            cluster.set(setting);
        }
    }
}

/// For some seeds, adds corruption, jitter, stragglers, or bandwidth or capacity limits to all
/// links.
pub(super) fn links(rng: SwarmRng) -> Vec<InitialLink> {
    let enabled = |count| rng.percent(SwarmPurpose::Links, count, 20);
    let rate_ppm = |count| rng.choose(SwarmPurpose::Links, count, &[5_000, 50_000, 200_000]);
    let change = LinkChange {
        corrupt_ppm: enabled(1).then(|| rate_ppm(2)),
        jitter_us: enabled(3).then(|| rng.between(SwarmPurpose::Links, 4, 1_000, 50_000)),
        stragglers: enabled(5)
            .then(|| (rate_ppm(6), DelayDistribution::between(100_000, 3_000_000))),
        bandwidth: enabled(7)
            .then(|| rng.choose(SwarmPurpose::Links, 8, &[5_000, 20_000, 100_000])),
        capacity: enabled(9).then(|| rng.between(SwarmPurpose::Links, 10, 2, 20) as u32),
        ..LinkChange::default()
    };
    let all = InitialLink {
        from: Selector::All,
        to: Selector::All,
        change,
    };
    let unusual = change != LinkChange::default();
    unusual.then_some(all).into_iter().collect()
}

fn clients(rng: SwarmRng, leases: bool) -> Vec<ClientSettings> {
    // Lease reads are refused if leases are disabled.
    let modes: &[ReadMode] = if leases {
        &[ReadMode::Lease, ReadMode::Lease, ReadMode::Index]
    } else {
        &[ReadMode::Index, ReadMode::Index, ReadMode::Log]
    };
    let count = rng.between(SwarmPurpose::Clients, 0, 1, 3);
    // Throttle open-loop clients. They could otherwise exceed the cluster's capacity and amplify
    // the load with retries, which is an overload and not a bug.
    let open = rng.percent(SwarmPurpose::Workload, 5, 25);
    let (min_pause_us, min_timeout_us) = if open { (100_000, 1_000_000) } else { (0, 0) };
    let pause_us = rng.choose(
        SwarmPurpose::ClientPause,
        0,
        &[5_000, 20_000, 60_000, 200_000],
    );
    let pause_us = pause_us.max(min_pause_us);
    let timeout_us = rng.choose(SwarmPurpose::ClientPause, 1, &[100_000, 300_000, 1_000_000]);
    let client = ClientSettings {
        think_time: DelayDistribution::between(pause_us / 4, pause_us),
        timeout_us: timeout_us.max(min_timeout_us),
        colocated_with: None,
        reads_ppm: rng.choose(SwarmPurpose::Workload, 0, &[0, 200_000, 600_000]),
        read_mode: rng.choose(SwarmPurpose::Workload, 1, modes),
        cas_ppm: rng.choose(SwarmPurpose::Workload, 2, &[0, 0, 200_000]),
        keys: rng.choose(SwarmPurpose::Workload, 3, &[1, 3, 10]),
        key_distribution: rng.choose(
            SwarmPurpose::Workload,
            4,
            &[
                KeyDistribution::Uniform,
                KeyDistribution::Zipf,
                KeyDistribution::Hot,
            ],
        ),
        open_loop_limit: open.then_some(8),
        retry: !rng.percent(SwarmPurpose::Workload, 6, 15),
        abandon_ppm: rng.choose(SwarmPurpose::Workload, 7, &[0, 0, 50_000]),
        duplicate_ppm: rng.choose(SwarmPurpose::Workload, 8, &[0, 0, 100_000]),
    };
    vec![client; count as usize]
}

/// For some seeds, returns an initial configuration in which some servers are learners or not
/// members.
fn members(rng: SwarmRng, profile: &SwarmProfile, servers: u64) -> Option<MemberSettings> {
    if !profile.membership || servers < 2 || !rng.percent(SwarmPurpose::Members, 0, 25) {
        return None;
    }
    let voters = rng.between(SwarmPurpose::Members, 1, 1, servers);
    let has_learner = rng.percent(SwarmPurpose::Members, 2, 50) && voters < servers;
    Some(MemberSettings {
        voters: (1..=voters).map(ServerId).collect(),
        learners: has_learner
            .then_some(ServerId(servers))
            .into_iter()
            .collect(),
        ..MemberSettings::default()
    })
}

fn options(rng: SwarmRng) -> Options {
    let use_defaults = rng.percent(SwarmPurpose::Options, 0, 20);
    if use_defaults {
        return Options::default();
    }
    let on = |count| rng.percent(SwarmPurpose::Options, count, 50);
    let lease = rng.percent(SwarmPurpose::Lease, 0, 40);
    let bounded = rng.percent(SwarmPurpose::Sizes, 0, 50);
    let small = |count, low, high, defaults| {
        if bounded {
            rng.between(SwarmPurpose::Sizes, count, low, high)
        } else {
            defaults
        }
    };
    let defaults = Options::default();
    let snapshots = rng.percent(SwarmPurpose::Snapshots, 0, 60);
    Options {
        pre_vote: on(1),
        check_quorum: on(2) || lease,
        stickiness: on(3) || lease,
        catch_up: on(4),
        lease_drift_ppm: lease.then_some(10_000),
        backoff: rng.choose(
            SwarmPurpose::Backoff,
            0,
            &[
                Backoff::Redraw,
                Backoff::Redraw,
                Backoff::Exponential,
                Backoff::CandidateRange {
                    min_us: 80_000,
                    max_us: 200_000,
                },
                Backoff::Both {
                    min_us: 40_000,
                    max_us: 120_000,
                },
            ],
        ),
        batch: small(1, 1, 8, defaults.batch),
        window: small(2, 1, 4, u64::from(defaults.window)) as u32,
        snapshot_every: snapshots.then(|| rng.between(SwarmPurpose::Snapshots, 1, 3, 60)),
        trailing: rng.between(SwarmPurpose::Snapshots, 2, 0, 8),
        chunk_bytes: small(3, 4, 64, defaults.chunk_bytes),
        priorities: if rng.percent(SwarmPurpose::Priority, 0, 15) {
            vec![(ServerId(1), rng.between(SwarmPurpose::Priority, 1, 1, 3))]
        } else {
            Vec::new()
        },
        ..defaults
    }
}
