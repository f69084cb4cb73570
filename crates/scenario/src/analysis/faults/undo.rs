//! Finds the actions that undo a fault, unless undoing it could violate safety.

use crate::ScenarioWorld;
use raftworks_core::ServerId;
use raftworks_sim::world::availability::QuorumAnalysis;
use raftworks_sim::{
    Action, ClockFault, DelayDistribution, DiskFault, DiskState, Fault, Host, LinkChange, Rule,
    Selector, ServerOverride, Setting,
};

use super::{ActiveFault, LinkFault, ServerFault};

/// Returns the actions that undo `fault`, to be performed together. They remove the fault, and
/// promise nothing else.
///
/// Returns `None` if the fault cannot be undone, or if undoing it could violate safety.
pub fn undo(world: &ScenarioWorld, fault: &ActiveFault) -> Option<Vec<Action>> {
    match fault {
        ActiveFault::RulesDisabled(rules) => Some(enable_rules(world, rules)),
        // Even reconnecting a server could expose the damage.
        _ if !assumptions_hold(world) => None,
        ActiveFault::Servers(fault, ids) => Some(vec![undo_server_fault(world, *fault, ids)?]),
        ActiveFault::Links(fault, links) => Some(vec![undo_link_fault(world, *fault, links)]),
        ActiveFault::Attack => None,
    }
}

/// Returns whether everything that Raft's safety rests on has held so far.
fn assumptions_hold(world: &ScenarioWorld) -> bool {
    if !world.violations().is_empty()
        || !world.settings().options.rules.never_disabled()
        || world.is_attacked()
    {
        return false;
    }
    // The servers that a forced reconfiguration left behind can form a second cluster, and the
    // forced log can lack committed entries.
    if world.has_forced_reconfiguration() {
        return false;
    }
    let timeout_us = world.settings().election_timeout.min_us;
    world.hosts().iter().all(|host| {
        let config = host.node().config();
        let has_run_without_data = host
            .lost_data_in()
            .is_some_and(|incarnation| incarnation < host.incarnation());
        let could_outlive_lease = config.lease_reads
            && (!host.clock().is_accurate() || config.election_timeout_min_us != timeout_us);
        !has_run_without_data && !host.disk().is_lying() && !could_outlive_lease
    })
}

fn undo_server_fault(
    world: &ScenarioWorld,
    fault: ServerFault,
    ids: &[ServerId],
) -> Option<Action> {
    let target = selector(ids.iter().copied());
    Some(match fault {
        ServerFault::Down => {
            let mut hosts = ids.iter().filter_map(|&id| world.host(id));
            if !hosts.all(can_restart) {
                return None;
            }
            Action::Restart(target)
        }
        ServerFault::Paused => Action::Resume(target),
        ServerFault::DiskStuck
        | ServerFault::DiskFull
        | ServerFault::DiskFailed
        | ServerFault::DiskSlow => {
            let fault = DiskFault::Healthy;
            Action::Fault(Fault::Disk { target, fault })
        }
        ServerFault::Slow => Action::Fault(Fault::Slow { target, us: 0 }),
        ServerFault::Clock => {
            let fault = ClockFault::Reset;
            Action::Fault(Fault::Clock { target, fault })
        }
        ServerFault::DiskLying
        | ServerFault::LogFull
        | ServerFault::Regressed
        | ServerFault::Removed => return None,
    })
}

/// Returns whether `host` has a working disk that still holds its votes and entries (§5.2, §5.3).
fn can_restart(host: &Host) -> bool {
    let disk = host.disk();
    host.lost_data_in().is_none() && !disk.is_corrupt() && disk.state() != DiskState::Failing
}

fn undo_link_fault(
    world: &ScenarioWorld,
    fault: LinkFault,
    links: &[(ServerId, ServerId)],
) -> Action {
    let from = selector(links.iter().map(|&(from, _)| from));
    let to = selector(links.iter().map(|&(_, to)| to));
    let mut change = LinkChange::default();
    match fault {
        LinkFault::Cut | LinkFault::Flapping => {
            // Healing would also reconnect former members.
            let members = QuorumAnalysis::new(world).members();
            if members.len() < world.hosts().len() {
                return Action::Restore { from, to };
            }
            return Action::Heal;
        }
        LinkFault::Clogged => return Action::Fault(Fault::Unclog { from, to }),
        LinkFault::Dropping | LinkFault::Lossy => {
            change.loss_ppm = Some(0);
            change.corrupt_ppm = Some(0);
        }
        LinkFault::Slow => {
            change.latency = Some(world.settings().link.latency);
            change.jitter_us = Some(0);
            change.stragglers = Some((0, DelayDistribution::exactly(0)));
        }
        LinkFault::Throttled => {
            change.bandwidth = Some(0);
            change.capacity = Some(0);
        }
    }
    Action::SetLink { from, to, change }
}

fn enable_rules(world: &ScenarioWorld, rules: &[Rule]) -> Vec<Action> {
    let mut changes: Vec<Setting> = rules
        .iter()
        .map(|&rule| Setting::Rule(rule, true))
        .collect();
    for &(id, custom) in &world.settings().options.overrides {
        if let ServerOverride::Rule(rule, false) = custom {
            changes.push(Setting::Override(id, ServerOverride::Rule(rule, true)));
        }
    }
    changes.into_iter().map(Action::Switch).collect()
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
