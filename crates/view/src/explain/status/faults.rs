//! States a cluster's faults as precisely as a sentence allows.

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::faults::{ActiveFault, LinkFault, ServerFault, members};
use raftworks_sim::{ServerId, sort_by_rank};

use super::Claim;
use crate::describe::{number_word, servers_or_count};
use crate::{about_servers, t};

type DirectedLink = (ServerId, ServerId);

/// A short description of a set of directed links between members.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Route {
    /// All links from the first servers to the second ones.
    From(Vec<ServerId>, Vec<ServerId>),
    /// All links between one server and these others, in both directions.
    Between(ServerId, Vec<ServerId>),
    /// All links.
    All,
    /// The links of this many pairs of servers, in one direction or both.
    Pairs(usize),
}

/// Returns the claim that states `fault`.
pub(crate) fn fault_claim(world: &ScenarioWorld, fault: &ActiveFault) -> Claim {
    match fault {
        ActiveFault::Servers(fault, ids) => Claim::Servers(*fault, ids.clone()),
        ActiveFault::Links(fault, links) => {
            let members = members(world);
            if *fault == LinkFault::Cut
                && let Some(partition) = partition(&members, links)
            {
                return partition;
            }
            Claim::Links(*fault, route(&members, links))
        }
        ActiveFault::Attack => Claim::Attacked,
        ActiveFault::RulesDisabled(rules) => Claim::RulesDisabled(rules.clone()),
    }
}

/// Names the kind of fault that `claim` states, for a list.
pub(super) fn fault_name(claim: &Claim) -> Option<&'static str> {
    Some(match claim {
        Claim::Servers(fault, _) => match fault {
            ServerFault::Down => t!("status-many-faults.crash"),
            ServerFault::Paused => t!("status-many-faults.pause"),
            ServerFault::DiskStuck => t!("status-many-faults.stuck-disk"),
            ServerFault::DiskFull => t!("status-many-faults.full-disk"),
            ServerFault::DiskFailed => t!("status-many-faults.faulty-disk"),
            ServerFault::DiskSlow => t!("status-many-faults.slow-disk"),
            ServerFault::DiskLying => t!("status-many-faults.ignored-fsync"),
            ServerFault::LogFull => t!("status-many-faults.full-log"),
            ServerFault::Regressed => t!("status-many-faults.lost-entries"),
            ServerFault::Slow => t!("status-many-faults.slow-server"),
            ServerFault::Clock => t!("status-many-faults.faulty-clock"),
            ServerFault::Removed => t!("status-many-faults.removed-server"),
        },
        Claim::Links(fault, _) => match fault {
            LinkFault::Cut => t!("status-many-faults.cut-link"),
            LinkFault::Clogged => t!("status-many-faults.held-messages"),
            LinkFault::Dropping => t!("status-many-faults.dead-link"),
            LinkFault::Lossy => t!("status-many-faults.lossy-link"),
            LinkFault::Flapping => t!("status-many-faults.intermittent-link"),
            LinkFault::Slow => t!("status-many-faults.slow-link"),
            LinkFault::Throttled => t!("status-many-faults.throttled-link"),
        },
        Claim::Isolated(_) | Claim::Partitioned(_) => t!("status-many-faults.partition"),
        Claim::Attacked => t!("status-many-faults.attack"),
        Claim::RulesDisabled(_) => t!("status-many-faults.disabled-rule"),
        _ => return None,
    })
}

/// Describes the sorted links `cut` as a partition, if they separate the members into fully
/// connected groups. A cut between the only two members does not count.
fn partition(members: &[ServerId], cut: &[DirectedLink]) -> Option<Claim> {
    let mut groups: Vec<Vec<ServerId>> = Vec::new();
    for &id in members {
        match groups
            .iter_mut()
            .find(|group| cut.binary_search(&(group[0], id)).is_err())
        {
            Some(group) => group.push(id),
            None => groups.push(vec![id]),
        }
    }

    // The grouping looked only at each group's first member. Check that the cut links are exactly
    // those between the groups.
    let group_of = |id| groups.iter().position(|group| group.contains(&id));
    let links_across: usize = groups
        .iter()
        .map(|group| group.len() * (members.len() - group.len()))
        .sum();
    let is_partition =
        cut.len() == links_across && cut.iter().all(|&(from, to)| group_of(from) != group_of(to));
    if !is_partition || members.len() <= 2 {
        return None;
    }

    // If at most one group has several members, it reads better to name the isolated servers.
    sort_by_rank(&mut groups, |group| (group.len() as u64, group[0].0));
    let singles = groups.iter().take_while(|group| group.len() == 1).count();
    Some(if singles + 1 >= groups.len() {
        Claim::Isolated(groups[..singles].concat())
    } else {
        Claim::Partitioned(groups)
    })
}

