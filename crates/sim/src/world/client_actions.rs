//! Prepares the clients that actions use: manual clients, which send only the requests that actions
//! submit, and the client of the steady load.

use raftworks_core::ServerId;

use crate::action::{Action, FailedPrecondition, Recipient, SkipReason};
use crate::client::{Client, Route, load_client, manual_client};
use crate::event::Effect;
use crate::kv::ClientId;
use crate::observer::Observer;
use crate::world::World;

impl World {
    pub(super) fn has_manual_client(&self, id: ClientId) -> bool {
        (id.0 as usize) < self.clients.len() && self.is_manual_client(id)
    }

    /// Checks that client `id` can send a request, and creates it if it is the next one.
    pub(super) fn prepare_manual_client(&mut self, id: ClientId) -> Result<(), SkipReason> {
        let next = ClientId(self.clients.len() as u32);
        if id.0 > next.0 {
            let reason = FailedPrecondition::ClientOutOfOrder(next);
            return Err(SkipReason::NotPossible(reason));
        }
        if id == next {
            self.add_client(manual_client);
        }
        match self.clients.get(id.0 as usize) {
            Some(client) if self.is_manual_client(id) && client.current().is_none() => Ok(()),
            _ => {
                let reason = FailedPrecondition::ClientUnavailable(id);
                Err(SkipReason::NotPossible(reason))
            }
        }
    }

    /// Returns the route of a submitted request. `servers` are those that `recipient` selects.
    pub(super) fn route_to(
        &self,
        recipient: &Recipient,
        servers: &[ServerId],
        client: ClientId,
    ) -> Route {
        let home = match recipient {
            Recipient::Server(_) => return Route::to_server(servers[0]),
            Recipient::LeaderNear(_) => servers[0],
            Recipient::Leader => self
                .leader()
                .unwrap_or(self.clients[client.0 as usize].leader_hint()),
        };
        Route::to_leader_near(home, self.cx.now)
    }

    /// Records the request that the user's `action` has just made, resent or abandoned, if any.
    pub(super) fn record_user_request(&mut self, action: &Action) {
        let newest = |client: ClientId| (client, self.clients[client.0 as usize].sequence);
        let (client, sequence) = match *action {
            Action::Write { .. } | Action::Read { .. } | Action::CompareAndSet { .. } => {
                newest(ClientId::USER)
            }
            Action::WriteOnce { client, .. }
            | Action::ReadOnce { client, .. }
            | Action::Submit { client, .. } => newest(client),
            _ => match self.cx.event.effects.first() {
                Some(
                    &(Effect::Resent {
                        client, sequence, ..
                    }
                    | Effect::Abandoned { client, sequence }),
                ) if action.is_request() => (client, sequence),
                _ => return,
            },
        };
        self.clients[client.0 as usize].user_requests.push(sequence);
    }

    /// Starts or stops the steady load, creating its client if needed. Returns whether it changed.
    pub(super) fn switch_load(&mut self, is_on: bool, observer: &mut dyn Observer) -> bool {
        if self.has_steady_load() == is_on {
            return false;
        }

        // If ID 1 is free, keep it for a manual client, through which the user reaches the other
        // side of a partition.
        if self.clients.len() == 1 {
            self.add_client(manual_client);
        }
        let id = match self.load_client() {
            Some(client) => client.id(),
            None => self.add_client(load_client),
        };

        // A load that starts during a partition joins the side of the leader.
        if let Some(leader) = self.leader()
            && is_on
            && self.sides().len() > 1
        {
            let client = &mut self.clients[id.0 as usize];
            if client.in_flight.is_empty() {
                client.leader_hint = leader;
            }
        }

        self.client_driver(id, observer).set_generating(is_on);
        self.needs_routing = true;
        true
    }

    fn add_client(&mut self, create: fn(ClientId) -> Client) -> ClientId {
        let id = ClientId(self.clients.len() as u32);
        self.clients.push(create(id));
        self.network.add_client(&self.cx);
        id
    }
}
