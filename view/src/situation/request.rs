//! Explains why a client's request has not received a response.

use raftworks_sim::analysis::causes::{Whereabouts, whereabouts};
use raftworks_sim::check::availability::Service;
use raftworks_sim::{Action, Client, ClientId, Invocation, Operation, Selector, ServerId, Time};

use super::Situation;
use super::cluster::Cluster;
use crate::i18n;
use crate::t;
use crate::words;

/// Maximum number of characters of a request to quote in a headline.
const MOST_LETTERS: usize = 24;

/// Describes the first request that is stalled even though the leader can commit.
pub(super) fn unanswered(cluster: &Cluster<'_>) -> Option<Situation> {
    let mut clients = cluster.world.clients().iter();
    let (client, request) = clients.find_map(|client| {
        let request = client.current()?;
        hangs(cluster, client, request).then_some((client, request))
    })?;
    let place = whereabouts(cluster.world, client)?;
    let (server, why) = match place {
        Whereabouts::InLog { server, index } => {
            let commits = cluster.center.id() == server;
            let why = if commits {
                t!("status-in-log", server, index)
            } else {
                t!("status-asked-stale-leader", server)
            };
            (server, why)
        }
        Whereabouts::Read { server, .. } => (server, t!("status-read-held", server)),
        Whereabouts::Travelling => (request.asked, t!("status-in-flight").to_owned()),
        Whereabouts::Nowhere if is_out(cluster, request.asked) => {
            (request.asked, t!("status-asked", server = request.asked))
        }
        Whereabouts::Nowhere => (request.asked, t!("status-lost").to_owned()),
    };
    let again = request_again(client).map(|at| t!("status-again-at", time = i18n::time(at)));
    let headline = match client.id() {
        ClientId::READER => t!("status-you-wait", request = what(&request.invocation)),
        ClientId(id) => t!("status-client-waits", client = id),
    };
    let said = Situation::new(headline, &[why, again.unwrap_or_default()], vec![server]);
    let to_leader = Action::SendAgain {
        to: Some(Selector::Leader),
    };
    Some(said.with((client.id() == ClientId::READER).then_some(to_leader)))
}

/// Describes a client that is waiting while the cluster cannot commit.
pub(super) fn waits(cluster: &Cluster<'_>) -> String {
    let mut clients = cluster.world.clients().iter();
    let waiting = clients.find_map(|client| Some((client, client.current()?)));
    let Some((client, request)) = waiting.filter(|(client, _)| client.settings().retry) else {
        return t!("status-writes-wait").to_owned();
    };
    let since = i18n::time(request.asked_at.unwrap_or_default().0);
    let every = i18n::span(client.settings().timeout_us);
    match client.id() {
        ClientId::READER => t!(
            "status-you-waited",
            request = what(&request.invocation),
            since,
            interval = every
        ),
        ClientId(id) => t!(
            "status-client-waited",
            client = id,
            request = what(&request.invocation),
            since,
            interval = every
        ),
    }
}

/// Returns whether a request is overdue or was sent to a server that cannot complete it.
fn hangs(cluster: &Cluster<'_>, client: &Client, request: &Operation) -> bool {
    let patience_us = client.settings().timeout_us;
    let asked_at = request.asked_at.unwrap_or_default();
    let now = cluster.world.now();
    // A request that was just retried is not overdue yet.
    let recent = |at: Time| at > now.after_us(patience_us / 2);
    let late = |us| now > asked_at.after_us(us) && !client.wakes_at().is_some_and(recent);
    if client.id() != ClientId::READER {
        // Workload clients retry on their own, and unavailable servers are more important to
        // report.
        return cluster.out.is_empty() && late(2 * patience_us);
    }
    // Report the user's request immediately if its server cannot complete it.
    late(patience_us)
        || match whereabouts(cluster.world, client) {
            Some(Whereabouts::InLog { server, .. }) => server != cluster.center.id(),
            Some(Whereabouts::Nowhere) => is_out(cluster, request.asked),
            _ => false,
        }
}

/// Returns whether the server itself is out of action, regardless of the network.
fn is_out(cluster: &Cluster<'_>, server: ServerId) -> bool {
    let obstacle = cluster.outlook.obstacle(server, server, Service::Vote);
    obstacle.is_some()
}

fn request_again(client: &Client) -> Option<u64> {
    let at = client.wakes_at()?;
    client.settings().retry.then_some(at.0)
}

/// Describes a request as a noun phrase that can follow "your".
pub fn what(invocation: &Invocation) -> String {
    match invocation {
        Invocation::Command(command) => t!("status-write", write = short(&words::command(command))),
        Invocation::Read { key, .. } => t!("status-read", key = short(key)),
    }
}

fn short(text: &str) -> String {
    match text.char_indices().nth(MOST_LETTERS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
