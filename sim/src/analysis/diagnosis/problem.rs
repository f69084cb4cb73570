//! Lists the faults and settings that can stall a cluster, and the actions that repair them.

use raftworks_core::{Backoff, Config, Mode, ServerId};

use crate::check::availability::QuorumAnalysis;
use crate::fault::{ClockFault, DiskFault, Fault};
use crate::net::link::{Link, LinkChange, LinkSettings};
use crate::node::disk::DiskState;
use crate::node::host::Host;
use crate::rng::MILLION;
use crate::world::World;
use crate::world::action::{Action, Selector};
use crate::world::rule::Rule;
use crate::world::settings::{
    ApplyLatency, DelayDistribution, ResourceLimit, ServerOverride, Setting,
};

/// The longest minimum election timeout that a repair sets. Scenario times end at one hour.
const MAX_TIMEOUT_US: u64 = 1_800_000_000;

/// A fault or setting that can stall a cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Problem {
    /// These servers have the same fault.
    Servers(ServerFault, Vec<ServerId>),
    /// These directed links between members have the same fault.
    Links(LinkFault, Vec<(ServerId, ServerId)>),
    /// A vote can arrive after the candidate's election timeout.
    TimeoutTooShort {
        /// The time that two messages and two disk writes can take, in microseconds.
        vote_us: u64,
        /// The shortest election timeout of any member, in microseconds.
        timeout_us: u64,
    },
    /// The election timeouts vary too little to resolve split votes reliably (§5.2).
    TimeoutNotRandom,
    /// The leader's log has reached [`ResourceLimit::LogEntries`].
    LogFull,
    /// This limit is below its default.
    Limit(ResourceLimit),
    /// An attacker has injected or altered messages.
    Attack,
    /// These rules of Raft are disabled.
    RulesDisabled(Vec<Rule>),
}

/// A condition of one server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServerFault {
    /// The server has crashed.
    Down,
    /// The server is paused.
    Paused,
    /// The disk completes no writes.
    DiskStuck,
    /// The disk has no space for entries.
    DiskFull,
    /// The disk is corrupt, or fails its next write.
    DiskFailed,
    /// The disk is slower than the cluster's setting.
    DiskSlow,
    /// The server has lost entries that it had acknowledged, so the leader no longer counts it.
    Regressed,
    /// The server is slow to process its inputs.
    Slow,
    /// The clock runs at the wrong rate, or has jumped back and not caught up.
    Clock,
    /// The server is no longer a member, but does not know it and can start elections.
    Removed,
    /// The voter is configured not to start elections.
    MayNotCampaign,
    /// The state machine takes time to apply entries or to load snapshots.
    SlowStateMachine,
    /// The election timer expires later than the maximum election timeout, as after backoff.
    LongTimer,
}

/// A condition of a directed link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LinkFault {
    /// The link is cut.
    Cut,
    /// The link holds back all messages.
    Clogged,
    /// The link's loss or corruption rate is 100%.
    Dropping,
    /// The link goes down periodically.
    Flapping,
    /// The link loses or corrupts some messages.
    Lossy,
    /// The link is slower than the cluster's setting, and its delay can reach a quarter of the
    /// election timeout.
    Slow,
    /// The link has limited bandwidth or capacity.
    Throttled,
}

impl Problem {
    /// Returns whether this is worth reporting even if it stalls nothing. The others are settings
    /// that are often deliberate.
    pub fn is_fault(&self) -> bool {
        use ServerFault::{LongTimer, MayNotCampaign, SlowStateMachine};
        !matches!(
            self,
            Problem::Servers(MayNotCampaign | SlowStateMachine | LongTimer, _)
                | Problem::TimeoutTooShort { .. }
                | Problem::TimeoutNotRandom
                | Problem::Limit(_)
        )
    }
}

