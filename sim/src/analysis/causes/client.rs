//! Explains why a client is still waiting and why a read returned stale data.

use raftworks_core::{Entry, Index, ReadStatus, ServerId};

use super::quorum::{explain_entry, explain_no_progress, obstacle};
use super::{CausalFact, ExplanationStep, client_lane, event_step, last_before, step};
use crate::client::{Client, ClientId, Invocation, ReadMode, ResponseBody};
use crate::net::message::{Address, MessageKind};
use crate::node::host::Host;
use crate::replay::event_index::{EventFlags, EventTag};
use crate::replay::run::Run;
use crate::world::World;
use crate::world::event::Effect;

/// Returns whether the client's last completed operation was a read.
pub(super) fn last_completed_read(client: &Client) -> bool {
    matches!(client.last_completed(), Some((Invocation::Read { .. }, _)))
}

/// The location of a client's pending request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RequestLocation {
    /// The request is in a server's log.
    InLog {
        /// The server that holds the request.
        server: ServerId,
        /// Log index of the request.
        index: Index,
    },
    /// The request is a read that a server cannot serve yet.
    Read {
        /// The server that holds the read.
        server: ServerId,
        /// The condition that the read is waiting for.
        status: ReadStatus,
    },
    /// The request or its response is in flight.
    InFlight,
    /// No server has the request. It or its response was lost, or the server that received it has
    /// crashed.
    Lost,
}

/// Locates the client's oldest pending request. Returns `None` if it has none.
pub fn locate_request(world: &World, client: &Client) -> Option<RequestLocation> {
    let (id, sequence) = (client.id(), client.current()?.invocation.sequence());
    // If several servers hold the request, the one with the highest term is most likely to complete
    // it.
    let mut hosts: Vec<&Host> = world.hosts().iter().filter(|host| host.is_up()).collect();
    hosts.sort_by_key(|host| std::cmp::Reverse(host.node().term()));
    let in_log = hosts.iter().find_map(|host| {
        // The client is told that its entry was overwritten only when that index is applied.
        let is_overwritten = |index: Index| {
            let log = host.node().log();
            let command = log.get(index).and_then(Entry::command);
            index > log.base().index
                && command.is_none_or(|it| (it.client(), it.sequence()) != (id, sequence))
        };
        let found = host.pending_commands.iter().find(|(index, pending)| {
            pending.client == id && pending.sequence == sequence && !is_overwritten(**index)
        });
        let (server, index) = (host.id(), *found?.0);
        Some(RequestLocation::InLog { server, index })
    });
    let read = || {
        hosts.iter().find_map(|host| {
            let mut pending = host.pending_reads.iter();
            let found =
                pending.find(|pending| pending.client == id && pending.sequence == sequence)?;
            let (server, status) = (host.id(), host.node().read_status(found.read));
            Some(RequestLocation::Read { server, status })
        })
    };
    let address = Address::Client(id);
    let is_in_flight = || {
        world.in_flight_messages().any(|message| {
            let is_client_message = matches!(
                message.id.kind,
                MessageKind::Request | MessageKind::Response
            );
            is_client_message && (message.id.from == address || message.id.to == address)
        })
    };
    in_log
        .or_else(read)
        .or_else(|| is_in_flight().then_some(RequestLocation::InFlight))
        .or(Some(RequestLocation::Lost))
}

