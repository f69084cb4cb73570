//! Follows the fate of a write that is [sent only once](raftworks_sim::Action::WriteOnce).

use raftworks_core::{Index, Note, Position, ServerId};
use raftworks_sim::{
    Address, Client, ClientId, Command, CommandKind, Effect, EventKind, Host, Invocation, Packet,
    ResponseBody, World,
};

use super::logs_with;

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
    pub(super) fn is_final(self) -> bool {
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

impl SingleWrite {
    pub(super) fn pending(world: &World, client: &Client) -> Option<SingleWrite> {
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

    pub(super) fn observe(&mut self, world: &World) {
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
        } else if self.was_just_redirected(world) {
            self.fate = WriteFate::Refused;
        }
    }

    /// Returns whether the client has just given up the write because its server is not the leader.
    fn was_just_redirected(&self, world: &World) -> bool {
        refusal_in_last_event(world).is_some_and(|refusal| {
            refusal.is_redirect
                && refusal.server == self.server
                && (refusal.client, refusal.sequence) == (self.client, self.sequence)
        })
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
pub(super) fn refusal_in_last_event(world: &World) -> Option<Refusal> {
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
