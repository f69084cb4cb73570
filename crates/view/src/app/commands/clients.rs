//! The commands that send writes and reads.
//!
//! A button [submits](Action::Submit) its request, which goes to the leader at once and may overlap
//! others. During a partition, each side has a client of its own.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, Client, ClientId, CommandKind, Invocation, ReadMode, Recipient, Selector, ServerId,
    sort_by_rank,
};

use super::UiCommand;
use crate::server_names::{self, server_list};
use crate::t;

/// Maximum number of servers that a button names.
const MAX_NAMED_SERVERS: usize = 3;
/// The longest name of a side that a button shows with whole names of servers.
const MAX_SIDE_CHARS: usize = 14;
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
    let buttons = |to: Recipient, side: Option<String>| ClientButtons {
        client: sender(world, &to),
        side,
        write: UiCommand::Act(write(world, to.clone())),
        read: UiCommand::Act(read(world, to)),
    };
    match sides(world) {
        None => vec![buttons(Recipient::Leader, None)],
        Some(sides) => in_button_order(sides)
            .iter()
            .map(|side| buttons(Recipient::LeaderNear(side[0].into()), Some(side_name(side))))
            .collect(),
    }
}

/// Orders the clients' `sides` so that a press moves no button: the user's, and then by size.
fn in_button_order(sides: &[Vec<ServerId>]) -> Vec<&[ServerId]> {
    let mut others: Vec<&[ServerId]> = sides[1..].iter().map(Vec::as_slice).collect();
    others.retain(|side| !side.is_empty());
    sort_by_rank(&mut others, |side| {
        (u64::MAX - side.len() as u64, side[0].0)
    });
    others.insert(0, &sides[0]);
    others
}

fn side_name(side: &[ServerId]) -> String {
    let name = if side.len() <= MAX_NAMED_SERVERS {
        server_list(side)
    } else {
        t!("player-side-of", server = side[0])
    };
    server_names::current().fit(&name, &|name| name.chars().count() <= MAX_SIDE_CHARS)
}

/// Returns the actions that send the [next write](next_write).
pub(super) fn write(world: &ScenarioWorld, to: Recipient) -> Vec<Action> {
    let (key, value) = next_write(world);
    request(world, key, Some(value), to)
}

/// Returns the actions that read the key of the next write.
pub(super) fn read(world: &ScenarioWorld, to: Recipient) -> Vec<Action> {
    let (key, _) = next_write(world);
    request(world, key, None, to)
}

/// Returns the actions that write `value` to `key` or, without a value, read `key`.
fn request(
    world: &ScenarioWorld,
    key: String,
    value: Option<String>,
    to: Recipient,
) -> Vec<Action> {
    let client = sender(world, &to);

    let single = single_request(world, key.clone(), value.clone(), &to);
    let is_invited = world.fulfills_invitation(&single);

    // The captions that follow an invitation name its key and value.
    if is_invited && let Some(invitation) = world.invitation() {
        let server = match named_server(&to) {
            Some(Selector::Server(server)) => *server,
            _ => world.clients()[0].leader_hint(),
        };
        return vec![invitation.action.with_target(server)];
    }

    // Challenges, `invite` lines and external implementations expect one request at a time.
    if world.scenario().is_challenge() || world.is_live_external() || is_invited {
        return match to {
            Recipient::Leader => enqueue(world, single),
            Recipient::LeaderNear(_) | Recipient::Server(_) => {
                after_abandoning(world, client, single)
            }
        };
    }

    vec![Action::Submit {
        client,
        key,
        value,
        to,
    }]
}

/// Returns a request that does not overlap others.
fn single_request(
    world: &ScenarioWorld,
    key: String,
    value: Option<String>,
    recipient: &Recipient,
) -> Action {
    let client = sender(world, recipient);
    let mode = ReadMode::Index;

    // `WriteOnce` and `ReadOnce` are not retried. A retry could cross the partition, and in a
    // challenge, a retried write would be a move that the player has not made.
    let is_partitioned = sides(world).is_some();
    match (value, named_server(recipient).cloned()) {
        (Some(value), Some(to)) if is_partitioned || world.scenario().is_challenge() => {
            Action::WriteOnce {
                client,
                key,
                value,
                to,
            }
        }
        (None, Some(to)) if is_partitioned => Action::ReadOnce {
            client,
            key,
            mode,
            to,
        },
        (Some(value), to) => Action::Write { key, value, to },
        (None, to) => Action::Read { key, mode, to },
    }
}

/// Returns the action that keeps the user's pending request on one side of a partition, if a retry
/// could take it to the other. That can happen to a typed `write`, but not to an
/// [`Action::Submit`].
pub fn confine_user(world: &ScenarioWorld) -> Option<Action> {
    // A script may count on the retry.
    if world.has_script() {
        return None;
    }

    let own_side = &sides(world)?[0];
    let user = &world.clients()[0];
    let request = user.blocking_operation()?;

    let may_retry = user
        .queued()
        .chain([request])
        .any(|request| !request.is_single_attempt && request.home().is_none());
    if may_retry || !own_side.contains(&request.target) {
        return Some(Action::StopRetrying);
    }
    None
}

/// Returns the actions that queue `request` at the user's client.
pub(super) fn enqueue(world: &ScenarioWorld, request: Action) -> Vec<Action> {
    // A single-attempt request never times out, so it could block the queue forever.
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

/// Returns the servers on each client's side, while the network is partitioned.
fn sides(world: &ScenarioWorld) -> Option<&[Vec<ServerId>]> {
    let sides = world.side_clients()?.sides.as_ref()?;
    // With an external implementation, the buttons use only the user's client.
    if world.is_live_external() || world.sides().len() < 2 {
        return None;
    }
    Some(sides)
}

/// Returns the client on the side of `recipient`.
fn sender(world: &ScenarioWorld, recipient: &Recipient) -> ClientId {
    if sides(world).is_some()
        && let Some(clients) = world.side_clients()
        && let Some(Selector::Server(server)) = named_server(recipient)
        && let Some(client) = clients.client_near(world, *server)
    {
        return client;
    }
    ClientId::USER
}

fn named_server(recipient: &Recipient) -> Option<&Selector> {
    match recipient {
        Recipient::Leader => None,
        Recipient::LeaderNear(server) | Recipient::Server(server) => Some(server),
    }
}

/// Returns the key and value for a one-click write.
///
/// The key is that of the user's last completed operation, or `x`. The value is one more than the
/// highest number that any server stores under that key, or that the user has recently submitted.
pub fn next_write(world: &ScenarioWorld) -> (String, String) {
    let key = world
        .clients()
        .first()
        .and_then(|user| user.last_completed())
        .map_or("x", |(invocation, _)| invocation.key())
        .to_owned();

    let stored = world
        .hosts()
        .iter()
        .filter_map(|host| host.store().get(&key));
    let submitted = world
        .clients()
        .iter()
        .filter(|client| !client.is_generated())
        .flat_map(|client| recent_requests(world, client))
        .filter_map(|request| value_written(request, &key));
    let highest = stored
        .chain(submitted)
        .filter_map(|value| value.parse::<u64>().ok())
        .max()
        .unwrap_or(0);

    (key, highest.saturating_add(1).to_string())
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
