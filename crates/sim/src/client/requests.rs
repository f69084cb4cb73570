//! Client behavior: sending requests, following redirects, timing out, retrying and giving up.
//!
//! Client 0 belongs to the user and is driven by actions. The other clients generate their
//! workloads automatically.

use std::sync::Arc;

use raftworks_core::{ServerId, Time};

use crate::action::Action;
use crate::client::routing::Route;
use crate::client::workload::{NextOperation, OperationSampler, unique_value};
use crate::client::{BACKOFF_DIVISOR, Client, MAX_QUEUED_WRITES, PendingOperation};
use crate::context::Context;
use crate::event::{Effect, EventKind};
use crate::external::Capabilities;
use crate::host::Host;
use crate::kv::{
    ClientId, Command, CommandKind, Invocation, ReadMode, Request, Response, ResponseBody,
};
use crate::message::{Address, Packet};
use crate::net::Network;
use crate::observer::Observer;
use crate::rng::{DelayDistribution, KeyedRng, Purpose};
use crate::settings::ClientSettings;

/// The number of consecutive redirects that a client follows before it backs off.
const MAX_REDIRECTS: u32 = 4;

/// The request timeout of the user's client.
const USER_TIMEOUT_US: u64 = 400_000;

/// The time between two writes of the steady load.
const LOAD_INTERVAL_US: u64 = 20_000;

/// The number of unanswered writes at which the steady load skips the next one.
const MAX_PENDING_LOAD: u32 = 8;

/// The key that the steady load writes. It is a key of its own, so that the user reads back what
/// they wrote.
const LOAD_KEY: &str = "load";

/// Creates the user's client, followed by the scenario's automatic clients.
pub(crate) fn create_clients(settings: &[ClientSettings], rng: KeyedRng) -> Vec<Client> {
    let automatic = settings.iter().zip(1_u32..).map(|(settings, number)| {
        let mut client = Client::new(number, *settings, true);
        client.next_operation_at = Some(next_start_time(rng, &client, Time(settings.start_us)));
        client.update_wake_time();
        client
    });
    let user = manual_client(ClientId::USER);
    std::iter::once(user).chain(automatic).collect()
}

/// Creates a client that sends only the requests that actions submit.
pub(crate) fn manual_client(id: ClientId) -> Client {
    let settings = ClientSettings {
        think_time: DelayDistribution::exactly(0),
        timeout_us: USER_TIMEOUT_US,
        ..ClientSettings::default()
    };
    Client::new(id.0, settings, false)
}

/// Creates the client of [`Action::Load`], which has not started yet.
pub(crate) fn load_client(id: ClientId) -> Client {
    let settings = ClientSettings {
        think_time: DelayDistribution::exactly(LOAD_INTERVAL_US),
        open_loop_limit: Some(MAX_PENDING_LOAD),
        keys: 1,
        ..ClientSettings::default()
    };
    Client {
        keys: Arc::new([LOAD_KEY.into()]),
        stays_on_side: true,
        ..Client::new(id.0, settings, false)
    }
}

/// Returns the start time of a client's next operation, after a random think time.
pub(super) fn next_start_time(rng: KeyedRng, client: &Client, now: Time) -> Time {
    let key = [u64::from(client.id.0), client.sequence, client.skipped, 0];
    let think_time = client.settings.think_time;
    now.after_us(rng.between(
        Purpose::ThinkTime,
        key,
        think_time.min_us,
        think_time.max_us,
    ))
}

/// Runs one client for the duration of an event.
pub(crate) struct ClientDriver<'a> {
    pub(crate) client: &'a mut Client,
    /// The number of operations that all clients have started.
    pub(crate) operations: &'a mut u64,
    /// The features of the servers, unless they run the core.
    pub(crate) capabilities: Option<Capabilities>,
    pub(crate) cx: &'a mut Context,
    pub(crate) hosts: &'a [Host],
    pub(crate) network: &'a mut Network,
    pub(crate) observer: &'a mut dyn Observer,
}