/// Returns the problems of the cluster's [members](QuorumAnalysis::members), most serious first.
pub fn problems(world: &World) -> Vec<Problem> {
    use {LinkFault as L, ServerFault as S};
    let analysis = QuorumAnalysis::new(world);
    let (authority, ids) = (analysis.authority(), analysis.members());
    let members: Vec<&Host> = ids.iter().filter_map(|&id| world.host(id)).collect();
    let on_servers = |fault: ServerFault| {
        let is_in_scope = |host: &&Host| ids.contains(&host.id) != (fault == S::Removed);
        let hosts = world.hosts().iter().filter(is_in_scope);
        let faulty = hosts.filter(|host| has_fault(world, authority, host, fault));
        let ids: Vec<ServerId> = faulty.map(Host::id).collect();
        (!ids.is_empty()).then_some(Problem::Servers(fault, ids))
    };
    // Most links are healthy, so find the others once.
    let default = world.settings().link;
    let mut unusual = Vec::new();
    for (from, to) in members
        .iter()
        .flat_map(|a| members.iter().map(|b| (a.id, b.id)))
    {
        let is_plain = |link: &Link| {
            link.fast_path && !link.cut && link.settings.loss_ppm == 0 && link.settings == default
        };
        let link = world.link(from, to).filter(|link| !is_plain(link));
        unusual.extend(link.map(|link| ((from, to), link)));
    }
    let on_links = |fault: LinkFault| {
        let faulty = unusual
            .iter()
            .filter(|it| link_has_fault(world, it.1, fault));
        let links: Vec<_> = faulty.map(|(ends, _)| *ends).collect();
        (!links.is_empty()).then_some(Problem::Links(fault, links))
    };
    let mut all = Vec::new();
    all.extend([S::Down, S::Paused].map(on_servers));
    all.extend([L::Cut, L::Clogged, L::Dropping].map(on_links));
    all.extend([S::DiskStuck, S::DiskFull, S::DiskFailed, S::Regressed].map(on_servers));
    let is_full = |host: &&Host| host.node().log().len() >= host.node().config().max_log_entries;
    let is_log_full = members.iter().filter(|host| host.is_leader()).any(is_full);
    all.push(is_log_full.then_some(Problem::LogFull));
    all.extend([L::Flapping, L::Lossy, L::Slow, L::Throttled].map(on_links));
    all.extend([S::DiskSlow, S::Slow, S::Clock, S::Removed].map(on_servers));
    all.push(world.is_attacked().then_some(Problem::Attack));
    let mut rules = world.disabled_rules();
    for (_, custom) in &world.settings().options.overrides {
        if let ServerOverride::Rule(rule, false) = *custom
            && !rules.contains(&Rule::Raft(rule))
        {
            rules.push(Rule::Raft(rule));
        }
    }
    all.push((!rules.is_empty()).then_some(Problem::RulesDisabled(rules)));
    all.push(timeout_problem(world, &members));
    all.extend([S::MayNotCampaign, S::SlowStateMachine, S::LongTimer].map(on_servers));
    let defaults = Config::new(authority.id());
    for &(limit, max) in &world.settings().options.limits {
        let can_stall = match limit {
            ResourceLimit::LogEntries => !is_log_full,
            // These only reduce throughput, or affect reads.
            ResourceLimit::MessageBytes
            | ResourceLimit::InFlightBytes
            | ResourceLimit::Reads
            | ResourceLimit::Snapshots
            | ResourceLimit::SnapshotParts => false,
            _ => true,
        };
        all.push((can_stall && max < limit.value_in(&defaults)).then_some(Problem::Limit(limit)));
    }
    all.into_iter().flatten().collect()
}

fn has_fault(world: &World, authority: &Host, host: &Host, fault: ServerFault) -> bool {
    let (id, node, disk, now) = (host.id(), host.node(), host.disk(), world.now());
    let configuration = authority.node().configuration();
    match fault {
        ServerFault::Down => !host.is_up(),
        ServerFault::Paused => host.is_paused(),
        ServerFault::DiskStuck => disk.state() == DiskState::Stuck,
        ServerFault::DiskFull => disk.state() == DiskState::Full,
        ServerFault::DiskFailed => disk.state() == DiskState::Failing || disk.is_corrupt(),
        ServerFault::DiskSlow => {
            let is_slower =
                |latency: DelayDistribution| latency.max_us > world.settings().disk.max_us;
            disk.latency().is_some_and(is_slower)
        }
        ServerFault::Regressed => {
            let progress = authority.node().follower(id);
            progress.is_some_and(|it| it.mode == Mode::Regressed)
        }
        ServerFault::Slow => host.slow_us() > 0,
        ServerFault::Clock => !host.clock().is_steady(now),
        ServerFault::Removed => {
            let is_final = authority.node().configuration_index() <= authority.committed();
            host.is_running() && node.may_campaign() && !host.is_leader() && is_final
        }
        ServerFault::MayNotCampaign => !node.config().campaigns && configuration.is_voter(id),
        ServerFault::SlowStateMachine => host.apply_latency != ApplyLatency::default(),
        ServerFault::LongTimer => {
            let latest = host
                .clock()
                .local_time(now)
                .after_us(node.config().election_timeout_max_us);
            let is_late = node.timer().is_some_and(|at| at > latest);
            is_late && host.is_running() && !host.is_leader() && host.clock().is_steady(now)
        }
    }
}

