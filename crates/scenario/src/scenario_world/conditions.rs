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
        Condition::Voters(voters) => leader_host(world).is_some_and(|host| {
            let server = host.node();
            let configuration = server.configuration();
            let mut voters = voters.clone();
            voters.sort_unstable();
            server.configuration_index() <= server.commit_index()
                && !configuration.is_joint()
                && configuration.voters() == voters
        }),
        Condition::Joint => {
            leader_host(world).is_some_and(|host| host.node().configuration().is_joint())
        }
        Condition::Response { key, value } => {
            let last = world.clients().first().and_then(Client::last_completed);
            last.is_some_and(|(invocation, response)| match response {
                ResponseBody::Value {
                    value: returned, ..
                } => invocation.key() == key && returned.as_deref() == Some(value),
                _ => false,
            })
        }
        Condition::Violated { property, .. } => {
            let mut found = world.violations().iter().chain(world.warnings());
            found.any(|violation| violation.property == *property)
        }
        Condition::ViolatedAny => !world.violations().is_empty(),
        Condition::EventCount { .. } => false,
    }
}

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
            let servers = world.resolve(selector).into_iter();
            servers.filter(at_server).count() == *count as usize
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
    let mut all = std::iter::once(first).chain(up);
    all.all(|host| {
        let node = host.node();
        node.log().last() == last && node.last_applied() == last.index
    })
}

/// Returns the terms of the entries in the log of `host`.
pub(crate) fn log_terms(host: &Host) -> impl Iterator<Item = Term> + '_ {
    let log = host.node().log();
    let entries = log.range(Index(1), log.last().index);
    entries.map(|entry| entry.term)
}
