//! Decides whether a leader's ability to complete writes depends on chance, such as on which
//! messages are lost or which timer fires first.
//!
//! The conditions are sufficient, not necessary: many clusters that do not meet them work well.

use raftworks_core::{Mode, ServerId};

use crate::check::availability::QuorumAnalysis;
use crate::node::disk::DiskState;
use crate::node::host::Host;
use crate::world::World;
use crate::world::settings::{DelayDistribution, DistributionShape, ResourceLimit};

/// The highest share of lost or delayed messages that retries mask, in parts per million.
const TOLERATED_LOSS_PPM: u32 = 50_000;

/// The number of entries that clients might submit ahead of a new write.
const ENTRY_HEADROOM: u64 = 1_000;

/// Returns whether `leader` has a commit quorum of well-connected, responsive servers, and no other
/// server can depose it.
pub fn is_stable(world: &World, leader: &Host) -> bool {
    if !leader.accepts_writes() || !is_responsive(world, leader) {
        return false;
    }
    let (node, settings) = (leader.node(), world.settings());
    let config = node.config();
    let is_limited = |limit| settings.limit_override(limit).is_some();
    let has_headroom = node.log().len() + ENTRY_HEADROOM < config.max_log_entries
        && !is_limited(ResourceLimit::MessagesPerSecond)
        && (settings.clients.is_empty()
            || !(is_limited(ResourceLimit::UncommittedEntries)
                || is_limited(ResourceLimit::UncommittedBytes)));
    let is_dependable = |id| world.host(id).is_some_and(|it| keeps_up(world, leader, it));
    has_headroom
        && leader.apply_latency.apply_us <= config.election_timeout_min_us / 100
        && settings.options.rules.never_disabled()
        && world.violations().is_empty()
        && !world.is_attacked()
        // A leader that is removing itself is about to step down.
        && node.configuration().is_voter(leader.id())
        && node.configuration().missing(is_dependable).is_empty()
        && disruptors(world, leader).is_empty()
}

/// Returns whether any sufficiently large subset of `servers` could carry on alone, so that their
/// number tells how many more failures the cluster tolerates.
pub fn is_uniform(world: &World, leader: &Host, servers: &[ServerId]) -> bool {
    let node = leader.node();
    let hosts = || servers.iter().filter_map(|&id| world.host(id));
    let is_interchangeable = |host: &Host| {
        let (own, config) = (host.node(), host.node().config());
        let spread_us = config.election_timeout_max_us - config.election_timeout_min_us;
        let is_near = |other: &Host| {
            let round_trip_us = round_trip_us(world, host, other);
            round_trip_us.is_some_and(|us| 2 * us <= spread_us.min(config.election_timeout_min_us))
        };
        is_responsive(world, host)
            && own.has_commands()
            && own.may_campaign()
            && config.backoff == raftworks_core::Backoff::Redraw
            && own.configuration_index() == node.configuration_index()
            && hosts().all(|other| other.id() == host.id() || is_near(other))
    };
    !node.configuration().is_joint()
        && node.configuration_index() <= node.commit_index()
        && hosts().all(is_interchangeable)
}

/// Returns the servers that may depose `leader` by making it learn of a higher term.
pub fn disruptors(world: &World, leader: &Host) -> Vec<ServerId> {
    let analysis = QuorumAnalysis::new(world);
    let running = || world.hosts().iter().filter(|host| host.is_running());
    let may_raise_term = |host: &&Host| {
        let node = host.node();
        let times_out = node.may_campaign() && !hears_heartbeats(world, leader, host);
        node.term() > leader.node().term() || (times_out && !node.config().pre_vote)
    };
    let threats = running().filter(|host| host.id() != leader.id());
    let threats: Vec<&Host> = threats.filter(may_raise_term).collect();
    if threats.is_empty() {
        return Vec::new();
    }
    // The servers from which a term can travel to the leader.
    let mut upstream = vec![leader.id()];
    let mut next = 0;
    while let Some(&to) = upstream.get(next) {
        for host in running() {
            if !upstream.contains(&host.id()) && analysis.can_reach(host.id(), to) {
                upstream.push(host.id());
            }
        }
        next += 1;
    }
    let is_heard = |host: &&Host| {
        let id = host.id();
        // Stickiness stops vote requests, but not the term in a reply to the leader.
        let replies = leader.node().follower(id).is_some()
            && analysis.can_reach(leader.id(), id)
            && analysis.can_reach(id, leader.id());
        let listens = |other: &Host| {
            let is_loyal = other.id() == leader.id() || hears_heartbeats(world, leader, other);
            other.id() != id
                && upstream.contains(&other.id())
                && analysis.can_reach(id, other.id())
                && !(other.node().config().leader_stickiness && is_loyal)
        };
        replies || running().any(listens)
    };
    threats.into_iter().filter(is_heard).map(Host::id).collect()
}

