//! The oracle for the result of the user's latest request: the packets that its client exchanged.

use raftworks_scenario::{ScenarioWorld, parse_action};
use raftworks_sim::{Address, CommandResult, EventKind, Packet, ResponseBody, Time};
use raftworks_view::explain::request_result::{Outcome, RequestResult};

use super::Tally;
use super::runs::Rng;

/// Number of events for which a request is followed.
const MAX_EVENTS: usize = 150;

/// Sends a random request in a fork of `world`, and checks each new statement about it.
pub(crate) fn check(world: &ScenarioWorld, rng: &mut Rng, tally: &mut Tally) {
    let mut fork = world.clone();
    let server = rng.between(1, world.hosts().len() as u64);
    let request = rng.pick("write x=9 to A; read x to A; read x log; cas x 1 2; read x to A from client 0; write x=9 to A from client 0");
    let request = parse_action(&request.replace('A', &server.to_string())).unwrap();

    let mut stated = RequestResult::latest(&fork);
    let mut sent_at = first_attempt(&fork);
    fork.act(world.now(), request);
    for _ in 0..MAX_EVENTS {
        let result = RequestResult::latest(&fork);
        if result != stated
            && let Some(result) = &result
        {
            tally.check(&result.outcome, holds(&fork, result, sent_at));
        }
        stated = result;
        sent_at = first_attempt(&fork);
        if sent_at.is_none() || fork.step().is_none() {
            break;
        }
    }
}

fn first_attempt(world: &ScenarioWorld) -> Option<Time> {
    world.clients()[0].current()?.first_sent_at
}

/// Returns whether the last event confirms `result`.
fn holds(world: &ScenarioWorld, result: &RequestResult, sent_at: Option<Time>) -> bool {
    let client = Address::Client(result.client);
    let server = Address::Server(result.server);
    let event = world.last_event().unwrap();
    if result.outcome == Outcome::Waiting {
        return event
            .sent
            .iter()
            .any(|message| (message.from, message.to) == (client, server));
    }

    let EventKind::Delivered {
        message,
        packet: Some(Packet::Response(response)),
    } = &event.kind
    else {
        return false;
    };
    let latency_us = world.now().0 - sent_at.unwrap().0;
    let outcome = match response.body.clone() {
        ResponseBody::NotLeader { .. } => Outcome::Redirected,
        ResponseBody::Busy => Outcome::Refused,
        ResponseBody::Done { outcome, .. } => Outcome::Completed(outcome, latency_us),
        ResponseBody::Value { value, .. } => {
            Outcome::Completed(CommandResult::Value { value }, latency_us)
        }
        _ => return false,
    };
    (message.from, message.to) == (server, client)
        && response.sequence == result.request.sequence()
        && outcome == result.outcome
}
