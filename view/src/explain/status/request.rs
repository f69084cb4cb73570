//! Explains why a client's request has not received a response.

use raftworks_sim::analysis::causes::{RequestLocation, locate_request};
use raftworks_sim::check::availability::Contribution;
use raftworks_sim::{
    Action, Client, ClientId, Invocation, PendingOperation, Selector, ServerId, Time,
};

use super::ClusterStatus;
use super::unavailable_voters::ClusterPerspective;
use crate::{describe, i18n, t};

/// Maximum number of characters of a request to quote in a headline.
const MAX_REQUEST_CHARS: usize = 24;

/// Describes the first request that is stalled even though the leader can commit.
pub(super) fn stalled_request_status(cluster: &ClusterPerspective<'_>) -> Option<ClusterStatus> {
    let mut clients = cluster.world.clients().iter();
    let (client, request) = clients.find_map(|client| {
        let request = client.current()?;
        is_stalled(cluster, client, request).then_some((client, request))
    })?;
    let location = locate_request(cluster.world, client)?;
    let (server, reason) = match location {
        RequestLocation::InLog { server, index } => {
            let commits = cluster.reference.id() == server;
            let reason = if commits {
                t!("status-in-log", server, index)
            } else {
                t!("status-asked-stale-leader", server)
            };
            (server, reason)
        }
        RequestLocation::Read { server, .. } => (server, t!("status-read-held", server)),
        RequestLocation::InFlight => (request.target, t!("status-in-flight").to_owned()),
        RequestLocation::Lost if is_unavailable(cluster, request.target) => {
            (request.target, t!("status-asked", server = request.target))
        }
        RequestLocation::Lost => (request.target, t!("status-lost").to_owned()),
    };
    let retry_text = next_retry_us(client).map(|at| t!("status-again-at", time = i18n::time(at)));
    let headline = match client.id() {
        ClientId::USER => t!(
            "status-you-wait",
            request = describe_request(&request.invocation)
        ),
        ClientId(id) => t!("status-client-waits", client = id),
    };
    let status = ClusterStatus::new(
        headline,
        &[reason, retry_text.unwrap_or_default()],
        vec![server],
    );
    let to_leader = Action::SendAgain {
        to: Some(Selector::Leader),
    };
    Some(status.with_remedies((client.id() == ClientId::USER).then_some(to_leader)))
}

/// Describes a client that is waiting while the cluster cannot commit.
pub(super) fn waiting_client_text(cluster: &ClusterPerspective<'_>) -> String {
    let mut clients = cluster.world.clients().iter();
    let waiting = clients.find_map(|client| Some((client, client.current()?)));
    let Some((client, request)) = waiting.filter(|(client, _)| client.settings().retry) else {
        return t!("status-writes-wait").to_owned();
    };
    let since = i18n::time(request.first_sent_at.unwrap_or_default().0);
    let timeout = i18n::duration(client.settings().timeout_us);
    match client.id() {
        ClientId::USER => t!(
            "status-you-waited",
            request = describe_request(&request.invocation),
            since,
            interval = timeout
        ),
        ClientId(id) => t!(
            "status-client-waited",
            client = id,
            request = describe_request(&request.invocation),
            since,
            interval = timeout
        ),
    }
}

/// Returns whether a request is overdue or was sent to a server that cannot complete it.
fn is_stalled(
    cluster: &ClusterPerspective<'_>,
    client: &Client,
    request: &PendingOperation,
) -> bool {
    let timeout_us = client.settings().timeout_us;
    let sent_at = request.first_sent_at.unwrap_or_default();
    let now = cluster.world.now();
    // A request that was just retried is not overdue yet.
    let recent = |at: Time| at > now.after_us(timeout_us / 2);
    let is_overdue = |us| now > sent_at.after_us(us) && !client.wakes_at().is_some_and(recent);
    if client.id() != ClientId::USER {
        // Workload clients retry on their own, and unavailable servers are more important to
        // report.
        return cluster.unavailable.is_empty() && is_overdue(2 * timeout_us);
    }
    // Report the user's request immediately if its server cannot complete it.
    is_overdue(timeout_us)
        || match locate_request(cluster.world, client) {
            Some(RequestLocation::InLog { server, .. }) => server != cluster.reference.id(),
            Some(RequestLocation::Lost) => is_unavailable(cluster, request.target),
            _ => false,
        }
}

/// Returns whether the server itself is out of action, regardless of the network.
fn is_unavailable(cluster: &ClusterPerspective<'_>, server: ServerId) -> bool {
    let obstacle = cluster
        .analysis
        .obstacle(server, server, Contribution::Vote);
    obstacle.is_some()
}

fn next_retry_us(client: &Client) -> Option<u64> {
    let at = client.wakes_at()?;
    client.settings().retry.then_some(at.0)
}

/// Describes a request as a noun phrase that can follow "your".
pub fn describe_request(invocation: &Invocation) -> String {
    match invocation {
        Invocation::Command(command) => {
            t!(
                "status-write",
                write = truncate(&describe::command(command))
            )
        }
        Invocation::Read { key, .. } => t!("status-read", key = truncate(key)),
    }
}

fn truncate(text: &str) -> String {
    match text.char_indices().nth(MAX_REQUEST_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