/// `links` must be sorted.
fn route(members: &[ServerId], links: &[DirectedLink]) -> Route {
    let has = |link| links.binary_search(&link).is_ok();
    let select = |keep: &dyn Fn(ServerId) -> bool| -> Vec<ServerId> {
        members.iter().copied().filter(|&id| keep(id)).collect()
    };

    let senders = select(&|id| links.iter().any(|&(from, _)| from == id));
    let receivers = select(&|id| links.iter().any(|&(_, to)| to == id));
    if links.len() == senders.len() * receivers.len() {
        return Route::From(senders, receivers);
    }

    let star = |&hub: &ServerId| {
        let others = select(&|id| has((hub, id)) && has((id, hub)));
        (2 * others.len() == links.len()).then_some(Route::Between(hub, others))
    };
    if let Some(route) = members.iter().find_map(star) {
        return route;
    }

    if links.len() == members.len() * (members.len() - 1) {
        return Route::All;
    }

    // A pair with both directions in `links` counts once.
    let is_first = |&&(from, to): &&DirectedLink| from < to || !has((to, from));
    Route::Pairs(links.iter().filter(is_first).count())
}

pub(super) fn link_fault_text(fault: LinkFault, route: &Route) -> String {
    let list = servers_or_count;
    let route = match (fault, route) {
        (LinkFault::Cut, Route::From(from, to)) => {
            return t!(
                "status-cannot-reach",
                count = from.len(),
                from = list(from),
                to = list(to)
            );
        }
        (LinkFault::Cut, Route::Between(one, others)) if others.len() == 1 => {
            return t!(
                "status-cannot-reach-each-other",
                servers = list(&[*one, others[0]])
            );
        }
        (_, Route::From(from, to)) => t!("status-route-from", from = list(from), to = list(to)),
        (_, Route::Between(server, others)) => {
            t!("status-route-between", server, others = list(others))
        }
        (_, Route::All) => t!("status-route-all").to_owned(),
        (_, Route::Pairs(pairs)) => t!("status-route-pairs", pairs = number_word(*pairs)),
    };

    match fault {
        LinkFault::Cut => t!("status-links-cut", route),
        LinkFault::Clogged => t!("status-links-clogged", route),
        LinkFault::Dropping => t!("status-links-dropping", route),
        LinkFault::Flapping => t!("status-links-flapping", route),
        LinkFault::Lossy => t!("status-links-lossy", route),
        LinkFault::Slow => t!("status-links-slow", route),
        LinkFault::Throttled => t!("status-links-throttled", route),
    }
}

pub(super) fn server_fault_text(fault: ServerFault, ids: &[ServerId]) -> String {
    match fault {
        ServerFault::Down => about_servers!(ids, "status-down"),
        ServerFault::Paused => about_servers!(ids, "status-paused"),
        ServerFault::DiskStuck => about_servers!(ids, "status-disk-stuck"),
        ServerFault::DiskFull => about_servers!(ids, "status-disk-full"),
        ServerFault::DiskFailed => about_servers!(ids, "status-disk-failed"),
        ServerFault::DiskSlow => about_servers!(ids, "status-disk-slow"),
        ServerFault::DiskLying => about_servers!(ids, "status-disk-lying"),
        ServerFault::LogFull => about_servers!(ids, "status-log-full"),
        ServerFault::Regressed => about_servers!(ids, "status-regressed"),
        ServerFault::Slow => about_servers!(ids, "status-slow"),
        ServerFault::Clock => about_servers!(ids, "status-clock"),
        ServerFault::Removed => about_servers!(ids, "status-removed"),
    }
}