impl ClientDriver<'_> {
    /// Handles a client's timer by timing out a pending operation or starting a new one.
    pub(crate) fn wake(&mut self) {
        let now = self.cx.now;
        let client = &mut *self.client;
        self.cx.event.kind = EventKind::ClientActed { client: client.id };

        let timed_out =
            |operation: &PendingOperation| operation.wakes_at.is_some_and(|at| at <= now);
        match client.in_flight.iter().position(timed_out) {
            Some(operation_index) if client.in_flight[operation_index].route.is_some() => {
                self.send_to_leader(operation_index);
            }
            Some(operation_index) => self.on_request_timeout(operation_index),
            None => self.begin_operation(),
        }
        self.client.update_wake_time();
    }

    /// Retries a request on the next server, or abandons it if the client may not retry.
    fn on_request_timeout(&mut self, operation_index: usize) {
        let now = self.cx.now;
        let servers = self.hosts.len() as u64;
        let client = &mut *self.client;
        let operation = &mut client.in_flight[operation_index];
        // IDs start at 1, so this is the next server, wrapping around after the last.
        let to = ServerId(operation.last_chosen.0 % servers + 1);
        operation.last_chosen = to;

        if operation.abandon_at.is_some_and(|at| at <= now) {
            return self.abandon_operation(operation_index);
        }

        // A refused request had no effect, so it is safe to resend even with retries disabled.
        if !client.settings.retry && !operation.refused {
            client.leader_hint = to;
            return self.abandon_operation(operation_index);
        }

        operation.redirects = 0;
        self.cx.event.effects.push(Effect::Retried {
            client: client.id,
            sequence: operation.invocation.sequence(),
            to,
        });
        self.send_request(operation_index, to);
    }

    /// Abandons an operation, leaving its outcome unknown.
    pub(super) fn abandon_operation(&mut self, operation_index: usize) {
        let client = &mut *self.client;
        let operation = client.end_operation(operation_index);
        client.abandoned += 1;

        self.observer.on_abandon(operation.number);
        self.cx.event.effects.push(Effect::Abandoned {
            client: client.id,
            sequence: operation.invocation.sequence(),
        });
        self.advance_client();
    }

    /// Starts an automatic client's next operation, or skips it if an open-loop client is at its
    /// concurrency limit.
    fn begin_operation(&mut self) {
        let rng = self.cx.rng;
        let now = self.cx.now;
        let client = &mut *self.client;
        client.next_operation_at = None;
        if !client.automatic {
            return;
        }

        // `skipped` and `sequence` are part of the RNG key, so one must advance before a new think
        // time is drawn.
        let limit = client.settings.open_loop_limit;
        if limit.is_some_and(|max_pending| client.in_flight.len() >= max_pending as usize) {
            client.skipped += 1;
            client.next_operation_at = Some(next_start_time(rng, client, now));
            return;
        }
        client.sequence += 1;

        // An open-loop client schedules its next operation without waiting for this one to end.
        if limit.is_some() {
            client.next_operation_at = Some(next_start_time(rng, client, now));
        }

        let client = &*self.client;
        let read_mode = self.supported_read_mode(client.settings.read_mode);
        let invocation = next_invocation(client, read_mode, rng);
        let mut operation = PendingOperation::new(invocation, client.leader_hint);
        if client.stays_on_side && self.network.sides().len() > 1 {
            operation.route = Some(Route::to_leader_near(client.leader_hint, now));
        }
        self.start_operation(operation);
    }

    /// Submits a write, read or compare-and-set from the user's client. Returns `false` if the
    /// client's queue is full.
    pub(crate) fn submit_user_request(&mut self, action: &Action, to: Option<ServerId>) -> bool {
        if self.client.queued.len() >= MAX_QUEUED_WRITES {
            return false;
        }
        let Some((key, requested)) = self.requested_operation(action) else {
            return false;
        };

        let client = &mut *self.client;
        client.sequence += 1;
        let sequence = client.sequence;
        // The servers must keep the results of the routed requests that this one overlaps.
        let first_pending = client
            .in_flight
            .iter()
            .chain(&client.queued)
            .find(|operation| operation.route.is_some())
            .map_or(sequence, |operation| operation.invocation.sequence());
        let invocation =
            build_invocation(client.id, sequence, first_pending, key.into(), requested);

        let operation = PendingOperation::new(invocation, to.unwrap_or(client.leader_hint));
        if client.blocking_operation().is_none() {
            self.start_operation(operation);
        } else {
            client.queued.push_back(operation);
        }
        true
    }

    fn requested_operation<'a>(&self, action: &'a Action) -> Option<(&'a str, KeyOperation)> {
        match action {
            Action::Write { key, value, .. } => {
                let value = value.as_str().into();
                let kind = CommandKind::Set { value };
                Some((key.as_str(), KeyOperation::Write(kind)))
            }
            Action::CompareAndSet {
                key,
                expected,
                value,
                ..
            } => {
                let expected = expected.as_deref().map(Arc::from);
                let value = value.as_str().into();
                let kind = CommandKind::CompareAndSet { expected, value };
                Some((key.as_str(), KeyOperation::Write(kind)))
            }
            Action::Read { key, mode, .. } => {
                let mode = self.supported_read_mode(*mode);
                Some((key.as_str(), KeyOperation::Read(mode)))
            }
            _ => None,
        }
    }

    /// Sends a write from an idle client, which will neither time out nor retry.
    pub(crate) fn write_once(&mut self, key: &str, value: &str, to: ServerId) {
        let value = value.into();
        self.send_once(key, KeyOperation::Write(CommandKind::Set { value }), to);
    }

    /// Sends a read from an idle client, which will neither time out nor retry.
    pub(crate) fn read_once(&mut self, key: &str, mode: ReadMode, to: ServerId) {
        self.send_once(key, KeyOperation::Read(self.supported_read_mode(mode)), to);
    }

    fn send_once(&mut self, key: &str, operation: KeyOperation, to: ServerId) {
        let client = &mut *self.client;
        debug_assert!(client.in_flight.is_empty());

        client.sequence += 1;
        let sequence = client.sequence;
        let invocation = build_invocation(client.id, sequence, sequence, key.into(), operation);
        self.start_operation(PendingOperation {
            is_single_attempt: true,
            ..PendingOperation::new(invocation, to)
        });
    }

    /// Keeps the pending and queued requests of a manual client from reaching any server but the
    /// one that it contacted last. Returns `false` if no request is pending.
    pub(crate) fn stop_retrying(&mut self) -> bool {
        let client = &mut *self.client;
        let is_unrouted = |operation: &PendingOperation| operation.route.is_none();
        let Some(operation_index) = client.in_flight.iter().position(is_unrouted) else {
            return false;
        };
        let PendingOperation {
            target, refused, ..
        } = client.in_flight[operation_index];

        client.leader_hint = target;
        for operation in client.in_flight.iter_mut().chain(&mut client.queued) {
            if is_unrouted(operation) {
                operation.is_single_attempt = true;
                operation.wakes_at = None;
            }
        }
        client.update_wake_time();

        // No further response will come to an attempt that has been refused.
        if refused {
            self.abandon_operation(operation_index);
        }
        true
    }

    /// Starts or stops generating operations. Those in flight continue.
    pub(crate) fn set_generating(&mut self, is_on: bool) {
        self.client.automatic = is_on;
        self.client.next_operation_at = is_on.then_some(self.cx.now);
        self.client.update_wake_time();
    }

    /// Resends the last request of the user's client. Returns `false` if there is none.
    pub(crate) fn resend_user_request(&mut self, to: Option<ServerId>) -> bool {
        let client = &*self.client;
        let Some(request) = client.last_request.clone() else {
            return false;
        };
        let to = to.unwrap_or(client.leader_hint);
        self.resend_request(request, to);
        true
    }

    /// Abandons the pending operation of a manual client. Returns `false` if there is none.
    pub(crate) fn abandon_user_request(&mut self) -> bool {
        let has_pending = !self.client.in_flight.is_empty();
        if has_pending {
            self.abandon_operation(0);
            self.client.update_wake_time();
        }
        has_pending
    }

    /// Numbers an operation, puts it in flight and makes its first attempt. A routed request may
    /// have to wait for a leader instead.
    pub(super) fn start_operation(&mut self, mut operation: PendingOperation) {
        let now = self.cx.now;
        let to = operation.target;
        let client = &mut *self.client;
        let sequence = operation.invocation.sequence();

        operation.number = *self.operations;
        *self.operations += 1;
        self.observer
            .on_invoke(operation.number, client.id, &operation.invocation);

        if client.automatic {
            let sampler = sampler_for(client, sequence, self.cx.rng);
            let after_us = sampler.abandon_after_us(&client.settings);
            operation.abandon_at = after_us.map(|us| now.after_us(us));
        }

        let seeks_leader = operation.route.is_some_and(|route| route.is_due(now));
        let operation_index = client.in_flight.len();
        client.in_flight.push(operation);
        if seeks_leader {
            return self.send_to_leader(operation_index);
        }

        self.cx.event.effects.push(Effect::Invoked {
            client: client.id,
            sequence,
            to,
        });
        self.send_request(operation_index, to);
    }

    /// Makes one attempt at an operation, and restarts its timeout if it has one.
    pub(super) fn send_request(&mut self, operation_index: usize, to: ServerId) {
        let client = &mut *self.client;
        let settings = client.settings;
        let operation = &mut client.in_flight[operation_index];

        self.observer.on_request_sent(operation.number, to);
        operation.target = to;
        operation.attempts += 1;
        operation.refused = false;
        if !operation.is_single_attempt {
            let timeout_at = self.cx.now.after_us(settings.timeout_us);
            let wake_at = operation
                .abandon_at
                .map_or(timeout_at, |at| at.min(timeout_at));
            operation.wakes_at = Some(wake_at);
        }

        let attempt = operation.attempts;
        let request = Request {
            client: client.id,
            invocation: operation.invocation.clone(),
        };
        client.update_wake_time();
        if !client.automatic {
            client.last_request = Some(request.clone());
        }

        let sequence = request.invocation.sequence();
        let sends_twice = client.automatic
            && sampler_for(client, sequence, self.cx.rng).sends_twice(&settings, attempt);
        let duplicate = sends_twice.then(|| request.clone());

        let from = Address::Client(client.id);
        let packet = Packet::Request(request);
        self.network
            .send_packet(self.cx, self.hosts, from, Address::Server(to), packet);
        if let Some(request) = duplicate {
            self.resend_request(request, to);
        }
    }

    fn resend_request(&mut self, request: Request, to: ServerId) {
        let client = request.client;
        let sequence = request.invocation.sequence();
        self.cx.event.effects.push(Effect::Resent {
            client,
            sequence,
            to,
        });

        let from = Address::Client(client);
        let packet = Packet::Request(request);
        self.network
            .send_packet(self.cx, self.hosts, from, Address::Server(to), packet);
    }

    pub(crate) fn on_response(&mut self, by: ServerId, response: &Response) {
        let now = self.cx.now;
        let client = &mut *self.client;
        let has_sequence =
            |operation: &PendingOperation| operation.invocation.sequence() == response.sequence;
        let Some(operation_index) = client.in_flight.iter().position(has_sequence) else {
            // The operation has already completed or been abandoned.
            return;
        };

        let operation = &mut client.in_flight[operation_index];
        match &response.body {
            ResponseBody::Done { .. } | ResponseBody::Value { .. } => {
                self.complete_operation(operation_index, by, &response.body);
            }
            // A duplicate of the request may still succeed, so the outcome is unknown.
            _ if operation.is_single_attempt => self.abandon_operation(operation_index),
            ResponseBody::Failed => self.fail_operation(operation_index, by),
            refusal if operation.route.is_some() => {
                self.on_routed_refusal(operation_index, by, refusal);
            }
            &ResponseBody::NotLeader {
                leader: Some(leader),
            } if operation.redirects < MAX_REDIRECTS => {
                operation.redirects += 1;
                client.leader_hint = leader;
                self.send_request(operation_index, leader);
            }
            ResponseBody::Overwritten => {
                let to = client.leader_hint;
                self.send_request(operation_index, to);
            }
            // There is no stable leader, or the server is busy. Back off, then try another server.
            ResponseBody::NotLeader { .. } | ResponseBody::Busy => {
                let retry_at = now.after_us(client.settings.timeout_us / BACKOFF_DIVISOR);
                operation.refused = true;
                operation.wakes_at =
                    Some(operation.wakes_at.map_or(retry_at, |at| at.min(retry_at)));
                client.update_wake_time();
            }
        }
    }

    fn complete_operation(&mut self, operation_index: usize, by: ServerId, body: &ResponseBody) {
        let client = &mut *self.client;
        let operation = client.end_operation(operation_index);
        let sequence = operation.invocation.sequence();
        self.observer.on_response(operation.number, by, body);

        if matches!(&operation.invocation, Invocation::Command(_)) {
            // Only a command identifies the leader, because followers can serve reads.
            client.leader_hint = operation.target;
        }
        client.completed += 1;
        if !client.known_values.is_empty() {
            client.update_known_value(&operation.invocation, body);
        }
        client.last_completed = Some((operation.invocation, body.clone()));

        self.cx.event.effects.push(Effect::Completed {
            client: client.id,
            sequence,
            reply: body.into(),
        });
        self.advance_client();
    }

    /// Records an operation as definitely failed: the client assumes that it never takes effect.
    fn fail_operation(&mut self, operation_index: usize, by: ServerId) {
        let client = &mut *self.client;
        let operation = client.end_operation(operation_index);
        self.observer.on_failure_response(operation.number, by);
        self.advance_client();
    }

    /// Returns `mode`, or the closest mode that the external implementation supports.
    ///
    /// The client must make this choice, because a read through the log is part of its session.
    fn supported_read_mode(&self, mode: ReadMode) -> ReadMode {
        let Some(capabilities) = self.capabilities else {
            return mode;
        };

        let has_lease =
            capabilities.lease_reads && self.cx.settings.options.lease_drift_ppm.is_some();
        match mode {
            ReadMode::Stale => mode,
            ReadMode::Lease if has_lease => mode,
            ReadMode::Lease | ReadMode::Index if capabilities.reads => ReadMode::Index,
            ReadMode::Lease | ReadMode::Index | ReadMode::Log => ReadMode::Log,
        }
    }

    /// Starts or schedules the client's next operation after one has ended.
    fn advance_client(&mut self) {
        // An open-loop client has already scheduled its next operation, in `begin_operation`.
        let client = &mut *self.client;
        if client.automatic && client.settings.open_loop_limit.is_none() {
            client.next_operation_at = Some(next_start_time(self.cx.rng, client, self.cx.now));
        }

        while self.client.blocking_operation().is_none()
            && let Some(mut next) = self.client.queued.pop_front()
        {
            if next.route.is_none() {
                next.target = self.client.leader_hint;
                next.last_chosen = self.client.leader_hint;
            }
            self.start_operation(next);
        }
        self.client.update_wake_time();
    }
}

