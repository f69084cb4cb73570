//! Simulated clients.
//!
//! A client sends each request to the server it believes to be the leader, follows redirects, and
//! retries on another server after a timeout.
//!
//! - `setup`: the kinds of client and their settings.
//! - `manual`: the requests and commands that come from actions.
//! - `workload`: the random choice of operations and keys.
//! - `requests`: sending requests, following redirects, timing out and retrying.
//! - `routing`: requests that follow the leader of one side of a partition instead.

mod manual;
mod requests;
mod routing;
mod setup;
pub(crate) mod workload;

use std::collections::VecDeque;
use std::sync::Arc;

use raftworks_core::{ServerId, Time};
pub(crate) use requests::ClientDriver;
pub(crate) use routing::Route;
pub use setup::LOAD_KEY;
pub(crate) use setup::{create_clients, load_client, manual_client};

use crate::chunked_vec::ChunkedVec;
use crate::client::workload::key_name;
use crate::kv::{ClientId, CommandKind, CommandResult, Invocation, Request, ResponseBody};
use crate::settings::ClientSettings;

/// Maximum number of requests, including reads, that the user's client can queue.
pub(crate) const MAX_QUEUED_WRITES: usize = 16;

/// The ratio of a client's request timeout to its longest backoff after a refusal.
const BACKOFF_DIVISOR: u64 = 4;

/// A client operation that is queued or in flight, with its retry state.
#[derive(Clone, Debug)]
pub struct PendingOperation {
    /// Requested operation.
    pub invocation: Invocation,
    /// Position among the operations of all clients, assigned when it starts.
    pub(crate) number: u64,
    /// Server that received the latest attempt.
    pub target: ServerId,
    /// Last server that the client chose itself, rather than by redirect. Retries rotate from here,
    /// so that a redirect loop cannot keep the client from trying the other servers.
    pub(crate) last_chosen: ServerId,
    /// Number of attempts so far. It is 0 while the request is queued or waits for a leader.
    pub attempts: u32,
    /// Number of redirects followed since the client last waited.
    pub(crate) redirects: u32,
    /// Whether the latest attempt was refused.
    pub(crate) refused: bool,
    /// Time at which the client retries or gives up.
    pub(crate) wakes_at: Option<Time>,
    /// Time at which the client abandons the operation, regardless of retries.
    pub(crate) abandon_at: Option<Time>,
    /// Whether the client sends the request only once, and never times out.
    pub is_single_attempt: bool,
    /// Present if the request follows the leader of one side of a partition.
    route: Option<Route>,
}

impl PendingOperation {
    pub(crate) fn new(invocation: Invocation, to: ServerId) -> PendingOperation {
        PendingOperation {
            invocation,
            number: 0,
            target: to,
            last_chosen: to,
            attempts: 0,
            redirects: 0,
            refused: false,
            wakes_at: None,
            abandon_at: None,
            is_single_attempt: false,
            route: None,
        }
    }

    /// Returns a server on whose side of a partition the request stays, if the request follows the
    /// leader of that side.
    pub fn home(&self) -> Option<ServerId> {
        self.route.map(|route| route.home)
    }

    /// Returns the time at which the client next sends the request or gives it up.
    pub fn wakes_at(&self) -> Option<Time> {
        self.wakes_at
    }

    /// Returns whether the request is a write or a compare-and-set.
    pub fn is_write(&self) -> bool {
        written_value(&self.invocation).is_some()
    }

    fn request(&self, client: ClientId) -> Request {
        Request {
            client,
            invocation: self.invocation.clone(),
        }
    }

    fn restart_timeout(&mut self, now: Time, timeout_us: u64) {
        if self.is_single_attempt {
            return;
        }
        let timeout_at = now.after_us(timeout_us);
        self.wakes_at = Some(self.abandon_at.map_or(timeout_at, |at| at.min(timeout_at)));
    }

    fn back_off(&mut self, now: Time, timeout_us: u64) {
        let retry_at = now.after_us(timeout_us / BACKOFF_DIVISOR);
        self.refused = true;
        self.wakes_at = Some(self.wakes_at.map_or(retry_at, |at| at.min(retry_at)));
    }
}