fn link_has_fault(world: &World, link: &Link, fault: LinkFault) -> bool {
    let settings = &link.settings;
    let loss_ppm = settings.loss_ppm.max(settings.corrupt_ppm);
    match fault {
        LinkFault::Cut => link.cut,
        LinkFault::Clogged => link.clogged,
        LinkFault::Dropping => loss_ppm >= MILLION,
        LinkFault::Flapping => link.flaps.is_some_and(|(cycle, _)| cycle.up_ppm < MILLION),
        LinkFault::Lossy => (1..MILLION).contains(&loss_ppm),
        LinkFault::Slow => {
            let (delay_us, cluster) = (longest_delay_us(settings), world.settings());
            delay_us > cluster.link.latency.max_us
                && 4 * delay_us >= cluster.election_timeout.min_us
        }
        LinkFault::Throttled => settings.bandwidth > 0 || settings.capacity > 0,
    }
}

fn longest_delay_us(link: &LinkSettings) -> u64 {
    let straggler_us = if link.straggler_ppm > 0 {
        link.straggler.max_us
    } else {
        0
    };
    link.latency.max_us + link.jitter_us + straggler_us
}

/// Returns the time that a vote can take on a cluster without faults, in microseconds.
fn vote_us(world: &World) -> u64 {
    let settings = world.settings();
    let ids = || world.hosts().iter().map(Host::id);
    let links = ids().flat_map(|from| ids().filter_map(move |to| world.link(from, to)));
    let slowest_us = links.map(|link| link.settings.latency.max_us).max();
    2 * (slowest_us.unwrap_or(0).min(settings.link.latency.max_us) + settings.disk.max_us)
}

/// Returns the ranges from which a server draws its election timeouts, in microseconds.
fn timeout_ranges(config: &Config) -> impl Iterator<Item = (u64, u64)> {
    let as_candidate = match config.backoff {
        Backoff::CandidateRange { min_us, max_us } | Backoff::Both { min_us, max_us } => {
            Some((min_us, max_us))
        }
        Backoff::Redraw | Backoff::Exponential => None,
    };
    let as_follower = (
        config.election_timeout_min_us,
        config.election_timeout_max_us,
    );
    std::iter::once(as_follower).chain(as_candidate)
}

fn timeout_problem(world: &World, members: &[&Host]) -> Option<Problem> {
    let ranges = || {
        members
            .iter()
            .flat_map(|it| timeout_ranges(it.node().config()))
    };
    let (vote_us, timeout_us) = (vote_us(world), ranges().map(|(min, _)| min).min()?);
    if vote_us >= timeout_us {
        return Some(Problem::TimeoutTooShort {
            vote_us,
            timeout_us,
        });
    }
    let is_narrow = ranges().any(|(min, max)| max - min < vote_us);
    (is_narrow && members.len() > 1).then_some(Problem::TimeoutNotRandom)
}

/// Returns the actions that repair `problems`. Some of them may be unsafe.
pub(super) fn repairs(world: &World, problems: &[Problem]) -> Vec<Action> {
    // Repair the least serious first, so that a server restarts after its disk was repaired.
    let repairs = problems.iter().rev().flat_map(|it| repair(world, it));
    let mut actions = Vec::new();
    for action in repairs {
        if !actions.contains(&action) {
            actions.push(action);
        }
    }
    actions
}

