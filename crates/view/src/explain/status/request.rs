//! Describes the user's pending request.

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::pending_request::{RequestLocation, locate_request};
use raftworks_sim::{Client, ClientId, Command, CommandKind, Host, Invocation, Position, ReadMode};

use super::{Claim, RequestState};
use crate::{describe, t};

/// Maximum number of characters of a key or value to quote.
const MAX_QUOTED_CHARS: usize = 10;

/// A request of the user that is unanswered although there is no outage.
pub(super) struct OverdueRequest {
    pub(super) waiting: Claim,
    pub(super) state: Option<RequestState>,
}

/// Describes the user's request if it is older than the client's timeout, or is held by a server
/// other than `leader`.
pub(super) fn overdue_request(world: &ScenarioWorld, leader: &Host) -> Option<OverdueRequest> {
    let client = user(world)?;
    let waited_us = world.now().0 - client.current()?.first_sent_at?.0;
    let state = request_state(world, client, leader);
    let is_misdirected = match state {
        Some(RequestState::Uncommitted(server, _)) => server != leader.id(),
        Some(RequestState::AtStoppedServer(_)) => true,
        _ => false,
    };
    if !is_misdirected && waited_us <= client.settings().timeout_us {
        return None;
    }
    let waiting = waiting_claim(world)?;
    Some(OverdueRequest { waiting, state })
}

/// States that the user is waiting for a response, if they are.
pub(super) fn waiting_claim(world: &ScenarioWorld) -> Option<Claim> {
    let request = user(world)?.current()?;
    let since = request.first_sent_at?;
    Some(Claim::Waiting(request.invocation.clone(), since))
}

fn user(world: &ScenarioWorld) -> Option<&Client> {
    world.clients().get(ClientId::USER.0 as usize)
}

fn request_state(world: &ScenarioWorld, client: &Client, leader: &Host) -> Option<RequestState> {
    let request = client.current()?;
    let needs_lease = matches!(
        request.invocation,
        Invocation::Read {
            mode: ReadMode::Lease,
            ..
        }
    );
    if needs_lease && !leader.node().config().lease_reads {
        return Some(RequestState::LeasesDisabled);
    }
    match locate_request(world, client)? {
        RequestLocation::InLog { server, index } => {
            // Only this server's commit index counts. Another server may have committed a
            // different entry at the same index.
            let node = world.host(server)?.node();
            let term = node.log().get(index)?.term;
            let entry = Position { term, index };
            if index <= node.commit_index() {
                Some(RequestState::Unapplied(server, entry))
            } else {
                Some(RequestState::Uncommitted(server, entry))
            }
        }
        RequestLocation::Read { server, .. } => Some(RequestState::ReadHeld(server)),
        _ if !world.host(request.target).is_some_and(Host::is_running) => {
            Some(RequestState::AtStoppedServer(request.target))
        }
        RequestLocation::InFlight => Some(RequestState::InFlight),
        RequestLocation::Lost => None,
    }
}

/// Describes a request as a noun phrase that can follow "your". Long keys and values are shortened.
pub fn describe_request(invocation: &Invocation) -> String {
    let key = truncate(invocation.key());
    let Invocation::Command(command) = invocation else {
        return t!("status-read", key);
    };
    let kind = match command.kind() {
        CommandKind::Get => return t!("status-read", key),
        CommandKind::Set { value } => CommandKind::Set {
            value: truncate(value).into(),
        },
        CommandKind::CompareAndSet { expected, value } => CommandKind::CompareAndSet {
            expected: expected.as_deref().map(|value| truncate(value).into()),
            value: truncate(value).into(),
        },
    };
    let shortened = Command::with_kind(command.client(), 0, 0, key.into(), kind);
    t!("status-write", write = describe::command(&shortened))
}

/// Shortens a key or a value for a sentence.
pub(crate) fn truncate(text: &str) -> String {
    match text.char_indices().nth(MAX_QUOTED_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
