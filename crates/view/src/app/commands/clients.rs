//! The commands that send writes and reads.
//!
//! During a partition, each side has a client of its own. It sends a request only once, so that it
//! never reaches the other side through a retry or a redirect.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, Client, ClientId, CommandKind, Host, Invocation, ReadMode, ServerId};

use super::UiCommand;
use crate::i18n;

/// Maximum number of servers that a button names.
const MAX_NAMED_SERVERS: usize = 3;
/// Number of a client's latest requests whose values a new write avoids.
const REMEMBERED_REQUESTS: u64 = 32;

/// The buttons of a client that the user operates.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClientButtons {
    /// The client.
    pub client: ClientId,
    /// The side of the partition, such as `S1 S2`, or `None` if there is only one client.
    pub side: Option<String>,
    /// The command that sends the [next write](next_write).
    pub write: UiCommand,
    /// The command that reads the same key.
    pub read: UiCommand,
}

/// Returns the buttons of the user's client or, during a partition, of the client on each side.
pub fn client_buttons(world: &ScenarioWorld) -> Vec<ClientButtons> {
    let Some(sides) = sides(world) else {
        return vec![user_buttons(world)];
    };
    sides.iter().map(|side| side_buttons(world, side)).collect()
}

fn user_buttons(world: &ScenarioWorld) -> ClientButtons {
    let (key, value) = next_write(world);
    let read = Action::Read {
        key: key.clone(),
        mode: ReadMode::Index,
        to: None,
    };
    let write = Action::Write {
        key,
        value,
        to: None,
    };
    ClientButtons {
        client: ClientId::USER,
        side: None,
        write: UiCommand::Act(enqueue(world, write)),
        read: UiCommand::Act(enqueue(world, read)),
    }
}

fn side_buttons(world: &ScenarioWorld, side: &[ServerId]) -> ClientButtons {
    let server = contact(world, side);
    let name = if side.len() <= MAX_NAMED_SERVERS {
        i18n::join(side.iter().map(|id| format!("S{id}")), " ")
    } else {
        format!("S{} +{}", side[0], side.len() - 1)
    };
    ClientButtons {
        client: client_beside(world, server).unwrap_or(ClientId::USER),
        side: Some(name),
        write: UiCommand::Act(write_to(world, server)),
        read: UiCommand::Act(read_from(world, server)),
    }
}

/// Returns the actions that send the next write to `server`. A client has one request in flight at a
/// time, so it first stops waiting for any other.
pub(crate) fn write_to(world: &ScenarioWorld, server: ServerId) -> Vec<Action> {
    let (key, value) = next_write(world);
    let to = server.into();
    let client = match client_beside(world, server) {
        Some(client) => client,
        // A retry would be a move that the player has not made.
        None if world.scenario().is_challenge() => ClientId::USER,
        None => {
            let write = Action::Write {
                key,
                value,
                to: Some(to),
            };
            return after_abandoning(world, ClientId::USER, write);
        }
    };
    after_abandoning(
        world,
        client,
        Action::WriteOnce {
            client,
            key,
            value,
            to,
        },
    )
}

/// Returns the actions that send a read to `server`, as [`write_to`] does for a write.
pub(crate) fn read_from(world: &ScenarioWorld, server: ServerId) -> Vec<Action> {
    let (key, _) = next_write(world);
    let mode = ReadMode::Index;
    let to = server.into();
    let Some(client) = client_beside(world, server) else {
        let read = Action::Read {
            key,
            mode,
            to: Some(to),
        };
        return after_abandoning(world, ClientId::USER, read);
    };
    after_abandoning(
        world,
        client,
        Action::ReadOnce {
            client,
            key,
            mode,
            to,
        },
    )
}

/// Returns the action that keeps the user's pending request on one side of a partition, if it could
/// otherwise cross. Such a request was sent before the partition, or was typed.
pub fn confine_user(world: &ScenarioWorld) -> Option<Action> {
    // A script may count on the retry.
    if world.has_script() {
        return None;
    }
    let [own_side, _] = sides(world)?;
    let user = &world.clients()[0];
    let request = user.current()?;
    let may_retry = user
        .queued()
        .chain([request])
        .any(|request| !request.is_single_attempt);
    if may_retry || !own_side.contains(&request.target) {
        return Some(Action::StopRetrying);
    }
    None
}

