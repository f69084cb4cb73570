//! Assigns a client to each side of a network partition, and follows the fate of the writes that
//! are [sent only once](Action::WriteOnce).

use std::cmp::Reverse;

use raftworks_core::{Index, Note, Position, ServerId};
use raftworks_sim::{
    Action, Address, Client, ClientId, Command, CommandKind, Effect, EventKind, Host, Invocation,
    Packet, PendingOperation, ResponseBody, World,
};

use super::logs_with;

/// The clients on the two sides of the latest partition, and the last write of each.
///
/// They outlast the partition until the next fault, so that the fate of their writes can be read.
#[derive(Clone, Debug, Default)]
pub struct SideClients {
    /// The servers on the sides of clients 0 and 1. Client 0 stays with the leader. `None` if there
    /// is no partition, or if the scenario has clients of its own.
    pub sides: Option<[Vec<ServerId>; 2]>,
    /// The index of the event that began the partition, while it lasts.
    pub partitioned_in: Option<u64>,
    /// The last write of each client that has sent one, sorted by client.
    pub writes: Vec<SingleWrite>,
    /// Whether `writes` is still what the user should look at. It is set when one of them is sent,
    /// committed or lost. A later read or fault clears it, for example, but a heal does not.
    pub are_latest_news: bool,
    /// The last refusal that made a client give up a request.
    pub refusal: Option<Refusal>,
}

/// A server's refusal of a request that was sent only once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Refusal {
    /// The sender of the request.
    pub client: ClientId,
    /// The client's sequence number for the request.
    pub sequence: u64,
    /// The server that refused it, which may have received a copy meant for another.
    pub server: ServerId,
    /// Whether the server responded that it is not the leader. If not, it gave no reason, as when
    /// a leader cannot confirm a read in time.
    pub is_redirect: bool,
}

/// A write that was sent only once.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SingleWrite {
    /// The sender.
    pub client: ClientId,
    /// The key.
    pub key: String,
    /// The value.
    pub value: String,
    /// The server to which it was sent.
    pub server: ServerId,
    /// The outcome so far.
    pub fate: WriteFate,
    /// Whether the client is waiting for a response.
    pub is_pending: bool,
    /// Whether the client has been told that the write succeeded.
    pub is_acknowledged: bool,
    /// The client's sequence number for the write.
    pub sequence: u64,
    /// The entries that contain the write. There are several if the network duplicated it.
    entries: Vec<Position>,
}

/// The outcome of a [`SingleWrite`] so far.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WriteFate {
    /// No leader has appended it.
    Sent,
    /// The server has refused it, because it is not the leader.
    Refused,
    /// Its entry is in this many logs, and is not committed. An entry that is in no log can still
    /// return, from a disk or a delayed message.
    Uncommitted(Position, usize),
    /// Its entry is committed.
    Committed(Position),
    /// Its entry is in no log, and a different one is committed at its index.
    Lost(Position),
}

impl WriteFate {
    fn is_final(self) -> bool {
        matches!(self, WriteFate::Committed(_) | WriteFate::Lost(_))
    }

    fn rank(self) -> FateRank {
        match self {
            WriteFate::Sent | WriteFate::Refused | WriteFate::Lost(_) => FateRank::NotStored,
            WriteFate::Uncommitted(_, copies) => FateRank::Stored { copies },
            WriteFate::Committed(_) => FateRank::Committed,
        }
    }
}

/// Orders fates from worst to best.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum FateRank {
    NotStored,
    Stored { copies: usize },
    Committed,
}

impl SideClients {
    /// Returns the last write of `client`.
    pub fn write_of(&self, client: ClientId) -> Option<&SingleWrite> {
        self.writes.iter().find(|write| write.client == client)
    }

    /// Records the latest event of `world`.
    pub(super) fn observe(&mut self, world: &World) {
        if let EventKind::Acted {
            action,
            skipped: None,
            ..
        } = &world.event().kind
        {
            self.observe_action(world, action);
        }

        if let Some(refusal) = refusal_in_last_event(world) {
            self.refusal = Some(refusal);
            // A redirect can show up in a write's fate. Any other refusal supersedes the writes.
            if !refusal.is_redirect {
                self.are_latest_news = false;
            }
        }

        for write in &mut self.writes {
            let was_final = write.fate.is_final();
            write.observe(world);
            if write.fate.is_final() && !was_final {
                self.are_latest_news = true;
            }
        }
    }

    fn observe_action(&mut self, world: &World, action: &Action) {
        match action {
            Action::WriteOnce { client, .. } => self.follow_write(world, *client),
            Action::StopRetrying => {
                self.follow_write(world, ClientId::USER);
                // The user's client now depends on one server, so it belongs on that server's side.
                let server = world.clients()[0].leader_hint();
                return self.update_sides(world, Some(server));
            }
            Action::ReadOnce { .. } => self.are_latest_news = false,
            // These keep the writes on display, so that the user can watch how they end.
            Action::Abandon(_)
            | Action::Load(_)
            | Action::Heal
            | Action::Restore { .. }
            | Action::TakeOver => {}
            // Any other action moves on from the writes that have ended.
            _ => {
                self.writes.retain(|write| write.is_pending);
                self.are_latest_news = false;
            }
        }

        self.update_sides(world, self.anchor(world));
    }

    /// Returns a server on the side to which the user's client belongs.
    fn anchor(&self, world: &World) -> Option<ServerId> {
        // A client with a pending request must stay on the side to which that request belongs.
        let pending = world.clients()[0]
            .in_flight()
            .iter()
            .rev()
            .find_map(PendingOperation::home);
        if pending.is_some() {
            return pending;
        }

        // Otherwise, keep the current side, so that a change of leader does not swap the clients.
        let keeps_side = self.partitioned_in.is_some() || !self.writes.is_empty();
        if keeps_side && let Some([first, _]) = &self.sides {
            return Some(first[0]);
        }
        world.leader()
    }