fn sampler_for(client: &Client, sequence: u64, rng: KeyedRng) -> OperationSampler {
    OperationSampler {
        rng,
        client: client.id.0,
        sequence,
    }
}

fn next_invocation(client: &Client, read_mode: ReadMode, rng: KeyedRng) -> Invocation {
    let sequence = client.sequence;
    let sampler = sampler_for(client, sequence, rng);
    let key_index = sampler.key_index(&client.settings) as usize;
    // The index is out of range only for a client without keys, which uses the empty key.
    let key = client.keys.get(key_index).cloned().unwrap_or_default();

    let value = || unique_value(client.id.0, sequence).into();
    let operation = match sampler.next_operation(&client.settings) {
        NextOperation::Read => KeyOperation::Read(read_mode),
        NextOperation::Write => KeyOperation::Write(CommandKind::Set { value: value() }),
        NextOperation::CompareAndSet => KeyOperation::Write(CommandKind::CompareAndSet {
            expected: client.known_values.get(key_index).cloned().flatten(),
            value: value(),
        }),
    };

    let first_pending = client.first_pending(sequence);
    build_invocation(client.id, sequence, first_pending, key, operation)
}

/// A read or write of one key, before it is assigned a sequence number.
pub(super) enum KeyOperation {
    Read(ReadMode),
    Write(CommandKind),
}

/// Builds the invocation for an operation. A read through the log becomes a command.
pub(super) fn build_invocation(
    client: ClientId,
    sequence: u64,
    first_pending: u64,
    key: Arc<str>,
    operation: KeyOperation,
) -> Invocation {
    let kind = match operation {
        KeyOperation::Read(ReadMode::Log) => CommandKind::Get,
        KeyOperation::Read(mode) => {
            return Invocation::Read {
                sequence,
                key,
                mode,
            };
        }
        KeyOperation::Write(kind) => kind,
    };
    Invocation::Command(Command::with_kind(
        client,
        sequence,
        first_pending,
        key,
        kind,
    ))
}
