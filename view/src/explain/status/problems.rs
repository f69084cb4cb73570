//! States a cluster's problems as precisely as a sentence allows, and labels their repairs.

use raftworks_sim::analysis::diagnosis::{LinkFault, Problem, ServerFault};
use raftworks_sim::check::availability::QuorumAnalysis;
use raftworks_sim::{Action, Host, ResourceLimit, ServerId, Setting, World};

use super::Claim;
use crate::describe::{number_word, servers_or_count};
use crate::i18n::duration;
use crate::sort::sort_short;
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

/// Returns the claims that state `problem`.
pub fn problem_claims(world: &World, problem: &Problem) -> Vec<Claim> {
    let analysis = QuorumAnalysis::new(world);
    let (configuration, members) = (
        analysis.authority().node().configuration(),
        analysis.members(),
    );
    match problem {
        Problem::Servers(ServerFault::Down, ids) if ids.len() > 1 => {
            if !world.hosts().iter().any(Host::is_up) {
                return vec![Claim::AllDown];
            }
            let is_voter = |id: &ServerId| configuration.is_voter(*id);
            let (voters, learners): (Vec<ServerId>, Vec<ServerId>) =
                ids.iter().copied().partition(is_voter);
            if voters.len() < 2 {
                return vec![Claim::Problem(problem.clone())];
            }
            let mut claims = vec![Claim::VotersDown {
                down: voters.len(),
                voters: members.iter().copied().filter(is_voter).count(),
            }];
            if !learners.is_empty() {
                claims.push(Claim::Problem(Problem::Servers(
                    ServerFault::Down,
                    learners,
                )));
            }
            claims
        }
        Problem::Links(fault, links) => {
            let partition = partition(&members, links).filter(|_| *fault == LinkFault::Cut);
            vec![partition.unwrap_or_else(|| Claim::Links(*fault, route(&members, links)))]
        }
        Problem::RulesDisabled(rules) => {
            let first = rules.first().copied().map(Claim::RuleDisabled);
            [Claim::Problem(problem.clone())]
                .into_iter()
                .chain(first)
                .collect()
        }
        _ => vec![Claim::Problem(problem.clone())],
    }
}

/// Describes `cut` as a partition, if it separates the members into fully connected groups.
fn partition(members: &[ServerId], cut: &[DirectedLink]) -> Option<Claim> {
    let mut groups: Vec<Vec<ServerId>> = Vec::new();
    for &id in members {
        match groups
            .iter_mut()
            .find(|it| cut.binary_search(&(it[0], id)).is_err())
        {
            Some(group) => group.push(id),
            None => groups.push(vec![id]),
        }
    }
    let group_of = |id| groups.iter().position(|group| group.contains(&id));
    let across = groups
        .iter()
        .map(|it| it.len() * (members.len() - it.len()));
    let is_partition = cut.len() == across.sum::<usize>()
        && cut.iter().all(|&(from, to)| group_of(from) != group_of(to));
    if !is_partition || members.len() <= 2 {
        return None;
    }
    sort_short(&mut groups, Vec::len);
    let singles = groups.iter().take_while(|group| group.len() == 1).count();
    Some(if singles + 1 >= groups.len() {
        Claim::Isolated(groups[..singles].concat())
    } else {
        Claim::Partitioned(groups)
    })
}

fn route(members: &[ServerId], links: &[DirectedLink]) -> Route {
    let has = |link| links.binary_search(&link).is_ok();
    let select = |keep: &dyn Fn(ServerId) -> bool| -> Vec<ServerId> {
        members.iter().copied().filter(|&id| keep(id)).collect()
    };
    let senders = select(&|id| links.iter().any(|link| link.0 == id));
    let receivers = select(&|id| links.iter().any(|link| link.1 == id));
    if links.len() == senders.len() * receivers.len() {
        return Route::From(senders, receivers);
    }
    let star = |&hub: &ServerId| {
        let others = select(&|id| has((hub, id)) && has((id, hub)));
        (2 * others.len() == links.len()).then_some(Route::Between(hub, others))
    };
    if let Some(route) = members.iter().find_map(star) {
        route
    } else if links.len() == members.len() * (members.len() - 1) {
        Route::All
    } else {
        let is_first = |&&(from, to): &&DirectedLink| from < to || !has((to, from));
        Route::Pairs(links.iter().filter(is_first).count())
    }
}

