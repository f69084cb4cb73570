//! Captures what the cluster looked like when an expectation failed.

use raftworks_check::Violation;
use raftworks_core::ServerId;
use raftworks_sim::notation::NOTHING;
use raftworks_sim::{Client, Host, ResponseBody, Selector};

use super::overwrite::overwriter;
use crate::expectation_failure::{ActualServerState, ActualState, ConfigurationStatus};
use crate::scenario_world::conditions::{evaluate, leader_host, log_terms};
use crate::{Condition, ScenarioWorld};

/// Captures the part of the cluster state that is relevant to a failed `condition`.
pub(super) fn capture(condition: &Condition, world: &ScenarioWorld, count: u32) -> ActualState {
    let state = relevant_state(condition, world, count);
    if let Condition::Value { key, value, .. } | Condition::Response { key, value } = condition
        && !evaluate(condition, world)
        && let Some(client) = overwriter(world, key, value)
    {
        return ActualState::Overwritten(Box::new(state), client);
    }
    state
}

fn relevant_state(condition: &Condition, world: &ScenarioWorld, count: u32) -> ActualState {
    let per_server = |state_of: &dyn Fn(&Host) -> ActualServerState| {
        ActualState::Servers(server_states(world, state_of))
    };

    match condition {
        // A deposed leader may not know of its successor yet.
        Condition::Leader(selector) if *selector != Selector::All => {
            let leads = |id: &ServerId| world.host(*id).is_some_and(Host::is_leader);
            let selected = world.resolve(selector).into_iter().find(leads);
            ActualState::Leader(selected.or(world.leader()))
        }
        Condition::Leader(_) => ActualState::Leader(world.leader()),
        Condition::Committed { .. } => {
            per_server(&|host| ActualServerState::Committed(host.node().commit_index()))
        }
        Condition::Value { key, .. } => per_server(&|host| {
            let value = host.store().get(key).unwrap_or(NOTHING);
            ActualServerState::Value(format!("{key}={value}"))
        }),
        Condition::Log { server, .. } => {
            let terms = |host: &Host| ActualServerState::Terms(log_terms(host).collect());
            let host = world.host(*server).filter(|host| host.is_up());
            ActualState::Servers(vec![(*server, host.map(terms))])
        }
        Condition::Converged => per_server(&|host| {
            let node = host.node();
            ActualServerState::Log(node.log().last(), node.last_applied())
        }),
        Condition::Term(_) => per_server(&|host| ActualServerState::Term(host.node().term())),
        Condition::Voters(_) | Condition::Joint if leader_host(world).is_none() => {
            ActualState::Leaderless(server_states(world, &voters_of))
        }
        Condition::Voters(_) | Condition::Joint => per_server(&voters_of),
        Condition::Response { .. } => last_response(world),
        Condition::Violated { .. } | Condition::ViolatedAny => {
            ActualState::Violations(first_of_each(world.violations()))
        }
        Condition::EventCount { .. } => ActualState::EventCount(count),
    }
}

fn server_states(
    world: &ScenarioWorld,
    state_of: &dyn Fn(&Host) -> ActualServerState,
) -> Vec<(ServerId, Option<ActualServerState>)> {
    world
        .hosts()
        .iter()
        .map(|host| (host.id(), host.is_up().then(|| state_of(host))))
        .collect()
}

fn last_response(world: &ScenarioWorld) -> ActualState {
    match world.clients().first().and_then(Client::last_completed) {
        None => ActualState::Read(None),
        Some((invocation, ResponseBody::Value { value, .. })) => {
            let value = value.as_deref().unwrap_or(NOTHING);
            ActualState::Read(Some(format!("{invocation} {value}")))
        }
        Some((invocation, _)) => ActualState::Write(invocation.to_string()),
    }
}

fn voters_of(host: &Host) -> ActualServerState {
    let node = host.node();
    let configuration = node.configuration();
    let status = if configuration.is_joint() {
        ConfigurationStatus::Joint
    } else if node.configuration_index() <= node.commit_index() {
        ConfigurationStatus::Committed
    } else {
        ConfigurationStatus::Uncommitted
    };
    ActualServerState::Voters(configuration.voters().to_vec(), status)
}

/// Returns the first violation of each property, in order of occurrence.
fn first_of_each(violations: &[Violation]) -> Vec<Violation> {
    let mut firsts: Vec<Violation> = Vec::new();
    for violation in violations {
        if firsts
            .iter()
            .all(|first| first.property != violation.property)
        {
            firsts.push(violation.clone());
        }
    }
    firsts
}
