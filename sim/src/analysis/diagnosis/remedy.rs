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

/// Returns the suggestions, best first. `stall` holds the causes of a stall, if there is one, and
/// the forecast after their repair.
pub(super) fn remedies(
    world: &World,
    problems: &[Problem],
    stall: Option<&(Vec<Problem>, Forecast)>,
) -> Vec<Remedy> {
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
    let mut all = Vec::new();
    let causes = stall.map_or(&[][..], |(causes, _)| causes);
    if let Some((_, forecast)) = stall.filter(|_| !causes.is_empty()) {
        all.push(remedy(causes, forecast.ends_stable));
    }
    let has_failed_disk = |it: &Problem| matches!(it, Problem::Servers(ServerFault::DiskFailed, _));
    for problem in problems
        .iter()
        .filter(|it| it.is_fault() && !causes.contains(it))
    {
        // A server cannot restart from a failed disk.
        let is_down = matches!(problem, Problem::Servers(ServerFault::Down, _));
        if !is_down || !problems.iter().any(has_failed_disk) {
            all.push(remedy(std::slice::from_ref(problem), false));
        }
    }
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
    world.violations().is_empty()
        && world.settings().options.rules.never_disabled()
        && !world.is_attacked()
        && !hosts().any(|host| host.has_lost_data || host.disk().is_lying())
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