pub(super) fn links_text(fault: LinkFault, route: &Route) -> String {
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

pub(super) fn problem_text(problem: &Problem) -> String {
    match problem {
        Problem::Servers(fault, ids) => match fault {
            ServerFault::Down => about_servers!(ids, "status-down"),
            ServerFault::Paused => about_servers!(ids, "status-paused"),
            ServerFault::DiskStuck => about_servers!(ids, "status-disk-stuck"),
            ServerFault::DiskFull => about_servers!(ids, "status-disk-full"),
            ServerFault::DiskFailed => about_servers!(ids, "status-disk-failed"),
            ServerFault::DiskSlow => about_servers!(ids, "status-disk-slow"),
            ServerFault::Regressed => about_servers!(ids, "status-regressed"),
            ServerFault::Slow => about_servers!(ids, "status-slow"),
            ServerFault::Clock => about_servers!(ids, "status-clock"),
            ServerFault::Removed => about_servers!(ids, "status-removed"),
            ServerFault::MayNotCampaign => about_servers!(ids, "status-may-not-campaign"),
            ServerFault::SlowStateMachine => about_servers!(ids, "status-slow-state-machine"),
            ServerFault::LongTimer => about_servers!(ids, "status-long-timer"),
        },
        Problem::Links(fault, links) => {
            let ends = links.iter().flat_map(|&(from, to)| [from, to]);
            let mut ends: Vec<ServerId> = ends.collect();
            ends.sort_unstable();
            ends.dedup();
            // Without the other members, "all links" would claim too much.
            match route(&ends, links) {
                Route::All => links_text(*fault, &Route::Pairs(links.len() / 2)),
                route => links_text(*fault, &route),
            }
        }
        Problem::TimeoutTooShort {
            vote_us,
            timeout_us,
        } => {
            let (vote, timeout) = (duration(*vote_us), duration(*timeout_us));
            t!("status-timeout-too-short", vote, timeout)
        }
        Problem::TimeoutNotRandom => t!("status-timeout-not-random").to_owned(),
        Problem::LogFull => t!("status-log-full").to_owned(),
        Problem::Limit(limit) => t!("status-limit", limit = limit_name(*limit)),
        Problem::Attack => t!("status-attack").to_owned(),
        Problem::RulesDisabled(rules) => match rules[..] {
            [_] => t!("status-rule-disabled").to_owned(),
            _ => t!("status-rules-disabled", rules = number_word(rules.len())),
        },
    }
}

/// Returns the name of `limit` in the scenario language.
fn limit_name(limit: ResourceLimit) -> String {
    let action = Action::Switch(Setting::Limit(limit, 1)).to_string();
    action.split(' ').nth(2).unwrap_or_default().to_owned()
}

/// Returns the button label for the actions that repair `problems`.
pub fn remedy_label(problems: &[Problem]) -> String {
    let label = match problems {
        [Problem::Servers(fault, ids)] => {
            let (count, servers) = (ids.len(), servers_or_count(ids));
            return match fault {
                ServerFault::Down => t!("remedy-restart", servers),
                ServerFault::Paused => t!("remedy-resume", servers),
                ServerFault::DiskStuck
                | ServerFault::DiskFull
                | ServerFault::DiskFailed
                | ServerFault::DiskSlow => t!("remedy-repair-disk", count, servers),
                ServerFault::Regressed => t!("remedy-remove", servers),
                ServerFault::Slow | ServerFault::SlowStateMachine => t!("remedy-speed-up", servers),
                ServerFault::Clock => t!("remedy-repair-clock", count, servers),
                ServerFault::Removed => t!("remedy-shut-down", servers),
                ServerFault::MayNotCampaign => t!("remedy-allow-campaign", servers),
                ServerFault::LongTimer => t!("remedy-time-out", servers),
            };
        }
        [Problem::Links(fault, _)] => match fault {
            LinkFault::Cut | LinkFault::Flapping => t!("remedy-heal"),
            LinkFault::Clogged => t!("remedy-unclog"),
            LinkFault::Dropping | LinkFault::Lossy => t!("remedy-stop-loss"),
            LinkFault::Slow | LinkFault::Throttled => t!("remedy-speed-up-links"),
        },
        [Problem::TimeoutTooShort { .. }] => t!("remedy-longer-timeout"),
        [Problem::TimeoutNotRandom] => t!("remedy-wider-timeout"),
        [Problem::LogFull | Problem::Limit(_)] => t!("remedy-raise-limit"),
        [Problem::RulesDisabled(rules)] => return t!("remedy-enable-rules", count = rules.len()),
        _ => t!("remedy-all"),
    };
    label.to_owned()
}