/// Returns whether `host` promptly stores and acknowledges the entries of `leader`.
fn keeps_up(world: &World, leader: &Host, host: &Host) -> bool {
    let timeout_us = leader.node().config().election_timeout_min_us;
    let progress = leader.node().follower(host.id());
    host.id() == leader.id()
        || (is_responsive(world, host)
            && hears_heartbeats(world, leader, host)
            && host.node().term() <= leader.node().term()
            && progress.is_some_and(|it| matches!(it.mode, Mode::Probe | Mode::Replicate))
            && round_trip_us(world, leader, host).is_some_and(|us| us < timeout_us))
}

fn is_responsive(world: &World, host: &Host) -> bool {
    let timeout_us = host.node().config().election_timeout_min_us;
    let soon = world.now().after_us(timeout_us);
    host.is_running()
        && is_punctual(world, host)
        && host.disk().state() == DiskState::Healthy
        && disk_us(world, host) < timeout_us
        && host.disk().pending().all(|write| write.done_at < soon)
}

fn is_punctual(world: &World, host: &Host) -> bool {
    host.slow_us() == 0 && host.busy_until <= world.now() && host.clock().is_steady(world.now())
}

/// Returns whether the heartbeats of `leader` keep resetting the election timer of `host`.
fn hears_heartbeats(world: &World, leader: &Host, host: &Host) -> bool {
    let (Some(link), Some(delay_us)) = (
        world.link(leader.id(), host.id()),
        delay_us(world, leader.id(), host.id()),
    ) else {
        return false;
    };
    let interval_us = leader.node().config().heartbeat_interval_us;
    let timeout_us = host.node().config().election_timeout_min_us;
    let variation_us = delay_us.saturating_sub(link.settings.latency.min_us);
    let is_lossy = link.settings.loss_ppm + link.settings.corrupt_ppm > 0;
    leader.node().follower(host.id()).is_some()
        && is_punctual(world, host)
        && interval_us + variation_us < timeout_us
        && (!is_lossy || 3 * interval_us <= timeout_us)
}

/// Returns a near upper bound on a request from `from`, a disk write on `to` and the reply.
fn round_trip_us(world: &World, from: &Host, to: &Host) -> Option<u64> {
    let network_us = delay_us(world, from.id(), to.id())? + delay_us(world, to.id(), from.id())?;
    Some(network_us + disk_us(world, to))
}

/// Returns a near upper bound on a link's delay, or `None` if the link is unreliable.
fn delay_us(world: &World, from: ServerId, to: ServerId) -> Option<u64> {
    let link = world.link(from, to)?;
    let settings = &link.settings;
    let is_reliable = !(link.cut || link.clogged || link.flaps.is_some())
        && settings.loss_ppm + settings.corrupt_ppm + settings.straggler_ppm <= TOLERATED_LOSS_PPM
        && (settings.bandwidth, settings.capacity) == (0, 0);
    is_reliable.then(|| tail_us(settings.latency) + settings.jitter_us)
}

fn disk_us(world: &World, host: &Host) -> u64 {
    let disk = host.disk();
    let latency_us = tail_us(disk.latency().unwrap_or(world.settings().disk));
    latency_us.min(disk.max_latency_us.unwrap_or(u64::MAX))
}

/// Returns the maximum of a uniform distribution, or three standard deviations above the median of
/// a log-normal one.
fn tail_us(delay: DelayDistribution) -> u64 {
    match delay.shape {
        DistributionShape::Uniform => delay.max_us,
        DistributionShape::LogNormal => {
            let tail_us = delay.max_us.saturating_mul(delay.max_us) / delay.min_us.max(1);
            tail_us.min(u64::from(u32::MAX))
        }
    }
}
