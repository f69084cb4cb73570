//! Explains why a client's request has not received a response.

use raftworks_sim::analysis::causes::{RequestLocation, locate_request};
use raftworks_sim::analysis::diagnosis::{Diagnosis, Problem};
use raftworks_sim::{
    Action, Client, ClientId, Command, CommandKind, Host, Invocation, ReadMode, ServerId, World,
};

use super::summary::Summary;
use super::{Claim, Promise, RequestState, Suggestion};
use crate::{describe, t};

/// Maximum number of characters of a key or value to quote.
const MAX_QUOTED_CHARS: usize = 10;

/// Describes the first request that is stalled even though `leader` completes writes. If it is the
/// user's, also suggests sending it to the leader.
pub(super) fn stalled_request(
    world: &World,
    diagnosis: &Diagnosis,
    leader: ServerId,
) -> Option<(Summary, Option<Suggestion>)> {
    let has_faults = diagnosis.problems.iter().any(Problem::is_fault);
    let (client, request, state) = world.clients().iter().find_map(|client| {
        let request = client.current()?;
        let waited_us = world.now().0 - request.first_sent_at?.0;
        let timeout_us = client.settings().timeout_us;
        // Workload clients retry on their own, and faults are more important to report.
        if client.id() != ClientId::USER && (has_faults || waited_us <= 2 * timeout_us) {
            return None;
        }
        let state = request_state(world, client, leader)?;
        let is_misdirected = matches!(
            state,
            RequestState::AtFormerLeader(_) | RequestState::AtStoppedServer(_)
        );
        (is_misdirected || waited_us > timeout_us).then_some((client, request, state))
    })?;
    let is_user = client.id() == ClientId::USER;
    let mut details = vec![Claim::Request(client.id(), state)];
    details.extend(client.wakes_at().filter(|_| is_user).map(Claim::RetriesAt));
    let can_resend = is_user
        && matches!(request.invocation, Invocation::Command(_))
        && request.target != leader
        && !matches!(state, RequestState::Uncommitted(..));
    let resend = can_resend.then(|| Suggestion {
        label: t!("remedy-send-to-leader").to_owned(),
        actions: vec![Action::SendAgain {
            to: Some(leader.into()),
        }],
        promise: Promise::CompletesRequest,
    });
    let headline = vec![waiting_claim(client)?];
    Some((Summary { headline, details }, resend))
}

/// States that `client` is waiting, if it is.
pub(super) fn waiting_claim(client: &Client) -> Option<Claim> {
    let request = client.current()?;
    let (invocation, since) = (request.invocation.clone(), request.first_sent_at?);
    Some(Claim::Waiting(client.id(), invocation, since))
}

fn request_state(world: &World, client: &Client, leader: ServerId) -> Option<RequestState> {
    let request = client.current()?;
    let target = request.target;
    let needs_lease = matches!(
        request.invocation,
        Invocation::Read {
            mode: ReadMode::Lease,
            ..
        }
    );
    if needs_lease && !world.host(leader)?.node().config().lease_reads {
        return Some(RequestState::LeasesDisabled);
    }
    Some(match locate_request(world, client)? {
        RequestLocation::InLog { server, .. } if server != leader => {
            RequestState::AtFormerLeader(server)
        }
        RequestLocation::InLog { server, index } => {
            if index <= world.host(server)?.committed() {
                RequestState::Unapplied(server, index)
            } else {
                RequestState::Uncommitted(server, index)
            }
        }
        RequestLocation::Read { server, .. } => RequestState::ReadHeld(server),
        _ if !world.host(target).is_some_and(Host::is_running) => {
            RequestState::AtStoppedServer(target)
        }
        RequestLocation::InFlight => RequestState::InFlight,
        RequestLocation::Lost => RequestState::NoResult,
    })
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
            expected: expected.as_deref().map(|it| truncate(it).into()),
            value: truncate(value).into(),
        },
    };
    let shortened = Command::with_kind(command.client(), 0, 0, key.into(), kind);
    t!("status-write", write = describe::command(&shortened))
}

fn truncate(text: &str) -> String {
    match text.char_indices().nth(MAX_QUOTED_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
