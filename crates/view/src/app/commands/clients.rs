//! The commands that send writes. During a partition, each side has a client of its own, which sends
//! a write only once, so that the write's fate can be followed.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, Client, ClientId, CommandKind, Host, Invocation, ServerId};

use super::UiCommand;
use crate::{describe, t};

/// The button of a client that the user operates.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClientButton {
    /// The client.
    pub client: ClientId,
    /// The label.
    pub label: String,
    /// The side of the partition, such as `S1, S2`, or empty if there is only one client.
    pub side: String,
    /// The command.
    pub command: UiCommand,
}

/// Returns the button of the user's client or, during a partition, of the client on each side.
pub fn client_buttons(world: &ScenarioWorld) -> Vec<ClientButton> {
    let (key, value) = next_write(world);
    let write_label = describe::write_label(&key, &value);
    let Some(sides) = sides(world) else {
        let to = None;
        return vec![ClientButton {
            client: ClientId::USER,
            label: write_label,
            side: String::new(),
            command: UiCommand::Act(vec![Action::Write { key, value, to }]),
        }];
    };
    let button = |(side, client): (&Vec<ServerId>, ClientId)| {
        let (label, actions) = if is_waiting(world, client) {
            (
                t!("command-stop-waiting").to_owned(),
                vec![Action::Abandon(client)],
            )
        } else {
            (
                write_label.clone(),
                write_once(world, client, contact(world, side)),
            )
        };
        let names: Vec<String> = side.iter().map(|id| format!("S{id}")).collect();
        ClientButton {
            client,
            label,
            side: names.join(", "),
            command: UiCommand::Act(actions),
        }
    };
    sides.iter().zip([0, 1].map(ClientId)).map(button).collect()
}

/// Returns the actions that send the next write to `server`. A client has one request in flight at a
/// time, so it first stops waiting for any other.
pub(super) fn write_to(world: &ScenarioWorld, server: ServerId) -> Vec<Action> {
    let side = sides(world).map(|[_, second]| u32::from(second.contains(&server)));
    if side.is_some() || world.scenario().is_challenge() {
        return write_once(world, ClientId(side.unwrap_or(0)), server);
    }
    let ((key, value), to) = (next_write(world), Some(server.into()));
    after_abandoning(world, ClientId::USER, Action::Write { key, value, to })
}

/// Returns `request`, preceded by an action that abandons the pending request of `client`, if any.
pub(super) fn after_abandoning(
    world: &ScenarioWorld,
    client: ClientId,
    request: Action,
) -> Vec<Action> {
    if is_waiting(world, client) {
        vec![Action::Abandon(client), request]
    } else {
        vec![request]
    }
}

fn sides(world: &ScenarioWorld) -> Option<&[Vec<ServerId>; 2]> {
    // A learner's own servers are tested with the requests of the user's client alone.
    let clients = world.side_clients().filter(|_| !world.is_live_external())?;
    clients.sides.as_ref()
}

fn is_waiting(world: &ScenarioWorld, client: ClientId) -> bool {
    let client = world.clients().get(client.0 as usize);
    client.and_then(Client::current).is_some()
}

fn write_once(world: &ScenarioWorld, client: ClientId, server: ServerId) -> Vec<Action> {
    let ((key, value), to) = (next_write(world), server.into());
    let write = Action::WriteOnce {
        client,
        key,
        value,
        to,
    };
    after_abandoning(world, client, write)
}

/// Returns the server to which the client of `side` writes: the latest leader that it can reach, or
/// else a running server.
fn contact(world: &ScenarioWorld, side: &[ServerId]) -> ServerId {
    let first = side[0];
    let reachable = world.sides().into_iter().find(|now| now.contains(&first));
    let hosts = reachable.iter().flatten().filter_map(|id| world.host(*id));
    let rank = |host: &&Host| (host.is_leader(), host.is_running(), host.node().term());
    hosts.rev().max_by_key(rank).map_or(first, Host::id)
}

/// Returns the key and value for a one-click write.
///
/// The key is that of the user's last completed operation, or `x`. The value is one more than the
/// highest number that any server stores under that key, or that the user has written since.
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
    let pending = user.and_then(|client| match &client.current()?.invocation {
        Invocation::Command(command) => match command.kind() {
            CommandKind::Set { value } => Some(&**value),
            _ => None,
        },
        Invocation::Read { .. } => None,
    });
    let sent_once = world
        .side_clients()
        .into_iter()
        .flat_map(|clients| &clients.writes);
    let values = stored
        .chain(pending)
        .chain(sent_once.map(|write| write.value.as_str()));
    let highest = values.filter_map(|value| value.parse::<u64>().ok()).max();
    let next = highest.unwrap_or(0).saturating_add(1);
    (key, next.to_string())
}