fn repair(world: &World, problem: &Problem) -> Vec<Action> {
    let settings = world.settings();
    let switch = |changes: Vec<Setting>| changes.into_iter().map(Action::Switch).collect();
    match problem {
        Problem::Servers(fault, ids) => repair_servers(*fault, ids),
        Problem::Links(fault, links) => vec![repair_links(world, *fault, links)],
        Problem::TimeoutTooShort { .. } | Problem::TimeoutNotRandom => {
            // The paper advises an order of magnitude between the two times (§5.6).
            let configs = world.hosts().iter().map(|host| host.node().config());
            let needed_us = configs
                .map(|it| 2 * it.heartbeat_interval_us)
                .max()
                .unwrap_or(0);
            let min_us = (10 * vote_us(world)).max(needed_us).next_multiple_of(1_000);
            let min_us = min_us
                .max(settings.election_timeout.min_us)
                .min(MAX_TIMEOUT_US);
            let timeout = DelayDistribution::between(min_us, 2 * min_us);
            let mut changes = vec![Setting::ElectionTimeout(timeout)];
            changes.retain(|_| timeout != settings.election_timeout);
            for &(id, custom) in &settings.options.overrides {
                if matches!(custom, ServerOverride::ElectionTimeout(_)) {
                    changes.push(Setting::Override(
                        id,
                        ServerOverride::ElectionTimeout(timeout),
                    ));
                }
            }
            if settings.options.backoff != Backoff::Redraw {
                changes.push(Setting::Backoff(Backoff::Redraw));
            }
            switch(changes)
        }
        Problem::LogFull => repair(world, &Problem::Limit(ResourceLimit::LogEntries)),
        Problem::Limit(limit) => {
            let default = limit.value_in(&Config::new(ServerId(1)));
            switch(vec![Setting::Limit(*limit, default)])
        }
        Problem::Attack => vec![Action::Heal],
        Problem::RulesDisabled(rules) => {
            let everywhere = rules.iter().map(|&rule| Setting::Rule(rule, true));
            let overrides = settings.options.overrides.iter();
            let on_one_server = overrides.filter_map(|&(id, custom)| match custom {
                ServerOverride::Rule(rule, false) => {
                    Some(Setting::Override(id, ServerOverride::Rule(rule, true)))
                }
                _ => None,
            });
            switch(everywhere.chain(on_one_server).collect())
        }
    }
}

fn repair_servers(fault: ServerFault, ids: &[ServerId]) -> Vec<Action> {
    let target = selector(ids.iter().copied());
    let on_each = |overrides: &[ServerOverride]| {
        let changes = ids
            .iter()
            .flat_map(|&id| overrides.iter().map(move |&it| (id, it)));
        changes
            .map(|(id, it)| Action::Switch(Setting::Override(id, it)))
            .collect()
    };
    let action = match fault {
        ServerFault::Down => Action::Restart(target),
        ServerFault::Paused => Action::Resume(target),
        ServerFault::DiskStuck
        | ServerFault::DiskFull
        | ServerFault::DiskFailed
        | ServerFault::DiskSlow => {
            let fault = DiskFault::Healthy;
            Action::Fault(Fault::Disk { target, fault })
        }
        ServerFault::Regressed => Action::Readmit(target),
        ServerFault::Slow => Action::Fault(Fault::Slow { target, us: 0 }),
        ServerFault::Clock => {
            let fault = ClockFault::Reset;
            Action::Fault(Fault::Clock { target, fault })
        }
        ServerFault::Removed => Action::Crash(target),
        ServerFault::LongTimer => {
            // With backoff, the next timeout would be just as long.
            let no_backoff = Action::Switch(Setting::Backoff(Backoff::Redraw));
            return vec![no_backoff, Action::TimeOut(target)];
        }
        ServerFault::MayNotCampaign => return on_each(&[ServerOverride::Campaign(true)]),
        ServerFault::SlowStateMachine => {
            return on_each(&[ServerOverride::Apply(0), ServerOverride::Load(0)]);
        }
    };
    vec![action]
}

fn repair_links(world: &World, fault: LinkFault, links: &[(ServerId, ServerId)]) -> Action {
    let from = selector(links.iter().map(|link| link.0));
    let to = selector(links.iter().map(|link| link.1));
    let mut change = LinkChange::default();
    match fault {
        LinkFault::Cut | LinkFault::Flapping => {
            // Healing would also reconnect former members, whose links are not among the problems.
            let has_only_members =
                QuorumAnalysis::new(world).members().len() == world.hosts().len();
            return if has_only_members {
                Action::Heal
            } else {
                Action::Restore { from, to }
            };
        }
        LinkFault::Clogged => return Action::Fault(Fault::Unclog { from, to }),
        LinkFault::Dropping | LinkFault::Lossy => {
            (change.loss_ppm, change.corrupt_ppm) = (Some(0), Some(0));
        }
        LinkFault::Slow => {
            change.latency = Some(world.settings().link.latency);
            change.jitter_us = Some(0);
            change.stragglers = Some((0, DelayDistribution::exactly(0)));
        }
        LinkFault::Throttled => (change.bandwidth, change.capacity) = (Some(0), Some(0)),
    }
    Action::SetLink { from, to, change }
}

fn selector(ids: impl Iterator<Item = ServerId>) -> Selector {
    let mut ids: Vec<ServerId> = ids.collect();
    ids.sort_unstable();
    ids.dedup();
    match ids[..] {
        [id] => Selector::Server(id),
        _ => Selector::Several(ids.into_iter().map(Selector::Server).collect()),
    }
}