/// Explains why client `id` has no response yet.
pub(super) fn explain_waiting(run: &Run, id: ClientId) -> Vec<ExplanationStep> {
    let world = run.world();
    let client = world.clients().get(id.0 as usize);
    let Some((client, operation)) = client.and_then(|client| Some((client, client.current()?)))
    else {
        return Vec::new();
    };
    let lane = client_lane(run, id);
    let sent = last_before(run, run.moment(), |summary| {
        let by_action = summary.tag == EventTag::Acted
            && summary.flags.intersects(EventFlags::USER)
            && id == ClientId::USER;
        (summary.tag == EventTag::Client && summary.lane() == Some(lane)) || by_action
    });
    let server = operation.target;
    let fact = CausalFact::RequestPending {
        client: id,
        server,
        since: operation.first_sent_at.unwrap_or(world.now()),
        attempts: operation.attempts,
    };
    let mut steps = vec![step(sent, fact)];
    let location = locate_request(world, client);
    let refusal = last_refusal(run, id, lane);
    let is_progressing = matches!(
        location,
        Some(RequestLocation::InLog { .. } | RequestLocation::InFlight)
    );
    let is_running = world.host(server).is_some_and(Host::is_running);
    match location {
        Some(RequestLocation::InLog { server, index }) => {
            steps.push(step(None, CausalFact::InLog { server, index }));
            steps.extend(explain_entry(run, index));
            let applied = world.host(server).map(|host| host.node().last_applied());
            if let Some(applied) = applied.filter(|_| index <= super::committed(run)) {
                let fact = CausalFact::WaitsToApply {
                    server,
                    index,
                    applied,
                };
                steps.push(step(None, fact));
            }
        }
        Some(RequestLocation::Read { server, status }) => steps.extend(read(run, server, &status)),
        _ if refusal.is_some() => steps.extend(refusal),
        Some(RequestLocation::InFlight) => steps.push(step(None, CausalFact::InFlight)),
        _ if !is_running => steps.push(obstacle(run, server, server)),
        _ if world.leader().is_none() => steps.extend(explain_no_progress(run)),
        _ => {
            let lost = last_before(run, run.moment(), |summary| {
                matches!(summary.tag, EventTag::Lost | EventTag::ReceiverDown)
                    && (summary.lane() == Some(lane) || summary.sender_lane() == Some(lane))
            });
            let since = lost.filter(|&lost| sent.is_some_and(|sent| lost > sent));
            steps.extend(since.and_then(|number| event_step(run, number)));
        }
    }
    if !is_progressing && let Some(at) = client.wakes_at() {
        steps.push(step(None, CausalFact::WillRetry { at }));
    }
    steps
}

/// Returns the refusal of the client's last delivered request, if the server refused it.
fn last_refusal(run: &Run, id: ClientId, lane: usize) -> Option<ExplanationStep> {
    let delivery = last_before(run, run.moment(), |summary| {
        summary.tag == EventTag::Delivered && summary.sender_lane() == Some(lane)
    });
    let event = run.event_at(delivery?)?;
    let is_refusal =
        |effect: &Effect| matches!(effect, Effect::Refused { client, .. } if *client == id);
    event
        .effects
        .iter()
        .any(is_refusal)
        .then(|| event_step(run, event.number))?
}

fn read(run: &Run, server: ServerId, status: &ReadStatus) -> Vec<ExplanationStep> {
    match status {
        ReadStatus::NeedsQuorum { missing, .. } => {
            let mut steps = vec![step(None, CausalFact::ReadWaits { server })];
            steps.extend(missing.iter().map(|&voter| obstacle(run, server, voter)));
            steps
        }
        ReadStatus::NeedsApply { index, applied } => {
            let fact = CausalFact::WaitsToApply {
                server,
                index: *index,
                applied: *applied,
            };
            vec![step(None, fact)]
        }
        ReadStatus::AskedLeader { leader } => match leader {
            Some(leader) => vec![obstacle(run, server, *leader)],
            None => explain_no_progress(run),
        },
        ReadStatus::Unknown => Vec::new(),
    }
}

/// Explains a stale read by comparing the responding server's applied index with the highest commit
/// index at the time of the response.
pub(super) fn explain_stale_read(run: &Run, id: ClientId) -> Vec<ExplanationStep> {
    let world = run.world();
    let Some(client) = world.clients().get(id.0 as usize) else {
        return Vec::new();
    };
    let Some((Invocation::Read { mode, .. }, ResponseBody::Value { applied, .. })) =
        client.last_completed()
    else {
        return Vec::new();
    };
    let lane = client_lane(run, id);
    let response = last_before(run, run.moment(), |summary| {
        summary.flags.intersects(EventFlags::REPLY) && summary.lane() == Some(lane)
    });
    let Some(response) = response else {
        return Vec::new();
    };
    let past = run.world_at(response + 1);
    let commits = past.hosts().iter().map(|host| host.node().commit_index());
    let fact = CausalFact::ReadObserved {
        applied: *applied,
        committed: commits.max().unwrap_or(Index(0)),
        unconfirmed: *mode == ReadMode::Stale,
    };
    let mut steps = vec![step(Some(response), fact)];
    steps.extend(super::chain::explain_event(run, response));
    steps
}
