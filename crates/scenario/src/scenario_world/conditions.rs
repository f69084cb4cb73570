//! Evaluates the conditions of expectations and goals.

use raftworks_core::{Index, ServerId, Term};
use raftworks_sim::{Client, Host, ResponseBody};

use super::ScenarioWorld;
use crate::{Condition, ServerScope};

/// Returns whether `condition` holds in the current state. Always false for event counts.
pub(crate) fn evaluate(condition: &Condition, world: &ScenarioWorld) -> bool {
    match condition {
        Condition::Leader(selector) => {
            let leads = |id: &ServerId| world.host(*id).is_some_and(Host::is_leader);
            world.resolve(selector).iter().any(leads)
        }
        Condition::Committed { index, at } => {
            holds_at(at, world, |host| host.node().commit_index() >= *index)
        }
        Condition::Value { key, value, at } => {
            holds_at(at, world, |host| host.store().get(key) == Some(value))
        }
        Condition::Log { server, terms } => world
            .host(*server)
            .is_some_and(|host| log_terms(host).eq(terms.iter().copied())),
        Condition::Converged => converged(world),
        Condition::Term(term) => world.hosts().iter().any(|host| host.node().term() >= *term),
        Condition::Voters(voters) => {
            leader_host(world).is_some_and(|host| has_committed_voters(host, voters))
        }
        Condition::Joint => {
            leader_host(world).is_some_and(|host| host.node().configuration().is_joint())
        }
        Condition::Response { key, value } => last_read_returned(world, key, value),
        Condition::Violated { property, .. } => world
            .violations()
            .iter()
            .chain(world.warnings())
            .any(|violation| violation.property == *property),
        Condition::ViolatedAny => !world.violations().is_empty(),
        Condition::EventCount { .. } => false,
    }
}

fn has_committed_voters(host: &Host, voters: &[ServerId]) -> bool {
    let mut voters = voters.to_vec();
    voters.sort_unstable();

    let node = host.node();
    let configuration = node.configuration();
    node.configuration_index() <= node.commit_index()
        && !configuration.is_joint()
        && configuration.voters() == voters
}

fn last_read_returned(world: &ScenarioWorld, key: &str, expected: &str) -> bool {
    match world.clients().first().and_then(Client::last_completed) {
        Some((invocation, ResponseBody::Value { value, .. })) => {
            invocation.key() == key && value.as_deref() == Some(expected)
        }
        _ => false,
    }
}

/// Returns whether `predicate` holds on the servers in scope `at`. It never holds on one that is
/// down.
fn holds_at(at: &ServerScope, world: &ScenarioWorld, predicate: impl Fn(&Host) -> bool) -> bool {
    let predicate = |host: &Host| host.is_up() && predicate(host);
    let at_server = |id: &ServerId| world.host(*id).is_some_and(&predicate);

    match at {
        ServerScope::Any(selector) => world.resolve(selector).iter().any(at_server),
        ServerScope::Every(selector) => {
            let servers = world.resolve(selector);
            !servers.is_empty() && servers.iter().all(at_server)
        }
        ServerScope::Exactly(count, selector) => {
            let matching = world
                .resolve(selector)
                .into_iter()
                .filter(at_server)
                .count();
            matching == *count as usize
        }
        ServerScope::Majority => {
            let count = world.hosts().iter().filter(|host| predicate(host)).count();
            count * 2 > world.hosts().len()
        }
    }
}

pub(crate) fn leader_host(world: &ScenarioWorld) -> Option<&Host> {
    world.leader().and_then(|id| world.host(id))
}

/// Returns whether all members that are up have the same last entry, and have applied it.
fn converged(world: &ScenarioWorld) -> bool {
    // Servers outside the leader's configuration do not receive the log.
    let is_member = |host: &&Host| {
        leader_host(world).is_none_or(|leader| leader.node().configuration().contains(host.id()))
    };
    let mut up = world
        .hosts()
        .iter()
        .filter(|host| host.is_up())
        .filter(is_member);
    let Some(first) = up.next() else {
        return false;
    };

    let last = first.node().log().last();
    std::iter::once(first).chain(up).all(|host| {
        let node = host.node();
        node.log().last() == last && node.last_applied() == last.index
    })
}

pub(crate) fn log_terms(host: &Host) -> impl Iterator<Item = Term> + '_ {
    let log = host.node().log();
    log.range(Index(1), log.last().index)
        .map(|entry| entry.term)
}