/// A simulated client.
///
/// It has at most one operation in flight, unless its settings allow more or the operations come
/// from [`Action::Submit`](crate::Action::Submit) (dissertation §6.3).
#[derive(Clone, Debug)]
pub struct Client {
    pub(crate) id: ClientId,
    pub(crate) settings: ClientSettings,
    /// Whether the client starts operations by itself. It can be switched during a run.
    pub(crate) automatic: bool,
    /// The sequence number of the client's latest operation.
    pub sequence: u64,
    /// The sequence number of the operation that ended last, with or without a result.
    pub last_ended: u64,
    /// The sequence numbers of the requests that the user has made, resent or abandoned, in the
    /// order of those actions.
    pub(crate) user_requests: ChunkedVec<u64>,
    stays_on_side: bool,
    /// Number of operations skipped because too many were already in flight.
    pub(crate) skipped: u64,
    /// Operations in flight, oldest first.
    pub(crate) in_flight: Vec<PendingOperation>,
    /// Submitted operations that wait for the [blocking one](Self::blocking_operation) to end.
    pub(crate) queued: VecDeque<PendingOperation>,
    pub(crate) leader_hint: ServerId,
    /// Time at which the client starts its next automatic operation.
    pub(crate) next_operation_at: Option<Time>,
    /// Earliest of `next_operation_at` and the timers of the operations in flight. It is a cache,
    /// which [`Client::update_wake_time`] refreshes.
    pub(crate) wakes_at: Option<Time>,
    /// Operation that was sent last while the client was not `automatic`, for resending it.
    last_sent: Option<PendingOperation>,
    /// Whether the client has abandoned `last_sent`.
    is_last_abandoned: bool,
    /// Keys used by the client's automatic operations. A manual client has none.
    pub(crate) keys: Arc<[Arc<str>]>,
    /// Last known value of each of `keys`, used as the expected value in a compare-and-set. Empty
    /// if the workload has no compare-and-set.
    pub(crate) known_values: Vec<Option<Arc<str>>>,
    pub(crate) completed: u64,
    pub(crate) abandoned: u64,
    pub(crate) last_completed: Option<(Invocation, ResponseBody)>,
}

impl Client {
    /// Creates an idle client. An `automatic` one generates its own requests.
    pub(crate) fn new(number: u32, settings: ClientSettings, automatic: bool) -> Client {
        let key_count = if automatic { settings.keys } else { 0 };
        let keys: Arc<[Arc<str>]> = (0..key_count)
            .map(|key_index| key_name(key_index).into())
            .collect();
        let uses_cas = settings.cas_ppm > 0;

        Client {
            id: ClientId(number),
            settings,
            automatic,
            sequence: 0,
            last_ended: 0,
            user_requests: ChunkedVec::default(),
            stays_on_side: false,
            skipped: 0,
            in_flight: Vec::new(),
            queued: VecDeque::new(),
            leader_hint: settings.colocated_with.unwrap_or(ServerId(1)),
            next_operation_at: None,
            wakes_at: None,
            last_sent: None,
            is_last_abandoned: false,
            known_values: vec![None; if uses_cas { keys.len() } else { 0 }],
            keys,
            completed: 0,
            abandoned: 0,
            last_completed: None,
        }
    }

    /// Returns the client's ID.
    pub fn id(&self) -> ClientId {
        self.id
    }

    /// Returns the client's workload settings.
    pub fn settings(&self) -> &ClientSettings {
        &self.settings
    }

    /// Returns whether the client's requests are generated load, rather than submitted by actions.
    pub fn is_generated(&self) -> bool {
        !self.keys.is_empty()
    }

    /// Returns whether the user has made, resent or abandoned the request with this sequence number.
    /// A scenario's steps send their requests through the same clients as the user.
    pub fn is_user_request(&self, sequence: u64) -> bool {
        self.user_requests.iter().rev().any(|&own| own == sequence)
    }

    /// Returns the sequence number of the latest [request of the user](Self::is_user_request).
    pub fn last_user_request(&self) -> Option<u64> {
        self.user_requests.last().copied()
    }

    /// Returns whether a partition confines the client to the side of its
    /// [leader](Self::leader_hint).
    pub fn stays_on_side(&self) -> bool {
        self.stays_on_side
    }

    /// Returns whether the client still starts operations by itself.
    pub fn is_generating(&self) -> bool {
        self.automatic
    }

    /// Returns the oldest operation in flight, if any.
    pub fn current(&self) -> Option<&PendingOperation> {
        self.in_flight.first()
    }