    /// Starts following the pending request of `client`, if it is a write.
    fn follow_write(&mut self, world: &World, client: ClientId) {
        let Some(write) = SingleWrite::pending(world, &world.clients()[client.0 as usize]) else {
            return;
        };

        self.writes.retain(|write| write.client != client);
        let position = self.writes.partition_point(|write| write.client < client);
        self.writes.insert(position, write);
        self.are_latest_news = true;
    }

    /// Assigns the sides, with client 0 on that of `anchor`.
    fn update_sides(&mut self, world: &World, anchor: Option<ServerId>) {
        let mut sides = world.sides();
        if sides.len() < 2 || !world.settings().clients.is_empty() {
            self.partitioned_in = None;
            if !self.outlasts_partition(world) {
                self.sides = None;
            }
            return;
        }

        self.partitioned_in.get_or_insert(world.event().number);

        // Client 0 gets the anchor's side, or else the largest. Client 1 gets the largest of the
        // rest.
        let has_anchor = |side: &[ServerId]| anchor.is_some_and(|id| side.contains(&id));
        sides.sort_by_key(|side| Reverse((has_anchor(side), side.len())));
        sides.truncate(2);
        self.sides = sides.try_into().ok();
    }

    fn outlasts_partition(&self, world: &World) -> bool {
        // A request that is submitted after the partition does not prolong it.
        if let EventKind::Acted {
            action: Action::Submit { .. },
            ..
        } = world.event().kind
        {
            return false;
        }

        let is_waiting = world
            .clients()
            .iter()
            .filter(|client| !client.is_generated())
            .filter_map(Client::current)
            .any(|request| request.is_single_attempt || request.home().is_some());
        is_waiting || !self.writes.is_empty()
    }
}

impl SingleWrite {
    fn pending(world: &World, client: &Client) -> Option<SingleWrite> {
        let request = client.blocking_operation()?;
        let Invocation::Command(command) = &request.invocation else {
            return None;
        };
        let CommandKind::Set { value } = command.kind() else {
            return None;
        };

        Some(SingleWrite {
            client: client.id(),
            key: request.invocation.key().to_owned(),
            value: value.to_string(),
            server: request.target,
            fate: WriteFate::Sent,
            is_pending: true,
            is_acknowledged: false,
            sequence: command.sequence(),
            entries: entries_with(world, command),
        })
    }

    fn observe(&mut self, world: &World) {
        let client = &world.clients()[self.client.0 as usize];
        self.is_pending = client
            .in_flight()
            .iter()
            .any(|operation| operation.invocation.sequence() == self.sequence);
        self.is_acknowledged |= client
            .last_completed()
            .is_some_and(|(done, _)| done.sequence() == self.sequence);

        if self.fate.is_final() {
            return;
        }
        self.record_entries(world);

        // A duplicated write has several entries, and shares the fate of the most successful one.
        let best = self
            .entries
            .iter()
            .map(|&entry| fate_of(world, entry))
            .max_by_key(|fate| fate.rank());
        if let Some(fate) = best {
            self.fate = fate;
        } else if let Some(refusal) = refusal_in_last_event(world)
            && refusal.is_redirect
            && refusal.server == self.server
            && (refusal.client, refusal.sequence) == (self.client, self.sequence)
        {
            self.fate = WriteFate::Refused;
        }
    }

    fn record_entries(&mut self, world: &World) {
        for &(server, note) in &world.event().notes {
            if let Note::EntriesAppended { last, .. } = note
                && let Some(entry) = world
                    .host(server)
                    .and_then(|host| host.node().log().get(last))
                && let Some(command) = entry.command()
                && (command.client(), command.sequence()) == (self.client, self.sequence)
                && !self.entries.contains(&entry.position())
            {
                self.entries.push(entry.position());
            }
        }
    }
}

/// Returns the entries that earlier attempts at `command` have left in the logs.
fn entries_with(world: &World, command: &Command) -> Vec<Position> {
    let mut entries = Vec::new();
    for host in world.hosts() {
        let log = host.node().log();
        for entry in log.range(Index(log.base().index.0 + 1), log.last().index) {
            if entry.command() == Some(command) && !entries.contains(&entry.position()) {
                entries.push(entry.position());
            }
        }
    }
    entries
}

/// Returns the refusal that has just made a client give up a request.
fn refusal_in_last_event(world: &World) -> Option<Refusal> {
    let event = world.event();
    let EventKind::Delivered {
        message,
        packet: Some(Packet::Response(response)),
    } = &event.kind
    else {
        return None;
    };
    let Address::Server(server) = message.from else {
        return None;
    };
    let is_redirect = match response.body {
        ResponseBody::NotLeader { .. } => true,
        ResponseBody::Busy => false,
        _ => return None,
    };

    event.effects.iter().find_map(|effect| match *effect {
        Effect::Abandoned { client, sequence } => Some(Refusal {
            client,
            sequence,
            server,
            is_redirect,
        }),
        _ => None,
    })
}

fn fate_of(world: &World, entry: Position) -> WriteFate {
    let committed_term = |host: &Host| {
        let stored = host.node().log().get(entry.index)?;
        (host.committed() >= entry.index).then_some(stored.term)
    };
    let mut committed_terms = world.hosts().iter().filter_map(committed_term);

    if committed_terms.clone().any(|term| term == entry.term) {
        return WriteFate::Committed(entry);
    }
    match logs_with(world, entry) {
        0 if committed_terms.next().is_some() => WriteFate::Lost(entry),
        copies => WriteFate::Uncommitted(entry, copies),
    }
}
