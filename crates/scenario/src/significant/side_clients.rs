//! Assigns a client to each side of a network partition, and keeps the writes that are
//! [sent only once](Action::WriteOnce) on display.

use raftworks_core::ServerId;
use raftworks_sim::{Action, Client, ClientId, EventKind, PendingOperation, World, sort_by_rank};

use super::refusal::{Refusal, refusal_in_last_event};
use super::{RequestStage, SignificantEvent};
use crate::syntax::MAX_CLIENTS;

/// The clients on the sides of the latest partition, and the last write of each.
///
/// They outlast the partition until the next fault, so that the fate of their writes can be read.
#[derive(Clone, Debug, Default)]
pub struct SideClients {
    /// The servers on each client's side, by client ID. A client without a side, such as that of
    /// the steady load, has none. `None` if there is no partition to show, or if the scenario has
    /// clients of its own.
    pub sides: Option<Vec<Vec<ServerId>>>,
    /// The server to which each client but the user's last turned during this partition.
    homes: Vec<(ClientId, ServerId)>,
    /// The index of the event that began the partition, while it lasts.
    pub partitioned_in: Option<u64>,
    /// The last write of each client that has sent one, sorted by client.
    pub writes: Vec<SideWrite>,
    /// Whether `writes` is still what the user should look at. It is set when one of them is sent,
    /// applied or lost. A later read or fault clears it, for example, but a heal does not.
    pub are_latest_news: bool,
    /// The last refusal that made a client give up a request.
    pub refusal: Option<Refusal>,
}

/// A write that was sent only once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SideWrite {
    /// The sender.
    pub client: ClientId,
    /// The client's sequence number for the write.
    pub sequence: u64,
    /// The server to which it was sent.
    pub server: ServerId,
}

impl SideWrite {
    fn is_pending(self, world: &World) -> bool {
        let mut pending = world.clients()[self.client.0 as usize].in_flight().iter();
        pending.any(|request| request.invocation.sequence() == self.sequence)
    }
}

impl SideClients {
    /// Returns the last write of `client`.
    pub fn write_of(&self, client: ClientId) -> Option<&SideWrite> {
        self.writes.iter().find(|write| write.client == client)
    }

    /// Returns the client that sends the requests on the side of `server`.
    pub fn client_near(&self, world: &World, server: ServerId) -> Option<ClientId> {
        let mut sides = self.sides.as_ref()?.iter();
        let id = sides.position(|side| side.contains(&server))?;

        // Clients are created in order, so the next one goes to the side that needs it first. A
        // saved run could not name one beyond the limit.
        let next = world.clients().len();
        Some(ClientId(id.min(next).min(MAX_CLIENTS) as u32))
    }

    /// Records the latest event of `world`, and what is `significant` about it.
    pub(super) fn observe(&mut self, world: &World, significant: &[SignificantEvent]) {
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

        for event in significant {
            if let SignificantEvent::Request {
                client,
                request,
                stage:
                    RequestStage::Completed(_)
                    | RequestStage::AppliedUnacknowledged
                    | RequestStage::Lost,
                ..
            } = event
                && let Some(write) = self.write_of(*client)
                && write.sequence == request.sequence()
            {
                self.are_latest_news = true;
            }
        }
    }

    fn observe_action(&mut self, world: &World, action: &Action) {
        match action {
            Action::WriteOnce { client, .. } => self.show_write(world, *client),
            Action::StopRetrying => self.show_write(world, ClientId::USER),
            Action::ReadOnce { .. } => self.are_latest_news = false,
            // These keep the writes on display, so that the user can watch how they end.
            Action::Abandon(_)
            | Action::Load(_)
            | Action::Heal
            | Action::Restore { .. }
            | Action::TakeOver => {}
            // Any other action moves on from the writes that have ended.
            _ => {
                self.writes.retain(|write| write.is_pending(world));
                self.are_latest_news = false;
            }
        }

        if let Action::Submit { client, .. }
        | Action::WriteOnce { client, .. }
        | Action::ReadOnce { client, .. } = *action
            && client != ClientId::USER
            && let Some(request) = world.clients()[client.0 as usize].in_flight().last()
        {
            let home = request.home().unwrap_or(request.target);
            self.homes.retain(|(other, _)| *other != client);
            self.homes.push((client, home));
        }
        self.update_sides(world, self.anchor(world, action));
    }

    /// Returns a server on the side to which the user's client belongs after `action`.
    fn anchor(&self, world: &World, action: &Action) -> Option<ServerId> {
        let user = &world.clients()[ClientId::USER.0 as usize];

        // The user's client now depends on one server, so it belongs on that server's side.
        if matches!(action, Action::StopRetrying) {
            return Some(user.leader_hint());
        }

        // A pending request that is routed to one side keeps the client on that side.
        let pending = user
            .in_flight()
            .iter()
            .rev()
            .find_map(PendingOperation::home);
        if pending.is_some() {
            return pending;
        }

        // Otherwise, keep the current side, so that a change of leader does not swap the clients.
        let keeps_side = self.partitioned_in.is_some() || !self.writes.is_empty();
        if keeps_side && let Some(sides) = &self.sides {
            return Some(sides[0][0]);
        }
        world.leader()
    }

    /// Displays the pending request of `client`, if it is a write.
    fn show_write(&mut self, world: &World, client: ClientId) {
        let pending = world.clients()[client.0 as usize].blocking_operation();
        let Some(request) = pending.filter(|request| request.is_write()) else {
            return;
        };
        let write = SideWrite {
            client,
            sequence: request.invocation.sequence(),
            server: request.target,
        };

        self.writes.retain(|write| write.client != client);
        let position = self.writes.partition_point(|write| write.client < client);
        self.writes.insert(position, write);
        self.are_latest_news = true;
    }

    /// Assigns the sides, with client 0 on that of `anchor`.
    fn update_sides(&mut self, world: &World, anchor: Option<ServerId>) {
        let mut sides = world.sides();
        let is_partitioned = sides.len() >= 2;
        let has_scenario_clients = !world.settings().clients.is_empty();
        if !is_partitioned || has_scenario_clients {
            self.partitioned_in = None;
            self.homes.clear();
            if !self.outlasts_partition(world) {
                self.sides = None;
            }
            return;
        }

        self.partitioned_in.get_or_insert(world.event().number);

        // Client 0 gets the anchor's side, or else the largest.
        let has_anchor = |side: &[ServerId]| anchor.is_some_and(|id| side.contains(&id));
        sort_by_rank(&mut sides, |side| {
            (u64::from(!has_anchor(side)), u64::MAX - side.len() as u64)
        });
        self.sides = Some(self.by_client(world, sides));
    }

    /// Orders `sides` by their clients. The first is the user's.
    fn by_client(&self, world: &World, mut sides: Vec<Vec<ServerId>>) -> Vec<Vec<ServerId>> {
        let mut assigned = vec![Vec::new(); world.clients().len()];
        assigned[0] = sides.remove(0);

        // A client that has sent a request stays on that side.
        for (client, home) in &self.homes {
            if let Some(position) = sides.iter().position(|side| side.contains(home)) {
                assigned[client.0 as usize] = sides.remove(position);
            }
        }

        // The other sides get the free clients, and then those that are yet to be created.
        for side in sides {
            let is_free =
                |&id: &usize| assigned[id].is_empty() && !world.clients()[id].is_generated();
            match (0..world.clients().len()).find(is_free) {
                Some(id) => assigned[id] = side,
                None => assigned.push(side),
            }
        }
        assigned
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
