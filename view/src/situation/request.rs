//! What a client waits for, and why it has no answer.

use raftworks_sim::analysis::causes::{Whereabouts, whereabouts};
use raftworks_sim::check::availability::Service;
use raftworks_sim::{Action, Client, ClientId, Invocation, Operation, Selector, ServerId, Time};

use super::Situation;
use super::cluster::Cluster;
use crate::words::{self, situations};

/// The most letters of a request that stand in a headline.
const MOST_LETTERS: usize = 24;

/// A request that hangs although a leader commits what it gets.
pub(super) fn unanswered(cluster: &Cluster<'_>) -> Option<Situation> {
    let mut clients = cluster.world.clients().iter();
    let (client, request) = clients.find_map(|client| {
        let request = client.current()?;
        hangs(cluster, client, request).then_some((client, request))
    })?;
    let words = situations();
    let place = whereabouts(cluster.world, client)?;
    let (server, why) = match place {
        Whereabouts::InLog { server, index } => {
            let commits = cluster.center.id() == server;
            let why = if commits {
                words.in_log.with([&server, &index])
            } else {
                words.in_vain.with([&server])
            };
            (server, why)
        }
        Whereabouts::Read { server, .. } => (server, words.read_held.with([&server])),
        Whereabouts::Travelling => (request.asked, words.on_its_way.to_owned()),
        Whereabouts::Nowhere if is_out(cluster, request.asked) => {
            (request.asked, words.asked.with([&request.asked]))
        }
        Whereabouts::Nowhere => (request.asked, words.lost.to_owned()),
    };
    let again = request_again(client).map(|at| words.again_at.with([&words::time(at)]));
    let headline = match client.id() {
        ClientId::READER => words.you_wait.with([&what(&request.invocation)]),
        ClientId(id) => words.client_waits.with([&id]),
    };
    let said = Situation::new(headline, &[why, again.unwrap_or_default()], vec![server]);
    let to_leader = Action::SendAgain {
        to: Some(Selector::Leader),
    };
    Some(said.with((client.id() == ClientId::READER).then_some(to_leader)))
}

/// Who waits for what while nothing can be committed.
pub(super) fn waits(cluster: &Cluster<'_>) -> String {
    let words = situations();
    let mut clients = cluster.world.clients().iter();
    let waiting = clients.find_map(|client| Some((client, client.current()?)));
    let Some((client, request)) = waiting.filter(|(client, _)| client.settings().retry) else {
        return words.writes_wait.to_owned();
    };
    let since = words::time(request.asked_at.unwrap_or_default().0);
    let every = words::span(client.settings().timeout_us);
    match client.id() {
        ClientId::READER => words
            .you_waited
            .with([&what(&request.invocation), &since, &every]),
        ClientId(id) => words
            .client_waited
            .with([&id, &what(&request.invocation), &since, &every]),
    }
}

/// Whether a request waits for longer than it should, or for somebody who will not answer.
fn hangs(cluster: &Cluster<'_>, client: &Client, request: &Operation) -> bool {
    let patience_us = client.settings().timeout_us;
    let asked_at = request.asked_at.unwrap_or_default();
    let now = cluster.world.now();
    // What was sent again a moment ago has not had its time yet.
    let recent = |at: Time| at > now.after_us(patience_us / 2);
    let late = |us| now > asked_at.after_us(us) && !client.wakes_at().is_some_and(recent);
    if client.id() != ClientId::READER {
        // It asks again by itself; what is wrong with the cluster matters more.
        return cluster.out.is_empty() && late(2 * patience_us);
    }
    // Whom the reader asks in vain is told at once.
    late(patience_us)
        || match whereabouts(cluster.world, client) {
            Some(Whereabouts::InLog { server, .. }) => server != cluster.center.id(),
            Some(Whereabouts::Nowhere) => is_out(cluster, request.asked),
            _ => false,
        }
}

/// Whether a server's own machine stands still.
fn is_out(cluster: &Cluster<'_>, server: ServerId) -> bool {
    let obstacle = cluster.outlook.obstacle(server, server, Service::Vote);
    obstacle.is_some()
}

fn request_again(client: &Client) -> Option<u64> {
    let at = client.wakes_at()?;
    client.settings().retry.then_some(at.0)
}

/// A request, as it follows after “your”.
pub fn what(invocation: &Invocation) -> String {
    let words = situations();
    match invocation {
        Invocation::Command(command) => words.write.with([&short(&words::command(command))]),
        Invocation::Read { key, .. } => words.read.with([&short(key)]),
    }
}

fn short(text: &str) -> String {
    match text.char_indices().nth(MOST_LETTERS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
