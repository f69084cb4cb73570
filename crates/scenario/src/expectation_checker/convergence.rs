//! Decides `expect converged by`.
//!
//! Empty logs agree, and so do logs that a write has not reached yet. The expectation therefore
//! counts only moments after an entry has committed, and after the last action before its deadline
//! has taken effect. Any action may be followed by another, so it is decided at the deadline.

use raftworks_core::{Index, Time};
use raftworks_sim::{Address, Client, EventKind};

use super::{Decision, actual_state};
use crate::expectation_failure::{ActualState, ExpectationFailure};
use crate::scenario_world::conditions::evaluate;
use crate::{Condition, ScenarioWorld};

/// Observes the state of `world`, and returns the decision if that state lasts until `deadline`.
/// `converged_at` holds the first moment that counts.
pub(super) fn decide(
    world: &ScenarioWorld,
    deadline: Time,
    converged_at: &mut Option<Time>,
) -> Option<Decision> {
    let now = world.now();
    let kind = world.last_event().map(|event| &event.kind);
    if now < deadline && matches!(kind, Some(EventKind::Acted { skipped: None, .. })) {
        *converged_at = None;
    }

    let logs_agree = || evaluate(&Condition::Converged, world);
    if now <= deadline && converged_at.is_none() && logs_agree() && obstacle(world).is_none() {
        *converged_at = Some(now);
    }

    let has_more_events = world.next_time().is_some_and(|next| next <= deadline);
    if now <= deadline && (has_more_events || world.abort_reason().is_some()) {
        return None;
    }
    if let Some(at) = *converged_at {
        return Some(Decision { at, failure: None });
    }

    let actual = match obstacle(world) {
        Some(obstacle) if logs_agree() => obstacle,
        _ => actual_state::capture(&Condition::Converged, world, 0),
    };
    Some(Decision {
        at: deadline,
        failure: Some(ExpectationFailure::At(deadline, actual)),
    })
}

/// Returns the reason why logs that agree now do not count, if there is one.
fn obstacle(world: &ScenarioWorld) -> Option<ActualState> {
    let mut hosts = world.hosts().iter();
    if !hosts.any(|host| host.node().last_applied() > Index::ZERO) {
        return Some(ActualState::NothingCommitted);
    }
    if let Some(server) = world.joining_servers().next() {
        return Some(ActualState::Joining(server));
    }

    let mut manual_clients = world
        .clients()
        .iter()
        .filter(|client| !client.is_generated());
    let waiting = manual_clients.find(|client| has_request_under_way(world, client))?;
    Some(ActualState::PendingRequest(waiting.id()))
}

fn has_request_under_way(world: &ScenarioWorld, client: &Client) -> bool {
    // A request that is sent only once has had its whole effect when it arrives or is lost.
    let address = Address::Client(client.id());
    let is_sending = || {
        let mut messages = world.in_flight_messages();
        messages.any(|message| message.id.from == address)
    };
    let mut pending = client.in_flight().iter().chain(client.queued());
    pending.any(|operation| !operation.is_single_attempt || is_sending())
}
