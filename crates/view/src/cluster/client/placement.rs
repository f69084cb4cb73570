//! Decides who gets a card, and on which side of a partition.

use std::ops::Range;

use raftworks_scenario::{Details, Directive, ScenarioWorld};
use raftworks_sim::{Action, Client, ClientId, PendingOperation, ServerId};

use crate::cluster::layout::{CardOwner, Layout};

/// The number of clients, from client 0 on, that stand for the sides of a partition.
const SIDE_CLIENTS: usize = 2;

/// Adds the cards to `layout`, each on its side of a partition. Generated clients on the same side
/// share a card. `has_user` says that the user can send requests.
pub(in crate::cluster) fn add_cards(layout: &mut Layout, world: &ScenarioWorld, has_user: bool) {
    if !world.details().contains(Details::NETWORK) {
        return;
    }

    // The client of a side may need a card before its first request has created it.
    for id in 0..world.clients().len().max(SIDE_CLIENTS) as u32 {
        if has_own_card(world, id, has_user) {
            let rows = allowed_rows(layout, world, id);
            layout.add_card(CardOwner::client(id), rows);
        }
    }
    if world.is_attacked() {
        layout.add_card(CardOwner::Attacker, 0..world.hosts().len());
    }
    add_shared_cards(layout, world);
}

fn add_shared_cards(layout: &mut Layout, world: &ScenarioWorld) {
    let first_shared = layout.cards.len();
    for client in world.clients() {
        let is_active = client.is_generating() || client.current().is_some();
        if !client.is_generated() || !is_active {
            continue;
        }

        let id = client.id().0;
        let rows = allowed_rows(layout, world, id);
        let side_has_card = layout.cards[first_shared..]
            .iter()
            .any(|card| rows.contains(&card.row));
        if !side_has_card {
            layout.add_card(CardOwner::client(id), rows.clone());
        }

        // A side of one server may have room for only one card, which is then the user's.
        let shared = layout
            .cards
            .iter_mut()
            .rfind(|card| rows.contains(&card.row) && card.owner != CardOwner::Attacker);
        if let Some(card) = shared
            && !card.owner.includes(id)
            && let CardOwner::Clients { others, .. } = &mut card.owner
        {
            others.push(id);
        }
    }
}

fn allowed_rows(layout: &Layout, world: &ScenarioWorld, id: u32) -> Range<usize> {
    match home_server(world, id) {
        Some(home) => layout.seating.side_of(home),
        None => 0..world.hosts().len(),
    }
}

fn has_own_card(world: &ScenarioWorld, id: u32, has_user: bool) -> bool {
    let client = world.clients().get(id as usize);
    if client.is_some_and(Client::is_generated) {
        return false;
    }

    let has_sent = client.is_some_and(|client| client.sequence > 0);
    if id == ClientId::USER.0 {
        let steps = &world.scenario().steps;
        return has_user || has_sent || steps.iter().any(|step| is_request(&step.directive));
    }

    // Where the user sends requests, another client has a card only while it is tied to a server.
    if has_user {
        home_server(world, id).is_some()
    } else {
        has_sent
    }
}

fn is_request(directive: &Directive) -> bool {
    let (Directive::Act(action) | Directive::Invite(action)) = directive else {
        return false;
    };
    matches!(
        action,
        Action::Write { .. }
            | Action::Read { .. }
            | Action::CompareAndSet { .. }
            | Action::Submit {
                client: ClientId::USER,
                ..
            }
    )
}

/// Returns a server whose side of a partition the client is on, if it is tied to one.
fn home_server(world: &ScenarioWorld, id: u32) -> Option<ServerId> {
    if let Some(client) = world.clients().get(id as usize)
        && let Some(server) = attached_server(world, client)
    {
        return Some(server);
    }

    let clients = world.side_clients()?;
    let side = clients
        .sides
        .as_ref()
        .and_then(|sides| sides.get(id as usize));
    match side {
        Some(side) => side.first().copied(),
        None => Some(clients.write_of(ClientId(id))?.server),
    }
}

fn attached_server(world: &ScenarioWorld, client: &Client) -> Option<ServerId> {
    if let Some(server) = client.settings().colocated_with {
        return Some(server);
    }

    // After healing, a card stays in place although its request moves on to another leader.
    let has_healed = world
        .side_clients()
        .is_some_and(|clients| clients.sides.is_some() && clients.partitioned_in.is_none());
    if !has_healed && let Some(home) = client.in_flight().last().and_then(PendingOperation::home) {
        return Some(home);
    }

    if client.stays_on_side() {
        return Some(client.leader_hint());
    }
    let request = client.current()?;
    request.is_single_attempt.then_some(request.target)
}