/// Returns the actions that queue `request` at the user's client.
pub(super) fn enqueue(world: &ScenarioWorld, request: Action) -> Vec<Action> {
    // A request from the time of a partition never times out, so it could block the queue forever.
    match world.clients()[0].current() {
        Some(pending) if pending.is_single_attempt => {
            after_abandoning(world, ClientId::USER, request)
        }
        _ => vec![request],
    }
}

/// Returns `request`, preceded by the actions that abandon the unanswered requests of `client`.
fn after_abandoning(world: &ScenarioWorld, client: ClientId, request: Action) -> Vec<Action> {
    let unanswered = match world.clients().get(client.0 as usize) {
        Some(sender) => sender.in_flight().len() + sender.queued().count(),
        None => 0,
    };
    let mut actions = vec![Action::Abandon(client); unanswered];
    actions.push(request);
    actions
}

/// Returns the servers on the sides of clients 0 and 1, while the network is partitioned.
fn sides(world: &ScenarioWorld) -> Option<&[Vec<ServerId>; 2]> {
    let sides = world.side_clients()?.sides.as_ref()?;
    // A learner's own servers are tested with the requests of the user's client alone.
    if world.is_live_external() || world.sides().len() < 2 {
        return None;
    }
    Some(sides)
}

/// Returns the client that sends requests to `server` during a partition.
fn client_beside(world: &ScenarioWorld, server: ServerId) -> Option<ClientId> {
    let [_, second] = sides(world)?;
    Some(ClientId(second.contains(&server).into()))
}

/// Returns the server that the client of `side` contacts: its latest leader, or else a running server.
fn contact(world: &ScenarioWorld, side: &[ServerId]) -> ServerId {
    let hosts = side.iter().filter_map(|id| world.host(*id));
    let rank = |host: &&Host| (host.is_leader(), host.is_running(), host.node().term());
    hosts.rev().max_by_key(rank).map_or(side[0], Host::id)
}

/// Returns the key and value for a one-click write.
///
/// The key is that of the user's last completed operation, or `x`. The value is one more than the
/// highest number that any server stores under that key, or that the user has recently submitted.
pub fn next_write(world: &ScenarioWorld) -> (String, String) {
    let user = world.clients().first();
    let last = user.and_then(|client| client.last_completed());
    let key = last
        .map_or("x", |(invocation, _)| invocation.key())
        .to_owned();
    let stored = world
        .hosts()
        .iter()
        .filter_map(|host| host.store().get(&key));
    let manual_clients = world
        .clients()
        .iter()
        .filter(|client| !client.is_generated());
    let submitted = manual_clients.flat_map(|client| recent_requests(world, client));

    let values = stored.chain(submitted.filter_map(|request| value_written(request, &key)));
    let highest = values.filter_map(|value| value.parse::<u64>().ok()).max();
    let next = highest.unwrap_or(0).saturating_add(1);
    (key, next.to_string())
}

/// Returns the latest requests of `client`, whether they have been sent or are still queued.
fn recent_requests<'a>(
    world: &'a ScenarioWorld,
    client: &'a Client,
) -> impl Iterator<Item = &'a Invocation> {
    let sequences = client.sequence.saturating_sub(REMEMBERED_REQUESTS)..=client.sequence;
    let sent =
        sequences.filter_map(|sequence| world.history().get_by_sequence(client.id(), sequence));
    let queued = client.queued().map(|request| &request.invocation);
    sent.map(|record| &record.invocation).chain(queued)
}

fn value_written<'a>(request: &'a Invocation, key: &str) -> Option<&'a str> {
    let Invocation::Command(command) = request else {
        return None;
    };
    match command.kind() {
        CommandKind::Set { value } if request.key() == key => Some(value),
        _ => None,
    }
}