    /// Returns all operations in flight, oldest first.
    pub fn in_flight(&self) -> &[PendingOperation] {
        &self.in_flight
    }

    /// Returns the queued operations that have not been sent yet.
    pub fn queued(&self) -> impl Iterator<Item = &PendingOperation> {
        self.queued.iter()
    }

    /// Returns the server that the client believes to be the leader.
    pub fn leader_hint(&self) -> ServerId {
        self.leader_hint
    }

    /// Returns the number of completed operations.
    pub fn completed(&self) -> u64 {
        self.completed
    }

    /// Returns the number of operations that the client abandoned without learning their result,
    /// and has not resent.
    pub fn abandoned(&self) -> u64 {
        self.abandoned
    }

    /// Returns the number of turns that an open-loop client has skipped, because it was at its
    /// limit of operations in flight.
    pub fn skipped(&self) -> u64 {
        self.skipped
    }

    /// Returns the most recently completed operation and its response.
    pub fn last_completed(&self) -> Option<&(Invocation, ResponseBody)> {
        self.last_completed.as_ref()
    }

    /// Returns the request that [`Action::SendAgain`](crate::Action::SendAgain) would send.
    pub fn request_to_resend(&self) -> Option<&Invocation> {
        let request = &self.last_sent.as_ref()?.invocation;

        // A later command that is still to be sent may let the servers discard the result of an
        // abandoned request (dissertation §6.3). The client could then never get it.
        let discards_result = |operation: &PendingOperation| {
            matches!(&operation.invocation, Invocation::Command(later)
                if later.first_pending() > request.sequence())
        };
        let mut pending = self.in_flight.iter().chain(&self.queued);
        if self.is_last_abandoned && pending.any(discards_result) {
            return None;
        }
        Some(request)
    }

    /// Returns the lowest sequence number of any command in flight, or `next` if there is none.
    pub(crate) fn first_pending(&self, next: u64) -> u64 {
        self.in_flight
            .iter()
            .filter_map(|operation| match &operation.invocation {
                Invocation::Command(command) => Some(command.sequence()),
                Invocation::Read { .. } => None,
            })
            .min()
            .unwrap_or(next)
    }

    /// Returns the operation in flight that queued ones wait for. Routed operations block nothing.
    pub fn blocking_operation(&self) -> Option<&PendingOperation> {
        self.in_flight
            .iter()
            .find(|operation| operation.route.is_none())
    }

    fn end_operation(&mut self, operation_index: usize) -> PendingOperation {
        let operation = self.in_flight.remove(operation_index);
        self.last_ended = operation.invocation.sequence();
        operation
    }

    pub(crate) fn update_known_value(&mut self, invocation: &Invocation, body: &ResponseBody) {
        let value = match body {
            ResponseBody::Value { value, .. }
            | ResponseBody::Done {
                outcome: CommandResult::Mismatch { current: value } | CommandResult::Value { value },
                ..
            } => value.clone(),
            ResponseBody::Done {
                outcome: CommandResult::Done,
                ..
            } => {
                let Some(written) = written_value(invocation) else {
                    return;
                };
                Some(Arc::clone(written))
            }
            // Refusals and expired results reveal no value.
            _ => return,
        };

        let key = invocation.key();
        let key_index = self.keys.iter().position(|known| &**known == key);
        if let Some(known) = key_index.and_then(|key_index| self.known_values.get_mut(key_index)) {
            *known = value;
        }
    }

    /// Discards the client's operations, starts no further ones, and sets its timeout.
    pub(crate) fn stop(&mut self, timeout_us: u64) {
        self.automatic = false;
        self.queued.clear();
        self.in_flight.clear();
        self.settings.timeout_us = timeout_us;
    }

    pub(crate) fn update_wake_time(&mut self) {
        let timeout = self
            .in_flight
            .iter()
            .filter_map(|operation| operation.wakes_at)
            .min();
        self.wakes_at = match (timeout, self.next_operation_at) {
            (Some(timeout), Some(next)) => Some(timeout.min(next)),
            (timeout, next) => timeout.or(next),
        };
    }
}

fn written_value(invocation: &Invocation) -> Option<&Arc<str>> {
    let Invocation::Command(command) = invocation else {
        return None;
    };
    match command.kind() {
        CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } => Some(value),
        CommandKind::Get => None,
    }
}
