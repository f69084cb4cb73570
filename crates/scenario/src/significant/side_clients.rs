//! Assigns a client to each side of a network partition, and follows the fate of the writes that
//! are [sent only once](Action::WriteOnce).

use std::cmp::Reverse;

use raftworks_core::{Note, Position, ServerId};
use raftworks_sim::{Action, ClientId, EventKind, Host, Packet, ResponseBody, World};

use super::logs_with;

/// The clients on the two sides of the latest partition, and the last write of each.
///
/// They outlast the partition until the next fault, so that the fate of their writes can be read.
#[derive(Clone, Debug, Default)]
pub struct SideClients {
    /// The servers on the sides of clients 0 and 1. Client 0 stays with the leader. `None` if there
    /// is no partition, or if the scenario has clients of its own.
    pub sides: Option<[Vec<ServerId>; 2]>,
    /// The last write of each client that has sent one, sorted by client.
    pub writes: Vec<SingleWrite>,
    /// Whether nothing but a heal has been done to the cluster since one of these writes was sent,
    /// committed or lost.
    pub are_latest_news: bool,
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
            groups,
            skipped: None,
            ..
        } = &world.event().kind
        {
            self.observe_action(world, action, groups);
        }
        for write in &mut self.writes {
            let was_final = write.fate.is_final();
            write.observe(world);
            self.are_latest_news |= write.fate.is_final() && !was_final;
        }
    }

    fn observe_action(&mut self, world: &World, action: &Action, groups: &[Vec<ServerId>]) {
        match action {
            Action::WriteOnce {
                client, key, value, ..
            } => {
                self.writes.retain(|write| write.client != *client);
                let position = self.writes.partition_point(|write| write.client < *client);
                let write = SingleWrite {
                    client: *client,
                    key: key.clone(),
                    value: value.clone(),
                    server: groups[0][0],
                    fate: WriteFate::Sent,
                    is_pending: true,
                    is_acknowledged: false,
                    sequence: world.clients()[client.0 as usize].sequence,
                    entries: Vec::new(),
                };
                self.writes.insert(position, write);
                self.are_latest_news = true;
            }
            Action::Abandon(_) | Action::Heal | Action::Restore { .. } | Action::TakeOver => {}
            _ => {
                self.writes.retain(|write| write.is_pending);
                self.are_latest_news = false;
            }
        }
        self.update_sides(world);
    }

    fn update_sides(&mut self, world: &World) {
        let mut sides = world.sides();
        if sides.len() < 2 || !world.settings().clients.is_empty() {
            if self.writes.is_empty() {
                self.sides = None;
            }
            return;
        }
        // A new leader must not make the clients change sides.
        let current = self.sides.as_ref().map(|[first, _]| first[0]);
        let anchor = current.or(world.leader());
        let has_anchor = |side: &[ServerId]| anchor.is_some_and(|id| side.contains(&id));
        sides.sort_by_key(|side| Reverse((has_anchor(side), side.len())));
        sides.truncate(2);
        self.sides = sides.try_into().ok();
    }
}

impl SingleWrite {
    fn observe(&mut self, world: &World) {
        let client = &world.clients()[self.client.0 as usize];
        let mut pending = client.in_flight().iter();
        self.is_pending = pending.any(|operation| operation.invocation.sequence() == self.sequence);
        let completed = client.last_completed();
        self.is_acknowledged |= completed.is_some_and(|(done, _)| done.sequence() == self.sequence);

        if self.fate.is_final() {
            return;
        }
        self.record_entries(world);
        let fates = self.entries.iter().map(|&entry| fate_of(world, entry));
        let best = fates.max_by_key(|fate| match fate {
            WriteFate::Committed(_) => (2, 0),
            WriteFate::Uncommitted(_, copies) => (1, *copies),
            _ => (0, 0),
        });
        if let Some(fate) = best {
            self.fate = fate;
        } else if self.is_refused_by_last_event(world) {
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

    fn is_refused_by_last_event(&self, world: &World) -> bool {
        let EventKind::Delivered {
            message,
            packet: Some(Packet::Response(response)),
        } = &world.event().kind
        else {
            return false;
        };
        message.to == raftworks_sim::Address::Client(self.client)
            && response.sequence == self.sequence
            && matches!(response.body, ResponseBody::NotLeader { .. })
    }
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
