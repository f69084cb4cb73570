//! The oracle for the history's lines about requests: the packets that their clients exchanged.

use raftworks_check::OperationRecord;
use raftworks_check::history::OperationStatus;
use raftworks_scenario::{RequestStage, ScenarioWorld, SignificantEvent, parse_action};
use raftworks_sim::{
    Address, ClientId, CommandResult, Effect, EventKind, Index, Invocation, Packet, ResponseBody,
    ServerId,
};
use raftworks_view::explain::status::Claim;

use super::runs::Rng;
use super::{Tally, status};

/// Number of events for which the requests are followed.
const MAX_EVENTS: usize = 150;
/// Number of requests to send at the start, one per event.
const SENT_REQUESTS: usize = 3;
/// The requests, in which `A` stands for a server.
const REQUESTS: &str = "write x=9 to A; read x stale to A; read x log; cas x 1 2; abandon; \
    read x to A from client 0; write x=9 to A from client 0; submit write x=7; submit read x; \
    submit write x=8 near A; submit write x=6 to A; submit read x to A from client 1";

/// Sends random requests in a fork of `world`, and checks each line about them.
pub(crate) fn check(world: &ScenarioWorld, rng: &mut Rng, tally: &mut Tally) {
    let mut fork = world.clone();
    for event in 0..MAX_EVENTS {
        let pending = pending_sequences(&fork);
        if event < SENT_REQUESTS {
            let server = rng.between(1, world.hosts().len() as u64).to_string();
            let request = parse_action(&rng.pick(REQUESTS).replace('A', &server)).unwrap();
            fork.act(world.now(), request);
        } else if fork.step().is_none() {
            break;
        }

        let mut reported = Vec::new();
        for line in fork.significant_events() {
            if let SignificantEvent::Request {
                client,
                request,
                stage,
                ..
            } = line
            {
                tally.check(stage, holds(&fork, *client, request, stage));
                reported.push((*client, request.sequence()));
            }
        }

        for sequence in pending {
            if !pending_sequences(&fork).contains(&sequence) {
                tally.check(
                    &"Ends with a line",
                    reported.contains(&(ClientId::USER, sequence)),
                );
            }
        }
    }
}

fn pending_sequences(world: &ScenarioWorld) -> Vec<u64> {
    world.clients()[0]
        .in_flight()
        .iter()
        .map(|request| request.invocation.sequence())
        .collect()
}

/// Returns whether the last event confirms that `request` has reached `stage`.
pub(crate) fn holds(
    world: &ScenarioWorld,
    client: ClientId,
    request: &Invocation,
    stage: &RequestStage,
) -> bool {
    let record = world
        .history()
        .get_by_sequence(client, request.sequence())
        .unwrap();
    let pending = world.clients()[client.0 as usize]
        .in_flight()
        .iter()
        .find(|pending| pending.invocation == *request);
    let is_sent_to = |server| {
        world.event().sent.iter().any(|message| {
            message.from == Address::Client(client) && message.to == Address::Server(server)
        })
    };

    match (stage, response_to(world, client, request)) {
        (RequestStage::Waiting, _) => {
            let home = pending.unwrap().home().unwrap();
            let side = world
                .sides()
                .into_iter()
                .find(|side| side.contains(&home))
                .unwrap();
            let has_leader = side
                .iter()
                .filter_map(|&id| world.host(id))
                .filter(|host| host.is_running() && host.is_leader())
                .max_by_key(|host| host.node().term())
                .is_some_and(|leader| leader.node().transfer_target().is_none());
            world.event().sent.is_empty() && !has_leader
        }
        (RequestStage::NoQuorum(server), _) => {
            pending.is_some_and(|pending| pending.target == *server)
                && status::holds(world, &Claim::LeadsWithoutQuorum(*server))
        }
        (RequestStage::Sent(server), _) => is_sent_to(*server) && record.contacted.count() == 1,
        (RequestStage::Repeated(server), _) => is_sent_to(*server) && pending.is_none(),
        (RequestStage::Retried(server), _) => {
            is_sent_to(*server) && record.invoked.event < world.event().number
        }
        (RequestStage::NotLeader(server), Some((from, ResponseBody::NotLeader { .. })))
        | (RequestStage::Refused(server), Some((from, ResponseBody::Busy)))
        | (RequestStage::Overwritten(server), Some((from, ResponseBody::Overwritten)))
        | (RequestStage::Failed(server), Some((from, ResponseBody::Failed))) => from == *server,
        (RequestStage::Completed(result), Some((_, ResponseBody::Done { outcome, .. }))) => {
            *result == outcome && pending.is_none()
        }
        (RequestStage::Completed(result), Some((_, ResponseBody::Value { value, .. }))) => {
            *result == CommandResult::Value { value } && pending.is_none()
        }
        (RequestStage::Stale(result), Some((_, ResponseBody::Value { value, applied }))) => {
            // No command unsets a key, so a read that finds no value has missed every write. That
            // holds even if the logs have diverged, and their indexes cannot be compared.
            let seen = if value.is_some() { applied } else { Index(0) };
            *result == CommandResult::Value { value }
                && was_acknowledged_beyond(world, request.key(), seen, record.invoked.event)
        }
        (RequestStage::Abandoned, _) => pending.is_none() && record.returned().is_none(),
        (RequestStage::AppliedUnacknowledged, _) => {
            pending.is_none() && record.returned().is_none() && is_applied(world, record)
        }
        (RequestStage::DuplicateSkipped, _) => {
            is_applied(world, record) && was_just_applied(world, request)
        }
        (RequestStage::Expired, _) => {
            !is_applied(world, record) && was_just_applied(world, request)
        }
        // `fates` also checks that it stays so.
        (RequestStage::Lost, _) => pending.is_none() && !is_applied(world, record),
        _ => false,
    }
}

/// Returns whether the last event applied an entry with `request`.
fn was_just_applied(world: &ScenarioWorld, request: &Invocation) -> bool {
    let Invocation::Command(command) = request else {
        return false;
    };
    world.event().effects.iter().any(|effect| {
        let Effect::Applied {
            server,
            first,
            last,
        } = *effect
        else {
            return false;
        };
        let mut entries = world.host(server).unwrap().node().log().range(first, last);
        entries.any(|entry| entry.command() == Some(command))
    })
}

pub(crate) fn is_applied(world: &ScenarioWorld, command: &OperationRecord) -> bool {
    let mut results = world
        .hosts()
        .iter()
        .flat_map(|host| host.store().cached_results(command.client));
    command.effect.is_some()
        || results.any(|(sequence, _)| sequence == command.invocation.sequence())
}

/// Returns the sender and the body of the response to `request` that the last event delivered.
fn response_to(
    world: &ScenarioWorld,
    client: ClientId,
    request: &Invocation,
) -> Option<(ServerId, ResponseBody)> {
    if let EventKind::Delivered {
        message,
        packet: Some(Packet::Response(response)),
    } = &world.event().kind
        && let Address::Server(server) = message.from
        && message.to == Address::Client(client)
        && response.sequence == request.sequence()
    {
        return Some((server, response.body.clone()));
    }
    None
}

/// Returns whether a write of `key` at an index beyond `applied` was acknowledged before `event`.
fn was_acknowledged_beyond(world: &ScenarioWorld, key: &str, applied: Index, event: u64) -> bool {
    world.history().records().any(|write| match write.status {
        OperationStatus::Completed {
            at,
            index,
            outcome: CommandResult::Done,
            ..
        } => write.invocation.key() == key && at.event < event && index > applied,
        _ => false,
    })
}
