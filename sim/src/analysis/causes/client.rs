//! Explains why a client is still waiting and why a read returned stale data.

use raftworks_core::{Index, ReadStatus, ServerId};

use super::quorum::{entry, obstacle, silence};
use super::{Fact, Step, happened, last_before, step};
use crate::client::{Answer, Client, ClientId, Invocation, ReadMode};
use crate::net::message::{Address, MessageKind};
use crate::node::host::Host;
use crate::replay::event_index::{Marks, What};
use crate::replay::run::Run;
use crate::world::World;
use crate::world::event::Effect;

/// Returns whether the client's last completed operation was a read.
pub(super) fn read_something(client: &Client) -> bool {
    matches!(client.last_completed(), Some((Invocation::Read { .. }, _)))
}

/// The location of a client's pending request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Whereabouts {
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
    Travelling,
    /// No server has the request. It or its response was lost, or the server that received it has
    /// crashed.
    Nowhere,
}

/// Locates the client's oldest pending request. Returns `None` if it has none.
pub fn whereabouts(world: &World, client: &Client) -> Option<Whereabouts> {
    let (id, sequence) = (client.id(), client.current()?.invocation.sequence());
    // If several servers hold the request, the one with the highest term is most likely to complete
    // it.
    let mut hosts: Vec<&Host> = world.hosts().iter().filter(|host| host.is_up()).collect();
    hosts.sort_by_key(|host| std::cmp::Reverse(host.node().term()));
    let held = hosts.iter().find_map(|host| {
        let mut waits = host.waiting.iter();
        let mine = waits.find(|(_, waiting)| waiting.client == id && waiting.sequence == sequence);
        let (server, index) = (host.id(), *mine?.0);
        Some(Whereabouts::InLog { server, index })
    });
    let read = || {
        hosts.iter().find_map(|host| {
            let mut reading = host.reading.iter();
            let mine =
                reading.find(|reading| reading.client == id && reading.sequence == sequence)?;
            let (server, status) = (host.id(), host.node().read_status(mine.read));
            Some(Whereabouts::Read { server, status })
        })
    };
    let end = Address::Client(id);
    let travels = || {
        world.flights().any(|flight| {
            let kinds = matches!(flight.id.kind, MessageKind::Request | MessageKind::Response);
            kinds && (flight.id.from == end || flight.id.to == end)
        })
    };
    held.or_else(read)
        .or_else(|| travels().then_some(Whereabouts::Travelling))
        .or(Some(Whereabouts::Nowhere))
}

/// Explains why client `id` has no response yet.
pub(super) fn waiting(run: &Run, id: ClientId) -> Vec<Step> {
    let world = run.world();
    let client = world.clients().get(id.0 as usize);
    let Some((client, operation)) = client.and_then(|client| Some((client, client.current()?)))
    else {
        return Vec::new();
    };
    let lane = world.hosts().len() + id.0 as usize;
    let asked = last_before(run, run.moment(), |brief| {
        let by_action =
            brief.what == What::Acted && brief.marks.has(Marks::READER) && id == ClientId::READER;
        (brief.what == What::Client && brief.lane() == Some(lane)) || by_action
    });
    let server = operation.asked;
    let fact = Fact::Asked {
        client: id,
        server,
        since: operation.asked_at.unwrap_or(world.now()),
        attempts: operation.attempts,
    };
    let mut steps = vec![step(asked, fact)];
    let place = whereabouts(world, client);
    let refused = refused(run, id, lane);
    let known = matches!(
        place,
        Some(Whereabouts::InLog { .. } | Whereabouts::Travelling)
    );
    let runs = world
        .host(server)
        .is_some_and(|host| host.is_up() && !host.is_paused());
    match place {
        Some(Whereabouts::InLog { server, index }) => {
            steps.push(step(None, Fact::InLog { server, index }));
            steps.extend(entry(run, index));
            let applied = world.host(server).map(|host| host.node().last_applied());
            if let Some(applied) = applied.filter(|_| index <= super::committed(run)) {
                let fact = Fact::WaitsToApply {
                    server,
                    index,
                    applied,
                };
                steps.push(step(None, fact));
            }
        }
        Some(Whereabouts::Read { server, status }) => steps.extend(read(run, server, &status)),
        _ if refused.is_some() => steps.extend(refused),
        Some(Whereabouts::Travelling) => steps.push(step(None, Fact::StillTravelling)),
        _ if !runs => steps.push(obstacle(run, server, server)),
        _ if world.leader().is_none() => steps.extend(silence(run)),
        _ => {
            let lost = last_before(run, run.moment(), |brief| {
                matches!(brief.what, What::Lost | What::Missed)
                    && (brief.lane() == Some(lane) || brief.other() == Some(lane))
            });
            let since = lost.filter(|&lost| asked.is_some_and(|asked| lost > asked));
            steps.extend(since.and_then(|number| happened(run, number)));
        }
    }
    if !known && let Some(at) = client.wakes_at() {
        steps.push(step(None, Fact::AsksAgain { at }));
    }
    steps
}

/// Returns the refusal of the client's last delivered request, if the server refused it.
fn refused(run: &Run, id: ClientId, lane: usize) -> Option<Step> {
    let asked = last_before(run, run.moment(), |brief| {
        brief.what == What::Delivered && brief.other() == Some(lane)
    });
    let event = run.event_at(asked?)?;
    let said_no =
        |effect: &Effect| matches!(effect, Effect::Refused { client, .. } if *client == id);
    event
        .effects
        .iter()
        .any(said_no)
        .then(|| happened(run, event.number))?
}

fn read(run: &Run, server: ServerId, status: &ReadStatus) -> Vec<Step> {
    match status {
        ReadStatus::NeedsQuorum { missing, .. } => {
            let mut steps = vec![step(None, Fact::ReadWaits { server })];
            steps.extend(missing.iter().map(|&voter| obstacle(run, server, voter)));
            steps
        }
        ReadStatus::NeedsApply { index, applied } => {
            let fact = Fact::WaitsToApply {
                server,
                index: *index,
                applied: *applied,
            };
            vec![step(None, fact)]
        }
        ReadStatus::AskedLeader { leader } => match leader {
            Some(leader) => vec![obstacle(run, server, *leader)],
            None => silence(run),
        },
        ReadStatus::Unknown => Vec::new(),
    }
}

/// Explains a stale read by comparing the responding server's applied index with the highest commit
/// index at the time of the response.
pub(super) fn stale(run: &Run, id: ClientId) -> Vec<Step> {
    let world = run.world();
    let Some(client) = world.clients().get(id.0 as usize) else {
        return Vec::new();
    };
    let Some((Invocation::Read { mode, .. }, Answer::Value { applied, .. })) =
        client.last_completed()
    else {
        return Vec::new();
    };
    let lane = world.hosts().len() + id.0 as usize;
    let answered = last_before(run, run.moment(), |brief| {
        brief.marks.has(Marks::REPLY) && brief.lane() == Some(lane)
    });
    let Some(answered) = answered else {
        return Vec::new();
    };
    let then = run.world_at(answered + 1);
    let commits = then.hosts().iter().map(|host| host.node().commit_index());
    let fact = Fact::ReadSaw {
        applied: *applied,
        committed: commits.max().unwrap_or(Index(0)),
        unconfirmed: *mode == ReadMode::Stale,
    };
    let mut steps = vec![step(Some(answered), fact)];
    steps.extend(super::chain::of_event(run, answered));
    steps
}
