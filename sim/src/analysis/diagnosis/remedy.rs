//! Chooses the repairs to suggest. A suggestion must never lead to a safety violation.

use raftworks_core::ServerId;

use super::forecast::Forecast;
use super::problem::{Problem, ServerFault, repairs};
use crate::node::host::Host;
use crate::world::World;
use crate::world::action::{Action, MemberChange};

/// Maximum number of suggestions.
const MAX_REMEDIES: usize = 3;

/// Actions that remove some of a cluster's problems.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Remedy {
    /// The problems that the actions remove.
    pub problems: Vec<Problem>,
    /// The actions, to be performed together and in this order.
    pub actions: Vec<Action>,
    /// Whether the actions end a stall.
    pub restores_writes: bool,
}

/// Whether writes are stalled, and why.
pub(super) enum Stall {
    None,
    Unexplained,
    /// The causes, and the forecast after their repair.
    CausedBy(Vec<Problem>, Forecast),
}

/// Returns the suggestions, best first. During a stall, these are only repairs that end it.
pub(super) fn remedies(world: &World, problems: &[Problem], stall: &Stall) -> Vec<Remedy> {
    let remedy = |problems: &[Problem], restores_writes| Remedy {
        actions: repairs(world, problems),
        problems: problems.to_vec(),
        restores_writes,
    };
    if !is_safe_to_repair(world) {
        // Even reconnecting a server could expose the damage, so only limit it.
        let contain = |problem: &Problem| match problem {
            Problem::RulesDisabled(_) => Some(remedy(std::slice::from_ref(problem), false)),
            Problem::Servers(ServerFault::Regressed, ids) => remove(world, *ids.first()?),
            _ => None,
        };
        return problems.iter().filter_map(contain).collect();
    }
    // A server must not restart without its data, and cannot restart from a failed disk.
    let can_carry_out = |repaired: &[Problem]| {
        let is_failed = |it: &Problem| matches!(it, Problem::Servers(ServerFault::DiskFailed, _));
        let has_disks = repaired.iter().any(is_failed) || !problems.iter().any(is_failed);
        let has_data = |&id: &ServerId| world.host(id).is_some_and(|it| it.lost_data_in.is_none());
        repaired.iter().all(|problem| match problem {
            Problem::Servers(ServerFault::Down, ids) => has_disks && ids.iter().all(has_data),
            _ => true,
        })
    };
    let faults = problems.iter().filter(|it| it.is_fault());
    let single = faults
        .map(std::slice::from_ref)
        .filter(|it| can_carry_out(it));
    let mut all: Vec<Remedy> = match stall {
        Stall::None => single.map(|it| remedy(it, false)).collect(),
        Stall::Unexplained => Vec::new(),
        Stall::CausedBy(causes, forecast) if can_carry_out(causes) => {
            vec![remedy(causes, forecast.ends_stable)]
        }
        Stall::CausedBy(..) => {
            let helps = |it: &Remedy| Forecast::new(world, &it.actions).ends_stable;
            single.map(|it| remedy(it, false)).filter(helps).collect()
        }
    };
    // Cut and flapping links have the same repair.
    let mut seen = Vec::new();
    all.retain(|remedy| {
        let is_new = !seen.contains(&remedy.actions);
        seen.push(remedy.actions.clone());
        is_new
    });
    all.truncate(MAX_REMEDIES);
    if !world.forced_terms.is_empty() {
        // If the forced log lacks committed entries, they are lost only once it commits.
        all.retain(|remedy| !Forecast::new(world, &remedy.actions).violates);
    }
    all
}

/// Returns the removal and shutdown of a server that has lost data, if the cluster can carry it out. Readmitting
/// the server instead could violate safety.
fn remove(world: &World, id: ServerId) -> Option<Remedy> {
    let change = MemberChange::Remove(id.into());
    let actions = vec![
        Action::Change { change, by: None },
        Action::Crash(id.into()),
    ];
    let mut fork = world.clone();
    for action in &actions {
        fork.act(world.now(), action.clone());
    }
    let is_accepted = !fork
        .host(fork.leader()?)?
        .node()
        .configuration()
        .contains(id);
    let forecast = Forecast::new(&fork, &[]);
    (is_accepted && forecast.ends_stable && !forecast.elects).then(|| Remedy {
        problems: vec![Problem::Servers(ServerFault::Regressed, vec![id])],
        actions,
        restores_writes: false,
    })
}

/// Returns whether Raft's assumptions still hold, so that no repair can violate safety.
fn is_safe_to_repair(world: &World) -> bool {
    let hosts = || world.hosts().iter();
    let timeout_us = world.settings().election_timeout.min_us;
    let could_outlive_lease = |host: &Host| {
        let config = host.node().config();
        config.lease_reads
            && (!host.clock().is_accurate() || config.election_timeout_min_us != timeout_us)
    };
    let has_run_without_data =
        |host: &Host| host.lost_data_in.is_some_and(|it| it < host.incarnation());
    world.violations().is_empty()
        && world.settings().options.rules.never_disabled()
        && !world.is_attacked()
        && !hosts().any(|host| has_run_without_data(host) || host.disk().is_lying())
        && !hosts().any(could_outlive_lease)
        && !could_split(world)
}

/// Returns whether servers that missed a forced reconfiguration could form a second cluster.
fn could_split(world: &World) -> bool {
    let term = match world.forced_terms[..] {
        [] => return false,
        [term] => term,
        _ => return true,
    };
    let hosts = || world.hosts().iter();
    let is_locked_out =
        |id| hosts().any(|it| it.node().configuration().locked_out().any(|out| out == id));
    // A server that is down and locked out is never part of a repair.
    let is_stale = |host: &&Host| {
        host.node().log().last().term < term && (host.is_up() || !is_locked_out(host.id()))
    };
    let stale: Vec<&Host> = hosts().filter(is_stale).collect();
    let is_among_stale = |id| stale.iter().any(|host| host.id() == id);
    stale.iter().any(|host| {
        let configuration = host.node().configuration();
        host.is_leader() || configuration.is_quorum(is_among_stale)
    })
}
