//! Routed requests, which follow the leader of one side of a partition.
//!
//! An ordinary request finds the leader by trial and error, and loses a whole timeout at each dead
//! server. A routed request behaves like that of a client with service discovery and an open
//! connection:
//!
//! - It goes straight to the leader of its side, and waits while that side has none.
//! - It does not time out while that leader is working on it. Otherwise, a leader without a quorum
//!   would fill its log with copies.
//! - It ends when the leader serves it, or refuses it outside a leadership transfer.

use raftworks_core::{Entry, ServerId, Time};

use super::requests::{KeyOperation, build_invocation};
use super::{BACKOFF_DIVISOR, Client, ClientDriver, PendingOperation};
use crate::event::Effect;
use crate::host::{Host, host_index};
use crate::kv::{ClientId, CommandKind, ReadMode, ResponseBody};

/// Maximum number of requests that a client may have pending after a submission.
const MAX_OVERLAPPING: usize = 16;

/// The retry state of a routed request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Route {
    /// A server on the request's side of any partition. After an attempt, it is the recipient.
    pub(super) home: ServerId,
    /// The earliest time for the next attempt. It is `None` right after an attempt, and while the
    /// leader works on the request.
    due_at: Option<Time>,
}

impl Route {
    /// Returns the route of a request that goes to the leader on the side of `home`.
    pub(crate) fn to_leader_near(home: ServerId, now: Time) -> Route {
        Route {
            home,
            due_at: Some(now),
        }
    }

    /// Returns the route of a request that goes to `server`, whatever its role.
    pub(crate) fn to_server(server: ServerId) -> Route {
        Route {
            home: server,
            due_at: None,
        }
    }

    pub(super) fn is_due(self, now: Time) -> bool {
        self.due_at.is_some_and(|due_at| due_at <= now)
    }
}

impl ClientDriver<'_> {
    /// Starts a routed write, or a read if there is no `value`. Returns `false` if the client has
    /// too many pending requests.
    pub(crate) fn submit(&mut self, key: &str, value: Option<&str>, route: Route) -> bool {
        let client = &mut *self.client;
        if client.in_flight.len() + client.queued.len() >= MAX_OVERLAPPING {
            return false;
        }

        client.sequence += 1;
        let first_pending = client
            .current()
            .map_or(client.sequence, |oldest| oldest.invocation.sequence());
        let kind = match value {
            Some(value) => KeyOperation::Write(CommandKind::Set {
                value: value.into(),
            }),
            None => KeyOperation::Read(ReadMode::Index),
        };
        let invocation =
            build_invocation(client.id, client.sequence, first_pending, key.into(), kind);
        let operation = PendingOperation {
            route: Some(route),
            ..PendingOperation::new(invocation, route.home)
        };

        // Observers rely on operations starting in the order of their sequence numbers.
        if client.queued.is_empty() {
            self.start_operation(operation);
        } else {
            client.queued.push_back(operation);
        }
        true
    }

    /// Sends a routed request to the leader of its side, if there is one.
    pub(super) fn send_to_leader(&mut self, operation_index: usize) {
        let operation = &mut self.client.in_flight[operation_index];
        let sides = self.network.sides();
        let Some(leader) = operation
            .home()
            .and_then(|home| leader_near(home, &sides, self.hosts))
        else {
            // `plan_routed_attempts` sets the timer once this side has a leader.
            return;
        };

        let to = leader.id();
        operation.route = Some(Route::to_server(to));
        self.client.leader_hint = to;

        let client = self.client.id;
        let sequence = operation.invocation.sequence();
        self.cx.event.effects.push(match operation.attempts {
            0 => Effect::Invoked {
                client,
                sequence,
                to,
            },
            _ => Effect::Retried {
                client,
                sequence,
                to,
            },
        });
        self.send_request(operation_index, to);
    }

    /// Handles a response without a result.
    pub(super) fn on_routed_refusal(
        &mut self,
        operation_index: usize,
        by: ServerId,
        refusal: &ResponseBody,
    ) {
        let operation = &mut self.client.in_flight[operation_index];
        // The response to an earlier attempt says nothing about the current one.
        if by != operation.target {
            return;
        }

        let mut due_at = self.cx.now;
        if *refusal == ResponseBody::Busy {
            // A change of leaders is worth waiting for. A full disk or a lost quorum may last.
            let host = &self.hosts[host_index(by)];
            if host.is_leader() && host.node().transfer_target().is_none() {
                return self.abandon_operation(operation_index);
            }
            due_at = due_at.after_us(self.client.settings.timeout_us / BACKOFF_DIVISOR);
        }
        if let Some(route) = &mut operation.route {
            route.due_at = Some(due_at);
        }
    }
}

impl Client {
    /// Returns whether [`Client::plan_routed_attempts`] may have anything to do, now or later.
    pub(crate) fn needs_routing(&self) -> bool {
        let is_routed = |operation: &PendingOperation| operation.route.is_some();
        let is_active = self.automatic || !self.in_flight.is_empty();
        (self.stays_on_side && is_active)
            || self.in_flight.iter().chain(&self.queued).any(is_routed)
    }

    /// Sets the timers of the routed requests. Call it after every event, because any event can
    /// change who leads.
    pub(crate) fn plan_routed_attempts(
        &mut self,
        sides: &[Vec<ServerId>],
        hosts: &[Host],
        now: Time,
    ) {
        for operation in &mut self.in_flight {
            if self.stays_on_side && sides.len() > 1 {
                operation
                    .route
                    .get_or_insert(Route::to_server(self.leader_hint));
            }
            let Some(route) = &mut operation.route else {
                continue;
            };

            let leader = leader_near(route.home, sides, hosts);
            let sequence = operation.invocation.sequence();
            if leader.is_some_and(|leader| leader.is_serving(self.id, sequence)) {
                route.due_at = None;
            } else {
                route
                    .due_at
                    .get_or_insert(now.after_us(self.settings.timeout_us));
            }

            // Without a leader, there is nobody to send to, however overdue the request is.
            operation.wakes_at = if leader.is_some() { route.due_at } else { None };
        }
        self.update_wake_time();
    }
}

impl Host {
    /// Returns whether the server has accepted a client's request, and still owes the result.
    pub fn is_serving(&self, client: ClientId, sequence: u64) -> bool {
        // A command stays pending after its entry has been overwritten, until that index is
        // applied.
        let is_in_log = |index| {
            let command = self.node().log().get(index).and_then(Entry::command);
            command
                .is_some_and(|command| command.client() == client && command.sequence() == sequence)
        };
        self.holds_read(client, sequence) || self.pending_indexes(client, sequence).any(is_in_log)
    }
}

/// Returns the running leader with the highest term on the side of `home`.
fn leader_near<'a>(home: ServerId, sides: &[Vec<ServerId>], hosts: &'a [Host]) -> Option<&'a Host> {
    let side = sides.iter().find(|side| side.contains(&home))?;
    side.iter()
        .map(|&id| &hosts[host_index(id)])
        .filter(|host| host.is_running() && host.is_leader())
        .max_by_key(|host| host.node().term())
}
